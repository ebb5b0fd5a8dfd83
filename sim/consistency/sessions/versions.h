/* Constraints on the order in which writes took effect: edges between writes, each with the reads
 * that show it. Every node of the sessions has a second node, which stands for "this one and
 * certain others before it", so that "all of these before that one" takes few edges. */
#ifndef SIM_CONSISTENCY_VERSIONS_H
#define SIM_CONSISTENCY_VERSIONS_H

#include "sim/consistency/sessions/sessions.h"

struct sim_version_edge {
    uint32_t from;
    uint32_t to;
    uint32_t reads[2]; /* The reads that show it; SIM_NODE_NOTHING: none. */
};

/* All members are its own. */
struct sim_versions {
    const struct sim_sessions *sessions;
    struct sim_trial *trial;
    struct sim_version_edge *edges;
    size_t edge_count;
    size_t edge_capacity;
};

/* The node that stands for `node` and others before it. */
static inline uint32_t sim_versions_and_before(const struct sim_versions *versions, uint32_t node)
{
    return versions->sessions->node_count + node;
}

/* False without memory. */
SIM_NODISCARD bool sim_versions_add(struct sim_versions *versions, uint32_t from, uint32_t to,
                                    uint32_t read, uint32_t other_read);

enum sim_versions_answer { SIM_VERSIONS_ORDERED, SIM_VERSIONS_CYCLE, SIM_VERSIONS_NO_MEMORY };

/* Is there an order that keeps all edges? If not, a short cycle is blamed. */
enum sim_versions_answer sim_versions_order(struct sim_versions *versions);

#endif
