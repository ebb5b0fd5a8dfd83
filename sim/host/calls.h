/* Faults that are tied to a call, such as "crash n2 just after its next rename", for node kinds
 * that run real programs. The simulator itself reports the calls of models, and every start. */
#ifndef SIM_HOST_CALLS_H
#define SIM_HOST_CALLS_H

#include "sim/world/world.h" /* With enum sim_tied_call, of sim/plan/plan.h. */

/* Does any fault wait for a call? If not, sim_at_call() does nothing. */
bool sim_awaits_calls(const struct sim_env *env);

/* Report that the node is about to make a call, or has made it. `path` is NULL if the call has no
 * file; that of a rename is the new name.
 *
 * Returns true if a fault is due. The node must then return from its event at once, and continue
 * from a timer. The fault strikes at the same time, before the node's next event. */
bool sim_at_call(struct sim_env *env, enum sim_tied_call kind, bool after, const char *path);

/* Is a fault `starve` active on the node? The node gets SIM_EVENT_RESUME when the fault ends. */
bool sim_is_starved(const struct sim_env *env);

#endif
