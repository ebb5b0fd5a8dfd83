/* Topics with the same durability settings become one topic here, so that a few producers reach
 * all partitions. */
#include "cli/kafka/plan/stage.h"

#include <cjson/cJSON.h>
#include <stdlib.h>

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/config/review.h"
#include "scenarios/src/values/units.h"

#define CREATED_NS (12 * SIM_S) /* By then the topics exist. */
#define LOAD_NS (15 * SIM_S)    /* The brokers that were down have stopped, and the load begins. */
#define REQUEST_NS (30 * SIM_S) /* The producers' request.timeout.ms. */
#define RECORDS_MAX 150000      /* In a run: a few seconds of work. */
#define SETTLE_NS (10 * SIM_S)

struct builder {
    struct stage *stage;
    const struct cluster *cluster;
    const char *brokers; /* The name of their group. */
    cJSON *nodes;
    cJSON *faults;
    uint64_t session_ns;
    uint64_t now_ns;
};

static void put(cJSON *object, const char *key, cJSON *value)
{
    cJSON_DeleteItemFromObject(object, key);
    cJSON_AddItemToObject(object, key, value);
}

static cJSON *duration(uint64_t ns)
{
    return cJSON_CreateString(units_format(ns, UNITS_DURATION).text);
}

/* ---- Nodes --------------------------------------------------------------------------------- */

static void add_producer(struct builder *b, const char *topic, uint64_t rate)
{
    cJSON *node = cJSON_Parse("{\"kind\": \"kafka_producer\", \"config\": {\"acks\": \"all\", "
                              "\"keys\": 1000000, \"retries\": 2147483647}}");
    cJSON *config = cJSON_GetObjectItem(node, "config");
    cJSON_AddStringToObject(node, "name", topic);
    cJSON_AddStringToObject(node, "zone", b->cluster->brokers[0].zone);
    cJSON_AddStringToObject(config, "bootstrap.servers", b->brokers);
    cJSON_AddStringToObject(config, "topic", topic);
    cJSON_AddNumberToObject(config, "throughput", rate > 0 ? (double)rate : 1);
    cJSON_AddStringToObject(node, "start", "absent");
    cJSON_AddItemToArray(b->nodes, node);
    cJSON *fault = cJSON_CreateObject();
    put(fault, "at", duration(LOAD_NS));
    cJSON_AddStringToObject(fault, "join", topic);
    cJSON_AddItemToArray(b->faults, fault);
}

/* Write the settings "topics" and "imported.lagging.replicas", and add the producers. */
static void merge_topics(struct builder *b, FILE *text, FILE *lagging)
{
    const struct cluster *c = b->cluster;
    bool *merged = cluster_alloc(c->topic_count, sizeof *merged);
    const uint64_t rate = b->stage->rate;
    for (uint32_t t = 0, count = 0; t < c->topic_count; t++) {
        const struct cluster_topic *model = &c->topics[t];
        const uint32_t first = count;
        char name[SIM_NAME_MAX];
        if (merged[t]) {
            continue;
        }
        (void)snprintf(name, sizeof name, "rehearsal-%u", t);
        fprintf(text,
                "; --topic %s --config min.insync.replicas=%u --config "
                "unclean.leader.election.enable=%s --replica-assignment",
                name, model->min_isr, model->unclean ? "true" : "false");
        for (uint32_t i = model->first; i < c->partition_count; i++) {
            const uint32_t own = c->partitions[i].info.topic;
            if (c->topics[own].min_isr == model->min_isr &&
                c->topics[own].unclean == model->unclean) {
                merged[own] = true;
                cluster_write_replicas(text, c, &c->partitions[i], count - first);
                cluster_write_lagging(lagging, c, &c->partitions[i], name, count - first);
                b->stage->origins[count++] = i;
            }
        }
        add_producer(b, name,
                     (rate * (count - first) + c->partition_count / 2) / c->partition_count);
    }
    free(merged);
}

