/* Any table or view as comma-separated values (RFC 4180, except for the line ends: one newline). */
#include "reports/base/csv_cell.h"
#include "reports/export/export_internal.h"
#include "scenarios/src/values/suggest.h"

/* Tables and views of level outcome, and those that only level trace fills. */
static const char *const of_outcome[] = {
    "recording",   "scenario_set",  "plugin",   "run",           "verdict",    "metric",
    "checkpoint",  "name",          "runs",     "verdicts",      "metrics",    "failures",
    "sweep",       "causes",        "measures", "slowest",       "likelier",   "cell",
    "cell_metric", "cells",         "measured", "cell_measured", "over_seeds", "judged",
    "finding",     "cell_verdicts", "input",    "gap",           NULL};
static const char *const of_trace[] = {"event", "events", "messages", NULL};

enum recording_level export_csv_level(const char *view)
{
    if (suggest_is_listed(of_outcome, view)) {
        return RECORDING_OUTCOME;
    }
    return suggest_is_listed(of_trace, view) ? RECORDING_TRACE : RECORDING_HISTORY;
}

/* A query for the view, with its name as in the recording; NULL if there is none. The text lives as
 * long as the statement, which is not finalised. */
static const char *find_view(struct export *x, sqlite3_stmt **statement)
{
    *statement =
        reading_query(x->reading, "select printf('select * from \"%w\"', name) from sqlite_schema "
                                  "where type in ('table', 'view') and name = ?");
    if (!*statement) {
        return NULL;
    }
    sqlite3_bind_text(*statement, 1, x->request->view, -1, SQLITE_STATIC);
    if (sqlite3_step(*statement) == SQLITE_ROW) {
        return (const char *)sqlite3_column_text(*statement, 0);
    }
    (void)reading_fail(x->reading,
                       "%s has no table or view \"%s\"; among others it has operations, events, "
                       "messages, facts, faults, verdicts and metrics",
                       reading_file(x->reading), x->request->view);
    return NULL;
}

enum sim_status export_csv(struct export *x)
{
    if (strcmp(x->request->view, "outage") == 0 && !reading_has_outages(x->reading)) {
        return reading_fail(
            x->reading,
            "the release that made %s did not record outages; its view `operations` "
            "has the answers that clients got",
            reading_file(x->reading));
    }
    sqlite3_stmt *found;
    const char *sql = find_view(x, &found);
    sqlite3_stmt *rows = sql ? reading_query(x->reading, sql) : NULL;
    sqlite3_finalize(found);
    if (!rows) {
        return SIM_EINVAL;
    }
    const int columns = sqlite3_column_count(rows);
    for (int i = 0; i < columns; i++) {
        fputs(i ? "," : "", x->out);
        csv_put_cell(sqlite3_column_name(rows, i), false, x->out);
    }
    fputc('\n', x->out);
    while (sqlite3_step(rows) == SQLITE_ROW) {
        for (int i = 0; i < columns; i++) {
            fputs(i ? "," : "", x->out);
            csv_put_cell(reading_text(rows, i, ""), false, x->out);
        }
        fputc('\n', x->out);
    }
    return export_done(x, rows);
}
