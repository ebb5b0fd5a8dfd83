/* The calls that take a path. Each has an old form, and one that starts from a folder's descriptor.
 */
#include "nodes/supervisor/kernel.h"

#include <unistd.h>

long path_walk(struct thread *t, int folder, const char *path, bool follow, struct place *place)
{
    const struct file *file = descriptor_file(t->process, folder);
    struct inode *from = folder == AT_FDCWD || path[0] == '/' ? t->process->folder
                         : file                               ? file->inode
                                                              : NULL;
    char shown[PATH_MAX];
    (void)snprintf(shown, sizeof shown, "%s", path);

    t->machine->disk->caller = t;
    const long error = from   ? disk_walk(t->machine->disk, from, shown, follow, place)
                       : file ? -ENOTDIR
                              : -EBADF;
    t->machine->disk->caller = NULL;
    return error;
}

long path_find(struct thread *t, int folder, uint64_t address, bool follow, struct place *place)
{
    char path[PATH_MAX];
    const long error = guest_read_text(&t->guest, address, path, sizeof path);
    return error ? error : path_walk(t, folder, path, follow, place);
}

/* The arguments of a call, as its form with a folder has them. */
struct at {
    int folder;
    uint64_t path;
    const uint64_t *rest;
    bool modern;
};

static struct at at_of(const struct thread *t, const uint64_t *arguments)
{
    const bool modern = t->call >= SYS_openat;
    return (struct at){.folder = modern ? (int)arguments[0] : AT_FDCWD,
                       .path = arguments[modern],
                       .rest = arguments + modern + 1,
                       .modern = modern};
}

static long find_existing(struct thread *t, struct at at, bool follow, struct place *place)
{
    const long error = path_find(t, at.folder, at.path, follow, place);
    return error || place->inode ? error : -ENOENT;
}

/* ---- Opening ------------------------------------------------------------------------------- */

static long prepare_open(struct disk *disk, struct inode *inode, int flags)
{
    const bool writes = (flags & O_ACCMODE) != O_RDONLY;
    if (flags & O_DIRECTORY && !S_ISDIR(inode->mode)) {
        return -ENOTDIR;
    }
    if (flags & O_PATH || inode->device) {
        return 0;
    }
    if (S_ISDIR(inode->mode)) {
        return writes || flags & O_CREAT ? -EISDIR : 0;
    }
    if (!S_ISREG(inode->mode)) {
        return S_ISLNK(inode->mode) ? -ELOOP : -ENXIO;
    }
    const int file = disk_file(disk, inode, writes);
    return file < 0 ? file : writes && flags & O_TRUNC ? disk_truncate(disk, inode, 0) : 0;
}

static long on_open(struct thread *t)
{
    struct disk *disk = t->machine->disk;
    const struct at at = at_of(t, t->arguments);
    const int given = t->call == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : (int)at.rest[0];
    /* O_PATH gives no access, so a real file is not copied, and must not become writable. */
    const int flags =
        given & O_PATH ? given & (O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC) : given;
    const mode_t mode = (mode_t)at.rest[t->call != SYS_creat] & 07777 & ~t->process->umask;
    const bool exclusive = flags & O_CREAT && flags & O_EXCL;
    char path[PATH_MAX];
    struct place place;
    if ((flags & O_TMPFILE) == O_TMPFILE) {
        return -EOPNOTSUPP;
    }
    long error = guest_read_text(&t->guest, at.path, path, sizeof path);
    error =
        error ? error : path_walk(t, at.folder, path, !exclusive && !(flags & O_NOFOLLOW), &place);
    if (error == 0 && (exclusive || !place.inode)) {
        error = flags & O_CREAT ? disk_create(disk, &place, S_IFREG | mode, NULL) : -ENOENT;
    }
    if (!error && !(flags & O_PATH) && place.inode->generator && place.inode->generator->open) {
        return place.inode->generator->open(t, place.inode, flags);
    }
    error = error ? error : prepare_open(disk, place.inode, flags);
    return error ? error
                 : descriptor_add(t, inode_open(t->machine, place.inode, flags), 0,
                                  flags & O_CLOEXEC);
}

/* ---- Looking ------------------------------------------------------------------------------- */

