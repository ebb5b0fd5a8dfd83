/* Produce requests: which batches they carry, their answers and their time-outs. */
#include "nodes/kafka/client/producer_internal.h"

#define PRODUCE_BYTES 32768
#define IN_FLIGHT_MAX 1000 /* Whatever the setting allows, the buffers of the sockets fill up. */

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
static struct kafka_pending *ready_batch(const struct kafka_producer *p, const struct sim_env *env,
                                         uint32_t partition, uint64_t now_ns, uint64_t *next_ns)
{
    const struct kafka_lane *lane = &p->lanes[partition];
    struct kafka_pending *batch = lane->first;
    /* With one request in flight the partition is muted, even if its leader changes. */
    if (batch && batch->request && setting(p, env, KAFKA_PRODUCER_IN_FLIGHT) == 1 &&
        !kafka_has_bug(p->bugs, KAFKA_M47_RETRY_REORDER)) {
        return NULL;
    }
    while (batch && batch->request != 0) {
        batch = batch->next;
    }
    if (!batch || (p->id >= 0 && !may_send(p, lane, batch)) ||
        (p->transactional && p->txn.version < 2 && !lane->joined)) {
        return NULL;
    }
    const bool hurries = batch->attempts == 0
                             ? p->blocked_ns != 0
                             : p->routes.list[partition].epoch > batch->route.epoch &&
                                   has_rule(p, KAFKA_RULE_RETRY_AT_NEW_LEADER) && !is_librdkafka(p);
    if (batch->due_ns > now_ns && !hurries) {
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
    const struct kafka_batch sent = {
        .count = batch->count,
        .flags = (p->transactional ? KAFKA_BATCH_TRANSACTIONAL : 0u) |
                 (p->txn.version == 1 ? KAFKA_BATCH_VERSION_1 : 0u) |
                 (batch->keys ? KAFKA_BATCH_KEYED : 0u),
        .producer = kafka_has_bug(p->bugs, KAFKA_M51_IDEMPOTENCE_SILENTLY_OFF) && !p->transactional
                        ? -1
                        : p->id,
        .producer_epoch = batch->epoch,
        .sequence = batch->sequence,
        .created_ns = batch->stamp_ns,
        .value_bytes = batch->size_bytes / batch->count,
        .values = batch->values,
        .keys = batch->keys};
    kafka_put32(out, (int32_t)kafka_partition_at(&p->routes.topics, batch->partition));
    kafka_batch_write(out, &sent);
}

/* `expiry_ns`: of its first batch, which in librdkafka also ends the request. */
static void remember_request(struct kafka_producer *p, struct sim_env *env, uint32_t broker,
                             uint64_t expiry_ns)
{
    if (!KAFKA_GROW(env, p->requests, p->request_capacity, p->request_count)) {
        return;
    }
    uint64_t deadline_ns = sim_monotonic_ns(env) + kafka_timeout_ns(&p->routes.connections, env);
    deadline_ns = is_librdkafka(p) && expiry_ns < deadline_ns ? expiry_ns : deadline_ns;
    p->routes.connections.links[broker].load++;
    p->requests[p->request_count++] =
        (struct kafka_request){p->request_number, broker, deadline_ns};
    kafka_producer_expire_at(p, env, deadline_ns);
}

/* The partition with the oldest batch that is due at a broker; lane_count() if there is none. */
static uint32_t longest_waiting(const struct kafka_producer *p, const struct sim_env *env,
                                uint32_t broker, uint64_t *next_ns)
{
    const struct kafka_pending *oldest = NULL;
    for (uint32_t i = next_busy(p, 0); i < lane_count(p); i = next_busy(p, i + 1)) {
        const struct kafka_pending *batch =
            p->routes.list[i].leader == (int32_t)broker
                ? ready_batch(p, env, i, sim_monotonic_ns(env), next_ns)
                : NULL;
        oldest = batch && (!oldest || batch->created_ns < oldest->created_ns) ? batch : oldest;
    }
    return oldest ? oldest->partition : lane_count(p);
}

/* One request to a broker with a batch of each partition that it leads; in librdkafka, of one
 * partition. True if more batches may be ready. */
static bool send_to(struct kafka_producer *p, struct sim_env *env, uint32_t broker,
                    uint64_t *next_ns)
{
    uint8_t bytes[PRODUCE_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    const uint64_t now_ns = sim_monotonic_ns(env);
    const int32_t acks = acks_of(p, env);
    kafka_put32(&out, p->request_number + 1);
    kafka_put32(&out, acks);
    kafka_put32(&out, (int32_t)sim_setting(env, KAFKA_CLIENT_REQUEST_TIMEOUT));
    kafka_put64(&out, (int64_t)p->txn.channel.key);
    kafka_put32(&out, p->txn.channel.hash);
    const uint32_t header = out.size;
    const uint32_t first =
        is_librdkafka(p) ? longest_waiting(p, env, broker, next_ns) : next_busy(p, 0);
    const uint32_t end = is_librdkafka(p) && first < lane_count(p) ? first + 1 : lane_count(p);
    uint64_t expires_ns = SIM_NEVER;
    bool more = is_librdkafka(p);
    for (uint32_t i = first; i < end; i = next_busy(p, i + 1)) {
        const struct kafka_route *route = &p->routes.list[i];
        struct kafka_pending *batch =
            route->leader == (int32_t)broker ? ready_batch(p, env, i, now_ns, next_ns) : NULL;
        if (!batch || out.capacity - out.size <
                          4 + kafka_batch_bytes(&(struct kafka_batch){.count = batch->count,
                                                                      .keys = batch->keys})) {
            more = more || batch;
            continue;
        }
        more = more || batch->next;
        expires_ns = expiry_ns(p, env, batch);
        put_batch(p, &out, batch);
        if (batch->attempts++ == 0) {
            kafka_producer_observe(
                p, env, batch,
                (struct kafka_observation){.what = KAFKA_SAW_SEND,
                                           .traits = kafka_producer_traits(p, env)});
        }
        batch->request = p->request_number + 1;
        batch->left_behind |= batch->in_doubt && batch->route.leader != route->leader;
        batch->route = *route;
        if (acks == 0) {
            kafka_producer_finish(p, env, batch, KAFKA_NONE);
        }
    }
    if (out.size == header) {
        return false;
    }
    p->request_number++;
    p->txn.started = true;
    if (acks != 0) {
        remember_request(p, env, broker, expires_ns);
    }
    kafka_send(env, kafka_link_node(&p->routes.connections, env, broker), KAFKA_PRODUCE, &out);
    return more;
}

void kafka_producer_send_all(struct kafka_producer *p, struct sim_env *env)
{
    struct kafka_connections *n = &p->routes.connections;
    const int64_t most = setting(p, env, KAFKA_PRODUCER_IN_FLIGHT);
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t next_ns = SIM_NEVER;
    n->load_max = most < IN_FLIGHT_MAX ? (uint32_t)most : IN_FLIGHT_MAX;
    if (p->transactional) {
        kafka_producer_txn_advance(p, env);
    }
    kafka_producer_resolve(p);
    if (is_idempotent(p, env) && p->id < 0) {
        kafka_producer_ask_for_id(p, env);
        return;
    }
    if (p->routes.due && !is_librdkafka(p)) {
        return; /* The request for metadata goes first (NetworkClient.isReady). */
    }
    uint64_t ready = 0; /* The leaders of batches that are due. */
    for (uint32_t i = next_busy(p, 0); i < lane_count(p); i = next_busy(p, i + 1)) {
        const uint64_t leader = kafka_bit(p->routes.list[i].leader);
        ready |= (leader & ~ready) && ready_batch(p, env, i, now_ns, &next_ns) ? leader : 0;
    }
    for (; ready; ready &= ready - 1) {
        const uint32_t broker = (uint32_t)__builtin_ctzll(ready);
        if (p->resume_ns && p->resume_ns[broker] > now_ns) {
            kafka_producer_wake_at(p, env, p->resume_ns[broker]);
            continue;
        }
        while (kafka_connect(n, env, broker) && n->links[broker].load < n->load_max &&
               send_to(p, env, broker, &next_ns)) {
            if (!is_librdkafka(p)) {
                /* Java's Sender polls its sockets between two requests to a broker. So a batch
                 * overtakes earlier ones only if their refusals have not arrived yet. */
                next_ns = now_ns;
                break;
            }
        }
    }
    kafka_producer_wake_at(p, env, next_ns);
}

static bool forget_request(struct kafka_producer *p, int32_t number)
{
    for (uint32_t i = 0; i < p->request_count; i++) {
        if (p->requests[i].number == number) {
            p->routes.connections.links[p->requests[i].broker].load--;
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

/* The broker reads no requests for this long (KIP-219). Send it none, and give those in flight that
 * much more time. */
static SIM_RARE void throttle(struct kafka_producer *p, struct sim_env *env, uint32_t broker,
                              uint64_t pause_ns)
{
    p->resume_ns =
        p->resume_ns ? p->resume_ns : sim_alloc(env, KAFKA_BROKERS_MAX * sizeof *p->resume_ns);
    if (p->resume_ns) {
        p->resume_ns[broker] = sim_monotonic_ns(env) + pause_ns;
    }
    for (uint32_t i = 0; i < p->request_count; i++) {
        p->requests[i].deadline_ns += p->requests[i].broker == broker ? pause_ns : 0;
    }
}

/* False if the event is no answer to this producer. */
bool kafka_producer_take_answer(struct kafka_producer *p, struct sim_env *env,
                                const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    const int32_t throttle_ms = kafka_take32(&in);
    if (throttle_ms > 0) {
        throttle(p, env, kafka_broker_place(&p->routes.connections, env, event->from),
                 (uint64_t)throttle_ms * SIM_MS);
    }
    if (!forget_request(p, number)) {
        if (acks_of(p, env) == 0) {
            kafka_routes_doubt(&p->routes, env); /* With acks=0 only errors are answered. */
        }
        return false;
    }
    while (node_left(&in) > 0 && !in.bad) {
        const uint32_t partition = kafka_index_of(&p->routes.topics, (uint32_t)kafka_take32(&in));
        const int error = kafka_take32(&in);
        const int32_t leader_epoch = kafka_take32(&in);
        const int64_t offset = kafka_take64(&in);
        const int32_t leader = kafka_take32(&in);
        struct kafka_pending *batch = carried(p, partition, number);
        if (batch && leader >= 0 && leader < (int32_t)p->routes.connections.count &&
            leader_epoch > p->routes.list[partition].epoch && !is_librdkafka(p) &&
            has_rule(p, KAFKA_RULE_RETRY_AT_NEW_LEADER)) {
            p->routes.list[partition] = (struct kafka_route){leader, leader_epoch};
        }
        if (batch) {
            batch->offset = error ? -1 : offset;
            batch->route.epoch = error ? batch->route.epoch : leader_epoch;
            kafka_producer_end_attempt(p, env, batch, error);
        }
    }
    return true;
}

static void fail_request(struct kafka_producer *p, struct sim_env *env, int32_t number, int error)
{
    (void)forget_request(p, number);
    for (uint32_t i = next_busy(p, 0); i < lane_count(p); i = next_busy(p, i + 1)) {
        struct kafka_pending *batch = carried(p, i, number);
        if (batch) {
            kafka_producer_end_attempt(p, env, batch, error);
        }
    }
}

/* Batches in flight to that broker may or may not have been written. */
void kafka_producer_connection_closed(struct kafka_producer *p, struct sim_env *env,
                                      uint32_t broker, int error)
{
    for (uint32_t i = 0; i < p->request_count;) {
        if (p->requests[i].broker == broker) {
            fail_request(p, env, p->requests[i].number, error);
        } else {
            i++;
        }
    }
}

/* If an answer is late, the producer closes the connection, so all requests on it fail. */
void kafka_producer_expire_requests(struct kafka_producer *p, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < p->request_count; i++) {
        if (p->requests[i].deadline_ns <= now_ns) {
            kafka_producer_observe(p, env, NULL,
                                   (struct kafka_observation){.what = KAFKA_SAW_TIMEOUT});
            kafka_disconnect(&p->routes.connections, env, p->requests[i].broker);
        } else {
            kafka_producer_expire_at(p, env, p->requests[i].deadline_ns);
        }
    }
}
