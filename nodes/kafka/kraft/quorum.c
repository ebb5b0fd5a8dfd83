/* Roles and elections of the controllers. */
#include "nodes/kafka/kraft/quorum.h"
#include "nodes/kafka/metadata/image.h"

#define TOKEN_BALLOT (UINT64_C(1) << 62)

static uint32_t place_of(const struct sim_env *env, uint32_t node)
{
    return node - sim_group_member(env, 0);
}

static void set_timer(const struct kafka_quorum *q, struct sim_env *env,
                      enum kafka_quorum_timer timer, uint64_t delay_ns)
{
    sim_timer_set(env, q->timers + timer, delay_ns);
}

static void set_election_timer(const struct kafka_quorum *q, struct sim_env *env)
{
    set_timer(q, env, KAFKA_TIMER_ROLE,
              sim_random_between(env, q->times.election_ns, 2 * q->times.election_ns - 1));
}

int64_t kafka_quorum_own_end(const struct kafka_quorum *q)
{
    return kafka_has_bug(q->bugs, KAFKA_M32_NO_FSYNC) ? q->log.end : q->log.flushed;
}

bool kafka_quorum_majority(const struct kafka_quorum *q, uint32_t count)
{
    return count > q->count / 2;
}

void kafka_quorum_send(struct kafka_quorum *q, struct sim_env *env, uint32_t place,
                       uint32_t message, const struct kafka_out *out)
{
    assert(!out->full);
    sim_send_as(env, sim_group_member(env, place), &kafka_protocol, message, out->bytes, out->size);
}

static void send_to_others(struct kafka_quorum *q, struct sim_env *env, uint32_t message,
                           const struct kafka_out *out)
{
    for (uint32_t i = 0; i < q->count; i++) {
        if (i != q->self) {
            kafka_quorum_send(q, env, i, message, out);
        }
    }
}

/* ---- The ballot on disk -------------------------------------------------------------------- */

static void save_ballot(struct kafka_quorum *q, struct sim_env *env)
{
    uint8_t bytes[12];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, q->ballot.leader);
    kafka_put32(&out, q->ballot.voted);
    if (sim_disk_write(env, KAFKA_FILE_QUORUM, 0, bytes, out.size, (struct sim_label){0}) ==
        SIM_OK) {
        sim_disk_sync(env, TOKEN_BALLOT | (uint32_t)q->ballot.epoch);
    }
}

static void load_ballot(struct kafka_quorum *q, struct sim_env *env)
{
    uint32_t size_bytes = 0;
    const uint8_t *bytes = sim_disk_read(env, KAFKA_FILE_QUORUM, 0, &size_bytes);
    q->ballot = (struct kafka_ballot){.leader = -1, .voted = -1};
    if (bytes && size_bytes == 12) {
        struct kafka_in in = kafka_in(bytes, size_bytes);
        q->ballot.epoch = kafka_take32(&in);
        q->ballot.leader = kafka_take32(&in);
        q->ballot.voted = kafka_take32(&in);
    }
}

/* ---- Roles --------------------------------------------------------------------------------- */

static void become_unattached(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_UNATTACHED;
    set_election_timer(q, env);
    kafka_quorum_fetch(q, env);
}

static void become_follower(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_QUORUM_FOLLOWER;
    set_timer(q, env, KAFKA_TIMER_ROLE, q->times.fetch_ns);
    kafka_quorum_fetch(q, env);
}

static void become_leader(struct kafka_quorum *q, struct sim_env *env)
{
    uint8_t bytes[8];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    q->role = KAFKA_QUORUM_LEADER;
    q->ballot.leader = (int32_t)q->self;
    q->epoch_start = q->log.end;
    for (uint32_t i = 0; i < q->count; i++) {
        q->voters[i] = (struct kafka_voter){.end = -1, .fetched_ns = sim_monotonic_ns(env)};
    }
    save_ballot(q, env);
    kafka_record_leader_change(&out, (int32_t)q->self);
    (void)kafka_quorum_append(q, env, bytes, out.size);
    set_timer(q, env, KAFKA_TIMER_LINGER, 0);
    set_timer(q, env, KAFKA_TIMER_BEGIN, 0);
    kafka_quorum_watch_majority(q, env);
}

