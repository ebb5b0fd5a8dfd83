#include "reports/reading/merge.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "reports/base/errors.h"
#include "reports/reading/opening.h"
#include "sim/base/text.h"

/* Each part is opened for reading as `main`, and the output is attached to it as `merged`. */

struct part {
    const char *file;
    int64_t first_seed; /* As SQLite orders seeds: signed. */
    size_t position;    /* In the order given. */
};

/* What identifies a sweep. Each query selects from the schema that replaces its %s. */
static const struct {
    const char *sql;
    const char *what;
} identity[] = {
    {"select program_version from %s.recording", "the Fallacy version"},
    {"select scenario_text from %s.recording", "the scenario"},
    {"select position, assignment from %s.scenario_set", "--set"},
    {"select first_seed, last_seed from %s.sweep", "the range of seeds"},
    {"select digest from %s.plugin", "a plug-in"},
};

static const char other_input[] =
    "select 'the file ' || file from (select file, digest from main.input "
    "union all select file, digest from merged.input) group by file, digest having count(*) = 1";

/* SIGKILL comes from outside, so a run that it ended says nothing of its seed. */
static const char conflict[] =
    "select printf('seed %u: %s has the hash %s, an earlier part %s. "
    "The same run went differently on two machines', "
    "p.seed, ?, coalesce(p.hash, 'none'), coalesce(r.hash, 'none')) from main.run p "
    "join merged.run r on r.seed = p.seed where p.hash is not r.hash "
    "and p.signal is not 9 and r.signal is not 9 limit 1";

/* The text in the first column of the first row; NULL if there is none. Release with
 * sqlite3_free(). */
static char *ask(sqlite3 *db, const char *sql, const char *parameter)
{
    sqlite3_stmt *s = NULL;
    char *text = NULL;
    if (sqlite3_prepare_v2(db, sql, -1, &s, NULL) == SQLITE_OK) {
        if (parameter) {
            sqlite3_bind_text(s, 1, parameter, -1, SQLITE_STATIC);
        }
        if (sqlite3_step(s) == SQLITE_ROW && sqlite3_column_text(s, 0)) {
            text = sqlite3_mprintf("%s", sqlite3_column_text(s, 0));
        }
    }
    sqlite3_finalize(s);
    return text;
}

/* Run a statement whose %Q is the URI of a file. */
static bool execute_on(sqlite3 *db, const char *format, const char *file, const char *parameters)
{
    char *uri = opening_uri(file, parameters);
    char *sql = uri ? sqlite3_mprintf(format, uri) : NULL;
    const bool done = sql && opening_execute(db, sql);
    sqlite3_free(sql);
    sqlite3_free(uri);
    return done;
}

static sqlite3 *open_output(const char *file)
{
    sqlite3 *db = NULL;
    char *uri = opening_uri(file, "");
    if (!uri ||
        sqlite3_open_v2(uri, &db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI, NULL) != SQLITE_OK) {
        sqlite3_close(db);
        db = NULL;
    }
    sqlite3_free(uri);
    return db;
}

/* Either the part is damaged, or the output cannot be written. */
static bool fail(struct reading *part, const char *file)
{
    sqlite3 *db = reading_database(part);
    if (sqlite3_errcode(db) == SQLITE_CORRUPT) {
        return errors_add("%s is damaged: %s", reading_file(part), sqlite3_errmsg(db));
    }
    return errors_add("cannot write %s from %s: %s", file, reading_file(part), sqlite3_errmsg(db));
}

/* Is the file a recording of a sweep? */
static bool check_part(struct part *part)
{
    char error[RECORDING_ERROR_MAX];
    struct reading *reading = reading_open(part->file, error, sizeof error);
    if (!reading) {
        return errors_add("%s", error);
    }
    const bool lab = reading_number(reading, "select count(*) from cell", 0) > 0;
    const bool ranged = reading_number(reading, "select count(*) from sweep", 0) > 0;
    part->first_seed = reading_number(reading, "select min(seed) from run", 0);
    const char *problem =
        reading_met_damage(reading)  ? "is damaged"
        : lab                        ? "holds a lab, not a part of a sweep"
        : !reading_is_sweep(reading) ? "holds a single run, not a part of a sweep"
        : !ranged
            ? "is unfinished and does not record its range of seeds; `fallacy show` can read it"
            : NULL;
    reading_close(reading);
    return !problem || errors_add("%s %s", part->file, problem);
}

