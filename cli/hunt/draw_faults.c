/* A seed draws few fault families rather than all (Groce et al., "Swarm Testing", 2012), and every
 * time on a logarithmic scale around the system's timeout. Most faults repeat, and all name roles
 * instead of nodes, so that a failing scenario also fails with other seeds. */
#include "cli/hunt/draw_internal.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"

#define FAMILIES_MAX 256

struct family {
    const cJSON *templates;
    uint32_t group;
    bool favoured; /* It belongs to a drawn variant, so most runs have it. */
};

struct menu {
    struct family families[FAMILIES_MAX];
    uint32_t count;
    bool heals;  /* All faults end before progress is demanded. */
    bool nested; /* Each fault begins in the midst of the last one. */
    uint64_t begin_ns, end_ns, every_ns, for_ns; /* Of the last repeating fault. */
};

/* Take ownership of an action, and return it as a fault of the scenario. */
static cJSON *add_fault(struct draw *d, uint64_t at_ns, cJSON *action)
{
    cJSON *fault = cJSON_CreateObject();
    const char *by = tree_text(tree_get(action, "admin"), "by");
    if (by && !tree_lists(tree_get(d->tree, "administrators"), by)) {
        (void)cJSON_AddItemToArray(tree_array(d->tree, "administrators"), cJSON_CreateString(by));
    }
    tree_set_time(fault, "at", tree_time(action, "at", at_ns));
    tree_merge(fault, action);
    cJSON_Delete(action);
    (void)cJSON_AddItemToArray(tree_array(d->tree, "faults"), fault);
    return fault;
}

static uint64_t whole_ms(uint64_t time_ns)
{
    return time_ns / SIM_MS * SIM_MS;
}

/* ---- Families -------------------------------------------------------------------------------- */

static void add_family(struct menu *m, const cJSON *templates, uint32_t group, bool favoured)
{
    if (m->count < FAMILIES_MAX && cJSON_GetArraySize(templates) > 0) {
        m->families[m->count++] = (struct family){templates, group, favoured};
    }
}

/* The families of the groups in the bit set `groups`, and the favoured ones of all. */
static void collect(const struct draw *d, struct menu *m, uint32_t groups)
{
    const cJSON *item;
    DRAW_EACH_PART(d)
    {
        const bool wanted = groups >> part->group & 1;
        cJSON_ArrayForEach(item, tree_get(part->json, "survives"))
        {
            add_family(m, wanted ? tree_get(d->system->families, item->valuestring) : NULL,
                       part->group, false);
        }
        cJSON_ArrayForEach(item, tree_get(part->json, "faults"))
        {
            add_family(m, wanted || part->is_variant ? item : NULL, part->group, part->is_variant);
        }
    }
}

/* Unless the scenario says, all faults end if a group needs that, or if none does without it. */
static bool heals(const struct draw *d)
{
    const char *stated = tree_text(d->system->tree, "healed");
    bool needed = false;
    bool waived = false;
    for (uint32_t g = 0; g < d->plan->group_count; g++) {
        const cJSON *value = tree_get(draw_declared(d, g, "heals"), "heals");
        needed |= cJSON_IsTrue(value);
        waived |= cJSON_IsFalse(value);
    }
    return stated ? strcmp(stated, "all") == 0 : needed || !waived;
}

static const struct family *any_family(struct draw *d, const struct menu *m)
{
    return &m->families[sim_rng_between(&d->rng, 0, m->count - 1)];
}

static cJSON *action_of(struct draw *d, const struct family *family)
{
    return draw_fill(d, family->group, tree_pick(&d->rng, family->templates));
}

/* ---- One fault ------------------------------------------------------------------------------- */

static void tie(cJSON *fault, uint64_t call, bool before, uint64_t skip)
{
    (void)cJSON_AddStringToObject(fault, before ? "before" : "after", sim_call_names[call]);
    if (skip > 0) {
        (void)cJSON_AddNumberToObject(fault, "skip", (double)skip);
    }
}

