#include "sim/consistency/linearizable/monitor.h"

enum sim_status sim_monitor_init(struct sim_monitor *monitor, const struct sim_history *history,
                                 struct sim_scratch *scratch)
{
    *monitor = (struct sim_monitor){.history = history, .scratch.parent = scratch};
    monitor->local = sim_scratch_alloc(scratch, history->value_count, sizeof *monitor->local);
    monitor->witness = sim_scratch_alloc(scratch, history->count, sizeof *monitor->witness);
    return monitor->local && monitor->witness ? SIM_OK : SIM_ENOMEM;
}

enum sim_monitor_answer sim_monitor_judge(struct sim_monitor *monitor, const uint32_t *places,
                                          uint32_t count, struct sim_monitor_result *result)
{
    const uint32_t object = monitor->history->object;
    enum sim_monitor_answer answer;
    *result = (struct sim_monitor_result){.steps = count, .witness = monitor->witness};
    if (object == SIM_OBJECT_REGISTER || object == SIM_OBJECT_KV) {
        answer = sim_monitor_register(monitor, places, count, result);
    } else if (object == SIM_OBJECT_QUEUE) {
        answer = sim_monitor_queue(monitor, places, count, result);
    } else if (object == SIM_OBJECT_STACK) {
        answer = sim_monitor_stack(monitor, places, count, result);
    } else if (object == SIM_OBJECT_SET) {
        answer = sim_monitor_set(monitor, places, count, result);
    } else {
        return SIM_MONITOR_NOT_APPLICABLE;
    }
    for (uint32_t i = 0; i < count; i++) {
        monitor->local[monitor->history->operations[places[i]].value] = 0;
    }
    sim_scratch_release_all(&monitor->scratch);
    return answer;
}

void sim_monitor_name(struct sim_monitor_result *result, uint32_t place)
{
    for (uint32_t i = 0; i < result->witness_count; i++) {
        if (result->witness[i] == place) {
            return;
        }
    }
    if (place != SIM_HISTORY_NOTHING) {
        result->witness[result->witness_count++] = place;
    }
}
