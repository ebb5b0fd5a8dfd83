#include "scenarios/src/run/outcome.h"

#include <cjson/cJSON.h>
#include <stdlib.h>

#include "sim/base/gist.h"
#include "sim/plan/configuration.h"
#include "sim/plan/product.h"

bool outcome_is_finding(uint32_t verdict)
{
    return verdict == SIM_VIOLATED || verdict == SIM_STUCK;
}

bool outcome_check_met(uint32_t expected, uint32_t verdict)
{
    switch (expected) {
    case SIM_EXPECT_NOTHING:
        return !outcome_is_finding(verdict) && verdict != SIM_UNKNOWN;
    case SIM_EXPECT_SOMETIMES:
        return verdict == SIM_HOLDS || verdict == SIM_VIOLATED || verdict == SIM_VACUOUS;
    default:
        return verdict == expected;
    }
}

bool outcome_expects_finding(const struct sim_plan_check *check)
{
    return outcome_is_finding(check->expected) || check->expected == SIM_EXPECT_SOMETIMES;
}

/* NULL unless it is a check of the group's kind. */
static const struct sim_check_kind *own_kind(const struct sim_plan *plan,
                                             const struct sim_plan_check *c)
{
    return sim_check_is_own(c->check)
               ? &sim_plan_group_kind(plan, c->group)->checks[c->check - SIM_CHECKS_OF_KIND]
               : NULL;
}

/* Does the check report a crash, in the node's own words? */
static bool quotes(const struct sim_plan *plan, const struct sim_plan_check *c)
{
    return c->check == SIM_CHECK_CRASH_FREE || (own_kind(plan, c) && own_kind(plan, c)->quotes);
}

/* Mark a group, and all that it names or that name it, in turn. */
static void mark_system(const struct sim_plan *plan, uint32_t group, struct sim_node_set *groups)
{
    sim_node_set_add(groups, group);
    for (uint32_t g = 0; g < plan->group_count; g++) {
        if (!sim_node_set_has(groups, g) &&
            (sim_group_names(plan, g, group) || sim_group_names(plan, group, g))) {
            mark_system(plan, g, groups);
        }
    }
}

bool outcome_same_system(const struct sim_plan *plan, uint32_t a, uint32_t b)
{
    struct sim_node_set system = {{0}};
    mark_system(plan, a, &system);
    return sim_node_set_has(&system, b);
}

/* With `hopeful`, an expected violation counts before it has happened. */
static bool is_accepted(const struct sim_world *world, const struct sim_plan_check *check,
                        bool hopeful)
{
    const struct sim_plan *plan = sim_world_plan(world);
    if (!check->by_default || quotes(plan, check) ||
        !sim_world_check(world, check->group, check->check)->violated) {
        return false;
    }
    bool has_chosen = false;
    bool has_bug = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (sim_check_is_bound(c->check) || !outcome_same_system(plan, check->group, c->group)) {
            continue;
        }
        if (outcome_expects_finding(c) &&
            (hopeful || sim_world_check(world, c->group, c->check)->violated)) {
            return true;
        }
        has_chosen |= !c->by_default && sim_check_is_own(c->check);
        has_bug |= sim_group_node(plan, c->group)->bugs != 0;
    }
    return has_chosen && !has_bug && own_kind(plan, check) && own_kind(plan, check)->is_trade_off;
}

uint32_t outcome_expected(const struct sim_world *world, const struct sim_plan_check *check)
{
    const uint32_t verdict = sim_world_check(world, check->group, check->check)->verdict;
    return outcome_is_finding(verdict) && is_accepted(world, check, false) ? verdict
                                                                           : check->expected;
}

bool outcome_is_met(const struct sim_world *world, const struct sim_plan_check *check)
{
    return outcome_check_met(outcome_expected(world, check),
                             sim_world_check(world, check->group, check->check)->verdict);
}

bool outcome_met(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        if (!outcome_is_met(world, &plan->checks[i])) {
            return false;
        }
    }
    /* A limit makes verdicts unknown. A run without checks has no verdict that could show it. */
    return plan->check_count > 0 || sim_world_limit(world) == SIM_LIMIT_NONE;
}

struct outcome_failure outcome_failure_of(const struct sim_world *world,
                                          const struct sim_plan_check *check)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const struct sim_check_state *state = sim_world_check(world, check->group, check->check);
    /* A hunt may end before the verdict is final. */
    struct outcome_failure failure = {.check = sim_check_name(plan, check->group, check->check),
                                      .verdict = state->violated && !state->judged ? SIM_VIOLATED
                                                                                   : state->verdict,
                                      .quotes = quotes(plan, check)};
    memcpy(failure.detail, state->detail, sizeof failure.detail);
    return failure;
}

bool outcome_same_failure(const struct outcome_failure *a, const struct outcome_failure *b)
{
    const bool of_test = SIM_RUNS_PROGRAMS && strstr(a->check.text, "tests_pass");
    return strcmp(a->check.text, b->check.text) == 0 && a->verdict == b->verdict &&
           (!(a->quotes || b->quotes) ||
            (of_test ? sim_same_assertion : sim_same_gist)(a->detail, b->detail));
}

const struct sim_plan_check *outcome_repeats(const struct sim_world *world,
                                             const struct outcome_failure *failure)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (sim_world_check(world, c->group, c->check)->violated &&
            sim_check_is_called(plan, c, failure->check.text)) {
            struct outcome_failure own = outcome_failure_of(world, c);
            own.check = failure->check;
            if (outcome_same_failure(&own, failure)) {
                return c;
            }
        }
    }
    return NULL;
}

const struct sim_plan_check *outcome_first_violated(const struct sim_world *world, const char *name)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const struct sim_plan_check *found = NULL;
    uint64_t first = UINT64_MAX;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        if (state->violated && state->event < first && sim_check_is_called(plan, c, name) &&
            (strcmp(name, "all") != 0 || !is_accepted(world, c, !sim_world_has_ended(world)))) {
            found = c;
            first = state->event;
        }
    }
    return found;
}

const struct sim_plan_check *outcome_subject(const struct scenario *scenario)
{
    const struct sim_plan *plan = &scenario->plan;
    const cJSON *expect = cJSON_GetObjectItemCaseSensitive(scenario->tree, "expect");
    for (const cJSON *entry = expect ? expect->child : NULL;; entry = entry->next) {
        for (uint32_t i = 0; i < plan->check_count; i++) {
            const struct sim_plan_check *c = &plan->checks[i];
            if (outcome_is_finding(c->expected) &&
                (!entry || sim_check_is_called(plan, c, entry->string))) {
                return c;
            }
        }
        if (!entry) {
            return NULL;
        }
    }
}

uint32_t outcome_checks_off(const struct sim_plan *plan,
                            void (*visit)(void *context, const char *name), void *context)
{
    struct sim_plan all = *plan; /* With a list of its own. */
    uint32_t count = 0;
    all.checks = NULL;
    all.check_count = 0;
    const bool listed = sim_plan_add_all_checks(&all, false);
    for (uint32_t i = 0; listed && i < all.check_count; i++) {
        const struct sim_plan_check *c = &all.checks[i];
        if (!sim_plan_check(plan, c->group, c->check)) {
            count++;
            if (visit) {
                visit(context, sim_check_name(plan, c->group, c->check).text);
            }
        }
    }
    free(all.checks);
    return count;
}
