/* `fallacy kafka import` on compose files, Strimzi's resources and the output of other tools. */
#include "cli/kafka/import/survey.h"
#include "tests/support/command_line.h"

#define IN " tests/kafka/inputs/"
#define COMPOSE " scenarios/kafka/K33/compose.yml"
#define IMPORT "kafka import --out $D/c.json"
#define GIVEN IMPORT " $D/given"
#define WHAT_IF "kafka what-if $D/c.json"
#define SERVICE "services:\n  k:\n    image: apache/kafka:3.9.0\n"
#define VARIABLE(line) SERVICE "    environment:\n      " line "\n"
#define LISTING                                                                                    \
    "Topic: orders PartitionCount: 1 Configs: min.insync.replicas=2\n"                             \
    "Topic: orders Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1,2,3"

TestSuite(kafka_inputs, .init = make_folder, .fini = remove_folder);

static void write_file(const char *name, const char *text)
{
    char path[200];
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "w");
    cr_assert(file);
    (void)fputs(text, file);
    cr_assert_eq(fclose(file), 0);
}

/* Does the imported scenario have this text? */
static bool has(const char *text)
{
    write_file("pattern", text);
    return shell_exit("grep -qFf $D/pattern $D/c.json") == 0;
}

static void expect_no_secret(void)
{
    cr_expect_null(strstr(output, "hunter2"), "%s", output);
    cr_expect(!exists("c.json") || !has("hunter2"));
}

Test(kafka_inputs, reads_a_compose_file_with_anchors_racks_and_a_topic)
{
    EXPECT_EXIT(0, IMPORT COMPOSE, "6 partitions of 1 topic on 3 brokers", "kraft-3.9");
    cr_expect(has("\"min.insync.replicas\": 2"));
    EXPECT_EXIT(0, WHAT_IF, "one broker harms partitions in 0 of 3",
                "one zone harms partitions in 1 of 2", "lose their majority", "not an all-clear",
                "spread evenly");
    EXPECT_EXIT(0, "run $D/c.json --set duration=5s", "0 partitions have no leader");
}

Test(kafka_inputs, lets_own_keys_and_earlier_merges_win)
{
    write_file("given",
               "---\nx-a: &a {KAFKA_NUM_PARTITIONS: 5, KAFKA_NUM_IO_THREADS: 5}\n"
               "x-b: &b {KAFKA_NUM_PARTITIONS: 6, KAFKA_QUEUED_MAX_REQUESTS: 6}\n" VARIABLE(
                   "{KAFKA_NUM_IO_THREADS: 7, <<: [*a, *b]}"));
    EXPECT_EXIT(0, GIVEN);
    cr_expect(has("\"num.partitions\": 5"));
    cr_expect(has("\"queued.max.requests\": 6"));
    cr_expect(has("\"num.io.threads\": 7"));
}

Test(kafka_inputs, reads_a_file_that_was_pasted_from_a_terminal_or_a_web_page)
{
    write_file("given",
               "```yaml\n" VARIABLE("\033[1;31mKAFKA_NUM_PARTITIONS\033[m:\xc2\xa0 5") "```\n");
    EXPECT_EXIT(0, GIVEN);
    cr_expect(has("\"num.partitions\": 5"));
}

Test(kafka_inputs, expands_variables_as_compose_does)
{
    write_file(".env", "FILED=4\nEMPTY=\nEXPORTED=1\n");
    write_file("k.env", "KAFKA_NUM_NETWORK_THREADS=9\nKAFKA_NUM_PARTITIONS=9\n");
    write_file("given",
               VARIABLE("KAFKA_NUM_PARTITIONS: $FILED\n"
                        "      KAFKA_NUM_IO_THREADS: ${EMPTY:-${FILED}1}\n"
                        "      KAFKA_QUEUED_MAX_REQUESTS: ${EMPTY-1}${EXPORTED:?}${UNSET:+1}\n"
                        "      KAFKA_SSL_KEY_PASSWORD: ${UNSET}\n"
                        "    env_file: k.env"));
    cr_assert_eq(setenv("EXPORTED", "33", 1), 0);
    EXPECT_EXIT(0, GIVEN);
    cr_expect(has("\"num.partitions\": 4"));
    cr_expect(has("\"num.io.threads\": 41"));
    cr_expect(has("\"queued.max.requests\": 33"));
    cr_expect(has("\"num.network.threads\": 9"));
}

