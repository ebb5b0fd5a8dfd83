#include "reports/reading/opening.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "reports/base/errors.h"

enum {
    HEADER_BYTES = 100, /* https://www.sqlite.org/fileformat.html, 1.3 */
    PAGE_SIZE_AT = 16,
    READ_VERSION_AT = 19,
    CHANGE_COUNTER_AT = 24,
    PAGE_COUNT_AT = 28,
    VALID_FOR_AT = 92, /* The change counter for which the page count is valid. */
    READ_VERSION_WAL = 2,
};

char *opening_uri(const char *file, const char *parameters)
{
    sqlite3_str *uri = sqlite3_str_new(NULL);
    sqlite3_str_appendall(uri, file[0] == '/' ? "file://" : "file:./");
    for (const char *c = file; *c; c++) {
        sqlite3_str_appendf(uri, strchr("%?#", *c) ? "%%%02x" : "%c", *c);
    }
    sqlite3_str_appendf(uri, "?%s", parameters);
    return sqlite3_str_finish(uri);
}

void opening_describe(sqlite3 *db, const char *file, char *error, size_t error_bytes)
{
    switch (sqlite3_errcode(db)) {
    case SQLITE_NOTADB:
        (void)snprintf(error, error_bytes, "%s is not a recording", file);
        break;
    case SQLITE_CORRUPT:
        (void)snprintf(error, error_bytes, "%s is damaged: %s", file, sqlite3_errmsg(db));
        break;
    case SQLITE_BUSY:
        (void)snprintf(error, error_bytes, "%s is being written by a running program", file);
        break;
    default:
        (void)snprintf(error, error_bytes, "cannot read %s: %s", file, sqlite3_errmsg(db));
        break;
    }
}

bool opening_execute(sqlite3 *db, const char *sql)
{
    return sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
}

sqlite3_stmt *opening_first_row(sqlite3 *db, const char *sql)
{
    sqlite3_stmt *row = NULL;
    if (sqlite3_prepare_v2(db, sql, -1, &row, NULL) == SQLITE_OK &&
        sqlite3_step(row) == SQLITE_ROW) {
        return row;
    }
    sqlite3_finalize(row);
    return NULL;
}

/* SQLite looks at a file, and at its journal, only when a query needs it. */
static bool connect(sqlite3 **db, const char *file, const char *parameters)
{
    char *uri = opening_uri(file, parameters);
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX;
    const bool connected = uri && sqlite3_open_v2(uri, db, flags, NULL) == SQLITE_OK &&
                           opening_execute(*db, "pragma user_version");
    sqlite3_free(uri);
    return connected;
}

/* ---- Recovery in a copy ---------------------------------------------------------------------- */

struct path {
    char text[PATH_MAX + 32];
};

static struct path joined(const char *start, const char *end)
{
    struct path path;
    (void)snprintf(path.text, sizeof path.text, "%.*s%s", PATH_MAX + 16, start, end);
    return path;
}

static bool has_content(const char *file)
{
    struct stat about;
    return stat(file, &about) == 0 && about.st_size > 0;
}

/* Returns errno, or 0. */
static int copy_file(const char *from, const char *to)
{
    char block[1 << 16];
    FILE *in = fopen(from, "rb");
    FILE *out = in ? fopen(to, "wb") : NULL;
    int problem = out ? 0 : errno;
    while (out && !problem && !feof(in)) {
        const size_t count = fread(block, 1, sizeof block, in);
        problem = ferror(in) || fwrite(block, 1, count, out) != count ? errno : 0;
    }
    if (out && fclose(out) != 0 && !problem) {
        problem = errno;
    }
    if (in) {
        (void)fclose(in);
    }
    return problem;
}

static bool is_intact(sqlite3 *db)
{
    sqlite3_stmt *check = opening_first_row(db, "pragma quick_check(1)");
    const bool intact =
        check && sqlite3_stricmp((const char *)sqlite3_column_text(check, 0), "ok") == 0;
    sqlite3_finalize(check);
    return intact;
}

