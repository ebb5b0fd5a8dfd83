/* `hunt`, `shrink --test`, and `sweep` of regression tests. */
#include "tests/support/command_line.h"

TestSuite(hunt, .init = make_folder, .fini = remove_folder);

#define BUG "--set 'nodes[0].bugs=[\"R07_ack_before_fsync\"]' "
#define NO_BUG "--set 'nodes[0].bugs=[]' "
#define QUICK "--jobs 1 --out $D/out "

static void write_system(const char *text)
{
    char command[1000];
    (void)snprintf(command, sizeof command, "echo '%s' >$D/s.json", text);
    shell(command);
}

#define RAFT "{\"nodes\": [{\"kind\": \"raft\"}]}"

Test(hunt, saves_a_test_that_fails_only_with_the_bug)
{
    /* A stand-in for the built page. */
    setenv("FALLACY_PAGE", folder, 1);
    shell("cd $D && echo '<body><!--fallacy:data--></body>' >page.html && echo ' echo ' >kinds.txt "
          "&& echo module >simulator.wasm.zlib");
    write_system(RAFT);
    cr_expect_eq(fallacy("hunt $D/s.json " BUG QUICK "--seeds 1..1 --budget 1000000 --json "
                         "--set 'checks=[\"commit_durable_quorum\"]'"),
                 1);
    EXPECT_SAYS("\"cpu_s\"");
    EXPECT_SAYS("\"test\"");
    shell("test -s $D/out/*.html && test -s $D/out/*.txt && test -s $D/out/shrunk/*.json");
    EXPECT_EXIT(1, "sweep $D/out --set seed=500 --junit $D/r.xml", "failed ", "0 of 1 test passed");
    shell("grep -q \"failures=.$(grep -c '<failure' $D/r.xml).\" $D/r.xml && grep -q '<failure' "
          "$D/r.xml");
    shell("grep -q \"tests=.$(grep -c '<testcase' $D/r.xml).\" $D/r.xml");
    EXPECT_EXIT(1, "sweep $D/out --jobs 1", ", 1 seed in "); /* Its first seed fails. */
    EXPECT_EXIT(0, "sweep $D/out $D/out/*.json " NO_BUG "--junit $D/r.xml", "2 of 2 tests passed");
    shell("test $(grep -c '<testsuite ' $D/r.xml) = 2 && ! grep -q '<failure' $D/r.xml");
    EXPECT_EXIT(0, "sweep $D/out $D/out/*.json " NO_BUG "--shard 1/2", "1 of 1 test passed");
    EXPECT_EXIT(0, "sweep $D/out --shard 0/2", "0 of 0 tests passed");
    EXPECT_EXIT(2, "sweep $D/out --seeds 1..2", "is a folder");
    EXPECT_EXIT(1,
                "sweep $D/out --set 'clients=[]' --set 'faults=[]' --set duration=1ms "
                "--set settle=0s",
                "vacuous ", "UNMET");
}

Test(hunt, saves_a_test_that_passes_if_only_the_bug_tests_its_check)
{
    EXPECT_EXIT(0,
                "shrink tests/raft/only_the_bug_tests_the_check.json --test --budget 1000000 "
                "--out $D/t.json",
                "acked_durable");
    EXPECT_EXIT(0, "sweep $D/t.json --seeds 1..10 " NO_BUG, "never tested");
    EXPECT_EXIT(0, "sweep $D/t.json " NO_BUG, "1 of 1 test passed");
}

Test(hunt, saves_a_test_that_passes_if_the_fix_makes_its_check_rare)
{
    EXPECT_EXIT(
        0,
        "shrink tests/raft/fix_makes_the_check_rare.json --test --budget 4000000 --out $D/t.json",
        "config_safety");
    EXPECT_EXIT(0, "sweep $D/t.json " NO_BUG, "1 of 1 test passed");
    EXPECT_EXIT(1, "sweep $D/t.json --set 'faults=[]'", "vacuous ", "UNMET: faults_command");
}

