/* A leader takes records from producers. With acks=all the answer waits until every in-sync replica
 * has fetched them, but by default not for any disk.
 *
 *     Produce          number 4 | acks 4 | timeout ms 4 | transactional id 8 (0: none) |
 *                      its Java hash 4 | (partition 4 | batch)...
 *     ProduceResponse  number 4 | throttle ms 4 |
 *                      (partition 4 | error 4 | leader epoch 4 | base offset 8 | leader 4)...
 *
 * The leader epoch is that of the acknowledgement, so only a later leader can lose the batch.
 * NOT_LEADER_OR_FOLLOWER comes with the current leader and its epoch (KIP-951); else the leader is
 * -1. The answer to WriteTxnMarkers has no throttle time and no leaders.
 * With acks=0 there is an answer only after an error, and it has no partitions: it stands for the
 * connection that Kafka closes then. */
#include "nodes/kafka/broker/broker.h"
#include "sim/base/sort.h"

#define PART_BYTES 24

static void answer(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t message,
                   int32_t number, const struct kafka_produced *parts, uint32_t count)
{
    struct kafka_out out = {.capacity = 8 + PART_BYTES * count};
    uint8_t few[8 + PART_BYTES * 8];
    out.bytes = out.capacity <= sizeof few ? few : sim_alloc(env, out.capacity);
    if (!out.bytes) {
        return;
    }
    kafka_put32(&out, number);
    if (message == KAFKA_PRODUCE) {
        kafka_put32(&out, kafka_throttle_ms(&b->requests, env, node));
    }
    for (uint32_t i = 0; i < count; i++) {
        kafka_put32(&out, (int32_t)parts[i].partition);
        kafka_put32(&out, parts[i].error);
        const struct kafka_partition_info *now =
            message == KAFKA_PRODUCE && parts[i].error == KAFKA_NOT_LEADER_OR_FOLLOWER &&
                    parts[i].partition < b->image.partition_count &&
                    kafka_has_rule(b->rules, KAFKA_RULE_RETRY_AT_NEW_LEADER)
                ? &b->image.partitions[parts[i].partition]
                : NULL;
        kafka_put32(&out, now ? now->leader_epoch : parts[i].epoch);
        kafka_put64(&out, parts[i].base);
        if (message == KAFKA_PRODUCE) {
            kafka_put32(&out, now ? now->leader : -1);
        }
        if (parts[i].error && message == KAFKA_PRODUCE) {
            sim_tell(env, KAFKA_TELL_REFUSED, (uint64_t[]){(uint64_t)parts[i].error}, 1);
        }
    }
    if (message == KAFKA_PRODUCE) {
        kafka_respond(&b->requests, env, node, KAFKA_PRODUCE_RESPONSE, &out);
        kafka_answered(b, env, node, message, number);
    } else {
        kafka_tell_broker(b, env, node, message + 1, &out);
    }
    if (out.bytes != few) {
        sim_release(env, out.bytes);
    }
}

/* ---- Appending ----------------------------------------------------------------------------- */

/* The offset of a duplicate batch, which the log already has, or -1. */
static int64_t check_sequence(const struct kafka_broker *b, struct kafka_replica *r,
                              struct sim_env *env, const struct kafka_batch *batch, int32_t *error)
{
    int64_t duplicate = -1;
    const struct kafka_sequence *known =
        batch->producer >= 0 ? kafka_sequence_of(&r->log.producers, env, batch->producer) : NULL;
    if (known) {
        struct kafka_sequence s = *known;
        if (kafka_has_bug(b->bugs, KAFKA_M48_WINDOW_OF_ONE) && s.kept > 1) {
            s.sent[0] = s.sent[s.kept - 1];
            s.kept = 1;
        }
        *error = kafka_sequence_check(&s, batch, &duplicate);
        /* With version 2 even an unknown producer begins with 0 (KAFKA-18202). */
        if (s.epoch < 0 && batch->sequence != 0 && (batch->flags & KAFKA_BATCH_TRANSACTIONAL) &&
            !(batch->flags & KAFKA_BATCH_VERSION_1)) {
            *error = KAFKA_OUT_OF_ORDER_SEQUENCE_NUMBER;
        }
    }
    return duplicate >= r->log.hw && kafka_has_bug(b->bugs, KAFKA_M60_DUP_DESPITE_IDEMPOTENCE)
               ? -1
               : duplicate;
}

