/* A recording opened to be read: by `show`, `replay`, `explain`, `report`, `export`.
 *
 * If a file is not a recording, is damaged, or is of a newer format, the error says so. An
 * unfinished one can be read; reading_finished() is then false. */
#ifndef REPORTS_READING_H
#define REPORTS_READING_H

#include "reports/recording/recording.h"

#include <sqlite3.h>

struct reading; /* An open recording. */

/* NULL on error, with a sentence in `error`. The file is never changed: a recording of an earlier
 * release is converted, and one whose writer was killed is recovered, in a temporary copy. */
SIM_NODISCARD struct reading *reading_open(const char *file, char *error, size_t error_bytes);
void reading_close(struct reading *reading);

/* The sentence for the last error. reading_fail() sets it, and returns SIM_EINVAL. */
const char *reading_error(const struct reading *reading);
enum sim_status reading_fail(struct reading *reading, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Properties of the file; texts are valid as long as the reading. */
const char *reading_file(const struct reading *reading);
bool reading_has_outages(const struct reading *reading); /* Format 2 has none. */
bool reading_is_sweep(const struct reading *reading);
bool reading_finished(const struct reading *reading);
enum recording_level reading_level(const struct reading *reading);

/* The run in a recording, as far as it was recorded. */
struct reading_run {
    struct recording_run run; /* Enough to run it again. */
    uint64_t seed;
    uint64_t duration_ns; /* Of the scenario. */
    bool finished;        /* Else the following members are 0. */
    uint64_t hash;
    uint64_t events;
    uint64_t simulated_ns;
    uint64_t wall_ns;
    bool met;
    const uint64_t *checkpoints; /* Of the hash, after events 4096, 8192, ... */
    size_t checkpoint_count;
};
/* The only run of a file; NULL, with a sentence in reading_error(), for a sweep. Owned by the
 * reading. */
SIM_NODISCARD const struct reading_run *reading_run(struct reading *reading);

/* The same of a run or a sweep; of a sweep only the member `run` is set. */
SIM_NODISCARD const struct reading_run *reading_origin(struct reading *reading);

/* A statement on the recording's tables and views, for the caller to step and finalise. NULL
 * if the file is damaged or has no such table, with a sentence in reading_error(). */
SIM_NODISCARD sqlite3_stmt *reading_query(struct reading *reading, const char *sql);
/* The first column of the first row, or `otherwise` if there is none or it is NULL. */
int64_t reading_number(struct reading *reading, const char *sql, int64_t otherwise);
/* Has reading_number() answered `otherwise` because the file is damaged? */
bool reading_met_damage(const struct reading *reading);

/* The connection, in the present format, for a caller that attaches another file to it. */
sqlite3 *reading_database(struct reading *reading);

/* The text of a column, borrowed from the row; `otherwise` if it is NULL. */
const char *reading_text(sqlite3_stmt *row, int column, const char *otherwise);

/* The record in a row that begins with the columns of READING_EVENTS. */
#define READING_EVENTS                                                                             \
    "select sequence, time_ns, kind, node, peer, detail, size_bytes, a, b from event order by "    \
    "sequence"
struct sim_record reading_record(sqlite3_stmt *row);

#endif
