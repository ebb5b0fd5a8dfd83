/* The course: its claims are true, its tasks need their solutions, and its transcript is current.
 */
#include <criterion/criterion.h>

#include "tests/support/command_line.h"

TestSuite(course, .init = make_folder, .fini = remove_folder, .timeout = 120);

Test(course, prints_its_transcript, .timeout = 300)
{
    EXPECT_EXIT(0, "course --teacher --run >$D/out");
    cr_expect_eq(shell_exit("sed \"s|$FALLACY|build/fallacy|\" $D/out | diff "
                            "scenarios/course/transcript.txt - >&2"),
                 0,
                 "if this is intended: build/fallacy course --teacher --run "
                 ">scenarios/course/transcript.txt");
}

Test(course, every_lesson_has_all_kinds_of_steps_and_says_what_comes_next)
{
    EXPECT_EXIT(0, "course", "16. Event sourcing", "scenarios/cap/same_cut_three_stores.json",
                "Next");
    for (int lesson = 0; lesson <= 16; lesson++) {
        char command[32];
        (void)snprintf(command, sizeof command, "course %d", lesson);
        EXPECT_EXIT(0, command, "  predict ", "  run ", "  see ", "  change ", "  task ", "Next");
        cr_expect(!strstr(output, "Solution:") && !strstr(output, "is correct."), "lesson %d",
                  lesson);
    }
    EXPECT_EXIT(2, "course 17", "expected 0 to 16");
}

Test(course, names_every_incident_and_only_files_that_exist)
{
    shell("$FALLACY course --teacher | grep -o 'scenarios/[^ ]*[.]json' >$D/files");
    shell("xargs ls <$D/files >/dev/null");
    shell("! ls scenarios/incidents/*.json | grep -vxFf $D/files");
}

Test(course, a_printed_task_fails_until_it_is_solved)
{
    shell("$FALLACY course 3 | sed -n 's/^ *[$] //p' | tail -1 >$D/task");
    cr_expect_eq(shell_exit("sh $D/task >/dev/null"), 1);
    shell("sed 's/$/ --set \"nodes[1].config.deduplicate=true\" "
          "--set \"nodes[0].config.timeout=5ms\"/' $D/task | sh >/dev/null");
}

/* The exit code of a course that consists of lesson 3, changed by a sed script. */
static int run_changed(const char *script)
{
    char command[600];
    (void)snprintf(
        command, sizeof command,
        "mkdir -p $D/scenarios/course && sed '%s' scenarios/fallacies/retry_without_an_id.json "
        ">$D/scenarios/x.json && F=$(realpath $FALLACY) && cd $D && "
        "echo '{\"lessons\": [{\"minutes\": 1, \"scenarios\": [\"x\"]}]}' "
        ">scenarios/course/lessons.index && $F course --run >/dev/null 2>&1",
        script);
    return shell_exit(command);
}

Test(course, rejects_a_false_claim_a_wrong_solution_and_a_task_that_is_already_solved)
{
    cr_expect_eq(run_changed(""), 0);
    cr_expect_eq(run_changed("s/1003..1020/1..2/"), 1);
    cr_expect_eq(run_changed("s/deduplicate\": true/deduplicate\": false/"), 1);
    cr_expect_eq(run_changed("s/holds/sometimes/; s/<= 15ms/<= 1s/"), 1);
    cr_expect_eq(run_changed("s/fan_out/unknown/"), 2);
}

static void write_own_lesson(const char *sed_script)
{
    char command[300];
    (void)snprintf(command, sizeof command,
                   "sed '%s' tests/commands/lesson/week3.json >$D/own.json", sed_script);
    shell(command);
}

Test(course, checks_a_file_and_tells_which_knob_values_pass)
{
    write_own_lesson("");
    EXPECT_EXIT(0, "course $D/own.json --run", "Every claim holds",
                "passes    nodes[0].config.election_timeout=\"2s..3s\" (a fault affects no node)\n",
                "passes    nodes[0].config.election_timeout=\"150ms..200ms\"\n",
                "fails     nodes[0].config.election_timeout=\"1s..2s\"\n");
    write_own_lesson("s/>= 2s/>= 9s/");
    EXPECT_EXIT(1, "course $D/own.json --run", "UNMET");
    EXPECT_EXIT(2, "course scenarios/bugs/R25_over_ack.json --run", "needs \"steps\"");
}