Test(hunt, saves_a_test_that_can_be_vacuous_even_if_its_bug_strikes_at_once)
{
    write_system(
        "{\"title\": \"t\", \"why\": \"w\", \"duration\": \"3s\", \"nodes\": [{\"kind\": \"raft\", "
        "\"name\": \"n\", \"count\": 3}], \"clients\": [{\"start\": \"1s\"}], \"checks\": "
        "[\"commit_durable_quorum\"]}");
    EXPECT_EXIT(0, "shrink $D/s.json " BUG "--seed 1 --test --budget 400000 --out $D/t.json");
    EXPECT_EXIT(0, "sweep $D/t.json " NO_BUG, "1 of 1 test passed");
    EXPECT_EXIT(1, "sweep $D/t.json --set 'clients=[]' " NO_BUG, "vacuous ",
                "UNMET: operations_ok");
}

Test(hunt, saves_a_test_that_passes_if_the_fixed_system_halts)
{
    write_system(
        "{\"title\": \"t\", \"why\": \"w\", \"duration\": \"5s\", \"nodes\": [{\"kind\": \"raft\", "
        "\"name\": \"n\", \"count\": 3, \"bugs\": [\"R44_empty_disk_votes\"]}], \"checks\": "
        "[\"election_safety\"], \"administrators\": [\"a\"], \"faults\": [{\"at\": \"1ms\", "
        "\"admin\": {\"by\": \"a\", \"of\": \"n\", \"set\": {\"initial_cluster_state\": "
        "\"existing\"}}}, {\"at\": \"1s\", \"wipe\": \"n\", \"for\": \"100ms\"}]}");
    EXPECT_EXIT(0, "shrink $D/s.json --seed 1 --test --budget 400000 --out $D/t.json");
    shell("grep -q faults_wipe $D/t.json && ! grep -q faults_admin $D/t.json");
    EXPECT_EXIT(0, "sweep $D/t.json " NO_BUG, "1 of 1 test passed");
}

Test(hunt, saves_a_test_that_passes_if_only_the_bug_makes_a_call)
{
    EXPECT_EXIT(
        0, "shrink tests/raft/only_the_bug_truncates.json --test --budget 2000000 --out $D/t.json");
    shell("grep -q truncate $D/t.json && grep -q faults_command $D/t.json");
    EXPECT_EXIT(0, "sweep $D/t.json " NO_BUG, "1 of 1 test passed");
}

Test(hunt, saves_a_test_of_reads_that_is_vacuous_without_reads)
{
    write_system("{\"nodes\": [{\"kind\": \"raft\", \"bugs\": [\"R11_stale_leader_reads\"]}], "
                 "\"checks\": [\"lease_safety\"]}");
    EXPECT_EXIT(1, "hunt $D/s.json " QUICK "--seeds 1..50 --findings 1 --budget 1000000");
    EXPECT_EXIT(0, "sweep $D/out " NO_BUG "--set nodes[0].config.read_mode=log", "passed ");
    EXPECT_EXIT(1, "sweep $D/out --set 'clients=[{\"operations\": {\"write\": 1}}]'", "vacuous ");
}

Test(hunt, raises_no_false_alarm_and_says_what_never_happened)
{
    write_system(RAFT);
    EXPECT_EXIT(0,
                "hunt $D/s.json " QUICK "--seeds 1..300 --set nodes[0].config.snapshot_threshold=0",
                "0 findings in 300 seeds", "never sent\n  install_snapshot");
    cr_expect(!exists("out"));
}

/* Hunts found these in Raft itself, and in its checks. */
Test(hunt, raft_passes_its_own_findings)
{
    EXPECT_EXIT(0, "sweep tests/raft/killed_before_sync.json --seeds 1..10 --jobs 1",
                "match_honest");
    EXPECT_EXIT(0, "sweep tests/raft/killed_after_failed_sync.json --seeds 1..3 --jobs 1");
    EXPECT_EXIT(0, "sweep tests/raft/torn_during_repair.json --seeds 1..40 --jobs 1");
    EXPECT_EXIT(0, "run tests/raft/vote_in_one_copy.json");
    EXPECT_EXIT(0, "run tests/raft/write_error_at_boot.json", "n1 halts");
    EXPECT_EXIT(0, "run tests/raft/readded_during_snapshot.json");
    EXPECT_EXIT(1, "run tests/raft/killed_at_start_with_corrupt_entry.json", "nothing failed");
    EXPECT_EXIT(0, "run tests/raft/shut_down_after_failed_sync.json");
    EXPECT_EXIT(1, "run tests/raft/only_copy_of_term_corrupt.json", "nothing failed");
    EXPECT_EXIT(0, "run tests/raft/snapshot_contradicts_log.json");
}

