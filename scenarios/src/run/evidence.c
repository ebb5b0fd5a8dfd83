#include "scenarios/src/run/evidence.h"

#include <inttypes.h>
#include <stdlib.h>

#include "scenarios/src/over_seeds.h"
#include "scenarios/src/run/outcome.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"
#include "sim/plan/product.h"

/* NULL if the group has no goal of this number. */
static const struct sim_goal *goal_of(const struct sim_plan *plan, uint32_t group, uint32_t i)
{
    const struct sim_goal *goal = &sim_plan_group_kind(plan, group)->product->goals[i];
    return goal->name ? goal : NULL;
}

static uint32_t goal_count(const struct sim_plan *plan, uint32_t group)
{
    const struct sim_product *product = sim_plan_group_kind(plan, group)->product;
    return SIM_RUNS_PROGRAMS && product && product->goals ? SIM_GOALS_MAX : 0;
}

/* The order of the bytes: checks; the expected failure; writes and reads of each group; the goals
 * of each group; faults; fates; swarm. */
static size_t goals_at(const struct sim_plan *plan, uint32_t group)
{
    size_t at = 2 + 2 * (size_t)plan->group_count;
    for (uint32_t g = 0; g < group; g++) {
        at += goal_count(plan, g);
    }
    return at;
}

static size_t faults_at(const struct sim_plan *plan)
{
    return goals_at(plan, plan->group_count);
}

size_t evidence_bytes(const struct sim_plan *plan)
{
    return faults_at(plan) + plan->fault_count + plan->fate_count + (plan->swarm_count > 0);
}

enum tested { SOME_CHECK, ONLY_SURVIVAL, NO_CHECK };

/* Any run tests that its nodes survive. That may be all that a program with assertions asks. It is
 * not enough for a real server, or if the scenario names another check. */
static enum tested what_was_tested(const struct sim_plan *plan, const struct sim_world *world)
{
    bool survived = false;
    bool asks_more = false;
    bool asks_survival = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const bool tested = sim_world_check(world, c->group, c->check)->verdict != SIM_VACUOUS;
        if (c->check == SIM_CHECK_CRASH_FREE || c->check == SIM_CHECK_MESSAGE_STORM) {
            survived |= tested;
            asks_survival |= !c->by_default;
        } else if (tested) {
            return SOME_CHECK;
        } else {
            asks_more |= !c->by_default || sim_group_node(plan, c->group)->kind->product;
        }
    }
    return !survived || asks_more ? NO_CHECK : asks_survival ? SOME_CHECK : ONLY_SURVIVAL;
}

/* A run tries to log a line if the line's check is on. */
static enum sim_goal_state goal_state(const struct sim_world *world, uint32_t group, uint32_t i)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const struct sim_goal *goal = goal_of(plan, group, i);
    const enum sim_goal_state state = goal ? sim_world_goal(world, group, i) : SIM_GOAL_UNTRIED;
    if (!goal || !goal->check || state == SIM_GOAL_REACHED) {
        return state;
    }
    const struct sim_plan_check *check =
        sim_plan_check(plan, group, sim_check_meant(plan, group, goal->check));
    return check && check->expected != SIM_VACUOUS ? SIM_GOAL_TRIED : SIM_GOAL_UNTRIED;
}

void evidence_of_run(const struct sim_plan *plan, const struct sim_world *world, uint8_t *evidence)
{
    const struct sim_plan *own = sim_world_plan(world);
    bool demonstrated = false;
    for (uint32_t i = 0; i < own->check_count; i++) {
        const struct sim_plan_check *c = &own->checks[i];
        const uint32_t verdict = sim_world_check(world, c->group, c->check)->verdict;
        demonstrated |= (outcome_expects_finding(c) && outcome_is_finding(verdict)) ||
                        (c->expected == SIM_UNAVAILABLE && verdict == SIM_UNAVAILABLE);
    }
    *evidence++ = what_was_tested(own, world);
    *evidence++ = !demonstrated;
    for (uint32_t i = 0; i < 2 * plan->group_count; i++) {
        *evidence++ = (uint8_t)sim_world_answers(world, i / 2, i % 2);
    }
    for (uint32_t group = 0; group < plan->group_count; group++) {
        for (uint32_t i = 0; i < goal_count(plan, group); i++) {
            *evidence++ = (uint8_t)(SIM_GOAL_REACHED - goal_state(world, group, i));
        }
    }
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        *evidence++ = (uint8_t)sim_world_fault_miss(world, i);
    }
    for (uint32_t i = 0; i < plan->fate_count; i++) {
        *evidence++ = !sim_world_fate_applied(world, i);
    }
    if (plan->swarm_count > 0) {
        *evidence = !sim_world_swarm_struck(world);
    }
}

