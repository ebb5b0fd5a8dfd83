/* The command line from a user's view: exit codes, messages, and the files that remain. */
#include "tests/support/command_line.h"

#define GOOD "scenarios/raft/leader_isolated_then_healed.json"

TestSuite(cli, .init = make_folder, .fini = remove_folder, .timeout = 120);

/* `help` and `--version` print what they should. */
Test(cli, helps)
{
    EXPECT_EXIT(0, "help", "To begin", "fallacy hunt", "fallacy test", "help --all");
    EXPECT_EXIT(0, "help --all", "fallacy sweep", "fallacy merge");
    EXPECT_EXIT(2, "test found --seeds 1..2", "--seeds");
    EXPECT_EXIT(0, "help sweep", "--junit FILE.xml");
    EXPECT_EXIT(0, "run --help", "--level");
    EXPECT_EXIT(0, "--version", "fallacy 0.");
}

/* The examples of all help texts name scenarios that exist. */
Test(cli, names_scenarios_that_exist)
{
    shell("for c in $(\"$FALLACY\" help | sed -n 's/^  fallacy \\([a-z]*\\) .*/\\1/p'); do "
          "\"$FALLACY\" help $c; done >$D/help && grep -q 'scenarios/.*json' $D/help && "
          "for f in $(grep -o 'scenarios/[a-zA-Z0-9_/]*\\.json' $D/help); do "
          "test -f $f || { echo \"no $f\"; exit 1; }; done");
}

/* versions.txt has the digest of the golden hashes of each version, including this one. */
Test(cli, has_another_version_if_hashes_changed)
{
    const char *const row = "echo \"$(\"$FALLACY\" --version | cut -d ' ' -f 2) "
                            "$(sha256sum <tests/golden/hashes.txt | cut -c -64)\" >$D/row";
    shell(row);
    cr_expect_eq(shell_exit("tail -n 1 tests/golden/versions.txt | diff - $D/row"), 0,
                 "the last row of versions.txt must be that of this version; see meson.build");
    shell("test -z \"$(cut -d ' ' -f 1 tests/golden/versions.txt | sort | uniq -d)\"");
}

/* For a mistyped command, option or file the program suggests the nearest name, and exits with
 * 2. */
Test(cli, suggests_what_was_meant)
{
    EXPECT_EXIT(2, "rum " GOOD, "did you mean 'run'?");
    EXPECT_EXIT(2, "run " GOOD " --sed 3", "--seed");
    EXPECT_EXIT(2, "run no/such/file.json", "no/such/file.json");
    EXPECT_EXIT(2, "run " GOOD " --seed -1", "whole number");
    EXPECT_EXIT(2, "run " GOOD " --level all", "outcome, history or trace");
    EXPECT_EXIT(2, "run", "Usage: fallacy run SCENARIO");
    EXPECT_EXIT(2, "sweep " GOOD, "--seeds 1..200");
    EXPECT_EXIT(2, "sweep " GOOD " --seeds 9..1", "FIRST..LAST");
    EXPECT_EXIT(0, "list nodes dynamo", "\"config\")\nprofile ", "cassandra_quorum", "10d");
    EXPECT_EXIT(0, "list nodes kafka_producer", "this kind may use only some)\nProduce ");
    EXPECT_EXIT(2, "list nodes rafd", "did you mean 'raft'?");
    EXPECT_EXIT(2, "run " GOOD " -out x.db", "unknown option '-out'; did you mean '--out'?");
    EXPECT_EXIT(2, "replay -x.db", "unknown option '-x.db'", "./-x.db");
    EXPECT_EXIT(2, "replay -x", "unknown option '-x'");
    EXPECT_EXIT(2, "check no.edn --model linerizable", "did you mean 'linearizable'");
    EXPECT_EXIT(2, "check no.edn --type registers",
                "did you mean 'register'?\nThe types are register, ");
    shell("cd $D; \"$FALLACY\" list scenarios 2>&1 | grep -q scenarios/raft/");
}

/* A name after the kind of list shows that row only, and must be one of them. */
Test(cli, lists_one_by_its_name)
{
    EXPECT_EXIT(0, "list checks acked_durable", "acked_durable");
    cr_expect_not(strstr(output, "liveness"));
    EXPECT_EXIT(0, "list faults isolate", "Faults (in \"faults\")", "Families (in \"swarm\")");
    cr_expect_not(strstr(output, "pause"));
    EXPECT_EXIT(0, "list bugs R25_over_ack --json", "R25_over_ack");
    cr_expect_not(strstr(output, "R26"));
    EXPECT_EXIT(2, "list faults partitions", "did you mean 'partition'?");
    EXPECT_EXIT(2, "list models linearisable", "did you mean 'linearizable'?");
}

