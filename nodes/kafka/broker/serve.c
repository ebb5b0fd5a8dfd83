/* A broker serves followers up to the end of the log, and consumers up to the high watermark. A
 * fetch that finds too little waits for new records, at most for its max wait. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/log/fetch.h"

struct reader { /* One attempt to answer a request. */
    struct kafka_fetch_header header;
    bool waited;
    bool throttled; /* A consumer that is over its quota. */
    bool by_rack;   /* A consumer that may read from a follower. */
    struct kafka_around around;
    struct kafka_out out;
};

static uint64_t size_of(const struct kafka_out *out)
{
    return (uint64_t)out->size + out->padding;
}

/* ---- Reading ------------------------------------------------------------------------------- */

/* Check a fetch, and record the progress of a follower. */
static struct kafka_fetched check_part(struct kafka_broker *b, struct sim_env *env,
                                       const struct reader *reader, struct kafka_replica *r,
                                       const struct kafka_fetch_part *part)
{
    const int64_t hw = r->log.hw;
    const uint32_t pending = r->pending;
    const struct kafka_fetch fetch = {.replica = reader->header.replica,
                                      .offset = part->offset,
                                      .leader_epoch = part->leader_epoch,
                                      .last_epoch = part->last_epoch,
                                      .broker_epoch = reader->header.broker_epoch,
                                      .waited = reader->waited,
                                      .any_replica = reader->by_rack};
    const struct kafka_fetched fetched = kafka_fetch_check(r, &reader->around, &fetch);
    if (r->log.hw > hw) {
        kafka_touch_watermark(b, env, part->partition);
    }
    if (r->pending != pending) {
        b->proposes = true;
    }
    return fetched;
}

/* leader.replication.throttled.rate applies to a partition while it gains replicas. */
static bool is_moving(const struct kafka_broker *b, const struct kafka_replica *r)
{
    return b->image.partitions[r->partition].adding;
}

static bool is_in_sync(const struct kafka_replica *r, const struct reader *reader)
{
    return r->isr & kafka_bit(reader->header.replica);
}

/* The offset below which the reader gets records. */
static int64_t readable_end(const struct kafka_broker *b, const struct sim_env *env,
                            const struct kafka_replica *r, const struct reader *reader)
{
    if (reader->header.replica >= 0) {
        return b->requests.moves.debt_ns > 0 && is_moving(b, r) && !is_in_sync(r, reader) &&
                       kafka_are_moves_throttled(&b->requests, env)
                   ? 0
                   : r->log.leo;
    }
    if (reader->throttled) {
        return 0;
    }
    return reader->header.committed && !kafka_has_bug(b->bugs, KAFKA_M42E_DIRTY_LSO_READ)
               ? kafka_log_stable(&r->log)
               : r->log.hw;
}

/* Does a single record, read since `before`, exceed the limit of the fetch? Before 0.11 a fetch
 * could end within an uncompressed batch, so the size of the batch does not matter. */
static SIM_RARE bool is_beyond_limit(const struct reader *reader, const struct kafka_out *before)
{
    struct node_in in = node_in(before->bytes + before->size, reader->out.size - before->size);
    struct kafka_batch first;
    return kafka_batch_read(&in, &first) && first.value_bytes > reader->header.partition_bytes;
}

/* Append the batches of offset .. end to the last part of the answer; false if there were none. */
static bool put_batches(struct kafka_broker *b, struct sim_env *env, struct reader *reader,
                        const struct kafka_replica *r, int64_t offset, int64_t end)
{
    struct kafka_out *out = &reader->out;
    const bool consumer = reader->header.replica < 0;
    const struct kafka_out before = *out;
    if (out->padding >
        (consumer ? kafka_fetch_limit(env, reader->header.max_bytes) : reader->header.max_bytes)) {
        return false;
    }
    kafka_log_read(&r->log, env, offset, end,
                   consumer ? kafka_fetch_limit(env, reader->header.partition_bytes)
                            : reader->header.partition_bytes,
                   reader->header.committed && !kafka_has_bug(b->bugs, KAFKA_M60_ABORTED_READ),
                   out);
    if (!kafka_has_rule(b->rules, KAFKA_RULE_OVERSIZED_FETCH) && is_beyond_limit(reader, &before)) {
        *out = before;
        return false;
    }
    sim_put32(out->bytes + before.size - 4, out->size - before.size);
    if (consumer) {
        sim_tell(
            env, KAFKA_TELL_SERVED,
            (uint64_t[]){r->partition, (uint64_t)offset, (uint64_t)end, reader->header.committed},
            4);
    } else if (is_moving(b, r)) {
        kafka_charge_move(&b->requests, env, size_of(out) - size_of(&before),
                          is_in_sync(r, reader));
    }
    return out->size > before.size;
}

