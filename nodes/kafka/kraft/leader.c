/* The leader of the quorum appends records, serves fetches, and commits what a majority has. */
#include "nodes/kafka/kraft/quorum_internal.h"

#define WAIT_NS (500 * SIM_MS) /* The longest wait of a fetch without new records. */

/* ---- Appending ----------------------------------------------------------------------------- */

int64_t kafka_quorum_append(struct kafka_quorum *q, struct sim_env *env, const uint8_t *bytes,
                            uint32_t size_bytes)
{
    const struct kafka_metalog_record record = {q->log.end, q->ballot.epoch, size_bytes, bytes};
    assert(q->role == KAFKA_QUORUM_LEADER);
    if (!kafka_metalog_append(&q->log, env, &record)) {
        return -1;
    }
    (void)kafka_voters_apply(&q->voters, &record);
    if (record.offset == q->written) {
        quorum_timer(q, env, KAFKA_TIMER_LINGER, q->config.linger_ns);
    }
    return record.offset;
}

/* Followers fetch the records while the leader flushes them. */
void kafka_quorum_write(struct kafka_quorum *q, struct sim_env *env)
{
    q->written = q->log.end;
    kafka_metalog_flush(&q->log, env);
    kafka_quorum_answer_waits(q, env);
}

/* ---- Majorities ---------------------------------------------------------------------------- */

/* The greatest value that a majority of the voters has reached; `values` are by place. */
static int64_t reached_by_majority(const struct kafka_quorum *q, const int64_t *values,
                                   uint32_t count)
{
    int64_t best = -1;
    for (uint32_t i = 0; i < count; i++) {
        kafka_set reached = 0;
        for (uint32_t j = 0; j < count; j++) {
            reached |= (kafka_set)(values[j] >= values[i]) << j;
        }
        best = values[i] > best && quorum_is_majority(q, reached) ? values[i] : best;
    }
    return best;
}

void kafka_quorum_advance(struct kafka_quorum *q, struct sim_env *env)
{
    int64_t ends[KAFKA_CONTROLLERS_MAX];
    const uint32_t count = sim_group_size(env);
    for (uint32_t i = 0; i < count; i++) {
        ends[i] = i == q->self ? quorum_own_end(q) : q->peers[i].end;
    }
    const int64_t hw = reached_by_majority(q, ends, count);
    /* Records of earlier epochs commit only with the first of this one (KAFKA-12619). */
    if (hw > q->hw && hw > q->epoch_start - quorum_bug(q, KAFKA_M34_RAFT_HW_OFF_BY_ONE)) {
        kafka_quorum_commit(q, env, hw);
        kafka_quorum_answer_waits(q, env);
        if (!quorum_has_voter(q, q->self) && hw > q->voters.offset) {
            kafka_quorum_resign(q, env); /* Its own removal is committed. */
        }
    }
}

/* A leader that no majority fetches from steps down (KAFKA-15489). */
void kafka_quorum_watch_majority(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->voters.places == kafka_bit((int32_t)q->self) ||
        !kafka_has_rule(q->config.rules, KAFKA_RULE_CHECK_QUORUM) ||
        quorum_bug(q, KAFKA_M35_RAFT_NO_CHECK_QUORUM)) {
        sim_timer_cancel(env, q->timers + KAFKA_TIMER_ROLE);
        return;
    }
    int64_t times_ns[KAFKA_CONTROLLERS_MAX];
    const uint32_t count = sim_group_size(env);
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < count; i++) {
        times_ns[i] = (int64_t)(i == q->self ? now_ns : q->peers[i].fetched_ns);
    }
    const uint64_t due_ns =
        (uint64_t)reached_by_majority(q, times_ns, count) + q->config.fetch_ns * 3 / 2;
    quorum_timer(q, env, KAFKA_TIMER_ROLE, due_ns > now_ns ? due_ns - now_ns : 0);
}

/* ---- Answers ------------------------------------------------------------------------------- */

