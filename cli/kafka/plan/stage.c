/* Topics with the same durability settings become one topic here, so that a few producers reach
 * all partitions. */
#include "cli/kafka/plan/stage.h"

#include <cjson/cJSON.h>
#include <stdlib.h>

#include "nodes/kafka/common/server.h"
#include "nodes/kafka/config/review.h"
#include "scenarios/src/values/units.h"

#define CREATED_NS (12 * SIM_S) /* By then the topics exist. */
#define LOAD_NS (15 * SIM_S)    /* The brokers that were down have stopped, and the load begins. */
#define REQUEST_NS (30 * SIM_S) /* The producers' request.timeout.ms. */
#define RECORDS_MAX 150000      /* In a run: a few seconds of work. */
#define SETTLE_NS (10 * SIM_S)
#define OPERATOR "rehearsal-operator"

struct builder {
    struct stage *stage;
    const struct cluster *cluster;
    struct cluster state; /* Predicted. A new broker has the id that the model gives it. */
    uint32_t *models;     /* By topic: the first topic of those that it is merged with. */
    uint32_t old_count;   /* Of the brokers in the cluster's scenario. */
    const char *brokers;  /* The name of their group. */
    cJSON *nodes;
    cJSON *faults;
    uint64_t session_ns;
    uint64_t unclean_ns; /* Between unclean elections. */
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

static cJSON *add_fault_at(struct builder *b, uint64_t at_ns)
{
    cJSON *fault = result_json_row(b->faults);
    put(fault, "at", duration(at_ns));
    return fault;
}

static const char *session_key(const struct cluster *c)
{
    return c->zookeeper ? "zookeeper.session.timeout.ms" : "broker.session.timeout.ms";
}

/* The model counts on from the last imported id. */
static void reset_state(struct builder *b)
{
    free(b->state.partitions);
    b->state = cluster_fork(b->cluster);
    for (uint32_t i = b->old_count; i < b->state.broker_count; i++) {
        b->state.brokers[i].id = b->state.brokers[i - 1].id + 1;
    }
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
    cJSON_AddStringToObject(add_fault_at(b, LOAD_NS), "join", topic);
}

static bool are_alike(const struct cluster_topic *a, const struct cluster_topic *b)
{
    return a->min_isr == b->min_isr && a->unclean == b->unclean;
}

/* Topics are merged if they are alike after every step. */
static void find_models(struct builder *b, const struct runbook *runbook)
{
    const struct cluster *c = b->cluster;
    for (uint32_t t = 0; t < c->topic_count; t++) {
        bool alike = false;
        for (uint32_t m = 0; !alike; m++) {
            alike = m == t || (b->models[m] == m && are_alike(&c->topics[m], &c->topics[t]));
            for (uint32_t i = 0; alike && i < runbook->count; i++) {
                const struct change *change = runbook->steps[i].change;
                alike =
                    !change || !change->topics || are_alike(&change->topics[m], &change->topics[t]);
            }
            b->models[t] = m;
        }
    }
}

/* The setting "topics" for the predicted state, to be freed. At the start, also write
 * "imported.lagging.replicas" and add the producers; later, `lagging` is NULL. */
static char *merge_topics(struct builder *b, FILE *lagging)
{
    struct cluster_text topics;
    FILE *text = cluster_text_begin(&topics);
    const struct cluster *c = &b->state;
    const uint64_t rate = b->stage->rate;
    for (uint32_t t = 0, count = 0; t < c->topic_count; t++) {
        const struct cluster_topic *model = &c->topics[t];
        const uint32_t first = count;
        char name[SIM_NAME_MAX];
        if (b->models[t] != t) {
            continue;
        }
        (void)snprintf(name, sizeof name, "rehearsal-%u", t);
        fprintf(text,
                "; %s--topic %s --config min.insync.replicas=%u --config "
                "unclean.leader.election.enable=%s --replica-assignment",
                lagging ? "" : "--alter ", name, model->min_isr, model->unclean ? "true" : "false");
        for (uint32_t i = model->first; i < c->partition_count; i++) {
            struct cluster_partition p = c->partitions[i];
            if (b->models[p.info.topic] == t) {
                p.info.replica_count = change_target(&p.info).count;
                cluster_write_replicas(text, c, &p, count - first);
                if (lagging) {
                    cluster_write_lagging(lagging, c, &p, name, count - first);
                }
                b->stage->origins[count++] = i;
            }
        }
        if (lagging) {
            add_producer(b, name,
                         (rate * (count - first) + c->partition_count / 2) / c->partition_count);
        }
    }
    return cluster_text_end(&topics);
}

/* Brokers that the runbook adds exist from the start, and are stopped until their step. */
static void add_new_brokers(const struct builder *b, cJSON *group, cJSON *topology)
{
    const struct cluster *c = b->cluster;
    const struct sim_plan *plan = &c->scenario->plan;
    cJSON *zones = cJSON_CreateArray();
    for (uint32_t i = 0; i < c->broker_count; i++) {
        const char *zone = c->brokers[i].zone;
        bool is_new = __builtin_ctzll(cluster_zone(c, zone)) == (int)i;
        for (uint32_t z = 0; z < plan->zone_count; z++) {
            is_new &= strcmp(plan->zones[z].name, zone) != 0;
        }
        if (is_new && !cJSON_HasObjectItem(topology, "zones")) {
            put(topology, "zones",
                cJSON_CreateStringArray((const char *[]){plan->zones[0].name}, 1));
        }
        if (is_new) {
            cJSON_AddItemToArray(cJSON_GetObjectItem(topology, "zones"), cJSON_CreateString(zone));
        }
        cJSON_AddItemToArray(zones, cJSON_CreateString(zone));
    }
    cJSON_DeleteItemFromObject(group, "zone");
    put(group, "zones", zones);
    put(group, "count", cJSON_CreateNumber(c->broker_count));
}

/* The brokers become the first group; the groups that they name follow. */
static void add_nodes(struct builder *b)
{
    struct cluster_text text;
    char *topics = merge_topics(b, cluster_text_begin(&text)), *lagging = cluster_text_end(&text);
    const struct cluster *c = b->cluster;
    const struct sim_plan *plan = &c->scenario->plan;
    const cJSON *given = cJSON_GetObjectItem(c->scenario->tree, "nodes");
    for (uint32_t g = 0; g < plan->group_count; g++) {
        if (g != c->broker_group && !sim_group_names(plan, c->broker_group, g)) {
            continue;
        }
        cJSON *node = cJSON_Duplicate(cJSON_GetArrayItem(given, (int)g), true);
        cJSON *config = cJSON_GetObjectItem(node, "config");
        const bool is_first = g == c->broker_group;
        put(config, "imported.lagging.replicas",
            is_first && *lagging ? cJSON_CreateString(lagging) : NULL);
        put(config, "topics", is_first ? cJSON_CreateString(topics) : NULL);
        cJSON_DeleteItemFromObject(node, "start");
        cJSON_InsertItemInArray(b->nodes, is_first ? 0 : cJSON_GetArraySize(b->nodes), node);
    }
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
    char name[SIM_NAME_MAX + 12];
    (void)snprintf(name, sizeof name, b->state.broker_count > 1 ? "%s%d" : "%s", b->brokers,
                   b->state.brokers[place].id);
    cJSON *fault = add_fault_at(b, at_ns);
    if (action == CLUSTER_STOP) {
        cJSON *command = cJSON_AddObjectToObject(fault, "command");
        cJSON_AddStringToObject(command, "of", name);
        cJSON_AddStringToObject(command, "name", "controlled_shutdown");
    } else {
        cJSON_AddStringToObject(fault, keys[action], name);
    }
}

static void end_phase(struct builder *b, struct stage_phase phase)
{
    phase.end_ns = b->now_ns;
    *(struct stage_phase *)cluster_append(&b->stage->phases, &b->stage->phase_count, sizeof phase) =
        phase;
}

/* Give a group those of the settings that it reads; in ZooKeeper mode, brokers read all. */
static void administer(struct builder *b, const char *group, bool controllers,
                       const cJSON *settings)
{
    for (uint32_t i = 0; i < KAFKA_SET_COUNT; i++) {
        const cJSON *value = cJSON_GetObjectItem(settings, kafka_server_settings[i].name);
        if (value && (b->cluster->zookeeper || kafka_reads_setting(controllers, i))) {
            cJSON *admin = cJSON_AddObjectToObject(add_fault_at(b, b->now_ns), "admin");
            cJSON_AddStringToObject(admin, "by", OPERATOR);
            cJSON_AddStringToObject(admin, "of", group);
            put(cJSON_AddObjectToObject(admin, "set"), value->string, cJSON_Duplicate(value, true));
        }
    }
}

/* A KRaft controller tries unclean elections only periodically. */
static uint64_t election_wait_ns(const struct builder *b, const struct change *change)
{
    const struct cluster *c = &b->state;
    const struct cluster_topic *topics = change->topics ? change->topics : c->topics;
    bool due = false;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        due |= c->partitions[i].info.leader < 0 && topics[c->partitions[i].info.topic].unclean;
    }
    return due && !c->zookeeper ? b->unclean_ns : 0;
}

