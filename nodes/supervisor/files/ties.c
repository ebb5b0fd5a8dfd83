/* Reports the calls to which a scenario can tie a fault. Only the machine's first program counts.
 */
#include "nodes/supervisor/kernel/kernel.h"

#include "sim/host/calls.h"

static bool path_of_file(const struct thread *t, char path[PATH_MAX])
{
    const struct file *file = first_file(t);
    const bool on_disk = file && file->inode && file->inode->mount != MOUNT_PROC &&
                         (S_ISREG(file->inode->mode) || S_ISDIR(file->inode->mode));
    if (on_disk) {
        disk_path(file->inode, path);
    }
    return on_disk;
}

/* The absolute path in the call's first or second path argument. False if its folder is missing,
 * or if the file must be new and is not. */
static bool path_of_name(struct thread *t, int second, bool must_be_new, char path[PATH_MAX])
{
    const bool modern = t->call >= SYS_openat;
    const int i = second * (1 + modern);
    struct place place;
    if (path_find(t, modern ? int_argument(t, i) : AT_FDCWD, t->arguments[i + modern], false,
                  &place) != 0) {
        return false;
    }
    disk_path(place.folder, path);
    const size_t length = path[1] ? strlen(path) : 0;
    (void)snprintf(path + length, PATH_MAX - length, "/%s", place.name);
    return !must_be_new || !place.inode;
}

/* The kind of the call, or -1. `path` stays empty if it has none. */
static int classify(struct thread *t, char path[PATH_MAX])
{
    switch (t->call) {
    case SYS_fsync:
    case SYS_fdatasync:
        return path_of_file(t, path) ? SIM_CALL_SYNC : -1;
    case SYS_sync:
    case SYS_syncfs:
    case SYS_msync:
        return SIM_CALL_SYNC;
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_pwritev:
    case SYS_pwritev2:
        return path_of_file(t, path) ? SIM_CALL_WRITE : -1;
    case SYS_rename:
    case SYS_renameat:
    case SYS_renameat2:
        return path_of_name(t, 1, false, path) ? SIM_CALL_RENAME : -1;
    case SYS_open:
    case SYS_openat:
    case SYS_creat:
        return (t->call == SYS_creat || t->arguments[1 + (t->call == SYS_openat)] & O_CREAT) &&
                       path_of_name(t, 0, true, path)
                   ? SIM_CALL_CREATE
                   : -1;
    case SYS_unlink:
    case SYS_unlinkat:
        return path_of_name(t, 0, false, path) ? SIM_CALL_REMOVE : -1;
    case SYS_truncate:
        return path_of_name(t, 0, false, path) ? SIM_CALL_TRUNCATE : -1;
    case SYS_ftruncate:
        return path_of_file(t, path) ? SIM_CALL_TRUNCATE : -1;
    case SYS_connect:
        return SIM_CALL_CONNECT;
    case SYS_accept:
    case SYS_accept4:
        return SIM_CALL_ACCEPT;
    default:
        return -1;
    }
}

static bool report(struct thread *t, int kind, bool after, const char *path)
{
    struct machine *m = t->machine;
    if (kind < 0 || !sim_at_call(m->env, (enum sim_tied_call)kind, after, path[0] ? path : NULL)) {
        return false;
    }
    m->stops = true;
    m->struck = t;
    return true;
}

static bool is_watched(const struct thread *t)
{
    return t->process->program == 0 && sim_awaits_calls(t->machine->env);
}

bool ties_before(struct thread *t)
{
    char path[PATH_MAX];
    path[0] = '\0';
    const int kind = is_watched(t) ? classify(t, path) : -1;
    t->created = kind == SIM_CALL_CREATE ? disk_copy_text(path) : NULL;
    return report(t, kind, false, path);
}

void ties_after(struct thread *t, long result)
{
    char path[PATH_MAX];
    path[0] = '\0';
    if ((result >= 0 || result == -EINPROGRESS) && is_watched(t)) {
        const int kind = t->created ? SIM_CALL_CREATE : classify(t, path);
        (void)report(t, kind, true, t->created ? t->created : path);
    }
}
