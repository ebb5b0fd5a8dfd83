/* Read and write messages field by field. Both stop at the end of their buffer and set a flag, so
 * that callers check only once, at the end: a message may be corrupt, and an answer may not fit. */
#ifndef NODES_KAFKA_COMMON_WIRE_H
#define NODES_KAFKA_COMMON_WIRE_H

#include "nodes/base/grow.h"
#include "nodes/base/reader.h"
#include "sim/node.h"

#define KAFKA_UNLIMITED INT64_C(9000000000000) /* As milliseconds it fits into nanoseconds. */

/* node_grow() for a typed array, with the size of its elements. */
#define KAFKA_GROW(env, array, capacity, index)                                                    \
    node_grow(env, &(array), &(capacity), index, sizeof *(array))

struct kafka_out {
    uint8_t *bytes;
    uint32_t size;
    uint32_t capacity;
    uint32_t padding; /* Bytes of records that count on the network, but are not in `bytes`. */
    bool full;        /* A field did not fit; it and all later ones are missing. */
};

/* A small message on the stack, which lasts until the end of the block. */
#define KAFKA_OUT(size_bytes)                                                                      \
    ((struct kafka_out){.bytes = (uint8_t[size_bytes]){0}, .capacity = (size_bytes)})

static inline uint8_t *kafka_put_space(struct kafka_out *out, uint32_t size)
{
    if (SIM_UNLIKELY(out->full || out->capacity - out->size < size)) {
        out->full = true;
        return NULL;
    }
    uint8_t *at = out->bytes + out->size;
    out->size += size;
    return at;
}

static inline void kafka_put64(struct kafka_out *out, int64_t value)
{
    uint8_t *at = kafka_put_space(out, 8);
    if (at) {
        sim_put64(at, (uint64_t)value);
    }
}

static inline void kafka_put32(struct kafka_out *out, int32_t value)
{
    uint8_t *at = kafka_put_space(out, 4);
    if (at) {
        sim_put32(at, (uint32_t)value);
    }
}

static inline void kafka_put_bytes(struct kafka_out *out, const void *bytes, uint32_t size)
{
    uint8_t *at = kafka_put_space(out, size);
    if (at && size > 0) {
        memcpy(at, bytes, size);
    }
}

static inline int64_t kafka_take64(struct node_in *in)
{
    return (int64_t)node_take64(in);
}

static inline int32_t kafka_take32(struct node_in *in)
{
    return (int32_t)node_take32(in);
}

#endif
