/* The event store. Its log is either a table on its own disk or a partition of a Kafka topic.
 *
 * In the table, an append is a transaction that takes its position from a sequence when it begins.
 * So positions commit out of order, and a rollback leaves a gap.
 *
 * Kafka has no conditional append. The store writes each event, and validates it when it reads it
 * back; an invalid one stays in the topic and is skipped by every replay. The position is the
 * offset plus 1. After a restart the store writes a marker, and serves once it has read that. */
#include "nodes/event_sourcing/events.h"
#include "nodes/kafka/client/producer.h"
#include "nodes/kafka/config/review.h"
#include "sim/drawing.h"

#define TRANSACTIONS_MAX 128 /* Further appends are dropped, and their clients retry. */
#define RECORD_BYTES 100
#define MARKER_RETRY_NS (200 * SIM_MS)

struct stored {
    uint64_t position;
    uint64_t event;
    uint64_t time_ns;
};

struct index_row {
    uint64_t key;
    uint64_t value;
};

struct transaction {
    uint64_t event;    /* 0: the slot is free. */
    uint64_t position; /* 0: it gets one when it commits. */
    uint32_t from;
    struct sim_operation command;
};

struct event_store {
    struct store store;
    struct kv_table log;        /* struct stored, in the order of commits */
    struct kv_table by_id;      /* The position of each command, */
    struct kv_table by_version; /* and of each version of a stream. */
    uint32_t versions[ES_STREAMS];
    uint64_t sequence; /* The last position given out. */
    uint64_t time_ns;  /* Of the last event. */
    struct transaction transactions[TRANSACTIONS_MAX];
    uint32_t timers; /* One for each of them. */
    uint64_t marker; /* 0: the store is up to date. */
    struct kafka_producer producer;
    struct kafka_consumer consumer;
};

enum setting {
    CONSUMER = KAFKA_CLIENT_SETTING_COUNT,
    PRODUCER = CONSUMER + KAFKA_CONSUMER_SETTING_COUNT,
    TOPIC = PRODUCER + KAFKA_PRODUCER_SETTING_COUNT,
    POSITIONS,
    TRANSACTION_TIME,
    EXPECTED_VERSION,
    DEDUPLICATE,
    MONOTONIC_TIME,
    SETTINGS
};
enum positions { AT_INSERT, AT_COMMIT };
static const struct sim_setting settings[] = {
    KAFKA_CLIENT_SETTINGS_WITH(KAFKA_OPTIONAL_SERVERS),
    KAFKA_CONSUMER_SETTINGS(CONSUMER),
    KAFKA_PRODUCER_SETTINGS(PRODUCER),
    [TOPIC] = NODE_TEXT(
        "topic",
        "keep the log in one partition of this Kafka topic; by default it is a table on disk"),
    [POSITIONS] =
        NODE_CHOICE("positions", AT_INSERT, NODE_NAMES("at_insert", "at_commit"),
                    "when a transaction on the table is assigned its position in the log"),
    [TRANSACTION_TIME] =
        STORE_RANGE("transaction_time", 1, 20, "time from a transaction's insert to its commit"),
    [EXPECTED_VERSION] = NODE_FLAG("expected_version", 1,
                                   "an append fails if the stream has grown since it was loaded"),
    [DEDUPLICATE] =
        NODE_FLAG("deduplicate", 1, "a repeated command gets the answer of its first event"),
    [MONOTONIC_TIME] = NODE_FLAG("monotonic_time", 1,
                                 "an event's time is never before that of the previous event"),
    [SETTINGS] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_PRODUCER_MORE_SETTINGS,
    KAFKA_CONSUMER_MORE_SETTINGS,
};

const struct sim_protocol es_protocol = {"event_sourcing",
                                         NODE_NAMES("load", "loaded", "append", "appended",
                                                    "conflict", "query", "result", "poll", "page")};

uint64_t es_stored_events(const void *state)
{
    const struct event_store *es = state;
    return es->store.started && !es->marker ? es->log.count : UINT64_MAX;
}

static bool has_kafka(const struct event_store *es)
{
    return sim_setting(es->store.env, KAFKA_CLIENT_SERVERS) >= 0;
}

/* ---- The log ---- */

static const struct stored *look_up(const struct event_store *es, const struct kv_table *index,
                                    uint64_t key)
{
    const struct index_row *row = store_find(index, key);
    return row ? store_find(&es->log, row->value) : NULL;
}

/* Index a row of the log, and report it to the checks once it is durable. */
static void index_event(struct event_store *es, const struct stored *row)
{
    struct store *s = &es->store;
    const uint64_t stream = es_stream(row->event);
    struct index_row *id = store_row(s, &es->by_id, es_id(row->event));
    struct index_row *version =
        store_row(s, &es->by_version, stream * ES_VERSIONS + es_version(row->event));
    if (id && version) {
        id->value = version->value = row->position;
        es->versions[stream]++;
    }
    es->sequence = sim_max(es->sequence, row->position);
    es->time_ns = row->time_ns;
    STORE_PACKET(s, 0, row->position, row->event, row->time_ns);
    store_send_durable(s, s->self);
}

