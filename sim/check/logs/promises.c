#include "sim/check/logs/promises.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/check/checker.h"
#include "sim/check/ghost.h"
#include "sim/drawing.h"

struct ghost { /* What is remembered of a log. */
    uint64_t newest_epoch;
    uint64_t unclean_epoch;
    uint64_t committed_end;
    uint64_t committed_entry; /* The fingerprint of the last committed entry. */
    bool is_deleted;          /* A leader has deleted that entry, so followers cannot compare it. */
    uint64_t leadership;      /* The one that was seen last; 0: none. */
    uint64_t leader_commit;   /* Of that one. */
};

/* What else is remembered of a log, in a map. */
enum key {
    LEADER,   /* By epoch: its node + 1. */
    ENTRY,    /* By index: the fingerprint of the committed entry. */
    COMPARED, /* By incarnation of a node: the index up to which its commits were compared. */
    COMMIT,   /* By earlier leadership: its commit. */
};

struct sim_promises { /* Of a group. */
    /* The check that verifies each; NULL: none. */
    struct sim_checker *one_leader, *matching, *commit_kept, *leader_complete, *commit_monotonic;
    struct ghost *logs;
    size_t log_capacity;
    struct sim_ghost_map map; /* Values plus 1. */
};

struct replica {
    struct sim_env *env;
    uint32_t log;
    struct sim_log_view view;
};

static uint64_t get(const struct replica *r, enum key key, uint64_t by)
{
    const uint64_t kept =
        sim_ghost_get(&r->env->checks->promises->map, (uint64_t)key << 32 | r->log, by);
    return kept ? kept - 1 : 0;
}

static void put(const struct replica *r, enum key key, uint64_t by, uint64_t value)
{
    (void)sim_ghost_put(r->env->world, &r->env->checks->promises->map, (uint64_t)key << 32 | r->log,
                        by, value + 1);
}

/* Only `name` is of use: that on the page, or else the log's noun and number. */
static struct sim_drawn_log named(const struct replica *r)
{
    const struct sim_node_kind *kind = r->env->kind;
    struct sim_drawn_log log = {0};
    if (!kind->drawing || !kind->drawing->partition ||
        !kind->drawing->partition(r->env->state, r->log, &log) || !log.name[0]) {
        (void)snprintf(log.name, sizeof log.name, "%s %" PRIu32, kind->logs->noun, r->log);
    }
    return log;
}

#define VIOLATE(checker, r, format, ...)                                                           \
    sim_checker_violate(checker, (r)->env->id, "%s: %s " format, named(r).name,                    \
                        sim_checker_name(checker, (r)->env->id), __VA_ARGS__)

/* False if the node is down or has no such log. */
static bool open_replica(struct replica *r, struct sim_env *env, uint32_t number)
{
    r->env = env;
    r->log = number;
    return env->up && !env->checks->nodes[env->id].failed &&
           env->kind->logs->view(env->state, number, &r->view);
}

#define COMPACTED UINT64_MAX /* A fingerprint. */

/* Identifies an entry; 0 if the log lacks it. */
static uint64_t fingerprint(struct replica *r, uint64_t index)
{
    struct sim_entry_id id = {0, 0};
    const bool has = index >= r->view.first && index < r->view.end &&
                     r->env->kind->logs->entry(r->env->state, r->env, r->log, index, &id);
    if (has && id.term == SIM_TERM_COMPACTED) {
        return COMPACTED;
    }
    return has ? ((id.digest + id.term * UINT64_C(0x9e3779b97f4a7c15)) & INT64_MAX) + 1 : 0;
}

static bool differ(uint64_t a, uint64_t b)
{
    return a != b && (!a || !b || (a != COMPACTED && b != COMPACTED));
}

static uint64_t incarnation(const struct replica *r)
{
    return (uint64_t)r->env->incarnation * SIM_NODES_MAX + r->env->id;
}

