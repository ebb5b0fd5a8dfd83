/* Loads the user's scenario, which may state only its nodes, and the declarations of their kinds.
 */
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/given.h"
#include "cli/hunt/declaration.h"
#include "cli/hunt/draw.h"
#include "cli/hunt/tree.h"
#include "reports/base/errors.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"
#include "sim/plan/measures.h"

#define COUNT_MAX 9

static const char families[] =
#include "cli/hunt/families.def"
    ;

/* The user's --set values, and then those that make a scenario of only nodes complete. */
struct completion {
    struct option_list all;
    char texts[2 * HUNT_GROUPS_MAX + 3][SIM_NAME_MAX + 32];
    size_t count;
};

static char *next_text(struct completion *c)
{
    c->all.items[c->all.count++] = c->texts[c->count];
    return c->texts[c->count++];
}

static bool has_test(const cJSON *nodes)
{
    const cJSON *group;
    bool found = false;
    cJSON_ArrayForEach(group, nodes)
    {
        found |= tree_text(group, "kind") && strcmp(tree_text(group, "kind"), "test") == 0;
    }
    return found;
}

static void complete(cJSON *tree, struct completion *c)
{
    static const char *const required[][2] = {
        {"title", "Hunt"}, {"why", "Hunt"}, {"duration", "1h"}};
    const cJSON *nodes = tree_get(tree, "nodes");
    for (size_t i = 0; i < sizeof required / sizeof *required - has_test(nodes); i++) {
        if (!tree_get(tree, required[i][0])) {
            sim_append(next_text(c), sizeof *c->texts, "%s=%s", required[i][0], required[i][1]);
        }
    }
    for (int i = 0; i < cJSON_GetArraySize(nodes) && i < HUNT_GROUPS_MAX; i++) {
        cJSON *group = cJSON_GetArrayItem(nodes, i);
        const char *kind = tree_text(group, "kind");
        if (kind && !tree_get(group, "name")) {
            const char *name = cJSON_GetArraySize(nodes) == 1 && !has_test(nodes) ? "n" : kind;
            tree_set(group, "name", cJSON_CreateString(name));
            sim_append(next_text(c), sizeof *c->texts, "nodes[%d].name=%s", i, name);
        }
    }
}

static void add_counts(const cJSON *nodes, struct completion *c, int count)
{
    for (int i = 0; i < cJSON_GetArraySize(nodes) && i < HUNT_GROUPS_MAX; i++) {
        const cJSON *group = cJSON_GetArrayItem(nodes, i);
        if (cJSON_IsObject(group) && !tree_get(group, "count")) {
            char *text = next_text(c);
            text[0] = '\0';
            sim_append(text, sizeof *c->texts, "nodes[%d].count=%d", i, count);
        }
    }
}

static bool loads_with(const char *file, const struct completion *c)
{
    struct scenario scenario;
    const bool loads = given_load(&scenario, file, c->all.items, c->all.count) == SIM_OK;
    scenario_release(&scenario);
    return loads;
}

/* Groups without a count stand in with three nodes. If the scenario needs more, as when it names
 * n5, they keep the smallest odd count that will do. */
static void find_counts(cJSON *nodes, const char *file, struct completion *c)
{
    const struct completion before = *c;
    for (int count = 3; count <= COUNT_MAX; count += 2) {
        add_counts(nodes, c, count);
        if (loads_with(file, c)) {
            for (cJSON *group = nodes->child; group && count > 3; group = group->next) {
                if (!tree_get(group, "count")) {
                    tree_set(group, "count", cJSON_CreateNumber(count));
                }
            }
            return;
        }
        *c = before;
    }
    add_counts(nodes, c, 3);
}

/* The first load shows what is missing. The second shows whether groups of one node will do, for
 * those without a count. The last reports errors in place. */
