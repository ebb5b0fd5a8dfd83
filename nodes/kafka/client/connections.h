/* A client's connections to its brokers, by the rules of Kafka's NetworkClient or of librdkafka.
 *
 *     DOWN --a request needs it--> CONNECTING --ApiVersions is answered--> READY
 *       ^------- refused, closed or timed out; then it backs off -----------'
 *
 * Requests are sent only on a connection that is ready. Connection i goes to broker i. A consumer
 * has a second one to its coordinator, whose number is that plus the number of brokers.
 *
 *     ApiVersions          number 4 | serial of a producer's connection 4 (0: a consumer's)
 *     ApiVersionsResponse  number 4 */
#ifndef NODES_KAFKA_CLIENT_CONNECTIONS_H
#define NODES_KAFKA_CLIENT_CONNECTIONS_H

#include "nodes/kafka/client/client.h"

enum kafka_connection_setting {
    KAFKA_CONNECTION_LIBRARY,
    KAFKA_CONNECTION_BACKOFF,
    KAFKA_CONNECTION_BACKOFF_MAX,
    KAFKA_CONNECTION_SETUP,
    KAFKA_CONNECTION_SETUP_MAX,
    KAFKA_CONNECTION_SOCKET_TIMEOUT,
    KAFKA_CONNECTION_SETTING_COUNT
};

extern const char *const kafka_libraries[]; /* "java", "librdkafka" */

/* clang-format off */
#define KAFKA_CONNECTION_SETTINGS \
    KAFKA_CHOICE_SETTING("client.library", kafka_libraries, 0, \
        "a setting of the model, not Kafka: the client whose rules and defaults apply; a key that only librdkafka has selects it"), \
    KAFKA_NUMBER("reconnect.backoff.ms", 50, 0, "delay before connecting to a broker again"), \
    KAFKA_NUMBER("reconnect.backoff.max.ms", 1000, 0, "that delay doubles with each failure up to this limit"), \
    KAFKA_NUMBER("socket.connection.setup.timeout.ms", 10000, 1, "timeout of an attempt to connect"), \
    KAFKA_NUMBER("socket.connection.setup.timeout.max.ms", 30000, 1, \
        "in the Java client, that timeout doubles with each failure up to this limit"), \
    KAFKA_NUMBER("socket.timeout.ms", 60000, 10, "how long librdkafka waits for a response")
/* clang-format on */

struct kafka_link {
    enum { KAFKA_LINK_DOWN, KAFKA_LINK_CONNECTING, KAFKA_LINK_READY } state;
    int lost;          /* Why it has ended, until its owner is told; else 0. */
    uint32_t load;     /* Unanswered requests; its owner counts them. */
    uint32_t failures; /* Since it was last ready, */
    uint32_t attempts; /* and the attempts to connect among them. */
    int32_t serial;
    bool bootstraps;    /* It is the first, and has had no other use. */
    uint64_t tried_ns;  /* When it last began to connect, or ended; 0: never. */
    uint64_t due_ns;    /* The end of its backoff, or of its attempt to connect. */
    uint64_t repeat_ns; /* When it repeats the handshake. */
};

struct kafka_connections {
    uint32_t brokers; /* The brokers' group, */
    uint32_t count;   /* and its size. */
    uint32_t settings;
    uint32_t backoff_max; /* The setting retry.backoff.max.ms. */
    uint32_t load_max;    /* Of a connection of a producer; 0: they are a consumer's. */
    uint32_t timer;
    int32_t serial;
    bool librdkafka;
    bool any_lost;
    bool was_ready; /* Any of them. */
    bool was_cut;   /* A connection that was ready has ended. */
    uint64_t rules; /* enum kafka_rule */
    struct kafka_link *links;
};

void kafka_connections_boot(struct kafka_connections *n, struct sim_env *env, uint32_t load_max);
/* True if a connection may have changed its state, or ended its backoff. */
bool kafka_connections_event(struct kafka_connections *n, struct sim_env *env,
                             const struct sim_event *event);
/* Is it ready? If not, it begins to connect, unless it backs off. */
bool kafka_connect(struct kafka_connections *n, struct sim_env *env, uint32_t link);
/* The ready connection with the least load, for a request that any broker can answer. SIM_NOBODY
 * if there is none: then it begins to connect. */
uint32_t kafka_connect_any(struct kafka_connections *n, struct sim_env *env);
/* The Java client does not choose its bootstrap connection again once it has metadata. */
void kafka_leave_bootstrap(struct kafka_connections *n, struct sim_env *env, uint32_t link);
/* Close a connection because a request has timed out. */
void kafka_disconnect(struct kafka_connections *n, struct sim_env *env, uint32_t link);
/* The next connection that has ended, with the error of its requests; SIM_NOBODY: no more. */
uint32_t kafka_next_lost(struct kafka_connections *n, int *error);

/* How long the client waits for a response. */
uint64_t kafka_timeout_ns(const struct kafka_connections *n, const struct sim_env *env);
/* The pause before a request that follows `repeats` + 1 vain ones. */
uint64_t kafka_backoff_ns(const struct kafka_connections *n, struct sim_env *env, uint32_t repeats);

/* Has it failed, and not been ready since? */
static inline bool kafka_is_down(const struct kafka_connections *n, uint32_t link)
{
    return n->links[link].failures > 0;
}

static inline uint32_t kafka_link_node(const struct kafka_connections *n, const struct sim_env *env,
                                       uint32_t link)
{
    return sim_group_member_of(env, n->brokers, link < n->count ? link : link - n->count);
}

/* The place of a node among the brokers, or a number that is too large. */
static inline uint32_t kafka_broker_place(const struct kafka_connections *n,
                                          const struct sim_env *env, uint32_t node)
{
    return node - sim_group_member_of(env, n->brokers, 0);
}

#endif
