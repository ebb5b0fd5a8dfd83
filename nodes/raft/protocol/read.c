/* Reads that need no log entry (dissertation 6.4): a leader answers from its own state once it is
 * certain that it still leads. The setting `read_mode` decides how:
 *
 *   read_index   It asks a majority, in rounds of heartbeats: a node that answers knew of no later
 *                leader when the round had begun, so none had committed anything (6.4). Reads
 *                that arrive during a round wait for the next one.
 *   lease        A round also buys time (6.4.1). With its answer a voter promises to vote for no
 *                other leader for a time P, its own shortest election timeout, by its clock. So
 *                from the beginning of a round that a majority has answered, no other can be
 *                elected for P (1 - d) / (1 + d) by the leader's clock, where P is the shortest of
 *                their promises, if no clock's rate is wrong by more than d. A read within that
 *                time is answered at once. Every heartbeat begins a round.
 *
 * In both modes a new leader answers only after an entry of its own term is committed: until then
 * it does not know which entries are.
 *
 * A promise is always kept. A changed setting shortens only later promises. The hard state contains
 * how long a voter has to wait after a boot, and until that is durable it promises nothing. While
 * its promise lasts, a voter does not campaign either, even if it is told to. Voters break their
 * promise for a leadership transfer (timeout_now), so a leader that has started one has no more
 * lease in this term. After a change of configuration a leader has no lease until it has asked
 * again.
 *
 * Reads of registers and lists only; transactions go through the log. */
#include "nodes/raft/protocol/read.h"

#include "nodes/base/grow.h"
#include "nodes/raft/protocol/role.h"
#include "nodes/raft/state/log.h"
#include "nodes/raft/state/message.h"

/* ---- Rounds -------------------------------------------------------------------------------- */

static bool round_is_under_way(const struct raft_reads *reads)
{
    return reads->round > reads->confirmed;
}

static void ask(struct raft *r, struct sim_env *env)
{
    const struct raft_message heartbeat = {.term = r->term, .a = r->reads.round};
    for (uint32_t i = 0; i < r->member_count; i++) {
        if (r->members[i] != r->self && (r->peers[i].voter || r->peers[i].old_voter)) {
            raft_send(env, r->members[i], RAFT_HEARTBEAT, &heartbeat);
        }
    }
}

/* How long a promise binds its voter, at least, by our clock. */
static uint64_t lease_ns(const struct raft *r, uint64_t promise_ns)
{
    if (raft_has_bug(r, RAFT_R14)) {
        return promise_ns;
    }
    const uint64_t drift = r->config.lease_drift_ppm;
    return sim_muldiv64(promise_ns, SIM_PPM - drift, SIM_PPM + drift);
}

/* Is the round answered by a majority? */
static void count_answers(struct raft *r)
{
    struct raft_reads *reads = &r->reads;
    struct raft_tally answered = {0};
    uint64_t promise_ns = r->config.election_low_ns; /* Ours; we may be the only voter. */
    for (uint32_t i = 0; i < r->member_count; i++) {
        const struct raft_peer *peer = &r->peers[i];
        const bool counts = peer->round >= reads->round && (peer->voter || peer->old_voter);
        raft_tally_add(&answered, peer, counts);
        if (counts && r->members[i] != r->self && peer->promise_ns < promise_ns &&
            !raft_has_bug(r, RAFT_R56)) {
            promise_ns = peer->promise_ns;
        }
    }
    if (round_is_under_way(reads) && raft_tally_won(r, answered)) {
        reads->confirmed = reads->round;
        reads->lease_end_ns = sim_add_sat(reads->round_ns, lease_ns(r, promise_ns));
    }
}

static void begin_round(struct raft *r, struct sim_env *env)
{
    struct raft_reads *reads = &r->reads;
    assert(!round_is_under_way(reads));
    reads->round++;
    reads->round_ns = sim_monotonic_ns(env);
    r->peers[raft_place(r, r->self)].round = reads->round;
    ask(r, env);
    count_answers(r); /* This node may be the only voter. */
}

void raft_reads_heartbeat(struct raft *r, struct sim_env *env)
{
    if (round_is_under_way(&r->reads)) {
        ask(r, env); /* Again, since the answers may be lost. */
    } else if (r->config.read_mode == RAFT_READ_LEASE) {
        begin_round(r, env);
    }
}

/* Vote for no other leader for a time; returns it, 0 if there is no promise. */
static uint64_t promise(struct raft *r, const struct sim_env *env)
{
    const uint64_t length_ns = r->config.election_low_ns;
    const uint64_t end_ns = sim_add_sat(sim_monotonic_ns(env), length_ns);
    if (r->config.read_mode != RAFT_READ_LEASE) {
        return 0;
    }
    r->promise_end_ns = sim_max(r->promise_end_ns, end_ns);
    const bool durable = r->promise_ns >= length_ns && r->hard_durable >= r->promise_version;
    return durable ? length_ns : 0;
}

