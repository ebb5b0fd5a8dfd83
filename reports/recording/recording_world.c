/* The result of a world, for its recording. */
#include "reports/recording/recording_internal.h"

#include <stdlib.h>

#include "scenarios/src/run/outcome.h"

static void add_checks(const struct sim_world *world, struct recording_check *checks)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        checks[i] = (struct recording_check){.check = *c,
                                             .verdict = state->verdict,
                                             .exercised = state->exercised,
                                             .at_ns = state->at_ns,
                                             .event = state->violated ? state->event : 0,
                                             .detail = state->detail};
        checks[i].check.expected = outcome_expected(world, c);
    }
}

static enum sim_status add_result(struct recording *recording, const struct sim_world *world,
                                  bool met, bool stopped, uint64_t wall_ns)
{
    struct recording_result result = {
        .hash = sim_world_hash(world),
        .events = sim_world_events(world),
        .simulated_ns = sim_world_now_ns(world),
        .wall_ns = wall_ns,
        .met = met,
        .stopped = stopped,
        .check_count = sim_world_plan(world)->check_count,
    };
    struct recording_check *checks = calloc(result.check_count + 1, sizeof *checks);
    uint64_t *measures = calloc(sim_measure_count(sim_world_plan(world)), sizeof *measures);
    if (!checks || !measures) {
        free(checks);
        free(measures);
        return recording_fail(recording, "out of memory");
    }
    add_checks(world, checks);
    sim_world_measures(world, measures);
    result.measures = measures;
    result.outages = sim_world_outages(world, &result.outage_count);
    result.checks = checks;
    result.checkpoints = sim_world_checkpoints(world, &result.checkpoint_count);
    result.history = sim_world_history(world, &result.history_count);
    result.faults = sim_world_faults(world, &result.fault_count);
    if (recording->level != RECORDING_OUTCOME) {
        recording_service_finish(recording, world);
    }
    const enum sim_status status = recording_finish_result(recording, &result);
    free(checks);
    free(measures);
    return status;
}

enum sim_status recording_finish_run(struct recording *recording, const struct sim_world *world,
                                     bool met, uint64_t wall_ns)
{
    return add_result(recording, world, met, false, wall_ns);
}

enum sim_status recording_stop_run(struct recording *recording, const struct sim_world *world,
                                   uint64_t wall_ns)
{
    return add_result(recording, world, false, true, wall_ns);
}
