/* The description of its group that a program gets at its start: all nodes, and its neighbours. */
#ifndef NODES_PROCESS_TOPOLOGY_H
#define NODES_PROCESS_TOPOLOGY_H

#include <cjson/cJSON.h>

#include "sim/node.h"

enum topology {
    TOPOLOGY_NONE,
    TOPOLOGY_TOTAL,
    TOPOLOGY_LINE,
    TOPOLOGY_RING,
    TOPOLOGY_GRID,
    TOPOLOGY_TREE,
    TOPOLOGY_TREE2,
    TOPOLOGY_TREE3,
    TOPOLOGY_TREE4
};
extern const char *const topology_names[];

uint32_t topology_place(const struct sim_env *env); /* This node's, in its group, from 0. */

/* The bodies of "init" and "topology", where the first node has the number `first`;
 * cJSON_Delete(). */
cJSON *topology_init(const struct sim_env *env, uint32_t first);
cJSON *topology_message(const struct sim_env *env, uint32_t first, enum topology shape);

#endif
