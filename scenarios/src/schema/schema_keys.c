/* Objects of the format as schemas, by the tables of their keys and knobs. */
#include "scenarios/src/schema/schema_internal.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- Parts of schemas ---------------------------------------------------------------------- */

void schema_reference(cJSON *schema, const char *definition)
{
    char path[80];
    const size_t length = strcspn(definition, "*+");
    (void)snprintf(path, sizeof path, "#/$defs/%.*s", (int)length, definition);
    if (definition[length]) {
        write_text(schema, "type", "array");
        if (definition[length] == '+') {
            write_count(schema, "minItems", 1);
        }
        schema = write_object(schema, "items");
    }
    write_text(schema, "$ref", path);
}

void schema_names(cJSON *schema, const char *const *names)
{
    cJSON *list = write_array(schema, "enum");
    for (; names && *names; names++) {
        write_string(list, *names);
        if ((*names)[0] >= '0' && (*names)[0] <= '9') { /* "acks": 1 */
            cJSON_AddItemToArray(list, cJSON_CreateNumber(strtod(*names, NULL)));
        }
    }
}

void schema_presence(cJSON *array, const char *name)
{
    write_string(write_array(write_element(array), "required"), name);
}

static void put_one_of(cJSON *schema, const char *const *names, bool or_none)
{
    cJSON *list = write_array(schema, "oneOf");
    for (const char *const *name = names; *name; name++) {
        schema_presence(list, *name);
    }
    cJSON *none = or_none ? write_array(write_object(write_element(list), "not"), "anyOf") : NULL;
    for (const char *const *name = names; none && *name; name++) {
        schema_presence(none, *name);
    }
}

void schema_some_change(cJSON *schema, const struct sim_knob *others)
{
    cJSON *names = write_object(write_object(schema, "not"), "propertyNames");
    names = write_array(names, "enum");
    for (const struct sim_knob *k = others; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (k->name) {
            write_string(names, k->name);
        }
    }
}

/* ---- Keys and knobs ------------------------------------------------------------------------ */

static const char *const definitions[SIM_KNOB_TYPE_COUNT] = {
    [SIM_KNOB_PROBABILITY] = "probability",
    [SIM_KNOB_SHARE] = "share",
    [SIM_KNOB_DURATION] = "duration",
    [SIM_KNOB_OFFSET] = "signed_duration",
    [SIM_KNOB_BYTE_COST] = "byte_cost",
    [SIM_KNOB_DRIFT] = "drift",
    [SIM_KNOB_DEVIATION] = "drift",
    [SIM_KNOB_DRIFT_RANGE] = "drift_range",
    [SIM_KNOB_SIZE] = "size",
    [SIM_KNOB_RATE] = "rate",
    [SIM_KNOB_PRICE] = "price",
    [SIM_KNOB_DELAY] = "delay",
    [SIM_KNOB_RATIO] = "ratio",
    [SIM_KNOB_NODES] = "selection",
    [SIM_KNOB_ZONE] = "text",
    [SIM_KNOB_ADMINISTRATOR] = "text",
    [SIM_KNOB_COMMAND] = "command_name",
    [SIM_KNOB_SETTING] = "settings",
    [SIM_KNOB_TRUE] = "true",
};

static void put_type(cJSON *schema, const struct sim_knob *k)
{
    const bool positive =
        k->type == SIM_KNOB_DURATION && (k->minimum > 0 || (k->flags & SIM_KNOB_0_IS_TACIT));
    switch ((enum sim_knob_type)k->type) {
    case SIM_KNOB_OBJECT:
        write_text(schema, "type", "object");
        schema_properties(schema, sim_knob_inside(k), 0);
        write_bool(schema, "additionalProperties", false);
        break;
    case SIM_KNOB_FLAG:
        write_text(schema, "type", "boolean");
        break;
    case SIM_KNOB_CHOICE:
        schema_names(schema, k->choices);
        break;
    case SIM_KNOB_COUNT:
        write_text(schema, "type", "integer");
        write_count(schema, "minimum", k->minimum);
        write_count(schema, "maximum", sim_knob_maximum(k));
        break;
    default:
        schema_reference(schema, k->definition ? k->definition
                                 : positive    ? "positive_duration"
                                               : definitions[k->type]);
        break;
    }
    if (k->type == SIM_KNOB_DELAY && k->minimum > 0) { /* A constant one must not be 0. */
        schema_reference(write_object(schema, "if"), "duration");
        schema_reference(write_object(schema, "then"), "positive_duration");
    }
}

