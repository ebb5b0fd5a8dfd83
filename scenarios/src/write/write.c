/* A plan as a scenario: the whole, its places and its checks. */
#include "scenarios/src/json/json.h"
#include "scenarios/src/values/bound.h"
#include "scenarios/src/write/write_internal.h"
#include "sim/world/tests.h"

#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/values/regions.h"
#include "sim/plan/checks.h"

#define SETTLE_NS (10 * SIM_S) /* What the loader gives checks that need time after healing. */

static const char no_memory[] = "out of memory";

/* ---- Places -------------------------------------------------------------------------------- */

/* Are the delays and prices between the zones those of this matrix (NULL: those within one
 * region)? */
static bool is_matrix(const struct sim_plan *plan, const struct regions *regions)
{
    const size_t count = plan->zone_count;
    for (size_t i = 0; i < count * count; i++) {
        const uint32_t from = plan->zones[i / count].region;
        const uint32_t to = plan->zones[i % count].region;
        uint64_t base = REGION_SAME_ZONE_NS;
        uint64_t price = 0;
        if (from != to) {
            const uint32_t f = regions ? regions_find(regions, plan->regions[from]) : 0;
            const uint32_t t = regions ? regions_find(regions, plan->regions[to]) : 0;
            if (!regions || f == regions->count || t == regions->count) {
                return false;
            }
            base = regions->one_way_ns[f][t];
            price = REGION_CROSS_REGION_PRICE;
        } else if (i / count != i % count) {
            base = REGION_CROSS_ZONE_NS;
            price = REGION_CROSS_ZONE_PRICE;
        }
        if (plan->base_ns[i] != base || plan->price_nano_per_gb[i] != price) {
            return false;
        }
    }
    return !regions || regions_find(regions, plan->regions[0]) < regions->count;
}

static const char *matrix_name(struct write *w)
{
    const struct sim_plan *plan = w->plan;
    const char *found = NULL;
    for (size_t i = 0; regions_matrices[i] && !found; i++) {
        struct regions *regions = regions_load(regions_matrices[i]);
        if (!regions) {
            write_fail(w, no_memory);
        }
        found = regions && is_matrix(plan, regions) ? regions_matrices[i] : NULL;
        free(regions);
    }
    return found;
}

static void write_round_trips(const struct sim_plan *plan, cJSON *regions)
{
    for (uint32_t i = 0; i < plan->zone_count * plan->zone_count; i++) {
        const char *from = plan->regions[plan->zones[i / plan->zone_count].region];
        const char *to = plan->regions[plan->zones[i % plan->zone_count].region];
        cJSON *row = cJSON_GetObjectItem(regions, from);
        row = row ? row : write_object(regions, from);
        if (from != to && !cJSON_GetObjectItem(row, to)) {
            write_text(row, to, units_format(2 * plan->base_ns[i], UNITS_DURATION).text);
        }
    }
}

static void write_zones(struct write *w, cJSON *topology)
{
    const struct sim_plan *plan = w->plan;
    const bool local = plan->region_count == 1 && strcmp(plan->regions[0], "local") == 0;
    if (local && is_matrix(plan, NULL)) {
        const bool nameless = plan->zone_count == 1 && strcmp(plan->zones[0].name, "local") == 0;
        cJSON *zones = nameless ? NULL : write_array(topology, "zones");
        for (uint32_t i = 0; zones && i < plan->zone_count; i++) {
            write_string(zones, plan->zones[i].name);
        }
        return;
    }
    const char *matrix = local ? NULL : matrix_name(w);
    if (matrix) {
        write_text(topology, "regions", matrix);
    } else {
        write_round_trips(plan, write_object(topology, "regions"));
    }
    cJSON *zones = write_object(topology, "zones");
    for (uint32_t i = 0; i < plan->zone_count; i++) {
        write_text(zones, plan->zones[i].name, plan->regions[plan->zones[i].region]);
    }
}

