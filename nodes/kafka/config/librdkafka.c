/* How librdkafka 2.15 is configured, where that differs from the Java client. */
#include "nodes/kafka/config/review.h"

/* clang-format off */
/* With those of its bindings for .NET and Go. */
static const char *const keys[] = {
    "api.version.fallback.ms", "api.version.request", "api.version.request.timeout.ms",
    "auto.commit.enable", "batch.num.messages", "broker.address.family", "broker.address.ttl",
    "broker.version.fallback", "builtin.features", "compression.codec", "compression.level",
    "consume.callback.max.messages", "coordinator.query.interval.ms", "debug",
    "delivery.report.only.error", "dotnet.*", "enable.auto.offset.store",
    "enable.gapless.guarantee", "enable.partition.eof", "enable.random.seed",
    "enable.sasl.oauthbearer.unsecure.jwt", "enable.ssl.certificate.verification",
    "fetch.error.backoff.ms", "fetch.message.max.bytes", "fetch.queue.backoff.ms",
    "fetch.wait.max.ms", "go.*", "group.protocol.type", "https.ca.location", "https.ca.pem",
    "internal.termination.signal", "log.connection.close", "log.queue", "log.thread.name",
    "log_level", "max.in.flight", "message.copy.max.bytes", "message.max.bytes",
    "message.send.max.retries", "message.timeout.ms", "metadata.broker.list", "offset.store.method",
    "offset.store.path", "offset.store.sync.interval.ms", "partitioner", "plugin.library.paths",
    "produce.offset.report", "queue.buffering.backpressure.threshold", "queue.buffering.max.kbytes",
    "queue.buffering.max.messages", "queue.buffering.max.ms", "queued.max.messages.kbytes",
    "queued.min.messages", "queuing.strategy", "receive.message.max.bytes",
    "reconnect.backoff.jitter.ms", "request.required.acks", "sasl.kerberos.keytab",
    "sasl.kerberos.principal", "sasl.mechanisms", "sasl.password", "sasl.username",
    "socket.blocking.max.ms", "socket.keepalive.enable", "socket.max.fails", "socket.nagle.disable",
    "socket.receive.buffer.bytes", "socket.send.buffer.bytes", "socket.timeout.ms",
    "ssl.ca.certificate.stores", "ssl.ca.location", "ssl.ca.pem", "ssl.certificate.location",
    "ssl.certificate.pem", "ssl.crl.location", "ssl.curves.list", "ssl.engine.id",
    "ssl.engine.location", "ssl.key.location", "ssl.key.pem", "ssl.providers", "ssl.sigalgs.list",
    "statistics.interval.ms", "sticky.partitioning.linger.ms", "topic.blacklist",
    "topic.metadata.propagation.max.ms", "topic.metadata.refresh.fast.cnt",
    "topic.metadata.refresh.fast.interval.ms", "topic.metadata.refresh.interval.ms",
    "topic.metadata.refresh.sparse", NULL};
/* clang-format on */

const struct sim_dialect kafka_librdkafka = {"client.library", keys, "org.apache.kafka."};

const struct sim_alias kafka_client_aliases[] = {
    {"auto.commit.enable", NULL, "enable.auto.commit"},
    {"fetch.message.max.bytes", NULL, "max.partition.fetch.bytes"},
    {"fetch.wait.max.ms", NULL, "fetch.max.wait.ms"},
    {"max.in.flight", NULL, KAFKA_IN_FLIGHT},
    {"message.max.bytes", NULL, "max.request.size"},
    {"message.send.max.retries", NULL, "retries"},
    {"message.timeout.ms", NULL, "delivery.timeout.ms"},
    {"queue.buffering.max.ms", NULL, "linger.ms"},
    {"request.required.acks", NULL, "acks"},
    {"topic.metadata.refresh.interval.ms", NULL, "metadata.max.age.ms"},
    {"auto.offset.reset", "smallest", "earliest"},
    {"auto.offset.reset", "beginning", "earliest"},
    {"auto.offset.reset", "largest", "latest"},
    {"auto.offset.reset", "end", "latest"},
    {"auto.offset.reset", "error", "none"},
    {"group.protocol", "CLASSIC", "classic"},
    {"group.protocol", "CONSUMER", "consumer"},
    {NULL, NULL, NULL}};

