/* Open a recording's file for reading, without changing it or anything in its folder. */
#ifndef REPORTS_OPENING_H
#define REPORTS_OPENING_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stddef.h>

/* The URI of exactly this file, to be freed with sqlite3_free(); NULL if out of memory. SQLite
 * gives plain names such as ":memory:" and "file:x.db" another meaning. */
char *opening_uri(const char *file, const char *parameters);

/* A connection that sees every complete commit of the file. If a journal or a write-ahead log has
 * to be applied first, that happens in a temporary copy. Other files can be attached for writing.
 * NULL on error, with a sentence in `error`. */
sqlite3 *opening_connect(const char *file, char *error, size_t error_bytes);

/* Put the last error of a connection to `file` into a sentence. */
void opening_describe(sqlite3 *db, const char *file, char *error, size_t error_bytes);

/* Run statements that return no rows. */
bool opening_execute(sqlite3 *db, const char *sql);
/* A query at its first row, to be finalized; NULL if it has none or fails. */
sqlite3_stmt *opening_first_row(sqlite3 *db, const char *sql);

#endif
