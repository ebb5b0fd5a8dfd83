#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/phases.h"
#include "nodes/kafka/log/checkpoint.h"
#include "sim/process.h"

#define DIRTY_CHUNKS 16 /* Linux writes vm.dirty_bytes back in this many flushes. */

int64_t kafka_log_config(const struct kafka_broker *b, const struct sim_env *env,
                         uint32_t partition, uint32_t config, uint32_t setting)
{
    return kafka_topic_get(&b->image.topics[b->image.partitions[partition].topic], config,
                           sim_setting(env, setting));
}

static SIM_RARE void halt(struct kafka_broker *b, struct sim_env *env, enum sim_status status)
{
    if (b->state != KAFKA_STOPPED) {
        sim_log(env, "KAFKA_STORAGE_ERROR: the broker stops, because its disk %s",
                status == SIM_ENOSPC ? "is full" : "has failed");
        sim_tell(env, KAFKA_TELL_HALTED, NULL, 0);
    }
    b->state = KAFKA_STOPPED;
    sim_exit(env);
}

void kafka_confirm_start(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot)
{
    if (slot->replica.log.checkpointed != SIM_OK) {
        slot->stopped = true;
        halt(b, env, slot->replica.log.checkpointed);
    }
}

/* ---- The page cache ------------------------------------------------------------------------ */

static void flush(struct kafka_storage *s, struct sim_env *env)
{
    s->dirty_bytes = 0;
    s->must_flush = false;
    sim_disk_sync(env, ++s->flushes);
}

void kafka_write_back(struct kafka_broker *b, struct sim_env *env)
{
    flush(&b->storage, env);
    sim_timer_set(env, b->timers + KAFKA_TIMER_WRITEBACK, kafka_ms(env, KAFKA_SET_WRITEBACK) * 10);
}

void kafka_flush_by_time(struct kafka_broker *b, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    bool due = false;
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        struct kafka_slot *slot = kafka_slot(b, i);
        if (slot && slot->unflushed > 0 &&
            (int64_t)((now_ns - slot->flushed_ns) / SIM_MS) >=
                kafka_log_config(b, env, i, KAFKA_CONFIG_FLUSH_MS, KAFKA_SET_FLUSH_MS)) {
            slot->unflushed = 0;
            slot->flushed_ns = now_ns;
            due = true;
        }
    }
    if (due) {
        flush(&b->storage, env);
    }
    if (sim_setting(env, KAFKA_SET_FLUSH_SCHEDULER) < KAFKA_UNLIMITED) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_FLUSHER,
                      kafka_ms(env, KAFKA_SET_FLUSH_SCHEDULER));
    }
}

struct kafka_hold { /* A batch that has reached flush.messages. */
    uint64_t flush;
    struct kafka_replica *replica;
    int64_t base;
};

static void apply_hold(const struct kafka_hold *hold)
{
    struct kafka_replica *r = hold->replica;
    r->flushing_from = r->flushing && r->flushing_from < hold->base ? r->flushing_from : hold->base;
    r->flushing = true;
}

static __attribute__((noinline)) void hold_watermark(struct kafka_storage *s, struct sim_env *env,
                                                     struct kafka_hold hold)
{
    if (KAFKA_GROW(env, s->holds, s->hold_capacity, s->hold_count)) {
        s->holds[s->hold_count++] = hold;
        apply_hold(&hold);
    }
}

static void release_watermarks(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_storage *s = &b->storage;
    const struct kafka_around around = kafka_around(b, env);
    uint32_t done = 0;
    for (; done < s->hold_count && s->holds[done].flush <= s->flushed; done++) {
        s->holds[done].replica->flushing = false;
    }
    for (uint32_t i = done; i < s->hold_count; i++) {
        apply_hold(&s->holds[i]);
    }
    for (uint32_t i = 0; i < done; i++) {
        if (kafka_advance_hw(s->holds[i].replica, &around)) {
            kafka_touch(b, env, s->holds[i].replica->partition);
        }
    }
    s->hold_count -= done;
    for (uint32_t i = 0; i < s->hold_count; i++) {
        s->holds[i] = s->holds[done + i];
    }
}

