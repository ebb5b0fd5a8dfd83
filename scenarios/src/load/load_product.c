/* The "config" of kinds that model a real product (sim/plan/configuration.h). */
#include "scenarios/src/load/load.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "scenarios/src/text/properties.h"
#include "sim/plan/configuration.h"

enum origin { BY_DEFAULT, FROM_ANOTHER_GROUP, FROM_ITS_GROUP }; /* Later ones take precedence. */

struct product { /* The state while one group is loaded or reviewed. */
    struct sim_review review;
    struct load *l;
    uint8_t (*origins)[SIM_SETTINGS_MAX]; /* enum origin, by group and setting. */
    uint32_t group;
    struct sim_plan_node *node;
    struct json_at nodes;
    struct json_at config;
    char dialect_key[64]; /* The first that only the dialect has; empty: none. */
    bool has_first_mark;  /* The group's file has the dialect's `first_mark`. */
};

/* ---- Keys that are no settings ------------------------------------------------------------- */

static void note_without_effect(struct load *l, const char *key)
{
    char *list = l->scenario->without_effect;
    const size_t length = strlen(key);
    for (const char *at = list; at && (at = strstr(at, key)); at++) {
        if ((at == list || at[-1] == ' ') && (at[length] == ',' || !at[length])) {
            return;
        }
    }
    const size_t used = list ? strlen(list) : 0;
    list = realloc(list, used + length + 3);
    if (!list) {
        l->out_of_memory = true;
        return;
    }
    snprintf(list + used, length + 3, "%s%s", used ? ", " : "", key);
    l->scenario->without_effect = list;
}

/* A product ignores the keys that it does not know, such as those of plug-ins and of its other
 * programs. In its own file, only a typo in a key that the model has is refused, and in a client's
 * file not even that. `kind`: also suggest its settings; may be NULL, like `property`. */
static void other_key(struct load *l, const struct json_at *at, const char *key,
                      const char *const *known, const struct sim_node_kind *kind,
                      const struct property *property)
{
    struct suggestion suggestion = {.word = key};
    const struct sim_dialect *dialect = kind ? kind->configuration->dialect : NULL;
    if ((known && properties_lists(known, key)) ||
        (dialect && properties_lists(dialect->keys, key))) {
        note_without_effect(l, key);
        return;
    }
    for (uint32_t i = 0; kind && i < kind->setting_count; i++) {
        suggest_consider(&suggestion, kind->settings[i].name);
    }
    for (const char *const *other = known; other && *other; other++) {
        suggest_consider(&suggestion, *other);
    }
    for (const char *const *other = dialect ? dialect->keys : NULL; other && *other; other++) {
        suggest_consider(&suggestion, *other);
    }
    if (!kind) {
        load_unknown(l, at, "configuration key", &suggestion, "check its spelling");
        return;
    }
    if (kind->configuration->file_key) {
        suggest_consider(&suggestion, kind->configuration->file_key);
    }
    const bool is_near = suggestion.nearest && suggestion.distance <= PROPERTIES_TYPO_MAX;
    const bool is_typo = is_near && known && properties_lists(known, suggestion.nearest) &&
                         sim_setting_named(kind, suggestion.nearest) != SIM_NOBODY;
    const bool is_of_another = load_owner_of_setting(key);
    char text[160];
    if (property ? is_typo && !is_of_another && !dialect
                 : !dialect || is_near || !properties_may_print(key) || is_of_another) {
        load_unknown_setting(l, at, kind, &suggestion);
    } else if (is_of_another) {
        (void)snprintf(text, sizeof text, "%s (in a %s)", key, kind->name);
        note_without_effect(l, text);
    } else if (is_typo) {
        (void)snprintf(text, sizeof text, "%s (did you mean '%s'?)", key, suggestion.nearest);
        note_without_effect(l, text);
    } else if (!property || (properties_may_print(key) && *property->value)) {
        note_without_effect(l, key);
    } else { /* The line may be the rest of a password. */
        char place[sizeof l->within];
        (void)snprintf(place, sizeof place, "%.*s", (int)strlen(l->within) - 2, l->within);
        note_without_effect(l, place);
    }
}

