#include "scenarios/src/run/runner.h"

#include <stdio.h>

#include "scenarios/src/run/guard.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/progress.h"

#define HUNT_STEP_NS (SIM_S / 2) /* Of virtual time, between two looks at the checks. */

bool runner_init(struct runner *runner, const struct sim_plan *plan)
{
    *runner = (struct runner){.arena = sim_arena_new(plan->memory_bytes)};
    guard_install();
    if (!runner->arena) {
        (void)snprintf(runner->problem, sizeof runner->problem,
                       "cannot allocate %zu MiB for the run", plan->memory_bytes >> 20);
    }
    return runner->arena != NULL;
}

bool runner_init_watched(struct runner *runner, const struct sim_plan *plan)
{
    const bool made = runner_init(runner, plan);
    runner->stop = &interrupt_signal;
    runner->shown = true;
    return made;
}

void runner_forget(struct runner *runner)
{
    if (runner->world) {
        sim_world_close(runner->world);
    }
    runner->world = NULL;
    runner->hung = false;
}

void runner_release(struct runner *runner)
{
    runner_forget(runner);
    sim_arena_free(runner->arena);
    runner->arena = NULL;
}

static bool is_cut(const struct runner *runner, const struct sim_world *world)
{
    return (runner->steps_max && sim_world_steps(world) > runner->steps_max) ||
           (runner->stop && *runner->stop);
}

bool runner_has_caught(const struct runner *runner, const struct sim_world *world)
{
    return runner->hunted && outcome_first_violated(world, runner->hunted);
}

/* In pieces, so that it can be stopped. */
static enum sim_stop run_watched(const struct runner *runner, struct sim_world *world,
                                 uint64_t until_ns)
{
    const uint64_t begin_ns = runner_wall_ns();
    enum sim_stop stop;
    do {
        stop = sim_world_run_piece(world, until_ns);
        if (runner->shown) {
            progress_show_run(world, begin_ns);
        }
    } while (stop == SIM_STOP_PIECE && !is_cut(runner, world));
    return stop == SIM_STOP_PIECE ? SIM_STOP_TIME : stop;
}

#define SLOW_PIECE_NS (100 * SIM_US) /* Of virtual time, from the next event on. */

/* The same for runs with real processes, in which an event may take long. */
static enum sim_stop run_slow(const struct runner *runner, struct sim_world *world,
                              uint64_t until_ns)
{
    enum sim_stop stop = SIM_STOP_TIME;
    for (uint64_t at_ns = sim_world_now_ns(world);
         stop == SIM_STOP_TIME && at_ns < until_ns && !is_cut(runner, world);) {
        at_ns = sim_add_sat(sim_world_next_ns(world), SLOW_PIECE_NS);
        at_ns = at_ns < until_ns ? at_ns : until_ns;
        stop = sim_world_run(world, at_ns);
    }
    return stop;
}

/* Run in pieces of virtual time, and check the hunt and the limits in between: so the end of a hunt
 * depends only on the run. */
static enum sim_stop run(const struct runner *runner, struct sim_world *world, uint64_t until_ns)
{
    if (!runner->hunted && !sim_plan_takes_snapshots(sim_world_plan(world))) {
        return run_slow(runner, world, until_ns);
    }
    if (!runner->hunted && runner->steps_max == 0) {
        return runner->stop ? run_watched(runner, world, until_ns) : sim_world_run(world, until_ns);
    }
    const struct sim_plan *plan = sim_world_plan(world);
    const uint64_t part_ns = (plan->duration_ns + plan->settle_ns) / 256 + 1;
    const uint64_t piece_ns = part_ns < HUNT_STEP_NS ? part_ns : HUNT_STEP_NS;
    enum sim_stop stop = SIM_STOP_TIME;
    for (uint64_t at_ns = sim_world_now_ns(world); stop == SIM_STOP_TIME && at_ns < until_ns;) {
        at_ns = until_ns - at_ns > piece_ns ? at_ns + piece_ns : until_ns;
        stop = sim_world_run(world, at_ns);
        if (runner_has_caught(runner, world) || is_cut(runner, world)) {
            return stop;
        }
    }
    return stop;
}

/* End a run that cannot go on. It has an outcome if it has found what its caller looks for. */
static enum runner_end end_at_limit(struct runner *runner, struct sim_world *world)
{
    sim_world_cut_short(world);
    if (outcome_first_violated(world, runner->hunted ? runner->hunted : "all")) {
        return RUNNER_DONE;
    }
    sim_world_stop_text(world, runner->problem);
    return RUNNER_IMPOSSIBLE;
}

enum runner_end runner_begin(struct runner *runner, const struct sim_plan *plan, uint64_t seed,
                             const struct sim_sink *sink, struct sim_world **world)
{
    runner_forget(runner);
    sim_arena_reset(runner->arena);
    if (sim_world_new(world, runner->arena, plan, seed, sink) != SIM_OK) {
        (void)snprintf(runner->problem, sizeof runner->problem,
                       "the run needs more than %zu MiB to start; raise the scenario's \"memory\"",
                       plan->memory_bytes >> 20);
        return RUNNER_IMPOSSIBLE;
    }
    if (!runner->keeps_history) {
        sim_world_allow_discards(*world);
    }
    runner->world = *world;
    return RUNNER_UNTIL;
}

enum runner_end runner_go(struct runner *runner, struct sim_world *world, uint64_t until_ns)
{
    const enum sim_stop stop = guard_run(run, runner, world, until_ns);
    const enum sim_limit limit = sim_world_limit(world);
    if (limit == SIM_LIMIT_MEMORY || limit == SIM_LIMIT_STALL || limit == SIM_LIMIT_PROGRAM) {
        return end_at_limit(runner, world);
    }
    if (stop != SIM_STOP_TIME || runner_has_caught(runner, world)) {
        return RUNNER_DONE;
    }
    return is_cut(runner, world) ? RUNNER_CUT : RUNNER_UNTIL;
}

enum runner_end runner_run(struct runner *runner, const struct sim_plan *plan, uint64_t seed,
                           const struct sim_sink *sink, struct sim_world **world, uint64_t *wall_ns)
{
    const uint64_t begin_ns = runner_wall_ns();
    enum runner_end end = runner_begin(runner, plan, seed, sink, world);
    if (end != RUNNER_IMPOSSIBLE) {
        end = runner_go(runner, *world, SIM_NEVER);
        progress_end();
        *wall_ns = runner_wall_ns() - begin_ns;
    }
    return end;
}