/* Returns the row of the command's event; NULL after a conflict. */
static const struct stored *commit(struct event_store *es, uint64_t event, uint64_t position,
                                   uint64_t time_ns)
{
    struct store *s = &es->store;
    const struct stored *earlier = look_up(es, &es->by_id, es_id(event));
    const uint64_t version = es->versions[es_stream(event)] + 1;
    if (earlier && sim_setting(s->env, DEDUPLICATE)) {
        return earlier;
    }
    if (version == ES_VERSIONS ||
        (es_version(event) != version && sim_setting(s->env, EXPECTED_VERSION))) {
        return NULL;
    }
    struct stored *row = store_row(s, &es->log, position ? position : es->sequence + 1);
    if (row) {
        row->event = event - es_version(event) + version;
        row->time_ns =
            sim_setting(s->env, MONOTONIC_TIME) ? sim_max(time_ns, es->time_ns) : time_ns;
        if (!has_kafka(es)) {
            store_save_row(s, 0, row);
        }
        index_event(es, row);
    }
    return row;
}

/* ---- Appends ---- */

static bool produce(struct event_store *es, uint64_t value)
{
    return kafka_producer_send(&es->producer, es->store.env, 0, 0, value, RECORD_BYTES);
}

static struct transaction *transaction_of(struct event_store *es, uint64_t event)
{
    for (uint32_t i = 0; i < TRANSACTIONS_MAX; i++) {
        if (es->transactions[i].event == event) {
            return &es->transactions[i];
        }
    }
    return NULL;
}

static void begin(struct event_store *es, struct store_packet *request)
{
    struct store *s = &es->store;
    const struct sim_operation command = store_take_operation(request);
    const uint64_t event = store_take(request);
    struct transaction *t = transaction_of(es, 0);
    if (!t || (has_kafka(es) && !produce(es, event))) {
        return;
    }
    const bool numbered = !has_kafka(es) && sim_setting(s->env, POSITIONS) == AT_INSERT;
    *t = (struct transaction){event, numbered ? ++es->sequence : 0, request->from, command};
    sim_timer_set(s->env, es->timers + (uint32_t)(t - es->transactions),
                  has_kafka(es) ? kafka_ms(s->env, KAFKA_CLIENT_REQUEST_TIMEOUT)
                                : store_duration_ns(s, TRANSACTION_TIME));
}

static void end(struct event_store *es, struct transaction *t, const struct stored *row)
{
    es_begin(&es->store, row ? ES_APPENDED : ES_CONFLICT, &t->command);
    if (row) {
        STORE_PUT(&es->store, row->event, row->position);
    }
    store_send_durable(&es->store, t->from);
    *t = (struct transaction){0};
}

static void consume(struct event_store *es, uint64_t value, uint64_t position, uint64_t time_ns)
{
    if (value == es->marker) {
        es->marker = 0;
    } else if (es_version(value) > 0 && position > es->sequence) {
        const struct stored *row = commit(es, value, position, time_ns);
        struct transaction *t = transaction_of(es, value);
        if (t) {
            end(es, t, row);
        }
    }
}

static void run_kafka(struct event_store *es, const struct sim_event *event)
{
    struct sim_env *env = es->store.env;
    struct kafka_record_batch batch;
    struct kafka_report report;
    if (!kafka_consumer_event(&es->consumer, env, event)) {
        (void)kafka_producer_event(&es->producer, env, event);
    }
    while (kafka_producer_report(&es->producer, env, &report)) {
        /* Only reading a record back commits it. */
    }
    for (bool more = true; more;) {
        for (more = false; kafka_consumer_poll(&es->consumer, env, &batch); more = true) {
            for (size_t i = 0; i < batch.count; i++) {
                consume(es, sim_get64(batch.values + 8 * i), (uint64_t)batch.offset + i + 1,
                        batch.created_ns);
            }
            kafka_consumer_processed(&es->consumer, env, &batch);
        }
    }
}

static void send_marker(struct event_store *es)
{
    if (es->marker && es->producer.buffered_bytes == 0) {
        (void)produce(es, es->marker);
    }
    if (es->marker) {
        sim_timer_set(es->store.env, 0, MARKER_RETRY_NS);
    }
}

/* ---- Reads ---- */

static void serve_load(struct event_store *es, struct store_packet *request)
{
    const struct sim_operation operation = store_take_operation(request);
    uint64_t version = store_take(request);
    const struct stored *row;
    es_begin(&es->store, ES_LOADED, &operation);
    store_put(&es->store, version);
    while ((row = look_up(es, &es->by_version, operation.key * ES_VERSIONS + ++version))) {
        STORE_PUT(&es->store, row->event, row->time_ns);
    }
    store_send_durable(&es->store, request->from);
}

