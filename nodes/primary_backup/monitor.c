/* A monitor watches the primary and replaces it.
 *
 *     watching --a quorum suspects the primary--> delaying --> campaigning for a new epoch
 *              --a majority votes--> fencing the servers --enough answer--> promote the best log
 *
 * The failovers differ only in when a monitor suspects the primary, and in how many must agree. */
#include "nodes/primary_backup/primary_backup.h"

#define ROUNDS_VALID 5 /* Older answers to PB_IS_DOWN do not count, as in Sentinel. */

static void save(struct pb *p)
{
    const struct pb_monitor *m = &p->monitor;
    PB_COMPOSE(p, PB_RECORD_MONITOR, m->epoch, m->sync_set.epoch, m->sync_set.version,
               m->sync_set.members, m->sync_set.min_index);
    store_append(&p->store);
}

static struct pb_sync_set take_set(uint64_t epoch, struct store_packet *packet)
{
    const uint64_t version = store_take(packet);
    const uint64_t members = store_take(packet);
    return (struct pb_sync_set){epoch, version, members, store_take(packet)};
}

static bool is_newer(struct pb_sync_set a, struct pb_sync_set b)
{
    if (a.epoch != b.epoch) {
        return a.epoch > b.epoch;
    }
    return a.version != b.version ? a.version > b.version : a.min_index > b.min_index;
}

void pb_monitor_replay(struct pb *p, struct store_packet *record)
{
    p->monitor.epoch = store_take(record);
    p->monitor.sync_set = take_set(store_take(record), record);
}

/* ---- Watching ------------------------------------------------------------------------------ */

static bool suspects(const struct pb *p)
{
    return pb_now_ns(p) >= p->monitor.trusted_until_ns;
}

/* The primary was alive `age_ns` ago. */
static void trust(struct pb *p, uint64_t age_ns)
{
    const uint64_t length_ns =
        pb_uses_lease(p)
            ? sim_muldiv64(pb_setting(p, PB_LEASE), SIM_PPM + pb_setting(p, PB_DRIFT_PPM), SIM_PPM)
            : pb_setting(p, PB_DOWN_AFTER);
    if (age_ns < length_ns) {
        p->monitor.trusted_until_ns =
            sim_max(p->monitor.trusted_until_ns, pb_now_ns(p) + length_ns - age_ns);
    }
}

/* A restarted monitor may have granted a lease just before, so it waits for a whole one. */
void pb_monitor_start(struct pb *p)
{
    trust(p, 0);
    sim_timer_set(p->store.env, PB_TIMER_PROBE,
                  sim_random_between(p->store.env, 1, pb_setting(p, PB_HEARTBEAT)));
}

static void see_primary(struct pb *p, uint64_t epoch, uint32_t server)
{
    struct pb_monitor *m = &p->monitor;
    m->primary = server;
    if (epoch > m->resigned_epoch) {
        trust(p, 0);
    }
    if (epoch > m->resigned_epoch && epoch >= m->epoch) {
        m->phase = PB_WATCHING;
        m->retry_ns = 0;
    }
    if (epoch > m->epoch) {
        m->epoch = epoch;
        save(p);
    }
}

void pb_on_status(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    struct pb_monitor *m = &p->monitor;
    const uint32_t server = message->from - p->servers.first;
    const bool is_primary = store_take(message);
    m->server_epoch = sim_max(m->server_epoch, epoch);
    if (is_primary && epoch == m->server_epoch) {
        see_primary(p, epoch, server);
    } else if (server == m->primary) {
        m->primary = SIM_NOBODY;
    } else if (pb_setting(p, PB_FAILOVER) == PB_ORCHESTRATOR && epoch == m->server_epoch &&
               epoch > m->resigned_epoch) {
        trust(p, store_take(message));
    }
}

