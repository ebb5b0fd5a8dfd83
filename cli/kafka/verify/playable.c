/* What of a scenario real Kafka can play inside the simulator. */
#include <inttypes.h>
#include <stdarg.h>

#include "cli/kafka/verify/verify.h"
#include "nodes/kafka/apps/apps.h"
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/config/keys.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/metadata/topics.h"
#include "reports/base/errors.h"
#include "scenarios/src/values/suggest.h"
#include "scenarios/src/write/write.h"

#define OLDEST_RELEASE 309
#define RECORDS_MAX 2000000              /* Of all producers, */
#define BYTES_MAX (UINT64_C(1000) << 20) /* and their size. A broker's files are in memory. */

struct review {
    const struct sim_plan *plan;
    const char *file;
    bool playable;
};

static void refuse(struct review *r, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void refuse(struct review *r, const char *format, ...)
{
    char what[280];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(what, sizeof what, format, arguments);
    va_end(arguments);
    r->playable = errors_in(r->file, 0, "real Kafka cannot play %s", what);
}

enum verify_role verify_role(const struct sim_plan_node *node)
{
    const struct sim_node_kind *const kinds[VERIFY_ROLES] = {
        &kafka_controller_kind, &kafka_broker_kind, &kafka_producer_kind, &kafka_consumer_kind};
    enum verify_role role = 0;
    while (role < VERIFY_ROLES && node->kind != kinds[role]) {
        role++;
    }
    return role;
}

/* ---- Settings ------------------------------------------------------------------------------- */

bool verify_is_real_setting(const struct sim_plan_node *node, const char *name)
{
    /* Those that name groups or zones here, and that properties.c writes itself. */
    static const char *const translated[] = {"bootstrap.servers",
                                             "broker.rack",
                                             "client.rack",
                                             "controller.quorum.bootstrap.servers",
                                             "eligible.leader.replicas.version",
                                             "kraft.version",
                                             "process.roles",
                                             "transaction.version",
                                             NULL};
    const enum verify_role role = verify_role(node);
    if (suggest_is_listed(translated, name)) {
        return false;
    }
    if (role == VERIFY_CONTROLLER || role == VERIFY_BROKER) {
        return suggest_is_listed(kafka_server_keys, name);
    }
    if (kafka_is_librdkafka(node) && suggest_is_listed(kafka_librdkafka.keys, name)) {
        return true;
    }
    return suggest_is_listed(role == VERIFY_PRODUCER ? kafka_producer_keys : kafka_consumer_keys,
                             name);
}

static void review_settings(struct review *r, const struct sim_plan_node *node, const char *group)
{
    static const char *const only_modelled[] = {"consumer_byte_rate",
                                                "follower.replication.throttled.rate",
                                                "imported.lagging.replicas",
                                                "initial.controllers",
                                                "kraft.version",
                                                "leader.replication.throttled.rate",
                                                "phases",
                                                "polls_on",
                                                "producer_byte_rate",
                                                "request.handler.time.us",
                                                "vm.dirty_bytes",
                                                "vm.dirty_expire_centisecs",
                                                NULL};
    for (const char *const *name = only_modelled; *name; name++) {
        const uint32_t i = sim_setting_named(node->kind, *name);
        if (i != SIM_NOBODY && node->settings[i].low != sim_setting_standard(node, i).low) {
            refuse(r, "the setting %s of \"%s\"", *name, group);
        }
    }
    if (node->bugs) {
        refuse(r, "the planted bugs of \"%s\"", group);
    }
    const struct sim_clock_knobs *clock = &node->host.clock;
    if (clock->offset_ns || clock->drift_ppb || clock->drift_spread_ppb ||
        clock->sync_interval_ns) {
        refuse(r, "the wrong clocks of \"%s\", because its nodes time their events", group);
    }
}

static void review_load(struct review *r)
{
    const struct sim_plan *plan = r->plan;
    double records = 0, bytes = 0;
    for (uint32_t i = 0; i < plan->node_count; i++) {
        const struct sim_plan_node *node = &plan->nodes[i];
        if (verify_role(node) == VERIFY_PRODUCER) {
            const double due =
                (double)kafka_value(node, "throughput") * (double)plan->duration_ns / 1e9;
            const double most = (double)kafka_value(node, "num.records");
            records += due < most ? due : most;
            bytes += (due < most ? due : most) * (double)kafka_value(node, "record.size");
        }
    }
    if (records > RECORDS_MAX || bytes > (double)BYTES_MAX) {
        refuse(r, "%.0f records with %.0f MiB; the limits are %d and %" PRIu64 " MiB", records,
               bytes / (1 << 20), RECORDS_MAX, BYTES_MAX >> 20);
    }
}

/* A record that compaction has removed could not be told from one that is lost. */
static void review_topics(struct review *r, const struct sim_plan_node *controller)
{
    const int64_t text = kafka_value(controller, "topics");
    const int64_t ids = kafka_value(controller, "imported.broker.ids");
    struct kafka_topic_reader reader = {.text = text >= 0 ? r->plan->texts[text] : "",
                                        .ids = ids >= 0 ? r->plan->texts[ids] : NULL};
    for (struct kafka_topic_order order; kafka_topic_next(&reader, &order);) {
        if (kafka_topic_get(&order.topic, KAFKA_CONFIG_COMPACT, false)) {
            refuse(r, "the compacted topic %s", order.topic.name);
        }
    }
}

static void review_groups(struct review *r, struct verify *v)
{
    const struct sim_plan *plan = r->plan;
    uint32_t counts[VERIFY_ROLES + 1] = {0};
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_plan_node *node = sim_group_node(plan, g);
        const enum verify_role role = verify_role(node);
        counts[role]++;
        v->controllers = role == VERIFY_CONTROLLER ? g : v->controllers;
        v->brokers = role == VERIFY_BROKER ? g : v->brokers;
        if (role == VERIFY_ROLES) {
            refuse(r, "the kind %s of \"%s\"", node->kind->name, plan->groups[g].name);
        } else {
            review_settings(r, node, plan->groups[g].name);
        }
    }
    if (counts[VERIFY_CONTROLLER] != 1 || counts[VERIFY_BROKER] != 1) {
        refuse(r,
               "a scenario without exactly one group of kafka_controller and one of kafka_broker");
        return;
    }
    const struct sim_plan_node *broker = sim_group_node(plan, v->brokers);
    const int64_t version = kafka_value(broker, "kafka.version");
    if (version < KAFKA_KRAFT_3_3 || kafka_release(version) < OLDEST_RELEASE) {
        refuse(r, "the version %s; it plays KRaft from 3.9 on", kafka_versions[version]);
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const int64_t own = kafka_value(sim_group_node(plan, g), "kafka.version");
        if (own >= 0 && own != version) {
            refuse(r, "\"%s\" with another kafka.version than the brokers'", plan->groups[g].name);
        }
    }
    review_topics(r, sim_group_node(plan, v->controllers));
    if (broker->absent) {
        refuse(r, "a first broker that is absent at the start, because it creates the topics");
    }
}

