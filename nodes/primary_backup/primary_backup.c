/* The two node kinds: their tables, and the dispatch of events. */
#include "nodes/primary_backup/primary_backup.h"

#include "sim/drawing.h"

#include <inttypes.h>
#include <stdio.h>

static const struct sim_protocol protocol = {
    "primary_backup", NODE_NAMES("append", "append_result", "synced", "lease_result", "probe",
                                 "fence", "promote", "status", "fence_result", "renew_lease",
                                 "resign", "is_down", "is_down_result", "vote", "vote_result")};
static const char *const replies[] = {"append_result",  "lease_result", "status", "fence_result",
                                      "is_down_result", "vote_result",  NULL};

static pb_receiver_fn *const receivers[PB_MESSAGE_COUNT] = {
    [PB_APPEND] = pb_on_append,
    [PB_APPEND_RESULT] = pb_on_append_result,
    [PB_SYNCED] = pb_on_synced,
    [PB_LEASE_RESULT] = pb_on_lease_result,
    [PB_PROBE] = pb_on_probe,
    [PB_FENCE] = pb_on_fence,
    [PB_PROMOTE] = pb_on_promote,
    [PB_STATUS] = pb_on_status,
    [PB_FENCE_RESULT] = pb_on_fence_result,
    [PB_RENEW_LEASE] = pb_on_renew_lease,
    [PB_RESIGN] = pb_on_resign,
    [PB_IS_DOWN] = pb_on_is_down,
    [PB_IS_DOWN_RESULT] = pb_on_is_down_result,
    [PB_VOTE] = pb_on_vote,
    [PB_VOTE_RESULT] = pb_on_vote_result,
};

static void (*const timers[])(struct pb *) = {
    [PB_TIMER_HEARTBEAT] = pb_heartbeat,
    [PB_TIMER_PROBE] = pb_monitor_probe,
    [PB_TIMER_CAMPAIGN] = pb_monitor_campaign,
    [PB_TIMER_RENEWAL] = pb_retry_renewal,
};
static const char *const timer_names[] = {"heartbeat", "probe", "campaign", "renewal", NULL};

enum command { PROMOTE, SWITCHOVER };

/* The primary is the "leader" and the epoch the "term", so that selectors and measures apply. */
enum fact { FACT_ROLE, FACT_TERM, FACT_COMMIT, FACT_UNSYNCED };
static const struct sim_fact facts[] = {
    {"role", NODE_NAMES("follower", "leader")}, {"term"}, {"commit"}, {"unsynced"}};

void pb_publish_role(const struct pb *p)
{
    sim_publish(p->store.env, FACT_TERM, (int64_t)p->epoch);
    sim_publish(p->store.env, FACT_ROLE, p->primary.active);
}

static const struct sim_tell_info tells[] = {
    [PB_PROMOTED] = {.name = "promoted", .quiet = true},
    [PB_ROLLS_BACK] = {"rolls_back", NODE_NAMES("first", "last")},
};

static void describe_tell(uint32_t tell, const uint64_t *words, char *text, size_t size_bytes)
{
    if (tell == PB_ROLLS_BACK) {
        (void)snprintf(text, size_bytes, "rolls back its log from index %" PRIu64 " to %" PRIu64,
                       words[1], words[0] - 1);
    }
}

/* ---- Starting ------------------------------------------------------------------------------ */

static void init(struct pb *p, bool is_server)
{
    struct store *s = &p->store;
    const int64_t named = sim_setting(s->env, PB_OTHER_GROUP);
    const struct pb_group own = {0, s->size};
    struct pb_group other = own;
    if (named >= 0) {
        other.first = store_address(s, sim_group_member_of(s->env, (uint32_t)named, 0));
        other.size = sim_group_size_of(s->env, (uint32_t)named);
    }
    s->protocol = &protocol;
    s->sync_interval_ns = is_server ? pb_setting(p, PB_FSYNC_INTERVAL) : 0;
    p->servers = is_server ? own : other;
    p->monitors = is_server ? other : own;
    if (pb_setting(p, PB_FAILOVER) == PB_MANUAL) {
        p->monitors.size = 0;
    } else if (pb_setting(p, PB_FAILOVER) == PB_ONE_MONITOR) {
        p->monitors = (struct pb_group){p->monitors.first + p->monitors.size - 1, 1};
    }
    p->epoch = p->monitor.epoch = 1; /* Its primary is server 0. */
}