/* The brokers become the first group; the groups that they name follow. */
static void add_servers(struct builder *b, const char *topics, const char *lagging)
{
    const struct cluster *c = b->cluster;
    const struct sim_plan *plan = &c->scenario->plan;
    const cJSON *given = cJSON_GetObjectItem(c->scenario->tree, "nodes");
    for (uint32_t g = 0; g < plan->group_count; g++) {
        if (g != c->broker_group && !sim_group_names(plan, c->broker_group, g)) {
            continue;
        }
        cJSON *node = cJSON_Duplicate(cJSON_GetArrayItem(given, (int)g), true);
        cJSON_DeleteItemFromObject(cJSON_GetObjectItem(node, "config"), "topics");
        cJSON_DeleteItemFromObject(cJSON_GetObjectItem(node, "config"),
                                   "imported.lagging.replicas");
        cJSON_DeleteItemFromObject(node, "start");
        if (g == c->broker_group) {
            put(cJSON_GetObjectItem(node, "config"), "imported.lagging.replicas",
                *lagging ? cJSON_CreateString(lagging) : NULL);
            put(cJSON_GetObjectItem(node, "config"), "topics", cJSON_CreateString(topics));
            cJSON_InsertItemInArray(b->nodes, 0, node);
        } else {
            cJSON_AddItemToArray(b->nodes, node);
        }
    }
}

static void add_nodes(struct builder *b)
{
    char *topics, *lagging;
    size_t topics_size, lagging_size;
    FILE *topics_stream = cluster_text(&topics, &topics_size);
    FILE *lagging_stream = cluster_text(&lagging, &lagging_size);
    merge_topics(b, topics_stream, lagging_stream);
    (void)fclose(topics_stream);
    (void)fclose(lagging_stream);
    add_servers(b, topics, lagging);
    free(topics);
    free(lagging);
}

/* ---- Faults -------------------------------------------------------------------------------- */

static void add_fault(struct builder *b, uint64_t at_ns, enum cluster_action action, uint32_t place)
{
    static const char *const keys[CLUSTER_ACTIONS] = {[CLUSTER_LOSE] = "crash",
                                                      [CLUSTER_DESTROY] = "wipe",
                                                      [CLUSTER_RETURN] = "restart",
                                                      [CLUSTER_REPLACE] = "restart"};
    const char *name =
        sim_group_node(&b->cluster->scenario->plan, b->cluster->broker_group)[place].name;
    cJSON *fault = cJSON_CreateObject();
    put(fault, "at", duration(at_ns));
    if (action == CLUSTER_STOP) {
        cJSON *command = cJSON_AddObjectToObject(fault, "command");
        cJSON_AddStringToObject(command, "of", name);
        cJSON_AddStringToObject(command, "name", "controlled_shutdown");
    } else {
        cJSON_AddStringToObject(fault, keys[action], name);
    }
    cJSON_AddItemToArray(b->faults, fault);
}

/* A phase lasts until its consequences are over. A machine that loses power closes no connections,
 * so clients also wait for their requests to time out. */
static void add_phase(struct builder *b, struct cluster *state, uint32_t step,
                      enum cluster_action action, kafka_set brokers)
{
    const bool is_silent =
        action == CLUSTER_LOSE || action == CLUSTER_DESTROY || (brokers & state->crashed);
    const uint64_t stop_ns = b->session_ns + (state->hands_over ? SIM_S : SETTLE_NS);
    for (kafka_set left = brokers; left; left &= left - 1) {
        add_fault(b, b->now_ns, action, (uint32_t)__builtin_ctzll(left));
    }
    (void)cluster_apply(state, action, brokers);
    b->now_ns += is_silent                ? 2 * b->session_ns + REQUEST_NS
                 : action == CLUSTER_STOP ? stop_ns
                                          : SETTLE_NS;
    struct stage_phase *phase =
        cluster_append(&b->stage->phases, &b->stage->phase_count, sizeof *phase);
    *phase = (struct stage_phase){step, b->now_ns, action, brokers};
}

