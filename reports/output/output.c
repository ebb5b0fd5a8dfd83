/* Write files under another name, and rename them when they are complete. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/output/output_internal.h"
#include "reports/recording/recording.h"
#include "scenarios/src/run/interrupt.h"

enum { NAMES_TRIED = 1000 };

static bool fail(const struct output *output, int error_number)
{
    return errors_add("%s: cannot be written: %s", output->name, strerror(error_number));
}

/* ---- Streams -------------------------------------------------------------------------------- */

/* Keeps the first error, because the C library loses it when a later write succeeds. */
static ssize_t put(void *context, const char *bytes, size_t size_bytes)
{
    struct output *output = context;
    if (printer_write(output->descriptor, bytes, size_bytes) || errno == EPIPE) {
        return (ssize_t)size_bytes; /* A reader such as `head` may close the pipe. */
    }
    output->problem = output->problem ? output->problem : errno;
    return 0;
}

/* Begin to write to the descriptor, which is closed with the stream, or now if that fails. */
static bool begin_stream(struct output *output, int fd)
{
    output->descriptor = fd;
    output->stream =
        fd >= 0 ? fopencookie(output, "w", (cookie_io_functions_t){.write = put}) : NULL;
    if (!output->stream) {
        fail(output, errno);
        if (fd >= 0) {
            (void)close(fd);
        }
    }
    return output->stream != NULL;
}

/* errno of the first error; 0: none. */
static int end_stream(struct output *output)
{
    (void)fclose(output->stream);
    output->stream = NULL;
    if (close(output->descriptor) != 0 && !output->problem) {
        output->problem = errno;
    }
    return output->problem;
}

/* ---- Files ---------------------------------------------------------------------------------- */

/* Fills output->file. */
static bool find_file(struct output *output, const char *name)
{
    struct stat about;
    if (*name == '\0') {
        return errors_add("the name of the file to write is empty");
    }
    output->file = output_follow(name);
    if (!output->file) {
        return fail(output, errno);
    }
    if (stat(output->file, &about) != 0) {
        return errno == ENOENT || fail(output, errno);
    }
    if (!S_ISREG(about.st_mode)) {
        return errors_add("%s: cannot be written: it is %s", name,
                          S_ISDIR(about.st_mode) ? "a folder" : "not a regular file");
    }
    /* Replacing a file needs no permission to write to it, but a missing permission is
     * respected. */
    return access(output->file, W_OK) == 0 || fail(output, errno);
}

/* ---- Files in use ---------------------------------------------------------------------------- */

/* While a program writes to a file, it holds a socket whose abstract name identifies that file.
 * Such a name is free again when the process ends, even if it is killed, and leaves no file behind.
 * A lock on the file itself would conflict with SQLite's. */
static int name_socket(const char *file, struct sockaddr_un *address, socklen_t *size_bytes)
{
    uint64_t hash = 0;
    for (const char *c = file; *c; c++) {
        hash = hash * UINT64_C(6364136223846793005) + (unsigned char)*c + 1;
    }
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    const int length = snprintf(address->sun_path + 1, sizeof address->sun_path - 1,
                                "fallacy-%016llx", (unsigned long long)hash);
    *size_bytes = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)length);
    return socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
}

/* Returns the socket, which must stay open; -1 if there is none. */
static int claim(const char *file)
{
    struct sockaddr_un address;
    socklen_t size_bytes;
    const int fd = name_socket(file, &address, &size_bytes);
    if (fd >= 0 && bind(fd, (const struct sockaddr *)&address, size_bytes) != 0) {
        (void)close(fd);
        return -1;
    }
    return fd;
}

static bool is_in_use(const char *file)
{
    struct sockaddr_un address;
    socklen_t size_bytes;
    const int fd = name_socket(file, &address, &size_bytes);
    const bool found = fd >= 0 && connect(fd, (const struct sockaddr *)&address, size_bytes) == 0;
    if (fd >= 0) {
        (void)close(fd);
    }
    return found;
}

/* ---- Begin ----------------------------------------------------------------------------------- */

/* A write-ahead log is removed with the recording that is replaced. Without such a recording, it
 * may hold the last commits of a file that was moved. */
static bool check_orphaned_log(struct output *output)
{
    char *log;
    struct stat about;
    if (recording_exists(output->file) || asprintf(&log, "%s-wal", output->file) < 0) {
        return true;
    }
    const bool orphaned = stat(log, &about) == 0 && about.st_size > 0;
    free(log);
    return !orphaned ||
           errors_add("%s-wal is the write-ahead log of an earlier file, and would damage "
                      "the new recording; "
                      "move it beside that file, remove it, or choose another name",
                      output->name);
}

/* Find the file, unless the name leads to a stream, and check that it may be replaced. */
static bool find_target(struct output *output, const char *name, enum output_kind kind,
                        int *descriptor)
{
    *output = (struct output){.name = name, .kind = kind, .claim = -1};
    if (output_find_stream(name, descriptor)) {
        return kind == OUTPUT_TEXT ||
               errors_add("%s is not a regular file, and SQLite needs one. Record "
                          "into a file; `fallacy export` can write to a pipe",
                          name);
    }
    if (!find_file(output, name)) {
        return false;
    }
    if (is_in_use(output->file)) {
        return errors_add("%s: another fallacy process is writing to it; choose another name",
                          name);
    }
    if (kind == OUTPUT_RECORDING) {
        char error[RECORDING_ERROR_MAX];
        return recording_check_target(output->file, error, sizeof error) == SIM_OK
                   ? check_orphaned_log(output)
                   : errors_add("%s", error);
    }
    return !recording_exists(output->file) ||
           errors_add(
               "%s: this is a recording, and is not overwritten with other data; remove it or "
               "choose another name",
               name);
}

