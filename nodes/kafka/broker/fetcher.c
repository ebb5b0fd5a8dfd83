/* A follower copies its leaders' logs, with one request at a time to each leader for all its
 * partitions. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/settings.h"

#define REQUEST_BYTES 28 /* Of a partition. */

static bool is_due(const struct kafka_slot *slot, uint32_t leader, uint64_t now_ns)
{
    return slot && slot->replica.role == KAFKA_FOLLOWER &&
           slot->replica.leader == (int32_t)leader && !slot->stopped &&
           slot->fetch_after_ns <= now_ns;
}

static void put_partition(struct kafka_out *out, const struct kafka_replica *r, uint64_t bugs)
{
    const bool epochs = !kafka_has_bug(bugs, KAFKA_M03_NO_EPOCH_IN_FETCH);
    kafka_put32(out, (int32_t)r->partition);
    kafka_put64(out, r->log.leo);
    kafka_put32(out, epochs ? r->leader_epoch : -1);
    kafka_put32(out, epochs ? kafka_epochs_last(&r->log.epochs) : -1);
    kafka_put64(out, r->log.hw);
}

/* The number of partitions due for a fetch; if there are none, also the time of the next one. */
static uint32_t count_due(const struct kafka_broker *b, uint32_t leader, uint64_t now_ns,
                          uint64_t *next_ns)
{
    uint32_t count = 0;
    *next_ns = SIM_NEVER;
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        const struct kafka_slot *slot = kafka_slot(b, i);
        if (is_due(slot, leader, now_ns)) {
            count++;
        } else if (is_due(slot, leader, SIM_NEVER) && slot->fetch_after_ns < *next_ns) {
            *next_ns = slot->fetch_after_ns;
        }
    }
    return count;
}

void kafka_fetch_from(struct kafka_broker *b, struct sim_env *env, uint32_t leader)
{
    struct kafka_fetcher *fetcher = &b->fetchers[leader];
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint32_t timer = b->timers + KAFKA_TIMER_FETCHERS + leader;
    uint64_t next_ns;
    if (fetcher->waiting || leader == b->self) {
        return;
    }
    const uint32_t count = count_due(b, leader, now_ns, &next_ns);
    if (count == 0) {
        if (next_ns != SIM_NEVER) {
            sim_timer_set(env, timer, next_ns - now_ns);
        }
        return;
    }
    struct kafka_out out = {.capacity = 24 + REQUEST_BYTES * count};
    out.bytes = sim_alloc(env, out.capacity);
    if (!out.bytes) {
        return;
    }
    kafka_put32(&out, ++fetcher->number);
    kafka_put32(&out, (int32_t)b->self);
    kafka_put64(&out, b->epoch);
    kafka_put32(&out, (int32_t)sim_setting(env, KAFKA_SET_FETCH_WAIT));
    kafka_put32(&out, false);
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        if (is_due(kafka_slot(b, i), leader, now_ns)) {
            put_partition(&out, &kafka_slot(b, i)->replica, b->bugs);
        }
    }
    kafka_send(env, sim_group_member(env, leader), KAFKA_FETCH, &out);
    sim_release(env, out.bytes);
    fetcher->waiting = true;
    sim_timer_set(env, timer, kafka_ms(env, KAFKA_SET_SOCKET_TIMEOUT));
}

/* A request has timed out, or a pause is over. */
void kafka_fetch_late(struct kafka_broker *b, struct sim_env *env, uint32_t leader)
{
    b->fetchers[leader].waiting = false;
    kafka_fetch_from(b, env, leader);
}

/* The leader's process has ended: retry after a pause. */
void kafka_fetch_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node)
{
    const uint32_t leader = node - sim_group_member(env, 0);
    if (leader >= sim_group_size(env) || !b->fetchers[leader].waiting) {
        return;
    }
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        struct kafka_slot *slot = kafka_slot(b, i);
        if (slot && slot->replica.leader == (int32_t)leader) {
            slot->fetch_after_ns = sim_monotonic_ns(env) + kafka_ms(env, KAFKA_SET_FETCH_BACKOFF);
        }
    }
    kafka_fetch_late(b, env, leader);
}

