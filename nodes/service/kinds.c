/* The tables of both kinds. A setting whose value is an array or an object is listed as a text;
 * values.schema has its form, as "service_" and its name. */
#include "nodes/base/settings.h"
#include "nodes/service/service_internal.h"

#define DAY_NS (86400 * SIM_S)

#define COMMON_SETTINGS                                                                            \
    NODE_TEXT("command", "a line for /bin/sh, or an array of words"),                              \
        NODE_TEXT("environment", "an object of variables; null takes the value from your shell"),  \
        NODE_TEXT("folder", "the project's folder, relative to the scenario; programs see a copy " \
                            "of its checkout at " SERVICE_PROJECT_PATH),                           \
        NODE_TEXT("working_dir", "where commands start, relative to the folder"),                  \
        NODE_TEXT("user", "root, another name, or uid[:gid]; 1000 unless given"),                  \
        NODE_TEXT("volumes", "an array of mounts, each with type (bind, volume or tmpfs), "        \
                             "source, target and read_only"),                                      \
        NODE_COUNT("cpus", 1, 1, 64, "the number of cpus that programs see"),                      \
        NODE_SIZE("memory", INT64_C(2) << 30, INT64_C(16) << 20, INT64_C(1) << 40,                 \
                  "the limit for the memory of a node's programs, and again for their files")

static const struct sim_setting service_settings[] = {
    COMMON_SETTINGS,
    NODE_TEXT("hostname", "its host name, in place of the node's name"),
    NODE_TEXT("networks", "the networks that it joins, each with an array of aliases; "
                          "\"default\" unless given"),
    NODE_TEXT("ports", "an array of ports that tests reach at localhost, each with published, "
                       "target and protocol"),
    NODE_TEXT("depends_on", "the groups that its first start waits for, each with started, "
                            "healthy or completed"),
    NODE_TEXT("healthcheck", "an object with command, interval (30s), timeout (30s), retries (3), "
                             "start_period (0s) and start_interval (5s)"),
    NODE_TEXT("restart", "whether it starts again after an exit: no, always, or on-failure[:N]"),
    NODE_TEXT("stop_signal", "the signal that asks it to stop; SIGTERM unless given"),
    NODE_DURATION("stop_grace_period", 10 * SIM_S, 0, DAY_NS, "the time until SIGKILL follows"),
    NODE_TEXT("operations", "named commands, which the fault \"command\" runs on the node; "
                            "$FALLACY_PEER names its argument"),
    NODE_TEXT("upgrade", "the second version: an object with command and environment"),
    NODE_TEXT("log", "an array of rules for log lines, as in a product.json: match, with never, "
                     "sometimes, agree, allow or show"),
};

static const struct sim_setting test_settings[] = {
    COMMON_SETTINGS,
    NODE_TEXT("prepare", "a command that runs first"),
    NODE_TEXT("parallel", "an array of commands that run beside the command"),
    NODE_TEXT("repeat", "an array of commands that run again and again until the others end, or "
                        "else for the scenario's duration"),
    NODE_TEXT("finally", "a command that runs last, when all faults have healed and the services "
                         "are ready again"),
    NODE_DURATION("limit", 600 * SIM_S, 1, 365 * DAY_NS,
                  "the time in which the commands of a phase must end"),
    NODE_TEXT("accept", "an array of texts; a failure that contains one is no finding"),
    NODE_TEXT("inherit", "an array of the variables that it gets from your shell, besides PATH "
                         "and HOME; by default all but those of the terminal, session and CI job"),
    NODE_FLAG("killable", false, "faults may kill it; it then begins its phase again"),
};

static const struct sim_fact state = {
    "state", NODE_NAMES("waiting", "starting", "ready", "stopping", "exited")};
static const struct sim_fact phase = {
    "phase", NODE_NAMES("waiting", "preparing", "running", "judging", "done")};

static const struct sim_check_kind tests_pass = {
    .name = "tests_pass",
    .summary = "Each command of a test exits with code 0 within its limit.",
    .quotes = true,
    .observed = verdict_observed};

static const struct sim_check_kind log_checks[] = {LOG_CHECKS};

static const char *const none[] = {NULL};
static const char *const timers[] = {"look", "limit", "health", "panic", NULL};
static const struct sim_protocol *const protocols[] = {&machine_protocol, NULL};

#define COMMON_MEMBERS                                                                             \
    .fact_count = 1, .timer_names = timers, .streams = true, .protocols = protocols,               \
    .replies = none, .objects = SIM_NO_OBJECTS

const struct sim_node_kind service_kind = {
    .name = "service",
    .summary = "One of your own programs, started and watched as Compose would.",
    .state_bytes = sizeof(struct service_node),
    .event = service_event,
    .stopped = container_stop,
    .settings = service_settings,
    .setting_count = sizeof service_settings / sizeof *service_settings,
    .facts = &state,
    .checks = log_checks,
    .check_count = LOG_CLAIM_COUNT,
    .commands = NODE_NAMES("terminate", "upgrade"),
    .command_summaries = NODE_NAMES("Stops the service in order, until a restart.",
                                    "Stops the service in order, and starts its second version."),
    .product = &(const struct sim_product){"", "", none, .written = ""},
    COMMON_MEMBERS,
};

const struct sim_node_kind test_kind = {
    .name = "test",
    .summary = "Your own test command, which runs once the services are ready.",
    .state_bytes = sizeof(struct test_node),
    .event = test_event,
    .stopped = test_stop,
    .settings = test_settings,
    .setting_count = sizeof test_settings / sizeof *test_settings,
    .facts = &phase,
    .checks = &tests_pass,
    .check_count = 1,
    .product = &(const struct sim_product){"", "", NODE_NAMES("tests_pass"), .written = "",
                                           .is_test = true},
    COMMON_MEMBERS,
};

const struct service *service_of(const struct sim_node_kind *kind)
{
    const struct sim_product *product = kind ? kind->product : NULL;
    return product && product->written && product->written[0] ? (const struct service *)product
                                                              : NULL;
}
