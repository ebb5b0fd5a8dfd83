/* The effect of failed brokers and clients on Kafka's clients: short runs, each with a number that
 * must be within limits. */
#include "nodes/kafka/config/review.h"
#include "sim/check/figure.h"
#include "tests/support/scenarios.h"

#define WRITER(more)                                                                               \
    "{\"kind\": \"kafka_producer\", \"name\": \"producer\", \"config\": {"                         \
    "\"bootstrap.servers\": \"broker\", \"topic\": \"orders\"" more "}}"
#define READERS(count, more)                                                                       \
    "{\"kind\": \"kafka_consumer\", \"name\": \"consumer\", \"count\": " #count ", \"config\": {"  \
    "\"bootstrap.servers\": \"broker\", \"topic\": \"orders\", \"group.id\": \"g\"" more "}}"

static const struct question {
    const char *what;
    const char *duration;
    const char *topic;
    const char *clients;
    const char *faults;
    const char *figure;
    double low; /* Seconds, or a number. */
    double high;
} questions[] = {
    /* 45 s after its last heartbeat the other one has its partition, too. */
    {"a dead member is removed", "2min", "--partitions 2 --replication-factor 3",
     WRITER(", \"throughput\": 10, \"keys\": 100") ", " READERS(2, ""),
     "{\"at\": \"30s\", \"kill\": \"consumer1\"}", "rebalances", 2, 2},
    {"a dead member's partition is read", "2min", "--partitions 2 --replication-factor 3",
     WRITER(", \"throughput\": 10, \"keys\": 100") ", " READERS(2, ""),
     "{\"at\": \"30s\", \"kill\": \"consumer1\"}", "lag", 0, 60},
    {"a member that closes leaves at once", "40s", "--partitions 2 --replication-factor 3",
     WRITER(", \"throughput\": 10, \"keys\": 100") ", " READERS(2, ""),
     "{\"at\": \"30s\", \"command\": {\"of\": \"consumer1\", \"name\": \"close\"}}", "rebalances",
     2, 2},
    /* The second generation, at 40 s, is empty. The third begins 3 s after the join at 50 s. */
    {"an emptied group waits for others again", "52s", "--partitions 1 --replication-factor 3",
     READERS(1, ", \"session.timeout.ms\": 10000"),
     "{\"at\": \"30s\", \"kill\": \"consumer\", \"for\": \"20s\"}", "rebalances", 2, 2},
    {"an emptied group joins after that", "54s", "--partitions 1 --replication-factor 3",
     READERS(1, ", \"session.timeout.ms\": 10000"),
     "{\"at\": \"30s\", \"kill\": \"consumer\", \"for\": \"20s\"}", "rebalances", 3, 3},
    {"a paused member joins once when it is back", "140s", "--partitions 2 --replication-factor 3",
     WRITER(", \"throughput\": 10, \"keys\": 100") ", " READERS(2, ""),
     "{\"at\": \"30s\", \"pause\": \"consumer1\", \"for\": \"90s\"}", "rebalances", 3, 3},
    /* The new coordinator reads the group from the log. */
    {"another coordinator needs no rebalance", "60s", "--replica-assignment 2:3",
     WRITER(", \"throughput\": 10, \"keys\": 100") ", " READERS(1, ""),
     "{\"at\": \"30s\", \"kill\": \"broker1\"}", "rebalances", 1, 1},
    {"who never joins waits", "60s", "--partitions 1 --replication-factor 1", READERS(1, ""),
     "{\"at\": \"0s\", \"kill\": \"broker1\"}", "join_max", 59, 60},
    {"a dead member is removed under KIP-848", "70s", "--partitions 2 --replication-factor 3",
     READERS(2, ", \"group.protocol\": \"consumer\""), "{\"at\": \"20s\", \"kill\": \"consumer1\"}",
     "rebalances", 3, 3},
    {"acks=0 goes on after a reset connection", "12s", "--partitions 1 --replication-factor 3",
     WRITER(", \"acks\": 0"), "{\"at\": \"6s\", \"disconnect\": \"producer\"}", "operations_info",
     0, 3},
    /* Its connection closes, and records wait for the next leader. */
    {"acks=0 leaves a dead leader", "90s", "--partitions 1 --replication-factor 3",
     WRITER(", \"acks\": 0"), "{\"at\": \"20s\", \"kill\": \"broker1\"}", "sent_lost", 0, 20},
    {"acks=0 leaves a leader that leads no more", "90s", "--partitions 1 --replication-factor 3",
     WRITER(", \"acks\": 0"), "{\"at\": \"20s\", \"isolate\": \"broker1\", \"for\": \"20s\"}",
     "sent_lost", 1, 3000},
    {"a producer that is through waits for nothing", "60s", "--partitions 1 --replication-factor 3",
     WRITER(", \"num.records\": 1000"), "", "ack_gap", 0, 0.1},
    /* 300 a broker, in one request. */
    {"a request has any number of partitions", "30s", "--partitions 900 --replication-factor 1",
     WRITER(", \"throughput\": 3000, \"keys\": 100000, \"linger.ms\": 1000"), "", "ack_max", 1, 2},
    {"another throughput counts from then on", "30s", "--partitions 1 --replication-factor 3",
     WRITER(""),
     "{\"at\": \"10s\", \"admin\": {\"by\": \"root\", \"of\": \"producer\", "
     "\"set\": {\"throughput\": 200}}}",
     "acked", 4980, 5000},
};

