#include "nodes/kafka/client/channel.h"
#include "nodes/kafka/metadata/image.h"

#define SOON_NS (20 * SIM_MS) /* The previous transaction is only waiting for its markers. */
#define QUERY_NS                                                                                   \
    SIM_S /* While it connects to a coordinator, librdkafka looks again this often.                \
           */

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

static void send_to(struct kafka_channel *c, struct sim_env *env, uint32_t link, uint32_t message,
                    struct kafka_keyed keyed, const struct kafka_out *more)
{
    struct kafka_out out = kafka_message_new(env, KAFKA_KEYED_BYTES + (more ? more->size : 0));
    c->state = KAFKA_CHANNEL_ASKS;
    c->asked = link;
    c->message = message;
    keyed.number = ++c->number;
    keyed.key = c->key;
    keyed.hash = c->hash;
    kafka_put_keyed(&out, &keyed);
    if (more) {
        kafka_put_bytes(&out, more->bytes, more->size);
    }
    if (out.bytes) {
        kafka_send(env, kafka_link_node(c->connections, env, link), message, &out);
        sim_release(env, out.bytes);
    }
}

static void find_coordinator(struct kafka_channel *c, struct sim_env *env)
{
    const uint32_t any = kafka_connect_any(c->connections, env);
    if (c->goal == KAFKA_TO_ANY_BROKER) {
        c->coordinator = any;
    } else if (any != SIM_NOBODY) {
        uint8_t bytes[4];
        struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
        kafka_put32(&out, c->goal == KAFKA_TO_TRANSACTIONS);
        send_to(c, env, any, KAFKA_FIND_COORDINATOR, (struct kafka_keyed){0}, &out);
        sim_timer_set(env, c->timer, kafka_timeout_ns(c->connections, env));
    }
}

bool kafka_channel_ready(struct kafka_channel *c, struct sim_env *env)
{
    if (c->state == KAFKA_CHANNEL_IDLE && c->coordinator == SIM_NOBODY) {
        find_coordinator(c, env);
    }
    if (c->state != KAFKA_CHANNEL_IDLE || c->coordinator == SIM_NOBODY) {
        return false;
    }
    const bool ready = kafka_connect(c->connections, env, c->coordinator);
    if (c->connections->links[c->coordinator].state == KAFKA_LINK_DOWN) {
        c->coordinator = SIM_NOBODY; /* It may move while the connection backs off. */
        kafka_channel_pause(c, env);
    }
    return ready;
}

void kafka_channel_send(struct kafka_channel *c, struct sim_env *env, uint32_t message, int64_t id,
                        int32_t epoch, const struct kafka_out *more, uint64_t least_ns)
{
    const uint64_t timeout_ns = kafka_timeout_ns(c->connections, env);
    assert(c->state == KAFKA_CHANNEL_IDLE);
    send_to(c, env, c->coordinator, message, (struct kafka_keyed){.id = id, .epoch = epoch}, more);
    sim_timer_set(env, c->timer, timeout_ns > least_ns ? timeout_ns : least_ns);
}

void kafka_channel_pause(struct kafka_channel *c, struct sim_env *env)
{
    c->state = KAFKA_CHANNEL_PAUSES;
    sim_timer_set(env, c->timer, kafka_ms(env, KAFKA_CLIENT_BACKOFF));
}

/* Log the first case of each error, if the open request commits offsets. */
static void log_failure(struct kafka_channel *c, struct sim_env *env, int error)
{
    const bool commits = c->message == KAFKA_OFFSET_COMMIT || c->message == KAFKA_TXN_OFFSET_COMMIT;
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
        c->coordinator = moved || c->goal == KAFKA_TO_ANY_BROKER ? SIM_NOBODY : c->coordinator;
        kafka_channel_pause(c, env);
        if (error == KAFKA_CONCURRENT_TRANSACTIONS && c->message == KAFKA_ADD_PARTITIONS_TO_TXN) {
            sim_timer_set(env, c->timer, SOON_NS);
        }
        return false;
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
        log_failure(c, env, c->connections->librdkafka ? KAFKA_RD_TRANSPORT : KAFKA_DISCONNECTED);
        kafka_channel_pause(c, env);
    }
    c->coordinator = c->coordinator == link ? SIM_NOBODY : c->coordinator;
    return fails;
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
        event->message_kind != c->message + 1 ||
        event->from != kafka_link_node(c->connections, env, c->asked)) {
        return KAFKA_CHANNEL_IGNORED;
    }
    *answer = node_in(event->data, event->size_bytes);
    if (kafka_take32(answer) != c->number) {
        return KAFKA_CHANNEL_IGNORED;
    }
    *error = kafka_take32(answer);
    log_failure(c, env, *error);
    if (!is_final(c, env, *error, answer)) {
        return KAFKA_CHANNEL_FAILED;
    }
    return c->message == KAFKA_FIND_COORDINATOR ? KAFKA_CHANNEL_HANDLED : KAFKA_CHANNEL_ANSWERED;
}
