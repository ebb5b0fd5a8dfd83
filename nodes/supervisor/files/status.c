/* What a program can learn about a file without opening it. */
#include "nodes/supervisor/files/files_internal.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#define NAMELESS_DEVICE 2 /* Of pipes, sockets and the like. */
#define FILES_MAX (1 << 22)
#define FLAGS_ARE_VALID 0x20 /* The kernel's ST_VALID. */

void inode_status(struct inode *inode, struct stat *status)
{
    const bool is_folder = S_ISDIR(inode->mode);
    const uint64_t size_bytes = is_folder       ? DISK_PAGE
                                : inode->target ? strlen(inode->target)
                                                : disk_size(inode);
    const bool is_dense = is_folder || inode->is_lenient ||
                          (inode->mount <= MOUNT_DATA && inode->mapped == MAPPED_WRITABLE) ||
                          (inode->chunk_count > 0 && !inode->written_ns && !inode->page_count);
    const uint64_t pages = is_dense ? (size_bytes + DISK_PAGE - 1) / DISK_PAGE : inode->page_count;
    memset(status, 0, sizeof *status);
    status->st_dev = disk_mounts[inode->mount].device;
    status->st_ino = inode->number;
    status->st_mode = inode->mode;
    /* 1 means that a folder's subfolders are not counted. */
    status->st_nlink = !is_folder || !inode->names       ? inode->names
                       : inode->real || inode->generator ? 1
                                                         : 2 + inode->folder_count;
    status->st_uid = inode->user;
    status->st_gid = inode->group;
    status->st_rdev =
        inode->device && !major(inode->device) ? makedev(1, inode->device) : inode->device;
    status->st_size = (off_t)size_bytes;
    status->st_blksize = DISK_PAGE;
    status->st_blocks = (blkcnt_t)(pages * (DISK_PAGE / DISK_SECTOR));
    status->st_atim = inode->accessed;
    status->st_mtim = inode->modified;
    status->st_ctim = inode->changed;
}

void file_status(const struct file *file, struct stat *status)
{
    struct inode none = {.number = file->number,
                         .mode = file->type->mode | (S_ISSOCK(file->type->mode) ? 0777 : 0600),
                         .names = 1,
                         .user = DISK_OWNER,
                         .group = DISK_OWNER};
    inode_status(file->inode ? file->inode : &none, status);
    status->st_dev = file->inode ? status->st_dev : NAMELESS_DEVICE;
}

static long find_status(struct thread *t, struct at at, int flags, struct stat *status,
                        struct inode **inode)
{
    const long error = path_inode(t, at, flags & ~(AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE), inode);
    if (error) {
        return error;
    }
    if (!*inode) {
        file_status(descriptor_file(t->process, at.folder), status);
        return 0;
    }
    inode_status(*inode, status);
    if (!guest_cures(CURE_FILE_STATUS) && S_ISREG(status->st_mode)) {
        (void)fstat(disk_file((*inode)->disk, *inode, false), status);
    }
    return 0;
}

static long give(const struct thread *t, uint64_t address, const void *data, size_t size_bytes)
{
    return address ? put(t, address, data, size_bytes) : -EFAULT;
}

static long on_stat(struct thread *t)
{
    const bool of_file = t->call == SYS_fstat;
    const struct at at = of_file ? at_descriptor(t) : at_of(t, t->arguments);
    const int flags = of_file                ? AT_EMPTY_PATH
                      : at.modern            ? (int)at.rest[1]
                      : t->call == SYS_lstat ? AT_SYMLINK_NOFOLLOW
                                             : 0;
    struct stat status;
    struct inode *inode;
    const long error = find_status(t, at, flags, &status, &inode);
    return error ? error : give(t, at.rest[0], &status, sizeof status);
}

static struct statx_timestamp stamp(struct timespec time)
{
    return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = (uint32_t)time.tv_nsec};
}

