/* Hybrid logical clocks (Kulkarni, Demirbas, Madappa, Avva and Leone 2014, figure 5). If physical
 * time is always 0, `count` is a Lamport clock. */
#ifndef NODES_CLOCKS_HYBRID_H
#define NODES_CLOCKS_HYBRID_H

#include "sim/base/base.h"

struct hybrid {
    uint64_t time;  /* l: the largest physical time heard of, in the caller's unit. */
    uint64_t count; /* c: orders the events of equal `time`. */
};

static inline bool hybrid_less(struct hybrid a, struct hybrid b)
{
    return a.time != b.time ? a.time < b.time : a.count < b.count;
}

static inline struct hybrid hybrid_max(struct hybrid a, struct hybrid b)
{
    return hybrid_less(a, b) ? b : a;
}

/* The timestamp of the event after `last`. For a receipt, `last` is the hybrid_max() of the
 * process's clock and the message's. */
static inline struct hybrid hybrid_next(struct hybrid last, uint64_t physical)
{
    return physical > last.time ? (struct hybrid){physical, 0}
                                : (struct hybrid){last.time, last.count + 1};
}

#endif
