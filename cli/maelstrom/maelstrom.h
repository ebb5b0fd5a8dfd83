/* `fallacy maelstrom test`: Maelstrom's command line as a scenario, which `fallacy run` runs. The
 * defaults are those of github.com/jepsen-io/maelstrom, src/maelstrom/core.clj, and of Jepsen. */
#ifndef CLI_MAELSTROM_H
#define CLI_MAELSTROM_H

#include <stdio.h>

#include "cli/common/options.h"

#define MAELSTROM_MODELS_MAX 8

struct maelstrom_workload {
    const char *name;
    const char *clients;   /* Keys of the scenario's clients, as JSON. */
    const char *checks[2]; /* NULL: none. If both are, --consistency-models names them. */
    bool reads_at_end;
};

struct maelstrom_test {
    const struct maelstrom_workload *workload;
    char *command; /* For the shell; owned. */
    uint64_t node_count;
    uint64_t first_id;
    uint64_t concurrency;
    uint64_t time_limit_s;
    uint64_t rate_ppm; /* Operations in a million seconds. */
    uint64_t latency_ms;
    const char *latency_dist;
    bool partitions;
    uint64_t nemesis_interval_us;
    const char *topology;
    const char *models[MAELSTROM_MODELS_MAX + 1]; /* Names of checks; NULL-terminated. */
    uint64_t availability_ppm;
    uint64_t key_count; /* 0: the workload's default. */
    uint64_t writes_per_key;
    uint64_t test_count;
    uint64_t seed;
    bool logs_stderr;
    const char *out; /* NULL: no recording. */
    const char *store;
    struct option_list sets; /* Owned. */
};

/* False after an error. Release the test in either case. */
bool maelstrom_read(struct maelstrom_test *test, int argc, char **argv);
void maelstrom_release(struct maelstrom_test *test);

void maelstrom_write_scenario(const struct maelstrom_test *test, FILE *stream);

#endif
