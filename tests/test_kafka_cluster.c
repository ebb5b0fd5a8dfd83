/* Clusters as printed by Kafka's tools, and their state after a loss, which must agree with a full
 * run. */
#include "nodes/kafka/cluster/cluster.h"
#include "sim/base/rng.h"
#include "sim/check/figure.h"
#include "tests/scenarios.h"

static struct kafka_cluster cluster;

static bool reads(const char *text)
{
    kafka_cluster_release(&cluster);
    return kafka_cluster_read(&cluster, text);
}

Test(kafka_cluster, reads_the_output_of_any_version)
{
    static const char *const outputs[] = {
        "Topic: a\tTopicId: x\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: "
        "segment.bytes=1,min.insync.replicas=2\n"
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
        cr_assert(reads(outputs[i]), "%zu: %s", i, cluster.problem);
        cr_expect_eq(cluster.broker_count, 2);
        cr_expect_eq(cluster.brokers[0].id, 7);
        cr_expect_eq(cluster.topics[0].min_isr, 2);
        for (uint32_t p = 0; p < 2; p++) {
            cr_expect_eq(kafka_cluster_service(&cluster, p),
                         cluster.partitions[p].number == 0 ? KAFKA_SERVES : KAFKA_OFFLINE, "%zu",
                         i);
        }
    }
    kafka_cluster_release(&cluster);
}

Test(kafka_cluster, says_what_is_wrong)
{
    static const char *const wrong[][2] = {
        {"", "there is no partition"},
        {"Error while executing topic command\n", "there is no partition"},
        {"Topic: a\tPartitionCount: 2\n\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n",
         "a has 2 partitions, and 1 are listed; is the output cut off?"},
        {"\tTopic: a\tPartition: 0\tLeader: 1\tRepl", "line 1: the partition has no Replicas"},
        {"\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1", "line 1: the partition has no Isr"},
        {"Topic: a\tPartitionCount: 1\tConfigs: min.insync.replicas=x\n", "line 1: min.insync"}};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        cr_expect(!reads(wrong[i][0]), "%zu", i);
        cr_expect(strncmp(cluster.problem, wrong[i][1], strlen(wrong[i][1])) == 0, "%s",
                  cluster.problem);
    }
    kafka_cluster_release(&cluster);
}

/* A broker that left while two were in sync lacks what they wrote since. */
Test(kafka_cluster, dies_with_those_who_were_in_sync)
{
    cr_assert(reads("Topic: a\tPartitionCount: 1\tConfigs: min.insync.replicas=2\n"
                    "Topic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n"));
    kafka_cluster_lose(&cluster, 1, false);
    cr_expect_eq(kafka_cluster_service(&cluster, 0), KAFKA_SERVES);
    kafka_cluster_lose(&cluster, 2, false);
    cr_expect_eq(kafka_cluster_service(&cluster, 0), KAFKA_REFUSES);
    kafka_cluster_lose(&cluster, 2 + 4, true);
    kafka_cluster_return(&cluster, 1 + 2);
    cr_expect_eq(kafka_cluster_service(&cluster, 0), KAFKA_DEAD);
    kafka_cluster_release(&cluster);
}

/* ---- Against full runs --------------------------------------------------------------------- */

enum { BROKERS = 6, PARTITIONS = 12 };

static void draw_replicas(struct sim_rng *rng, uint32_t replicas[3])
{
    for (uint32_t i = 0; i < 3; i++) {
        bool again = true;
        while (again) {
            replicas[i] = 1 + sim_rng_u32(rng) % BROKERS;
            again = (i > 0 && replicas[i] == replicas[0]) || (i > 1 && replicas[i] == replicas[1]);
        }
    }
}

static void compare(uint64_t seed)
{
    struct sim_rng rng;
    sim_rng_seed(&rng, seed, 1);
    char assignment[PARTITIONS * 6 + 1];
    char described[PARTITIONS * 80 + 100];
    int a = 0;
    int d = snprintf(described, sizeof described, "Topic: t\tPartitionCount: %d\tConfigs: %s\n",
                     PARTITIONS, "min.insync.replicas=2");
    for (int p = 0; p < PARTITIONS; p++) {
        uint32_t r[3];
        draw_replicas(&rng, r);
        a += snprintf(assignment + a, sizeof assignment - (size_t)a, "%s%u:%u:%u", p ? "," : "",
                      r[0], r[1], r[2]);
        d += snprintf(described + d, sizeof described - (size_t)d,
                      "Topic: t\tPartition: %d\tLeader: %u\tReplicas: %u,%u,%u\tIsr: %u,%u,%u\n", p,
                      r[0], r[0], r[1], r[2], r[0], r[1], r[2]);
    }
    uint32_t lost[3];
    char text[2000];
    draw_replicas(&rng, lost);
    (void)snprintf(text, sizeof text,
                   HEAD
                   "\"nodes\": [{\"kind\": \"kafka_controller\", \"name\": \"c\", \"count\": 1,"
                   "\"config\": {\"topics\": \"--topic t --replica-assignment %s --config "
                   "min.insync.replicas=2\"}}, {\"kind\": \"kafka_broker\", \"name\": \"b\","
                   "\"count\": %d, \"config\": {\"controller.quorum.bootstrap.servers\": "
                   "\"c\"}}], \"faults\": [{\"at\": \"5s\", \"kill\": [\"b%u\", \"b%u\", "
                   "\"b%u\"]}]}",
                   assignment, BROKERS, lost[0], lost[1], seed % 2 ? lost[1] : lost[2]);
    struct scenario scenario;
    struct runner runner = {0};
    must_parse(&scenario, text);
    scenario.plan.duration_ns = 20 * SIM_S;
    cr_assert(runner_init(&runner, &scenario.plan), "%s", runner.problem);
    const struct sim_world *world = must_run(&runner, &scenario.plan, seed, NULL);
    cr_assert(reads(described), "%s", cluster.problem);
    kafka_set gone = 0;
    for (uint32_t i = 0; i < 3u - seed % 2; i++) {
        gone |= kafka_bit(kafka_cluster_broker(&cluster, (int32_t)lost[i]));
    }
    kafka_cluster_lose(&cluster, gone, false);
    uint64_t count[KAFKA_DEAD + 1] = {0};
    for (uint32_t i = 0; i < cluster.partition_count; i++) {
        count[kafka_cluster_service(&cluster, i)]++;
    }
    cr_expect_eq(sim_figure_named(world, "offline_partitions").value, count[KAFKA_OFFLINE], "%s",
                 text);
    cr_expect_eq(sim_figure_named(world, "refusing_partitions").value, count[KAFKA_REFUSES], "%s",
                 text);
    runner_release(&runner);
    scenario_release(&scenario);
    kafka_cluster_release(&cluster);
}

Test(kafka_cluster, is_left_as_in_a_full_run)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        compare(seed);
    }
}
