/* Operations and checks of one product, written in C. A description names its extension, and
 * extensions.c lists all of them. */
#ifndef NODES_SERVER_EXTENSION_H
#define NODES_SERVER_EXTENSION_H

#include "nodes/process/body.h"

struct server_extension {
    const char *name;
    const struct sim_operation_type *operations; /* Functions from SIM_FUNCTION_OWN on. */
    uint32_t operation_count;
    const struct sim_check_kind *checks; /* They follow starts_again. */
    uint32_t check_count;
    /* The body of the request for one of `operations`, and the result in the body of its reply.
     * The kind handles replies of the type "error". */
    cJSON *(*request)(const struct sim_operation *operation);
    enum body_verdict (*answer)(const struct sim_operation *operation, const cJSON *body,
                                struct body_answer *answer);
};

enum server_news {
    SERVER_BOOTED,       /* `again` tells a restart from the first boot. */
    SERVER_STARTED,      /* It has recovered its data and works. */
    SERVER_START_FAILED, /* It ended before that, after a restart; `text` says how. */
    SERVER_HANGS,     /* It is alone, and has not started for SERVER_PATIENCE_NS after a restart. */
    SERVER_REQUEST,   /* The adapter is about to get a message with this `body`. */
    SERVER_MESSAGE,   /* The adapter wrote a message with this `body`, a reply or not. */
    SERVER_LINE,      /* The server, or a service, has logged this `line`. */
    SERVER_OPERATION, /* One of the product's named commands begins. */
};

/* What the checks of a product receive in `observed`; borrowed for the call. */
struct server_observation {
    enum server_news news;
    bool again;
    const char *text;
    const cJSON *body;
    const struct log_line *line;
};

extern const struct server_extension etcd_extension;

/* NULL if there is none of this name. */
const struct server_extension *server_extension_find(const char *name);

/* For lists and the schema: all registered kinds, and then one for each extension, which has only a
 * name, operations and checks. The next call overwrites the array. */
const struct sim_node_kind *const *server_kinds_with_extensions(size_t *count);

/* The extension "log" has this one operation. */
#define SERVER_READ_LOG SIM_FUNCTION_OWN

#endif
