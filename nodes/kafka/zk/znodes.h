/* Kafka's znodes, and the tokens of the requests for them.
 *
 *     /brokers/ids/N      ephemeral: node 4 | incarnation 8 | rack 4; its czxid is the broker epoch
 *     /brokers/topics/T                     the topic's metadata record
 *     /brokers/topics/T/partitions/P/state  the partition's metadata record
 *     /controller         controller epoch 4 | KRaft epoch 4, or -1; ephemeral if a broker holds it
 *     /controller_epoch   empty; its version is the controller epoch
 *     /isr_change_notification/isr_change_S  (partition 4)... whose leaders have changed the ISR */
#ifndef NODES_KAFKA_ZK_ZNODES_H
#define NODES_KAFKA_ZK_ZNODES_H

#include "nodes/kafka/metadata/image.h"
#include "nodes/zookeeper/client.h"

#define KAFKA_ZK_BROKERS "/brokers/ids"
#define KAFKA_ZK_TOPICS "/brokers/topics"
#define KAFKA_ZK_CONTROLLER "/controller"
#define KAFKA_ZK_EPOCH "/controller_epoch"
#define KAFKA_ZK_ISR_CHANGES "/isr_change_notification"

enum kafka_zk_request {
    KAFKA_ZK_IGNORED,
    /* Of a broker. */
    KAFKA_ZK_READ_REGISTRATION,
    KAFKA_ZK_WRITE_ISR,
    KAFKA_ZK_READ_ISR,
    /* Of a candidate for controller. */
    KAFKA_ZK_READ_EPOCH,
    KAFKA_ZK_READ_CONTROLLER,
    /* Of a controller. */
    KAFKA_ZK_LIST_BROKERS,
    KAFKA_ZK_READ_BROKER,
    KAFKA_ZK_LIST_TOPICS,
    KAFKA_ZK_READ_RECORD,
    KAFKA_ZK_LIST_ISR_CHANGES,
    KAFKA_ZK_READ_ISR_CHANGE,
    KAFKA_ZK_DELETE_ISR_CHANGE, /* This and the following ones are fenced writes. */
    KAFKA_ZK_WRITE_TOPIC,
    KAFKA_ZK_WRITE_PARTITION,
};

struct kafka_zk_token {
    uint32_t request; /* enum kafka_zk_request */
    uint32_t number;  /* Of a broker or a partition; below 2^24. */
    int32_t epoch;    /* Of the controller that asks; else 0. */
};

static inline uint64_t kafka_zk_pack(uint32_t request, uint32_t number, int32_t epoch)
{
    return (uint64_t)epoch << 32 | number << 8 | request;
}

/* KAFKA_ZK_IGNORED if the news is no answer. */
static inline struct kafka_zk_token kafka_zk_token(const struct zk_news *news)
{
    return (struct kafka_zk_token){news->token & 0xff, (uint32_t)news->token >> 8,
                                   (int32_t)(news->token >> 32)};
}

static inline bool kafka_zk_fired(const struct zk_news *news, const char *path)
{
    return news->kind == ZK_WATCH_FIRED && strcmp(news->path, path) == 0;
}

/* Connect to the ensemble of zookeeper.connect, and create the persistent znodes if necessary. */
void kafka_zk_connect(struct zk_client *client, struct sim_env *env);

/* These fill in `path`, and return it. `type` is an enum kafka_record. */
const char *kafka_zk_path(char path[ZK_PATH_BYTES], const char *format, ...)
    __attribute__((format(printf, 2, 3)));
const char *kafka_zk_broker_path(char path[ZK_PATH_BYTES], uint32_t broker);
const char *kafka_zk_state_path(char path[ZK_PATH_BYTES], const struct kafka_topic *topic,
                                uint32_t partition);
const char *kafka_zk_record_path(char path[ZK_PATH_BYTES], const struct kafka_image *image,
                                 uint32_t type, uint32_t number);

/* The number of brokers, topics or partitions that an image has records for. */
uint32_t kafka_zk_record_count(const struct kafka_image *image, uint32_t type);
/* Encode one of them into `bytes`; empty if the image does not have it. */
struct zk_bytes kafka_zk_record(uint8_t bytes[KAFKA_RECORD_BYTES], const struct kafka_image *image,
                                uint32_t type, uint32_t number);
/* Does the image have exactly this record? */
bool kafka_zk_has_record(const struct kafka_image *image, uint32_t type, uint32_t number,
                         struct zk_bytes record);
/* Decode the data of a state znode; returns the partition's number. */
uint32_t kafka_zk_read_state(struct zk_bytes record, struct kafka_partition_info *state);
/* Copy all topics and partitions. */
void kafka_zk_copy_topics(struct kafka_image *to, struct sim_env *env,
                          const struct kafka_image *from);

#endif
