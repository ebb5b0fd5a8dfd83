/* The kind `kafka_broker`.
 *
 *     broker.c      the kind; handles events and their consequences
 *     lifecycle.c   registration, heartbeats, shutdown
 *     observer.c    fetches the metadata log; partitions get leaders and followers
 *     produce.c     writes of producers; waits for replicas
 *     serve.c       reads of followers and consumers; waits for records
 *     fetcher.c     a follower copies its leader's log
 *     requests.c    the request queue and quotas
 *     storage.c     flushes, checkpoints, the clean-shutdown marker
 *     retention.c   deletes old segments
 *     insync.c      leaders propose changes of the ISR to the controller
 *     client.c      connections, metadata, offsets and producer ids for clients
 *
 * nodes/kafka/coordinator has its part in groups and transactions. */
#ifndef NODES_KAFKA_BROKER_BROKER_H
#define NODES_KAFKA_BROKER_BROKER_H

#include "nodes/kafka/broker/coordinator.h"
#include "nodes/kafka/broker/replica.h"
#include "nodes/kafka/broker/requests.h"
#include "nodes/kafka/broker/storage.h"
#include "nodes/kafka/common/server.h"
#include "nodes/kafka/log/fetch.h"
#include "nodes/kafka/metadata/narrate.h"
#include "sim/check/logs/promises.h"

enum kafka_broker_fact {
    KAFKA_BROKER_STATE,
    KAFKA_BROKER_EPOCH,
    KAFKA_BROKER_LEADS,
    KAFKA_BROKER_QUEUE,
    KAFKA_BROKER_CONTROLLER, /* Its controller epoch in ZooKeeper mode; 0: it is not the controller.
                              */
    KAFKA_BROKER_FACTS
};

enum kafka_broker_command {
    KAFKA_COMMAND_SHUTDOWN,
    KAFKA_COMMAND_LEAD,
    KAFKA_COMMAND_PREFERRED,
    KAFKA_COMMAND_UNCLEAN,
    KAFKA_COMMAND_REPLACE,
    KAFKA_COMMAND_DELETE_CONTROLLER
};

/* Notifications to the checks (sim_tell()). */
enum kafka_broker_tell {
    KAFKA_TELL_LEADER,    /* partition, leader_epoch, end, unclean */
    KAFKA_TELL_TRUNCATED, /* partition, old end, new end, old high watermark */
    KAFKA_TELL_SERVED, /* partition, first offset and limit of a consumer's fetch, 1: read_committed
                        */
    KAFKA_TELL_SHRUNK, /* partition: its leader has learned of a smaller ISR. */
    KAFKA_TELL_REFUSED,            /* The error that a batch is answered with. */
    KAFKA_TELL_HALTED,             /* After a disk error. */
    KAFKA_TELL_COMMITTED,          /* partition, high_watermark */
    KAFKA_TELL_CONTROLLER_ELECTED, /* In ZooKeeper mode: controller_epoch, zxid */
    KAFKA_TELL_CONTROLLER_READY,   /* controller_epoch: it has loaded the metadata. */
    KAFKA_TELL_CONTROLLER_WROTE,   /* controller_epoch, zxid */
    KAFKA_BROKER_TELLS
};

enum kafka_broker_state {
    KAFKA_STARTING, /* Not registered, or the metadata is not there yet. */
    KAFKA_FENCED,   /* Ready, but not yet unfenced by the controller. */
    KAFKA_RUNNING,
    KAFKA_STOPPING, /* In controlled shutdown. */
    KAFKA_STOPPED,  /* Until it is restarted. */
};

