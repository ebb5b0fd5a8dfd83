#include "nodes/kafka/client/channel.h"
#include "nodes/kafka/metadata/image.h"

#define SOON_NS (20 * SIM_MS) /* The previous transaction is only waiting for its markers. */
#define QUERY_NS SIM_S /* Until it is connected to a coordinator, librdkafka asks this often. */
#define OPEN_MAX 100   /* ConsumerUtils.CONSUMER_MAX_INFLIGHT_REQUESTS_PER_CONNECTION */

void kafka_channel_boot(struct kafka_channel *c, struct sim_env *env,
                        struct kafka_connections *connections, const char *name,
                        enum kafka_channel_goal goal)
{
    *c = (struct kafka_channel){.connections = connections,
                                .key = *name ? sim_hash_name(name) : 0,
                                .hash = kafka_java_hash(name),
                                .goal = goal,
                                .timer = sim_timers(env, 1),
                                .coordinator = SIM_NOBODY};
    c->number = kafka_first_request(env);
}

static bool is_commit(uint32_t message)
{
    return message == KAFKA_OFFSET_COMMIT || message == KAFKA_TXN_OFFSET_COMMIT;
}

static void send_to(struct kafka_channel *c, struct sim_env *env, uint32_t link, uint32_t message,
                    struct kafka_keyed keyed, const struct kafka_out *more)
{
    struct kafka_out out = kafka_message_new(env, KAFKA_KEYED_BYTES + (more ? more->size : 0));
    c->answered = c->state == KAFKA_CHANNEL_ASKS ? c->answered : c->number;
    c->state = KAFKA_CHANNEL_ASKS;
    c->asked = link;
    c->message = message;
    keyed.number = ++c->number;
    c->last_commit = is_commit(message) ? c->number : c->last_commit;
    keyed.key = c->key;
    keyed.hash = c->hash;
    kafka_put_keyed(&out, &keyed);
    if (more) {
        kafka_put_bytes(&out, more->bytes, more->size);
    }
    kafka_send_and_release(env, kafka_link_node(c->connections, env, link), message, &out);
}

static void find_coordinator(struct kafka_channel *c, struct sim_env *env)
{
    const uint32_t any = kafka_connect_any(c->connections, env);
    if (c->goal == KAFKA_TO_ANY_BROKER) {
        c->coordinator = any;
    } else if (any != SIM_NOBODY) {
        struct kafka_out out = KAFKA_OUT(4);
        kafka_put32(&out, c->goal == KAFKA_TO_TRANSACTIONS);
        c->queried_ns = sim_monotonic_ns(env);
        send_to(c, env, any, KAFKA_FIND_COORDINATOR, (struct kafka_keyed){0}, &out);
        sim_timer_set(env, c->timer, kafka_timeout_ns(c->connections, env));
    }
}

/* librdkafka's consumer asks again `interval_ns` after its last question, give or take 100 ms
 * (rd_kafka_cgrp_serve). */
static void await_query(struct kafka_channel *c, struct sim_env *env, uint64_t interval_ns)
{
    kafka_channel_pause(c, env);
    if (c->connections->librdkafka && c->connections->load_max == 0) {
        const uint64_t due_ns = c->queried_ns + sim_random_between(env, interval_ns - QUERY_NS / 10,
                                                                   interval_ns + QUERY_NS / 10);
        sim_timer_set(env, c->timer,
                      due_ns > sim_monotonic_ns(env) ? due_ns - sim_monotonic_ns(env) : 0);
    }
}

bool kafka_channel_ready(struct kafka_channel *c, struct sim_env *env)
{
    if (c->state == KAFKA_CHANNEL_IDLE &&
        (c->coordinator == SIM_NOBODY || c->goal == KAFKA_TO_ANY_BROKER)) {
        find_coordinator(c, env);
    }
    if (c->state != KAFKA_CHANNEL_IDLE || c->coordinator == SIM_NOBODY) {
        return false;
    }
    if (c->goal == KAFKA_TO_ANY_BROKER) {
        return true; /* It has just chosen a ready connection. */
    }
    const bool ready = kafka_connect(c->connections, env, c->coordinator);
    if (c->connections->links[c->coordinator].state == KAFKA_LINK_DOWN) {
        c->coordinator = SIM_NOBODY; /* It may move while the connection backs off. */
        await_query(c, env, QUERY_NS);
    }
    return ready;
}

/* A member sends these without waiting for earlier answers. */
static bool is_routine(uint32_t message)
{
    return message == KAFKA_OFFSET_COMMIT || message == KAFKA_HEARTBEAT ||
           message == KAFKA_CONSUMER_GROUP_HEARTBEAT;
}

bool kafka_channel_has_room(const struct kafka_channel *c)
{
    return c->state == KAFKA_CHANNEL_ASKS && is_routine(c->message) &&
           c->number - c->answered < OPEN_MAX;
}

void kafka_channel_send(struct kafka_channel *c, struct sim_env *env, uint32_t message, int64_t id,
                        int32_t epoch, const struct kafka_out *more, uint64_t least_ns)
{
    const uint64_t timeout_ns = kafka_timeout_ns(c->connections, env);
    const bool first = c->state == KAFKA_CHANNEL_IDLE;
    assert(first || kafka_channel_has_room(c));
    send_to(c, env, c->coordinator, message, (struct kafka_keyed){.id = id, .epoch = epoch}, more);
    if (first) {
        sim_timer_set(env, c->timer, timeout_ns > least_ns ? timeout_ns : least_ns);
    }
}

