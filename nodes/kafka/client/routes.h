/* A client's metadata of its topics: the leader of each partition. Part of producers and
 * consumers. */
#ifndef NODES_KAFKA_CLIENT_ROUTES_H
#define NODES_KAFKA_CLIENT_ROUTES_H

#include "nodes/kafka/client/connections.h"
#include "nodes/kafka/common/errors.h"
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/metadata/narrate.h"

struct kafka_route {
    int32_t leader; /* Place among the brokers; -1: unknown. */
    int32_t epoch;
};

struct kafka_routes {
    struct kafka_connections connections;
    uint32_t setting; /* It names the topics. */
    uint32_t timer;
    bool asking;
    bool in_flight;           /* The timer waits for an answer, not for the end of a backoff. */
    bool connects;            /* The request is due, but no connection is ready. */
    bool due;                 /* Its timer fires at this instant. */
    uint32_t repeats;         /* Requests since the last answer with news. */
    uint64_t answered_ns;     /* When the last one ended. */
    uint32_t asked;           /* The broker asked last, */
    uint32_t awaited;         /* and a bit for each topic that it has not described yet. */
    uint32_t count;           /* Of partitions; 0 until all topics are known. */
    struct kafka_route *list; /* By index. */
    uint32_t capacity;
    struct kafka_topic_list topics;
    uint32_t topic_count; /* Known so far, in the order of the setting. */
    struct kafka_route_topic {
        uint32_t id, partitions;
        bool wants_keys;
    } known[KAFKA_CLIENT_TOPICS];
    uint32_t previous_count; /* `count` before the last answer. */
};

/* `load_max`: as in struct kafka_connections. */
void kafka_routes_boot(struct kafka_routes *routes, struct sim_env *env, uint32_t topic,
                       uint32_t load_max);
/* A connection has ended. */
void kafka_routes_lost(struct kafka_routes *routes, struct sim_env *env, uint32_t link);
/* Send the request that waits for a connection, if there is one. */
void kafka_routes_resume(struct kafka_routes *routes, struct sim_env *env);
/* A route seems wrong: refresh the metadata after the backoff, unless a request is in flight. */
void kafka_routes_doubt(struct kafka_routes *routes, struct sim_env *env);
/* Handle an event; true if the routes have changed. */
bool kafka_routes_event(struct kafka_routes *routes, struct sim_env *env,
                        const struct sim_event *event);

/* The index of partition `number` of the setting's topic `topic`. */
uint32_t kafka_routes_index(const struct kafka_routes *routes, uint32_t topic, uint32_t number);
/* A larger copy of an array, which is released; zeroed at its end. NULL without memory. */
void *kafka_extend(struct sim_env *env, void *array, size_t old_bytes, size_t new_bytes);

/* "orders-3" */
struct kafka_words kafka_routes_name(const struct kafka_routes *routes, const struct sim_env *env,
                                     uint32_t index);

#endif
