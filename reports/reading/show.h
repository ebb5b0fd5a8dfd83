/* Print a recording on a terminal: `fallacy show FILE.db [WHAT]`. */
#ifndef REPORTS_SHOW_H
#define REPORTS_SHOW_H

#include "reports/reading/reading.h"

#include <stdio.h>

/* "timeline", "ops", ...; NULL-terminated, for help and completion. */
extern const char *const show_topics[];

/* The name of the program in printed commands: "fallacy" unless set. */
extern const char *show_program;

/* Print a table of `topic` to `out`: aligned columns, a heading, times in seconds. NULL stands for
 * the outcome of the run or the sweep. `colours`: highlight failures and losses.
 *
 * SIM_EINVAL: no such topic, or the recording does not hold it; a sentence is in reading_error().
 */
SIM_NODISCARD enum sim_status show(struct reading *reading, const char *topic, FILE *out,
                                   bool colours);

/* Is the descriptor a terminal with colours (NO_COLOR, TERM=dumb: no)? */
bool show_wants_colours(int descriptor);

#endif
