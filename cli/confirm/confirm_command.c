/* `fallacy confirm`: tests a fix with the failed run and variants of it. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/common/given.h"
#include "cli/common/options.h"
#include "cli/common/recorded.h"
#include "cli/confirm/before.h"
#include "reports/base/errors.h"
#include "reports/base/interval.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/values/units.h"
#include "scenarios/src/write/write.h"

struct confirm_words {
    const char *file;
    uint64_t seed;
    bool seed_given;
    struct option_list sets;
    const char *check;
    uint64_t at_ns;
    const char *before; /* The program without the fix. */
    uint64_t futures;
    bool json;
};

static const char *const kind_words[CONFIRM_KIND_COUNT] = {
    "the original run", "reseeded before the failure", "faults shifted in time",
    "the shrunk scenario", "longer or stretched in time"};

static bool read_words(struct confirm_words *w, int argc, char **argv)
{
    const char *at = "0";
    char problem[UNITS_PROBLEM_MAX];
    w->futures = 40;
    const struct option_row options[] = {
        {"seed", OPTION_U64, &w->seed, &w->seed_given},
        {"set", OPTION_LIST, &w->sets, NULL},
        {"check", OPTION_TEXT, &w->check, NULL},
        {"at", OPTION_TEXT, &at, NULL},
        {"before", OPTION_TEXT, &w->before, NULL},
        {"futures", OPTION_U64, &w->futures, NULL},
        {"json", OPTION_FLAG, &w->json, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &w->file, 1, 1)) {
        return false;
    }
    if (units_parse(at, UNITS_COUNT, &w->at_ns, problem) &&
        units_parse(at, UNITS_DURATION, &w->at_ns, problem)) {
        return errors_add("--at: expected a time such as 1.5s, got '%s'", at);
    }
    if (w->futures > 100000) {
        return errors_add("--futures: at most 100000");
    }
    return true;
}

/* ---- The shrunk failure ---------------------------------------------------------------------- */

/* Planted bugs stand for flaws of the program, so use the present ones instead of those of the
 * file. */
static void take_bugs(struct sim_plan *plan, const struct sim_plan *present)
{
    for (uint32_t i = 0; i < plan->node_count; i++) {
        for (uint32_t k = 0; k < present->node_count; k++) {
            if (plan->nodes[i].kind && plan->nodes[i].kind == present->nodes[k].kind &&
                strcmp(plan->groups[plan->nodes[i].group].name,
                       present->groups[present->nodes[k].group].name) == 0) {
                plan->nodes[i].bugs = present->nodes[k].bugs;
            }
        }
    }
}

/* The shrunk scenario has other clients and faults, so only a fix of the nodes applies to it. */
static bool fits_shrunk(const struct option_list *fix)
{
    for (size_t i = 0; i < fix->count; i++) {
        if (!scenario_sets_nodes(fix->items[i], "config") &&
            !scenario_sets_nodes(fix->items[i], "bugs")) {
            return false;
        }
    }
    return true;
}

/* Load the shrunk scenario with those of --set that configure nodes, because they may be the fix.
 */
static bool load_shrunk(const struct confirm_words *w, const char *file, struct scenario *scenario)
{
    const char **sets = calloc(w->sets.count + 1, sizeof *sets);
    size_t count = 0;
    for (size_t i = 0; sets && i < w->sets.count; i++) {
        if (scenario_sets_nodes(w->sets.items[i], "config")) {
            sets[count++] = w->sets.items[i];
        }
    }
    const bool loaded = given_load(scenario, file, sets, count) == SIM_OK && sets;
    free(sets);
    return loaded;
}