Test(kafka_inputs, follows_bitnamis_names_and_defaults)
{
    EXPECT_EXIT(0, (IMPORT IN "bitnami.yml"), "on 2 brokers", "zk-3.6",
                "KAFKA_MIN_INSYNC_REPLICAS (this image reads KAFKA_CFG_MIN_INSYNC_REPLICAS)",
                "differ in replica.lag.time.max.ms, and 30000 is used");
    expect_no_secret();
    cr_expect(has("\"imported.broker.ids\": \"4 7\""));
    cr_expect(!has("\"min.insync.replicas\""));
    EXPECT_EXIT(0, WHAT_IF, "replication.factor=1, losing 1 broker can stop consumer groups");
}

Test(kafka_inputs, reads_variables_in_a_file_or_a_docker_command)
{
    EXPECT_EXIT(0, (IMPORT IN "variables.txt"), "on 3 brokers", "assumed to be brokers, too",
                "listener.name.sasl_ssl.plain.sasl.jaas.config");
    expect_no_secret();
    cr_expect(has("\"min.insync.replicas\": 2"));
    write_file("given", "docker run -e KAFKA_BROKER_ID=5 -e 'KAFKA_ZOOKEEPER_CONNECT=z:1' \\\n"
                        "  --env KAFKA_CREATE_TOPICS=a:4:2:compact confluentinc/cp-kafka:5.5.1\n");
    EXPECT_EXIT(0, (GIVEN), "zk-2.4", "4 partitions of 1 topic on 2 brokers", "fewest that fit");
}

Test(kafka_inputs, takes_a_setting_from_the_servers_that_read_it)
{
    write_file(
        "given",
        VARIABLE(
            "{KAFKA_NODE_ID: 1, KAFKA_PROCESS_ROLES: broker, KAFKA_BROKER_SESSION_TIMEOUT_MS: "
            "3000}") "  c:\n    image: apache/kafka:3.9.0\n    environment: {KAFKA_NODE_ID: 9, "
                     "KAFKA_PROCESS_ROLES: controller, KAFKA_BROKER_SESSION_TIMEOUT_MS: 4000, "
                     "KAFKA_NUM_IO_THREADS: 2}\n");
    EXPECT_EXIT(0, GIVEN, "on 1 broker");
    cr_expect(has("\"broker.session.timeout.ms\": 4000"));
    cr_expect(has("\"imported.voters\": \"9\""));
    cr_expect(!has("num.io.threads"));
}

Test(kafka_inputs, reads_strimzis_resources)
{
    EXPECT_EXIT(0, (IMPORT IN "strimzi.yaml"), "8 partitions of 1 topic on 4 brokers", "kraft-4.1",
                "strimzi.authorization.client.secret, vendor.token", "ephemeral",
                "--racks names them", "names another cluster", "(ELR) are assumed to be off");
    expect_no_secret();
    cr_expect(has("\"imported.broker.ids\": \"10 11 20 21\""));
    cr_expect(has("\"imported.voters\": \"0,1,2\""));
    EXPECT_EXIT(0, WHAT_IF, "one broker harms partitions in 4 of 4", "no writes: Orders_1-");
    write_file("racks", "10 a\n11 a\n20 b\n21 c\n");
    EXPECT_EXIT(0, IMPORT IN "strimzi.yaml --racks $D/racks");
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=1",
                "zone a                               0          8");
    write_file("given", "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nspec:\n"
                        "  kafka: {replicas: 2, version: 2.8.1}\n  zookeeper: {replicas: 5}\n");
    EXPECT_EXIT(0, GIVEN, "zk-2.8", "on 2 brokers");
    cr_expect(has("\"count\": 5"));
}

Test(kafka_inputs, reads_both_forms_of_kcat_alike_and_pessimistically)
{
    EXPECT_EXIT(0, IMPORT IN "kcat.json");
    shell("mv $D/c.json $D/first.json");
    EXPECT_EXIT(0, (IMPORT " --topics" IN "kcat.txt"), "3 partitions of 2 topics on 4 brokers",
                "Broker 3 is not in the Isr", "so 2 is assumed");
    shell("cmp $D/c.json $D/first.json");
    EXPECT_EXIT(0, WHAT_IF, "1 have no leader", "no writes: orders-0 orders-1", "kafka-configs.sh");
}

Test(kafka_inputs, lets_dynamic_configs_override_static_ones)
{
    write_file("given", "min.insync.replicas=2\nnum.io.threads=3\n");
    EXPECT_EXIT(0, GIVEN IN "kcat.txt" IN "configs.txt");
    expect_no_secret();
    cr_expect(
        has("orders --config unclean.leader.election.enable=true --replica-assignment 1:2,2:1"));
    cr_expect(has("\"num.io.threads\": 3"));
    EXPECT_EXIT(0, WHAT_IF, "one broker harms partitions in 0 of 4");
    write_file(
        "given",
        "Configs for topic 'orders' are cleanup.policy=compact,delete,min.insync.replicas=1\n"
        "All configs for broker 2 are:\n"
        "  num.io.threads=3 sensitive=false synonyms={STATIC_BROKER_CONFIG:num.io.threads=3}\n");
    EXPECT_EXIT(0, GIVEN IN "kcat.txt", "lacks settings that --all prints");
    cr_expect(has("cleanup.policy=compact,delete --config min.insync.replicas=1 "));
    cr_expect(has("\"num.io.threads\": 3"));
}

