#include "cli/lab/lab.h"

#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/given.h"
#include "cli/sweep/tally.h"
#include "reports/base/errors.h"
#include "sim/consistency/models.h"

/* ---- Axes ---------------------------------------------------------------------------------- */

/* The length of a value, which ends at a comma outside of texts, arrays and objects. */
static size_t value_length(const char *text)
{
    int depth = 0;
    bool quoted = false;
    size_t i = 0;
    for (; text[i] && (text[i] != ',' || depth > 0 || quoted); i++) {
        quoted ^= text[i] == '"' && (i == 0 || text[i - 1] != '\\');
        depth += !quoted && (text[i] == '[' || text[i] == '{');
        depth -= !quoted && (text[i] == ']' || text[i] == '}');
    }
    return i;
}

bool lab_parse_axis(const char *text, cJSON *axes)
{
    const char *equals = strchr(text, '=');
    if (!equals || equals == text || !equals[1]) {
        return errors_add("--vary: expected PATH=VALUE,VALUE, such as "
                          "nodes[0].config.pre_vote=true,false; got '%s'",
                          text);
    }
    char *path = strndup(text, (size_t)(equals - text));
    cJSON *axis = cJSON_AddArrayToObject(axes, path);
    free(path);
    bool good = true;
    for (const char *at = equals + 1; good && *at;) {
        const size_t length = value_length(at);
        char *value = strndup(at, length);
        good = cJSON_AddItemToArray(axis, cJSON_CreateString(value));
        free(value);
        at += length + (at[length] == ',');
    }
    return good || errors_no_memory();
}

const cJSON *lab_axis(const struct lab *lab, uint32_t axis)
{
    return cJSON_GetArrayItem(lab->axes, (int)axis);
}

bool lab_load(const struct lab *lab, uint32_t cell, struct scenario *scenario)
{
    const size_t count = lab->sets->count + lab->axis_count;
    return given_load(scenario, lab->file, lab->cells[cell].sets, count) == SIM_OK;
}

const char *lab_value(const struct lab *lab, uint32_t cell, uint32_t axis)
{
    for (uint32_t i = lab->axis_count; i-- > axis + 1;) {
        cell /= (uint32_t)cJSON_GetArraySize(lab_axis(lab, i));
    }
    const cJSON *values = lab_axis(lab, axis);
    return cJSON_GetArrayItem(values, (int)cell % cJSON_GetArraySize(values))->valuestring;
}

const char *lab_system_text(const struct lab *lab, uint32_t cell, const char *key)
{
    const char *name = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(lab->tree, "system"));
    for (uint32_t i = 0; i < lab->axis_count; i++) {
        name = strcmp(lab_axis(lab, i)->string, "system") == 0 ? lab_value(lab, cell, i) : name;
    }
    return cJSON_GetStringValue(
        cJSON_GetObjectItemCaseSensitive(scenario_system(lab->tree, name), key));
}

/* ---- Values -------------------------------------------------------------------------------- */

static int64_t *place_of(const struct lab *lab, uint32_t cell, uint32_t measure, uint64_t seed)
{
    return &lab->values[(cell * (size_t)lab->measure_count + measure) * lab_seed_count(lab) + seed];
}

static bool is_known(const struct lab *lab, uint32_t cell, uint32_t measure, uint64_t seed)
{
    return (uint64_t)*place_of(lab, cell, measure, seed) != SIM_UNMEASURED;
}

size_t lab_values(const struct lab *lab, uint32_t cell, uint32_t measure, uint32_t base,
                  int64_t *values)
{
    size_t count = 0;
    for (uint64_t seed = 0; seed < lab_seed_count(lab); seed++) {
        if (is_known(lab, cell, measure, seed) && is_known(lab, base, measure, seed)) {
            values[count++] = *place_of(lab, cell, measure, seed) -
                              (base == cell ? 0 : *place_of(lab, base, measure, seed));
        }
    }
    return count;
}

static uint8_t *verdict_of(const struct lab *lab, uint32_t cell, size_t model, uint64_t seed)
{
    return &lab->verdicts[(cell * sim_model_count + model) * lab_seed_count(lab) + seed];
}

uint32_t lab_verdict(const struct lab *lab, uint32_t cell, uint32_t model, uint64_t seed)
{
    return *verdict_of(lab, cell, model, seed);
}

uint64_t lab_verdicts(const struct lab *lab, uint32_t cell, uint32_t model, uint32_t verdict)
{
    uint64_t count = 0;
    for (uint64_t seed = 0; seed < lab_seed_count(lab); seed++) {
        count += lab_verdict(lab, cell, model, seed) == verdict;
    }
    return count;
}

static void keep_verdicts(struct lab *lab, const struct sim_plan *plan,
                          const struct sweep_outcome *outcome)
{
    uint64_t reads = 0;
    for (size_t model = 0; model < sim_model_count; model++) {
        const struct sim_plan_check *check =
            sim_plan_check(plan, lab_judged_group(plan), sim_models[model].number);
        const struct sweep_verdict *v = check ? &outcome->verdicts[check - plan->checks] : NULL;
        if (v && v->verdict != SIM_NOBODY) {
            lab->models |= UINT64_C(1) << model;
            *verdict_of(lab, lab->cell, model, outcome->seed - lab->first_seed) =
                (uint8_t)v->verdict;
            reads = v->exercised > reads ? v->exercised : reads;
        }
    }
    lab->cells[lab->cell].reads += reads;
}

