/* For models of real products: what a process can do with its connections, and how it starts and
 * ends. Two nodes share one stream in each direction, however many connections a model has between
 * them. On links with datagrams, the functions about connections do nothing. */
#ifndef SIM_PROCESS_H
#define SIM_PROCESS_H

#include "sim/node.h"

/* Close or refuse the connection of `peer`, or with SIM_NOBODY of all nodes. They get
 * SIM_EVENT_CLOSED. */
void sim_close(struct sim_env *env, uint32_t peer);
/* The node's connections give up after 924 s, as in Linux, unless the link has a `user_timeout`.
 * They back off meanwhile, so the node needs time-outs of its own, and sim_reconnect(). */
void sim_use_linux_tcp(struct sim_env *env);
/* The next message to `peer` opens a new connection. Until it has arrived, both streams try again
 * at least once a second. Earlier messages arrive before it, as a closed socket still sends. */
void sim_reconnect(struct sim_env *env, uint32_t peer);
/* After a kill, the connections of this process stay open for this long: Linux frees the memory of
 * a process before it closes its files. */
void sim_set_close_delay(struct sim_env *env, uint64_t delay_ns);
/* The index of a setting of the node's kind, for components that several kinds embed. */
uint32_t sim_setting_index(const struct sim_env *env, const char *name);
/* Is this the first moment of the run? */
bool sim_run_begins(const struct sim_env *env);

#endif
