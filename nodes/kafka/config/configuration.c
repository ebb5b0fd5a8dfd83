/* The defaults of Kafka's settings, and the combinations that Kafka refuses to start with. Settings
 * are found by name, so that this serves every kind that embeds a client. */
#include "nodes/kafka/config/review.h"

#include <stdarg.h>
#include <stdio.h>

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/phases.h"
#include "nodes/kafka/config/keys.h"
#include "nodes/kafka/controller/controller.h"
#include "nodes/zookeeper/server.h"

#define ACKS_ALL 2 /* Its index in kafka_acks. */

int64_t kafka_value(const struct sim_plan_node *node, const char *name)
{
    const uint32_t i = sim_setting_named(node->kind, name);
    return i == SIM_NOBODY ? -1 : node->settings[i].low;
}

bool kafka_is_given(const struct sim_plan_node *node, const char *name)
{
    const uint32_t i = sim_setting_named(node->kind, name);
    return i != SIM_NOBODY && node->settings[i].high != sim_setting_standard(node, i).high;
}

static int64_t version_of(const struct sim_plan_node *node)
{
    const int64_t version = kafka_value(node, "kafka.version");
    return version < 0 ? KAFKA_KRAFT_4_X : version;
}

/* ---- Defaults ------------------------------------------------------------------------------ */

/* Settings whose default is another one, often in a coarser unit. */
static const struct {
    const char *setting;
    const char *coarser;
    int64_t factor;
} units[] = {
    {"log.retention.minutes", "log.retention.hours", 60},
    {"log.retention.ms", "log.retention.minutes", 60000},
    {"log.roll.ms", "log.roll.hours", 3600000},
    {"log.flush.interval.ms", "log.flush.scheduler.interval.ms", 1},
    {"zookeeper.connection.timeout.ms", "zookeeper.session.timeout.ms", 1},
};

struct sim_value kafka_standard(const struct sim_plan_node *node, uint32_t index)
{
    const struct sim_setting *setting = &node->kind->settings[index];
    const char *name = setting->name;
    const bool librdkafka = kafka_is_librdkafka(node);
    const uint32_t release = kafka_release(version_of(node));
    const bool transactional = kafka_value(node, "transactional.id") >= 0;
    int64_t value = librdkafka ? kafka_librdkafka_default(node, setting)
                               : kafka_default(version_of(node), setting);
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        if (strcmp(name, units[i].setting) == 0) {
            value = kafka_value(node, units[i].coarser) * units[i].factor;
            value = value < 0 ? -1 : value < KAFKA_UNLIMITED ? value : KAFKA_UNLIMITED;
        }
    }
    if (strcmp(name, "kafka.version") == 0 && kafka_value(node, "zookeeper.connect") >= 0) {
        value = KAFKA_ZK_3_9;
    } else if (strcmp(name, "enable.idempotence") == 0 && !librdkafka) {
        const bool too_many = release < 400 && kafka_value(node, KAFKA_IN_FLIGHT) > 5;
        value = transactional || (value && !too_many && kafka_value(node, "acks") >= ACKS_ALL &&
                                  kafka_value(node, "retries") != 0);
    } else if (strcmp(name, KAFKA_IN_FLIGHT) == 0 && !librdkafka && release == 11) {
        value = transactional || kafka_value(node, "enable.idempotence") > 0 ? 1 : value;
    } else if (strcmp(name, "request.timeout.ms") == 0 && !librdkafka && release == 11) {
        value = kafka_value(node, "acks") < 0 ? 305000 : value; /* Of a consumer (KIP-266). */
    } else if (strcmp(name, "reconnect.backoff.max.ms") == 0 && !librdkafka &&
               kafka_is_given(node, "reconnect.backoff.ms")) {
        value = kafka_value(node, "reconnect.backoff.ms"); /* postProcessReconnectBackoffConfigs */
    } else if (strcmp(name, "delivery.timeout.ms") == 0 && !librdkafka) {
        /* KafkaProducer.configureDeliveryTimeout raises the default, but not a given value. */
        const int64_t least = kafka_least_delivery_ms(node);
        value = value > least ? value : least;
    } else if (strcmp(name, "enable.auto.commit") == 0) {
        value = kafka_value(node, "group.id") >= 0 && !transactional;
    } else if ((strcmp(name, "acks") == 0 || strcmp(name, "retries") == 0) &&
               kafka_value(node, "enable.idempotence") > 0) {
        return setting->standard; /* Idempotence overrides the old defaults. */
    }
    return value == setting->standard.low ? setting->standard : (struct sim_value){value, value};
}

