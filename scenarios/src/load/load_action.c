/* The actions of faults: most follow from sim/fault/faults.def, and cut or changed links have forms
 * of their own. */
#include "scenarios/src/load/load.h"
#include "sim/base/text.h"

#include <stdio.h>

/* ---- Facts and commands ------------------------------------------------------------------- */

static const char *feature_name(const struct sim_node_kind *kind, enum load_feature feature,
                                uint32_t i)
{
    if (feature == LOAD_FACT) {
        return i < kind->fact_count ? kind->facts[i].name : NULL;
    }
    return kind->commands ? kind->commands[i] : NULL;
}

/* The number by which a kind knows the word; UINT32_MAX if it does not. */
static uint32_t find_feature(const struct sim_node_kind *kind, enum load_feature feature,
                             const char *word, struct suggestion *suggestion)
{
    const char *name;
    for (uint32_t i = 0; (name = feature_name(kind, feature, i)) != NULL; i++) {
        if (suggest_consider(suggestion, name)) {
            return i;
        }
    }
    return UINT32_MAX;
}

bool load_feature(struct load *l, const struct json_at *at, const struct sim_selection *nodes,
                  enum load_feature feature, const struct sim_node_kind **kind, uint32_t *index)
{
    const char *what = feature == LOAD_FACT ? "fact" : "command";
    const char *word;
    if (!load_text(l, at, &word)) {
        return false;
    }
    struct suggestion suggestion = {.word = word};
    *index = UINT32_MAX;
    bool all_known = l->groups_are_known;
    for (uint32_t i = 0; i < l->server_count; i++) {
        const struct sim_node_kind *candidate = l->plan->nodes[i].kind;
        all_known = all_known && candidate;
        if (!candidate || candidate == *kind || !load_may_hold(l, nodes, i)) {
            continue;
        }
        const uint32_t found = find_feature(candidate, feature, word, &suggestion);
        if (found == UINT32_MAX) {
            continue;
        }
        if (*index != UINT32_MAX) {
            return load_error(
                l, at, "the kinds %s and %s each have their own %s \"%s\"; name nodes of one kind",
                (*kind)->name, candidate->name, what, word);
        }
        *kind = candidate;
        *index = found;
    }
    if (*index == UINT32_MAX && all_known) {
        load_unknown(l, at, what, &suggestion, "see `fallacy list nodes`");
    }
    return *index != UINT32_MAX;
}

/* ---- What arguments refer to ---------------------------------------------------------------- */

static bool load_administrator(struct load *l, const struct json_at *at, uint32_t *administrator)
{
    const struct load_list list = {l->plan->administrators, sizeof *l->plan->administrators,
                                   l->plan->administrator_count, "administrator",
                                   "they are named in \"administrators\""};
    return load_listed(l, at, &list, administrator);
}

/* The kind of all nodes that the fault may hit; NULL, with an error, if there are several. */
static const struct sim_node_kind *only_kind(struct load *l, const struct json_at *at,
                                             const struct sim_selection *targets)
{
    const struct sim_node_kind *kind = NULL;
    for (uint32_t i = 0; i < l->server_count; i++) {
        const struct sim_node_kind *other = l->plan->nodes[i].kind;
        if (!other || !load_may_hold(l, targets, i)) {
            continue;
        }
        if (kind && kind != other) {
            load_error(l, at,
                       "these may be nodes of several kinds (%s, %s), and each kind has its own "
                       "settings and commands: name the nodes of one group",
                       kind->name, other->name);
            return NULL;
        }
        kind = other;
    }
    if (!kind && l->groups_are_known) {
        load_error(l, at, "no node matches this");
    }
    return kind;
}

static bool load_command(struct load *l, const struct json_at *at, const struct json_at *of,
                         struct sim_fault *fault)
{
    const struct sim_node_kind *kind = NULL;
    return only_kind(l, of, &fault->targets) &&
           load_feature(l, at, &fault->targets, LOAD_COMMAND_NAME, &kind, &fault->index);
}

