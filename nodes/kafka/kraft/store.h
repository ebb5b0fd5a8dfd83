/* The files of a controller. Each record begins with a checksum, so that a torn or corrupt record
 * reads as missing. */
#ifndef NODES_KAFKA_KRAFT_STORE_H
#define NODES_KAFKA_KRAFT_STORE_H

#include "nodes/kafka/common/wire.h"

enum kafka_controller_file { KAFKA_FILE_METADATA, KAFKA_FILE_QUORUM, KAFKA_FILE_SNAPSHOTS };

/* The highest bits of a sync's token say what the sync is for. */
#define KAFKA_TOKEN_METALOG (UINT64_C(1) << 63)
#define KAFKA_TOKEN_BALLOT (UINT64_C(1) << 62)
#define KAFKA_TOKEN_SNAPSHOT (UINT64_C(1) << 61)

/* Append a record, without a sync. If the disk fails, this returns false and the process exits
 * after the event, as Kafka's does. */
bool kafka_store_append(struct sim_env *env, uint32_t file, const uint8_t *bytes,
                        uint32_t size_bytes);
/* A record, borrowed until the file changes; `bad` is set if it is missing or damaged. */
struct kafka_in kafka_store_read(const struct sim_env *env, uint32_t file, uint64_t position);
/* Drop damaged records from the end of a file; false if no record is left. Appending a new version
 * and reading the last intact one stands for Kafka's atomic rename of a file. */
bool kafka_store_recover(struct sim_env *env, uint32_t file);

#endif
