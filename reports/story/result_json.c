#include "reports/story/result_json.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "reports/base/errors.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/text/utf8.h"
#include "scenarios/src/values/units.h"
#include "sim/check/figure.h"
#include "sim/plan/product.h"

cJSON *result_json_row(cJSON *array)
{
    cJSON *row = array ? cJSON_CreateObject() : NULL;
    cJSON_AddItemToArray(array, row);
    return row;
}

void result_json_u64(cJSON *object, const char *name, uint64_t value)
{
    /* cJSON's numbers are doubles, which are inexact above 2^53. */
    (void)cJSON_AddRawToObject(object, name, units_format(value, UNITS_COUNT).text);
}

void result_json_known(cJSON *object, const char *name, bool known, uint64_t value)
{
    known ? result_json_u64(object, name, value) : (void)cJSON_AddNullToObject(object, name);
}

void result_json_text(cJSON *object, const char *name, const char *text)
{
    cJSON_AddItemToObject(object, name,
                          text && *text ? cJSON_CreateString(text) : cJSON_CreateNull());
}

void result_json_seed(cJSON *object, const char *name, uint64_t seed)
{
    char key[40];
    (void)snprintf(key, sizeof key, "%s_text", name);
    result_json_u64(object, name, seed);
    (void)cJSON_AddStringToObject(object, key, units_format(seed, UNITS_COUNT).text);
}

void result_json_hash(cJSON *object, const char *name, uint64_t hash)
{
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%016" PRIx64, hash);
    (void)cJSON_AddStringToObject(object, name, digits);
}

void result_json_nodes(cJSON *object, const struct sim_plan *plan,
                       const struct sim_check_state *state)
{
    cJSON *nodes = cJSON_AddArrayToObject(object, "nodes");
    for (uint32_t n = 0; state->violated && n < plan->node_count; n++) {
        if (sim_node_set_has(&state->nodes, n)) {
            (void)cJSON_AddItemToArray(nodes, cJSON_CreateString(plan->nodes[n].name));
        }
    }
}

void result_json_limit(cJSON *object, enum sim_limit limit, const char *detail)
{
    result_json_text(object, "limit", sim_limit_name(limit));
    result_json_text(object, "limit_detail", limit == SIM_LIMIT_NONE ? "" : detail);
}

static cJSON *checks_json(const struct sim_world *world)
{
    cJSON *array = cJSON_CreateArray();
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        cJSON *row = result_json_row(array);
        (void)cJSON_AddStringToObject(row, "name", sim_check_name(plan, c->group, c->check).text);
        (void)cJSON_AddStringToObject(row, "verdict", sim_verdict_name(state->verdict));
        result_json_text(row, "expected", sim_expected_name(c->expected));
        (void)cJSON_AddBoolToObject(row, "met", outcome_is_met(world, c));
        result_json_u64(row, "exercised", state->exercised);
        (void)cJSON_AddStringToObject(row, "detail", state->detail);
        result_json_nodes(row, plan, state);
        result_json_known(row, "at_ns", state->violated, state->at_ns);
        result_json_known(row, "event", state->violated, state->event);
    }
    return array;
}

static void add_name(void *array, const char *name)
{
    (void)cJSON_AddItemToArray(array, cJSON_CreateString(name));
}

/* Only for runs with real servers. */
static void add_servers(cJSON *object, const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    cJSON *servers = NULL;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_product *product = sim_plan_group_kind(plan, g)->product;
        if (product) {
            cJSON *row = cJSON_CreateObject();
            servers = servers ? servers : cJSON_AddArrayToObject(object, "servers");
            result_json_text(row, "group", plan->groups[g].name);
            result_json_text(row, "product", product->name);
            result_json_text(row, "version", product->version);
            (void)cJSON_AddItemToArray(servers, row);
        }
    }
}

static cJSON *object_in(cJSON *object, const char *key)
{
    cJSON *inner = cJSON_GetObjectItemCaseSensitive(object, key);
    return inner ? inner : cJSON_AddObjectToObject(object, key);
}

