/* The steps of `fallacy kafka plan` that change a cluster, and the cost of a move. */
#include "tests/support/command_line.h"

#define K33 "scenarios/kafka/K33/"
#define PLAN "kafka plan $D/c.json $D/steps --rate 10"
#define HARMLESS "no step leaves a partition worse than it is now."
#define MOVE(partition, replicas)                                                                  \
    "{\"topic\": \"a\", \"partition\": " #partition ", \"replicas\": [" replicas "]}"
#define MOVES(list) "{\"version\": 1, \"partitions\": [" list "]}"
#define SIZE(partition, bytes) "{\"partition\": \"a-" #partition "\", \"size\": " #bytes "}"
#define SIZES(list) "{\"brokers\": [{\"broker\": 1, \"logDirs\": [{\"partitions\": [" list "]}]}]}"

TestSuite(kafka_runbooks, .init = make_folder, .fini = remove_folder);

static void write_file(const char *name, const char *text)
{
    char path[128];
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "w");
    cr_assert(file && fputs(text, file) >= 0 && fclose(file) == 0);
}

static void import(const char *topics, const char *version)
{
    char command[200];
    write_file("topics", topics);
    write_file("properties", "min.insync.replicas=2\n");
    (void)snprintf(command, sizeof command,
                   "kafka import $D/topics $D/properties --version %s --out $D/c.json", version);
    cr_assert_eq(fallacy(command), 0, "%s", output);
}

/* The topic a inherits min.insync.replicas, and b has its own. */
static void import_two_topics(const char *version)
{
    import("Topic: a PartitionCount: 3 Configs: retention.ms=-1\n"
           "Topic: a Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1,2,3\n"
           "Topic: a Partition: 1 Leader: 2 Replicas: 2,3,1 Isr: 2,3,1\n"
           "Topic: a Partition: 2 Leader: 3 Replicas: 3,1,2 Isr: 3,1,2\n"
           "Topic: b PartitionCount: 1 Configs: min.insync.replicas=2\n"
           "Topic: b Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1,2,3\n",
           version);
}

Test(kafka_runbooks, records_outlive_all_old_brokers_only_if_they_are_drained)
{
    static const char *const versions[] = {"4.1", "zk-2.8"};
    for (size_t i = 0; i < 2; i++) {
        import_two_topics(versions[i]);
        write_file("steps", "add 0 7 5\ndrain 1-3\ndestroy 1 2 3\n");
        EXPECT_EXIT(0, PLAN " --fail-on loss,outage,unfinished", "copies 12 replicas with 12 GB",
                    HARMLESS);
        EXPECT_SAYS("changes the leader of 4 partitions");
        EXPECT_SAYS("4 GB on broker 0");
        write_file("steps", "add 0 7 5\ndestroy 1 2 3\n");
        EXPECT_EXIT(1, PLAN " --fail-on loss", "every replica destroyed");
    }
}

Test(kafka_runbooks, drains_within_the_zone_and_gives_the_reassignment)
{
    EXPECT_EXIT(0, "kafka import " K33 "topics.txt --racks " K33 "racks.txt --out $D/c.json");
    write_file("steps", "drain 3\n");
    EXPECT_EXIT(0, PLAN, "needs free disk: 4 GB on broker 6, 4 GB on broker 9\n", HARMLESS);
    EXPECT_EXIT(0, PLAN " --json >$D/out");
    shell("python3 -c \"import json; json.dump(json.load(open('$D/out'))['steps'][0]['move']"
          "['reassignment'], open('$D/m.json', 'w'))\"");
    write_file("steps", "reassign m.json\ndrain 3\n");
    EXPECT_EXIT(0, PLAN, "4 GB on broker 6, 4 GB on broker 9\n", "these brokers have no replicas");
    shell("cp " K33 "moves.txt $D");
    write_file("steps", "reassign moves.txt\n");
    EXPECT_EXIT(0, PLAN, "copies 3 replicas", "fewer zones than before: events-3\n");
}