/* ---- Refusals ------------------------------------------------------------------------------ */

void kafka_refuse(struct sim_review *review, const char *setting, const char *format, ...)
{
    char message[280];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    review->refuse(review, setting, message);
}

/* Values that a release must be new enough for. */
static const struct {
    const char *setting;
    int64_t from; /* This value or a greater one; of a choice its index. */
    uint32_t release;
} features[] = {
    {"enable.idempotence", 1, 11},                /* KIP-98 */
    {"isolation.level", 1, 11},                   /* KIP-98 */
    {"group.instance.id", 0, 203},                /* KIP-345 */
    {"replica.selector.class", 1, 204},           /* KIP-392 */
    {"kraft.version", 1, 309},                    /* KIP-853 */
    {"eligible.leader.replicas.version", 1, 400}, /* KIP-966 */
    {"transaction.version", 2, 400},              /* KIP-890 */
    {"group.protocol", 1, 400},
};

/* `version`: the node's own, or that of its brokers. */
static void review_features(const struct sim_plan_node *node, int64_t version,
                            struct sim_review *review)
{
    for (size_t i = 0; i < sizeof features / sizeof *features; i++) {
        const unsigned release = features[i].release;
        if (kafka_value(node, features[i].setting) >= features[i].from &&
            kafka_release(version) < release) {
            kafka_refuse(review, features[i].setting,
                         "UNSUPPORTED_VERSION: this needs Kafka %u.%u, but kafka.version is %s",
                         release / 100, release % 100, kafka_versions[version]);
        }
    }
}

static void review_phases(const struct sim_plan *plan, const struct sim_plan_node *node,
                          struct sim_review *review)
{
    const int64_t text = kafka_value(node, "phases");
    if (text >= 0 && !kafka_are_phases(plan->texts[text])) {
        review->refuse(review, "phases",
                       "expected tasks, each with a time in ms for each node, as `kafka verify` "
                       "prints them: \"heartbeat 1535 2868, isr_check 1507 2842\"");
    }
}

static void review_client(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const int64_t brokers = kafka_value(node, "bootstrap.servers");
    review_features(node, version_of(node), review);
    review_features(node, version_of(sim_group_node(plan, (uint32_t)brokers)), review);
    review_phases(plan, node, review);
    kafka_review_client_topics(plan, group, review);
    kafka_review_clients(plan, group, review);
}

void kafka_review_optional_client(const struct sim_plan *plan, uint32_t group,
                                  struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const bool has_brokers = kafka_value(node, "bootstrap.servers") >= 0;
    if (has_brokers != (kafka_value(node, "topic") >= 0)) {
        review->refuse(review, "topic", "expected both bootstrap.servers and topic, or neither");
    } else if (kafka_value(node, "transactional.id") >= 0) {
        review->refuse(review, "transactional.id",
                       "this node kind does not use Kafka transactions");
    } else if (has_brokers) {
        review_client(plan, group, review);
    }
}

bool kafka_changes(const struct sim_plan *plan, const struct sim_fault *fault, uint32_t group)
{
    const struct sim_plan_group *g = &plan->groups[group];
    for (uint32_t i = 0; fault->kind == SIM_FAULT_ADMIN_SET && i < g->node_count; i++) {
        if (sim_selection_may_hold(plan, &fault->targets, g->first_node + i)) {
            return true;
        }
    }
    return false;
}

/* A fault changes a setting only on the nodes that it names, so these must be the ones that read
 * it. */
static void review_changes(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const bool is_broker = sim_group_node(plan, group)->kind == &kafka_broker_kind;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *f = &plan->faults[i];
        if (kafka_changes(plan, f, group) && !kafka_reads_setting(!is_broker, f->index)) {
            const char *name = kafka_server_settings[f->index].name;
            kafka_refuse(review, name,
                         "an admin fault changes %s on \"%s\", but it is a setting of the %s; name "
                         "those in \"of\"",
                         name, plan->groups[group].name, is_broker ? "controllers" : "brokers");
        }
    }
}

