#include "cli/hunt/lasting.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

#include "cli/hunt/mild.h"
#include "cli/hunt/tree.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/text.h"
#include "sim/world/tests.h"

#define RUN_COST 500            /* Of creating a world, in events. */
#define PROGRAM_RUN_COST 500000 /* Of a run with real programs. */
#define HITS_ENOUGH 10          /* To compare two scenarios. */
#define HITS_FINAL 40
#define PRICE_ENOUGH 40000 /* The whole test then takes about 0.2 s. */
#define PRICE_HIGH 400000  /* And at this price about 2 s. */
#define SEEDS_MIN 10
#define SEEDS_MAX 20000
#define STALE_CHANGES_MAX 60

/* The runs of one scenario. */
struct sample {
    uint64_t runs;
    uint64_t hits;
    uint64_t cost;
    uint64_t failing_seed;
    uint64_t events;                       /* Of the last run. */
    bool varies;                           /* Not all runs had the same number of events. */
    uint64_t tested;                       /* Runs in which the check held at least once, */
    uint64_t served;                       /* that served an operation, */
    uint64_t faults[SIM_FAULT_KIND_COUNT]; /* and that had each kind of fault. */
    bool tied[SIM_FAULT_KIND_COUNT];       /* A fault of this kind waits for a call, */
    bool rare[SIM_FAULT_KIND_COUNT];       /* which a correct system may never make. */
};

struct climb {
    struct lasting *lasting;
    struct runner runner;
    struct sim_rng rng;
    uint64_t spent;
    uint64_t next_seed; /* No seed is used twice, so that no scenario is fitted to its seeds. */
    cJSON *best;        /* It fails with its own seed. */
    struct sample of_best;
};

/* ---- Measuring ------------------------------------------------------------------------------- */

static void count_run(struct climb *c, const struct sim_world *world, struct sample *sample)
{
    const struct sim_plan *plan = sim_world_plan(world);
    struct sim_metrics metrics;
    const bool hit = outcome_repeats(world, c->lasting->failure);
    bool tested = false;
    for (const struct sim_plan_check *p = plan->checks; p < plan->checks + plan->check_count; p++) {
        const struct sim_check_state *state = sim_world_check(world, p->group, p->check);
        tested |= state->exercised > state->violated &&
                  sim_check_is_called(plan, p, c->lasting->failure->check.text);
    }
    sim_world_metrics(world, &metrics);
    for (uint32_t kind = 0; kind < SIM_FAULT_KIND_COUNT; kind++) {
        sample->faults[kind] += metrics.faults_of_kind[kind] > 0;
    }
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *f = &plan->faults[i];
        sample->tied[f->kind] |= f->tie.present;
        sample->rare[f->kind] |= f->tie.present && f->tie.call == SIM_CALL_TRUNCATE;
    }
    sample->varies |= sample->runs > 0 && sample->events != sim_world_events(world);
    sample->events = sim_world_events(world);
    sample->tested += tested;
    sample->served += metrics.operations_ok > 0;
    sample->hits += hit;
    sample->failing_seed = hit ? sim_world_seed(world) : sample->failing_seed;
}

/* Add runs to a sample until it has `hits` failures, or until they have cost `cost_max`. */
static void measure(struct climb *c, const cJSON *tree, uint64_t hits, uint64_t cost_max,
                    struct sample *sample)
{
    struct scenario scenario;
    struct sim_world *world;
    uint64_t wall_ns;
    const uint64_t until = c->spent + cost_max;
    const bool loads = tree_load(&scenario, tree, c->lasting->origin);
    c->spent += RUN_COST;
    while (loads && sample->hits < hits && c->spent < until && !interrupt_signal) {
        (void)runner_run(&c->runner, &scenario.plan, c->next_seed++, NULL, &world, &wall_ns);
        if (!c->runner.world) {
            break;
        }
        const uint64_t cost = sim_plan_takes_snapshots(&scenario.plan)
                                  ? RUN_COST + sim_world_events(world)
                                  : PROGRAM_RUN_COST;
        count_run(c, world, sample);
        sample->runs++;
        sample->cost += cost;
        c->spent += cost;
        if (progress_is_due()) {
            progress_show("%s a test for %s: %" PRIu64 " of %" PRIu64 " seeds fail",
                          progress_bar(c->spent, c->lasting->budget + cost).text,
                          c->lasting->failure->check.text, c->of_best.hits, c->of_best.runs);
        }
    }
    runner_forget(&c->runner);
    scenario_release(&scenario);
}

