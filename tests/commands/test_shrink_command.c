/* `fallacy shrink` from a user's view: its files, its output and its errors. */
#include "tests/support/command_line.h"

/* With every seed a leader with a dead disk continues to lead. */
#define STUCK                                                                                      \
    "scenarios/bugs/swarm_dead_disk.json --set swarm=[] "                                          \
    "--set 'nodes[0].bugs=[\"R37_dead_disk_leads\"]' --set 'faults=[{\"at\": \"1s\", \"disk\": "   \
    "{\"of\": \"leader\", \"write_error\": 1}}]' "
#define GOOD "scenarios/raft/leader_isolated_then_healed.json"

TestSuite(shrink_command, .init = make_folder, .fini = remove_folder, .timeout = 240);

/* The result is a scenario that expects the failure, and has it. */
Test(shrink_command, leaves_a_scenario_that_fails_as_it_expects)
{
    EXPECT_EXIT(0, "shrink " STUCK "--budget 3000000 --out $D/min.json", "liveness is stuck",
                "before        after", "Run it: ", "fallacy run ");
    EXPECT_EXIT(0, "run $D/min.json", "stuck        liveness", "as expected");
    cr_expect_not(exists("min.json.partial"));
    shell("grep -q 'Shrunk from scenarios/bugs/swarm_dead_disk.json, seed 1, --set swarm=' "
          "$D/min.json");
}

/* Some failures need the healing at the end of a run, where other checks fail, too: the file
 * expects these as well, and has the requested one first. */
Test(shrink_command, leaves_a_scenario_that_passes_its_own_run)
{
    EXPECT_EXIT(0, "shrink scenarios/raft/swarm_linearizable.json --seed 1 --set "
                   "'nodes[0].bugs=[\"R16_no_sessions\"]' --check linearizable --budget 20000000 "
                   "--out $D/min.json");
    EXPECT_EXIT(0, "run $D/min.json", "violated     linearizable", "as expected");
    EXPECT_EXIT(0, "explain $D/min.json", "linearizable is violated");
    /* Also if it is stopped before it has left anything out. */
    EXPECT_EXIT(0, "shrink scenarios/raft/swarm_linearizable.json --seed 1 --set "
                   "'nodes[0].bugs=[\"R16_no_sessions\"]' --check linearizable --budget 1 "
                   "--out $D/min.json");
    EXPECT_EXIT(0, "run $D/min.json", "violated     linearizable", "violated     exactly_once");
    EXPECT_EXIT(0, "explain $D/min.json", "linearizable is violated");
}

/* --json prints one object, with the sizes before and after. */
Test(shrink_command, speaks_json)
{
    EXPECT_EXIT(0, "shrink " STUCK "--budget 1000000 --out $D/min.json --json");
    static const char *const keys[] = {"\"scenario\":",
                                       "\"seed\":\t1",
                                       "\"check\":\t\"liveness\"",
                                       "\"verdict\":\t\"stuck\"",
                                       "\"detail\":",
                                       "\"out\":",
                                       "\"out_seed\":",
                                       "\"before\":",
                                       "\"after\":",
                                       "\"nodes\":",
                                       "\"clients\":",
                                       "\"faults\":",
                                       "\"fates\":",
                                       "\"operations\":",
                                       "\"duration_ns\":",
                                       "\"tries\":",
                                       "\"kept\":",
                                       "\"runs\":",
                                       "\"steps\":",
                                       "\"stopped\":\tfalse",
                                       "\"wall_ns\":"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        EXPECT_SAYS(keys[i]);
    }
    cr_expect_eq(output[0], '{');
}

/* The same input and budget, the same bytes. */
Test(shrink_command, gives_the_same_every_time)
{
    EXPECT_EXIT(0, "shrink " STUCK "--budget 1000000 --out $D/a.json");
    EXPECT_EXIT(0, "shrink " STUCK "--budget 1000000 --out $D/b.json");
    shell("cmp $D/a.json $D/b.json");
}

