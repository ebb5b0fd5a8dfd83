#include "scenarios/src/run/guard.h"

#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>

#include "nodes/plugin/plugin.h"

/* A handler has no context pointer: the run under way is a global. One run at a time. */
static sigjmp_buf jump_out;
static struct sim_world *volatile running;
static char why[SIM_DETAIL_MAX - 64]; /* Why the current node failed; "": unknown. */

/* What assert() calls when it fails, in our code and in libraries that nodes use: this definition
 * comes before glibc's, which writes to stderr. The text of a failed assertion in a node becomes
 * part of the verdict. */
void __assert_fail(const char *assertion, const char *file, unsigned line, const char *function)
{
    while (strncmp(file, "../", 3) == 0) {
        file += 3; /* As the compiler was called from a build folder. */
    }
    const struct sim_world *world = running;
    if (world && sim_world_current_node(world) != SIM_NOBODY) {
        /* Without the function, which gcc and clang write differently. */
        (void)snprintf(why, sizeof why, "assertion `%s' failed (%s:%u)", assertion, file, line);
    } else {
        (void)fprintf(stderr, "fallacy: %s:%u: %s: Assertion `%s' failed.\n", file, line, function,
                      assertion);
    }
    abort();
}

void fallacy_assert_fail(const char *assertion, const char *file, unsigned line,
                         const char *function)
{
    __assert_fail(assertion, file, line, function);
}

static const int caught[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};

static void on_signal(int number)
{
    struct sim_world *world = running;
    if (world && sim_world_current_node(world) != SIM_NOBODY) {
        running = NULL;
        siglongjmp(jump_out, number);
    }
    /* Our own code: the default action, with its core dump and message. */
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

/* Called every WATCH_S seconds of cpu time: if the run is still at the same step, a node is in an
 * endless loop. Cpu time is used because a run can also be slow on a busy machine. */
#define WATCH_S 2
static volatile uint64_t watched_step;

static void on_watch(int number)
{
    struct sim_world *world = running;
    const uint64_t step = world ? sim_world_steps(world) : 0;
    if (world && step == watched_step && !sim_world_is_in_program(world) &&
        sim_world_current_node(world) != SIM_NOBODY) {
        running = NULL;
        siglongjmp(jump_out, number);
    }
    watched_step = step;
}

/* A stack of its own: a node may have overflowed the ordinary one. */
void guard_install(void)
{
    static uint8_t stack[64 * 1024];
    const stack_t alternate = {.ss_sp = stack, .ss_size = sizeof stack};
    (void)sigaltstack(&alternate, NULL);
    struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_ONSTACK | SA_NODEFER};
    (void)sigemptyset(&action.sa_mask);
    for (size_t i = 0; i < sizeof caught / sizeof *caught; i++) {
        (void)sigaction(caught[i], &action, NULL);
    }
    action.sa_handler = on_watch;
    (void)sigaction(SIGVTALRM, &action, NULL);
    const struct timeval every = {.tv_sec = WATCH_S};
    const struct itimerval watch = {.it_interval = every, .it_value = every};
    (void)setitimer(ITIMER_VIRTUAL, &watch, NULL);
}

uint64_t runner_wall_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * SIM_S + (uint64_t)now.tv_nsec;
}

static const char *signal_words(int number)
{
    switch (number) {
    case SIGSEGV:
        return "SIGSEGV, an invalid memory access";
    case SIGBUS:
        return "SIGBUS, an invalid memory access";
    case SIGFPE:
        return "SIGFPE, an arithmetic error such as a division by zero";
    case SIGILL:
        return "SIGILL, an illegal instruction";
    case SIGVTALRM:
        return "no signal, but did not return from an event";
    default:
        return "SIGABRT, a call of abort()";
    }
}

enum sim_stop guard_run(guard_run_fn run, struct runner *runner, struct sim_world *world,
                        uint64_t until_ns)
{
    struct sim_world *const volatile kept = world; /* A jump may change registers. */
    const int number = sigsetjmp(jump_out, 1);
    if (number == 0) {
        watched_step = UINT64_MAX;
        why[0] = '\0';
        running = world;
        const enum sim_stop stop = run(runner, world, until_ns);
        running = NULL;
        return stop;
    }
    if (!why[0]) {
        (void)snprintf(why, sizeof why, "%s raised %s",
                       sim_world_is_in_program(kept) ? "Fallacy's own code, not the program,"
                                                     : "its code",
                       signal_words(number));
    }
    runner->hung = number == SIGVTALRM;
    sim_world_fail(kept, why);
    return SIM_STOP_FAILED;
}