static bool load_stated(struct hunt_system *system, const char *file,
                        const struct option_list *sets)
{
    struct completion c = {.count = 0};
    c.all.items = calloc(sets->count + sizeof c.texts / sizeof *c.texts, sizeof(char *));
    if (!c.all.items) {
        errors_no_memory();
        return false;
    }
    for (; c.all.count < sets->count; c.all.count++) {
        c.all.items[c.all.count] = sets->items[c.all.count];
    }
    (void)!given_load(&system->stated, file, sets->items, sets->count);
    system->tree = cJSON_Duplicate(system->stated.tree, true);
    scenario_release(&system->stated);
    if (cJSON_IsObject(system->tree)) {
        cJSON *nodes = tree_get(system->tree, "nodes");
        complete(system->tree, &c);
        if (!has_test(nodes) && (cJSON_GetArraySize(nodes) == 1 || !loads_with(file, &c))) {
            find_counts(nodes, file, &c);
        }
    }
    const bool loads = options_load(&system->stated, file, &c.all);
    free((void *)c.all.items);
    return loads;
}

static bool add_families(struct hunt_system *system, uint32_t group, const char *names)
{
    while (names) {
        char name[64] = "";
        SIM_APPEND(name, "%.*s", (int)strcspn(names, ","), names);
        if (!tree_get(system->families, name)) {
            char known[400] = "";
            for (const cJSON *family = system->families->child; family; family = family->next) {
                SIM_APPEND(known, "%s%s", known[0] ? ", " : "", family->string);
            }
            return errors_add("--survives: there is no fault family '%s'; there are %s", name,
                              known);
        }
        (void)cJSON_AddItemToArray(tree_array(system->declared[group], "survives"),
                                   cJSON_CreateString(name));
        names = strchr(names, ',') ? strchr(names, ',') + 1 : NULL;
    }
    return true;
}

/* A scenario with a title and a duration was written for `run`. Its limits hold only under its own
 * faults, its checks only with safe settings, and its faults name a single node without a number.
 */
static void adapt_whole_scenario(struct hunt_system *system)
{
    cJSON *expect = tree_get(system->tree, "expect");
    char names[400] = "";
    struct sim_measure measure;
    system->stays_safe = true;
    for (cJSON *item = expect ? expect->child : NULL, *next; item; item = next) {
        next = item->next;
        if (sim_measure_find(&system->stated.plan, item->string, &measure)) {
            SIM_APPEND(names, "%s%s", names[0] ? ", " : "", item->string);
            cJSON_Delete(cJSON_DetachItemViaPointer(expect, item));
        }
    }
    if (names[0]) {
        errors_note("these limits are not checked, because a hunt adds faults: %s", names);
    }
    cJSON *nodes = tree_get(system->tree, "nodes");
    for (cJSON *group = nodes->child; group && system->stated.plan.group_count > 1;
         group = group->next) {
        if (!tree_get(group, "count") &&
            (tree_get(system->tree, "faults") || tree_get(system->tree, "topology"))) {
            tree_set(group, "count", cJSON_CreateNumber(1));
        }
    }
}

/* Has any group this setting, or a .properties file? */
static bool is_mentioned(const struct hunt_system *system, const char *name)
{
    const cJSON *group;
    const cJSON *setting;
    bool found = false;
    cJSON_ArrayForEach(group, tree_get(system->tree, "nodes"))
    {
        cJSON_ArrayForEach(setting, tree_get(group, "config"))
        {
            found |= strcmp(setting->string, name) == 0 || strstr(setting->string, ".properties");
        }
    }
    return found;
}

/* A setting may also come from a .properties file, or from a group that shares its settings. */
static cJSON *fixed_settings(const struct hunt_system *system, uint32_t group)
{
    const struct sim_plan_node *node = sim_group_node(&system->stated.plan, group);
    cJSON *fixed = cJSON_CreateObject();
    tree_merge(fixed,
               tree_get(cJSON_GetArrayItem(tree_get(system->tree, "nodes"), (int)group), "config"));
    for (uint32_t i = 0; i < node->kind->setting_count; i++) {
        const struct sim_value standard = sim_setting_standard(node, i);
        const char *name = node->kind->settings[i].name;
        if (!tree_get(fixed, name) && is_mentioned(system, name) &&
            (node->settings[i].low != standard.low || node->settings[i].high != standard.high)) {
            (void)cJSON_AddArrayToObject(fixed, name); /* It equals no declared value. */
        }
    }
    /* The variants' timeouts are meant for the machines that a hunt draws. */
    const char *timeout = tree_text(system->declared[group], "timeout_setting");
    if (timeout && system->round_trip_ns >
                       tree_time(system->declared[group], "timeout", DECLARATION_TIMEOUT_NS) / 8) {
        (void)tree_array(fixed, timeout);
    }
    return fixed;
}

