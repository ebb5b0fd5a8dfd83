/* Groups of nodes, their settings and planted bugs. */
#include "nodes/registry.h"
#include "scenarios/src/load/load.h"
#include "sim/plan/configuration.h"
#include "sim/plan/product.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- Settings ---------------------------------------------------------------------------- */

static enum units_class setting_class(const struct sim_setting *setting)
{
    return setting->type == SIM_SETTING_SIZE    ? UNITS_SIZE
           : setting->type == SIM_SETTING_COUNT ? UNITS_COUNT
                                                : UNITS_DURATION;
}

static bool check_limits(struct load *l, const struct json_at *at,
                         const struct sim_setting *setting, struct sim_value value)
{
    if (value.low >= setting->minimum && value.high <= setting->maximum) {
        return true;
    }
    const enum units_class class = setting_class(setting);
    return load_error(
        l, at, "%s must be from %s to %s, but is %s", setting->name,
        units_format((uint64_t)setting->minimum, class).text,
        units_format((uint64_t)setting->maximum, class).text,
        units_format((uint64_t)(value.high > setting->maximum ? value.high : value.low), class)
            .text);
}

/* A count, a duration, a size or a range of durations. */
static bool load_measure(struct load *l, const struct json_at *at,
                         const struct sim_setting *setting, struct sim_value *value)
{
    uint64_t low = 0;
    uint64_t high = 0;
    if (setting->type == SIM_SETTING_DURATION_RANGE && cJSON_IsString(at->json)) {
        if (!load_range(l, at, UNITS_DURATION, &low, &high)) {
            return false;
        }
    } else if (setting->type == SIM_SETTING_COUNT && cJSON_IsNumber(at->json) &&
               setting->minimum < 0) {
        /* A few settings of real systems use -1 for "no limit". */
        int64_t number = 0;
        if (!json_is_integer(at->json, &number)) {
            return load_expected(l, at, "a whole number");
        }
        *value = (struct sim_value){number, number};
        if (number >= setting->minimum && number <= setting->maximum) {
            return true;
        }
        return load_error(l, at, "%s must be from %" PRId64 " to %" PRId64 ", but is %" PRId64,
                          setting->name, setting->minimum, setting->maximum, number);
    } else if (setting->type == SIM_SETTING_DURATION_RANGE) {
        return load_expected(l, at, "a duration or a range such as \"150ms..300ms\"");
    } else {
        if (!load_quantity(l, at, setting_class(setting), &low)) {
            return false;
        }
        high = low;
    }
    *value = (struct sim_value){(int64_t)low, (int64_t)high};
    return check_limits(l, at, setting, *value);
}

/* The plan keeps the text; the value is its number. */
static bool load_text_setting(struct load *l, const struct json_at *at,
                              const struct sim_setting *setting, struct sim_value *value)
{
    const char *text;
    if (!load_text(l, at, &text) || (setting->starts && !load_trusted(l, at, text))) {
        return false;
    }
    if (strlen(text) >= SIM_TEXT_MAX) {
        return load_error(l, at, "%s is too long: at most %d characters", setting->name,
                          SIM_TEXT_MAX - 1);
    }
    for (uint32_t i = 0; i < l->plan->text_count; i++) {
        if (strcmp(l->plan->texts[i], text) == 0) {
            *value = (struct sim_value){i, i};
            return true;
        }
    }
    char *copy = strdup(text);
    if (!copy || !load_append(l, at, &l->plan->texts, &l->plan->text_count, SIM_TEXTS_MAX, &copy,
                              sizeof copy)) {
        l->out_of_memory = l->out_of_memory || !copy;
        free(copy);
        return false;
    }
    const int64_t number = l->plan->text_count - 1;
    *value = (struct sim_value){number, number};
    return true;
}

/* A plan holds a server's rules for log lines as JSON in a text. */
static bool load_as_text(struct load *l, struct json_at at, const struct sim_setting *setting,
                         struct sim_value *value)
{
    const cJSON text = {.type = cJSON_String, .valuestring = cJSON_PrintUnformatted(at.json)};
    at.json = &text;
    l->out_of_memory |= !text.valuestring;
    const bool loaded = text.valuestring && load_text_setting(l, &at, setting, value);
    cJSON_free(text.valuestring);
    return loaded;
}

