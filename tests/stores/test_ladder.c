/* The stores from consensus down to causal consistency, the clocks, and the labs that compare
 * systems. */
#include "tests/support/command_line.h"

#include <stdarg.h>

#define LADDER "scenarios/consistency/ladder.json"
#define REGIONS "scenarios/pacelc/five_regions.json"
#define COUNT(array) (sizeof(array) / sizeof *(array))

TestSuite(ladder, .init = make_folder, .fini = remove_folder, .timeout = 120);

/* Valid until the next call. */
__attribute__((format(printf, 1, 2))) static const char *words(const char *format, ...)
{
    static char text[600];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    return text;
}

/* Reduce tables in the output to words that single spaces separate. */
static void squeeze_output(void)
{
    char *to = output;
    for (const char *from = output; *from; from++) {
        if (from[0] != ' ' || from[1] != ' ') {
            *to++ = *from;
        }
    }
    *to = '\0';
}

static const struct {
    const char *name, *check, *script, *profile;
    int seeds;
} bugs[] = {
    {"R52_accepted_value_ignored", "agreement", "bugs/R52_accepted_value_ignored",
     "bugs/swarm_paxos", 3},
    {"R52_promise_not_persisted", "agreement", "bugs/R52_promise_not_persisted", "bugs/swarm_paxos",
     3},
    {"R53_one_ballot_variable", "agreement", "bugs/R53_one_ballot_variable",
     "bugs/swarm_epaxos_recovery", 10},
    {"R54_recovery_without_disk", "agreement", "bugs/R54_recovery_without_disk", "bugs/swarm_paxos",
     3},
    {"R55_quorums_do_not_intersect", "agreement", "bugs/R55_quorums_do_not_intersect",
     "bugs/swarm_paxos", 3},
    {"tail_reads_without_lease", "linearizable", "consistency/removed_tail_reads_the_past",
     "bugs/swarm_chain_partitions", 10},
};

/* The catalogue runs each script with its bug. */
Test(ladder, scripts_pass_without_their_bugs)
{
    for (size_t i = 0; i < COUNT(bugs); i++) {
        EXPECT_EXIT(0, words("run scenarios/%s.json --set 'nodes[0].bugs=[]' --set expect.%s=holds",
                             bugs[i].script, bugs[i].check));
    }
}

Test(ladder, random_faults_find_each_bug_and_nothing_without_it)
{
    for (size_t i = 0; i < COUNT(bugs); i++) {
        EXPECT_EXIT(0, words("sweep scenarios/%s.json --jobs 1 --seeds 1..%d", bugs[i].profile,
                             bugs[i].seeds));
        EXPECT_EXIT(
            0, words("lab scenarios/%s.json --jobs 1 --seeds 1..%d --vary 'nodes[0].bugs=[\"%s\"]'",
                     bugs[i].profile, bugs[i].seeds, bugs[i].name));
        EXPECT_SAYS(words("%s: violated in", bugs[i].check));
    }
}

Test(ladder, stores_keep_their_models_under_random_faults_at_several_sizes)
{
    static const char *const profiles[] = {
        "consensus/swarm_multi_paxos",  "consensus/swarm_epaxos",   "consistency/swarm_chain",
        "consistency/swarm_sequential", "consistency/swarm_causal", "clocks/swarm_clocks"};
    for (size_t i = 0; i < COUNT(profiles); i++) {
        for (int count = 3; count <= 5; count++) {
            EXPECT_EXIT(
                0, words("sweep scenarios/%s.json --jobs 1 --seeds 1..4 --set 'nodes[0].count=%d'",
                         profiles[i], count));
        }
    }
}

Test(ladder, the_checks_of_clocks_accept_and_reject)
{
    EXPECT_EXIT(0, "run scenarios/clocks/order_without_time.json --set "
                   "'nodes[0].bugs=[\"receipt_not_merged\"]' --set 'nodes[0].config.resolution=1s'"
                   " --set expect.lamport_order=violated --set expect.vector_order=violated --set "
                   "expect.interval_tree_order=violated"
                   " --set expect.hybrid_order=violated --set expect.wall_clock_order=holds");
    EXPECT_EXIT(0,
                "run scenarios/clocks/naive_hybrid_clock_runs_away.json --set 'nodes[0].bugs=[]' "
                "--set expect.hybrid_bounds=holds --set expect.hybrid_lead_max=0s..0s");
    EXPECT_EXIT(1,
                "run scenarios/clocks/awaited_offsets_follow_causes.json --set "
                "'nodes[0].config.partitions=2'",
                "its offset is not smaller");
    EXPECT_EXIT(0, "run scenarios/clocks/logical_clocks_keep_updates.json --set "
                   "'nodes[0].config.timestamps=lamport'");
}