/* Both control planes are configured only for a migration, and must then agree on the ensemble. */
static void review_migration(const struct sim_plan *plan, const struct sim_plan_node *node,
                             struct sim_review *review)
{
    const int64_t quorum = node->settings[KAFKA_SET_CONTROLLERS].low;
    const int64_t ensemble = node->settings[KAFKA_SET_ZK_CONNECT].low;
    const bool lacks_quorum = quorum < 0 && node->kind == &kafka_broker_kind;
    if (ensemble >= 0 && sim_group_node(plan, (uint32_t)ensemble)->kind != &zookeeper_kind) {
        review->refuse(review, "zookeeper.connect",
                       "ConfigException: this must be a group of kind zookeeper");
    } else if (node->settings[KAFKA_SET_ZK_MIGRATION].low && (ensemble < 0 || lacks_quorum)) {
        review->refuse(review, "zookeeper.metadata.migration.enable",
                       "ConfigException: a migration needs zookeeper.connect on brokers and "
                       "controllers, and controller.quorum.bootstrap.servers on brokers");
    } else if (ensemble >= 0 && lacks_quorum && node->settings[KAFKA_SET_ROLES].low >= 0) {
        review->refuse(
            review, "process.roles",
            "ConfigException: process.roles selects KRaft mode and zookeeper.connect ZooKeeper "
            "mode; remove one, or add controller.quorum.bootstrap.servers for a migration");
    } else if (ensemble >= 0 && quorum >= 0 &&
               kafka_value(sim_group_node(plan, (uint32_t)quorum), "zookeeper.connect") !=
                   ensemble) {
        review->refuse(
            review, "zookeeper.connect",
            "ConfigException: for a migration, the controllers need the same zookeeper.connect");
    } else if (ensemble >= 0 && quorum >= 0 && kafka_release(version_of(node)) < 304) {
        review->refuse(review, "kafka.version",
                       "UNSUPPORTED_VERSION: the migration to KRaft needs Kafka 3.4");
    }
}

static void review_session(const struct sim_plan *plan, const struct sim_plan_node *node,
                           struct sim_review *review)
{
    const int64_t group = node->settings[KAFKA_SET_ZK_CONNECT].low;
    const int64_t wanted_ms = node->settings[KAFKA_SET_ZK_SESSION].low;
    if (group < 0 || sim_group_node(plan, (uint32_t)group)->kind != &zookeeper_kind) {
        return;
    }
    const struct sim_value limits =
        zk_planned_session_limits(sim_group_node(plan, (uint32_t)group));
    if (wanted_ms < limits.low || wanted_ms > limits.high) {
        char message[160];
        (void)snprintf(
            message, sizeof message,
            "ZooKeeper grants a session of %d ms instead, because of its %sSessionTimeout",
            (int)(wanted_ms < limits.low ? limits.low : limits.high),
            wanted_ms < limits.low ? "min" : "max");
        review->warn(review, "zookeeper.session.timeout.ms", message);
    }
}

static void review_control_plane(const struct sim_plan *plan, uint32_t group,
                                 struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const int64_t quorum = node->settings[KAFKA_SET_CONTROLLERS].low;
    const bool zookeeper = kafka_value(node, "zookeeper.connect") >= 0;
    if (quorum >= 0 ? sim_group_node(plan, (uint32_t)quorum)->kind != &kafka_controller_kind
                    : !zookeeper && node->kind == &kafka_broker_kind) {
        review->refuse(review, "controller.quorum.bootstrap.servers",
                       "ConfigException: a broker needs a group of kind kafka_controller here, or "
                       "zookeeper.connect");
    }
    if (!zookeeper && node->kind == &kafka_broker_kind && version_of(node) < KAFKA_KRAFT_3_3) {
        kafka_refuse(review, "kafka.version",
                     "ConfigException: %s needs zookeeper.connect, a group of kind zookeeper",
                     kafka_versions[version_of(node)]);
    }
    if (!zookeeper) {
        review_changes(plan, group, review);
    }
}

/* Bounds that the table of settings cannot state, or not with Kafka's error. */
static void review_limits(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    static const char *const above_wait[] = {"replica.lag.time.max.ms",
                                             "replica.socket.timeout.ms"};
    static const struct {
        const char *feature;
        int highest;
    } levels[] = {
        {"transaction.version", 2}, {"kraft.version", 1}, {"eligible.leader.replicas.version", 1}};
    const struct sim_plan_node *node = sim_group_node(plan, group);
    for (size_t i = 0; i < sizeof above_wait / sizeof *above_wait; i++) {
        if (kafka_value(node, "replica.fetch.wait.max.ms") > kafka_value(node, above_wait[i])) {
            kafka_refuse(review, above_wait[i],
                         "IllegalArgumentException: replica.fetch.wait.max.ms must not exceed %s",
                         above_wait[i]);
        }
    }
    for (size_t i = 0; i < sizeof levels / sizeof *levels; i++) {
        if (kafka_value(node, levels[i].feature) > levels[i].highest) {
            kafka_refuse(
                review, levels[i].feature,
                "INVALID_UPDATE_VERSION: the highest supported level of this feature is %d",
                levels[i].highest);
        }
    }
    sim_warn_if(review,
                node->kind == &kafka_controller_kind &&
                    kafka_value(node, "broker.heartbeat.interval.ms") >=
                        kafka_value(node, "broker.session.timeout.ms"),
                "broker.session.timeout.ms",
                "healthy brokers can be fenced, because broker.heartbeat.interval.ms is at "
                "least as long");
}

