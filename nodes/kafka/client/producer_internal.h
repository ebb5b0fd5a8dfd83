/* Shared by the files of the producer. */
#ifndef NODES_KAFKA_CLIENT_PRODUCER_INTERNAL_H
#define NODES_KAFKA_CLIENT_PRODUCER_INTERNAL_H

#include "nodes/kafka/client/producer.h"
#include "nodes/kafka/common/bugs.h"
#include "nodes/kafka/common/observation.h"
#include "nodes/kafka/log/sequence.h"
#include "nodes/kafka/metadata/image.h"

struct kafka_pending { /* A batch that waits or is in flight. */
    struct kafka_pending *next;
    uint32_t partition; /* Its index (topic_list.h). */
    uint32_t count;
    uint32_t capacity;
    uint32_t size_bytes;     /* Of the values of its records. */
    uint32_t reserved_bytes; /* Of buffer.memory. */
    uint32_t attempts;
    uint32_t free_attempts; /* Those that do not count for `retries`. */
    int32_t sequence;       /* -1: none yet. A retry keeps it, and the epoch. */
    int32_t epoch;
    bool renumbered;
    bool left_behind;    /* An earlier leader may have a copy. */
    bool refused;        /* A broker has refused it. */
    bool in_doubt;       /* An attempt may have written it. */
    int32_t request;     /* Number of the request that carries it; 0: it waits. */
    uint64_t created_ns; /* Differs between the batches of a producer. */
    uint64_t stamp_ns;   /* The same moment by the wall clock: its CreateTime. */
    uint64_t spread_ns;  /* From its first record to its last. */
    uint64_t due_ns;     /* When to send it. */
    uint8_t *values;
    uint8_t *keys; /* NULL unless its topic is compacted. */
    uint32_t key_capacity;
    int32_t error;
    struct kafka_route route; /* Of the last attempt. */
    int64_t offset;
};

struct kafka_lane { /* The state for one partition. */
    int32_t epoch;  /* Of the sequence numbers. */
    int32_t next_sequence;
    int32_t last_acked;          /* The last one acknowledged; -1: none. */
    bool unresolved;             /* A batch was given up, which the broker may or may not have. */
    bool joins;                  /* AddPartitionsToTxn has named it, */
    bool joined;                 /* and was answered. */
    struct kafka_pending *first; /* In the order of their records. */
    struct kafka_pending *last;
};

struct kafka_sticky { /* Records without a key go to one partition of their topic, */
    uint32_t partition;
    uint32_t size_bytes; /* until these reach batch.size, */
    uint64_t until_ns;   /* or in librdkafka until then. */
    bool chosen;
};

struct kafka_request { /* In flight. */
    int32_t number;
    uint32_t broker;
    uint64_t deadline_ns;
};

static inline int64_t setting(const struct kafka_producer *p, const struct sim_env *env,
                              enum kafka_producer_setting number)
{
    return sim_setting(env, p->settings + number);
}

static inline uint64_t setting_ns(const struct kafka_producer *p, const struct sim_env *env,
                                  enum kafka_producer_setting number)
{
    return kafka_ms(env, p->settings + number);
}

static inline int64_t more_setting(const struct kafka_producer *p, const struct sim_env *env,
                                   enum kafka_producer_more number)
{
    return sim_setting(env, p->more + number);
}

static inline bool is_librdkafka(const struct kafka_producer *p)
{
    return p->routes.connections.librdkafka;
}

static inline bool has_rule(const struct kafka_producer *p, enum kafka_rule rule)
{
    return kafka_has_rule(p->routes.connections.rules, rule);
}

static inline bool knows_version_2(const struct kafka_producer *p) /* Of transactions. */
{
    return has_rule(p, KAFKA_RULE_TRANSACTIONS_V2) && !is_librdkafka(p);
}

/* When a batch expires. In librdkafka a timeout of 0 means never. Before Kafka 2.1 each wait to be
 * sent has its own limit (ProducerBatch.maybeExpire). */
static inline uint64_t expiry_ns(const struct kafka_producer *p, const struct sim_env *env,
                                 const struct kafka_pending *batch)
{
    if (!has_rule(p, KAFKA_RULE_DELIVERY_TIMEOUT)) {
        const uint64_t ready_ns =
            batch->due_ns > batch->created_ns ? batch->due_ns : batch->created_ns;
        return batch->request || !has_rule(p, KAFKA_RULE_BATCH_EXPIRY)
                   ? SIM_NEVER
                   : ready_ns + kafka_ms(env, KAFKA_CLIENT_REQUEST_TIMEOUT);
    }
    const uint64_t limit_ns = setting_ns(p, env, KAFKA_PRODUCER_DELIVERY_TIMEOUT);
    return limit_ns > 0 ? batch->created_ns + limit_ns : SIM_NEVER;
}

