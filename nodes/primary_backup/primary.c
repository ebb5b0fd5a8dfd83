/* The primary syncs an entry, ships it, and commits it when its mode has enough copies. It ships
 * only durable entries, as PostgreSQL does, so that it can resume its epoch after a crash. With
 * `fsync_interval` it treats written entries as durable, as Redis does. */
#include "nodes/primary_backup/primary_backup.h"

#define BATCH_ENTRIES 256

static uint64_t durable_index(const struct pb *p)
{
    return p->primary.progress[p->store.self].matched;
}

static void append(struct pb *p, const struct sim_operation *operation)
{
    struct pb_primary *primary = &p->primary;
    const uint64_t now_ns = pb_now_ns(p);
    for (uint32_t i = 0; i < p->servers.size; i++) {
        if (primary->progress[i].matched == p->last_index) {
            primary->progress[i].advanced_ns = now_ns;
        }
    }
    if (p->commit_index == p->last_index) {
        primary->committed_ns = now_ns;
    }
    pb_write(p, p->last_index + 1, (struct pb_entry){.epoch = p->epoch, .operation = *operation});
    PB_COMPOSE(p, PB_SYNCED, p->epoch, p->last_index);
    pb_acknowledge(p, p->store.self);
}

void pb_become_primary(struct pb *p, uint64_t epoch, uint32_t reachable)
{
    const uint64_t now_ns = pb_now_ns(p);
    const uint32_t awaited = pb_uses_lease(p) ? reachable : (1U << p->servers.size) - 1;
    pb_set_epoch(p, epoch, p->store.self);
    p->primary = (struct pb_primary){.active = true,
                                     .first_index = p->last_index + 1,
                                     .since_ns = now_ns,
                                     .committed_ns = now_ns,
                                     .sync_set = {epoch, 0, 1U << p->store.self},
                                     .wanted = awaited,
                                     .awaited = awaited};
    for (uint32_t i = 0; i < p->servers.size; i++) {
        p->primary.progress[i] = (struct pb_progress){.sent = p->last_index, .advanced_ns = now_ns};
    }
    /* The random value makes the logs differ from here on, even if the epoch was used before. */
    append(p, &(struct sim_operation){.value = sim_random_u32(p->store.env)});
    pb_log_moved(p);
    sim_timer_set(p->store.env, PB_TIMER_HEARTBEAT, pb_setting(p, PB_HEARTBEAT));
}

/* ---- Replication --------------------------------------------------------------------------- */

/* The last entry that a backup can get now. */
static uint64_t shippable_index(const struct pb *p, uint32_t backup)
{
    const uint64_t retention = pb_setting(p, PB_LOG_RETENTION);
    if (backup == p->servers.size - 1 && pb_setting(p, PB_ARCHIVE_INTERVAL) > 0) {
        return p->primary.archive_index;
    }
    const bool recycled =
        retention && durable_index(p) > p->primary.progress[backup].sent + retention;
    return recycled ? 0 : durable_index(p);
}

/* Send the next entries; if `always`, send a message even without any. */
static void ship(struct pb *p, uint32_t backup, bool always)
{
    struct pb_progress *progress = &p->primary.progress[backup];
    const uint64_t last = sim_min(shippable_index(p, backup), progress->sent + BATCH_ENTRIES);
    if (backup == p->store.self || durable_index(p) == 0 || (!always && progress->sent >= last)) {
        return;
    }
    PB_COMPOSE(p, PB_APPEND, p->epoch, progress->sent, pb_entry(p, progress->sent)->digest,
               p->commit_index);
    while (progress->sent < last) {
        pb_put_entry(p, pb_entry(p, ++progress->sent));
    }
    store_send(&p->store, backup);
}

static void ship_to_all(struct pb *p, bool always)
{
    for (uint32_t i = 0; i < p->servers.size; i++) {
        ship(p, i, always);
    }
}

uint32_t pb_write_quorum(const struct pb *p)
{
    switch (pb_setting(p, PB_MODE)) {
    case PB_SEMI_SYNC:
        return 1 + (uint32_t)pb_setting(p, PB_ACKNOWLEDGEMENTS);
    case PB_MAJORITY:
        return p->servers.size / 2 + 1;
    default:
        return 1;
    }
}

static uint32_t servers_with(const struct pb *p, uint64_t index)
{
    uint32_t servers = 0;
    for (uint32_t i = 0; i < p->servers.size; i++) {
        servers |= (uint32_t)(p->primary.progress[i].matched >= index) << i;
    }
    return servers;
}

static bool is_replicated(const struct pb *p, uint64_t index)
{
    const uint32_t copies = servers_with(p, index);
    if (pb_setting(p, PB_MODE) == PB_SYNC) {
        return !(p->primary.awaited & ~copies) &&
               (store_count(copies) > 1 || pb_setting(p, PB_AFTER_TIMEOUT) == PB_FALL_BACK);
    }
    return p->primary.fell_back || store_count(copies) >= pb_write_quorum(p);
}

/* Entries of earlier epochs commit only together with the no-op (Raft paper, section 5.4.2). */
void pb_advance_commit(struct pb *p)
{
    const uint64_t before = sim_max(p->commit_index, p->primary.first_index - 1);
    uint64_t index = before;
    while (index < durable_index(p) && is_replicated(p, index + 1)) {
        index++;
    }
    if (index > before && pb_holds_lease(p)) {
        p->primary.committed_ns = pb_now_ns(p);
        pb_commit(p, index, p->primary.first_index);
        ship_to_all(p, pb_setting(p, PB_READ_FROM) == PB_READ_ANY);
    }
}

