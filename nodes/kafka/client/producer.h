/* Kafka's producer, as a part of any node's state.
 *
 * Typical use, in a kind that lists kafka_protocol among its protocols and has
 * KAFKA_PRODUCER_SETTINGS(FIRST) among its settings:
 *
 *     struct shop { struct kafka_producer payments; ... };
 *
 *     kafka_producer_boot(&s->payments, env, FIRST);           // on SIM_EVENT_BOOT
 *     kafka_producer_send(&s->payments, env, customer, value, 200);
 *     if (kafka_producer_event(&s->payments, env, event)) {    // on every other event
 *         struct kafka_report report;
 *         while (kafka_producer_report(&s->payments, env, &report)) {
 *             ... report.count records are written, or report.error says why not ...
 *         }
 *     }
 *
 * Records wait in a batch for each partition. A batch is sent when it is full or linger.ms is over,
 * and again after an error, until delivery.timeout.ms is over. Then it is unknown whether it was
 * written.
 *
 * With a transactional.id records are sent between kafka_producer_begin() and
 * kafka_producer_end(). */
#ifndef NODES_KAFKA_CLIENT_PRODUCER_H
#define NODES_KAFKA_CLIENT_PRODUCER_H

#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/client/transactor.h"
#include "nodes/kafka/common/errors.h"
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/log/batch.h"

enum kafka_producer_setting {
    KAFKA_PRODUCER_SERVERS,
    KAFKA_PRODUCER_TOPIC,
    KAFKA_PRODUCER_ACKS,
    KAFKA_PRODUCER_IDEMPOTENCE,
    KAFKA_PRODUCER_RETRIES,
    KAFKA_PRODUCER_DELIVERY_TIMEOUT,
    KAFKA_PRODUCER_REQUEST_TIMEOUT,
    KAFKA_PRODUCER_LINGER,
    KAFKA_PRODUCER_BATCH_SIZE,
    KAFKA_PRODUCER_BUFFER,
    KAFKA_PRODUCER_IN_FLIGHT,
    KAFKA_PRODUCER_BACKOFF,
    KAFKA_PRODUCER_BACKOFF_MAX,
    KAFKA_PRODUCER_METADATA_AGE,
    KAFKA_PRODUCER_TRANSACTIONAL_ID,
    KAFKA_PRODUCER_TRANSACTION_TIMEOUT,
    KAFKA_PRODUCER_SETTING_COUNT
};

extern const char *const kafka_acks[]; /* "0", "1", "all" */

/* Its settings in a kind's table, from `first` on. */
#define KAFKA_PRODUCER_SETTINGS(first)                                                             \
    [(first) +                                                                                     \
        KAFKA_PRODUCER_SERVERS] = KAFKA_SERVERS("bootstrap.servers", "the group of the brokers"),  \
        [(first) + KAFKA_PRODUCER_TOPIC] = {.name = "topic",                                       \
                                            .type = SIM_SETTING_TEXT,                              \
                                            .standard = {-1, -1},                                  \
                                            .summary = "the topic to write to"},                   \
        [(first) + KAFKA_PRODUCER_ACKS] =                                                          \
            {.name = "acks",                                                                       \
             .type = SIM_SETTING_CHOICE,                                                           \
             .standard = {2, 2},                                                                   \
             .choices = kafka_acks,                                                                \
             .summary = "who has a record when it counts as written: 0 nobody, 1 the leader, all " \
                        "every in-sync replica"},                                                  \
        [(first) + KAFKA_PRODUCER_IDEMPOTENCE] = KAFKA_FLAG(                                       \
            "enable.idempotence", 1, "a record that is sent again is written once, and in order"), \
        [(first) + KAFKA_PRODUCER_RETRIES] =                                                       \
            KAFKA_NUMBER("retries", INT32_MAX, 0, "how often a batch is sent again"),              \
        [(first) + KAFKA_PRODUCER_DELIVERY_TIMEOUT] =                                              \
            KAFKA_NUMBER("delivery.timeout.ms", 120000, 1, "after this a record is given up"),     \
        [(first) + KAFKA_PRODUCER_REQUEST_TIMEOUT] = KAFKA_NUMBER(                                 \
            "request.timeout.ms", 30000, 1, "a request without an answer has failed after this"),  \
        [(first) + KAFKA_PRODUCER_LINGER] =                                                        \
            KAFKA_NUMBER("linger.ms", 5, 0, "a batch waits this long for more records"),           \
        [(first) + KAFKA_PRODUCER_BATCH_SIZE] =                                                    \
            KAFKA_NUMBER("batch.size", 16384, 0, "bytes of a batch"),                              \
        [(first) + KAFKA_PRODUCER_BUFFER] = KAFKA_NUMBER(                                          \
            "buffer.memory", 33554432, 1, "bytes that may wait to be sent, over all partitions"),  \
        [(first) + KAFKA_PRODUCER_IN_FLIGHT] =                                                     \
            KAFKA_NUMBER("max.in.flight.requests.per.connection", 5, 1,                            \
                         "requests to a broker that may wait for answers"),                        \
        [(first) + KAFKA_PRODUCER_BACKOFF] =                                                       \
            KAFKA_NUMBER("retry.backoff.ms", 100, 0,                                               \
                         "pause before a batch is sent again, doubled "                            \
                         "each time"),                                                             \
        [(first) + KAFKA_PRODUCER_BACKOFF_MAX] =                                                   \
            KAFKA_NUMBER("retry.backoff.max.ms", 1000, 0, "the longest such pause"),               \
        [(first) + KAFKA_PRODUCER_METADATA_AGE] = KAFKA_NUMBER(                                    \
            "metadata.max.age.ms", 300000, 1, "the leaders are asked for this often"),             \
        [(first) + KAFKA_PRODUCER_TRANSACTIONAL_ID] =                                              \
            {.name = "transactional.id",                                                           \
             .type = SIM_SETTING_TEXT,                                                             \
             .standard = {-1, -1},                                                                 \
             .minimum = -1,                                                                        \
             .summary =                                                                            \
                 "records are written in transactions; members of a group add their number"},      \
        [(first) + KAFKA_PRODUCER_TRANSACTION_TIMEOUT] = KAFKA_NUMBER(                             \
            "transaction.timeout.ms", 60000, 1, "the coordinator aborts what lasts longer")

