/* Logs: do all sends of producers and polls of consumers agree with one append-only log for each
 * key?
 *
 * A key is a partition of a topic: messages sent to it get offsets, in one order, perhaps with
 * gaps; consumers poll them in that order, and nothing is lost, duplicated or changed. The errors
 * are those of Jepsen's tests of Kafka and Redpanda (jepsen.tests.kafka), with the same names and
 * conditions. Values are unique for each key: sent at most once.
 *
 * A history is one of transactions (txn.h) over SIM_TXN_LOG: a send writes, each polled message is
 * a read, and beside each stands its offset. A place is an offset numbered without gaps: between
 * messages at places 4 and 6 there is one that some client saw. */
#ifndef SIM_CONSISTENCY_LOG_H
#define SIM_CONSISTENCY_LOG_H

#include "sim/consistency/transactions/txn.h"

enum sim_log_error {
    /* Errors of the log: */
    SIM_LOG_INCONSISTENT_OFFSETS, /* Different messages at the same offset; counts offsets. */
    SIM_LOG_DUPLICATE,            /* The same message at several offsets; counts messages. */
    SIM_LOG_LOST_WRITE,           /* Sent, never polled, though messages after it were. */
    SIM_LOG_GARBAGE_READ,         /* Polled, though never sent. */
    SIM_LOG_G1A,                  /* A committed poll of a message whose send failed. */
    SIM_LOG_PRECOMMITTED_READ,    /* Polled by the transaction that sent it; counts transactions. */
    SIM_LOG_INT_NONMONOTONIC_SEND, /* Within a transaction: a message before the one sent before. */
    SIM_LOG_NONMONOTONIC_SEND,     /* Of a process: the same between two transactions. */
    SIM_LOG_INT_NONMONOTONIC_POLL, /* Within a transaction: polled backwards, or twice, */
    SIM_LOG_INT_POLL_SKIP,         /* or past a message. */
    SIM_LOG_NONMONOTONIC_POLL,     /* Of a process: the same between two transactions. */
    SIM_LOG_POLL_SKIP,
    SIM_LOG_UNSEEN, /* Sent and acknowledged, never polled. */
    SIM_LOG_G1C,    /* Cycles of polls of sends (and sends after sends): counts components. */
    SIM_LOG_G1C_REALTIME,
    SIM_LOG_PL_2,        /* Read committed has such a cycle, and read uncommitted none; */
    SIM_LOG_STRONG_PL_2, /* so with real time. */
    /* Not errors of the log, which need not isolate transactions: */
    SIM_LOG_INT_SEND_SKIP, /* Within a transaction: other messages between two sends. */
    SIM_LOG_G0,            /* Cycles of sends after sends. */
    SIM_LOG_G0_REALTIME,
    SIM_LOG_PL_1,
    SIM_LOG_STRONG_PL_1,
    SIM_LOG_ERROR_COUNT
};
/* Jepsen's names: "lost-write", "PL-2-cycle-exists". */
extern const char *const sim_log_error_names[SIM_LOG_ERROR_COUNT];

enum sim_log_kind {
    SIM_LOG_DATA, /* Sends and polls. */
    /* From here on the process polls and sends these keys. It continues where it was in those that
     * it had before; after SUBSCRIBE it may start anywhere. */
    SIM_LOG_ASSIGN,
    SIM_LOG_SUBSCRIBE,
    SIM_LOG_OTHER, /* A crash, or anything that touches no log. */
};

#define SIM_LOG_NO_OFFSET INT64_C(-1)

struct sim_log {
    struct sim_txn_history *history;
    struct sim_scratch scratch; /* A part of the history's. */ /* Borrowed. */
    int64_t *offsets; /* Of each of its operations; SIM_LOG_NO_OFFSET. */
    uint8_t *kinds;   /* enum sim_log_kind, of each of its transactions. */
    size_t offset_capacity, kind_capacity;
    bool subscribed; /* Some process has subscribed. */
};

/* `history` must be initialised and empty; allocations count as its memory. */
void sim_log_init(struct sim_log *log, struct sim_txn_history *history);
void sim_log_release(struct sim_log *log);

/* All of these answer SIM_ENOMEM when the memory budget is used up. First the kind of the
 * transaction that returned last (do not call sim_txn_return() for it again), */
SIM_NODISCARD enum sim_status sim_log_begin(struct sim_log *log, uint32_t txn,
                                            enum sim_log_kind kind);
/* then its operations: it sent a message, whose offset may be unknown, */
SIM_NODISCARD enum sim_status sim_log_send(struct sim_log *log, uint64_t key, uint64_t value,
                                           int64_t offset);
/* polled one, */
SIM_NODISCARD enum sim_status sim_log_poll(struct sim_log *log, uint64_t key, uint64_t value,
                                           int64_t offset);
/* or named a key that was assigned to it, or that moved to another consumer meanwhile. */
SIM_NODISCARD enum sim_status sim_log_name(struct sim_log *log, uint64_t key);

struct sim_log_options {
    /* Also follow sends by the order of their offsets. A log does not isolate transactions that
     * send to several keys, so cycles then do not count as errors. */
    bool ww_deps;
    /* Consumers did not read to the end, so a message that none has polled is no error. */
    bool without_final_polls;
};

struct sim_log_result {
    struct sim_consistency_result result; /* Release this. Its anomalies are all errors found. */
    uint64_t counts[SIM_LOG_ERROR_COUNT];
};

/* Judge a finished history. Steps: operations looked at and edges walked. The witness are numbers
 * of transactions. */
void sim_log_check(const struct sim_log *log, const struct sim_log_options *options,
                   const struct sim_budget *budget, struct sim_log_result *result);

/* "T3: send 0 5 at 2, poll 0 4 at 1"; cuts what does not fit. */
void sim_log_words(const struct sim_log *log, uint32_t txn, char *text, size_t size_bytes);

#endif
