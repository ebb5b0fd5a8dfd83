/* A broker's request queue and its quotas (KIP-13, KIP-219).
 *
 *     socket --network thread--> queue (queued.max.requests) --> one of num.io.threads
 *
 * Produce and Fetch requests, also those of followers, take this way one at a time for each
 * connection, and occupy an I/O thread for request.handler.time.us. The next Produce stays in the
 * socket until the last one is answered, however long that waits for replicas. A network thread
 * reads a request from each of its connections, and blocks until the queue has taken them all;
 * meanwhile it sends no responses. A producer over its quota is muted: its requests stay in the
 * socket until its average rate is back at the quota, and responses tell it how long. A consumer
 * gets empty responses instead.
 *
 * A client's questions for metadata and coordinators wait behind its Produce or Fetch requests. A
 * consumer has a second connection, to its coordinator, on which requests wait behind an offset
 * commit or a heartbeat of KIP-848. */
#ifndef NODES_KAFKA_BROKER_REQUESTS_H
#define NODES_KAFKA_BROKER_REQUESTS_H

#include "nodes/kafka/common/protocol.h"

struct kafka_batch;
struct kafka_broker;

struct kafka_quota {  /* A token bucket. Full if zeroed. */
    uint64_t used_ns; /* When it was last used. */
    uint64_t debt_ns; /* How long it takes from then to fill up, */
    uint64_t rate;    /* at the bytes per second of that time. */
};

struct kafka_requests {
    struct kafka_connection *connections; /* Three for each node. */
    uint32_t capacity;
    uint32_t queued;             /* Requests in the queue. */
    uint32_t busy;               /* I/O threads. */
    uint64_t blocked;            /* A bit for each network thread, modulo 64. */
    uint64_t tickets;            /* Given out so far; they order the queue. */
    struct kafka_quota moves;    /* Of what is sent of partitions that are being moved, */
    struct kafka_quota moves_in; /* and of what is fetched. */
};

/* Use the quota of reassignments, leader.replication.throttled.rate. `in_sync`: for a follower that
 * it does not hold back. */
void kafka_charge_move(struct kafka_requests *q, const struct sim_env *env, uint64_t size_bytes,
                       bool in_sync);
/* Use follower.replication.throttled.rate. Returns how long the replica must wait. */
uint64_t kafka_charge_move_in(struct kafka_requests *q, const struct sim_env *env,
                              uint64_t size_bytes);
bool kafka_are_moves_throttled(const struct kafka_requests *q, const struct sim_env *env);
/* `max_bytes` of a consumer's fetch, cut to the burst that its quota allows. */
uint32_t kafka_fetch_limit(const struct sim_env *env, uint32_t max_bytes);
/* Use a client's quota; `rate` is KAFKA_SET_PRODUCER_RATE or KAFKA_SET_CONSUMER_RATE. */
void kafka_charge(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t rate,
                  uint64_t size_bytes);
/* How much longer the producer is muted. */
int32_t kafka_throttle_ms(const struct kafka_requests *q, const struct sim_env *env, uint32_t node);
/* Is the consumer over its quota? */
bool kafka_is_throttled(const struct kafka_requests *q, const struct sim_env *env, uint32_t node);

/* Does a member's request block its connection until the coordinator's journal has committed? */
static inline bool kafka_awaits_journal(uint32_t message)
{
    return message == KAFKA_OFFSET_COMMIT || message == KAFKA_CONSUMER_GROUP_HEARTBEAT;
}

/* Handle a client's request or a Fetch, now or when it is its turn. */
void kafka_admit(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event);
/* Send the response to a Produce or Fetch, now or when its network thread is no longer blocked. */
void kafka_respond(struct kafka_requests *q, struct sim_env *env, uint32_t node, uint32_t message,
                   const struct kafka_out *out);
/* A request is answered, so its connection can be read again. */
void kafka_answered(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t message,
                    int32_t number);
/* A producer's connection has ended; the next one has `serial`, or is unknown (0). If an answer was
 * open, the requests behind it are never read. */
void kafka_requests_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node,
                           int32_t serial);
/* For checks: visit each batch of the Produce requests that have arrived and are not handled yet.
 */
typedef void (*kafka_queued_fn)(void *context, uint32_t partition, const struct kafka_batch *batch);
void kafka_visit_queued(const struct kafka_requests *q, kafka_queued_fn visit, void *context);
/* Finish the requests that are due, and give free threads the next ones. */
void kafka_run_requests(struct kafka_broker *b, struct sim_env *env);

#endif
