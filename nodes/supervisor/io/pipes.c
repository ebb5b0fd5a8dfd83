/* Pipes and eventfd. */
#include "nodes/supervisor/kernel.h"

#include <sys/eventfd.h>

#define PIPE_BYTES 65536

struct pipe_end {
    struct file file;
    struct pipe_end *other; /* NULL: closed. */
    struct bytes unread;    /* Of the reading end. */
};

static size_t room(const struct pipe_end *writer)
{
    return PIPE_BYTES - sim_min(bytes_size(&writer->other->unread), PIPE_BYTES);
}

static long read_pipe(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct pipe_end *end = (struct pipe_end *)file;
    if (bytes_size(&end->unread) == 0) {
        return end->other && transfer->size_bytes ? call_wait_for(t, file, POLLIN, 0) : 0;
    }
    const bool was_full = end->other && room(end->other) < PIPE_BUF;
    const long count =
        transfer_give(t, transfer, end->unread.data + end->unread.begin, bytes_size(&end->unread));
    end->unread.begin += count > 0 ? (size_t)count : 0;
    if (was_full) {
        file_announce(t->machine, &end->other->file, false, true);
    }
    return count;
}

void pipe_append(struct machine *m, struct file *writer, const void *data, size_t size_bytes)
{
    struct pipe_end *reader = ((struct pipe_end *)writer)->other;
    if (reader) {
        bytes_append(&reader->unread, data, size_bytes);
        file_announce(m, &reader->file, true, false);
    }
}

static long write_pipe(struct thread *t, struct file *file, struct transfer *transfer)
{
    const struct pipe_end *end = (struct pipe_end *)file;
    if (!end->other) {
        signal_self(t, SIGPIPE);
        return t->done_bytes ? (long)t->done_bytes : -EPIPE;
    }
    /* A write of up to PIPE_BUF bytes is never split. */
    if (room(end) >= sim_min(transfer->size_bytes - t->done_bytes, PIPE_BUF)) {
        const long count = transfer_take(t, transfer, room(end));
        if (count < 0) {
            return count;
        }
        pipe_append(t->machine, file, t->machine->buffer, (size_t)count);
        t->done_bytes += (size_t)count;
    }
    return t->done_bytes == transfer->size_bytes ? (long)t->done_bytes
                                                 : call_wait_for(t, file, POLLOUT, 0);
}

static size_t pipe_readable_bytes(const struct file *file)
{
    return bytes_size(&((const struct pipe_end *)file)->unread);
}

static uint32_t pipe_events(const struct file *file)
{
    const struct pipe_end *end = (const struct pipe_end *)file;
    if ((file->flags & O_ACCMODE) == O_RDONLY) {
        return (pipe_readable_bytes(file) ? POLLIN : 0) | (end->other ? 0 : POLLHUP);
    }
    return !end->other ? POLLOUT | POLLERR : room(end) >= PIPE_BUF ? POLLOUT : 0;
}

static void close_pipe(struct machine *m, struct file *file)
{
    struct pipe_end *end = (struct pipe_end *)file;
    if (end->other) {
        end->other->other = NULL;
        file_announce(m, &end->other->file, true, true);
    }
    free(end->unread.data);
}

void pipe_new(struct machine *m, struct file *ends[2], int flags)
{
    static const struct file_type type = {.mode = S_IFIFO,
                                          .read = read_pipe,
                                          .write = write_pipe,
                                          .events = pipe_events,
                                          .readable_bytes = pipe_readable_bytes,
                                          .close = close_pipe};
    struct pipe_end *reader = file_new(m, &type, sizeof *reader, flags | O_RDONLY);
    struct pipe_end *writer = file_new(m, &type, sizeof *writer, flags | O_WRONLY);
    reader->other = writer;
    writer->other = reader;
    ends[0] = &reader->file;
    ends[1] = &writer->file;
}

static long on_pipe(struct thread *t)
{
    const int flags = t->call == SYS_pipe2 ? int_argument(t, 1) : 0;
    struct file *ends[2];
    pipe_new(t->machine, ends, flags & O_NONBLOCK);
    return descriptor_add_pair(t, ends, t->arguments[0], flags);
}

/* ---- eventfd ------------------------------------------------------------------------------- */

struct counter {
    struct file file;
    uint64_t count;
    bool is_semaphore;
};

static long read_counter(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct counter *counter = (struct counter *)file;
    if (transfer->size_bytes < 8 || counter->count == 0) {
        return transfer->size_bytes < 8 ? -EINVAL : call_wait_for(t, file, POLLIN, 0);
    }
    const uint64_t taken = counter->is_semaphore ? 1 : counter->count;
    counter->count -= taken;
    return transfer_give(t, transfer, &taken, 8);
}

static long write_counter(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct counter *counter = (struct counter *)file;
    if (transfer_take(t, transfer, 8) != 8) {
        return -EINVAL;
    }
    counter->count = sim_add_sat(counter->count, sim_get64(t->machine->buffer));
    file_announce(t->machine, file, true, false);
    return 8;
}

static uint32_t counter_events(const struct file *file)
{
    return POLLOUT | (((const struct counter *)file)->count ? POLLIN : 0);
}

static long on_eventfd(struct thread *t)
{
    static const struct file_type type = {
        .read = read_counter, .write = write_counter, .events = counter_events};
    const int flags = t->call == SYS_eventfd2 ? int_argument(t, 1) : 0;
    struct counter *counter =
        file_new(t->machine, &type, sizeof *counter, (flags & O_NONBLOCK) | O_RDWR);
    counter->count = (uint32_t)t->arguments[0];
    counter->is_semaphore = flags & EFD_SEMAPHORE;
    return descriptor_add(t, &counter->file, 0, flags & O_CLOEXEC);
}

const struct call pipe_calls[] = {
    {on_pipe, CALLS(SYS_pipe, SYS_pipe2)}, {on_eventfd, CALLS(SYS_eventfd, SYS_eventfd2)}, {0}};
