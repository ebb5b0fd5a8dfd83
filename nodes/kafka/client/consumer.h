/* Kafka's consumer, as a part of any node's state. It reads the partitions that it is assigned,
 * each from its leader and in order; the interface is that of producer.h.
 *
 *     kafka_consumer_boot(&s->orders, env, FIRST, member, members);
 *     if (kafka_consumer_event(&s->orders, env, event)) {
 *         struct kafka_record_batch batch;
 *         while (kafka_consumer_poll(&s->orders, env, &batch)) { ... }
 *     }
 */
#ifndef NODES_KAFKA_CLIENT_CONSUMER_H
#define NODES_KAFKA_CLIENT_CONSUMER_H

#include "nodes/kafka/client/member.h"
#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/log/batch.h"

enum kafka_consumer_setting {
    KAFKA_CONSUMER_SERVERS,
    KAFKA_CONSUMER_TOPIC,
    KAFKA_CONSUMER_RESET,
    KAFKA_CONSUMER_FETCH_WAIT,
    KAFKA_CONSUMER_REQUEST_TIMEOUT,
    KAFKA_CONSUMER_BACKOFF,
    KAFKA_CONSUMER_METADATA_AGE,
    KAFKA_CONSUMER_GROUP,
    KAFKA_CONSUMER_SESSION,
    KAFKA_CONSUMER_HEARTBEAT,
    KAFKA_CONSUMER_POLL_INTERVAL,
    KAFKA_CONSUMER_POLL_RECORDS,
    KAFKA_CONSUMER_AUTO_COMMIT,
    KAFKA_CONSUMER_COMMIT_INTERVAL,
    KAFKA_CONSUMER_ISOLATION,
    KAFKA_CONSUMER_INSTANCE,
    KAFKA_CONSUMER_SETTING_COUNT
};

extern const char *const kafka_isolation_levels[];
extern const char *const kafka_offset_resets[]; /* "latest", "earliest" */

#define KAFKA_CONSUMER_SETTINGS(first)                                                             \
    [(first) +                                                                                     \
        KAFKA_CONSUMER_SERVERS] = KAFKA_SERVERS("bootstrap.servers", "the group of the brokers"),  \
        [(first) + KAFKA_CONSUMER_TOPIC] = {.name = "topic",                                       \
                                            .type = SIM_SETTING_TEXT,                              \
                                            .standard = {-1, -1},                                  \
                                            .summary = "the topic to read"},                       \
        [(first) + KAFKA_CONSUMER_RESET] = {.name = "auto.offset.reset",                           \
                                            .type = SIM_SETTING_CHOICE,                            \
                                            .choices = kafka_offset_resets,                        \
                                            .summary = "where to begin without a valid offset"},   \
        [(first) + KAFKA_CONSUMER_FETCH_WAIT] =                                                    \
            KAFKA_NUMBER("fetch.max.wait.ms", 500, 0, "a fetch waits this long for records"),      \
        [(first) + KAFKA_CONSUMER_REQUEST_TIMEOUT] = KAFKA_NUMBER(                                 \
            "request.timeout.ms", 30000, 1, "a request without an answer has failed after this"),  \
        [(first) + KAFKA_CONSUMER_BACKOFF] =                                                       \
            KAFKA_NUMBER("retry.backoff.ms", 100, 0, "pause after a failed request"),              \
        [(first) + KAFKA_CONSUMER_METADATA_AGE] = KAFKA_NUMBER(                                    \
            "metadata.max.age.ms", 300000, 1, "the leaders are asked for this often"),             \
        [(first) +                                                                                 \
            KAFKA_CONSUMER_GROUP] = {.name = "group.id",                                           \
                                     .type = SIM_SETTING_TEXT,                                     \
                                     .standard = {-1, -1},                                         \
                                     .minimum = -1,                                                \
                                     .summary = "consumers of a group share the partitions"},      \
        [(first) + KAFKA_CONSUMER_SESSION] =                                                       \
            KAFKA_NUMBER("session.timeout.ms", 45000, 1,                                           \
                         "a member without a heartbeat for this long is removed"),                 \
        [(first) + KAFKA_CONSUMER_HEARTBEAT] =                                                     \
            KAFKA_NUMBER("heartbeat.interval.ms", 3000, 1, "between two heartbeats"),              \
        [(first) + KAFKA_CONSUMER_POLL_INTERVAL] =                                                 \
            KAFKA_NUMBER("max.poll.interval.ms", 300000, 1,                                        \
                         "an application that does not poll for this long leaves the group"),      \
        [(first) + KAFKA_CONSUMER_POLL_RECORDS] =                                                  \
            KAFKA_NUMBER("max.poll.records", 500, 1, "that a poll returns at most"),               \
        [(first) + KAFKA_CONSUMER_AUTO_COMMIT] =                                                   \
            KAFKA_FLAG("enable.auto.commit", 1,                                                    \
                       "a poll commits the offsets that the one before has reached"),              \
        [(first) + KAFKA_CONSUMER_COMMIT_INTERVAL] =                                               \
            KAFKA_NUMBER("auto.commit.interval.ms", 5000, 0, "between two such commits"),          \
        [(first) + KAFKA_CONSUMER_INSTANCE] =                                                      \
            {.name = "group.instance.id",                                                          \
             .type = SIM_SETTING_TEXT,                                                             \
             .standard = {-1, -1},                                                                 \
             .minimum = -1,                                                                        \
             .summary = "a member that restarts under its old name keeps its partitions; members " \
                        "of a group of nodes add their number"},                                   \
        [(first) + KAFKA_CONSUMER_ISOLATION] = {                                                   \
            .name = "isolation.level",                                                             \
            .type = SIM_SETTING_CHOICE,                                                            \
            .choices = kafka_isolation_levels,                                                     \
            .summary = "read_committed waits for the end of transactions, and skips aborted ones"}

