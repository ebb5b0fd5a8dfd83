/* The common part of the check `no_lost_writes`: it collects the writes whose acknowledgement
 * reached a client. At the end of the run, the kind decides for each whether it is lost. */
#ifndef NODES_STORE_LOST_H
#define NODES_STORE_LOST_H

#include "sim/check/checker.h"
#include "sim/client/history.h"

/* Where and when a write was lost; all zero if that is not known. */
struct store_loss {
    uint32_t node;
    struct sim_moment moment;
    const char *how; /* Follows the node's name in the witness; NULL: the witness gives `why`. */
};

/* The state of the check. */
struct store_writes {
    struct sim_history_row *rows; /* In the order of their return. */
    size_t count;
    size_t capacity;
    size_t judged;
    size_t lost;
    const struct sim_history_row *first_lost;
    const char *why;
};

/* The check's `ended`. */
void store_note_write(void *state, struct sim_checker *checker, const struct sim_history_row *row);
/* `row` is one of `rows`. `why` is a constant text that says why it is lost; NULL: it is not,
 * unless all disks were erased after its acknowledgement. */
void store_judge_write(struct store_writes *writes, struct sim_checker *checker,
                       const struct sim_history_row *row, const char *why);
/* Set the figures and the verdict. `loss` is that of `first_lost`. The violation has the time of
 * the loss or of the acknowledgement, whichever is later; if the loss is not known, that of the
 * end. */
void store_report_lost(const struct store_writes *writes, struct sim_checker *checker,
                       struct store_loss loss);

/* Remember that `node` loses a write now, in case it stays lost; SIM_NOBODY: forget the note. `id`
 * is a hash of the caller's choice. */
void store_note_loss(struct sim_checker *checker, uint64_t id, uint32_t node);
/* The last such note, with `how` added. */
struct store_loss store_noted_loss(const struct sim_checker *checker, uint64_t id, const char *how);
/* The loss of a write that was void when it was acknowledged. */
struct store_loss store_loss_at_return(const struct sim_history_row *row);

extern const struct sim_figure store_lost_figures[2];

/* The first members of its struct sim_check_kind. */
#define STORE_NO_LOST_WRITES                                                                       \
    .name = "no_lost_writes",                                                                      \
    .summary = "Every acknowledged write survives, unless a later write replaces it.",             \
    .state_bytes = sizeof(struct store_writes), .figures = store_lost_figures, .figure_count = 2

#endif
