/* Shared by the files of the quorum; see quorum.h. */
#ifndef NODES_KAFKA_KRAFT_QUORUM_INTERNAL_H
#define NODES_KAFKA_KRAFT_QUORUM_INTERNAL_H

#include "nodes/kafka/kraft/quorum.h"

enum kafka_quorum_timer {
    KAFKA_TIMER_ROLE,   /* The time-out of its role. */
    KAFKA_TIMER_FETCH,  /* To fetch again. */
    KAFKA_TIMER_LINGER, /* To write what was appended. */
    KAFKA_TIMER_WAITS,  /* To answer fetches that have waited long enough. */
    KAFKA_TIMER_BEGIN,  /* To announce the leader to voters. */
    KAFKA_TIMER_EXIT,
    KAFKA_QUORUM_TIMERS
};

static inline void quorum_timer(const struct kafka_quorum *q, struct sim_env *env,
                                enum kafka_quorum_timer timer, uint64_t delay_ns)
{
    sim_timer_set(env, q->timers + timer, delay_ns);
}

static inline bool quorum_bug(const struct kafka_quorum *q, enum kafka_controller_bug bug)
{
    return kafka_has_bug(q->config.bugs, bug);
}

static inline bool quorum_has_voter(const struct kafka_quorum *q, uint32_t place)
{
    return q->voters.places >> place & 1;
}

static inline bool quorum_is_majority(const struct kafka_quorum *q, kafka_set places)
{
    return kafka_set_size(places & q->voters.places) > kafka_set_size(q->voters.places) / 2;
}

/* The end of its own log, as far as it counts for a majority. */
static inline int64_t quorum_own_end(const struct kafka_quorum *q)
{
    return quorum_bug(q, KAFKA_M32_RAFT_NO_FSYNC) ? q->log.end : q->log.flushed;
}

typedef void kafka_quorum_step_fn(struct kafka_quorum *q, struct sim_env *env);
typedef void kafka_quorum_message_fn(struct kafka_quorum *q, struct sim_env *env,
                                     const struct sim_event *event);

/* ---- quorum.c ------------------------------------------------------------------------------ */

kafka_quorum_step_fn kafka_quorum_save_ballot;
kafka_quorum_step_fn kafka_quorum_set_election_timer;
kafka_quorum_step_fn kafka_quorum_attach; /* Follow the ballot's leader, or look for one. */
kafka_quorum_step_fn kafka_quorum_lead;
kafka_quorum_step_fn kafka_quorum_resign;
/* Learn of an epoch, and perhaps of its leader (-1: unknown). */
void kafka_quorum_learn(struct kafka_quorum *q, struct sim_env *env, int32_t epoch, int32_t leader);
/* Raise the high watermark to `hw`, if it is lower. */
void kafka_quorum_commit(struct kafka_quorum *q, struct sim_env *env, int64_t hw);

/* ---- election.c ---------------------------------------------------------------------------- */

kafka_quorum_step_fn kafka_quorum_campaign;
kafka_quorum_step_fn kafka_quorum_ballot_saved;
kafka_quorum_step_fn kafka_quorum_begin_epoch;
kafka_quorum_step_fn kafka_quorum_end_epoch;
kafka_quorum_message_fn kafka_quorum_vote_asked;
kafka_quorum_message_fn kafka_quorum_vote_answered;
kafka_quorum_message_fn kafka_quorum_epoch_begun;
kafka_quorum_message_fn kafka_quorum_epoch_ended;

/* ---- leader.c, follower.c ------------------------------------------------------------------ */

kafka_quorum_step_fn kafka_quorum_write;   /* The records that linger. */
kafka_quorum_step_fn kafka_quorum_advance; /* The high watermark. */
kafka_quorum_step_fn kafka_quorum_answer_waits;
kafka_quorum_step_fn kafka_quorum_watch_majority;
kafka_quorum_message_fn kafka_quorum_serve;
kafka_quorum_step_fn kafka_quorum_fetch;
kafka_quorum_message_fn kafka_quorum_follow;

/* ---- voters.c ------------------------------------------------------------------------------ */

/* Is the controller at `place`, with this disk, a voter? */
bool kafka_voters_contain(const struct kafka_voters *voters, uint32_t place, uint32_t directory);
/* Take the voters of a record; false if the record is of another type. */
bool kafka_voters_apply(struct kafka_voters *voters, const struct kafka_metalog_record *record);
kafka_quorum_step_fn kafka_voters_reload; /* From the log, after it was loaded or cut. */
/* Begin AddRaftVoter or RemoveRaftVoter for the controller at `place`, or return Kafka's error. */
enum kafka_error kafka_voters_add(struct kafka_quorum *q, struct sim_env *env, uint32_t place);
enum kafka_error kafka_voters_remove(struct kafka_quorum *q, struct sim_env *env, uint32_t place);
/* The leader has got a valid fetch of a controller, which may complete a change. */
void kafka_voters_fetched(struct kafka_quorum *q, struct sim_env *env,
                          const struct kafka_metadata_fetch *fetch);

#endif
