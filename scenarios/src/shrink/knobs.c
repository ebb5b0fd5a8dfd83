/* Fewer settings: reset values to their defaults, which a scenario need not mention. Each change
 * below returns false if there is nothing to change. */
#include "scenarios/src/shrink/shrink.h"
#include "sim/plan/configuration.h"

#include "scenarios/src/values/regions.h"

/* Try a change with each detail at each index. */
static bool try_change(struct shrink *s, shrink_change_fn change, uint32_t count, uint32_t details)
{
    bool smaller = false;
    for (uint32_t i = 0; i < count * details; i++) {
        smaller |= shrink_change(s, change, i / details, i % details);
    }
    return smaller;
}

/* ---- Places and links ----------------------------------------------------------------------- */

/* Put all nodes into one unnamed zone. */
static bool one_zone(struct sim_plan *plan, uint64_t index, uint64_t detail)
{
    bool one = plan->zone_count == 1 && plan->region_count == 1;
    if (one && strcmp(plan->zones[0].name, "local") == 0) {
        return false;
    }
    for (uint32_t i = 0; i < plan->node_count; i++) {
        plan->nodes[i].zone = 0;
    }
    plan->zone_count = 1;
    plan->region_count = 1;
    plan->zones[0] = (struct sim_plan_zone){.name = "local"};
    memset(plan->regions[0], 0, sizeof plan->regions[0]);
    memcpy(plan->regions[0], "local", sizeof "local");
    plan->base_ns[0] = REGION_SAME_ZONE_NS;
    plan->price_nano_per_gb[0] = 0;
    return true;
}

static bool no_shuffle(struct sim_plan *plan, uint64_t index, uint64_t detail)
{
    const bool shuffled = plan->shuffle_ties;
    plan->shuffle_ties = false;
    return shuffled;
}

/* Remove a knob from a rule of the topology. */
static bool no_link_field(struct sim_plan *plan, uint64_t index, uint64_t field)
{
    struct sim_link_change *change = &plan->links[index].change;
    if (!(change->fields >> field & 1)) {
        return false;
    }
    change->fields &= ~(UINT32_C(1) << field);
    if (field == SIM_LINK_LATENCY) { /* "latency" says both. */
        change->fields &= ~(UINT32_C(1) << SIM_LINK_USE_BASE);
    }
    shrink_reset_unused(change);
    return change->fields != 0;
}

/* A latency without a spread: its middle, or its least. */
static bool constant_latency(struct sim_plan *plan, uint64_t index, uint64_t detail)
{
    struct sim_dist *latency = &plan->links[index].change.knobs.latency;
    if (!(plan->links[index].change.fields >> SIM_LINK_LATENCY & 1) ||
        latency->kind == SIM_DIST_CONSTANT) {
        return false;
    }
    const uint64_t u = detail ? 0 : UINT64_C(1) << 63;
    *latency = (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a = sim_dist_sample(latency, u, u)};
    return true;
}

static void shrink_topology(struct shrink *s)
{
    try_change(s, one_zone, 1, 1);
    try_change(s, no_shuffle, 1, 1);
    shrink_ddmin(s, SHRINK_LINKS);
    try_change(s, no_link_field, s->best.link_count, SIM_LINK_FIELD_COUNT);
    try_change(s, constant_latency, s->best.link_count, 2);
}

/* ---- Hosts ---------------------------------------------------------------------------------- */

/* Reset row `row` of the host's knobs to the default in a group. The workloads are numbered after
 * the groups. */
static bool plain_hosts(struct sim_plan *plan, uint64_t group, uint64_t row)
{
    bool changed = false;
    for (uint32_t i = 0; i < plan->node_count; i++) {
        struct sim_plan_node *node = &plan->nodes[i];
        if (node->group + (node->kind ? 0 : plan->group_count) == group) {
            changed |= sim_knobs_reset(sim_host_table, &node->host, row);
        }
    }
    return changed;
}

/* ---- Settings of nodes ---------------------------------------------------------------------- */

static void set_all(struct sim_plan *plan, uint32_t group, uint32_t setting, struct sim_value value)
{
    const struct sim_plan_group *g = &plan->groups[group];
    for (uint32_t i = 0; i < g->node_count; i++) {
        plan->nodes[g->first_node + i].settings[setting] = value;
    }
}

