/* The settings of brokers and controllers; server.def lists them. */
#ifndef NODES_KAFKA_CONFIG_SERVER_H
#define NODES_KAFKA_CONFIG_SERVER_H

#include "nodes/kafka/common/settings.h"

enum kafka_server_setting {
    KAFKA_SET_VERSION,
#define SETTING(symbol, ...) symbol,
#include "nodes/kafka/common/server.def"
    KAFKA_SET_COUNT
};

extern const struct sim_setting kafka_server_settings[KAFKA_SET_COUNT];

/* Do controllers, or else brokers, read a setting? Both read some, such as the version. */
static inline bool kafka_reads_setting(bool controller, uint32_t index)
{
    return index == KAFKA_SET_VERSION || index >= KAFKA_SET_START_TIME ||
           controller == (index >= KAFKA_CONTROLLER_ELECTION_TIMEOUT);
}

#endif
