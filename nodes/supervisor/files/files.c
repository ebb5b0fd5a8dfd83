/* Open files of the file system: reading, writing, listing and syncing them. */
#include "nodes/supervisor/kernel.h"

#include <dirent.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* ---- Syncs --------------------------------------------------------------------------------- */

long sync_begin(struct thread *t, struct inode *inode, long result)
{
    struct machine *m = t->machine;
    t->result = result;
    t->synced = inode;
    disk_hold(inode);
    t->sync_token = ++m->order;
    sim_outside_sync(m->env, t->sync_token, disk_begin_sync(m->disk, inode, &t->order));
    return call_wait(t, WAIT_SYNC);
}

void sync_finish(struct machine *m, uint64_t token, bool ok)
{
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->wait == WAIT_SYNC && t->sync_token == token) {
            disk_finish_sync(m->disk, t->synced, t->order, ok);
            call_finish(t, ok ? t->result : -EIO);
        }
    }
}

static long on_fsync(struct thread *t)
{
    const struct file *file = first_file(t);
    if (!file || !file->inode || S_ISCHR(file->inode->mode)) {
        return file ? -EINVAL : -EBADF;
    }
    return sync_begin(t, file->inode, 0);
}

static long on_sync(struct thread *t)
{
    return sync_begin(t, NULL, 0);
}

/* ---- Bytes --------------------------------------------------------------------------------- */

static long read_device(struct thread *t, const struct inode *inode, struct transfer *transfer)
{
    const size_t size_bytes = sim_min(transfer->size_bytes, TRANSFER_BYTES);
    if (inode->device == DEVICE_NULL) {
        return 0;
    }
    if (inode->device == DEVICE_ZERO) {
        memset(t->machine->buffer, 0, size_bytes);
    } else {
        random_fill(t->machine, t->machine->buffer, size_bytes);
    }
    return transfer_give(t, transfer, t->machine->buffer, size_bytes);
}

static long read_inode(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct machine *m = t->machine;
    if (!S_ISREG(file->inode->mode)) {
        return S_ISDIR(file->inode->mode) ? -EISDIR : read_device(t, file->inode, transfer);
    }
    const uint64_t offset = transfer->offset < 0 ? file->offset : (uint64_t)transfer->offset;
    const int real = disk_file(m->disk, file->inode, false);
    m->disk->failed |= file->inode->corrupted;
    while (t->done_bytes < transfer->size_bytes) {
        const size_t wanted = sim_min(transfer->size_bytes - t->done_bytes, TRANSFER_BYTES);
        const ssize_t got = pread(real, m->buffer, wanted, (off_t)(offset + t->done_bytes));
        if (got < 0 || transfer_give(t, transfer, m->buffer, (size_t)got) != got) {
            return got < 0 ? -EIO : -EFAULT;
        }
        t->done_bytes += (size_t)got;
        if ((size_t)got < wanted) {
            break;
        }
    }
    file->offset += transfer->offset < 0 ? t->done_bytes : 0;
    return (long)t->done_bytes;
}

static long write_inode(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct machine *m = t->machine;
    if (!S_ISREG(file->inode->mode)) {
        return (long)transfer->size_bytes;
    }
    const uint64_t offset = file->flags & O_APPEND ? disk_size(file->inode)
                            : transfer->offset < 0 ? file->offset
                                                   : (uint64_t)transfer->offset;
    while (t->done_bytes < transfer->size_bytes) {
        const long taken = transfer_take(t, transfer, TRANSFER_BYTES);
        const long error = taken < 0 ? taken
                                     : disk_write(m->disk, file->inode, offset + t->done_bytes,
                                                  m->buffer, (size_t)taken);
        if (error && t->done_bytes == 0) {
            return error;
        }
        if (error) {
            break;
        }
        t->done_bytes += (size_t)taken;
    }
    file->offset = transfer->offset < 0 ? offset + t->done_bytes : file->offset;
    return file->flags & O_DSYNC ? sync_begin(t, file->inode, (long)t->done_bytes)
                                 : (long)t->done_bytes;
}

static size_t inode_readable_bytes(const struct file *file)
{
    return disk_size(file->inode) - sim_min(file->offset, disk_size(file->inode));
}

