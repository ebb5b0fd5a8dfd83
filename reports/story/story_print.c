/* Print the result of a run. */
#include <inttypes.h>
#include <stdio.h>

#include "reports/base/printer.h"
#include "reports/story/story.h"
#include "scenarios/src/run/outcome.h"
#include "sim/check/figure.h"

/* A long story is reduced to its beginning and its end, unless `verbose` is set. */
#define LINES_SHOWN 14
#define DETAIL_LINE_MAX 160 /* A longer detail is wrapped */
#define DETAIL_WIDTH 84     /* to this width. */

const char *story_time(uint64_t time_ns, char *text)
{
    return sim_measure_text(time_ns, SIM_UNIT_NS, text);
}

static const char *colour_of(uint32_t verdict, bool met)
{
    return !met                      ? COLOUR_RED
           : verdict == SIM_HOLDS    ? COLOUR_GREEN
           : verdict == SIM_VIOLATED ? COLOUR_YELLOW
                                     : "";
}

/* The width of a column with the names of the plan's checks. */
static int widest_name(const struct sim_plan *plan)
{
    size_t width = 22;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const size_t length = strlen(sim_check_name(plan, c->group, c->check).text);
        width = length > width ? length : width;
    }
    return (int)width;
}

void story_detail(const char *detail, void *stream)
{
    const bool wrapped = strlen(detail) > DETAIL_LINE_MAX;
    while (wrapped && strlen(detail) > DETAIL_WIDTH) {
        int end = 0; /* The last blank that fits, preferably after a semicolon. */
        for (int i = 1; i <= DETAIL_WIDTH; i++) {
            end = detail[i] == ' ' && (detail[i - 1] == ';' || !end || detail[end - 1] != ';')
                      ? i
                      : end;
        }
        if (end == 0) {
            break;
        }
        fprintf(stream, "%.*s\n                 ", end, detail);
        detail += end + 1;
    }
    fprintf(stream, "%s\n", detail);
}

static void print_verdict(const struct sim_world *world, const struct sim_plan_check *c,
                          const struct sim_check_state *state, int width, void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    char when[32];
    const bool met = outcome_is_met(world, c);
    const bool limit = sim_check_is_bound(c->check);
    const char *expected =
        *sim_expected_name(c->expected) ? sim_expected_name(c->expected) : "holds";
    fprintf(stream, "  %s%-11s%s  %-*s  ", colour_of(state->verdict, met),
            sim_verdict_name(state->verdict), COLOUR_OFF, width,
            sim_check_name(plan, c->group, c->check).text);
    if (!met && limit && c->expected != SIM_VIOLATED) {
        fputs("UNMET: ", stream);
    } else if (!met) {
        fprintf(stream, "UNMET: expected %s; ", expected);
    } else if (c->expected != SIM_EXPECT_NOTHING && !limit) {
        fputs(c->expected == SIM_EXPECT_SOMETIMES ? "expected in some seeds; " : "as expected; ",
              stream);
    } else if (outcome_expected(world, c) != c->expected) {
        fputs("accepted, see below; ", stream);
    }
    if (limit) {
        fprintf(stream, "%s\n", state->detail);
        return;
    }
    if (state->exercised > 0) {
        fprintf(stream, "tested %" PRIu64 " time%s\n", state->exercised,
                SIM_PLURAL(state->exercised));
    } else {
        fputs("never tested\n", stream);
    }
    if (state->violated) {
        fprintf(stream, "               at %s, event %" PRIu64 ": ", story_time(state->at_ns, when),
                state->event);
        story_detail(state->detail, stream);
    } else if (c->expected == SIM_VIOLATED && state->verdict == SIM_HOLDS) {
        fputs("               The scenario expects a violation, but this seed had none.\n", stream);
    } else if (state->detail[0]) {
        fprintf(stream, "               %s\n", state->detail);
    }
}

/* Does it hold as expected, or was it never tested? Bounds of the scenario are always shown. */
static bool is_ordinary(const struct sim_plan_check *c, const struct sim_check_state *state)
{
    return !sim_check_is_bound(c->check) && outcome_check_met(c->expected, state->verdict) &&
           (state->verdict == SIM_HOLDS || state->verdict == SIM_VACUOUS);
}

/* Unmet expectations come first, then expected findings, accepted ones, and the rest. */
static uint32_t rank_of(const struct sim_world *world, const struct sim_plan_check *c,
                        const struct sim_check_state *state)
{
    return !outcome_is_met(world, c)             ? 0
           : !outcome_is_finding(state->verdict) ? 3
           : c->by_default                       ? 2
                                                 : 1;
}

