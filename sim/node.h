/* The node interface: what an implementation of a protocol is compiled against.
 *
 * A node kind is a constant table. A node does no I/O and has no global state: each call passes it
 * one event, and an environment through which it requests effects. Its state is one zeroed block of
 * `state_bytes` and the memory that it got from sim_alloc(). A crash loses both, and the disk
 * writes that were not synced. nodes/echo/ is the commented example.
 *
 * Messages and disk records are blocks of bytes: encode with sim_put64() and its kin
 * (sim/base/base.h), so that every architecture sees the same bytes; never copy a struct. */
#ifndef SIM_NODE_H
#define SIM_NODE_H

#include "sim/operation.h"

struct sim_env; /* The node's window on its world; valid only during the call. */

#define SIM_NOBODY UINT32_MAX /* No node; also "no vote". */
#define SIM_FACTS_MAX 256     /* Of a kind. */
#define SIM_SETTINGS_MAX 256  /* Of a kind. */
#define SIM_TIMERS_MAX 65535  /* Per node; timers are numbered from 0. */
#define SIM_FILES_MAX 65535   /* The same. */
#define SIM_NO_OBJECTS (UINT32_C(1) << 31)

/* ---- Answers to client operations ---------------------------------------------------- */

enum sim_answer {
    SIM_ANSWER_OK,         /* Done; what was read is as in sim/operation.h. */
    SIM_ANSWER_FAILED,     /* Definitely not done (CAS saw another value). */
    SIM_ANSWER_NOT_LEADER, /* Not done here; `value` names a better node or SIM_NOBODY. */
    SIM_ANSWER_REFUSED,    /* Definitely not done, try elsewhere or later (no quorum, ...). */
    SIM_ANSWER_IN_DOUBT,   /* Only from sim_call(): no node answered, so the outcome is unknown. */
};

/* ---- Events ------------------------------------------------------------------------- */

enum sim_event_kind {
    SIM_EVENT_BOOT,      /* Started: the state is zeroed, the disk is what survived. */
    SIM_EVENT_MESSAGE,   /* from, message_kind, data, size_bytes */
    SIM_EVENT_TIMER,     /* timer */
    SIM_EVENT_SYNCED,    /* token, status: the disk finished a sim_disk_sync() */
    SIM_EVENT_OPERATION, /* operation */
    SIM_EVENT_RESUME,    /* A pause is over; time has jumped. */
    SIM_EVENT_CONFIGURE, /* An administrator changed a setting: read settings again. */
    SIM_EVENT_COMMAND,   /* A scenario asks: command (index in the kind's table), with peers */
    SIM_EVENT_ANSWER, /* To a sim_call(): token, status (enum sim_answer), data: words of 8 bytes */
    SIM_EVENT_CLOSED, /* from: that machine has closed or refused a connection, because its process
                       * has ended. Messages sent to it may be lost. Only for kinds with
                       * `hears_closing`. */
};                    /* Later versions may add kinds: ignore unknown ones. */

/* Messages that nodes of several kinds send to each other: a constant table that both ends include.
 * A kind lists the protocols that it speaks. */
struct sim_protocol {
    const char *name;
    const char *const *messages; /* Their names; NULL-terminated, at most 256. */
};

struct sim_event {
    uint32_t kind; /* enum sim_event_kind */
    uint32_t from; /* The sender; of a command the first of its peers, SIM_NOBODY if none. */
    uint32_t message_kind; /* Index into the messages of `protocol`, else into message_names. */
    uint32_t size_bytes;
    const struct sim_protocol *protocol; /* NULL: the kind's own. */
    const uint8_t *data; /* Borrowed for the call. May be corrupt: check every length. */
    uint32_t timer;
    uint32_t command;
    uint64_t peers; /* Of a command: a bit for each of the group's first 64 places. */
    uint64_t token;
    uint32_t status;                       /* enum sim_status */
    const struct sim_operation *operation; /* Borrowed for the call. */
};