struct kafka_pending { /* A batch that waits or is in flight. */
    struct kafka_pending *next;
    uint32_t partition; /* Within the topic. */
    uint32_t count;
    uint32_t capacity;
    uint32_t size_bytes; /* Of its records, including their payload. */
    uint32_t attempts;
    int32_t sequence; /* -1: none yet. A retry keeps it, and the epoch. */
    int32_t epoch;
    int32_t request; /* Number of the request that carries it; 0: it waits. */
    uint64_t created_ns;
    uint64_t due_ns; /* When to send it. */
    uint8_t *values;
    int32_t error;
    int32_t leader_epoch;
    int64_t offset;
};

struct kafka_lane { /* The state for one partition. */
    int32_t epoch;  /* Of the sequence numbers. */
    int32_t next_sequence;
    int32_t last_acked;  /* The last one acknowledged; -1: none. */
    bool unresolved;     /* A batch may or may not be written, so the next sequence is unknown. */
    bool renumbers;      /* The broker rejects its sequences: renumber. */
    bool joins;          /* Being registered in the transaction, */
    bool joined;         /* and registered. */
    int32_t least_epoch; /* With acks=0: wait for a leader of at least this epoch. */
    struct kafka_pending *first; /* In the order of their records. */
    struct kafka_pending *last;
};

struct kafka_request { /* In flight. */
    int32_t number;
    uint32_t broker;
    uint64_t deadline_ns;
};

struct kafka_report {   /* The outcome of a batch. */
    int error;          /* KAFKA_REQUEST_TIMED_OUT: they may or may not be written. */
    uint32_t partition; /* Over all topics. */
    int32_t leader_epoch;
    int64_t offset; /* Of the first; -1: not told. */
    uint32_t count;
    const uint8_t *values; /* Words of 8 bytes, borrowed until the next call. */
    uint64_t created_ns;
};

enum kafka_producer_phase { /* Of transactions. */
                            KAFKA_PRODUCER_STARTS,
                            KAFKA_PRODUCER_READY, /* For kafka_producer_begin(). */
                            KAFKA_PRODUCER_OPEN,
                            KAFKA_PRODUCER_ENDS,
                            KAFKA_PRODUCER_IS_FENCED /* Permanently: another producer has its
                                                      * transactional.id. */
};

struct kafka_producer {
    uint32_t settings; /* The first of its own. */
    uint32_t timers;
    struct kafka_routes routes;
    struct kafka_lane *lanes; /* By partition; NULL: the topic is not known yet. */
    uint32_t sticky; /* The partition for records without a key, until batch.size bytes were sent to
                      * it. */
    uint32_t sticky_bytes;
    uint64_t buffered_bytes;
    uint64_t due_ns; /* When its timer fires. */
    uint64_t silent; /* Bit i: broker i did not answer; ask others for metadata before using it. */
    struct kafka_request *requests;
    uint32_t request_count;
    uint32_t request_capacity;
    int32_t request_number;
    struct kafka_transactor transactor;
    enum kafka_producer_phase phase;
    bool commits; /* The ending transaction is committed. */
    bool failed;  /* The transaction can only be aborted. */
    int64_t id;   /* -1: not idempotent, or none yet. */
    int32_t epoch;
    struct kafka_pending *done; /* To be reported. */
    struct kafka_pending *reported;
};

#define KAFKA_NO_KEY UINT64_MAX

void kafka_producer_boot(struct kafka_producer *p, struct sim_env *env, uint32_t first_setting);
/* False if the topic is not known yet or buffer.memory is used up: try again later. */
bool kafka_producer_send(struct kafka_producer *p, struct sim_env *env, uint64_t key,
                         uint64_t value, uint32_t size_bytes);
/* Begin a transaction, in phase READY, and end it, in phase OPEN. If a record could not be written,
 * the transaction is aborted in any case; `commits` has the outcome when the phase is READY
 * again. */
void kafka_producer_begin(struct kafka_producer *p);
void kafka_producer_end(struct kafka_producer *p, struct sim_env *env, bool commit);
/* Handle an event; false if the event is for another part of the node. */
bool kafka_producer_event(struct kafka_producer *p, struct sim_env *env,
                          const struct sim_event *event);
/* Get the next finished batch; false if there is none. */
bool kafka_producer_report(struct kafka_producer *p, struct sim_env *env,
                           struct kafka_report *report);

/* Kafka's hash of keys, with its own seed. */
int32_t kafka_murmur2(const uint8_t *bytes, uint32_t size);

#endif