static bool is_standard(const struct sim_plan_node *node, uint32_t setting)
{
    const struct sim_value standard = sim_setting_standard(node, setting);
    return node->settings[setting].low == standard.low &&
           node->settings[setting].high == standard.high;
}

static bool standard_setting(struct sim_plan *plan, uint64_t group, uint64_t setting)
{
    const struct sim_plan_node *node = &plan->nodes[plan->groups[group].first_node];
    if (setting >= node->kind->setting_count || is_standard(node, setting)) {
        return false;
    }
    set_all(plan, group, setting, sim_setting_standard(node, setting));
    return true;
}

/* Halve a count that is not the default, so that less is needed to reach a threshold. */
static bool half_setting(struct sim_plan *plan, uint64_t group, uint64_t setting)
{
    const struct sim_plan_node *node = &plan->nodes[plan->groups[group].first_node];
    if (setting >= node->kind->setting_count) {
        return false;
    }
    const struct sim_setting *info = &node->kind->settings[setting];
    const int64_t half = node->settings[setting].low / 2;
    if (info->type != SIM_SETTING_COUNT || is_standard(node, setting) || half < info->minimum ||
        half == node->settings[setting].low) {
        return false;
    }
    set_all(plan, group, setting, (struct sim_value){half, half});
    return true;
}

static bool no_bug(struct sim_plan *plan, uint64_t group, uint64_t bug)
{
    const struct sim_plan_group *g = &plan->groups[group];
    bool changed = false;
    for (uint32_t i = 0; i < g->node_count; i++) {
        struct sim_plan_node *node = &plan->nodes[g->first_node + i];
        changed = changed || (node->bugs >> bug & 1);
        node->bugs &= ~(UINT64_C(1) << bug);
    }
    return changed;
}

static void shrink_settings(struct shrink *s)
{
    try_change(s, plain_hosts, s->best.group_count + s->best.workload_count, SIM_KNOB_ROWS_MAX);
    /* The settings of a real program choose its release. */
    if (s->keeps_settings || !sim_plan_takes_snapshots(&s->best)) {
        return;
    }
    try_change(s, standard_setting, s->best.group_count, SIM_SETTINGS_MAX);
    while (try_change(s, half_setting, s->best.group_count, SIM_SETTINGS_MAX)) {
    }
    try_change(s, no_bug, s->best.group_count, 64);
}

/* ---- Settings of clients -------------------------------------------------------------------- */

/* Two defaults would mean more work, and are not restored: the number of keys of random operations,
 * and further attempts where one is enough. */
static bool standard_client(struct sim_plan *plan, uint64_t workload, uint64_t row)
{
    struct sim_workload *w = &plan->workloads[workload];
    const struct sim_workload old = *w;
    return sim_knobs_reset(sim_client_table, w, row) &&
           (w->scripted || w->key_count == old.key_count) &&
           (old.attempts != 1 || w->attempts == 1);
}

/* Each operation is sent once. */
static bool one_attempt(struct sim_plan *plan, uint64_t workload, uint64_t detail)
{
    const bool changed = plan->workloads[workload].attempts != 1;
    plan->workloads[workload].attempts = 1;
    return changed;
}

/* ---- Together ------------------------------------------------------------------------------- */

/* Remove administrators who change nothing. */
static bool no_administrator(struct sim_plan *plan, uint64_t index, uint64_t detail)
{
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        struct sim_fault *f = &plan->faults[i];
        if (f->administrator == index) {
            return false;
        }
        f->administrator -= f->administrator != SIM_NOBODY && f->administrator > index;
    }
    if (index >= plan->administrator_count) {
        return false;
    }
    plan->administrator_count--;
    memmove(plan->administrators[index], plan->administrators[index + 1],
            (plan->administrator_count - index) * sizeof plan->administrators[0]);
    return true;
}

void shrink_knobs(struct shrink *s)
{
    shrink_topology(s);
    shrink_settings(s);
    try_change(s, standard_client, s->best.workload_count, SIM_KNOB_ROWS_MAX);
    try_change(s, one_attempt, s->best.workload_count, 1);
    try_change(s, no_administrator, s->best.administrator_count, 1);
}
