/* The registry of checks, and what they share: set-up, the latch of the first violation, and
 * the verdicts at the end. The invariants themselves are in consensus.c and beside it. */
#include "sim/check/ghost.h"

#include <stdarg.h>
#include <stdio.h>

/* ---- Set-up ----------------------------------------------------------------------------- */

static bool add_node(struct sim_checks *checks, struct sim_env *env)
{
    struct sim_world *world = checks->world;
    struct sim_ghost_group *group = &checks->group;
    struct sim_ghost_node *ghost = &checks->nodes[env->id];
    env->checks = checks;
    ghost->consensus = sim_consensus_of(env);
    if (!ghost->consensus) {
        return true;
    }
    ghost->group = group;
    ghost->incarnation = SIM_NOBODY;
    group->consensus = ghost->consensus;
    ghost->peers = sim_world_alloc(world, group->node_count * sizeof *ghost->peers);
    ghost->peers_now = sim_world_alloc(world, group->node_count * sizeof *ghost->peers_now);
    ghost->heard_terms = sim_world_alloc(world, group->node_count * sizeof *ghost->heard_terms);
    return ghost->peers && ghost->peers_now && ghost->heard_terms;
}

static bool add_group(struct sim_checks *checks)
{
    struct sim_world *world = checks->world;
    const struct sim_plan_group *plan = &world->plan->groups[checks->number];
    checks->group.first_node = plan->first_node;
    checks->group.node_count = plan->node_count;
    for (uint32_t i = 0; i < SIM_CHECK_COUNT; i++) {
        checks->states[i].verdict = SIM_VACUOUS;
    }
    for (uint32_t i = 0; i < world->plan->check_count; i++) {
        const struct sim_plan_check *c = &world->plan->checks[i];
        if (c->group == checks->number && c->check < SIM_CHECK_COUNT) {
            checks->enabled |= SIM_CHECK_BIT(c->check);
        }
    }
    checks->watching = checks->enabled;
    for (uint32_t i = 0; i < plan->node_count; i++) {
        assert(plan->first_node + i < checks->node_count);
        if (!add_node(checks, &world->nodes[plan->first_node + i])) {
            return false;
        }
    }
    return sim_checkers_init(checks);
}

bool sim_checks_init(struct sim_world *world)
{
    const uint32_t groups = world->plan->group_count;
    struct sim_ghost_node *nodes = sim_world_alloc(world, world->server_count * sizeof *nodes);
    world->checks = sim_world_alloc(world, groups * sizeof *world->checks);
    if (world->out_of_memory) {
        return false;
    }
    for (uint32_t i = 0; i < groups; i++) {
        struct sim_checks *checks = &world->checks[i];
        checks->world = world;
        checks->number = i;
        checks->nodes = nodes;
        checks->node_count = world->server_count;
        if (!add_group(checks)) {
            return false;
        }
    }
    return true;
}

struct sim_checks *sim_checks_of(const struct sim_world *world, uint32_t group)
{
    assert(group < world->plan->group_count);
    return &world->checks[group];
}

/* ---- The latch -------------------------------------------------------------------------- */

const char *sim_check_node_name(const struct sim_checks *checks, uint32_t node)
{
    struct sim_world *world = checks->world;
    if (node >= world->node_count) {
        return "an unknown node";
    }
    if (world->named_at != world->trace.count) {
        world->named_at = world->trace.count;
        sim_check_forget_names(checks);
    }
    sim_node_set_add(&world->named, node);
    return world->nodes[node].plan->name;
}

void sim_check_forget_names(const struct sim_checks *checks)
{
    checks->world->named = (struct sim_node_set){0};
}

/* `event` is 0 if the latest record shows the violation; the trace then needs no reference to
 * it. */
