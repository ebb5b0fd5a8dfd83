/* Sockets between machines. */
#include "tests/supervisor/fixture.h"

TestSuite(net, .init = begin, .fini = end);

static void plan_numbers(bool tcp)
{
    rig_plan(&stage, 2);
    rig_commands[0] = tcp ? PROBE " tcp_receiver" : PROBE " udp_receiver";
    rig_commands[1] = tcp ? PROBE " tcp_sender" : PROBE " udp_sender";
    stage_link(&stage, ANY, ANY, SIM_LINK_LATENCY)->latency = uniform(SIM_MS, 5 * SIM_MS);
}

Test(net, tcp_outlasts_loss_and_a_long_cut)
{
    plan_numbers(true);
    stage_link(&stage, ANY, ANY, SIM_LINK_LOSS)->loss_ppm = SIM_PPM / 50;
    stage_cut(&stage, 0, 1, 2 * SIM_S, 20 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "100 numbers, 0 gaps, done at 22 s\n" ENDED);
}

Test(net, udp_loses_what_meets_a_cut)
{
    plan_numbers(false);
    stage_cut(&stage, 0, 1, 2 * SIM_S, 3 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "70 numbers, 1 gaps, done at 10 s\n" ENDED);
}

Test(net, a_kill_resets_connections_at_once)
{
    plan_numbers(true);
    (void)stage_fault(&stage, SIM_FAULT_KILL, 1, 2 * SIM_S, 0);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "19 numbers, 0 gaps, ECONNRESET at 2 s\n" ENDED);
}

Test(net, a_power_cut_resets_connections_when_the_machine_is_back)
{
    plan_numbers(true);
    (void)stage_fault(&stage, SIM_FAULT_CRASH, 0, 2 * SIM_S, 4 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNRESET at 6 s\n" ENDED);
}

Test(net, a_port_without_a_listener_refuses)
{
    plan_numbers(true);
    rig_commands[0] = "sleep 99";
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNREFUSED at 0 s\nended: exited with code 1\n");
    (void)stage_fault(&stage, SIM_FAULT_KILL, 0, SIM_MS, 0);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNREFUSED at 0 s\nended: exited with code 1\n");
}
