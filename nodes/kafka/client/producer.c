#include "nodes/kafka/client/producer.h"

#include <stdio.h>

#define PRODUCE_BYTES 32768

enum timer { TIMER_SEND, TIMER_ID, TIMERS };

const char *const kafka_acks[] = {"0", "1", "all", NULL};
static const int32_t acks_value[] = {0, 1, -1};

static int64_t setting(const struct kafka_producer *p, const struct sim_env *env, uint32_t number)
{
    return sim_setting(env, p->settings + number);
}

static uint64_t setting_ns(const struct kafka_producer *p, const struct sim_env *env,
                           uint32_t number)
{
    return (uint64_t)setting(p, env, number) * SIM_MS;
}

static bool is_idempotent(const struct kafka_producer *p, const struct sim_env *env)
{
    return setting(p, env, KAFKA_PRODUCER_IDEMPOTENCE) &&
           acks_value[setting(p, env, KAFKA_PRODUCER_ACKS)] < 0;
}

static uint32_t lane_count(const struct kafka_producer *p)
{
    return p->lanes ? p->routes.count : 0;
}

static void wake_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns)
{
    if (due_ns < p->due_ns) {
        const uint64_t now_ns = sim_monotonic_ns(env);
        p->due_ns = due_ns;
        sim_timer_set(env, p->timers + TIMER_SEND, due_ns > now_ns ? due_ns - now_ns : 0);
    }
}

/* ---- The topic ----------------------------------------------------------------------------- */

/* The first metadata of the topic contains its number of partitions. */
static void know_topic(struct kafka_producer *p, struct sim_env *env)
{
    if (!p->lanes && p->routes.count > 0) {
        p->lanes = sim_alloc(env, p->routes.count * sizeof *p->lanes);
        p->sticky = (uint32_t)sim_random_between(env, 0, p->routes.count - 1);
        for (uint32_t i = 0; i < lane_count(p); i++) {
            p->lanes[i].last_acked = -1;
        }
    }
}

static void ask_for_id(struct kafka_producer *p, struct sim_env *env)
{
    if (is_idempotent(p, env) && p->id < 0 && !p->transactor.active) {
        const uint32_t count = sim_group_size_of(env, p->routes.brokers);
        const uint32_t broker = (uint32_t)sim_random_between(env, 0, count - 1);
        uint8_t number[4];
        sim_put32(number, p->timers);
        sim_send_as(env, kafka_routes_node(&p->routes, env, broker), &kafka_protocol,
                    KAFKA_INIT_PRODUCER_ID, number, sizeof number);
        sim_timer_set(env, p->timers + TIMER_ID, SIM_S);
    }
}

/* ---- Records ------------------------------------------------------------------------------- */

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
        wake_at(p, env, batch->due_ns);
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
            wake_at(p, env, 0);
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

/* ---- The end of a batch -------------------------------------------------------------------- */

static void finish(struct kafka_producer *p, struct kafka_pending *batch, int error)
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

static void try_again(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch)
{
    const uint64_t most_ns = setting_ns(p, env, KAFKA_PRODUCER_BACKOFF_MAX);
    const uint32_t doubled = batch->attempts < 10 ? batch->attempts - 1 : 10;
    uint64_t pause_ns = setting_ns(p, env, KAFKA_PRODUCER_BACKOFF) << doubled;
    pause_ns = pause_ns < most_ns ? pause_ns : most_ns;
    pause_ns = pause_ns * 4 / 5 + sim_random_between(env, 0, pause_ns * 2 / 5);
    batch->request = 0;
    batch->due_ns = sim_monotonic_ns(env) + pause_ns;
    wake_at(p, env, batch->due_ns);
}

