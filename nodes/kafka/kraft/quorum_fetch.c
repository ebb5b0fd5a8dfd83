/* Replication of the controllers' log: the leader serves fetches, followers append the records. */
#include "nodes/kafka/kraft/quorum.h"

#define ANSWER_BYTES 16384
#define WAIT_NS (500 * SIM_MS) /* The longest wait of a fetch without new records. */

/* ---- Asking -------------------------------------------------------------------------------- */

void kafka_quorum_fetch(struct kafka_quorum *q, struct sim_env *env)
{
    uint8_t bytes[28];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    uint32_t place = (uint32_t)q->ballot.leader;
    const bool follows = q->role == KAFKA_QUORUM_FOLLOWER;
    if (q->count == 1 || (!follows && q->role != KAFKA_UNATTACHED)) {
        return;
    }
    if (!follows) { /* Any other voter may know the leader. */
        place = (uint32_t)sim_random_between(env, 0, q->count - 2);
        place += place >= q->self;
    }
    kafka_put32(&out, (int32_t)q->self);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put64(&out, q->log.end);
    kafka_put32(&out, kafka_metalog_last(&q->log).epoch);
    kafka_put64(&out, q->hw);
    kafka_quorum_send(q, env, place, KAFKA_FETCH_METADATA, &out);
    /* An answer resets the timer. */
    sim_timer_set(env, q->timers + KAFKA_TIMER_FETCH, q->times.request_ns);
}

/* ---- Serving ------------------------------------------------------------------------------- */

struct answer {
    int error;
    struct kafka_epoch_end diverging;
    int64_t until; /* Records below this. */
};

static void send_answer(struct kafka_quorum *q, struct sim_env *env, uint32_t node,
                        const struct kafka_metadata_fetch *fetch, const struct answer *answer)
{
    uint8_t bytes[ANSWER_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, answer->error);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, q->ballot.leader);
    kafka_put64(&out, q->hw);
    kafka_put64(&out, fetch->offset);
    kafka_put32(&out, answer->diverging.epoch);
    kafka_put64(&out, answer->diverging.end);
    for (int64_t i = fetch->offset; i < answer->until; i++) {
        const struct kafka_metalog_record record = kafka_metalog_read(&q->log, env, i);
        if (!record.bytes || out.capacity - out.size < record.size_bytes + 8) {
            break;
        }
        kafka_put32(&out, record.epoch);
        kafka_put32(&out, (int32_t)record.size_bytes);
        kafka_put_bytes(&out, record.bytes, record.size_bytes);
    }
    sim_send_as(env, node, &kafka_protocol, KAFKA_FETCH_METADATA_RESPONSE, bytes, out.size);
}

static struct answer check(const struct kafka_quorum *q, const struct kafka_metadata_fetch *fetch)
{
    struct answer answer = {.diverging = {-1, -1}};
    if (fetch->epoch >= 0 && fetch->epoch != q->ballot.epoch) {
        answer.error =
            fetch->epoch < q->ballot.epoch ? KAFKA_FENCED_LEADER_EPOCH : KAFKA_UNKNOWN_LEADER_EPOCH;
    } else if (q->role != KAFKA_QUORUM_LEADER) {
        answer.error = KAFKA_NOT_LEADER_OR_FOLLOWER;
    } else if (fetch->offset > 0) {
        const struct kafka_epoch_end end =
            kafka_epochs_end_of(&q->log.epochs, fetch->last_epoch, q->log.end);
        if (end.epoch != fetch->last_epoch || end.end < fetch->offset) {
            answer.diverging = end.epoch < 0 ? (struct kafka_epoch_end){0, 0} : end;
        }
    }
    return answer;
}

/* Brokers see only what is committed. */
static int64_t visible_to(const struct kafka_quorum *q, const struct kafka_metadata_fetch *fetch)
{
    return fetch->replica >= 0 ? kafka_quorum_own_end(q) : q->hw;
}

/* Answer now if there is anything new. */
static bool try_answer(struct kafka_quorum *q, struct sim_env *env, uint32_t node,
                       const struct kafka_metadata_fetch *fetch, bool late)
{
    struct answer answer = check(q, fetch);
    const bool settled = answer.error || answer.diverging.epoch >= 0;
    if (!settled) {
        answer.until = visible_to(q, fetch);
    }
    if (!settled && !late && fetch->offset >= answer.until && fetch->hw >= q->hw) {
        return false;
    }
    send_answer(q, env, node, fetch, &answer);
    return true;
}

