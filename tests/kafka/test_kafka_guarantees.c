/* What Kafka's clients guarantee, how a run explains what they do not, and which of their settings
 * it refuses. */
#include <glob.h>

#include "tests/support/command_line.h"

#define RUN "run scenarios/kafka_clients/"
#define BROKER " --set nodes[1].config."
#define PRODUCER " --set nodes[2].config."
#define CONSUMER " --set nodes[3].config."

/* In every cell of its matrix, a scenario meets `expect_over_seeds`. */
Test(kafka_guarantees, hold_in_each_cell_of_the_oracle_matrix, .timeout = 300)
{
    glob_t found;
    make_folder();
    cr_assert_eq(glob("scenarios/kafka_clients/oracle_*.json", 0, NULL, &found), 0);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char arguments[256];
        (void)snprintf(arguments, sizeof arguments, "lab %s --seeds 1..4 --jobs 1",
                       found.gl_pathv[i]);
        EXPECT_EXIT(0, arguments);
    }
    globfree(&found);
    remove_folder();
}

/* The specific check is violated and names the hazard, and as_documented holds. */
Test(kafka_guarantees, hazards_are_reported_with_their_reason, .timeout = 300)
{
    static const char *const rows[][3] = {
        {"kafka/lab_settings.json" PRODUCER "acks=1", "acked_kept", "which acks=1 allows"},
        {"kafka_clients/oracle_min_isr_1_loses.json", "acked_kept", "after an unclean election"},
        {"kafka_clients/oracle_two_power_cuts_without_elr.json --set 'faults[0]={\"at\": \"6s\", "
         "\"kill\": \"broker3\"}'" BROKER "vm.dirty_expire_centisecs=900000",
         "acked_kept", "KIP-966"},
        {"kafka_clients/oracle_min_isr_1_waits.json --set 'faults[0]={\"at\": \"17s\", \"wipe\": "
         "\"broker1\"}'",
         "acked_kept", "lost their disk"},
        {"bugs/M60_spurious_offset_zero.json" PRODUCER "enable.idempotence=false", "no_duplicates",
         "without enable.idempotence"},
        {"bugs/M60_spurious_offset_zero.json" PRODUCER "enable.idempotence=false", "clients_agree",
         "without enable.idempotence"},
        {"bugs/M47_retry_reorder.json" PRODUCER "max.in.flight.requests.per.connection=5" PRODUCER
         "throughput=100",
         "in_order", "several requests in flight"},
        {"bugs/M43_delayed_endtxn.json" BROKER "transaction.version=1", "committed_whole",
         "KAFKA-17754"},
        {"bugs/M45_hanging_txn.json" BROKER "transaction.partition.verification.enable=false",
         "transactions_end", "KIP-890"},
        {"bugs/M58_offsets_expire_active.json --set duration=3min --set faults[1].for=80s",
         "none_skipped", "offsets.retention.minutes"},
        {"kafka_clients/oracle_auto_commit_with_a_thread.json", "none_skipped", "has not finished"},
        {"kafka_clients/at_least_once_with_a_zombie.json", "exactly_once",
         "without a transactional.id"},
        {"kafka_clients/idempotence_has_a_window_of_five.json", "no_duplicates", "KAFKA-9199"},
    };
    make_folder();
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char arguments[512];
        (void)snprintf(arguments, sizeof arguments,
                       "run scenarios/%s --json --set 'checks=[]' --set why=w --set source=s --set "
                       "'nodes[1].bugs=[]' --set "
                       "'nodes[2].bugs=[]' "
                       "--set 'expect={\"as_documented\": \"holds\", \"%s\": \"violated\"}'",
                       rows[i][0], rows[i][1]);
        EXPECT_EXIT(0, arguments, rows[i][2]);
    }
    remove_folder();
}

Test(kafka_guarantees, bugs_are_no_hazards, .timeout = 300)
{
    static const char *const bugs[] = {"M43_delayed_endtxn",     "M45_hanging_txn",
                                       "M47_retry_reorder",      "M48_window_of_one",
                                       "M49_seq_reassign_order", "M58_offsets_expire_active",
                                       "M60_aborted_read",       "M71_revoked_records_returned"};
    make_folder();
    for (size_t i = 0; i < sizeof bugs / sizeof *bugs; i++) {
        char arguments[256];
        (void)snprintf(
            arguments, sizeof arguments,
            "run scenarios/bugs/%s.json --set 'expect={\"as_documented\": \"violated\"}'", bugs[i]);
        EXPECT_EXIT(0, arguments);
    }
    remove_folder();
}