void pb_on_renew_lease(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    struct pb_monitor *m = &p->monitor;
    const uint64_t time_ns = store_take(message);
    const struct pb_sync_set set = take_set(epoch, message);
    if (epoch < m->epoch) {
        PB_COMPOSE(p, PB_LEASE_RESULT, m->epoch);
    } else {
        see_primary(p, epoch, message->from - p->servers.first);
        if (is_newer(set, m->sync_set)) {
            m->sync_set = set;
            save(p);
        }
        PB_COMPOSE(p, PB_LEASE_RESULT, epoch, time_ns, set.version);
    }
    pb_send_durable(p, message->from);
}

void pb_on_resign(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    if (epoch >= p->monitor.epoch) {
        p->monitor.resigned_epoch = epoch;
        p->monitor.resigned = message->from - p->servers.first;
        p->monitor.trusted_until_ns = 0;
    }
}

/* ---- Fencing and promotion ----------------------------------------------------------------- */

/* Sentinel and orchestrator leave the old primary alone, because they take it for dead. */
static uint32_t servers_to_fence(const struct pb *p)
{
    const bool spares = !pb_uses_lease(p) && pb_setting(p, PB_PROMOTION) == PB_OF_REACHABLE &&
                        p->monitor.primary != SIM_NOBODY;
    return ((1U << p->servers.size) - 1) & ~(spares ? 1U << p->monitor.primary : 0);
}

static void fence(struct pb *p)
{
    PB_COMPOSE(p, PB_FENCE, p->monitor.epoch);
    for (uint32_t left = servers_to_fence(p) & ~p->monitor.fenced; left; left &= left - 1) {
        store_send(&p->store, p->servers.first + (uint32_t)__builtin_ctz(left));
    }
}

/* With `promotion` quorum, the fenced servers must intersect every write quorum. In the mode sync
 * one member of the set is enough. The others get one heartbeat interval to answer. */
static void promote_if_ready(struct pb *p)
{
    struct pb_monitor *m = &p->monitor;
    const bool enough = pb_setting(p, PB_PROMOTION) == PB_OF_REACHABLE ||
                        pb_setting(p, PB_MODE) == PB_SYNC ||
                        store_count(m->fenced) + pb_write_quorum(p) > p->servers.size;
    const uint32_t old = m->primary == SIM_NOBODY ? 0 : 1U << m->primary;
    const bool waited = !(servers_to_fence(p) & ~old & ~m->fenced) ||
                        pb_now_ns(p) - m->fencing_since_ns >= pb_setting(p, PB_HEARTBEAT);
    if (m->best != SIM_NOBODY && enough && waited) {
        m->phase = PB_WATCHING;
        PB_COMPOSE(p, PB_PROMOTE, m->epoch, m->fenced);
        store_send(&p->store, p->servers.first + m->best);
    }
}

/* Of equal logs the first to answer wins, unless it is that of a primary that has resigned. */
void pb_on_fence_result(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    struct pb_monitor *m = &p->monitor;
    const uint32_t server = message->from - p->servers.first;
    const uint64_t last_epoch = store_take(message);
    const uint64_t last_index = store_take(message);
    if (m->phase != PB_FENCING || epoch != m->epoch) {
        return;
    }
    const bool eligible = pb_setting(p, PB_MODE) != PB_SYNC ||
                          pb_setting(p, PB_PROMOTION) == PB_OF_REACHABLE ||
                          m->newest_set.epoch == 0 || (m->newest_set.members >> server & 1);
    const bool wins_tie = m->resigned_epoch == last_epoch && m->best == m->resigned;
    const bool better = last_epoch != m->best_epoch ? last_epoch > m->best_epoch
                                                    : last_index + wins_tie > m->best_index;
    if (eligible && last_index >= m->newest_set.min_index && (m->best == SIM_NOBODY || better)) {
        m->best = server;
        m->best_epoch = last_epoch;
        m->best_index = last_index;
    }
    m->fenced |= 1U << server;
    promote_if_ready(p);
}

/* ---- Agreement among monitors -------------------------------------------------------------- */

