#include "nodes/kafka/common/server.h"
#include "nodes/kafka/common/phases.h"

#include "nodes/kafka/common/wire.h"

#define KAFKA_TIME(setting, low_ms, high_ms, text)                                                 \
    NODE_RANGE(setting, DURATION_RANGE, (low_ms)*SIM_MS, (high_ms)*SIM_MS, 0, 86400 * SIM_S,       \
               "a setting of the model, not Kafka: " text)
#define KAFKA_ONE_OF(setting, words, text) NODE_CHOICE(setting, 0, words, text)

static const char *const selectors[] = {"org.apache.kafka.common.replica.LeaderSelector",
                                        "org.apache.kafka.common.replica.RackAwareReplicaSelector",
                                        NULL};

#include "nodes/zookeeper/protocol.h"

#define KAFKA_ENSEMBLE(setting, text) NODE_GROUP(setting, -1, &zk_protocol, text)

const struct sim_setting kafka_server_settings[KAFKA_SET_COUNT] = {
    [KAFKA_SET_VERSION] = KAFKA_VERSION_SETTING,
#define SETTING(symbol, type, ...) [symbol] = type(__VA_ARGS__),
#include "nodes/kafka/common/server.def"
};
