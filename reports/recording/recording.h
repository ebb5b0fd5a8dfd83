/* The recording: one SQLite file a run or a sweep, in the schema of reports/recording/schema.sql.
 * It is the only output format of a run; all others are derived from it.
 *
 * The contents of FILE if the program is killed at any time:
 *
 *     a run at level outcome   built in memory, and put in place whole by renaming
 *                              FILE.partial: when it begins (it says `unfinished`), and when
 *                              it is over
 *     other levels, a sweep    a growing file with a rollback journal, FILE-journal: after a
 *                              kill the next one to open it undoes the commit under way and
 *                              finds all those before it, and `unfinished`
 *
 * The commands let FILE.partial grow in this way, and give it the name FILE when it is complete
 * (reports/output/output.h).
 *
 * A power cut may damage it, because nothing is synced. A recording that cannot be written to the
 * end (a full disk) is removed. A file that is neither a recording nor empty is never touched.
 *
 * Typical use:
 *     recording = recording_create(file, error, sizeof error)        // checks, creates nothing
 *     sink = recording_begin_run(recording, &run, &plan)             // creates
 *     ... run the world with the sink ...
 *     status = recording_finish_run(recording, world, met, wall_ns)
 *     status = recording_close(recording, error, sizeof error) */
#ifndef REPORTS_RECORDING_H
#define REPORTS_RECORDING_H

#include "scenarios/src/scenario.h"
#include "sim/world/world.h"

#include <stdbool.h>

enum recording_level { RECORDING_OUTCOME, RECORDING_HISTORY, RECORDING_TRACE };
const char *recording_level_name(enum recording_level level);
/* False if `name` is not a level. */
SIM_NODISCARD bool recording_level_parse(const char *name, enum recording_level *level);
/* Bit set of the enum sim_record_kind of which a level keeps event rows. */
uint32_t recording_level_kinds(enum recording_level level);

struct recording; /* An open file being written. */

#define RECORDING_ERROR_MAX 512

/* What identifies a run. All borrowed for the call. */
struct recording_plugin { /* A shared library with node kinds. */
    const char *file;
    uint64_t digest;
};

struct recording_run {
    const char *scenario_file;
    const char *scenario_text;
    const char *const *sets; /* "PATH=VALUE" as given. */
    size_t set_count;
    const struct recording_plugin *plugins;
    size_t plugin_count;
    const struct scenario_input *inputs; /* `used` is NULL for a file of a process. */
    size_t input_count;
    uint64_t seed; /* Ignored by a sweep. */
    enum recording_level level;
    const char *version; /* Of the program. */
};

/* May a recording replace this file? SIM_EINVAL, with a sentence: it exists and is neither empty
 * nor a recording. */
SIM_NODISCARD enum sim_status recording_check_target(const char *file, char *error,
                                                     size_t error_bytes);

/* Is there a recording of this name? */
bool recording_exists(const char *file);

/* Remove the journal and the write-ahead log of an older file of this name. SQLite would apply them
 * to a new one. */
void recording_remove_journals(const char *file);

/* A recording to be written to `file`. Refuses a file that exists and is neither empty nor a
 * recording; creates nothing yet. NULL on error, with a sentence in `error`. */
SIM_NODISCARD struct recording *recording_create(const char *file, char *error, size_t error_bytes);

/* Description of the first error; NULL if there was none. Valid as long as the recording. After an
 * error all calls do nothing and return SIM_EIO. */
const char *recording_error(const struct recording *recording);

/* Begin the run of this file: creates it, replacing an older recording, and writes the data known
 * before the run (from level history on: nodes, names, settings, faults). Returns the sink to give
 * to sim_world_new(), NULL on error. The plan must outlive the recording. */
SIM_NODISCARD const struct sim_sink *recording_begin_run(struct recording *recording,
                                                         const struct recording_run *run,
                                                         const struct sim_plan *plan);

/* Add a file that the run reads, unless the recording has it. `used` may be NULL. */
void recording_add_input(struct recording *recording, const char *name, const char *digest,
                         const char *used);

