/* Judge a scenario's demands on many seeds together (scenarios/src/over_seeds.h). */
#ifndef SCENARIOS_TALLY_H
#define SCENARIOS_TALLY_H

#include "cli/sweep/sweep.h"
#include "reports/reading/reading.h"
#include "reports/story/result_json.h"
#include "scenarios/src/over_seeds.h"

struct tally; /* Opaque. */

/* For at most so many seeds; release it with free(). NULL: out of memory. */
SIM_NODISCARD struct tally *tally_new(const struct scenario *scenario, uint64_t seeds);
/* The outcome of a seed. A run that did not end has no verdict and no measure. */
void tally_add(struct tally *tally, const struct sweep_outcome *outcome);

/* The outcomes in a recording of the scenario's sweep. False if they cannot be read. */
SIM_NODISCARD bool tally_add_recorded(struct tally *tally, struct reading *reading);

/* The result of demand `i` of the scenario. */
struct tally_verdict {
    bool met;
    char is[48]; /* "6.1 s", "97.5%" */
};
struct tally_verdict tally_judge(struct tally *tally, uint32_t i);
cJSON *tally_json(const char *expected, const struct tally_verdict *verdict);

#endif
