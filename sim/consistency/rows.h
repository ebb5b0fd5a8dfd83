/* Judge the history of a run (sim/client/history.h) with the checkers of histories. They need the
 * whole history, so call them when the run has ended.
 *
 *     size_t count;
 *     const struct sim_history_row *rows = sim_world_history(world, &count);
 *     struct sim_rows_result result;
 *     struct sim_rows all = {.rows = rows, .count = count};
 *     sim_check_rows(sim_model_find("linearizable"), &all, &budget, &result);
 *     // result.verdict is that of the check; result.exercised counts the operations that could
 *     violate it; // result.detail says why in words; result.at_ns when the violation was complete
 *     sim_rows_result_release(&result);
 *
 * Registers, lists, queues and so on are judged as separate histories, since they are independent,
 * and keys are distinguished. How rows are interpreted:
 *
 *  - A compare-and-set that a server answered with "failed" is an observation: the register held
 *    something else than expected.
 *  - After an unknown outcome a session continues as another process, as in Jepsen: the operation
 *    may still take effect after later ones.
 *  - Each part of a transaction counts as a separate operation that was open as long as the
 *    transaction. This is weaker than atomicity, so it causes no false alarm; the models of
 *    transactions judge whole transactions.
 *  - The order comes from the records of the run. There, an operation of an open loop begins when
 *    it is first sent, which may be long after it was due.
 *
 * Memory comes from malloc, not from the run's arena, and is bounded by the budget. */
#ifndef SIM_CONSISTENCY_ROWS_H
#define SIM_CONSISTENCY_ROWS_H

#include "sim/consistency/models.h"
#include "sim/consistency/transactions/txn.h"

struct sim_rows {
    const struct sim_history_row *rows; /* In the order in which they began. */
    size_t count;
    const char *(*name)(const void *context, uint32_t client); /* NULL: "process 5". */
    const void *context;
};

struct sim_rows_result {
    uint32_t verdict;   /* SIM_HOLDS, SIM_VIOLATED, SIM_UNKNOWN; SIM_VACUOUS: nothing was read. */
    uint64_t exercised; /* Operations that returned what they saw: reads, compare-and-sets. */
    uint64_t at_ns;     /* Of a violation: when the last operation of the witness returned. */
    uint32_t *witness;  /* Places of rows, ascending; heap, owned. */
    uint32_t witness_count;
    /* Text: the contradiction and as much of the witness as fits, or why the verdict is unknown. */
    char detail[SIM_DETAIL_MAX];
};

/* Judge all rows, transactions first. Objects that the model does not judge are left out. Values
 * that are written twice make transactions unknown; in their detail "T5" is row 5. */
void sim_check_rows(const struct sim_model *model, const struct sim_rows *rows,
                    const struct sim_budget *budget, struct sim_rows_result *result);
/* The same for the sends and polls of message logs (logs/log.h). */
void sim_check_log_rows(const struct sim_rows *rows, const struct sim_budget *budget,
                        struct sim_rows_result *result);
void sim_rows_result_release(struct sim_rows_result *result);

#endif