/* Printed commands are quoted where a shell needs it. */
Test(cli, quotes_names_for_the_shell)
{
    EXPECT_EXIT(0, "run " GOOD " --set duration=3s --out \"$D/a b'c.db\"", "fallacy show '",
                "a b'\\''c.db'");
    EXPECT_EXIT(0, "shrink scenarios/bugs/R25_over_ack.json --budget 100000 --out \"$D/m n.json\"",
                "fallacy run '", "m n.json'");
    EXPECT_EXIT(2, "shrink scenarios/bugs/R25_over_ack.json --out /dev/full", "No space left");
}

/* At the very beginning there is no leader: the fault is reported although it had no effect. */
Test(cli, tells_faults_without_a_target)
{
    shell("echo '{\"title\": \"t\", \"why\": \"w\", \"duration\": \"1s\", \"nodes\": [{\"kind\": "
          "\"raft\", \"name\": \"n\", \"count\": 3}]}' >$D/s.json");
    EXPECT_EXIT(1, "run $D/s.json --set 'faults=[{\"at\":\"0s\",\"crash\":\"leader\"}]'",
                "crash fault is skipped: no node matches", "Inconclusive");
    EXPECT_EXIT(1, "run $D/s.json --set 'faults=[{\"at\":\"0s\",\"pause\":\"leader\"}]'",
                "pause fault is skipped: no node matches", "Inconclusive");
}

/* An open loop whose sessions all wait for an answer: the report includes operations that became
 * due meanwhile. */
Test(cli, tells_operations_that_were_due_and_never_begun)
{
    shell("echo '{\"title\": \"t\", \"why\": \"w\", \"duration\": \"10s\", \"nodes\": [{\"kind\": "
          "\"raft\", \"name\": \"n\", \"count\": 3}], \"clients\": [{\"rate\": \"50/s\"}], "
          "\"faults\": [{\"at\": \"1s\", \"pause\": \"all\"}]}' >$D/s.json");
    EXPECT_EXIT(0, "run $D/s.json", " more never started because all sessions were busy");
    EXPECT_EXIT(1, "run $D/s.json --set 'faults[0].at=0s'", " 0 ok ", "Inconclusive");
}

/* A file name may hold any byte but 0 and '/'; XML and terminals do not take all of them. */
Test(cli, writes_well_formed_xml_for_any_file_name)
{
    shell("cp " GOOD " \"$(printf '%s/a\\377\\001<\\303\\251.json' $D)\"; cd $D; "
          "\"$FALLACY\" sweep a*.json --seeds 1..2 --set duration=3s --junit x.xml >said && "
          "iconv -f UTF-8 -t UTF-8 x.xml >/dev/null && "
          "grep -q \"$(printf 'a\\357\\277\\275\\357\\277\\275&lt;\\303\\251.json')\" x.xml");
}

/* A bad scenario is reported with line and path, and no recording remains. */
Test(cli, a_bad_scenario_leaves_nothing_behind)
{
    shell("echo '{\"nodes\": [{\"kind\": \"raft\", \"name\": \"n\", \"cuont\": 3}],\n"
          "\"duration\": \"-1s\"}' > $D/bad.json");
    EXPECT_EXIT(2, "run $D/bad.json --out $D/bad.db", "bad.json:1:", "$.nodes[0].cuont",
                "\"count\"", "bad.json:2:");
    cr_expect_not(exists("bad.db"));
}

/* A run, its recording, its replay: identical. */
Test(cli, replays_what_it_recorded)
{
    EXPECT_EXIT(0, "run " GOOD " --out $D/run.db --level trace", "Every expectation was met");
    EXPECT_EXIT(0, "replay $D/run.db", "identical");
    EXPECT_EXIT(0, "replay $D/run.db --json", "\"identical\":\ttrue");
    EXPECT_EXIT(0, "show $D/run.db timeline", "leader");
    for (size_t i = 0; i < 5; i++) {
        const char *const topics[] = {"ops", "messages", "facts", "faults", "metrics"};
        char command[64];
        (void)snprintf(command, sizeof command, "show $D/run.db %s", topics[i]);
        EXPECT_EXIT(0, command);
    }
}