static bool is_retriable(int error)
{
    switch (error) {
    case KAFKA_CORRUPT_MESSAGE:
    case KAFKA_UNKNOWN_TOPIC_OR_PARTITION:
    case KAFKA_LEADER_NOT_AVAILABLE:
    case KAFKA_NOT_LEADER_OR_FOLLOWER:
    case KAFKA_REQUEST_TIMED_OUT:
    case KAFKA_NETWORK_EXCEPTION:
    case KAFKA_NOT_ENOUGH_REPLICAS:
    case KAFKA_NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case KAFKA_KAFKA_STORAGE_ERROR:
    case KAFKA_FENCED_LEADER_EPOCH:
        return true;
    default:
        return false;
    }
}

static bool is_next(const struct kafka_lane *lane, const struct kafka_pending *batch)
{
    return batch->epoch == lane->epoch &&
           (uint32_t)batch->sequence == (((uint32_t)lane->last_acked + 1) & INT32_MAX);
}

static void acknowledged(struct kafka_producer *p, struct kafka_pending *batch)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    if (batch->sequence >= 0 && batch->epoch == lane->epoch) {
        const int32_t last = (int32_t)(((uint32_t)batch->sequence + batch->count - 1) & INT32_MAX);
        lane->last_acked = last > lane->last_acked ? last : lane->last_acked;
    }
    finish(p, batch, KAFKA_NONE);
}

/* The broker lacks an earlier batch. If that batch is still pending, this one only arrived early.
 * Otherwise the broker would accept no sequence number except in a new epoch (KIP-360). */
static void out_of_order(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    lane->renumbers = lane->renumbers || lane->unresolved || is_next(lane, batch);
    try_again(p, env, batch);
}

static void end_attempt(struct kafka_producer *p, struct sim_env *env, struct kafka_pending *batch,
                        int error)
{
    const bool may_retry = batch->attempts <= (uint64_t)setting(p, env, KAFKA_PRODUCER_RETRIES);
    if (error == KAFKA_NONE || error == KAFKA_DUPLICATE_SEQUENCE_NUMBER) {
        acknowledged(p, batch);
    } else if (error == KAFKA_OUT_OF_ORDER_SEQUENCE_NUMBER && may_retry) {
        out_of_order(p, env, batch);
    } else if (is_retriable(error) && may_retry) {
        try_again(p, env, batch);
    } else {
        p->lanes[batch->partition].unresolved = batch->sequence >= 0;
        finish(p, batch, error);
    }
    if (error == KAFKA_NOT_LEADER_OR_FOLLOWER || error == KAFKA_NETWORK_EXCEPTION ||
        error == KAFKA_FENCED_LEADER_EPOCH || error == KAFKA_UNKNOWN_TOPIC_OR_PARTITION) {
        kafka_routes_doubt(&p->routes, env);
    }
}

/* ---- Sending ------------------------------------------------------------------------------- */

/* For idempotent producers. After a failure send one batch at a time, so that none overtakes
 * another; and assign no new sequence numbers while the next one is uncertain. */
static bool may_send(const struct kafka_producer *p, const struct kafka_lane *lane,
                     const struct kafka_pending *batch)
{
    if (batch->sequence >= 0) {
        return batch == lane->first;
    }
    const bool others = lane->first->sequence >= 0; /* An earlier batch is unfinished. */
    return !lane->unresolved && (lane->epoch == p->epoch || !others);
}

/* The batch of a partition that is due now. If there is none, `*next_ns` is the time to check
 * again. */
static struct kafka_pending *ready_batch(const struct kafka_producer *p, uint32_t partition,
                                         uint64_t now_ns, uint64_t *next_ns)
{
    const struct kafka_lane *lane = &p->lanes[partition];
    struct kafka_pending *batch = lane->first;
    while (batch && batch->request != 0) {
        batch = batch->next;
    }
    if (!batch || p->routes.list[partition].epoch < lane->least_epoch ||
        (p->id >= 0 && !may_send(p, lane, batch)) || (p->transactor.active && !lane->joined)) {
        return NULL;
    }
    /* A new leader is tried at once (KIP-951). */
    const bool moved = batch->attempts > 0 && p->routes.list[partition].epoch > batch->leader_epoch;
    if (batch->due_ns > now_ns && !moved) {
        *next_ns = batch->due_ns < *next_ns ? batch->due_ns : *next_ns;
        return NULL;
    }
    return batch;
}

