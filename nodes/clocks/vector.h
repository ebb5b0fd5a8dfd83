/* Vector clocks (Fidge 1988; Mattern 1988) and version vectors (Parker et al. 1983): arrays of
 * `count` counters. They differ in what is counted: every event of a process, receipts included, or
 * only the writes that a replica accepts. */
#ifndef NODES_CLOCKS_VECTOR_H
#define NODES_CLOCKS_VECTOR_H

#include "sim/base/base.h"

/* Has `b` seen all that `a` has? If this is false both ways, the two are concurrent. */
static inline bool vector_leq(const uint64_t *a, const uint64_t *b, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (a[i] > b[i]) {
            return false;
        }
    }
    return true;
}

static inline void vector_merge(uint64_t *into, const uint64_t *from, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        into[i] = from[i] > into[i] ? from[i] : into[i];
    }
}

/* Causal delivery (Birman, Schiper and Stephenson 1991): is the message with vector `message` the
 * next one of `origin`, and has everything else that it depends on been delivered? */
static inline bool vector_deliverable(const uint64_t *message, uint32_t origin,
                                      const uint64_t *delivered, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (i == origin ? message[i] != delivered[i] + 1 : message[i] > delivered[i]) {
            return false;
        }
    }
    return true;
}

#endif