Test(hunt, ends_all_faults_before_it_demands_progress)
{
    EXPECT_EXIT(1, "run tests/raft/fault_at_the_healing.json --out $D/r.db", "partition ends",
                "\"kill\" after start never took effect", "nothing failed");
    EXPECT_EXIT(0, "replay $D/r.db", "identical");
    EXPECT_EXIT(1, "run tests/raft/fault_at_the_healing.json --set healed=majority", "stuck");
}

Test(hunt, keeps_the_final_healing_in_a_shrunk_finding)
{
    write_system(
        "{\"nodes\": [{\"kind\": \"raft\", \"bugs\": [\"R17_snapshot_off_by_one\"], \"config\": "
        "{\"pre_vote\": false}}], "
        "\"checks\": [\"liveness\"]}");
    EXPECT_EXIT(1, "hunt $D/s.json " QUICK "--seeds 1..1000 --findings 1 --budget 1000000");
    shell("grep -q '\"healed\": *\"all\"' $D/out/shrunk/*.json");
    EXPECT_EXIT(1, "run $D/out/shrunk/*.json " NO_BUG, "expected stuck");
}

Test(hunt, stores_pass_their_own_findings)
{
    EXPECT_EXIT(0, "run tests/stores/service_without_its_majority.json", "unavailable");
    EXPECT_EXIT(0, "run tests/stores/chain_node_not_started.json");
    EXPECT_EXIT(0, "run tests/stores/backup_not_started.json");
}

Test(hunt, kafka_passes_its_own_findings)
{
    EXPECT_EXIT(0, "run tests/kafka/static_member_misses_rebalance.json");
    EXPECT_EXIT(0, "run tests/kafka/processors_write_at_once.json");
    EXPECT_EXIT(0, "run tests/kafka/leader_reads_newer_replicas.json");
    EXPECT_EXIT(0, "run tests/kafka/given_up_batch_arrives_late.json");
    EXPECT_EXIT(0, "run tests/kafka/duplicate_outlives_its_original.json");
    EXPECT_EXIT(0, "run tests/kafka/logs_differ_in_deleted_records.json");
}

Test(hunt, finds_the_bug_of_a_process)
{
    write_system("{\"nodes\": [{\"kind\": \"process\", \"count\": 1, \"config\": {\"command\": "
                 "\"/usr/bin/python3 -S nodes/process/example/store.py\"}}], \"duration\": \"3s\", "
                 "\"checks\": [\"linearizable\"], \"clients\": [{\"think\": \"50ms\"}], "
                 "\"faults\": [{\"at\": \"1s\", \"crash\": \"n\", \"for\": \"100ms\"}]}");
    EXPECT_EXIT(1, "hunt $D/s.json --trust " QUICK "--seeds 1..20 --findings 1 --budget 0",
                "linearizable violated");
    EXPECT_EXIT(1, "sweep $D/out --trust", "failed ");
}

Test(hunt, takes_a_process_for_a_linearizable_store)
{
    /* Its three nodes do not replicate. */
    write_system(
        "{\"nodes\": [{\"kind\": \"process\", \"config\": {\"command\": "
        "\"/usr/bin/python3 -S nodes/process/example/store.py\"}}], \"duration\": \"3s\"}");
    EXPECT_EXIT(1, "hunt $D/s.json --trust " QUICK "--seeds 1..20 --findings 1 --budget 0",
                "linearizable violated");
}

Test(hunt, judges_the_stated_clients_of_a_process_by_their_operations)
{
    write_system("{\"nodes\": [{\"kind\": \"process\", \"config\": {\"command\": "
                 "\"/usr/bin/python3 -S nodes/process/example/store.py\"}}], \"duration\": \"2s\", "
                 "\"clients\": [{\"count\": 3, \"think\": \"50ms\", \"prefer\": \"random\"}]}");
    EXPECT_EXIT(1, "hunt $D/s.json --trust " QUICK "--seeds 1..5 --findings 1 --budget 0",
                "linearizable violated");
    shell("grep -q '\"attempts\": 1' $D/out/*.json");
    write_system("{\"nodes\": [{\"kind\": \"process\", \"config\": {\"command\": "
                 "\"/usr/bin/python3 -S tests/plugins/maelstrom_node.py echo\", \"maelstrom\": "
                 "true}}], \"duration\": \"2s\", "
                 "\"clients\": [{\"operations\": {\"echo\": 1}, \"think\": \"50ms\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json --trust " QUICK "--seeds 1..1", "liveness 1",
                "never tested\n  linearizable");
}

