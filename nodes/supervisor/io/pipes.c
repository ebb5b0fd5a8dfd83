/* Pipes and eventfd. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/eventfd.h>
#include <sys/socket.h>

#define PIPE_BYTES 65536
#define PIPE_BYTES_MAX (1 << 20) /* Linux's fs.pipe-max-size. */

enum side { READERS, WRITERS };

struct pipe {
    struct pipe *next; /* Of the machine's named pipes. */
    struct pipe_end *ends;
    struct bytes unread;
    size_t capacity_bytes;
    uint32_t open[2];   /* Ends, by side. */
    uint32_t opened[2]; /* Also those that are closed again. */
};

struct pipe_end {
    struct file file;
    struct pipe *pipe;
    struct pipe_end *next;
    uint32_t missed[2]; /* `opened` of a side that had no end when this one was opened. */
};

static struct pipe *pipe_of(const struct file *file)
{
    return ((const struct pipe_end *)file)->pipe;
}

static bool is_among(const struct file *file, enum side side)
{
    return (file->flags & O_ACCMODE) != (side == READERS ? O_WRONLY : O_RDONLY);
}

static bool has_met(const struct file *file, enum side side)
{
    return pipe_of(file)->opened[side] > ((const struct pipe_end *)file)->missed[side];
}

static void announce(struct machine *m, const struct pipe *pipe, enum side side)
{
    for (struct pipe_end *end = pipe->ends; end; end = end->next) {
        if (is_among(&end->file, side)) {
            file_announce(m, &end->file, side == READERS || !pipe->open[READERS], side == WRITERS);
        }
    }
}

static size_t room(const struct pipe *pipe)
{
    return pipe->capacity_bytes - sim_min(bytes_size(&pipe->unread), pipe->capacity_bytes);
}

static long read_pipe(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct pipe *pipe = pipe_of(file);
    struct bytes *unread = &pipe->unread;
    if (bytes_size(unread) == 0) {
        return pipe->open[WRITERS] && transfer->size_bytes
                   ? call_wait_for(t, file, POLLIN, transfer->flags)
                   : 0;
    }
    const bool was_full = room(pipe) < PIPE_BUF;
    const long count = transfer_give(t, transfer, unread->data + unread->begin, bytes_size(unread));
    if (count > 0 && !(transfer->flags & MSG_PEEK)) {
        unread->begin += (size_t)count;
        if (was_full) {
            announce(t->machine, pipe, WRITERS);
        }
    }
    return count;
}

void pipe_append(struct machine *m, struct file *writer, const void *data, size_t size_bytes)
{
    struct pipe *pipe = pipe_of(writer);
    if (pipe->open[READERS]) {
        bytes_append(&pipe->unread, data, size_bytes);
        announce(m, pipe, READERS);
    }
}

static long write_pipe(struct thread *t, struct file *file, struct transfer *transfer)
{
    const struct pipe *pipe = pipe_of(file);
    if (!pipe->open[READERS] && transfer->size_bytes) {
        signal_self(t, SIGPIPE);
        return t->done_bytes ? (long)t->done_bytes : -EPIPE;
    }
    while (t->done_bytes < transfer->size_bytes) {
        /* A write of up to PIPE_BUF bytes is never split. */
        if (room(pipe) < sim_min(transfer->size_bytes - t->done_bytes, PIPE_BUF)) {
            return call_wait_for(t, file, POLLOUT, transfer->flags);
        }
        const long count = transfer_take(t, transfer, room(pipe));
        if (count <= 0) {
            return t->done_bytes ? (long)t->done_bytes : -EFAULT;
        }
        pipe_append(t->machine, file, t->machine->buffer, (size_t)count);
        t->done_bytes += (size_t)count;
    }
    return (long)t->done_bytes;
}

static size_t pipe_readable_bytes(const struct file *file)
{
    return bytes_size(&pipe_of(file)->unread);
}

static uint32_t pipe_events(const struct file *file)
{
    const struct pipe *pipe = pipe_of(file);
    const uint32_t input = (bytes_size(&pipe->unread) ? POLLIN : 0) |
                           (!pipe->open[WRITERS] && has_met(file, WRITERS) ? POLLHUP : 0);
    const uint32_t output =
        (room(pipe) >= PIPE_BUF ? POLLOUT : 0) | (pipe->open[READERS] ? 0 : POLLERR);
    return (is_among(file, READERS) ? input : 0) | (is_among(file, WRITERS) ? output : 0);
}

static long control_pipe(struct thread *t, struct file *file, int command, uint64_t argument)
{
    struct pipe *pipe = pipe_of(file);
    if (command != F_SETPIPE_SZ) {
        return command == F_GETPIPE_SZ ? (long)pipe->capacity_bytes : CALL_UNKNOWN;
    }
    size_t size_bytes = PIPE_BUF;
    while (size_bytes < (uint32_t)argument) {
        size_bytes *= 2;
    }
    if (size_bytes > PIPE_BYTES_MAX || size_bytes < bytes_size(&pipe->unread)) {
        return size_bytes > PIPE_BYTES_MAX ? -EPERM : -EBUSY;
    }
    pipe->capacity_bytes = size_bytes;
    announce(t->machine, pipe, WRITERS);
    return (long)size_bytes;
}

static struct pipe **find_named(struct machine *m, const struct inode *inode)
{
    struct pipe **link = &m->named_pipes;
    while (*link && (*link)->ends->file.inode != inode) {
        link = &(*link)->next;
    }
    return link;
}

