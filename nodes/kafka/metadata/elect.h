/* Changes of a partition by the controller: the ISR, the eligible leader replicas, the leader.
 *
 * One routine makes every change, whatever caused it, as Kafka's PartitionChangeBuilder does. */
#ifndef NODES_KAFKA_METADATA_ELECT_H
#define NODES_KAFKA_METADATA_ELECT_H

#include "nodes/kafka/metadata/image.h"

enum kafka_election {
    KAFKA_ELECT_ANY,       /* A member of the ISR; if possible the old leader. */
    KAFKA_ELECT_PREFERRED, /* replicas[0] first. */
    KAFKA_ELECT_UNCLEAN,   /* Any live replica, if no other can lead. */
};

struct kafka_elect {
    kafka_set target; /* The proposed ISR. */
    kafka_set live;   /* Brokers that may lead. */
    kafka_set lossy;  /* Restarted uncleanly: they may have lost the end of their logs. */
    enum kafka_election election;
    uint32_t min_isr;       /* Effective. */
    bool elr;               /* eligible.leader.replicas.version=1 */
    uint64_t missing_rules; /* enum kafka_rule: those that an older version lacks. */
};

/* Change the partition, its epochs included; false if nothing had to be changed. */
bool kafka_elect(struct kafka_partition_info *partition, const struct kafka_elect *how);

struct kafka_alter { /* A leader's request to change the ISR. */
    uint32_t sender;
    int32_t leader_epoch;
    int32_t partition_epoch;
    kafka_set isr;
    bool ineligible; /* A member is fenced, leaving, or has another epoch now. */
};
enum kafka_error kafka_alter_check(const struct kafka_partition_info *partition,
                                   const struct kafka_alter *alter);

#endif