void evidence_add(const struct sim_plan *plan, uint8_t *sum, uint64_t runs, const uint8_t *one)
{
    for (size_t i = 0, count = evidence_bytes(plan); i < count; i++) {
        sum[i] = runs == 0 || one[i] < sum[i] ? one[i] : sum[i];
    }
}

/* ---- What the scenario accepts --------------------------------------------------------------- */

/* Does the limit ask for more than nothing? */
static bool demands(const struct sim_bound *bound)
{
    return bound->relation == SIM_MORE ||
           (bound->relation != SIM_AT_MOST && bound->relation != SIM_LESS && bound->value > 0);
}

/* Does a limit state how much of a measure the scenario needs? An upper limit on a count does not,
 * unless it is 0: it holds by accident when nothing happens. */
static bool states_need(const struct sim_plan *plan, const struct sim_measure *measure,
                        const struct sim_bound *bound, const char *const *names)
{
    const struct sim_metric_info info = sim_measure_info(plan, measure);
    bool found = false;
    for (; *names; names++) {
        /* A name that ends in an underscore stands for all that begin with it. */
        const size_t length = strlen(*names);
        found |= strncmp(info.name, *names, length + ((*names)[length - 1] != '_')) == 0;
    }
    return found && (demands(bound) || bound->value == 0 || info.unit == SIM_UNIT_PPM);
}

static bool limits(const struct scenario *scenario, const char *const *names)
{
    const struct sim_plan *plan = &scenario->plan;
    bool found = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (sim_check_is_bound(c->check)) {
            const struct sim_measure measure = sim_check_measure(c->group, c->check);
            found |= states_need(plan, &measure, &c->bound, names);
        }
    }
    for (uint32_t i = 0; i < scenario->over_seeds_count; i++) {
        const struct over_seeds *o = &scenario->over_seeds[i];
        found |=
            o->kind != OVER_VERDICT &&
            states_need(plan, &o->measure, o->kind == OVER_SHARE ? &o->within : &o->bound, names);
    }
    return found;
}

/* Does the scenario demand some of a measure that a model of the group's system keeps? */
static bool demands_activity(const struct sim_plan *plan, uint32_t group)
{
    bool found = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        found |= sim_check_is_bound(c->check) && sim_check_measure(c->group, c->check).figure &&
                 outcome_same_system(plan, group, c->group) && demands(&c->bound);
    }
    return found;
}

/* Has the system of a group answered the writes of other clients? */
static bool serves_others(const struct sim_plan *plan, uint32_t group, const uint8_t *evidence)
{
    bool found = false;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        found |= g != group && evidence[2 + 2 * g] == SIM_ANSWERED &&
                 outcome_same_system(plan, group, g);
    }
    return found;
}

/* ---- Gaps ------------------------------------------------------------------------------------ */

/* What the gaps of one result have in common. */
struct judged {
    const struct scenario *scenario;
    const char *runs; /* Follows a verb: "", or " in any run". */
    bool many;
    bool accepts_all;
    /* A regression test states what must still happen after a fix, which may remove the rest: what
     * tested its check, or what a fault waited for. */
    bool states_demands;
    struct gaps *gaps;
};