/* Run the scenario shrunk by the program without the fix in this program. */
static void judge_shrunk(const struct confirm_words *w, const struct confirm_request *request,
                         const struct before *before, struct failure *failure,
                         struct confirm_count *now)
{
    char file[] = "/tmp/fallacy-confirm-XXXXXX";
    struct scenario scenario;
    struct runner runner = {0};
    const int descriptor = mkstemp(file);
    if (descriptor < 0) {
        return;
    }
    (void)close(descriptor);
    if (before_shrink(before, failure->how.check.text, file)) {
        const bool loaded = load_shrunk(w, file, &scenario);
        if (loaded) {
            take_bugs(&scenario.plan, request->plan);
        }
        if (loaded && runner_init(&runner, &scenario.plan) &&
            confirm_plan(&runner, &scenario.plan, request, now)) {
            failure->known[CONFIRM_SHRUNK] = true;
            failure->counts[CONFIRM_SHRUNK] = (struct confirm_count){.runs = 1, .violated = 1};
        }
        runner_release(&runner);
        scenario_release(&scenario);
    }
    (void)unlink(file);
}

/* ---- A recorded failure ---------------------------------------------------------------------- */

/* `seed` chooses a run of a sweep; NULL for the recording of one run. */
static void read_failure(struct reading *reading, const char *seed, const char *check,
                         struct failure *failure)
{
    sqlite3_stmt *s = reading_query(
        reading, "select \"check\", at_ns, event, verdict, detail from verdicts where event is "
                 "not null and (?1 is null or seed = ?1) order by met, event");
    (void)sqlite3_bind_text(s, 1, seed, -1, SQLITE_STATIC);
    while (s && !failure->recorded && sqlite3_step(s) == SQLITE_ROW) {
        const char *name = (const char *)sqlite3_column_text(s, 0);
        if (name && (!check || strcmp(check, name) == 0)) {
            before_describe(failure, name, (const char *)sqlite3_column_text(s, 3),
                            (const char *)sqlite3_column_text(s, 4));
            failure->at_ns = (uint64_t)sqlite3_column_int64(s, 1);
            failure->event = (uint64_t)sqlite3_column_int64(s, 2);
        }
    }
    sqlite3_finalize(s);
    failure->known[CONFIRM_ITSELF] = failure->recorded;
    failure->counts[CONFIRM_ITSELF] = (struct confirm_count){.runs = 1, .violated = 1};
}

/* The first event of the first block that differs from the recorded run; 0: none differs. */
static uint64_t first_difference(const struct reading_run *run, const struct sim_world *world)
{
    size_t count;
    const uint64_t *checkpoints = sim_world_checkpoints(world, &count);
    for (size_t i = 0; i < run->checkpoint_count; i++) {
        if (i >= count || checkpoints[i] != run->checkpoints[i]) {
            return i * SIM_CHECKPOINT_EVERY + 1;
        }
    }
    return 0;
}

/* The event at which the run departs from the recorded one, if that is long before the failure:
 * such a run does not test the fix. Else 0. */
static uint64_t parts_at(struct runner *runner, const struct scenario *scenario,
                         const struct reading_run *run, const struct failure *failure)
{
    struct sim_world *world;
    uint64_t wall_ns;
    if (!run || run->checkpoint_count == 0 || strcmp(run->run.version, FALLACY_VERSION) != 0 ||
        runner_run(runner, &scenario->plan, run->seed, NULL, &world, &wall_ns) != RUNNER_DONE) {
        return 0;
    }
    const uint64_t event = first_difference(run, world);
    return event > 0 && event + SIM_CHECKPOINT_EVERY < failure->event ? event : 0;
}

/* ---- The report ------------------------------------------------------------------------------ */

static struct confirm_count sum_of(const struct confirm_count *counts)
{
    struct confirm_count all = {0};
    for (int kind = 0; kind < CONFIRM_KIND_COUNT; kind++) {
        all.runs += counts[kind].runs;
        all.violated += counts[kind].violated;
        all.untested += counts[kind].untested;
        all.other = all.other.text[0] ? all.other : counts[kind].other;
        if (!all.different[0]) {
            memcpy(all.different, counts[kind].different, sizeof all.different);
        }
    }
    return all;
}

