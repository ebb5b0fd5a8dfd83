/* Protects a run against failures in the code of its nodes. This is the part of the runner that
 * depends on the platform: guard.c uses signals, and reports/page/module/platform.c WebAssembly
 * traps.
 */
#ifndef SCENARIOS_GUARD_H
#define SCENARIOS_GUARD_H

#include "scenarios/src/run/runner.h"

typedef enum sim_stop (*guard_run_fn)(const struct runner *runner, struct sim_world *world,
                                      uint64_t until_ns);

/* Call it in each process before guard_run(). */
void guard_install(void);

/* Call `run` with the other arguments. If a node fails, this calls sim_world_fail() and returns
 * SIM_STOP_FAILED. */
enum sim_stop guard_run(guard_run_fn run, struct runner *runner, struct sim_world *world,
                        uint64_t until_ns);

#endif
