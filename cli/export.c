/* `fallacy export`: a recording in the formats of other people's tools. */
#define _POSIX_C_SOURCE 200809L

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/common/command.h"
#include "cli/common/options.h"
#include "cli/common/recorded.h"
#include "nodes/kafka/pcap/capture.h"
#include "reports/base/errors.h"
#include "reports/export/export.h"
#include "reports/output/output.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"
#include "scenarios/src/values/suggest.h"
#include "scenarios/src/values/units.h"
#include "scenarios/src/write/write.h"
#include "sim/base/text.h"

struct request {
    const char *file;
    const char *out;
    struct export_request what;
    bool use_stored; /* The run cannot be repeated, but the recording holds some of the data. */
};

static bool read_time(const char *option, const char *text, uint64_t *time_ns)
{
    char problem[UNITS_PROBLEM_MAX];
    const char *wrong = text ? units_parse(text, UNITS_DURATION, time_ns, problem) : NULL;
    return !wrong || errors_add("--%s: expected %s, got '%s': %s", option,
                                units_example(UNITS_DURATION), text, wrong);
}

/* "5", or "a/5" of the group a. */
static bool read_key(char *text, struct export_request *what)
{
    char *slash = text ? strrchr(text, '/') : NULL;
    const char *digits = slash ? slash + 1 : text;
    if (!text) {
        return true;
    }
    errno = 0;
    what->key = strtoull(digits, NULL, 10);
    if (!*digits || strspn(digits, "0123456789") != strlen(digits) || errno != 0) {
        return errors_add("--key: expected a number, or GROUP/NUMBER, got '%s'", text);
    }
    if (slash) {
        *slash = '\0';
        what->store = text;
    }
    what->one_key = true;
    return true;
}

/* An option that the format would ignore is an error. */
static bool option_fits(const char *name, bool given, bool fits, const char *format)
{
    if (given && !fits) {
        errors_add("%s cannot be used with --format %s", name, format);
    }
    return !given || fits;
}

static bool read_request(struct request *request, int argc, char **argv)
{
    const char *format = NULL;
    const char *model = NULL;
    const char *from = NULL;
    const char *to = NULL;
    char *key = NULL;
    request->what.view = "operations";
    const struct option_row options[] = {
        {"format", OPTION_TEXT, &format, NULL},
        {"out", OPTION_FILE, &request->out, NULL},
        {"model", OPTION_TEXT, &model, NULL},
        {"key", OPTION_TEXT, &key, NULL},
        {"view", OPTION_TEXT, &request->what.view, NULL},
        {"from", OPTION_TEXT, &from, NULL},
        {"to", OPTION_TEXT, &to, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &request->file, 1, 1)) {
        return false;
    }
    if (!format || !request->out) {
        return errors_add(
            "--format and --out are required; for example: --format edn --out history.edn");
    }
    if (!export_format_parse(format, &request->what.format)) {
        struct suggestion suggestion = {.word = format};
        char names[128] = "";
        for (int i = 0; i < EXPORT_FORMAT_COUNT; i++) {
            const char *name = export_format_name((enum export_format)i);
            suggest_consider(&suggestion, name);
            SIM_APPEND(names, "%s %s", i ? "," : "", name);
        }
        return errors_add("--format: expected%s; got '%s'%s", names, format,
                          suggest_text(&suggestion, "").text);
    }
    if (model && !export_model_parse(model, &request->what.model)) {
        return errors_add("--model: expected register, list-append, rw-register, set, queue, "
                          "counter, lock or log, got '%s'",
                          model);
    }
    const bool history = request->what.format == EXPORT_EDN || request->what.format == EXPORT_ELLE;
    const bool timeless =
        request->what.format == EXPORT_CSV || request->what.format == EXPORT_SCENARIO;
    return option_fits("--model", model, history, format) &&
           option_fits("--key", key, history, format) &&
           option_fits(from ? "--from" : "--to", from || to, !history && !timeless, format) &&
           read_key(key, &request->what) && read_time("from", from, &request->what.from_ns) &&
           read_time("to", to, &request->what.to_ns);
}

/* ---- The file ------------------------------------------------------------------------------- */

static bool write_file(const struct request *request, struct reading *reading)
{
    struct output output;
    if (!output_open(&output, request->out, OUTPUT_TEXT)) {
        return false;
    }
    uint64_t left_out = 0;
    struct export_request what = request->what;
    what.left_out = &left_out;
    if (export_write(reading, &what, output.stream) != SIM_OK) {
        errors_in(request->out, 0, "%s", reading_error(reading));
        output_discard(&output);
        return false;
    }
    if (!output_finish(&output)) {
        return false;
    }
    if (left_out > 0) {
        errors_note("left out %" PRIu64 " operations on other types of object", left_out);
    }
    return true;
}

