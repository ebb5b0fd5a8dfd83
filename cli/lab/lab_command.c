/* `fallacy lab`: settings compared over the same seeds. */
#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/cores.h"
#include "cli/common/recorder.h"
#include "cli/hunt/tree.h"
#include "cli/lab/lab.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/run/runner.h"
#include "scenarios/src/values/suggest.h"

struct lab_words {
    const char *file;
    const char *seeds;
    uint64_t jobs;
    struct option_list sets;
    struct option_list varied;
    struct option_list measures;
    const char *out;
    bool csv;
    bool json;
};

/* Shown without --measure, after the measures with bounds in the scenario. */
static const char *const usual_measures[] = {"write_outage_max", "write_availability",
                                             "latency_p99", "messages_per_operation"};

static bool read_words(struct lab_words *words, struct lab *lab, int argc, char **argv)
{

    words->jobs = cores_available();
    words->seeds = "1..100";
    const struct option_row options[] = {
        {"seeds", OPTION_TEXT, &words->seeds, NULL},
        {"vary", OPTION_LIST, &words->varied, NULL},
        {"measure", OPTION_LIST, &words->measures, NULL},
        {"jobs", OPTION_U64, &words->jobs, NULL},
        {"set", OPTION_LIST, &words->sets, NULL},
        {"out", OPTION_RECORDING, &words->out, NULL},
        {"csv", OPTION_FLAG, &words->csv, NULL},
        {"json", OPTION_FLAG, &words->json, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &words->file, 1, 1) ||
        !options_seeds(words->seeds, &lab->first_seed, &lab->last_seed) ||
        !options_jobs(words->jobs, &lab->jobs)) {
        return false;
    }
    if (words->measures.count > LAB_MEASURES_MAX) {
        return errors_add("--measure: at most %d", LAB_MEASURES_MAX);
    }
    return true;
}

/* ---- Axes and measures ----------------------------------------------------------------------- */

/* These two return false if there is no memory. */
static bool add_value(cJSON *axis, const cJSON *value)
{
    char *text = cJSON_PrintUnformatted(value);
    const bool added = cJSON_AddItemToArray(axis, cJSON_CreateString(text));
    cJSON_free(text);
    return added;
}

static bool add_scenario_axes(const struct scenario *scenario, cJSON *axes)
{
    const cJSON *matrix = tree_get(scenario->tree, "matrix");
    const cJSON *systems = tree_get(scenario->tree, "systems");
    bool good = true;
    for (const cJSON *given = matrix ? matrix->child : NULL; given; given = given->next) {
        if (!tree_get(axes, given->string)) {
            for (const cJSON *value = given->child; value; value = value->next) {
                good &= add_value(tree_array(axes, given->string), value);
            }
        }
    }
    if (systems && !tree_get(scenario->tree, "system") && !tree_get(axes, "system")) {
        for (const cJSON *system = systems->child; system; system = system->next) {
            good &= cJSON_AddItemToArray(tree_array(axes, "system"),
                                         cJSON_CreateString(tree_text(system, "name")));
        }
    }
    if (scenario->report == SCENARIO_PACELC) {
        cJSON *axis = cJSON_AddArrayToObject(axes, "faults");
        good &= add_value(axis, tree_get(scenario->tree, "faults")) &&
                cJSON_AddItemToArray(axis, cJSON_CreateString("[]"));
    }
    return good;
}

/* The axes of --vary, and those of the scenario that --vary does not replace. */
static bool choose_axes(const struct lab_words *words, const struct scenario *scenario,
                        struct lab *lab)
{
    for (size_t i = 0; i < words->varied.count; i++) {
        if (i == SCENARIO_AXES_MAX) {
            return errors_add("--vary: at most %d settings", SCENARIO_AXES_MAX);
        }
        if (!lab_parse_axis(words->varied.items[i], lab->axes)) {
            return false;
        }
    }
    if (!add_scenario_axes(scenario, lab->axes)) {
        return errors_no_memory();
    }
    lab->axis_count = (uint32_t)cJSON_GetArraySize(lab->axes);
    lab->cell_count = 1;
    for (const cJSON *axis = lab_axis(lab, 0); axis; axis = axis->next) {
        lab->cell_count *= (uint32_t)cJSON_GetArraySize(axis);
        if (lab->cell_count > SCENARIO_CELLS_MAX) {
            return errors_add("too many combinations; the limit is %d", SCENARIO_CELLS_MAX);
        }
    }
    for (const cJSON *axis = lab_axis(lab, 0); axis; axis = axis->next) {
        if (tree_get(lab->axes, axis->string) != axis) {
            return errors_add("%s is varied twice", axis->string);
        }
        if (strcmp(axis->string, "seed") == 0) {
            return errors_add("seed is set by --seeds");
        }
    }
    if (lab->axis_count == 0 && words->measures.count == 0) {
        return errors_add("%s has no \"matrix\" and no \"systems\"; name a --measure, or a setting "
                          "to vary, for example: "
                          "--vary nodes[0].config.pre_vote=true,false",
                          words->file);
    }
    return true;
}