enum kafka_broker_timer {
    KAFKA_TIMER_HEARTBEAT,
    KAFKA_TIMER_OBSERVE,
    KAFKA_TIMER_APPLY,
    KAFKA_TIMER_SHRINK,
    KAFKA_TIMER_ALTER,
    KAFKA_TIMER_CHECKPOINT,
    KAFKA_TIMER_WRITEBACK,
    KAFKA_TIMER_RETENTION,
    KAFKA_TIMER_DELETIONS,
    KAFKA_TIMER_REQUESTS,
    KAFKA_TIMER_FETCH_WAITS,
    KAFKA_TIMER_PRODUCE_WAITS,
    KAFKA_TIMER_COORDINATOR,
    KAFKA_TIMER_SHUTDOWN, /* Also limits the wait for the controller or ZooKeeper at the start. */
    KAFKA_TIMER_EXIT,
    KAFKA_TIMER_FLUSHER,
    KAFKA_TIMER_FETCHERS, /* One for each broker. */
    KAFKA_BROKER_TIMERS = KAFKA_TIMER_FETCHERS + KAFKA_BROKERS_MAX
};

/* Files: 0 has the high watermarks, 1 the broker's last epoch, and then two for each partition. */
enum kafka_broker_file { KAFKA_FILE_WATERMARKS, KAFKA_FILE_SHUTDOWN, KAFKA_FILE_LOGS };

struct kafka_slot {          /* A partition that has a replica here. */
    bool stopped;            /* No more fetches until new metadata arrives. */
    bool truncating;         /* It must ask OffsetForLeaderEpoch before it fetches. */
    bool matched;            /* A fetch has succeeded in this leader epoch. */
    bool touched;            /* In the list of changed partitions. */
    int32_t asked_epoch;     /* The leader epoch at the time of its last request. */
    uint64_t fetch_after_ns; /* No fetch before this time. */
    struct kafka_replica replica;
    int64_t unflushed;    /* Records, for flush.messages. */
    uint64_t flush;       /* The last one that flush.messages has demanded. */
    uint64_t flushed_ns;  /* When flush.ms last demanded one. */
    int64_t cleans_below; /* An offset, once the cleaner's flush is done; 0: none. */
    int64_t told_hw;      /* The last one reported to the checks. */
    kafka_set told_isr;
};

struct kafka_fetcher { /* Copies all partitions that one broker leads. */
    bool waiting;      /* For an answer. */
    int32_t number;    /* Of the last request. */
    uint64_t flush;    /* The next request waits for this one. */
    struct kafka_slot **slots;
    uint32_t count;
    uint32_t capacity;
    uint32_t rotations; /* Of the order of `slots` in requests. */
    uint8_t *request;   /* Room for one. */
    uint32_t request_capacity;
};

struct kafka_fetch_wait {
    uint32_t node;
    struct kafka_fetch_header header;
    uint64_t deadline_ns;
    uint64_t partitions;            /* A bit for each number, modulo 64. */
    struct kafka_fetch_part *parts; /* Kept for the next request when this one is answered. */
    uint32_t count;
    uint32_t capacity;
};

struct kafka_produced { /* Of one partition of a request. */
    uint32_t partition;
    int32_t error;
    int32_t epoch;
    int64_t base;     /* -1: nothing was appended. */
    int64_t required; /* Done when the high watermark reaches this; 0: done. */
};

struct kafka_produce_wait {
    uint32_t node;
    uint32_t message; /* The request. */
    int32_t number;
    uint64_t deadline_ns;
    uint64_t flush; /* The answer also waits for this one. */
    uint32_t count;
    struct kafka_produced *parts;
};

struct kafka_broker {
    uint32_t self;       /* Place in its group; node.id - 1. */
    uint32_t first_node; /* Of its group. */
    uint32_t state;      /* enum kafka_broker_state */
    uint32_t timers;
    uint64_t bugs;  /* enum kafka_broker_bug */
    uint64_t rules; /* enum kafka_rule */
    uint64_t incarnation;
    int64_t epoch;          /* -1: not registered. */
    int64_t previous_epoch; /* Of the last incarnation if it was shut down cleanly, else -1. */
    uint32_t controller;    /* Place of the active one, as far as known. */
    int32_t quorum_epoch;   /* Of that one. */
    bool runs;              /* Its JVM has started. */
    bool follows_early;     /* It is starting, but has taken its roles as a follower. */
    bool listens;           /* It has been unfenced. */
    bool told_to_wait;      /* In this controlled shutdown, the controller has answered before. */
    uint64_t recovered_ns;  /* When its logs are recovered; 0: it has not begun. */
    bool has_ids;           /* The controller has given it producer ids. */
    uint64_t ids_due_ns;    /* It does not ask for them again before then. */
    int32_t next_id;