bool load_setting(struct load *l, const struct json_at *at, const struct sim_setting *setting,
                  struct sim_value *value)
{
    bool flag = false;
    uint32_t number = 0;
    struct sim_value loaded = {0, 0};
    bool good;
    switch (setting->type) {
    case SIM_SETTING_BOOL:
        good = load_bool(l, at, &flag);
        loaded = (struct sim_value){flag, flag};
        break;
    case SIM_SETTING_CHOICE:
        good = load_choice(l, at, setting->name, setting->choices, &number);
        loaded = (struct sim_value){number, number};
        break;
    case SIM_SETTING_GROUP:
        good = load_group(l, at, &number);
        loaded = (struct sim_value){number, number};
        break;
    case SIM_SETTING_TEXT:
        return cJSON_IsArray(at->json) && strcmp(setting->name, "log") == 0
                   ? load_as_text(l, *at, setting, value)
                   : load_text_setting(l, at, setting, value);
    default:
        good = load_measure(l, at, setting, &loaded);
    }
    *value = good ? loaded : *value;
    return good;
}

bool load_setting_name(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                       uint32_t *setting)
{
    struct suggestion suggestion = {.word = at->key};
    for (uint32_t i = 0; i < kind->setting_count; i++) {
        if (suggest_consider(&suggestion, kind->settings[i].name)) {
            *setting = i;
            return true;
        }
    }
    if (load_respell(l, at, true, suggestion.nearest)) {
        return load_setting_name(l, at, kind, setting);
    }
    load_unknown_setting(l, at, kind, &suggestion);
    return false;
}

const struct sim_node_kind *load_owner_of_setting(const char *name)
{
    size_t count;
    const struct sim_node_kind *const *kinds = node_registry_kinds(&count);
    for (size_t k = 0; k < count; k++) {
        if (kinds[k]->configuration && sim_setting_named(kinds[k], name) != SIM_NOBODY) {
            return kinds[k];
        }
    }
    return NULL;
}

void load_unknown_setting(struct load *l, const struct json_at *at,
                          const struct sim_node_kind *kind, const struct suggestion *suggestion)
{
    const struct sim_node_kind *owner = load_owner_of_setting(suggestion->word);
    if (owner && kind->configuration) {
        load_error_key(l, at, "%s has no setting \"%.60s\"; it is a setting of %s", kind->name,
                       suggestion->word, owner->name);
    } else if (suggestion->nearest) {
        load_error_key(
            l, at, "%s has no setting \"%.60s\"; did you mean \"%s\"? See `fallacy list nodes %s`",
            kind->name, suggestion->word, suggestion->nearest, kind->name);
    } else {
        load_error_key(l, at, "%s has no setting \"%.60s\"; see `fallacy list nodes %s`",
                       kind->name, suggestion->word, kind->name);
    }
}

/* All settings except those that name groups, which may come later in the scenario. */
static void load_config(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                        struct sim_value *settings)
{
    if (!cJSON_IsObject(at->json)) {
        load_expected(l, at, "an object of settings");
        return;
    }
    if (kind->configuration) {
        return; /* load_products() reads them, once all groups are known. */
    }
    JSON_EACH (member, at) {
        uint32_t setting = 0;
        if (load_setting_name(l, &member, kind, &setting) &&
            kind->settings[setting].type != SIM_SETTING_GROUP) {
            load_setting(l, &member, &kind->settings[setting], &settings[setting]);
        }
    }
}

/* Can the nodes of `asker` ask the group for what the setting is about? */
static bool can_be_asked(struct load *l, const struct json_at *at,
                         const struct sim_setting *setting, const struct sim_plan_group *asker,
                         uint32_t group)
{
    const struct sim_plan_group *asked = &l->plan->groups[group];
    const struct sim_node_kind *kind = l->plan->nodes[asked->first_node].kind;
    if (asked == asker) {
        return load_error(l, at, "this setting must name another group");
    }
    bool speaks = !setting->protocol;
    for (uint32_t i = 0; !speaks && kind->protocols && kind->protocols[i]; i++) {
        speaks = strcmp(kind->protocols[i]->name, setting->protocol->name) == 0;
    }
    if (!speaks) {
        return load_error(
            l, at, "the nodes of \"%s\" are of kind %s, which does not speak the protocol %s",
            asked->name, kind->name, setting->protocol->name);
    }
    return sim_kind_keeps(kind, setting->objects) ||
           load_error(
               l, at,
               "the nodes of \"%s\" are of kind %s, which does not store the type of data that "
               "is needed",
               asked->name, kind->name);
}

