/* The course: lessons.index puts scenarios with "steps" into lessons. docs/teaching.md
 * describes the file.
 */
#ifndef SCENARIOS_COURSE_COURSE_H
#define SCENARIOS_COURSE_COURSE_H

#include "scenarios/src/json/json.h"
#include "scenarios/src/scenario.h"

#define COURSE_FILE "course/lessons.index"
#define COURSE_PATH_MAX 4096

/* The course of a folder of scenarios, for cJSON_Delete(). NULL after a message on stderr. */
cJSON *course_load(const char *folder);
/* The file of an element of a lesson's "scenarios" or "further". Returns `path`. */
const char *course_path(const char *folder, const cJSON *name, char path[COURSE_PATH_MAX]);

/* "" if the value is absent or no text. */
static inline const char *course_text(const cJSON *json)
{
    return cJSON_IsString(json) ? json->valuestring : "";
}

static inline const cJSON *course_member(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

/* The first element of the array or object at `key`; NULL if there is none. */
static inline const cJSON *course_first(const cJSON *object, const char *key)
{
    const cJSON *member = course_member(object, key);
    return member ? member->child : NULL;
}

/* The number of a course's first lesson: 0 if it has "from_zero", else 1. */
static inline int course_first_number(const cJSON *course)
{
    return !cJSON_IsTrue(course_member(course, "from_zero"));
}

/* What to do with the steps of a lesson. */
struct course_mode {
    bool print;
    bool run;       /* Check each claim; a task must fail as given and pass with its solution. */
    bool teacher;   /* Print answers and solutions. */
    bool try_knobs; /* Run a task with each value of each knob. */
};

/* Do all changes, knob values and expectations of the steps load, and does each task allow its own
 * solution? Runs nothing. False after messages on stderr. */
bool course_validate(const struct scenario *scenario);

/* Print or run the steps of a scenario. Returns an enum exit_code. */
int course_steps(const char *file, const struct course_mode *mode);

#endif
