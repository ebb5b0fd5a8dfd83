/* Kafka's configuration as the loader reads it, and what the settings of brokers do in a run. */
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/metadata/placement.h"
#include "scenarios/src/run/outcome.h"
#include "sim/world/inspect.h"
#include "tests/support/own_folder.h"
#include "tests/support/scenarios.h"

#define CONTROLLER "nodes[0].config."
#define BROKER "nodes[1].config."
#define PRODUCER "nodes[2].config."
#define TOPIC CONTROLLER "topics=--topic t "
#define FLUSH_MS                                                                                   \
    "checks=[]", TOPIC "--config flush.ms=500", BROKER "log.initial.task.delay.ms=5000",           \
        "faults=[{'at': '9s', 'crash': 'b1'}]"
#define RD PRODUCER "client.library=librdkafka"
#define SETS_MAX 10

enum { CONTROLLERS, BROKERS, PRODUCERS };

TestSuite(kafka_brokers, .init = make_folder, .fini = remove_folder);

/* Load a small cluster with changes, in which single quotes stand for double ones. */
static enum sim_status load(struct scenario *s, const char *const changes[SETS_MAX])
{
    static const char cluster[] =
        HEAD "\"administrators\": [\"a\"], \"topology\": {\"links\": [{\"latency\": \"1ms\"}]},\n"
             "\"nodes\": [{\"kind\": \"kafka_controller\", \"name\": \"c\", \"config\":\n"
             " {\"topics\": \"--topic t --replica-assignment 1:2:3\"}},\n"
             "{\"kind\": \"kafka_broker\", \"name\": \"b\", \"count\": 4, \"config\":\n"
             " {\"controller.quorum.bootstrap.servers\": \"c\"}},\n"
             "{\"kind\": \"kafka_producer\", \"name\": \"p\", \"config\":\n"
             " {\"bootstrap.servers\": \"b\", \"topic\": \"t\", \"throughput\": 10}}]}";
    char texts[SETS_MAX][600];
    const char *sets[SETS_MAX];
    char file[100];
    size_t count = 0;
    for (; count < SETS_MAX && changes[count]; count++) {
        (void)snprintf(texts[count], sizeof texts[count], "%s", changes[count]);
        for (char *quote = texts[count]; (quote = strchr(quote, '\''));) {
            *quote = '"';
        }
        sets[count] = texts[count];
    }
    (void)snprintf(file, sizeof file, "%s/test.json", folder);
    return scenario_parse(s, file, cluster, sizeof cluster - 1, sets, count);
}

static void write_properties(const char *text)
{
    char path[100];
    (void)snprintf(path, sizeof path, "%s/s.properties", folder);
    FILE *file = fopen(path, "w");
    cr_assert(file && fputs(text, file) >= 0 && fclose(file) == 0);
}

/* ---- Configuration ------------------------------------------------------------------------- */

Test(kafka_brokers, settings_come_from_the_scenario_then_the_file_then_the_version)
{
    static const struct {
        uint32_t group;
        const char *setting;
        int64_t value;
        const char *sets[SETS_MAX];
    } cases[] = {
        {PRODUCERS, "linger.ms", 5, {0}},
        {PRODUCERS, "linger.ms", 0, {CONTROLLER "kafka.version=kraft-3.9"}},
        {PRODUCERS, "acks", 1, {PRODUCER "kafka.version=zk-2.8"}},
        {PRODUCERS,
         "acks",
         2,
         {PRODUCER "kafka.version=zk-2.8", PRODUCER "enable.idempotence=true"}},
        {PRODUCERS, "enable.idempotence", 0, {PRODUCER "acks=1"}},
        {PRODUCERS, "enable.idempotence", 0, {RD}},
        {PRODUCERS, "delivery.timeout.ms", 300000, {RD}},
        {PRODUCERS, "acks", 2, {RD, BROKER "kafka.version=kraft-3.3"}},
        {PRODUCERS,
         "max.in.flight.requests.per.connection",
         5,
         {RD, PRODUCER "enable.idempotence=true"}},
        {PRODUCERS, "socket.timeout.ms", 59900, {RD, PRODUCER "transactional.id=x"}},
        {PRODUCERS, "delivery.timeout.ms", 7000, {PRODUCER "message.timeout.ms=7000"}},
        {PRODUCERS, "client.library", 1, {PRODUCER "message.timeout.ms=7000"}},
        {PRODUCERS, "client.library", 1, {PRODUCER "socket.keepalive.enable=true"}},
        {PRODUCERS, "client.library", 0, {PRODUCER "client.id=x"}},
        {CONTROLLERS, "eligible.leader.replicas.version", 0, {BROKER "kafka.version=kraft-4.0"}},
        {CONTROLLERS, "min.insync.replicas", 2, {BROKER "server.properties=s.properties"}},
        {CONTROLLERS,
         "min.insync.replicas",
         3,
         {BROKER "min.insync.replicas=3", BROKER "server.properties=s.properties"}},
        {CONTROLLERS,
         "min.insync.replicas",
         1,
         {CONTROLLER "min.insync.replicas=1", BROKER "server.properties=s.properties"}},
        {BROKERS, "log.retention.ms", 7200000, {BROKER "server.properties=s.properties"}},
        {BROKERS, "unclean.leader.election.enable", 1, {BROKER "server.properties=s.properties"}},
    };
    write_properties(
        "\xef\xbb\xbf# a comment \\\rmin.insync.replicas = 2 \r\n\nlog.retention.hours: \\\n  2\n"
        "log.flush.interval.messages=9223372036854775807\nunclean.leader.election.enable TRUE");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct scenario s;
        cr_assert_eq(load(&s, cases[i].sets), SIM_OK, "%s", s.errors ? s.errors->message : "");
        cr_expect_eq(kafka_value(sim_group_node(&s.plan, cases[i].group), cases[i].setting),
                     cases[i].value, "case %zu: %s", i, cases[i].setting);
        scenario_release(&s);
    }
}

