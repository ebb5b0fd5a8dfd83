/* DynamoDB's DNS automation of 19 October 2025. A planner makes numbered plans. Independent
 * enactors check that a plan is newer than the active one, apply it, and delete old plans. The
 * check and the write are not atomic. */
#include "nodes/incidents/incidents.h"

#include <inttypes.h>

enum message {
    POLL,
    PLANS,    /* The newest plan and the active one. */
    APPLY,    /* Write this plan's records, and make it the active one. */
    CLEAN_UP, /* Delete the plans below this one. */
};
static const struct sim_protocol dns = {"dns", NODE_NAMES("poll", "plans", "apply", "clean_up")};
static const struct sim_protocol *const protocols[] = {&dns, NULL};

/* ---- The zone, with its planner ---- */

struct zone {
    uint64_t newest;
    uint64_t active; /* 0: it was deleted. Enactors cannot replace a plan that does not exist. */
};

enum { PLAN_INTERVAL, CONDITIONAL_WRITES, ZONE_SETTING_COUNT };
static const struct sim_setting zone_settings[ZONE_SETTING_COUNT] = {
    STORE_DURATION("plan_interval", 3000, "Time between two plans."),
    NODE_FLAG("conditional_writes", false, "Reject a plan that is older than the active one."),
};

static void apply(struct zone *z, struct sim_env *env, uint64_t plan)
{
    const bool stale = plan < z->active;
    const bool rejected = stale && sim_setting(env, CONDITIONAL_WRITES);
    if (stale) {
        sim_log(env, "%s plan %" PRIu64 ", which is older than the active plan %" PRIu64,
                rejected ? "rejects" : "accepts", plan, z->active);
    }
    if (!rejected) {
        z->active = plan;
    }
}

static void zone_message(struct zone *z, struct sim_env *env, const struct sim_event *event,
                         uint64_t plan)
{
    if (event->message_kind == POLL) {
        incident_send(env, event->from, &dns, PLANS, z->newest, z->active);
    } else if (event->message_kind == APPLY && z->active) {
        apply(z, env, plan);
    } else if (event->message_kind == CLEAN_UP && z->active && z->active < plan) {
        sim_log(env, "deletes the active plan %" PRIu64 ", so the name has no address", z->active);
        z->active = 0;
    }
}

static void zone_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct zone *z = state;
    uint64_t words[2];
    if (event->kind == SIM_EVENT_BOOT || event->kind == SIM_EVENT_TIMER) {
        z->newest++;
        sim_timer_set(env, 0, incident_setting(env, PLAN_INTERVAL));
    }
    if (event->kind == SIM_EVENT_BOOT || event->kind == SIM_EVENT_COMMAND) {
        z->active = z->newest;
    } else if (event->kind == SIM_EVENT_OPERATION) {
        incident_reply(env, event->operation, z->active ? SIM_ANSWER_OK : SIM_ANSWER_REFUSED);
    } else if (incident_receive(event, words)) {
        zone_message(z, env, event, words[0]);
    }
    sim_publish(env, 0, (int64_t)z->active);
}

const struct sim_node_kind dns_zone_kind = {
    .name = "dns_zone",
    .summary = "A DNS name and its planner. Lookups succeed while the active plan exists.",
    .state_bytes = sizeof(struct zone),
    .event = zone_event,
    .timer_names = NODE_NAMES("plan"),
    .settings = zone_settings,
    .setting_count = ZONE_SETTING_COUNT,
    .facts = (const struct sim_fact[]){{"active_plan"}},
    .fact_count = 1,
    .commands = NODE_NAMES("repair"),
    .protocols = protocols,
    .narrates = true,
};

/* ---- An enactor ---- */

struct enactor {
    uint64_t plan; /* That it works on; 0: none. */
};

enum { POLL_TIMER, APPLY_TIMER, CLEAN_UP_TIMER };
enum { ZONE, POLL_INTERVAL, STEP_TIME, KEPT_PLANS, ENACTOR_SETTING_COUNT };
static const struct sim_setting enactor_settings[ENACTOR_SETTING_COUNT] = {
    NODE_GROUP("dns", 0, &dns, "The dns_zone to update."),
    STORE_DURATION("poll_interval", 1000, "Time between two checks for a new plan."),
    STORE_DURATION("step_time", 600,
                   "Time from the check to the write, and from the write to the clean-up."),
    NODE_COUNT("kept_plans", 3, 0, 1000000, "Number of older plans that a clean-up keeps."),
};

static void enactor_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct enactor *e = state;
    const uint32_t zone = incident_member(env, ZONE, 0);
    const bool timer = event->kind == SIM_EVENT_TIMER;
    uint64_t plans[2];
    if (event->kind == SIM_EVENT_BOOT || (timer && event->timer == POLL_TIMER)) {
        incident_send(env, zone, &dns, POLL, 1, 0);
        sim_timer_set(env, POLL_TIMER, incident_setting(env, POLL_INTERVAL));
    } else if (timer && event->timer == APPLY_TIMER) {
        incident_send(env, zone, &dns, APPLY, e->plan, 0);
        sim_timer_set(env, CLEAN_UP_TIMER, incident_setting(env, STEP_TIME));
    } else if (timer) {
        incident_send(env, zone, &dns, CLEAN_UP,
                      e->plan - sim_min(e->plan, incident_setting(env, KEPT_PLANS)), 0);
        e->plan = 0;
    } else if (incident_receive(event, plans) && !e->plan && plans[0] > plans[1]) {
        e->plan = plans[0];
        sim_timer_set(env, APPLY_TIMER, incident_setting(env, STEP_TIME));
    }
}

const struct sim_node_kind dns_enactor_kind = {
    .name = "dns_enactor",
    .summary = "Applies the newest plan to a dns_zone, and deletes old plans.",
    .state_bytes = sizeof(struct enactor),
    .event = enactor_event,
    .timer_names = NODE_NAMES("poll", "apply", "clean_up"),
    .settings = enactor_settings,
    .setting_count = ENACTOR_SETTING_COUNT,
    .protocols = protocols,
    .replies = NODE_NAMES("plans"),
    .objects = SIM_NO_OBJECTS,
};
