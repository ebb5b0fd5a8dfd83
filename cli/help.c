/* The table of commands with their help, and `fallacy help`. The reference and the man page are
 * generated from `help --json`. */
#include <stdio.h>

#include "cli/common/options.h"
#include "cli/common/shell_word.h"
#include "reports/story/result_json.h"

/* clang-format off */
#define OPTIONS(...) (const struct command_option[]){__VA_ARGS__, {NULL}}
#define LINES(...) (const char *const[]){__VA_ARGS__, NULL}
#define SEED {"seed", "N", "the seed (default: the scenario's seed)"}
#define SET {"set", "PATH=VALUE", "change a value of the scenario, such as duration=10s; " \
            "repeatable"}
#define JOBS {"jobs", "N", "number of worker processes (default: one for each usable core)"}
#define JSON {"json", NULL, "print one JSON object instead of text"}
#define HTML {"out", "FILE.html", "output file, or - for stdout"}
#define CODE {"plugin", "FILE", "load node kinds from a shared library; repeatable"}, \
    {"trust", NULL, "allow the scenario to load its plug-ins and start its programs"}
#define PROFILE {"profile", "NAME", "also start the services of this compose profile; repeatable"}
#define PAGE_FILES "The page must be built first, by ./demo or tests/tools/page. Set " \
            "FALLACY_PAGE to use " \
    "a page in another folder."
#define KAFKA_SET {"set", "PATH=VALUE", "change the scenario or a broker setting, such as " \
            "min.insync.replicas=3; repeatable"}
#define FAIL_ON {"fail-on", "LIST", "exit with 1 on any of loss, outage, assumption and " \
            "unfinished, such as loss,outage"}
#define K33 "scenarios/kafka/K33/"
#define RAFT "scenarios/raft/leader_isolated_then_healed.json"

static const char running[] = "Run scenarios", debugging[] = "Debug a failure",
    viewing[] = "View and export results", own[] = "Check your own system",
    learning[] = "Learn and look up";

