#include "nodes/kafka/client/producer_internal.h"
#include "sim/process.h"

enum timer { TIMER_SEND, TIMER_EXPIRY, TIMERS };

const char *const kafka_acks[] = {"0", "1", "all", "-1", NULL};

void kafka_producer_observe(const struct kafka_producer *p, struct sim_env *env,
                            const struct kafka_pending *batch, struct kafka_observation observation)
{
    observation.client = p->timers;
    if (batch) {
        observation.partition = kafka_partition_at(&p->routes.topics, batch->partition);
        observation.first_value = batch->values ? sim_get64(batch->values) : 0;
        observation.created_ns = batch->stamp_ns;
        observation.count = batch->count;
        observation.error = batch->error;
        observation.offset = batch->offset;
        const uint64_t now_ns = sim_monotonic_ns(env);
        observation.waited_ns = now_ns > batch->created_ns ? now_ns - batch->created_ns : 0;
        observation.spread_ns = batch->spread_ns;
        observation.leader_epoch = batch->route.epoch;
        observation.broker = (uint32_t)batch->route.leader;
    }
    sim_observe(env, p->routes.connections.brokers, &observation);
}

uint32_t kafka_producer_traits(const struct kafka_producer *p, const struct sim_env *env)
{
    const int32_t acks = acks_of(p, env);
    return (acks == 0 ? KAFKA_TRAIT_ACKS_0 : 0u) | (acks == 1 ? KAFKA_TRAIT_ACKS_1 : 0u) |
           (p->id >= 0 ? KAFKA_TRAIT_IDEMPOTENT : 0u) |
           (p->transactional ? KAFKA_TRAIT_TRANSACTIONAL : 0u) |
           (knows_version_2(p) ? 0u : KAFKA_TRAIT_VERSION_1) |
           (setting(p, env, KAFKA_PRODUCER_IN_FLIGHT) > 1 ? KAFKA_TRAIT_PIPELINED : 0u);
}

void kafka_producer_log(struct kafka_producer *p, struct sim_env *env,
                        const struct kafka_pending *batch, int error, bool final)
{
    kafka_producer_observe(
        p, env, NULL,
        (struct kafka_observation){.what = final ? KAFKA_SAW_FAILURE : KAFKA_SAW_RETRY,
                                   .error = error});
    if (kafka_first_case(p->logged[final], error)) {
        sim_log(env, "%s records for %s: %s", final ? "gives up on" : "retries",
                kafka_routes_name(&p->routes, env, batch->partition).text, kafka_error_name(error));
    }
}

/* Let a timer, which is set for `*set_ns`, fire by `due_ns`. */
static void advance_timer(struct sim_env *env, uint32_t timer, uint64_t *set_ns, uint64_t due_ns)
{
    if (due_ns < *set_ns) {
        const uint64_t now_ns = sim_monotonic_ns(env);
        *set_ns = due_ns;
        sim_timer_set(env, timer, due_ns > now_ns ? due_ns - now_ns : 0);
    }
}

void kafka_producer_wake_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns)
{
    advance_timer(env, p->timers + TIMER_SEND, &p->due_ns, due_ns);
}

void kafka_producer_expire_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns)
{
    advance_timer(env, p->timers + TIMER_EXPIRY, &p->expiry_ns, due_ns);
}

/* Fail the requests on the connections that have ended. */
static void take_losses(struct kafka_producer *p, struct sim_env *env)
{
    int error = KAFKA_NONE;
    for (uint32_t link; (link = kafka_next_lost(&p->routes.connections, &error)) != SIM_NOBODY;) {
        kafka_routes_lost(&p->routes, env, link);
        kafka_producer_connection_closed(p, env, link, error);
        (void)kafka_channel_lost(&p->txn.channel, env, link);
        (void)kafka_channel_lost(&p->txn.group, env, link);
    }
}

static bool timer_fired(struct kafka_producer *p, struct sim_env *env,
                        const struct sim_event *event)
{
    if (event->timer - p->timers >= TIMERS) {
        return kafka_routes_event(&p->routes, env, event) || event->timer == p->routes.timer;
    }
    p->due_ns = event->timer == p->timers + TIMER_SEND ? SIM_NEVER : p->due_ns;
    if (sim_monotonic_ns(env) >= p->expiry_ns) {
        p->expiry_ns = SIM_NEVER;
        kafka_producer_expire_requests(p, env);
        take_losses(p, env);
        kafka_producer_expire_batches(p, env);
    }
    return true;
}

static bool message_came(struct kafka_producer *p, struct sim_env *env,
                         const struct sim_event *event)
{
    const struct kafka_connections *n = &p->routes.connections;
    if (event->protocol != &kafka_protocol || kafka_broker_place(n, env, event->from) >= n->count) {
        return false;
    }
    if (event->message_kind == KAFKA_PRODUCE_RESPONSE) {
        return kafka_producer_take_answer(p, env, event);
    }
    const bool own = kafka_routes_event(&p->routes, env, event);
    if (own) {
        kafka_producer_know_topics(p, env);
    }
    return own;
}

bool kafka_producer_event(struct kafka_producer *p, struct sim_env *env,
                          const struct sim_event *event)
{
    if (!p->routes.connections.links) {
        return false;
    }
    const bool own = (event->kind == SIM_EVENT_TIMER && timer_fired(p, env, event)) ||
                     (event->kind == SIM_EVENT_MESSAGE && message_came(p, env, event)) ||
                     kafka_connections_event(&p->routes.connections, env, event) ||
                     kafka_producer_txn_event(p, env, event);
    if (own) {
        take_losses(p, env);
        kafka_routes_resume(&p->routes, env);
        kafka_producer_send_all(p, env);
    }
    return own && event->kind != SIM_EVENT_CLOSED;
}

void kafka_producer_boot(struct kafka_producer *p, struct sim_env *env, uint32_t first_setting,
                         uint32_t topic)
{
    *p = (struct kafka_producer){
        .settings = first_setting,
        .more = sim_setting_index(env, "partitioner.adaptive.partitioning.enable"),
        .timers = sim_timers(env, TIMERS),
        .due_ns = SIM_NEVER,
        .expiry_ns = SIM_NEVER,
        .id = -1};
    p->request_number = kafka_first_request(env);
    kafka_routes_boot(&p->routes, env, topic, (uint32_t)setting(p, env, KAFKA_PRODUCER_IN_FLIGHT));
    if (p->routes.connections.links) {
        kafka_producer_txn_boot(p, env);
    }
}
