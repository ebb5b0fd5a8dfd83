/* Turns a failing run into a regression test that does not depend on its seed.
 *
 * A change to the scenario's faults or clients stays if more seeds then fail for the same cost. New
 * seeds then measure the share that fails, from which the test's number of seeds follows. The same
 * input and budget give the same test. */
#ifndef CLI_HUNT_LASTING_H
#define CLI_HUNT_LASTING_H

#include <cjson/cJSON.h>

#include "scenarios/src/run/outcome.h"

#define LASTING_BUDGET UINT64_C(40000000) /* Events. */

struct lasting {
    const char *origin;                    /* The file that the scenarios stand for. */
    const struct outcome_failure *failure; /* The one that the test must show. */
    uint64_t budget;

    cJSON *test;   /* The result, for cJSON_Delete(). */
    uint64_t runs; /* Of the final measurement, */
    uint64_t hits; /* and how many of them failed. */
    uint64_t seeds;
    bool reliable; /* `seeds` miss the bug with a probability below 1 in 1,000. */

    /* For a scenario with a test, which gets the mildest faults instead of a measured share. */
    const cJSON *wishes; /* Of the hunt; NULL: any fault may replace a harsher one. */
    bool only_mildest;   /* No run is spent on `test`. */
    cJSON *mildest;      /* For cJSON_Delete(). */
    bool is_unproven;    /* The budget ended before each fault was left out once. */
    bool is_widened;     /* The test's seeds move the faults. */
    uint64_t tries;
    uint64_t kept;
};

/* `starts` is an array of scenarios, each of which fails with its own seed. With a budget of 0, and
 * after Ctrl-C, the test has only the failing seed of the first. */
void lasting_make(struct lasting *lasting, const cJSON *starts);

/* These faults undo others or change settings, so the system may rely on them. */
bool lasting_needs(const cJSON *fault);

#endif
