/* Open files of the file system: reading, writing, resizing and listing them. */
#include "nodes/supervisor/files/files_internal.h"

#include <dirent.h>
#include <sys/sysmacros.h>

#define MINOR_FULL 7
#define DAY_S 86400

static bool is_after(struct timespec a, struct timespec b)
{
    return a.tv_sec != b.tv_sec ? a.tv_sec > b.tv_sec : a.tv_nsec > b.tv_nsec;
}

/* As with the mount option "relatime". */
static void inode_note_access(const struct thread *t, const struct file *file)
{
    struct inode *inode = file->inode;
    const struct timespec now = disk_time(t->machine->disk);
    if (!(file->flags & O_NOATIME) && (!is_after(inode->accessed, inode->modified) ||
                                       !is_after(inode->accessed, inode->changed) ||
                                       inode->accessed.tv_sec <= now.tv_sec - DAY_S)) {
        inode->accessed = now;
    }
    notify_inode(t->machine, inode, IN_ACCESS);
}

void inode_drop_privileges(struct inode *inode)
{
    inode->mode &= ~(mode_t)(S_ISUID | (inode->mode & S_IXGRP ? S_ISGID : 0));
}

static void note_change(const struct thread *t, struct inode *inode)
{
    if (t->process->user.id != 0) {
        inode_drop_privileges(inode);
    }
    notify_inode(t->machine, inode, IN_MODIFY);
}

static long check_size(struct thread *t, uint64_t size_bytes)
{
    if (size_bytes > t->process->limits[RLIMIT_FSIZE].rlim_cur) {
        signal_self(t, SIGXFSZ);
        return -EFBIG;
    }
    return 0;
}

/* ---- Bytes --------------------------------------------------------------------------------- */

static bool is_misaligned(const struct file *file, const struct transfer *transfer, uint64_t offset)
{
    if (!(file->flags & O_DIRECT) || !disk_stores(file->inode)) {
        return false;
    }
    for (size_t i = 0; i < transfer->part_count; i++) {
        offset |= transfer->parts[i].iov_len |
                  (transfer->is_own ? 0 : (uintptr_t)transfer->parts[i].iov_base);
    }
    return transfer->size_bytes > 0 && offset % DISK_SECTOR != 0;
}

static long read_device(struct machine *m, const struct inode *inode, size_t size_bytes)
{
    if (minor(inode->device) == DEVICE_NULL) {
        return 0;
    }
    if (minor(inode->device) < DEVICE_RANDOM) {
        memset(m->buffer, 0, size_bytes);
    } else {
        random_fill(m, m->buffer, size_bytes);
    }
    return (long)size_bytes;
}

static long read_inode(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct machine *m = t->machine;
    struct inode *inode = file->inode;
    const uint64_t offset = transfer->offset < 0 ? file->offset : (uint64_t)transfer->offset;
    if (S_ISDIR(inode->mode) ||
        (offset < inode->size_bytes && is_misaligned(file, transfer, offset))) {
        return S_ISDIR(inode->mode) ? -EISDIR : -EINVAL;
    }
    long got = TRANSFER_BYTES;
    while (t->done_bytes < transfer->size_bytes && got == TRANSFER_BYTES) {
        const size_t wanted = sim_min(transfer->size_bytes - t->done_bytes, TRANSFER_BYTES);
        got = inode->device
                  ? read_device(m, inode, wanted)
                  : disk_read(inode->disk, inode, offset + t->done_bytes, m->buffer, wanted);
        got = got > 0 ? transfer_give(t, transfer, m->buffer, (size_t)got) : got;
        t->done_bytes += got > 0 ? (size_t)got : 0;
    }
    if (t->done_bytes == 0) {
        return got < 0 ? got : 0;
    }
    file->offset += transfer->offset < 0 ? t->done_bytes : 0;
    inode_note_access(t, file);
    return (long)t->done_bytes;
}

static long write_bytes(struct thread *t, struct inode *inode, const struct transfer *transfer,
                        uint64_t offset)
{
    const uint64_t size_bytes =
        sim_min(transfer->size_bytes, t->process->limits[RLIMIT_FSIZE].rlim_cur - offset);
    long count = check_size(t, offset + 1) ? -EFBIG : TRANSFER_BYTES;
    while (t->done_bytes < size_bytes && count == TRANSFER_BYTES) {
        count = transfer_take(t, transfer, size_bytes - t->done_bytes);
        count = count <= 0 ? count
                           : disk_write(inode->disk, inode, offset + t->done_bytes,
                                        t->machine->buffer, (size_t)count);
        t->done_bytes += count > 0 ? (size_t)count : 0;
        if (inode->disk->used_bytes > t->machine->memory_bytes) {
            break;
        }
    }
    return t->done_bytes ? (long)t->done_bytes : count;
}

