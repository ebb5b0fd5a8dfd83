/* What a small cluster does after a fault, and how the run describes it. */
#include "tests/support/command_line.h"

#define RUN "run tests/kafka/small_cluster.json --verbose"
#define BROKER " --set nodes[1].config."
#define PRODUCER " --set nodes[2].config."
#define CONSUMER " --set nodes[3].config."
#define FAULTS(list) " --set 'faults=[" list "]'"

TestSuite(kafka_incidents, .init = make_folder, .fini = remove_folder);

Test(kafka_incidents, a_consumer_follows_a_partition_that_has_left_its_broker)
{
    EXPECT_EXIT(0, RUN " --set nodes[1].count=2 --set 'expect.lag=<= 1'" FAULTS(
                       "{\"at\": \"14s\", \"admin\": {\"by\": \"ops\", \"of\": \"controller\", "
                       "\"set\": {\"topics\": \"--alter --topic a --replica-assignment 2\"}}}"));
}

/* The follower of only one partition is paused. */
Test(kafka_incidents, an_answer_waits_for_the_earlier_ones_of_its_connection)
{
    EXPECT_EXIT(0, RUN " --set nodes[1].count=2 --set 'nodes[0].config.topics=--topic a "
                       "--replica-assignment 1:2; --topic b --replica-assignment 1'" PRODUCER
                       "topic=a,b --set 'expect.ack_gap=>= 4.5s'" FAULTS(
                           "{\"at\": \"10s\", \"pause\": \"broker2\", \"for\": \"5s\"}"));
}

Test(kafka_incidents, a_batch_that_waits_for_its_flush_stays_among_the_last_five)
{
    EXPECT_EXIT(0, RUN BROKER
                "log.flush.interval.messages=20 --set duration=150s --set expect.given_up=0" FAULTS(
                    "{\"at\": \"12s\", \"for\": \"10s\", \"disk\": {\"of\": \"broker\", \"sync\": "
                    "\"4s\"}}, {\"at\": \"18s\", \"disconnect\": \"producer\"}"));
}

#define POWER_CUT "{\"at\": \"15s\", \"crash\": \"broker\", \"for\": \"1s\"}"
#define WITHOUT_ELR BROKER "kafka.version=kraft-3.9"
#define ONE_TRANSACTION PRODUCER "transactional.id=t" PRODUCER "num.records=4"
#define KEPT WITHOUT_ELR " --set expect.committed_kept=holds" FAULTS(POWER_CUT)

Test(kafka_incidents, the_flush_settings_protect_internal_topics)
{
    EXPECT_EXIT(0, RUN KEPT ONE_TRANSACTION BROKER "log.flush.interval.messages=1");
    EXPECT_EXIT(0, RUN KEPT PRODUCER "num.records=4" CONSUMER "group.id=g" BROKER
                                     "log.flush.scheduler.interval.ms=100" BROKER
                                     "log.initial.task.delay.ms=0");
}

/* Without the flush of 3 s it would join in 0.1 s. */
Test(kafka_incidents, a_coordinator_answers_after_its_flush)
{
    EXPECT_EXIT(0, RUN CONSUMER
                "group.id=g" BROKER "log.flush.interval.messages=1" BROKER
                "group.initial.rebalance.delay.ms=0" PRODUCER
                "throughput=0 --set nodes[3].start=absent --set expect.join_max=3s..4s" FAULTS(
                    "{\"at\": \"9s\", \"disk\": {\"of\": \"broker\", \"sync\": \"3s\"}}, {\"at\": "
                    "\"10s\", \"join\": \"consumer\"}"));
}

Test(kafka_incidents, a_timeout_does_not_hide_that_a_lost_log_can_tear_a_transaction)
{
    EXPECT_EXIT(0, "run tests/kafka/transaction_log_loses_its_end.json --json",
                "a log may have lost committed records");
}

