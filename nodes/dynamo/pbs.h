/* The experiment of "Probabilistically Bounded Staleness" (Bailis et al., VLDB 2012, section 4.1).
 *
 * Probes run the store's own coordinator against its replicas. The first half of their group
 * writes and the second half reads, so that each of the delays W, A, R and S has its own links. In
 * a trial a random writer writes, and `read_after` after the acknowledgement a random reader reads.
 * The next trial begins when all replicas have answered both. */
#ifndef NODES_DYNAMO_PBS_H
#define NODES_DYNAMO_PBS_H

#include "nodes/dynamo/dynamo.h"

enum pbs_setting {
    PBS_REPLICAS = DYNAMO_SETTING_COUNT,
    PBS_TRIALS,
    PBS_READ_AFTER,
    PBS_SETTING_COUNT
};

/* The probes' tells. PBS_READ has two words: the replicas of its quorum, and whether it returned
 * the trial's value. */
enum pbs_tell { PBS_WRITING, PBS_WRITTEN, PBS_READING, PBS_READ, PBS_ENDED, PBS_TELL_COUNT };

extern const struct sim_check_kind pbs_check;
void pbs_review(const struct sim_plan *plan, uint32_t group, struct sim_review *review);

#endif
