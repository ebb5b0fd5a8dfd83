/* When periodic tasks first run. By default each seed draws that, as in a cluster that has been
 * running for an unknown time, so that the same fault meets another phase. The setting `phases`
 * gives the times of one real run instead. Each task has its name, and a time in ms for each node
 * of the group; 0 stands for none:
 *
 *     heartbeat 1535 2868 1164, isr_check 1507 2842 1137 */
#ifndef NODES_KAFKA_COMMON_PHASES_H
#define NODES_KAFKA_COMMON_PHASES_H

#include "sim/node.h"

enum kafka_task {
    KAFKA_TASK_ACTIVE,      /* A controller wins the first election, and checks the sessions. */
    KAFKA_TASK_HEARTBEAT,   /* Of a broker. */
    KAFKA_TASK_ISR_CHECK,   /* A broker looks for followers that lag. */
    KAFKA_TASK_SEND,        /* A producer's pace begins. It also selects the keys. */
    KAFKA_TASK_TRANSACTION, /* A producer asks to end a transaction. */
    KAFKA_TASK_START,       /* A consumer starts; its heartbeats and commits follow from that. */
    KAFKA_TASKS             /* Also any other task: with the setting, it first waits a period. */
};
extern const char *const kafka_task_names[KAFKA_TASKS];

#define KAFKA_PHASES_SUMMARY                                                                       \
    "a setting of the model, not Kafka: the times of periodic tasks in one run of real Kafka, as " \
    "`kafka verify` prints them; by default each seed draws its own"

/* Does the text consist of tasks and times? */
bool kafka_are_phases(const char *text);
/* Has the node the setting? Then it draws no phase. */
bool kafka_has_phases(const struct sim_env *env);
/* The time that the setting has for this node; 0 if none, or after a restart. */
uint64_t kafka_given_ns(const struct sim_env *env, enum kafka_task task);
/* The delay until the task first runs, at most `period_ns`. */
uint64_t kafka_phase_of(struct sim_env *env, enum kafka_task task, uint64_t period_ns);

#endif
