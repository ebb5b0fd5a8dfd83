/* A consumer as a member of its group.
 *
 * It takes and gives up partitions only when a poll begins, because then the application has no
 * records in hand. An eager member gives up all of them before it joins again; a cooperative one
 * (KIP-429, KIP-848) only those that move. It commits them first. A member that the coordinator has
 * removed loses its partitions at once, without a commit. */
#include "nodes/kafka/client/consumer_internal.h"

#include <stdio.h>

enum timer { TIMER_HEARTBEAT, TIMER_POLL, TIMER_COMMIT, TIMER_SESSION, TIMERS };

static const struct kafka_partitions none = {{0}};

/* ---- Partitions ---------------------------------------------------------------------------- */

static void set_joined(struct kafka_consumer *c, struct sim_env *env, bool joined)
{
    if (joined != c->group.joined) {
        c->group.joined = joined;
        kafka_consumer_observe(
            c, env,
            (struct kafka_observation){.what = joined ? KAFKA_SAW_JOINED : KAFKA_SAW_JOINING,
                                       .index = (uint32_t)c->group.generation});
    }
}

static void drop(struct kafka_consumer *c, struct sim_env *env, uint32_t partition)
{
    struct kafka_position *position = &c->positions[partition];
    if (position->state != KAFKA_UNASSIGNED) {
        position->state = KAFKA_UNASSIGNED;
        position->commits = position->asked = false;
        kafka_consumer_observe(
            c, env,
            (struct kafka_observation){.what = KAFKA_SAW_REVOCATION, .partition = partition});
    }
}

static void lose_all(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    for (uint32_t i = 0; i < position_count(c); i++) {
        drop(c, env, i);
        c->positions[i].left = (struct node_in){0};
    }
    set_joined(c, env, false);
    m->subscription.owned = none;
    m->generation = -1;
    m->commit_failed = true;
    m->has_target = m->rejoins = false;
    m->state = m->state >= KAFKA_CLOSING ? m->state : KAFKA_OUTSIDE;
}

/* Begin to give up all partitions but `kept`; false if there are no others. */
static bool revoke_except(struct kafka_consumer *c, struct sim_env *env,
                          const struct kafka_partitions *kept)
{
    bool any = false;
    if (consumer_setting(c, env, KAFKA_CONSUMER_AUTO_COMMIT)) {
        kafka_commits_note(c, env);
    }
    for (uint32_t i = 0; i < position_count(c); i++) {
        struct kafka_position *position = &c->positions[i];
        if (position->state != KAFKA_UNASSIGNED && !kafka_partitions_has(kept, i)) {
            position->state = KAFKA_REVOKING;
            if (!kafka_has_bug(c->bugs, KAFKA_M71_REVOKED_RECORDS_RETURNED)) {
                position->left = (struct node_in){0};
            }
            any = true;
        }
    }
    return any;
}

static void apply_target(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    /* In the classic protocol a second rebalance assigns the revoked partitions. */
    m->rejoins = (revoke_except(c, env, &m->target) && !m->reconciles) || m->rejoins;
    for (uint32_t i = 0; i < position_count(c); i++) {
        struct kafka_position *position = &c->positions[i];
        if (position->state == KAFKA_UNASSIGNED && kafka_partitions_has(&m->target, i)) {
            *position =
                (struct kafka_position){.state = KAFKA_RESUMING, .buffer = position->buffer};
            c->gained++;
            kafka_consumer_observe(
                c, env, (struct kafka_observation){.what = KAFKA_SAW_ASSIGNMENT, .partition = i});
        }
    }
    m->subscription.owned = m->target;
    m->subscription.generation = m->generation;
    m->has_target = false;
    /* Automatic commits start anew (onJoinComplete). The first ones keep their random phase. */
    if (m->assignments++ > 0 || m->in_step) {
        m->commit_ns =
            sim_monotonic_ns(env) + kafka_ms(env, c->settings + KAFKA_CONSUMER_COMMIT_INTERVAL);
    }
    set_joined(c, env, true);
}

void kafka_member_leave(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    lose_all(c, env);
    m->leaving_id = m->id ? m->id : m->leaving_id;
    m->id = 0;
    if (m->channel.state == KAFKA_CHANNEL_ASKS) {
        kafka_channel_pause(&m->channel, env);
    }
}

/* ---- The next request ---------------------------------------------------------------------- */

struct needs {
    bool commit;
    bool new_commit;  /* No open request covers it. */
    bool last_commit; /* Of a partition that is being revoked. */
    bool offsets;
};

