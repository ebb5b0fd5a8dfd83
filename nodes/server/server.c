/* A real server as a node: the server and its adapter run on the node's machine. docs/servers.md
 * tells how to use it. */
#include "nodes/server/server.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/base/settings.h"
#include "sim/base/verdict.h"
#include "sim/host/calls.h"
#include "sim/process.h"
#include "sim/world/program.h"

#define LISTEN_NS (30 * SIM_S) /* The server must listen by then, and the adapter must answer. */
#define EXCUSE_NS (2 * SIM_S)  /* A server may exit this long after a disk error. */
#define ENVIRONMENT_MAX 64
#define TERMINATE 15 /* SIGTERM; <signal.h> declares functions that nodes must not use. */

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
};

static const struct sim_fact facts[] = {
    [SERVER_FACT_ROLE] = {"role", SERVER_ROLES},
    [SERVER_FACT_TERM] = {"term", NULL},
    [SERVER_FACT_CONTROLLER] = {"controller", (const char *const[]){"no", "yes", NULL}},
};

uint32_t server_place(const struct sim_env *env)
{
    return sim_self(env) - sim_group_member(env, 0);
}

void server_give_up(struct server *server, struct sim_env *env, const char *format, ...)
{
    char why[SIM_DETAIL_MAX];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(why, sizeof why, format, arguments);
    va_end(arguments);
    sim_give_up(env, why);
    if (server->machine) {
        machine_note_last_lines(server->machine, server->program);
    }
    server->over = true;
}

/* ---- Starting ------------------------------------------------------------------------------- */

static void install(struct server *server, const struct sim_env *env)
{
    const struct server_product *product = server->product;
    const char *const mounts[][2] = {{SERVER_PRODUCT_PATH, product->folder},
                                     {SERVER_LIBRARY_PATH, product->library},
                                     {SERVER_RELEASE_PATH, product->release},
                                     {SERVER_BINARY_PATH, product->binary}};
    for (size_t i = 0; i < sizeof mounts / sizeof *mounts; i++) {
        if (mounts[i][1]) {
            machine_mount(server->machine, mounts[i][0], mounts[i][1]);
        }
    }
    const cJSON *file;
    cJSON_ArrayForEach(file, product->description.files)
    {
        char *path = server_expand(server, env, file->string);
        char *text = server_expand(server, env, file->valuestring);
        machine_install(server->machine, path, text);
        free(path);
        free(text);
    }
}

/* Nothing comes from the user's environment. The description's `variables` replace these. */
static uint32_t start_program(struct server *server, const struct sim_env *env, const char *command,
                              const cJSON *variables)
{
    static const char *const fixed[][2] = {
        {"PATH", "/usr/local/bin:/usr/bin:/bin"},
        {"HOME", SERVER_DATA_PATH},
        {"TZ", "UTC0"},
        {"PYTHONPATH", SERVER_LIBRARY_PATH},
    };
    char *environment[ENVIRONMENT_MAX + 1] = {NULL};
    size_t count = 0;
    for (size_t i = 0; i < sizeof fixed / sizeof *fixed; i++) {
        if (!body_field(variables, fixed[i][0])) {
            count += asprintf(&environment[count], "%s=%s", fixed[i][0], fixed[i][1]) >= 0;
        }
    }
    const cJSON *variable;
    cJSON_ArrayForEach(variable, variables)
    {
        char *value = server_expand(server, env, variable->valuestring);
        count += count < ENVIRONMENT_MAX &&
                 asprintf(&environment[count], "%s=%s", variable->string, value) >= 0;
        free(value);
    }
    environment[count] = NULL;
    char *line = server_expand(server, env, command);
    const uint32_t program =
        machine_start(server->machine, line, SERVER_DATA_PATH, (const char *const *)environment);
    free(line);
    for (size_t i = 0; i < count; i++) {
        free(environment[i]);
    }
    return program;
}

static const char *given_or(const struct sim_env *env, uint32_t setting, const char *otherwise)
{
    return sim_setting(env, setting) >= 0 ? sim_setting_text(env, setting) : otherwise;
}

/* After a restart, the check starts_again judges the server instead. In a short run, the timer
 * fires just before the end, so that a server that never listens is no violation of liveness. */
static void await_start(struct server *server, struct sim_env *env)
{
    const uint64_t due_ns = sim_progress_due_ns(env);
    const uint64_t left_ns = due_ns - due_ns / 100;
    if (sim_boots(env) == 1) {
        server->run_is_short = left_ns < LISTEN_NS;
        sim_timer_set(env, server->timer, server->run_is_short ? left_ns : LISTEN_NS);
    } else if (!server->started && sim_group_size(env) == 1) { /* It waits for no other node. */
        sim_timer_set(env, server->timer, SERVER_PATIENCE_NS);
    }
}