struct inode_file {
    struct file file;
    char listed[NAME_MAX + 1]; /* Of a folder: the last name returned. */
};

static void close_inode(struct machine *m, struct file *file)
{
    struct inode *inode = file->inode;
    locks_release(m, inode, file);
    if (--inode->opens == 0 && inode->real && inode->file >= 0) {
        (void)close(inode->file);
        inode->file = -1;
    }
    disk_recount(m->disk, inode);
    disk_drop(m->disk, inode);
}

struct file *inode_open(struct machine *m, struct inode *inode, int flags)
{
    static const struct file_type type = {.read = read_inode,
                                          .write = write_inode,
                                          .readable_bytes = inode_readable_bytes,
                                          .close = close_inode};
    struct file *file = file_new(m, &type, sizeof(struct inode_file), flags);
    file->inode = inode;
    inode->opens++;
    disk_hold(inode);
    return file;
}

long inode_open_text(struct thread *t, struct inode *inode, int flags, const char *text,
                     size_t size_bytes)
{
    struct inode *copy = disk_text_inode(t->machine->disk, text, size_bytes);
    return descriptor_add(t, inode_open(t->machine, copy, flags), 0, flags & O_CLOEXEC);
}

static long on_lseek(struct thread *t)
{
    struct file *file = first_file(t);
    if (!file || !file->inode) {
        return file ? -ESPIPE : -EBADF;
    }
    const int whence = int_argument(t, 2);
    const uint64_t size_bytes = disk_size(file->inode);
    if (whence < SEEK_SET || whence > SEEK_HOLE) {
        return -EINVAL;
    }
    if (whence >= SEEK_DATA && t->arguments[1] >= size_bytes) {
        return -ENXIO;
    }
    const uint64_t from = whence == SEEK_CUR ? file->offset : whence == SEEK_END ? size_bytes : 0;
    const uint64_t offset = whence == SEEK_HOLE ? size_bytes : from + t->arguments[1];
    if (offset > INT64_MAX) {
        return -EINVAL;
    }
    file->offset = offset;
    return (long)offset;
}

static long on_resize(struct thread *t)
{
    const struct file *file = first_file(t);
    const bool truncates = t->call == SYS_ftruncate;
    const uint64_t *a = t->arguments;
    if (!file || !file->inode || !S_ISREG(file->inode->mode)) {
        return file ? -EINVAL : -EBADF;
    }
    if ((file->flags & O_ACCMODE) == O_RDONLY) {
        return truncates ? -EINVAL : -EBADF;
    }
    if (truncates) {
        return a[1] > INT64_MAX ? -EINVAL : disk_truncate(t->machine->disk, file->inode, a[1]);
    }
    if (int_argument(t, 1) & ~FALLOC_FL_KEEP_SIZE) {
        return -EOPNOTSUPP;
    }
    return a[2] > INT64_MAX || a[3] > INT64_MAX || a[3] == 0
               ? -EINVAL
               : disk_allocate(t->machine->disk, file->inode, a[2] + a[3], int_argument(t, 1));
}

/* ---- Folders: they are listed in the order of their names ------------------------------------ */

static bool add_dirent(struct thread *t, struct file *file, const char *name,
                       const struct inode *inode)
{
    const size_t size_bytes = (offsetof(struct dirent64, d_name) + strlen(name) + 8) & ~(size_t)7;
    if (t->done_bytes + size_bytes > sim_min((uint32_t)t->arguments[2], TRANSFER_BYTES / 2)) {
        return false;
    }
    struct dirent64 *entry = memset(t->machine->buffer + t->done_bytes, 0, size_bytes);
    entry->d_ino = inode->number;
    entry->d_off = (off64_t)++file->offset;
    entry->d_reclen = (unsigned short)size_bytes;
    entry->d_type = IFTODT(inode->mode);
    memcpy(entry->d_name, name, strlen(name) + 1);
    t->done_bytes += size_bytes;
    return true;
}