enum verdict { FIXED, NOT_FIXED, MOVED, REPLACED, NEVER_SEEN, UNTESTED, OTHER_VERSION };
static const struct {
    const char *name;
    const char *words;
} verdicts[] = {
    [FIXED] = {"fixed", "Fixed: none of these runs violates the check."},
    [NOT_FIXED] = {"not_fixed", "Not fixed."},
    [MOVED] = {"moved", "Moved, not fixed: the original run passes, but a variant of it fails."},
    [REPLACED] =
        {"replaced",
         "Replaced, not fixed: no run has this failure, but the check fails in another way."},
    [NEVER_SEEN] = {"unknown", "Not known: the original failure was not reproduced. Give its "
                               "recording, or --before PROGRAM."},
    [UNTESTED] = {"unknown", "Not known: too few runs tested the check. After the fix, a shrunk "
                             "scenario may be too short, or a fault may have lost its trigger. "
                             "Confirm the original run, or change that fault."},
    [OTHER_VERSION] =
        {"unknown",
         "Not known: the failure comes from another version, and a seed is the same run only "
         "within one version. Find a failing seed with this version, and confirm that one."},
};

/* The runs that tested the check and resemble the failed one. */
static uint32_t tested_runs(const struct confirm_count *now)
{
    const struct confirm_count all = sum_of(now);
    return all.runs - all.untested - (now[CONFIRM_LONGER].runs - now[CONFIRM_LONGER].untested);
}

static enum verdict verdict_of(const struct failure *failure, const struct confirm_count *now)
{
    const struct confirm_count all = sum_of(now);
    if (all.violated > 0) {
        return now[CONFIRM_ITSELF].violated > 0 ? NOT_FIXED : MOVED;
    }
    if (all.different[0]) {
        return REPLACED;
    }
    if (!failure->recorded) {
        return NEVER_SEEN;
    }
    return strcmp(failure->version, FALLACY_VERSION) != 0 ? OTHER_VERSION
           : tested_runs(now) < 2                         ? UNTESTED
                                                          : FIXED;
}

static void print_counts(const char *words, const struct confirm_count *before, bool known,
                         const struct confirm_count *now)
{
    printf("  %-32s", words);
    if (known) {
        printf("%" PRIu32 " of %" PRIu32 " before, ", before->violated, before->runs);
    }
    printf("%" PRIu32 " of %" PRIu32 " now", now->violated, now->runs);
    if (now->untested > 0) {
        printf("; %" PRIu32 " %sdid not test the check", now->untested,
               now->different[0] ? "failed in another way or " : "");
    }
    printf("\n");
}

static void print_report(const struct failure *failure, const struct confirm_count *now,
                         uint64_t parts, const struct gaps *gaps)
{
    char when[32];
    const struct confirm_count all = sum_of(now);
    gaps_print(gaps, stdout);
    printf("%s %s violated at %s. Runs that violate it:\n", failure->how.check.text,
           failure->recorded ? "was" : "was reportedly", story_time(failure->at_ns, when));
    for (int kind = 0; kind < CONFIRM_KIND_COUNT; kind++) {
        if (now[kind].runs > 0) {
            print_counts(kind_words[kind], &failure->counts[kind], failure->known[kind],
                         &now[kind]);
        }
    }
    if (all.different[0]) {
        printf("Another failure of the check: %s\n", all.different);
    }
    if (now[CONFIRM_ITSELF].untested > 0 && !now[CONFIRM_ITSELF].different[0]) {
        printf("Warning: the run no longer reaches the situation in which it failed.\n");
    }
    if (all.violated == 0 && all.other.text[0]) {
        printf("Warning: some runs still violate %s; try --check %s.\n", all.other.text,
               all.other.text);
    }
    if (failure->known[CONFIRM_CHANCE] &&
        failure->counts[CONFIRM_CHANCE].violated + failure->counts[CONFIRM_TIMES].violated == 0) {
        printf("Warning: the variants did not fail before the fix either; raise --futures.\n");
    }
    if (parts > 0) {
        printf("Warning: the run differs from the recorded one from event %" PRIu64
               " on, long before the failure at event %" PRIu64
               ". It may no longer reach the situation in which it failed.\n",
               parts, failure->event);
    }
    if (verdict_of(failure, now) == OTHER_VERSION) {
        printf("The failure was seen with version %s; this is version %s.\n", failure->version,
               FALLACY_VERSION);
    }
    if (verdict_of(failure, now) == FIXED) {
        printf("With 95 %% confidence, fewer than %.1f %% of such runs fail.\n",
               (double)interval_wilson(0, tested_runs(now)).high_ppm / 1e4);
    }
    printf("%s\n", verdicts[verdict_of(failure, now)].words);
}

