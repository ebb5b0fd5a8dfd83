#include "nodes/kafka/log/log.h"

#include "nodes/kafka/log/checkpoint.h"

#define EPOCH_BYTES 12
#define EPOCHS_SAVED 64 /* The latest ones; the batches have the others. */

/* ---- The checkpoint ------------------------------------------------------------------------ */

/* The checkpoint has what the batches do not tell: the log start offset, the producers whose
 * batches retention has deleted, and epochs without records. */
static SIM_RARE void save_checkpoint(struct kafka_log *log, struct sim_env *env)
{
    const uint32_t kept = log->epochs.count < EPOCHS_SAVED ? log->epochs.count : EPOCHS_SAVED;
    struct kafka_out out = {.capacity =
                                8 + kafka_sequences_bytes(&log->snapshot) + kept * EPOCH_BYTES};
    out.bytes = sim_alloc(env, out.capacity);
    if (!out.bytes) {
        return;
    }
    kafka_put64(&out, log->start);
    kafka_sequences_put(&out, &log->snapshot);
    for (uint32_t i = log->epochs.count - kept; i < log->epochs.count; i++) {
        kafka_put32(&out, log->epochs.list[i].epoch);
        kafka_put64(&out, log->epochs.list[i].start);
    }
    log->checkpointed = kafka_checkpoint_write(env, log->file + 1, out.bytes, out.size);
    sim_release(env, out.bytes);
}

static void load_checkpoint(struct kafka_log *log, struct sim_env *env)
{
    if (!kafka_checkpoint_recover(env, log->file + 1)) {
        return;
    }
    struct node_in in = kafka_checkpoint_read(env, log->file + 1);
    log->start = log->leo = kafka_take64(&in);
    kafka_sequences_take(&in, &log->snapshot, env);
    while (node_left(&in) >= EPOCH_BYTES) {
        const int32_t epoch = kafka_take32(&in);
        kafka_epochs_assign(&log->epochs, env, epoch, kafka_take64(&in));
    }
}

static void assign_epoch(struct kafka_log *log, struct sim_env *env, int32_t epoch, int64_t offset)
{
    if (kafka_epochs_last(&log->epochs) != epoch) {
        kafka_epochs_assign(&log->epochs, env, epoch, offset);
        save_checkpoint(log, env);
    }
}

/* ---- Batches ------------------------------------------------------------------------------- */

bool kafka_log_batch(const struct kafka_log *log, const struct sim_env *env, uint64_t number,
                     struct kafka_batch *batch)
{
    uint32_t size_bytes;
    const uint8_t *bytes = sim_disk_read(env, log->file, number, &size_bytes);
    if (bytes) {
        kafka_batch_view(bytes, batch);
    }
    return bytes != NULL;
}

uint64_t kafka_log_find(const struct kafka_log *log, const struct sim_env *env, int64_t offset)
{
    struct kafka_batch batch;
    uint64_t low = sim_disk_begin(env, log->file);
    uint64_t high = sim_disk_end(env, log->file);
    if (offset >= log->leo) {
        return high;
    }
    /* Readers are mostly near the end. */
    for (uint64_t step = 1; high - low > step; step *= 2) {
        if (kafka_log_batch(log, env, high - step, &batch) && batch.base <= offset) {
            low = high - step;
            break;
        }
        high -= step;
    }
    while (high - low > 1) { /* The batch is in low .. high - 1. */
        const uint64_t middle = low + (high - low) / 2;
        if (kafka_log_batch(log, env, middle, &batch) && batch.base <= offset) {
            low = middle;
        } else {
            high = middle;
        }
    }
    const bool in_gap = log->has_keys && kafka_log_batch(log, env, low, &batch) &&
                        batch.base + batch.count <= offset;
    return low + in_gap;
}

/* ---- Transactions -------------------------------------------------------------------------- */

static __attribute__((noinline)) void take_marker(struct kafka_log *log, struct sim_env *env,
                                                  struct kafka_sequence *s,
                                                  const struct kafka_batch *batch)
{
    if (s->open_from >= 0) {
        /* An earlier marker may still be above the high watermark, too. */
        s->ended_from = s->ended_at >= log->hw ? s->ended_from : s->open_from;
        s->ended_at = batch->base;
        if (kafka_batch_value(batch, 0) == 0 &&
            KAFKA_GROW(env, log->aborted, log->aborted_capacity, log->aborted_count)) {
            log->aborted[log->aborted_count++] =
                (struct kafka_aborted){s->producer, s->open_from, batch->base};
        }
    }
    (void)kafka_sequence_mark(s, batch->producer_epoch, batch->sequence, 1);
}

bool kafka_log_is_aborted(const struct kafka_log *log, const struct kafka_batch *batch)
{
    if (!(batch->flags & KAFKA_BATCH_TRANSACTIONAL) || (batch->flags & KAFKA_BATCH_CONTROL)) {
        return false;
    }
    for (uint32_t i = log->aborted_count; i-- > 0 && log->aborted[i].marker > batch->base;) {
        const struct kafka_aborted *a = &log->aborted[i];
        if (a->producer == batch->producer && a->first <= batch->base) {
            return true;
        }
    }
    return false;
}