Test(kafka_brokers, known_keys_without_effect_are_listed_once)
{
    struct scenario s;
    write_properties("log.dirs=/data\nlistener.name.x.ssl.key.password=1\nlog.dirs=/more\n");
    const char *const sets[SETS_MAX] = {
        BROKER "server.properties=s.properties", PRODUCER "client.id=x",
        TOPIC "--config preallocate=true; --topic u --config cleanup.policy=compact,delete"};
    cr_assert_eq(load(&s, sets), SIM_OK);
    cr_expect_str_eq(
        s.without_effect,
        "listener.name.x.ssl.key.password, log.dirs, client.id, preallocate, cleanup.policy");
    scenario_release(&s);
}

/* AbstractConfig.logUnused() only logs them. */
Test(kafka_brokers, keys_that_kafka_ignores_are_listed_without_a_piece_of_a_secret)
{
    static const struct {
        const char *file, *listed;
        const char *sets[SETS_MAX];
    } cases[] = {
        {"acks=all\nsession.timeout.ms=45000\nschema.registry.url=https://u:hunter2@h\n",
         "session.timeout.ms (in a kafka_producer), schema.registry.url",
         {PRODUCER "producer.properties=s.properties"}},
        {"acks=all\nldap.java.naming.provider.url=x\n",
         "acks (in a kafka_broker), ldap.java.naming.provider.url",
         {BROKER "server.properties=s.properties"}},
        {"sasl.jaas.config=Module required\nhunter2AbC+/\nmy.hunter2\n",
         "sasl.jaas.config, s.properties:2, s.properties:3",
         {PRODUCER "producer.properties=s.properties"}},
        {"message.timeout.ms=1\n",
         "message.timeout.ms",
         {PRODUCER "producer.properties=s.properties", PRODUCER "client.library=java"}},
        {"message.timeout.ms=1\nkey.serializer=org.apache.kafka.A\n",
         "message.timeout.ms, key.serializer",
         {PRODUCER "producer.properties=s.properties"}},
        {"ack=1\n", "ack (did you mean 'acks'?)", {PRODUCER "producer.properties=s.properties"}},
        {"", "schema.registry.url", {PRODUCER "schema.registry.url=x"}},
    };
    struct scenario s;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_properties(cases[i].file);
        cr_assert_eq(load(&s, cases[i].sets), SIM_OK, "%s", s.errors ? s.errors->message : "");
        cr_expect_str_eq(s.without_effect, cases[i].listed);
        scenario_release(&s);
    }
    write_properties("acks=all \\\n password=hunter2\n");
    cr_assert_eq(load(&s, cases[0].sets), SIM_EINVAL);
    cr_expect(strstr(s.errors->message, "run on") && !strstr(s.errors->message, "hunter2"));
    scenario_release(&s);
}

