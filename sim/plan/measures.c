#include "sim/plan/measures.h"

#include <stdio.h>

/* The place of a member in struct sim_service, from 1. */
enum {
    NOT_OF_SERVICE,
#define MEASURE(...)
#define SERVICE(member, ...) SERVICE_##member,
#include "sim/world/measures.def"
    SERVICE_END,
    SERVICE_COUNT = SERVICE_END - 1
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

#define ROW(member, unit, summary, service, of_answers)                                            \
    {#member, summary, unit, service, of_answers, offsetof(struct sim_metrics, member)},

const struct sim_metric_info sim_metric_infos[] = {
#define MEASURE(member, unit, summary) ROW(member, unit, summary, NOT_OF_SERVICE, false)
#define ANSWERS(member, unit, summary) ROW(member, unit, summary, NOT_OF_SERVICE, true)
#define SERVICE(member, unit, summary) ROW(member, unit, summary, SERVICE_##member, false)
#define DROPPED(reason, summary)                                                                   \
    {"messages_dropped_" #reason,                                                                  \
     summary,                                                                                      \
     SIM_UNIT_COUNT,                                                                               \
     NOT_OF_SERVICE,                                                                               \
     false,                                                                                        \
     offsetof(struct sim_metrics, messages_dropped) + sizeof(uint64_t) * (size_t)DROP_##reason},
#include "sim/world/measures.def"
};
const size_t sim_metric_count = sizeof sim_metric_infos / sizeof *sim_metric_infos;

/* ---- Where they are taken -------------------------------------------------------------------- */

#define WORDS (SIM_NODES_MAX / 64)

/* Bit sets of the groups that clients use, and of the clients' zones. A single group or zone has no
 * measures of its own, because they would equal those of the run. */
struct places {
    uint64_t groups[WORDS];
    uint64_t zones;
    size_t group_count;
    size_t zone_count;
};

static struct places places_of(const struct sim_plan *plan)
{
    struct places p = {.zones = 0};
    for (uint32_t w = 0; w < plan->workload_count; w++) {
        const uint32_t group = plan->workloads[w].target_group;
        p.groups[group / 64] |= UINT64_C(1) << group % 64;
    }
    for (uint32_t n = plan->node_count; n > 0 && !plan->nodes[n - 1].kind; n--) {
        p.zones |= UINT64_C(1) << plan->nodes[n - 1].zone;
    }
    for (uint32_t n = 0; n < plan->node_count && plan->nodes[n].kind; n++) {
        const struct sim_plan_node *node = &plan->nodes[n];
        if (node->kind->generates_load) {
            p.groups[node->group / 64] |= UINT64_C(1) << node->group % 64;
            p.zones |= UINT64_C(1) << node->zone;
        }
    }
    for (size_t i = 0; i < WORDS; i++) {
        p.group_count += (size_t)__builtin_popcountll(p.groups[i]);
    }
    p.zone_count = (size_t)__builtin_popcountll(p.zones);
    p.group_count = p.group_count > 1 ? p.group_count : 0;
    p.zone_count = p.zone_count > 1 ? p.zone_count : 0;
    return p;
}

/* The number of the set's bit `i`, counting only bits that are set. */
static uint32_t bit_at(const uint64_t *set, size_t i)
{
    for (uint32_t bit = 0;; bit++) {
        if ((set[bit / 64] >> bit % 64 & 1) && i-- == 0) {
            return bit;
        }
    }
}

/* The metric at a place of struct sim_service, from 0. */
static uint32_t service_metric(size_t place)
{
    uint32_t metric = 0;
    while (sim_metric_infos[metric].service != place + 1) {
        metric++;
    }
    return metric;
}

bool sim_measures_zones(const struct sim_plan *plan)
{
    return places_of(plan).zone_count > 0;
}

size_t sim_measure_count(const struct sim_plan *plan)
{
    const struct places p = places_of(plan);
    return sim_metric_count + (p.group_count + p.zone_count) * SERVICE_COUNT;
}

struct sim_measure sim_measure_at(const struct sim_plan *plan, size_t i)
{
    if (i < sim_metric_count) {
        return (struct sim_measure){(uint32_t)i, SIM_NOBODY, SIM_NOBODY};
    }
    const struct places p = places_of(plan);
    const size_t place = (i - sim_metric_count) / SERVICE_COUNT;
    const uint32_t metric = service_metric((i - sim_metric_count) % SERVICE_COUNT);
    if (place < p.group_count) {
        return (struct sim_measure){metric, bit_at(p.groups, place), SIM_NOBODY};
    }
    return (struct sim_measure){metric, SIM_NOBODY, bit_at(&p.zones, place - p.group_count)};
}

size_t sim_measure_number(const struct sim_plan *plan, const struct sim_measure *measure)
{
    const size_t count = sim_measure_count(plan);
    for (size_t i = sim_metric_count; i < count; i++) {
        const struct sim_measure m = sim_measure_at(plan, i);
        if (m.metric == measure->metric && m.group == measure->group && m.zone == measure->zone) {
            return i;
        }
    }
    return measure->metric;
}

/* ---- Names ----------------------------------------------------------------------------------- */

static size_t length_without_unit(const struct sim_metric_info *info)
{
    static const char *const endings[] = {[SIM_UNIT_COUNT] = "",
                                          [SIM_UNIT_NS] = "_ns",
                                          [SIM_UNIT_BYTES] = "_bytes",
                                          [SIM_UNIT_NANO_DOLLARS] = "_nano_dollars",
                                          [SIM_UNIT_PPM] = "_ppm"};
    return strlen(info->name) - strlen(endings[info->unit]);
}

struct sim_measure_name sim_measure_name(const struct sim_plan *plan,
                                         const struct sim_measure *measure, bool unit)
{
    struct sim_measure_name name;
    const struct sim_metric_info *info = &sim_metric_infos[measure->metric];
    const bool whole = measure->group == SIM_NOBODY && measure->zone == SIM_NOBODY;
    (void)snprintf(name.text, sizeof name.text, "%s%s%s%.*s",
                   measure->zone != SIM_NOBODY ? "zone:" : "",
                   measure->group != SIM_NOBODY  ? plan->groups[measure->group].name
                   : measure->zone != SIM_NOBODY ? plan->zones[measure->zone].name
                                                 : "",
                   whole ? "" : ".",
                   unit ? (int)strlen(info->name) : (int)length_without_unit(info), info->name);
    return name;
}

static uint32_t find_metric(const char *name)
{
    for (uint32_t i = 0; i < sim_metric_count; i++) {
        const size_t length = length_without_unit(&sim_metric_infos[i]);
        if (strncmp(sim_metric_infos[i].name, name, length) == 0 && !name[length]) {
            return i;
        }
    }
    return SIM_NOBODY;
}

static bool is_called(const char *name, const char *text, size_t length)
{
    return strlen(name) == length && memcmp(name, text, length) == 0;
}

bool sim_measure_find(const struct sim_plan *plan, const char *name, struct sim_measure *measure)
{
    static const char of_zone[] = "zone:";
    const char *dot = strrchr(name, '.');
    *measure = (struct sim_measure){find_metric(dot ? dot + 1 : name), SIM_NOBODY, SIM_NOBODY};
    if (measure->metric == SIM_NOBODY || !dot) {
        return measure->metric != SIM_NOBODY;
    }
    const bool zone = strncmp(name, of_zone, strlen(of_zone)) == 0;
    name += zone ? strlen(of_zone) : 0;
    const size_t length = (size_t)(dot - name);
    for (uint32_t z = 0; zone && z < plan->zone_count; z++) {
        measure->zone = is_called(plan->zones[z].name, name, length) ? z : measure->zone;
    }
    for (uint32_t g = 0; !zone && g < plan->group_count; g++) {
        measure->group = is_called(plan->groups[g].name, name, length) ? g : measure->group;
    }
    return sim_metric_infos[measure->metric].service > 0 &&
           (measure->zone != SIM_NOBODY || measure->group != SIM_NOBODY);
}
