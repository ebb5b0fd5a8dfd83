/* Selectors: the nodes that a fault, a link rule or a condition applies to. */
#include "scenarios/src/load/load.h"

#include <stdio.h>

static const struct {
    const char *word;
    uint32_t kind;
} words[] = {
    {"all", SIM_SELECT_ALL},           {"leader", SIM_SELECT_LEADER},
    {"follower", SIM_SELECT_FOLLOWER}, {"followers", SIM_SELECT_FOLLOWERS},
    {"any", SIM_SELECT_ANY},           {"clients", SIM_SELECT_CLIENTS},
    {"minority", SIM_SELECT_MINORITY},
};
#define WORD_COUNT (sizeof words / sizeof words[0])

bool load_is_reserved(const char *word)
{
    for (size_t i = 0; i < WORD_COUNT; i++) {
        if (strcmp(words[i].word, word) == 0) {
            return true;
        }
    }
    return false;
}

static bool add(struct load *l, const struct json_at *at, struct sim_selection *selection,
                uint32_t kind, uint32_t index)
{
    if (selection->count == SIM_SELECTORS_MAX) {
        return load_error(l, at,
                          "too many: a selection holds at most %d names; use a group or a zone",
                          SIM_SELECTORS_MAX);
    }
    selection->selectors[selection->count++] = (struct sim_selector){kind, index};
    return true;
}

void load_select_everybody(struct sim_selection *selection)
{
    *selection = (struct sim_selection){
        .count = 2, .selectors = {{SIM_SELECT_ALL, 0}, {SIM_SELECT_CLIENTS, 0}}};
}

/* "zone:a", "region:eu-west-1". */
static bool select_place(struct load *l, const struct json_at *at, const char *word,
                         struct sim_selection *selection)
{
    const struct sim_plan *plan = l->plan;
    const bool is_zone = strncmp(word, "zone:", 5) == 0;
    const char *name = strchr(word, ':') + 1;
    const uint32_t count = is_zone ? plan->zone_count : plan->region_count;
    const uint32_t index = is_zone ? LOAD_FIND(plan, zone, name) : LOAD_FIND(plan, region, name);
    if (index < count) {
        return add(l, at, selection, is_zone ? SIM_SELECT_ZONE : SIM_SELECT_REGION, index);
    }
    struct suggestion suggestion = {.word = name};
    for (uint32_t i = 0; i < count; i++) {
        suggest_consider(&suggestion, is_zone ? plan->zones[i].name : plan->regions[i]);
    }
    return load_unknown(l, at, is_zone ? "zone" : "region", &suggestion,
                        is_zone ? "zones are in topology.zones"
                                : "regions are those of topology.zones");
}

static bool check_has_leader(struct load *l, const struct json_at *at, uint32_t group)
{
    if (!l->groups_are_known) {
        return true;
    }
    const struct sim_node_kind *kind = l->plan->nodes[l->plan->groups[group].first_node].kind;
    return sim_leader_value(kind) >= 0 ||
           load_error(l, at, "a group of kind %s has no leader; name one of its nodes", kind->name);
}

/* "leader" of each group, "leader:b" of group b; the same for all that choose within a group. */
static bool select_within(struct load *l, const struct json_at *at, const char *word, bool *found,
                          struct sim_selection *selection)
{
    const struct sim_plan *plan = l->plan;
    const size_t length = strcspn(word, ":");
    size_t i = 0;
    while (i < WORD_COUNT &&
           (strncmp(words[i].word, word, length) != 0 || words[i].word[length] != '\0')) {
        i++;
    }
    *found = i < WORD_COUNT && (word[length] == '\0' || sim_selector_moves(words[i].kind));
    if (!*found) {
        return false;
    }
    if (word[length] == '\0') {
        return add(l, at, selection, words[i].kind, 0);
    }
    struct suggestion suggestion = {.word = word + length + 1};
    for (uint32_t g = 0; g < plan->group_count; g++) {
        if (suggest_consider(&suggestion, plan->groups[g].name)) {
            return (words[i].kind != SIM_SELECT_LEADER || check_has_leader(l, at, g)) &&
                   add(l, at, selection, words[i].kind, SIM_IN_GROUP(g));
        }
    }
    return l->groups_are_known &&
           load_unknown(l, at, "group of nodes", &suggestion, "groups are the names in \"nodes\"");
}

