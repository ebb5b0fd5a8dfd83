/* Workloads: sessions, operations, rates, timeouts and retries. */
#include "scenarios/src/load/load.h"

#include <stdio.h>

/* Is there anything that clients can ask of the group? Perhaps, if its kind is an error. */
static bool can_be_asked(const struct sim_plan *plan, uint32_t group)
{
    const struct sim_node_kind *kind = sim_plan_group_kind(plan, group);
    uint32_t function = 0;
    while (kind && function < SIM_FUNCTIONS_MAX && !sim_operation_type(kind, function)) {
        function++;
    }
    return function < SIM_FUNCTIONS_MAX;
}

/* The group that clients ask unless they say otherwise: the only one that can be asked. */
static void load_usual_target(struct load *l, const struct json_at *at, struct sim_workload *w)
{
    uint32_t count = 0;
    for (uint32_t i = l->plan->group_count; i-- > 0;) {
        if (can_be_asked(l->plan, i)) {
            w->target_group = i;
            count++;
        }
    }
    if (count > 1) {
        load_error(l, at, "\"target\" is missing: there are %u groups of nodes", (unsigned)count);
    }
}

static void load_target(struct load *l, const struct json_at *at, struct sim_workload *w)
{
    const struct json_at target = json_member(at, "target");
    if (!target.json) {
        load_usual_target(l, at, w);
    } else if (!load_group(l, &target, &w->target_group)) {
        return;
    }
    if (l->plan->group_count > 0 && !can_be_asked(l->plan, w->target_group)) {
        load_error(l, target.json ? &target : at, "nodes of kind %s accept no client operations",
                   sim_plan_group_kind(l->plan, w->target_group)->name);
    }
}

/* A Poisson process with this rate. */
static void load_rate(struct load *l, const struct json_at *at, struct sim_workload *w)
{
    uint64_t per_gigasecond = 0;
    if (!load_quantity(l, at, UNITS_FREQUENCY, &per_gigasecond)) {
        return;
    }
    if (per_gigasecond == 0 || per_gigasecond > SIM_S * SIM_S) {
        load_error(l, at, "a rate must be more than 0, and at most one operation per nanosecond");
        return;
    }
    w->interval =
        (struct sim_dist){.kind = SIM_DIST_EXPONENTIAL, .a = SIM_S * SIM_S / per_gigasecond};
}

/* A script gives every operation and its time. */
static void check_script(struct load *l, const struct json_at *at)
{
    static const char *const others[] = {"think", "rate", "interval", "operations",
                                         "start", "stop", "limit",    NULL};
    for (const char *const *key = others; json_member(at, "script").json && *key; key++) {
        const struct json_at other = json_member(at, *key);
        if (other.json) {
            load_error_key(l, &other, "\"%s\" cannot be combined with a \"script\"", *key);
        }
    }
}

/* Closed loop ("think") or open loop ("rate", "interval"). */
static void load_pace(struct load *l, const struct json_at *at, struct sim_workload *w)
{
    const struct json_at think = json_member(at, "think");
    const struct json_at rate = json_member(at, "rate");
    const struct json_at interval = json_member(at, "interval");
    if (!!think.json + !!rate.json + !!interval.json > 1) {
        load_error(l, at, "one of \"think\" (closed loop), \"rate\" and \"interval\" (open loop)");
        return;
    }
    /* Without a pause, sessions of a fast cluster would send requests without end, and make simple
     * scenarios long. */
    w->interval = (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a = 10 * SIM_MS};
    w->open_loop = rate.json || interval.json;
    if (think.json) {
        load_distribution(l, &think, UNITS_DURATION, &w->interval);
    } else if (rate.json) {
        load_rate(l, &rate, w);
    } else if (interval.json && load_distribution(l, &interval, UNITS_DURATION, &w->interval) &&
               sim_dist_high(&w->interval) == 0) {
        load_error(l, &interval, "an open loop needs an interval of more than 0s");
    }
}

/* False if the names could not be made. */
static bool load_workload(struct load *l, const struct json_at *at)
{
    struct sim_plan *plan = l->plan;
    struct sim_workload w = {.first_client = plan->node_count};
    struct sim_plan_node client = {.group = plan->workload_count, .host = l->host};
    const struct json_at name_at = json_member(at, "name");
    const char *name = "client";
    uint64_t count = 1;
    struct load_zones zones;
    if (!load_object(l, at, LOAD_CLIENTS)) {
        return false;
    }
    const bool counted = load_key_count(l, at, "count", 1, SIM_NODES_MAX, &count);
    check_script(l, at);
    sim_knobs_init(sim_client_table, &w);
    load_knobs(l, at, sim_client_table, &w);
    if (w.stop_ns <= w.start_ns) {
        const struct json_at stop = json_member(at, "stop");
        load_error(l, &stop, "clients cannot stop before they start");
    }
    load_target(l, at, &w);
    load_pace(l, at, &w);
    load_operations(l, at, &w);
    load_transactions(l, at, &w);
    load_zones(l, at, &zones);
    load_host_knobs(l, at, "host", &client.host);
    if (!counted || !(name_at.json ? load_new_name(l, &name_at, count, &name)
                                   : load_default_name(l, at, count, name))) {
        return false;
    }
    for (uint64_t i = 0; i < count; i++) {
        client.zone = zones.zones[i % zones.count];
        if (!load_add_node(l, at, name, i + 1, count, &client)) {
            return false;
        }
    }
    const struct json_at script = json_member(at, "script");
    w.client_count = (uint32_t)count;
    w.scripted = script.json != NULL;
    snprintf(w.name, sizeof w.name, "%s", name);
    if (!load_append(l, at, &plan->workloads, &plan->workload_count, SIM_NODES_MAX, &w, sizeof w)) {
        return false;
    }
    if (script.json) {
        load_script(l, &script, plan->workload_count - 1);
    }
    return true;
}

void load_clients(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "clients");
    if (!at.json || !load_array(l, &at, SIM_NODES_MAX)) {
        return;
    }
    JSON_EACH (workload, &at) {
        l->groups_are_known = load_workload(l, &workload) && l->groups_are_known;
    }
    load_script_order(l->plan);
}
