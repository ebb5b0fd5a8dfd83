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

#endif
