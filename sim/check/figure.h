/* The value of a measure or figure, by its name in a scenario (sim/plan/measures.h). */
#ifndef SIM_FIGURE_H
#define SIM_FIGURE_H

#include "sim/world/world.h"

struct sim_found {
    const char *name; /* NULL: not found. */
    uint64_t value;
    uint32_t unit; /* enum sim_unit */
};

struct sim_found sim_figure_named(const struct sim_world *world, const char *name);

struct sim_figure_part { /* See sim_checker_part(). */
    struct sim_figure_part *next;
    const char *breakdown;
    uint64_t value;
    char name[];
};

/* Those of a group, by breakdown, and within one from the greatest value down. */
const struct sim_figure_part *sim_figure_parts(const struct sim_world *world, uint32_t group);

#endif
