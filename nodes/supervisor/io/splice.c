/* The calls that move bytes from one file to another. Each peeks at the source, writes what the
 * target takes, and then removes that much from the source, so that waiting loses nothing. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/socket.h>

#define STEP_BYTES (256 << 10)
#define SPLICE_FLAGS (SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT)

struct side {
    struct file *file;
    uint64_t offset_at; /* 0: the file's own offset applies. */
    int64_t offset;
    int flags; /* MSG_DONTWAIT */
};

static long open_side(const struct thread *t, struct side *side, int argument, uint64_t offset_at,
                      bool writes)
{
    *side = (struct side){descriptor_file(t->process, int_argument(t, argument)), offset_at, -1, 0};
    const struct file *file = side->file;
    if (!file_permits(file, writes)) {
        return -EBADF;
    }
    if (!(writes ? file->type->write : file->type->read) || (!file->inode && !file->type->mode)) {
        return -EINVAL;
    }
    if (!file_has_offset(file)) {
        return offset_at ? -ESPIPE : 0;
    }
    side->offset = (int64_t)file->offset;
    if (offset_at && !get(t, offset_at, &side->offset, sizeof side->offset)) {
        return -EFAULT;
    }
    return side->offset < 0 || side->offset > INT64_MAX - INT_MAX ? -EINVAL : 0;
}

static long transfer_own(struct thread *t, const struct side *side, bool writes, size_t size_bytes,
                         int flags)
{
    static _Alignas(PIPE_BUF) uint8_t bytes[STEP_BYTES];
    const struct iovec part = {bytes, size_bytes};
    const struct file_type *type = side->file->type;
    struct transfer transfer = {.parts = &part,
                                .part_count = 1,
                                .size_bytes = size_bytes,
                                .offset = side->offset,
                                .flags = flags | MSG_DONTWAIT,
                                .is_own = true};
    const size_t done_bytes = t->done_bytes;
    t->done_bytes = 0;
    const long result = (writes ? type->write : type->read)(t, side->file, &transfer);
    t->done_bytes = done_bytes;
    return result;
}

static void advance(struct thread *t, struct side *side, long count)
{
    if (side->offset >= 0) {
        side->offset += count;
        side->file->offset = side->offset_at ? side->file->offset : (uint64_t)side->offset;
        (void)put(t, side->offset_at, &side->offset, sizeof side->offset);
    }
}

static long stop(struct thread *t, const struct side *side, uint32_t events, long why)
{
    if (why == -EAGAIN && !(t->done_bytes && (events == POLLIN || file_is_pipe(side->file)))) {
        return call_wait_for(t, side->file, events, side->flags);
    }
    return t->done_bytes ? (long)t->done_bytes : why;
}

static long move(struct thread *t, struct side *from, struct side *to, uint64_t size_bytes)
{
    if (t->file) { /* It may have to wait for the other file this time. */
        file_release(t->machine, t->file);
        t->file = NULL;
    }
    size_bytes = sim_min(size_bytes, TRANSFER_BYTES_MAX);
    while (t->done_bytes < size_bytes) {
        const long seen =
            transfer_own(t, from, false, sim_min(size_bytes - t->done_bytes, STEP_BYTES), MSG_PEEK);
        if (seen <= 0) {
            return stop(t, from, POLLIN, seen);
        }
        const long written = transfer_own(t, to, true, (size_t)seen, 0);
        const bool syncs = written == CALL_WAITS && t->wait == WAIT_SYNC;
        const long count = syncs ? t->result : written;
        if (count <= 0 || t->wait == WAIT_ENDED) {
            return stop(t, to, POLLOUT, count);
        }
        if (from->offset < 0 && t->call != SYS_tee) {
            (void)transfer_own(t, from, false, (size_t)count, 0);
        }
        advance(t, from, count);
        advance(t, to, count);
        t->done_bytes += (size_t)count;
        if (syncs || t->call == SYS_tee || S_ISSOCK(from->file->type->mode) || t->machine->failed) {
            t->result = (long)t->done_bytes;
            return syncs ? CALL_WAITS : t->result;
        }
    }
    return (long)t->done_bytes;
}

