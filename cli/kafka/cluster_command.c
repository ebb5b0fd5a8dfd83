/* The command line of `fallacy kafka`. */
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "cli/common/catalogue.h"
#include "cli/common/options.h"
#include "cli/kafka/import/survey.h"
#include "cli/kafka/plan/change.h"
#include "cli/kafka/sets.h"
#include "nodes/kafka/common/server.h"
#include "nodes/kafka/common/version.h"
#include "nodes/kafka/config/review.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "reports/story/result_json.h"
#include "scenarios/src/text/decode.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"

#define TEXT_MAX ((size_t)256 << 20)
#define INPUTS_MAX 1000

/* The text of a file, to be freed; NULL after a message. */
static char *read_text(const char *file)
{
    struct cluster_text all;
    FILE *stream = strcmp(file, "-") == 0 ? stdin : fopen(catalogue_file(file), "r");
    FILE *copy = cluster_text_begin(&all);
    char block[4096];
    size_t total = 0;
    for (size_t got;
         stream && total <= TEXT_MAX && (got = fread(block, 1, sizeof block, stream)) > 0;) {
        total += fwrite(block, 1, got, copy);
    }
    const char *why = !stream || ferror(stream) ? strerror(errno)
                      : total == 0              ? "the file is empty"
                      : total > TEXT_MAX        ? "larger than 256 MiB"
                                                : NULL;
    char *bytes = cluster_text_end(&all);
    char *text = why ? NULL : decode_text(bytes, &all.size_bytes, DECODE_GUESS);
    if (!text || strlen(text) != all.size_bytes) {
        errors_in(file, 0, "%s", why ? why : text ? "not a text file" : "out of memory");
        free(text);
        text = NULL;
    }
    if (stream && stream != stdin) {
        (void)fclose(stream);
    }
    free(bytes);
    return text;
}

/* ---- import -------------------------------------------------------------------------------- */

/* For a file that a compose file or a runbook names. Anything but a regular file might never end.
 */
static char *read_if_there(const char *file)
{
    struct stat status;
    if (stat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
        return NULL;
    }
    return status.st_size > 0 ? read_text(file) : cluster_alloc(1, 1);
}

/* True also if no file is given. */
static bool take_file(struct survey *s, const char *file, enum survey_format usual, const char *out)
{
    if (file && output_is_same(file, out)) {
        return errors_add("--out would replace the input %s", file);
    }
    char *text = file ? read_text(file) : NULL;
    return !file || (text && survey_read(s, file, text, usual));
}

/* A setting replaces that of all inputs, before topics inherit it. */
static bool take_set(struct survey *s, const char *set)
{
    char *value = survey_print(s, "%s", set);
    const char *key = strsep(&value, "=");
    if (value && survey_is_key(key)) {
        return survey_set(s, &(struct survey_pair){key, value, {"--set"}},
                          (struct survey_scope){SURVEY_ALL, SURVEY_GIVEN});
    }
    survey_note(&s->sets, survey_own(s, sets_with_path(set, 1)));
    return true;
}

static bool import(int argc, char **argv)
{
    const char *words[INPUTS_MAX] = {NULL};
    const char *topics = NULL, *racks = NULL, *groups = NULL, *properties = NULL;
    const char *version = NULL, *out = NULL;
    struct option_list sets = {0};
    const struct option_row options[] = {{"topics", OPTION_TEXT, &topics, NULL},
                                         {"racks", OPTION_TEXT, &racks, NULL},
                                         {"properties", OPTION_TEXT, &properties, NULL},
                                         {"groups", OPTION_TEXT, &groups, NULL},
                                         {"version", OPTION_TEXT, &version, NULL},
                                         {"out", OPTION_FILE, &out, NULL},
                                         {"set", OPTION_LIST, &sets, NULL},
                                         {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, words, 0, INPUTS_MAX)) {
        return false;
    }
    struct survey s = {.read_file = read_if_there};
    struct cluster c = {0};
    bool good = ((out && (words[0] || topics || properties)) ||
                 errors_add("import needs a FILE or --topics FILE, and --out CLUSTER.json")) &&
                take_file(&s, racks, SURVEY_RACKS, out) &&
                take_file(&s, topics, SURVEY_TOPICS, out) &&
                take_file(&s, groups, SURVEY_GROUPS, out) &&
                take_file(&s, properties, SURVEY_PROPERTIES, out);
    for (size_t i = 0; good && i < INPUTS_MAX; i++) {
        good = take_file(&s, words[i], SURVEY_UNKNOWN, out);
    }
    for (size_t i = 0; good && i < sets.count; i++) {
        good = take_set(&s, sets.items[i]);
    }
    free((void *)sets.items);
    char *text = good && survey_assemble(&s, &c, version) ? cluster_import(&c, &s) : NULL;
    good = text && output_write(out, text, strlen(text));
    if (good) {
        printf("Wrote %s: %u partition%s of %u topic%s on %u broker%s.\n", out, c.partition_count,
               SIM_PLURAL(c.partition_count), c.topic_count, SIM_PLURAL(c.topic_count),
               c.broker_count, SIM_PLURAL(c.broker_count));
    }
    free(text);
    cluster_release(&c);
    survey_release(&s);
    return good;
}

