/* The outcome of a run: verdicts compared with expectations. */
#ifndef SCENARIOS_OUTCOME_H
#define SCENARIOS_OUTCOME_H

#include "scenarios/src/scenario.h"
#include "sim/world/world.h"

/* Does this verdict meet the scenario's expectation? Without an expectation, all verdicts do except
 * violated, stuck and unknown. In a single run `sometimes` is met by holds, violated and
 * vacuous. */
bool outcome_check_met(uint32_t expected, uint32_t verdict);

/* Are two groups one system: does one name the other, directly or through further groups? */
bool outcome_same_system(const struct sim_plan *plan, uint32_t a, uint32_t b);

/* The verdict that a check of the world's plan must have. That is the scenario's expectation, or
 * the check's own finding if the scenario accepts it without naming the check:
 *
 * 1. A violation that the scenario expects has causes and consequences that other checks see. So it
 *    covers the default checks of its system, except crash_free.
 * 2. A scenario that expects a verdict of a model's own check has chosen what it asks of that
 *    system. So it accepts the trade-offs that it does not name, unless it plants a bug. */
uint32_t outcome_expected(const struct sim_world *world, const struct sim_plan_check *check);
/* Has the check that verdict, and have all checks? */
bool outcome_is_met(const struct sim_world *world, const struct sim_plan_check *check);
bool outcome_met(const struct sim_world *world);

/* Is it a finding: violated or stuck, whether expected or not? */
bool outcome_is_finding(uint32_t verdict);
/* Does the scenario expect a finding of this check, at least in some seeds? */
bool outcome_expects_finding(const struct sim_plan_check *check);

/* How a check failed. Two failures are the same if they have the same check and verdict and, where
 * the check quotes a node, the same message. Numbers in it do not matter, except those after a
 * colon, which are source lines. */
struct outcome_failure {
    struct sim_check_name check;
    uint32_t verdict;
    bool quotes;
    char detail[SIM_DETAIL_MAX];
};
struct outcome_failure outcome_failure_of(const struct sim_world *world,
                                          const struct sim_plan_check *check);
bool outcome_same_failure(const struct outcome_failure *a, const struct outcome_failure *b);
/* The check of a run that has this failure; NULL if none has. Its plan may have other groups. */
const struct sim_plan_check *outcome_repeats(const struct sim_world *world,
                                             const struct outcome_failure *failure);
/* The first check of this name that the run has violated so far; NULL if there is none. "all"
 * leaves out those that the scenario accepts without naming them, or may yet accept. */
const struct sim_plan_check *outcome_first_violated(const struct sim_world *world,
                                                    const char *name);

/* The check that a scenario demonstrates: the first in "expect" that is to be violated or stuck,
 * which is where `fallacy shrink` writes its target. NULL if there is none. */
const struct sim_plan_check *outcome_subject(const struct scenario *scenario);

/* Call `visit`, unless it is NULL, with the name of each check that is on by default but that the
 * plan's list of checks leaves out. Returns their number. */
uint32_t outcome_checks_off(const struct sim_plan *plan,
                            void (*visit)(void *context, const char *name), void *context);

#endif
