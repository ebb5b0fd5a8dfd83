/* The one list of node kinds: those of this build, then those of plug-ins. */
#ifndef NODES_REGISTRY_H
#define NODES_REGISTRY_H

#include "sim/node.h"

#define NODE_REGISTRY_MAX 128

/* The kind called `name`; NULL if there is none in this build. */
const struct sim_node_kind *node_registry_find(const char *name);

/* Every kind, in the order for lists. */
const struct sim_node_kind *const *node_registry_kinds(size_t *count);

/* Add a kind, at start: a world's plan points at kinds. False: there are too many. */
SIM_NODISCARD bool node_registry_add(const struct sim_node_kind *kind);

/* "0.15.0" or another version of the library behind the kind `libraft`, since the same seed is a
 * different run with another one; "" in a build without it. */
extern const char node_registry_libraft[];

#endif