void pb_on_synced(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    if (!p->primary.active || epoch != p->epoch) {
        return;
    }
    p->primary.progress[p->store.self].matched = store_take(message);
    if (durable_index(p) == p->primary.first_index) {
        pb_renew_lease(p);
    }
    pb_advance_commit(p);
    ship_to_all(p, false);
}

void pb_on_append_result(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    const bool accepted = store_take(message);
    const uint64_t index = store_take(message);
    struct pb_progress *progress = &p->primary.progress[message->from];
    if (epoch > p->epoch) {
        pb_set_epoch(p, epoch, SIM_NOBODY);
    }
    if (!p->primary.active || epoch != p->epoch) {
        return;
    }
    progress->heard_ns = pb_now_ns(p);
    if (!accepted) {
        progress->sent = sim_min(progress->sent, index);
        progress->matched = sim_min(progress->matched, index);
    } else if (index > progress->matched && store_take(message) == pb_entry(p, index)->digest) {
        progress->matched = index;
        progress->sent = sim_max(progress->sent, index);
        progress->advanced_ns = progress->heard_ns;
        p->primary.fell_back &= store_count(servers_with(p, p->commit_index)) < pb_write_quorum(p);
        pb_update_sync_set(p);
        pb_advance_commit(p);
    }
    ship(p, message->from, false);
}

/* ---- Heartbeats ---------------------------------------------------------------------------- */

static void stop_waiting_for_backups(struct pb *p)
{
    if (p->commit_index >= durable_index(p) ||
        pb_now_ns(p) - p->primary.committed_ns < pb_setting(p, PB_SYNC_TIMEOUT)) {
        return;
    }
    if (sim_bug(p->store.env, PB_CANCELLED_WAIT_IS_COMMITTED)) {
        pb_commit(p, durable_index(p), SIM_NEVER);
    }
    p->primary.fell_back =
        pb_setting(p, PB_MODE) == PB_SEMI_SYNC && pb_setting(p, PB_AFTER_TIMEOUT) == PB_FALL_BACK;
    pb_advance_commit(p);
}

/* In a switchover the primary refuses operations, and resigns once a backup has its whole log. */
static void resign_if_drained(struct pb *p)
{
    const bool stays = sim_bug(p->store.env, PB_OLD_PRIMARY_STILL_IN_THE_POOL);
    if (store_count(servers_with(p, p->last_index)) < 2) {
        return;
    }
    p->primary.switching_over = false;
    if (!stays) {
        pb_set_epoch(p, p->epoch, SIM_NOBODY);
    }
    PB_COMPOSE(p, PB_RESIGN, p->epoch);
    pb_broadcast(p, p->monitors);
}

void pb_heartbeat(struct pb *p)
{
    struct pb_primary *primary = &p->primary;
    const uint64_t tenure_ns = pb_now_ns(p) - primary->since_ns;
    const uint64_t archive_ns = pb_setting(p, PB_ARCHIVE_INTERVAL);
    if (!primary->active) {
        return;
    }
    if (!pb_holds_lease(p) && tenure_ns > pb_setting(p, PB_LEASE)) {
        pb_set_epoch(p, p->epoch, SIM_NOBODY);
        return;
    }
    if (archive_ns > 0 && tenure_ns / archive_ns > primary->archives) {
        primary->archives = tenure_ns / archive_ns;
        primary->archive_index = durable_index(p);
    }
    stop_waiting_for_backups(p);
    pb_await_renewal(p);
    pb_update_sync_set(p);
    pb_renew_lease(p);
    ship_to_all(p, true);
    if (primary->switching_over) {
        resign_if_drained(p);
    }
    sim_timer_set(p->store.env, PB_TIMER_HEARTBEAT, pb_setting(p, PB_HEARTBEAT));
}

/* ---- Clients ------------------------------------------------------------------------------- */

static bool has_min_replicas(const struct pb *p)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < p->servers.size; i++) {
        const uint64_t heard_ns = p->primary.progress[i].heard_ns;
        count += heard_ns > 0 && pb_now_ns(p) - heard_ns <= pb_setting(p, PB_MAX_LAG);
    }
    return count >= pb_setting(p, PB_MIN_REPLICAS);
}

/* False if the operation is not a plain read. */
static bool read_locally(struct pb *p, const struct sim_operation *operation)
{
    uint64_t result;
    if (!kv_query(&p->store.kv, operation, &result)) {
        return false;
    }
    kv_reply(&p->store.kv, p->store.env, operation, SIM_ANSWER_OK, result);
    return true;
}

void pb_serve(struct pb *p, const struct sim_operation *operation)
{
    struct sim_env *env = p->store.env;
    const uint64_t read_from = pb_setting(p, PB_READ_FROM);
    /* A restarted server has no state to read until it learns a commit index. */
    if (read_from == PB_READ_ANY && p->commit_index > 0 && read_locally(p, operation)) {
        return;
    }
    if (!p->primary.active) {
        sim_reply(env, operation->client, operation->sequence, SIM_ANSWER_NOT_LEADER,
                  p->known_primary == SIM_NOBODY ? SIM_NOBODY
                                                 : sim_group_member(env, p->known_primary));
        return;
    }
    if (!pb_holds_lease(p) || p->primary.switching_over ||
        (!sim_function_reads(operation->function) && !has_min_replicas(p))) {
        sim_reply(env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
        return;
    }
    sim_observe(env, SIM_NOBODY, &(struct pb_observation){p->epoch});
    if (read_from == PB_READ_QUORUM || p->commit_index < p->primary.first_index ||
        !read_locally(p, operation)) {
        append(p, operation);
    }
}
