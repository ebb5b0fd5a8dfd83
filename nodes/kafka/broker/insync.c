/* Leaders propose changes of their in-sync replicas to the controller: one request at a time, with
 * all pending changes.
 *
 *     AlterPartition          number 4 | broker 4 | broker epoch 8 |
 *                             (partition 4 | leader epoch 4 |
 *                             partition epoch 4 | ISR 8 | broker epoch 8 of each member)...
 *     AlterPartitionResponse  error 4 | number 4 | (partition 4 | error 4 | leader epoch 4 |
 *                             partition epoch 4 | ISR 8)...
 */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/settings.h"

#define REQUEST_BYTES 8192
#define RETRY_NS (50 * SIM_MS)

void kafka_shrink_isrs(struct kafka_broker *b, struct sim_env *env)
{
    const struct kafka_around around = kafka_around(b, env);
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        struct kafka_slot *slot = kafka_slot(b, i);
        if (slot && kafka_shrink_isr(&slot->replica, &around)) {
            b->proposes = true;
            if (kafka_has_bug(b->bugs, KAFKA_M19_OPTIMISTIC_SHRINK) &&
                kafka_advance_hw(&slot->replica, &around)) {
                kafka_touch_watermark(b, env, i);
            }
        }
    }
    sim_timer_set(env, b->timers + KAFKA_TIMER_SHRINK, kafka_ms(env, KAFKA_SET_LAG) / 2);
}

/* The broker epoch of a member, as the leader knows it; -1 if unknown. */
static int64_t epoch_of(const struct kafka_broker *b, const struct kafka_replica *r, int32_t broker)
{
    if (!(r->isr & kafka_bit(broker))) {
        return r->joining_epoch;
    }
    for (uint32_t i = 0; i < r->replica_count; i++) {
        if (r->replicas[i] == broker && broker != (int32_t)b->self) {
            return r->followers[i].broker_epoch >= 0 ? r->followers[i].broker_epoch : -1;
        }
    }
    return b->epoch;
}

static void put_proposal(struct kafka_out *out, const struct kafka_broker *b,
                         const struct kafka_replica *r)
{
    kafka_put32(out, (int32_t)r->partition);
    kafka_put32(out, r->leader_epoch);
    kafka_put32(out, r->partition_epoch);
    kafka_put64(out, (int64_t)r->pending_isr);
    for (kafka_set left = r->pending_isr; left; left &= left - 1) {
        kafka_put64(out, epoch_of(b, r, __builtin_ctzll(left)));
    }
}

void kafka_propose(struct kafka_broker *b, struct sim_env *env)
{
    if (b->zk && !kafka_has_rule(b->rules, KAFKA_RULE_ALTER_PARTITION)) {
        kafka_zk_write_isrs(b, env);
        return;
    }
    uint8_t bytes[REQUEST_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    uint32_t count = 0;
    b->proposes = false;
    kafka_put32(&out, ++b->alter_number);
    kafka_put32(&out, (int32_t)b->self);
    kafka_put64(&out, b->epoch);
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        const struct kafka_slot *slot = kafka_slot(b, i);
        if (!slot || !slot->replica.pending || slot->replica.superseded ||
            slot->replica.role != KAFKA_LEADER) {
            continue;
        }
        if (out.capacity - out.size < 20 + 8 * KAFKA_REPLICAS_MAX) {
            b->proposes = true; /* In the next request. */
            break;
        }
        put_proposal(&out, b, &slot->replica);
        count++;
    }
    if (count > 0) {
        b->altering = true;
        sim_timer_set(env, b->timers + KAFKA_TIMER_ALTER,
                      kafka_ms(env, KAFKA_SET_CONTROLLER_TIMEOUT));
        kafka_ask_controller(b, env, KAFKA_ALTER_PARTITION, &out);
    }
}

/* True if the proposal must be sent again. */
static bool take_answer(struct kafka_broker *b, struct sim_env *env, struct kafka_replica *r,
                        struct node_in *in)
{
    const struct kafka_around around = kafka_around(b, env);
    const int error = kafka_take32(in);
    const int32_t leader_epoch = kafka_take32(in);
    const int32_t partition_epoch = kafka_take32(in);
    const kafka_set isr = (kafka_set)kafka_take64(in);
    if (in->bad || !r->pending) {
        return false;
    }
    if (error) {
        const enum kafka_refused then = kafka_isr_refused(r, error);
        r->superseded = then == KAFKA_WAIT && partition_epoch > r->partition_epoch;
        return then == KAFKA_RETRY;
    }
    if (leader_epoch == r->leader_epoch && partition_epoch >= r->partition_epoch) {
        kafka_isr_committed(r, &around, isr, partition_epoch);
        kafka_touch(b, env, r->partition);
    }
    return false;
}

void kafka_altered(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    if (!b->altering) {
        return;
    }
    if (kafka_take32(&in) != KAFKA_NONE) { /* Retry later. */
        sim_timer_set(env, b->timers + KAFKA_TIMER_ALTER, RETRY_NS);
        return;
    }
    if (kafka_take32(&in) != b->alter_number) {
        return; /* A later request may still change the ISR. */
    }
    sim_timer_cancel(env, b->timers + KAFKA_TIMER_ALTER);
    b->altering = false;
    while (node_left(&in) > 0 && !in.bad) {
        struct kafka_replica none = {0};
        struct kafka_slot *slot = kafka_slot(b, (uint32_t)kafka_take32(&in));
        if (take_answer(b, env, slot ? &slot->replica : &none, &in)) {
            b->altering = true;
            sim_timer_set(env, b->timers + KAFKA_TIMER_ALTER, RETRY_NS);
        }
    }
}
