/* A lab: the same seeds with every combination of some settings, so that a difference is due to the
 * settings and not to chance. Each combination is a cell. */
#ifndef SCENARIOS_LAB_H
#define SCENARIOS_LAB_H

#include "scenarios/commands/options.h"
#include "scenarios/commands/sweep.h"

#define LAB_MEASURES_MAX 16

struct lab_cell {
    const char **sets; /* "PATH=VALUE": those of the command line, then one for each axis. */
    uint64_t done;     /* Seeds that ran, */
    uint64_t met;      /* and those of them that met every expectation. */
    uint64_t hash;     /* Of the sweep. */
    char *unmet;       /* Unmet demands on all seeds together, a line each; or NULL. */
    char *findings;    /* The same of checks with unexpected verdicts. */
};

struct lab {
    const char *file;
    const struct option_list *sets;
    const struct scenario_axis *axes;
    uint32_t axis_count;
    uint64_t first_seed;
    uint64_t last_seed; /* Included. */
    uint32_t jobs;
    const char *measures[LAB_MEASURES_MAX]; /* Names without units. */
    uint32_t measure_count;

    /* Filled in by lab_run(). */
    struct lab_cell *cells;
    uint32_t cell_count;
    uint32_t units[LAB_MEASURES_MAX];                /* enum sim_unit */
    struct sim_measure_name names[LAB_MEASURES_MAX]; /* With their units. */
    int64_t *values; /* By cell, measure and seed; see lab_values(). */
    bool interrupted;
    /* Called after each seed; may be NULL. */
    void (*arrived)(struct lab *lab, uint32_t cell, const struct scenario *scenario,
                    const struct sweep_outcome *outcome);
    void (*progress)(struct lab *lab);
    void *context;
    uint32_t cell; /* The running one. */
    uint64_t done; /* Seeds in all cells. */
};

/* Split the values of a matrix into an axis: "nodes[0].config.pre_vote=true,false". False, with a
 * message, if the text is malformed. Release with scenario_axis_release(). */
SIM_NODISCARD bool lab_parse_axis(const char *text, struct scenario_axis *axis);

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

/* The text table, comma-separated values, or an object on stdout. */
void lab_report_text(const struct lab *lab, uint64_t wall_ns, void *stream);
void lab_report_csv(const struct lab *lab, void *stream);
SIM_NODISCARD bool lab_report_json(const struct lab *lab, uint64_t wall_ns);

#endif
