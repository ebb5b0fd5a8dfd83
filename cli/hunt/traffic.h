/* What a run without faults shows of a test: how long it takes, who talks to whom, and when. */
#ifndef CLI_HUNT_TRAFFIC_H
#define CLI_HUNT_TRAFFIC_H

#include "sim/base/base.h"

/* The start of a request or reply. */
struct moment {
    uint64_t at_ns; /* From the start of the test's command, like the next. */
    uint32_t skip;  /* Earlier packets with the same sender and receiver. */
    uint32_t from;
    uint32_t to;
    bool is_reply;
    bool is_novel; /* No earlier request between these nodes began with the same letters. */
};

struct traffic {
    struct moment *moments; /* In order of time; owned. */
    size_t count;
    uint64_t set_up_ns;
    uint64_t length_ns;
    uint64_t busy_ns; /* For so long the test itself sent or received, with short breaks, */
    uint64_t last_ns; /* and this was the last time; 0: never. */
};

struct hunt_system;

/* Fill in the system's `traffic`. False, after a message and the test's output, if the run fails.
 */
SIM_NODISCARD bool traffic_learn(struct hunt_system *system);

/* A test that is busy for long may work until a deadline, and then check that the system has
 * recovered, so faults must end at this time. 0 for any other test: delays stretch its run. */
uint64_t traffic_deadline_ns(const struct traffic *traffic);

#endif