/* The requested measures; else those with bounds in the scenario, and the usual ones. */
static void choose_measures(const struct lab_words *words, const struct sim_plan *plan,
                            struct lab *lab, struct sim_check_name *names)
{
    if (lab->report == SCENARIO_PACELC) {
        for (const struct pacelc_column *c = pacelc_columns; c->measure; c++) {
            lab->measures[lab->measure_count++] = c->measure;
        }
        return;
    }
    for (size_t i = 0; i < words->measures.count; i++) {
        lab->measures[lab->measure_count++] = words->measures.items[i];
    }
    for (uint32_t i = 0; i < plan->check_count && words->measures.count == 0 &&
                         lab->measure_count < LAB_MEASURES_MAX / 2;
         i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (sim_check_is_bound(c->check)) {
            names[lab->measure_count] = sim_check_name(plan, c->group, c->check);
            lab->measures[lab->measure_count] = names[lab->measure_count].text;
            lab->measure_count++;
        }
    }
    for (size_t i = 0;
         i < sizeof usual_measures / sizeof *usual_measures && words->measures.count == 0; i++) {
        if (!suggest_is_listed(lab->measures, usual_measures[i])) {
            lab->measures[lab->measure_count++] = usual_measures[i];
        }
    }
}

/* ---- The command ----------------------------------------------------------------------------- */

/* Receives the events of a running lab. */
struct lab_view {
    uint64_t begin_ns;
    struct recorder recorder;
    /* Cells may differ in their groups and zones; the recording has the measures of the scenario.
     */
    const struct sim_plan *plan;
    size_t measure_count;
    size_t *numbers; /* Of these measures in the running cell; SIZE_MAX: the cell lacks one. */
    uint64_t *values;
};

static void match_measures(struct lab_view *view, const struct sim_plan *cell)
{
    for (size_t i = 0; i < view->measure_count; i++) {
        struct sim_measure measure = sim_measure_at(view->plan, i);
        const struct sim_measure_name name = sim_measure_name(view->plan, &measure, false);
        view->numbers[i] = sim_measure_find(cell, name.text, &measure)
                               ? sim_measure_number(cell, &measure)
                               : SIZE_MAX;
    }
}

/* A JSON object, for cJSON_free(); NULL if out of memory. */
static char *verdicts_by_name(const struct sim_plan *plan, const struct sweep_outcome *outcome)
{
    cJSON *object = cJSON_CreateObject();
    for (uint32_t i = 0; i < plan->check_count && outcome->verdicts[i].verdict != SIM_NOBODY; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        cJSON_AddStringToObject(object, sim_check_name(plan, c->group, c->check).text,
                                sim_verdict_name(outcome->verdicts[i].verdict));
    }
    char *text = cJSON_PrintUnformatted(object);
    cJSON_Delete(object);
    return text;
}

static void record_seed(struct lab *lab, uint32_t cell, const struct scenario *scenario,
                        const struct sweep_outcome *outcome)
{
    struct lab_view *view = lab->context;
    if (lab->cells[cell].done == 1) {
        match_measures(view, &scenario->plan);
    }
    if (!outcome->impossible && !outcome->signal) {
        const uint64_t *measured = sweep_measures(&scenario->plan, outcome);
        for (size_t i = 0; i < view->measure_count; i++) {
            view->values[i] =
                view->numbers[i] == SIZE_MAX ? SIM_UNMEASURED : measured[view->numbers[i]];
        }
        char *verdicts = verdicts_by_name(&scenario->plan, outcome);
        recording_add_cell_run(view->recorder.recording, cell, outcome->seed, view->values,
                               outcome->met, verdicts);
        cJSON_free(verdicts);
    }
}

