/* How a leader changes the membership (dissertation 4; section 6 of the paper).
 *
 * It makes one change at a time, and starts it only when the configuration in force and an entry of
 * the leader's own term are committed. Without the second rule two leaders can each commit a change
 * that the other does not know, and their majorities need not overlap (Ongaro, raft-dev, 10 July
 * 2015). Then:
 *
 *     asked --> newcomers catch up, in rounds (4.2.1) --> a majority of the next voters answers
 *           --> entry appended                                   add, remove, learn, promote
 *           --> entry with both appended --committed--> entry with the new one   change, replace
 *
 * A change of one server needs no more, since any two majorities then have a server in common
 * (4.1). All other changes need joint consensus (4.3): until the new configuration is in force
 * alone, every election and every commit needs a majority of both. The leader at the time when the
 * joint configuration is committed completes the change, so a leader's crash does not leave the
 * group between the two.
 *
 * A leader that is no longer in the committed configuration steps down (4.2.2). An unfinished
 * change is dropped when the leader steps down, and a change requested during another is
 * refused. */
#include "nodes/raft/protocol/reconfigure.h"

#include "nodes/raft/protocol/replication.h"
#include "nodes/raft/protocol/role.h"
#include "nodes/raft/state/log.h"
#include "nodes/raft/state/membership.h"

#define ROUNDS 10   /* Of catching up, at most (4.2.1). */
#define PATIENCE 10 /* Election timeouts without progress before a change is given up. */

static uint32_t place_of(uint64_t bits)
{
    return (uint32_t)__builtin_ctzll(bits);
}

/* ---- Requests ------------------------------------------------------------------------------ */

static uint64_t random_one(struct sim_env *env, uint64_t set)
{
    uint64_t left = sim_random_between(env, 1, (uint64_t)__builtin_popcountll(set));
    while (--left > 0) {
        set &= set - 1;
    }
    return set & -set;
}

/* The server that a command applies to: the first one named or, if none is named, a random one of
 * `from`. 0: none. */
static uint64_t who(struct sim_env *env, uint64_t named, uint64_t from)
{
    if (named != 0) {
        return named & -named & from;
    }
    return from != 0 ? random_one(env, from) : 0;
}

/* The servers whose role a command changes; for change_membership the new voters. */
static uint64_t meant(const struct raft *r, struct sim_env *env, uint32_t command, uint64_t named)
{
    const struct raft_configuration *c = raft_in_force(r);
    const uint64_t others = r->membership.everyone & ~c->voters;
    switch (command) {
    case RAFT_COMMAND_ADD_SERVER:
        return who(env, named, others);
    case RAFT_COMMAND_REMOVE_SERVER:
        return who(env, named, c->voters | (named != 0 ? c->learners : 0));
    case RAFT_COMMAND_ADD_LEARNER:
        return who(env, named, others & ~c->learners);
    case RAFT_COMMAND_PROMOTE:
        return who(env, named, c->learners);
    case RAFT_COMMAND_REPLACE_SERVER: {
        const uint64_t first = who(env, named, r->membership.everyone);
        const uint64_t second = who(env, 0, first & c->voters ? others : c->voters);
        return second != 0 ? first | second : 0;
    }
    case RAFT_COMMAND_CHANGE_MEMBERSHIP:
        return named & r->membership.everyone;
    default:
        return 0;
    }
}

/* Publish the refusal: otherwise the timeline would not show why a command had no effect. */
static void refuse(struct raft *r, struct sim_env *env)
{
    sim_publish(env, RAFT_FACT_REFUSED, ++r->membership.refused);
    sim_refuse_command(env);
}

void raft_on_membership_command(struct raft *r, struct sim_env *env, const struct sim_event *event)
{
    struct raft_membership *m = &r->membership;
    if (r->role != SIM_ROLE_LEADER || m->everyone == 0 || m->change.set != 0) {
        refuse(r, env);
        return;
    }
    m->change = (struct raft_change){.command = event->command,
                                     .set = meant(r, env, event->command, event->peers),
                                     .progress_ns = sim_monotonic_ns(env)};
    m->busy = true;
    if (m->change.set == 0) {
        refuse(r, env);
    }
}

/* Compute the next configuration; false if nothing would change. */
static bool next_configuration(const struct raft *r, struct raft_configuration *next)
{
    const struct raft_change *change = &r->membership.change;
    const struct raft_configuration *c = raft_in_force(r);
    const uint64_t old_voters = raft_has_bug(r, RAFT_R03) ? 0 : c->voters;
    *next = (struct raft_configuration){.voters = c->voters, .learners = c->learners};
    switch (change->command) {
    case RAFT_COMMAND_ADD_SERVER:
    case RAFT_COMMAND_PROMOTE:
        next->voters |= change->set;
        break;
    case RAFT_COMMAND_REMOVE_SERVER:
        next->voters &= ~change->set;
        next->learners &= ~change->set;
        break;
    case RAFT_COMMAND_ADD_LEARNER:
        next->learners |= change->set;
        break;
    case RAFT_COMMAND_REPLACE_SERVER:
        next->voters ^= change->set;
        next->old_voters = old_voters;
        break;
    default:
        next->voters = change->set;
        next->old_voters = old_voters;
        break;
    }
    next->learners &= ~(next->voters | next->old_voters);
    return next->voters != 0 && (next->voters != c->voters || next->learners != c->learners);
}