Test(course, names_the_step_that_has_a_mistake)
{
    static const char *const scripts_and_messages[][2] = {
        {"s/pre_vote/pre_vot/", "step 2: its \"set\""},
        {"s/1s..2s/fast/", "step 3: one of its \"knobs\""},
        {"s/outage_max/outage_mx/", "step 3: its \"set\" or \"expect\""},
        {"/solution/s/150ms/160ms/", "step 3: its \"solution\" may only"},
        {"s/follower/folower/", "step 4: its \"solution\" causes"},
        {"s/\"faults\": 1/\"faults\": 0/", "step 4: its \"solution\" may only"},
        {"s/\"change\"/\"run\"/", "\"set\" needs \"change\""},
        {"s/\"change\"/\"show\": [\"all\"], &/", "servers, timers"},
        {"s/\"change\"/\"draw\": \"record\", &/", "an array of names of fields"},
        {"s/\"change\"/\"names\": {\"a\": 1}, &/", "a name, or an array of names"},
        {"s/faults.1./faults[0]/", "step 4: its \"solution\" may only"},
    };
    for (size_t i = 0; i < sizeof scripts_and_messages / sizeof *scripts_and_messages; i++) {
        write_own_lesson(scripts_and_messages[i][0]);
        EXPECT_EXIT(2, "course $D/own.json", scripts_and_messages[i][1]);
    }
}

Test(course, the_kinds_of_the_incidents_survive_random_faults)
{
    static const char *const files_and_groups[][2] = {
        {"incidents/kinesis_2020_thread_limit", "front"},
        {"incidents/dynamodb_2025_stale_dns_plan", "enactor"},
        {"incidents/cloudflare_2017_leap_second", "dns"},
        {"incidents/slack_2021_autoscaler_removes_hosts", "web"},
        {"fallacies/one_of_thirty_fails", "service"},
    };
    for (size_t i = 0; i < sizeof files_and_groups / sizeof *files_and_groups; i++) {
        char command[600];
        (void)snprintf(
            command, sizeof command,
            "sweep scenarios/%s.json --seeds 1..5 --jobs 1 --set 'checks=[]' --set "
            "'expect={\"crash_free\": "
            "\"holds\"}' --set 'swarm=[{\"group\": \"%s\", \"families\": [\"crash\", \"pause\", "
            "\"duplicate\", \"corrupt\", \"clock_step\"], \"every\": \"2s\"}]'",
            files_and_groups[i][0], files_and_groups[i][1]);
        EXPECT_EXIT(0, command);
    }
}

Test(course, the_summary_of_a_run_agrees_with_its_lesson)
{
    EXPECT_EXIT(0, "run scenarios/cap/same_cut_three_stores.json", "to clients in zone minority",
                "Every write of workload cp_majority");
    cr_expect_null(strstr(output, "of cp was acknowledged for"), "%s", output);
    EXPECT_EXIT(0, "run scenarios/fallacies/one_of_thirty_fails.json",
                "16 of 500 operations failed");
    EXPECT_EXIT(0, "run scenarios/cap/new_value_then_old_value.json", "it happened at 1.322 s");
    EXPECT_EXIT(1,
                "run scenarios/cap/new_value_then_old_value.json --set "
                "'nodes[0].config.read_repair=blocking'",
                "this seed had none");
}

Test(course, keys_do_not_solve_the_task_whose_provider_has_none)
{
    shell(
        "$FALLACY course 14 | sed -n 's/^ *[$] //p' | grep charge_without_keys | tail -1 >$D/task");
    cr_expect_eq(
        shell_exit(
            "sed 's/$/ --set \"nodes[0].config.idempotency_keys=true\"/' $D/task | sh >/dev/null"),
        1);
}

/* With write_before_send the transfer must not depend on a heartbeat that falls into a sync. */
Test(course, a_leader_with_a_slow_disk_hands_over_in_every_seed)
{
    EXPECT_EXIT(0, "sweep scenarios/incidents/roblox_2021_leader_steps_down.json --seeds 1..10");
}