/* The cost of a failure; it is less if the share is higher, or if runs are shorter. */
static uint64_t price(const struct sample *sample)
{
    return sample->hits ? sample->cost / sample->hits : UINT64_MAX / 4;
}

/* Take ownership of a scenario, and keep it if it is better. A smaller one may be a little worse,
 * or twice as dear while failures stay cheap: else noise keeps faults that the bug does not need.
 */
static bool try_tree(struct climb *c, cJSON *tree, bool smaller, uint64_t cost_max)
{
    struct sample sample = {0};
    const uint64_t best = price(&c->of_best);
    const uint64_t limit = best + (!smaller ? 0 : best <= PRICE_ENOUGH ? best : best / 4);
    const uint64_t step = limit < cost_max / 2 ? 2 * limit : cost_max;
    /* Stop as soon as it lags behind. */
    for (uint64_t runs = UINT64_MAX; sample.hits < HITS_ENOUGH && sample.cost < cost_max &&
                                     sample.runs != runs &&
                                     (!sample.runs || price(&sample) <= limit);) {
        runs = sample.runs;
        measure(c, tree, HITS_ENOUGH, step, &sample);
    }
    if (sample.hits == 0 || price(&sample) > limit || (sample.hits < 2 && c->of_best.hits > 0)) {
        cJSON_Delete(tree);
        return false;
    }
    cJSON_Delete(c->best);
    c->best = tree;
    c->of_best = sample;
    tree_set_seed(tree, sample.failing_seed);
    return true;
}

/* ---- Changes --------------------------------------------------------------------------------- */

bool lasting_needs(const cJSON *fault)
{
    return tree_get(fault, "heal") || tree_get(fault, "restart") || tree_get(fault, "join") ||
           (tree_get(fault, "admin") && !tree_get(fault, "for"));
}

/* A fault that ends and destroys nothing can hit other nodes, and can repeat. NULL if it is not. */
static cJSON *passing_action(const cJSON *fault)
{
    static const char *const keys[] = {"crash",     "kill", "pause", "isolate",
                                       "partition", "link", "hold"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        if (tree_get(fault, keys[i]) && tree_get(fault, "for")) {
            return tree_get(fault, keys[i]);
        }
    }
    return NULL;
}

static bool scale(struct climb *c, cJSON *object, const char *key)
{
    static const uint64_t percents[] = {30, 60, 160, 300};
    cJSON *inner = tree_get(object, key);
    if (tree_get(inner, "exponential")) {
        return scale(c, inner, "exponential");
    }
    const uint64_t time_ns = tree_time(object, key, 0);
    if (time_ns >= 1000) {
        tree_set_time(object, key, tree_round(time_ns / 100 * percents[sim_rng_u32(&c->rng) % 4]));
    }
    return time_ns >= 1000;
}

static const char *const roles[] = {"leader", "follower", "any"};

/* Let a selector name a role of the same group, in place of a name or another role. */
static bool set_role(const struct climb *c, cJSON *nodes, const char *role)
{
    char text[2 * SIM_NAME_MAX] = "";
    const char *old = cJSON_GetStringValue(nodes);
    const char *group = old ? strchr(old, ':') : NULL;
    if (!old || (!group && cJSON_GetArraySize(tree_get(c->best, "nodes")) > 1) ||
        strncmp(old, "zone:", 5) == 0 || strncmp(old, "region:", 7) == 0) {
        return false;
    }
    SIM_APPEND(text, "%s%s", role, group ? group : "");
    return strcmp(text, old) != 0 && cJSON_SetValuestring(nodes, text);
}

static bool change_role(struct climb *c, cJSON *action)
{
    cJSON *nodes = cJSON_IsString(action) ? action : tree_pick(&c->rng, action);
    return cJSON_IsString(nodes) && set_role(c, nodes, roles[sim_rng_u32(&c->rng) % 3]);
}

