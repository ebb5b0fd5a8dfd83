/* The kind's table, and the dispatch of events. */
#include "nodes/zookeeper/server.h"

#include "nodes/base/settings.h"
#include "sim/drawing.h"

static const struct sim_planted_bug bugs[ZK_BUGS] = {
    [ZK_R48_DIFF_FOR_TRUNC] = {"R48_diff_instead_of_trunc",
                               "A leader sends DIFF if a follower's last zxid is within the range "
                               "of its log, even if the log lacks that zxid.",
                               "ZOOKEEPER-1154", "total_order"},
    [ZK_R49_EPOCH_FIRST] = {"R49_epoch_before_history",
                            "A follower stores currentEpoch and acknowledges NEWLEADER before it "
                            "logs the leader's history.",
                            "ZOOKEEPER-3911, ZOOKEEPER-4643, ZOOKEEPER-4646", "primary_integrity"},
    [ZK_R50_SNAPSHOT_NOT_DURABLE] =
        {"R50_snapshot_not_durable",
         "A follower logs new transactions although the leader's snapshot is not on its disk, and "
         "restarts with a hole in its history.",
         "ZOOKEEPER-2310", "total_order"},
};

enum { FACT_ROLE, FACT_EPOCH, FACT_PHASE, FACT_LEADER, FACT_ZXID, FACTS };
enum { LOOKING, FOLLOWER, CANDIDATE, LEADER, HALTED };
static const char *const roles[] = {"looking", "follower", "candidate", "leader", "halted", NULL};
static const char *const phases[] = {"election", "discovery", "synchronization", "broadcast", NULL};
static const struct sim_fact facts[FACTS] = {
    [FACT_ROLE] = {"role", roles},    [FACT_EPOCH] = {"term", NULL}, /* currentEpoch */
    [FACT_PHASE] = {"phase", phases}, [FACT_LEADER] = {"leader", sim_fact_is_node},
    [FACT_ZXID] = {"zxid", NULL}, /* The last applied one. */
};

static const struct sim_tell_info tells[ZK_TELLS] = {
    [ZK_TELL_APPLIED] = {.name = "applied",
                         .fields = NODE_NAMES("previous_zxid", "zxid", "digest"),
                         .quiet = true},
    [ZK_TELL_ESTABLISHED] = {.name = "epoch_established",
                             .fields = NODE_NAMES("epoch", "last_zxid")},
    [ZK_TELL_EXPIRED] = {.name = "session_expired", .fields = NODE_NAMES("session")},
};

static const char *const timer_names[] = {"election", "connect", "tick", "session_expiry", NULL};

/* ---- Leaving a role ------------------------------------------------------------------------ */

bool zk_is_overdue(const struct sim_env *env, uint32_t step, uint64_t since_ns)
{
    const int64_t ticks =
        sim_setting(env, step == ZK_BROADCAST ? ZK_SET_SYNC_LIMIT : ZK_SET_INIT_LIMIT);
    return sim_monotonic_ns(env) - since_ns > (uint64_t)ticks * zk_tick_ns(env);
}

static void disconnect(struct zk_server *s, struct sim_env *env)
{
    s->step = ZK_DISCONNECTED;
    zk_close(&s->leader, env);
    for (uint32_t i = 0; i < s->size; i++) {
        zk_learner_drop(&s->learners[i], env);
    }
    for (uint32_t i = 0; i < s->endpoint_count; i++) {
        zk_endpoint_close(&s->endpoints[i], env);
    }
    kv_table_release(&s->served, env);
    for (uint32_t timer = 0; timer_names[timer]; timer++) {
        sim_timer_cancel(env, timer);
    }
}

void zk_abandon(struct zk_server *s, struct sim_env *env, const char *reason)
{
    sim_log(env, "LOOKING: %s", reason);
    disconnect(s, env);
    zk_election_start(s, env);
}

/* ---- Events -------------------------------------------------------------------------------- */

static void boot(struct zk_server *s, struct sim_env *env)
{
    s->self = sim_self(env) - sim_group_member(env, 0);
    s->notifications = sim_alloc(env, sim_group_size(env) * sizeof *s->notifications);
    s->learners = sim_alloc(env, sim_group_size(env) * sizeof *s->learners);
    if (!s->notifications || !s->learners) {
        return;
    }
    s->size = sim_group_size(env);
    s->sessions.row_words = ZK_SESSION_WORDS;
    s->served.row_words = 2;
    kv_init(&s->objects);
    zk_tree_init(&s->tree, env);
    zk_journal_load(s, env);
}

static void receive(struct zk_server *s, struct sim_env *env, struct zk_packet *packet)
{
    const uint32_t place = packet->from - sim_group_member(env, 0);
    if (place >= s->size) {
        zk_endpoint_receive(s, env, packet);
    } else if (packet->message == ZK_NOTIFICATION && s->role != ZK_HALTED) {
        zk_election_receive(s, env, place, &packet->body);
    } else if (s->role == ZK_LEADING) {
        zk_leader_receive(s, env, place, packet);
    } else if (s->role == ZK_FOLLOWING) {
        zk_follower_receive(s, env, packet);
    } else {
        zk_refuse(env, packet);
    }
}