/* Tie the fault to a call or to a role. The kind of call is drawn first, so that rare ones get
 * their share. */
static void draw_trigger(struct draw *d, uint32_t group, cJSON *fault)
{
    const struct sim_node_kind *kind = sim_plan_group_kind(d->plan, group);
    if (!kind->stopped && draw_percent(d, 40) && sim_leader_value(kind) >= 0) {
        cJSON *when = tree_object(fault, "when");
        tree_set(when, "nodes", draw_selector(d, group, NULL));
        (void)cJSON_AddStringToObject(when, "fact", kind->facts[0].name);
        const bool elects = sim_name_index(kind->facts[0].values, "candidate") >= 0;
        (void)cJSON_AddStringToObject(when, "is",
                                      elects && draw_percent(d, 40) ? "candidate" : "leader");
        return;
    }
    if (kind->generates_load) { /* It makes no such calls. */
        return;
    }
    const uint64_t call =
        kind->stopped /* It runs real programs. */
            ? DRAW_ONE_OF(d, SIM_CALL_SYNC, SIM_CALL_SYNC, SIM_CALL_WRITE, SIM_CALL_WRITE,
                          SIM_CALL_RENAME, SIM_CALL_CREATE, SIM_CALL_CREATE, SIM_CALL_CREATE,
                          SIM_CALL_REMOVE, SIM_CALL_TRUNCATE, SIM_CALL_ACCEPT, SIM_CALL_START)
            : DRAW_ONE_OF(d, SIM_CALL_SYNC, SIM_CALL_SYNC, SIM_CALL_WRITE, SIM_CALL_REMOVE,
                          SIM_CALL_TRUNCATE, SIM_CALL_START);
    const bool before = tree_get(fault, "disk") || tree_get(fault, "starve") || draw_percent(d, 40);
    tie(fault, call, before, draw_percent(d, 30) ? sim_rng_between(&d->rng, 1, 4) : 0);
}

/* Healing does not bring back a node that has left. A slow leader keeps its place, but its clients
 * time out, so no system makes progress while such a fault outlasts the run. Nor need it while an
 * administrator's change does, such as that of a cut-off node without pre-vote. */
static bool must_end(const struct menu *m, const cJSON *action)
{
    const bool slows = tree_get(action, "link") || tree_get(tree_get(action, "disk"), "sync");
    return tree_get(action, "leave") || ((slows || tree_get(action, "admin")) && !m->heals);
}

/* The time from a strike of the last fault: just after it begins, in its midst, or after it ends.
 */
static uint64_t draw_following(struct draw *d, const struct menu *m, uint64_t timeout_ns)
{
    const uint64_t soon_ns = draw_on_log_scale(d, timeout_ns / 128, 2 * timeout_ns);
    const uint64_t left_ns = d->duration_ns > m->begin_ns ? d->duration_ns - m->begin_ns : 0;
    const uint64_t lasts_ns = m->for_ns < left_ns ? m->for_ns : left_ns;
    const uint64_t midst_ns = whole_ms(sim_rng_between(&d->rng, 0, lasts_ns));
    const uint64_t after_ns = lasts_ns < left_ns ? lasts_ns + soon_ns : midst_ns;
    return (m->nested ? midst_ns : DRAW_ONE_OF(d, soon_ns, midst_ns, after_ns)) % m->every_ns;
}

