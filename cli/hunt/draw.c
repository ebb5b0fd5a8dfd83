/* Draws the nodes, times and machines of a seed, and puts its scenario together. */
#include "cli/hunt/declaration.h"
#include "cli/hunt/draw_internal.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"
#include "sim/plan/measures.h"

#define EVENTS_MAX 2000000 /* A run with more has run away. */

static cJSON *group_of(const struct draw *d, uint32_t group)
{
    return cJSON_GetArrayItem(tree_get(d->tree, "nodes"), (int)group);
}

static bool states(const struct draw *d, const char *key)
{
    return tree_get(d->system->tree, key) || tree_get(tree_get(d->system->tree, "topology"), key);
}

const cJSON *draw_declared(const struct draw *d, uint32_t group, const char *key)
{
    const cJSON *found = NULL;
    DRAW_EACH_PART(d)
    {
        found = part->group == group && tree_get(part->json, key) ? part->json : found;
    }
    return found;
}

/* ---- Nodes ----------------------------------------------------------------------------------- */

static bool has_setting(const struct draw *d, uint32_t g, const char *name)
{
    return tree_get(d->system->fixed[g], name) ||
           tree_get(tree_get(group_of(d, g), "config"), name);
}

/* Has the group one of the settings that the variant needs, if it needs any? */
static bool has_needed(const struct draw *d, uint32_t g, const cJSON *variant)
{
    const cJSON *name;
    cJSON_ArrayForEach(name, tree_get(variant, "needs"))
    {
        if (has_setting(d, g, cJSON_GetStringValue(name))) {
            return true;
        }
    }
    return !tree_get(variant, "needs");
}

/* Does an administrator in these faults, or lists of faults, change a setting that is fixed? */
static bool changes(const cJSON *faults, const cJSON *fixed)
{
    const cJSON *set = tree_get(tree_get(faults, "admin"), "set");
    const cJSON *items = cJSON_IsArray(faults) ? faults : set;
    const cJSON *item;
    cJSON_ArrayForEach(item, items)
    {
        if (set ? tree_get(fixed, item->string) != NULL : changes(item, fixed)) {
            return true;
        }
    }
    return false;
}

/* A variant that asks for no value, with null, agrees with a stated default. */
static bool settings_fit(const struct draw *d, uint32_t g, const cJSON *wanted)
{
    const struct sim_plan_node *node = sim_group_node(d->plan, g);
    const cJSON *member;
    bool fit = true;
    cJSON_ArrayForEach(member, wanted)
    {
        const cJSON *fixed = tree_get(d->system->fixed[g], member->string);
        const uint32_t i = sim_setting_named(node->kind, member->string);
        if (fixed && cJSON_IsNull(member) && i != SIM_NOBODY) {
            const struct sim_value standard = sim_setting_standard(node, i);
            fit &= node->settings[i].low == standard.low && node->settings[i].high == standard.high;
        } else {
            fit &=
                tree_agrees(fixed, member) &&
                tree_agrees(tree_get(tree_get(group_of(d, g), "config"), member->string), member);
        }
    }
    return fit;
}

/* Does the variant agree with the scenario, and with the variants chosen so far? */
static bool fits(const struct draw *d, uint32_t g, const cJSON *variant)
{
    const cJSON *group = group_of(d, g);

    return tree_agrees(tree_get(group, "count"), tree_get(variant, "count")) &&
           settings_fit(d, g, tree_get(variant, "config")) &&
           !changes(tree_get(variant, "setup"), d->system->fixed[g]) &&
           !changes(tree_get(variant, "faults"), d->system->fixed[g]) &&
           tree_agrees(tree_get(group, "host"), tree_get(variant, "host")) &&
           has_needed(d, g, variant) && !(tree_get(variant, "host") && states(d, "hosts")) &&
           draw_clients_fit(d, g, variant) &&
           !(cJSON_IsFalse(tree_get(variant, "heals")) && d->plan->group_count > 1) &&
           !(cJSON_IsTrue(tree_get(variant, "unsafe")) && d->system->stays_safe);
}

static void offer_setting(struct draw *d, uint32_t g, const char *name, const cJSON *value)
{
    if (name && value && !cJSON_IsNull(value) && !has_setting(d, g, name)) {
        tree_set(tree_object(group_of(d, g), "config"), name, draw_fill(d, g, value));
    }
}

