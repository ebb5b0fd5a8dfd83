/* What replaces signals, the terminal and shared libraries in WebAssembly. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/plugin/load.h"
#include "reports/page/module/module.h"
#include "scenarios/src/load/load.h"
#include "scenarios/src/run/guard.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/progress.h"

/* cJSON's only use of sscanf(), which would add 2 kB to a page. */
int page_scan_double(const char *text, const char *format, ...);
int page_scan_double(const char *text, const char *format, ...)
{
    assert(strcmp(format, "%lg") == 0);
    va_list arguments;
    va_start(arguments, format);
    *va_arg(arguments, double *) = strtod(text, NULL);
    va_end(arguments);
    return 1;
}

/* ---- Failures of nodes ---------------------------------------------------------------------- */

struct call {
    guard_run_fn run;
    const struct runner *runner;
    struct sim_world *world;
    uint64_t until_ns;
    enum sim_stop stop;
};

static char why[SIM_DETAIL_MAX - 64];

_Noreturn void __assert_fail(const char *assertion, const char *file, int line,
                             const char *function)
{
    while (strncmp(file, "../", 3) == 0) {
        file += 3;
    }
    (void)snprintf(why, sizeof why, "assertion `%s' failed (%s:%d)", assertion, file, line);
    abort();
}

void page_guarded(void *context)
{
    struct call *call = context;
    call->stop = call->run(call->runner, call->world, call->until_ns);
}

void guard_install(void)
{
}

/* A trap leaves the stack pointer where it was. Returning from this function restores it. */
__attribute__((noinline)) enum sim_stop guard_run(guard_run_fn run, struct runner *runner,
                                                  struct sim_world *world, uint64_t until_ns)
{
    struct call call = {run, runner, world, until_ns};
    why[0] = '\0';
    if (host_guard(&call)) {
        progress_show_run(world, 0);
        return call.stop;
    }
    if (sim_world_current_node(world) == SIM_NOBODY) {
        abort(); /* The simulator itself has failed. */
    }
    sim_world_fail(world, why[0] ? why : "its code trapped, as on an invalid memory access");
    return SIM_STOP_FAILED;
}

/* ---- Progress; the host stops a run by ending its worker ------------------------------------ */

volatile sig_atomic_t interrupt_signal;

uint64_t runner_wall_ns(void)
{
    return 0;
}

void progress_show_run(const struct sim_world *world, uint64_t begin_ns)
{
    host_progress((double)sim_world_now_ns(world), (double)sim_world_events(world));
}

bool progress_is_due(void)
{
    return false;
}

void progress_show(const char *format, ...)
{
}

void progress_end(void)
{
}

int raise(int number) /* For `--stop-at`, which the page does not have. */
{
    return 0;
}

/* ---- Files and plug-ins --------------------------------------------------------------------- */

char *load_read_input(const char *path, size_t *size_bytes, const char **why, char *digest)
{
    *why = "a page cannot read files";
    return NULL;
}

void load_server(struct load *l, const struct json_at *group, struct sim_plan_node *node)
{
}

void load_service(struct load *l, const struct json_at *group, struct sim_plan_node *node)
{
}

void load_review_services(struct load *l, const struct json_at *root)
{
}

void load_forget_services(const struct load *l)
{
}

void load_server_change(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                        struct sim_fault *fault)
{
}

const struct plugin *plugin_find(const char *file)
{
    return NULL;
}

bool plugin_load(const char *file, char problem[PLUGIN_PROBLEM_MAX])
{
    (void)snprintf(problem, PLUGIN_PROBLEM_MAX, "a page cannot run plug-ins");
    return false;
}
