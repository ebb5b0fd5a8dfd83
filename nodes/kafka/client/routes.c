#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/metadata/topics.h"

#include <stdio.h>

#define SCAN_NS SIM_S /* librdkafka looks this often for partitions whose leader is down. */

/* There is a request for each topic. Its number consists of the timer and the topic. */
static uint32_t first_number(const struct kafka_routes *routes)
{
    return routes->timer * KAFKA_CLIENT_TOPICS +
           (routes->connections.load_max > 0 ? KAFKA_FROM_PRODUCER : 0);
}

static void ask(struct kafka_routes *routes, struct sim_env *env)
{
    struct kafka_connections *n = &routes->connections;
    const char *names = sim_setting_text(env, routes->setting);
    const uint32_t broker = kafka_connect_any(n, env);
    routes->asking = true;
    routes->due = false;
    routes->connects = broker == SIM_NOBODY;
    if (routes->connects) {
        return;
    }
    uint8_t request[4 + KAFKA_TOPIC_NAME] = {0};
    n->links[broker].load++;
    routes->in_flight = true;
    routes->repeats++;
    routes->asked = broker;
    routes->awaited = 0;
    for (uint32_t t = 0;
         t < KAFKA_CLIENT_TOPICS && kafka_topic_listed(names, t, (char *)request + 4); t++) {
        routes->awaited |= 1u << t;
        sim_put32(request, first_number(routes) + t);
        sim_send_as(env, kafka_link_node(n, env, broker), &kafka_protocol, KAFKA_METADATA, request,
                    sizeof request);
    }
    sim_timer_set(env, routes->timer, kafka_timeout_ns(n, env));
}

static void end_request(struct kafka_routes *routes, const struct sim_env *env)
{
    routes->connections.links[routes->asked].load -= routes->in_flight;
    routes->in_flight = false;
    routes->answered_ns = sim_monotonic_ns(env);
}

/* The pause since the last answer grows while answers bring no news. */
static void ask_soon(struct kafka_routes *routes, struct sim_env *env)
{
    const uint64_t since_ns = sim_monotonic_ns(env) - routes->answered_ns;
    const uint64_t pause_ns =
        kafka_backoff_ns(&routes->connections, env,
                         routes->count > 0 && routes->repeats > 0 ? routes->repeats - 1 : 0);
    routes->asking = true;
    routes->due = pause_ns <= since_ns;
    sim_timer_set(env, routes->timer, routes->due ? 0 : pause_ns - since_ns);
}

void kafka_routes_doubt(struct kafka_routes *routes, struct sim_env *env)
{
    if (!routes->asking) {
        ask_soon(routes, env);
    }
}

void kafka_routes_lost(struct kafka_routes *routes, struct sim_env *env, uint32_t link)
{
    const struct kafka_connections *n = &routes->connections;
    if (routes->in_flight && routes->asked == link) {
        end_request(routes, env);
        ask_soon(routes, env);
    } else if (!n->librdkafka || n->links[link].failures == 1) {
        kafka_routes_doubt(routes, env);
    }
}

void kafka_routes_resume(struct kafka_routes *routes, struct sim_env *env)
{
    if (routes->connects) {
        ask(routes, env);
    }
}

void *kafka_extend(struct sim_env *env, void *array, size_t old_bytes, size_t new_bytes)
{
    void *copy = sim_alloc(env, new_bytes);
    if (copy && array) {
        memcpy(copy, array, old_bytes);
    }
    sim_release(env, array);
    return copy;
}

/* Append a partition of `topic` to the list; `first` is the first one of its span. */
static bool add_partition(struct kafka_routes *routes, struct sim_env *env, uint32_t topic,
                          uint32_t partition, uint32_t first)
{
    struct kafka_topic_list *list = &routes->topics;
    const uint32_t index = kafka_topic_start(list, list->count);
    const struct kafka_span last = list->spans[list->count ? list->count - 1 : 0];
    if ((partition != first &&
         (last.count == 0 || last.first != first || last.first + last.count != partition)) ||
        !KAFKA_GROW(env, routes->list, routes->capacity, index)) {
        return false;
    }
    if (partition == first && list->count == KAFKA_CLIENT_TOPICS) {
        sim_fail(env, "the model supports at most %d topics and partition increases for one client",
                 KAFKA_CLIENT_TOPICS);
    }
    if (partition == first && topic == routes->topic_count) {
        routes->known[routes->topic_count++].id = first;
        list->spans[list->count++] = (struct kafka_span){.first = first};
    } else if (partition == first) {
        list->spans[list->count++] =
            (struct kafka_span){.first = first, .added_to = routes->known[topic].id + 1};
    }
    list->spans[list->count - 1].count++;
    routes->known[topic].partitions++;
    routes->list[index] = (struct kafka_route){-1, -1};
    return true;
}

