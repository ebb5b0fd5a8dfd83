/* Faults tied to calls, starved threads, and links that are held or cut in part. */
#include "reports/story/story.h"
#include "scenarios/src/write/write.h"
#include "sim/host/calls.h"
#include "tests/support/scenarios.h"

#define CLIENTS ", \"clients\": [{\"count\": 2, \"think\": \"20ms\"}]"

static struct scenario scenario;
static struct runner runner;
static struct story story;
static struct sim_world *world;
static struct sim_record records[200000];
static size_t record_count;

static void keep(void *context, const struct sim_record *record)
{
    (void)context;
    cr_assert_lt(record_count, sizeof records / sizeof *records);
    records[record_count++] = *record;
}

static void run_plan(void)
{
    static const struct sim_sink sink = {.kinds = UINT32_MAX, .record = keep};
    uint64_t wall_ns;
    record_count = 0;
    runner_release(&runner);
    cr_assert(runner_init(&runner, &scenario.plan));
    story_init(&story, &scenario.plan, &world, &sink);
    cr_assert_eq(runner_run(&runner, &scenario.plan, 1, &story.sink, &world, &wall_ns),
                 RUNNER_DONE);
}

static void load(const char *nodes, const char *faults)
{
    char text[2000];
    (void)snprintf(text, sizeof text, HEAD "%s, \"faults\": [%s]}", nodes, faults);
    runner_release(&runner);
    scenario_release(&scenario);
    must_parse(&scenario, text);
}

static void run(const char *faults)
{
    load(RAFT CLIENTS, faults);
    run_plan();
}

/* The next record of this kind and node from `first` on; record_count if there is none. */
static size_t find(size_t first, uint32_t kind, uint32_t node)
{
    while (first < record_count &&
           (records[first].kind != kind || (node != SIM_NOBODY && records[first].node != node))) {
        first++;
    }
    return first;
}

static uint32_t count(uint32_t kind, uint32_t node, uint32_t peer, uint64_t from_ms, uint64_t to_ms)
{
    uint32_t found = 0;
    for (const struct sim_record *r = records; r < records + record_count; r++) {
        found += r->kind == kind && r->node == node && r->peer == peer &&
                 r->time_ns >= from_ms * SIM_MS && r->time_ns < to_ms * SIM_MS;
    }
    return found;
}

static bool story_says(const char *words)
{
    for (size_t i = 0; i < story.line_count; i++) {
        if (strstr(story.lines[i].words, words)) {
            return true;
        }
    }
    return false;
}

Test(tied, a_crash_after_a_sync_comes_before_the_node_acts_on_it)
{
    run("{\"at\": \"5s\", \"after\": \"sync\", \"skip\": 2, \"crash\": \"n2\"}");
    const size_t fault = find(0, SIM_REC_FAULT, SIM_NOBODY);
    cr_assert_lt(fault, record_count);
    cr_expect(records[fault - 1].kind == SIM_REC_SYNCED && records[fault - 1].node == 1);
    cr_expect_eq(records[fault - 1].time_ns, records[fault].time_ns);
    cr_expect_eq(count(SIM_REC_SYNCED, 1, SIM_NOBODY, 5000, 10000), 3);
    cr_expect(story_says("n2 crashes just after it syncs"));
    cr_expect_str_eq(sim_world_notes(world), "");
}

Test(tied, a_disk_fault_stalls_the_leaders_very_next_sync)
{
    run("{\"at\": \"5s\", \"before\": \"sync\", \"disk\": {\"of\": \"leader\", \"sync\": \"2s\"}}");
    const size_t fault = find(0, SIM_REC_FAULT, SIM_NOBODY);
    cr_assert_eq(records[fault + 1].kind, SIM_REC_SYNC);
    cr_expect_eq(records[fault + 1].node, records[fault].node);
    cr_expect_eq(records[fault + 1].b, 2 * SIM_S);
    cr_expect_gt(story.led_terms[records[fault].node], 0);
}

Test(tied, it_strikes_only_the_caller_and_repeats)
{
    struct sim_metrics metrics;
    run("{\"at\": \"1s\", \"after\": \"write\", \"crash\": \"all\", \"for\": \"100ms\", "
        "\"every\": \"1s\", \"times\": 3}");
    sim_world_metrics(world, &metrics);
    cr_expect_eq(metrics.crashes, 3);
    cr_expect(story_says(", and loses 1 unsynced write"));
}

