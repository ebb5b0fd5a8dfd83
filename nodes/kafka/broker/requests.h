/* A broker's request queue and its quotas (KIP-13, KIP-219).
 *
 * Produce and Fetch requests, also those of followers, wait for one of num.io.threads, which is
 * then busy for request.handler.time.us. The requests of one sender are handled one at a time, in
 * order. A client over its quota is muted: its requests wait until its average rate is back at the
 * quota. With the defaults nothing waits. */
#ifndef NODES_KAFKA_BROKER_REQUESTS_H
#define NODES_KAFKA_BROKER_REQUESTS_H

#include "sim/node.h"

struct kafka_broker;

struct kafka_quota {  /* A token bucket. Full if zeroed. */
    uint64_t full_ns; /* When it is full again. */
    uint64_t free_ns; /* Until when it is overdrawn. */
};

struct kafka_requests {
    struct kafka_connection *connections; /* By the sender's node number. */
    uint32_t capacity;
    uint32_t count;           /* Requests that wait or are being handled. */
    uint32_t busy;            /* Threads. */
    uint64_t tickets;         /* Given out so far; they order the queue. */
    struct kafka_quota moves; /* Of the replicas that reassignments add. */
};

/* `rate` is the index of a setting in bytes per second. */
void kafka_quota_use(struct kafka_quota *quota, const struct sim_env *env, uint32_t rate,
                     uint64_t size_bytes);
/* `max_bytes` of a consumer's fetch, cut to the burst that its quota allows. */
uint32_t kafka_fetch_limit(const struct sim_env *env, uint32_t max_bytes);
/* Use a client's quota; `rate` is KAFKA_SET_PRODUCER_RATE or KAFKA_SET_CONSUMER_RATE. */
void kafka_charge(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t rate,
                  uint64_t size_bytes);

/* Handle a Produce or Fetch request, now or when it is its turn. */
void kafka_admit(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
/* Finish the requests that are due, and give free threads the next ones. */
void kafka_run_requests(struct kafka_broker *b, struct sim_env *env);

#endif
