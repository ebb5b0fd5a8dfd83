/* Round times: to seconds if possible, else to halves, tenths and thousandths. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/shrink/shrink.h"

static const uint64_t units_ns[] = {SIM_S,       500 * SIM_MS, 100 * SIM_MS, 50 * SIM_MS,
                                    10 * SIM_MS, 5 * SIM_MS,   SIM_MS,       100 * SIM_US,
                                    10 * SIM_US, SIM_US};
#define UNITS (sizeof units_ns / sizeof *units_ns)

static uint64_t rounded(uint64_t ns, uint64_t unit_ns)
{
    return (ns + unit_ns / 2) / unit_ns * unit_ns;
}

/* ---- Moments: begins, lengths, steps, delays of fates --------------------------------------- */

static uint32_t moment_count(const struct sim_plan *plan)
{
    return 2 * plan->fault_count + plan->script_count + plan->fate_count;
}

static bool is_length(const struct sim_plan *plan, uint32_t index)
{
    return index < 2 * plan->fault_count && index % 2 == 1;
}

static uint64_t *moment(struct sim_plan *plan, uint32_t index)
{
    if (index < 2 * plan->fault_count) {
        struct sim_fault *f = &plan->faults[index / 2];
        return index % 2 == 0 ? &f->at_ns : &f->for_ns;
    }
    index -= 2 * plan->fault_count;
    if (index < plan->script_count) {
        return &plan->script[index].at_ns;
    }
    return &plan->fates[index - plan->script_count].delay_ns;
}

/* Round all times to a unit at once; true if they now are multiples of it. */
static bool try_all(struct shrink *s, uint64_t unit_ns)
{
    struct sim_plan candidate;
    bool changed = false;
    if (!shrink_copy(s, &candidate)) {
        return false;
    }
    for (uint32_t i = 0; i < moment_count(&candidate); i++) {
        uint64_t *ns = moment(&candidate, i);
        const uint64_t round_ns = rounded(*ns, unit_ns);
        if (*ns != round_ns && !(is_length(&candidate, i) && round_ns == 0)) {
            *ns = round_ns;
            changed = true;
        }
    }
    load_script_order(&candidate);
    if (!changed) {
        sim_plan_release(&candidate);
        return true;
    }
    return shrink_try(s, &candidate);
}

static bool set_moment(struct sim_plan *plan, uint64_t index, uint64_t ns)
{
    *moment(plan, (uint32_t)index) = ns;
    load_script_order(plan);
    return true;
}

/* Round one time to the coarsest unit that works: to the nearest multiple, or the one on the other
 * side. A length of 0 would mean "for ever". */
static void round_one(struct shrink *s, uint32_t index)
{
    const uint64_t ns = *moment(&s->best, index);
    for (size_t u = 0; u < UNITS && !shrink_is_over(s); u++) {
        const uint64_t near_ns = rounded(ns, units_ns[u]);
        const uint64_t far_ns = near_ns > ns ? near_ns - units_ns[u] : near_ns + units_ns[u];
        const bool never = is_length(&s->best, index);
        if (ns == near_ns ||
            (!(never && near_ns == 0) && shrink_change(s, set_moment, index, near_ns)) ||
            (!(never && far_ns == 0) && far_ns < 2 * ns + 10 * SIM_MS &&
             shrink_change(s, set_moment, index, far_ns))) {
            return;
        }
    }
}

/* ---- Latencies and the end ------------------------------------------------------------------ */

static bool round_latencies(struct sim_plan *plan, uint64_t unit_ns, uint64_t unused)
{
    bool changed = false;
    for (uint32_t i = 0; i < plan->fault_count + plan->link_count; i++) {
        struct sim_dist *dist = i < plan->fault_count
                                    ? &plan->faults[i].link.knobs.latency
                                    : &plan->links[i - plan->fault_count].change.knobs.latency;
        const bool link = i >= plan->fault_count || plan->faults[i].kind == SIM_FAULT_LINK;
        const uint64_t round_ns = rounded(dist->a, unit_ns);
        if (link && dist->kind == SIM_DIST_CONSTANT && dist->cap == 0 && round_ns &&
            round_ns != dist->a) {
            changed = true;
            dist->a = round_ns;
        }
    }
    return changed;
}

/* A duration that ends soon after the failure; one after which progress is demanded may be longer
 * than it was. */
static void round_duration(struct shrink *s)
{
    const bool demand = s->best.settle_ns > 0;
    const uint64_t end_ns = demand ? s->best.duration_ns : s->failure.at_ns + 1;
    for (size_t u = 0; u < UNITS && !shrink_is_over(s); u++) {
        const uint64_t round_ns = (end_ns + units_ns[u] - 1) / units_ns[u] * units_ns[u];
        if (round_ns > (demand ? 2 : 1) * end_ns + end_ns / 4) {
            continue;
        }
        if (round_ns == s->best.duration_ns || shrink_change(s, shrink_set_duration, round_ns, 0)) {
            return;
        }
    }
}

static bool set_seed(struct sim_plan *plan, uint64_t seed, uint64_t unused)
{
    plan->seed = seed;
    return true;
}

void shrink_round(struct shrink *s)
{
    for (size_t u = 0; u < UNITS && !shrink_is_over(s); u++) {
        if (try_all(s, units_ns[u])) {
            break;
        }
    }
    for (size_t u = 0; u < UNITS && !shrink_is_over(s); u++) {
        shrink_change(s, round_latencies, units_ns[u], 0);
    }
    for (uint32_t i = 0; i < moment_count(&s->best); i++) {
        round_one(s, i);
    }
    const uint32_t luck = s->luck;
    s->luck = 0;
    for (uint64_t seed = 1; seed <= 20 && seed < s->best.seed; seed++) {
        shrink_change(s, set_seed, seed, 0);
    }
    round_duration(s);
    s->luck = luck;
}
