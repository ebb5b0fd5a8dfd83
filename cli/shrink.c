/* `fallacy shrink`: the smallest scenario that still fails the same way. */
#include "cli/shrink.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/options.h"
#include "cli/common/shell_word.h"
#include "cli/hunt/lasting.h"
#include "cli/hunt/tree.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/write/write.h"
#include "sim/world/tests.h"

bool shrink_save(struct shrink *s, const char *text)
{
    if (!s->done && output_is_stream(s->out)) {
        return true;
    }
    cJSON *tree = cJSON_Parse(text);
    const cJSON *plugins = tree_get(s->original->tree, "plugins"); /* A plan does not know them. */
    if (plugins) {
        tree_set(tree, "plugins", cJSON_Duplicate(plugins, true));
    }
    tree_restore_paths(tree, s->original->tree, s->original->file);
    s->out_failed = !tree_save(tree, s->original->file, s->out);
    cJSON_Delete(tree);
    if (s->out_failed) {
        (void)snprintf(s->problem, sizeof s->problem, "the shrunk scenario was not saved");
    }
    return !s->out_failed;
}

#define BUDGET_STEPS UINT64_C(150000000) /* Less than a minute on a machine of 2026. */
#define BUDGET_STEPS_OF_PROCESSES 50000  /* The same, where programs handle each message. */
#define BUDGET_STEPS_OF_SERVERS 1000000  /* A few minutes: one run of etcd takes 30,000. */

struct shrink_request {
    const char *file;
    uint64_t seed;
    bool seed_given;
    struct option_list sets;
    const char *out;
    const char *check;
    uint64_t budget;
    bool budget_given;
    bool json;
    bool test;
    bool keep_settings;
};

static bool read_request(struct shrink_request *request, int argc, char **argv)
{
    request->budget = BUDGET_STEPS;
    request->check = "all";
    const struct option_row options[] = {
        {"seed", OPTION_U64, &request->seed, &request->seed_given},
        {"set", OPTION_LIST, &request->sets, NULL},
        {"out", OPTION_FILE, &request->out, NULL},
        {"check", OPTION_TEXT, &request->check, NULL},
        {"budget", OPTION_U64, &request->budget, &request->budget_given},
        {"test", OPTION_FLAG, &request->test, NULL},
        {"keep-settings", OPTION_FLAG, &request->keep_settings, NULL},
        {"json", OPTION_FLAG, &request->json, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &request->file, 1, 1)) {
        return false;
    }
    if (!request->out) {
        return errors_add("--out is missing; for example: --out min.json");
    }
    return true;
}

/* ---- While it runs -------------------------------------------------------------------------- */

static void show_progress(const struct shrink *s)
{
    struct shrink_size size;
    if (!progress_is_due()) {
        return;
    }
    shrink_size(&s->best, &s->failure, &size);
    progress_show("%3" PRIu64 " %%  %" PRIu32 " nodes, %" PRIu32 " faults, %" PRIu32
                  " fates, %" PRIu64 " operations; trying %s (%" PRIu64 " of %" PRIu64
                  " changes kept)",
                  s->budget ? s->steps * 100 / s->budget : 100, size.nodes, size.faults, size.fates,
                  size.operations, s->pass ? s->pass : "", s->kept, s->tries);
}

/* ---- What came out -------------------------------------------------------------------------- */

static void print_row(const char *name, uint64_t before, uint64_t after)
{
    printf("  %-12s  %13" PRIu64 "%13" PRIu64 "\n", name, before, after);
}

static void print_words(const struct shrink *s, uint64_t wall_ns)
{
    struct shrink_size after;
    char was[32];
    char is[32];
    shrink_size(&s->best, &s->failure, &after);
    printf("%s is %s: %s\n\n", s->target.check.text, sim_verdict_name(s->target.verdict),
           s->failure.detail);
    printf("                       before        after\n");
    print_row("nodes", s->before.nodes, after.nodes);
    print_row("clients", s->before.clients, after.clients);
    print_row("faults", s->before.faults, after.faults);
    print_row("fates", s->before.fates, after.fates);
    print_row("operations", s->before.operations, after.operations);
    printf("  %-12s  %13s%13s\n\n", "duration", story_time(s->before.duration_ns, was),
           story_time(after.duration_ns, is));
    printf("%" PRIu64 " of %" PRIu64 " changes kept, %.1f million events in %.1f s%s\n", s->kept,
           s->tries, (double)s->steps / 1e6, (double)wall_ns / 1e9,
           interrupted()           ? "; stopped"
           : s->steps >= s->budget ? "; a larger --budget may find a smaller scenario"
                                   : "");
    if (!output_is_stream(s->out)) {
        const char *const words[] = {"run", s->out, NULL};
        printf("Run it: %s\n", shell_line(words, NULL, 0));
    }
}