/* ---- Answers ------------------------------------------------------------------------------- */

struct part { /* Of an answer. */
    int32_t error;
    int64_t offset; /* Offset and epoch of the request. */
    int32_t epoch;  /* As above. */
    int64_t hw;
    int64_t start;
    struct kafka_epoch_end diverging;
    const uint8_t *bytes;
    uint32_t size_bytes;
};

static void take_batches(struct kafka_replica *r, struct sim_env *env, const struct part *part)
{
    struct kafka_in in = kafka_in(part->bytes, part->size_bytes);
    struct kafka_batch batch;
    /* The bytes may have been read from the leader's file after it was cut (KAFKA-18723). */
    while (kafka_left(&in) > 0 && kafka_batch_read(&in, &batch) && batch.base == r->log.leo &&
           batch.epoch <= r->leader_epoch && kafka_log_append(&r->log, env, &batch) == SIM_OK) {
    }
}

static void failed(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                   const struct part *part)
{
    struct kafka_log *log = &slot->replica.log;
    if (part->error == KAFKA_FENCED_LEADER_EPOCH && part->epoch == slot->replica.leader_epoch) {
        slot->stopped = true;
    } else if (part->error == KAFKA_OFFSET_OUT_OF_RANGE && part->diverging.end < log->leo) {
        kafka_log_truncate(log, env, part->diverging.end); /* The leader's log is shorter. */
    } else if (part->error == KAFKA_OFFSET_OUT_OF_RANGE && part->start > log->leo) {
        kafka_log_restart_at(log, env, part->start);
    } else {
        slot->fetch_after_ns = sim_monotonic_ns(env) + kafka_ms(env, KAFKA_SET_FETCH_BACKOFF);
    }
}

static int64_t clamp(int64_t value, int64_t low, int64_t high)
{
    return value < low ? low : value > high ? high : value;
}

static void take_part(struct kafka_broker *b, struct sim_env *env, uint32_t leader,
                      struct kafka_slot *slot, const struct part *part)
{
    struct kafka_replica *r = &slot->replica;
    if (r->role != KAFKA_FOLLOWER || r->leader != (int32_t)leader || part->offset != r->log.leo ||
        (part->epoch != r->leader_epoch && !kafka_has_bug(b->bugs, KAFKA_M62_STALE_ANSWER) &&
         !kafka_has_bug(b->bugs, KAFKA_M03_NO_EPOCH_IN_FETCH))) {
        return; /* The answer to an outdated request (KAFKA-18991). */
    }
    if (part->error) {
        failed(b, env, slot, part);
    } else if (part->diverging.epoch >= 0) {
        if (part->diverging.end < r->log.leo ||
            !kafka_has_bug(b->bugs, KAFKA_M07_EPOCH_TAIL_KEPT)) {
            kafka_truncate_to_leader(&r->log, env, part->diverging);
        }
    } else {
        take_batches(r, env, part);
        r->log.hw = clamp(part->hw, r->log.start, r->log.leo); /* It may decrease. */
    }
}

void kafka_fetched(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    const uint32_t leader = event->from - sim_group_member(env, 0);
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    if (leader >= KAFKA_BROKERS_MAX || !b->fetchers[leader].waiting ||
        number != b->fetchers[leader].number) {
        return;
    }
    while (kafka_left(&in) > 0 && !in.bad) {
        struct part part;
        const uint32_t partition = (uint32_t)kafka_take32(&in);
        part.error = kafka_take32(&in);
        part.offset = kafka_take64(&in);
        part.epoch = kafka_take32(&in);
        part.hw = kafka_take64(&in);
        part.start = kafka_take64(&in);
        part.diverging.epoch = kafka_take32(&in);
        part.diverging.end = kafka_take64(&in);
        part.size_bytes = (uint32_t)kafka_take32(&in);
        part.bytes = kafka_take_bytes(&in, part.size_bytes);
        struct kafka_slot *slot = kafka_slot(b, partition);
        if (part.bytes && slot) {
            take_part(b, env, leader, slot, &part);
        }
    }
    b->fetchers[leader].waiting = false;
    kafka_fetch_from(b, env, leader);
}
