/* The limits at which a run ends: on a machine's memory and files, and on loops that never wait. */
#ifndef NODES_SUPERVISOR_MACHINE_LIMITS_H
#define NODES_SUPERVISOR_MACHINE_LIMITS_H

#include "nodes/supervisor/kernel/kernel.h"

/* Fails the machine if it exceeds a limit, and blames `t`, which runs or has just run. */
void limits_check(const struct thread *t);
/* The real cpu time by which a machine may fall behind. */
uint64_t limits_computing_ns(const struct machine *m);

#endif
