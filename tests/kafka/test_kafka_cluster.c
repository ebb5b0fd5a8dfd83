/* `fallacy kafka`: clusters as Kafka's tools print them, predictions against full runs, and plans.
 */
#include "cli/kafka/import/survey.h"
#include "cli/kafka/plan/runbook.h"
#include "sim/base/rng.h"
#include "tests/support/command_line.h"
#include "tests/support/scenarios.h"

#define K33 "scenarios/kafka/K33/"
#define IMPORT "kafka import --topics " K33 "topics.txt --racks " K33 "racks.txt --out $D/c.json"
#define HEADER(count) "Topic: a\tPartitionCount: " #count "\tConfigs: min.insync.replicas=2\n"
#define PARTITION(number, rest) "\tTopic: a\tPartition: " #number "\tLeader: " rest
#define HEALTHY "1\tReplicas: 1,2,3\tIsr: 1,2,3\n"

static struct cluster cluster;
static struct scenario scenario;
static struct runbook runbook;

static void release(void)
{
    cluster_release(&cluster);
    scenario_release(&scenario);
}

TestSuite(kafka_cluster, .init = make_folder, .fini = remove_folder);

static void import(const char *described, const char *version)
{
    struct survey survey = {0};
    cr_assert(survey_read(&survey, "topics", strdup(described), SURVEY_TOPICS));
    cr_assert(survey_assemble(&survey, &cluster, version));
    char *text = cluster_import(&cluster, &survey);
    survey_release(&survey);
    cr_assert(text);
    cluster_release(&cluster);
    must_parse(&scenario, text);
    free(text);
    cr_assert(cluster_from_scenario(&cluster, &scenario), "%s", cluster.problem);
}

Test(kafka_cluster, reads_the_output_of_any_version_in_any_order)
{
    static const char *const outputs[] = {
        "Topic: a\tTopicId: x\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: "
        "segment.bytes=1048576,min.insync.replicas=2\n"
        "\tTopic: a\tPartition: 0\tLeader: 1001\tReplicas: 1001,7\tIsr: 1001,7\tElr: "
        "\tLastKnownElr: \n"
        "\tTopic: a\tPartition: 1\tLeader: none\tReplicas: 7,1001\tIsr: \tElr: 7\tLastKnownElr: \n",
        "Topic:a\tPartitionCount:2\tReplicationFactor:2\tConfigs:min.insync.replicas=2\r\n"
        "\tTopic: a\tPartition: 1\tLeader: -1\tReplicas: 7,1001\tIsr: 7\r\n"
        "\tTopic: a\tPartition: 0\tLeader: 1001\tReplicas: 1001,7\tIsr: 7,1001",
        "WARNING: something\n"
        "    Topic: a   Partition: 0   Leader: 1001   Replicas: 1001,7   Isr: 1001,7   Elr:   "
        "LastKnownElr:\n"
        "    Topic: a   Partition: 1   Leader: none   Replicas: 7,1001   Isr:    Elr: 7   "
        "LastKnownElr:\n"
        "Topic: a   PartitionCount: 2   ReplicationFactor: 2   Configs: min.insync.replicas=2\n"};
    for (size_t i = 0; i < sizeof outputs / sizeof *outputs; i++) {
        import(outputs[i], "kraft-4.x");
        cr_expect_eq(cluster.broker_count, 2);
        cr_expect_eq(cluster.brokers[0].id, 7);
        cr_expect_eq(cluster.topics[0].min_isr, 2);
        cr_expect_eq(cluster_service(&cluster, 0), CLUSTER_SERVES, "%zu", i);
        cr_expect_eq(cluster_service(&cluster, 1), CLUSTER_OFFLINE, "%zu", i);
        release();
    }
}

