/* The size that Kafka's log cleaner leaves of compacted topics. The brokers here keep every record,
 * so the cleaner is played at the end of a run, over each final log and the times of its writes.
 *
 * It follows LogCleanerManager (cleanableOffsets, grabFilthiestCompactedLog) and
 * Cleaner.shouldRetainRecord: it never touches the active segment, starts only if enough of the log
 * is dirty, and keeps the last record of each key. */
#include "nodes/kafka/checks/checks.h"
#include "nodes/kafka/checks/ledger.h"
#include "sim/plan/measures.h"

#define BACKOFF_NS (15 * SIM_S) /* log.cleaner.backoff.ms */
#define USUAL_RATIO_PPM 500000  /* log.cleaner.min.cleanable.ratio */

enum { UNKNOWN, COMPACTED, NOT_COMPACTED }; /* The `policy` of a final log. */

struct entry { /* A batch. */
    struct kafka_batch batch;
    uint64_t appended_ns;
    uint32_t kept; /* Of its records. */
    enum kafka_fate fate;
    bool rolls; /* It begins a segment. */
};

struct cleaner { /* Of one partition. */
    struct kafka_ledger *ledger;
    uint32_t partition;
    uint64_t segment_bytes, segment_ns, ratio_ppm, min_lag_ns, max_lag_ns;
    struct entry *entries;
    uint32_t count;       /* Appended so far. */
    uint32_t active;      /* The first entry of the active segment, */
    uint32_t first_dirty; /* and the first one that was never cleaned. */
    uint64_t size_bytes, clean_bytes, active_bytes;
};

void kafka_key_observed(struct kafka_ledger *l, const struct kafka_observation *o)
{
    struct kafka_final_log *log = kafka_final_log(l, o->partition);
    const struct kafka_image *image =
        log->policy == UNKNOWN ? kafka_known_to_brokers(l->checker) : NULL;
    if (image && o->partition < image->partition_count) {
        const struct kafka_topic *topic = &image->topics[image->partitions[o->partition].topic];
        log->policy =
            kafka_topic_get(topic, KAFKA_CONFIG_COMPACT, false) ? COMPACTED : NOT_COMPACTED;
    }
    if (log->policy != NOT_COMPACTED) {
        kafka_retain(l, KAFKA_KEY_RECORD_KEY, o->partition, o->first_value, o->key + 1);
    }
}

/* ---- Cleaning ------------------------------------------------------------------------------ */

static uint64_t size_of(const struct entry *e)
{
    struct kafka_batch batch = e->batch;
    batch.count = e->kept;
    return e->kept > 0 ? kafka_batch_size(&batch) : 0;
}

static void drop(struct cleaner *c, struct entry *e, uint32_t count)
{
    const uint64_t before_bytes = size_of(e);
    e->kept -= count;
    c->size_bytes -= before_bytes - size_of(e);
    c->clean_bytes -= before_bytes - size_of(e);
}

/* False if the key of a record is unknown, because its topic was not compacted at that time. */
static bool clean_entry(struct cleaner *c, uint32_t number)
{
    struct entry *e = &c->entries[number];
    c->clean_bytes += size_of(e);
    if (e->batch.flags & KAFKA_BATCH_CONTROL) {
        return true;
    }
    if (e->fate == KAFKA_FATE_ABORTED) {
        drop(c, e, e->kept);
        return true;
    }
    for (uint32_t i = 0; i < e->batch.count; i++) {
        const uint64_t key = kafka_recall(c->ledger, KAFKA_KEY_RECORD_KEY, c->partition,
                                          kafka_batch_value(&e->batch, i));
        const uint64_t holder = kafka_recall(c->ledger, KAFKA_KEY_HOLDER, c->partition, key);
        if (key == 0) {
            return false;
        }
        if (holder > 0) {
            drop(c, &c->entries[holder - 1], 1);
        }
        kafka_retain(c->ledger, KAFKA_KEY_HOLDER, c->partition, key, number + 1);
    }
    return true;
}

/* One turn of the cleaner's thread. It stops at the first segment that is active, is younger than
 * min.compaction.lag.ms, or has an open transaction. */
static bool take_turn(struct cleaner *c, uint64_t now_ns)
{
    uint32_t end = c->first_dirty;
    uint64_t dirty_bytes = 0, seen_bytes = 0;
    for (uint32_t i = end; i < c->active; i++) {
        const struct entry *e = &c->entries[i];
        if (e->fate == KAFKA_FATE_OPEN || now_ns - e->appended_ns < c->min_lag_ns) {
            break;
        }
        seen_bytes += size_of(e);
        if (e[1].rolls) {
            end = i + 1;
            dirty_bytes = seen_bytes;
        }
    }
    bool good = true;
    if (dirty_bytes > 0 &&
        (now_ns - c->entries[c->first_dirty].appended_ns > c->max_lag_ns ||
         dirty_bytes * 1000000 > c->ratio_ppm * (c->clean_bytes + dirty_bytes))) {
        while (good && c->first_dirty < end) {
            good = clean_entry(c, c->first_dirty++);
        }
    }
    return good;
}

