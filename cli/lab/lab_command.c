/* `fallacy lab`: settings compared over the same seeds. */
#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/cores.h"
#include "cli/common/recorder.h"
#include "cli/lab/lab.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/run/runner.h"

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
    if (!options_read(options, argc, argv, &words->file, 1, 1)) {
        return false;
    }
    if (!options_seeds(words->seeds, &lab->first_seed, &lab->last_seed) ||
        !options_jobs(words->jobs, &lab->jobs)) {
        return false;
    }
    if (words->measures.count > LAB_MEASURES_MAX) {
        return errors_add("--measure: at most %d", LAB_MEASURES_MAX);
    }
    return true;
}

/* ---- Axes and measures ----------------------------------------------------------------------- */

/* Those of --vary and of the matrix, the systems, and the faults of the report "pacelc". */
#define AXES_MAX (2 * SCENARIO_AXES_MAX + 2)

static bool is_varied(const struct scenario_axis *axes, uint32_t count, const char *path)
{
    bool varied = false;
    for (uint32_t i = 0; i < count; i++) {
        varied |= strcmp(axes[i].path, path) == 0;
    }
    return varied;
}

/* These four return false if there is no memory. */
static bool begin_axis(struct scenario_axis *axis, const char *path, size_t value_count)
{
    axis->path = strdup(path);
    axis->values = calloc(value_count, sizeof *axis->values);
    return axis->path && axis->values;
}

static bool add_value(struct scenario_axis *axis, char *owned)
{
    axis->values[axis->value_count++] = owned;
    return owned != NULL;
}

static bool add_matrix(const struct scenario *scenario, struct scenario_axis *axes, uint32_t *count)
{
    bool good = true;
    for (uint32_t i = 0; good && i < scenario->axis_count; i++) {
        const struct scenario_axis *given = &scenario->matrix[i];
        if (!is_varied(axes, *count, given->path)) {
            struct scenario_axis *axis = &axes[(*count)++];
            good = begin_axis(axis, given->path, given->value_count);
            for (uint32_t k = 0; good && k < given->value_count; k++) {
                good = add_value(axis, strdup(given->values[k]));
            }
        }
    }
    return good;
}

static bool add_scenario_axes(const struct scenario *scenario, struct scenario_axis *axes,
                              uint32_t *count)
{
    const cJSON *systems = cJSON_GetObjectItem(scenario->tree, "systems");
    const cJSON *faults = cJSON_GetObjectItem(scenario->tree, "faults");
    bool good = add_matrix(scenario, axes, count);
    if (good && systems && systems->child && !cJSON_HasObjectItem(scenario->tree, "system") &&
        !is_varied(axes, *count, "system")) {
        struct scenario_axis *axis = &axes[(*count)++];
        good = begin_axis(axis, "system", (size_t)cJSON_GetArraySize(systems));
        for (const cJSON *system = systems->child; good && system; system = system->next) {
            good = add_value(axis, strdup(cJSON_GetObjectItem(system, "name")->valuestring));
        }
    }
    if (good && scenario->report == SCENARIO_PACELC) {
        struct scenario_axis *axis = &axes[(*count)++];
        good = begin_axis(axis, "faults", 2) && add_value(axis, cJSON_PrintUnformatted(faults)) &&
               add_value(axis, strdup("[]"));
    }
    return good;
}

/* False, after a message, if the values of an axis would be overridden. */
static bool has_effect(const struct scenario_axis *axes, uint32_t axis)
{
    const char *path = axes[axis].path;
    const char *problem = is_varied(axes, axis, path) ? "is varied twice"
                          : strcmp(path, "seed") == 0 ? "is set by --seeds"
                                                      : NULL;
    return !problem || errors_add("%s %s", path, problem);
}

/* The axes of --vary, and those of the scenario that --vary does not replace. */
static bool choose_axes(const struct lab_words *words, const struct scenario *scenario,
                        struct scenario_axis *axes, uint32_t *count)
{
    uint64_t cells = 1;
    for (size_t i = 0; i < words->varied.count; i++) {
        if (*count == SCENARIO_AXES_MAX) {
            return errors_add("--vary: at most %d settings", SCENARIO_AXES_MAX);
        }
        if (!lab_parse_axis(words->varied.items[i], &axes[(*count)++])) {
            return false;
        }
    }
    if (!add_scenario_axes(scenario, axes, count)) {
        return errors_no_memory();
    }
    for (uint32_t i = 0; i < *count; i++) {
        cells *= axes[i].value_count;
        if (cells > SCENARIO_CELLS_MAX) {
            return errors_add("too many combinations; the limit is %d", SCENARIO_CELLS_MAX);
        }
    }
    for (uint32_t i = 0; i < *count; i++) {
        if (!has_effect(axes, i)) {
            return false;
        }
    }
    if (*count == 0 && words->measures.count == 0) {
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
        bool there = false;
        for (uint32_t k = 0; k < lab->measure_count; k++) {
            there |= strcmp(lab->measures[k], usual_measures[i]) == 0;
        }
        if (!there) {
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
        if (scenario_load(&scenario, lab->file, lab->cells[cell].sets,
                          lab->sets->count + lab->axis_count) == SIM_OK) {
            recorder_add_inputs(recorder, &scenario);
        }
        scenario_release(&scenario);
        for (uint32_t i = 0; i < lab->axis_count; i++) {
            recording_add_cell(recording, cell, lab->axes[i].path, lab_value(lab, cell, i));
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
    struct scenario_axis axes[AXES_MAX] = {{.path = NULL}};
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
    } else if (choose_axes(words, scenario, axes, &lab->axis_count)) {
        lab->tree = scenario->tree;
        lab->over_seeds = scenario->over_seeds_count > 0;
        lab->report = words->measures.count > 0 ? SCENARIO_MEASURES : scenario->report;
        choose_measures(words, &scenario->plan, lab, names);
        lab->file = words->file;
        lab->sets = &words->sets;
        lab->axes = axes;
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
    for (size_t i = 0; i < AXES_MAX; i++) {
        scenario_axis_release(&axes[i]);
    }
    return code;
}

int command_lab(int argc, char **argv)
{
    struct lab_words words = {0};
    struct lab lab = {0};
    struct scenario scenario;
    int code = EXIT_INPUT;
    if (read_words(&words, &lab, argc, argv)) {
        if (options_load(&scenario, words.file, &words.sets)) {
            code = run_lab(&words, &lab, &scenario);
        }
        scenario_release(&scenario);
    }
    free(words.sets.items);
    free(words.varied.items);
    free(words.measures.items);
    return code;
}
