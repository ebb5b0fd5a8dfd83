#include "nodes/kafka/common/jvm.h"

#include "nodes/kafka/common/server.h"
#include "sim/process.h"

enum kafka_jvm_phase kafka_jvm_launch(bool *runs, struct sim_env *env,
                                      const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_BOOT) {
        const uint64_t start_ns =
            sim_run_begins(env) ? 0 : kafka_draw_ns(env, KAFKA_SET_START_TIME);
        sim_set_close_delay(env, kafka_draw_ns(env, KAFKA_SET_KILL_TIME));
        *runs = start_ns == 0;
        if (!*runs) {
            sim_timer_set(env, sim_timers(env, 1), start_ns);
        }
    } else if (event->kind == SIM_EVENT_MESSAGE) {
        sim_close(env, event->from);
    } else {
        *runs = event->kind == SIM_EVENT_TIMER;
    }
    return *runs ? KAFKA_JVM_BOOTS : KAFKA_JVM_LAUNCHES;
}
