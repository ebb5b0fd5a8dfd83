/* The check starvation_free: a follower that keeps answering its leader gets a whole snapshot. */
#ifndef NODES_RAFT_STARVATION_H
#define NODES_RAFT_STARVATION_H

#include "sim/node.h"

/* What a leader reports with sim_observe() when a follower answers a chunk of a snapshot. When it
 * adds a member, it reports only the place. */
struct raft_transfer {
    uint32_t place; /* Of the follower. */
    uint64_t term;
    uint64_t snapshot;   /* The index of the one that the leader is sending. */
    uint64_t match;      /* What the follower has acknowledged. */
    uint64_t silence_ns; /* After so long without an answer, the link may have been down. */
};

extern const struct sim_check_kind raft_starvation_check;

#endif