/* Put stars over the key's values in a text with JSON, and ones over a number. */
static void hide_in_json(const char *text, const char *key)
{
    for (char *at = strstr(text, key); at; at = strstr(at, key)) {
        at += strlen(key);
        if (*at == '"' && at[1 + strspn(at + 1, " \t\r\n")] == ':') {
            at += 1 + strspn(at + 1, ": \t\r\n");
            memset(at, '1', strspn(at, "0123456789"));
            for (bool open = *at == '"', escaped = false; open && *++at && (escaped || *at != '"');
                 *at = '*') {
                escaped = !escaped && *at == '\\';
            }
        }
    }
}

/* An ignored password is overwritten where it was given, so that no output can have it. */
static void hide_secret(struct load *l, const struct json_at *at)
{
    cJSON *value = (cJSON *)(uintptr_t)at->json;
    if (cJSON_IsString(value)) {
        memset(value->valuestring, '*', strlen(value->valuestring));
    }
    cJSON_SetNumberHelper(value, 1);
    hide_in_json(l->text, at->key);
    for (size_t i = 0; i < l->set_count; i++) {
        char *equals = strchr(l->sets[i], '=');
        const char *key = strstr(l->sets[i], at->key);
        if (key && equals && key < equals) {
            memset(equals + 1, '*', strlen(equals + 1));
        }
        hide_in_json(l->sets[i], at->key);
    }
}

/* ---- Settings ------------------------------------------------------------------------------ */

/* The index of a setting in `other`, if that group shares the configuration of `group`; else
 * SIM_NOBODY. */
static uint32_t shared_setting(const struct sim_plan *plan, uint32_t group, uint32_t other,
                               const char *key)
{
    const struct sim_node_kind *kind = sim_group_node(plan, other)->kind;
    const bool shares = kind &&
                        kind->configuration == sim_group_node(plan, group)->kind->configuration &&
                        (other == group || sim_group_names(plan, group, other) ||
                         sim_group_names(plan, other, group));
    return shares ? sim_setting_named(kind, key) : SIM_NOBODY;
}

/* What a key stands for or, with `value`, one of its values; itself if it is no alias. */
static const char *meaning_of(const struct product *p, const char *key, const char *value)
{
    for (const struct sim_alias *a = p->node->kind->configuration->aliases; a && a->key; a++) {
        if (strcmp(a->key, key) == 0 &&
            (value && a->value ? strcmp(a->value, value) == 0 : value == a->value)) {
            return a->means;
        }
    }
    return value ? value : key;
}

/* NULL: neither the group nor one that shares its configuration has such a setting. */
static const struct sim_setting *find_setting(const struct product *p, const char *key)
{
    const struct sim_plan *plan = p->l->plan;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const uint32_t i = shared_setting(plan, p->group, g, meaning_of(p, key, NULL));
        if (i != SIM_NOBODY) {
            return &sim_group_node(plan, g)->kind->settings[i];
        }
    }
    return NULL;
}

static void apply(struct product *p, const struct json_at *at, const struct sim_setting *setting)
{
    const struct sim_plan *plan = p->l->plan;
    struct sim_value value;
    cJSON json = *at->json;
    struct json_at meant = *at;
    if (cJSON_IsString(&json) &&
        meaning_of(p, setting->name, json.valuestring) != json.valuestring) {
        json.valuestring = (char *)meaning_of(p, setting->name, json.valuestring);
        meant.json = &json;
    }
    const bool loaded = load_setting(p->l, &meant, setting, &value);
    for (uint32_t g = 0; loaded && g < plan->group_count; g++) {
        const uint32_t i = shared_setting(plan, p->group, g, setting->name);
        const uint8_t origin = g == p->group ? FROM_ITS_GROUP : FROM_ANOTHER_GROUP;
        if (i != SIM_NOBODY && origin >= p->origins[g][i]) {
            p->origins[g][i] = origin;
            sim_group_node(plan, g)->settings[i] = value;
        }
    }
}

