/* The metadata of a cluster: its brokers, topics and partitions, as defined by the records of the
 * metadata log. Every controller and every broker has an image, built by replaying a prefix of the
 * same log.
 *
 * Brokers are named by their place in their group, from 0, and sets of them are bits. ids.h has
 * their node.id. */
#ifndef NODES_KAFKA_METADATA_IMAGE_H
#define NODES_KAFKA_METADATA_IMAGE_H

#include "nodes/kafka/common/errors.h"
#include "nodes/kafka/common/wire.h"

#define KAFKA_BROKERS_MAX 64
#define KAFKA_REPLICAS_MAX 8
#define KAFKA_PARTITIONS_MAX 30000
#define KAFKA_TOPIC_NAME 250 /* With the closing NUL; Kafka's own limit. */
/* Kafka's internal topics, created on demand. */
enum kafka_own_topic { KAFKA_OFFSETS_TOPIC, KAFKA_TRANSACTIONS_TOPIC, KAFKA_OWN_TOPICS };
extern const char *const kafka_own_topics[KAFKA_OWN_TOPICS];

typedef uint64_t kafka_set;

static inline kafka_set kafka_bit(int32_t broker)
{
    return broker >= 0 ? UINT64_C(1) << broker : 0;
}

static inline uint32_t kafka_set_size(kafka_set set)
{
    return (uint32_t)__builtin_popcountll(set);
}

struct kafka_broker_info {
    int64_t epoch;        /* Offset of its registration in the metadata log; -1: not registered. */
    uint64_t incarnation; /* Random: distinguishes restarts of a broker. */
    uint32_t rack;        /* broker.rack: its zone plus 1; 0: not set. */
    bool fenced;
    bool leaving; /* In controlled shutdown. */
};

/* topics.c has their names. */
enum kafka_topic_config {
    KAFKA_CONFIG_MIN_ISR,
    KAFKA_CONFIG_UNCLEAN,
    KAFKA_CONFIG_COMPACT,
    KAFKA_CONFIG_RETENTION_MS,
    KAFKA_CONFIG_RETENTION_BYTES,
    KAFKA_CONFIG_SEGMENT_MS,
    KAFKA_CONFIG_SEGMENT_BYTES,
    KAFKA_CONFIG_DELETE_DELAY,
    KAFKA_CONFIG_FLUSH_MESSAGES,
    KAFKA_CONFIG_FLUSH_MS,
    KAFKA_CONFIG_MESSAGE_BYTES,
    KAFKA_CONFIG_DIRTY_RATIO, /* In ppm. From here on, a record has only those that are set. */
    KAFKA_CONFIG_MIN_COMPACTION_LAG,
    KAFKA_CONFIG_MAX_COMPACTION_LAG,
    KAFKA_TOPIC_CONFIGS
};

/* Consecutive partitions of a topic. Partitions that are added later get a further one of these, an
 * extension, with the same name and configs. */
struct kafka_topic {
    char name[KAFKA_TOPIC_NAME];
    uint32_t first; /* Partitions are numbered over all topics; this one has first .. */
    uint32_t partitions;
    uint32_t base;    /* The index of `first` within the topic; 0 unless it is an extension. */
    uint32_t min_isr; /* min.insync.replicas, its own or the cluster's. */
    bool unclean;     /* The same of unclean.leader.election.enable. */
    uint32_t own;     /* A bit for each config that is set for this topic. */
    int64_t configs[KAFKA_TOPIC_CONFIGS];
};

/* The number that Kafka gives a partition: the 3 of "orders-3". */
static inline uint32_t kafka_topic_index(const struct kafka_topic *topic, uint32_t partition)
{
    return topic->base + partition - topic->first;
}

static inline int64_t kafka_topic_get(const struct kafka_topic *topic, uint32_t config,
                                      int64_t inherited)
{
    return topic->own >> config & 1 ? topic->configs[config] : inherited;
}

static inline void kafka_topic_set(struct kafka_topic *topic, uint32_t config, int64_t value)
{
    topic->own |= 1u << config;
    topic->configs[config] = value;
}

struct kafka_assignment { /* The replicas of a partition. Empty if zeroed. */
    uint32_t count;
    int8_t replicas[KAFKA_REPLICAS_MAX];
    kafka_set set;
};
/* Append a replica; false if the broker has one already, or if there is no room. */
bool kafka_assign(struct kafka_assignment *assignment, int32_t broker);

