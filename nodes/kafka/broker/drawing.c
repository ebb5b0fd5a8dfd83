/* A broker's partitions as the page and the invariants see them, and the classes of messages. */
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
    (void)snprintf(out->name, sizeof out->name, "%.52s-%u", topic->name,
                   kafka_topic_index(topic, number));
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

static __attribute__((flatten)) bool log_entry(const void *state, struct sim_env *env,
                                               uint32_t number, uint64_t offset,
                                               struct sim_entry_id *id)
{
    if (entry(state, env, number, (int64_t)offset, id)) {
        return true;
    }
    const struct kafka_log *log = &kafka_slot(state, number)->replica.log;
    struct kafka_batch next;
    id->term = SIM_TERM_COMPACTED;
    return kafka_log_batch(log, env, kafka_log_find(log, env, (int64_t)offset), &next) &&
           (next.flags & KAFKA_BATCH_CLEANED);
}

static __attribute__((flatten)) bool stored_alike(const void *const states[2],
                                                  const struct sim_env *const envs[2],
                                                  uint32_t number, uint64_t first)
{
    const struct kafka_log *a = &kafka_slot(states[0], number)->replica.log;
    const struct kafka_log *b = &kafka_slot(states[1], number)->replica.log;
    int64_t offset = (int64_t)first;
    uint64_t i = kafka_log_find(a, envs[0], offset);
    for (uint64_t k = kafka_log_find(b, envs[1], offset); offset < a->leo; i++, k++) {
        struct kafka_batch x, y;
        kafka_batch_prefetch(sim_disk_read(envs[0], a->file, i + KAFKA_READ_AHEAD, NULL));
        kafka_batch_prefetch(sim_disk_read(envs[1], b->file, k + KAFKA_READ_AHEAD, NULL));
        if (!kafka_log_batch(a, envs[0], i, &x) || !kafka_log_batch(b, envs[1], k, &y) ||
            x.base > offset || x.count != y.count || x.flags != y.flags ||
            memcmp(x.encoded, y.encoded, kafka_batch_bytes(&x)) != 0) {
            return false;
        }
        offset = x.base + x.count;
    }
    return true;
}

static bool log_view(const void *state, uint32_t number, struct sim_log_view *out)
{
    const struct kafka_broker *b = state;
    const struct kafka_slot *slot = kafka_slot(b, number);
    if (!slot || slot->replica.role == KAFKA_NO_ROLE) {
        return false;
    }
    const struct kafka_replica *r = &slot->replica;
    const bool led = r->role == KAFKA_LEADER ||
                     (slot->matched && r->leader >= 0 && r->leader != (int32_t)b->self);
    *out = (struct sim_log_view){.epoch = (uint64_t)r->leader_epoch,
                                 .leader = led ? b->first_node + (uint32_t)r->leader : SIM_NOBODY,
                                 .unclean = b->image.partitions[number].recovering,
                                 .first = (uint64_t)r->log.start,
                                 .end = (uint64_t)r->log.leo,
                                 .commit = (uint64_t)r->log.hw};
    return true;
}

const struct sim_logs kafka_logs = {"partition", partition_count, log_view, log_entry,
                                    stored_alike};

/* The value of a record of `kafka_table`, which has its key in the top 16 bits. */
static uint64_t written(const struct sim_entry_id *id)
{
    return id->digest << 16 >> 16;
}

/* Of the first partition. Its value is that of the last record, committed or not. */
static void drawn_node(const void *state, const struct sim_env *env, uint64_t key,
                       struct sim_drawn_node *out)
{
    const struct kafka_slot *slot = partition_count(state) ? kafka_slot(state, 0) : NULL;
    struct sim_entry_id id;
    if (slot) {
        const struct kafka_replica *r = &slot->replica;
        const bool any = r->log.leo > r->log.start && entry(state, env, 0, r->log.leo - 1, &id);
        out->value = any ? written(&id) : 0;
        out->in_sync = r->role == KAFKA_LEADER ? r->isr : 0;
    }
}

/* The last records of the first two partitions, and the ISR of the first, if it leads them. */
static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct kafka_broker *b = state;
    for (uint32_t number = 0; number < 2 && number < partition_count(b); number++) {
        const struct kafka_slot *slot = kafka_slot(b, number);
        if (!slot || slot->replica.role != KAFKA_LEADER) {
            continue;
        }
        const struct kafka_replica *r = &slot->replica;
        struct sim_entry_id id;
        if (r->log.leo > r->log.start && entry(b, env, number, r->log.leo - 1, &id)) {
            out[number] = (struct sim_drawn_field){"record", 1, {(uint64_t)r->log.leo}, id.digest};
        }
        uint64_t left = number == 0 ? r->isr : 0;
        for (; left && out[2].count < SIM_DRAWN_NUMBERS; left &= left - 1) {
            out[2].name = "in-sync replicas";
            out[2].numbers[out[2].count++] = (uint64_t)__builtin_ctzll(left) + 1;
        }
    }
    if (b->zk && kafka_zk_own_epoch(b) > 0) {
        out[3] = (struct sim_drawn_field){
            "controller in epoch", 1, {(uint64_t)kafka_zk_own_epoch(b)}, 0};
    } else if (!b->zk && b->observed > 0) {
        out[3] = (struct sim_drawn_field){"metadata offset", 1, {(uint64_t)b->observed - 1}, 0};
    }
}

static struct sim_drawn_message drawn_message(uint32_t message, const uint8_t *data,
                                              uint32_t size_bytes)
{
    enum { FIRST_ERROR_AT = 12 }; /* After the request's number, its throttle and a partition. */
    struct sim_drawn_message out = {message == KAFKA_FETCH ? SIM_SAYS_OK : SIM_SAYS_OTHER, 0};
    if (message == KAFKA_PRODUCE_RESPONSE && size_bytes >= FIRST_ERROR_AT + 4) {
        out.says = sim_get32(data + FIRST_ERROR_AT) ? SIM_SAYS_REFUSED : SIM_SAYS_OK;
    }
    /* Batches are found by their checksums, whatever fields the request has around them. */
    const bool has_records = message == KAFKA_PRODUCE || message == KAFKA_FETCH_RESPONSE;
    for (uint32_t at = 0; has_records && at + KAFKA_BATCH_HEADER < size_bytes; at += 4) {
        struct node_in in = node_in(data + at, size_bytes - at);
        struct kafka_batch batch;
        if (kafka_batch_read(&in, &batch)) {
            const struct sim_entry_id last = {0, kafka_batch_value(&batch, batch.count - 1)};
            out.says = message == KAFKA_PRODUCE ? SIM_SAYS_WRITE : SIM_SAYS_COPY;
            out.value = written(&last);
        }
    }
    return out;
}

const struct sim_drawing kafka_drawing = {
    .election = (const char *const[]){"Vote", "BeginQuorumEpoch", "EndQuorumEpoch", "ElectLeaders",
                                      "LeaderAndIsr", NULL},
    .keep_alive = (const char *const[]){"Heartbeat", "BrokerHeartbeat", NULL},
    .periodic = (const char *const[]){"Fetch", NULL},
    .partition_count = partition_count,
    .partition = partition,
    .entry = entry,
    .node = drawn_node,
    .message = drawn_message,
    .written = written,
    .fields = drawn_fields,
};