void raft_on_heartbeat(struct raft *r, struct sim_env *env, uint32_t from,
                       const struct raft_message *heartbeat)
{
    struct raft_message reply = {.term = r->term};
    if (heartbeat->term >= r->term) {
        if (!raft_hear_leader(r, env, from, heartbeat->term)) {
            return;
        }
        reply = (struct raft_message){.term = r->term, .a = heartbeat->a, .b = promise(r, env)};
    }
    raft_send(env, from, RAFT_HEARTBEAT_REPLY, &reply);
}

void raft_on_heartbeat_reply(struct raft *r, struct sim_env *env, uint32_t from,
                             const struct raft_message *reply)
{
    if (!raft_hear_answer(r, env, reply->term) || reply->a > r->reads.round) {
        return;
    }
    struct raft_peer *peer = &r->peers[raft_place(r, from)];
    peer->active = true;
    const uint64_t round = raft_has_bug(r, RAFT_R13) ? r->reads.round : reply->a;
    if (round > peer->round) {
        peer->round = round;
        peer->promise_ns = reply->b;
        count_answers(r);
    }
}

/* ---- Leases -------------------------------------------------------------------------------- */

bool raft_has_promised(const struct raft *r, const struct sim_env *env)
{
    return sim_monotonic_ns(env) < r->promise_end_ns;
}

static bool holds_lease(const struct raft *r, const struct sim_env *env)
{
    return r->config.read_mode == RAFT_READ_LEASE && !r->reads.lease_void &&
           sim_monotonic_ns(env) < r->reads.lease_end_ns;
}

/* ---- Reads --------------------------------------------------------------------------------- */

static bool knows_what_is_committed(const struct raft *r)
{
    return raft_committed_in_own_term(r) || raft_has_bug(r, RAFT_R12);
}

static void answer(struct raft *r, struct sim_env *env, const struct sim_operation *operation,
                   bool leased)
{
    uint64_t result = 0;
    const bool known = kv_query(&r->kv, operation, &result);
    assert(known);
    sim_read_served(env, operation, r->applied, leased);
    kv_reply(&r->kv, env, operation, SIM_ANSWER_OK, result);
}

static bool put_off(struct raft *r, struct sim_env *env, const struct sim_operation *operation)
{
    struct raft_reads *reads = &r->reads;
    if (!node_grow(env, &reads->list, &reads->capacity, reads->count, sizeof *reads->list)) {
        return false;
    }
    reads->list[reads->count++] =
        (struct raft_read){.operation = *operation, .round = reads->round + 1};
    return true;
}

bool raft_read(struct raft *r, struct sim_env *env, const struct sim_operation *operation)
{
    uint64_t result;
    if (raft_has_bug(r, RAFT_R11) && kv_query(&r->kv, operation, &result)) {
        answer(r, env, operation, true);
        return true;
    }
    if (r->config.read_mode == RAFT_READ_LOG || !kv_query(&r->kv, operation, &result)) {
        return false;
    }
    if (holds_lease(r, env) && knows_what_is_committed(r)) {
        answer(r, env, operation, true);
    } else if (put_off(r, env, operation) && !round_is_under_way(&r->reads)) {
        begin_round(r, env);
    }
    return true;
}

void raft_reads_answer(struct raft *r, struct sim_env *env)
{
    struct raft_reads *reads = &r->reads;
    uint32_t done = 0;
    while (knows_what_is_committed(r) && done < reads->count &&
           reads->list[done].round <= reads->confirmed) {
        answer(r, env, &reads->list[done].operation, false);
        done++;
    }
    reads->count -= done;
    if (done > 0) {
        memmove(reads->list, reads->list + done, reads->count * sizeof *reads->list);
    }
    if (reads->count > 0 && reads->list[0].round > reads->confirmed && !round_is_under_way(reads)) {
        begin_round(r, env);
    }
}

/* Reads have no effect, so their clients can safely ask another node. */
void raft_reads_deposed(struct raft *r, struct sim_env *env, uint32_t leader)
{
    struct raft_reads *reads = &r->reads;
    for (uint32_t i = 0; i < reads->count; i++) {
        const struct sim_operation *o = &reads->list[i].operation;
        sim_reply(env, o->client, o->sequence, SIM_ANSWER_NOT_LEADER, leader);
    }
    reads->count = 0;
}

void raft_reads_start(struct raft *r)
{
    struct raft_reads *reads = &r->reads;
    reads->count = 0;
    reads->round = reads->confirmed = 0;
    reads->lease_end_ns = 0;
    reads->lease_void = false;
}
