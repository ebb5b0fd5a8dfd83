/* Functions for node kinds that run foreign programs. */
#ifndef SIM_WORLD_PROGRAM_H
#define SIM_WORLD_PROGRAM_H

#include "sim/node.h"

/* The open operation of a workload's client with this sequence number, if it was sent to this
 * node's group; else NULL. Valid during the event. */
const struct sim_history_row *sim_open_row(const struct sim_env *env, uint32_t client,
                                           uint64_t sequence);

/* Add a sentence to the result of the run, unless the result has it already. Notes are not part of
 * the trace, and those that do not fit are dropped. */
void sim_note(struct sim_env *env, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Add a struct sim_departure to the result, once for each name. Only the name is copied. */
void sim_departs(struct sim_env *env, const char *name, const char *level, const char *note,
                 bool harmless);

/* Let the hash of the run cover bytes that a program has written. */
void sim_hash_written(struct sim_env *env, const void *data, size_t size_bytes);

/* Report that a program reads the real clock. Its timers then do not fire in the run's time. So
 * limits on durations are unknown, and so are other limits that are not met, and checks that find
 * something missing after healing. */
void sim_uses_real_clock(struct sim_env *env);

#endif