void kafka_quorum_resign(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_RESIGNED;
    kafka_quorum_answer_waits(q, env);
    set_election_timer(q, env);
}

/* ---- Campaigns ----------------------------------------------------------------------------- */

static void ask_for_votes(struct kafka_quorum *q, struct sim_env *env)
{
    uint8_t bytes[28];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    const struct kafka_log_end last = kafka_metalog_last(&q->log);
    kafka_put32(&out, (int32_t)q->self);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, last.epoch);
    kafka_put64(&out, last.offset);
    kafka_put32(&out, q->role == KAFKA_PROSPECTIVE);
    send_to_others(q, env, KAFKA_VOTE, &out);
}

static void become_candidate(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_CANDIDATE;
    q->ballot = (struct kafka_ballot){
        .epoch = q->ballot.epoch + 1, .leader = -1, .voted = (int32_t)q->self};
    set_election_timer(q, env);
    save_ballot(q, env); /* The campaign begins when it is durable. */
}

static void become_prospective(struct kafka_quorum *q, struct sim_env *env)
{
    for (uint32_t i = 0; i < q->count; i++) {
        q->voters[i].granted = q->voters[i].refused = false;
    }
    if (q->count == 1) {
        become_candidate(q, env);
        return;
    }
    q->role = KAFKA_PROSPECTIVE;
    q->ballot.fetched = false; /* It no longer supports its leader. */
    set_election_timer(q, env);
    ask_for_votes(q, env);
}

static void leave_prospective(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->ballot.leader >= 0 && q->ballot.leader != (int32_t)q->self) {
        become_follower(q, env);
    } else {
        become_unattached(q, env);
    }
}

static void role_timed_out(struct kafka_quorum *q, struct sim_env *env)
{
    switch (q->role) {
    case KAFKA_QUORUM_LEADER: /* No majority has fetched for long: there may be a new leader. */
        if (!kafka_has_bug(q->bugs, KAFKA_M35_NO_CHECK_QUORUM)) {
            kafka_quorum_resign(q, env);
        }
        break;
    case KAFKA_RESIGNED:
        kafka_quorum_learn(q, env, q->ballot.epoch + 1, -1);
        break;
    case KAFKA_PROSPECTIVE:
        leave_prospective(q, env);
        break;
    default:
        become_prospective(q, env);
        break;
    }
}

void kafka_quorum_learn(struct kafka_quorum *q, struct sim_env *env, int32_t epoch, int32_t leader)
{
    const bool newer = epoch > q->ballot.epoch;
    if (!newer && (epoch < q->ballot.epoch || leader < 0 || q->ballot.leader >= 0)) {
        return;
    }
    const bool led = q->role == KAFKA_QUORUM_LEADER;
    if (newer) {
        q->ballot = (struct kafka_ballot){.epoch = epoch, .leader = -1, .voted = -1};
    }
    q->ballot.leader = leader;
    q->ballot.fetched = false;
    save_ballot(q, env);
    if (leader >= 0 && leader != (int32_t)q->self) {
        become_follower(q, env);
    } else {
        become_unattached(q, env);
    }
    if (led) {
        kafka_quorum_answer_waits(q, env);
    }
}

/* ---- Votes --------------------------------------------------------------------------------- */

static void answer_vote(struct kafka_quorum *q, struct sim_env *env, uint32_t place, int error,
                        bool granted, bool pre)
{
    uint8_t bytes[20];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, error);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, q->ballot.leader);
    kafka_put32(&out, granted);
    kafka_put32(&out, pre);
    kafka_quorum_send(q, env, place, KAFKA_VOTE_RESPONSE, &out);
}

