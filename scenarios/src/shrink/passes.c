/* The order of the passes. What makes runs short comes first; every round tries more other seeds
 * for a change that does not fail with its own, since removing something changes the random
 * outcomes of the rest. */
#include <stdlib.h>

#include "scenarios/src/shrink/shrink.h"

void shrink_size(const struct sim_plan *plan, const struct shrink_failure *failure,
                 struct shrink_size *size)
{
    *size = (struct shrink_size){.faults = plan->fault_count,
                                 .fates = plan->fate_count,
                                 .operations = failure->operations,
                                 .duration_ns = plan->duration_ns};
    for (uint32_t i = 0; i < plan->node_count; i++) {
        size->nodes += plan->nodes[i].kind != NULL;
        size->clients += plan->nodes[i].kind == NULL;
    }
}

void shrink_measure(struct shrink *s)
{
    struct shrink_watch watch;
    struct sim_world *world;
    size_t faults = s->best.fault_count;
    if (shrink_watch(s, 0, &watch, &world)) {
        (void)sim_world_faults(world, &faults);
    }
    free(watch.records);
    shrink_size(&s->best, &s->failure, &s->before);
    s->before.faults = (uint32_t)faults;
}

/* ---- From one failing run ------------------------------------------------------------------- */

/* Checks that heal the cluster at the end of the run, as a bit set. */
enum { HEALS_LIVENESS = 1, HEALS_CONVERGENCE = 2, HEALS_ALL = 3 };

/* Leave the target and those that heal. */
static void keep_checks(const struct shrink *s, struct sim_plan *plan, uint32_t healing)
{
    const struct sim_plan_check *target = shrink_target_of(s, plan);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (c == target || (c->check == SIM_CHECK_LIVENESS && (healing & HEALS_LIVENESS)) ||
            (c->check == SIM_CHECK_CONVERGENCE && (healing & HEALS_CONVERGENCE))) {
            plan->checks[kept++] = *c;
        }
    }
    plan->check_count = kept;
}

static bool try_checks(struct shrink *s, uint32_t healing, uint64_t settle_ns)
{
    struct sim_plan candidate;
    if (!shrink_copy(s, &candidate)) {
        return false;
    }
    keep_checks(s, &candidate, healing);
    if (candidate.check_count == s->best.check_count && settle_ns == s->best.settle_ns) {
        sim_plan_release(&candidate); /* Nothing can be removed. */
        return false;
    }
    candidate.settle_ns = settle_ns;
    return shrink_try(s, &candidate);
}

/* Keep only the target's check, and those checks that heal the cluster at the end of the run
 * without which it does not fail. */
static void only_target(struct shrink *s)
{
    const uint64_t settle_ns = s->best.settle_ns;
    const uint32_t target = shrink_target_of(s, &s->best)->check;
    uint32_t present = sim_plan_checks(&s->best, SIM_CHECK_LIVENESS) ? HEALS_LIVENESS : 0;
    present |= sim_plan_checks(&s->best, SIM_CHECK_CONVERGENCE) ? HEALS_CONVERGENCE : 0;
    present &= target == SIM_CHECK_LIVENESS      ? ~(uint32_t)HEALS_LIVENESS
               : target == SIM_CHECK_CONVERGENCE ? ~(uint32_t)HEALS_CONVERGENCE
                                                 : HEALS_ALL;
    bool kept = try_checks(s, 0, 0);
    for (uint32_t healing = 0; !kept && healing <= HEALS_ALL && settle_ns > 0; healing++) {
        kept = (healing & ~present) == 0 && try_checks(s, healing, settle_ns);
    }
}

/* True if the pass has kept a change. */
static bool pass(struct shrink *s, const char *name, void (*run)(struct shrink *s))
{
    const uint64_t kept = s->kept;
    s->pass = name;
    if (!shrink_is_over(s)) {
        run(s);
    }
    return s->kept > kept;
}

static bool round_of_passes(struct shrink *s)
{
    bool smaller = pass(s, "clients", shrink_scripts);
    smaller = pass(s, "operations", shrink_script) || smaller;
    smaller = pass(s, "faults", shrink_faults) || smaller;
    /* Steps that move to another client count only if a client goes. */
    const uint32_t node_count = s->best.node_count;
    smaller = (pass(s, "clients", shrink_sessions) && s->best.node_count < node_count) || smaller;
    smaller = pass(s, "nodes", shrink_nodes) || smaller;
    smaller = pass(s, "settings", shrink_knobs) || smaller;
    return pass(s, "time", shrink_time) || smaller;
}

