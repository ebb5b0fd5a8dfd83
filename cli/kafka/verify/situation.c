/* One run of Kafka is one draw of each race. So the model is put into the same situation, by
 * changes of the scenario in the form of --set. */
#include <inttypes.h>
#include <stdlib.h>

#include "cli/kafka/verify/verify.h"

#define CONFIG "nodes[%u].config."

struct sim_value verify_drawn(const struct verify *v, const char *name)
{
    const struct sim_plan_node *node = sim_group_node(v->plan, v->brokers);
    const struct sim_value range = node->settings[sim_setting_named(node->kind, name)];
    const uint64_t steps = (uint64_t)(range.high - range.low) / SIM_MS + 1;
    const uint64_t dice = sim_mix64(sim_mix64(v->seed) ^ sim_hash_name(name));
    const int64_t ns = range.low + (int64_t)(dice % steps * SIM_MS);
    return (struct sim_value){ns, ns};
}

/* Brokers and controllers share their settings, so both get the tasks of both. */
static bool shares_settings(const struct verify *v, uint32_t group, uint32_t other)
{
    return other == group || (group == v->brokers && other == v->controllers);
}

static void add_phases(struct option_list *sets, const struct verify *v,
                       const struct verify_run *run, uint32_t group)
{
    struct cluster_text text;
    FILE *stream = cluster_text_begin(&text);
    const char *comma = "";
    for (uint32_t task = 0; task < KAFKA_TASKS; task++) {
        for (uint32_t g = 0; g < v->plan->group_count; g++) {
            const struct sim_plan_group *own = &v->plan->groups[g];
            bool any = false;
            for (uint32_t i = 0; shares_settings(v, group, g) && i < own->node_count; i++) {
                any = any || run->phases_ms[own->first_node + i][task] > 0;
            }
            for (uint32_t i = 0; any && i < own->node_count; i++) {
                (void)fprintf(stream, "%s%s %" PRIu32, i == 0 ? comma : "",
                              i == 0 ? kafka_task_names[task] : "",
                              run->phases_ms[own->first_node + i][task]);
                comma = ", ";
            }
        }
    }
    if (*cluster_text_end(&text)) {
        sets->items[sets->count++] = cluster_format(CONFIG "phases=%s", group, text.bytes);
    }
    free(text.bytes);
}

void verify_situation(const struct verify *v, struct verify_run *run)
{
    /* Kafka gets the first ones. From the others goes the time for computing, which takes no
     * virtual time. A woken broker still waits before it connects to the controller again
     * (reconnectBackoffMs in KafkaRaftManager.buildNetworkClient). */
    static const char *const drawn[] = {"jvm.start.time", "jvm.kill.time"};
    static const char *const fixed[] = {"coordinator.load.time=0s", "metadata.apply.time=0s",
                                        "resume.metadata.time=50ms"};
    const size_t times = sizeof drawn / sizeof *drawn + sizeof fixed / sizeof *fixed;
    struct option_list *sets = &run->situation;
    sets->items = (const char **)cluster_alloc(v->plan->group_count + times, sizeof(char *));
    for (size_t i = 0; i < sizeof drawn / sizeof *drawn; i++) {
        sets->items[sets->count++] = cluster_format(CONFIG "%s=%" PRId64 "us", v->brokers, drawn[i],
                                                    verify_drawn(v, drawn[i]).low / 1000);
    }
    for (size_t i = 0; i < sizeof fixed / sizeof *fixed; i++) {
        sets->items[sets->count++] = cluster_format(CONFIG "%s", v->brokers, fixed[i]);
    }
    for (uint32_t g = 0; g < v->plan->group_count; g++) {
        if (g != v->controllers) {
            add_phases(sets, v, run, g);
        }
    }
}
