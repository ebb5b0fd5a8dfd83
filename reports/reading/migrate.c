#include "reports/reading/migrate.h"

#include <stdio.h>

#include "reports/reading/opening.h"
#include "reports/recording/schema.h"

/* ---- What differs in each released format ---------------------------------------------------- */

/* Format 2 has a row for each verdict and measure, in tables whose names are those of views now. */
static const char set_aside_2[] = "alter table verdict rename to old_verdict;"
                                  "alter table metric rename to old_metric";

/* It does not store a sweep's range, but a finished sweep has all its seeds. */
static const char outcomes_2[] =
    "insert into judged select seed, json_group_object('' || check_id, "
    "  verdict_id | (coalesce(expected_id + 2, 0) << 4) | (coalesce(exercised, 0) << 8)) "
    "  from old_verdict group by seed;"
    "insert into finding (seed, check_id, at_ns, event, detail) "
    "  select seed, check_id, at_ns, event, detail from old_verdict "
    "  where coalesce(at_ns, event, detail) is not null;"
    "insert into measured select s.seed, (select json_group_array(value) from (select m.value "
    "    from name n left join old_metric m on m.seed = s.seed and m.metric_id = n.id "
    "    where n.what = 'metric' and n.owner = 0 order by n.id)) "
    "  from (select distinct seed from old_metric) s;"
    "insert into sweep select (select seed from run order by seed < 0, seed), "
    "  (select seed from run order by seed >= 0, seed desc) "
    "  from recording where purpose = 'sweep' and state = 'finished' "
    "  and exists (select 1 from run);"
    "drop table old_verdict; drop table old_metric";

/* A client has one session and asks one group, and its latency counts from the invocation. The
 * group is '' if there are several and none has answered the workload. */
static const char history_2[] =
    "with answered as (select c.node_group as workload, min(o.server) as server "
    "    from old_operation o join node c on c.node = o.client group by 1), "
    "  servers as (select count(distinct node_group) as groups from node join name "
    "    on what = 'node kind' and id = kind_id and text <> 'client') "
    "insert into operation (operation, client, session, sequence, asked, function_id, key, value, "
    "  expected, result, outcome_id, due_ns, invoke_ns, return_ns, server, attempts, kind_id) "
    "select o.operation, o.client, o.client, o.sequence, "
    "  iif(a.server is not null or groups = 1, s.node_group, ''), o.function_id, o.key, o.value, "
    "  o.expected, o.result, o.outcome_id, o.invoke_ns, o.invoke_ns, o.return_ns, o.server, "
    "  o.attempts, s.kind_id "
    "from old_operation o left join node c on c.node = o.client "
    "left join answered a on a.workload = c.node_group "
    "left join node s on s.node = coalesce(a.server, 0) join servers;"
    "drop table old_operation";

/* Formats 2 and 12 have these words in the text of the view `timeline`. */
static const char labels[] =
    "insert or ignore into name select 'label', 0, column1, column2 from (values (0, 'boots'), "
    "(1, 'crashes'), (2, 'pauses'), (3, 'resumes'), (4, 'leaves'), (16, 'fault'), (17, 'clock:'), "
    "(18, 'setting'), (19, 'VIOLATES'))";

bool migrate_knows(int64_t format)
{
    return format == 2 || format == 12 || format == 13;
}

/* ---- What all formats need ------------------------------------------------------------------- */

/* Each of these queries of the present schema yields statements for the copy. */
static const char drop_views[] =
    "select printf('drop view if exists \"%w\"', name) from sqlite_schema where type = 'view'";
/* Format 2 keeps the two views whose rows later formats word differently. */
static const char drop_views_2[] =
    "select printf('drop view if exists \"%w\"', name) from sqlite_schema where type = 'view' "
    "and name not in ('facts', 'timeline')";
static const char add_views[] = "select replace(sql, 'CREATE VIEW', 'create view if not exists') "
                                "from sqlite_schema where type = 'view'";
/* A table that the format has, but the file lacks, must not appear to be empty. */
static const char add_tables[] =
    "select sql from sqlite_schema where type = 'table' and not has_column(name, null) "
    "and name not in ('recording', 'scenario_set', 'run', 'checkpoint', 'name', 'node', "
    "  'setting', 'fault', 'part', 'event', 'produced', 'backlog', 'stored', 'lost_write') "
    "and (has_column('node', null) or name not in ('operation', 'outage', 'log'))";
