/* Merge the recordings of a sweep's parts into one. */
#ifndef REPORTS_MERGE_H
#define REPORTS_MERGE_H

#include "reports/reading/reading.h"
#include "scenarios/src/run/gaps.h"

struct merge {
    uint64_t seeds;          /* Seeds in the result, */
    uint64_t missing;        /* and seeds of the sweep that are in no part. */
    char gaps[1024];         /* The first ranges of missing seeds: "1..4, 9". */
    uint64_t failed;         /* Seeds that did not meet their expectations. */
    uint64_t never_violated; /* Checks that some seed was expected to violate. */
    struct gaps untested;    /* The gaps in the evidence that all parts have. */
    bool has_over_seeds;     /* The scenario has `expect_over_seeds`. */
    bool inputs_unknown;     /* The parts read files that they do not identify. */
};

/* Make `file`, which must not exist, from the parts: recordings of sweeps, of the same scenario,
 * sets, input files, seeds and program. A seed may be in several of them if its outcome is the
 * same. False, after an error, if they do not belong together or a seed has two hashes. */
SIM_NODISCARD bool merge_parts(struct merge *merge, const char *file, const char *const *parts,
                               size_t part_count);

/* Store the result of an expectation over all seeds. False if the file cannot be written. */
SIM_NODISCARD bool merge_set_over_seeds(const char *file, const char *expected, const char *value,
                                        bool met);

/* Does the merged file have every run of the older one, if that is a recording? False, after an
 * error, if not, or if the older one cannot be read. */
SIM_NODISCARD bool merge_may_replace(const char *merged, const char *older);

#endif