static long on_getdents(struct thread *t)
{
    struct file *file = first_file(t);
    if (!file || !file->inode || !S_ISDIR(file->inode->mode)) {
        return file ? -ENOTDIR : -EBADF;
    }
    struct inode *folder = file->inode;
    char *listed = ((struct inode_file *)file)->listed;
    bool fits = true;
    if (file->offset == 0 && folder->generator && folder->generator->refresh) {
        folder->generator->refresh(t, folder, NULL);
    }
    disk_list(t->machine->disk, folder);
    while (fits && file->offset < 2) {
        const char *name = file->offset ? ".." : ".";
        fits = add_dirent(t, file, name, disk_child(t->machine->disk, folder, name));
        listed[0] = '\0';
    }
    for (size_t i = 0; fits && i < folder->entry_count; i++) {
        const struct entry *entry = &folder->entries[i];
        if (entry->inode && strcmp(entry->name, listed) > 0 &&
            (fits = add_dirent(t, file, entry->name, entry->inode))) {
            (void)snprintf(listed, NAME_MAX + 1, "%s", entry->name);
        }
    }
    if (!fits && t->done_bytes == 0) {
        return -EINVAL;
    }
    return put(t, t->arguments[1], t->machine->buffer, t->done_bytes) ? -EFAULT
                                                                      : (long)t->done_bytes;
}

/* ---- Status -------------------------------------------------------------------------------- */

void inode_status(struct inode *inode, struct stat *status)
{
    const bool is_folder = S_ISDIR(inode->mode);
    memset(status, 0, sizeof *status);
    status->st_dev = 1;
    status->st_ino = inode->number;
    status->st_mode = inode->mode;
    status->st_nlink = is_folder && inode->names ? 2 : inode->names;
    status->st_uid = GUEST_USER;
    status->st_gid = GUEST_USER;
    status->st_rdev = inode->device ? makedev(1, inode->device) : 0;
    status->st_size = (off_t)(is_folder       ? 4096
                              : inode->target ? strlen(inode->target)
                                              : disk_size(inode));
    status->st_blksize = 4096;
    status->st_blocks = (status->st_size + 511) / 512;
    status->st_mtim =
        (struct timespec){(time_t)(inode->mtime_ns / SIM_S), (long)(inode->mtime_ns % SIM_S)};
    status->st_atim = status->st_mtim;
    status->st_ctim = status->st_mtim;
    if (!guest_cures(CURE_FILE_STATUS) && inode->file >= 0) {
        (void)fstat(inode->file, status);
    }
}

void file_status(const struct file *file, struct stat *status)
{
    struct inode none = {.number = file->number, .mode = file->type->mode | 0600, .names = 1};
    none.file = -1;
    inode_status(file->inode ? file->inode : &none, status);
    status->st_dev = file->inode ? status->st_dev : 2;
}

static long on_fstat(struct thread *t)
{
    struct stat status;
    if (!first_file(t)) {
        return -EBADF;
    }
    file_status(first_file(t), &status);
    return put(t, t->arguments[1], &status, sizeof status);
}

static long on_statfs(struct thread *t)
{
    const struct sim_disk_knobs *knobs = sim_outside_disk_knobs(t->machine->env);
    const uint64_t capacity = knobs->capacity_bytes ? knobs->capacity_bytes : UINT64_C(100) << 30;
    const uint64_t used = knobs->is_full ? capacity : t->machine->disk->used_bytes;
    struct statfs status;
    memset(&status, 0, sizeof status);
    status.f_type = EXT4_SUPER_MAGIC;
    status.f_bsize = status.f_frsize = 4096;
    status.f_blocks = capacity / 4096;
    status.f_bfree = status.f_bavail = (capacity - sim_min(used, capacity)) / 4096;
    status.f_files = status.f_ffree = 1 << 20;
    status.f_namelen = NAME_MAX;
    return put(t, t->arguments[1], &status, sizeof status);
}

const struct call file_calls[] = {
    {on_fsync, CALLS(SYS_fsync, SYS_fdatasync)},
    {on_sync, CALLS(SYS_sync, SYS_syncfs)},
    {call_succeeds, CALLS(SYS_sync_file_range)}, /* It promises no durability. */
    {call_succeeds, CALLS(SYS_fadvise64, SYS_readahead)},
    {on_lseek, CALLS(SYS_lseek)},
    {on_resize, CALLS(SYS_ftruncate, SYS_fallocate)},
    {on_getdents, CALLS(SYS_getdents64)},
    {on_fstat, CALLS(SYS_fstat)},
    {on_statfs, CALLS(SYS_statfs, SYS_fstatfs)},
    {0},
};
