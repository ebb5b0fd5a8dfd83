/* Kinds that drive brokers: `kafka_producer` writes records at a steady rate, and those that
 * clients request; `kafka_consumer` reads. */
#ifndef NODES_KAFKA_APPS_LOAD_H
#define NODES_KAFKA_APPS_LOAD_H

#include "nodes/kafka/client/consumer.h"
#include "nodes/kafka/client/producer.h"

enum kafka_load_setting { /* After those of the producer. */
                          KAFKA_LOAD_THROUGHPUT = KAFKA_PRODUCER_SETTING_COUNT,
                          KAFKA_LOAD_VERSION,
                          KAFKA_LOAD_RECORDS,
                          KAFKA_LOAD_SIZE,
                          KAFKA_LOAD_KEYS,
                          KAFKA_LOAD_DURATION,
                          KAFKA_LOAD_ABORTS,
                          KAFKA_LOAD_SETTINGS
};

enum kafka_reader_setting { /* After those of the consumer. */
                            KAFKA_READER_WORK = KAFKA_CONSUMER_SETTING_COUNT,
                            KAFKA_READER_VERSION,
                            KAFKA_READER_POLLS_ON,
                            KAFKA_READER_SETTINGS
};

enum kafka_load_fact { KAFKA_LOAD_ACKED, KAFKA_LOAD_FAILED, KAFKA_LOAD_FACTS };

/* Notifications of a producer to its checks. */
enum kafka_load_tell {
    KAFKA_TELL_ACKED,  /* partition, offset (-1 with acks=0), epoch of the log there, count, acks as
                        * configured, time, first record */
    KAFKA_TELL_FAILED, /* partition, count, error */
    KAFKA_TELL_ENDED,  /* A transaction: producer, 1 if it is committed, 2 aborted, 3 if unknown. */
    KAFKA_LOAD_TELLS
};

/* Those of a consumer. */
enum kafka_reader_tell {
    KAFKA_TELL_READ,     /* partition, offset, value, producer of its transaction or -1 */
    KAFKA_TELL_DONE,     /* partition, offset, count: its application has processed them. */
    KAFKA_TELL_ASSIGNED, /* generation, time that it had waited without partitions */
    KAFKA_TELL_IDLE,     /* It has no partitions from now on. */
    KAFKA_READER_TELLS
};

/* A record's word: the node that wrote it, and a number that increases with each record. */
#define KAFKA_VALUE_NODE_SHIFT 52

/* Has the producer with this state sent everything, and got all answers? */
bool kafka_load_is_through(const void *state);

extern const struct sim_node_kind kafka_producer_kind;
extern const struct sim_node_kind kafka_consumer_kind;

#endif
