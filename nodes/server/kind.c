/* The tables of the kind `server`. */
#include "nodes/base/settings.h"
#include "nodes/server/server.h"

#define TEXT .type = SIM_SETTING_TEXT, .standard = {-1, -1}, .minimum = -1
static const struct sim_setting settings[SERVER_SETTING_COUNT] = {
    [SERVER_PRODUCT] = {"product", TEXT, .starts = true,
                        .summary = "etcd, zookeeper, redis, kafka, or the path of a product.json"},
    [SERVER_VERSION] = {"version", TEXT,
                        .summary = "the release, as fetched by `fallacy servers get`; by default "
                                   "Debian's, and 4.1 of Kafka"},
    [SERVER_BINARY] = {"binary", TEXT, .starts = true,
                       .summary = "the path of your own build, in place of a release: a program, "
                                  "or a folder of jars"},
    [SERVER_ARGUMENTS] = {"arguments", TEXT,
                          .summary = "more arguments for the server, or for its JVM"},
    [SERVER_CONFIGURATION] = {"configuration", TEXT,
                              .summary = "more lines for the server's configuration file"},
    [SERVER_COMMAND] = {"command", TEXT, .starts = true,
                        .summary = "the command that starts the server, in place of the product's"},
    [SERVER_ADAPTER] = {"adapter", TEXT, .starts = true,
                        .summary =
                            "the command that starts the adapter, in place of the product's"},
    [SERVER_ADAPTER_ARGUMENTS] = {"adapter_arguments", TEXT,
                                  .summary = "more arguments for the adapter, such as acks=1"},
    [SERVER_CPUS] = NODE_COUNT("cpus", 1, 1, 64, "the number of cpus that the server sees"),
    [SERVER_MEMORY] = NODE_SIZE("memory", INT64_C(2) << 30, INT64_C(16) << 20, INT64_C(1) << 40,
                                "the limit for the memory of a node's programs, and again for "
                                "their files"),
    [SERVER_OPEN_FOLDERS] = {"open_folders", TEXT,
                             .summary = "real folders that the server may write to, separated by "
                                        "colons"},
    [SERVER_USER] = {"user", TEXT,
                     .summary = "the user that the server starts as: root, another name, or "
                                "uid[:gid]; 1000 unless given"},
    [SERVER_KILL_TIME] = {"kill_time", SIM_SETTING_DURATION_RANGE, .maximum = 3600 * SIM_S,
                          .summary = "the time from a kill until Linux has freed the memory and "
                                     "closes the connections"},
    [SERVER_UPGRADE] = {"upgrade", TEXT, .starts = true,
                        .summary =
                            "the second version: a release, or the path of a build, with a slash"},
    [SERVER_LOG] = {"log", TEXT,
                    .summary = "an array of rules for log lines, besides the product's"},
};

static const struct sim_fact facts[] = {
    [SERVER_FACT_ROLE] = {"role", SERVER_ROLES},
    [SERVER_FACT_TERM] = {"term", NULL},
    [SERVER_FACT_CONTROLLER] = {"controller", (const char *const[]){"no", "yes", NULL}},
};

static const struct sim_check_kind checks[] = {
    {.name = "no_lost_writes",
     .summary = "After healing, a read of each key finds every acknowledged write, or a later one.",
     .retires_keys = true,
     .state_bytes = SERVER_KEPT_BYTES,
     .observed = server_kept_observed,
     .ended = server_kept_ended,
     .asks = server_kept_asks,
     .finish = server_kept_finish,
     .figures = &server_lost_figure,
     .figure_count = 1},
    {.name = "starts_again",
     .summary = "After a restart, a server recovers its data and works again.",
     .quotes = true,
     .observed = server_starts_observed,
     .asks = server_starts_asks,
     .finish = server_starts_finish},
    {.name = "catches_up",
     .summary = "After healing, each replica can complete a majority that acknowledges a write.",
     .state_bytes = sizeof(struct server_probe),
     .observed = server_catches_observed,
     .asks = server_catches_asks,
     .finish = server_catches_finish},
    LOG_CHECKS,
};

static const struct sim_product no_product = {"", "", (const char *const[]){NULL}, 0};

const struct sim_node_kind server_kind = {
    .name = "server",
    .summary = "An unmodified server, such as etcd, ZooKeeper, Redis or Kafka, in virtual time.",
    .state_bytes = sizeof(struct server),
    .event = server_event,
    .stopped = server_stopped,
    .settings = settings,
    .setting_count = SERVER_SETTING_COUNT,
    .facts = facts,
    .fact_count = sizeof facts / sizeof *facts,
    .commands = SERVER_COMMANDS,
    .command_summaries = NODE_NAMES("Sends SIGTERM, so that the server stops in order.",
                                    "Stops the server in order, and starts its second version."),
    .streams = true,
    .protocols = (const struct sim_protocol *const[]){&machine_protocol, NULL},
    .replies = (const char *const[]){NULL},
    .objects = UINT32_C(1) << SIM_OBJECT_REGISTER | UINT32_C(1) << SIM_OBJECT_LIST |
               UINT32_C(1) << SIM_OBJECT_LOG,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .product = &no_product,
};