/* Those that are still in an ISR or ELR stop last, which keeps them there. */
static void stop_brokers_that_are_down(struct builder *b)
{
    const struct cluster *c = b->cluster;
    kafka_set eligible = 0;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        eligible |= c->partitions[i].info.isr | c->partitions[i].info.elr;
    }
    for (kafka_set left = c->down; left; left &= left - 1) {
        add_fault(b, CREATED_NS + (eligible & left & -left ? SIM_S : 0), CLUSTER_STOP,
                  (uint32_t)__builtin_ctzll(left));
    }
}

static void add_steps(struct builder *b, const struct runbook *runbook)
{
    struct cluster state = cluster_fork(b->cluster);
    stop_brokers_that_are_down(b);
    for (uint32_t i = 0; i < runbook->count; i++) {
        const enum cluster_action action = runbook->steps[i].action;
        const kafka_set brokers = cluster_concerned(&state, action, runbook->steps[i].brokers);
        if (action != CLUSTER_ROLL || !brokers) {
            add_phase(b, &state, i, action, brokers);
            continue;
        }
        for (uint32_t n = 0; n < kafka_set_size(runbook->steps[i].brokers); n++) {
            const kafka_set broker = brokers & kafka_bit(runbook->steps[i].order[n]);
            if (broker) {
                add_phase(b, &state, i, CLUSTER_STOP, broker);
                add_phase(b, &state, i, CLUSTER_RETURN, broker);
            }
        }
    }
    free(state.partitions);
}

/* ---- The scenario -------------------------------------------------------------------------- */

bool stage_init(struct stage *stage, const struct runbook *runbook, struct cluster *c,
                uint64_t rate)
{
    const struct sim_plan_node *controller = cluster_controller(c);
    const char *session = controller->kind == &kafka_broker_kind ? "zookeeper.session.timeout.ms"
                                                                 : "broker.session.timeout.ms";
    cJSON *root =
        cJSON_Parse("{\"title\": \"Rehearsal\", \"why\": \"fallacy kafka plan\", \"memory\": "
                    "\"2GiB\", \"checks\": [\"crash_free\"], \"nodes\": [], \"faults\": []}");
    struct builder b = {.stage = stage,
                        .cluster = c,
                        .brokers = c->scenario->plan.groups[c->broker_group].name,
                        .nodes = cJSON_GetObjectItem(root, "nodes"),
                        .faults = cJSON_GetObjectItem(root, "faults"),
                        .session_ns = (uint64_t)kafka_value(controller, session) * SIM_MS,
                        .now_ns = STAGE_WARM_UP_NS};
    *stage = (struct stage){.origins = cluster_alloc(c->partition_count, sizeof *stage->origins)};
    add_steps(&b, runbook);
    const uint64_t affordable = RECORDS_MAX * SIM_S / b.now_ns + c->partition_count / 20 + 1;
    stage->rate = rate < affordable ? rate : affordable;
    add_nodes(&b);
    put(root, "duration", duration(b.now_ns + SIM_S));
    put(root, "topology",
        cJSON_Duplicate(cJSON_GetObjectItem(c->scenario->tree, "topology"), true));
    char *text = cJSON_PrintUnformatted(root);
    const bool good = text && scenario_parse(&stage->scenario, c->scenario->file, text,
                                             strlen(text), NULL, 0) == SIM_OK;
    cJSON_free(text);
    cJSON_Delete(root);
    return good || cluster_fail(c, 0, "the runbook cannot be simulated: %s",
                                stage->scenario.error_count ? stage->scenario.errors[0].message
                                                            : "out of memory");
}

void stage_release(struct stage *stage)
{
    scenario_release(&stage->scenario);
    free(stage->origins);
    free(stage->phases);
}
