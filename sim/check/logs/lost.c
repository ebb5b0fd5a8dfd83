/* Counts the acknowledged writes that are lost at the end of the run: the entry with which a write
 * took effect is missing from the leader's log or, without a leader, from the logs of all running
 * nodes. A snapshot has the entries that were last applied at its indices. Only for kinds with a
 * `struct sim_consensus`; other kinds have a figure of the same name, or leave it unmeasured. */
#include "sim/check/ghost.h"
#include "sim/world/inspect.h"

/* A number for an entry that is never 0. */
static uint64_t name_of(struct sim_entry_id id)
{
    return sim_mix64(sim_mix64(id.term) ^ id.digest) | 1;
}

void sim_lost_note_fork(struct sim_checks *checks, uint32_t node, uint64_t index,
                        struct sim_entry_id id, const struct sim_operation *effect)
{
    struct sim_world *world = checks->world;
    struct sim_ghost_group *group = checks->nodes[node].group;
    const uint64_t life = (uint64_t)checks->nodes[node].disk_life << 32 | node;
    /* Without memory the run ends, and the count is unmeasured. */
    (void)sim_ghost_put(world, &group->forks, index, life, name_of(id));
    (void)sim_ghost_put(world, &group->forks, index, SIM_NOBODY, name_of(id));
    if (effect) {
        (void)sim_ghost_put(world, &group->fork_effects, effect->client, effect->sequence, index);
        (void)sim_ghost_put(world, &group->fork_entries, effect->client, effect->sequence,
                            name_of(id));
    }
}

/* The nodes whose logs count. */
struct survivors {
    uint32_t count;
    uint32_t nodes[SIM_NODES_MAX];
    bool decide;  /* A write that they lack is lost: the others cannot bring it back. */
    bool applied; /* They have applied their whole logs. */
};

static void find_survivors(const struct sim_checks *checks, struct survivors *s)
{
    const struct sim_ghost_group *group = &checks->group;
    struct sim_view best = {.role = SIM_ROLE_FOLLOWER};
    uint32_t best_node = SIM_NOBODY;
    bool others_are_empty = true;
    s->count = 0;
    s->applied = true;
    for (uint32_t i = 0; i < group->node_count; i++) {
        const struct sim_env *env = &checks->world->nodes[group->first_node + i];
        struct sim_view view;
        if (!env->up || checks->nodes[env->id].failed) {
            others_are_empty &= sim_disk_used_bytes(env->disk) == 0;
            continue;
        }
        group->consensus->view(env->state, &view);
        s->nodes[s->count++] = env->id;
        s->applied &= view.applied_index == view.last_index;
        if (view.role == SIM_ROLE_LEADER && (best_node == SIM_NOBODY || view.term > best.term)) {
            best_node = env->id;
            best = view;
        }
    }
    s->decide = 2 * s->count > group->node_count || others_are_empty;
    /* A leader that has been replaced may not know it yet. */
    for (uint32_t i = 0; best_node != SIM_NOBODY && i < s->count; i++) {
        struct sim_view view;
        group->consensus->view(checks->world->nodes[s->nodes[i]].state, &view);
        best_node =
            view.term > best.term && view.commit_index > best.last_index ? SIM_NOBODY : best_node;
    }
    if (best_node != SIM_NOBODY && s->decide) {
        s->count = 1;
        s->nodes[0] = best_node;
    }
}

static bool has_entry(const struct sim_checks *checks, uint32_t node, uint64_t index, uint64_t name)
{
    const struct sim_ghost_group *group = &checks->group;
    const void *state = checks->world->nodes[node].state;
    struct sim_entry_id id;
    struct sim_view view;
    if (group->consensus->entry(state, index, &id)) {
        return name_of(id) == name;
    }
    group->consensus->view(state, &view);
    if (index >= view.first_index) {
        return false;
    }
    const uint64_t life = (uint64_t)checks->nodes[node].disk_life << 32 | node;
    uint64_t last = sim_ghost_get(&group->forks, index, life);
    last = last ? last : sim_ghost_get(&group->forks, index, SIM_NOBODY);
    return last == 0 || last == name;
}

/* The slot's key is the client and the sequence of a write. */
static bool is_kept(const struct sim_checks *checks, const struct survivors *s,
                    const struct sim_ghost_slot *write)
{
    const struct sim_ghost_group *group = &checks->group;
    const uint64_t index = sim_ghost_get(&group->effects, write->a, write->b);
    const uint64_t other = sim_ghost_get(&group->fork_effects, write->a, write->b);
    const struct sim_ghost_index *known = index ? sim_ghost_find(group, index) : NULL;
    if (!known && !other) { /* It was acknowledged before any node applied it. */
        return !s->applied || group->effects.count == 0;
    }
    for (uint32_t i = 0; i < s->count; i++) {
        if ((known && has_entry(checks, s->nodes[i], index,
                                name_of((struct sim_entry_id){known->decided_term,
                                                              known->decided_digest}))) ||
            (other && has_entry(checks, s->nodes[i], other,
                                sim_ghost_get(&group->fork_entries, write->a, write->b)))) {
            return true;
        }
    }
    return false;
}

