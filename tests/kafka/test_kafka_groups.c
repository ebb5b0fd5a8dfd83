/* Rules of consumer groups, and the measures of their members, as variations of group.json. */
#include "tests/support/command_line.h"

#define RUN(faults) "run tests/kafka/group.json --verbose --set 'faults=[" faults "]'"
#define AT(time, action, node) "{\"at\": \"" time "\", \"" action "\": \"" node "\"}"
#define THEN(time, action, node) ", " AT(time, action, node)
#define CLOSE(time, node)                                                                          \
    ", {\"at\": \"" time "\", \"command\": {\"of\": \"" node "\", \"name\": \"close\"}}"
#define BROKER " --set nodes[1].config."
#define PRODUCER " --set nodes[2].config."
#define A " --set nodes[3].config."
#define B " --set nodes[4].config."
#define PROCESSOR " --set nodes[5].config."
#define EXPECT " --set expect."

TestSuite(kafka_groups, .init = make_folder, .fini = remove_folder, .timeout = 300);

Test(kafka_groups, a_consumer_that_never_reads_has_a_lag_and_a_gap_but_no_delay)
{
    EXPECT_EXIT(0,
                RUN(AT("20s", "join", "a") THEN("20s", "isolate", "a")) EXPECT
                "lag=500" EXPECT "read_gap=99s..100s --set answer=delay={delay_max},{delay_mean}",
                "delay=unmeasured,unmeasured");
    EXPECT_EXIT(0, RUN(AT("20s", "join", "alone") THEN("20s", "isolate", "alone")) EXPECT
                "lag=500" EXPECT "read_gap=99s..100s");
    EXPECT_EXIT(0, RUN(AT("0s", "join", "a")) A "auto.offset.reset=none" EXPECT "lag=500" EXPECT
                                                "read_gap=115s..120s");
    EXPECT_EXIT(1, RUN("") EXPECT "lag=0", "vacuous      lag");
}

Test(kafka_groups, a_gap_needs_something_to_read)
{
    EXPECT_EXIT(0, RUN(AT("0s", "join", "a")) EXPECT "read_gap=0s..100ms");
    EXPECT_EXIT(0, RUN(AT("20s", "join", "alone")) EXPECT "read_gap=0s..1ms" EXPECT "lag=0");
    EXPECT_EXIT(0, RUN(AT("0s", "join", "a") THEN("20s", "kill", "a")) A
                "work_per_record=100ms" A "max.poll.records=1" EXPECT "read_gap=100s..120s");
}

Test(kafka_groups, aborted_records_and_markers_are_not_missed)
{
    EXPECT_EXIT(0, RUN(AT("0s", "join", "a") THEN("7s", "restart", "producer")) PRODUCER
                "transactional.id=t" PRODUCER "transaction.duration.ms=10000" A
                "isolation.level=read_committed" EXPECT "aborted_records=1..500" EXPECT "missed=0");
    EXPECT_EXIT(0, RUN(AT("30s", "join", "a")) PRODUCER
                "transactional.id=t" A "auto.offset.reset=latest" EXPECT "missed=500");
}

/* Its only poll begins at 24.1 s, and takes 100 s. */
#define SLOW_PROCESSOR(faults)                                                                     \
    RUN(AT("20s", "join", "processor") faults)                                                     \
    " --set duration=300s" PROCESSOR "work_per_record=200ms"

Test(kafka_groups, the_work_of_a_processor_counts_towards_its_transaction_timeout)
{
    EXPECT_EXIT(0,
                SLOW_PROCESSOR("") PRODUCER "keys=1" PROCESSOR "transactional.id=t" EXPECT
                                            "outputs=0" EXPECT "transactions_aborted=3..4",
                "longer than transaction.timeout.ms");
    EXPECT_EXIT(0, SLOW_PROCESSOR("") PROCESSOR "transactional.id=t" PROCESSOR
                                                "max.poll.records=100" EXPECT "outputs=500" EXPECT
                                                "transactions_aborted=0");
}

Test(kafka_groups, a_processor_that_is_killed_repeats_what_it_has_done_of_its_poll)
{
    EXPECT_EXIT(0,
                SLOW_PROCESSOR(THEN("44s", "kill", "processor") THEN("45s", "restart", "processor"))
                    EXPECT "done_again=103..105" EXPECT "outputs_doubled=103..105");
}

Test(kafka_groups, a_processor_that_closes_commits_its_poll_and_leaves)
{
    EXPECT_EXIT(0, SLOW_PROCESSOR(CLOSE("30s", "processor")) PROCESSOR
                "max.poll.records=100" EXPECT "outputs=100" EXPECT "lag=400" EXPECT "rebalances=2");
    EXPECT_EXIT(0, SLOW_PROCESSOR(CLOSE("30s", "processor")) PROCESSOR
                "max.poll.records=100" PROCESSOR "transactional.id=t" EXPECT "outputs=100" EXPECT
                "lag=400" EXPECT "rebalances=2");
}

