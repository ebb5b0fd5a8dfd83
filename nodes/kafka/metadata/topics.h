/* Topics in the syntax of Kafka's own tool; the first active controller creates them:
 *
 *     --topic orders --partitions 12 --replication-factor 3 --config min.insync.replicas=2
 *     --topic audit --replica-assignment 1:2:3,2:3:1
 *
 * Each --topic begins another topic. `kafka-topics.sh`, `--create` and `--bootstrap-server HOST`
 * may precede them, so that a command line can be pasted. */
#ifndef NODES_KAFKA_METADATA_TOPICS_H
#define NODES_KAFKA_METADATA_TOPICS_H

#include "nodes/kafka/metadata/image.h"

#define KAFKA_ASSIGNED_MAX 64 /* Partitions of a topic with --replica-assignment. */

struct kafka_topic_order {
    struct kafka_topic topic; /* Its name, partitions and settings. */
    uint32_t replication_factor;
    uint32_t assigned; /* Number of partitions with given replicas; else 0. */
    struct kafka_assignment {
        uint32_t count;
        int8_t replicas[KAFKA_REPLICAS_MAX]; /* Places: id - 1. */
    } assignment[KAFKA_ASSIGNED_MAX];
};

struct kafka_topic_defaults {
    uint32_t partitions;
    uint32_t replication_factor;
    uint32_t min_isr;
    bool unclean;
};

/* Read the topic at `*text` and advance past it. False at the end, or after an error, with a
 * message in `*error`. */
bool kafka_topic_next(const char **text, const struct kafka_topic_defaults *defaults,
                      struct kafka_topic_order *order, const char **error);

#endif
