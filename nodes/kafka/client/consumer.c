#include "nodes/kafka/client/consumer_internal.h"
#include "sim/process.h"

const char *const kafka_isolation_levels[] = {"read_uncommitted", "read_committed", NULL};
const char *const kafka_offset_resets[] = {"latest", "earliest", "none", NULL};
const char *const kafka_group_protocols[] = {"classic", "consumer", NULL};
const char *const kafka_remote_assignors[] = {"uniform", "range", NULL};

void kafka_consumer_observe(const struct kafka_consumer *c, struct sim_env *env,
                            struct kafka_observation observation)
{
    observation.client = c->timers;
    observation.partition = kafka_partition_at(&c->routes.topics, observation.partition);
    observation.group = c->group.channel.key;
    observation.member = (uint64_t)c->group.id;
    sim_observe(env, c->routes.connections.brokers, &observation);
}

void kafka_consumer_fail(struct kafka_consumer *c, struct sim_env *env, const char *failure)
{
    sim_log(env, "the consumer fails: %s", failure);
    c->failure = failure;
    kafka_member_leave(c, env);
    c->group.state = KAFKA_CLOSED;
}

/* ---- Positions ----------------------------------------------------------------------------- */

void kafka_consumer_seek(struct kafka_consumer *c, uint32_t partition, int64_t offset)
{
    struct kafka_position *position = &c->positions[partition];
    position->state = KAFKA_FETCHING;
    position->offset = offset;
    position->epoch = -1;
    position->continues = position->to_latest = false;
    position->poll = 0;
    position->after_ns = 0;
    position->left = (struct node_in){0};
}

void kafka_consumer_moved(const struct kafka_consumer *c, struct sim_env *env, uint32_t partition)
{
    if (!c->group.channel.key) {
        kafka_consumer_observe(
            c, env,
            (struct kafka_observation){.what = KAFKA_SAW_COMMIT,
                                       .partition = partition,
                                       .offset = c->positions[partition].offset});
    }
}

void kafka_consumer_reset(struct kafka_consumer *c, struct sim_env *env, uint32_t partition,
                          int cause)
{
    if (cause) {
        sim_log(env, "loses its position in %s: %s",
                kafka_routes_name(&c->routes, env, partition).text, kafka_error_name(cause));
    }
    c->positions[partition].state = KAFKA_RESETTING;
    kafka_consumer_observe(c, env,
                           (struct kafka_observation){
                               .what = KAFKA_SAW_RESET, .partition = partition, .error = cause});
    if (consumer_setting(c, env, KAFKA_CONSUMER_RESET) == KAFKA_RESET_NONE) {
        kafka_consumer_fail(c, env,
                            cause ? "OffsetOutOfRangeException" : "NoOffsetForPartitionException");
    }
}

void kafka_consumer_rewind(struct kafka_consumer *c, struct sim_env *env)
{
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (c->positions[i].poll == c->poll_count && c->positions[i].state == KAFKA_FETCHING) {
            kafka_consumer_seek(c, i, c->positions[i].poll_offset);
        }
    }
}

/* Partitions that it has lost meanwhile are included, so that the coordinator refuses them. */
struct kafka_out kafka_consumer_offsets(const struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_out out = kafka_message_new(env, position_count(c) * KAFKA_OFFSET_BYTES);
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (c->positions[i].poll == c->poll_count) {
            kafka_put32(&out, (int32_t)kafka_partition_at(&c->routes.topics, i));
            kafka_put64(&out, c->positions[i].offset);
        }
    }
    return out;
}

/* ---- Polls --------------------------------------------------------------------------------- */