/* Each system expects the latencies that follow from the table of round trips. */
Test(ladder, placement_latencies_are_within_a_millisecond)
{
    EXPECT_EXIT(0, "lab " REGIONS " --jobs 1 --seeds 1..1", "multi_paxos", "epaxos", "1/1");
    cr_expect_null(strstr(output, "0/1"), "%s", output);
}

Test(ladder, separates_the_stores_and_shows_counter_examples)
{
    EXPECT_EXIT(0, "lab " LADDER " --jobs 1 --seeds 1..2",
                "not linearizable: seed 1, 2 operations");
    squeeze_output();
    EXPECT_SAYS(" epaxos yes yes yes yes yes yes yes yes ");
    EXPECT_SAYS(" sequential no (2) yes yes yes yes yes yes yes ");
    EXPECT_SAYS(" causal_sticky no (2) no (2) yes yes ");
}

Test(ladder, a_model_that_no_store_violates_is_vacuous)
{
    EXPECT_EXIT(0, "lab " LADDER " --jobs 1 --seeds 1..1 --vary system=raft,sequential");
    squeeze_output();
    EXPECT_SAYS(" raft yes vacuous ");
    EXPECT_EXIT(0, "lab " LADDER " --seeds 1..1 --vary system=sequential --json", "\"example\"");
}

Test(ladder, pacelc_classes_are_measured)
{
    EXPECT_EXIT(0, "lab scenarios/pacelc/classify.json --jobs 1 --seeds 1..1", "megastore: PC/EC;",
                "kafka_acks_all: PC/EC;", "kafka_acks_1: PA*/EL DIFFERS", "cops: PA/EL;",
                "cassandra_one: PA/EL;", "pnuts: PA*/EL DIFFERS from the published PC/EL");
}

Test(ladder, bad_input_is_refused)
{
    EXPECT_EXIT(2, "run " LADDER " --set system=epaxoss", "did you mean \"epaxos\"");
    EXPECT_EXIT(2, "run " LADDER " --set 'systems[1].name=raft'", "another system has this name");
    EXPECT_EXIT(2, "run " LADDER " --set report=leader", "$.report");
    EXPECT_EXIT(2, "run " LADDER " --set system=chain --set 'nodes[0].count=13'", "at most 12");
    EXPECT_EXIT(2, "run " LADDER " --set system=causal --set 'clients[0].operations.cas=1'",
                "need consensus");
    EXPECT_EXIT(2, "run " LADDER " --set system=epaxos --set 'clients[0].operations.txn=1'",
                "cannot use txn");
    EXPECT_EXIT(
        2, "run " REGIONS " --set 'nodes[0].config.phase1_quorum=6' --set system=flexible_paxos",
        "can never be reached");
}

#define CLASSIFY "lab scenarios/pacelc/classify.json --jobs 1 --seeds 1..1 "

Test(ladder, pacelc_shows_staleness_dollars_and_losses)
{
    EXPECT_EXIT(0, CLASSIFY "--vary system=cops,cassandra_one,zookeeper", "stale t", "dollars");
    squeeze_output();
    EXPECT_SAYS(" cops - PA/EL 100.00 % 100.00 % 100.00 % 100.00 % 0 ");
    EXPECT_SAYS(" zookeeper - PA*/EL 0.00 % 0.00 % 100.00 % 100.00 % 0 ");
    EXPECT_SAYS(" PA/EL PA/EL 100.00 % 100.00 % 100.00 % 100.00 % 0 ");
}

Test(ladder, pacelc_needs_a_partition_while_the_clients_work)
{
    EXPECT_EXIT(2, CLASSIFY "--set 'clients[0].start=52s' --set 'clients[0].stop=60s'",
                "needs a partition");
    EXPECT_EXIT(2, CLASSIFY "--set 'faults=[]'", "needs a partition");
}

Test(ladder, systems_are_checked_and_their_warnings_are_shown)
{
    EXPECT_EXIT(2, CLASSIFY "--set 'systems[0].published=banana'", "PACELC class");
    EXPECT_EXIT(2, CLASSIFY "--set 'systems[0].name=\"a\\nb\"'", "on one line");
    EXPECT_EXIT(2, CLASSIFY "--set 'systems[0].set.system=riak'", "cannot choose another");
    EXPECT_EXIT(0,
                "lab scenarios/cap/new_value_then_old_value.json --set nodes[0].config.r=1 --seeds "
                "1..1 --set 'systems=[{\"name\": \"a\", \"set\": {}}]'",
                "system=a\nWarning: ", "1 cell, 1 run in");
}