int64_t kafka_log_stable(const struct kafka_log *log)
{
    int64_t stable = log->hw;
    for (uint32_t i = 0; i < log->producers.count; i++) {
        const struct kafka_sequence *s = &log->producers.list[i];
        const int64_t from = s->ended_at >= log->hw ? s->ended_from : s->open_from;
        stable = from >= 0 && from < stable ? from : stable;
    }
    return stable > log->start ? stable : log->start;
}

/* ---- Producers ----------------------------------------------------------------------------- */

static void remember_producer(struct kafka_log *log, struct sim_env *env,
                              const struct kafka_batch *batch)
{
    struct kafka_sequence *s =
        batch->producer >= 0 ? kafka_sequence_of(&log->producers, env, batch->producer) : NULL;
    if (s && (batch->flags & KAFKA_BATCH_CONTROL)) {
        take_marker(log, env, s, batch);
    } else if (s) {
        kafka_sequence_add(s, batch);
    }
}

enum sim_status kafka_log_append(struct kafka_log *log, struct sim_env *env,
                                 const struct kafka_batch *batch)
{
    uint8_t bytes[KAFKA_BATCH_BYTES_MAX];
    const uint32_t size_bytes = kafka_batch_bytes(batch);
    const uint32_t real_bytes = kafka_batch_size(batch);
    assert(kafka_batch_follows(batch, log->leo));
    assert(size_bytes <= sizeof bytes);
    if (!batch->encoded) {
        kafka_batch_write(&(struct kafka_out){.bytes = bytes, .capacity = sizeof bytes}, batch);
    }
    const enum sim_status status = sim_disk_write_padded(
        env, log->file, sim_disk_end(env, log->file), batch->encoded ? batch->encoded : bytes,
        size_bytes, real_bytes > size_bytes ? real_bytes - size_bytes : 0,
        (struct sim_label){(uint64_t)batch->epoch, (uint64_t)batch->base});
    if (status == SIM_OK) {
        assign_epoch(log, env, batch->epoch, batch->base);
        log->leo = batch->base + batch->count;
        log->has_keys |= (batch->flags & (KAFKA_BATCH_KEYED | KAFKA_BATCH_CLEANED)) != 0;
        log->size_bytes += real_bytes;
        remember_producer(log, env, batch);
    }
    return status;
}

void kafka_log_begin_epoch(struct kafka_log *log, struct sim_env *env, int32_t epoch)
{
    assign_epoch(log, env, epoch, log->leo);
}

static void rebuild_producers(struct kafka_log *log, struct sim_env *env)
{
    struct kafka_batch batch;
    kafka_sequences_copy(&log->producers, env, &log->snapshot);
    log->aborted_count = 0;
    for (uint64_t i = kafka_log_find(log, env, log->start); kafka_log_batch(log, env, i, &batch);
         i++) {
        remember_producer(log, env, &batch);
    }
}

/* The real size of the batches with the offsets from .. to. */
static uint64_t size_between(const struct kafka_log *log, const struct sim_env *env, int64_t from,
                             int64_t to)
{
    struct kafka_batch batch;
    uint64_t size_bytes = 0;
    for (uint64_t i = kafka_log_find(log, env, from);
         kafka_log_batch(log, env, i, &batch) && batch.base + batch.count <= to; i++) {
        size_bytes += kafka_batch_size(&batch);
    }
    return size_bytes;
}

static void advance_snapshot(struct kafka_log *log, struct sim_env *env, int64_t start)
{
    struct kafka_batch batch;
    for (uint64_t i = kafka_log_find(log, env, log->start);
         kafka_log_batch(log, env, i, &batch) && batch.base + batch.count <= start; i++) {
        struct kafka_sequence *s =
            batch.producer >= 0 ? kafka_sequence_of(&log->snapshot, env, batch.producer) : NULL;
        if (s && (batch.flags & KAFKA_BATCH_CONTROL)) {
            (void)kafka_sequence_mark(s, batch.producer_epoch, batch.sequence, 1);
        } else if (s) {
            kafka_sequence_add(s, &batch);
        }
    }
}

void kafka_log_raise_start(struct kafka_log *log, struct sim_env *env, int64_t start)
{
    advance_snapshot(log, env, start);
    log->size_bytes -= size_between(log, env, log->start, start);
    log->start = start;
    kafka_epochs_truncate_start(&log->epochs, start);
    save_checkpoint(log, env);
}

void kafka_log_cleaned(struct kafka_log *log, const struct sim_env *env)
{
    log->size_bytes = size_between(log, env, log->start, log->leo);
}

void kafka_log_discard(const struct kafka_log *log, struct sim_env *env, int64_t offset)
{
    sim_disk_discard(env, log->file,
                     kafka_log_find(log, env, offset < log->start ? offset : log->start));
}

