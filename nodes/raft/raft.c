/* The kind's table: the interface of a Raft node for scenarios and invariants. */
#include "nodes/raft/raft.h"

#include "nodes/raft/state/log.h"
#include "nodes/raft/state/membership.h"
#include "nodes/raft/state/message.h"
#include "nodes/raft/state/starvation.h"
#include "nodes/raft/step.h"
#include "sim/drawing.h"

/* ---- The kind's table --------------------------------------------------------------------- */

static const char *const message_names[] = {
    [RAFT_PRE_VOTE] = "pre_vote",
    [RAFT_PRE_VOTE_REPLY] = "pre_vote_reply",
    [RAFT_REQUEST_VOTE] = "request_vote",
    [RAFT_REQUEST_VOTE_REPLY] = "request_vote_reply",
    [RAFT_APPEND_ENTRIES] = "append_entries",
    [RAFT_APPEND_ENTRIES_REPLY] = "append_entries_reply",
    [RAFT_TIMEOUT_NOW] = "timeout_now",
    [RAFT_INSTALL_SNAPSHOT] = "install_snapshot",
    [RAFT_INSTALL_SNAPSHOT_REPLY] = "install_snapshot_reply",
    [RAFT_HEARTBEAT] = "heartbeat",
    [RAFT_HEARTBEAT_REPLY] = "heartbeat_reply",
    [RAFT_MESSAGE_COUNT] = NULL,
};

static const char *const role_names[] = {"follower", "candidate", "leader", NULL};
static const char *const health_names[] = {"ok", "halted", NULL};

static const char *const timer_names[] = {[RAFT_TIMER_ELECTION] = "election",
                                          [RAFT_TIMER_HEARTBEAT] = "heartbeat",
                                          [RAFT_TIMER_TRANSFER] = "transfer",
                                          [RAFT_TIMER_BATCH] = "batch",
                                          NULL};

static const struct sim_fact facts[RAFT_FACT_COUNT] = {
    [RAFT_FACT_ROLE] = {"role", role_names},
    [RAFT_FACT_TERM] = {"term", NULL},
    [RAFT_FACT_COMMIT] = {"commit", NULL},
    [RAFT_FACT_LEADER] = {"leader", sim_fact_is_node},
    [RAFT_FACT_HEALTH] = {"health", health_names},
    /* A bit for each place in the group; 0 during the initial configuration. */
    [RAFT_FACT_VOTERS] = {"voters", NULL},
    /* Changes of the membership that were requested but not made. */
    [RAFT_FACT_REFUSED] = {"refused", NULL},
};

static const char *const command_names[] = {
    [RAFT_COMMAND_CAMPAIGN] = "campaign",
    [RAFT_COMMAND_TRANSFER] = "transfer_leadership",
    [RAFT_COMMAND_ADD_SERVER] = "add_server",
    [RAFT_COMMAND_REMOVE_SERVER] = "remove_server",
    [RAFT_COMMAND_ADD_LEARNER] = "add_learner",
    [RAFT_COMMAND_PROMOTE] = "promote",
    [RAFT_COMMAND_REPLACE_SERVER] = "replace_server",
    [RAFT_COMMAND_CHANGE_MEMBERSHIP] = "change_membership",
    NULL,
};

/* ---- View for invariants ------------------------------------------------------------------ */

static void view(const void *state, struct sim_view *v)
{
    const struct raft *r = state;
    *v = (struct sim_view){
        .term = r->term,
        .vote = r->vote,
        .role = r->role,
        .asks_first = r->config.pre_vote,
        .first_index = r->log.first,
        .last_index = r->log.last,
        .commit_index = r->commit,
        .applied_index = r->applied,
        .snapshot_index = r->snapshot.index,
        .snapshot_term = r->snapshot.term,
        .snapshot_config_index = r->snapshot.config,
        .voters = r->membership.voters[0],
        .voter_count = r->membership.voter_count[0],
        .old_voters = r->membership.voters[1],
        .old_voter_count = r->membership.voter_count[1],
        .config_index = r->membership.count > 0 ? raft_in_force(r)->index : 0,
    };
}

