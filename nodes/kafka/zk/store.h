/* A controller's cache of the metadata in ZooKeeper, with the requests that read and change it.
 * Calls only start requests; the cache is complete again when `pending` is 0.
 *
 * Each write is a multi that first checks /controller_epoch, so a deposed controller changes
 * nothing (KAFKA-6082). The write of a partition is also conditional on its znode's version. */
#ifndef NODES_KAFKA_ZK_STORE_H
#define NODES_KAFKA_ZK_STORE_H

#include "nodes/kafka/zk/znodes.h"

struct kafka_zk_registration {
    uint64_t czxid; /* 0: the broker is not registered. */
    uint64_t incarnation;
    uint32_t node;
    uint32_t rack;
};

struct kafka_zk_store {
    struct zk_client *client;
    int32_t epoch;      /* The controller's; 0: it may only read. */
    bool unfenced;      /* Writes do not check the controller epoch. */
    bool unconditional; /* Nor the znode's version. */

    struct kafka_image image; /* Its brokers are those of the last kafka_zk_store_write(). */
    struct zk_stat *stats;    /* Of the state znodes, by partition. */
    uint32_t stat_capacity;
    struct kafka_zk_registration brokers[KAFKA_BROKERS_MAX];
    uint64_t brokers_zxid; /* Of the last change of /brokers/ids that it has read. */

    uint32_t pending;
    uint32_t abandoned;   /* Unanswered requests from before the last reset. */
    bool brokers_changed; /* Watches have fired, or are not set. */
    bool isrs_changed;
    bool conflict; /* Part of the last write has failed; the cache has what ZooKeeper holds. */
    bool deposed;  /* There is a later controller. */
};

/* Empty the cache, and ignore the answers to earlier requests. Accepts a zeroed store. */
void kafka_zk_store_reset(struct kafka_zk_store *s, struct sim_env *env, struct zk_client *client,
                          int32_t epoch);
void kafka_zk_store_news(struct kafka_zk_store *s, struct sim_env *env, const struct zk_news *news);

void kafka_zk_read_brokers(struct kafka_zk_store *s, struct sim_env *env);
void kafka_zk_read_topics(struct kafka_zk_store *s,
                          struct sim_env *env); /* With their partitions. */
/* Read again the partitions that have a replica on one of these brokers. */
void kafka_zk_read_partitions(struct kafka_zk_store *s, struct sim_env *env, kafka_set brokers);
/* Read the partitions that leaders have reported, and delete the reports. */
void kafka_zk_read_isr_changes(struct kafka_zk_store *s, struct sim_env *env);
/* Write the topics and partitions in which `image` differs from the cache. */
void kafka_zk_store_write(struct kafka_zk_store *s, struct sim_env *env,
                          const struct kafka_image *image);

#endif
