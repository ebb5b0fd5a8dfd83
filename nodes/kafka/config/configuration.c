/* The defaults of Kafka's settings, and the combinations that Kafka refuses to start with. Settings
 * are found by name, so that this serves every kind that embeds a client. */
#include "sim/plan/configuration.h"

#include <stdio.h>

#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/config/keys.h"

#define ACKS_ALL 2 /* Its index in kafka_acks. */

/* -1 if the kind has no such setting, as for a text or a group that is not set. */
static int64_t value_of(const struct sim_plan_node *node, const char *name)
{
    const uint32_t i = sim_setting_named(node->kind, name);
    return i == SIM_NOBODY ? -1 : node->settings[i].low;
}

static int64_t version_of(const struct sim_plan_node *node)
{
    const int64_t version = value_of(node, "kafka.version");
    return version < 0 ? KAFKA_KRAFT_4_X : version;
}

/* ---- Defaults ------------------------------------------------------------------------------ */

/* The setting that rules out idempotence; NULL if there is none. */
static const char *against_idempotence(const struct sim_plan_node *node)
{
    return value_of(node, "acks") < ACKS_ALL ? "acks"
           : value_of(node, "retries") == 0  ? "retries"
                                             : NULL;
}

static struct sim_value standard(const struct sim_plan_node *node, uint32_t index)
{
    const struct sim_setting *setting = &node->kind->settings[index];
    const char *name = setting->name;
    int64_t value = kafka_default(version_of(node), setting);
    if (strcmp(name, "kafka.version") == 0 && value_of(node, "zookeeper.connect") >= 0) {
        value = KAFKA_ZK_3_9;
    } else if (strcmp(name, "enable.idempotence") == 0) {
        const bool too_many = kafka_release(version_of(node)) < 400 &&
                              value_of(node, "max.in.flight.requests.per.connection") > 5;
        value = value_of(node, "transactional.id") >= 0 ||
                (value && !too_many && !against_idempotence(node));
    } else if ((strcmp(name, "acks") == 0 || strcmp(name, "retries") == 0) &&
               value_of(node, "enable.idempotence") > 0) {
        return setting->standard; /* Idempotence overrides the old defaults. */
    }
    return value == setting->standard.low ? setting->standard : (struct sim_value){value, value};
}

/* ---- Refusals ------------------------------------------------------------------------------ */

/* Values that a release must be new enough for. */
static const struct {
    const char *setting;
    int64_t from; /* This value or a greater one; of a choice its index. */
    uint32_t release;
} features[] = {
    {"enable.idempotence", 1, 11},   {"isolation.level", 1, 11},
    {"group.instance.id", 0, 203},   {"eligible.leader.replicas.version", 1, 400},
    {"transaction.version", 2, 400}, {"group.protocol", 1, 400},
};

static void review_features(const struct sim_plan_node *node, struct sim_review *review)
{
    for (size_t i = 0; i < sizeof features / sizeof *features; i++) {
        const unsigned release = features[i].release;
        if (value_of(node, features[i].setting) >= features[i].from &&
            kafka_release(version_of(node)) < release) {
            char message[160];
            (void)snprintf(message, sizeof message,
                           "UNSUPPORTED_VERSION: this needs Kafka %u.%u, and kafka.version is %s",
                           release / 100, release % 100, kafka_versions[version_of(node)]);
            review->refuse(review, features[i].setting, message);
        }
    }
}

static void review_idempotence(const struct sim_plan_node *node, struct sim_review *review)
{
    if (against_idempotence(node)) {
        review->refuse(review, against_idempotence(node),
                       "ConfigException: an idempotent or transactional producer needs acks=all "
                       "and retries above 0");
    }
    if (value_of(node, "max.in.flight.requests.per.connection") > 5) {
        review->refuse(review, "max.in.flight.requests.per.connection",
                       "ConfigException: an idempotent producer has at most 5 requests in flight");
    }
}

static void review_client(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const int64_t delivery_ms = value_of(node, "delivery.timeout.ms");
    const int64_t session_ms = value_of(node, "session.timeout.ms");
    review_features(node, review);
    if (value_of(node, "enable.idempotence") > 0) {
        review_idempotence(node, review);
    } else if (value_of(node, "transactional.id") >= 0) {
        review->refuse(review, "enable.idempotence",
                       "ConfigException: a transactional.id needs enable.idempotence=true");
    }
    if (delivery_ms >= 0 &&
        delivery_ms < value_of(node, "linger.ms") + value_of(node, "request.timeout.ms")) {
        review->refuse(
            review, "delivery.timeout.ms",
            "ConfigException: delivery.timeout.ms must be at least linger.ms + request.timeout.ms");
    }
    if (session_ms >= 0 && value_of(node, "heartbeat.interval.ms") >= session_ms) {
        review->refuse(
            review, "heartbeat.interval.ms",
            "IllegalArgumentException: heartbeat.interval.ms must be below session.timeout.ms");
    }
}

static void review_server(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    review_features(node, review);
    if (value_of(node, "replica.fetch.wait.max.ms") > value_of(node, "replica.lag.time.max.ms")) {
        review->refuse(review, "replica.lag.time.max.ms",
                       "IllegalArgumentException: replica.fetch.wait.max.ms must not exceed "
                       "replica.lag.time.max.ms");
    }
    if (value_of(node, "zookeeper.connect") >= 0 && kafka_release(version_of(node)) >= 400) {
        review->refuse(
            review, "zookeeper.connect",
            "ConfigException: Kafka 4 has no ZooKeeper mode; set kafka.version to zk-3.9 or older");
    }
}

const struct sim_configuration kafka_server_configuration = {
    "server.properties", kafka_server_keys, "kafka.version", standard, review_server};
const struct sim_configuration kafka_producer_configuration = {
    "producer.properties", kafka_producer_keys, "kafka.version", standard, review_client};
const struct sim_configuration kafka_consumer_configuration = {
    "consumer.properties", kafka_consumer_keys, "kafka.version", standard, review_client};