/* At most `most` records of a batch, from the position on and without a gap. */
static struct kafka_record_batch hand_out(struct kafka_consumer *c, struct sim_env *env,
                                          const struct kafka_batch *batch, uint32_t most)
{
    struct kafka_position *position = &c->positions[c->cursor];
    const uint32_t index = (uint32_t)(position->offset - batch->base);
    uint32_t count = 1;
    while (count < most && index + count < batch->count && kafka_batch_has(batch, index + count)) {
        count++;
    }
    const struct kafka_record_batch records = {.partition =
                                                   kafka_partition_at(&c->routes.topics, c->cursor),
                                               .offset = position->offset,
                                               .count = count,
                                               .value_bytes = batch->value_bytes,
                                               .values = batch->values + 8 * (size_t)index,
                                               .poll = c->poll_count,
                                               .created_ns = batch->created_ns};
    const uint32_t traits =
        (position->continues ? KAFKA_TRAIT_CONTINUES : 0u) |
        (c->commits_first || commits_by_timer(c, env) ? KAFKA_TRAIT_COMMITS_FIRST : 0u) |
        (consumer_setting(c, env, KAFKA_CONSUMER_ISOLATION) ? KAFKA_TRAIT_READ_COMMITTED : 0u);
    kafka_consumer_observe(c, env,
                           (struct kafka_observation){.what = KAFKA_SAW_POLL,
                                                      .partition = c->cursor,
                                                      .index = index,
                                                      .count = records.count,
                                                      .traits = traits,
                                                      .offset = records.offset,
                                                      .first_value = kafka_batch_value(batch, 0),
                                                      .created_ns = batch->created_ns});
    if (position->poll != c->poll_count) {
        position->poll = c->poll_count;
        position->poll_offset = position->offset;
    }
    position->offset += records.count;
    position->continues = true;
    return records;
}

/* The next records of the partition `cursor`; false if its buffer has none. */
static bool take_records(struct kafka_consumer *c, struct sim_env *env, uint32_t most,
                         struct kafka_record_batch *records)
{
    struct kafka_position *position = &c->positions[c->cursor];
    while (node_left(&position->left) > 0) {
        const struct node_in before = position->left;
        struct kafka_batch batch;
        if (!kafka_batch_read(&position->left, &batch)) {
            break;
        }
        const int64_t end = batch.base + batch.count;
        position->epoch = batch.epoch;
        /* There are gaps where transactions were aborted, and after compaction. */
        int64_t next = batch.base > position->offset ? batch.base : position->offset;
        while (next < end && !kafka_batch_has(&batch, (uint32_t)(next - batch.base))) {
            next++;
        }
        if ((batch.flags & KAFKA_BATCH_CONTROL) || (next == end && position->offset < end)) {
            position->offset = end;
            kafka_consumer_moved(c, env, c->cursor);
        } else if (position->offset < end) {
            position->offset = next;
            *records = hand_out(c, env, &batch, most);
            position->left = position->offset < end ? before : position->left;
            return true;
        }
    }
    position->left = (struct node_in){0};
    return false;
}

bool kafka_consumer_poll(struct kafka_consumer *c, struct sim_env *env,
                         struct kafka_record_batch *batch)
{
    const uint32_t most = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_POLL_RECORDS);
    if (!c->positions || c->group.state >= KAFKA_CLOSING) {
        return false;
    }
    if (c->polled == 0) {
        c->poll_count++;
        kafka_member_poll(c, env);
    }
    for (uint32_t tried = 0; c->polled < most && tried < c->routes.count; tried++) {
        const bool found = take_records(c, env, most - c->polled, batch);
        if (node_left(&c->positions[c->cursor].left) == 0) {
            c->cursor = (c->cursor + 1) % c->routes.count;
        }
        if (found) {
            c->polled += batch->count;
            return true;
        }
    }
    c->waits = c->polled == 0;
    c->polled = 0;
    kafka_member_await_poll(c, env);
    kafka_fetches_send(c, env);
    return false;
}

void kafka_consumer_processed(struct kafka_consumer *c, struct sim_env *env,
                              const struct kafka_record_batch *batch)
{
    kafka_consumer_observe(c, env,
                           (struct kafka_observation){
                               .what = KAFKA_SAW_PROCESSING,
                               .partition = kafka_index_of(&c->routes.topics, batch->partition),
                               .count = batch->count,
                               .traits = batch->poll < c->poll_count ? KAFKA_TRAIT_POLLED_AHEAD : 0,
                               .offset = batch->offset});
}

