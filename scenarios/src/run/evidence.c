#include "scenarios/src/run/evidence.h"

#include <inttypes.h>
#include <stdlib.h>

#include "scenarios/src/over_seeds.h"
#include "scenarios/src/run/outcome.h"
#include "sim/base/text.h"

/* The order of the bytes: checks; writes and reads of each group; faults; fates. */
static size_t faults_at(const struct sim_plan *plan)
{
    return 1 + 2 * (size_t)plan->group_count;
}

size_t evidence_bytes(const struct sim_plan *plan)
{
    return faults_at(plan) + plan->fault_count + plan->fate_count;
}

void evidence_of_run(const struct sim_plan *plan, const struct sim_world *world, uint8_t *evidence)
{
    const struct sim_plan *own = sim_world_plan(world);
    bool tested = false;
    for (uint32_t i = 0; i < own->check_count; i++) {
        const struct sim_plan_check *c = &own->checks[i];
        tested |= sim_world_check(world, c->group, c->check)->verdict != SIM_VACUOUS;
    }
    *evidence++ = !tested;
    for (uint32_t i = 0; i < 2 * plan->group_count; i++) {
        *evidence++ = (uint8_t)sim_world_answers(world, i / 2, i % 2);
    }
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        *evidence++ = (uint8_t)sim_world_fault_miss(world, i);
    }
    for (uint32_t i = 0; i < plan->fate_count; i++) {
        *evidence++ = !sim_world_fate_applied(world, i);
    }
}

void evidence_add(const struct sim_plan *plan, uint8_t *sum, uint64_t runs, const uint8_t *one)
{
    for (size_t i = 0, count = evidence_bytes(plan); i < count; i++) {
        sum[i] = runs == 0 || one[i] < sum[i] ? one[i] : sum[i];
    }
}

/* ---- What the scenario accepts --------------------------------------------------------------- */

static bool demonstrates_failure(const struct sim_plan *plan)
{
    bool found = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        found |= outcome_expects_finding(c) || c->expected == SIM_UNAVAILABLE;
    }
    return found;
}

/* A name that ends in an underscore stands for all that begin with it. */
static bool is_among(const struct sim_plan *plan, const struct sim_measure *measure,
                     const char *const *names)
{
    const char *name = sim_measure_info(plan, measure).name;
    for (; *names; names++) {
        const size_t length = strlen(*names);
        if (strncmp(name, *names, length + ((*names)[length - 1] != '_')) == 0) {
            return true;
        }
    }
    return false;
}

/* A limit on such a measure states how much evidence the scenario needs. */
static bool limits(const struct scenario *scenario, const char *const *names)
{
    const struct sim_plan *plan = &scenario->plan;
    bool found = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (sim_check_is_bound(c->check)) {
            const struct sim_measure measure = sim_check_measure(c->group, c->check);
            found |= is_among(plan, &measure, names);
        }
    }
    for (uint32_t i = 0; i < scenario->over_seeds_count; i++) {
        const struct over_seeds *o = &scenario->over_seeds[i];
        found |= o->kind != OVER_VERDICT && is_among(plan, &o->measure, names);
    }
    return found;
}

/* A lower limit on a measure of a group is evidence of the scenario's own choice. */
static bool demands_activity(const struct sim_plan *plan, uint32_t group)
{
    bool found = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        found |= sim_check_is_bound(c->check) && outcome_same_system(plan, group, c->group) &&
                 c->bound.relation != SIM_AT_MOST && c->bound.relation != SIM_LESS &&
                 (c->bound.value > 0 || c->bound.relation == SIM_MORE);
    }
    return found;
}

/* Has the system of a group answered the writes of other clients? */
static bool serves_others(const struct sim_plan *plan, uint32_t group, const uint8_t *evidence)
{
    bool found = false;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        found |= g != group && evidence[1 + 2 * g] == SIM_ANSWERED &&
                 outcome_same_system(plan, group, g);
    }
    return found;
}

/* ---- Gaps ------------------------------------------------------------------------------------ */

/* Returns whether it has added a gap. */
static bool add_unanswered(const struct sim_plan *plan, uint32_t group, const uint8_t answers[2],
                           const char *runs, struct gaps *gaps)
{
    const char *name = plan->groups[group].name;
    const bool served = answers[0] == SIM_ANSWERED || answers[1] == SIM_ANSWERED;
    if (answers[0] == SIM_UNANSWERED || answers[1] == SIM_UNANSWERED) {
        gaps_add(gaps, GAP_NOTHING_TESTED, "no %s of %s succeeded%s",
                 !served                        ? "operation"
                 : answers[0] == SIM_UNANSWERED ? "write"
                                                : "read",
                 name, runs);
        return true;
    }
    if (!served && sim_group_has_clients(plan, group)) {
        gaps_add(gaps, GAP_NOTHING_TESTED, "the clients of %s began no operation%s", name, runs);
        return true;
    }
    return false;
}

