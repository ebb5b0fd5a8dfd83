/* Convergence: after the last operation, are the replicas equal and correct?
 *
 *  (a) Replicas that have applied the same number of entries are equal; after healing, all members
 *      of a group become equal within the time given. If a member is behind at the end, the
 *      verdict is `stuck`; if one differs, the check is violated.
 *  (b) After healing every acknowledged append is present, and every register holds the value of a
 *      write that no later acknowledged write replaced.
 *  (c) At no time does a replica hold a value that no client wrote, an element twice, or a write
 *      whose client was told that it failed.
 *
 * If the group made no progress after healing, (b) and the second half of (a) are not checked,
 * since liveness reports that. Chance to break: two replicas compared; an operation of (b). */
#include "sim/check/convergence_internal.h"

#include "sim/base/sort.h"
#include "sim/base/text.h"
#include "sim/fault/fault_internal.h"

#include <inttypes.h>
#include <stdio.h>

/* ---- Members --------------------------------------------------------------------------------- */

static const struct sim_replica *replica_of(const struct sim_checks *checks, uint32_t node)
{
    const struct sim_env *env = &checks->world->nodes[node];
    const struct sim_replica *replica = env->kind->replica;
    return env->up && !sim_host_is_gone(env) && !checks->nodes[node].failed ? replica : NULL;
}

/* How many entries it has applied; 0 for kinds without such an order. */
static uint64_t applied_by(const struct sim_checks *checks, uint32_t node)
{
    const struct sim_env *env = &checks->world->nodes[node];
    struct sim_view view = {0};
    if (env->kind->consensus) {
        env->kind->consensus->view(env->state, &view);
    }
    return view.applied_index;
}

static bool is_empty(const struct sim_item *item)
{
    return item->list ? item->count == 0 : item->words[0] == 0;
}

/* Digest of the contents, independent of their order. */
static uint64_t digest_of(const struct sim_checks *checks, uint32_t node)
{
    const struct sim_replica *replica = replica_of(checks, node);
    const void *state = checks->world->nodes[node].state;
    const size_t count = replica->count(state);
    uint64_t digest = 0;
    for (size_t i = 0; i < count; i++) {
        struct sim_item item;
        replica->item(state, i, &item);
        uint64_t h = sim_mix64(item.key ^ (uint64_t)item.list << 63);
        for (uint64_t k = 0; k < item.count; k++) {
            h = sim_mix64(h ^ item.words[k]);
        }
        digest += is_empty(&item) ? 0 : h;
    }
    return digest;
}

static void group_begin(struct sim_convergence *g, struct sim_checks *checks)
{
    *g = (struct sim_convergence){
        .checks = checks, .first = SIM_NOBODY, .settled = checks->world->phase == 2};
    struct sim_voter_sets sets;
    sim_group_voters(checks->world, checks->number, &sets);
    for (uint32_t i = 0; i < sets.counts[0]; i++) {
        const uint32_t node = sets.nodes[0][i];
        if (replica_of(checks, node)) {
            g->members[g->member_count++] = node;
            if (g->first == SIM_NOBODY || applied_by(checks, node) > applied_by(checks, g->first)) {
                g->first = node;
            }
        }
    }
}

/* Have all members applied as much as the first, and do they hold the same? */
static bool all_equal(const struct sim_convergence *g)
{
    for (uint32_t i = 0; i < g->member_count; i++) {
        if (applied_by(g->checks, g->members[i]) != applied_by(g->checks, g->first) ||
            digest_of(g->checks, g->members[i]) != digest_of(g->checks, g->first)) {
            return false;
        }
    }
    return true;
}

/* ---- What they hold -------------------------------------------------------------------------- */

static int compare_items(const void *left, const void *right)
{
    const struct sim_item *a = left;
    const struct sim_item *b = right;
    return sim_convergence_order(a->list, a->key, b->list, b->key);
}

void sim_convergence_release(struct sim_convergence *g, void *block, size_t size_bytes)
{
    sim_arena_release(g->checks->world->arena, block, size_bytes);
}

bool sim_convergence_collect(struct sim_convergence *g, uint32_t side, uint32_t node)
{
    const struct sim_replica *replica = replica_of(g->checks, node);
    const void *state = g->checks->world->nodes[node].state;
    const size_t count = replica->count(state);
    sim_convergence_release(g, g->items[side], g->item_capacity[side] * sizeof *g->items[side]);
    g->item_count[side] = 0;
    g->item_capacity[side] = count + 1;
    g->items[side] =
        sim_world_alloc(g->checks->world, g->item_capacity[side] * sizeof *g->items[side]);
    for (size_t i = 0; g->items[side] && i < count; i++) {
        replica->item(state, i, &g->items[side][g->item_count[side]]);
        g->item_count[side] += !is_empty(&g->items[side][g->item_count[side]]);
    }
    sim_sort(g->items[side], g->item_count[side], sizeof *g->items[side], compare_items);
    return g->items[side] != NULL;
}

static bool same_words(const struct sim_item *a, const struct sim_item *b)
{
    return a->count == b->count && memcmp(a->words, b->words, a->count * sizeof *a->words) == 0;
}

/* Describe an object as "register 3 as 7"; the node may not have it at all. */
static void words_for(const struct sim_item *item, const struct sim_item *object, char *text,
                      size_t size_bytes)
{
    if (object->list) {
        (void)snprintf(text, size_bytes, "list %" PRIu64 " with %" PRIu64 " element%s", object->key,
                       item ? item->count : 0, SIM_PLURAL(item ? item->count : 0));
    } else {
        (void)snprintf(text, size_bytes, "register %" PRIu64 " = %" PRIu64, object->key,
                       item ? item->words[0] : 0);
    }
}

