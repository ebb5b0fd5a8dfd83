/* `fallacy explain`: why a run violated an invariant, from a recording or a scenario and seed. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/account/account.h"
#include "cli/account/departures.h"
#include "cli/common/command.h"
#include "cli/common/options.h"
#include "cli/common/recorded.h"
#include "cli/common/shell_word.h"
#include "reports/base/errors.h"
#include "reports/explain/explain.h"
#include "reports/explain/inevitable_report.h"
#include "reports/reading/stored_trace.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"

#define LINES_SHOWN 25
#define BRANCHES_MAX 100000
#define RUNS_DIFFERENTLY (-1) /* In place of an exit code. */

struct explain_request {
    const char *file;
    uint64_t seed;
    bool seed_given;
    struct option_list sets;
    const char *check; /* "all": the first that was violated. */
    bool all;
    bool inevitable;
    uint64_t branches;
    bool json;
};

static void print_words(const struct scenario *scenario, uint64_t seed,
                        const struct sim_check_state *state, const char *check,
                        const struct explain_line *lines, size_t first, size_t count)
{
    char when[32];
    printf("%s, seed %" PRIu64 "\n\n%s is %s at %s: ", scenario->file, seed, check,
           sim_verdict_name(state->judged ? state->verdict : SIM_VIOLATED),
           story_time(state->at_ns, when));
    story_detail(state->detail, stdout);
    if (!lines) {
        return;
    }
    printf("\nWhat led to it:\n");
    if (first > 0) {
        printf("  %12s  %zu earlier cause%s; --all shows them\n", "...", first, SIM_PLURAL(first));
    }
    for (size_t i = first; i < count; i++) {
        printf("  %12s  %s\n", story_time(lines[i].time_ns, when), lines[i].words);
    }
}

static bool print_json(const struct scenario *scenario, uint64_t seed,
                       const struct sim_check_state *state, const char *check,
                       const struct explain_line *lines, size_t first, size_t count, cJSON *more)
{
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(object, "scenario", scenario->file);
    result_json_seed(object, "seed", seed);
    (void)cJSON_AddStringToObject(object, "check", check);
    (void)cJSON_AddStringToObject(object, "detail", state->detail);
    result_json_nodes(object, &scenario->plan, state);
    result_json_u64(object, "at_ns", state->at_ns);
    result_json_u64(object, "event", state->event);
    result_json_u64(object, "left_out", first);
    cJSON *causes = cJSON_AddArrayToObject(object, "causes");
    for (size_t i = first; i < count; i++) {
        cJSON *cause = result_json_row(causes);
        result_json_u64(cause, "time_ns", lines[i].time_ns);
        result_json_u64(cause, "event", lines[i].event);
        const bool known = lines[i].node < scenario->plan.node_count;
        result_json_text(cause, "node", known ? scenario->plan.nodes[lines[i].node].name : NULL);
        (void)cJSON_AddStringToObject(cause, "words", lines[i].words);
    }
    while (more && more->child) { /* Each keeps its key. */
        (void)cJSON_AddItemToArray(object, cJSON_DetachItemViaPointer(more, more->child));
    }
    cJSON_Delete(more);
    return result_json_print(object);
}

/* The names of checks that were violated besides `explained`: "a, b"; "" if there are none. */
static const char *name_violated(const struct sim_world *world, const char *explained, char *names,
                                 size_t size_bytes)
{
    const struct sim_plan *plan = sim_world_plan(world);
    names[0] = '\0';
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_name name = sim_check_name(plan, c->group, c->check);
        if (sim_world_check(world, c->group, c->check)->violated &&
            strcmp(name.text, explained) != 0) {
            sim_append(names, size_bytes, "%s%s", *names ? ", " : "", name.text);
        }
    }
    return names;
}

static void say_nothing_to_explain(const struct explain_request *request,
                                   const struct scenario *scenario, const struct sim_world *world)
{
    char names[400];
    const bool asked = strcmp(request->check, "all") != 0;
    const bool others = *name_violated(world, request->check, names, sizeof names);
    if (sim_world_limit(world) != SIM_LIMIT_NONE) {
        char text[SIM_DETAIL_MAX];
        sim_world_stop_text(world, text);
        errors_note("%s", text);
    }
    errors_in(scenario->file, 0, "%s was %sviolated with seed %" PRIu64 "%s%s%s",
              asked ? request->check : "no check", asked ? "not " : "", sim_world_seed(world),
              interrupted() ? " before the run was stopped" : "", others ? "; these were: " : "",
              names);
}

