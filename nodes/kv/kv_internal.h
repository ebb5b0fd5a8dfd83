/* Internals of the key-value store: the words of its rows. */
#ifndef NODES_KV_KV_INTERNAL_H
#define NODES_KV_KV_INTERNAL_H

#include "nodes/kv/kv.h"

enum { VALUE_KEY, VALUE_VALUE, VALUE_WORDS };
/* Address, count, capacity and digest are those of its elements. The digest grows with them, so
 * that comparing the states of two stores takes no longer for long lists. */
enum { LIST_KEY, LIST_ADDRESS, LIST_COUNT, LIST_CAPACITY, LIST_DIGEST, LIST_WORDS };
enum { SESSION_CLIENT, SESSION_SEQUENCE, SESSION_ANSWER, SESSION_RESULT, SESSION_WORDS };
/* What each part of a session's last transaction read: a value, or the length of a list. */
enum { READS_CLIENT, READS_FIRST, READS_WORDS = READS_FIRST + SIM_TXN_PARTS_MAX };

static inline uint64_t *kv_list_elements(const uint64_t *list)
{
    return (uint64_t *)(uintptr_t)list[LIST_ADDRESS];
}

/* The list of `key` in a table of lists, added if there is none, with room for `more` elements;
 * NULL if out of memory; the store then appears unchanged. */
uint64_t *kv_lists_reserve(struct kv_table *lists, struct sim_env *env, uint64_t key,
                           uint64_t more);
void kv_lists_release(struct kv_table *lists, struct sim_env *env);
/* Add an element to a list that has room for it. */
static inline void kv_list_append(uint64_t *list, uint64_t value)
{
    kv_list_elements(list)[list[LIST_COUNT]++] = value;
    list[LIST_DIGEST] = sim_mix64(list[LIST_DIGEST] ^ value);
}

/* ---- objects.c --------------------------------------------------------------------------- */

/* A message log only grows, as a set does, so it is a row of `sets` with this bit in its key. */
#define KV_LOG_KEY (UINT64_C(1) << 63)

struct kv_objects {
    struct kv_table sets;   /* As lists, */
    struct kv_table queues; /* the first value first. */
    struct kv_table counters;
    struct kv_table locks; /* 1: held. */
};

/* The objects, which begin with the first change of any of them; NULL if out of memory. */
struct kv_objects *kv_objects_reserve(struct kv *kv, struct sim_env *env);
void kv_objects_release(struct kv *kv, struct sim_env *env);
/* Apply an operation that changes one of them; as kv_apply(), which deals with the session. */
enum sim_answer kv_objects_change(struct kv *kv, struct sim_env *env,
                                  const struct sim_operation *operation, uint64_t *result);

#endif
