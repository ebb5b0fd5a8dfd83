/* Leadership transfer (dissertation 3.10): by command, and away from a slow disk.
 *
 * The leader accepts no new operations until the target has its whole log, and then tells it to
 * campaign at once. Clients are refused for a short time. If the target does not take over in time,
 * the leader continues and appends an empty entry: by this entry the target knows that the request
 * to campaign is out of date.
 *
 * A leader may hand over by itself, by the setting `slow_disk_bound`, when its syncs take longer
 * than this on average: such a disk still works, so no other mechanism replaces the leader (TiKV's
 * evict-slow-store does the same from outside). Ordinary disks have an occasional slow sync, which
 * must not cause a transfer: each counts for at most twice the bound in the average, so three in a
 * row are needed. A single sync causes a transfer only if it takes ten election timeouts, because
 * the disk then hangs. A new leader does not start one before the same time has passed.
 *
 * The target must have a quicker disk, that is, have more of the log on disk when the sync ends: if
 * all disks are slow, elections, which wait for disks, would only make it worse. For the same
 * reason the leader does not simply step down. With `write_before_send` followers get the entries
 * of a sync only during a transfer, so the leader looks at its disk when a sync begins, not when it
 * ends. */
#include "nodes/raft/protocol/transfer.h"

#include "nodes/raft/protocol/replication.h"

/* Place of the best voter to take over: responding ones first, then the longest log; the first
 * among equals. */
static uint32_t best_peer(const struct raft *r)
{
    uint32_t best = r->member_count;
    bool best_answers = false;
    for (uint32_t i = 0; i < r->member_count; i++) {
        const bool answers = raft_answers(r, i) || raft_has_bug(r, RAFT_R57);
        if (r->members[i] != r->self && r->peers[i].voter &&
            (best == r->member_count || answers > best_answers ||
             (answers == best_answers && r->peers[i].match > r->peers[best].match))) {
            best = i;
            best_answers = answers;
        }
    }
    return best;
}

static bool begin(struct raft *r, struct sim_env *env, uint32_t place, bool leaving_disk)
{
    if (r->role != SIM_ROLE_LEADER || place >= r->member_count || r->members[place] == r->self ||
        !r->peers[place].voter) {
        return false;
    }
    r->transfer_target = r->members[place];
    r->transfer_told = false;
    r->leaving_disk = leaving_disk;
    /* A leader that still leads after an election timeout gives the transfer up (3.10). */
    sim_timer_set(env, RAFT_TIMER_TRANSFER, r->config.election_high_ns);
    raft_batch_end(r, env);
    raft_transfer_check(r, env);
    return true;
}

/* Refuse a target that is dead or cut off, since writes would wait for it in vain. */
void raft_transfer_start(struct raft *r, struct sim_env *env, uint32_t target)
{
    const uint32_t place = target == SIM_NOBODY ? best_peer(r) : raft_place(r, target);
    if (place >= r->member_count || !(raft_answers(r, place) || raft_has_bug(r, RAFT_R57)) ||
        !begin(r, env, place, false)) {
        sim_refuse_command(env);
    }
}

void raft_on_transfer_timer(struct raft *r, struct sim_env *env)
{
    if (r->leaving_disk) {
        raft_pause_disk_watch(r, env);
    }
    r->transfer_target = SIM_NOBODY;
    r->leaving_disk = false;
    if (r->transfer_told && r->config.no_op && raft_append_no_op(r, env)) {
        raft_batch_end(r, env);
    }
}

/* ---- Slow disks --------------------------------------------------------------------------- */

static uint64_t patience_ns(const struct raft *r)
{
    return 10 * r->config.election_high_ns;
}

void raft_pause_disk_watch(struct raft *r, const struct sim_env *env)
{
    r->disk_pause_end_ns = sim_add_sat(sim_monotonic_ns(env), patience_ns(r));
}

/* The average of syncs with one more: each new one has a quarter of the weight. */
static uint64_t average_with(const struct raft *r, uint64_t sync_ns)
{
    return (3 * r->sync_average_ns + sim_min(sync_ns, 2 * r->config.slow_disk_ns)) / 4;
}

void raft_watch_disk(struct raft *r, struct sim_env *env)
{
    if (!r->syncing || r->sync_began_ns == SIM_NEVER) {
        return;
    }
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t sync_ns = now_ns - r->sync_began_ns;
    const bool hangs = sync_ns > patience_ns(r) && sync_ns > r->config.slow_disk_ns;
    const uint64_t average_ns = sync_ns > 0 ? average_with(r, sync_ns) : r->sync_average_ns;
    const bool slow = hangs || average_ns > r->config.slow_disk_ns;
    if (slow && r->role == SIM_ROLE_LEADER && r->transfer_target == SIM_NOBODY &&
        now_ns >= r->disk_pause_end_ns) {
        begin(r, env, best_peer(r), true);
    }
}

void raft_count_sync(struct raft *r, const struct sim_env *env)
{
    if (r->sync_began_ns != SIM_NEVER) {
        r->sync_average_ns = average_with(r, sim_monotonic_ns(env) - r->sync_began_ns);
    }
}

void raft_stay_on_disk(struct raft *r, struct sim_env *env)
{
    if (r->transfer_target != SIM_NOBODY && r->leaving_disk &&
        r->peers[raft_place(r, r->transfer_target)].match <= r->log.durable) {
        r->leaving_disk = false;
        r->transfer_target = SIM_NOBODY;
        sim_timer_cancel(env, RAFT_TIMER_TRANSFER);
        raft_pause_disk_watch(r, env); /* Clients are refused during each attempt. */
    }
}
