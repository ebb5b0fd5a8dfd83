/* The checks of a run, and the verdict that each must have. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/values/bound.h"
#include "sim/plan/checks.h"
#include "sim/plan/product.h"

#include <stdio.h>

#define SETTLE_NS (10 * SIM_S) /* The default time for liveness and convergence after healing. */

/* For a group with an error the kind, and so its checks, may be unknown. */
static bool is_check(const struct load *l, const char *name)
{
    return sim_check_exists(l->plan, name) || !l->groups_are_known;
}

/* Does an earlier element of the array have the same text? */
static bool is_repeated(const struct json_at *at)
{
    for (const cJSON *json = at->parent->json->child; json != at->json; json = json->next) {
        if (cJSON_IsString(json) && strcmp(json->valuestring, at->json->valuestring) == 0) {
            return true;
        }
    }
    return false;
}

/* Add the checks with this name, with their expected verdict. */
static void add(struct load *l, const char *name, uint32_t expected)
{
    for (uint32_t g = 0; g < l->plan->group_count; g++) {
        const uint32_t number = sim_check_meant(l->plan, g, name);
        struct sim_plan_check *check =
            number == SIM_NOBODY ? NULL : sim_plan_add_check(l->plan, g, number);
        if (check) {
            check->expected = expected;
        }
        l->out_of_memory |= number != SIM_NOBODY && !check;
    }
}

static void add_all(struct load *l, bool settles)
{
    l->out_of_memory |= !sim_plan_add_all_checks(l->plan, settles);
}

static void load_one(struct load *l, const struct json_at *at)
{
    const char *name;
    if (!load_text(l, at, &name)) {
        return;
    }
    struct suggestion suggestion = {.word = name};
    struct sim_measure measure;
    if (sim_measure_find(l->plan, name, &measure)) {
        load_error(l, at, "\"%s\" is a measure, not a check; give it a limit in \"expect\"", name);
    } else if (strcmp(name, "all") == 0) {
        add_all(l, true);
    } else if (!is_check(l, name)) {
        suggest_checks(&suggestion, l->plan);
        load_unknown(l, at, "check", &suggestion, "see `fallacy list checks`");
    } else if (is_repeated(at)) {
        load_error(l, at, "the check \"%s\" is in the list already", name);
    } else {
        add(l, name, SIM_EXPECT_NOTHING);
    }
}

/* "all", or an array of names, which may include "all". */
static void load_enabled(struct load *l, const struct json_at *at)
{
    if (cJSON_IsString(at->json) && strcmp(at->json->valuestring, "all") == 0) {
        add_all(l, true);
        return;
    }
    if (!cJSON_IsArray(at->json)) {
        load_expected(l, at, "\"all\" or an array of checks; see `fallacy list checks`");
        return;
    }
    JSON_EACH (element, at) {
        load_one(l, &element);
    }
}

static bool load_verdict(struct load *l, const struct json_at *at, uint32_t *verdict)
{
    static const char *names[SIM_VERDICT_COUNT + 2];
    for (uint32_t i = 0; i < SIM_VERDICT_COUNT; i++) {
        names[i] = sim_verdict_name(i);
    }
    names[SIM_VERDICT_COUNT] = "sometimes";
    uint32_t choice = 0;
    if (!load_choice(l, at, "verdict", names, &choice)) {
        return false;
    }
    *verdict = choice == SIM_VERDICT_COUNT ? SIM_EXPECT_SOMETIMES : choice;
    return true;
}

/* Are all checks with this name in the list? */
static bool all_are_listed(const struct sim_plan *plan, const char *name)
{
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const uint32_t number = sim_check_meant(plan, g, name);
        if (number != SIM_NOBODY && !sim_plan_check(plan, g, number)) {
            return false;
        }
    }
    return true;
}

/* "write_outage_max": "<= 10s", "crashes": 0 */
static void load_bound(struct load *l, const struct json_at *at, const struct sim_measure *measure)
{
    const struct sim_metric_info info = sim_measure_info(l->plan, measure);
    struct sim_bound bound = {.relation = SIM_EQUAL};
    char problem[UNITS_PROBLEM_MAX];
    uint32_t group;
    /* Zero needs no unit. */
    if (cJSON_IsNumber(at->json) && (info.unit == SIM_UNIT_COUNT || at->json->valuedouble == 0)) {
        if (!load_count(l, at, 0, JSON_INTEGER_MAX, &bound.value)) {
            return;
        }
    } else if (!cJSON_IsString(at->json)) {
        load_expected(l, at, "a limit such as \"<= 10s\"");
        return;
    } else {
        const char *wrong = bound_parse(at->json->valuestring, &info, &bound, problem);
        if (wrong) {
            load_error(l, at, "invalid limit: %s", wrong);
            return;
        }
    }
    const uint32_t number = sim_check_of_measure(measure, &group);
    struct sim_plan_check *check =
        group < l->plan->group_count ? sim_plan_add_check(l->plan, group, number) : NULL;
    if (check) {
        check->expected = SIM_HOLDS;
        check->bound = bound;
    }
    l->out_of_memory |= group < l->plan->group_count && !check;
}