static long on_stat(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const int flags = at.modern ? (int)at.rest[1] : t->call == SYS_lstat ? AT_SYMLINK_NOFOLLOW : 0;
    const struct file *file = descriptor_file(t->process, at.folder);
    char path[PATH_MAX] = "";
    struct stat status;
    struct place place;
    long error = at.path ? guest_read_text(&t->guest, at.path, path, sizeof path) : 0;
    if (error == 0 && !path[0] && flags & AT_EMPTY_PATH) {
        if (file) {
            file_status(file, &status);
            return put(t, at.rest[0], &status, sizeof status);
        }
        path[0] = '.';
        path[1] = '\0';
    }
    error = error ? error : path_walk(t, at.folder, path, !(flags & AT_SYMLINK_NOFOLLOW), &place);
    if (error || !place.inode) {
        return error ? error : -ENOENT;
    }
    inode_status(place.inode, &status);
    return put(t, at.rest[0], &status, sizeof status);
}

static long on_access(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const bool follow = t->call != SYS_faccessat2 || !(at.rest[1] & AT_SYMLINK_NOFOLLOW);
    struct place place;
    const long error = find_existing(t, at, follow, &place);
    return error ? error : at.rest[0] & X_OK && !(place.inode->mode & 0111) ? -EACCES : 0;
}

static long on_readlink(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    struct place place;
    const long error = find_existing(t, at, false, &place);
    if (error || !place.inode->target) {
        return error ? error : -EINVAL;
    }
    const size_t size_bytes = sim_min(strlen(place.inode->target), (uint32_t)at.rest[1]);
    return put(t, at.rest[0], place.inode->target, size_bytes) ? -EFAULT : (long)size_bytes;
}

static long on_getcwd(struct thread *t)
{
    char path[PATH_MAX];
    disk_path(t->process->folder, path);
    const size_t size_bytes = strlen(path) + 1;
    return size_bytes > t->arguments[1]                ? -ERANGE
           : put(t, t->arguments[0], path, size_bytes) ? -EFAULT
                                                       : (long)size_bytes;
}

static long on_chdir(struct thread *t)
{
    struct place place;
    const long error = t->call == SYS_fchdir
                           ? path_walk(t, int_argument(t, 0), ".", true, &place)
                           : find_existing(t, at_of(t, t->arguments), true, &place);
    if (error || !S_ISDIR(place.inode->mode)) {
        return error ? error : -ENOTDIR;
    }
    t->process->folder = place.inode;
    return 0;
}

/* ---- Changing names -------------------------------------------------------------------------- */

static long on_mkdir(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const mode_t mode = S_IFDIR | ((mode_t)at.rest[0] & 01777 & ~t->process->umask);
    struct place place;
    const long error = path_find(t, at.folder, at.path, false, &place);
    return error ? error : disk_create(t->machine->disk, &place, mode, NULL);
}

static long on_symlink(struct thread *t)
{
    const struct at at = at_of(t, t->arguments + 1);
    char target[PATH_MAX];
    struct place place;
    long error = guest_read_text(&t->guest, t->arguments[0], target, sizeof target);
    error = error ? error : path_find(t, at.folder, at.path, false, &place);
    return error ? error : disk_create(t->machine->disk, &place, S_IFLNK | 0777, target);
}

static long on_remove(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const bool of_folder = at.modern ? at.rest[0] & AT_REMOVEDIR : t->call == SYS_rmdir;
    struct place place;
    const long error = find_existing(t, at, false, &place);
    if (error || S_ISDIR(place.inode->mode) != of_folder) {
        return error ? error : of_folder ? -ENOTDIR : -EISDIR;
    }
    return disk_remove(t->machine->disk, &place);
}

static long on_rename_or_link(struct thread *t)
{
    const struct at old = at_of(t, t->arguments);
    const struct at new = at_of(t, old.rest);
    const int flags = t->call == SYS_renameat2 || t->call == SYS_linkat ? (int)new.rest[0] : 0;
    const bool links = t->call == SYS_link || t->call == SYS_linkat;
    struct place from;
    struct place to;
    long error = find_existing(t, old, links && flags & AT_SYMLINK_FOLLOW, &from);
    error = error ? error : path_find(t, new.folder, new.path, false, &to);
    if (error || links) {
        return error ? error : disk_link(t->machine->disk, &to, from.inode);
    }
    if (flags & ~RENAME_NOREPLACE || (flags && to.inode)) {
        return flags == RENAME_NOREPLACE ? -EEXIST : -EINVAL;
    }
    return disk_rename(t->machine->disk, &from, &to);
}

