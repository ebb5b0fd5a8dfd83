/* Find out when a violation became inevitable: continue the run from times before it with other
 * random streams (sim_world_reseed()), and count how many of these futures have the same failure.
 *
 * Far from the violation the share is that of such runs in general; close to it, it is 1, since no
 * random outcome can prevent it any more. The last time at which the share rises to
 * INEVITABLE_CERTAIN_PPM is located down to a single event. The faults of the run stay the same. */
#ifndef SCENARIOS_INEVITABLE_H
#define SCENARIOS_INEVITABLE_H

#include "scenarios/src/run/runner.h"

#define INEVITABLE_CERTAIN_PPM 950000 /* "Nearly certain". */
#define INEVITABLE_POINTS_MAX 64
#define INEVITABLE_BRANCHES 40 /* The defaults of a request. */
#define INEVITABLE_MARGIN_NS SIM_S

struct inevitable_request {
    const struct sim_plan *plan;
    uint64_t seed;
    const char *check; /* Name of the check that was violated. */
    uint64_t violated_ns;
    uint64_t margin_ns; /* The violation may occur this much later than in the run. */
    uint32_t branches;  /* Futures from each time. */
};

/* How far a future runs. SIM_NEVER: to its end, because only then is a history judged. */
uint64_t inevitable_until_ns(const struct inevitable_request *request);

struct inevitable_point {
    uint64_t at_ns;    /* Before the events of this time. */
    uint32_t branches; /* Futures that were run, */
    uint32_t violated; /* and how many of them violated the check. */
};

struct inevitable {
    struct inevitable_point points[INEVITABLE_POINTS_MAX]; /* In the order of time. */
    uint32_t point_count;
    bool stopped;        /* By runner->stop: the points are those measured until then. */
    bool certain;        /* At the last point, and from certain_ns on. */
    uint64_t certain_ns; /* 0: from the start. */
    uint64_t open_ns;    /* If certain_ns > 0, it was not yet at this time, shortly before. */
};

/* Uses `runner`, and destroys its world. False if the memory of this machine or of the world does
 * not suffice. */
SIM_NODISCARD bool inevitable_measure(struct inevitable *inevitable, struct runner *runner,
                                      const struct inevitable_request *request);

#endif