Test(kafka_brokers, impossible_configurations_are_refused_with_kafkas_error)
{
    static const struct {
        const char *error;
        const char *sets[SETS_MAX];
    } cases[] = {
        {"did you mean \"min.insync.replicas\"", {BROKER "min.insync.replica=2"}},
        {"did you mean \"log.dirs\"", {BROKER "log.dirss=x"}},
        {"did you mean \"retention.ms\"", {TOPIC "--config retension.ms=1"}},
        {"s.properties:2: kafka_broker has no setting \"min.insync.replica\"",
         {BROKER "server.properties=s.properties"}},
        {"kafka_broker has no setting \"acks\"; it is a setting of", {BROKER "acks=all"}},
        {"did you mean \"message.timeout.ms\"", {PRODUCER "mesage.timeout.ms=1"}},
        {"only librdkafka has the key",
         {PRODUCER "client.library=java", PRODUCER "socket.timeout.ms=100"}},
        {"only the Java client has buffer.memory", {RD, PRODUCER "buffer.memory=100000"}},
        {"must be above linger.ms", {PRODUCER "message.timeout.ms=9", PRODUCER "linger.ms=9"}},
        {"a batch must fit into buffer.memory", {PRODUCER "buffer.memory=1000"}},
        {"needs Kafka 4.0",
         {BROKER "kafka.version=kraft-3.6",
          "nodes[3]={'kind': 'kafka_consumer', 'name': 'r', 'config': {'bootstrap.servers': 'b', "
          "'topic': 't', 'group.id': 'g', 'group.protocol': 'CONSUMER', 'kafka.version': "
          "'kraft-4.1'}}"}},
        {"cannot be read", {BROKER "server.properties=missing"}},
        {"INVALID_REPLICATION_FACTOR", {TOPIC "--replication-factor 5"}},
        {"INVALID_REPLICATION_FACTOR", {TOPIC, BROKER "default.replication.factor=5"}},
        {"INVALID_REPLICA_ASSIGNMENT", {TOPIC "--replica-assignment 1:1"}},
        {"INVALID_REPLICA_ASSIGNMENT", {TOPIC "--replica-assignment 1:5"}},
        {"INVALID_PARTITIONS", {TOPIC "--partitions"}},
        {"cannot lower it", {TOPIC "--partitions 3; --alter --topic t --partitions 2"}},
        {"at most 30000 partitions", {TOPIC "--partitions 20000; --topic u --partitions 20000"}},
        {"INVALID_TOPIC_EXCEPTION", {TOPIC "--topic .."}},
        {"INVALID_UPDATE_VERSION", {BROKER "transaction.version=3"}},
        {"must not exceed replica.socket.timeout.ms", {BROKER "replica.socket.timeout.ms=100"}},
        {"INVALID_CONFIG", {TOPIC "--config min.insync.replicas=0"}},
        {"INVALID_CONFIG", {TOPIC "--config min.cleanable.dirty.ratio=1.5"}},
        {"INVALID_RECORD", {TOPIC "--config cleanup.policy=compact"}},
        {"different numbers of replicas", {TOPIC "--replica-assignment 1:2,3"}},
        {"expected either", {TOPIC "--replica-assignment 1:2 --partitions 5"}},
        {"expected either", {TOPIC "--replication-factor 3 --replica-assignment 1:2"}},
        {"--set nodes[1].config.replica.lag", {BROKER "replica.lag.time.max.ms=1"}},
        {"exceeds maxSessionTimeout",
         {"nodes[3]={'kind': 'zookeeper', 'name': 'z', 'config': {'maxSessionTimeout': 10}}"}},
        {"INVALID_TOPIC_EXCEPTION", {TOPIC "--topic a/b"}},
        {"UNKNOWN_TOPIC_OR_PARTITION", {PRODUCER "topic=other"}},
        {"ConfigException", {PRODUCER "transactional.id=x", PRODUCER "acks=1"}},
        {"ConfigException", {PRODUCER "max.in.flight.requests.per.connection=6"}},
        {"ConfigException", {PRODUCER "delivery.timeout.ms=1000"}},
        {"needs zookeeper.connect", {BROKER "kafka.version=zk-2.4"}},
        {"UNSUPPORTED_VERSION", {BROKER "kafka.version=kraft-3.9", BROKER "transaction.version=2"}},
        {"kafka_broker", {PRODUCER "bootstrap.servers=c"}},
        {"a setting of the controllers",
         {"faults=[{'at': '1s', 'admin': {'by': 'a', 'of': 'b', 'set': {'min.insync.replicas': "
          "2}}}]"}},
    };
    write_properties("\nmin.insync.replica=2\n");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct scenario s;
        cr_assert_eq(load(&s, cases[i].sets), SIM_EINVAL, "%s", cases[i].sets[0]);
        cr_expect_eq(s.error_count, 1, "%s", cases[i].sets[0]);
        cr_expect(strstr(s.errors->message, cases[i].error), "%s: %s", cases[i].sets[0],
                  s.errors->message);
        scenario_release(&s);
    }
}

/* ---- Behaviour ----------------------------------------------------------------------------- */

Test(kafka_brokers, replicas_are_spread_over_uneven_racks_and_leaders_over_all_brokers)
{
    static const uint32_t racks[] = {1, 1, 1, 1, 2, 2, 3};
    struct kafka_image image;
    uint32_t leads[7] = {0};
    kafka_image_init(&image);
    for (uint32_t i = 0; i < 7; i++) {
        image.brokers[i] = (struct kafka_broker_info){.rack = racks[i]};
    }
    for (uint32_t i = 0; i < 70; i++) {
        const struct kafka_assignment a = kafka_place(&image, 0, i, 3 + i % 5);
        cr_expect_eq(kafka_set_size(a.set), 3 + i % 5);
        cr_expect((a.set & 0x0f) && (a.set & 0x30) && (a.set & 0x40), "partition %u", i);
        cr_expect_leq(++leads[a.replicas[0]], 10);
    }
}

