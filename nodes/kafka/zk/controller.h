/* The controller of ZooKeeper mode, which runs in the broker that holds /controller. It decides
 * with the code of the KRaft controller, and handles one event at a time:
 *
 *     read what has changed -> read the partitions concerned -> decide -> write -> publish, answer
 *                                                                 ^_________| a znode was newer */
#ifndef NODES_KAFKA_ZK_CONTROLLER_H
#define NODES_KAFKA_ZK_CONTROLLER_H

#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/zk/publisher.h"

enum kafka_zk_stage {
    KAFKA_ZK_INACTIVE,
    KAFKA_ZK_LOADING,
    KAFKA_ZK_IDLE,
    KAFKA_ZK_READING_BROKERS,
    KAFKA_ZK_READING_PARTITIONS,
    KAFKA_ZK_WRITING,
};

struct kafka_zk_controller {
    struct kafka_controller core; /* Without a quorum. */
    struct kafka_zk_store store;
    struct kafka_zk_publisher publisher;
    uint32_t stage;          /* enum kafka_zk_stage */
    struct zk_queue events;  /* Requests, timers and changes of settings that wait. */
    struct zk_item *current; /* The one being handled; NULL if a watch has fired. */
    kafka_set bounced;       /* Brokers that have registered anew since the last read. */
};

void kafka_zk_controller_boot(struct kafka_zk_controller *c, struct sim_env *env);
/* Resign; then, unless `epoch` is 0, load the metadata and act as the controller of that epoch. */
void kafka_zk_controller_reset(struct kafka_zk_controller *c, struct sim_env *env,
                               struct zk_client *client, int32_t epoch);
void kafka_zk_controller_news(struct kafka_zk_controller *c, struct sim_env *env,
                              const struct zk_news *news);
/* True if the event concerns no other part of the broker. */
bool kafka_zk_controller_event(struct kafka_zk_controller *c, struct sim_env *env,
                               const struct sim_event *event);

/* Remove the brokers that are not active from all ISRs, and elect the leaders that are missing. */
void kafka_zk_reconcile(struct kafka_controller *core, struct sim_env *env);

#endif
