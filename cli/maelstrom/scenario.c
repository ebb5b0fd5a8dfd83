/* Writes a test as a scenario. */
#include "cli/maelstrom/maelstrom.h"

#include <cjson/cJSON.h>
#include <inttypes.h>

#include "sim/base/rng.h"

#define START_MS 1000 /* Programs have this long to start before the time limit counts. */
#define TIMEOUT_MS 5000
#define KEYS 3
/* Messages a second for each node. Each operation adds two for each other node. */
#define MESSAGE_LIMIT 5000

static bool is(const struct maelstrom_test *test, const char *workload)
{
    return strcmp(test->workload->name, workload) == 0;
}

static uint64_t stop_ms(const struct maelstrom_test *test)
{
    return START_MS + test->time_limit_s * 1000;
}

static uint64_t timeout_ms(const struct maelstrom_test *test)
{
    if (!is(test, "lin-kv")) {
        return TIMEOUT_MS;
    }
    return test->latency_ms > 100 ? 10 * test->latency_ms : 1000;
}

/* lin-kv gives each key to twice as many clients as there are nodes. */
static uint64_t key_count(const struct maelstrom_test *test)
{
    const uint64_t clients = 2 * test->node_count;
    return test->key_count > 0  ? test->key_count
           : is(test, "lin-kv") ? (test->concurrency + clients - 1) / clients
                                : KEYS;
}

static void write_nodes(const struct maelstrom_test *test, FILE *stream)
{
    cJSON *text = cJSON_CreateString(test->command);
    char *command = cJSON_PrintUnformatted(text);
    (void)fprintf(stream,
                  "  \"nodes\": [\n"
                  "    {\"kind\": \"process\", \"name\": \"node\", \"count\": %" PRIu64 ",\n"
                  "     \"config\": {\"command\": %s,\n"
                  "                \"maelstrom\": true, \"first_id\": %" PRIu64
                  ", \"services\": \"services\"",
                  test->node_count, command ? command : "null", test->first_id);
    cJSON_free(command);
    cJSON_Delete(text);
    (void)fprintf(stream, ", \"message_limit\": %" PRIu64,
                  MESSAGE_LIMIT + 2 * (test->node_count - 1) * (test->rate_ppm / SIM_PPM));
    if (is(test, "broadcast")) {
        (void)fprintf(stream, ", \"topology\": \"%s\"", test->topology);
    }
    if (test->workload->reads_at_end) {
        (void)fputs(", \"quiet_period\": \"10s\"", stream);
    }
    if (is(test, "kafka") && test->rate_ppm > 0) { /* Half of the operations are sends. */
        const uint64_t operations = 2 * key_count(test) * test->writes_per_key;
        (void)fprintf(stream, ", \"new_logs_every\": \"%" PRIu64 "ms\"",
                      1 + operations * 1000 * SIM_PPM / test->rate_ppm);
    }
    (void)fputs("}},\n    {\"kind\": \"services\", \"name\": \"services\", "
                "\"host\": {\"disk\": {\"sync\": \"0s\"}}}],\n",
                stream);
}

/* Even without --latency a message takes some time, as it does in Maelstrom's pipes. Clients have
 * no more than that. */
static void write_links(const struct maelstrom_test *test, FILE *stream)
{
    (void)fputs(
        "  \"topology\": {\"links\": [{\"transport\": \"datagram\", \"latency\": \"200us\"}",
        stream);
    if (test->latency_ms > 0) {
        const bool uniform = strcmp(test->latency_dist, "uniform") == 0;
        (void)fprintf(stream,
                      ",\n    {\"between\": [\"node\", [\"node\", \"services\"]], "
                      "\"latency\": {\"%s\": \"%s%" PRIu64 "ms\"}}",
                      test->latency_dist, uniform ? "0ms.." : "",
                      test->latency_ms * (uniform ? 2 : 1));
    }
    (void)fputs("]},\n", stream);
}

