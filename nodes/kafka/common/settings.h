/* Settings with Kafka's names, units and defaults (of 4.x). A name that ends in `.ms` is a number
 * of milliseconds. */
#ifndef NODES_KAFKA_COMMON_SETTINGS_H
#define NODES_KAFKA_COMMON_SETTINGS_H

#include "nodes/base/settings.h"
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/common/version.h"

/* For the `configuration` of a kind: brokers and controllers, producers, consumers. */
extern const struct sim_configuration kafka_server_configuration;
extern const struct sim_configuration kafka_producer_configuration;
extern const struct sim_configuration kafka_consumer_configuration;
extern const struct sim_configuration kafka_client_configuration; /* For a kind with both. */

#define KAFKA_NUMBER(setting, default_value, least, text)                                          \
    NODE_COUNT(setting, default_value, least, INT32_MAX, text)
#define KAFKA_LONG(setting, default_value, least, text)                                            \
    NODE_COUNT(setting, default_value, least, KAFKA_UNLIMITED, text)
#define KAFKA_SERVERS(setting, text) NODE_GROUP(setting, 0, &kafka_protocol, text)

#define KAFKA_OPTIONAL_SERVERS(setting, text) NODE_GROUP(setting, -1, &kafka_protocol, text)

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
