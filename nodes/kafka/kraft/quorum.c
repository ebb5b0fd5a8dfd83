/* The roles of a controller in its quorum, and the events that change them. */
#include "nodes/kafka/kraft/quorum_internal.h"
#include "sim/check/logs/promises.h"
#include "sim/process.h"

#define SHUTDOWN_NS (5 * SIM_S) /* A leader that shuts down waits this long for a successor. */

enum command { SHUT_DOWN, ADD_VOTER, REMOVE_VOTER };
const char *const kafka_quorum_commands[] = {[SHUT_DOWN] = "controlled_shutdown",
                                             [ADD_VOTER] = "add_controller",
                                             [REMOVE_VOTER] = "remove_controller",
                                             NULL};

const struct sim_tell_info kafka_quorum_tells[KAFKA_QUORUM_TELLS] = {
    [KAFKA_TELL_ELECTED] = {"elected", (const char *const[]){"epoch", NULL}, true},
    [KAFKA_TELL_SNAPSHOT] = {"snapshot_sent", (const char *const[]){"end", NULL}, false},
};

/* ---- The ballot on disk: Kafka's quorum-state ---------------------------------------------- */

void kafka_quorum_save_ballot(struct kafka_quorum *q, struct sim_env *env)
{
    struct kafka_out out = KAFKA_OUT(16);
    const uint64_t position = sim_disk_end(env, KAFKA_FILE_QUORUM);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, q->ballot.leader);
    kafka_put32(&out, q->ballot.voted);
    kafka_put32(&out, (int32_t)q->directory);
    if (kafka_store_append(env, KAFKA_FILE_QUORUM, out.bytes, out.size)) {
        sim_disk_sync(env, KAFKA_TOKEN_BALLOT | position);
    }
}

static void load_ballot(struct kafka_quorum *q, struct sim_env *env)
{
    q->ballot = (struct kafka_ballot){.leader = -1, .voted = -1};
    if (kafka_checkpoint_recover(env, KAFKA_FILE_QUORUM)) {
        struct node_in in = kafka_checkpoint_read(env, KAFKA_FILE_QUORUM);
        q->ballot.epoch = kafka_take32(&in);
        q->ballot.leader = kafka_take32(&in);
        q->ballot.voted = kafka_take32(&in);
        q->directory = (uint32_t)kafka_take32(&in);
    } else if (q->config.dynamic) {
        q->directory = sim_random_u32(env) | 1;
    }
}

/* ---- Roles --------------------------------------------------------------------------------- */

void kafka_quorum_set_election_timer(struct kafka_quorum *q, struct sim_env *env)
{
    const uint64_t least_ns = q->config.election_ns;
    const uint64_t random_ns = sim_random_between(env, least_ns, 2 * least_ns - 1);
    const bool fixed = q->role == KAFKA_CANDIDATE && quorum_bug(q, KAFKA_M68_RAFT_BACKOFF_IN_STEP);
    quorum_timer(q, env, KAFKA_TIMER_ROLE, fixed ? 2 * least_ns : random_ns);
}

static void become_unattached(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_UNATTACHED;
    q->ballot.fetched = false;
    kafka_quorum_set_election_timer(q, env);
    kafka_quorum_fetch(q, env);
}

void kafka_quorum_attach(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->ballot.leader < 0 || q->ballot.leader == (int32_t)q->self) {
        become_unattached(q, env);
        return;
    }
    q->role = KAFKA_QUORUM_FOLLOWER;
    q->ballot.fetched = false;
    quorum_timer(q, env, KAFKA_TIMER_ROLE, q->config.fetch_ns);
    kafka_quorum_fetch(q, env);
}

void kafka_quorum_lead(struct kafka_quorum *q, struct sim_env *env)
{
    struct kafka_out out = KAFKA_OUT(8);
    q->role = KAFKA_QUORUM_LEADER;
    q->ballot.leader = (int32_t)q->self;
    q->ballot.fetched = true; /* A leader grants no pre-votes. */
    q->epoch_start = q->written = q->log.end;
    q->adding_until_ns = 0;
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        q->peers[i] = (struct kafka_quorum_peer){.end = -1, .fetched_ns = sim_monotonic_ns(env)};
    }
    kafka_quorum_save_ballot(q, env);
    sim_log_moved(env, 0);
    sim_tell(env, KAFKA_TELL_ELECTED, (uint64_t[]){(uint64_t)q->ballot.epoch}, 1);
    kafka_record_leader_change(&out, (int32_t)q->self);
    (void)kafka_quorum_append(q, env, out.bytes, out.size);
    quorum_timer(q, env, KAFKA_TIMER_LINGER, 0);
    quorum_timer(q, env, KAFKA_TIMER_BEGIN, 0);
    kafka_quorum_watch_majority(q, env);
}

