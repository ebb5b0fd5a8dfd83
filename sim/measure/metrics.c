/* The values of measures: counters kept by the parts of the world, and figures of checks. */
#include "sim/client/client_internal.h"
#include "sim/world/inspect.h"
#include "sim/world/world_internal.h"

/* The facts "term" and "commit", found by name at any place in the kind's table. */
void sim_metrics_look(struct sim_metrics *metrics, const struct sim_env *env)
{
    for (uint32_t f = 0; f < env->kind->fact_count; f++) {
        const uint64_t value = env->facts[f] > 0 ? (uint64_t)env->facts[f] : 0;
        uint64_t *highest = strcmp(env->kind->facts[f].name, "term") == 0     ? &metrics->term_max
                            : strcmp(env->kind->facts[f].name, "commit") == 0 ? &metrics->commit_max
                                                                              : NULL;
        if (highest && value > *highest) {
            *highest = value;
        }
    }
}

/* Sizes of a node's disk and log. */
static void look_at_disk(struct sim_metrics *metrics, const struct sim_env *env)
{
    struct sim_view view;
    metrics->disk_max_bytes = sim_max(metrics->disk_max_bytes, sim_disk_used_bytes(env->disk));
    metrics->disk_peak_bytes = sim_max(metrics->disk_peak_bytes, sim_disk_peak_bytes(env->disk));
    if (!env->kind->consensus || !env->up || env->world->failed) {
        return;
    }
    env->kind->consensus->view(env->state, &view);
    const uint64_t entries = view.last_index + 1 - view.first_index;
    metrics->log_entries_max = sim_max(entries, metrics->log_entries_max);
}

static uint64_t per_operation(const struct sim_metrics *metrics, uint64_t total)
{
    return metrics->operations_ok > 0
               ? (total + metrics->operations_ok / 2) / metrics->operations_ok
               : SIM_UNMEASURED;
}

static uint64_t combine(const struct sim_figure *figure, uint64_t a, uint64_t b)
{
    if (a == SIM_UNMEASURED || b == SIM_UNMEASURED) {
        return a < b ? a : b;
    }
    return sim_figure_unit(figure) == SIM_UNIT_COUNT ? a + b : a > b ? a : b;
}

/* Add the figures that have the name of a metric. */
static void add_figures(const struct sim_world *world, uint32_t group, struct sim_metrics *metrics)
{
    const struct sim_figure *figure;
    for (uint32_t i = 0; (figure = sim_kind_figure(sim_plan_group_kind(world->plan, group), i));
         i++) {
        const uint32_t metric = sim_metric_find(figure->name);
        if (metric != SIM_NOBODY) {
            uint64_t *value = (void *)((char *)metrics + sim_metric_infos[metric].offset);
            *value = combine(figure, *value, sim_checkers_figure(world, group, i));
        }
    }
}

/* "No write is lost" needs a result from every group that can count its lost writes. */
static bool is_loss_unknown(const struct sim_world *world)
{
    bool unknown = world->loss_unknown || world->cut_short || world->out_of_memory;
    for (uint32_t group = 0; group < world->plan->group_count && !unknown; group++) {
        const uint32_t figure = sim_figure_find(world->plan, group, "acked_lost");
        unknown =
            figure != SIM_NOBODY && sim_checkers_figure(world, group, figure) == SIM_UNMEASURED;
    }
    return unknown;
}

/* Copy the metrics of clients to the members with the same names. */
static void add_service(const struct sim_world *world, struct sim_metrics *metrics)
{
    struct sim_service service;
    sim_client_service_measure(world, (struct sim_place){SIM_OF_RUN}, &service);
#define MEASURE(...)
#define SERVICE(member, ...) metrics->member = service.member;
#include "sim/measure/measures.def"
    metrics->longest_gap_ns = SIM_UNMEASURED;
    for (uint32_t group = 0; world->waits && group < world->plan->group_count; group++) {
        const uint64_t gap_ns = sim_client_service_gap_ns(world, group);
        if (gap_ns != SIM_UNMEASURED &&
            (metrics->longest_gap_ns == SIM_UNMEASURED || gap_ns > metrics->longest_gap_ns)) {
            metrics->longest_gap_ns = gap_ns;
        }
    }
}