/* May the coordinator end a transaction here? */
static int32_t check_marker(struct kafka_broker *b, struct kafka_replica *r, struct sim_env *env,
                            const struct kafka_batch *marker)
{
    const struct kafka_sequence *known =
        kafka_sequence_of(&r->log.producers, env, marker->producer);
    struct kafka_sequence s = known ? *known : (struct kafka_sequence){0};
    const uint32_t version = (marker->flags & KAFKA_BATCH_VERSION_1) ||
                                     kafka_has_bug(b->bugs, KAFKA_M44_TIMEOUT_ABORT_NO_BUMP)
                                 ? 1
                                 : kafka_transaction_version(b, env);
    const int32_t error =
        kafka_sequence_mark(&s, marker->producer_epoch, marker->sequence, version);
    if (known && version >= 2 && marker->producer_epoch == known->epoch &&
        kafka_has_bug(b->bugs, KAFKA_M66_MARKER_RETRY_REFUSED)) {
        return KAFKA_INVALID_PRODUCER_EPOCH;
    }
    kafka_verify_again(b, marker->producer);
    return error;
}

static void append(struct kafka_broker *b, struct sim_env *env, struct kafka_batch *batch,
                   bool acks_all, struct kafka_produced *part)
{
    struct kafka_slot *slot = kafka_slot(b, part->partition);
    if (!slot) {
        part->error = KAFKA_NOT_LEADER_OR_FOLLOWER;
        return;
    }
    struct kafka_replica *r = &slot->replica;
    const struct kafka_around around = kafka_around(b, env);
    part->error = kafka_may_append(r, acks_all);
    part->epoch = r->leader_epoch;
    if (part->error) {
        return;
    }
    if (batch->flags & KAFKA_BATCH_CONTROL) {
        batch->created_ns = sim_wall_ns(env); /* Else retention would delete it at once. */
        batch->encoded = NULL;
        part->error = check_marker(b, r, env, batch);
    } else if (kafka_batch_size(batch) > kafka_log_config(b, env, part->partition,
                                                          KAFKA_CONFIG_MESSAGE_BYTES,
                                                          KAFKA_SET_MESSAGE_BYTES)) {
        part->error = KAFKA_MESSAGE_TOO_LARGE;
    } else {
        part->base = check_sequence(b, r, env, batch, &part->error);
    }
    const bool repeated = part->base >= 0;
    if (!part->error && !repeated) {
        batch->base = r->log.leo;
        batch->epoch = r->leader_epoch;
        batch->encoded = NULL;
        if (!kafka_store(b, env, slot, batch)) {
            part->error = KAFKA_KAFKA_STORAGE_ERROR;
            return;
        }
        part->base = batch->base;
    }
    if (!part->error) { /* Also for a duplicate: the ISR may be this broker alone by now. */
        (void)kafka_advance_hw(r, &around);
        kafka_touch(b, env, part->partition);
    }
    part->required = acks_all && !part->error ? part->base + batch->count : 0;
    part->base =
        repeated && kafka_has_bug(b->bugs, KAFKA_M60_SPURIOUS_OFFSET_ZERO) ? 0 : part->base;
}

/* ---- Waiting ------------------------------------------------------------------------------- */

/* True if no part of the request is waiting. */
static bool is_settled(const struct kafka_broker *b, struct kafka_produce_wait *wait, bool late)
{
    bool settled = wait->flush <= b->storage.flushed;
    for (uint32_t i = 0; i < wait->count; i++) {
        struct kafka_produced *part = &wait->parts[i];
        enum kafka_error error = KAFKA_NONE;
        if (part->required > 0 &&
            (kafka_is_acked(&kafka_slot(b, part->partition)->replica, part->required, &error) ||
             late)) {
            part->error = late && !error ? KAFKA_REQUEST_TIMED_OUT : error;
            part->required = 0;
            part->epoch = kafka_slot(b, part->partition)->replica.leader_epoch;
        }
        settled = settled && part->required == 0;
    }
    return settled;
}

