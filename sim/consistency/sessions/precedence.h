/* A precedence relation between the nodes of sessions: it contains the order of each session, grows
 * by edges, and is transitively closed.
 *
 * The predecessors of a node are the first few nodes of each session, so they are stored as a
 * vector clock: one number for each session. A lookup is O(1). Added edges are kept with their
 * reasons, so that a cycle can be explained. */
#ifndef SIM_CONSISTENCY_PRECEDENCE_H
#define SIM_CONSISTENCY_PRECEDENCE_H

#include "sim/consistency/sessions/sessions.h"

struct sim_edge {
    uint32_t from;
    uint32_t to;
    uint32_t because; /* The read r, see below; SIM_NODE_NOTHING: not derived from others. */
};

/* All members are the relation's own. */
struct sim_precedence {
    struct sim_scratch scratch;
    const struct sim_sessions *sessions;
    struct sim_trial *trial; /* Its steps count nodes that were looked at. */
    uint32_t *before;        /* before[node * sessions + s]: how many nodes of s come before. */
    uint32_t *sequence;      /* Of a closed relation: a topological order of all nodes. */
    uint32_t *heads;         /* By session. */
    uint32_t *row;
    struct sim_edge *edges;
    size_t edge_count;
    size_t edge_capacity;
    size_t reasons; /* Reasons of edges are among the first so many; at first any. */
    uint32_t stuck; /* After SIM_CYCLE: a node that comes before itself. */
};

enum sim_closure {
    SIM_CLOSED,
    SIM_CYCLE,       /* A node comes before itself. */
    SIM_OVERWRITTEN, /* A write comes between a read and the write of what it read. */
    SIM_GAVE_UP,     /* No memory or no steps. */
};

/* The order of the sessions and nothing else. False without memory. The caller releases its scratch
 * in either case. */
SIM_NODISCARD bool sim_precedence_init(struct sim_precedence *precedence,
                                       const struct sim_sessions *sessions,
                                       struct sim_trial *trial);

/* Forget all edges but the first `count`, and what followed from them. Close again after it. */
void sim_precedence_cut(struct sim_precedence *precedence, size_t count);

/* Add an edge, unless it is known already. False without memory. */
SIM_NODISCARD bool sim_precedence_add(struct sim_precedence *precedence, uint32_t from, uint32_t to,
                                      uint32_t because);

/* Add edges from each write to the reads that saw it. False without memory. */
SIM_NODISCARD bool sim_precedence_add_sources(struct sim_precedence *precedence);

enum sim_closure sim_precedence_close(struct sim_precedence *precedence);

/* Does all that precedes the node lie among the first heads[s] nodes of each session s? */
static inline bool sim_precedence_allows(const struct sim_precedence *p, const uint32_t *heads,
                                         uint32_t node)
{
    const uint32_t *before = p->before + (size_t)node * p->sessions->session_count;
    for (uint32_t s = 0; s < p->sessions->session_count; s++) {
        if (before[s] > heads[s]) {
            return false;
        }
    }
    return true;
}

/* Does `a` precede `b`? The relation must be closed. */
static inline bool sim_precedes(const struct sim_precedence *p, uint32_t a, uint32_t b)
{
    const struct sim_sessions *s = p->sessions;
    return p->before[(size_t)b * s->session_count + s->nodes[a].session] > sim_session_index(s, a);
}

/* For registers and keys, in a closed relation: the first read for which another write of its key
 * lies between the read and the write that it saw; else SIM_NODE_NOTHING. `session` as below. */
uint32_t sim_precedence_find_overwritten(const struct sim_precedence *precedence, uint32_t session);

/* For registers and keys, in a closed relation: let w write what r reads, and v write the same key.
 * Wherever v comes before r, add that v comes before w. Close again after it. False without
 * memory. */
SIM_NODISCARD bool sim_precedence_add_conflicts(struct sim_precedence *precedence);

/* For registers and keys, with w, r and v as above: in any total order, v before r means v before
 * w, and w before v means r before v ("Gradual Consistency Checking", Zennou, Bouajjani, Enea and
 * Erradi 2019). Adds all such edges and closes, until nothing is new or there is a contradiction.
 * Only reads of `session` are looked at, or, if it is SIM_NODE_NOTHING, all. */
enum sim_closure sim_precedence_saturate(struct sim_precedence *precedence, uint32_t session);

/* Blame the operations of the contradiction that a closure ended with, by as few edges as possible,
 * with the reasons of each. */
void sim_precedence_blame(struct sim_precedence *precedence, enum sim_closure closure);

/* False, with a violation, if a read returned a value that was never written. */
bool sim_precedence_has_no_thin_air(struct sim_precedence *p, const char *anomaly);

#endif
