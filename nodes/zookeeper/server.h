/* The kind `zookeeper`: a server of an ensemble that runs ZAB (Junqueira, Reed and Serafini 2011).
 * nodes/README.md has a map of its files. */
#ifndef NODES_ZOOKEEPER_SERVER_H
#define NODES_ZOOKEEPER_SERVER_H

#include "nodes/kv/kv.h"
#include "nodes/zookeeper/tree.h"

enum zk_setting {
    ZK_SET_TICK,
    ZK_SET_INIT_LIMIT,
    ZK_SET_SYNC_LIMIT,
    ZK_SET_MIN_SESSION,
    ZK_SET_MAX_SESSION,
    ZK_SET_SNAP_COUNT,
    ZK_SET_COMMIT_LOG,
    ZK_SET_MAX_NOTIFICATION,
    ZK_SET_READ_MODE,
    ZK_SETTINGS
};

enum zk_read_mode { ZK_READ_LOCAL, ZK_READ_SYNC, ZK_READ_LOG };
enum zk_bug { ZK_R48_DIFF_FOR_TRUNC, ZK_R49_EPOCH_FIRST, ZK_R50_SNAPSHOT_NOT_DURABLE, ZK_BUGS };
enum zk_tell { ZK_TELL_APPLIED, ZK_TELL_ESTABLISHED, ZK_TELL_EXPIRED, ZK_TELLS };
enum zk_timer { ZK_TIMER_ELECTION, ZK_TIMER_CONNECT, ZK_TIMER_TICK, ZK_TIMER_EXPIRY };
enum zk_role { ZK_LOADING, ZK_LOOKING, ZK_FOLLOWING, ZK_LEADING, ZK_HALTED };

/* The steps from an election to broadcast, in order. A leader and its followers go through the same
 * ones, and a leader tracks the last step that each follower has reported. */
enum zk_step {
    ZK_DISCONNECTED,
    ZK_CONNECTED,       /* FOLLOWERINFO is sent; the new epoch is not known yet. */
    ZK_ACCEPTING_EPOCH, /* acceptedEpoch is being flushed. */
    ZK_EPOCH_ACCEPTED,  /* ACKEPOCH is sent. */
    ZK_STORING_HISTORY, /* The leader's history is being flushed, */
    ZK_STORING_EPOCH,   /* and then currentEpoch. */
    ZK_SYNCHRONIZED,    /* NEWLEADER is acknowledged. */
    ZK_BROADCAST,       /* The server takes requests of clients. */
};

enum zk_txn_type {
    ZK_TXN_OPEN_SESSION, /* Create a session, or move it to a connection; body: timeout in ms 4 */
    ZK_TXN_CLOSE_SESSION,
    ZK_TXN_REQUEST,   /* body: the operations of a session's request */
    ZK_TXN_OPERATION, /* body: a struct sim_operation of a workload */
};

struct zk_txn {
    uint32_t type;
    uint64_t session;
    uint64_t origin; /* The connection to answer; of a workload's operation the server's node. */
    struct zk_bytes body;
};

struct zk_entry {
    uint64_t zxid;        /* epoch << 32 | counter */
    uint64_t journal_end; /* The entry is durable when the journal is, up to here. */
    struct zk_bytes txn;
};

/* The recent transactions. Each count is the length of a prefix of `entries`. */
struct zk_history {
    uint64_t base_zxid; /* Of the transaction before the first entry. */
    struct zk_entry *entries;
    uint32_t capacity;
    uint32_t count;
    uint32_t written;
    uint32_t durable;
    uint32_t applied;
};

struct zk_journal { /* Positions in its file. */
    uint64_t end;
    uint64_t durable;
    uint64_t barrier;  /* The current step ends when the journal is durable up to here. */
    uint64_t snapshot; /* Of the last one. */
    bool syncing;
    bool failed;
};

struct zk_vote {
    uint32_t leader; /* A place in the group. */
    uint32_t epoch;  /* Its currentEpoch, */
    uint64_t zxid;   /* and its last logged transaction. */
};

struct zk_notification {
    uint32_t role; /* Of the sender; ZK_LOADING: none was received. */
    uint64_t round;
    struct zk_vote vote;
};

struct zk_learner { /* A follower, as its leader knows it. */
    struct zk_connection connection;
    uint32_t step;
    uint32_t accepted_epoch; /* Before it connected. */
    bool promised;           /* It accepted the new epoch from this leader first. */
    uint64_t last_zxid;      /* At its ACKEPOCH, */
    uint64_t applied_zxid;   /* as this. */
    uint64_t acked_zxid;
    struct zk_awaited {
        uint64_t zxid; /* 0: none. */
        uint64_t sent_ns;
    } awaited[2]; /* The proposal that is timed, and the newest one after it (SyncLimitCheck). */
};

