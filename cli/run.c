/* `fallacy run`: one seed of a scenario, summarised as a short story, and recorded on request. */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/command.h"
#include "cli/common/recorder.h"
#include "cli/common/shell_word.h"
#include "nodes/supervisor/machine.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/run/evidence.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"
#include "sim/plan/configuration.h"

struct run_request {
    const char *file;
    uint64_t seed;
    bool seed_given;
    struct option_list sets;
    const char *out; /* NULL: no recording. */
    const char *level_name;
    enum recording_level level;
    uint64_t stop_at;
    const char *debugged; /* A node's name, or NULL. */
    bool json;
    bool verbose;
    bool twice; /* --check-determinism */
    struct run_observer observer;
};

static bool read_request(struct run_request *request, int argc, char **argv)
{
    request->level_name = "history";
    const struct option_row options[] = {
        {"seed", OPTION_U64, &request->seed, &request->seed_given},
        {"set", OPTION_LIST, &request->sets, NULL},
        {"out", OPTION_RECORDING, &request->out, NULL},
        {"level", OPTION_TEXT, &request->level_name, NULL},
        {"stop-at", OPTION_U64, &request->stop_at, NULL},
        {"debug", OPTION_TEXT, &request->debugged, NULL},
        {"json", OPTION_FLAG, &request->json, NULL},
        {"verbose", OPTION_FLAG, &request->verbose, NULL},
        {"check-determinism", OPTION_FLAG, &request->twice, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &request->file, 1, 1)) {
        return false;
    }
    if (request->debugged && request->stop_at == 0) {
        return errors_add("--debug needs --stop-at, the event at which the debugger takes over");
    }
    if (!recording_level_parse(request->level_name, &request->level)) {
        return errors_add("--level: expected outcome, history or trace, got '%s'",
                          request->level_name);
    }
    return true;
}

/* `node`: the name of the node whose program is debugged; NULL: the simulator is. */
static void stop_for_debugger(const void *node)
{
    if (!node) {
        (void)signal(SIGTRAP, SIG_IGN); /* A debugger still gets the signal. */
        (void)raise(SIGTRAP);
        return;
    }
    const char *problem = machine_debug(node);
    if (problem) {
        (void)fprintf(stderr, "fallacy: --debug: %s %s\n", (const char *)node, problem);
    }
}

/* The outcome of a run. */
struct run_result {
    const struct sim_world *world;
    uint64_t wall_ns;
    bool verdicts_met;
    struct gaps gaps;
    bool met;      /* Both. */
    bool differs;  /* From an earlier run with the same seed. */
    bool stopped;  /* Stopped early. */
    bool partial;  /* Stopped, or at a limit without a violation: an older recording is kept. */
    bool recorded; /* Completely. */
};

/* The detail of an unknown verdict names the limit, but a run may have no such verdict. */
static void print_limit(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    char text[SIM_DETAIL_MAX];
    if (sim_world_limit(world) == SIM_LIMIT_NONE) {
        return;
    }
    sim_world_stop_text(world, text);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (!sim_check_is_bound(c->check) &&
            sim_world_check(world, c->group, c->check)->verdict == SIM_UNKNOWN) {
            return;
        }
    }
    printf("Incomplete: %s\n", text);
}

/* Do seeds decide when a fault begins, or which phase of a product's timers it meets? */
static bool has_races(const struct sim_plan *plan)
{
    bool phases = false;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = sim_plan_group_kind(plan, g);
        phases = phases || (kind && kind->configuration && kind->configuration->races);
    }
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        if (plan->faults[i].spread_ns > 0 || (phases && plan->faults[i].kind != SIM_FAULT_JOIN)) {
            return true;
        }
    }
    return false;
}

