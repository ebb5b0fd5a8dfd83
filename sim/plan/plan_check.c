/* Validation of every plan before a world runs on it, whatever its source. */
#include "sim/base/text.h"
#include "sim/plan/checks.h"
#include "sim/plan/plan.h"

static bool is_name(const char *name)
{
    const char *end = memchr(name, '\0', SIM_NAME_MAX);
    return end && end != name;
}

static bool selection_is_good(const struct sim_plan *plan, const struct sim_selection *selection,
                              bool may_move)
{
    if (selection->count > SIM_SELECTORS_MAX) {
        return false;
    }
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_selector *s = &selection->selectors[i];
        const uint32_t limit = s->kind == SIM_SELECT_NODE     ? plan->node_count
                               : s->kind == SIM_SELECT_GROUP  ? plan->group_count
                               : s->kind == SIM_SELECT_ZONE   ? plan->zone_count
                               : s->kind == SIM_SELECT_REGION ? plan->region_count
                               : sim_selector_moves(s->kind)  ? SIM_IN_GROUP(plan->group_count)
                                                              : UINT32_MAX;
        if (s->kind >= SIM_SELECT_KIND_COUNT || s->index >= limit ||
            (!may_move && sim_selector_moves(s->kind))) {
            return false;
        }
    }
    return true;
}

static bool time_is_good(uint64_t ns)
{
    return ns <= SIM_TIME_MAX;
}

bool sim_setting_allows(const struct sim_plan *plan, const struct sim_setting *setting,
                        struct sim_value value)
{
    if (setting->type == SIM_SETTING_TEXT || setting->type == SIM_SETTING_GROUP) {
        const uint32_t count =
            setting->type == SIM_SETTING_TEXT ? plan->text_count : plan->group_count;
        return value.low == value.high && value.low >= setting->minimum &&
               value.low < (int64_t)count;
    }
    if (setting->type == SIM_SETTING_BOOL || setting->type == SIM_SETTING_CHOICE) {
        const int64_t choices =
            setting->type == SIM_SETTING_BOOL ? 2 : (int64_t)sim_name_count(setting->choices);
        return value.low == value.high && value.low >= 0 && value.low < choices;
    }
    return value.low <= value.high && value.low >= setting->minimum &&
           value.high <= setting->maximum;
}

static const char *nodes_problem(const struct sim_plan *plan, uint32_t servers)
{
    for (uint32_t i = 0; i < plan->node_count; i++) {
        const struct sim_plan_node *node = &plan->nodes[i];
        if (!is_name(node->name) || node->zone >= plan->zone_count ||
            !sim_knobs_are_good(sim_host_table, &node->host)) {
            return "a node's name, zone or host is invalid";
        }
        if ((node->kind != NULL) != (i < servers)) {
            return "clients must come after all other nodes";
        }
        const uint32_t groups = node->kind ? plan->group_count : plan->workload_count;
        if (node->group >= groups) {
            return "a node's group does not exist";
        }
        if (!node->kind) {
            continue;
        }
        const uint32_t bugs = node->kind->bug_count;
        if (bugs < 64 && node->bugs >> bugs != 0) {
            return "a planted bug does not exist";
        }
        for (uint32_t k = 0; k < node->kind->setting_count; k++) {
            if (!sim_setting_allows(plan, &node->kind->settings[k], node->settings[k])) {
                return "a node's setting is invalid";
            }
        }
    }
    return NULL;
}

static const char *groups_problem(const struct sim_plan *plan, uint32_t servers)
{
    uint32_t next = 0;
    for (uint32_t i = 0; i < plan->group_count; i++) {
        const struct sim_plan_group *group = &plan->groups[i];
        if (!is_name(group->name) || group->first_node != next || group->node_count == 0 ||
            group->node_count > servers - next) {
            return "the groups do not cover the nodes";
        }
        for (uint32_t k = 0; k < group->node_count; k++) {
            const struct sim_plan_node *node = &plan->nodes[next + k];
            if (node->group != i || node->kind != plan->nodes[next].kind) {
                return "a group overlaps another, or has nodes of several kinds";
            }
        }
        next += group->node_count;
    }
    return next == servers ? NULL : "the groups do not cover the nodes";
}

