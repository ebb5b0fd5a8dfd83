/* What the files of the kinds `service` and `test` share. */
#ifndef NODES_SERVICE_SERVICE_INTERNAL_H
#define NODES_SERVICE_SERVICE_INTERNAL_H

#include <stdio.h>
#include <stdlib.h>

#include "nodes/service/service.h"
#include "nodes/supervisor/machine.h"
#include "nodes/supervisor/secrets.h"
#include "sim/base/text.h"
#include "sim/host/outside.h"
#include "sim/world/program.h"
#include "sim/world/tests.h"

#define LOOK_NS (50 * SIM_MS)  /* Between two looks at what a node waits for. */
#define SETTLED_NS (5 * SIM_S) /* A program that does not listen is ready after this. */
#define QUOTE_BYTES 160
#define TIME_TEXT(ns) sim_measure_text(ns, SIM_UNIT_NS, (char[32]){0})

enum timer { TIMER_LOOK, TIMER_LIMIT, TIMER_HEALTH, TIMER_PANIC };
enum service_state { STATE_WAITING, STATE_STARTING, STATE_READY, STATE_STOPPING, STATE_EXITED };

/* What a node remembers across kills, power cuts and wipes, as Docker would. */
struct history {
    struct sim_goal_states goals;
    bool has_started;
    bool was_ready;
    bool has_listened;
    bool has_completed; /* Its last exit had the code 0. */
    bool is_upgraded;
    enum test_phase phase;
    bool has_finished_phase;
};

/* The beginning of the state of both kinds. */
struct container {
    struct sim_env *env;
    const struct service *service;
    struct history *history;
    struct machine *machine;
    bool must_run; /* A program has been started or signalled. */
    bool is_over;  /* The node ignores further events. */
};

struct health {
    uint32_t probe; /* A program; SIM_NOBODY: none runs. */
    uint64_t probed_ns;
    uint64_t failures;
    bool timed_out;
    bool listens;
    bool serves_port; /* One of its "ports". */
    char last_line[QUOTE_BYTES];
};

struct service_node {
    struct container c;
    enum service_state state;
    uint32_t program; /* SIM_NOBODY: none runs. */
    uint64_t started_ns;
    uint64_t back_off_ns;
    uint32_t restarts;
    bool will_restart;
    bool disk_failed;    /* Since its start. */
    uint64_t allowed_ns; /* Until then, an allowed line excuses an exit. */
    struct log_watch watch;
    struct health health;
    uint32_t operations[SERVICE_LIST_MAX]; /* Their programs, or SIM_NOBODY. */
    char last_line[QUOTE_BYTES];
};

/* One of a test's commands. */
struct job {
    uint32_t program; /* SIM_NOBODY: it does not run. */
    uint64_t started_ns;
    FILE *stream; /* Fills the next two. */
    char *output;
    size_t output_bytes;
    struct panic_reader panics;
    char uncaught[PANIC_BYTES]; /* Its first panic or report of a sanitizer that is not accepted. */
};

struct test_node {
    struct container c;
    struct job jobs[SERVICE_LIST_MAX];
    bool has_begun_phase;
    uint64_t deadline_ns;
    uint64_t event_ns;
    uint64_t reports_read_ns;
};

/* container.c */
bool container_boot(struct container *c, struct sim_env *env);
void container_mount_volumes(struct container *c);
/* `variable` is one more "NAME=value", or NULL. Returns the program's number. */
uint32_t container_start(struct container *c, const char *command, const char *variable);
/* Run what has been started, and take the next notice. A failure of the machine ends the run. */
bool container_next(struct container *c, struct machine_notice *notice);
void container_log(const struct container *c, const char *prefix, const char *line);
void container_narrate(const struct container *c, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void container_give_up(struct container *c, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void container_stop(void *state);
bool status_is_not_found(int status); /* The shell could not execute the command. */

/* peers.c */
const struct service *peer_service(const struct container *c, uint32_t node); /* Or NULL. */
bool peer_is_reachable(const struct container *c, uint32_t node);
char *peers_hosts(const struct container *c); /* Lines of /etc/hosts, to be freed. */
/* The first node that this one must still wait for, or SIM_NOBODY. */
uint32_t peers_awaited(const struct container *c);
bool peers_have_finished(const struct container *c, enum test_phase phase); /* All tests. */
/* Has no fault struck yet, and has the system yet to come up? A failure is then bad input. */
bool peers_are_setting_up(const struct container *c);

/* service.c */
void service_event(void *state, struct sim_env *env, const struct sim_event *event);
void service_set_state(struct service_node *node, enum service_state state);

/* health.c */
void health_begin(struct service_node *node);
void health_on_timer(struct service_node *node);
void health_on_port(struct service_node *node, int port);
void health_on_probe(struct service_node *node, const struct machine_notice *notice);

/* test.c */
void test_event(void *state, struct sim_env *env, const struct sim_event *event);
void test_stop(void *state);

/* verdict.c. True: the test goes on, because the command passed or its failures are accepted. */
bool verdict_of_exit(struct test_node *node, struct job *job, const struct machine_notice *end);
void verdict_watch(struct test_node *node, struct job *job, const struct machine_notice *notice);
/* Report a failure, as the rest of a sentence about the test. False if it is accepted. */
bool verdict_fail(struct test_node *node, const char *text);
void verdict_observed(void *state, struct sim_checker *checker, uint32_t node,
                      const void *observation);

#endif