static void load(struct scenario *s, const struct question *q)
{
    char text[4096];
    (void)snprintf(
        text, sizeof text,
        "{\"title\": \"t\", \"why\": \"w\", \"duration\": \"%s\", \"administrators\": [\"root\"], "
        "\"topology\": {\"links\": [{\"latency\": \"200us..1ms\"}]}, \"nodes\": ["
        "{\"kind\": \"kafka_controller\", \"name\": \"controller\", \"count\": 3, "
        "\"config\": {\"topics\": \"--topic orders %s\"}}, "
        "{\"kind\": \"kafka_broker\", \"name\": \"broker\", \"count\": 3, "
        "\"host\": {\"disk\": {\"torn\": \"100%%\"}}, "
        "\"config\": {\"controller.quorum.bootstrap.servers\": \"controller\"}}, "
        "%s], \"faults\": [%s]}",
        q->duration, q->topic, q->clients, q->faults);
    must_parse(s, text);
}

static double ask(struct runner *runner, const struct scenario *s, const char *figure,
                  uint64_t seed)
{
    const struct sim_found found = sim_figure_named(must_run(runner, &s->plan, seed, NULL), figure);
    cr_assert_not_null(found.name, "%s", figure);
    return found.unit == SIM_UNIT_NS ? (double)found.value / 1e9 : (double)found.value;
}

Test(kafka_clients, go_through_failures, .timeout = 300)
{
    for (size_t i = 0; i < sizeof questions / sizeof *questions; i++) {
        const struct question *q = &questions[i];
        struct scenario s;
        struct runner runner = {0};
        load(&s, q);
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        for (uint64_t seed = 1; seed <= 3; seed++) {
            const double value = ask(&runner, &s, q->figure, seed);
            cr_expect(value >= q->low && value <= q->high, "%s, seed %d: %s is %g, not %g to %g",
                      q->what, (int)seed, q->figure, value, q->low, q->high);
        }
        runner_release(&runner);
        scenario_release(&s);
    }
}

static bool is_violated(const struct sim_world *world, const char *check)
{
    const struct sim_plan *plan = sim_world_plan(world);
    bool violated = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        violated = violated || (strcmp(sim_check_info(plan, c->group, c->check).name, check) == 0 &&
                                sim_world_check(world, c->group, c->check)->violated);
    }
    return violated;
}