/* ---- what-if and plan ---------------------------------------------------------------------- */

/* Nothing with --json. */
static void print_summary(const struct cluster *c, const struct cluster_findings *findings)
{
    if (findings->json) {
        return;
    }
    gaps_print(&findings->gaps, stdout);
    uint32_t counts[CLUSTER_OFFLINE + 1] = {0};
    for (uint32_t i = 0; i < c->partition_count; i++) {
        counts[c->partitions[i].initial]++;
    }
    printf("%u partition%s of %u topic%s on %u broker%s, version %s", c->partition_count,
           SIM_PLURAL(c->partition_count), c->topic_count, SIM_PLURAL(c->topic_count),
           c->broker_count, SIM_PLURAL(c->broker_count),
           kafka_versions[cluster_controller(c)->settings[KAFKA_SET_VERSION].low]);
    if (cluster_release_of(c) > kafka_release(c->version)) {
        printf(" (standing in for %u.%u)", cluster_release_of(c) / 100,
               cluster_release_of(c) % 100);
    }
    if (counts[CLUSTER_SERVES] < c->partition_count) {
        printf("; at present %u have no leader, and %u refuse writes", counts[CLUSTER_OFFLINE],
               counts[CLUSTER_REFUSES]);
    }
    if (c->voters) {
        printf(".\n%u of %u controllers run on brokers: %s.\n", kafka_set_size(c->voters),
               c->voter_count, cluster_list_ids(c, c->voters, " ").text);
    } else {
        printf(". The results assume that the controllers, or ZooKeeper, keep their quorum.\n");
    }
}

static bool is_imported(const struct cluster *c)
{
    return cluster_controller(c)->settings[KAFKA_IMPORTED_IDS].low >= 0;
}

/* A line for each guess of the import, or NULL. */
static const char *assumptions_of(const struct cluster *c)
{
    return is_imported(c) ? c->scenario->source : NULL;
}

/* What the results leave out, and the guesses that they rest on. */
static void print_reservations(const struct cluster *c)
{
    const char *cause;
    const int fatal = cluster_fatal_for_groups(c, &cause);
    if (fatal > 0) {
        printf(
            "\n%s __consumer_offsets, so the results leave it out. With "
            "offsets.topic.replication.factor=%d, losing %d broker%s can stop consumer groups%s.\n",
            is_imported(c) ? "The import did not list" : "The scenario's topics do not include",
            (int)cluster_controller(c)->settings[KAFKA_CONTROLLER_OFFSETS_REPLICATION].low, fatal,
            SIM_PLURAL(fatal), cause);
    }
    cluster_print_lines(
        "\nThese results are not an all-clear until you have checked what the import assumed:\n",
        "  - ", assumptions_of(c));
}

/* Releases the findings' JSON. */
static bool print_json(const struct cluster *c, struct cluster_findings *findings)
{
    cJSON *json = findings->json;
    const char *imported = assumptions_of(c) ? assumptions_of(c) : "";
    char *copy = cluster_format("%s\n%s", imported, findings->assumptions), *rest = copy;
    cJSON_AddBoolToObject(json, "loss", findings->loss);
    cJSON_AddBoolToObject(json, "outage", findings->outage);
    cJSON_AddBoolToObject(json, "unfinished", findings->unfinished);
    gaps_json(&findings->gaps, json);
    cJSON *list = cJSON_AddArrayToObject(json, "assumptions");
    for (const char *line; (line = strtok_r(NULL, "\n", &rest));) {
        cJSON_AddItemToArray(list, cJSON_CreateString(line));
    }
    free(copy);
    findings->json = NULL;
    return result_json_print(json);
}