/* The story reports servers that a full disk has stopped permanently. */
Test(cli, tells_which_servers_halt)
{
    EXPECT_EXIT(1, "run " GOOD " --set 'nodes[0].host={\"disk\": {\"capacity\": \"4KiB\"}}'",
                "n3 halts");
}

/* Nodes are shown by their names, also where a fact holds a number or a bit for each. */
Test(cli, shows_nodes_by_their_names)
{
    EXPECT_EXIT(0, "run scenarios/raft/membership_learner_promoted.json --out $D/run.db");
    EXPECT_EXIT(0, "show $D/run.db timeline", "0.000000  n1    leader none\n",
                "leader n2 (was none)", "voters n1 n2 n3 n4 (was ");
    cr_expect_null(strstr(output, "leader -1"));
}

/* In a tampered recording the first event that differs is reported. */
Test(cli, names_the_first_differing_event_of_a_tampered_recording)
{
    EXPECT_EXIT(0, "run " GOOD " --out $D/run.db --level trace");
    shell("sqlite3 $D/run.db 'update event set a = a + 1 where sequence = 1234'");
    shell("sqlite3 $D/run.db \"update recording set program_version = '0.0.7'\"");
    EXPECT_EXIT(1, "replay $D/run.db", "1234", "Recorded by version 0.0.7, replayed by version ");
    EXPECT_EXIT(1, "replay $D/run.db --json", "\"recorded_version\":\t\"0.0.7\"");
    EXPECT_EXIT(0, "run " GOOD " --out $D/short.db --level outcome");
    shell("sqlite3 $D/short.db \"update recording set hash = '0'\" 2>/dev/null || "
          "sqlite3 $D/short.db \"update run set hash = 0\"");
    EXPECT_EXIT(1, "replay $D/short.db");
}

/* What is not a recording is refused with a sentence, and never overwritten. */
Test(cli, refuses_what_is_not_a_recording)
{
    shell("echo precious > $D/notes.txt; head -c 5000 /dev/zero > $D/zero.db");
    EXPECT_EXIT(2, "replay $D/notes.txt");
    EXPECT_EXIT(2, "show $D/zero.db");
    EXPECT_EXIT(2, "show $D/none.db");
    EXPECT_EXIT(2, "run " GOOD " --out $D/notes.txt");
    shell("grep -q precious $D/notes.txt");
    EXPECT_EXIT(2, "run " GOOD " --out $D/no/such/folder.db");
    shell("sqlite3 $D/other.db 'create table t(x)'");
    EXPECT_EXIT(2, "replay $D/other.db");
    EXPECT_EXIT(2, "run " GOOD " --out $D/other.db");
}

/* A truncated recording is recognised. */
Test(cli, refuses_a_damaged_recording)
{
    EXPECT_EXIT(0, "run " GOOD " --out $D/run.db --level trace");
    shell("head -c 100000 $D/run.db > $D/cut.db");
    EXPECT_EXIT(2, "replay $D/cut.db");
    cr_expect_neq(strlen(output), 0);
}

/* The same seeds give the same sweep hash however many workers share them. */
Test(cli, sweeps_to_the_same_hash_with_any_number_of_jobs)
{
    char hash[3][24];
    for (int jobs = 1; jobs <= 3; jobs++) {
        char command[128];
        (void)snprintf(command, sizeof command, "sweep " GOOD " --seeds 1..24 --jobs %d", jobs);
        EXPECT_EXIT(0, command);
        const char *found = strstr(output, "hash ");
        cr_assert(found);
        (void)snprintf(hash[jobs - 1], sizeof hash[0], "%.16s", found + 5);
    }
    cr_expect_str_eq(hash[0], hash[1]);
    cr_expect_str_eq(hash[0], hash[2]);
}

/* A planted bug is found by a sweep: exit 1, a line to paste that shows it, JUnit and JSON. */
Test(cli, sweeps_find_a_planted_bug)
{
    EXPECT_EXIT(1,
                "sweep scenarios/raft/swarm_within_the_model.json --seeds 1..20 "
                "--set 'nodes[0].bugs=[\"R07_ack_before_fsync\"]' "
                "--junit $D/junit.xml --out $D/sweep.db",
                "NOT met", "fallacy run scenarios/raft/swarm_within_the_model.json --seed ");
    shell("grep -q '<failure' $D/junit.xml");
    EXPECT_EXIT(0, "show $D/sweep.db", getenv("FALLACY"));
    EXPECT_EXIT(1,
                "sweep scenarios/raft/swarm_within_the_model.json --seeds 1..20 "
                "--set 'nodes[0].bugs=[\"R07_ack_before_fsync\"]' --json",
                "\"failures\":", "\"replay\":");
}

