/* `fallacy report`: the page for a run, a sweep or a lab. It uses the richest source that is true
 * to the file: the page's simulator, else a trace of a native run, else the recording's tables. */
#include <inttypes.h>
#include <stdlib.h>

#include "cli/account/account.h"
#include "cli/common/catalogue.h"
#include "cli/common/options.h"
#include "cli/common/recorded.h"
#include "reports/base/errors.h"
#include "reports/page/module/embed.h"
#include "reports/page/module/recorded.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/values/units.h"

struct report {
    struct page_html html;
    struct page_session session;
    uint64_t seed;
    bool seed_given;
    struct option_list sets;
    bool inevitable;
    struct account *account; /* Of the judged run, if it has a test. */
};

static cJSON *add_entry(struct report *report, const struct recording_run *run, uint64_t seed)
{
    cJSON *entry = page_embed_entry(&report->html);
    cJSON_AddStringToObject(entry, "file", run->scenario_file);
    cJSON_AddStringToObject(entry, "text", run->scenario_text);
    cJSON_AddStringToObject(entry, "seed", units_format(seed, UNITS_COUNT).text);
    cJSON_AddItemToObject(entry, "sets", cJSON_CreateStringArray(run->sets, (int)run->set_count));
    return entry;
}

static bool judge(struct report *report, struct scenario *scenario, uint64_t seed)
{
    struct page_session *s = &report->session;
    account_free(report->account);
    report->account = account_new(&scenario->plan, &s->world, NULL);
    const bool done = page_session_open(s, scenario, seed) &&
                      page_session_watch(s, report->account ? account_sink(report->account) : NULL);
    return done || errors_in(scenario->file, 0, "%s", report->session.runner.problem);
}

/* The page compares the hash with its own, in case it was built from other sources. */
static bool add_judged_run(struct report *report, cJSON *entry)
{
    struct page_session *s = &report->session;
    result_json_hash(entry, "hash", sim_world_hash(s->world));
    if (report->account) {
        cJSON_AddItemToObject(entry, "account", account_json(report->account, ACCOUNT_LINES_FULL));
    }
    return page_embed_live(&report->html, entry, s->scenario) ||
           page_embed_trace(&report->html, entry, s, UINT64_MAX, report->inevitable);
}

static bool add_scenario(struct report *report, const char *file)
{
    struct scenario scenario;
    bool done = options_load(&scenario, file, &report->sets);
    const uint64_t seed = report->seed_given ? report->seed : scenario.plan.seed;
    const struct recording_run run = {.scenario_file = file,
                                      .scenario_text = scenario.text,
                                      .sets = report->sets.items,
                                      .set_count = report->sets.count};
    done = done && judge(report, &scenario, seed) &&
           add_judged_run(report, add_entry(report, &run, seed));
    page_session_release(&report->session);
    scenario_release(&scenario);
    return done;
}

/* Is the judged run the recorded one, as far as both go? */
static bool repeats(const struct sim_world *world, const struct reading_run *run)
{
    if (run->finished && run->events <= PAGE_EVENTS_MAX) {
        return run->hash == sim_world_hash(world);
    }
    size_t count;
    const uint64_t *checkpoints = sim_world_checkpoints(world, &count);
    count = count < run->checkpoint_count ? count : run->checkpoint_count;
    /* The last one may include the events that end a stopped run. */
    return count > 1 ? checkpoints[count - 2] == run->checkpoints[count - 2]
                     : strcmp(run->run.version, FALLACY_VERSION) == 0;
}

/* `changed` is the scenario with the recording's --set applied; NULL if it does not load. */
static bool add_tables(struct report *report, cJSON *entry, struct reading *reading,
                       const cJSON *changed)
{
    const char *file = reading_file(reading);
    if (reading_level(reading) == RECORDING_OUTCOME) {
        return errors_add("%s has no events, and this program cannot repeat its run. `fallacy "
                          "show` prints its verdicts "
                          "and measures. For a page of a new run, report the scenario that this "
                          "command writes: %s",
                          file, recorded_export_line(file));
    }
    page_embed_notice(
        entry, file,
        reading_finished(reading)
            ? "This program could not repeat the run. The page shows the recorded events, without "
              "logs and causes."
            : "The recording is unfinished. The page shows the events up to its end.");
    if (reading_level(reading) == RECORDING_HISTORY) {
        page_embed_notice(entry, file, "The recording has no messages; --level trace keeps them.");
    }
    if (!reading_has_outages(reading)) {
        page_embed_notice(entry, file,
                          "The release that made this recording did not record outages.");
    }
    struct page_trace trace = {0};
    bool done = page_trace_of_recording(&trace, reading);
    if (done && changed) {
        cJSON_ReplaceItemInObject(trace.head, "scenario", cJSON_Duplicate(changed, true));
    }
    if (done && !reading_finished(reading) && trace.operation_count == 0) {
        page_embed_notice(entry, file, "The recording has no client operations.");
    }
    done = done && page_html_add_trace(&report->html, entry, &trace);
    page_trace_release(&trace);
    return done;
}

