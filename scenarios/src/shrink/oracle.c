/* Does a plan still have the same failure? The node and the time may change. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/shrink/shrink.h"
#include "sim/plan/configuration.h"

#define RUN_STEPS 500 /* The cost of creating a world, in steps, so that small runs count too. */

bool shrink_is_over(const struct shrink *s)
{
    return interrupt_signal || s->problem[0] || s->steps >= s->budget;
}

const struct sim_plan_check *shrink_target_of(const struct shrink *s, const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->check_count; i++) {
        if (sim_check_is_called(plan, &plan->checks[i], s->target.check.text)) {
            return &plan->checks[i];
        }
    }
    return NULL;
}

/* ---- One run -------------------------------------------------------------------------------- */

/* Operations that only test for progress at the end do not count, nor do those that nodes ask of
 * each other. */
static uint64_t operations_of(const struct sim_world *world, uint64_t until_ns)
{
    size_t count;
    const struct sim_history_row *rows = sim_world_history(world, &count);
    uint64_t operations = sim_world_history_discarded(world);
    for (size_t i = 0; i < count && rows[i].invoke_ns <= until_ns; i++) {
        operations += sim_session_number(rows[i].operation.client) == 0;
    }
    return operations;
}

/* A cluster that never starts violates almost any bound, but not for the reason that is sought. */
static bool has_started(const struct sim_world *world)
{
    struct sim_metrics m;
    sim_world_metrics(world, &m);
    return m.operations_ok > 0 && m.first_leader_ns < sim_world_plan(world)->duration_ns &&
           m.first_leader_ns <= m.first_fault_ns;
}

static bool fails(struct shrink *s, const struct sim_plan *plan, uint64_t seed,
                  struct shrink_failure *failure)
{
    /* A change that makes the run much longer is useless. */
    struct sim_world *world;
    uint64_t wall_ns;
    s->runner.steps_max = 3 * s->failure.steps + 20000;
    const enum runner_end end = runner_run(&s->runner, plan, seed, NULL, &world, &wall_ns);
    s->runs++;
    s->steps += RUN_STEPS;
    if (end == RUNNER_IMPOSSIBLE) {
        return false;
    }
    s->steps += sim_world_steps(world);
    const struct sim_plan_check *target = outcome_repeats(world, &s->target);
    if (end != RUNNER_DONE || !target || (s->starts && !has_started(world))) {
        return false;
    }
    const struct sim_check_state *state = sim_world_check(world, target->group, target->check);
    *failure = (struct shrink_failure){.at_ns = state->at_ns,
                                       .steps = sim_world_steps(world),
                                       .operations = operations_of(world, plan->duration_ns)};
    memcpy(failure->detail, state->detail, sizeof failure->detail);
    return true;
}

bool shrink_expect(struct shrink *s, struct sim_plan *plan)
{
    const char *hunted = s->runner.hunted;
    const struct sim_plan_check *target = shrink_target_of(s, plan);
    struct sim_world *world;
    uint64_t wall_ns;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        struct sim_plan_check *c = &plan->checks[i];
        if (sim_check_is_bound(c->check)) {
            continue; /* The scenario goes on to demand it. */
        }
        c->expected = c == target ? s->target.verdict : SIM_EXPECT_NOTHING;
    }
    if (plan->check_count == 1) {
        return true;
    }
    s->runner.hunted = NULL; /* The whole run, as the user of the file will run it. */
    s->runner.steps_max = 0;
    const enum runner_end end = runner_run(&s->runner, plan, plan->seed, NULL, &world, &wall_ns);
    s->runner.hunted = hunted;
    s->runs++;
    if (end != RUNNER_DONE) {
        return false;
    }
    s->steps += sim_world_steps(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        struct sim_plan_check *c = &plan->checks[i];
        const uint32_t verdict = sim_world_check(world, c->group, c->check)->verdict;
        if (c != target && !sim_check_is_bound(c->check) &&
            !outcome_check_met(SIM_EXPECT_NOTHING, verdict)) {
            c->expected = verdict;
        }
    }
    return true;
}

/* Try its own seed, then the first few others. */
static bool fails_with_luck(struct shrink *s, struct sim_plan *plan, struct shrink_failure *failure)
{
    const uint64_t own = plan->seed;
    if (fails(s, plan, own, failure)) {
        return true;
    }
    for (uint64_t seed = 1; seed <= s->luck && !shrink_is_over(s); seed++) {
        if (seed != own && fails(s, plan, seed, failure)) {
            plan->seed = seed;
            return true;
        }
    }
    return false;
}

/* ---- The file ------------------------------------------------------------------------------- */

bool shrink_write(struct shrink *s)
{
    char *text = shrink_text(s, &s->best, &s->failure);
    const bool good = text && (!s->out || s->save(s, text));
    free(text);
    return good;
}

static bool same_plan(const struct sim_plan *a, const struct sim_plan *b)
{
    const size_t size = sim_plan_write(a, NULL, 0);
    if (size != sim_plan_write(b, NULL, 0)) {
        return false;
    }
    uint8_t *bytes = malloc(2 * size);
    bool same = bytes != NULL;
    if (bytes) {
        (void)sim_plan_write(a, bytes, size);
        (void)sim_plan_write(b, bytes + size, size);
        same = memcmp(bytes, bytes + size, size) == 0;
    }
    free(bytes);
    return same;
}