Test(kafka_cluster, says_what_is_wrong)
{
    static const char *const wrong[][2] = {
        {"WARNING: something\n", "there is no partition"},
        {HEADER(1) PARTITION(0, HEALTHY) "Error while executing topic command\n",
         "line 3: expected a topic"},
        {HEADER(1) "retention.ms=1\n" PARTITION(0, HEALTHY), "line 2: expected a topic"},
        {"Topic: a PartitionCount: 1 Configs: flush.ms=1,\n", "line 1: Configs: expected"},
        {"Topic: a PartitionCount: 1 Configs: min.insync.replicas=x\n", "line 1: INVALID_CONFIG"},
        {PARTITION(0, HEALTHY) "Topic: a PartitionCount: 1 Configs: flush.ms=1", "no newline"},
        {HEADER(2) PARTITION(0, HEALTHY),
         "a has 2 partitions, and 1 are listed; is the output cut off?"},
        {HEADER(2) PARTITION(0, HEALTHY) PARTITION(0, HEALTHY), "a-0 is listed twice"},
        {HEADER(2) PARTITION(1, HEALTHY), "a-0 is missing"},
        {PARTITION(0, HEALTHY), "a has no line with PartitionCount"},
        {HEADER(1) PARTITION(0, "1\tRepl"), "line 2: the line has no Replicas"},
        {HEADER(1) PARTITION(0, "1\tReplicas: 1,1\tIsr: 1\n"), "line 2: Replicas: expected"},
        {HEADER(1) PARTITION(0, "1\tReplicas: 1\tIsr: 1,2\n"), "line 2: Isr and Elr must"},
        {HEADER(1) PARTITION(0, "2\tReplicas: 1,2\tIsr: 1\n"), "line 2: expected a Leader"},
    };
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        cr_expect(!cluster_read_topics(&cluster, wrong[i][0]), "%zu", i);
        char said[sizeof cluster.problem + 32];
        (void)snprintf(said, sizeof said, "line %u: %s", cluster.problem_line, cluster.problem);
        cr_expect(strstr(said, wrong[i][1]), "%zu: %s", i, said);
        cluster_release(&cluster);
    }
}

Test(kafka_cluster, never_merges_racks)
{
    cr_expect(cluster_read_racks(&cluster, "1 a/b\n2 a_b\n3 a+b\n4 rack\n"));
    cr_expect_eq(cluster_zone(&cluster, "a/b"), 1);
    cr_expect(runbook_read(&runbook, &cluster, "lose zone rack", NULL) &&
              runbook.steps[0].brokers == 8);
    cr_expect(!cluster_read_racks(&cluster, "5 DC 1\n"));
}

Test(kafka_cluster, refuses_a_topic_that_is_cut_off_at_any_byte)
{
    char text[] = HEADER(2) PARTITION(0, HEALTHY) PARTITION(1, HEALTHY);
    for (size_t end = sizeof text - 2; end-- > 0;) {
        text[end] = '\0';
        cr_expect(!cluster_read_topics(&cluster, text), "%s", text);
        cluster_release(&cluster);
    }
}

/* ---- Against full runs --------------------------------------------------------------------- */

/* Six brokers; topics with 2 and 3 replicas, with and without unclean elections. */
static char *draw_cluster(struct sim_rng *rng)
{
    char *text;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    for (int t = 0; t < 3; t++) {
        fprintf(out, "Topic: t%d PartitionCount: 6 Configs: min.insync.replicas=%d%s\n", t,
                t == 1 ? 1 : 2, t == 2 ? ",unclean.leader.election.enable=true" : "");
        for (uint32_t p = 0; p < 6; p++) {
            char replicas[40];
            const uint32_t second = (p + 1 + sim_rng_u32(rng) % 2) % 6;
            const uint32_t third = (p + 3 + sim_rng_u32(rng) % 3) % 6;
            const bool lags = t == 0 && sim_rng_u32(rng) % 3 == 0;
            (void)snprintf(replicas, sizeof replicas, "%u,%u,%u", p, second, third);
            replicas[t == 1 ? 3 : 5] = 0;
            fprintf(out, "Topic: t%d Partition: %u Leader: %u Replicas: %s Isr: %.*s\n", t, p, p,
                    replicas, lags ? 3 : 5, replicas);
        }
    }
    (void)fclose(out);
    return text;
}

static void compare_step(void *context, const struct runbook_step *step,
                         const struct runbook_result *result)
{
    struct cluster *predicted = context;
    (void)cluster_apply(predicted, step->action, step->brokers);
    for (uint32_t i = 0; i < predicted->partition_count; i++) {
        const enum cluster_service seen = result->offline[i]    ? CLUSTER_OFFLINE
                                          : result->refusing[i] ? CLUSTER_REFUSES
                                                                : CLUSTER_SERVES;
        cr_expect_eq(cluster_service(predicted, i), seen, "seed %d, %s: partition %u",
                     (int)scenario.plan.seed, step->text, i);
    }
}