static void put_batch(struct kafka_producer *p, struct kafka_out *out, struct kafka_pending *batch)
{
    struct kafka_lane *lane = &p->lanes[batch->partition];
    if (batch->sequence < 0 && p->id >= 0) {
        if (lane->epoch != p->epoch) {
            lane->epoch = p->epoch;
            lane->next_sequence = 0;
            lane->last_acked = -1;
        }
        batch->epoch = lane->epoch;
        batch->sequence = lane->next_sequence;
        lane->next_sequence = (int32_t)(((uint32_t)lane->next_sequence + batch->count) & INT32_MAX);
    }
    const struct kafka_batch sent = {.count = batch->count,
                                     .flags = p->transactor.active ? KAFKA_BATCH_TRANSACTIONAL : 0,
                                     .producer = p->id,
                                     .producer_epoch = batch->epoch,
                                     .sequence = batch->sequence,
                                     .created_ns = batch->created_ns,
                                     .values = batch->values};
    kafka_put32(out, (int32_t)(p->routes.first + batch->partition));
    kafka_batch_write(out, &sent);
}

static uint32_t in_flight(const struct kafka_producer *p, uint32_t broker)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < p->request_count; i++) {
        count += p->requests[i].broker == broker;
    }
    return count;
}

static bool remember_request(struct kafka_producer *p, struct sim_env *env, uint32_t broker)
{
    if (p->request_count == p->request_capacity) {
        const uint32_t capacity = p->request_capacity ? 2 * p->request_capacity : 8;
        struct kafka_request *requests = sim_alloc(env, capacity * sizeof *requests);
        if (!requests) {
            return false;
        }
        if (p->request_count > 0) {
            memcpy(requests, p->requests, p->request_count * sizeof *requests);
        }
        sim_release(env, p->requests);
        p->requests = requests;
        p->request_capacity = capacity;
    }
    const uint64_t deadline_ns =
        sim_monotonic_ns(env) + setting_ns(p, env, KAFKA_PRODUCER_REQUEST_TIMEOUT);
    p->requests[p->request_count++] =
        (struct kafka_request){p->request_number, broker, deadline_ns};
    wake_at(p, env, deadline_ns);
    return true;
}

/* One request to a broker with a batch of each partition that it leads; false if there is none. */
static bool send_to(struct kafka_producer *p, struct sim_env *env, uint32_t broker,
                    uint64_t *next_ns)
{
    uint8_t bytes[PRODUCE_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    const uint64_t now_ns = sim_monotonic_ns(env);
    const int32_t acks = acks_value[setting(p, env, KAFKA_PRODUCER_ACKS)];
    kafka_put32(&out, p->request_number + 1);
    kafka_put32(&out, acks);
    kafka_put32(&out, (int32_t)setting(p, env, KAFKA_PRODUCER_REQUEST_TIMEOUT));
    const uint32_t header = out.size;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        const struct kafka_route *route = &p->routes.list[i];
        struct kafka_pending *batch =
            route->leader == (int32_t)broker ? ready_batch(p, i, now_ns, next_ns) : NULL;
        if (!batch || out.capacity - out.size < 4 + kafka_batch_bytes(batch->count)) {
            continue;
        }
        put_batch(p, &out, batch);
        batch->attempts++;
        batch->request = p->request_number + 1;
        batch->leader_epoch = route->epoch;
        batch->offset = -1;
        if (acks == 0) {
            finish(p, batch, KAFKA_NONE);
        }
    }
    if (out.size == header) {
        return false;
    }
    p->request_number++;
    if (acks != 0) {
        (void)remember_request(p, env, broker);
    }
    sim_send_as(env, kafka_routes_node(&p->routes, env, broker), &kafka_protocol, KAFKA_PRODUCE,
                bytes, out.size);
    return true;
}

