/* Opening files. */
#include "nodes/supervisor/files/files_internal.h"

#include <linux/openat2.h>
#include <sys/sysmacros.h>

#define PATH_FLAGS (O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
#define NAMELESS (O_TMPFILE & ~O_DIRECTORY)

static long add_file(struct thread *t, struct inode *inode, int flags)
{
    if (!(flags & O_PATH)) {
        notify_inode(t->machine, inode, IN_OPEN);
    }
    return descriptor_add(t, inode_open(t->machine, inode, flags), 0, flags & O_CLOEXEC);
}

static int access_of(int flags)
{
    return ((flags & O_ACCMODE) != O_WRONLY ? R_OK : 0) |
           (flags & (O_ACCMODE | O_TRUNC) ? W_OK : 0);
}

static long may_open(const struct credentials *user, const struct inode *inode, int flags)
{
    if (S_ISLNK(inode->mode)) {
        return -ELOOP;
    }
    if (S_ISDIR(inode->mode) && (access_of(flags) & W_OK || flags & O_CREAT)) {
        return -EISDIR;
    }
    if (S_ISREG(inode->mode) && access_of(flags) & W_OK && inode->disk->read_only) {
        return -EROFS;
    }
    if (!disk_permits(user, inode, access_of(flags))) {
        return -EACCES;
    }
    return flags & O_NOATIME && !disk_owns(user, inode) ? -EPERM : 0;
}

static long open_inode(struct thread *t, struct inode *inode, int flags)
{
    if (flags & O_DIRECT && !allows_direct_io(inode)) {
        return -EINVAL;
    }
    if (inode->generator && inode->generator->open) {
        return inode->generator->open(t, inode, flags);
    }
    if (S_ISFIFO(inode->mode)) {
        return pipe_open(t, inode, flags);
    }
    if (S_ISREG(inode->mode)) {
        long error = disk_open(inode->disk, inode, access_of(flags) & W_OK);
        if (error == -EMFILE || error == -ENFILE) {
            notice_limit(t->machine, t->process->program,
                         "opens more real files than this computer allows");
        }
        error = !error && flags & O_TRUNC ? inode_truncate(t, inode, 0) : error;
        return error ? error : add_file(t, inode, flags);
    }
    const bool has_driver = S_ISCHR(inode->mode) && major(inode->device) <= 1 &&
                            minor(inode->device) >= DEVICE_NULL &&
                            minor(inode->device) <= DEVICE_URANDOM;
    return S_ISDIR(inode->mode) || has_driver ? add_file(t, inode, flags) : -ENXIO;
}

static long open_nameless(struct thread *t, const struct inode *folder, int flags, mode_t mode)
{
    if (!(flags & O_ACCMODE) || !(flags & O_DIRECTORY)) {
        return -EINVAL;
    }
    if (!disk_permits(&t->process->user, folder, W_OK | X_OK)) {
        return -EACCES;
    }
    if (folder->is_open || folder->disk->read_only) {
        return folder->is_open ? -EOPNOTSUPP : -EROFS;
    }
    struct inode *inode = disk_new_inode_in(folder->disk, folder, &t->process->user, mode);
    inode->is_linkable = !(flags & O_EXCL);
    return add_file(t, inode, flags);
}

static long open_place(struct thread *t, struct place *place, int flags, mode_t mode)
{
    if (flags & O_CREAT && place->has_slash) {
        return -EISDIR;
    }
    if (flags & O_CREAT && (flags & O_EXCL || !place->inode)) {
        const long error = disk_create(place->folder->disk, place, mode, NULL);
        if (error) {
            return error;
        }
        notify_name(t->machine, place, IN_CREATE, 0);
        return open_inode(t, place->inode, flags & ~O_TRUNC);
    }
    if (!place->inode || (flags & O_DIRECTORY && !S_ISDIR(place->inode->mode))) {
        return place->inode ? -ENOTDIR : -ENOENT;
    }
    if (flags & (O_PATH | NAMELESS)) {
        return flags & O_PATH ? add_file(t, place->inode, flags)
                              : open_nameless(t, place->inode, flags, mode);
    }
    const long error = may_open(place->user, place->inode, flags);
    return error ? error : open_inode(t, place->inode, flags);
}

static long open_path(struct thread *t, struct at at, struct open_how how)
{
    const int flags = (int)(how.flags & O_PATH ? how.flags & PATH_FLAGS : how.flags);
    struct walk walk = walk_of(t);
    struct place place;
    char path[PATH_MAX];
    if (t->file && t->file->inode) { /* It has waited for the other end of a named pipe. */
        return pipe_open(t, t->file->inode, flags);
    }
    long error = flags & O_CREAT && flags & O_DIRECTORY
                     ? -EINVAL
                     : guest_read_text(&t->guest, at.path, path, sizeof path);
    if (error || descriptor_lowest(t->process, 0) < 0) {
        return error ? error : -EMFILE;
    }
    const bool names =
        flags & O_CREAT && (flags & O_EXCL || (path[0] && path[strlen(path) - 1] == '/'));
    walk.resolve = how.resolve;
    error = path_walk_as(&walk, at.folder, path,
                         names                ? LINK_NAMED
                         : flags & O_NOFOLLOW ? LINK_KEPT
                                              : LINK_FOLLOWED,
                         &place);
    return error ? error
                 : open_place(t, &place, flags,
                              S_IFREG | ((mode_t)how.mode & ALLPERMS & ~t->process->umask));
}

static long on_open(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const bool creates = t->call == SYS_creat;
    return open_path(t, at,
                     (struct open_how){.flags = creates ? O_CREAT | O_WRONLY | O_TRUNC : at.rest[0],
                                       .mode = at.rest[!creates]});
}

static long on_openat2(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    uint8_t *given = t->machine->buffer;
    struct open_how how;
    if (at.rest[1] < sizeof how || at.rest[1] > PAGE_SIZE) {
        return at.rest[1] < sizeof how ? -EINVAL : -E2BIG;
    }
    if (!get(t, at.rest[0], given, at.rest[1])) {
        return -EFAULT;
    }
    for (size_t i = sizeof how; i < at.rest[1]; i++) {
        if (given[i]) {
            return -E2BIG;
        }
    }
    memcpy(&how, given, sizeof how);
    const bool is_valid = how.flags <= INT_MAX && how.resolve / 2 < RESOLVE_CACHED &&
                          how.mode <= (how.flags & (O_CREAT | NAMELESS) ? ALLPERMS : 0) &&
                          !(how.flags & O_PATH && (int)how.flags & ~PATH_FLAGS) &&
                          !(how.resolve & RESOLVE_BENEATH && how.resolve & RESOLVE_IN_ROOT);
    return is_valid ? open_path(t, at, how) : -EINVAL;
}

const struct call open_calls[] = {
    {on_open, CALLS(SYS_open, SYS_openat, SYS_creat)},
    {on_openat2, CALLS(SYS_openat2)},
    {0},
};
