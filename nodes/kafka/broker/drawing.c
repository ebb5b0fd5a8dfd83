/* How the page draws Kafka: the classes of its messages, and a broker's partitions. */
#include "sim/drawing.h"

#include <stdio.h>

#include "nodes/kafka/broker/broker.h"

static uint32_t partition_count(const void *state)
{
    return ((const struct kafka_broker *)state)->image.partition_count;
}

static bool partition(const void *state, uint32_t number, struct sim_drawn_log *out)
{
    const struct kafka_broker *b = state;
    const struct kafka_slot *slot = kafka_slot(b, number);
    if (!slot || b->image.partitions[number].topic >= b->image.topic_count) {
        return false;
    }
    const struct kafka_replica *r = &slot->replica;
    const struct kafka_topic *topic = &b->image.topics[b->image.partitions[number].topic];
    *out = (struct sim_drawn_log){.leads = r->role == KAFKA_LEADER,
                                  .term = r->leader_epoch,
                                  .first = r->log.start,
                                  .last = r->log.leo - 1,
                                  .commit = r->log.hw - 1};
    (void)snprintf(out->name, sizeof out->name, "%.52s-%u", topic->name, number - topic->first);
    return true;
}

static bool entry(const void *state, const struct sim_env *env, uint32_t number, int64_t offset,
                  struct sim_entry_id *id)
{
    const struct kafka_log *records = &kafka_slot(state, number)->replica.log;
    struct kafka_batch batch;
    if (!kafka_log_batch(records, env, kafka_log_find(records, env, offset), &batch) ||
        offset < batch.base || offset >= batch.base + batch.count) {
        return false;
    }
    id->term = (uint64_t)batch.epoch;
    id->digest = kafka_batch_value(&batch, (uint32_t)(offset - batch.base));
    return true;
}

const struct sim_drawing kafka_drawing = {
    .election = (const char *const[]){"Vote", "BeginQuorumEpoch", "EndQuorumEpoch", "ElectLeaders",
                                      "LeaderAndIsr", NULL},
    .keep_alive = (const char *const[]){"Heartbeat", "BrokerHeartbeat", NULL},
    .periodic = (const char *const[]){"Fetch", NULL},
    .partition_count = partition_count,
    .partition = partition,
    .entry = entry,
};