/* What differs between the part's sweep and the output's, for sqlite3_free(); NULL: nothing. */
static char *find_difference(sqlite3 *db)
{
    for (size_t i = 0; i < sizeof identity / sizeof *identity; i++) {
        char *its = sqlite3_mprintf(identity[i].sql, "main");
        char *ours = sqlite3_mprintf(identity[i].sql, "merged");
        char *sql = sqlite3_mprintf("select 1 where not exists (%s except %s) "
                                    "and not exists (%s except %s)",
                                    its, ours, ours, its);
        char *same = sql ? ask(db, sql, NULL) : NULL;
        const bool differs = !same;
        sqlite3_free(same);
        sqlite3_free(sql);
        sqlite3_free(ours);
        sqlite3_free(its);
        if (differs) {
            return sqlite3_mprintf("%s", identity[i].what);
        }
    }
    return ask(db, other_input, NULL);
}

/* Does the part belong to the sweep, and agree with the rows merged so far? */
static bool compare_part(sqlite3 *db, const char *file)
{
    char *difference = find_difference(db);
    char *found = difference ? sqlite3_mprintf("%s belongs to a different sweep: %s differs", file,
                                               difference)
                             : ask(db, conflict, file);
    const bool fits = !difference && !found;
    if (!fits) {
        errors_add("%s", found ? found : "out of memory");
    }
    sqlite3_free(found);
    sqlite3_free(difference);
    return fits;
}

/* Nothing is synced. The cache is small because rows come in order: a page that is full is not
 * needed again. */
static bool add_part(struct reading *part, const char *file)
{
    sqlite3 *db = reading_database(part);
    if (!execute_on(db,
                    "attach %Q as merged; pragma merged.journal_mode = off; "
                    "pragma merged.synchronous = off; pragma merged.cache_size = -8192",
                    file, "")) {
        return fail(part, file);
    }
    if (!compare_part(db, reading_file(part))) {
        return false;
    }
    return opening_execute(db,
                           "begin;"
                           "delete from merged.run where seed in (select seed from main.run) "
                           "and signal = 9;"
                           "insert or ignore into merged.run select * from main.run;"
                           "insert or ignore into merged.judged select * from main.judged;"
                           "insert or ignore into merged.finding select * from main.finding;"
                           "insert or ignore into merged.measured select * from main.measured;"
                           "delete from merged.gap where text not in (select text from main.gap);"
                           "commit") ||
           fail(part, file);
}

static uint64_t number(sqlite3 *db, const char *sql)
{
    sqlite3_stmt *row = opening_first_row(db, sql);
    const uint64_t value = row ? (uint64_t)sqlite3_column_int64(row, 0) : 0;
    sqlite3_finalize(row);
    return value;
}

/* SQL has only signed integers. Seeds are shifted by 2^63, so that they keep their unsigned order,
 * and the ends of the range are handled apart, so that no sum overflows. */
#define SHIFTED(x) "iif(" x " < 0, " x " & 0x7fffffffffffffff, " x " | (1 << 63))"
/* clang-format off */
static const char gaps[] =
    "with s as (select " SHIFTED("seed") " as seed from run), "
    "w as (select " SHIFTED("first_seed") " as low, " SHIFTED("last_seed") " as high from sweep), "
    "n as (select seed, lead(seed) over (order by seed) as next from s), "
    "gap(a, b) as (select low, coalesce(least - 1, high) from w, (select min(seed) least from s) "
    "  where least is null or least > low "
    "  union all select seed + 1, coalesce(next - 1, high) from n, w "
    "  where seed < coalesce(next - 1, high)) "
    "select group_concat(printf(iif(a = b, '%u', '%u..%u'), " SHIFTED("a") ", " SHIFTED("b") "), ', ') "
    "|| iif(count(*) = 20, ', ...', '') from (select * from gap order by a limit 20)";
/* clang-format on */

static const char never_violated[] =
    "select count(*) from verdict v where seed = (select min(seed) from judged) "
    "and expected_id = -1 and not exists (select 1 from verdict w where w.check_id = v.check_id "
    "and w.verdict_id = (select id from name where what = 'verdict' and text = 'violated'))";

/* Release 0.5.0 read such files without recording them. */
static const char inputs_unknown[] =
    "select count(*) from (select scenario_text as text from recording "
    "  union all select assignment from scenario_set), recording "
    "where program_version = '0.5.0' and not exists (select 1 from input) "
    "and (text like '%.properties%' or text like '%zoo.cfg%' or text like '%\"process\"%')";

