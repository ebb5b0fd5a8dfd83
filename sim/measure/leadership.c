/* The times in which each group had a leader, according to the facts that its nodes publish. A
 * leader that is cut off counts until it steps down. */
#include "sim/world/world_internal.h"

struct sim_leadership {
    uint32_t leaders;  /* Now; several if one does not know its successor yet. */
    bool begun;        /* The group has had a leader, */
    uint64_t first_ns; /* first at this time. */
    uint64_t due_ns;   /* A second after the first fault that stops or cuts off a node; 0: none. */
    uint64_t since_ns; /* If there is none now: since when. */
    uint64_t longest_ns;
    uint64_t total_ns;
};

bool sim_leadership_init(struct sim_world *world)
{
    const uint32_t count = world->plan->group_count;
    world->leadership = sim_world_alloc(world, count * sizeof *world->leadership);
    return world->leadership != NULL || count == 0;
}

static void note_gap(struct sim_leadership *l, uint64_t length_ns)
{
    l->total_ns += length_ns;
    l->longest_ns = length_ns > l->longest_ns ? length_ns : l->longest_ns;
}

void sim_leadership_hit(struct sim_world *world, uint32_t node, uint32_t fault_kind)
{
    const bool stops = fault_kind == SIM_FAULT_CRASH || fault_kind == SIM_FAULT_KILL ||
                       fault_kind == SIM_FAULT_PAUSE || fault_kind == SIM_FAULT_PARTITION ||
                       fault_kind == SIM_FAULT_FIREWALL;
    if (stops && node < world->server_count) {
        struct sim_leadership *l = &world->leadership[world->plan->nodes[node].group];
        l->due_ns = l->due_ns ? l->due_ns : world->now_ns + SIM_S;
    }
}

void sim_leadership_gained(struct sim_world *world, const struct sim_env *env)
{
    struct sim_leadership *l = &world->leadership[env->plan->group];
    world->metrics.leader_changes++;
    if (l->leaders++ > 0) {
        return;
    }
    if (l->begun) {
        note_gap(l, world->now_ns - l->since_ns);
    } else {
        l->begun = true;
        l->first_ns = world->now_ns;
        if (world->phase > 0 || (l->due_ns > 0 && world->now_ns >= l->due_ns)) {
            note_gap(l, world->now_ns);
        }
    }
}

void sim_leadership_lost(struct sim_world *world, const struct sim_env *env)
{
    struct sim_leadership *l = &world->leadership[env->plan->group];
    l->leaders--;
    l->since_ns = l->leaders == 0 ? world->now_ns : l->since_ns;
}

void sim_leadership_metrics(const struct sim_world *world, struct sim_metrics *metrics)
{
    for (uint32_t group = 0; group < world->plan->group_count; group++) {
        struct sim_leadership l = world->leadership[group];
        if (world->nodes[world->plan->groups[group].first_node].leader_value < 0) {
            continue;
        }
        if (l.leaders == 0) { /* A group that never had a leader was without one all the time. */
            note_gap(&l, world->now_ns - l.since_ns);
        }
        const uint64_t first_ns = l.begun ? l.first_ns : world->now_ns;
        metrics->first_leader_ns = sim_max(first_ns, metrics->first_leader_ns);
        metrics->leaderless_total_ns = sim_max(l.total_ns, metrics->leaderless_total_ns);
        metrics->leaderless_max_ns = sim_max(l.longest_ns, metrics->leaderless_max_ns);
    }
}
