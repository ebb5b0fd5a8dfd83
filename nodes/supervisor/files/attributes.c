/* Modes, owners, times and extended attributes. A change of these is durable at once. */
#include "nodes/supervisor/files/files_internal.h"

#include <sys/xattr.h>

#define CALL_FCHMODAT2 452 /* Older headers lack it. */
#define UNCHANGED UINT32_MAX

static long find(struct thread *t, bool of_file, int flags, struct inode **inode)
{
    if (of_file) {
        const struct file *file = usable_file(t);
        *inode = file ? file->inode : NULL;
        return file ? 0 : -EBADF;
    }
    return path_inode(t, at_of(t, t->arguments), flags, inode);
}

static long find_to_change(struct thread *t, bool of_file, int flags, struct inode **inode)
{
    const long error = find(t, of_file, flags, inode);
    return !error && *inode && (*inode)->disk->read_only ? -EROFS : error;
}

static long note_change(struct thread *t, struct inode *inode)
{
    inode->changed = disk_time(t->machine->disk);
    notify_inode(t->machine, inode, IN_ATTRIB);
    return 0;
}

static long on_chmod(struct thread *t)
{
    const struct credentials *user = &t->process->user;
    const uint64_t *rest = at_of(t, t->arguments).rest;
    struct inode *inode;
    const long error = find_to_change(t, t->call == SYS_fchmod,
                                      t->call == CALL_FCHMODAT2 ? (int)rest[1] : 0, &inode);
    if (error || !inode) {
        return error;
    }
    if (S_ISLNK(inode->mode) || !disk_owns(user, inode)) {
        return S_ISLNK(inode->mode) ? -EOPNOTSUPP : -EPERM;
    }
    const mode_t allowed = disk_in_group(user, inode->group) ? ALLPERMS : ALLPERMS & ~S_ISGID;
    inode->mode = (inode->mode & S_IFMT) | ((mode_t)rest[0] & allowed);
    inode->is_lenient = false;
    return note_change(t, inode);
}

static long on_chown(struct thread *t)
{
    const struct credentials *user = &t->process->user;
    const struct at at = at_of(t, t->arguments);
    const int flags = at.modern ? (int)at.rest[2] : t->call == SYS_lchown ? AT_SYMLINK_NOFOLLOW : 0;
    const uid_t owner = (uid_t)at.rest[0];
    const gid_t group = (gid_t)at.rest[1];
    struct inode *inode;
    const long error = find_to_change(t, t->call == SYS_fchown, flags, &inode);
    if (error || !inode) {
        return error;
    }
    const bool gives_away = owner != UNCHANGED && owner != inode->user;
    const bool regroups = group != UNCHANGED && group != inode->group;
    if (((owner & group) != UNCHANGED && !disk_owns(user, inode)) ||
        (gives_away && user->id != 0) || (regroups && !disk_in_group(user, group))) {
        return -EPERM;
    }
    inode->user = gives_away ? owner : inode->user;
    inode->group = regroups ? group : inode->group;
    if (!S_ISDIR(inode->mode)) {
        inode_drop_privileges(inode);
    }
    return note_change(t, inode);
}

static long on_truncate(struct thread *t)
{
    struct inode *inode;
    const long error = find(t, false, 0, &inode);
    if (error || S_ISDIR(inode->mode)) {
        return error ? error : -EISDIR;
    }
    return disk_permits(&t->process->user, inode, W_OK) ? inode_truncate(t, inode, t->arguments[1])
                                                        : -EACCES;
}

/* ---- Times --------------------------------------------------------------------------------- */

static long get_times(const struct thread *t, uint64_t address, struct timespec times[2])
{
    const uint64_t unit_ns = t->call == SYS_utimensat ? 1 : SIM_US;
    if (!get(t, address, times, (t->call == SYS_utime ? 1 : 2) * sizeof *times)) {
        return -EFAULT;
    }
    if (t->call == SYS_utime) { /* It has only the two seconds. */
        times[1] = (struct timespec){.tv_sec = times[0].tv_nsec};
        times[0].tv_nsec = 0;
    }
    for (int i = 0; i < 2; i++) {
        const long part = times[i].tv_nsec;
        if ((uint64_t)part >= SIM_S / unit_ns &&
            (unit_ns != 1 || (part != UTIME_NOW && part != UTIME_OMIT))) {
            return -EINVAL;
        }
        times[i].tv_nsec *= (long)unit_ns;
    }
    return 0;
}

static void set_time(const struct disk *disk, struct timespec *time, struct timespec given)
{
    if (given.tv_nsec != UTIME_OMIT) {
        *time = given.tv_nsec == UTIME_NOW ? disk_time(disk) : given;
    }
}

static long on_set_times(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    struct timespec times[2] = {{.tv_nsec = UTIME_NOW}, {.tv_nsec = UTIME_NOW}};
    struct inode *inode;
    long error = at.rest[0] ? get_times(t, at.rest[0], times) : 0;
    if (error || (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT)) {
        return error;
    }
    error = find_to_change(t, !at.path && at.folder != AT_FDCWD,
                           t->call == SYS_utimensat ? (int)at.rest[1] : 0, &inode);
    if (error || !inode) {
        return error;
    }
    const bool touches = times[0].tv_nsec == UTIME_NOW && times[1].tv_nsec == UTIME_NOW;
    if (!disk_owns(&t->process->user, inode) &&
        !(touches && disk_permits(&t->process->user, inode, W_OK))) {
        return touches ? -EACCES : -EPERM;
    }
    set_time(t->machine->disk, &inode->accessed, times[0]);
    set_time(t->machine->disk, &inode->modified, times[1]);
    return note_change(t, inode);
}

