/* A member of a consumer group, as a part of a consumer: it finds the coordinator, joins, sends
 * heartbeats, commits offsets, and joins again after a rebalance has begun. */
#ifndef NODES_KAFKA_CLIENT_MEMBER_H
#define NODES_KAFKA_CLIENT_MEMBER_H

#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/coordinator/groups.h"

enum kafka_member_state {
    KAFKA_NO_GROUP, /* It has no group.id, and reads fixed partitions. */
    KAFKA_FINDING,
    KAFKA_JOINING,
    KAFKA_SYNCING,
    KAFKA_RESUMING, /* It requests the committed offsets. */
    KAFKA_MEMBER,
    KAFKA_REJOINS, /* At the next poll, when the application gives up its partitions. */
    KAFKA_CLOSED,  /* Permanently. */
};

struct kafka_member_times {
    uint64_t session_ns;
    uint64_t heartbeat_ns;
    uint64_t poll_ns; /* max.poll.interval.ms */
    uint64_t backoff_ns;
    uint64_t instance; /* Hash of group.instance.id; 0: none. */
};

struct kafka_member {
    struct kafka_member_times times;
    uint32_t state; /* enum kafka_member_state */
    uint32_t timers;
    struct kafka_group_request self; /* Its group, id and generation. */
    int32_t coordinator;             /* Place of a broker; -1: unknown. */
    int32_t first_request;           /* Of this generation: answers to earlier ones are ignored. */
    uint64_t heard_ns;               /* Last answer from the coordinator. */
    uint64_t polled_ns;
    uint32_t place; /* Among `count`: partitions whose number modulo `count` is `place`. */
    uint32_t count;
    uint32_t rebalances;
    bool idle;        /* It has had no partitions, */
    uint64_t idle_ns; /* since then. */
};

void kafka_member_boot(struct kafka_member *m, struct sim_env *env,
                       const struct kafka_routes *routes, const char *group,
                       const struct kafka_member_times *times);
/* The application has polled. */
void kafka_member_polled(struct kafka_member *m, struct sim_env *env,
                         const struct kafka_routes *routes);
/* Leave the group. */
void kafka_member_close(struct kafka_member *m, struct sim_env *env,
                        const struct kafka_routes *routes);
enum kafka_member_news {
    KAFKA_NOT_ITS_OWN,
    KAFKA_NOTHING_NEW,
    KAFKA_ASSIGNED, /* `offsets` has those committed: (partition 4 | offset 8)... */
};
enum kafka_member_news kafka_member_event(struct kafka_member *m, struct sim_env *env,
                                          const struct kafka_routes *routes,
                                          const struct sim_event *event, struct kafka_in *offsets);
/* Commit offsets: (partition 4 | offset 8)... */
void kafka_member_commit(struct kafka_member *m, struct sim_env *env,
                         const struct kafka_routes *routes, const struct kafka_out *offsets);

#endif