void sim_check_latch(struct sim_checks *checks, uint32_t check, struct sim_check_state *state,
                     uint32_t node, uint64_t at_ns, uint64_t event)
{
    struct sim_world *world = checks->world;
    if (check < SIM_CHECK_COUNT) {
        checks->watching &= ~SIM_CHECK_BIT(check);
    }
    state->violated = true;
    if (world->named_at == world->trace.count) {
        state->nodes = world->named;
    }
    if (node < world->node_count) {
        sim_node_set_add(&state->nodes, node);
    }
    state->at_ns = at_ns;
    state->event = event ? event : world->trace.count;
    sim_world_record(world, SIM_REC_VIOLATION, node, SIM_NOBODY, check, 0, event, checks->number);
}

static void violate(struct sim_checks *checks, uint32_t check, uint32_t node, uint64_t at_ns,
                    uint64_t event, const char *format, va_list arguments)
{
    struct sim_check_state *state = &checks->states[check];
    /* A node that got no memory may have stopped in the middle of an event, and is not to blame. */
    if (sim_check_watched(checks, check) && !checks->world->out_of_memory) {
        state->exercised += state->exercised == 0;
        vsnprintf(state->detail, sizeof state->detail, format, arguments);
        sim_check_latch(checks, check, state, node, at_ns, event);
    }
    sim_check_forget_names(checks);
}

void sim_check_violate(struct sim_checks *checks, uint32_t check, uint32_t node, const char *format,
                       ...)
{
    va_list arguments;
    va_start(arguments, format);
    violate(checks, check, node, checks->world->now_ns, 0, format, arguments);
    va_end(arguments);
}

void sim_check_violate_at(struct sim_checks *checks, uint32_t check, uint32_t node, uint64_t at_ns,
                          uint64_t event, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    violate(checks, check, node, at_ns, event, format, arguments);
    va_end(arguments);
}

void sim_check_judge(struct sim_checks *checks, uint32_t check, uint32_t verdict,
                     const char *detail)
{
    assert(verdict < SIM_VERDICT_COUNT);
    struct sim_check_state *state = &checks->states[check];
    if (!(checks->enabled >> check & 1) || checks->world->out_of_memory) {
        sim_check_forget_names(checks);
        return;
    }
    state->judged = true;
    state->verdict = verdict;
    state->exercised += verdict != SIM_VACUOUS;
    snprintf(state->detail, sizeof state->detail, "%s", detail);
    const bool bad = verdict == SIM_STUCK || verdict == SIM_VIOLATED;
    if (bad && sim_check_watched(checks, check)) {
        sim_check_latch(checks, check, state, SIM_NOBODY, checks->world->now_ns, 0);
    }
    state->violated = bad;
    sim_check_forget_names(checks);
}

/* ---- Checks that need no ghost ---------------------------------------------------------- */

/* I22. A correct node never fails, whatever faults occur, so there are no exceptions. The failure
 * ends the run: if this check is off, the other checks must report that. */
void sim_checks_node_failed(struct sim_checks *checks, uint32_t node, const char *why)
{
    struct sim_world *world = checks->world;
    if (!(checks->enabled & SIM_CHECK_BIT(SIM_CHECK_CRASH_FREE))) {
        world->cut_short = true;
        snprintf(world->cut_short_by, sizeof world->cut_short_by, ", because %s failed: %s",
                 sim_check_node_name(checks, node), why);
    }
    if (node < checks->node_count) {
        checks->nodes[node].failed = true;
    }
    char who[SIM_NAME_MAX + 32];
    (void)snprintf(who, sizeof who, "%s failed: ", sim_check_node_name(checks, node));
    if (sim_check_watched(checks, SIM_CHECK_CRASH_FREE)) {
        checks->states[SIM_CHECK_CRASH_FREE].reason_at = (uint32_t)strlen(who);
    }
    sim_check_violate(checks, SIM_CHECK_CRASH_FREE, node, "%s%s", who, why);
}

