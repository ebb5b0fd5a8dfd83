/* The process of a broker or controller: a JVM takes time to start, and to die. The servers that
 * begin with the run have started before it. */
#ifndef NODES_KAFKA_COMMON_JVM_H
#define NODES_KAFKA_COMMON_JVM_H

#include "sim/node.h"

enum kafka_jvm_phase {
    KAFKA_JVM_LAUNCHES, /* The event was handled; the rest of the node's state is still zero. */
    KAFKA_JVM_BOOTS,    /* The server is to start. */
    KAFKA_JVM_RUNS,     /* The event is for the server. */
};

enum kafka_jvm_phase kafka_jvm_launch(bool *runs, struct sim_env *env,
                                      const struct sim_event *event);

/* Pass each event here first. `*runs` is part of the node's state. */
static inline enum kafka_jvm_phase kafka_jvm_event(bool *runs, struct sim_env *env,
                                                   const struct sim_event *event)
{
    return *runs ? KAFKA_JVM_RUNS : kafka_jvm_launch(runs, env, event);
}

#endif