void kafka_log_truncate(struct kafka_log *log, struct sim_env *env, int64_t offset)
{
    if (offset < log->start) {
        kafka_log_restart_at(log, env, offset);
    }
    if (offset < log->leo) {
        struct kafka_batch batch;
        const uint64_t first = kafka_log_find(log, env, offset);
        log->size_bytes -= size_between(log, env, offset, log->leo);
        log->leo = kafka_log_batch(log, env, first, &batch) ? batch.base : log->start;
        if (log->has_keys) { /* A log does not end in a gap. */
            log->leo = kafka_log_batch(log, env, first - 1, &batch) ? batch.base + batch.count
                                                                    : log->start;
            offset = log->leo;
        }
        sim_disk_truncate(env, log->file, first);
        rebuild_producers(log, env);
    }
    /* Needed even if no batch was dropped, because an epoch may begin at the log's end. */
    kafka_epochs_truncate_end(&log->epochs, offset);
    save_checkpoint(log, env);
    log->hw = log->hw < log->leo ? log->hw : log->leo;
}

void kafka_log_restart_at(struct kafka_log *log, struct sim_env *env, int64_t offset)
{
    sim_disk_truncate(env, log->file, 0);
    kafka_epochs_release(&log->epochs, env);
    kafka_sequences_release(&log->producers, env);
    kafka_sequences_release(&log->snapshot, env);
    log->aborted_count = 0;
    log->start = log->hw = log->leo = offset;
    log->size_bytes = 0;
    save_checkpoint(log, env);
}

/* ---- Reading ------------------------------------------------------------------------------- */

__attribute__((flatten)) void kafka_log_read(const struct kafka_log *log, struct sim_env *env,
                                             int64_t offset, int64_t end, uint32_t max_bytes,
                                             bool committed, struct kafka_out *out)
{
    uint64_t read_bytes = 0;
    for (uint64_t i = kafka_log_find(log, env, offset); i < sim_disk_end(env, log->file); i++) {
        uint32_t size_bytes;
        const uint8_t *bytes = sim_disk_read(env, log->file, i, &size_bytes);
        if (!bytes || (int64_t)sim_get64(bytes) >= end || out->capacity - out->size < size_bytes) {
            return;
        }
        struct kafka_batch batch;
        kafka_batch_view(bytes, &batch);
        if (committed && kafka_log_is_aborted(log, &batch)) {
            continue;
        }
        const uint32_t real_bytes = kafka_batch_size(&batch);
        if (read_bytes > 0 && read_bytes + real_bytes > max_bytes) {
            return;
        }
        read_bytes += real_bytes;
        kafka_put_bytes(out, bytes, size_bytes);
        out->padding += real_bytes > size_bytes ? real_bytes - size_bytes : 0;
    }
}

/* ---- Start --------------------------------------------------------------------------------- */

static bool read_verified(const struct sim_env *env, uint32_t file, uint64_t number,
                          struct kafka_batch *batch)
{
    uint32_t size_bytes = 0;
    const uint8_t *bytes = sim_disk_read(env, file, number, &size_bytes);
    struct node_in in = node_in(bytes, size_bytes);
    return bytes && kafka_batch_read(&in, batch);
}

bool kafka_log_is_intact(const struct sim_env *env, uint32_t file)
{
    struct kafka_batch batch;
    const uint64_t checkpoints = sim_disk_end(env, file + 1);
    bool intact = checkpoints == sim_disk_begin(env, file + 1) ||
                  !kafka_checked_read(env, file + 1, checkpoints - 1).bad;
    for (uint64_t i = sim_disk_begin(env, file); intact && i < sim_disk_end(env, file); i++) {
        intact = read_verified(env, file, i, &batch);
    }
    return intact;
}

void kafka_log_load(struct kafka_log *log, struct sim_env *env, uint32_t file)
{
    const uint64_t begin = sim_disk_begin(env, file);
    *log = (struct kafka_log){.file = file};
    load_checkpoint(log, env);
    for (uint64_t i = begin; i < sim_disk_end(env, file); i++) {
        struct kafka_batch batch;
        if (!read_verified(env, file, i, &batch) ||
            (i > begin && !kafka_batch_follows(&batch, log->leo))) {
            sim_disk_truncate(env, file, i);
            break;
        }
        if (i == begin && !(batch.flags & KAFKA_BATCH_CLEANED)) {
            log->start = log->start > batch.base ? log->start : batch.base;
        }
        /* The checkpoint may be older or newer than the log's end. */
        if (batch.base >= log->start && kafka_epochs_at(&log->epochs, batch.base) != batch.epoch) {
            kafka_epochs_assign(&log->epochs, env, batch.epoch, batch.base);
        }
        log->leo = batch.base + batch.count;
        log->has_keys |= (batch.flags & (KAFKA_BATCH_KEYED | KAFKA_BATCH_CLEANED)) != 0;
        log->size_bytes += log->leo > log->start ? kafka_batch_size(&batch) : 0;
    }
    if (log->leo < log->start) {
        kafka_log_restart_at(log, env, log->start);
    }
    kafka_log_discard(log, env, log->start);
    rebuild_producers(log, env);
    kafka_epochs_truncate_end(&log->epochs, log->leo + 1);
}
