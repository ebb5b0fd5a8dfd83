/* Run plans one after another in one arena, protected against failures of nodes: a signal in a
 * node's code, or an event that it never returns from, becomes a violation of crash_free and ends
 * only that run. */
#ifndef SCENARIOS_RUNNER_H
#define SCENARIOS_RUNNER_H

#include <signal.h>

#include "sim/world/world.h"

struct runner {
    struct sim_arena *arena; /* Reused: the pages are warm from the second run on. */
    const char *hunted; /* Name of a check, or "all": a run ends soon after it is violated, because
                         * the bug might cause a message storm. NULL: never. */
    uint64_t steps_max; /* A run is cut short after about so many steps; 0: never. */
    const volatile sig_atomic_t *stop; /* A run is cut short soon after it is not 0; NULL: never. */
    bool shown;                        /* On a terminal, show the progress of a run. */
    bool keeps_history;      /* The caller reads all of it; else a long run discards old rows. */
    struct sim_world *world; /* Of the last run. */
    bool hung;               /* That run ended because a node did not return from an event. */
    char problem[SIM_DETAIL_MAX]; /* No memory, or virtual time does not advance; "" if all is well.
                                   */
};

/* Make the arena and install the signal handlers. False, with `problem` filled in, if
 * there is no memory. */
SIM_NODISCARD bool runner_init(struct runner *runner, const struct sim_plan *plan);
/* The same for a command that makes one run: Ctrl-C cuts it short, and a terminal shows its
 * progress. */
SIM_NODISCARD bool runner_init_watched(struct runner *runner, const struct sim_plan *plan);
void runner_release(struct runner *runner);

enum runner_end {
    RUNNER_DONE, /* The run has ended and its verdicts are final, or the hunt has ended. */
    /* The run could not start, and `world` is NULL. Or it ran out of memory or stalled before any
     * check (in a hunt: the hunted one) was violated, and was cut short. `problem` says why. */
    RUNNER_IMPOSSIBLE,
    RUNNER_CUT,   /* `steps_max` or `stop` ended it. */
    RUNNER_UNTIL, /* Only from runner_begin() and runner_go(): the run has not ended. */
};

/* Run `plan` with `seed` to its end. `*world` is valid until the next run. `*wall_ns` is the time
 * that the run took on this machine; no result depends on it. */
enum runner_end runner_run(struct runner *runner, const struct sim_plan *plan, uint64_t seed,
                           const struct sim_sink *sink, struct sim_world **world,
                           uint64_t *wall_ns);

/* Release the world of the last run, because its plan will be released. */
void runner_forget(struct runner *runner);

/* Was a check that is hunted violated? */
bool runner_has_caught(const struct runner *runner, const struct sim_world *world);

/* The same in steps. runner_begin() resets the arena and builds the world. runner_go() continues it
 * to `until_ns` or its end; before that it may have been restored to another time. */
enum runner_end runner_begin(struct runner *runner, const struct sim_plan *plan, uint64_t seed,
                             const struct sim_sink *sink, struct sim_world **world);
enum runner_end runner_go(struct runner *runner, struct sim_world *world, uint64_t until_ns);

uint64_t runner_wall_ns(void); /* The machine's monotonic clock, for progress and timings. */

#endif