static void peer_closed(struct zk_server *s, struct sim_env *env, uint32_t node)
{
    const uint32_t place = node - sim_group_member(env, 0);
    if (s->leader.id && s->leader.node == node) {
        s->leader.id = 0;
        zk_follower_disconnected(s, env);
    } else if (place < s->size) {
        s->learners[place] = (struct zk_learner){0};
    }
}

static void timer_fired(struct zk_server *s, struct sim_env *env, uint32_t timer)
{
    if (timer == ZK_TIMER_ELECTION) {
        zk_election_timeout(s, env);
    } else if (timer == ZK_TIMER_CONNECT) {
        zk_follower_connect(s, env);
    } else if (timer == ZK_TIMER_EXPIRY) {
        zk_sessions_expire(s, env);
    } else {
        sim_timer_set(env, ZK_TIMER_TICK, zk_tick_ns(env) / 2);
        if (s->role == ZK_LEADING) {
            zk_leader_tick(s, env);
        } else if (zk_is_overdue(env, s->step, s->leader.heard_ns)) {
            zk_abandon(s, env, "the leader has timed out");
        }
    }
}

static void publish(const struct zk_server *s, struct sim_env *env)
{
    static const uint8_t shown[] = {
        [ZK_FOLLOWING] = FOLLOWER, [ZK_LEADING] = CANDIDATE, [ZK_HALTED] = HALTED};
    const bool serves = s->step == ZK_BROADCAST;
    sim_publish(env, FACT_EPOCH, s->current_epoch);
    sim_publish(env, FACT_ROLE, s->role == ZK_LEADING && serves ? LEADER : shown[s->role]);
    sim_publish(env, FACT_PHASE,
                (s->step >= ZK_CONNECTED) + (s->step >= ZK_STORING_HISTORY) + serves);
    sim_publish(env, FACT_LEADER, serves ? (int64_t)sim_group_member(env, s->vote.leader) : -1);
    sim_publish(env, FACT_ZXID, (int64_t)zk_applied_zxid(s));
}

static void advance(struct zk_server *s, struct sim_env *env)
{
    if (s->role == ZK_LEADING) {
        zk_leader_advance(s, env);
    } else if (s->role == ZK_FOLLOWING) {
        zk_follower_advance(s, env);
    } else if (s->role == ZK_LOADING && s->size > 0 && !s->journal.syncing && !s->journal.failed) {
        zk_election_start(s, env);
    }
    if (!s->journal.failed) {
        zk_journal_flush(s, env);
    }
    if (s->journal.failed && s->role != ZK_HALTED) {
        sim_log(env, "halted: the disk has failed, or the transaction log is corrupt");
        disconnect(s, env);
        s->role = ZK_HALTED;
    }
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct zk_server *s = state;
    struct zk_packet packet;
    if (event->kind == SIM_EVENT_BOOT) {
        boot(s, env);
    } else if (zk_packet_of(event, &packet)) {
        receive(s, env, &packet);
    } else if (event->kind == SIM_EVENT_TIMER) {
        timer_fired(s, env, event->timer);
    } else if (event->kind == SIM_EVENT_SYNCED && !s->journal.failed) {
        zk_journal_synced(s, env, event);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        zk_workload_receive(s, env, event->operation);
    } else if (event->kind == SIM_EVENT_CLOSED) {
        peer_closed(s, env, event->from);
    }
    advance(s, env);
    publish(s, env);
}

/* ---- The kind ------------------------------------------------------------------------------ */

static size_t item_count(const void *state)
{
    return kv_item_count(&((const struct zk_server *)state)->objects);
}

static void item_at(const void *state, size_t i, struct sim_item *item)
{
    kv_item(&((const struct zk_server *)state)->objects, i, item);
}

static bool has_halted(const void *state)
{
    return ((const struct zk_server *)state)->role == ZK_HALTED;
}

static const struct sim_replica replica = {
    .count = item_count, .item = item_at, .halted = has_halted};

static const struct sim_drawing drawing = {
    .election = (const char *const[]){"NOTIFICATION", "FOLLOWERINFO", "LEADERINFO", "ACKEPOCH",
                                      "NEWLEADER", "UPTODATE", NULL},
    .keep_alive = (const char *const[]){"PING", "SessionPing", NULL}};

const struct sim_node_kind zookeeper_kind = {
    .name = "zookeeper",
    .summary = "A ZooKeeper server: ZAB, sessions, ephemeral znodes, watches and multi.",
    .state_bytes = sizeof(struct zk_server),
    .event = on_event,
    .timer_names = timer_names,
    .settings = zk_settings,
    .configuration = &zk_configuration,
    .setting_count = ZK_SETTINGS,
    .facts = facts,
    .fact_count = FACTS,
    .bugs = bugs,
    .bug_count = ZK_BUGS,
    .replica = &replica,
    .drawing = &drawing,
    .streams = true,
    .hears_closing = true,
    .tells = tells,
    .tell_count = ZK_TELLS,
    .checks = zk_checks,
    .check_count = ZK_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&zk_protocol, NULL},
    .replies = (const char *const[]){"NOTIFICATION", "FOLLOWERINFO", "ACKEPOCH", "ACK", NULL},
    .objects = KV_OBJECTS,
    .hunting =
#include "nodes/zookeeper/hunt.def"
};
