/* Stores a test's scenario, runs it, and adds Maelstrom's measures and exit code. */
#include "cli/maelstrom/maelstrom.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "cli/common/shell_word.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/outcome.h"
#include "sim/check/figure.h"

/* Jepsen's exit codes. */
enum validity { VALID = 0, INVALID = 1, UNKNOWN = 2, BAD_ARGUMENTS = 254, INTERNAL_ERROR = 255 };

struct watch {
    const struct maelstrom_test *test;
    enum validity validity;
};

/* ---- The result ----------------------------------------------------------------------------- */

static enum validity validity_of(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const uint32_t verdict = sim_world_check(world, c->group, c->check)->verdict;
        if (outcome_is_finding(verdict) && !outcome_is_met(world, c)) {
            return INVALID;
        }
    }
    return outcome_met(world) ? VALID : UNKNOWN;
}

static uint64_t measure(const struct sim_world *world, const char *name)
{
    const struct sim_found found = sim_figure_named(world, name);
    return found.name ? found.value : SIM_UNMEASURED;
}

static void print_measures(const struct sim_world *world)
{
    static const char *const latencies[][2] = {{"median", "stable_latency_p50"},
                                               {"p95", "stable_latency_p95"},
                                               {"p99", "stable_latency_p99"},
                                               {"max", "stable_latency_max"}};
    const uint64_t operations = measure(world, "operations");
    const uint64_t ok_ppm = measure(world, "ok_share");
    if (operations == 0 || ok_ppm == SIM_UNMEASURED) {
        return;
    }
    const double servers = (double)measure(world, "node_messages") / (double)operations;
    const double clients = (double)measure(world, "client_messages") / (double)operations;
    printf("\nMaelstrom's measures\n");
    printf("  %-18s %.4f\n", "ok-fraction", (double)ok_ppm / SIM_PPM);
    printf("  %-18s servers %.2f, all %.2f\n", "msgs-per-op", servers, servers + clients);
    if (measure(world, latencies[0][1]) != SIM_UNMEASURED) {
        printf("  %-18s", "stable-latencies");
        for (size_t i = 0; i < 4; i++) {
            printf(" %s %" PRIu64 " ms%s", latencies[i][0],
                   measure(world, latencies[i][1]) / SIM_MS, i < 3 ? "," : "\n");
        }
    }
}

static void ended(void *context, const struct sim_world *world)
{
    struct watch *watch = context;
    watch->validity = validity_of(world);
    if (!sim_world_was_cut_short(world)) {
        print_measures(world);
    }
}

/* The programs are the first group. */
static void print_log(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                      const char *line)
{
    const struct watch *watch = context;
    (void)sequence;
    printf("%4" PRIu64 ".%06" PRIu64 " n%" PRIu64 ": %s\n", time_ns / SIM_S,
           time_ns % SIM_S / SIM_US, watch->test->first_id + node, line);
}

/* ---- The run -------------------------------------------------------------------------------- */

/* The name of the file depends on its text, so that no other test overwrites it. */
static bool store_scenario(const struct maelstrom_test *test, char file[PATH_MAX])
{
    char *text = NULL;
    size_t size_bytes = 0;
    FILE *stream = open_memstream(&text, &size_bytes);
    if (!stream) {
        return errors_no_memory();
    }
    maelstrom_write_scenario(test, stream);
    if (fclose(stream) != 0) {
        free(text);
        return errors_no_memory();
    }
    (void)snprintf(file, PATH_MAX, "%s/%s-%08" PRIx32 ".json", test->store, test->workload->name,
                   (uint32_t)sim_hash_bytes(text, size_bytes));
    (void)mkdir(test->store, 0777);
    stream = fopen(file, "we");
    bool stored = stream && fputs(text, stream) >= 0;
    stored = stream && fclose(stream) == 0 && stored;
    if (stored) {
        printf("Seed %" PRIu64 ", scenario %s:\n%s\n", test->seed, file, text);
    } else {
        errors_add("%s cannot be written: %s; --store names another folder", file, strerror(errno));
    }
    free(text);
    return stored;
}

static enum validity run_test(const struct maelstrom_test *test)
{
    char file[PATH_MAX];
    if (!store_scenario(test, file)) {
        return INTERNAL_ERROR;
    }
    struct watch watch = {.test = test, .validity = BAD_ARGUMENTS};
    const struct sim_sink sink = {.context = &watch, .log = print_log};
    const struct run_observer observer = {
        .context = &watch, .ended = ended, .sink = test->logs_stderr ? &sink : NULL};
    const int code =
        command_run_file(file, test->sets.items, test->sets.count, test->out, &observer);
    if (watch.validity == BAD_ARGUMENTS || interrupted()) {
        return watch.validity;
    }
    if (watch.validity == VALID && code == EXIT_UNMET) {
        watch.validity = UNKNOWN; /* The run has printed its gaps. */
    }
    printf("\nTo repeat this run: %s\n\n%s\n",
           shell_line((const char *const[]){"run", file, NULL}, test->sets.items, test->sets.count),
           watch.validity == VALID ? "Everything looks good!"
           : watch.validity == INVALID
               ? "Analysis invalid!"
               : "The result is unknown: a check could not be judged, or a part was not tested.");
    return watch.validity == VALID && code != EXIT_MET ? INTERNAL_ERROR : watch.validity;
}

int command_maelstrom(int argc, char **argv)
{
    struct maelstrom_test test;
    enum validity validity = maelstrom_read(&test, argc, argv) ? VALID : BAD_ARGUMENTS;
    if (validity == VALID && test.out && test.logs_stderr) {
        errors_note(
            "--log-stderr has no effect with --out: the recording's table `log` has the lines");
    }
    scenario_trusted = true; /* The user has named the program. */
    for (uint64_t i = 0; validity == VALID && i < test.test_count && !interrupted(); i++) {
        validity = run_test(&test);
        test.seed++;
    }
    maelstrom_release(&test);
    return (int)validity;
}
