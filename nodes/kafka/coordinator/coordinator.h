/* The coordinator of transactions (KIP-98): the leader of the partition of __transaction_state that
 * a transactional id falls on. transaction.h has the rules.
 *
 * A new state takes effect, and the request is answered, when that partition's log has committed
 * it. Then markers go to the leaders of all partitions that the transaction has written to, until
 * all have them.
 *
 *     InitProducerId      number 4 | id 8 | its hash 4 | producer id 8 | epoch 4 | timeout ms 4
 *     AddPartitionsToTxn  the same up to the epoch | partition 4...
 *     EndTxn              the same up to the epoch | 1 to commit 4
 *     their answers       number 4 | error 4 | producer id 8 | epoch 4
 *     WriteTxnMarkers     as Produce, and its answer, too */
#ifndef NODES_KAFKA_COORDINATOR_COORDINATOR_H
#define NODES_KAFKA_COORDINATOR_COORDINATOR_H

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/coordinator/transaction.h"

struct kafka_txn_request { /* The common beginning of all requests. */
    int32_t number;
    uint64_t id;
    int32_t hash;
    int64_t producer;
    int32_t epoch;
};

struct kafka_txn_partition {
    uint32_t partition;
    bool marked;
};

struct kafka_txn {
    uint64_t id;   /* Hash of its name. */
    uint32_t home; /* The partition of __transaction_state, over all topics. */
    struct kafka_transaction now;
    struct kafka_transaction next; /* In force when the log is committed up to `pending`; */
    int64_t pending;               /* 0: no change is in progress. */
    uint32_t node;                 /* The node to answer then; SIM_NOBODY: none. */
    uint32_t message;
    int32_t number;
    uint64_t begun_ns;
    uint64_t timeout_ns;
    int32_t round; /* Of markers. */
    struct kafka_txn_partition *parts;
    uint32_t count;
    uint32_t capacity;
};

#endif
