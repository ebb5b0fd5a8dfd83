/* A replicated store of registers, lists, sets, queues, counters and locks: the deterministic state
 * machine that consensus kinds share.
 *
 * Keys and values are 64-bit numbers; a register's value 0 means "absent". Equal operations
 * applied in equal order give equal states, answers and encodings on every node: nothing depends
 * on addresses, and rows are kept, and encoded, in the order of their insertion.
 *
 * Sessions make retries safe (Ongaro's dissertation, section 6.3): the store remembers for
 * each client the sequence and the answer of its last operation. This memory is part of the
 * replicated state. For a read of a list or set, its length is enough, since they only grow.
 * Sessions are never dropped, since a client may return at any time, and there are only as many as
 * clients in the scenario. */
#ifndef NODES_KV_KV_H
#define NODES_KV_KV_H

#include "nodes/kv/table.h"

/* The objects that it keeps, for a kind's `objects`. */
#define KV_OBJECTS                                                                                 \
    (UINT32_C(1) << SIM_OBJECT_REGISTER | UINT32_C(1) << SIM_OBJECT_LIST |                         \
     UINT32_C(1) << SIM_OBJECT_SET | UINT32_C(1) << SIM_OBJECT_QUEUE |                             \
     UINT32_C(1) << SIM_OBJECT_COUNTER | UINT32_C(1) << SIM_OBJECT_LOCK |                          \
     UINT32_C(1) << SIM_OBJECT_LOG)

struct kv {
    struct kv_table values;     /* key, value */
    struct kv_table lists;      /* key, and where its elements are */
    struct kv_table sessions;   /* client, sequence, answer, result */
    struct kv_table reads;      /* client, what the parts of its last transaction read */
    bool without_sessions;      /* A planted bug: every retry is applied again. */
    struct kv_objects *objects; /* Sets, queues, counters, locks; NULL until one is changed. */
};

/* An empty store. All memory comes from the sim_alloc() of the node whose `env` is given. */
void kv_init(struct kv *kv);
void kv_release(struct kv *kv, struct sim_env *env);
/* Forget all sessions: a planted bug. */
void kv_forget_sessions(struct kv *kv, struct sim_env *env);

/* Apply the next operation of the agreed order; a transaction is applied as a whole or not at all.
 *
 * The answer is SIM_ANSWER_OK, or SIM_ANSWER_FAILED for a CAS that saw another value, an ACQUIRE of
 * a lock that is held and a RELEASE of one that is free. *result is the value that was read or
 * dequeued, the length of a list or set that was read, 0 for a transaction, else the value that was
 * written or added.
 * If a session's last operation comes again, it changes nothing and gets the remembered answer. An
 * older one is SIM_ANSWER_REFUSED: its client no longer waits for it. *took_effect is true for an
 * operation applied for the first time. SIM_ANSWER_REFUSED with nothing changed also if there is no
 * memory (the run ends then), or if the function is unknown or the sequence 0. */
enum sim_answer kv_apply(struct kv *kv, struct sim_env *env, const struct sim_operation *operation,
                         uint64_t *result, bool *took_effect);

/* Answer an operation that reads one object from the present state, without a log entry or a
 * session: *result as above, for kv_reply(). False for other functions. */
bool kv_query(const struct kv *kv, const struct sim_operation *operation, uint64_t *result);

/* Send the client the answer to the operation that kv_apply() or kv_query() handled last, with all
 * the words that its function has (sim/operation.h). */
void kv_reply(const struct kv *kv, struct sim_env *env, const struct sim_operation *operation,
              enum sim_answer answer, uint64_t result);

/* The value of a register, 0 if absent; not a client's read. */
uint64_t kv_get(const struct kv *kv, uint64_t key);
/* The elements of a list, *count of them; NULL if there are none. Valid until a change. */
const uint64_t *kv_list(const struct kv *kv, uint64_t key, uint64_t *count);

/* The elements of a set, in the order in which they were added; as for a list. */
const uint64_t *kv_set(const struct kv *kv, uint64_t key, uint64_t *count);
uint64_t kv_counter(const struct kv *kv, uint64_t key);

/* The registers and lists one by one, to compare nodes; valid until a change. */
size_t kv_item_count(const struct kv *kv);
void kv_item(const struct kv *kv, size_t i, struct sim_item *item);

/* Bytes, little-endian: the number of registers, their rows, the number of sessions, their rows.
 * If there are lists, or were transactions, the first number has its top bit set, and then come
 * the number of lists, of each its key, its length and its elements, and the number of sessions
 * with a transaction and their rows. If there are other objects, the second bit is set, and sets
 * and queues follow as lists, counters and locks as registers. */
size_t kv_encoded_bytes(const struct kv *kv);
/* Encode into exactly kv_encoded_bytes() bytes. */
void kv_encode(const struct kv *kv, uint8_t *bytes);
/* Digest of the encoded store, without encoding it. */
uint64_t kv_digest(const struct kv *kv);
/* Replace the state of an initialised store. SIM_EINVAL for malformed bytes, SIM_ENOMEM; then
 * nothing changes. */
SIM_NODISCARD enum sim_status kv_decode(struct kv *kv, struct sim_env *env, const uint8_t *bytes,
                                        size_t size_bytes);

#endif
