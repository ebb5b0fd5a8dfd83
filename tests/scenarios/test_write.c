/* The writer is the loader's inverse: a written plan loads as the same plan. */
#include "nodes/registry.h"
#include "scenarios/src/write/write.h"
#include "tests/support/scenarios.h"

/* Write a scenario, load it again, and compare; writing it again must give the same text. Releases
 * it. */
static void expect_same(const char *file, struct scenario first)
{
    struct scenario second;
    const struct scenario_words words = {first.title, first.why, first.lesson, first.source,
                                         first.answer};
    const char *problem = NULL;
    char *text = scenario_write(&first.plan, &words, &problem);
    cr_assert_not_null(text, "%s: %s", file, problem);
    must_parse(&second, text);
    size_t size;
    size_t size_again;
    uint8_t *bytes = plan_bytes(&first.plan, &size);
    uint8_t *again = plan_bytes(&second.plan, &size_again);
    cr_expect(size == size_again && memcmp(bytes, again, size) == 0, "%s: another plan:\n%s", file,
              text);
    char *text_again = scenario_write(&second.plan, &words, &problem);
    cr_expect_str_eq(text_again, text, "%s", file);
    free(text_again);
    free(bytes);
    free(again);
    free(text);
    scenario_release(&first);
    scenario_release(&second);
}

static void expect_same_file(const char *file)
{
    struct scenario s;
    must_load(&s, file, NULL, 0);
    expect_same(file, s);
}

static size_t expect_same_catalogue(bool of_libraft)
{
    FILE *golden = fopen("tests/golden/hashes.txt", "r");
    cr_assert(golden, "tests run in the project's folder");
    char line[400];
    size_t count = 0;
    while (fgets(line, sizeof line, golden)) {
        char *end = strchr(line, ' ');
        if (!end || strncmp(line, "scenarios/", 10) != 0) {
            continue; /* The golden hash of the selftest. */
        }
        *end = '\0';
        if ((strstr(line, "libraft/") != NULL) != of_libraft) {
            continue;
        }
        expect_same_file(line);
        count++;
    }
    (void)fclose(golden);
    return count;
}

/* Every scenario of the catalogue can be written. */
Test(write, is_the_inverse_of_loading_for_the_catalogue, .timeout = 60)
{
    const size_t count = expect_same_catalogue(false);
    cr_expect_gt(count, 10);
}

Test(write, is_the_inverse_of_loading_for_libraft, .timeout = 60)
{
    if (!node_registry_find("libraft")) {
        cr_skip_test("built without libraft");
    }
    const size_t count = expect_same_catalogue(true);
    cr_expect_gt(count, 0);
}

/* So is a scenario with every key there is. */
Test(write, is_the_inverse_of_loading_for_every_key)
{
    expect_same_file("tests/fuzz/every_key.json");
}

/* So is one with several groups, whose selectors name the group to choose from. */
Test(write, is_the_inverse_of_loading_for_several_groups)
{
    struct scenario s;
    must_parse(&s, HEAD "\"nodes\": [{\"kind\": \"raft\", \"name\": \"a\", \"count\": 3},"
                        "{\"kind\": \"echo\", \"name\": \"e\", \"count\": 2},"
                        "{\"kind\": \"raft\", \"name\": \"b\", \"count\": 3}],\"faults\": ["
                        "{\"at\": \"1s\", \"crash\": [\"leader\", \"minority:e\"]},"
                        "{\"when\": {\"fact\": \"term\", \"is\": 2}, \"pause\": \"any:e\"},"
                        "{\"at\": \"2s\", \"command\": {\"of\": \"follower:b\", \"name\": "
                        "\"campaign\"}}]}");
    expect_same("several groups", s);
    must_parse(&s, HEAD "\"nodes\": [{\"kind\": \"raft\", \"name\": \"a\", \"count\": 3},"
                        "{\"kind\": \"raft\", \"name\": \"b\", \"count\": 3}],"
                        "\"checks\": [\"all\", \"b.linearizable\"],"
                        "\"expect\": {\"log_matching\": \"holds\", \"a.term_monotonic\": "
                        "\"violated\", \"b.log_matching\": \"sometimes\"}}");
    expect_same("checks of several groups", s);
    must_parse(&s,
               HEAD "\"topology\": {\"zones\": [\"x\", \"y\"]}, \"nodes\": [{\"kind\": \"raft\", "
                    "\"name\": \"a\", \"zone\": \"x\"}, {\"kind\": \"raft\", \"name\": \"b\", "
                    "\"zone\": \"y\"}], \"clients\": [{\"target\": \"b\", \"zone\": \"y\"}], "
                    "\"expect\": {\"b.write_outage_max\": \"<= 1.5s\", \"zone:y.acked\": 0}}");
    expect_same("bounds", s);
}

/* If the format cannot express a plan, the writer reports an error. */
Test(write, tells_what_the_format_cannot_say)
{
    struct scenario s;
    must_load(&s, "scenarios/raft/leader_isolated_then_healed.json", NULL, 0);
    const struct scenario_words words = {.title = s.title, .why = s.why};
    const char *problem = NULL;
    s.plan.nodes[1].bugs = 1;
    cr_expect_null(scenario_write(&s.plan, &words, &problem));
    cr_expect_not_null(strstr(problem, "different settings"));
    scenario_release(&s);
}

#define RANGED(range) HEAD RAFT ", \"faults\": [{\"at\": \"" range "\", \"crash\": \"n1\"}]}"

Test(write, keeps_a_range_as_the_time_of_a_fault)
{
    struct scenario s;
    must_parse(&s, RANGED("1s..3s"));
    size_t size_bytes;
    uint8_t *bytes = plan_bytes(&s.plan, &size_bytes);
    struct sim_plan read;
    cr_assert_eq(sim_plan_read(&read, bytes, size_bytes, node_registry_find), SIM_OK);
    cr_expect_eq(read.faults[0].spread_ns, 2 * SIM_S);
    sim_plan_release(&read);
    free(bytes);
    expect_same("a range", s);
}