Test(kafka_cluster, predicts_each_partition_as_a_full_run_leaves_it)
{
    static const char *const versions[] = {"kraft-4.x", "kraft-3.6", "zk-2.8"};
    for (uint64_t seed = 1; seed <= 9; seed++) {
        struct sim_rng rng;
        char steps[100];
        sim_rng_seed(&rng, seed, 1);
        char *described = draw_cluster(&rng);
        import(described, versions[seed % 3]);
        free(described);
        scenario.plan.seed = seed;
        const uint32_t draw = sim_rng_u32(&rng);
        (void)snprintf(steps, sizeof steps, "lose %u %u\ndestroy %u\nreplace %u\nreturn all",
                       draw % 6, draw / 6 % 6, draw / 36 % 6, draw / 36 % 6);
        struct cluster predicted = cluster_fork(&cluster);
        cr_assert(runbook_read(&runbook, &cluster, steps, NULL), "%s", cluster.problem);
        cr_assert(runbook_rehearse(&runbook, &cluster, 3, compare_step, &predicted), "%s",
                  cluster.problem);
        free(predicted.partitions);
        release();
    }
}

/* ---- Orders -------------------------------------------------------------------------------- */

Test(kafka_cluster, finds_a_harmless_order_only_if_there_is_one)
{
    static const struct {
        const char *steps;
        bool avoidable;
    } cases[] = {
        {"destroy 1\nroll 2 3", true},
        {"lose 1\ndestroy 2\ndestroy 3\nreturn 1\nreplace 2\nreplace 3", true},
        {"stop 1\nstop 2\nreturn 1 2", false},
        {"destroy 1\ndestroy 2", false},
    };
    import(HEADER(1) PARTITION(0, HEALTHY), "kraft-4.x");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        cr_assert(runbook_read(&runbook, &cluster, cases[i].steps, NULL));
        cr_expect_gt(runbook_harm(&runbook, &cluster), 0);
        cr_expect(runbook_reorder(&runbook, &cluster));
        cr_expect_eq(runbook_harm(&runbook, &cluster) == 0, cases[i].avoidable, "%s",
                     cases[i].steps);
    }
    release();
}

Test(kafka_cluster, sees_new_harm_although_a_worse_one_was_there_before)
{
    import(HEADER(2) PARTITION(0, HEALTHY) PARTITION(1, "none Replicas: 4 Isr: 4\n"), "kraft-4.x");
    cr_assert(
        runbook_read(&runbook, &cluster, "return 4\nstop 1\nstop 2\nreturn 1\nreturn 2", NULL));
    cr_expect_gt(runbook_harm(&runbook, &cluster), 0);
    cr_expect(runbook_reorder(&runbook, &cluster));
    cr_expect_eq(runbook_harm(&runbook, &cluster), 0);
    release();
}

Test(kafka_cluster, rolls_in_the_given_order_and_replaces_only_destroyed_brokers)
{
    import(HEADER(1) PARTITION(0, HEALTHY), "kraft-4.x");
    cr_assert(runbook_read(&runbook, &cluster, "roll 3 1 2", NULL));
    cr_expect_arr_eq(runbook.steps[0].order, "\2\0\1", 3);
    cr_expect(!runbook_read(&runbook, &cluster, "stop 1\nreplace 1", NULL));
    release();
}

/* ---- The commands -------------------------------------------------------------------------- */

Test(kafka_cluster, imports_a_scenario_that_runs)
{
    EXPECT_EXIT(0, IMPORT " --properties " K33 "server.properties --groups " K33 "groups.txt",
                "24 partitions", "log.dirs");
    shell("grep -q '\"replica.lag.time.max.ms\": 20000' $D/c.json");
    EXPECT_EXIT(0, "run $D/c.json --set duration=20s", "0 partitions have no leader");
    EXPECT_EXIT(0, "kafka what-if $D/c.json", "one zone harms partitions in 0 of 3", "in 27 of 36",
                "no writes: events-0 events-9 events-18");
}

