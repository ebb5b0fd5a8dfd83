/* fcntl and ioctl, as far as all types of file share them, and the signals of O_ASYNC. */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

struct owner_signal {
    struct f_owner_ex owner;
    siginfo_t info;
};

void owner_queue_signal(struct machine *m, const struct file *file, int number, int code)
{
    struct owner_signal queued;
    memset(&queued, 0, sizeof queued);
    queued.owner = file->owner;
    queued.info.si_signo = number;
    queued.info.si_code = SI_KERNEL;
    if (number == file->signal) {
        queued.info.si_code = code;
        queued.info.si_fd = file->async_descriptor;
        queued.info.si_band =
            code == POLL_IN ? POLLIN | POLLRDNORM : POLLOUT | POLLWRNORM | POLLWRBAND;
    }
    if (file->owner.pid) {
        bytes_append(&m->owner_signals, &queued, sizeof queued);
    }
}

void owners_signal(struct machine *m)
{
    while (bytes_size(&m->owner_signals)) {
        struct owner_signal queued;
        memcpy(&queued, m->owner_signals.data + m->owner_signals.begin, sizeof queued);
        m->owner_signals.begin += sizeof queued;
        const struct f_owner_ex owner = queued.owner;
        struct thread *t = owner.type == F_OWNER_TID ? thread_find(m, owner.pid) : NULL;
        for (struct process *p = m->processes; p; p = p->next) {
            if (t ? p == t->process
                  : owner.pid == (owner.type == F_OWNER_PGRP ? p->group : p->id)) {
                signal_send(m, p, t, &queued.info);
            }
        }
    }
}

static long set_owner(const struct thread *t, struct file *file, struct f_owner_ex owner)
{
    if ((unsigned)owner.type > F_OWNER_PGRP) {
        return -EINVAL;
    }
    if (owner.pid && owner.type != F_OWNER_PGRP && !thread_find(t->machine, owner.pid)) {
        return -ESRCH;
    }
    file->owner = owner;
    return 0;
}

static long control_owner(const struct thread *t, struct file *file, int command, int value)
{
    struct f_owner_ex owner = file->owner;
    switch (command) {
    case F_GETOWN:
        return owner.type == F_OWNER_PGRP ? -(long)owner.pid : owner.pid;
    case F_SETOWN:
        return value == INT_MIN
                   ? -EINVAL
                   : set_owner(
                         t, file,
                         (struct f_owner_ex){value < 0 ? F_OWNER_PGRP : F_OWNER_PID, abs(value)});
    case F_GETOWN_EX:
        return put(t, t->arguments[2], &owner, sizeof owner);
    case F_SETOWN_EX:
        return get(t, t->arguments[2], &owner, sizeof owner) ? set_owner(t, file, owner) : -EFAULT;
    case F_GETSIG:
        return file->signal;
    case F_SETSIG:
        file->signal = (unsigned)value <= SIGNALS ? value : file->signal;
        return file->signal == value ? 0 : -EINVAL;
    default:
        call_uses(t, "fcntl %d", command);
        return -EINVAL;
    }
}

static long set_flags(const struct thread *t, struct file *file, int changed, int flags)
{
    if (flags & changed & O_DIRECT && !allows_direct_io(file->inode)) {
        if (S_ISFIFO(file->type->mode)) {
            call_uses(t, "O_DIRECT on a pipe");
        }
        return -EINVAL;
    }
    file->flags = (file->flags & ~changed) | (flags & changed);
    file->async_descriptor = int_argument(t, 0);
    return 0;
}

static long control_file(struct thread *t, struct file *file, int command, int value)
{
    const long own =
        file->type->fcntl ? file->type->fcntl(t, file, command, t->arguments[2]) : CALL_UNKNOWN;
    if (own != CALL_UNKNOWN) {
        return own;
    }
    switch (command) {
    case F_SETFL:
        return set_flags(t, file, O_NONBLOCK | O_APPEND | O_DIRECT | O_NOATIME | O_ASYNC, value);
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
        return lock_control(t, file, command);
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ: /* Standard output never fills. */
        return S_ISFIFO(file->type->mode) ? TRANSFER_BYTES : -EBADF;
    default:
        return control_owner(t, file, command, value);
    }
}

static long on_fcntl(struct thread *t)
{
    struct file *file = first_file(t);
    const int command = int_argument(t, 1);
    const int value = int_argument(t, 2);
    if (!file) {
        return -EBADF;
    }
    struct descriptor *descriptor = &t->process->descriptors[int_argument(t, 0)];
    switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
        return value < 0 || value >= descriptor_limit(t->process)
                   ? -EINVAL
                   : descriptor_add(t, file, value, command == F_DUPFD_CLOEXEC);
    case F_GETFD:
        return descriptor->closes_on_exec;
    case F_SETFD:
        descriptor->closes_on_exec = value & FD_CLOEXEC;
        return 0;
    case F_GETFL:
        return file->flags;
    default:
        return file->flags & O_PATH ? -EBADF : control_file(t, file, command, value);
    }
}

static long common_request(struct thread *t, struct file *file, uint32_t request, uint64_t address)
{
    int value;
    switch (request) {
    case FIOCLEX:
    case FIONCLEX:
        t->process->descriptors[int_argument(t, 0)].closes_on_exec = request == FIOCLEX;
        return 0;
    case FIONBIO:
    case FIOASYNC:
        return get(t, address, &value, sizeof value)
                   ? set_flags(t, file, request == FIONBIO ? O_NONBLOCK : O_ASYNC, value ? ~0 : 0)
                   : -EFAULT;
    case FIOSETOWN:
    case SIOCSPGRP:
        return get(t, address, &value, sizeof value) ? control_owner(t, file, F_SETOWN, value)
                                                     : -EFAULT;
    case FIOGETOWN:
    case SIOCGPGRP:
        value = (int)control_owner(t, file, F_GETOWN, 0);
        return put(t, address, &value, sizeof value);
    case FIONREAD:
        value = file->type->readable_bytes ? (int)file->type->readable_bytes(file) : 0;
        return put(t, address, &value, sizeof value);
    case FICLONE:
    case FICLONERANGE:
        return -EOPNOTSUPP;
    default:
        /* Linux, too, refuses a terminal's requests on other files. */
        if (_IOC_TYPE(request) != _IOC_TYPE(TCGETS)) {
            call_uses(t, "ioctl 0x%x", request);
        }
        return -ENOTTY;
    }
}

static long on_ioctl(struct thread *t)
{
    struct file *file = first_file(t);
    const uint32_t request = (uint32_t)t->arguments[1];
    if (!file || file->flags & O_PATH) {
        return -EBADF;
    }
    const long own =
        file->type->ioctl ? file->type->ioctl(t, file, request, t->arguments[2]) : CALL_UNKNOWN;
    return own != CALL_UNKNOWN ? own : common_request(t, file, request, t->arguments[2]);
}

const struct call control_calls[] = {
    {on_fcntl, CALLS(SYS_fcntl)}, {on_ioctl, CALLS(SYS_ioctl)}, {0}};