static void write_topology(struct write *w, cJSON *root)
{
    const struct sim_plan *plan = w->plan;
    cJSON *topology = write_object(root, "topology");
    write_zones(w, topology);
    cJSON *links = plan->link_count ? write_array(topology, "links") : NULL;
    for (uint32_t i = 0; i < plan->link_count; i++) {
        const struct sim_link_rule *rule = &plan->links[i];
        cJSON *object = write_element(links);
        write_ends(w, object, &rule->from, &rule->to, !rule->both_ways);
        write_link_knobs(w, object, &rule->change);
    }
    write_drop_empty(root, "topology");
}

/* ---- Checks -------------------------------------------------------------------------------- */

/* Do all groups with a check of this name have the same expectation, so that the name without a
 * group is enough? */
static bool is_plain(const struct sim_plan *plan, const struct sim_plan_check *check,
                     const char *plain)
{
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const uint32_t number = sim_check_meant(plan, g, plain);
        const struct sim_plan_check *its =
            number == SIM_NOBODY ? NULL : sim_plan_check(plan, g, number);
        if (number == SIM_NOBODY ? g == check->group : !its || its->expected != check->expected) {
            return false;
        }
    }
    return true;
}

/* The shortest name; NULL if the name was written for an earlier group. */
static const char *name_once(const struct sim_plan *plan, const struct sim_plan_check *check,
                             struct sim_check_name *name)
{
    const char *plain = sim_check_info(plan, check->group, check->check).name;
    if (!is_plain(plan, check, plain)) {
        *name = sim_check_name(plan, check->group, check->check);
        return name->text;
    }
    for (uint32_t g = 0; g < check->group; g++) {
        if (sim_check_meant(plan, g, plain) != SIM_NOBODY) {
            return NULL;
        }
    }
    return plain;
}

/* Is every check of `a` in `b`? */
static bool is_within(const struct sim_plan *a, const struct sim_plan *b)
{
    bool within = true;
    for (uint32_t i = 0; within && i < a->check_count; i++) {
        within = sim_plan_check(b, a->checks[i].group, a->checks[i].check) != NULL;
    }
    return within;
}

static void write_list(const struct sim_plan *plan, cJSON *root, const struct sim_plan *all)
{
    cJSON *array = write_array(root, "checks");
    const bool has_all = is_within(all, plan);
    if (has_all) {
        write_string(array, "all");
    }
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *check = &plan->checks[i];
        struct sim_check_name name;
        const char *text = name_once(plan, check, &name);
        if (text && !(has_all && sim_plan_check(all, check->group, check->check))) {
            write_string(array, text);
        }
    }
}

/* Would the loader choose the same checks by default: those in `expect`, and all that need no time
 * after healing? A scenario that expects a violation always lists its checks. */
static void write_enabled(struct write *w, cJSON *root, const struct sim_plan *plan)
{
    struct sim_plan all = *plan; /* With a list of its own. */
    all.checks = NULL;
    all.check_count = 0;
    bool good = sim_plan_add_all_checks(&all, false);
    bool standard = is_within(&all, plan);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        standard &= c->expected != SIM_VIOLATED && c->expected != SIM_STUCK;
        standard &= c->expected != SIM_EXPECT_NOTHING || sim_plan_check(&all, c->group, c->check);
    }
    good = good && sim_plan_add_all_checks(&all, true);
    if (!good) {
        write_fail(w, no_memory);
    } else if (is_within(plan, &all) && is_within(&all, plan)) {
        write_text(root, "checks", "all");
    } else if (!standard) {
        write_list(plan, root, &all);
    }
    free(all.checks);
}

/* The same for the plan without its bounds, which say nothing of what is watched. */
static void write_watched(struct write *w, cJSON *root)
{
    struct sim_plan plan = *w->plan;
    plan.check_count = 0;
    plan.checks = calloc(w->plan->check_count + (size_t)1, sizeof *plan.checks);
    if (!plan.checks) {
        write_fail(w, no_memory);
        return;
    }
    for (uint32_t i = 0; i < w->plan->check_count; i++) {
        if (!sim_check_is_bound(w->plan->checks[i].check)) {
            plan.checks[plan.check_count++] = w->plan->checks[i];
        }
    }
    write_enabled(w, root, &plan);
    free(plan.checks);
}