/* If one bug violates several checks, all are reported, and the first is the cause. */
Test(cli, sweeps_tell_every_check_that_is_violated)
{
    const char *const sweep = "sweep scenarios/raft/swarm_linearizable.json --seeds 1..2 --set "
                              "'nodes[0].bugs=[\"R16_no_sessions\"]' ";
    char text[400];
    (void)snprintf(text, sizeof text, "%s--junit $D/junit.xml", sweep);
    EXPECT_EXIT(1, text, "exactly_once violated in 2 of 2 seeds",
                "the same seeds also have convergence violated (2), linearizable violated (2)");
    shell("grep -q 'exactly_once violated; also convergence violated, linearizable violated' "
          "$D/junit.xml");
    (void)snprintf(text, sizeof text, "%s--json", sweep);
    EXPECT_EXIT(1, text, "\"linearizable\":\t\"violated\"", "\"convergence\":\t\"violated\"");
}

/* Start a sweep in the background, and run a command while each of its workers is in a long seed.
 * Returns the exit code of the sweep; `output` has its text. */
static int disturbed_sweep(const char *disturbance)
{
    char command[1024];
    (void)snprintf(command, sizeof command,
                   "\"$FALLACY\" sweep scenarios/incidents/cloudflare_2020_partial_partition.json "
                   "--set duration=2000s --seeds 1..4 --jobs 2 >$D/said 2>&1 & sweep=$!; "
                   "children=/proc/$sweep/task/$sweep/children; "
                   "until [ $(wc -w <$children) = 2 ]; do sleep 0.05; done; sleep 0.3; %s; "
                   "wait $sweep",
                   disturbance);
    return shell_exit(command);
}

/* A worker killed in mid-sweep is a finding with its seed; all other seeds are still run. */
Test(cli, a_killed_worker_is_a_finding)
{
    cr_expect_eq(disturbed_sweep("kill -9 $(cut -d ' ' -f 1 $children)"), 1);
    shell("grep -q 'crash_free worker died in 1 of 4 seeds' $D/said");
    shell("grep -q '^Not tested: 1 of 4 seeds, because a worker process died' $D/said");
    shell("grep -q '^4 seeds in' $D/said");
}

/* Ctrl-C and SIGTERM end a sweep at once, in the middle of long seeds. The sweep reports its
 * findings so far, and no process remains, not even if it is killed. */
Test(cli, an_interrupted_sweep_tells_what_it_found)
{
    /* On a busy machine the end of a process takes a while, but never ten seconds. `lives` reads
     * the state only once, because a zombie can be reaped between two looks. */
    static const char gone[] =
        "workers=$(cat $children); kill -%s $sweep; "
        "lives() { for w in $workers; do "
        "grep -qs 'State:.[^ZX]' /proc/$w/status && return 0; done; return 1; }; "
        "for i in $(seq 100); do lives || break; sleep 0.1; done; if lives; then exit 99; fi";
    static const char *const signals[] = {"INT", "TERM", "KILL"};
    static const int codes[] = {130, 143, 137};
    for (size_t i = 0; i < 3; i++) {
        char disturbance[400];
        (void)snprintf(disturbance, sizeof disturbance, gone, signals[i]);
        cr_expect_eq(disturbed_sweep(disturbance), codes[i], "%s", signals[i]);
        cr_expect(i == 2 || shell_exit("grep -q '^Stopped: ' $D/said") == 0);
    }
}

/* A full disk is reported, and no file with the final name remains. */
Test(cli, a_full_disk_leaves_nothing_behind)
{
    /* A limit on file size stands for the full disk; SIGXFSZ must not kill us silently. */
    EXPECT_EXIT(0, "list checks");
    cr_expect_eq(shell_exit("(ulimit -f 100; trap '' XFSZ; \"$FALLACY\" run " GOOD
                            " --out $D/full.db --level trace) >$D/said 2>&1"),
                 2);
    cr_expect_not(exists("full.db"));
    shell("grep -q full.db $D/said");
}

/* A sweep reports how often each check was exercised, and names those that never were. Here no node
 * crashes, so no acknowledged write could have been lost. */
