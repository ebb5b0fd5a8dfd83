/* A lab: the same seeds with every combination of some settings, so that a difference is due to the
 * settings and not to chance. Each combination is a cell. */
#ifndef SCENARIOS_LAB_H
#define SCENARIOS_LAB_H

#include "cli/common/options.h"
#include "cli/sweep/sweep.h"
#include "reports/base/sample.h"

#define LAB_MEASURES_MAX 16
#define LAB_VIOLATED_MAX                                                                           \
    26 /* Each check has a letter; the last one stands for all further ones.                       \
        */

struct lab_cell {
    uint64_t round_trip_ns; /* See pacelc_round_trip_ns(). */
    const char **sets;      /* "PATH=VALUE": those of the command line, then one for each axis. */
    uint64_t done;          /* Seeds that ran, */
    uint64_t met;           /* and those of them that met every expectation. */
    uint64_t hash;          /* Of the sweep. */
    uint64_t reads;         /* That consistency models judged. */
    char *unmet;            /* Unmet demands on all seeds together, a line each; or NULL. */
    char *findings;         /* The same of checks with unexpected verdicts. */
    uint64_t violations[LAB_VIOLATED_MAX]; /* Seeds, for each of the lab's `violated`. */
    struct gaps gaps;
    uint64_t limited;                  /* Seeds that reached a limit, */
    char limit_detail[SIM_DETAIL_MAX]; /* and how far the first of them got. */
};

struct lab {
    const char *file;
    const struct cJSON *tree; /* Of the scenario, for its "systems"; may be NULL. */
    uint32_t report;          /* enum scenario_report */
    const struct option_list *sets;
    struct cJSON *axes; /* For each path that is varied, an array of the texts of its values. */
    uint32_t axis_count;
    uint32_t cell_count;
    uint64_t first_seed;
    uint64_t last_seed; /* Included. */
    uint32_t jobs;
    bool over_seeds;                        /* The scenario has "expect_over_seeds". */
    const char *measures[LAB_MEASURES_MAX]; /* Names without units. */
    uint32_t measure_count;

    /* Filled in by lab_run(). */
    struct lab_cell *cells;
    uint32_t units[LAB_MEASURES_MAX];                /* enum sim_unit */
    struct sim_measure_name names[LAB_MEASURES_MAX]; /* With their units. */
    int64_t *values;   /* By cell, measure and seed; see lab_values(). */
    uint8_t *verdicts; /* By cell, model and seed; see lab_verdict(). */
    uint64_t models;   /* A bit for each of sim_models that some cell checks. */
    struct sim_check_name violated[LAB_VIOLATED_MAX]; /* Checks that failed in some cell. */
    uint32_t violated_count;
    bool interrupted;
    /* Called after each seed; may be NULL. */
    void (*arrived)(struct lab *lab, uint32_t cell, const struct scenario *scenario,
                    const struct sweep_outcome *outcome);
    void (*progress)(struct lab *lab);
    void *context;
    uint32_t cell; /* The running one. */
    uint64_t done; /* Seeds in all cells. */
};

/* Add an axis such as "nodes[0].config.pre_vote=true,false". False after a message. */
SIM_NODISCARD bool lab_parse_axis(const char *text, struct cJSON *axes);
const struct cJSON *lab_axis(const struct lab *lab, uint32_t axis);
/* Load the scenario of a cell. Release it in either case. */
SIM_NODISCARD bool lab_load(const struct lab *lab, uint32_t cell, struct scenario *scenario);

/* Run every cell. Returns EXIT_MET, or after a message the exit code of an error. Release the lab
 * in either case. */
SIM_NODISCARD int lab_run(struct lab *lab);
void lab_release(struct lab *lab);

static inline uint64_t lab_seed_count(const struct lab *lab)
{
    return lab->last_seed - lab->first_seed + 1;
}

/* The value of an axis in a cell, as JSON. The last axis changes fastest. */
const char *lab_value(const struct lab *lab, uint32_t cell, uint32_t axis);

/* The values of a measure in a cell, copied to `values` (lab_seed_count() of them); their number.
 * With another cell as `base`: the differences to it, of seeds that both have. */
size_t lab_values(const struct lab *lab, uint32_t cell, uint32_t measure, uint32_t base,
                  int64_t *values);

/* The statistics of those values. */
struct sample lab_sample(const struct lab *lab, uint32_t cell, uint32_t measure, uint32_t base);

/* The group whose consistency a lab reports: the target of the first workload. */
static inline uint32_t lab_judged_group(const struct sim_plan *plan)
{
    return plan->workload_count > 0 ? plan->workloads[0].target_group : 0;
}

/* The verdict of sim_models[model] in a seed, counted from 0; SIM_UNKNOWN if there is none. */
uint32_t lab_verdict(const struct lab *lab, uint32_t cell, uint32_t model, uint64_t seed);
/* The number of seeds with a verdict. */
uint64_t lab_verdicts(const struct lab *lab, uint32_t cell, uint32_t model, uint32_t verdict);

/* A text of the cell's element of "systems", such as its "note"; NULL if there is none. */
const char *lab_system_text(const struct lab *lab, uint32_t cell, const char *key);

/* The reports "ladder" and "pacelc": their text, and what they add to the object of a cell. */
void ladder_text(const struct lab *lab, void *stream);
void ladder_json(const struct lab *lab, uint32_t cell, struct cJSON *object);
void pacelc_text(const struct lab *lab, void *stream);
void pacelc_json(const struct lab *lab, uint32_t cell, struct cJSON *object);

/* The same of the report "violations". The first function counts a seed of the running cell. */
void violations_count(struct lab *lab, const struct sim_plan *plan,
                      const struct sweep_outcome *outcome);
void violations_text(const struct lab *lab, void *stream);
void violations_json(const struct lab *lab, uint32_t cell, struct cJSON *object);

/* Does a partition last for most of the time in which the workloads of both sides run? Prints a
 * message if not. */
SIM_NODISCARD bool pacelc_has_partition(const struct sim_plan *plan);

/* The least round trip between the zones of two servers; 0 if they are all in one. */
uint64_t pacelc_round_trip_ns(const struct sim_plan *plan);

/* The measures that "pacelc" needs, in this order; the last row is zeroed. */
struct pacelc_column {
    const char *measure;
    const char *head;
};
extern const struct pacelc_column pacelc_columns[];

/* The text table, comma-separated values, or an object on stdout. */
void lab_report_text(const struct lab *lab, uint64_t wall_ns, void *stream);
void lab_report_csv(const struct lab *lab, void *stream);
SIM_NODISCARD bool lab_report_json(const struct lab *lab, uint64_t wall_ns);

#endif
