/* Egalitarian Paxos (Moraru, Andersen and Kaminsky, SOSP 2013). Every replica leads the commands of
 * its own clients. Replicas agree on each command's dependencies, and derive the order of execution
 * from them. Two commands interfere if they have the same key and at least one writes. */
#ifndef NODES_EPAXOS_EPAXOS_H
#define NODES_EPAXOS_EPAXOS_H

#include "nodes/store/logs.h"

/* The answer to a message has the next number. All messages before the beacon are a struct
 * epaxos_message; so are the journal's records. */
enum {
    EPAXOS_PRE_ACCEPT,
    EPAXOS_PRE_ACCEPT_OK,
    EPAXOS_ACCEPT,
    EPAXOS_ACCEPT_OK,
    EPAXOS_COMMIT,
    EPAXOS_PREPARE,
    EPAXOS_PREPARE_OK,
    EPAXOS_BEACON,    /* The sender's monotonic clock, and its array `committed`. */
    EPAXOS_BEACON_OK, /* That clock. */
};
enum { EPAXOS_BEACON_INTERVAL, EPAXOS_RECOVERY_TIMEOUT, EPAXOS_SETTING_COUNT };
enum { EPAXOS_R53, EPAXOS_BUG_COUNT };
enum { EPAXOS_TELL_PATH, EPAXOS_TELL_DECIDED, EPAXOS_TELL_COUNT };
enum epaxos_path { EPAXOS_FAST, EPAXOS_SLOW, EPAXOS_RECOVERED, EPAXOS_PATH_COUNT };

enum epaxos_status {
    EPAXOS_UNKNOWN,
    EPAXOS_PRE_ACCEPTED_CHANGED, /* With more dependencies than the command leader proposed. */
    EPAXOS_PRE_ACCEPTED,         /* As proposed, or by the only peer in the fast quorum. */
    EPAXOS_ACCEPTED,
    EPAXOS_COMMITTED,
};

/* What replicas agree on. All zero is a no-op. */
struct epaxos_value {
    struct sim_operation operation;
    uint64_t seq;
    uint64_t deps[STORE_NODES_MAX]; /* The interfering instances of each replica up to this one. */
};

/* The durable state of an instance at one replica. */
struct epaxos_vote {
    uint64_t promised;    /* 0 is the command leader's; else round * STORE_NODES_MAX + place. */
    uint64_t accepted;    /* The ballot of `value`. */
    uint32_t status;      /* enum epaxos_status */
    uint32_t fast_quorum; /* The set of places that the command leader chose. */
    struct epaxos_value value;
};

struct epaxos_message {
    uint32_t from;
    struct epaxos_instance *instance; /* Encoded as owner and number. */
    struct epaxos_vote vote;
};

/* A phase that this replica leads. */
struct epaxos_round {
    uint32_t awaits;         /* The kind of its answers; 0: no phase is open. */
    uint32_t answered;       /* Sets of places. */
    uint32_t unchanged;      /* Those that pre-accepted the command leader's attributes. */
    struct epaxos_vote vote; /* The phase's ballot, and what the answers add up to. */
};

/* The state of Tarjan's algorithm in execute.c. */
struct epaxos_visit {
    uint64_t index; /* Order of discovery, over all searches. */
    uint64_t low;
    struct epaxos_instance *parent;
    struct epaxos_instance *below; /* On the stack. */
    uint32_t owner;                /* The last dependency looked at. */
    uint64_t number;
    const struct epaxos_instance *blocker; /* At which the last search ended. */
};

struct epaxos_instance {
    uint32_t owner;
    uint64_t number; /* From 1. */
    struct epaxos_vote vote;
    struct epaxos_round round;
    uint64_t recovers_at_ns; /* Monotonic clock. */
    bool client_waits;
    bool executed;
    struct epaxos_visit visit;
};

struct epaxos {
    struct store store;
    struct store_array instances[STORE_NODES_MAX]; /* Pointers, by owner and number. */
    uint64_t highest[STORE_NODES_MAX];             /* All instances up to this one exist, */
    uint64_t committed[STORE_NODES_MAX];           /* are committed, */
    uint64_t executed[STORE_NODES_MAX];            /* are executed. */
    uint64_t visits;
    struct kv_table conflicts; /* instance.c */
    struct kv_table sessions;  /* epaxos.c */
    uint64_t round_trip_ns[STORE_NODES_MAX];
    uint64_t heard_ns[STORE_NODES_MAX];
};

static inline struct epaxos_instance *epaxos_at(const struct epaxos *e, uint32_t owner,
                                                uint64_t number)
{
    return ((struct epaxos_instance **)(void *)e->instances[owner].bytes)[number];
}

/* ---- instance.c ---- */

/* The instances of each replica, as a log without a leader. */
extern const struct sim_logs epaxos_logs;

void epaxos_conflicts_init(struct epaxos *e);
/* Create the owner's instances up to `number`. False if there is no memory. */
bool epaxos_extend(struct epaxos *e, uint32_t owner, uint64_t number);
/* Add the interfering commands known here to a value's attributes. Returns whether they changed. */
bool epaxos_add_conflicts(struct epaxos *e, const struct epaxos_instance *instance,
                          struct epaxos_value *value);
/* Replace the instance's vote, and append it to the journal. */
void epaxos_record(struct epaxos *e, struct epaxos_instance *instance,
                   const struct epaxos_vote *vote);
void epaxos_compose(struct epaxos *e, uint32_t kind, const struct epaxos_instance *instance,
                    const struct epaxos_vote *vote);
bool epaxos_decode(struct epaxos *e, struct store_packet *packet, struct epaxos_message *m);

/* ---- commit.c ---- */

void epaxos_propose(struct epaxos *e, const struct sim_operation *operation, uint32_t fast_quorum);
/* Record `vote`, send it to all peers as a message of `kind`, and wait for their answers. */
void epaxos_begin_phase(struct epaxos *e, struct epaxos_instance *instance, uint32_t kind,
                        struct epaxos_vote vote);
/* Begin the Paxos-Accept phase for the value of the instance's round. */
/* Add the attributes of `other` to `value`. */
void epaxos_merge(const struct epaxos *e, struct epaxos_value *value,
                  const struct epaxos_value *other);
void epaxos_begin_accept(struct epaxos *e, struct epaxos_instance *instance);
void epaxos_receive(struct epaxos *e, uint32_t kind, struct epaxos_message *m);

/* ---- recovery.c ---- */

void epaxos_recover_overdue(struct epaxos *e);
void epaxos_on_prepare_ok(struct epaxos *e, const struct epaxos_message *m);

/* ---- execute.c ---- */

/* Call `apply` for every committed instance whose dependencies allow it, in order. */
typedef void (*epaxos_apply_fn)(struct epaxos *e, struct epaxos_instance *instance);
void epaxos_execute(struct epaxos *e, epaxos_apply_fn apply);

#endif