const struct command commands[] = {
    {running, "run", "SCENARIO [OPTION]... [-- COMMAND...]",
     "Runs a scenario once, and prints what happened and the verdicts.",
     OPTIONS(SEED, SET,
        {"out", "FILE.db", "record the run in an SQLite file; an interrupted run leaves "
            "FILE.db.partial"},
        {"level", "LEVEL", "what to record: outcome (verdicts and measures), history (also "
            "operations, facts and faults; the default) or trace (every event)"},
        {"verbose", NULL, "print the whole timeline and every verdict"},
        {"stop-at", "EVENT", "under a debugger, stop at this event; explain prints event numbers"},
        {"debug", "NODE", "at --stop-at, let gdb take over this node's server or program"},
        {"check-determinism", NULL, "run twice, and check that both runs have the same events"},
        PROFILE, CODE, JSON),
     LINES("SCENARIO is a JSON file, the name of a scenario of the catalogue (such as "
            "raft/swarm_everything), or - for stdin. It can also be compose files, merged in order. "
            "COMMAND is the test; it runs in the folder of the first file, and implies --trust.",
        "The exit code is 1 if an expectation is not met, or if --check-determinism finds a "
            "difference. It is 2 if the run exhausts its memory or simulated time stops advancing, "
            "unless an unexpected violation came first."),
     LINES("run " RAFT, "run " RAFT " --seed 7 --set 'nodes[0].count=3' --out run.db"),
        command_run, true},
    {running, "hunt", "SCENARIO [OPTION]... [-- COMMAND...]",
     "Searches a system for bugs, and saves each as a regression test.",
     OPTIONS({"for", "DURATION", "how long to search, such as 10min (default: 1min; with --seeds, no limit)"},
        {"survives", "FAMILY,...", "also draw these fault families, such as crash,kill,clock_step"},
        {"faults", "FAMILY,...", "with a test: draw only these (default: lost_reply, kill, hold, "
            "disconnect, pause, delay, partition, operations, upgrade)"},
        {"spare", "SERVICE,...", "with a test: no fault strikes these, or their links"},
        {"accept", "TEXT", "with a test: a failure with this text is no finding; may be repeated"},
        {"out", "FOLDER", "where to save the findings (default: findings)"},
        {"findings", "N", "stop at so many findings (default: 64)"},
        {"budget", "N", "events to spend on the test of each finding (default: 40 million); a run "
            "of programs counts as 500,000, with a test as 2 million; 0 saves only the failing run"},
        {"seeds", "A..B", "the first and the last seed (default: from 1 on)"},
        {"shard", "I/N", "search only part I of N of the seeds, as in sweep"},
        JOBS, SET, PROFILE, CODE, JSON),
     LINES("The scenario needs only \"nodes\". Each seed draws the faults, the clients, the sizes and "
            "the settings that the scenario leaves open, within what the node kinds promise to survive. "
            "To try it, save {\"nodes\": [{\"kind\": \"raft\", \"name\": \"n\", \"count\": 3, \"bugs\": "
            "[\"R07_ack_before_fsync\"]}]}.",
        "Each finding is saved as a file for `test`, with a shrunk scenario, an explanation and a "
            "page. That takes time in addition to --for. Ctrl-C keeps the failing run of each finding.",
        "The exit code is 1 if there is a finding or a fault was never tested, and 2 if the system "
            "does not work without faults."),
     NULL, command_hunt, true},
    {running, "test", "FILE_OR_FOLDER... [OPTION]...",
     "Runs saved regression tests.",
     OPTIONS({"shard", "I/N", "run only part I of N of the files, as in sweep"}, JOBS, SET,
        {"junit", "FILE.xml", "write a JUnit report"}, CODE, JSON),
     LINES("`hunt` and `shrink --test` write such tests. Each file names its own seeds, and a folder "
            "stands for all .json files below it. --set 'nodes[0].bugs=[]' switches a planted bug off.",
        "The exit code is 1 if a test fails, or no longer reaches the situation that it tests."),
     NULL, command_sweep},
    {running, "sweep", "SCENARIO --seeds A..B [OPTION]... [-- COMMAND...]",
     "Runs many seeds in parallel, and groups the failures by check.",
     OPTIONS({"seeds", "A..B", "the first and the last seed"},
        {"shard", "I/N", "run only part I of N, counted from 0; auto/N takes I from the task of a "
            "Slurm array or a Kubernetes job; auto also takes N from a Slurm array such as 0-15"},
        JOBS, SET,
        {"out", "FILE.db", "record the verdicts and measures of every seed"},
        {"junit", "FILE.xml", "write a JUnit report"}, PROFILE, CODE, JSON),
     LINES("Without --seeds, it does the same as `test`.",
        "Ctrl-C stops the sweep and reports the seeds that have finished. The output files are "
            "then named FILE.partial.",
        "A crashed worker counts as a failure of its seed. A run that reaches the scenario's "
            "max_events or memory is cut short, and its undecided checks are unknown.",
        "In the JSON object, `failures` has the unmet expectations, and `expected_failures` the "
            "violations that the scenario expects.",
        "The exit code is 1 if an expectation is not met."),
     LINES("sweep scenarios/raft/swarm_everything.json --seeds 1..20"), command_sweep, true},
    {running, "lab", "SCENARIO [OPTION]... [-- COMMAND...]",
     "Compares settings over the same seeds, with confidence intervals.",
     OPTIONS({"vary", "PATH=A,B", "a setting and the values to compare; adds to or overrides the "
            "scenario's \"matrix\"; repeatable"},
        {"seeds", "A..B", "the seeds for each combination (default: 1..100)"},
        {"measure", "NAME", "a measure to compare (default: those with a limit in the scenario, "
            "and a few common ones); repeatable"},
        JOBS, SET, {"out", "FILE.db", "record the measures of every seed and combination"},
        {"csv", NULL, "print CSV instead of a table"}, PROFILE, CODE, JSON),
     LINES("A lab needs --vary or --measure, or a scenario with \"matrix\" or \"systems\". Each combination of "
            "values is called a cell. --vary system=A,B selects some of the systems.",
        "A scenario's \"report\" can ask for the consistency ladder or for PACELC classes; "
            "--measure overrides it.",
        "The exit code is 1 only if a cell misses \"expect_over_seeds\". For \"expect\", the "
            "table counts the seeds that meet it."),
     LINES("lab " RAFT " --vary 'nodes[0].count=3,5' --seeds 1..10"), command_lab, true},
    {running, "merge", "OUT.db PART.db... [OPTION]...",
     "Joins the recordings of a sweep that was split with --shard.",
     OPTIONS(CODE, JSON),
     LINES("A part may be given twice, and may itself be a merged recording. The merge fails if "
            "two parts have different hashes for one seed, or differ in version, scenario or "
            "input files.",
        "The exit code is 1 if seeds are missing, or if the whole sweep misses \"expect\" or "
            "\"expect_over_seeds\"."),
     NULL, command_merge},
    {debugging, "shrink", "SCENARIO --out FILE.json [OPTION]... [-- COMMAND...]",
     "Reduces a failing run to a small scenario that fails in the same way.",
     OPTIONS({"out", "FILE.json", "output file; updated whenever a smaller scenario is found"},
        SEED, SET,
        {"test", NULL, "write a regression test that fails with many seeds, instead of the "
            "smallest scenario"},
        {"keep-settings", NULL, "keep the nodes' settings, because others may fail by design; those "
            "of programs and servers always stay"},
        {"check", "NAME", "the check that must still fail (default: the first that is violated)"},
        {"budget", "N", "limit on the events of all attempts together (default: 150 million; "
            "50,000 if programs are nodes; 1 million with real servers; with --test, as in hunt)"},
        PROFILE, CODE, JSON),
     LINES("Random faults and operations become explicit lists. Then every fault, operation, "
            "client, node and setting that the failure does not need is removed, and the run is "
            "shortened. The result may use another seed.",
        "Ctrl-C keeps the smallest scenario found so far. The exit code is 2 if the run has no "
            "failure to shrink."),
     LINES("shrink scenarios/bugs/R07_ack_before_fsync.json --out min.json", "explain min.json"),
        command_shrink, true},
    {debugging, "explain", "FILE.db|SCENARIO [OPTION]... [-- COMMAND...]",
     "Lists the events that caused a violation.",
     OPTIONS(SEED, SET,
        {"check", "NAME", "the check to explain (default: the one expected to be violated, or "
            "else the first violation)"},
        {"all", NULL, "list every cause (default: the last 25)"},
        {"inevitable", NULL, "also find when the violation became inevitable, by reseeding the "
            "run at earlier times"},
        {"branches", "N", "reseeded runs for each of these times (default: 40)"}, PROFILE, CODE, JSON),
     LINES("The causes are state changes, crashes and faults. Messages without effect are "
            "ignored. The run is repeated, so a recording of any level works.",
        "The exit code is 1 if nothing was violated."),
     LINES("explain scenarios/bugs/R07_ack_before_fsync.json"), command_explain, true},
    {debugging, "confirm", "FILE.db|SCENARIO [OPTION]... [-- COMMAND...]",
     "Checks a fix by repeating the failed run and 40 variants.",
     OPTIONS({"before", "PROGRAM", "a build of fallacy without the fix, for comparison; it also "
            "finds and shrinks the failure of a SCENARIO"},
        SEED, {"check", "NAME", "the check that was violated (default: the first that was not expected)"},
        {"at", "TIME", "time of the violation, if no recording or --before gives it"},
        {"futures", "N", "number of variants (default: 40)"},
        {"set", "PATH=VALUE", "change a value of the scenario; with FILE.db, this change is the "
            "fix to check; repeatable"}, PROFILE, CODE, JSON),
     LINES("FILE.db is the recording of a run that violated a check. Half of the variants are "
            "reseeded shortly before the failure. The other half have the scenario's faults at "
            "slightly different times. If they pass, longer runs look for a delayed failure.",
        "With the recording of a sweep, it confirms each seed that violated a check, and stops at "
            "the first that is not fixed. --seed chooses one of them; --json needs it.",
        "The exit code is 0 only for the result Fixed. It is 1 if a run still violates the check, in the same way or another (Replaced), "
            "if too few runs tested it, or if this version never showed the failure. It is 2 if "
            "the recording has no violation."),
     LINES("run scenarios/bugs/R07_ack_before_fsync.json --out failure.db",
        "confirm failure.db --set 'nodes[0].bugs=[]'"), command_confirm, true},
    {debugging, "replay", "FILE.db [OPTION]...",
     "Repeats a recorded run, and reports the first event that differs.",
     OPTIONS(CODE, JSON),
     LINES("The recording holds the scenario, the seed and every --set. The exit code is 1 if the "
            "runs differ.",
        "A seed is the same run only within one version. For a recording of another version, "
            "replay also says whether the verdicts are the same."),
     LINES("run " RAFT " --out run.db", "replay run.db"), command_replay},
    {viewing, "show", "FILE.db [TOPIC]", "Prints the contents of a recording.",
     OPTIONS({NULL, "timeline", "leaders, crashes and faults, in order of time"},
        {NULL, "ops", "client operations with their latency and outcome"},
        {NULL, "messages", "messages and what happened to them (needs --level trace)"},
        {NULL, "facts", "state that nodes published, such as role and term"},
        {NULL, "faults", "the faults that were injected"},
        {NULL, "metrics", "the measures of each seed"},
        {NULL, "measures", "minimum, quantiles and maximum of each measure over all seeds"},
        {NULL, "cells", "the medians of each cell of a lab"},
        {NULL, "causes", "failures by check, and how many happened before any fault"},
        {NULL, "slowest", "the seeds with the most events"},
        {NULL, "rare", "conditions under which a failure is more than twice as likely"}),
     LINES("Without a topic, it prints a run's scenario, hash and verdicts, or a sweep's "
            "failures. A recording is an SQLite file, so any SQLite tool can read it too."),
     LINES("run " RAFT " --out run.db", "show run.db timeline"), command_show},
    {viewing, "report", "FILE.db|SCENARIO --out FILE.html [OPTION]... [-- COMMAND...]",
     "Writes a run, a sweep or a lab as one HTML page that works offline.",
     OPTIONS(HTML, {"compare", "OTHER", "a second recording or scenario, shown beside the first"},
        SEED, SET,
        {"inevitable", NULL, "add the curve of `explain --inevitable` to a page without the "
            "simulator"}, PROFILE, CODE),
     LINES("The page contains the simulator, so that its reader can change the run. It contains a "
            "fixed trace instead for libraft, plug-ins, processes, and recordings that this "
            "version cannot repeat.", PAGE_FILES),
     LINES("report " RAFT " --out run.html"), command_report, true},
    {viewing, "export", "FILE.db --format FORMAT --out FILE [OPTION]...",
     "Converts a recording for Jepsen, Perfetto, Wireshark and other tools.",
     OPTIONS({"format", "FORMAT", "edn (a Jepsen history, for Knossos and Elle), elle (the same "
            "as elle-cli's JSON), shiviz (events with vector clocks), perfetto (a timeline), csv "
            "(a table or view), pcap (Kafka's wire protocol) or scenario (with its seed and "
            "every --set)"},
        {"out", "FILE", "output file, or - for stdout"},
        {"model", "MODEL", "for edn and elle: list-append or rw-register; for edn also register, "
            "set, queue, counter, lock or log (default: detected). Operations on other objects "
            "are left out"},
        {"key", "KEY", "for edn without transactions: only this key, with plain values; GROUP/KEY "
            "if clients use several groups"},
        {"view", "NAME", "for csv: the table or view, such as events, messages or verdicts "
            "(default: operations)"},
        {"from", "TIME", "for shiviz, perfetto and pcap: skip earlier events"},
        {"to", "TIME", "for shiviz, perfetto and pcap: skip later events"}, CODE),
     LINES("If the recording's level lacks the data, the run is repeated to get it."),
     LINES("run " RAFT " --out run.db", "export run.db --format edn --out history.edn"),
        command_export},
    {own, "import", "COMPOSE.yaml... [OPTION]... [-- COMMAND...]",
     "Writes compose files as a scenario, to which you can add faults and links.",
     OPTIONS({"out", "FILE.json", "the scenario to write (default: stdout)"}, PROFILE,
        {"trust", NULL, "not needed, because nothing is started"}),
     LINES("The scenario reads the compose files whenever it runs, so it holds no value of a "
            "variable."),
     LINES("import " K33 "compose.yml --out services.json"), command_import},
    {own, "check", "FILE... [OPTION]...",
     "Checks histories, such as Jepsen's, against a consistency model.",
     OPTIONS({"model", "NAME", "see `fallacy list models` (default: linearizable; "
            "strict-serializable for txn, snapshot-isolation for bank, kafka for log). Elle's "
            "names, such as PL-2+, work too; kafka-ww also orders sends by offset, and allows "
            "cycles"},
        {"type", "TYPE", "register, kv, list, set, queue, stack, counter, lock, txn, bank or log "
            "(default: detected)"},
        {"initial", "VALUE", "initial value of registers, in EDN (default: :initial of the first "
            "operation, or else nil)"},
        {"budget", "STEPS", "search limit; beyond it the verdict is unknown (default: 20 million)"},
        {"memory", "MIB", "memory limit; beyond it the verdict is unknown (default: 1024)"}, JSON),
     LINES("FILE is a history, a folder of histories, a test folder of Jepsen, or - for stdin. "
            "The format and data type are detected automatically: Jepsen's history.edn, "
            "history.txt or etcd log, elle-cli's JSON, or Porcupine's key-value format. "
            "docs/histories.md explains the methods.",
        "A violation is shown as a small set of operations that contradict each other, with their "
            "line numbers.",
        "The exit code is 1 if a history violates its model, or if its verdict is unknown."),
     LINES("run " RAFT " --out run.db", "export run.db --format edn --out history.edn",
        "check history.edn --model sequential"), command_check},
    {own, "kafka", "import|what-if|plan|verify [ARGUMENT]...",
     "Predicts which partitions of your Kafka cluster stop when brokers fail, and checks the model "
     "against Kafka itself.",
     OPTIONS({NULL, "import", "write the cluster that your files describe as a scenario"},
        {NULL, "what-if", "try the loss of each broker, each zone and each pair of brokers"},
        {NULL, "plan", "simulate a runbook, and look for a safer order of its steps"},
        {NULL, "verify", "play a scenario on the model and on Kafka itself, and compare them"}),
     LINES("Each has its own help, such as `fallacy help kafka import`."),
     LINES("kafka import " K33 "compose.yml --out cluster.json", "kafka what-if cluster.json"),
        command_kafka},
    {own, "kafka import", "[FILE]... --out CLUSTER.json [OPTION]...",
     "Writes the Kafka cluster that your files describe as a scenario.",
     OPTIONS({"out", "CLUSTER.json", "the scenario to write"},
        {"topics", "FILE", "the output of `kafka-topics.sh --describe`, or - for stdin"},
        {"racks", "FILE", "one line for each broker, with its id and its rack; a rack becomes a "
            "zone"},
        {"properties", "FILE", "a broker's server.properties"},
        {"groups", "FILE", "the output of `kafka-consumer-groups.sh --describe --all-groups`"},
        {"version", "NAME", "your Kafka version, such as zk-2.8, kraft-4.0, 3.5.1 or "
            "Confluent's 7.5 (default: from the files, or guessed)"}, KAFKA_SET),
     LINES("The import detects the format of a FILE: a compose file, KAFKA_* variables, Strimzi's "
            "Kafka, KafkaNodePool and KafkaTopic, a server.properties, a broker's log with its "
            "settings, or the output of `kafka-topics.sh --describe`, `kcat -L` (text or JSON), "
            "`kafka-configs.sh --describe` or `kafka-consumer-groups.sh --describe`."),
     LINES("kafka import --topics " K33 "topics.txt --racks " K33 "racks.txt --out cluster.json")},
    {own, "kafka what-if", "CLUSTER.json [OPTION]...",
     "Tries the loss of each broker, each zone and each pair of brokers.",
     OPTIONS({"all", NULL, "list every affected partition and every harmful pair"}, KAFKA_SET,
        FAIL_ON, JSON),
     LINES("`no writes` counts partitions that have a leader but refuse acks=all. --fail-on judges "
            "the loss of one broker and of one zone.")},
    {own, "kafka plan", "CLUSTER.json RUNBOOK [OPTION]...",
     "Simulates a runbook, and looks for a safer order of its steps.",
     OPTIONS({"rate", "N", "records per second, spread evenly over all partitions (default: 1000)"},
        {"log-dirs", "FILE", "the output of `kafka-log-dirs.sh --describe`; a partition that moves "
            "has the size of its largest replica"},
        {"partition-size", "SIZE", "the size of any other partition (default: the largest of "
            "--log-dirs, or 1GB)"},
        {"record-size", "SIZE", "the size of the new records that compete with a move (default: "
            "1kB)"},
        {"bandwidth", "RATE", "what a broker can send, and receive (default: 125MB/s)"},
        {"all", NULL, "list every affected partition"}, KAFKA_SET, FAIL_ON, JSON),
     LINES("A RUNBOOK has one step on each line: a verb, then broker ids, `zone NAME` or `all`. "
            "The verbs are roll (restart one by one, each once the previous broker is in sync), "
            "stop (controlled shutdown), lose (power cut), destroy (power cut that also erases "
            "the disk), return (start again) and replace (start a destroyed broker with an empty "
            "disk).",
        "Five steps change the cluster. `add 4 zone a` starts a new broker. `drain 3` moves each "
            "replica off a broker, to the zone with the fewest of the partition's other replicas, "
            "and there to the running broker with the fewest replicas. `reassign FILE` applies the "
            "JSON of kafka-reassign-partitions.sh, or the proposal of its --generate; the path is "
            "relative to the runbook. Both can end in `throttle 50MB/s`, where a bare number is in "
            "bytes a second.",
        "`set KEY=VALUE` changes a setting of the brokers, or with `topic NAME` of a topic; if "
            "Kafka cannot change it while it runs, the brokers are rolled. `upgrade 4.1` restarts "
            "the controllers and then the brokers with that version's rules and defaults; in "
            "ZooKeeper mode it rolls the brokers twice. It leaves features such as "
            "eligible.leader.replicas.version as they are.",
        "In the output, `no writes` counts partitions that have a leader but refuse acks=all. The "
            "outage is the longest time that a record waited; it adds up over the steps while a "
            "partition stays down. --fail-on and --json judge the steps in the order given.")},
    {own, "kafka verify", "SCENARIO --trust [OPTION]...",
     "Plays a scenario on the model and on Kafka itself, and compares them.",
     OPTIONS({"trust", NULL, "start Kafka with the scenario's settings"},
        {"seeds", "A..B", "Kafka's seeds (default: 1..1); the model runs at least 20, an equal "
            "share in the situation of each"},
        {"release", "VERSION", "the release of Kafka (default: 3.9.1 for kraft-3.9, 4.0.1 for "
            "kraft-4.0, and otherwise that of `servers get`)"},
        {"log", "FILE", "write the log lines of all real nodes"}, KAFKA_SET, JSON),
     LINES("The exit code is 1 if a row differs or a part was not tested, and 2 if the scenario cannot be played."),
        .takes_scenario = true},
    {own, "maelstrom", "test --bin FILE [OPTION]... [ARGUMENT]...",
     "Tests a program with Maelstrom's command line, in virtual time.",
     OPTIONS({NULL, "test", "run one of Maelstrom's workloads"},
        {"bin", "FILE", "the program of each node; it gets the arguments"},
        {"workload", "NAME", "or -w: echo, unique-ids, broadcast, g-set, g-counter, pn-counter, "
            "kafka, lin-kv (the default), txn-list-append or txn-rw-register"},
        {"node-count", "N", "the number of nodes, named from n0 (default: n1 to n5)"},
        {"nodes", "NAMES", "the nodes, named from n0 or n1, such as n1,n2,n3"},
        {"node", "NAME", "or -n: one node; repeatable"},
        {"time-limit", "SECONDS", "how long clients send requests (default: 60)"},
        {"rate", "N", "requests per second, if answers are quick (default: 5)"},
        {"concurrency", "N", "the number of clients; 2n is two for each node (default: 1n)"},
        {"latency", "MILLISECONDS", "the mean latency between nodes (default: 0)"},
        {"latency-dist", "NAME", "constant (the default), uniform or exponential"},
        {"nemesis", "partition", "partition the nodes at random; messages are dropped"},
        {"nemesis-interval", "SECONDS", "the mean length of a partition, and of the time between "
            "two (default: 10)"},
        {"topology", "NAME", "for broadcast: grid (the default), line, ring, total, tree, tree2, "
            "tree3 or tree4"},
        {"consistency-models", "NAMES", "for transactions: strict-serializable (the default), "
            "strong-session-serializable, serializable, snapshot-isolation, read-committed or "
            "read-uncommitted"},
        {"availability", "SHARE", "the share of requests that must succeed: 0 to 1, or total"},
        {"key-count", "N", "the number of keys in use at a time (default: 3; for lin-kv, one for "
            "every 2n clients)"},
        {"max-writes-per-key", "N", "for kafka: the mean length of a log (default: 16)"},
        {"max-txn-length", "N", "has no effect: a transaction has up to 4 parts"},
        {"test-count", "N", "run up to N consecutive seeds, until one fails (default: 1)"},
        {"log-stderr", NULL, "print what the programs write to stderr"},
        {"log-net-send", NULL, "has no effect: `run --level trace` records messages"},
        {"log-net-recv", NULL, "has no effect"},
        {"seed", "N", "the seed (default: a random one)"}, SET,
        {"out", "FILE.db", "record the run in an SQLite file"},
        {"store", "FOLDER", "where to write the scenario (default: store)"}),
     LINES("The command writes a scenario, prints it, and runs it as `run --trust` does.",
        "The exit codes are Maelstrom's: 0 if the test is valid, 1 if it is invalid, 2 if that is "
            "unknown, 254 for bad arguments, and 255 if a file cannot be written."),
     LINES("maelstrom test -w broadcast --bin nodes/process/example/gossip.py --node-count 3 "
            "--time-limit 10 --nemesis partition"), command_maelstrom},
    {own, "exec", "[OPTION]... -- COMMAND...",
     "Runs one command on a simulated node, and lists what it used that is not fully simulated.",
     OPTIONS({"seed", "N", "the seed (default: 1)"},
        {"for", "DURATION", "stop after this much virtual time, such as 30s for a server (default: a year)"},
        {"cpus", "N", "the number of cpus that the command sees (default: 2)"},
        {"memory", "SIZE", "the limit for its memory, and again for its files (default: 2GiB)"},
        {"user", "USER", "whom it runs as, such as root (default: 1000)"}),
     LINES("The command gets your folder, environment, input and output. It sees your files, but its "
            "changes are thrown away. Virtual time stands still while it waits for your input.",
        "The exit code is the command's, or 128 plus the signal that killed it. It is 124 if the time "
            "is up, and 125 if the command exceeded another limit."),
     LINES("exec -- sh -c 'sleep 3600; date'"), command_exec},
    {own, "servers", "get PRODUCT [VERSION]|list [OPTION]...",
     "Fetches real servers for nodes of the kind server, or lists those that are fetched.",
     OPTIONS({NULL, "get", "fetch a release of etcd, zookeeper, redis or kafka, or of the product "
            "that a product.json describes"},
        {NULL, "list", "list the products, and their releases in the cache"}, JSON),
     LINES("Without VERSION, get fetches Debian's release; of Kafka, 4.1. It uses Python and "
            "apt-get, micromamba, go or mvn, needs no root, and starts no service.",
        "The cache is $FALLACY_CACHE, or else $XDG_CACHE_HOME/fallacy, or else ~/.cache/fallacy."),
     LINES("servers list"), command_servers},
    {learning, "list", "TOPIC [NAME] [OPTION]...",
     "Lists the scenarios, node kinds, faults, checks and measures.",
     OPTIONS({NULL, "scenarios [FOLDER]", "the scenarios below a folder (default: the catalogue)"},
        {NULL, "nodes [KIND]", "the node kinds, or the settings, operations, facts, commands and "
            "planted bugs of one kind"},
        {NULL, "operations", "the operations that clients can perform"},
        {NULL, "faults", "the faults of a scenario, and the families of random faults"},
        {NULL, "knobs", "the settings of links, hosts and clients"},
        {NULL, "checks", "the properties that a run can check"},
        {NULL, "measures", "the numbers that a run measures"},
        {NULL, "models", "the consistency models"},
        {NULL, "linux", "how closely each system call, socket option and file of /proc is simulated"},
        {NULL, "bugs", "the planted bugs, the check that catches each, and whether a scenario "
            "shows it"},
        {NULL, "schema", "the JSON Schema of scenarios, for editors"}, CODE, JSON),
     LINES("With a NAME, the topics from operations to bugs show only that entry."),
     LINES("list nodes raft", "list measures write_outage_max"), command_list},
    {learning, "course", "[LESSON] [OPTION]...", "Lists the lessons of the course, or shows one.",
     OPTIONS({"run", NULL, "run the steps and check their claims; for a single lesson, also show "
            "the answers"},
        {"teacher", NULL, "add goals, common mistakes, discussion points and solutions"}),
     LINES("LESSON is a number, or a scenario file with your own \"steps\".",
        "With --run, the exit code is 1 if a claim is false, or if a task passes without its "
            "solution."),
     LINES("course 1"), command_course},
    {learning, "page", "[FOLDER] --out FILE.html",
     "Writes the playground: one HTML page with the simulator and all scenarios.",
     OPTIONS(HTML), LINES("FOLDER holds your own scenarios, which replace the catalogue.",
        PAGE_FILES),
     LINES("page --out playground.html"), command_page},
    {learning, "help", "[COMMAND] [OPTION]...", "Lists the commands, or describes one.",
     OPTIONS({"all", NULL, "list every command, not only the five to begin with"}, JSON),
     NULL, NULL, command_help_main},
    {"Other", "completion", "bash|zsh|fish", "Prints a completion script for a shell.",
     OPTIONS({NULL, "bash", "load it with: source <(fallacy completion bash)"},
        {NULL, "zsh", "load it with: source <(fallacy completion zsh)"},
        {NULL, "fish", "load it with: fallacy completion fish | source"}), NULL, NULL,
        command_completion},
    {"Other", "compile", "SCENARIO --out FILE.plan [OPTION]...",
     "Compiles a scenario to a portable binary plan.",
     OPTIONS({"out", "FILE.plan", "output file"}, SET, CODE),
     LINES("A plan runs without a JSON library. The tests use plans to compare hashes on other "
            "architectures."), NULL, command_compile, true},
    {NULL},
};
/* clang-format on */