/* Renumber all unfinished batches of a partition from 0, in a new epoch. Like Kafka's producer this
 * includes batches that may have been written, which creates duplicates. */
static void renumber(struct kafka_producer *p, struct kafka_lane *lane)
{
    lane->epoch = ++p->epoch;
    lane->next_sequence = 0;
    lane->last_acked = -1;
    for (struct kafka_pending *b = lane->first; b && b->sequence >= 0; b = b->next) {
        b->epoch = lane->epoch;
        b->sequence = lane->next_sequence;
        lane->next_sequence += (int32_t)b->count;
    }
}

/* If a batch has perhaps not been written, the broker may see a gap before the next sequence
 * number. This can be resolved once the partition has no other batch in flight. */
static void resolve(struct kafka_producer *p)
{
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_lane *lane = &p->lanes[i];
        const bool over = !lane->first || lane->first->sequence < 0;
        if (lane->renumbers || (lane->unresolved && over)) {
            if (p->transactor.active) {
                p->failed = true;
            } else if (lane->renumbers || lane->next_sequence != lane->last_acked + 1) {
                renumber(p, lane);
            }
            lane->renumbers = lane->unresolved = false;
        }
    }
}

/* ---- Transactions -------------------------------------------------------------------------- */

void kafka_producer_begin(struct kafka_producer *p)
{
    assert(p->phase == KAFKA_PRODUCER_READY);
    p->phase = KAFKA_PRODUCER_OPEN;
    p->failed = false;
}

/* Register partitions with the coordinator before the transaction writes to them. */
static void join_partitions(struct kafka_producer *p, struct sim_env *env)
{
    uint8_t bytes[KAFKA_ASKED_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    for (uint32_t i = 0; i < lane_count(p) && out.size < out.capacity; i++) {
        struct kafka_lane *lane = &p->lanes[i];
        if (lane->first && !lane->joined) {
            lane->joins = true;
            kafka_put32(&out, (int32_t)(p->routes.first + i));
        }
    }
    if (out.size > 0) {
        kafka_transactor_ask(&p->transactor, env, &p->routes, KAFKA_ADD_PARTITIONS_TO_TXN, &out);
    }
}

/* After a failure drop the unsent records of the transaction. */
static void drop_rest(struct kafka_producer *p)
{
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_pending *batch = p->lanes[i].first;
        while (batch) {
            struct kafka_pending *next = batch->next;
            if (batch->request == 0) {
                finish(p, batch, KAFKA_OPERATION_NOT_ATTEMPTED);
            }
            batch = next;
        }
    }
}

/* If all records are written, ask the coordinator to end the transaction. */
static void try_end(struct kafka_producer *p, struct sim_env *env)
{
    uint8_t bytes[4];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    bool wrote = false;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        if (p->lanes[i].first) {
            return;
        }
        wrote = wrote || p->lanes[i].joined;
    }
    if (!wrote) {
        p->phase = KAFKA_PRODUCER_READY;
        return;
    }
    p->commits = p->commits && !p->failed;
    kafka_put32(&out, p->commits);
    kafka_transactor_ask(&p->transactor, env, &p->routes, KAFKA_END_TXN, &out);
}

static void go_on(struct kafka_producer *p, struct sim_env *env)
{
    if (p->phase == KAFKA_PRODUCER_IS_FENCED || (p->failed && p->phase >= KAFKA_PRODUCER_OPEN)) {
        drop_rest(p);
    }
    if (p->transactor.message == 0 &&
        (p->phase == KAFKA_PRODUCER_OPEN || p->phase == KAFKA_PRODUCER_ENDS)) {
        join_partitions(p, env);
    }
    if (p->transactor.message == 0 && p->phase == KAFKA_PRODUCER_ENDS) {
        try_end(p, env);
    }
}

