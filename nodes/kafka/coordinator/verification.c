/* Before the first append of a transaction to a partition, the leader asks the coordinator
 * (KIP-890). With transaction.version 1 the coordinator confirms that the partition is a part of
 * the transaction; with version 2 it adds the partition. Without this a delayed request could open
 * a transaction that no coordinator will ever end.
 *
 * The request is held meanwhile, and so are later ones of its producer, to keep their order. */
#include "nodes/kafka/coordinator/journal.h"
#include "sim/process.h"

#define BACKOFF_NS (20 * SIM_MS) /* add.partitions.to.txn.retry.backoff.ms */
#define ATTEMPTS 5               /* Within add.partitions.to.txn.retry.backoff.max.ms. */
#define ANSWER_NS (30 * SIM_S)

struct kafka_held {
    uint32_t node;
    uint32_t message;
    struct kafka_out request;    /* Owned. */
    struct kafka_keyed producer; /* With the number of the open AddPartitionsToTxn, or 0. */
    int32_t coordinator;         /* The broker that was asked. */
    bool adds;                   /* The producer uses version 2. */
    uint32_t attempts;
    bool outdated;   /* The transaction may have ended since the coordinator was asked. */
    uint64_t due_ns; /* Of the next attempt, or the end of this one. */
};

/* ---- Requests ------------------------------------------------------------------------------ */

static void note_partition(struct kafka_broker *b, struct sim_env *env,
                           const struct kafka_keyed *producer, uint32_t partition,
                           struct kafka_out *unverified)
{
    struct kafka_slot *slot = kafka_slot(b, partition);
    if (unverified && slot && slot->replica.role == KAFKA_LEADER) {
        const struct kafka_sequence *s =
            kafka_sequence_of(&slot->replica.log.producers, env, producer->id);
        if (s && (s->open_from < 0 || s->epoch != producer->epoch)) {
            kafka_put32(unverified, (int32_t)partition);
        }
    }
}

/* The producer of a request. Its key is 0 without a transaction, and its number 1 with version 1.
 * Adds the partitions in which the transaction is not open yet to `unverified`, unless NULL. */
static struct kafka_keyed inspect(struct kafka_broker *b, struct sim_env *env, uint32_t message,
                                  struct node_in in, struct kafka_out *unverified)
{
    struct kafka_keyed producer = {0};
    if (message == KAFKA_TXN_OFFSET_COMMIT) {
        const struct kafka_topic *topic = kafka_own_topic(&b->image, KAFKA_OFFSETS_TOPIC);
        const struct kafka_keyed member = kafka_take_keyed(&in);
        producer = kafka_take_keyed(&in);
        if (topic) {
            note_partition(b, env, &producer, kafka_home_of(topic, member.hash), unverified);
        }
        return producer;
    }
    (void)node_take(&in, 12);
    producer.key = (uint64_t)kafka_take64(&in);
    producer.hash = kafka_take32(&in);
    while (producer.key && node_left(&in) > 0) {
        const uint32_t partition = (uint32_t)kafka_take32(&in);
        struct kafka_batch batch;
        if (!kafka_batch_read(&in, &batch)) {
            break;
        }
        producer.number = (batch.flags & KAFKA_BATCH_VERSION_1) != 0;
        producer.id = batch.producer;
        producer.epoch = batch.producer_epoch;
        note_partition(b, env, &producer, partition, unverified);
    }
    return producer;
}

/* Older producers would not retry a coordinator's errors, so the leader translates them. */
static int produce_error(int error)
{
    return error == KAFKA_COORDINATOR_NOT_AVAILABLE || error == KAFKA_NOT_COORDINATOR ||
                   error == KAFKA_COORDINATOR_LOAD_IN_PROGRESS
               ? KAFKA_NOT_ENOUGH_REPLICAS
               : error;
}

static void pass_on(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event,
                    int error)
{
    if (event->message_kind == KAFKA_PRODUCE) {
        kafka_produce_verified(b, env, event, produce_error(error));
    } else if (error) {
        const struct kafka_caller caller = {event->from, event->message_kind,
                                            (int32_t)sim_get32(event->data)};
        kafka_reply(&(struct kafka_context){b, env, NULL}, &caller, error, NULL);
    } else {
        kafka_coordinate(b, env, event);
    }
}

static void release(struct kafka_broker *b, struct sim_env *env, uint32_t i, int error)
{
    struct kafka_coordinator *c = &b->coordinator;
    const struct kafka_held held = c->held[i];
    const struct sim_event event =
        kafka_message_event(held.node, held.message, held.request.bytes, held.request.size);
    c->held_count--;
    memmove(c->held + i, c->held + i + 1, (c->held_count - i) * sizeof held);
    const bool too_new =
        error == KAFKA_CONCURRENT_TRANSACTIONS && !held.adds && held.message == KAFKA_PRODUCE;
    pass_on(b, env, &event, too_new ? KAFKA_NOT_ENOUGH_REPLICAS : error);
    sim_release(env, held.request.bytes);
}

/* ---- Asking the coordinator ---------------------------------------------------------------- */

