#include "nodes/kafka/common/server.h"
#include "nodes/kafka/common/phases.h"

#include "nodes/kafka/common/wire.h"

#define KAFKA_TIME(setting, low_ms, high_ms, text)                                                 \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_DURATION_RANGE,                                       \
        .standard = {(low_ms)*SIM_MS, (high_ms)*SIM_MS}, .maximum = 86400 * SIM_S,                 \
        .summary = "a setting of the model, not Kafka: " text                                      \
    }
#define KAFKA_ONE_OF(setting, words, text)                                                         \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_CHOICE, .choices = words, .summary = text             \
    }

static const char *const selectors[] = {"org.apache.kafka.common.replica.LeaderSelector",
                                        "org.apache.kafka.common.replica.RackAwareReplicaSelector",
                                        NULL};

#include "nodes/zookeeper/protocol.h"

#define KAFKA_ENSEMBLE(setting, text)                                                              \
    {                                                                                              \
        .name = setting, .type = SIM_SETTING_GROUP, .standard = {-1, -1}, .minimum = -1,           \
        .protocol = &zk_protocol, .summary = text                                                  \
    }

const struct sim_setting kafka_server_settings[KAFKA_SET_COUNT] = {
    [KAFKA_SET_VERSION] = KAFKA_VERSION_SETTING,
#define SETTING(symbol, type, ...) [symbol] = type(__VA_ARGS__),
#include "nodes/kafka/common/server.def"
};