static bool add_recorded_run(struct report *report, const char *file)
{
    struct recorded recorded;
    const bool loads = recorded_open(&recorded, file);
    const struct reading_run *run = recorded.run;
    bool done = false;
    if (run) {
        cJSON *entry = add_entry(report, &run->run, run->seed);
        const bool as_recorded =
            !run->finished && reading_level(recorded.reading) != RECORDING_OUTCOME;
        const bool repeated = loads && !as_recorded &&
                              judge(report, &recorded.scenario, run->seed) &&
                              repeats(report->session.world, run);
        if (repeated && !run->finished) {
            page_embed_notice(
                entry, file,
                "The recording is unfinished. The page shows a new run of its scenario and seed.");
        }
        done = repeated ? add_judged_run(report, entry)
                        : !interrupted() && add_tables(report, entry, recorded.reading,
                                                       loads ? recorded.scenario.tree : NULL);
    }
    page_session_release(&report->session);
    recorded_close(&recorded);
    return done;
}

/* The reader of a study can open its runs if the page's simulator can run its scenario. */
static void offer_runs(struct report *report, cJSON *entry, struct reading *reading)
{
    const struct reading_run *origin = reading_origin(reading);
    struct scenario scenario = {0};
    if (origin && recorded_parse(&scenario, reading_file(reading), &origin->run)) {
        page_embed_live(&report->html, entry, &scenario);
    }
    scenario_release(&scenario);
}

static bool add_study(struct report *report, struct reading *reading)
{
    cJSON *entry = page_embed_entry(&report->html);
    if (!page_study_of_recording(entry, reading)) {
        return false;
    }
    if (!reading_finished(reading)) {
        page_embed_notice(entry, reading_file(reading),
                          "The recording is unfinished, so some seeds are missing.");
    }
    if (reading_number(reading, "select program_version <> '" FALLACY_VERSION "' from recording",
                       0)) {
        page_embed_notice(entry, reading_file(reading),
                          "Another version made this recording. A run that you open here may "
                          "differ from the recorded one.");
    }
    offer_runs(report, entry, reading);
    return true;
}

static bool add_file(struct report *report, const char *file)
{
    if (options_is_scenario(file)) {
        return add_scenario(report, file);
    }
    struct reading *reading = recorded_read(file);
    if (!reading) {
        return false;
    }
    const bool done =
        reading_is_sweep(reading) ? add_study(report, reading) : add_recorded_run(report, file);
    reading_close(reading);
    return done;
}

int command_report(int argc, char **argv)
{
    struct report report = {.seed = 0};
    const char *file = NULL;
    const char *other = NULL;
    const char *out = NULL;
    const struct option_row options[] = {
        {"out", OPTION_FILE, &out, NULL},
        {"compare", OPTION_TEXT, &other, NULL},
        {"seed", OPTION_U64, &report.seed, &report.seed_given},
        {"set", OPTION_LIST, &report.sets, NULL},
        {"inevitable", OPTION_FLAG, &report.inevitable, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &file, 1, 1)) {
        return EXIT_INPUT;
    }
    int code = EXIT_INPUT;
    if (other && !(other = catalogue_scenario(other))) {
        code = EXIT_INPUT;
    } else if (!out) {
        errors_add("--out is missing; for example: --out run.html");
    } else if (other && output_is_same(out, other)) {
        errors_add("--out would replace %s, which --compare reads", other);
    } else if ((report.seed_given || report.sets.count > 0) && !options_is_scenario(file) &&
               !(other && options_is_scenario(other))) {
        errors_add("--seed and --set apply only to a scenario; a recording has its own");
    } else {
        const bool complete = page_html_open(&report.html, out, false) && add_file(&report, file) &&
                              (!other || add_file(&report, other));
        code = page_embed_finish(&report.html, out, complete) ? EXIT_MET : EXIT_INPUT;
    }
    account_free(report.account);
    free(report.sets.items);
    return code;
}