Test(kafka_cluster, plans_the_runbook_of_an_incident)
{
    EXPECT_EXIT(0, IMPORT);
    EXPECT_EXIT(0, "kafka plan $D/c.json " K33 "runbook.txt --rate 10",
                "records lost: events-0 events-3 events-6", "with all older records: events-0\n",
                "This order avoids the harm");
    cr_expect_null(strstr(strstr(output, "This order"), "events-"), "%s", output);
}

Test(kafka_cluster, warns_if_brokers_take_the_quorum_with_them)
{
    shell("echo controller.quorum.voters=1@a:1,4@b:1,7@c:1 >$D/properties");
    EXPECT_EXIT(0, IMPORT " --properties $D/properties");
    EXPECT_EXIT(0, "kafka what-if $D/c.json", "one zone harms partitions in 1 of 3",
                "lose their majority");
}

Test(kafka_cluster, loses_records_if_a_lagging_replica_is_elected)
{
    shell("cd $D; echo lose 1 >steps; printf 'Topic: a PartitionCount: 2 Configs: "
          "unclean.leader.election.enable=true\n" PARTITION(0, "1 Replicas: 1,2 Isr: 1\n")
              PARTITION(1, "2 Replicas: 2,1 Isr: 2,1\n") "' >topics");
    EXPECT_EXIT(0, "kafka import --topics $D/topics --out $D/c.json");
    EXPECT_EXIT(0, "kafka what-if $D/c.json", "unclean election: a-0\n");
    EXPECT_EXIT(0, "kafka plan $D/c.json $D/steps --rate 10", " s\n    records lost: a-0\n");
}

Test(kafka_cluster, runs_with_the_imported_isr_and_names_the_real_ids)
{
    shell("cd $D; printf 'lose 0\nreturn 0\n' >steps; printf 'Topic: a PartitionCount: 2 Configs: "
          "cleanup.policy=compact,delete,retention.ms=-1\n" PARTITION(0, "0 Replicas: 7,0 Isr: 0\n")
              PARTITION(1, "7 Replicas: 7,0 Isr: 7,0\n") "' >topics");
    EXPECT_EXIT(0, "kafka import --topics $D/topics --out $D/c.json");
    shell("grep -q 'compact,delete --config retention.ms=-1 ' $D/c.json");
    EXPECT_EXIT(1, "run $D/c.json --set 'faults=[{\"at\": \"9s\", \"kill\": \"broker0\"}]'",
                "1 partitions have no leader", "broker 0 is fenced", "a-1 keeps leader 7, ISR 7");
    EXPECT_EXIT(2, "run $D/c.json --set 'nodes[1].config.imported.broker.ids=7 0'", "ascending");
    EXPECT_EXIT(0, "kafka plan $D/c.json $D/steps --rate 10", "48.0 s and still ongoing",
                "page cache", "even before the first step: a-0\n");
}

Test(kafka_cluster, the_story_names_the_preferred_leader_first)
{
    EXPECT_EXIT(0, "run scenarios/kafka/reassignment_with_a_throttle.json", "replicas 4,2,3,1");
}

Test(kafka_cluster, warns_before_the_last_copy_of_an_offline_partition_goes)
{
    shell("cd $D; echo destroy 1 >steps; printf 'Topic: a PartitionCount: 1 Configs: "
          "preallocate=true,unclean.leader.election.enable=FALSE\n" PARTITION(
              0, "none Replicas: 1,2 Isr: 1\n") "' >topics; sed s/prea/prae/ topics >typo");
    EXPECT_EXIT(2, "kafka import --topics $D/typo --out $D/c.json", "did you mean");
    EXPECT_EXIT(0, "kafka import --topics $D/topics --out $D/c.json",
                "that the model ignores: preallocate");
    EXPECT_EXIT(0, "kafka what-if $D/c.json", "All brokers are in one zone");
    EXPECT_EXIT(0, "kafka plan $D/c.json $D/steps --rate 10",
                "last complete replica is destroyed: a-0");
}

