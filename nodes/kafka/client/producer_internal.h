/* Shared by the files of the producer. */
#ifndef NODES_KAFKA_CLIENT_PRODUCER_INTERNAL_H
#define NODES_KAFKA_CLIENT_PRODUCER_INTERNAL_H

#include "nodes/kafka/client/producer.h"

static const int32_t acks_value[] = {0, 1, -1};

static inline int64_t setting(const struct kafka_producer *p, const struct sim_env *env,
                              uint32_t number)
{
    return sim_setting(env, p->settings + number);
}

static inline uint64_t setting_ns(const struct kafka_producer *p, const struct sim_env *env,
                                  uint32_t number)
{
    return (uint64_t)setting(p, env, number) * SIM_MS;
}

static inline bool is_idempotent(const struct kafka_producer *p, const struct sim_env *env)
{
    return setting(p, env, KAFKA_PRODUCER_IDEMPOTENCE) &&
           acks_value[setting(p, env, KAFKA_PRODUCER_ACKS)] < 0;
}

static inline uint32_t lane_count(const struct kafka_producer *p)
{
    return p->lanes ? p->routes.count : 0;
}

void kafka_producer_know_topic(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_finish(struct kafka_producer *p, struct kafka_pending *batch, int error);
void kafka_producer_expire_batches(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_end_attempt(struct kafka_producer *p, struct sim_env *env,
                                struct kafka_pending *batch, int error);
void kafka_producer_resolve(struct kafka_producer *p);
void kafka_producer_send_all(struct kafka_producer *p, struct sim_env *env);
bool kafka_producer_take_answer(struct kafka_producer *p, struct sim_env *env,
                                const struct sim_event *event);
void kafka_producer_connection_closed(struct kafka_producer *p, struct sim_env *env,
                                      uint32_t broker);
void kafka_producer_leader_died(struct kafka_producer *p, struct sim_env *env, uint32_t broker);
void kafka_producer_ask_for_successors(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_expire_requests(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_go_on(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_coordinated(struct kafka_producer *p, struct sim_env *env, uint32_t request);
void kafka_producer_begin_transactions(struct kafka_producer *p, struct sim_env *env);
void kafka_producer_wake_at(struct kafka_producer *p, struct sim_env *env, uint64_t due_ns);

#endif