bool output_check(struct output *output, const char *name, enum output_kind kind)
{
    int descriptor;
    bool good = find_target(output, name, kind, &descriptor);
    char *folder = good && output->file ? strdup(output->file) : NULL;
    if (folder && access(dirname(folder), W_OK) != 0) {
        good = fail(output, errno);
    }
    free(folder);
    output_leave(output);
    return good;
}

/* Create "FILE.partial", which only this process writes to. A file that a stopped program left
 * under that name is kept: "FILE.2.partial" is next. */
static int create_partial(struct output *output)
{
    for (int i = 1; i <= NAMES_TRIED; i++) {
        char number[16] = "";
        if (i > 1) {
            (void)snprintf(number, sizeof number, ".%d", i);
        }
        if (asprintf(&output->partial, "%s%s.partial", output->file, number) < 0) {
            output->partial = NULL;
            return -1;
        }
        const int fd = open(output->partial, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
        if (fd >= 0) {
            output->claim = claim(output->partial);
            return fd;
        }
        free(output->partial);
        output->partial = NULL;
        if (errno != EEXIST) {
            return -1;
        }
    }
    return -1;
}

bool output_open(struct output *output, const char *name, enum output_kind kind)
{
    int descriptor;
    if (!find_target(output, name, kind, &descriptor)) {
        output_leave(output);
        return false;
    }
    if (!output->file) {
        return begin_stream(output, descriptor >= 0 ? fcntl(descriptor, F_DUPFD_CLOEXEC, 3)
                                                    : open(name, O_WRONLY | O_NOCTTY | O_CLOEXEC));
    }
    const int fd = create_partial(output);
    if (fd < 0) {
        fail(output, errno);
        output_leave(output);
        return false;
    }
    if (kind == OUTPUT_RECORDING) {
        (void)close(fd); /* The empty file reserves the name for recording_create(). */
        return true;
    }
    interrupt_removes(output->partial);
    if (!begin_stream(output, fd)) {
        output_discard(output);
        return false;
    }
    return true;
}

/* ---- The end --------------------------------------------------------------------------------- */

void output_leave(struct output *output)
{
    interrupt_removes(NULL);
    if (output->stream) {
        (void)end_stream(output);
    }
    if (output->claim >= 0) {
        (void)close(output->claim);
    }
    free(output->file);
    free(output->partial);
    output->file = NULL;
    output->partial = NULL;
    output->stream = NULL;
    output->claim = -1;
}

void output_discard(struct output *output)
{
    if (output->partial) {
        (void)unlink(output->partial);
    }
    output_leave(output);
}

/* The new file gets the old one's permissions. Only root can give it another owner. */
static void keep_permissions(const struct output *output, const struct stat *old)
{
    struct stat new;
    if (stat(output->partial, &new) == 0 &&
        (new.st_uid != old->st_uid || new.st_gid != old->st_gid)) {
        (void)!chown(output->partial, old->st_uid, old->st_gid);
    }
    (void)!chmod(output->partial, old->st_mode & 07777);
}

/* A plain rename over an existing file makes ext4 write the new file to the disk at once, which
 * takes longer than all other steps of a small recording. An exchange is also atomic, and avoids
 * that. */
static bool take_name(const struct output *output)
{
    struct stat old;
    if (stat(output->file, &old) == 0) {
        keep_permissions(output, &old);
        if (renameat2(AT_FDCWD, output->partial, AT_FDCWD, output->file, RENAME_EXCHANGE) == 0) {
            return unlink(output->partial) == 0;
        }
    }
    return rename(output->partial, output->file) == 0;
}

static bool finish(struct output *output, bool complete)
{
    int problem = output->stream ? end_stream(output) : 0;
    if (!problem && output->file && complete) {
        if (is_in_use(output->file)) { /* By another program that started after this one. */
            errors_add("%s: another fallacy process is writing to it; the output is in %s",
                       output->name, output->partial);
            output_leave(output);
            return false;
        }
        if (output->kind == OUTPUT_RECORDING) {
            recording_remove_journals(output->file);
        }
        problem = take_name(output) ? 0 : errno;
    }
    if (problem) {
        fail(output, problem);
        output_discard(output);
        return false;
    }
    output_leave(output);
    return true;
}

bool output_finish(struct output *output)
{
    return finish(output, true);
}

bool output_finish_partial(struct output *output)
{
    return finish(output, false);
}

bool output_write(const char *name, const void *bytes, size_t size_bytes)
{
    struct output output;
    if (!output_open(&output, name, OUTPUT_TEXT)) {
        return false;
    }
    (void)fwrite(bytes, 1, size_bytes, output.stream); /* An error stays with the stream. */
    return output_finish(&output);
}