Test(kafka_cluster, names_the_line_of_bad_input)
{
    shell("cd $D; printf 'roll 1\\n\\nlose zone d\\n' >steps; echo '1 a' >racks; echo "
          "min.insync.replica=2 >properties");
    EXPECT_EXIT(2, IMPORT " --properties $D/properties", "properties:1", "min.insync.replicas");
    EXPECT_EXIT(2, IMPORT " --groups $D/racks", "kafka-consumer-groups.sh");
    EXPECT_EXIT(2, "kafka import --topics " K33 "topics.txt --racks $D/racks --out $D/c.json",
                ":2: broker 2 is missing");
    cr_expect(!exists("c.json"));
    EXPECT_EXIT(0, IMPORT);
    EXPECT_EXIT(2, "kafka plan $D/c.json $D/steps", "steps:3: no broker is in zone \"d\"");
    EXPECT_EXIT(2, "kafka what-if " K33 "topics.txt", "fallacy kafka import");
}

/* Write the inputs, and import them as $D/c.json with IMPORT_GIVEN. */
#define GIVEN(topics, properties, steps)                                                           \
    shell("cd $D; printf '" topics "' >topics; echo '" properties "' >properties; echo '" steps    \
          "' >steps")
#define IMPORT_GIVEN "kafka import --topics $D/topics --properties $D/properties --out $D/c.json"
#define WHAT_IF "kafka what-if $D/c.json"
#define PLAN "kafka plan $D/c.json $D/steps --rate 10"
#define THREE                                                                                      \
    HEADER(3)                                                                                      \
    PARTITION(0, HEALTHY)                                                                          \
    PARTITION(1, "2 Replicas: 2,3,1 Isr: 2,3,1\n") PARTITION(2, "3 Replicas: 3,1,2 Isr: 3,1,2\n")

static void expect_short_outage(void *context, const struct runbook_step *step,
                                const struct runbook_result *result)
{
    cr_expect_lt(result->outage_ns, 2 * SIM_S, "%s", step->text);
}

Test(kafka_cluster, producers_find_the_new_leaders_during_a_roll)
{
    import(THREE, "zk-2.8");
    cr_assert(runbook_read(&runbook, &cluster, "roll all", NULL));
    cr_expect(runbook_rehearse(&runbook, &cluster, 1000, expect_short_outage, NULL));
    release();
}

/* In seconds, from the row of the last output that begins with `step`. */
static double outage_of(const char *step)
{
    double seconds;
    const char *row = strstr(output, step);
    cr_assert(row && sscanf(row + strlen(step), "%*s %*s %*s %lf", &seconds) == 1, "%s", output);
    return seconds;
}

Test(kafka_cluster, a_stop_without_controlled_shutdown_costs_a_session)
{
    GIVEN(THREE, "controlled.shutdown.enable=false", "stop 1");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, PLAN, "no step leaves");
    cr_expect_gt(outage_of("stop 1"), 6);
    EXPECT_EXIT(0, IMPORT_GIVEN " --version zk-3.9"); /* The broker closes its session. */
    EXPECT_EXIT(0, PLAN, "no step leaves");
    cr_expect_lt(outage_of("stop 1"), 2);
}

#define WITH_ELR                                                                                   \
    HEADER(2)                                                                                      \
    PARTITION(0, "1 Replicas: 1,2,3 Isr: 1 Elr: 2\n") PARTITION(1, "2 Replicas: 2,3 Isr: 2,3\n")

Test(kafka_cluster, elects_from_the_imported_elr)
{
    GIVEN(WITH_ELR, "", "lose 1");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, PLAN, "no writes: a-0\n", "no step leaves");
    GIVEN(HEADER(1) PARTITION(0, "1 Replicas: 1,2,3 Isr: 1 Elr: 2\n"), "", "lose 1\nreturn 2");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, PLAN, "no leader: a-0\nreturn 2                             0");
}

Test(kafka_cluster, names_the_partitions_that_stall_without_a_quorum)
{
    GIVEN("Topic: a PartitionCount: 3 Configs: \n" PARTITION(0, HEALTHY)
              PARTITION(1, "3 Replicas: 3,1 Isr: 3,1\n") PARTITION(2, "3 Replicas: 3 Isr: 3\n"),
          "controller.quorum.voters=1@a:1,2@b:1,3@c:1", "lose 1 2\nreturn 1");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, WHAT_IF, "version kraft-3.9", "no leader: a-0\n    no writes: a-1\n");
    EXPECT_EXIT(0, PLAN, "still ongoing", "no leader: a-0\n    no writes: a-1\n",
                "return 1                             0          0");
}

