/* Kafka's consumer, as a part of any node's state; see client.h for what the kind
 * needs.
 *
 *     kafka_consumer_boot(&s->orders, env, FIRST, TOPIC);   // on SIM_EVENT_BOOT
 *     if (kafka_consumer_event(&s->orders, env, event) && !s->busy) {
 *         struct kafka_record_batch batch;
 *         while (kafka_consumer_poll(&s->orders, env, &batch)) { ... }
 *     }
 *
 * As in Kafka, heartbeats go on in the background, but fetches, automatic commits and changes of
 * the assignment happen in polls. So the application polls again as soon as it has processed the
 * records of a poll; after an empty poll it waits for the consumer's next event.
 *
 * Without a group.id, node i of a group of n reads the partitions whose index modulo n is i. */
#ifndef NODES_KAFKA_CLIENT_CONSUMER_H
#define NODES_KAFKA_CLIENT_CONSUMER_H

#include "nodes/kafka/client/channel.h"
#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/log/batch.h"

enum kafka_consumer_setting {
    KAFKA_CONSUMER_RESET,
    KAFKA_CONSUMER_ISOLATION,
    KAFKA_CONSUMER_RACK,
    KAFKA_CONSUMER_FETCH_WAIT,
    KAFKA_CONSUMER_FETCH_MIN,
    KAFKA_CONSUMER_FETCH_MAX,
    KAFKA_CONSUMER_PARTITION_MAX,
    KAFKA_CONSUMER_POLL_RECORDS,
    KAFKA_CONSUMER_POLL_INTERVAL,
    KAFKA_CONSUMER_GROUP,
    KAFKA_CONSUMER_INSTANCE,
    KAFKA_CONSUMER_PROTOCOL,
    KAFKA_CONSUMER_STRATEGY,
    KAFKA_CONSUMER_REMOTE_ASSIGNOR,
    KAFKA_CONSUMER_SESSION,
    KAFKA_CONSUMER_HEARTBEAT,
    KAFKA_CONSUMER_AUTO_COMMIT,
    KAFKA_CONSUMER_COMMIT_INTERVAL,
    KAFKA_CONSUMER_SETTING_COUNT
};

enum kafka_offset_reset { KAFKA_RESET_LATEST, KAFKA_RESET_EARLIEST, KAFKA_RESET_NONE };
extern const char *const kafka_offset_resets[];
extern const char *const kafka_isolation_levels[];
extern const char *const kafka_group_protocols[];
extern const char *const kafka_remote_assignors[];

/* Its rows of a kind's settings, from `first` on, in the order of the enum. */
/* clang-format off */
#define KAFKA_CONSUMER_SETTINGS(first) [first] = \
    KAFKA_CHOICE_SETTING("auto.offset.reset", kafka_offset_resets, 0, \
        "where to start reading without a valid offset; none: the consumer fails"), \
    KAFKA_CHOICE_SETTING("isolation.level", kafka_isolation_levels, 0, \
        "read_committed waits for the end of transactions, and skips aborted ones"), \
    NODE_TEXT("client.rack", \
        "if set to any value, each consumer's rack is its zone, and it may fetch from a replica there"), \
    KAFKA_NUMBER("fetch.max.wait.ms", 500, 0, "maximum time that a fetch waits for records"), \
    KAFKA_NUMBER("fetch.min.bytes", 1, 0, "a fetch waits until this many bytes are available"), \
    KAFKA_NUMBER("fetch.max.bytes", 52428800, 0, "once a fetch response has this many bytes, no more partitions are added"), \
    KAFKA_NUMBER("max.partition.fetch.bytes", 1048576, 0, "maximum bytes per partition in a fetch response"), \
    KAFKA_NUMBER("max.poll.records", 500, 1, "maximum number of records that a poll returns"), \
    KAFKA_NUMBER("max.poll.interval.ms", 300000, 1, \
        "an application that does not poll for this long leaves the group"), \
    NODE_TEXT("group.id", "the consumer group; its members share the partitions"), \
    NODE_TEXT("group.instance.id", \
        "static membership: a member that restarts with the same id keeps its partitions; each node appends its number"), \
    KAFKA_CHOICE_SETTING("group.protocol", kafka_group_protocols, 0, \
        "the rebalance protocol; with consumer, the coordinator assigns partitions, and no rebalance stops the whole group (KIP-848)"), \
    NODE_TEXT("partition.assignment.strategy", \
        "with group.protocol=classic, a list of range, roundrobin, sticky, cooperative-sticky, or their classes; by default the first and the last"), \
    KAFKA_CHOICE_SETTING("group.remote.assignor", kafka_remote_assignors, 0, \
        "the coordinator's assignor, with group.protocol=consumer"), \
    KAFKA_NUMBER("session.timeout.ms", 45000, 1, \
        "with group.protocol=classic, a member without a heartbeat for this long is removed"), \
    KAFKA_NUMBER("heartbeat.interval.ms", 3000, 1, "with group.protocol=classic, the time between heartbeats"), \
    NODE_FLAG("enable.auto.commit", 1, "each poll commits the offsets of earlier polls"), \
    KAFKA_NUMBER("auto.commit.interval.ms", 5000, 0, "time between automatic commits")

#define KAFKA_CONSUMER_MORE_COUNT 1
#define KAFKA_CONSUMER_MORE_SETTINGS \
    KAFKA_NUMBER("fetch.error.backoff.ms", 500, 0, "delay before librdkafka fetches a partition again after an error")
/* clang-format on */

