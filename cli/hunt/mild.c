#include "cli/hunt/mild.h"

#include <inttypes.h>

#include "cli/hunt/tree.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"

#define RUN_COST 2000000 /* In events. */
#define NEIGHBOURS 8     /* A saved test also strikes so many earlier and later packets. */
#define SEEDS (2 * NEIGHBOURS + 1)
#define WIDENING_RUNS 3
#define HALVINGS_MAX 16

/* From the gentlest to the harshest. */
enum kind { DISCONNECT, HOLD, LINK, PAUSE, PARTITION, KILL, CRASH, OTHER };
static const char *const keys[OTHER] = {"disconnect", "hold", "link", "pause",
                                        "partition",  "kill", "crash"};

struct descent {
    struct lasting *lasting;
    cJSON *best;
    uint64_t runs_left;
};

static enum kind kind_of(const cJSON *fault)
{
    enum kind kind = DISCONNECT;
    while (kind < OTHER && !tree_get(fault, keys[kind])) {
        kind++;
    }
    return kind;
}

/* The node that a fault strikes, or the first of its two; NULL if it has another form. */
static const char *target_of(const cJSON *fault)
{
    const enum kind kind = kind_of(fault);
    const cJSON *action = kind == OTHER ? NULL : tree_get(fault, keys[kind]);
    return kind == HOLD || kind == LINK
               ? tree_text(action, "from")
               : cJSON_GetStringValue(cJSON_IsArray(action) ? cJSON_GetArrayItem(action, 0)
                                                            : action);
}

static int count_of(const cJSON *tree)
{
    return cJSON_GetArraySize(tree_get(tree, "faults"));
}

static cJSON *fault_at(const cJSON *tree, int i)
{
    return cJSON_GetArrayItem(tree_get(tree, "faults"), i);
}

/* ---- Trying ---------------------------------------------------------------------------------- */

static bool fails(struct lasting *l, const cJSON *tree)
{
    struct scenario scenario;
    struct runner runner = {0};
    struct sim_world *world = NULL;
    if (tree_load(&scenario, tree, l->origin) && runner_init_watched(&runner, &scenario.plan)) {
        runner.hunted = l->failure->check.text;
        (void)runner_run(&runner, &scenario.plan, scenario.plan.seed, NULL, &world, &(uint64_t){0});
    }
    const bool same = runner.world && outcome_repeats(world, l->failure);
    runner_release(&runner);
    scenario_release(&scenario);
    return same;
}

/* Takes ownership of the tree. */
static bool try_tree(struct descent *d, cJSON *tree)
{
    const bool runs = d->runs_left > 0 && !interrupted();
    const bool kept = runs && fails(d->lasting, tree);
    d->runs_left -= runs;
    d->lasting->tries += runs;
    d->lasting->kept += kept;
    cJSON_Delete(kept ? d->best : tree);
    d->best = kept ? tree : d->best;
    return kept;
}

/* ---- Milder faults --------------------------------------------------------------------------- */

static uint64_t weight_of(const cJSON *tree)
{
    uint64_t weight = 0;
    for (const cJSON *fault = fault_at(tree, 0); fault; fault = fault->next) {
        weight += OTHER + kind_of(fault);
    }
    return weight;
}

static void try_without(struct descent *d, int first, int end)
{
    cJSON *tree = cJSON_Duplicate(d->best, true);
    while (end-- > first) {
        if (!lasting_needs(fault_at(tree, end))) {
            cJSON_DeleteItemFromArray(tree_get(tree, "faults"), end);
        }
    }
    d->lasting->is_unproven |= d->runs_left == 0 || interrupted();
    (void)try_tree(d, tree);
}

/* Later faults go first, because the run stays the same until they begin. */
static void remove_faults(struct descent *d)
{
    for (int size = count_of(d->best); size > 1;) {
        size = (size + 1) / 2;
        for (int end = count_of(d->best); end > 0; end -= size) {
            if (end > size || end < count_of(d->best)) {
                try_without(d, end > size ? end - size : 0, end);
            }
        }
    }
    if (count_of(d->best) == 1) { /* The test may be flaky. */
        try_without(d, 0, 1);
    }
}

/* The other end of a node's link may be spared. */
static bool is_wished(const cJSON *wishes, enum kind kind, enum kind was)
{
    const bool moves_to_link = kind != KILL && (was == PAUSE || was >= KILL);
    return !wishes || (tree_lists(tree_get(wishes, "faults"), keys[kind]) &&
                       !(moves_to_link && tree_get(wishes, "spare")));
}

static bool try_kind(struct descent *d, int i, enum kind kind)
{
    const cJSON *old = fault_at(d->best, i);
    const enum kind was = kind_of(old);
    const bool fits = kind == KILL || tree_text(old, "to");
    if (was == OTHER || kind >= was || !target_of(old) || !fits ||
        !is_wished(d->lasting->wishes, kind, was)) {
        return false;
    }
    cJSON *tree = cJSON_Duplicate(d->best, true);
    cJSON *fault = fault_at(tree, i);
    cJSON_DeleteItemFromObjectCaseSensitive(fault, keys[was]);
    if (kind == HOLD) {
        (void)cJSON_AddStringToObject(tree_object(fault, "hold"), "from", target_of(old));
        (void)cJSON_AddStringToObject(tree_object(fault, "hold"), "to", tree_text(old, "to"));
    } else {
        (void)cJSON_AddStringToObject(fault, keys[kind], target_of(old));
    }
    if (kind == DISCONNECT) {
        cJSON_DeleteItemFromObjectCaseSensitive(fault, "for");
    }
    return try_tree(d, tree);
}