Test(kafka_brokers, a_fenced_broker_gets_a_replica_only_if_its_rack_has_no_other)
{
    static const uint32_t racks[] = {1, 2, 2, 2};
    struct kafka_image image;
    kafka_image_init(&image);
    for (uint32_t i = 0; i < 4; i++) {
        image.brokers[i] = (struct kafka_broker_info){.rack = racks[i], .fenced = i < 2};
    }
    for (uint32_t i = 0; i < 8; i++) {
        const struct kafka_assignment a = kafka_place(&image, 0x3, i, 3);
        cr_expect_eq(a.set, 0xd);
        cr_expect_geq(a.replicas[0], 2);
    }
}

#define ALTER(at, options)                                                                         \
    "{'at': '" at                                                                                  \
    "', 'admin': {'by': 'a', 'of': 'c', 'set': {'topics': '--alter --topic t " options "'}}}"
#define COMMAND(at, broker, name)                                                                  \
    "{'at': '" at "', 'command': {'of': '" broker "', 'name': '" name "'}}"
#define CONSUMER                                                                                   \
    "nodes[3]={'kind': 'kafka_consumer', 'name': 'r', 'config': {'bootstrap.servers': 'b', "       \
    "'topic': 't', 'auto.offset.reset': 'earliest'}}"
/* Each second nine producers send a request at the same moment, and each takes 10 ms. */
/* The pause puts the producers in step. */
#define BURST                                                                                      \
    TOPIC, "nodes[2].count=9", PRODUCER "throughput=1",                                            \
        "faults=[{'at': '1s', 'pause': 'p', 'for': '2s'}]",                                        \
        "nodes[1].config={'controller.quorum.bootstrap.servers': 'c', 'num.io.threads': 1, "       \
        "'num.network.threads': 1, 'request.handler.time.us': 10000}"
#define AHEAD(group) "nodes[" #group "].host={'clock': {'offset': '30min'}}"
#define RETAINS(ms)                                                                                \
    TOPIC "--config file.delete.delay.ms=0 --config retention.ms=" #ms,                            \
        BROKER "log.retention.check.interval.ms=500", PRODUCER "num.records=50"
#define SMALL_FETCHES(version)                                                                     \
    "duration=30s", "nodes[0]={'kind': 'zookeeper', 'name': 'z'}",                                 \
        "nodes[1].config={'zookeeper.connect': 'z', 'replica.fetch.max.bytes': 5000, "             \
        "'topics': '--topic t --replica-assignment 1:2:3', 'kafka.version': '" version "'}"
/* Each record mutes the producer for longer than request.timeout.ms. */
#define TIGHT_QUOTA                                                                                \
    "duration=240s", BROKER "producer_byte_rate=20000", PRODUCER "record.size=900000",             \
        PRODUCER "num.records=6", PRODUCER "delivery.timeout.ms=900000"
#define FAR_FOLLOWER                                                                               \
    "topology.links[1]={'between': ['b1', 'b2'], 'latency': '100ms'}", "duration=20s"
#define ALONE_KILLED TOPIC, "duration=50s", "faults=[{'at': '9s', 'kill': 'b1', 'for': '1s'}]"
#define MOVES "checks=[]", "faults=[" COMMAND("6s", "b2", "take_leadership") "]"
#define UNCLEAN(version)                                                                           \
    "checks=[]", "duration=35s", BROKER "kafka.version=" version,                                  \
        TOPIC "--replica-assignment 1:2 --config unclean.leader.election.enable=true",             \
        "faults=[{'at': '6s', 'kill': 'b2', 'for': '12s'}, {'at': '17s', 'kill': 'b1'}]"
#define COMPACTED(configs)                                                                         \
    "duration=60050ms", LARGE, PRODUCER "keys=1", BROKER "log.cleaner.backoff.ms=100",             \
        TOPIC "--config cleanup.policy=compact --config segment.ms=50 " configs
#define READER                                                                                     \
    "nodes[3]={'kind': 'kafka_consumer', 'name': 'r', 'start': 'absent', 'config': "               \
    "{'bootstrap.servers': 'b', 'topic': 't', 'auto.offset.reset': 'earliest'}}"
/* 500 records of 20 keys in 5 s, five in a batch. Each batch has a segment of its own. */
#define FEW_KEYS                                                                                   \
    "duration=40s", BROKER "log.cleaner.backoff.ms=1000",                                          \
        "nodes[2].config={'bootstrap.servers': 'b', 'topic': 't', 'throughput': 100, 'keys': 20, " \
        "'num.records': 500, 'record.size': 10000, 'batch.size': 60000, 'linger.ms': 50}",         \
        TOPIC "--replica-assignment 1:2:3 --config cleanup.policy=compact --config segment.ms=1 "  \
              "--config min.cleanable.dirty.ratio=0"
#define LARGE PRODUCER "record.size=10000"

