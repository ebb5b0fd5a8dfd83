/* Runs shell commands on the machines of a small world, without a scenario or a node kind of the
 * product. Node i runs rig_commands[i] at each boot, in the test's working folder. */
#ifndef TESTS_SUPERVISOR_RIG_H
#define TESTS_SUPERVISOR_RIG_H

#include "tests/support/plans.h"

#define RIG_NODES 4

extern const char *rig_commands[RIG_NODES];
extern uint64_t rig_memory_bytes; /* 1 GiB unless changed. */
extern const char *rig_user;
extern const char *rig_open_folders; /* As in struct machine_options. */
/* Of the last run, a line each: standard output and error, "ended: ..." and
 * "failed: ...". */
extern char *rig_output[RIG_NODES];
extern char rig_departures[4096]; /* The names of what was not fully simulated, a line each. */

/* Nodes n0, n1, ... for a minute. Add links and faults with the stage's functions. */
void rig_plan(struct stage *s, uint32_t nodes);
void rig_run(struct stage *s, uint64_t seed);
/* The output of one command on one node. */
const char *rig_once(const char *command, uint64_t seed);

#endif
