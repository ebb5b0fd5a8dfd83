/* The quorum of controllers: a Raft in which followers pull (KIP-595).
 *
 * A follower's fetch contains the end of its log, and thus acknowledges all records before it.
 * Brokers, and controllers that are not voters, fetch the same log as observers: they do not count
 * towards a majority.
 *
 *               fetches fail             pre-votes             votes
 *     Follower ------------> Prospective --------> Candidate --------> Leader
 *        ^                    ^       ^_______________/                  | no majority
 *        | finds the leader   | time-out     time-out                    v fetches
 *     Unattached -------------'  <----------------------------------- Resigned
 *
 *     quorum.c     roles and events
 *     election.c   pre-votes and votes; the beginning and the end of an epoch
 *     leader.c     serves fetches and advances the high watermark
 *     follower.c   fetches records and snapshots
 *     voters.c     the set of voters, and changes of it (KIP-853) */
#ifndef NODES_KAFKA_KRAFT_QUORUM_H
#define NODES_KAFKA_KRAFT_QUORUM_H

#include "nodes/kafka/common/bugs.h"
#include "nodes/kafka/common/version.h"
#include "nodes/kafka/kraft/metalog.h"
#include "nodes/kafka/metadata/image.h"

#define KAFKA_CONTROLLERS_MAX 32

enum kafka_quorum_role {
    KAFKA_UNATTACHED, /* Looks for a leader. */
    KAFKA_QUORUM_FOLLOWER,
    KAFKA_PROSPECTIVE,
    KAFKA_CANDIDATE,
    KAFKA_QUORUM_LEADER,
    KAFKA_RESIGNED, /* Was leader of this epoch, and cannot be again. */
};

/* The tells of the controller's kind. */
enum kafka_quorum_tell {
    KAFKA_TELL_ELECTED,  /* epoch */
    KAFKA_TELL_SNAPSHOT, /* end offset: of a snapshot that the leader sends. */
    KAFKA_QUORUM_TELLS
};

struct kafka_quorum_config {
    uint64_t election_ns; /* Random: between this and twice this. */
    uint64_t fetch_ns;
    uint64_t linger_ns;
    uint64_t request_ns;
    uint64_t backoff_ns;
    uint32_t fetch_bytes;    /* Of the records of an answer, which has at least one. */
    uint64_t snapshot_bytes; /* A snapshot follows so many committed bytes, */
    uint64_t snapshot_ns;    /* or the first commit after this time; 0: no such time. */
    uint32_t initial_voters; /* The first places of the group; 0: all. */
    bool dynamic;            /* kraft.version 1 */
    bool campaigns_first;    /* At its start, without a time-out. */
    uint64_t rules;          /* enum kafka_rule */
    uint64_t bugs;           /* enum kafka_controller_bug */
};

struct kafka_voters {
    kafka_set places;
    uint32_t directories[KAFKA_CONTROLLERS_MAX]; /* 0: any disk counts as this voter's. */
    int64_t offset;                              /* Of their record; -1: the initial voters. */
};

struct kafka_quorum_peer { /* A controller, as the leader knows it. */
    int64_t end;           /* It has the log below this, durably; -1: unknown. */
    uint64_t fetched_ns;   /* When it last fetched. */
};

struct kafka_metadata_wait { /* A fetch that waits for new records. */
    uint32_t node;
    uint64_t deadline_ns;
    int64_t written; /* That of the quorum when the fetch arrived. */
    struct kafka_metadata_fetch fetch;
};

struct kafka_quorum {
    struct kafka_quorum_config config;
    uint32_t self;      /* Place in the group. */
    uint32_t directory; /* Random id of its disk; 0 in a static quorum. */
    uint32_t role;      /* enum kafka_quorum_role */
    uint32_t timers;    /* The first of them. */
    struct kafka_ballot ballot;
    struct kafka_voters voters; /* The last in the log, committed or not. */
    struct kafka_metalog log;
    int64_t hw;           /* Committed below this. */
    int32_t fetch_number; /* Of its last request. */
    bool shuts_down;

    uint64_t new_bytes;   /* Committed since the last snapshot, */
    uint64_t snapshot_ns; /* which was generated at this time. */
    bool saves_snapshot;  /* A snapshot waits for its sync. */

    bool vote_due;     /* The vote of the ballot is to be sent once it is durable. */
    kafka_set granted; /* Answers to its own campaign. */
    kafka_set refused;

    /* Of a leader. */
    int64_t epoch_start;      /* The offset of its first record. */
    int64_t written;          /* Followers may fetch below this; later records linger. */
    uint32_t adding;          /* This controller becomes a voter if it catches up */
    uint64_t adding_until_ns; /* before this time. */
    struct kafka_quorum_peer peers[KAFKA_CONTROLLERS_MAX];
    struct kafka_metadata_wait *waits;
    uint32_t wait_count;
    uint32_t wait_capacity;
};

/* For the controller's kind. */
extern const struct sim_tell_info kafka_quorum_tells[KAFKA_QUORUM_TELLS];
extern const char *const kafka_quorum_commands[];

void kafka_quorum_boot(struct kafka_quorum *q, struct sim_env *env,
                       const struct kafka_quorum_config *config);
/* Handle an event; false if the event is for another part of the node. */
bool kafka_quorum_event(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event);
/* Append a record as leader. Returns its offset, or -1 if the disk fails. The record is committed
 * when `hw` is above it. */
int64_t kafka_quorum_append(struct kafka_quorum *q, struct sim_env *env, const uint8_t *bytes,
                            uint32_t size_bytes);

#endif
