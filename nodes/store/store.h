/* The frame of a replicated store: messages, a journal, and the rule that connects them.
 *
 * A packet is a list of 64-bit words with a checksum. A node composes one with store_begin() and
 * store_put(), and then sends it, appends it to its journal, or both. store_send_durable() holds a
 * packet until all earlier records of the journal are synced, so that a node never tells others
 * what a crash could make it forget. After a restart the journal is replayed.
 *
 * Nodes are named by their place in the group. Corrupt messages and torn records are dropped;
 * failed writes and syncs are repeated. The journal is never compacted, and it trusts synced
 * records: a disk that lies, is corrupted or is wiped breaks the guarantees of these stores. */
#ifndef NODES_STORE_STORE_H
#define NODES_STORE_STORE_H

#include "nodes/base/grow.h"
#include "nodes/base/settings.h"
#include "nodes/kv/kv.h"
#include "sim/base/sort.h"
#include "sim/plan/configuration.h"

#define STORE_NODES_MAX 12
#define STORE_PEERS (SIM_NOBODY - 1) /* As a destination: all other members. */

#define STORE_OUTSIDE 0x10000 /* Plus its node number: the address of a node of another group. */

/* A packet that is being read. */
struct store_packet {
    uint32_t kind; /* Index into the kind's message_names. */
    uint32_t from; /* Place of the sender; of a record, the node's own. */
    const uint8_t *at;
    uint32_t left; /* Words not read yet. */
};

/* A growing array in the node's memory. */
struct store_array {
    uint8_t *bytes;
    uint32_t capacity_bytes;
};

struct store_held; /* journal.c */

/* The first member of a node's state. */
struct store {
    struct sim_env *env; /* Of the current event. */
    uint32_t self;
    uint32_t size;
    const struct sim_protocol *protocol; /* Set by `init` to talk to other groups; else NULL. */
    struct kv kv;
    struct kv_table *tables; /* For rows.h: those that the journal keeps; set by `init`. */
    bool started; /* The journal has been replayed. Until then nothing is sent or appended. */
    struct store_array packet; /* The one being composed. */
    uint32_t packet_words;
    uint32_t sealed_words;         /* Its length when its checksum was computed; 0: not yet. */
    struct store_held *first_held; /* Unsynced records and the messages behind them, in order. */
    struct store_held *last_held;
    uint64_t synced;           /* Number of durable records. */
    uint64_t appended;         /* Number of all records. */
    uint64_t written;          /* Number of records that are at least in the page cache. */
    uint64_t sync_interval_ns; /* The least time between two syncs; a kind may set it. */
    uint64_t next_sync_ns;
    bool syncing;
    uint32_t retry_timer;
};

/* A kind's reactions; each gets the node's state. */
struct store_handlers {
    void (*init)(void *state); /* Before the replay; set the first timers in `start`. */
    void (*replay)(void *state, struct store_packet *record);
    void (*start)(void *state);
    void (*message)(void *state, struct store_packet *message);
    void (*other)(void *state, const struct sim_event *event); /* Timers, operations, commands. */
};

/* The body of a kind's `event`. */
void store_event(void *state, struct sim_env *env, const struct sim_event *event,
                 const struct store_handlers *handlers);
/* Define `name` as an `event` that only calls store_event() with these struct store_handlers. */
#define STORE_DEFINE_EVENT(name, ...)                                                              \
    static void name(void *state, struct sim_env *env, const struct sim_event *event)              \
    {                                                                                              \
        static const struct store_handlers handlers = {__VA_ARGS__};                               \
        store_event(state, env, event, &handlers);                                                 \
    }

void store_begin(struct store *s, uint32_t kind);
void store_put(struct store *s, uint64_t word);
void store_put_words(struct store *s, const uint64_t *words, uint32_t count);
void store_put_operation(struct store *s, const struct sim_operation *operation);
#define STORE_PUT(s, ...)                                                                          \
    store_put_words(s, (const uint64_t[]){__VA_ARGS__},                                            \
                    sizeof((uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))
/* Compose a packet from a kind and its words. */
#define STORE_PACKET(s, kind, ...) (store_begin(s, kind), STORE_PUT(s, __VA_ARGS__))
/* Compose a copy of the unread part of a packet. */
void store_copy(struct store *s, struct store_packet packet);

/* The address of any node: its place, if it is a member. */
uint32_t store_address(const struct store *s, uint32_t node);
/* Send the composed packet to an address, or to STORE_PEERS. The node itself gets it at the end of
 * the current event. */
void store_send(struct store *s, uint32_t to);
/* The same once the journal is durable as it is now. */
void store_send_durable(struct store *s, uint32_t to);
/* Append the composed packet to the journal. One sync covers all records that wait for it. */
void store_append(struct store *s);

/* Words beyond the end of a packet read as 0. */
uint64_t store_take(struct store_packet *packet);
void store_take_words(struct store_packet *packet, uint64_t *words, uint32_t count);
struct sim_operation store_take_operation(struct store_packet *packet);

/* Element `index`, zeroed at first; valid until the array grows. NULL if the world has no memory
 * left, which ends the run. */
SIM_NODISCARD static inline void *store_reserve(struct store *s, struct store_array *array,
                                                uint64_t index, size_t element_bytes)
{
    const size_t needed_bytes = (size_t)(index + 1) * element_bytes;
    if (SIM_UNLIKELY(needed_bytes > array->capacity_bytes) &&
        !node_enlarge(s->env, &array->bytes, &array->capacity_bytes, needed_bytes - 1, 1)) {
        return NULL;
    }
    return array->bytes + needed_bytes - element_bytes;
}

/* Apply the next operation of the agreed order to `kv`, and answer its client if `answers`. */
void store_apply(struct store *s, const struct sim_operation *operation, bool answers);
void store_answer_read(struct store *s, const struct sim_operation *operation);
extern const struct sim_replica store_replica; /* Shows `kv`. */

/* Refuses a group of more than STORE_NODES_MAX nodes. `store_configuration` does only this. */
void store_review(const struct sim_plan *plan, uint32_t group, struct sim_review *review);
extern const struct sim_configuration store_configuration;
/* Does a workload or script ask the group for this function? */
bool store_is_asked(const struct sim_plan *plan, uint32_t group, uint32_t function);
/* Do the scenario's "faults" include a crash? */
bool store_has_crash(const struct sim_plan *plan);

/* Equal operations have equal digests. */
uint64_t store_digest(const struct sim_operation *operation);

static inline uint32_t store_majority(const struct store *s)
{
    return s->size / 2 + 1;
}

/* The size of a set of places, which has a bit for each. */
static inline uint32_t store_count(uint32_t places)
{
    return (uint32_t)__builtin_popcount(places);
}

/* A value of a setting that is a duration or a range of durations, drawn at random. */
uint64_t store_duration_ns(struct store *s, uint32_t setting);

/* Rows of a kind's settings. */
#define STORE_DURATION(name_, ms, summary_)                                                        \
    NODE_DURATION(name_, (ms)*SIM_MS, SIM_MS, 3600 * SIM_S, summary_)
#define STORE_RANGE(name_, low_ms, high_ms, summary_)                                              \
    NODE_RANGE(name_, DURATION_RANGE, (low_ms)*SIM_MS, (high_ms)*SIM_MS, SIM_MS, 3600 * SIM_S,     \
               summary_)
#define STORE_PERIOD(name_, ns, least_ns, summary_)                                                \
    NODE_DURATION(name_, ns, least_ns, 365 * 86400 * SIM_S, summary_)

#endif