Test(kafka_incidents, other_changes_do_not_crowd_an_unclean_election_out_of_the_story)
{
    EXPECT_EXIT(0, RUN " --set 'nodes[0].config.topics=--topic a --partitions 4'" FAULTS(POWER_CUT),
                "a-0 has new leader 1 by an unclean election",
                "more partitions have an unclean election");
}

Test(kafka_incidents, a_dead_consumer_owns_nothing)
{
    EXPECT_EXIT(0, RUN CONSUMER "group.id=g --set expect.one_owner=holds" FAULTS(
                       "{\"at\": \"12s\", \"kill\": \"consumer\", \"for\": \"3s\"}, {\"at\": "
                       "\"13s\", \"wipe\": \"broker\", \"for\": \"1s\"}"));
}

Test(kafka_incidents, a_broken_promise_names_its_partition)
{
    EXPECT_EXIT(1, RUN KEPT, "a-0: broker is leader in epoch");
}

Test(kafka_incidents, a_stop_after_a_disk_error_is_not_called_clean)
{
    EXPECT_EXIT(0, RUN FAULTS("{\"at\": \"9s\", \"disk\": {\"of\": \"broker\", \"full\": true}}"),
                "KAFKA_STORAGE_ERROR", "broker shuts down\n");
}

Test(kafka_incidents, a_clock_that_stands_still_does_not_make_two_batches_alike)
{
    EXPECT_EXIT(0, RUN
                " --set 'nodes[0].config.topics=--topic a; --topic b' --set 'nodes[3]={\"kind\": "
                "\"kafka_processor\", \"name\": \"processor\", \"config\": {\"bootstrap.servers\": "
                "\"broker\", \"input.topic\": \"a\", \"output.topic\": \"b\", \"group.id\": \"g\", "
                "\"auto.offset.reset\": \"earliest\", \"transactional.id\": \"t\", "
                "\"work_per_record\": \"200ms\", \"session.timeout.ms\": 6000}}'" FAULTS(
                    "{\"at\": \"1s\", \"clock\": {\"of\": \"processor\", \"step\": \"-1h\"}}, "
                    "{\"at\": \"9s\", \"kill\": \"processor\", \"for\": \"1s\"}"));
}

Test(kafka_incidents, a_lower_quota_revives_no_old_debt)
{
    EXPECT_EXIT(0, RUN BROKER
                "producer_byte_rate=400000" PRODUCER
                "record.size=100000 --set expect.write_outages=0" FAULTS(
                    "{\"at\": \"10s\", \"admin\": {\"by\": \"ops\", \"of\": \"producer\", \"set\": "
                    "{\"throughput\": 0}}}, {\"at\": \"25s\", \"admin\": {\"by\": \"ops\", \"of\": "
                    "\"broker\", \"set\": {\"producer_byte_rate\": 1000}}}, {\"at\": \"26s\", "
                    "\"admin\": {\"by\": \"ops\", \"of\": \"producer\", \"set\": {\"throughput\": "
                    "1, \"record.size\": 10}}}"));
}

Test(kafka_incidents, the_first_topics_wait_for_a_slow_broker)
{
    EXPECT_EXIT(0, RUN " --set nodes[1].count=2 --set expect.imbalanced_partitions=0" CONSUMER
                       "group.id=g --set 'nodes[0].config.topics=--topic a --replica-assignment 1; "
                       "--topic b --replica-assignment 2:1'" FAULTS(
                           "{\"at\": \"1ms\", \"link\": {\"between\": [\"broker2\", "
                           "\"controller\"], \"latency\": \"400ms\"}}"));
}

#define SHORT_RETENTION                                                                            \
    BROKER "log.retention.ms=2000" BROKER "log.retention.check.interval.ms=1000" BROKER            \
           "log.segment.delete.delay.ms=0" PRODUCER "num.records=100"