uint64_t hunt_timeout(const struct hunt_system *system, uint32_t group, uint64_t timeout_ns)
{
    const struct sim_plan_node *node = sim_group_node(&system->stated.plan, group);
    const char *name = tree_text(system->declared[group], "timeout_setting");
    const uint32_t setting = name ? sim_setting_named(node->kind, name) : SIM_NOBODY;
    if (setting != SIM_NOBODY && tree_get(system->fixed[group], name)) {
        const bool in_ms = node->kind->settings[setting].type == SIM_SETTING_COUNT;
        timeout_ns = (uint64_t)node->settings[setting].high * (in_ms ? SIM_MS : 1);
    }
    return timeout_ns < SIM_MS ? SIM_MS : timeout_ns > 3600 * SIM_S ? 3600 * SIM_S : timeout_ns;
}

/* Such a system may never make progress, and that is no bug of its code. */
static void note_slow_machines(const struct hunt_system *system, uint32_t group)
{
    const char *name = tree_text(system->declared[group], "timeout_setting");
    const uint64_t timeout_ns = hunt_timeout(
        system, group, tree_time(system->declared[group], "timeout", DECLARATION_TIMEOUT_NS));
    if (name && system->round_trip_ns > timeout_ns / 3) {
        errors_note("a round trip with a sync takes up to %s on the stated machines, so %s may be "
                    "too short for any progress; consider a longer one",
                    units_format(tree_round(system->round_trip_ns), UNITS_DURATION).text, name);
    }
}

/* The ninth decile. */
static uint64_t at_least(uint64_t time_ns, const struct sim_dist *dist)
{
    const uint64_t high_ns = sim_dist_sample(dist, UINT64_MAX / 10 * 9, UINT64_MAX / 10 * 9);
    return high_ns > time_ns ? high_ns : time_ns;
}

static uint64_t round_trip(const struct sim_plan *plan)
{
    uint64_t delay_ns = 0;
    uint64_t sync_ns = 0;
    for (size_t i = 0; i < (size_t)plan->zone_count * plan->zone_count; i++) {
        delay_ns = plan->base_ns[i] > delay_ns ? plan->base_ns[i] : delay_ns;
    }
    for (uint32_t i = 0; i < plan->link_count; i++) {
        delay_ns = at_least(delay_ns, &plan->links[i].change.knobs.latency);
    }
    for (uint32_t i = 0; i < plan->node_count; i++) {
        sync_ns = at_least(sync_ns, &plan->nodes[i].host.disk.sync_latency);
    }
    const uint64_t sum_ns = sim_add_sat(sim_add_sat(delay_ns, delay_ns), sync_ns);
    return sum_ns < 3600 * SIM_S ? sum_ns : 3600 * SIM_S;
}

/* Does `expect` name a check that the part, or a variant in it, promises only in safe runs? */
static bool expects_safe_check(const cJSON *expect, const cJSON *part)
{
    const cJSON *item;
    bool found = false;
    cJSON_ArrayForEach(item, expect)
    {
        const char *dot = strrchr(item->string, '.');
        found |= declaration_lists(part, "safe_checks", "all") ||
                 declaration_lists(part, "safe_checks", dot ? dot + 1 : item->string);
    }
    return found;
}

/* The groups that have operations and serve no other group. Two that name each other, such as a
 * primary's group and its monitors, are partners. None if nodes generate the load. */