static void print_verdicts(const struct sim_world *world, bool verbose, bool complete, void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const int width = widest_name(plan);
    /* The reason of unknown verdicts: in a run that was cut short it is the same for all. */
    const char *reason = NULL;
    uint32_t unknown = 0;
    uint32_t holding = 0;
    uint32_t shown = 0;
    bool accepted = false;
    for (uint32_t i = 0; i < 4 * plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i % plan->check_count];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        if (rank_of(world, c, state) != i / plan->check_count) {
            continue;
        }
        accepted |= outcome_expected(world, c) != c->expected;
        if (state->verdict == SIM_UNKNOWN && reason && strcmp(reason, state->detail) == 0) {
            unknown++;
        } else if (verbose || !is_ordinary(c, state)) {
            reason = state->verdict == SIM_UNKNOWN ? state->detail : reason;
            print_verdict(world, c, state, width, stream);
            shown++;
        } else {
            holding += state->verdict == SIM_HOLDS;
        }
    }
    if (unknown > 0) {
        fprintf(stream, "  unknown      %" PRIu32 " more check%s, for the same reason\n", unknown,
                SIM_PLURAL(unknown));
    }
    if (holding > 0) {
        fprintf(stream, "  %s%-11s%s  %" PRIu32 " %scheck%s\n", complete ? COLOUR_GREEN : "",
                complete ? "holds" : "no finding", COLOUR_OFF, holding, shown ? "other " : "",
                SIM_PLURAL(holding));
    }
    bool listed = false;
    for (uint32_t i = 0; !verbose && i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        if (is_ordinary(c, state) && state->verdict == SIM_VACUOUS) {
            fprintf(stream, "%s%s", listed ? ", " : "  vacuous      never tested: ",
                    sim_check_name(plan, c->group, c->check).text);
            listed = true;
        }
    }
    fputs(listed ? "\n" : "", stream);
    if (accepted) {
        fputs(
            "  An accepted violation goes with what the scenario expects. To make it fail the run, "
            "expect that check to hold.\n",
            stream);
    }
    const uint32_t off = outcome_checks_off(plan, NULL, NULL);
    if (off > 0) {
        fprintf(stream,
                "  not checked  %" PRIu32 " default check%s, because the scenario lists its own\n",
                off, SIM_PLURAL(off));
    }
}

/* ", 3 lost", or nothing for 0. */
static void print_count(uint64_t count, const char *words, void *stream)
{
    if (count > 0) {
        fprintf(stream, ", %" PRIu64 " %s", count, words);
    }
}

static void print_operations(const struct sim_metrics *m, uint64_t duration_ns, void *stream)
{
    char text[3][32];
    if (m->operations == 0) {
        return;
    }
    fprintf(stream, "  operations   %" PRIu64 " started, %" PRIu64 " ok (%.1f per second)",
            m->operations, m->operations_ok, (double)m->operations_ok * 1e9 / (double)duration_ns);
    print_count(m->operations_failed, "failed", stream);
    if (m->cas_mismatches > 0) {
        fprintf(stream, " (%" PRIu64 " by a compare-and-set mismatch)", m->cas_mismatches);
    }
    print_count(m->operations_info, "in doubt", stream);
    if (m->attempts != m->operations) {
        fprintf(stream, "; %" PRIu64 " attempt%s", m->attempts, SIM_PLURAL(m->attempts));
    }
    fputs("\n", stream);
    if (m->operations_waiting > 0) {
        fprintf(stream,
                "  waiting      %" PRIu64
                " more never started because all sessions were busy (not in the latency)\n",
                m->operations_waiting);
    }
    if (m->operations_ok > 0) {
        fprintf(stream, "  latency      median %s, p99 %s, max %s\n",
                story_time(m->latency_p50_ns, text[0]), story_time(m->latency_p99_ns, text[1]),
                story_time(m->latency_max_ns, text[2]));
    }
    const uint64_t available[] = {m->write_availability_ppm, m->read_availability_ppm};
    bool listed = false;
    for (int reads = 0; reads < 2; reads++) {
        if (available[reads] != SIM_UNMEASURED) {
            fprintf(stream, "%s %s %s", listed ? "," : "  availability", reads ? "reads" : "writes",
                    sim_measure_text(available[reads], SIM_UNIT_PPM, text[0]));
            listed = true;
        }
    }
    fputs(listed ? "\n" : "", stream);
}