/* ---- Made again ------------------------------------------------------------------------------ */

/* Level history stores some of the events: faults, facts, and what happened to hosts. */
static bool holds_some(const struct request *request, const struct recorded *recorded)
{
    return request->what.format == EXPORT_CSV &&
           reading_level(recorded->reading) == RECORDING_HISTORY &&
           (strcmp(request->what.view, "events") == 0 || strcmp(request->what.view, "event") == 0);
}

/* Repeat the recorded run. NULL, after a message, if that is impossible or gives another run. In
 * the second case, a recording that holds some of the data sets `use_stored`. */
static const struct sim_world *run_again(struct request *request, const struct recorded *recorded,
                                         struct runner *runner, const struct sim_sink *sink,
                                         uint64_t *wall_ns)
{
    const struct reading_run *run = recorded->run;
    const char *file = reading_file(recorded->reading);
    const struct sim_plan *plan = &recorded->scenario.plan;
    struct sim_world *world;
    const bool made = runner_init_watched(runner, plan);
    runner->keeps_history = true;
    const enum runner_end end =
        made ? runner_run(runner, plan, run->seed, sink, &world, wall_ns) : RUNNER_IMPOSSIBLE;
    if (end == RUNNER_IMPOSSIBLE) {
        errors_in(file, 0, "%s", runner->problem);
    } else if (end == RUNNER_CUT) {
        errors_add("interrupted while the run was repeated; nothing was written");
    } else if (run->finished ? run->hash != sim_world_hash(world)
                             : strcmp(run->run.version, FALLACY_VERSION) != 0) {
        const bool unsure = recorded_uses_present_files(&recorded->scenario, &run->run);
        request->use_stored = holds_some(request, recorded);
        if (request->use_stored) {
            errors_note("the run of %s cannot be repeated, so these are only the events that level "
                        "history stores: no messages, timers or disk writes",
                        file);
            return NULL;
        }
        errors_in(file, 0,
                  "%s, and the run cannot be repeated: version "
                  "%s recorded it, and version %s runs it differently%s. To record a new run, get "
                  "the scenario: %s",
                  request->what.format == EXPORT_PCAP
                      ? "no recording stores the content of messages"
                      : "the recording's level lacks this data",
                  run->run.version, FALLACY_VERSION, unsure ? ", or an input file has changed" : "",
                  recorded_export_line(file));
    } else {
        return world;
    }
    return NULL;
}

/* Record the run again into `file`, at a level that contains the requested data. */
static bool record_again(struct request *request, const struct recorded *recorded, const char *file)
{
    char error[RECORDING_ERROR_MAX];
    const struct scenario *scenario = &recorded->scenario;
    struct recording_run run = recorded->run->run;
    run.seed = recorded->run->seed;
    run.level = export_level(&request->what);
    struct runner runner = {0};
    struct recording *recording = recording_create(file, error, sizeof error);
    const struct sim_sink *sink =
        recording ? recording_begin_run(recording, &run, &scenario->plan) : NULL;
    if (!sink) {
        errors_add("%s", recording ? recording_error(recording) : error);
    }
    uint64_t wall_ns;
    const struct sim_world *world =
        sink ? run_again(request, recorded, &runner, sink, &wall_ns) : NULL;
    bool done = false;
    if (world) {
        (void)!recording_finish_run(recording, world, outcome_met(world), wall_ns);
        done = recording_close(recording, error, sizeof error) == SIM_OK;
        recording = NULL;
        if (!done) {
            errors_add("%s", error);
        }
    }
    recording_discard(recording);
    runner_release(&runner);
    return done;
}

/* The recording lacks the data, but its run can be repeated. */
static bool export_again(struct request *request)
{
    const char *folder = getenv("TMPDIR");
    char file[512];
    (void)snprintf(file, sizeof file, "%s/fallacy-export-XXXXXX",
                   folder && *folder ? folder : "/tmp");
    const int descriptor = mkstemp(file);
    if (descriptor < 0) {
        return errors_in(file, 0, "%s", strerror(errno));
    }
    (void)close(descriptor);
    struct recorded recorded;
    struct reading *reading = NULL;
    bool written = false;
    if (recorded_open(&recorded, request->file) && record_again(request, &recorded, file)) {
        reading = recorded_read(file);
        written = reading && write_file(request, reading);
    } else if (request->use_stored) {
        written = write_file(request, recorded.reading);
    }
    reading_close(reading);
    recorded_close(&recorded);
    (void)unlink(file);
    return written;
}

