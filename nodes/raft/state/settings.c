#include "nodes/raft/state/settings.h"
#include "nodes/base/settings.h"
#include "nodes/raft/state/message.h"

static const char *const read_modes[] = {
    [RAFT_READ_LOG] = "log",
    [RAFT_READ_INDEX] = "read_index",
    [RAFT_READ_LEASE] = "lease",
    NULL,
};

const struct sim_setting raft_settings[RAFT_SET_COUNT] = {
    [RAFT_SET_ELECTION_TIMEOUT] = NODE_RANGE("election_timeout", DURATION_RANGE, 150 * SIM_MS,
                                             300 * SIM_MS, SIM_MS, 3600 * SIM_S,
                                             "A follower becomes a candidate after a random time "
                                             "in this range without hearing from a leader."),
    [RAFT_SET_HEARTBEAT_INTERVAL] =
        NODE_DURATION("heartbeat_interval", 50 * SIM_MS, SIM_US, 3600 * SIM_S,
                      "Maximum time between a leader's messages to each follower."),
    [RAFT_SET_PRE_VOTE] =
        NODE_FLAG("pre_vote", false,
                  "Before it starts a new term, a node asks whether it could win "
                  "(dissertation 9.6). Use it with check_quorum, or a leader that "
                  "receives nothing can keep its followers from electing another."),
    [RAFT_SET_CHECK_QUORUM] =
        NODE_FLAG("check_quorum", false,
                  "A leader that does not hear from a majority steps down, and a node that "
                  "hears from its leader ignores candidates (dissertation 6.2, 4.2.3)."),
    [RAFT_SET_MAX_ENTRIES] =
        NODE_COUNT("max_entries_per_append", 64, 1, RAFT_MAX_ENTRIES,
                   "One append_entries carries at most this many log entries."),
    [RAFT_SET_NO_OP] =
        NODE_FLAG("no_op", true,
                  "A new leader appends an empty entry, so that entries of earlier terms "
                  "commit without waiting for a client (dissertation 6.4)."),
    [RAFT_SET_CHECKSUM] =
        NODE_FLAG("checksum", true,
                  "Drop messages with a wrong checksum. If off, corrupt messages are accepted."),
    [RAFT_SET_SNAPSHOT_THRESHOLD] =
        NODE_COUNT("snapshot_threshold", 0, 0, 1000000000,
                   "A node that has applied this many entries since its last snapshot takes "
                   "another and discards the log before it (dissertation 5.1); 0: never."),
    [RAFT_SET_SNAPSHOT_TRAILING] =
        NODE_COUNT("snapshot_trailing", 0, 0, 1000000000,
                   "Entries that stay in the log after a snapshot has covered "
                   "them, for followers that are slightly behind."),
    [RAFT_SET_SNAPSHOT_CHUNK] = NODE_SIZE("snapshot_chunk", 4096, 16, RAFT_MAX_CHUNK,
                                          "One install_snapshot carries at most this many bytes "
                                          "(dissertation 5.3)."),
    [RAFT_SET_INITIAL_MEMBERS] =
        NODE_COUNT("initial_members", 0, 0, 1024,
                   "How many nodes of the group, from the first, are initial voters; the others "
                   "wait to be added. 0: all. Must be the same on all nodes."),
    [RAFT_SET_INITIAL_CLUSTER_STATE] =
        NODE_CHOICE("initial_cluster_state", 0, NODE_NAMES("new", "existing"),
                    "What an empty disk means at boot. new: the cluster is being created. "
                    "existing: the disk was lost, and with it votes and entries that others rely "
                    "on, so the node stops instead of voting."),
    [RAFT_SET_READ_MODE] = NODE_CHOICE("read_mode", RAFT_READ_LOG, read_modes,
                                       "How reads are served: through the log, after a round of "
                                       "heartbeats, or under a lease, during which voters elect no "
                                       "other leader (dissertation 6.4). The last two need no_op."),
    [RAFT_SET_LEASE_DRIFT] = NODE_COUNT(
        "lease_drift_ppm", 10000, 0, SIM_PPM - 1,
        "Leases are safe as long as no clock drifts by more than this, in parts per million."),
    [RAFT_SET_BATCH_DELAY] =
        NODE_DURATION("batch_delay", 0, 0, SIM_S,
                      "A leader waits this long for further entries before it sends a new one, "
                      "unless max_entries_per_append arrive earlier (dissertation 10.2.2)."),
    [RAFT_SET_PIPELINE_WINDOW] =
        NODE_COUNT("pipeline_window", 1024, 1, 1000000,
                   "Maximum number of entries in flight to a follower (dissertation 10.2.2); 1: "
                   "each message waits for the answer to the previous one."),
    [RAFT_SET_WRITE_BEFORE_SEND] =
        NODE_FLAG("write_before_send", false,
                  "A leader sends an entry only after it is on its own disk, instead of writing "
                  "and sending at the same time (dissertation 10.2.1)."),
    [RAFT_SET_SLOW_DISK_BOUND] = NODE_DURATION(
        "slow_disk_bound", 0, 0, 3600 * SIM_S,
        "A leader whose average sync takes longer than this transfers leadership to a "
        "node with a faster disk; 0: never."),
};

void raft_settings_read(struct raft_config *config, const struct sim_env *env)
{
    const struct sim_value election = sim_setting_range(env, RAFT_SET_ELECTION_TIMEOUT);
    *config = (struct raft_config){
        .election_low_ns = (uint64_t)election.low,
        .election_high_ns = (uint64_t)election.high,
        .heartbeat_ns = (uint64_t)sim_setting(env, RAFT_SET_HEARTBEAT_INTERVAL),
        .max_entries = (uint32_t)sim_setting(env, RAFT_SET_MAX_ENTRIES),
        .batch_delay_ns = (uint64_t)sim_setting(env, RAFT_SET_BATCH_DELAY),
        .pipeline_window = (uint32_t)sim_setting(env, RAFT_SET_PIPELINE_WINDOW),
        .write_before_send = sim_setting(env, RAFT_SET_WRITE_BEFORE_SEND) != 0,
        .slow_disk_ns = (uint64_t)sim_setting(env, RAFT_SET_SLOW_DISK_BOUND),
        .snapshot_threshold = (uint64_t)sim_setting(env, RAFT_SET_SNAPSHOT_THRESHOLD),
        .snapshot_trailing = (uint64_t)sim_setting(env, RAFT_SET_SNAPSHOT_TRAILING),
        .snapshot_chunk_bytes = (uint32_t)sim_setting(env, RAFT_SET_SNAPSHOT_CHUNK),
        .read_mode = (uint32_t)sim_setting(env, RAFT_SET_READ_MODE),
        .lease_drift_ppm = (uint32_t)sim_setting(env, RAFT_SET_LEASE_DRIFT),
        .pre_vote = sim_setting(env, RAFT_SET_PRE_VOTE) != 0,
        .check_quorum = sim_setting(env, RAFT_SET_CHECK_QUORUM) != 0,
        .no_op = sim_setting(env, RAFT_SET_NO_OP) != 0,
        .checksum = sim_setting(env, RAFT_SET_CHECKSUM) != 0,
        .existing_cluster = sim_setting(env, RAFT_SET_INITIAL_CLUSTER_STATE) != 0,
    };
}
