#include "nodes/kafka/common/phases.h"

#include <stdlib.h>

#include "nodes/kafka/common/settings.h"
#include "sim/plan/product.h"
#include "sim/process.h"

const char *const kafka_task_names[KAFKA_TASKS] = {
    [KAFKA_TASK_ACTIVE] = "active",           [KAFKA_TASK_HEARTBEAT] = "heartbeat",
    [KAFKA_TASK_ISR_CHECK] = "isr_check",     [KAFKA_TASK_SEND] = "send",
    [KAFKA_TASK_TRANSACTION] = "transaction", [KAFKA_TASK_START] = "start"};

bool kafka_are_phases(const char *text)
{
    bool named = false;
    for (text += strspn(text, ", "); *text; text += strspn(text, ", ")) {
        const size_t length = strcspn(text, ", ");
        bool known = named && length <= 9 && strspn(text, "0123456789") == length;
        for (uint32_t i = 0; i < KAFKA_TASKS; i++) {
            known = known || (strncmp(text, kafka_task_names[i], length) == 0 &&
                              kafka_task_names[i][length] == '\0');
        }
        if (!known) {
            return false;
        }
        named = true;
        text += length;
    }
    return true;
}

static const char *text_of(const struct sim_env *env)
{
    return sim_setting_text(env, sim_setting_index(env, "phases"));
}

bool kafka_has_phases(const struct sim_env *env)
{
    return *text_of(env) != '\0';
}

uint64_t kafka_given_ns(const struct sim_env *env, enum kafka_task task)
{
    const char *name = strstr(text_of(env), kafka_task_names[task]);
    if (!name || sim_boots(env) > 1) {
        return 0;
    }
    const char *at = name + strlen(kafka_task_names[task]);
    uint64_t ms = 0;
    for (uint32_t node = sim_group_member(env, 0); node <= sim_self(env); node++) {
        char *end;
        ms = strtoull(at, &end, 10);
        at = end;
    }
    return ms <= INT32_MAX ? ms * SIM_MS : 0;
}

uint64_t kafka_phase_of(struct sim_env *env, enum kafka_task task, uint64_t period_ns)
{
    if (!kafka_has_phases(env)) {
        return kafka_phase(env, period_ns);
    }
    const uint64_t given_ns = task < KAFKA_TASKS ? kafka_given_ns(env, task) : 0;
    if (given_ns == 0 || period_ns == 0) {
        return period_ns;
    }
    return period_ns - (sim_monotonic_ns(env) + period_ns - given_ns % period_ns) % period_ns;
}