/* The groups that the settings of a group name. */
static void load_named_groups(struct load *l, const struct json_at *at,
                              const struct sim_plan_group *group)
{
    struct sim_plan_node *nodes = &l->plan->nodes[group->first_node];
    const struct json_at config = json_member(at, "config");
    for (uint32_t i = 0; nodes->kind && i < nodes->kind->setting_count; i++) {
        const struct sim_setting *setting = &nodes->kind->settings[i];
        const struct json_at member = json_member(&config, setting->name);
        struct sim_value value;
        if (setting->type == SIM_SETTING_GROUP && member.json &&
            load_setting(l, &member, setting, &value) &&
            can_be_asked(l, &member, setting, group, (uint32_t)value.low)) {
            for (uint32_t n = 0; n < group->node_count; n++) {
                nodes[n].settings[i] = value;
            }
        }
    }
}

static void load_bugs(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                      uint64_t *bugs)
{
    if (!load_array(l, at, 64)) {
        return;
    }
    JSON_EACH (element, at) {
        const char *name;
        if (!load_text(l, &element, &name)) {
            continue;
        }
        struct suggestion suggestion = {.word = name};
        uint32_t bug = 0;
        while (bug < kind->bug_count && strcmp(kind->bugs[bug].name, name) != 0) {
            suggest_consider(&suggestion, kind->bugs[bug++].name);
        }
        if (bug < kind->bug_count) {
            *bugs |= UINT64_C(1) << bug;
        } else {
            load_unknown(l, &element, "planted bug", &suggestion, "see `fallacy list bugs`");
        }
    }
}

/* ---- Names ------------------------------------------------------------------------------- */

static void member_name(char *name, size_t size_bytes, const char *group, uint64_t number,
                        uint64_t count)
{
    snprintf(name, size_bytes, count == 1 ? "%s" : "%s%" PRIu64, group, number);
}

static bool is_taken(const struct sim_plan *plan, const char *name)
{
    return LOAD_FIND(plan, node, name) < plan->node_count ||
           LOAD_FIND(plan, group, name) < plan->group_count ||
           LOAD_FIND(plan, workload, name) < plan->workload_count;
}

bool load_new_name(struct load *l, const struct json_at *at, uint64_t count, const char **name)
{
    const size_t digits = count > 1 ? 4 : 0; /* SIM_NODES_MAX has four. */
    const char *text;
    if (!load_name(l, at, SIM_NAME_MAX - 1 - digits, &text)) {
        return false;
    }
    if (load_is_reserved(text)) {
        return load_error(l, at, "\"%s\" is a selector, so no node can have this name", text);
    }
    char member[SIM_NAME_MAX + 24];
    for (uint64_t i = 0; i <= count; i++) {
        member_name(member, sizeof member, text, i, i == 0 ? 1 : count);
        if (is_taken(l->plan, member)) {
            return load_error(l, at, "the name \"%s\" is taken already", member);
        }
    }
    *name = text;
    return true;
}

bool load_default_name(struct load *l, const struct json_at *at, uint64_t count, const char *name)
{
    const struct sim_plan *plan = l->plan;
    const uint32_t servers =
        plan->workload_count ? plan->workloads[0].first_client : plan->node_count;
    char member[SIM_NAME_MAX + 24];
    for (uint64_t i = 0; i <= count; i++) {
        member_name(member, sizeof member, name, i, i == 0 ? 1 : count);
        if (LOAD_FIND(plan, node, member) < servers ||
            LOAD_FIND(plan, group, member) < plan->group_count) {
            return load_error(
                l, at, "the name \"%s\" is taken already; give these clients a \"name\"", member);
        }
    }
    return true;
}

