/* A history as sessions: the operations of each process, in its own order. Models weaker than
 * linearizability depend only on that and on which write each read saw, not on real time.
 *
 * Left out are failed operations, reads without a result, and operations of unknown outcome whose
 * effect no other operation saw. Any other operation of unknown outcome comes after the earlier
 * ones of its process, but not necessarily before the later ones: if the process continues, the
 * operation becomes a session of its own. */
#ifndef SIM_CONSISTENCY_SESSIONS_H
#define SIM_CONSISTENCY_SESSIONS_H

#include "sim/consistency/base/trial.h"

#define SIM_NODE_NOTHING UINT32_MAX

/* Where a read's value came from, if not from a node. */
#define SIM_SOURCE_UNKNOWN UINT32_MAX       /* No result, or several operations wrote the value. */
#define SIM_SOURCE_INITIAL (UINT32_MAX - 1) /* The key's initial value. */
#define SIM_SOURCE_NOWHERE (UINT32_MAX - 2) /* No (other) operation wrote it. */
#define SIM_SOURCE_NODE_MAX (UINT32_MAX - 3)

struct sim_session_node {
    uint32_t place; /* In the history. */
    uint32_t session;
    uint32_t key;
    uint32_t source; /* Of registers and keys: of READ and CAS. A node, or as above. */
    bool writes;     /* It changes the object. */
    bool told;       /* Its outcome is known. */
    bool optional;   /* It may not have taken place: its outcome is unknown, and no read saw it. */
};

/* All arrays are the sessions' own. */
struct sim_sessions {
    const struct sim_history *history;
    struct sim_scratch *scratch;
    struct sim_session_node *nodes; /* By session, each in its order. */
    uint32_t node_count;
    uint32_t *starts; /* Of each session its first node; session_count + 1 of them. */
    uint32_t session_count;
    uint32_t *parents;      /* Of each session the node that comes before its first one, of */
    uint32_t *writes;       /* another session; SIM_NODE_NOTHING. Nodes that write, by key and */
    uint32_t *write_starts; /* then by number: those of key k from write_starts[k] on. */
    uint32_t unresolved;    /* The first node of which it is unknown from whom it read, since */
    bool unresolved_grows;  /* strings under its key grow, or else since several wrote that. */
    uint32_t missed;        /* The first CAS_MISSED. SIM_NODE_NOTHING: none of that kind. */

    uint32_t *slots;    /* Open addressing by key and value: a node that writes it plus 1, or 0. */
    bool *slot_several; /* Others write it, too. */
    size_t slot_count;
};

/* The sessions of the trial's part of the history. They last until the trial ends. False without
 * memory. */
SIM_NODISCARD bool sim_sessions_init(struct sim_sessions *sessions, const struct sim_trial *trial);

/* The node that writes `value` under `key`; SIM_SOURCE_UNKNOWN: several; SIM_SOURCE_NOWHERE. */
uint32_t sim_sessions_writer(const struct sim_sessions *sessions, uint32_t key, uint32_t value);

/* Treat compare-and-sets of unknown outcome as writes only. */
void sim_sessions_forget_untold(struct sim_sessions *sessions);

/* Between the parts: work out writers and sources (sessions_sources.c). `grows` says of each key
 * whether strings under it are appended to. False without memory. */
SIM_NODISCARD bool sim_sessions_resolve(struct sim_sessions *sessions, const bool *grows);

/* A node's place within its session. */
static inline uint32_t sim_session_index(const struct sim_sessions *sessions, uint32_t node)
{
    return node - sessions->starts[sessions->nodes[node].session];
}

static inline const struct sim_history_operation *
sim_session_operation(const struct sim_sessions *sessions, uint32_t node)
{
    return &sessions->history->operations[sessions->nodes[node].place];
}

/* Is it the write of another operation, or the initial value? */
static inline bool sim_source_is_known(uint32_t source)
{
    return source <= SIM_SOURCE_NODE_MAX || source == SIM_SOURCE_INITIAL;
}

#endif
