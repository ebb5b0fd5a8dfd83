/* Processes and their clocks. */
#include "tests/supervisor/fixture.h"

TestSuite(tasks, .init = begin, .fini = end);

Test(tasks, a_process_sees_only_its_open_descriptors)
{
    cr_expect_str_eq(
        rig_once("ls /proc/self/fd 7</dev/null | grep -c 7; ls /proc/self/fd | grep -c 7", 1),
        "1\n0\nended: exited with code 1\n");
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