static void boot(struct server *server, struct sim_env *env)
{
    server->product = server_product_of(sim_own_kind(env));
    if (!server->product) {
        server_give_up(server, env, "is a real server, which a compiled plan cannot start");
        return;
    }
    for (const struct server_product *p = server->product->upgrade; p; p = p->upgrade) {
        server->product =
            strcmp(sim_setting_text(env, p->setting), p->value) == 0 ? p : server->product;
    }
    const struct server_description *description = &server->product->description;
    const struct machine_options options = {
        .cpus = (uint32_t)sim_setting(env, SERVER_CPUS),
        .memory_bytes = (uint64_t)sim_setting(env, SERVER_MEMORY),
        .user = given_or(env, SERVER_USER, NULL),
        .open_folders = given_or(env, SERVER_OPEN_FOLDERS, NULL),
    };
    sim_observe(env, SIM_NOBODY,
                &(struct server_observation){SERVER_BOOTED, .again = sim_boots(env) > 1});
    const struct sim_value kill = sim_setting_range(env, SERVER_KILL_TIME);
    if (kill.high > 0) {
        sim_set_close_delay(env, sim_random_between(env, (uint64_t)kill.low, (uint64_t)kill.high));
    }
    server->machine = machine_boot(env, &options);
    install(server, env);
    server->program = start_program(
        server, env, given_or(env, SERVER_COMMAND, description->command), description->environment);
    const char *adapter = given_or(env, SERVER_ADAPTER, description->adapter);
    server->adapter = adapter[0] ? start_program(server, env, adapter, NULL) : SIM_NOBODY;
    if (adapter[0]) {
        server_greet_adapter(server, env);
    }
    server->timer = sim_timers(env, 1);
    await_start(server, env);
    machine_run(server->machine);
}

void server_note_started(struct server *server, struct sim_env *env)
{
    if (!server->started) {
        server->started = true;
        sim_observe(env, SIM_NOBODY, &(struct server_observation){SERVER_STARTED});
    }
}

static void note_listening(struct server *server, struct sim_env *env, uint32_t port)
{
    const struct server_description *description = &server->product->description;
    if (description->port != 0 && description->port != port) {
        return;
    }
    server->listens = true;
    for (uint32_t i = 0; i < description->rule_count; i++) {
        if (description->rules[i].started) {
            return;
        }
    }
    server_note_started(server, env);
}

/* ---- Ending --------------------------------------------------------------------------------- */

static const char *colon_before(const char *line)
{
    return line[0] ? ": " : "";
}

static void check_start(struct server *server, struct sim_env *env)
{
    const char *when = server->run_is_short ? "before the end of the run" : "within 30 s";
    char port[32] = "any port";
    if (server->product->description.port) {
        (void)snprintf(port, sizeof port, "port %u", server->product->description.port);
    }
    if (!server->listens) {
        server_give_up(server, env, "has a server that did not listen on %s %s%s%s", port, when,
                       server->last_line[0] ? "; its last line: " : "", server->last_line);
    } else if (server->adapter != SIM_NOBODY && !server->adapter_is_ready) {
        server_give_up(server, env, "has an adapter that did not answer the message \"init\" %s",
                       when);
    }
}

static void check_restart(struct server *server, struct sim_env *env)
{
    if (machine_is_syncing(server->machine) || sim_is_starved(env)) {
        await_start(server, env);
    } else if (!server->started) {
        sim_observe(env, SIM_NOBODY, &(struct server_observation){SERVER_HANGS});
    }
}

/* A pause, and a wait for the disk, do not use up the time in which a server may stop. */
static void note_disk_errors(struct server *server, const struct sim_env *env, uint32_t kind)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (machine_disk_failed(server->machine)) {
        server->excused_ns = now_ns + EXCUSE_NS;
    } else if ((kind == SIM_EVENT_RESUME || kind == SIM_EVENT_SYNCED) &&
               server->event_ns < server->excused_ns) {
        server->excused_ns += now_ns - server->event_ns;
    }
    server->event_ns = now_ns;
}

