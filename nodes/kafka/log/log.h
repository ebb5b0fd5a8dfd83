/* The log of a partition on one broker: record batches on the simulated disk, one after another.
 *
 * Kafka answers producers before the disk has synced anything. If the process is killed, the page
 * cache survives; a power cut loses the unflushed end of the log. So the log is read from the
 * disk's cache, and a killed process loses only its index in memory.
 *
 * start <= hw <= leo. `hw` and `leo` are exclusive: the first offset beyond. */
#ifndef NODES_KAFKA_LOG_LOG_H
#define NODES_KAFKA_LOG_LOG_H

#include "nodes/kafka/log/epochs.h"
#include "nodes/kafka/log/sequence.h"

struct kafka_aborted { /* A transaction in this partition. */
    int64_t producer;
    int64_t first;
    int64_t marker;
};

struct kafka_log {
    uint32_t file;                /* A record for each batch; the next file is its checkpoint. */
    int64_t start;                /* Log start offset. */
    int64_t hw;                   /* High watermark. */
    int64_t leo;                  /* Log end offset. */
    uint64_t size_bytes;          /* The real size of the batches from `start` on. */
    enum sim_status checkpointed; /* The result of the last write of the checkpoint. */
    bool has_keys;                /* It is, or was, of a compacted topic. */
    struct kafka_epochs epochs;
    struct kafka_sequences producers;
    struct kafka_sequences snapshot; /* Of the producers, as they were at `start`. */
    struct kafka_aborted *aborted;   /* In the order of their markers. */
    uint32_t aborted_count;
    uint32_t aborted_capacity;
};

/* Batches that a scan of a whole log prefetches, because old ones are not in the processor's cache.
 */
#define KAFKA_READ_AHEAD 8
#define KAFKA_LOG_FILES 2

/* Are the files of a log that is not loaded yet undamaged? */
bool kafka_log_is_intact(const struct sim_env *env, uint32_t file);
/* Load the log from the disk, up to the first torn or corrupt batch. */
void kafka_log_load(struct kafka_log *log, struct sim_env *env, uint32_t file);

/* Append a batch at the log's end, or a cleaned one beyond. SIM_EIO, SIM_ENOSPC: nothing has
 * changed. */
SIM_NODISCARD enum sim_status kafka_log_append(struct kafka_log *log, struct sim_env *env,
                                               const struct kafka_batch *batch);
/* An epoch begins at the log's end, with or without records. */
void kafka_log_begin_epoch(struct kafka_log *log, struct sim_env *env, int32_t epoch);
/* Drop all batches with records at or beyond `offset`. */
void kafka_log_truncate(struct kafka_log *log, struct sim_env *env, int64_t offset);
/* Raise the log start offset to the base of a batch; the batches below stay on the disk. */
void kafka_log_raise_start(struct kafka_log *log, struct sim_env *env, int64_t start);
/* Remove the batches below `offset` from the disk, but none from the log start offset on. */
void kafka_log_discard(const struct kafka_log *log, struct sim_env *env, int64_t offset);
/* The cleaner has replaced batches on the disk. */
void kafka_log_cleaned(struct kafka_log *log, const struct sim_env *env);
/* Drop everything and continue at `offset`. */
void kafka_log_restart_at(struct kafka_log *log, struct sim_env *env, int64_t offset);

/* Copy batches, starting with the one that contains `offset`: as many as fit into `max_bytes` by
 * their real size and begin below `end`, but at least one if `out` has room for it. `committed`:
 * leave out aborted records. */
void kafka_log_read(const struct kafka_log *log, struct sim_env *env, int64_t offset, int64_t end,
                    uint32_t max_bytes, bool committed, struct kafka_out *out);
bool kafka_log_is_aborted(const struct kafka_log *log, const struct kafka_batch *batch);
/* The last stable offset: every transaction below it has ended, with its marker committed. */
int64_t kafka_log_stable(const struct kafka_log *log);
/* The number of the batch that has `offset`, or of the first one after it. */
uint64_t kafka_log_find(const struct kafka_log *log, const struct sim_env *env, int64_t offset);
/* A batch by its number; false if it is not there. */
bool kafka_log_batch(const struct kafka_log *log, const struct sim_env *env, uint64_t number,
                     struct kafka_batch *batch);

#endif