/* ---- Extended attributes ------------------------------------------------------------------- */

/* Their calls come in threes: for a path, for a link, and for a descriptor. */
static long find_attributed(struct thread *t, struct inode **inode)
{
    const long form = (t->call - SYS_setxattr) % 3;
    const long error = find(t, form == 2, form == 1 ? AT_SYMLINK_NOFOLLOW : 0, inode);
    return error || *inode ? error : -EOPNOTSUPP;
}

static bool begins(const char *name, const char *prefix)
{
    return strncmp(name, prefix, strlen(prefix)) == 0;
}

static long may_use(const struct thread *t, const struct inode *inode, const char *name, int access)
{
    const long denied = access == W_OK ? -EPERM : -ENODATA;
    if (access == W_OK && inode->disk->read_only) {
        return -EROFS;
    }
    if (begins(name, "user.")) {
        if (access == W_OK && S_ISDIR(inode->mode) && inode->mode & S_ISVTX &&
            !disk_owns(&t->process->user, inode)) {
            return -EPERM;
        }
        return !S_ISREG(inode->mode) && !S_ISDIR(inode->mode)   ? denied
               : disk_permits(&t->process->user, inode, access) ? 0
                                                                : -EACCES;
    }
    if (begins(name, "trusted.") || begins(name, "security.")) {
        return t->process->user.id == 0 ? 0 : denied;
    }
    if (begins(name, "system.posix_acl") && t->call <= SYS_fsetxattr) {
        call_uses(t, "access control lists");
    }
    return -EOPNOTSUPP;
}

static long give_value(const struct thread *t, const uint64_t room[2], const void *value,
                       size_t size_bytes)
{
    if (room[1] && room[1] < size_bytes) {
        return -ERANGE;
    }
    return room[1] && put(t, room[0], value, size_bytes) ? -EFAULT : (long)size_bytes;
}

static long set_attribute(struct thread *t, struct inode *inode, struct attribute **link,
                          const char *name)
{
    const size_t size_bytes = t->arguments[3];
    const int flags = int_argument(t, 4);
    if (flags & ~(XATTR_CREATE | XATTR_REPLACE) || size_bytes > XATTR_SIZE_MAX) {
        return size_bytes > XATTR_SIZE_MAX ? -E2BIG : -EINVAL;
    }
    if (flags & (*link ? XATTR_CREATE : XATTR_REPLACE)) {
        return *link ? -EEXIST : -ENODATA;
    }
    size_t total_bytes = strlen(name) + size_bytes; /* ext4 keeps them all in one block. */
    for (const struct attribute *each = inode->attributes; each; each = each->next) {
        total_bytes += each == *link ? 0 : strlen(each->name) + each->size_bytes;
    }
    if (total_bytes > DISK_PAGE || !get(t, t->arguments[2], t->machine->buffer, size_bytes)) {
        return total_bytes > DISK_PAGE ? -ENOSPC : -EFAULT;
    }
    struct attribute *next = *link ? (*link)->next : NULL;
    *link = disk_resize(*link, sizeof **link + size_bytes);
    **link = (struct attribute){.next = next, .size_bytes = size_bytes};
    memcpy((*link)->name, name, strlen(name) + 1);
    memcpy((*link)->value, t->machine->buffer, size_bytes);
    return note_change(t, inode);
}

static long on_attribute(struct thread *t)
{
    const bool reads = t->call >= SYS_getxattr && t->call <= SYS_fgetxattr;
    char name[XATTR_NAME_MAX + 1];
    struct inode *inode;
    long error = guest_read_text(&t->guest, t->arguments[1], name, sizeof name);
    if (error || !name[0]) {
        return error == -EFAULT ? error : -ERANGE;
    }
    error = find_attributed(t, &inode);
    error = error ? error : may_use(t, inode, name, reads ? R_OK : W_OK);
    if (error) {
        return error;
    }
    struct attribute **link = &inode->attributes;
    while (*link && strcmp((*link)->name, name) != 0) {
        link = &(*link)->next;
    }
    struct attribute *found = *link;
    if (t->call <= SYS_fsetxattr) {
        return set_attribute(t, inode, link, name);
    }
    if (!found || reads) {
        return found ? give_value(t, t->arguments + 2, found->value, found->size_bytes) : -ENODATA;
    }
    *link = found->next;
    free(found);
    return note_change(t, inode);
}

static long on_list_attributes(struct thread *t)
{
    struct inode *inode;
    size_t size_bytes = 0;
    const long error = find_attributed(t, &inode);
    for (const struct attribute *each = error ? NULL : inode->attributes; each; each = each->next) {
        memcpy(t->machine->buffer + size_bytes, each->name, strlen(each->name) + 1);
        size_bytes += strlen(each->name) + 1;
    }
    return error ? error : give_value(t, t->arguments + 1, t->machine->buffer, size_bytes);
}

const struct call attribute_calls[] = {
    {on_chmod, CALLS(SYS_chmod, SYS_fchmod, SYS_fchmodat, CALL_FCHMODAT2)},
    {on_chown, CALLS(SYS_chown, SYS_lchown, SYS_fchown, SYS_fchownat)},
    {on_truncate, CALLS(SYS_truncate)},
    {on_set_times, CALLS(SYS_utime, SYS_utimes, SYS_futimesat, SYS_utimensat)},
    {on_attribute, CALLS(SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_getxattr, SYS_lgetxattr,
                         SYS_fgetxattr, SYS_removexattr, SYS_lremovexattr, SYS_fremovexattr)},
    {on_list_attributes, CALLS(SYS_listxattr, SYS_llistxattr, SYS_flistxattr)},
    {0},
};
