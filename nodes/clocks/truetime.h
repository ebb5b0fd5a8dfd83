/* Commit timestamps from a clock that knows its uncertainty (Corbett et al., Spanner, OSDI 2012,
 * sections 3 and 4.1.2). True time lies within `bound` of the reading `now`. Any unit will do. */
#ifndef NODES_CLOCKS_TRUETIME_H
#define NODES_CLOCKS_TRUETIME_H

#include "sim/base/base.h"

/* The start rule: a timestamp that is not before true time. */
static inline uint64_t truetime_latest(uint64_t now, uint64_t bound)
{
    return now + bound;
}

/* Commit wait: the time until `timestamp` is certainly in the past; 0 once it is. */
static inline uint64_t truetime_wait(uint64_t timestamp, uint64_t now, uint64_t bound)
{
    return now > timestamp + bound ? 0 : timestamp + bound + 1 - now;
}

#endif
