/* A cluster as shown by Kafka's tools, and the effect on its partitions if brokers are lost.
 * Computed with the controller's own rules (elect.h), without a run. */
#ifndef NODES_KAFKA_CLUSTER_CLUSTER_H
#define NODES_KAFKA_CLUSTER_CLUSTER_H

#include "nodes/kafka/metadata/elect.h"

#define KAFKA_RACK_MAX 64

struct kafka_cluster_topic {
    char name[KAFKA_TOPIC_NAME];
    uint32_t min_isr;
    bool unclean;
    uint32_t told;  /* Partitions, as its first line says; 0: it has none. */
    uint32_t found; /* Lines of partitions. */
};

struct kafka_cluster_partition {
    uint32_t number; /* Within its topic. */
    struct kafka_partition_info info;
};

struct kafka_cluster_broker {
    int32_t id;
    char rack[KAFKA_RACK_MAX]; /* "": unknown. */
};

/* Brokers are in the order of their ids; a kafka_set has them by their places. */
struct kafka_cluster {
    struct kafka_cluster_broker brokers[KAFKA_BROKERS_MAX];
    uint32_t broker_count;
    struct kafka_cluster_topic *topics;
    uint32_t topic_count;
    struct kafka_cluster_partition *partitions;
    uint32_t partition_count;
    kafka_set down;      /* They may return; */
    kafka_set destroyed; /* these will not. */
    char problem[400];   /* Set when a function returns false. */
};

/* Read what `kafka-topics.sh --describe` prints, of any version. */
bool kafka_cluster_read(struct kafka_cluster *cluster, const char *text);
/* Read a line for each broker: its id and its rack. */
bool kafka_cluster_read_racks(struct kafka_cluster *cluster, const char *text);
SIM_NODISCARD bool kafka_cluster_copy(struct kafka_cluster *copy,
                                      const struct kafka_cluster *cluster);
void kafka_cluster_release(struct kafka_cluster *cluster);

/* The place of a broker, -1 if there is none. */
int32_t kafka_cluster_broker(const struct kafka_cluster *cluster, int32_t id);
kafka_set kafka_cluster_rack(const struct kafka_cluster *cluster, const char *rack);

/* ---- Losses -------------------------------------------------------------------------------- */

enum kafka_service {
    KAFKA_SERVES,
    KAFKA_REFUSES, /* Writes with acks=all: too few are in sync. */
    KAFKA_OFFLINE, /* No leader. */
    KAFKA_DEAD     /* Permanently offline: every broker with all records is destroyed. */
};

/* Remove brokers, and apply the controller's reaction. */
void kafka_cluster_lose(struct kafka_cluster *cluster, kafka_set brokers, bool for_good);
/* Bring brokers back, with their logs caught up. */
void kafka_cluster_return(struct kafka_cluster *cluster, kafka_set brokers);
enum kafka_service kafka_cluster_service(const struct kafka_cluster *cluster, uint32_t partition);

#endif