/* Takes ownership of the parts. */
static void wait_for_replicas(struct kafka_broker *b, struct sim_env *env,
                              const struct kafka_produce_wait *wait)
{
    if (!KAFKA_GROW(env, b->produce_waits, b->produce_wait_capacity, b->produce_wait_count)) {
        sim_release(env, wait->parts);
        return;
    }
    b->produce_waits[b->produce_wait_count++] = *wait;
    if (b->produce_wait_count == 1) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_PRODUCE_WAITS,
                      wait->deadline_ns - sim_monotonic_ns(env));
    }
}

void kafka_settle_produces(struct kafka_broker *b, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t next_ns = SIM_NEVER;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->produce_wait_count; i++) {
        struct kafka_produce_wait *wait = &b->produce_waits[i];
        if (is_settled(b, wait, now_ns >= wait->deadline_ns)) {
            answer(b, env, wait->node, wait->message, wait->number, wait->parts, wait->count);
            sim_release(env, wait->parts);
        } else {
            next_ns = wait->deadline_ns > now_ns && wait->deadline_ns < next_ns ? wait->deadline_ns
                                                                                : next_ns;
            b->produce_waits[kept++] = *wait;
        }
    }
    b->produce_wait_count = kept;
    if (next_ns != SIM_NEVER) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_PRODUCE_WAITS, next_ns - now_ns);
    }
}

/* Append the batches of a request. True if some must wait for other replicas. */
static bool take_parts(struct kafka_broker *b, struct sim_env *env, struct node_in *in,
                       bool acks_all, int error, struct kafka_produce_wait *wait)
{
    uint32_t capacity = 0;
    bool waits = false;
    while (node_left(in) > 0 && KAFKA_GROW(env, wait->parts, capacity, wait->count)) {
        struct kafka_batch batch;
        struct kafka_produced *part = &wait->parts[wait->count++];
        *part = (struct kafka_produced){.partition = (uint32_t)kafka_take32(in), .base = -1};
        if (!kafka_batch_read(in, &batch)) {
            part->error = KAFKA_CORRUPT_MESSAGE;
            break;
        }
        part->error = error;
        if (!error) {
            append(b, env, &batch, acks_all, part);
        }
        if (!part->error) { /* Kafka locks a log during its flush, so even a duplicate waits. */
            wait->flush = sim_max(wait->flush, kafka_slot(b, part->partition)->flush);
        }
        if (wait->message == KAFKA_PRODUCE) {
            kafka_charge(b, env, wait->node, KAFKA_SET_PRODUCER_RATE, kafka_batch_size(&batch));
        }
        waits = waits || part->required > 0;
    }
    wait->flush = sim_max(wait->flush, kafka_flush_stored(b, env));
    return waits || (wait->count > 0 && wait->flush > b->storage.flushed);
}

static bool has_failed(const struct kafka_produce_wait *wait)
{
    bool failed = false;
    for (uint32_t i = 0; i < wait->count; i++) {
        failed = failed || wait->parts[i].error;
    }
    return failed;
}

void kafka_produce_verified(struct kafka_broker *b, struct sim_env *env,
                            const struct sim_event *event, int error)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    struct kafka_produce_wait wait = {.node = event->from, .message = event->message_kind};
    wait.number = kafka_take32(&in);
    const int32_t acks = kafka_take32(&in);
    wait.deadline_ns = sim_monotonic_ns(env) + (uint32_t)kafka_take32(&in) * SIM_MS;
    (void)node_take(&in, 8 + 4); /* The transactional id. */
    const bool waits = take_parts(b, env, &in, acks < 0, error, &wait);
    if (acks != 0 && waits) {
        kafka_touch(b, env, wait.parts[0].partition); /* Checked at the end of this event. */
        wait_for_replicas(b, env, &wait);
        return;
    }
    if (acks != 0) {
        answer(b, env, wait.node, wait.message, wait.number, wait.parts, wait.count);
    } else if (has_failed(&wait)) {
        answer(b, env, wait.node, wait.message, wait.number, NULL, 0);
    }
    sim_release(env, wait.parts);
}

void kafka_write_markers(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    kafka_produce_verified(b, env, event, KAFKA_NONE);
}