/* Add the news of a partition to the answer; `r` is NULL if it has no replica here. True if the
 * answer should be sent at once. */
static __attribute__((noinline)) bool read_part(struct kafka_broker *b, struct sim_env *env,
                                                struct reader *reader, struct kafka_replica *r,
                                                const struct kafka_fetch_part *part)
{
    const struct kafka_fetched fetched =
        r ? check_part(b, env, reader, r, part)
          : (struct kafka_fetched){KAFKA_NOT_LEADER_OR_FOLLOWER, {-1, -1}};
    struct kafka_fetched_part answer = {.partition = part->partition,
                                        .error = fetched.error,
                                        .offset = part->offset,
                                        .read_replica = -1,
                                        .diverging = fetched.diverging};
    if (r) {
        answer.hw = r->log.hw;
        answer.start = r->log.start;
        answer.diverging.end = fetched.diverging.epoch >= 0 ? fetched.diverging.end : r->log.leo;
    }
    if (reader->by_rack && !fetched.error) {
        answer.read_replica =
            kafka_read_replica(r, &reader->around, reader->header.rack, part->offset);
    }
    if (reader->out.capacity - reader->out.size < KAFKA_FETCHED_PART_BYTES) {
        return true;
    }
    if (answer.error || answer.diverging.epoch >= 0 || answer.read_replica >= 0) {
        kafka_put_fetched_part(&reader->out, &answer);
        return true;
    }
    const int64_t end = readable_end(b, env, r, reader);
    if (part->offset < end || part->hw < answer.hw) {
        kafka_put_fetched_part(&reader->out, &answer);
    }
    /* A new high watermark alone does not end the wait (KAFKA-9952). */
    return part->offset < end && put_batches(b, env, reader, r, part->offset, end) &&
           size_of(&reader->out) >= reader->header.min_bytes;
}

/* True if the reader has all that a leader has, and was checked before. So it is with most
 * partitions of a fetch. */
static bool is_idle(const struct reader *reader, struct kafka_replica *r,
                    const struct kafka_fetch_part *part)
{
    return part->offset == r->log.leo && part->hw == r->log.hw && r->role == KAFKA_LEADER &&
           part->leader_epoch == r->leader_epoch &&
           (reader->waited ? !reader->by_rack
                           : kafka_fetch_repeats(r, &reader->around, reader->header.replica,
                                                 reader->header.broker_epoch, part->last_epoch));
}

/* False if the request must wait. */
static bool try_answer(struct kafka_broker *b, struct sim_env *env,
                       const struct kafka_fetch_wait *wait, bool waited)
{
    struct reader reader = {.header = wait->header,
                            .waited = waited,
                            .throttled = wait->header.replica < 0 &&
                                         kafka_is_throttled(&b->requests, env, wait->node),
                            .by_rack = wait->header.rack && sim_setting(env, KAFKA_SET_SELECTOR),
                            .around = kafka_around(b, env)};
    const uint32_t node = wait->node;
    bool news = reader.around.now_ns >= wait->deadline_ns || wait->count == 0;
    /* The buffer grows with the answers, so that soon only Kafka's own limits cut them. */
    if (!node_grow(env, &b->answer, &b->answer_capacity,
                   2 * (b->answer_size + KAFKA_BATCH_HEADER + 8 * KAFKA_BATCH_RECORDS), 1)) {
        return true;
    }
    reader.out = (struct kafka_out){.bytes = b->answer, .capacity = b->answer_capacity};
    kafka_put32(&reader.out, reader.header.number);
    for (uint32_t i = 0; i < wait->count; i++) {
        const struct kafka_fetch_part *part = &wait->parts[i];
        struct kafka_slot *slot = kafka_slot(b, part->partition);
        struct kafka_replica *r = slot ? &slot->replica : NULL;
        if (!r || !is_idle(&reader, r, part)) {
            news = read_part(b, env, &reader, r, part) || news;
        }
    }
    if (!news) {
        return false;
    }
    b->answer_size = reader.out.size;
    kafka_respond(&b->requests, env, node, KAFKA_FETCH_RESPONSE, &reader.out);
    if (reader.header.replica < 0) {
        kafka_answered(b, env, node, KAFKA_FETCH, reader.header.number);
        kafka_charge(b, env, node, KAFKA_SET_CONSUMER_RATE, size_of(&reader.out));
    }
    return true;
}

