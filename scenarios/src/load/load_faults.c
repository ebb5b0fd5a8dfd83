/* Faults: when, how long, how often. load_action.c loads what they do. */
#include "scenarios/src/load/load.h"
#include "sim/base/text.h"

#include <stdio.h>

static void add_administrator(struct load *l, const struct json_at *at)
{
    struct sim_plan *plan = l->plan;
    const char *name;
    if (!load_name(l, at, SIM_NAME_MAX - 1, &name)) {
        return;
    }
    if (LOAD_FIND(plan, administrator, name) < plan->administrator_count) {
        load_error(l, at, "there is an administrator \"%s\" already", name);
        return;
    }
    char row[SIM_NAME_MAX] = "";
    snprintf(row, sizeof row, "%s", name);
    load_append(l, at, &plan->administrators, &plan->administrator_count, SIM_ADMINISTRATORS_MAX,
                row, sizeof row);
}

void load_administrators(struct load *l, const struct json_at *root)
{
    load_each(l, root, "administrators", SIM_ADMINISTRATORS_MAX, add_administrator);
}

/* ---- Conditions -------------------------------------------------------------------------- */

/* A fact's value: a number, or the name of one ("leader"). */
static bool load_fact_value(struct load *l, const struct json_at *at, const struct sim_fact *fact,
                            int64_t *wanted)
{
    if (cJSON_IsString(at->json) && fact->values) {
        uint32_t value = 0;
        if (!load_choice(l, at, fact->name, fact->values, &value)) {
            return false;
        }
        *wanted = value;
        return true;
    }
    return json_is_integer(at->json, wanted) ||
           load_expected(l, at,
                         fact->values ? "a value of the fact by name or number" : "a whole number");
}

static void load_condition(struct load *l, const struct json_at *at, struct sim_condition *when)
{
    struct json_at fact;
    const struct json_at is = json_member(at, "is");
    const struct json_at at_least = json_member(at, "at_least");
    if (!load_object(l, at, LOAD_CONDITION)) {
        return;
    }
    when->present = true;
    when->nodes = (struct sim_selection){.count = 1, .selectors = {{SIM_SELECT_ALL, 0}}};
    if (!load_key_selection(l, at, "nodes", LOAD_SERVERS, false, &when->nodes) ||
        !load_required(l, at, "fact", &fact) ||
        !load_feature(l, &fact, &when->nodes, LOAD_FACT, &when->kind, &when->fact)) {
        return;
    }
    if (!is.json == !at_least.json) {
        load_error(l, at, "one of \"is\" and \"at_least\"");
        return;
    }
    when->at_least = at_least.json != NULL;
    load_fact_value(l, is.json ? &is : &at_least, &when->kind->facts[when->fact], &when->wanted);
}

/* ---- Calls ------------------------------------------------------------------------------- */

static void load_skip(struct load *l, const struct json_at *at, struct sim_tie *tie)
{
    uint64_t low = 0;
    uint64_t high = 0;
    if (tie->call != SIM_CALL_SEND || !cJSON_IsString(at->json)) {
        load_count(l, at, 0, UINT32_MAX, &low);
    } else if (load_range(l, at, UNITS_COUNT, &low, &high) && high > UINT32_MAX) {
        load_expected(l, at, "a smaller range");
    }
    tie->skip = (uint32_t)low;
    tie->skip_spread = high > low ? (uint32_t)(high - low) : 0;
}

static void load_receiver(struct load *l, const struct json_at *fault, struct sim_tie *tie)
{
    const struct json_at to = json_member(fault, "to");
    const char *name = "";
    if (tie->call == SIM_CALL_SEND ? !tie->after : to.json != NULL) {
        load_error(l, fault, "this needs \"after\": \"send\"");
    } else if (to.json && load_text(l, &to, &name)) {
        (void)snprintf(tie->file, sizeof tie->file, "%s", name);
        if (l->groups_are_known && LOAD_FIND(l->plan, node, name) >= l->server_count) {
            load_expected(l, &to, "the name of a node");
        }
    }
}

static void load_tie(struct load *l, const struct json_at *at, struct sim_tie *tie)
{
    const struct json_at before = json_member(at, "before");
    const struct json_at after = json_member(at, "after");
    const struct json_at file = json_member(at, "file");
    const struct json_at skip = json_member(at, "skip");
    const char *pattern = "";
    if (before.json && after.json) {
        load_error_key(l, &after, "a fault has either \"before\" or \"after\"");
        return;
    }
    if (!before.json && !after.json) {
        if (file.json || skip.json) {
            load_error_key(l, file.json ? &file : &skip, "this needs \"before\" or \"after\"");
        }
        return;
    }
    tie->after = after.json != NULL;
    tie->present =
        load_choice(l, tie->after ? &after : &before, "call", sim_call_names, &tie->call);
    if (file.json && load_text(l, &file, &pattern) &&
        (!*pattern || strlen(pattern) >= sizeof tie->file)) {
        load_error(l, &file, "a pattern has 1 to %d characters", SIM_NAME_MAX - 1);
    }
    if (file.json && tie->call >= SIM_CALL_CONNECT) {
        load_error_key(l, &file, "the call %s has no file", sim_call_names[tie->call]);
    }
    (void)snprintf(tie->file, sizeof tie->file, "%s", pattern);
    if (skip.json) {
        load_skip(l, &skip, tie);
    }
}

/* A model among the fault's targets; NULL if there is none. With `only`, NULL as well if a real
 * program is among them. */
static const struct sim_node_kind *model_among(const struct load *l, const struct sim_fault *fault,
                                               bool only)
{
    const struct sim_node_kind *model = NULL;
    for (uint32_t i = 0; i < l->server_count; i++) {
        const struct sim_node_kind *kind = l->plan->nodes[i].kind;
        if (kind && load_may_hold(l, &fault->targets, i)) {
            if (kind->stopped && only) {
                return NULL;
            }
            model = kind->stopped ? model : kind;
        }
    }
    return model;
}

