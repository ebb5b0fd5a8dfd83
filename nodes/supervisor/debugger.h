/* Lets gdb take over one process, through its remote protocol on a pseudo-terminal. The simulation
 * stands while gdb has control, and continues when gdb does. Breakpoints and steps take no virtual
 * time, so the run stays the same. */
#ifndef NODES_SUPERVISOR_DEBUGGER_H
#define NODES_SUPERVISOR_DEBUGGER_H

#include "nodes/supervisor/kernel/kernel.h"

/* Print the command that attaches gdb, and serve gdb until it continues. False: no terminal. */
bool debugger_attach(struct machine *m, struct process *process);

/* The thread has met a breakpoint or finished a step. True if that was the debugger's, which has
 * been served. */
bool debugger_trapped(struct thread *t);

/* Between two calls: serve gdb if it has asked for a stop, or tell it that the process has ended.
 */
void debugger_look(struct machine *m);

#endif