Test(kafka_guarantees, impossible_settings_are_refused_with_kafkas_error)
{
    static const char *const rows[][2] = {
        {"acks=1", "ConfigException"},
        {"enable.idempotence=false", "ConfigException"},
        {"max.in.flight.requests.per.connection=6", "ConfigException"},
        {"delivery.timeout.ms=1000", "ConfigException"},
        {"transaction.timeout.ms=1000000", "INVALID_TRANSACTION_TIMEOUT"},
        {"session.timeout.ms=5000", "INVALID_SESSION_TIMEOUT"},
        {"heartbeat.interval.ms=6000", "IllegalArgumentException"},
        {"group.protocol=consumer", "session.timeout.ms cannot be set"},
        {"group.remote.assignor=range", "group.remote.assignor cannot be set"},
        {"partition.assignment.strategy=fair", "ClassNotFoundException"},
        {"enable.auto.commit=true", "enable.auto.commit=false"},
        {"output.topic=bills", "UNKNOWN_TOPIC_OR_PARTITION"},
    };
    make_folder();
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char arguments[256];
        (void)snprintf(arguments, sizeof arguments,
                       RUN "exactly_once_with_a_zombie.json" CONSUMER "%s", rows[i][0]);
        EXPECT_EXIT(2, arguments, rows[i][1]);
    }
    remove_folder();
}

#define PAUSE "run tests/kafka/pause_reorders_retries.json"
#define WRITER " --set nodes[2].config."
#define READER " --set nodes[3].config."

/* Kafka 4.1.1 had the error in 4 of 6 seeds under `kafka verify`. */
Test(kafka_guarantees, a_new_batch_overtakes_the_retries_in_some_seeds)
{
    int seen = 0;
    make_folder();
    for (int seed = 1; seed <= 40; seed++) {
        char arguments[256];
        (void)snprintf(arguments, sizeof arguments, PAUSE " --verbose --seed %d", seed);
        EXPECT_EXIT(0, arguments, "NOT_LEADER_OR_FOLLOWER");
        seen += strstr(output, "OUT_OF_ORDER_SEQUENCE_NUMBER") != NULL;
    }
    cr_expect(seen >= 10 && seen <= 30, "%d", seen);
    remove_folder();
}

Test(kafka_guarantees, a_run_names_the_rules_of_a_release_that_it_lacks_or_breaks)
{
    make_folder();
    EXPECT_EXIT(2, PAUSE READER "max.poll.interval.ms=9000", "at least session.timeout.ms");
    EXPECT_EXIT(2, PAUSE READER "reconnect.backoff.ms=20000", "at least reconnect.backoff.ms");
    EXPECT_EXIT(2, PAUSE WRITER "kafka.version=zk-0.11", "from 2.1 on");
    EXPECT_EXIT(2,
                PAUSE WRITER "kafka.version=zk-0.11" WRITER "enable.idempotence=true" WRITER
                             "max.in.flight.requests.per.connection=5",
                "allows 1 request in flight");
    EXPECT_EXIT(0, PAUSE WRITER "kafka.version=zk-2.4" WRITER "enable.idempotence=true", "KIP-601",
                "KIP-360");
    EXPECT_EXIT(
        0, PAUSE " --set nodes[1].config.kafka.version=kraft-3.9 --set faults[0].pause=controller1",
        "controller.quorum.election.backoff.max.ms");
    EXPECT_EXIT(0, "run scenarios/incidents/kafka_kip101_truncation.json",
                "replica.lag.max.messages");
    EXPECT_EXIT(0, "run tests/stores/patroni_loses_etcd.json --set nodes[0].config.mode=sync",
                "failsafe_mode", "silent backup");
    remove_folder();
}

#define IDLE WRITER "throughput=1"

Test(kafka_guarantees, a_run_names_the_timeouts_that_it_lacks_only_if_it_can_reach_them)
{
    make_folder();
    EXPECT_EXIT(0, PAUSE WRITER "transactional.id=t", "seed 1");
    cr_expect(!strstr(output, "Warning"), "%s", output);
    EXPECT_EXIT(0, PAUSE WRITER "transactional.id=t" WRITER "max.block.ms=30000", "repeats them");
    EXPECT_EXIT(0, PAUSE IDLE " --set duration=541s", "producer.connections.max.idle.ms",
                "never bootstrap again");
    cr_expect(!strstr(output, "consumer.connections.max.idle.ms"));
    EXPECT_EXIT(0, "run scenarios/kafka_zookeeper/migration_to_kraft.json", "user_timeout",
                "never expires its own session", "never give up registering");
    EXPECT_EXIT(0, "run tests/kafka/old_group_keeps_offsets.json", "KIP-211");
    EXPECT_EXIT(0, "run tests/kafka/old_group_keeps_offsets.json --set duration=59s", "seed 1");
    cr_expect(!strstr(output, "Warning"), "%s", output);
    EXPECT_EXIT(0, "run scenarios/incidents/redis_2013_sentinel_split_brain.json",
                "does not delay the next");
    remove_folder();
}

#define TWO                                                                                        \
    "run scenarios/kafka/K19_first_consumer_polls.json --set 'checks=[\"group_joined\"]' --set "   \
    "'expect={}'"

Test(kafka_guarantees, a_member_that_its_group_refuses_fails_with_kafkas_error)
{
    make_folder();
    EXPECT_EXIT(1, TWO CONSUMER "partition.assignment.strategy=sticky",
                "second failed with INCONSISTENT_GROUP_PROTOCOL");
    EXPECT_EXIT(1, TWO CONSUMER "group.instance.id=a --set nodes[4].config.group.instance.id=a",
                "first failed with FENCED_INSTANCE_ID");
    remove_folder();
}