/* Refuse what can never happen: models have no threads, and make only some calls. */
static void check_possible(struct load *l, const struct json_at *at, const struct json_at *action,
                           const struct sim_fault *fault)
{
    const struct sim_tie *tie = &fault->tie;
    const struct json_at call = json_member(at, tie->after ? "after" : "before");
    const struct json_at file = json_member(at, "file");
    const uint32_t real_calls = 1u << SIM_CALL_RENAME | 1u << SIM_CALL_CREATE |
                                1u << SIM_CALL_CONNECT | 1u << SIM_CALL_ACCEPT |
                                1u << SIM_CALL_SEND;
    const struct sim_node_kind *model = model_among(l, fault, fault->kind != SIM_FAULT_STARVE);
    if (fault->kind == SIM_FAULT_STARVE && model) {
        load_error(l, action, "nodes of kind %s have no threads; use \"pause\"", model->name);
    } else if (!tie->present) {
        return;
    } else if (!sim_fault_can_be_tied(fault->kind)) {
        load_error_key(l, &call, "%s cannot be tied to a call", action->key);
    } else if (model && (real_calls >> tie->call & 1)) {
        load_error(l, &call,
                   "nodes of kind %s never make this call; expected sync, write, truncate, remove "
                   "or start",
                   model->name);
    } else if (model && file.json && tie->call == SIM_CALL_SYNC) {
        load_error_key(l, &file, "a sync of kind %s covers all files", model->name);
    }
}

/* ---- Times ------------------------------------------------------------------------------- */

static bool load_time(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    if (!cJSON_IsString(at->json) || !strstr(at->json->valuestring, "..")) {
        return load_quantity(l, at, UNITS_DURATION, &fault->at_ns);
    }
    uint64_t latest_ns = 0;
    if (!load_range(l, at, UNITS_DURATION, &fault->at_ns, &latest_ns)) {
        return false;
    }
    fault->spread_ns = latest_ns - fault->at_ns;
    return true;
}

static void load_begin(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    const struct json_at begin = json_member(at, "at");
    const struct json_at when = json_member(at, "when");
    if (when.json) {
        load_condition(l, &when, &fault->when);
    }
    load_tie(l, at, &fault->tie);
    load_receiver(l, at, &fault->tie);
    if (!begin.json) {
        if (!when.json) {
            load_error(l, at, "\"at\" (a time) or \"when\" (a condition) is missing");
        }
        return;
    }
    if (load_time(l, &begin, fault) && l->plan->duration_ns != 0 &&
        fault->at_ns + fault->spread_ns >= l->plan->duration_ns) {
        load_error(l, &begin, "this time is after the end of the run, whose duration is %s",
                   units_format(l->plan->duration_ns, UNITS_DURATION).text);
    }
}

/* A duration that must not be 0. */
static void load_positive(struct load *l, const struct json_at *at, const char *key,
                          uint64_t *value)
{
    const struct json_at member = json_member(at, key);
    if (member.json && load_quantity(l, &member, UNITS_DURATION, value) && *value == 0) {
        load_error(l, &member, "must be more than 0s");
    }
}

static void load_repeats(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    const struct json_at times = json_member(at, "times");
    const struct json_at every = json_member(at, "every");
    const struct json_at length = json_member(at, "for");
    uint64_t count = 0;
    load_positive(l, at, "for", &fault->for_ns);
    load_positive(l, at, "every", &fault->every_ns);
    if (times.json && load_count(l, &times, 1, UINT32_MAX, &count) && !every.json) {
        load_error_key(l, &times, "\"times\" needs \"every\"");
    }
    fault->times = (uint32_t)count;
    if (fault->every_ns != 0 && fault->for_ns >= fault->every_ns) {
        load_error(l, &length, "must be shorter than \"every\", or the fault would never end");
    }
}

/* The only key of a fault that is an action. */
static bool find_action(struct load *l, const struct json_at *at, struct load_action *found)
{
    struct load_action action;
    char names[400] = "";
    uint32_t count = 0;
    for (uint32_t i = 0; load_action_at(i, &action); i++) {
        SIM_APPEND(names, "%s%s", i ? ", " : "", action.key);
        if (json_member(at, action.key).json) {
            *found = action;
            count++;
        }
    }
    if (count == 0) {
        return load_error(l, at, "this fault has no action; expected one of %s", names);
    }
    return count == 1 ||
           load_error(l, at, "a fault has one action; write a separate fault for each");
}

static void load_fault(struct load *l, const struct json_at *at)
{
    struct sim_plan *plan = l->plan;
    struct sim_fault fault = {.administrator = SIM_NOBODY};
    struct load_action action = {0};
    if (!load_fault_object(l, at)) {
        return;
    }
    load_begin(l, at, &fault);
    load_repeats(l, at, &fault);
    if (!find_action(l, at, &action)) {
        return;
    }
    const struct json_at value = json_member(at, action.key);
    fault.kind = action.kind;
    if (!action.load(l, &value, &fault)) {
        return;
    }
    check_possible(l, at, &value, &fault);
    const struct json_at length = json_member(at, "for");
    if (length.json && !sim_fault_can_end(fault.kind)) {
        load_error_key(l, &length, "\"for\" has no meaning here: %s cannot be undone", action.key);
    }
    load_append(l, at, &plan->faults, &plan->fault_count, SIM_FAULTS_MAX, &fault, sizeof fault);
}

void load_faults(struct load *l, const struct json_at *root)
{
    load_each(l, root, "faults", SIM_FAULTS_MAX, load_fault);
}
