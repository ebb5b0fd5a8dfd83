#include "cli/sweep/sweep_tests.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "cli/common/given.h"
#include "cli/sweep/shard.h"
#include "cli/sweep/sweep_report.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/text.h"

#define DEPTH_MAX 16

struct suite {
    const struct sweep_tests *tests;
    cJSON *files;   /* Their names. */
    cJSON *results; /* For --json. */
    FILE *junit;    /* NULL: none. */
    uint64_t count;
    uint64_t passed;
    uint64_t failed;
};

/* A hunt keeps scenarios that are no tests in these two folders. */
static int is_wanted(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strcmp(entry->d_name, "shrunk") != 0 &&
           strcmp(entry->d_name, "cut_short") != 0;
}

static bool is_folder(const char *path)
{
    struct stat found;
    return stat(path, &found) == 0 && S_ISDIR(found.st_mode);
}

/* Add the .json files of a folder and of its subfolders. */
static bool add_folder(cJSON *files, const char *path, int depth)
{
    struct dirent **entries = NULL;
    if (depth > DEPTH_MAX) {
        return errors_add("%s is nested too deeply; does a link form a loop?", path);
    }
    const int count = scandir(path, &entries, is_wanted, alphasort);
    bool good = count >= 0 || errors_add("%s cannot be read: %s", path, strerror(errno));
    for (int i = 0; i < count; i++) {
        char file[PATH_MAX] = "";
        SIM_APPEND(file, "%s%s%s", path, path[strlen(path) - 1] == '/' ? "" : "/",
                   entries[i]->d_name);
        if (is_folder(file)) {
            good = good && add_folder(files, file, depth + 1);
        } else if (options_is_scenario(entries[i]->d_name) &&
                   !given_is_compose(entries[i]->d_name)) {
            (void)cJSON_AddItemToArray(files, cJSON_CreateString(file));
        }
        free(entries[i]);
    }
    free((void *)entries);
    return good;
}

static bool add_files(cJSON *files, const char *path)
{
    const int before = cJSON_GetArraySize(files);
    if (!is_folder(path)) {
        return cJSON_AddItemToArray(files, cJSON_CreateString(path)) || errors_no_memory();
    }
    return add_folder(files, path, 0) && (cJSON_GetArraySize(files) > before ||
                                          errors_add("the folder %s has no .json file", path));
}

static bool load_test(struct scenario *scenario, const char *file, const struct option_list *sets)
{
    if (!options_load(scenario, file, sets)) {
        if (cJSON_IsObject(scenario->tree) && !cJSON_HasObjectItem(scenario->tree, "seeds")) {
            errors_note("%s has no \"seeds\", so it is not a regression test", file);
        }
        return false;
    }
    return scenario->seeds > 0 ||
           errors_add("%s has no \"seeds\", so it is not a regression test. To run it on many "
                      "seeds, use `fallacy sweep` with --seeds, such as --seeds 1..200",
                      file);
}

/* A test is vacuous if no seed fails, but the seeds together miss a demand or leave a gap. */
static void report(struct suite *suite, const struct sweep_report *r)
{
    const struct sweep_result *result = r->result;
    const char *verdict = result->interrupted         ? "stopped"
                          : result->met               ? "passed"
                          : result->finding_count > 0 ? "failed"
                                                      : "vacuous";
    suite->passed += !result->interrupted && result->met;
    suite->failed += !result->interrupted && !result->met;
    if (suite->junit) {
        sweep_report_suite(r, suite->junit);
    }
    if (suite->tests->json) {
        cJSON *row = sweep_report_object(r);
        (void)cJSON_AddStringToObject(row, "verdict", verdict);
        (void)cJSON_AddItemToArray(suite->results, row);
        return;
    }
    (void)printf("%-8s %s, %" PRIu64 " seed%s in %.2f s\n", verdict, r->request->scenario->file,
                 result->seeds_done, SIM_PLURAL(result->seeds_done), (double)r->wall_ns / 1e9);
    gaps_print(&result->gaps, stdout);
    if (!result->met && !result->interrupted) {
        sweep_report_failures(r, stdout);
        (void)printf("\n");
    }
}

