/* What the files that review a scenario's Kafka settings share. */
#ifndef NODES_KAFKA_CONFIG_REVIEW_H
#define NODES_KAFKA_CONFIG_REVIEW_H

#include "sim/plan/configuration.h"

#define KAFKA_IN_FLIGHT "max.in.flight.requests.per.connection"

/* A setting by name; -1 if the kind has none such, as for a text or a group that is not set. */
int64_t kafka_value(const struct sim_plan_node *node, const char *name);
/* Has the node a setting of this name that differs from its default? */
bool kafka_is_given(const struct sim_plan_node *node, const char *name);
/* Does the fault change a setting of some member of the group? */
bool kafka_changes(const struct sim_plan *plan, const struct sim_fault *fault, uint32_t group);
void kafka_refuse(struct sim_review *review, const char *setting, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Review the setting "topics" of a group of servers, and the values that faults give it. */
void kafka_review_topics(const struct sim_plan *plan, uint32_t group, struct sim_review *review);
/* Review the topics that a group of clients needs: its own, and Kafka's internal ones. */
void kafka_review_client_topics(const struct sim_plan *plan, uint32_t group,
                                struct sim_review *review);
/* The settings of the producer and the consumer that a kind embeds. */
void kafka_review_clients(const struct sim_plan *plan, uint32_t group, struct sim_review *review);

/* linger.ms + request.timeout.ms, the least delivery.timeout.ms of a Java producer. */
int64_t kafka_least_delivery_ms(const struct sim_plan_node *node);

/* librdkafka.c */
extern const struct sim_dialect kafka_librdkafka;
extern const struct sim_alias kafka_client_aliases[];
bool kafka_is_librdkafka(const struct sim_plan_node *node);
int64_t kafka_librdkafka_default(const struct sim_plan_node *node,
                                 const struct sim_setting *setting);
void kafka_review_librdkafka(const struct sim_plan_node *node, struct sim_review *review);

/* For the struct sim_configuration of a service that may use one topic, without transactions. */
struct sim_value kafka_standard(const struct sim_plan_node *node, uint32_t index);
void kafka_review_optional_client(const struct sim_plan *plan, uint32_t group,
                                  struct sim_review *review);

/* The `member_id` of brokers and controllers. */
uint32_t kafka_member_id(const struct sim_plan *plan, uint32_t group, uint32_t place);

#endif