/* The words of a row of the table of sessions. A session's id is the zxid that created it. */
enum zk_session_word {
    ZK_SESSION_ID,
    ZK_SESSION_TIMEOUT_MS, /* 0: the session has ended. */
    ZK_SESSION_CONNECTION,
    ZK_SESSION_EXPIRY_NS, /* On the leader only, and not replicated. */
    ZK_SESSION_WORDS
};

struct zk_endpoint { /* The server's end of a client's connection. */
    struct zk_connection connection;
    uint64_t session;         /* 0 until the ensemble has confirmed it. */
    bool touched;             /* Heard from since the last PING to the leader. */
    struct zk_queue requests; /* Not answered yet; tagged with the type of the first operation. */
    struct zk_queue watches;
};

struct zk_server {
    uint32_t self; /* Place in the group; myid - 1. */
    uint32_t size; /* Of the ensemble. */
    uint32_t role; /* enum zk_role */
    uint32_t step; /* enum zk_step */
    uint32_t accepted_epoch;
    uint32_t current_epoch;
    struct zk_history history;
    struct zk_journal journal;

    /* The replicated state. */
    struct zk_tree tree;
    struct kv_table sessions;
    struct kv objects; /* Of workloads. */

    /* Election. */
    uint64_t round;
    struct zk_vote vote;
    struct zk_notification *notifications; /* The last one of each server. */
    uint64_t resend_ns;
    bool finalizing; /* A majority has this vote; the server waits briefly for a better one. */
    uint64_t elected_ns;

    struct zk_connection leader; /* Of a follower, as the next two. */
    uint32_t connect_attempts;
    bool promised;
    struct zk_learner *learners; /* Of a leader, by place. */

    struct zk_endpoint *endpoints;
    uint32_t endpoint_count;
    uint32_t endpoint_capacity;
    struct kv_table served; /* A workload's client, and its last sequence answered here. */
};

#define ZK_CHECKS 4
extern const struct sim_node_kind zookeeper_kind;
extern const struct sim_check_kind zk_checks[ZK_CHECKS];

static inline uint64_t zk_tick_ns(const struct sim_env *env)
{
    return (uint64_t)sim_setting(env, ZK_SET_TICK) * SIM_MS;
}

static inline bool zk_is_majority(const struct zk_server *s, uint32_t count)
{
    return count > s->size / 2;
}

/* ---- settings.c ---------------------------------------------------------------------------- */

struct sim_plan_node;
extern const struct sim_setting zk_settings[ZK_SETTINGS];
extern const struct sim_configuration zk_configuration;
/* The range of session timeouts that a server will grant, in milliseconds. */
struct sim_value zk_planned_session_limits(const struct sim_plan_node *node);
uint32_t zk_negotiate_timeout_ms(const struct sim_env *env, uint32_t wanted_ms);

/* ---- server.c ------------------------------------------------------------------------------ */

/* Has the time for a peer in this step passed: initLimit, or syncLimit during broadcast? */
bool zk_is_overdue(const struct sim_env *env, uint32_t step, uint64_t since_ns);
/* Close all connections, and start an election. */
void zk_abandon(struct zk_server *s, struct sim_env *env, const char *reason);

/* ---- election.c, leader.c, follower.c ------------------------------------------------------ */

void zk_election_start(struct zk_server *s, struct sim_env *env);
void zk_election_receive(struct zk_server *s, struct sim_env *env, uint32_t place,
                         struct node_in *in);
void zk_election_timeout(struct zk_server *s, struct sim_env *env);

void zk_leader_receive(struct zk_server *s, struct sim_env *env, uint32_t place,
                       struct zk_packet *packet);
/* Take the next steps that the disk and the peers allow; called after every event. */
void zk_leader_advance(struct zk_server *s, struct sim_env *env);
void zk_leader_tick(struct zk_server *s, struct sim_env *env);
void zk_leader_propose(struct zk_server *s, struct sim_env *env, struct zk_bytes txn);
void zk_learner_drop(struct zk_learner *learner, struct sim_env *env);

void zk_follower_connect(struct zk_server *s, struct sim_env *env);
void zk_follower_receive(struct zk_server *s, struct sim_env *env, struct zk_packet *packet);
void zk_follower_advance(struct zk_server *s, struct sim_env *env);
void zk_follower_disconnected(struct zk_server *s, struct sim_env *env);

/* ---- history.c ----------------------------------------------------------------------------- */