void kafka_channel_pause(struct kafka_channel *c, struct sim_env *env)
{
    c->state = KAFKA_CHANNEL_PAUSES;
    sim_timer_set(env, c->timer, kafka_ms(env, KAFKA_CLIENT_BACKOFF));
}

/* Log the first case of each error with which a commit of offsets fails. */
static void log_failure(struct kafka_channel *c, struct sim_env *env, int error, bool commits)
{
    if (error && commits && c->state == KAFKA_CHANNEL_ASKS && kafka_first_case(c->logged, error)) {
        sim_log(env, "an offset commit fails: %s", kafka_error_name(error));
    }
}

/* False if the request is to be made again. */
static bool is_final(struct kafka_channel *c, struct sim_env *env, int error, struct node_in *in)
{
    const bool moved = error == KAFKA_NOT_COORDINATOR || error == KAFKA_COORDINATOR_NOT_AVAILABLE;
    if (moved || error == KAFKA_COORDINATOR_LOAD_IN_PROGRESS ||
        error == KAFKA_CONCURRENT_TRANSACTIONS || error == KAFKA_UNSTABLE_OFFSET_COMMIT) {
        c->coordinator = moved ? SIM_NOBODY : c->coordinator;
        if (c->goal == KAFKA_TO_ANY_BROKER) {
            kafka_leave_bootstrap(c->connections, env, c->asked);
        }
        kafka_channel_pause(c, env);
        if (error == KAFKA_CONCURRENT_TRANSACTIONS && c->message == KAFKA_ADD_PARTITIONS_TO_TXN) {
            sim_timer_set(env, c->timer, SOON_NS);
        } else if (c->message == KAFKA_FIND_COORDINATOR) {
            await_query(c, env, QUERY_NS / 2);
        }
        return false;
    }
    if (c->answered != c->number) {
        sim_timer_set(env, c->timer, kafka_timeout_ns(c->connections, env));
        return true;
    }
    c->state = KAFKA_CHANNEL_IDLE;
    sim_timer_cancel(env, c->timer);
    if (c->message == KAFKA_FIND_COORDINATOR) {
        const struct kafka_connections *n = c->connections;
        const uint32_t place = (uint32_t)kafka_take32(in);
        if (place < n->count) {
            c->coordinator = n->load_max == 0 ? n->count + place : place;
        }
        if (n->librdkafka) {
            sim_timer_set(env, c->timer, QUERY_NS);
        }
    }
    return true;
}

bool kafka_channel_lost(struct kafka_channel *c, struct sim_env *env, uint32_t link)
{
    const bool fails = c->state == KAFKA_CHANNEL_ASKS && c->asked == link;
    if (fails) {
        log_failure(c, env, c->connections->librdkafka ? KAFKA_RD_TRANSPORT : KAFKA_DISCONNECTED,
                    c->last_commit > c->answered);
        kafka_channel_pause(c, env);
    }
    c->coordinator = c->coordinator == link ? SIM_NOBODY : c->coordinator;
    return fails;
}

static bool answers(const struct kafka_channel *c, uint32_t response)
{
    return response == c->message + 1 || (is_routine(c->message) && is_routine(response - 1));
}

enum kafka_channel_news kafka_channel_event(struct kafka_channel *c, struct sim_env *env,
                                            const struct sim_event *event, int *error,
                                            struct node_in *answer)
{
    const bool asks = c->state == KAFKA_CHANNEL_ASKS;
    if (event->kind == SIM_EVENT_TIMER && event->timer == c->timer) {
        if (asks) {
            kafka_disconnect(c->connections, env, c->asked);
            (void)kafka_channel_lost(c, env, c->asked);
        } else if (c->state == KAFKA_CHANNEL_IDLE && c->coordinator != SIM_NOBODY &&
                   c->connections->links[c->coordinator].state == KAFKA_LINK_CONNECTING) {
            c->coordinator = SIM_NOBODY;
        } else {
            c->state = KAFKA_CHANNEL_IDLE;
        }
        return asks ? KAFKA_CHANNEL_TIMED_OUT : KAFKA_CHANNEL_HANDLED;
    }
    if (!asks || event->kind != SIM_EVENT_MESSAGE || event->protocol != &kafka_protocol ||
        !answers(c, event->message_kind) ||
        event->from != kafka_link_node(c->connections, env, c->asked)) {
        return KAFKA_CHANNEL_IGNORED;
    }
    *answer = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(answer);
    if (number <= c->answered || number > c->number) {
        return KAFKA_CHANNEL_IGNORED;
    }
    c->answered = number;
    c->message = event->message_kind - 1;
    *error = kafka_take32(answer);
    log_failure(c, env, *error, is_commit(c->message));
    if (!is_final(c, env, *error, answer)) {
        return KAFKA_CHANNEL_FAILED;
    }
    return c->message == KAFKA_FIND_COORDINATOR ? KAFKA_CHANNEL_HANDLED : KAFKA_CHANNEL_ANSWERED;
}
