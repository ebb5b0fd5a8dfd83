#include "cli/course/variant.h"
#include "reports/base/errors.h"

#include <stdio.h>

void variant_add(struct variant *v, const char *path, const cJSON *json)
{
    char *value = cJSON_PrintUnformatted(json);
    if (value && v->count < VARIANT_SETS_MAX &&
        snprintf(v->texts[v->count], VARIANT_SET_MAX, "%s=%s", path, value) < VARIANT_SET_MAX) {
        v->sets[v->count] = v->texts[v->count];
        v->count++;
    } else {
        v->incomplete = true;
    }
    cJSON_free(value);
}

static void add_changes(struct variant *v, const cJSON *step, const char *key)
{
    for (const cJSON *change = course_first(step, key); change; change = change->next) {
        variant_add(v, change->string, change);
    }
}

void variant_of_step(struct variant *v, const char *file, const cJSON *step, bool solved)
{
    *v = (struct variant){.file = file};
    add_changes(v, step, "set");
    if (solved) {
        add_changes(v, step, "solution");
    }
    if (course_member(step, "expect")) {
        variant_add(v, "expect", course_member(step, "expect"));
    }
}

bool variant_load(const struct variant *v, struct scenario *scenario)
{
    if (scenario_load(scenario, v->file, v->sets, v->count) != SIM_OK) {
        return errors_of_scenario(scenario);
    }
    if (v->incomplete) {
        errors_in(v->file, 0, "a step has too many changes, or too long ones");
    }
    return !v->incomplete;
}