/* ---- Faults --------------------------------------------------------------------------------- */

static const struct sim_plan_node *target_of(const struct sim_plan *plan,
                                             const struct sim_fault *fault)
{
    uint32_t i = 0;
    while (i + 1 < plan->node_count && !sim_selection_may_hold(plan, &fault->targets, i)) {
        i++;
    }
    return &plan->nodes[i];
}

/* Of a command or a changed setting. */
static const char *name_of(const struct sim_plan *plan, const struct sim_fault *fault)
{
    const struct sim_node_kind *kind = target_of(plan, fault)->kind;
    return !kind                              ? ""
           : fault->kind == SIM_FAULT_COMMAND ? kind->commands[fault->index]
                                              : kind->settings[fault->index].name;
}

void verify_order(const struct sim_plan *plan, const struct sim_fault *fault, char *text,
                  size_t size_bytes)
{
    const bool sets = fault->kind == SIM_FAULT_ADMIN_SET;
    const char *name = sets || fault->kind == SIM_FAULT_COMMAND ? name_of(plan, fault) : "";
    text[0] = '\0';
    if (strcmp(name, "elect_preferred") == 0 || strcmp(name, "elect_unclean") == 0) {
        (void)snprintf(text, size_bytes, "elect %s", name[6] == 'p' ? "PREFERRED" : "UNCLEAN");
    } else if (sets && strcmp(name, "throughput") == 0) {
        (void)snprintf(text, size_bytes, "throughput %" PRId64, fault->value.low);
    } else if (sets && (strcmp(name, "min.insync.replicas") == 0 ||
                        strcmp(name, "unclean.leader.election.enable") == 0)) {
        char value[24];
        scenario_write_setting(plan, &target_of(plan, fault)->kind->settings[fault->index],
                               fault->value, value, sizeof value);
        (void)snprintf(text, size_bytes, "set %s %s", name, value);
    }
}