static cJSON *counts_json(const struct confirm_count *counts, const bool *known)
{
    cJSON *object = cJSON_CreateObject();
    for (int kind = 0; kind < CONFIRM_KIND_COUNT; kind++) {
        if (!known || known[kind]) {
            cJSON *count = cJSON_AddObjectToObject(object, confirm_kind_names[kind]);
            result_json_u64(count, "runs", counts[kind].runs);
            result_json_u64(count, "violated", counts[kind].violated);
            result_json_u64(count, "untested", counts[kind].untested);
        }
    }
    return object;
}

static bool print_json(const struct failure *failure, const struct confirm_count *now,
                       uint64_t parts, const struct gaps *gaps)
{
    cJSON *object = cJSON_CreateObject();
    gaps_json(gaps, object);
    result_json_text(object, "other_failure", sum_of(now).different);
    (void)cJSON_AddStringToObject(object, "check", failure->how.check.text);
    (void)cJSON_AddStringToObject(object, "verdict", verdicts[verdict_of(failure, now)].name);
    result_json_u64(object, "at_ns", failure->at_ns);
    result_json_text(object, "before_version", failure->version);
    (void)cJSON_AddItemToObject(object, "before", counts_json(failure->counts, failure->known));
    (void)cJSON_AddItemToObject(object, "now", counts_json(now, NULL));
    result_json_u64(object, "differs_from_event", parts);
    return result_json_print(object);
}

/* ---- The command ----------------------------------------------------------------------------- */

static int confirm(const struct confirm_words *w, const struct scenario *scenario,
                   const struct before *before, struct failure *failure,
                   const struct reading_run *recorded)
{
    struct confirm_count now[CONFIRM_KIND_COUNT];
    struct runner runner = {0};
    struct gaps gaps = {0};
    /* A sweep records the message of only the first failure of each seed. */
    const struct confirm_request request = {.plan = &scenario->plan,
                                            .scenario = scenario,
                                            .failure =
                                                failure->how.detail[0] ? &failure->how : NULL,
                                            .seed = before->seed,
                                            .check = failure->how.check.text,
                                            .at_ns = failure->at_ns,
                                            .futures = (uint32_t)w->futures};
    int code = EXIT_INPUT;
    if (!options_check(&scenario->plan, failure->how.check.text)) {
        return EXIT_INPUT;
    }
    if (!runner_init(&runner, &scenario->plan)) {
        errors_in(scenario->file, 0, "%s", runner.problem);
        return EXIT_INPUT;
    }
    runner.stop = &interrupt_signal;
    const uint64_t parts = parts_at(&runner, scenario, recorded, failure);
    if (confirm_run(&runner, &request, now, &gaps)) {
        if (before->program) {
            before_ask_version(before, failure);
            before_count_futures(before, failure);
        }
        if (before->program && (!recorded || fits_shrunk(&w->sets))) {
            judge_shrunk(w, &request, before, failure, &now[CONFIRM_SHRUNK]);
        }
        code = verdict_of(failure, now) == FIXED ? EXIT_MET : EXIT_UNMET;
        if (!w->json) {
            print_report(failure, now, parts, &gaps);
        } else if (!print_json(failure, now, parts, &gaps)) {
            code = EXIT_FAULT;
        }
    } else {
        errors_in(scenario->file, 0, "%s", runner.problem[0] ? runner.problem : "stopped");
    }
    runner_release(&runner);
    return code;
}

/* This program, for a child process. */
static const char *own_program(void)
{
    static char path[32];
    (void)snprintf(path, sizeof path, "/proc/%ld/exe", (long)getpid());
    return path;
}

/* Load the recorded scenario with the changes of --set after its own. An edited configuration file
 * may be the fix, so the stored ones are used only if the files cannot be loaded. */
