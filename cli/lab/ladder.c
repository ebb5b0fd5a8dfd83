/* The consistency ladder: which models hold in each cell, and a counter-example for each that does
 * not. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/lab/example.h"
#include "cli/lab/table.h"
#include "reports/story/result_json.h"
#include "sim/consistency/models.h"

/* ---- Verdicts ---- */

/* A model is only said to hold if the same workload breaks it in another cell. */
static const char *rung(const struct lab *lab, uint32_t cell, uint32_t model)
{
    if (lab_verdicts(lab, cell, model, SIM_VIOLATED) > 0) {
        return "no";
    }
    if (lab_verdicts(lab, cell, model, SIM_UNKNOWN) > 0) {
        return "unknown";
    }
    for (uint32_t other = 0; other < lab->cell_count; other++) {
        if (lab_verdicts(lab, other, model, SIM_VIOLATED) > 0 &&
            lab_verdicts(lab, cell, model, SIM_HOLDS) > 0) {
            return "yes";
        }
    }
    return "vacuous";
}

static bool is_checked(const struct lab *lab, uint32_t model)
{
    return lab->models >> model & 1;
}

static void print_verdicts(const struct lab *lab, void *stream)
{
    struct table t;
    if (!table_init(&t, lab, lab->axis_count, (uint32_t)__builtin_popcountll(lab->models) + 1)) {
        return;
    }
    table_set(&t, 0, t.columns - 1, "reads");
    for (uint32_t cell = 0; cell < lab->cell_count && lab->cells[cell].done > 0; cell++) {
        uint32_t column = lab->axis_count;
        for (uint32_t model = 0; model < sim_model_count; model++) {
            const uint64_t violated = lab_verdicts(lab, cell, model, SIM_VIOLATED);
            if (is_checked(lab, model)) {
                table_set(&t, 0, column, "%s", sim_model_name(&sim_models[model]));
                table_set(&t, cell + 1, column++, violated ? "%s (%" PRIu64 ")" : "%s",
                          rung(lab, cell, model), violated);
            }
        }
        table_set(&t, cell + 1, column, "%" PRIu64, lab->cells[cell].reads);
    }
    table_finish(&t, stream);
}

/* ---- Counter-examples ---- */

static void print_example(uint32_t model, const struct example *example, void *stream)
{
    fprintf(stream, "  not %s: seed %" PRIu64 ", %" PRIu32 " operations\n",
            sim_model_name(&sim_models[model]), example->seed, example->size);
    for (const char *at = example->text; *at; at += strspn(at, "; ")) {
        const size_t length = strcspn(at, ";");
        fprintf(stream, "      %.*s\n", (int)length, at);
        at += length;
    }
}

static void print_examples(const struct lab *lab, uint32_t cell, void *stream)
{
    struct example *examples = examples_find(lab, cell);
    const char *note = lab_system_text(lab, cell, "note");
    fprintf(stream, "\nfallacy run %s", lab->file);
    for (const char **set = lab->cells[cell].sets; *set; set++) {
        fprintf(stream, " --set '%s'", *set);
    }
    fprintf(stream, " --seed N\n%s%s%s", note ? "  " : "", note ? note : "", note ? "\n" : "");
    for (uint32_t model = 0; examples && model < sim_model_count; model++) {
        if (examples[model].size > 0) {
            print_example(model, &examples[model], stream);
        }
    }
    free(examples);
}

/* ---- Reports ---- */

void ladder_text(const struct lab *lab, void *stream)
{
    fputs(
        lab->interrupted
            ? "the consistency models so far; a stopped lab does not search for counter-examples\n"
            : "the smallest counter-example for each \"no\", then the table of consistency "
              "models\n",
        stream);
    for (uint32_t cell = 0; cell < lab->cell_count && !lab->interrupted; cell++) {
        print_examples(lab, cell, stream);
    }
    fputs("\n", stream);
    print_verdicts(lab, stream);
    fputs("\nno (N):  N seeds violate the model.\nyes:     no seed violates it, although the same "
          "workload does on another system.\nvacuous: the workload violates it on no system, or "
          "nothing was read.\n",
          stream);
}

void ladder_json(const struct lab *lab, uint32_t cell, cJSON *object)
{
    struct example *examples = examples_find(lab, cell);
    cJSON *models = cJSON_AddObjectToObject(object, "ladder");
    for (uint32_t model = 0; examples && model < sim_model_count; model++) {
        if (!is_checked(lab, model)) {
            continue;
        }
        cJSON *entry = cJSON_AddObjectToObject(models, sim_model_name(&sim_models[model]));
        (void)cJSON_AddStringToObject(entry, "holds", rung(lab, cell, model));
        result_json_u64(entry, "violated_seeds", lab_verdicts(lab, cell, model, SIM_VIOLATED));
        if (examples[model].size > 0) {
            result_json_seed(entry, "seed", examples[model].seed);
            result_json_u64(entry, "operations", examples[model].size);
            (void)cJSON_AddStringToObject(entry, "example", examples[model].text);
        }
    }
    free(examples);
}