static bool run_test(struct suite *suite, const struct scenario *scenario)
{
    const uint64_t room = UINT64_MAX - scenario->seeds;
    const uint64_t first = scenario->plan.seed < room ? scenario->plan.seed : room + 1;
    const struct sweep_request request = {.scenario = scenario,
                                          .first_seed = first,
                                          .last_seed = first + scenario->seeds - 1,
                                          .jobs = suite->tests->jobs,
                                          .until_failure = true};
    const uint64_t begin_ns = runner_wall_ns();
    struct sweep_result result;
    if (sweep_run(&request, &result) != SIM_OK) {
        return errors_no_memory();
    }
    const bool ran = !result.failed || errors_add("could not start a worker process");
    if (ran) {
        report(suite, &(struct sweep_report){&request, &result, suite->tests->sets,
                                             runner_wall_ns() - begin_ns});
    }
    sweep_result_release(&result);
    return ran;
}

/* Load each test from `begin` up to `end`, and with `run` also run it. */
static bool visit(struct suite *suite, uint64_t begin, uint64_t end, bool run)
{
    bool good = true;
    for (uint64_t i = begin; i < end && good && !interrupted(); i++) {
        struct scenario scenario;
        good = load_test(&scenario, cJSON_GetArrayItem(suite->files, (int)i)->valuestring,
                         suite->tests->sets) &&
               (!run || run_test(suite, &scenario));
        scenario_release(&scenario);
    }
    return good;
}

static bool conclude(struct suite *suite)
{
    if (!suite->tests->json) {
        (void)printf("%s%" PRIu64 " of %" PRIu64 " test%s passed.\n",
                     interrupted() ? "Stopped: " : "", suite->passed, suite->count,
                     SIM_PLURAL(suite->count));
        return true;
    }
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddBoolToObject(object, "met", suite->failed == 0 && !interrupted());
    (void)cJSON_AddBoolToObject(object, "stopped", interrupted());
    (void)cJSON_AddItemReferenceToObject(object, "tests", suite->results);
    return result_json_print(object);
}

static int run_suite(struct suite *suite)
{
    const struct sweep_tests *tests = suite->tests;
    struct output output;
    for (const char *const *path = tests->paths; *path; path++) {
        if (!add_files(suite->files, *path)) {
            return EXIT_INPUT;
        }
    }
    uint64_t begin = 0;
    uint64_t end = (uint64_t)cJSON_GetArraySize(suite->files);
    if (!visit(suite, begin, end, false) ||
        (tests->shard && !shard_part(tests->shard, end, &begin, &end))) {
        return EXIT_INPUT;
    }
    if (tests->junit) {
        if (!output_open(&output, tests->junit, OUTPUT_TEXT)) {
            return EXIT_INPUT;
        }
        suite->junit = output.stream;
        (void)fputs(SWEEP_JUNIT_BEGIN, suite->junit);
    }
    suite->count = end - begin;
    const bool ran = visit(suite, begin, end, true);
    if (tests->junit) {
        (void)fputs(SWEEP_JUNIT_END, suite->junit);
        if (!(ran && !interrupted() ? output_finish(&output) : output_finish_partial(&output))) {
            return EXIT_INPUT;
        }
    }
    return !ran || !conclude(suite) ? EXIT_FAULT : suite->failed ? EXIT_UNMET : EXIT_MET;
}

int sweep_tests(const struct sweep_tests *tests)
{
    struct suite suite = {
        .tests = tests, .files = cJSON_CreateArray(), .results = cJSON_CreateArray()};
    const int code = run_suite(&suite);
    cJSON_Delete(suite.files);
    cJSON_Delete(suite.results);
    return code;
}