Test(cli, sweeps_name_checks_that_were_never_tested)
{
    EXPECT_EXIT(0, "sweep " GOOD " --set duration=3s --seeds 1..4 --out $D/s.db",
                "acked_durable          never tested", "times in 4 of 4 seeds");
    EXPECT_EXIT(0, "sweep " GOOD " --set duration=3s --seeds 1..4 --json",
                "\"never_tested\":\t[\"acked_durable\"", "\"seeds_tested\":\t4");
    EXPECT_EXIT(0, "export $D/s.db --format csv --view verdicts --out -",
                "1,acked_durable,vacuous,,1,0,");
    EXPECT_EXIT(0, "export $D/s.db --format csv --view metrics --out -", "4,messages_sent,");
}

/* Names in scenarios and of files may be hostile: control characters are printed as escapes, and
 * JSON stays valid. */
Test(cli, shows_control_characters)
{
    shell("printf '{\"title\": \"a\\\\u001b[2Jb\\\\u009bc\", \"why\": \"\\\\u0007\\u0002\", "
          "\"duration\": \"1s\", \"nodes\": [{\"kind\": \"raft\", \"name\": \"n\"}]}' "
          ">$D/title.json");
    EXPECT_EXIT(0, "run $D/title.json", "a\\u001b[2Jb\\u009bc", "\\u0007\\u0002");
    cr_expect_not(strpbrk(output, "\033\007"));
    EXPECT_EXIT(2, "run \"$(printf 'no\\033[2J')\"", "no\\u001b[2J");
    cr_expect_not(strpbrk(output, "\033\007"));
}

/* If a recording lacks the requested data, the run is repeated, with the same export. A failed
 * export leaves no file. */
Test(cli, exports_from_a_recording_of_any_level)
{
    EXPECT_EXIT(0, "run " GOOD " --set duration=3s --out $D/low.db --level outcome");
    EXPECT_EXIT(0, "run " GOOD " --set duration=3s --out $D/high.db --level trace");
    EXPECT_EXIT(0, "export $D/low.db --format edn --out $D/low.edn");
    EXPECT_EXIT(0, "export $D/high.db --format edn --out $D/high.edn");
    shell("test -s $D/low.edn && cmp $D/low.edn $D/high.edn");
    EXPECT_EXIT(2, "export $D/low.db --format edn --model list-append --out $D/no.edn",
                "no such client operations");
    EXPECT_EXIT(0, "export $D/low.db --format csv --view messages --out $D/m.csv");
    shell("test $(wc -l <$D/m.csv) -gt 1000");
    EXPECT_EXIT(2, "export $D/low.db --format perfekto --out $D/no.edn");
    EXPECT_EXIT(2, "export $D/low.db --format edn --out $D/nowhere/no.edn");
    cr_expect(!exists("no.edn") && !exists("no.edn.partial"));
}

/* Every list has rows, and JSON is one object. */
Test(cli, lists_the_catalogue)
{
    const char *const whats[] = {"scenarios", "nodes", "faults",    "checks",
                                 "models",    "bugs",  "nodes raft"};
    for (size_t i = 0; i < sizeof whats / sizeof *whats; i++) {
        char command[64];
        (void)snprintf(command, sizeof command, "list %s", whats[i]);
        EXPECT_EXIT(0, command);
        cr_expect_gt(strlen(output), 100, "%s", command);
        (void)snprintf(command, sizeof command, "list %s --json", whats[i]);
        EXPECT_EXIT(0, command);
        cr_expect_eq(output[0], '{', "%s", command);
    }
}

/* What is listed as a fault can be written into a scenario. */
Test(cli, lists_faults_by_the_names_of_the_format)
{
    EXPECT_EXIT(0, "list faults", "\nclock ", "\nisolate ", "\nadversary ");
    cr_expect_null(strstr(output, "\nclock_sync "));
}

