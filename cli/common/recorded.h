/* Open a recording given on the command line, for replay, explain and export. Errors are printed on
 * stderr, and the command then exits with EXIT_INPUT. */
#ifndef SCENARIOS_RECORDED_H
#define SCENARIOS_RECORDED_H

#include "reports/reading/reading.h"
#include "scenarios/src/scenario.h"

struct recorded {
    struct reading *reading;
    const struct reading_run *run; /* Owned by the reading. */
    struct scenario scenario;      /* As the recording holds it, with its --set. */
};

/* Only open the file; NULL after an error. */
SIM_NODISCARD struct reading *recorded_read(const char *file);
/* Open `file`, which must hold one run, and load its scenario. Close it in either case. */
SIM_NODISCARD bool recorded_open(struct recorded *recorded, const char *file);
/* The same for a file that may hold a sweep. */
SIM_NODISCARD bool recorded_open_sweep(struct recorded *recorded, const char *file);
void recorded_close(struct recorded *recorded);

/* Only load the scenario, with the files that the recording `file` stores, and print nothing. */
SIM_NODISCARD bool recorded_parse(struct scenario *scenario, const char *file,
                                  const struct recording_run *run);

/* Print a note if the run read a file of this name with another digest. */
void recorded_note_change(const struct recording_run *run, const char *name, const char *digest);

/* Was the scenario loaded with files that the recording does not store, and that may have changed?
 */
bool recorded_uses_present_files(const struct scenario *scenario, const struct recording_run *run);
/* Print a note for each such file. */
void recorded_note_present_files(const struct scenario *scenario, const struct recording_run *run);

/* The command that writes the scenario of a recording to a file. Valid like shell_line(). */
const char *recorded_export_line(const char *file);

#endif
