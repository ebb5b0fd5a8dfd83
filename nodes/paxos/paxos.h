/* Multi-Paxos (Lamport, "Paxos Made Simple", 2001, section 3) with flexible quorums (Howard, Malkhi
 * and Spiegelman 2016), as a component: a log of operations that all nodes apply in the same order.
 *
 * A kind that uses it has a struct paxos first in its state, begins its tables with the rows
 * below, and passes its events on. Every node is proposer, acceptor and learner. */
#ifndef NODES_PAXOS_PAXOS_H
#define NODES_PAXOS_PAXOS_H

#include "nodes/store/logs.h"

enum paxos_message {
    PAXOS_PREPARE,  /* ballot, first slot */
    PAXOS_PROMISE,  /* ballot, first slot, then for each slot: its ballot, its operation */
    PAXOS_ACCEPT,   /* ballot, chosen, first slot, operations; without any it is a heartbeat */
    PAXOS_ACCEPTED, /* ballot, through, the last slot of the accept */
    PAXOS_REJECTED, /* the ballot that was promised */
    PAXOS_FORWARD,  /* operation */
    PAXOS_MESSAGE_COUNT
};
#define PAXOS_MESSAGE_NAMES "prepare", "promise", "accept", "accepted", "rejected", "forward"
#define PAXOS_REPLIES "promise", "accepted", "rejected"

enum { PAXOS_TIMER_ELECTION, PAXOS_TIMER_HEARTBEAT, PAXOS_TIMER_COUNT };
#define PAXOS_TIMER_NAMES "election", "heartbeat"

enum { PAXOS_ELECTION_TIMEOUT, PAXOS_HEARTBEAT_INTERVAL, PAXOS_SETTING_COUNT };
#define PAXOS_SETTINGS                                                                             \
    STORE_RANGE("election_timeout", 150, 300,                                                      \
                "A node that hears from no Paxos leader for a random time in this range prepares " \
                "a higher ballot."),                                                               \
        STORE_DURATION("heartbeat_interval", 50,                                                   \
                       "Maximum time between the Paxos leader's messages to each node.")

/* "term" is the round of the promised ballot, "commit" the number of chosen slots. */
enum { PAXOS_FACT_ROLE, PAXOS_FACT_TERM, PAXOS_FACT_COMMIT, PAXOS_FACT_COUNT };
extern const char *const paxos_roles[];
#define PAXOS_FACTS                                                                                \
    {"role", paxos_roles}, {"term"},                                                               \
    {                                                                                              \
        "commit"                                                                                   \
    }

extern const char *const paxos_commands[];

/* The members that all kinds on Paxos share. */
#define PAXOS_KIND                                                                                 \
    .commands = paxos_commands, .replica = &store_replica, .streams = true, .objects = KV_OBJECTS

/* The further members of a kind that adds no messages, timers, facts or logs. */
#define PAXOS_CHECK_COUNT 3
extern const struct sim_check_kind paxos_checks[PAXOS_CHECK_COUNT];
extern const struct sim_logs paxos_logs;
extern const struct sim_drawing paxos_drawing;
#define PAXOS_TABLES                                                                               \
    .message_names = NODE_NAMES(PAXOS_MESSAGE_NAMES), .replies = NODE_NAMES(PAXOS_REPLIES),        \
    .timer_names = NODE_NAMES(PAXOS_TIMER_NAMES), .facts = (const struct sim_fact[]){PAXOS_FACTS}, \
    .fact_count = PAXOS_FACT_COUNT, .logs = &paxos_logs, .drawing = &paxos_drawing,                \
    .checks = paxos_checks, .check_count = PAXOS_CHECK_COUNT

#define PAXOS_LOG 0 /* Its number among the logs of a kind. */

enum paxos_bug { PAXOS_R52_VALUE, PAXOS_R52_PROMISE, PAXOS_R54, PAXOS_R55, PAXOS_BUG_COUNT };

struct paxos_peer {
    uint64_t through;  /* It has accepted or learned all slots up to this one. */
    uint64_t resent;   /* The last slot sent again since the last heartbeat. */
    uint64_t heard_ns; /* Its last answer, or the leader's election; monotonic clock. */
};

/* Called with the node's state for each chosen operation, in order; `chosen` is its slot. An
 * operation that was submitted twice may come twice. */
typedef void (*paxos_apply_fn)(void *state, const struct sim_operation *operation);

struct paxos {
    struct store store;
    paxos_apply_fn apply;
    /* The kind may change these four after paxos_init(). */
    uint32_t phase1_quorum;
    uint32_t phase2_quorum;
    bool announces; /* Tell followers at once what is chosen, not with the next accept. */
    bool bugs[PAXOS_BUG_COUNT];

    uint64_t promised;        /* A ballot: round * STORE_NODES_MAX + the proposer's place. */
    struct store_array slots; /* From 1; the log may have holes. */
    uint64_t last;            /* The highest slot in use. */
    uint64_t through;         /* All up to here are chosen, or accepted in ballot `promised`. */
    uint64_t chosen;          /* All up to here are chosen and applied. */

    uint32_t role;                            /* enum sim_role */
    uint32_t leader;                          /* A place, or SIM_NOBODY. */
    uint32_t promises;                        /* Candidate: the set of places that have promised. */
    struct paxos_peer peers[STORE_NODES_MAX]; /* Leader. */
};

/* Both quorums are majorities. */
void paxos_init(struct paxos *p, paxos_apply_fn apply);

/* The other functions of struct store_handlers. They ignore what is not theirs. */
void paxos_replay(void *state, struct store_packet *record);
void paxos_start(void *state);
void paxos_message(void *state, struct store_packet *message);
void paxos_other(void *state, const struct sim_event *event);

/* Propose an operation, or forward it to the leader; it may get lost. Its sequence must not be 0.
 * Returns false, and does nothing, if no leader is known. */
bool paxos_submit(struct paxos *p, const struct sim_operation *operation);

#endif