/* ---- Effects ------------------------------------------------------------------------ */

uint32_t sim_self(const struct sim_env *env);                     /* This node's number, from 0. */
uint32_t sim_group_size(const struct sim_env *env);               /* Size of this node's group. */
uint32_t sim_group_member(const struct sim_env *env, uint32_t i); /* Node number of member i. */
/* The same for another group, which a setting of type SIM_SETTING_GROUP names. */
uint32_t sim_group_size_of(const struct sim_env *env, uint32_t group);
uint32_t sim_group_member_of(const struct sim_env *env, uint32_t group, uint32_t i);
uint32_t sim_zone(const struct sim_env *env, uint32_t node); /* The number of any node's zone. */

/* Send a copy of `data`. The network may lose or delay it, and the sender is not told.
 * `message_kind` is an index into the kind's message_names. A node must not send to itself. */
void sim_send(struct sim_env *env, uint32_t to, uint32_t message_kind, const void *data,
              uint32_t size_bytes);
/* The same with a message of a protocol that this node's kind lists; `message` is an index into its
 * messages. If the receiver's kind does not list the protocol, the message is dropped. */
void sim_send_as(struct sim_env *env, uint32_t to, const struct sim_protocol *protocol,
                 uint32_t message, const void *data, uint32_t size_bytes);
/* The same for a message with `padding_bytes` more of payload whose content does not matter. They
 * count for bandwidth, packets, cpu time and dollars, but the receiver gets only `data`. */
void sim_send_padded(struct sim_env *env, uint32_t to, const struct sim_protocol *protocol,
                     uint32_t message, const void *data, uint32_t size_bytes,
                     uint32_t padding_bytes);

/* Ask another group to do an operation, as clients of a workload do: one member after another, the
 * leader if one names it, until there is an answer or the attempts are used up. SIM_EVENT_ANSWER
 * follows exactly once, unless this node crashes first. Any number of calls may be open.
 *
 * Set function, key, value and expected of `what`; its client and sequence are filled in.
 * `patience` may be NULL: 10 attempts of 1 s, 50 ms apart. `cause` is the client's operation on
 * whose behalf the node asks, so that recordings show the call under it; NULL: none. */
struct sim_patience {
    uint64_t timeout_ns; /* Of an attempt; more than 0. */
    uint64_t backoff_ns; /* Between two attempts; varied at random by up to half. */
    uint32_t attempts;   /* At least 1. */
};
void sim_call(struct sim_env *env, uint64_t token, uint32_t group, const struct sim_operation *what,
              const struct sim_patience *patience, const struct sim_operation *cause);

/* Set a timer to fire once after a delay, measured by the node's own monotonic clock; this replaces
 * an earlier setting. Postponing a timer repeatedly is cheap. A node may use any numbers from 0;
 * those that the kind has names for come first. */
void sim_timer_set(struct sim_env *env, uint32_t timer, uint64_t delay_ns);
void sim_timer_cancel(struct sim_env *env, uint32_t timer);
/* Reserve `count` consecutive timers, and return the number of the first: for components, which
 * cannot know which timers the rest of the node uses. Called when the node boots; the same calls
 * give the same numbers. */
uint32_t sim_timers(struct sim_env *env, uint32_t count);

uint64_t sim_monotonic_ns(const struct sim_env *env);  /* Drifts, never steps back. */
uint64_t sim_wall_ns(const struct sim_env *env);       /* Drifts, steps, is synchronised. */
uint64_t sim_wall_error_ns(const struct sim_env *env); /* The bound the clock claims. */

/* Random numbers from the node's own stream. */
uint32_t sim_random_u32(struct sim_env *env);
uint64_t sim_random_between(struct sim_env *env, uint64_t low, uint64_t high);

/* Zeroed memory, which a crash frees. NULL if the world has no memory left: the run then ends with
 * an error when the node returns, so a node may simply return. */
