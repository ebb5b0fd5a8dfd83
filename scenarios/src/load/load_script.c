/* Scripts: the operations of a workload one by one, instead of drawn at random. */
#include "scenarios/src/load/load.h"

/* {"append": KEY}, or another function: a part of a transaction. */
static void load_part(struct load *l, const struct json_at *at, const struct sim_workload *w,
                      uint32_t place, struct sim_script_step *step)
{
    struct sim_knob keys[SIM_TXN_FUNCTION_COUNT + 1];
    uint32_t found = 0;
    load_part_keys(keys);
    if (!load_keys(l, at, "step_part", keys, NULL, 0)) {
        return;
    }
    for (uint32_t i = 0; i < SIM_TXN_FUNCTION_COUNT; i++) {
        const struct json_at member = json_member(at, keys[i].name);
        const uint64_t most = w->key_count < SIM_TXN_KEY_MAX ? w->key_count : SIM_TXN_KEY_MAX;
        uint64_t key = 0;
        if (member.json) {
            load_count(l, &member, 1, most, &key);
            step->expected |= sim_txn_pack(place, i, key);
            step->key = place == 0 ? key : step->key;
            found++;
        }
    }
    if (found != 1) {
        load_error(l, at, "a part has one operation, such as {\"%s\": 1}", keys[0].name);
    }
}

static void load_txn(struct load *l, const struct json_at *at, const struct sim_workload *w,
                     struct sim_script_step *step)
{
    if (!load_array(l, at, SIM_TXN_PARTS_MAX)) {
        return;
    }
    JSON_EACH (part, at) {
        load_part(l, &part, w, part.index, step);
    }
    if (!at->json->child) {
        load_error(l, at, "a transaction has at least one part");
    }
}

static void load_arguments(struct load *l, const struct json_at *at, const struct sim_workload *w,
                           const struct sim_operation_type *type, struct sim_script_step *step)
{
    struct sim_knob keys[LOAD_ARGUMENTS_MAX + 1];
    load_argument_keys(type, w->key_count, keys);
    if (load_keys(l, at, type->name, keys, NULL, 0)) {
        sim_knobs_init(keys, step);
        load_knobs(l, at, keys, step);
    }
}

static void load_what(struct load *l, const struct json_at *at, const struct sim_workload *w,
                      struct sim_script_step *step)
{
    const struct sim_node_kind *kind = sim_plan_group_kind(l->plan, w->target_group);
    uint32_t found = 0;
    for (uint32_t f = 0; f < SIM_FUNCTIONS_MAX; f++) {
        const struct sim_operation_type *type = sim_operation_type(kind, f);
        const struct json_at member = json_member(at, type ? type->name : "");
        if (!type || !member.json) { /* A step may have an empty key. */
            continue;
        }
        found++;
        step->function = f;
        if (f == SIM_TXN) {
            load_txn(l, &member, w, step);
        } else {
            load_arguments(l, &member, w, type, step);
        }
    }
    if (found != 1) {
        load_error(l, at, "a step has one operation of the kind %s; see `fallacy list nodes %s`",
                   kind->name, kind->name);
    }
}

static void load_step(struct load *l, const struct json_at *at, const struct sim_workload *w)
{
    struct sim_plan *plan = l->plan;
    struct sim_script_step step = {.client = w->first_client, .server = SIM_NOBODY};
    struct json_at begin;
    if (!load_step_object(l, at, sim_plan_group_kind(plan, w->target_group))) {
        return;
    }
    if (load_required(l, at, "at", &begin)) {
        load_quantity(l, &begin, UNITS_DURATION, &step.at_ns);
    }
    const struct json_at by = json_member(at, "by");
    if (by.json && load_node_name(l, &by, &step.client) &&
        step.client - w->first_client >= w->client_count) {
        load_error(l, &by, "not one of these clients: %s to %s", plan->nodes[w->first_client].name,
                   plan->nodes[w->first_client + w->client_count - 1].name);
    }
    const struct json_at to = json_member(at, "to");
    const struct sim_plan_group *group = &plan->groups[w->target_group];
    if (to.json && load_node_name(l, &to, &step.server) &&
        step.server - group->first_node >= group->node_count) {
        load_error(l, &to, "not a node of the group \"%s\", which these clients use", group->name);
    }
    load_what(l, at, w, &step);
    load_append(l, at, &plan->script, &plan->script_count, SIM_SCRIPT_MAX, &step, sizeof step);
}

void load_script(struct load *l, const struct json_at *at, uint32_t workload)
{
    const struct sim_workload *w = &l->plan->workloads[workload];
    if (load_array(l, at, SIM_SCRIPT_MAX) && load_asked_kind(l, w)) {
        JSON_EACH (step, at) {
            load_step(l, &step, w);
        }
    }
}

static void check_times(struct load *l, const struct json_at *script)
{
    const struct sim_plan *plan = l->plan;
    const uint64_t end_ns = sim_add_sat(plan->duration_ns, plan->settle_ns);
    JSON_EACH (step, script) {
        const struct json_at begin = json_member(&step, "at");
        uint64_t at_ns = 0;
        if (load_quantity(l, &begin, UNITS_DURATION, &at_ns) && at_ns >= end_ns) {
            load_error(l, &begin,
                       "this time is after the end of the run, which takes %s including \"settle\"",
                       units_format(end_ns, UNITS_DURATION).text);
        }
    }
}

void load_script_check_times(struct load *l, const struct json_at *root)
{
    const struct json_at clients = json_member(root, "clients");
    if (l->scenario->error_count > 0) {
        return;
    }
    JSON_EACH (workload, &clients) {
        const struct json_at script = json_member(&workload, "script");
        check_times(l, &script);
    }
}

/* Insertion sort keeps the order of steps with equal times, and takes linear time if the script is
 * sorted. */
void load_script_order(struct sim_plan *plan)
{
    struct sim_script_step *script = plan->script;
    for (uint32_t i = 1; i < plan->script_count; i++) {
        const struct sim_script_step step = script[i];
        uint32_t k = i;
        while (k > 0 && script[k - 1].at_ns > step.at_ns) {
            script[k] = script[k - 1];
            k--;
        }
        script[k] = step;
    }
}