static bool repeat(cJSON *fault)
{
    if (tree_get(fault, "every") && !tree_get(fault, "times")) {
        return false;
    }
    cJSON_DeleteItemFromObjectCaseSensitive(fault, "times");
    tree_set_time(fault, "every", tree_time(fault, "every", 2 * tree_time(fault, "for", 0)));
    return true;
}

/* Is it a fault that the end of the run does not heal, and does it end by itself before then? */
static bool ends_in_time(const cJSON *tree, const cJSON *fault)
{
    const uint64_t every_ns = tree_time(fault, "every", 0);
    const cJSON *times = tree_get(fault, "times");
    const uint64_t repeats = cJSON_IsNumber(times) ? (uint64_t)times->valueint - 1 : 0;
    return (tree_get(fault, "link") || tree_get(fault, "disk") || tree_get(fault, "leave") ||
            tree_get(fault, "admin")) &&
           tree_get(fault, "for") && (times || every_ns == 0) &&
           tree_time(fault, "at", 0) + repeats * every_ns + tree_time(fault, "for", 0) <
               tree_time(tree, "duration", 0);
}

/* One random change, perhaps of `fault`; false if it does not apply. */
static bool change_one(struct climb *c, cJSON *tree, cJSON *fault)
{
    cJSON *rule = tree_get(tree, "swarm");
    rule = cJSON_IsArray(rule) ? tree_pick(&c->rng, rule) : rule;
    cJSON *action = passing_action(fault);
    switch (sim_rng_u32(&c->rng) % 9) {
    case 0:
    case 1:
        return scale(c, fault, "every") &&
               tree_time(fault, "every", 0) > tree_time(fault, "for", 0);
    case 2:
        return scale(c, fault, "for") &&
               tree_time(fault, "every", SIM_NEVER) > tree_time(fault, "for", 0);
    case 3:
        /* The system may need the time before or after a single fault. */
        return tree_get(fault, "every") && scale(c, fault, "at");
    case 4:
        return action && change_role(c, action);
    case 5:
        return action && repeat(fault);
    case 6:
        return scale(c, tree_pick(&c->rng, tree_get(tree, "clients")), "think");
    case 7:
        return scale(c, rule, sim_rng_u32(&c->rng) & 1 ? "every" : "length");
    default:
        if (!rule || cJSON_IsNumber(tree_get(rule, "off"))) {
            return false;
        }
        tree_set(rule, "off", cJSON_CreateNumber(0));
        return true;
    }
}

static bool change(struct climb *c, cJSON *tree)
{
    cJSON *fault = tree_pick(&c->rng, tree_get(tree, "faults"));
    const bool must_end = ends_in_time(tree, fault);
    return change_one(c, tree, lasting_needs(fault) ? NULL : fault) &&
           (!must_end || ends_in_time(tree, fault));
}

/* Remove each element of a list that the failure does not need. */
static void thin_out(struct climb *c, const char *key, uint64_t until, uint64_t cost_max)
{
    const cJSON *list = tree_get(c->best, key);
    const int kept = strcmp(key, "clients") == 0;
    for (int i = cJSON_IsArray(list) ? cJSON_GetArraySize(list) : 0;
         i-- > kept && c->spent < until;) {
        if (!lasting_needs(cJSON_GetArrayItem(tree_get(c->best, key), i))) {
            cJSON *tree = cJSON_Duplicate(c->best, true);
            cJSON_DeleteItemFromArray(tree_get(tree, key), i);
            (void)try_tree(c, tree, true, cost_max);
        }
    }
}

/* Is it a single node's name, such as n2? */
static bool is_name(const cJSON *nodes)
{
    const char *text = cJSON_GetStringValue(nodes);
    return text && text[0] && isdigit((unsigned char)text[strlen(text) - 1]);
}