/* A lab for the measures of the scenario's answer; without any, a sweep for the verdicts. */
static void print_spread_command(const struct run_request *request, const struct scenario *scenario)
{
    enum { MEASURES_MAX = 8 };
    char names[MEASURES_MAX][sizeof(struct sim_measure_name)];
    const char *words[4 + 2 * MEASURES_MAX + 1] = {"sweep", request->file, "--seeds", "1..20"};
    const char *open = scenario->answer ? strchr(scenario->answer, '{') : NULL;
    for (size_t i = 0; open && i < MEASURES_MAX; open = strchr(open + 1, '{'), i++) {
        (void)snprintf(names[i], sizeof names[i], "%.*s", (int)strcspn(open + 1, "}"), open + 1);
        words[0] = "lab";
        words[4 + 2 * i] = "--measure";
        words[5 + 2 * i] = names[i];
    }
    printf("Other seeds can give another result. To see the spread:\n  %s\n",
           shell_line(words, request->sets.items, request->sets.count));
}

static void print_result(const struct run_request *request, const struct scenario *scenario,
                         const struct story *story, const struct run_result *result)
{
    const struct sim_world *world = result->world;
    printf("%s%s%s\n%s, seed %" PRIu64 "\n", COLOUR_BOLD,
           scenario->title ? scenario->title : request->file, COLOUR_OFF, scenario->file,
           sim_world_seed(world));
    scenario_print_notes(scenario, stdout);
    printf("\n");
    gaps_print(&result->gaps, stdout);
    if (scenario->answer && !result->stopped) {
        story_answer(scenario->answer, world, stdout);
    }
    story_headline(world, stdout);
    if (result->stopped) {
        printf("Stopped by %s before the end.\n", interrupt_name());
    } else {
        printf("%s%s.%s\n", result->met ? COLOUR_BOLD : COLOUR_RED,
               evidence_conclusion(result->verdicts_met, &result->gaps), COLOUR_OFF);
    }
    print_limit(world);
    if (!result->stopped && has_races(&scenario->plan)) {
        print_spread_command(request, scenario);
    }
    if (result->differs) {
        printf("NOT deterministic: two runs with this seed differ. To find the first difference, "
               "run with --out FILE.db --level trace, then: fallacy replay FILE.db\n");
    } else if (request->twice && !result->stopped) {
        printf("Deterministic: two runs had the same events.\n");
    }
    story_print(story, world, request->verbose, result->gaps.count == 0, stdout);
    if (scenario->why) {
        printf("\nAbout this scenario: %s\n", scenario->why);
    }
    if (scenario->lesson && result->met) {
        printf("%sLesson: %s\n", scenario->why ? "" : "\n", scenario->lesson);
    }
    char wall[32];
    printf("\n%" PRIu64 " events in %s of real time, hash %016" PRIx64 "\n",
           sim_world_events(world), story_time(result->wall_ns, wall), sim_world_hash(world));
    if (result->recorded && !result->partial) {
        const char *const words[] = {"show", request->out, NULL};
        printf("Recorded in %s; see: %s\n", request->out, shell_line(words, NULL, 0));
    }
}

/* An error stays with the recording until it is closed. */
static void record_result(const struct recorder *recorder, const struct run_result *r)
{
    if (recorder->recording && r->partial) {
        (void)!recording_stop_run(recorder->recording, r->world, r->wall_ns);
    } else if (recorder->recording) {
        recording_add_gaps(recorder->recording, &r->gaps);
        (void)!recording_finish_run(recorder->recording, r->world, r->met, r->wall_ns);
    }
}

/* Exit code 2 comes with the keys of an error, also beside a partial result. */
static void add_errors(cJSON *object)
{
    cJSON *errors = errors_json();
    (void)cJSON_AddItemToObject(object, "error", cJSON_DetachItemFromObject(errors, "error"));
    (void)cJSON_AddItemToObject(object, "errors", cJSON_DetachItemFromObject(errors, "errors"));
    cJSON_Delete(errors);
}

/* Run a seed only for its hash. */
static uint64_t hash_of_run(const struct scenario *scenario, uint64_t seed, struct runner *runner)
{
    struct sim_world *world;
    uint64_t wall_ns;
    const enum runner_end end = runner_run(runner, &scenario->plan, seed, NULL, &world, &wall_ns);
    return end != RUNNER_CUT && runner->world ? sim_world_hash(world) : 0;
}

