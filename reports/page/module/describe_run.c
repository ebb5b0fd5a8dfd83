/* What is known after a run, in the words of the command line. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "reports/base/printer.h"
#include "reports/base/verdict.h"
#include "reports/page/module/describe.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/evidence.h"
#include "scenarios/src/run/outcome.h"
#include "sim/world/inspect.h"

#define CAUSES_MAX 60 /* The latest ones. */
#define DELIVERIES_MAX 16
#define LISTED_MAX 3

uint64_t *page_staleness(const struct sim_world *world)
{
    size_t count;
    (void)sim_world_history(world, &count);
    uint64_t *stale_ns = calloc(count + 1, sizeof *stale_ns);
    if (stale_ns) {
        sim_inspect_stale_reads(world, stale_ns);
    }
    return stale_ns;
}

static bool has_stale_read(const struct sim_world *world, uint32_t group)
{
    size_t count;
    const struct sim_history_row *rows = sim_world_history(world, &count);
    uint64_t *stale_ns = page_staleness(world);
    bool found = false;
    for (size_t i = 0; stale_ns && i < count; i++) {
        found |= stale_ns[i] && rows[i].group == group;
    }
    free(stale_ns);
    return found;
}

/* The key of the bound's measure in "metrics", and what it demands. */
static void add_bound(cJSON *row, const struct sim_plan *plan, const struct sim_plan_check *c)
{
    const struct sim_measure own = sim_check_measure(c->group, c->check);
    const struct sim_measure listed = sim_measure_at(plan, sim_measure_number(plan, &own));
    cJSON *limit = cJSON_AddObjectToObject(row, "limit");
    cJSON_AddStringToObject(limit, "measure", sim_measure_name(plan, &listed, true).text);
    result_json_u64(limit, "relation", c->bound.relation);
    result_json_u64(limit, "value", c->bound.value);
    result_json_u64(limit, "high", c->bound.high);
}

cJSON *page_describe_result(const struct scenario *scenario, const struct sim_world *world)
{
    struct gaps gaps = {0};
    if (sim_world_has_ended(world)) {
        evidence_gaps_of_run(scenario, world, &gaps);
    }
    cJSON *result = result_json_run(scenario, world, 0, outcome_met(world) && !gaps.inconclusive);
    gaps_json(&gaps, result);
    char text[24]; /* JavaScript's numbers have 53 bits. */
    (void)snprintf(text, sizeof text, "%" PRIu64, sim_world_seed(world));
    cJSON_ReplaceItemInObject(result, "seed", cJSON_CreateString(text));
    cJSON_AddBoolToObject(result, "atEventLimit",
                          sim_world_was_cut_short(world) &&
                              sim_world_events(world) >= scenario->plan.max_events);
    const cJSON *checks = cJSON_GetObjectItem(result, "checks");
    for (uint32_t i = 0; i < scenario->plan.check_count; i++) {
        const struct sim_plan_check *c = &scenario->plan.checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        cJSON *row = cJSON_GetArrayItem(checks, (int)i);
        cJSON_AddNumberToObject(row, "id", (double)recording_check_id(c));
        cJSON_AddNumberToObject(
            row, "packed", (double)recording_pack_verdict(c, state->verdict, state->exercised));
        if (sim_check_is_bound(c->check)) {
            add_bound(row, &scenario->plan, c);
        } else if (state->violated && c->check == SIM_CHECK_LINEARIZABLE) {
            cJSON_AddBoolToObject(row, "stale", has_stale_read(world, c->group));
        }
    }
    size_t count;
    const uint64_t *hashes = sim_world_checkpoints(world, &count);
    cJSON *checkpoints = cJSON_AddArrayToObject(result, "checkpoints");
    for (size_t i = 0; checkpoints && i < count; i++) {
        cJSON *row = result_json_row(checkpoints);
        result_json_u64(row, "event", (i + 1) * SIM_CHECKPOINT_EVERY);
        result_json_hash(row, "hash", hashes[i]);
    }
    return result;
}

