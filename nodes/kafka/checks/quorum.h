/* The check of the kind `kafka_controller`. */
#ifndef NODES_KAFKA_CHECKS_QUORUM_H
#define NODES_KAFKA_CHECKS_QUORUM_H

#include "sim/check/logs/promises.h"

extern const struct sim_check_kind kafka_quorum_check;
extern const struct sim_logs kafka_metadata_logs;

#endif
