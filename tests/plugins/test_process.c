/* Programs as nodes. The programs are small, in Python and for the shell: without python3 the tests
 * are skipped. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "nodes/process/workloads.h"
#include "nodes/supervisor/machine.h"
#include "tests/support/command_line.h"
#include "tests/support/scenarios.h"

#define STORE "nodes/process/example/store.json"

static void need_python(void)
{
    if (system("python3 -c pass 2>/dev/null") != 0) { /* NOLINT(cert-env33-c) */
        cr_skip_test("python3 is missing");
    }
}

static bool is_supervised(void)
{
    return !getenv("FALLACY_PRELOAD") && !machine_unavailable();
}

struct outcome {
    uint64_t hash;
    uint64_t answered;
    uint32_t verdicts[SIM_CHECK_COUNT]; /* Of the first group. */
    uint32_t workloads[WORKLOADS_CHECKS];
    char detail[SIM_DETAIL_MAX]; /* Why the run was aborted; "" if it was not. */
};

static struct outcome run(const char *file, const char *const *sets, size_t set_count)
{
    struct scenario scenario;
    struct runner runner;
    struct sim_world *world;
    uint64_t wall_ns;
    struct outcome outcome = {0};
    scenario_trusted = true;
    must_load(&scenario, file, sets, set_count);
    cr_assert(runner_init(&runner, &scenario.plan));
    cr_assert_eq(runner_run(&runner, &scenario.plan, 1, NULL, &world, &wall_ns), RUNNER_DONE);
    outcome.hash = sim_world_hash(world);
    struct sim_metrics metrics;
    sim_world_metrics(world, &metrics);
    outcome.answered = metrics.operations_ok;
    for (uint32_t i = 0; i < SIM_CHECK_COUNT; i++) {
        outcome.verdicts[i] = sim_world_check(world, 0, i)->verdict;
    }
    for (uint32_t i = 0; i < WORKLOADS_CHECKS; i++) {
        outcome.workloads[i] = sim_world_check(world, 0, SIM_CHECKS_OF_KIND + i)->verdict;
    }
    const struct sim_check_state *state = sim_world_check(world, 0, SIM_CHECK_CRASH_FREE);
    if (state->violated) {
        memcpy(outcome.detail, state->detail, sizeof outcome.detail);
    }
    runner_release(&runner);
    scenario_release(&scenario);
    return outcome;
}

/* Clients are answered, the node crashes and starts anew, and the run repeats exactly. */
Test(process, a_program_answers_and_repeats)
{
    need_python();
    const struct outcome first = run(STORE, NULL, 0);
    const struct outcome second = run(STORE, NULL, 0);
    cr_expect_str_eq(first.detail, "");
    cr_expect_gt(first.answered, 50);
    cr_expect_eq(first.hash, second.hash);
}

/* The example in the documentation works. */
Test(process, the_example_of_the_page_works)
{
    need_python();
    const char *const sets[] = {
        "nodes[0].config.command=python3 -c \"$(sed -n '/^```python$/,/^```$/p' "
        "docs/processes.md | grep -v '^```')\""};
    const struct outcome outcome = run(STORE, sets, 1);
    cr_expect_str_eq(outcome.detail, "");
    cr_expect_gt(outcome.answered, 50);
}

/* Without --trust no program is started, and the error names the command. */
Test(process, a_scenario_of_a_stranger_starts_nothing)
{
    struct scenario scenario;
    cr_assert_neq(scenario_load(&scenario, STORE, NULL, 0), SIM_OK);
    char *text = NULL;
    size_t size = 0;
    FILE *errors = open_memstream(&text, &size);
    scenario_print_errors(&scenario, errors);
    (void)fclose(errors);
    cr_expect(strstr(text, "python3 nodes/process/example/store.py"), "%s", text);
    cr_expect(strstr(text, "--trust"), "%s", text);
    free(text);
    scenario_release(&scenario);
}