static bool entry_id(const void *state, uint64_t index, struct sim_entry_id *id)
{
    const struct raft *r = state;
    if (index < r->log.first || index > r->log.last) {
        return false;
    }
    const struct raft_entry *entry = raft_entry_at(r, index);
    *id = (struct sim_entry_id){entry->term, entry->digest};
    return true;
}

static void progress(const void *state, uint32_t first, uint32_t count, struct sim_progress *peers)
{
    const struct raft *r = state;
    if (r->role != SIM_ROLE_LEADER) {
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t place = raft_place(r, first + i);
        if (place < r->member_count && first + i != r->self) {
            peers[i] = (struct sim_progress){r->peers[place].match, r->peers[place].next};
        }
    }
}

static uint64_t state_digest(const void *state)
{
    return kv_digest(&((const struct raft *)state)->kv);
}

static const struct sim_consensus consensus = {
    .log_file = RAFT_FILE_LOG,
    .hard_file = RAFT_FILE_HARD,
    .snapshot_file = RAFT_FILE_SNAPSHOT,
    .view = view,
    .entry = entry_id,
    .progress = progress,
    .state_digest = state_digest,
};

static size_t item_count(const void *state)
{
    return kv_item_count(&((const struct raft *)state)->kv);
}

static void item_at(const void *state, size_t i, struct sim_item *item)
{
    kv_item(&((const struct raft *)state)->kv, i, item);
}

static bool has_halted(const void *state)
{
    return ((const struct raft *)state)->halted;
}

static bool compacts(const void *state)
{
    return ((const struct raft *)state)->config.snapshot_threshold > 0;
}

static const struct sim_replica replica = {
    .count = item_count, .item = item_at, .halted = has_halted, .compacts = compacts};

static const struct sim_operation *operation_at(const void *state, uint64_t index)
{
    const struct sim_operation *operation = &raft_entry_at(state, index)->operation;
    return operation->function < SIM_FUNCTION_COUNT ? operation : NULL;
}

static void drawn_node(const void *state, const struct sim_env *env, uint64_t key,
                       struct sim_drawn_node *out)
{
    const struct raft *r = state;
    out->value = kv_get(&r->kv, key);
    out->campaigns = r->role == SIM_ROLE_CANDIDATE;
    for (uint32_t i = 0; out->campaigns && i < r->member_count && i < 64; i++) {
        out->votes |= (uint64_t)r->peers[i].granted << i;
    }
    if (r->role != SIM_ROLE_LEADER) {
        const uint64_t since_ns = r->election_base_ns;
        const bool drawn = r->election_drawn_ns == since_ns;
        out->waits_since_ns = since_ns;
        out->earliest_ns = since_ns + (drawn ? r->election_timeout_ns : r->config.election_low_ns);
        out->latest_ns = drawn ? out->earliest_ns : since_ns + r->config.election_high_ns;
    }
}

static const struct sim_drawing drawing = {
    .election = (const char *const[]){"pre_vote", "request_vote", "timeout_now", NULL},
    .keep_alive = (const char *const[]){"heartbeat", NULL},
    .periodic = (const char *const[]){"append_entries", NULL},
    .operation = operation_at,
    .node = drawn_node,
    .message = raft_drawn_message,
};

const struct sim_node_kind raft_kind = {
    .name = "raft",
    .summary = "A key-value store replicated by Raft (Ongaro and Ousterhout 2014).",
    .state_bytes = sizeof(struct raft),
    .event = raft_step,
    .message_names = message_names,
    .replies = (const char *const[]){"pre_vote_reply", "request_vote_reply", "append_entries_reply",
                                     "install_snapshot_reply", "heartbeat_reply", NULL},
    .timer_names = timer_names,
    .settings = raft_settings,
    .setting_count = RAFT_SET_COUNT,
    .facts = facts,
    .fact_count = RAFT_FACT_COUNT,
    .bugs = raft_planted_bugs,
    .bug_count = RAFT_BUG_COUNT,
    .commands = command_names,
    .checks = &raft_starvation_check,
    .check_count = 1,
    .consensus = &consensus,
    .replica = &replica,
    .streams = true,
    .drawing = &drawing,
    .objects = KV_OBJECTS,
    .hunting =
#include "nodes/raft/hunt.def"
};