/* 0, 1, or -1 for all. */
static inline int32_t acks_of(const struct kafka_producer *p, const struct sim_env *env)
{
    const int32_t choice = (int32_t)setting(p, env, KAFKA_PRODUCER_ACKS);
    return choice < 2 ? choice : -1;
}

static inline bool is_idempotent(const struct kafka_producer *p, const struct sim_env *env)
{
    return setting(p, env, KAFKA_PRODUCER_IDEMPOTENCE) && acks_of(p, env) < 0;
}

/* The size of a batch in Kafka's format, if the values of its records have `size_bytes` in all. */
static inline uint32_t encoded_bytes(uint32_t count, uint32_t size_bytes)
{
    return kafka_batch_size(
        &(struct kafka_batch){.count = count, .value_bytes = size_bytes / count});
}

static inline uint32_t lane_count(const struct kafka_producer *p)
{
    return p->lanes ? p->routes.count : 0;
}

/* The first lane from `from` on that has batches; lane_count() if there is none. */
static inline uint32_t next_busy(const struct kafka_producer *p, uint32_t from)
{
    for (; from < lane_count(p); from = (from | 63) + 1) {
        const uint64_t bits = p->busy[from / 64] >> from % 64;
        if (bits) {
            return from + (uint32_t)__builtin_ctzll(bits);
        }
    }
    return lane_count(p);
}

/* producer.c. `batch` may be NULL. */
void kafka_producer_wake_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns);
void kafka_producer_expire_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns);
void kafka_producer_observe(const struct kafka_producer *p, struct sim_env *env,
                            const struct kafka_pending *batch,
                            struct kafka_observation observation);

/* Write the first case of each error to the node's log. */
void kafka_producer_log(struct kafka_producer *p, struct sim_env *env,
                        const struct kafka_pending *batch, int error, bool final);
uint32_t kafka_producer_traits(const struct kafka_producer *p,
                               const struct sim_env *env); /* enum kafka_trait */

/* accumulator.c */
/* Move the second half of a batch's records to a new batch after it. */
void kafka_producer_split(struct kafka_producer *p, struct sim_env *env,
                          struct kafka_pending *batch);
/* Has the batch, which may be NULL, room for a record? */
bool kafka_producer_takes_more(const struct kafka_producer *p, const struct sim_env *env,
                               const struct kafka_pending *batch, uint32_t size_bytes);
void kafka_producer_know_topics(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_finish(struct kafka_producer *p, struct sim_env *env,
                           struct kafka_pending *batch, int error);
void kafka_producer_expire_batches(struct kafka_producer *p, struct sim_env *env);

/* partitioner.c */
/* The index of the partition for the next record; `size_bytes`: of its value. */
uint32_t kafka_producer_partition(struct kafka_producer *p, struct sim_env *env, uint32_t topic,
                                  uint64_t key, uint32_t size_bytes);
/* A record without a key was added to `batch`. */
void kafka_producer_stick(struct kafka_producer *p, uint32_t topic,
                          const struct kafka_pending *batch, uint32_t size_bytes);

/* retries.c */
void kafka_producer_end_attempt(struct kafka_producer *p, struct sim_env *env,
                                struct kafka_pending *batch, int error);
void kafka_producer_resolve(struct kafka_producer *p);

/* sender.c */
void kafka_producer_send_all(struct kafka_producer *p, struct sim_env *env);
bool kafka_producer_take_answer(struct kafka_producer *p, struct sim_env *env,
                                const struct sim_event *event);
void kafka_producer_connection_closed(struct kafka_producer *p, struct sim_env *env,
                                      uint32_t broker, int error);
void kafka_producer_expire_requests(struct kafka_producer *p, struct sim_env *env);

/* producer_txn.c */
void kafka_producer_ask_for_id(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_txn_boot(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_txn_advance(struct kafka_producer *p, struct sim_env *env);
bool kafka_producer_txn_event(struct kafka_producer *p, struct sim_env *env,
                              const struct sim_event *event);

#endif