enum gate { GATE_LOSS, GATE_OUTAGE, GATE_ASSUMPTION, GATE_UNFINISHED, GATES };

/* Adds the conditions of one --fail-on. */
static bool read_gates(const char *text, bool gates[GATES])
{
    static const char *const names[] = {"loss", "outage", "assumption", "unfinished", NULL};
    char *copy = cluster_format("%s", text), *rest = copy;
    int gate = 0;
    while (rest && (gate = sim_name_index(names, strsep(&rest, ","))) >= 0) {
        gates[gate] = true;
    }
    free(copy);
    return gate >= 0 ||
           errors_add("--fail-on %s: expected loss, outage, assumption or unfinished, or "
                      "several between commas",
                      text);
}

/* A step without effect cannot hide harm, but input that was left out can. */
static int apply_gates(const struct cluster *c, const struct cluster_findings *findings,
                       const bool gates[GATES])
{
    bool hides = false;
    for (uint32_t i = 0; i < findings->gaps.count; i++) {
        hides |= gates[GATE_ASSUMPTION] ||
                 (memchr(gates, true, GATES) && findings->gaps.items[i].kind != GAP_NO_EFFECT);
    }
    const char *reason = gates[GATE_LOSS] && findings->loss       ? "acknowledged records are lost"
                         : gates[GATE_OUTAGE] && findings->outage ? "there is an outage"
                         : gates[GATE_UNFINISHED] && findings->unfinished ? "a move does not finish"
                         : gates[GATE_ASSUMPTION] && (assumptions_of(c) || *findings->assumptions)
                             ? "the results rest on assumptions"
                         : hides ? "a part was not tested"
                                 : NULL;
    if (reason) {
        (void)fflush(stdout);
        errors_note("--fail-on: %s", reason);
    }
    return reason ? EXIT_UNMET : EXIT_MET;
}

#define PLAN_OPTION_COUNT 5

struct plan_options {
    struct runbook_load load;
    const char *log_dirs, *partition_size, *record_size, *bandwidth; /* Or NULL. */
};

/* Leaves `value` alone if `text` is NULL. */
static bool read_quantity(const char *option, const char *text, enum units_class unit,
                          const char *greatest, uint64_t *value)
{
    char problem[UNITS_PROBLEM_MAX];
    uint64_t limit;
    (void)units_parse(greatest, unit, &limit, problem);
    return !text || (!units_parse(text, unit, value, problem) && *value > 0 && *value <= limit) ||
           errors_add("--%s %s: expected a number with a unit, above 0 and up to %s", option, text,
                      greatest);
}

/* A partition that the listing lacks is taken for as large as the largest, unless an option says
 * otherwise. */
static bool read_sizes(const struct cluster *c, const char *file, int64_t *sizes,
                       struct runbook_load *load)
{
    char *text = read_text(file);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        sizes[i] = -1;
    }
    const bool good = text && listing_read_sizes(c, file, text, sizes);
    int64_t largest = 0;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        largest = sizes[i] > largest ? sizes[i] : largest;
    }
    load->sizes = sizes;
    load->usual_bytes = load->knows_usual_bytes ? load->usual_bytes : (uint64_t)largest;
    free(text);
    return good;
}

static bool plan(struct cluster *c, const char *file, const struct plan_options *given, bool all,
                 struct cluster_findings *findings)
{
    struct runbook_load load = given->load;
    if (load.rate < 1 || load.rate > 1000000000) {
        return errors_add("--rate: expected 1 to 1000000000 records a second");
    }
    const struct cluster given_cluster = *c; /* Without the brokers that the runbook adds. */
    struct runbook runbook = {0};
    const struct runbook_files files = {catalogue_file(file), read_if_there};
    int64_t *sizes = cluster_alloc(c->partition_count, sizeof *sizes);
    char *text = NULL;
    bool good =
        read_quantity("record-size", given->record_size, UNITS_SIZE, "1GB", &load.record_bytes) &&
        read_quantity("bandwidth", given->bandwidth, UNITS_RATE, "1TB/s", &load.bandwidth) &&
        read_quantity("partition-size", given->partition_size, UNITS_SIZE, "32TiB",
                      &load.usual_bytes) &&
        (!given->log_dirs || read_sizes(c, given->log_dirs, sizes, &load)) &&
        (text = read_text(file)) &&
        (runbook_read(&runbook, c, text, &files) || cluster_complain(c, file));
    if (good) {
        runbook_find_gaps(&runbook, c, &load, &findings->gaps);
        print_summary(&given_cluster, findings);
        good = runbook_plan(&runbook, c, &load, all, findings) || cluster_complain(c, file);
    }
    runbook_release(&runbook);
    free(sizes);
    free(text);
    return good;
}