static void raise_to_setting(uint64_t *ns, const cJSON *settings, const char *key)
{
    const cJSON *ms = cJSON_GetObjectItem(settings, key);
    *ns = ms && (uint64_t)ms->valueint * SIM_MS > *ns ? (uint64_t)ms->valueint * SIM_MS : *ns;
}

/* Settings change on all servers at once. Only the version waits for a server's restart. */
static void add_change(struct builder *b, uint32_t step, const struct change *change)
{
    const struct sim_plan *plan = &b->cluster->scenario->plan;
    const struct sim_plan_node *controller = cluster_controller(b->cluster);
    const struct sim_plan_group *controllers = &plan->groups[controller->group];
    cJSON *settings = cJSON_Duplicate(change->settings, true);
    raise_to_setting(&b->session_ns, settings, session_key(b->cluster));
    raise_to_setting(&b->unclean_ns, settings, UNCLEAN_INTERVAL);
    const uint64_t wait_ns = election_wait_ns(b, change);
    change_apply(&b->state, change);
    if (change->topics || change->move_count > 0) {
        char *topics = merge_topics(b, NULL);
        cJSON_AddStringToObject(settings, "topics", topics);
        free(topics);
    }
    administer(b, b->brokers, false, settings);
    if (!b->cluster->zookeeper) {
        administer(b, controllers->name, true, settings);
    }
    for (uint32_t i = 0; change->restarts_controllers && i < controllers->node_count; i++) {
        cJSON *fault = add_fault_at(b, b->now_ns + SIM_S);
        cJSON_AddStringToObject(fault, "kill", controller[i].name);
        put(fault, "for", duration(SIM_S));
        b->now_ns += SETTLE_NS;
    }
    b->now_ns += settings->child ? SETTLE_NS + wait_ns : 0;
    cJSON_Delete(settings);
    end_phase(b, (struct stage_phase){.step = step, .change = change, .action = CLUSTER_RETURN});
}