Test(kafka_clients, have_joined_while_there_is_a_coordinator, .timeout = 300)
{
    struct question q = {.duration = "60s",
                         .topic = "--partitions 1 --replication-factor 3",
                         .clients = READERS(1, "")};
    for (int dead = 0; dead < 2; dead++) {
        struct scenario s;
        struct runner runner = {0};
        q.faults = dead ? "{\"at\": \"30s\", \"kill\": \"broker\"}" : "";
        load(&s, &q);
        cr_assert(sim_plan_add_all_checks(&s.plan, false));
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        cr_expect_eq(is_violated(must_run(&runner, &s.plan, 1, NULL), "group_joined"), dead == 1);
        runner_release(&runner);
        scenario_release(&s);
    }
}

#define LETTERS_31 "abcdefghijklmnopqrstuvwxyz.-_09"
#define LONG_NAME                                                                                  \
    LETTERS_31 LETTERS_31 LETTERS_31 LETTERS_31 LETTERS_31 LETTERS_31 LETTERS_31 LETTERS_31 "x"

Test(kafka_clients, topics_have_long_names, .timeout = 300)
{
    const struct question q = {
        .duration = "20s",
        .topic = "--topic " LONG_NAME " --partitions 1 --replication-factor 3",
        .clients = "{\"kind\": \"kafka_producer\", \"name\": \"producer\", \"config\": "
                   "{\"bootstrap.servers\": \"broker\", \"topic\": \"" LONG_NAME "\"}}",
        .faults = ""};
    struct scenario s;
    struct runner runner = {0};
    cr_assert_eq(strlen(LONG_NAME), 249);
    load(&s, &q);
    cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
    cr_expect_gt(ask(&runner, &s, "acked", 1), 1000);
    runner_release(&runner);
    scenario_release(&s);
}

/* A workload of registers on brokers is refused, because they have none. */
Test(kafka_clients, are_no_clients_of_a_workload)
{
    static const char text[] =
        HEAD "\"nodes\": [{\"kind\": \"kafka_controller\", \"name\": \"controller\"}, "
             "{\"kind\": \"kafka_broker\", \"name\": \"broker\", "
             "\"config\": {\"controller.quorum.bootstrap.servers\": \"controller\"}}], "
             "\"clients\": [{\"count\": 1, \"target\": \"broker\"}]}";
    struct scenario s;
    cr_expect_neq(parse(&s, text), SIM_OK);
    scenario_release(&s);
}

Test(kafka_clients, see_at_most_64_brokers, .timeout = 300)
{
    static const char text[] =
        HEAD "\"nodes\": [{\"kind\": \"kafka_controller\", \"name\": \"controller\"}, "
             "{\"kind\": \"kafka_broker\", \"name\": \"broker\", \"count\": 65, "
             "\"config\": {\"controller.quorum.bootstrap.servers\": \"controller\"}}]}";
    struct scenario s;
    cr_expect_neq(parse(&s, text), SIM_OK);
    scenario_release(&s);
}

/* A log is judged on the disk as it is after a restart, with a batch that was torn by the power
 * cut. */
Test(kafka_clients, losses_are_the_same_before_a_restart, .timeout = 300)
{
    struct question q = {.duration = "80s",
                         .topic = "--partitions 1 --replication-factor 1",
                         .clients = WRITER(", \"throughput\": 10")};
    double lost[2][10];
    for (int returns = 0; returns < 2; returns++) {
        struct scenario s;
        struct runner runner = {0};
        q.faults = returns ? "{\"at\": \"40s\", \"crash\": \"broker\", \"for\": \"10s\"}"
                           : "{\"at\": \"40s\", \"crash\": \"broker\"}";
        load(&s, &q);
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        for (uint64_t seed = 0; seed < 10; seed++) {
            lost[returns][seed] = ask(&runner, &s, "acked_lost", seed);
        }
        runner_release(&runner);
        scenario_release(&s);
    }
    for (int seed = 0; seed < 10; seed++) {
        cr_expect_float_eq(lost[0][seed], lost[1][seed], 0.5, "seed %d: %g are lost, then %g", seed,
                           lost[0][seed], lost[1][seed]);
    }
}

