#include "sim/load.h"
#include "sim/client/client_internal.h"
#include "sim/world/inspect.h"

static struct sim_asker asker_of(const struct sim_env *env)
{
    return (struct sim_asker){env->id, env->plan->group, false};
}

/* Open writes are counted by the period in which they began. A period is as long as the age at
 * which a write is overdue, so all writes from before the last two periods are overdue. */
static void advance_period(struct sim_env *env)
{
    struct sim_load *load = &env->load;
    const uint64_t now_ns = env->world->now_ns;
    const uint64_t period_ns =
        sim_client_service_overdue_ns(env->world, asker_of(env), load->timeout_ns);
    if (now_ns - load->period_ns[0] >= period_ns) {
        load->period_ns[1] = load->period_ns[0];
        load->recent[1] = now_ns - load->begun_ns < period_ns ? load->recent[0] : 0;
        load->period_ns[0] = now_ns;
        load->recent[0] = 0;
    }
}

__attribute__((flatten)) void sim_load_begin(struct sim_env *env, uint64_t count,
                                             uint64_t timeout_ns)
{
    assert(env->kind->generates_load);
    if (count > 0) {
        struct sim_load *load = &env->load;
        const struct sim_demand demand = {count, timeout_ns, .first = load->timeout_ns == 0};
        load->timeout_ns = timeout_ns;
        advance_period(env);
        load->open += count;
        load->recent[0] += count;
        load->begun_ns = env->world->now_ns;
        env->world->metrics.operations += count;
        sim_client_service_asked(env->world, asker_of(env), demand);
        const struct sim_load_sink *sink = sim_load_sink_of(env->world);
        if (sink && sink->begun) {
            sink->begun(sink->context, env->world->now_ns, env->id, count, timeout_ns);
        }
    }
}

__attribute__((flatten)) void sim_load_end(struct sim_env *env, enum sim_load_outcome outcome,
                                           uint64_t latency_ns, uint32_t attempts)
{
    struct sim_metrics *metrics = &env->world->metrics;
    const bool ok = outcome == SIM_LOAD_ACKED || outcome == SIM_LOAD_SENT;
    struct sim_load *load = &env->load;
    assert(load->open > 0);
    load->open--;
    for (uint32_t i = 0; i < 2; i++) {
        if (load->recent[i] > 0 && latency_ns <= env->world->now_ns - load->period_ns[i]) {
            load->recent[i]--;
            break;
        }
    }
    metrics->attempts += attempts;
    metrics->operations_ok += ok;
    metrics->operations_failed += outcome == SIM_LOAD_FAILED;
    metrics->operations_info += outcome == SIM_LOAD_IN_DOUBT;
    const enum sim_ending ending = outcome == SIM_LOAD_ACKED ? SIM_ENDED_OK
                                   : ok                      ? SIM_ENDED_SENT
                                                             : SIM_ENDED_UNANSWERED;
    sim_client_service_ended(env->world, asker_of(env), ending, latency_ns, latency_ns);
    const struct sim_load_sink *sink = sim_load_sink_of(env->world);
    if (sink) {
        sink->ended(sink->context, env->world->now_ns, env->id, outcome, latency_ns, attempts);
    }
}

void sim_load_forget(struct sim_env *env)
{
    struct sim_load *load = &env->load;
    const struct sim_load_sink *sink = sim_load_sink_of(env->world);
    if (load->open > 0) {
        advance_period(env);
    }
    const uint64_t recent = load->recent[0] + load->recent[1];
    if (sink && sink->stopped && load->timeout_ns > 0) {
        sink->stopped(sink->context, env->world->now_ns, env->id, load->open,
                      load->open > recent ? load->open - recent : 0);
    }
    for (; load->open > 0; load->open--) {
        const bool overdue = load->open > recent;
        env->world->metrics.operations_info++;
        sim_client_service_ended(env->world, asker_of(env),
                                 overdue ? SIM_ENDED_UNANSWERED : SIM_ENDED_FORGOTTEN, 0, 0);
    }
    *load = (struct sim_load){0};
}
