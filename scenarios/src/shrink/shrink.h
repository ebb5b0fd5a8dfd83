/* Internals of `fallacy shrink`, only for this folder. One failing run, a plan and a seed, is made
 * smaller by one change after another; a change stays only if the run still fails the same way:
 *
 *     shrink.c      the command                   operations.c  fewer operations and sessions
 *     passes.c      the order of the passes       nodes.c       fewer nodes
 *     oracle.c      does it still fail?           knobs.c       fewer settings
 *     ddmin.c       delta debugging of a list     time.c        shorter: only the last stretch
 *     concrete.c    chance written down           round.c       rounder times
 *     faults.c      fewer and simpler faults      words.c       the scenario's texts, simply said
 *
 * No decision depends on the machine's clock: the same input and budget give the same result. */
#ifndef SCENARIOS_SHRINK_H
#define SCENARIOS_SHRINK_H

#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"
#include "scenarios/src/scenario.h"

/* The size of a plan, for reports. */
struct shrink_size {
    uint32_t nodes; /* Servers. */
    uint32_t clients;
    uint32_t faults;
    uint32_t fates;
    uint64_t operations; /* Begun before the failure, and before progress is demanded. */
    uint64_t duration_ns;
};

/* The failure of a plan. */
struct shrink_failure {
    uint64_t at_ns;
    uint64_t steps;
    uint64_t operations;
    char detail[SIM_DETAIL_MAX];
};

struct shrink {
    struct runner runner;
    struct outcome_failure target; /* It must stay the same. */
    bool starts;          /* The target is a bound, and the cluster worked before it failed. */
    struct sim_plan best; /* Its seed is the one it fails with. */
    struct shrink_failure failure;
    const struct scenario *original;
    const char *const *sets; /* How the command line changed it, for the words. */
    size_t set_count;
    uint64_t original_seed;
    struct shrink_size before;
    bool keeps_settings; /* Of the nodes, and their bugs. */

    uint32_t luck;    /* Other seeds to try for each change. */
    uint64_t steps;   /* Taken so far, */
    uint64_t budget;  /* at most this many. */
    uint64_t tries;   /* Changes looked at, */
    uint64_t kept;    /* and kept. */
    uint64_t runs;    /* Of the world. */
    const char *pass; /* What is being tried, for people. */
    const char *out;  /* The file; NULL: none. */
    bool done;        /* `best` is final. Pipes and devices get only the final result. */
    char problem[SIM_DETAIL_MAX];             /* Why shrinking cannot continue; "" if it can. */
    bool out_failed;                          /* That is because `out` cannot be written. */
    void (*progress)(const struct shrink *s); /* May be NULL. */
    /* Write the text of the best to `out`, or set `problem` and return false. Needed with `out`. */
    bool (*save)(struct shrink *s, const char *text);
};

/* ---- oracle.c ------------------------------------------------------------------------------- */

/* Find how `plan` fails with `seed`: `check` is the name of one, or "all" for the first that is
 * violated or stuck. On success `best` is a copy of the plan; false: it does not fail,
 * or s->problem says what else is wrong. */
bool shrink_first(struct shrink *s, const struct sim_plan *plan, uint64_t seed, const char *check);

/* The target in a plan; NULL if its group is gone. */
const struct sim_plan_check *shrink_target_of(const struct shrink *s, const struct sim_plan *plan);

/* Try `candidate`, and take ownership of it: if it fails like the target, it becomes the new best
 * and is written to the file. False: the best is unchanged. */
bool shrink_try(struct shrink *s, struct sim_plan *candidate);

/* Try a copy of the best with a change, which returns false if it finds nothing to change. */
typedef bool (*shrink_change_fn)(struct sim_plan *plan, uint64_t a, uint64_t b);
bool shrink_change(struct shrink *s, shrink_change_fn change, uint64_t a, uint64_t b);
bool shrink_set_duration(struct sim_plan *plan, uint64_t duration_ns, uint64_t unused);
/* Write the best to the file. False: s->problem says why not. */
bool shrink_write(struct shrink *s);