/* A fault of a named node gets the first role with which failures stay about as cheap. */
static void prefer_roles(struct climb *c, uint64_t until, uint64_t cost_max)
{
    for (int i = 0; i < cJSON_GetArraySize(tree_get(c->best, "faults")); i++) {
        for (size_t r = 0; r < sizeof roles / sizeof *roles && c->spent < until; r++) {
            cJSON *tree = cJSON_Duplicate(c->best, true);
            cJSON *nodes = passing_action(cJSON_GetArrayItem(tree_get(tree, "faults"), i));
            if (is_name(nodes) && set_role(c, nodes, roles[r])) {
                (void)try_tree(c, tree, true, cost_max);
            } else {
                cJSON_Delete(tree);
            }
        }
    }
}

static void improve(struct climb *c, uint64_t until)
{
    const uint64_t cost_max = c->lasting->budget / 16;
    thin_out(c, "faults", until, cost_max);
    thin_out(c, "swarm", until, cost_max);
    thin_out(c, "clients", until, cost_max);
    prefer_roles(c, until, cost_max);
    for (uint32_t stale = 0, draws = 0;
         c->spent < until && stale < STALE_CHANGES_MAX && draws < 2000 &&
         c->of_best.hits * 10 <= c->of_best.runs * 8 && price(&c->of_best) > PRICE_ENOUGH &&
         !interrupt_signal;
         draws++) {
        cJSON *tree = cJSON_Duplicate(c->best, true);
        if (!change(c, tree)) {
            cJSON_Delete(tree);
        } else if (try_tree(c, tree, false, cost_max)) {
            stale = 0;
        } else if (++stale % 4 == 0) { /* The best may have been lucky. */
            measure(c, c->best, c->of_best.hits + HITS_ENOUGH / 2, cost_max / 2, &c->of_best);
        }
    }
    if (price(&c->of_best) <= PRICE_ENOUGH) { /* Its share is now known better. */
        measure(c, c->best, HITS_FINAL, cost_max, &c->of_best);
        thin_out(c, "faults", until, cost_max);
    }
}

/* ---- The test -------------------------------------------------------------------------------- */

/* The scenario with only the one check, which it expects to hold. A limit stays as it is. */
static cJSON *narrow(const struct lasting *lasting, const cJSON *start)
{
    static const char *const dropped[] = {"lesson", "steps",  "answer",           "matrix",
                                          "report", "checks", "expect_over_seeds"};
    struct scenario scenario;
    struct sim_measure measure;
    cJSON *tree = cJSON_Duplicate(start, true);
    const bool loads = tree_load(&scenario, start, lasting->origin);
    const bool is_limit =
        loads && sim_measure_find(&scenario.plan, lasting->failure->check.text, &measure);
    if (loads && scenario.plan.settle_ns > 0) {
        tree_set_time(tree, "settle", scenario.plan.settle_ns);
    }
    cJSON *limit =
        cJSON_Duplicate(tree_get(tree_get(tree, "expect"), lasting->failure->check.text), true);
    for (size_t i = 0; i < sizeof dropped / sizeof *dropped; i++) {
        cJSON_DeleteItemFromObjectCaseSensitive(tree, dropped[i]);
    }
    cJSON_DeleteItemFromObjectCaseSensitive(tree, "expect");
    cJSON *checks = tree_array(tree, "checks");
    if (is_limit) {
        tree_set(tree_object(tree, "expect"), lasting->failure->check.text,
                 cJSON_Duplicate(limit, true));
    } else {
        (void)cJSON_AddItemToArray(checks, cJSON_CreateString(lasting->failure->check.text));
    }
    if (!tree_lists(checks, "crash_free")) {
        (void)cJSON_AddItemToArray(checks, cJSON_CreateString("crash_free"));
    }
    /* The failure may need the healing or the final reads of other checks. */
    for (uint32_t i = 0; loads && i < scenario.plan.check_count; i++) {
        const struct sim_plan_check *c = &scenario.plan.checks[i];
        const struct sim_check_name name = sim_check_name(&scenario.plan, c->group, c->check);
        if (sim_check_heals(&scenario.plan, c) && !tree_lists(checks, name.text)) {
            (void)cJSON_AddItemToArray(checks, cJSON_CreateString(name.text));
        }
    }
    cJSON_Delete(limit);
    scenario_release(&scenario);
    return tree;
}

