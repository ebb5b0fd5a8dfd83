/* `fallacy maelstrom test`, and what Maelstrom's programs rely on. One program in Python serves all
 * workloads, and its arguments plant bugs: without python3 the tests are skipped. */
#include <criterion/criterion.h>
#include <ctype.h>
#include <stdlib.h>

#include "nodes/process/dialect.h"
#include "tests/support/command_line.h"

#define NODE "tests/plugins/maelstrom_node.py"
#define TEST "maelstrom test --store $D --seed 1 --time-limit 2 --rate 100 --bin " NODE " "
#define ONE TEST "--node-count 1 --concurrency 2 "
#define TWO TEST "--node-count 2 "
/* A scenario without the setting `maelstrom`. */
#define PLAIN "run nodes/process/example/gossip.json --trust --set duration=1s --set expect={} "
#define PLAIN_ONE(operations, arguments)                                                           \
    PLAIN "--set faults=[] --set nodes[0].count=1 --set 'clients[0].operations=" operations        \
          "' --set 'nodes[0].config.command=" NODE " " arguments "' "

/* The output without its wrapping and alignment. */
static const char *squeezed(void)
{
    char *to = output;
    for (const char *at = output; *at; at++) {
        if (!isspace((unsigned char)*at) || !isspace((unsigned char)at[1])) {
            *to++ = *at;
        }
    }
    *to = '\0';
    return output;
}
#undef EXPECT_SAYS
#define EXPECT_SAYS(words)                                                                         \
    cr_expect(strstr(squeezed(), words), "expected '%s' in:\n%s", words, output)

static void begin(void)
{
    if (system("python3 -c pass 2>/dev/null") != 0) { /* NOLINT(cert-env33-c) */
        cr_skip_test("python3 is missing");
    }
    make_folder();
}

TestSuite(maelstrom, .init = begin, .fini = remove_folder);

/* The program asserts that values are small, that an echo is a string, and that polls and commits
 * stay within their logs. Its empty lists are null, its ids have 63 bits, and the first node
 * answers requests that the second got. */
Test(maelstrom, a_correct_program_passes_every_workload)
{
    static const char *const workloads[] = {"echo",   "unique-ids",      "broadcast",
                                            "g-set",  "g-counter",       "pn-counter",
                                            "lin-kv", "txn-list-append", "txn-rw-register"};
    for (size_t i = 0; i < sizeof workloads / sizeof *workloads; i++) {
        char line[300];
        (void)snprintf(line, sizeof line, TWO "-w %s %s", workloads[i], workloads[i]);
        EXPECT_EXIT(0, line, "Everything looks good!");
    }
    EXPECT_EXIT(0, ONE "-w kafka kafka --availability total", "Everything looks good!");
    EXPECT_EXIT(
        0, ONE
        "-w txn-list-append txn-list-append --consistency-models read-uncommitted,serializable");
}

/* The final polls name only logs that exist. */
Test(maelstrom, a_program_may_fail_polls_of_unknown_logs)
{
    EXPECT_EXIT(0, ONE "-w kafka kafka needs_logs");
}

Test(maelstrom, messages_that_circulate_end_the_run)
{
    EXPECT_EXIT(2, TWO "-w broadcast broadcast circulates", "pass messages around without end");
}

Test(maelstrom, wrong_results_are_invalid)
{
    EXPECT_EXIT(1, ONE "-w echo echo shouts", "violated echoed", "Analysis invalid!");
    EXPECT_EXIT(1, ONE "-w unique-ids unique-ids repeats", "(4611686018427387904)");
    EXPECT_EXIT(1, TWO "-w g-set g-set alone", "still lacks");
    EXPECT_EXIT(1, ONE "-w g-counter g-counter counts_again", "violated counted");
    EXPECT_EXIT(1, TWO "-w lin-kv lin-kv alone", "violated linearizable");
    EXPECT_EXIT(1, TWO "-w txn-rw-register txn-rw-register alone", "violated strict_serializable");
    EXPECT_EXIT(
        1, ONE "-w txn-list-append txn-list-append reverses --consistency-models read-uncommitted",
        "G0");
}

Test(maelstrom, wrong_logs_are_invalid)
{
    EXPECT_EXIT(1, TWO "-w kafka kafka", "holds both message");
    EXPECT_EXIT(1, ONE "-w kafka kafka skips", "but not offset");
    EXPECT_EXIT(1, ONE "-w kafka kafka doubles", "at both offset");
    EXPECT_EXIT(1, ONE "-w kafka kafka withholds", "no poll has returned");
    EXPECT_EXIT(1, ONE "-w kafka kafka one_log", "a poll names several logs");
}

Test(maelstrom, malformed_answers_are_invalid)
{
    EXPECT_EXIT(1, ONE "-w echo echo wrong_type", "an answer of the wrong type");
    EXPECT_EXIT(1, ONE "-w echo echo extra_field", "an unknown field");
    EXPECT_EXIT(1, ONE "-w kafka kafka fraction", "an invalid answer");
    EXPECT_EXIT(1, ONE "-w txn-rw-register txn-rw-register other_key", "another transaction");
}

/* Error 10 fails one operation; Maelstrom demands that some of each type succeed. */
Test(maelstrom, an_unsupported_request_does_not_end_the_run)
{
    EXPECT_EXIT(1, ONE "-w lin-kv lin-kv cas", "no cas succeeded", "error 10 or 12");
    EXPECT_EXIT(1, PLAIN_ONE("{\"echo\": 1}", "echo echo"), "error 10 or 12", "nothing failed");
}

