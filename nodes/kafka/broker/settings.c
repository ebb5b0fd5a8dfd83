#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/broker/broker.h"

const struct sim_setting kafka_broker_settings[KAFKA_SET_COUNT] = {
    [KAFKA_SET_CONTROLLERS] =
        KAFKA_SERVERS("controller.quorum.bootstrap.servers", "the group of its controllers"),
    [KAFKA_SET_VERSION] = KAFKA_VERSION_SETTING,
    [KAFKA_SET_HEARTBEAT] = KAFKA_NUMBER("broker.heartbeat.interval.ms", 2000, 1,
                                         "between two heartbeats to the controller"),
    [KAFKA_SET_LAG] = KAFKA_NUMBER("replica.lag.time.max.ms", 30000, 1,
                                   "a follower that lags for longer leaves the ISR"),
    [KAFKA_SET_FETCH_WAIT] = KAFKA_NUMBER("replica.fetch.wait.max.ms", 500, 0,
                                          "a follower's fetch waits this long for records"),
    [KAFKA_SET_FETCH_BACKOFF] =
        KAFKA_NUMBER("replica.fetch.backoff.ms", 1000, 0, "a follower's pause after an error"),
    [KAFKA_SET_SOCKET_TIMEOUT] =
        KAFKA_NUMBER("replica.socket.timeout.ms", 30000, 1,
                     "a follower gives up a fetch without an answer after this"),
    [KAFKA_SET_CHECKPOINT] = KAFKA_NUMBER("replica.high.watermark.checkpoint.interval.ms", 5000, 1,
                                          "between two checkpoints of the high watermarks"),
    [KAFKA_SET_WRITEBACK] =
        KAFKA_NUMBER("vm.dirty_expire_centisecs", 3000, 1,
                     "the host's Linux, not Kafka, writes the page cache to the disk after this"),
    [KAFKA_SET_GROUP_DELAY] =
        KAFKA_NUMBER("group.initial.rebalance.delay.ms", 3000, 0,
                     "the first members of a group wait this long for others"),
    [KAFKA_SET_TXN_VERSION] = KAFKA_NUMBER(
        "transaction.version", 2, 1,
        "2: the end of each transaction raises the epoch, so that what is late belongs "
        "to none (KIP-890)"),
    [KAFKA_SET_TXN_INTERVAL] =
        KAFKA_NUMBER("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10000, 1,
                     "transactions that last too long are looked for this often"),
};
