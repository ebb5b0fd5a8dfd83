#include "nodes/kafka/zk/znodes.h"

#include <stdarg.h>
#include <stdio.h>

#include "nodes/kafka/common/server.h"

void kafka_zk_connect(struct zk_client *client, struct sim_env *env)
{
    static const char *const persistent[] = {"/brokers", KAFKA_ZK_BROKERS, KAFKA_ZK_TOPICS,
                                             KAFKA_ZK_EPOCH, KAFKA_ZK_ISR_CHANGES};
    const struct zk_client_options options = {
        .group = (uint32_t)sim_setting(env, KAFKA_SET_ZK_CONNECT),
        .session_timeout_ms = (uint32_t)sim_setting(env, KAFKA_SET_ZK_SESSION),
        .max_in_flight = (uint32_t)sim_setting(env, KAFKA_SET_ZK_IN_FLIGHT)};
    struct zk_out ops = {.env = env};
    zk_client_boot(client, env, &options);
    for (size_t i = 0; i < sizeof persistent / sizeof *persistent; i++) {
        zk_put_op(&ops, &(struct zk_op){.type = ZK_OP_CREATE, .path = persistent[i]});
    }
    zk_client_multi(client, KAFKA_ZK_IGNORED, &ops);
}

/* ---- Paths --------------------------------------------------------------------------------- */

const char *kafka_zk_path(char path[ZK_PATH_BYTES], const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(path, ZK_PATH_BYTES, format, arguments);
    va_end(arguments);
    return path;
}

const char *kafka_zk_broker_path(char path[ZK_PATH_BYTES], uint32_t broker)
{
    return kafka_zk_path(path, KAFKA_ZK_BROKERS "/%u", (unsigned)broker + 1);
}

const char *kafka_zk_state_path(char path[ZK_PATH_BYTES], const struct kafka_topic *topic,
                                uint32_t partition)
{
    return kafka_zk_path(path, KAFKA_ZK_TOPICS "/%s/partitions/%u/state", topic->name,
                         (unsigned)kafka_topic_index(topic, partition));
}

const char *kafka_zk_record_path(char path[ZK_PATH_BYTES], const struct kafka_image *image,
                                 uint32_t type, uint32_t number)
{
    if (type != KAFKA_RECORD_TOPIC) {
        return kafka_zk_state_path(path, &image->topics[image->partitions[number].topic], number);
    }
    const struct kafka_topic *topic = &image->topics[number];
    return topic->base > 0
               ? kafka_zk_path(path, KAFKA_ZK_TOPICS "/%s+%u", topic->name, (unsigned)topic->base)
               : kafka_zk_path(path, KAFKA_ZK_TOPICS "/%s", topic->name);
}

/* ---- Records ------------------------------------------------------------------------------- */

uint32_t kafka_zk_record_count(const struct kafka_image *image, uint32_t type)
{
    return type == KAFKA_RECORD_BROKER  ? KAFKA_BROKERS_MAX
           : type == KAFKA_RECORD_TOPIC ? image->topic_count
                                        : image->partition_count;
}

struct zk_bytes kafka_zk_record(uint8_t bytes[KAFKA_RECORD_BYTES], const struct kafka_image *image,
                                uint32_t type, uint32_t number)
{
    struct kafka_out out = {.bytes = bytes, .capacity = KAFKA_RECORD_BYTES};
    if (number >= kafka_zk_record_count(image, type)) {
        return (struct zk_bytes){0};
    }
    if (type == KAFKA_RECORD_PARTITION) {
        kafka_record_partition(&out, number, &image->partitions[number]);
    } else if (type == KAFKA_RECORD_TOPIC) {
        kafka_record_topic(&out, number, &image->topics[number]);
    } else if (image->brokers[number].epoch >= 0) {
        kafka_record_broker(&out, number, &image->brokers[number], false);
    }
    return (struct zk_bytes){bytes, out.size};
}

bool kafka_zk_has_record(const struct kafka_image *image, uint32_t type, uint32_t number,
                         struct zk_bytes record)
{
    uint8_t bytes[KAFKA_RECORD_BYTES];
    return kafka_zk_record(bytes, image, type, number).size == record.size &&
           (record.size == 0 || memcmp(bytes, record.at, record.size) == 0);
}

uint32_t kafka_zk_read_state(struct zk_bytes record, struct kafka_partition_info *state)
{
    struct node_in in = node_in(record.at, record.size);
    (void)kafka_take32(&in);
    const uint32_t number = (uint32_t)kafka_take32(&in);
    kafka_partition_read(&in, state);
    return number;
}

void kafka_zk_copy_topics(struct kafka_image *to, struct sim_env *env,
                          const struct kafka_image *from)
{
    to->topic_count = to->partition_count = 0;
    if (from->partition_count > 0 &&
        KAFKA_GROW(env, to->topics, to->topic_capacity, from->topic_count) &&
        KAFKA_GROW(env, to->partitions, to->partition_capacity, from->partition_count)) {
        to->topic_count = from->topic_count;
        to->partition_count = from->partition_count;
        memcpy(to->topics, from->topics, to->topic_count * sizeof *to->topics);
        memcpy(to->partitions, from->partitions, to->partition_count * sizeof *to->partitions);
    }
}
