#include "nodes/process/host.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/world/program.h"

struct host {
    struct sim_env *env;
    struct machine *machine; /* NULL with the preloaded library, for which the rest is. */
    struct process *child;
    uint32_t wake;
    bool failed; /* The child has, and no notice has said so yet. */
};

/* ---- Under the supervisor ------------------------------------------------------------------- */

/* Remove sources of nondeterminism. */
static const char *const fixed[] = {"PYTHONHASHSEED=0", "PYTHONDONTWRITEBYTECODE=1", "TZ=UTC"};
/* Shells change these between two equal commands. */
static const char *const dropped[] = {"_=", "OLDPWD=", "SHLVL="};
#define COUNT(array) (sizeof(array) / sizeof *(array))

static bool is_among(const char *variable, const char *const *variables, size_t count)
{
    bool found = false;
    for (size_t i = 0; i < count; i++) {
        found |= strncmp(variable, variables[i], strcspn(variables[i], "=") + 1) == 0;
    }
    return found;
}

/* The user's environment with these changes; free() the array. NULL if there is no memory. */
static const char **environment_of_program(void)
{
    size_t count = 0;
    while (environ[count]) {
        count++;
    }
    const char **variables = (const char **)calloc(count + COUNT(fixed) + 1, sizeof *variables);
    size_t used = 0;
    for (size_t i = 0; variables && i < count; i++) {
        if (!is_among(environ[i], fixed, COUNT(fixed)) &&
            !is_among(environ[i], dropped, COUNT(dropped))) {
            variables[used++] = environ[i];
        }
    }
    for (size_t i = 0; variables && i < COUNT(fixed); i++) {
        variables[used++] = fixed[i];
    }
    return variables;
}

struct machine *host_supervise(struct sim_env *env, const char *command,
                               const struct machine_options *options)
{
    char folder[PATH_MAX];
    const char **environment = environment_of_program();
    assert(environment);
    struct machine *machine = machine_boot(env, options);
    (void)machine_start(machine, command, getcwd(folder, sizeof folder) ? folder : "/",
                        environment);
    free((void *)environment);
    return machine;
}

/* ---- With the preloaded library ------------------------------------------------------------- */

static bool preload(struct host *host, const char *command, const char *reason)
{
    static bool warned;
    if (!warned) {
        (void)fprintf(stderr,
                      "fallacy: warning: programs will run without the supervisor, so they write "
                      "real files and open real sockets: %s\n",
                      reason);
        warned = true;
    }
    const uint64_t seed = (uint64_t)sim_random_u32(host->env) << 32;
    host->child = process_start(command, seed | sim_random_u32(host->env));
    sim_note(host->env,
             "Programs ran without the supervisor, so their files and sockets were real: %s",
             reason);
    return host->child != NULL;
}

static void run_child(struct host *host, const char *input, size_t size_bytes)
{
    const struct process_clocks clocks = {.monotonic_ns = sim_monotonic_ns(host->env),
                                          .wall_ns = sim_wall_ns(host->env)};
    host->failed |= !process_run(host->child, clocks, input, size_bytes);
    const uint64_t wake_ns = process_wake_ns(host->child);
    if (wake_ns == UINT64_MAX) {
        sim_timer_cancel(host->env, host->wake);
    } else {
        sim_timer_set(host->env, host->wake,
                      wake_ns > clocks.monotonic_ns ? wake_ns - clocks.monotonic_ns : 0);
    }
}

/* The output of a program that has failed may be endless. */
static bool next_of_child(struct host *host, struct machine_notice *notice)
{
    *notice = (struct machine_notice){.kind = MACHINE_OUTPUT};
    if (!host->failed && (notice->text = process_line(host->child))) {
        return true;
    }
    notice->kind = MACHINE_LOG;
    if ((notice->text = process_log_line(host->child))) {
        return true;
    }
    const bool failed = host->failed;
    host->failed = false;
    *notice = (struct machine_notice){.kind = MACHINE_FAILED, .text = process_problem(host->child)};
    return failed;
}

/* ---- Both ----------------------------------------------------------------------------------- */

struct host *host_start(struct sim_env *env, const char *command,
                        const struct machine_options *options, uint32_t wake)
{
    struct host *host = calloc(1, sizeof *host);
    if (!host) {
        return NULL;
    }
    *host = (struct host){.env = env, .wake = wake};
    const char *reason =
        getenv("FALLACY_PRELOAD") ? "FALLACY_PRELOAD is set." : machine_unavailable();
    host->machine = reason ? NULL : host_supervise(env, command, options);
    if (reason && !preload(host, command, reason)) {
        free(host);
        return NULL;
    }
    return host;
}

void host_stop(struct host *host)
{
    if (host) {
        machine_stop(host->machine);
        process_stop(host->child);
        free(host);
    }
}

void host_input(struct host *host, const char *line, size_t size_bytes)
{
    char *input = malloc(size_bytes + 1);
    assert(input);
    memcpy(input, line, size_bytes);
    input[size_bytes] = '\n';
    if (host->machine) {
        machine_input(host->machine, 0, input, size_bytes + 1);
        machine_run(host->machine);
    } else {
        run_child(host, input, size_bytes + 1);
    }
    free(input);
}

bool host_event(struct host *host, const struct sim_event *event)
{
    if (host->machine) {
        return machine_event(host->machine, event);
    }
    const bool wakes = event->kind == SIM_EVENT_RESUME ||
                       (event->kind == SIM_EVENT_TIMER && event->timer == host->wake);
    if (wakes) {
        run_child(host, NULL, 0);
    }
    return wakes;
}

bool host_next(struct host *host, struct machine_notice *notice)
{
    return host->machine ? machine_next(host->machine, notice) : next_of_child(host, notice);
}

bool host_is_idle(const struct host *host)
{
    return !host->machine || machine_is_idle(host->machine);
}

bool host_has_timeout(const struct host *host)
{
    return host->machine ? machine_has_timeout(host->machine, 0)
                         : process_wake_ns(host->child) != UINT64_MAX;
}

const char *host_half_line(struct host *host)
{
    return host->machine ? machine_half_line(host->machine, 0) : process_half_line(host->child);
}

enum process_repeats host_repeats(const struct host *host)
{
    return host->machine ? PROCESS_REPEATS_EXACTLY : process_repeats(host->child);
}