static void print_account(const struct explain_request *request, const struct account *account,
                          uint64_t seed)
{
    char number[24] = "";
    SIM_APPEND(number, "%" PRIu64, seed);
    const char *const run[] = {"run", request->file, "--seed", number, NULL};
    const char *const replay[] = {"replay", request->file, NULL};
    account_print(account, request->all ? SIZE_MAX / 2 : ACCOUNT_LINES_BRIEF, stdout);
    printf("\n%sReplay it: %s\n", request->all ? "" : "`explain --all` shows every line.\n",
           shell_line(options_is_scenario(request->file) ? run : replay, request->sets.items,
                      request->sets.count));
}

/* With an `account`, that replaces the causes, which would be single packets. */
static int report(const struct explain_request *request, const struct scenario *scenario,
                  struct runner *runner, struct explain *explain, const struct account *account,
                  const struct sim_world *world)
{
    const struct explain_line *lines;
    size_t count;
    const struct sim_plan_check *found = explain_check(explain);
    if (found) {
        explain_witness(explain, &sim_world_check(world, found->group, found->check)->nodes);
    }
    switch (explain_causes(explain, &lines, &count)) {
    case SIM_OK:
        break;
    case SIM_EINVAL:
        say_nothing_to_explain(request, scenario, world);
        return EXIT_UNMET;
    default:
        errors_add("out of memory for the events of the run");
        return EXIT_INPUT;
    }
    const struct sim_check_name name = sim_check_name(&scenario->plan, found->group, found->check);
    const char *check = name.text;
    const struct sim_check_state state = *sim_world_check(world, found->group, found->check);
    const uint64_t seed = sim_world_seed(world);
    const size_t first = request->all || count <= LINES_SHOWN ? 0 : count - LINES_SHOWN;
    struct departures departures = {0};
    departures_add_run(&departures, world);
    if (!request->json) {
        char others[400];
        print_words(scenario, seed, &state, check, account ? NULL : lines, first, count);
        if (account) {
            print_account(request, account, seed);
        }
        departures_print(&departures, stdout);
        printf("\nTo stop there in a debugger, add --stop-at %" PRIu64 " to `fallacy run`.\n",
               state.event);
        if (*name_violated(world, check, others, sizeof others)) {
            printf("Also violated: %s. To explain one, add --check NAME.\n", others);
        }
        (void)fflush(stdout); /* The next part takes a while. */
    }
    struct inevitable measured;
    const struct inevitable_request asked = {.plan = &scenario->plan,
                                             .seed = seed,
                                             .check = check,
                                             .violated_ns = state.at_ns,
                                             .margin_ns = INEVITABLE_MARGIN_NS,
                                             .branches = (uint32_t)request->branches};
    cJSON *sections = account && request->json ? account_json(account, ACCOUNT_LINES_FULL) : NULL;
    /* This destroys the world. */
    if (request->inevitable && !inevitable_measure(&measured, runner, &asked)) {
        cJSON_Delete(sections);
        errors_add("out of memory for the reseeded runs");
        return EXIT_INPUT;
    }
    if (request->json) {
        cJSON *more = cJSON_CreateObject();
        (void)cJSON_AddItemToObject(
            more, "inevitable",
            request->inevitable ? inevitable_json(&measured, &asked, explain) : NULL);
        (void)cJSON_AddItemToObject(more, "account", sections);
        departures_json(&departures, more);
        return print_json(scenario, seed, &state, check, lines, first, count, more) ? EXIT_MET
                                                                                    : EXIT_FAULT;
    }
    if (request->inevitable) {
        inevitable_print(&measured, &asked, explain);
    }
    return EXIT_MET;
}

/* Repeat the run and keep every record; the seed and the scenario are enough, whatever the
 * recording's level. `recorded` is NULL if there is no recording. If `check` comes only from the
 * scenario and is not violated, returns EXIT_UNMET without a message. */