static const struct {
    const char *setting;
    int64_t value; /* Of a choice: its index. */
} defaults[] = {
    {"batch.size", 1000000},       {"delivery.timeout.ms", 300000},
    {"isolation.level", 1},        {KAFKA_IN_FLIGHT, 1000000},
    {"max.poll.records", 1}, /* Its poll returns one record. */
    {"max.request.size", 1000000}, {"reconnect.backoff.max.ms", 10000},
    {"reconnect.backoff.ms", 100}, {"socket.connection.setup.timeout.ms", 30000},
};

bool kafka_is_librdkafka(const struct sim_plan_node *node)
{
    return kafka_value(node, "client.library") > 0;
}

int64_t kafka_librdkafka_default(const struct sim_plan_node *node,
                                 const struct sim_setting *setting)
{
    const char *name = setting->name;
    const bool transactional = kafka_value(node, "transactional.id") >= 0;
    const int64_t transaction_ms = kafka_value(node, "transaction.timeout.ms");
    const int64_t delivery_ms = kafka_value(node, "delivery.timeout.ms");
    if (strcmp(name, "enable.idempotence") == 0) {
        return transactional;
    }
    if (strcmp(name, KAFKA_IN_FLIGHT) == 0 && kafka_value(node, "enable.idempotence") > 0) {
        return setting->standard.low;
    }
    if (strcmp(name, "socket.timeout.ms") == 0 && transactional) {
        return transaction_ms > 1000 ? transaction_ms - 100 : 900;
    }
    if (strcmp(name, "delivery.timeout.ms") == 0 && transactional) {
        return transaction_ms;
    }
    if (strcmp(name, "linger.ms") == 0 && delivery_ms > 0 && delivery_ms <= setting->standard.low) {
        return delivery_ms - 1;
    }
    if (strcmp(name, "sticky.partitioning.linger.ms") == 0) {
        return kafka_value(node, "linger.ms") < 450000 ? 2 * kafka_value(node, "linger.ms")
                                                       : 900000;
    }
    for (size_t i = 0; i < sizeof defaults / sizeof *defaults; i++) {
        if (strcmp(name, defaults[i].setting) == 0) {
            return defaults[i].value;
        }
    }
    return setting->standard.low;
}

void kafka_review_librdkafka(const struct sim_plan_node *node, struct sim_review *review)
{
    static const char *const of_java[] = {"buffer.memory", "max.block.ms",
                                          "partitioner.adaptive.partitioning.enable",
                                          "socket.connection.setup.timeout.max.ms"};
    for (size_t i = 0; i < sizeof of_java / sizeof *of_java; i++) {
        if (kafka_is_given(node, of_java[i])) {
            kafka_refuse(review, of_java[i],
                         "No such configuration property: only the Java client has %s", of_java[i]);
        }
    }
    if (kafka_value(node, "group.protocol") == 0 &&
        kafka_value(node, "max.poll.interval.ms") < kafka_value(node, "session.timeout.ms")) {
        kafka_refuse(review, "max.poll.interval.ms",
                     "_INVALID_ARG: max.poll.interval.ms must be at least session.timeout.ms");
    }
    if (kafka_value(node, "reconnect.backoff.max.ms") < kafka_value(node, "reconnect.backoff.ms")) {
        kafka_refuse(review, "reconnect.backoff.max.ms",
                     "_INVALID_ARG: this must be at least reconnect.backoff.ms");
    }
    const int64_t delivery_ms = kafka_value(node, "delivery.timeout.ms");
    const int64_t transaction_ms = kafka_value(node, "transaction.timeout.ms");
    if (delivery_ms > 0 && delivery_ms <= kafka_value(node, "linger.ms")) {
        kafka_refuse(review, "linger.ms",
                     "_INVALID_ARG: message.timeout.ms must be above linger.ms");
    }
    if (kafka_value(node, "transactional.id") >= 0 &&
        (delivery_ms > transaction_ms ||
         kafka_value(node, "socket.timeout.ms") > transaction_ms + 100)) {
        kafka_refuse(review, "transaction.timeout.ms",
                     "_INVALID_ARG: message.timeout.ms and socket.timeout.ms must not exceed "
                     "transaction.timeout.ms");
    }
}
