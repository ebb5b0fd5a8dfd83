#define _POSIX_C_SOURCE 200809L

#include "reports/reading/show.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/base/text.h"

enum {
    COLUMNS_MAX = 12,
    MEASURED_ROWS = 1000, /* Column widths are those of the first rows; the rest is streamed. */
};

/* A query's column named `mark` is not printed: it determines the colour of the row. */
enum mark { MARK_NONE, MARK_BAD, MARK_ODD, MARK_GOOD };
static const char *const mark_colours[] = {"", "\033[31m", "\033[33m", "\033[32m"};

/* Exact, with a fixed width after the point; SQLite's own numbers would be rounded. */
#define SECONDS(ns) "printf('%d.%06d', " ns " / 1000000000, " ns " % 1000000000 / 1000)"
#define MILLISECONDS(ns) "printf('%d.%03d', " ns " / 1000000, " ns " % 1000000 / 1000)"

struct topic {
    const char *name;
    enum recording_level level; /* The lowest that contains it. */
    const char *sql;
    const char *sentence; /* Printed before the table; may be NULL. */
};

static const struct topic topics[] = {
    {"timeline", RECORDING_HISTORY,
     "select " SECONDS(
         "time_ns") " as seconds, coalesce(node, '') as node, what, case "
                    "when what like 'VIOLATES%' then 1 when what like 'fault%' or what = 'crashes' "
                    "then 2 "
                    "when what like 'role leader%' then 3 else 0 end as mark from timeline"},
    {"ops", RECORDING_HISTORY,
     "select " SECONDS(
         "invoke_ns") " as seconds, operation as op, client || coalesce(' for ' || cause, '') as "
                      "client, "
                      "function, key, "
                      "substr(case function when 'txn' then parts else "
                      "coalesce(arguments || coalesce(' = ' || result, ' = ' || (select p.list "
                      "from part p where p.operation = operations.operation), ''), value, result, "
                      "(select p.list from part p where p.operation = operations.operation)) end, "
                      "1, 80) as value, outcome, "
                      "case when latency_ns is not null then " MILLISECONDS(
                          "latency_ns") " end as latency_ms, "
                                        "server, attempts, case outcome when 'fail' then 1 when "
                                        "'ok' then 0 else 2 end as mark "
                                        "from operations order by operation"},
    {"messages", RECORDING_TRACE,
     "select " SECONDS("sent_ns") " as seconds, sender, receiver, message, size_bytes as bytes, "
                                  "fate || coalesce(': ' || drop_reason, '') as fate, "
                                  "case when delay_ns is not null then " MILLISECONDS(
                                      "delay_ns") " end as delay_ms, "
                                                  "coalesce(flags, '') as flags, case fate when "
                                                  "'lost' then 1 when 'dropped' then 1 "
                                                  "when 'in flight' then 0 else 2 * (flags is not "
                                                  "null) end as mark from messages"},
    {"facts", RECORDING_HISTORY,
     "select " SECONDS(
         "time_ns") " as seconds, node, fact, value, before, "
                    "case when fact = 'role' and value = 'leader' then 3 else 0 end as mark "
                    "from facts order by sequence"},
    {"faults", RECORDING_HISTORY,
     "select " SECONDS("from_ns") " as seconds, case when until_ns is null then '' else " SECONDS(
         "until_ns") " end as until, kind, coalesce(node, '') as node, "
                     "coalesce(peer, '') as peer, coalesce(shape, '') as shape, coalesce(targets, "
                     "'') as targets, "
                     "coalesce(peers, '') as peers, "
                     "case drawn when 1 then 'random' when 0 then 'scenario' else 'healing' end as "
                     "source from faults "
                     "order by sequence"},
    {"metrics", RECORDING_OUTCOME, "select seed, metric, value from metrics"},
    {"measures", RECORDING_OUTCOME,
     "select plain_name(metric) as measure, seeds, in_unit(metric, least) as least, "
     "in_unit(metric, median) as median, in_unit(metric, p90) as p90, "
     "in_unit(metric, p99) as p99, in_unit(metric, most) as most from measures",
     "The distribution of each measure over the seeds. Measures that are always 0 are omitted."},
    {"cells", RECORDING_OUTCOME,
     "with ranked as (select settings, cell, metric, value, "
     "count(*) over (partition by cell, metric) as seeds, "
     "max(value) over (partition by metric) as most, "
     "row_number() over (partition by cell, metric order by value) as place from cells) "
     "select plain_name(metric) as measure, settings, seeds, in_unit(metric, value) as median "
     "from ranked where place = (seeds + 1) / 2 and most > 0 order by metric, cell",
     "The median of each measure for each combination of settings. Measures that are always 0 are "
     "omitted."},
    {"causes", RECORDING_OUTCOME,
     "select coalesce(\"check\", '') as \"check\", coalesce(verdict, 'crashed') as verdict, "
     "failures, coalesce(before_any_fault, '') as before_any_fault, "
     "coalesce(first_seed, '') as first_seed, example, 1 as mark from causes",
     "Failures by check. Look first at failures that occurred before any fault."},
    {"slowest", RECORDING_OUTCOME,
     "select seed, event_count as events, " SECONDS("simulated_ns") " as seconds from slowest "
                                                                    "limit 20",
     "The seeds with the most events, which take the longest to simulate."},
    {"rare", RECORDING_OUTCOME,
     "select plain_name(metric) as measure, in_unit(metric, more_than) as more_than, "
     "failures_above || ' of ' || seeds_above as failures_then, "
     "failures_else || ' of ' || seeds_else as failures_else, "
     "iif(failures_else = 0, 'only then', times_as_likely) as times_as_likely from likelier l "
     "where l.times_as_likely > 2 order by metric not like 'faults%', l.times_as_likely desc "
     "limit 20",
     "Conditions that make a failure more than twice as likely. Faults come first; any other "
     "measure may be a cause or an effect."},
    {NULL},
};

