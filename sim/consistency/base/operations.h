/* Properties of an operation that all checkers use. */
#ifndef SIM_CONSISTENCY_OPERATIONS_H
#define SIM_CONSISTENCY_OPERATIONS_H

#include "sim/consistency/base/history.h"

/* Does it leave the object unchanged? Then leaving it out can only hide a violation. */
static inline bool sim_only_looks(const struct sim_history_operation *o)
{
    return o->action == SIM_ACTION_READ || o->action == SIM_ACTION_CAS_MISSED ||
           o->action == SIM_ACTION_HAS ||
           ((o->action == SIM_ACTION_DEQUEUE || o->action == SIM_ACTION_POP) &&
            o->outcome == SIM_OUTCOME_OK && o->result == SIM_VALUE_NIL);
}

/* Has it succeeded in a way that says something about the state of the object? */
static inline bool sim_depends_on_state(const struct sim_history_operation *o)
{
    const uint32_t blind = 1U << SIM_ACTION_WRITE | 1U << SIM_ACTION_APPEND | 1U << SIM_ACTION_ADD |
                           1U << SIM_ACTION_REMOVE | 1U << SIM_ACTION_ENQUEUE |
                           1U << SIM_ACTION_PUSH;
    return o->outcome == SIM_OUTCOME_OK && !(blind >> o->action & 1);
}

/* Is the result of this read-only operation unknown? */
static inline bool sim_saw_nothing(const struct sim_history_operation *o)
{
    return (o->action == SIM_ACTION_READ && o->result == SIM_VALUE_UNKNOWN) ||
           o->outcome != SIM_OUTCOME_OK;
}

#endif