static bool is_regular(const struct file *file)
{
    return file->inode && S_ISREG(file->inode->mode);
}

static bool is_folder(const struct file *file)
{
    return file->inode && S_ISDIR(file->inode->mode);
}

static bool appends(const struct file *file)
{
    return file->flags & O_APPEND && !file_is_pipe(file);
}

/* Terminals, for example, cannot be read twice. */
static bool can_peek(const struct side *from)
{
    return from->offset >= 0 ? !is_folder(from->file)
                             : file_is_pipe(from->file) || S_ISSOCK(from->file->type->mode);
}

static long on_sendfile(struct thread *t)
{
    struct side from;
    struct side to;
    long error = open_side(t, &from, 1, t->arguments[2], false);
    error = error ? error : open_side(t, &to, 0, 0, true);
    if (error || !can_peek(&from) || appends(to.file) || file_is_pipe(from.file) ||
        (from.offset < 0 && !file_is_pipe(to.file)) || t->arguments[3] > INT64_MAX) {
        return error ? error : -EINVAL;
    }
    return move(t, &from, &to, t->arguments[3]);
}

static long on_splice(struct thread *t)
{
    const uint64_t *a = t->arguments;
    const bool tees = t->call == SYS_tee;
    const int flags = int_argument(t, tees ? 3 : 5);
    struct side from;
    struct side to;
    long error = open_side(t, &from, 0, tees ? 0 : a[1], false);
    error = error ? error : open_side(t, &to, tees ? 1 : 2, tees ? 0 : a[3], true);
    if (error) {
        return error;
    }
    const bool from_pipe = file_is_pipe(from.file);
    const bool to_pipe = S_ISFIFO(to.file->type->mode);
    if (flags & ~SPLICE_FLAGS || from_pipe + to_pipe <= tees || !can_peek(&from) ||
        appends(to.file) || pipe_is_same(from.file, to.file)) {
        return -EINVAL;
    }
    from.flags = flags & SPLICE_F_NONBLOCK && from_pipe ? MSG_DONTWAIT : 0;
    to.flags = flags & SPLICE_F_NONBLOCK && to_pipe ? MSG_DONTWAIT : 0;
    return move(t, &from, &to, a[tees ? 2 : 4]);
}

static long on_copy_file_range(struct thread *t)
{
    struct side from;
    struct side to;
    long error = open_side(t, &from, 0, t->arguments[1], false);
    error = error ? error : open_side(t, &to, 2, t->arguments[3], true);
    if (error || is_folder(from.file)) {
        return !error ? -EISDIR : error == -ESPIPE ? -EINVAL : error;
    }
    if (int_argument(t, 5) || !is_regular(from.file) || !is_regular(to.file)) {
        return -EINVAL;
    }
    struct stat source;
    struct stat target;
    file_status(from.file, &source);
    file_status(to.file, &target);
    if (appends(to.file) || source.st_dev != target.st_dev) {
        return appends(to.file) ? -EBADF : -EXDEV;
    }
    const uint64_t size_bytes =
        from.offset < source.st_size
            ? sim_min(t->arguments[4], (uint64_t)(source.st_size - from.offset))
            : 0;
    const bool overlaps =
        from.file->inode == to.file->inode && (uint64_t)labs(from.offset - to.offset) < size_bytes;
    return overlaps ? -EINVAL : move(t, &from, &to, size_bytes);
}

const struct call splice_calls[] = {
    {on_sendfile, CALLS(SYS_sendfile)},
    {on_splice, CALLS(SYS_splice, SYS_tee)},
    {on_copy_file_range, CALLS(SYS_copy_file_range)},
    {0},
};