static void add_unanswered(const struct judged *j, uint32_t group, const uint8_t *evidence)
{
    static const char *const of_service[] = {
        "operations_ok",      "acked", "write_success_", "read_success_", "write_availability_",
        "read_availability_", NULL};
    const struct sim_plan *plan = &j->scenario->plan;
    const char *name = plan->groups[group].name;
    const uint8_t *answers = &evidence[2 + 2 * group];
    const bool served = answers[0] == SIM_ANSWERED || answers[1] == SIM_ANSWERED;
    const bool accepted = j->accepts_all || limits(j->scenario, of_service) ||
                          demands_activity(plan, group) || serves_others(plan, group, evidence);
    if (answers[0] == SIM_UNANSWERED || answers[1] == SIM_UNANSWERED) {
        gaps_note(j->gaps, accepted, GAP_NOTHING_TESTED, "no %s of %s succeeded%s",
                  !served                        ? "operation"
                  : answers[0] == SIM_UNANSWERED ? "write"
                                                 : "read",
                  name, j->runs);
    } else if (!served && sim_group_has_clients(plan, group)) {
        gaps_note(j->gaps, accepted, GAP_NOTHING_TESTED, "the clients of %s began no operation%s",
                  name, j->runs);
    }
}

static void add_missed_goals(const struct judged *j, uint32_t group, const uint8_t *distances)
{
    const struct sim_plan *plan = &j->scenario->plan;
    for (uint32_t i = 0; i < goal_count(plan, group); i++) {
        const struct sim_goal *goal = goal_of(plan, group, i);
        if (goal && SIM_GOAL_REACHED - distances[i] == SIM_GOAL_TRIED) {
            gaps_note(j->gaps, j->accepts_all || j->states_demands,
                      goal->check ? GAP_NOTHING_TESTED : GAP_NO_EFFECT,
                      goal->check ? "the pattern \"%.100s\" matched no log line of %s%s"
                                  : "the operation %.100s of %s never succeeded%s",
                      goal->name, plan->groups[group].name, j->runs);
        }
    }
}

static void add_fault(const struct judged *j, const struct sim_fault *f, enum sim_miss miss,
                      bool others_struck)
{
    static const char *const reasons[] = {
        [SIM_MISS_SOME] = "they read that setting when they start, and did not restart",
        [SIM_MISS_RESTART] = "its nodes read that setting when they start, and none restarted",
        [SIM_MISS_REFUSED] = "its nodes refused it",
        [SIM_MISS_IDLE] = "its nodes need no cpu time; set \"cpu\" in their \"host\"",
        [SIM_MISS_SAME] = "it changed nothing",
        [SIM_MISS_DOWN] = "its nodes were down",
        [SIM_MISS_TARGET] = "it selected no node at that time; absent nodes are not selected",
        [SIM_MISS_CALL] = "its nodes did not make that call in time",
        [SIM_MISS_CONDITION] = "its condition was never met",
        [SIM_MISS_TIME] = "the run ended first",
    };
    char when[SIM_NAME_MAX + 80] = "";
    if (f->tie.present) {
        SIM_APPEND(when, "%s %s%s%s", f->tie.after ? "after" : "before",
                   sim_call_names[f->tie.call],
                   !f->tie.file[0]                ? ""
                   : f->tie.call == SIM_CALL_SEND ? " to "
                                                  : " of ",
                   f->tie.file);
    } else {
        SIM_APPEND(when, "%s %s", f->when.present || f->spread_ns ? "from" : "at",
                   sim_measure_text(f->at_ns, SIM_UNIT_NS, (char[32]){0}));
    }
    char measure[SIM_NAME_MAX] = "faults_";
    SIM_APPEND(measure, "%s", sim_fault_kind_name(f->kind));
    /* It reached its nodes, whose state depends on the seed and on the other faults. */
    const bool by_chance = miss <= SIM_MISS_DOWN && f->kind != SIM_FAULT_ADMIN_SET;
    const bool waited = miss > SIM_MISS_DOWN && miss < SIM_MISS_TIME;
    const bool accepted = j->accepts_all || (by_chance && others_struck) || miss == SIM_MISS_SOME ||
                          (waited && j->states_demands) ||
                          limits(j->scenario, (const char *const[]){"faults", measure, NULL});
    gaps_note(j->gaps, accepted, GAP_NO_EFFECT,
              "the fault \"%s\" %s never took effect%s%s, because %s", sim_fault_kind_name(f->kind),
              when, miss == SIM_MISS_SOME ? " on some of its nodes" : "", j->runs, reasons[miss]);
}

