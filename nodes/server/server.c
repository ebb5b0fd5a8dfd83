/* A real server as a node: the server and its adapter run on the node's machine. docs/servers.md
 * tells how to use it. */
#include "nodes/server/server.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/verdict.h"
#include "sim/host/calls.h"
#include "sim/process.h"
#include "sim/world/program.h"
#include "sim/world/tests.h"

#define LISTEN_NS (30 * SIM_S)  /* The server must listen by then, and the adapter must answer. */
#define STOP_NS (10 * SIM_S)    /* An upgrade kills a server that has not stopped by then. */
#define DYING_NS (500 * SIM_MS) /* An exit this soon after a panic is judged in its place. */
#define ENVIRONMENT_MAX 64
#define TERMINATE 15 /* SIGTERM; <signal.h> declares functions that nodes must not use. */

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

static const struct server_product *second_of(const struct sim_env *env)
{
    return server_product_of(sim_own_kind(env))->second;
}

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
    const struct server_product *second = second_of(env);
    if (second) {
        machine_mount(server->machine, SERVER_UPGRADE_PATH,
                      second->binary ? second->binary : second->release);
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

uint32_t server_start_program(struct server *server, const struct sim_env *env, const char *command,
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
    if (server->upgrading) {
        sim_timer_set(env, server->timer, STOP_NS);
    } else if (!server->again) {
        server->run_is_short = left_ns < LISTEN_NS;
        sim_timer_set(env, server->timer, server->run_is_short ? left_ns : LISTEN_NS);
    } else if (!server->started && sim_group_size(env) == 1) { /* It waits for no other node. */
        sim_timer_set(env, server->timer, SERVER_PATIENCE_NS);
    }
}

static void start(struct server *server, struct sim_env *env)
{
    const struct server_description *description = &server->product->description;
    sim_observe(env, SIM_NOBODY,
                &(struct server_observation){SERVER_BOOTED, .again = server->again});
    memset(server->operations, 0xff, sizeof server->operations);
    server->program = server_start_program(
        server, env, given_or(env, SERVER_COMMAND, description->command), description->environment);
    const char *adapter = given_or(env, SERVER_ADAPTER, description->adapter);
    server->adapter = adapter[0] ? server_start_program(server, env, adapter, NULL) : SIM_NOBODY;
    if (adapter[0]) {
        server_greet_adapter(server, env);
    }
    await_start(server, env);
    machine_run(server->machine);
}

static void boot(struct server *server, struct sim_env *env)
{
    server->product = server_product_of(sim_own_kind(env));
    server->history = sim_lasting(env, sizeof *server->history);
    server->again = sim_boots(env) > 1;
    if (!server->product || !server->history) {
        server_give_up(server, env, "is a real server, which a compiled plan cannot start");
        return;
    }
    for (const struct server_product *p = server->product->upgrade; p; p = p->upgrade) {
        server->product = (p->value ? strcmp(sim_setting_text(env, p->setting), p->value) == 0
                                    : server->history->is_upgraded)
                              ? p
                              : server->product;
    }
    const struct machine_options options = {
        .cpus = (uint32_t)sim_setting(env, SERVER_CPUS),
        .memory_bytes = (uint64_t)sim_setting(env, SERVER_MEMORY),
        .user = given_or(env, SERVER_USER, NULL),
        .open_folders = given_or(env, SERVER_OPEN_FOLDERS, NULL),
    };
    const struct sim_value kill = sim_setting_range(env, SERVER_KILL_TIME);
    if (kill.high > 0) {
        sim_set_close_delay(env, sim_random_between(env, (uint64_t)kill.low, (uint64_t)kill.high));
    }
    server->machine = machine_boot(env, &options);
    install(server, env);
    server->timer = sim_timers(env, 1);
    server->panic_timer = sim_timers(env, 1);
    start(server, env);
}

static void kill_program(struct server *server, uint32_t program)
{
    if (program != SIM_NOBODY) {
        machine_kill(server->machine, program);
    }
}

/* The machine stays up, and all programs start anew. */
static void start_second_version(struct server *server, struct sim_env *env)
{
    kill_program(server, server->program);
    kill_program(server, server->adapter);
    for (uint32_t i = 0; i < SERVER_OPERATIONS_MAX; i++) {
        kill_program(server, server->operations[i]);
    }
    *server = (struct server){.product = second_of(env),
                              .machine = server->machine,
                              .timer = server->timer,
                              .panic_timer = server->panic_timer,
                              .history = server->history,
                              .requests = server->requests,
                              .again = true};
    sim_timer_cancel(env, server->timer);
    sim_publish(env, SERVER_FACT_ROLE, 0);
    sim_publish(env, SERVER_FACT_CONTROLLER, 0);
    sim_narrate(env, "the second version starts");
    start(server, env);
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
    for (uint32_t i = 0; i < description->rules.count; i++) {
        if (description->rules.list[i].started) {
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
        server->excused_ns = now_ns + LOG_EXCUSE_NS;
    } else if (kind == SIM_EVENT_RESUME || kind == SIM_EVENT_SYNCED) {
        const uint64_t waited_ns = now_ns - server->event_ns;
        server->excused_ns += server->event_ns < server->excused_ns ? waited_ns : 0;
        server->allowed_ns += server->event_ns < server->allowed_ns ? waited_ns : 0;
    }
    server->event_ns = now_ns;
}

static bool disk_excuses(const struct server *server, const struct sim_env *env)
{
    return sim_monotonic_ns(env) < server->excused_ns && !server->hit_bug;
}

/* A server that lives on after a panic has lost a thread or a worker. */
static void watch_panic(struct server *server, struct sim_env *env)
{
    if (!server->watch.panic[0] || server->awaits_exit) {
        return;
    }
    if (server->terminating || server->is_removed || disk_excuses(server, env) ||
        !sim_is_checked(env, "crash_free")) {
        server->watch.panic[0] = '\0';
    } else if (server->started) {
        server->awaits_exit = true;
        sim_timer_set(env, server->panic_timer, DYING_NS);
    }
}

static void server_ended(struct server *server, struct sim_env *env, const char *how, int status)
{
    const char *line = server->terminating ? "" : server_telling_line(server, env);
    const bool is_expected =
        server->terminating || server->is_removed || sim_monotonic_ns(env) < server->allowed_ns;
    const bool excused = !machine_is_trap(status) && (is_expected || disk_excuses(server, env));
    char text[sizeof server->crash];
    (void)snprintf(text, sizeof text, "the server %s%s%s", how, colon_before(line), line);
    server->over = true;
    if (!excused && !server->started && !server->again && !server->listens) {
        server_give_up(server, env, "has a server that %s before it listened%s%s", how,
                       colon_before(line), line);
        return;
    }
    sim_narrate(env, text);
    if (!excused) {
        machine_note_last_lines(server->machine, server->program);
    }
    if (excused && server->upgrading) {
        start_second_version(server, env);
        return;
    }
    if (excused && !is_expected) {
        sim_note(env,
                 "A server's exit did not count as a crash, because it followed a disk error.");
    } else if (!excused && !server->started && server->again &&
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
    } else if (notice->program != server->program) {
        server_operation_notice(server, env, notice);
    } else if (notice->kind == MACHINE_REPORT) {
        if (!log_rules_allow(&server->product->description.rules, notice->text)) {
            (void)snprintf(server->crash, sizeof server->crash, "the server has a report of %s",
                           notice->text);
        }
    } else if (notice->kind == MACHINE_LISTENS) {
        note_listening(server, env, (uint32_t)notice->status);
    } else if (notice->kind == MACHINE_ENDED) {
        server_ended(server, env, notice->text, notice->status);
    } else {
        server_log_line(server, env, notice->text, notice->kind == MACHINE_LOG);
    }
}

static bool obey(struct server *server, struct sim_env *env, const struct sim_event *event)
{
    if (event->command >= SERVER_FIRST_OPERATION) {
        return server_operate(server, env, event);
    }
    const bool upgrades = event->command == SERVER_DO_UPGRADE;
    if (upgrades && (!second_of(env) || server->history->is_upgraded || server->terminating)) {
        return false;
    }
    server->terminating = true;
    server->upgrading = upgrades;
    if (upgrades) {
        server->history->is_upgraded = true;
        await_start(server, env);
    }
    machine_signal(server->machine, server->program, TERMINATE);
    return true;
}

static void on_timer(struct server *server, struct sim_env *env, uint32_t timer)
{
    if (timer == server->timer && server->upgrading) {
        start_second_version(server, env);
    } else if (timer == server->timer) {
        (server->again ? check_restart : check_start)(server, env);
    } else if (server->awaits_exit) {
        (void)snprintf(server->crash, sizeof server->crash, "the server has an uncaught error: %s",
                       server->watch.panic);
    }
}

void server_event(void *state, struct sim_env *env, const struct sim_event *event)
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
        if (!obey(server, env, event)) {
            sim_refuse_command(env);
        }
        machine_run(server->machine);
    } else if (event->kind == SIM_EVENT_TIMER &&
               (event->timer == server->timer || event->timer == server->panic_timer)) {
        on_timer(server, env, event->timer);
    } else if (machine_event(server->machine, event) &&
               (event->kind == SIM_EVENT_RESUME ||
                (event->kind == SIM_EVENT_SYNCED && server->again))) {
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
    } else if (!server->over) {
        watch_panic(server, env);
    }
}

void server_stopped(void *state)
{
    struct server *server = state;
    machine_stop(server->machine);
    server->machine = NULL;
}
