/* A broker as the coordinator of groups and transactions.
 *
 * The hash of a group.id or transactional.id selects a partition of __consumer_offsets or
 * __transaction_state, its journal. The leader of that partition is the coordinator. It appends
 * every change to the journal, and answers once the change is committed. A new leader replays the
 * journal before it serves.
 *
 *     coordinator.c    routes requests, and sends answers when they are due
 *     journal.c        appends and replays records
 *     groups.c         members, sessions and stored state, for both group protocols
 *     classic.c        JoinGroup and SyncGroup
 *     reconcile.c      ConsumerGroupHeartbeat (KIP-848)
 *     offsets.c        committed offsets, also those in transactions
 *     transactions.c   requests of transactional producers, and markers; rules in transaction.c
 *     verification.c   a partition's leader asks the coordinator before a first append (KIP-890) */
#ifndef NODES_KAFKA_COORDINATOR_COORDINATOR_H
#define NODES_KAFKA_COORDINATOR_COORDINATOR_H

#include "nodes/kafka/group/messages.h"

struct kafka_broker;

struct kafka_coordinator {          /* Empty if zeroed. */
    struct kafka_journal *journals; /* Those that it leads, and that are in use. */
    uint32_t journal_count, journal_capacity;
    struct kafka_deferred *deferred; /* Answers that wait for a commit. */
    uint32_t deferred_count, deferred_capacity;
    struct kafka_deferred *own; /* Messages to this broker, delivered by the timer. */
    uint32_t own_count, own_capacity;
    struct kafka_held *held; /* Requests that wait for a verification. */
    uint32_t held_count, held_capacity;
    bool timer_set;
    uint64_t due_ns;
};

/* The broker has begun or ceased to lead a partition. */
void kafka_coordinator_lead(struct kafka_broker *b, struct sim_env *env, uint32_t partition,
                            bool leads);
/* A high watermark may have risen. */
void kafka_coordinator_settle(struct kafka_broker *b, struct sim_env *env);
void kafka_coordinator_timer(struct kafka_broker *b, struct sim_env *env);

/* Handlers of messages: FindCoordinator; the other requests of messages.h; the answers to
 * WriteTxnMarkers and to a broker's AddPartitionsToTxn. */
void kafka_find_coordinator(struct kafka_broker *b, struct sim_env *env,
                            const struct sim_event *event);
void kafka_coordinate(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
void kafka_marked(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
void kafka_markers_closed(struct kafka_broker *b, uint32_t node);
void kafka_verified(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);

/* Handler of Produce and TxnOffsetCommit: passes them on once their transaction is verified. */
void kafka_verify(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
/* The connection to a node has ended: the verifications that wait for it fail. */
void kafka_verification_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node);
/* A marker of this producer was appended: verifications under way are out of date. -1: all are. */
void kafka_verify_again(struct kafka_broker *b, int64_t producer);
uint32_t kafka_transaction_version(const struct kafka_broker *b, const struct sim_env *env);

#endif