static void rounds(struct shrink *s, uint32_t luck)
{
    s->luck = luck;
    for (int again = 0; again < 3 && round_of_passes(s) && !shrink_is_over(s); again++) {
    }
}

static void begin(struct shrink *s)
{
    s->luck = 0;
    (void)pass(s, "checks", only_target);
    (void)pass(s, "chance", shrink_concrete);
    (void)pass(s, "leaps", shrink_leap);
    (void)pass(s, "clients", shrink_workloads);
    rounds(s, 0);
    rounds(s, 3);
}

/* ---- From others ---------------------------------------------------------------------------- */

#define CAUSES_SMALL 10 /* What a person reads at a glance. */
#define OPERATIONS_SMALL 20
#define STARTS_MAX 4    /* If the result is larger, try this many other failing seeds, */
#define START_SEEDS 500 /* among so many. */

/* A fault weighs more than an operation. */
static uint64_t weight(const struct shrink *s)
{
    return 2 * (s->best.fault_count + s->best.fate_count) + s->failure.operations;
}

bool shrink_is_small(const struct shrink *s)
{
    return s->best.fault_count + s->best.fate_count <= CAUSES_SMALL &&
           s->failure.operations <= OPERATIONS_SMALL;
}

static bool start_with(struct shrink *s, uint64_t seed)
{
    struct sim_plan candidate;
    s->luck = 0;
    s->pass = "other seeds";
    if (seed == s->original_seed || sim_plan_copy(&candidate, &s->original->plan) != SIM_OK) {
        return false;
    }
    candidate.seed = seed;
    return shrink_try(s, &candidate);
}

/* Exchange the best of `s` for that of the branch, and write it. */
static void shrink_take(struct shrink *s, struct shrink *branch)
{
    const struct sim_plan old = s->best;
    s->best = branch->best;
    s->failure = branch->failure;
    branch->best = old;
    (void)shrink_write(s);
}

/* Some failures depend on many coincidences of their run, and stay large. With another seed of the
 * same scenario, the same check may fail for simpler reasons. */
static void start_elsewhere(struct shrink *s)
{
    struct shrink branch;
    uint32_t starts = 0;
    if (!shrink_branch(s, &branch)) {
        return;
    }
    for (uint64_t seed = 1; seed <= START_SEEDS && starts < STARTS_MAX && !shrink_is_small(s) &&
                            !shrink_is_over(&branch);
         seed++) {
        if (start_with(&branch, seed)) {
            starts++;
            begin(&branch);
            if (weight(&branch) < weight(s)) {
                shrink_take(s, &branch);
            }
        }
    }
    shrink_join(s, &branch, false);
}

void shrink_all(struct shrink *s)
{
    begin(s);
    if (!shrink_is_small(s)) {
        start_elsewhere(s);
    }
    rounds(s, 10);
    rounds(s, 30);
    s->pass = "messages";
    if (shrink_fates(s)) {
        rounds(s, 10); /* With deterministic links, more may be removed. */
    }
    s->luck = 10;
    (void)pass(s, "checks", only_target);
    (void)pass(s, "round numbers", shrink_round);
    (void)pass(s, "words", shrink_tidy);
}

/* ---- Branches ------------------------------------------------------------------------------- */

/* Branches: a series of changes that may fail is tried on a copy, so that the file and the best
 * stay unchanged until it succeeds. */

bool shrink_branch(struct shrink *s, struct shrink *branch)
{
    *branch = *s;
    branch->out = NULL;
    branch->best = (struct sim_plan){.seed = 0};
    return shrink_copy(s, &branch->best);
}

void shrink_join(struct shrink *s, struct shrink *branch, bool keep)
{
    if (keep) {
        shrink_take(s, branch);
    }
    sim_plan_release(&branch->best);
    s->steps = branch->steps;
    s->tries = branch->tries;
    s->kept = branch->kept;
    s->runs = branch->runs;
    if (branch->problem[0]) {
        memcpy(s->problem, branch->problem, sizeof s->problem);
    }
}
