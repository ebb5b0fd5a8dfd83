#include "cli/sweep/sweep_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/shell_word.h"
#include "cli/sweep/tally.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/output/output.h"
#include "reports/story/result_json.h"
#include "scenarios/src/text/utf8.h"
#include "sim/base/text.h"

#define LINES_PER_CAUSE 5

/* The command line that repeats a seed. */
static const char *sweep_report_line(const struct sweep_report *report, uint64_t seed)
{
    char number[24];
    (void)snprintf(number, sizeof number, "%" PRIu64, seed);
    const char *const words[] = {"run", report->request->scenario->file, "--seed", number, NULL};
    return shell_line(words, report->sets->items, report->sets->count);
}

static const char *verdict_of(const struct sweep_outcome *o)
{
    return o->impossible ? "impossible"
           : o->signal   ? "worker died"
                         : sim_verdict_name(o->verdicts[o->finding].verdict);
}

static uint32_t check_count(const struct sweep_report *report)
{
    return report->request->scenario->plan.check_count;
}

static struct sim_check_name name_of(const struct sweep_report *report, uint32_t place)
{
    const struct sim_plan *plan = &report->request->scenario->plan;
    return sim_check_name(plan, plan->checks[place].group, plan->checks[place].check);
}

static struct sim_check_name check_of(const struct sweep_report *report,
                                      const struct sweep_outcome *o)
{
    return o->impossible ? (struct sim_check_name){"run"}
           : o->signal   ? (struct sim_check_name){"crash_free"}
                         : name_of(report, o->finding);
}

/* What the scenario expects of the check that a failure is about; "" if nothing, or if it is
 * met. */
static const char *expected_of(const struct sweep_report *report, const struct sweep_outcome *o)
{
    return o->met || o->impossible || o->signal
               ? ""
               : sim_expected_name(report->request->scenario->plan.checks[o->finding].expected);
}

static bool is_sometimes(const struct sweep_report *report, uint32_t place)
{
    return report->request->scenario->plan.checks[place].expected == SIM_EXPECT_SOMETIMES;
}

/* Was the check expected to be violated, but no seed violated it? */
static bool is_missing(const struct sweep_report *report, uint32_t place)
{
    return is_sometimes(report, place) && report->result->checks[place].violated == 0;
}

static const char missing_words[] = "expected to be violated in some seed, but never was";

/* A seed without verdicts has its cause in `detail`. */
static bool same_cause(const struct sweep_outcome *a, const struct sweep_outcome *b)
{
    return a->impossible == b->impossible && outcome_same_failure(&a->failure, &b->failure);
}

/* Is this a finding besides the first? Verdicts that a limit left unknown are not. */
static bool is_other(const struct sweep_outcome *o, uint32_t place)
{
    const struct sweep_verdict *v = &o->verdicts[place];
    return place != o->finding && v->finding &&
           (o->limit == SIM_LIMIT_NONE || v->verdict != SIM_UNKNOWN);
}

/* The other failures of that seed, which mostly have the same cause: "linearizable violated,
 * convergence stuck"; "" if nothing did. */
static const char *name_others(const struct sweep_report *report, const struct sweep_outcome *o,
                               char *text, size_t size_bytes)
{
    text[0] = '\0';
    for (uint32_t i = 0; i < check_count(report); i++) {
        if (is_other(o, i)) {
            sim_append(text, size_bytes, "%s%s %s", *text ? ", " : "", name_of(report, i).text,
                       sim_verdict_name(o->verdicts[i].verdict));
        }
    }
    return text;
}

/* ---- Text --------------------------------------------------------------------------------- */

/* The other checks that failed in the seeds of a cause, and in how many of them. */
static void print_others(const struct sweep_report *report, const struct sweep_outcome *cause,
                         void *stream)
{
    const struct sweep_result *result = report->result;
    const char *before = "  the same seeds also have ";
    for (uint32_t c = 0; c < check_count(report); c++) {
        size_t counts[SIM_VERDICT_COUNT] = {0};
        for (size_t i = 0; i < result->finding_count; i++) {
            const struct sweep_outcome *o = result->findings[i];
            if (is_other(o, c) && same_cause(cause, o)) {
                counts[o->verdicts[c].verdict]++;
            }
        }
        for (uint32_t v = 0; v < SIM_VERDICT_COUNT; v++) {
            if (counts[v] > 0) {
                fprintf(stream, "%s%s %s (%zu)", before, name_of(report, c).text,
                        sim_verdict_name(v), counts[v]);
                before = ", ";
            }
        }
    }
    fputs(*before == ',' ? "\n" : "", stream);
}