SIM_NODISCARD void *sim_alloc(struct sim_env *env, size_t size_bytes);
void sim_release(struct sim_env *env, void *block);

/* The same for data that rarely changes once written, such as log entries: snapshots of the world
 * copy only the changed parts. A node that writes to such memory must call sim_will_write() for it
 * during the same event, before or after the write; a block allocated during this event needs no
 * call. */
SIM_NODISCARD void *sim_alloc_cold(struct sim_env *env, size_t size_bytes);
void sim_will_write(struct sim_env *env, const void *memory, size_t size_bytes);

/* The disk: files of numbered records, written to a cache and made durable by a sync.
 *
 * `label` describes a record to the invariants, and only to them: (term, digest) of a log entry,
 * (term, vote + 1 or 0) of a hard state, (index, term) of a snapshot. A node cannot read labels
 * back; after a crash it has the bytes, perhaps torn or corrupt.
 *
 * A node may use any number of files, numbered from 0. Positions of a file are contiguous: write at
 * or below sim_disk_end(), or anywhere into an empty file. Writing an existing position replaces
 * the record. */
struct sim_label {
    uint64_t a;
    uint64_t b;
};

/* SIM_OK, or SIM_ENOSPC / SIM_EIO with nothing changed. */
SIM_NODISCARD enum sim_status sim_disk_write(struct sim_env *env, uint32_t file, uint64_t position,
                                             const void *data, uint32_t size_bytes,
                                             struct sim_label label);
/* The same for a record with `padding_bytes` more, which count for the capacity and the time of a
 * sync, but are neither stored nor read back. */
SIM_NODISCARD enum sim_status sim_disk_write_padded(struct sim_env *env, uint32_t file,
                                                    uint64_t position, const void *data,
                                                    uint32_t size_bytes, uint32_t padding_bytes,
                                                    struct sim_label label);
void sim_disk_truncate(struct sim_env *env, uint32_t file, uint64_t from);  /* Drop >= from. */
void sim_disk_discard(struct sim_env *env, uint32_t file, uint64_t before); /* Drop < before. */
/* Replace the records below `before` with at most as many, which then end there. This is atomic and
 * at once durable, like the rename of a file that was written and synced in the background. It is
 * possible only if the old records are durable, and the disk is not full. */
struct sim_disk_record {
    const void *data;
    uint32_t size_bytes, padding_bytes;
    struct sim_label label;
};
bool sim_disk_can_swap(const struct sim_env *env, uint32_t file, uint64_t before);
void sim_disk_swap(struct sim_env *env, uint32_t file, uint64_t before,
                   const struct sim_disk_record *records, uint32_t count);
/* Make durable all that was written before this call. SIM_EVENT_SYNCED(token) reports completion,
 * in the order of the calls. After a failed sync the writes that it covered may or may not be
 * durable. */
void sim_disk_sync(struct sim_env *env, uint64_t token);
/* Only while booting: sync at once what a killed process left in the cache, and then drop the
 * cache, which still shows what a failed sync has lost. A node that recovers without this takes
 * those records for durable. False if the sync fails. */
SIM_NODISCARD bool sim_disk_sync_at_boot(struct sim_env *env);
uint64_t sim_disk_begin(const struct sim_env *env, uint32_t file); /* First position. */
uint64_t sim_disk_end(const struct sim_env *env, uint32_t file);   /* One past the last. */
/* The record's bytes, NULL if there is none (a hole left by a fault). Valid until changed. */
const uint8_t *sim_disk_read(const struct sim_env *env, uint32_t file, uint64_t position,
                             uint32_t *size_bytes);

/* Answer a client's operation, which this node received itself or through another node. At most one
 * answer reaches the client; a late or second one is dropped. */
void sim_reply(struct sim_env *env, uint32_t client, uint64_t sequence, enum sim_answer answer,
               uint64_t value);