/* Histories from other tools: valid, violated, and files that are no histories. */
Test(cli, checks_histories)
{
    shell("printf '{:type :invoke, :process 0, :f :write, :value 1}\n"
          "{:type :ok, :process 0, :f :write, :value 1}\n"
          "{:type :invoke, :process 1, :f :read, :value nil}\n' > $D/open.edn");
    shell("(cat $D/open.edn; echo '{:type :ok, :process 1, :f :read, :value 1}') > $D/good.edn");
    shell("(cat $D/open.edn; echo '{:type :ok, :process 1, :f :read, :value 2}') > $D/bad.edn");
    shell("(cat $D/open.edn; echo '{:type :ok, :process 1, :f :read, :value') > $D/cut.edn");
    shell("head -c 3000 \"$FALLACY\" > $D/junk.bin");
    shell(": > $D/empty.log");
    EXPECT_EXIT(0, "check $D/good.edn $D/good.edn",
                "linearizable                 2       2         0");
    EXPECT_EXIT(1, "check $D/open.edn", "vacuous", "Not tested: no read succeeded.");
    EXPECT_EXIT(2, "check $D/empty.log", "there is nothing to check");
    EXPECT_EXIT(1, "check $D/bad.edn", "a read returned a value that was never written",
                "lines 3-4          process 1: read = 2");
    EXPECT_EXIT(1, "check $D/bad.edn --initial 2");
    EXPECT_EXIT(2, "check $D/good.edn --type lock",
                "good.edn:1: :write is not an operation of a lock");
    EXPECT_EXIT(2, "check $D/cut.edn $D/good.edn", "cut.edn:5: the text ends inside a collection",
                "good.edn");
    EXPECT_EXIT(2, "check $D/junk.bin", "unknown history format");
    EXPECT_EXIT(2, "check /dev/null", "there is nothing to check");
    EXPECT_EXIT(2, "check $D/none.edn", "No such file");
    EXPECT_EXIT(2, "check $D/good.edn --type set --model linearizable");
    EXPECT_EXIT(2, "check $D/good.edn --memory 0", "memory");
}

/* Transfers do not change the total of all accounts: a read that sees half of a transfer has
 * another total. A read that no order of the transfers explains is wrong even if its total is
 * right. */
Test(cli, checks_banks)
{
    shell("printf '0\\t:invoke\\t:read\\tnil\\n0\\t:ok\\t:read\\t{0 10, 1 20}\\n"
          "1\\t:invoke\\t:transfer\\t{:from 0, :to 1, :amount 5}\\n0\\t:invoke\\t:read\\tnil\\n' "
          ">$D/bank.txt");
    shell("for r in 'good {0 5, 1 25}' 'half {0 5, 1 20}' 'nil {0 5, 1 nil}' 'wrong {0 4, 1 26}'; "
          "do (cat $D/bank.txt; printf \"0\\t:ok\\t:read\\t${r#* }\\n\") >$D/${r%% *}.txt; done");
    EXPECT_EXIT(0, "check $D/good.txt", "holds");
    EXPECT_EXIT(1, "check $D/bank.txt", "vacuous", "Not tested: no write succeeded.");
    EXPECT_EXIT(0, "check $D/good.txt --model strict-serializable");
    EXPECT_EXIT(1, "check $D/half.txt", "wrong-total: two reads saw different totals, 30 and 25",
                "lines 1-2          process 0: read {0 10, 1 20}, total 30",
                "lines 4-5          process 0: read {0 5, 1 20}, total 25");
    EXPECT_EXIT(1, "check $D/nil.txt", "nil-balance");
    EXPECT_EXIT(1, "check $D/wrong.txt", "wrong-balances: no order of the transfers produces",
                "lines 4-5          process 0: read {0 4, 1 26}, total 30");
    EXPECT_EXIT(2, "check $D/half.txt --model read-committed", "no checker handles");
    shell("sed 's/:amount/:sum/' $D/good.txt >$D/unclear.txt");
    EXPECT_EXIT(1, "check $D/unclear.txt", "unknown", "transfer in line 3 lacks :from");
}

/* Two reads disagree on which of two writes came first, as Jepsen's test for that writes it. */
Test(cli, calls_a_history_without_a_success_vacuous)
{
    static const char *const operations[] = {":write 1", ":add 1", ":enqueue 1",
                                             ":txn [[:append 1 1]]", ":send [[:send 1 1]]"};
    for (size_t i = 0; i < sizeof operations / sizeof *operations; i++) {
        char text[200];
        (void)snprintf(text, sizeof text, "printf '0 :invoke %s\\n0 :fail %s\\n' >$D/h.txt",
                       operations[i], operations[i]);
        shell(text);
        EXPECT_EXIT(1, "check $D/h.txt", "vacuous", "Not tested: no operation succeeded.");
        EXPECT_EXIT(1, "check $D/h.txt --json", "nothing_tested");
    }
    shell("printf '0 :invoke :send [[:send 1 1]]\\n0 :ok :send [[:send 1 [0 1]]]\\n0 :invoke :poll "
          "[[:poll]]\\n0 :ok :poll [[:poll {1 [[0 1]]}]]\\n' >$D/h.txt");
    EXPECT_EXIT(0, "check $D/h.txt", "holds");
    shell("printf '0 :invoke :peek nil\\n0 :ok :peek 5\\n' >>$D/h.txt");
    EXPECT_EXIT(1, "check $D/h.txt", "unknown :f");
}

