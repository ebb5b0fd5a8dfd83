/* The model's side: its figures, its producers' errors, and the topics that it creates. */
#include <stdlib.h>

#include "cli/kafka/verify/verify.h"
#include "nodes/kafka/common/errors.h"
#include "nodes/kafka/common/observation.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/controller/controller.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/evidence.h"
#include "scenarios/src/run/interrupt.h"

#define LOOK_NS (100 * SIM_MS) /* For new topics, before a fault can move their replicas. */

const struct verify_figure_info verify_figures[VERIFY_FIGURES] = {
#define FIGURE(symbol, ...) [symbol] = {__VA_ARGS__},
#include "cli/kafka/verify/figures.def"
};

void verify_run_init(struct verify_run *run, const struct sim_plan *plan)
{
    *run = (struct verify_run){.figures = cluster_alloc(plan->group_count, sizeof *run->figures)};
    for (uint32_t g = 0; g < plan->group_count; g++) {
        for (uint32_t i = 0; i < VERIFY_FIGURES; i++) {
            run->figures[g][i] = SIM_UNMEASURED;
        }
    }
}

void verify_note_error(struct verify_run *run, const char *name)
{
    char word[VERIFY_ERROR_BYTES];
    (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(name, " "), name);
    for (uint32_t i = 0; i < run->error_count; i++) {
        if (strcmp(run->errors[i], word) == 0) {
            return;
        }
    }
    if (run->error_count < VERIFY_ERRORS_MAX) {
        memcpy(run->errors[run->error_count++], word, sizeof word);
    }
}

void verify_note_misses(struct verify_run *run, const struct sim_plan *plan,
                        const struct sim_world *world)
{
    uint8_t *evidence = cluster_alloc(evidence_bytes(plan), 1);
    struct gaps all = {0};
    evidence_of_run(plan, world, evidence);
    evidence_gaps(&(struct scenario){.plan = *plan}, evidence, false, &all);
    for (uint32_t i = 0; i < all.count; i++) {
        if (all.items[i].kind == GAP_NO_EFFECT) { /* The figures show what the clients achieved. */
            gaps_add(&run->gaps, GAP_NO_EFFECT, "%s", all.items[i].text);
        }
    }
    free(evidence);
}

const struct kafka_topic *verify_topic(const struct verify *v, const char *name)
{
    for (uint32_t i = 0; i < v->topic_count; i++) {
        if (strcmp(v->topics[i].name, name) == 0) {
            return &v->topics[i];
        }
    }
    return NULL;
}

static void look_for_topics(struct verify *v, const struct sim_world *world)
{
    const struct sim_plan_group *group = &v->plan->groups[v->controllers];
    for (uint32_t i = 0; i < group->node_count; i++) {
        const struct kafka_controller *c = sim_world_state(world, group->first_node + i);
        const struct kafka_image *image = c ? &c->image : NULL;
        if (!image || image->topic_count <= v->topic_count) {
            continue;
        }
        const struct kafka_topic *last = &image->topics[image->topic_count - 1];
        if (last->first + last->partitions != image->partition_count) {
            continue;
        }
        for (uint32_t t = v->topic_count; t < image->topic_count; t++) {
            memcpy(cluster_append(&v->topics, &v->topic_count, sizeof *v->topics),
                   &image->topics[t], sizeof *v->topics);
        }
        for (uint32_t p = v->partition_count; p < image->partition_count; p++) {
            memcpy(cluster_append(&v->partitions, &v->partition_count, sizeof *v->partitions),
                   &image->partitions[p], sizeof *v->partitions);
        }
    }
}

struct listener {
    struct sim_world *world;
    struct verify_run *run;
};

static void observed(void *context, uint32_t node, const void *observation)
{
    const struct listener *l = context;
    const struct kafka_observation *o = observation;
    const struct sim_plan_node *own = l->world ? &sim_world_plan(l->world)->nodes[node] : NULL;
    if (!own || verify_role(own) != VERIFY_PRODUCER) {
        return;
    }
    /* librdkafka does not tell its application of an error after which it retries. */
    if (o->what == KAFKA_SAW_FAILURE || (o->what == KAFKA_SAW_RETRY && !kafka_is_librdkafka(own) &&
                                         sim_world_now_ns(l->world) >= VERIFY_STARTED_NS)) {
        verify_note_error(l->run, kafka_error_name(o->error));
    }
}

static void take_figures(const struct sim_world *world, struct verify_run *run)
{
    const struct sim_plan *plan = sim_world_plan(world);
    struct sim_metrics metrics;
    sim_world_metrics(world, &metrics);
    for (uint32_t g = 0; g < plan->group_count; g++) {
        for (uint32_t i = 0; i < VERIFY_FIGURES; i++) {
            char name[2 * SIM_NAME_MAX];
            struct sim_measure measure;
            (void)snprintf(name, sizeof name, "%s.%s", plan->groups[g].name,
                           verify_figures[i].name);
            if (verify_role(sim_group_node(plan, g)) == verify_figures[i].role &&
                sim_measure_find(plan, name, &measure)) {
                run->figures[g][i] = sim_world_measure(world, &metrics, &measure);
            }
        }
    }
}

bool verify_run_model(struct verify *v, const struct sim_plan *plan, uint64_t seed,
                      struct verify_run *run)
{
    struct runner runner = {0};
    struct listener listener = {NULL, run};
    const struct sim_sink sink = {.context = &listener, .observed = run ? observed : NULL};
    enum runner_end end = RUNNER_IMPOSSIBLE;
    if (runner_init(&runner, plan)) {
        runner.stop = &interrupt_signal;
        end = runner_begin(&runner, plan, seed, &sink, &listener.world);
    }
    const bool looks = !run;
    for (uint64_t until_ns = LOOK_NS; end == RUNNER_UNTIL; until_ns += LOOK_NS) {
        end = runner_go(&runner, listener.world, looks ? until_ns : SIM_NEVER);
        if (looks && end == RUNNER_UNTIL) {
            look_for_topics(v, listener.world);
        }
    }
    if (end == RUNNER_DONE && run) {
        take_figures(listener.world, run);
        if (sim_world_ended_early(listener.world)) {
            gaps_add(&run->gaps, GAP_WORKER_DIED, "a run ended early; `fallacy sweep` shows why");
        }
        verify_note_misses(run, plan, listener.world);
    } else if (end != RUNNER_DONE && !interrupted()) {
        errors_add("the model cannot play the scenario: %s", runner.problem);
    }
    runner_release(&runner);
    return end == RUNNER_DONE;
}