static void print_cause(const struct sweep_report *report, size_t first, void *stream)
{
    const struct sweep_result *result = report->result;
    const struct sweep_outcome *cause = result->findings[first];
    size_t count = 0;
    for (size_t i = first; i < result->finding_count; i++) {
        count += same_cause(cause, result->findings[i]);
    }
    const char *expected = expected_of(report, cause);
    fprintf(stream, "\n%s%s %s%s%s%s in %zu of %" PRIu64 " seeds, first in seed %" PRIu64 "\n",
            COLOUR_BOLD, check_of(report, cause).text, verdict_of(cause), COLOUR_OFF,
            *expected ? ", expected " : "", expected, count, result->seeds_done, cause->seed);
    if (cause->failure.detail[0]) {
        fprintf(stream, "  %s\n", cause->failure.detail);
    }
    print_others(report, cause, stream);
    size_t shown = 0;
    for (size_t i = first; i < result->finding_count && shown < LINES_PER_CAUSE; i++) {
        if (same_cause(cause, result->findings[i])) {
            fprintf(stream, "  %s\n", sweep_report_line(report, result->findings[i]->seed));
            shown++;
        }
    }
    if (count > shown) {
        fprintf(stream, "  ... and %zu more seeds\n", count - shown);
    }
}

static void print_causes(const struct sweep_report *report, void *stream)
{
    const struct sweep_result *result = report->result;
    for (size_t i = 0; i < result->finding_count; i++) {
        bool seen = false;
        for (size_t j = 0; j < i && !seen; j++) {
            seen = same_cause(result->findings[i], result->findings[j]);
        }
        if (!seen) {
            print_cause(report, i, stream);
        }
    }
    sweep_print_limits(result, "\n", stream);
    for (uint32_t i = 0; i < check_count(report); i++) {
        if (is_missing(report, i)) {
            fprintf(stream, "\n%s was %s\n", name_of(report, i).text, missing_words);
        }
    }
}

/* The demands on all seeds together. */
static void print_over_seeds(const struct sweep_report *report, void *stream)
{
    const struct scenario *scenario = report->request->scenario;
    for (uint32_t i = 0; i < scenario->over_seeds_count; i++) {
        const struct tally_verdict v = tally_judge(report->result->over_seeds, i);
        fprintf(stream, "%s%s%s%s: %s, %s\n", i == 0 ? "\n" : "", v.met ? "" : COLOUR_RED,
                v.met ? "met" : "UNMET", v.met ? "" : COLOUR_OFF, scenario->over_seeds[i].words,
                v.is);
    }
}

/* A check that was never tested has proved nothing, even if it holds in all seeds. */
static void print_tested(const struct sweep_report *report, void *stream)
{
    fprintf(stream, "\nHow often each check was tested\n");
    for (uint32_t i = 0; i < check_count(report); i++) {
        const struct sweep_tally *tally = &report->result->checks[i];
        if (tally->tested > 0) {
            fprintf(stream, "  %-22s %12" PRIu64 " times in %" PRIu32 " of %" PRIu32 " seeds",
                    name_of(report, i).text, tally->exercised, tally->tested, tally->judged);
            fprintf(stream, tally->violated ? "; violated in %" PRIu32 "\n" : "\n",
                    tally->violated);
        } else if (tally->judged > 0) {
            fprintf(stream,
                    "  %-22s %snever tested%s: no run had an event that this check applies to\n",
                    name_of(report, i).text, COLOUR_YELLOW, COLOUR_OFF);
        }
    }
}

void sweep_report_failures(const struct sweep_report *report, void *stream)
{
    print_causes(report, stream);
    if (report->result->finding_count == 0) {
        print_over_seeds(report, stream);
    }
}