static void ask_for_epoch(struct kafka_producer *p, struct sim_env *env)
{
    uint8_t bytes[4];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, (int32_t)setting(p, env, KAFKA_PRODUCER_TRANSACTION_TIMEOUT));
    p->phase = KAFKA_PRODUCER_STARTS;
    kafka_transactor_ask(&p->transactor, env, &p->routes, KAFKA_INIT_PRODUCER_ID, &out);
}

/* The coordinator has answered. */
static void coordinated(struct kafka_producer *p, struct sim_env *env, uint32_t request)
{
    const int32_t epoch = p->epoch;
    if (p->transactor.error) {
        p->phase = KAFKA_PRODUCER_IS_FENCED;
        return;
    }
    p->id = p->transactor.producer;
    p->epoch = p->transactor.epoch;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_lane *lane = &p->lanes[i];
        lane->joined = request == KAFKA_ADD_PARTITIONS_TO_TXN && (lane->joined || lane->joins);
        lane->joins = false;
    }
    if (request == KAFKA_END_TXN && p->failed && p->epoch == epoch) {
        ask_for_epoch(p, env); /* The partitions' sequence numbers are unknown. */
    } else if (request != KAFKA_ADD_PARTITIONS_TO_TXN) {
        p->phase = KAFKA_PRODUCER_READY;
    }
}

static void send_all(struct kafka_producer *p, struct sim_env *env)
{
    const uint32_t most = (uint32_t)setting(p, env, KAFKA_PRODUCER_IN_FLIGHT);
    uint64_t next_ns = SIM_NEVER;
    resolve(p);
    if (p->transactor.active) {
        go_on(p, env);
    }
    if (is_idempotent(p, env) && p->id < 0) {
        return;
    }
    for (uint32_t broker = 0; broker < sim_group_size_of(env, p->routes.brokers); broker++) {
        uint32_t sent = p->silent >> broker & 1 ? most : in_flight(p, broker);
        while (sent < most && send_to(p, env, broker, &next_ns)) {
            sent++;
        }
    }
    if (next_ns != SIM_NEVER) {
        wake_at(p, env, next_ns);
    }
}

void kafka_producer_end(struct kafka_producer *p, struct sim_env *env, bool commit)
{
    assert(p->phase == KAFKA_PRODUCER_OPEN);
    p->phase = KAFKA_PRODUCER_ENDS;
    p->commits = commit;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        if (p->lanes[i].last && p->lanes[i].last->attempts == 0) {
            p->lanes[i].last->due_ns = 0; /* The end of a transaction ignores linger.ms. */
        }
    }
    send_all(p, env);
}

/* ---- Answers and time-outs ----------------------------------------------------------------- */

static bool forget_request(struct kafka_producer *p, int32_t number)
{
    for (uint32_t i = 0; i < p->request_count; i++) {
        if (p->requests[i].number == number) {
            p->requests[i] = p->requests[--p->request_count];
            return true;
        }
    }
    return false;
}

static struct kafka_pending *carried(const struct kafka_producer *p, uint32_t partition,
                                     int32_t request)
{
    struct kafka_pending *batch = partition < lane_count(p) ? p->lanes[partition].first : NULL;
    while (batch && batch->request != request) {
        batch = batch->next;
    }
    return batch;
}