static int examine(int argc, char **argv, bool plans)
{
    const char *words[2];
    struct option_list sets = {0}, fail_on = {0};
    struct plan_options given = {
        .load = {
            .rate = 1000, .record_bytes = 1000, .bandwidth = 125000000, .usual_bytes = 1000000000}};
    bool all = false, json = false, gates[GATES] = {false};
    const struct option_row options[] = {
        {"rate", OPTION_U64, &given.load.rate, &given.load.knows_rate},
        {"log-dirs", OPTION_TEXT, &given.log_dirs, NULL},
        {"partition-size", OPTION_TEXT, &given.partition_size, &given.load.knows_usual_bytes},
        {"record-size", OPTION_TEXT, &given.record_size, &given.load.knows_record_bytes},
        {"bandwidth", OPTION_TEXT, &given.bandwidth, &given.load.knows_bandwidth},
        {"all", OPTION_FLAG, &all, NULL},
        {"set", OPTION_LIST, &sets, NULL},
        {"json", OPTION_FLAG, &json, NULL},
        {"fail-on", OPTION_LIST, &fail_on, NULL},
        {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(plans ? options : options + PLAN_OPTION_COUNT, argc, argv, words, 1 + plans,
                      1 + plans)) {
        return EXIT_INPUT;
    }
    struct scenario scenario = {0};
    struct cluster c = {0};
    struct cluster_findings findings = {.json = json ? cJSON_CreateObject() : NULL};
    bool good = sets_place(words[0], &sets) && sets_load(&c, &scenario, words[0], &sets);
    for (size_t i = 0; good && i < fail_on.count; i++) {
        good = read_gates(fail_on.items[i], gates);
    }
    if (good) {
        cluster_find_gaps(&c, &findings.gaps);
        sets_find_idle(&c, &sets, plans, &findings.gaps);
    }
    sets_release(&sets);
    free((void *)fail_on.items);
    if (good && plans) {
        good = plan(&c, words[1], &given, all, &findings);
    } else if (good) {
        cluster_find_idle_losses(&c, &findings.gaps);
        print_summary(&c, &findings);
        cluster_what_if(&c, all, &findings);
    }
    if (good && !json) {
        cluster_print_lines("\nThe figures of the steps rest on these assumptions:\n", "  - ",
                            findings.assumptions);
        print_reservations(&c);
    }
    const char *cause;
    if (good && cluster_fatal_for_groups(&c, &cause) == 1) { /* See print_reservations(). */
        SIM_APPEND(findings.assumptions,
                   "No consumer group is assumed to run, because one lost broker can stop "
                   "__consumer_offsets%s.\n",
                   cause);
    }
    if (good && json) {
        good = print_json(&c, &findings);
    }
    const int code = good ? apply_gates(&c, &findings, gates) : EXIT_INPUT;
    cJSON_Delete(findings.json);
    cluster_release(&c);
    scenario_release(&scenario);
    return code;
}

int command_kafka(int argc, char **argv)
{
    const struct command *part = command_part(command_find(argv[0]), argc > 1 ? argv[1] : NULL);
    const char *verb = part ? argv[1] : "";
    if (!part) {
        const struct option_row none[] = {{NULL, OPTION_FLAG, NULL, NULL}};
        if (argc < 2 || *argv[1] != '-' || options_read(none, 2, argv, &verb, 0, 1)) { /* --help */
            errors_add("expected import, what-if, plan or verify; see fallacy help kafka");
        }
        return EXIT_INPUT;
    }
    argv[1] = (char *)part->name; /* options_read() finds the help by it. */
    if (strcmp(verb, "import") == 0) {
        return import(argc - 1, argv + 1) ? EXIT_MET : EXIT_INPUT;
    }
    return strcmp(verb, "verify") == 0 ? command_kafka_verify(argc - 1, argv + 1)
                                       : examine(argc - 1, argv + 1, strcmp(verb, "plan") == 0);
}
