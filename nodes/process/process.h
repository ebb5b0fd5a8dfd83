/* Internals of the kind `process`, shared by process.c and requests.c. */
#ifndef NODES_PROCESS_PROCESS_H
#define NODES_PROCESS_PROCESS_H

#include "nodes/process/consumers.h"
#include "nodes/process/host.h"

enum process_setting {
    PROCESS_COMMAND,
    PROCESS_TOPOLOGY,
    PROCESS_SERVICES,
    PROCESS_FIRST_ID,
    PROCESS_MAELSTROM,
    PROCESS_QUIET_PERIOD,
    PROCESS_NEW_LOGS_EVERY,
    PROCESS_CPUS,
    PROCESS_MEMORY,
    PROCESS_OPEN_FOLDERS,
    PROCESS_USER,
    PROCESS_MESSAGE_LIMIT,
};

enum process_stage {
    PROCESS_STARTING,    /* The program has got "init", */
    PROCESS_INITIALISED, /* and has answered it. */
    PROCESS_INTRODUCED,  /* It has got the topology, if there is one, */
    PROCESS_SERVING,     /* and has handled it. */
};

struct process_node {
    struct host *host;
    enum process_stage stage;
    struct asked *asked;    /* The latest operation of each session. */
    struct letter *letters; /* Messages to itself; the first to arrive comes first. */
    struct consumers consumers;
    uint64_t flood_end_ns; /* When its messages would have arrived at the rate of message_limit. */
    bool in_line;          /* It has waited since it began its unfinished line of output. */
    bool panicked;         /* `last_words` is the first line of a Go panic. */
    char last_words[200];  /* The line of standard error that best explains an exit. */
    char problem[400];     /* Why the node has failed; "" if it has not. */
};

/* The run ends when the event is over. Only the first problem counts. */
void process_fail(struct process_node *node, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Send the program a client's message; deletes `body`. */
void process_tell(struct process_node *node, struct sim_env *env, uint32_t client, uint64_t id,
                  cJSON *body);

/* ---- requests.c ----------------------------------------------------------------------------- */

/* Keep an operation for requests_send_one(). */
void requests_add(struct process_node *node, struct sim_env *env,
                  const struct sim_operation *operation);
/* Send the program one request that waits; false if there is none. */
bool requests_send_one(struct process_node *node, struct sim_env *env);
/* The program has written `line`, with this body, to a client. */
void requests_answer(struct process_node *node, struct sim_env *env, uint32_t client, cJSON *body,
                     const char *line);
/* Free what the requests hold on the heap. */
void requests_release(struct process_node *node);

#endif
