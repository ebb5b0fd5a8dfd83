/* Selections: the nodes that a fault, a link rule or a condition applies to. */
#include "sim/fault/fault_internal.h"

/* ---- Who leads --------------------------------------------------------------------------- */

/* Facts that a node published before a crash no longer count. */
static int64_t term_of(const struct sim_env *env)
{
    for (uint32_t i = 0; i < env->kind->fact_count; i++) {
        if (strcmp(env->kind->facts[i].name, "term") == 0) {
            return env->facts[i];
        }
    }
    return 0;
}

/* An old leader that has not heard of a newer one still claims to lead. So the leader is the node
 * with the highest term, and among equals the first. */
uint32_t sim_leader_of(const struct sim_world *world, uint32_t group)
{
    const struct sim_plan_group *g = &world->plan->groups[group];
    uint32_t best = SIM_NOBODY;
    for (uint32_t id = g->first_node; id < g->first_node + g->node_count; id++) {
        const struct sim_env *env = &world->nodes[id];
        if (sim_leads(env) && (best == SIM_NOBODY || term_of(env) > term_of(&world->nodes[best]))) {
            best = id;
        }
    }
    return best;
}

uint32_t sim_faults_server_to_ask(const struct sim_world *world, uint32_t group)
{
    const struct sim_plan_group *g = &world->plan->groups[group];
    uint32_t best = SIM_NOBODY;
    for (uint32_t id = g->first_node; id < g->first_node + g->node_count; id++) {
        const struct sim_env *env = &world->nodes[id];
        const bool serves = env->leader_value < 0 || sim_leads(env);
        if (serves && sim_is_in_service(world, group, id) &&
            (best == SIM_NOBODY || term_of(env) > term_of(&world->nodes[best]))) {
            best = id;
        }
    }
    return best;
}

/* ---- Selectors --------------------------------------------------------------------------- */

/* Could a random selector choose this node? */
static bool selector_covers(const struct sim_world *world, const struct sim_selector *s,
                            uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    switch ((enum sim_selector_kind)s->kind) {
    case SIM_SELECT_ZONE: /* Where it is now: a node can move. */
        return env->zone == s->index;
    case SIM_SELECT_REGION:
        return world->plan->zones[env->zone].region == s->index;
    case SIM_SELECT_LEADER:
        return sim_selector_may_hold(world->plan, s, node) &&
               node == sim_leader_of(world, env->plan->group);
    case SIM_SELECT_FOLLOWER:
    case SIM_SELECT_FOLLOWERS:
        return sim_selector_may_hold(world->plan, s, node) && !sim_leads(env);
    default:
        return sim_selector_may_hold(world->plan, s, node);
    }
}

bool sim_selection_covers(const struct sim_world *world, const struct sim_selection *selection,
                          uint32_t node)
{
    for (uint32_t i = 0; i < selection->count; i++) {
        if (selector_covers(world, &selection->selectors[i], node)) {
            return true;
        }
    }
    return false;
}

bool sim_selection_holds(const struct sim_world *world, const struct sim_selection *selection,
                         uint32_t node)
{
    for (uint32_t i = 0; i < selection->count; i++) {
        assert(!sim_selector_moves(selection->selectors[i].kind));
    }
    return sim_selection_covers(world, selection, node);
}

void sim_shuffle(struct sim_rng *rng, uint32_t *values, uint32_t count)
{
    for (uint32_t i = count; i > 1; i--) {
        const uint32_t j = (uint32_t)sim_rng_between(rng, 0, i - 1);
        const uint32_t moved = values[i - 1];
        values[i - 1] = values[j];
        values[j] = moved;
    }
}

/* Keep those of `count` candidates of one group that the selector chooses, and return how many. */
static uint32_t choose(uint32_t kind, struct sim_rng *rng, uint32_t *candidates, uint32_t count)
{
    if (kind == SIM_SELECT_MINORITY) {
        const uint32_t most = count > 0 ? (count - 1) / 2 : 0;
        const uint32_t size = (uint32_t)sim_rng_between(rng, most > 0, most);
        sim_shuffle(rng, candidates, count);
        return size;
    }
    if (kind == SIM_SELECT_ANY || kind == SIM_SELECT_FOLLOWER) {
        const uint32_t i = (uint32_t)sim_rng_between(rng, 0, count > 0 ? count - 1 : 0);
        if (count > 0) {
            candidates[0] = candidates[i];
        }
        return count > 0;
    }
    return count;
}

static bool is_there(const struct sim_env *env, const struct sim_selector *s,
                     enum sim_presence presence)
{
    return presence == SIM_NAMED && s->kind == SIM_SELECT_NODE
               ? true
               : env->absent == (presence == SIM_ABSENT);
}

/* Add the nodes that the selector chooses among the `count` nodes from `first` on. */
static void resolve_among(const struct sim_world *world, const struct sim_selector *s,
                          enum sim_presence presence, uint32_t first, uint32_t count,
                          struct sim_rng *rng, uint64_t *set)
{
    uint32_t candidates[SIM_NODES_MAX];
    uint32_t found = 0;
    for (uint32_t id = first; id < first + count; id++) {
        if (is_there(&world->nodes[id], s, presence) && selector_covers(world, s, id)) {
            candidates[found++] = id;
        }
    }
    found = choose(s->kind, rng, candidates, found);
    for (uint32_t i = 0; i < found; i++) {
        sim_set_add(set, candidates[i]);
    }
}

uint32_t sim_selection_resolve(const struct sim_world *world, const struct sim_selection *selection,
                               enum sim_presence presence, struct sim_rng *rng, uint64_t *set)
{
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_selector *s = &selection->selectors[i];
        if (!sim_selector_moves(s->kind)) {
            resolve_among(world, s, presence, 0, world->node_count, rng, set);
            continue;
        }
        for (uint32_t g = 0; g < world->plan->group_count; g++) {
            const struct sim_plan_group *group = &world->plan->groups[g];
            resolve_among(world, s, presence, group->first_node, group->node_count, rng, set);
        }
    }
    return sim_set_count(set, 0, world->node_count);
}

/* ---- Conditions -------------------------------------------------------------------------- */

bool sim_condition_met_by(const struct sim_world *world, const struct sim_condition *condition,
                          uint32_t node, uint32_t fact, int64_t value)
{
    const struct sim_env *env = &world->nodes[node];
    return fact == condition->fact && env->kind == condition->kind && env->up &&
           (condition->at_least ? value >= condition->wanted : value == condition->wanted) &&
           (condition->nodes.count == 0 || sim_selection_covers(world, &condition->nodes, node));
}

bool sim_condition_met(const struct sim_world *world, const struct sim_condition *condition)
{
    for (uint32_t id = 0; id < world->server_count; id++) {
        if (world->nodes[id].kind == condition->kind &&
            sim_condition_met_by(world, condition, id, condition->fact,
                                 world->nodes[id].facts[condition->fact])) {
            return true;
        }
    }
    return false;
}
