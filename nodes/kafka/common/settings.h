/* Settings with Kafka's names, units and defaults (of 4.x). A name that ends in `.ms` is a number
 * of milliseconds. */
#ifndef NODES_KAFKA_COMMON_SETTINGS_H
#define NODES_KAFKA_COMMON_SETTINGS_H

#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/common/version.h"

/* For the `configuration` of a kind: brokers and controllers, producers, consumers. */
extern const struct sim_configuration kafka_server_configuration;
extern const struct sim_configuration kafka_producer_configuration;
extern const struct sim_configuration kafka_consumer_configuration;
extern const struct sim_configuration kafka_client_configuration; /* For a kind with both. */

#define KAFKA_NUMBER(setting, default_value, least, text)                                          \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_COUNT, .standard = {default_value, default_value},    \
        .minimum = least, .maximum = INT32_MAX, .summary = text                                    \
    }
#define KAFKA_LONG(setting, default_value, least, text)                                            \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_COUNT, .standard = {default_value, default_value},    \
        .minimum = least, .maximum = KAFKA_UNLIMITED, .summary = text                              \
    }
#define KAFKA_FLAG(setting, default_value, text)                                                   \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_BOOL, .standard = {default_value, default_value},     \
        .maximum = 1, .summary = text                                                              \
    }
#define KAFKA_SERVERS(setting, text)                                                               \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_GROUP, .standard = {-1, -1},                          \
        .protocol = &kafka_protocol, .summary = text                                               \
    }

#define KAFKA_OPTIONAL_SERVERS(setting, text)                                                      \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_GROUP, .standard = {-1, -1}, .minimum = -1,           \
        .protocol = &kafka_protocol, .summary = text                                               \
    }
#define KAFKA_TEXT(setting, text)                                                                  \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_TEXT, .standard = {-1, -1}, .minimum = -1,            \
        .summary = text                                                                            \
    }

/* A setting in milliseconds, as nanoseconds. */
static inline uint64_t kafka_ms(const struct sim_env *env, uint32_t setting)
{
    return (uint64_t)sim_setting(env, setting) * SIM_MS;
}

/* The delay until a periodic task first runs; see phases.h. */
static inline uint64_t kafka_phase(struct sim_env *env, uint64_t period_ns)
{
    return sim_random_between(env, 0, period_ns);
}

/* Draw a time from a setting that is a range. */
static inline uint64_t kafka_draw_ns(struct sim_env *env, uint32_t setting)
{
    const struct sim_value range = sim_setting_range(env, setting);
    return range.high > 0 ? sim_random_between(env, (uint64_t)range.low, (uint64_t)range.high) : 0;
}

#endif