/* ---- Operations ----------------------------------------------------------------------------- */

static void say_operand(struct page_operation *words, const char *name, uint64_t value)
{
    const char *blank = words->operands[0] ? " " : "";
    if (name && strcmp(name, "key") == 0) {
        SIM_APPEND(words->operands, "%sk%" PRIu64, blank, value);
    } else if (name) {
        SIM_APPEND(words->operands, "%s%s %" PRIu64, blank, strcmp(name, "value") == 0 ? "=" : name,
                   value);
    }
}

struct page_operation page_operation_words(const struct sim_node_kind *kind,
                                           const struct sim_operation *o)
{
    struct page_operation words = {.name = o->function == SIM_TXN ? "txn" : ""};
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(o, i, &part); i++) {
        const struct sim_operation_type *type = sim_operation_type(kind, part.function);
        if (!type) {
            continue;
        }
        if (*words.name) {
            SIM_APPEND(words.operands, "%s%s", i > 0 ? ", " : "", type->name);
        } else {
            words.name = type->name;
        }
        say_operand(&words, type->key.name, part.key);
        say_operand(&words, type->expected.name, o->expected);
        say_operand(&words, type->value.name, part.value);
    }
    return words;
}

/* Of a long list only its length. */
static void say_result(struct page_operation *words, const struct sim_history_row *row, bool list)
{
    if (!list || row->word_count > LISTED_MAX) {
        SIM_APPEND(words->result, "%" PRIu64 "%s", row->result, list ? " elements" : "");
        return;
    }
    SIM_APPEND(words->result, "[");
    for (uint32_t i = 0; i < row->word_count; i++) {
        SIM_APPEND(words->result, "%s%" PRIu64, i > 0 ? ", " : "", row->words[i]);
    }
    SIM_APPEND(words->result, "]");
}

static void add_operations(struct page_trace *trace, const struct sim_world *world)
{
    size_t count;
    const struct sim_history_row *rows = sim_world_history(world, &count);
    uint64_t *stale = page_staleness(world);
    if (!stale) {
        trace->operations.out_of_memory = true;
        return;
    }
    for (size_t i = 0; i < count; i++) {
        const struct sim_operation *o = &rows[i].operation;
        const struct sim_node_kind *kind =
            sim_plan_group_kind(sim_world_plan(world), rows[i].group);
        const struct sim_operation_type *type = sim_operation_type(kind, o->function);
        struct page_operation words = page_operation_words(kind, o);
        if (rows[i].outcome == SIM_OUTCOME_OK && type->result && o->function != SIM_TXN) {
            say_result(&words, &rows[i], type->list);
        }
        struct sim_history_row row = rows[i];
        if (row.outcome == SIM_OUTCOME_FAIL && kind->fails_when_unable) {
            row.server = SIM_NOBODY; /* The page takes a failure with a server for an answer. */
        }
        page_trace_add_operation(trace, &row, sim_operation_reads(kind, o), stale[i], &words);
    }
    free(stale);
}

/* ---- Sentences ------------------------------------------------------------------------------ */

static void add_part(cJSON *parts, const char *text, size_t length)
{
    char *part = strndup(text, length);
    cJSON_AddItemToArray(parts, cJSON_CreateString(part ? part : ""));
    free(part);
}

/* The first line of the answer, or else of the headline, cut at the marks around its numbers. */
static void add_sentence(cJSON *parts, const char *answer, const struct sim_world *world)
{
    char *text = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&text, &size);
    if (!stream) {
        return;
    }
    if (answer) {
        story_answer(answer, world, stream);
    } else {
        story_headline(world, stream);
    }
    for (const char *at = fclose(stream) == 0 && size > 0 ? text : NULL; at;) {
        const size_t length = strcspn(at, "\n" COLOUR_MARK);
        add_part(parts, at, length);
        at = at[length] == *COLOUR_MARK ? at + length + strlen(COLOUR_OFF) : NULL;
    }
    free(text);
}