Test(kafka_runbooks, calculates_the_time_from_the_sizes_and_the_slowest_broker)
{
#define TIMED "kafka plan $D/c.json $D/steps --log-dirs $D/sizes --rate 40 --record-size 100kB"
    import_two_topics("3.9"); /* Each partition gets 1 MB/s. */
    write_file("sizes", "Querying brokers\n" SIZES(SIZE(0, 5) "," SIZE(0, 700000000)) "\n" SIZES(
                            SIZE(1, 350000000)));
    write_file("m", MOVES(MOVE(0, "4, 2, 3")));
    write_file("steps", "add 4\nreassign m --throttle 10000000\n");
    EXPECT_EXIT(0, TIMED " --fail-on assumption,unfinished",
                "takes about 100 s: broker 1 sends 700 MB, and new records take 3 MB/s");
    EXPECT_EXIT(0, TIMED " --bandwidth 7MB/s", "takes about 6 min", "5 MB/s of its bandwidth");
    write_file("m", MOVES(MOVE(0, "4, 2, 3") "," MOVE(1, "2, 3, 4") "," MOVE(2, "3, 4, 2")));
    EXPECT_EXIT(1, TIMED " --fail-on assumption", "about 4 min: broker 4 receives 1.75 GB",
                "that --log-dirs lacks is assumed to be 700MB");
    EXPECT_EXIT(0, TIMED " --partition-size 70MB --json", "\"duration_s\":", "160,");
    write_file("steps", "add 4\nreassign m throttle 3 MB/s\n");
    EXPECT_EXIT(1, TIMED " --fail-on unfinished", "may never finish");
    EXPECT_EXIT(0, TIMED " --json", "\"unfinished\":\ttrue");
    EXPECT_EXIT(0, TIMED " --json --rate 1", "\"unfinished\":\tfalse");
}

Test(kafka_runbooks, a_move_waits_for_a_broker_that_is_down)
{
    import_two_topics("4.1");
    write_file("m", MOVES(MOVE(0, "4")));
    write_file("steps", "add 4\nstop 4\nreassign m\n");
    const char *const line = PLAN " --fail-on unfinished";
    EXPECT_EXIT(1, line, "or the controllers: a-0\n", "Not tested: step 3",
                "found no harm, but it is no all-clear");
    write_file("steps", "add 4\nstop 4\nreassign m\nreturn 4\nstop 4\n");
    EXPECT_EXIT(1, PLAN " --fail-on outage", "no leader: a-0\n", "No order");
}

Test(kafka_runbooks, a_setting_reaches_the_topics_that_inherit_it)
{
    import_two_topics("4.1");
    write_file("steps", "set min.insync.replicas=3\nstop 1\n");
    EXPECT_EXIT(0, PLAN, "needs no restart", "1 of 2 topics keep", "no writes: a-0 a-1 a-2\n");
    write_file("steps", "set topic b min.insync.replicas=3\nset log.retention.ms=1000000\n");
    EXPECT_EXIT(0, PLAN, HARMLESS);
    write_file("steps", "set min.insync.replicas=3 topic b\nset log.retention.hours=24\n");
    EXPECT_EXIT(0, PLAN, "is static", "no writes: b-0\n", "No order");
    write_file("steps", "set ssl.key.password=hunter2\n");
    EXPECT_EXIT(0, PLAN, "ssl.key.password needs no restart");
    cr_expect_null(strstr(output, "hun"), "%s", output);
}

/* The prediction (what-if, and the advice of plan) and the rehearsal (its table) must both know it.
 */
Test(kafka_runbooks, kraft_elects_uncleanly_only_from_3_9_on)
{
    static const char topics[] = "Topic: a PartitionCount: 1 Configs: "
                                 "min.insync.replicas=1,unclean.leader.election.enable=true\n"
                                 "Topic: a Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1,2\n";
    static const char *const versions[] = {"kraft-3.9", "zk-3.6", "kraft-3.7"};
    for (size_t i = 0; i < 3; i++) {
        import(topics, versions[i]);
        write_file("steps", "stop 2\nstop 1\nreturn 2\n");
        EXPECT_EXIT(i < 2, PLAN " --fail-on loss");
        cr_expect_eq(strstr(output, "records lost: a-0") != NULL, i < 2, "%s", output);
    }
    EXPECT_SAYS("return 2                             1");
    write_file("steps", "stop 2\nstop 1\nreturn 2\nupgrade 3.9\n");
    EXPECT_EXIT(1, PLAN " --fail-on loss", "begin to obey", "records lost: a-0");
}

