/* For node kinds that run real programs, and so keep state outside of the world: what they need to
 * know of their host beyond sim/node.h. */
#ifndef SIM_HOST_OUTSIDE_H
#define SIM_HOST_OUTSIDE_H

#include "sim/disk/disk.h"

struct sim_outside_disk *sim_outside_disk(struct sim_env *env);

/* The disk's knobs, as faults have changed them. */
const struct sim_disk_knobs *sim_outside_disk_knobs(const struct sim_env *env);
/* As sim_disk_sync(), for a sync that writes `size_bytes`. */
void sim_outside_sync(struct sim_env *env, uint64_t token, uint64_t size_bytes);
/* Count a write that failed because of a fault. */
void sim_outside_disk_error(struct sim_env *env);

uint64_t sim_outside_now_ns(const struct sim_env *env); /* The run's time, for narration. */
uint32_t sim_cpu_speed_ppm(const struct sim_env *env);

uint32_t sim_server_count(const struct sim_env *env); /* Nodes that are not clients. */
struct sim_env *sim_env_of(const struct sim_env *env, uint32_t node); /* To look at another node. */
const char *sim_node_name(const struct sim_env *env, uint32_t node);
bool sim_node_speaks(const struct sim_env *env, uint32_t node, const struct sim_protocol *protocol);

#endif