const char *const show_topics[] = {"timeline", "ops",   "messages", "facts",   "faults", "metrics",
                                   "measures", "cells", "causes",   "slowest", "rare",   NULL};

static const char *const verdicts_sql =
    "select \"check\", verdict, coalesce(expected, '') as expected, coalesce(exercised, '') as "
    "exercised, case when at_ns is not null then " SECONDS(
        "at_ns") " else '' end as seconds, "
                 "coalesce(detail, '') as detail, case met when 1 then 3 else 1 end as mark from "
                 "verdicts";

const char *show_program = "fallacy";

/* A recording's commands begin with "fallacy", whatever this program's name is. */
static const char failures_sql[] =
    "select coalesce(\"check\", '') as \"check\", coalesce(verdict, 'crashed') as verdict, "
    "coalesce(detail, '') as detail, "
    "coalesce(%Q || substr(command, length('fallacy') + 1), '') as command, "
    "1 as mark from failures order by 1, length(seed), seed";

/* ---- Tables ---------------------------------------------------------------------------------- */

struct table {
    sqlite3_stmt *rows;
    FILE *out;
    bool colours;
    int column_count; /* Without the mark, which comes last. */
    bool marked;
    size_t widths[COLUMNS_MAX];
    bool right[COLUMNS_MAX]; /* Numbers. */
    char *cells[MEASURED_ROWS][COLUMNS_MAX];
    enum mark marks[MEASURED_ROWS];
    size_t row_count;
    size_t owed; /* Pending blanks. */
};

/* Approximate width on a terminal: the number of UTF-8 characters. */
static size_t width_of(const char *text)
{
    size_t width = 0;
    for (; *text; text++) {
        width += ((unsigned char)*text & 0xc0) != 0x80;
    }
    return width;
}

static bool looks_like_number(const char *text)
{
    return text[strspn(text, "+-.0123456789")] == '\0';
}

static enum mark row_mark(const struct table *table)
{
    const int mark = table->marked ? sqlite3_column_int(table->rows, table->column_count) : 0;
    return mark >= MARK_NONE && mark <= MARK_GOOD ? (enum mark)mark : MARK_NONE;
}

/* Names in a recording may contain control characters, which must not reach the terminal. */
static void put_text(FILE *out, const char *text)
{
    for (; *text; text++) {
        const unsigned char c = (unsigned char)*text;
        putc(c < 0x20 || c == 0x7f ? '?' : c, out);
    }
}

/* Blanks are written only when text follows, so that no line ends in them. */
static void put_cell(struct table *table, int column, const char *text)
{
    const size_t width = width_of(text);
    const size_t padding = table->widths[column] > width ? table->widths[column] - width : 0;
    table->owed += column > 0 ? 2 : 0;
    table->owed += table->right[column] ? padding : 0;
    if (text[0]) {
        fprintf(table->out, "%*s", (int)table->owed, "");
        put_text(table->out, text);
        table->owed = 0;
    }
    table->owed += table->right[column] ? 0 : padding;
}