/* Print only numbers that are not 0. */
static void print_others(const struct sim_metrics *m, void *stream)
{
    fprintf(stream, "  messages     %" PRIu64 " sent, %" PRIu64 " delivered", m->messages_sent,
            m->messages_delivered);
    print_count(m->messages_lost, "lost", stream);
    print_count(m->messages_duplicated, "duplicated", stream);
    print_count(m->messages_reordered, "reordered", stream);
    print_count(m->messages_corrupted, "corrupted", stream);
    print_count(m->messages_retransmitted, "retransmitted", stream);
    print_count(m->forged_accepted, "forged and accepted", stream);
    for (uint32_t d = 0; d < SIM_DROP_COUNT; d++) {
        if (m->messages_dropped[d] > 0) {
            fprintf(stream, ", %" PRIu64 " dropped (%s)", m->messages_dropped[d],
                    d == SIM_DROP_DOWN    ? "host down"
                    : d == SIM_DROP_CUT   ? "link cut"
                    : d == SIM_DROP_RESET ? "connection reset"
                                          : sim_drop_name(d));
        }
    }
    fprintf(stream, "\n");
    char text[32];
    if (m->term_max > 0) { /* It may be above 0 although all elections failed. */
        fprintf(stream, "  leadership   %" PRIu64 " leader%s elected, highest term %" PRIu64 "\n",
                m->leader_changes, SIM_PLURAL(m->leader_changes), m->term_max);
    }
    if (m->cost_nano_dollars > 0) {
        fprintf(stream, "  traffic      %.3f MB, costing %.6f dollars\n",
                (double)m->bytes_sent / 1e6, (double)m->cost_nano_dollars / 1e9);
    }
    if (m->queue_delay_max_ns > 0) {
        fprintf(stream, "  bandwidth    max queueing delay %s\n",
                story_time(m->queue_delay_max_ns, text));
    }
    if (m->cpu_busy_ns > 0) {
        fprintf(stream, "  cpu          %s busy in total", story_time(m->cpu_busy_ns, text));
        fprintf(stream, ", max wait %s\n", story_time(m->cpu_delay_max_ns, text));
    }
    if (m->settings_changed > 0) {
        fprintf(stream, "  admins       %" PRIu64 " setting%s changed", m->settings_changed,
                SIM_PLURAL(m->settings_changed));
        print_count(m->settings_overruled, "overruling another admin", stream);
        fputs("\n", stream);
    }
    if (m->clock_error_max_ns > 0) {
        fprintf(stream, "  clocks       max error %s", story_time(m->clock_error_max_ns, text));
        print_count(m->clock_inversions,
                    m->clock_inversions == 1 ? "write timestamped out of order"
                                             : "writes timestamped out of order",
                    stream);
        fputs("\n", stream);
    }
}

/* ---- Figures ------------------------------------------------------------------------------ */

void story_answer(const char *answer, const struct sim_world *world, void *stream)
{
    const char *at = answer;
    const char *open;
    while ((open = strchr(at, '{')) && strchr(open, '}')) {
        char name[sizeof(struct sim_measure_name)];
        char text[32];
        const size_t length = (size_t)(strchr(open, '}') - open) - 1;
        (void)snprintf(name, sizeof name, "%.*s", (int)length, open + 1);
        const struct sim_found found = sim_figure_named(world, name);
        fprintf(stream, "%.*s" COLOUR_BOLD "%s" COLOUR_OFF, (int)(open - at), at,
                found.name ? sim_measure_text(found.value, found.unit, text) : "?");
        at = open + length + 2;
    }
    fprintf(stream, "%s\n", at);
}

/* The measures of the node kinds, except those that the verdicts show with their limits. */
static void print_figures(const struct sim_world *world, const struct sim_metrics *metrics,
                          void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    char text[32];
    for (size_t i = sim_metric_count, count = sim_measure_count(plan); i < count; i++) {
        const struct sim_measure measure = sim_measure_at(plan, i);
        const uint64_t value = measure.figure ? sim_world_measure(world, metrics, &measure) : 0;
        uint32_t group;
        const uint32_t limit = sim_check_of_measure(&measure, &group);
        if (value > 0 && value != SIM_UNMEASURED && !sim_plan_check(plan, group, limit)) {
            fprintf(stream, "  %-28s %s\n", sim_measure_name(plan, &measure, false).text,
                    sim_measure_text(value, sim_measure_info(plan, &measure).unit, text));
        }
    }
}

/* The greatest parts of each breakdown that has several, unless all are 0. */
static void print_parts(const struct sim_world *world, uint32_t group, void *stream)
{
    enum { SHOWN = 8 };
    for (const struct sim_figure_part *p = sim_figure_parts(world, group); p;) {
        const struct sim_figure_part *first = p;
        uint32_t count = 0;
        for (; p && strcmp(p->breakdown, first->breakdown) == 0; p = p->next) {
            count++;
        }
        if (count < 2 || first->value == 0) {
            continue;
        }
        fprintf(stream, "  %-28s of %s:", first->breakdown,
                sim_world_plan(world)->groups[group].name);
        for (uint32_t i = 0; i < count && i < SHOWN; i++, first = first->next) {
            fprintf(stream, "%s %s %" PRIu64, i ? "," : "", first->name, first->value);
        }
        fprintf(stream, count > SHOWN ? ", and %" PRIu32 " more\n" : "\n", count - SHOWN);
    }
}