/* This also ends the revocations whose commit is over. */
static struct needs review_positions(struct kafka_consumer *c, struct sim_env *env)
{
    struct needs needs = {false, false, false, false};
    for (uint32_t i = 0; i < position_count(c); i++) {
        const struct kafka_position *position = &c->positions[i];
        if (position->state == KAFKA_REVOKING && !position->commits) {
            drop(c, env, i);
            c->group.heartbeat_due = c->group.heartbeat_due || c->group.reconciles;
        }
        needs.commit = needs.commit || position->commits;
        needs.new_commit = needs.new_commit || (position->commits && !position->asked);
        needs.last_commit = needs.last_commit || position->state == KAFKA_REVOKING;
        needs.offsets = needs.offsets || position->state == KAFKA_RESUMING;
    }
    return needs;
}

/* In librdkafka a heartbeat times out after a session, also one that waits behind a commit. */
static void limit_wait(const struct kafka_consumer *c, struct sim_env *env)
{
    const struct kafka_member *m = &c->group;
    if (c->routes.connections.librdkafka && !m->reconciles && m->state == KAFKA_MEMBER &&
        m->channel.state == KAFKA_CHANNEL_ASKS && m->channel.message != KAFKA_FIND_COORDINATOR) {
        sim_timer_set(env, m->channel.timer, m->subscription.session_ms * SIM_MS);
    }
}

static void send_heartbeat(struct kafka_consumer *c, struct sim_env *env)
{
    c->group.heartbeat_due = false;
    c->group.beats = true;
    kafka_member_heartbeat(c, env);
    limit_wait(c, env);
}

/* Heartbeats and commits wait for no earlier answer, but the coordinator serves them in order. */
static void send_behind(struct kafka_consumer *c, struct sim_env *env, struct needs needs)
{
    struct kafka_member *m = &c->group;
    if (m->heartbeat_due && !m->beats && kafka_channel_has_room(&m->channel)) {
        send_heartbeat(c, env);
    }
    if (needs.new_commit && !needs.offsets && kafka_channel_has_room(&m->channel)) {
        kafka_commits_send(c, env);
    }
}

void kafka_member_advance(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    const struct needs needs = review_positions(c, env);
    void (*request)(struct kafka_consumer *, struct sim_env *) = NULL;
    if (m->state == KAFKA_CLOSING && !needs.commit) {
        m->state = KAFKA_CLOSED;
        kafka_member_leave(c, env);
    }
    if (m->retried.bytes) {
        request = kafka_commits_retry;
    } else if (m->leaving_id) {
        request = kafka_member_sign_off;
    } else if (m->state == KAFKA_JOINING) {
        request = needs.last_commit ? kafka_commits_send : kafka_member_join;
    } else if (m->state == KAFKA_MEMBER || m->state == KAFKA_CLOSING) {
        const bool fetches =
            needs.offsets && (!needs.commit || m->channel.message == KAFKA_OFFSET_COMMIT);
        /* A commit that has waited for the coordinator goes out as soon as that is found. */
        const bool waited = needs.commit && m->channel.message == KAFKA_FIND_COORDINATOR;
        request = m->heartbeat_due && !waited ? send_heartbeat
                  : fetches                   ? kafka_commits_fetch
                  : needs.commit              ? kafka_commits_send
                                              : NULL;
    }
    if (request && kafka_channel_ready(&m->channel, env)) {
        m->beats = false;
        request(c, env);
    }
    if (request && m->state == KAFKA_MEMBER) {
        send_behind(c, env, review_positions(c, env));
    }
}

/* ---- The application ----------------------------------------------------------------------- */

void kafka_member_poll(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    if (m->state == KAFKA_NO_GROUP) {
        return;
    }
    if (consumer_setting(c, env, KAFKA_CONSUMER_AUTO_COMMIT) && !commits_by_timer(c, env) &&
        sim_monotonic_ns(env) > m->commit_ns) {
        kafka_commits_note(c, env);
    }
    if (m->has_target && !review_positions(c, env).last_commit) {
        apply_target(c, env);
    }
    if (m->state == KAFKA_MEMBER && m->subscription.topics.count < c->routes.topics.count) {
        *(m->reconciles ? &m->heartbeat_due : &m->rejoins) = true; /* Partitions were added. */
    }
    if (m->rejoins && !kafka_is_cooperative(&m->subscription)) {
        (void)revoke_except(c, env, &none);
        set_joined(c, env, false);
    }
    m->state = m->rejoins || m->state == KAFKA_OUTSIDE ? KAFKA_JOINING : m->state;
    m->rejoins = false;
    kafka_member_advance(c, env);
}

