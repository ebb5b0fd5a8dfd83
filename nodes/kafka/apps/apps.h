/* Applications that use Kafka: `kafka_producer` (load.c) writes at a steady rate, `kafka_consumer`
 * (reader.c) reads, and `kafka_processor` (processor.c) writes a record for each that it reads.
 * `kafka_table` (table.c) keeps registers in a topic. */
#ifndef NODES_KAFKA_APPS_APPS_H
#define NODES_KAFKA_APPS_APPS_H

#include "nodes/kafka/client/producer.h"

/* clang-format off */
#define KAFKA_WORK_SETTING(setting, text) \
    {.name = setting, .type = SIM_SETTING_DURATION_RANGE, .maximum = 86400 * SIM_S, .summary = text}
#define KAFKA_RESTART_SETTING(default_ms) \
    KAFKA_NUMBER("restart.ms", default_ms, 0, \
        "delay before a restart after a fatal error, such as PRODUCER_FENCED; 0: never restart")
#define KAFKA_CLOSE_COMMAND \
    .commands = (const char *const[]){"close", NULL}, \
    .command_summaries = (const char *const[]){"commit offsets and leave the group"}
/* clang-format on */

extern const struct sim_node_kind kafka_producer_kind;
extern const struct sim_node_kind kafka_consumer_kind;
extern const struct sim_node_kind kafka_processor_kind;
extern const struct sim_node_kind kafka_table_kind;

#endif