/* The two times of KIP-848 each have a minimum and a maximum. */
static void review_consumer_groups(const struct sim_plan_node *node, struct sim_review *review)
{
    static const uint32_t times[][3] = {{KAFKA_SET_CONSUMER_SESSION, KAFKA_SET_CONSUMER_SESSION_MIN,
                                         KAFKA_SET_CONSUMER_SESSION_MAX},
                                        {KAFKA_SET_CONSUMER_HEARTBEAT,
                                         KAFKA_SET_CONSUMER_HEARTBEAT_MIN,
                                         KAFKA_SET_CONSUMER_HEARTBEAT_MAX}};
    const struct sim_value *values = node->settings;
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        const bool low = values[times[i][0]].low < values[times[i][1]].low;
        const uint32_t limit = times[i][low ? 1 : 2];
        if (low || values[times[i][0]].low > values[limit].low) {
            kafka_refuse(review, kafka_server_settings[times[i][0]].name,
                         "IllegalArgumentException: %s is %lld", kafka_server_settings[limit].name,
                         (long long)values[limit].low);
        }
    }
    if (values[KAFKA_SET_CONSUMER_HEARTBEAT].low >= values[KAFKA_SET_CONSUMER_SESSION].low) {
        kafka_refuse(
            review, "group.consumer.heartbeat.interval.ms",
            "IllegalArgumentException: this must be below group.consumer.session.timeout.ms");
    }
}

static void review_roles(const struct sim_plan *plan, const struct sim_plan_node *node,
                         struct sim_review *review)
{
    const int64_t roles = kafka_value(node, "process.roles");
    sim_warn_if(review,
                node->kind == &kafka_broker_kind && roles >= 0 &&
                    strstr(plan->texts[roles], "broker") &&
                    strstr(plan->texts[roles], "controller"),
                "process.roles",
                "the model has separate broker and controller nodes; to simulate a combined "
                "node, name one of each in every fault");
}

#define ANY_FAULT SIM_FAULT_KIND_COUNT

/* How many members of the group may a fault of this kind hit? */
static uint32_t hit_count(const struct sim_plan *plan, uint32_t group, enum sim_fault_kind kind)
{
    const struct sim_plan_group *g = &plan->groups[group];
    uint32_t count = 0;
    for (uint32_t node = g->first_node; node < g->first_node + g->node_count; node++) {
        bool hit = false;
        for (uint32_t i = 0; i < plan->fault_count; i++) {
            const struct sim_fault *f = &plan->faults[i];
            hit = hit || ((kind == ANY_FAULT || f->kind == kind) &&
                          sim_selection_may_hold(plan, &f->targets, node));
        }
        count += hit;
    }
    return count;
}

static void review_wipes(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    sim_warn_if(review,
                sim_group_node(plan, group)->kind == &kafka_controller_kind &&
                    hit_count(plan, group, SIM_FAULT_WIPE) == plan->groups[group].node_count,
                "topics",
                "if all controllers lose their disks, Kafka's topics are gone; the model has "
                "no topic ids, so it creates them again, and the brokers serve their old logs");
}

static bool may_hit(const struct sim_plan *plan, uint32_t group)
{
    bool hit = hit_count(plan, group, ANY_FAULT) > 0;
    for (uint32_t i = 0; i < plan->swarm_count; i++) {
        hit = hit || plan->swarm[i].group == group;
    }
    return hit;
}

/* A run starts with empty logs, where an imported cluster has a history. And Kafka's coordinators
 * need longer as their logs grow, which was measured only for the first minutes. */
