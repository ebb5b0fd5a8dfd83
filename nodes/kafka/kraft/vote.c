#include "nodes/kafka/kraft/vote.h"

static bool is_up_to_date(struct kafka_log_end last, struct kafka_log_end own)
{
    return last.epoch != own.epoch ? last.epoch > own.epoch : last.offset >= own.offset;
}

enum kafka_error kafka_vote(struct kafka_ballot *ballot, struct kafka_log_end own,
                            const struct kafka_vote *vote, bool *granted)
{
    *granted = false;
    if (vote->pre ? vote->last.epoch > vote->epoch : vote->last.epoch >= vote->epoch) {
        return KAFKA_INVALID_REQUEST;
    }
    if (vote->epoch < ballot->epoch) {
        return KAFKA_FENCED_LEADER_EPOCH;
    }
    if (vote->epoch > ballot->epoch) {
        *ballot = (struct kafka_ballot){.epoch = vote->epoch, .leader = -1, .voted = -1};
    }
    const bool up_to_date = is_up_to_date(vote->last, own);
    if (vote->pre) {
        /* A voter that hears from a leader grants no pre-votes. */
        *granted = up_to_date && !(ballot->leader >= 0 && ballot->fetched);
    } else if (ballot->voted >= 0) {
        *granted = ballot->voted == vote->candidate;
    } else if (ballot->leader < 0 && up_to_date) {
        ballot->voted = vote->candidate;
        *granted = true;
    }
    return KAFKA_NONE;
}