void kafka_quorum_resign(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_RESIGNED;
    q->ballot.fetched = false;
    kafka_quorum_answer_waits(q, env);
    kafka_quorum_end_epoch(q, env);
    kafka_quorum_set_election_timer(q, env);
}

static void shut_down(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->role != KAFKA_QUORUM_LEADER || kafka_set_size(q->voters.places) == 1) {
        sim_exit(env);
        return;
    }
    q->shuts_down = true;
    kafka_quorum_resign(q, env);
    quorum_timer(q, env, KAFKA_TIMER_EXIT, SHUTDOWN_NS);
}

void kafka_quorum_learn(struct kafka_quorum *q, struct sim_env *env, int32_t epoch, int32_t leader)
{
    const bool newer = epoch > q->ballot.epoch;
    const bool found = epoch == q->ballot.epoch && leader >= 0 && leader != (int32_t)q->self &&
                       (q->ballot.leader < 0 || q->role == KAFKA_UNATTACHED);
    if ((!newer && !found) || leader >= (int32_t)sim_group_size(env)) {
        return;
    }
    if (newer) {
        q->ballot = (struct kafka_ballot){.epoch = epoch, .voted = -1};
        q->vote_due = false;
    }
    /* A campaign that it does not vote for must not postpone its own. */
    const bool keeps_timer = leader < 0 && q->role == KAFKA_UNATTACHED;
    q->ballot.leader = leader;
    kafka_quorum_save_ballot(q, env);
    if (!keeps_timer) {
        kafka_quorum_attach(q, env);
    }
    kafka_quorum_answer_waits(q, env);
    if (q->shuts_down && q->role == KAFKA_QUORUM_FOLLOWER) {
        sim_exit(env);
    }
}

static void role_timed_out(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->role == KAFKA_QUORUM_LEADER) { /* No majority fetches: there may be a new leader. */
        kafka_quorum_resign(q, env);
    } else if (q->role == KAFKA_RESIGNED) {
        kafka_quorum_learn(q, env, q->ballot.epoch + 1, -1);
    } else if (q->role == KAFKA_PROSPECTIVE) {
        kafka_quorum_attach(q, env);
    } else if (!q->shuts_down && kafka_voters_contain(&q->voters, q->self, q->directory)) {
        kafka_quorum_campaign(q, env);
    } else {
        become_unattached(q, env);
    }
}

/* ---- Commits ------------------------------------------------------------------------------- */

void kafka_quorum_commit(struct kafka_quorum *q, struct sim_env *env, int64_t hw)
{
    for (; q->hw < hw; q->hw++) {
        const struct kafka_metalog_record record = kafka_metalog_read(&q->log, env, q->hw);
        q->new_bytes += KAFKA_METALOG_RECORD_HEADER + record.size_bytes;
    }
    sim_log_moved(env, 0);
    const uint64_t now_ns = sim_monotonic_ns(env);
    const bool is_old =
        q->config.snapshot_ns > 0 && now_ns - q->snapshot_ns >= q->config.snapshot_ns;
    if ((is_old || q->new_bytes >= q->config.snapshot_bytes) && q->hw > q->log.start.offset &&
        !q->saves_snapshot) {
        q->saves_snapshot = true;
        q->new_bytes = 0;
        q->snapshot_ns = now_ns;
        kafka_snapshot_generate(&q->log, env, q->hw);
    }
}