Test(hunt, saves_a_command_as_it_is)
{
    shell("cd $D && printf '#!/bin/sh\\nexec /usr/bin/python3 -S "
          "%s/nodes/process/example/store.py\\n' \"$OLDPWD\" >node && chmod +x node");
    write_system("{\"nodes\": [{\"kind\": \"process\", \"config\": {\"command\": \"./node\"}}], "
                 "\"duration\": \"2s\"}");
    shell(
        "cd $D; $FALLACY hunt s.json --trust --jobs 1 --seeds 1..20 --findings 1 --budget 0 >said; "
        "$FALLACY sweep findings --trust | grep -q 'linearizable' && grep -qF '\"./node\"' "
        "findings/*.json");
}

Test(hunt, gives_clients_to_a_primary_with_monitors)
{
    write_system(
        "{\"nodes\": [{\"kind\": \"primary_backup\", \"name\": \"db\", \"config\": {\"monitors\": "
        "\"m\"}}, "
        "{\"kind\": \"failover_monitor\", \"name\": \"m\", \"config\": {\"servers\": \"db\"}}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..10", "linearizable",
                "succeeded in 10 of them");
}

Test(hunt, keeps_the_promises_that_the_stated_parts_allow)
{
    write_system("{\"nodes\": [{\"kind\": \"primary_backup\", \"config\": {\"fsync_interval\": "
                 "\"0s\", \"lease\": \"500ms\"}}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..10", "no_lost_writes 10");
    write_system(
        "{\"nodes\": [{\"kind\": \"dynamo\", \"config\": {\"exchange_interval\": \"0s\"}}], "
        "\"clients\": [{\"think\": \"100ms\", \"operations\": {\"add\": 1, \"read_set\": 1}}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..30", "no_lost_writes 30",
                "never tested\n  linearizable, replicas_converge");
    write_system("{\"nodes\": [{\"kind\": \"zookeeper\"}], \"clients\": [{\"think\": \"100ms\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..10", "liveness 10");
}

Test(hunt, draws_machines_that_suit_impatient_clients)
{
    write_system("{\"nodes\": [{\"kind\": \"primary_backup\"}], \"clients\": [{\"count\": 3, "
                 "\"think\": \"100ms\", \"timeout\": \"100ms\", \"attempts\": 1}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..30");
}

Test(hunt, warns_of_a_timeout_that_is_too_short_for_the_stated_disks)
{
    write_system(
        "{\"nodes\": [{\"kind\": \"raft\", \"host\": {\"disk\": {\"sync\": \"200ms\"}}}]}");
    EXPECT_EXIT(2, "hunt $D/s.json " QUICK "--seeds 1..20 --budget 0",
                "election_timeout may be too short", "answers no operation");
}

Test(hunt, an_idle_chain_and_a_lone_primary_pass)
{
    write_system("{\"nodes\": [{\"kind\": \"chain\"}], \"duration\": \"2min\", \"clients\": "
                 "[{\"think\": \"10s\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..8", "message_storm 8");
    write_system("{\"nodes\": [{\"kind\": \"primary_backup\", \"count\": 1}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..20", "command");
}

Test(hunt, has_enough_nodes_for_the_stated_faults)
{
    write_system("{\"nodes\": [{\"kind\": \"raft\"}], \"faults\": [{\"at\": \"1s\", \"crash\": "
                 "\"n5\", \"for\": \"1s\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..10", "0 findings in 10 seeds");
}

Test(hunt, reports_a_process_that_never_starts_or_answers)
{
    write_system("{\"nodes\": [{\"kind\": \"process\", \"config\": {\"command\": \"false\"}}]}");
    EXPECT_EXIT(2, "hunt $D/s.json --trust " QUICK, "without any fault, the system does not run");
    write_system("{\"nodes\": [{\"kind\": \"process\", \"config\": {\"command\": \"grep x\"}}]}");
    EXPECT_EXIT(2, "hunt $D/s.json --trust " QUICK, "without any fault, the system");
}