static void record_voter(struct kafka_quorum *q, struct sim_env *env,
                         const struct kafka_metadata_fetch *fetch)
{
    struct kafka_voter *voter = &q->voters[fetch->replica];
    voter->end = fetch->offset;
    voter->fetched_ns = sim_monotonic_ns(env);
    kafka_quorum_advance(q, env);
    kafka_quorum_watch_majority(q, env);
}

static void wait_for_news(struct kafka_quorum *q, struct sim_env *env, uint32_t node,
                          const struct kafka_metadata_fetch *fetch)
{
    uint32_t i = 0;
    while (i < q->wait_count && q->waits[i].node != node) {
        i++;
    }
    if (i == q->wait_capacity) {
        const uint32_t capacity = i ? 2 * i : 8;
        struct kafka_metadata_wait *waits = sim_alloc(env, capacity * sizeof *waits);
        if (!waits) {
            return;
        }
        if (i > 0) {
            memcpy(waits, q->waits, i * sizeof *waits);
        }
        sim_release(env, q->waits);
        q->waits = waits;
        q->wait_capacity = capacity;
    }
    q->wait_count = i < q->wait_count ? q->wait_count : i + 1;
    q->waits[i] = (struct kafka_metadata_wait){node, sim_monotonic_ns(env) + WAIT_NS, *fetch};
    if (q->wait_count == 1) {
        sim_timer_set(env, q->timers + KAFKA_TIMER_WAITS, WAIT_NS);
    }
}

void kafka_quorum_serve(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    struct kafka_metadata_fetch fetch;
    fetch.replica = kafka_take32(&in);
    fetch.epoch = kafka_take32(&in);
    fetch.offset = kafka_take64(&in);
    fetch.last_epoch = kafka_take32(&in);
    fetch.hw = kafka_take64(&in);
    if (in.bad || fetch.replica >= (int32_t)q->count || fetch.offset < 0) {
        return;
    }
    const struct answer answer = check(q, &fetch);
    if (fetch.replica >= 0 && !answer.error && answer.diverging.epoch < 0) {
        record_voter(q, env, &fetch);
    }
    if (!try_answer(q, env, event->from, &fetch, false)) {
        wait_for_news(q, env, event->from, &fetch);
    }
}

/* Also called when it no longer leads, so that the fetching nodes learn this. */
void kafka_quorum_answer_waits(struct kafka_quorum *q, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t next_ns = SIM_NEVER;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < q->wait_count; i++) {
        const struct kafka_metadata_wait wait = q->waits[i];
        if (!try_answer(q, env, wait.node, &wait.fetch, now_ns >= wait.deadline_ns)) {
            next_ns = wait.deadline_ns < next_ns ? wait.deadline_ns : next_ns;
            q->waits[kept++] = wait;
        }
    }
    q->wait_count = kept;
    if (kept > 0) {
        sim_timer_set(env, q->timers + KAFKA_TIMER_WAITS, next_ns - now_ns);
    }
}

/* ---- The high watermark -------------------------------------------------------------------- */

/* The greatest value that a majority, this node included, has reached. */
static int64_t majority_of(const struct kafka_quorum *q, int64_t own,
                           int64_t (*of)(const struct kafka_voter *voter))
{
    int64_t best = -1;
    for (uint32_t i = 0; i < q->count; i++) {
        const int64_t value = i == q->self ? own : of(&q->voters[i]);
        uint32_t reached = own >= value;
        for (uint32_t j = 0; j < q->count; j++) {
            reached += j != q->self && of(&q->voters[j]) >= value;
        }
        best = kafka_quorum_majority(q, reached) && value > best ? value : best;
    }
    return best;
}

static int64_t end_of(const struct kafka_voter *voter)
{
    return voter->end;
}

static int64_t fetched_at(const struct kafka_voter *voter)
{
    return (int64_t)voter->fetched_ns;
}

void kafka_quorum_advance(struct kafka_quorum *q, struct sim_env *env)
{
    const int64_t hw = majority_of(q, kafka_quorum_own_end(q), end_of);
    /* Records of earlier epochs commit with the first of the own one (KAFKA-12619). */
    if (q->role == KAFKA_QUORUM_LEADER && hw > q->epoch_start && hw > q->hw) {
        q->hw = hw;
        kafka_quorum_answer_waits(q, env);
    }
}

