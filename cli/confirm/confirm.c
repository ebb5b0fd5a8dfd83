#include "cli/confirm/confirm.h"

#include <inttypes.h>

#include "scenarios/src/run/progress.h"

/* The times before the failure at which random numbers restart, used in turn. */
static const uint64_t leads_ns[] = {10 * SIM_MS, 100 * SIM_MS, SIM_S, 10 * SIM_S};
#define LEADS (sizeof leads_ns / sizeof *leads_ns)
#define SHIFT_MAX_NS (100 * SIM_MS)

static bool has_evidence(const struct confirm_request *r, const struct sim_world *world)
{
    struct gaps gaps = {0};
    if (r->scenario) {
        evidence_gaps_of_run(r->scenario, world, &gaps);
    }
    return !sim_world_ended_early(world) && !gaps.inconclusive;
}

/* Count a run by its result for the check. */
static bool count_run(const struct runner *runner, const struct confirm_request *r,
                      enum runner_end end, struct confirm_count *count)
{
    const struct sim_world *world = runner->world;
    if (end == RUNNER_CUT) {
        return false;
    }
    if (end == RUNNER_IMPOSSIBLE) {
        return true;
    }
    const struct sim_plan *plan = sim_world_plan(world);
    bool tested = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        if (sim_check_is_called(plan, c, r->check)) {
            tested |= state->exercised > 0 && state->verdict != SIM_UNKNOWN;
        } else if (!sim_check_is_bound(c->check) && state->violated) {
            count->other = sim_check_name(plan, c->group, c->check);
        }
    }
    const struct sim_plan_check *violated = outcome_first_violated(world, r->check);
    const bool same = violated && (!r->failure || outcome_repeats(world, r->failure));
    if (violated && !same) {
        memcpy(count->different, outcome_failure_of(world, violated).detail, SIM_DETAIL_MAX);
    }
    count->runs++;
    count->violated += same;
    count->untested += !same && (violated || !tested || !has_evidence(r, world));
    return true;
}

static bool run_itself(struct runner *runner, const struct confirm_request *r,
                       const struct sim_plan *plan, struct confirm_count *count)
{
    struct sim_world *world;
    uint64_t wall_ns;
    return count_run(runner, r, runner_run(runner, plan, r->seed, NULL, &world, &wall_ns), count);
}

static bool run_with_other_chance(struct runner *runner, const struct confirm_request *r,
                                  uint32_t number, struct confirm_count *count)
{
    struct sim_world *world;
    struct sim_measure measure;
    /* A bound is judged at the end, so its cause may lie anywhere in the run. */
    const size_t turn = number / 2 % LEADS;
    const uint64_t lead_ns = sim_measure_find(r->plan, r->check, &measure)
                                 ? r->at_ns / LEADS * (turn + 1)
                                 : leads_ns[turn];
    enum runner_end end = runner_begin(runner, r->plan, r->seed, NULL, &world);
    if (end == RUNNER_UNTIL && r->at_ns > lead_ns) {
        end = runner_go(runner, world, r->at_ns - lead_ns);
    }
    if (end == RUNNER_UNTIL) {
        sim_world_reseed(world, number);
        end = runner_go(runner, world, SIM_NEVER);
    }
    return count_run(runner, r, end, count);
}

/* Shift each fault that has a time by up to a tenth of a second. */
static void shift_times(struct sim_plan *plan, uint32_t number)
{
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        struct sim_fault *f = &plan->faults[i];
        const uint64_t room_ns = f->at_ns < SHIFT_MAX_NS ? f->at_ns : SHIFT_MAX_NS;
        const uint64_t shift_ns = sim_mix64((uint64_t)number << 32 | i) % (2 * room_ns + 1);
        const uint64_t at_ns = f->at_ns - room_ns + shift_ns;
        f->at_ns = at_ns < plan->duration_ns ? at_ns : f->at_ns;
    }
}

static bool run_with_other_times(struct runner *runner, const struct confirm_request *r,
                                 uint32_t number, struct confirm_count *count)
{
    struct sim_plan plan;
    if (sim_plan_copy(&plan, r->plan) != SIM_OK) {
        return false;
    }
    shift_times(&plan, number);
    const bool good = sim_plan_problem(&plan) || run_itself(runner, r, &plan, count);
    runner_forget(runner); /* Its world refers to the plan. */
    sim_plan_release(&plan);
    return good;
}

/* ---- Longer runs ----------------------------------------------------------------------------- */