static bool is_of_dialect(const struct product *p, const char *key)
{
    const struct sim_configuration *c = p->node->kind->configuration;
    return c->dialect && properties_lists(c->dialect->keys, key) && !properties_lists(c->keys, key);
}

/* Does the scenario, or else its file, choose the first implementation? */
static bool rules_out_dialect(const struct product *p)
{
    const struct sim_node_kind *kind = p->node->kind;
    const struct sim_setting *row =
        &kind->settings[sim_setting_named(kind, kind->configuration->dialect->setting)];
    const char *choice = cJSON_GetStringValue(cJSON_GetObjectItem(p->config.json, row->name));
    return choice ? strcasecmp(choice, row->choices[0]) == 0 : p->has_first_mark;
}

static void note_dialect(struct product *p, const char *key)
{
    if (!p->dialect_key[0] && is_of_dialect(p, key)) {
        (void)snprintf(p->dialect_key, sizeof p->dialect_key, "%s", key);
    }
}

/* The group has a key that only the dialect knows. */
static void choose_dialect(struct product *p)
{
    const struct sim_node_kind *kind = p->node->kind;
    const uint32_t i = sim_setting_named(kind, kind->configuration->dialect->setting);
    const struct sim_setting *setting = &kind->settings[i];
    if (p->origins[p->group][i] == BY_DEFAULT) {
        char message[160];
        (void)snprintf(message, sizeof message, "only %s has the key %s, so %s is %s",
                       setting->choices[1], p->dialect_key, setting->name, setting->choices[1]);
        load_warning(p->l, p->l->plan->groups[p->group].name, message);
        p->origins[p->group][i] = FROM_ITS_GROUP;
        p->node->settings[i] = (struct sim_value){1, 1};
    } else if (p->node->settings[i].low != 1) {
        const struct json_at at = json_member(&p->config, setting->name);
        load_error(p->l, &at, "only %s has the key %s; remove the key, or choose %s here",
                   setting->choices[1], p->dialect_key, setting->choices[1]);
    }
}

/* ---- The product's own file ---------------------------------------------------------------- */

/* A property's value as a scenario would write it. NULL: out of memory. */
static cJSON *value_as_json(const struct sim_setting *setting, const char *text)
{
    char *end;
    const long long number = strtoll(text, &end, 10);
    const bool is_true = strcasecmp(text, "true") == 0;
    if (setting->type == SIM_SETTING_COUNT && end > text && !*end) {
        /* Java's Long.MAX_VALUE means "no limit". */
        return cJSON_CreateNumber((double)(number == INT64_MAX ? setting->maximum : number));
    }
    if (setting->type == SIM_SETTING_BOOL && (is_true || strcasecmp(text, "false") == 0)) {
        return cJSON_CreateBool(is_true);
    }
    return cJSON_CreateString(text);
}

static void load_property(struct product *p, struct json_at at, const char *file,
                          const struct property *property)
{
    const struct sim_node_kind *kind = p->node->kind;
    const struct sim_setting *setting = find_setting(p, property->key);
    if (is_of_dialect(p, property->key) && rules_out_dialect(p)) {
        note_without_effect(p->l, property->key);
        return;
    }
    note_dialect(p, property->key);
    if (!setting) {
        other_key(p->l, &at, property->key, kind->configuration->keys, kind, property);
    } else if (setting->type == SIM_SETTING_GROUP) {
        note_without_effect(p->l, property->key); /* The file has addresses, not groups. */
    } else if (setting->type != SIM_SETTING_TEXT && strpbrk(property->value, "=:")) {
        /* Any other message would quote the value. */
        load_error(p->l, &at,
                   "the value of %s is invalid; does its line run on into another setting?",
                   setting->name);
    } else {
        cJSON *json = value_as_json(setting, properties_trimmed(property));
        const char *const line[] = {property->key, "=", properties_trimmed(property), "\n"};
        for (size_t i = 0; i < sizeof line / sizeof *line; i++) {
            load_keep(p->l, file, line[i]);
        }
        at.json = json;
        if (json) {
            apply(p, &at, setting);
        }
        p->l->out_of_memory = p->l->out_of_memory || !json;
        cJSON_Delete(json);
    }
}