/* The result of a check. */
struct recording_check {
    struct sim_plan_check check;
    uint32_t verdict; /* enum sim_verdict */
    uint64_t exercised;
    uint64_t at_ns; /* Of the first violation, like event. */
    uint64_t event; /* 0: there is none, or it is not known. */
    const char *detail;
};

/* The result of a run. All borrowed for the call. */
struct recording_result {
    uint64_t hash;
    uint64_t events;
    uint64_t simulated_ns;
    uint64_t wall_ns;
    bool met;
    bool stopped; /* It was stopped early: `hash`, `events` and `met` are undefined. */
    const uint64_t *checkpoints;
    size_t checkpoint_count;
    const struct recording_check *checks;
    size_t check_count;
    const uint64_t *measures; /* All of sim_measure_count(). */
    const struct sim_outage *outages;
    size_t outage_count;
    const struct sim_history_row *history;
    size_t history_count;
    const struct sim_fault *faults; /* The plan's, then those drawn. */
    size_t fault_count;
};
SIM_NODISCARD enum sim_status recording_finish_result(struct recording *recording,
                                                      const struct recording_result *result);
/* The same from the ended world; `wall_ns` is the duration of the run. */
SIM_NODISCARD enum sim_status recording_finish_run(struct recording *recording,
                                                   const struct sim_world *world, bool met,
                                                   uint64_t wall_ns);

/* Write the partial result of a run that was stopped early. The recording stays `unfinished`. */
SIM_NODISCARD enum sim_status recording_stop_run(struct recording *recording,
                                                 const struct sim_world *world, uint64_t wall_ns);

/* Begin a sweep instead: outcomes are added as they arrive, and the file is finished after the last
 * one. */
SIM_NODISCARD enum sim_status recording_begin_sweep(struct recording *recording,
                                                    const struct recording_run *sweep,
                                                    const struct sim_plan *plan);

/* Add the requested seeds, of all parts of the sweep together. */
void recording_add_seeds(struct recording *recording, uint64_t first_seed, uint64_t last_seed);

/* The gaps in the evidence of the run, or of all seeds together. */
struct gaps;
void recording_add_gaps(struct recording *recording, const struct gaps *gaps);

/* An expectation on all seeds together. `value` is "" if it was not judged. */
void recording_add_over_seeds(struct recording *recording, const char *expected, const char *value,
                              bool met);

/* A lab is a sweep without outcomes of its own: it has cells, and the measures of each, numbered as
 * those of the recording's plan. `verdicts` is the JSON object of the table `cell_measured`. */
void recording_add_cell(struct recording *recording, uint32_t cell, const char *setting,
                        const char *value);
void recording_add_cell_run(struct recording *recording, uint32_t cell, uint64_t seed,
                            const uint64_t *measures, bool met, const char *verdicts);

/* A sweep's outcome row of one seed (no world: it ran in another process). */
struct recording_outcome {
    uint64_t seed;
    uint64_t hash;
    uint64_t events;
    uint64_t simulated_ns;
    bool met;
    int signal; /* Of a worker that crashed on this seed; 0: none. */
    const struct recording_check *checks;
    size_t check_count;
    const uint64_t *measures; /* All of sim_measure_count(); NULL: not recorded. */
};
/* A seed that is there already is replaced. */
SIM_NODISCARD enum sim_status recording_add_outcome(struct recording *recording,
                                                    const struct recording_outcome *outcome);
SIM_NODISCARD enum sim_status recording_finish(struct recording *recording);

/* Commit and close. A run or sweep that was not finished stays `unfinished`. SIM_EIO: a write has
 * failed, now or earlier; the file was removed, and `error` has the reason. Releases the recording
 * in either case; NULL is ignored. */
SIM_NODISCARD enum sim_status recording_close(struct recording *recording, char *error,
                                              size_t error_bytes);

/* Close and remove the file, if begin created it: the run turned out to be impossible. */
void recording_discard(struct recording *recording);

#endif
