#include "sim/plan/plan.h"

#include "sim/base/text.h"

#include <stdlib.h>

const char *const sim_fact_is_node[] = {NULL};

void sim_plan_init(struct sim_plan *plan)
{
    memset(plan, 0, sizeof *plan);
    plan->seed = 1;
    plan->max_events = SIM_MAX_EVENTS;
    plan->memory_bytes = (size_t)256 << 20; /* Pages are touched only when used. */
}

void sim_workload_init_weights(struct sim_workload *workload, const struct sim_node_kind *kind)
{
    const bool registers = sim_operation_type(kind, SIM_READ) != NULL;
    memset(workload->weight, 0, sizeof workload->weight);
    for (uint32_t i = 0; i < SIM_FUNCTIONS_MAX; i++) {
        const bool usual = registers ? i == SIM_READ || i == SIM_WRITE
                                     : i != SIM_TXN && !(kind->product && i >= SIM_FUNCTION_OWN);
        workload->weight[i] = usual && sim_operation_type(kind, i);
    }
    memset(workload->txn_weight, 0, sizeof workload->txn_weight);
    workload->txn_weight[2] = 1; /* Reads of lists, */
    workload->txn_weight[3] = 1; /* and appends. */
    workload->txn_parts = SIM_TXN_PARTS_MAX;
}

void sim_plan_release(struct sim_plan *plan)
{
    if (!plan) {
        return;
    }
    free(plan->zones);
    free(plan->regions);
    free(plan->base_ns);
    free(plan->price_nano_per_gb);
    free(plan->groups);
    free(plan->nodes);
    free(plan->workloads);
    free(plan->script);
    free(plan->links);
    free(plan->administrators);
    for (uint32_t i = 0; plan->texts && i < plan->text_count; i++) {
        free(plan->texts[i]);
    }
    free(plan->texts);
    free(plan->faults);
    free(plan->swarm);
    free(plan->fates);
    free(plan->checks);
    memset(plan, 0, sizeof *plan);
}

/* Replace an array of the original plan by a copy. `array_pointer` is the address of the new plan's
 * pointer, which still points to the original array. */
static bool copy_array(void *array_pointer, size_t count, size_t element_bytes)
{
    void *original;
    memcpy(&original, array_pointer, sizeof original);
    void *copy = count > 0 && original ? malloc(count * element_bytes) : NULL;
    if (copy) {
        memcpy(copy, original, count * element_bytes);
    }
    memcpy(array_pointer, &copy, sizeof copy);
    return copy || count == 0 || !original;
}

enum sim_status sim_plan_copy(struct sim_plan *copy, const struct sim_plan *plan)
{
    const size_t pairs = (size_t)plan->zone_count * plan->zone_count;
    *copy = *plan;
    bool whole = copy_array(&copy->zones, plan->zone_count, sizeof *plan->zones);
    whole &= copy_array(&copy->regions, plan->region_count, sizeof *plan->regions);
    whole &= copy_array(&copy->base_ns, pairs, sizeof *plan->base_ns);
    whole &= copy_array(&copy->price_nano_per_gb, pairs, sizeof *plan->price_nano_per_gb);
    whole &= copy_array(&copy->groups, plan->group_count, sizeof *plan->groups);
    whole &= copy_array(&copy->nodes, plan->node_count, sizeof *plan->nodes);
    whole &= copy_array(&copy->workloads, plan->workload_count, sizeof *plan->workloads);
    whole &= copy_array(&copy->script, plan->script_count, sizeof *plan->script);
    whole &= copy_array(&copy->links, plan->link_count, sizeof *plan->links);
    whole &=
        copy_array(&copy->administrators, plan->administrator_count, sizeof *plan->administrators);
    whole &= copy_array(&copy->texts, plan->text_count, sizeof *plan->texts);
    for (uint32_t i = 0; copy->texts && i < plan->text_count; i++) {
        whole &= copy_array(&copy->texts[i], strlen(plan->texts[i]) + 1, 1);
    }
    whole &= copy_array(&copy->faults, plan->fault_count, sizeof *plan->faults);
    whole &= copy_array(&copy->swarm, plan->swarm_count, sizeof *plan->swarm);
    whole &= copy_array(&copy->fates, plan->fate_count, sizeof *plan->fates);
    whole &= copy_array(&copy->checks, plan->check_count, sizeof *plan->checks);
    if (!whole) {
        sim_plan_release(copy); /* All its pointers are now its own, or NULL. */
        return SIM_ENOMEM;
    }
    return SIM_OK;
}