static const char about[] =
    "Fallacy simulates clusters with network, disk and clock faults. Within "
    "one version of Fallacy, a scenario and a seed always give the same run.";
static const char exit_codes[] =
    "Exit codes: 0 success; 1 an expectation was not met; 2 bad input, a run that cannot go on, or "
    "output that cannot be written; 3 Fallacy itself failed; 130 Ctrl-C; 143 SIGTERM. An existing "
    "output file is replaced only by a complete one.";

enum { WIDTH = 100, OPTION_WIDTH = 22 };

/* Print a paragraph whose first line begins in `column`, and indent the other lines alike. */
static void print_wrapped(const char *text, int column)
{
    for (int used = column; *text; text += strspn(text, " ")) {
        const int length = (int)strcspn(text, " ");
        if (used > column && used + 1 + length > WIDTH) {
            printf("\n%*s", column, "");
            used = column;
        }
        used += printf("%s%.*s", used > column ? " " : "", length, text);
        text += length;
    }
    printf("\n");
}

static void print_command(const struct command *c)
{
    printf("Usage: fallacy %s %s\n\n%s\n\n", c->name, c->usage, c->summary);
    for (const struct command_option *o = c->options; o->summary; o++) {
        const int used = printf("  %s%s%s%s", o->name ? "--" : "", o->name ? o->name : "",
                                o->name && o->value ? " " : "", o->value ? o->value : "");
        const bool fits = used + 1 <= OPTION_WIDTH;
        printf("%s%*s", fits ? "" : "\n", OPTION_WIDTH - (fits ? used : 0), "");
        print_wrapped(o->summary, OPTION_WIDTH);
    }
    for (size_t i = 0; c->notes && c->notes[i]; i++) {
        printf("\n");
        print_wrapped(c->notes[i], 0);
    }
    for (size_t i = 0; c->examples && c->examples[i]; i++) {
        printf("%s  %s %s\n", i ? "" : "\nExample:\n", shell_program(), c->examples[i]);
    }
}