static bool load_changed(const struct confirm_words *w, const struct recording_run *run,
                         struct scenario *scenario)
{
    const size_t count = run->set_count + w->sets.count;
    const char **sets = calloc(count + 1, sizeof *sets);
    for (size_t i = 0; sets && i < count; i++) {
        sets[i] = i < run->set_count ? run->sets[i] : w->sets.items[i - run->set_count];
    }
    const size_t size = strlen(run->scenario_text);
    bool loaded = sets && scenario_parse(scenario, run->scenario_file, run->scenario_text, size,
                                         sets, count) == SIM_OK;
    if (sets && !loaded && run->input_count > 0) {
        scenario_release(scenario);
        loaded = scenario_parse_stored(scenario, run->scenario_file, run->scenario_text, size, sets,
                                       count, run->inputs, run->input_count) == SIM_OK;
    }
    for (size_t i = 0; i < scenario->input_count; i++) {
        recorded_note_change(run, scenario->inputs[i].name, scenario->inputs[i].digest);
    }
    if (!loaded) {
        errors_of_scenario(scenario);
    }
    free(sets);
    return loaded;
}

/* Another duration is no fix: it may end the run before the failure, or dilute a measure. */
static void keep_duration(struct sim_plan *plan, uint64_t recorded_ns)
{
    char text[32];
    if (plan->duration_ns != recorded_ns && recorded_ns > 0 && recorded_ns <= SIM_TIME_MAX) {
        plan->duration_ns = recorded_ns;
        errors_note("another duration is no fix, so the runs keep the recorded one, %s",
                    sim_measure_text(recorded_ns, SIM_UNIT_NS, text));
    }
}

/* This program stands in for --before if it still repeats the failure, as when the fix is a --set.
 */
static int confirm_recorded(const struct confirm_words *w, const struct recorded *from,
                            uint64_t seed, struct failure *failure)
{
    const struct reading_run *recorded = from->run;
    /* The program runs a copy in another folder, which must not need the scenario's files. */
    cJSON *tree = from->scenario.input_count > 0 ? scenario_standalone(&from->scenario) : NULL;
    char *standalone = cJSON_Print(tree);
    cJSON_Delete(tree);
    const struct recording_run *run = &recorded->run;
    char file[] = "/tmp/fallacy-confirm-XXXXXX";
    const int descriptor = mkstemp(file);
    struct before before = {w->before ? w->before : own_program(), file, run->sets,
                            standalone ? 0 : run->set_count,       seed, w->futures};
    struct scenario scenario = {0};
    struct failure again = {.event = 0};
    int code = EXIT_INPUT;
    const bool repeats =
        dprintf(descriptor, "%s", standalone ? standalone : run->scenario_text) > 0 &&
        before_find_failure(&before, failure->how.check.text, &again);
    cJSON_free(standalone);
    before.program = repeats ? before.program : NULL;
    (void)snprintf(failure->version, sizeof failure->version, "%s", run->version);
    const bool upgraded = strcmp(run->version, FALLACY_VERSION) != 0;
    if (repeats && upgraded) { /* The variants must begin before the failure of this version. */
        failure->at_ns = again.at_ns;
        failure->event = again.event;
    }
    if (w->before && !repeats) {
        errors_add("%s does not reproduce the failure of %s", w->before, w->file);
    } else if (load_changed(w, run, &scenario)) {
        keep_duration(&scenario.plan, recorded->duration_ns);
        code = confirm(w, &scenario, &before, failure, recorded);
    }
    scenario_release(&scenario);
    if (descriptor >= 0) {
        (void)close(descriptor);
        (void)unlink(file);
    }
    return code;
}