void sweep_report_text(const struct sweep_report *report, void *stream)
{
    const struct sweep_result *result = report->result;
    const struct scenario *scenario = report->request->scenario;
    const double seconds = (double)report->wall_ns / 1e9;
    fprintf(stream, "%s\n%s, seeds %" PRIu64 "..%" PRIu64 "\n",
            scenario->title ? scenario->title : scenario->file, scenario->file,
            report->request->first_seed, report->request->last_seed);
    scenario_print_notes(scenario, stream);
    gaps_print(&result->gaps, stream);
    print_causes(report, stream);
    print_over_seeds(report, stream);
    print_tested(report, stream);
    departures_print(&result->departures, stream);
    fprintf(stream,
            "\n%s%" PRIu64 " seeds in %.2f s (%.0f seeds/s, %.2f million events/s), %zu with "
            "violations%s, hash %016" PRIx64 "\n",
            result->interrupted ? "Stopped: " : "", result->seeds_done, seconds,
            (double)result->seeds_done / seconds, (double)result->events / 1e6 / seconds,
            result->finding_count, result->limited ? " or limits" : "", result->hash);
    if (result->seeds_done == result->unrunnable) {
        fputs("No seed ran to its end, so there is no verdict.\n", stream);
        return;
    }
    fprintf(stream, "%s%s\n", evidence_conclusion(result->verdicts_met, &result->gaps),
            result->interrupted ? " in these seeds." : ".");
}

/* ---- JSON --------------------------------------------------------------------------------- */

/* The seeds that broke an expectation, or those that failed as expected. */
static cJSON *findings_json(const struct sweep_report *report, bool met)
{
    cJSON *array = cJSON_CreateArray();
    for (size_t i = 0; i < report->result->finding_count; i++) {
        const struct sweep_outcome *o = report->result->findings[i];
        if (o->met != met) {
            continue;
        }
        cJSON *row = result_json_row(array);
        result_json_seed(row, "seed", o->seed);
        (void)cJSON_AddStringToObject(row, "check", check_of(report, o).text);
        (void)cJSON_AddStringToObject(row, "verdict", verdict_of(o));
        result_json_text(row, "expected", met ? "sometimes" : expected_of(report, o));
        (void)cJSON_AddStringToObject(row, "detail", o->failure.detail);
        result_json_limit(row, o->limit, o->limit_detail);
        cJSON *others = cJSON_AddObjectToObject(row, "others"); /* Check -> verdict. */
        for (uint32_t c = 0; c < check_count(report); c++) {
            if (is_other(o, c)) {
                (void)cJSON_AddStringToObject(others, name_of(report, c).text,
                                              sim_verdict_name(o->verdicts[c].verdict));
            }
        }
        (void)cJSON_AddBoolToObject(row, "met", o->met);
        (void)cJSON_AddStringToObject(row, "replay", sweep_report_line(report, o->seed));
    }
    return array;
}

static void add_seedless(cJSON *failures, const char *check, const char *verdict,
                         const char *expected, const char *detail)
{
    cJSON *row = result_json_row(failures);
    (void)cJSON_AddNullToObject(row, "seed");
    (void)cJSON_AddStringToObject(row, "check", check);
    (void)cJSON_AddStringToObject(row, "verdict", verdict);
    result_json_text(row, "expected", expected);
    (void)cJSON_AddStringToObject(row, "detail", detail);
    (void)cJSON_AddBoolToObject(row, "met", false);
}

/* The number of demands on all seeds together that can be judged. A test that stops at a failure
 * has too few seeds for them. */
static uint32_t over_seeds_judged(const struct sweep_report *report)
{
    const bool ended_early = report->request->until_failure && report->result->finding_count > 0;
    return ended_early ? 0 : report->request->scenario->over_seeds_count;
}

/* Failures without a seed: expected violations that did not occur, and unmet demands. */
static void add_over_seeds(cJSON *object, const struct sweep_report *report, cJSON *failures)
{
    const struct scenario *scenario = report->request->scenario;
    for (uint32_t i = 0; i < check_count(report); i++) {
        if (is_missing(report, i)) {
            add_seedless(failures, name_of(report, i).text, "never violated", "sometimes",
                         missing_words);
        }
    }
    cJSON *array = cJSON_AddArrayToObject(object, "over_seeds");
    for (uint32_t i = 0; i < over_seeds_judged(report); i++) {
        const struct tally_verdict v = tally_judge(report->result->over_seeds, i);
        (void)cJSON_AddItemToArray(array, tally_json(scenario->over_seeds[i].words, &v));
        if (!v.met) {
            add_seedless(failures, scenario->over_seeds[i].name, "violated",
                         scenario->over_seeds[i].words, v.is);
        }
    }
}

