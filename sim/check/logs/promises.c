#include "sim/check/logs/promises.h"

#include <inttypes.h>

#include "sim/check/checker.h"
#include "sim/check/ghost.h"

struct replica {
    struct sim_checker *checker;
    struct sim_env *env;
    uint32_t log;
    struct sim_log_view view;
    struct sim_log_entry entry; /* The last one read. */
};

/* What is remembered of each log, and by which key. */
enum ghost {
    LEADER,       /* By epoch: its node + 1. */
    ENTRY,        /* By index: the fingerprint of the committed entry. */
    COMPARED,     /* By incarnation of a node: the index up to which its commits were compared. */
    COMMIT,       /* By incarnation and epoch of a leader: its commit. */
    NEWEST_EPOCH, /* These have the key 0. */
    UNCLEAN_EPOCH,
    COMMITTED_END,
    COMMITTED_ENTRY, /* The fingerprint of the last committed entry. */
};

static uint64_t get(const struct replica *r, enum ghost ghost, uint64_t key)
{
    return sim_checker_get(r->checker, UINT64_C(1) << 63 | (uint64_t)ghost << 32 | r->log, key);
}

static void put(const struct replica *r, enum ghost ghost, uint64_t key, uint64_t value)
{
    sim_checker_put(r->checker, UINT64_C(1) << 63 | (uint64_t)ghost << 32 | r->log, key, value);
}

#define VIOLATE(r, format, ...)                                                                    \
    sim_checker_violate((r)->checker, (r)->env->id, "%s %" PRIu32 ": %s " format,                  \
                        (r)->env->kind->logs->noun, (r)->log,                                      \
                        sim_checker_name((r)->checker, (r)->env->id), __VA_ARGS__)

/* False if the node is down or has no such log. */
static bool open_replica(struct replica *r, struct sim_checker *checker, struct sim_env *env,
                         uint32_t number)
{
    *r = (struct replica){.checker = checker, .env = env, .log = number};
    return sim_checker_state(checker, env->id) &&
           env->kind->logs->view(env->state, number, &r->view);
}

/* Identifies an entry; 0 if the log lacks it. */
static uint64_t fingerprint(struct replica *r, uint64_t index)
{
    const bool has = index >= r->view.first && index < r->view.end &&
                     r->env->kind->logs->entry(r->env->state, r->env, r->log, index, &r->entry);
    return has ? ((r->entry.id.digest + r->entry.id.term * UINT64_C(0x9e3779b97f4a7c15)) &
                  INT64_MAX) +
                     1
               : 0;
}

static uint64_t incarnation(const struct replica *r)
{
    return (uint64_t)r->env->incarnation * SIM_NODES_MAX + r->env->id;
}

static void check_one_leader(struct replica *r)
{
    const uint64_t other = get(r, LEADER, r->view.epoch);
    if (other == r->env->id + 1) {
        return;
    }
    sim_checker_exercise(r->checker);
    if (other) {
        VIOLATE(r, "and %s both lead in epoch %" PRIu64,
                sim_checker_name(r->checker, (uint32_t)other - 1), r->view.epoch);
    }
    put(r, LEADER, r->view.epoch, r->env->id + 1);
}

/* Compare a follower's last `count` entries with its leader's, if that still leads in its epoch. */
static void check_matching(struct replica *r, uint64_t count)
{
    struct replica leader;
    if (r->view.leader == SIM_NOBODY || r->view.leader == r->env->id ||
        !open_replica(&leader, r->checker, &r->env->world->nodes[r->view.leader], r->log) ||
        leader.view.leader != r->view.leader || leader.view.epoch != r->view.epoch) {
        return;
    }
    for (uint64_t end = r->view.end; end > r->view.first && end > leader.view.first && count-- > 0;
         end--) {
        const uint64_t own = fingerprint(r, end - 1);
        sim_checker_exercise(r->checker);
        if (!own || own != fingerprint(&leader, end - 1)) {
            VIOLATE(r, "follows %s, but their logs differ at %" PRIu64,
                    sim_checker_name(r->checker, r->view.leader), end - 1);
            return;
        }
    }
}

