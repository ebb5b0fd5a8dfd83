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

#endif