/* Write the plan as a scenario and load it again, as the user of the file will, and keep the loaded
 * plan. NULL if that is a different plan which does not fail; else the text, to be freed. */
static char *settle(struct shrink *s, struct sim_plan *plan, struct shrink_failure *failure)
{
    struct scenario again;
    char *text = shrink_text(s, plan, failure);
    if (!text) {
        return NULL;
    }
    bool good =
        scenario_parse(&again, s->out ? s->out : "shrunk", text, strlen(text), NULL, 0) == SIM_OK;
    good = good && (same_plan(plan, &again.plan) || fails(s, &again.plan, plan->seed, failure));
    if (good) {
        sim_plan_release(plan);
        *plan = again.plan;
        memset(&again.plan, 0, sizeof again.plan);
    }
    scenario_release(&again);
    if (!good) {
        free(text);
        return NULL;
    }
    return text;
}

/* ---- Trying --------------------------------------------------------------------------------- */

bool shrink_copy(struct shrink *s, struct sim_plan *candidate)
{
    if (shrink_is_over(s)) {
        return false;
    }
    if (sim_plan_copy(candidate, &s->best) != SIM_OK) {
        (void)snprintf(s->problem, sizeof s->problem, "out of memory");
        return false;
    }
    return true;
}

/* Cut the time after the failure, except for a little, in which other seeds may fail. The end must
 * not come before the begin of a fault; a separate pass removes late faults. */
static void cut_duration(struct sim_plan *plan, const struct shrink_failure *failure)
{
    uint64_t enough_ns = failure->at_ns + failure->at_ns / 4 + 100 * SIM_MS;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        if (plan->faults[i].at_ns >= enough_ns) {
            enough_ns = plan->faults[i].at_ns + SIM_MS;
        }
    }
    if (plan->settle_ns == 0 && plan->duration_ns > enough_ns) {
        plan->duration_ns = enough_ns;
    }
    const uint64_t end_ns = sim_add_sat(plan->duration_ns, plan->settle_ns);
    while (plan->script_count > 0 && plan->script[plan->script_count - 1].at_ns >= end_ns) {
        plan->script_count--; /* Never reached, since steps are in order of time. */
    }
}

bool shrink_try(struct shrink *s, struct sim_plan *candidate)
{
    struct shrink_failure failure;
    s->tries++;
    if (s->progress) {
        s->progress(s);
    }
    char *text = NULL;
    if (!sim_plan_problem(candidate) && !sim_plan_is_refused(candidate) &&
        fails_with_luck(s, candidate, &failure)) {
        cut_duration(candidate, &failure);
        text = settle(s, candidate, &failure);
    }
    if (!text || (s->out && !s->save(s, text))) {
        sim_plan_release(candidate);
        free(text);
        return false;
    }
    sim_plan_release(&s->best);
    s->best = *candidate;
    s->failure = failure;
    s->kept++;
    free(text);
    return true;
}

bool shrink_change(struct shrink *s, shrink_change_fn change, uint64_t a, uint64_t b)
{
    struct sim_plan candidate;
    if (!shrink_copy(s, &candidate)) {
        return false;
    }
    if (!change(&candidate, a, b)) {
        sim_plan_release(&candidate);
        return false;
    }
    return shrink_try(s, &candidate);
}

/* ---- The first ------------------------------------------------------------------------------ */

/* All bounds but the one that is to stay violated. */
static void leave_out_bounds(struct sim_plan *plan, const struct sim_plan_check *target)
{
    const struct sim_plan_check kept_bound = *target;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (!sim_check_is_bound(c->check) ||
            (c->group == kept_bound.group && c->check == kept_bound.check)) {
            plan->checks[kept++] = *c;
        }
    }
    plan->check_count = kept;
}

bool shrink_first(struct shrink *s, const struct sim_plan *plan, uint64_t seed, const char *check)
{
    struct sim_world *world;
    uint64_t wall_ns;
    s->runner.stop = &interrupt_signal;
    s->runner.hunted = check;
    const enum runner_end end = runner_run(&s->runner, plan, seed, NULL, &world, &wall_ns);
    if (end == RUNNER_IMPOSSIBLE) {
        (void)snprintf(s->problem, sizeof s->problem, "%s", s->runner.problem);
        return false;
    }
    const struct sim_plan_check *found = outcome_first_violated(world, check);
    if (!found) {
        if (sim_world_limit(world) != SIM_LIMIT_NONE) {
            sim_world_stop_text(world, s->problem);
        }
        return false;
    }
    s->target = outcome_failure_of(world, found);
    s->starts = sim_check_is_bound(found->check) && has_started(world);
    s->runner.hunted = s->target.check.text;
    s->failure.steps = sim_world_steps(world);
    s->original_seed = seed;
    if (sim_plan_copy(&s->best, plan) != SIM_OK) {
        (void)snprintf(s->problem, sizeof s->problem, "out of memory");
        return false;
    }
    s->best.seed = seed;
    leave_out_bounds(&s->best, shrink_target_of(s, &s->best));
    struct shrink_failure failure;
    if (!fails(s, &s->best, seed, &failure)) {
        return false; /* Stopped. */
    }
    s->failure = failure;
    shrink_measure(s);
    return true;
}
