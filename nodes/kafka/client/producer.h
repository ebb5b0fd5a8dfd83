/* Kafka's producer, as a part of any node's state; see client.h for what the kind
 * needs.
 *
 *     kafka_producer_boot(&s->payments, env, FIRST, TOPIC);   // on SIM_EVENT_BOOT
 *     kafka_producer_send(&s->payments, env, 0, customer, value, 200);
 *
 *     kafka_producer_event(&s->payments, env, event);         // on every other event
 *     struct kafka_report report;
 *     while (kafka_producer_report(&s->payments, env, &report)) {
 *         ... report.count records are written, or report.error says why not ...
 *     }
 *
 * Records wait in a batch for each partition. A batch is sent when it is full or linger.ms is over,
 * and again after an error, until delivery.timeout.ms is over.
 *
 * With a transactional.id records are sent between kafka_producer_begin() and
 * kafka_producer_end(). */
#ifndef NODES_KAFKA_CLIENT_PRODUCER_H
#define NODES_KAFKA_CLIENT_PRODUCER_H

#include "nodes/kafka/client/consumer.h"

enum kafka_producer_setting {
    KAFKA_PRODUCER_ACKS,
    KAFKA_PRODUCER_IDEMPOTENCE,
    KAFKA_PRODUCER_RETRIES,
    KAFKA_PRODUCER_BACKOFF_MAX,
    KAFKA_PRODUCER_DELIVERY_TIMEOUT,
    KAFKA_PRODUCER_LINGER,
    KAFKA_PRODUCER_BATCH_SIZE,
    KAFKA_PRODUCER_REQUEST_SIZE,
    KAFKA_PRODUCER_BUFFER,
    KAFKA_PRODUCER_BLOCK,
    KAFKA_PRODUCER_IN_FLIGHT,
    KAFKA_PRODUCER_TRANSACTIONAL_ID,
    KAFKA_PRODUCER_TRANSACTION_TIMEOUT,
    KAFKA_PRODUCER_SETTING_COUNT
};

enum kafka_producer_more {
    KAFKA_PRODUCER_ADAPTIVE,
    KAFKA_PRODUCER_PARTITIONER,
    KAFKA_PRODUCER_STICKY_TIME,
    KAFKA_PRODUCER_BATCH_RECORDS,
    KAFKA_PRODUCER_QUEUE_RECORDS,
    KAFKA_PRODUCER_QUEUE_KBYTES,
    KAFKA_PRODUCER_MORE_COUNT
};

extern const char *const kafka_partitioners[];
extern const char *const kafka_acks[]; /* "0", "1", "all", and its other name "-1" */

/* Its rows of a kind's settings, from `first` on, in the order of the enum. */
/* clang-format off */
#define KAFKA_PRODUCER_SETTINGS(first) [first] = \
    KAFKA_CHOICE_SETTING("acks", kafka_acks, 2, \
        "a record counts as written when it is sent (0), when the leader has it (1), or when all in-sync replicas have it (all)"), \
    NODE_FLAG("enable.idempotence", 1, "a retried record is written only once, and in order"), \
    KAFKA_NUMBER("retries", INT32_MAX, 0, "maximum number of retries of a batch"), \
    KAFKA_BACKOFF_MAX_SETTING, \
    KAFKA_NUMBER("delivery.timeout.ms", 120000, 0, "the producer gives up on a record after this time"), \
    KAFKA_NUMBER("linger.ms", 5, 0, "a batch waits this long for more records"), \
    KAFKA_NUMBER("batch.size", 16384, 0, "maximum size of a batch, in bytes"), \
    KAFKA_NUMBER("max.request.size", 1048576, 0, "the producer refuses larger records"), \
    KAFKA_LONG("buffer.memory", 33554432, 1, "bytes that the producer can buffer; each batch takes a whole batch.size"), \
    KAFKA_NUMBER("max.block.ms", 60000, 0, "a record waits this long for room in the buffer"), \
    KAFKA_NUMBER("max.in.flight.requests.per.connection", 5, 1, \
        "maximum number of unanswered requests to one broker"), \
    NODE_TEXT("transactional.id", \
        "if set, records are written in transactions; in a group of several nodes, each appends its number"), \
    KAFKA_NUMBER("transaction.timeout.ms", 60000, 1, "the coordinator aborts a transaction that lasts longer")

#define KAFKA_PRODUCER_MORE_SETTINGS \
    NODE_FLAG("partitioner.adaptive.partitioning.enable", 1, \
        "the Java client sends fewer records without a key to partitions with long queues (KIP-794)"), \
    KAFKA_CHOICE_SETTING("partitioner", kafka_partitioners, 0, "how librdkafka chooses the partition of a record"), \
    KAFKA_NUMBER("sticky.partitioning.linger.ms", 10, 0, \
        "librdkafka sends records without a key to one partition for this long; by default " \
        "twice linger.ms"), \
    KAFKA_NUMBER("batch.num.messages", 10000, 1, "maximum number of records in a batch of librdkafka"), \
    KAFKA_NUMBER("queue.buffering.max.messages", 100000, 0, \
        "librdkafka refuses a record while it buffers this many; 0: no limit"), \
    KAFKA_NUMBER("queue.buffering.max.kbytes", 1048576, 1, "librdkafka buffers at most this many KiB of records")