void kafka_member_await_poll(struct kafka_consumer *c, struct sim_env *env)
{
    if (c->group.channel.key) {
        sim_timer_set(env, c->group.timers + TIMER_POLL,
                      c->group.subscription.rebalance_ms * SIM_MS);
    }
}

void kafka_consumer_close(struct kafka_consumer *c, struct sim_env *env)
{
    if (c->group.state < KAFKA_CLOSING) {
        (void)revoke_except(c, env, &none);
        c->group.state = KAFKA_CLOSING;
        kafka_member_advance(c, env);
    }
}

void kafka_consumer_restart(struct kafka_consumer *c, struct sim_env *env)
{
    assert(c->group.channel.key);
    kafka_member_leave(c, env);
    c->failure = NULL;
    c->group.state = KAFKA_OUTSIDE;
    kafka_member_advance(c, env);
}

/* ---- Events -------------------------------------------------------------------------------- */

static void renew_session(const struct kafka_member *m, struct sim_env *env)
{
    if (!m->reconciles) {
        sim_timer_set(env, m->timers + TIMER_SESSION, m->subscription.session_ms * SIM_MS);
    }
}

/* No heartbeat was answered for a whole session. The Java client looks for another coordinator
 * (AbstractCoordinator.HeartbeatThread); librdkafka gives up its partitions
 * (rd_kafka_cgrp_session_timeout_check). */
static void end_session(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    if (m->state != KAFKA_MEMBER) {
        return;
    }
    if (c->routes.connections.librdkafka) {
        sim_log(env, "loses its partitions: no answer for session.timeout.ms");
        kafka_commits_keep(c, env);
        lose_all(c, env);
        m->id = 0;
    } else if (m->channel.coordinator != SIM_NOBODY) {
        kafka_disconnect(&c->routes.connections, env, m->channel.coordinator);
    }
}

static void take_error(struct kafka_consumer *c, struct sim_env *env, int error)
{
    struct kafka_member *m = &c->group;
    switch (error) {
    case KAFKA_REBALANCE_IN_PROGRESS:
        m->rejoins = m->state == KAFKA_MEMBER;
        break;
    case KAFKA_STALE_MEMBER_EPOCH: /* The commit is repeated with the new one. */
        m->heartbeat_due = true;
        break;
    case KAFKA_UNKNOWN_MEMBER_ID:
    case KAFKA_ILLEGAL_GENERATION:
    case KAFKA_FENCED_MEMBER_EPOCH:
        sim_log(env, "loses its partitions: %s", kafka_error_name(error));
        lose_all(c, env);
        if (m->channel.state == KAFKA_CHANNEL_ASKS) { /* The requests behind it fail, too. */
            kafka_channel_pause(&m->channel, env);
        }
        /* Under KIP-848 a member keeps its id for the life of its process (KIP-1082). */
        m->id = error == KAFKA_UNKNOWN_MEMBER_ID && !m->reconciles ? 0 : m->id;
        break;
    default:
        kafka_consumer_fail(c, env, kafka_error_name(error));
        break;
    }
}

static void take_answer(struct kafka_consumer *c, struct sim_env *env, int error,
                        struct node_in *answer)
{
    struct kafka_member *m = &c->group;
    const uint32_t message = m->channel.message;
    if (message == KAFKA_OFFSET_COMMIT && error != KAFKA_STALE_MEMBER_EPOCH) {
        kafka_commits_ended(c);
        m->commit_failed = m->commit_failed || error;
    }
    if (error) {
        take_error(c, env, error);
    } else if (message == KAFKA_OFFSET_FETCH) {
        kafka_commits_fetched(c, env, answer);
    } else {
        kafka_member_answered(c, env, answer);
    }
    if (message != KAFKA_OFFSET_COMMIT && message != KAFKA_OFFSET_FETCH) {
        m->beats = false;
        sim_timer_set(env, m->timers + TIMER_HEARTBEAT,
                      m->heartbeat_ns - (m->in_step ? 0 : m->phase_ns % m->heartbeat_ns));
        renew_session(m, env);
        m->phase_ns = message == KAFKA_JOIN_GROUP ? m->phase_ns : 0;
    }
}

/* A heartbeat that has failed is repeated. */
static void take_failure(struct kafka_consumer *c)
{
    struct kafka_member *m = &c->group;
    m->heartbeat_due = m->heartbeat_due || m->beats;
    m->beats = false;
    kafka_commits_failed(c);
}

