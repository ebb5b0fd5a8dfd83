#include "sim/client/load.h"
#include "sim/client/client_internal.h"

void sim_load_begin(struct sim_env *env, uint64_t count)
{
    assert(env->kind->generates_load);
    if (count > 0) {
        env->open_writes += count;
        env->world->metrics.operations += count;
        sim_client_service_load_asked(env, count);
    }
}

void sim_load_end(struct sim_env *env, enum sim_load_outcome outcome, uint64_t latency_ns,
                  uint32_t attempts)
{
    struct sim_metrics *metrics = &env->world->metrics;
    const bool ok = outcome == SIM_LOAD_ACKED || outcome == SIM_LOAD_SENT;
    assert(env->open_writes > 0);
    env->open_writes--;
    metrics->attempts += attempts;
    metrics->operations_ok += ok;
    metrics->operations_failed += outcome == SIM_LOAD_FAILED;
    metrics->operations_info += outcome == SIM_LOAD_IN_DOUBT;
    if (ok) {
        sim_histogram_add(&env->world->latency, latency_ns);
    }
    sim_client_service_load_ended(env, 1, ok, outcome == SIM_LOAD_ACKED);
}

void sim_load_forget(struct sim_env *env)
{
    if (env->open_writes > 0) {
        env->world->metrics.operations_info += env->open_writes;
        /* The wait ends here: the time for which a client is down is no outage. */
        sim_client_service_load_ended(env, env->open_writes, true, false);
        env->open_writes = 0;
    }
}
