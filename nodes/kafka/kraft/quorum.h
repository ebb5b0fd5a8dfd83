/* The quorum of controllers: a Raft in which followers pull (KIP-595).
 *
 * A follower's fetch contains the end of its log, and thus acknowledges all records before it.
 * Brokers fetch the same log as observers: they do not count towards a majority, and get only
 * committed records.
 *
 *                  no fetch for a while        majority of pre-votes
 *     Follower ------------------------> Prospective ---------> Candidate ---------> Leader
 *        ^ \______________________________/      ^                | lost               | no
 * majority |         refused, time-out             \________________/                    v fetches
 *     Unattached <------------------------------------------------------------------ Resigned
 *
 * quorum.c has the roles and the elections, quorum_fetch.c the log. */
#ifndef NODES_KAFKA_KRAFT_QUORUM_H
#define NODES_KAFKA_KRAFT_QUORUM_H

#include "nodes/kafka/common/bugs.h"
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/kraft/metalog.h"

enum kafka_quorum_role {
    KAFKA_UNATTACHED, /* Knows no leader, and looks for one. */
    KAFKA_QUORUM_FOLLOWER,
    KAFKA_PROSPECTIVE,
    KAFKA_CANDIDATE,
    KAFKA_QUORUM_LEADER,
    KAFKA_RESIGNED, /* Was leader of this epoch, and cannot be again. */
};

struct kafka_quorum_times {
    uint64_t election_ns; /* Random: between this and twice this. */
    uint64_t fetch_ns;
    uint64_t linger_ns;
    uint64_t request_ns;
    uint64_t backoff_ns;
};

struct kafka_voter {     /* Another controller, as a leader or a candidate knows it. */
    int64_t end;         /* It has the log below this, durably; -1: not known. */
    uint64_t fetched_ns; /* When it last fetched. */
    bool granted;
    bool refused;
};

struct kafka_metadata_fetch {
    int32_t replica; /* A controller's place; -1: a broker. */
    int32_t epoch;   /* -1: not known. */
    int64_t offset;
    int32_t last_epoch;
    int64_t hw; /* As known to the fetching node. */
};

struct kafka_metadata_wait { /* A fetch that waits for new records. */
    uint32_t node;
    uint64_t deadline_ns;
    struct kafka_metadata_fetch fetch;
};

struct kafka_quorum {
    struct kafka_quorum_times times;
    uint64_t bugs; /* enum kafka_controller_bug */
    uint32_t self; /* Place in the group. */
    uint32_t count;
    uint32_t role; /* enum kafka_quorum_role */
    struct kafka_ballot ballot;
    struct kafka_metalog log;
    int64_t hw;          /* Committed below this. */
    int64_t epoch_start; /* Of a leader: the offset of its first record. */
    int32_t vote_due;    /* The candidate to answer once the vote is durable; -1: none. */
    uint32_t timers;     /* The first of them. */
    bool lingers;        /* Records wait to be flushed. */
    struct kafka_voter *voters;
    struct kafka_metadata_wait *waits;
    uint32_t wait_count;
    uint32_t wait_capacity;
};

void kafka_quorum_boot(struct kafka_quorum *q, struct sim_env *env,
                       const struct kafka_quorum_times *times, uint64_t bugs);
/* Handle an event; false if the event is for another part of the node. */
bool kafka_quorum_event(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event);
/* Append a record as leader. Returns its offset, or -1 if the disk fails. The record is committed
 * when `hw` is above it. */
int64_t kafka_quorum_append(struct kafka_quorum *q, struct sim_env *env, const uint8_t *bytes,
                            uint32_t size_bytes);

/* ---- Between its files --------------------------------------------------------------------- */

enum kafka_quorum_timer {
    KAFKA_TIMER_ROLE,   /* The time-out of its role. */
    KAFKA_TIMER_FETCH,  /* To fetch again. */
    KAFKA_TIMER_LINGER, /* To flush what was appended. */
    KAFKA_TIMER_WAITS,  /* To answer fetches that have waited long enough. */
    KAFKA_TIMER_BEGIN,  /* To announce the leader to voters. */
    KAFKA_QUORUM_TIMERS
};

/* The end of its own log, as far as it counts for a majority. */
int64_t kafka_quorum_own_end(const struct kafka_quorum *q);
bool kafka_quorum_majority(const struct kafka_quorum *q, uint32_t count);
/* Learn of an epoch, and perhaps of its leader (-1: unknown). */
void kafka_quorum_learn(struct kafka_quorum *q, struct sim_env *env, int32_t epoch, int32_t leader);
void kafka_quorum_resign(struct kafka_quorum *q, struct sim_env *env);
void kafka_quorum_send(struct kafka_quorum *q, struct sim_env *env, uint32_t place,
                       uint32_t message, const struct kafka_out *out);

void kafka_quorum_fetch(struct kafka_quorum *q, struct sim_env *env); /* From the leader, or any. */
void kafka_quorum_serve(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event);
void kafka_quorum_follow(struct kafka_quorum *q, struct sim_env *env,
                         const struct sim_event *event);
void kafka_quorum_flushed(struct kafka_quorum *q, struct sim_env *env);
void kafka_quorum_advance(struct kafka_quorum *q, struct sim_env *env); /* Its high watermark. */
void kafka_quorum_answer_waits(struct kafka_quorum *q, struct sim_env *env);
void kafka_quorum_watch_majority(struct kafka_quorum *q, struct sim_env *env);

#endif
