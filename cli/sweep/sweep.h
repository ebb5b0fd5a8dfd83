/* A sweep: many seeds of a scenario on all cores.
 *
 * Workers are forked processes that take the next seed from a counter in shared memory, so that a
 * slow seed does not delay the others. If a worker dies, its current seed is a finding, and a new
 * worker replaces it. The parent collects the outcomes through one pipe for each worker. A seed's
 * outcome does not depend on the worker. */
#ifndef SCENARIOS_SWEEP_H
#define SCENARIOS_SWEEP_H

#include "cli/account/departures.h"
#include "scenarios/src/run/evidence.h"
#include "scenarios/src/run/outcome.h"

/* The result of a check in one seed's run. */
struct sweep_verdict {
    uint64_t exercised; /* How often it could have broken. */
    uint64_t at_ns;     /* Of its first violation, */
    uint64_t event;     /* 0 if there is none. */
    uint32_t verdict;   /* enum sim_verdict; SIM_NOBODY: there is none. */
    uint32_t expected;  /* outcome_expected() */
    bool finding;       /* It is unexpected, or noteworthy. */
};

/* What a worker sends for a seed. */
struct sweep_outcome {
    uint64_t seed;
    uint64_t hash;
    uint64_t events;
    uint64_t simulated_ns;
    uint64_t finding_event; /* Of the first finding, and */
    uint32_t finding;       /* the place of its check in the plan; SIM_NOBODY if there is none. */
    int32_t signal;         /* The signal that killed the worker on this seed; 0: none. */
    bool met;
    bool impossible;      /* It ran out of memory or stalled without a violation; see `detail`. */
    enum sim_limit limit; /* That the run reached, */
    char limit_detail[SIM_DETAIL_MAX]; /* and sim_world_stop_text(). */
    struct outcome_failure failure;    /* The first finding; without one, only `detail`. */
    uint32_t reason_at;                /* See struct sim_check_state. */
    struct sweep_verdict
        verdicts[]; /* Of the plan's checks, in their order; then its measures and its evidence. */
};

static inline size_t sweep_outcome_bytes(const struct sim_plan *plan)
{
    return sizeof(struct sweep_outcome) + plan->check_count * sizeof(struct sweep_verdict) +
           sim_measure_count(plan) * sizeof(uint64_t) + evidence_bytes(plan);
}

/* The values of all sim_measure_count() measures. */
static inline uint64_t *sweep_measures(const struct sim_plan *plan,
                                       const struct sweep_outcome *outcome)
{
    return (uint64_t *)(uintptr_t)&outcome->verdicts[plan->check_count];
}

static inline uint8_t *sweep_evidence(const struct sim_plan *plan,
                                      const struct sweep_outcome *outcome)
{
    return (uint8_t *)(sweep_measures(plan, outcome) + sim_measure_count(plan));
}

/* A check in all seeds together. */
struct sweep_tally {
    uint32_t violated;  /* Seeds in which it was, */
    uint32_t judged;    /* in which it had a verdict, */
    uint32_t tested;    /* and in which it was tested; */
    uint64_t exercised; /* how often in total. */
};

/* Results of the demands on all seeds together: cli/sweep/tally.h. */
struct tally;

struct sweep_request {
    const struct scenario *scenario;
    uint64_t first_seed;
    uint64_t last_seed; /* Included. */
    uint32_t jobs;
    bool until_failure; /* No further seed begins after one that misses an expectation. */
    /* Called with each outcome as it arrives, in no order; may be NULL. */
    void (*arrived)(void *context, const struct sweep_outcome *outcome);
    /* Called at intervals, for a progress bar. */
    void (*progress)(void *context, uint64_t done, uint64_t findings);
    void *context;
};

struct sweep_result {
    uint64_t seeds_done;
    uint64_t hash; /* Over all seeds in order; independent of `jobs`. */
    uint64_t events;
    bool interrupted;  /* By a signal, or because it gave up. */
    bool gave_up;      /* A program could not be run in any of the first seeds. */
    bool verdicts_met; /* Every seed met what is expected, and `sometimes` happened. */
    bool met;          /* Both. */
    struct gaps gaps;
    struct departures departures;
    bool failed;                     /* No worker could be started. */
    struct sweep_tally *checks;      /* Of the plan's checks, in their order. */
    struct tally *over_seeds;        /* For tally_judge(). */
    struct sweep_outcome **findings; /* In order of seed. */
    size_t finding_count;
    uint64_t unrunnable;               /* Seeds in which a program could not be run, */
    uint64_t others_unmet;             /* and other seeds that did not meet an expectation. */
    uint64_t limited;                  /* Seeds that reached a limit, */
    uint64_t limited_seed;             /* the lowest of them, */
    char limit_detail[SIM_DETAIL_MAX]; /* and how far it got. */
};

/* Run a sweep, and release the result afterwards. SIM_ENOMEM: there is no result. */
SIM_NODISCARD enum sim_status sweep_run(const struct sweep_request *request,
                                        struct sweep_result *result);
void sweep_result_release(struct sweep_result *result);
/* If seeds reached a limit, print `before` and a line about them. */
void sweep_print_limits(const struct sweep_result *result, const char *before, void *stream);

#endif