Test(hunt, keeps_kafka_settings_that_a_file_or_another_group_states)
{
    shell("echo replica.lag.time.max.ms=7777 >$D/server.properties");
    EXPECT_EXIT(1, "hunt tests/bench/hunt_kafka_kraft.json " QUICK "--findings 1 --budget 0 "
                   "--set 'nodes[1].config[\"server.properties\"]='$D/server.properties "
                   "--set 'nodes[0].config[\"broker.heartbeat.interval.ms\"]=333' "
                   "--set 'nodes[1].bugs=[\"M60_dup_despite_idempotence\"]'");
    shell("! grep -q replica.lag.time $D/out/*.json && "
          "test $(grep -cF '\"broker.heartbeat.interval.ms' $D/out/*.json) = 1");
}

Test(hunt, raises_no_false_alarm_in_kafka)
{
    EXPECT_EXIT(0, "hunt tests/bench/hunt_kafka_kraft.json " QUICK "--seeds 1..20", "in 20 seeds");
    EXPECT_EXIT(0, "hunt tests/bench/hunt_kafka_zookeeper.json " QUICK "--seeds 1..20",
                "in 20 seeds");
}

Test(hunt, keeps_what_the_scenario_states)
{
    write_system(
        "{\"duration\": \"3s\", \"nodes\": [{\"kind\": \"raft\", \"name\": \"x\", \"count\": "
        "7, \"config\": {\"read_mode\": \"lease\"}}], \"clients\": [{\"rate\": \"33/s\"}]}");
    EXPECT_EXIT(1, "hunt $D/s.json " BUG QUICK "--findings 1 --budget 0");
    shell("for word in '\"3s\"' '\"count\": 7' '\"lease\"' '\"no_op\": true' 33/s; do "
          "grep -qF \"$word\" $D/out/*.json || exit 1; done");
}

Test(hunt, lets_no_administrator_change_a_stated_setting)
{
    write_system(RAFT);
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..30 --json >$D/open.json");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..30 --json --set 'nodes[0].config={"
                   "\"pre_vote\": true, \"election_timeout\": \"1s..2s\", "
                   "\"initial_cluster_state\": \"new\"}' >$D/stated.json");
    shell("grep -qF '\"admin\"' $D/open.json && ! grep -qF '\"admin\"' $D/stated.json");
}

static void write_kind(const char *kind, const char *bug)
{
    char text[200];
    (void)snprintf(text, sizeof text, "{\"nodes\": [{\"kind\": \"%s\", \"bugs\": [%s]}]}", kind,
                   bug);
    write_system(text);
}

Test(hunt, tests_the_main_promise_of_each_replicated_kind)
{
    static const char *const promises[][2] = {
        {"chain", "linearizable"},    {"epaxos", "linearizable"},
        {"sequential", "sequential"}, {"causal", "causal_convergence"},
        {"dynamo", "no_lost_writes"}, {"primary_backup", "linearizable"},
        {"zookeeper", "linearizable"}};
    for (size_t i = 0; i < sizeof promises / sizeof *promises; i++) {
        char command[200];
        write_kind(promises[i][0], "");
        EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..30 >$D/report.txt");
        (void)snprintf(command, sizeof command,
                       "grep -q ' %s [0-9]' $D/report.txt && grep -q ' crash [0-9]' $D/report.txt",
                       promises[i][1]);
        shell(command);
    }
    write_kind("chain", "\"tail_reads_without_lease\"");
    EXPECT_EXIT(1, "hunt $D/s.json " QUICK "--seeds 1..30 --budget 0", "linearizable violated");
}

Test(hunt, judges_each_group_by_its_own_promises)
{
    write_system(
        "{\"nodes\": [{\"kind\": \"raft\"}, {\"kind\": \"dynamo\"}, {\"kind\": \"echo\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..60", "election_safety", "dynamo.liveness");
    write_system("{\"nodes\": [{\"kind\": \"raft\", \"name\": \"a\"}, {\"kind\": \"raft\", "
                 "\"name\": \"b\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..20", "b.liveness", "b.linearizable");
    EXPECT_EXIT(0, "hunt scenarios/commerce/orders_and_their_stores.json " QUICK "--seeds 1..10");
}

