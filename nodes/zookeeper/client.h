/* A ZooKeeper client: a component that any node can have in its state. The node's kind lists
 * zk_protocol, sets `streams` and `hears_closing`, and passes its events to zk_client_event().
 *
 * The client keeps a session alive, moves it to another server when its own fails, and opens a new
 * session when the old one has expired. Requests take effect, and are answered, in order. Like
 * Kafka's and Curator's clients, it repeats unanswered requests after a connection loss, even in a
 * new session: a write that is not conditional may then take effect twice. */
#ifndef NODES_ZOOKEEPER_CLIENT_H
#define NODES_ZOOKEEPER_CLIENT_H

#include "nodes/zookeeper/watches.h"

struct zk_client_options {
    uint32_t group;              /* Of the ensemble. */
    uint32_t session_timeout_ms; /* Requested; the server may grant another. */
    uint32_t max_in_flight;      /* Further requests wait in the client. At least 1. */
};

struct zk_client {
    struct zk_client_options options;
    struct zk_connection connection;
    uint32_t server; /* Its place in the ensemble. */
    uint32_t timer;
    bool connected;
    bool closing;
    uint64_t session; /* 0: none. */
    uint64_t timeout_ns;
    uint64_t ping_due_ns;
    uint64_t seen_zxid;
    struct zk_queue watches;
    struct zk_queue requests; /* Not answered yet; tagged with their tokens. */
    struct zk_item *unsent;   /* The first of them that was not sent on this connection. */
    uint32_t in_flight;
    uint32_t in_doubt; /* So many of the oldest were sent on an earlier connection. */
    bool syncing;      /* A sync() is in flight. */
};

enum zk_news_kind {
    ZK_NO_NEWS,
    ZK_SESSION_STARTED,
    ZK_SESSION_EXPIRED, /* Its ephemeral znodes and watches are gone. */
    ZK_SESSION_CLOSED,  /* zk_client_close() is complete. */
    ZK_WATCH_FIRED,     /* change, path */
    ZK_ANSWERED,        /* token and what follows it */
};

struct zk_news { /* Pointers are borrowed from the event. */
    enum zk_news_kind kind;
    enum zk_change change;
    const char *path;
    uint64_t token;
    enum zk_error error;
    uint32_t failed_op;  /* After an error: the index of the operation in its multi. */
    bool retried;        /* An earlier attempt may have taken effect, and caused this error. */
    uint64_t zxid;       /* Of a write; of the state that a read saw. */
    struct zk_stat stat; /* Of the last operation's znode. */
    /* getData: the data. getChildren: the names, and a write: the path, for zk_take_text(). */
    struct zk_bytes data;
};

/* Reserve a timer, and connect. Call it when the node boots. */
void zk_client_boot(struct zk_client *c, struct sim_env *env,
                    const struct zk_client_options *options);
/* Handle an event and fill in `news`. True if the event concerns no other part of the node. */
bool zk_client_event(struct zk_client *c, struct sim_env *env, const struct sim_event *event,
                     struct zk_news *news);

/* Request an operation, which is copied. Its answer carries `token`. */
void zk_client_request(struct zk_client *c, struct sim_env *env, uint64_t token,
                       const struct zk_op *op);
/* Request writes and checks, encoded with zk_put_op(), that take effect together or not at all.
 * Releases `ops`. */
void zk_client_multi(struct zk_client *c, uint64_t token, struct zk_out *ops);
/* End the session for good. Without a connection it is left to expire. */
void zk_client_close(struct zk_client *c, struct sim_env *env);

#endif