static void print_row(const struct command *c)
{
    printf("  fallacy %-11s %s\n", c->name, c->summary);
}

static void print_all(void)
{
    print_wrapped(about, 0);
    for (const struct command *c = commands; c->name; c++) {
        if (c == commands || strcmp(c->group, c[-1].group) != 0) {
            printf("\n%s\n", c->group);
        }
        if (c->run) {
            print_row(c);
        }
    }
    printf("\n");
    print_wrapped(exit_codes, 0);
}

void command_help(const struct command *command)
{
    static const char *const first[] = {"run", "hunt", "test", "explain", "report"};
    if (command) {
        print_command(command);
        return;
    }
    print_wrapped(about, 0);
    printf("\nTo begin:\n  %s run " RAFT "\n  %s list scenarios\n\n", shell_program(),
           shell_program());
    for (size_t i = 0; i < sizeof first / sizeof *first; i++) {
        print_row(command_find(first[i]));
    }
    printf("\n`help COMMAND` describes a command. `help --all` lists the others, and the exit "
           "codes.\n");
}

static void add_lines(cJSON *object, const char *name, const char *const *lines)
{
    cJSON *array = cJSON_AddArrayToObject(object, name);
    for (; lines && *lines; lines++) {
        cJSON_AddItemToArray(array, cJSON_CreateString(*lines));
    }
}