void pb_monitor_probe(struct pb *p)
{
    struct pb_monitor *m = &p->monitor;
    const bool may_begin = pb_now_ns(p) >= m->retry_ns;
    if (!pb_uses_lease(p)) {
        PB_COMPOSE(p, PB_PROBE, m->epoch);
        pb_broadcast(p, p->servers);
    }
    if (m->phase == PB_FENCING) {
        fence(p);
        promote_if_ready(p);
    }
    if (m->phase != PB_DELAYING && may_begin && suspects(p)) {
        m->phase = PB_WATCHING;
        m->agreeing = 0;
        PB_COMPOSE(p, PB_IS_DOWN, m->epoch, ++m->round);
        pb_broadcast(p, p->monitors);
    }
    sim_timer_set(p->store.env, PB_TIMER_PROBE, pb_setting(p, PB_HEARTBEAT));
}

void pb_on_is_down(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    const uint64_t round = store_take(message);
    if (suspects(p)) {
        PB_COMPOSE(p, PB_IS_DOWN_RESULT, p->monitor.epoch, round);
        store_send(&p->store, message->from);
    }
}

void pb_on_is_down_result(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    struct pb_monitor *m = &p->monitor;
    const uint64_t quorum = sim_min(pb_setting(p, PB_QUORUM), p->monitors.size);
    if (store_take(message) + ROUNDS_VALID <= m->round) {
        return;
    }
    m->agreeing |= 1U << (message->from - p->monitors.first);
    if (m->phase == PB_WATCHING && pb_now_ns(p) >= m->retry_ns &&
        store_count(m->agreeing) >= (quorum ? quorum : p->monitors.size / 2 + 1)) {
        m->phase = PB_DELAYING;
        sim_timer_set(p->store.env, PB_TIMER_CAMPAIGN,
                      store_duration_ns(&p->store, PB_FAILOVER_DELAY));
    }
}

static void vote(struct pb *p, uint64_t epoch, uint32_t candidate)
{
    struct pb_monitor *m = &p->monitor;
    m->epoch = epoch;
    m->phase = PB_WATCHING;
    m->retry_ns = pb_now_ns(p) + pb_setting(p, PB_FAILOVER_TIMEOUT);
    save(p);
    PB_COMPOSE(p, PB_VOTE_RESULT, epoch, m->sync_set.epoch, m->sync_set.version,
               m->sync_set.members, m->sync_set.min_index);
    pb_send_durable(p, candidate);
}

void pb_monitor_campaign(struct pb *p)
{
    struct pb_monitor *m = &p->monitor;
    if (m->phase != PB_DELAYING) {
        return;
    }
    m->phase = PB_WATCHING;
    if (suspects(p)) {
        vote(p, sim_max(m->epoch, m->highest_epoch) + 1, p->store.self);
        m->phase = PB_CAMPAIGNING;
        m->votes = 0;
        m->newest_set = m->sync_set;
        PB_COMPOSE(p, PB_VOTE, m->epoch);
        if (p->monitors.size > 1) {
            pb_send_durable(p, STORE_PEERS);
        }
    }
}

/* One vote in each epoch, and none while a lease that this monitor granted may still be valid. */
void pb_on_vote(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    if (epoch > p->monitor.epoch && (suspects(p) || !pb_uses_lease(p))) {
        vote(p, epoch, message->from);
    }
}

void pb_on_vote_result(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    struct pb_monitor *m = &p->monitor;
    const struct pb_sync_set set = take_set(store_take(message), message);
    const uint32_t known = sim_bug(p->store.env, PB_TWO_VIEWS_OF_THE_GROUP)
                               ? store_count(m->agreeing)
                               : p->monitors.size;
    if (m->phase != PB_CAMPAIGNING || epoch != m->epoch) {
        return;
    }
    m->newest_set = is_newer(set, m->newest_set) ? set : m->newest_set;
    m->votes |= 1U << (message->from - p->monitors.first);
    if (store_count(m->votes) > known / 2) {
        m->phase = PB_FENCING;
        m->fencing_since_ns = pb_now_ns(p);
        m->fenced = 0;
        m->best = SIM_NOBODY;
        fence(p);
    }
}