static void init_server(void *state)
{
    init(state, true);
}

static void init_monitor(void *state)
{
    init(state, false);
}

static void replay(void *state, struct store_packet *record)
{
    struct pb *p = state;
    if (record->kind == PB_RECORD_MONITOR) {
        pb_monitor_replay(p, record);
    } else if (record->kind == PB_RECORD_EPOCH) {
        p->epoch = store_take(record);
        p->known_primary = (uint32_t)store_take(record);
    } else {
        const uint64_t index = store_take(record);
        pb_write(p, index, pb_take_entry(p, index, record));
    }
}

static void start_monitor(void *state)
{
    struct pb *p = state;
    if (p->store.self - p->monitors.first < p->monitors.size) {
        pb_monitor_start(p);
    }
}

/* The group is founded at time 0. Later, a primary that restarts must be elected again if it needs
 * a lease, or if it has lost its log and promotions need a quorum. */
static bool needs_election(const struct pb *p)
{
    const bool by_quorum = p->monitors.size > 0 && pb_setting(p, PB_PROMOTION) == PB_OF_QUORUM;
    return p->last_index > 0 ? pb_uses_lease(p)
                             : pb_now_ns(p) > 0 && (pb_uses_lease(p) || by_quorum);
}

static void start_server(void *state)
{
    struct pb *p = state;
    start_monitor(p);
    if (p->known_primary != p->store.self) {
        return;
    }
    if (needs_election(p)) {
        pb_set_epoch(p, p->epoch, SIM_NOBODY);
    } else {
        pb_become_primary(p, p->epoch, (1U << p->servers.size) - 1);
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void on_message(void *state, struct store_packet *message)
{
    struct pb *p = state;
    const uint64_t epoch = store_take(message);
    p->monitor.highest_epoch = sim_max(p->monitor.highest_epoch, epoch);
    if (message->kind < PB_MESSAGE_COUNT) {
        receivers[message->kind](p, epoch, message);
    }
}

static void on_other(void *state, const struct sim_event *event)
{
    struct pb *p = state;
    if (event->kind == SIM_EVENT_OPERATION) {
        pb_serve(p, event->operation);
    } else if (event->kind == SIM_EVENT_TIMER) {
        timers[event->timer](p);
    } else if (event->kind == SIM_EVENT_COMMAND && event->command == PROMOTE) {
        pb_become_primary(p, p->epoch + 1, (1U << p->servers.size) - 1);
    } else if (event->kind == SIM_EVENT_COMMAND) {
        p->primary.switching_over =
            p->primary.active && p->monitors.size > 0 && p->servers.size > 1;
        if (!p->primary.switching_over) {
            sim_refuse_command(p->store.env);
        }
    }
}

static void server_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    static const struct store_handlers handlers = {init_server, replay, start_server, on_message,
                                                   on_other};
    const struct pb *p = state;
    const uint64_t led_epoch = p->primary.active ? p->epoch : 0;
    store_event(state, env, event, &handlers);
    if (!p->store.started) {
        return;
    }
    pb_publish_role(p);
    sim_publish(env, FACT_COMMIT, (int64_t)p->commit_index);
    if (p->primary.active && p->epoch != led_epoch) {
        sim_tell(env, PB_PROMOTED, NULL, 0);
    }
    if (event->kind == SIM_EVENT_TIMER) { /* A gauge, sampled. */
        sim_publish(env, FACT_UNSYNCED, (int64_t)(p->store.appended - p->store.synced));
    }
}

STORE_DEFINE_EVENT(monitor_event, init_monitor, replay, start_monitor, on_message, on_other)

/* ---- Tables -------------------------------------------------------------------------------- */

#define RETRY_TIMEOUT_SETTING                                                                      \
    STORE_PERIOD("retry_timeout", 0, 0,                                                            \
                 "the primary steps down if a renewal of its lease fails for this long; 0s: only " \
                 "when the lease ends")

static const struct sim_setting server_settings[PB_SETTING_COUNT] = {
#define SETTING(name, ...) __VA_ARGS__,
#include "nodes/primary_backup/settings.def"
    NODE_GROUP("monitors", -1, &protocol,
               "a group of failover_monitor; without it the servers run the monitors"),
    RETRY_TIMEOUT_SETTING,
};

static const struct sim_setting monitor_settings[PB_SETTING_COUNT] = {
#define SETTING(name, ...) __VA_ARGS__,
#include "nodes/primary_backup/settings.def"
    NODE_GROUP("servers", 0, &protocol,
               "the primary_backup group to watch; the monitors use its settings"),
    RETRY_TIMEOUT_SETTING,
};

static const struct sim_planted_bug bugs[] = {
    [PB_TWO_VIEWS_OF_THE_GROUP] =
        {"two_views_of_the_group",
         "A monitor counts its majority only among the monitors that it hears from.",
         "a hazard discussed in redis/redis issue 6459", "single_primary"},
    [PB_CANCELLED_WAIT_IS_COMMITTED] =
        {"cancelled_wait_is_committed",
         "A write whose wait for backups is cancelled becomes visible on the primary.",
         "patroni/patroni issue 1412", "linearizable"},
    [PB_SYNC_SET_NOT_RECORDED] =
        {"sync_set_not_recorded",
         "The primary stops waiting for a backup without telling the monitors.",
         "the rule of patroni/patroni pull request 314", "no_lost_writes"},
    [PB_PROMOTE_BEFORE_APPLIED] =
        {"promote_before_applied",
         "A promoted backup discards the entries that it has received but not applied.",
         "openark/orchestrator, DelayMasterPromotionIfSQLThreadNotUpToDate", "no_lost_writes"},
    [PB_OLD_PRIMARY_STILL_IN_THE_POOL] =
        {"old_primary_still_in_the_pool",
         "During a switchover the old primary still accepts writes.",
         "openark/orchestrator issue 854", "no_lost_writes"},
    [PB_NEW_LEASE_BEFORE_OLD_ENDED] =
        {"new_lease_before_old_ended",
         "The primary counts its lease from the answer instead of the request.",
         "the rule of Gray and Cheriton 1989", "single_primary"},
};

static bool drawn_log(const void *state, uint32_t partition, struct sim_drawn_log *out)
{
    const struct pb *p = state;
    *out = (struct sim_drawn_log){.leads = p->primary.active,
                                  .term = (int64_t)p->epoch,
                                  .first = 1,
                                  .last = (int64_t)p->last_index,
                                  .commit = (int64_t)p->commit_index};
    return p->store.started;
}

static bool drawn_entry(const void *state, const struct sim_env *env, uint32_t partition,
                        int64_t index, struct sim_entry_id *id)
{
    return pb_logs.entry(state, NULL, 0, (uint64_t)index, id);
}

static const struct sim_operation *drawn_operation(const void *state, uint64_t index)
{
    return store_of_client(&pb_entry(state, index)->operation);
}

static void drawn_node(const void *state, const struct sim_env *env, uint64_t key,
                       struct sim_drawn_node *out)
{
    const struct pb *p = state;
    const struct pb_monitor *m = &p->monitor;
    const uint64_t patience_ns = (uint64_t)sim_setting(env, PB_DOWN_AFTER);
    out->value = kv_get(&p->store.kv, key);
    out->campaigns = m->phase == PB_CAMPAIGNING;
    out->votes = out->campaigns ? m->votes : 0;
    if (!p->primary.active && sim_setting(env, PB_FAILOVER) != PB_BY_LEASE &&
        m->trusted_until_ns >= patience_ns) {
        out->waits_since_ns = m->trusted_until_ns - patience_ns;
        out->earliest_ns = out->latest_ns = m->trusted_until_ns;
    }
}

static struct sim_drawn_message drawn_message(uint32_t kind, const uint8_t *data,
                                              uint32_t size_bytes)
{
    /* Without the kind, the epoch and the checksum. */
    struct store_packet packet = {.at = data + 16, .left = size_bytes / 8 - 3};
    struct sim_drawn_message out = {0};
    if (kind == PB_APPEND) {
        uint64_t head[3];
        store_take_words(&packet, head, 3);
        while (packet.left > 0) {
            (void)store_take(&packet);
            const struct sim_operation operation = store_take_operation(&packet);
            if (operation.function == SIM_WRITE) {
                out = (struct sim_drawn_message){SIM_SAYS_COPY, operation.value};
            }
        }
    } else if (kind == PB_APPEND_RESULT) {
        out.says = store_take(&packet) ? SIM_SAYS_OK : SIM_SAYS_REFUSED;
    } else if (kind == PB_VOTE || kind == PB_VOTE_RESULT) {
        out.says = kind == PB_VOTE ? SIM_SAYS_VOTE : SIM_SAYS_YES;
    } else if (kind == PB_PROMOTE) {
        out.says = SIM_SAYS_LEAD;
    }
    return out;
}

static const struct sim_drawing drawing = {
    .election = NODE_NAMES("is_down", "vote", "fence", "promote", "resign"),
    .keep_alive = NODE_NAMES("probe", "status", "renew_lease", "lease_result"),
    .periodic = NODE_NAMES("append"),
    .operation = drawn_operation,
    .partition = drawn_log,
    .entry = drawn_entry,
    .node = drawn_node,
    .message = drawn_message,
};

static const struct sim_protocol *const protocols[] = {&protocol, NULL};

const struct sim_node_kind primary_backup_kind = {
    .name = "primary_backup",
    .summary = "A primary that ships its log to backups, like Redis, MySQL and PostgreSQL.",
    .state_bytes = sizeof(struct pb),
    .event = server_event,
    .timer_names = timer_names,
    .settings = server_settings,
    .setting_count = PB_SETTING_COUNT,
    .statistics = 1U << FACT_UNSYNCED,
    .facts = facts,
    .fact_count = sizeof facts / sizeof *facts,
    .bugs = bugs,
    .bug_count = sizeof bugs / sizeof *bugs,
    .commands = NODE_NAMES("promote", "switchover"),
    .replica = &store_replica,
    .streams = true,
    .tells = tells,
    .tell_count = sizeof tells / sizeof *tells,
    .describe_tell = describe_tell,
    .logs = &pb_logs,
    .checks = pb_checks,
    .check_count = PB_CHECK_COUNT,
    .protocols = protocols,
    .replies = replies,
    .objects = KV_OBJECTS,
    .drawing = &drawing,
    .configuration = &pb_configuration,
    .hunting =
#include "nodes/primary_backup/hunt.def"
};

const struct sim_node_kind failover_monitor_kind = {
    .name = "failover_monitor",
    .summary = "The monitors of a primary_backup group, on separate hosts.",
    .state_bytes = sizeof(struct pb),
    .event = monitor_event,
    .timer_names = timer_names,
    .settings = monitor_settings,
    .setting_count = PB_SETTING_COUNT,
    .bugs = bugs,
    .bug_count = 1,
    .streams = true,
    .protocols = protocols,
    .replies = replies,
    .objects = SIM_NO_OBJECTS,
    .configuration = &pb_configuration,
    .hunting =
#include "nodes/primary_backup/monitor_hunt.def"
};
