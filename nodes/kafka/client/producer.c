#include "nodes/kafka/client/producer_internal.h"

enum timer { TIMER_SEND, TIMER_ID, TIMERS };

const char *const kafka_acks[] = {"0", "1", "all", NULL};

void kafka_producer_wake_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns)
{
    if (due_ns < p->due_ns) {
        const uint64_t now_ns = sim_monotonic_ns(env);
        p->due_ns = due_ns;
        sim_timer_set(env, p->timers + TIMER_SEND, due_ns > now_ns ? due_ns - now_ns : 0);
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

static void woken(struct kafka_producer *p, struct sim_env *env)
{
    p->due_ns = SIM_NEVER;
    kafka_producer_expire_requests(p, env);
    kafka_producer_expire_batches(p, env);
    kafka_producer_send_all(p, env);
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
        own = kafka_producer_take_answer(p, env, event);
    } else if (event->message_kind == KAFKA_INIT_PRODUCER_ID_RESPONSE) {
        own = take_id(p, event);
    } else if (kafka_routes_event(&p->routes, env, event)) {
        kafka_producer_know_topic(p, env);
        kafka_producer_ask_for_successors(p, env);
        p->silent = 0;
        own = true;
    }
    if (own) {
        kafka_producer_send_all(p, env);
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
        kafka_producer_coordinated(p, env, request);
        kafka_producer_send_all(p, env);
    }
    if (news != KAFKA_NOT_THE_TRANSACTORS) {
        return true;
    }
    if (event->kind == SIM_EVENT_CLOSED) {
        const uint32_t broker = kafka_routes_place(&p->routes, env, event->from);
        kafka_producer_connection_closed(p, env, broker);
        if (broker < sim_group_size_of(env, p->routes.brokers)) {
            kafka_producer_leader_died(p, env, broker);
        }
        kafka_producer_send_all(p, env);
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
    kafka_producer_begin_transactions(p, env);
    ask_for_id(p, env);
}
