/* A producer's side of transactions: it sends one request at a time to the coordinator, and retries
 * until it has a final answer. Part of producers that have a transactional.id. */
#ifndef NODES_KAFKA_CLIENT_TRANSACTOR_H
#define NODES_KAFKA_CLIENT_TRANSACTOR_H

#include "nodes/kafka/client/routes.h"
#include "nodes/kafka/common/errors.h"
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/common/wire.h"

#define KAFKA_ASKED_BYTES 256 /* Of a request, after the common fields. */

struct kafka_transactor {
    bool active; /* There is a transactional.id. */
    uint64_t id; /* Hash of its name. */
    int32_t hash;
    uint32_t timer;
    uint64_t backoff_ns;
    int32_t coordinator; /* Place of a broker; -1: unknown. */
    int32_t number;      /* Of the last request. */
    int64_t producer;    /* -1: none yet. */
    int32_t epoch;
    uint32_t message; /* The current request; 0: none. */
    uint32_t size_bytes;
    uint8_t bytes[KAFKA_ASKED_BYTES];
    int error; /* Of the last request. */
};

/* `name`: the transactional.id, "" for none. */
void kafka_transactor_boot(struct kafka_transactor *t, struct sim_env *env, const char *name,
                           uint64_t backoff_ns);
/* Send a request; no other may be open. */
void kafka_transactor_ask(struct kafka_transactor *t, struct sim_env *env,
                          const struct kafka_routes *routes, uint32_t message,
                          const struct kafka_out *more);

enum kafka_transactor_news {
    KAFKA_NOT_THE_TRANSACTORS, /* The event is for another part. */
    KAFKA_STILL_ASKING,
    KAFKA_ANSWERED /* `done` has the request, `error` the result. */
};
enum kafka_transactor_news kafka_transactor_event(struct kafka_transactor *t, struct sim_env *env,
                                                  const struct kafka_routes *routes,
                                                  const struct sim_event *event, uint32_t *done);

#endif
