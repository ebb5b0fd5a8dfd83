/* Invariants for nodes with any number of replicated logs, such as the partitions of a broker.
 *
 * A kind describes its logs with a `struct sim_logs`, and calls sim_log_moved() when one changes.
 * Each of its checks (struct sim_check_kind) names the promises that it alone verifies:
 *
 *     {.name = "logs_match", .summary = "...", .promises = SIM_PROMISE_MATCHING}
 *
 * A kind with one log that follows Raft's rules offers a `struct sim_consensus` instead, and gets
 * more invariants. */
#ifndef SIM_CHECK_LOGS_PROMISES_H
#define SIM_CHECK_LOGS_PROMISES_H

#include "sim/node.h"

enum sim_promise {
    SIM_PROMISE_ONE_LEADER = 1, /* An epoch has at most one leader. */
    SIM_PROMISE_MATCHING = 2,   /* A follower's log is a prefix of its leader's. */
    SIM_PROMISE_COMMIT_KEPT =
        4, /* All nodes commit the same entry at an index. Needs memory for each entry. */
    SIM_PROMISE_LEADER_COMPLETE = 8, /* The newest leader has the last committed entry. */
    SIM_PROMISE_COMMIT_MONOTONIC =
        16, /* `commit` is within the log, and never decreases on a leader. */
};

struct sim_log_view {
    uint64_t epoch;
    /* The node itself if it leads. For a follower its leader, once it has dropped the entries that
     * diverge. Else SIM_NOBODY. */
    uint32_t leader;
    bool unclean;   /* This leader's election was allowed to lose committed entries. */
    uint64_t first; /* The log has the indices first .. end - 1. */
    uint64_t end;
    uint64_t commit; /* The entries below it are committed. */
};

/* The term of an entry that compaction has removed from within a log. It matches any other. */
#define SIM_TERM_COMPACTED UINT64_MAX

struct sim_logs {
    /* For messages: "log". If the kind draws partitions, log i has the name of partition i. */
    const char *noun;
    uint32_t (*count)(const void *state);
    /* False if the node has no replica of this log. */
    bool (*view)(const void *state, uint32_t log, struct sim_log_view *view);
    /* `index` is within the view. False if the entry is missing all the same. */
    bool (*entry)(const void *state, struct sim_env *env, uint32_t log, uint64_t index,
                  struct sim_entry_id *id);
    /* Optional, and faster than comparing entries: do two nodes store the same bytes from index
     * `first` to the end of the first node's log? */
    bool (*stored_alike)(const void *const states[2], const struct sim_env *const envs[2],
                         uint32_t log, uint64_t first);
};

/* Judge a log now: after an election, a commit or a truncation, and when a follower has found its
 * leader. Appends need no call. */
void sim_log_moved(struct sim_env *env, uint32_t log);

#endif
