/* A primary that ships its log to backups, and the monitors that replace it.
 * docs/systems/primary-backup.md explains the protocol.
 *
 * Servers and monitors are numbered by their place in their group; a set has a bit for each. */
#ifndef NODES_PRIMARY_BACKUP_PRIMARY_BACKUP_H
#define NODES_PRIMARY_BACKUP_PRIMARY_BACKUP_H

#include "nodes/store/logs.h"
#include "nodes/store/profile.h"

enum pb_setting {
#define SETTING(name, ...) name,
#include "nodes/primary_backup/settings.def"
    PB_OTHER_GROUP, /* "monitors" of servers, "servers" of monitors. */
    PB_RETRY_TIMEOUT,
    PB_SETTING_COUNT
};
enum pb_mode { PB_ASYNC, PB_SEMI_SYNC, PB_MAJORITY, PB_SYNC };
enum pb_after_timeout { PB_FALL_BACK, PB_BLOCK };
enum pb_read_from { PB_READ_PRIMARY, PB_READ_ANY, PB_READ_QUORUM };
enum pb_failover { PB_MANUAL, PB_ONE_MONITOR, PB_SENTINEL, PB_ORCHESTRATOR, PB_BY_LEASE };
enum pb_promotion { PB_OF_REACHABLE, PB_OF_QUORUM };
enum pb_timer { PB_TIMER_HEARTBEAT, PB_TIMER_PROBE, PB_TIMER_CAMPAIGN, PB_TIMER_RENEWAL };

enum pb_bug {
    PB_TWO_VIEWS_OF_THE_GROUP, /* The only bug of monitors. */
    PB_CANCELLED_WAIT_IS_COMMITTED,
    PB_SYNC_SET_NOT_RECORDED,
    PB_PROMOTE_BEFORE_APPLIED,
    PB_OLD_PRIMARY_STILL_IN_THE_POOL,
    PB_NEW_LEASE_BEFORE_OLD_ENDED,
};

/* Each begins with an epoch; then come the words listed here. */
enum pb_message {
    /* To servers. */
    PB_APPEND,        /* previous index, its digest, commit index, entries */
    PB_APPEND_RESULT, /* accepted?, index, its digest; if rejected, the index to go back to */
    PB_SYNCED,        /* index; from the primary to itself */
    PB_LEASE_RESULT,  /* the request's time and version */
    PB_PROBE,
    PB_FENCE,
    PB_PROMOTE, /* the servers that are fenced */
    /* To monitors. */
    PB_STATUS,       /* is primary?, time since it heard from its primary */
    PB_FENCE_RESULT, /* epoch and index of the last entry */
    PB_RENEW_LEASE,  /* time, struct pb_sync_set without its epoch */
    PB_RESIGN,
    PB_IS_DOWN,        /* round */
    PB_IS_DOWN_RESULT, /* round; sent only to agree */
    PB_VOTE,
    PB_VOTE_RESULT, /* struct pb_sync_set; sent only to agree */
    PB_MESSAGE_COUNT
};

enum pb_record {
    PB_RECORD_ENTRY,   /* index, entry; it replaces the log from there on */
    PB_RECORD_EPOCH,   /* epoch, primary */
    PB_RECORD_MONITOR, /* epoch, struct pb_sync_set */
};

struct pb_entry {
    uint64_t epoch;
    uint64_t digest;                /* Of the whole log up to here. */
    struct sim_operation operation; /* Sequence 0: the no-op with which a primary begins. */
};

/* What a primary records at the monitors. In the mode `sync`, the members have every acknowledged
 * write. */
struct pb_sync_set {
    uint64_t epoch;
    uint64_t version;
    uint64_t members;
    uint64_t min_index; /* In any mode: a shorter log exceeds `maximum_lag_on_failover`. */
};