/* An action with several settings is a fault for each, and may restate some. */
static bool is_restated(const struct sim_plan *plan, uint32_t fault, const uint8_t *misses)
{
    const struct sim_fault *f = &plan->faults[fault];
    bool found = false;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *g = &plan->faults[i];
        found |= g->kind == SIM_FAULT_ADMIN_SET && g->at_ns == f->at_ns &&
                 memcmp(&g->targets, &f->targets, sizeof f->targets) == 0 &&
                 misses[i] != SIM_MISS_SAME;
    }
    return found && f->kind == SIM_FAULT_ADMIN_SET && misses[fault] == SIM_MISS_SAME;
}

static void add_ineffective(const struct judged *j, const uint8_t *misses)
{
    const struct sim_plan *plan = &j->scenario->plan;
    const size_t count = evidence_bytes(plan) - faults_at(plan);
    bool struck = false;
    for (size_t i = 0; i < count; i++) {
        struck |=
            !misses[i] && (i >= plan->fault_count ||
                           !(sim_fault_infos[plan->faults[i].kind].flags & SIM_FAULT_OF_NOTHING));
    }
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        if (misses[i] && !is_restated(plan, i, misses)) {
            add_fault(j, &plan->faults[i], misses[i], struck);
        }
    }
    misses += plan->fault_count;
    const bool accepted =
        j->accepts_all || struck || limits(j->scenario, (const char *const[]){"faults", NULL});
    for (uint32_t i = 0; i < plan->fate_count; i++, misses++) {
        const struct sim_fate_override *o = &plan->fates[i];
        if (*misses) {
            gaps_note(j->gaps, accepted, GAP_NO_EFFECT,
                      "the fate of message %" PRIu64 " from %s to %s never took effect%s, because "
                      "that message was not sent",
                      o->ordinal, plan->nodes[o->from].name, plan->nodes[o->to].name, j->runs);
        }
    }
    if (plan->swarm_count > 0 && *misses) {
        /* By design, some seeds have no fault. */
        gaps_note(j->gaps, accepted || !j->many, GAP_NO_EFFECT,
                  "the swarm drew no fault that took effect%s", j->runs);
    }
}

void evidence_gaps(const struct scenario *scenario, const uint8_t *evidence, bool many,
                   struct gaps *gaps)
{
    const struct sim_plan *plan = &scenario->plan;
    const struct judged j = {.scenario = scenario,
                             .runs = many ? " in any run" : "",
                             .many = many,
                             .accepts_all = !evidence[1] || plan->check_count == 0,
                             .states_demands =
                                 many && scenario->seeds && scenario->over_seeds_count,
                             .gaps = gaps};
    if (evidence[0] == ONLY_SURVIVAL) {
        gaps_note(gaps, true, GAP_NOTHING_TESTED,
                  "any check other than crash_free and message_storm");
    } else if (evidence[0] == NO_CHECK) {
        gaps_note(gaps, j.accepts_all || j.states_demands, GAP_NOTHING_TESTED, "no check was %s%s",
                  plan->check_count ? "tested" : "on", j.runs);
    }
    for (uint32_t group = 0; group < plan->group_count; group++) {
        add_unanswered(&j, group, evidence);
        add_missed_goals(&j, group, &evidence[goals_at(plan, group)]);
    }
    add_ineffective(&j, &evidence[faults_at(plan)]);
}

const char *evidence_conclusion(bool met, const struct gaps *gaps)
{
    return !met ? "An expectation was NOT met"
           : gaps->inconclusive
               ? "Inconclusive: nothing failed, but the scenario was NOT fully tested"
           : gaps->count ? "The expectations were met, apart from what was not tested"
                         : "Every expectation was met";
}

void evidence_gaps_of_run(const struct scenario *scenario, const struct sim_world *world,
                          struct gaps *gaps)
{
    if (sim_world_ended_early(world)) {
        return; /* It has no all-clear, and the cause of its end explains what it lacks. */
    }
    uint8_t *evidence = calloc(evidence_bytes(&scenario->plan), 1);
    if (!evidence) {
        gaps_add(gaps, GAP_NOTHING_TESTED, "there was no memory to examine the run");
        return;
    }
    evidence_of_run(&scenario->plan, world, evidence);
    evidence_gaps(scenario, evidence, false, gaps);
    free(evidence);
}
