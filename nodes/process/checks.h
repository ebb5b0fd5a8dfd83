/* Internals of the checks in workloads_checks.c, logs_checks.c and overwrites.c. */
#ifndef NODES_PROCESS_CHECKS_H
#define NODES_PROCESS_CHECKS_H

#include "nodes/process/workloads.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"

/* Has the group the setting `maelstrom`? Its clients then never retry. */
bool checks_maelstrom(const struct sim_checker *checker);
/* A client's value as the program has seen it. */
uint64_t checks_shown(const struct sim_checker *checker, uint64_t value);

static inline bool checks_is_tell(const struct sim_told *told, enum workloads_tell tell)
{
    return told->kind->tells == workloads_tells && told->tell == tell;
}

/* ---- logs_checks.c -------------------------------------------------------------------------- */

void logs_agree_told(void *state, struct sim_checker *checker, const struct sim_told *told);
void logs_agree_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row);

struct logs_complete {
    struct acked_message *acked; /* The latest comes first. */
    uint64_t unseen;
    uint64_t polls_ns; /* When the final polls begin; 0 until all nodes are healed. */
};
void logs_complete_told(void *state, struct sim_checker *checker, const struct sim_told *told);
uint32_t logs_complete_asks(void *state, struct sim_checker *checker, uint32_t node);
void logs_complete_finish(void *state, struct sim_checker *checker);

/* ---- overwrites.c --------------------------------------------------------------------------- */

struct overwrites {
    struct writer *writers; /* The latest comes first. */
};
void overwrites_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row);
void overwrites_finish(void *state, struct sim_checker *checker);

#endif
