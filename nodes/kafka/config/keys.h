/* The names of all configuration keys that Kafka knows or knew, whether they are modelled or not.
 * Each list is NULL-terminated; a final '*' stands for any ending. */
#ifndef NODES_KAFKA_CONFIG_KEYS_H
#define NODES_KAFKA_CONFIG_KEYS_H

extern const char *const kafka_server_keys[];
extern const char *const kafka_topic_keys[];
extern const char *const kafka_producer_keys[];
extern const char *const kafka_consumer_keys[];
extern const char *const kafka_client_keys[]; /* Of both. */

#endif
