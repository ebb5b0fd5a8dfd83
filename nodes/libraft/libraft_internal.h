/* Internals of the node kind `libraft`, only for its own files:
 *
 *     libraft.c   the table, boot, events        io.c       the library's network and clock
 *     view.c      what invariants and people see journal.c  its disk: term, vote, log, snapshots
 *     fsm.c       the state machine              load.c     the disk read back at a boot
 *     heap.c      the library's memory           codec.c    messages and records as bytes
 *     api_0_15.c, api_0_22.c                     what differs between the library's versions
 *
 * The library expects callbacks to come later, from an event loop. Here the simulator is the event
 * loop: callbacks that are due are queued while the library runs, and made by libraft_io_settle()
 * at the end of the event.
 *
 * The library demands that term and vote are durable when set_term() and set_vote() return,
 * but a simulated sync takes time. The guarantee is enforced from outside: until the sync that
 * covers the hard state is complete, the node's messages are held back, and no completion reaches
 * the library. */
#ifndef NODES_LIBRAFT_INTERNAL_H
#define NODES_LIBRAFT_INTERNAL_H

#include <raft.h>

#include "nodes/kv/kv.h"
#include "nodes/libraft/libraft.h"

/* Values of raft_message.type, whose names differ between versions. */
enum libraft_message {
    LIBRAFT_APPEND_ENTRIES = 1,
    LIBRAFT_APPEND_ENTRIES_RESULT,
    LIBRAFT_REQUEST_VOTE,
    LIBRAFT_REQUEST_VOTE_RESULT,
    LIBRAFT_INSTALL_SNAPSHOT,
    LIBRAFT_TIMEOUT_NOW,
};

enum libraft_file { LIBRAFT_LOG, LIBRAFT_HARD, LIBRAFT_SNAPSHOT }; /* Files on the disk. */

#define LIBRAFT_SPARE 1 /* Position of the copy of record 0 in LIBRAFT_HARD, LIBRAFT_SNAPSHOT. */
#define LIBRAFT_ADDRESS_MAX 12 /* A node number in decimal. */

struct libraft_request;  /* libraft.c: an operation of a client that waits for its turn. */
struct libraft_op;       /* journal.c: a request that waits for the disk. */
struct libraft_deferred; /* io.c: a callback that is due. */
struct libraft_held;     /* io.c: a message that waits for the hard state. */

struct libraft_node {
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    struct sim_env *env; /* NULL between events. */
    uint32_t first_node; /* Of the group; the library's ids are places in it, from 1. */
    uint32_t group_size;
    bool started;
    bool halted; /* Stopped: the disk lost its hard state, or could not be loaded. */
    raft_io_tick_cb tick;
    raft_io_recv_cb recv;
    unsigned tick_ms;
    raft_term heard_term; /* Of the entries or the snapshot being received; 0: none. */

    /* The state machine. */
    struct kv kv;
    struct libraft_request *requests; /* The last one first. */
    uint64_t reported;                /* Last index given to sim_applied(). */
    bool restored;                    /* The state came from a snapshot: `reported` is behind it. */

    /* The disk. Changes are counted; those up to `durable` have survived a sync. */
    uint64_t written;
    uint64_t covered; /* By the sync under way. */
    uint64_t durable;
    uint64_t hard; /* The change that holds the hard state in force. */
    bool syncing;
    bool failed; /* The disk gave an error: nothing more is written until a restart. */
    raft_term term;
    raft_index next_index; /* Where the next append goes. */
    struct libraft_op *ops_first;
    struct libraft_op *ops_last;

    struct libraft_deferred *deferred_first;
    struct libraft_deferred *deferred_last;
    struct libraft_held *held_first;
    struct libraft_held *held_last;
    uint8_t *scratch; /* To encode in. */
    size_t scratch_bytes;

    uint32_t *voters; /* For the view: group_size at most. */
    uint32_t voter_count;
};

/* ---- api_0_15.c or api_0_22.c, as meson finds the library ---------------------------------- */

/* The library's log in memory: a ring, whose first entry has index offset + 1. */
struct libraft_log {
    const struct raft_entry *entries;
    size_t size;
    size_t front; /* Used: [front, back). */
    size_t back;
    raft_index offset;
    raft_index snapshot_index; /* Of the last snapshot, or 0. */
    raft_term snapshot_term;
};
struct libraft_log libraft_log(const struct raft *raft);
/* A leader's progress for the server at a place of its configuration. */
struct sim_progress libraft_progress(const struct raft *raft, unsigned place);
/* Settings that a version has besides the common ones. */
void libraft_api_configure(struct raft *raft);
/* Fill in members that are the same in every message and therefore not sent. */
void libraft_api_received(struct raft_message *message);
/* Call back for one request that has ended; false if there is none. */
bool libraft_api_call_back(struct raft *raft);
/* Do completions report errors? Otherwise a failed request never completes. */
extern const bool libraft_reports_failed_writes;
/* Does a follower that refuses a deposed leader leave last_log_index unset? The leader steps down
 * before it reads this, but uninitialised memory must not be sent. */