/* Kafka's thread would spin without a backoff. */
static uint64_t cleaner_backoff_ns(const struct sim_env *env)
{
    const int64_t backoff_ms = sim_setting(env, KAFKA_SET_CLEANER_BACKOFF);
    return SIM_MS * (uint64_t)(backoff_ms < 10          ? 10
                               : backoff_ms > INT32_MAX ? INT32_MAX
                                                        : backoff_ms);
}

static SIM_RARE void start_cleaner(struct kafka_storage *s, struct sim_env *env)
{
    s->has_cleaner = true;
    sim_timer_set(env, s->cleaner_timer, kafka_phase(env, cleaner_backoff_ns(env)));
}

void kafka_wake_cleaner(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_storage *s = &b->storage;
    if (!s->cleaner_flush && kafka_cleaner_choose(b, env)) {
        flush(s, env);
        s->cleaner_flush = s->flushes;
    }
    sim_timer_set(env, s->cleaner_timer, cleaner_backoff_ns(env));
}

__attribute__((flatten)) bool kafka_store(struct kafka_broker *b, struct sim_env *env,
                                          struct kafka_slot *slot, const struct kafka_batch *batch)
{
    struct kafka_storage *s = &b->storage;
    struct kafka_replica *r = &slot->replica;
    const uint64_t before_bytes = r->log.size_bytes;
    const enum sim_status status =
        b->state == KAFKA_STOPPED ? SIM_EIO : kafka_log_append(&r->log, env, batch);
    if (status != SIM_OK && kafka_has_bug(b->bugs, KAFKA_M42_APPEND_AFTER_IO_ERROR)) {
        r->log.leo += batch->count;
    } else if (status != SIM_OK) {
        halt(b, env, status);
        return false;
    }
    if (r->log.has_keys && !s->has_cleaner) {
        start_cleaner(s, env);
    }
    s->dirty_bytes += r->log.size_bytes - before_bytes;
    slot->unflushed += batch->count;
    if (slot->unflushed >= kafka_log_config(b, env, r->partition, KAFKA_CONFIG_FLUSH_MESSAGES,
                                            KAFKA_SET_FLUSH_MESSAGES)) {
        slot->unflushed = 0;
        slot->flush = s->flushes + 1;
        s->must_flush = true;
        hold_watermark(s, env, (struct kafka_hold){slot->flush, r, batch->base});
    }
    return true;
}

uint64_t kafka_flush_stored(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_storage *s = &b->storage;
    const uint64_t tolerated = s->must_flush ? 0 : DIRTY_CHUNKS;
    if (s->must_flush ||
        s->dirty_bytes > (uint64_t)sim_setting(env, KAFKA_SET_DIRTY_BYTES) / DIRTY_CHUNKS) {
        flush(s, env);
    }
    return s->flushes > tolerated ? s->flushes - tolerated : 0;
}

/* ---- Checkpoints of the high watermarks ---------------------------------------------------- */

static int64_t saved_watermark(struct sim_env *env, uint32_t partition)
{
    struct node_in in = kafka_checkpoint_read(env, KAFKA_FILE_WATERMARKS);
    (void)node_take(&in, 8 * partition);
    return kafka_take64(&in);
}

static void write_marker(const struct kafka_broker *b, struct sim_env *env)
{
    uint8_t epoch[8];
    sim_put64(epoch, (uint64_t)b->epoch);
    /* Without it the next start counts as unclean, which is safe. */
    kafka_checkpoint_write(env, KAFKA_FILE_SHUTDOWN, epoch, sizeof epoch);
}

