/* Feed the events of a recording to a sink, for a run that this version no longer repeats. */
#ifndef REPORTS_STORED_TRACE_H
#define REPORTS_STORED_TRACE_H

#include "reports/reading/reading.h"

/* The recording must be of level trace, and `plan` must be made from its scenario. Violations get
 * the numbers that their checks have in the plan, to which missing checks are added. False, with a
 * sentence in reading_error(), if the recording is damaged or its numbers mean something else in
 * the plan.
 */
SIM_NODISCARD bool stored_trace_play(struct reading *reading, struct sim_plan *plan,
                                     const struct sim_sink *sink);

#endif