static long write_inode(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct inode *inode = file->inode;
    const int flags = file->flags | transfer->file_flags;
    if (inode->device || transfer->size_bytes == 0) {
        return minor(inode->device) == MINOR_FULL ? -ENOSPC : (long)transfer->size_bytes;
    }
    const uint64_t offset = flags & O_APPEND       ? disk_size(inode)
                            : transfer->offset < 0 ? file->offset
                                                   : (uint64_t)transfer->offset;
    const long count =
        is_misaligned(file, transfer, offset) ? -EINVAL : write_bytes(t, inode, transfer, offset);
    if (count <= 0) {
        return count;
    }
    const struct span span = {offset, offset + (uint64_t)count};
    file->offset = transfer->offset < 0 ? span.end : file->offset;
    note_change(t, inode);
    if (flags & O_DIRECT) {
        disk_start_writing(inode->disk, inode, span);
    }
    const struct sync sync = {.span = span, .data_only = (flags & O_SYNC) != O_SYNC};
    return flags & O_DSYNC ? sync_begin(t, inode, file, sync, count) : count;
}

static size_t inode_readable_bytes(const struct file *file)
{
    return disk_size(file->inode) - sim_min(file->offset, disk_size(file->inode));
}

static void close_inode(struct machine *m, struct file *file)
{
    struct inode *inode = file->inode;
    locks_release(m, inode, file);
    if (inode->was_emptied && !m->halted) { /* Rule 4 of disk.h. A power cut closes nothing. */
        inode->was_emptied = false;
        disk_start_writing(inode->disk, inode, SPAN_ALL);
    }
    if (!(file->flags & O_PATH)) {
        notify_inode(m, inode, is_writable(file) ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
    }
    if (--inode->opens == 0 && inode->real && inode->file >= 0) {
        (void)close(inode->file);
        inode->file = -1;
    }
    notify_if_gone(m, inode);
    disk_recount(inode->disk, inode);
    disk_drop(inode);
}

static long control_inode(struct thread *t, struct file *file, int command, uint64_t argument)
{
    switch (command) {
    case F_GET_SEALS:
    case F_ADD_SEALS:
        return seal_control(t, file, command, argument);
    case F_GETLEASE:
        return F_UNLCK;
    case F_NOTIFY:
        if ((uint32_t)argument & ~DN_MULTISHOT) {
            call_uses(t, "F_NOTIFY");
            return -EINVAL;
        }
        return 0; /* It asks for no event. */
    case F_SETLEASE:
        call_uses(t, "F_SETLEASE");
        return -EINVAL;
    default:
        return CALL_UNKNOWN;
    }
}

static const struct file_type inode_type = {.read = read_inode,
                                            .write = write_inode,
                                            .readable_bytes = inode_readable_bytes,
                                            .fcntl = control_inode,
                                            .close = close_inode};

struct inode_file *inode_file_of(struct file *file)
{
    return file && file->type == &inode_type ? (struct inode_file *)file : NULL;
}

struct file *inode_open(struct machine *m, struct inode *inode, int flags)
{
    struct inode_file *opened = file_new(m, &inode_type, sizeof *opened, flags);
    opened->file.inode = inode;
    opened->errors_seen = inode->errors_seen;
    inode->opens++;
    disk_hold(inode);
    return &opened->file;
}

static long on_lseek(struct thread *t)
{
    struct file *file = usable_file(t);
    if (!file || !file->inode || file->type->events) {
        return file ? -ESPIPE : -EBADF;
    }
    const int whence = int_argument(t, 2);
    const uint64_t size_bytes = disk_size(file->inode);
    uint64_t offset = t->arguments[1] + (whence == SEEK_CUR   ? file->offset
                                         : whence == SEEK_END ? size_bytes
                                                              : 0);
    if (whence < SEEK_SET || whence > SEEK_HOLE) {
        return -EINVAL;
    }
    if (file->inode->device) {
        return 0;
    }
    if (whence >= SEEK_DATA) {
        offset = offset < size_bytes
                     ? disk_seek(file->inode->disk, file->inode, offset, whence == SEEK_DATA)
                     : UINT64_MAX;
        if (offset >= size_bytes + (whence == SEEK_HOLE)) {
            return -ENXIO;
        }
    }
    if (offset > (S_ISREG(file->inode->mode) ? DISK_FILE_BYTES_MAX : INT64_MAX)) {
        return -EINVAL;
    }
    file->offset = offset;
    return (long)offset;
}

/* ---- Sizes --------------------------------------------------------------------------------- */

long inode_truncate(struct thread *t, struct inode *inode, uint64_t size_bytes)
{
    if (size_bytes > INT64_MAX || !S_ISREG(inode->mode) || inode->generator) {
        return -EINVAL;
    }
    if (inode->disk->read_only) {
        return -EROFS;
    }
    long error = size_bytes > disk_size(inode) ? check_size(t, size_bytes) : 0;
    error = error ? error : disk_truncate(inode->disk, inode, size_bytes);
    if (!error) {
        note_change(t, inode);
    }
    return error;
}

static long on_ftruncate(struct thread *t)
{
    const struct file *file = usable_file(t);
    return !file                              ? -EBADF
           : file->inode && is_writable(file) ? inode_truncate(t, file->inode, t->arguments[1])
                                              : -EINVAL;
}

static long allocate(struct thread *t, struct inode *inode, int mode, struct span span)
{
    struct machine *m = t->machine;
    const bool grows = !(mode & FALLOC_FL_KEEP_SIZE) && span.end > disk_size(inode);
    long error = grows ? check_size(t, span.end) : 0;
    if (!error && mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) {
        error = disk_punch(inode->disk, inode, span);
    }
    if (!error && !(mode & FALLOC_FL_PUNCH_HOLE)) {
        const bool fits = disk_stores(inode) || span.end - span.begin <= m->memory_bytes;
        error = fits ? disk_reserve(inode->disk, inode, span) : -ENOSPC;
    }
    error = !error && grows ? disk_truncate(inode->disk, inode, span.end) : error;
    if (!error) {
        note_change(t, inode);
    }
    return error;
}

static long on_fallocate(struct thread *t)
{
    struct file *file = usable_file(t);
    const int mode = int_argument(t, 1);
    const uint64_t *a = t->arguments;
    if (!file || a[2] > INT64_MAX || a[3] > INT64_MAX || a[3] == 0) {
        return file ? -EINVAL : -EBADF;
    }
    if (mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_ZERO_RANGE) &&
        mode != (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)) {
        call_uses(t, "fallocate mode %#x", (unsigned)mode);
        return -EOPNOTSUPP;
    }
    if (!is_writable(file)) {
        return -EBADF;
    }
    if (!inode_file_of(file) || !S_ISREG(file->inode->mode)) {
        return S_ISFIFO(file->type->mode) ? -ESPIPE : -ENODEV;
    }
    return a[2] + a[3] > DISK_FILE_BYTES_MAX
               ? -EFBIG
               : allocate(t, file->inode, mode, (struct span){a[2], a[2] + a[3]});
}

