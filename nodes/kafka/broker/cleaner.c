/* The log cleaner leaves the last record of each key in compacted topics.
 *
 * It follows LogCleanerManager (cleanableOffsets, grabFilthiestCompactedLog) and Cleaner
 * (buildOffsetMap, cleanInto). Each turn chooses how far to clean each log, waits for a flush, and
 * then swaps that part of the log. The flag of cleaned batches stands for Kafka's checkpoint. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/observation.h"
#include "nodes/kv/table.h"

#define USUAL_RATIO_PPM 500000 /* log.cleaner.min.cleanable.ratio */

/* ---- Choosing ------------------------------------------------------------------------------ */

static int64_t age_ms(const struct sim_env *env, uint64_t created_ns)
{
    return (int64_t)(sim_wall_ns(env) / SIM_MS) - (int64_t)(created_ns / SIM_MS);
}

/* The offset below which a log is to be cleaned now; 0: not at all. That spares the active segment,
 * and all from the first one on that is not stable, or is younger than min.compaction.lag.ms. */
static int64_t cleanable_end(const struct kafka_broker *b, struct sim_env *env,
                             const struct kafka_replica *r)
{
    const struct kafka_topic *topic = &b->image.topics[b->image.partitions[r->partition].topic];
    const int64_t min_lag_ms = kafka_topic_get(topic, KAFKA_CONFIG_MIN_COMPACTION_LAG, 0);
    const int64_t stable = kafka_log_stable(&r->log);
    uint64_t clean_bytes = 0, dirty_bytes = 0;
    int64_t end = r->log.start;
    struct kafka_batch batch = {0};
    if (!r->log.has_keys || !kafka_topic_get(topic, KAFKA_CONFIG_COMPACT, false)) {
        return 0;
    }
    for (uint64_t i = kafka_log_find(&r->log, env, end);
         kafka_log_batch(&r->log, env, i, &batch) && (batch.flags & KAFKA_BATCH_CLEANED); i++) {
        clean_bytes += kafka_batch_size(&batch);
        end = batch.base + batch.count;
    }
    for (;;) {
        const struct kafka_segment s = kafka_segment_at(b, env, r, end);
        if (s.end <= end || s.end >= r->log.leo || s.end > stable ||
            (min_lag_ms > 0 && age_ms(env, s.newest_ns) < min_lag_ms)) {
            break;
        }
        dirty_bytes += s.size_bytes;
        end = s.end;
    }
    const bool overdue = age_ms(env, batch.created_ns) >
                         kafka_topic_get(topic, KAFKA_CONFIG_MAX_COMPACTION_LAG, KAFKA_UNLIMITED);
    const uint64_t ratio_ppm =
        (uint64_t)kafka_topic_get(topic, KAFKA_CONFIG_DIRTY_RATIO, USUAL_RATIO_PPM);
    const bool filthy = dirty_bytes * 1000000 > ratio_ppm * (clean_bytes + dirty_bytes);
    return dirty_bytes > 0 && (overdue || filthy) ? end : 0;
}

bool kafka_cleaner_choose(struct kafka_broker *b, struct sim_env *env)
{
    bool any = false;
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        struct kafka_slot *slot = kafka_slot(b, i);
        if (slot) {
            slot->cleans_below = cleanable_end(b, env, &slot->replica);
            any = any || slot->cleans_below > 0;
        }
    }
    return any;
}

/* ---- Cleaning ------------------------------------------------------------------------------ */

struct cleaning { /* Of the batches with the numbers begin .. end - 1. */
    struct kafka_replica *replica;
    uint64_t begin, end;
    struct kv_table latest; /* key, offset */
    struct sim_disk_record *kept;
    uint32_t kept_count;
    struct kafka_out bytes; /* Of those. */
};

/* Returns the bytes of the batches; 0 without memory. */
static uint64_t map_keys(struct cleaning *c, struct sim_env *env)
{
    const struct kafka_log *log = &c->replica->log;
    uint64_t size_bytes = 0;
    struct kafka_batch batch;
    for (uint64_t n = c->begin; n < c->end && kafka_log_batch(log, env, n, &batch); n++) {
        const bool counts = batch.keys && !kafka_log_is_aborted(log, &batch);
        for (uint32_t i = 0; counts && i < batch.count; i++) {
            uint64_t *row = kv_table_put(&c->latest, env, kafka_batch_key(&batch, i));
            if (!row) {
                return 0;
            }
            row[1] = (uint64_t)batch.base + i;
        }
        size_bytes += kafka_batch_bytes(&batch);
    }
    return size_bytes;
}

