/* Reads Maelstrom's flags. */
#include "cli/maelstrom/maelstrom.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/shell_word.h"
#include "nodes/process/topology.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/text.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define WORDS_MAX 64
#define NODES_MAX 200
#define CLIENTS_MAX 800 /* Values for programs have three digits for the client. */
#define DAY_S 86400

static const struct maelstrom_workload workloads[] = {
    {"broadcast", "\"operations\": {\"broadcast\": 1, \"read_messages\": 1}", {"delivered"}, true},
    {"echo", "\"operations\": {\"echo\": 1}", {"echoed"}, false},
    {"g-counter", "\"operations\": {\"increment\": 1, \"read_counter\": 2}", {"counted"}, true},
    {"g-set", "\"operations\": {\"add\": 1, \"read_set\": 1}", {"delivered"}, true},
    {"kafka",
     "\"operations\": {\"send\": 32, \"poll\": 32, \"list_committed_offsets\": 1}",
     {"logs_agree", "logs_complete"},
     true},
    {"lin-kv", "\"operations\": {\"read\": 3, \"write\": 1, \"cas\": 2}", {"linearizable"}, false},
    {"pn-counter",
     "\"operations\": {\"increment\": 1, \"decrement\": 1, \"read_counter\": 2}",
     {"counted"},
     true},
    {"txn-list-append",
     "\"operations\": {\"txn\": 1}, \"transactions\": {\"read_list\": 1, \"append\": 1}",
     {NULL},
     false},
    {"txn-rw-register",
     "\"operations\": {\"txn\": 1}, \"transactions\": {\"read\": 1, \"write\": 1}",
     {NULL},
     false},
    {"unique-ids", "\"operations\": {\"generate\": 1}", {"unique_ids"}, false},
};

/* Elle's names, and those of the checks. */
static const char *const models[] = {"strict-serializable",
                                     "strong-serializable",
                                     "strong-session-serializable",
                                     "serializable",
                                     "snapshot-isolation",
                                     "read-committed",
                                     "read-uncommitted",
                                     NULL};
static const char *const model_checks[] = {
    "strict_serializable", "strict_serializable", "strong_session_serializable",
    "serializable",        "snapshot_isolation",  "read_committed",
    "read_uncommitted"};

/* The flags that need more reading than options_read() does. */
struct texts {
    const char *workload;
    const char *bin;
    const char *nodes;
    struct option_list node;
    const char *concurrency;
    const char *rate;
    const char *nemesis;
    const char *nemesis_interval;
    const char *models;
    const char *availability;
};

/* ---- Values --------------------------------------------------------------------------------- */

/* The place of the first `length` bytes of `word` among `names`; -1 after an error. */
static int choose(const char *flag, const char *word, size_t length, const char *const *names)
{
    char all[400] = "";
    for (int i = 0; names[i]; i++) {
        if (strlen(names[i]) == length && strncmp(names[i], word, length) == 0) {
            return i;
        }
        SIM_APPEND(all, "%s%s", i > 0 ? ", " : "", names[i]);
    }
    errors_add("--%s: expected one of %s; got '%.*s'", flag, all, (int)length, word);
    return -1;
}

static bool is_within(const char *flag, uint64_t value, uint64_t low, uint64_t high)
{
    return (value >= low && value <= high) ||
           errors_add("--%s: expected %" PRIu64 " to %" PRIu64 ", got %" PRIu64, flag, low, high,
                      value);
}

/* A decimal number from 0 to `high`, in millionths. */
static bool read_decimal(const char *flag, const char *text, uint64_t high, uint64_t *millionths)
{
    char *end;
    const double value = strtod(text, &end);
    if (end == text || *end || !(value >= 0 && value <= (double)high)) {
        return errors_add("--%s: expected a number from 0 to %" PRIu64 ", got '%s'", flag, high,
                          text);
    }
    *millionths = (uint64_t)(value * 2e6 + 1) / 2;
    return true;
}

/* Move to the next item of a list with commas, and return its length; 0 at the end. */
static size_t next_item(const char **at, size_t length)
{
    *at += length;
    *at += strspn(*at, ", ");
    return strcspn(*at, ", ");
}

/* ---- Flags ---------------------------------------------------------------------------------- */

static bool read_workload(struct maelstrom_test *test, const char *name)
{
    const char *names[COUNT(workloads) + 1] = {NULL};
    for (size_t i = 0; i < COUNT(workloads); i++) {
        names[i] = workloads[i].name;
    }
    const int place = choose("workload", name, strlen(name), names);
    test->workload = place < 0 ? NULL : &workloads[place];
    return place >= 0;
}