static void record_cells(const struct lab *lab, struct recorder *recorder)
{
    struct recording *recording = recorder->recording;
    recording_add_seeds(recording, lab->first_seed, lab->last_seed);
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        struct scenario scenario;
        if (lab_load(lab, cell, &scenario)) {
            recorder_add_inputs(recorder, &scenario);
        }
        scenario_release(&scenario);
        for (uint32_t i = 0; i < lab->axis_count; i++) {
            recording_add_cell(recording, cell, lab_axis(lab, i)->string, lab_value(lab, cell, i));
        }
    }
    if (!lab->interrupted) {
        (void)!recording_finish(recording); /* Errors are reported when it is closed. */
    }
}

static void show_progress(struct lab *lab)
{
    const uint64_t begin_ns = ((const struct lab_view *)lab->context)->begin_ns;
    const uint64_t all = lab->cell_count * lab_seed_count(lab);
    if (!progress_is_due()) {
        return;
    }
    const double seconds = (double)(runner_wall_ns() - begin_ns + 1) / 1e9;
    char left[40] = "";
    if (lab->done > 0) {
        (void)snprintf(left, sizeof left, ", %.0f s left",
                       (double)(all - lab->done) * seconds / (double)lab->done);
    }
    progress_show("%s cell %" PRIu32 " of %" PRIu32 ", %" PRIu64 " of %" PRIu64 " runs%s",
                  progress_bar(lab->done, all).text, lab->cell + 1, lab->cell_count, lab->done, all,
                  left);
}

static int report(const struct lab_words *words, const struct lab *lab, uint64_t wall_ns)
{
    int code = EXIT_MET;
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        const bool untested = lab->over_seeds && lab->cells[cell].gaps.inconclusive;
        code = lab->cells[cell].unmet || untested ? EXIT_UNMET : code;
        if (lab->cells[cell].unmet && (words->json || words->csv)) {
            fprintf(stderr, "fallacy lab: cell %" PRIu32 ":\n%s", cell, lab->cells[cell].unmet);
        }
    }
    if (words->json) {
        return lab_report_json(lab, wall_ns) ? code : EXIT_FAULT;
    }
    if (words->csv) {
        lab_report_csv(lab, stdout);
    } else {
        lab_report_text(lab, wall_ns, stdout);
    }
    return code;
}

static int run_lab(const struct lab_words *words, struct lab *lab, const struct scenario *scenario)
{
    struct sim_check_name names[LAB_MEASURES_MAX];
    struct lab_view view = {.begin_ns = runner_wall_ns(),
                            .plan = &scenario->plan,
                            .measure_count = sim_measure_count(&scenario->plan)};
    int code = EXIT_INPUT;
    if (words->out && !recorder_open(&view.recorder, words->out, scenario, &words->sets, 0,
                                     RECORDING_OUTCOME, NULL)) {
        return EXIT_INPUT;
    }
    view.numbers = calloc(view.measure_count, sizeof *view.numbers);
    view.values = calloc(view.measure_count, sizeof *view.values);
    if (!view.numbers || !view.values) {
        errors_no_memory();
    } else if (choose_axes(words, scenario, lab)) {
        lab->tree = scenario->tree;
        lab->over_seeds = scenario->over_seeds_count > 0;
        lab->report = words->measures.count > 0 ? SCENARIO_MEASURES : scenario->report;
        choose_measures(words, &scenario->plan, lab, names);
        lab->file = words->file;
        lab->sets = &words->sets;
        lab->progress = show_progress;
        lab->arrived = words->out ? record_seed : NULL;
        lab->context = &view;
        code = lab_run(lab);
        progress_end();
        if (code == EXIT_MET && view.recorder.recording) {
            record_cells(lab, &view.recorder);
            code = recorder_close(&view.recorder, !lab->interrupted) ? EXIT_MET : EXIT_INPUT;
        }
        code = code == EXIT_MET ? report(words, lab, runner_wall_ns() - view.begin_ns) : code;
        lab_release(lab);
    }
    free(view.numbers);
    free(view.values);
    recorder_discard(&view.recorder); /* No effect if it was closed. */
    return code;
}

int command_lab(int argc, char **argv)
{
    struct lab_words words = {0};
    struct lab lab = {.axes = cJSON_CreateObject()};
    struct scenario scenario;
    int code = EXIT_INPUT;
    if (read_words(&words, &lab, argc, argv)) {
        if (options_load(&scenario, words.file, &words.sets)) {
            code = run_lab(&words, &lab, &scenario);
        }
        scenario_release(&scenario);
    }
    cJSON_Delete(lab.axes);
    free(words.sets.items);
    free(words.varied.items);
    free(words.measures.items);
    return code;
}