/* A leader that no majority fetches from steps down (KAFKA-15489). */
void kafka_quorum_watch_majority(struct kafka_quorum *q, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t heard_ns = (uint64_t)majority_of(q, (int64_t)now_ns, fetched_at);
    const uint64_t limit_ns = q->times.fetch_ns + q->times.fetch_ns / 2;
    if (q->count == 1) {
        sim_timer_cancel(env, q->timers + KAFKA_TIMER_ROLE);
    } else if (q->role == KAFKA_QUORUM_LEADER) {
        const uint64_t due_ns = heard_ns + limit_ns;
        sim_timer_set(env, q->timers + KAFKA_TIMER_ROLE, due_ns > now_ns ? due_ns - now_ns : 0);
    }
}

/* ---- Following ----------------------------------------------------------------------------- */

static void diverged(struct kafka_quorum *q, struct sim_env *env, struct kafka_epoch_end diverging)
{
    const struct kafka_epoch_end own =
        kafka_epochs_end_of(&q->log.epochs, diverging.epoch, q->log.end);
    int64_t offset = own.epoch < 0 || own.end > diverging.end ? diverging.end : own.end;
    offset = offset < q->log.end ? offset : q->log.end;
    if (offset < q->hw) {
        sim_fail(env, "The leader's metadata log lacks committed records from offset %lld on",
                 (long long)offset);
    }
    kafka_metalog_truncate(&q->log, env, offset);
}

/* False if the disk fails. */
static bool append_records(struct kafka_quorum *q, struct sim_env *env, struct kafka_in *in)
{
    while (kafka_left(in) > 0) {
        const int32_t epoch = kafka_take32(in);
        const uint32_t size_bytes = (uint32_t)kafka_take32(in);
        const uint8_t *bytes = kafka_take_bytes(in, size_bytes);
        if (!bytes || kafka_metalog_append(&q->log, env, epoch, bytes, size_bytes) != SIM_OK) {
            return false;
        }
    }
    return true;
}

static void take_answer(struct kafka_quorum *q, struct sim_env *env, struct kafka_in *in,
                        int64_t hw)
{
    struct kafka_epoch_end diverging;
    diverging.epoch = kafka_take32(in);
    diverging.end = kafka_take64(in);
    const int64_t before = q->log.end;
    sim_timer_set(env, q->timers + KAFKA_TIMER_ROLE, q->times.fetch_ns);
    q->ballot.fetched = true;
    if (diverging.epoch >= 0) {
        diverged(q, env, diverging);
    } else {
        (void)append_records(q, env, in);
        hw = hw < q->log.end ? hw : q->log.end;
        q->hw = hw > q->hw ? hw : q->hw;
    }
    if (q->log.end > before && !kafka_has_bug(q->bugs, KAFKA_M32_NO_FSYNC)) {
        kafka_metalog_flush(&q->log, env); /* The next fetch tells the leader that it is durable. */
    } else {
        kafka_quorum_fetch(q, env);
    }
}

void kafka_quorum_follow(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int error = kafka_take32(&in);
    const int32_t epoch = kafka_take32(&in);
    const int32_t leader = kafka_take32(&in);
    const int64_t hw = kafka_take64(&in);
    const int64_t offset = kafka_take64(&in);
    if (in.bad || epoch < q->ballot.epoch) {
        return;
    }
    if (epoch > q->ballot.epoch || q->ballot.leader < 0) {
        kafka_quorum_learn(q, env, epoch, leader);
        if (q->ballot.leader < 0) {
            sim_timer_set(env, q->timers + KAFKA_TIMER_FETCH, q->times.backoff_ns);
        }
    } else if (q->role == KAFKA_QUORUM_FOLLOWER &&
               event->from == sim_group_member(env, (uint32_t)q->ballot.leader)) {
        if (error) {
            sim_timer_set(env, q->timers + KAFKA_TIMER_FETCH, q->times.backoff_ns);
        } else if (offset == q->log.end) {
            take_answer(q, env, &in, hw);
        }
    }
}

void kafka_quorum_flushed(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->role == KAFKA_QUORUM_LEADER) {
        kafka_quorum_advance(q, env);
        kafka_quorum_answer_waits(q, env);
    } else {
        kafka_quorum_fetch(q, env);
    }
}
