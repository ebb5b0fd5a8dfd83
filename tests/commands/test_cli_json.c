/* Output for scripts: JSON in every case, stable names, and pipes as input. */
#include "tests/support/command_line.h"

#define GOOD "scenarios/raft/leader_isolated_then_healed.json"
#define SHORT GOOD " --set duration=3s"

TestSuite(cli_json, .init = make_folder, .fini = remove_folder, .timeout = 120);

/* Run "fallacy ARGUMENTS" without stderr, as a script would. */
static int script(const char *arguments)
{
    char text[800];
    char said[96];
    (void)snprintf(text, sizeof text, "\"$FALLACY\" %s >$D/said 2>/dev/null", arguments);
    (void)snprintf(said, sizeof said, "%s/said", folder);
    const int code = shell_exit(text);
    FILE *file = fopen(said, "r");
    cr_assert(file);
    output[fread(output, 1, sizeof output - 1, file)] = '\0';
    (void)fclose(file);
    return code;
}

/* Every command that fails reports the reason as JSON, too, with the same exit code as without
 * --json. */
Test(cli_json, an_error_is_an_object)
{
    static const char *const commands[] = {
        "run $D/none.json --json",   "sweep $D/none.json --seeds 1..2 --json",
        "sweep " GOOD " --json",     "run " GOOD " --sed 4 --json",
        "replay $D/none.db --json",  "explain $D/none.json --json",
        "check $D/none.edn --json",  "shrink $D/none.json --out $D/x --json",
        "list nodes nothing --json", "run " GOOD " --out $D --json",
    };
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        cr_expect_eq(script(commands[i]), 2, "%s", commands[i]);
        cr_expect_eq(strncmp(output, "{\n\t\"error\":\t\"", 13), 0, "%s: %s", commands[i], output);
        cr_expect(!strstr(output, "\"fallacy"), "%s: %s", commands[i], output);
    }
}

/* A refused history has a row among those of the others. */
Test(cli_json, a_refused_history_has_a_row)
{
    shell("printf '{:type :invoke, :process 0, :f :write, :value 1}\\n"
          "{:type :ok, :process 0, :f :write, :value 1}\\n"
          "{:type :invoke, :process 0, :f :read, :value nil}\\n"
          "{:type :ok, :process 0, :f :read, :value 1}\\n' >$D/good.edn; echo '{' >$D/bad.edn");
    cr_expect_eq(script("check $D/bad.edn $D/good.edn --json"), 2);
    EXPECT_SAYS("bad.edn\",\n\t\t\t\"error\":\t\"");
    EXPECT_SAYS("\"verdict\":\t\"holds\"");
    EXPECT_SAYS("\"stopped\":\tfalse");
}

Test(cli_json, is_always_utf8)
{
    shell("cp " GOOD " \"$D/$(printf 'a\\377b.json')\"");
    shell("\"$FALLACY\" run $D/a*b.json --set duration=3s --json | iconv -f UTF-8 -t UTF-16 "
          ">/dev/null");
    cr_expect_eq(shell_exit("\"$FALLACY\" run " SHORT " --json >/dev/full 2>$D/said"), 2);
    shell("grep -q 'No space left' $D/said");
}

/* Each check says whether it is as expected. */
Test(cli_json, a_run_says_what_is_met)
{
    EXPECT_EXIT(1, "run " SHORT " --set 'expect.liveness=\"stuck\"' --json",
                "\"expected\":\t\"stuck\",\n\t\t\t\"met\":\tfalse", "\"met\":\ttrue");
}

/* Text, JSON and JUnit of a failed sweep contain the reason: an unexpected verdict, with the
 * expected one; or an expected violation that never occurred. */
Test(cli_json, a_sweep_says_why_it_fails)
{
    EXPECT_EXIT(1,
                "sweep " SHORT " --seeds 1..2 --set 'expect.liveness=\"stuck\"' --junit $D/x.xml",
                "liveness holds, expected stuck in 2 of 2 seeds");
    shell("grep -q 'message=\"liveness holds, expected stuck' $D/x.xml");
    const char *const missing = "sweep " SHORT " --seeds 1..2 --set 'expect.exactly_once="
                                "\"sometimes\"' --junit $D/x.xml --out $D/x.db ";
    char text[400];
    (void)snprintf(text, sizeof text, "%s--json", missing);
    EXPECT_EXIT(1, text, "\"check\":\t\"exactly_once\",\n\t\t\t\"verdict\":\t\"never violated\"",
                "\"expected_failures\":\t[]");
    shell("grep -q 'name=\"exactly_once is violated sometimes\"><failure' $D/x.xml && "
          "grep -q 'name=\"other seeds\"/>' $D/x.xml && grep -q 'tests=\"2\" failures=\"1\"' "
          "$D/x.xml");
    EXPECT_EXIT(0, "show $D/x.db", "never violated");
}

/* `failures` are unmet expectations; expected failures are in a separate list. */
Test(cli_json, expected_failures_are_no_failures)
{
    EXPECT_EXIT(0,
                "sweep scenarios/raft/swarm_linearizable.json --seeds 1..2 --json --set "
                "'nodes[0].bugs=[\"R16_no_sessions\"]' --set 'expect={\"exactly_once\": "
                "\"sometimes\", \"linearizable\": \"sometimes\", \"convergence\": \"sometimes\"}'",
                "\"failures\":\t[]", "\"expected_failures\":\t[{", "\"met\":\ttrue");
}

Test(cli_json, pipes_are_read)
{
    shell("printf '{:type :invoke, :process 0, :f :write, :value 1}\\n"
          "{:type :ok, :process 0, :f :write, :value 1}\\n"
          "{:type :invoke, :process 0, :f :read, :value nil}\\n"
          "{:type :ok, :process 0, :f :read, :value 1}\\n' >$D/a.edn; mkfifo $D/pipe");
    shell("cat $D/a.edn | \"$FALLACY\" check - | grep -q 'holds .* 2 operations'");
    shell("\"$FALLACY\" check - <$D/a.edn | grep -q 'holds .* 2 operations'");
    shell("cat $D/a.edn >$D/pipe & \"$FALLACY\" check $D/pipe | grep -q 'holds .* 2 operations'");
    shell("yes \"$(cat $D/a.edn)\" | head -n 18000 | \"$FALLACY\" check - | "
          "grep -q 'holds .* 9000 operations'");
    shell("\"$FALLACY\" run - --set duration=3s <" GOOD " | grep -q 'Every expectation was met'");
    cr_expect_eq(shell_exit("\"$FALLACY\" check - </dev/null 2>/dev/null"), 2);
}

/* The text of 90 errors has more than 4 kB. */
Test(cli_json, has_every_error_as_a_record)
{
    shell("(tr -d '\\n' <" GOOD " | sed 's/}$//'; echo; for i in $(seq 90); do "
          "echo \", \\\"key$i\\\": 1\"; done; echo '}') >$D/a.json");
    shell(
        "\"$FALLACY\" run $D/a.json --json 2>/dev/null | python3 -c 'import json, sys\n"
        "o = json.load(sys.stdin); last = o[\"errors\"][89]\n"
        "assert len(o[\"errors\"]) == 90 and \"key90\" in o[\"error\"]\n"
        "assert (last[\"line\"], last[\"column\"], last[\"path\"]) == (91, 3, \"$.key90\"), last\n"
        "assert last[\"file\"].endswith(\"a.json\")'");
    EXPECT_EXIT(2, "sweep " SHORT " --json", "\"errors\":\t[{", "\"line\":\tnull");
}