Test(hunt, draws_timeouts_that_suit_the_stated_network)
{
    write_system(RAFT);
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK
                   "--seeds 1..60 --set 'topology={\"links\": [{\"latency\": \"40ms\"}]}'");
}

Test(hunt, takes_an_empty_list_of_checks)
{
    write_system(RAFT);
    EXPECT_EXIT(0,
                "hunt $D/s.json " QUICK "--seeds 1..3 --set 'checks=[]' "
                "--set expect.linearizable=holds",
                " linearizable ");
}

Test(hunt, explains_the_fault_that_silenced_a_leader)
{
    EXPECT_EXIT(0, "explain tests/raft/silenced_leader.json", "partition begins: n2",
                "election_timeout becomes 70ms..80ms");
}

Test(hunt, shrinks_a_finding_within_its_settings)
{
    write_system(RAFT);
    EXPECT_EXIT(1, "hunt $D/s.json " BUG QUICK "--seeds 2..2 --budget 400000 "
                   "--set nodes[0].config.snapshot_threshold=100000");
    shell("grep -q 100000 $D/out/shrunk/*.json");
    EXPECT_EXIT(0, "shrink $D/out/*.json --budget 500000 --out $D/small.json");
    shell("! grep -q snapshot_threshold $D/small.json");
}

Test(hunt, draws_the_faults_that_it_is_told_to)
{
    write_system("{\"nodes\": [{\"kind\": \"process\", \"count\": 1, \"config\": {\"command\": "
                 "\"/usr/bin/python3 -S nodes/process/example/store.py\"}}], \"duration\": \"3s\", "
                 "\"checks\": [\"linearizable\"], \"clients\": [{\"think\": \"50ms\"}]}");
    EXPECT_EXIT(0, "hunt $D/s.json --trust " QUICK "--seeds 1..5", "0 findings",
                "survives\n  crash, kill");
    EXPECT_EXIT(1, "hunt $D/s.json --trust " QUICK "--survives kill,crash --findings 1 --budget 0",
                "linearizable violated");
    shell("grep -q crash_free $D/out/*.json");
    EXPECT_EXIT(2, "hunt $D/s.json --trust --survives crash,fire", "no fault family 'fire'");
}

Test(hunt, checks_limits_unless_they_were_written_for_other_faults)
{
    write_system(
        "{\"nodes\": [{\"kind\": \"raft\"}], \"expect\": {\"write_outage_max\": \"<= 1s\"}}");
    EXPECT_EXIT(1, "hunt $D/s.json " QUICK "--seeds 1..30 --budget 0", "write_outage_max violated");
    EXPECT_EXIT(0, "hunt raft/leader_isolated_then_healed " QUICK "--seeds 1..30",
                "limits are not checked", "0 findings");
}

Test(hunt, keeps_the_tests_of_earlier_hunts)
{
    write_system(RAFT);
    EXPECT_EXIT(1, "hunt $D/s.json " BUG QUICK "--findings 1 --budget 0");
    shell("for test in $D/out/*.json; do echo edited >$test; done");
    EXPECT_EXIT(1, "hunt $D/s.json " BUG QUICK "--findings 1 --budget 0", "-2.json");
    shell("test $(grep -l edited $D/out/* | wc -l) = 1");
}

Test(hunt, shards_divide_the_seeds)
{
    write_system(RAFT);
    EXPECT_EXIT(1, "hunt $D/s.json " BUG QUICK "--seeds 1..20 --shard 1/2 --budget 0",
                "in 10 seeds");
    shell("test -z \"$(ls $D/out | grep -Ev -- '-(1[1-9]|20).json')\"");
}

Test(hunt, ctrl_c_keeps_the_findings)
{
    write_system(RAFT);
    shell("$FALLACY hunt $D/s.json " BUG QUICK "--for 1min >$D/said & "
          "for i in $(seq 300); do ls $D/out/*.json >/dev/null 2>&1 && break; sleep 0.1; done; "
          "kill -TERM $!; wait $!; test $? = 143 && grep -q Stopped $D/said");
    EXPECT_EXIT(1, "sweep $D/out", "failed ");
}