static int explain_once(const struct explain_request *request, const struct scenario *scenario,
                        uint64_t seed, const struct reading_run *recorded, const char *check)
{
    struct runner runner = {0};
    struct explain *explain = explain_new(&scenario->plan);
    struct sim_world *world = NULL;
    struct account *account = NULL;
    uint64_t wall_ns;
    int code = EXIT_INPUT;
    if (explain) {
        explain_only(explain, check);
        explain_watch(explain, &world);
        account = account_new(&scenario->plan, &world, explain_sink(explain));
    }
    const bool made = explain && runner_init_watched(&runner, &scenario->plan);
    /* As in the recorded run, to reach the same limit. */
    runner.keeps_history = recorded && recorded->run.level != RECORDING_OUTCOME;
    const enum runner_end end =
        made ? runner_run(&runner, &scenario->plan, seed,
                          account ? account_sink(account) : explain_sink(explain), &world, &wall_ns)
             : RUNNER_IMPOSSIBLE;
    if (end == RUNNER_IMPOSSIBLE) {
        errors_in(scenario->file, 0, "%s",
                  explain ? runner.problem : "there is no memory for its events");
    } else if (end != RUNNER_CUT && recorded && recorded->hash != 0 &&
               recorded->hash != sim_world_hash(world)) {
        code = RUNS_DIFFERENTLY;
    } else if (check != request->check && !explain_check(explain)) {
        code = EXIT_UNMET;
    } else {
        code = report(request, scenario, &runner, explain, account, world);
    }
    explain_free(explain);
    runner_release(&runner);
    account_free(account);
    return code;
}

/* Explain the requested check, else the one that the scenario demonstrates, else the first
 * violation. */
static int explain_run(const struct explain_request *request, const struct scenario *scenario,
                       uint64_t seed, const struct reading_run *recorded)
{
    const struct sim_plan *plan = &scenario->plan;
    const struct sim_plan_check *subject = outcome_subject(scenario);
    if (!options_check(plan, request->check)) {
        return EXIT_INPUT;
    }
    if (strcmp(request->check, "all") == 0 && subject) {
        const struct sim_check_name name = sim_check_name(plan, subject->group, subject->check);
        const int code = explain_once(request, scenario, seed, recorded, name.text);
        if (code != EXIT_UNMET) {
            return code;
        }
    }
    return explain_once(request, scenario, seed, recorded, request->check);
}

/* ---- A run that this version does not repeat ------------------------------------------------- */

/* The recorded violation of the check ?1, else the expected one, else the first. */
static const char violation_sql[] =
    "select \"check\", verdict = 'stuck', at_ns, event, coalesce(detail, '') from verdicts "
    "where event is not null and (?1 in ('all', \"check\") or \"check\" like '%.' || ?1) "
    "order by expected is null, event";

static int explain_stored(const struct explain_request *request, struct recorded *recorded,
                          const char *check, const struct sim_check_state *state)
{
    struct scenario *scenario = &recorded->scenario;
    struct explain *explain = explain_new(&scenario->plan);
    const struct explain_line *lines;
    size_t count;
    int code = EXIT_INPUT;
    if (explain) {
        explain_only(explain, check);
    }
    if (!explain || !stored_trace_play(recorded->reading, &scenario->plan, explain_sink(explain))) {
        errors_add("%s", explain ? reading_error(recorded->reading)
                                 : "out of memory for the events of the run");
    } else if (explain_causes(explain, &lines, &count) != SIM_OK) {
        errors_in(request->file, 0,
                  "its trace lacks the violation of %s, or does not fit into memory", check);
    } else {
        const size_t first = request->all || count <= LINES_SHOWN ? 0 : count - LINES_SHOWN;
        const uint64_t seed = recorded->run->seed;
        errors_note("version %s does not repeat this run of version %s, so the causes come from "
                    "the stored trace",
                    FALLACY_VERSION, recorded->run->run.version);
        code = EXIT_MET;
        if (!request->json) {
            print_words(scenario, seed, state, check, lines, first, count);
        } else if (!print_json(scenario, seed, state, check, lines, first, count, NULL)) {
            code = EXIT_FAULT;
        }
    }
    explain_free(explain);
    return code;
}

