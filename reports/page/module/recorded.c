#include "reports/page/module/recorded.h"

#include <stdio.h>

#include "reports/base/errors.h"
#include "reports/page/module/describe.h"
#include "reports/recording/schema.h"

/* ---- Queries as JSON ------------------------------------------------------------------------ */

/* A column becomes a member of the same name. A name that ends in '?' is a flag, and one that ends
 * in '*' holds JSON. */
static void add_columns(cJSON *object, sqlite3_stmt *row)
{
    for (int i = 0; i < sqlite3_column_count(row); i++) {
        const char *column = sqlite3_column_name(row, i);
        const size_t length = strcspn(column, "?*");
        const int type = sqlite3_column_type(row, i);
        const char *text = (const char *)sqlite3_column_text(row, i);
        char name[32];
        (void)snprintf(name, sizeof name, "%.*s", (int)length, column);
        if (column[length] == '?') {
            cJSON_AddBoolToObject(object, name, sqlite3_column_int(row, i));
        } else if (!text) {
            cJSON_AddNullToObject(object, name);
        } else if (column[length] == '*') {
            cJSON_AddItemToObject(object, name, cJSON_Parse(text));
        } else if (type == SQLITE_INTEGER) {
            cJSON_AddRawToObject(object, name, text);
        } else {
            cJSON_AddStringToObject(object, name, text);
        }
    }
}

typedef void (*row_fn)(void *context, sqlite3_stmt *row);

static bool each_row(struct reading *reading, const char *sql, row_fn visit, void *context)
{
    sqlite3_stmt *rows = reading_query(reading, sql);
    if (!rows) {
        return errors_add("%s", reading_error(reading));
    }
    int status;
    while ((status = sqlite3_step(rows)) == SQLITE_ROW) {
        visit(context, rows);
    }
    if (status != SQLITE_DONE) {
        errors_add("%s is damaged: %s", reading_file(reading), sqlite3_errstr(status));
    }
    sqlite3_finalize(rows);
    return status == SQLITE_DONE;
}

static void add_row(void *json, sqlite3_stmt *row)
{
    add_columns(cJSON_IsArray(json) ? result_json_row(json) : json, row);
}

/* Add the rows as an array; with `name` NULL, add the columns of the only row to the object. */
static bool add_query(struct reading *reading, cJSON *object, const char *name, const char *sql)
{
    return each_row(reading, sql, add_row, name ? cJSON_AddArrayToObject(object, name) : object);
}

/* ---- A run ---------------------------------------------------------------------------------- */

static const char result_sql[] =
    "select seed, coalesce(hash, '') hash, met 'met?', "
    "  coalesce(event_count, (select max(sequence) from event), 0) events, "
    "  coalesce(simulated_ns, 0) simulated_ns, "
    "  (select json_group_object(metric, value) from metrics) 'metrics*' from runs";

static const char checks_sql[] =
    "select v.\"check\" name, verdict, expected, met 'met?', coalesce(detail, '') detail, at_ns, "
    "  (select max(id) from name where what = 'check' and text = v.\"check\") id from verdicts v";

#define WITH_GROUPS                                                                                \
    "with g as (select node_group, kind_id, row_number() over (order by min(node)) - 1 number "    \
    "  from node group by node_group, kind_id) "

static const char nodes_sql[] = WITH_GROUPS
    "select name, zone, number 'group' from node join g using (node_group, kind_id) order by node";

static const char groups_sql[] = WITH_GROUPS
    "select node_group name, "
    "  (select text from name where what = 'node kind' and id = kind_id) kind, "
    "  (select json_group_array(json_object('id', id, 'name', text)) "
    "   from name where what = 'message' and owner = kind_id) 'messages*', "
    "  (select json_group_array(json_object('name', text, 'values', json(( "
    "       select json_group_array(text) from name "
    "       where what = 'value' and owner = 256 * kind_id + f.id and id >= 0)), "
    "     'isNode', json(iif(exists (select 1 from name "
    "       where what = 'value' and owner = 256 * kind_id + f.id and id < 0), 'true', 'false')))) "
    "   from name f where what = 'fact' and owner = kind_id) 'facts*', "
    "  (select json_group_array(json_object('name', text, 'fields', json(( "
    "       select json_group_array(text) from name "
    "       where what = 'field' and owner = 256 * kind_id + t.id)))) "
    "   from name t where what = 'tell' and owner = kind_id) 'tells*' "
    "from g order by number";

static const char outages_sql[] = WITH_GROUPS
    "select from_ns fromNs, until_ns untilNs, number 'group', what = 'reads' as 'reads?' "
    "from outage join g using (node_group) where coalesce(zone, workload) is null order by outage";

static const char operations_sql[] =
    "select o.client, o.sequence, o.function_id, o.due_ns, o.invoke_ns, coalesce(o.return_ns, -1), "
    "  iif(o.served is 0, -1, coalesce(o.server, -1)), o.attempts, o.outcome_id, v.function, "
    "  coalesce(v.arguments, 'k' || o.key || coalesce(' expected ' || o.expected, '') || "
    "    coalesce(' = ' || o.value, ''), v.parts), o.result "
    "from operation o join operations v using (operation) order by operation";

static uint64_t number_at(sqlite3_stmt *row, int column)
{
    return (uint64_t)sqlite3_column_int64(row, column);
}

static void add_event(void *context, sqlite3_stmt *row)
{
    struct page_trace *trace = context;
    const struct sim_record record = reading_record(row);
    if (trace->event_count <= PAGE_EVENTS_MAX) {
        page_trace_add_event(trace, &record, false);
    }
}

