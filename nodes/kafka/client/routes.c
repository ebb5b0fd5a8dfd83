#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/metadata/image.h"

#define ANSWER_NS SIM_S /* Without an answer, another broker is asked after this. */

void kafka_routes_ask(struct kafka_routes *routes, struct sim_env *env)
{
    uint8_t request[4 + KAFKA_TOPIC_NAME] = {0};
    const char *name = sim_setting_text(env, routes->topic);
    const uint32_t count = sim_group_size_of(env, routes->brokers);
    /* Not the broker that did not answer. */
    const uint32_t others = routes->asking && count > 1 ? count - 1 : count;
    const uint32_t broker =
        (routes->asked + 1 + (uint32_t)sim_random_between(env, 0, others - 1)) % count;
    sim_put32(request, routes->timer);
    memcpy(request + 4, name, strnlen(name, KAFKA_TOPIC_NAME - 1));
    routes->asking = true;
    routes->asked = broker;
    sim_send_as(env, kafka_routes_node(routes, env, broker), &kafka_protocol, KAFKA_METADATA,
                request, sizeof request);
    sim_timer_set(env, routes->timer, ANSWER_NS);
}

void kafka_routes_doubt(struct kafka_routes *routes, struct sim_env *env)
{
    if (!routes->asking) {
        routes->asking = true;
        sim_timer_set(env, routes->timer, kafka_ms(env, KAFKA_CLIENT_BACKOFF));
    }
}

static bool know_topic(struct kafka_routes *routes, struct sim_env *env, uint32_t count)
{
    if (routes->count == 0 && count > 0) {
        routes->list = sim_alloc(env, count * sizeof *routes->list);
        routes->count = routes->list ? count : 0;
        for (uint32_t i = 0; i < routes->count; i++) {
            routes->list[i] = (struct kafka_route){-1, -1};
        }
    }
    return count > 0 && routes->count == count;
}

/* False if the answer is for another part of this node. */
static bool take_answer(struct kafka_routes *routes, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    if ((uint32_t)kafka_take32(&in) != routes->timer) {
        return false;
    }
    const int error = kafka_take32(&in);
    const uint32_t first = (uint32_t)kafka_take32(&in);
    routes->first = routes->count == 0 ? first : routes->first;
    bool complete = !error && !in.bad && know_topic(routes, env, kafka_left(&in) / 8);
    for (uint32_t i = 0; complete && i < routes->count; i++) {
        struct kafka_route *route = &routes->list[i];
        const int32_t leader = kafka_take32(&in);
        const int32_t epoch = kafka_take32(&in);
        /* Some brokers have older metadata (KAFKA-7738). */
        if (epoch >= route->epoch && leader < (int32_t)sim_group_size_of(env, routes->brokers)) {
            *route = (struct kafka_route){leader, epoch};
        }
    }
    for (uint32_t i = 0; complete && i < routes->count; i++) {
        complete = routes->list[i].leader >= 0;
    }
    routes->asking = !complete;
    sim_timer_set(env, routes->timer,
                  kafka_ms(env, complete ? KAFKA_CLIENT_METADATA_AGE : KAFKA_CLIENT_BACKOFF));
    return true;
}

bool kafka_routes_event(struct kafka_routes *routes, struct sim_env *env,
                        const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_TIMER && event->timer == routes->timer) {
        kafka_routes_ask(routes, env);
    } else if (event->kind == SIM_EVENT_CLOSED && routes->asking &&
               kafka_routes_place(routes, env, event->from) == routes->asked) {
        sim_timer_set(env, routes->timer, kafka_ms(env, KAFKA_CLIENT_BACKOFF));
    } else if (event->kind == SIM_EVENT_MESSAGE && event->message_kind == KAFKA_METADATA_RESPONSE &&
               routes->asking) {
        return take_answer(routes, env, event);
    }
    return false;
}

void kafka_routes_boot(struct kafka_routes *routes, struct sim_env *env, uint32_t topic)
{
    routes->brokers = (uint32_t)sim_setting(env, KAFKA_CLIENT_SERVERS);
    routes->topic = topic;
    routes->timer = sim_timers(env, 1);
    kafka_routes_ask(routes, env);
}