/* A phase lasts until its consequences are over. A machine that loses power closes no connections,
 * so clients also wait for their requests to time out. */
static void add_phase(struct builder *b, uint32_t step, enum cluster_action action,
                      kafka_set brokers)
{
    struct cluster *state = &b->state;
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
    end_phase(b, (struct stage_phase){.step = step, .action = action, .brokers = brokers});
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

static void add_roll(struct builder *b, uint32_t number, const struct runbook_step *step,
                     kafka_set brokers)
{
    for (uint32_t n = 0; n < kafka_set_size(step->brokers); n++) {
        const kafka_set broker = brokers & kafka_bit(step->order[n]);
        if (broker) {
            add_phase(b, number, CLUSTER_STOP, broker);
            add_phase(b, number, CLUSTER_RETURN, broker);
        }
    }
}

static void add_steps(struct builder *b, const struct runbook *runbook)
{
    stop_brokers_that_are_down(b);
    for (uint32_t i = 0; i < runbook->count; i++) {
        const struct runbook_step *step = &runbook->steps[i];
        const kafka_set brokers = cluster_concerned(&b->state, step->action, step->brokers);
        if (step->change) {
            add_change(b, i, step->change);
        }
        if (step->action != CLUSTER_ROLL || !brokers) {
            add_phase(b, i, step->action, brokers);
            continue;
        }
        add_roll(b, i, step, brokers);
        if (step->change && step->change->rolls_twice) {
            add_roll(b, i, step, brokers);
        }
    }
}

/* ---- The scenario -------------------------------------------------------------------------- */

bool stage_init(struct stage *stage, const struct runbook *runbook, struct cluster *c,
                uint64_t rate)
{
    const struct sim_plan_node *controller = cluster_controller(c);
    cJSON *root =
        cJSON_Parse("{\"title\": \"Rehearsal\", \"why\": \"fallacy kafka plan\", \"memory\": "
                    "\"2GiB\", \"administrators\": [\"" OPERATOR
                    "\"], \"checks\": [\"crash_free\"], \"nodes\": [], \"faults\": []}");
    struct builder b = {.stage = stage,
                        .cluster = c,
                        .brokers = c->scenario->plan.groups[c->broker_group].name,
                        .nodes = cJSON_GetObjectItem(root, "nodes"),
                        .faults = cJSON_GetObjectItem(root, "faults"),
                        .session_ns = (uint64_t)kafka_value(controller, session_key(c)) * SIM_MS,
                        .unclean_ns = (uint64_t)kafka_value(controller, UNCLEAN_INTERVAL) * SIM_MS,
                        .models = cluster_alloc(c->topic_count, sizeof *b.models),
                        .old_count = c->scenario->plan.groups[c->broker_group].node_count,
                        .now_ns = STAGE_WARM_UP_NS};
    *stage = (struct stage){.origins = cluster_alloc(c->partition_count, sizeof *stage->origins)};
    find_models(&b, runbook);
    reset_state(&b);
    add_steps(&b, runbook);
    const uint64_t affordable = RECORDS_MAX * SIM_S / b.now_ns + c->partition_count / 20 + 1;
    stage->rate = rate < affordable ? rate : affordable;
    reset_state(&b);
    add_nodes(&b);
    free(b.state.partitions);
    free(b.models);
    put(root, "duration", duration(b.now_ns + SIM_S));
    cJSON *topology = cJSON_Duplicate(cJSON_GetObjectItem(c->scenario->tree, "topology"), true);
    topology = topology ? topology : cJSON_CreateObject();
    put(root, "topology", topology);
    if (c->broker_count > b.old_count) {
        add_new_brokers(&b, b.nodes->child, topology);
    }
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