/* ---- Changing attributes: these are durable at once ------------------------------------------ */

/* The inode of a path, or of the descriptor if there is no path. */
static long find_inode(struct thread *t, struct at at, struct place *place)
{
    const struct file *file = descriptor_file(t->process, at.folder);
    if (at.path) {
        return find_existing(t, at, true, place);
    }
    place->inode = file ? file->inode : NULL;
    return place->inode ? 0 : file ? -EINVAL : -EBADF;
}

static long on_chmod(struct thread *t)
{
    const struct at at = t->call == SYS_fchmod
                             ? (struct at){.folder = int_argument(t, 0), .rest = t->arguments + 1}
                             : at_of(t, t->arguments);
    struct place place;
    const long error = find_inode(t, at, &place);
    if (error == 0) {
        place.inode->mode = (place.inode->mode & S_IFMT) | ((mode_t)at.rest[0] & 07777);
    }
    return error;
}

static long on_set_times(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const uint64_t unit_ns = t->call == SYS_utimensat ? 1 : t->call == SYS_utime ? 0 : SIM_US;
    uint64_t times[4] = {0, 0, 0, UTIME_NOW};
    struct place place;
    const long error = find_inode(t, at, &place);
    if (error || (at.rest[0] && !get(t, at.rest[0], times, unit_ns ? 32 : 16))) {
        return error ? error : -EFAULT;
    }
    if (at.rest[0] && unit_ns == 0) {
        place.inode->mtime_ns = times[1] * SIM_S;
    } else if (times[3] != UTIME_OMIT) {
        place.inode->mtime_ns = times[3] == UTIME_NOW ? t->machine->disk->wall_ns
                                                      : times[2] * SIM_S + times[3] * unit_ns;
    }
    return 0;
}

static long on_truncate(struct thread *t)
{
    struct place place;
    const long error = find_existing(t, at_of(t, t->arguments), true, &place);
    if (error || !S_ISREG(place.inode->mode)) {
        return error ? error : S_ISDIR(place.inode->mode) ? -EISDIR : -EINVAL;
    }
    return disk_truncate(t->machine->disk, place.inode, t->arguments[1]);
}

static long on_umask(struct thread *t)
{
    const mode_t old = t->process->umask;
    t->process->umask = (mode_t)t->arguments[0] & 0777;
    return old;
}

static long on_extended_attribute(struct thread *t)
{
    return -EOPNOTSUPP;
}

const struct call path_calls[] = {
    {on_open, CALLS(SYS_open, SYS_openat, SYS_creat)},
    {on_stat, CALLS(SYS_stat, SYS_lstat, SYS_newfstatat)},
    {on_access, CALLS(SYS_access, SYS_faccessat, SYS_faccessat2)},
    {on_readlink, CALLS(SYS_readlink, SYS_readlinkat)},
    {on_getcwd, CALLS(SYS_getcwd)},
    {on_chdir, CALLS(SYS_chdir, SYS_fchdir)},
    {on_mkdir, CALLS(SYS_mkdir, SYS_mkdirat)},
    {on_symlink, CALLS(SYS_symlink, SYS_symlinkat)},
    {on_remove, CALLS(SYS_unlink, SYS_unlinkat, SYS_rmdir)},
    {on_rename_or_link, CALLS(SYS_rename, SYS_renameat, SYS_renameat2, SYS_link, SYS_linkat)},
    {on_chmod, CALLS(SYS_chmod, SYS_fchmod, SYS_fchmodat)},
    {call_succeeds, CALLS(SYS_chown, SYS_lchown, SYS_fchown, SYS_fchownat)},
    {on_set_times, CALLS(SYS_utime, SYS_utimes, SYS_futimesat, SYS_utimensat)},
    {on_truncate, CALLS(SYS_truncate)},
    {on_umask, CALLS(SYS_umask)},
    {on_extended_attribute, CALLS(SYS_getxattr, SYS_lgetxattr, SYS_fgetxattr, SYS_listxattr,
                                  SYS_llistxattr, SYS_flistxattr, SYS_fsetxattr)},
    {0},
};