/* Apply a part to its group, and then one variant of each of its options. */
static void choose(struct draw *d, uint32_t g, const cJSON *part, bool is_variant)
{
    cJSON *group = group_of(d, g);
    const cJSON *item;
    if (d->part_count == DRAW_PARTS_MAX) {
        return;
    }
    d->parts[d->part_count++] = (struct draw_part){part, g, is_variant};
    if (tree_get(part, "count") && !tree_get(group, "count")) {
        tree_set(group, "count", cJSON_Duplicate(tree_get(part, "count"), true));
    }
    if (tree_get(part, "host") && !states(d, "hosts")) {
        tree_merge(tree_object(group, "host"), tree_get(part, "host"));
    }
    cJSON_ArrayForEach(item, tree_get(part, "config"))
    {
        offer_setting(d, g, item->string, item);
    }
    cJSON_ArrayForEach(item, tree_get(part, "options"))
    {
        const cJSON *chosen = NULL;
        uint64_t seen = 0;
        for (const cJSON *variant = item->child; variant; variant = variant->next) {
            if (fits(d, g, variant) && sim_rng_between(&d->rng, 0, seen++) == 0) {
                chosen = variant;
            }
        }
        if (chosen) {
            choose(d, g, chosen, true);
        }
    }
    cJSON_ArrayForEach(item, tree_get(part, "settings"))
    {
        offer_setting(d, g, item->string, draw_percent(d, 40) ? tree_pick(&d->rng, item) : NULL);
    }
}

static void add_check(struct draw *d, const char *name)
{
    cJSON *checks = tree_array(d->tree, "checks");
    if (name && !tree_lists(checks, name)) {
        (void)cJSON_AddItemToArray(checks, cJSON_CreateString(name));
    }
}

/* A kind makes general promises, such as `all` and `linearizable`, only for its own group. */
static void add_promises(struct draw *d, uint32_t group, const cJSON *names)
{
    const bool shared = d->plan->group_count > 1;
    const cJSON *item;
    cJSON_ArrayForEach(item, names)
    {
        const char *name = cJSON_IsString(item) ? item->valuestring : "crash_free";
        char text[2 * SIM_NAME_MAX] = "";
        SIM_APPEND(text, "%s.%s", d->plan->groups[group].name, name);
        const uint32_t check = sim_check_meant(d->plan, group, text);
        const bool general = check < SIM_CHECK_COUNT && check != SIM_CHECK_CRASH_FREE;
        if (shared && strcmp(name, "all") == 0) {
            add_promises(d, group, d->system->all_checks[group]);
        } else {
            add_check(d,
                      shared && (general || names == d->system->all_checks[group]) ? text : name);
        }
    }
}

/* Those that the parts declare, unless the scenario lists its own, and those that it expects. */
static void add_checks(struct draw *d)
{
    bool safe = true;
    const cJSON *item;
    DRAW_EACH_PART(d)
    {
        safe &= !cJSON_IsTrue(tree_get(part->json, "unsafe"));
    }
    DRAW_EACH_PART(d)
    {
        if (!states(d, "checks")) {
            add_promises(d, part->group, tree_get(part->json, "checks"));
            add_promises(d, part->group, tree_get(safe ? part->json : NULL, "safe_checks"));
        }
    }
    cJSON_ArrayForEach(item, tree_get(d->tree, "expect"))
    {
        struct sim_measure measure;
        if (!sim_measure_find(d->plan, item->string, &measure)) {
            add_check(d, item->string);
        }
    }
    if (!tree_lists(tree_get(d->tree, "checks"), "all")) {
        add_check(d, "crash_free"); /* A crash ends the run, so it is always a finding. */
    }
}

/* ---- Times and machines ---------------------------------------------------------------------- */

static uint64_t declared_time(const struct draw *d, uint32_t group, const char *key,
                              uint64_t otherwise_ns)
{
    return tree_time(draw_declared(d, group, key), key, otherwise_ns);
}

static void raise_to(uint64_t *value, uint64_t least)
{
    *value = *value > least ? *value : least;
}

static void draw_times(struct draw *d)
{
    uint64_t longest_ns = 0;
    const cJSON *fault;
    for (uint32_t g = 0; g < d->plan->group_count; g++) {
        d->timeouts_ns[g] =
            hunt_timeout(d->system, g, declared_time(d, g, "timeout", DECLARATION_TIMEOUT_NS));
        raise_to(&d->timeout_ns, d->timeouts_ns[g]);
        raise_to(&d->warm_up_ns, declared_time(d, g, "warm_up", 0));
        raise_to(&d->settle_ns, declared_time(d, g, "settle", 0));
        raise_to(&longest_ns, declared_time(d, g, "longest", 64 * d->timeouts_ns[g]));
    }
    d->duration_ns = d->warm_up_ns + draw_on_log_scale(d, longest_ns / 4, longest_ns);
    for (uint32_t i = 0; i < d->plan->fault_count; i++) {
        raise_to(&d->duration_ns, d->plan->faults[i].at_ns + 8 * d->timeout_ns);
    }
    DRAW_EACH_PART(d)
    {
        cJSON_ArrayForEach(fault, tree_get(part->json, "setup"))
        {
            raise_to(&d->duration_ns,
                     tree_time(fault, "at", 0) + tree_time(fault, "for", 0) + 3 * d->timeout_ns);
        }
    }
    d->duration_ns = tree_time(d->tree, "duration", d->duration_ns);
    d->warm_up_ns = d->warm_up_ns < d->duration_ns / 2 ? d->warm_up_ns : d->duration_ns / 2;
}

static void add_link(struct draw *d, cJSON *rule)
{
    (void)cJSON_AddItemToArray(tree_array(tree_object(d->tree, "topology"), "links"), rule);
}