Test(kafka_inputs, reads_the_settings_in_a_log)
{
    EXPECT_EXIT(0, IMPORT " --properties" IN "broker.txt", "kraft-3.6", "on 3 brokers");
    expect_no_secret();
    cr_expect(has("\"min.insync.replicas\": 2"));
    cr_expect(has("\"imported.voters\": \"1,2,3\""));
}

Test(kafka_inputs, knows_the_releases_in_versions_and_tags)
{
    static const struct {
        const char *text;
        uint32_t release;
    } versions[] = {{"7.5", 305},        {"7.9.1-ccs", 309},
                    {"8.0.0", 400},      {"6.2.1", 208},
                    {"5.0.4", 200},      {"cp-4.1", 101},
                    {"4.1", 401},        {"kafka_2.13-3.9.0", 309},
                    {"2.12-2.5.0", 205}, {"2.8-IV1", 208},
                    {"2.13", 0},         {"6.5", 0},
                    {"latest", 0}},
      images[] = {{"confluentinc/cp-server:4.0.0", 100},
                  {"host:5000/apache/kafka:4.0.0@sha256:0", 400},
                  {"quay.io/strimzi/kafka:0.45.0-kafka-3.8.1", 308},
                  {"debezium/kafka:2.5", 0}};
    for (size_t i = 0; i < sizeof versions / sizeof *versions; i++) {
        cr_expect_eq(control_plane_release(versions[i].text, false), versions[i].release, "%s",
                     versions[i].text);
    }
    for (size_t i = 0; i < sizeof images / sizeof *images; i++) {
        uint32_t release = 1;
        cr_expect_neq(variables_image(images[i].text, &release), IMAGE_UNKNOWN);
        cr_expect_eq(release, images[i].release, "%s", images[i].text);
    }
}

Test(kafka_inputs, lists_foreign_keys_and_prints_no_piece_of_a_secret)
{
    write_file(
        "given",
        "ldap.refresh.interval.ms=60000\nadvertised.listener=x\nreplication.factor=3\n"
        "sasl.jaas.config=Module required\n  password=\"hunter2\";\nhunter2AbC+/\nmy.hunter2\n");
    EXPECT_EXIT(0, (GIVEN), "ldap.refresh.interval.ms, ", "(did you mean 'advertised.listeners'?)",
                "(did you mean 'default.replication.factor'?)", "line 6 of");
    expect_no_secret();
    write_file("given", "ssl.key.password=hunter2\n");
    EXPECT_EXIT(2, "kafka plan $D/c.json $D/given", "expected roll");
    expect_no_secret();
    EXPECT_EXIT(2, "kafka what-if $D/given", "expected a scenario");
    expect_no_secret();
}

