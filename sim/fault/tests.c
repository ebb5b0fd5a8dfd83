#include "sim/world/tests.h"

#include "sim/fault/fault_internal.h"

const struct sim_product *sim_plan_test(const struct sim_plan *plan)
{
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = sim_plan_group_kind(plan, g);
        if (kind && kind->product && kind->product->is_test) {
            return kind->product;
        }
    }
    return NULL;
}

void sim_begin_faults(struct sim_env *env)
{
    if (!sim_schedule_of(env->world)->is_armed) {
        sim_faults_arm(env->world);
    }
}

void sim_end_faults(struct sim_env *env)
{
    sim_world_push(env->world, env->world->now_ns, SIM_PEND_FAULT, 0, SIM_FAULT_EVENT_OVER, 0);
}

void sim_end_tests(struct sim_env *env)
{
    struct sim_world *world = env->world;
    if (world->demand_ns == SIM_NEVER) {
        world->demand_ns = world->now_ns;
        sim_world_push(world, world->now_ns, SIM_PEND_PHASE, 0, 0, 0);
    }
}

bool sim_has_had_faults(const struct sim_env *env)
{
    return env->world->metrics.faults > 0;
}

bool sim_faults_are_over(const struct sim_env *env)
{
    return sim_schedule_of(env->world)->settled;
}

void *sim_lasting(struct sim_env *env, size_t size_bytes)
{
    if (!env->lasting) {
        env->lasting = sim_world_alloc(env->world, size_bytes);
    }
    return env->lasting;
}

const void *sim_state(const struct sim_env *env)
{
    return env->up ? env->state : NULL;
}

bool sim_is_absent(const struct sim_env *env)
{
    return env->absent;
}

bool sim_has_sent(const struct sim_env *env)
{
    return env->links != NULL;
}

const char *sim_group_name(const struct sim_env *env)
{
    return env->world->plan->groups[env->plan->group].name;
}