/* False if the broker does not know the topic, or a leader of it. */
static bool take_leaders(struct kafka_routes *routes, struct sim_env *env, uint32_t topic,
                         struct node_in *in)
{
    if (kafka_take32(in) != KAFKA_NONE || topic > routes->topic_count) {
        return false;
    }
    bool complete = true;
    for (uint32_t number = 0; node_left(in) >= 16; number++) {
        const uint32_t partition = (uint32_t)kafka_take32(in);
        const int32_t span = kafka_take32(in);
        const uint32_t first = (uint32_t)(span & ~KAFKA_WANTS_KEYS);
        const int32_t leader = kafka_take32(in);
        const int32_t epoch = kafka_take32(in);
        if (number == routes->known[topic].partitions &&
            !add_partition(routes, env, topic, partition, first)) {
            return false;
        }
        routes->known[topic].wants_keys = span & KAFKA_WANTS_KEYS;
        struct kafka_route *route = &routes->list[kafka_routes_index(routes, topic, number)];
        /* Some brokers have older metadata (KAFKA-7738). */
        if (epoch >= route->epoch && leader < (int32_t)routes->connections.count) {
            routes->repeats = epoch > route->epoch ? 0 : routes->repeats;
            *route = (struct kafka_route){leader, epoch};
        }
        complete = complete && route->leader >= 0;
    }
    return complete;
}

static bool has_dead_leader(const struct kafka_routes *routes)
{
    for (uint32_t i = 0; i < routes->count; i++) {
        const int32_t leader = routes->list[i].leader;
        if (leader >= 0 && kafka_is_down(&routes->connections, (uint32_t)leader)) {
            return true;
        }
    }
    return false;
}

static void plan_next_request(struct kafka_routes *routes, struct sim_env *env)
{
    const uint64_t age_ns = kafka_ms(env, KAFKA_CLIENT_METADATA_AGE);
    routes->asking = routes->connects = routes->due = false;
    if (routes->awaited != 0 || age_ns <= kafka_ms(env, KAFKA_CLIENT_BACKOFF)) {
        routes->repeats = routes->awaited ? routes->repeats : 0;
        ask_soon(routes, env);
    } else {
        const bool scans = routes->connections.librdkafka && has_dead_leader(routes);
        sim_timer_set(env, routes->timer, scans && SCAN_NS < age_ns ? SCAN_NS : age_ns);
    }
}

/* False if the answer is for another part of this node. */
static bool take_answer(struct kafka_routes *routes, struct sim_env *env,
                        const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const uint32_t topic = (uint32_t)kafka_take32(&in) - first_number(routes);
    if (topic >= KAFKA_CLIENT_TOPICS) {
        return false;
    }
    routes->awaited |= 1u << topic;
    if (take_leaders(routes, env, topic, &in)) {
        routes->awaited &= ~(1u << topic);
    }
    char next[KAFKA_TOPIC_NAME];
    routes->previous_count = routes->count;
    if (!kafka_topic_listed(sim_setting_text(env, routes->setting), routes->topic_count, next)) {
        routes->count = kafka_topic_start(&routes->topics, routes->topics.count);
    }
    end_request(routes, env);
    plan_next_request(routes, env);
    return true;
}

bool kafka_routes_event(struct kafka_routes *routes, struct sim_env *env,
                        const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_TIMER && event->timer == routes->timer) {
        if (routes->in_flight) {
            kafka_disconnect(&routes->connections, env, routes->asked);
        } else {
            ask(routes, env);
        }
    } else if (event->kind == SIM_EVENT_MESSAGE && event->message_kind == KAFKA_METADATA_RESPONSE) {
        return take_answer(routes, env, event);
    }
    return false;
}

void kafka_routes_boot(struct kafka_routes *routes, struct sim_env *env, uint32_t topic,
                       uint32_t load_max)
{
    kafka_connections_boot(&routes->connections, env, load_max);
    routes->setting = topic;
    routes->timer = sim_timers(env, 1);
    if (routes->connections.links) {
        ask(routes, env);
    }
}

uint32_t kafka_routes_index(const struct kafka_routes *routes, uint32_t topic, uint32_t number)
{
    const struct kafka_topic_list *list = &routes->topics;
    for (uint32_t i = 0, start = 0; i < list->count; start += list->spans[i++].count) {
        if (kafka_span_topic(list->spans[i]) == routes->known[topic].id) {
            if (number < list->spans[i].count) {
                return start + number;
            }
            number -= list->spans[i].count;
        }
    }
    return 0; /* Only after corrupt metadata. */
}

struct kafka_words kafka_routes_name(const struct kafka_routes *routes, const struct sim_env *env,
                                     uint32_t index)
{
    char topic[KAFKA_TOPIC_NAME];
    struct kafka_words name;
    const struct kafka_span *spans = routes->topics.spans;
    const uint32_t span = kafka_topic_at(&routes->topics, &index);
    const uint32_t id = kafka_span_topic(spans[span]);
    uint32_t listed = 0;
    for (uint32_t i = 0; i < span; i++) {
        index += kafka_span_topic(spans[i]) == id ? spans[i].count : 0;
    }
    while (listed + 1 < routes->topic_count && routes->known[listed].id != id) {
        listed++;
    }
    (void)kafka_topic_listed(sim_setting_text(env, routes->setting), listed, topic);
    (void)snprintf(name.text, sizeof name.text, "%.60s-%u", topic, (unsigned)index);
    return name;
}