/* A client stays with its node, and sends each request once. */
static void write_clients(const struct maelstrom_test *test, FILE *stream)
{
    if (test->rate_ppm == 0) {
        return;
    }
    const uint64_t think_us = test->concurrency * SIM_PPM * SIM_PPM / test->rate_ppm;
    (void)fprintf(stream,
                  "  \"clients\": [{\"count\": %" PRIu64 ", \"prefer\": \"only_nearest\", "
                  "\"attempts\": 1, \"timeout\": \"%" PRIu64 "ms\", \"keys\": %" PRIu64 ",\n"
                  "    \"think\": \"0us..%" PRIu64 "us\", \"start\": \"%dms\", ",
                  test->concurrency, timeout_ms(test), key_count(test), 2 * think_us, START_MS);
    if (!test->workload->reads_at_end) {
        (void)fprintf(stream, "\"stop\": \"%" PRIu64 "ms\", ", stop_ms(test));
    }
    (void)fprintf(stream, "%s}],\n", test->workload->clients);
}

/* Jepsen's nemesis partitions at once, and then heals and partitions in turn, at uniformly random
 * intervals. No partition cuts off a client or a service. */
static void write_faults(const struct maelstrom_test *test, FILE *stream)
{
    static const char *const shapes[] = {
        "\"between\", \"of\": \"any:node\", \"from\": \"node\"",
        "\"halves\", \"of\": \"node\"",
        "\"between\", \"of\": \"minority:node\", \"from\": \"node\"",
        "\"ring\", \"of\": \"node\"",
    };
    if (!test->partitions) {
        return;
    }
    const uint32_t shape_count = test->node_count < 4 ? (uint32_t)test->node_count : 4;
    const uint64_t longest_ms = 2 * test->nemesis_interval_us / 1000;
    struct sim_rng rng;
    sim_rng_derive(&rng, test->seed, "nemesis");
    (void)fputs("  \"faults\": [", stream);
    for (uint64_t at_ms = START_MS; at_ms < stop_ms(test);) {
        const uint64_t drawn_ms = sim_rng_between(&rng, 1, longest_ms);
        const uint64_t left_ms = stop_ms(test) - at_ms;
        (void)fprintf(stream,
                      "%s\n    {\"at\": \"%" PRIu64 "ms\", \"for\": \"%" PRIu64
                      "ms\", \"partition\": {\"shape\": %s}}",
                      at_ms > START_MS ? "," : "", at_ms, drawn_ms < left_ms ? drawn_ms : left_ms,
                      shapes[sim_rng_bounded(&rng, shape_count)]);
        at_ms += drawn_ms + sim_rng_between(&rng, 1, longest_ms);
    }
    (void)fputs("],\n", stream);
}

static void write_expectations(const struct maelstrom_test *test, FILE *stream)
{
    const char *const own[] = {test->workload->checks[0], test->workload->checks[1], NULL};
    (void)fputs("  \"checks\": [],\n  \"expect\": {\"node.crash_free\": \"holds\"", stream);
    if (test->rate_ppm > 0) {
        (void)fputs(", \"answered\": \"holds\"", stream);
        for (const char *const *check = own[0] ? own : test->models; *check; check++) {
            (void)fprintf(stream, ", \"%s\": \"holds\"", *check);
        }
    }
    if (test->rate_ppm > 0 && test->availability_ppm > 0) {
        (void)fprintf(stream, ", \"ok_share\": \">= %" PRIu64 "ppm\"", test->availability_ppm);
    }
    (void)fputs("}\n", stream);
}

void maelstrom_write_scenario(const struct maelstrom_test *test, FILE *stream)
{
    const bool settles = test->workload->reads_at_end && test->rate_ppm > 0;
    /* Without final reads, the last operations get their time after the clients stop. */
    (void)fprintf(
        stream,
        "{\n  \"title\": \"Maelstrom's workload %s\",\n"
        "  \"why\": \"It was written by `fallacy maelstrom test`.%s\",\n"
        "  \"seed\": \"%" PRIu64 "\", \"duration\": \"%" PRIu64 "ms\", \"settle\": \"%ds\", "
        "\"memory\": \"2GiB\",\n",
        test->workload->name,
        test->first_id == 0 && test->node_count > 1 ? " The program on node1 has the id n0." : "",
        test->seed, stop_ms(test) + (settles ? 0 : timeout_ms(test) + 1), settles ? 40 : 0);
    write_nodes(test, stream);
    write_links(test, stream);
    write_clients(test, stream);
    write_faults(test, stream);
    write_expectations(test, stream);
    (void)fputs("}\n", stream);
}