bool load_add_node(struct load *l, const struct json_at *at, const char *name, uint64_t number,
                   uint64_t count, const struct sim_plan_node *node)
{
    struct sim_plan *plan = l->plan;
    if (!load_append(l, at, &plan->nodes, &plan->node_count, SIM_NODES_MAX, node, sizeof *node)) {
        return false;
    }
    char text[SIM_NAME_MAX + 24];
    member_name(text, sizeof text, name, number, count);
    assert(strlen(text) < SIM_NAME_MAX); /* load_new_name() left room for the number. */
    memcpy(plan->nodes[plan->node_count - 1].name, text, strlen(text) + 1);
    return true;
}

/* ---- Groups ------------------------------------------------------------------------------ */

static bool load_kind(struct load *l, const struct json_at *group,
                      const struct sim_node_kind **kind)
{
    struct json_at at;
    const char *name;
    if (!load_required(l, group, "kind", &at) || !load_text(l, &at, &name)) {
        return false;
    }
    *kind = node_registry_find(name);
    if (*kind) {
        return true;
    }
    if (!scenario_trusted && json_member(group->parent->parent, "plugins").json) {
        return load_error(
            l, &at, "the node kind \"%.60s\" is unknown without the scenario's plug-ins", name);
    }
    struct suggestion suggestion = {.word = name};
    size_t count;
    const struct sim_node_kind *const *kinds = node_registry_kinds(&count);
    for (size_t i = 0; i < count; i++) {
        suggest_consider(&suggestion, kinds[i]->name);
    }
    if (load_respell(l, &at, false, suggestion.nearest)) {
        return load_kind(l, group, kind);
    }
    return load_unknown(l, &at, "node kind", &suggestion, "see `fallacy list nodes`");
}

static void load_settings(struct load *l, const struct json_at *at, struct sim_plan_node *node)
{
    for (uint32_t i = 0; node->kind && i < node->kind->setting_count; i++) {
        node->settings[i] = node->kind->settings[i].standard;
    }
    const struct json_at config = json_member(at, "config");
    if (config.json && node->kind) {
        load_config(l, &config, node->kind, node->settings);
    }
    for (uint32_t i = 0; node->kind && i < node->kind->setting_count; i++) {
        const struct sim_setting *setting = &node->kind->settings[i];
        const bool named = setting->type == SIM_SETTING_TEXT || setting->type == SIM_SETTING_GROUP;
        if (named && node->settings[i].low < setting->minimum &&
            !(config.json && json_member(&config, setting->name).json)) {
            load_error(l, at, "%s needs the setting \"%s\": %s", node->kind->name, setting->name,
                       setting->summary);
        }
    }
    if (node->kind && node->kind->product) {
        load_server(l, at, node);
    }
}

/* The properties that all members of a group share, that is, all but name and zone. */
static void load_template(struct load *l, const struct json_at *at, struct sim_plan_node *node)
{
    node->host = l->host;
    if (node->kind && node->kind->product && node->kind->product->written) {
        load_service(l, at, node);
    } else {
        load_settings(l, at, node);
    }
    const struct json_at bugs = json_member(at, "bugs");
    if (bugs.json && node->kind) {
        load_bugs(l, &bugs, node->kind, &node->bugs);
    }
    load_host_knobs(l, at, "host", &node->host);
}

/* How many nodes of the group, from the first on, are present at the start. */
static bool load_start(struct load *l, const struct json_at *at, uint64_t *present)
{
    static const char *const starts[] = {"present", "absent", NULL};
    const struct json_at start = json_member(at, "start");
    uint32_t absent = 0;
    if (cJSON_IsNumber(start.json)) {
        return load_count(l, &start, 0, *present, present);
    }
    if (!load_key_choice(l, at, "start", "start", starts, &absent)) {
        return false;
    }
    *present = absent ? 0 : *present;
    return true;
}

/* False if the group's names could not be created, so that other names cannot be checked against
 * them. */
