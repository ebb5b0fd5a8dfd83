/* Records wait in a queue of batches for each partition, until they are reported or expire. */
#include "nodes/kafka/client/producer_internal.h"

/* The first metadata of the topic contains its number of partitions. */
void kafka_producer_know_topic(struct kafka_producer *p, struct sim_env *env)
{
    if (!p->lanes && p->routes.count > 0) {
        p->lanes = sim_alloc(env, p->routes.count * sizeof *p->lanes);
        p->sticky = (uint32_t)sim_random_between(env, 0, p->routes.count - 1);
        for (uint32_t i = 0; i < lane_count(p); i++) {
            p->lanes[i].last_acked = -1;
        }
    }
}

int32_t kafka_murmur2(const uint8_t *bytes, uint32_t size)
{
    const uint32_t m = 0x5bd1e995;
    uint32_t h = 0x9747b28c ^ size;
    uint32_t i = 0;
    for (; size - i >= 4; i += 4) {
        uint32_t k = sim_get32(bytes + i) * m;
        k = (k ^ k >> 24) * m;
        h = h * m ^ k;
    }
    if (i < size) {
        uint32_t tail = 0;
        for (uint32_t j = i; j < size; j++) {
            tail |= (uint32_t)bytes[j] << 8 * (j - i);
        }
        h = (h ^ tail) * m;
    }
    h = (h ^ h >> 13) * m;
    return (int32_t)(h ^ h >> 15);
}

static uint32_t lane_of(const struct kafka_producer *p, uint64_t key)
{
    if (key == KAFKA_NO_KEY) {
        return p->sticky;
    }
    uint8_t bytes[8];
    sim_put64(bytes, key);
    return ((uint32_t)kafka_murmur2(bytes, sizeof bytes) & INT32_MAX) % lane_count(p);
}

static struct kafka_pending *new_batch(struct kafka_producer *p, struct sim_env *env,
                                       uint32_t partition)
{
    struct kafka_lane *lane = &p->lanes[partition];
    struct kafka_pending *batch = sim_alloc(env, sizeof *batch);
    if (batch) {
        batch->partition = partition;
        batch->sequence = -1;
        batch->created_ns = sim_monotonic_ns(env);
        batch->due_ns = batch->created_ns + setting_ns(p, env, KAFKA_PRODUCER_LINGER);
        if (lane->last) {
            lane->last->next = batch;
        } else {
            lane->first = batch;
        }
        lane->last = batch;
        kafka_producer_wake_at(p, env, batch->due_ns);
    }
    return batch;
}

/* A batch that has been sent once takes no more records, or its sequence numbers would be wrong. */
static bool takes_more(const struct kafka_pending *batch, uint32_t size_bytes, int64_t limit)
{
    return batch && batch->attempts == 0 && batch->request == 0 &&
           batch->size_bytes + size_bytes <= limit && batch->count < KAFKA_BATCH_RECORDS;
}

static bool add_value(struct sim_env *env, struct kafka_pending *batch, uint64_t value)
{
    if (batch->count == batch->capacity) {
        const uint32_t capacity = batch->capacity ? 2 * batch->capacity : 8;
        uint8_t *values = sim_alloc(env, 8 * (size_t)capacity);
        if (!values) {
            return false;
        }
        if (batch->count > 0) {
            memcpy(values, batch->values, 8 * (size_t)batch->count);
        }
        sim_release(env, batch->values);
        batch->values = values;
        batch->capacity = capacity;
    }
    sim_put64(batch->values + 8 * (size_t)batch->count++, value);
    return true;
}

bool kafka_producer_send(struct kafka_producer *p, struct sim_env *env, uint64_t key,
                         uint64_t value, uint32_t size_bytes)
{
    const int64_t limit = setting(p, env, KAFKA_PRODUCER_BATCH_SIZE);
    if (!p->lanes || (p->transactor.active && p->phase != KAFKA_PRODUCER_OPEN) ||
        p->buffered_bytes + size_bytes > (uint64_t)setting(p, env, KAFKA_PRODUCER_BUFFER)) {
        return false;
    }
    const uint32_t partition = lane_of(p, key);
    struct kafka_pending *batch = p->lanes[partition].last;
    if (!takes_more(batch, size_bytes, limit)) {
        if (batch && batch->request == 0) {
            batch->due_ns = 0; /* It is full. */
            kafka_producer_wake_at(p, env, 0);
        }
        batch = new_batch(p, env, partition);
    }
    if (!batch || !add_value(env, batch, value)) {
        return false;
    }
    batch->size_bytes += size_bytes;
    p->buffered_bytes += size_bytes;
    p->sticky_bytes += key == KAFKA_NO_KEY ? size_bytes : 0;
    if (p->sticky_bytes >= limit) {
        p->sticky_bytes = 0;
        p->sticky = (uint32_t)sim_random_between(env, 0, lane_count(p) - 1);
    }
    return true;
}

void kafka_producer_finish(struct kafka_producer *p, struct kafka_pending *batch, int error)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    struct kafka_pending **link = &lane->first;
    struct kafka_pending *before = NULL;
    while (*link != batch) {
        before = *link;
        link = &before->next;
    }
    *link = batch->next;
    lane->last = lane->last == batch ? before : lane->last;
    p->buffered_bytes -= batch->size_bytes;
    batch->error = error;
    p->failed = p->failed || error;
    batch->next = NULL;
    link = &p->done;
    while (*link) {
        link = &(*link)->next;
    }
    *link = batch;
}

bool kafka_producer_report(struct kafka_producer *p, struct sim_env *env,
                           struct kafka_report *report)
{
    if (p->reported) {
        sim_release(env, p->reported->values);
        sim_release(env, p->reported);
    }
    struct kafka_pending *batch = p->reported = p->done;
    if (!batch) {
        return false;
    }
    p->done = batch->next;
    *report = (struct kafka_report){.error = batch->error,
                                    .partition = p->routes.first + batch->partition,
                                    .leader_epoch = batch->leader_epoch,
                                    .offset = batch->offset,
                                    .count = batch->count,
                                    .values = batch->values,
                                    .created_ns = batch->created_ns};
    return true;
}

/* delivery.timeout.ms counts from the first record, in the queue or in flight. */
void kafka_producer_expire_batches(struct kafka_producer *p, struct sim_env *env)
{
    const uint64_t limit_ns = setting_ns(p, env, KAFKA_PRODUCER_DELIVERY_TIMEOUT);
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_pending *batch = p->lanes[i].first;
        while (batch && batch->created_ns + limit_ns <= now_ns) {
            struct kafka_pending *next = batch->next;
            p->lanes[i].unresolved = p->lanes[i].unresolved || batch->sequence >= 0;
            kafka_producer_finish(p, batch, KAFKA_REQUEST_TIMED_OUT);
            batch = next;
        }
        if (batch) {
            kafka_producer_wake_at(p, env, batch->created_ns + limit_ns);
        }
    }
}
