#define _POSIX_C_SOURCE 200809L

#include "reports/reading/reading.h"
#include "reports/reading/migrate.h"
#include "reports/reading/opening.h"
#include "reports/recording/schema.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

struct reading {
    sqlite3 *db;
    char *file;
    char error[RECORDING_ERROR_MAX];
    int64_t format;
    bool damaged; /* reading_number() has met damage. */
    bool sweep;
    bool finished;
    enum recording_level level;
    /* Filled by reading_run(). */
    bool loaded;
    struct reading_run run;
};

/* ---- Errors ---------------------------------------------------------------------------------- */

const char *reading_error(const struct reading *reading)
{
    return reading->error;
}

enum sim_status reading_fail(struct reading *reading, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(reading->error, sizeof reading->error, format, arguments);
    va_end(arguments);
    return SIM_EINVAL;
}

static void describe(struct reading *reading)
{
    opening_describe(reading->db, reading->file, reading->error, sizeof reading->error);
}

sqlite3_stmt *reading_query(struct reading *reading, const char *sql)
{
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(reading->db, sql, -1, &statement, NULL) == SQLITE_OK) {
        return statement;
    }
    if ((sqlite3_errcode(reading->db) & 0xff) == SQLITE_ERROR &&
        strncmp(sqlite3_errmsg(reading->db), "no such table", 13) == 0) {
        reading_fail(reading,
                     "%s was recorded at level %s, which lacks this data (%s); run it again with "
                     "--level trace",
                     reading->file, recording_level_name(reading->level),
                     sqlite3_errmsg(reading->db));
    } else {
        describe(reading);
    }
    return NULL;
}

/* ---- Open ------------------------------------------------------------------------------------ */

static bool pragma(struct reading *reading, const char *sql, int64_t *value)
{
    sqlite3_stmt *row = opening_first_row(reading->db, sql);
    const bool found = row != NULL;
    *value = found ? sqlite3_column_int64(row, 0) : 0;
    sqlite3_finalize(row);
    return found;
}

/* The format is unknown, but all formats so far contain the program's version. */
static void describe_version(struct reading *reading, int64_t format)
{
    sqlite3_stmt *statement =
        opening_first_row(reading->db, "select program_version from recording");
    const char *program = statement ? reading_text(statement, 0, NULL) : NULL;
    const bool newer = format > RECORDING_VERSION;
    reading_fail(reading,
                 "%s is a recording of format %" PRId64 ", made by %s version of this program%s%s, "
                 "%s",
                 reading->file, format, newer ? "a newer" : "an older", program ? ", " : "",
                 program ? program : "",
                 newer ? "and this version cannot read it; upgrade Fallacy"
                       : "which was not a release; read it with the build that made it");
    sqlite3_finalize(statement);
}

static bool is_ours(struct reading *reading)
{
    int64_t id = 0;
    int64_t version = 0;
    if (!pragma(reading, "pragma application_id", &id) ||
        !pragma(reading, "pragma user_version", &version)) {
        describe(reading);
        return false;
    }
    if (id != RECORDING_APPLICATION_ID) {
        reading_fail(reading, "%s is not a recording%s", reading->file,
                     id ? ": it is the SQLite file of another program" : "");
        return false;
    }
    reading->format = version;
    if (migrate_knows(version)) {
        sqlite3 *old = reading->db;
        reading->db = migrate(old, version, reading->file, reading->error, sizeof reading->error);
        sqlite3_close(old);
        return reading->db != NULL;
    }
    if (version != RECORDING_VERSION) {
        describe_version(reading, version);
        return false;
    }
    return true;
}

static bool read_about(struct reading *reading)
{
    sqlite3_stmt *about = reading_query(reading, "select purpose, level, state from recording");
    if (!about) {
        return false;
    }
    const int got = sqlite3_step(about);
    const bool whole =
        got == SQLITE_ROW && sqlite3_column_text(about, 1) &&
        recording_level_parse((const char *)sqlite3_column_text(about, 1), &reading->level);
    if (whole) {
        reading->sweep = strcmp((const char *)sqlite3_column_text(about, 0), "sweep") == 0;
        reading->finished = strcmp((const char *)sqlite3_column_text(about, 2), "finished") == 0;
    } else if (got == SQLITE_ROW || got == SQLITE_DONE) {
        reading_fail(reading, "%s is damaged: its description is missing", reading->file);
    } else {
        describe(reading);
    }
    sqlite3_finalize(about);
    return whole;
}

/* In SQL: plain_name(METRIC) is its name without the unit, in_unit(METRIC, VALUE) the value in
 * words. */
