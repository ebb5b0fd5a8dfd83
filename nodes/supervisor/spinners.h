/* Threads that loop without a system call until another thread acts. Such a thread is parked until
 * the memory of its loop changes, or until it has a signal. */
#ifndef NODES_SUPERVISOR_SPINNERS_H
#define NODES_SUPERVISOR_SPINNERS_H

#include "nodes/supervisor/kernel/kernel.h"

/* Look at an interrupted thread, for the `look`th time since its last call. True: it is parked. */
bool spinner_park(struct thread *t, uint32_t look);
/* Let a parked thread run again, if that can change anything. Else returns when to ask again. */
uint64_t spinner_wake(struct thread *t);
/* The thread has begun a call. */
void spinner_called(struct thread *t);

#endif