/* A failure that needs an exact latency does not last, so each becomes a range around it. */
static cJSON *loosen(cJSON *tree)
{
    const cJSON *links = tree_get(tree_get(tree, "topology"), "links");
    for (cJSON *rule = links ? links->child : NULL; rule; rule = rule->next) {
        const uint64_t ns = tree_time(rule, "latency", 0);
        if (ns > 0) {
            tree_set(rule, "latency", tree_range(ns - ns / 5, tree_round(ns + ns / 4)));
        }
    }
    return tree;
}

/* The seeds that miss the bug with a probability below 1 in 1,000. The share is taken two standard
 * errors too low, and a third lower again, because later versions run differently. */
static uint64_t seeds_needed(const struct sample *sample)
{
    uint64_t root = 0; /* In hundredths, as is `hits`. */
    while (root * root < 10000 * sample->hits) {
        root++;
    }
    /* The square root of a count has a standard error of 1/2. */
    const uint64_t hits = root > 100 ? (root - 101) * (root - 101) / 100 : 0;
    /* (1 - p)^n < e^-pn, and e^-7 < 1/1000. */
    const uint64_t seeds = hits ? (2100 * sample->runs + 2 * hits - 1) / (2 * hits) : UINT64_MAX;
    return seeds < SEEDS_MIN ? SEEDS_MIN : seeds;
}

static void demand(cJSON *test, const char *name, const char *key, const char *share)
{
    tree_set(tree_object(tree_object(test, "expect_over_seeds"), name), key,
             cJSON_CreateString(share));
}

/* The test is vacuous unless what happened with the bug still happens. A common fault must keep a
 * quarter of its share. But a fix may change much of what the system does, so the test demands only
 * what it did in nearly all runs, and only of one seed. */
static void demand_situation(cJSON *test, const char *check, const struct sample *sample)
{
    const uint64_t nearly_all = sample->runs - sample->runs / 4;
    if (sample->runs == 0) {
        return;
    }
    if (sample->tested >= nearly_all && strstr(check, "lease_safety")) {
        /* Only reads that bypass the log test it, and a fix may send them through the log. */
        demand(test, "read_latency_mean", "> 0s", "> 0%");
    } else if (sample->tested >= nearly_all && !tree_get(test, "expect")) {
        demand(test, check, "holds", "> 0%");
    }
    if (sample->served >= nearly_all) {
        demand(test, "operations_ok", ">= 1", "> 0%");
    }
    for (uint32_t kind = 0; kind < SIM_FAULT_KIND_COUNT; kind++) {
        char name[64] = "";
        char share[32] = "";
        /* Without its disks a correct system may halt, and later faults then find no leader. */
        const bool expected = kind == SIM_FAULT_WIPE || sample->faults[SIM_FAULT_WIPE] == 0;
        if (expected && !sample->rare[kind] && sample->faults[kind] * 4 >= sample->runs) {
            SIM_APPEND(name, "faults_%s", sim_fault_kind_name(kind));
            SIM_APPEND(share, ">= %" PRIu64 "%%", sample->faults[kind] * 25 / sample->runs);
            demand(test, name, ">= 1", sample->tied[kind] ? "> 0%" : share);
        }
    }
}

static void finish(struct lasting *l, cJSON *test, const struct sample *sample, uint64_t seeds_max)
{
    char text[SIM_DETAIL_MAX + 200] = "";
    const uint64_t needed = seeds_needed(sample);
    l->test = test;
    l->runs = sample->runs;
    l->hits = sample->hits;
    l->reliable = needed <= seeds_max && sample->varies;
    l->seeds = needed <= seeds_max ? needed : sample->runs ? seeds_max : 1;
    SIM_APPEND(text, "Regression test of %s", l->failure->check.text);
    tree_set(test, "title", cJSON_CreateString(text));
    text[0] = '\0';
    SIM_APPEND(text, "The check first failed with: %s. ", l->failure->detail);
    if (sample->runs > 0) {
        SIM_APPEND(text, "With the bug, %" PRIu64 " of %" PRIu64 " seeds failed. ", l->hits,
                   l->runs);
    }
    SIM_APPEND(text, "%s",
               l->reliable ? "The test misses the bug in fewer than 1 of 1,000 sweeps."
                           : "After other changes, the test may miss the bug.");
    tree_set(test, "why", cJSON_CreateString(text));
    tree_set(test, "seeds", cJSON_CreateNumber((double)l->seeds));
}

