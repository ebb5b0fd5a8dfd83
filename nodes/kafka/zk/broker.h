/* A broker in ZooKeeper mode. See docs/kafka/zookeeper-mode.md. */
#ifndef NODES_KAFKA_ZK_BROKER_H
#define NODES_KAFKA_ZK_BROKER_H

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/zk/controller.h"
#include "nodes/kafka/zk/election.h"

enum kafka_zk_timer {
    KAFKA_ZK_TIMER_REGISTER,
    KAFKA_ZK_TIMER_CAMPAIGN,
    KAFKA_ZK_TIMER_SHUTDOWN,
    KAFKA_ZK_TIMER_ISR_CHANGES,
    KAFKA_ZK_TIMER_HEARTBEAT,
    KAFKA_ZK_TIMERS
};

struct kafka_zk_partition {
    struct kafka_partition_info state; /* As in its znode; UpdateMetadata may be older. */
    int32_t version;                   /* Of the state znode that the replica's role is based on. */
    bool proposed;                     /* The leader has tried to replace that version. */
    bool unreported;                   /* The controller has not been told of a new ISR. */
};

struct kafka_zk_broker {
    uint32_t timers;
    struct zk_client client;
    struct kafka_zk_election election;
    struct kafka_zk_controller controller;
    int64_t czxid; /* Of its last registration in ZooKeeper; -1: none. */
    bool blocked;  /* It has found the znode of its last incarnation. */
    uint32_t shutdown_attempts;

    /* The controller that it obeys. */
    uint32_t controller_node; /* SIM_NOBODY until it has the metadata. */
    int32_t controller_epoch;
    uint32_t request_number; /* Of the last request. */

    struct kafka_zk_partition *partitions;
    uint32_t partition_capacity;
    uint64_t isr_changed_ns;
    uint64_t isr_reported_ns;

    /* During a migration. */
    int64_t kraft_epoch; /* Of its registration with the quorum; -1: none. */
    uint32_t voter;      /* The place of the KRaft controller to ask. */
    bool beating;        /* A registration or heartbeat is unanswered. */
};

/* Set `b->zk` if the settings select ZooKeeper mode. The other functions need it. */
void kafka_zk_boot(struct kafka_broker *b, struct sim_env *env);
/* True if the event concerns no other part of the broker. */
bool kafka_zk_event(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
/* Deliver a message between the broker and its own controller; false if none waits. */
bool kafka_zk_deliver(struct kafka_broker *b, struct sim_env *env);

/* ---- Between the files of this folder ------------------------------------------------------ */

/* Is the node a KRaft controller, and no broker? */
static inline bool kafka_zk_is_kraft(const struct sim_env *env, uint32_t node)
{
    return node != SIM_NOBODY && node - sim_group_member(env, 0) >= sim_group_size(env);
}

/* The broker epoch by which a controller knows this broker. */
static inline int64_t kafka_zk_epoch_at(const struct kafka_zk_broker *z, const struct sim_env *env,
                                        uint32_t controller)
{
    return kafka_zk_is_kraft(env, controller) ? z->kraft_epoch : z->czxid;
}

/* UpdateMetadata, LeaderAndIsr or StopReplica. */
void kafka_zk_obey(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
/* Take the role of a partition's record, unless the replica's state is as new. */
void kafka_zk_adopt(struct kafka_broker *b, struct sim_env *env, struct zk_bytes record,
                    int32_t version);
void kafka_zk_isr_news(struct kafka_broker *b, struct sim_env *env, const struct zk_news *news);
void kafka_zk_report_isrs(struct kafka_broker *b, struct sim_env *env);
void kafka_zk_heartbeat(struct kafka_broker *b, struct sim_env *env);
void kafka_zk_heartbeat_answered(struct kafka_broker *b, struct sim_env *env,
                                 const struct sim_event *event);

#endif