/* Without faults, the network and the disks are much faster than any timeout. */
static void draw_machines(struct draw *d)
{
    uint64_t t = SIM_S;
    for (uint32_t g = 0; g < d->plan->group_count; g++) {
        t = d->timeouts_ns[g] < t ? d->timeouts_ns[g] : t;
    }
    for (uint32_t i = 0; i < d->plan->workload_count; i++) {
        const uint64_t patience_ns = d->plan->workloads[i].timeout_ns / 4; /* For several hops. */
        t = patience_ns < t ? patience_ns : t;
    }
    if (!states(d, "links") && !states(d, "regions")) {
        cJSON *rule = cJSON_CreateObject();
        const uint64_t high_ns = draw_on_log_scale(d, t / 1024, t / 16);
        tree_set(rule, "latency", tree_range(high_ns / DRAW_ONE_OF(d, 1, 2, 2, 10, 10), high_ns));
        add_link(d, rule);
    }
    DRAW_EACH_PART(d)
    {
        if (tree_get(part->json, "link") && !states(d, "links")) {
            cJSON *rule = draw_fill(d, part->group, tree_get(part->json, "link"));
            /* Other kinds may need their streams. */
            if (d->plan->group_count > 1 && tree_get(rule, "transport") &&
                !tree_get(rule, "between") && !tree_get(rule, "from")) {
                const char *name = d->plan->groups[part->group].name;
                tree_set(rule, "between", cJSON_CreateStringArray((const char *[]){name, name}, 2));
            }
            add_link(d, rule);
        }
    }
    for (uint32_t g = 0; !states(d, "hosts") && g < d->plan->group_count; g++) {
        cJSON *group = group_of(d, g);
        if (draw_percent(d, 75) && !tree_get(tree_get(tree_get(group, "host"), "disk"), "sync")) {
            const uint64_t high_ns = draw_on_log_scale(d, t / 128, t / 4);
            tree_set(tree_object(tree_object(group, "host"), "disk"), "sync",
                     tree_range(high_ns / 10, high_ns));
        }
    }
}

static bool cuts_power(const struct draw *d)
{
    const cJSON *fault;
    cJSON_ArrayForEach(fault, tree_get(d->tree, "faults"))
    {
        if (tree_get(fault, "crash")) {
            return true;
        }
    }
    return false;
}

/* Some power cuts leave real programs a part of their unsynced writes, and tear the next one. */
static void draw_torn_writes(struct draw *d)
{
    for (uint32_t g = 0; !states(d, "hosts") && g < d->plan->group_count; g++) {
        const cJSON *stated = tree_get(tree_get(group_of(d, g), "host"), "disk");
        if (sim_plan_group_kind(d->plan, g)->stopped && cuts_power(d) &&
            !tree_get(stated, "survive") && !tree_get(stated, "torn") && draw_percent(d, 40)) {
            cJSON *disk = tree_object(tree_object(group_of(d, g), "host"), "disk");
            tree_set(disk, "survive", cJSON_CreateString(draw_percent(d, 50) ? "30%" : "80%"));
            tree_set(disk, "torn", cJSON_CreateString("100%"));
        }
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

cJSON *hunt_draw(const struct hunt_system *system, uint64_t seed, bool calm)
{
    struct draw d = {.system = system, .plan = &system->stated.plan, .tree = cJSON_CreateObject()};
    const bool model = sim_plan_takes_snapshots(d.plan);
    sim_rng_derive(&d.rng, seed, "hunt");
    (void)cJSON_AddStringToObject(d.tree, "title", "A scenario that a hunt has drawn");
    (void)cJSON_AddStringToObject(d.tree, "why", "The system must survive these faults.");
    tree_set_seed(d.tree, seed);
    tree_merge(d.tree, system->tree);
    if (system->wishes) {
        draw_for_tests(&d, seed, calm);
        draw_torn_writes(&d);
        return d.tree;
    }
    d.asked = draw_asked(&d);
    for (uint32_t g = 0; g < d.plan->group_count; g++) {
        choose(&d, g, system->declared[g], false);
    }
    if (d.plan->group_count == 1 && !tree_get(group_of(&d, 0), "count")) {
        tree_set(group_of(&d, 0), "count", cJSON_CreateNumber(3));
    }
    draw_times(&d);
    draw_machines(&d);
    draw_clients(&d, calm);
    if (!calm) {
        draw_faults(&d);
        draw_torn_writes(&d);
    }
    tree_set_time(d.tree, "duration", d.duration_ns);
    if (model && tree_get(d.tree, "clients") && d.settle_ns == 0) {
        d.settle_ns = 100 * d.timeout_ns; /* A real server has its own time to settle. */
    }
    if (d.settle_ns > 0 && !states(&d, "settle")) {
        tree_set_time(d.tree, "settle", d.settle_ns);
    }
    if (model && !states(&d, "max_events")) {
        (void)cJSON_AddNumberToObject(d.tree, "max_events", EVENTS_MAX);
    }
    add_checks(&d);
    return d.tree;
}
