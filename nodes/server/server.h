/* Internals of the kind `server`. */
#ifndef NODES_SERVER_SERVER_H
#define NODES_SERVER_SERVER_H

#include "nodes/server/extension.h"
#include "nodes/server/product.h"
#include "nodes/supervisor/machine.h"

/* Where programs see things, wherever they really are. */
#define SERVER_DATA_PATH "/data"
#define SERVER_RELEASE_PATH "/opt/release"
#define SERVER_BINARY_PATH "/opt/server"
#define SERVER_UPGRADE_PATH "/opt/upgrade" /* The second release or binary. */
#define SERVER_PRODUCT_PATH "/opt/product"
#define SERVER_LIBRARY_PATH "/opt/fallacy"

enum server_fact { SERVER_FACT_ROLE, SERVER_FACT_TERM, SERVER_FACT_CONTROLLER };

#define SERVER_LINE_BYTES 300

/* What outlives kills, power cuts and wipes. */
struct server_history {
    struct sim_goal_states goals;
    bool is_upgraded;
};

struct server {
    const struct server_product *product;
    struct machine *machine;
    uint32_t program;
    uint32_t adapter; /* A program's number; SIM_NOBODY: there is none. */
    uint32_t timer;
    uint32_t panic_timer;
    uint32_t operations[SERVER_OPERATIONS_MAX]; /* Their programs, or SIM_NOBODY. */
    struct server_history *history;
    struct log_watch watch;
    bool awaits_exit; /* After a panic. */
    bool again;       /* This is not its first start. */
    bool upgrading;
    bool is_removed;
    bool leads;
    struct server_request *requests; /* The latest of each client. */
    uint64_t last_id;                /* Of the messages to the adapter. */
    bool listens;
    bool started;
    bool adapter_is_ready;
    bool run_is_short; /* The server has less than 30 s for its first start. */
    bool terminating;
    bool over; /* The node exits after this event. */
    char fatal_line[SERVER_LINE_BYTES];
    uint64_t fatal_ns;
    uint64_t event_ns;   /* Of the event before this one. */
    uint64_t excused_ns; /* Until then, a disk error explains an exit. */
    uint64_t allowed_ns; /* Until then, an allowed line does. */
    bool hit_bug;        /* A log line has said so. */
    char last_line[SERVER_LINE_BYTES];
    char adapter_line[SERVER_LINE_BYTES]; /* The last one of its standard error. */
    char crash[2 * SERVER_LINE_BYTES];    /* How the server crashed; "" if it has not. */
};

/* server.c */
void server_event(void *state, struct sim_env *env, const struct sim_event *event);
void server_stopped(void *state);
/* Nothing comes from the user's environment. `variables` is an object of texts, or NULL. */
uint32_t server_start_program(struct server *server, const struct sim_env *env, const char *command,
                              const cJSON *variables);
uint32_t server_place(const struct sim_env *env); /* In its group, from 0. */
void server_note_started(struct server *server, struct sim_env *env);
void server_give_up(struct server *server, struct sim_env *env, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* placeholders.c: the text with this node's values, to be freed. */
char *server_expand(const struct server *server, const struct sim_env *env, const char *text);

/* log_lines.c */
void server_log_line(struct server *server, struct sim_env *env, const char *line, bool is_error);
/* The line that best explains an exit at this time; may be "". */
const char *server_telling_line(const struct server *server, const struct sim_env *env);

/* adapter.c */
void server_greet_adapter(struct server *server, struct sim_env *env);
void server_ask(struct server *server, struct sim_env *env, const struct sim_operation *operation);
void server_adapter_line(struct server *server, struct sim_env *env, const char *line);

/* operations.c. False: the node refuses the command. */
bool server_operate(struct server *server, struct sim_env *env, const struct sim_event *event);
void server_operation_notice(struct server *server, struct sim_env *env,
                             const struct machine_notice *notice);

/* catches_up.c */
#define SERVER_PROBE_KEY INT32_MAX /* A register that workloads leave alone. */
struct server_probe {
    uint64_t began_ns; /* Of the round; 0: no node is paused. */
    uint64_t looked_ns;
    uint64_t next_write_ns;
    bool takes_writes;
    bool members_may_differ;
    bool is_answered;
    bool is_busy;
    bool is_done;
};
void server_catches_observed(void *state, struct sim_checker *checker, uint32_t node,
                             const void *observation);
uint32_t server_catches_asks(void *state, struct sim_checker *checker, uint32_t node);
void server_catches_finish(void *state, struct sim_checker *checker);

/* lost_writes.c and starts_again.c */
#define SERVER_KEPT_BYTES 64
#define SERVER_PATIENCE_NS (15 * SIM_S) /* For a restart that no fault hinders. */
extern const struct sim_figure server_lost_figure;
void server_kept_observed(void *state, struct sim_checker *checker, uint32_t node,
                          const void *observation);
void server_kept_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row);
uint32_t server_kept_asks(void *state, struct sim_checker *checker, uint32_t node);
void server_kept_finish(void *state, struct sim_checker *checker);
void server_starts_observed(void *state, struct sim_checker *checker, uint32_t node,
                            const void *observation);
uint32_t server_starts_asks(void *state, struct sim_checker *checker, uint32_t node);
void server_starts_finish(void *state, struct sim_checker *checker);

#endif
