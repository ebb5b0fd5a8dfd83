/* The search of a hunt: forked workers draw and run one seed after another. They count what the
 * runs exercise in shared memory, and send their findings through one pipe. */
#ifndef CLI_HUNT_SEARCH_H
#define CLI_HUNT_SEARCH_H

#include <stdatomic.h>

#include "cli/account/departures.h"
#include "cli/hunt/draw.h"
#include "scenarios/src/run/evidence.h"
#include "scenarios/src/run/outcome.h"

#define HUNT_CAUSES_MAX 64
#define HUNT_EXAMPLES_MAX 12
#define HUNT_CHECKS_MAX (SIM_CHECKS_OF_KIND + 64)

enum hunt_end {
    HUNT_PASSED,
    HUNT_FOUND,
    HUNT_CUT_SHORT, /* It reached a limit, or its worker died. */
    HUNT_REFUSED,   /* The drawn scenario does not load. */
};

struct hunt_outcome {
    uint32_t end; /* enum hunt_end */
    uint64_t seed;
    uint64_t cpu_ns; /* Of all workers together, until the end of this run. */
    bool asked;      /* The system has clients, */
    bool served;     /* and it has served an operation. */
    bool hung;       /* A model crashed by not returning, which costs seconds in each run. */
    struct outcome_failure failure; /* The first. Of any other end, `detail` tells the cause. */
};

/* The findings whose first failure is the same. */
struct hunt_cause {
    struct hunt_outcome first;
    uint64_t count;
    uint64_t seeds[HUNT_EXAMPLES_MAX]; /* The first ones. */
};

/* In how many runs something happened. */
struct hunt_tally {
    atomic_uint_least64_t seeds;
    atomic_uint_least64_t ended; /* They were not cut short. */
    atomic_uint_least64_t served;
    atomic_uint_least64_t struck;   /* A fault took effect, */
    atomic_uint_least64_t survived; /* and nothing failed. */
    atomic_uint_least64_t accepted;
    atomic_uint_least64_t cpu_ns;
    atomic_uint_least64_t faults[SIM_FAULT_KIND_COUNT];
    atomic_uint_least64_t checks_on[HUNT_GROUPS_MAX][HUNT_CHECKS_MAX];
    atomic_uint_least64_t checks_tested[HUNT_GROUPS_MAX][HUNT_CHECKS_MAX];
    atomic_bool sent[HUNT_GROUPS_MAX][SIM_MESSAGE_SHARED]; /* The kinds' own messages. */
};

struct hunt_search {
    const struct hunt_system *system;
    uint64_t first_seed;
    uint64_t last_seed;
    uint64_t for_ns; /* Of real time. */
    uint64_t causes_max;
    uint32_t jobs;
    /* Called with each new cause; false ends the search. */
    bool (*found)(void *context, const struct hunt_cause *cause);
    void *context;

    struct gaps gaps;
    struct departures departures;
    struct hunt_tally tally;
    struct hunt_cause causes[HUNT_CAUSES_MAX];
    uint32_t cause_count;
    uint64_t counts[HUNT_REFUSED + 1];            /* Of the seeds that were cut short or refused, */
    struct hunt_outcome firsts[HUNT_REFUSED + 1]; /* and the first of each. */
};

/* Run the first seeds without faults. False, after a message, if the system answers in none. */
SIM_NODISCARD bool hunt_system_works(const struct hunt_system *system);
/* False after a message, or if `found` returned false. */
SIM_NODISCARD bool hunt_search_run(struct hunt_search *search);

#endif