Test(kafka_incidents, retention_does_not_hide_what_acks_0_has_lost)
{
    EXPECT_EXIT(
        0, RUN SHORT_RETENTION PRODUCER
        "acks=0 --set nodes[3].start=absent --set 'expect={\"sent_lost\": \"55..80\"}'" FAULTS(
            "{\"at\": \"10s\", \"crash\": \"broker\", \"for\": \"5s\"}"));
}

Test(kafka_incidents, retention_does_not_hide_that_a_consumer_never_read)
{
    EXPECT_EXIT(0, RUN SHORT_RETENTION " --set 'expect.read_gap=>= 35s'" FAULTS(
                       "{\"at\": \"0s\", \"isolate\": \"consumer\"}"));
}

Test(kafka_incidents, records_that_a_reset_skips_begin_no_gap)
{
    EXPECT_EXIT(0,
                RUN PRODUCER "num.records=12" CONSUMER "group.id=g --set 'expect.read_gap=== 0s'");
}

Test(kafka_incidents, a_closed_consumer_does_not_restart)
{
    EXPECT_EXIT(0, RUN CONSUMER
                "group.id=g" CONSUMER "auto.offset.reset=none" CONSUMER
                "restart.ms=10000 --set expect.group_joined=violated" FAULTS(
                    "{\"at\": \"12s\", \"command\": {\"of\": \"consumer\", \"name\": \"close\"}}"));
}

Test(kafka_incidents, a_leader_stops_once_its_peers_know_its_successor)
{
    EXPECT_EXIT(
        0, "run tests/kafka/real/rolling_restart.json --verbose --set expect={} --set checks=[] "
           "--set duration=25s --set nodes[2].config.throughput=1 "
           "--set nodes[1].config.jvm.stop.time=0s --set 'faults=[{\"at\": \"10s\", "
           "\"command\": {\"of\": \"broker1\", \"name\": \"controlled_shutdown\"}}]'");
    const char *line = strstr(output, "broker1 shuts down");
    cr_assert(line, "%s", output);
    cr_expect_float_eq(strtod(line - strlen("12.000 s  "), NULL), 12.1, 0.1, "%s", output);
}

Test(kafka_incidents, a_woken_leader_wins_its_race_in_some_seeds_only)
{
    EXPECT_EXIT(
        0, "sweep tests/kafka/real/pause_leader_acks_1.json --seeds 1..60 --jobs 1 --set checks=[] "
           "--set duration=32s --set expect={} --set nodes[1].config.metadata.apply.time=0s --set "
           "'expect_over_seeds={\"acked_lost\": {\"<= 1400\": \"1%..30%\"}}'");
}

Test(kafka_incidents, run_names_the_command_that_shows_the_spread)
{
    EXPECT_EXIT(0, "run scenarios/kafka/K26_leader_killed.json", "To see the spread",
                "lab scenarios/kafka/K26_leader_killed.json --seeds 1..20 --measure ");
    EXPECT_EXIT(0, "lab scenarios/kafka/K26_leader_killed.json --seeds 1..3 --measure ack_gap",
                "ack_gap: min ");
    EXPECT_EXIT(0, RUN);
    cr_expect_null(strstr(output, "spread"));
}

/* The last heartbeat is at 8.5 s, and the session is checked at 0.1 s and every 1.125 s. */
Test(kafka_incidents, given_phases_decide_when_a_broker_is_fenced)
{
#define KILLED " --set duration=20s" FAULTS("{\"at\": \"10s\", \"kill\": \"broker\"}")
    for (int seed = 1; seed <= 3; seed++) {
        char command[600];
        (void)snprintf(command, sizeof command, "%s --set 'checks=[]' --seed %d",
                       RUN KILLED " --set 'nodes[1].config.phases=active 100, heartbeat 500'",
                       seed);
        EXPECT_EXIT(0, command, "18.100 s  controller: broker 1 is fenced");
    }
    EXPECT_EXIT(2, RUN " --set 'nodes[1].config.phases=heartbeat 1s'", "expected tasks");
    EXPECT_EXIT(2, RUN CONSUMER "phases=starts", "expected tasks");
}
