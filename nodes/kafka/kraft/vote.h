/* Votes of a KRaft voter: one per epoch, for a log that is at least as up to date; and before that
 * pre-votes, which are not binding (KIP-595, KIP-996). */
#ifndef NODES_KAFKA_KRAFT_VOTE_H
#define NODES_KAFKA_KRAFT_VOTE_H

#include "nodes/kafka/common/errors.h"
#include "sim/node.h"

struct kafka_ballot { /* A voter's state in an epoch. */
    int32_t epoch;
    int32_t leader; /* -1: unknown. */
    int32_t voted;  /* The candidate; -1: no vote. */
    bool fetched;   /* Has it fetched from this leader since it follows it? */
};

struct kafka_log_end { /* Of a metadata log. */
    int32_t epoch;
    int64_t offset;
};

struct kafka_vote {
    int32_t candidate;
    int32_t epoch; /* The candidate's; in a pre-vote the one before its election. */
    struct kafka_log_end last;
    bool pre;
};

/* Decide on a request, and update the ballot with its epoch. A granted vote must be on disk before
 * it is sent. */
enum kafka_error kafka_vote(struct kafka_ballot *ballot, struct kafka_log_end own,
                            const struct kafka_vote *vote, bool *granted);

#endif