static void write_bound(const struct sim_plan *plan, cJSON *object,
                        const struct sim_plan_check *check)
{
    const struct sim_measure measure = sim_check_measure(check->group, check->check);
    const struct sim_metric_info info = sim_measure_info(plan, &measure);
    const struct sim_measure_name name = sim_measure_name(plan, &measure, false);
    if (info.unit == SIM_UNIT_COUNT && check->bound.relation == SIM_EQUAL) {
        write_count(object, name.text, check->bound.value);
    } else {
        write_text(object, name.text, bound_format(&check->bound, &info).text);
    }
}

static void write_checks(struct write *w, cJSON *root, const struct sim_plan_check *subject)
{
    const struct sim_plan *plan = w->plan;
    cJSON *object = NULL;
    write_watched(w, root);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        if (sim_check_is_bound(plan->checks[i].check)) {
            object = object ? object : write_object(root, "expect");
            write_bound(plan, object, &plan->checks[i]);
            continue;
        }
        const struct sim_plan_check *check = &plan->checks[i];
        struct sim_check_name name;
        const char *text =
            check->expected == SIM_EXPECT_NOTHING ? NULL : name_once(plan, check, &name);
        if (text) {
            object = object ? object : write_object(root, "expect");
            write_text(object, text, sim_expected_name(check->expected));
        }
    }
    for (cJSON *entry = object && subject ? object->child : NULL; entry; entry = entry->next) {
        if (entry != object->child && sim_check_is_called(plan, subject, entry->string)) {
            (void)cJSON_InsertItemInArray(object, 0, cJSON_DetachItemViaPointer(object, entry));
            break;
        }
    }
}

/* ---- The whole ----------------------------------------------------------------------------- */

static void write_words(cJSON *root, const struct scenario_words *words)
{
    write_text(root, "title", words->title);
    write_text(root, "why", words->why);
    if (words->lesson) {
        write_text(root, "lesson", words->lesson);
    }
    if (words->source) {
        write_text(root, "source", words->source);
    }
    if (words->answer) {
        write_text(root, "answer", words->answer);
    }
}

static void write_sizes(const struct sim_plan *plan, cJSON *root)
{
    struct sim_plan standard;
    sim_plan_init(&standard);
    write_quantity(root, "duration", UNITS_DURATION, plan->duration_ns);
    if (sim_plan_test(plan) && sim_plan_test(plan)->begins_faults) {
        write_text(root, "faults_from", "test");
    }
    if (plan->seed <= (uint64_t)JSON_INTEGER_MAX) {
        write_count(root, "seed", plan->seed);
    } else {
        write_quantity(root, "seed", UNITS_COUNT, plan->seed);
    }
    if (plan->settle_ns != (sim_plan_settles(plan) ? SETTLE_NS : 0)) {
        write_quantity(root, "settle", UNITS_DURATION, plan->settle_ns);
    }
    if (plan->ends_all_faults && plan->settle_ns > 0) {
        write_text(root, "healed", "all");
    }
    if (plan->shuffle_ties) {
        write_text(root, "ties", "shuffled");
    }
    if (plan->max_events != standard.max_events) {
        write_count(root, "max_events", plan->max_events);
    }
    if (plan->memory_bytes != standard.memory_bytes) {
        write_quantity(root, "memory", UNITS_SIZE, plan->memory_bytes);
    }
}

char *scenario_write(const struct sim_plan *plan, const struct scenario_words *words,
                     const char **problem)
{
    struct write w = {.plan = plan};
    while (w.server_count < plan->node_count && plan->nodes[w.server_count].kind) {
        w.server_count++;
    }
    cJSON *root = cJSON_CreateObject();
    write_words(root, words);
    write_sizes(plan, root);
    write_topology(&w, root);
    write_nodes(&w, root);
    write_clients(&w, root);
    write_faults(&w, root);
    write_swarm(&w, root);
    write_fates(&w, root);
    write_checks(&w, root, words->subject);
    char *text = w.problem ? NULL : write_print(root);
    cJSON_Delete(root);
    *problem = w.problem ? w.problem : no_memory;
    return text;
}
