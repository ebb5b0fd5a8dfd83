/* Fuzzes the inputs of `fallacy kafka import` and `plan`. A form feed separates two files. */
#include <stdlib.h>

#include "cli/kafka/import/survey.h"
#include "cli/kafka/plan/change.h"
#include "nodes/kafka/common/server.h"
#include "reports/base/errors.h"
#include "scenarios/src/text/decode.h"
#include "tests/fuzz/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

/* The real functions keep every message until the program ends. */
static uint32_t error_count;

bool errors_in(const char *file, uint32_t line, const char *format, ...)
{
    error_count++;
    return false;
}

bool errors_add(const char *format, ...)
{
    return errors_in(NULL, 0, "%s", format);
}

bool errors_no_memory(void)
{
    abort();
}

static char *no_file(const char *file)
{
    return NULL;
}

static const char *second_file;

static char *read_second_file(const char *file)
{
    return strdup(second_file);
}

/* Nine brokers in three zones, and a topic on them. */
static void make_cluster(struct cluster *c, const struct scenario *scenario)
{
    *c = (struct cluster){.scenario = scenario, .version = KAFKA_KRAFT_3_6, .hands_over = true};
    c->rules = kafka_rules(c->version);
    REQUIRE(cluster_read_racks(c, "1 a\n2 b\n3 c\n4 a\n5 b\n6 c\n7 a\n8 b\n9 c\n"));
    struct cluster_topic *topic = cluster_add_topic(c, "events");
    topic->count = 24;
    topic->min_isr = 2;
    for (uint32_t i = 0; i < topic->count; i++) {
        struct kafka_assignment a = {0};
        for (uint32_t n = 0; n < 3; n++) {
            REQUIRE(kafka_assign(&a, (int32_t)((i + n) % 9)));
        }
        cluster_add_partition(c, i, &a);
        c->partitions[i].complete = a.set;
    }
}

/* The first file is a runbook. The second is its reassignment, and has the sizes. */
static void fuzz_plan(const char *text)
{
    static struct runbook runbook;
    static struct sim_plan_node node = {.settings = {[KAFKA_SET_CONTROLLERS] = {-1, -1}}};
    static struct sim_plan_group group = {.node_count = 1};
    static const struct scenario scenario = {.plan = {.nodes = &node, .groups = &group}};
    char *first = strdup(text), *rest = first;
    (void)strsep(&rest, "\f");
    second_file = rest ? rest : first;
    struct cluster c;
    int64_t sizes[24];
    make_cluster(&c, &scenario);
    memset(sizes, -1, sizeof sizes);
    error_count = 0;
    const bool has_sizes = listing_read_sizes(&c, "sizes", second_file, sizes);
    REQUIRE(has_sizes == (error_count == 0));
    const bool good =
        runbook_read(&runbook, &c, first, &(struct runbook_files){"steps", read_second_file});
    REQUIRE(good || *c.problem);
    const struct runbook_load load = {1000, 1000, 125000000, sizes, .usual_bytes = 1000000};
    struct cluster after = cluster_fork(&c);
    for (uint32_t i = 0; good && i < runbook.count; i++) {
        struct cluster before = cluster_fork(&after);
        struct change_cost cost = {0};
        (void)runbook_apply(&after, &runbook.steps[i]);
        if (runbook.steps[i].change) {
            change_cost_init(&cost, runbook.steps[i].change, &before, &after, &load);
            REQUIRE(cost.bytes_between_zones <= cost.bytes);
        }
        change_cost_release(&cost);
        free(before.partitions);
    }
    free(after.partitions);
    runbook_release(&runbook);
    cluster_release(&c);
    free(first);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
    struct survey s = {.read_file = no_file};
    struct cluster c = {0};
    char *text = decode_text((const char *)data, &size_bytes, DECODE_GUESS);
    bool good = true;
    REQUIRE(text);
    fuzz_plan(text);
    error_count = 0;
    for (char *rest = text, *part; good && (part = strsep(&rest, "\f"));) {
        good = !*part || survey_read(&s, part, strdup(part), SURVEY_UNKNOWN);
    }
    good = good && survey_assemble(&s, &c, NULL);
    REQUIRE(good == (error_count == 0));
    REQUIRE(!good || (c.broker_count > 0 && c.partition_count > 0));
    cluster_release(&c);
    survey_release(&s);
    free(text);
    return 0;
}
