/* Settings that Kafka's clients refuse to start with, or that their brokers refuse at the first
 * request. Each message begins with the name of Kafka's exception or error. */
#include "nodes/kafka/common/version.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/group/assignor.h"

/* Refuse a setting outside the limits that two settings of the brokers have. */
static void review_limits(const struct sim_plan *plan, const struct sim_plan_node *node,
                          struct sim_review *review, const char *error, const char *setting,
                          const char *least, const char *most)
{
    const struct sim_plan_node *broker =
        sim_group_node(plan, (uint32_t)kafka_value(node, "bootstrap.servers"));
    const int64_t value = kafka_value(node, setting);
    const bool low = value < kafka_value(broker, least);
    if (low || (kafka_value(broker, most) >= 0 && value > kafka_value(broker, most))) {
        kafka_refuse(review, setting, "%s: the brokers' %s is %lld", error, low ? least : most,
                     (long long)kafka_value(broker, low ? least : most));
    }
}

int64_t kafka_least_delivery_ms(const struct sim_plan_node *node)
{
    const int64_t sum = kafka_value(node, "linger.ms") + kafka_value(node, "request.timeout.ms");
    return sum < INT32_MAX ? sum : INT32_MAX;
}

static void review_producer(const struct sim_plan *plan, const struct sim_plan_node *node,
                            struct sim_review *review)
{
    const bool idempotent = kafka_value(node, "enable.idempotence") > 0;
    const bool transactional = kafka_value(node, "transactional.id") >= 0;
    if (idempotent && (kafka_value(node, "acks") < 2 || kafka_value(node, "retries") == 0)) {
        kafka_refuse(review, kafka_value(node, "acks") < 2 ? "acks" : "retries",
                     "ConfigException: an idempotent or transactional producer needs acks=all and "
                     "retries above 0");
    }
    if (idempotent && kafka_value(node, KAFKA_IN_FLIGHT) > 5) {
        kafka_refuse(review, KAFKA_IN_FLIGHT,
                     "ConfigException: an idempotent producer allows at most 5 requests in flight");
    }
    if (transactional && !idempotent) {
        kafka_refuse(review, "enable.idempotence",
                     "ConfigException: a transactional.id needs enable.idempotence=true");
    }
    if (transactional) {
        review_limits(plan, node, review, "INVALID_TRANSACTION_TIMEOUT", "transaction.timeout.ms",
                      "", "transaction.max.timeout.ms");
    }
    if (kafka_is_librdkafka(node)) {
        return;
    }
    if (kafka_value(node, "batch.size") > kafka_value(node, "buffer.memory")) {
        kafka_refuse(review, "batch.size",
                     "IllegalArgumentException: a batch must fit into buffer.memory");
    }
    if (kafka_value(node, "delivery.timeout.ms") < kafka_least_delivery_ms(node)) {
        kafka_refuse(
            review, "delivery.timeout.ms",
            "ConfigException: delivery.timeout.ms must be at least linger.ms + request.timeout.ms");
    }
    if (kafka_value(node, "record.size") > kafka_value(node, "buffer.memory")) {
        kafka_refuse(review, "record.size",
                     "RecordTooLargeException: a record must fit into buffer.memory");
    }
}

/* Each group protocol has settings that the other refuses. */
static void review_protocol(const struct sim_plan_node *node, struct sim_review *review)
{
    static const struct {
        const char *setting;
        int64_t protocol;
    } own[] = {{"partition.assignment.strategy", 0},
               {"session.timeout.ms", 0},
               {"heartbeat.interval.ms", 0},
               {"group.remote.assignor", 1}};
    const int64_t protocol = kafka_value(node, "group.protocol");
    for (size_t i = 0; i < sizeof own / sizeof *own; i++) {
        if (protocol != own[i].protocol && kafka_is_given(node, own[i].setting)) {
            kafka_refuse(review, own[i].setting,
                         "ConfigException: %s cannot be set when group.protocol=%s", own[i].setting,
                         protocol ? "consumer" : "classic");
        }
    }
}