/* The same with an answer of any number of words, such as a list or the reads of a transaction. */
void sim_reply_words(struct sim_env *env, uint32_t client, uint64_t sequence,
                     enum sim_answer answer, const uint64_t *words, uint32_t count);

/* Publish a fact: `fact` is an index into the kind's facts. Unchanged values cost nothing. */
void sim_publish(struct sim_env *env, uint32_t fact, int64_t value);

/* Report that the node does not carry out the command of the current event. */
void sim_refuse_command(struct sim_env *env);

/* Report that the state machine applied log entry `index`, before it applies the next one.
 * `operation` is the entry's (NULL for the protocol's own entries). `took_effect` is false for a
 * duplicate, whose (client, sequence) was applied before. */
void sim_applied(struct sim_env *env, uint64_t index, uint64_t term, uint64_t digest,
                 const struct sim_operation *operation, bool took_effect);

/* Report that a client's read is answered from the state as of log entry `index`, without a log
 * entry of its own. `leased`: without asking other nodes, because a lease excludes any other
 * leader. */
void sim_read_served(struct sim_env *env, const struct sim_operation *operation, uint64_t index,
                     bool leased);

/* Report that a leader tells `target` to campaign at once, even though the other nodes hear from a
 * leader. `answers`: the leader has recently heard from `target`. */
void sim_handed_over(struct sim_env *env, uint32_t target, bool answers);

/* Write a line to the node's own log, which recordings keep. The line is not part of the trace, so
 * two runs are equal even if their lines differ. */
