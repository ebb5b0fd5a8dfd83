/* A scenario with the changes and the expectation of a step. */
#ifndef SCENARIOS_COURSE_VARIANT_H
#define SCENARIOS_COURSE_VARIANT_H

#include "cli/common/shell_word.h"
#include "cli/course/course.h"

#define VARIANT_SETS_MAX 32
#define VARIANT_SET_MAX 1024

struct variant {
    const char *file;
    char texts[VARIANT_SETS_MAX][VARIANT_SET_MAX];
    const char *sets[VARIANT_SETS_MAX];
    size_t count;
    bool incomplete; /* A change did not fit. */
};

/* With the step's "set", and if `solved` also its "solution". */
void variant_of_step(struct variant *v, const char *file, const cJSON *step, bool solved);
void variant_add(struct variant *v, const char *path, const cJSON *json);
/* False after a message on stderr. Release the scenario in either case. */
bool variant_load(const struct variant *v, struct scenario *scenario);

#endif