static void say_measure(sqlite3_context *context, int count, sqlite3_value **arguments)
{
    const char *name = (const char *)sqlite3_value_text(arguments[0]);
    char text[32];
    size_t length;
    const uint32_t unit = sim_measure_unit(name ? name : "", &length);
    if (count == 1) {
        sqlite3_result_text(context, name, (int)length, SQLITE_TRANSIENT);
    } else {
        sim_measure_text((uint64_t)sqlite3_value_int64(arguments[1]), unit, text);
        sqlite3_result_text(context, text, -1, SQLITE_TRANSIENT);
    }
}

struct reading *reading_open(const char *file, char *error, size_t error_bytes)
{
    struct reading *reading = calloc(1, sizeof *reading);
    if (!reading || !(reading->file = strdup(file))) {
        snprintf(error, error_bytes, "out of memory");
        free(reading);
        return NULL;
    }
    reading->db = opening_connect(file, reading->error, sizeof reading->error);
    if (!reading->db || !is_ours(reading) || !read_about(reading)) {
        snprintf(error, error_bytes, "%s", reading->error);
        reading_close(reading);
        return NULL;
    }
    sqlite3_create_function(reading->db, "plain_name", 1, SQLITE_UTF8, NULL, say_measure, NULL,
                            NULL);
    sqlite3_create_function(reading->db, "in_unit", 2, SQLITE_UTF8, NULL, say_measure, NULL, NULL);
    return reading;
}

void reading_close(struct reading *reading)
{
    if (!reading) {
        return;
    }
    const struct recording_run *run = &reading->run.run;
    for (size_t i = 0; i < run->set_count; i++) {
        free((void *)run->sets[i]);
    }
    free((void *)run->sets);
    for (size_t i = 0; i < run->plugin_count; i++) {
        free((char *)run->plugins[i].file);
    }
    free((void *)run->plugins);
    for (size_t i = 0; i < run->input_count; i++) {
        free(run->inputs[i].name);
        free(run->inputs[i].used);
    }
    free((void *)run->inputs);
    free((void *)run->scenario_file);
    free((void *)run->scenario_text);
    free((void *)run->version);
    free((void *)reading->run.checkpoints);
    sqlite3_close(reading->db);
    free(reading->file);
    free(reading);
}

const char *reading_file(const struct reading *reading)
{
    return reading->file;
}

bool reading_has_outages(const struct reading *reading)
{
    return reading->format != 2;
}

sqlite3 *reading_database(struct reading *reading)
{
    return reading->db;
}

bool reading_met_damage(const struct reading *reading)
{
    return reading->damaged;
}

bool reading_is_sweep(const struct reading *reading)
{
    return reading->sweep;
}

bool reading_finished(const struct reading *reading)
{
    return reading->finished;
}

enum recording_level reading_level(const struct reading *reading)
{
    return reading->level;
}

int64_t reading_number(struct reading *reading, const char *sql, int64_t otherwise)
{
    sqlite3_stmt *statement = opening_first_row(reading->db, sql);
    const bool found = statement && sqlite3_column_type(statement, 0) != SQLITE_NULL;
    const int64_t value = found ? sqlite3_column_int64(statement, 0) : otherwise;
    reading->damaged |= sqlite3_errcode(reading->db) == SQLITE_CORRUPT;
    sqlite3_finalize(statement);
    return value;
}

/* ---- The run --------------------------------------------------------------------------------- */

static char *column_text(sqlite3_stmt *statement, int column)
{
    return strdup(reading_text(statement, column, ""));
}

static uint64_t column_hash(sqlite3_stmt *statement, int column)
{
    return strtoull(reading_text(statement, column, "0"), NULL, 16);
}

/* Make the next row of a query current; false, with a sentence, if there is none. */
static bool expect_row(struct reading *reading, sqlite3_stmt *statement)
{
    const int got = sqlite3_step(statement);
    if (got == SQLITE_DONE) {
        reading_fail(reading, "%s is damaged: its run is missing", reading->file);
    } else if (got != SQLITE_ROW) {
        describe(reading);
    }
    return got == SQLITE_ROW;
}

static bool load_identity(struct reading *reading)
{
    sqlite3_stmt *s =
        reading_query(reading, "select scenario_file, scenario_text, program_version, "
                               "duration_ns from recording");
    const bool found = s && expect_row(reading, s);
    if (found) {
        reading->run.run.scenario_file = column_text(s, 0);
        reading->run.run.scenario_text = column_text(s, 1);
        reading->run.run.version = column_text(s, 2);
        reading->run.duration_ns = (uint64_t)sqlite3_column_int64(s, 3);
    }
    sqlite3_finalize(s);
    return found;
}

static void read_set(sqlite3_stmt *row, void *set)
{
    *(char **)set = column_text(row, 0);
}

static void read_plugin(sqlite3_stmt *row, void *plugin)
{
    *(struct recording_plugin *)plugin =
        (struct recording_plugin){column_text(row, 0), column_hash(row, 1)};
}

