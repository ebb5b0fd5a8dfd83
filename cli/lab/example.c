#include "cli/lab/example.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/run/runner.h"
#include "sim/consistency/rows.h"

#define EXAMPLE_SEEDS_MAX 10
#define SHOWN_MAX 26 /* Operations; their values are named by letters. */

static uint64_t value_of(const struct sim_history_row *row)
{
    return row->operation.function == SIM_READ ? row->result : row->operation.value;
}

/* A witness leaves out the writes that its reads saw; an example includes them. */
static bool is_shown(const struct sim_rows *rows, const struct sim_rows_result *result,
                     const struct sim_history_row *row)
{
    for (uint32_t i = 0; i < result->witness_count; i++) {
        const struct sim_history_row *witness = &rows->rows[result->witness[i]];
        if (witness == row ||
            (row->operation.function != SIM_READ && row->operation.key == witness->operation.key &&
             value_of(row) == value_of(witness))) {
            return true;
        }
    }
    return false;
}

static void add_operation(const struct sim_rows *rows, const struct sim_history_row *row,
                          char letter, struct example *example)
{
    const size_t used = strlen(example->text);
    const char name[] = {letter, '\0'};
    char end[32] = "no answer";
    if (row->return_ns != SIM_NEVER) {
        (void)snprintf(end, sizeof end, "%.2f ms", (double)row->return_ns / 1e6);
    }
    (void)snprintf(example->text + used, sizeof example->text - used,
                   "%s%s %s key %" PRIu64 " = %s (%.2f ms to %s)", used ? "; " : "",
                   rows->name(rows->context, row->operation.client),
                   row->operation.function == SIM_READ ? "reads" : "writes", row->operation.key,
                   value_of(row) ? name : "nil", (double)row->invoke_ns / 1e6, end);
}

/* A short history of reads and writes is listed; any other keeps the checker's own text. */
static void describe(const struct sim_rows *rows, const struct sim_rows_result *result,
                     struct example *example)
{
    uint64_t values[SHOWN_MAX];
    uint32_t value_count = 0;
    uint32_t size = 0;
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_history_row *row = &rows->rows[i];
        if (!is_shown(rows, result, row)) {
            continue;
        }
        if (size++ == SHOWN_MAX || row->operation.function > SIM_WRITE ||
            row->outcome == SIM_OUTCOME_FAIL) {
            memcpy(example->text, result->detail, sizeof result->detail);
            return;
        }
        uint32_t letter = 0;
        while (letter < value_count && values[letter] != value_of(row)) {
            letter++;
        }
        values[letter] = value_of(row);
        value_count += letter == value_count && value_of(row) != 0;
        add_operation(rows, row, (char)('A' + letter), example);
    }
    example->size = size;
}

static const char *client_name(const void *plan, uint32_t client)
{
    return ((const struct sim_plan *)plan)->nodes[client].name;
}

/* Keep the witness of a run if it is the smallest so far. */
static void consider(const struct sim_world *world, uint32_t model, struct example *example)
{
    static const struct sim_budget budget = {.steps = 10000000, .memory_bytes = (size_t)256 << 20};
    const struct sim_plan *plan = sim_world_plan(world);
    size_t count;
    const struct sim_history_row *all = sim_world_history(world, &count);
    struct sim_history_row *own = calloc(count + 1, sizeof *own);
    struct sim_rows rows = {.rows = own, .name = client_name, .context = plan};
    for (size_t i = 0; own && i < count; i++) {
        if (all[i].group == lab_judged_group(plan) &&
            sim_session_number(all[i].operation.client) == 0) {
            own[rows.count++] = all[i];
        }
    }
    struct sim_rows_result result;
    sim_check_rows(&sim_models[model], &rows, &budget, &result);
    struct example found = {++example->seeds, sim_world_seed(world), result.witness_count};
    if (result.verdict == SIM_VIOLATED) {
        describe(&rows, &result, &found);
        if (example->size == 0 || found.size < example->size) {
            *example = found;
        }
    }
    sim_rows_result_release(&result);
    free(own);
}

static void search_seed(const struct lab *lab, uint32_t cell, uint64_t seed, struct runner *runner,
                        const struct sim_plan *plan, struct example *examples)
{
    struct sim_world *world = NULL;
    uint64_t wall_ns;
    for (uint32_t model = 0; model < sim_model_count; model++) {
        if (lab_verdict(lab, cell, model, seed) != SIM_VIOLATED ||
            examples[model].seeds == EXAMPLE_SEEDS_MAX) {
            continue;
        }
        if (!world && runner_run(runner, plan, lab->first_seed + seed, NULL, &world, &wall_ns) !=
                          RUNNER_DONE) {
            return;
        }
        consider(world, model, &examples[model]);
    }
}

struct example *examples_find(const struct lab *lab, uint32_t cell)
{
    struct example *examples = calloc(sim_model_count, sizeof *examples);
    struct scenario scenario;
    struct runner runner = {0};
    if (lab_load(lab, cell, &scenario) && examples && runner_init(&runner, &scenario.plan)) {
        for (uint64_t seed = 0; seed < lab_seed_count(lab) && !lab->interrupted; seed++) {
            search_seed(lab, cell, seed, &runner, &scenario.plan, examples);
        }
    }
    runner_release(&runner);
    scenario_release(&scenario);
    return examples;
}
