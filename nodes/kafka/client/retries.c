/* What follows from the answer to a batch: success, another attempt, failure, or new sequence
 * numbers. */
#include "nodes/kafka/client/producer_internal.h"

static void try_again(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch)
{
    const uint64_t most_ns = setting_ns(p, env, KAFKA_PRODUCER_BACKOFF_MAX);
    const uint32_t doubled = batch->attempts < 10 ? batch->attempts - 1 : 10;
    uint64_t pause_ns = setting_ns(p, env, KAFKA_PRODUCER_BACKOFF) << doubled;
    pause_ns = pause_ns < most_ns ? pause_ns : most_ns;
    pause_ns = pause_ns * 4 / 5 + sim_random_between(env, 0, pause_ns * 2 / 5);
    batch->request = 0;
    batch->due_ns = sim_monotonic_ns(env) + pause_ns;
    kafka_producer_wake_at(p, env, batch->due_ns);
}

static bool is_retriable(int error)
{
    switch (error) {
    case KAFKA_CORRUPT_MESSAGE:
    case KAFKA_UNKNOWN_TOPIC_OR_PARTITION:
    case KAFKA_LEADER_NOT_AVAILABLE:
    case KAFKA_NOT_LEADER_OR_FOLLOWER:
    case KAFKA_REQUEST_TIMED_OUT:
    case KAFKA_NETWORK_EXCEPTION:
    case KAFKA_NOT_ENOUGH_REPLICAS:
    case KAFKA_NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case KAFKA_KAFKA_STORAGE_ERROR:
    case KAFKA_FENCED_LEADER_EPOCH:
        return true;
    default:
        return false;
    }
}

static bool is_next(const struct kafka_lane *lane, const struct kafka_pending *batch)
{
    return batch->epoch == lane->epoch &&
           (uint32_t)batch->sequence == (((uint32_t)lane->last_acked + 1) & INT32_MAX);
}

static void acknowledged(struct kafka_producer *p, struct kafka_pending *batch)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    if (batch->sequence >= 0 && batch->epoch == lane->epoch) {
        const int32_t last = (int32_t)(((uint32_t)batch->sequence + batch->count - 1) & INT32_MAX);
        lane->last_acked = last > lane->last_acked ? last : lane->last_acked;
    }
    kafka_producer_finish(p, batch, KAFKA_NONE);
}

/* The broker lacks an earlier batch. If that batch is still pending, this one only arrived early.
 * Otherwise the broker would accept no sequence number except in a new epoch (KIP-360). */
static void out_of_order(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    lane->renumbers = lane->renumbers || lane->unresolved || is_next(lane, batch);
    try_again(p, env, batch);
}

void kafka_producer_end_attempt(struct kafka_producer *p, struct sim_env *env,
                                struct kafka_pending *batch, int error)
{
    const bool may_retry = batch->attempts <= (uint64_t)setting(p, env, KAFKA_PRODUCER_RETRIES);
    if (error == KAFKA_NONE || error == KAFKA_DUPLICATE_SEQUENCE_NUMBER) {
        acknowledged(p, batch);
    } else if (error == KAFKA_OUT_OF_ORDER_SEQUENCE_NUMBER && may_retry) {
        out_of_order(p, env, batch);
    } else if (is_retriable(error) && may_retry) {
        try_again(p, env, batch);
    } else {
        p->lanes[batch->partition].unresolved = batch->sequence >= 0;
        kafka_producer_finish(p, batch, error);
    }
    if (error == KAFKA_NOT_LEADER_OR_FOLLOWER || error == KAFKA_NETWORK_EXCEPTION ||
        error == KAFKA_FENCED_LEADER_EPOCH || error == KAFKA_UNKNOWN_TOPIC_OR_PARTITION) {
        kafka_routes_doubt(&p->routes, env);
    }
}

/* Renumber all unfinished batches of a partition from 0, in a new epoch. Like Kafka's producer this
 * includes batches that may have been written, which creates duplicates. */
static void renumber(struct kafka_producer *p, struct kafka_lane *lane)
{
    lane->epoch = ++p->epoch;
    lane->next_sequence = 0;
    lane->last_acked = -1;
    for (struct kafka_pending *b = lane->first; b && b->sequence >= 0; b = b->next) {
        b->epoch = lane->epoch;
        b->sequence = lane->next_sequence;
        lane->next_sequence += (int32_t)b->count;
    }
}

/* If a batch has perhaps not been written, the broker may see a gap before the next sequence
 * number. This can be resolved once the partition has no other batch in flight. */
void kafka_producer_resolve(struct kafka_producer *p)
{
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_lane *lane = &p->lanes[i];
        const bool over = !lane->first || lane->first->sequence < 0;
        if (lane->renumbers || (lane->unresolved && over)) {
            if (p->transactor.active) {
                p->failed = true;
            } else if (lane->renumbers || lane->next_sequence != lane->last_acked + 1) {
                renumber(p, lane);
            }
            lane->renumbers = lane->unresolved = false;
        }
    }
}
