/* Finds the mistakes in a lesson's steps that show without a run. */
#include <stdlib.h>
#include <string.h>

#include "cli/course/variant.h"
#include "reports/base/errors.h"

static bool loads(const struct variant *v)
{
    struct scenario scenario;
    const bool loaded = variant_load(v, &scenario);
    scenario_release(&scenario);
    return loaded;
}

static bool knobs_load(const char *file, const cJSON *step)
{
    for (const cJSON *knob = course_first(step, "knobs"); knob; knob = knob->next) {
        for (const cJSON *value = knob->child; value; value = value->next) {
            struct variant v;
            variant_of_step(&v, file, step, false);
            variant_add(&v, knob->string, value);
            if (!loads(&v)) {
                return false;
            }
        }
    }
    return true;
}

static bool is_knob_value(const cJSON *step, const cJSON *change)
{
    const cJSON *value = course_first(course_member(step, "knobs"), change->string);
    while (value && !cJSON_Compare(value, change, true)) {
        value = value->next;
    }
    return value != NULL;
}

/* Is `path` a new element of the scenario's array `key`? */
static bool appends_to(const cJSON *tree, const char *key, const char *path)
{
    const size_t length = strlen(key);
    if (strncmp(path, key, length) != 0 || path[length] != '[') {
        return false;
    }
    char *end;
    const long index = strtol(path + length + 1, &end, 10);
    return strcmp(end, "]") == 0 && index >= cJSON_GetArraySize(course_member(tree, key));
}

static bool solution_is_allowed(const cJSON *tree, const cJSON *step)
{
    int faults_left = course_member(step, "faults") ? course_member(step, "faults")->valueint : 0;
    for (const cJSON *change = course_first(step, "solution"); change; change = change->next) {
        if (is_knob_value(step, change)) {
            continue;
        }
        if (!appends_to(tree, "faults", change->string) &&
            !appends_to(tree, "fates", change->string)) {
            return false;
        }
        faults_left--;
    }
    return faults_left >= 0;
}

/* NULL if there is none. The loader's errors go to stderr. */
static const char *problem_of(const struct scenario *scenario, const cJSON *step)
{
    struct variant v;
    variant_of_step(&v, scenario->file, step, false);
    if (!loads(&v)) {
        return "its \"set\" or \"expect\" causes the error above";
    }
    if (!course_member(step, "task")) {
        return NULL;
    }
    if (!knobs_load(scenario->file, step)) {
        return "one of its \"knobs\" causes the error above";
    }
    variant_of_step(&v, scenario->file, step, true);
    if (!loads(&v)) {
        return "its \"solution\" causes the error above";
    }
    if (!solution_is_allowed(scenario->tree, step)) {
        return "its \"solution\" may only choose values of \"knobs\" and add up to \"faults\" "
               "faults";
    }
    return NULL;
}

bool course_validate(const struct scenario *scenario)
{
    bool valid = true;
    int number = 1;
    for (const cJSON *step = course_first(scenario->tree, "steps"); step; step = step->next) {
        const char *problem = problem_of(scenario, step);
        if (problem) {
            errors_in(scenario->file, 0, "step %d: %s", number, problem);
            valid = false;
        }
        number++;
    }
    return valid;
}
