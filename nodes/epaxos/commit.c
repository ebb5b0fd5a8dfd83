/* The commit protocol (the paper's figure 2): one round trip if the fast quorum adds no dependency,
 * else a second one to a majority.
 *
 * With three replicas the fast quorum is the command leader and one peer. There is only one answer,
 * so it cannot differ from another: the leader commits that peer's attributes, whatever the peer
 * has added (the thrifty mode of the authors' efficient/epaxos, handlePreAcceptReply). */
#include "nodes/clocks/vector.h"
#include "nodes/epaxos/epaxos.h"

static bool is_pair(uint32_t fast_quorum)
{
    return store_count(fast_quorum) == 2;
}

/* ---- Acceptor ---- */

/* Record a vote and send it as the answer to a message of `kind`. */
static void vote_and_answer(struct epaxos *e, struct epaxos_instance *instance, uint32_t kind,
                            struct epaxos_vote vote, uint32_t to)
{
    if (kind == EPAXOS_PREPARE && sim_bug(e->store.env, EPAXOS_R53)) {
        vote.accepted = instance->vote.promised;
    }
    epaxos_record(e, instance, &vote);
    epaxos_compose(e, kind + 1, instance, &vote);
    store_send_durable(&e->store, to);
}

static void on_request(struct epaxos *e, uint32_t kind, struct epaxos_message *m)
{
    struct epaxos_vote own = m->instance->vote;
    if (own.status == EPAXOS_COMMITTED) {
        epaxos_compose(e, EPAXOS_COMMIT, m->instance, &own);
        store_send(&e->store, m->from);
    } else if (kind == EPAXOS_PRE_ACCEPT && own.promised == 0 && own.status == EPAXOS_UNKNOWN) {
        const bool decides =
            is_pair(m->vote.fast_quorum) && m->vote.fast_quorum >> e->store.self & 1;
        if (epaxos_add_conflicts(e, m->instance, &m->vote.value) && !decides) {
            m->vote.status = EPAXOS_PRE_ACCEPTED_CHANGED;
        }
        vote_and_answer(e, m->instance, kind, m->vote, m->from);
    } else if (kind == EPAXOS_ACCEPT && m->vote.promised >= own.promised) {
        vote_and_answer(e, m->instance, kind, m->vote, m->from);
    } else if (kind == EPAXOS_PREPARE && m->vote.promised > own.promised) {
        own.promised = m->vote.promised;
        vote_and_answer(e, m->instance, kind, own, m->from);
    }
}

/* ---- Leader ---- */

void epaxos_merge(const struct epaxos *e, struct epaxos_value *value,
                  const struct epaxos_value *other)
{
    value->seq = sim_max(value->seq, other->seq);
    vector_merge(value->deps, other->deps, e->store.size);
}

void epaxos_begin_phase(struct epaxos *e, struct epaxos_instance *instance, uint32_t kind,
                        struct epaxos_vote vote)
{
    vote_and_answer(e, instance, kind, vote, e->store.self);
    instance->round = (struct epaxos_round){.awaits = kind + 1, .vote = instance->vote};
    epaxos_compose(e, kind, instance, &vote);
    store_send_durable(&e->store, STORE_PEERS);
}

void epaxos_propose(struct epaxos *e, const struct sim_operation *operation, uint32_t fast_quorum)
{
    const uint32_t self = e->store.self;
    if (!epaxos_extend(e, self, e->highest[self] + 1)) {
        return;
    }
    struct epaxos_instance *instance = epaxos_at(e, self, e->highest[self]);
    struct epaxos_vote vote = {
        .status = EPAXOS_PRE_ACCEPTED, .fast_quorum = fast_quorum, .value = {*operation, 1}};
    (void)epaxos_add_conflicts(e, instance, &vote.value);
    instance->client_waits = true;
    epaxos_begin_phase(e, instance, EPAXOS_PRE_ACCEPT, vote);
}

void epaxos_begin_accept(struct epaxos *e, struct epaxos_instance *instance)
{
    struct epaxos_vote vote = instance->round.vote;
    vote.status = EPAXOS_ACCEPTED;
    vote.accepted = vote.promised;
    epaxos_begin_phase(e, instance, EPAXOS_ACCEPT, vote);
}

/* Recovery trusts the command leader to know of a fast commit, so the leader first syncs the value
 * as accepted. */
static void commit(struct epaxos *e, struct epaxos_instance *instance, uint64_t path)
{
    struct epaxos_vote vote = instance->vote;
    if (path == EPAXOS_FAST) {
        vote.status = EPAXOS_ACCEPTED;
        vote.value = is_pair(vote.fast_quorum) ? instance->round.vote.value : vote.value;
        epaxos_record(e, instance, &vote);
    }
    instance->round.awaits = 0;
    vote.status = EPAXOS_COMMITTED;
    sim_tell(e->store.env, EPAXOS_TELL_PATH, &path, 1);
    epaxos_compose(e, EPAXOS_COMMIT, instance, &vote);
    store_send_durable(&e->store, e->store.self);
    store_send_durable(&e->store, STORE_PEERS);
}

static void on_pre_accept_ok(struct epaxos *e, const struct epaxos_message *m)
{
    struct epaxos_round *round = &m->instance->round;
    const uint32_t fast_quorum = round->vote.fast_quorum;
    const uint32_t decider = is_pair(fast_quorum) ? fast_quorum & ~(1U << e->store.self) : 0;
    if (decider >> m->from & 1) {
        round->vote.value = m->vote.value;
    } else if (!(round->answered & decider)) {
        epaxos_merge(e, &round->vote.value, &m->vote.value);
    }
    if ((round->unchanged & fast_quorum) == fast_quorum) {
        commit(e, m->instance, EPAXOS_FAST);
    } else if ((round->answered & ~round->unchanged & fast_quorum) &&
               store_count(round->answered) >= store_majority(&e->store)) {
        epaxos_begin_accept(e, m->instance);
    }
}

static void on_answer(struct epaxos *e, uint32_t kind, const struct epaxos_message *m)
{
    struct epaxos_round *round = &m->instance->round;
    if (kind != round->awaits || m->vote.promised != round->vote.promised) {
        return;
    }
    round->answered |= 1U << m->from;
    round->unchanged |= (uint32_t)(m->vote.status == EPAXOS_PRE_ACCEPTED) << m->from;
    if (kind == EPAXOS_PRE_ACCEPT_OK) {
        on_pre_accept_ok(e, m);
    } else if (kind == EPAXOS_PREPARE_OK) {
        epaxos_on_prepare_ok(e, m);
    } else if (store_count(round->answered) >= store_majority(&e->store)) {
        commit(e, m->instance, round->vote.promised == 0 ? EPAXOS_SLOW : EPAXOS_RECOVERED);
    }
}

void epaxos_receive(struct epaxos *e, uint32_t kind, struct epaxos_message *m)
{
    if (kind == EPAXOS_PRE_ACCEPT || kind == EPAXOS_ACCEPT || kind == EPAXOS_PREPARE) {
        on_request(e, kind, m);
    } else if (kind != EPAXOS_COMMIT) {
        on_answer(e, kind, m);
    } else if (m->instance->vote.status != EPAXOS_COMMITTED) {
        epaxos_record(e, m->instance, &m->vote);
    }
}