static long on_statx(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    struct stat s;
    struct inode *inode;
    const long error = find_status(t, at, (int)at.rest[0], &s, &inode);
    if (error) {
        return error;
    }
    const struct statx status = {.stx_mask = STATX_BASIC_STATS | (inode ? STATX_BTIME : 0),
                                 .stx_blksize = DISK_PAGE,
                                 .stx_nlink = (uint32_t)s.st_nlink,
                                 .stx_uid = s.st_uid,
                                 .stx_gid = s.st_gid,
                                 .stx_mode = (uint16_t)s.st_mode,
                                 .stx_ino = s.st_ino,
                                 .stx_size = (uint64_t)s.st_size,
                                 .stx_blocks = (uint64_t)s.st_blocks,
                                 .stx_atime = stamp(s.st_atim),
                                 .stx_btime = stamp(inode ? inode->born : s.st_ctim),
                                 .stx_ctime = stamp(s.st_ctim),
                                 .stx_mtime = stamp(s.st_mtim),
                                 .stx_rdev_major = major(s.st_rdev),
                                 .stx_rdev_minor = minor(s.st_rdev),
                                 .stx_dev_major = major(s.st_dev),
                                 .stx_dev_minor = minor(s.st_dev)};
    return give(t, at.rest[2], &status, sizeof status);
}

static long on_statfs(struct thread *t)
{
    const struct machine *m = t->machine;
    struct inode *inode;
    const long error = t->call == SYS_fstatfs
                           ? path_inode(t, at_descriptor(t), AT_EMPTY_PATH, &inode)
                           : path_inode(t, at_of(t, t->arguments), 0, &inode);
    if (error) {
        return error;
    }
    struct statfs status = {.f_bsize = DISK_PAGE,
                            .f_frsize = DISK_PAGE,
                            .f_namelen = NAME_MAX,
                            .f_flags = FLAGS_ARE_VALID | ST_RELATIME};
    status.f_type = inode                                 ? disk_mounts[inode->mount].magic
                    : S_ISSOCK(first_file(t)->type->mode) ? SOCKFS_MAGIC
                                                          : PIPEFS_MAGIC;
    if (status.f_type == EXT4_SUPER_MAGIC) {
        status.f_blocks = disk_capacity_bytes(m->disk) / DISK_PAGE;
        status.f_bfree = disk_free_bytes(inode->disk) / DISK_PAGE;
    } else if (status.f_type == TMPFS_MAGIC) {
        status.f_blocks = m->memory_bytes / DISK_PAGE;
        status.f_bfree =
            status.f_blocks - sim_min(status.f_blocks, m->disk->used_bytes / DISK_PAGE);
    }
    status.f_bavail = status.f_bfree;
    status.f_files = status.f_ffree = status.f_blocks ? FILES_MAX : 0;
    return give(t, t->arguments[1], &status, sizeof status);
}

static long on_access(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    const int access = (int)at.rest[0];
    const int flags = t->call == SYS_faccessat2 ? (int)at.rest[1] : 0;
    struct credentials user = t->process->user;
    struct walk walk = walk_of(t);
    struct inode *inode;
    if (!(flags & AT_EACCESS)) {
        user.id = user.real_id;
        user.group = user.real_group;
    }
    walk.user = &user;
    const long error = access & ~(R_OK | W_OK | X_OK)
                           ? -EINVAL
                           : path_inode_as(walk, at, flags & ~AT_EACCESS, &inode);
    if (!error && inode && access & W_OK && inode->disk->read_only) {
        return -EROFS;
    }
    return error ? error : !inode || disk_permits(&user, inode, access) ? 0 : -EACCES;
}

static long on_readlink(struct thread *t)
{
    const struct at at = at_of(t, t->arguments);
    struct inode *inode;
    const long error =
        (int)at.rest[1] <= 0
            ? -EINVAL
            : path_inode(t, at, AT_SYMLINK_NOFOLLOW | (at.folder == AT_FDCWD ? 0 : AT_EMPTY_PATH),
                         &inode);
    if (error || !inode || !inode->target) {
        return error ? error : -EINVAL;
    }
    const size_t size_bytes = sim_min(strlen(inode->target), (uint32_t)at.rest[1]);
    return give(t, at.rest[0], inode->target, size_bytes) ? -EFAULT : (long)size_bytes;
}

const struct call status_calls[] = {
    {on_stat, CALLS(SYS_stat, SYS_lstat, SYS_fstat, SYS_newfstatat)},
    {on_statx, CALLS(SYS_statx)},
    {on_statfs, CALLS(SYS_statfs, SYS_fstatfs)},
    {on_access, CALLS(SYS_access, SYS_faccessat, SYS_faccessat2)},
    {on_readlink, CALLS(SYS_readlink, SYS_readlinkat)},
    {0},
};