    struct kafka_zk_broker *zk; /* NULL in KRaft mode. */

    struct kafka_image image;
    struct kafka_narrator narrator;
    int64_t observed;         /* The image has all records below this offset, */
    int32_t observed_epoch;   /* and the last one is of this epoch. */
    bool observing;           /* A fetch of metadata is in flight, */
    uint64_t asked_ns;        /* since then. */
    struct kafka_out fetched; /* Owned: records that it has not applied yet. */
    bool waking;              /* After a pause, it has not asked again yet. */

    struct kafka_slot **slots; /* By partition; NULL: no replica here. */
    uint32_t slot_capacity;
    uint32_t *touched; /* Partitions whose log, watermark or role has changed in this event. */
    uint32_t touched_count;
    uint32_t touched_capacity;
    bool wakes_followers; /* More than a watermark has changed. */

    uint32_t *changed; /* Partitions changed by the metadata being applied. */
    uint32_t changed_capacity;

    struct kafka_fetcher fetchers[KAFKA_BROKERS_MAX]; /* By leader. */
    bool refetches; /* Their lists of partitions are out of date. */
    struct kafka_storage storage;
    struct kafka_requests requests;
    uint8_t *answer; /* Room for a FetchResponse. */
    uint32_t answer_capacity;
    uint32_t answer_size;       /* Of the last one. */
    uint64_t fetch_deadline_ns; /* Of the timer for waiting fetches; 0: it is not set. */
    struct kafka_fetch_wait *fetch_waits;
    uint32_t fetch_wait_count;
    uint32_t fetch_wait_capacity;
    struct kafka_produce_wait *produce_waits;
    uint32_t produce_wait_count;
    uint32_t produce_wait_capacity;
    struct kafka_coordinator coordinator;
    bool altering;        /* An AlterPartition is in flight. */
    int32_t alter_number; /* Of the last one. */
    bool proposes;        /* There is an ISR to change. */
};

typedef void kafka_broker_handler_fn(struct kafka_broker *b, struct sim_env *env,
                                     const struct sim_event *event);

extern const struct sim_drawing kafka_drawing;
extern const struct sim_logs kafka_logs;
extern const struct sim_node_kind kafka_broker_kind;

/* ---- Between its files --------------------------------------------------------------------- */

struct kafka_around kafka_around(const struct kafka_broker *b, const struct sim_env *env);
static inline struct kafka_slot *kafka_slot(const struct kafka_broker *b, uint32_t partition)
{
    return partition < b->slot_capacity ? b->slots[partition] : NULL;
}
/* Check the requests that wait for this partition again at the end of the event. */
void kafka_touch(struct kafka_broker *b, struct sim_env *env, uint32_t partition);
/* The same if only its high watermark has risen, which no follower waits for. */
void kafka_touch_watermark(struct kafka_broker *b, struct sim_env *env, uint32_t partition);
/* kafka_send() to any broker, including this one. */
void kafka_tell_broker(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t message,
                       const struct kafka_out *out);

void kafka_ask_controller(struct kafka_broker *b, struct sim_env *env, uint32_t message,
                          const struct kafka_out *out);
void kafka_send_registration(const struct kafka_broker *b, struct sim_env *env, uint32_t node);
/* `observed`: it has the metadata log below this offset. `state`: enum kafka_broker_state. */
void kafka_send_heartbeat(const struct kafka_broker *b, struct sim_env *env, uint32_t node,
                          int64_t epoch, int64_t observed, uint32_t state);
void kafka_heartbeat(struct kafka_broker *b, struct sim_env *env);
/* Read the incarnation from the answer to a registration or heartbeat. In Kafka an answer to an
 * earlier incarnation is lost with its connection; here it may arrive, and must be ignored. */
