/* Shared by the files of the consumer:
 *
 *     consumer.c    polls and events
 *     fetches.c     Fetch and ListOffsets
 *     member.c      which partitions it owns, and which request goes to the coordinator next
 *     joining.c     the requests of the two group protocols
 *     commits.c     OffsetCommit and OffsetFetch */
#ifndef NODES_KAFKA_CLIENT_CONSUMER_INTERNAL_H
#define NODES_KAFKA_CLIENT_CONSUMER_INTERNAL_H

#include "nodes/kafka/client/consumer.h"
#include "nodes/kafka/common/bugs.h"
#include "nodes/kafka/common/observation.h"

enum kafka_position_state {
    KAFKA_UNASSIGNED,
    KAFKA_RESUMING,  /* It needs the committed offset. */
    KAFKA_RESETTING, /* It needs the offset that auto.offset.reset says. */
    KAFKA_FETCHING,
    KAFKA_REVOKING, /* It is given up after its last commit. */
};

struct kafka_position { /* In one partition. */
    enum kafka_position_state state;
    int64_t offset;            /* The next one to return, */
    int32_t epoch;             /* and the leader epoch of the record before it; -1: unknown. */
    bool continues;            /* It has not jumped since records were last returned. */
    uint64_t poll;             /* The last poll that moved it, */
    int64_t poll_offset;       /* and the offset before that poll. */
    uint64_t after_ns;         /* No request before this time. */
    uint32_t replica;          /* The follower to fetch from, */
    uint64_t replica_until_ns; /* until then; 0: the leader. */
    bool to_latest;            /* It resets there, whatever auto.offset.reset says. */
    bool commits;              /* `commit_offset` is to be committed. */
    int64_t commit_offset;
    bool asked;          /* The open OffsetCommit or OffsetFetch covers what it needs. */
    uint8_t *buffer;     /* Owned: fetched batches, */
    struct node_in left; /* and the part of them that was not polled yet. */
};

static inline int64_t consumer_setting(const struct kafka_consumer *c, const struct sim_env *env,
                                       enum kafka_consumer_setting setting)
{
    return sim_setting(env, c->settings + setting);
}

/* librdkafka commits by a timer what it has handed out, even while the application works on it. */
static inline bool commits_by_timer(const struct kafka_consumer *c, const struct sim_env *env)
{
    return c->routes.connections.librdkafka && consumer_setting(c, env, KAFKA_CONSUMER_AUTO_COMMIT);
}

static inline uint32_t position_count(const struct kafka_consumer *c)
{
    return c->positions ? c->routes.count : 0;
}

/* consumer.c. Partitions are named by their index, also in `observation`. */
void kafka_consumer_observe(const struct kafka_consumer *c, struct sim_env *env,
                            struct kafka_observation observation);
void kafka_consumer_seek(struct kafka_consumer *c, uint32_t partition, int64_t offset);
/* Report a position that has moved without any records. Without a group the lag counts from it. */
void kafka_consumer_moved(const struct kafka_consumer *c, struct sim_env *env, uint32_t partition);
/* Apply auto.offset.reset. `cause`: OFFSET_OUT_OF_RANGE, or NONE if no offset is committed. */
void kafka_consumer_reset(struct kafka_consumer *c, struct sim_env *env, uint32_t partition,
                          int cause);

/* fetches.c */
void kafka_fetches_send(struct kafka_consumer *c, struct sim_env *env);
void kafka_fetches_lost(struct kafka_consumer *c, struct sim_env *env, uint32_t broker);
bool kafka_fetches_event(struct kafka_consumer *c, struct sim_env *env,
                         const struct sim_event *event);

/* member.c */
void kafka_member_boot(struct kafka_consumer *c, struct sim_env *env);
bool kafka_member_event(struct kafka_consumer *c, struct sim_env *env,
                        const struct sim_event *event);
void kafka_member_lost(struct kafka_consumer *c, struct sim_env *env, uint32_t link);
void kafka_member_poll(struct kafka_consumer *c, struct sim_env *env); /* A poll begins. */
void kafka_member_await_poll(struct kafka_consumer *c,
                             struct sim_env *env); /* Starts max.poll.interval.ms. */
void kafka_member_advance(struct kafka_consumer *c, struct sim_env *env); /* Sends what is due. */
void kafka_member_leave(struct kafka_consumer *c, struct sim_env *env);   /* Without a commit. */

/* joining.c, commits.c: a request needs a ready channel; an answer has no error. */
void kafka_member_join(struct kafka_consumer *c, struct sim_env *env);
void kafka_member_heartbeat(struct kafka_consumer *c, struct sim_env *env);
void kafka_member_sign_off(struct kafka_consumer *c, struct sim_env *env);
void kafka_member_answered(struct kafka_consumer *c, struct sim_env *env, struct node_in *answer);
void kafka_commits_note(struct kafka_consumer *c, struct sim_env *env); /* Of all positions. */
void kafka_commits_send(struct kafka_consumer *c, struct sim_env *env);
/* Keep the open commit, if any, for the next connection, and send it there. */
void kafka_commits_keep(struct kafka_consumer *c, struct sim_env *env);
void kafka_commits_retry(struct kafka_consumer *c, struct sim_env *env);
void kafka_commits_ended(struct kafka_consumer *c);
void kafka_commits_failed(struct kafka_consumer *c); /* The channel's request may be made again. */
void kafka_commits_fetch(struct kafka_consumer *c, struct sim_env *env);
void kafka_commits_fetched(struct kafka_consumer *c, struct sim_env *env, struct node_in *answer);

#endif