/* A write that was never acknowledged counts if a read has seen it. */
Test(cli, takes_a_seen_write_as_evidence)
{
    static const char *const histories[][4] = {
        {":add 1", ":read", "#{}", "#{1}"},
        {":add 1", ":read", "0", "1"},
        {":txn [[:append 1 1]]", ":txn", "[[:r 1 []]]", "[[:r 1 [1]]]"}};
    for (size_t i = 0; i < 2 * sizeof histories / sizeof *histories; i++) {
        const char *const *h = histories[i / 2];
        char text[300];
        (void)snprintf(
            text, sizeof text,
            "printf '0 :invoke %s\\n0 :info %s\\n1 :invoke %s %s\\n1 :ok %s %s\\n' >$D/h.txt", h[0],
            h[0], h[1], h[2][0] == '[' ? "[[:r 1 nil]]" : "nil", h[1], h[2 + i % 2]);
        shell(text);
        EXPECT_EXIT(i % 2 ? 0 : 1, "check $D/h.txt", i % 2 ? "holds" : "no write succeeded");
    }
}

Test(cli, checks_long_forks)
{
    shell("(for k in 1 2; do printf \"$k\\t:invoke\\t:write\\t[[:w $k 1]]\\n"
          "$k\\t:ok\\t:write\\t[[:w $k 1]]\\n\"; done; "
          "printf '3\\t:invoke\\t:read\\t[[:r 1 nil] [:r 2 nil]]\\n"
          "4\\t:invoke\\t:read\\t[[:r 1 nil] [:r 2 nil]]\\n"
          "3\\t:ok\\t:read\\t[[:r 1 1] [:r 2 nil]]\\n') >$D/begin.txt");
    shell("(cat $D/begin.txt; printf '4\\t:ok\\t:read\\t[[:r 1 nil] [:r 2 1]]\\n') >$D/fork.txt");
    shell("(cat $D/begin.txt; printf '4\\t:ok\\t:read\\t[[:r 1 1] [:r 2 1]]\\n') >$D/good.txt");
    EXPECT_EXIT(1, "check $D/fork.txt --model snapshot-isolation", "G-nonadjacent");
    EXPECT_EXIT(0, "check $D/fork.txt --model parallel-snapshot-isolation");
    EXPECT_EXIT(0, "check $D/good.txt --model snapshot-isolation");
}

/* If registers are initially 0, a read seems to return a value that was never written: the program
 * suggests an initial value. */
Test(cli, suggests_an_initial_value)
{
    shell("printf '0\\t:invoke\\t:read\\tnil\\n0\\t:ok\\t:read\\t0\\n"
          "0\\t:invoke\\t:write\\t1\\n0\\t:ok\\t:write\\t1\\n"
          "1\\t:invoke\\t:read\\tnil\\n' >$D/begin.txt");
    shell("(cat $D/begin.txt; printf '1\\t:ok\\t:read\\t1\\n') >$D/zero.txt");
    shell("(cat $D/begin.txt; printf '1\\t:ok\\t:read\\t0\\n') >$D/stale.txt");
    EXPECT_EXIT(1, "check $D/zero.txt", "it holds if the initial value is 0: try --initial 0");
    EXPECT_EXIT(0, "check $D/zero.txt --initial 0");
    EXPECT_EXIT(1, "check $D/stale.txt");
    cr_expect_null(strstr(output, "--initial"));
}

/* A folder in which Jepsen stored a test is one history, although several files contain it;
 * "latest" is a link. */
Test(cli, checks_what_jepsen_stores)
{
    shell("mkdir -p $D/store/etcd/1/independent/7 $D/store/etcd/2 && cd $D/store/etcd && "
          "printf '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n"
          "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t1\n' | "
          "tee 1/history.txt 2/history.txt >1/independent/7/history.txt && "
          "printf '{:type :invoke, :process 0, :f :write, :value 1}\n"
          "{:type :invoke, :process 1, :f :read, :value nil}\n"
          "{:type :ok, :process 1, :f :read, :value 1}\n' >1/history.edn && "
          "echo '{:valid? true}' | tee 1/results.edn >2/results.edn && "
          "echo '12:00:00 INFO no history' >1/jepsen.log && ln -s 2 latest");
    EXPECT_EXIT(0, "check $D/store", "/1/history.edn ", "/2/history.txt ",
                "linearizable                 2       2         0");
    EXPECT_EXIT(0, "check $D/store/etcd/latest", "latest/history.txt ", "2 operations");
}