static void serve_poll(struct event_store *es, struct store_packet *request)
{
    const uint64_t number = store_take(request);
    uint64_t position = store_take(request);
    uint64_t horizon = UINT64_MAX;
    for (uint32_t i = 0; i < TRANSACTIONS_MAX; i++) {
        if (es->transactions[i].position) {
            horizon = sim_min(horizon, es->transactions[i].position);
        }
    }
    STORE_PACKET(&es->store, ES_PAGE, number, horizon);
    for (uint32_t count = 0;
         count < ES_PAGE_EVENTS && (request->left > 0 || position < es->sequence);) {
        const struct stored *row =
            store_find(&es->log, request->left > 0 ? store_take(request) : ++position);
        if (row) {
            STORE_PUT(&es->store, row->position, row->event);
            count++;
        }
    }
    store_send_durable(&es->store, request->from);
}

/* ---- The kind ---- */

static void receive(void *state, struct store_packet *message)
{
    struct event_store *es = state;
    if (message->from == es->store.self) {
        uint64_t words[3];
        store_take_words(message, words, 3);
        sim_tell(es->store.env, ES_TELL_COMMITTED, words, 3);
    } else if (es->marker) {
        return;
    } else if (message->kind == ES_LOAD) {
        serve_load(es, message);
    } else if (message->kind == ES_APPEND) {
        begin(es, message);
    } else if (message->kind == ES_POLL) {
        serve_poll(es, message);
    }
}

static void other(void *state, const struct sim_event *event)
{
    struct event_store *es = state;
    if (event->kind == SIM_EVENT_TIMER && event->timer == 0) {
        send_marker(es);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer - es->timers < TRANSACTIONS_MAX) {
        struct transaction *t = &es->transactions[event->timer - es->timers];
        if (has_kafka(es)) {
            t->event = 0; /* The outcome is unknown, so there is no answer. */
        } else {
            end(es, t, commit(es, t->event, t->position, sim_wall_ns(es->store.env)));
        }
    } else if (has_kafka(es)) {
        run_kafka(es, event);
    }
}

static void init(void *state)
{
    struct event_store *es = state;
    es->store.tables = &es->log;
    es->store.protocol = &es_protocol;
    es->log = STORE_TABLE(struct stored);
    es->by_id = es->by_version = STORE_TABLE(struct index_row);
    es->timers = sim_timers(es->store.env, TRANSACTIONS_MAX);
}

static void start(void *state)
{
    struct event_store *es = state;
    for (uint32_t i = 0; i < es->log.count; i++) {
        index_event(es, store_row_at(&es->log, i));
    }
    if (has_kafka(es)) {
        kafka_consumer_boot(&es->consumer, es->store.env, CONSUMER, TOPIC);
        kafka_producer_boot(&es->producer, es->store.env, PRODUCER, TOPIC);
        es->marker = sim_random_between(es->store.env, 1, UINT64_MAX / ES_VERSIONS) * ES_VERSIONS;
        send_marker(es);
    }
}

STORE_DEFINE_EVENT(event_store_event, init, store_replay_rows, start, receive, other)

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_value *values = sim_group_node(plan, group)->settings;
    kafka_review_optional_client(plan, group, review);
    if (plan->groups[group].node_count > 1) {
        review->refuse(
            review, "topic",
            "expected one event store; to replicate its log, keep the log in a Kafka topic");
    }
    if (values[TOPIC].low >= 0 &&
        (values[CONSUMER + KAFKA_CONSUMER_GROUP].low >= 0 ||
         values[CONSUMER + KAFKA_CONSUMER_RESET].low != KAFKA_RESET_EARLIEST)) {
        review->refuse(review, "topic",
                       "the store replays its whole topic; expected auto.offset.reset=earliest and "
                       "no group.id");
    }
}

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct kv_table *log = &((const struct event_store *)state)->log;
    if (log->count > 0) {
        const struct stored *last = (const struct stored *)kv_table_row(log, log->count - 1);
        out[0] = (struct sim_drawn_field){"event", 1, {last->position}, last->position};
    }
}

const struct sim_node_kind event_store_kind = {
    .name = "event_store",
    .summary = "Streams of events with optimistic concurrency, in a table or in a Kafka topic.",
    .state_bytes = sizeof(struct event_store),
    .event = event_store_event,
    .objects = SIM_NO_OBJECTS,
    .timer_names = NODE_NAMES("marker"),
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &(const struct sim_configuration){.version = "kafka.version",
                                                       .standard = kafka_standard,
                                                       .review = review},
    .streams = true,
    .hears_closing = true,
    .tells = es_tells,
    .tell_count = ES_TELLS,
    .protocols = (const struct sim_protocol *const[]){&es_protocol, &kafka_protocol, NULL},
    .replies = KAFKA_REPLIES(NULL),
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
};