static void close_pipe(struct machine *m, struct file *file)
{
    struct pipe *pipe = pipe_of(file);
    if (file->inode && !pipe->ends->next) {
        *find_named(m, file->inode) = pipe->next;
    }
    struct pipe_end **link = &pipe->ends;
    while (*link != (struct pipe_end *)file) {
        assert(*link);
        link = &(*link)->next;
    }
    *link = (*link)->next;
    for (enum side side = READERS; side <= WRITERS; side++) {
        if (is_among(file, side) && --pipe->open[side] == 0) {
            announce(m, pipe, side == READERS ? WRITERS : READERS);
        }
    }
    if (!pipe->ends) {
        free(pipe->unread.data);
        free(pipe);
    }
    locks_release(m, file->inode, file);
    disk_drop(file->inode);
}

static const struct file_type pipe_type = {.mode = S_IFIFO,
                                           .read = read_pipe,
                                           .write = write_pipe,
                                           .events = pipe_events,
                                           .readable_bytes = pipe_readable_bytes,
                                           .close = close_pipe,
                                           .fcntl = control_pipe};

bool file_is_pipe(const struct file *file)
{
    return file->type == &pipe_type;
}

bool pipe_is_same(const struct file *a, const struct file *b)
{
    return file_is_pipe(a) && file_is_pipe(b) && pipe_of(a) == pipe_of(b);
}

/* Creates the pipe if `*link` is NULL. */
static struct file *add_end(struct machine *m, struct pipe **link, int flags)
{
    if (!*link) {
        *link = disk_alloc(sizeof **link);
        (*link)->capacity_bytes = PIPE_BYTES;
    }
    struct pipe *pipe = *link;
    struct pipe_end *end = file_new(m, &pipe_type, sizeof *end, flags);
    end->pipe = pipe;
    end->next = pipe->ends;
    pipe->ends = end;
    for (enum side side = READERS; side <= WRITERS; side++) {
        end->missed[side] = pipe->open[side] ? 0 : pipe->opened[side];
        pipe->open[side] += is_among(&end->file, side);
        pipe->opened[side] += is_among(&end->file, side);
    }
    return &end->file;
}

void pipe_new(struct machine *m, struct file *ends[2], int flags)
{
    struct pipe *pipe = NULL;
    ends[0] = add_end(m, &pipe, flags | O_RDONLY);
    ends[1] = add_end(m, &pipe, flags | O_WRONLY);
}

long pipe_open(struct thread *t, struct inode *inode, int flags)
{
    if (!t->file) {
        struct pipe **link = find_named(t->machine, inode);
        if ((flags & O_ACCMODE) == O_WRONLY && flags & O_NONBLOCK &&
            !(*link && (*link)->open[READERS])) {
            return -ENXIO;
        }
        t->file = add_end(t->machine, link, flags);
        t->file->references++;
        t->file->inode = inode;
        disk_hold(inode);
        t->machine->changed = true;
    }
    if (flags & O_NONBLOCK || (has_met(t->file, READERS) && has_met(t->file, WRITERS))) {
        return descriptor_add(t, t->file, 0, flags & O_CLOEXEC);
    }
    t->restarts = true;
    return call_wait(t, WAIT_CHANGE);
}

static long on_pipe(struct thread *t)
{
    const int flags = t->call == SYS_pipe2 ? int_argument(t, 1) : 0;
    if (flags & O_DIRECT) {
        call_uses(t, "O_DIRECT on a pipe");
    }
    if (flags & ~(O_NONBLOCK | O_CLOEXEC)) {
        return -EINVAL;
    }
    struct file *ends[2];
    pipe_new(t->machine, ends, flags & O_NONBLOCK);
    return descriptor_add_pair(t, ends, t->arguments[0], flags);
}

/* ---- eventfd ------------------------------------------------------------------------------- */

#define COUNT_MAX (UINT64_MAX - 1)

struct counter {
    struct file file;
    uint64_t count;
    bool is_semaphore;
};

static long read_counter(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct counter *counter = (struct counter *)file;
    if (transfer->size_bytes < 8 || counter->count == 0) {
        return transfer->size_bytes < 8 ? -EINVAL : call_wait_for(t, file, POLLIN, transfer->flags);
    }
    const uint64_t taken = counter->is_semaphore ? 1 : counter->count;
    counter->count -= taken;
    file_announce(t->machine, file, false, true);
    return transfer_give(t, transfer, &taken, 8);
}

static long write_counter(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct counter *counter = (struct counter *)file;
    if (transfer_take(t, transfer, 8) != 8 || sim_get64(t->machine->buffer) > COUNT_MAX) {
        return -EINVAL;
    }
    const uint64_t added = sim_get64(t->machine->buffer);
    if (added > COUNT_MAX - counter->count) {
        return call_wait_for(t, file, POLLOUT, transfer->flags);
    }
    counter->count += added;
    file_announce(t->machine, file, true, false);
    return 8;
}

static uint32_t counter_events(const struct file *file)
{
    const uint64_t count = ((const struct counter *)file)->count;
    return (count < COUNT_MAX ? POLLOUT : 0) | (count ? POLLIN : 0);
}

static long on_eventfd(struct thread *t)
{
    static const struct file_type type = {
        .read = read_counter, .write = write_counter, .events = counter_events};
    const int flags = t->call == SYS_eventfd2 ? int_argument(t, 1) : 0;
    if (flags & ~(EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE)) {
        return -EINVAL;
    }
    struct counter *counter =
        file_new(t->machine, &type, sizeof *counter, (flags & O_NONBLOCK) | O_RDWR);
    counter->count = (uint32_t)t->arguments[0];
    counter->is_semaphore = flags & EFD_SEMAPHORE;
    return descriptor_add(t, &counter->file, 0, flags & O_CLOEXEC);
}

const struct call pipe_calls[] = {
    {on_pipe, CALLS(SYS_pipe, SYS_pipe2)}, {on_eventfd, CALLS(SYS_eventfd, SYS_eventfd2)}, {0}};