static const uint32_t factors[] = {2, 3, 4, 6, 8, 12, 16, 32, 64, 256, 1024};
#define FACTORS (sizeof factors / sizeof *factors)
#define LONGER_PER_FUTURE 10
/* Estimated events of one run, unless it is only twice as long, and of all runs for each future. */
#define LONGER_EVENTS_MAX 100000
#define LONGER_EVENTS_PER_FUTURE 25000

static void multiply(uint64_t *value, uint32_t factor)
{
    *value = *value <= SIM_TIME_MAX / factor ? *value * factor : *value;
}

/* Let faults, and the operations that a script places between them, come later and last longer. */
static void stretch(struct sim_plan *plan, uint32_t factor)
{
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        multiply(&plan->faults[i].at_ns, factor);
        multiply(&plan->faults[i].spread_ns, factor);
        multiply(&plan->faults[i].for_ns, factor);
        multiply(&plan->faults[i].every_ns, factor);
    }
    for (uint32_t i = 0; i < plan->script_count; i++) {
        multiply(&plan->script[i].at_ns, factor);
    }
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        multiply(&plan->workloads[i].start_ns, factor);
        multiply(&plan->workloads[i].stop_ns, factor);
    }
}

/* A longer timeout delays a failure past the end of the run, or past the end of a fault. So runs
 * are lengthened, and every second one is stretched as a whole. `events` is the original's count.
 */
static bool run_longer(struct runner *runner, const struct confirm_request *r, uint64_t events,
                       struct confirm_count *count)
{
    uint64_t spent = 0;
    bool good = true;
    for (uint32_t i = 0; good && i < LONGER_PER_FUTURE * r->futures; i++) {
        const uint32_t factor = factors[i / 2 % FACTORS];
        if (i >= 2 && spent >= (uint64_t)LONGER_EVENTS_PER_FUTURE * r->futures) {
            break;
        }
        if (factor > 2 && events * factor > LONGER_EVENTS_MAX) {
            continue;
        }
        struct sim_plan plan;
        if (sim_plan_copy(&plan, r->plan) != SIM_OK) {
            return false;
        }
        multiply(&plan.duration_ns, factor);
        multiply(&plan.max_events, factor);
        if (i % 2) {
            stretch(&plan, factor);
        }
        struct confirm_request variant = *r;
        variant.seed += i / (2 * FACTORS);
        good = sim_plan_problem(&plan) || run_itself(runner, &variant, &plan, count);
        runner_forget(runner);
        sim_plan_release(&plan);
        spent += events * factor;
    }
    return good;
}

/* ---- All runs -------------------------------------------------------------------------------- */

bool confirm_run(struct runner *runner, const struct confirm_request *request,
                 struct confirm_count counts[CONFIRM_KIND_COUNT], struct gaps *gaps)
{
    runner->hunted = request->check;
    memset(counts, 0, CONFIRM_KIND_COUNT * sizeof *counts);
    bool good = run_itself(runner, request, request->plan, &counts[CONFIRM_ITSELF]);
    const uint64_t events = counts[CONFIRM_ITSELF].runs > 0 ? sim_world_events(runner->world) : 0;
    if (events > 0 && request->scenario) {
        evidence_gaps_of_run(request->scenario, runner->world, gaps);
    }
    for (uint32_t i = 1; i <= request->futures && good; i++) {
        if (progress_is_due()) {
            progress_show("variant %" PRIu32 " of %" PRIu32, i, request->futures);
        }
        good = i % 2 || request->plan->fault_count == 0
                   ? run_with_other_chance(runner, request, i, &counts[CONFIRM_CHANCE])
                   : run_with_other_times(runner, request, i, &counts[CONFIRM_TIMES]);
    }
    /* A limit on a measure is meant for one duration. */
    struct sim_measure measure;
    const uint32_t violated = counts[CONFIRM_ITSELF].violated + counts[CONFIRM_CHANCE].violated +
                              counts[CONFIRM_TIMES].violated;
    if (good && events > 0 && violated == 0 &&
        !sim_measure_find(request->plan, request->check, &measure)) {
        good = run_longer(runner, request, events, &counts[CONFIRM_LONGER]);
    }
    progress_end();
    return good && counts[CONFIRM_ITSELF].runs > 0;
}

bool confirm_plan(struct runner *runner, const struct sim_plan *plan,
                  const struct confirm_request *original, struct confirm_count *count)
{
    const struct confirm_request request = {
        .plan = plan, .seed = plan->seed, .check = original->check, .failure = original->failure};
    runner->hunted = request.check;
    return run_itself(runner, &request, plan, count);
}
