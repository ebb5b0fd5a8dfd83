/* Plug-ins, compiled as their authors do: against the headers that are installed. */
#include "nodes/plugin/plugin.h"
#include "tests/support/command_line.h"

#define INSTALL                                                                                    \
    "meson install -C $(dirname \"$FALLACY\") --destdir $D --tags devel --no-rebuild --quiet && "  \
    "mkdir $D/pc && cp $(find $D -name 'fallacy*.pc') $D/pc"
/* pkg-config, with the installation below $D. */
#define PKG_CONFIG                                                                                 \
    "PKG_CONFIG_PATH=$D/pc pkg-config --define-variable=prefix="                                   \
    "$D$(sed -n 's/^prefix=//p' $D/pc/fallacy.pc) --cflags --libs "

static void install(void)
{
    make_folder();
    shell(INSTALL);
}

TestSuite(plugin, .init = install, .fini = remove_folder);

/* A scenario with three nodes of a kind, and `first` before them. */
static void write_scenario(const char *first, const char *kind)
{
    char command[600];
    (void)snprintf(command, sizeof command,
                   "echo '{\"title\": \"t\", \"why\": \"w\", \"duration\": \"5s\", %s "
                   "\"nodes\": [{\"kind\": \"%s\", \"name\": \"n\", \"count\": 3}]}' >$D/x.json",
                   first, kind);
    shell(command);
}

static void build_faulty(const char *fault)
{
    char command[400];
    (void)snprintf(command, sizeof command,
                   "cc -shared -fPIC -D%s -I$(dirname $(find $D -path '*/fallacy/sim')) "
                   "tests/plugins/faulty.c -o $D/faulty.so",
                   fault);
    shell(command);
}

static void declare(const char *declaration)
{
    char command[400];
    (void)snprintf(command, sizeof command, "echo '#define HUNTING SIM_HUNTING(%s)' >$D/hunting.h",
                   declaration);
    shell(command);
    build_faulty("NONE -include $D/hunting.h");
}

Test(plugin, a_hunt_does_not_repeat_an_endless_loop)
{
    shell("sed -n '/^```c$/,/^```$/p' docs/hunt.md | grep -v '^```' | "
          "sed 's/.*The bug.*/if (!last \\&\\& op->function == SIM_READ \\&\\& op->sequence == 8) "
          "for (;;);/' >$D/store.c && "
          "cc -shared -fPIC $D/store.c -o $D/store.so $(" PKG_CONFIG "fallacy) && mkdir $D/sc && "
          "echo '{\"plugins\": [\"../store.so\"], \"nodes\": [{\"kind\": \"store\"}]}' "
          ">$D/sc/s.json");
    EXPECT_EXIT(1, "hunt $D/sc/s.json --trust --jobs 1 --findings 1 --out $D/found",
                "did not return", "runs 1 seed");
    shell("grep -qF '\"../store.so\"' $D/found/*.json");
}

Test(plugin, a_hunt_names_the_error_in_a_declaration)
{
    static const char *const errors[][2] = {
        {"{\"timeout\": 300}", "expected a duration such as \"300ms\" in \"timeout\""},
        {"{\"survives\": \"crash\"}", "expected a list in \"survives\""},
        {"{\"options\": [{\"count\": 3}]}", "expected a list in \"options\""},
        {"{\"options\": [[{\"check\": []}]]}", "no key \"check\""},
        {"{\"settings\": {\"batch\": [1]}}", "no setting \"batch\""},
        {"{\"survives\": [\"fire\"]}", "no fault family \"fire\""},
        {"{\"setup\": [{\"kill\": \"$leadr\"}]}", "no placeholder \"$leadr\""}};
    write_scenario("", "faulty");
    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
        declare(errors[i][0]);
        EXPECT_EXIT(2, "hunt $D/x.json --plugin $D/faulty.so --out $D/out --seeds 1..1",
                    errors[i][1]);
    }
    declare("{\"survives\": [\"pause\"], \"options\": [[{\"unsafe\": false}]]}");
    /* This is the message of `liveness`, so the checks are `all`. */
    EXPECT_EXIT(2, "hunt $D/x.json --plugin $D/faulty.so --out $D/out", "acknowledged no write");
}