/* Confirm the seeds that violate a check, in order, up to the first that is not fixed. */
static int confirm_sweep(const struct confirm_words *w, const struct recorded *recorded)
{
    sqlite3_stmt *s = reading_query(
        recorded->reading, "select distinct seed from verdicts where event is not null "
                           "and (?1 is null or \"check\" = ?1) order by length(seed), seed");
    (void)sqlite3_bind_text(s, 1, w->check, -1, SQLITE_STATIC);
    uint64_t count = 0;
    int code = EXIT_MET;
    while (s && code == EXIT_MET && sqlite3_step(s) == SQLITE_ROW) {
        const char *text = (const char *)sqlite3_column_text(s, 0);
        const uint64_t seed = text ? strtoull(text, NULL, 10) : 0;
        if (!text || (w->seed_given && seed != w->seed)) {
            continue;
        }
        if (!w->json) {
            printf("%sSeed %s: ", count > 0 ? "\n" : "", text);
        }
        count++;
        struct failure failure = {.event = 0};
        read_failure(recorded->reading, text, w->check, &failure);
        code = confirm_recorded(w, recorded, seed, &failure);
    }
    sqlite3_finalize(s);
    if (count == 0) {
        errors_in(w->file, 0, "%s%s violated in %s", w->check ? w->check : "nothing was",
                  w->check ? " was not" : "", w->seed_given ? "this seed" : "this sweep");
        return EXIT_INPUT;
    }
    return code;
}

static int confirm_one_run(const struct confirm_words *w, const struct recorded *recorded)
{
    struct failure failure = {.event = 0};
    read_failure(recorded->reading, NULL, w->check, &failure);
    if (!failure.recorded) {
        errors_in(w->file, 0, "%s%s violated in this run", w->check ? w->check : "nothing was",
                  w->check ? " was not" : "");
        return EXIT_INPUT;
    }
    return confirm_recorded(w, recorded, recorded->run->seed, &failure);
}

static int confirm_recording(const struct confirm_words *w)
{
    struct recorded recorded;
    int code = EXIT_INPUT;
    if (recorded_open_sweep(&recorded, w->file)) {
        const bool is_sweep = reading_is_sweep(recorded.reading);
        if (w->at_ns > 0 || (w->seed_given && !is_sweep)) {
            errors_add("--seed and --at apply only to a scenario; the recording %s has its own",
                       w->file);
        } else if (is_sweep && w->json && !w->seed_given) {
            errors_add("--json describes one seed; choose a seed of this sweep with --seed");
        } else {
            code = is_sweep ? confirm_sweep(w, &recorded) : confirm_one_run(w, &recorded);
        }
    }
    recorded_close(&recorded);
    return code;
}

/* The failure of a scenario: that of --before, that of --check and --at, or that of this program.
 */
static bool choose_failure(const struct confirm_words *w, struct before before,
                           struct failure *failure)
{
    before.program = w->before ? w->before : own_program();
    const bool given = !w->before && w->check && w->at_ns > 0;
    if (!given && before_find_failure(&before, w->check, failure)) {
        before_ask_version(&before, failure);
        return true;
    }
    if (w->before) {
        errors_add("%s finds no violation with this seed, or cannot be run", w->before);
    } else if (!w->check) {
        errors_add("this run has no failure to check. Record the failure first (run SCENARIO --out "
                   "failure.db) and confirm that file, or name a build without the fix with "
                   "--before PROGRAM");
    } else {
        (void)snprintf(failure->how.check.text, sizeof failure->how.check.text, "%s", w->check);
    }
    return failure->how.check.text[0];
}

static int confirm_scenario(const struct confirm_words *w)
{
    struct scenario scenario;
    struct failure failure = {.at_ns = w->at_ns};
    int code = EXIT_INPUT;
    if (w->before && (given_is_compose(w->file) || given_with(w->file).command)) {
        errors_add("--before takes a scenario that has its own test; `import` writes one");
        return EXIT_INPUT;
    }
    const bool loaded = options_load(&scenario, w->file, &w->sets);
    const struct before before = {w->before,
                                  w->file,
                                  w->sets.items,
                                  w->sets.count,
                                  w->seed_given ? w->seed : scenario.plan.seed,
                                  w->futures};
    if (loaded && choose_failure(w, before, &failure)) {
        code = confirm(w, &scenario, &before, &failure, NULL);
    }
    scenario_release(&scenario);
    return code;
}

int command_confirm(int argc, char **argv)
{
    struct confirm_words words = {0};
    int code = EXIT_INPUT;
    if (read_words(&words, argc, argv)) {
        code = recording_exists(words.file) ? confirm_recording(&words) : confirm_scenario(&words);
    }
    free(words.sets.items);
    return code;
}
