/* Bounds that a scenario puts on measures. They are judged when the run is over and record nothing,
 * so the trace is the same with them and without. */
#include "sim/base/text.h"
#include "sim/check/ghost.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>

struct sim_bound_check {
    uint32_t group;
    uint32_t check;
    struct sim_check_state state;
};

bool sim_bounds_init(struct sim_world *world)
{
    const struct sim_plan *plan = world->plan;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        world->bound_count += sim_check_is_bound(plan->checks[i].check);
    }
    world->bounds = sim_world_alloc(world, world->bound_count * sizeof *world->bounds);
    uint32_t count = 0;
    for (uint32_t i = 0; world->bounds && i < plan->check_count; i++) {
        if (sim_check_is_bound(plan->checks[i].check)) {
            world->bounds[count++] = (struct sim_bound_check){.group = plan->checks[i].group,
                                                              .check = plan->checks[i].check};
        }
    }
    return count == world->bound_count;
}

const struct sim_check_state *sim_bounds_state(const struct sim_world *world, uint32_t group,
                                               uint32_t check)
{
    uint32_t i = 0;
    while (world->bounds[i].group != group || world->bounds[i].check != check) {
        i++;
        assert(i < world->bound_count);
    }
    return &world->bounds[i].state;
}

/* "12.345 s": three decimals, or nine where it takes them to tell a value from its bound. */
static void say_value(char *text, size_t size_bytes, uint32_t unit, uint64_t value, bool exact)
{
    static const struct {
        uint64_t one;
        const char *name;
    } units[] = {
        [SIM_UNIT_COUNT] = {1, ""},          [SIM_UNIT_NS] = {SIM_S, " s"},
        [SIM_UNIT_BYTES] = {1000000, " MB"}, [SIM_UNIT_NANO_DOLLARS] = {1000000000, " dollars"},
        [SIM_UNIT_PPM] = {10000, " %"},      [SIM_UNIT_MILLI] = {1000, ""}};
    const uint64_t one = units[unit].one;
    (void)snprintf(text, size_bytes, "%" PRIu64, value / one);
    uint64_t digit = one / 10;
    for (uint64_t rest = value % one, i = 0; rest > 0 && digit > 0 && (i < 3 || exact); i++) {
        sim_append(text, size_bytes, "%s%" PRIu64, i == 0 ? "." : "", rest / digit);
        rest %= digit;
        digit /= 10;
    }
    sim_append(text, size_bytes, "%s", units[unit].name);
}

static bool is_near(uint64_t a, uint64_t b)
{
    return (a > b ? a - b : b - a) < SIM_MS;
}

static const char *why_unmeasured(const struct sim_world *world, const struct sim_metrics *metrics,
                                  const struct sim_measure *measure)
{
    if (measure->figure) {
        return "the run had nothing to measure; see `fallacy list checks`";
    }
    if (metrics->operations == 0) {
        return "the run had no operation to measure";
    }
    if (sim_metric_infos[measure->metric].offset != offsetof(struct sim_metrics, acked_lost)) {
        return "the run had nothing that this measure counts";
    }
    return metrics->acked == 0   ? "no write was acknowledged"
           : world->loss_unknown ? "a missing write may be on a node that is down"
                                 : "no check looked up the acknowledged writes at the end";
}

static void judge(struct sim_world *world, const struct sim_plan_check *check,
                  struct sim_check_state *state, const struct sim_metrics *metrics)
{
    static const char *const words[] = {[SIM_AT_MOST] = "must be at most",
                                        [SIM_LESS] = "must be below",
                                        [SIM_AT_LEAST] = "must be at least",
                                        [SIM_MORE] = "must be above",
                                        [SIM_EQUAL] = "must be",
                                        [SIM_BETWEEN] = "must be between"};
    const struct sim_measure measure = sim_check_measure(check->group, check->check);
    const struct sim_bound *bound = &check->bound;
    const uint32_t unit = sim_measure_info(world->plan, &measure).unit;
    const uint64_t value = sim_world_measure(world, metrics, &measure);
    if (value == SIM_UNMEASURED) {
        state->not_judged = why_unmeasured(world, metrics, &measure);
        return;
    }
    if (world->real_clock && (unit == SIM_UNIT_NS || !sim_bound_holds(bound, value))) {
        state->judged = true;
        state->verdict = SIM_UNKNOWN;
        (void)snprintf(state->detail, sizeof state->detail, SIM_CHECK_REAL_CLOCK);
        return;
    }
    char text[3][64] = {"", "", ""};
    const bool exact = unit == SIM_UNIT_NANO_DOLLARS || is_near(value, bound->value) ||
                       is_near(value, bound->high);
    say_value(text[0], sizeof *text, unit, value, exact);
    say_value(text[1], sizeof *text, unit, bound->value, true);
    if (bound->relation == SIM_BETWEEN) {
        say_value(text[2], sizeof *text, unit, bound->high, true);
    }
    state->exercised = 1;
    state->violated = !sim_bound_holds(bound, value);
    state->at_ns = state->violated ? world->now_ns : 0;
    state->event = state->violated ? world->trace.count : 0;
    (void)snprintf(state->detail, sizeof state->detail, "%s (%s %s%s%s)", text[0],
                   words[bound->relation], text[1], *text[2] ? " and " : "", text[2]);
}

void sim_bounds_finish(struct sim_world *world)
{
    struct sim_metrics metrics;
    if (world->bound_count == 0) {
        return;
    }
    sim_world_metrics(world, &metrics);
    for (uint32_t i = 0; i < world->bound_count; i++) {
        struct sim_bound_check *bound = &world->bounds[i];
        const struct sim_plan_check *check =
            sim_plan_check(world->plan, bound->group, bound->check);
        if (world->cut_short || world->failed || world->out_of_memory) {
            bound->state.verdict = SIM_UNKNOWN;
            (void)snprintf(bound->state.detail, sizeof bound->state.detail,
                           "the run ended before this could be measured");
        } else {
            judge(world, check, &bound->state, &metrics);
            if (!bound->state.judged) {
                sim_check_conclude(&world->checks[0], &bound->state);
            }
        }
    }
}
