/* The report "violations": which checks fail in each cell. The last axis gives the rows, and the
 * other axes give the columns, as in a table of protections and faults. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/lab/table.h"
#include "reports/story/result_json.h"

static uint32_t letter_of(struct lab *lab, struct sim_check_name name)
{
    for (uint32_t i = 0; i < lab->violated_count; i++) {
        if (strcmp(lab->violated[i].text, name.text) == 0) {
            return i;
        }
    }
    if (lab->violated_count == LAB_VIOLATED_MAX) {
        lab->violated[LAB_VIOLATED_MAX - 1] = (struct sim_check_name){"other checks"};
    } else {
        lab->violated[lab->violated_count++] = name;
    }
    return lab->violated_count - 1;
}

void violations_count(struct lab *lab, const struct sim_plan *plan,
                      const struct sweep_outcome *outcome)
{
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const uint32_t verdict = outcome->verdicts[i].verdict;
        if (verdict == SIM_VIOLATED || verdict == SIM_STUCK) {
            const uint32_t letter = letter_of(lab, sim_check_name(plan, c->group, c->check));
            lab->cells[lab->cell].violations[letter]++;
        }
    }
}

/* Append a word to a text of the table, without the punctuation of JSON. The first member of an
 * object stands for all of it. */
static void append(char *text, const char *word)
{
    const char *end = word + strcspn(word, *word == '{' ? "," : "");
    size_t length = strlen(text);
    if (length > 0 && length + 1 < TABLE_TEXT_MAX) {
        text[length++] = ' ';
    }
    for (; word < end && length + 1 < TABLE_TEXT_MAX; word++) {
        if (!strchr("[]{}\"", *word)) {
            text[length++] = *word;
        }
    }
}

static void describe(const struct lab *lab, const struct lab_cell *cell, char *text)
{
    for (uint32_t i = 0; i < lab->violated_count; i++) {
        if (cell->violations[i] > 0) {
            char word[24];
            (void)snprintf(word, sizeof word, "%c%" PRIu64, 'A' + (int)i, cell->violations[i]);
            append(text, word);
        }
    }
    if (!*text && cell->done > 0) {
        append(text, cell->met == cell->done ? "-" : "?");
    }
    if (cell->done < lab_seed_count(lab)) {
        append(text, cell->done > 0 ? "(stopped)" : "not run");
    }
}

void violations_text(const struct lab *lab, void *stream)
{
    const uint32_t last = lab->axis_count - 1;
    const uint32_t rows = (uint32_t)cJSON_GetArraySize(lab_axis(lab, last));
    struct table t = {.columns = lab->cell_count / rows + 1, .rows = rows + 1};
    t.texts = calloc((size_t)t.columns * t.rows, sizeof *t.texts);
    if (!t.texts) {
        return;
    }
    table_set(&t, 0, 0, "%s", table_axis_name(lab, last));
    table_set(&t, 0, 1, "%s", last == 0 ? "failed" : "");
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        for (uint32_t axis = 0; cell % rows == 0 && axis < last; axis++) {
            append(table_at(&t, 0, cell / rows + 1), lab_value(lab, cell, axis));
        }
        if (cell < rows) {
            append(table_at(&t, cell + 1, 0), lab_value(lab, cell, last));
        }
        describe(lab, &lab->cells[cell], table_at(&t, cell % rows + 1, cell / rows + 1));
    }
    fputs("the checks that fail, and in how many seeds\n\n", stream);
    table_finish(&t, stream);
    fputs("\n", stream);
    for (uint32_t i = 0; i < lab->violated_count; i++) {
        fprintf(stream, "  %c  %s\n", 'A' + (int)i, lab->violated[i].text);
    }
    fputs("  -  every seed meets `expect`\n  ?  no check fails, but some seed does not meet "
          "`expect`\n",
          stream);
}

void violations_json(const struct lab *lab, uint32_t cell, cJSON *object)
{
    cJSON *checks = cJSON_AddObjectToObject(object, "violations");
    for (uint32_t i = 0; i < lab->violated_count; i++) {
        result_json_u64(checks, lab->violated[i].text, lab->cells[cell].violations[i]);
    }
}
