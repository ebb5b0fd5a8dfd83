/* Discards the ghost state of log indices that no node has any more, so that a long run of nodes
 * that compact their logs needs a constant amount of it.
 *
 * A page of indices stays while
 * - it is among the latest, for messages in flight;
 * - it is near the log or the snapshot of any node, in memory or on disk, up or down;
 * - a paused node has not passed it, because any message since the pause may wait for that node;
 * - it has the last operation of a session, and that is not acknowledged yet;
 * - it is the first one, where a group begins again after all its disks were wiped.
 * Nothing is discarded once nodes have applied different entries at one index.
 *
 * A check that needs a discarded index all the same is `unknown`, unless it is violated. The amount
 * that stays follows from the plan alone, so a seed has the same verdicts in every command. */
#include "sim/check/ghost.h"

#define MEMORY_SHARE 64 /* The latest pages take one part in so many of the plan's memory. */
#define PAGES_MIN 4
#define NEAR_INDICES (2 * (uint64_t)SIM_GHOST_PAGE)

/* ---- Queries -------------------------------------------------------------------------------- */

bool sim_ghost_is_discarded(const struct sim_ghost_group *group, uint64_t index)
{
    return index / SIM_GHOST_PAGE < group->discarded.page_end && !sim_ghost_find(group, index);
}

SIM_RARE bool sim_ghost_misses(struct sim_ghost_group *group, uint64_t index, uint32_t check)
{
    const bool missed = sim_ghost_is_discarded(group, index);
    group->discarded.unjudged |= missed ? SIM_CHECK_BIT(check) : 0;
    return missed;
}

bool sim_ghost_decided(const struct sim_ghost_group *group, uint64_t index, struct sim_entry_id *id)
{
    const struct sim_ghost_index *known = sim_ghost_find(group, index);
    if (known) {
        *id = (struct sim_entry_id){known->decided_term, known->decided_digest};
        return known->decided_by != 0;
    }
    if (index > 0 && index == group->discarded.acked_high) {
        *id = group->discarded.acked_id;
        return true;
    }
    for (size_t i = group->config_count; i-- > 0;) {
        if (group->configs[i].decided && group->configs[i].index == index) {
            *id = group->configs[i].id;
            return true;
        }
    }
    return false;
}

/* ---- What stays ----------------------------------------------------------------------------- */

static struct sim_ghost_page *page_of(const struct sim_ghost_slot *slot)
{
    return (struct sim_ghost_page *)(uintptr_t)slot->value;
}

static void keep_near(struct sim_ghost_group *group, uint64_t first, uint64_t last)
{
    const uint64_t low = (first > NEAR_INDICES ? first - NEAR_INDICES : 0) / SIM_GHOST_PAGE;
    const uint64_t high = sim_add_sat(last, NEAR_INDICES) / SIM_GHOST_PAGE;
    for (size_t i = 0; i < group->pages.capacity; i++) {
        struct sim_ghost_page *page = page_of(&group->pages.slots[i]);
        if (page && page->number >= low && page->number <= high) {
            page->needed = true;
        }
    }
}

static void keep_of_node(struct sim_checks *checks, const struct sim_env *env)
{
    struct sim_ghost_group *group = &checks->group;
    const struct sim_ghost_node *ghost = &checks->nodes[env->id];
    const uint32_t log = group->consensus->log_file;
    struct sim_view view = ghost->seen;
    struct sim_label snapshot;
    if (env->up && !ghost->failed) {
        group->consensus->view(env->state, &view);
    }
    keep_near(group, view.first_index, env->paused ? UINT64_MAX : view.last_index);
    keep_near(group, view.snapshot_index, view.snapshot_index);
    keep_near(group, sim_disk_durable_begin(env->disk, log), sim_disk_durable_end(env->disk, log));
    keep_near(group, sim_disk_cached_begin(env->disk, log), sim_disk_cached_end(env->disk, log));
    if (sim_ghost_snapshot(checks, env->id, &snapshot)) {
        keep_near(group, snapshot.a, snapshot.a);
    }
}

static bool is_last_of_session(const struct sim_ghost_group *group,
                               const struct sim_ghost_slot *effect)
{
    return sim_ghost_get(&group->discarded.last_effects, effect->a, 0) == effect->b + 1;
}

static void keep_of_sessions(struct sim_world *world, struct sim_ghost_group *group)
{
    struct sim_ghost_map *last = &group->discarded.last_effects;
    for (size_t i = 0; i < group->effects.capacity; i++) {
        const struct sim_ghost_slot *effect = &group->effects.slots[i];
        if (effect->value != 0 && effect->b < UINT64_MAX &&
            sim_ghost_get(last, effect->a, 0) <= effect->b) {
            (void)sim_ghost_put(world, last, effect->a, 0, effect->b + 1);
        }
    }
    for (size_t i = 0; i < last->capacity; i++) {
        const struct sim_ghost_slot *session = &last->slots[i];
        const uint64_t index =
            session->value ? sim_ghost_get(&group->effects, session->a, session->value - 1) : 0;
        const struct sim_ghost_index *known = index ? sim_ghost_find(group, index) : NULL;
        if (known && !known->acked && !known->acked_write) {
            sim_ghost_page_at(world, group, index / SIM_GHOST_PAGE)->needed = true;
        }
    }
}

