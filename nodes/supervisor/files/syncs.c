/* The calls that send bytes to the disk. Only these take the disk's time. */
#include "nodes/supervisor/files/files_internal.h"

#include <sys/mman.h>

long sync_begin(struct thread *t, struct inode *inode, struct file *file, struct sync sync,
                long result)
{
    struct machine *m = t->machine;
    if (inode && inode->mount > MOUNT_DATA) {
        return result;
    }
    struct file *held = t->file;
    t->file = file;
    if (file) {
        file->references++;
    }
    if (held) {
        file_release(m, held);
    }
    disk_hold(inode);
    disk_drop(t->synced);
    t->synced = inode;
    t->sync = sync;
    t->result = result;
    t->sync_token = ++m->order;
    sim_outside_sync(m->env, t->sync_token,
                     disk_begin_sync(inode ? inode->disk : m->disk, inode, &t->sync));
    return call_wait(t, WAIT_SYNC);
}

/* Each open file learns of a failed sync once; see fsync(2). */
static bool take_error(struct disk *disk, struct file *file)
{
    struct inode_file *opened = inode_file_of(file);
    if (!opened || opened->errors_seen == file->inode->errors) {
        return false;
    }
    opened->errors_seen = file->inode->errors_seen = file->inode->errors;
    disk->failed = true;
    return true;
}

static struct file *mapper_of(const struct process *process, const struct inode *inode)
{
    for (uint32_t i = 0; i < process->descriptor_count; i++) {
        struct file *file = descriptor_file(process, (int)i);
        if (file && file->number == inode->mapper) {
            return file;
        }
    }
    return NULL;
}

static struct inode *mapped_inode(const struct disk *disk, const struct region *region)
{
    struct inode *inode = NULL;
    for (const struct mounted *each = &disk->own; each && !inode; each = each->next) {
        inode = LIST_FIRST(&each->disk->dirty);
        while (inode && !region_shows(region, inode)) {
            inode = LIST_NEXT(inode, of_dirty);
        }
    }
    return inode;
}

/* Sync the next mapped file in the range of msync(), after its first `done_bytes`. */
static long sync_next_mapping(struct thread *t)
{
    const uint64_t begin = t->arguments[0] + t->done_bytes;
    const uint64_t end = t->arguments[0] + t->arguments[1];
    struct region r;
    for (FILE *maps = begin < end ? regions_open(t) : NULL; regions_next(maps, &r);) {
        struct inode *inode =
            r.end > begin && r.begin < end ? mapped_inode(t->machine->disk, &r) : NULL;
        if (inode) {
            const struct span span = {r.offset + sim_max(begin, r.begin) - r.begin,
                                      r.offset + sim_min(end, r.end) - r.begin};
            (void)fclose(maps);
            t->done_bytes = r.end - t->arguments[0];
            return sync_begin(t, inode, mapper_of(t->process, inode),
                              (struct sync){.span = span, .data_only = true}, 0);
        }
    }
    return 0;
}

static long on_msync(struct thread *t)
{
    const long error = guest_call(&t->guest, SYS_msync, t->arguments); /* It checks them. */
    return error || !(t->arguments[2] & MS_SYNC) ? error : sync_next_mapping(t);
}

void sync_finish(struct machine *m, uint64_t token, bool ok)
{
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->wait != WAIT_SYNC || t->sync_token != token) {
            continue;
        }
        disk_finish_sync(t->synced ? t->synced->disk : m->disk, t->synced, &t->sync, ok);
        const bool fails = take_error(m->disk, t->file) || (!ok && t->call != SYS_sync);
        const long result = fails ? -EIO : t->call == SYS_msync ? sync_next_mapping(t) : t->result;
        if (result != CALL_WAITS) {
            call_finish(t, result);
        }
    }
}

static long on_fsync(struct thread *t)
{
    struct file *file = usable_file(t);
    if (!inode_file_of(file) || file->inode->device) {
        return file ? -EINVAL : -EBADF;
    }
    return sync_begin(t, file->inode, file,
                      (struct sync){.span = SPAN_ALL, .data_only = t->call == SYS_fdatasync}, 0);
}

static long on_sync(struct thread *t)
{
    return t->call == SYS_syncfs && !usable_file(t)
               ? -EBADF
               : sync_begin(t, NULL, NULL, (struct sync){.span = SPAN_ALL}, 0);
}

/* It neither commits the journal nor flushes the disk's cache, so it promises nothing. */
static long on_sync_file_range(struct thread *t)
{
    const int waits = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WAIT_AFTER;
    const int flags = int_argument(t, 3);
    const uint64_t *a = t->arguments;
    struct file *file = usable_file(t);
    if (!file || flags & ~(waits | SYNC_FILE_RANGE_WRITE) ||
        (a[1] | a[2] | (a[1] + a[2])) > INT64_MAX) {
        return file ? -EINVAL : -EBADF;
    }
    if (!inode_file_of(file) || file->inode->device) {
        return -ESPIPE;
    }
    if (flags & SYNC_FILE_RANGE_WRITE) {
        disk_start_writing(file->inode->disk, file->inode,
                           (struct span){a[1], a[2] ? a[1] + a[2] : UINT64_MAX});
    }
    return flags & waits && take_error(t->machine->disk, file) ? -EIO : 0;
}

static long on_advise(struct thread *t)
{
    const struct file *file = usable_file(t);
    const uint32_t advice =
        t->call == SYS_readahead ? POSIX_FADV_WILLNEED : (uint32_t)t->arguments[3];
    if (!file || S_ISFIFO(file->type->mode)) {
        return !file ? -EBADF : t->call == SYS_readahead ? -EINVAL : -ESPIPE;
    }
    if (advice == POSIX_FADV_DONTNEED && file->inode) {
        disk_evict(file->inode->disk, file->inode);
    }
    return advice > POSIX_FADV_NOREUSE || t->arguments[2] > INT64_MAX ? -EINVAL : 0;
}

const struct call sync_calls[] = {
    {on_fsync, CALLS(SYS_fsync, SYS_fdatasync)},
    {on_sync, CALLS(SYS_sync, SYS_syncfs)},
    {on_msync, CALLS(SYS_msync)},
    {on_sync_file_range, CALLS(SYS_sync_file_range)},
    {on_advise, CALLS(SYS_fadvise64, SYS_readahead)},
    {0},
};