void schema_properties(cJSON *schema, const struct sim_knob *table, uint32_t fields)
{
    cJSON *properties = cJSON_GetObjectItemCaseSensitive(schema, "properties");
    cJSON *required = cJSON_GetObjectItemCaseSensitive(schema, "required");
    cJSON *needs = NULL;
    properties = properties ? properties : write_object(schema, "properties");
    for (const struct sim_knob *k = table; k && k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (!k->name && k->type == SIM_KNOB_OBJECT) {
            schema_properties(schema, k->part, 0);
        }
        if (!k->name || (fields && !(fields >> k->field & 1))) {
            continue;
        }
        cJSON *property = write_object(properties, k->name);
        write_text(property, "description", k->summary);
        put_type(property, k);
        write_default(property, k);
        if (k->flags & SIM_KNOB_REQUIRED) {
            required = required ? required : write_array(schema, "required");
            write_string(required, k->name);
        }
        if (k->needs) {
            needs = needs ? needs : write_object(schema, "dependentRequired");
            write_string(write_array(needs, k->name), k->needs);
        }
    }
}

void schema_object(cJSON *schema, const struct load_object_info *info)
{
    write_text(schema, "description", info->summary);
    write_text(schema, "type", "object");
    schema_properties(schema, info->keys, 0);
    schema_properties(schema, info->knobs, info->fields);
    write_bool(schema, "additionalProperties", false);
    if (info->one_of) {
        put_one_of(schema, info->one_of, info->or_none);
    }
    if (info->some_knob) {
        schema_some_change(schema, info->keys);
    }
}

/* ---- Distributions of delays ---------------------------------------------------------------- */

/* In a distribution of delays every quantity is a duration. */
static const char *const delay_names[][2] = {
    {"distribution", "delay_distribution"},
    {"lognormal", "delay_lognormal"},
    {"pareto", "delay_pareto"},
    {"mixture_part", "delay_mixture_part"},
    {"quantiles", "delay_quantiles"},
    {"quantity", "duration"},
    {"quantity_range", "duration_range"},
};

static void refer_to_delays(cJSON *schema)
{
    const cJSON *reference = cJSON_GetObjectItemCaseSensitive(schema, "$ref");
    for (size_t i = 0; reference && i < sizeof delay_names / sizeof *delay_names; i++) {
        if (strcmp(reference->valuestring + strlen("#/$defs/"), delay_names[i][0]) == 0) {
            cJSON_DeleteItemFromObjectCaseSensitive(schema, "$ref");
            schema_reference(schema, delay_names[i][1]);
            break;
        }
    }
    for (cJSON *child = schema ? schema->child : NULL; child; child = child->next) {
        refer_to_delays(child);
    }
}

void schema_delays(cJSON *defs)
{
    for (size_t i = 0; strcmp(delay_names[i][0], "quantity") != 0; i++) {
        const cJSON *any = cJSON_GetObjectItemCaseSensitive(defs, delay_names[i][0]);
        cJSON *copy = cJSON_Duplicate(any, true);
        refer_to_delays(copy);
        if (!copy || !cJSON_AddItemToObject(defs, delay_names[i][1], copy)) {
            cJSON_Delete(copy);
            defs->type |= WRITE_INCOMPLETE;
            return;
        }
    }
}