Test(kafka_guarantees, records_count_as_operations)
{
    make_folder();
    EXPECT_EXIT(0,
                RUN "oracle_idempotent.json" PRODUCER
                    "num.records=800 --set expect.operations=800 --set expect.acked=800 "
                    "--set expect.write_outage_max=7s..11.5s --set expect.latency_max=7s..11.5s "
                    "--set expect.write_availability=70%..85%",
                "No write of producer was acknowledged for");
    remove_folder();
}

#define PLAIN                                                                                      \
    RUN "oracle_idempotent.json --verbose --set 'faults=[]' --set "                                \
        "'expect={\"as_documented\": "                                                             \
        "\"holds\"}'"

Test(kafka_guarantees, refusals_are_counted_and_named)
{
    make_folder();
    EXPECT_EXIT(0,
                PLAIN PRODUCER
                "num.records=9" PRODUCER "record.size=2000000" BROKER
                "message.max.bytes=9000000 --set 'expect={\"refused\": 9, \"acked\": 0}'",
                "RecordTooLargeException");
    EXPECT_EXIT(
        0, PLAIN BROKER "message.max.bytes=50 --set 'expect={\"write_availability\": \"== 0%\"}'",
        "gives up on records for orders-0: MESSAGE_TOO_LARGE");
    EXPECT_EXIT(0,
                PLAIN " --set 'faults=[{\"at\": \"5s\", \"kill\": [\"broker2\", \"broker3\"]}]' "
                      "--set 'checks=[]' --set 'expect.refused=>= 1'",
                "NOT_ENOUGH_REPLICAS");
    EXPECT_EXIT(0, PLAIN CONSUMER "auto.offset.reset=none --set 'checks=[]'",
                "NoOffsetForPartitionException");
    remove_folder();
}

Test(kafka_guarantees, a_batch_that_is_too_large_is_split)
{
    make_folder();
    EXPECT_EXIT(0, PLAIN BROKER "message.max.bytes=500" PRODUCER "linger.ms=500" PRODUCER
                                "num.records=200 --set expect.acked=200 --set expect.processed=200 "
                                "--set expect.clients_agree=holds");
    remove_folder();
}

Test(kafka_guarantees, transactions_that_time_out_are_counted_and_named)
{
    make_folder();
    EXPECT_EXIT(0,
                PLAIN PRODUCER
                "transactional.id=t" PRODUCER "transaction.timeout.ms=2000" PRODUCER
                "transaction.duration.ms=30000 --set expect.transactions_committed=0 --set "
                "'expect.transactions_aborted=>= 3'",
                "longer than transaction.timeout.ms", "INVALID_PRODUCER_EPOCH");
    remove_folder();
}

#define RETENTION                                                                                  \
    BROKER "log.retention.ms=5000" BROKER "log.roll.ms=1000" BROKER                                \
           "log.retention.check.interval.ms=1000" BROKER "log.segment.delete.delay.ms=0"

Test(kafka_guarantees, retention_hides_neither_skipped_nor_lost_records)
{
    make_folder();
    EXPECT_EXIT(0, RUN "oracle_auto_commit.json --set 'checks=[]' --set duration=100s --set "
                       "faults[0].for=40s" RETENTION
                       " --set expect.skipped=700..800 --set expect.overtaken=0");
    EXPECT_EXIT(0, "run scenarios/kafka/lab_settings.json --set 'checks=[]'" PRODUCER
                   "acks=1" RETENTION
                   " --set 'expect={\"acked_lost\": \"685..695\", \"as_documented\": \"holds\"}'");
    remove_folder();
}

#define BRIEF_LEADER "run tests/kafka/leader_for_a_moment.json"

Test(kafka_guarantees, a_deleted_batch_is_not_lost_to_a_leader_before_its_acknowledgement)
{
    make_folder();
    EXPECT_EXIT(0, BRIEF_LEADER RETENTION);
    remove_folder();
}

/* The first batch expires, so the second leader sees a gap before the others. */
Test(kafka_guarantees, duplicates_after_a_brief_change_of_leader_are_a_hazard)
{
    make_folder();
    EXPECT_EXIT(0,
                BRIEF_LEADER PRODUCER
                "delivery.timeout.ms=2000" PRODUCER
                "request.timeout.ms=1900 --json --set expect.no_duplicates=violated",
                "resets its sequence numbers");
    remove_folder();
}

Test(kafka_guarantees, a_loss_after_a_damaged_transaction_log_is_a_hazard)
{
    make_folder();
    EXPECT_EXIT(
        0, "sweep tests/kafka/epoch_given_twice.json --seeds 1..40 --jobs 1 --set 'checks=[]'");
    EXPECT_EXIT(1, "sweep tests/kafka/epoch_given_twice.json --seeds 1..40 --jobs 1",
                "acked_kept violated", "unclean election");
    remove_folder();
}

Test(kafka_guarantees, a_broker_that_is_starting_cannot_be_elected)
{
    make_folder();
    EXPECT_EXIT(0, "sweep tests/kafka/fetch_outlives_power_cut.json --seeds 1..40 --jobs 1");
    remove_folder();
}