void sim_world_metrics(const struct sim_world *world, struct sim_metrics *metrics)
{
    *metrics = world->metrics;
    for (uint32_t id = 0; id < world->server_count; id++) {
        sim_metrics_look(metrics, &world->nodes[id]);
        look_at_disk(metrics, &world->nodes[id]);
    }
    for (uint32_t id = 0; id < world->node_count; id++) {
        const uint64_t off_ns = sim_host_clock_error_ns(&world->nodes[id]);
        metrics->clock_error_max_ns = sim_max(metrics->clock_error_max_ns, off_ns);
    }
    for (uint32_t i = 0; i < world->plan->workload_count; i++) {
        for (size_t k = 0; sim_inspect_backlog_ns(world, i, k) != SIM_NEVER; k++) {
            metrics->operations_waiting++;
        }
    }
    metrics->messages_per_operation_milli = per_operation(metrics, 1000 * metrics->messages_sent);
    metrics->bytes_per_operation = per_operation(metrics, metrics->bytes_sent);
    metrics->cost_per_operation_nano_dollars = per_operation(metrics, metrics->cost_nano_dollars);
    metrics->cpu_per_operation_ns = per_operation(metrics, metrics->cpu_busy_ns);
    sim_leadership_metrics(world, metrics);
    add_service(world, metrics);
    uint64_t erased = 0;
    for (uint32_t group = 0; group < world->plan->group_count; group++) {
        add_figures(world, group, metrics);
        erased += sim_client_service_erased(world, group);
    }
    if (erased > 0 && (metrics->acked_lost == SIM_UNMEASURED || metrics->acked_lost < erased)) {
        metrics->acked_lost = erased;
    }
    if (metrics->acked_lost == 0 && (metrics->acked == 0 || is_loss_unknown(world))) {
        metrics->acked_lost = SIM_UNMEASURED;
    }
    metrics->first_fault_ns = metrics->faults ? metrics->first_fault_ns : world->now_ns;
    metrics->memory_bytes = sim_arena_used_bytes(world->arena);
}

static uint64_t figure_value(const struct sim_world *world, const struct sim_measure *measure)
{
    const struct sim_plan *plan = world->plan;
    const uint32_t first = measure->place.index;
    const struct sim_figure *figure =
        sim_kind_figure(sim_plan_group_kind(plan, first), measure->metric);
    uint64_t value = sim_checkers_figure(world, first, measure->metric);
    for (uint32_t g = first + 1; measure->place.scope == SIM_OF_RUN && g < plan->group_count; g++) {
        const uint32_t number = sim_figure_find(plan, g, figure->name);
        if (number != SIM_NOBODY) {
            value = combine(figure, value, sim_checkers_figure(world, g, number));
        }
    }
    return value;
}

uint64_t sim_world_measure(const struct sim_world *world, const struct sim_metrics *metrics,
                           const struct sim_measure *measure)
{
    if (measure->figure) {
        return figure_value(world, measure);
    }
    const struct sim_metric_info *info = &sim_metric_infos[measure->metric];
    struct sim_service service;
    uint64_t value;
    if (measure->place.scope == SIM_OF_RUN) {
        memcpy(&value, (const uint8_t *)metrics + info->offset, sizeof value);
    } else {
        sim_client_service_measure(world, measure->place, &service);
        memcpy(&value, (const uint8_t *)&service + (info->service - 1) * sizeof value,
               sizeof value);
    }
    return value;
}

struct reading {
    const struct sim_world *world;
    struct sim_metrics metrics;
    uint64_t *values;
};

/* The measures of a place are consecutive, so the first one reads them all. */
static void read_measure(void *context, size_t number, const struct sim_measure *measure)
{
    const struct reading *r = context;
    if (measure->figure || measure->place.scope == SIM_OF_RUN) {
        r->values[number] = sim_world_measure(r->world, &r->metrics, measure);
    } else if (sim_metric_infos[measure->metric].service == 1) {
        struct sim_service service;
        sim_client_service_measure(r->world, measure->place, &service);
        memcpy(r->values + number, &service, sizeof service);
    }
}

void sim_world_measures(const struct sim_world *world, uint64_t *values)
{
    struct reading reading = {.world = world, .values = values};
    sim_world_metrics(world, &reading.metrics);
    sim_measures_visit(world->plan, read_measure, &reading);
}