bool sim_plan_takes_snapshots(const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->group_count; i++) {
        if (sim_plan_group_kind(plan, i)->stopped) {
            return false;
        }
    }
    return true;
}

bool sim_selector_is_place(uint32_t kind)
{
    return kind == SIM_SELECT_ZONE || kind == SIM_SELECT_REGION;
}

bool sim_selector_moves(uint32_t kind)
{
    return kind == SIM_SELECT_LEADER || kind == SIM_SELECT_FOLLOWER || kind == SIM_SELECT_ANY ||
           kind == SIM_SELECT_FOLLOWERS || kind == SIM_SELECT_MINORITY;
}

int64_t sim_leader_value(const struct sim_node_kind *kind)
{
    const bool has_role = kind->fact_count > 0 && strcmp(kind->facts[0].name, "role") == 0;
    return has_role ? sim_name_index(kind->facts[0].values, "leader") : -1;
}

bool sim_selector_may_hold(const struct sim_plan *plan, const struct sim_selector *s, uint32_t node)
{
    const struct sim_plan_node *n = &plan->nodes[node];
    const bool in_group = s->index == SIM_IN_EACH_GROUP || s->index == SIM_IN_GROUP(n->group);
    switch ((enum sim_selector_kind)s->kind) {
    case SIM_SELECT_ALL:
        return n->kind != NULL;
    case SIM_SELECT_NODE:
        return s->index == node;
    case SIM_SELECT_GROUP:
        return n->kind && n->group == s->index;
    case SIM_SELECT_ZONE:
        return n->zone == s->index;
    case SIM_SELECT_REGION:
        return plan->zones[n->zone].region == s->index;
    case SIM_SELECT_CLIENTS:
        return !n->kind;
    case SIM_SELECT_ANY:
    case SIM_SELECT_MINORITY:
        return n->kind && in_group;
    case SIM_SELECT_LEADER:
    case SIM_SELECT_FOLLOWER:
    case SIM_SELECT_FOLLOWERS:
        return n->kind && in_group && sim_leader_value(n->kind) >= 0;
    case SIM_SELECT_KIND_COUNT:
        break;
    }
    return false;
}

bool sim_selection_may_hold(const struct sim_plan *plan, const struct sim_selection *selection,
                            uint32_t node)
{
    for (uint32_t i = 0; i < selection->count; i++) {
        if (sim_selector_may_hold(plan, &selection->selectors[i], node)) {
            return true;
        }
    }
    return false;
}

bool sim_fault_can_end(uint32_t kind)
{
    return kind < SIM_FAULT_KIND_COUNT && (sim_fault_infos[kind].flags & SIM_FAULT_ENDS);
}

void sim_host_knobs_init(struct sim_host_knobs *knobs)
{
    memset(knobs, 0, sizeof *knobs);
    sim_knobs_init(sim_host_table, knobs);
}

void sim_link_knobs_init(struct sim_link_knobs *knobs)
{
    memset(knobs, 0, sizeof *knobs);
    sim_knobs_init(sim_link_table, knobs);
}

void sim_link_knobs_apply(struct sim_link_knobs *knobs, const struct sim_link_change *change)
{
    sim_knobs_apply(sim_link_table, knobs, &change->knobs, change->fields);
}

void sim_disk_knobs_apply(struct sim_disk_knobs *knobs, const struct sim_disk_change *change)
{
    sim_knobs_apply(sim_disk_table, knobs, &change->knobs, change->fields);
}

const char *const sim_call_names[] = {"sync",    "write",  "rename", "create", "remove", "truncate",
                                      "connect", "accept", "start",  "send",   NULL};

bool sim_fault_can_be_tied(uint32_t kind)
{
    return !(sim_fault_infos[kind].flags & SIM_FAULT_OF_NOTHING) && kind != SIM_FAULT_SCALE &&
           kind != SIM_FAULT_JOIN;
}

const char *sim_fault_kind_name(uint32_t kind)
{
    return kind < SIM_FAULT_KIND_COUNT ? sim_fault_infos[kind].name : "unknown";
}

const char *sim_swarm_family_name(uint32_t family)
{
    return family < SIM_SWARM_FAMILY_COUNT ? sim_swarm_infos[family].name : "unknown";
}