Test(kafka_cluster, says_what_a_plan_does_not_count_or_do)
{
    GIVEN(HEADER(2) PARTITION(0, "1 Replicas: 1,2,3 Isr: 1\n") PARTITION(1, HEALTHY), "",
          "destroy 1\nroll 1 2");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, PLAN, "with seed 1;", "makes them worse: a-0\n",
                "unknown    48.0 s and still ongoing", "does not start them: 1\n");
}

Test(kafka_cluster, takes_observers_and_new_replicas_for_alive)
{
    import(HEADER(2) PARTITION(0, "1 Replicas: 2,1 Isr: 1 Adding Replicas: 2\n")
               PARTITION(1, "1 Replicas: 1,3,4 Isr: 1 Offline: 4 Observers: 3,4\n"),
           NULL);
    cr_expect_eq(cluster.down, kafka_bit(3));
    cr_expect_eq(cluster.partitions[0].lagging, kafka_bit(1));
    release();
}

Test(kafka_cluster, reads_a_group_id_with_blanks)
{
    cr_assert(cluster_read_topics(&cluster, THREE));
    cr_assert(cluster_read_groups(
        &cluster, "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID\n"
                  "my group 7 a 0 1 2 1 consumer-my group 7-1\n"
                  "my group 7 a 1 - 2 - consumer-my group 7-2\n"));
    cr_assert_eq(cluster.group_count, 1);
    cr_expect_str_eq(cluster.groups[0].name, "my group 7");
    cr_expect_eq(cluster.groups[0].member_count, 2);
    release();
}

Test(kafka_cluster, makes_no_zone_of_a_missing_rack)
{
    cr_expect(cluster_read_racks(&cluster, "k:1 (id: 1 rack: null) -> (\n"));
    cr_expect_str_empty(cluster.brokers[0].zone);
    cr_expect(!cluster_read_racks(&cluster, "2 a\n"));
    cr_expect(strstr(cluster.problem, "broker 1 has no rack"));
}

Test(kafka_cluster, lists_or_refuses_each_topic_config)
{
    GIVEN(
        "Topic: a PartitionCount: 1 Configs: confluent.x={\"a\":1,\"b\":2}\n" PARTITION(0, HEALTHY),
        "", "");
    EXPECT_EXIT(0, IMPORT_GIVEN, "that the model ignores: confluent.x\n");
    GIVEN("Topic: a PartitionCount: 1 Configs: flush.ms=1,flush.m=1\n", "", "");
    EXPECT_EXIT(2, IMPORT_GIVEN, "topics:1: topic a: unknown config \"flush.m\"");
}

Test(kafka_cluster, assumes_voters_for_combined_nodes_with_a_dynamic_quorum)
{
    GIVEN(THREE, "process.roles=broker,controller\ncontroller.quorum.bootstrap.servers=a:1,b:1,c:1",
          "lose 1 2");
    EXPECT_EXIT(0, IMPORT_GIVEN, "assumed to run on brokers 1,2,3");
    cr_expect_null(strstr(output, "without effect"), "%s", output);
    EXPECT_EXIT(0, PLAN, "lose their majority", "no leader: a-0 a-1\n");
}

Test(kafka_cluster, keeps_dedicated_controllers_apart_from_brokers)
{
    GIVEN(THREE, "process.roles=controller\ncontroller.quorum.bootstrap.servers=a:1,b:1,c:1", "");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    cr_expect_null(strstr(output, "run on brokers"), "%s", output);
}