static void add_answer(cJSON *object, const char *answer, const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    add_sentence(cJSON_AddArrayToObject(object, "parts"), answer, world);
    cJSON *names = cJSON_AddArrayToObject(object, "measures");
    for (size_t i = 0, count = sim_measure_count(plan); i < count; i++) {
        const struct sim_measure measure = sim_measure_at(plan, i);
        char gap[sizeof(struct sim_measure_name) + 2] = "";
        SIM_APPEND(gap, "{%s}", sim_measure_name(plan, &measure, false).text);
        if (strstr(answer, gap)) {
            cJSON_AddItemToArray(names,
                                 cJSON_CreateString(sim_measure_name(plan, &measure, true).text));
        }
    }
}

static void add_story(cJSON *head, const struct story *story)
{
    cJSON *lines = cJSON_AddArrayToObject(head, "story");
    for (size_t i = 0; i < story->line_count; i++) {
        cJSON *row = result_json_row(lines);
        result_json_u64(row, "timeNs", story->lines[i].time_ns);
        cJSON_AddStringToObject(row, "text", story_line_text(&story->lines[i], "; ").text);
    }
}

static void add_outages(cJSON *head, const struct sim_world *world)
{
    size_t count;
    const struct sim_outage *outages = sim_world_outages(world, &count);
    cJSON *array = cJSON_AddArrayToObject(head, "outages");
    for (size_t i = 0; i < count; i++) {
        const struct sim_outage *o = &outages[i];
        if (o->clients.scope != SIM_OF_ZONE && o->clients.scope != SIM_OF_WORKLOAD) {
            cJSON *row = result_json_row(array);
            result_json_u64(row, "fromNs", o->from_ns);
            result_json_u64(row, "untilNs", o->until_ns);
            result_json_u64(row, "group", o->group);
            cJSON_AddBoolToObject(row, "reads", o->reads);
        }
    }
}

void page_describe_run(struct page_trace *trace, const struct scenario *scenario,
                       const struct story *story, const struct sim_world *world)
{
    add_sentence(cJSON_AddArrayToObject(trace->head, "summary"), NULL, world);
    if (scenario->answer) {
        add_answer(cJSON_AddObjectToObject(trace->head, "answer"), scenario->answer, world);
    }
    add_story(trace->head, story);
    add_outages(trace->head, world);
    add_operations(trace, world);
}

void page_describe_causes(cJSON *violation, struct explain *explain)
{
    const struct explain_line *lines;
    size_t count;
    if (explain_causes(explain, &lines, &count) != SIM_OK) {
        return;
    }
    cJSON *causes = cJSON_AddArrayToObject(violation, "causes");
    for (size_t i = count > CAUSES_MAX ? count - CAUSES_MAX : 0; i < count; i++) {
        uint64_t events[DELIVERIES_MAX];
        cJSON *row = result_json_row(causes);
        cJSON_AddNumberToObject(row, "timeNs", (double)lines[i].time_ns);
        cJSON_AddNumberToObject(row, "node", (int32_t)lines[i].node);
        cJSON *parts = cJSON_AddArrayToObject(row, "parts");
        for (size_t k = 0, from = 0; k <= lines[i].mark_count; k++) {
            const size_t to = k < lines[i].mark_count ? lines[i].marks[k] : strlen(lines[i].words);
            add_part(parts, lines[i].words + from, to - from);
            from = to;
        }
        cJSON *deliveries = cJSON_AddArrayToObject(row, "deliveries");
        for (size_t k = explain_deliveries(explain, &lines[i], events, DELIVERIES_MAX); k-- > 0;) {
            cJSON_AddItemToArray(deliveries, cJSON_CreateNumber((double)events[k]));
        }
    }
}