static void check_one_leader(struct sim_checker *checker, struct replica *r)
{
    const uint64_t other = get(r, LEADER, r->view.epoch);
    if (other == r->env->id + 1) {
        return;
    }
    sim_checker_exercise(checker);
    if (other) {
        VIOLATE(checker, r, "and %s are both leader in epoch %" PRIu64,
                sim_checker_name(checker, (uint32_t)other - 1), r->view.epoch);
    }
    put(r, LEADER, r->view.epoch, r->env->id + 1);
}

static bool are_stored_alike(const struct replica *a, const struct replica *b, uint64_t first)
{
    const struct sim_logs *logs = a->env->kind->logs;
    const void *const states[] = {a->env->state, b->env->state};
    const struct sim_env *const envs[] = {a->env, b->env};
    return logs->stored_alike && logs->stored_alike(states, envs, a->log, first);
}

/* Compare a follower's last `count` entries with its leader's, if that still leads in its epoch. */
static void check_matching(struct sim_checker *checker, struct replica *r, uint64_t count)
{
    struct replica leader;
    if (r->view.leader == SIM_NOBODY || r->view.leader == r->env->id ||
        !open_replica(&leader, &r->env->world->nodes[r->view.leader], r->log) ||
        leader.view.leader != r->view.leader || leader.view.epoch != r->view.epoch) {
        return;
    }
    const uint64_t first = r->view.first > leader.view.first ? r->view.first : leader.view.first;
    if (count > 1 && are_stored_alike(r, &leader, first)) {
        count = 1;
    }
    for (uint64_t end = r->view.end; end > first && count-- > 0; end--) {
        const uint64_t own = fingerprint(r, end - 1);
        sim_checker_exercise(checker);
        if (!own || differ(own, fingerprint(&leader, end - 1))) {
            VIOLATE(checker, r, "follows %s, but their logs differ at position %" PRIu64,
                    sim_checker_name(checker, r->view.leader), end - 1);
            return;
        }
    }
}

static void check_commit_kept(struct sim_checker *checker, struct replica *r)
{
    const uint64_t compared = get(r, COMPARED, incarnation(r));
    for (uint64_t i = compared > r->view.first ? compared : r->view.first; i < r->view.commit;
         i++) {
        const uint64_t known = get(r, ENTRY, i);
        const uint64_t own = fingerprint(r, i);
        sim_checker_exercise(checker);
        if (known && differ(known, own)) {
            VIOLATE(checker, r,
                    "commits an entry at position %" PRIu64
                    ", where a different entry was already committed",
                    i);
        }
        put(r, ENTRY, i, own == COMPACTED ? known : own);
    }
    put(r, COMPARED, incarnation(r), r->view.commit);
}

static void check_leader_complete(struct sim_checker *checker, struct replica *r,
                                  struct ghost *ghost)
{
    const struct sim_log_view *v = &r->view;
    const uint64_t newest = ghost->newest_epoch;
    uint64_t end = ghost->committed_end;
    /* A node with old metadata may still lead in an epoch that is over. */
    const bool lacks =
        v->epoch >= newest && end > v->first &&
        (ghost->is_deleted ? v->end < end
                           : differ(fingerprint(r, end - 1), ghost->committed_entry));
    ghost->is_deleted |= v->epoch >= newest && end <= v->first;
    const bool waived = v->epoch > newest && v->unclean;
    if (v->epoch > newest) {
        ghost->newest_epoch = v->epoch;
        if (waived) {
            ghost->unclean_epoch = v->epoch;
        } else if (end > 0) {
            sim_checker_exercise(checker);
        }
    }
    if (lacks && !waived) {
        VIOLATE(checker, r,
                "is leader in epoch %" PRIu64 ", but lacks the committed entry %" PRIu64
                "; its log ends at %" PRIu64,
                v->epoch, end - 1, v->end);
    }
    if (lacks) {
        end = 0;
        ghost->committed_end = 0;
    }
    /* An unclean election also voids what earlier leaders still commit. */
    if (v->commit > end && v->commit > v->first && v->epoch >= ghost->unclean_epoch) {
        ghost->committed_end = v->commit;
        ghost->is_deleted = false;
        ghost->committed_entry = fingerprint(r, v->commit - 1);
    }
}

