/* A scenario: a JSON file, read and checked, and the plan made from it.
 *
 * Loading reports every error it finds, each with file, line, column, JSON path and what was
 * expected. Either the plan is complete, or there are errors. */
#ifndef SCENARIOS_SCENARIO_H
#define SCENARIOS_SCENARIO_H

#include "scenarios/src/text/sha256.h"
#include "sim/plan/plan.h"
#include "sim/world/check.h"

struct over_seeds; /* scenarios/src/over_seeds.h */

struct scenario_error {
    uint32_t line;     /* From 1; 0 if the error is not at a place of the text. */
    uint32_t column;   /* From 1, in bytes. */
    char path[160];    /* "$.nodes[0].config.election_timeout" */
    char message[320]; /* What is wrong, what was expected, the nearest known name. */
};

#define SCENARIO_AXES_MAX 8     /* Settings that a lab varies. */
#define SCENARIO_CELLS_MAX 1000 /* Of all combinations of values. */

/* What a lab prints. */
enum scenario_report { SCENARIO_MEASURES, SCENARIO_LADDER, SCENARIO_PACELC, SCENARIO_VIOLATIONS };

/* A file that a scenario names: a configuration file or a table of round trips. */
struct scenario_input {
    char *name; /* As the scenario writes it. */
    char digest[SHA256_TEXT_BYTES];
    char *used; /* A text that has the same effect. It omits the keys that have none. */
};

struct scenario {
    char *file;         /* As given; "(recording)" for a text out of a recording. */
    char *text;         /* The text as strict JSON in UTF-8, NUL-terminated, before `--set`. */
    struct cJSON *tree; /* The parsed text, after `--set`. */
    char *title;
    char *why;
    char *lesson; /* NULL if absent, like the next. */
    char *source;
    char *answer;         /* With {NAME} where a measure is to be filled in. */
    char *warnings;       /* Whole lines; NULL: none. */
    char *without_effect; /* Its keys that a product knows and the model ignores; NULL: none. */
    struct cJSON *ignored_keys; /* Those of compose files that have no effect; NULL: none. */
    struct scenario_input *inputs;
    size_t input_count;
    struct sim_plan plan;
    uint64_t seeds;                /* Of a regression test: how many to run; 0: it is none. */
    uint32_t report;               /* enum scenario_report */
    struct over_seeds *over_seeds; /* Demands on many seeds together. */
    uint32_t over_seeds_count;
    struct scenario_error *errors;
    size_t error_count;
    size_t untrusted_count; /* Of the errors, those that only ask for --trust. */
};

/* `sets` below are "PATH=VALUE" strings: each replaces (or adds) the value at a dotted path before
 * the scenario is checked, e.g. "nodes[0].config.pre_vote=true" or "duration=10s". The value of an
 * ignored password is overwritten, so such a string must be writable. */

/* Does a `set` change this key of a group of nodes, or something within it? */
bool scenario_sets_nodes(const char *set, const char *key);

/* May scenarios start the code that they name, such as plug-ins? Only when the command line says
 * --trust: a scenario may come from a stranger. */
extern bool scenario_trusted;

/* Read and check a file. SIM_EINVAL: see `errors` (for an unreadable file too). Release the
 * scenario in either case. */
SIM_NODISCARD enum sim_status scenario_load(struct scenario *scenario, const char *file,
                                            const char *const *sets, size_t set_count);
/* The same from a text in memory; `name` stands for the file in messages. */
SIM_NODISCARD enum sim_status scenario_parse(struct scenario *scenario, const char *name,
                                             const char *text, size_t size_bytes,
                                             const char *const *sets, size_t set_count);
/* The same, but a file that is among `stored` is not read: its text `used` stands for it. */
SIM_NODISCARD enum sim_status scenario_parse_stored(struct scenario *scenario, const char *name,
                                                    const char *text, size_t size_bytes,
                                                    const char *const *sets, size_t set_count,
                                                    const struct scenario_input *stored,
                                                    size_t stored_count);
void scenario_release(struct scenario *scenario);
/* The element of a tree's "systems" with this name; NULL if there is none, or `name` is NULL. */
const struct cJSON *scenario_system(const struct cJSON *tree, const char *name);

/* The key of a fault's action, with a summary. NULL for the index after the last. */
const char *scenario_fault_name(size_t index, const char **summary);

/* Print a line with the settings that have no effect, if there are any. */
void scenario_print_notes(const struct scenario *scenario, void *stream);
/* Print the errors to a stream, one line each, as FILE:LINE:COLUMN: PATH: MESSAGE. */
void scenario_print_errors(const struct scenario *scenario, void *stream);
/* One such line. It leaves out a `file` that is NULL, and the parts of `place` that are empty. */
void scenario_print_error(const char *file, const struct scenario_error *place, const char *message,
                          void *stream);

#endif
