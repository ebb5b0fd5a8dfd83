/* The leader's side of ZAB. It takes each step once a majority has taken the one before; a follower
 * that joins later goes through the same steps alone.
 *
 *     discovery        <- FOLLOWERINFO     LEADERINFO ->    <- ACKEPOCH
 *     synchronization  TRUNC, DIFF or SNAP, NEWLEADER ->    <- ACK        UPTODATE ->
 *     broadcast        PROPOSAL ->         <- ACK           COMMIT -> */
#include "nodes/zookeeper/server.h"

void zk_learner_drop(struct zk_learner *learner, struct sim_env *env)
{
    zk_close(&learner->connection, env);
    *learner = (struct zk_learner){0};
}

/* Do the leader and the followers that have reached `step` form a majority? */
static bool majority_reached(const struct zk_server *s, uint32_t step)
{
    uint32_t count = 1;
    for (uint32_t i = 0; i < s->size; i++) {
        /* Two candidates may choose the same epoch. A server counts for the first one only. */
        const struct zk_learner *learner = &s->learners[i];
        count += learner->step >= step && (step != ZK_EPOCH_ACCEPTED || learner->promised);
    }
    return zk_is_majority(s, count);
}

/* ---- Discovery and synchronization --------------------------------------------------------- */

static void choose_epoch(struct zk_server *s, struct sim_env *env)
{
    for (uint32_t i = 0; i < s->size; i++) {
        if (s->learners[i].accepted_epoch > s->accepted_epoch) {
            s->accepted_epoch = s->learners[i].accepted_epoch;
        }
    }
    s->accepted_epoch++;
    zk_journal_epochs(s, env);
}

static void epoch_acknowledged(struct zk_server *s, struct sim_env *env, struct zk_learner *learner,
                               struct node_in *in)
{
    learner->promised = node_take32(in) != 0;
    const uint32_t epoch = node_take32(in);
    learner->last_zxid = node_take64(in);
    learner->applied_zxid = node_take64(in);
    learner->step = ZK_EPOCH_ACCEPTED;
    const bool ahead = epoch > s->current_epoch ||
                       (epoch == s->current_epoch && learner->last_zxid > zk_last_zxid(s));
    if (ahead && s->step == ZK_EPOCH_ACCEPTED) {
        zk_learner_drop(learner, env);
    }
}

static void send_history(struct zk_server *s, struct sim_env *env, struct zk_learner *learner)
{
    const struct zk_history *h = &s->history;
    const uint32_t shared = zk_history_count_until(h, learner->last_zxid);
    const uint64_t shared_zxid = zk_zxid_at(h, shared);
    struct zk_out out = {.env = env};
    if (learner->last_zxid < h->base_zxid || shared_zxid < learner->applied_zxid ||
        shared + sim_setting(env, ZK_SET_COMMIT_LOG) < h->applied) {
        zk_snapshot_put(s, &out);
        zk_send_out(&learner->connection, ZK_SNAP, &out);
    } else {
        const bool in_range = shared < h->count;
        if (shared_zxid != learner->last_zxid &&
            !(in_range && sim_bug(env, ZK_R48_DIFF_FOR_TRUNC))) {
            zk_send_number(&learner->connection, env, ZK_TRUNC, shared_zxid);
        }
        zk_history_put(h, shared, h->count, &out);
        zk_send_out(&learner->connection, ZK_DIFF, &out);
    }
    zk_send_number(&learner->connection, env, ZK_NEWLEADER, s->current_epoch);
}

/* A majority has the leader's history, which commits all of it. */
static void establish(struct zk_server *s, struct sim_env *env)
{
    sim_tell(env, ZK_TELL_ESTABLISHED, (uint64_t[]){s->current_epoch, zk_last_zxid(s)}, 2);
    zk_commit(s, env, zk_last_zxid(s));
    zk_sessions_renew(s, env);
}

static void advance_self(struct zk_server *s, struct sim_env *env)
{
    if (s->step == ZK_CONNECTED && majority_reached(s, ZK_CONNECTED)) {
        choose_epoch(s, env);
        s->step = ZK_ACCEPTING_EPOCH;
    }
    if (s->step == ZK_ACCEPTING_EPOCH && s->journal.durable >= s->journal.barrier) {
        s->step = ZK_EPOCH_ACCEPTED;
    }
    if (s->step == ZK_EPOCH_ACCEPTED && majority_reached(s, ZK_EPOCH_ACCEPTED)) {
        s->current_epoch = s->accepted_epoch;
        zk_journal_epochs(s, env);
        s->step = ZK_STORING_EPOCH;
    }
    if (s->step == ZK_STORING_EPOCH && s->journal.durable >= s->journal.barrier) {
        s->step = ZK_SYNCHRONIZED;
    }
    if (s->step == ZK_SYNCHRONIZED && majority_reached(s, ZK_SYNCHRONIZED)) {
        establish(s, env);
        s->step = ZK_BROADCAST;
    }
}

static void advance_learner(struct zk_server *s, struct sim_env *env, struct zk_learner *learner)
{
    if (learner->step == ZK_CONNECTED && s->step >= ZK_EPOCH_ACCEPTED) {
        zk_send_number(&learner->connection, env, ZK_LEADERINFO, s->accepted_epoch);
        learner->step = ZK_ACCEPTING_EPOCH;
    } else if (learner->step == ZK_EPOCH_ACCEPTED && s->step >= ZK_STORING_EPOCH) {
        send_history(s, env, learner);
        learner->step = ZK_STORING_HISTORY;
    } else if (learner->step == ZK_SYNCHRONIZED && s->step == ZK_BROADCAST) {
        zk_send_number(&learner->connection, env, ZK_UPTODATE, zk_applied_zxid(s));
        learner->step = ZK_BROADCAST;
    }
}

