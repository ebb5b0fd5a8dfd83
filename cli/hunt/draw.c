/* A seed draws few fault families rather than all (Groce et al., "Swarm Testing", 2012), and every
 * time on a logarithmic scale around the system's timeout. Each fault repeats within a window, and
 * names roles instead of nodes, so that a failing scenario also fails with other seeds. */
#include "cli/hunt/draw.h"

#include <inttypes.h>

#include "cli/hunt/tree.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"

#define FAMILIES_MAX 256
#define EVENTS_MAX 2000000 /* A run with more has run away. */
#define COUNT_OF(array) (sizeof(array) / sizeof *(array))
#define ONE_OF(d, ...)                                                                             \
    one_of(d, (const uint64_t[]){__VA_ARGS__}, sizeof((uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))

struct family {
    const cJSON *templates;
    uint32_t group;
    bool favoured; /* It belongs to a drawn variant, so most runs have it. */
};

struct draw {
    const struct hunt_system *system;
    const struct sim_plan *plan; /* Of what is stated. */
    struct sim_rng rng;
    cJSON *tree;
    bool calm;
    bool heals; /* All faults end before progress is demanded. */
    uint64_t timeouts_ns[HUNT_GROUPS_MAX];
    uint64_t timeout_ns; /* The longest of them. */
    uint64_t warm_up_ns;
    uint64_t duration_ns;
    struct family families[FAMILIES_MAX];
    uint32_t family_count;
    uint64_t begin_ns, end_ns, every_ns; /* Of the last fault drawn. */
};

static bool percent(struct draw *d, uint32_t share)
{
    return sim_rng_chance(&d->rng, share * (SIM_PPM / 100));
}

static uint64_t one_of(struct draw *d, const uint64_t *values, size_t count)
{
    return values[sim_rng_between(&d->rng, 0, count - 1)];
}

/* Each doubling from `low` to `high` is about equally likely. */
static uint64_t on_log_scale(struct draw *d, uint64_t low, uint64_t high)
{
    uint32_t doublings = 1;
    low = low ? low : 1;
    while (high >> doublings > low) {
        doublings++;
    }
    low <<= sim_rng_between(&d->rng, 0, doublings - 1);
    return tree_round(sim_rng_between(&d->rng, low, high > low && high < 2 * low ? high : 2 * low));
}

static cJSON *range(uint64_t low_ns, uint64_t high_ns)
{
    char text[96] = "";
    SIM_APPEND(text, "%s..", units_format(tree_round(low_ns), UNITS_DURATION).text);
    SIM_APPEND(text, "%s", units_format(high_ns, UNITS_DURATION).text);
    return cJSON_CreateString(text);
}

static cJSON *group_of(const struct draw *d, uint32_t group)
{
    return cJSON_GetArrayItem(tree_get(d->tree, "nodes"), (int)group);
}

/* ---- Placeholders ---------------------------------------------------------------------------- */

/* A selector within a group; NULL stands for the whole group. */
static cJSON *selector(const struct draw *d, uint32_t group, const char *role)
{
    char text[2 * SIM_NAME_MAX] = "";
    const char *name = d->plan->groups[group].name;
    if (role && strcmp(role, "minority") != 0 &&
        sim_leader_value(sim_plan_group_kind(d->plan, group)) < 0) {
        role = "any";
    }
    const bool both = role && d->plan->group_count > 1;
    SIM_APPEND(text, "%s%s%s", role ? role : name, both ? ":" : "", both ? name : "");
    return cJSON_CreateString(text);
}

static cJSON *nodes_for(struct draw *d, uint32_t group, const char *word)
{
    static const char *const who[] = {"leader", "leader",   "follower",  "any", "any",
                                      "leader", "minority", "followers", NULL};
    static const char *const peers[] = {"leader", "follower", "any", NULL, NULL};
    if (strcmp(word, "peers") == 0) {
        group = percent(d, 50) ? group : sim_rng_u32(&d->rng) % d->plan->group_count;
        return selector(d, group, peers[sim_rng_between(&d->rng, 0, COUNT_OF(peers) - 1)]);
    }
    if (strcmp(word, "who") == 0 || strcmp(word, "one") == 0) {
        const size_t last = word[0] == 'w' ? COUNT_OF(who) - 1 : 4;
        return selector(d, group, who[sim_rng_between(&d->rng, 0, last)]);
    }
    return selector(d, group, strcmp(word, "group") == 0 ? NULL : word);
}

static cJSON *value_for(struct draw *d, uint32_t group, const char *word)
{
    const uint64_t t = d->timeouts_ns[group];
    char text[64] = "";
    uint64_t time_ns = 0;
    if (strcmp(word, "time") == 0) {
        time_ns = percent(d, 70) ? on_log_scale(d, t / 2, 8 * t) : on_log_scale(d, t / 64, 32 * t);
    } else if (strcmp(word, "delay") == 0) {
        time_ns = on_log_scale(d, t / 8, 4 * t);
    } else if (strcmp(word, "short") == 0) {
        time_ns = on_log_scale(d, t / 1024, t);
    } else if (strcmp(word, "spread") == 0) {
        return range(0, on_log_scale(d, t / 8, 4 * t));
    } else if (strcmp(word, "step") == 0) {
        SIM_APPEND(text, "%s", percent(d, 50) ? "-" : "");
        time_ns = on_log_scale(d, t / 8, 64 * t);
    } else if (strcmp(word, "share") == 0) {
        SIM_APPEND(text, "%" PRIu64 "%%", ONE_OF(d, 5, 20, 50));
    } else if (strcmp(word, "drift") == 0) {
        SIM_APPEND(text, "%s", percent(d, 50) ? "-" : "");
        SIM_APPEND(text, "%" PRIu64 "%%", ONE_OF(d, 1, 10, 20));
    } else {
        return nodes_for(d, group, word);
    }
    SIM_APPEND(text, "%s", time_ns ? units_format(time_ns, UNITS_DURATION).text : "");
    return cJSON_CreateString(text);
}

/* A copy of a template, with a value for each placeholder. */
static cJSON *fill(struct draw *d, uint32_t group, const cJSON *template)
{
    if (cJSON_IsString(template) && template->valuestring[0] == '$') {
        return value_for(d, group, template->valuestring + 1);
    }
    cJSON *copy = cJSON_Duplicate(template, false);
    for (const cJSON *inner = template->child; inner; inner = inner->next) {
        if (cJSON_IsObject(template)) {
            tree_set(copy, inner->string, fill(d, group, inner));
        } else {
            (void)cJSON_AddItemToArray(copy, fill(d, group, inner));
        }
    }
    return copy;
}

/* ---- Groups ---------------------------------------------------------------------------------- */

/* Is no value of `wanted` different in `fixed`? */
static bool agrees(const cJSON *fixed, const cJSON *wanted)
{
    if (!fixed || !wanted || !cJSON_IsObject(wanted)) {
        return !fixed || !wanted || cJSON_Compare(fixed, wanted, true);
    }
    for (const cJSON *member = wanted->child; member; member = member->next) {
        if (!agrees(tree_get(fixed, member->string), member)) {
            return false;
        }
    }
    return true;
}

/* Give `object` the parts of a member that it lacks. */
static void merge(cJSON *object, const cJSON *member)
{
    cJSON *present = member ? tree_get(object, member->string) : NULL;
    if (member && !present) {
        tree_set(object, member->string, cJSON_Duplicate(member, true));
    } else if (cJSON_IsObject(present) && cJSON_IsObject(member)) {
        for (const cJSON *inner = member->child; inner; inner = inner->next) {
            merge(present, inner);
        }
    }
}

/* A random variant among those that agree with the group so far; NULL if none does. */
static const cJSON *choose_variant(struct draw *d, const cJSON *group, const cJSON *option)
{
    const cJSON *chosen = NULL;
    uint64_t seen = 0;
    for (const cJSON *v = option->child; v; v = v->next) {
        if (agrees(tree_get(group, "count"), tree_get(v, "count")) &&
            agrees(tree_get(group, "config"), tree_get(v, "config")) &&
            agrees(tree_get(group, "host"), tree_get(v, "host")) &&
            sim_rng_between(&d->rng, 0, seen++) == 0) {
            chosen = v;
        }
    }
    return chosen;
}

static void add_family(struct draw *d, uint32_t group, const cJSON *templates, bool favoured)
{
    if (d->family_count < FAMILIES_MAX && cJSON_GetArraySize(templates) > 0) {
        d->families[d->family_count++] = (struct family){templates, group, favoured};
    }
}

static void add_fault(struct draw *d, cJSON *fault)
{
    const char *by = tree_text(tree_get(fault, "admin"), "by");
    if (by && !tree_lists(tree_get(d->tree, "administrators"), by)) {
        (void)cJSON_AddItemToArray(tree_array(d->tree, "administrators"), cJSON_CreateString(by));
    }
    (void)cJSON_AddItemToArray(tree_array(d->tree, "faults"), fault);
}

/* Apply a declaration, or one of its variants, to a group. */
static void apply(struct draw *d, uint32_t g, const cJSON *part, bool is_variant)
{
    const cJSON *stated = d->system->tree;
    cJSON *group = group_of(d, g);
    const cJSON *setup = d->calm ? NULL : tree_get(part, "setup");
    const cJSON *checks = tree_get(stated, "checks") ? NULL : tree_get(part, "checks");
    const cJSON *item;
    merge(group, tree_get(part, "count"));
    merge(group, tree_get(part, "config"));
    if (!tree_get(tree_get(stated, "topology"), "hosts")) {
        merge(group, tree_get(part, "host"));
    }
    if (tree_get(part, "link") && !tree_get(tree_get(stated, "topology"), "links")) {
        (void)cJSON_AddItemToArray(tree_array(tree_object(d->tree, "topology"), "links"),
                                   fill(d, g, tree_get(part, "link")));
    }
    d->heals &= !cJSON_IsFalse(tree_get(part, "heals"));
    cJSON_ArrayForEach(item, tree_get(part, "survives"))
    {
        add_family(d, g, tree_get(d->system->families, item->valuestring), false);
    }
    cJSON_ArrayForEach(item, tree_get(part, "faults"))
    {
        add_family(d, g, item, is_variant);
    }
    cJSON_ArrayForEach(item, setup)
    {
        add_fault(d, fill(d, g, item));
    }
    cJSON_ArrayForEach(item, checks)
    {
        if (cJSON_IsString(item) && !tree_lists(tree_get(d->tree, "checks"), item->valuestring)) {
            (void)cJSON_AddItemToArray(tree_array(d->tree, "checks"), cJSON_Duplicate(item, false));
        }
    }
    cJSON_ArrayForEach(item, tree_get(part, "options"))
    {
        const cJSON *variant = choose_variant(d, group, item);
        if (variant) {
            apply(d, g, variant, true);
        }
    }
    cJSON_ArrayForEach(item, tree_get(part, "settings"))
    {
        if (percent(d, 40) && item->string && !tree_get(tree_get(group, "config"), item->string)) {
            tree_set(tree_object(group, "config"), item->string,
                     cJSON_Duplicate(tree_pick(&d->rng, item), true));
        }
    }
}

static uint64_t timeout_of(const struct draw *d, uint32_t group)
{
    const struct sim_plan_node *node = sim_group_node(d->plan, group);
    const cJSON *declared = d->system->declared[group];
    const char *name = tree_text(declared, "timeout_setting");
    const uint32_t setting = name ? sim_setting_named(node->kind, name) : SIM_NOBODY;
    uint64_t timeout_ns = tree_time(declared, "timeout", 500 * SIM_MS);
    if (setting != SIM_NOBODY && tree_get(tree_get(group_of(d, group), "config"), name)) {
        const bool in_ms = node->kind->settings[setting].type == SIM_SETTING_COUNT;
        timeout_ns = (uint64_t)node->settings[setting].high * (in_ms ? SIM_MS : 1);
    }
    return timeout_ns < SIM_MS ? SIM_MS : timeout_ns > 3600 * SIM_S ? 3600 * SIM_S : timeout_ns;
}

static void draw_times(struct draw *d)
{
    uint64_t longest_ns = 0;
    for (uint32_t g = 0; g < d->plan->group_count; g++) {
        const uint64_t t = d->timeouts_ns[g] = timeout_of(d, g);
        const uint64_t warm_up_ns = tree_time(d->system->declared[g], "warm_up", 0);
        const uint64_t limit_ns = tree_time(d->system->declared[g], "longest", 64 * t);
        d->timeout_ns = t > d->timeout_ns ? t : d->timeout_ns;
        d->warm_up_ns = warm_up_ns > d->warm_up_ns ? warm_up_ns : d->warm_up_ns;
        longest_ns = limit_ns > longest_ns ? limit_ns : longest_ns;
    }
    d->duration_ns = d->warm_up_ns + on_log_scale(d, longest_ns / 4, longest_ns);
    for (uint32_t i = 0; i < d->plan->fault_count; i++) {
        const uint64_t needed_ns = d->plan->faults[i].at_ns + 8 * d->timeout_ns;
        d->duration_ns = needed_ns > d->duration_ns ? needed_ns : d->duration_ns;
    }
    d->duration_ns = tree_time(d->tree, "duration", d->duration_ns);
    d->warm_up_ns = d->warm_up_ns < d->duration_ns / 2 ? d->warm_up_ns : d->duration_ns / 2;
    tree_set_time(d->tree, "duration", d->duration_ns);
}

/* Without faults, the network and the disks are much faster than any timeout. */
static void draw_machines(struct draw *d)
{
    const cJSON *stated = tree_get(d->system->tree, "topology");
    uint64_t t = SIM_S;
    for (uint32_t g = 0; g < d->plan->group_count; g++) {
        t = d->timeouts_ns[g] < t ? d->timeouts_ns[g] : t;
    }
    if (!tree_get(stated, "links") && !tree_get(stated, "regions")) {
        cJSON *rule = cJSON_CreateObject();
        const uint64_t high_ns = on_log_scale(d, t / 256, t / 16);
        tree_set(rule, "latency", range(high_ns / ONE_OF(d, 2, 10), high_ns));
        (void)cJSON_AddItemToArray(tree_array(tree_object(d->tree, "topology"), "links"), rule);
    }
    for (uint32_t g = 0; !tree_get(stated, "hosts") && g < d->plan->group_count; g++) {
        if (percent(d, 50) && !tree_get(tree_get(group_of(d, g), "host"), "disk")) {
            const uint64_t high_ns = on_log_scale(d, t / 128, t / 16);
            tree_set(tree_object(tree_object(group_of(d, g), "host"), "disk"), "sync",
                     range(high_ns / 10, high_ns));
        }
    }
}

/* ---- Clients --------------------------------------------------------------------------------- */

static void draw_workload(struct draw *d, uint32_t number)
{
    const uint32_t g = d->system->asked;
    const uint64_t t = d->timeouts_ns[g];
    const uint64_t count = ONE_OF(d, 1, 2, 3, 5, 8);
    const cJSON *operations = tree_pick(&d->rng, tree_get(d->system->declared[g], "operations"));
    cJSON *w = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(w, "name", number == 0 ? "client" : "other_client");
    (void)cJSON_AddNumberToObject(w, "count", (double)count);
    if (d->plan->group_count > 1) {
        (void)cJSON_AddStringToObject(w, "target", d->plan->groups[g].name);
    }
    if (d->plan->zone_count > 1) {
        (void)cJSON_AddStringToObject(
            w, "zone", d->plan->zones[sim_rng_between(&d->rng, 0, d->plan->zone_count - 1)].name);
    }
    tree_set_time(tree_object(w, "think"), "exponential",
                  on_log_scale(d, count * t / 32, count * t));
    tree_set_time(w, "timeout", on_log_scale(d, t / 2, 4 * t));
    (void)cJSON_AddNumberToObject(w, "attempts", (double)ONE_OF(d, 1, 3, 10, 10));
    (void)cJSON_AddNumberToObject(w, "keys", (double)ONE_OF(d, 1, 3, 10, 200));
    if (operations) {
        tree_set(w, "operations", cJSON_Duplicate(operations, true));
    }
    if (percent(d, 50)) {
        (void)cJSON_AddStringToObject(w, "prefer", "random");
    } else {
        (void)cJSON_AddBoolToObject(w, "stick", percent(d, 50));
    }
    if (!d->calm && percent(d, 25)) {
        tree_set_time(w, number == 0 ? "stop" : "start",
                      d->warm_up_ns + 1 + on_log_scale(d, d->duration_ns / 16, d->duration_ns / 2));
    }
    (void)cJSON_AddItemToArray(tree_array(d->tree, "clients"), w);
}

/* ---- Faults ---------------------------------------------------------------------------------- */

/* Tie the fault to a call or to a role. The kind of call is drawn first, so that rare ones get
 * their share. */
static void draw_trigger(struct draw *d, uint32_t group, cJSON *fault)
{
    const struct sim_node_kind *kind = sim_plan_group_kind(d->plan, group);
    if (!kind->stopped && percent(d, 40) && sim_leader_value(kind) >= 0) {
        cJSON *when = tree_object(fault, "when");
        tree_set(when, "nodes", selector(d, group, NULL));
        (void)cJSON_AddStringToObject(when, "fact", kind->facts[0].name);
        const char *const *roles = kind->facts[0].values;
        while (*roles && strcmp(*roles, "candidate") != 0) {
            roles++;
        }
        (void)cJSON_AddStringToObject(when, "is", *roles && percent(d, 50) ? *roles : "leader");
        return;
    }
    const uint64_t call =
        kind->stopped ? ONE_OF(d, SIM_CALL_SYNC, SIM_CALL_SYNC, SIM_CALL_WRITE, SIM_CALL_WRITE,
                               SIM_CALL_RENAME, SIM_CALL_CREATE, SIM_CALL_CREATE, SIM_CALL_REMOVE,
                               SIM_CALL_TRUNCATE, SIM_CALL_ACCEPT, SIM_CALL_START)
                      : ONE_OF(d, SIM_CALL_SYNC, SIM_CALL_SYNC, SIM_CALL_WRITE, SIM_CALL_REMOVE,
                               SIM_CALL_TRUNCATE, SIM_CALL_START);
    const bool before = tree_get(fault, "disk") || tree_get(fault, "starve") || percent(d, 40);
    (void)cJSON_AddStringToObject(fault, before ? "before" : "after", sim_call_names[call]);
    if (percent(d, 30)) {
        (void)cJSON_AddNumberToObject(fault, "skip", (double)sim_rng_between(&d->rng, 1, 4));
    }
}

/* A slow leader keeps its place, but its clients time out. So no system makes progress while such a
 * fault outlasts the run. */
static bool must_end(const struct draw *d, const cJSON *action)
{
    return !d->heals && (tree_get(action, "link") || tree_get(tree_get(action, "disk"), "sync"));
}

/* A fault repeats during the whole run or in a burst, or it follows each strike of the last one. */
static void draw_fault(struct draw *d, const struct family *family)
{
    const uint64_t t = d->timeouts_ns[family->group];
    const uint64_t span_ns = d->duration_ns - d->warm_up_ns;
    cJSON *action = fill(d, family->group, tree_pick(&d->rng, family->templates));
    uint64_t for_ns = tree_time(action, "for", 0);
    if (d->every_ns > 0 && percent(d, 25)) {
        d->begin_ns += on_log_scale(d, t / 64, 2 * t) % d->every_ns;
        for_ns = for_ns < d->every_ns ? for_ns : tree_round(d->every_ns * 3 / 4);
    } else {
        const bool burst = percent(d, 30);
        d->every_ns = for_ns + on_log_scale(d, for_ns ? t / 4 : t / 8, 16 * t);
        d->begin_ns = sim_rng_between(&d->rng, 0, burst ? span_ns * 3 / 4 : span_ns / 4);
        d->begin_ns = d->warm_up_ns + d->begin_ns / SIM_MS * SIM_MS;
        d->end_ns = burst ? d->begin_ns + span_ns / 4 : d->duration_ns;
    }
    cJSON *fault = cJSON_CreateObject();
    tree_set_time(fault, "at", d->begin_ns < d->duration_ns ? d->begin_ns : d->warm_up_ns);
    for (const cJSON *member = action->child; member; member = member->next) {
        merge(fault, member);
    }
    cJSON_Delete(action);
    if (for_ns > 0) {
        tree_set_time(fault, "for", for_ns);
    }
    tree_set_time(fault, "every", d->every_ns);
    const bool ends = must_end(d, fault);
    const uint64_t latest_ns = d->duration_ns > for_ns ? d->duration_ns - for_ns - 1 : 0;
    const uint64_t end_ns = ends && latest_ns < d->end_ns ? latest_ns : d->end_ns;
    if (ends && end_ns <= d->begin_ns) {
        cJSON_Delete(fault);
        return;
    }
    if (end_ns < d->duration_ns && end_ns > d->begin_ns) {
        const uint64_t times = (end_ns - d->begin_ns) / d->every_ns + 1;
        (void)cJSON_AddNumberToObject(fault, "times", (double)times);
    }
    const bool stops =
        tree_get(fault, "crash") || tree_get(fault, "kill") || tree_get(fault, "starve");
    if (!ends && percent(d, stops ? 60 : 25)) {
        draw_trigger(d, family->group, fault);
    }
    add_fault(d, fault);
}

/* A fault that begins once and stays: an outage of any length, or one that outlasts the run. */
static void draw_lasting_fault(struct draw *d)
{
    const struct family *family = &d->families[sim_rng_between(&d->rng, 0, d->family_count - 1)];
    const uint64_t at_ns = sim_rng_between(&d->rng, d->warm_up_ns, d->duration_ns - 1);
    cJSON *action = fill(d, family->group, tree_pick(&d->rng, family->templates));
    if (tree_get(action, "for") && !tree_get(action, "admin") && !must_end(d, action)) {
        cJSON *fault = cJSON_CreateObject();
        tree_set_time(fault, "at", at_ns / SIM_MS * SIM_MS);
        cJSON_DeleteItemFromObjectCaseSensitive(action, "for");
        for (const cJSON *member = action->child; member; member = member->next) {
            merge(fault, member);
        }
        add_fault(d, fault);
    }
    cJSON_Delete(action);
}

static void draw_faults(struct draw *d)
{
    for (uint32_t i = 0; i < d->family_count; i++) {
        if (d->families[i].favoured && percent(d, 70)) {
            draw_fault(d, &d->families[i]);
        }
    }
    for (uint64_t count = ONE_OF(d, 0, 1, 2, 2, 3, 3, 4, 5, 7); count > 0 && d->family_count;
         count--) {
        draw_fault(d, &d->families[sim_rng_between(&d->rng, 0, d->family_count - 1)]);
    }
    if (d->family_count > 0 && (!tree_get(d->tree, "faults") || percent(d, d->heals ? 15 : 50))) {
        draw_lasting_fault(d);
    }
    if (d->heals) {
        cJSON *heal = cJSON_CreateObject();
        tree_set_time(heal, "at", d->duration_ns - 1);
        (void)cJSON_AddTrueToObject(heal, "heal");
        add_fault(d, heal);
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

cJSON *hunt_draw(const struct hunt_system *system, uint64_t seed, bool calm)
{
    struct draw d = {.system = system,
                     .plan = &system->stated.plan,
                     .tree = cJSON_CreateObject(),
                     .calm = calm,
                     .heals = true};
    sim_rng_derive(&d.rng, seed, "hunt");
    (void)cJSON_AddStringToObject(d.tree, "title", "A scenario that a hunt has drawn");
    (void)cJSON_AddStringToObject(d.tree, "why", "The system must survive these faults.");
    tree_set_seed(d.tree, seed);
    for (const cJSON *member = system->tree->child; member; member = member->next) {
        merge(d.tree, member);
    }
    draw_times(&d);
    draw_machines(&d);
    for (uint32_t g = 0; g < d.plan->group_count; g++) {
        apply(&d, g, system->declared[g], false);
    }
    if (d.plan->group_count == 1 && !tree_get(group_of(&d, 0), "count")) {
        tree_set(group_of(&d, 0), "count", cJSON_CreateNumber(3));
    }
    if (system->asked != SIM_NOBODY) {
        for (uint64_t i = 0, count = ONE_OF(&d, 1, 2); i < count; i++) {
            draw_workload(&d, (uint32_t)i);
        }
    }
    if (!calm) {
        draw_faults(&d);
    }
    if (sim_plan_takes_snapshots(d.plan)) { /* A real server has its own time to settle. */
        if (!tree_get(d.tree, "settle") && system->asked != SIM_NOBODY) {
            tree_set_time(d.tree, "settle", 100 * d.timeout_ns);
        }
        if (!tree_get(d.tree, "max_events")) {
            (void)cJSON_AddNumberToObject(d.tree, "max_events", EVENTS_MAX);
        }
    }
    return d.tree;
}
