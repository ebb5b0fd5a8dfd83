#include "nodes/kafka/coordinator/transaction.h"

#define EPOCH_LAST 32766 /* Then a new producer id begins with 0. */

const char *const kafka_transaction_states[] = {
    "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", NULL};

bool kafka_txn_is_prepared(const struct kafka_transaction *t)
{
    return t->state == KAFKA_TXN_PREPARE_COMMIT || t->state == KAFKA_TXN_PREPARE_ABORT;
}

static void raise_epoch(struct kafka_transaction *t)
{
    t->last_epoch = t->epoch++;
}

enum kafka_error kafka_txn_init(struct kafka_transaction *t, int32_t expected)
{
    if (kafka_txn_is_prepared(t)) {
        return KAFKA_CONCURRENT_TRANSACTIONS;
    }
    if (t->state == KAFKA_TXN_ONGOING) { /* Fence its owner; the caller retries. */
        raise_epoch(t);
        t->state = KAFKA_TXN_PREPARE_ABORT;
        return KAFKA_CONCURRENT_TRANSACTIONS;
    }
    if (t->epoch >= EPOCH_LAST) {
        t->producer++;
        t->epoch = 0;
        t->last_epoch = -1;
    } else if (expected < 0) {
        t->last_epoch = -1;
        t->epoch++;
    } else if (t->epoch < 0 || expected == t->epoch) {
        raise_epoch(t);
    } else if (expected != t->last_epoch) {
        return KAFKA_PRODUCER_FENCED;
    } /* Else the answer was lost: repeat it. */
    t->state = KAFKA_TXN_EMPTY;
    return KAFKA_NONE;
}

enum kafka_error kafka_txn_add(struct kafka_transaction *t, int32_t epoch)
{
    if (kafka_txn_is_prepared(t)) {
        return KAFKA_CONCURRENT_TRANSACTIONS;
    }
    if (epoch != t->epoch) {
        return KAFKA_PRODUCER_FENCED;
    }
    t->state = KAFKA_TXN_ONGOING;
    return KAFKA_NONE;
}

static enum kafka_error end_v1(struct kafka_transaction *t, int32_t epoch, bool commit)
{
    if (epoch != t->epoch) {
        return KAFKA_PRODUCER_FENCED;
    }
    if (t->state == KAFKA_TXN_ONGOING) {
        t->state = commit ? KAFKA_TXN_PREPARE_COMMIT : KAFKA_TXN_PREPARE_ABORT;
        return KAFKA_NONE;
    }
    if (kafka_txn_is_prepared(t)) {
        return KAFKA_CONCURRENT_TRANSACTIONS;
    }
    return t->state == (commit ? KAFKA_TXN_COMPLETE_COMMIT : KAFKA_TXN_COMPLETE_ABORT)
               ? KAFKA_NONE
               : KAFKA_INVALID_TXN_STATE;
}

static enum kafka_error end_v2(struct kafka_transaction *t, int32_t epoch, bool commit)
{
    const bool complete =
        t->state == KAFKA_TXN_COMPLETE_COMMIT || t->state == KAFKA_TXN_COMPLETE_ABORT;
    const bool retry = complete && t->epoch == epoch + 1;
    if (kafka_txn_is_prepared(t)) {
        return KAFKA_CONCURRENT_TRANSACTIONS;
    }
    if (epoch != t->epoch && !retry) {
        return KAFKA_PRODUCER_FENCED;
    }
    if (retry) {
        return (t->state == KAFKA_TXN_COMPLETE_COMMIT) == commit ? KAFKA_NONE
                                                                 : KAFKA_INVALID_TXN_STATE;
    }
    if (t->state != KAFKA_TXN_ONGOING && commit) {
        return KAFKA_INVALID_TXN_STATE; /* Aborting an empty transaction is allowed. */
    }
    raise_epoch(t);
    t->state = commit ? KAFKA_TXN_PREPARE_COMMIT : KAFKA_TXN_PREPARE_ABORT;
    return KAFKA_NONE;
}

enum kafka_error kafka_txn_end(struct kafka_transaction *t, int32_t epoch, bool commit)
{
    return t->version >= 2 ? end_v2(t, epoch, commit) : end_v1(t, epoch, commit);
}

void kafka_txn_marked(struct kafka_transaction *t)
{
    if (kafka_txn_is_prepared(t)) {
        t->state = t->state == KAFKA_TXN_PREPARE_COMMIT ? KAFKA_TXN_COMPLETE_COMMIT
                                                        : KAFKA_TXN_COMPLETE_ABORT;
    }
}
