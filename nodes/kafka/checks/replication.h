/* Invariants of replication, which look at the logs of all brokers at once. These are the callbacks
 * of the checks high_watermark_safe and reads_stable. */
#ifndef NODES_KAFKA_CHECKS_REPLICATION_H
#define NODES_KAFKA_CHECKS_REPLICATION_H

#include "sim/check/checker.h"

void kafka_watermark_told(void *state, struct sim_checker *checker, const struct sim_told *told);
/* Its state is a uint64_t. */
void kafka_served_told(void *state, struct sim_checker *checker, const struct sim_told *told);

#endif