static int32_t coordinator_of(const struct kafka_broker *b, const struct kafka_held *held)
{
    const struct kafka_topic *topic = kafka_own_topic(&b->image, KAFKA_TRANSACTIONS_TOPIC);
    return topic ? b->image.partitions[kafka_home_of(topic, held->producer.hash)].leader : -1;
}

/* False if no coordinator was asked: then `*error` is the result. */
static bool ask(struct kafka_broker *b, struct sim_env *env, struct kafka_held *held, int *error)
{
    struct kafka_out out = kafka_message_new(env, KAFKA_KEYED_BYTES + held->request.size);
    held->producer.number = (int32_t)sim_random_between(env, 1, INT32_MAX);
    held->coordinator = coordinator_of(b, held);
    held->outdated = false;
    held->attempts++;
    held->due_ns = sim_monotonic_ns(env) + ANSWER_NS;
    kafka_put_keyed(&out, &held->producer);
    kafka_put32(&out, !held->adds);
    const uint32_t header = out.size;
    (void)inspect(b, env, held->message, node_in(held->request.bytes, held->request.size), &out);
    if (out.size == header || held->coordinator < 0) {
        *error = out.size == header ? KAFKA_NONE : KAFKA_COORDINATOR_NOT_AVAILABLE;
        sim_release(env, out.bytes);
        return false;
    }
    kafka_coordinator_send(b, env, sim_group_member(env, (uint32_t)held->coordinator),
                           KAFKA_ADD_PARTITIONS_TO_TXN, &out);
    (void)kafka_coordinator_due(b, env, held->due_ns);
    return true;
}

/* False if the request is to be passed on, with `*error`. */
static bool waits(struct kafka_broker *b, struct sim_env *env, struct kafka_held *held, int *error)
{
    for (const struct kafka_held *earlier = b->coordinator.held; earlier < held; earlier++) {
        if (earlier->node == held->node && earlier->producer.key == held->producer.key) {
            return true;
        }
    }
    const bool due = kafka_coordinator_due(b, env, held->due_ns);
    if (held->producer.number) { /* Even if there is a new coordinator by now. */
        *error = KAFKA_COORDINATOR_NOT_AVAILABLE;
        if (due) {
            sim_reconnect(env, b->first_node + (uint32_t)held->coordinator);
        }
        return !due;
    }
    return !due || ask(b, env, held, error);
}

void kafka_verification_tick(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->coordinator.held_count;) {
        int error = KAFKA_NONE;
        if (waits(b, env, &b->coordinator.held[i], &error)) {
            i++;
        } else {
            release(b, env, i, error);
        }
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

void kafka_verify(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_coordinator *c = &b->coordinator;
    struct kafka_keyed producer =
        inspect(b, env, event->message_kind, node_in(event->data, event->size_bytes), NULL);
    const bool adds = producer.number == 0;
    const bool verifies =
        producer.key && (adds || (kafka_has_rule(b->rules, KAFKA_RULE_TXN_VERIFICATION) &&
                                  sim_setting(env, KAFKA_SET_TXN_VERIFICATION) &&
                                  !kafka_has_bug(b->bugs, KAFKA_M45_HANGING_TXN)));
    if (!verifies) {
        pass_on(b, env, event, KAFKA_NONE);
    } else if (KAFKA_GROW(env, c->held, c->held_capacity, c->held_count)) {
        producer.number = 0;
        c->held[c->held_count++] =
            (struct kafka_held){.node = event->from,
                                .message = event->message_kind,
                                .request = kafka_message_copy(env, event->data, event->size_bytes),
                                .producer = producer,
                                .adds = adds};
        kafka_verification_tick(b, env);
    }
}

void kafka_verified(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    const int error = kafka_take32(&in);
    for (uint32_t i = 0; i < b->coordinator.held_count; i++) {
        struct kafka_held *held = &b->coordinator.held[i];
        if (held->producer.number != number) {
            continue;
        }
        if (error
                ? error == KAFKA_CONCURRENT_TRANSACTIONS && held->adds && held->attempts <= ATTEMPTS
                : held->outdated) {
            held->producer.number = 0;
            held->due_ns = sim_monotonic_ns(env) + (error ? BACKOFF_NS : 0);
        } else {
            release(b, env, i,
                    error == KAFKA_PRODUCER_FENCED ? KAFKA_INVALID_PRODUCER_EPOCH : error);
        }
        break;
    }
    kafka_verification_tick(b, env);
}

void kafka_verification_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node)
{
    for (uint32_t i = 0; i < b->coordinator.held_count; i++) {
        struct kafka_held *held = &b->coordinator.held[i];
        if (held->producer.number && b->first_node + (uint32_t)held->coordinator == node) {
            held->due_ns = 0;
        }
    }
    kafka_verification_tick(b, env);
}

/* This is what Kafka's verification guard achieves (KAFKA-14884). */
void kafka_verify_again(struct kafka_broker *b, int64_t producer)
{
    for (uint32_t i = 0; i < b->coordinator.held_count; i++) {
        struct kafka_held *held = &b->coordinator.held[i];
        held->outdated = held->outdated || producer < 0 || held->producer.id == producer;
    }
}