/* The example in the documentation of plug-ins works. */
Test(plugin, the_example_of_the_page_works)
{
    shell("sed -n '/^```c$/,/^```$/p' docs/plugins.md | grep -v '^```' >$D/mine.c && "
          "cc -shared $D/mine.c -o $D/mine.so $(" PKG_CONFIG "fallacy)");
    write_scenario("", "mine");
    EXPECT_EXIT(0, "run $D/x.json --plugin $D/mine.so --stop-at 20", "150 sent, 150 delivered");
}

/* The steps of docs/hunt.md, from a node with a bug to a test that passes after the fix. */
Test(plugin, a_hunt_leads_to_a_regression_test)
{
    shell("sed -n '/^```c$/,/^```$/p' docs/hunt.md | grep -v '^```' >$D/store.c && "
          "cc -shared -fPIC $D/store.c -o $D/store.so $(" PKG_CONFIG "fallacy) && "
          "echo '{\"plugins\": [\"./store.so\"], \"nodes\": [{\"kind\": \"store\"}]}' >$D/s.json");
    EXPECT_EXIT(1, "hunt $D/s.json --trust --jobs 1 --findings 1 --budget 400000 --out $D/found",
                "linearizable violated", "/found --trust\n");
    EXPECT_EXIT(1, "sweep $D/found --trust --jobs 1 --set seed=500", "failed ");
    EXPECT_EXIT(0, "run $D/found/shrunk/*.json --trust", "violated");
    shell("sed -i '/The bug/d' $D/store.c && "
          "cc -shared -fPIC $D/store.c -o $D/store.so $(" PKG_CONFIG "fallacy)");
    EXPECT_EXIT(0, "sweep $D/found --trust --jobs 1", "1 of 1 test passed");
    EXPECT_EXIT(0, "hunt $D/s.json --trust --jobs 1 --seeds 1..100 --out $D/none", "0 findings");
}

/* nodes/libraft, copied out of the tree and built as a plug-in, behaves exactly as the built-in
 * kind. */
Test(plugin, libraft_from_outside_runs_as_built_in)
{
    if (fallacy("list nodes libraft") != 0) {
        cr_skip_test("built without libraft");
    }
    shell(
        "mkdir -p $D/src/nodes && cp -r nodes/libraft nodes/base $D/src/nodes && "
        "V=$(pkg-config --modversion raft) && A=$(echo $V | cut -d . -f 1,2 | tr . _) && "
        "cd $D/src/nodes/libraft && mv api_$A.c api.c && rm api_0_*.c && cd - >/dev/null && "
        "cc -shared -D_GNU_SOURCE -DFALLACY_LIBRAFT=\\\"$V\\\" -I$D/src -include sim/base/banned.h "
        "tests/plugins/libraft.c $D/src/nodes/libraft/*.c -o $D/outside.so $(" PKG_CONFIG
        "fallacy raft)");
    EXPECT_EXIT(0, "run scenarios/libraft/over_ack.json");
    const char *hash = strstr(output, ", hash ");
    char built_in[32];
    cr_assert(hash);
    (void)snprintf(built_in, sizeof built_in, "%.23s", hash);
    EXPECT_EXIT(0,
                "run scenarios/libraft/over_ack.json --plugin $D/outside.so --set "
                "nodes[0].kind=outside",
                built_in);
}

/* A library's malloc(), rand(), time(), printf() and globals are those of the current node. */
Test(plugin, what_a_library_takes_for_the_machine_is_the_node)
{
    shell("cc -shared tests/plugins/counter.c -o $D/counter.so $(" PKG_CONFIG "fallacy-foreign)");
    write_scenario("\"faults\": [{\"at\": \"1s\", \"crash\": \"n1\", \"for\": \"1s\"}],",
                   "counter");
    EXPECT_EXIT(0, "run $D/x.json --plugin $D/counter.so --verbose --out $D/run.db", "crash_free",
                "holds        counts_all");
    EXPECT_EXIT(0, "show $D/run.db timeline", "log: node 2 starts");
    EXPECT_EXIT(0, "replay $D/run.db --plugin $D/counter.so", "identical");
    EXPECT_EXIT(2, "replay $D/run.db", "was recorded with the plug-in", "counter.so");
    EXPECT_EXIT(0, "replay $D/run.db --trust", "identical");
    shell("echo >>$D/counter.so");
    EXPECT_EXIT(0, "replay $D/run.db --trust", "has changed since the recording");
    shell("cp $D/counter.so $D/fixed.so");
    EXPECT_EXIT(0, "replay $D/run.db --plugin $D/fixed.so", "identical");
    EXPECT_EXIT(0, "list nodes counter --plugin $D/counter.so", "events");
}