static bool load_node_group(struct load *l, const struct json_at *at)
{
    struct sim_plan *plan = l->plan;
    struct sim_plan_node node = {.group = plan->group_count};
    struct json_at name_at;
    const char *name;
    uint64_t count = 1;
    if (!load_object(l, at, LOAD_NODES)) {
        return false;
    }
    const bool counted = load_key_count(l, at, "count", 1, SIM_NODES_MAX, &count);
    load_kind(l, at, &node.kind); /* The names are valid even if the kind is unknown. */
    load_template(l, at, &node);
    struct load_zones zones;
    load_zones(l, at, &zones);
    const bool is_test = node.kind && node.kind->product && node.kind->product->is_test;
    const char *key = is_test && !json_member(at, "name").json ? "kind" : "name";
    if (!load_required(l, at, key, &name_at) || !load_new_name(l, &name_at, count, &name) ||
        !counted) {
        return false;
    }
    uint64_t present = count;
    load_start(l, at, &present);
    struct sim_plan_group group = {.first_node = plan->node_count, .node_count = (uint32_t)count};
    for (uint64_t i = 0; i < count; i++) {
        node.zone = zones.zones[i % zones.count];
        node.absent = i >= present;
        if (!load_add_node(l, at, name, i + 1, count, &node)) {
            return false;
        }
    }
    snprintf(group.name, sizeof group.name, "%s", name);
    return load_append(l, at, &plan->groups, &plan->group_count, SIM_NODES_MAX, &group,
                       sizeof group);
}

void load_nodes(struct load *l, const struct json_at *root)
{
    struct json_at at;
    if (!load_required(l, root, "nodes", &at) || !load_array(l, &at, SIM_NODES_MAX)) {
        l->groups_are_known = false;
        return;
    }
    if (!at.json->child) {
        load_expected(l, &at, "at least one group of nodes");
    }
    JSON_EACH (group, &at) {
        l->groups_are_known = load_node_group(l, &group) && l->groups_are_known;
    }
    JSON_EACH (group, &at) {
        if (l->groups_are_known) {
            load_named_groups(l, &group, &l->plan->groups[group.index]);
        }
    }
    l->server_count = l->plan->node_count;
}

void load_member_ids(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "nodes");
    for (uint32_t g = 0; l->groups_are_known && g < l->plan->group_count; g++) {
        const struct sim_plan_group *group = &l->plan->groups[g];
        struct sim_plan_node *nodes = sim_group_node(l->plan, g);
        for (uint32_t i = 0; group->node_count > 1 && i < group->node_count; i++) {
            if (sim_member_id(l->plan, g, i) != i + 1) {
                memset(nodes[i].name, 0, SIM_NAME_MAX); /* Another member may get this name. */
            }
        }
        for (uint32_t i = 0; i < group->node_count; i++) {
            char name[SIM_NAME_MAX + 24];
            if (nodes[i].name[0]) {
                continue;
            }
            member_name(name, sizeof name, group->name, sim_member_id(l->plan, g, i),
                        group->node_count);
            if (strlen(name) >= SIM_NAME_MAX || is_taken(l->plan, name)) {
                load_error(l, &at,
                           "a node's id gives it the name \"%s\", which is taken or too long",
                           name);
            } else {
                memcpy(nodes[i].name, name, strlen(name));
            }
        }
    }
}

bool load_group(struct load *l, const struct json_at *at, uint32_t *group)
{
    const struct load_list list = {l->plan->groups, sizeof *l->plan->groups, l->plan->group_count,
                                   l->groups_are_known ? "group of nodes" : NULL,
                                   "groups are the names in \"nodes\""};
    return load_listed(l, at, &list, group);
}

void load_number_texts(struct sim_plan *plan)
{
    char *unused[SIM_TEXTS_MAX];
    uint32_t numbers[SIM_TEXTS_MAX];
    const uint32_t count = plan->text_count;
    for (uint32_t i = 0; i < count; i++) {
        unused[i] = plan->texts[i];
    }
    plan->text_count = 0;
    for (uint32_t n = 0; n < plan->node_count; n++) {
        struct sim_plan_node *node = &plan->nodes[n];
        for (uint32_t i = 0; node->kind && i < node->kind->setting_count; i++) {
            const int64_t old = node->settings[i].low;
            if (node->kind->settings[i].type != SIM_SETTING_TEXT || old < 0 || old >= count) {
                continue;
            }
            if (unused[old]) {
                numbers[old] = plan->text_count;
                plan->texts[plan->text_count++] = unused[old];
                unused[old] = NULL;
            }
            node->settings[i] = (struct sim_value){numbers[old], numbers[old]};
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        free(unused[i]);
    }
}