Test(kafka_cluster, chooses_the_newest_profile_that_is_not_above_the_release)
{
    GIVEN(WITH_ELR, "", "");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version kraft-3.8", "of kraft-3.7");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version zk-3.4", "of zk-2.8");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version 3.5.1", "of kraft-3.3");
    EXPECT_EXIT(2, IMPORT_GIVEN " --version zk-4.0", "expected a release");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version 7.6", "of kraft-3.6");
    EXPECT_EXIT(2, IMPORT_GIVEN " --version 9.5", "expected a release");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version 4.0.1");
    shell("grep -q 'eligible.leader.replicas.version\": 1' $D/c.json");
    GIVEN(THREE, "zookeeper.connect=z:1\ninter.broker.protocol.version=2.7-IV2", "");
    EXPECT_EXIT(0, IMPORT_GIVEN, "zk-2.4, because of inter.broker");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version 3.7.1", "of zk-3.6");
    GIVEN("Topic:a PartitionCount:1 Configs:\n" PARTITION(0, HEALTHY), "", "");
    EXPECT_EXIT(0, IMPORT_GIVEN, "zk-0.11, because of the old format");
}

Test(kafka_cluster, imports_a_migrating_broker_in_its_own_mode)
{
    GIVEN(THREE,
          "zookeeper.connect=z:1\nzookeeper.metadata.migration.enable=true\ncontroller.quorum."
          "bootstrap.servers=c:1",
          "roll 1");
    EXPECT_EXIT(0, IMPORT_GIVEN, "ZooKeeper mode only");
    EXPECT_EXIT(0, PLAN, "version zk-3.9");
}

Test(kafka_cluster, sets_a_broker_setting_by_its_name)
{
    GIVEN(THREE "Topic: b PartitionCount: 1 Configs: \nTopic: b Partition: 0 Leader: " HEALTHY,
          "min.insync.replicas=2", "");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=3", "keep it", "no writes: b-0\n");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version zk-3.9");
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=3", "no writes: b-0\n");
}

Test(kafka_cluster, fails_only_on_the_conditions_that_are_named)
{
    GIVEN(HEADER(1) PARTITION(0, HEALTHY), "", "stop 1 2");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, WHAT_IF " --fail-on loss,outage");
    EXPECT_EXIT(1, WHAT_IF " --fail-on assumption", "rest on assumptions");
    EXPECT_EXIT(2, WHAT_IF " --fail-on loss,", "expected loss, outage");
    EXPECT_EXIT(0, PLAN " --fail-on loss");
    EXPECT_EXIT(1, PLAN " --fail-on loss,outage", "there is an outage");
    EXPECT_EXIT(1, PLAN " --fail-on outage --fail-on loss", "there is an outage");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version 3.9");
    EXPECT_EXIT(0, WHAT_IF " --fail-on loss,assumption");
    GIVEN(HEADER(1) PARTITION(0, "1 Replicas: 1 Isr: 1\n"), "", "destroy 1");
    EXPECT_EXIT(0, IMPORT_GIVEN " --version 3.9");
    EXPECT_EXIT(1, WHAT_IF " --fail-on outage");
    EXPECT_EXIT(1, WHAT_IF " --fail-on assumption --set offsets.topic.replication.factor=3");
    EXPECT_EXIT(1, WHAT_IF " --fail-on assumption", "no replica to spare");
    EXPECT_EXIT(1, PLAN " --fail-on loss", "records are lost");
}

/* Expect the first entry under `list` in the last output to name only a-0 under `key`. */
static void expect_json(const char *list, const char *key, bool outage)
{
    cJSON *json = cJSON_ParseWithOpts(output, NULL, true);
    char *names = cJSON_PrintUnformatted(
        cJSON_GetObjectItem(cJSON_GetArrayItem(cJSON_GetObjectItem(json, list), 0), key));
    cr_assert(names, "%s", output);
    cr_expect_str_eq(names, "[\"a-0\"]");
    cr_expect_eq(cJSON_IsTrue(cJSON_GetObjectItem(json, "outage")), outage);
    cr_expect_eq(cJSON_GetArraySize(cJSON_GetObjectItem(json, "assumptions")), 1);
    cJSON_free(names);
    cJSON_Delete(json);
}

Test(kafka_cluster, prints_its_results_as_json)
{
    GIVEN(HEADER(1) PARTITION(0, HEALTHY), "", "stop 1 2");
    EXPECT_EXIT(0, IMPORT_GIVEN);
    EXPECT_EXIT(0, WHAT_IF " --json");
    expect_json("two_brokers", "no_writes", false);
    EXPECT_EXIT(0, PLAN " --json");
    expect_json("steps", "no_writes", true);
}
