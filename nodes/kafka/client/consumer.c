#include "nodes/kafka/client/consumer.h"

#include <stdio.h>

#define REQUEST_BYTES 28 /* Of a partition. */

const char *const kafka_isolation_levels[] = {"read_uncommitted", "read_committed", NULL};
const char *const kafka_offset_resets[] = {"latest", "earliest", NULL};

static uint64_t setting_ns(const struct kafka_consumer *c, const struct sim_env *env,
                           uint32_t number)
{
    return kafka_ms(env, c->settings + number);
}

static bool is_own(const struct kafka_consumer *c, uint32_t partition)
{
    if (c->group.state == KAFKA_NO_GROUP) {
        return partition % c->members == c->member;
    }
    return (c->group.state == KAFKA_MEMBER || c->group.state == KAFKA_REJOINS) &&
           c->group.count > 0 && partition % c->group.count == c->group.place;
}

/* ---- Where to begin ------------------------------------------------------------------------ */

static void ask_for_offset(struct kafka_consumer *c, struct sim_env *env, uint32_t partition)
{
    uint8_t bytes[12];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, (int32_t)c->timers);
    kafka_put32(&out, (int32_t)(c->routes.first + partition));
    kafka_put32(&out, sim_setting(env, c->settings + KAFKA_CONSUMER_RESET) == 0);
    sim_send_as(env, kafka_routes_node(&c->routes, env, (uint32_t)c->routes.list[partition].leader),
                &kafka_protocol, KAFKA_LIST_OFFSETS, bytes, out.size);
    c->positions[partition].after_ns = sim_monotonic_ns(env) + SIM_S; /* Ask again then. */
}

static bool take_offset(struct kafka_consumer *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    if ((uint32_t)kafka_take32(&in) != c->timers) {
        return false;
    }
    const uint32_t partition = (uint32_t)kafka_take32(&in) - c->routes.first;
    const int error = kafka_take32(&in);
    const int64_t offset = kafka_take64(&in);
    if (!in.bad && partition < c->routes.count && c->positions[partition].offset < 0) {
        struct kafka_position *position = &c->positions[partition];
        position->offset = error ? -1 : offset;
        position->after_ns =
            error ? sim_monotonic_ns(env) + setting_ns(c, env, KAFKA_CONSUMER_BACKOFF) : 0;
        if (error == KAFKA_NOT_LEADER_OR_FOLLOWER) {
            kafka_routes_doubt(&c->routes, env);
        }
    }
    return true;
}

/* ---- Fetching ------------------------------------------------------------------------------ */

/* Add a partition to a request if it is due; else report when it will be. */
static void put_partition(struct kafka_consumer *c, struct sim_env *env, uint32_t partition,
                          struct kafka_out *out, uint64_t *next_ns)
{
    const struct kafka_position *position = &c->positions[partition];
    if (position->after_ns > sim_monotonic_ns(env)) {
        *next_ns = position->after_ns < *next_ns ? position->after_ns : *next_ns;
    } else if (position->offset < 0) {
        ask_for_offset(c, env, partition);
        *next_ns = position->after_ns < *next_ns ? position->after_ns : *next_ns;
    } else {
        kafka_put32(out, (int32_t)(c->routes.first + partition));
        kafka_put64(out, position->offset);
        kafka_put32(out, c->routes.list[partition].epoch);
        kafka_put32(out, -1);
        kafka_put64(out, INT64_MAX); /* So that a new high watermark alone causes no answer. */
    }
}

static void fetch_from(struct kafka_consumer *c, struct sim_env *env, uint32_t broker)
{
    struct kafka_out out = {.capacity = 28 + REQUEST_BYTES * c->routes.count};
    uint64_t next_ns = SIM_NEVER;
    if (c->sources[broker].request || c->sources[broker].answer) {
        return;
    }
    out.bytes = sim_alloc(env, out.capacity);
    if (!out.bytes) {
        return;
    }
    kafka_put32(&out, ++c->request_number);
    kafka_put32(&out, -1);
    kafka_put64(&out, -1);
    kafka_put32(&out, (int32_t)sim_setting(env, c->settings + KAFKA_CONSUMER_FETCH_WAIT));
    kafka_put32(&out, (int32_t)sim_setting(env, c->settings + KAFKA_CONSUMER_ISOLATION));
    kafka_put32(&out, 0);
    const uint32_t header = out.size;
    for (uint32_t i = 0; i < c->routes.count; i++) {
        if (is_own(c, i) && c->routes.list[i].leader == (int32_t)broker) {
            put_partition(c, env, i, &out, &next_ns);
        }
    }
    if (out.size > header) {
        c->sources[broker].request = c->request_number;
        next_ns = sim_monotonic_ns(env) + setting_ns(c, env, KAFKA_CONSUMER_REQUEST_TIMEOUT);
        sim_send_as(env, kafka_routes_node(&c->routes, env, broker), &kafka_protocol, KAFKA_FETCH,
                    out.bytes, out.size);
    }
    if (next_ns != SIM_NEVER) {
        sim_timer_set(env, c->timers + broker, next_ns - sim_monotonic_ns(env));
    }
    sim_release(env, out.bytes);
}