struct kafka_record_batch {
    uint32_t partition; /* Over all topics. */
    int64_t offset;     /* Of the first record. */
    uint32_t count;
    uint32_t value_bytes;  /* The size of each record. */
    const uint8_t *values; /* Words of 8 bytes, borrowed until the next call. */
    uint64_t poll;         /* The number of the poll that returned it. */
    uint64_t created_ns;   /* The producer's timestamp of the batch. */
};

enum kafka_member_state {
    KAFKA_NO_GROUP,
    KAFKA_OUTSIDE, /* It joins at the next poll. */
    KAFKA_JOINING,
    KAFKA_MEMBER,
    KAFKA_CLOSING,
    KAFKA_CLOSED,
};

struct kafka_member { /* The consumer's side of its group. */
    struct kafka_channel channel;
    enum kafka_member_state state;
    bool reconciles;                        /* It speaks the protocol of KIP-848. */
    int64_t id;                             /* 0: none. */
    int32_t generation;                     /* Or member epoch. */
    int64_t leaving_id;                     /* An id that is still to be signed off; 0: none. */
    struct kafka_subscription subscription; /* `owned`: the assignment that it last applied. */
    struct kafka_partitions target;         /* The assignment for the next poll, */
    bool has_target;                        /* if there is one. */
    bool rejoins;                           /* At the next poll. */
    bool joined;                            /* It has an assignment, even if an empty one. */
    uint32_t timers;
    uint64_t heartbeat_ns;
    bool heartbeat_due;
    bool beats;                    /* A heartbeat is open. */
    struct kafka_out retried;      /* Owned: a commit that librdkafka sends again as it was, */
    struct kafka_keyed retried_by; /* with this member id and generation. */
    uint64_t commit_ns;            /* When the next automatic commit is due. */
    bool commits_once;             /* The application's last commit is not retried. */
    uint64_t phase_ns;             /* The first heartbeat in a new group comes this much early. */
    bool in_step;                  /* kafka_consumer_keep_step() */
    bool commit_failed;            /* Since the last kafka_consumer_commit(). */
    uint32_t assignments;          /* How many it has applied. */
};

struct kafka_consumer {
    uint32_t settings;   /* The first of its own. */
    uint32_t backoff;    /* The setting for the pause after a failed fetch. */
    uint32_t timers;     /* One for each broker. */
    uint64_t bugs;       /* enum kafka_consumer_bug; the kind may set it after the boot. */
    bool reads_all;      /* Likewise. Without a group.id each node then reads all partitions. */
    bool commits_first;  /* Likewise, for the checks: it commits records before their work. */
    const char *failure; /* Kafka's error or exception that has closed it; NULL: none. */
    bool resets;     /* Its next assignment begins at the latest offsets, not the committed ones. */
    uint32_t gained; /* Partitions assigned to it since the application last reset this. */
    struct kafka_routes routes;
    struct kafka_member group;
    struct kafka_position *positions; /* By index; NULL: the topics are not known yet. */
    int32_t *fetches;                 /* By broker: the number of the fetch in flight; 0: none. */
    int32_t request_number;
    uint64_t poll_count;
    uint32_t polled; /* Records that the current poll has returned. */
    uint32_t cursor; /* The partition that is polled next. */
    bool waits;      /* The last poll was empty, and no event has come since. */
};

/* `first_setting`: as given to KAFKA_CONSUMER_SETTINGS. `topic`: a KAFKA_TOPIC_SETTING. */
void kafka_consumer_boot(struct kafka_consumer *c, struct sim_env *env, uint32_t first_setting,
                         uint32_t topic);
/* After the boot: its timers run from now instead of with random phases, and its member id sorts by
 * its place, as that of a consumer whose client.id is its name. */
void kafka_consumer_keep_step(struct kafka_consumer *c, struct sim_env *env);
/* Handle an event; false if another part of the node needs it. */
bool kafka_consumer_event(struct kafka_consumer *c, struct sim_env *env,
                          const struct sim_event *event);
/* Get the next records of a poll. False at its end: there are no more, or max.poll.records is
 * reached. The next call then begins a new poll. */
bool kafka_consumer_poll(struct kafka_consumer *c, struct sim_env *env,
                         struct kafka_record_batch *batch);
/* Tell the checks that the application has processed these records; `values` is not read. */
void kafka_consumer_processed(struct kafka_consumer *c, struct sim_env *env,
                              const struct kafka_record_batch *batch);
/* Commit all that was polled. With `retries`, as in commitSync(), it is repeated until the
 * coordinator accepts or refuses it. */
void kafka_consumer_commit(struct kafka_consumer *c, struct sim_env *env, bool retries);
/* Is a commit still open? Afterwards `group.commit_failed` has its outcome. */
bool kafka_consumer_is_committing(const struct kafka_consumer *c);
/* Undo the last poll, as after an aborted transaction: its records are returned again. */
void kafka_consumer_rewind(struct kafka_consumer *c, struct sim_env *env);
/* Commit if enable.auto.commit is on, and leave the group. It needs its events to finish that. */
void kafka_consumer_close(struct kafka_consumer *c, struct sim_env *env);
/* Leave without a commit, and join as a new member: like a new consumer in the same process. */
void kafka_consumer_restart(struct kafka_consumer *c, struct sim_env *env);
/* The application has thrown `failure`: leave the group without a commit. */
void kafka_consumer_fail(struct kafka_consumer *c, struct sim_env *env, const char *failure);
/* The positions that the last poll has moved, as (partition 4 | offset 8)...; the caller releases
 * `bytes`. */
struct kafka_out kafka_consumer_offsets(const struct kafka_consumer *c, struct sim_env *env);

#endif
