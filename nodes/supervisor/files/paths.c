/* Paths, and the calls that change names. Most calls have an old form, and one that starts from a
 * folder's descriptor. */
#include "nodes/supervisor/files/files_internal.h"

#include <linux/openat2.h>

struct at at_of(const struct thread *t, const uint64_t *arguments)
{
    const bool modern = t->call >= SYS_openat;
    return (struct at){.folder = modern ? (int)arguments[0] : AT_FDCWD,
                       .path = arguments[modern],
                       .rest = arguments + modern + 1,
                       .modern = modern};
}

struct at at_descriptor(const struct thread *t)
{
    return (struct at){.folder = first_file(t) ? int_argument(t, 0) : -1, .rest = t->arguments + 1};
}

struct walk walk_of(struct thread *t)
{
    struct disk *disk = t->machine->disk;
    return (struct walk){.disk = disk,
                         .caller = t,
                         .user = &t->process->user,
                         .root = t->process->root ? t->process->root : disk->root};
}

long path_walk_as(struct walk *walk, int folder, const char *path, enum last_link last,
                  struct place *place)
{
    const struct process *process = walk->caller->process;
    const struct file *file = descriptor_file(process, folder);
    const bool is_confined = walk->resolve & (RESOLVE_BENEATH | RESOLVE_IN_ROOT);
    struct inode *from = folder == AT_FDCWD || (path[0] == '/' && !is_confined) ? process->folder
                         : file                                                 ? file->inode
                                                                                : NULL;
    walk->root = is_confined ? from : walk->root;
    return from ? disk_walk_as(walk, from, path, last, place) : file ? -ENOTDIR : -EBADF;
}

long path_walk(struct thread *t, int folder, const char *path, bool follow, struct place *place)
{
    struct walk walk = walk_of(t);
    return path_walk_as(&walk, folder, path, follow ? LINK_FOLLOWED : LINK_NAMED, place);
}

long path_find(struct thread *t, int folder, uint64_t address, bool follow, struct place *place)
{
    char path[PATH_MAX];
    const long error = guest_read_text(&t->guest, address, path, sizeof path);
    return error ? error : path_walk(t, folder, path, follow, place);
}