Test(tied, it_follows_a_restart)
{
    run("{\"at\": \"1s\", \"crash\": \"n3\", \"for\": \"1s\"}, "
        "{\"at\": \"1s\", \"after\": \"start\", \"isolate\": \"any\"}");
    cr_expect_eq(count(SIM_REC_FAULT, 2, SIM_NOBODY, 2000, 2001), 2);
    cr_expect(story_says("partition begins: n3 from all others, just after it starts"));
}

Test(tied, it_sees_the_first_start)
{
    run("{\"at\": \"0s\", \"after\": \"start\", \"isolate\": \"n3\"}");
    cr_expect(story_says("partition begins: n3 from all others, just after it starts"));
    cr_expect_eq(sim_world_fault_miss(world, 0), 0);
}

Test(tied, one_that_never_struck_is_reported)
{
    run("{\"at\": \"1s\", \"after\": \"write\", \"file\": \"77\", \"crash\": \"n1\"}");
    cr_expect_eq(find(0, SIM_REC_CRASH, SIM_NOBODY), record_count);
    cr_expect_eq(sim_world_fault_miss(world, 0), SIM_MISS_CALL);
}

Test(tied, plans_and_scenarios_keep_it)
{
    const struct scenario_words words = {.title = "t", .why = "w"};
    struct scenario again;
    struct sim_plan read;
    const char *problem;
    size_t size_bytes;
    load(RAFT, "{\"at\": \"1s\", \"before\": \"write\", \"file\": \"?\", \"skip\": 4, \"kill\": "
               "\"n1\"}");
    uint8_t *bytes = plan_bytes(&scenario.plan, &size_bytes);
    cr_assert_eq(sim_plan_read(&read, bytes, size_bytes, node_registry_find), SIM_OK);
    char *text = scenario_write(&read, &words, &problem);
    must_parse(&again, text);
    const struct sim_tie *tie = &again.plan.faults[0].tie;
    cr_expect(tie->present && !tie->after && tie->call == SIM_CALL_WRITE && tie->skip == 4);
    cr_expect_str_eq(tie->file, "?");
    read.faults[0].tie.call = SIM_CALL_KIND_COUNT;
    cr_expect_not_null(sim_plan_problem(&read));
    sim_plan_release(&read);
    scenario_release(&again);
    free(text);
    free(bytes);
}

Test(tied, the_loader_refuses_what_cannot_happen)
{
    static const char *const cases[][2] = {
        {"\"after\": \"fsync\", \"crash\": \"n1\"", "sync"},
        {"\"after\": \"sync\", \"before\": \"sync\", \"crash\": \"n1\"", "either"},
        {"\"skip\": 1, \"crash\": \"n1\"", "needs"},
        {"\"after\": \"start\", \"file\": \"x\", \"crash\": \"n1\"", "has no file"},
        {"\"after\": \"write\", \"file\": \"\", \"crash\": \"n1\"", "1 to 39"},
        {"\"after\": \"sync\", \"file\": \"1\", \"crash\": \"n1\"", "covers all files"},
        {"\"after\": \"rename\", \"crash\": \"n1\"", "never make this call"},
        {"\"after\": \"sync\", \"heal\": true", "cannot be tied"},
        {"\"starve\": \"n1\"", "no threads"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[1000];
        (void)snprintf(text, sizeof text, HEAD RAFT ", \"faults\": [{\"at\": \"1s\", %s}]}",
                       cases[i][0]);
        cr_assert_neq(parse(&scenario, text), SIM_OK, "%s", text);
        cr_expect(strstr(scenario.errors[0].message, cases[i][1]), "%s",
                  scenario.errors[0].message);
        scenario_release(&scenario);
    }
}

/* ---- A kind that reports its own calls --------------------------------------------------- */

static uint32_t starved_ticks, resumes, dues;

/* Renames two files every 100 ms. */
static void program_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    (void)state;
    resumes += event->kind == SIM_EVENT_RESUME && !sim_is_starved(env);
    if (event->kind == SIM_EVENT_TIMER) {
        starved_ticks += sim_is_starved(env);
        dues += sim_awaits_calls(env) && sim_at_call(env, SIM_CALL_RENAME, true, "/d/a.wal.tmp");
        dues += sim_at_call(env, SIM_CALL_RENAME, true, "/d/snap/b.wal");
    }
    if (event->kind != SIM_EVENT_RESUME) {
        sim_timer_set(env, 0, 100 * SIM_MS);
    }
}

static void program_stopped(void *state)
{
    (void)state;
}

