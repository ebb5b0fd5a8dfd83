/* Elections of the active controller (KIP-595), with pre-votes (KIP-996).
 *
 *     Vote              epoch 4 | last epoch 4 | log end 8 | pre-vote 4 | the voter's directory 4
 *     VoteResponse      error 4 | epoch 4 | leader 4 | granted 4 | pre-vote 4
 *     BeginQuorumEpoch  epoch 4 | leader 4; only an old leader gets a response, of the same form
 *     EndQuorumEpoch    epoch 4 | leader 4 | the receiver's rank among the successors 4
 */
#include "nodes/kafka/kraft/quorum_internal.h"
#include "sim/process.h"

#define BACKOFF_MAX_NS SIM_S /* controller.quorum.election.backoff.max.ms */

static int32_t sender_of(const struct sim_env *env, const struct sim_event *event)
{
    return (int32_t)(event->from - sim_group_member(env, 0));
}

static bool is_other_voter(const struct kafka_quorum *q, uint32_t place)
{
    return place != q->self && quorum_has_voter(q, place);
}

/* ---- Campaigns ----------------------------------------------------------------------------- */

static void become_candidate(struct kafka_quorum *q, struct sim_env *env)
{
    q->role = KAFKA_CANDIDATE;
    q->vote_due = false;
    q->ballot = (struct kafka_ballot){
        .epoch = q->ballot.epoch + 1, .leader = -1, .voted = (int32_t)q->self};
    q->granted = q->refused = 0;
    kafka_quorum_set_election_timer(q, env);
    kafka_quorum_save_ballot(q, env); /* The campaign begins when the ballot is durable. */
}

/* A candidate that has lost waits for its time-out. */
static void count_votes(struct kafka_quorum *q, struct sim_env *env)
{
    if (quorum_is_majority(q, q->granted)) {
        (q->role == KAFKA_PROSPECTIVE ? become_candidate : kafka_quorum_lead)(q, env);
    } else if (q->role == KAFKA_PROSPECTIVE && !quorum_is_majority(q, ~q->refused)) {
        kafka_quorum_attach(q, env);
    }
}

static void ask_for_votes(struct kafka_quorum *q, struct sim_env *env)
{
    const struct kafka_log_end last = kafka_metalog_last(&q->log);
    q->granted = kafka_bit((int32_t)q->self);
    q->refused = 0;
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        if (is_other_voter(q, i)) {
            struct kafka_out out = KAFKA_OUT(24);
            kafka_put32(&out, q->ballot.epoch);
            kafka_put32(&out, last.epoch);
            kafka_put64(&out, last.offset);
            kafka_put32(&out, q->role == KAFKA_PROSPECTIVE);
            kafka_put32(&out, (int32_t)q->voters.directories[i]);
            sim_reconnect(env, sim_group_member(env, i));
            kafka_send(env, sim_group_member(env, i), KAFKA_VOTE, &out);
        }
    }
    count_votes(q, env);
}

void kafka_quorum_campaign(struct kafka_quorum *q, struct sim_env *env)
{
    if (!kafka_has_rule(q->config.rules, KAFKA_RULE_PRE_VOTE) ||
        quorum_bug(q, KAFKA_M36_RAFT_NO_PREVOTE)) {
        become_candidate(q, env);
        return;
    }
    q->role = KAFKA_PROSPECTIVE;
    q->ballot.fetched = false; /* It no longer supports its leader. */
    kafka_quorum_set_election_timer(q, env);
    ask_for_votes(q, env);
}

void kafka_quorum_vote_answered(struct kafka_quorum *q, struct sim_env *env,
                                const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    (void)kafka_take32(&in); /* An error comes with a refusal. */
    const int32_t epoch = kafka_take32(&in);
    const int32_t leader = kafka_take32(&in);
    const bool granted = kafka_take32(&in) != 0;
    const bool pre = kafka_take32(&in) != 0;
    if (in.bad) {
        return;
    }
    kafka_quorum_learn(q, env, epoch, leader);
    if (q->role == (pre ? KAFKA_PROSPECTIVE : KAFKA_CANDIDATE) && epoch == q->ballot.epoch) {
        *(granted ? &q->granted : &q->refused) |= kafka_bit(sender_of(env, event));
        count_votes(q, env);
    }
}

/* ---- Voting -------------------------------------------------------------------------------- */

static void answer_vote(const struct kafka_quorum *q, struct sim_env *env, int32_t candidate,
                        enum kafka_error error, bool granted, bool pre)
{
    struct kafka_out out = KAFKA_OUT(20);
    kafka_put32(&out, error);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, q->ballot.leader);
    kafka_put32(&out, granted);
    kafka_put32(&out, pre);
    kafka_send(env, sim_group_member(env, (uint32_t)candidate), KAFKA_VOTE_RESPONSE, &out);
}