static void snapshot_saved(struct kafka_quorum *q, struct sim_env *env, uint64_t position)
{
    q->saves_snapshot = false;
    kafka_metalog_adopt(&q->log, env, position);
    if (q->hw < q->log.start.offset) { /* It came from the leader. */
        q->hw = q->log.start.offset;
        kafka_voters_reload(q, env);
        kafka_quorum_fetch(q, env);
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void synced(struct kafka_quorum *q, struct sim_env *env, uint64_t token)
{
    const uint64_t position = (uint32_t)token;
    if (token & KAFKA_TOKEN_SNAPSHOT) {
        snapshot_saved(q, env, position);
    } else if (token & KAFKA_TOKEN_BALLOT) {
        sim_disk_discard(env, KAFKA_FILE_QUORUM, position);
        if (position + 1 == sim_disk_end(env, KAFKA_FILE_QUORUM)) {
            kafka_quorum_ballot_saved(q, env);
        }
    } else if (kafka_metalog_synced(&q->log, env, token)) {
        (q->role == KAFKA_QUORUM_LEADER ? kafka_quorum_advance : kafka_quorum_fetch)(q, env);
    }
}

static void obey(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    if (event->command == SHUT_DOWN) {
        shut_down(q, env);
        return;
    }
    const uint32_t place = event->from - sim_group_member(env, 0);
    const enum kafka_error error =
        (event->command == ADD_VOTER ? kafka_voters_add : kafka_voters_remove)(q, env, place);
    if (error) {
        sim_refuse_command(env);
        sim_log(env, "%s is refused: %s", kafka_quorum_commands[event->command],
                kafka_error_name(error));
    }
}

static void exit_process(struct kafka_quorum *q, struct sim_env *env)
{
    sim_exit(env);
}

/* The last fetch has failed or timed out. */
static void fetch_again(struct kafka_quorum *q, struct sim_env *env)
{
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        sim_reconnect(env, sim_group_member(env, i));
    }
    kafka_quorum_fetch(q, env);
}

static kafka_quorum_message_fn *const on_message[KAFKA_MESSAGE_COUNT] = {
    [KAFKA_VOTE] = kafka_quorum_vote_asked,
    [KAFKA_VOTE_RESPONSE] = kafka_quorum_vote_answered,
    [KAFKA_BEGIN_QUORUM_EPOCH] = kafka_quorum_epoch_begun,
    [KAFKA_BEGIN_QUORUM_EPOCH_RESPONSE] = kafka_quorum_epoch_begun,
    [KAFKA_END_QUORUM_EPOCH] = kafka_quorum_epoch_ended,
    [KAFKA_FETCH_METADATA] = kafka_quorum_serve,
    [KAFKA_FETCH_SNAPSHOT] = kafka_quorum_serve,
    [KAFKA_FETCH_METADATA_RESPONSE] = kafka_quorum_follow,
    [KAFKA_FETCH_SNAPSHOT_RESPONSE] = kafka_quorum_follow,
};

static kafka_quorum_step_fn *const on_timer[KAFKA_QUORUM_TIMERS] = {
    [KAFKA_TIMER_ROLE] = role_timed_out,
    [KAFKA_TIMER_FETCH] = fetch_again,
    [KAFKA_TIMER_LINGER] = kafka_quorum_write,
    [KAFKA_TIMER_WAITS] = kafka_quorum_answer_waits,
    [KAFKA_TIMER_BEGIN] = kafka_quorum_begin_epoch,
    [KAFKA_TIMER_EXIT] = exit_process,
};

bool kafka_quorum_event(struct kafka_quorum *q, struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_MESSAGE && event->protocol == &kafka_protocol &&
        event->message_kind < KAFKA_MESSAGE_COUNT && on_message[event->message_kind]) {
        on_message[event->message_kind](q, env, event);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer - q->timers < KAFKA_QUORUM_TIMERS) {
        on_timer[event->timer - q->timers](q, env);
    } else if (event->kind == SIM_EVENT_CLOSED && q->role == KAFKA_QUORUM_FOLLOWER &&
               event->from == sim_group_member(env, (uint32_t)q->ballot.leader)) {
        quorum_timer(q, env, KAFKA_TIMER_FETCH, q->config.backoff_ns);
    } else if (event->kind == SIM_EVENT_SYNCED && event->status == SIM_OK) {
        synced(q, env, event->token);
    } else if (event->kind == SIM_EVENT_SYNCED) {
        sim_exit(env); /* A second sync would not tell what the failed one lost. */
    } else if (event->kind == SIM_EVENT_COMMAND) {
        obey(q, env, event);
    } else {
        return false;
    }
    return true;
}

void kafka_quorum_boot(struct kafka_quorum *q, struct sim_env *env,
                       const struct kafka_quorum_config *config)
{
    if (sim_group_size(env) > KAFKA_CONTROLLERS_MAX) {
        sim_fail(env, "the model supports at most %d controllers in a quorum",
                 KAFKA_CONTROLLERS_MAX);
    }
    *q = (struct kafka_quorum){.config = *config,
                               .self = sim_self(env) - sim_group_member(env, 0),
                               .snapshot_ns = sim_monotonic_ns(env),
                               .timers = sim_timers(env, KAFKA_QUORUM_TIMERS)};
    sim_use_linux_tcp(env);
    load_ballot(q, env);
    kafka_metalog_load(&q->log, env);
    kafka_voters_reload(q, env);
    q->hw = q->log.start.offset;
    if (q->ballot.leader != (int32_t)q->self) {
        kafka_quorum_attach(q, env);
    } else if (quorum_bug(q, KAFKA_M33_RAFT_RELEADER_SAME_EPOCH)) {
        kafka_quorum_lead(q, env);
    } else {
        /* It may have lost records that it once showed to others in this epoch (KAFKA-10527). */
        kafka_quorum_resign(q, env);
    }
    /* The only voter does not wait for a time-out (KafkaRaftClient.initialize). */
    if ((q->voters.places == kafka_bit((int32_t)q->self) || config->campaigns_first) &&
        q->role != KAFKA_QUORUM_LEADER) {
        kafka_quorum_campaign(q, env);
    }
}