/* The line that repeats a seed works as it is printed. */
Test(process, a_sweep_prints_lines_that_start_the_program)
{
    EXPECT_EXIT(1, "sweep " STORE " --trust --seeds 1..1 --set 'nodes[0].config.command=exit 3'",
                "run " STORE " --seed 1 --set 'nodes[0].config.command=exit 3' --trust");
}

/* Each faulty program ends the run with a message that describes the fault. */
Test(process, bad_programs_are_findings)
{
    const struct {
        const char *command;
        const char *said;
    } rows[] = {
        {"sh -c 'exit 3'", "exited with code 3"},
        {"echo oops >&2; exit 1", "its last output: oops"},
        {"printf 'panic: boom\\n\\nmain.main()\\n\\tmain.go:9\\n' >&2; exit 2",
         "its last output: panic: boom"},
        {"printf 'Error: boom\\n    at f\\n\\nNode.js v18\\n' >&2; exit 1",
         "its last output: Error: boom"},
        {"sh -c 'kill -SEGV $$'", "signal 11"},
        {"printf half; sleep 9", "in the middle of a line"},
        {"echo hello; cat", "not a valid message"},
        {"cat >/dev/null", "but has not answered"},
        {"read init; sleep 1000", "in 10 s"},
        {"yes", is_supervised() ? "not a valid message: y" : "endlessly"},
        {"yes >&2", "endlessly"},
        {"no_such_program", "exited with code 127"},
        {"yes | tr -d '\\n' | head -c 1000000; sleep 9", "in the middle of a line"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char set[200];
        (void)snprintf(set, sizeof set, "nodes[0].config.command=%s", rows[i].command);
        const char *const sets[] = {set, "duration=12s"};
        const struct outcome outcome = run(STORE, sets, 2);
        cr_expect(strstr(outcome.detail, rows[i].said), "%s: %s", rows[i].command, outcome.detail);
    }
}

Test(process, a_daemon_ends_with_its_node)
{
    EXPECT_EXIT(1, "run " STORE
                   " --trust --set 'nodes[0].config.command=setsid sleep 987654 & cat >/dev/null'");
    shell("for i in $(seq 100); do grep -qsxz 98765[4] /proc/[0-9]*/cmdline || exit 0; sleep 0.1; "
          "done; exit 1");
}

Test(process, an_answer_of_another_type_acknowledges_nothing)
{
    need_python();
    static const char set[] =
        "nodes[0].config.command=python3 -c \"$(sed -E 's/(read|write|cas)_ok/not_leader/' "
        "nodes/process/example/store.py)\"";
    const char *const sets[] = {set, "expect={\"crash_free\": \"violated\"}"};
    const struct outcome outcome = run(STORE, sets, 2);
    cr_expect(strstr(outcome.detail, "an answer of the wrong type"), "%s", outcome.detail);
}

/* A program receives its messages to itself, and its clock shows the world's time. */
Test(process, a_program_may_write_to_itself)
{
    static const char set[] =
        "nodes[0].config.command=read init; echo '{\"src\":\"n1\",\"dest\":\"c0\",\"body\":"
        "{\"type\":\"init_ok\",\"in_reply_to\":1}}'; "
        "echo '{\"src\":\"n1\",\"dest\":\"n1\",\"body\":{\"type\":\"hello\"}}'; "
        "read line; date +%Y >&2; echo $line >&2; exit 1";
    const char *const sets[] = {set, "clients=[]", "expect={\"crash_free\": \"violated\"}"};
    const struct outcome outcome = run(STORE, sets, 3);
    cr_expect(strstr(outcome.detail, "hello"), "%s", outcome.detail);
}

/* It may read its configuration from a service before it answers "init"; it gets the topology only
 * after that. */
Test(process, a_program_may_ask_a_service_before_it_is_ready)
{
    static const char set[] =
        "nodes[0].config.command=read init; echo '{\"src\":\"n1\",\"dest\":\"lin-kv\",\"body\":"
        "{\"type\":\"read\",\"key\":\"k\",\"msg_id\":1}}'; read first; "
        "echo "
        "'{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1}}'; "
        "read second; case $first,$second in *exist*topology*) echo right >&2; esac; exit 1";
    const char *const sets[] = {
        set,          "nodes[0].count=1", "nodes[0].config.topology=line",
        "clients=[]", "faults=[]",        "expect={\"n.crash_free\": \"violated\"}"};
    const struct outcome outcome = run("nodes/process/example/proxy.json", sets, 6);
    cr_expect(strstr(outcome.detail, "its last output: right"), "%s", outcome.detail);
}

/* Each service has the consistency that its name promises, and a crash loses no acknowledged
 * change. */
Test(process, programs_may_ask_services)
{
    need_python();
    static const struct {
        const char *service;
        uint32_t linearizable;
        uint32_t sequential;
    } rows[] = {
        {"lin-kv", SIM_HOLDS, SIM_HOLDS},
        {"seq-kv", SIM_VIOLATED, SIM_HOLDS},
        {"lww-kv", SIM_VIOLATED, SIM_VIOLATED},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char command[100];
        (void)snprintf(command, sizeof command,
                       "nodes[0].config.command=python3 nodes/process/example/proxy.py %s",
                       rows[i].service);
        const char *const sets[] = {command, "clients[0].keys=1",
                                    "checks=[\"crash_free\", \"linearizable\", \"sequential\"]"};
        const struct outcome outcome = run("nodes/process/example/proxy.json", sets, 3);
        cr_expect_str_eq(outcome.detail, "");
        cr_expect_gt(outcome.answered, 100);
        cr_expect_eq(outcome.verdicts[SIM_CHECK_LINEARIZABLE], rows[i].linearizable, "%s",
                     rows[i].service);
        cr_expect_eq(outcome.verdicts[SIM_CHECK_SEQUENTIAL], rows[i].sequential, "%s",
                     rows[i].service);
    }
}

/* A power cut may tear the record that is being written. The service recognises it, and what it
 * acknowledges afterwards survives the next power cut. */
Test(process, services_survive_torn_records)
{
    need_python();
    const char *const sets[] = {
        "nodes[1].host={\"disk\": {\"torn\": \"100%\", \"sync\": \"20ms\"}}",
        "clients[0].timeout=300ms",
        ("faults=[{\"at\": \"1500ms\", \"crash\": \"kv\", \"for\": \"50ms\"},"
         "{\"at\": \"2500ms\", \"crash\": \"kv\", \"for\": \"50ms\"}]")};
    const struct outcome outcome = run("nodes/process/example/proxy.json", sets, 3);
    cr_expect_str_eq(outcome.detail, "");
    cr_expect_gt(outcome.answered, 100);
    cr_expect_eq(outcome.verdicts[SIM_CHECK_LINEARIZABLE], SIM_HOLDS);
}

/* Clients can only use groups of programs, not of services. */
Test(process, services_are_not_asked_by_clients)
{
    static const char groups[] = "nodes=[{\"kind\": \"services\", \"name\": \"kv\"}, {\"kind\": "
                                 "\"process\", \"name\": \"n\","
                                 " \"config\": {\"command\": \"cat\", \"services\": \"kv\"}}]";
    const char *const sets[] = {groups, "clients=[{\"operations\": {\"echo\": 1}}]",
                                "clients[0].target=kv"};
    struct scenario scenario;
    scenario_trusted = true;
    must_load(&scenario, "nodes/process/example/proxy.json", sets, 2);
    cr_expect_eq(scenario.plan.workloads[0].target_group, 1);
    scenario_release(&scenario);
    cr_expect_neq(scenario_load(&scenario, "nodes/process/example/proxy.json", sets, 3), SIM_OK);
    scenario_release(&scenario);
}

Test(process, a_program_that_needs_services_is_told_how_to_get_them)
{
    need_python();
    const char *const sets[] = {"nodes[0].config.command=python3 nodes/process/example/proxy.py"};
    const struct outcome outcome = run(STORE, sets, 1);
    cr_expect(strstr(outcome.detail, "\"services\""), "%s", outcome.detail);
}

/* Each workload is judged by its check, which finds a fault planted by a sed command. */
Test(process, workloads_have_checks)
{
    need_python();
    static const struct {
        const char *check;
        const char *operations;
        const char *fault;
    } rows[] = {
        {"echoed", "{\"echo\": 1}", "s/\"echo\": body.*]/\"echo\": 7/"},
        {"unique_ids", "{\"generate\": 1}", "s/ids += 1/ids = ids % 9 + 1/"},
        {"delivered", "{\"broadcast\": 1, \"read_messages\": 1}", "s/messages.update/len/"},
        {"delivered", "{\"add\": 1, \"read_set\": 1}", "s/elements.update/len/"},
        {"counted", "{\"increment\": 2, \"decrement\": 1}", "s/max(known.0., up)/up + 1/"},
        {"logs_agree", "{\"send\": 1, \"poll\": 1}", "s/if i >= first/if i >= first and i != 3/"},
    };
    for (size_t i = 0; i < 2 * sizeof rows / sizeof *rows; i++) {
        char command[200];
        char operations[100];
        const bool wrong = i % 2;
        const bool logs = strcmp(rows[i / 2].check, "logs_agree") == 0;
        (void)snprintf(command, sizeof command,
                       "nodes[0].config.command=python3 -c \"$(sed '%s' "
                       "nodes/process/example/gossip.py)\"",
                       wrong ? rows[i / 2].fault : "");
        (void)snprintf(operations, sizeof operations, "clients[0].operations=%s",
                       rows[i / 2].operations);
        const char *const sets[] = {command,
                                    operations,
                                    "checks=[\"all\"]",
                                    "expect={}",
                                    "duration=1s",
                                    "faults=[]",
                                    "clients[0].keys=1",
                                    logs ? "nodes[0].count=1" : "nodes[0].count=2"};
        const struct outcome outcome = run("nodes/process/example/gossip.json", sets, 8);
        cr_expect_str_eq(outcome.detail, "");
        cr_expect_eq(outcome.verdicts[SIM_CHECK_LIVENESS], SIM_HOLDS, "%s", rows[i / 2].operations);
        for (uint32_t k = 0; k < WORKLOADS_CHECKS; k++) {
            const bool meant = strcmp(workloads_checks[k].name, rows[i / 2].check) == 0;
            cr_expect_eq(outcome.workloads[k],
                         !meant  ? SIM_VACUOUS
                         : wrong ? SIM_VIOLATED
                                 : SIM_HOLDS,
                         "%s of %s, fault %d", workloads_checks[k].name, rows[i / 2].operations,
                         wrong);
        }
    }
}

/* If a node answers no read after all nodes are healed, the check is violated. */
Test(process, silence_at_the_end_is_a_violation)
{
    need_python();
    static const char command[] =
        "nodes[0].config.command=python3 -c \"$(sed 's/if body.*gossip.:/"
        "if me == \"n2\" and body[\"type\"] in (\"read\", \"gossip\"): return\\n    &/' "
        "nodes/process/example/gossip.py)\"";
    static const char *const operations[] = {
        "clients[0].operations={\"broadcast\": 1, \"read_messages\": 1}",
        "clients[0].operations={\"increment\": 1}"};
    for (size_t i = 0; i < 2; i++) {
        const char *const sets[] = {
            command,           operations[i], "checks=[\"crash_free\", \"delivered\", \"counted\"]",
            "expect={}",       "duration=1s", "faults=[]",
            "nodes[0].count=2"};
        const struct outcome outcome = run("nodes/process/example/gossip.json", sets, 7);
        cr_expect_str_eq(outcome.detail, "");
        for (uint32_t k = 0; k < WORKLOADS_CHECKS; k++) {
            const bool meant = strcmp(workloads_checks[k].name, i ? "counted" : "delivered") == 0;
            cr_expect_eq(outcome.workloads[k] == SIM_VIOLATED, meant, "%s",
                         workloads_checks[k].name);
        }
    }
}

/* Timestamps of lin-tso stay unique, even if the service crashes. */
Test(process, times_are_given_once)
{
    need_python();
    const char *const sets[] = {
        "nodes[0].config.command=python3 -c \"$(sed '"
        "s/{..body, \"create.*/{\"type\": \"ts\", \"msg_id\": len(asked) - 1})/; "
        "s/{..body, \"in_reply_to\": msg_id}/"
        "{\"type\": \"generate_ok\", \"id\": body[\"ts\"], \"in_reply_to\": msg_id}/' "
        "nodes/process/example/proxy.py)\" lin-tso",
        "clients[0].operations={\"generate\": 1}", "checks=[\"crash_free\", \"unique_ids\"]",
        "expect={}"};
    const struct outcome outcome = run("nodes/process/example/proxy.json", sets, 4);
    cr_expect_str_eq(outcome.detail, "");
    cr_expect_gt(outcome.answered, 100);
    cr_expect_eq(outcome.workloads[1], SIM_HOLDS, "unique_ids");
}

/* ---- Programs for the shell that talk to a service --------------------------------------------
 */

#define SHELL_NODE                                                                                 \
    "nodes[0].config.command=say() { echo '{\"src\":\"n1\",\"dest\":\"'$1'\",\"body\":{'$2'}}'; "  \
    "}; "                                                                                          \
    "ask() { say $1 $2; read answer; }; read init; say c0 '\"in_reply_to\":1'; "

Test(process, services_keep_long_integers)
{
    const char *const sets[] = {
        SHELL_NODE "ask lin-kv '\"type\":\"write\",\"key\":1,\"value\":9007199254740993'; "
                   "ask lin-kv '\"type\":\"cas\",\"key\":1,\"from\":9007199254740992,\"to\":1'; "
                   "ask lin-kv '\"type\":\"read\",\"key\":1'; echo $answer >&2; exit 1",
        "nodes[0].count=1", "clients=[]", "faults=[]", "expect={\"n.crash_free\": \"violated\"}"};
    const struct outcome outcome = run("nodes/process/example/proxy.json", sets, 5);
    cr_expect(strstr(outcome.detail, "\"value\":9007199254740993"), "%s", outcome.detail);
}

/* One node writes 20 values, and another then reads for the first time. */
Test(process, the_first_read_of_seq_kv_may_be_stale)
{
    const char *const sets[] = {
        SHELL_NODE
        "case $init in *'\"node_id\":\"n1\"'*) i=0; while [ $i -lt 20 ]; do i=$((i + 1)); "
        "ask seq-kv '\"type\":\"write\",\"key\":1,\"value\":'$i; done; say n2 '\"type\":\"go\"'; "
        "read end;; "
        "esac; read go; ask seq-kv '\"type\":\"read\",\"key\":1'; echo $answer >&2; exit 1",
        "nodes[0].count=2", "clients=[]", "faults=[]", "expect={\"n.crash_free\": \"violated\"}"};
    const struct outcome outcome = run("nodes/process/example/proxy.json", sets, 5);
    cr_expect(strstr(outcome.detail, "read_ok"), "%s", outcome.detail);
    cr_expect_not(strstr(outcome.detail, "\"value\":20"), "%s", outcome.detail);
}

/* ---- What the supervisor adds -----------------------------------------------------------------
 */

/* It has no dynamic libc, like a program in Go, and shows a broadcast only after 2 s. */
static const char static_program[] =
    "#include <stdio.h>\n#include <stdlib.h>\n#include <string.h>\n#include <time.h>\n"
    "#define AFTER(key) atol(strstr(line, key) + strlen(key))\n"
    "int main(void) { char line[999]; long got = 0; time_t start = time(0);\n"
    "  while (fgets(line, sizeof line, stdin)) {\n"
    "    got = strstr(line, \"broadcast\") && !got ? AFTER(\"message\\\":\") : got;\n"
    "    char type[20]; sscanf(strstr(line, \"type\") + 7, \"%19[a-z]\", type);\n"
    "    printf(\"{\\\"dest\\\":\\\"c%ld\\\",\\\"body\\\":{\\\"type\\\":\\\"%s_ok\\\",\"\n"
    "      \"\\\"in_reply_to\\\":%ld,\\\"messages\\\":[%ld]}}\\n\",\n"
    "      AFTER(\"src\\\":\\\"c\"), type, AFTER(\"msg_id\\\":\"), time(0) > start + 2 ? got : "
    "0);\n"
    "    fflush(stdout); } }\n";

Test(process, a_verdict_that_rests_on_the_real_clock_is_unknown, .init = make_folder,
     .fini = remove_folder)
{
    char path[100];
    (void)snprintf(path, sizeof path, "%s/node.c", folder);
    FILE *file = fopen(path, "w");
    cr_assert(file && fputs(static_program, file) >= 0 && fclose(file) == 0);
    if (shell_exit("cc -static $D/node.c -o $D/node") != 0) {
        cr_skip_test("a static libc is missing");
    }
    /* The only broadcast is the one that shows progress at the end. */
    EXPECT_EXIT(1,
                "run nodes/process/example/gossip.json --trust --verbose --set nodes[0].count=1 "
                "--set nodes[0].config.command=$D/node --set faults=[] --set duration=1s --set "
                "'clients=[{\"operations\": {\"broadcast\": 1}, \"start\": \"1001ms\", \"think\": "
                "\"1ms\"}]'",
                is_supervised() ? "holds        delivered" : "unknown      delivered",
                is_supervised() ? "nothing failed" : "NOT met");
}

/* The program creates a file, and exits if it finds one. */
Test(process, files_are_on_the_simulated_disk, .init = make_folder, .fini = remove_folder)
{
    if (!is_supervised()) {
        cr_skip_test("files are real without the supervisor");
    }
#define WRITER                                                                                     \
    "run " STORE                                                                                   \
    " --trust --set settle=1s --set duration=2s --set clients=[] --set 'expect={\"crash_free\": "  \
    "\"holds\"}' --set "                                                                           \
    "\"nodes[0].config.command=test -e $D/file && exit 9; echo >$D/file; read line; read line\" "
    EXPECT_EXIT(1, WRITER "--set 'faults=[{\"at\": \"1s\", \"kill\": \"n\", \"for\": \"1ms\"}]'",
                "code 9");
    EXPECT_EXIT(0, WRITER "--set 'faults=[{\"at\": \"1s\", \"crash\": \"n\", \"for\": \"1ms\"}]'");
    cr_expect_not(exists("file"));
    EXPECT_EXIT(0, WRITER "--set faults=[] --set nodes[0].config.open_folders=$D");
    cr_expect(exists("file"));
}

/* Go's library writes the end of a line by itself, and its runtime may wait in between. */
Test(process, a_line_may_be_written_in_parts)
{
    const char *const command = "nodes[0].config.command=read init; printf "
                                "'{\"dest\":\"c0\",\"body\":{}}'; sleep 0.1; echo; read end";
    const char *const sets[] = {command, "clients=[]", "faults=[]", "duration=12s",
                                "expect={\"crash_free\": \"holds\"}"};
    const struct outcome outcome = run(STORE, sets, 5);
    cr_expect_str_eq(outcome.detail, "");
}