/* All checks with a verdict, and separately the names of those never tested. */
static void add_tested(cJSON *object, const struct sweep_report *report)
{
    cJSON *checks = cJSON_AddArrayToObject(object, "checks");
    cJSON *never = cJSON_AddArrayToObject(object, "never_tested");
    for (uint32_t i = 0; i < check_count(report); i++) {
        const struct sweep_tally *tally = &report->result->checks[i];
        const struct sim_check_name name = name_of(report, i);
        if (tally->judged == 0) {
            continue;
        }
        cJSON *row = result_json_row(checks);
        (void)cJSON_AddStringToObject(row, "name", name.text);
        result_json_u64(row, "exercised", tally->exercised);
        result_json_u64(row, "seeds_tested", tally->tested);
        result_json_u64(row, "seeds_violated", tally->violated);
        if (tally->tested == 0) {
            (void)cJSON_AddItemToArray(never, cJSON_CreateString(name.text));
        }
    }
}

cJSON *sweep_report_object(const struct sweep_report *report)
{
    const struct sweep_result *result = report->result;
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(object, "scenario", report->request->scenario->file);
    result_json_warnings(object, report->request->scenario);
    result_json_u64(object, "seeds", result->seeds_done);
    result_json_seed(object, "first_seed", report->request->first_seed);
    result_json_seed(object, "last_seed", report->request->last_seed);
    (void)cJSON_AddBoolToObject(object, "met", result->met);
    (void)cJSON_AddBoolToObject(object, "stopped", result->interrupted);
    (void)cJSON_AddBoolToObject(object, "interrupted", result->interrupted); /* Its first name. */
    departures_json(&result->departures, object);
    gaps_json(&result->gaps, object);
    cJSON *failures = findings_json(report, false);
    add_over_seeds(object, report, failures);
    (void)cJSON_AddItemToObject(object, "failures", failures);
    (void)cJSON_AddItemToObject(object, "expected_failures", findings_json(report, true));
    add_tested(object, report);
    result_json_hash(object, "hash", result->hash);
    result_json_u64(object, "limited_seeds", result->limited);
    result_json_u64(object, "events", result->events);
    result_json_u64(object, "wall_ns", report->wall_ns);
    return object;
}

/* ---- JUnit -------------------------------------------------------------------------------- */

/* Bytes of the character that `text` begins with; 0: it is none, or not one of XML 1.0. */
static size_t xml_character(const char *text)
{
    uint32_t code;
    const size_t length = utf8_character(text, &code);
    const bool allowed =
        (code >= ' ' || code == '\t' || code == '\n') && code != 0xfffe && code != 0xffff;
    return allowed ? length : 0;
}

/* File names may hold any byte: characters that XML does not allow become U+FFFD. */
static void put_xml(FILE *out, const char *text)
{
    static const char *const escapes[128] = {
        ['<'] = "&lt;", ['>'] = "&gt;", ['&'] = "&amp;", ['"'] = "&quot;"};
    while (*text) {
        const size_t length = xml_character(text);
        if (length == 1 && escapes[(size_t)*text]) {
            fputs(escapes[(size_t)*text], out);
        } else if (length > 0) {
            (void)fwrite(text, 1, length, out);
        } else {
            fputs(UTF8_REPLACEMENT, out);
        }
        text += length > 0 ? length : 1;
    }
}

/* Begin a testcase, up to the end of its name. */
static void put_case(const struct sweep_report *report, FILE *out, const char *name)
{
    fputs("    <testcase classname=\"", out);
    put_xml(out, report->request->scenario->file);
    fputs("\" name=\"", out);
    put_xml(out, name);
    fputc('"', out);
}

static void put_failure(const struct sweep_report *report, const struct sweep_outcome *o, FILE *out)
{
    char text[1024];
    (void)snprintf(text, sizeof text, "seed %" PRIu64, o->seed);
    put_case(report, out, text);
    fprintf(out, "><failure message=\"%s %s", check_of(report, o).text, verdict_of(o));
    const char *expected = expected_of(report, o);
    fprintf(out, "%s%s", *expected ? ", expected " : "", expected);
    if (o->failure.quotes && !o->impossible) { /* Reports group by message. */
        fputs(": ", out);
        put_xml(out, o->failure.detail + o->reason_at);
    }
    if (*name_others(report, o, text, sizeof text)) {
        fprintf(out, "; also %s", text);
    }
    fputs("\">", out);
    put_xml(out, o->failure.detail);
    fputs("\n", out);
    put_xml(out, sweep_report_line(report, o->seed));
    fputs("</failure></testcase>\n", out);
}

