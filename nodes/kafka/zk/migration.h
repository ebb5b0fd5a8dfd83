/* The migration from ZooKeeper to KRaft (KIP-866), as the active KRaft controller drives it. It
 * waits until all brokers have registered with the quorum, takes /controller, and copies the znodes
 * into the metadata log. From then on it writes committed changes to ZooKeeper as well, and pushes
 * them to the brokers that are still in ZooKeeper mode, until the operator finalizes the migration.
 */
#ifndef NODES_KAFKA_ZK_MIGRATION_H
#define NODES_KAFKA_ZK_MIGRATION_H

#include "nodes/kafka/zk/controller.h"
#include "nodes/kafka/zk/election.h"

enum kafka_migration_stage {
    KAFKA_MIGRATION_INACTIVE,
    KAFKA_MIGRATION_WAITING_FOR_BROKERS,
    KAFKA_MIGRATION_CLAIMING,
    KAFKA_MIGRATION_LOADING,
    KAFKA_MIGRATION_IDLE,
    KAFKA_MIGRATION_WRITING,
};

struct kafka_migration {
    bool enabled;    /* zookeeper.metadata.migration.enable when the controller started. */
    uint32_t stage;  /* enum kafka_migration_stage */
    int64_t written; /* ZooKeeper and the brokers get the metadata log below this; -1: repeat. */
    struct zk_client client;
    struct kafka_zk_election election;
    struct kafka_zk_store store;
    struct kafka_zk_publisher publisher;
};

/* Set `c->migration` if the controller has a zookeeper.connect. The other functions need it. */
void kafka_migration_boot(struct kafka_controller *c, struct sim_env *env);
/* True if the event concerns no other part of the controller. */
bool kafka_migration_event(struct kafka_controller *c, struct sim_env *env,
                           const struct sim_event *event);
/* Call it after every event. */
void kafka_migration_advance(struct kafka_controller *c, struct sim_env *env);

#endif