/* What a primary knows of a server, itself included. */
struct pb_progress {
    uint64_t sent;
    uint64_t matched; /* Its log is equal and durable up to here. */
    uint64_t heard_ns;
    uint64_t advanced_ns; /* When it last made progress, or had nothing to do. */
};

/* Volatile; zero while the node is a backup. */
struct pb_primary {
    bool active;
    uint64_t first_index; /* Of its no-op. */
    uint64_t since_ns;
    struct pb_progress progress[STORE_NODES_MAX];
    uint64_t committed_ns; /* When the commit index last advanced, or nothing waited. */
    bool fell_back;        /* semi_sync replicates asynchronously for now. */
    bool switching_over;
    uint64_t archive_index; /* The archive gets the log up to here. */
    uint64_t archives;      /* Intervals of the archive that have passed. */

    uint64_t lease_until_ns[STORE_NODES_MAX]; /* By monitor. */
    uint64_t renewing_since_ns;               /* Of the renewal that is being retried; 0: none. */
    struct pb_sync_set sync_set;              /* The latest that it has proposed. */
    uint32_t recorded_by;                     /* The monitors that have it. */
    uint32_t wanted;  /* Its members, and the servers that are about to join them. */
    uint32_t awaited; /* Those, and former members whose removal is not yet recorded. */
};

struct pb_monitor {
    uint64_t epoch;              /* Durable: the highest that it voted in or saw a primary in. */
    struct pb_sync_set sync_set; /* Durable. */
    uint64_t highest_epoch;      /* That any node has mentioned. */
    uint64_t server_epoch;       /* The highest that a server has reported. */
    uint32_t primary;            /* As last seen; SIM_NOBODY if it has stepped down. */
    uint32_t resigned;           /* The last primary that resigned, */
    uint64_t resigned_epoch;     /* and its epoch; 0: none. */
    uint64_t trusted_until_ns;   /* Then it suspects the primary. */
    uint64_t retry_ns;           /* It begins no failover before this. */

    enum { PB_WATCHING, PB_DELAYING, PB_CAMPAIGNING, PB_FENCING } phase;
    uint64_t round;
    uint32_t agreeing;
    uint32_t votes;
    struct pb_sync_set newest_set; /* Among the votes. */
    uint64_t fencing_since_ns;
    uint32_t fenced;
    uint32_t best; /* The server to promote; SIM_NOBODY: none yet. */
    uint64_t best_epoch;
    uint64_t best_index;
};

struct pb_group {
    uint32_t first; /* An address (nodes/store/store.h). */
    uint32_t size;
};

struct pb {
    struct store store;
    struct pb_group servers;
    struct pb_group monitors;
    struct pb_monitor monitor;

    uint64_t epoch;         /* Durable: it rejects primaries of lower epochs. */
    uint32_t known_primary; /* Durable: that of `epoch`, or SIM_NOBODY. */
    uint64_t heard_ns;      /* From a primary. */
    struct store_array log;
    uint64_t last_index;
    uint64_t commit_index; /* Entries are applied as they are committed. */
    struct pb_primary primary;
};

enum pb_tell { PB_PROMOTED, PB_ROLLS_BACK };

/* Publish the role and the term. */
void pb_publish_role(const struct pb *p);

/* For sim_observe(): a primary accepts an operation. */
struct pb_observation {
    uint64_t epoch;
};

static inline uint64_t pb_setting(const struct pb *p, uint32_t setting)
{
    return (uint64_t)sim_setting(p->store.env, setting);
}

static inline uint64_t pb_now_ns(const struct pb *p)
{
    return sim_monotonic_ns(p->store.env);
}

static inline bool pb_uses_lease(const struct pb *p)
{
    return pb_setting(p, PB_FAILOVER) == PB_BY_LEASE;
}

/* Begin a packet with these words. */
#define PB_COMPOSE(p, ...) STORE_PACKET(&(p)->store, __VA_ARGS__)

/* Send the composed packet once the journal is durable. Votes, leases and fences do not wait for
 * `fsync_interval`. */