static void fetch_all(struct kafka_consumer *c, struct sim_env *env)
{
    for (uint32_t i = 0; c->positions && i < sim_group_size_of(env, c->routes.brokers); i++) {
        fetch_from(c, env, i);
    }
}

/* ---- Answers ------------------------------------------------------------------------------- */

static void failed(struct kafka_consumer *c, struct sim_env *env, uint32_t partition, int error)
{
    struct kafka_position *position = &c->positions[partition];
    if (error == KAFKA_OFFSET_OUT_OF_RANGE) {
        position->offset = -1; /* auto.offset.reset */
        return;
    }
    position->after_ns = sim_monotonic_ns(env) + setting_ns(c, env, KAFKA_CONSUMER_BACKOFF);
    if (error != KAFKA_UNKNOWN_LEADER_EPOCH) { /* Else the broker will soon know it. */
        kafka_routes_doubt(&c->routes, env);
    }
}

/* The next partition of the answer; false at its end. */
static bool next_partition(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_in *left = &c->sources[c->source].left;
    if (kafka_left(left) == 0 || left->bad) {
        return false;
    }
    c->partition = (uint32_t)kafka_take32(left) - c->routes.first;
    const int error = kafka_take32(left);
    (void)kafka_take_bytes(left, 8 + 4 + 8 + 8); /* Skips the offset and epoch of the request, the
                                                  * high watermark and the log's start. */
    const int32_t diverging = kafka_take32(left);
    (void)kafka_take64(left);
    const uint32_t size_bytes = (uint32_t)kafka_take32(left);
    const uint8_t *bytes = kafka_take_bytes(left, size_bytes);
    c->batches = kafka_in(bytes, bytes ? size_bytes : 0);
    if (!bytes || c->partition >= c->routes.count) {
        left->bad = true;
    } else if (error || diverging >= 0) {
        failed(c, env, c->partition, error);
    }
    return !left->bad;
}

/* Records from the position on: the first batch may begin before it, and the last one may have more
 * than a poll returns. */
static bool take_records(struct kafka_consumer *c, uint32_t most,
                         struct kafka_record_batch *records)
{
    struct kafka_position *position = &c->positions[c->partition];
    struct kafka_batch batch;
    while (kafka_left(&c->batches) > 0 && is_own(c, c->partition)) {
        const struct kafka_in before = c->batches;
        if (!kafka_batch_read(&c->batches, &batch)) {
            break;
        }
        const int64_t end = batch.base + batch.count;
        if (batch.flags & KAFKA_BATCH_CONTROL) {
            position->offset = end > position->offset ? end : position->offset;
        } else if (position->offset < end) {
            /* There are gaps where transactions were aborted. */
            position->offset = batch.base > position->offset ? batch.base : position->offset;
            const uint32_t skipped = (uint32_t)(position->offset - batch.base);
            const uint32_t left = batch.count - skipped;
            *records = (struct kafka_record_batch){
                .partition = c->routes.first + c->partition,
                .offset = position->offset,
                .count = left < most ? left : most,
                .values = batch.values + 8 * (size_t)skipped,
                .created_ns = batch.created_ns,
                .transaction = batch.flags & KAFKA_BATCH_TRANSACTIONAL ? batch.producer : -1};
            position->offset += records->count;
            c->batches = left > most ? before : c->batches;
            return true;
        }
    }
    return false;
}

/* Continue with the records of another broker. */
static bool next_source(struct kafka_consumer *c, struct sim_env *env)
{
    const uint32_t brokers = sim_group_size_of(env, c->routes.brokers);
    for (uint32_t i = 0; i < brokers; i++) {
        if (c->sources[i].answer) {
            c->source = i;
            c->batches = (struct kafka_in){0};
            return true;
        }
    }
    return false;
}