/* Only an append rolls a segment. */
static void append(struct cleaner *c, struct entry e)
{
    e.kept = e.batch.count;
    e.rolls = c->count > 0 && (c->active_bytes + size_of(&e) > c->segment_bytes ||
                               e.appended_ns - c->entries[c->active].appended_ns > c->segment_ns);
    c->active = e.rolls ? c->count : c->active;
    c->active_bytes = (e.rolls ? 0 : c->active_bytes) + size_of(&e);
    c->size_bytes += size_of(&e);
    c->entries[c->count++] = e;
}

/* ---- The figures --------------------------------------------------------------------------- */

static uint64_t ns_of(int64_t ms)
{
    return (uint64_t)ms < UINT64_MAX / SIM_MS ? (uint64_t)ms * SIM_MS : UINT64_MAX;
}

static void configure(struct cleaner *c, const struct kafka_topic *topic)
{
    const struct sim_checker *checker = c->ledger->checker;
    c->segment_bytes = (uint64_t)kafka_topic_get(
        topic, KAFKA_CONFIG_SEGMENT_BYTES, sim_checker_setting(checker, KAFKA_SET_SEGMENT_BYTES));
    c->segment_ns = ns_of(kafka_topic_get(topic, KAFKA_CONFIG_SEGMENT_MS,
                                          sim_checker_setting(checker, KAFKA_SET_SEGMENT_MS)));
    c->ratio_ppm = (uint64_t)kafka_topic_get(topic, KAFKA_CONFIG_DIRTY_RATIO, USUAL_RATIO_PPM);
    c->min_lag_ns = ns_of(kafka_topic_get(topic, KAFKA_CONFIG_MIN_COMPACTION_LAG, 0));
    c->max_lag_ns = ns_of(kafka_topic_get(topic, KAFKA_CONFIG_MAX_COMPACTION_LAG, KAFKA_UNLIMITED));
    /* LogConfig.maxSegmentMs */
    c->segment_ns = c->max_lag_ns < c->segment_ns ? c->max_lag_ns : c->segment_ns;
}

/* Adds to `written_bytes`. False if the size is unknown. */
static bool play(struct cleaner *c, uint64_t *written_bytes)
{
    const struct kafka_final_log *log = kafka_final_log(c->ledger, c->partition);
    uint64_t turn_ns = BACKOFF_NS, now_ns = 0;
    c->entries =
        sim_checker_alloc(c->ledger->checker, (log->end - log->begin + 1) * sizeof *c->entries);
    bool good = c->entries != NULL;
    for (uint64_t number = log->begin; good && number <= log->end; number++) {
        struct entry e = {0};
        if (number == log->end) {
            now_ns = sim_checker_now_ns(c->ledger->checker);
        } else {
            const struct kafka_write *w =
                kafka_final_batch(c->ledger, c->partition, number, &e.batch);
            kafka_raise(&now_ns, w ? w->sent_ns : 0);
            e.fate = w ? (enum kafka_fate)w->fate : KAFKA_FATE_UNKNOWN;
            e.appended_ns = now_ns;
        }
        for (; good && turn_ns < now_ns; turn_ns += BACKOFF_NS) {
            good = take_turn(c, turn_ns);
        }
        if (number < log->end) {
            append(c, e);
            *written_bytes += kafka_batch_size(&e.batch);
        }
    }
    return good;
}

void kafka_cleaner_measure(struct kafka_ledger *l, uint64_t *written_bytes, uint64_t *kept_bytes)
{
    const struct kafka_image *image = kafka_known_to_brokers(l->checker);
    bool good = image != NULL, any = false;
    *written_bytes = *kept_bytes = 0;
    for (uint32_t p = 0; good && p < image->partition_count && p < l->logs.count; p++) {
        const struct kafka_topic *topic = &image->topics[image->partitions[p].topic];
        if (kafka_final_log(l, p)->written && kafka_topic_get(topic, KAFKA_CONFIG_COMPACT, false)) {
            struct cleaner c = {.ledger = l, .partition = p};
            configure(&c, topic);
            good = play(&c, written_bytes);
            *kept_bytes += c.size_bytes;
            any = true;
        }
    }
    if (!good || !any) {
        *written_bytes = *kept_bytes = SIM_UNMEASURED;
    }
}
