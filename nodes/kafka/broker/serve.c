/* A leader serves its followers up to the end of the log, and consumers up to the high watermark. A
 * fetch that finds nothing waits for new records, at most for its max wait.
 *
 *     Fetch          number 4 | replica 4 | broker epoch 8 | max wait ms 4 | read committed 4 |
 *                    (partition 4 | offset 8 | leader epoch 4 | last epoch 4 | high watermark 8)...
 *     FetchResponse  number 4 | (partition 4 | error 4 | offset asked 8 | epoch asked 4 |
 *                    high watermark 8 | log start 8 | diverging epoch 4, end 8 |
 *                    bytes 4 | batches)...
 *
 * As in Kafka's fetch sessions, the answer omits unchanged partitions. */
#include "nodes/kafka/broker/broker.h"

#define ANSWER_BYTES 65536
#define PART_BYTES 52
#define PARTITION_BYTES 1048576 /* max.partition.fetch.bytes, replica.fetch.max.bytes */

struct reader {
    uint32_t node;
    int32_t number;
    int32_t replica;
    int64_t broker_epoch;
    uint32_t wait_ms;
    bool waited;
    bool committed; /* isolation.level=read_committed */
};

struct part {
    uint32_t partition;
    struct kafka_fetch fetch;
    int64_t hw; /* As known to the reader. */
};

static struct reader take_reader(struct kafka_in *in, uint32_t node)
{
    struct reader reader = {.node = node};
    reader.number = kafka_take32(in);
    reader.replica = kafka_take32(in);
    reader.broker_epoch = kafka_take64(in);
    reader.wait_ms = (uint32_t)kafka_take32(in);
    reader.committed = kafka_take32(in) != 0;
    return reader;
}

static struct part take_part(struct kafka_in *in, const struct reader *reader)
{
    struct part part = {.fetch = {.replica = reader->replica,
                                  .broker_epoch = reader->broker_epoch,
                                  .waited = reader->waited}};
    part.partition = (uint32_t)kafka_take32(in);
    part.fetch.offset = kafka_take64(in);
    part.fetch.leader_epoch = kafka_take32(in);
    part.fetch.last_epoch = kafka_take32(in);
    part.hw = kafka_take64(in);
    return part;
}

/* ---- Reading ------------------------------------------------------------------------------- */

static void put_part(struct kafka_out *out, const struct part *part,
                     const struct kafka_fetched *fetched, const struct kafka_replica *r)
{
    kafka_put32(out, (int32_t)part->partition);
    kafka_put32(out, fetched->error);
    kafka_put64(out, part->fetch.offset);
    kafka_put32(out, part->fetch.leader_epoch);
    kafka_put64(out, r ? r->log.hw : 0);
    kafka_put64(out, r ? r->log.start : 0);
    kafka_put32(out, fetched->diverging.epoch);
    /* A reader that is out of range needs the log's end. */
    kafka_put64(out, fetched->diverging.epoch < 0 && r ? r->log.leo : fetched->diverging.end);
}

/* Add the news of a partition to the answer. True if the answer should be sent at once. */
static bool read_part(struct kafka_broker *b, struct sim_env *env, const struct part *part,
                      bool committed, struct kafka_out *out)
{
    struct kafka_slot *slot = kafka_slot(b, part->partition);
    struct kafka_fetched fetched = {.error = KAFKA_NOT_LEADER_OR_FOLLOWER, .diverging = {-1, -1}};
    if (slot) {
        struct kafka_replica *r = &slot->replica;
        const struct kafka_around around = kafka_around(b, env);
        const int64_t hw = r->log.hw;
        fetched = kafka_fetch_check(r, &around, &part->fetch);
        if (r->log.hw > hw) {
            kafka_touch(b, env, part->partition);
        }
        b->proposes = b->proposes || r->pending;
    }
    const bool plain = !fetched.error && fetched.diverging.epoch < 0;
    const int64_t end = !plain                     ? 0
                        : part->fetch.replica >= 0 ? slot->replica.log.leo
                        : committed && !kafka_has_bug(b->bugs, KAFKA_M42_READ_OPEN_TRANSACTIONS)
                            ? kafka_log_stable(&slot->replica.log)
                            : slot->replica.log.hw;
    const bool news = !plain || part->fetch.offset < end;
    if ((!news && part->hw >= slot->replica.log.hw) || out->capacity - out->size < PART_BYTES) {
        return news;
    }
    const uint32_t part_at = out->size;
    put_part(out, part, &fetched, slot ? &slot->replica : NULL);
    const uint32_t size_at = out->size;
    kafka_put32(out, 0);
    if (plain && news) {
        kafka_log_read(&slot->replica.log, env, part->fetch.offset, end, PARTITION_BYTES, committed,
                       out);
        sim_put32(out->bytes + size_at, out->size - size_at - 4);
        if (committed && out->size == size_at + 4) { /* All records were aborted. */
            out->size = part_at;
            return false;
        }
    }
    return news;
}