/* Commit the offsets of the last poll: the application has processed its records. */
static void commit(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_out out = {.capacity = 12 * c->routes.count};
    if (!sim_setting(env, c->settings + KAFKA_CONSUMER_AUTO_COMMIT) || !c->positions) {
        return;
    }
    c->committed_ns = sim_monotonic_ns(env);
    out.bytes = sim_alloc(env, out.capacity);
    for (uint32_t i = 0; out.bytes && i < c->routes.count; i++) {
        if (is_own(c, i) && c->positions[i].offset >= 0) {
            kafka_put32(&out, (int32_t)(c->routes.first + i));
            kafka_put64(&out, c->positions[i].offset);
        }
    }
    kafka_member_commit(&c->group, env, &c->routes, &out);
    sim_release(env, out.bytes);
}

static void begin_poll(struct kafka_consumer *c, struct sim_env *env)
{
    if (c->group.state != KAFKA_NO_GROUP) {
        if (sim_monotonic_ns(env) - c->committed_ns >=
            setting_ns(c, env, KAFKA_CONSUMER_COMMIT_INTERVAL)) {
            commit(c, env);
        }
        kafka_member_polled(&c->group, env, &c->routes);
    }
}

void kafka_consumer_close(struct kafka_consumer *c, struct sim_env *env)
{
    if (c->group.state != KAFKA_NO_GROUP) {
        commit(c, env);
        kafka_member_close(&c->group, env, &c->routes);
    }
}

bool kafka_consumer_poll(struct kafka_consumer *c, struct sim_env *env,
                         struct kafka_record_batch *batch)
{
    const uint32_t most = (uint32_t)sim_setting(env, c->settings + KAFKA_CONSUMER_POLL_RECORDS);
    if (c->polled == 0) {
        begin_poll(c, env);
    }
    while (c->polled < most && c->positions &&
           (c->sources[c->source].answer || next_source(c, env))) {
        struct kafka_source *source = &c->sources[c->source];
        if (take_records(c, most - c->polled, batch)) {
            c->polled += batch->count;
            return true;
        }
        if (!next_partition(c, env)) {
            sim_release(env, source->answer);
            source->answer = NULL;
            c->batches = (struct kafka_in){0};
            fetch_from(c, env, c->source);
        }
    }
    c->polled = 0;
    return false;
}

static bool take_answer(struct kafka_consumer *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_source *source = &c->sources[kafka_routes_place(&c->routes, env, event->from)];
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    if (number == 0 || number != source->request) {
        return false;
    }
    source->request = 0;
    source->answer = sim_alloc(env, event->size_bytes);
    if (source->answer) {
        memcpy(source->answer, event->data, event->size_bytes);
        source->left = kafka_in(source->answer + 4, event->size_bytes - 4);
    }
    return true;
}

/* ---- The group ----------------------------------------------------------------------------- */

/* Begin at the group's committed offsets; without one, auto.offset.reset decides. */
static void assigned(struct kafka_consumer *c, struct sim_env *env, struct kafka_in *offsets)
{
    for (uint32_t i = 0; c->positions && i < c->routes.count; i++) {
        c->positions[i] = (struct kafka_position){.offset = -1};
    }
    while (c->positions && kafka_left(offsets) > 0 && !offsets->bad) {
        const uint32_t partition = (uint32_t)kafka_take32(offsets) - c->routes.first;
        const int64_t offset = kafka_take64(offsets);
        if (partition < c->routes.count) {
            c->positions[partition].offset = offset;
        }
    }
    c->committed_ns = sim_monotonic_ns(env);
    kafka_member_polled(&c->group, env, &c->routes);
    fetch_all(c, env);
}

/* ---- Events -------------------------------------------------------------------------------- */

static void know_topic(struct kafka_consumer *c, struct sim_env *env)
{
    if (!c->positions && c->routes.count > 0) {
        c->positions = sim_alloc(env, c->routes.count * sizeof *c->positions);
        for (uint32_t i = 0; c->positions && i < c->routes.count; i++) {
            c->positions[i].offset = -1;
        }
    }
    fetch_all(c, env);
}