Test(kafka_clients, consumers_without_a_group_divide_added_partitions_alike)
{
    struct scenario s;
    struct runner runner = {0};
    must_load(&s, "tests/kafka/restart_after_added_partitions.json", NULL, 0);
    cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
    cr_expect_float_eq(ask(&runner, &s, "lag", 1), 0, 0.5);
    runner_release(&runner);
    scenario_release(&s);
}

/* Each row follows from a time-out or a version switch in the product's source. */
Test(kafka_clients, timeouts_and_versions_are_those_of_the_products)
{
    static const struct {
        const char *file;
        const char *set;
        const char *figure;
        double low;
        double high;
    } rows[] = {
        {"tests/kafka/broker_cannot_register.json", "faults[1].for=40s", "acked", 100, 100},
        {"tests/kafka/broker_cannot_register.json", NULL, "acked", 0, 0},
        {"tests/kafka/broker_cannot_connect.json", "faults[0].for=10s", "acked", 100, 100},
        {"tests/kafka/broker_cannot_connect.json", NULL, "acked", 0, 0},
        {"tests/kafka/long_request_timeout.json", NULL, "acked", 20, 20},
        {"tests/kafka/old_client_times_out.json", NULL, "transactions_aborted", 1, 1},
        {"tests/kafka/old_client_times_out.json", "nodes[2].config.kafka.version=kraft-4.1",
         "transactions_aborted", 3, 6},
        {"tests/kafka/slow_zookeeper_followers.json", NULL, "leader_changes", 2, 5},
        {"tests/kafka/slow_zookeeper_followers.json", "faults[0].disk.sync=3s", "leader_changes", 1,
         1},
        {"tests/stores/patroni_loses_etcd.json", NULL, "write_outage_max", 10, 25},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct scenario s;
        struct runner runner = {0};
        must_load(&s, rows[i].file, &rows[i].set, rows[i].set != NULL);
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        const double value = ask(&runner, &s, rows[i].figure, 1);
        cr_expect(value >= rows[i].low && value <= rows[i].high, "row %zu: %s is %g", i,
                  rows[i].figure, value);
        runner_release(&runner);
        scenario_release(&s);
    }
}

Test(kafka_clients, defaults_follow_from_the_release_and_from_other_settings)
{
    static const struct {
        const char *set[3];
        uint32_t group; /* 2: the producer; 3: the consumers. */
        const char *setting;
        int64_t value;
    } rows[] = {
        {{"nodes[2].config.reconnect.backoff.ms=70"}, 2, "reconnect.backoff.max.ms", 70},
        {{"nodes[2].config.client.library=librdkafka", "nodes[2].config.linger.ms=40"},
         2,
         "sticky.partitioning.linger.ms",
         80},
        {{"nodes[1].config.kafka.version=kraft-3.9", "nodes[2].config.kafka.version=zk-0.11",
          "nodes[2].config.enable.idempotence=true"},
         2,
         KAFKA_IN_FLIGHT,
         1},
        {{"nodes[1].config.kafka.version=kraft-3.9", "nodes[2].config.kafka.version=zk-0.8"},
         2,
         "reconnect.backoff.max.ms",
         10},
        {{"nodes[1].config.kafka.version=kraft-3.9",
          "nodes[3].config={\"bootstrap.servers\": \"broker\", \"topic\": \"t\"}",
          "nodes[3].config.kafka.version=zk-0.11"},
         3,
         "request.timeout.ms",
         305000},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct scenario s;
        must_load(&s, "tests/kafka/pause_reorders_retries.json", rows[i].set,
                  1u + (rows[i].set[1] != NULL) + (rows[i].set[2] != NULL));
        cr_expect_eq(kafka_value(sim_group_node(&s.plan, rows[i].group), rows[i].setting),
                     rows[i].value, "row %zu", i);
        scenario_release(&s);
    }
}
