/* Faults as schemas, by their rows. */
#include "scenarios/src/schema/schema_internal.h"

/* The arguments of an action, which may stand for several kinds of faults. */
static void put_arguments(cJSON *schema, const struct load_action *action)
{
    const struct sim_knob *other;
    write_text(schema, "description", action->summary);
    write_text(schema, "type", "object");
    schema_properties(schema, sim_fault_arguments(action->kind), 0);
    for (uint32_t i = 1; (other = load_variant(action->kind, i)) != NULL; i++) {
        schema_properties(schema, other, 0);
    }
    write_bool(schema, "additionalProperties", false);
    for (const struct sim_knob *k = sim_fault_arguments(action->kind); k->type != SIM_KNOB_END;
         k = sim_knob_next(k)) {
        if (!k->name && k->type == SIM_KNOB_OBJECT) {
            schema_some_change(schema, sim_fault_arguments(action->kind));
        }
    }
    cJSON *variants = load_variant(action->kind, 1) ? write_array(schema, "oneOf") : NULL;
    for (uint32_t i = 0; variants && (other = load_variant(action->kind, i)) != NULL; i++) {
        schema_presence(variants, other->name);
    }
}

/* A fault has a time or a condition, and exactly one action. */
void schema_fault(cJSON *schema)
{
    cJSON *properties = cJSON_GetObjectItemCaseSensitive(schema, "properties");
    cJSON *begin = write_array(schema, "anyOf");
    cJSON *actions = write_array(schema, "oneOf");
    struct load_action action;
    schema_presence(begin, "at");
    schema_presence(begin, "when");
    for (uint32_t i = 0; load_action_at(i, &action); i++) {
        cJSON *property = write_object(properties, action.key);
        if (action.definition) {
            write_text(property, "description", action.summary);
            schema_reference(property, action.definition);
        } else {
            put_arguments(property, &action);
        }
        schema_presence(actions, action.key);
    }
}

/* ---- Random faults -------------------------------------------------------------------------- */

/* What "amount" is depends on the family, and commands must have a name. */
static void put_amounts(cJSON *schema)
{
    cJSON *rules = write_array(schema, "allOf");
    for (uint32_t i = 0; i < SIM_SWARM_FAMILY_COUNT; i++) {
        const uint32_t amount = sim_swarm_infos[i].amount;
        if (!amount && i != SIM_SWARM_COMMAND) {
            continue;
        }
        cJSON *rule = write_element(rules);
        cJSON *family = write_object(rule, "if");
        write_string(write_array(family, "required"), "family");
        family = write_object(write_object(family, "properties"), "family");
        write_text(family, "const", sim_swarm_family_name(i));
        cJSON *then = write_object(rule, "then");
        if (amount) {
            schema_reference(write_object(write_object(then, "properties"), "amount"),
                             amount == SIM_KNOB_DELAY ? "delay" : "drift_amount");
        } else {
            write_string(write_array(then, "required"), "command");
        }
    }
}

/* Some keys are for some families only. */
void schema_families(cJSON *schema)
{
    static const char *const keys[] = {"strength", "amount", "majority", "command"};
    cJSON *rules = write_object(schema, "dependentSchemas");
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        cJSON *properties = write_object(write_object(rules, keys[i]), "properties");
        cJSON *one = write_array(write_object(properties, "family"), "enum");
        cJSON *many =
            write_array(write_object(write_object(properties, "families"), "items"), "enum");
        for (uint32_t family = 0; family < SIM_SWARM_FAMILY_COUNT; family++) {
            const struct sim_swarm_info *info = &sim_swarm_infos[family];
            const bool has_key[] = {info->strength_ppm != 0, info->amount != 0,
                                    info->may_hit_majority, family == SIM_SWARM_COMMAND};
            if (has_key[i]) {
                write_string(one, sim_swarm_family_name(family));
                write_string(many, sim_swarm_family_name(family));
            }
        }
    }
    put_amounts(schema);
}
