/* `fallacy sweep`: many seeds on all cores, with a progress bar and a report. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/cores.h"
#include "cli/common/recorder.h"
#include "cli/sweep/shard.h"
#include "cli/sweep/sweep_report.h"
#include "cli/sweep/sweep_tests.h"
#include "cli/sweep/tally.h"
#include "reports/base/errors.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/run/runner.h"

struct sweep_words {
    const char **files; /* NULL-terminated. */
    const char *seeds;
    const char *shard; /* "2/8", "auto", "auto/8"; NULL: the whole sweep. */
    uint64_t first_seed;
    uint64_t last_seed; /* Of all shards together. */
    uint64_t jobs;
    struct option_list sets;
    const char *out;
    const char *junit;
    bool json;
};

/* Receives the outcomes of a running sweep. */
struct sweep_view {
    struct recorder recorder;
    const struct scenario *scenario;
    struct recording_check *checks; /* Of one outcome at a time. */
    uint64_t count;
    uint64_t begin_ns;
};

static bool read_words(struct sweep_words *words, struct sweep_request *request, int argc,
                       char **argv)
{

    words->jobs = cores_available();
    const struct option_row options[] = {
        {"seeds", OPTION_TEXT, &words->seeds, NULL},
        {"out", OPTION_RECORDING, &words->out, NULL},
        {"shard", OPTION_TEXT, &words->shard, NULL},
        {"jobs", OPTION_U64, &words->jobs, NULL},
        {"set", OPTION_LIST, &words->sets, NULL},
        {"junit", OPTION_FILE, &words->junit, NULL},
        {"json", OPTION_FLAG, &words->json, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    const size_t skipped = strcmp(argv[0], "test") == 0 ? 2 : 0; /* A test names its own seeds. */
    if (!options_read(options + skipped, argc, argv, words->files, 1, argc)) {
        return false;
    }
    if (!words->seeds) {
        return (!words->out || errors_add("--out needs --seeds; for example: --seeds 1..200")) &&
               options_jobs(words->jobs, &request->jobs);
    }
    if (words->files[1]) {
        return errors_add("--seeds takes one scenario; '%s' is one too many", words->files[1]);
    }
    struct stat status;
    if (stat(words->files[0], &status) == 0 && S_ISDIR(status.st_mode)) {
        return errors_add("%s is a folder; `test` runs its tests", words->files[0]);
    }
    if (!options_seeds(words->seeds, &words->first_seed, &words->last_seed)) {
        return false;
    }
    request->first_seed = words->first_seed;
    request->last_seed = words->last_seed;
    return (!words->shard ||
            shard_choose(words->shard, &request->first_seed, &request->last_seed)) &&
           options_jobs(words->jobs, &request->jobs);
}

/* ---- While it runs ------------------------------------------------------------------------- */

static void record_outcome(void *context, const struct sweep_outcome *o)
{
    const struct sweep_view *view = context;
    if (!view->recorder.recording || !view->checks) {
        return;
    }
    const struct sim_plan *plan = &view->scenario->plan;
    struct recording_outcome row = {.seed = o->seed,
                                    .hash = o->hash,
                                    .events = o->events,
                                    .simulated_ns = o->simulated_ns,
                                    .met = o->met,
                                    .signal = o->signal,
                                    .checks = view->checks,
                                    .measures = o->impossible ? NULL : sweep_measures(plan, o)};
    for (uint32_t i = 0; i < plan->check_count && o->verdicts[i].verdict != SIM_NOBODY; i++) {
        view->checks[row.check_count++] =
            (struct recording_check){.check = plan->checks[i],
                                     .verdict = o->verdicts[i].verdict,
                                     .exercised = o->verdicts[i].exercised,
                                     .at_ns = o->verdicts[i].at_ns,
                                     .event = o->verdicts[i].event,
                                     .detail = i == o->finding ? o->failure.detail : ""};
        view->checks[i].check.expected = o->verdicts[i].expected;
    }
    /* An error stays with the recording until it is closed. */
    (void)!recording_add_outcome(view->recorder.recording, &row);
}

static void show_progress(void *context, uint64_t done, uint64_t findings)
{
    const struct sweep_view *view = context;
    if (!progress_is_due()) {
        return;
    }
    const double seconds = (double)(runner_wall_ns() - view->begin_ns + 1) / 1e9;
    const double rate = (double)done / seconds;
    char left[40] = "";
    if (done > 0) {
        (void)snprintf(left, sizeof left, ", %.0f s left", (double)(view->count - done) / rate);
    }
    progress_show("%s %" PRIu64 " of %" PRIu64 " seeds, %" PRIu64 " with violations, %.0f/s%s",
                  progress_bar(done, view->count).text, done, view->count, findings, rate, left);
}

/* ---- The command --------------------------------------------------------------------------- */

static int report(const struct sweep_words *words, const struct sweep_report *r)
{
    if (r->result->failed) {
        errors_add("could not start a worker process: %s", strerror(errno));
        return EXIT_FAULT;
    }
    if (!words->json) {
        sweep_report_text(r, stdout);
    } else if (!result_json_print(sweep_report_object(r))) {
        return EXIT_FAULT;
    }
    if (words->junit && !sweep_report_junit(r, words->junit)) {
        return EXIT_INPUT;
    }
    if (r->result->unrunnable > 0 && r->result->others_unmet == 0) {
        errors_in(words->files[0], 0, "seed %" PRIu64 ": %s", r->result->limited_seed,
                  r->result->limit_detail);
        return EXIT_INPUT;
    }
    return r->result->met ? EXIT_MET : EXIT_UNMET;
}

/* Without a tally they are recorded as not judged. */
static void record_over_seeds(struct recording *recording, const struct scenario *scenario,
                              struct tally *tally)
{
    for (uint32_t i = 0; recording && i < scenario->over_seeds_count; i++) {
        const struct tally_verdict v = tally ? tally_judge(tally, i) : (struct tally_verdict){0};
        recording_add_over_seeds(recording, scenario->over_seeds[i].words, v.is, v.met);
    }
}

/* Does --out name another part of the same seeds? Replacing it would lose that part. */
static bool holds_another_part(const struct sweep_words *words, const struct sweep_request *request)
{
    char text[RECORDING_ERROR_MAX];
    struct reading *reading = words->shard && words->out && recording_exists(words->out)
                                  ? reading_open(words->out, text, sizeof text)
                                  : NULL;
    if (!reading) {
        return false;
    }
    /* SQLite holds seeds from 2^63 on as negative numbers. */
    const bool wraps = (int64_t)request->first_seed > (int64_t)request->last_seed;
    (void)snprintf(text, sizeof text,
                   "select count(*) from run, sweep where first_seed = %" PRId64
                   " and last_seed = %" PRId64 " and not (seed >= %" PRId64 " %s seed <= %" PRId64
                   ")",
                   (int64_t)words->first_seed, (int64_t)words->last_seed,
                   (int64_t)request->first_seed, wraps ? "or" : "and", (int64_t)request->last_seed);
    const bool other = reading_number(reading, text, 0) > 0;
    reading_close(reading);
    if (other) {
        errors_add("%s holds another part; give each part its own --out", words->out);
    }
    return other;
}

static int sweep_scenario(const struct sweep_words *words, struct sweep_request *request,
                          struct scenario *scenario)
{
    struct sweep_view view = {.scenario = scenario,
                              .count = request->last_seed - request->first_seed + 1,
                              .begin_ns = runner_wall_ns()};
    if (words->out && !recorder_open(&view.recorder, words->out, scenario, &words->sets, 0,
                                     RECORDING_OUTCOME, NULL)) {
        return EXIT_INPUT;
    }
    if (view.recorder.recording) {
        recording_add_seeds(view.recorder.recording, words->first_seed, words->last_seed);
    }
    record_over_seeds(view.recorder.recording, scenario, NULL);
    if (words->shard && scenario->over_seeds_count > 0) {
        errors_note("`merge` checks expect_over_seeds once all parts are done");
        scenario->over_seeds_count = 0;
    }
    view.checks = calloc(scenario->plan.check_count + 1, sizeof *view.checks);
    request->scenario = scenario;
    request->arrived = record_outcome;
    request->progress = show_progress;
    request->context = &view;
    struct sweep_result result;
    const bool good = view.checks && sweep_run(request, &result) == SIM_OK;
    free(view.checks);
    if (!good) {
        recorder_discard(&view.recorder);
        errors_no_memory();
        return EXIT_FAULT;
    }
    progress_end();
    if (view.recorder.recording && !result.interrupted) {
        record_over_seeds(view.recorder.recording, scenario, result.over_seeds);
        recording_add_gaps(view.recorder.recording, &result.gaps);
        (void)!recording_finish(view.recorder.recording);
    }
    const struct sweep_report r = {.request = request,
                                   .result = &result,
                                   .sets = &words->sets,
                                   .wall_ns = runner_wall_ns() - view.begin_ns};
    const bool recorded = recorder_close(&view.recorder, !result.interrupted);
    const int code = report(words, &r);
    sweep_result_release(&result);
    return recorded || code == EXIT_FAULT ? code : EXIT_INPUT;
}

static int sweep(const struct sweep_words *words, struct sweep_request *request)
{
    struct scenario scenario;
    int code = EXIT_INPUT;
    if (!words->seeds) {
        return sweep_tests(&(struct sweep_tests){words->files, &words->sets, words->shard,
                                                 words->junit, request->jobs, words->json});
    }
    if (holds_another_part(words, request)) {
        return EXIT_INPUT;
    }
    if (options_load(&scenario, words->files[0], &words->sets)) {
        code = sweep_scenario(words, request, &scenario);
    }
    scenario_release(&scenario);
    return code;
}

int command_sweep(int argc, char **argv)
{
    struct sweep_words words = {.files = calloc((size_t)argc + 2, sizeof *words.files)};
    struct sweep_request request = {0};
    if (!words.files) {
        errors_no_memory();
        return EXIT_FAULT;
    }
    const int code =
        read_words(&words, &request, argc, argv) ? sweep(&words, &request) : EXIT_INPUT;
    free(words.sets.items);
    free(words.files);
    return code;
}
