#include "nodes/kafka/config/server.h"

const struct sim_setting kafka_server_settings[KAFKA_SET_COUNT] = {
    [KAFKA_SET_VERSION] = KAFKA_VERSION_SETTING,
#define SETTING(symbol, type, ...) [symbol] = type(__VA_ARGS__),
#include "nodes/kafka/config/server.def"
};