static void check_commit_monotonic(struct sim_checker *checker, struct replica *r,
                                   struct ghost *ghost)
{
    const struct sim_log_view *v = &r->view;
    sim_checker_exercise(checker);
    if (v->commit < v->first || v->commit > v->end) {
        VIOLATE(checker, r,
                "has committed up to position %" PRIu64 ", but its log spans only %" PRIu64
                " to %" PRIu64,
                v->commit, v->first, v->end);
    } else if (v->leader == r->env->id) {
        if (v->commit < ghost->leader_commit) {
            VIOLATE(checker, r,
                    "is leader, and its commit position goes back from %" PRIu64 " to %" PRIu64,
                    ghost->leader_commit, v->commit);
        }
        ghost->leader_commit = v->commit;
    }
}

/* A leadership is that of one incarnation of a node in one epoch. False if it was seen last. */
static bool switch_leadership(const struct replica *r, struct ghost *ghost)
{
    const uint64_t leadership = incarnation(r) << 32 ^ r->view.epoch;
    if (leadership == ghost->leadership) {
        return false;
    }
    put(r, COMMIT, ghost->leadership, ghost->leader_commit);
    ghost->leadership = leadership;
    ghost->leader_commit = get(r, COMMIT, leadership);
    return true;
}

void sim_log_moved(struct sim_env *env, uint32_t log)
{
    struct sim_promises *p = env->checks->promises;
    struct replica r;
    if (!p || !open_replica(&r, env, log)) {
        return;
    }
    if (log >= p->log_capacity && !sim_arena_grow(env->world->arena, &p->logs, &p->log_capacity,
                                                  (size_t)log + 1, sizeof *p->logs)) {
        env->world->out_of_memory = true;
        return;
    }
    const bool leads = r.view.leader == env->id;
    if (leads && switch_leadership(&r, &p->logs[log]) && p->one_leader) {
        check_one_leader(p->one_leader, &r);
    }
    if (leads && p->leader_complete) {
        check_leader_complete(p->leader_complete, &r, &p->logs[log]);
    }
    if (!leads && p->matching) {
        check_matching(p->matching, &r, 1); /* A missed divergence is at the end. */
    }
    if (p->commit_kept) {
        check_commit_kept(p->commit_kept, &r);
    }
    if (p->commit_monotonic) {
        check_commit_monotonic(p->commit_monotonic, &r, &p->logs[log]);
    }
}

static void assign(struct sim_checker **verifier, struct sim_checker *checker, bool named)
{
    if (named) {
        assert(!*verifier); /* Two checks name the same promise. */
        *verifier = checker;
    }
}

void sim_promises_add(struct sim_checks *checks, struct sim_checker *checker, uint32_t promises)
{
    if (!checks->promises) {
        checks->promises = sim_world_alloc(checks->world, sizeof *checks->promises);
    }
    struct sim_promises *p = checks->promises;
    if (p) {
        assign(&p->one_leader, checker, promises & SIM_PROMISE_ONE_LEADER);
        assign(&p->matching, checker, promises & SIM_PROMISE_MATCHING);
        assign(&p->commit_kept, checker, promises & SIM_PROMISE_COMMIT_KEPT);
        assign(&p->leader_complete, checker, promises & SIM_PROMISE_LEADER_COMPLETE);
        assign(&p->commit_monotonic, checker, promises & SIM_PROMISE_COMMIT_MONOTONIC);
    }
}

/* Log by log, so that the leader's stays in the processor's cache. */
void sim_promises_finish(struct sim_checks *checks)
{
    struct sim_checker *checker = checks->promises ? checks->promises->matching : NULL;
    bool exists = checker != NULL;
    for (uint32_t i = 0; exists; i++) {
        exists = false;
        for (uint32_t n = 0; n < checks->group.node_count; n++) {
            struct sim_env *env = &checks->world->nodes[checks->group.first_node + n];
            const bool known =
                sim_checker_state(checker, env->id) && i < env->kind->logs->count(env->state);
            struct replica r;
            if (known && open_replica(&r, env, i)) {
                check_matching(checker, &r, UINT64_MAX);
            }
            exists = exists || known;
        }
    }
}
