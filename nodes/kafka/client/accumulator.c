/* Records wait in a queue of batches for each partition, until they are reported or expire. */
#include "nodes/kafka/client/producer_internal.h"

/* Give each partition that the last metadata has added a lane. */
void kafka_producer_know_topics(struct kafka_producer *p, struct sim_env *env)
{
    const uint32_t old = p->routes.previous_count;
    const uint32_t count = p->routes.count;
    if (count == old) {
        return;
    }
    p->busy = kafka_extend(env, p->busy, (old / 64 + 1) * sizeof *p->busy,
                           (count / 64 + 1) * sizeof *p->busy);
    p->sticky = p->sticky ? p->sticky : sim_alloc(env, p->routes.topic_count * sizeof *p->sticky);
    p->lanes = p->busy && p->sticky
                   ? kafka_extend(env, p->lanes, old * sizeof *p->lanes, count * sizeof *p->lanes)
                   : NULL;
    for (uint32_t i = old; i < lane_count(p); i++) {
        p->lanes[i].last_acked = -1;
    }
}

/* The wall time, to Kafka's precision of a millisecond. The checks tell batches apart by it, so the
 * clock's error makes up the rest: that differs if the clock stands still or repeats a time. The
 * node's place tells apart two processors that write the same input at the same time. */
static uint64_t stamp_of(const struct sim_env *env, uint64_t created_ns)
{
    enum { PRIME_BELOW_MS = 999983 };
    const uint64_t wall_ns = sim_wall_ns(env);
    const uint32_t place = sim_self(env) - sim_group_member(env, 0);
    return wall_ns + (created_ns - wall_ns + place) % PRIME_BELOW_MS;
}

static struct kafka_pending *new_batch(struct kafka_producer *p, struct sim_env *env,
                                       uint32_t partition)
{
    struct kafka_lane *lane = &p->lanes[partition];
    struct kafka_pending *batch = p->spare ? p->spare : sim_alloc(env, sizeof *batch);
    if (batch) {
        const uint64_t now_ns = sim_monotonic_ns(env);
        p->spare = batch->next;
        sim_release(env, batch->keys);
        *batch = (struct kafka_pending){.partition = partition,
                                        .capacity = batch->capacity,
                                        .values = batch->values,
                                        .sequence = -1,
                                        .offset = -1};
        batch->created_ns = p->created_ns = now_ns > p->created_ns ? now_ns : p->created_ns + 1;
        batch->stamp_ns = stamp_of(env, batch->created_ns);
        batch->due_ns = now_ns + setting_ns(p, env, KAFKA_PRODUCER_LINGER);
        if (lane->last) {
            lane->last->next = batch;
        } else {
            lane->first = batch;
            p->busy[partition / 64] |= UINT64_C(1) << partition % 64;
        }
        lane->last = batch;
        kafka_producer_observe(p, env, NULL,
                               (struct kafka_observation){
                                   .what = KAFKA_SAW_BATCH,
                                   .partition = kafka_partition_at(&p->routes.topics, partition)});
        kafka_producer_wake_at(p, env, batch->due_ns);
        kafka_producer_expire_at(p, env, expiry_ns(p, env, batch));
    }
    return batch;
}

/* Is a batch of such records within a limit in bytes? An upper bound mostly decides that. */
static bool fits(uint32_t count, uint32_t size_bytes, int64_t limit)
{
    enum { OVERHEAD_MAX = 80 }; /* Of a record together with the header of a batch. */
    return (int64_t)count * OVERHEAD_MAX + size_bytes <= limit ||
           encoded_bytes(count, size_bytes) <= limit;
}

/* A batch that has been sent once takes no more records, or its sequence numbers would be wrong.
 * In librdkafka each record expires by its own age, which is checked once a second
 * (rd_kafka_broker_producer_serve). So there a batch that is overdue by a second takes none. */
bool kafka_producer_takes_more(const struct kafka_producer *p, const struct sim_env *env,
                               const struct kafka_pending *batch, uint32_t size_bytes)
{
    return batch && batch->attempts == 0 && batch->count < KAFKA_BATCH_RECORDS &&
           fits(batch->count + 1, batch->size_bytes + size_bytes,
                setting(p, env, KAFKA_PRODUCER_BATCH_SIZE)) &&
           (!is_librdkafka(p) ||
            (batch->count < more_setting(p, env, KAFKA_PRODUCER_BATCH_RECORDS) &&
             sim_monotonic_ns(env) <
                 batch->created_ns + setting_ns(p, env, KAFKA_PRODUCER_LINGER) + SIM_S &&
             fits(batch->count + 1, batch->size_bytes + size_bytes,
                  setting(p, env, KAFKA_PRODUCER_REQUEST_SIZE))));
}

