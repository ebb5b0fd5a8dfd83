/* What the log cleaner has removed. Such a record is not lost if its transaction was aborted, or if
 * the final log has a later record of its key. */
#include "nodes/kafka/checks/checks.h"
#include "nodes/kafka/checks/ledger.h"
#include "sim/plan/measures.h"

void kafka_cleaning_observed(struct kafka_ledger *l, const struct kafka_observation *o)
{
    struct kafka_write *w = kafka_write_of(l, o->partition, o->first_value, o->created_ns);
    if (!w) {
        return;
    }
    w->found_at = w->cleaned && w->found_at < o->offset ? w->found_at : o->offset;
    w->cleaned = kafka_final_log(l, o->partition)->cleaned = true;
    w->fate = o->state == KAFKA_SEEN_ABORTED ? KAFKA_FATE_ABORTED : KAFKA_FATE_COMMITTED;
    kafka_retain(l, KAFKA_KEY_CLEANED, 0, w->number + o->index, o->key + 1);
    kafka_retain(l, KAFKA_KEY_FULL_SIZE, 0, w->number, o->count);
}

bool kafka_was_cleaned(const struct kafka_ledger *l, const struct kafka_write *w, uint32_t index)
{
    return w->cleaned && kafka_recall(l, KAFKA_KEY_CLEANED, 0, w->number + index);
}

void kafka_keys_found(struct kafka_ledger *l, const struct kafka_write *w,
                      const struct kafka_batch *batch)
{
    for (uint32_t i = 0; i < batch->count; i++) {
        const uint64_t key = kafka_batch_key(batch, i);
        const uint64_t end = (uint64_t)batch->base + i + 1;
        if (key != KAFKA_REMOVED) {
            kafka_retain(l, KAFKA_KEY_PRESENT, 0, w->number + i, 1);
            if (w->fate != KAFKA_FATE_ABORTED &&
                end > kafka_recall(l, KAFKA_KEY_LATEST, w->partition, key)) {
                kafka_retain(l, KAFKA_KEY_LATEST, w->partition, key, end);
            }
        }
    }
}

uint32_t kafka_records_missing(const struct kafka_ledger *l, const struct kafka_write *w)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < w->count; i++) {
        const uint64_t key = kafka_recall(l, KAFKA_KEY_CLEANED, 0, w->number + i);
        const bool obsolete = key && (w->fate == KAFKA_FATE_ABORTED ||
                                      kafka_recall(l, KAFKA_KEY_LATEST, w->partition, key - 1) >
                                          (uint64_t)w->found_at + i + 1);
        count += !obsolete && !kafka_recall(l, KAFKA_KEY_PRESENT, 0, w->number + i);
    }
    return count;
}

uint64_t kafka_cleaned_below(struct kafka_ledger *l, uint32_t partition, int64_t end)
{
    uint64_t count = 0;
    for (uint32_t n = 0; kafka_final_log(l, partition)->cleaned && n < l->writes.count; n++) {
        const struct kafka_write *w = kafka_row(l, &l->writes, n, sizeof *w);
        for (uint32_t i = 0; w->partition == partition && i < w->count; i++) {
            count += w->found_at + i < end && kafka_was_cleaned(l, w, i);
        }
    }
    return count;
}

void kafka_cleaner_measure(struct kafka_ledger *l, uint64_t *written_bytes, uint64_t *kept_bytes)
{
    const struct kafka_image *image = kafka_known_to_brokers(l->checker);
    bool any = false;
    *written_bytes = *kept_bytes = 0;
    for (uint32_t p = 0; image && p < image->partition_count && p < l->logs.count; p++) {
        const struct kafka_topic *topic = &image->topics[image->partitions[p].topic];
        const struct kafka_final_log *log = kafka_final_log(l, p);
        if (log->written && kafka_topic_get(topic, KAFKA_CONFIG_COMPACT, false)) {
            any = true;
            for (uint64_t number = log->begin; number < log->end; number++) {
                struct kafka_batch batch;
                (void)kafka_final_batch(l, p, number, &batch);
                *written_bytes += kafka_batch_size_of(&batch, batch.count);
                *kept_bytes += kafka_batch_size(&batch);
            }
        }
    }
    for (uint32_t i = 0; any && i < l->writes.count; i++) {
        const struct kafka_write *w = kafka_row(l, &l->writes, i, sizeof *w);
        *written_bytes += w->copies == 0 ? kafka_recall(l, KAFKA_KEY_FULL_SIZE, 0, w->number) : 0;
    }
    if (!any) {
        *written_bytes = *kept_bytes = SIM_UNMEASURED;
    }
}