#define KILLED(node, config)                                                                       \
    RUN(AT("0s", "join", node) THEN("30s", "kill", node) THEN("35s", "restart", node))             \
    config "group.protocol=consumer" config "group.instance.id=pod"

Test(kafka_groups, an_unreleased_instance_id_is_fatal)
{
    EXPECT_EXIT(0, KILLED("a", A) EXPECT "a.group_joined=violated",
                "a failed with UNRELEASED_INSTANCE_ID");
    EXPECT_EXIT(0, KILLED("a", A) A "restart.ms=1000" EXPECT "join_max=35s..42s",
                "UNRELEASED_INSTANCE_ID");
    EXPECT_EXIT(0, KILLED("processor", PROCESSOR) EXPECT "join_max=35s..42s",
                "UNRELEASED_INSTANCE_ID");
}

#define RETENTION                                                                                  \
    " --set duration=200s" BROKER "offsets.retention.minutes=1" BROKER                             \
    "offsets.retention.check.interval.ms=1000" A "enable.auto.commit=false"
#define AWAY AT("0s", "join", "a") CLOSE("100s", "a") THEN("110s", "restart", "a")

Test(kafka_groups, offsets_expire_by_commit_time_except_in_an_empty_classic_group)
{
    EXPECT_EXIT(0, RUN(AWAY) RETENTION EXPECT "done_again=0");
    EXPECT_EXIT(0, RUN(AWAY) RETENTION A "group.protocol=consumer" EXPECT "done_again=500" EXPECT
                                         "read_gap=0s..1s");
}

Test(kafka_groups, a_group_with_members_keeps_only_the_offsets_of_their_topics)
{
    EXPECT_EXIT(0, RUN(AWAY THEN("50s", "join", "b")) RETENTION B "enable.auto.commit=false" EXPECT
                                                                  "done_again=0");
    EXPECT_EXIT(0,
                RUN(AWAY THEN("50s", "join", "b")) RETENTION B "topic=out" EXPECT "done_again=500");
}

#define REPLACED                                                                                   \
    RUN(AT("0s", "join", "a") CLOSE("8s", "a") THEN("20s", "join", "b"))                           \
    A "group.instance.id=pod" B "group.instance.id=pod" PRODUCER "topic=in,out"

Test(kafka_groups, a_static_member_gets_an_added_topic_only_under_kip_848)
{
    EXPECT_EXIT(0, REPLACED B "topic=out,in" EXPECT "rebalances=1" EXPECT "processed=250" EXPECT
                              "lag=250");
    EXPECT_EXIT(0, REPLACED B "topic=out,in" A "group.protocol=consumer" B
                              "group.protocol=consumer" EXPECT "processed=500");
}

#define KIP_848 BROKER "group.consumer."

Test(kafka_groups, a_broker_refuses_times_outside_its_limits)
{
    EXPECT_EXIT(2, RUN("") KIP_848 "session.timeout.ms=44999", "min.session.timeout.ms is 45000");
    EXPECT_EXIT(2, RUN("") KIP_848 "session.timeout.ms=60001", "max.session.timeout.ms is 60000");
    EXPECT_EXIT(2, RUN("") KIP_848 "heartbeat.interval.ms=4999", "interval.ms is 5000");
    EXPECT_EXIT(2, RUN("") KIP_848 "heartbeat.interval.ms=15001", "interval.ms is 15000");
    EXPECT_EXIT(2, RUN("") KIP_848 "session.timeout.ms=5000" KIP_848 "min.session.timeout.ms=1",
                "must be below");
}

#define MIGRATES(faults) RUN(AT("0s", "join", "a") faults THEN("30s", "join", "b"))

Test(kafka_groups, only_an_empty_group_changes_its_protocol)
{
    EXPECT_EXIT(1, MIGRATES("") A "group.protocol=consumer", "migration is not modelled");
    EXPECT_EXIT(1, MIGRATES("") B "group.protocol=consumer", "migration is not modelled");
    EXPECT_EXIT(0, MIGRATES(CLOSE("8s", "a")) B "group.protocol=consumer" EXPECT
                                                "processed=500" EXPECT "done_again=0");
}

/* The processor comes first, so that __consumer_offsets exists. */
#define EMPTIED AT("10s", "join", "processor") CLOSE("20s", "processor") THEN("30s", "join", "a")
#define STAGGERED EMPTIED THEN("32s", "join", "b")
#define KAFKA_3 BROKER "kafka.version=kraft-3.9"

