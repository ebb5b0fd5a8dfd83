/* The coordinator of transactions (KIP-98); transaction.h has the rules.
 *
 * A new state takes effect when its record is replayed. Once a transaction is prepared, markers go
 * to the leaders of all its partitions, until each has one. */
#ifndef NODES_KAFKA_COORDINATOR_TRANSACTIONS_H
#define NODES_KAFKA_COORDINATOR_TRANSACTIONS_H

#include "nodes/kafka/coordinator/journal.h"
#include "nodes/kafka/coordinator/transaction.h"

struct kafka_txn_partition {
    uint32_t partition;
    bool marked;
    int32_t asked; /* The broker that has not answered its marker yet, plus 1; 0: none. */
    uint64_t resend_ns;
};

struct kafka_txn {
    uint64_t id; /* Hash of its name. */
    struct kafka_transaction now;
    bool pending;      /* A new state is appended, but not committed yet. */
    bool abandoned;    /* A partition has refused a marker as outdated. */
    uint64_t begun_ns; /* By the wall clock. */
    uint32_t timeout_ms;
    uint64_t scan_ns; /* Of the next look at its time-out. */
    int32_t number;   /* Of its WriteTxnMarkers. */
    struct kafka_txn_partition *parts;
    uint32_t count, capacity;
};

/* Returns an error for the caller to send, or KAFKA_NONE if it answers itself. */
int kafka_txn_asked(const struct kafka_context *x, struct kafka_call *call);
void kafka_txn_replay(const struct kafka_context *x, struct node_in *record);
void kafka_txns_tick(const struct kafka_context *x); /* Acts on time-outs, and sets the timer. */
void kafka_txns_release(const struct kafka_context *x);
/* NULL if the partition is not in the transaction. */
struct kafka_txn_partition *kafka_txn_part(const struct kafka_txn *t, uint32_t partition);

#endif