static void unknown_name(struct load *l, const struct json_at *at, const char *word,
                         bool selectors_too)
{
    const struct sim_plan *plan = l->plan;
    if (!l->groups_are_known) {
        return; /* It may belong to a group with an error. */
    }
    struct suggestion suggestion = {.word = word};
    for (uint32_t i = 0; i < plan->node_count; i++) {
        suggest_consider(&suggestion, plan->nodes[i].name);
    }
    for (uint32_t i = 0; selectors_too && i < plan->group_count; i++) {
        suggest_consider(&suggestion, plan->groups[i].name);
    }
    for (size_t i = 0; selectors_too && i < WORD_COUNT; i++) {
        suggest_consider(&suggestion, words[i].word);
    }
    char zone[80];
    if (selectors_too && LOAD_FIND(plan, zone, word) < plan->zone_count) {
        (void)snprintf(zone, sizeof zone, "zone:%s", word);
        suggestion.nearest = zone;
    }
    load_unknown(l, at, selectors_too ? "node, group or selector" : "node", &suggestion,
                 selectors_too ? "selectors: leader, follower, followers, any, minority, all, "
                                 "clients, leader:GROUP, zone:NAME, region:NAME"
                               : "name one node, such as \"n1\"");
}

static bool is_client(const struct load *l, const struct sim_selector *selector)
{
    return selector->kind == SIM_SELECT_CLIENTS ||
           (selector->kind == SIM_SELECT_NODE && selector->index >= l->server_count);
}

static bool select_name(struct load *l, const struct json_at *at, const char *word,
                        struct sim_selection *selection)
{
    bool found;
    bool good = select_within(l, at, word, &found, selection);
    if (found) {
        return good;
    }
    if (strncmp(word, "zone:", 5) == 0 || strncmp(word, "region:", 7) == 0) {
        return select_place(l, at, word, selection);
    }
    const uint32_t group = LOAD_FIND(l->plan, group, word);
    if (group < l->plan->group_count) {
        return l->plan->groups[group].node_count == 1
                   ? add(l, at, selection, SIM_SELECT_NODE, l->plan->groups[group].first_node)
                   : add(l, at, selection, SIM_SELECT_GROUP, group);
    }
    const uint32_t workload = LOAD_FIND(l->plan, workload, word);
    if (workload < l->plan->workload_count) {
        const struct sim_workload *w = &l->plan->workloads[workload];
        uint32_t k = 0;
        while (k < w->client_count && add(l, at, selection, SIM_SELECT_NODE, w->first_client + k)) {
            k++;
        }
        return k == w->client_count;
    }
    const uint32_t node = LOAD_FIND(l->plan, node, word);
    if (node < l->plan->node_count) {
        return add(l, at, selection, SIM_SELECT_NODE, node);
    }
    unknown_name(l, at, word, true);
    return false;
}

static bool select_one(struct load *l, const struct json_at *at, unsigned flags,
                       struct sim_selection *selection)
{
    if (!cJSON_IsString(at->json)) {
        return load_expected(l, at, "a name, a selector such as \"leader\", or an array of them");
    }
    const char *word = at->json->valuestring;
    const uint32_t before = selection->count;
    if (!select_name(l, at, word, selection)) {
        return false;
    }
    const struct sim_selector *first = &selection->selectors[before];
    if ((flags & LOAD_STATIC) && sim_selector_moves(first->kind)) {
        return load_error(l, at,
                          "\"%s\" is known only while the scenario runs; name nodes, groups, "
                          "zones or regions here",
                          word);
    }
    if ((flags & LOAD_SERVERS) && is_client(l, first)) {
        return load_error(l, at, "\"%.60s\" is a client; only nodes can be named here", word);
    }
    return true;
}

bool load_selection(struct load *l, const struct json_at *at, unsigned flags,
                    struct sim_selection *selection)
{
    *selection = (struct sim_selection){0};
    if (!cJSON_IsArray(at->json)) {
        return select_one(l, at, flags, selection);
    }
    if (!at->json->child) {
        return load_expected(l, at, "at least one name or selector");
    }
    bool good = true;
    JSON_EACH (element, at) {
        good = select_one(l, &element, flags, selection) && good;
    }
    return good;
}

bool load_key_selection(struct load *l, const struct json_at *object, const char *key,
                        unsigned flags, bool required, struct sim_selection *selection)
{
    const struct json_at at = json_member(object, key);
    if (!at.json) {
        return !required || load_error(l, object, "\"%s\" is missing", key);
    }
    return load_selection(l, &at, flags, selection);
}

bool load_node_name(struct load *l, const struct json_at *at, uint32_t *node)
{
    const char *name;
    if (!load_text(l, at, &name)) {
        return false;
    }
    const uint32_t found = LOAD_FIND(l->plan, node, name);
    if (found == l->plan->node_count) {
        unknown_name(l, at, name, false);
        return false;
    }
    *node = found;
    return true;
}

bool load_may_hold(const struct load *l, const struct sim_selection *selection, uint32_t node)
{
    return node < l->server_count && sim_selection_may_hold(l->plan, selection, node);
}