static void add_size(cJSON *object, const char *name, const struct shrink_size *size)
{
    cJSON *inner = cJSON_AddObjectToObject(object, name);
    result_json_u64(inner, "nodes", size->nodes);
    result_json_u64(inner, "clients", size->clients);
    result_json_u64(inner, "faults", size->faults);
    result_json_u64(inner, "fates", size->fates);
    result_json_u64(inner, "operations", size->operations);
    result_json_u64(inner, "duration_ns", size->duration_ns);
}

static bool print_json(const struct shrink *s, uint64_t wall_ns)
{
    struct shrink_size after;
    shrink_size(&s->best, &s->failure, &after);
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(object, "scenario", s->original->file);
    result_json_seed(object, "seed", s->original_seed);
    (void)cJSON_AddStringToObject(object, "check", s->target.check.text);
    (void)cJSON_AddStringToObject(object, "verdict", sim_verdict_name(s->target.verdict));
    (void)cJSON_AddStringToObject(object, "detail", s->failure.detail);
    (void)cJSON_AddStringToObject(object, "out", s->out);
    result_json_seed(object, "out_seed", s->best.seed);
    add_size(object, "before", &s->before);
    add_size(object, "after", &after);
    result_json_u64(object, "tries", s->tries);
    result_json_u64(object, "kept", s->kept);
    result_json_u64(object, "runs", s->runs);
    result_json_u64(object, "steps", s->steps);
    (void)cJSON_AddBoolToObject(object, "stopped", interrupted());
    result_json_u64(object, "wall_ns", wall_ns);
    return result_json_print(object);
}

/* ---- The command ---------------------------------------------------------------------------- */

/* Write the original failing run first, so that the file always contains a failing scenario. */
static bool write_first(struct shrink *s)
{
    struct sim_plan same;
    s->pass = "nothing yet";
    if (sim_plan_copy(&same, &s->best) == SIM_OK && shrink_try(s, &same)) {
        return true;
    }
    if (!s->problem[0] && !interrupted()) {
        (void)snprintf(s->problem, sizeof s->problem,
                       "the failing run cannot be written as a scenario");
    }
    return false;
}

/* False, after a message, if there is no failure to shrink, or if the file cannot be written. */
static bool find_failure(struct shrink *s, const struct shrink_request *request,
                         const struct scenario *scenario)
{
    const uint64_t seed = request->seed_given ? request->seed : scenario->plan.seed;
    if (shrink_first(s, &scenario->plan, seed, request->check) &&
        (request->test || write_first(s))) {
        return true;
    }
    const bool any = strcmp(request->check, "all") == 0;
    if (s->problem[0]) {
        errors_add("%s, seed %" PRIu64 ": %s", request->file, seed, s->problem);
    } else if (interrupted()) {
        errors_add("stopped before anything was found; nothing was written");
    } else {
        const char *const words[] = {"sweep", request->file, "--seeds", "1..100", NULL};
        errors_add("%s, seed %" PRIu64
                   ": %s is %sviolated, so there is nothing to shrink. To find a failing seed: %s",
                   request->file, seed, any ? "no check" : request->check, any ? "" : "not ",
                   shell_line(words, request->sets.items, request->sets.count));
    }
    return false;
}

static bool has_servers(const struct sim_plan *plan)
{
    bool found = false;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        found = found || sim_plan_group_kind(plan, g)->product;
    }
    return found;
}

/* Replace the swarm and all ranges by the faults that the seed has drawn. */
static void state_faults(struct shrink *s, cJSON *tree)
{
    struct sim_plan plan = s->best;
    struct sim_world *world;
    const char *problem;
    size_t count;
    if (runner_begin(&s->runner, &s->best, s->original_seed, NULL, &world) == RUNNER_IMPOSSIBLE) {
        return;
    }
    plan.faults = (struct sim_fault *)(uintptr_t)sim_world_faults(world, &count);
    plan.fault_count = (uint32_t)count;
    char *text = scenario_write(&plan, &(struct scenario_words){"-", "-"}, &problem);
    cJSON *written = cJSON_Parse(text);
    if (written) {
        tree_set(tree, "faults", cJSON_Duplicate(tree_array(written, "faults"), true));
        cJSON_DeleteItemFromObjectCaseSensitive(tree, "swarm");
    }
    cJSON_Delete(written);
    free(text);
    runner_forget(&s->runner);
}

/* False after a message. */
static bool make_lasting(const struct shrink_request *request, struct shrink *s,
                         struct lasting *lasting)
{
    *lasting = (struct lasting){.origin = s->original->file,
                                .failure = &s->target,
                                .budget = request->budget_given ? request->budget : LASTING_BUDGET,
                                .only_mildest = !request->test};
    cJSON *starts = cJSON_CreateArray();
    const bool good = cJSON_AddItemToArray(starts, cJSON_Duplicate(s->original->tree, true));
    if (good) {
        tree_set_seed(starts->child, s->original_seed);
        if (sim_plan_test(&s->best)) {
            state_faults(s, starts->child);
        }
        lasting_make(lasting, starts);
    }
    cJSON_Delete(starts);
    return good || errors_no_memory();
}

