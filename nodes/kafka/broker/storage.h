/* A broker's log directory: the page cache and its flushes, checkpoints, the clean-shutdown marker
 * (storage.c), retention (retention.c) and compaction (cleaner.c).
 *
 * An append goes to the page cache, and by default no request waits for the disk. A writer waits
 * only if the topic's flush.messages says so, or if Linux has more than vm.dirty_bytes to write
 * back. The broker has one log directory, so a disk error ends its process (KIP-112). */
#ifndef NODES_KAFKA_BROKER_STORAGE_H
#define NODES_KAFKA_BROKER_STORAGE_H

#include "nodes/kafka/log/batch.h"

struct kafka_broker;
struct kafka_replica;
struct kafka_slot;

struct kafka_storage {
    uint64_t flushes;         /* Begun so far. Each has its number as its token. */
    uint64_t flushed;         /* The last one that is done. */
    uint64_t dirty_bytes;     /* Stored since the last one began. */
    bool must_flush;          /* A log has reached its flush.messages. */
    bool marked;              /* The clean-shutdown marker is written. */
    struct kafka_hold *holds; /* Batches whose flush is not done, the oldest first. */
    uint32_t hold_count, hold_capacity;
    struct kafka_deletion *deletions; /* Segments whose files still take up the disk. */
    uint32_t deletion_count;
    uint32_t deletion_capacity;
    uint64_t deletion_ns; /* When the next one is due; 0: there is none. */
    bool has_cleaner;     /* It starts with the first log that has keys. */
    uint32_t cleaner_timer;
    uint64_t cleaner_flush; /* It waits for this one; 0: it sleeps. */
};

struct kafka_segment {
    int64_t end;
    uint64_t size_bytes;
    uint64_t newest_ns; /* The greatest timestamp. */
};

void kafka_storage_boot(struct kafka_broker *b, struct sim_env *env);
/* The replica of a partition, loaded from the disk if it is not open yet. NULL: out of memory. */
struct kafka_slot *kafka_open_slot(struct kafka_broker *b, struct sim_env *env, uint32_t partition);
/* A config of a partition's topic; without one of its own, the broker's `setting`. */
int64_t kafka_log_config(const struct kafka_broker *b, const struct sim_env *env,
                         uint32_t partition, uint32_t config, uint32_t setting);

/* Append a batch at the end of a log. False after a disk error. */
bool kafka_store(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                 const struct kafka_batch *batch);
/* Called after the log start offset has risen. If the checkpoint has failed, this stops the broker,
 * because an empty log would restart at an older offset. */
void kafka_confirm_start(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot);
/* Called after the appends of a request, which must wait until `flushed` reaches the result. */
uint64_t kafka_flush_stored(struct kafka_broker *b, struct sim_env *env);
void kafka_write_back(struct kafka_broker *b, struct sim_env *env);
/* Flush the logs whose flush.ms is over. */
void kafka_flush_by_time(struct kafka_broker *b, struct sim_env *env);
/* How long it takes to check the logs that the metadata assigns; 0 after a clean shutdown. */
uint64_t kafka_recovery_ns(struct kafka_broker *b, struct sim_env *env);
/* The same for all logs on the disk, in ZooKeeper mode, where the metadata comes later. */
uint64_t kafka_disk_recovery_ns(const struct kafka_broker *b, const struct sim_env *env);
void kafka_flushed(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
void kafka_save_watermarks(struct kafka_broker *b, struct sim_env *env);
/* Stop serving, flush the logs, write the clean-shutdown marker, and end the process. */
void kafka_stop(struct kafka_broker *b, struct sim_env *env);

/* The segment that begins at the offset `start`. */
struct kafka_segment kafka_segment_at(const struct kafka_broker *b, struct sim_env *env,
                                      const struct kafka_replica *r, int64_t start);
/* Delete the segments that exceed retention.ms or retention.bytes. */
void kafka_apply_retention(struct kafka_broker *b, struct sim_env *env);
/* Raise the log start offset. The disk gets the room back after file.delete.delay.ms. */
void kafka_delete_records(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                          int64_t start);
void kafka_delete_files(struct kafka_broker *b, struct sim_env *env);

/* A turn of the cleaner, at its timer. */
void kafka_wake_cleaner(struct kafka_broker *b, struct sim_env *env);
/* Choose how far to clean each log; false if none needs it. */
bool kafka_cleaner_choose(struct kafka_broker *b, struct sim_env *env);
/* Clean them, once they are flushed. */
void kafka_cleaner_clean(struct kafka_broker *b, struct sim_env *env);

#endif
