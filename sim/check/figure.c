#include "sim/check/figure.h"
#include "sim/check/ghost.h"
#include "sim/plan/measures.h"

struct sim_found sim_figure_named(const struct sim_world *world, const char *name)
{
    struct sim_measure measure;
    struct sim_metrics metrics;
    if (!sim_measure_find(world->plan, name, &measure)) {
        return (struct sim_found){.name = NULL};
    }
    sim_world_metrics(world, &metrics);
    const struct sim_metric_info info = sim_measure_info(world->plan, &measure);
    return (struct sim_found){info.name, sim_world_measure(world, &metrics, &measure), info.unit};
}

const struct sim_figure_part *sim_figure_parts(const struct sim_world *world, uint32_t group)
{
    return world->checks[group].parts;
}