/* ---- Broadcast ----------------------------------------------------------------------------- */

/* Send to the followers that have reached `step`, and release `body`. */
static void broadcast(struct zk_server *s, uint32_t step, enum zk_message message,
                      struct zk_out *body)
{
    for (uint32_t i = 0; i < s->size; i++) {
        if (s->learners[i].step >= step) {
            zk_send(&s->learners[i].connection, body->env, message, zk_written(body));
        }
    }
    zk_out_release(body);
}

void zk_leader_propose(struct zk_server *s, struct sim_env *env, struct zk_bytes txn)
{
    const uint64_t epoch_start = (uint64_t)s->current_epoch << 32;
    const uint64_t last = zk_last_zxid(s);
    const uint32_t index = s->history.count;
    struct zk_out out = {.env = env};
    zk_history_append(&s->history, env, (last > epoch_start ? last : epoch_start) + 1, txn);
    zk_journal_entries(s, env);
    zk_history_put(&s->history, index, s->history.count, &out);
    broadcast(s, ZK_STORING_HISTORY, ZK_PROPOSAL, &out);
    for (struct zk_learner *l = s->learners; l < s->learners + s->size; l++) {
        if (l->step == ZK_BROADCAST) {
            l->awaited[l->awaited[0].zxid != 0] =
                (struct zk_awaited){zk_last_zxid(s), sim_monotonic_ns(env)};
        }
    }
}

static void acknowledged(struct zk_learner *learner, uint64_t zxid)
{
    learner->acked_zxid = zxid;
    learner->step = learner->step == ZK_STORING_HISTORY ? ZK_SYNCHRONIZED : learner->step;
    while (learner->awaited[0].zxid && learner->awaited[0].zxid <= zxid) {
        learner->awaited[0] = learner->awaited[1];
        learner->awaited[1].zxid = 0;
    }
}

static bool commit_next(struct zk_server *s, struct sim_env *env)
{
    const struct zk_history *h = &s->history;
    if (h->applied == h->count) {
        return false;
    }
    const uint64_t zxid = h->entries[h->applied].zxid;
    uint32_t acks = h->durable > h->applied;
    for (uint32_t i = 0; i < s->size; i++) {
        acks += s->learners[i].acked_zxid >= zxid;
    }
    if (!zk_is_majority(s, acks)) {
        return false;
    }
    struct zk_out out = {.env = env};
    zk_put64(&out, zxid);
    broadcast(s, ZK_BROADCAST, ZK_COMMIT, &out);
    zk_commit(s, env, zxid);
    return true;
}

/* ---- Events -------------------------------------------------------------------------------- */

void zk_leader_advance(struct zk_server *s, struct sim_env *env)
{
    advance_self(s, env);
    for (uint32_t i = 0; i < s->size; i++) {
        advance_learner(s, env, &s->learners[i]);
    }
    while (s->step == ZK_BROADCAST && commit_next(s, env)) {
    }
}

static void learner_connects(struct zk_server *s, struct sim_env *env, struct zk_learner *learner,
                             struct zk_packet *packet)
{
    zk_learner_drop(learner, env);
    learner->connection = zk_accept(env, packet);
    learner->accepted_epoch = (uint32_t)node_take64(&packet->body);
    learner->step = ZK_CONNECTED;
    if (s->step > ZK_CONNECTED && learner->accepted_epoch > s->accepted_epoch) {
        zk_abandon(s, env, "a follower has accepted a later epoch");
    }
}

void zk_leader_receive(struct zk_server *s, struct sim_env *env, uint32_t place,
                       struct zk_packet *packet)
{
    struct zk_learner *learner = &s->learners[place];
    if (packet->message == ZK_FOLLOWERINFO) {
        learner_connects(s, env, learner, packet);
    } else if (packet->connection != learner->connection.id) {
        zk_refuse(env, packet);
    } else if (!zk_receive(&learner->connection, env, packet)) {
        zk_learner_drop(learner, env);
    } else if (packet->message == ZK_ACKEPOCH) {
        epoch_acknowledged(s, env, learner, &packet->body);
    } else if (packet->message == ZK_ACK) {
        acknowledged(learner, node_take64(&packet->body));
    } else if (packet->message == ZK_REQUEST) {
        zk_leader_propose(s, env, zk_rest(&packet->body));
    } else if (packet->message == ZK_SYNC) {
        zk_send(&learner->connection, env, ZK_SYNC, zk_rest(&packet->body));
    } else if (packet->message == ZK_PING) {
        while (zk_more(&packet->body)) {
            zk_session_touch(s, env, node_take64(&packet->body));
        }
    }
}

void zk_leader_tick(struct zk_server *s, struct sim_env *env)
{
    for (uint32_t i = 0; i < s->size; i++) {
        struct zk_learner *learner = &s->learners[i];
        /* A follower with a slow disk still answers pings, so its proposals are timed too. */
        if (zk_is_overdue(env, learner->step, learner->connection.heard_ns) ||
            (learner->awaited[0].zxid &&
             zk_is_overdue(env, learner->step, learner->awaited[0].sent_ns))) {
            zk_learner_drop(learner, env);
        }
    }
    if (s->step == ZK_BROADCAST ? majority_reached(s, ZK_BROADCAST)
                                : !zk_is_overdue(env, s->step, s->elected_ns)) {
        broadcast(s, ZK_BROADCAST, ZK_PING, &(struct zk_out){.env = env});
    } else {
        zk_abandon(s, env, "no majority follows this leader");
    }
}
