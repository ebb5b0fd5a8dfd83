/* The check of the kind `kafka_controller`. */
#ifndef NODES_KAFKA_CHECKS_QUORUM_H
#define NODES_KAFKA_CHECKS_QUORUM_H

#include "sim/node.h"

extern const struct sim_check_kind kafka_quorum_check;

#endif