static struct kafka_metadata_answer validate(const struct kafka_quorum *q,
                                             const struct kafka_metadata_fetch *fetch)
{
    const struct kafka_log_end start = q->log.start;
    struct kafka_metadata_answer answer = {.number = fetch->number,
                                           .epoch = q->ballot.epoch,
                                           .leader = q->ballot.leader,
                                           .hw = q->hw,
                                           .offset = fetch->offset,
                                           .diverging = {-1, -1}};
    if (fetch->epoch >= 0 && fetch->epoch != q->ballot.epoch) {
        answer.error =
            fetch->epoch < q->ballot.epoch ? KAFKA_FENCED_LEADER_EPOCH : KAFKA_UNKNOWN_LEADER_EPOCH;
    } else if (q->role != KAFKA_QUORUM_LEADER) {
        answer.error = KAFKA_NOT_LEADER_OR_FOLLOWER;
    } else if (fetch->last_epoch < 0 || fetch->last_epoch > q->ballot.epoch) {
        answer.error = KAFKA_INVALID_REQUEST;
    } else if (fetch->offset < start.offset || fetch->last_epoch < start.epoch) {
        answer.needs_snapshot = true;
    } else if (fetch->offset > 0) {
        const struct kafka_epoch_end end =
            kafka_epochs_end_of(&q->log.epochs, fetch->last_epoch, q->log.end);
        if (end.epoch != fetch->last_epoch || end.end < fetch->offset) {
            answer.diverging = end.epoch < 0 ? (struct kafka_epoch_end){0, 0} : end;
        }
    }
    return answer;
}

static bool logs_match(const struct kafka_metadata_answer *answer)
{
    return !answer->error && !answer->needs_snapshot && answer->diverging.epoch < 0;
}

/* Send the records from the offset asked for up to `until`, as far as they fit. */
static void send_records(const struct kafka_quorum *q, struct sim_env *env, uint32_t node,
                         const struct kafka_metadata_answer *answer, int64_t until)
{
    uint32_t size_bytes = 0;
    int64_t end = answer->offset;
    while (end < until && size_bytes < q->config.fetch_bytes) {
        size_bytes +=
            KAFKA_METALOG_RECORD_HEADER + kafka_metalog_read(&q->log, env, end++).size_bytes;
    }
    struct kafka_out out = kafka_message_new(env, KAFKA_METADATA_ANSWER_HEADER + size_bytes);
    kafka_metadata_answer_put(&out, answer);
    for (int64_t offset = answer->offset; offset < end; offset++) {
        const struct kafka_metalog_record record = kafka_metalog_read(&q->log, env, offset);
        kafka_metalog_record_put(&out, &record);
    }
    kafka_send_and_release(env, node, KAFKA_FETCH_METADATA_RESPONSE, &out);
}

static void send_snapshot(const struct kafka_quorum *q, struct sim_env *env, uint32_t node,
                          struct kafka_metadata_answer answer)
{
    struct node_in snapshot = node_in(NULL, 0);
    if (answer.needs_snapshot) {
        snapshot = kafka_snapshot_read(&q->log, env);
        sim_tell(env, KAFKA_TELL_SNAPSHOT, (uint64_t[]){(uint64_t)q->log.start.offset}, 1);
    } else if (!answer.error) {
        answer.error = KAFKA_SNAPSHOT_NOT_FOUND;
    }
    struct kafka_out out =
        kafka_message_new(env, KAFKA_METADATA_ANSWER_HEADER + node_left(&snapshot));
    kafka_metadata_answer_put(&out, &answer);
    kafka_put_bytes(&out, snapshot.at, node_left(&snapshot));
    kafka_send_and_release(env, node, KAFKA_FETCH_SNAPSHOT_RESPONSE, &out);
}

/* Answer a fetch if there is news for it, or if it has waited long enough. Brokers get only
 * committed records. Before KAFKA-14145 only new records end a wait, and a commit does not. */