Test(kafka_brokers, settings_and_commands_have_their_effects)
{
    /* A leader that is killed at the very end leaves its partition offline, which shows who led. */
    static const char *const cases[][SETS_MAX] = {
        {"title=a pasted command line creates a topic",
         CONTROLLER "topics=bin/kafka-topics.sh --bootstrap-server b:9092 --create --partitions=2 "
                    "--config unclean.leader.election.enable=TRUE "
                    "--topic t --replication-factor 3",
         "expect={'acked': '>= 90'}"},
        {"title=leadership returns to the preferred replica by itself",
         CONTROLLER "leader.imbalance.check.interval.seconds=6",
         "faults=[" COMMAND("5s", "b2", "take_leadership") ", {'at': '9s', 'kill': 'b1'}]",
         "expect={'writable': 'violated', 'offline_partitions': 1}"},
        {"title=or on request",
         "faults=[" COMMAND("5s", "b2", "take_leadership") "," COMMAND(
             "6s", "b3", "elect_preferred") ", {'at': '9s', 'kill': 'b1'}]",
         "expect={'writable': 'violated', 'offline_partitions': 1}"},
        {"title=but not otherwise",
         "faults=[" COMMAND("5s", "b2", "take_leadership") ", {'at': '9s', 'kill': 'b1'}]",
         "expect={'writable': 'violated', 'offline_partitions': 0, 'refusing_partitions': 0}"},
        {"title=a reassignment moves all records",
         "faults=[" ALTER("5s",
                          "--replica-assignment 4") ", {'at': '7s', 'wipe': ['b1', 'b2', 'b3']}]",
         "expect={'acked': '>= 95'}"},
        {"title=a reassignment to a dead broker can be reverted",
         "faults=[{'at': '4s', 'kill': 'b4'}," ALTER("5s", "--replica-assignment 4:2:3") "," ALTER(
             "6s", "--replica-assignment 1:2:3") "]",
         "expect={'reassigning_partitions': 0, 'under_replicated_partitions': 0}"},
        /* The log has 10 MB when its move begins, and grows by 100 kB/s. After a burst of 11 s at
         * the throttle, the old records get what three followers leave of it: 100 kB/s. */
        {"title=the throttle of a leader also counts the followers that are in sync",
         "duration=145s", LARGE, BROKER "leader.replication.throttled.rate=400000",
         "faults=[" ALTER("100s", "--replica-assignment 4:2:3") "]",
         "expect={'reassigning_partitions': 1, 'ack_max': '<= 1s'}"},
        {"title=and the move gets the rest", "duration=160s", LARGE,
         BROKER "leader.replication.throttled.rate=400000",
         "faults=[" ALTER("100s", "--replica-assignment 4:2:3") "]",
         "expect={'reassigning_partitions': 0}"},
        {"title=the throttle of a follower slows a move", "duration=160s", LARGE,
         BROKER "follower.replication.throttled.rate=200000",
         "faults=[" ALTER("100s", "--replica-assignment 4:2:3") "]",
         "expect={'reassigning_partitions': 1, 'ack_max': '<= 1s'}"},
        {"title=but counts only its own records", "duration=185s", LARGE,
         BROKER "follower.replication.throttled.rate=200000",
         "faults=[" ALTER("100s", "--replica-assignment 4:2:3") "]",
         "expect={'reassigning_partitions': 0}"},
        {"title=the cleaner keeps the last record of a key", COMPACTED(""),
         "expect={'compacted_bytes': '20000..41000', 'disk_max': '<= 100kB'}"},
        {"title=it sleeps for its backoff", COMPACTED(""),
         BROKER "log.cleaner.backoff.ms=100000000", "expect={'compacted_bytes': '>= 5900000'}"},
        {"title=a late consumer reads the last record of each key, and the active segment",
         FEW_KEYS, READER, "faults=[{'at': '20s', 'join': 'r'}]", "checks=all",
         "expect={'r.processed': '20..25', 'r.lag': 0, 'r.missed': 0, 'acked_lost': 0, "
         "'clients_agree': 'holds'}"},
        {"title=an early consumer reads all", FEW_KEYS, READER,
         "faults=[{'at': '1ms', 'join': 'r'}]", "expect={'r.processed': 500}"},
        /* The burst of this throttle is 550 kB, and 5 MB were written. */
        {"title=a new replica copies only what is left, and can lead after a power cut", FEW_KEYS,
         READER, BROKER "leader.replication.throttled.rate=50000",
         BROKER "vm.dirty_expire_centisecs=100",
         "faults=[" ALTER("10s",
                          "--replica-assignment 4") ", {'at': '14s', 'wipe': ['b1', 'b2', 'b3']}, "
                                                    "{'at': '16s', 'crash': 'b4', 'for': '1s'}, "
                                                    "{'at': '32s', 'join': 'r'}]",
         "expect={'r.processed': '20..25', 'acked_lost': 0, 'reassigning_partitions': 0}"},
        /* The survivor has the first 3 s. b1 has removed most of the others. */
        {"title=removed records are lost with the last record of their key", FEW_KEYS, "checks=[]",
         BROKER "unclean.leader.election.enable=true",
         "faults=[{'at': '3s', 'kill': ['b2', 'b3']}, {'at': '20s', 'kill': 'b1'}, {'at': '21s', "
         "'restart': 'b2'}]",
         "expect={'acked_kept': 'violated', 'acked_lost': '195..215', 'as_documented': 'holds'}"},
        {"title=but none that is younger than the least lag",
         COMPACTED("--config min.compaction.lag.ms=20000"),
         "expect={'compacted_bytes': '2000000..2200000'}"},
        {"title=it waits until enough of the log is dirty",
         COMPACTED("--config min.cleanable.dirty.ratio=0.999"),
         "expect={'compacted_bytes': '>= 5900000'}"},
        {"title=or a record is older than the greatest lag",
         COMPACTED("--config min.cleanable.dirty.ratio=1 --config max.compaction.lag.ms=5000"),
         "expect={'compacted_bytes': '20000..550000'}"},
        {"title=a throttled reassignment ends", "duration=60s", LARGE,
         BROKER "leader.replication.throttled.rate=400000",
         "faults=[" ALTER("30s", "--replica-assignment 4:2:3") "]",
         "expect={'reassigning_partitions': 0}"},
        {"title=retention by time empties a log, which continues at its offset after a restart",
         "duration=40s", LARGE, PRODUCER "num.records=50",
         TOPIC "--config retention.ms=1000 --config file.delete.delay.ms=0",
         BROKER "log.retention.check.interval.ms=500",
         "faults=[" COMMAND("10s", "b1", "controlled_shutdown") ", {'at': '14s', 'restart': 'b1'}]",
         "expect={'disk_max': '<= 10kB', 'committed_kept': 'holds', 'acked_kept': 'holds'}"},
        {"title=retention stops a broker that cannot record the new start of its log", "checks=[]",
         PRODUCER "num.records=50",
         TOPIC "--config retention.ms=2000 --config file.delete.delay.ms=0",
         BROKER "log.retention.check.interval.ms=500",
         "faults=[{'at': '6s', 'disk': {'of': 'b1', 'full': true}}]",
         "expect={'brokers_halted': 1, 'acked_kept': 'holds'}"},
        {"title=a batch that is too large is refused", LARGE,
         TOPIC "--config max.message.bytes=5000", "expect={'acked': 0, 'given_up': '>= 90'}"},
        {"title=a consumer reads at its quota", "duration=60s", LARGE, CONSUMER,
         BROKER "consumer_byte_rate=30000", "expect={'processed': '190..310'}"},
        {"title=also if its requests time out sooner than its throttling ends", "duration=60s",
         LARGE, CONSUMER, BROKER "consumer_byte_rate=30000",
         "nodes[3].config.request.timeout.ms=1000", "expect={'processed': '190..310'}"},
        {"title=a corrupt log after a clean shutdown makes the next election unclean", "checks=[]",
         "duration=30s", TOPIC, "nodes[1].host={'disk': {'corrupt': '100%'}}",
         "faults=[" COMMAND("9s", "b1", "controlled_shutdown") ", {'at': '11s', 'restart': 'b1'}]",
         "expect={'unclean_elections': 1, 'as_documented': 'holds'}"},
        {"title=a response does not wait for the request queue", BURST,
         "expect={'write_latency_p50': '55ms..62ms'}"},
        {"title=unless that is full", BURST, BROKER "queued.max.requests=1",
         "expect={'write_latency_p50': '75ms..82ms'}"},
        {"title=a connection has one request served at a time", FAR_FOLLOWER,
         "expect={'write_latency_p50': '>= 900ms'}"},
        {"title=which costs nothing with acks=1", FAR_FOLLOWER, PRODUCER "acks=1",
         "expect={'write_latency_p50': '<= 10ms'}"},
        {"title=a restarted JVM takes its time", ALONE_KILLED, BROKER "jvm.start.time=20s",
         "expect={'ack_gap': '21s..23s'}"},
        {"title=and so does the recovery of its logs", ALONE_KILLED, BROKER "jvm.start.time=20s",
         BROKER "log.recovery.rate=2000", "expect={'ack_gap': '27s..30s'}"},
        {"title=also if an earlier shutdown was clean", TOPIC, BROKER "log.recovery.rate=2000",
         "duration=90s",
         "faults=[{'at': '5s', 'command': {'of': 'b1', 'name': 'controlled_shutdown'}}, "
         "{'at': '10s', 'restart': 'b1'}, {'at': '30s', 'kill': 'b1', 'for': '1s'}]",
         "expect={'ack_gap': '>= 20s'}"},
        {"title=a timeout opens a new connection, which does not wait for TCP's backoff",
         "duration=130s", "faults=[{'at': '9s', 'isolate': 'p', 'for': '56s'}]",
         "expect={'ack_gap': '55s..58s'}"},
        {"title=but an old connection does, and tries again after 6.6 s", "duration=20s",
         "faults=[{'at': '9s', 'isolate': 'p', 'for': '4s'}]", "expect={'ack_gap': '6s..7s'}"},
        {"title=before 3.9 KRaft ignores the setting for unclean elections", UNCLEAN("kraft-3.7"),
         "expect={'unclean_elections': 0, 'offline_partitions': 1}"},
        {"title=and from then on obeys it", UNCLEAN("kraft-3.9"),
         "expect={'unclean_elections': 1}"},
        {"title=librdkafka fails records when its queue is full", "checks=[]", TOPIC,
         PRODUCER "queue.buffering.max.messages=10", "faults=[{'at': '6s', 'kill': 'b1'}]",
         "expect={'given_up': '30..35'}"}, /* 40 are due after the kill, and 10 of them wait. */
        {"title=it spends no retry on a broker that is not the leader", RD, PRODUCER "retries=0",
         MOVES, "expect={'given_up': 0}"},
        {"title=which the Java client does", PRODUCER "retries=0", MOVES,
         "expect={'given_up': '>= 1'}"},
        {"title=flush.messages makes a write wait for the disk", TOPIC "--config flush.messages=1",
         "nodes[1].host={'disk': {'sync': '40ms'}}", "expect={'write_latency_p50': '40ms..55ms'}"},
        {"title=flush.ms bounds the loss in a power cut", FLUSH_MS,
         BROKER "log.flush.scheduler.interval.ms=100",
         "expect={'acked_lost': '<= 6', 'as_documented': 'holds'}"},
        {"title=but without the scheduler it is checked only once", FLUSH_MS,
         "expect={'acked_lost': '35..45', 'as_documented': 'holds'}"},
        {"title=a clean shutdown flushes the log", "duration=30s", TOPIC,
         "faults=[" COMMAND("9s", "b1",
                            "controlled_shutdown") ", {'at': '13s', 'crash': 'b1', 'for': '1s'}, "
                                                   "{'at': '15s', 'restart': 'b1'}]",
         "expect={'acked_kept': 'holds', 'committed_kept': 'holds'}"},
        {"title=before 3.7 a write that waits while the ISR shrinks fails after its append",
         "checks=[]", "duration=20s", BROKER "kafka.version=kraft-3.6",
         BROKER "min.insync.replicas=3", "faults=[{'at': '6s', 'kill': 'b3'}]",
         "expect={'not_enough_replicas_after_append': 1, 'no_duplicates': 'holds'}"},
        {"title=a restarted broker ignores the answer to an earlier heartbeat", "duration=20s",
         CONTROLLER "controller.quorum.append.linger.ms=500",
         BROKER "broker.heartbeat.interval.ms=100",
         TOPIC "--replica-assignment 1:2; --topic u --replica-assignment 3:4",
         "faults=[" COMMAND("8s", "b4",
                            "take_leadership") ", {'at': '8200ms', 'crash': 'b1', 'for': '10ms'}]",
         "expect={'committed_kept': 'holds'}"},
        {"title=a restarted broker knows a producer whose records retention has deleted",
         "duration=30s", CONSUMER,
         TOPIC "--config retention.ms=200 --config file.delete.delay.ms=0",
         BROKER "log.retention.check.interval.ms=100",
         "faults=[{'at': '6s', 'partition': {'shape': 'one_way', 'of': 'b1', 'from': 'p'}, 'for': "
         "'3s'}, {'at': '8s', 'kill': 'b1', 'for': '1s'}]",
         PRODUCER "request.timeout.ms=5000", "nodes[3].config.retry.backoff.max.ms=100",
         "nodes[3].config.reconnect.backoff.max.ms=50", /* Else retention may be faster. */
         "expect={'clients_agree': 'holds', 'processed': '>= 290', 'acked_kept': 'holds'}"},
        {"title=added partitions have the replicas and the later configs of their topic",
         "duration=20s", CONSUMER, PRODUCER "keys=100", PRODUCER "metadata.max.age.ms=500",
         "nodes[3].config.metadata.max.age.ms=500",
         "faults=[" ALTER("5s", "--partitions 3") "," ALTER(
             "6s", "--config min.insync.replicas=3") ", {'at': '9s', 'kill': 'b3'}]",
         "expect={'refusing_partitions': 3, 'writable': 'violated', 'processed': '>= 85'}"},
        {"title=records without a key avoid a partition that has no leader", "duration=60s", LARGE,
         TOPIC "--replica-assignment 1,2,3", "faults=[{'at': '5s', 'kill': 'b3'}]",
         "expect={'acked': '>= 540', 'writable': 'violated'}"},
        {"title=a retry waits for the flush of its first attempt", "duration=30s",
         TOPIC "--config flush.messages=1", PRODUCER "request.timeout.ms=1000",
         "faults=[{'at': '5s', 'disk': {'of': 'b1', 'sync': '60s'}, 'for': '5s'}, "
         "{'at': '9s', 'crash': 'b1', 'for': '2s'}]",
         "expect={'acked_kept': 'holds'}"},
        {"title=retention keeps new records if all clocks are ahead", LARGE, RETAINS(60000),
         AHEAD(1), AHEAD(2), "expect={'disk_max': '>= 500kB', 'acked_kept': 'holds'}"},
        {"title=and old ones if only the clock of the producer is", LARGE, RETAINS(1000), AHEAD(2),
         "expect={'disk_max': '>= 500kB'}"},
        {"title=a raised throttle applies at once", LARGE,
         BROKER "leader.replication.throttled.rate=1000",
         "faults=[" ALTER(
             "5s",
             "--replica-assignment 4:2:3") ", {'at': '8s', 'admin': {'by': 'a', 'of': 'b', 'set': "
                                           "{'leader.replication.throttled.rate': 10000000}}}]",
         "expect={'reassigning_partitions': 0}"},
        {"title=a new topic has replicas on a fenced broker if it needs them, but not only there",
         "duration=25s",
         "faults=[{'at': '5s', 'kill': 'b4'}, {'at': '20s', 'admin': {'by': 'a', 'of': 'c', 'set': "
         "{'topics': '--topic u --replication-factor 4; --topic v --replica-assignment 4:1; "
         "--topic w --partitions 4 --replication-factor 3; --topic x --replica-assignment 4'}}}]",
         "expect={'under_replicated_partitions': 2, 'offline_partitions': 0}"},
        {"title=a shutdown waits five minutes for a controller", "duration=320s",
         "faults=[{'at': '5s', 'kill': 'c'}," COMMAND("6s", "b1", "controlled_shutdown") "]",
         "expect={'acked': '3055..3060', 'writable': 'violated'}"},
        {"title=a record above the limit of a fetch stops replication in 0.8", LARGE,
         SMALL_FETCHES("zk-0.8"), "expect={'under_replicated_partitions': 1}"},
        {"title=but not in later versions", LARGE, SMALL_FETCHES("zk-0.11"),
         "expect={'under_replicated_partitions': 0}"},
        {"title=and a large batch of small records does not", SMALL_FETCHES("zk-0.8"),
         PRODUCER "record.size=1000", PRODUCER "linger.ms=1000",
         "expect={'under_replicated_partitions': 0}"},
        {"title=records with acks=0 that a quota delays are not lost", LARGE, PRODUCER "acks=0",
         BROKER "producer_byte_rate=10000", "expect={'sent_lost': 0, 'disk_peak': '<= 250kB'}"},
        {"title=unless their broker dies", LARGE, PRODUCER "acks=0",
         BROKER "producer_byte_rate=10000", "faults=[{'at': '9s', 'kill': 'b1'}]",
         "expect={'sent_lost': '>= 60', 'writable': 'violated'}"},
        {"title=a tight quota only slows a producer", TIGHT_QUOTA, "expect={'acked': 6}"},
        {"title=and causes no duplicates", TIGHT_QUOTA, PRODUCER "acks=1",
         "expect={'acked': 6, 'duplicated': 0}"},
        {"title=partitions are judged without any controller",
         "faults=[{'at': '9s', 'crash': ['c', 'b1']}]", "expect={'writable': 'violated'}"},
        {"title=reads_stable accepts read_committed", CONSUMER,
         "nodes[3].config.isolation.level=read_committed", PRODUCER "transactional.id=x",
         "expect={'reads_stable': 'holds'}"},
        {"title=and rejects a read of an open transaction", CONSUMER,
         "nodes[3].config.isolation.level=read_committed", PRODUCER "transactional.id=x",
         "nodes[1].bugs=['M42e_dirty_lso_read']",
         "expect={'reads_stable': 'violated', 'only_committed': 'violated', 'clients_agree': "
         "'violated', 'as_documented': 'violated'}"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct scenario s;
        struct runner runner = {0};
        cr_assert_eq(load(&s, cases[i]), SIM_OK, "%s", s.errors ? s.errors->message : "");
        cr_assert(runner_init(&runner, &s.plan));
        const struct sim_world *world = must_run(&runner, &s.plan, 1, NULL);
        for (const struct sim_plan_check *c = s.plan.checks; c < s.plan.checks + s.plan.check_count;
             c++) {
            const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
            cr_expect(outcome_check_met(c->expected, state->verdict), "%s: %s is %s: %s", s.title,
                      sim_check_info(&s.plan, c->group, c->check).name,
                      sim_verdict_name(state->verdict), state->detail);
        }
        runner_release(&runner);
        scenario_release(&s);
    }
}

Test(kafka_brokers, retention_keeps_a_new_marker_after_deleting_its_records)
{
    static const char *const changes[SETS_MAX] = {
        "duration=20s",
        TOPIC "--replica-assignment 1:2:3 --config retention.ms=8000",
        BROKER "log.retention.check.interval.ms=100",
        PRODUCER "transactional.id=x",
        PRODUCER "transaction.duration.ms=12000",
        "faults=[{'at': '5s', 'admin': {'by': 'a', 'of': 'p', 'set': {'throughput': 0}}}]"};
    struct scenario s;
    struct runner runner = {0};
    struct sim_drawn_log log;
    cr_assert_eq(load(&s, changes), SIM_OK);
    cr_assert(runner_init(&runner, &s.plan));
    cr_assert(sim_inspect_log(must_run(&runner, &s.plan, 1, NULL),
                              s.plan.groups[BROKERS].first_node, 0, &log));
    cr_expect_gt(log.first, 0);
    cr_expect_eq(log.last, log.first, "only the marker is left");
    runner_release(&runner);
    scenario_release(&s);
}