long path_inode_as(struct walk walk, struct at at, int flags, struct inode **inode)
{
    const struct thread *t = walk.caller;
    char path[PATH_MAX];
    struct place place;
    path[0] = '\0';
    *inode = NULL;
    if (flags & ~(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) {
        return -EINVAL;
    }
    long error = !at.path && flags & AT_EMPTY_PATH
                     ? 0
                     : guest_read_text(&t->guest, at.path, path, sizeof path);
    if (!error && !path[0] && flags & AT_EMPTY_PATH) {
        const struct file *file = descriptor_file(t->process, at.folder);
        *inode = file ? file->inode : t->process->folder;
        return file || at.folder == AT_FDCWD ? 0 : -EBADF;
    }
    error = error ? error
                  : path_walk_as(&walk, at.folder, path,
                                 flags & AT_SYMLINK_NOFOLLOW ? LINK_KEPT : LINK_FOLLOWED, &place);
    *inode = error ? NULL : place.inode;
    return error || *inode ? error : -ENOENT;
}

long path_inode(struct thread *t, struct at at, int flags, struct inode **inode)
{
    return path_inode_as(walk_of(t), at, flags, inode);
}

/* ---- A process's folders ------------------------------------------------------------------- */

#define UNREACHABLE "(unreachable)" /* Begins a path that is outside the process's root. */

static bool is_inside_root(const struct process *process)
{
    const struct inode *folder = process->folder;
    while (folder != process->root && folder->name) {
        folder = folder->parent;
    }
    return !process->root || folder == process->root;
}

static long on_getcwd(struct thread *t)
{
    char path[sizeof UNREACHABLE + PATH_MAX] = UNREACHABLE;
    if (t->process->folder->names == 0) {
        return -ENOENT;
    }
    char *rest = is_inside_root(t->process) ? path : path + strlen(path);
    if (!disk_path_below(t->process->root, t->process->folder, rest)) {
        return -ENAMETOOLONG;
    }
    const size_t size_bytes = strlen(path) + 1;
    return size_bytes > t->arguments[1]                ? -ERANGE
           : put(t, t->arguments[0], path, size_bytes) ? -EFAULT
                                                       : (long)size_bytes;
}

static long on_enter(struct thread *t)
{
    struct inode *folder;
    const long error = t->call == SYS_fchdir
                           ? path_inode(t, at_descriptor(t), AT_EMPTY_PATH, &folder)
                           : path_inode(t, at_of(t, t->arguments), 0, &folder);
    if (error || !folder || !S_ISDIR(folder->mode)) {
        return error ? error : -ENOTDIR;
    }
    if (!disk_permits(&t->process->user, folder, X_OK)) {
        return -EACCES;
    }
    if (t->call == SYS_chroot && t->process->user.id != 0) {
        return -EPERM;
    }
    *(t->call == SYS_chroot ? &t->process->root : &t->process->folder) = folder;
    return 0;
}

static long on_umask(struct thread *t)
{
    const mode_t old = t->process->umask;
    t->process->umask = (mode_t)t->arguments[0] & ACCESSPERMS;
    return old;
}

/* ---- Changing names ------------------------------------------------------------------------ */

static long create(struct thread *t, struct at at, mode_t mode, const char *target)
{
    struct place place;
    long error = path_find(t, at.folder, at.path, false, &place);
    error = error ? error
                  : disk_create(place.folder->disk, &place,
                                target ? mode : mode & ~t->process->umask, target);
    if (!error) {
        place.inode->device = S_ISCHR(mode) || S_ISBLK(mode) ? (uint32_t)at.rest[1] : 0;
        notify_name(t->machine, &place, IN_CREATE, 0);
    }
    return error;
}

static long on_mkdir(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    return create(t, at, S_IFDIR | ((mode_t)at.rest[0] & (S_ISVTX | ACCESSPERMS)), NULL);
}

static long on_mknod(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const mode_t mode = (uint16_t)at.rest[0] | (at.rest[0] & S_IFMT ? 0U : S_IFREG);
    const bool is_device = S_ISCHR(mode) || S_ISBLK(mode);
    if (S_ISDIR(mode) || (is_device && t->process->user.id != 0)) {
        return -EPERM;
    }
    return is_device || S_ISREG(mode) || S_ISFIFO(mode) || S_ISSOCK(mode)
               ? create(t, at, mode, NULL)
               : -EINVAL;
}

static long on_symlink(struct thread *t)
{
    char target[PATH_MAX];
    const long error = guest_read_text(&t->guest, t->arguments[0], target, sizeof target);
    return error        ? error
           : !target[0] ? -ENOENT
                        : create(t, at_of(t, t->arguments + 1), S_IFLNK | ACCESSPERMS, target);
}

static void notify_unlinked(struct machine *m, struct inode *inode)
{
    if (!S_ISDIR(inode->mode)) {
        notify_self(m, inode, IN_ATTRIB);
    }
    notify_if_gone(m, inode);
}

static long on_remove(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const int flags = at.modern ? (int)at.rest[0] : t->call == SYS_rmdir ? AT_REMOVEDIR : 0;
    struct place place;
    long error = flags & ~AT_REMOVEDIR ? -EINVAL : path_find(t, at.folder, at.path, false, &place);
    if (error) {
        return error;
    }
    disk_hold(place.inode);
    error = disk_remove(place.folder->disk, &place, flags);
    if (!error) {
        notify_unlinked(t->machine, place.inode);
        notify_name(t->machine, &place, IN_DELETE, 0);
    }
    disk_drop(place.inode);
    return error;
}

static void report_crossing(const struct thread *t, uint32_t mount, const struct place *to)
{
    if (mount != to->folder->mount) {
        call_uses(t, "a move between / and /data");
    }
}

static long on_link(struct thread *t)
{
    const struct at old = at_of(t, t->arguments);
    const struct at new = at_of(t, old.rest);
    const int flags = old.modern ? (int)new.rest[0] : 0;
    struct inode *inode;
    struct place to;
    long error = path_inode(
        t, old, flags ^ (flags & AT_SYMLINK_FOLLOW ? AT_SYMLINK_FOLLOW : AT_SYMLINK_NOFOLLOW),
        &inode);
    if (error || !inode) {
        return error ? error : -EXDEV;
    }
    const uint32_t mount = inode->mount;
    disk_hold(inode); /* The second walk may run a generator. */
    error = path_find(t, new.folder, new.path, false, &to);
    error = error ? error : disk_link(to.folder->disk, &to, inode);
    if (!error) {
        report_crossing(t, mount, &to);
        notify_self(t->machine, inode, IN_ATTRIB);
        notify_name(t->machine, &to, IN_CREATE, 0);
    }
    disk_drop(inode);
    return error;
}

static void notify_move(struct machine *m, const struct place *from, struct place to)
{
    const uint32_t cookie = (uint32_t)++m->order;
    to.inode = from->inode;
    notify_name(m, from, IN_MOVED_FROM, cookie);
    notify_name(m, &to, IN_MOVED_TO, cookie);
    notify_self(m, from->inode, IN_MOVE_SELF);
}

static long move(struct thread *t, const struct place *from, const struct place *to, unsigned flags)
{
    disk_hold(to->inode);
    const long error = disk_rename(from->folder->disk, from, to, flags);
    if (!error && from->inode != to->inode) {
        report_crossing(t, from->folder->mount, to);
        notify_move(t->machine, from, *to);
        if (flags & RENAME_EXCHANGE) {
            notify_move(t->machine, to, *from);
        } else if (to->inode) {
            notify_unlinked(t->machine, to->inode);
        }
    }
    disk_drop(to->inode);
    return error;
}

static long on_rename(struct thread *t)
{
    const struct at old = at_of(t, t->arguments);
    const struct at new = at_of(t, old.rest);
    const unsigned flags = t->call == SYS_renameat2 ? (unsigned)new.rest[0] : 0;
    struct place from;
    struct place to;
    if (flags & RENAME_WHITEOUT) {
        call_uses(t, "RENAME_WHITEOUT");
    }
    long error =
        flags > RENAME_EXCHANGE ? -EINVAL : path_find(t, old.folder, old.path, false, &from);
    if (error) {
        return error;
    }
    disk_hold(from.inode);
    error = path_find(t, new.folder, new.path, false, &to);
    error = error ? error : move(t, &from, &to, flags);
    disk_drop(from.inode);
    return error;
}

const struct call path_calls[] = {
    {on_getcwd, CALLS(SYS_getcwd)},
    {on_enter, CALLS(SYS_chdir, SYS_fchdir, SYS_chroot)},
    {on_umask, CALLS(SYS_umask)},
    {on_mkdir, CALLS(SYS_mkdir, SYS_mkdirat)},
    {on_mknod, CALLS(SYS_mknod, SYS_mknodat)},
    {on_symlink, CALLS(SYS_symlink, SYS_symlinkat)},
    {on_remove, CALLS(SYS_unlink, SYS_unlinkat, SYS_rmdir)},
    {on_link, CALLS(SYS_link, SYS_linkat)},
    {on_rename, CALLS(SYS_rename, SYS_renameat, SYS_renameat2)},
    {0},
};