/* ---- Waiting ------------------------------------------------------------------------------- */

static void wake_by(struct kafka_broker *b, struct sim_env *env, uint64_t deadline_ns)
{
    if (!b->fetch_deadline_ns || deadline_ns < b->fetch_deadline_ns) {
        b->fetch_deadline_ns = deadline_ns;
        sim_timer_set(env, b->timers + KAFKA_TIMER_FETCH_WAITS,
                      deadline_ns - sim_monotonic_ns(env));
    }
}

/* False if the request is corrupt, or without memory. */
static bool take_request(struct kafka_fetch_wait *wait, struct sim_env *env,
                         const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    if (!kafka_take_fetch_header(&in, &wait->header) || wait->header.replica >= KAFKA_BROKERS_MAX) {
        return false;
    }
    wait->node = event->from;
    wait->deadline_ns = sim_monotonic_ns(env) + wait->header.wait_ms * SIM_MS;
    wait->count = node_left(&in) / KAFKA_FETCH_PART_BYTES;
    if (!KAFKA_GROW(env, wait->parts, wait->capacity, wait->count)) {
        return false;
    }
    wait->partitions = 0;
    for (struct kafka_fetch_part *part = wait->parts; kafka_take_fetch_part(&in, part); part++) {
        wait->partitions |= UINT64_C(1) << part->partition % 64;
    }
    return true;
}

void kafka_serve(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    if (!KAFKA_GROW(env, b->fetch_waits, b->fetch_wait_capacity, b->fetch_wait_count)) {
        return;
    }
    struct kafka_fetch_wait *wait = &b->fetch_waits[b->fetch_wait_count];
    if (take_request(wait, env, event) && !try_answer(b, env, wait, false)) {
        b->fetch_wait_count++;
        wake_by(b, env, wait->deadline_ns);
    }
}

/* Retry the waiting fetches that are late, or that concern a partition in `touched`. */
static void settle(struct kafka_broker *b, struct sim_env *env, uint64_t touched)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->fetch_wait_count; i++) {
        struct kafka_fetch_wait *wait = &b->fetch_waits[i];
        const bool concerned =
            (wait->partitions & touched) && (b->wakes_followers || wait->header.replica < 0);
        if ((concerned || now_ns >= wait->deadline_ns) && try_answer(b, env, wait, true)) {
            continue;
        }
        wake_by(b, env, wait->deadline_ns);
        if (kept < i) { /* Swap them, because each owns its parts. */
            const struct kafka_fetch_wait answered = b->fetch_waits[kept];
            b->fetch_waits[kept] = *wait;
            *wait = answered;
        }
        kept++;
    }
    b->fetch_wait_count = kept;
}

void kafka_settle_fetches(struct kafka_broker *b, struct sim_env *env)
{
    uint64_t touched = 0;
    for (uint32_t i = 0; i < b->touched_count; i++) {
        touched |= UINT64_C(1) << b->touched[i] % 64;
    }
    settle(b, env, touched);
    b->wakes_followers = false;
}

void kafka_expire_fetches(struct kafka_broker *b, struct sim_env *env)
{
    b->fetch_deadline_ns = 0;
    settle(b, env, 0);
}
