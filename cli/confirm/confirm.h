/* Tests whether a failure is really fixed. Repeats the failed run and variants of it: the same run
 * with other random numbers from some moment before the failure, and the same faults at slightly
 * different times. If a change only shifts the timing, the run itself passes, but some variants
 * still fail. Longer runs find a failure that a change has only delayed. */
#ifndef SCENARIOS_CONFIRM_H
#define SCENARIOS_CONFIRM_H

#include "scenarios/src/run/evidence.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"

enum confirm_kind {
    CONFIRM_ITSELF,
    CONFIRM_CHANCE,
    CONFIRM_TIMES,
    CONFIRM_SHRUNK, /* The shrunk scenario with the same failure; not run by confirm_run(). */
    CONFIRM_LONGER,
    CONFIRM_KIND_COUNT
};

struct confirm_request {
    const struct sim_plan *plan;
    uint64_t seed;
    const char *check;                     /* The violated one, */
    const struct outcome_failure *failure; /* and how it failed; NULL: any violation counts. */
    const struct scenario *scenario;       /* Of the plan; NULL if its evidence does not matter. */
    uint64_t at_ns;                        /* When. */
    uint32_t futures;                      /* Number of variants, both kinds together. */
};

struct confirm_count {
    uint32_t runs;                  /* Completed runs, */
    uint32_t violated;              /* those that had the failure, */
    uint32_t untested;              /* and those that could not have had it. */
    struct sim_check_name other;    /* Another check that a run violated; "": none. */
    char different[SIM_DETAIL_MAX]; /* Another failure of the same check; "": none. */
};

/* Make all runs of the request, with the same variants for every build. False: interrupted, or no
 * run was possible (runner->problem). `gaps` gets what the original run has left untested. */
SIM_NODISCARD bool confirm_run(struct runner *runner, const struct confirm_request *request,
                               struct confirm_count counts[CONFIRM_KIND_COUNT], struct gaps *gaps);

/* Run one plan with its own seed, and count it by the check and failure of `original`. */
SIM_NODISCARD bool confirm_plan(struct runner *runner, const struct sim_plan *plan,
                                const struct confirm_request *original,
                                struct confirm_count *count);

#endif
