/* A partition of an internal topic that this broker leads, and the state that follows from it. */
#ifndef NODES_KAFKA_COORDINATOR_JOURNAL_H
#define NODES_KAFKA_COORDINATOR_JOURNAL_H

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/settings.h"

struct kafka_journal_flush {
    uint64_t number; /* As in struct kafka_storage. */
    int64_t offset;  /* The records from here on wait for it. */
};

struct kafka_journal {
    uint32_t partition; /* Over all topics. */
    uint32_t topic;     /* enum kafka_own_topic */
    uint64_t replayed;  /* Number of the next batch to replay. */
    bool loading;       /* Until the log is committed up to `load_end`, its end at the election. */
    int64_t load_end;
    uint64_t loaded_ns;                  /* Loading also lasts until then. */
    struct kafka_journal_flush *flushes; /* In progress; the oldest is first. */
    uint32_t flush_count, flush_capacity;
    struct kafka_group *groups;
    uint32_t group_count, group_capacity;
    struct kafka_txn *txns;
    uint32_t txn_count, txn_capacity;
};

/* Everything that the code of a coordinator works with; valid for one event. */
struct kafka_context {
    struct kafka_broker *b;
    struct sim_env *env;
    struct kafka_journal *journal;
};

struct kafka_caller { /* Where an answer goes. */
    uint32_t node;
    uint32_t message; /* The request. */
    int32_t number;   /* 0: no request waits. */
};

struct kafka_call { /* A request that is being handled. */
    struct kafka_caller caller;
    struct kafka_keyed keyed;
    struct node_in in; /* Its further fields. */
};

static inline struct kafka_replica *kafka_journal_replica(const struct kafka_context *x)
{
    return &kafka_slot(x->b, x->journal->partition)->replica;
}

/* No record below this offset waits for the disk. */
static inline int64_t kafka_journal_stored_end(const struct kafka_journal *j)
{
    return j->flush_count > 0 ? j->flushes[0].offset : INT64_MAX;
}

/* ---- journal.c ----------------------------------------------------------------------------- */

/* Append a record and release it. `producer`: its transaction, or NULL. False if the partition
 * takes no writes with acks=all. */
bool kafka_journal_append(const struct kafka_context *x, struct kafka_out *record,
                          const struct kafka_keyed *producer);
/* Apply the records that were committed since the last call. */
void kafka_journal_replay(const struct kafka_context *x);

/* ---- coordinator.c ------------------------------------------------------------------------- */

/* Answer at once. `more`: the fields after the error, or NULL. */
void kafka_reply(const struct kafka_context *x, const struct kafka_caller *caller, int error,
                 const struct kafka_out *more);
/* Answer with success once all that the journal has now is committed. */
void kafka_reply_committed(const struct kafka_context *x, const struct kafka_caller *caller,
                           const struct kafka_out *more);
/* Send a message to any node, this broker included, and release it. */
void kafka_coordinator_send(struct kafka_broker *b, struct sim_env *env, uint32_t node,
                            uint32_t message, struct kafka_out *out);
/* Is this time of the monotonic clock reached? If not, the coordinator's timer fires by then. */
bool kafka_coordinator_due(struct kafka_broker *b, struct sim_env *env, uint64_t due_ns);

/* ---- verification.c ------------------------------------------------------------------------ */

void kafka_verification_tick(struct kafka_broker *b, struct sim_env *env);

#endif