static void review_assignor(const struct sim_plan *plan, const struct sim_plan_node *node,
                            struct sim_review *review)
{
    const char *setting = "partition.assignment.strategy";
    const int64_t text = kafka_value(node, setting);
    struct kafka_subscription s = {0};
    if (!kafka_parse_strategy(&s, text >= 0 ? plan->texts[text] : "")) {
        kafka_refuse(review, setting,
                     "ClassNotFoundException: expected range, roundrobin, sticky, "
                     "cooperative-sticky, or a class such as CooperativeStickyAssignor");
    } else if (s.assignor == KAFKA_COOPERATIVE_STICKY &&
               kafka_release(kafka_value(node, "kafka.version")) < 204) {
        kafka_refuse(review, setting,
                     "ClassNotFoundException: the cooperative assignor needs Kafka 2.4");
    }
}

static void review_consumer(const struct sim_plan *plan, const struct sim_plan_node *node,
                            struct sim_review *review)
{
    const bool commits = kafka_value(node, "enable.auto.commit") > 0;
    review_protocol(node, review);
    review_assignor(plan, node, review);
    if (kafka_value(node, "heartbeat.interval.ms") >= kafka_value(node, "session.timeout.ms")) {
        kafka_refuse(
            review, "heartbeat.interval.ms",
            "IllegalArgumentException: heartbeat.interval.ms must be below session.timeout.ms");
    }
    if (kafka_value(node, "group.id") >= 0) {
        if (kafka_value(node, "group.protocol") == 0) {
            review_limits(plan, node, review, "INVALID_SESSION_TIMEOUT", "session.timeout.ms",
                          "group.min.session.timeout.ms", "group.max.session.timeout.ms");
        }
    } else if (commits) {
        kafka_refuse(review, "enable.auto.commit",
                     "InvalidConfigurationException: enable.auto.commit needs a group.id");
    } else if (kafka_value(node, "input.topic") >= 0) {
        kafka_refuse(review, "group.id",
                     "InvalidGroupIdException: committing offsets needs a group.id");
    }
    if (kafka_value(node, "manual_commit") > 0 &&
        (commits || kafka_value(node, "group.id") < 0 || kafka_value(node, "polls_on") > 0)) {
        kafka_refuse(review, "manual_commit",
                     "commitSync() needs a group.id, enable.auto.commit=false and polls_on=false");
    }
    if (commits && kafka_value(node, "transactional.id") >= 0) {
        kafka_refuse(review, "enable.auto.commit",
                     "offsets that are committed in transactions need enable.auto.commit=false");
    }
}

/* Settings that older Java clients do not have. */
static const struct {
    const char *setting;
    uint32_t release;
} later[] = {{"delivery.timeout.ms", 201},
             {"client.rack", 203},
             {"partitioner.adaptive.partitioning.enable", 303},
             {"retry.backoff.max.ms", 307}};

