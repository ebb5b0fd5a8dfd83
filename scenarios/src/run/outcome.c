#include "scenarios/src/run/outcome.h"

#include <cjson/cJSON.h>
#include <stdlib.h>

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

bool outcome_met(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (!outcome_check_met(c->expected, sim_world_check(world, c->group, c->check)->verdict)) {
            return false;
        }
    }
    /* A limit makes verdicts unknown. A run without checks has no verdict that could show it. */
    return plan->check_count > 0 || sim_world_limit(world) == SIM_LIMIT_NONE;
}

static const char digits[] = "0123456789";

static bool is_digit(char c)
{
    return c && strchr(digits, c);
}

bool outcome_same_crash(const char *a, const char *b)
{
    for (char before = ' ';; before = *a++, b++) {
        if ((is_digit(*a) || is_digit(*b)) && !is_digit(before) && before != ':') {
            a += strspn(a, digits);
            b += strspn(b, digits);
        }
        if (*a != *b || !*a) {
            return *a == *b;
        }
    }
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
