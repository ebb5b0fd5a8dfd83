/* Finds the acknowledged writes of workloads that an ensemble has lost. */
#ifndef NODES_ZOOKEEPER_LOST_H
#define NODES_ZOOKEEPER_LOST_H

#include "nodes/store/lost.h"

/* A server's sim_observe(). */
struct zk_observation {
    enum { ZK_SAW_WRITE, ZK_SAW_SNAPSHOT_SAVED, ZK_SAW_SNAPSHOT_RESTORED } what;
    uint64_t digest; /* Of the operation that it applies, or of the snapshot. */
};

void zk_lost_observed(void *state, struct sim_checker *checker, uint32_t node,
                      const void *observation);
/* The node applies a transaction to the empty state. */
void zk_lost_begin(struct sim_checker *checker, uint32_t node);
/* Judge the writes, and set the check's figure `acked_lost`. */
void zk_lost_judge(struct store_writes *writes, struct sim_checker *checker);

#endif
