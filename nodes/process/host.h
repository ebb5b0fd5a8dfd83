/* Runs a node's program under the supervisor or, where that is unavailable, with the preloaded
 * library. The functions mirror those of nodes/supervisor/machine.h, for one program. */
#ifndef NODES_PROCESS_HOST_H
#define NODES_PROCESS_HOST_H

#include "nodes/process/preload/child.h"
#include "nodes/supervisor/machine.h"

struct host; /* On the heap, since no snapshot can hold a process. */

/* Start `command` in the user's folder and environment. It runs from the first input on. `wake` is
 * a timer that the host may use. NULL if there is no memory or no process. */
struct host *host_start(struct sim_env *env, const char *command,
                        const struct machine_options *options, uint32_t wake);
/* The same under the supervisor alone. */
struct machine *host_supervise(struct sim_env *env, const char *command,
                               const struct machine_options *options);
/* Kill the program and all that it has started. Accepts NULL. */
void host_stop(struct host *host);

/* Send the program a line, which has no end of line, and let it run. */
void host_input(struct host *host, const char *line, size_t size_bytes);
/* If the event is the host's, handle it and return true. */
bool host_event(struct host *host, const struct sim_event *event);
/* Take the oldest notice; false if there is none. */
bool host_next(struct host *host, struct machine_notice *notice);

bool host_is_idle(const struct host *host);
bool host_has_timeout(const struct host *host);
const char *host_half_line(struct host *host);

/* How far another run with the same seed will equal this one. */
enum process_repeats host_repeats(const struct host *host);

#endif