static uint32_t askable_groups(const struct sim_plan *plan)
{
    uint32_t askable = 0;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = sim_plan_group_kind(plan, g);
        bool fits = false;
        for (uint32_t f = 0; f < SIM_FUNCTIONS_MAX; f++) {
            fits |= sim_operation_type(kind, f) != NULL;
        }
        for (uint32_t other = 0; other < plan->group_count; other++) {
            fits &= !sim_group_names(plan, other, g) || sim_group_names(plan, g, other);
        }
        if (kind->generates_load) {
            return 0;
        }
        askable |= (uint32_t)fits << g;
    }
    return askable;
}

static bool list_all_checks(struct hunt_system *system)
{
    struct sim_plan plan;
    if (sim_plan_copy(&plan, &system->stated.plan) != SIM_OK) {
        return errors_no_memory();
    }
    plan.check_count = 0;
    const bool added = sim_plan_add_all_checks(&plan, true);
    for (uint32_t g = 0; g < plan.group_count; g++) {
        system->all_checks[g] = cJSON_CreateArray();
        /* The plan does not have the drawn clients yet. */
        if ((system->askable >> g & 1) && !sim_plan_group_kind(&plan, g)->product) {
            (void)cJSON_AddItemToArray(system->all_checks[g], cJSON_CreateString("liveness"));
        }
    }
    for (const struct sim_plan_check *c = plan.checks; added && c < plan.checks + plan.check_count;
         c++) {
        const char *name = sim_check_info(&plan, c->group, c->check).name;
        (void)cJSON_AddItemToArray(system->all_checks[c->group], cJSON_CreateString(name));
    }
    sim_plan_release(&plan);
    return added || errors_no_memory();
}

bool hunt_system_load(struct hunt_system *system, const char *file, const struct option_list *sets,
                      const struct hunt_options *options)
{
    *system = (struct hunt_system){.families = cJSON_Parse(families)};
    if (!load_stated(system, file, sets)) {
        return false;
    }
    const struct sim_plan *plan = &system->stated.plan;
    if (plan->group_count > HUNT_GROUPS_MAX) {
        return errors_add("%s: a hunt takes at most %d groups of nodes", file, HUNT_GROUPS_MAX);
    }
    if (tree_get(system->tree, "systems")) {
        return errors_add("%s: a hunt takes one system; remove \"systems\"", file);
    }
    if (has_test(tree_get(system->tree, "nodes"))) {
        return hunt_wishes_load(system, options);
    }
    if (options->faults || options->spare.count || options->accept.count ||
        tree_get(system->tree, "hunt")) {
        return errors_add("%s has no test, which --faults, --spare, --accept and \"hunt\" need",
                          file);
    }
    if (tree_get(system->tree, "duration") && tree_get(system->tree, "title")) {
        adapt_whole_scenario(system);
    }
    system->round_trip_ns = round_trip(plan);
    for (uint32_t g = 0; g < plan->group_count; g++) {
        system->declared[g] = declaration_load(sim_plan_group_kind(plan, g), system->families);
        if (!system->declared[g] || !add_families(system, g, options->survives)) {
            return false;
        }
        system->fixed[g] = fixed_settings(system, g);
        note_slow_machines(system, g);
        system->stays_safe |=
            tree_get(system->tree, "checks") ||
            expects_safe_check(tree_get(system->tree, "expect"), system->declared[g]);
    }
    system->askable = tree_get(system->tree, "clients") ? 0 : askable_groups(plan);
    return list_all_checks(system);
}

void hunt_system_release(struct hunt_system *system)
{
    scenario_release(&system->stated);
    cJSON_Delete(system->tree);
    cJSON_Delete(system->families);
    cJSON_Delete(system->wishes);
    free(system->traffic.moments);
    for (uint32_t g = 0; g < HUNT_GROUPS_MAX; g++) {
        cJSON_Delete(system->declared[g]);
        cJSON_Delete(system->fixed[g]);
        cJSON_Delete(system->all_checks[g]);
    }
}
