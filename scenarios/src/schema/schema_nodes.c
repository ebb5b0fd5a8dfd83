/* What the kinds of nodes add to the format: settings, names, and operations of their clients. */
#include "scenarios/src/schema/schema_internal.h"
#include "sim/plan/configuration.h"
#include "sim/plan/product.h"

#include <stdio.h>

#include "nodes/registry.h"
#include "nodes/server/extension.h"

/* ---- What clients ask for ------------------------------------------------------------------ */

static cJSON *put_keys(cJSON *parent, const char *name, const char *summary,
                       const struct sim_knob *keys)
{
    cJSON *schema = write_object(parent, name);
    schema_object(schema, &(struct load_object_info){.summary = summary, .keys = keys});
    return schema;
}

/* An operation of a script, with its arguments. */
static void put_step(cJSON *step, const struct sim_operation_type *type)
{
    cJSON *properties = cJSON_GetObjectItemCaseSensitive(step, "properties");
    struct sim_knob keys[LOAD_ARGUMENTS_MAX + 1];
    load_argument_keys(type, SIM_KEYS_MAX, keys);
    if (cJSON_GetObjectItemCaseSensitive(properties, type->name)) {
        /* Another kind calls something by this name, too. */
        cJSON_DeleteItemFromObjectCaseSensitive(properties, type->name);
        write_text(write_object(properties, type->name), "type", "object");
        return;
    }
    schema_presence(cJSON_GetObjectItemCaseSensitive(step, "oneOf"), type->name);
    if (type == &sim_operation_types[SIM_TXN]) {
        cJSON *property = write_object(properties, type->name);
        write_text(property, "description", type->summary);
        schema_reference(property, "step_part+");
    } else {
        put_keys(properties, type->name, type->summary, keys);
    }
}

/* What nodes of a kind can be asked for, unless it is there. */
static void put_asked(cJSON *operations, cJSON *step, const struct sim_node_kind *kind)
{
    cJSON *properties = cJSON_GetObjectItemCaseSensitive(operations, "properties");
    struct sim_knob keys[SIM_FUNCTIONS_MAX + 1];
    load_operation_keys(kind, keys);
    for (struct sim_knob *k = keys; k->type != SIM_KNOB_END; k++) {
        const struct sim_knob one[] = {*k, {.type = SIM_KNOB_END}};
        if (!cJSON_GetObjectItemCaseSensitive(properties, k->name)) {
            schema_properties(operations, one, 0);
        }
    }
    for (uint32_t f = 0; f < SIM_FUNCTIONS_MAX; f++) {
        if (sim_operation_type(kind, f)) {
            put_step(step, sim_operation_type(kind, f));
        }
    }
}

void schema_operations(cJSON *defs)
{
    const struct sim_knob none = {.type = SIM_KNOB_END};
    struct sim_knob keys[SIM_TXN_FUNCTION_COUNT + 2];
    load_transaction_keys(keys);
    put_keys(defs, "transactions", "Relative weights of the operations within a transaction.",
             keys);
    load_part_keys(keys);
    cJSON *part = put_keys(defs, "step_part",
                           "A part of a transaction: one function, and the key. No other operation "
                           "writes or appends the same value.",
                           keys);
    cJSON *parts = write_array(part, "oneOf");
    for (const struct sim_knob *k = keys; k->type != SIM_KNOB_END; k++) {
        schema_presence(parts, k->name);
    }

    cJSON *step = cJSON_GetObjectItemCaseSensitive(defs, load_objects[LOAD_STEP].name);
    (void)write_array(step, "oneOf");
    cJSON *operations = put_keys(defs, "operations", "Relative weights.", &none);
    const struct sim_node_kind all_objects = {.objects = UINT32_MAX};
    put_asked(operations, step, &all_objects);
    size_t count;
    const struct sim_node_kind *const *kinds = server_kinds_with_extensions(&count);
    for (size_t i = 0; i < count; i++) {
        const struct sim_node_kind own = {.operations = kinds[i]->operations,
                                          .operation_count = kinds[i]->operation_count};
        if (own.operation_count > 0) {
            put_asked(operations, step, &own);
        }
    }
}

/* ---- Kinds of nodes ------------------------------------------------------------------------ */

static void put_setting(cJSON *properties, const struct sim_setting *setting)
{
    struct sim_setting standard = *setting;
    cJSON *schema = write_object(properties, setting->name);
    write_text(schema, "description", setting->summary);
    switch ((enum sim_setting_type)setting->type) {
    case SIM_SETTING_BOOL:
        write_text(schema, "type", "boolean");
        break;
    case SIM_SETTING_COUNT:
        write_text(schema, "type", "integer");
        write_integer(schema, "minimum", setting->minimum);
        write_integer(schema, "maximum", setting->maximum);
        break;
    case SIM_SETTING_DURATION:
        schema_reference(schema, setting->minimum > 0 ? "positive_duration" : "duration");
        break;
    case SIM_SETTING_DURATION_RANGE:
        schema_reference(schema, "duration_range");
        break;
    case SIM_SETTING_SIZE:
        schema_reference(schema, "size");
        break;
    case SIM_SETTING_CHOICE:
        schema_names(schema, setting->choices);
        break;
    case SIM_SETTING_TEXT:
    case SIM_SETTING_GROUP:
        write_text(schema, "type", "string");
        return; /* Without a default. */
    }
    standard.name = "default";
    write_setting(NULL, schema, &standard, setting->standard);
}