/* Ctrl-C ends it with 130, and writes the smallest failing scenario so far. */
Test(shrink_command, leaves_the_best_so_far_when_stopped)
{
    char script[2000];
    const char *program = getenv("FALLACY");
    cr_assert(program);
    (void)snprintf(script, sizeof script,
                   "D=%s; '%s' shrink " STUCK "--set duration=60s --out $D/min.json >$D/said & "
                   "while ! test -s $D/min.json; do sleep 0.02; done; kill -INT $!; wait $!",
                   folder, program);
    const int status = system(script);
    cr_assert(WIFEXITED(status));
    cr_expect_eq(WEXITSTATUS(status), 130);
    shell("grep -q stopped $D/said");
    EXPECT_EXIT(0, "run $D/min.json");
    cr_expect_not(exists("min.json.partial"));
}

/* The failing run of every planted bug can be written down as a scenario, also if faults come after
 * the failure. */
Test(shrink_command, begins_with_any_planted_bug)
{
    char script[1000];
    (void)snprintf(script, sizeof script,
                   "for f in scenarios/bugs/R*.json; do '%s' shrink $f --budget 1 "
                   "--out %s/min.json >/dev/null || { echo \"$f\"; exit 1; }; done",
                   getenv("FALLACY"), folder);
    cr_expect_eq(system(script), 0);
    (void)snprintf(
        script, sizeof script,
        "echo '{\"title\": \"t\", \"why\": \"w\", \"duration\": \"1s\", \"nodes\": [{\"kind\": "
        "\"raft\", \"name\": \"n\", \"count\": 3, \"bugs\": [\"R07_ack_before_fsync\"]}], "
        "\"faults\": [{\"at\": \"900ms\", \"pause\": \"n1\", \"for\": \"10ms\"}]}' >%s/late.json",
        folder);
    cr_expect_eq(system(script), 0);
    EXPECT_EXIT(0, "shrink $D/late.json --out $D/min.json");
    EXPECT_EXIT(0, "run $D/min.json");
}

/* Impossible requests are refused at once, and no file is written. */
Test(shrink_command, refuses_what_it_cannot_do)
{
    EXPECT_EXIT(2, "shrink " GOOD " --out $D/min.json",
                "no check is violated, so there is nothing to shrink",
                "fallacy sweep " GOOD " --seeds");
    EXPECT_EXIT(2, "shrink " GOOD " --set duration=5s --out $D/min.json",
                " --seeds 1..100 --set duration=5s");
    EXPECT_EXIT(2, "shrink " STUCK "--check election_safety --out $D/min.json",
                "election_safety is not violated");
    EXPECT_EXIT(2, "shrink " STUCK "--check elections --out $D/min.json",
                "there is no check 'elections'");
    EXPECT_EXIT(2, "shrink " STUCK, "--out");
    EXPECT_EXIT(2, "shrink $D/none.json --out $D/min.json");
    EXPECT_EXIT(2, "shrink " STUCK "--out $D/none/min.json",
                "none/min.json: cannot be written: No such file");
    cr_expect_not(exists("min.json"));
}

/* Written out, the steps of the clock would be 2,000 faults. */
Test(shrink_command, shrinks_frequent_faults_as_they_are_written)
{
    shell(
        "echo '{\"title\": \"t\", \"why\": \"w\", \"duration\": \"6s\", \"seed\": 2, "
        "\"nodes\": [{\"kind\": \"raft\", \"name\": \"n\", \"count\": 3, "
        "\"bugs\": [\"R08_no_election_restriction\"]}], \"checks\": \"all\", \"clients\": [{}], "
        "\"faults\": [{\"at\": \"1s\", \"isolate\": \"n2\", \"for\": \"2s\"}, {\"at\": \"1ms\", "
        "\"command\": {\"of\": \"follower\", \"name\": \"campaign\"}, \"every\": \"1s\"}, "
        "{\"at\": \"1ms\", \"clock\": {\"of\": \"any\", \"step\": \"1ms\"}, \"every\": \"2ms\"}]}' "
        ">$D/s.json");
    EXPECT_EXIT(0, "shrink $D/s.json --budget 100000 --out $D/min.json");
    shell("test $(grep -c '\"at\"' $D/min.json) -le 3");
}
