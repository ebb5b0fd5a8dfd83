/* The metadata log of a controller: a snapshot (KIP-630), and the records after it.
 *
 * Each record is the whole state of one thing, such as a partition, and begins with the type and
 * the number of that thing. So a snapshot is the compacted log: the last record of each thing. */
#ifndef NODES_KAFKA_KRAFT_METALOG_H
#define NODES_KAFKA_KRAFT_METALOG_H

#include "nodes/kafka/kraft/messages.h"
#include "nodes/kafka/kraft/store.h"

struct kafka_metalog {
    struct kafka_log_end start;   /* The end of the snapshot; zero if there is none. */
    uint64_t snapshot;            /* Its position in its file. */
    int64_t end;                  /* One past the last record. */
    int64_t flushed;              /* Durable below this. */
    bool flushing, flushes_again; /* One sync covers all that was appended during the last. */
    uint32_t truncations;       /* A sync begun before a truncation does not cover later records. */
    struct kafka_epochs epochs; /* From the last record of the snapshot on. */
};

void kafka_metalog_load(struct kafka_metalog *log, struct sim_env *env);
/* Append a record whose offset is the end of the log. False if the disk fails. */
bool kafka_metalog_append(struct kafka_metalog *log, struct sim_env *env,
                          const struct kafka_metalog_record *record);
void kafka_metalog_truncate(struct kafka_metalog *log, struct sim_env *env, int64_t from);
/* The record at start.offset <= `offset` < end, borrowed until the log changes. */
struct kafka_metalog_record kafka_metalog_read(const struct kafka_metalog *log, struct sim_env *env,
                                               int64_t offset);
struct kafka_log_end kafka_metalog_last(const struct kafka_metalog *log);

/* Let a durable snapshot replace the start of the log, or all of it if the two do not match. */
void kafka_metalog_adopt(struct kafka_metalog *log, struct sim_env *env, uint64_t position);

/* Flush all records. Pass the token of the resulting event to kafka_metalog_synced(), which returns
 * true if more records are durable than before. */
void kafka_metalog_flush(struct kafka_metalog *log, struct sim_env *env);
bool kafka_metalog_synced(struct kafka_metalog *log, struct sim_env *env, uint64_t token);

/* ---- snapshot.c ---------------------------------------------------------------------------- */

/* The current snapshot, borrowed until the log changes; empty if there is none. */
struct node_in kafka_snapshot_read(const struct kafka_metalog *log, const struct sim_env *env);
/* The same without its header, for kafka_metalog_record_take(). */
struct node_in kafka_snapshot_records(const struct kafka_metalog *log, const struct sim_env *env);
/* Write and sync a snapshot. The sync's token is KAFKA_TOKEN_SNAPSHOT plus the position to adopt.
 */
void kafka_snapshot_save(struct sim_env *env, const uint8_t *bytes, uint32_t size_bytes);
/* The same with a new snapshot of the records below `end`, which must be committed. */
void kafka_snapshot_generate(const struct kafka_metalog *log, struct sim_env *env, int64_t end);

#endif
