/* One broker's replica of a partition: its log, its role, and, if it leads, the state of its
 * followers, which determines the in-sync replicas (ISR) and the high watermark.
 *
 * There are three sets. `isr` is committed by the controller, and decides whether a write is
 * accepted. The proposed ISR was sent to the controller. The maximal ISR contains all replicas that
 * may be members by now: all of them must have a record before it counts as committed (KIP-497). */
#ifndef NODES_KAFKA_BROKER_REPLICA_H
#define NODES_KAFKA_BROKER_REPLICA_H

#include "nodes/kafka/common/bugs.h"
#include "nodes/kafka/common/version.h"
#include "nodes/kafka/log/log.h"
#include "nodes/kafka/metadata/image.h"

enum kafka_role { KAFKA_NO_ROLE, KAFKA_FOLLOWER, KAFKA_LEADER };
enum kafka_isr_state { KAFKA_ISR_COMMITTED, KAFKA_ISR_EXPANDS, KAFKA_ISR_SHRINKS };

#define KAFKA_EPOCH_UNSET (-2) /* Of a follower's epochs: it has not fetched yet. */

struct kafka_follower {
    int64_t leo;           /* -1: unknown. */
    int64_t leader_leo;    /* The leader's end at the last fetch, */
    uint64_t fetched_ns;   /* and its time. */
    uint64_t caught_up_ns; /* When it last had all that the leader had. */
    int64_t broker_epoch;  /* -1: unknown. */
    int32_t last_epoch;    /* Of its last fetch, if that was accepted in this leader epoch. */
};

struct kafka_replica {
    uint32_t partition; /* Over all topics. */
    uint32_t role;
    int32_t leader; /* -1: none. */
    int32_t leader_epoch;
    int32_t partition_epoch;
    struct kafka_log log;
    bool flushing; /* For flush.messages, the batches from this offset on: */
    int64_t flushing_from;

    /* Of a leader: */
    int64_t epoch_start; /* The log's end when its epoch began. */
    kafka_set isr;
    uint32_t pending;      /* enum kafka_isr_state */
    kafka_set pending_isr; /* The proposed one. */
    int64_t joining_epoch; /* The new member's broker epoch when it qualified (KAFKA-15221). */
    bool superseded;       /* The controller has a newer state, so the proposal is not repeated. */
    uint32_t min_isr;      /* Effective. */
    uint32_t replica_count;
    int8_t replicas[KAFKA_REPLICAS_MAX];
    struct kafka_follower *followers;  /* By place in `replicas`; its own is unused. */
    uint8_t places[KAFKA_BROKERS_MAX]; /* In `replicas`, by broker, plus 1; 0: it has none. */
};

/* The replica's environment, which the rules depend on. */
struct kafka_around {
    int32_t self;
    uint64_t now_ns;
    uint64_t lag_ns; /* replica.lag.time.max.ms */
    const struct kafka_image *image;
    uint64_t missing_rules; /* enum kafka_rule: those that an older version lacks. */
    uint64_t bugs;          /* enum kafka_broker_bug */
};

void kafka_replica_init(struct kafka_replica *r, uint32_t partition);

/* Drop its role and its log. */
void kafka_replica_delete(struct kafka_replica *r, struct sim_env *env);

/* New metadata makes the replica a leader. False if the metadata is older than what it has. */
bool kafka_become_leader(struct kafka_replica *r, struct sim_env *env,
                         const struct kafka_around *around,
                         const struct kafka_partition_info *info);
/* The same for a follower; `*restart`: it must restart its fetches. */
bool kafka_become_follower(struct kafka_replica *r, struct sim_env *env,
                           const struct kafka_partition_info *info, bool *restart);

/* ---- Of a leader --------------------------------------------------------------------------- */

/* The min.insync.replicas that a leader applies. */
uint32_t kafka_min_isr(const struct kafka_around *around, const struct kafka_partition_info *info);
kafka_set kafka_maximal_isr(const struct kafka_replica *r);
/* Raise the high watermark as far as the followers allow; true if it rose. */
bool kafka_advance_hw(struct kafka_replica *r, const struct kafka_around *around);
/* May a client append, under acks=all? */
enum kafka_error kafka_may_append(const struct kafka_replica *r, bool acks_all);
/* For a write with acks=all: is everything below `required` committed? False: it must wait. */
bool kafka_is_acked(const struct kafka_replica *r, int64_t required, enum kafka_error *error);

/* The end of the records that a reader may see. A new leader does not know the old leader's high
 * watermark, so it returns an error to clients until its own is certain to have reached it
 * (KIP-207). */
enum kafka_error kafka_latest_offset(const struct kafka_replica *r, bool client, int64_t *offset);

/* ---- Changes of the ISR -------------------------------------------------------------------- */

/* Propose to remove lagging members. Returns the set of them, 0 if there are none. */
kafka_set kafka_shrink_isr(struct kafka_replica *r, const struct kafka_around *around);
/* The controller has agreed. */
void kafka_isr_committed(struct kafka_replica *r, const struct kafka_around *around, kafka_set isr,
                         int32_t partition_epoch);
/* The controller has refused. */
enum kafka_refused {
    KAFKA_REVERT, /* Return to the committed ISR; propose again when needed. */
    KAFKA_WAIT,   /* Until new metadata arrives. */
    KAFKA_RETRY,
};
enum kafka_refused kafka_isr_refused(struct kafka_replica *r, int error);

/* ---- Fetches ------------------------------------------------------------------------------- */

struct kafka_fetch { /* Of one partition. */
    int32_t replica; /* The follower's place; -1: a consumer. */
    int64_t offset;
    int32_t leader_epoch; /* As known to the reader; -1: not given. */
    int32_t last_epoch;   /* Of its last record; -1: none, or not given. */
    int64_t broker_epoch; /* Of the follower; -1: not given. */
    bool any_replica;     /* A follower may answer it, too (KIP-392). */
    bool waited;          /* Already recorded on arrival: do not record it again. */
};
struct kafka_fetched {
    int error;
    struct kafka_epoch_end diverging; /* epoch -1: it does not diverge. */
};
/* Has the reader asked the right replica, in the right leader epoch? Returns an enum kafka_error.
 */
int kafka_check_epoch(const struct kafka_replica *r, const struct kafka_fetch *fetch);
/* The follower in `rack` that a leader sends a consumer to; -1: the replica serves it itself. */
int32_t kafka_read_replica(const struct kafka_replica *r, const struct kafka_around *around,
                           uint32_t rack, int64_t offset);
/* May the reader read from this offset? Also records the follower's progress. */
struct kafka_fetched kafka_fetch_check(struct kafka_replica *r, const struct kafka_around *around,
                                       const struct kafka_fetch *fetch);
/* A shortcut for a fetch at the end of a leader's log, in its epoch. If a member of the ISR repeats
 * its last fetch, only the time is recorded. Else false, and kafka_fetch_check() must decide. */
bool kafka_fetch_repeats(struct kafka_replica *r, const struct kafka_around *around,
                         int32_t follower, int64_t broker_epoch, int32_t last_epoch);

/* ---- Of a follower ------------------------------------------------------------------------- */

/* The leader reports that the logs diverge at `diverging`: where the follower truncates. */
int64_t kafka_truncation_offset(const struct kafka_log *log, struct kafka_epoch_end diverging);

#endif