static void add_fault(const struct sim_fault *f, enum sim_miss miss, const char *runs,
                      struct gaps *gaps)
{
    static const char *const reasons[] = {
        [SIM_MISS_RESTART] = "a program reads that setting when it starts, and none restarted",
        [SIM_MISS_REFUSED] = "its nodes do not accept that value",
        [SIM_MISS_DOWN] = "its nodes were down",
        [SIM_MISS_TARGET] = "it selected no node at that time",
        [SIM_MISS_CALL] = "its nodes did not make that call in time",
        [SIM_MISS_CONDITION] = "its condition was never met",
        [SIM_MISS_TIME] = "the run ended first",
    };
    char when[SIM_NAME_MAX + 80] = "";
    if (f->tie.present) {
        SIM_APPEND(when, "%s %s%s%s", f->tie.after ? "after" : "before",
                   sim_call_names[f->tie.call], f->tie.file[0] ? " of " : "", f->tie.file);
    } else {
        SIM_APPEND(when, "%s %s", f->when.present || f->spread_ns ? "from" : "at",
                   sim_measure_text(f->at_ns, SIM_UNIT_NS, (char[32]){0}));
    }
    gaps_add(gaps, GAP_NO_EFFECT, "the fault \"%s\" %s never took effect%s, because %s",
             sim_fault_kind_name(f->kind), when, runs, reasons[miss]);
}

/* Returns whether the run must fail. The seed decides which messages are sent, and other faults
 * which nodes are down. So these two causes fail it only if nothing else took effect. */
static bool add_ineffective(const struct sim_plan *plan, const uint8_t *evidence, const char *runs,
                            struct gaps *gaps)
{
    bool any = false;
    uint32_t missed = 0;
    for (uint32_t i = 0; i < plan->fault_count + plan->fate_count; i++) {
        any |= evidence[i] && ++missed == plan->fault_count + plan->fate_count;
        if (evidence[i] && i < plan->fault_count) {
            any |= evidence[i] != SIM_MISS_DOWN || plan->faults[i].kind == SIM_FAULT_ADMIN_SET;
            add_fault(&plan->faults[i], evidence[i], runs, gaps);
        } else if (evidence[i]) {
            const struct sim_fate_override *o = &plan->fates[i - plan->fault_count];
            gaps_add(gaps, GAP_NO_EFFECT,
                     "the fate of message %" PRIu64 " from %s to %s never took effect%s, because "
                     "that message was not sent",
                     o->ordinal, plan->nodes[o->from].name, plan->nodes[o->to].name, runs);
        }
    }
    return any;
}

bool evidence_gaps(const struct scenario *scenario, const uint8_t *evidence, bool many,
                   struct gaps *gaps)
{
    static const char *const of_service[] = {
        "operations_ok",      "acked", "write_success_", "read_success_", "write_availability_",
        "read_availability_", NULL};
    static const char *const of_faults[] = {"faults", "faults_", NULL};
    const struct sim_plan *plan = &scenario->plan;
    const char *where = many ? " in any run" : "";
    bool unanswered = false;
    if (evidence[0]) {
        gaps_add(gaps, GAP_NOTHING_TESTED, "no check was %s%s", plan->check_count ? "tested" : "on",
                 where);
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        unanswered |= add_unanswered(plan, g, &evidence[1 + 2 * g], where, gaps) &&
                      !limits(scenario, of_service) && !demands_activity(plan, g) &&
                      !serves_others(plan, g, evidence);
    }
    const bool ineffective = add_ineffective(plan, &evidence[faults_at(plan)], where, gaps);
    return demonstrates_failure(plan) || plan->check_count == 0 ||
           (!evidence[0] && !unanswered && (!ineffective || limits(scenario, of_faults)));
}

const char *evidence_conclusion(bool met, bool accepted, const struct gaps *gaps)
{
    return !met          ? "An expectation was NOT met"
           : !accepted   ? "Inconclusive: nothing failed, but the scenario was NOT fully tested"
           : gaps->count ? "The expectations were met, apart from what was not tested"
                         : "Every expectation was met";
}

bool evidence_gaps_of_run(const struct scenario *scenario, const struct sim_world *world,
                          struct gaps *gaps)
{
    if (sim_world_ended_early(world)) {
        return true; /* It has no all-clear, and the cause of its end explains what it lacks. */
    }
    uint8_t *evidence = malloc(evidence_bytes(&scenario->plan));
    if (!evidence) {
        gaps_add(gaps, GAP_NOTHING_TESTED, "there was no memory to examine the run");
        return false;
    }
    evidence_of_run(&scenario->plan, world, evidence);
    const bool accepted = evidence_gaps(scenario, evidence, false, gaps);
    free(evidence);
    return accepted;
}