struct kafka_position { /* In one partition. */
    int64_t offset;     /* The next one to read; -1: unknown, ask a broker. */
    uint64_t after_ns;  /* No request before this time. */
    bool asked;         /* A request for the offset is in flight. */
};

struct kafka_source { /* A broker. */
    int32_t request;  /* Number of the fetch in flight; 0: none. */
    uint8_t *answer;  /* Records not polled yet; NULL: none. */
    struct kafka_in left;
};

struct kafka_record_batch {
    uint32_t partition; /* Over all topics. */
    int64_t offset;     /* Of the first record. */
    uint32_t count;
    const uint8_t *values; /* Words of 8 bytes. */
    uint64_t created_ns;
    int64_t transaction; /* Producer id of its transaction; -1: none. */
};

struct kafka_consumer {
    uint32_t settings;
    uint32_t member; /* It reads the partitions whose number modulo `members` is this. */
    uint32_t members;
    uint32_t timers; /* One for each broker. */
    struct kafka_routes routes;
    struct kafka_member group;
    uint64_t committed_ns;
    uint32_t polled; /* Records that the current poll has returned. */
    struct kafka_position *positions;
    struct kafka_source *sources; /* By broker. */
    int32_t request_number;
    uint32_t source;         /* The one that is polled now. */
    struct kafka_in batches; /* Of `partition`. */
    uint32_t partition;
};

void kafka_consumer_boot(struct kafka_consumer *c, struct sim_env *env, uint32_t first_setting,
                         uint32_t member, uint32_t members);
bool kafka_consumer_event(struct kafka_consumer *c, struct sim_env *env,
                          const struct sim_event *event);
/* Leave the group at once, as in an orderly shutdown. Polled records count as processed. The
 * consumer takes no more events. */
void kafka_consumer_close(struct kafka_consumer *c, struct sim_env *env);
/* Get the next records of a poll. False at its end: there are no more, or max.poll.records is
 * reached. The next call then begins a new poll, and thereby confirms that the records of the last
 * one are processed. */
bool kafka_consumer_poll(struct kafka_consumer *c, struct sim_env *env,
                         struct kafka_record_batch *batch);

#endif
