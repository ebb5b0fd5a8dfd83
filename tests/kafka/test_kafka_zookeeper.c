/* Kafka in ZooKeeper mode. The catalogue has its questions, and test_kafka_bugs.c its planted bugs.
 */
#include "tests/support/scenarios.h"

#define FOLDER "scenarios/kafka_zookeeper/"
#define FAILOVER FOLDER "failover_zookeeper.json"
#define SETS(...)                                                                                  \
    (const char *[]){__VA_ARGS__}, sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *)
#define SHUT_DOWN(at, broker)                                                                      \
    "{\"at\": \"" at "\", \"command\": {\"of\": \"" broker "\", \"name\": "                        \
    "\"controlled_shutdown\"}}"

TestSuite(kafka_zookeeper, .timeout = 600);

/* In each seed, exactly the named check is violated; NULL: none. */
static void expect_violation(const char *name, uint64_t seeds, const char *file,
                             const char *const *sets, size_t set_count)
{
    struct scenario s;
    struct runner runner = {0};
    must_load(&s, file, sets, set_count);
    cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        const struct sim_world *world = must_run(&runner, &s.plan, seed, NULL);
        for (uint32_t i = 0; i < s.plan.check_count; i++) {
            const struct sim_plan_check *c = &s.plan.checks[i];
            const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
            const char *check = sim_check_info(&s.plan, c->group, c->check).name;
            cr_expect_eq(state->violated, name && strcmp(check, name) == 0, "%s, seed %d, %s: %s",
                         file, (int)seed, check, state->detail);
        }
    }
    runner_release(&runner);
    scenario_release(&s);
}

Test(kafka_zookeeper, loses_nothing_under_random_faults)
{
    expect_violation(NULL, 8, FOLDER "swarm_zk.json", NULL, 0);
    expect_violation(NULL, 8, FOLDER "swarm_zk_2_4.json", NULL, 0);
    expect_violation(NULL, 8, FOLDER "swarm_migration.json", NULL, 0);
}

Test(kafka_zookeeper, replaces_a_controller_that_shuts_down_without_waiting_for_its_session)
{
    expect_violation(NULL, 3, FAILOVER,
                     SETS("faults=[" SHUT_DOWN("8s", "broker1") "," SHUT_DOWN("9s", "broker2") "]",
                          "duration=10s", "expect={\"writable\": \"holds\"}"));
}

Test(kafka_zookeeper, delays_the_shutdown_of_the_last_replica_by_three_attempts)
{
#define ALL_SHUT_DOWN                                                                              \
    "expect={\"writable\": \"holds\"}", "faults=[" SHUT_DOWN("4s", "broker3") "," SHUT_DOWN(       \
                                            "5s", "broker2") "," SHUT_DOWN("6s", "broker1") "]"
    expect_violation(NULL, 1, FAILOVER, SETS(ALL_SHUT_DOWN, "duration=20s"));
    expect_violation("writable", 1, FAILOVER, SETS(ALL_SHUT_DOWN, "duration=22s"));
}

Test(kafka_zookeeper, reports_a_controller_epoch_that_returns_after_zookeeper_lost_its_disks)
{
    expect_violation("one_controller_an_epoch", 1, FAILOVER,
                     SETS("faults=[{\"at\": \"5s\", \"wipe\": \"all\", \"for\": \"1s\"}]",
                          "checks=[]", "duration=10s",
                          "expect={\"one_controller_an_epoch\": \"violated\"}"));
}

/* broker2 takes all partitions, and is killed after the rebalance at about 5 s. */
Test(kafka_zookeeper, restores_preferred_leaders_only_above_the_imbalance_threshold)
{
#define IMBALANCED                                                                                 \
    "expect={\"as_documented\": \"holds\", \"offline_partitions\": 0}", "duration=9s",             \
        "checks=[]", "nodes[1].config.auto.leader.rebalance.enable=true",                          \
        "nodes[1].config.topics=--topic t --replica-assignment 1:2", "faults[0].at=4s",            \
        "faults[0].command.of=broker2", "faults[1].at=8s", "faults[1].kill=broker2"
    expect_violation(NULL, 1, FAILOVER, SETS(IMBALANCED));
    expect_violation(
        "offline_partitions", 1, FAILOVER,
        SETS(IMBALANCED, "nodes[1].config.leader.imbalance.per.broker.percentage=100"));
}

/* The only replica has about 1.5 kB, and its old session is over when it restarts. */
Test(kafka_zookeeper, registers_only_after_it_has_recovered_its_logs)
{
#define KILLED                                                                                     \
    "nodes[1].config.topics=--topic orders --replica-assignment 2", "duration=60s",                \
        "faults=[{\"at\": \"10s\", \"kill\": \"broker2\", \"for\": \"30s\"}]", "checks=[]",        \
        "expect={\"writable\": \"holds\"}", "expect_over_seeds={}"
    const char *file = "scenarios/kafka/K26_leader_killed_with_zookeeper.json";
    expect_violation(NULL, 2, file, SETS(KILLED));
    expect_violation("writable", 2, file, SETS(KILLED, "nodes[1].config.log.recovery.rate=20"));
}

Test(kafka_zookeeper, loses_nothing_in_power_cuts_if_slow_disks_flush_each_record)
{
    expect_violation(NULL, 40, "tests/kafka/flush_each_record.json", NULL, 0);
}

Test(kafka_zookeeper, refuses_settings_that_cannot_work)
{
    static const char *const cases[][2] = {
        {FAILOVER, "nodes[1].config.zookeeper.metadata.migration.enable=true"},
        {FAILOVER, "nodes[0].config.maxSessionTimeout=10"},
        {FAILOVER, "nodes[0].config.minSessionTimeout=50000"},
        {FAILOVER, "nodes[1].config.process.roles=broker"},
        {FOLDER "migration_to_kraft.json", "nodes[1].config.zookeeper.connect=controller"},
        {FOLDER "migration_to_kraft.json", "nodes[1].config.kafka.version=zk-2.8"},
        {FOLDER "migration_to_kraft.json", "nodes[2].config={}"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct scenario s;
        cr_expect_eq(scenario_load(&s, cases[i][0], &cases[i][1], 1), SIM_EINVAL, "%s",
                     cases[i][1]);
        scenario_release(&s);
    }
}
