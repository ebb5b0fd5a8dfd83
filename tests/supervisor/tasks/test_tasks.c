/* Processes and their clocks. */
#include "tests/supervisor/fixture.h"

TestSuite(tasks, .init = begin, .fini = end);

Test(tasks, a_process_sees_only_its_open_descriptors)
{
    cr_expect_str_eq(
        rig_once("ls /proc/self/fd 7</dev/null | grep -c 7; ls /proc/self/fd | grep -c 7", 1),
        "1\n0\nended: exited with code 1\n");
}

Test(tasks, every_generated_file_can_be_read_and_repeats)
{
    const char *command =
        "cat $(find /proc/$$ /proc/[a-z]* /sys -type f ! -path '*/fdinfo/*') | cksum";
    char *first = strdup(rig_once(command, 1));
    cr_expect_str_eq(strchr(first, '\n') + 1, ENDED, "%s", first);
    cr_expect_str_eq(rig_once(command, 1), first);
    free(first);
}

Test(tasks, maps_name_simulated_files)
{
    EXPECT_IN(rig_once("cp /bin/cat /data/cat; /data/cat /proc/self/maps", 1), " /data/cat\n");
}

Test(tasks, a_missing_file_of_linux_and_an_unenforced_limit_are_named)
{
    (void)rig_once("ulimit -t 5; cat /proc/self/pagemap /proc/9999/stat", 1);
    EXPECT_IN(rig_departures, "RLIMIT_CPU\n");
    EXPECT_IN(rig_departures, "/proc/N/pagemap\n");
    cr_expect_null(strstr(rig_departures, "/proc/N\n"));
}

/* ---- Users --------------------------------------------------------------------------------- */

Test(tasks, programs_start_as_the_chosen_user)
{
    EXPECT_IN(rig_once("id", 1), "uid=1000(node) gid=1000(node)");
    rig_user = "postgres:77";
    EXPECT_IN(rig_once("id", 1), "(postgres) gid=77 ");
    rig_user = "postgres:";
    EXPECT_IN(rig_once("id", 1), "unknown user \"postgres:\"");
}

Test(tasks, root_is_dropped_in_all_threads_and_for_good)
{
    rig_user = "root";
    const char *output = rig_once(PROBE " drop_root", 1);
    EXPECT_IN(output, "seteuid(0) = 0");
    EXPECT_IN(output, "setuid(0) = -1 EPERM\nkill(getppid(), 0) = -1 "
                      "EPERM\nGid:\t7\t7\t7\t7\nGroups:\t8 9 \nCapPrm:\t0000000000000000\n" ENDED);
}

/* ---- Time ---------------------------------------------------------------------------------- */

Test(tasks, a_loop_on_the_clock_ends)
{
    cr_expect_str_eq(rig_once(PROBE " wait_on_clock", 1), "3 s have passed\n" ENDED);
}

Test(tasks, a_step_of_the_clock_moves_a_deadline_on_the_wall_clock)
{
    rig_plan(&stage, 1);
    rig_commands[0] = "while sleep 1; do :; done & " PROBE " sleep_until_wall";
    stage_fault(&stage, SIM_FAULT_CLOCK_STEP, 0, SIM_S, 0)->amount = 10 * SIM_S;
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "woke at 20 s\nended: exited with code 0 and left a daemon (it must stay in "
                     "the foreground)\n");
}

Test(tasks, a_pause_stops_all_threads)
{
    rig_plan(&stage, 1);
    rig_commands[0] = PROBE " two_tickers";
    (void)stage_fault(&stage, SIM_FAULT_PAUSE, 0, SIM_S, 500 * SIM_MS);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "late by 500 ms\nlate by 500 ms\n");
}