/* An observer votes, too: the candidate may have a newer set of voters. */
void kafka_quorum_vote_asked(struct kafka_quorum *q, struct sim_env *env,
                             const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    struct kafka_vote vote = {.candidate = sender_of(env, event)};
    vote.epoch = kafka_take32(&in);
    vote.last.epoch = kafka_take32(&in);
    vote.last.offset = kafka_take64(&in);
    vote.pre = kafka_take32(&in) != 0;
    const uint32_t directory = (uint32_t)kafka_take32(&in);
    if (in.bad) {
        return;
    }
    kafka_quorum_learn(q, env, vote.epoch, -1);
    bool granted = false;
    const enum kafka_error error =
        directory != 0 && directory != q->directory
            ? KAFKA_INVALID_VOTER_KEY
            : kafka_vote(&q->ballot, kafka_metalog_last(&q->log), &vote, &granted);
    if (granted && !vote.pre) {
        q->vote_due = true;
        kafka_quorum_set_election_timer(q, env);
        kafka_quorum_save_ballot(q, env);
    } else {
        answer_vote(q, env, vote.candidate, error, granted, vote.pre);
    }
}

void kafka_quorum_ballot_saved(struct kafka_quorum *q, struct sim_env *env)
{
    if (q->vote_due) {
        q->vote_due = false;
        answer_vote(q, env, q->ballot.voted, KAFKA_NONE, true, false);
    } else if (q->role == KAFKA_CANDIDATE) {
        ask_for_votes(q, env);
    }
}

/* ---- The beginning and the end of an epoch ------------------------------------------------- */

static void send_epoch(const struct kafka_quorum *q, struct sim_env *env, uint32_t node,
                       uint32_t message, int32_t rank)
{
    struct kafka_out out = KAFKA_OUT(12);
    kafka_put32(&out, q->ballot.epoch);
    kafka_put32(&out, q->ballot.leader);
    if (message == KAFKA_END_QUORUM_EPOCH) {
        kafka_put32(&out, rank);
    }
    sim_reconnect(env, node);
    kafka_send(env, node, message, &out);
}

/* Announce the epoch to voters that have not fetched recently. */
void kafka_quorum_begin_epoch(struct kafka_quorum *q, struct sim_env *env)
{
    const uint64_t interval_ns = q->config.fetch_ns / 2;
    if (q->role != KAFKA_QUORUM_LEADER) {
        return;
    }
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        const struct kafka_quorum_peer *peer = &q->peers[i];
        if (is_other_voter(q, i) &&
            (peer->end < 0 || sim_monotonic_ns(env) - peer->fetched_ns >= interval_ns)) {
            send_epoch(q, env, sim_group_member(env, i), KAFKA_BEGIN_QUORUM_EPOCH, 0);
        }
    }
    quorum_timer(q, env, KAFKA_TIMER_BEGIN, interval_ns);
}

void kafka_quorum_epoch_begun(struct kafka_quorum *q, struct sim_env *env,
                              const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t epoch = kafka_take32(&in);
    kafka_quorum_learn(q, env, epoch, kafka_take32(&in));
    if (epoch < q->ballot.epoch && event->message_kind == KAFKA_BEGIN_QUORUM_EPOCH) {
        send_epoch(q, env, event->from, KAFKA_BEGIN_QUORUM_EPOCH_RESPONSE, 0);
    }
}

/* Rank the successors by the length of their logs. */
void kafka_quorum_end_epoch(struct kafka_quorum *q, struct sim_env *env)
{
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        int32_t rank = 0;
        for (uint32_t j = 0; j < sim_group_size(env); j++) {
            rank += is_other_voter(q, j) && q->peers[j].end + (j < i) > q->peers[i].end;
        }
        if (is_other_voter(q, i)) {
            send_epoch(q, env, sim_group_member(env, i), KAFKA_END_QUORUM_EPOCH, rank);
        }
    }
}

/* The first successor campaigns at once; each further one waits twice as long as the one before. */
void kafka_quorum_epoch_ended(struct kafka_quorum *q, struct sim_env *env,
                              const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t epoch = kafka_take32(&in);
    kafka_quorum_learn(q, env, epoch, kafka_take32(&in));
    const uint32_t rank = (uint32_t)kafka_take32(&in);
    if (epoch == q->ballot.epoch && q->role == KAFKA_QUORUM_FOLLOWER) {
        const uint32_t successors = kafka_set_size(q->voters.places & ~kafka_bit(q->ballot.leader));
        const uint32_t halvings = successors > rank ? successors - rank : 0;
        q->ballot.fetched = false;
        quorum_timer(q, env, KAFKA_TIMER_ROLE, rank == 0 ? 0 : BACKOFF_MAX_NS >> halvings);
    }
}