/* The lost writes among those at discarded indices: none if a survivor's snapshot has them all, and
 * all if every survivor lacks an entry before them. Else the number is unknown. */
static uint64_t lost_of_discarded(const struct sim_checks *checks, const struct survivors *s)
{
    const struct sim_ghost_group *group = &checks->group;
    const uint64_t end = group->discarded.page_end * SIM_GHOST_PAGE;
    struct sim_entry_id early; /* On the first page, which is never discarded. */
    bool all = sim_ghost_decided(group, SIM_GHOST_PAGE - 1, &early);
    bool forked = group->discarded.unjudged & SIM_CHECK_BIT(SIM_CHECK_STATE_MACHINE_SAFETY);
    for (size_t i = 0; i < group->forks.capacity; i++) {
        forked |= group->forks.slots[i].value != 0 && group->forks.slots[i].a < end;
    }
    for (uint32_t i = 0; i < s->count; i++) {
        struct sim_view view;
        group->consensus->view(checks->world->nodes[s->nodes[i]].state, &view);
        if (!forked && view.first_index >= end) {
            return 0;
        }
        all = all && !has_entry(checks, s->nodes[i], SIM_GHOST_PAGE - 1, name_of(early));
    }
    return all ? group->discarded.acked_writes : SIM_UNMEASURED;
}

static uint64_t lost_of(const struct sim_checks *checks)
{
    const struct sim_ghost_group *group = &checks->group;
    struct survivors survivors;
    find_survivors(checks, &survivors);
    uint64_t lost = group->discarded.acked_writes > 0 ? lost_of_discarded(checks, &survivors) : 0;
    if (lost == SIM_UNMEASURED) {
        return lost;
    }
    for (size_t i = 0; i < group->effects.capacity; i++) {
        const struct sim_ghost_slot *write = &group->effects.slots[i];
        const struct sim_ghost_index *known =
            write->value ? sim_ghost_find(group, write->value) : NULL;
        lost += known && known->acked_write && !is_kept(checks, &survivors, write);
    }
    for (size_t i = 0; i < group->unapplied_writes.capacity; i++) {
        const struct sim_ghost_slot *write = &group->unapplied_writes.slots[i];
        lost += write->value != 0 && !is_kept(checks, &survivors, write);
    }
    return lost == 0 || survivors.decide ? lost : SIM_UNMEASURED;
}

uint64_t sim_checks_lost(struct sim_world *world)
{
    uint64_t lost = 0;
    bool measured = false;
    for (uint32_t i = 0; i < world->plan->group_count && !world->out_of_memory; i++) {
        if (world->checks[i].group.consensus) {
            const uint64_t own = lost_of(&world->checks[i]);
            world->loss_unknown |= own == SIM_UNMEASURED;
            lost += own == SIM_UNMEASURED ? 0 : own;
            measured = true;
        }
    }
    return measured ? lost : SIM_UNMEASURED;
}

static void pass_lost_writes(const struct sim_checks *checks, const struct sim_load_sink *sink)
{
    const struct sim_world *world = checks->world;
    const struct sim_ghost_group *group = &checks->group;
    const struct sim_node_kind *kind = sim_plan_group_kind(world->plan, checks->number);
    struct survivors survivors;
    find_survivors(checks, &survivors);
    const bool discarded_are_lost =
        group->discarded.acked_writes > 0 && lost_of_discarded(checks, &survivors) > 0;
    for (size_t i = 0; i < world->history_count; i++) {
        const struct sim_history_row *row = &world->history[i];
        if (row->group != checks->number || row->outcome != SIM_OUTCOME_OK ||
            sim_operation_reads(kind, &row->operation)) {
            continue;
        }
        const struct sim_ghost_slot write = {.a = row->operation.client,
                                             .b = row->operation.sequence};
        const uint64_t index = sim_ghost_get(&group->effects, write.a, write.b);
        const bool remembered = (index && sim_ghost_find(group, index)) ||
                                sim_ghost_get(&group->unapplied_writes, write.a, write.b);
        if (remembered ? !is_kept(checks, &survivors, &write) : discarded_are_lost) {
            sink->lost(sink->context, sim_session_node(row->operation.client), row->return_ns, 1);
        }
    }
}

void sim_inspect_lost_writes(const struct sim_world *world, const struct sim_load_sink *sink)
{
    for (uint32_t i = 0; i < world->plan->group_count && !world->out_of_memory; i++) {
        const struct sim_checks *checks = &world->checks[i];
        const uint64_t lost = checks->group.consensus ? lost_of(checks) : 0;
        if (lost > 0 && lost != SIM_UNMEASURED) {
            pass_lost_writes(checks, sink);
        }
    }
}
