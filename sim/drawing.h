/* How the page draws a kind of nodes: `drawing` of struct sim_node_kind. Every member may be NULL,
 * and none has an effect on a run.
 *
 * The leadership of a whole group needs no entry here: it is the fact "role" with the values
 * "leader" and "candidate", and the fact "term". The log of `consensus` is shown, too. */
#ifndef SIM_DRAWING_H
#define SIM_DRAWING_H

#include "sim/node.h"

/* A node's replica of a log. */
struct sim_drawn_log {
    char name[64]; /* Equal on all replicas: "orders-0". */
    bool leads;
    int64_t term; /* Or epoch. */
    int64_t first;
    int64_t last;   /* Included; first - 1 if the log is empty. */
    int64_t commit; /* The last committed index. */
};

/* What the live cluster shows of a node. Sets have a bit for each place in its group. */
struct sim_drawn_node {
    uint64_t value;   /* Its copy of the register that is asked for. */
    bool campaigns;   /* It asks for votes, */
    uint64_t votes;   /* and has those of this set. */
    uint64_t in_sync; /* Of a leader that keeps such a set of replicas. */
    /* It waits for a leader since this time, on its own monotonic clock, and gives up between the
     * other two, which are equal once it has decided. All are 0 if it does not wait. */
    uint64_t waits_since_ns;
    uint64_t earliest_ns;
    uint64_t latest_ns;
};

enum sim_says {
    SIM_SAYS_OTHER,
    SIM_SAYS_VOTE,     /* "Vote for me." */
    SIM_SAYS_YES,      /* To that. */
    SIM_SAYS_NO,       /* The same. */
    SIM_SAYS_LEAD,     /* "You lead now." */
    SIM_SAYS_WRITE,    /* A client's `value`. */
    SIM_SAYS_COPY,     /* `value`, the last of those that it passes on. */
    SIM_SAYS_READ,     /* A question that a read needs answered. */
    SIM_SAYS_OK,       /* To a write or a copy. */
    SIM_SAYS_VALUE,    /* To a read: `value`. */
    SIM_SAYS_REFUSED,  /* To any of these. */
    SIM_SAYS_REDIRECT, /* "Ask node `value`." */
};

struct sim_drawn_message {
    enum sim_says says;
    uint64_t value;
};

/* Data that a lesson can draw on a node's lane, such as "Lamport time" and 7. */
#define SIM_DRAWN_FIELDS 4
#define SIM_DRAWN_NUMBERS 8
struct sim_drawn_field {
    const char *name; /* NULL: the node has none now. */
    uint32_t count;
    uint64_t numbers[SIM_DRAWN_NUMBERS];
    /* Not 0: the field is the last of the things, such as records, that pass from node to node. A
     * line joins the nodes that give the same name and `thing`. */
    uint64_t thing;
};

struct sim_drawing {
    /* Classes of messages, as NULL-terminated prefixes of their names: "vote" includes
     * "vote_reply". All other messages carry data. One kind can describe a shared protocol for
     * all kinds that speak it. */
    const char *const *election;
    const char *const *keep_alive;
    const char *const *periodic; /* Keep-alives if a timer sends them or they answer such a
                                  * message; otherwise data. */

    /* For kinds with one log: the client operation of an entry that the log has; NULL: it has none.
     */
    const struct sim_operation *(*operation)(const void *state, uint64_t index);

    /* For kinds with a log and a leader for each partition; all three or none. Leadership is read
     * after each event in which the node published a fact or called sim_tell().
     *
     * A kind with one log but no `consensus` omits `partition_count`, and describes the log as
     * partition 0 with an empty name. */
    uint32_t (*partition_count)(const void *state);
    /* False if the node has no replica of this partition. */
    bool (*partition)(const void *state, uint32_t partition, struct sim_drawn_log *out);
    /* Entry `index`, from `first` to `last`; false if it is missing. */
    bool (*entry)(const void *state, const struct sim_env *env, uint32_t partition, int64_t index,
                  struct sim_entry_id *id);

    /* For the playground. It runs only built-in kinds, so a plug-in's table may end here. */

    /* `out` is zeroed. */
    void (*node)(const void *state, const struct sim_env *env, uint64_t key,
                 struct sim_drawn_node *out);
    /* A message as its sender made it; `number` is that of struct sim_event's `message_kind`. */
    struct sim_drawn_message (*message)(uint32_t number, const uint8_t *data, uint32_t size_bytes);
    /* Without `operation`: the value that an entry writes. */
    uint64_t (*written)(const struct sim_entry_id *id);
    /* `out` has SIM_DRAWN_FIELDS zeroed places, and each field keeps its place. */
    void (*fields)(const void *state, const struct sim_env *env, struct sim_drawn_field *out);
};

#endif
