/* What producers and consumers have in common. A kind that embeds any of them
 *
 *   - begins its settings with KAFKA_CLIENT_SETTINGS, and numbers the rest from
 *     KAFKA_CLIENT_SETTING_COUNT;
 *   - ends them with KAFKA_CONNECTION_SETTINGS and the ..._MORE_SETTINGS of its components, which
 *     find these by name (plans store settings by number, so new ones come last);
 *   - lists kafka_protocol, and sets `streams` and `hears_closing`;
 *   - passes each event to each component.
 *
 * nodes/kafka/apps/processor.c is an example with both. */
#ifndef NODES_KAFKA_CLIENT_CLIENT_H
#define NODES_KAFKA_CLIENT_CLIENT_H

#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/common/topic_list.h"

enum kafka_client_setting {
    KAFKA_CLIENT_SERVERS,
    KAFKA_CLIENT_VERSION,
    KAFKA_CLIENT_REQUEST_TIMEOUT,
    KAFKA_CLIENT_BACKOFF,
    KAFKA_CLIENT_METADATA_AGE,
    KAFKA_CLIENT_SETTING_COUNT
};

/* clang-format off */
#define KAFKA_CLIENT_SETTINGS KAFKA_CLIENT_SETTINGS_WITH(KAFKA_SERVERS)
/* A kind that also works without Kafka passes KAFKA_OPTIONAL_SERVERS. */
#define KAFKA_CLIENT_SETTINGS_WITH(SERVERS) \
    SERVERS("bootstrap.servers", "the group of the brokers"), \
    KAFKA_VERSION_SETTING, \
    KAFKA_NUMBER("request.timeout.ms", 30000, 1, "how long a client waits for a response"), \
    KAFKA_NUMBER("retry.backoff.ms", 100, 0, "delay before retrying a failed request"), \
    KAFKA_NUMBER("metadata.max.age.ms", 300000, 0, "how often a client refreshes its metadata")

#define KAFKA_BACKOFF_MAX_SETTING \
    KAFKA_NUMBER("retry.backoff.max.ms", 1000, 0, "the delay between retries doubles up to this limit")

/* Rows for a list of topics, which must be given; for an optional text, such as a single topic; and
 * for a choice. */
#define KAFKA_TOPIC_SETTING(setting, text) \
    {.name = setting, .type = SIM_SETTING_TEXT, .standard = {-1, -1}, \
     .maximum = KAFKA_CLIENT_TOPICS, .summary = text "; separate several with commas"}
#define KAFKA_CHOICE_SETTING(setting, names, index, text) NODE_CHOICE(setting, index, names, text)
/* clang-format on */

/* The number of a component's first request. It is random, so that the component does not mistake
 * an answer to another one, or to the node before a restart, for its own. */
static inline int32_t kafka_first_request(struct sim_env *env)
{
    return (int32_t)sim_random_between(env, 1, INT32_MAX / 2);
}

/* Add an error to a set; false if it was there already. */
static inline bool kafka_first_case(uint64_t seen[2], int error)
{
    uint64_t *word = &seen[(uint32_t)error / 64 % 2];
    const uint64_t before = *word;
    *word |= UINT64_C(1) << (uint32_t)error % 64;
    return *word != before;
}

#endif