/* Apply the journal or log with this suffix to a copy. The copy has no name once it is open. */
static sqlite3 *recover(const char *file, const char *real, const char *suffix, char *error,
                        size_t error_bytes)
{
    const char *variable = getenv("TMPDIR");
    const char *temporary = variable && *variable ? variable : "/tmp";
    struct path folder = joined(temporary, "/fallacy-XXXXXX");
    int problem = mkdtemp(folder.text) ? 0 : errno;
    const struct path copy = joined(folder.text, "/copy");
    problem = problem ? problem : copy_file(real, copy.text);
    problem =
        problem ? problem : copy_file(joined(real, suffix).text, joined(copy.text, suffix).text);
    sqlite3 *db = NULL;
    const bool recovered = !problem && connect(&db, copy.text, "mode=rw") &&
                           opening_execute(db, "pragma journal_mode = off") && is_intact(db);
    if (problem) {
        (void)snprintf(error, error_bytes,
                       "%s has to be recovered from %s%s, but no copy can be made in %s: %s. Set "
                       "TMPDIR to another folder; both files are unchanged",
                       file, file, suffix, temporary, strerror(problem));
    } else if (!recovered) {
        (void)snprintf(error, error_bytes,
                       "%s is damaged, or %s%s is left over from another file. Move %s%s away and "
                       "try again; both files are unchanged",
                       file, file, suffix, file, suffix);
        sqlite3_close(db);
    } else {
        errors_note("a copy of %s was recovered with %s%s. If that is left over from another file, "
                    "move it away",
                    file, file, suffix);
    }
    (void)unlink(joined(copy.text, suffix).text);
    (void)unlink(joined(copy.text, "-shm").text);
    (void)unlink(copy.text);
    (void)rmdir(folder.text);
    return recovered ? db : NULL;
}

/* ---- Connecting ------------------------------------------------------------------------------ */

/* Returns errno, or 0. SQLite reports a folder or a missing file only as "unable to open". */
static int read_header(const char *file, unsigned char header[HEADER_BYTES])
{
    const int fd = open(file, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const int problem = fd < 0 || read(fd, header, HEADER_BYTES) < 0 ? errno : 0;
    if (fd >= 0) {
        (void)close(fd);
    }
    return problem;
}

static uint64_t big_endian(const unsigned char *bytes, size_t count)
{
    uint64_t value = 0;
    for (size_t i = 0; i < count; i++) {
        value = value << 8 | bytes[i];
    }
    return value;
}

/* SQLite reads the missing end of a last page as zeros, and reports nothing. */
static bool is_truncated(const char *file, const unsigned char header[HEADER_BYTES], char *error,
                         size_t error_bytes)
{
    const uint64_t page_size = big_endian(header + PAGE_SIZE_AT, 2); /* 1 stands for 65536. */
    const uint64_t whole_bytes =
        (page_size == 1 ? 65536 : page_size) * big_endian(header + PAGE_COUNT_AT, 4);
    struct stat about;
    if (memcmp(header, "SQLite format 3", 16) != 0 ||
        memcmp(header + CHANGE_COUNTER_AT, header + VALID_FOR_AT, 4) != 0 ||
        stat(file, &about) != 0 || (uint64_t)about.st_size >= whole_bytes) {
        return false;
    }
    (void)snprintf(error, error_bytes,
                   "%s is damaged: it is truncated to %" PRIu64 " of its %" PRIu64 " bytes", file,
                   (uint64_t)about.st_size, whole_bytes);
    return true;
}

sqlite3 *opening_connect(const char *file, char *error, size_t error_bytes)
{
    unsigned char header[HEADER_BYTES] = {0};
    char real[PATH_MAX]; /* A journal lies beside the target of a symbolic link. */
    const int problem = realpath(file, real) ? read_header(real, header) : errno;
    if (problem) {
        (void)snprintf(error, error_bytes, "cannot read %s: %s", file, strerror(problem));
        return NULL;
    }
    const bool wal_mode = header[READ_VERSION_AT] == READ_VERSION_WAL;
    const bool has_wal = has_content(joined(real, "-wal").text);
    if (wal_mode && has_wal) {
        return recover(file, real, "-wal", error, error_bytes);
    }
    if (has_wal) {
        errors_note("%s-wal is left over from another file, and is ignored. Move it away before "
                    "you open %s with an SQLite tool",
                    file, file);
    }
    /* Unless a file is immutable, SQLite applies any log of its name, or creates one. */
    const bool plain = !wal_mode && !has_wal;
    sqlite3 *db = NULL;
    const bool connected = connect(&db, real, plain ? "mode=ro" : "mode=ro&immutable=1");
    if ((connected || sqlite3_errcode(db) == SQLITE_CORRUPT) &&
        is_truncated(file, header, error, error_bytes)) {
        sqlite3_close(db);
        return NULL;
    }
    if (connected) {
        return db;
    }
    const bool needs_journal = sqlite3_extended_errcode(db) == SQLITE_READONLY_ROLLBACK;
    opening_describe(db, file, error, error_bytes);
    sqlite3_close(db);
    return needs_journal ? recover(file, real, "-journal", error, error_bytes) : NULL;
}