void kafka_save_watermarks(struct kafka_broker *b, struct sim_env *env)
{
    const uint32_t size_bytes = 8 * b->slot_capacity;
    uint8_t *bytes = size_bytes > 0 ? sim_alloc(env, size_bytes) : NULL;
    for (uint32_t i = 0; bytes && i < b->slot_capacity; i++) {
        const struct kafka_slot *slot = b->slots[i];
        sim_put64(bytes + 8 * i, (uint64_t)(slot ? slot->replica.log.hw : saved_watermark(env, i)));
    }
    if (bytes) {
        kafka_checkpoint_write(env, KAFKA_FILE_WATERMARKS, bytes, size_bytes);
        sim_release(env, bytes);
    }
    if (kafka_has_bug(b->bugs, KAFKA_M40_CLEAN_MARKER_LIE)) {
        write_marker(b, env);
    }
    sim_timer_set(env, b->timers + KAFKA_TIMER_CHECKPOINT, kafka_ms(env, KAFKA_SET_CHECKPOINT));
}

struct kafka_slot *kafka_open_slot(struct kafka_broker *b, struct sim_env *env, uint32_t partition)
{
    struct kafka_slot *slot = kafka_slot(b, partition);
    if (slot || !KAFKA_GROW(env, b->slots, b->slot_capacity, partition)) {
        return slot;
    }
    slot = sim_alloc(env, sizeof *slot);
    if (slot) {
        struct kafka_log *log = &slot->replica.log;
        b->slots[partition] = slot;
        slot->flushed_ns = sim_monotonic_ns(env);
        kafka_replica_init(&slot->replica, partition);
        kafka_log_load(log, env, KAFKA_FILE_LOGS + KAFKA_LOG_FILES * partition);
        log->hw = saved_watermark(env, partition);
        log->hw = log->hw < log->start ? log->start : log->hw > log->leo ? log->leo : log->hw;
        if (log->has_keys && !b->storage.has_cleaner) {
            start_cleaner(&b->storage, env);
        }
    }
    return slot;
}

/* ---- Start and stop ------------------------------------------------------------------------ */

/* A corrupt log loses its end, so the broker must not claim a clean shutdown. */
static bool are_logs_intact(struct sim_env *env)
{
    const struct node_in watermarks = kafka_checkpoint_read(env, KAFKA_FILE_WATERMARKS);
    for (uint32_t i = 0; i < node_left(&watermarks) / 8 && i < KAFKA_PARTITIONS_MAX; i++) {
        if (!kafka_log_is_intact(env, KAFKA_FILE_LOGS + KAFKA_LOG_FILES * i)) {
            sim_log(env, "finds a corrupt log, so its last shutdown counts as unclean");
            return false;
        }
    }
    return true;
}

void kafka_storage_boot(struct kafka_broker *b, struct sim_env *env)
{
    const bool has_watermarks = kafka_checkpoint_recover(env, KAFKA_FILE_WATERMARKS);
    const bool marked = kafka_checkpoint_recover(env, KAFKA_FILE_SHUTDOWN);
    struct node_in marker = kafka_checkpoint_read(env, KAFKA_FILE_SHUTDOWN);
    b->previous_epoch =
        marked && has_watermarks && are_logs_intact(env) ? kafka_take64(&marker) : -1;
    /* If a power cut brings the marker back, the controller sees that its epoch is old. */
    sim_disk_truncate(env, KAFKA_FILE_SHUTDOWN, 0);
    sim_timer_set(env, b->timers + KAFKA_TIMER_WRITEBACK,
                  kafka_phase_of(env, KAFKA_TASKS, kafka_ms(env, KAFKA_SET_WRITEBACK) * 10));
    /* In a broker that begins with the run, the scheduler is past its first delay. */
    const bool scheduled =
        sim_run_begins(env) && sim_setting(env, KAFKA_SET_FLUSH_SCHEDULER) < KAFKA_UNLIMITED;
    sim_timer_set(env, b->timers + KAFKA_TIMER_FLUSHER,
                  scheduled
                      ? kafka_phase_of(env, KAFKA_TASKS, kafka_ms(env, KAFKA_SET_FLUSH_SCHEDULER))
                      : kafka_ms(env, KAFKA_SET_TASK_DELAY));
    sim_timer_set(env, b->timers + KAFKA_TIMER_CHECKPOINT, kafka_ms(env, KAFKA_SET_CHECKPOINT));
    sim_timer_set(env, b->timers + KAFKA_TIMER_RETENTION,
                  kafka_phase_of(env, KAFKA_TASKS, kafka_ms(env, KAFKA_SET_RETENTION_INTERVAL)));
}

