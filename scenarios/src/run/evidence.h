/* What runs must have done before their result is an all-clear: test a check, answer the reads and
 * the writes of each group's clients, and have each fault and fate of the scenario, and its swarm,
 * take effect. Several runs lack something only if all of them do. */
#ifndef SCENARIOS_EVIDENCE_H
#define SCENARIOS_EVIDENCE_H

#include "scenarios/src/run/gaps.h"
#include "scenarios/src/scenario.h"
#include "sim/world/world.h"

/* Evidence has a byte for each of these things: 0 if a run has done it, or else the reason. */
size_t evidence_bytes(const struct sim_plan *plan);

/* Fill in the evidence of an ended run. `plan` is the world's, or one that the world's extends by
 * further faults and fates. */
void evidence_of_run(const struct sim_plan *plan, const struct sim_world *world, uint8_t *evidence);

/* Add the evidence of one more run to that of `runs` earlier ones. */
void evidence_add(const struct sim_plan *plan, uint8_t *sum, uint64_t runs, const uint8_t *one);

/* Add a gap for each thing that is lacking. The scenario accepts one if the failure that it expects
 * has occurred, or if its limits, its other clients or its other faults give the evidence instead.
 */
void evidence_gaps(const struct scenario *scenario, const uint8_t *evidence, bool many,
                   struct gaps *gaps);

/* The same for one run. */
void evidence_gaps_of_run(const struct scenario *scenario, const struct sim_world *world,
                          struct gaps *gaps);

/* The sentence that sums a result up, without its full stop. `met` is about the verdicts alone. */
const char *evidence_conclusion(bool met, const struct gaps *gaps);

#endif