/* False if the event is no answer to this producer. */
static bool take_answer(struct kafka_producer *p, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    if (!forget_request(p, number)) {
        const bool own = number - (int32_t)(p->timers << 20) > 0 && number <= p->request_number;
        if (own && setting(p, env, KAFKA_PRODUCER_ACKS) == 0) {
            kafka_routes_doubt(&p->routes, env); /* With acks=0 only errors are answered. */
        }
        return own;
    }
    while (kafka_left(&in) > 0 && !in.bad) {
        const uint32_t partition = (uint32_t)kafka_take32(&in) - p->routes.first;
        const int error = kafka_take32(&in);
        const int32_t leader_epoch = kafka_take32(&in);
        const int64_t offset = kafka_take64(&in);
        struct kafka_pending *batch = carried(p, partition, number);
        if (batch) {
            batch->offset = offset;
            batch->leader_epoch = error ? batch->leader_epoch : leader_epoch;
            end_attempt(p, env, batch, error);
        }
    }
    return true;
}

static void fail_request(struct kafka_producer *p, struct sim_env *env, int32_t number)
{
    (void)forget_request(p, number);
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_pending *batch = carried(p, i, number);
        if (batch) {
            end_attempt(p, env, batch, KAFKA_NETWORK_EXCEPTION);
        }
    }
}

/* Batches in flight to that broker may or may not have been written. */
static void connection_closed(struct kafka_producer *p, struct sim_env *env, uint32_t broker)
{
    for (uint32_t i = 0; i < p->request_count;) {
        if (p->requests[i].broker == broker) {
            fail_request(p, env, p->requests[i].number);
        } else {
            i++;
        }
    }
}

/* Without a connection records wait. With acks=0 a producer gets no answers, and so would not
 * notice that its leader is dead: it must wait for a new leader. */
static void leader_died(struct kafka_producer *p, struct sim_env *env, uint32_t broker)
{
    for (uint32_t i = 0; i < lane_count(p) && setting(p, env, KAFKA_PRODUCER_ACKS) == 0; i++) {
        if (p->routes.list[i].leader == (int32_t)broker) {
            p->lanes[i].least_epoch = p->routes.list[i].epoch + 1;
        }
    }
    kafka_routes_doubt(&p->routes, env);
}

static void ask_for_successors(struct kafka_producer *p, struct sim_env *env)
{
    for (uint32_t i = 0; i < lane_count(p); i++) {
        if (p->routes.list[i].epoch < p->lanes[i].least_epoch) {
            kafka_routes_doubt(&p->routes, env);
        }
    }
}

/* If an answer is late, the producer closes the connection, so all requests on it fail. */
static void expire_requests(struct kafka_producer *p, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < p->request_count;) {
        const struct kafka_request request = p->requests[i++];
        if (request.deadline_ns <= now_ns) {
            p->silent |= UINT64_C(1) << request.broker;
            connection_closed(p, env, request.broker);
            i = 0;
        } else {
            wake_at(p, env, request.deadline_ns);
        }
    }
}