extern const bool libraft_refuses_without_index;

/* ---- libraft.c -------------------------------------------------------------------------- */

/* Answer the client that waits for this entry, if there is one. It must be the last one that the
 * store has applied. */
void libraft_answer(struct libraft_node *node, raft_index index,
                    const struct sim_operation *operation, enum sim_answer answer, uint64_t value);

/* ---- heap.c ----------------------------------------------------------------------------- */

/* Let the library use the memory of this node. Call it before every call into the library. */
void libraft_heap_enter(struct sim_env *env);
/* A buffer to encode in, good until the next call; NULL if the world is full. */
uint8_t *libraft_scratch(struct libraft_node *node, size_t size_bytes);

/* ---- codec.c ---------------------------------------------------------------------------- */

/* Encoders return the size of the encoding. If `bytes` is NULL, they write nothing. */

/* Messages end in a checksum. The decoder allocates what the library will own; on false,
 * nothing is left allocated, and the message is to be dropped. `kind` is type - 1. */
size_t libraft_message_encode(const struct raft_message *message, uint8_t *bytes);
bool libraft_message_decode(struct raft_message *message, uint32_t kind, const uint8_t *bytes,
                            size_t size_bytes);
/* A log entry as a disk record. The decoder borrows: buf points into `bytes`. */
size_t libraft_entry_encode(const struct raft_entry *entry, uint8_t *bytes);
bool libraft_entry_decode(struct raft_entry *entry, const uint8_t *bytes, size_t size_bytes);
/* A snapshot as a disk record. The decoder allocates one buffer and the configuration. */
size_t libraft_snapshot_encode(const struct raft_snapshot *snapshot, uint8_t *bytes);
bool libraft_snapshot_decode(struct raft_snapshot *snapshot, const uint8_t *bytes,
                             size_t size_bytes);
/* Does a record of a file have the checksum it should? */
bool libraft_record_is_whole(enum libraft_file file, const uint8_t *bytes, size_t size_bytes);
/* Term and vote (0: none) as a disk record. */
#define LIBRAFT_HARD_BYTES 24
size_t libraft_hard_encode(raft_term term, raft_id vote, uint8_t bytes[LIBRAFT_HARD_BYTES]);
bool libraft_hard_decode(raft_term *term, raft_id *vote, const uint8_t *bytes, size_t size_bytes);
uint64_t libraft_entry_digest(const struct raft_entry *entry);

/* ---- io.c -------------------------------------------------------------------------------- */

void libraft_io_init(struct libraft_node *node);
void libraft_io_message(struct libraft_node *node, const struct sim_event *event);
void libraft_io_tick(struct libraft_node *node);
void libraft_io_synced(struct libraft_node *node, uint32_t status);
/* Run all due callbacks, start requests that can start, release messages, begin a sync. */
void libraft_io_settle(struct libraft_node *node);

/* ---- fsm.c ------------------------------------------------------------------------------- */

void libraft_fsm_init(struct libraft_node *node);
/* Report entries to the invariants that the library applied without the state machine. */
void libraft_fsm_report(struct libraft_node *node);

/* ---- view.c ------------------------------------------------------------------------------ */

enum libraft_fact { FACT_ROLE, FACT_TERM, FACT_COMMIT, FACT_APPLIED, FACT_LAST, FACT_SNAPSHOT };
#define LIBRAFT_FACT_COUNT 6
extern const struct sim_fact libraft_facts[LIBRAFT_FACT_COUNT];
extern const struct sim_consensus libraft_consensus;
extern const struct sim_replica libraft_replica;

void libraft_publish(struct libraft_node *node);
/* NULL if `index` is not in the log in memory. */
const struct raft_entry *libraft_entry_at(const struct raft *raft, raft_index index);

/* Node number <-> the library's id (0: nobody). */
static inline raft_id libraft_id_of(const struct libraft_node *node, uint32_t number)
{
    const uint32_t place = number - node->first_node; /* Wraps for a lower number. */
    return place < node->group_size ? (raft_id)place + 1 : 0;
}

static inline uint32_t libraft_number_of(const struct libraft_node *node, raft_id id)
{
    return id >= 1 && id <= node->group_size ? node->first_node + (uint32_t)(id - 1) : SIM_NOBODY;
}

#endif
