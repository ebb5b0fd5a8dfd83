/* Shorter times. Events are what the scenario does: begins and ends of faults, and the steps of
 * scripts. */
#include "scenarios/src/shrink/shrink.h"

/* ---- Gaps ----------------------------------------------------------------------------------- */

/* The first event at or after a time; SIM_NEVER if there is none. */
static uint64_t next_event(const struct sim_plan *plan, uint64_t time_ns)
{
    uint64_t next = SIM_NEVER;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *f = &plan->faults[i];
        const uint64_t end_ns = f->for_ns ? f->at_ns + f->for_ns : 0;
        next = f->at_ns >= time_ns && f->at_ns < next ? f->at_ns : next;
        next = end_ns >= time_ns && end_ns < next ? end_ns : next;
    }
    for (uint32_t i = 0; i < plan->script_count; i++) {
        const uint64_t at_ns = plan->script[i].at_ns;
        next = at_ns >= time_ns && at_ns < next ? at_ns : next;
    }
    return next;
}

/* Move everything from `from_ns` on to an earlier time. */
static bool pull(struct sim_plan *plan, uint64_t from_ns, uint64_t by_ns)
{
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        struct sim_fault *f = &plan->faults[i];
        const uint64_t end_ns = f->for_ns ? f->at_ns + f->for_ns : 0;
        const uint64_t new_end_ns = end_ns >= from_ns ? end_ns - by_ns : end_ns;
        f->at_ns -= f->at_ns >= from_ns ? by_ns : 0;
        f->for_ns = end_ns ? new_end_ns - f->at_ns : 0;
        f->for_ns += end_ns && f->for_ns == 0; /* 0 would be for ever. */
    }
    for (uint32_t i = 0; i < plan->script_count; i++) {
        plan->script[i].at_ns -= plan->script[i].at_ns >= from_ns ? by_ns : 0;
    }
    return true;
}

bool shrink_set_duration(struct sim_plan *plan, uint64_t duration_ns, uint64_t unused)
{
    plan->duration_ns = duration_ns;
    return true;
}

#define GAP_MIN_NS (20 * SIM_MS) /* Shorter gaps are left alone. */

/* Shorten the time between two events to 0, a half, or three quarters. */
static bool shorten_gap(struct shrink *s, uint64_t begin_ns, uint64_t end_ns)
{
    const uint64_t gap_ns = end_ns - begin_ns;
    for (uint32_t quarters = 4; quarters > 0 && gap_ns > GAP_MIN_NS; quarters /= 2) {
        if (shrink_change(s, pull, end_ns, gap_ns / 4 * quarters)) {
            return true;
        }
    }
    return false;
}

/* For a stuck cluster, the time after the last event can be cut to the little that it takes to get
 * stuck. */
static void shorten_tail(struct shrink *s)
{
    uint64_t last_ns = 0;
    uint64_t next_ns;
    while ((next_ns = next_event(&s->best, last_ns + 1)) != SIM_NEVER) {
        last_ns = next_ns;
    }
    for (uint64_t tail_ns = SIM_S / 2; last_ns + tail_ns < s->best.duration_ns / 4 * 3;
         tail_ns *= 2) {
        if (shrink_change(s, shrink_set_duration, last_ns + tail_ns, 0)) {
            return;
        }
    }
}

void shrink_time(struct shrink *s)
{
    if (s->best.settle_ns > 0) {
        shorten_tail(s);
    }
    uint64_t begin_ns = 0;
    uint64_t end_ns;
    while ((end_ns = next_event(&s->best, begin_ns + 1)) != SIM_NEVER && !shrink_is_over(s)) {
        if (!shorten_gap(s, begin_ns, end_ns)) {
            begin_ns = end_ns;
        }
    }
}

/* ---- Leaps ---------------------------------------------------------------------------------- */

/* Leaps: a failure late in a long run often needs little of what came before. Keep only the last
 * stretch before the failure, preceded by enough time for an election, and try other seeds; short
 * runs are cheap, so many seeds are possible. A run that still fails is much shorter, which makes
 * all other passes faster. */

#define WARM_UP_NS (2 * SIM_S)     /* Longer than the elections of every kind. */
#define STRETCH_MIN_NS (SIM_S / 2) /* The first that is tried; then twice as long, and so on. */
#define LEAP_LUCK 30               /* Seeds for each stretch, */
#define LEAP_SHARE 4               /* and a quarter of the budget for all leaps. */

/* Did the fault end, or did it change the cluster for the rest of the run? */
static bool is_over(const struct sim_fault *f, uint64_t from_ns)
{
    return f->at_ns < from_ns &&
           (!sim_fault_can_end(f->kind) || (f->for_ns && f->at_ns + f->for_ns <= from_ns));
}

/* Shift times so that `from_ns` becomes WARM_UP_NS: faults still active at that time begin there,
 * and faults without an end begin at the start. */
static void forget_fault(struct sim_fault *f, uint64_t from_ns)
{
    if (f->at_ns >= from_ns) {
        f->at_ns = f->at_ns - from_ns + WARM_UP_NS;
    } else if (f->for_ns) {
        f->for_ns = f->at_ns + f->for_ns - from_ns;
        f->at_ns = WARM_UP_NS;
    } else {
        f->at_ns = 0;
    }
}

static bool forget_before(struct sim_plan *plan, uint64_t from_ns, uint64_t unused)
{
    const uint64_t shift_ns = from_ns - WARM_UP_NS;
    for (uint32_t i = plan->fault_count; i-- > 0;) {
        if (is_over(&plan->faults[i], from_ns)) {
            shrink_remove(plan, SHRINK_FAULTS, i, 1);
        } else {
            forget_fault(&plan->faults[i], from_ns);
        }
    }
    for (uint32_t i = plan->script_count; i-- > 0;) {
        if (plan->script[i].at_ns < shift_ns) {
            shrink_remove(plan, SHRINK_SCRIPT, i, 1);
        } else {
            plan->script[i].at_ns -= shift_ns;
        }
    }
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        struct sim_workload *w = &plan->workloads[i];
        w->start_ns = w->start_ns > shift_ns ? w->start_ns - shift_ns : 0;
        w->stop_ns = w->stop_ns == SIM_NEVER ? SIM_NEVER
                     : w->stop_ns > shift_ns ? w->stop_ns - shift_ns
                                             : 1;
    }
    plan->duration_ns -= shift_ns;
    return true;
}

/* The end of the relevant part: the failure, or the time from which progress is demanded. */
static uint64_t end_of(const struct shrink *s)
{
    return s->failure.at_ns < s->best.duration_ns ? s->failure.at_ns : s->best.duration_ns;
}

static bool leap(struct shrink *s, uint64_t steps_max)
{
    const uint64_t end_ns = end_of(s);
    for (uint64_t stretch_ns = STRETCH_MIN_NS; stretch_ns + WARM_UP_NS < end_ns / 4 * 3;
         stretch_ns *= 2) {
        if (s->steps <= steps_max && shrink_change(s, forget_before, end_ns - stretch_ns, 0)) {
            return true;
        }
    }
    return false;
}

void shrink_leap(struct shrink *s)
{
    const uint32_t luck = s->luck;
    const uint64_t steps_max = s->steps + s->budget / LEAP_SHARE;
    if (s->best.swarm_count > 0) {
        return; /* Random faults have no times that could be removed. */
    }
    s->luck = LEAP_LUCK;
    while (leap(s, steps_max)) {
    }
    s->luck = luck;
}