/* Some of the cas fail. */
Test(maelstrom, availability_is_a_limit)
{
    EXPECT_EXIT(1, ONE "-w lin-kv lin-kv --availability total", "violated ok_share");
    EXPECT_EXIT(0, ONE "-w lin-kv lin-kv --availability 0.5");
}

/* The program sends each broadcast once. */
Test(maelstrom, a_partition_drops_messages_and_spares_the_clients)
{
    EXPECT_EXIT(1, TWO "-w broadcast broadcast --nemesis partition", "still lacks",
                "ok-fraction 1.0000");
}

Test(maelstrom, a_run_on_streams_says_that_nothing_was_dropped)
{
    EXPECT_EXIT(0, PLAIN "--set duration=4s", "\"transport\": \"datagram\"");
}

/* Half of the operations are broadcasts, each with one message, which takes 100 ms. */
Test(maelstrom, it_reports_messages_and_stable_latencies)
{
    EXPECT_EXIT(0, TWO "-w broadcast broadcast --latency 100 --rate 500", "msgs-per-op servers 0.",
                "max 99 ms");
    const double servers = strtod(strstr(output, "servers ") + strlen("servers "), NULL);
    cr_expect(servers > 0.45 && servers < 0.55, "%f", servers);
}

Test(maelstrom, run_repeats_the_stored_scenario)
{
    char hash[sizeof "hash 0123456789abcdef"];
    EXPECT_EXIT(0, TWO "-w echo echo --nemesis partition --latency 5 --latency-dist exponential",
                "Seed 1, scenario", "To repeat this run:");
    (void)snprintf(hash, sizeof hash, "%s", strstr(output, "hash "));
    EXPECT_EXIT(0, "run $D/echo-*.json --trust", hash);
}

Test(maelstrom, a_nemesis_without_a_link_to_cut_is_no_all_clear)
{
    EXPECT_EXIT(2, TWO "-w echo echo --node-count 1 --nemesis partition", "Not tested: the fault",
                "The result is unknown");
}

Test(maelstrom, nodes_are_named_and_arranged_as_in_maelstrom)
{
    cr_assert_eq(setenv("GREETING", "hello", 1), 0);
    EXPECT_EXIT(
        0, (TEST "-w broadcast broadcast --rate 0 --log-stderr --node-count 5 --topology tree3"),
        "n0 ['n1', 'n2', 'n3'] hello", "n1 ['n0', 'n4']", "n4 ['n1']");
    EXPECT_EXIT(0, TEST "-w broadcast broadcast --rate 0 --log-stderr --topology tree",
                "n2 ['n1', 'n4', 'n5']");
}

Test(maelstrom, bad_arguments_have_maelstroms_exit_code)
{
    EXPECT_EXIT(254, "maelstrom test -w echo", "--bin is missing");
    EXPECT_EXIT(254, "maelstrom test --bin README.md", "not an executable file");
    EXPECT_EXIT(254, "maelstrom serve", "expected `test`");
    EXPECT_EXIT(254, TEST "-w ecko", "echo, g-counter");
    EXPECT_EXIT(254, TEST "--concurrency 2m", "such as 4 or 2n");
    EXPECT_EXIT(254, TEST "--nodes n1,n3", "expected n2");
    EXPECT_EXIT(254, TEST "--nemesis kill", "one of partition");
    EXPECT_EXIT(254, TEST "--availability 2", "from 0 to 1");
    EXPECT_EXIT(254, TEST "--consistency-models cursor-stability", "read-committed");
    EXPECT_EXIT(255, TEST "--store $D/no/such", "cannot be written");
}

/* ---- Scenarios without the setting `maelstrom` ------------------------------------------------
 */

Test(maelstrom, a_counter_that_is_right_in_passing_is_wrong)
{
    EXPECT_EXIT(1, PLAIN_ONE("{\"increment\": 1}", "g-counter counts_again") "--set settle=10s",
                "violated counted");
    EXPECT_EXIT(0, PLAIN_ONE("{\"increment\": 1}", "g-counter") "--set settle=10s");
}

Test(maelstrom, polls_and_commits_stay_within_the_log)
{
    EXPECT_EXIT(0, PLAIN_ONE("{\"poll\": 1, \"commit_offsets\": 1}", "kafka"), " ok (");
}

Test(maelstrom, operations_wait_until_the_program_has_started)
{
    EXPECT_EXIT(0, PLAIN_ONE("{\"generate\": 1}",
                             "unique-ids starts_slowly") "--set 'expect={\"ok_share\": \">= "
                                                         "100%\", \"unique_ids\": \"holds\"}'");
}

/* ---- Numbers ----------------------------------------------------------------------------------
 */

Test(maelstrom, long_integers_keep_their_digits)
{
    static const char text[] =
        "{\"a\\\"-1\":[1.5,\"2\",9007199254740993,{\"3\":-9223372036854775807}],\"b\":7}";
    cJSON *parsed = body_parse(text, strlen(text));
    char *printed = cJSON_PrintUnformatted(parsed);
    int64_t value;
    cr_expect_str_eq(printed, text);
    cr_expect_not(body_integer(cJSON_GetArrayItem(parsed->child, 0), &value));
    cr_assert(body_integer(cJSON_GetArrayItem(parsed->child, 2), &value));
    cr_expect_eq(value, INT64_C(9007199254740993));
    cJSON_free(printed);
    cJSON_Delete(parsed);
}

Test(maelstrom, small_values_name_the_sequence_the_part_and_the_client)
{
    cr_expect_eq(dialect_value(UINT64_C(3) << 48 | UINT64_C(25) << 32 | 17), 173025);
    cr_expect_eq(dialect_value(7), 7);
}