/* No recording holds the content of messages, so a capture always repeats the run. */
static bool write_capture(struct request *request, const struct recorded *recorded)
{
    struct output output;
    struct runner runner = {0};
    uint64_t wall_ns;
    if (!output_open(&output, request->out, OUTPUT_TEXT)) {
        return false;
    }
    struct capture capture = {.file = output.stream,
                              .plan = &recorded->scenario.plan,
                              .world = &runner.world,
                              .from_ns = request->what.from_ns,
                              .to_ns = request->what.to_ns};
    capture.failed = !capture_begin(&capture);
    bool written =
        (capture.failed || run_again(request, recorded, &runner, &capture.sink, &wall_ns)) &&
        (!capture.failed || errors_no_memory()) &&
        (capture_report(&capture, stderr) ||
         errors_add("a pcap holds Kafka's messages, and the run sent none in that time"));
    if (!written) {
        output_discard(&output);
    }
    written = written && output_finish(&output);
    capture_release(&capture);
    runner_release(&runner);
    return written;
}

/* ---- The scenario ---------------------------------------------------------------------------- */

/* With every --set and the seed. A scenario that does not load here, for example because it starts
 * a program, is written as it is. */
static char *scenario_text(const char *file, const struct reading_run *run, bool with_seed)
{
    struct scenario scenario;
    const bool loads = recorded_parse(&scenario, file, &run->run);
    if (loads) {
        recorded_note_present_files(&scenario, &run->run);
    }
    cJSON *tree = loads ? scenario_standalone(&scenario) : NULL;
    if (!tree) {
        tree = cJSON_Duplicate(scenario.tree, true);
        errors_note("the scenario still needs the files and programs that it names");
    }
    scenario_release(&scenario);
    if (with_seed) {
        cJSON_DeleteItemFromObject(tree, "seed");
        (void)(run->seed >> 53 ? cJSON_AddStringToObject : cJSON_AddRawToObject)(
            tree, "seed", units_format(run->seed, UNITS_COUNT).text);
    }
    char *text = cJSON_Print(tree);
    cJSON_Delete(tree);
    return text;
}

static bool write_scenario(const struct request *request, struct reading *reading)
{
    const struct reading_run *run = reading_origin(reading);
    if (!run) {
        return errors_add("%s", reading_error(reading));
    }
    char *text = scenario_text(request->file, run, !reading_is_sweep(reading));
    if (!text) {
        return errors_add("%s is damaged: its scenario is not JSON", request->file);
    }
    struct output output;
    bool written = output_open(&output, request->out, OUTPUT_TEXT);
    if (written) {
        fprintf(output.stream, "%s\n", text);
        written = output_finish(&output);
    }
    cJSON_free(text);
    return written;
}

int command_export(int argc, char **argv)
{
    struct request request = {0};
    if (!read_request(&request, argc, argv)) {
        return EXIT_INPUT;
    }
    if (request.what.to_ns > 0 && request.what.from_ns >= request.what.to_ns) {
        errors_add("--from must be before --to");
        return EXIT_INPUT;
    }
    if (request.what.format == EXPORT_PCAP) {
        struct recorded recorded;
        const bool written =
            recorded_open(&recorded, request.file) && write_capture(&request, &recorded);
        recorded_close(&recorded);
        return written ? EXIT_MET : EXIT_INPUT;
    }
    struct reading *reading = recorded_read(request.file);
    if (!reading) {
        return EXIT_INPUT;
    }
    /* A sweep contains only outcomes. */
    if (reading_is_sweep(reading) && request.what.format == EXPORT_CSV &&
        export_level(&request.what) != RECORDING_OUTCOME) {
        errors_add(
            "%s holds a sweep, which has no data for the view \"%s\"; choose one with --view, "
            "such as runs, verdicts, metrics or failures",
            request.file, request.what.view);
        reading_close(reading);
        return EXIT_INPUT;
    }
    const bool repeatable =
        reading_number(reading, "select program_version = '" FALLACY_VERSION "' from recording", 1);
    const bool holds = (reading_level(reading) >= export_level(&request.what) &&
                        (reading_finished(reading) || !repeatable)) ||
                       export_level(&request.what) == RECORDING_OUTCOME;
    if (holds && !repeatable && !reading_finished(reading)) {
        errors_note("%s is unfinished, so the export lacks its end", request.file);
    }
    const bool written =
        holds &&
        (request.what.format == EXPORT_SCENARIO ? write_scenario : write_file)(&request, reading);
    reading_close(reading);
    return written || (!holds && export_again(&request)) ? EXIT_MET : EXIT_INPUT;
}