static bool read_models(struct maelstrom_test *test, const char *at)
{
    size_t count = 0;
    for (size_t length = 0; (length = next_item(&at, length)) > 0;) {
        const int place = choose("consistency-models", at, length, models);
        if (place < 0) {
            return false;
        }
        size_t i = 0;
        while (i < count && strcmp(test->models[i], model_checks[place]) != 0) {
            i++;
        }
        test->models[i] = model_checks[place];
        count += i == count;
    }
    return count > 0 || errors_add("--consistency-models: the list is empty");
}

static bool read_nemesis(struct maelstrom_test *test, const struct texts *texts)
{
    const char *at = texts->nemesis;
    for (size_t length = 0; (length = next_item(&at, length)) > 0; test->partitions = true) {
        if (choose("nemesis", at, length, (const char *const[]){"partition", NULL}) < 0) {
            return false;
        }
    }
    return read_decimal("nemesis-interval", texts->nemesis_interval, DAY_S,
                        &test->nemesis_interval_us) &&
           (test->nemesis_interval_us >= 10000 ||
            errors_add("--nemesis-interval: expected at least 0.01 seconds"));
}

static bool add_nodes(struct maelstrom_test *test, const char *at)
{
    for (size_t length = 0; (length = next_item(&at, length)) > 0; test->node_count++) {
        char name[24];
        test->first_id = test->node_count == 0 ? strncmp(at, "n0", 2) != 0 : test->first_id;
        (void)snprintf(name, sizeof name, "n%" PRIu64, test->first_id + test->node_count);
        if (strlen(name) != length || strncmp(name, at, length) != 0) {
            return errors_add(
                "--nodes: the names must count from n0 or n1; expected %s, got '%.*s'", name,
                (int)length, at);
        }
    }
    return true;
}

static bool read_nodes(struct maelstrom_test *test, const struct texts *texts, bool counted)
{
    const bool named = texts->nodes || texts->node.count > 0;
    bool valid = counted || add_nodes(test, texts->nodes ? texts->nodes
                                            : named      ? ""
                                                         : "n1,n2,n3,n4,n5");
    for (size_t i = 0; valid && !counted && i < texts->node.count; i++) {
        valid = add_nodes(test, texts->node.items[i]);
    }
    return valid && is_within("node-count", test->node_count, 1, NODES_MAX);
}

static bool read_concurrency(struct maelstrom_test *test, const char *text)
{
    const size_t digits = strspn(text, "0123456789");
    const bool for_each = strcmp(text + digits, "n") == 0;
    if (digits == 0 || digits > 9 || (text[digits] && !for_each)) {
        return errors_add("--concurrency: expected a number such as 4 or 2n, got '%s'", text);
    }
    test->concurrency = strtoull(text, NULL, 10) * (for_each ? test->node_count : 1);
    return is_within("concurrency", test->concurrency, 1, CLIENTS_MAX);
}

/* As in Maelstrom, --bin is a file and is not searched in the PATH. */
static bool read_command(struct maelstrom_test *test, const char *bin, const char *const *arguments)
{
    struct stat about;
    if (!bin) {
        return errors_add("--bin is missing: the program to test");
    }
    if (stat(bin, &about) != 0 || !S_ISREG(about.st_mode) || access(bin, X_OK) != 0) {
        return errors_add("--bin: %s is not an executable file", bin);
    }
    char *path;
    size_t size_bytes;
    if (asprintf(&path, "%s%s", strchr(bin, '/') ? "" : "./", bin) < 0) {
        return errors_no_memory();
    }
    FILE *stream = open_memstream(&test->command, &size_bytes);
    if (stream) {
        shell_put_word(path, stream);
        for (; *arguments; arguments++) {
            shell_put_word(*arguments, stream);
        }
    }
    free(path);
    if (!stream || fclose(stream) != 0) {
        return errors_no_memory();
    }
    memmove(test->command, test->command + 1, size_bytes); /* Each word begins with a blank. */
    return true;
}

static bool read_texts(struct maelstrom_test *test, const struct texts *texts)
{
    static const char *const distributions[] = {"constant", "uniform", "exponential", NULL};
    const char *availability = strcmp(texts->availability, "total") ? texts->availability : "1";
    return read_workload(test, texts->workload) && read_concurrency(test, texts->concurrency) &&
           read_decimal("rate", texts->rate, SIM_PPM, &test->rate_ppm) &&
           read_decimal("availability", availability, 1, &test->availability_ppm) &&
           read_nemesis(test, texts) && read_models(test, texts->models) &&
           choose("latency-dist", test->latency_dist, strlen(test->latency_dist), distributions) >=
               0 &&
           choose("topology", test->topology, strlen(test->topology), topology_names + 1) >= 0 &&
           is_within("time-limit", test->time_limit_s, 1, DAY_S) &&
           is_within("latency", test->latency_ms, 0, UINT64_C(1000) * DAY_S) &&
           is_within("key-count", test->key_count, 0, 999) &&
           is_within("max-writes-per-key", test->writes_per_key, 1, SIM_PPM) &&
           is_within("test-count", test->test_count, 1, SIM_PPM);
}