void sim_checks_liveness(struct sim_checks *checks, uint32_t verdict, const char *detail)
{
    const bool unknown = verdict == SIM_STUCK && checks->world->real_clock;
    sim_check_judge(checks, SIM_CHECK_LIVENESS, unknown ? SIM_UNKNOWN : verdict,
                    unknown ? SIM_CHECK_REAL_CLOCK : detail);
}

/* ---- The end ---------------------------------------------------------------------------- */

static void last_looks(struct sim_checks *checks)
{
    struct sim_ghost_group *group = &checks->group;
    /* If memory ran out, a node may have stopped in the middle of an event, and its state means
     * nothing. */
    if (!group->consensus || checks->world->out_of_memory) {
        return;
    }
    for (uint32_t n = 0; n < group->node_count; n++) {
        sim_check_disk(checks, group->first_node + n);
    }
    if (sim_check_watched(checks, SIM_CHECK_LOG_MATCHING)) {
        sim_check_scan(checks, group, true);
    }
    if (sim_check_watched(checks, SIM_CHECK_ACKED_DURABLE)) {
        sim_check_acked_all(checks, group);
    }
}

void sim_check_conclude(const struct sim_checks *checks, struct sim_check_state *state)
{
    const struct sim_world *world = checks->world;
    state->verdict = state->violated                            ? SIM_VIOLATED
                     : world->cut_short || world->out_of_memory ? SIM_UNKNOWN
                     : state->exercised                         ? SIM_HOLDS
                                                                : SIM_VACUOUS;
    if (state->verdict == SIM_UNKNOWN) {
        sim_world_stop_text(world, state->detail);
    } else if (state->verdict == SIM_VACUOUS && state->not_judged) {
        snprintf(state->detail, sizeof state->detail, "%s", state->not_judged);
    }
}

/* A check that needed discarded ghost state has not seen the whole run. */
static void note_discards(struct sim_checks *checks, uint32_t check)
{
    struct sim_check_state *state = &checks->states[check];
    if ((checks->group.discarded.unjudged >> check & 1) &&
        (state->verdict == SIM_HOLDS || state->verdict == SIM_VACUOUS)) {
        state->verdict = SIM_UNKNOWN;
        snprintf(state->detail, sizeof state->detail,
                 "not judged in full, because a node went back to old entries that the check had "
                 "discarded; raise the scenario's \"memory\" to keep more of them");
    }
}

static void finish(struct sim_checks *checks)
{
    if (checks->finished) {
        return;
    }
    last_looks(checks);
    sim_check_storm(checks);
    if (!checks->world->out_of_memory && !checks->world->cut_short) {
        if (sim_check_watched(checks, SIM_CHECK_CONVERGENCE)) {
            sim_check_convergence(checks);
        }
        sim_check_consistency(checks);
    }
    checks->finished = true;
    checks->states[SIM_CHECK_CRASH_FREE].exercised += checks->world->steps;
    for (uint32_t i = 0; i < SIM_CHECK_COUNT; i++) {
        if (!checks->states[i].judged && (checks->enabled >> i & 1)) {
            sim_check_conclude(checks, &checks->states[i]);
            note_discards(checks, i);
        }
    }
    sim_checkers_finish(checks);
}

void sim_checks_finish(struct sim_world *world)
{
    for (uint32_t i = 0; i < world->plan->group_count; i++) {
        finish(&world->checks[i]);
    }
    world->metrics.acked_lost = sim_checks_lost(world);
    sim_client_measure_staleness(world);
    sim_bounds_finish(world);
}

void sim_checks_guard(struct sim_world *world)
{
    for (uint32_t i = 0; i < world->plan->group_count; i++) {
        sim_check_storm(&world->checks[i]);
        sim_ghost_discard(&world->checks[i]);
    }
}

const struct sim_check_state *sim_checks_state(const struct sim_checks *checks, uint32_t check)
{
    if (check >= SIM_CHECKS_OF_KIND) {
        return sim_checkers_state(checks, check - SIM_CHECKS_OF_KIND);
    }
    assert(check < SIM_CHECK_COUNT);
    return &checks->states[check];
}