/* ---- The whole ------------------------------------------------------------------------------ */

struct story_text story_line_text(const struct story_line *line, const char *separator)
{
    struct story_text told = {""};
    char until[32];
    SIM_APPEND(told.text, "%s", line->words);
    if (line->more > 0) {
        SIM_APPEND(told.text, "%s%" PRIu32 " more leadership change%s until %s", separator,
                   line->more, SIM_PLURAL(line->more), story_time(line->until_ns, until));
    }
    return told;
}

/* The first line to show of a long story: the lines lead up to the first violation, or else
 * surround the beginning of the longest outage. */
static size_t first_shown(const struct story *story, const struct sim_world *world)
{
    size_t count;
    const struct sim_outage *outages = sim_world_outages(world, &count);
    struct sim_outage longest = {0};
    for (size_t i = 0; i < count; i++) {
        if (outages[i].until_ns - outages[i].from_ns > longest.until_ns - longest.from_ns) {
            longest = outages[i];
        }
    }
    size_t end = 0;
    for (size_t i = 0; i < story->line_count; i++) {
        if (story->lines[i].record.kind == SIM_REC_VIOLATION) {
            end = i + 3;
            break;
        }
        end = story->lines[i].time_ns <= longest.from_ns ? i + LINES_SHOWN / 2 : end;
    }
    end = end < story->line_count ? end : story->line_count;
    return end > LINES_SHOWN ? end - LINES_SHOWN : 0;
}

static void print_skipped(size_t count, void *stream)
{
    if (count > 0) {
        fprintf(stream, "  %12s  %zu more event%s; --verbose shows them\n", "...", count,
                SIM_PLURAL(count));
    }
}

static void print_lines(const struct story *story, const struct sim_world *world, bool verbose,
                        void *stream)
{
    const bool whole = verbose || story->line_count <= LINES_SHOWN + 2;
    const size_t first = whole ? 0 : first_shown(story, world);
    const size_t end = whole ? story->line_count : first + LINES_SHOWN;
    fputs(story->line_count > 0 ? "Timeline\n" : "", stream);
    print_skipped(first, stream);
    for (size_t i = first; i < end; i++) {
        char text[32];
        fprintf(stream, "  %12s  %s\n", story_time(story->lines[i].time_ns, text),
                story_line_text(&story->lines[i], "\n           ...  ").text);
    }
    print_skipped(story->line_count - end, stream);
    if (story->left_out > 0) {
        fprintf(stream, "  %12s  %zu later event%s not listed\n", "...", story->left_out,
                SIM_PLURAL(story->left_out));
    }
    fputs(story->line_count > 0 ? "\n" : "", stream);
}

/* Programs for Maelstrom expect a partition to drop messages, but streams only delay them. */
static void print_notes(const struct sim_world *world, const struct sim_metrics *metrics,
                        void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    bool programs = false;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        programs |= strcmp(plan->nodes[plan->groups[g].first_node].kind->name, "process") == 0;
    }
    fputs(sim_world_notes(world), stream);
    uint32_t fallbacks = 0;
    for (const struct sim_departure *each = sim_world_departures(world); each; each = each->next) {
        if (each->harmless) {
            fprintf(stream, "%s %s", fallbacks++ ? "," : "Programs had to do without:", each->name);
        }
    }
    fputs(fallbacks ? "\n" : "", stream);
    if (programs && metrics->messages_retransmitted > 0) {
        (void)fputs(
            "Streams retransmitted lost messages. To drop them, as Maelstrom does, give the "
            "links \"transport\": \"datagram\".\n",
            stream);
    }
}

void story_print(const struct story *story, const struct sim_world *world, bool verbose,
                 bool complete, void *stream)
{
    char text[32];
    struct sim_metrics metrics;
    sim_world_metrics(world, &metrics);
    print_verdicts(world, verbose, complete, stream);
    print_notes(world, &metrics, stream);
    fputs("\n", stream);
    print_lines(story, world, verbose, stream);
    fprintf(stream, "Measures over %s of virtual time\n",
            story_time(sim_world_now_ns(world), text));
    print_operations(&metrics, sim_world_now_ns(world), stream);
    print_others(&metrics, stream);
    print_figures(world, &metrics, stream);
    for (uint32_t group = 0; group < sim_world_plan(world)->group_count; group++) {
        print_parts(world, group, stream);
    }
}