/* options_read() knows only long names. */
static void lengthen(int argc, char **argv)
{
    static char workload[] = "--workload";
    static char node[] = "--node";
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        argv[i] = strcmp(argv[i], "-w") == 0   ? workload
                  : strcmp(argv[i], "-n") == 0 ? node
                                               : argv[i];
    }
}

bool maelstrom_read(struct maelstrom_test *test, int argc, char **argv)
{
    *test = (struct maelstrom_test){.time_limit_s = 60,
                                    .latency_dist = "constant",
                                    .topology = "grid",
                                    .writes_per_key = 16,
                                    .test_count = 1,
                                    .store = "store",
                                    .seed = sim_mix64(runner_wall_ns()) % SIM_PPM};
    struct texts texts = {.workload = "lin-kv",
                          .concurrency = "1n",
                          .rate = "5",
                          .nemesis = "",
                          .nemesis_interval = "10",
                          .models = "strict-serializable",
                          .availability = "0"};
    uint64_t txn_length = SIM_TXN_PARTS_MAX;
    bool counted = false;
    bool logs_messages = false;
    const struct option_row options[] = {
        {"workload", OPTION_TEXT, (void *)&texts.workload, NULL},
        {"bin", OPTION_TEXT, (void *)&texts.bin, NULL},
        {"node-count", OPTION_U64, &test->node_count, &counted},
        {"nodes", OPTION_TEXT, (void *)&texts.nodes, NULL},
        {"node", OPTION_LIST, &texts.node, NULL},
        {"time-limit", OPTION_U64, &test->time_limit_s, NULL},
        {"rate", OPTION_TEXT, (void *)&texts.rate, NULL},
        {"concurrency", OPTION_TEXT, (void *)&texts.concurrency, NULL},
        {"latency", OPTION_U64, &test->latency_ms, NULL},
        {"latency-dist", OPTION_TEXT, (void *)&test->latency_dist, NULL},
        {"nemesis", OPTION_TEXT, (void *)&texts.nemesis, NULL},
        {"nemesis-interval", OPTION_TEXT, (void *)&texts.nemesis_interval, NULL},
        {"topology", OPTION_TEXT, (void *)&test->topology, NULL},
        {"consistency-models", OPTION_TEXT, (void *)&texts.models, NULL},
        {"availability", OPTION_TEXT, (void *)&texts.availability, NULL},
        {"key-count", OPTION_U64, &test->key_count, NULL},
        {"max-txn-length", OPTION_U64, &txn_length, NULL},
        {"max-writes-per-key", OPTION_U64, &test->writes_per_key, NULL},
        {"test-count", OPTION_U64, &test->test_count, NULL},
        {"log-stderr", OPTION_FLAG, &test->logs_stderr, NULL},
        {"log-net-send", OPTION_FLAG, &logs_messages, NULL},
        {"log-net-recv", OPTION_FLAG, &logs_messages, NULL},
        {"seed", OPTION_U64, &test->seed, NULL},
        {"set", OPTION_LIST, &test->sets, NULL},
        {"out", OPTION_RECORDING, (void *)&test->out, NULL},
        {"store", OPTION_TEXT, (void *)&test->store, NULL},
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    const char *words[WORDS_MAX + 1] = {NULL};
    lengthen(argc, argv);
    const bool valid = options_read(options, argc, argv, words, 1, WORDS_MAX) &&
                       (strcmp(words[0], "test") == 0 ||
                        errors_add("expected `test`, got '%s'; `%s report` shows a recorded run",
                                   words[0], shell_program())) &&
                       read_nodes(test, &texts, counted) && read_texts(test, &texts) &&
                       read_command(test, texts.bin, words + 1);
    free((void *)texts.node.items);
    if (valid && txn_length != SIM_TXN_PARTS_MAX) {
        errors_note("--max-txn-length has no effect: a transaction has up to %d parts",
                    SIM_TXN_PARTS_MAX);
    }
    if (valid && logs_messages) {
        errors_note(
            "--log-net-send and --log-net-recv have no effect: to list the messages, repeat "
            "the run with --out FILE.db --level trace");
    }
    return valid;
}

void maelstrom_release(struct maelstrom_test *test)
{
    free(test->command);
    free((void *)test->sets.items);
}