static const struct sim_node_kind program = {
    .name = "program", .state_bytes = 8, .event = program_event, .stopped = program_stopped};

static void run_program(uint32_t kind, const char *file)
{
    load("\"nodes\": [{\"kind\": \"echo\", \"name\": \"n\", \"count\": 1}]",
         "{\"at\": \"1050ms\", \"after\": \"write\", \"crash\": \"n\", \"for\": \"250ms\"}");
    struct sim_fault *f = &scenario.plan.faults[0];
    scenario.plan.nodes[0].kind = &program;
    scenario.plan.check_count = 0;
    f->kind = kind;
    f->tie.call = SIM_CALL_RENAME;
    (void)snprintf(f->tie.file, sizeof f->tie.file, "%s", file);
    run_plan();
}

Test(tied, a_node_that_is_paused_before_its_start_boots_first)
{
    load("\"nodes\": [{\"kind\": \"echo\", \"name\": \"n\", \"count\": 1}]",
         "{\"at\": \"1s\", \"restart\": \"n\"}, "
         "{\"at\": \"500ms\", \"before\": \"start\", \"pause\": \"n\", \"for\": \"1s\"}");
    scenario.plan.nodes[0].kind = &program;
    scenario.plan.check_count = 0;
    run_plan();
    cr_expect(story_says("n is paused just before it starts"));
    cr_expect_eq(resumes, 0);
}

Test(tied, a_pattern_chooses_the_file)
{
    run_program(SIM_FAULT_CRASH, "snap/*.tmp");
    cr_expect_eq(dues, 0);
    run_program(SIM_FAULT_CRASH, "*.wal");
    cr_expect_eq(dues, 1);
    cr_expect_eq(records[find(0, SIM_REC_CRASH, 0)].time_ns, 1100 * SIM_MS);
    cr_expect(story_says("n crashes just after it renames a file to b.wal"));
}

Test(tied, a_starved_node_is_told_of_the_end)
{
    run_program(SIM_FAULT_STARVE, "");
    cr_expect_eq(starved_ticks, 2);
    cr_expect_eq(resumes, 1);
}

/* ---- Links ------------------------------------------------------------------------------- */

#define STREAMS ", \"topology\": {\"links\": {\"default\": {\"transport\": \"stream\"}}}"

Test(tied, a_held_stream_loses_nothing_and_keeps_its_order)
{
    load(RAFT CLIENTS STREAMS,
         "{\"at\": \"1s\", \"hold\": {\"from\": \"all\", \"to\": \"n2\"}, \"for\": \"7s\"}, "
         "{\"at\": \"2s\", \"hold\": {\"from\": \"all\", \"to\": \"n2\"}, \"for\": \"1s\"}");
    run_plan();
    uint64_t ordinal = 0;
    cr_expect_eq(count(SIM_REC_DELIVER, 1, 2, 1001, 8000), 0);
    cr_expect_gt(count(SIM_REC_DELIVER, 1, 2, 8000, 8001), 3);
    cr_expect_gt(count(SIM_REC_DELIVER, 2, 1, 1001, 8000), 3, "the other direction flows");
    cr_expect_eq(find(0, SIM_REC_DROP, SIM_NOBODY), record_count);
    for (size_t i = 0; (i = find(i, SIM_REC_DELIVER, 1)) < record_count; i++) {
        cr_assert(records[i].peer != 2 || records[i].a >> 8 == ++ordinal);
    }
    cr_expect(story_says("hold fault begins: n1, n3 to n2, one way"));
}

Test(tied, a_restart_loses_held_messages)
{
    load(RAFT CLIENTS STREAMS,
         "{\"at\": \"1s\", \"hold\": {\"from\": \"all\", \"to\": \"n2\"}, \"for\": \"3s\"}, "
         "{\"at\": \"3999ms\", \"restart\": \"n2\"}");
    run_plan();
    cr_expect_gt(count(SIM_REC_DROP, 1, 0, 4000, 4001), 0);
}

Test(tied, a_partition_from_all_spares_the_clients)
{
    run("{\"at\": \"5s\", \"partition\": [\"leader\", \"all\"]}");
    const uint32_t cut = records[find(0, SIM_REC_FAULT, SIM_NOBODY)].node;
    cr_expect(sim_world_cut(world, cut, (cut + 1) % 3) && !sim_world_cut(world, cut, 3));
    run("{\"at\": \"5s\", \"isolate\": \"leader\"}");
    cr_expect(sim_world_cut(world, cut, 3));
}