/* ---- Events -------------------------------------------------------------------------------- */

static void know_topics(struct kafka_consumer *c, struct sim_env *env)
{
    const uint32_t old = c->routes.previous_count;
    const bool starts_late =
        old > 0 && consumer_setting(c, env, KAFKA_CONSUMER_RESET) == KAFKA_RESET_LATEST;
    if (c->routes.count == old) {
        return;
    }
    c->positions = kafka_extend(env, c->positions, old * sizeof *c->positions,
                                c->routes.count * sizeof *c->positions);
    for (uint32_t i = old; i < position_count(c); i++) {
        /* Not by `i`, which depends on when this client learned of added partitions. */
        const uint32_t owner = kafka_partition_at(&c->routes.topics, i) % sim_group_size(env);
        if (c->group.channel.key) {
            kafka_consumer_observe(
                c, env,
                (struct kafka_observation){.what = KAFKA_SAW_SUBSCRIPTION,
                                           .partition = i,
                                           .traits = starts_late ? KAFKA_TRAIT_STARTS_LATE : 0});
        } else if (c->group.state == KAFKA_NO_GROUP &&
                   (c->reads_all || sim_group_member(env, owner) == sim_self(env))) {
            kafka_consumer_reset(c, env, i, KAFKA_NONE);
        }
    }
}

/* Fail the requests on the connections that have ended. */
static void take_losses(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_connections *n = &c->routes.connections;
    int error = KAFKA_NONE;
    for (uint32_t link; (link = kafka_next_lost(n, &error)) != SIM_NOBODY;) {
        kafka_routes_lost(&c->routes, env, link);
        kafka_member_lost(c, env, link);
        if (link < n->count) {
            kafka_fetches_lost(c, env, link);
        }
    }
}

bool kafka_consumer_event(struct kafka_consumer *c, struct sim_env *env,
                          const struct sim_event *event)
{
    if (!c->fetches || !c->routes.connections.links ||
        (event->kind == SIM_EVENT_MESSAGE && event->protocol != &kafka_protocol)) {
        return false;
    }
    bool own = kafka_fetches_event(c, env, event) || kafka_member_event(c, env, event);
    if (!own && kafka_routes_event(&c->routes, env, event)) {
        know_topics(c, env);
        own = true;
    }
    const bool changed = !own && kafka_connections_event(&c->routes.connections, env, event);
    take_losses(c, env);
    if (changed) {
        kafka_routes_resume(&c->routes, env);
        kafka_member_advance(c, env);
        own = event->kind != SIM_EVENT_CLOSED;
    }
    if (own && c->waits) {
        c->waits = false;
        kafka_member_await_poll(c, env);
    }
    return own || (event->kind == SIM_EVENT_TIMER && event->timer == c->routes.timer);
}

void kafka_consumer_boot(struct kafka_consumer *c, struct sim_env *env, uint32_t first_setting,
                         uint32_t topic)
{
    *c = (struct kafka_consumer){.settings = first_setting,
                                 .request_number = kafka_first_request(env)};
    kafka_routes_boot(&c->routes, env, topic, 0);
    const uint32_t brokers = c->routes.connections.count;
    c->backoff = c->routes.connections.librdkafka ? sim_setting_index(env, "fetch.error.backoff.ms")
                                                  : KAFKA_CLIENT_BACKOFF;
    c->timers = sim_timers(env, brokers);
    c->fetches = sim_alloc(env, brokers * sizeof *c->fetches);
    kafka_member_boot(c, env);
    sim_observe(env, c->routes.connections.brokers,
                &(struct kafka_observation){.what = KAFKA_SAW_START,
                                            .client = c->timers,
                                            .index = sim_self(env) - sim_group_member(env, 0),
                                            .count = sim_group_size(env),
                                            .group = c->group.channel.key,
                                            .topics = sim_setting_text(env, topic)});
}