static int explain_unrepeated(const struct explain_request *request, struct recorded *recorded)
{
    const enum recording_level level = reading_level(recorded->reading);
    sqlite3_stmt *row = reading_query(recorded->reading, violation_sql);
    sqlite3_bind_text(row, 1, request->check, -1, SQLITE_STATIC);
    const int step = row ? sqlite3_step(row) : SQLITE_CORRUPT;
    const char *check = step == SQLITE_ROW ? (const char *)sqlite3_column_text(row, 0) : NULL;
    int code = EXIT_INPUT;
    if (step == SQLITE_DONE) {
        const bool asked = strcmp(request->check, "all") != 0;
        errors_in(request->file, 0, "%s was %sviolated in the recorded run",
                  asked ? request->check : "no check", asked ? "not " : "");
        code = EXIT_UNMET;
    } else if (!check) {
        errors_add("%s is damaged", request->file);
    } else if (level != RECORDING_TRACE || request->inevitable) {
        errors_in(request->file, 0,
                  "version %s, which made it, runs it differently from this version, %s, and %s. "
                  "`fallacy show` prints what it holds. To find the violation of %s again, sweep "
                  "the scenario that this command writes: %s",
                  recorded->run->run.version, FALLACY_VERSION,
                  level == RECORDING_TRACE
                      ? "--inevitable has to repeat the run"
                      : "only a recording of level trace has the messages that explain needs",
                  check, recorded_export_line(request->file));
    } else {
        struct sim_check_state state = {.judged = true,
                                        .verdict =
                                            sqlite3_column_int(row, 1) ? SIM_STUCK : SIM_VIOLATED,
                                        .at_ns = (uint64_t)sqlite3_column_int64(row, 2),
                                        .event = (uint64_t)sqlite3_column_int64(row, 3)};
        SIM_APPEND(state.detail, "%s", (const char *)sqlite3_column_text(row, 4));
        code = explain_stored(request, recorded, check, &state);
    }
    sqlite3_finalize(row);
    return code;
}

/* ---- The command ----------------------------------------------------------------------------- */

static int explain_recording(const struct explain_request *request)
{
    struct recorded recorded;
    int code = recorded_open(&recorded, request->file)
                   ? explain_run(request, &recorded.scenario, recorded.run->seed, recorded.run)
                   : EXIT_INPUT;
    if (code == RUNS_DIFFERENTLY) {
        code = explain_unrepeated(request, &recorded);
    }
    recorded_close(&recorded);
    return code;
}

static int explain_scenario(const struct explain_request *request)
{
    struct scenario scenario;
    int code = EXIT_INPUT;
    if (options_load(&scenario, request->file, &request->sets)) {
        code = explain_run(request, &scenario,
                           request->seed_given ? request->seed : scenario.plan.seed, NULL);
    }
    scenario_release(&scenario);
    return code;
}

int command_explain(int argc, char **argv)
{
    struct explain_request request = {.check = "all", .branches = INEVITABLE_BRANCHES};
    const struct option_row options[] = {
        {"seed", OPTION_U64, &request.seed, &request.seed_given},
        {"set", OPTION_LIST, &request.sets, NULL},
        {"check", OPTION_TEXT, &request.check, NULL},
        {"all", OPTION_FLAG, &request.all, NULL},
        {"inevitable", OPTION_FLAG, &request.inevitable, NULL},
        {"branches", OPTION_U64, &request.branches, &request.inevitable},
        {"json", OPTION_FLAG, &request.json, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    int code = EXIT_INPUT;
    if (options_read(options, argc, argv, &request.file, 1, 1)) {
        const bool is_scenario = options_is_scenario(request.file);
        if (!is_scenario && (request.seed_given || request.sets.count > 0)) {
            errors_add("--seed and --set go with a scenario, FILE.json; a recording has its own");
        } else if (request.branches < 1 || request.branches > BRANCHES_MAX) {
            errors_add("--branches: from 1 to %d", BRANCHES_MAX);
        } else {
            code = is_scenario ? explain_scenario(&request) : explain_recording(&request);
        }
    }
    free(request.sets.items);
    return code;
}
