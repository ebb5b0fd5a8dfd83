/* The kind `kafka_controller`: a KRaft controller.
 *
 * The active controller, which is the leader of the quorum, answers brokers. Each change is a
 * record of the metadata log. The active controller applies it to its own image at once; it answers
 * the request, and all others see the change, when the record is committed. A controller that is no
 * longer active rebuilds its image from the committed records.
 *
 *     controller.c   the kind; becoming active; answers that wait for a commit
 *     sessions.c     brokers register, send heartbeats, are fenced
 *     partitions.c   leaders are elected, ISRs changed, replicas moved
 *     topics.c       topics are created and configured */
#ifndef NODES_KAFKA_CONTROLLER_CONTROLLER_H
#define NODES_KAFKA_CONTROLLER_CONTROLLER_H

#include "nodes/kafka/common/bugs.h"
#include "nodes/kafka/common/server.h"
#include "nodes/kafka/kraft/quorum.h"
#include "nodes/kafka/metadata/elect.h"
#include "nodes/kafka/metadata/narrate.h"

enum kafka_controller_fact {
    KAFKA_CONTROLLER_ROLE,
    KAFKA_CONTROLLER_EPOCH,
    KAFKA_CONTROLLER_VOTERS,
    KAFKA_CONTROLLER_BROKERS,
    KAFKA_CONTROLLER_OFFLINE,
    KAFKA_CONTROLLER_UNDER_MIN_ISR,
    KAFKA_CONTROLLER_UNDER_REPLICATED,
    KAFKA_CONTROLLER_MIGRATION,
    KAFKA_CONTROLLER_FACTS
};

enum kafka_controller_timer {
    KAFKA_TIMER_SESSIONS,
    KAFKA_TIMER_TOPICS,
    KAFKA_TIMER_UNCLEAN,
    KAFKA_TIMER_REBALANCE,
    KAFKA_CONTROLLER_TIMERS
};

struct kafka_deferred { /* An answer that waits until a record is committed. */
    int64_t offset;
    uint32_t node;
    uint32_t message;
    uint32_t size_bytes;
    uint8_t *bytes;
};

struct kafka_controller {
    struct kafka_quorum quorum;
    struct kafka_image image;
    struct kafka_narrator narrator;
    uint64_t bugs;     /* enum kafka_controller_bug */
    uint64_t rules;    /* enum kafka_rule */
    int64_t applied;   /* The image has all records below this. */
    int64_t published; /* `applied` when the facts were last published. */
    uint32_t node;     /* Its own number. */
    bool runs;         /* Its JVM has started. */
    bool active;
    bool balances;     /* Before Kafka 4, a check for preferred leaders is scheduled. */
    bool in_zookeeper; /* Part of a broker; zk/controller.c stores its image and sends its answers.
                        */
    struct kafka_migration *migration; /* NULL without zookeeper.connect. */
    kafka_set were_active;             /* Brokers that it has seen unfenced. */
    kafka_set placeable;               /* Fenced brokers that the topics being created may use. */
    uint64_t topics_ns;                /* It creates no topics before. */
    uint32_t wanted_topics;            /* Bit set of enum kafka_own_topic: requested by a broker. */
    uint32_t timers;                   /* The first of its own. */
    uint64_t contact_ns[KAFKA_BROKERS_MAX]; /* Last heartbeats; 0: none. */
    int64_t reported[KAFKA_BROKERS_MAX]; /* Each has the metadata below this, by its heartbeat. */
    int64_t handed_over[KAFKA_BROKERS_MAX]; /* The log's end after it gave up its partitions to shut
                                               down; else 0. */
    struct kafka_deferred *deferred;
    uint32_t deferred_count;
    uint32_t deferred_capacity;
};

typedef void kafka_controller_handler_fn(struct kafka_controller *c, struct sim_env *env,
                                         const struct sim_event *event);

extern const struct sim_node_kind kafka_controller_kind;

/* ---- Between its files --------------------------------------------------------------------- */

#define KAFKA_ANSWER_BYTES 8192

/* Handle a broker's request, a timer, or a change of the settings. */
kafka_controller_handler_fn kafka_controller_handle;
/* Append a record and apply it. */
void kafka_controller_write(struct kafka_controller *c, struct sim_env *env,
                            const struct kafka_out *record);
/* Answer when all that was written is committed. */
void kafka_controller_answer(struct kafka_controller *c, struct sim_env *env, uint32_t node,
                             uint32_t message, const struct kafka_out *out);

void kafka_sessions_begin(struct kafka_controller *c, struct sim_env *env);
void kafka_sessions_check(struct kafka_controller *c, struct sim_env *env);
kafka_controller_handler_fn kafka_broker_registers;
kafka_controller_handler_fn kafka_broker_beats;
kafka_controller_handler_fn kafka_allocate_ids;

void kafka_write_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                           const struct kafka_partition_info *partition);
/* Set the ISR of a partition to `target`, and elect a leader if it needs one. */
void kafka_change_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                            kafka_set target, kafka_set lossy, enum kafka_election election);
/* Begin a reassignment. */
void kafka_move_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                          const struct kafka_assignment *target);
/* Remove a broker from all ISRs; the caller then writes the broker's record. `lossy`: it may have
 * lost the end of its logs. */
void kafka_broker_gone(struct kafka_controller *c, struct sim_env *env, uint32_t broker,
                       bool lossy);
/* Elect leaders for the partitions that have none. */
void kafka_broker_back(struct kafka_controller *c, struct sim_env *env);
kafka_controller_handler_fn kafka_partitions_altered;
/* ElectLeaders and AlterPartitionReassignments. */
kafka_controller_handler_fn kafka_operator_asks;
/* A broker needs an internal topic. */
kafka_controller_handler_fn kafka_topic_wanted;
/* Once no more brokers are registering. */
void kafka_create_topics_soon(struct kafka_controller *c, struct sim_env *env);
void kafka_create_topics(struct kafka_controller *c, struct sim_env *env);
/* An operator has changed settings of the cluster that topics inherit. */
void kafka_configure_topics(struct kafka_controller *c, struct sim_env *env);
/* Elect among all partitions; KAFKA_ELECT_UNCLEAN: of those that allow it and have no leader. */
void kafka_elect_all(struct kafka_controller *c, struct sim_env *env, enum kafka_election election);

#endif