Test(kafka_groups, a_new_member_adds_a_whole_initial_delay)
{
    EXPECT_EXIT(0, RUN(EMPTIED) EXPECT "a.join_max=3s..3.1s");
    EXPECT_EXIT(0, RUN(STAGGERED) EXPECT "a.join_max=6s..6.1s");
    EXPECT_EXIT(0, RUN(STAGGERED THEN("34s", "restart", "processor")) EXPECT "a.join_max=9s..9.1s");
    EXPECT_EXIT(0, RUN(STAGGERED) A "max.poll.interval.ms=4000" EXPECT "a.join_max=4s..4.1s");
    EXPECT_EXIT(0, RUN(STAGGERED) KAFKA_3 EXPECT "a.join_max=3s..3.1s");
    EXPECT_EXIT(0, RUN(STAGGERED) KAFKA_3 PROCESSOR "group.id=other" EXPECT "a.join_max=6s..6.1s");
}

#define LINGERS                                                                                    \
    RUN(AT("0s", "join", "a") THEN("10s", "join", "producer"))                                     \
    " --set nodes[2].start=absent" PRODUCER "linger.ms=1000" EXPECT "delay_max=1s..1.01s" EXPECT   \
    "delay_mean=490ms..560ms"

Test(kafka_groups, the_delay_of_each_record_begins_at_its_send)
{
    EXPECT_EXIT(0, LINGERS);
    EXPECT_EXIT(0, LINGERS A "max.poll.records=1");
}

Test(kafka_groups, the_story_has_rebalances_removals_and_failed_commits)
{
    EXPECT_EXIT(0, RUN(AT("0s", "join", "a") THEN("20s", "isolate", "a")),
                "generation 1 has 1 member\n", "removes a group member: no heartbeat",
                "generation 2 has 0 members");
    EXPECT_EXIT(0,
                RUN(AT("20s", "join", "a") THEN("24.5s", "pause", "broker")) A
                "enable.auto.commit=false" A "max.poll.records=1" A "work_per_record=10ms",
                "a: an offset commit fails: DisconnectException");
}

#define COMMITS(how, faults)                                                                       \
    RUN(AT("20s", "join", "a") faults) A "enable.auto.commit=false" A "manual_commit=" how
#define DISTANT " --set duration=45s --set topology.links[0].latency=50ms" A "max.poll.records=1"
#define SLOW A "work_per_record=100ms" A "max.poll.records=100" PRODUCER "keys=1"
#define DIES THEN("38s", "kill", "a") THEN("39s", "join", "b")

Test(kafka_groups, commit_sync_takes_a_round_trip_for_each_poll)
{
    EXPECT_EXIT(0, COMMITS("async", "") DISTANT EXPECT "processed=500");
    EXPECT_EXIT(0, COMMITS("sync", "") DISTANT EXPECT "processed=180..220");
    EXPECT_EXIT(2, RUN("") A "manual_commit=sync", "enable.auto.commit=false");
}

Test(kafka_groups, a_commit_before_the_work_skips_records_instead_of_repeating_them)
{
    EXPECT_EXIT(0, COMMITS("sync", DIES) SLOW EXPECT "done_again=40..49" EXPECT "skipped=0");
    EXPECT_EXIT(0, COMMITS("before", DIES) SLOW EXPECT "done_again=0" EXPECT "skipped=51..60");
    EXPECT_EXIT(0,
                COMMITS("before", THEN("30s", "isolate", "a") THEN("39s", "join", "b")) SLOW EXPECT
                "done_again=0" EXPECT "processed=500",
                "TimeoutException (default.api.timeout.ms)");
}

#define TWO_BROKERS                                                                                \
    " --set nodes[1].count=2 --set 'nodes[0].config.topics=--topic in --replica-assignment 1:2; "  \
    "--topic out --replica-assignment 1'"

Test(kafka_groups, a_dead_follower_that_stays_in_the_isr_stalls_its_partition)
{
    EXPECT_EXIT(0, RUN(AT("9s", "kill", "broker2")) TWO_BROKERS EXPECT "writable=holds");
    EXPECT_EXIT(0, RUN(AT("8s", "kill", "controller") THEN("9s", "kill", "broker2"))
                       TWO_BROKERS EXPECT "writable=violated" EXPECT "stalled_partitions=1");
}

Test(kafka_groups, records_after_a_fatal_error_fail)
{
    EXPECT_EXIT(0,
                RUN("") KAFKA_3 PRODUCER "transactional.id=t" PRODUCER "num.records=4000" PRODUCER
                                         "transaction.duration.ms=30000" PRODUCER
                                         "transaction.timeout.ms=5000" EXPECT
                                         "write_outage_max=75s..120s",
                "the producer fails", " failed");
    cr_expect_null(strstr(output, " failed, "), "%s", output);
}

Test(kafka_groups, combined_roles_get_a_warning)
{
    EXPECT_EXIT(0, RUN("") BROKER "process.roles=broker,controller 2>&1",
                "separate broker and controller nodes");
}

Test(kafka_groups, an_answer_names_only_measures)
{
    EXPECT_EXIT(2, RUN("") " --set answer=is{lag}{delay_maen}", "did you mean \"delay_mean\"?");
}