static void add_operation(void *trace, sqlite3_stmt *row)
{
    const struct sim_history_row operation = {
        .operation = {.client = (uint32_t)number_at(row, 0), .sequence = number_at(row, 1)},
        .due_ns = number_at(row, 3),
        .invoke_ns = number_at(row, 4),
        .return_ns = number_at(row, 5),
        .server = (uint32_t)number_at(row, 6),
        .attempts = (uint32_t)number_at(row, 7),
        .outcome = (uint32_t)number_at(row, 8)};
    struct page_operation words = {.name = reading_text(row, 9, "")};
    SIM_APPEND(words.operands, "%s", reading_text(row, 10, ""));
    SIM_APPEND(words.result, "%s", reading_text(row, 11, ""));
    page_trace_add_operation(trace, &operation, sim_function_reads((uint32_t)number_at(row, 2)), 0,
                             &words);
}

/* A view in place of the events could be endless. */
static const char intact_sql[] =
    "select count(*) from sqlite_schema, recording "
    "where type = 'table' and name = 'event' and json_type(scenario_text) = 'object'";

bool page_trace_of_recording(struct page_trace *trace, struct reading *reading)
{
    if (reading_number(reading, intact_sql, 0) != 1) {
        return errors_add("%s is damaged: it lacks its scenario or its table of events",
                          reading_file(reading));
    }
    cJSON *head = trace->head = cJSON_CreateObject();
    cJSON *result = cJSON_AddObjectToObject(head, "result");
    page_describe_program(head);
    return add_query(reading, head, NULL,
                     "select scenario_text 'scenario*', duration_ns durationNs from recording") &&
           add_query(reading, result, NULL, result_sql) &&
           add_query(reading, result, "checks", checks_sql) &&
           add_query(reading, head, "nodes", nodes_sql) &&
           add_query(reading, head, "groups", groups_sql) &&
           add_query(reading, head, "outages", outages_sql) &&
           each_row(reading, READING_EVENTS, add_event, trace) &&
           each_row(reading, operations_sql, add_operation, trace);
}

/* ---- Sweeps and labs ------------------------------------------------------------------------ */

static const char scenario_sql[] =
    "select scenario_file file, scenario_text text, (select json_group_array(assignment) "
    "  from (select assignment from scenario_set order by position)) 'sets*' from recording";

/* A row for each seed of each cell. Measures, and the verdicts of a sweep, have the ids of their
 * names. The first seeds are a fair sample of a larger study. */
#define SEEDS_MAX "20000"

static const char sweep_sql[] =
    "select 0 cell, printf('%u', r.seed) seed, met 'met?', coalesce(vector, '[]') 'measures*', "
    "  (select json_group_object('' || check_id, verdict_id) "
    "   from verdict where seed = r.seed) 'verdicts*' "
    "from run r left join measured using (seed) order by r.seed limit " SEEDS_MAX;

static const char lab_sql[] = "select cell, printf('%u', m.seed) seed, vector 'measures*', "
                              "  met 'met?', verdicts 'verdicts*' "
                              "from cell_measured m order by m.seed, cell limit " SEEDS_MAX;

bool page_study_of_recording(cJSON *entry, struct reading *reading)
{
    const bool lab = reading_number(reading, "select count(*) from cell", 0) > 0;
    cJSON *study = cJSON_AddObjectToObject(entry, "study");
    return add_query(reading, entry, NULL, scenario_sql) &&
           add_query(reading, study, NULL,
                     "select (select count(*) from run) + count(*) runCount "
                     "from cell_measured") &&
           add_query(reading, study, "names", "select what, id, text from name") &&
           add_query(reading, study, "settings", "select cell, setting, value from cell") &&
           add_query(reading, study, "runs", lab ? lab_sql : sweep_sql);
}

/* ---- The schema ----------------------------------------------------------------------------- */

cJSON *page_recording_schema(void)
{
    cJSON *schema = cJSON_CreateObject();
    cJSON_AddNumberToObject(schema, "applicationId", RECORDING_APPLICATION_ID);
    cJSON_AddNumberToObject(schema, "userVersion", RECORDING_VERSION);
    cJSON *verdicts = cJSON_AddArrayToObject(schema, "verdicts");
    for (uint32_t i = 0; verdicts && i < SIM_VERDICT_COUNT; i++) {
        cJSON_AddItemToArray(verdicts, cJSON_CreateString(sim_verdict_name(i)));
    }
    cJSON *views = cJSON_AddArrayToObject(schema, "views");
    for (const struct recording_view *view = recording_outcome_views; view->name; view++) {
        cJSON *row = result_json_row(views);
        cJSON_AddStringToObject(row, "name", view->name);
        cJSON_AddStringToObject(row, "sql", view->sql);
    }
    cJSON *trees = cJSON_AddArrayToObject(schema, "trees");
    const sqlite3_int64 size = (sqlite3_int64)recording_outcome_image_bytes;
    sqlite3 *db;
    sqlite3_stmt *rows = NULL;
    if (sqlite3_open(":memory:", &db) == SQLITE_OK &&
        sqlite3_deserialize(db, "main", (unsigned char *)recording_outcome_image, size, size,
                            SQLITE_DESERIALIZE_READONLY) == SQLITE_OK) {
        sqlite3_prepare_v2(db, "select type, name, tbl_name 'table', sql from sqlite_schema", -1,
                           &rows, NULL);
    }
    while (rows && sqlite3_step(rows) == SQLITE_ROW) {
        add_row(trees, rows);
    }
    sqlite3_finalize(rows);
    sqlite3_close(db);
    return schema;
}
