#include "sim/host/outside.h"

#include "sim/disk/disk_internal.h"
#include "sim/world/world_internal.h"

struct sim_outside_disk *sim_outside_disk(struct sim_env *env)
{
    return &env->outside;
}

uint32_t sim_host_tell_outside(struct sim_env *env, enum sim_disk_event event)
{
    struct sim_outside_disk *disk = &env->outside;
    const uint32_t lost = disk->content ? disk->event(disk->content, event) : 0;
    if (event == SIM_DISK_DISCARDED) {
        disk->content = NULL;
    }
    return lost;
}

const struct sim_disk_knobs *sim_outside_disk_knobs(const struct sim_env *env)
{
    return &env->disk_knobs;
}

void sim_outside_sync(struct sim_env *env, uint64_t token, uint64_t size_bytes)
{
    env->disk->uncovered_bytes += size_bytes;
    sim_disk_sync(env, token);
}

void sim_outside_disk_error(struct sim_env *env)
{
    sim_faults_disk_error(env);
}

uint64_t sim_outside_now_ns(const struct sim_env *env)
{
    return env->world->now_ns;
}

uint32_t sim_cpu_speed_ppm(const struct sim_env *env)
{
    return env->cpu.speed_ppm;
}

uint32_t sim_server_count(const struct sim_env *env)
{
    return env->world->server_count;
}

struct sim_env *sim_env_of(const struct sim_env *env, uint32_t node)
{
    return &env->world->nodes[node];
}

const char *sim_node_name(const struct sim_env *env, uint32_t node)
{
    return env->world->nodes[node].plan->name;
}

bool sim_node_speaks(const struct sim_env *env, uint32_t node, const struct sim_protocol *protocol)
{
    const struct sim_node_kind *kind = env->world->nodes[node].kind;
    for (uint32_t i = 0; kind && kind->protocols && kind->protocols[i]; i++) {
        if (kind->protocols[i] == protocol) {
            return true;
        }
    }
    return false;
}