bool kafka_is_own_answer(const struct kafka_broker *b, struct node_in *in);
kafka_broker_handler_fn kafka_registered;
kafka_broker_handler_fn kafka_beaten;
/* The first call begins the recovery of the logs. */
bool kafka_has_recovered(struct kafka_broker *b, struct sim_env *env);
/* KAFKA_TIMER_SHUTDOWN has fired. */
void kafka_give_up(struct kafka_broker *b, struct sim_env *env);
kafka_broker_handler_fn kafka_command;
uint32_t kafka_rack(const struct sim_env *env); /* As in struct kafka_broker_info. */
uint32_t kafka_quorum_leader(const struct kafka_broker *b, const struct sim_env *env);

void kafka_observe(struct kafka_broker *b, struct sim_env *env);
/* A request has timed out, or a pause is over. */
void kafka_observe_late(struct kafka_broker *b, struct sim_env *env);
void kafka_observe_resumed(struct kafka_broker *b, struct sim_env *env);
void kafka_observe_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node);
kafka_broker_handler_fn kafka_observed;
void kafka_apply_fetched(struct kafka_broker *b, struct sim_env *env);
/* Take the role that the image assigns in a partition. */
void kafka_take_role(struct kafka_broker *b, struct sim_env *env, uint32_t partition);
void kafka_topic_changed(struct kafka_broker *b, struct sim_env *env, uint32_t number);
void kafka_count_leaders(const struct kafka_broker *b, struct sim_env *env);
void kafka_take_roles(struct kafka_broker *b, struct sim_env *env); /* In all partitions. */
/* Delete the log of a partition that was moved away from this broker. */
void kafka_delete_replica(struct kafka_broker *b, struct sim_env *env, uint32_t partition);

kafka_broker_handler_fn kafka_write_markers;
/* A Produce whose transaction, if any, is verified; with an `error` all its partitions are refused.
 */
void kafka_produce_verified(struct kafka_broker *b, struct sim_env *env,
                            const struct sim_event *event, int error);
/* Answer the requests whose records are committed, or which have timed out. */
void kafka_settle_produces(struct kafka_broker *b, struct sim_env *env);

kafka_broker_handler_fn kafka_serve;
void kafka_settle_fetches(struct kafka_broker *b, struct sim_env *env);
void kafka_expire_fetches(struct kafka_broker *b, struct sim_env *env);

/* A follower has entered a new leader epoch; it fetches at the end of the event. */
void kafka_follow(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot);
void kafka_restart_fetchers(struct kafka_broker *b, struct sim_env *env);
void kafka_resume_fetchers(struct kafka_broker *b, struct sim_env *env);
void kafka_fetch_from(struct kafka_broker *b, struct sim_env *env, uint32_t leader);
/* Stop waiting for the last request, and send the next one. */
void kafka_fetch_again(struct kafka_broker *b, struct sim_env *env, uint32_t leader);
void kafka_fetch_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node);
kafka_broker_handler_fn kafka_fetched;

void kafka_propose(struct kafka_broker *b, struct sim_env *env);
kafka_broker_handler_fn kafka_altered;
void kafka_shrink_isrs(struct kafka_broker *b, struct sim_env *env);

kafka_broker_handler_fn kafka_tell_metadata;
kafka_broker_handler_fn kafka_tell_epoch_ends;
kafka_broker_handler_fn kafka_tell_offsets;
/* Ask the controller to create an internal topic. */
void kafka_ask_for_topic(struct kafka_broker *b, struct sim_env *env, uint32_t which);
kafka_broker_handler_fn kafka_greet;
/* -1 until the controller has given it ids. */
int64_t kafka_new_producer_id(struct kafka_broker *b, struct sim_env *env);
kafka_broker_handler_fn kafka_ids_allocated;
kafka_broker_handler_fn kafka_give_producer_id;

/* ---- In ZooKeeper mode only: zk/ ------------------------------------------------------------- */

void kafka_zk_ask_controller(struct kafka_broker *b, struct sim_env *env, uint32_t message,
                             const struct kafka_out *out);
/* Write the proposed ISRs to their znodes, as leaders did before AlterPartition. */
void kafka_zk_write_isrs(struct kafka_broker *b, struct sim_env *env);
/* The epoch in which it is the controller; 0: it is not. */
int32_t kafka_zk_own_epoch(const struct kafka_broker *b);

#endif
