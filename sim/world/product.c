/* The effects of nodes that run a real server. */
#include "sim/plan/product.h"
#include "sim/world/defer.h"

#include "sim/base/text.h"
#include "sim/world/world_internal.h"

const struct sim_node_kind *sim_own_kind(const struct sim_env *env)
{
    return env->kind;
}

uint32_t sim_boots(const struct sim_env *env)
{
    return env->incarnation;
}

bool sim_is_checked(const struct sim_env *env, const char *check)
{
    const struct sim_plan *plan = env->world->plan;
    return sim_plan_check(plan, env->plan->group, sim_check_meant(plan, env->plan->group, check));
}

uint64_t sim_progress_due_ns(const struct sim_env *env)
{
    const struct sim_world *world = env->world;
    const struct sim_plan *plan = world->plan;
    return plan->settle_ns > 0 && world->phase < 2
               ? sim_add_sat(world->demand_ns, plan->settle_ns) - world->now_ns
               : SIM_NEVER;
}

void sim_narrate(struct sim_env *env, const char *line)
{
    env->world->narrating = true;
    sim_log(env, "%s", line);
    env->world->narrating = false;
}

void sim_note_goal(struct sim_env *env, uint32_t goal, enum sim_goal_state state)
{
    struct sim_goal_states *states = env->lasting;
    assert(goal < SIM_GOALS_MAX);
    states->of[goal] = (uint8_t)sim_max(states->of[goal], state);
}

enum sim_goal_state sim_world_goal(const struct sim_world *world, uint32_t group, uint32_t goal)
{
    const struct sim_plan_group *g = &world->plan->groups[group];
    enum sim_goal_state best = SIM_GOAL_UNTRIED;
    for (uint32_t i = 0; i < g->node_count; i++) {
        const struct sim_goal_states *states = world->nodes[g->first_node + i].lasting;
        best = states && states->of[goal] > best ? states->of[goal] : best;
    }
    return best;
}

void sim_defer(struct sim_env *env)
{
    env->deferred_at = env->world->trace.count;
}

bool sim_world_deferred_since(const struct sim_world *world, uint32_t node, uint64_t sequence)
{
    return world->nodes[node].deferred_at >= sequence;
}

bool sim_world_is_narrating(const struct sim_world *world, uint32_t node)
{
    return world->narrating || world->nodes[node].kind->narrates;
}

void sim_give_up(struct sim_env *env, const char *why)
{
    struct sim_world *world = env->world;
    if (!world->given_up) {
        world->stall.words[0] = '\0';
        SIM_APPEND(world->stall.words, "%s %s", env->plan->name, why);
        world->given_up = true;
        world->guard_after = 0;
    }
}
