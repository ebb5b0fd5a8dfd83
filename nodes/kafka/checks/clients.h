/* The checks of what clients wrote and read; ledger.h says how they work. */
#ifndef NODES_KAFKA_CHECKS_CLIENTS_H
#define NODES_KAFKA_CHECKS_CLIENTS_H

#include "nodes/kafka/checks/ledger.h"

#define KAFKA_PRODUCER_CHECKS 4
#define KAFKA_CONSUMER_CHECKS 4
#define KAFKA_PROCESSOR_CHECKS 6

extern const struct sim_check_kind kafka_producer_checks[KAFKA_PRODUCER_CHECKS];
/* The state of the nodes must begin with their struct kafka_consumer. */
extern const struct sim_check_kind kafka_consumer_checks[KAFKA_CONSUMER_CHECKS];
extern const struct sim_check_kind kafka_processor_checks[KAFKA_PROCESSOR_CHECKS];

extern const struct sim_figure kafka_ledger_figures[3];
void kafka_ledger_told(void *state, struct sim_checker *checker, const struct sim_told *told);
void kafka_ledger_observed(void *state, struct sim_checker *checker, uint32_t node,
                           const void *observation);
void kafka_ledger_finish(void *state, struct sim_checker *checker);
extern const struct sim_figure kafka_output_figures[3];
void kafka_exactly_once_finish(void *state, struct sim_checker *checker);
void kafka_hanging_finish(void *state, struct sim_checker *checker);
void kafka_history_finish(void *state, struct sim_checker *checker);

/* Three rows of the brokers' checks. They cover all clients, in nodes of any kind. */
/* clang-format off */
#define KAFKA_LEDGER_CHECKS \
    {.name = "as_documented", \
     .summary = "Records are lost, duplicated, reordered, skipped or read uncommitted only where Kafka's settings or known limits allow it. A violation indicates a bug, not a risky configuration.", \
     .state_bytes = sizeof(struct kafka_ledger), \
     .told = kafka_ledger_told, \
     .observed = kafka_ledger_observed, \
     .finish = kafka_ledger_finish, \
     .figures = kafka_ledger_figures, \
     .figure_count = 3}, \
    {.name = "transactions_end", \
     .summary = "No transaction hangs: every open transaction is one that its coordinator will end.", \
     .finish = kafka_hanging_finish}, \
    {.name = "clients_agree", \
     .summary = "The producers' acknowledgements and the consumers' polls agree with one log per partition, by the rules of Jepsen's Kafka test. The check does not inspect brokers.", \
     .finish = kafka_history_finish}
/* clang-format on */

#endif
