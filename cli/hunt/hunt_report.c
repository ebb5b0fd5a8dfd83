#include "cli/hunt/hunt_report.h"

#include <inttypes.h>
#include <stdio.h>

#include "cli/common/shell_word.h"
#include "cli/hunt/declaration.h"
#include "cli/hunt/mild.h"
#include "cli/hunt/tree.h"
#include "reports/base/printer.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/run/interrupt.h"
#include "sim/base/text.h"

#define LINE_WIDTH 100

static double seconds(uint64_t time_ns)
{
    const uint64_t whole_ms = time_ns / SIM_MS;
    return (double)whole_ms / 1e3;
}

/* Any system may meet these. Each has the name of a family for --survives. */
static const struct {
    uint32_t kind;
    const char *family;
} common_faults[] = {{SIM_FAULT_CRASH, "crash"}, {SIM_FAULT_KILL, "kill"},
                     {SIM_FAULT_PAUSE, "pause"}, {SIM_FAULT_PARTITION, "partition"},
                     {SIM_FAULT_LINK, "delay"},  {SIM_FAULT_DISK, "disk_slow"}};

/* The scenario may rule out all variants that have the check. */
static bool is_declared(const struct hunt_system *system, uint32_t group, uint32_t check)
{
    const struct sim_plan *plan = &system->stated.plan;
    const bool exists =
        check < SIM_CHECK_COUNT ||
        (check >= SIM_CHECKS_OF_KIND &&
         check - SIM_CHECKS_OF_KIND < sim_plan_group_kind(plan, group)->check_count);
    if (!exists || tree_get(system->tree, "checks")) {
        return false;
    }
    const char *name = sim_check_info(plan, group, check).name;
    return declaration_lists(system->declared[group], "checks", name) ||
           declaration_lists(system->declared[group], "safe_checks", name);
}

/* "faults" and "checks" map names to numbers of seeds; the keys with "never" are lists. */
static void add_exercised(cJSON *object, const struct hunt *h)
{
    const struct hunt_tally *tally = &h->search.tally;
    const struct sim_plan *plan = &h->system.stated.plan;
    cJSON *faults = tree_object(object, "faults");
    cJSON *checks = tree_object(object, "checks");
    cJSON *never_tested = tree_array(object, "never_tested");
    cJSON *never_sent = tree_array(object, "never_sent");
    for (uint32_t kind = 0; kind < SIM_FAULT_KIND_COUNT; kind++) {
        if (tally->faults[kind] > 0) {
            result_json_u64(faults, sim_fault_kind_name(kind), tally->faults[kind]);
        }
    }
    cJSON *never_struck = tree_array(object, "never_struck");
    for (size_t i = 0; i < sizeof common_faults / sizeof *common_faults; i++) {
        if (tally->faults[common_faults[i].kind] == 0) {
            (void)cJSON_AddItemToArray(never_struck, cJSON_CreateString(common_faults[i].family));
        }
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        for (uint32_t c = 0; c < HUNT_CHECKS_MAX; c++) {
            if (tally->checks_tested[g][c] > 0) {
                result_json_u64(checks, sim_check_name(plan, g, c).text,
                                tally->checks_tested[g][c]);
            } else if (tally->checks_on[g][c] > 0 || is_declared(&h->system, g, c)) {
                (void)cJSON_AddItemToArray(never_tested,
                                           cJSON_CreateString(sim_check_name(plan, g, c).text));
            }
        }
        const struct sim_node_kind *kind = sim_plan_group_kind(plan, g);
        /* The messages of real programs are only bytes to us. */
        const char *const *names = kind->stopped ? NULL : kind->message_names;
        for (uint32_t m = 0; names && m < SIM_MESSAGE_SHARED && names[m]; m++) {
            if (!tally->sent[g][m]) {
                (void)cJSON_AddItemToArray(never_sent, cJSON_CreateString(names[m]));
            }
        }
    }
}

/* ---- Text ------------------------------------------------------------------------------------ */

static void print_list(const char *heading, const cJSON *list)
{
    size_t column = LINE_WIDTH;
    if (!list || !list->child) {
        return;
    }
    (void)printf("%s", heading);
    for (const cJSON *item = list->child; item; item = item->next) {
        char text[200] = "";
        char *number = item->string ? cJSON_PrintUnformatted(item) : NULL;
        SIM_APPEND(text, "%s%s%s%s", item->string ? item->string : item->valuestring,
                   number ? " " : "", number ? number : "", item->next ? "," : "");
        cJSON_free(number);
        const bool wraps = column + 1 + strlen(text) > LINE_WIDTH;
        (void)printf("%s%s", wraps ? "\n  " : " ", text);
        column = (wraps ? 2 : column + 1) + strlen(text);
    }
    (void)printf("\n");
}