Test(kafka_runbooks, an_upgrade_rolls_the_brokers_and_changes_defaults)
{
    import_two_topics("2.4");
    write_file("steps", "set replica.lag.time.max.ms=10000\nupgrade to 3.9\n");
    EXPECT_EXIT(0, PLAN, "each broker twice", "session.timeout.ms changes from 6000 to 18000",
                HARMLESS);
    cr_expect_null(strstr(output, "default of replica.lag"), "%s", output);
    write_file("steps", "stop 1\nupgrade 2.8\n");
    EXPECT_EXIT(1, PLAN " --fail-on outage", "no writes: a-0 a-1 a-2 b-0");
}

Test(kafka_runbooks, names_the_cause_and_the_remedy_of_a_bad_step)
{
    static const char *const cases[][3] = {
        {"drain 3", "", "steps:1: broker 3 cannot be drained: a-0 needs 3 brokers"},
        {"add 3", "", "broker 3 exists"},
        {"add zone", "", "as in `add 4 zone a`"},
        {"add 4\ndrain 3 throttle fast", "", "steps:2: expected the throttle"},
        {"add 4\ndrain 3 throttle 0", "", "steps:2: expected the throttle"},
        {"set min.insync.replica=2", "", "did you mean 'min.insync.replicas'"},
        {"set min.insync.replicas=0", "", "a whole number from 1"},
        {"set retention.ms=1", "", "add `topic NAME`"},
        {"set retention.ms=1 topic c", "", "no topic \"c\""},
        {"set min.insync.replicas 2", "", "KEY=VALUE"},
        {"set eligible.leader.replicas.version=1", "", "needs Kafka 4.0"},
        {"upgrade", "", "expected a version"},
        {"upgrade 2.4", "", "downgrade"},
        {"upgrade 4.0", "", "migrate it to KRaft"},
        {"reassign none", "", "cannot read"},
        {"reassign m", MOVES(""), "a list of \"partitions\""},
        {"reassign m", "{\"partitions\": [" MOVE(0, "1"), "cut off"},
        {"reassign m", "\n" MOVES(MOVE(0, "4")), "m:2: there is no broker 4; put `add 4`"},
        {"reassign m", MOVES(MOVE(3, "1")), "no partition a-3"},
        {"reassign m", MOVES(MOVE(0, "1, 1")), "different broker ids"},
        {"reassign m", MOVES(MOVE(0, "1") "," MOVE(0, "2")), "listed twice"},
        {"add 4 5 6 7 8 9\nreassign m", MOVES(MOVE(0, "4, 5, 6, 7, 8, 9")), "in two steps"},
    };
    import_two_topics("zk-3.6");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_file("steps", cases[i][0]);
        write_file("m", cases[i][1]);
        EXPECT_EXIT(2, PLAN, cases[i][2]);
    }
    EXPECT_EXIT(2, PLAN " --log-dirs $D/m", "a list \"brokers\"");
    EXPECT_EXIT(2, PLAN " --log-dirs " K33 "log-dirs.txt", "found no partition of this cluster");
    EXPECT_EXIT(2, PLAN " --bandwidth 5", "--bandwidth 5: expected");
    EXPECT_EXIT(2, "kafka import " K33 "log-dirs.txt --out $D/d.json", "--log-dirs takes");
}

Test(kafka_runbooks, refuses_a_downgrade_between_releases_with_the_same_rules)
{
    import_two_topics("3.8");
    write_file("steps", "upgrade 3.7\n");
    EXPECT_EXIT(2, PLAN, "runs Kafka 3.8 with KRaft; a downgrade");
    write_file("steps", "upgrade 3.8\n");
    EXPECT_EXIT(0, PLAN, "already runs this release", "(standing in for 3.8)");
    import_two_topics("3.3");
    write_file("steps", "upgrade 3.5\nupgrade 3.4\n");
    EXPECT_EXIT(2, PLAN, ":2: the cluster runs Kafka 3.5");
}