/* "breakdowns": {GROUP: {BREAKDOWN: {PART: VALUE}}}, if there are any. */
static void add_breakdowns(cJSON *object, const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t g = 0; g < plan->group_count; g++) {
        for (const struct sim_figure_part *p = sim_figure_parts(world, g); p; p = p->next) {
            cJSON *group = object_in(object_in(object, "breakdowns"), plan->groups[g].name);
            result_json_u64(object_in(group, p->breakdown), p->name, p->value);
        }
    }
}

static void add_departures(cJSON *object, const struct sim_world *world)
{
    const struct sim_departure *each = sim_world_departures(world);
    for (cJSON *rows = each ? cJSON_AddArrayToObject(object, "not_simulated") : NULL; each;
         each = each->next) {
        cJSON *row = result_json_row(rows);
        (void)cJSON_AddStringToObject(row, "name", each->name);
        (void)cJSON_AddStringToObject(row, "level", each->level);
        (void)cJSON_AddStringToObject(row, "note", each->note);
    }
}

void result_json_warnings(cJSON *object, const struct scenario *scenario)
{
    if (scenario->ignored_keys) {
        (void)cJSON_AddItemToObject(object, "ignored_keys",
                                    cJSON_Duplicate(scenario->ignored_keys, true));
    }
    if (scenario->warnings) {
        (void)cJSON_AddStringToObject(object, "warnings", scenario->warnings);
    }
}

cJSON *result_json_run(const struct scenario *scenario, const struct sim_world *world,
                       uint64_t wall_ns, bool met)
{
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(object, "scenario", scenario->file);
    result_json_seed(object, "seed", sim_world_seed(world));
    result_json_hash(object, "hash", sim_world_hash(world));
    result_json_u64(object, "events", sim_world_events(world));
    result_json_u64(object, "simulated_ns", sim_world_now_ns(world));
    result_json_u64(object, "wall_ns", wall_ns);
    (void)cJSON_AddBoolToObject(object, "met", met);
    char detail[SIM_DETAIL_MAX];
    sim_world_stop_text(world, detail);
    result_json_limit(object, sim_world_limit(world), detail);
    if (*sim_world_notes(world)) {
        (void)cJSON_AddStringToObject(object, "notes", sim_world_notes(world));
    }
    add_departures(object, world);
    add_servers(object, world);
    (void)cJSON_AddItemToObject(object, "checks", checks_json(world));
    (void)outcome_checks_off(sim_world_plan(world), add_name,
                             cJSON_AddArrayToObject(object, "checks_off"));
    cJSON *metrics = cJSON_AddObjectToObject(object, "metrics");
    const struct sim_plan *plan = sim_world_plan(world);
    const size_t count = sim_measure_count(plan);
    uint64_t *values = calloc(count, sizeof *values);
    if (values) {
        sim_world_measures(world, values);
    }
    for (size_t i = 0; values && i < count; i++) {
        const struct sim_measure measure = sim_measure_at(plan, i);
        const struct sim_measure_name name = sim_measure_name(plan, &measure, true);
        result_json_known(metrics, name.text, values[i] != SIM_UNMEASURED, values[i]);
    }
    free(values);
    add_breakdowns(object, world);
    return object;
}

static bool printed;

/* cJSON copies names unchanged, so its output may be invalid UTF-8: replace such bytes. */
static void put_utf8(const char *text)
{
    while (*text) {
        uint32_t code;
        const size_t length = utf8_character(text, &code);
        (void)fwrite(length ? text : UTF8_REPLACEMENT, 1, length ? length : 3, stdout);
        text += length ? length : 1;
    }
}

bool result_json_print(cJSON *object)
{
    char *text = object ? cJSON_Print(object) : NULL;
    cJSON_Delete(object);
    if (!text) {
        return errors_no_memory();
    }
    put_utf8(text);
    (void)putchar('\n');
    cJSON_free(text);
    printed = true;
    return true;
}

void result_json_error(void)
{
    if (!printed) {
        (void)result_json_print(errors_json());
    }
}