void hunt_report_traffic(const struct hunt_system *system)
{
    const struct traffic *t = &system->traffic;
    const struct sim_plan_node *nodes = system->stated.plan.nodes;
    char times[2][32];
    scenario_print_notes(&system->stated, stdout);
    (void)printf("Without faults, the test passes in %s, after a set-up of %s.\n",
                 story_time(t->length_ns, times[0]), story_time(t->set_up_ns, times[1]));
    if (traffic_deadline_ns(t) && !tree_get(system->tree, "duration")) {
        (void)printf("Faults end after %s, so that it can check the recovery.\n",
                     story_time(traffic_deadline_ns(t), times[0]));
    }
    cJSON *pairs = cJSON_CreateObject();
    for (size_t i = 0; i < t->count; i++) {
        char pair[2 * SIM_NAME_MAX + 8] = "";
        SIM_APPEND(pair, "%s -> %s", nodes[t->moments[i].from].name, nodes[t->moments[i].to].name);
        const cJSON *count = tree_get(pairs, pair);
        if (!t->moments[i].is_reply) {
            tree_set(pairs, pair, cJSON_CreateNumber(count ? count->valueint + 1 : 1));
        }
    }
    print_list("Requests", pairs);
    cJSON_Delete(pairs);
}

static const char *replay_line(const struct hunt_finding *f)
{
    return shell_line((const char *[]){"run", f->shrunk[0] ? f->shrunk : f->test, NULL}, NULL, 0);
}

static void print_mildest(const cJSON *faults)
{
    const cJSON *fault;
    cJSON_ArrayForEach(fault, faults)
    {
        char text[SIM_DETAIL_MAX] = "";
        mild_describe(fault, text, sizeof text);
        (void)printf("  %-12s %s\n", fault == faults->child ? "fault" : "and", text);
    }
    if (cJSON_GetArraySize(faults) == 0) {
        (void)printf(
            "  fault        none is needed: the test is flaky, and fails with this seed\n");
    }
}

static void print_finding(const struct hunt_cause *cause, const struct hunt_finding *f)
{
    const struct hunt_outcome *o = &cause->first;
    const struct lasting *l = &f->lasting;
    (void)printf(
        "\n%s%s %s%s in %" PRIu64 " seed%s, first in seed %" PRIu64 " after %.2f cpu s\n  %s\n",
        COLOUR_BOLD, o->failure.check.text, sim_verdict_name(o->failure.verdict), COLOUR_OFF,
        cause->count, SIM_PLURAL(cause->count), o->seed, seconds(o->cpu_ns), o->failure.detail);
    if (l->mildest) {
        print_mildest(tree_get(l->mildest, "faults"));
    }
    if (l->is_unproven) {
        (void)printf("  not tried    whether it fails with fewer faults or none; raise --budget\n");
    }
    (void)printf("  test         %s runs %" PRIu64 " seed%s", f->test, l->seeds,
                 SIM_PLURAL(l->seeds));
    if (l->runs > 0) {
        (void)printf("; with the bug, %" PRIu64 " of %" PRIu64 " failed", l->hits, l->runs);
    }
    (void)printf("%s\n",
                 l->reliable || l->is_widened ? "" : "; it may miss the bug after other changes");
    const char *const files[][2] = {
        {"shrunk", f->shrunk}, {"explanation", f->explanation}, {"page", f->page}};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (files[i][1][0]) {
            (void)printf("  %-12s %s\n", files[i][0], files[i][1]);
        }
    }
    if (l->mildest) {
        (void)printf("  replay       %s\n  if no bug    --accept", replay_line(f));
        shell_put_word(o->failure.detail, stdout);
        (void)printf("\n");
    }
}

static void print_skipped(const struct hunt_search *s, enum hunt_end end, const char *what)
{
    if (s->counts[end] > 0) {
        (void)printf("%" PRIu64 " seed%s %s. The first is %" PRIu64 ": %s\n", s->counts[end],
                     s->counts[end] == 1 ? " was" : "s were", what, s->firsts[end].seed,
                     s->firsts[end].failure.detail);
    }
}