/* A full batch does not linger. */
static void close_batch(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch)
{
    if (batch && batch->attempts == 0) {
        batch->due_ns = 0;
        kafka_producer_wake_at(p, env, 0);
    }
}

/* The Java client takes this much from buffer.memory for each batch, however little it holds. */
static uint32_t reservation(const struct kafka_producer *p, const struct sim_env *env,
                            uint32_t size_bytes)
{
    const int64_t limit = setting(p, env, KAFKA_PRODUCER_BATCH_SIZE);
    return size_bytes > limit ? size_bytes : (uint32_t)limit;
}

/* Is there no room for a record? `opens`: it needs a new batch. */
static bool is_full(const struct kafka_producer *p, const struct sim_env *env, uint32_t size_bytes,
                    bool opens)
{
    if (!is_librdkafka(p)) {
        return opens && p->reserved_bytes + reservation(p, env, size_bytes) >
                            (uint64_t)setting(p, env, KAFKA_PRODUCER_BUFFER);
    }
    const uint64_t most = (uint64_t)more_setting(p, env, KAFKA_PRODUCER_QUEUE_RECORDS);
    return (most > 0 && p->buffered_records >= most) ||
           p->buffered_bytes + size_bytes >
               1024 * (uint64_t)more_setting(p, env, KAFKA_PRODUCER_QUEUE_KBYTES);
}

/* Is the application to go on waiting for room in the buffer? Meanwhile no batch lingers. */
static SIM_RARE bool blocks(struct kafka_producer *p, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (!p->blocked_ns) {
        p->blocked_ns = now_ns + 1;
        kafka_producer_wake_at(p, env, 0);
    }
    const uint64_t until_ns = p->blocked_ns - 1 + setting_ns(p, env, KAFKA_PRODUCER_BLOCK);
    kafka_producer_wake_at(p, env, until_ns);
    return now_ns < until_ns;
}

/* Fail a batch of one record that send() does not accept. */
static SIM_RARE void reject(struct kafka_producer *p, struct sim_env *env,
                            struct kafka_pending *batch, bool too_large)
{
    static const int errors[2][2] = {{KAFKA_BUFFER_EXHAUSTED, KAFKA_RECORD_TOO_LARGE},
                                     {KAFKA_RD_QUEUE_FULL, KAFKA_RD_MSG_SIZE_TOO_LARGE}};
    if (too_large) {
        kafka_producer_observe(p, env, batch,
                               (struct kafka_observation){.what = KAFKA_SAW_REFUSAL});
    }
    kafka_producer_finish(p, env, batch, errors[is_librdkafka(p)][too_large]);
}

bool kafka_producer_send(struct kafka_producer *p, struct sim_env *env, uint32_t topic,
                         uint64_t key, uint64_t value, uint32_t size_bytes)
{
    assert(size_bytes > 0);
    if (!p->lanes || (p->transactional && (p->phase != KAFKA_PRODUCER_OPEN || p->error))) {
        return false;
    }
    topic %= p->routes.topic_count;
    const uint32_t partition = kafka_producer_partition(p, env, topic, key, size_bytes);
    struct kafka_pending *batch = p->lanes[partition].last;
    const bool too_large = !fits(1, size_bytes, setting(p, env, KAFKA_PRODUCER_REQUEST_SIZE));
    const bool opens = !kafka_producer_takes_more(p, env, batch, size_bytes);
    const bool full = !too_large && is_full(p, env, size_bytes, opens);
    if (full && !is_librdkafka(p) && blocks(p, env)) {
        return false;
    }
    p->blocked_ns = 0;
    if (opens) {
        close_batch(p, env, batch);
    }
    if (too_large || full || opens) {
        batch = new_batch(p, env, partition);
    } else if (sim_monotonic_ns(env) > batch->created_ns) {
        batch->spread_ns = sim_monotonic_ns(env) - batch->created_ns;
    }
    if (!batch || !node_grow(env, &batch->values, &batch->capacity, batch->count, 8)) {
        return false;
    }
    if (batch->keys ||
        (batch->count == 0 && key != KAFKA_NO_KEY && p->routes.known[topic].wants_keys)) {
        if (!node_grow(env, &batch->keys, &batch->key_capacity, batch->count, 8)) {
            return false;
        }
        sim_put64(batch->keys + 8 * (size_t)batch->count, key);
    }
    sim_put64(batch->values + 8 * (size_t)batch->count++, value);
    if (size_bytes >= setting(p, env, KAFKA_PRODUCER_BATCH_SIZE)) {
        close_batch(p, env, batch);
    }
    if (batch->count == 1) {
        batch->reserved_bytes = reservation(p, env, size_bytes);
        p->reserved_bytes += batch->reserved_bytes;
    }
    batch->size_bytes += size_bytes;
    p->buffered_bytes += size_bytes;
    p->buffered_records++;
    if (too_large || full) {
        reject(p, env, batch, too_large);
    } else if (key == KAFKA_NO_KEY) {
        kafka_producer_stick(p, topic, batch, size_bytes);
    }
    return true;
}