struct kafka_partition_info {
    uint32_t topic;
    uint32_t replica_count;
    int8_t replicas[KAFKA_REPLICAS_MAX]; /* The first is the preferred leader. */
    int32_t leader;                      /* -1: none. */
    int32_t leader_epoch;                /* Rises with each new leader, */
    int32_t partition_epoch;             /* and this with each change. */
    kafka_set isr;
    kafka_set elr;      /* Eligible leader replicas (KIP-966). */
    kafka_set adding;   /* Replicas that a reassignment adds. */
    kafka_set removing; /* Those that it removes; they come last in `replicas`. */
    int32_t last_known; /* The last leader, while there is none; -1. */
    bool recovering; /* Since an unclean election, until the leader confirms its ISR (KIP-704). */
};

enum kafka_migration_phase { KAFKA_NOT_MIGRATED, KAFKA_DUAL_WRITE, KAFKA_MIGRATED };

struct kafka_image {
    uint32_t migration; /* From ZooKeeper: enum kafka_migration_phase. */
    struct kafka_broker_info brokers[KAFKA_BROKERS_MAX];
    struct kafka_topic *topics;
    uint32_t topic_count;
    uint32_t topic_capacity;
    struct kafka_partition_info *partitions;
    uint32_t partition_count;
    uint32_t partition_capacity;
};

/* ---- Records of the metadata log ----------------------------------------------------------- */

enum kafka_record {
    KAFKA_RECORD_LEADER_CHANGE, /* A new active controller. */
    KAFKA_RECORD_VOTERS,        /* Of the quorum (kraft/voters.c). */
    KAFKA_RECORD_BROKER,        /* RegisterBroker and BrokerRegistrationChange. */
    KAFKA_RECORD_TOPIC,
    KAFKA_RECORD_PARTITION, /* Partition and PartitionChange: all of its new state. */
    KAFKA_RECORD_MIGRATION, /* ZkMigrationState */
};

#define KAFKA_RECORD_BYTES 400 /* At most. */

void kafka_image_init(struct kafka_image *image);
void kafka_image_release(struct kafka_image *image, struct sim_env *env);
/* The effect of a record: its type, and the changed broker, topic or partition. */
struct kafka_change {
    uint32_t record; /* enum kafka_record */
    uint32_t number;
    bool registers; /* A broker has registered after a restart. */
};
/* Replay a record; `offset` is its own, which becomes the epoch of a broker that registers. */
struct kafka_change kafka_image_apply(struct kafka_image *image, struct sim_env *env,
                                      int64_t offset, const uint8_t *bytes, uint32_t size_bytes);

void kafka_record_leader_change(struct kafka_out *out, int32_t controller);
/* `registers`: its epoch is to be the offset of this record. */
void kafka_record_broker(struct kafka_out *out, uint32_t broker,
                         const struct kafka_broker_info *info, bool registers);
void kafka_record_migration(struct kafka_out *out, enum kafka_migration_phase phase);
void kafka_record_topic(struct kafka_out *out, uint32_t number, const struct kafka_topic *topic);
void kafka_record_partition(struct kafka_out *out, uint32_t number,
                            const struct kafka_partition_info *partition);

/* Read a partition's record, after its type and number. */
void kafka_partition_read(struct node_in *in, struct kafka_partition_info *p);

/* ---- Queries ------------------------------------------------------------------------------- */

/* The next topic or extension of this name that has all its partitions; NULL: none. `after`: NULL
 * at first. */
const struct kafka_topic *kafka_next_named(const struct kafka_image *image, const char *name,
                                           const struct kafka_topic *after);
/* The number of partitions, with those of the extensions. */
uint32_t kafka_partitions_named(const struct kafka_image *image, const char *name);
/* NULL: not created yet, or incomplete. */
const struct kafka_topic *kafka_own_topic(const struct kafka_image *image, uint32_t which);
/* The partition of such a topic that a name is assigned to; `hash` is Java's hashCode() of the
 * name. */
uint32_t kafka_home_of(const struct kafka_topic *topic, int32_t hash);
/* Java's hashCode() of a name. */
int32_t kafka_java_hash(const char *name);

kafka_set kafka_partition_replicas(const struct kafka_partition_info *partition);
/* The effective min.insync.replicas: at most the number of replicas (KAFKA-15583). */
uint32_t kafka_effective_min_isr(const struct kafka_image *image,
                                 const struct kafka_partition_info *partition);
/* Registered, neither fenced nor in controlled shutdown. */
kafka_set kafka_active_brokers(const struct kafka_image *image);

#endif
