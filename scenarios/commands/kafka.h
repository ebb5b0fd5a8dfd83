/* `fallacy kafka`: the effect of lost brokers on an operator's own cluster. */
#ifndef SCENARIOS_KAFKA_H
#define SCENARIOS_KAFKA_H

#include "nodes/kafka/cluster/cluster.h"

#define KAFKA_SHOWN_MAX 4 /* Partitions by name. */

struct kafka_effect {               /* Of a loss. */
    uint32_t count[KAFKA_DEAD + 1]; /* By enum kafka_service: partitions that were better before. */
    uint32_t shown_count;
    uint32_t shown[KAFKA_SHOWN_MAX]; /* The worst ones. */
};

/* The difference between two states of a cluster. */
struct kafka_effect kafka_effect_of(const struct kafka_cluster *before,
                                    const struct kafka_cluster *after);
/* Is `a` worse than `b`? Dead partitions count first, then those without a leader. */
bool kafka_effect_is_worse(const struct kafka_effect *a, const struct kafka_effect *b);
void kafka_effect_print(const struct kafka_cluster *cluster, const struct kafka_effect *effect);

/* Print the effect of each step of a runbook, and a better order if there is one. False, with
 * cluster->problem set, if the runbook is wrong. */
bool kafka_plan(struct kafka_cluster *cluster, const char *runbook);

#endif