static void load_file(struct product *p, const struct json_at *at)
{
    struct load *l = p->l;
    const char *name;
    struct properties properties = {0};
    char *text = load_text(l, at, &name) ? load_named_file(l, at, name, DECODE_LATIN1) : NULL;
    if (text && !properties_read(&properties, text)) {
        l->out_of_memory |= !properties.bad_line;
        load_error(l, at, "%.80s:%u: \\u needs four hexadecimal digits", name,
                   (unsigned)properties.bad_line);
    }
    const struct sim_dialect *dialect = p->node->kind->configuration->dialect;
    p->has_first_mark = false;
    for (size_t i = 0; dialect && i < properties.count; i++) {
        p->has_first_mark |= strncmp(properties.items[i].value, dialect->first_mark,
                                     strlen(dialect->first_mark)) == 0;
    }
    for (size_t i = 0; i < properties.count; i++) {
        snprintf(l->within, sizeof l->within, "%.80s:%u: ", name,
                 (unsigned)properties.items[i].line);
        load_property(p, *at, name, &properties.items[i]);
    }
    l->within[0] = '\0';
    free(properties.items);
    free(text);
}

/* ---- Passes over all groups ---------------------------------------------------------------- */

/* The file comes first, so that the scenario's own keys replace its values. */
static void load_given(struct product *p)
{
    const struct sim_node_kind *kind = p->node->kind;
    if (!cJSON_IsObject(p->config.json)) {
        return;
    }
    const char *file_key = kind->configuration->file_key;
    const struct json_at file = file_key ? json_member(&p->config, file_key) : (struct json_at){0};
    p->dialect_key[0] = '\0';
    if (file.json) {
        load_file(p, &file);
    }
    JSON_EACH (at, &p->config) {
        const struct sim_setting *setting = find_setting(p, at.key);
        note_dialect(p, at.key);
        if (setting && setting->type != SIM_SETTING_GROUP) {
            apply(p, &at, setting);
        } else if (at.json != file.json && sim_setting_named(kind, at.key) == SIM_NOBODY) {
            other_key(p->l, &at, at.key, kind->configuration->keys, kind, NULL);
            if (properties_names_secret(at.key)) {
                hide_secret(p->l, &at);
            }
        }
    }
    if (p->dialect_key[0]) {
        choose_dialect(p);
    }
}

/* The default of a setting; for the version, that of a named group. */
static struct sim_value standard_of(const struct product *p, uint32_t setting)
{
    const struct sim_plan *plan = p->l->plan;
    const struct sim_configuration *own = p->node->kind->configuration;
    const bool inherits =
        own->version && strcmp(p->node->kind->settings[setting].name, own->version) == 0;
    for (uint32_t g = 0; inherits && g < plan->group_count; g++) {
        const struct sim_plan_node *other = sim_group_node(plan, g);
        if (sim_group_names(plan, p->group, g) && other->kind->configuration != own &&
            sim_setting_named(other->kind, own->version) != SIM_NOBODY) {
            return other->settings[sim_setting_named(other->kind, own->version)];
        }
    }
    return sim_setting_standard(p->node, setting);
}