Test(kafka_inputs, names_the_cause_and_the_remedy_of_bad_input)
{
    static const char *const wrong[][2] = {
        {"services:\n\tk: {password: hunter2}\n", ":2: YAML does not allow tabs"},
        {SERVICE "    command: \"hunter2", "is the file cut off?"},
        {SERVICE "    command: *hunter2\n", ":4: this alias has no complete anchor"},
        {"services: &a [*a]\n", "no complete anchor"},
        {SERVICE "    <<: hunter2\n", ":4: << needs a mapping"},
        {"kind: Kafka\nspec:\n  replicas: {{ .Values.n }}\n",
         ":3: this is a template; import the output of `helm"},
        {"{{- if .Values.on }}\nkind: Kafka\n{{- end }}\n", ":1: this is a template"},
        {VARIABLE("KAFKA_NUM_PARTITIONS: '{{ .Values.n }}'"), ":5: num.partitions is a template"},
        {VARIABLE("KAFKA_NODE_ID: ${NO_SUCH_ID}"), ":5: node.id needs the variable NO_SUCH_ID"},
        {VARIABLE("KAFKA_NUM_PARTITIONS: 1 hunter2"),
         ":5: num.partitions: expected a whole number"},
        {VARIABLE("KAFKA_MIN_INSYNC_REPLICA: 2"), "did you mean 'min.insync.replicas'?"},
        {VARIABLE("KAFKA_CREATE_TOPICS: a:1:3"),
         "topic a needs 3 replicas, but there is one broker"},
        {VARIABLE("KAFKA_PROCESS_ROLES: controller"), "controllers, but no brokers"},
        {VARIABLE("KAFKA_NODE_ID: 1") "    scale: 2\n", "another server has the id 1"},
        {SERVICE "    env_file: absent\n", ":4: cannot read this env_file"},
        {SERVICE "    extends: other\n", "`docker compose config`"},
        {"services:\n  db: {image: postgres}\n", "found no Kafka server"},
        {"services:\n  k: {build: ., volumes: [a:/server.properties]}\n",
         "those server.properties"},
        {"services:\n  k: {image: 'apache/kafka:4.0.0', environment: "
         "[KAFKA_ZOOKEEPER_CONNECT=z]}\n",
         "has no ZooKeeper mode"},
        {"KAFKA_NODE_ID=1\nKAFKA_NODE_ID=2\n", "a file for each server"},
        {"apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nspec: {kafka: {}}\n",
         "its KafkaNodePool resources"},
        {"apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n", "its Kafka resource"},
        {"Dynamic configs for topic a are:\n  flush.ms=1 sensitive=false syn",
         ":2: expected KEY=VALUE"},
        {"Dynamic configs for topic a are:\n", "no input says which brokers"},
        {"INFO KafkaConfig values:\n\tbroker.id = 1\n\tmin.ins",
         ":1: this list of settings lacks its last line"},
        {LISTING "\nException: password=hunter2\n", ":3: expected a topic or a partition"},
        {"apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nspec: {kafka: {}}\n---\n"
         "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nspec: {replicas: 1, roles: "
         "[broker]}\n",
         "has the role controller"},
        {"kind: StatefulSet\nspec: {containers: [{image: 'bitnami/kafka:3.4', env: hunter2}]}\n",
         "its StatefulSet is not read"},
        {VARIABLE("KAFKA_BROKER_RACK: a password=hunter2"), "run on into another setting"},
        {"hunter2\n", "the format is unknown"},
    };
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        write_file("given", wrong[i][0]);
        EXPECT_EXIT(2, GIVEN, wrong[i][1]);
        expect_no_secret();
    }
}

Test(kafka_inputs, refuses_inputs_that_contradict_each_other)
{
    static const char *const others[][2] = {
        {"min.insync.replicas=1\n", "given:1: min.insync.replicas is 1 here, but 2 in scenarios"},
        {"node.id=4\ncontroller.quorum.voters=4@d:1\n", "voters is 4 here, but 1,2,3 in"},
        {"node.id=4\n", "broker 4 is not a broker in scenarios"},
        {LISTING "\n", "partitions of orders is 6 here, but 1 in another place"},
        {"k:1 (id: 1 rack: a)\nk:1 (id: 2 rack: b)\nk:1 (id: 3 rack: b)\n",
         "broker 2 is in rack b here, but in a"},
    };
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        write_file("given", others[i][0]);
        EXPECT_EXIT(2, IMPORT COMPOSE " $D/given", others[i][1], "one cluster at one time");
    }
    write_file("given", LISTING "\n");
    write_file("configs", "Configs for topic 'orders' are min.insync.replicas=1\n");
    EXPECT_EXIT(2, GIVEN " $D/configs", "configs:1: min.insync.replicas of topic orders is 2");
    EXPECT_EXIT(2, GIVEN IN "kcat.txt", "pass only one");
    EXPECT_EXIT(2, IMPORT IN "strimzi.yaml" IN "strimzi.yaml", "one cluster at a time");
}

static char *no_file(const char *file)
{
    return NULL;
}

static bool assembles(const char *text, size_t length)
{
    struct survey s = {.read_file = no_file};
    struct cluster c = {0};
    const bool good = survey_read(&s, "given", strndup(text, length), SURVEY_UNKNOWN) &&
                      survey_assemble(&s, &c, "3.9");
    cluster_release(&c);
    survey_release(&s);
    return good;
}

Test(kafka_inputs, refuses_a_kcat_listing_that_is_cut_off_at_any_byte)
{
    static const char text[] =
        "Metadata for all topics (from broker 1: a:1/1):\n 1 brokers:\n  broker 1 at a:1\n"
        " 2 topics:\n  topic \"a\" with 1 partitions:\n"
        "    partition 0, leader 1, replicas: 1, isrs: 1\n"
        "  topic \"b\" with 1 partitions:\n"
        "    partition 0, leader 1, replicas: 1,12, isrs: 1,12";
    cr_assert(freopen("/dev/null", "w", stderr));
    cr_expect(assembles(text, strlen(text)));
    for (size_t length = 1; length < strlen(text); length++) {
        cr_expect(!assembles(text, length), "%.*s", (int)length, text);
    }
}