void sim_log(struct sim_env *env, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Tell the check `message_storm` of an operation that the node starts by itself, such as the
 * renewal of a lease. */
void sim_count_work(struct sim_env *env);

/* End the process after the current event, until the node is started again. Its machine keeps
 * running: it keeps all disk writes, synced or not, and closes the connections. */
void sim_exit(struct sim_env *env);

/* Abort the node after an error that it cannot recover from, such as a broken internal invariant.
 * Does not return. The run ends with a violation of crash_free that contains this message. Failures
 * whose messages differ only in numbers count as the same cause. A failed assert() is treated
 * alike. */
_Noreturn void sim_fail(struct sim_env *env, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* ---- Settings, facts, bugs ---------------------------------------------------------- */

enum sim_setting_type {
    SIM_SETTING_BOOL,
    SIM_SETTING_COUNT,
    SIM_SETTING_DURATION,       /* nanoseconds */
    SIM_SETTING_DURATION_RANGE, /* nanoseconds, low .. high: "150ms..300ms" */
    SIM_SETTING_SIZE,           /* bytes */
    SIM_SETTING_CHOICE,         /* index into choices */
    SIM_SETTING_TEXT,           /* for sim_setting_text(); -1: none */
    SIM_SETTING_GROUP,          /* another group's number; -1: none */
};

struct sim_value { /* Scalars have low == high. */
    int64_t low;
    int64_t high;
};

struct sim_setting {
    const char *name;          /* The field's own name: "election_timeout". */
    uint32_t type;             /* enum sim_setting_type */
    struct sim_value standard; /* The default. */
    int64_t minimum;           /* TEXT, GROUP: 0 if it must be set, else -1. */
    int64_t maximum;
    const char *const *choices; /* NULL-terminated, for SIM_SETTING_CHOICE. */
    const char *summary;        /* A sentence. */
    bool starts; /* TEXT: it names a program to start, which only a trusted scenario may do. */
    const struct sim_protocol *protocol; /* GROUP: its nodes must speak this; NULL: any group. */
    uint32_t objects; /* GROUP: it must keep these objects, a bit for each enum sim_object. */
};

int64_t sim_setting(const struct sim_env *env, uint32_t setting); /* Its low value. */
const char *sim_setting_text(const struct sim_env *env,
                             uint32_t setting); /* "" if there is none. */
struct sim_value sim_setting_range(const struct sim_env *env, uint32_t setting);
bool sim_bug(const struct sim_env *env, uint32_t bug); /* Is this planted bug on? */

struct sim_fact {
    const char *name;          /* "role", "term", "commit", ... */
    const char *const *values; /* NULL-terminated names of 0, 1, 2, ..., or NULL: a number. */
};

/* The `values` of a fact that is a node's number, -1 for none. It is an empty list of names. */
extern const char *const sim_fact_is_node[];

struct sim_planted_bug {
    const char *name;    /* The catalogue's: "R01_old_term_commit". */
    const char *summary; /* A sentence: what the node does wrong. */
    const char *source;  /* The real bug that it imitates. */
    const char *check;   /* The check meant to catch it, by its name in a scenario. */
};

/* ---- What invariants may see -------------------------------------------------------- */

enum sim_role { SIM_ROLE_NONE, SIM_ROLE_FOLLOWER, SIM_ROLE_CANDIDATE, SIM_ROLE_LEADER };

struct sim_entry_id {
    uint64_t term;
    uint64_t digest; /* Of the entry's content; equal content, equal digest, on every node. */
};

struct sim_view {
    uint64_t term;
    uint32_t vote;        /* SIM_NOBODY if none. */
    uint32_t role;        /* enum sim_role; a pre-candidate is a follower. */
    bool asks_first;      /* PreVote: it raises the term only if a majority would vote for it. */
    uint64_t first_index; /* Of the log in memory; last_index + 1 if it is empty. */
    uint64_t last_index;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t snapshot_index; /* 0 if none. */
    uint64_t snapshot_term;
    uint64_t snapshot_config_index; /* Of the entry with the configuration that the snapshot has. */
    const uint32_t *voters;         /* Of the configuration in force; node numbers. */
    uint32_t voter_count;
    /* While two configurations are in force at once (joint consensus): the old voters, of which a
     * majority must agree as well. 0 otherwise. */
    uint32_t old_voter_count;
    const uint32_t *old_voters;
    uint64_t config_index; /* Of the entry with that configuration; 0 if it is the first one. */
};

struct sim_progress { /* What a leader knows of a peer: indices of log entries. */
    uint64_t match;   /* The peer's log is known to be equal up to here. */
    uint64_t next;    /* The next entry to send it. */
};

/* Implemented by kinds with a replicated log, so that the same invariants check all of them. */
struct sim_consensus {
    uint32_t log_file;      /* Disk file whose position is the log index. */
    uint32_t hard_file;     /* Disk file whose record 0 is (term, vote). */
    uint32_t snapshot_file; /* Disk file whose records are copies of a snapshot: (index, term). */
    void (*view)(const void *state, struct sim_view *view); /* Writes all of it. */
    /* False if `index` is not in the log (compacted, or beyond its end). */
    bool (*entry)(const void *state, uint64_t index, struct sim_entry_id *id);
    /* A leader's progress for nodes first .. first + count - 1, in that order; elements of unknown
     * peers stay unchanged. One call covers all peers, as it is made after every event. */
    void (*progress)(const void *state, uint32_t first, uint32_t count, struct sim_progress *peers);
    /* Digest of the state machine, with its sessions, after applied_index entries: equal states
     * have equal digests on every node. NULL: not available. */
    uint64_t (*state_digest)(const void *state);
};

/* A register or a list that a node holds. */
struct sim_item {
    bool list;
    uint64_t key;
    const uint64_t *words; /* A register's value, or a list's elements. */
    uint64_t count;        /* Of a register 1. */
};

/* Implemented by kinds that keep all the registers and lists of sim/operation.h on each node. */
struct sim_replica {
    size_t (*count)(const void *state); /* How many items; a register of value 0 may be one. */
    void (*item)(const void *state, size_t i, struct sim_item *item);
    /* Has the node stopped serving permanently, for example because of its disk? NULL: never. */
    bool (*halted)(const void *state);
    /* Does the node discard old records, so that a full disk is its own fault? NULL: no. */
    bool (*compacts)(const void *state);
};

/* ---- Checks of a kind's own ------------------------------------------------------------- */

/* A notification from nodes to their checks, such as "charged" with the fields "order" and
 * "amount". Unless `quiet`, recordings show it as an event. */
struct sim_tell_info {
    const char *name;
    const char *const *fields; /* NULL-terminated; NULL: none. */
    bool quiet;
};
#define SIM_DESCRIBED_WORDS 8 /* See `describe_tell` of struct sim_node_kind. */
/* `tell` is an index into the kind's tells; a word for each of its fields. */
void sim_tell(struct sim_env *env, uint32_t tell, const uint64_t *words, uint32_t count);

/* Report to the checks of `group` (SIM_NOBODY: the node's own): for client libraries, which run in
 * nodes of any kind. The kind of that group defines the type of `observation`. */
void sim_observe(struct sim_env *env, uint32_t group, const void *observation);

struct sim_told {
    const struct sim_node_kind *kind; /* Of the notifying node. Checks are notified by their own
                                       * group and by the groups that its settings name. */
    uint32_t node;
    uint32_t tell;
    const uint64_t *words; /* Borrowed for the call. */
    uint32_t count;
};

struct sim_checker;     /* One check of one group, see sim/check/checker.h. */
struct sim_history_row; /* sim/client/history.h */

/* A number that a check measures, such as how many writes were lost, for reports and for a
 * scenario's answer. */
struct sim_figure {
    const char *name; /* "acked_lost" */
    const char *summary;
    bool is_time;  /* In nanoseconds. */
    bool is_share; /* In parts per million. */
};

#define SIM_ASK_LATER (SIM_NOBODY - 1)

/* A property of a group, checked by code next to that of its nodes. `state` is zeroed memory of the
 * check alone, which outlives crashes. Functions may be NULL. */
struct sim_check_kind {
    const char *name;    /* "charged_once"; none of those in sim/plan/checks.h. */
    const char *summary; /* A sentence for `fallacy list checks`. */
    size_t state_bytes;
    void (*told)(void *state, struct sim_checker *checker, const struct sim_told *told);
    /* A client's operation on the group has ended; borrowed for the call. */
    void (*ended)(void *state, struct sim_checker *checker, const struct sim_history_row *row);
    /* All nodes are healed, and clients have stopped. Returns the operation, one without arguments,
     * to do at `node` next; SIM_NOBODY: the check needs no more from the node; SIM_ASK_LATER: it
     * waits for the node, without an operation. Called periodically until the check needs no more
     * from any node, or the time `settle` is up. */
    uint32_t (*asks)(void *state, struct sim_checker *checker, uint32_t node);
    /* The run is over, unless it was cut short. */
    void (*finish)(void *state, struct sim_checker *checker);
    const struct sim_figure *figures;
    uint32_t figure_count;
    /* `node` has called sim_observe() for this group. Other checks may build on what this one
     * records, so this function is called even if no verdict is wanted. */
    void (*observed)(void *state, struct sim_checker *checker, uint32_t node,
                     const void *observation);
    uint32_t promises; /* About the kind's `logs`: a set of enum sim_promise. */
    /* Some settings or faults violate it by design, as acks=1 loses records. */
    bool is_trade_off;
    /* Its violation quotes a program, so another text is another failure. */
    bool quotes;
    /* It reads all registers at the end, so clients must leave some of their writes in place. */
    bool retires_keys;
};

/* ---- The kind ----------------------------------------------------------------------- */

struct sim_node_kind {
    const char *name;
    const char *summary; /* A sentence for `fallacy list nodes`. */
    size_t state_bytes;
    void (*event)(void *state, struct sim_env *env, const struct sim_event *event);
    const char *const *message_names; /* NULL-terminated; NULL: it sends none of its own. */
    const char *const *timer_names;   /* NULL-terminated; NULL: they have none. */
    const struct sim_setting *settings;
    uint32_t setting_count;
    const struct sim_fact *facts; /* By convention "role" and "term" come first, if any. */
    uint32_t fact_count;
    const struct sim_planted_bug *bugs;
    uint32_t bug_count;
    const char *const *commands; /* NULL-terminated, or NULL: "transfer_leadership", ... */
    const struct sim_consensus *consensus; /* NULL if it is not one. */
    const struct sim_replica *replica;     /* NULL if it is not one. */
    bool streams; /* Messages travel on streams by default, not as datagrams. */
    const struct sim_tell_info *tells;
    uint32_t tell_count;
    const struct sim_check_kind *checks; /* Of its own. */
    uint32_t check_count;
    /* For kinds with resources outside of the world, such as a process: release them, because the
     * node has crashed or the run is over. Worlds with such nodes cannot be restored from
     * snapshots. NULL: no such resources. */
    void (*stopped)(void *state);
    const struct sim_protocol *const *protocols; /* NULL-terminated, or NULL: it speaks none. */
    const struct sim_operation_type
        *operations;          /* Its own (sim/operation.h), named unlike those of `objects`. */
    uint32_t operation_count; /* Of `operations`. */
    /* The objects that it keeps for clients: a bit for each enum sim_object, or SIM_NO_OBJECTS. 0:
     * registers and lists, or none if it has operations of its own. */
    uint32_t objects;
    bool hears_closing; /* It gets SIM_EVENT_CLOSED, if it uses streams. */
    /* With `consensus`: the invariants that its logs guarantee, by their names in scenarios, such
     * as "log_matching"; others are checked only if a scenario names them. NULL-terminated, or
     * NULL: all that Raft guarantees. */
    const char *const *promises;
    /* Of a kind that models a real product (sim/plan/configuration.h); else NULL. */
    const struct sim_configuration *configuration;
    bool narrates;       /* Its sim_log() lines are few, and belong in the story that `fallacy run`
                            prints. */
    bool generates_load; /* Its writes count in the measures of clients (sim/load.h). */
    const struct sim_drawing *drawing; /* How the page draws it: sim/drawing.h. May be NULL. */
    bool session_tokens;         /* Its clients carry a token between servers (sim/token.h). */
    const struct sim_logs *logs; /* See sim/check/logs/promises.h; NULL: it has none. */
    const char *const *command_summaries; /* One for each of `commands`, or NULL. */
    /* Write a tell as the rest of a sentence that begins with the node's name, from its first
     * SIM_DESCRIBED_WORDS words. If this is NULL or writes nothing, explanations list the fields.
     */
    void (*describe_tell)(uint32_t tell, const uint64_t *words, char *text, size_t size_bytes);
    /* A bit for each fact that only counts or samples, and on which no decision of the node
     * depends. Explanations omit these facts. */
    uint64_t statistics;
    /* The names of the replies that it receives, its own messages and those of its protocols;
     * NULL-terminated. Explanations show all replies that caused a change together, such as the
     * votes of a quorum. If a plug-in leaves this NULL, they are its messages whose names contain
     * "_reply", "_result" or "_response". */
    const char *const *replies;
    /* Of a kind that runs a real server (sim/plan/product.h); else NULL. */
    const struct sim_product *product;
    /* For `fallacy hunt`: the faults that it survives, and the settings that are legal together, as
     * a JSON object (docs/hunt.md). NULL: cautious defaults. */
    const char *hunting;
    /* Its SIM_ANSWER_FAILED means "I could not", so the measures count it as no answer. Else it is
     * the right answer, like that to a compare-and-set that finds another value. */
    bool fails_when_unable;
    /* Its disks hold the writes of its own `operations`, so erasing them all loses these. */
    bool stores_operations;
};

/* The text of a JSON value. The page never hunts, so its build leaves it out. */
#ifdef SIM_WITHOUT_KNOB_SUMMARIES
#define SIM_HUNTING(...) NULL
#else
#define SIM_HUNTING(...) #__VA_ARGS__
#endif

#endif
