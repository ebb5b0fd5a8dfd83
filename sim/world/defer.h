/* An explanation follows a message back to its sender only if the message changed its receiver. A
 * node that acts on a message later, from a timer, says so here. This changes no run. */
#ifndef SIM_WORLD_DEFER_H
#define SIM_WORLD_DEFER_H

#include "sim/world/world.h"

/* The node will act on its current event later. */
void sim_defer(struct sim_env *env);

/* Has the node called sim_defer() since the record with this sequence number? */
bool sim_world_deferred_since(const struct sim_world *world, uint32_t node, uint64_t sequence);

#endif