void kafka_producer_split(struct kafka_producer *p, struct sim_env *env,
                          struct kafka_pending *batch)
{
    const uint32_t kept = batch->count / 2;
    struct kafka_pending *rest = sim_alloc(env, sizeof *rest);
    uint8_t *values =
        kafka_message_copy(env, batch->values + 8 * (size_t)kept, 8 * (batch->count - kept)).bytes;
    if (!rest || !values) {
        return;
    }
    *rest = *batch;
    batch->size_bytes = batch->size_bytes / batch->count * kept;
    batch->count = kept;
    batch->next = rest;
    rest->values = values;
    rest->reserved_bytes = 0;
    rest->count -= kept;
    rest->capacity = rest->key_capacity = rest->count;
    if (batch->keys) {
        rest->keys = kafka_message_copy(env, batch->keys + 8 * (size_t)kept, 8 * rest->count).bytes;
    }
    rest->size_bytes -= batch->size_bytes;
    rest->sequence += rest->sequence < 0 ? 0 : (int32_t)kept;
    p->lanes[batch->partition].last = rest->next ? p->lanes[batch->partition].last : rest;
    kafka_producer_observe(p, env, batch, (struct kafka_observation){.what = KAFKA_SAW_SPLIT});
    kafka_producer_observe(p, env, rest,
                           (struct kafka_observation){.what = KAFKA_SAW_SEND,
                                                      .traits = kafka_producer_traits(p, env) |
                                                                KAFKA_TRAIT_SPLIT_OFF});
}

void kafka_producer_finish(struct kafka_producer *p, struct sim_env *env,
                           struct kafka_pending *batch, int error)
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
    p->busy[batch->partition / 64] &= ~((uint64_t)!lane->first << batch->partition % 64);
    p->buffered_bytes -= batch->size_bytes;
    p->buffered_records -= batch->count;
    p->reserved_bytes -= batch->reserved_bytes;
    batch->error = error;
    batch->in_doubt = error && (batch->in_doubt || batch->request);
    lane->unresolved = lane->unresolved || (error && batch->sequence >= 0);
    p->unresolved = p->unresolved || lane->unresolved;
    p->error = p->transactional && !p->error ? error : p->error;
    batch->next = NULL;
    *(p->done ? &p->done_last->next : &p->done) = batch;
    p->done_last = batch;
    if (error) {
        kafka_producer_log(p, env, batch, error, true);
    }
    kafka_producer_observe(p, env, batch, (struct kafka_observation){.what = KAFKA_SAW_RESULT});
}

bool kafka_producer_report(struct kafka_producer *p, struct sim_env *env,
                           struct kafka_report *report)
{
    if (p->reported) {
        p->reported->next = p->spare;
        p->spare = p->reported;
    }
    struct kafka_pending *batch = p->reported = p->done;
    if (!batch) {
        return false;
    }
    p->done = batch->next;
    *report =
        (struct kafka_report){.error = batch->error,
                              .partition = kafka_partition_at(&p->routes.topics, batch->partition),
                              .in_doubt = batch->in_doubt,
                              .attempts = batch->attempts,
                              .offset = batch->offset,
                              .count = batch->count,
                              .values = batch->values};
    return true;
}

/* delivery.timeout.ms counts from the first record, in the queue or in flight. */
void kafka_producer_expire_batches(struct kafka_producer *p, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = next_busy(p, 0); i < lane_count(p); i = next_busy(p, i + 1)) {
        for (struct kafka_pending *batch = p->lanes[i].first, *next; batch; batch = next) {
            next = batch->next;
            if (expiry_ns(p, env, batch) <= now_ns) {
                kafka_producer_finish(p, env, batch,
                                      is_librdkafka(p) ? KAFKA_RD_MSG_TIMED_OUT : KAFKA_EXPIRED);
            } else {
                kafka_producer_expire_at(p, env, expiry_ns(p, env, batch));
                next =
                    has_rule(p, KAFKA_RULE_DELIVERY_TIMEOUT) ? NULL : next; /* All are younger. */
            }
        }
    }
}
