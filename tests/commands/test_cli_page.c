/* `fallacy report` and `fallacy page` with a stand-in for the built page, so that they need no
 * Node. Its simulator has only the kind `echo`, and all other kinds get traces. The tests in
 * reports/page/src/engine/ check what the data mean. */
#include <criterion/criterion.h>

#include "tests/support/command_line.h"

#define RAFT "scenarios/raft/stale_leader_answers_reads.json"

static void make_page(void)
{
    make_folder();
    setenv("FALLACY_PAGE", folder, 1);
    shell("cd $D && echo '<body><!--fallacy:data--></body>' >page.html && echo ' echo ' >kinds.txt "
          "&& echo module >simulator.wasm.zlib && cp page.html playground.html "
          "&& cp simulator.wasm.zlib playground.wasm.zlib");
}

TestSuite(cli_page, .init = make_page, .fini = remove_folder);

Test(cli_page, says_how_to_build_a_missing_page)
{
    shell("rm $D/page.html");
    EXPECT_EXIT(2, "report " RAFT " --out $D/run.html", "no built page", "tests/tools/page");
    cr_expect(!exists("run.html"));
}

Test(cli_page, embeds_the_simulator_if_it_has_the_kinds_and_else_a_trace)
{
    EXPECT_EXIT(0, "report " RAFT " --inevitable --out -", "<body><script", "fallacy-trace-0",
                "</body>");
    cr_expect(!strstr(output, "fallacy-simulator"));
    shell("echo ' raft ' >$D/kinds.txt");
    EXPECT_EXIT(0, "report " RAFT " --out -", "fallacy-simulator", "fallacy-manifest");
    cr_expect(!strstr(output, "fallacy-trace"));
}

Test(cli_page, reports_partitions_sweeps_and_recordings_that_do_not_repeat)
{
    EXPECT_EXIT(0, "report scenarios/kafka/K08_unclean_election_loses.json --out $D/a.html",
                "Wrote");
    EXPECT_EXIT(0, "sweep " RAFT " --seeds 7..7 --out $D/sweep.db");
    EXPECT_EXIT(0, "report $D/sweep.db --out $D/a.html", "Wrote");
    EXPECT_EXIT(2, "report $D/sweep.db --seed 1 --out $D/a.html", "apply only to a scenario");
    EXPECT_EXIT(0, "run " RAFT " --level trace --out $D/run.db");
    shell("sqlite3 $D/run.db \"update run set hash = '0123456789abcdef'\"");
    EXPECT_EXIT(0, "report $D/run.db --compare " RAFT " --out $D/a.html", "could not repeat");
}

Test(cli_page, keeps_an_older_file_after_an_error)
{
    shell("echo old >$D/run.html; cp " RAFT " $D/other.json");
    EXPECT_EXIT(2, "report " RAFT " --compare $D/none.db --out $D/run.html", "none.db");
    EXPECT_EXIT(2, "report " RAFT " --compare $D/other.json --out $D/other.json", "would replace");
    shell("grep -qx old $D/run.html");
}

Test(cli_page, makes_a_playground_of_any_folder)
{
    EXPECT_EXIT(2, "page $D --out $D/a.html", "no scenarios");
    shell("cp " RAFT " $D; echo '{' >$D/broken.json");
    EXPECT_EXIT(0, "page $D --out $D/a.html", "left out", "broken.json", "Wrote");
    shell("sed s/pre_vote/pre_vot/ tests/commands/lesson/week3.json >$D/own.json");
    EXPECT_EXIT(2, "page $D --out $D/b.html", "pre_vot", "own.json: step 2");
    shell("test ! -e $D/b.html");
}

Test(cli_page, refuses_malformed_lessons)
{
    EXPECT_EXIT(2, "run " RAFT " --set 'steps[0].correct=4'", "there is no choice 4");
    EXPECT_EXIT(2, "run " RAFT " --set 'steps[0].run=both'", "exactly one of");
    EXPECT_EXIT(2, "run " RAFT " --set 'steps[0]={\"task\": \"Try.\"}'", "solution");
}