Test(kafka_inputs, refuses_yaml_that_grows_without_bound)
{
    shell("cd $D; (echo 'services: &a0' $(seq -s '' 3000); for i in $(seq 40); do "
          "echo \"x-$i: &a$i [*a$((i - 1)), *a$((i - 1))]\"; done) >given");
    EXPECT_EXIT(2, GIVEN, "the limit is 128 MiB");
    shell("cd $D; (printf 'services: '; yes [ | head -n 500) >given");
    EXPECT_EXIT(2, GIVEN, "the limit is 100 levels");
    shell("cd $D; (echo 'services: &a0 x'; for i in $(seq 200); do echo \"x-$i: &a$i [*a$((i - "
          "1))]\"; done) >given");
    EXPECT_EXIT(2, GIVEN, "the limit is 100 levels");
}

Test(kafka_inputs, takes_empty_elr_fields_for_no_proof_and_skips_a_prompt)
{
    write_file("given", LISTING " Elr: LastKnownElr:\nops@host:~$ \n");
    EXPECT_EXIT(0, GIVEN, "kraft-4.0");
    EXPECT_EXIT(0, WHAT_IF, "(ELR) are assumed to be off");
    EXPECT_EXIT(0, GIVEN " --version 3.9");
    EXPECT_EXIT(0, WHAT_IF);
    cr_expect_null(strstr(output, "assumed"), "%s", output);
}

Test(kafka_inputs, counts_members_over_all_topics_and_keeps_clients_out_of_the_racks)
{
    write_file("given", LISTING "\nTopic: b PartitionCount: 1 Configs: \nTopic: b Partition: 0 "
                                "Leader: 4 Replicas: 4 Isr: 4\n");
    write_file("groups", "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID\n"
                         "g orders 0 1 2 1 c-1\ng b 0 1 2 1 c-2\n");
    write_file("racks", "1 a\n2 a\n3 clients\n4 a\n");
    write_file("steps", "stop 1 2\nreturn 1 2\n");
    EXPECT_EXIT(0, GIVEN " $D/groups --racks $D/racks");
    cr_expect(has("\"count\": 2"));
    cr_expect(has("clients2"));
    EXPECT_EXIT(1,
                "run $D/c.json --set duration=20s --set 'faults=[{\"at\": \"10s\", \"crash\": "
                "\"zone:a\"}]'",
                "No write of producer", "to the end of the run");
    EXPECT_EXIT(0, "kafka plan $D/c.json $D/steps --rate 10", "No order");
    cr_expect_null(strstr(output, "b-0"), "%s", output);
}

Test(kafka_inputs, splits_several_assignments_on_a_line)
{
    write_file("given",
               "export KAFKA_NODE_ID=1 KAFKA_BROKER_RACK=a KAFKA_SSL_KEY_PASSWORD=hunter2\n"
               "ENV KAFKA_OPTS=\"-Da=1 B=2\" KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE=true\n");
    cr_assert_eq(fallacy(GIVEN), 0, "%s", output);
    cr_expect(has("\"unclean.leader.election.enable\": true"));
    cr_expect(!has("hunter2"));
}

/* ---- Scripts ------------------------------------------------------------------------------- */

#define CREATE "kafka-topics.sh --bootstrap-server $$K --create --topic "
#define ALTER "kafka-configs.sh --bootstrap-server k:1 --alter "

/* Three brokers, and a service that creates the topic a and then runs `script`. */
static void write_script(const char *script)
{
    write_file("script", script);
    write_file("given",
               SERVICE "    scale: 3\n    environment: [KAFKA_ZOOKEEPER_CONNECT=z]\n"
                       "  init:\n    image: apache/kafka:3.9.0\n    entrypoint: sh -ec\n"
                       "    command:\n    - |\n      " CREATE "a --replication-factor 3\n");
    shell("sed 's/^/      /' $D/script >>$D/given");
}