/* A test needs all its services, so only the faults shrink. */
static void shrink_with_test(const struct shrink_request *request, struct shrink *s)
{
    struct lasting lasting;
    struct scenario mildest = {0};
    struct sim_plan plan;
    if (make_lasting(request, s, &lasting) &&
        tree_load(&mildest, lasting.mildest, lasting.origin) &&
        sim_plan_copy(&plan, &mildest.plan) == SIM_OK) {
        s->budget = UINT64_MAX;
        (void)shrink_try(s, &plan);
        s->tries += lasting.tries;
        s->runs += lasting.tries;
        s->kept += lasting.kept;
    }
    scenario_release(&mildest);
    cJSON_Delete(lasting.mildest);
    cJSON_Delete(lasting.test);
}

/* Write a regression test for the failure that `s` has found. */
static int write_test(const struct shrink_request *request, struct shrink *s)
{
    struct lasting lasting;
    if (!make_lasting(request, s, &lasting)) {
        return EXIT_FAULT;
    }
    const bool saved = tree_save(lasting.test, lasting.origin, request->out);
    cJSON_Delete(lasting.test);
    cJSON_Delete(lasting.mildest);
    if (!saved) {
        return EXIT_INPUT;
    }
    if (request->json) {
        cJSON *object = cJSON_CreateObject();
        (void)cJSON_AddStringToObject(object, "scenario", s->original->file);
        (void)cJSON_AddStringToObject(object, "check", s->target.check.text);
        (void)cJSON_AddStringToObject(object, "out", request->out);
        result_json_u64(object, "test_seeds", lasting.seeds);
        (void)cJSON_AddBoolToObject(object, "reliable", lasting.reliable);
        (void)cJSON_AddBoolToObject(object, "stopped", interrupted());
        return result_json_print(object) ? EXIT_MET : EXIT_FAULT;
    }
    const char *const words[] = {"test", request->out, NULL};
    if (!sim_plan_test(&s->best)) {
        printf("%s failed in %" PRIu64 " of %" PRIu64 " new seeds. ", s->target.check.text,
               lasting.hits, lasting.runs);
    }
    printf("The test runs %" PRIu64 " seed%s%s.\nRun it: %s\n", lasting.seeds,
           SIM_PLURAL(lasting.seeds),
           lasting.reliable || lasting.is_widened ? ""
                                                  : ", and may miss the bug after other changes",
           shell_line(words, NULL, 0));
    return EXIT_MET;
}

static int shrink_scenario(const struct shrink_request *request, const struct scenario *scenario)
{
    struct shrink s = {.original = scenario,
                       .sets = request->sets.items,
                       .set_count = request->sets.count,
                       .out = request->out,
                       .save = shrink_save,
                       .keeps_settings = request->keep_settings,
                       .budget = request->budget};
    if (!request->budget_given && !sim_plan_takes_snapshots(&scenario->plan)) {
        s.budget =
            has_servers(&scenario->plan) ? BUDGET_STEPS_OF_SERVERS : BUDGET_STEPS_OF_PROCESSES;
    }
    const uint64_t begin_ns = runner_wall_ns();
    if (!runner_init(&s.runner, &scenario->plan)) {
        errors_in(request->file, 0, "%s", s.runner.problem);
        return EXIT_INPUT;
    }
    s.progress = show_progress;
    int code = EXIT_INPUT;
    const bool fails = find_failure(&s, request, scenario);
    if (fails && request->test) {
        code = write_test(request, &s);
    } else if (fails) {
        if (sim_plan_test(&scenario->plan)) {
            shrink_with_test(request, &s);
        } else {
            shrink_all(&s);
        }
        s.done = true;
        if (output_is_stream(s.out)) {
            (void)shrink_write(&s); /* An error stays with `s`. */
        }
        const uint64_t wall_ns = runner_wall_ns() - begin_ns;
        progress_end();
        code = EXIT_MET;
        if (s.problem[0]) {
            errors_add("%s", s.problem);
            code = s.out_failed ? EXIT_INPUT : EXIT_FAULT;
        } else if (!request->json) {
            print_words(&s, wall_ns);
        } else if (!print_json(&s, wall_ns)) {
            code = EXIT_FAULT;
        }
    }
    sim_plan_release(&s.best);
    runner_release(&s.runner);
    return code;
}

int command_shrink(int argc, char **argv)
{
    struct shrink_request request = {0};
    struct scenario scenario = {0};
    int code = EXIT_INPUT;
    if (read_request(&request, argc, argv) &&
        options_load(&scenario, request.file, &request.sets) &&
        options_check(&scenario.plan, request.check)) {
        code = shrink_scenario(&request, &scenario);
    }
    scenario_release(&scenario);
    free(request.sets.items);
    return code;
}