static void review_history(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const bool imported = kafka_value(node, "imported.broker.ids") >= 0;
    bool coordinates = false;
    if (node->kind != &kafka_broker_kind || !may_hit(plan, group)) {
        return;
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_plan_node *client = sim_group_node(plan, g);
        coordinates = coordinates || (kafka_value(client, "bootstrap.servers") == group &&
                                      (kafka_value(client, "group.id") >= 0 ||
                                       kafka_value(client, "transactional.id") >= 0));
    }
    sim_warn_if(review,
                coordinates && (imported || plan->duration_ns >= 3600 * SIM_S) &&
                    !kafka_is_given(node, "coordinator.load.time"),
                "coordinator.load.time",
                "a new coordinator loads as fast as if its log were nearly empty; set this to "
                "the time in your brokers' log lines \"Finished loading\"");
    sim_warn_if(review, imported && !kafka_is_given(node, "jvm.start.time"), "jvm.start.time",
                "the run starts with empty logs, so after a crash or kill a broker returns "
                "sooner than yours, which must first recover their logs; add that time here");
}

/* Rules of the servers of some releases that the model lacks. */
static void review_release(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const uint32_t release = kafka_release(version_of(node));
    const bool is_broker = node->kind == &kafka_broker_kind;
    if (is_broker && release < 9) {
        review->warn(review, "kafka.version",
                     "Kafka 0.8 also drops a follower from the ISR at replica.lag.max.messages, "
                     "and its cleaner is off; the model has neither rule");
    } else if (!is_broker && release < 401 && may_hit(plan, group)) {
        review->warn(review, "kafka.version",
                     "the model's candidates do not back off after a lost election, as Kafka's do "
                     "before 4.1 (controller.quorum.election.backoff.max.ms)");
    }
    const int64_t run_ms =
        plan->fault_count + plan->swarm_count ? (int64_t)(plan->duration_ns / SIM_MS) : 0;
    const bool zookeeper = is_broker && kafka_value(node, "zookeeper.connect") >= 0;
    sim_warn_if(review, zookeeper && run_ms > 5000, "zookeeper.connect",
                "the model's connections break after the link's user_timeout, by default 5 s; "
                "Linux tries for 15 minutes");
    sim_warn_if(review,
                zookeeper && release >= 309 &&
                    run_ms > kafka_value(node, "zookeeper.session.timeout.ms") * 4 / 3,
                "zookeeper.session.timeout.ms",
                "the model's client never expires its own session, as ZooKeeper's does from 3.9.3 "
                "on after 4/3 of this time without a server");
    sim_warn_if(review,
                zookeeper && node->settings[KAFKA_SET_CONTROLLERS].low >= 0 &&
                    run_ms > kafka_value(node, "initial.broker.registration.timeout.ms"),
                "initial.broker.registration.timeout.ms",
                "the model's migrating brokers never give up registering with KRaft");
    for (uint32_t i = 0; is_broker && release >= 400 && i < plan->fault_count; i++) {
        if (plan->faults[i].kind == SIM_FAULT_CLOCK_STEP) {
            review->warn(review, "kafka.version",
                         "Kafka 4 refuses records whose time is an hour ahead of the broker's "
                         "clock (log.message.timestamp.after.max.ms); the model accepts them");
            break;
        }
    }
}

static void review_server(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    review_features(node, version_of(node), review);
    review_control_plane(plan, group, review);
    review_migration(plan, node, review);
    review_roles(plan, node, review);
    review_phases(plan, node, review);
    review_session(plan, node, review);
    kafka_review_topics(plan, group, review);
    review_limits(plan, group, review);
    review_wipes(plan, group, review);
    review_history(plan, group, review);
    review_release(plan, group, review);
    review_consumer_groups(node, review);
    if (kafka_value(node, "zookeeper.connect") >= 0 && kafka_release(version_of(node)) >= 400) {
        review->refuse(
            review, "zookeeper.connect",
            "ConfigException: Kafka 4 has no ZooKeeper mode; set kafka.version to zk-3.9 or older");
    }
}

const struct sim_configuration kafka_server_configuration = {.file_key = "server.properties",
                                                             .keys = kafka_server_keys,
                                                             .version = "kafka.version",
                                                             .standard = kafka_standard,
                                                             .review = review_server,
                                                             .member_id = kafka_member_id,
                                                             .races = true};

#define CLIENT(file, known)                                                                        \
    {                                                                                              \
        .file_key = (file), .keys = (known), .version = "kafka.version",                           \
        .standard = kafka_standard, .review = review_client, .aliases = kafka_client_aliases,      \
        .dialect = &kafka_librdkafka                                                               \
    }
const struct sim_configuration kafka_producer_configuration =
    CLIENT("producer.properties", kafka_producer_keys);
const struct sim_configuration kafka_consumer_configuration =
    CLIENT("consumer.properties", kafka_consumer_keys);
const struct sim_configuration kafka_client_configuration =
    CLIENT("client.properties", kafka_client_keys);