/* Measures are suggested, too. */
static void load_unknown_expectation(struct load *l, const struct json_at *at)
{
    struct suggestion suggestion = {.word = at->key};
    struct sim_measure_name name;
    suggest_checks(&suggestion, l->plan);
    suggest_measures(&suggestion, l->plan, &name);
    char nearest[160] = ". See `fallacy list checks` and `fallacy list measures`";
    if (suggestion.nearest) {
        (void)snprintf(nearest, sizeof nearest, "; did you mean \"%s\"?", suggestion.nearest);
    }
    load_error_key(l, at, "there is no check or measure \"%.60s\"%s", at->key, nearest);
}

static void load_expectation(struct load *l, const struct json_at *at, bool checks_are_listed)
{
    const char *name = at->key;
    uint32_t expected = SIM_EXPECT_NOTHING;
    struct sim_measure measure;
    if (sim_measure_find(l->plan, name, &measure)) {
        load_bound(l, at, &measure);
        return;
    }
    if (!is_check(l, name)) {
        load_unknown_expectation(l, at);
        return;
    }
    if (checks_are_listed && !all_are_listed(l->plan, name)) {
        load_error_key(l, at, "the check \"%s\" is not among \"checks\", so it has no verdict",
                       name);
    }
    if (load_verdict(l, at, &expected)) {
        add(l, name, expected);
    }
}

/* Names with a group are applied last, since they take precedence over names for all groups. */
static void load_expectations(struct load *l, const struct json_at *at, bool checks_are_listed)
{
    if (!cJSON_IsObject(at->json)) {
        load_expected(l, at, "an object such as {\"election_safety\": \"holds\"}");
        return;
    }
    for (int of_one = 0; of_one < 2; of_one++) {
        JSON_EACH (member, at) {
            if ((strchr(member.key, '.') != NULL) == (of_one == 1)) {
                load_expectation(l, &member, checks_are_listed);
            }
        }
    }
}

/* Each {name} in the answer must be a measure. */
static void check_answer(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "answer");
    const char *text = l->groups_are_known ? l->scenario->answer : NULL;
    for (; text && (text = strchr(text, '{')) && strchr(text, '}'); text = strchr(text, '}')) {
        char name[sizeof(struct sim_measure_name)];
        struct sim_measure measure;
        (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(text + 1, "}"), text + 1);
        if (!sim_measure_find(l->plan, name, &measure)) {
            struct suggestion suggestion = {.word = name};
            struct sim_measure_name nearest;
            suggest_measures(&suggestion, l->plan, &nearest);
            load_unknown(l, &at, "measure", &suggestion, "see `fallacy list measures`");
        }
    }
}

/* Real servers need longer. */
static uint64_t default_settle_ns(const struct sim_plan *plan)
{
    uint64_t settle_ns = SETTLE_NS;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = sim_plan_group_kind(plan, g);
        if (kind && kind->product && kind->product->settle_ns > settle_ns) {
            settle_ns = kind->product->settle_ns;
        }
    }
    return settle_ns;
}

void load_checks(struct load *l, const struct json_at *root)
{
    const struct json_at checks = json_member(root, "checks");
    const struct json_at expect = json_member(root, "expect");
    const struct json_at settle = json_member(root, "settle");
    if (checks.json) {
        load_enabled(l, &checks);
    }
    if (expect.json) {
        /* An empty list means: only the checks in "expect". */
        load_expectations(l, &expect,
                          checks.json && (checks.json->child || !cJSON_IsArray(checks.json)));
    }
    if (!checks.json) {
        add_all(l, false);
        for (uint32_t i = 0; i < l->plan->check_count; i++) {
            l->plan->checks[i].by_default = l->plan->checks[i].expected == SIM_EXPECT_NOTHING;
        }
    }
    check_answer(l, root);
    const bool settles = sim_plan_settles(l->plan);
    if (settle.json) {
        load_quantity(l, &settle, UNITS_DURATION, &l->plan->settle_ns);
    } else if (settles) {
        l->plan->settle_ns = default_settle_ns(l->plan);
    }
    if (settle.json && l->plan->settle_ns == 0 && settles) {
        load_error(l, &settle, "the check %s needs a \"settle\" time of more than 0s",
                   sim_plan_checks(l->plan, SIM_CHECK_LIVENESS) ? "liveness" : "convergence");
    }
}