static bool message_came(struct kafka_consumer *c, struct sim_env *env,
                         const struct sim_event *event)
{
    if (event->message_kind == KAFKA_FETCH_RESPONSE) {
        return take_answer(c, env, event); /* The next poll continues to fetch. */
    }
    if (event->message_kind == KAFKA_LIST_OFFSETS_RESPONSE) {
        if (take_offset(c, env, event)) {
            fetch_all(c, env);
            return true;
        }
    } else if (kafka_routes_event(&c->routes, env, event)) {
        know_topic(c, env);
        return true;
    }
    return false;
}

/* Retry after a pause, with new metadata, because another broker may lead by then. */
static void connection_closed(struct kafka_consumer *c, struct sim_env *env, uint32_t broker)
{
    c->sources[broker].request = 0;
    for (uint32_t i = 0; c->positions && i < c->routes.count; i++) {
        if (c->routes.list[i].leader == (int32_t)broker) {
            c->positions[i].after_ns =
                sim_monotonic_ns(env) + setting_ns(c, env, KAFKA_CONSUMER_BACKOFF);
        }
    }
    kafka_routes_doubt(&c->routes, env);
    fetch_all(c, env);
}

bool kafka_consumer_event(struct kafka_consumer *c, struct sim_env *env,
                          const struct sim_event *event)
{
    const uint32_t brokers = sim_group_size_of(env, c->routes.brokers);
    const uint32_t broker = kafka_routes_place(&c->routes, env, event->from);
    struct kafka_in offsets;
    switch (kafka_member_event(&c->group, env, &c->routes, event, &offsets)) {
    case KAFKA_ASSIGNED:
        assigned(c, env, &offsets);
        return true;
    case KAFKA_NOTHING_NEW:
        return true;
    case KAFKA_NOT_ITS_OWN:
        break;
    }
    if (event->kind == SIM_EVENT_CLOSED && broker < brokers) {
        (void)kafka_routes_event(&c->routes, env, event);
        connection_closed(c, env, broker);
        return false;
    }
    if (event->kind == SIM_EVENT_MESSAGE && event->protocol == &kafka_protocol &&
        broker < brokers) {
        return message_came(c, env, event);
    }
    if (event->kind == SIM_EVENT_TIMER && event->timer - c->timers < brokers) {
        struct kafka_source *source = &c->sources[event->timer - c->timers];
        if (source->request) {
            kafka_routes_doubt(&c->routes, env); /* No answer. */
        }
        source->request = 0;
        fetch_all(c, env);
        return true;
    }
    if (event->kind == SIM_EVENT_TIMER && event->timer == c->routes.timer) {
        (void)kafka_routes_event(&c->routes, env, event);
        return true;
    }
    return false;
}

void kafka_consumer_boot(struct kafka_consumer *c, struct sim_env *env, uint32_t first_setting,
                         uint32_t member, uint32_t members)
{
    *c = (struct kafka_consumer){.settings = first_setting, .member = member, .members = members};
    c->routes.brokers = (uint32_t)sim_setting(env, first_setting + KAFKA_CONSUMER_SERVERS);
    c->routes.topic = first_setting + KAFKA_CONSUMER_TOPIC;
    c->routes.backoff_ns = setting_ns(c, env, KAFKA_CONSUMER_BACKOFF);
    c->routes.age_ns = setting_ns(c, env, KAFKA_CONSUMER_METADATA_AGE);
    c->timers = sim_timers(env, sim_group_size_of(env, c->routes.brokers));
    c->request_number = (int32_t)(c->timers << 20);
    c->sources = sim_alloc(env, sim_group_size_of(env, c->routes.brokers) * sizeof *c->sources);
    char name[128];
    const char *instance = sim_setting_text(env, first_setting + KAFKA_CONSUMER_INSTANCE);
    struct kafka_member_times times = {.session_ns = setting_ns(c, env, KAFKA_CONSUMER_SESSION),
                                       .heartbeat_ns = setting_ns(c, env, KAFKA_CONSUMER_HEARTBEAT),
                                       .poll_ns = setting_ns(c, env, KAFKA_CONSUMER_POLL_INTERVAL),
                                       .backoff_ns = setting_ns(c, env, KAFKA_CONSUMER_BACKOFF)};
    (void)snprintf(name, sizeof name, "%.100s-%u", instance, member);
    times.instance = *instance ? sim_hash_name(name) : 0;
    kafka_member_boot(&c->group, env, &c->routes,
                      sim_setting_text(env, first_setting + KAFKA_CONSUMER_GROUP), &times);
    kafka_routes_boot(&c->routes, env);
}
