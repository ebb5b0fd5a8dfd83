/* Internals of the recording's writer, shared by its files:
 *
 *     recording.c         begin, end, outcomes     recording_events.c  event rows, the sink
 *     recording_file.c    the file on disk         recording_plan.c    names, nodes, faults
 *     recording_world.c   the result of a world    recording_service.c producers, losses, backlog
 */
#ifndef REPORTS_RECORDING_INTERNAL_H
#define REPORTS_RECORDING_INTERNAL_H

#include "reports/base/verdict.h"
#include "reports/recording/recording.h"
#include "reports/recording/schema.h"
#include "sim/world/inspect.h"

#include <sqlite3.h>

enum {
    RECORDING_STATEMENTS_MAX = 40,
    RECORDING_BATCH = 1024,      /* Events that one statement inserts. */
    RECORDING_COMMIT = 64 * 1024 /* Events between two commits at level trace. */
};

/* A row of the table `produced`. */
struct recording_step {
    const char *what; /* NULL: no row. */
    uint64_t time_ns;
    uint32_t node;
    uint64_t count;
    uint64_t timeout_ns; /* UINT64_MAX: none, like the next. */
    uint64_t latency_ns;
};

struct recording {
    char *file;
    char *partial; /* FILE.partial */
    sqlite3 *db;   /* NULL until a run or a sweep begins. */
    enum recording_level level;
    bool in_memory; /* A run at level outcome. */
    bool created;   /* There is a file of ours to remove on an error. */
    bool partial_created;
    bool failed;
    char error[RECORDING_ERROR_MAX];

    uint64_t seed;
    const struct sim_plan *plan;
    struct recording_statement {
        const char *sql; /* NULL ends the list. */
        sqlite3_stmt *prepared;
    } statements[RECORDING_STATEMENTS_MAX];
    size_t outcomes_uncommitted;

    /* recording_events.c */
    struct sim_sink sink;
    struct sim_record *pending; /* RECORDING_BATCH */
    size_t pending_count;
    size_t events_uncommitted;
    uint64_t last_sequence; /* Of the last event written. */

    /* recording_service.c */
    struct sim_load_sink load_sink;
    struct recording_step step; /* The latest; it is not written yet. */
};

/* Store an error, unless there is one already. Returns SIM_EIO. With a NULL format, uses SQLite's
 * message. */
__attribute__((format(printf, 2, 3))) enum sim_status recording_fail(struct recording *recording,
                                                                     const char *format, ...);

/* ---- SQL; all do nothing after an error ---------------------------------------------------- */

enum sim_status recording_execute(struct recording *recording, const char *sql);
/* Run `sql`, a constant, with the arguments. Letters of `types`, and their arguments:
 *     i int64_t              u uint64_t, NULL if UINT64_MAX     t text, or NULL
 *     o bool and int64_t,    w uint32_t, NULL if UINT32_MAX     T text, NULL if empty
 *       NULL if false        n nothing: NULL */
void recording_row(struct recording *recording, const char *sql, const char *types, ...);
/* Add the last character. The result is for sqlite3_free(); NULL: the recording has failed. */
char *recording_end_text(struct recording *recording, sqlite3_str *text, char last);

/* ---- recording_history.c ------------------------------------------------------------------- */

void recording_add_history(struct recording *recording, const struct sim_history_row *rows,
                           size_t count);

/* ---- recording_service.c ------------------------------------------------------------------- */

/* Both are for the levels from history on. */
void recording_service_begin(struct recording *recording);
void recording_service_finish(struct recording *recording, const struct sim_world *world);

/* ---- recording_file.c ----------------------------------------------------------------------- */

/* Open a database in memory, with an open transaction: with the empty tables of level outcome,
 * or with those of all levels. */
enum sim_status recording_open_memory(struct recording *recording);
enum sim_status recording_open_empty(struct recording *recording, uint32_t page_bytes);
/* Go on in the published file, after the database in memory has been closed. */
enum sim_status recording_open_file(struct recording *recording);
/* Put the database in memory in place as a file. */
enum sim_status recording_publish(struct recording *recording);
void recording_remove(struct recording *recording);

/* ---- recording_plan.c ------------------------------------------------------------------------ */

void recording_add_outcome_names(struct recording *recording);
/* Add the names of the plan's checks and measures that differ from those added above. */
void recording_add_plan_outcome_names(struct recording *recording);
void recording_add_plan(struct recording *recording);
void recording_add_faults(struct recording *recording, const struct sim_fault *faults, size_t first,
                          size_t count);

/* ---- recording_events.c ---------------------------------------------------------------------- */

enum sim_status recording_events_begin(struct recording *recording);
void recording_events_flush(struct recording *recording);

#endif