static void read_input(sqlite3_stmt *row, void *element)
{
    struct scenario_input *input = element;
    input->name = column_text(row, 0);
    snprintf(input->digest, sizeof input->digest, "%s", reading_text(row, 1, ""));
    input->used = sqlite3_column_type(row, 2) == SQLITE_NULL ? NULL : column_text(row, 2);
}

static void read_checkpoint(sqlite3_stmt *row, void *hash)
{
    *(uint64_t *)hash = column_hash(row, 0);
}

/* The tables that become arrays of the run. */
static bool load_lists(struct reading *reading)
{
    struct recording_run *run = &reading->run.run;
    const struct {
        const char *count_sql, *sql;
        void (*read)(sqlite3_stmt *row, void *element);
        void *array_pointer;
        size_t element_bytes, *count;
    } lists[] = {
        {"select count(*) from scenario_set",
         "select assignment from scenario_set order by position", read_set, &run->sets,
         sizeof *run->sets, &run->set_count},
        {"select count(*) from plugin", "select file, digest from plugin", read_plugin,
         &run->plugins, sizeof *run->plugins, &run->plugin_count},
        {"select count(*) from input", "select file, digest, used from input", read_input,
         &run->inputs, sizeof *run->inputs, &run->input_count},
        {"select count(*) from checkpoint", "select hash from checkpoint order by event",
         read_checkpoint, &reading->run.checkpoints, sizeof *reading->run.checkpoints,
         &reading->run.checkpoint_count},
    };
    bool good = true;
    for (size_t i = 0; good && i < sizeof lists / sizeof *lists; i++) {
        const size_t limit = (size_t)reading_number(reading, lists[i].count_sql, 0);
        sqlite3_stmt *rows = reading_query(reading, lists[i].sql);
        char *array = calloc(limit + 1, lists[i].element_bytes);
        memcpy(lists[i].array_pointer, &array, sizeof array);
        good = rows && array;
        while (good && *lists[i].count < limit && sqlite3_step(rows) == SQLITE_ROW) {
            lists[i].read(rows, array + (*lists[i].count)++ * lists[i].element_bytes);
        }
        sqlite3_finalize(rows);
    }
    return good;
}

static bool load_outcome(struct reading *reading)
{
    sqlite3_stmt *s = reading_query(reading, "select seed, state, hash, event_count, simulated_ns, "
                                             "wall_ns, met from run");
    const bool found = s && expect_row(reading, s);
    if (found) {
        struct reading_run *run = &reading->run;
        run->seed = (uint64_t)sqlite3_column_int64(s, 0);
        run->finished = strcmp(reading_text(s, 1, ""), "finished") == 0;
        run->hash = column_hash(s, 2);
        run->events = (uint64_t)sqlite3_column_int64(s, 3);
        run->simulated_ns = (uint64_t)sqlite3_column_int64(s, 4);
        run->wall_ns = (uint64_t)sqlite3_column_int64(s, 5);
        run->met = sqlite3_column_int(s, 6) != 0;
    }
    sqlite3_finalize(s);
    return found;
}

const struct reading_run *reading_run(struct reading *reading)
{
    if (reading->sweep) {
        reading_fail(
            reading,
            "%s holds a sweep, not a run; its view `failures` has a command that records each "
            "failing seed",
            reading->file);
        return NULL;
    }
    return reading_origin(reading);
}

const struct reading_run *reading_origin(struct reading *reading)
{
    if (!reading->loaded) {
        if (!load_identity(reading) || (!reading->sweep && !load_outcome(reading)) ||
            !load_lists(reading)) {
            return NULL;
        }
        if (reading->damaged) {
            reading_fail(reading, "%s is damaged", reading->file);
            return NULL;
        }
        reading->loaded = true;
        reading->run.run.seed = reading->run.seed;
        reading->run.run.level = reading->level;
    }
    return &reading->run;
}

const char *reading_text(sqlite3_stmt *row, int column, const char *otherwise)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return text ? text : otherwise;
}

static uint32_t column_node(sqlite3_stmt *s, int column)
{
    return sqlite3_column_type(s, column) == SQLITE_NULL
               ? SIM_NOBODY
               : (uint32_t)sqlite3_column_int64(s, column);
}

struct sim_record reading_record(sqlite3_stmt *s)
{
    return (struct sim_record){.sequence = (uint64_t)sqlite3_column_int64(s, 0),
                               .time_ns = (uint64_t)sqlite3_column_int64(s, 1),
                               .kind = (uint16_t)sqlite3_column_int(s, 2),
                               .node = column_node(s, 3),
                               .peer = column_node(s, 4),
                               .detail = (uint16_t)sqlite3_column_int(s, 5),
                               .size_bytes = (uint32_t)sqlite3_column_int64(s, 6),
                               .a = (uint64_t)sqlite3_column_int64(s, 7),
                               .b = (uint64_t)sqlite3_column_int64(s, 8)};
}
