/* `fallacy exec`: one command on a simulated node, with the simulator's own input and output. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/options.h"
#include "cli/common/shell_word.h"
#include "nodes/process/host.h"
#include "nodes/registry.h"
#include "reports/base/errors.h"
#include "reports/story/story.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/runner.h"
#include "scenarios/src/values/units.h"
#include "sim/plan/product.h"

enum {
    EXIT_TIME_IS_UP = 124,
    EXIT_NOT_ENDED = 125,
    EXIT_SIGNAL = 128
}; /* As timeout(1) has them. */

static struct {
    char *command;
    struct machine_options options;
    int code;
    char ending[SIM_DETAIL_MAX]; /* What is to say about it, as the rest of a sentence. */
    bool ended;
} job;

/* Fills the buffer, so that the pace of a pipe's writer does not change the run. */
static long read_input(void *data, size_t size_bytes)
{
    size_t done = 0;
    while (done < size_bytes && !interrupted() && !(done > 0 && isatty(STDIN_FILENO))) {
        const ssize_t count = poll(&(struct pollfd){STDIN_FILENO, POLLIN, 0}, 1, -1) < 0
                                  ? -1
                                  : read(STDIN_FILENO, (char *)data + done, size_bytes - done);
        if (count == 0 || (count < 0 && errno != EINTR)) {
            break;
        }
        done += count > 0 ? (size_t)count : 0;
    }
    return (long)done;
}

static long write_output(int file, const void *data, size_t size_bytes)
{
    for (size_t done = 0; done < size_bytes && !interrupted();) {
        const ssize_t count = write(file, (const char *)data + done, size_bytes - done);
        if (count < 0 && errno == EAGAIN) {
            (void)poll(&(struct pollfd){file, POLLOUT, 0}, 1, -1);
        } else if (count < 0 && errno != EINTR) {
            return -errno;
        }
        done += count > 0 ? (size_t)count : 0;
    }
    return 0;
}

static void take_notice(struct sim_env *env, const struct machine_notice *notice)
{
    const int status = notice->status;
    if (notice->kind == MACHINE_ENDED) {
        job.code = WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNAL + WTERMSIG(status);
    } else if (notice->kind == MACHINE_FAILED || notice->kind == MACHINE_LIMIT) {
        job.code = EXIT_NOT_ENDED;
    } else {
        return;
    }
    if (notice->kind != MACHINE_ENDED || (!WIFEXITED(status) && WTERMSIG(status) != SIGPIPE)) {
        (void)snprintf(job.ending, sizeof job.ending, "%s", notice->text);
    }
    job.ended = true;
    sim_give_up(env, notice->text);
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct machine **machine = state;
    if (event->kind == SIM_EVENT_BOOT) {
        *machine = host_supervise(env, job.command, &job.options);
        machine_run(*machine);
    } else if (!job.ended) {
        (void)machine_event(*machine, event);
    }
    for (struct machine_notice notice; !job.ended && machine_next(*machine, &notice);) {
        take_notice(env, &notice);
    }
    if (interrupted()) {
        sim_give_up(env, "was stopped");
    }
}

static void on_stopped(void *state)
{
    struct machine **machine = state;
    machine_stop(*machine);
    *machine = NULL;
}

static const struct sim_node_kind kind = {
    .name = "exec",
    .state_bytes = sizeof(struct machine *),
    .event = on_event,
    .stopped = on_stopped,
    .protocols = (const struct sim_protocol *const[]){&machine_protocol, NULL},
    .streams = true};

static void print_departures(const struct sim_world *world)
{
    const struct sim_departure *first = sim_world_departures(world);
    if (first) {
        (void)fputs("fallacy exec: the command used what is not fully simulated:\n", stderr);
    }
    for (const struct sim_departure *each = first; each; each = each->next) {
        (void)fprintf(stderr, "  %-8s  %s: %s\n", each->level, each->name, each->note);
    }
}

static int run(uint64_t seed, uint64_t limit_ns)
{
    char text[200];
    (void)snprintf(text, sizeof text,
                   "{\"title\": \"exec\", \"why\": \"exec\", \"duration\": \"%" PRIu64
                   "ns\", \"settle\": \"0s\", \"checks\": [\"crash_free\"], "
                   "\"nodes\": [{\"kind\": \"exec\", \"name\": \"n\", \"count\": 1}]}",
                   limit_ns);
    struct scenario scenario = {0};
    struct runner runner = {0};
    struct sim_world *world = NULL;
    if (node_registry_add(&kind) &&
        scenario_parse(&scenario, "exec", text, strlen(text), NULL, 0) == SIM_OK &&
        runner_init(&runner, &scenario.plan)) {
        scenario.plan.max_events = 0;
        (void)runner_run(&runner, &scenario.plan, seed, NULL, &world, &(uint64_t){0});
    }
    if (job.ending[0]) {
        errors_add("the command %s", job.ending);
    } else if (!job.ended && world && sim_world_now_ns(world) >= limit_ns) {
        job.code = EXIT_TIME_IS_UP;
        errors_add("the command has not ended after %s of virtual time",
                   story_time(limit_ns, (char[32]){0}));
    } else if (!job.ended && !interrupted()) {
        job.code = EXIT_NOT_ENDED;
        errors_add("the simulation failed: %s",
                   runner.problem[0] || !world
                       ? runner.problem
                       : sim_world_check(world, 0, SIM_CHECK_CRASH_FREE)->detail);
    }
    if (world) {
        print_departures(world);
    }
    runner_release(&runner);
    scenario_release(&scenario);
    return job.code;
}

int command_exec(int argc, char **argv)
{
    uint64_t seed = 1;
    uint64_t cpus = 2;
    uint64_t limit_ns = 0;
    const char *limit = "8760h";
    const char *memory = "2GiB";
    job.options = (struct machine_options){.read_input = read_input, .write_output = write_output};
    const struct option_row options[] = {{"seed", OPTION_U64, &seed},
                                         {"for", OPTION_TEXT, &limit},
                                         {"cpus", OPTION_U64, &cpus},
                                         {"memory", OPTION_TEXT, &memory},
                                         {"user", OPTION_TEXT, &job.options.user},
                                         {NULL}};
    const int own_count = options_before_command(argc, argv);
    if (own_count == argc && argc > 1 && argv[1][0] != '-') {
        errors_add("write -- before the command: %s exec -- %s ...", shell_program(), argv[1]);
        return EXIT_INPUT;
    }
    if (!options_read(options, own_count, argv, NULL, 0, 0)) {
        return EXIT_INPUT;
    }
    const char *problem =
        own_count + 1 >= argc   ? "the command is missing; write it after --"
        : cpus < 1 || cpus > 64 ? "--cpus: expected 1 to 64"
        : units_parse(limit, UNITS_DURATION, &limit_ns, (char[UNITS_PROBLEM_MAX]){0}) ||
                limit_ns == 0 || limit_ns > 8760 * (3600 * SIM_S)
            ? "--for: expected a duration of at most a year, such as 30s"
        : units_parse(memory, UNITS_SIZE, &job.options.memory_bytes,
                      (char[UNITS_PROBLEM_MAX]){0}) ||
                job.options.memory_bytes < 1 << 20
            ? "--memory: expected a size of at least 1MiB, such as 4GiB"
            : machine_unavailable();
    if (problem) {
        errors_add("%s", problem);
        return EXIT_INPUT;
    }
    job.options.cpus = (uint32_t)cpus;
    job.command = shell_command((const char *const *)argv + own_count + 1);
    const int code = job.command ? run(seed, limit_ns) : EXIT_FAULT;
    free(job.command);
    return code;
}