static const char add_columns[] =
    "select printf('alter table \"%w\" add column \"%w\" %s', t.name, c.name, c.type) "
    "from sqlite_schema t, pragma_table_info(t.name) c where t.type = 'table' "
    "and has_column(t.name, null) and not has_column(t.name, c.name)";

static bool has(sqlite3 *db, const char *table, const char *column)
{
    return sqlite3_table_column_metadata(db, "main", table, column, NULL, NULL, NULL, NULL, NULL) ==
           SQLITE_OK;
}

/* In SQL: does the copy have the column, or the table if the column is NULL? */
static void has_column(sqlite3_context *context, int count, sqlite3_value **arguments)
{
    const char *table = (const char *)sqlite3_value_text(arguments[0]);
    const char *column = (const char *)sqlite3_value_text(arguments[1]);
    sqlite3_result_int(context, table && has(sqlite3_user_data(context), table, column));
}

static bool follow(sqlite3 *copy, sqlite3 *present, const char *query)
{
    sqlite3_stmt *rows = NULL;
    bool good = sqlite3_prepare_v2(present, query, -1, &rows, NULL) == SQLITE_OK;
    while (good && sqlite3_step(rows) == SQLITE_ROW) {
        good = opening_execute(copy, (const char *)sqlite3_column_text(rows, 0));
    }
    return sqlite3_finalize(rows) == SQLITE_OK && good;
}

/* Tables and views that a user has added stay as they are. */
static bool convert(sqlite3 *copy, sqlite3 *present, int64_t format)
{
    char version[40];
    (void)snprintf(version, sizeof version, "pragma user_version = %d", RECORDING_VERSION);
    sqlite3_db_config(copy, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, NULL);
    sqlite3_db_config(copy, SQLITE_DBCONFIG_LEGACY_ALTER_TABLE, 1, NULL);
    const bool history = has(copy, "node", NULL);
    if (format == 2 &&
        (!opening_execute(copy, set_aside_2) ||
         (history && !opening_execute(copy, "alter table operation rename to old_operation")))) {
        return false;
    }
    if (!follow(copy, present, format == 2 ? drop_views_2 : drop_views) ||
        !follow(copy, present, add_tables) || !follow(copy, present, add_columns) ||
        !follow(copy, present, add_views)) {
        return false;
    }
    if (format == 2 &&
        (!opening_execute(copy, outcomes_2) || (history && !opening_execute(copy, history_2)))) {
        return false;
    }
    return opening_execute(copy, labels) && opening_execute(copy, version);
}

static bool copy_pages(sqlite3 *copy, sqlite3 *old)
{
    sqlite3_backup *backup = sqlite3_backup_init(copy, "main", old, "main");
    const bool whole = backup && sqlite3_backup_step(backup, -1) == SQLITE_DONE;
    return sqlite3_backup_finish(backup) == SQLITE_OK && whole;
}

static void describe(sqlite3 *copy, const char *file, char *error, size_t error_bytes)
{
    const int code = sqlite3_errcode(copy);
    if (code == SQLITE_FULL || code == SQLITE_IOERR || code == SQLITE_CANTOPEN) {
        (void)snprintf(error, error_bytes,
                       "%s is from an earlier release and is converted in a temporary file, which "
                       "cannot be written: %s. Set TMPDIR to a folder with enough space; %s is "
                       "unchanged",
                       file, code == SQLITE_FULL ? "the disk is full" : sqlite3_errmsg(copy), file);
    } else if (code == SQLITE_ERROR || code == SQLITE_CONSTRAINT) {
        (void)snprintf(error, error_bytes, "%s is damaged: %s", file, sqlite3_errmsg(copy));
    } else {
        opening_describe(copy, file, error, error_bytes);
    }
}

sqlite3 *migrate(sqlite3 *old, int64_t format, const char *file, char *error, size_t error_bytes)
{
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX;
    sqlite3 *present = NULL;
    sqlite3 *copy = NULL;
    const bool ready = sqlite3_open_v2("", &copy, flags, NULL) == SQLITE_OK &&
                       sqlite3_open_v2(":memory:", &present, flags, NULL) == SQLITE_OK &&
                       opening_execute(present, (const char *)recording_schema) &&
                       sqlite3_create_function(present, "has_column", 2, SQLITE_UTF8, copy,
                                               has_column, NULL, NULL) == SQLITE_OK;
    const bool done = ready && opening_execute(copy, "pragma journal_mode = off") &&
                      copy_pages(copy, old) && convert(copy, present, format);
    if (!done) {
        describe(ready ? copy : NULL, file, error, error_bytes);
        sqlite3_close(copy);
    }
    sqlite3_close(present);
    return done ? copy : NULL;
}