/* Pairs of versions that cannot talk, and rules of old versions that the model lacks. */
static void review_versions(const struct sim_plan *plan, const struct sim_plan_node *node,
                            const struct sim_plan_node *broker, struct sim_review *review)
{
    const uint32_t theirs = kafka_release(kafka_value(broker, "kafka.version"));
    const uint32_t own =
        kafka_is_librdkafka(node) ? 399 : kafka_release(kafka_value(node, "kafka.version"));
    const uint32_t older = own < theirs ? own : theirs;
    if (older < 201 && (own >= 400 || theirs >= 400)) {
        kafka_refuse(
            review, "kafka.version",
            "UNSUPPORTED_VERSION: Kafka 4 works only with brokers and clients from 2.1 on");
    }
    for (size_t i = 0; i < sizeof later / sizeof *later; i++) {
        sim_warn_if(review, own < later[i].release && kafka_is_given(node, later[i].setting),
                    later[i].setting, "a client of this kafka.version ignores this");
    }
    sim_warn_if(review, own < 207 && plan->fault_count + plan->swarm_count > 0,
                "socket.connection.setup.timeout.ms",
                "the model applies this limit, but before 2.7 a client waits for the "
                "operating system to give up a connection (KIP-601)");
    if (own == 11 && kafka_value(node, "enable.idempotence") > 0 &&
        kafka_value(node, KAFKA_IN_FLIGHT) > 1) {
        kafka_refuse(review, KAFKA_IN_FLIGHT,
                     "ConfigException: an idempotent producer of 0.11 allows 1 request in flight");
    }
    sim_warn_if(review, older < 205 && kafka_value(node, "enable.idempotence") > 0, "kafka.version",
                "the model closes gaps in sequence numbers and fences the offsets of "
                "transactions as Kafka does only from 2.5 on (KIP-360, KIP-447)");
    sim_warn_if(review, own < 10 && theirs >= 10 && kafka_value(node, "group.protocol") >= 0,
                "kafka.version",
                "the model lets this consumer fetch an oversized record, at which Kafka's "
                "would stop (KIP-74)");
}

/* Time-outs that the model lacks, if the run lasts long enough for them. */
static void review_timeouts(const struct sim_plan *plan, const struct sim_plan_node *node,
                            const struct sim_plan_node *broker, struct sim_review *review)
{
    const int64_t run_ms = (int64_t)(plan->duration_ns / SIM_MS);
    const bool java_with_faults =
        !kafka_is_librdkafka(node) && plan->fault_count + plan->swarm_count > 0;
    const uint32_t own = kafka_release(kafka_value(node, "kafka.version"));
    sim_warn_if(review, run_ms > (kafka_is_librdkafka(node) ? 600000 : 540000),
                "connections.max.idle.ms",
                "the model keeps idle connections; Java clients close them after 9 minutes, "
                "brokers after 10");
    sim_warn_if(review, run_ms >= 86400000 && kafka_value(node, "enable.idempotence") > 0,
                "enable.idempotence",
                "the model's producer ids and transactional ids never expire; Kafka forgets idle "
                "ones after a day and a week");
    sim_warn_if(review,
                kafka_release(kafka_value(broker, "kafka.version")) < 201 &&
                    kafka_value(node, "group.id") >= 0 &&
                    run_ms / 60000 >= kafka_value(broker, "offsets.retention.minutes"),
                "group.id",
                "the model keeps an active group's offsets; before 2.1 they expire "
                "offsets.retention.minutes after their commit (KIP-211)");
    sim_warn_if(
        review,
        java_with_faults && kafka_value(node, "transactional.id") >= 0 &&
            run_ms > kafka_value(node, "max.block.ms"),
        "max.block.ms",
        "Kafka's transactional calls throw after this time; the model's application repeats them");
    sim_warn_if(review, java_with_faults && own >= 400 && run_ms > 300000,
                "metadata.recovery.strategy",
                "the model's clients never bootstrap again, as Kafka's do after 5 minutes without "
                "metadata");
    sim_warn_if(review,
                java_with_faults && own == 11 && kafka_value(node, "input.topic") >= 0 &&
                    !kafka_is_given(node, "request.timeout.ms"),
                "request.timeout.ms",
                "the model's processor waits 30 s for any answer; a consumer of 0.11 waits 305 s");
}

void kafka_review_clients(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const struct sim_plan_node *broker =
        sim_group_node(plan, (uint32_t)kafka_value(node, "bootstrap.servers"));
    review_versions(plan, node, broker, review);
    review_timeouts(plan, node, broker, review);
    if (kafka_is_librdkafka(node)) {
        kafka_review_librdkafka(node, review);
    }
    if (kafka_value(node, "acks") >= 0) {
        review_producer(plan, node, review);
    }
    if (kafka_value(node, "group.protocol") >= 0) {
        review_consumer(plan, node, review);
    }
}