/* A copy of the best to be changed; false if that is not possible (any more). */
SIM_NODISCARD bool shrink_copy(struct shrink *s, struct sim_plan *candidate);

/* Set the plan's expectations so that the scenario passes: the failure, and everything else that
 * the run violates. False: it was stopped. */
SIM_NODISCARD bool shrink_expect(struct shrink *s, struct sim_plan *plan);

/* Must shrinking stop: is the budget used up, or was there a signal or a problem? */
bool shrink_is_over(const struct shrink *s);

/* ---- concrete.c ----------------------------------------------------------------------------- */

/* Does it have a selector whose nodes are known only during the run? */
bool shrink_moves(const struct sim_selection *selection);

/* Reset the knobs that a change leaves out to their defaults, as the loader has them. */
void shrink_reset_unused(struct sim_link_change *change);

struct shrink_watch {
    struct sim_record *records;
    size_t count;
    bool out_of_memory;
};

/* Run the best again up to its failure and keep records of `kinds` (a bit set). The world is good
 * until the next run. False if there is no memory. The caller frees the records. */
SIM_NODISCARD bool shrink_watch(struct shrink *s, uint32_t kinds, struct shrink_watch *watch,
                                struct sim_world **world);

/* ---- ddmin.c -------------------------------------------------------------------------------- */

/* The plan's arrays that can be thinned out. */
enum shrink_list { SHRINK_FAULTS, SHRINK_FATES, SHRINK_SCRIPT, SHRINK_LINKS };

/* Remove all elements of the list that the failure does not need, together and one by one. True if
 * any was removed. */
bool shrink_ddmin(struct shrink *s, enum shrink_list list);
/* Remove elements from a plan. */
void shrink_remove(struct sim_plan *plan, enum shrink_list list, uint32_t first, uint32_t count);

/* ---- passes.c ------------------------------------------------------------------------------- */

/* Make a copy of `s` for attempts that may fail; it writes no file. False if there is no memory, or
 * if shrinking must stop. */
SIM_NODISCARD bool shrink_branch(struct shrink *s, struct shrink *branch);
/* End a branch, whether its best was taken or not; its steps count against the budget. */
void shrink_join(struct shrink *s, struct shrink *branch, bool keep);

/* ---- The passes ----------------------------------------------------------------------------- */

void shrink_concrete(struct shrink *s);  /* Faults as they happened, instead of drawn at random. */
void shrink_leap(struct shrink *s);      /* Only the last stretch before the failure. */
void shrink_workloads(struct shrink *s); /* Fewer random operations, by fewer sessions. */
void shrink_scripts(struct shrink *s);   /* Operations one by one, instead of drawn at random. */
void shrink_faults(struct shrink *s);
void shrink_script(struct shrink *s);
void shrink_sessions(struct shrink *s);
void shrink_nodes(struct shrink *s);
void shrink_knobs(struct shrink *s);
void shrink_time(struct shrink *s);
bool shrink_fates(struct shrink *s); /* Messages with a fate, instead of links with chance. */
void shrink_round(struct shrink *s); /* Times as people write them. */
void shrink_tidy(struct shrink *s);  /* Simpler ways to express the same. */

/* Keep only the nodes that `map` gives a new number; the others are SIM_NOBODY. Everything that
 * concerns only removed nodes is removed, too. */
void shrink_renumber(struct sim_plan *plan, const uint32_t *map);

/* ---- passes.c, words.c ---------------------------------------------------------------------- */

/* The size of the original run, for s->before; random faults count, too. */
void shrink_measure(struct shrink *s);
/* Run all passes until nothing becomes smaller, or until shrinking must stop. */
void shrink_all(struct shrink *s);
/* Is it small enough to be understood at a glance? */
bool shrink_is_small(const struct shrink *s);
void shrink_size(const struct sim_plan *plan, const struct shrink_failure *failure,
                 struct shrink_size *size);
/* The scenario's text for this plan, whose expectations are set; to be freed. NULL if the format
 * cannot express it. */
char *shrink_text(struct shrink *s, struct sim_plan *plan, const struct shrink_failure *failure);

#endif