/* A fault repeats during the whole run or in a burst, or it follows each strike of the last one. */
static void draw_repeating(struct draw *d, struct menu *m, const struct family *family)
{
    const uint64_t t = d->timeouts_ns[family->group];
    const uint64_t span_ns = d->duration_ns - d->warm_up_ns;
    cJSON *action = action_of(d, family);
    uint64_t for_ns = tree_time(action, "for", 0);
    if (m->every_ns > 0 && (m->nested || draw_percent(d, 35))) {
        m->begin_ns += draw_following(d, m, t);
        for_ns = for_ns < m->every_ns ? for_ns : tree_round(m->every_ns * 3 / 4);
    } else {
        const bool burst = draw_percent(d, 25);
        m->every_ns = for_ns + (for_ns ? draw_on_log_scale(d, t / 8, 16 * t)
                                       : draw_on_log_scale(d, t / 16, 8 * t));
        m->begin_ns = sim_rng_between(&d->rng, 0, burst ? span_ns * 3 / 4 : span_ns / 4);
        m->begin_ns = d->warm_up_ns + whole_ms(m->begin_ns);
        m->end_ns = burst ? m->begin_ns + span_ns / 4 : d->duration_ns;
    }
    m->for_ns = for_ns;
    const bool ends = must_end(m, action);
    const uint64_t latest_ns = d->duration_ns > for_ns ? d->duration_ns - for_ns - 1 : 0;
    const uint64_t end_ns = ends && latest_ns < m->end_ns ? latest_ns : m->end_ns;
    if (ends && end_ns <= m->begin_ns) {
        cJSON_Delete(action);
        return;
    }
    cJSON *fault = add_fault(d, m->begin_ns < d->duration_ns ? m->begin_ns : d->warm_up_ns, action);
    if (for_ns > 0) {
        tree_set_time(fault, "for", for_ns);
    }
    tree_set_time(fault, "every", m->every_ns);
    if (end_ns < d->duration_ns && end_ns > m->begin_ns) {
        const uint64_t times = (end_ns - m->begin_ns) / m->every_ns + 1;
        (void)cJSON_AddNumberToObject(fault, "times", (double)times);
    }
    /* A fault that is tied to a call strikes one node, so most power cuts of a whole group are not.
     */
    const char *crashed = tree_text(fault, "crash");
    const bool is_blackout = crashed && strcmp(crashed, d->plan->groups[family->group].name) == 0;
    const bool stops =
        (crashed && !is_blackout) || tree_get(fault, "kill") || tree_get(fault, "starve");
    const bool is_brief = stops || tree_get(fault, "disk") || for_ns < 4 * t;
    if (!ends && is_brief && !tree_get(fault, "after") && draw_percent(d, stops ? 60 : 25)) {
        draw_trigger(d, family->group, fault);
    }
}

/* A fault that strikes once, and lasts for much of the run, or beyond its end. */
static void draw_long(struct draw *d, struct menu *m, const struct family *family)
{
    const uint64_t span_ns = d->duration_ns - d->warm_up_ns - 1;
    const uint64_t offset_ns = draw_on_log_scale(d, span_ns / 32, span_ns) % (span_ns + 1);
    const uint64_t at_ns = d->warm_up_ns + (draw_percent(d, 60) ? offset_ns : span_ns - offset_ns);
    const uint64_t left_ns = d->duration_ns - at_ns - 1;
    cJSON *action = action_of(d, family);
    if (!tree_get(action, "for") || left_ns < SIM_MS) {
        cJSON_Delete(action);
        return;
    }
    if (must_end(m, action) || tree_get(action, "admin") || draw_percent(d, 25)) {
        tree_set_time(action, "for", tree_round(sim_rng_between(&d->rng, left_ns / 2, left_ns)));
    } else {
        cJSON_DeleteItemFromObjectCaseSensitive(action, "for");
    }
    (void)add_fault(d, whole_ms(at_ns), action);
}

static const cJSON *first_has(const struct family *f, const char *key)
{
    return tree_get(cJSON_GetArrayItem(f->templates, 0), key);
}

/* A random family of a real program whose first template has the key `action` or `other`. */
static const struct family *real_family(struct draw *d, const struct menu *m, const char *action,
                                        const char *other)
{
    const struct family *chosen = NULL;
    uint64_t seen = 0;
    for (const struct family *f = m->families; f < m->families + m->count; f++) {
        if (sim_plan_group_kind(d->plan, f->group)->stopped && !f->favoured &&
            (first_has(f, action) || first_has(f, other)) &&
            sim_rng_between(&d->rng, 0, seen++) == 0) {
            chosen = f;
        }
    }
    return chosen;
}