/* True if it was answered. */
static bool try_answer(struct kafka_broker *b, struct sim_env *env, struct reader reader,
                       struct kafka_in in, bool late)
{
    uint8_t bytes[ANSWER_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    bool news = late;
    kafka_put32(&out, reader.number);
    while (kafka_left(&in) > 0 && !in.bad) {
        const struct part part = take_part(&in, &reader);
        news = read_part(b, env, &part, reader.committed, &out) || news;
    }
    if (news && !in.bad) {
        kafka_send(env, reader.node, KAFKA_FETCH_RESPONSE, &out);
    }
    return news || in.bad;
}

/* ---- Waiting ------------------------------------------------------------------------------- */

static uint64_t partitions_in(struct kafka_in in, const struct reader *reader)
{
    uint64_t partitions = 0;
    while (kafka_left(&in) > 0 && !in.bad) {
        partitions |= UINT64_C(1) << take_part(&in, reader).partition % 64;
    }
    return partitions;
}

static void wait_for_news(struct kafka_broker *b, struct sim_env *env, const struct reader *reader,
                          const struct kafka_in *parts, const struct sim_event *event)
{
    uint8_t *request = sim_alloc(env, event->size_bytes);
    if (!request || !kafka_grow(env, &b->fetch_waits, &b->fetch_wait_capacity, b->fetch_wait_count,
                                sizeof *b->fetch_waits)) {
        return;
    }
    memcpy(request, event->data, event->size_bytes);
    b->fetch_waits[b->fetch_wait_count++] =
        (struct kafka_fetch_wait){.node = reader->node,
                                  .replica = reader->replica,
                                  .deadline_ns = sim_monotonic_ns(env) + reader->wait_ms * SIM_MS,
                                  .partitions = partitions_in(*parts, reader),
                                  .size_bytes = event->size_bytes,
                                  .request = request};
    if (b->fetch_wait_count == 1) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_FETCH_WAITS, reader->wait_ms * SIM_MS);
    }
}

void kafka_serve(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const struct reader reader = take_reader(&in, event->from);
    if (in.bad || reader.replica >= KAFKA_BROKERS_MAX) {
        return;
    }
    if (!try_answer(b, env, reader, in, reader.wait_ms == 0)) {
        wait_for_news(b, env, &reader, &in, event);
    }
}

/* Retry the waiting fetches that are late, or that concern a partition in `touched`. */
static void settle(struct kafka_broker *b, struct sim_env *env, uint64_t touched)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t next_ns = SIM_NEVER;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->fetch_wait_count; i++) {
        const struct kafka_fetch_wait wait = b->fetch_waits[i];
        const bool late = now_ns >= wait.deadline_ns;
        bool over = false;
        if (late || (wait.partitions & touched)) {
            struct kafka_in in = kafka_in(wait.request, wait.size_bytes);
            struct reader reader = take_reader(&in, wait.node);
            reader.waited = true;
            over = try_answer(b, env, reader, in, late);
        }
        if (over) {
            sim_release(env, wait.request);
        } else {
            next_ns = wait.deadline_ns < next_ns ? wait.deadline_ns : next_ns;
            b->fetch_waits[kept++] = wait;
        }
    }
    b->fetch_wait_count = kept;
    if (kept > 0) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_FETCH_WAITS, next_ns - now_ns);
    }
}

void kafka_settle_fetches(struct kafka_broker *b, struct sim_env *env)
{
    uint64_t touched = 0;
    for (uint32_t i = 0; i < b->touched_count; i++) {
        touched |= UINT64_C(1) << b->touched[i] % 64;
    }
    settle(b, env, touched);
}

void kafka_expire_fetches(struct kafka_broker *b, struct sim_env *env)
{
    settle(b, env, 0);
}
