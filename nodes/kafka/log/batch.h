/* A record batch, in messages and on disk:
 *
 *     | base offset 8 | leader epoch 4 | checksum 4 | count 4 | flags 4 | producer id 8 |
 *     | producer epoch 4 | base sequence 4 | created 8 | value size 4 | a word of 8 for each record
 *
 * A batch for a compacted topic continues with a key of 8 for each record. If the cleaner removes a
 * record, its word stays, and its key becomes KAFKA_REMOVED.
 *
 * These are the fields of Kafka's own header that replication needs. A record is a unique word;
 * its payload is not stored, but counts as padding, so that a batch has its real size on the
 * network and on the disk. Unlike Kafka's, the checksum also covers offset and epoch. */
#ifndef NODES_KAFKA_LOG_BATCH_H
#define NODES_KAFKA_LOG_BATCH_H

#include "nodes/kafka/common/wire.h"

#define KAFKA_BATCH_HEADER 52
#define KAFKA_BATCH_RECORDS 2000 /* At most. */
#define KAFKA_BATCH_BYTES_MAX (KAFKA_BATCH_HEADER + 16 * KAFKA_BATCH_RECORDS)

/* A control batch is the marker that ends a producer's transaction in a partition: one record, 1
 * for a commit and 0 for an abort, with the coordinator's epoch in place of the sequence. */
enum kafka_batch_flag {
    KAFKA_BATCH_TRANSACTIONAL = 1,
    KAFKA_BATCH_CONTROL = 2,
    KAFKA_BATCH_KEYED = 4,
    KAFKA_BATCH_CLEANED = 8,   /* The cleaner has passed it, so there may be a gap before it. */
    KAFKA_BATCH_VERSION_1 = 16 /* Of its transaction. In Kafka the request's version says so. */
};

#define KAFKA_REMOVED UINT64_MAX

struct kafka_batch {
    int64_t base; /* Offset of the first record. */
    int32_t epoch;
    uint32_t count;
    uint32_t flags;
    int64_t producer; /* -1: not idempotent. */
    int32_t producer_epoch;
    int32_t sequence;      /* Of the first record. */
    uint64_t created_ns;   /* By the producer's wall clock. */
    uint32_t value_bytes;  /* Size of the value of each record; 0: that of its word. */
    const uint8_t *values; /* Borrowed: `count` words. */
    const uint8_t *keys;   /* As many if it is KAFKA_BATCH_KEYED; else NULL. */
    /* The bytes that it was read from, or NULL. Set this to NULL when you change another field. */
    const uint8_t *encoded;
};

/* The bytes of the layout above. */
static inline uint32_t kafka_batch_bytes(const struct kafka_batch *batch)
{
    return KAFKA_BATCH_HEADER + (batch->keys ? 16 : 8) * batch->count;
}

static inline uint64_t kafka_batch_key(const struct kafka_batch *batch, uint32_t i)
{
    return sim_get64(batch->keys + 8 * (size_t)i);
}

static inline bool kafka_batch_has(const struct kafka_batch *batch, uint32_t i)
{
    return !batch->keys || kafka_batch_key(batch, i) != KAFKA_REMOVED;
}

static inline uint64_t kafka_batch_value(const struct kafka_batch *batch, uint32_t i)
{
    return sim_get64(batch->values + 8 * (size_t)i);
}

/* May it be the next in a log that ends at `end`? */
static inline bool kafka_batch_follows(const struct kafka_batch *batch, int64_t end)
{
    return batch->base == end || (batch->base > end && (batch->flags & KAFKA_BATCH_CLEANED));
}

/* Load the start of a batch on a disk, or NULL, into the processor's cache. */
static inline void kafka_batch_prefetch(const uint8_t *bytes)
{
    __builtin_prefetch(bytes);
    __builtin_prefetch((const void *)((uintptr_t)bytes + 64));
}

/* The records that the cleaner has left. */
uint32_t kafka_batch_records(const struct kafka_batch *batch);
/* The size in bytes of the batch in Kafka's format (magic 2, no compression or headers), */
uint32_t kafka_batch_size(const struct kafka_batch *batch);
/* and if it had `count` records. */
uint32_t kafka_batch_size_of(const struct kafka_batch *batch, uint32_t count);
/* By how much that exceeds the layout above. */
uint32_t kafka_batch_padding(const struct kafka_batch *batch);
/* Append the batch, and add the rest of its real size to the padding of `out`. */
void kafka_batch_write(struct kafka_out *out, const struct kafka_batch *batch);
/* False if it is cut off or its checksum is wrong. */
bool kafka_batch_read(struct node_in *in, struct kafka_batch *batch);
/* The same for a batch whose checksum is known to be right. */
void kafka_batch_view(const uint8_t *bytes, struct kafka_batch *batch);
/* The sequence of the last record; after 2^31 - 1 comes 0. */
int32_t kafka_batch_last_sequence(const struct kafka_batch *batch);

#endif
