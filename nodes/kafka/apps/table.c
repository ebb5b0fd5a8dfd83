/* The kind `kafka_table`: registers whose only storage is a topic, as in Confluent's Schema
 * Registry or a global table of Kafka Streams. It lets the workloads and consistency checks of
 * other stores judge Kafka.
 *
 * A write is a record, and is done when Kafka acknowledges it. Every node consumes all records into
 * its own copy. A read is answered from that copy: at once, or when a marker that the node appends
 * for it has come back, so that the copy has all earlier writes.
 *
 * A record is "key 16 | value 48" in bits. Workloads never repeat a value, so an equal record is a
 * client's retry, and is ignored. */
#include "nodes/kafka/apps/apps.h"
#include "nodes/kafka/checks/clients.h"
#include "nodes/kafka/config/review.h"
#include "nodes/store/store.h"

#define VALUE_BITS 48
#define VALUE_MASK ((UINT64_C(1) << VALUE_BITS) - 1)
#define MARKER_KEY UINT64_C(0xffff)
#define RECORD_BYTES 16

enum { ROW_RECORD, ROW_CLIENT, ROW_SEQUENCE, ROW_KEY, ROW_WORDS };

struct table {
    struct kafka_consumer consumer;
    struct kafka_producer producer;
    struct kv_table values;  /* key, value */
    struct kv_table applied; /* record */
    struct kv_table sent;    /* A row for each record of this node, with its operation. */
};

enum setting {
    CONSUMER = KAFKA_CLIENT_SETTING_COUNT,
    PRODUCER = CONSUMER + KAFKA_CONSUMER_SETTING_COUNT,
    TOPIC = PRODUCER + KAFKA_PRODUCER_SETTING_COUNT,
    READ_MODE,
    SETTINGS
};

static const struct sim_setting settings[] = {
    KAFKA_CLIENT_SETTINGS,
    KAFKA_CONSUMER_SETTINGS(CONSUMER),
    KAFKA_PRODUCER_SETTINGS(PRODUCER),
    [TOPIC] = NODE_TEXT("topic", "the topic that holds the writes"),
    [READ_MODE] = KAFKA_CHOICE_SETTING("read_mode", NODE_NAMES("local", "log"), 0,
                                       "how reads are served: local, from the records consumed so "
                                       "far; log, after a marker has passed through the topic"),
    [SETTINGS] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_PRODUCER_MORE_SETTINGS,
    KAFKA_CONSUMER_MORE_SETTINGS,
};

static uint64_t value_of(const struct table *t, uint64_t key)
{
    const uint64_t *row = kv_table_find(&t->values, key);
    return row ? row[1] : 0;
}

static void begin(struct table *t, struct sim_env *env, const struct sim_operation *o)
{
    const bool reads = o->function == SIM_READ;
    if (reads && !sim_setting(env, READ_MODE)) {
        sim_reply(env, o->client, o->sequence, SIM_ANSWER_OK, value_of(t, o->key));
        return;
    }
    const bool fits =
        reads || (o->function == SIM_WRITE && o->key < MARKER_KEY && o->value <= VALUE_MASK);
    const uint64_t record = reads
                                ? MARKER_KEY << VALUE_BITS | sim_random_between(env, 0, VALUE_MASK)
                                : o->key << VALUE_BITS | o->value;
    uint64_t *row = fits ? kv_table_put(&t->sent, env, record) : NULL;
    if (!row || !kafka_producer_send(&t->producer, env, 0, o->key, record, RECORD_BYTES)) {
        sim_reply(env, o->client, o->sequence, SIM_ANSWER_REFUSED, 0);
        return;
    }
    row[ROW_CLIENT] = o->client;
    row[ROW_SEQUENCE] = o->sequence;
    row[ROW_KEY] = o->key;
}

static bool is_marker(uint64_t record)
{
    return record >> VALUE_BITS == MARKER_KEY;
}

/* Answer the operation for which this node has sent the record, if it has. */
static void answer(const struct table *t, struct sim_env *env, uint64_t record)
{
    const uint64_t *row = kv_table_find(&t->sent, record);
    if (row) {
        sim_reply(env, (uint32_t)row[ROW_CLIENT], row[ROW_SEQUENCE], SIM_ANSWER_OK,
                  is_marker(record) ? value_of(t, row[ROW_KEY]) : record & VALUE_MASK);
    }
}

static void apply(struct table *t, struct sim_env *env, uint64_t record)
{
    if (is_marker(record)) {
        answer(t, env, record);
    } else if (!kv_table_find(&t->applied, record) && kv_table_put(&t->applied, env, record)) {
        uint64_t *row = kv_table_put(&t->values, env, record >> VALUE_BITS);
        if (row) {
            row[1] = record & VALUE_MASK;
        }
    }
}

/* False if the poll was empty. */
static bool poll_once(struct table *t, struct sim_env *env)
{
    bool any = false;
    for (struct kafka_record_batch batch; kafka_consumer_poll(&t->consumer, env, &batch);
         any = true) {
        for (size_t i = 0; i < batch.count; i++) {
            apply(t, env, sim_get64(batch.values + 8 * i));
        }
        kafka_consumer_processed(&t->consumer, env, &batch);
    }
    return any;
}

static void table_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct table *t = state;
    if (event->kind == SIM_EVENT_BOOT) {
        t->values.row_words = 2;
        t->applied.row_words = 1;
        t->sent.row_words = ROW_WORDS;
        kafka_consumer_boot(&t->consumer, env, CONSUMER, TOPIC);
        kafka_producer_boot(&t->producer, env, PRODUCER, TOPIC);
        t->consumer.reads_all = true;
    } else if (event->kind == SIM_EVENT_OPERATION) {
        begin(t, env, event->operation);
    } else if (!kafka_consumer_event(&t->consumer, env, event)) {
        (void)kafka_producer_event(&t->producer, env, event);
    }
    for (struct kafka_report report; kafka_producer_report(&t->producer, env, &report);) {
        for (size_t i = 0; !report.error && i < report.count; i++) {
            if (!is_marker(sim_get64(report.values + 8 * i))) {
                answer(t, env, sim_get64(report.values + 8 * i));
            }
        }
    }
    while (poll_once(t, env)) {
    }
}

static void review_table(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_value *values = sim_group_node(plan, group)->settings;
    kafka_review_optional_client(plan, group, review);
    if (values[CONSUMER + KAFKA_CONSUMER_GROUP].low >= 0 ||
        values[CONSUMER + KAFKA_CONSUMER_RESET].low != KAFKA_RESET_EARLIEST) {
        review->refuse(
            review, "auto.offset.reset",
            "each node reads the whole topic: expected auto.offset.reset=earliest and no group.id");
    }
    if (store_is_asked(plan, group, SIM_CAS) || store_is_asked(plan, group, SIM_TXN)) {
        review->refuse(
            review, "topic",
            "Kafka has no conditional writes: expected clients with only read and write");
    }
}

const struct sim_node_kind kafka_table_kind = {
    .name = "kafka_table",
    .summary = "Registers that are kept in a Kafka topic; every node consumes all writes.",
    .state_bytes = sizeof(struct table),
    .event = table_event,
    .objects = UINT32_C(1) << SIM_OBJECT_REGISTER,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &(const struct sim_configuration){.version = "kafka.version",
                                                       .standard = kafka_standard,
                                                       .review = review_table},
    .streams = true,
    .narrates = true,
    .hears_closing = true,
    .checks = kafka_producer_checks,
    .check_count = KAFKA_PRODUCER_CHECKS - 1, /* The last is about transactions. */
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
    .replies = KAFKA_REPLIES(NULL),
};