/* ---- Newcomers ----------------------------------------------------------------------------- */

static void forget_change(struct raft *r, struct sim_env *env)
{
    r->membership.change = (struct raft_change){0};
    refuse(r, env);
    raft_put_in_force(r, env);
    raft_welcome(r, env);
}

void raft_membership_deposed(struct raft *r, struct sim_env *env)
{
    if (r->membership.change.set != 0) {
        forget_change(r, env);
    }
}

/* The progress of the newcomers: the slowest one's last entry, and a sum that grows with any
 * progress. Entries have more weight in it, since bytes of a snapshot count only until a newer one
 * begins. */
static uint64_t slowest(const struct raft *r, uint64_t newcomers, uint64_t *sum)
{
    uint64_t least = UINT64_MAX;
    for (; newcomers != 0; newcomers &= newcomers - 1) {
        const struct raft_peer *peer = &r->peers[place_of(newcomers)];
        least = sim_min(least, peer->match);
        *sum += (peer->match << 32) + peer->offset_bytes;
    }
    return least;
}

static void begin_round(struct raft *r, struct sim_env *env)
{
    struct raft_change *change = &r->membership.change;
    change->rounds++;
    change->round_end = r->log.last;
    change->round_ns = sim_monotonic_ns(env);
}

/* Have the newcomers caught up, so that the group need not wait for them once they vote? Each round
 * copies the log as it was at its beginning; a round shorter than an election timeout is enough. */
static bool have_caught_up(struct raft *r, struct sim_env *env, uint64_t newcomers)
{
    struct raft_change *change = &r->membership.change;
    if (change->caught_up || newcomers == 0) {
        return true;
    }
    if (change->rounds == 0) {
        change->newcomers = newcomers;
        begin_round(r, env);
        raft_put_in_force(r, env);
        raft_welcome(r, env);
    }
    uint64_t sum = 0;
    if (slowest(r, newcomers, &sum) >= change->round_end) {
        const uint64_t took_ns = sim_monotonic_ns(env) - change->round_ns;
        change->caught_up = took_ns < r->config.election_low_ns;
        if (!change->caught_up && change->rounds == ROUNDS) {
            forget_change(r, env); /* It is too slow. */
            return false;
        }
        begin_round(r, env);
    }
    if (sum > change->progress) { /* A newcomer that starts again makes no progress. */
        change->progress = sum;
        change->progress_ns = sim_monotonic_ns(env);
    }
    return change->caught_up;
}

/* Does a majority of the new voters respond? Otherwise the change would make the group unavailable,
 * so it is not started. */
static bool would_work(const struct raft *r, uint64_t voters)
{
    uint32_t answering = 0;
    for (uint64_t left = voters; left != 0; left &= left - 1) {
        const uint32_t place = place_of(left);
        answering += r->members[place] == r->self || r->peers[place].answered;
    }
    return answering >= (uint32_t)__builtin_popcountll(voters) / 2 + 1;
}

/* ---- The change ---------------------------------------------------------------------------- */

static void append_configuration(struct raft *r, struct sim_env *env,
                                 const struct raft_configuration *c)
{
    const struct sim_operation operation = {.function = RAFT_CONFIGURATION,
                                            .key = c->learners,
                                            .value = c->voters,
                                            .expected = c->old_voters};
    const struct raft_entry entry = raft_entry_of(r->term, &operation);
    r->membership.change = (struct raft_change){0};
    if (raft_log_append(r, env, &entry)) {
        raft_welcome(r, env);
        raft_batch_end(r, env);
    }
}

static void go_on_with_change(struct raft *r, struct sim_env *env)
{
    const struct raft_change *change = &r->membership.change;
    struct raft_configuration next;
    const uint64_t waited_ns = sim_monotonic_ns(env) - change->progress_ns;
    if (!next_configuration(r, &next) || waited_ns > PATIENCE * r->config.election_high_ns) {
        forget_change(r, env);
        return;
    }
    if (have_caught_up(r, env, next.voters & ~raft_in_force(r)->voters) &&
        would_work(r, next.voters)) {
        append_configuration(r, env, &next);
    }
}

void raft_membership_step(struct raft *r, struct sim_env *env)
{
    struct raft_membership *m = &r->membership;
    const struct raft_configuration *c = raft_in_force(r);
    const bool pending = c->index > r->commit && !raft_has_bug(r, RAFT_R42);
    const bool early = !raft_committed_in_own_term(r) && !raft_has_bug(r, RAFT_R02);
    if ((pending || early) && !raft_has_bug(r, RAFT_R47)) {
        return;
    }
    if (c->old_voters != 0) {
        const struct raft_configuration alone = {.voters = c->voters,
                                                 .learners = c->learners & ~c->voters};
        append_configuration(r, env, &alone);
    } else if (!r->peers[raft_place(r, r->self)].voter) {
        raft_become_follower(r, env, r->term, SIM_NOBODY);
    } else if (m->change.set != 0) {
        go_on_with_change(r, env);
    } else {
        m->busy = false;
    }
}