static uint64_t recovery_ns(const struct sim_env *env, uint64_t size_bytes)
{
    return sim_muldiv64(size_bytes, SIM_S, (uint64_t)sim_setting(env, KAFKA_SET_RECOVERY_RATE));
}

/* Kafka flushes a segment when it begins the next, so only the last one needs a check. */
uint64_t kafka_recovery_ns(struct kafka_broker *b, struct sim_env *env)
{
    uint64_t size_bytes = 0;
    for (uint32_t i = 0; b->previous_epoch < 0 && i < b->image.partition_count; i++) {
        const bool own =
            kafka_partition_replicas(&b->image.partitions[i]) & kafka_bit((int32_t)b->self);
        const struct kafka_slot *slot = own ? kafka_open_slot(b, env, i) : NULL;
        if (slot) {
            size_bytes += slot->replica.log.size_bytes %
                          (uint64_t)kafka_log_config(b, env, i, KAFKA_CONFIG_SEGMENT_BYTES,
                                                     KAFKA_SET_SEGMENT_BYTES);
        }
    }
    return recovery_ns(env, size_bytes);
}

uint64_t kafka_disk_recovery_ns(const struct kafka_broker *b, const struct sim_env *env)
{
    uint64_t size_bytes = 0;
    for (uint32_t p = 0; b->previous_epoch < 0 && p < KAFKA_PARTITIONS_MAX; p++) {
        const uint32_t file = KAFKA_FILE_LOGS + KAFKA_LOG_FILES * p;
        uint64_t log_bytes = 0;
        for (uint64_t i = sim_disk_begin(env, file); i < sim_disk_end(env, file); i++) {
            uint32_t record_bytes = 0;
            const uint8_t *bytes = sim_disk_read(env, file, i, &record_bytes);
            struct node_in in = node_in(bytes, record_bytes);
            struct kafka_batch batch;
            log_bytes += kafka_batch_read(&in, &batch) ? kafka_batch_size(&batch) : 0;
        }
        size_bytes += log_bytes % (uint64_t)sim_setting(env, KAFKA_SET_SEGMENT_BYTES);
    }
    return recovery_ns(env, size_bytes);
}

void kafka_stop(struct kafka_broker *b, struct sim_env *env)
{
    b->state = KAFKA_STOPPED;
    sim_close(env, SIM_NOBODY);
    kafka_save_watermarks(b, env);
    flush(&b->storage, env);
}

void kafka_flushed(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_storage *s = &b->storage;
    s->flushed = event->token;
    if (event->status != SIM_OK) {
        halt(b, env, event->status);
    } else if (b->state != KAFKA_STOPPED) {
        if (s->cleaner_flush == s->flushed) {
            s->cleaner_flush = 0;
            kafka_cleaner_clean(b, env);
        }
        release_watermarks(b, env);
        kafka_coordinator_settle(b, env);
        kafka_settle_produces(b, env);
        kafka_resume_fetchers(b, env);
    } else if (s->marked) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_EXIT, kafka_draw_ns(env, KAFKA_SET_STOP_TIME));
    } else if (s->flushed == s->flushes) { /* The marker promises that the logs are durable. */
        s->marked = true;
        write_marker(b, env);
        flush(s, env);
    }
}
