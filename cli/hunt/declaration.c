#include "cli/hunt/declaration.h"

#include "cli/hunt/draw.h"
#include "cli/hunt/tree.h"
#include "reports/base/errors.h"
#include "sim/plan/configuration.h"

#define WRONG "the kind %s has an error in its declaration for hunts: "

/* For kinds that declare nothing. Only a replicated log is known to survive a crash. */
static const char cautious[] =
    "{\"survives\": [\"pause\", \"isolate\", \"partition\", \"delay\"], \"heals\": true}";
static const char cautious_log[] =
    "{\"survives\": [\"pause\", \"isolate\", \"partition\", \"delay\", \"loss\", \"crash\"], "
    "\"heals\": true, \"options\": [[{\"count\": 3}, {\"count\": 5}]]}";

/* A shape has a letter for each level of nesting: list, object, duration, text, boolean, number. */
static const struct {
    const char *key;
    const char *shape;
} keys[] = {
    {"timeout", "d"},  {"timeout_setting", "t"}, {"warm_up", "d"},
    {"longest", "d"},  {"settle", "d"},          {"operations", "lo"},
    {"clients", "lo"}, {"survives", "lt"},       {"faults", "llo"},
    {"setup", "lo"},   {"outages", "lo"},        {"checks", "lt"},
    {"unsafe", "b"},   {"safe_checks", "lt"},    {"settings", "ol"},
    {"count", "n"},    {"config", "o"},          {"host", "o"},
    {"link", "o"},     {"heals", "b"},           {"options", "llo"},
    {"needs", "lt"},
};

/* What the value, or a value in it, should have been; NULL if it has the shape. */
static const char *misshapen(const cJSON *value, const char *shape)
{
    const char *wanted = NULL;
    switch (*shape) {
    case 'd':
        return tree_duration(value, SIM_NEVER) != SIM_NEVER ? NULL : "a duration such as \"300ms\"";
    case 't':
        return cJSON_IsString(value) ? NULL : "a name";
    case 'b':
        return cJSON_IsBool(value) ? NULL : "true or false";
    case 'n':
        return cJSON_IsNumber(value) ? NULL : "a number";
    default:
        if (!(*shape == 'l' ? cJSON_IsArray(value) : cJSON_IsObject(value))) {
            return *shape == 'l' ? "a list" : "an object";
        }
        for (const cJSON *inner = value->child; inner && shape[1] && !wanted; inner = inner->next) {
            wanted = misshapen(inner, shape + 1);
        }
        return wanted;
    }
}

static bool member_is_right(const char *kind, const cJSON *member)
{
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        if (strcmp(keys[i].key, member->string) == 0) {
            const char *wanted = misshapen(member, keys[i].shape);
            return !wanted ||
                   errors_add(WRONG "expected %s in \"%s\"", kind, wanted, member->string);
        }
    }
    return errors_add(WRONG "there is no key \"%s\"", kind, member->string);
}

static bool placeholders_are_known(const char *kind, const cJSON *value)
{
    const char *text = cJSON_GetStringValue(value);
    if (text && text[0] == '$' && !hunt_is_placeholder(text)) {
        return errors_add(WRONG "there is no placeholder \"%s\"", kind, text);
    }
    const cJSON *inner = value->child;
    while (inner && placeholders_are_known(kind, inner)) {
        inner = inner->next;
    }
    return !inner;
}

static bool has_setting(const struct sim_node_kind *kind, const char *name)
{
    return !name || sim_setting_named(kind, name) != SIM_NOBODY ||
           errors_add(WRONG "there is no setting \"%s\"", kind->name, name);
}

static bool part_is_right(const struct sim_node_kind *kind, const cJSON *part,
                          const cJSON *families)
{
    const cJSON *item;
    cJSON_ArrayForEach(item, part)
    {
        if (!member_is_right(kind->name, item) || !placeholders_are_known(kind->name, item)) {
            return false;
        }
    }
    cJSON_ArrayForEach(item, tree_get(part, "settings"))
    {
        if (!has_setting(kind, item->string)) {
            return false;
        }
    }
    cJSON_ArrayForEach(item, tree_get(part, "survives"))
    {
        if (!tree_get(families, item->valuestring)) {
            return errors_add(WRONG "there is no fault family \"%s\"", kind->name,
                              item->valuestring);
        }
    }
    cJSON_ArrayForEach(item, tree_get(part, "options"))
    {
        for (const cJSON *variant = item->child; variant; variant = variant->next) {
            if (tree_get(variant, "timeout_setting")) {
                return errors_add(WRONG "a variant cannot have \"timeout_setting\"", kind->name);
            }
            if (!part_is_right(kind, variant, families)) {
                return false;
            }
        }
    }
    return has_setting(kind, tree_text(part, "timeout_setting"));
}

bool declaration_lists(const cJSON *part, const char *key, const char *name)
{
    const cJSON *option;
    bool found = name ? tree_lists(tree_get(part, key), name) : tree_get(part, key) != NULL;
    cJSON_ArrayForEach(option, tree_get(part, "options"))
    {
        for (const cJSON *variant = option->child; variant; variant = variant->next) {
            found |= declaration_lists(variant, key, name);
        }
    }
    return found;
}

cJSON *declaration_load(const struct sim_node_kind *kind, const cJSON *families)
{
    const char *otherwise = kind->consensus ? cautious_log : cautious;
    cJSON *declared = cJSON_Parse(kind->hunting ? kind->hunting : otherwise);
    if (!(cJSON_IsObject(declared) ? part_is_right(kind, declared, families)
                                   : errors_add(WRONG "expected a JSON object", kind->name))) {
        cJSON_Delete(declared);
        return NULL;
    }
    if (!declaration_lists(declared, "checks", NULL) &&
        !declaration_lists(declared, "safe_checks", NULL)) {
        (void)cJSON_AddItemToArray(tree_array(declared, "safe_checks"), cJSON_CreateString("all"));
    }
    return declared;
}