/* ---- Folders ------------------------------------------------------------------------------- */

static bool add_dirent(struct thread *t, struct file *file, const char *name,
                       const struct inode *inode, uint64_t position)
{
    const size_t name_at = offsetof(struct dirent64, d_name);
    const size_t size_bytes = (name_at + strlen(name) + 8) & ~(size_t)7;
    const bool is_old = t->call == SYS_getdents; /* Its type follows the name. */
    if (t->done_bytes + size_bytes > sim_min((uint32_t)t->arguments[2], TRANSFER_BYTES)) {
        return false;
    }
    file->offset = position + 1;
    const struct dirent64 head = {.d_ino = inode->number,
                                  .d_off = (off64_t)file->offset,
                                  .d_reclen = (unsigned short)size_bytes};
    uint8_t *bytes = memset(t->machine->buffer + t->done_bytes, 0, size_bytes);
    memcpy(bytes, &head, name_at);
    memcpy(bytes + name_at - is_old, name, strlen(name) + 1);
    bytes[(is_old ? size_bytes : name_at) - 1] = IFTODT(inode->mode);
    t->done_bytes += size_bytes;
    return true;
}

static long on_getdents(struct thread *t)
{
    struct file *file = usable_file(t);
    if (!file || !file->inode || !S_ISDIR(file->inode->mode)) {
        return file ? -ENOTDIR : -EBADF;
    }
    struct inode *folder = file->inode;
    bool fits = true;
    if (folder->names == 0) {
        return -ENOENT;
    }
    if (file->offset == 0 && folder->generator && folder->generator->refresh) {
        folder->generator->refresh(t, folder, NULL);
    }
    while (fits && file->offset < 2) {
        const char *name = file->offset ? ".." : ".";
        fits = add_dirent(t, file, name, disk_child(folder, name), file->offset);
    }
    for (const struct entry *entry;
         fits && (entry = disk_list(folder->disk, folder, file->offset));) {
        fits = add_dirent(t, file, entry->name, entry->inode, entry->position);
    }
    if (!fits && t->done_bytes == 0) {
        return -EINVAL;
    }
    inode_note_access(t, file);
    return put(t, t->arguments[1], t->machine->buffer, t->done_bytes) ? -EFAULT
                                                                      : (long)t->done_bytes;
}

const struct call file_calls[] = {
    {on_lseek, CALLS(SYS_lseek)},
    {on_ftruncate, CALLS(SYS_ftruncate)},
    {on_fallocate, CALLS(SYS_fallocate)},
    {on_getdents, CALLS(SYS_getdents, SYS_getdents64)},
    {0},
};