static void mark_needed(struct sim_checks *checks, uint64_t latest_pages)
{
    struct sim_ghost_group *group = &checks->group;
    uint64_t high = 0;
    for (size_t i = 0; i < group->pages.capacity; i++) {
        const struct sim_ghost_page *page = page_of(&group->pages.slots[i]);
        high = page && page->number > high ? page->number : high;
    }
    for (size_t i = 0; i < group->pages.capacity; i++) {
        struct sim_ghost_page *page = page_of(&group->pages.slots[i]);
        if (page) {
            page->needed = page->number == 0 || high - page->number < latest_pages;
        }
    }
    keep_near(group, group->acked_high, group->acked_high);
    keep_near(group, group->commit_high, group->commit_high);
    for (uint32_t i = 0; i < group->node_count; i++) {
        keep_of_node(checks, &checks->world->nodes[group->first_node + i]);
    }
    keep_of_sessions(checks->world, group);
}

/* ---- Discarding: the functions return whether a slot of a map stays ------------------------- */

/* The mark of a write that was applied after its acknowledgement moves to its index. */
static bool keeps_unapplied_write(struct sim_checks *checks, struct sim_ghost_slot *slot)
{
    const uint64_t index = sim_ghost_get(&checks->group.effects, slot->a, slot->b);
    struct sim_ghost_index *known = index ? sim_ghost_find(&checks->group, index) : NULL;
    if (known) {
        known->acked_write = 1;
    }
    return !known;
}

static bool keeps_acked_early(struct sim_checks *checks, struct sim_ghost_slot *slot)
{
    return sim_ghost_get(&checks->group.effects, slot->a, slot->b) == 0;
}

static bool keeps_page(struct sim_checks *checks, struct sim_ghost_slot *slot)
{
    struct sim_ghost_discarded *discarded = &checks->group.discarded;
    struct sim_ghost_page *page = page_of(slot);
    if (page->needed) {
        return true;
    }
    for (uint32_t at = 0; at < SIM_GHOST_PAGE; at++) {
        const struct sim_ghost_index *known = &page->at[at];
        const uint64_t index = page->number * SIM_GHOST_PAGE + at;
        discarded->acked_writes += known->acked_write;
        if (known->acked && index > discarded->acked_high) {
            discarded->acked_high = index;
            discarded->acked_id = (struct sim_entry_id){known->decided_term, known->decided_digest};
        }
    }
    discarded->page_end = sim_max(discarded->page_end, page->number + 1);
    sim_arena_release(checks->world->arena, page, sizeof *page);
    return false;
}

/* A session's last operation stays, because it is the one that its client may repeat. */
static bool keeps_effect(struct sim_checks *checks, struct sim_ghost_slot *slot)
{
    struct sim_ghost_group *group = &checks->group;
    if (!sim_ghost_is_discarded(group, slot->value) || is_last_of_session(group, slot)) {
        return true;
    }
    struct sim_ghost_map *ends = &group->discarded.sequence_ends;
    if (slot->b < UINT64_MAX && sim_ghost_get(ends, slot->a, 0) <= slot->b) {
        (void)sim_ghost_put(checks->world, ends, slot->a, 0, slot->b + 1);
    }
    return false;
}

static bool keeps_state(struct sim_checks *checks, struct sim_ghost_slot *slot)
{
    return !sim_ghost_is_discarded(&checks->group, slot->a);
}

static bool keeps_other(struct sim_checks *checks, struct sim_ghost_slot *slot)
{
    struct sim_ghost_group *group = &checks->group;
    if (!sim_ghost_is_discarded(group, slot->a)) {
        return true;
    }
    group->other_entries[slot->value - 1].digest = group->other_free;
    group->other_free = slot->value;
    return false;
}

static void note_decided_configs(struct sim_ghost_group *group)
{
    for (size_t i = 0; i < group->config_count; i++) {
        struct sim_ghost_config *config = &group->configs[i];
        config->decided = sim_ghost_config_is_decided(group, config);
    }
}

void sim_ghost_discard(struct sim_checks *checks)
{
    struct sim_ghost_group *group = &checks->group;
    const uint64_t share = checks->world->plan->memory_bytes / MEMORY_SHARE / sizeof *group->page;
    const uint64_t latest_pages = share > PAGES_MIN ? share : PAGES_MIN;
    if (group->pages.count < group->discarded.pages_kept + latest_pages || group->forks.count > 0) {
        return;
    }
    sim_ghost_retain(checks, &group->unapplied_writes, keeps_unapplied_write);
    sim_ghost_retain(checks, &group->acked_early, keeps_acked_early);
    note_decided_configs(group);
    mark_needed(checks, latest_pages);
    group->page = NULL;
    sim_ghost_retain(checks, &group->pages, keeps_page);
    sim_ghost_retain(checks, &group->effects, keeps_effect);
    sim_ghost_retain(checks, &group->states, keeps_state);
    sim_ghost_retain(checks, &group->others, keeps_other);
    group->discarded.pages_kept = group->pages.count;
}
