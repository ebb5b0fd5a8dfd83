/* `fallacy replay` and `fallacy show`. */
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "cli/common/command.h"
#include "cli/common/options.h"
#include "cli/common/recorded.h"
#include "cli/common/shell_word.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "reports/reading/compare.h"
#include "reports/reading/show.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/text.h"

struct replayed {
    bool identical;
    const char *difference;
    const char *unrecorded; /* An input file that may have changed, or NULL. */
    uint64_t first;         /* Range of events that contains the first difference. */
    uint64_t last;
    uint64_t hash;
    uint64_t events;
    uint64_t wall_ns;
    cJSON *changes; /* An array with a row for each check whose verdict has changed. */
};

static void add_change(cJSON *changes, const char *check, const char *recorded,
                       const char *replayed)
{
    cJSON *row = result_json_row(changes);
    result_json_text(row, "check", check);
    result_json_text(row, "recorded", recorded);
    result_json_text(row, "replayed", replayed);
}

/* Verdicts are matched by name. A check that only the replay has counts if it fails. */
static cJSON *changed_verdicts(struct reading *reading, const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    cJSON *changes = cJSON_CreateArray();
    cJSON *recorded = cJSON_CreateObject();
    sqlite3_stmt *rows = reading_query(reading, "select \"check\", verdict from verdicts");
    while (rows && sqlite3_step(rows) == SQLITE_ROW) {
        (void)cJSON_AddStringToObject(recorded, (const char *)sqlite3_column_text(rows, 0),
                                      (const char *)sqlite3_column_text(rows, 1));
    }
    sqlite3_finalize(rows);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        const struct sim_check_name name = sim_check_name(plan, c->group, c->check);
        const char *now = sim_verdict_name(state->verdict);
        cJSON *then = cJSON_DetachItemFromObjectCaseSensitive(recorded, name.text);
        if (then ? strcmp(then->valuestring, now) != 0 : state->violated) {
            add_change(changes, name.text, cJSON_GetStringValue(then), now);
        }
        cJSON_Delete(then);
    }
    for (const cJSON *left = recorded ? recorded->child : NULL; left; left = left->next) {
        add_change(changes, left->string, left->valuestring, NULL);
    }
    cJSON_Delete(recorded);
    return changes;
}

static const char *verdict_in(const cJSON *change, const char *key)
{
    const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(change, key));
    return text ? text : "not checked";
}

/* What a user needs after an upgrade, or when the runs differ. */
static void print_consequences(const struct reading *reading, const struct reading_run *run,
                               const struct replayed *r)
{
    const int count = cJSON_GetArraySize(r->changes);
    if (!r->identical && r->unrecorded) {
        printf(
            "Recorded by version %s, replayed by version %s. Either an input file such as %s has "
            "changed, or this version gives another run.\n",
            run->run.version, FALLACY_VERSION, r->unrecorded);
    } else if (strcmp(run->run.version, FALLACY_VERSION) != 0) {
        printf("Recorded by version %s, replayed by version %s, which %s\n", run->run.version,
               FALLACY_VERSION,
               r->identical ? "still gives the same run."
                            : "gives another run. A seed is the same run only within one version.");
    } else if (!r->identical) {
        printf("Recorded by version %s, replayed by version %s: the recording or a program that it "
               "names was "
               "changed, or this is a bug in Fallacy.\n",
               run->run.version, FALLACY_VERSION);
    } else if (count == 0) {
        return;
    }
    if (!run->finished) {
        printf("The recording is unfinished, so there are no verdicts to compare.\n");
    } else if (count == 0) {
        printf("The verdicts are the same.\n");
    } else {
        printf("%d verdict%s changed:\n", count, SIM_PLURAL(count));
    }
    for (const cJSON *change = cJSON_GetArrayItem(r->changes, 0); change; change = change->next) {
        printf("  %s: %s before, %s now\n", verdict_in(change, "check"),
               verdict_in(change, "recorded"), verdict_in(change, "replayed"));
    }
    printf("To get the scenario: %s\n", recorded_export_line(reading_file(reading)));
}

