/* Topics in the syntax of Kafka's own tools:
 *
 *     --topic orders --partitions 12 --replication-factor 3 --config min.insync.replicas=2
 *     --topic audit --replica-assignment 1:2:3,2:3:1
 *     --alter --entity-type topics --entity-name audit --add-config retention.ms=60000
 *
 * A semicolon, a newline or a second name begins another topic. The tool's name, --create and
 * --bootstrap-server HOST are skipped, so that a command line can be pasted. */
#ifndef NODES_KAFKA_METADATA_TOPICS_H
#define NODES_KAFKA_METADATA_TOPICS_H

#include "nodes/kafka/metadata/ids.h"

struct kafka_topic_order {
    struct kafka_topic topic; /* Its name, own configs and partitions; 0 partitions: not given. */
    uint32_t replication_factor; /* 0: not given. */
    const char *assignment;      /* For kafka_assignment_next(); in the text. NULL: not given. */
    struct kafka_ids ids;        /* The same. */
    kafka_set assigned;          /* All brokers that it names. */
    bool uneven;                 /* Its partitions have different numbers of replicas. */
    bool alters;                 /* The topic must exist. */
};

struct kafka_topic_reader { /* Start with {.text = ...}. */
    const char *text;       /* The part that is not read yet. */
    const char *ids;        /* imported.broker.ids; may be NULL. */
    char error[200];        /* Empty if there was none. */
    /* Called for each config that is not modelled; may be NULL. */
    void (*other_config)(void *context, const char *key);
    void *context;
};

/* Read the next topic. False at the end, or after an error. */
bool kafka_topic_next(struct kafka_topic_reader *reader, struct kafka_topic_order *order);
/* Read the replicas of one partition, "1:2:3,", and advance past them. False if they are invalid.
 */
bool kafka_assignment_next(const char **text, const struct kafka_ids *known,
                           struct kafka_assignment *assignment);

/* One of a topic's own configs as "KEY=VALUE"; not the dirty ratio, which is no integer. */
void kafka_topic_config_text(const struct kafka_topic *topic, uint32_t config, char *text,
                             size_t size_bytes);

/* Copy name number `index` of a list such as "orders, refunds", padded with zeros. False if the
 * list is shorter. */
bool kafka_topic_listed(const char *list, uint32_t index, char name[KAFKA_TOPIC_NAME]);
/* Is `topic` among the first `count` names of such a list? */
bool kafka_topic_is_among(const char *list, uint32_t count, const char *topic);

#define KAFKA_REPLICA_NAME "[%s-%u@%d]" /* Topic, partition, broker id. */
#define KAFKA_ELIGIBLE_MARK "elr"       /* Follows the name of an eligible leader replica. */
/* Those of `replicas` that imported.lagging.replicas names in this form, followed by `mark`, for
 * partition `index` of a topic. */
kafka_set kafka_lagging_replicas(const struct sim_env *env, const char *topic, uint32_t index,
                                 kafka_set replicas, const char *mark);

#endif