Test(kafka_inputs, reads_a_script_as_a_shell_does)
{
    static const char *const cases[][2] = {
        {"# " CREATE "b\n", "1 partition of 1 topic"},
        {"echo 'it''s' \"" CREATE "b\" # ; " CREATE "c\n", "1 partition of 1 topic"},
        {"cat <<-'END' | kafka-console-producer.sh\n" CREATE "b\n\tEND\n" CREATE "c\n", "2 topics"},
        {"echo a#b; " CREATE "\"b\"'c' \\\n  --partitions=4 >/dev/null 2>&1 &\nwait\n",
         "5 partitions"},
        {"until kafka-topics.sh --list; do sleep 1; done &&\n timeout 9 /bin/" CREATE "b\n",
         "2 topics"},
        {"bash -o pipefail -c '" CREATE "b; " CREATE "c'\n", "3 topics"},
        {"echo a | kafka-console-producer.sh --topic a\n", "1 topic"},
        {"exit 0\n" CREATE "b\n", "1 partition of 1 topic"},
        {CREATE "a --if-not-exists --partitions 9\n", "1 partition of 1 topic"},
        {"kafka-topics --alter --topic a --partitions 9\n", "9 partitions of 1 topic"},
        {CREATE "b --partitions 2\nkafka-topics --delete --topic a\n", "2 partitions of 1 topic"},
        {ALTER "--entity-type users --entity-name u --add-config 'SCRAM=[password=hunter2]'\n",
         "1 topic"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_script(cases[i][0]);
        EXPECT_EXIT(0, GIVEN, cases[i][1]);
        cr_expect(!has(CLUSTER_UNREAD), "%s", cases[i][0]);
        expect_no_secret();
    }
    EXPECT_EXIT(0, (IMPORT IN "script.yml"), "3 partitions of 1 topic", "line 7 of the script");
    write_script("");
    shell("yes '      echo a long script' | head -n 5000 >>$D/given; echo '      kafka-topics "
          "--create --topic z' >>$D/given");
    EXPECT_EXIT(0, GIVEN, "2 topics");
}

Test(kafka_inputs, applies_the_configs_that_a_script_alters)
{
    write_script(
        ALTER "--topic a --add-config 'cleanup.policy=[compact,delete], min.insync.replicas=3'\n");
    EXPECT_EXIT(0, GIVEN);
    cr_expect(has("cleanup.policy=compact,delete --config min.insync.replicas=3"));
    EXPECT_EXIT(1, WHAT_IF " --fail-on outage", "there is an outage");
    write_script(ALTER
                 "--topic a --add-config min.insync.replicas=3\n" ALTER
                 "--entity-type topics --entity-name a --delete-config min.insync.replicas\n");
    EXPECT_EXIT(0, GIVEN);
    EXPECT_EXIT(0, WHAT_IF " --fail-on outage");
    write_script(ALTER "--entity-type brokers --entity-default --add-config "
                       "min.insync.replicas=3,ssl.key.password=hunter2\n");
    EXPECT_EXIT(0, GIVEN, "ssl.key.password");
    expect_no_secret();
    EXPECT_EXIT(1, WHAT_IF " --fail-on outage", "there is an outage");
}

Test(kafka_inputs, names_each_part_of_a_script_that_it_does_not_understand)
{
    static const char *const cases[][2] = {
        {"for t in b c; do " CREATE "$$t; done\n", "computes"},
        {"[ -f x ] && " ALTER "--topic a --add-config min.insync.replicas=3\n",
         "under a condition"},
        {"if true; then " CREATE "b --replication-factor 3; fi\n", "under a condition"},
        {"grep -q x y || kafka-topics --delete --topic a\n", "under a condition"},
        {ALTER "--topic b --add-config min.insync.replicas=3\n", "no earlier command creates"},
        {ALTER "--topic a --add-config-file hunter2\n", "options that the import cannot apply"},
        {CREATE "b --replica-assignment 1001:1002:1003\n", "only the size"},
        {"echo a | kafka-console-producer.sh --topic b\n", "unknown topic"},
        {"/scripts/init.sh hunter2\n", "runs a command"},
        {"x=$$(" CREATE "b)\n", "runs a command"},
        {"sh <<END\nhunter2\nEND\n", "runs a command"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_script(cases[i][0]);
        EXPECT_EXIT(0, GIVEN, "line 2 of the script", cases[i][1]);
        expect_no_secret();
        EXPECT_EXIT(0, WHAT_IF);
        cr_expect(survey_starts(output, "Not tested: line 2 of the script"), "%s", output);
    }
    EXPECT_EXIT(1, WHAT_IF " --json --fail-on loss", "\"not_understood\"", "a part was not tested");
    write_file("listing", "Topic: a PartitionCount: 1 Configs: \nTopic: a Partition: 0 Leader: "
                          "1001 Replicas: 1001,1002,1003 Isr: 1001,1002,1003\n");
    EXPECT_EXIT(0, GIVEN " $D/listing");
    EXPECT_EXIT(0, WHAT_IF " --fail-on loss");
    shell("sed -i 's/Topic: a/Topic: other/' $D/listing");
    EXPECT_EXIT(0, GIVEN " $D/listing");
    EXPECT_EXIT(1, WHAT_IF " --fail-on loss", "line 2 of the script");
}

Test(kafka_inputs, names_the_services_and_resources_that_it_cannot_read)
{
#define RESOURCE SERVICE "---\napiVersion: kafka.strimzi.io/v1\nmetadata: {name: a}\n"
    static const char *const cases[][2] = {
        {SERVICE "  i: {build: ./kafka-init}\n", "may create topics"},
        {SERVICE "  i: {image: x, volumes: [./topics.sh:/a], command: sh /a}\n",
         "may create topics"},
        {SERVICE "  i: {image: x, environment: [A_REPLICATION_FACTOR=1]}\n", "may create topics"},
        {SERVICE "  i: {build: ./shop}\n  j: {image: landoop/kafka-topics-ui}\n", NULL},
        {SERVICE "  topics: {image: x, command: kafka-topics --create --topic b}\n", NULL},
        {SERVICE "  i: {image: x, command: kafka-topics --create --topic b}\n"
                 "  j: {image: x, command: kafka-topics --delete --topic b}\n",
         "assumed to run first"},
        {SERVICE "  j: {image: apache/kafka, scale: 0, environment: "
                 "[KAFKA_CONTROLLER_QUORUM_VOTERS=1@k:1]}\n",
         "0 replicas"},
        {RESOURCE "kind: Kafkatopic\n", "the Kafkatopic in"},
        {RESOURCE, "the resource in"},
        {RESOURCE "kind: KafkaTopic\nspec: {min.insync.replicas: 3}\n", "no field"},
        {RESOURCE "kind: KafkaUser\n", NULL},
        {"replicaCount: 3\nconfig: |\n  num.io.threads=8\n", "Helm's values"},
        {"broker.id=1\nlisteners=\nbroker.id=1\n", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_file("given", cases[i][0]);
        EXPECT_EXIT(0, GIVEN, cases[i][1] ? cases[i][1] : "Wrote");
        cr_expect_eq(has(CLUSTER_UNREAD), cases[i][1] != NULL, "%s", cases[i][0]);
    }
    write_file("given", SERVICE "    profiles: [full]\n");
    EXPECT_EXIT(0, GIVEN, "assumed to run");
}

Test(kafka_inputs, finds_commands_wherever_an_input_has_them)
{
    static const char *const cases[][2] = {
        {SERVICE "    post_start: [{command: kafka-topics --create --topic b --partitions 7}]\n",
         "7 partitions"},
        {SERVICE
         "    healthcheck: {test: [CMD-SHELL, kafka-topics --create --topic b --partitions 7]}\n",
         "7 partitions"},
        {"KAFKA_NODE_ID=1\ndocker exec k kafka-topics --create --topic b --partitions 7\n",
         "7 partitions"},
        {SERVICE "  i: {image: x, command: kafka-topics --create --topic b && true}\n",
         "no shell gets"},
        {SERVICE "  i: {image: x, command: rpk topic create b}\n", "runs a command"},
        {SERVICE "  i: {image: x, profiles: [p], command: kafka-topics --create --topic b}\n",
         "under a condition"},
        {SERVICE "    volumes: [a:/docker-entrypoint-initdb.d]\n", "may change topics"},
        {VARIABLE("KAFKA_ZOOKEEPER_CONNECT: z") "    command: sh -c 'export "
                                                "KAFKA_NUM_PARTITIONS=2; /run'\n",
         "sets a variable"},
        {VARIABLE(
             "KAFKA_ZOOKEEPER_CONNECT: z") "    command: kafka-server-start.sh s --override a=b\n",
         "a broker's log"},
        {SERVICE "---\nkind: Job\nspec: {containers: [{image: apache/kafka}]}\n", "the Job in"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_file("given", cases[i][0]);
        EXPECT_EXIT(0, GIVEN, cases[i][1]);
    }
}

Test(kafka_inputs, finds_the_first_creation_of_each_topic_in_each_cluster)
{
#define CLUSTER(n, topics, read)                                                                   \
    "{\"kind\": \"kafka_controller\", \"name\": \"c" n "\", \"config\": {\"topics\": \"" topics    \
    "\"}},"                                                                                        \
    "{\"kind\": \"kafka_broker\", \"name\": \"b" n                                                 \
    "\", \"config\": {\"controller.quorum.bootstrap.servers\": \"c" n "\"}},"                      \
    "{\"kind\": \"kafka_producer\", \"name\": \"p" n                                               \
    "\", \"config\": {\"bootstrap.servers\": \"b" n "\", \"topic\": \"" read "\"}}"
    write_file("s.json",
               "{\"title\": \"t\", \"why\": \"w\", \"duration\": \"6s\", \"nodes\": [" CLUSTER(
                   "x", "--topic ab --partitions 2; --topic a",
                   "a,ab") "," CLUSTER("y", "--topic b", "b") "]}");
    EXPECT_EXIT(0, "run $D/s.json", "seed 1");
    EXPECT_EXIT(2, "run $D/s.json --set 'nodes[5].config.topic=a'", "does not create a");
    EXPECT_EXIT(2, "run $D/s.json --set 'nodes[3].config.topics=--alter --topic b'",
                "never created");
    EXPECT_EXIT(2,
                "run $D/s.json --set 'nodes[3].config.topics=--topic b --partitions 2; --topic b "
                "--partitions 3'",
                "only --alter");
}

/* ---- --set, and gaps ----------------------------------------------------------------------- */

Test(kafka_inputs, lets_set_replace_what_the_inputs_say_or_lack)
{
    EXPECT_EXIT(0, IMPORT COMPOSE " --set min.insync.replicas=3 --set duration=7s");
    cr_expect(has("\"min.insync.replicas\": 3") && has("\"7s\""));
    EXPECT_EXIT(0, IMPORT IN "kcat.txt --set min.insync.replicas=1 --set ssl.key.password=hunter2");
    cr_expect(!has("min.insync.replicas=2"));
    expect_no_secret();
    EXPECT_EXIT(2, IMPORT COMPOSE " --set min.insync.replicas=x", "expected a whole number");
}

#define SECRETS                                                                                    \
    " $D/s.json --set 'nodes[1].config.ssl.key.password=hunter2' --set "                           \
    "'nodes[2].config={\"bootstrap.servers\": \"broker\", \"topic\": \"t\", "                      \
    "\"ssl.truststore.password\": \"hunter2\"}' --set 'expect={\"acked\": 0}'"

Test(kafka_inputs, keeps_no_password_of_a_scenario_or_of_set)
{
    shell("sed 's/\"kafka.version\"/\"ssl.keystore.password\": 7654321, \"sasl.jaas.config\" : \"a "
          "\\\\\"hunter2\\\\\\\\\", &/' tests/kafka/pause_reorders_retries.json >$D/s.json");
    EXPECT_EXIT(1, "sweep" SECRETS " --seeds 1..1 --out $D/w.db", "ssl.key.password=*******");
    expect_no_secret();
    EXPECT_EXIT(1, "run" SECRETS " --out $D/r.db", "sasl.jaas.config");
    expect_no_secret();
    EXPECT_EXIT(0, "replay $D/r.db", "identical");
    EXPECT_EXIT(0, "export $D/r.db --format scenario --out $D/c.json", "");
    cr_expect_eq(shell_exit("grep -q 'hunter2\\|7654321' $D/w.db $D/r.db $D/c.json"), 1);
    EXPECT_EXIT(2, "run $D/s.json --set 'nodes[1].config.ssl.key.pasword.secret=hunter2'",
                "pasword");
    expect_no_secret();
}

Test(kafka_inputs, says_first_what_was_not_tested)
{
    write_file("given", SERVICE);
    EXPECT_EXIT(0, GIVEN);
    EXPECT_EXIT(0, WHAT_IF, "Not tested: your topics");
    write_file("given", LISTING "\n");
    EXPECT_EXIT(0, GIVEN);
    EXPECT_EXIT(0, WHAT_IF " --json", "\"gaps\":\t[]");
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=3", "Not tested: --set min.insync.replicas");
    EXPECT_EXIT(0, WHAT_IF " --set nodes[1].config.log.dirs=x", "Not tested: --set log.dirs");
    EXPECT_EXIT(1,
                WHAT_IF " --fail-on loss --set kafka.version=kraft-3.6 --set 'topics=--topic "
                        "orders --replication-factor 3; --alter --topic orders --add-config "
                        "min.insync.replicas=4 --partitions 2'",
                "Not tested: writes", "that --alter changes");
    write_file("steps", "return 1\nset min.insync.replicas=3\n");
    EXPECT_EXIT(0, "kafka plan $D/c.json $D/steps --rate 10", "no all-clear", "step 2, `set min");
    cr_expect(
        survey_starts(output, "Not tested: step 1, `return 1`, because these brokers are up"));
    cr_expect_null(strstr(output, "no step leaves"));
    EXPECT_EXIT(0, "kafka plan $D/c.json $D/steps --rate 10 --json", "\"no_effect\"");
}

Test(kafka_inputs, names_the_consumer_groups_that_a_scenario_has_no_room_for)
{
    shell("cd $D; (echo GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID; for i "
          "in $(seq 600); do echo g$i t$i 0 1 2 1 m; done) >groups");
    shell("cd $D; for i in $(seq 600); do echo Topic: t$i PartitionCount: 1 Configs:; echo Topic: "
          "t$i Partition: 0 Leader: 1 Replicas: 1 Isr: 1; done >given");
    EXPECT_EXIT(0, GIVEN " $D/groups", "600 topics");
    EXPECT_EXIT(0, WHAT_IF, "Not tested: there are too many consumer groups");
}