static void check_commit_kept(struct replica *r)
{
    const uint64_t compared = get(r, COMPARED, incarnation(r));
    for (uint64_t i = compared > r->view.first ? compared : r->view.first; i < r->view.commit;
         i++) {
        const uint64_t known = get(r, ENTRY, i);
        const uint64_t own = fingerprint(r, i);
        sim_checker_exercise(r->checker);
        if (known && known != own) {
            VIOLATE(r, "commits an entry at %" PRIu64 ", where another one was committed before",
                    i);
        }
        put(r, ENTRY, i, own);
    }
    put(r, COMPARED, incarnation(r), r->view.commit);
}

static void check_leader_complete(struct replica *r)
{
    const struct sim_log_view *v = &r->view;
    const uint64_t newest = get(r, NEWEST_EPOCH, 0);
    uint64_t end = get(r, COMMITTED_END, 0);
    /* A node with old metadata may still lead in an epoch that is over. */
    const bool lacks = v->epoch >= newest && end > v->first &&
                       fingerprint(r, end - 1) != get(r, COMMITTED_ENTRY, 0);
    const bool waived = v->epoch > newest && v->unclean;
    if (v->epoch > newest) {
        put(r, NEWEST_EPOCH, 0, v->epoch);
        if (waived) {
            put(r, UNCLEAN_EPOCH, 0, v->epoch);
        } else if (end > 0) {
            sim_checker_exercise(r->checker);
        }
    }
    if (lacks && !waived) {
        VIOLATE(r,
                "leads in epoch %" PRIu64 " and lacks the committed entry %" PRIu64
                "; its log ends at %" PRIu64,
                v->epoch, end - 1, v->end);
    }
    if (lacks) {
        end = 0;
        put(r, COMMITTED_END, 0, 0);
    }
    /* An unclean election also voids what earlier leaders still commit. */
    if (v->commit > end && v->commit > v->first && v->epoch >= get(r, UNCLEAN_EPOCH, 0)) {
        put(r, COMMITTED_END, 0, v->commit);
        put(r, COMMITTED_ENTRY, 0, fingerprint(r, v->commit - 1));
    }
}

static void check_commit_monotonic(struct replica *r)
{
    const struct sim_log_view *v = &r->view;
    const uint64_t key = incarnation(r) << 32 ^ v->epoch;
    sim_checker_exercise(r->checker);
    if (v->commit < v->first || v->commit > v->end) {
        VIOLATE(r, "has committed up to %" PRIu64 ", outside its log of %" PRIu64 " to %" PRIu64,
                v->commit, v->first, v->end);
    } else if (v->leader == r->env->id) {
        const uint64_t before = get(r, COMMIT, key);
        if (v->commit < before) {
            VIOLATE(
                r, "leads, and the end of its committed entries falls from %" PRIu64 " to %" PRIu64,
                before, v->commit);
        }
        put(r, COMMIT, key, v->commit);
    }
}

void sim_promises_moved(struct sim_checker *checker, uint32_t promises, struct sim_env *env,
                        uint32_t log)
{
    struct replica r;
    if (!open_replica(&r, checker, env, log)) {
        return;
    }
    const bool leads = r.view.leader == env->id;
    if (leads && (promises & SIM_PROMISE_ONE_LEADER)) {
        check_one_leader(&r);
    }
    if (leads && (promises & SIM_PROMISE_LEADER_COMPLETE)) {
        check_leader_complete(&r);
    }
    if (promises & SIM_PROMISE_MATCHING) {
        check_matching(&r, 1); /* A divergence that truncation has missed is at the end. */
    }
    if (promises & SIM_PROMISE_COMMIT_KEPT) {
        check_commit_kept(&r);
    }
    if (promises & SIM_PROMISE_COMMIT_MONOTONIC) {
        check_commit_monotonic(&r);
    }
}

void sim_promises_finish(struct sim_checker *checker, uint32_t promises, struct sim_env *env)
{
    const bool compares = (promises & SIM_PROMISE_MATCHING) && sim_checker_state(checker, env->id);
    for (uint32_t i = 0; compares && i < env->kind->logs->count(env->state); i++) {
        struct replica r;
        if (open_replica(&r, checker, env, i)) {
            check_matching(&r, UINT64_MAX);
        }
    }
}