/* A setting of a service or a test may have a definition of its own. */
static void put_form(const cJSON *defs, cJSON *setting)
{
    char name[SIM_NAME_MAX + 10];
    (void)snprintf(name, sizeof name, "service_%s", setting ? setting->string : "");
    if (cJSON_GetObjectItemCaseSensitive(defs, name)) {
        cJSON_DeleteItemFromObject(setting, "type");
        schema_reference(setting, name);
    }
}

/* The settings of a kind as a definition, and in `groups` what a group of it may have. */
static void put_kind(cJSON *defs, cJSON *groups, const struct sim_node_kind *kind)
{
    char name[SIM_NAME_MAX + 10];
    (void)snprintf(name, sizeof name, "%s_settings", kind->name);
    cJSON *settings = write_object(defs, name);
    write_text(settings, "description", kind->summary);
    write_text(settings, "type", "object");
    cJSON *properties = write_object(settings, "properties");
    for (uint32_t i = 0; i < kind->setting_count; i++) {
        put_setting(properties, &kind->settings[i]);
        if (kind->product &&
            (kind->product->written || strcmp(kind->settings[i].name, "log") == 0)) {
            put_form(defs, cJSON_GetArrayItem(properties, (int)i));
        }
    }
    /* A product has more keys than its model; only the loader checks those. */
    if (kind->configuration && kind->configuration->file_key) {
        (void)write_object(write_object(settings, "patternProperties"), "[.]");
    }
    write_bool(settings, "additionalProperties", false);

    cJSON *rule = write_element(groups);
    write_text(write_object(write_object(write_object(rule, "if"), "properties"), "kind"), "const",
               kind->name);
    cJSON *then = write_object(write_object(rule, "then"), "properties");
    schema_reference(write_object(then, "config"), name);
    cJSON *bugs = write_object(write_object(then, "bugs"), "items");
    cJSON *list = write_array(bugs, "enum");
    for (uint32_t i = 0; i < kind->bug_count; i++) {
        write_string(list, kind->bugs[i].name);
    }
}

void schema_name(cJSON *defs, const char *definition, const char *name)
{
    cJSON *schema = cJSON_GetObjectItemCaseSensitive(defs, definition);
    schema = schema ? schema : write_object(defs, definition);
    cJSON *list = cJSON_GetObjectItemCaseSensitive(schema, "enum");
    list = list ? list : write_array(schema, "enum");
    for (const cJSON *item = list ? list->child : NULL; item; item = item->next) {
        if (strcmp(item->valuestring, name) == 0) {
            return;
        }
    }
    write_string(list, name);
}

void schema_all_names(cJSON *defs, const char *definition, const char *const *names)
{
    for (; names && *names; names++) {
        schema_name(defs, definition, *names);
    }
}

void schema_kinds(cJSON *defs)
{
    size_t count;
    const struct sim_node_kind *const *kinds = node_registry_kinds(&count);
    cJSON *nodes = cJSON_GetObjectItemCaseSensitive(defs, load_objects[LOAD_NODES].name);
    cJSON *groups = write_array(nodes, "allOf");
    schema_reference(write_element(groups), "named_unless_test");
    cJSON *settings = write_object(defs, "settings");
    write_count(settings, "minProperties", 1);
    cJSON *changes = write_array(settings, "anyOf");
    schema_all_names(defs, "message_name", (const char *const[]){"request", "response", NULL});
    for (size_t i = 0; i < count; i++) {
        const struct sim_node_kind *kind = kinds[i];
        char name[SIM_NAME_MAX + 10];
        put_kind(defs, groups, kind);
        (void)snprintf(name, sizeof name, "%s_settings", kind->name);
        schema_reference(write_element(changes), name);
        schema_name(defs, "kind_name", kind->name);
        schema_all_names(defs, "message_name", kind->message_names);
        for (uint32_t k = 0; kind->protocols && kind->protocols[k]; k++) {
            schema_all_names(defs, "message_name", kind->protocols[k]->messages);
        }
        schema_all_names(defs, "command_name", kind->commands);
        for (uint32_t k = 0; k < kind->fact_count; k++) {
            schema_name(defs, "fact_name", kind->facts[k].name);
            schema_all_names(defs, "fact_word", kind->facts[k].values);
        }
    }
    /* A service may name commands of its own. */
    cJSON *commands = cJSON_GetObjectItemCaseSensitive(defs, "command_name");
    cJSON *forms = write_array(commands, "anyOf");
    cJSON_AddItemToObjectCS(write_element(forms), "enum",
                            cJSON_DetachItemFromObject(commands, "enum"));
    write_text(write_element(forms), "type", "string");
    kinds = server_kinds_with_extensions(&count);
    for (size_t i = 0; i < count; i++) {
        const struct sim_node_kind *kind = kinds[i];
        for (uint32_t k = 0; k < kind->check_count; k++) {
            schema_name(defs, "check", kind->checks[k].name);
        }
        for (uint32_t k = 0; sim_kind_figure(kind, k); k++) {
            schema_name(defs, "measure", sim_kind_figure(kind, k)->name);
        }
    }
}