Test(hunt, a_stopped_sweep_counts_no_unfinished_test_as_passed)
{
    shell("mkdir $D/t && for test in a:1 b:20000 c:20000; do "
          "sed \"s/.seed.: 24/\\\"seeds\\\": ${test#*:}/\" tests/raft/vote_in_one_copy.json "
          ">$D/t/${test%:*}.json; done");
    shell(
        "$FALLACY sweep $D/t --jobs 1 --set duration=1min >$D/said & "
        "for i in $(seq 300); do grep -qs '^passed' $D/said && break; sleep 0.1; done; "
        "kill -TERM $!; wait $!; test $? = 143 && grep -q 'Stopped: 1 of 3 tests passed' $D/said");
}

Test(hunt, sweeps_the_tests_in_subfolders)
{
    write_system(RAFT);
    EXPECT_EXIT(1,
                "hunt $D/s.json " BUG "--jobs 1 --out $D/tests/raft --seeds 1..1 --budget 200000");
    shell("test -s $D/tests/raft/shrunk/*.json");
    EXPECT_EXIT(1, "sweep $D/tests", "0 of 1 test passed");
    EXPECT_EXIT(1, "sweep $D/tests --json >$D/r");
    shell("grep -q '\"over_seeds\":.\\[\\]' $D/r"); /* One seed is too few to judge them. */
    shell("mkdir $D/links && ln -s ../tests $D/links/tests");
    EXPECT_EXIT(1, "sweep $D/links", "0 of 1 test passed");
    shell("ln -s . $D/links/loop");
    EXPECT_EXIT(2, "sweep $D/links", "form a loop");
}

Test(hunt, reports_bad_input)
{
    write_system("{\"nodes\": [{\"kind\": \"rafd\"}]}");
    EXPECT_EXIT(2, "hunt $D/s.json", "s.json:1:", "did you mean");
    write_system("{\"nodes\": [{\"kind\": \"raft\", \"start\": \"absent\"}]}");
    EXPECT_EXIT(2, "hunt $D/s.json " QUICK, "without any fault, the system answers no operation");
    write_system("{\"plugins\": [\"s.so\"], \"nodes\": [{\"kind\": \"store\"}]}");
    EXPECT_EXIT(2, "hunt $D/s.json", "add --trust", "unknown without the scenario's plug-ins");
    write_system(RAFT);
    EXPECT_EXIT(2, "hunt $D/s.json --for 10", "--for");
    EXPECT_EXIT(2, "hunt $D/s.json --out $D/s.json", "cannot be written");
    EXPECT_EXIT(2, "sweep scenarios/bugs/swarm_general.json", "has no \"seeds\"", "--seeds 1..200");
    shell("mkdir $D/empty");
    EXPECT_EXIT(2, "sweep $D/empty", "has no .json file");
}

Test(hunt, names_a_seed_that_runs_away)
{
    write_system(RAFT);
    EXPECT_EXIT(0, "hunt $D/s.json " QUICK "--seeds 1..40 --set max_events=10000",
                "cut short. The first is", "/out/cut_short/");
    EXPECT_EXIT(1, "run $D/out/cut_short/*.json", "the limit is 10000");
    EXPECT_EXIT(2,
                "hunt $D/s.json " QUICK "--set max_events=10000 --seeds $(basename "
                "$D/out/cut_short/*.json .json | sed 's/.*/&..&/')",
                "no seed ran to its end");
}

Test(hunt, shrink_gives_a_test_roles_for_names)
{
    write_system(
        "{\"title\": \"t\", \"why\": \"w\", \"duration\": \"4s\", \"nodes\": [{\"kind\": \"raft\", "
        "\"name\": \"n\", \"count\": 3, \"bugs\": [\"R08_no_election_restriction\"]}], \"checks\": "
        "\"all\", "
        "\"clients\": [{}], \"faults\": [{\"at\": \"1s\", \"isolate\": \"n2\", \"for\": \"2s\"}]}");
    EXPECT_EXIT(0, "shrink $D/s.json --seed 2 --test --budget 1000000 --out $D/t.json");
    shell("grep -Eq '\"isolate\": \"(leader|follower|any)\"' $D/t.json");
}

Test(hunt, shrink_writes_a_test)
{
    EXPECT_EXIT(0,
                "shrink scenarios/bugs/swarm_general.json " BUG
                "--test --budget 1000000 --out $D/t.json",
                "new seeds");
    EXPECT_EXIT(1, "sweep $D/t.json --set seed=900", "failed ");
    EXPECT_EXIT(0, "sweep $D/t.json " NO_BUG, "passed ");
}