static bool transactions_are_good(const struct sim_workload *w)
{
    uint64_t weights = 0;
    for (uint32_t i = 0; i < SIM_TXN_FUNCTION_COUNT; i++) {
        weights += w->txn_weight[i];
    }
    return weights > 0 && weights <= UINT32_MAX && w->txn_parts > 0 &&
           w->txn_parts <= SIM_TXN_PARTS_MAX && w->key_count <= SIM_TXN_KEY_MAX;
}

/* Some weight is positive, and only operations that the nodes have are used. */
static bool weights_are_good(const struct sim_workload *w, const struct sim_node_kind *kind)
{
    uint64_t weights = 0;
    for (uint32_t i = 0; i < SIM_FUNCTIONS_MAX; i++) {
        if (w->weight[i] > 0 && !sim_operation_type(kind, i)) {
            return false;
        }
        weights += w->weight[i];
    }
    return weights > 0 && weights <= UINT32_MAX;
}

static bool workload_is_good(const struct sim_plan *plan, const struct sim_workload *w)
{
    return is_name(w->name) && w->target_group < plan->group_count &&
           weights_are_good(w, sim_plan_group_kind(plan, w->target_group)) &&
           !sim_dist_problem(&w->interval) && sim_knobs_are_good(sim_client_table, w) &&
           (w->weight[SIM_TXN] == 0 || transactions_are_good(w)) && w->stop_ns > w->start_ns;
}

static const char *workloads_problem(const struct sim_plan *plan, uint32_t servers)
{
    uint32_t next = servers;
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        const struct sim_workload *w = &plan->workloads[i];
        if (w->first_client != next || w->client_count == 0 || !workload_is_good(plan, w)) {
            return "a workload is invalid";
        }
        for (uint32_t k = 0; k < w->client_count; k++) {
            if (plan->nodes[next + k].group != i) {
                return "two workloads share a client";
            }
        }
        next += w->client_count;
    }
    return NULL;
}

static bool is_in_range(const struct sim_argument *argument, uint64_t value)
{
    return argument->high == 0 || (value >= argument->low && value <= argument->high);
}

static bool arguments_are_good(const struct sim_workload *w, const struct sim_node_kind *kind,
                               const struct sim_script_step *step)
{
    const struct sim_operation_type *type = sim_operation_type(kind, step->function);
    if (!type) {
        return false;
    }
    const bool has_key = (type->key.name && type->key.high == 0) || step->function == SIM_TXN;
    return (!has_key || (step->key >= 1 && step->key <= w->key_count)) &&
           is_in_range(&type->key, step->key) && is_in_range(&type->value, step->value) &&
           is_in_range(&type->expected, step->expected);
}

static bool step_is_good(const struct sim_plan *plan, uint32_t servers,
                         const struct sim_script_step *step)
{
    if (step->client < servers || step->client >= plan->node_count || !time_is_good(step->at_ns)) {
        return false;
    }
    const struct sim_workload *w = &plan->workloads[plan->nodes[step->client].group];
    const struct sim_plan_group *group = &plan->groups[w->target_group];
    return w->scripted && arguments_are_good(w, sim_plan_group_kind(plan, w->target_group), step) &&
           (step->server == SIM_NOBODY || (step->server >= group->first_node &&
                                           step->server < group->first_node + group->node_count));
}

static const char *script_problem(const struct sim_plan *plan, uint32_t servers)
{
    for (uint32_t i = 0; i < plan->script_count; i++) {
        if (!step_is_good(plan, servers, &plan->script[i])) {
            return "a step of a script is invalid";
        }
        if (i > 0 && plan->script[i].at_ns < plan->script[i - 1].at_ns) {
            return "the steps of the script are not sorted by time";
        }
    }
    return NULL;
}

/* The common kind of all nodes that a selection may choose; NULL if there are several, or none. The
 * number of a setting or a command has a meaning only for one kind. */
static const struct sim_node_kind *only_kind(const struct sim_plan *plan, uint32_t servers,
                                             const struct sim_selection *selection)
{
    const struct sim_node_kind *kind = NULL;
    for (uint32_t i = 0; i < servers; i++) {
        if (sim_selection_may_hold(plan, selection, i)) {
            if (kind && kind != plan->nodes[i].kind) {
                return NULL;
            }
            kind = plan->nodes[i].kind;
        }
    }
    return kind;
}

