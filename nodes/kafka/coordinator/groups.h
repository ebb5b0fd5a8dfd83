/* Consumer groups, as their coordinator knows them (the classic protocol).
 *
 *                 a member joins or leaves
 *     Empty ---> Preparing <---------------- Stable
 *                    |                          ^
 *                    | all have joined,         | the leader of the group sends the assignment
 *                    v or it took too long      |
 *                Completing --------------------/
 *
 * The coordinator of a group is the leader of a partition of __consumer_offsets, chosen by the
 * group's name. A new coordinator reads its state from that partition's log: the members of each
 * generation, and their committed offsets. An assignment is a member's place among n members, and
 * consists of the partitions whose number modulo n is that place. */
#ifndef NODES_KAFKA_COORDINATOR_GROUPS_H
#define NODES_KAFKA_COORDINATOR_GROUPS_H

#include "nodes/kafka/broker/broker.h"

enum kafka_group_state {
    KAFKA_GROUP_EMPTY,
    KAFKA_GROUP_PREPARING,
    KAFKA_GROUP_COMPLETING,
    KAFKA_GROUP_STABLE
};

struct kafka_group_member {
    uint64_t id;
    uint32_t node;
    int32_t join; /* Number of its waiting request; 0: none. */
    int32_t sync;
    uint64_t heard_ns;
    uint64_t session_ns;
    uint64_t rebalance_ns;
    uint64_t instance; /* Hash of its group.instance.id; 0: none. */
};

struct kafka_committed_offset {
    uint32_t partition;
    int64_t offset;
};

struct kafka_group {
    uint64_t id;    /* Hash of its name. */
    uint32_t home;  /* The partition of __consumer_offsets, over all topics. */
    uint32_t state; /* enum kafka_group_state */
    int32_t generation;
    uint64_t begun_ns;                  /* Start of the rebalance, */
    uint64_t until_ns;                  /* and its latest end. */
    bool initial;                       /* It waits for more members. */
    struct kafka_group_member *members; /* The first one leads. */
    uint32_t count;
    uint32_t capacity;
    struct kafka_committed_offset *offsets;
    uint32_t offset_count;
    uint32_t offset_capacity;
};

/* The common beginning of a group's requests. */
struct kafka_group_request {
    int32_t number;
    uint64_t group;
    int32_t hash; /* Java's hashCode() of the name. */
    uint64_t member;
    int32_t generation;
};

struct kafka_group_request kafka_take_group_request(struct kafka_in *in);
void kafka_put_group_request(struct kafka_out *out, const struct kafka_group_request *request);

#endif
