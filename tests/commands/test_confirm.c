/* `fallacy confirm`: a fix is tested with the failed run and variants of it. The program without
 * the fix is this one with a planted bug. */
#include "tests/support/command_line.h"

#define BUG "scenarios/bugs/R07_ack_before_fsync.json"

TestSuite(confirm, .init = make_folder, .fini = remove_folder, .timeout = 120);

static void make_program_without_fix(void)
{
    shell("printf '#!/bin/sh\\nexec \"%s\" \"$@\" --set "
          "nodes[0].bugs=[\\\"R07_ack_before_fsync\\\"]\\n' "
          "\"$FALLACY\" >$D/before; chmod +x $D/before");
}

/* With the bug the run and all variants fail; without it none does. */
Test(confirm, tells_a_fix)
{
    make_program_without_fix();
    EXPECT_EXIT(0, "confirm " BUG " --before $D/before --set 'nodes[0].bugs=[]'",
                "the original run                1 of 1 before, 0 of 1 now",
                "20 of 20 before, 0 of 20 now",
                "the shrunk scenario             1 of 1 before, 0 of 1 now",
                "Fixed: none of these runs violates the check");
    EXPECT_EXIT(1, "confirm " BUG " --before $D/before --futures 4", "Not fixed.");
}

/* If power fails 55 ms later the run itself passes, but some variants fail. */
Test(confirm, tells_a_failure_that_moved)
{
    make_program_without_fix();
    shell("sed -i '2s/$/ --set faults[3].at=400ms/' $D/before");
    EXPECT_EXIT(1,
                "confirm " BUG " --before $D/before --check leader_completeness --futures 200"
                " --set faults[3].at=455ms",
                "1 of 1 before, 0 of 1 now", "no longer reaches the situation in which it failed",
                "Moved, not fixed");
}

/* A recording contains its scenario and its failure. */
Test(confirm, takes_a_recorded_failure)
{
    EXPECT_EXIT(0, "run " BUG " --out $D/failure.db");
    EXPECT_EXIT(1, "confirm $D/failure.db --futures 4 --json",
                "\"check\":\t\"commit_durable_quorum\"", "\"violated\":\t1");
}

Test(confirm, takes_a_setting_as_the_fix_of_a_recorded_failure)
{
    EXPECT_EXIT(0, "run " BUG " --out $D/failure.db");
    EXPECT_EXIT(0, "confirm $D/failure.db --set 'nodes[0].bugs=[]'", "20 of 20 before, 0 of 20 now",
                "the shrunk scenario", "Fixed");
    EXPECT_EXIT(1, "confirm $D/failure.db --before \"$FALLACY\"", "20 of 20 before, 20 of 20 now");
    EXPECT_EXIT(2, "confirm $D/failure.db --before false", "does not reproduce the failure");
}

Test(confirm, does_not_pass_what_is_unfixed_or_untested)
{
    EXPECT_EXIT(1, "confirm " BUG " --futures 2", "Not fixed.");
    EXPECT_EXIT(1, "confirm " BUG " --futures 2 --check lease_safety --at 1s --set checks=all",
                "Not known", "still violate");
    EXPECT_EXIT(1,
                "confirm " BUG
                " --futures 2 --check commit_durable_quorum --at 1s --set 'nodes[0].bugs=[]'",
                "was not reproduced");
}

Test(confirm, refuses_what_it_cannot_do)
{
    EXPECT_EXIT(2, "confirm " BUG " --set 'nodes[0].bugs=[]'", "has no failure to check",
                "--before PROGRAM");
    EXPECT_EXIT(2, "confirm " BUG " --before false", "finds no violation with this seed");
    EXPECT_EXIT(0, "run scenarios/raft/leader_isolated_then_healed.json --out $D/good.db");
    EXPECT_EXIT(2, "confirm $D/good.db", "nothing was violated in this run");
}

Test(confirm, takes_the_failing_seeds_of_a_sweep)
{
    EXPECT_EXIT(0, "sweep " BUG " --seeds 1..2 --jobs 1 --out $D/sweep.db");
    EXPECT_EXIT(1, "confirm $D/sweep.db --futures 2", "Seed 1: ", "Not fixed.");
    cr_expect_null(strstr(output, "Seed 2: "));
    EXPECT_EXIT(0, "confirm $D/sweep.db --futures 2 --set 'nodes[0].bugs=[]'",
                "Seed 1: ", "Seed 2: ", "Fixed: ");
    EXPECT_EXIT(1, "confirm $D/sweep.db --futures 2 --seed 2 --json", "not_fixed");
    EXPECT_EXIT(2, "confirm $D/sweep.db --json", "choose a seed");
    EXPECT_EXIT(2, "confirm $D/sweep.db --seed 3", "nothing was violated in this seed");
}