static void vote_asked(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    struct kafka_vote vote;
    vote.candidate = kafka_take32(&in);
    vote.epoch = kafka_take32(&in);
    vote.last.epoch = kafka_take32(&in);
    vote.last.offset = kafka_take64(&in);
    vote.pre = kafka_take32(&in) != 0;
    if (in.bad) {
        return;
    }
    const uint32_t place = place_of(env, event->from);
    if (vote.epoch > q->ballot.epoch) {
        kafka_quorum_learn(q, env, vote.epoch, -1);
    }
    const struct kafka_ballot before = q->ballot;
    bool granted;
    const int error = kafka_vote(&q->ballot, kafka_metalog_last(&q->log), &vote, &granted);
    if (q->ballot.voted != before.voted) {
        set_election_timer(q, env);
        q->vote_due = vote.candidate;
        save_ballot(q, env);
        return;
    }
    answer_vote(q, env, place, error, granted, vote.pre);
}

/* The ballot is durable: send the granted vote, or begin the campaign. */
static void ballot_saved(struct kafka_quorum *q, struct sim_env *env, int32_t epoch)
{
    if (epoch != q->ballot.epoch) {
        return;
    }
    if (q->vote_due >= 0) {
        answer_vote(q, env, (uint32_t)q->vote_due, KAFKA_NONE, true, false);
        q->vote_due = -1;
    }
    if (q->role == KAFKA_CANDIDATE && q->count == 1) {
        become_leader(q, env);
    } else if (q->role == KAFKA_CANDIDATE) {
        for (uint32_t i = 0; i < q->count; i++) {
            q->voters[i].granted = q->voters[i].refused = false;
        }
        ask_for_votes(q, env);
    }
}

static void count_votes(struct kafka_quorum *q, struct sim_env *env)
{
    uint32_t granted = 1;
    uint32_t refused = 0;
    for (uint32_t i = 0; i < q->count; i++) {
        granted += q->voters[i].granted;
        refused += q->voters[i].refused;
    }
    if (kafka_quorum_majority(q, granted)) {
        if (q->role == KAFKA_PROSPECTIVE) {
            become_candidate(q, env);
        } else {
            become_leader(q, env);
        }
    } else if (q->role == KAFKA_PROSPECTIVE && kafka_quorum_majority(q, refused)) {
        leave_prospective(q, env);
    } /* A losing candidate waits for its time-out. */
}

static void vote_answered(struct kafka_quorum *q, struct sim_env *env,
                          const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    (void)kafka_take32(&in); /* An error comes with a refusal. */
    const int32_t epoch = kafka_take32(&in);
    const int32_t leader = kafka_take32(&in);
    const bool granted = kafka_take32(&in) != 0;
    const bool pre = kafka_take32(&in) != 0;
    if (in.bad) {
        return;
    }
    if (epoch > q->ballot.epoch) {
        kafka_quorum_learn(q, env, epoch, leader);
    } else if (q->role == (pre ? KAFKA_PROSPECTIVE : KAFKA_CANDIDATE) && epoch == q->ballot.epoch) {
        struct kafka_voter *voter = &q->voters[place_of(env, event->from)];
        voter->granted = granted;
        voter->refused = !granted;
        count_votes(q, env);
    }
}

/* ---- The leader ---------------------------------------------------------------------------- */

/* Announce the epoch to voters that have not fetched recently. */
static void begin_epoch(struct kafka_quorum *q, struct sim_env *env)
{
    uint8_t bytes[8];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    const uint64_t now_ns = sim_monotonic_ns(env);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, (int32_t)q->self);
    for (uint32_t i = 0; i < q->count; i++) {
        if (i != q->self &&
            (q->voters[i].end < 0 || now_ns - q->voters[i].fetched_ns >= q->times.election_ns)) {
            kafka_quorum_send(q, env, i, KAFKA_BEGIN_QUORUM_EPOCH, &out);
        }
    }
    set_timer(q, env, KAFKA_TIMER_BEGIN, q->times.election_ns);
}

