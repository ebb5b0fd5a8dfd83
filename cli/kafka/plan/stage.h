/* The scenario in which a runbook is rehearsed: the cluster's servers, a producer for all its
 * partitions, and the steps as faults. */
#ifndef SCENARIOS_CLUSTER_STAGE_H
#define SCENARIOS_CLUSTER_STAGE_H

#include "cli/kafka/plan/change.h"

#define STAGE_WARM_UP_NS (75 * SIM_S) /* Before the first step. */

#define UNCLEAN_INTERVAL "unclean.leader.election.interval.ms"

struct stage_phase { /* A step or its change; of a roll, the stop or the return of one broker. */
    uint32_t step;
    uint64_t end_ns;
    const struct change *change; /* Or NULL. */
    enum cluster_action action;
    kafka_set brokers;
};

struct stage {
    struct scenario scenario;
    uint32_t *origins; /* By partition of the run: the same partition in the cluster's list. */
    struct stage_phase *phases;
    uint32_t phase_count;
    uint64_t rate; /* Simulated records a second; fewer than asked for if they would be too many. */
};

/* `rate` is in records a second. False with c->problem set. Release the stage in either case. */
bool stage_init(struct stage *stage, const struct runbook *runbook, struct cluster *c,
                uint64_t rate);
void stage_release(struct stage *stage);
/* Why no rehearsal depends on a setting that the model has; NULL if it may. */
const char *stage_leaves_out(const struct cluster *c, const char *key);

#endif