/* Stop a node briefly, again and again. */
static cJSON *add_stops(struct draw *d, const struct family *f, const char *role)
{
    const uint64_t t = d->timeouts_ns[f->group];
    cJSON *action = cJSON_CreateObject();
    tree_set(action, first_has(f, "kill") ? "kill" : "crash", draw_selector(d, f->group, role));
    const uint64_t later_ns = sim_rng_between(&d->rng, 0, (d->duration_ns - d->warm_up_ns) / 3);
    cJSON *fault = add_fault(d, d->warm_up_ns + whole_ms(later_ns), action);
    const uint64_t for_ns = draw_on_log_scale(d, t / 64, t / 2);
    tree_set_time(fault, "for", for_ns);
    tree_set_time(fault, "every", for_ns + draw_on_log_scale(d, t, 8 * t));
    return fault;
}

/* A fault that is tied to a sync strikes before other threads can answer a client. So the disks
 * stall instead, and the whole group loses power before that ends. */
static bool draw_cuts_during_syncs(struct draw *d, const struct menu *m)
{
    const struct family *cut = real_family(d, m, "crash", "crash");
    const struct family *slow = real_family(d, m, "disk", "disk");
    if (!cut || !slow || slow->group != cut->group || !tree_get(first_has(slow, "disk"), "sync")) {
        return false;
    }
    const uint64_t t = d->timeouts_ns[cut->group];
    const uint64_t stall_ns = draw_on_log_scale(d, t / 4, t);
    const cJSON *cuts = add_stops(d, cut, NULL);
    const uint64_t cut_ns = tree_time(cuts, "at", 0);
    cJSON *action = cJSON_CreateObject();
    tree_set(tree_object(action, "disk"), "of", draw_selector(d, cut->group, NULL));
    tree_set_time(tree_object(action, "disk"), "sync", stall_ns);
    tree_set_time(action, "for", stall_ns);
    tree_set_time(action, "every", tree_time(cuts, "every", 0));
    (void)add_fault(d, cut_ns > stall_ns ? cut_ns - stall_ns : 0, action);
    return true;
}

/* Real programs recover from many files, so they are stopped at calls of several kinds, also during
 * a recovery (Pillai et al., "All File Systems Are Not Created Equal", 2014). One frequent stop
 * makes sure of recoveries. The others wait for rare calls, and cost nothing until then. */
