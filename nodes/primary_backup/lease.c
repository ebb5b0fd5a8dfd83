/* The primary's side of the lease (Gray and Cheriton 1989), and the synchronous set, which its
 * requests record at the monitors.
 *
 * Invariant: every member of a set that a failover may find has all committed entries. Commits
 * therefore wait for a server before it is added, and until a majority has recorded its removal. */
#include "nodes/primary_backup/primary_backup.h"

#define RETRY_NS SIM_S /* Patroni's longest pause between two attempts. */

static bool is_granted_at(const struct pb *p, uint64_t time_ns)
{
    uint32_t grants = 0;
    for (uint32_t i = 0; i < p->monitors.size; i++) {
        grants += time_ns < p->primary.lease_until_ns[i];
    }
    return !pb_uses_lease(p) || grants > p->monitors.size / 2;
}

bool pb_holds_lease(const struct pb *p)
{
    return is_granted_at(p, pb_now_ns(p));
}

void pb_renew_lease(struct pb *p)
{
    const struct pb_sync_set *set = &p->primary.sync_set;
    const bool epoch_is_durable = p->primary.progress[p->store.self].matched > 0;
    if (pb_uses_lease(p) && epoch_is_durable) {
        const uint64_t lag = pb_setting(p, PB_FAILOVER_LAG);
        const uint64_t min_index = lag > 0 && p->commit_index > lag ? p->commit_index - lag : 0;
        PB_COMPOSE(p, PB_RENEW_LEASE, p->epoch, pb_now_ns(p), set->version, set->members,
                   min_index);
        pb_broadcast(p, p->monitors);
    }
}

void pb_await_renewal(struct pb *p)
{
    const uint64_t timeout_ns = pb_setting(p, PB_RETRY_TIMEOUT);
    if (timeout_ns > 0 && !p->primary.renewing_since_ns) {
        p->primary.renewing_since_ns = pb_now_ns(p);
        sim_timer_set(p->store.env, PB_TIMER_RENEWAL, sim_min(RETRY_NS, timeout_ns));
    }
}

/* Patroni demotes its primary before the lease ends (Ha._handle_dcs_error). */
void pb_retry_renewal(struct pb *p)
{
    const uint64_t since_ns = p->primary.renewing_since_ns;
    const uint64_t end_ns = since_ns + pb_setting(p, PB_RETRY_TIMEOUT);
    if (!since_ns || is_granted_at(p, since_ns + pb_setting(p, PB_LEASE) - 1)) {
        p->primary.renewing_since_ns = 0;
    } else if (pb_now_ns(p) >= end_ns) {
        sim_log(p->store.env, "steps down: it could not renew its lease within retry_timeout");
        pb_set_epoch(p, p->epoch, SIM_NOBODY);
    } else {
        pb_renew_lease(p);
        sim_timer_set(p->store.env, PB_TIMER_RENEWAL, sim_min(RETRY_NS, end_ns - pb_now_ns(p)));
    }
}

/* The lease counts from the request, so it ends here before it ends at the monitor. */
void pb_on_lease_result(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    struct pb_primary *primary = &p->primary;
    const uint32_t monitor = message->from - p->monitors.first;
    uint64_t begin_ns = store_take(message);
    if (epoch > p->epoch) {
        pb_set_epoch(p, epoch, SIM_NOBODY);
    }
    if (!primary->active || epoch != p->epoch || message->left == 0) {
        return; /* A refusal has only an epoch. */
    }
    if (sim_bug(p->store.env, PB_NEW_LEASE_BEFORE_OLD_ENDED)) {
        begin_ns = pb_now_ns(p);
    }
    primary->lease_until_ns[monitor] =
        sim_max(primary->lease_until_ns[monitor], begin_ns + pb_setting(p, PB_LEASE));
    if (store_take(message) == primary->sync_set.version) {
        primary->recorded_by |= 1U << monitor;
    }
    if (store_count(primary->recorded_by) > p->monitors.size / 2) {
        primary->awaited = primary->wanted;
    }
    pb_advance_commit(p);
}

void pb_update_sync_set(struct pb *p)
{
    struct pb_primary *primary = &p->primary;
    uint64_t members = primary->sync_set.members;
    if (pb_setting(p, PB_MODE) != PB_SYNC || !pb_uses_lease(p)) {
        return;
    }
    for (uint32_t i = 0; i < p->servers.size; i++) {
        const struct pb_progress *progress = &primary->progress[i];
        if (i != p->store.self && progress->matched < p->last_index &&
            pb_now_ns(p) - progress->advanced_ns > pb_setting(p, PB_SYNC_TIMEOUT)) {
            primary->wanted &= ~(1U << i);
        } else if (progress->matched >= sim_max(p->commit_index, primary->first_index)) {
            primary->wanted |= 1U << i;
            members |= 1U << i;
        }
    }
    primary->awaited |= primary->wanted;
    if (!sim_bug(p->store.env, PB_SYNC_SET_NOT_RECORDED)) {
        members &= primary->wanted;
    }
    if (members != primary->sync_set.members) {
        primary->sync_set.members = members;
        primary->sync_set.version++;
        primary->recorded_by = 0;
        pb_renew_lease(p);
    }
}