static int run_recorded(const struct run_request *request, const struct scenario *scenario,
                        struct runner *runner)
{
    const uint64_t seed = request->seed_given ? request->seed : scenario->plan.seed;
    runner->keeps_history = request->out && request->level != RECORDING_OUTCOME;
    const uint64_t expected_hash = request->twice ? hash_of_run(scenario, seed, runner) : 0;
    const struct sim_sink *sink = request->observer.sink;
    struct recorder recorder = {.recording = NULL};
    if (request->out && !recorder_open(&recorder, request->out, scenario, &request->sets, seed,
                                       request->level, &sink)) {
        return EXIT_INPUT;
    }
    struct story story;
    struct sim_world *world = NULL;
    if (!request->json || request->stop_at) {
        story_init(&story, &scenario->plan, &world, sink);
        story_stop_at(&story, request->stop_at, stop_for_debugger, request->debugged);
        sink = &story.sink;
    }
    uint64_t wall_ns;
    const enum runner_end end = runner_run(runner, &scenario->plan, seed, sink, &world, &wall_ns);
    if (end == RUNNER_IMPOSSIBLE) {
        errors_in(scenario->file, 0, "%s", runner->problem);
    }
    if (!runner->world) {
        recorder_discard(&recorder);
        return EXIT_INPUT;
    }
    struct run_result result = {
        .world = world, .wall_ns = wall_ns, .stopped = end == RUNNER_CUT && interrupted()};
    if (result.stopped) {
        sim_world_cut_short(world);
    }
    result.partial = result.stopped || end == RUNNER_IMPOSSIBLE;
    result.verdicts_met = end != RUNNER_IMPOSSIBLE && outcome_met(world);
    evidence_gaps_of_run(scenario, world, &result.gaps);
    result.met = result.verdicts_met && !result.gaps.inconclusive;
    result.differs = request->twice && !result.stopped && sim_world_hash(world) != expected_hash;
    record_result(&recorder, &result);
    const bool closed = recorder_close(&recorder, !result.partial);
    result.recorded = request->out && closed;
    if (!request->json) {
        print_result(request, scenario, &story, &result);
        if (request->observer.ended) {
            request->observer.ended(request->observer.context, world);
        }
    } else {
        cJSON *object = result_json_run(scenario, world, wall_ns, result.met);
        (void)cJSON_AddBoolToObject(object, "stopped", result.stopped);
        result_json_warnings(object, scenario);
        gaps_json(&result.gaps, object);
        if (end == RUNNER_IMPOSSIBLE) {
            add_errors(object);
        }
        if (request->twice) {
            (void)cJSON_AddBoolToObject(object, "deterministic", !result.differs);
        }
        if (!result_json_print(object)) {
            return EXIT_FAULT;
        }
    }
    if (!closed || end == RUNNER_IMPOSSIBLE) {
        return EXIT_INPUT;
    }
    return result.met && !result.differs ? EXIT_MET : EXIT_UNMET;
}

static int load_and_run(const struct run_request *request)
{
    struct scenario scenario;
    struct runner runner = {0};
    int code = EXIT_INPUT;
    const bool loaded = options_load(&scenario, request->file, &request->sets);
    if (loaded && !runner_init_watched(&runner, &scenario.plan)) {
        errors_in(request->file, 0, "%s", runner.problem);
    } else if (loaded) {
        code = run_recorded(request, &scenario, &runner);
    }
    runner_release(&runner);
    scenario_release(&scenario);
    return code;
}

int command_run_file(const char *file, const char **sets, size_t set_count, const char *out,
                     const struct run_observer *observer)
{
    return load_and_run(&(struct run_request){.file = file,
                                              .sets = {sets, set_count},
                                              .out = out,
                                              .level = RECORDING_HISTORY,
                                              .observer = *observer});
}

int command_run(int argc, char **argv)
{
    struct run_request request = {0};
    const int code = read_request(&request, argc, argv) ? load_and_run(&request) : EXIT_INPUT;
    free(request.sets.items);
    return code;
}
