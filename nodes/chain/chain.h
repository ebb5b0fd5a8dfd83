/* Chain replication (van Renesse and Schneider, OSDI 2004). Updates enter at the head and are
 * committed when the tail has them; the tail answers them, and all reads.
 *
 *     client --> head --> ... --> tail --> client
 *
 * The paper assumes fail-stop servers. These rules make the chain safe under partitions too:
 *
 *  1. A node passes on only durable updates, and accepts only those of its own epoch. So its log is
 *     a prefix of the head's.
 *  2. The head begins each epoch with a marker. A tail serves only once it has this marker, and
 *     with it all that earlier epochs can have committed.
 *  3. A tail reads under a lease, and a new tail waits until the last lease has expired.
 *  4. The head of a new chain is a node that has every committed update. */
#ifndef NODES_CHAIN_CHAIN_H
#define NODES_CHAIN_CHAIN_H

#include "nodes/paxos/paxos.h"

enum {
    CHAIN_RELAY = PAXOS_MESSAGE_COUNT, /* operation */
    CHAIN_UPDATE,  /* epoch, the number of updates before these, operations; also a record */
    CHAIN_MISSING, /* epoch, the length of the sender's log */
    CHAIN_ACK,     /* epoch, committed */
    CHAIN_SYNCED,  /* To the node itself: epoch, the length of its log */
    CHAIN_ADOPTED, /* A record: epoch, order, the length of the log that is kept */
};
enum { CHAIN_TIMER_TICK = PAXOS_TIMER_COUNT };
enum { CHAIN_FAILURE_TIMEOUT = PAXOS_SETTING_COUNT, CHAIN_LEASE, CHAIN_SETTING_COUNT };
enum { CHAIN_FACT_POSITION = PAXOS_FACT_COUNT, CHAIN_FACT_EPOCH, CHAIN_FACT_COUNT };
enum { CHAIN_REMOVED, CHAIN_HEAD, CHAIN_MIDDLE, CHAIN_TAIL };
enum { CHAIN_LOG = PAXOS_LOG + 1, CHAIN_LOG_COUNT };
enum { CHAIN_BUG_NO_LEASE, CHAIN_BUG_COUNT };

struct chain_config {
    uint64_t epoch; /* From 1. */
    uint64_t order; /* Four bits for each member, its place plus 1; the head has the lowest. */
};

struct chain {
    struct paxos paxos;          /* The master's log. Its leader acts as the master. */
    struct chain_config decided; /* The master's state; after a restart it may lag `config`. */
    uint32_t complete;           /* The set of its members that have every committed update. */
    uint64_t removed_epoch;      /* The last of its epochs without this node. */

    struct chain_config config;
    uint32_t predecessor; /* Places; SIM_NOBODY at the ends and outside the chain. */
    uint32_t successor;
    uint32_t head;
    uint32_t tail;

    struct store_array log; /* Operations. A marker has sequence 0, and the epoch as its key. */
    uint64_t length;
    uint64_t marked_epoch; /* Of the last marker, */
    uint64_t marked;       /* and the length of the log with it. */
    uint64_t durable;
    uint64_t committed; /* And applied. */
    uint64_t replayed;  /* So many updates are from before the last restart. */
    uint64_t resent;    /* The end of the updates sent again since the last tick. */

    uint64_t serves_from_ns; /* Monotonic clock. */
    uint64_t lease_until_ns;
    uint64_t renews_at_ns;
};

/* The place of member `i`; SIM_NOBODY beyond the tail. */
static inline uint32_t chain_member(uint64_t order, uint32_t i)
{
    return (uint32_t)(order >> 4 * i & 15) - 1;
}

/* ---- master.c ---- */

void chain_master_init(void *state);
/* The master replaces the chain if needed, and the tail renews its lease. */
void chain_master_tick(struct chain *c);
/* Adopt the master's chain if it is newer. */
void chain_follow_master(struct chain *c);
/* Take this node's place in a chain, with the first `kept` updates of its log. */
void chain_adopt(struct chain *c, struct chain_config config, uint64_t kept);

/* ---- updates.c ---- */

/* The master's log, and the log of updates, whose leader is the head. */
extern const struct sim_logs chain_logs;
extern const struct sim_drawing chain_drawing;

/* Is this node the tail, with the marker of its epoch on disk? */
bool chain_is_marked_tail(const struct chain *c);
/* Commit all durable updates and return true, if rules 2 and 3 allow it. */
bool chain_commit_at_tail(struct chain *c);
void chain_append(struct chain *c, const struct sim_operation *operation); /* At the head. */
/* Mark a new epoch, and repeat the messages that may have been lost. */
void chain_updates_tick(struct chain *c);
void chain_updates_message(struct chain *c, struct store_packet *m);

#endif
