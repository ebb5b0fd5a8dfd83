/* Shared by the files that judge the rows of a run: the order of events, and texts. */
#ifndef SIM_CONSISTENCY_ROWS_INTERNAL_H
#define SIM_CONSISTENCY_ROWS_INTERNAL_H

#include "sim/consistency/rows.h"

/* ---- rows_order.c: all begins and ends of rows, in order ------------------------------------ */

/* An event is twice the row's place, plus 1 if the row ended. */
struct sim_rows_order {
    uint64_t *events;
    size_t count;    /* At most twice as many as rows. */
    size_t sessions; /* All clients are below this. */
};

/* Ordered by the numbers of their records; rows must be in the order in which they began (asserts).
 * An operation that a session gave up ends where the session begins its next row, or never if it
 * was the last. Errors: SIM_ENOMEM. The events are a block of the scratch. */
SIM_NODISCARD enum sim_status sim_rows_order(struct sim_scratch *scratch,
                                             const struct sim_history_row *rows, size_t count,
                                             struct sim_rows_order *order);

/* ---- rows_words.c --------------------------------------------------------------------------- */

/* Append "; c1: read key 1 = 7, 1200.500 to 1201.000 ms" to a detail: `words` and the time. If it
 * does not fit, or would leave no room for such a note about the next ones, append "; and 3 more"
 * instead and return false; `left` counts this row and those after it. */
bool sim_rows_say(const struct sim_history_row *row, const char *words, uint32_t left,
                  char detail[SIM_DETAIL_MAX]);

/* ---- rows_txn.c ----------------------------------------------------------------------------- */

/* As sim_check_rows() by a model of transactions, enum sim_txn_model. */
void sim_rows_judge_txns(uint32_t isolation, const struct sim_rows *rows,
                         const struct sim_budget *budget, struct sim_rows_result *result);

#endif