/* ---- Running ------------------------------------------------------------------------------- */

struct cell_run {
    struct lab *lab;
    const struct scenario *scenario;
    size_t numbers[LAB_MEASURES_MAX];
};

static void arrived(void *context, const struct sweep_outcome *outcome)
{
    const struct cell_run *run = context;
    struct lab *lab = run->lab;
    const uint64_t seed = outcome->seed - lab->first_seed;
    const uint64_t *measured = sweep_measures(&run->scenario->plan, outcome);
    struct lab_cell *cell = &lab->cells[lab->cell];
    lab->done++;
    cell->done++;
    cell->met += outcome->met;
    if (lab->arrived) {
        lab->arrived(lab, lab->cell, run->scenario, outcome);
    }
    if (outcome->impossible || outcome->signal) {
        return;
    }
    keep_verdicts(lab, &run->scenario->plan, outcome);
    violations_count(lab, &run->scenario->plan, outcome);
    for (uint32_t m = 0; m < lab->measure_count; m++) {
        *place_of(lab, lab->cell, m, seed) = (int64_t)measured[run->numbers[m]];
    }
}

static void progress(void *context, uint64_t done, uint64_t findings)
{
    struct lab *lab = ((const struct cell_run *)context)->lab;
    lab->progress(lab);
}

static bool find_measures(struct cell_run *run)
{
    struct lab *lab = run->lab;
    const struct sim_plan *plan = &run->scenario->plan;
    for (uint32_t m = 0; m < lab->measure_count; m++) {
        struct sim_measure measure;
        if (!sim_measure_find(plan, lab->measures[m], &measure)) {
            return errors_add(
                "there is no measure '%s' in this scenario; see `fallacy list measures`",
                lab->measures[m]);
        }
        run->numbers[m] = sim_measure_number(plan, &measure);
        lab->units[m] = sim_measure_info(plan, &measure).unit;
        lab->names[m] = sim_measure_name(plan, &measure, true);
    }
    return true;
}

/* Close a stream of open_memstream(). Returns its text, or NULL if it is empty. */
static char *close_lines(FILE *stream, char **lines)
{
    if (!stream || fclose(stream) != 0 || !**lines) {
        free(*lines);
        return NULL;
    }
    return *lines;
}

static char *unmet_demands(const struct scenario *scenario, struct tally *tally)
{
    char *lines = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&lines, &size);
    for (uint32_t i = 0; stream && i < scenario->over_seeds_count; i++) {
        const struct tally_verdict v = tally_judge(tally, i);
        if (!v.met) {
            fprintf(stream, "  UNMET: %s, %s\n", scenario->over_seeds[i].words, v.is);
        }
    }
    return close_lines(stream, &lines);
}

/* Bounds are left out, because the table shows their measures. The other reports measure how
 * consistent a system is, so only a node that fails is a finding there. */
static bool is_listed(const struct lab *lab, uint32_t check)
{
    return lab->report == SCENARIO_MEASURES ? !sim_check_is_bound(check)
                                            : check == SIM_CHECK_CRASH_FREE;
}

static char *findings_of(const struct lab *lab, const struct sim_plan *plan,
                         const struct sweep_result *result)
{
    char *lines = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&lines, &size);
    for (uint32_t i = 0; stream && i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sweep_outcome *first = NULL;
        size_t count = 0;
        for (size_t k = 0; k < result->finding_count && is_listed(lab, c->check); k++) {
            const struct sweep_outcome *o = result->findings[k];
            const bool limited =
                o->limit != SIM_LIMIT_NONE && o->verdicts[i].verdict == SIM_UNKNOWN;
            if (o->verdicts[i].finding && !limited && count++ == 0) {
                first = o;
            }
        }
        if (first) {
            fprintf(stream, "  %s: %s in %zu of %" PRIu64 " seeds, first in seed %" PRIu64 "\n",
                    sim_check_name(plan, c->group, c->check).text,
                    sim_verdict_name(first->verdicts[i].verdict), count, result->seeds_done,
                    first->seed);
        }
    }
    if (stream) {
        sweep_print_limits(result, "  ", stream);
        for (uint32_t i = 0; i < result->gaps.count; i++) {
            fprintf(stream, "  Not tested: %s.\n", result->gaps.items[i].text);
        }
    }
    return close_lines(stream, &lines);
}