/* To within a factor of two, by bisection. */
static void shorten(struct descent *d, int i)
{
    for (int halvings = HALVINGS_MAX / 2; halvings > 0; halvings /= 2) {
        const uint64_t for_ns = tree_time(fault_at(d->best, i), "for", 0) >> halvings;
        if (for_ns >= SIM_MS) {
            cJSON *tree = cJSON_Duplicate(d->best, true);
            tree_set_time(fault_at(tree, i), "for", tree_round(for_ns));
            (void)try_tree(d, tree);
        }
    }
}

/* ---- A test that lasts ----------------------------------------------------------------------- */

static bool counts_packets(const cJSON *fault)
{
    return tree_get(fault, "to") && cJSON_IsNumber(tree_get(fault, "skip"));
}

/* Changed code sends other packets at other times, so the seeds try the neighbouring ones. Returns
 * the number of the seed that strikes the same packets as before, modulo SEEDS. */
static uint64_t widen(cJSON *tree)
{
    uint64_t earlier = NEIGHBOURS;
    for (const cJSON *fault = fault_at(tree, 0); fault; fault = fault->next) {
        if (counts_packets(fault)) {
            earlier = sim_min(earlier, (uint64_t)tree_get(fault, "skip")->valueint);
        }
    }
    for (cJSON *fault = fault_at(tree, 0); fault; fault = fault->next) {
        const uint64_t at_ns = tree_time(fault, "at", 0);
        if (counts_packets(fault)) {
            const uint64_t low = (uint64_t)tree_get(fault, "skip")->valueint - earlier;
            char range[48] = "";
            SIM_APPEND(range, "%" PRIu64 "..%" PRIu64, low, low + SEEDS - 1);
            tree_set(fault, "skip", cJSON_CreateString(range));
        } else if (at_ns > 0 && !lasting_needs(fault)) {
            const uint64_t latest_ns = tree_time(tree, "duration", SIM_NEVER) - 1;
            tree_set(fault, "at",
                     tree_range(at_ns - at_ns / 8, sim_min(at_ns + at_ns / 8, latest_ns)));
        }
    }
    return earlier;
}

/* `wide` has the faults before they were shortened, which leaves the test a margin. */
static bool make_lasting(struct descent *d, cJSON *wide)
{
    for (int i = 0; i < count_of(wide); i++) {
        const uint64_t for_ns = sim_min(tree_time(fault_at(wide, i), "for", 0),
                                        4 * tree_time(fault_at(d->best, i), "for", 0));
        if (for_ns > 0) {
            tree_set_time(fault_at(wide, i), "for", for_ns);
        }
    }
    const uint64_t phase = widen(wide);
    bool kept = false;
    for (uint64_t round = 1; round <= WIDENING_RUNS && !kept; round++) {
        tree_set_seed(wide, round * SEEDS + phase);
        kept = try_tree(d, cJSON_Duplicate(wide, true));
    }
    return kept;
}

void mild_make(struct lasting *lasting, const cJSON *starts)
{
    const cJSON *lightest = starts->child;
    for (const cJSON *start = lightest; start; start = start->next) {
        lightest = weight_of(start) < weight_of(lightest) ? start : lightest;
    }
    const uint64_t runs = lasting->budget / RUN_COST;
    const uint64_t reserve = lasting->only_mildest ? 0 : sim_min((runs + 3) / 4, WIDENING_RUNS);
    struct descent d = {lasting, cJSON_Duplicate(lightest, true), runs - reserve};
    remove_faults(&d);
    for (int i = 0; i < count_of(d.best); i++) {
        (void)(try_kind(&d, i, DISCONNECT) || try_kind(&d, i, HOLD) || try_kind(&d, i, KILL));
    }
    cJSON *wide = cJSON_Duplicate(d.best, true);
    for (int i = 0; i < count_of(d.best); i++) {
        shorten(&d, i);
    }
    lasting->mildest = cJSON_Duplicate(d.best, true);
    d.runs_left = reserve;
    lasting->is_widened = make_lasting(&d, wide);
    lasting->seeds = runs > 0 ? SEEDS : 1;
    lasting->test = d.best;
    cJSON_Delete(wide);
}

/* ---- Words ----------------------------------------------------------------------------------- */

void mild_describe(const cJSON *fault, char *text, size_t size_bytes)
{
    static const char *const verbs[OTHER] = {"reset connections of", "hold packets from",
                                             "delay packets from",   "pause",
                                             "cut the link from",    "kill",
                                             "cut the power of"};
    const enum kind kind = kind_of(fault);
    if (kind == OTHER || !target_of(fault) || !tree_text(fault, "at") || tree_get(fault, "every") ||
        tree_get(fault, "before")) {
        char *json = cJSON_PrintUnformatted(fault);
        sim_append(text, size_bytes, "%s", json ? json : "");
        cJSON_free(json);
        return;
    }
    const cJSON *action = tree_get(fault, keys[kind]);
    const bool counts = counts_packets(fault);
    const char *const parts[][2] = {{"to", kind == PARTITION
                                               ? cJSON_GetStringValue(cJSON_GetArrayItem(action, 1))
                                               : tree_text(action, "to")},
                                    {"by", tree_text(action, "latency")},
                                    {"for", tree_text(fault, "for")},
                                    {"at", counts ? NULL : tree_text(fault, "at")},
                                    {"after its next", counts ? NULL : tree_text(fault, "after")}};
    sim_append(text, size_bytes, "%s %s", verbs[kind], target_of(fault));
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (parts[i][1]) {
            sim_append(text, size_bytes, " %s %s", parts[i][0], parts[i][1]);
        }
    }
    if (counts) {
        sim_append(text, size_bytes, ", as it sends packet %.0f to %s",
                   tree_get(fault, "skip")->valuedouble + 1, tree_text(fault, "to"));
    }
}
