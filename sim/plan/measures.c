#include "sim/plan/measures.h"

#include "sim/plan/checks.h"

#include <inttypes.h>
#include <stdio.h>

/* The place of a member in struct sim_service, from 1. */
enum {
    NOT_OF_SERVICE,
#define MEASURE(...)
#define SERVICE(member, ...) SERVICE_##member,
#include "sim/measure/measures.def"
};

/* The names of enum sim_drop as the names of measures have them. */
enum {
    DROP_cut = SIM_DROP_CUT,
    DROP_down = SIM_DROP_DOWN,
    DROP_queue = SIM_DROP_QUEUE,
    DROP_mtu = SIM_DROP_MTU,
    DROP_address = SIM_DROP_ADDRESS,
    DROP_refused = SIM_DROP_REFUSED,
    DROP_backlog = SIM_DROP_BACKLOG,
    DROP_reset = SIM_DROP_RESET,
};

#define ROW(member, unit, summary, service)                                                        \
    {#member, summary, unit, service, offsetof(struct sim_metrics, member)},

const struct sim_metric_info sim_metric_infos[] = {
#define MEASURE(member, unit, summary) ROW(member, unit, summary, NOT_OF_SERVICE)
#define SERVICE(member, unit, summary) ROW(member, unit, summary, SERVICE_##member)
#define DROPPED(reason, summary)                                                                   \
    {"messages_dropped_" #reason, summary, SIM_UNIT_COUNT, NOT_OF_SERVICE,                         \
     offsetof(struct sim_metrics, messages_dropped) + sizeof(uint64_t) * (size_t)DROP_##reason},
#include "sim/measure/measures.def"
#define FAULT(kind, name, ...)                                                                     \
    {"faults_" name, "Faults of the kind " name " that took effect.", SIM_UNIT_COUNT,              \
     NOT_OF_SERVICE,                                                                               \
     offsetof(struct sim_metrics, faults_of_kind) + sizeof(uint64_t) * (size_t)kind},
#include "sim/fault/faults.def"
};
const size_t sim_metric_count = sizeof sim_metric_infos / sizeof *sim_metric_infos;

/* ---- Places ---------------------------------------------------------------------------------- */

const char *sim_place_name(const struct sim_plan *plan, struct sim_place place)
{
    const uint32_t i = place.index;
    switch (place.scope) {
    case SIM_OF_GROUP:
        return i < plan->group_count ? plan->groups[i].name : NULL;
    case SIM_OF_ZONE:
        return i < plan->zone_count ? plan->zones[i].name : NULL;
    case SIM_OF_WORKLOAD:
        return i < plan->workload_count && i < SIM_MEASURED_WORKLOADS_MAX ? plan->workloads[i].name
                                                                          : NULL;
    default:
        return "";
    }
}

static bool has_clients(const struct sim_plan *plan, struct sim_place place)
{
    bool has = place.scope == SIM_OF_WORKLOAD ||
               (place.scope == SIM_OF_GROUP && sim_group_has_clients(plan, place.index));
    for (uint32_t n = 0; !has && n < plan->node_count; n++) {
        const struct sim_plan_node *node = &plan->nodes[n];
        const bool loads = node->kind && node->kind->generates_load;
        has = place.scope == SIM_OF_ZONE ? (loads || !node->kind) && node->zone == place.index
                                         : loads && node->group == place.index;
    }
    return has;
}

static uint32_t places_with_clients(const struct sim_plan *plan, uint32_t scope)
{
    uint32_t count = 0;
    for (struct sim_place place = {scope, 0}; sim_place_name(plan, place); place.index++) {
        count += has_clients(plan, place);
    }
    return count;
}

bool sim_measures_scope(const struct sim_plan *plan, uint32_t scope)
{
    if (scope != SIM_OF_WORKLOAD) {
        return scope == SIM_OF_RUN || places_with_clients(plan, scope) > 1;
    }
    for (uint32_t w = 0; w < plan->workload_count; w++) {
        for (uint32_t other = 0; other < w; other++) {
            if (plan->workloads[other].target_group == plan->workloads[w].target_group) {
                return true;
            }
        }
    }
    return false;
}

/* ---- Figures --------------------------------------------------------------------------------- */

const struct sim_figure *sim_kind_figure(const struct sim_node_kind *kind, uint32_t number)
{
    for (uint32_t c = 0; kind && c < kind->check_count; c++) {
        if (number < kind->checks[c].figure_count) {
            return &kind->checks[c].figures[number];
        }
        number -= kind->checks[c].figure_count;
    }
    return NULL;
}

/* A plan that is being loaded may have a group without nodes. */
static const struct sim_figure *figure_of(const struct sim_plan *plan, uint32_t group,
                                          uint32_t number)
{
    const bool exists =
        group < plan->group_count && plan->groups[group].first_node < plan->node_count;
    return exists ? sim_kind_figure(sim_plan_group_kind(plan, group), number) : NULL;
}

uint32_t sim_figure_find(const struct sim_plan *plan, uint32_t group, const char *name)
{
    const struct sim_figure *figure;
    for (uint32_t i = 0; (figure = figure_of(plan, group, i)); i++) {
        if (strcmp(figure->name, name) == 0) {
            return i;
        }
    }
    return SIM_NOBODY;
}

/* The first group from `group` on that has a figure of this name; else the number of groups. */
static uint32_t next_with_figure(const struct sim_plan *plan, uint32_t group, const char *name)
{
    while (group < plan->group_count && sim_figure_find(plan, group, name) == SIM_NOBODY) {
        group++;
    }
    return group;
}

/* ---- Numbers --------------------------------------------------------------------------------- */

struct walk {
    sim_measure_fn visit;
    void *context;
    size_t count;
};

static void walk_to(struct walk *walk, struct sim_measure measure)
{
    if (walk->visit) {
        walk->visit(walk->context, walk->count, &measure);
    }
    walk->count++;
}

static void walk_scope(const struct sim_plan *plan, uint32_t scope, struct walk *walk)
{
    for (struct sim_place place = {scope, 0}; sim_place_name(plan, place); place.index++) {
        const bool measured = has_clients(plan, place);
        for (uint32_t m = 0; measured && m < sim_metric_count; m++) {
            if (sim_metric_infos[m].service) {
                walk_to(walk, (struct sim_measure){m, place});
            }
        }
    }
}

/* A figure has a measure for its group only if something else contributes to that of the run. */
static void walk_figures(const struct sim_plan *plan, uint32_t group, struct walk *walk)
{
    const struct sim_figure *figure;
    for (uint32_t i = 0; (figure = figure_of(plan, group, i)); i++) {
        const bool first = next_with_figure(plan, 0, figure->name) == group &&
                           sim_metric_find(figure->name) == SIM_NOBODY;
        if (first) {
            walk_to(walk, (struct sim_measure){i, {SIM_OF_RUN, group}, true});
        }
        if (!first || next_with_figure(plan, group + 1, figure->name) < plan->group_count) {
            walk_to(walk, (struct sim_measure){i, {SIM_OF_GROUP, group}, true});
        }
    }
}

size_t sim_measures_visit(const struct sim_plan *plan, sim_measure_fn visit, void *context)
{
    struct walk walk = {visit, context, 0};
    for (uint32_t m = 0; m < sim_metric_count; m++) {
        walk_to(&walk, (struct sim_measure){m});
    }
    for (uint32_t scope = SIM_OF_GROUP; scope < SIM_SCOPE_COUNT; scope++) {
        if (sim_measures_scope(plan, scope)) {
            walk_scope(plan, scope, &walk);
        }
    }
    for (uint32_t group = 0; group < plan->group_count; group++) {
        walk_figures(plan, group, &walk);
    }
    return walk.count;
}

size_t sim_measure_count(const struct sim_plan *plan)
{
    return sim_measures_visit(plan, NULL, NULL);
}

struct numbered {
    size_t number;
    struct sim_measure measure;
};

static void match_number(void *context, size_t number, const struct sim_measure *measure)
{
    struct numbered *wanted = context;
    if (number == wanted->number) {
        wanted->measure = *measure;
    }
}

struct sim_measure sim_measure_at(const struct sim_plan *plan, size_t number)
{
    struct numbered wanted = {number, {(uint32_t)number}};
    if (number >= sim_metric_count) {
        sim_measures_visit(plan, match_number, &wanted);
    }
    return wanted.measure;
}

static void match_measure(void *context, size_t number, const struct sim_measure *m)
{
    struct numbered *wanted = context;
    const struct sim_measure *w = &wanted->measure;
    if (m->metric == w->metric && m->figure == w->figure && m->place.scope == w->place.scope &&
        m->place.index == w->place.index) {
        wanted->number = number;
    }
}

size_t sim_measure_number(const struct sim_plan *plan, const struct sim_measure *measure)
{
    struct numbered wanted = {SIZE_MAX, *measure};
    struct sim_place *place = &wanted.measure.place;
    sim_measures_visit(plan, match_measure, &wanted);
    if (wanted.number != SIZE_MAX) {
        return wanted.number;
    }
    assert(place->scope != SIM_OF_RUN);
    *place = place->scope == SIM_OF_WORKLOAD
                 ? (struct sim_place){SIM_OF_GROUP, plan->workloads[place->index].target_group}
                 : (struct sim_place){SIM_OF_RUN, measure->figure ? place->index : 0};
    return sim_measure_number(plan, &wanted.measure);
}

/* ---- Names ----------------------------------------------------------------------------------- */

static const char *const endings[] = {
    [SIM_UNIT_COUNT] = "",       [SIM_UNIT_NS] = "_ns",
    [SIM_UNIT_BYTES] = "_bytes", [SIM_UNIT_NANO_DOLLARS] = "_nano_dollars",
    [SIM_UNIT_PPM] = "_ppm",     [SIM_UNIT_MILLI] = "_milli"};
static const char *const prefixes[SIM_SCOPE_COUNT] = {"", "", "zone:", "workload:"};

struct sim_metric_info sim_measure_info(const struct sim_plan *plan, const struct sim_measure *m)
{
    static const struct sim_metric_info none;
    if (m->figure) {
        const struct sim_figure *f = figure_of(plan, m->place.index, m->metric);
        return f ? (struct sim_metric_info){f->name, f->summary, sim_figure_unit(f)} : none;
    }
    const bool exists = m->metric < sim_metric_count && sim_place_name(plan, m->place) &&
                        (m->place.scope == SIM_OF_RUN || sim_metric_infos[m->metric].service);
    return exists ? sim_metric_infos[m->metric] : none;
}

static size_t length_without_unit(const struct sim_metric_info *info)
{
    return strlen(info->name) - strlen(endings[info->unit]);
}

struct sim_measure_name sim_measure_name(const struct sim_plan *plan,
                                         const struct sim_measure *measure, bool unit)
{
    struct sim_measure_name name = {""};
    const struct sim_metric_info info = sim_measure_info(plan, measure);
    if (info.name) {
        const size_t length = measure->figure ? strlen(info.name) : length_without_unit(&info);
        (void)snprintf(name.text, sizeof name.text, "%s%s%s%.*s%s", prefixes[measure->place.scope],
                       sim_place_name(plan, measure->place),
                       measure->place.scope == SIM_OF_RUN ? "" : ".", (int)length, info.name,
                       unit ? endings[info.unit] : "");
    }
    return name;
}

uint32_t sim_measure_unit(const char *name, size_t *length)
{
    *length = strlen(name);
    for (uint32_t unit = SIM_UNIT_COUNT + 1; unit < sizeof endings / sizeof *endings; unit++) {
        const size_t ending = strlen(endings[unit]);
        if (*length > ending && strcmp(name + *length - ending, endings[unit]) == 0) {
            *length -= ending;
            return unit;
        }
    }
    return SIM_UNIT_COUNT;
}

uint32_t sim_metric_find(const char *name)
{
    for (uint32_t i = 0; i < sim_metric_count; i++) {
        const struct sim_metric_info *info = &sim_metric_infos[i];
        if (*info->name == *name && strlen(name) == length_without_unit(info) &&
            strncmp(info->name, name, strlen(name)) == 0) {
            return i;
        }
    }
    return SIM_NOBODY;
}

/* The place that the first `length` characters of `text` name. */
static bool find_place(const struct sim_plan *plan, const char *text, size_t length,
                       struct sim_place *place)
{
    for (uint32_t scope = SIM_OF_GROUP; scope < SIM_SCOPE_COUNT; scope++) {
        const size_t skip = strlen(prefixes[scope]);
        const char *name;
        for (*place = (struct sim_place){scope, 0}; (name = sim_place_name(plan, *place));
             place->index++) {
            if (skip + strlen(name) == length && memcmp(text, prefixes[scope], skip) == 0 &&
                memcmp(text + skip, name, length - skip) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool sim_measure_find(const struct sim_plan *plan, const char *name, struct sim_measure *measure)
{
    const char *dot = strrchr(name, '.');
    const char *plain = dot ? dot + 1 : name;
    struct sim_place place = {SIM_OF_RUN, 0};
    if (dot && !find_place(plan, name, (size_t)(dot - name), &place)) {
        return false;
    }
    *measure = (struct sim_measure){sim_metric_find(plain), place};
    if (sim_measure_info(plan, measure).name && (!dot || has_clients(plan, place))) {
        return true;
    }
    place.index = dot ? place.index : next_with_figure(plan, 0, plain);
    *measure = (struct sim_measure){sim_figure_find(plan, place.index, plain), place, true};
    return place.scope <= SIM_OF_GROUP && measure->metric != SIM_NOBODY;
}

/* ---- Values ---------------------------------------------------------------------------------- */

const char *sim_measure_text(uint64_t value, uint32_t unit, char text[32])
{
    static const struct form {
        uint32_t unit;
        uint64_t from; /* The smallest value with this form. */
        uint64_t one;
        uint64_t last_digit;
        int decimals;
        const char *name;
    } forms[] = {
        {SIM_UNIT_NS, SIM_S, SIM_S, SIM_MS, 3, " s"},
        {SIM_UNIT_NS, SIM_MS, SIM_MS, 10 * SIM_US, 2, " ms"},
        {SIM_UNIT_NS, 0, SIM_US, 10, 2, " us"},
        {SIM_UNIT_BYTES, 1000000, 1000000, 10000, 2, " MB"},
        {SIM_UNIT_BYTES, 0, 1000, 10, 2, " kB"},
        {SIM_UNIT_NANO_DOLLARS, 100000000, 1000000000, 10000000, 2, " dollars"},
        {SIM_UNIT_NANO_DOLLARS, 0, 1000000000, 1, 9, " dollars"},
        {SIM_UNIT_PPM, 0, 10000, 100, 2, " %"},
        {SIM_UNIT_MILLI, 0, 1000, 10, 2, ""},
    };
    if (value == SIM_UNMEASURED) {
        return strcpy(text, "unmeasured");
    }
    for (const struct form *f = forms; f < forms + sizeof forms / sizeof *forms; f++) {
        if (f->unit == unit && value >= f->from) {
            (void)snprintf(text, 32, "%" PRIu64 ".%0*" PRIu64 "%s", value / f->one, f->decimals,
                           value % f->one / f->last_digit, f->name);
            return text;
        }
    }
    (void)snprintf(text, 32, "%" PRIu64, value);
    return text;
}