/* Untrusted scenarios load no code. */
Test(plugin, a_scenario_loads_one_only_if_it_is_trusted)
{
    build_faulty("NONE");
    write_scenario("\"plugins\": [\"./faulty.so\"],", "faulty");
    EXPECT_EXIT(2, "run $D/x.json", "$.plugins[0]", "would start", "faulty.so", "--trust");
    EXPECT_EXIT(0, "run $D/x.json --trust");
    EXPECT_EXIT(0, "run $D/x.json --plugin $D/faulty.so");
    EXPECT_EXIT(0, "sweep $D/x.json --trust --seeds 1..4");
}

/* A plug-in's functions have precedence over those of libraries that the program has loaded, with
 * any flags of the compiler. An older, shorter struct sim_node_kind is accepted. */
Test(plugin, has_its_own_functions_and_may_be_older)
{
    static const char *const faults[] = {"NONE", "OLDER"};
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        build_faulty(faults[i]);
        write_scenario("", "faulty");
        EXPECT_EXIT(0, "run $D/x.json --plugin $D/faulty.so --out $D/run.db");
        EXPECT_EXIT(0, "show $D/run.db timeline", "log: my own raft_init()");
    }
}

/* An invalid plug-in is refused with a message, if possible before its code runs. */
Test(plugin, a_faulty_one_is_refused_with_words)
{
    static const struct {
        const char *fault;
        int exit_code;
        const char *words;
    } faults[] = {
        {"CLOCK", 2, "clock_gettime() (use sim_monotonic_ns())"},
        {"THREAD", 2, "pthread_create()"},
        {"CRASH", 2, "crashes while it is being loaded"},
        {"VERSION", 2, "version 1000 of the interface"},
        {"SYMBOL", 2, "has no symbol fallacy_plugin"},
        {"ASSERTION", 1, "assertion `!\"this node works\"' failed"},
        {"INCOMPLETE", 2, "needs view(), entry() and progress()"},
        {"NAMESAKE", 2, "a node kind of this name already exists"},
    };
    write_scenario("", "faulty");
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        build_faulty(faults[i].fault);
        EXPECT_EXIT(faults[i].exit_code, "run $D/x.json --plugin $D/faulty.so", faults[i].words);
    }
    EXPECT_EXIT(2, "run $D/x.json --plugin $D/x.json", "is not a shared library");
    EXPECT_EXIT(2, "run $D/x.json --plugin $D/none.so", "cannot be read");
}

Test(plugin, the_checks_of_an_older_one_go_on_working)
{
    write_scenario("", "faulty");
    build_faulty("OLDER_CHECKS");
    EXPECT_EXIT(0, "run $D/x.json --plugin $D/faulty.so --json", "first_check", "second_check");
}

Test(plugin, an_older_one_keeps_its_explanations)
{
    write_scenario("", "faulty");
    build_faulty("VOTES");
    shell("\"$FALLACY\" explain $D/x.json --plugin $D/faulty.so --set 'nodes[0].count=3' --set "
          "'expect={\"crash_free\": \"violated\"}' | grep -E 'vote_reply.* n[23].* n[23]'");
}

/* Compiled plug-ins contain these numbers. If one changes, increment FALLACY_INTERFACE. */
Test(plugin, the_layout_changes_only_with_the_version, .disabled = sizeof(void *) != 8)
{
    cr_expect_eq(FALLACY_INTERFACE, 2);
    cr_expect_eq(SIM_FUNCTION_OWN, 64);
    cr_expect_eq(sizeof(struct sim_setting), 88);
    cr_expect_eq(sizeof(struct sim_fact), 16);
    cr_expect_eq(sizeof(struct sim_planted_bug), 32);
    cr_expect_eq(sizeof(struct sim_tell_info), 24);
    cr_expect_eq(sizeof(struct sim_figure), 24);
    cr_expect_eq(sizeof(struct sim_operation_type), 104);
    cr_expect_eq(sizeof(struct sim_operation), 40);
    cr_expect_eq(sizeof(struct sim_view), 112);
    cr_expect_eq(sizeof(struct sim_consensus), 48);
    cr_expect_eq(sizeof(struct sim_replica), 32);
    cr_expect_eq(sizeof(struct sim_protocol), 16);
}