/* Report that two nodes differ, with the first object that does. */
static void violate_difference(struct sim_convergence *g, uint32_t one, uint32_t other)
{
    if (!sim_convergence_collect(g, 0, one) || !sim_convergence_collect(g, 1, other)) {
        return;
    }
    size_t i = 0;
    while (i < g->item_count[0] && i < g->item_count[1] &&
           compare_items(&g->items[0][i], &g->items[1][i]) == 0 &&
           same_words(&g->items[0][i], &g->items[1][i])) {
        i++;
    }
    const struct sim_item *a = i < g->item_count[0] ? &g->items[0][i] : NULL;
    const struct sim_item *b = i < g->item_count[1] ? &g->items[1][i] : NULL;
    assert(a || b);
    const int order = !a ? 1 : !b ? -1 : compare_items(a, b);
    const struct sim_item *object = order > 0 ? b : a;
    char texts[2][64];
    words_for(order <= 0 ? a : NULL, object, texts[0], sizeof texts[0]);
    words_for(order >= 0 ? b : NULL, object, texts[1], sizeof texts[1]);
    const char *one_name = sim_check_node_name(g->checks, one);
    const char *other_name = sim_check_node_name(g->checks, other);
    char both[64] = "";
    if (applied_by(g->checks, one) > 0) {
        (void)snprintf(both, sizeof both, ", both at applied index %" PRIu64 ",",
                       applied_by(g->checks, one));
    }
    sim_check_violate(g->checks, SIM_CHECK_CONVERGENCE, other,
                      "%s and %s%s differ: %s has %s, %s has %s", one_name, other_name, both,
                      one_name, texts[0], other_name, texts[1]);
}

/* ---- (a) ------------------------------------------------------------------------------------- */

static void compare_healed(struct sim_convergence *g)
{
    for (uint32_t i = 0; i < g->member_count; i++) {
        const uint32_t node = g->members[i];
        if (node == g->first) {
            continue;
        }
        sim_check_exercise(g->checks, SIM_CHECK_CONVERGENCE);
        const uint64_t behind = applied_by(g->checks, node);
        const uint64_t ahead = applied_by(g->checks, g->first);
        if (behind != ahead) {
            char text[SIM_DETAIL_MAX];
            (void)snprintf(text, sizeof text,
                           "%s was healed, but by the end had applied only %" PRIu64
                           " of the %" PRIu64 " entries that %s had applied",
                           sim_check_node_name(g->checks, node), behind, ahead,
                           sim_check_node_name(g->checks, g->first));
            sim_check_judge(g->checks, SIM_CHECK_CONVERGENCE, SIM_STUCK, text);
        } else if (digest_of(g->checks, node) != digest_of(g->checks, g->first)) {
            violate_difference(g, g->first, node);
        }
    }
}

/* Before healing, only nodes that have applied equally many entries in an agreed order must be
 * equal. */
static void compare_equally_far(struct sim_convergence *g)
{
    for (uint32_t i = 0; i < g->member_count; i++) {
        const uint32_t one = g->members[i];
        const uint64_t applied = applied_by(g->checks, one);
        for (uint32_t k = i + 1; k < g->member_count && applied > 0; k++) {
            if (applied_by(g->checks, g->members[k]) == applied) {
                sim_check_exercise(g->checks, SIM_CHECK_CONVERGENCE);
                if (digest_of(g->checks, one) != digest_of(g->checks, g->members[k])) {
                    violate_difference(g, one, g->members[k]);
                }
            }
        }
    }
}

/* ---- The end --------------------------------------------------------------------------------- */

static void group_end(struct sim_convergence *g)
{
    sim_convergence_release(g, g->attempts, g->attempt_capacity * sizeof *g->attempts);
    for (uint32_t side = 0; side < 2; side++) {
        sim_convergence_release(g, g->items[side], g->item_capacity[side] * sizeof *g->items[side]);
    }
}

static bool has_converged(struct sim_checks *checks)
{
    struct sim_convergence g;
    group_begin(&g, checks);
    g.asking = true;
    bool converged = all_equal(&g);
    if (converged && g.first != SIM_NOBODY && sim_convergence_attempts(&g)) {
        sim_convergence_judge(&g, g.first);
        converged = !g.amiss;
    }
    group_end(&g);
    return converged;
}

bool sim_checks_converged(struct sim_world *world)
{
    for (uint32_t i = 0; i < world->plan->group_count; i++) {
        struct sim_checks *checks = &world->checks[i];
        if ((checks->enabled >> SIM_CHECK_CONVERGENCE & 1) && !has_converged(checks)) {
            return false;
        }
    }
    return true;
}

void sim_check_convergence(struct sim_checks *checks)
{
    struct sim_convergence g;
    group_begin(&g, checks);
    if (g.first == SIM_NOBODY || !sim_convergence_attempts(&g)) {
        return;
    }
    if (g.settled) {
        compare_healed(&g);
        sim_convergence_judge(&g, g.first);
    } else {
        compare_equally_far(&g);
        for (uint32_t i = 0; i < g.member_count; i++) {
            sim_convergence_judge(&g, g.members[i]);
        }
    }
    group_end(&g);
}