static inline void pb_send_durable(struct pb *p, uint32_t to)
{
    p->store.next_sync_ns = 0;
    store_send_durable(&p->store, to);
}

/* Send the composed acknowledgement of entries: after their sync, unless syncs are periodic. */
static inline void pb_acknowledge(struct pb *p, uint32_t to)
{
    if (p->store.sync_interval_ns > 0) {
        store_send(&p->store, to);
    } else {
        store_send_durable(&p->store, to);
    }
}

/* Send the composed packet to all members of a group. */
static inline void pb_broadcast(struct pb *p, struct pb_group group)
{
    for (uint32_t i = 0; i < group.size; i++) {
        store_send(&p->store, group.first + i);
    }
}

/* Handles a message whose epoch has been taken. */
typedef void pb_receiver_fn(struct pb *p, uint64_t epoch, struct store_packet *message);

/* ---- primary_backup.c, configuration.c, checks.c ------------------------------------------- */

extern const struct sim_node_kind primary_backup_kind;
extern const struct sim_configuration pb_configuration;
extern const char *const pb_profiles[];
#define PB_CHECK_COUNT 5
extern const struct sim_check_kind pb_checks[PB_CHECK_COUNT];
extern const struct sim_logs pb_logs;
/* Have the log judged, if the settings promise that commits are final. */
void pb_log_moved(struct pb *p);

/* ---- log.c --------------------------------------------------------------------------------- */

/* Entries are numbered from 1; any other index gives an entry of zeros. */
const struct pb_entry *pb_entry(const struct pb *p, uint64_t index);
void pb_put_entry(struct pb *p, const struct pb_entry *entry);
/* `index` is where the entry belongs; its digest follows from the log before that. */
struct pb_entry pb_take_entry(const struct pb *p, uint64_t index, struct store_packet *packet);
/* Make this the last entry, at `index`, and write it to the journal. */
void pb_write(struct pb *p, uint64_t index, struct pb_entry entry);
/* Apply the entries up to `index`, and answer the clients of those from `answer_from` on. */
void pb_commit(struct pb *p, uint64_t index, uint64_t answer_from);
/* Record an epoch and its primary. If either is new, an active primary steps down. */
void pb_set_epoch(struct pb *p, uint64_t epoch, uint32_t primary);

/* ---- backup.c, primary.c, lease.c ---------------------------------------------------------- */

pb_receiver_fn pb_on_append, pb_on_probe, pb_on_fence, pb_on_promote;
pb_receiver_fn pb_on_append_result, pb_on_synced, pb_on_lease_result;

/* `reachable`: the servers with which the synchronous set begins. */
void pb_become_primary(struct pb *p, uint64_t epoch, uint32_t reachable);
void pb_serve(struct pb *p, const struct sim_operation *operation);
void pb_heartbeat(struct pb *p);
void pb_advance_commit(struct pb *p);
/* The servers that have a write when it is acknowledged, in all modes but `sync`. */
uint32_t pb_write_quorum(const struct pb *p);

/* Always true if the failover uses no lease. */
bool pb_holds_lease(const struct pb *p);
void pb_renew_lease(struct pb *p);
/* With `retry_timeout`, repeat a renewal until a majority grants it, or else step down. */
void pb_await_renewal(struct pb *p);
void pb_retry_renewal(struct pb *p);
void pb_update_sync_set(struct pb *p);

/* ---- monitor.c ----------------------------------------------------------------------------- */

pb_receiver_fn pb_on_status, pb_on_fence_result, pb_on_renew_lease, pb_on_resign;
pb_receiver_fn pb_on_is_down, pb_on_is_down_result, pb_on_vote, pb_on_vote_result;

void pb_monitor_replay(struct pb *p, struct store_packet *record);
void pb_monitor_start(struct pb *p);
void pb_monitor_probe(struct pb *p);
void pb_monitor_campaign(struct pb *p);

#endif
