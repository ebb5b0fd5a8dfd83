/* Checks of the brokers' control plane: ZooKeeper mode, the migration, and failovers. */
#ifndef NODES_KAFKA_CHECKS_CONTROLLERS_H
#define NODES_KAFKA_CHECKS_CONTROLLERS_H

#include "nodes/kafka/metadata/image.h"
#include "sim/check/checker.h"

/* The topics and partitions in ZooKeeper; if it has no leader, those of the broker with the
 * newest metadata. NULL if there are none. Allocates a copy. */
const struct kafka_image *kafka_check_zookeeper_image(struct sim_checker *checker);

void kafka_fenced_told(void *state, struct sim_checker *checker, const struct sim_told *told);
void kafka_roles_finish(void *state, struct sim_checker *checker);
void kafka_dual_writes_finish(void *state, struct sim_checker *checker);
extern const struct sim_figure kafka_dual_write_figures[1];

struct kafka_failovers {
    uint64_t longest_ns[2]; /* By figure. */
};
void kafka_failover_told(void *state, struct sim_checker *checker, const struct sim_told *told);
void kafka_failover_finish(void *state, struct sim_checker *checker);
extern const struct sim_figure kafka_failover_figures[2];

#endif
