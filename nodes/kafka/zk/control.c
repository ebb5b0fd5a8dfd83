/* A broker takes the controller's requests; publisher.h has their layout. */
#include "nodes/kafka/zk/broker.h"

struct header {
    int32_t controller_epoch;
    uint32_t number;
    int64_t broker_epoch;
    bool full;
};

void kafka_zk_adopt(struct kafka_broker *b, struct sim_env *env, struct zk_bytes record,
                    int32_t version)
{
    struct kafka_zk_broker *z = b->zk;
    struct kafka_partition_info state;
    const uint32_t number = kafka_zk_read_state(record, &state);
    struct kafka_slot *slot = kafka_slot(b, number);
    /* A repetition must not cancel an ISR change that is in flight (KAFKA-12686). */
    if (number >= b->image.partition_count ||
        (slot && state.partition_epoch <= slot->replica.partition_epoch) ||
        !KAFKA_GROW(env, z->partitions, z->partition_capacity, number)) {
        return;
    }
    b->image.partitions[number] = z->partitions[number].state = state;
    z->partitions[number].version = version;
    z->partitions[number].proposed = false;
    if (slot && slot->replica.role == KAFKA_FOLLOWER && state.leader == (int32_t)b->self &&
        !z->client.connected && kafka_has_bug(b->bugs, KAFKA_M27_ZK_HALF_TRANSITION)) {
        slot->replica.leader_epoch = state.leader_epoch;
        slot->replica.partition_epoch = state.partition_epoch;
        return;
    }
    kafka_take_role(b, env, number);
}

static void take_roles(struct kafka_broker *b, struct sim_env *env, struct node_in *in)
{
    while (zk_more(in)) {
        const int32_t version = (int32_t)node_take32(in);
        kafka_zk_adopt(b, env, zk_take_bytes(in), version);
    }
}

/* A replica with a later leader epoch has been moved back since, and stays (KIP-570). */
static void stop_replicas(struct kafka_broker *b, struct sim_env *env, struct node_in *in)
{
    while (zk_more(in)) {
        const uint32_t partition = node_take32(in);
        const int32_t leader_epoch = (int32_t)node_take32(in);
        const struct kafka_slot *slot = kafka_slot(b, partition);
        if (slot && slot->replica.leader_epoch <= leader_epoch) {
            kafka_delete_replica(b, env, partition);
        }
    }
}

static void update_metadata(struct kafka_broker *b, struct sim_env *env, struct node_in *in,
                            bool full)
{
    while (zk_more(in)) {
        const struct zk_bytes record = zk_take_bytes(in);
        const struct kafka_change change =
            kafka_image_apply(&b->image, env, 0, record.at, record.size);
        if (change.record == KAFKA_RECORD_TOPIC) {
            kafka_topic_changed(b, env, change.number);
        } else if (full && change.record == KAFKA_RECORD_PARTITION &&
                   !(kafka_partition_replicas(&b->image.partitions[change.number]) &
                     kafka_bit((int32_t)b->self))) {
            kafka_delete_replica(b, env, change.number); /* It has missed a StopReplica. */
        }
    }
}

static enum kafka_error check(const struct kafka_broker *b, const struct sim_env *env,
                              uint32_t sender, const struct header *h)
{
    const int64_t own_epoch = kafka_zk_epoch_at(b->zk, env, sender);
    if (own_epoch < 0) {
        return KAFKA_NETWORK_EXCEPTION; /* Kafka does not listen before it has registered. */
    }
    if (h->controller_epoch < b->zk->controller_epoch) {
        return KAFKA_STALE_CONTROLLER_EPOCH;
    }
    /* The controller may learn of a new epoch before the broker does (KAFKA-9839). */
    return h->broker_epoch < own_epoch && kafka_has_rule(b->rules, KAFKA_RULE_BROKER_EPOCH)
               ? KAFKA_STALE_BROKER_EPOCH
               : KAFKA_NONE;
}

static void execute(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event,
                    const struct header *h, struct node_in *in)
{
    struct kafka_zk_broker *z = b->zk;
    const bool is_metadata = event->message_kind == KAFKA_UPDATE_METADATA;
    if ((h->controller_epoch == z->controller_epoch && h->number <= z->request_number) ||
        (z->controller_node == SIM_NOBODY && !(is_metadata && h->full))) {
        return; /* A repetition, or changes to a state that this broker does not have. */
    }
    if (h->controller_epoch > z->controller_epoch) {
        z->controller_epoch = h->controller_epoch;
        z->controller_node = event->from;
        b->altering = false;
        b->proposes = true;
        b->state = b->state == KAFKA_STARTING ? KAFKA_RUNNING : b->state;
    }
    z->request_number = h->number;
    if (is_metadata) {
        update_metadata(b, env, in, h->full);
    } else if (event->message_kind == KAFKA_STOP_REPLICA) {
        stop_replicas(b, env, in);
    } else {
        take_roles(b, env, in);
    }
    kafka_count_leaders(b, env);
}

void kafka_zk_obey(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = zk_unseal((struct zk_bytes){event->data, event->size_bytes});
    struct header h = {.controller_epoch = (int32_t)node_take32(&in)};
    h.number = node_take32(&in);
    h.broker_epoch = (int64_t)node_take64(&in);
    h.full = node_take32(&in) != 0;
    if (in.bad) {
        return;
    }
    const enum kafka_error error = check(b, env, event->from, &h);
    uint8_t answer[12];
    if (error == KAFKA_NONE) {
        execute(b, env, event, &h, &in);
    }
    sim_put32(answer, (uint32_t)h.controller_epoch);
    sim_put32(answer + 4, h.number);
    sim_put32(answer + 8, (uint32_t)error);
    kafka_zk_send(&b->zk->controller.publisher, env, event->from, event->message_kind + 1,
                  (struct zk_bytes){answer, sizeof answer});
}