void hunt_report_text(const struct hunt *h)
{
    const struct hunt_search *s = &h->search;
    gaps_print(&s->gaps, stdout);
    for (uint32_t i = 0; i < s->cause_count; i++) {
        print_finding(&s->causes[i], &h->findings[i]);
    }
    if (s->cause_count == 0) {
        cJSON *exercised = cJSON_CreateObject();
        add_exercised(exercised, h);
        print_list("Seeds with each fault", tree_get(exercised, "faults"));
        print_list("Seeds that tested each check", tree_get(exercised, "checks"));
        print_list(
            h->system.wishes
                ? "Faults that never struck; see --for, --faults and --survives"
                : "Faults that never struck; --survives adds those that your system survives",
            tree_get(exercised, "never_struck"));
        print_list("Checks that were never tested", tree_get(exercised, "never_tested"));
        print_list("Messages that were never sent", tree_get(exercised, "never_sent"));
        cJSON_Delete(exercised);
    }
    (void)printf("\n");
    departures_print(&s->departures, stdout);
    print_skipped(s, HUNT_CUT_SHORT, "cut short");
    if (h->cut_short[0]) {
        (void)printf("  scenario     %s\n", h->cut_short);
    }
    print_skipped(s, HUNT_REFUSED, "skipped, because the draw contradicts the scenario");
    (void)printf("%s%" PRIu32 " finding%s in %" PRIu64 " seed%s and %.1f cpu s. %s in %" PRIu64
                 " of them.\n",
                 interrupted()                             ? "Stopped: "
                 : !s->gaps.inconclusive || s->cause_count ? ""
                                                           : "Inconclusive: ",
                 s->cause_count, SIM_PLURAL(s->cause_count), (uint64_t)s->tally.seeds,
                 SIM_PLURAL(s->tally.seeds), seconds(s->tally.cpu_ns),
                 h->system.wishes ? "The test passed despite faults" : "Operations succeeded",
                 (uint64_t)(h->system.wishes ? s->tally.survived : s->tally.served));
    if (s->cause_count > 0) {
        const char *const words[] = {"test", h->out, NULL};
        (void)printf("Run the tests: %s\n", shell_line(words, NULL, 0));
    }
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static cJSON *finding_json(const struct hunt_cause *cause, const struct hunt_finding *f)
{
    cJSON *row = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(row, "check", cause->first.failure.check.text);
    (void)cJSON_AddStringToObject(row, "verdict", sim_verdict_name(cause->first.failure.verdict));
    (void)cJSON_AddStringToObject(row, "detail", cause->first.failure.detail);
    result_json_seed(row, "seed", cause->first.seed);
    result_json_u64(row, "seeds", cause->count);
    (void)cJSON_AddNumberToObject(row, "cpu_s", seconds(cause->first.cpu_ns));
    result_json_text(row, "test", f->test);
    result_json_u64(row, "test_seeds", f->lasting.seeds);
    (void)cJSON_AddBoolToObject(row, "reliable", f->lasting.reliable);
    result_json_text(row, "shrunk", f->shrunk);
    result_json_text(row, "explanation", f->explanation);
    result_json_text(row, "page", f->page);
    if (f->lasting.mildest) {
        tree_set(row, "faults", cJSON_Duplicate(tree_array(f->lasting.mildest, "faults"), true));
        result_json_text(row, "replay", replay_line(f));
    }
    return row;
}

static void add_skipped(cJSON *object, const char *key, const struct hunt_search *s,
                        enum hunt_end end)
{
    cJSON *row = tree_object(object, key);
    result_json_u64(row, "seeds", s->counts[end]);
    if (s->counts[end] > 0) {
        result_json_seed(row, "seed", s->firsts[end].seed);
        (void)cJSON_AddStringToObject(row, "detail", s->firsts[end].failure.detail);
    }
}

bool hunt_report_json(const struct hunt *h)
{
    const struct hunt_search *s = &h->search;
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(object, "scenario", h->file);
    result_json_seed(object, "first_seed", s->first_seed);
    result_json_u64(object, "seeds", s->tally.seeds);
    result_json_u64(object, "seeds_answered", s->tally.served);
    (void)cJSON_AddNumberToObject(object, "cpu_s", seconds(s->tally.cpu_ns));
    (void)cJSON_AddBoolToObject(object, "stopped", interrupted());
    if (h->system.wishes) {
        result_json_u64(object, "seeds_survived", s->tally.survived);
        result_json_u64(object, "seeds_accepted", s->tally.accepted);
    }
    result_json_warnings(object, &h->system.stated);
    departures_json(&s->departures, object);
    gaps_json(&s->gaps, object);
    cJSON *findings = tree_array(object, "findings");
    for (uint32_t i = 0; i < s->cause_count; i++) {
        (void)cJSON_AddItemToArray(findings, finding_json(&s->causes[i], &h->findings[i]));
    }
    add_skipped(object, "cut_short", s, HUNT_CUT_SHORT);
    result_json_text(tree_get(object, "cut_short"), "scenario", h->cut_short);
    add_skipped(object, "skipped", s, HUNT_REFUSED);
    add_exercised(object, h);
    return result_json_print(object);
}