static void sum_up(sqlite3 *db, struct merge *merge)
{
    merge->seeds = number(db, "select count(*) from run");
    const uint64_t all =
        number(db, "select last_seed from sweep") - number(db, "select first_seed from sweep") + 1;
    merge->missing = all - merge->seeds;
    if (merge->missing > 0) {
        char *text = ask(db, gaps, NULL);
        snprintf(merge->gaps, sizeof merge->gaps, "%s", text ? text : "");
        sqlite3_free(text);
    } else {
        merge->never_violated = number(db, never_violated);
    }
    merge->failed = number(db, "select count(*) from run where not met");
    merge->inputs_unknown = number(db, inputs_unknown) > 0;
    merge->has_over_seeds = number(db, "select count(*) from over_seeds") > 0;
    sqlite3_stmt *rows = NULL;
    sqlite3_prepare_v2(db, "select accepted, kind = 'no_effect', text from gap", -1, &rows, NULL);
    while (rows && sqlite3_step(rows) == SQLITE_ROW) {
        gaps_note(&merge->untested, sqlite3_column_int(rows, 0),
                  sqlite3_column_int(rows, 1) ? GAP_NO_EFFECT : GAP_NOTHING_TESTED, "%s",
                  sqlite3_column_text(rows, 2));
    }
    sqlite3_finalize(rows);
    (void)opening_execute(db, merge->missing ? "update recording set state = 'unfinished'"
                                             : "update recording set state = 'finished'");
}

static int compare_seeds(const void *a, const void *b)
{
    const struct part *x = a;
    const struct part *y = b;
    if (x->first_seed != y->first_seed) {
        return x->first_seed < y->first_seed ? -1 : 1;
    }
    return x->position < y->position ? -1 : x->position > y->position;
}

/* Check the files, and sort them by seed: SQLite appends rows in the order of their keys in half
 * the time that it takes to insert them before others. */
static bool sort_parts(struct part *parts, const char *const *files, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        parts[i] = (struct part){.file = files[i], .position = i};
        if (!check_part(&parts[i])) {
            return false;
        }
    }
    qsort(parts, count, sizeof *parts, compare_seeds);
    return true;
}

/* The first part is copied whole. */
static bool merge_part(const char *from, const char *file, bool first)
{
    char error[RECORDING_ERROR_MAX];
    struct reading *part = reading_open(from, error, sizeof error);
    if (!part) {
        return errors_add("%s", error);
    }
    const char *copy = "pragma synchronous = off; vacuum into %Q";
    const bool good = first ? execute_on(reading_database(part), copy, file, "") || fail(part, file)
                            : add_part(part, file);
    reading_close(part);
    return good;
}

bool merge_parts(struct merge *merge, const char *file, const char *const *parts, size_t part_count)
{
    *merge = (struct merge){.seeds = 0};
    struct part *sorted = calloc(part_count, sizeof *sorted);
    bool good = sorted ? sort_parts(sorted, parts, part_count) : errors_no_memory();
    for (size_t i = 0; good && i < part_count; i++) {
        good = merge_part(sorted[i].file, file, i == 0);
    }
    free(sorted);
    sqlite3 *db = good ? open_output(file) : NULL;
    if (db && opening_execute(db, "pragma journal_mode = off; pragma synchronous = off")) {
        sum_up(db, merge);
    } else if (good) {
        good = errors_add("cannot write %s", file);
    }
    sqlite3_close(db);
    return good;
}

bool merge_set_over_seeds(const char *file, const char *expected, const char *value, bool met)
{
    sqlite3 *db = open_output(file);
    char *sql = sqlite3_mprintf("insert or replace into over_seeds values (%Q, %Q, %d)", expected,
                                value, met);
    const bool stored = sql && db && opening_execute(db, sql);
    sqlite3_free(sql);
    sqlite3_close(db);
    return stored;
}

bool merge_may_replace(const char *merged, const char *older)
{
    if (!recording_exists(older)) {
        return true;
    }
    char problem[RECORDING_ERROR_MAX] = "it is damaged";
    struct reading *reading = reading_open(older, problem, sizeof problem);
    const int64_t lost =
        reading && execute_on(reading_database(reading), "attach %Q as merged", merged, "mode=ro")
            ? reading_number(
                  reading,
                  "select count(*) + (select count(*) from main.cell_measured) from main.run r "
                  "where wall_ns is not null or signal is not 9 and not exists "
                  "(select 1 from merged.run m where m.seed = r.seed and m.hash is r.hash)",
                  -1)
            : -1;
    reading_close(reading);
    if (lost < 0) {
        errors_add("the first file is the output, and %s is not replaced: %s", older, problem);
    } else if (lost > 0) {
        errors_add("the first file is the output, and replacing %s would lose %" PRId64
                   " run%s that no part has",
                   older, lost, SIM_PLURAL(lost));
    }
    return lost == 0;
}
