/* What follows from the answer to a batch: success, another attempt, failure, or new sequence
 * numbers. The rules are those of Kafka's TransactionManager. */
#include "nodes/kafka/client/producer_internal.h"

enum { RETRIABLE = 1, STALE_ROUTE = 2, IN_DOUBT = 4 };

static uint32_t meaning_of(int error)
{
    switch (error) {
    case KAFKA_NOT_LEADER_OR_FOLLOWER:
    case KAFKA_NETWORK_EXCEPTION:
    case KAFKA_RD_TRANSPORT:
    case KAFKA_KAFKA_STORAGE_ERROR:
        return RETRIABLE | STALE_ROUTE | IN_DOUBT;
    case KAFKA_UNKNOWN_TOPIC_OR_PARTITION:
    case KAFKA_LEADER_NOT_AVAILABLE:
    case KAFKA_FENCED_LEADER_EPOCH:
        return RETRIABLE | STALE_ROUTE;
    case KAFKA_REQUEST_TIMED_OUT:
    case KAFKA_RD_TIMED_OUT:
    case KAFKA_NOT_ENOUGH_REPLICAS_AFTER_APPEND:
        return RETRIABLE | IN_DOUBT;
    case KAFKA_CORRUPT_MESSAGE:
    case KAFKA_NOT_ENOUGH_REPLICAS:
    case KAFKA_CONCURRENT_TRANSACTIONS:
    case KAFKA_COORDINATOR_LOAD_IN_PROGRESS:
    case KAFKA_COORDINATOR_NOT_AVAILABLE:
    case KAFKA_NOT_COORDINATOR:
        return RETRIABLE;
    default:
        return 0;
    }
}

static void try_again(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch)
{
    const uint32_t counted = batch->attempts - batch->free_attempts;
    batch->due_ns = sim_monotonic_ns(env) +
                    kafka_backoff_ns(&p->routes.connections, env, counted > 0 ? counted - 1 : 0);
    kafka_producer_wake_at(p, env, batch->due_ns);
    kafka_producer_expire_at(p, env, expiry_ns(p, env, batch));
}

/* ---- Sequence numbers ---------------------------------------------------------------------- */

static void swap_first_two(struct kafka_lane *lane)
{
    struct kafka_pending *first = lane->first;
    lane->first = first->next;
    first->next = lane->first->next;
    lane->first->next = first;
    lane->last = first->next ? lane->last : first;
}

/* Number the unfinished batches of a partition from 0, in a new epoch (KIP-360).
 *
 * This assumes that the leader has none of them. It may have some if it has forgotten them, because
 * more than five were unanswered (KAFKA-9199), or if it took a later one as the first of a producer
 * that it did not know (KAFKA-14359). An earlier leader may also have some, and lead again before
 * it has truncated them. */
static void renumber(struct kafka_producer *p, struct sim_env *env, struct kafka_lane *lane)
{
    uint32_t count = 0;
    for (const struct kafka_pending *b = lane->first; b && b->sequence >= 0; b = b->next) {
        count++;
    }
    const bool blind = count > KAFKA_BATCHES_KEPT || lane->last_acked < 0 ||
                       lane->last_acked >= lane->first->sequence;
    if (count > 1 && kafka_has_bug(p->bugs, KAFKA_M49_SEQ_REASSIGN_ORDER)) {
        swap_first_two(lane);
    }
    lane->epoch = ++p->epoch;
    lane->next_sequence = 0;
    lane->last_acked = -1;
    lane->unresolved = false;
    for (struct kafka_pending *b = lane->first; b && b->sequence >= 0; b = b->next) {
        b->epoch = lane->epoch;
        b->sequence = lane->next_sequence;
        b->renumbered = true;
        lane->next_sequence += (int32_t)b->count;
        if (blind || b->left_behind) {
            kafka_producer_observe(p, env, b,
                                   (struct kafka_observation){.what = KAFKA_SAW_RENUMBERING});
        }
    }
}

/* After OUT_OF_ORDER_SEQUENCE_NUMBER: does the leader lack a batch that will never come? Kafka
 * answers in the order of the requests, so the answers to other batches are awaited first. */
static bool has_gap(const struct kafka_lane *lane, const struct kafka_pending *batch)
{
    for (const struct kafka_pending *b = lane->first; b && b->sequence >= 0; b = b->next) {
        if (b->request) {
            return false;
        }
    }
    if (lane->unresolved) {
        return batch == lane->first;
    }
    return !batch->renumbered && batch->sequence - 1 == lane->last_acked;
}

/* A batch was given up. Unless a later one was acknowledged, the next needs a new epoch. */
void kafka_producer_resolve(struct kafka_producer *p)
{
    if (!p->unresolved) {
        return;
    }
    p->unresolved = false;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_lane *lane = &p->lanes[i];
        if (lane->unresolved && (!lane->first || lane->first->sequence < 0)) {
            p->epoch += !p->transactional && lane->next_sequence - 1 != lane->last_acked;
            lane->unresolved = false;
        }
        p->unresolved = p->unresolved || lane->unresolved;
    }
}

/* ---- The end of an attempt ----------------------------------------------------------------- */

void kafka_producer_end_attempt(struct kafka_producer *p, struct sim_env *env,
                                struct kafka_pending *batch, int error)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    uint32_t meaning = meaning_of(error);
    batch->request = 0;
    batch->in_doubt = batch->in_doubt || (meaning & IN_DOUBT);
    if (!batch->refused &&
        (error == KAFKA_NOT_ENOUGH_REPLICAS || error == KAFKA_MESSAGE_TOO_LARGE)) {
        batch->refused = true;
        kafka_producer_observe(p, env, batch,
                               (struct kafka_observation){.what = KAFKA_SAW_REFUSAL});
    }
    if (error == KAFKA_MESSAGE_TOO_LARGE && batch->count > 1 && !is_librdkafka(p)) {
        kafka_producer_log(p, env, batch, error, false);
        /* Older releases split by batch.size, which gives the same batch again (KAFKA-8350). */
        (has_rule(p, KAFKA_RULE_SPLIT_IN_HALVES) ? kafka_producer_split : try_again)(p, env, batch);
        return;
    }
    if (error == KAFKA_OUT_OF_ORDER_SEQUENCE_NUMBER) {
        const bool gap = has_gap(lane, batch);
        meaning = gap && p->transactional ? 0 : RETRIABLE;
        if (gap && !p->transactional) {
            renumber(p, env, lane);
        }
    } else if (error == KAFKA_NONE && batch->sequence >= 0) {
        const int32_t last = (int32_t)(((uint32_t)batch->sequence + batch->count - 1) & INT32_MAX);
        lane->last_acked = last > lane->last_acked ? last : lane->last_acked;
    }
    /* librdkafka does not count an attempt at the wrong broker. */
    batch->free_attempts += is_librdkafka(p) && (meaning & STALE_ROUTE) &&
                            error != KAFKA_RD_TRANSPORT && error != KAFKA_KAFKA_STORAGE_ERROR;
    if ((meaning & RETRIABLE) &&
        batch->attempts - batch->free_attempts <= setting(p, env, KAFKA_PRODUCER_RETRIES)) {
        kafka_producer_log(p, env, batch, error, false);
        try_again(p, env, batch);
    } else {
        kafka_producer_finish(p, env, batch, error);
    }
    if (meaning & STALE_ROUTE) {
        kafka_routes_doubt(&p->routes, env);
    }
}