static bool has_command(const struct sim_node_kind *kind, uint32_t command)
{
    return kind && command < sim_name_count(kind->commands);
}

/* Does the item that an argument of a fault refers to exist? */
static bool argument_is_good(const struct sim_plan *plan, uint32_t servers,
                             const struct sim_fault *f, const struct sim_knob *k)
{
    switch (k->type) {
    case SIM_KNOB_ZONE:
        return sim_knob_get(k, f) < plan->zone_count;
    case SIM_KNOB_COMMAND:
        return has_command(only_kind(plan, servers, &f->targets), f->index);
    case SIM_KNOB_SETTING: {
        const struct sim_node_kind *kind = only_kind(plan, servers, &f->targets);
        return kind && f->index < kind->setting_count && f->value.low <= f->value.high;
    }
    default: /* Administrators and nodes are checked for every fault. */
        return true;
    }
}

/* Check the members that only some kinds of faults use. */
static bool fault_detail_is_good(const struct sim_plan *plan, uint32_t servers,
                                 const struct sim_fault *f)
{
    if (f->kind >= SIM_FAULT_KIND_COUNT) {
        return false;
    }
    const struct sim_knob *arguments = sim_fault_arguments(f->kind);
    bool good = sim_knobs_are_good(arguments, f);
    for (const struct sim_knob *k = arguments; good && k->type != SIM_KNOB_END;
         k = sim_knob_next(k)) {
        good = argument_is_good(plan, servers, f, k);
    }
    return good && (f->kind != SIM_FAULT_SCALE ||
                    (f->targets.count == 1 && f->targets.selectors[0].kind == SIM_SELECT_GROUP));
}

static const char *faults_problem(const struct sim_plan *plan, uint32_t servers)
{
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *f = &plan->faults[i];
        if (!time_is_good(sim_add_sat(f->at_ns, f->spread_ns)) || !time_is_good(f->for_ns) ||
            !time_is_good(f->every_ns)) {
            return "a fault's time is too large";
        }
        if (!selection_is_good(plan, &f->targets, true) ||
            !selection_is_good(plan, &f->peers, true) ||
            (f->when.present && !selection_is_good(plan, &f->when.nodes, true))) {
            return "a fault names a node that does not exist";
        }
        if (!fault_detail_is_good(plan, servers, f)) {
            return "a fault's kind or one of its values is invalid";
        }
        if (f->tie.present &&
            (f->tie.call >= SIM_CALL_KIND_COUNT || !sim_fault_can_be_tied(f->kind) ||
             !memchr(f->tie.file, '\0', sizeof f->tie.file))) {
            return "a fault is tied to a call that it cannot wait for";
        }
        if (f->when.present && (!f->when.kind || f->when.fact >= f->when.kind->fact_count)) {
            return "a fault waits for a fact that no node publishes";
        }
        if (f->administrator != SIM_NOBODY && f->administrator >= plan->administrator_count) {
            return "a fault names an administrator who does not exist";
        }
    }
    return NULL;
}

static const char *swarm_problem(const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->swarm_count; i++) {
        const struct sim_swarm_rule *r = &plan->swarm[i];
        if (r->family >= SIM_SWARM_FAMILY_COUNT || r->group >= plan->group_count ||
            !sim_knobs_are_good(sim_swarm_table, r) || sim_dist_problem(&r->amount) ||
            (r->family == SIM_SWARM_COMMAND &&
             !has_command(plan->nodes[plan->groups[r->group].first_node].kind, r->index))) {
            return "a rule of the swarm is invalid";
        }
        if (sim_dist_high(&r->interval) == 0) {
            return "a rule of the swarm would generate faults endlessly";
        }
    }
    return NULL;
}

static const char *links_problem(const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->link_count; i++) {
        const struct sim_link_rule *rule = &plan->links[i];
        if (!selection_is_good(plan, &rule->from, false) ||
            !selection_is_good(plan, &rule->to, false)) {
            return "a link rule names a node that does not exist";
        }
        if (rule->change.fields >> SIM_LINK_FIELD_COUNT != 0 ||
            !sim_knobs_are_good(sim_link_table, &rule->change.knobs)) {
            return "a link rule has an invalid value";
        }
    }
    return NULL;
}

