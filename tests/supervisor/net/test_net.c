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
    EXPECT_OUTPUT(0, "100 numbers, 0 gaps, done at 28 s\n" ENDED);
}

Test(net, udp_loses_what_meets_a_cut)
{
    plan_numbers(false);
    stage_cut(&stage, 0, 1, 2 * SIM_S, 3 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "70 numbers, 1 gaps, done at 10 s\n" ENDED);
}

Test(net, a_kill_ends_connections_in_order)
{
    plan_numbers(true);
    (void)stage_fault(&stage, SIM_FAULT_KILL, 1, 2 * SIM_S, 0);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "19 numbers, 0 gaps, done at 2 s\n" ENDED);
}

Test(net, a_power_cut_resets_connections_when_the_machine_is_back)
{
    plan_numbers(true);
    (void)stage_fault(&stage, SIM_FAULT_CRASH, 0, 2 * SIM_S, 4 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNRESET at 8 s\n" ENDED);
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

/* See probe_peers.c. The client prints how its connection ended. */
#define PLAN_PEERS(server, client) plan_peers(PROBE " " server, client)
static void plan_peers(const char *server, const char *client)
{
    plan_numbers(true);
    stage.plan.duration_ns = 2000 * SIM_S;
    rig_commands[0] = server;
    rig_commands[1] = client;
}

static void expect_end(const char *how, long low_s, long high_s)
{
    rig_run(&stage, 1);
    cr_assert_eq(strncmp(rig_output[1], how, strlen(how)), 0, "%s", rig_output[1]);
    const long s = strtol(rig_output[1] + strlen(how), NULL, 10);
    cr_expect(s >= low_s && s <= high_s, "%s", rig_output[1]);
}

Test(net, connecting_gives_up_after_130_s)
{
    PLAN_PEERS("deaf_server", PROBE " asking_client");
    stage_cut(&stage, 0, 1, SIM_MS, 0);
    expect_end("ETIMEDOUT", 127, 140);
}

Test(net, sending_gives_up_after_15_minutes_or_the_user_timeout)
{
    PLAN_PEERS("deaf_server", PROBE " asking_client");
    stage_cut(&stage, 0, 1, 2 * SIM_S, 0);
    expect_end("ETIMEDOUT", 924, 1050);
    stage_link(&stage, ANY, ANY, SIM_LINK_USER_TIMEOUT)->user_timeout_ns = 20 * SIM_S;
    expect_end("ETIMEDOUT", 23, 23);
    rig_commands[1] = "IMPATIENT=1 " PROBE " asking_client";
    expect_end("ETIMEDOUT", 8, 8);
}

Test(net, only_keep_alive_notices_a_power_cut_on_an_idle_connection)
{
    PLAN_PEERS("deaf_server", PROBE " asking_client");
    (void)stage_fault(&stage, SIM_FAULT_CRASH, 0, 4 * SIM_S, 30 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "");
    rig_commands[1] = "KEEP_ALIVE=1 " PROBE " asking_client";
    expect_end("ETIMEDOUT", 22, 23);
}

Test(net, a_paused_node_acknowledges_and_a_kill_resets_what_is_unread)
{
    PLAN_PEERS("deaf_server", "IMPATIENT=1 KEEP_ALIVE=1 " PROBE " asking_client");
    (void)stage_fault(&stage, SIM_FAULT_PAUSE, 0, SIM_S / 2, 50 * SIM_S);
    (void)stage_fault(&stage, SIM_FAULT_KILL, 0, 60 * SIM_S, 0);
    expect_end("ECONNRESET", 60, 60);
}

Test(net, a_hold_breaks_no_connection_but_disconnect_does)
{
    PLAN_PEERS("deaf_server", "IMPATIENT=1 " PROBE " asking_client");
    stage_select(&stage_fault(&stage, SIM_FAULT_HOLD, 1, 2 * SIM_S, 50 * SIM_S)->peers, 0);
    (void)stage_fault(&stage, SIM_FAULT_DISCONNECT, 0, 60 * SIM_S, 0);
    expect_end("ECONNRESET", 60, 60);
}

Test(net, time_wait_outlasts_a_kill_for_a_minute)
{
    PLAN_PEERS("deaf_server", PROBE " silent_client");
    (void)stage_fault(&stage, SIM_FAULT_KILL, 0, 2 * SIM_S, 50 * SIM_S);
    (void)stage_fault(&stage, SIM_FAULT_KILL, 0, 65 * SIM_S, SIM_S);
    expect_end("end of file", 2, 2);
    EXPECT_OUTPUT(0, "listens\nEADDRINUSE 52\n" ENDED "listens\n");
}

Test(net, lingering_waits_for_the_peer)
{
    PLAN_PEERS("deaf_server", PROBE " lingering_client");
    expect_end("end of file", 3, 3);
    stage_cut(&stage, 0, 1, 2 * SIM_S, 0);
    expect_end("end of file", 10, 10);
}

Test(net, a_long_stream_arrives_in_pieces_and_intact)
{
    PLAN_PEERS("checking_server", PROBE " flooding_client");
    for (uint32_t seed = 1; seed <= 6; seed++) {
        rig_run(&stage, seed);
        EXPECT_OUTPUT(0, "listens\n1000000 right, in pieces\n" ENDED);
        struct sim_link_knobs *link = stage_link(&stage, ANY, ANY,
                                                 seed == 1   ? SIM_LINK_RATE
                                                 : seed == 2 ? SIM_LINK_QUEUE
                                                             : SIM_LINK_LOSS);
        link->bytes_per_second = 1000000;
        link->queue_bytes = 10000;
        link->loss_ppm = seed * SIM_PPM / 50;
    }
}

Test(net, a_small_mtu_stops_a_stream_unless_the_receiver_asks_for_small_packets)
{
    PLAN_PEERS("checking_server", PROBE " flooding_client");
    stage_link(&stage, ANY, ANY, SIM_LINK_MTU)->mtu_bytes = 1000;
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "listens\n");
    rig_commands[0] = "SMALL=1 " PROBE " checking_server";
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "listens\n1000000 right, in pieces\n" ENDED);
}

Test(net, broadcasts_and_multicasts_reach_other_nodes)
{
    PLAN_PEERS("group_receiver", PROBE " group_sender");
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "10.255.255.255\n239.1.1.1\n" ENDED);
    EXPECT_OUTPUT(1, "ENETUNREACH 4\n" ENDED);
    cr_expect_str_eq(rig_departures, "the address 192.0.2.1\n");
}

Test(net, bad_arguments_harm_only_the_caller)
{
    cr_expect_str_eq(rig_once(PROBE " socket_noise", 1), ENDED);
}

Test(net, only_the_first_descriptor_of_a_file_makes_calls_cheap_again)
{
    cr_expect_str_eq(rig_once(PROBE " loading", 1), "cheap\ndear\n" ENDED);
}