/* delivery.timeout.ms counts from the first record, in the queue or in flight. */
static void expire_batches(struct kafka_producer *p, struct sim_env *env)
{
    const uint64_t limit_ns = setting_ns(p, env, KAFKA_PRODUCER_DELIVERY_TIMEOUT);
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_pending *batch = p->lanes[i].first;
        while (batch && batch->created_ns + limit_ns <= now_ns) {
            struct kafka_pending *next = batch->next;
            p->lanes[i].unresolved = p->lanes[i].unresolved || batch->sequence >= 0;
            finish(p, batch, KAFKA_REQUEST_TIMED_OUT);
            batch = next;
        }
        if (batch) {
            wake_at(p, env, batch->created_ns + limit_ns);
        }
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void woken(struct kafka_producer *p, struct sim_env *env)
{
    p->due_ns = SIM_NEVER;
    expire_requests(p, env);
    expire_batches(p, env);
    send_all(p, env);
}

/* False if the answer is for another part of this node. */
static bool take_id(struct kafka_producer *p, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    if ((uint32_t)kafka_take32(&in) != p->timers) {
        return false;
    }
    if (p->id < 0) {
        p->id = kafka_take64(&in);
        p->epoch = kafka_take32(&in);
    }
    return true;
}

static bool message_came(struct kafka_producer *p, struct sim_env *env,
                         const struct sim_event *event)
{
    bool own = false;
    if (event->message_kind == KAFKA_PRODUCE_RESPONSE) {
        own = take_answer(p, env, event);
    } else if (event->message_kind == KAFKA_INIT_PRODUCER_ID_RESPONSE) {
        own = take_id(p, event);
    } else if (kafka_routes_event(&p->routes, env, event)) {
        know_topic(p, env);
        ask_for_successors(p, env);
        p->silent = 0;
        own = true;
    }
    if (own) {
        send_all(p, env);
    }
    return own;
}

bool kafka_producer_event(struct kafka_producer *p, struct sim_env *env,
                          const struct sim_event *event)
{
    uint32_t request = 0;
    const enum kafka_transactor_news news =
        kafka_transactor_event(&p->transactor, env, &p->routes, event, &request);
    if (news == KAFKA_ANSWERED) {
        coordinated(p, env, request);
        send_all(p, env);
    }
    if (news != KAFKA_NOT_THE_TRANSACTORS) {
        return true;
    }
    if (event->kind == SIM_EVENT_CLOSED) {
        const uint32_t broker = kafka_routes_place(&p->routes, env, event->from);
        connection_closed(p, env, broker);
        if (broker < sim_group_size_of(env, p->routes.brokers)) {
            leader_died(p, env, broker);
        }
        send_all(p, env);
        (void)kafka_routes_event(&p->routes, env, event);
        return false;
    }
    if (event->kind == SIM_EVENT_MESSAGE && event->protocol == &kafka_protocol &&
        kafka_routes_place(&p->routes, env, event->from) <
            sim_group_size_of(env, p->routes.brokers)) {
        return message_came(p, env, event);
    }
    if (event->kind != SIM_EVENT_TIMER) {
        return false;
    }
    if (event->timer == p->timers + TIMER_SEND) {
        woken(p, env);
    } else if (event->timer == p->timers + TIMER_ID) {
        ask_for_id(p, env);
    } else {
        return kafka_routes_event(&p->routes, env, event) || event->timer == p->routes.timer;
    }
    return true;
}

/* Each node of a group gets a different transactional id; else they would fence each other. */
static void begin_transactions(struct kafka_producer *p, struct sim_env *env)
{
    char name[128];
    const char *id = sim_setting_text(env, p->settings + KAFKA_PRODUCER_TRANSACTIONAL_ID);
    const bool single = sim_group_size(env) == 1 || !*id;
    (void)snprintf(name, sizeof name, single ? "%.100s" : "%.100s-%u", id,
                   sim_self(env) - sim_group_member(env, 0));
    kafka_transactor_boot(&p->transactor, env, name, p->routes.backoff_ns);
    if (p->transactor.active && !is_idempotent(p, env)) {
        sim_fail(env, "Must set acks to all when using the transactional producer.");
    }
    if (p->transactor.active) {
        ask_for_epoch(p, env);
    }
}

void kafka_producer_boot(struct kafka_producer *p, struct sim_env *env, uint32_t first_setting)
{
    *p = (struct kafka_producer){.settings = first_setting,
                                 .timers = sim_timers(env, TIMERS),
                                 .due_ns = SIM_NEVER,
                                 .id = -1};
    p->request_number = (int32_t)(p->timers << 20); /* Unique among the producers of this node. */
    p->routes.brokers = (uint32_t)setting(p, env, KAFKA_PRODUCER_SERVERS);
    p->routes.topic = first_setting + KAFKA_PRODUCER_TOPIC;
    p->routes.backoff_ns = setting_ns(p, env, KAFKA_PRODUCER_BACKOFF);
    p->routes.age_ns = setting_ns(p, env, KAFKA_PRODUCER_METADATA_AGE);
    kafka_routes_boot(&p->routes, env);
    begin_transactions(p, env);
    ask_for_id(p, env);
}
