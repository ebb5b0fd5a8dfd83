/* Autoscaling: a group is brought to a number of members, step by step.
 *
 * In a group with a replicated log the members are the voters, and only the leader can change them.
 * So scaling works as an operator or a script would: it looks at the group at intervals and does
 * one thing:
 *
 *     too few            --> the first that does not vote starts, and the leader is told to add it
 *     else, if one is there that does not vote --> it stops cleanly
 *     else, if too many  --> the leader is told to remove the last one that votes
 *
 * It waits while no leader is known or a change is not committed yet: a server that stopped before
 * the group can do without it would count as failed. In other groups every present node is a
 * member, and one at a time starts or stops. A later order for the same group replaces this one. */
#include "sim/fault/fault_internal.h"

static const struct sim_plan_group *group_of(const struct sim_world *world, uint32_t fault)
{
    return &world->plan->groups[world->faults[fault].targets.selectors[0].index];
}

/* The leader of the highest term in a group, and what it sees; SIM_NOBODY if there is none. */
static uint32_t leader_of(const struct sim_world *world, const struct sim_plan_group *group,
                          struct sim_view *view)
{
    uint32_t leader = SIM_NOBODY;
    for (uint32_t i = 0; i < group->node_count; i++) {
        const uint32_t node = group->first_node + i;
        const struct sim_env *env = &world->nodes[node];
        struct sim_view seen = {0};
        if (env->up && sim_consensus_of(env)) {
            sim_consensus_of(env)->view(env->state, &seen);
        }
        if (seen.role == SIM_ROLE_LEADER && (leader == SIM_NOBODY || seen.term > view->term)) {
            leader = node;
            *view = seen;
        }
    }
    return leader;
}

static bool votes(const struct sim_view *view, uint32_t node)
{
    for (uint32_t i = 0; i < view->voter_count; i++) {
        if (view->voters[i] == node) {
            return true;
        }
    }
    return false;
}

static void start(struct sim_world *world, uint32_t node)
{
    world->nodes[node].scaled = SIM_SCALED_IN;
    sim_host_boot(world, node);
}

static void stop(struct sim_world *world, uint32_t node)
{
    world->nodes[node].scaled = SIM_SCALED_OUT;
    sim_host_leave(world, node);
    world->nodes[node].absent = true;
}

/* One step for a group with the members `is_member`; false if nothing is left to do. */
static bool step_members(struct sim_world *world, const struct sim_plan_group *group,
                         uint32_t wanted)
{
    uint32_t first_absent = SIM_NOBODY;
    uint32_t last_present = SIM_NOBODY;
    uint32_t count = 0;
    for (uint32_t i = group->node_count; i-- > 0;) {
        const uint32_t node = group->first_node + i;
        if (world->nodes[node].absent) {
            first_absent = node;
        } else {
            last_present = last_present == SIM_NOBODY ? node : last_present;
            count++;
        }
    }
    if (count < wanted) {
        start(world, first_absent);
    } else if (count > wanted) {
        stop(world, last_present);
    }
    return count != wanted;
}

static void add_one(struct sim_world *world, uint32_t fault, uint32_t leader,
                    const struct sim_view *view)
{
    const struct sim_plan_group *group = group_of(world, fault);
    for (uint32_t i = 0; i < group->node_count; i++) {
        const uint32_t node = group->first_node + i;
        const struct sim_env *env = &world->nodes[node];
        if (!votes(view, node) && (env->up || env->absent)) { /* A crashed node cannot be added. */
            start(world, node);
            sim_effect_command(world, fault, leader, "add_server", node);
            return;
        }
    }
}

/* False if there is no node to stop. */
static bool stop_one(struct sim_world *world, const struct sim_plan_group *group,
                     const struct sim_view *view)
{
    for (uint32_t i = group->node_count; i-- > 0;) {
        const uint32_t node = group->first_node + i;
        if (!votes(view, node) && !world->nodes[node].absent) {
            stop(world, node);
            return true;
        }
    }
    return false;
}

/* The same for a group whose leader changes the membership. */
static bool step_voters(struct sim_world *world, uint32_t fault, uint32_t wanted)
{
    const struct sim_plan_group *group = group_of(world, fault);
    struct sim_view view = {0};
    const uint32_t leader = leader_of(world, group, &view);
    if (leader == SIM_NOBODY || view.old_voter_count > 0 || view.config_index > view.commit_index) {
        return true;
    }
    if (view.voter_count < wanted) {
        add_one(world, fault, leader, &view);
        return true;
    }
    if (stop_one(world, group, &view)) {
        return true;
    }
    if (view.voter_count > wanted) {
        uint32_t last = 0;
        for (uint32_t i = 0; i < view.voter_count; i++) {
            last = view.voters[i] > last ? view.voters[i] : last;
        }
        sim_effect_command(world, fault, leader, "remove_server", last);
    }
    return view.voter_count > wanted;
}

/* Has another order for the same group begun since? */
static bool is_replaced(const struct sim_world *world, uint32_t fault)
{
    for (uint32_t i = 0; i < world->fault_count; i++) {
        if (world->faults[i].kind == SIM_FAULT_SCALE &&
            group_of(world, i) == group_of(world, fault) &&
            world->fault_runs[i].order > world->fault_runs[fault].order) {
            return true;
        }
    }
    return false;
}

void sim_scale_step(struct sim_world *world, uint32_t fault, uint64_t order)
{
    const struct sim_fault *f = &world->faults[fault];
    const struct sim_plan_group *group = group_of(world, fault);
    if (order != world->fault_runs[fault].order || is_replaced(world, fault)) {
        return;
    }
    const uint32_t wanted = f->amount < group->node_count ? (uint32_t)f->amount : group->node_count;
    const bool voters = sim_consensus_of(&world->nodes[group->first_node]) != NULL;
    const bool more =
        voters ? step_voters(world, fault, wanted) : step_members(world, group, wanted);
    sim_fault_note(world, fault, more && !voters ? SIM_STRUCK : SIM_MISS_SAME);
    if (more) {
        sim_world_push(world, sim_add_sat(world->now_ns, f->step_ns), SIM_PEND_FAULT, fault,
                       SIM_FAULT_EVENT_SCALE, order);
    }
}

void sim_scale_begin(struct sim_world *world, uint32_t fault)
{
    struct sim_schedule *schedule = sim_schedule_of(world);
    world->fault_runs[fault].order = ++schedule->orders;
    sim_scale_step(world, fault, schedule->orders);
}