static void epoch_begun(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int32_t epoch = kafka_take32(&in);
    const int32_t leader = kafka_take32(&in);
    if (!in.bad) {
        kafka_quorum_learn(q, env, epoch, leader);
    }
    if (epoch < q->ballot.epoch) { /* An old leader. */
        uint8_t bytes[8];
        struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
        kafka_put32(&out, q->ballot.epoch);
        kafka_put32(&out, q->ballot.leader);
        kafka_quorum_send(q, env, place_of(env, event->from), KAFKA_BEGIN_QUORUM_EPOCH_RESPONSE,
                          &out);
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static bool message_came(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    switch (event->message_kind) {
    case KAFKA_VOTE:
        vote_asked(q, env, event);
        return true;
    case KAFKA_VOTE_RESPONSE:
        vote_answered(q, env, event);
        return true;
    case KAFKA_BEGIN_QUORUM_EPOCH:
    case KAFKA_BEGIN_QUORUM_EPOCH_RESPONSE:
        epoch_begun(q, env, event);
        return true;
    case KAFKA_FETCH_METADATA:
        kafka_quorum_serve(q, env, event);
        return true;
    case KAFKA_FETCH_METADATA_RESPONSE:
        kafka_quorum_follow(q, env, event);
        return true;
    default:
        return false;
    }
}

static void timer_fired(struct kafka_quorum *q, struct sim_env *env, enum kafka_quorum_timer timer)
{
    switch (timer) {
    case KAFKA_TIMER_ROLE:
        role_timed_out(q, env);
        break;
    case KAFKA_TIMER_FETCH:
        kafka_quorum_fetch(q, env);
        break;
    case KAFKA_TIMER_LINGER:
        q->lingers = false;
        kafka_metalog_flush(&q->log, env);
        break;
    case KAFKA_TIMER_WAITS:
        kafka_quorum_answer_waits(q, env);
        break;
    case KAFKA_TIMER_BEGIN:
        if (q->role == KAFKA_QUORUM_LEADER) {
            begin_epoch(q, env);
        }
        break;
    default:
        break;
    }
}

bool kafka_quorum_event(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_MESSAGE) {
        return message_came(q, env, event);
    }
    if (event->kind == SIM_EVENT_TIMER && event->timer - q->timers < KAFKA_QUORUM_TIMERS) {
        timer_fired(q, env, event->timer - q->timers);
        return true;
    }
    if (event->kind == SIM_EVENT_CLOSED) {
        if (q->role == KAFKA_QUORUM_FOLLOWER &&
            event->from == sim_group_member(env, (uint32_t)q->ballot.leader)) {
            set_timer(q, env, KAFKA_TIMER_FETCH, q->times.backoff_ns);
        }
        return true;
    }
    if (event->kind == SIM_EVENT_SYNCED && event->status == SIM_OK) {
        if (event->token & KAFKA_TOKEN_METALOG) {
            if (kafka_metalog_synced(&q->log, event->token)) {
                kafka_quorum_flushed(q, env);
            }
            return true;
        }
        if (event->token & TOKEN_BALLOT) {
            ballot_saved(q, env, (int32_t)event->token);
            return true;
        }
    }
    return false;
}

int64_t kafka_quorum_append(struct kafka_quorum *q, struct sim_env *env, const uint8_t *bytes,
                            uint32_t size_bytes)
{
    assert(q->role == KAFKA_QUORUM_LEADER);
    if (kafka_metalog_append(&q->log, env, q->ballot.epoch, bytes, size_bytes) != SIM_OK) {
        return -1;
    }
    if (!q->lingers) {
        q->lingers = true;
        set_timer(q, env, KAFKA_TIMER_LINGER, q->times.linger_ns);
    }
    return q->log.end - 1;
}

void kafka_quorum_boot(struct kafka_quorum *q, struct sim_env *env,
                       const struct kafka_quorum_times *times, uint64_t bugs)
{
    *q = (struct kafka_quorum){.times = *times,
                               .bugs = bugs,
                               .self = place_of(env, sim_self(env)),
                               .count = sim_group_size(env),
                               .vote_due = -1,
                               .timers = sim_timers(env, KAFKA_QUORUM_TIMERS)};
    q->voters = sim_alloc(env, q->count * sizeof *q->voters);
    if (!q->voters) {
        return;
    }
    load_ballot(q, env);
    kafka_metalog_load(&q->log, env);
    if (q->ballot.leader == (int32_t)q->self) {
        /* It may have lost records that it once showed to others in this epoch (KAFKA-10527). */
        q->role = KAFKA_RESIGNED;
        set_election_timer(q, env);
    } else if (q->ballot.leader >= 0) {
        become_follower(q, env);
    } else {
        become_unattached(q, env);
    }
}
