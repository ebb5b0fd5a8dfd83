/* The kinds `service` and `test`: a user's own programs, as a compose file describes them.
 *
 * The loader gives each group a copy of its kind within a struct service, which lives until the
 * program ends. The copy has no settings, so no plan holds a secret. */
#ifndef NODES_SERVICE_SERVICE_H
#define NODES_SERVICE_SERVICE_H

#include <cjson/cJSON.h>

#include "nodes/server/rules.h"
#include "nodes/supervisor/machine.h"
#include "sim/plan/product.h"

/* Where programs see the user's checkout and the folder around it, wherever those really are. */
#define SERVICE_HOST_PATH "/host"
#define SERVICE_PROJECT_PATH SERVICE_HOST_PATH "/project"

#define SERVICE_SET_UP_NS (600 * SIM_S) /* A test waits this long for the services. */
#define SERVICE_LIST_MAX 64             /* Of operations, volumes, or a test's commands. */

enum service_command { SERVICE_TERMINATE, SERVICE_UPGRADE, SERVICE_FIRST_OPERATION };
enum service_restart { RESTART_NO, RESTART_ALWAYS, RESTART_ON_FAILURE };
enum test_phase { TEST_WAITING, TEST_PREPARING, TEST_RUNNING, TEST_JUDGING, TEST_DONE };

/* All commands are lines for /bin/sh, or NULL if they are not given. */
struct service_version {
    const char *command;
    const cJSON *environment; /* An array of "NAME=value". */
};

struct service_healthcheck {
    const char *command;
    uint64_t interval_ns;
    uint64_t timeout_ns;
    uint64_t retries;
    uint64_t start_period_ns;
    uint64_t start_interval_ns;
};

struct service_port {
    uint16_t published; /* 0: none. */
    uint16_t target;
    bool is_udp;
};

struct test_command {
    const char *line;
    enum test_phase phase;
    bool repeats;
};

struct service {
    struct sim_product about; /* First, so that the kind's pointer leads to the whole. */
    struct sim_node_kind kind;
    struct service *next;
    cJSON *kept;             /* Owns all texts and trees below. */
    const char *folder;      /* Real, like the next. */
    const char *checkout;    /* The folder, or the root of the repository that has it. */
    const char *working_dir; /* As programs see it. */
    const char *user;        /* May be NULL, like the next three. */
    const char *hostname;
    const cJSON *networks; /* These two are as in the scenario. */
    const cJSON *depends_on;
    struct service_version versions[2]; /* Before and after an upgrade. */
    uint64_t cpus;
    uint64_t memory_bytes;
    struct machine_volume volumes[SERVICE_LIST_MAX];
    uint32_t volume_count;
    /* Of a service. */
    struct service_port *ports;
    uint32_t port_count;
    struct service_healthcheck healthcheck;
    enum service_restart restart;
    uint32_t restarts_max; /* 0: no limit. */
    int stop_signal;
    uint64_t stop_grace_ns;
    const char *command_names[SERVICE_FIRST_OPERATION + SERVICE_LIST_MAX + 1];
    const char *operations[SERVICE_LIST_MAX];
    struct log_rules rules;
    const char *check_names[LOG_CLAIM_COUNT + 1];
    struct sim_goal goals[SIM_GOALS_MAX];
    /* Of a test. */
    struct test_command commands[SERVICE_LIST_MAX];
    uint32_t command_count;
    uint64_t limit_ns;
    const cJSON *accept;
};

extern const struct sim_node_kind service_kind, test_kind;

/* NULL for other kinds, and for those two themselves. */
const struct service *service_of(const struct sim_node_kind *kind);

#endif
