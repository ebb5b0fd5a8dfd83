/* The coordinator's state of a transactional id, and its transitions (KIP-98, KIP-360, KIP-890). A
 * transition takes effect when the coordinator's log has committed it.
 *
 *     Empty --add--> Ongoing --end--> PrepareCommit or PrepareAbort
 *                       ^                          | markers
 *                       |                          v
 *                       \---add--- CompleteCommit or CompleteAbort
 *
 * With version 1 all transactions of a session share an epoch, so that a delayed EndTxn of one can
 * end the next. With version 2 each end increments the epoch, and a retry has the old one. */
#ifndef NODES_KAFKA_COORDINATOR_TRANSACTION_H
#define NODES_KAFKA_COORDINATOR_TRANSACTION_H

#include "nodes/kafka/common/errors.h"
#include "sim/node.h"

enum kafka_transaction_state {
    KAFKA_TXN_EMPTY,
    KAFKA_TXN_ONGOING,
    KAFKA_TXN_PREPARE_COMMIT,
    KAFKA_TXN_PREPARE_ABORT,
    KAFKA_TXN_COMPLETE_COMMIT,
    KAFKA_TXN_COMPLETE_ABORT
};
extern const char *const kafka_transaction_states[];

struct kafka_transaction {
    int64_t producer;
    int32_t epoch;      /* -1: none yet. */
    int32_t last_epoch; /* The previous one, if its owner may still use it; -1. */
    uint32_t state;     /* enum kafka_transaction_state */
    uint32_t version;   /* Of the last EndTxn: 1 or 2. */
};

/* Its outcome is decided, and its markers are being written. */
bool kafka_txn_is_prepared(const struct kafka_transaction *t);

/* InitProducerId; `expected`: the epoch that the producer expects to have, -1: none. Its new epoch
 * is `t->epoch`. */
enum kafka_error kafka_txn_init(struct kafka_transaction *t, int32_t expected);
/* AddPartitionsToTxn */
enum kafka_error kafka_txn_add(struct kafka_transaction *t, int32_t epoch);
/* EndTxn */
enum kafka_error kafka_txn_end(struct kafka_transaction *t, int32_t epoch, bool commit);
/* All partitions have their markers. */
void kafka_txn_marked(struct kafka_transaction *t);

#endif
