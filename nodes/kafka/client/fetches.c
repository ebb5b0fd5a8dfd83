/* A consumer has one fetch in flight to each broker, and sends the next once the application has
 * polled what the last one brought. It asks the leader, or the replica in its own rack that the
 * leader names (KIP-392). */
#include "nodes/kafka/client/consumer_internal.h"
#include "nodes/kafka/log/fetch.h"

static bool is_served_by(const struct kafka_consumer *c, uint32_t partition, uint32_t broker)
{
    const struct kafka_position *position = &c->positions[partition];
    if (position->state == KAFKA_FETCHING && position->replica_until_ns > 0) {
        return position->replica == broker;
    }
    return (position->state == KAFKA_RESETTING || position->state == KAFKA_FETCHING) &&
           c->routes.list[partition].leader == (int32_t)broker;
}

static void back_off(struct kafka_consumer *c, struct sim_env *env, uint32_t partition, int error)
{
    c->positions[partition].after_ns = sim_monotonic_ns(env) + kafka_ms(env, c->backoff);
    c->positions[partition].replica_until_ns = 0;
    if (error != KAFKA_UNKNOWN_LEADER_EPOCH) { /* Else the broker will soon know it. */
        kafka_routes_doubt(&c->routes, env);
    }
}

/* ---- auto.offset.reset --------------------------------------------------------------------- */

static void ask_for_offset(struct kafka_consumer *c, struct sim_env *env, uint32_t partition,
                           uint32_t broker)
{
    struct kafka_out out = KAFKA_OUT(16);
    if (c->positions[partition].after_ns > 0) { /* An earlier attempt has failed. */
        kafka_routes_doubt(&c->routes, env);
    }
    kafka_put32(&out, (int32_t)c->timers);
    kafka_put32(&out, (int32_t)kafka_partition_at(&c->routes.topics, partition));
    kafka_put32(&out, c->positions[partition].to_latest ||
                          consumer_setting(c, env, KAFKA_CONSUMER_RESET) == KAFKA_RESET_LATEST);
    kafka_put32(&out, (int32_t)consumer_setting(c, env, KAFKA_CONSUMER_ISOLATION));
    kafka_send(env, kafka_link_node(&c->routes.connections, env, broker), KAFKA_LIST_OFFSETS, &out);
    c->positions[partition].after_ns = sim_monotonic_ns(env) + SIM_S; /* Ask again then. */
}

static void take_offset(struct kafka_consumer *c, struct sim_env *env, struct node_in *in)
{
    const uint32_t partition = kafka_index_of(&c->routes.topics, (uint32_t)kafka_take32(in));
    const int error = kafka_take32(in);
    const int64_t offset = kafka_take64(in);
    if (in->bad || partition >= position_count(c) ||
        c->positions[partition].state != KAFKA_RESETTING) {
        return;
    }
    if (error) {
        back_off(c, env, partition, error);
    } else {
        kafka_consumer_seek(c, partition, offset);
        kafka_consumer_moved(c, env, partition);
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* Add a partition to a request if it is due; else return when it will be. */
static uint64_t put_partition(struct kafka_consumer *c, struct sim_env *env, uint32_t partition,
                              uint32_t broker, struct kafka_out *out)
{
    const struct kafka_position *position = &c->positions[partition];
    if (position->after_ns > sim_monotonic_ns(env)) {
        return position->after_ns;
    }
    if (position->state == KAFKA_RESETTING) {
        ask_for_offset(c, env, partition, broker);
        return position->after_ns;
    }
    kafka_put_fetch_part(out, &(struct kafka_fetch_part){
                                  .partition = kafka_partition_at(&c->routes.topics, partition),
                                  .offset = position->offset,
                                  .leader_epoch = c->routes.list[partition].epoch,
                                  .last_epoch = position->epoch,
                                  .hw = INT64_MAX /* So that a new one alone causes no answer. */});
    return SIM_NEVER;
}

/* The number of partitions to fetch from a broker; 0 while any of them has records to poll. */
static uint32_t fetchable(const struct kafka_consumer *c, uint32_t broker)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (is_served_by(c, i, broker)) {
            if (node_left(&c->positions[i].left) > 0) {
                return 0;
            }
            count++;
        }
    }
    return count;
}