/* One fault for each setting, equal but for that; the caller adds the last one. */
static bool load_settings(struct load *l, const struct json_at *set, const struct json_at *of,
                          struct sim_fault *fault)
{
    struct sim_plan *plan = l->plan;
    const struct sim_node_kind *kind = only_kind(l, of, &fault->targets);
    if (!cJSON_IsObject(set->json) || !set->json->child) {
        return load_expected(l, set, "an object of settings");
    }
    if (!kind) {
        return false;
    }
    JSON_EACH (member, set) {
        if (!load_setting_name(l, &member, kind, &fault->index)) {
            return false;
        }
        if (kind->settings[fault->index].type == SIM_SETTING_GROUP) {
            return load_error_key(l, &member,
                                  "a setting that names a group cannot change during a run");
        }
        if (!load_setting(l, &member, &kind->settings[fault->index], &fault->value)) {
            return false;
        }
        if (kind->product) {
            load_server_change(l, &member, kind, fault);
        }
        if (member.json->next) {
            load_append(l, set, &plan->faults, &plan->fault_count, SIM_FAULTS_MAX, fault,
                        sizeof *fault);
        }
    }
    return true;
}

static bool load_true(struct load *l, const struct json_at *at)
{
    bool said = false;
    if (load_bool(l, at, &said) && !said) {
        load_expected(l, at, "true");
    }
    return said;
}

/* ---- Actions by their rows ------------------------------------------------------------------ */

/* The knobs of a change are keys of the action itself. */
static void load_change(struct load *l, const struct json_at *object, const struct sim_knob *k,
                        struct sim_fault *fault)
{
    const uint32_t fields = load_knobs(l, object, k->part, (char *)fault + k->offset);
    sim_knob_set(k - 1, fault, fields);
    if (fields == 0) {
        load_error(l, object, "%s", k->limits);
    }
}

static bool load_argument(struct load *l, const struct json_at *object, const struct sim_knob *k,
                          struct sim_fault *fault)
{
    const struct json_at of = json_member(object, "of");
    struct json_at member = json_member(object, k->name);
    uint32_t number = 0;
    if (k->type == SIM_KNOB_NODES) {
        return load_key_selection(
            l, object, k->name, k->flags & SIM_KNOB_OR_CLIENTS ? 0 : LOAD_SERVERS,
            k->flags & SIM_KNOB_REQUIRED, (void *)((char *)fault + k->offset));
    }
    if (k->type < SIM_KNOB_OTHER) {
        return load_row(l, object, k, fault);
    }
    if (!member.json) {
        return !(k->flags & SIM_KNOB_REQUIRED) || load_required(l, object, k->name, &member);
    }
    switch ((enum sim_knob_type)k->type) {
    case SIM_KNOB_TRUE:
        return load_true(l, &member);
    case SIM_KNOB_COMMAND:
        return load_command(l, &member, &of, fault);
    case SIM_KNOB_SETTING:
        return load_settings(l, &member, &of, fault);
    default:
        if (!(k->type == SIM_KNOB_ZONE ? load_zone : load_administrator)(l, &member, &number)) {
            return false;
        }
        sim_knob_set(k, fault, number);
        return true;
    }
}

const char *load_fault_key(uint32_t kind)
{
    const struct sim_fault_info *info = &sim_fault_infos[kind];
    return info->key ? info->key : info->name;
}

const struct sim_knob *load_variant(uint32_t first, uint32_t i)
{
    const uint32_t kind = first + i;
    if (kind >= SIM_FAULT_KIND_COUNT || strcmp(load_fault_key(kind), load_fault_key(first)) != 0) {
        return NULL;
    }
    const struct sim_knob *last = sim_fault_arguments(kind);
    while (last[1].type != SIM_KNOB_END) {
        last++;
    }
    return last;
}

/* Several kinds may have this key: it is the one whose last argument is there. */
static bool find_variant(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    const uint32_t first = fault->kind;
    const struct sim_knob *last;
    char names[100] = "";
    uint32_t found = 0;
    for (uint32_t i = 0; (last = load_variant(first, i)) != NULL; i++) {
        SIM_APPEND(names, "%s\"%s\"", i ? ", " : "", last->name);
        if (json_member(at, last->name).json) {
            fault->kind = first + i;
            found++;
        }
    }
    return found == 1 || load_error(l, at, "one of %s", names);
}

static bool knows(const struct sim_node_kind *kind, const char *command)
{
    struct suggestion unused = {.word = command};
    return find_feature(kind, LOAD_COMMAND_NAME, command, &unused) != UINT32_MAX;
}

