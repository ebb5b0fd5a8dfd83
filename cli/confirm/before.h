/* The program without the fix, which runs as a child process. */
#ifndef SCENARIOS_CONFIRM_BEFORE_H
#define SCENARIOS_CONFIRM_BEFORE_H

#include "cli/confirm/confirm.h"

struct before {
    const char *program; /* NULL: there is none. */
    const char *file;    /* The scenario. */
    const char *const *sets;
    size_t set_count;
    uint64_t seed;
    uint64_t futures;
};

/* The failure to test. */
struct failure {
    struct outcome_failure how; /* Its check is "" if it is unknown. */
    uint64_t at_ns;
    uint64_t event;
    bool recorded;    /* It was violated in the run before the fix. */
    char version[32]; /* Of the program that made that run. */
    bool known[CONFIRM_KIND_COUNT];
    struct confirm_count counts[CONFIRM_KIND_COUNT]; /* Of the program without the fix. */
};

extern const char *const confirm_kind_names[CONFIRM_KIND_COUNT]; /* In JSON. */

/* Fill in a failure from the texts that a run has printed or recorded; the last two may be NULL. */
void before_describe(struct failure *failure, const char *check, const char *verdict,
                     const char *detail);
/* Find the first violation in the program's run; of `wanted` only, unless that is NULL. False if
 * there is none. */
bool before_find_failure(const struct before *before, const char *wanted, struct failure *failure);
/* Fill in the version of the failure. */
void before_ask_version(const struct before *before, struct failure *failure);
/* Fill in the counts of the failure. */
void before_count_futures(const struct before *before, struct failure *failure);
/* Have the program shrink the failure, and write the result to `file`. */
bool before_shrink(const struct before *before, const char *check, const char *file);

#endif