/* A bug that strikes at once ends its runs before anything else happens. Such a test would demand
 * nothing, so a few runs go on to their end. */
static void demand_service(struct climb *c)
{
    struct sample whole = {0};
    c->runner.hunted = NULL;
    measure(c, c->best, HITS_ENOUGH, c->lasting->budget / 16, &whole);
    if (whole.runs > 0 && whole.served == whole.runs) {
        demand(c->best, "operations_ok", ">= 1", "> 0%");
    }
}

static void make_for_tests(struct lasting *l, const cJSON *starts)
{
    char title[sizeof l->failure->check.text + 32] = "";
    mild_make(l, starts);
    SIM_APPEND(title, "Regression test of %s", l->failure->check.text);
    cJSON *const both[] = {l->test, l->mildest};
    for (size_t i = 0; i < 2; i++) {
        tree_set(both[i], "title",
                 cJSON_CreateString(i ? "The mildest faults of a finding" : title));
        tree_set(both[i], "why",
                 cJSON_CreateString(i ? "The test must pass despite these faults."
                                      : l->failure->detail));
        cJSON_DeleteItemFromObjectCaseSensitive(both[i], "expect_over_seeds");
    }
    cJSON *expect = tree_get(l->test, "expect");
    const char *verdict = sim_verdict_name(l->failure->verdict);
    const char *expected = tree_text(expect, l->failure->check.text);
    if (!expected || sim_name_index((const char *const[]){verdict, "holds", "sometimes", NULL},
                                    expected) >= 0) { /* A limit stays. */
        cJSON_DeleteItemFromObjectCaseSensitive(expect, l->failure->check.text);
        tree_set(tree_object(l->mildest, "expect"), l->failure->check.text,
                 cJSON_CreateString(verdict));
    }
    tree_set(l->test, "seeds", cJSON_CreateNumber((double)l->seeds));
}

void lasting_make(struct lasting *lasting, const cJSON *starts)
{
    struct climb c = {
        .lasting = lasting, .next_seed = 1000000, .best = narrow(lasting, starts->child)};
    struct sample final = {0};
    struct scenario scenario;
    const uint64_t budget = lasting->budget;
    const bool loads = tree_load(&scenario, c.best, lasting->origin);
    if (loads && sim_plan_test(&scenario.plan)) {
        scenario_release(&scenario);
        cJSON_Delete(c.best);
        make_for_tests(lasting, starts);
        return;
    }
    const bool slow = loads && !sim_plan_takes_snapshots(&scenario.plan);
    if (loads && budget > 0 && runner_init(&c.runner, &scenario.plan)) {
        c.runner.hunted = lasting->failure->check.text;
        c.runner.stop = &interrupt_signal;
        sim_rng_derive(&c.rng, 1, "lasting");
        const uint64_t each = budget / 4 / (uint64_t)cJSON_GetArraySize(starts);
        for (const cJSON *start = starts->child; start; start = start->next) {
            (void)try_tree(&c, loosen(narrow(lasting, start)), false, each);
        }
        improve(&c, budget * 3 / 4);
        /* To compare two scenarios of a rare failure takes more runs. */
        if (!slow && price(&c.of_best) > PRICE_HIGH) {
            lasting->budget = sim_muldiv64(budget, 4, 1);
            improve(&c, lasting->budget / 4 * 3);
        }
        measure(&c, c.best, HITS_FINAL, lasting->budget / 4, &final);
        demand_situation(c.best, lasting->failure->check.text, &final);
        if (final.runs > 0 && !tree_get(c.best, "expect_over_seeds")) {
            demand_service(&c);
        }
        runner_release(&c.runner);
        progress_end();
    }
    scenario_release(&scenario);
    finish(lasting, c.best, &final, slow ? SEEDS_MAX / 100 : final.hits ? SEEDS_MAX : final.runs);
}
