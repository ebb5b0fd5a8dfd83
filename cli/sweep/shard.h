/* Divides the seeds of a sweep among the tasks of a cluster: blocks of about the same size, in
 * order. */
#ifndef SCENARIOS_SHARD_H
#define SCENARIOS_SHARD_H

#include "sim/base/base.h"

/* Narrow the seeds to those of "I/N", I from 0; of "auto", which takes both from Slurm's
 * SLURM_ARRAY_TASK_ID, _MIN and _COUNT; or of "auto/N", which takes I from there or from
 * Kubernetes' JOB_COMPLETION_INDEX. False, with a message on stderr, if that is not possible. */
SIM_NODISCARD bool shard_choose(const char *text, uint64_t *first_seed, uint64_t *last_seed);
/* The same for `total` files, counted from 0: those from `begin` up to `end`, which may be none. */
SIM_NODISCARD bool shard_part(const char *text, uint64_t total, uint64_t *begin, uint64_t *end);

#endif
