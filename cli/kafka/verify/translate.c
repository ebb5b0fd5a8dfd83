/* The plan with real nodes. It keeps the names, zones, links, hosts and faults of the model's. */
#include <inttypes.h>
#include <stdlib.h>

#include "cli/kafka/verify/verify.h"
#include "nodes/kafka/config/review.h"
#include "nodes/server/product.h"
#include "reports/base/errors.h"

#define REPORT_NS (25 * SIM_S) /* After the end, for the brokers to report their logs. */
#define HEAP_MIB 512           /* Beside a producer's buffer. */

/* The plan takes the text, and has room for it. */
static struct sim_value add_text(struct sim_plan *plan, char *text)
{
    plan->texts[plan->text_count] = text;
    plan->text_count++;
    return (struct sim_value){plan->text_count - 1, plan->text_count - 1};
}

static void translate_node(const struct verify *v, struct sim_plan *real, uint32_t number)
{
    const struct sim_plan_node *model = &v->plan->nodes[number];
    struct sim_plan_node *node = &real->nodes[number];
    const bool java = !kafka_is_librdkafka(model);
    node->kind = sim_plan_group_kind(&v->templates.plan, java ? 0 : 1);
    memset(node->settings, 0, sizeof node->settings);
    for (uint32_t i = 0; i < node->kind->setting_count; i++) {
        node->settings[i] = node->kind->settings[i].standard;
    }
    node->settings[SERVER_CONFIGURATION] = add_text(real, verify_properties(v, number));
    if (verify_role(model) <= VERIFY_BROKER) {
        node->settings[SERVER_KILL_TIME] = verify_drawn(v, "jvm.kill.time");
    }
    if (java) {
        const int64_t buffer_bytes = kafka_value(model, "buffer.memory");
        char heap[32];
        (void)snprintf(heap, sizeof heap, "-Xmx%" PRId64 "m",
                       HEAP_MIB + (buffer_bytes > 0 ? buffer_bytes >> 20 : 0));
        node->settings[SERVER_ARGUMENTS] = add_text(real, verify_java_arguments(v, heap));
    }
}

/* Every real node has the role of a server, but in the model only controllers have a leader. */
static void name_controllers(const struct verify *v, struct sim_selection *selection)
{
    for (uint32_t i = 0; i < selection->count; i++) {
        struct sim_selector *s = &selection->selectors[i];
        if (sim_selector_moves(s->kind) && s->index == SIM_IN_EACH_GROUP) {
            s->index = SIM_IN_GROUP(v->controllers);
        }
    }
}

static void add_ending(struct sim_plan *real, uint32_t kind, uint64_t at_ns,
                       struct sim_selector whom)
{
    real->faults[real->fault_count++] = (struct sim_fault){
        .kind = kind, .at_ns = at_ns, .targets = {1, {whom}}, .administrator = SIM_NOBODY};
}

static void translate_faults(const struct verify *v, struct sim_plan *real)
{
    const struct sim_plan *plan = v->plan;
    free(real->faults);
    real->faults = cluster_alloc(plan->fault_count + VERIFY_ENDINGS, sizeof *real->faults);
    real->fault_count = 0;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        struct sim_fault fault = plan->faults[i];
        char order[96];
        verify_order(plan, &fault, order, sizeof order);
        name_controllers(v, &fault.targets);
        name_controllers(v, &fault.peers);
        fault.index = fault.kind == SIM_FAULT_COMMAND ? 0 : fault.index; /* terminate */
        if (!order[0] && fault.at_ns < plan->duration_ns) {
            real->faults[real->fault_count++] = fault;
        }
    }
    add_ending(real, SIM_FAULT_KILL, plan->duration_ns, (struct sim_selector){SIM_SELECT_ALL, 0});
    add_ending(real, SIM_FAULT_RESTART, plan->duration_ns + 1,
               (struct sim_selector){SIM_SELECT_GROUP, v->brokers});
}

bool verify_translate(const struct verify *v, struct sim_plan *real)
{
    if (sim_plan_copy(real, v->plan) != SIM_OK) {
        return errors_no_memory();
    }
    for (uint32_t i = 0; i < real->text_count; i++) {
        free(real->texts[i]);
    }
    free((void *)real->texts);
    real->texts = (char **)cluster_alloc(2 * (size_t)real->node_count, sizeof *real->texts);
    real->text_count = 0;
    for (uint32_t i = 0; i < real->node_count; i++) {
        translate_node(v, real, i);
    }
    translate_faults(v, real);
    real->duration_ns += REPORT_NS;
    real->settle_ns = 0;
    real->check_count = 0;
    const char *problem = sim_plan_problem(real);
    return !problem || errors_add("real Kafka cannot play the scenario: %s", problem);
}