/* A run's history can be exported in Jepsen's format and read back, with keys that are initially
 * 0. */
Test(cli, checks_what_it_exported)
{
    EXPECT_EXIT(0, "run " GOOD " --out $D/run.db");
    EXPECT_EXIT(0, "export $D/run.db --format edn --out $D/run.edn");
    EXPECT_EXIT(0, "check $D/run.edn", "holds", "529 operations");
}

/* More operations are due than the clients can begin, and some time out: the export has them begin
 * when a client was free, so that it is judged as the run was. */
Test(cli, judges_an_export_as_it_judged_the_run)
{
    int violated = 0;
    for (int seed = 1; seed <= 8; seed++) {
        char command[700];
        (void)snprintf(command, sizeof command,
                       "run scenarios/bugs/swarm_reads.json --seed %d --out $D/run.db "
                       "--set duration=15s --set 'nodes[0].bugs=[\"R11_stale_leader_reads\"]' "
                       "--set clients[0].count=8 --set clients[0].keys=2 --set "
                       "clients[0].attempts=1 --set 'checks=[\"linearizable\"]' --set 'expect={}'",
                       seed);
        const int run = fallacy(command);
        cr_assert_lt(run, 2, "%s", output);
        EXPECT_EXIT(0, "export $D/run.db --format edn --out $D/run.edn");
        cr_expect_eq(fallacy("check $D/run.edn --initial 0"), run, "seed %d", seed);
        violated += run;
    }
    cr_expect_gt(violated, 2);
}

/* A stale read violates linearizability and no weaker model; the report shows how stale it was. The
 * same holds for the export. */
Test(cli, tells_which_models_a_stale_read_breaks)
{
    EXPECT_EXIT(0,
                "run scenarios/bugs/R11_stale_leader_reads.json --out $D/stale.db "
                "--set 'checks=[\"linearizable\",\"sequential\","
                "\"causal_convergence\",\"causal_memory\",\"pram\","
                "\"monotonic_reads\"]' "
                "--set 'expect={\"linearizable\":\"violated\",\"sequential\":"
                "\"holds\",\"causal_convergence\":\"holds\",\"causal_memory\":"
                "\"holds\",\"pram\":\"holds\",\"monotonic_reads\":\"holds\"}'",
                "it would hold if reads were allowed to be 193.000 ms stale");
    EXPECT_EXIT(0, "export $D/stale.db --format edn --out $D/stale.edn");
    EXPECT_EXIT(1, "check $D/stale.edn",
                "it would hold if reads were allowed to be 193.000 ms stale",
                "a read is at least 1 version behind");
    EXPECT_EXIT(0, "check $D/stale.edn --model causal-memory");
    EXPECT_EXIT(1, "check $D/stale.edn --model monotonic-reads", "no process read a key again",
                "registers do not show the order of versions");
    EXPECT_EXIT(2, "check $D/stale.edn --model monotonic-writes",
                "the model monotonic_writes does not apply to a register");
}

/* Completion scripts for three shells. */
Test(cli, completes)
{
    EXPECT_EXIT(0, "completion bash | bash -n");
    EXPECT_EXIT(0, "completion fish", "sweep");
    EXPECT_EXIT(2, "completion csh");
    EXPECT_EXIT(2, "run leader_isolated", "did you mean 'leader_isolated_then_healed'");
    EXPECT_EXIT(0, "explain R07_ack_before_fsync --json | tr -d '\\n\\t'", "\"nodes\":[\"n");
}

Test(cli, a_record_that_is_corrupted_twice_stays_corrupt)
{
    EXPECT_EXIT(0, "run scenarios/bugs/swarm_corrupt_disks.json --seed 7004845");
}

Test(cli, a_stale_read_becomes_inevitable_too)
{
    EXPECT_EXIT(0,
                "explain scenarios/raft/stale_leader_answers_reads.json --inevitable --branches 2",
                "reseeded runs that violate linearizable:", "100 %  (");
}