Test(kafka_runbooks, a_run_of_an_import_warns_that_its_logs_start_empty)
{
    EXPECT_EXIT(0, "kafka import " K33 "topics.txt " K33 "groups.txt --out $D/c.json", "Wrote");
#define RUN "$FALLACY run $D/c.json --set duration=2s "
#define KILL "--set 'faults=[{\"at\": \"1s\", \"kill\": \"broker1\"}]' "
    shell(RUN KILL "2>&1 | grep -q 'coordinator.load.time: a new coordinator'");
    shell(RUN KILL "2>&1 | grep -q 'jvm.start.time: the run starts with empty logs'");
    shell("! " RUN "2>&1 | grep -q 'empty'");
}

Test(kafka_runbooks, gives_no_all_clear_for_a_harmful_or_unknown_setting)
{
    import_two_topics("4.1");
    write_file("steps", "set message.max.bytes=10\n");
    EXPECT_EXIT(1, PLAN " --fail-on outage", "no writes: a-0");
    write_file("steps", "set message.max.bytes=2000000\n");
    EXPECT_EXIT(0, PLAN " --fail-on outage", HARMLESS);
    write_file("steps", "set max.message.bytes=10 topic a\n");
    EXPECT_EXIT(0, PLAN " --json", "max.message.bytes is assumed to do no harm", "not simulated");
    EXPECT_EXIT(0, PLAN " --json --set offsets.topic.replication.factor=1", "no replica to spare");
}

Test(kafka_runbooks, warns_of_a_reassignment_that_shrinks_or_changes_nothing)
{
    import_two_topics("4.1");
    write_file("steps", "reassign moves\n");
    write_file("moves", MOVES(MOVE(0, "1, 2")));
    EXPECT_EXIT(0, PLAN, "fewer replicas than before: a-0");
    write_file("moves", MOVES(MOVE(0, "1, 2, 3")));
    EXPECT_EXIT(0, PLAN, "changes nothing");
}

Test(kafka_runbooks, keeps_the_load_off_internal_topics_and_names_other_leaders)
{
    import("Topic: a PartitionCount: 1 Configs:\n"
           "Topic: a Partition: 0 Leader: 2 Replicas: 1,2 Isr: 1,2\n"
           "Topic: __consumer_offsets PartitionCount: 1 Configs:\n"
           "Topic: __consumer_offsets Partition: 0 Leader: 3 Replicas: 3,2 Isr: 3,2\n",
           "4.1");
    write_file("steps", "reassign moves throttle 1MB/s\n");
    write_file("moves", MOVES(MOVE(0, "1, 2, 3")));
    EXPECT_EXIT(0, PLAN " --record-size 10kB", "new records take 200 kB/s",
                "in 1 of 2 partitions another");
}

Test(kafka_runbooks, does_not_give_a_new_broker_the_id_of_a_controller)
{
    import_two_topics("4.1");
    write_file("steps", "drain 3\n");
    EXPECT_EXIT(2, PLAN " --set 'nodes[0].config[\"imported.voters\"]=\"4,5,6\"'", "`add 7`");
    write_file("steps", "add 5\n");
    EXPECT_EXIT(2, PLAN " --set 'nodes[0].config[\"imported.voters\"]=\"4,5,6\"'",
                "a controller has the id 5");
}

#define WHAT_IF "kafka what-if $D/c.json"

/* Expect `reason` in the first line of what the command prints, or with NULL no gap at all. */
static void expect_gap(const char *command, const char *set, const char *reason)
{
    char line[300];
    (void)snprintf(line, sizeof line, "%s %s%s", command, *set ? "--set " : "", set);
    cr_assert_eq(fallacy(line), 0, "%s: %s", line, output);
    const char *first = strncmp(output, "fallacy kafka: ", 15) ? output : strchr(output, '\n') + 1;
    cr_expect_eq(strncmp(first, "Not tested: ", 12) == 0, reason != NULL, "%s: %s", line, output);
    cr_expect(!reason || memmem(first, strcspn(first, "\n"), reason, strlen(reason)), "%s: %s",
              line, output);
}