void kafka_member_lost(struct kafka_consumer *c, struct sim_env *env, uint32_t link)
{
    if (kafka_channel_lost(&c->group.channel, env, link)) {
        take_failure(c);
    }
}

static void commit_by_timer(struct kafka_consumer *c, struct sim_env *env)
{
    const uint64_t interval_ns = kafka_ms(env, c->settings + KAFKA_CONSUMER_COMMIT_INTERVAL);
    if (interval_ns > 0) { /* Else librdkafka commits only when it gives up partitions. */
        kafka_commits_note(c, env);
        sim_timer_set(env, c->group.timers + TIMER_COMMIT, interval_ns);
    }
}

void kafka_consumer_keep_step(struct kafka_consumer *c, struct sim_env *env)
{
    c->group.in_step = true;
    if (c->group.channel.key && commits_by_timer(c, env)) {
        commit_by_timer(c, env);
    }
}

bool kafka_member_event(struct kafka_consumer *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_member *m = &c->group;
    struct node_in answer;
    int error = KAFKA_NONE;
    const enum kafka_channel_news news =
        kafka_channel_event(&m->channel, env, event, &error, &answer);
    const uint32_t timer = event->kind == SIM_EVENT_TIMER ? event->timer - m->timers : TIMERS;
    if (news == KAFKA_CHANNEL_ANSWERED) {
        take_answer(c, env, error, &answer);
    } else if (news == KAFKA_CHANNEL_FAILED || news == KAFKA_CHANNEL_TIMED_OUT) {
        take_failure(c);
    } else if (news == KAFKA_CHANNEL_HANDLED && event->kind == SIM_EVENT_MESSAGE &&
               !c->routes.connections.librdkafka) {
        renew_session(m, env); /* It has found a coordinator. */
    } else if (news == KAFKA_CHANNEL_HANDLED) {
        /* The next request may follow. */
    } else if (timer == TIMER_COMMIT) {
        commit_by_timer(c, env);
    } else if (timer == TIMER_HEARTBEAT) {
        m->heartbeat_due = true;
        limit_wait(c, env);
    } else if (timer == TIMER_SESSION) {
        end_session(c, env);
    } else if (timer != TIMER_POLL) {
        return false;
    } else if (!c->waits && m->state != KAFKA_CLOSED) {
        sim_log(env, "the consumer leaves its group: max.poll.interval.ms has expired");
        kafka_member_leave(c, env);
    }
    kafka_member_advance(c, env);
    return true;
}

void kafka_member_boot(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    struct kafka_subscription *s = &m->subscription;
    const char *instance = sim_setting_text(env, c->settings + KAFKA_CONSUMER_INSTANCE);
    char name[128];
    (void)snprintf(name, sizeof name, "%.100s-%u", instance,
                   sim_self(env) - sim_group_member(env, 0));
    kafka_channel_boot(&m->channel, env, &c->routes.connections,
                       sim_setting_text(env, c->settings + KAFKA_CONSUMER_GROUP), KAFKA_TO_GROUP);
    m->timers = sim_timers(env, TIMERS);
    m->reconciles = consumer_setting(c, env, KAFKA_CONSUMER_PROTOCOL) != 0;
    m->heartbeat_ns = kafka_ms(env, c->settings + KAFKA_CONSUMER_HEARTBEAT);
    s->session_ms = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_SESSION);
    s->rebalance_ms = (uint32_t)consumer_setting(c, env, KAFKA_CONSUMER_POLL_INTERVAL);
    s->instance = *instance ? sim_hash_name(name) : 0;
    const char *strategy = sim_setting_text(env, c->settings + KAFKA_CONSUMER_STRATEGY);
    (void)kafka_parse_strategy(
        s, !*strategy && c->routes.connections.librdkafka ? "range,roundrobin" : strategy);
    if (m->reconciles) {
        s->assignor =
            consumer_setting(c, env, KAFKA_CONSUMER_REMOTE_ASSIGNOR) ? KAFKA_RANGE : KAFKA_STICKY;
    }
    if (m->channel.key) {
        const uint64_t phase_ns =
            kafka_phase(env, kafka_ms(env, c->settings + KAFKA_CONSUMER_COMMIT_INTERVAL));
        m->commit_ns = sim_monotonic_ns(env) + phase_ns;
        if (commits_by_timer(c, env)) {
            sim_timer_set(env, m->timers + TIMER_COMMIT, phase_ns);
        }
        m->state = KAFKA_OUTSIDE;
        kafka_consumer_observe(c, env, (struct kafka_observation){.what = KAFKA_SAW_JOINING});
    }
}
