/* Which thread of a machine runs next, and for how long. */
#ifndef NODES_SUPERVISOR_SCHEDULER_H
#define NODES_SUPERVISOR_SCHEDULER_H

#include "nodes/supervisor/kernel/kernel.h"

/* Bring the machine's clocks up to the node's. */
void scheduler_set_clocks(struct machine *m);

/* Run threads for one slice, and set the timer for the next. */
void scheduler_run(struct machine *m);

/* A program that opens an installed file for the first time is loading, not polling, so its calls
 * become cheap again. Some runtimes need a million calls to start. Accepts NULL. */
void scheduler_note_opened(struct machine *m, const struct inode *inode);

#endif