static void put_row(struct table *table, const char *const *cells, enum mark mark)
{
    fputs(table->colours ? mark_colours[mark] : "", table->out);
    for (int c = 0; c < table->column_count; c++) {
        put_cell(table, c, cells[c]);
    }
    table->owed = 0;
    fputs(table->colours && mark != MARK_NONE ? "\033[0m\n" : "\n", table->out);
}

/* Keep the first rows to measure them. False at an error. */
static bool measure(struct table *table, int *got)
{
    const size_t columns = (size_t)table->column_count;
    bool filled[COLUMNS_MAX] = {false};
    for (size_t c = 0; c < columns; c++) {
        table->widths[c] = width_of(sqlite3_column_name(table->rows, (int)c));
        table->right[c] = true;
    }
    while (table->row_count < MEASURED_ROWS && (*got = sqlite3_step(table->rows)) == SQLITE_ROW) {
        table->marks[table->row_count] = row_mark(table);
        for (size_t c = 0; c < columns; c++) {
            char *text = strdup(reading_text(table->rows, (int)c, "-"));
            if (!text) {
                return false;
            }
            const size_t width = width_of(text);
            table->cells[table->row_count][c] = text;
            table->widths[c] = width > table->widths[c] ? width : table->widths[c];
            table->right[c] &= looks_like_number(text);
            filled[c] |= text[0] != '\0';
        }
        table->row_count++;
    }
    for (size_t c = 0; c < columns; c++) { /* An empty column is not one of numbers. */
        table->right[c] &= filled[c];
    }
    return true;
}

/* False if the rest of the rows cannot be read. */
static bool put_table(struct table *table, int got)
{
    const char *cells[COLUMNS_MAX] = {NULL};
    for (int c = 0; c < table->column_count; c++) {
        cells[c] = sqlite3_column_name(table->rows, c);
    }
    put_row(table, cells, MARK_NONE);
    for (size_t r = 0; r < table->row_count; r++) {
        put_row(table, (const char *const *)table->cells[r], table->marks[r]);
    }
    while (got == SQLITE_ROW && !ferror(table->out) &&
           (got = sqlite3_step(table->rows)) == SQLITE_ROW) {
        for (int c = 0; c < table->column_count; c++) {
            cells[c] = reading_text(table->rows, c, "-");
        }
        put_row(table, cells, row_mark(table));
    }
    return got == SQLITE_ROW || got == SQLITE_DONE;
}

static void table_release(struct table *table)
{
    for (size_t r = 0; r < table->row_count; r++) {
        for (int c = 0; c < table->column_count; c++) {
            free(table->cells[r][c]);
        }
    }
    sqlite3_finalize(table->rows);
}

static enum sim_status show_query(struct reading *reading, const char *sql, FILE *out, bool colours)
{
    struct table table = {.out = out, .colours = colours};
    table.rows = reading_query(reading, sql);
    if (!table.rows) {
        return SIM_EINVAL;
    }
    table.column_count = sqlite3_column_count(table.rows);
    table.marked = strcmp(sqlite3_column_name(table.rows, table.column_count - 1), "mark") == 0;
    table.column_count -= table.marked;
    assert(table.column_count <= COLUMNS_MAX);

    int got = SQLITE_DONE;
    enum sim_status status = SIM_OK;
    if (!measure(&table, &got)) {
        reading_fail(reading, "out of memory");
        status = SIM_ENOMEM;
    } else if ((got != SQLITE_ROW && got != SQLITE_DONE) || !put_table(&table, got)) {
        status = reading_fail(reading, "%s is damaged", reading_file(reading));
    }
    table_release(&table);
    return status;
}

/* ---- Topics ---------------------------------------------------------------------------------- */

static void put_unfinished(struct reading *reading, FILE *out)
{
    if (!reading_finished(reading) && reading_is_sweep(reading)) {
        fprintf(out,
                "Unfinished: %s lacks some seeds, because its sweep was stopped or shards are "
                "missing.\n",
                reading_file(reading));
    } else if (!reading_finished(reading)) {
        fprintf(out,
                "Unfinished: the program that wrote %s was stopped, so the end of the run is "
                "missing.\n",
                reading_file(reading));
    }
}

static void put_gaps(struct reading *reading, FILE *out)
{
    sqlite3_stmt *rows = reading_query(reading, "select text from gap");
    while (rows && sqlite3_step(rows) == SQLITE_ROW) {
        fputs("Not tested: ", out);
        put_text(out, reading_text(rows, 0, ""));
        fputs(".\n", out);
    }
    sqlite3_finalize(rows);
}