static int report_replay(const struct reading *reading, const struct reading_run *run,
                         const struct replayed *r, bool json)
{
    const bool whole = reading_finished(reading);
    if (json) {
        cJSON *object = cJSON_CreateObject();
        (void)cJSON_AddStringToObject(object, "recording", reading_file(reading));
        (void)cJSON_AddStringToObject(object, "scenario", run->run.scenario_file);
        result_json_seed(object, "seed", run->seed);
        (void)cJSON_AddBoolToObject(object, "identical", r->identical);
        (void)cJSON_AddBoolToObject(object, "finished", whole);
        result_json_hash(object, "hash", r->hash);
        result_json_hash(object, "recorded_hash", run->hash);
        result_json_u64(object, "events", r->events);
        result_json_u64(object, "wall_ns", r->wall_ns);
        (void)cJSON_AddStringToObject(object, "version", FALLACY_VERSION);
        (void)cJSON_AddStringToObject(object, "recorded_version", run->run.version);
        if (run->finished) {
            (void)cJSON_AddBoolToObject(object, "same_verdicts",
                                        cJSON_GetArraySize(r->changes) == 0);
            (void)cJSON_AddItemReferenceToObject(object, "changed_verdicts", r->changes);
        }
        if (!r->identical) {
            (void)cJSON_AddStringToObject(object, "difference", r->difference);
            result_json_u64(object, "first_event", r->first);
            result_json_u64(object, "last_event", r->last);
        }
        if (!result_json_print(object)) {
            return EXIT_FAULT;
        }
    } else if (r->identical) {
        printf("identical: %s, seed %" PRIu64 ", %" PRIu64 " events, hash %016" PRIx64 "%s\n",
               run->run.scenario_file, run->seed, r->events, r->hash,
               whole ? "" : " (up to the end of this unfinished recording)");
    } else {
        printf("diverged: %s, seed %" PRIu64 "\n%s\n", run->run.scenario_file, run->seed,
               r->difference);
    }
    if (!json) {
        print_consequences(reading, run, r);
    }
    return r->identical ? EXIT_MET : EXIT_UNMET;
}

static int replay_scenario(struct reading *reading, const struct reading_run *run,
                           const struct scenario *scenario, bool json)
{
    struct runner runner = {0};
    struct compare *compare = compare_new(reading);
    int code = EXIT_INPUT;
    struct sim_world *world;
    struct replayed r = {0};
    if (!compare) {
        errors_add("%s", reading_error(reading));
        return EXIT_INPUT;
    }
    const bool made = runner_init_watched(&runner, &scenario->plan);
    runner.keeps_history = run->run.level != RECORDING_OUTCOME; /* To reach the same limit. */
    const enum runner_end end = made ? runner_run(&runner, &scenario->plan, run->seed,
                                                  compare_sink(compare), &world, &r.wall_ns)
                                     : RUNNER_IMPOSSIBLE;
    if (end == RUNNER_IMPOSSIBLE) {
        errors_in(reading_file(reading), 0, "%s", runner.problem);
    } else if (end == RUNNER_CUT) {
        compare_where(compare, &r.first, &r.last);
        errors_in(reading_file(reading), 0, "stopped after %" PRIu64 " events, %s",
                  sim_world_events(world),
                  r.first ? "and the runs differ" : "with no difference so far");
    } else {
        size_t count;
        const uint64_t *checkpoints = sim_world_checkpoints(world, &count);
        r.hash = sim_world_hash(world);
        r.events = sim_world_events(world);
        r.identical =
            compare_finish(compare, r.hash, r.events, checkpoints, count, &scenario->plan);
        r.unrecorded =
            recorded_uses_present_files(scenario, &run->run) ? scenario->inputs[0].name : NULL;
        r.difference = compare_difference(compare);
        compare_where(compare, &r.first, &r.last);
        r.changes = run->finished ? changed_verdicts(reading, world) : NULL;
        code = report_replay(reading, run, &r, json);
        cJSON_Delete(r.changes);
    }
    compare_free(compare);
    runner_release(&runner);
    return code;
}

int command_replay(int argc, char **argv)
{
    const char *file = NULL;
    bool json = false;
    const struct option_row options[] = {
        {"json", OPTION_FLAG, &json, NULL}, OPTION_ROWS_CODE, {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, &file, 1, 1)) {
        return EXIT_INPUT;
    }
    struct recorded recorded;
    const int code = recorded_open(&recorded, file)
                         ? replay_scenario(recorded.reading, recorded.run, &recorded.scenario, json)
                         : EXIT_INPUT;
    recorded_close(&recorded);
    return code;
}

int command_show(int argc, char **argv)
{
    const char *words[2] = {NULL, NULL};
    const struct option_row options[] = {{NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, words, 1, 2)) {
        return EXIT_INPUT;
    }
    struct reading *reading = recorded_read(words[0]);
    if (!reading) {
        return EXIT_INPUT;
    }
    struct output output; /* `show` escapes and colours its text itself. */
    bool good = output_open(&output, "-", OUTPUT_TEXT);
    if (good) {
        show_program = shell_program();
        const enum sim_status status =
            show(reading, words[1], output.stream, show_wants_colours(STDOUT_FILENO));
        good = output_finish(&output) &&
               (status == SIM_OK || errors_add("%s", reading_error(reading)));
    }
    reading_close(reading);
    return good ? EXIT_MET : EXIT_INPUT;
}
