/* The metadata log of a controller: records on its disk, an epoch with each. Records count only
 * once they are flushed. */
#ifndef NODES_KAFKA_KRAFT_METALOG_H
#define NODES_KAFKA_KRAFT_METALOG_H

#include "nodes/kafka/common/wire.h"
#include "nodes/kafka/kraft/vote.h"
#include "nodes/kafka/log/epochs.h"

enum kafka_controller_file { KAFKA_FILE_METADATA, KAFKA_FILE_QUORUM };

struct kafka_metalog {
    int64_t end;     /* One past the last record. */
    int64_t flushed; /* Durable below this. */
    uint32_t life;   /* Counts truncations: a sync begun before a truncation does not cover later
                      * records. */
    struct kafka_epochs epochs;
};

struct kafka_metalog_record {
    int32_t epoch;
    const uint8_t *bytes; /* Borrowed until the log changes. */
    uint32_t size_bytes;
};

void kafka_metalog_load(struct kafka_metalog *log, struct sim_env *env);
SIM_NODISCARD enum sim_status kafka_metalog_append(struct kafka_metalog *log, struct sim_env *env,
                                                   int32_t epoch, const uint8_t *bytes,
                                                   uint32_t size_bytes);
void kafka_metalog_truncate(struct kafka_metalog *log, struct sim_env *env, int64_t from);
struct kafka_metalog_record kafka_metalog_read(const struct kafka_metalog *log,
                                               const struct sim_env *env, int64_t offset);
struct kafka_log_end kafka_metalog_last(const struct kafka_metalog *log);

/* Flush all records. Pass the token of the resulting event to kafka_metalog_synced(), which returns
 * true if more records are durable than before. */
void kafka_metalog_flush(const struct kafka_metalog *log, struct sim_env *env);
bool kafka_metalog_synced(struct kafka_metalog *log, uint64_t token);

#define KAFKA_TOKEN_METALOG (UINT64_C(1) << 63) /* Set in all its tokens. */

#endif