static bool draw_stops_at_calls(struct draw *d, const struct menu *m)
{
    const struct family *first = real_family(d, m, "kill", "crash");
    if (!first || !draw_percent(d, 40)) {
        return false;
    }
    if (!(draw_percent(d, 40) && draw_cuts_during_syncs(d, m))) {
        const uint64_t call = DRAW_ONE_OF(d, SIM_CALL_SYNC, SIM_CALL_SYNC, SIM_CALL_WRITE);
        const bool before = draw_percent(d, 40);
        tie(add_stops(d, first, "any"), call, before, 0);
    }
    for (uint64_t left = DRAW_ONE_OF(d, 2, 3, 4); left > 0; left--) {
        const uint64_t call = DRAW_ONE_OF(d, SIM_CALL_CREATE, SIM_CALL_CREATE, SIM_CALL_CREATE,
                                          SIM_CALL_RENAME, SIM_CALL_REMOVE, SIM_CALL_TRUNCATE);
        const bool before = draw_percent(d, 40);
        const uint64_t skip = DRAW_ONE_OF(d, 0, 0, 1, 1, 2, 4);
        tie(add_stops(d, real_family(d, m, "kill", "crash"), "any"), call, before, skip);
    }
    return true;
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* Instead of other faults, groups get outages that never end, at nearly the same time. The run then
 * lasts at least as long as the system needs to settle, and nothing is healed. */
static bool draw_outages(struct draw *d)
{
    const uint64_t begin_ns =
        d->warm_up_ns + draw_on_log_scale(d, d->timeout_ns, 4 * d->timeout_ns);
    bool any = false;
    DRAW_EACH_PART(d)
    {
        const cJSON *outage = tree_pick(&d->rng, tree_get(part->json, "outages"));
        if (outage && draw_percent(d, 80)) {
            const uint64_t later_ns = draw_on_log_scale(d, d->timeout_ns / 16, 2 * d->timeout_ns);
            (void)add_fault(d, begin_ns + later_ns, draw_fill(d, part->group, outage));
            any = true;
        }
    }
    if (any) {
        /* This ends the faults of "setup". */
        (void)cJSON_AddTrueToObject(add_fault(d, d->warm_up_ns, cJSON_CreateObject()), "heal");
        const uint64_t settled_ns = begin_ns + 2 * d->timeout_ns + d->settle_ns;
        d->duration_ns = d->duration_ns > settled_ns ? d->duration_ns : settled_ns;
        d->settle_ns = 0;
    }
    return any;
}

/* Has a real program a variant with faults at set times? Its runs are too slow to waste. */
static bool has_real_setup(const struct draw *d)
{
    bool found = false;
    DRAW_EACH_PART(d)
    {
        found |= part->is_variant && tree_get(part->json, "setup") &&
                 sim_plan_group_kind(d->plan, part->group)->stopped;
    }
    return found;
}

static void draw_random(struct draw *d)
{
    struct menu m = {.heals = heals(d)};
    collect(d, &m, sim_rng_u32(&d->rng) | 1u << sim_rng_u32(&d->rng) % d->plan->group_count);
    m.nested = draw_percent(d, 35);
    for (const struct family *family = m.families; family < m.families + m.count; family++) {
        if (family->favoured && (m.nested || draw_percent(d, 75))) {
            const bool once = tree_get(family->templates->child, "for") && !m.nested;
            (once && draw_percent(d, 30) ? draw_long : draw_repeating)(d, &m, family);
        }
    }
    /* Further faults often stop the system before a variant's own can do harm. */
    bool alone = m.nested && m.every_ns > 0 && draw_percent(d, 60);
    alone = alone || (has_real_setup(d) && draw_percent(d, 50)) || draw_stops_at_calls(d, &m);
    const uint64_t repeating = alone ? 0 : DRAW_ONE_OF(d, 0, 1, 2, 2, 3, 3, 4, 5, 7);
    const uint64_t long_ones = alone            ? 0
                               : repeating == 0 ? DRAW_ONE_OF(d, 1, 2)
                               : m.heals        ? DRAW_ONE_OF(d, 0, 0, 0, 1, 1, 2)
                                                : DRAW_ONE_OF(d, 0, 1, 1, 2);
    for (uint64_t i = 0; i < repeating && m.count > 0; i++) {
        draw_repeating(d, &m, any_family(d, &m));
    }
    for (uint64_t i = 0; i < long_ones && m.count > 0; i++) {
        draw_long(d, &m, any_family(d, &m));
    }
    if (m.heals) {
        tree_set(d->tree, "healed", cJSON_CreateString("all"));
    }
}

void draw_faults(struct draw *d)
{
    const cJSON *stated = d->system->tree;
    const cJSON *item;
    DRAW_EACH_PART(d)
    {
        cJSON_ArrayForEach(item, tree_get(part->json, "setup"))
        {
            const uint64_t at_ns = sim_rng_between(&d->rng, d->warm_up_ns, d->duration_ns - 1);
            cJSON *fault = add_fault(d, whole_ms(at_ns), draw_fill(d, part->group, item));
            const uint64_t begin_ns = tree_time(fault, "at", 0);
            if (tree_get(fault, "link") && !tree_get(fault, "for") &&
                begin_ns + 1 < d->duration_ns) {
                tree_set_time(fault, "for", d->duration_ns - begin_ns - 1); /* As must_end says. */
            }
        }
    }
    const bool open = !tree_get(stated, "duration") && !tree_get(stated, "settle") &&
                      !tree_get(stated, "faults") && !tree_get(stated, "swarm") &&
                      !tree_get(stated, "healed");
    if (!(open && draw_percent(d, 20) && draw_outages(d))) {
        draw_random(d);
    }
}