/* clang-format on */

struct kafka_report { /* The outcome of a batch. */
    int error;
    bool in_doubt; /* It may be written in spite of the error. */
    uint32_t attempts;
    uint32_t partition; /* Over all topics. */
    int64_t offset;     /* Of the first record; -1: unknown. */
    uint32_t count;
    const uint8_t *values; /* Words of 8 bytes, borrowed until the next call. */
};

/* Of a producer with a transactional.id. */
enum kafka_producer_phase {
    KAFKA_PRODUCER_STARTS,
    KAFKA_PRODUCER_READY, /* For kafka_producer_begin(). */
    KAFKA_PRODUCER_OPEN,
    KAFKA_PRODUCER_ENDS,
    KAFKA_PRODUCER_FAILED /* By a fatal `error`, such as PRODUCER_FENCED, until it is restarted. */
};

struct kafka_producer_txn {
    struct kafka_channel channel; /* Without a transactional.id, only for the producer id. */
    struct kafka_channel group;   /* To the coordinator of the consumer whose offsets it commits. */
    uint32_t version;             /* The transaction.version in use. */
    bool started;                 /* The coordinator may know of this transaction. */
    struct kafka_out offsets;     /* Owned, until they are in the transaction. */
    bool group_added;
    int64_t member;
    int32_t generation;
};

struct kafka_producer {
    /* For the application to read: */
    bool transactional;
    enum kafka_producer_phase phase;
    int error;               /* Of the last transaction, which then can only be aborted. */
    bool committed;          /* The outcome of the last transaction, once the phase is READY. */
    uint64_t buffered_bytes; /* 0: all records have their reports. */

    uint64_t bugs;           /* enum kafka_producer_bug; the kind may set it after the boot. */
    uint32_t settings;       /* The first of its own, */
    uint32_t more;           /* and of KAFKA_PRODUCER_MORE_SETTINGS. */
    uint64_t reserved_bytes; /* Of buffer.memory. */
    uint64_t buffered_records;
    uint32_t timers;
    uint64_t due_ns;    /* When it next looks for batches to send, */
    uint64_t expiry_ns; /* and for requests and batches that have timed out. */
    struct kafka_routes routes;
    struct kafka_lane *lanes;    /* By index; NULL: the topics are not known yet. */
    uint64_t *busy;              /* A bit for each lane that has batches. */
    bool unresolved;             /* Some lane may be. */
    struct kafka_sticky *sticky; /* By topic. */
    uint64_t blocked_ns; /* Since when the buffer has refused a record, plus 1; 0: it has not. */
    uint64_t created_ns; /* Of the last batch. */
    uint64_t *resume_ns; /* By broker: when its throttling ends. NULL: there was none yet. */
    struct kafka_request *requests; /* In flight. */
    uint32_t request_count, request_capacity;
    int32_t request_number;
    uint64_t logged[2][2]; /* A bit for each error that it has logged: as retried, as final. */
    int64_t id;            /* -1: not idempotent, or none yet. */
    int32_t epoch;
    struct kafka_producer_txn txn;
    struct kafka_pending *done, *done_last; /* To be reported. */
    struct kafka_pending *reported;
    struct kafka_pending *spare; /* A list of those reported earlier, for reuse. */
};

#define KAFKA_NO_KEY UINT64_MAX

/* `first_setting`: as given to KAFKA_PRODUCER_SETTINGS. `topic`: a KAFKA_TOPIC_SETTING. */
void kafka_producer_boot(struct kafka_producer *p, struct sim_env *env, uint32_t first_setting,
                         uint32_t topic);
/* Handle an event; false if another part of the node needs it. */
bool kafka_producer_event(struct kafka_producer *p, struct sim_env *env,
                          const struct sim_event *event);
/* Send a record of `size_bytes`, of which only the word `value` is stored. `topic` is a place in
 * the producer's list of topics, modulo its length. False if the topics are not known yet,
 * buffer.memory is used up, or a transactional producer has no intact transaction. Once the buffer
 * has been full for max.block.ms, the record is taken and reported as failed. */
bool kafka_producer_send(struct kafka_producer *p, struct sim_env *env, uint32_t topic,
                         uint64_t key, uint64_t value, uint32_t size_bytes);
/* Get the next finished batch; false if there is none. */
bool kafka_producer_report(struct kafka_producer *p, struct sim_env *env,
                           struct kafka_report *report);

/* Begin a transaction, in phase READY. */
void kafka_producer_begin(struct kafka_producer *p, struct sim_env *env);
/* Commit the consumer's last poll with the open transaction; at most once in each. The consumer
 * must not be polled again before the transaction has ended. */
void kafka_producer_send_offsets(struct kafka_producer *p, struct sim_env *env,
                                 const struct kafka_consumer *consumer);
/* End the open transaction. After an `error` it is aborted in any case. */
void kafka_producer_end(struct kafka_producer *p, struct sim_env *env, bool commit);
/* In phase FAILED: start like a new producer with the same transactional.id, which fences others.
 */
void kafka_producer_restart(struct kafka_producer *p, struct sim_env *env);

#endif
