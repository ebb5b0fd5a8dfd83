/* Runbooks: a step a line, such as `roll 1 2 3`, `lose zone b`, `destroy 4`.
 *
 *     runbook.c    reads a runbook, and searches for a better order of its steps
 *     change.h     has the steps that change the cluster: add, drain, reassign, set, upgrade
 *     stage.c      turns a runbook into a scenario
 *     rehearse.c   simulates that under load
 *     plan.c       prints the results */
#ifndef SCENARIOS_CLUSTER_RUNBOOK_H
#define SCENARIOS_CLUSTER_RUNBOOK_H

#include "cli/kafka/cluster/cluster.h"

#define RUNBOOK_STEPS_MAX 256

struct runbook_step {
    struct change *change; /* Comes before the action, which may have no brokers; or NULL. */
    enum cluster_action action;
    kafka_set brokers;
    int8_t order[KAFKA_BROKERS_MAX]; /* Of a roll: their places, as its line names them. */
    char text[28];                   /* Its line, cut to fit. */
};

struct runbook {
    struct runbook_step steps[RUNBOOK_STEPS_MAX];
    uint32_t count;
};

struct runbook_files {
    const char *runbook;             /* Its path. The files that it names are relative to it. */
    char *(*read)(const char *file); /* The text, to be freed; NULL if it cannot be read. */
};

struct runbook_load {
    uint64_t rate; /* Records a second, spread evenly over all partitions, with acks=all. */
    /* Only the cost of a move depends on the rest. */
    uint64_t record_bytes;
    uint64_t bandwidth;   /* Bytes a second that a broker can send, and receive. */
    const int64_t *sizes; /* Bytes by partition, or -1; NULL: all are unknown. */
    uint64_t usual_bytes; /* Of a partition whose size is unknown. */
    bool knows_rate, knows_record_bytes, knows_bandwidth,
        knows_usual_bytes; /* Else they are defaults. */
};

/* Brokers that the runbook adds join `c` as down. False with c->problem set. Release the runbook in
 * either case; copies of it borrow its changes. */
bool runbook_read(struct runbook *runbook, struct cluster *c, const char *text,
                  const struct runbook_files *files);
void runbook_release(struct runbook *runbook);
/* Predict a step. Returns the greatest harm meanwhile. */
struct cluster_harm runbook_apply(struct cluster *c, const struct runbook_step *step);
/* The predicted rank of the harm at the worst step. */
uint64_t runbook_harm(const struct runbook *runbook, const struct cluster *c);
/* Reorder the steps for the least such harm. False if the search gave up before it had ruled out
 * all other orders. */
bool runbook_reorder(struct runbook *runbook, const struct cluster *c);
/* Destroy one broker a step, and replace it in the next. False if nothing is destroyed, or if that
 * gives too many steps. */
bool runbook_replace_at_once(struct runbook *changed, const struct runbook *runbook,
                             const struct cluster *c);

/* ---- rehearse.c ---------------------------------------------------------------------------- */

struct runbook_result { /* Of a step. The lists are by partition, and borrowed for the call. */
    bool *offline;      /* After the step; in a roll, while any one of its brokers is down. */
    bool *refusing;     /* The same. */
    bool *lossy;        /* It has lost acknowledged records in this step. */
    uint64_t lost;      /* Those records. */
    uint64_t outage_ns; /* The longest time that a record waited, or partitions were stopped. */
    bool outage_lasts;  /* A partition that the runbook has made worse has not recovered. */
};

typedef void (*runbook_step_fn)(void *context, const struct runbook_step *step,
                                const struct runbook_result *result);

/* Simulate the runbook on the servers of the cluster's scenario, with the `rate` of a
 * runbook_load. False with c->problem set. */
bool runbook_rehearse(const struct runbook *runbook, struct cluster *c, uint64_t rate,
                      runbook_step_fn step_done, void *context);

/* ---- plan.c -------------------------------------------------------------------------------- */

/* Add a gap for each step that would not take its full effect. */
void runbook_find_gaps(const struct runbook *runbook, const struct cluster *c,
                       const struct runbook_load *load, struct gaps *gaps);
/* Print the results, and a better order if there is one. `all`: name every partition. The
 * findings are about the given order. */
bool runbook_plan(const struct runbook *runbook, struct cluster *c, const struct runbook_load *load,
                  bool all, struct cluster_findings *findings);

#endif
