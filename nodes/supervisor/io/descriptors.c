/* Descriptors and open files. A guest's real descriptors are never used: all are the machine's. */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/close_range.h>

#include "nodes/supervisor/scheduler.h"

void *file_new(struct machine *m, const struct file_type *type, size_t size_bytes, int flags)
{
    struct file *file = disk_alloc(size_bytes);
    *file = (struct file){.type = type,
                          .flags = flags & ~(O_CLOEXEC | O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY),
                          .number = ++m->numbers,
                          .input_edges = 1,
                          .output_edges = 1};
    return file;
}

void file_release(struct machine *m, struct file *file)
{
    if (--file->references == 0) {
        epolls_forget(m, file);
        if (file->type->close) {
            file->type->close(m, file);
        }
        free(file);
        m->changed = true;
    }
}

uint32_t file_events(const struct file *file)
{
    const uint32_t events = file->type->events ? file->type->events(file) : POLLIN | POLLOUT;
    return events | (events & POLLIN ? POLLRDNORM : 0) | (events & POLLOUT ? POLLWRNORM : 0);
}

void file_announce(struct machine *m, struct file *file, bool input, bool output)
{
    file->input_edges += input;
    file->output_edges += output;
    if (file->flags & O_ASYNC) {
        owner_queue_signal(m, file, file->signal ? file->signal : SIGIO,
                           input ? POLL_IN : POLL_OUT);
    }
    m->changed = true;
}

struct file *descriptor_file(const struct process *process, int descriptor)
{
    return (uint32_t)descriptor < process->descriptor_count ? process->descriptors[descriptor].file
                                                            : NULL;
}

struct file *first_file(const struct thread *t)
{
    return t->file ? t->file : descriptor_file(t->process, int_argument(t, 0));
}

static void set_own(struct machine *m, struct process *process, int descriptor, struct file *file,
                    bool closes_on_exec)
{
    if ((uint32_t)descriptor >= process->descriptor_count) {
        const uint32_t count = (uint32_t)descriptor + 16;
        process->descriptors =
            disk_resize(process->descriptors, count * sizeof *process->descriptors);
        while (process->descriptor_count < count) {
            process->descriptors[process->descriptor_count++] = (struct descriptor){0};
        }
    }
    struct file *old = process->descriptors[descriptor].file;
    process->descriptors[descriptor] = (struct descriptor){file, closes_on_exec};
    if (file) {
        file->references++;
    }
    if (old) {
        locks_release(m, old->inode, process);
        file_release(m, old);
    }
}

void descriptor_set(struct machine *m, struct process *process, int descriptor, struct file *file,
                    bool closes_on_exec)
{
    const uint32_t table = process->descriptor_table;
    set_own(m, process, descriptor, file, closes_on_exec);
    for (struct process *other = table ? m->processes : NULL; other; other = other->next) {
        if (other != process && other->descriptor_table == table) {
            set_own(m, other, descriptor, file, closes_on_exec);
        }
    }
}

int descriptor_limit(const struct process *process)
{
    return (int)sim_min(process->limits[RLIMIT_NOFILE].rlim_cur, DESCRIPTORS_MAX);
}

int descriptor_lowest(const struct process *process, int lowest)
{
    while (descriptor_file(process, lowest)) {
        lowest++;
    }
    return lowest < descriptor_limit(process) ? lowest : -EMFILE;
}

long descriptor_add(struct thread *t, struct file *file, int lowest, bool closes_on_exec)
{
    lowest = descriptor_lowest(t->process, lowest);
    if (lowest < 0) {
        file->references++;
        file_release(t->machine, file);
        return -EMFILE;
    }
    scheduler_note_opened(t->machine, file->inode);
    descriptor_set(t->machine, t->process, lowest, file, closes_on_exec);
    return lowest;
}

long descriptor_add_pair(struct thread *t, struct file *files[2], uint64_t address, int flags)
{
    int pair[2];
    for (int i = 0; i < 2; i++) {
        pair[i] = (int)descriptor_add(t, files[i], 0, flags & O_CLOEXEC);
    }
    const long error = pair[1] < 0 ? pair[1]
                       : !address  ? -EFAULT
                                   : put(t, address, pair, sizeof pair);
    for (int i = 0; i < 2 && error; i++) {
        if (pair[i] >= 0) {
            descriptor_set(t->machine, t->process, pair[i], NULL, false);
        }
    }
    return error;
}

static long on_close(struct thread *t)
{
    if (!first_file(t)) {
        return -EBADF;
    }
    const long result = socket_linger(t, first_file(t));
    if (!t->again) {
        descriptor_set(t->machine, t->process, int_argument(t, 0), NULL, false);
    }
    return result;
}

static long on_close_range(struct thread *t)
{
    struct process *process = t->process;
    const uint32_t last = (uint32_t)t->arguments[1];
    if ((uint32_t)t->arguments[0] > last ||
        (uint32_t)t->arguments[2] & ~(CLOSE_RANGE_CLOEXEC | CLOSE_RANGE_UNSHARE)) {
        return -EINVAL;
    }
    for (uint32_t i = (uint32_t)t->arguments[0]; i <= last && i < process->descriptor_count; i++) {
        if (t->arguments[2] & CLOSE_RANGE_CLOEXEC) {
            process->descriptors[i].closes_on_exec = true;
        } else {
            descriptor_set(t->machine, process, (int)i, NULL, false);
        }
    }
    return 0;
}

static long on_dup(struct thread *t)
{
    struct file *file = first_file(t);
    return file ? descriptor_add(t, file, 0, false) : -EBADF;
}

static long on_dup2(struct thread *t)
{
    struct file *file = first_file(t);
    const int to = int_argument(t, 1);
    if (t->call == SYS_dup3 && int_argument(t, 2) & ~O_CLOEXEC) {
        return -EINVAL;
    }
    if (!file || to < 0 || to >= descriptor_limit(t->process)) {
        return -EBADF;
    }
    if (to == int_argument(t, 0)) {
        return t->call == SYS_dup3 ? -EINVAL : to;
    }
    descriptor_set(t->machine, t->process, to, file,
                   t->call == SYS_dup3 && t->arguments[2] & O_CLOEXEC);
    return to;
}

const struct call descriptor_calls[] = {
    {on_close, CALLS(SYS_close)},
    {on_close_range, CALLS(SYS_close_range)},
    {on_dup, CALLS(SYS_dup)},
    {on_dup2, CALLS(SYS_dup2, SYS_dup3)},
    {0},
};