static const char *fates_problem(const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->fate_count; i++) {
        const struct sim_fate_override *fate = &plan->fates[i];
        if (fate->from >= plan->node_count || fate->to >= plan->node_count ||
            fate->from == fate->to || fate->action > SIM_ACT_DELIVER || fate->ordinal == 0 ||
            !time_is_good(fate->delay_ns)) {
            return "a fate is invalid";
        }
    }
    return NULL;
}

static const char *zones_problem(const struct sim_plan *plan)
{
    if (plan->zone_count == 0 || plan->zone_count > SIM_ZONES_MAX || plan->region_count == 0 ||
        plan->region_count > plan->zone_count) {
        return "there are no zones, or too many";
    }
    for (uint32_t i = 0; i < plan->zone_count; i++) {
        if (!is_name(plan->zones[i].name) || plan->zones[i].region >= plan->region_count) {
            return "a zone's name or region is invalid";
        }
    }
    for (uint32_t i = 0; i < plan->region_count; i++) {
        if (!is_name(plan->regions[i])) {
            return "a region's name is invalid";
        }
    }
    for (uint32_t i = 0; i < plan->zone_count * plan->zone_count; i++) {
        if (!time_is_good(plan->base_ns[i])) {
            return "a delay between zones is too large";
        }
    }
    return NULL;
}

/* Also counts the servers. */
static const char *sizes_problem(const struct sim_plan *plan, uint32_t *servers)
{
    if (plan->duration_ns == 0 || !time_is_good(plan->duration_ns) ||
        !time_is_good(plan->settle_ns)) {
        return "the duration is invalid";
    }
    if (plan->memory_bytes < SIM_MEMORY_MIN) {
        return "the memory limit is too small";
    }
    if (plan->node_count == 0 || plan->node_count > SIM_NODES_MAX || plan->group_count == 0 ||
        plan->group_count > plan->node_count || plan->workload_count > plan->node_count ||
        plan->link_count > SIM_LINK_RULES_MAX ||
        plan->administrator_count > SIM_ADMINISTRATORS_MAX || plan->fault_count > SIM_FAULTS_MAX ||
        plan->swarm_count > SIM_SWARM_RULES_MAX || plan->fate_count > SIM_FATES_MAX ||
        plan->script_count > SIM_SCRIPT_MAX || plan->text_count > SIM_TEXTS_MAX) {
        return "there is nothing to run, or the plan is too large";
    }
    uint64_t clients = 0;
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        clients += plan->workloads[i].client_count;
    }
    *servers = plan->node_count - (uint32_t)clients;
    return clients < plan->node_count ? NULL : "the workloads use more clients than exist";
}

static const char *checks_problem(const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (c->group >= plan->group_count || !sim_check_info(plan, c->group, c->check).name ||
            c->bound.relation >= SIM_RELATION_COUNT ||
            (c->expected >= SIM_VERDICT_COUNT && c->expected < SIM_EXPECT_SOMETIMES)) {
            return "a check or its expectation does not exist";
        }
        if (i > 0 &&
            (c[-1].group > c->group || (c[-1].group == c->group && c[-1].check >= c->check))) {
            return "the checks are not sorted";
        }
    }
    return NULL;
}

const char *sim_plan_problem(const struct sim_plan *plan)
{
    uint32_t servers = 0;
    const char *problem = sizes_problem(plan, &servers);
    problem = problem ? problem : zones_problem(plan);
    problem = problem ? problem : nodes_problem(plan, servers);
    problem = problem ? problem : groups_problem(plan, servers);
    problem = problem ? problem : workloads_problem(plan, servers);
    problem = problem ? problem : script_problem(plan, servers);
    problem = problem ? problem : links_problem(plan);
    for (uint32_t i = 0; !problem && i < plan->administrator_count; i++) {
        problem = is_name(plan->administrators[i]) ? NULL : "an administrator's name is invalid";
    }
    problem = problem ? problem : faults_problem(plan, servers);
    problem = problem ? problem : swarm_problem(plan);
    problem = problem ? problem : checks_problem(plan);
    return problem ? problem : fates_problem(plan);
}