/* A testcase that passes if `failure` is NULL. */
static void put_judged(const struct sweep_report *report, const char *name, const char *failure,
                       FILE *out)
{
    put_case(report, out, name);
    if (failure) {
        fputs("><failure message=\"", out);
        put_xml(out, failure);
    }
    fputs(failure ? "\"/></testcase>\n" : "/>\n", out);
}

/* For a check that is expected to be violated in some seed. */
static void put_sometimes(const struct sweep_report *report, uint32_t place, FILE *out)
{
    const struct sim_check_name check = name_of(report, place);
    char name[sizeof check.text + 30];
    char failure[sizeof check.text + sizeof missing_words + 5];
    (void)snprintf(name, sizeof name, "%s is violated sometimes", check.text);
    (void)snprintf(failure, sizeof failure, "%s was %s", check.text, missing_words);
    put_judged(report, name, is_missing(report, place) ? failure : NULL, out);
}

/* One testcase for each seed that breaks an expectation, one for any other seeds, and one for each
 * check that is expected to be violated sometimes. Their names are the same in every run. */
void sweep_report_suite(const struct sweep_report *report, void *out)
{
    const struct sweep_result *result = report->result;
    const bool stopped = result->interrupted;
    const uint32_t over_seeds = over_seeds_judged(report);
    size_t failures = 0, missing = 0, sometimes = 0;
    for (uint32_t i = 0; i < over_seeds; i++) {
        missing += !tally_judge(result->over_seeds, i).met;
    }
    for (size_t i = 0; i < result->finding_count; i++) {
        failures += !result->findings[i]->met;
    }
    for (uint32_t i = 0; i < check_count(report); i++) {
        sometimes += is_sometimes(report, i);
        missing += is_missing(report, i);
    }
    /* Without checks, a seed that reached a limit has no finding. */
    const bool limited = check_count(report) == 0 && result->limited > 0;
    const bool others = result->seeds_done > failures + (limited ? result->limited : 0);
    const bool inconclusive = result->verdicts_met && result->gaps.inconclusive;
    fputs("  <testsuite name=\"", out);
    put_xml(out, report->request->scenario->file);
    fprintf(out, "\" tests=\"%zu\" failures=\"%zu\" errors=\"%d\" time=\"%.3f\">\n",
            failures + sometimes + over_seeds + stopped + others + limited + inconclusive,
            failures + missing + limited + inconclusive, stopped, (double)report->wall_ns / 1e9);
    if (others) {
        put_judged(report, "other seeds", NULL, out);
    }
    for (size_t i = 0; i < result->finding_count; i++) {
        if (!result->findings[i]->met) {
            put_failure(report, result->findings[i], out);
        }
    }
    for (uint32_t i = 0; i < check_count(report); i++) {
        if (is_sometimes(report, i)) {
            put_sometimes(report, i, out);
        }
    }
    for (uint32_t i = 0; i < over_seeds; i++) {
        const struct tally_verdict v = tally_judge(result->over_seeds, i);
        put_judged(report, report->request->scenario->over_seeds[i].words, v.met ? NULL : v.is,
                   out);
    }
    if (limited) {
        put_judged(report, "no seed reaches a limit", result->limit_detail, out);
    }
    if (inconclusive) {
        put_judged(report, "the scenario is fully tested", result->gaps.items[0].text, out);
    }
    if (stopped) {
        put_case(report, out, "all seeds");
        fprintf(out, "><error message=\"stopped after %" PRIu64 " seeds\"/></testcase>\n",
                result->seeds_done);
    }
    fputs("  </testsuite>\n", out);
}

bool sweep_report_junit(const struct sweep_report *report, const char *file)
{
    struct output output;
    if (!output_open(&output, file, OUTPUT_TEXT)) {
        return false;
    }
    fputs(SWEEP_JUNIT_BEGIN, output.stream);
    sweep_report_suite(report, output.stream);
    fputs(SWEEP_JUNIT_END, output.stream);
    if (report->result->interrupted && output.partial) {
        errors_note("the report of these seeds is in %s", output.partial);
    }
    return report->result->interrupted ? output_finish_partial(&output) : output_finish(&output);
}
