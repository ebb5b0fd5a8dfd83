/* Requests of clients before they produce or consume.
 *
 *     Metadata                number 4 | topic, 250 bytes
 *     MetadataResponse        number 4 | error 4 |
 *                             (partition 4 | first of its span 4 | leader 4 | leader epoch 4)...
 *
 *     ListOffsets             number 4 | partition 4 | latest 4 | read committed 4
 *     ListOffsetsResponse     number 4 | partition 4 | error 4 | offset 8
 *
 *     OffsetForLeaderEpoch    number 4 | replica 4 | (partition 4 | leader epoch 4 | epoch 4)...
 *     ...Response             number 4 | (partition 4 | error 4 | epoch 4 | end offset 8)...
 *
 *     InitProducerId          as in group/messages.h; without a transactional id its key is 0
 *     InitProducerIdResponse  number 4 | error 4 | producer id 8 | epoch 4
 *
 *     AllocateProducerIds     broker 4 | its epoch 8 (from a broker to the controller)
 *     ...Response             error 4
 *
 * The number matches an answer to its request. The first of a span may have KAFKA_WANTS_KEYS. */
#include "nodes/kafka/broker/broker.h"
#include "sim/process.h"

#define IDS_BACKOFF_NS (50 * SIM_MS) /* RPCProducerIdManager.RETRY_BACKOFF_MS */

/* A KRaft broker opens its port for clients when it is first unfenced. */
void kafka_greet(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    struct kafka_out out = KAFKA_OUT(4);
    kafka_put32(&out, kafka_take32(&in));
    const int32_t serial = kafka_take32(&in);
    if (!b->zk && !b->listens) {
        sim_close(env, event->from);
        return;
    }
    if (serial != 0) {
        kafka_requests_closed(b, env, event->from, serial);
    }
    kafka_send(env, event->from, KAFKA_API_VERSIONS_RESPONSE, &out);
}

void kafka_tell_metadata(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    const char *name = (const char *)node_take(&in, KAFKA_TOPIC_NAME);
    const uint32_t count = name ? kafka_partitions_named(&b->image, name) : 0;
    struct kafka_out out = kafka_message_new(env, 8 + 16 * count);
    kafka_put32(&out, number);
    kafka_put32(&out, count > 0 ? KAFKA_NONE : KAFKA_UNKNOWN_TOPIC_OR_PARTITION);
    for (const struct kafka_topic *t = NULL; name && (t = kafka_next_named(&b->image, name, t));) {
        for (uint32_t i = t->first; i < t->first + t->partitions; i++) {
            kafka_put32(&out, (int32_t)i);
            kafka_put32(
                &out, (int32_t)t->first |
                          (kafka_topic_get(t, KAFKA_CONFIG_COMPACT, false) ? KAFKA_WANTS_KEYS : 0));
            kafka_put32(&out, b->image.partitions[i].leader);
            kafka_put32(&out, b->image.partitions[i].leader_epoch);
        }
    }
    kafka_send_and_release(env, event->from, KAFKA_METADATA_RESPONSE, &out);
}

void kafka_tell_offsets(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(20);
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    const uint32_t partition = (uint32_t)kafka_take32(&in);
    const bool latest = kafka_take32(&in) != 0;
    const struct kafka_slot *slot = kafka_slot(b, partition);
    int64_t offset = -1;
    int error = KAFKA_NOT_LEADER_OR_FOLLOWER;
    if (slot) {
        error = kafka_latest_offset(&slot->replica, true, &offset);
        if ((!latest || !kafka_has_rule(b->rules, KAFKA_RULE_MONOTONIC_OFFSETS)) &&
            error == KAFKA_OFFSET_NOT_AVAILABLE) {
            error = KAFKA_NONE;
        }
        offset = kafka_take32(&in) ? kafka_log_stable(&slot->replica.log) : offset;
        offset = latest ? offset : slot->replica.log.start;
    }
    kafka_put32(&out, number);
    kafka_put32(&out, (int32_t)partition);
    kafka_put32(&out, error);
    kafka_put64(&out, offset);
    kafka_send(env, event->from, KAFKA_LIST_OFFSETS_RESPONSE, &out);
}

void kafka_tell_epoch_ends(struct kafka_broker *b, struct sim_env *env,
                           const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    struct kafka_out out = kafka_message_new(env, 4 + 2 * event->size_bytes);
    kafka_put32(&out, kafka_take32(&in));
    (void)kafka_take32(&in); /* Followers and consumers get the same answer. */
    while (node_left(&in) >= 12) {
        const int32_t partition = kafka_take32(&in);
        const struct kafka_fetch asker = {.replica = -1, .leader_epoch = kafka_take32(&in)};
        const int32_t epoch = kafka_take32(&in);
        const struct kafka_slot *slot = kafka_slot(b, (uint32_t)partition);
        const int error =
            slot ? kafka_check_epoch(&slot->replica, &asker) : KAFKA_NOT_LEADER_OR_FOLLOWER;
        const struct kafka_epoch_end end =
            error ? (struct kafka_epoch_end){-1, -1}
                  : kafka_epochs_end_of(&slot->replica.log.epochs, epoch, slot->replica.log.leo);
        kafka_put32(&out, partition);
        kafka_put32(&out, error);
        kafka_put32(&out, end.epoch);
        kafka_put64(&out, end.end);
    }
    kafka_send_and_release(env, event->from, KAFKA_OFFSET_FOR_LEADER_EPOCH_RESPONSE, &out);
}

/* The controller assigns a block of ids when the first one is needed. Here the block has no end,
 * because an id contains the broker's epoch, which makes it unique. */
int64_t kafka_new_producer_id(struct kafka_broker *b, struct sim_env *env)
{
    if (b->epoch >= 0 && (b->has_ids || b->zk)) {
        return (int64_t)(((uint64_t)b->epoch * 1000000 + (uint64_t)b->next_id++) & INT64_MAX);
    }
    if (b->epoch >= 0 && sim_monotonic_ns(env) >= b->ids_due_ns) {
        struct kafka_out out = KAFKA_OUT(12);
        kafka_put32(&out, (int32_t)b->self);
        kafka_put64(&out, b->epoch);
        kafka_ask_controller(b, env, KAFKA_ALLOCATE_PRODUCER_IDS, &out);
        b->ids_due_ns = sim_monotonic_ns(env) + IDS_BACKOFF_NS;
    }
    return -1;
}

void kafka_ids_allocated(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    b->has_ids = b->has_ids || (kafka_take32(&in) == KAFKA_NONE && !in.bad);
}

void kafka_give_producer_id(struct kafka_broker *b, struct sim_env *env,
                            const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(20);
    struct node_in in = node_in(event->data, event->size_bytes);
    const struct kafka_keyed keyed = kafka_take_keyed(&in);
    if (keyed.key) {
        kafka_coordinate(b, env, event);
        return;
    }
    const int64_t id = kafka_new_producer_id(b, env);
    kafka_put32(&out, keyed.number);
    kafka_put32(&out, id < 0 ? KAFKA_COORDINATOR_LOAD_IN_PROGRESS : KAFKA_NONE);
    kafka_put64(&out, id);
    kafka_put32(&out, 0);
    kafka_send(env, event->from, KAFKA_INIT_PRODUCER_ID_RESPONSE, &out);
}