static enum sim_status show_run(struct reading *reading, FILE *out, bool colours)
{
    const struct reading_run *run = reading_run(reading);
    if (!run) {
        return SIM_EINVAL;
    }
    put_gaps(reading, out);
    fputs("scenario   ", out);
    put_text(out, run->run.scenario_file);
    fputc('\n', out);
    for (size_t i = 0; i < run->run.set_count; i++) {
        fputs("set        ", out);
        put_text(out, run->run.sets[i]);
        fputc('\n', out);
    }
    fprintf(out, "seed       %" PRIu64 "\nlevel      %s\n", run->seed,
            recording_level_name(run->run.level));
    if (!run->finished) { /* A killed program has written no verdicts. */
        const bool judged = reading_number(reading, "select count(*) from verdict", 0) > 0;
        fputs(judged ? "\n" : "", out);
        return judged ? show_query(reading, verdicts_sql, out, colours) : SIM_OK;
    }
    char text[2][32];
    fprintf(out,
            "hash       %016" PRIx64 "\nevents     %" PRIu64
            "\nsimulated  %s in %s of real time\noutcome    %s\n\n",
            run->hash, run->events, sim_measure_text(run->simulated_ns, SIM_UNIT_NS, text[0]),
            sim_measure_text(run->wall_ns, SIM_UNIT_NS, text[1]),
            run->met ? "as expected" : "not as expected");
    return show_query(reading, verdicts_sql, out, colours);
}

static enum sim_status show_sweep(struct reading *reading, FILE *out, bool colours)
{
    const int64_t failed =
        reading_number(reading, "select count(*) from run where met = 0 or state = 'crashed'", 0);
    const int64_t seeds = reading_number(reading, "select count(*) from run", 0);
    const int64_t failures = reading_number(reading, "select count(*) from failures", 0);
    if (reading_met_damage(reading)) {
        return reading_fail(reading, "%s is damaged", reading_file(reading));
    }
    put_gaps(reading, out);
    fprintf(out, "%" PRId64 " seed%s, %" PRId64 " failed\n", seeds, SIM_PLURAL(seeds), failed);
    if (failures == 0) {
        return SIM_OK;
    }
    fputc('\n', out);
    char *sql = sqlite3_mprintf(failures_sql, show_program);
    if (!sql) {
        reading_fail(reading, "out of memory");
        return SIM_ENOMEM;
    }
    const enum sim_status status = show_query(reading, sql, out, colours);
    sqlite3_free(sql);
    return status;
}

enum sim_status show(struct reading *reading, const char *topic, FILE *out, bool colours)
{
    if ((!topic || strcmp(topic, "measures") == 0) &&
        reading_number(reading, "select count(*) from cell", 0) > 0) {
        topic = "cells"; /* The outcome of a lab. */
    }
    if (!topic) {
        put_unfinished(reading, out);
        return reading_is_sweep(reading) ? show_sweep(reading, out, colours)
                                         : show_run(reading, out, colours);
    }
    const struct topic *found = topics;
    while (found->name && strcmp(found->name, topic) != 0) {
        found++;
    }
    if (!found->name) {
        return reading_fail(
            reading,
            "unknown topic `%s`; expected timeline, ops, messages, facts, faults, metrics, "
            "measures, cells, causes, slowest or rare",
            topic);
    }
    if (strcmp(topic, "cells") != 0 &&
        reading_number(reading, "select count(*) from cell", 0) > 0) {
        return reading_fail(
            reading, "%s holds a lab, which keeps only measures; sweep one cell to see its %s",
            reading_file(reading), topic);
    }
    if (reading_is_sweep(reading) && found->level != RECORDING_OUTCOME) {
        return reading_fail(reading,
                            "%s holds a sweep, which records outcomes but no %s; `fallacy show` "
                            "without a topic prints the command that records a failed seed",
                            reading_file(reading), topic);
    }
    if (reading_level(reading) < found->level) {
        return reading_fail(reading,
                            "%s was recorded at level %s, which does not hold %s; record the run "
                            "again with --level %s",
                            reading_file(reading), recording_level_name(reading_level(reading)),
                            topic, recording_level_name(found->level));
    }
    put_unfinished(reading, out);
    if (found->sentence) {
        fprintf(out, "%s\n\n", found->sentence);
    }
    return show_query(reading, found->sql, out, colours);
}

bool show_wants_colours(int descriptor)
{
    const char *no_colour = getenv("NO_COLOR"); /* https://no-color.org */
    const char *terminal = getenv("TERM");
    return isatty(descriptor) && !(no_colour && no_colour[0]) &&
           !(terminal && strcmp(terminal, "dumb") == 0);
}