static cJSON *help_json(const struct command *only)
{
    cJSON *help = cJSON_CreateObject();
    cJSON_AddStringToObject(help, "about", about);
    cJSON_AddStringToObject(help, "exit_codes", exit_codes);
    cJSON *rows = cJSON_AddArrayToObject(help, "commands");
    for (const struct command *c = only ? only : commands; c->name && (!only || c == only); c++) {
        cJSON *row = cJSON_CreateObject();
        cJSON_AddItemToArray(rows, row);
        cJSON_AddStringToObject(row, "name", c->name);
        cJSON_AddStringToObject(row, "group", c->group);
        cJSON_AddStringToObject(row, "usage", c->usage);
        cJSON_AddStringToObject(row, "summary", c->summary);
        cJSON *options = cJSON_AddArrayToObject(row, "options");
        for (const struct command_option *o = c->options; o->summary; o++) {
            cJSON *option = cJSON_CreateObject();
            cJSON_AddItemToArray(options, option);
            cJSON_AddStringToObject(option, "name", o->name ? o->name : "");
            cJSON_AddStringToObject(option, "value", o->value ? o->value : "");
            cJSON_AddStringToObject(option, "summary", o->summary);
        }
        add_lines(row, "notes", c->notes);
        add_lines(row, "examples", c->examples);
    }
    return help;
}

int command_help_main(int argc, char **argv)
{
    const char *names[8] = {NULL};
    bool json = false;
    bool all = false;
    const struct option_row options[] = {
        {"json", OPTION_FLAG, &json, NULL}, {"all", OPTION_FLAG, &all, NULL}, {NULL}};
    if (!options_read(options, argc, argv, names, 0, 8)) {
        return EXIT_INPUT;
    }
    const struct command *command = names[0] ? command_find(names[0]) : NULL;
    if (names[0] && !command) {
        return EXIT_INPUT;
    }
    command =
        command && command_part(command, names[1]) ? command_part(command, names[1]) : command;
    if (json) {
        return result_json_print(help_json(command)) ? EXIT_MET : EXIT_FAULT;
    }
    if (all && !command) {
        print_all();
    } else {
        command_help(command);
    }
    return EXIT_MET;
}
