/* A DNS server that measures the round trip to its upstream resolver, as Cloudflare's RRDNS did on
 * 1 January 2017. RRDNS passed the smoothed value to a random choice that panics on a negative
 * weight. */
#include "nodes/incidents/incidents.h"

#define QUERIES_MAX 64 /* A further query replaces the oldest. */

struct resolver {
    struct incident_request queries[QUERIES_MAX];
    uint64_t sent_ns[QUERIES_MAX];
    uint32_t next;
    int64_t smoothed_ns;
};

enum { UPSTREAM, CLOCK, SETTING_COUNT };
enum { WALL, MONOTONIC };
static const struct sim_setting settings[SETTING_COUNT] = {
    NODE_GROUP("upstream", 0, &backend_protocol, "The group that answers the queries."),
    NODE_CHOICE("clock", WALL, NODE_NAMES("wall", "monotonic"),
                "The clock that measures round trips."),
};

static uint64_t now_ns(const struct sim_env *env)
{
    return sim_setting(env, CLOCK) == WALL ? sim_wall_ns(env) : sim_monotonic_ns(env);
}

static void on_query(struct resolver *r, struct sim_env *env, const struct sim_operation *query)
{
    if (r->smoothed_ns < 0) { /* No query goes out, so no new sample corrects the value. */
        incident_reply(env, query, SIM_ANSWER_REFUSED);
        return;
    }
    const uint32_t slot = r->next++ % QUERIES_MAX;
    r->queries[slot] = incident_accept(env, query);
    r->sent_ns[slot] = now_ns(env);
    backend_call(env, UPSTREAM, r->queries[slot].id, slot);
}

static void on_answer(struct resolver *r, struct sim_env *env, uint64_t slot)
{
    const int64_t sample_ns = (int64_t)(now_ns(env) - r->sent_ns[slot]);
    r->smoothed_ns += sample_ns / 8 - r->smoothed_ns / 8;
    if (r->smoothed_ns < 0) {
        sim_log(env, "measures a negative round-trip time, and panics on every query");
    }
    sim_publish(env, 0, r->smoothed_ns / (int64_t)SIM_MS);
    incident_finish(env, &r->queries[slot], SIM_ANSWER_OK);
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct resolver *r = state;
    uint64_t answer[2];
    if (event->kind == SIM_EVENT_OPERATION) {
        on_query(r, env, event->operation);
    } else if (incident_receive(event, answer) && answer[1] < QUERIES_MAX &&
               r->queries[answer[1]].id == answer[0]) {
        on_answer(r, env, answer[1]);
    }
}

const struct sim_node_kind resolver_kind = {
    .name = "resolver",
    .summary = "A DNS server that assumes that a measured round trip is never negative.",
    .state_bytes = sizeof(struct resolver),
    .event = on_event,
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .facts = (const struct sim_fact[]){{"round_trip_ms"}},
    .fact_count = 1,
    .protocols = backend_protocols,
    .replies = (const char *const[]){"answer", NULL},
    .narrates = true,
};