/* The group to scale, if its members can change. */
static const struct sim_plan_group *load_scaled(struct load *l, const struct json_at *at,
                                                const struct sim_fault *fault)
{
    const struct sim_selector *s = &fault->targets.selectors[0];
    if (!l->groups_are_known) {
        return NULL;
    }
    if (fault->targets.count != 1 || s->kind != SIM_SELECT_GROUP) {
        load_expected(l, at, "the name of one group");
        return NULL;
    }
    const struct sim_plan_group *group = &l->plan->groups[s->index];
    const struct sim_node_kind *kind = l->plan->nodes[group->first_node].kind;
    if (kind && kind->consensus && !(knows(kind, "add_server") && knows(kind, "remove_server"))) {
        load_error(l, at, "a group of %s cannot change its members while it runs", kind->name);
        return NULL;
    }
    return group;
}

/* Nodes know those of their own group only, so these can be a command's argument. */
static bool argument_is_known(struct load *l, const struct json_at *at,
                              const struct sim_fault *fault)
{
    for (uint32_t i = 0; i < l->server_count; i++) {
        const struct sim_plan_group *group = &l->plan->groups[l->plan->nodes[i].group];
        for (uint32_t k = 0; load_may_hold(l, &fault->peers, i) && k < group->node_count; k++) {
            if (load_may_hold(l, &fault->targets, group->first_node + k)) {
                return true;
            }
        }
    }
    return l->groups_are_known &&
           load_error(l, at, "not a node of the group that receives the command");
}

/* What no single argument can tell. */
static bool arguments_fit(struct load *l, const struct json_at *at, const struct sim_fault *fault)
{
    const struct json_at of = json_member(at, "of");
    const struct json_at to = json_member(at, "to");
    const struct json_at argument = json_member(at, "argument");
    if (fault->kind == SIM_FAULT_COMMAND && argument.json) {
        return argument_is_known(l, &argument, fault);
    }
    if (fault->kind != SIM_FAULT_SCALE) {
        return true;
    }
    const struct sim_plan_group *group = load_scaled(l, &of, fault);
    if (group && fault->amount > group->node_count) {
        return load_error(l, &to, "\"%s\" has only %u nodes, including absent ones", group->name,
                          group->node_count);
    }
    return group != NULL;
}

/* "crash": "n1", or "slow": {"of": "n1", "speed": "10%"}. */
static bool load_by_rows(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    const struct sim_knob *arguments = sim_fault_arguments(fault->kind);
    if (sim_fault_infos[fault->kind].flags & SIM_FAULT_OF_NOTHING) {
        return arguments->name ? load_row(l, at->parent, arguments, fault) : load_true(l, at);
    }
    if (arguments->type == SIM_KNOB_END) {
        return load_selection(l, at, LOAD_SERVERS, &fault->targets);
    }
    if (!load_arguments_object(l, at, fault->kind) ||
        (load_variant(fault->kind, 1) && !find_variant(l, at, fault))) {
        return false;
    }
    arguments = sim_fault_arguments(fault->kind);
    sim_knobs_init(arguments, fault);
    for (const struct sim_knob *k = arguments; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (k->name && !load_argument(l, at, k, fault)) {
            return false;
        }
        if (!k->name && k->type == SIM_KNOB_OBJECT) {
            load_change(l, at, k, fault);
        }
    }
    return arguments_fit(l, at, fault);
}

/* ---- The list of actions -------------------------------------------------------------------- */

static const char *definition_of(uint32_t kind)
{
    const struct sim_knob *arguments = sim_fault_arguments(kind);
    if (sim_fault_infos[kind].flags & SIM_FAULT_OF_NOTHING) {
        return arguments->name ? arguments->definition : "true";
    }
    return arguments->type == SIM_KNOB_END ? "selection" : NULL;
}

bool load_action_at(uint32_t i, struct load_action *action)
{
    for (uint32_t kind = 0; kind < SIM_FAULT_KIND_COUNT; kind++) {
        const struct sim_fault_info *info = &sim_fault_infos[kind];
        const bool follows = kind > 0 && load_variant(kind - 1, 1); /* Under the same key. */
        if (!(info->flags & SIM_FAULT_BY_HAND) && !follows && i-- == 0) {
            *action = (struct load_action){
                .key = load_fault_key(kind),
                .load = load_by_rows,
                .definition = definition_of(kind),
                .summary = info->summary,
                .kind = kind,
            };
            return true;
        }
    }
    const struct load_action *other = load_link_actions;
    while (other->key && i-- > 0) {
        other++;
    }
    *action = *other;
    return other->key != NULL;
}

const char *scenario_fault_name(size_t index, const char **summary)
{
    struct load_action action;
    if (!load_action_at((uint32_t)index, &action)) {
        return NULL;
    }
    *summary = action.summary;
    return action.key;
}
