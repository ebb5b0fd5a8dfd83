/* A client's connection to the coordinator of a group or of a transactional id.
 *
 * The channel finds the coordinator. After a time-out, or an error that a retry may cure, it pauses
 * and is then ready again. It keeps no request: its owner derives the next one from its own state
 * after every event. */
#ifndef NODES_KAFKA_CLIENT_CHANNEL_H
#define NODES_KAFKA_CLIENT_CHANNEL_H

#include "nodes/kafka/client/connections.h"
#include "nodes/kafka/group/messages.h"

enum kafka_channel_goal {
    KAFKA_TO_GROUP,
    KAFKA_TO_TRANSACTIONS,
    KAFKA_TO_ANY_BROKER,
};

struct kafka_channel {
    struct kafka_connections *connections;
    uint64_t key; /* As in struct kafka_keyed. */
    int32_t hash;
    enum kafka_channel_goal goal;
    enum { KAFKA_CHANNEL_IDLE, KAFKA_CHANNEL_ASKS, KAFKA_CHANNEL_PAUSES } state;
    uint32_t timer;
    uint32_t coordinator; /* A connection; SIM_NOBODY: unknown. */
    uint32_t asked;       /* The connection, */
    uint32_t message;     /* type */
    int32_t number;       /* and number of the last request. */
    int32_t answered;     /* The number before the oldest open request. */
    int32_t last_commit;  /* The number of the last commit of offsets. */
    uint64_t queried_ns;  /* When it last asked for the coordinator. */
    uint64_t logged[2];   /* A bit for each error of a commit that it has logged. */
};

enum kafka_channel_news {
    KAFKA_CHANNEL_IGNORED, /* Other components need the event. */
    KAFKA_CHANNEL_HANDLED,
    KAFKA_CHANNEL_FAILED,    /* The request `message` may be made again. */
    KAFKA_CHANNEL_TIMED_OUT, /* Likewise. */
    KAFKA_CHANNEL_ANSWERED,  /* The request `message` has a final answer. */
};

/* `name`: the group.id or transactional.id. */
void kafka_channel_boot(struct kafka_channel *c, struct sim_env *env,
                        struct kafka_connections *connections, const char *name,
                        enum kafka_channel_goal goal);
/* Can it send now? If the coordinator is unknown, it begins to look for it, and then to connect. */
bool kafka_channel_ready(struct kafka_channel *c, struct sim_env *env);
/* Can it send a request behind its open ones? A failure of one then ends them all, and `message`
 * is that of the latest answer. */
bool kafka_channel_has_room(const struct kafka_channel *c);
/* Send a request with the fields `more` (may be NULL) when the channel is ready or has room. The
 * time-out is request.timeout.ms, or `least_ns` if that is longer. */
void kafka_channel_send(struct kafka_channel *c, struct sim_env *env, uint32_t message, int64_t id,
                        int32_t epoch, const struct kafka_out *more, uint64_t least_ns);
/* Forget the open requests, if any, and be ready after retry.backoff.ms. */
void kafka_channel_pause(struct kafka_channel *c, struct sim_env *env);
/* A connection has ended. True if the open request fails with it. */
bool kafka_channel_lost(struct kafka_channel *c, struct sim_env *env, uint32_t link);
/* With KAFKA_CHANNEL_ANSWERED, `*error` and the further fields in `*answer` are set. */
enum kafka_channel_news kafka_channel_event(struct kafka_channel *c, struct sim_env *env,
                                            const struct sim_event *event, int *error,
                                            struct node_in *answer);

#endif