Test(kafka_runbooks, a_set_must_change_what_the_command_uses)
{
    static const char *const cases[][3] = {
        /* The value, and the gaps of what-if and of plan. */
        {"min.insync.replicas=3", NULL, NULL},
        {"min.insync.replicas=2", "already has", "already has"},
        {"num.io.threads=8", "already has", "already has"},
        {"num.io.threads=16", "no prediction", "take no time"},
        {"num.io.threads=16 --set request.handler.time.us=9", "no prediction", NULL},
        {"replica.lag.time.max.ms=9000", "no prediction", NULL},
        {"seed=7", "no prediction", NULL},
        {"duration=3min", "no prediction", "does not use it"},
        {"group.max.session.timeout.ms=99000", "no prediction", "no consumers"},
        {"zookeeper.session.timeout.ms=9000", "no prediction", "only to ZooKeeper"},
        {"unclean.leader.election.enable=true", "before Kafka 3.9", "before Kafka 3.9"},
        {"unclean.leader.election.enable=true --set kafka.version=kraft-3.9", NULL, NULL}};
    import_two_topics("3.6");
    write_file("steps", "stop 1\n");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        expect_gap(WHAT_IF, cases[i][0], cases[i][1]);
        expect_gap(PLAN, cases[i][0], cases[i][2]);
    }
    EXPECT_EXIT(1, WHAT_IF " --set num.io.threads=9 --fail-on assumption --json", "\"no_effect\"");
    EXPECT_EXIT(0, WHAT_IF " --set num.io.threads=9 --fail-on loss");
}

Test(kafka_runbooks, a_step_must_change_something)
{
    static const char *const cases[][2] = {
        {"set min.insync.replicas=2", "already has"},
        {"set min.insync.replicas=2 topic b", "already has"},
        {"set min.insync.replicas=1\nset min.insync.replicas=2", NULL},
        {"set min.insync.replicas=2 topic a", "already has"},
        {"set min.insync.replicas=2 topic a\nset min.insync.replicas=1", "step 2"},
        {"set message.max.bytes=1048588", "already has"},
        {"set message.max.bytes=9000\nset message.max.bytes=1048588", NULL},
        {"set message.max.bytes=9000\nset message.max.bytes=9000", "step 2"},
        {"set num.io.threads=16", "take no time"},
        {"set unclean.leader.election.enable=true", "before Kafka 3.9"},
        {"add 4\nstop 4", "no partition has a replica"},
        {"add 4\nstop 3 4", NULL},
        {"add 4\ndrain 3\ndestroy 3", NULL},
        {"destroy 1\nstop 2\nreturn 1 2\nreplace 1", NULL}};
    import_two_topics("3.6");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_file("steps", cases[i][0]);
        expect_gap(PLAN, "", cases[i][1]);
    }
}

Test(kafka_runbooks, what_if_names_the_brokers_whose_loss_changes_nothing)
{
    import("Topic: a PartitionCount: 1 Configs: \n"
           "Topic: a Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1,2\n",
           "3.9");
    expect_gap(WHAT_IF, "", "the loss of broker 3, already down");
    expect_gap("kafka what-if tests/kafka/leader_cut_loses.json", "", NULL);
    EXPECT_SAYS("The scenario's topics do not include __consumer_offsets");
    expect_gap("kafka what-if tests/kafka/leader_cut_loses.json", "nodes[1].count=3",
               "broker 3, on which no partition has a replica");
}

Test(kafka_runbooks, consumer_groups_need_the_majority_of_combined_nodes)
{
    import_two_topics("3.9");
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=1", "losing 3 brokers can stop consumer");
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=1 --set imported.voters=1,2,3",
                "losing 2 brokers can stop consumer groups: the controllers lose their majority");
    EXPECT_EXIT(0, WHAT_IF " --set min.insync.replicas=1 --set imported.voters=1,8,9",
                "losing 3 brokers can stop consumer");
}
