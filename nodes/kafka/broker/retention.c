/* Retention deletes whole segments from the start of a log, and none above the high watermark.
 * Segments are not stored: their bounds follow from the sizes and times of the batches. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/observation.h"

struct kafka_deletion {
    uint64_t due_ns;
    uint32_t partition;
    int64_t before; /* An offset. */
};

/* ---- Files --------------------------------------------------------------------------------- */

static void wake_by(struct kafka_broker *b, struct sim_env *env, uint64_t due_ns)
{
    if (!b->storage.deletion_ns || due_ns < b->storage.deletion_ns) {
        b->storage.deletion_ns = due_ns;
        sim_timer_set(env, b->timers + KAFKA_TIMER_DELETIONS, due_ns - sim_monotonic_ns(env));
    }
}

/* Offsets alone would not tell the checks which batches these were, because logs can diverge. */
static void report_deletions(const struct kafka_replica *r, struct sim_env *env, int64_t start)
{
    struct kafka_batch batch;
    for (uint64_t i = kafka_log_find(&r->log, env, r->log.start);
         kafka_log_batch(&r->log, env, i, &batch) && batch.base < start; i++) {
        if (!(batch.flags & KAFKA_BATCH_CONTROL)) {
            sim_observe(env, SIM_NOBODY,
                        &(struct kafka_observation){.what = KAFKA_SAW_DELETION,
                                                    .partition = r->partition,
                                                    .first_value = kafka_batch_value(&batch, 0),
                                                    .created_ns = batch.created_ns});
        }
    }
}

void kafka_delete_records(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                          int64_t start)
{
    struct kafka_storage *s = &b->storage;
    const uint32_t partition = slot->replica.partition;
    const int64_t delay_ms =
        kafka_log_config(b, env, partition, KAFKA_CONFIG_DELETE_DELAY, KAFKA_SET_DELETE_DELAY);
    const uint64_t due_ns = sim_monotonic_ns(env) + (uint64_t)delay_ms * SIM_MS;
    report_deletions(&slot->replica, env, start);
    kafka_log_raise_start(&slot->replica.log, env, start);
    kafka_confirm_start(b, env, slot);
    sim_log_moved(env, partition);
    if (KAFKA_GROW(env, s->deletions, s->deletion_capacity, s->deletion_count)) {
        s->deletions[s->deletion_count++] = (struct kafka_deletion){due_ns, partition, start};
        wake_by(b, env, due_ns);
    }
}

void kafka_delete_files(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_storage *s = &b->storage;
    uint32_t kept = 0;
    s->deletion_ns = 0;
    for (uint32_t i = 0; i < s->deletion_count; i++) {
        const struct kafka_deletion d = s->deletions[i];
        if (d.due_ns <= sim_monotonic_ns(env)) {
            kafka_log_discard(&kafka_slot(b, d.partition)->replica.log, env, d.before);
        } else {
            s->deletions[kept++] = d;
            wake_by(b, env, d.due_ns);
        }
    }
    s->deletion_count = kept;
}

/* ---- Segments ------------------------------------------------------------------------------ */

struct kafka_segment kafka_segment_at(const struct kafka_broker *b, struct sim_env *env,
                                      const struct kafka_replica *r, int64_t start)
{
    const uint64_t max_bytes = (uint64_t)kafka_log_config(
        b, env, r->partition, KAFKA_CONFIG_SEGMENT_BYTES, KAFKA_SET_SEGMENT_BYTES);
    const struct kafka_topic *topic = &b->image.topics[b->image.partitions[r->partition].topic];
    const int64_t roll_ms =
        kafka_log_config(b, env, r->partition, KAFKA_CONFIG_SEGMENT_MS, KAFKA_SET_SEGMENT_MS);
    const int64_t lag_ms =
        kafka_topic_get(topic, KAFKA_CONFIG_COMPACT, false) /* LogConfig.maxSegmentMs */
            ? kafka_topic_get(topic, KAFKA_CONFIG_MAX_COMPACTION_LAG, roll_ms)
            : roll_ms;
    const uint64_t max_ns = SIM_MS * (uint64_t)(lag_ms < roll_ms ? lag_ms : roll_ms);
    struct kafka_segment s = {.end = start};
    struct kafka_batch batch;
    uint64_t first_ns = 0;
    for (uint64_t i = kafka_log_find(&r->log, env, start); kafka_log_batch(&r->log, env, i, &batch);
         i++) {
        const uint32_t size_bytes = kafka_batch_size(&batch);
        if (s.size_bytes == 0) {
            first_ns = batch.created_ns;
        } else if (s.size_bytes + size_bytes > max_bytes || batch.created_ns > first_ns + max_ns) {
            break;
        }
        s.end = batch.base + batch.count;
        s.size_bytes += size_bytes;
        s.newest_ns = batch.created_ns > s.newest_ns ? batch.created_ns : s.newest_ns;
    }
    return s;
}

/* The offset at which the log should start. */
static int64_t retained_start(const struct kafka_broker *b, struct sim_env *env,
                              const struct kafka_replica *r)
{
    /* -1 becomes the greatest number, which is never exceeded. */
    const uint64_t max_bytes = (uint64_t)kafka_log_config(
        b, env, r->partition, KAFKA_CONFIG_RETENTION_BYTES, KAFKA_SET_RETENTION_BYTES);
    const uint64_t max_ms = (uint64_t)kafka_log_config(
        b, env, r->partition, KAFKA_CONFIG_RETENTION_MS, KAFKA_SET_RETENTION_MS);
    const uint64_t now_ms = sim_wall_ns(env) / SIM_MS;
    const uint64_t oldest_ms = now_ms > max_ms ? now_ms - max_ms : 0;
    uint64_t size_bytes = r->log.size_bytes;
    int64_t start = r->log.start;
    while (start < r->log.hw && (size_bytes > max_bytes || oldest_ms > 0)) {
        const struct kafka_segment s = kafka_segment_at(b, env, r, start);
        size_bytes -= s.size_bytes;
        if (s.end <= start || s.end > r->log.hw ||
            (size_bytes < max_bytes && s.newest_ns / SIM_MS >= oldest_ms)) {
            break;
        }
        start = s.end;
    }
    return start;
}

void kafka_apply_retention(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        struct kafka_slot *slot = kafka_slot(b, i);
        if (slot && !kafka_topic_get(&b->image.topics[b->image.partitions[i].topic],
                                     KAFKA_CONFIG_COMPACT, false)) {
            const int64_t start = retained_start(b, env, &slot->replica);
            if (start > slot->replica.log.start) {
                kafka_delete_records(b, env, slot, start);
            }
        }
    }
    sim_timer_set(env, b->timers + KAFKA_TIMER_RETENTION,
                  kafka_ms(env, KAFKA_SET_RETENTION_INTERVAL));
}