static bool is_drawn(const struct sim_selection *selection)
{
    for (uint32_t i = 0; i < selection->count; i++) {
        const uint32_t kind = selection->selectors[i].kind;
        if (kind == SIM_SELECT_ANY || kind == SIM_SELECT_MINORITY) {
            return true;
        }
    }
    return false;
}

static void review_fault(struct review *r, const struct sim_fault *f)
{
    char at[32], order[96];
    (void)sim_measure_text(f->at_ns, SIM_UNIT_NS, at);
    verify_order(r->plan, f, order, sizeof order);
    const bool stops =
        f->kind == SIM_FAULT_COMMAND && (strcmp(name_of(r->plan, f), "controlled_shutdown") == 0 ||
                                         strcmp(name_of(r->plan, f), "close") == 0);
    const char *kind = sim_fault_kind_name(f->kind);
    if (f->when.present || f->tie.present) {
        refuse(r, "the fault %s with \"when\", \"before\" or \"after\"; give it a time", kind);
    } else if (is_drawn(&f->targets) || is_drawn(&f->peers) ||
               (f->kind == SIM_FAULT_PARTITION && f->shape >= SIM_CUT_HALVES)) {
        refuse(r, "the fault %s at %s, whose nodes each seed draws anew; name them", kind, at);
    } else if (order[0] && (f->spread_ns || f->every_ns || f->for_ns)) {
        refuse(r, "%s at %s with a range, \"for\" or \"every\"", name_of(r->plan, f), at);
    } else if (!order[0] && !stops &&
               (f->kind == SIM_FAULT_COMMAND || f->kind == SIM_FAULT_ADMIN_SET)) {
        refuse(r, "the %s %s at %s", f->kind == SIM_FAULT_COMMAND ? "command" : "change of",
               name_of(r->plan, f), at);
    } else if (f->kind == SIM_FAULT_CLOCK_STEP || f->kind == SIM_FAULT_CLOCK_DRIFT ||
               f->kind == SIM_FAULT_READDRESS || f->kind == SIM_FAULT_SCALE) {
        refuse(r, "the fault %s at %s", kind, at);
    }
}

bool verify_is_playable(struct verify *v, const char *file)
{
    const struct sim_plan *plan = v->plan;
    struct review r = {plan, file, true};
    review_groups(&r, v);
    review_load(&r);
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        review_fault(&r, &plan->faults[i]);
    }
    if (plan->swarm_count > 0) {
        refuse(&r, "\"swarm\", whose faults differ in each seed; write them as \"faults\"");
    }
    if (plan->fate_count > 0) {
        refuse(&r, "\"fates\", because the simulator sees only bytes of its messages");
    }
    if (plan->workload_count > 0) {
        refuse(&r, "\"clients\"; use the kinds kafka_producer and kafka_consumer");
    }
    if (plan->node_count > VERIFY_NODES_MAX) {
        refuse(&r, "%u nodes; the limit is %d", plan->node_count, VERIFY_NODES_MAX);
    }
    return r.playable;
}