static bool try_answer(const struct kafka_quorum *q, struct sim_env *env,
                       const struct kafka_metadata_wait *wait, bool has_waited)
{
    const struct kafka_metadata_fetch *fetch = &wait->fetch;
    const struct kafka_metadata_answer answer = validate(q, fetch);
    const int64_t until = fetch->replica >= 0 ? q->written : q->hw;
    bool news = fetch->offset < until;
    if (kafka_has_rule(q->config.rules, KAFKA_RULE_FAST_COMMIT)) {
        news = news || fetch->hw < q->hw;
    } else if (has_waited) {
        news = wait->written < q->written;
    }
    if (logs_match(&answer) && !news && sim_monotonic_ns(env) < wait->deadline_ns) {
        return false;
    }
    send_records(q, env, wait->node, &answer, logs_match(&answer) ? until : 0);
    return true;
}

/* Also called when it no longer leads, so that the fetching nodes learn this. */
void kafka_quorum_answer_waits(struct kafka_quorum *q, struct sim_env *env)
{
    uint64_t next_ns = SIM_NEVER;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < q->wait_count; i++) {
        const struct kafka_metadata_wait wait = q->waits[i];
        if (!try_answer(q, env, &wait, true)) {
            next_ns = wait.deadline_ns < next_ns ? wait.deadline_ns : next_ns;
            q->waits[kept++] = wait;
        }
    }
    q->wait_count = kept;
    if (kept > 0) {
        quorum_timer(q, env, KAFKA_TIMER_WAITS, next_ns - sim_monotonic_ns(env));
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* A node's new fetch replaces its old one. */
static void park(struct kafka_quorum *q, struct sim_env *env,
                 const struct kafka_metadata_wait *wait)
{
    uint32_t i = 0;
    while (i < q->wait_count && q->waits[i].node != wait->node) {
        i++;
    }
    if (KAFKA_GROW(env, q->waits, q->wait_capacity, i)) {
        q->wait_count += i == q->wait_count;
        q->waits[i] = *wait;
    }
    if (q->wait_count == 1) {
        quorum_timer(q, env, KAFKA_TIMER_WAITS, WAIT_NS);
    }
}

/* An idle controller appends an empty record every 500 ms (KIP-835), which answers all voters at
 * once. So their timers run out together when it dies, and they often split the vote. */
static uint64_t deadline_of(const struct kafka_quorum *q, const struct sim_env *env,
                            const struct sim_event *event, bool is_voter)
{
    for (uint32_t i = 0; is_voter && i < q->wait_count; i++) {
        if (q->waits[i].fetch.replica >= 0 && q->waits[i].node != event->from) {
            return q->waits[i].deadline_ns;
        }
    }
    return sim_monotonic_ns(env) + WAIT_NS;
}

static void note_progress(struct kafka_quorum *q, struct sim_env *env,
                          const struct kafka_metadata_fetch *fetch, bool matches)
{
    struct kafka_quorum_peer *peer = &q->peers[fetch->replica];
    if (matches) {
        kafka_voters_fetched(q, env, fetch);
    }
    if (!kafka_voters_contain(&q->voters, (uint32_t)fetch->replica, fetch->directory)) {
        return;
    }
    if (fetch->offset < peer->end && quorum_bug(q, KAFKA_M39_RAFT_END_OFFSET_CHECK)) {
        sim_fail(env, "The end offset of a voter decreases from %lld to %lld", (long long)peer->end,
                 (long long)fetch->offset);
    }
    peer->end = matches ? fetch->offset : peer->end;
    peer->fetched_ns = sim_monotonic_ns(env);
    kafka_quorum_watch_majority(q, env);
    kafka_quorum_advance(q, env);
}

void kafka_quorum_serve(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const struct kafka_metadata_fetch fetch = kafka_metadata_fetch_take(&in);
    if (in.bad || fetch.replica >= (int32_t)sim_group_size(env) || fetch.offset < 0) {
        return;
    }
    const struct kafka_metadata_answer answer = validate(q, &fetch);
    if (fetch.replica >= 0 && !answer.error) {
        note_progress(q, env, &fetch, logs_match(&answer));
    }
    const struct kafka_metadata_wait wait = {
        event->from, deadline_of(q, env, event, fetch.replica >= 0), q->written, fetch};
    if (event->message_kind == KAFKA_FETCH_SNAPSHOT) {
        send_snapshot(q, env, event->from, answer);
    } else if (!try_answer(q, env, &wait, false)) {
        park(q, env, &wait);
    }
}