/* A producer's last batches stay even without records, because they have its sequence numbers. */
static bool has_producer_state(const struct kafka_log *log, const struct kafka_batch *batch)
{
    for (uint32_t i = 0; i < log->producers.count; i++) {
        const struct kafka_sequence *s = &log->producers.list[i];
        if (s->producer == batch->producer) {
            return s->kept > 0 && batch->base >= s->sent[0].offset;
        }
    }
    return false;
}

static void report_removal(const struct kafka_replica *r, struct sim_env *env,
                           const struct kafka_batch *batch, uint32_t index, bool aborted)
{
    sim_observe(
        env, SIM_NOBODY,
        &(struct kafka_observation){.what = KAFKA_SAW_CLEANING,
                                    .partition = r->partition,
                                    .index = index,
                                    .count = kafka_batch_size_of(batch, batch->count),
                                    .state = aborted ? KAFKA_SEEN_ABORTED : KAFKA_SEEN_COMMITTED,
                                    .offset = batch->base,
                                    .first_value = kafka_batch_value(batch, 0),
                                    .created_ns = batch->created_ns,
                                    .key = kafka_batch_key(batch, index)});
}

/* The last batch stays too, so that a reader finds the end of the gap. */
static void filter(struct cleaning *c, struct sim_env *env, struct kafka_batch batch, bool last)
{
    uint8_t keys[8 * KAFKA_BATCH_RECORDS];
    const bool aborted = kafka_log_is_aborted(&c->replica->log, &batch);
    for (uint32_t i = 0; batch.keys && i < batch.count; i++) {
        uint64_t key = kafka_batch_key(&batch, i);
        const uint64_t *latest = kv_table_find(&c->latest, key);
        if (key != KAFKA_REMOVED && (aborted || (latest && latest[1] > (uint64_t)batch.base + i))) {
            report_removal(c->replica, env, &batch, i, aborted);
            key = KAFKA_REMOVED;
        }
        sim_put64(keys + 8 * (size_t)i, key);
    }
    batch.keys = batch.keys ? keys : NULL;
    batch.flags |= KAFKA_BATCH_CLEANED;
    if (kafka_batch_records(&batch) > 0 || last || has_producer_state(&c->replica->log, &batch)) {
        c->kept[c->kept_count++] =
            (struct sim_disk_record){.data = c->bytes.bytes + c->bytes.size,
                                     .size_bytes = kafka_batch_bytes(&batch),
                                     .padding_bytes = kafka_batch_padding(&batch),
                                     .label = {(uint64_t)batch.epoch, (uint64_t)batch.base}};
        kafka_batch_write(&c->bytes, &batch);
    }
}

static void clean(struct kafka_replica *r, struct sim_env *env, int64_t below)
{
    struct cleaning c = {.replica = r,
                         .begin = sim_disk_begin(env, r->log.file),
                         .end = kafka_log_find(&r->log, env, below),
                         .latest = {.row_words = 2}};
    const uint64_t size_bytes = sim_disk_can_swap(env, r->log.file, c.end) ? map_keys(&c, env) : 0;
    if (size_bytes > 0 && size_bytes <= UINT32_MAX) {
        c.bytes = kafka_message_new(env, (uint32_t)size_bytes);
        c.kept = sim_alloc(env, (c.end - c.begin) * sizeof *c.kept);
    }
    if (c.bytes.bytes && c.kept) {
        struct kafka_batch batch;
        for (uint64_t n = c.begin; n < c.end && kafka_log_batch(&r->log, env, n, &batch); n++) {
            filter(&c, env, batch, n + 1 == c.end);
        }
        sim_disk_swap(env, r->log.file, c.end, c.kept, c.kept_count);
        kafka_log_cleaned(&r->log, env);
    }
    sim_release(env, c.kept);
    sim_release(env, c.bytes.bytes);
    kv_table_release(&c.latest, env);
}

void kafka_cleaner_clean(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        struct kafka_slot *slot = kafka_slot(b, i);
        /* The log may have been truncated meanwhile. */
        if (slot && slot->cleans_below > 0 &&
            cleanable_end(b, env, &slot->replica) >= slot->cleans_below) {
            const uint64_t before_bytes = slot->replica.log.size_bytes;
            clean(&slot->replica, env, slot->cleans_below);
            sim_log(env, "compacts %s from %llu to %llu bytes",
                    kafka_partition_name(&b->image, i).text, (unsigned long long)before_bytes,
                    (unsigned long long)slot->replica.log.size_bytes);
        }
    }
}