static int run_cell(struct lab *lab, const struct scenario *scenario)
{
    struct cell_run run = {.lab = lab, .scenario = scenario};
    struct sweep_result result;
    if (!find_measures(&run)) {
        return EXIT_INPUT;
    }
    const struct sweep_request request = {.scenario = scenario,
                                          .first_seed = lab->first_seed,
                                          .last_seed = lab->last_seed,
                                          .jobs = lab->jobs,
                                          .arrived = arrived,
                                          .progress = progress,
                                          .context = &run};
    if (sweep_run(&request, &result) != SIM_OK) {
        errors_no_memory();
        return EXIT_FAULT;
    }
    lab->interrupted |= result.interrupted;
    lab->cells[lab->cell].hash = result.hash;
    lab->cells[lab->cell].unmet = unmet_demands(scenario, result.over_seeds);
    lab->cells[lab->cell].gaps = result.gaps;
    lab->cells[lab->cell].limited = result.limited;
    memcpy(lab->cells[lab->cell].limit_detail, result.limit_detail, SIM_DETAIL_MAX);
    lab->cells[lab->cell].findings = findings_of(lab, &scenario->plan, &result);
    int end = EXIT_MET;
    if (result.failed) {
        errors_add("could not start a worker process");
        end = EXIT_FAULT;
    } else if (result.gave_up ||
               (result.unrunnable > 0 && result.unrunnable == result.seeds_done)) {
        errors_in(scenario->file, 0, "seed %" PRIu64 ": %s", result.limited_seed,
                  result.limit_detail);
        end = EXIT_INPUT;
    }
    sweep_result_release(&result);
    return end;
}

/* Build the settings of a cell, as arguments of --set. */
static bool cell_sets(const struct lab *lab, uint32_t cell)
{
    const size_t count = lab->sets->count;
    const char **sets = calloc(count + lab->axis_count + 1, sizeof *sets);
    lab->cells[cell].sets = sets;
    for (size_t i = 0; sets && i < count; i++) {
        sets[i] = lab->sets->items[i];
    }
    for (uint32_t i = 0; sets && i < lab->axis_count; i++) {
        char *set;
        if (asprintf(&set, "%s=%s", lab_axis(lab, i)->string, lab_value(lab, cell, i)) < 0) {
            return false;
        }
        sets[count + i] = set;
    }
    return sets != NULL;
}

static bool make_cells(struct lab *lab)
{
    const size_t runs = lab->cell_count * (size_t)lab_seed_count(lab);
    lab->cells = calloc(lab->cell_count, sizeof *lab->cells);
    lab->values = calloc(runs * lab->measure_count + 1, sizeof *lab->values);
    lab->verdicts = calloc(runs, sim_model_count);
    bool good = lab->cells && lab->values && lab->verdicts;
    if (good) {
        memset(lab->verdicts, SIM_UNKNOWN, runs * sim_model_count);
    }
    for (size_t i = 0; good && i < runs * lab->measure_count; i++) {
        lab->values[i] = (int64_t)SIM_UNMEASURED;
    }
    for (uint32_t cell = 0; good && cell < lab->cell_count; cell++) {
        good = cell_sets(lab, cell);
    }
    return good || errors_no_memory();
}

static void print_warnings(const struct lab *lab, uint32_t cell, const char *warnings)
{
    const uint32_t axes = lab->axis_count - (lab->report == SCENARIO_PACELC);
    fputs("fallacy lab:", stderr);
    for (uint32_t i = 0; i < axes; i++) {
        fprintf(stderr, " %s", lab->cells[cell].sets[lab->sets->count + i]);
    }
    fprintf(stderr, "\n%s", warnings);
}

/* Check that every cell is a valid scenario, before the first one runs. */
static int check_cells(const struct lab *lab)
{
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        struct scenario scenario;
        bool good = lab_load(lab, cell, &scenario);
        if (!good) {
            errors_of_scenario(&scenario);
        } else if (lab->report != SCENARIO_PACELC || cell % 2 == 0) { /* Once for each system. */
            good = lab->report != SCENARIO_PACELC || pacelc_has_partition(&scenario.plan);
            if (lab->report == SCENARIO_PACELC) {
                lab->cells[cell].round_trip_ns = pacelc_round_trip_ns(&scenario.plan);
            }
            if (scenario.warnings) {
                print_warnings(lab, cell, scenario.warnings);
            }
        }
        scenario_release(&scenario);
        if (!good) {
            return EXIT_INPUT;
        }
    }
    return EXIT_MET;
}

int lab_run(struct lab *lab)
{
    int code = make_cells(lab) ? check_cells(lab) : EXIT_FAULT;
    for (lab->cell = 0; code == EXIT_MET && lab->cell < lab->cell_count && !lab->interrupted;
         lab->cell++) {
        struct scenario scenario;
        code = lab_load(lab, lab->cell, &scenario) ? run_cell(lab, &scenario) : EXIT_INPUT;
        scenario_release(&scenario);
    }
    return code;
}

void lab_release(struct lab *lab)
{
    for (uint32_t cell = 0; lab->cells && cell < lab->cell_count; cell++) {
        for (uint32_t i = 0; lab->cells[cell].sets && i < lab->axis_count; i++) {
            free((void *)(uintptr_t)lab->cells[cell].sets[lab->sets->count + i]);
        }
        free(lab->cells[cell].sets);
        free(lab->cells[cell].unmet);
        free(lab->cells[cell].findings);
    }
    free(lab->cells);
    free(lab->values);
    free(lab->verdicts);
}