static void server_ended(struct server *server, struct sim_env *env, const char *how, int status)
{
    const char *line = server->terminating ? "" : server_telling_line(server, env);
    const bool excused =
        !machine_is_trap(status) &&
        (server->terminating || (sim_monotonic_ns(env) < server->excused_ns && !server->hit_bug));
    char text[sizeof server->crash];
    (void)snprintf(text, sizeof text, "the server %s%s%s", how, colon_before(line), line);
    server->over = true;
    if (!excused && !server->started && sim_boots(env) == 1 && !server->listens) {
        server_give_up(server, env, "has a server that %s before it listened%s%s", how,
                       colon_before(line), line);
        return;
    }
    sim_narrate(env, text);
    if (!excused) {
        machine_note_last_lines(server->machine, server->program);
    }
    if (excused && !server->terminating) {
        sim_note(env,
                 "A server's exit did not count as a crash, because it followed a disk error.");
    } else if (!excused && !server->started && sim_boots(env) > 1 &&
               sim_is_checked(env, "starts_again")) {
        sim_observe(env, SIM_NOBODY,
                    &(struct server_observation){SERVER_START_FAILED, .text = text});
    } else if (!excused) {
        memcpy(server->crash, text, sizeof text);
        return;
    }
    sim_exit(env);
}

/* ---- Events --------------------------------------------------------------------------------- */

static void take_adapter_notice(struct server *server, struct sim_env *env,
                                const struct machine_notice *notice)
{
    if (notice->kind == MACHINE_OUTPUT) {
        server_adapter_line(server, env, notice->text);
    } else if (notice->kind == MACHINE_LOG) {
        sim_log(env, "adapter: %s", notice->text);
        (void)snprintf(server->adapter_line, sizeof server->adapter_line, "%s", notice->text);
    } else if (notice->kind == MACHINE_ENDED) {
        server_give_up(server, env, "has an adapter that %s%s%s", notice->text,
                       colon_before(server->adapter_line), server->adapter_line);
    }
}

static void take_notice(struct server *server, struct sim_env *env,
                        const struct machine_notice *notice)
{
    const bool of_adapter = server->adapter != SIM_NOBODY && notice->program == server->adapter;
    if (notice->kind == MACHINE_FAILED || notice->kind == MACHINE_LIMIT) {
        server_give_up(server, env, "has %s that %s", of_adapter ? "an adapter" : "a server",
                       notice->text);
    } else if (of_adapter) {
        take_adapter_notice(server, env, notice);
    } else if (notice->kind == MACHINE_REPORT) {
        (void)snprintf(server->crash, sizeof server->crash, "the server has a report of %s",
                       notice->text);
    } else if (notice->kind == MACHINE_LISTENS) {
        note_listening(server, env, (uint32_t)notice->status);
    } else if (notice->kind == MACHINE_ENDED) {
        server_ended(server, env, notice->text, notice->status);
    } else {
        server_log_line(server, env, notice->text);
    }
}

static void server_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct server *server = state;
    if (server->over) {
        return;
    }
    if (event->kind == SIM_EVENT_BOOT) {
        boot(server, env);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        server_ask(server, env, event->operation);
        machine_run(server->machine);
    } else if (event->kind == SIM_EVENT_COMMAND) {
        server->terminating = true;
        machine_signal(server->machine, server->program, TERMINATE);
        machine_run(server->machine);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == server->timer) {
        (sim_boots(env) == 1 ? check_start : check_restart)(server, env);
    } else if (machine_event(server->machine, event) &&
               (event->kind == SIM_EVENT_RESUME ||
                (event->kind == SIM_EVENT_SYNCED && sim_boots(env) > 1))) {
        await_start(server, env); /* A pause does not count, nor does a slow disk at a restart. */
    }
    if (server->machine) {
        note_disk_errors(server, env, event->kind);
    }
    struct machine_notice notice;
    while (!server->over && !server->crash[0] && machine_next(server->machine, &notice)) {
        take_notice(server, env, &notice);
    }
    if (server->crash[0]) {
        sim_fail(env, "%s", server->crash);
    }
}

static void server_stopped(void *state)
{
    struct server *server = state;
    machine_stop(server->machine);
    server->machine = NULL;
}

/* ---- The kind ------------------------------------------------------------------------------- */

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
    .commands = (const char *const[]){"terminate", NULL},
    .command_summaries = (const char *const[]){"Sends SIGTERM, so that the server stops in order."},
    .streams = true,
    .protocols = (const struct sim_protocol *const[]){&machine_protocol, NULL},
    .replies = (const char *const[]){NULL},
    .objects = UINT32_C(1) << SIM_OBJECT_REGISTER | UINT32_C(1) << SIM_OBJECT_LIST |
               UINT32_C(1) << SIM_OBJECT_LOG,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .product = &no_product,
};