static void fill_defaults(struct product *p)
{
    struct sim_plan_node *node = p->node;
    for (uint32_t i = 0; i < node->kind->setting_count; i++) {
        if (p->origins[p->group][i] == BY_DEFAULT &&
            node->kind->settings[i].type != SIM_SETTING_GROUP) {
            node->settings[i] = standard_of(p, i);
        }
    }
    for (uint32_t n = 1; n < p->l->plan->groups[p->group].node_count; n++) {
        memcpy(node[n].settings, node->settings, sizeof node->settings);
    }
}

static void for_each_group(struct product *p, const struct json_at *root,
                           void (*pass)(struct product *))
{
    p->nodes = json_member(root, "nodes");
    JSON_EACH (at, &p->nodes) {
        p->group = at.index;
        p->config = json_member(&at, "config");
        p->node = sim_group_node(p->l->plan, p->group);
        if (p->node->kind && p->node->kind->configuration) {
            pass(p);
        }
    }
    p->config.parent = NULL;
}

void load_products(struct load *l, const struct json_at *root)
{
    /* A default may depend on another one, that on the version, and that on another group's. */
    const uint32_t rounds = 4;
    if (!l->groups_are_known) {
        return;
    }
    struct product p = {.l = l, .origins = calloc(l->plan->group_count + 1, sizeof *p.origins)};
    if (!p.origins) {
        l->out_of_memory = true;
        return;
    }
    for_each_group(&p, root, load_given);
    for (uint32_t i = 0; i < rounds; i++) {
        for_each_group(&p, root, fill_defaults);
    }
    free(p.origins);
}

/* ---- What the product refuses -------------------------------------------------------------- */

/* The group whose "config" gives the setting: this one, or one that shares its configuration. */
static struct json_at giver_of(const struct product *p, const char *setting)
{
    struct json_at giver =
        json_element(&p->nodes, cJSON_GetArrayItem(p->nodes.json, (int)p->group), p->group);
    JSON_EACH (group, &p->nodes) {
        if (cJSON_HasObjectItem(cJSON_GetObjectItem(group.json, "config"), setting) &&
            !cJSON_HasObjectItem(p->config.json, setting) &&
            shared_setting(p->l->plan, p->group, group.index, setting) != SIM_NOBODY) {
            giver = group;
        }
    }
    return giver;
}

/* Groups that share a configuration have the same objections; each is reported once. Instead of a
 * setting, a kind may blame the group's "count" or the scenario's "clients". */
static void refuse(struct sim_review *review, const char *setting, const char *message)
{
    const struct product *p = (const struct product *)review;
    const struct json_at group = giver_of(p, setting);
    const struct json_at config = json_member(&group, "config");
    const struct json_at *parent = &config;
    if (strcmp(setting, "count") == 0) {
        parent = &group;
    } else if (strcmp(setting, "clients") == 0) {
        parent = p->nodes.parent;
    }
    const struct json_at at = json_member(parent, setting);
    for (size_t i = 0; i < p->l->scenario->error_count; i++) {
        if (strstr(p->l->scenario->errors[i].message, message)) {
            return;
        }
    }
    load_error(p->l, &at, "%s", message);
}

static void warn(struct sim_review *review, const char *setting, const char *message)
{
    const struct product *p = (const struct product *)review;
    char subject[128];
    (void)snprintf(subject, sizeof subject, "%s.%s", p->l->plan->groups[p->group].name, setting);
    load_warning(p->l, subject, message);
}

static void key_in_text(struct sim_review *review, const char *setting, const char *key,
                        const char *const *known)
{
    const struct product *p = (const struct product *)review;
    const struct json_at at = json_member(&p->config, setting);
    other_key(p->l, &at, key, known, NULL, NULL);
}

static void review_group(struct product *p)
{
    p->node->kind->configuration->review(p->l->plan, p->group, &p->review);
}

void load_review_products(struct load *l, const struct json_at *root)
{
    struct product p = {.l = l, .review = {refuse, key_in_text, warn}};
    if (l->scenario->error_count == 0 && !l->out_of_memory) { /* Else the plan is incomplete. */
        for_each_group(&p, root, review_group);
    }
    free(p.review.memo);
}
