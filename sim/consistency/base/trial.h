/* A trial judges a history, or a part of it, by a model. Parts are tried to find the operations
 * that show a violation by themselves. All models weaker than linearizability are judged through
 * this.
 *
 * In a part, a read-only operation that is not kept is left out; any other that is not kept may
 * have taken place at any time after its process's previous operation, or never. So a violation by
 * a part is a violation by the whole. */
#ifndef SIM_CONSISTENCY_TRIAL_H
#define SIM_CONSISTENCY_TRIAL_H

#include "sim/consistency/base/history.h"
#include "sim/consistency/base/result.h"

struct sim_trial {
    const struct sim_history *history;
    const bool *keep;            /* By place; NULL: all. */
    struct sim_scratch *scratch; /* Released when the trial ends. */
    uint64_t steps_max;
    uint32_t variant; /* Which model, for a judge of several. */

    /* The verdict; zeroed, it is "unknown". */
    uint32_t verdict; /* SIM_HOLDS, SIM_VIOLATED or SIM_UNKNOWN */
    uint64_t steps;
    struct sim_consistency_result *result; /* For anomalies and detail; may be NULL. */
    bool *blamed; /* By place: operations that show the violation. May be NULL. */
};

typedef void (*sim_trial_fn)(struct sim_trial *trial);

/* Judge a whole history; the witness is as small as the budget allows. */
void sim_try(const struct sim_history *history, const struct sim_budget *budget,
             struct sim_consistency_result *result, sim_trial_fn judge, uint32_t variant);

/* ---- For the models --------- */

static inline void sim_trial_blame(struct sim_trial *trial, uint32_t place)
{
    if (trial->blamed) {
        trial->blamed[place] = true;
    }
}

/* Report a violation: the name of the anomaly (a constant), an explanation, and the operation that
 * this is about, or SIM_HISTORY_NOTHING. Only the first call sets the text. */
void sim_trial_violated(struct sim_trial *trial, const char *anomaly, const char *why,
                        uint32_t place);

typedef void (*sim_trial_check_fn)(const struct sim_history *history,
                                   const struct sim_budget *budget,
                                   struct sim_consistency_result *result);

/* Does the whole history hold by a stronger model, within a quarter of the steps that are left?
 * False of a part. */
bool sim_trial_holds(struct sim_trial *trial, sim_trial_check_fn check);

/* Add a remark to a history that holds. Only the first one of a trial counts. */
void sim_trial_tell(struct sim_trial *trial, const char *words);

/* Leave the verdict unknown, for the reason `why`, with the operation concerned if there is one. */
void sim_trial_unknown(struct sim_trial *trial, const char *why, uint32_t place);

#endif