static void fetch_from(struct kafka_consumer *c, struct sim_env *env, uint32_t broker,
                       uint32_t count)
{
    struct kafka_out out =
        kafka_message_new(env, KAFKA_FETCH_HEADER_BYTES + KAFKA_FETCH_PART_BYTES * count);
    uint64_t next_ns = SIM_NEVER;
    kafka_put_fetch_header(
        &out,
        &(struct kafka_fetch_header){
            .number = ++c->request_number,
            .replica = -1,
            .broker_epoch = -1,
            .wait_ms = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_FETCH_WAIT),
            .min_bytes = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_FETCH_MIN),
            .max_bytes = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_FETCH_MAX),
            .partition_bytes = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_PARTITION_MAX),
            .committed = consumer_setting(c, env, KAFKA_CONSUMER_ISOLATION) != 0,
            .rack = consumer_setting(c, env, KAFKA_CONSUMER_RACK) >= 0 &&
                            kafka_has_rule(c->routes.connections.rules, KAFKA_RULE_CLIENT_RACK)
                        ? sim_zone(env, sim_self(env)) + 1
                        : 0});
    for (uint32_t i = 0; i < position_count(c); i++) {
        const uint64_t due_ns =
            is_served_by(c, i, broker) ? put_partition(c, env, i, broker, &out) : SIM_NEVER;
        next_ns = due_ns < next_ns ? due_ns : next_ns;
    }
    if (out.size > KAFKA_FETCH_HEADER_BYTES) {
        c->fetches[broker] = c->request_number;
        c->routes.connections.links[broker].load++;
        next_ns = sim_monotonic_ns(env) + kafka_timeout_ns(&c->routes.connections, env);
        kafka_send(env, kafka_link_node(&c->routes.connections, env, broker), KAFKA_FETCH, &out);
    }
    if (next_ns != SIM_NEVER) {
        sim_timer_set(env, c->timers + broker, next_ns - sim_monotonic_ns(env));
    }
    sim_release(env, out.bytes);
}

void kafka_fetches_send(struct kafka_consumer *c, struct sim_env *env)
{
    for (uint32_t broker = 0; broker < c->routes.connections.count; broker++) {
        const uint32_t count = c->fetches[broker] ? 0 : fetchable(c, broker);
        if (count > 0 && kafka_connect(&c->routes.connections, env, broker)) {
            fetch_from(c, env, broker, count);
        }
    }
}

/* ---- Answers ------------------------------------------------------------------------------- */

static void take_partition(struct kafka_consumer *c, struct sim_env *env,
                           const struct kafka_fetched_part *part)
{
    const uint32_t partition = kafka_index_of(&c->routes.topics, part->partition);
    struct kafka_position *position =
        partition < position_count(c) ? &c->positions[partition] : NULL;
    if (!position || position->state != KAFKA_FETCHING || position->offset != part->offset ||
        node_left(&position->left) > 0) {
        return; /* The position has changed since the request. */
    }
    const bool from_leader = position->replica_until_ns == 0;
    const bool diverges = part->diverging.epoch >= 0;
    if (from_leader && part->error == KAFKA_OFFSET_OUT_OF_RANGE) {
        kafka_consumer_reset(c, env, partition, part->error);
    } else if (from_leader && diverges) { /* The log was truncated below the position (KIP-320). */
        kafka_consumer_seek(
            c, partition, part->diverging.end < part->offset ? part->diverging.end : part->offset);
    } else if (part->error || diverges) {
        back_off(c, env, partition, part->error);
    } else if (part->read_replica >= 0) {
        position->replica = (uint32_t)part->read_replica;
        position->replica_until_ns =
            sim_monotonic_ns(env) + kafka_ms(env, KAFKA_CLIENT_METADATA_AGE);
    } else {
        const struct kafka_out copy =
            kafka_message_copy(env, part->batches.at, node_left(&part->batches));
        sim_release(env, position->buffer);
        position->buffer = copy.bytes;
        position->left = node_in(copy.bytes, copy.size);
    }
}

static void end_fetch(struct kafka_consumer *c, uint32_t broker)
{
    c->routes.connections.links[broker].load -= c->fetches[broker] != 0;
    c->fetches[broker] = 0;
}

void kafka_fetches_lost(struct kafka_consumer *c, struct sim_env *env, uint32_t broker)
{
    end_fetch(c, broker);
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (is_served_by(c, i, broker)) {
            c->positions[i].replica_until_ns = 0;
        }
    }
}

static bool take_answer(struct kafka_consumer *c, struct sim_env *env,
                        const struct sim_event *event, uint32_t broker)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    if (event->message_kind == KAFKA_LIST_OFFSETS_RESPONSE && number == (int32_t)c->timers) {
        take_offset(c, env, &in);
        return true;
    }
    if (event->message_kind != KAFKA_FETCH_RESPONSE || number != c->fetches[broker]) {
        return false;
    }
    end_fetch(c, broker);
    for (struct kafka_fetched_part part; kafka_take_fetched_part(&in, &part);) {
        take_partition(c, env, &part);
    }
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (c->positions[i].replica == broker &&
            c->positions[i].replica_until_ns <= sim_monotonic_ns(env)) {
            c->positions[i].replica_until_ns = 0;
        }
    }
    return true;
}

bool kafka_fetches_event(struct kafka_consumer *c, struct sim_env *env,
                         const struct sim_event *event)
{
    const uint32_t broker = event->kind == SIM_EVENT_TIMER
                                ? event->timer - c->timers
                                : kafka_broker_place(&c->routes.connections, env, event->from);
    if (broker >= c->routes.connections.count) {
        return false;
    }
    if (event->kind == SIM_EVENT_MESSAGE) {
        return take_answer(c, env, event, broker);
    }
    if (event->kind == SIM_EVENT_TIMER && c->fetches[broker]) {
        kafka_disconnect(&c->routes.connections, env, broker);
    }
    return event->kind == SIM_EVENT_TIMER;
}