/* The zxid at the end of the first `count` entries. */
static inline uint64_t zk_zxid_at(const struct zk_history *h, uint32_t count)
{
    return count > 0 ? h->entries[count - 1].zxid : h->base_zxid;
}

static inline uint64_t zk_last_zxid(const struct zk_server *s)
{
    return zk_zxid_at(&s->history, s->history.count);
}

static inline uint64_t zk_applied_zxid(const struct zk_server *s)
{
    return zk_zxid_at(&s->history, s->history.applied);
}

/* The number of entries up to and including `zxid`. */
uint32_t zk_history_count_until(const struct zk_history *h, uint64_t zxid);
void zk_history_append(struct zk_history *h, struct sim_env *env, uint64_t zxid,
                       struct zk_bytes txn);
void zk_history_truncate(struct zk_history *h, struct sim_env *env, uint64_t last_zxid);
/* Encode the entries from .. end - 1; append encoded entries. */
void zk_history_put(const struct zk_history *h, uint32_t from, uint32_t end, struct zk_out *out);
void zk_history_take(struct zk_history *h, struct sim_env *env, struct node_in *in);
/* Apply the transactions up to `zxid`. */
void zk_commit(struct zk_server *s, struct sim_env *env, uint64_t zxid);
struct zk_txn zk_txn_decode(struct zk_bytes bytes);
/* A snapshot is the replicated state, followed by the entries that are not applied yet. */
void zk_snapshot_put(const struct zk_server *s, struct zk_out *out);
void zk_snapshot_take(struct zk_server *s, struct sim_env *env, struct node_in *in);
/* Pass a transaction to the leader, as ZK_REQUEST or ZK_SYNC. */
void zk_submit(struct zk_server *s, struct sim_env *env, enum zk_message how,
               const struct zk_txn *txn);
/* A ZK_SYNC has returned from the leader. */
void zk_sync_returned(struct zk_server *s, struct sim_env *env, struct zk_bytes txn);

/* ---- journal.c: a failed write or sync sets `failed` --------------------------------------- */

void zk_journal_load(struct zk_server *s, struct sim_env *env);
void zk_journal_entries(struct zk_server *s, struct sim_env *env); /* Those not written yet. */
void zk_journal_epochs(struct zk_server *s, struct sim_env *env);  /* Also sets the barrier. */
void zk_journal_truncation(struct zk_server *s, struct sim_env *env, uint64_t last_zxid);
void zk_journal_snapshot(struct zk_server *s, struct sim_env *env);
void zk_journal_flush(struct zk_server *s, struct sim_env *env);
void zk_journal_synced(struct zk_server *s, struct sim_env *env, const struct sim_event *event);

/* ---- sessions.c, requests.c, workload.c ---------------------------------------------------- */

/* The row of a session; NULL if it has ended. */
uint64_t *zk_session(const struct zk_server *s, uint64_t id);
void zk_session_open(struct zk_server *s, struct sim_env *env, uint64_t zxid,
                     const struct zk_txn *txn);
void zk_session_close(struct zk_server *s, struct sim_env *env, uint64_t zxid, uint64_t id);
void zk_session_touch(struct zk_server *s, struct sim_env *env, uint64_t id);
/* A new leader gives every session its full timeout. */
void zk_sessions_renew(struct zk_server *s, struct sim_env *env);
void zk_sessions_expire(struct zk_server *s, struct sim_env *env);

/* NULL if the connection is not open at this server. */
struct zk_endpoint *zk_endpoint(const struct zk_server *s, uint64_t connection);
void zk_endpoint_close(struct zk_endpoint *endpoint, struct sim_env *env); /* Accepts NULL. */
void zk_endpoint_receive(struct zk_server *s, struct sim_env *env, struct zk_packet *packet);
/* A writer whose changes fire the watches of this server's clients. */
struct zk_writer zk_writer(struct zk_server *s, uint64_t zxid, uint64_t session);
void zk_request_apply(struct zk_server *s, struct sim_env *env, uint64_t zxid,
                      const struct zk_txn *txn);
/* Answer the oldest request of a connection, and the reads that waited behind it. */
void zk_request_finish(struct zk_server *s, struct sim_env *env, uint64_t connection,
                       const struct zk_outcome *outcome);

void zk_workload_receive(struct zk_server *s, struct sim_env *env,
                         const struct sim_operation *operation);
void zk_workload_apply(struct zk_server *s, struct sim_env *env, const struct zk_txn *txn);
bool zk_workload_decode(const struct zk_txn *txn, struct sim_operation *operation);
void zk_workload_read(struct zk_server *s, struct sim_env *env, const struct zk_txn *txn);

#endif
