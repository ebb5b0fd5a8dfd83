/* Encoding of ZooKeeper's messages and disk records. A writer grows as needed. A reader stops at
 * the end of its bytes and sets a flag, so that callers check only once. */
#ifndef NODES_ZOOKEEPER_WIRE_H
#define NODES_ZOOKEEPER_WIRE_H

#include "sim/node.h"

struct zk_bytes { /* Borrowed, unless it comes from zk_copy(). */
    const uint8_t *at;
    uint32_t size;
};

/* Begin with {.env = env}; valid during one event. Without memory it drops what is written. */
struct zk_out {
    struct sim_env *env;
    uint8_t *bytes;
    uint32_t size;
    uint32_t capacity;
};

struct zk_in {
    struct zk_bytes rest;
    bool bad; /* It ended too early; everything read since is 0 or empty. */
};

void zk_put32(struct zk_out *out, uint32_t value);
void zk_put64(struct zk_out *out, uint64_t value);
void zk_put_raw(struct zk_out *out, struct zk_bytes bytes);
void zk_put_bytes(struct zk_out *out, struct zk_bytes bytes); /* Preceded by their size. */
void zk_put_text(struct zk_out *out, const char *text);
void zk_out_release(struct zk_out *out); /* The writer is then empty, and can be used again. */

static inline struct zk_bytes zk_written(const struct zk_out *out)
{
    return (struct zk_bytes){out->bytes, out->size};
}

uint32_t zk_take32(struct zk_in *in);
uint64_t zk_take64(struct zk_in *in);
struct zk_bytes zk_take_bytes(struct zk_in *in);
const char *zk_take_text(struct zk_in *in); /* Points into the input. */

static inline bool zk_more(const struct zk_in *in)
{
    return in->rest.size > 0 && !in->bad;
}

/* Append a checksum of all that was written. */
void zk_seal(struct zk_out *out);
/* A reader of sealed bytes, which is `bad` if the checksum is wrong. */
struct zk_in zk_unseal(struct zk_bytes bytes);

/* A copy in the node's memory, empty if there is no memory. Release it with zk_free(). */
struct zk_bytes zk_copy(struct sim_env *env, struct zk_bytes bytes);
void zk_free(struct sim_env *env, struct zk_bytes bytes);

/* Make room for element `index` of the array that `*array` points to; false without memory. */
bool zk_grow(struct sim_env *env, void *array, uint32_t *capacity, uint32_t index,
             size_t element_bytes);

/* A first-in, first-out queue of byte strings, each with a tag. A zeroed queue is empty. */
struct zk_queue {
    struct zk_item {
        struct zk_item *next;
        uint64_t tag;
        struct zk_bytes bytes;
    } * head, *tail;
};
void zk_queue_push(struct zk_queue *queue, struct sim_env *env, uint64_t tag,
                   struct zk_bytes bytes);
/* Remove the head, which must exist. The caller releases it with sim_release(). */
struct zk_item *zk_queue_pop(struct zk_queue *queue);
void zk_queue_clear(struct zk_queue *queue, struct sim_env *env);

#endif
