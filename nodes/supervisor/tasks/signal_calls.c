/* The calls that send signals, and those that take them without a handler. */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/capability.h>
#include <sys/signalfd.h>

static long on_sigtimedwait(struct thread *t)
{
    uint64_t ns;
    siginfo_t info;
    if (!t->again) {
        if (!get(t, t->arguments[0], &t->awaited_signals, 8) ||
            (t->arguments[2] && !time_get(t, t->arguments[2], &ns))) {
            return -EINVAL;
        }
        if (t->arguments[2]) {
            time_set_deadline(t, now_ns(t->machine) + ns);
        }
    }
    if (signal_take(t, t->awaited_signals, &info)) {
        (void)put(t, t->arguments[1], &info, sizeof info);
        return info.si_signo;
    }
    return time_is_up(t) ? -EAGAIN : call_wait(t, WAIT_CHANGE);
}

static bool may_signal(const struct thread *t, const struct process *target, int number)
{
    const struct credentials *from = &t->traits.settings.user;
    const struct credentials *to = &target->user;
    return target == t->process || user_can(t, CAP_KILL) || from->id == to->real_id ||
           from->id == to->saved_id || from->real_id == to->real_id ||
           from->real_id == to->saved_id ||
           (number == SIGCONT && target->session == t->process->session);
}

static long send_checked(const struct thread *t, struct process *process, struct thread *thread,
                         const siginfo_t *info)
{
    if (!process) {
        return -ESRCH;
    }
    if (info->si_signo < 0 || info->si_signo > SIGNALS) {
        return -EINVAL;
    }
    if (!may_signal(t, process, info->si_signo)) {
        return -EPERM;
    }
    const uint32_t queued = process->pending.count + (thread ? thread->pending.count : 0);
    if (info->si_signo >= FIRST_QUEUED_SIGNAL && info->si_code != SI_USER &&
        queued >= sim_min(process->limits[RLIMIT_SIGPENDING].rlim_cur, QUEUED_SIGNALS_MAX)) {
        return -EAGAIN;
    }
    if (info->si_signo) {
        signal_send(t->machine, process, thread, info);
    }
    return 0;
}

/* The caller has composed the details, in the argument after the signal's number. */
static long send_composed(const struct thread *t, struct process *process, struct thread *thread,
                          int argument)
{
    siginfo_t info;
    if (!get(t, t->arguments[argument + 1], &info, sizeof info)) {
        return -EFAULT;
    }
    info.si_signo = int_argument(t, argument);
    const bool poses = info.si_code >= 0 || info.si_code == SI_TKILL;
    return poses && process != t->process ? -EPERM : send_checked(t, process, thread, &info);
}

static long on_kill(struct thread *t)
{
    const int id = int_argument(t, 0) ? int_argument(t, 0) : -t->process->group;
    const siginfo_t info = signal_from(t->process, int_argument(t, 1), SI_USER);
    const struct thread *named = thread_find(t->machine, id);
    long result = id != 1 ? -ESRCH : user_can(t, CAP_KILL) ? 0 : -EPERM; /* 1 ignores signals. */
    for (struct process *each = t->machine->processes; each; each = each->next) {
        if (each->id == id || (named && named->process == each) || -each->group == id ||
            (id == -1 && each != t->process)) {
            const long error = send_checked(t, each, NULL, &info);
            result = result ? error : 0;
        }
    }
    return result;
}

static long on_tkill(struct thread *t)
{
    const int first = t->call != SYS_tkill;
    struct thread *target = thread_find(t->machine, int_argument(t, first));
    const siginfo_t info = signal_from(t->process, int_argument(t, first + 1), SI_TKILL);
    if (int_argument(t, 0) <= 0 || int_argument(t, first) <= 0) {
        return -EINVAL;
    }
    if (!target || (first && target->process->id != int_argument(t, 0))) {
        return -ESRCH;
    }
    return t->call == SYS_rt_tgsigqueueinfo ? send_composed(t, target->process, target, 2)
                                            : send_checked(t, target->process, target, &info);
}

static long on_sigqueue(struct thread *t)
{
    return send_composed(t, process_find(t->machine, int_argument(t, 0)), NULL, 1);
}

static long on_pidfd_signal(struct thread *t)
{
    const struct file *file = first_file(t);
    const int id = file && file->inode ? proc_folder_id(t->machine, file->inode) : pidfd_id(file);
    struct process *process = process_find(t->machine, id);
    const siginfo_t info = signal_from(t->process, int_argument(t, 1), SI_USER);
    if (int_argument(t, 3) || !id) {
        return int_argument(t, 3) ? -EINVAL : -EBADF;
    }
    return t->arguments[2] ? send_composed(t, process, NULL, 1)
                           : send_checked(t, process, NULL, &info);
}

/* ---- signalfd: it shows the signals of the process that made it ------------------------------ */

struct signal_file {
    struct file file;
    const struct machine *machine;
    int process_id;
    uint64_t set;
};

static struct signalfd_siginfo as_record(const siginfo_t *info)
{
    struct signalfd_siginfo record = {.ssi_signo = (uint32_t)info->si_signo,
                                      .ssi_code = info->si_code};
    if (info->si_code == SI_TIMER) {
        record.ssi_tid = (uint32_t)info->si_timerid;
        record.ssi_overrun = (uint32_t)info->si_overrun;
    } else if (info->si_code > 0 && info->si_signo != SIGCHLD) {
        record.ssi_band = (uint32_t)info->si_band;
        record.ssi_fd = info->si_fd;
    } else {
        record.ssi_pid = (uint32_t)info->si_pid;
        record.ssi_uid = info->si_uid;
        record.ssi_status = info->si_code > 0 ? info->si_status : 0;
    }
    if (info->si_code < 0) {
        record.ssi_int = info->si_int;
        record.ssi_ptr = (uintptr_t)info->si_ptr;
    }
    return record;
}

static long read_signal(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct signalfd_siginfo record;
    if (transfer->size_bytes < sizeof record) {
        return -EINVAL;
    }
    for (siginfo_t info; t->done_bytes + sizeof record <= transfer->size_bytes &&
                         signal_take(t, ((struct signal_file *)file)->set, &info);
         t->done_bytes += sizeof record) {
        record = as_record(&info);
        file_announce(t->machine, file, true, false); /* So the next signal is an edge. */
        if (transfer_give(t, transfer, &record, sizeof record) < 0) {
            return -EFAULT;
        }
    }
    return t->done_bytes ? (long)t->done_bytes : call_wait_for(t, file, POLLIN, 0);
}

static const struct process *holder_of(const struct machine *m, const struct file *file)
{
    for (const struct process *each = m->processes; each; each = each->next) {
        for (uint32_t i = 0; i < each->descriptor_count; i++) {
            if (each->descriptors[i].file == file) {
                return each;
            }
        }
    }
    return NULL;
}

static uint32_t signal_events(const struct file *file)
{
    const struct signal_file *signals = (const struct signal_file *)file;
    const struct process *process = process_find(signals->machine, signals->process_id);
    if (!process || !process->first) { /* Its maker has become a daemon. */
        process = holder_of(signals->machine, file);
    }
    const bool alive = process && process->first;
    return alive && (process->pending.set | process->first->pending.set) & signals->set ? POLLIN
                                                                                        : 0;
}

static long on_signalfd(struct thread *t)
{
    static const struct file_type type = {.read = read_signal, .events = signal_events};
    const int flags = t->call == SYS_signalfd4 ? int_argument(t, 3) : 0;
    struct signal_file *signals = (struct signal_file *)first_file(t);
    uint64_t set;
    if (!get(t, t->arguments[1], &set, sizeof set) ||
        (int_argument(t, 0) != -1 && (!signals || signals->file.type != &type))) {
        return -EINVAL;
    }
    if (signals) {
        signals->set = set;
        signals->process_id = t->process->id;
        t->machine->changed = true;
        return int_argument(t, 0);
    }
    signals = file_new(t->machine, &type, sizeof *signals, flags | O_RDWR);
    signals->machine = t->machine;
    signals->process_id = t->process->id;
    signals->set = set;
    return descriptor_add(t, &signals->file, 0, flags & O_CLOEXEC);
}

const struct call signal_use_calls[] = {
    {on_sigqueue, CALLS(SYS_rt_sigqueueinfo)},
    {on_pidfd_signal, CALLS(SYS_pidfd_send_signal)},
    {on_sigtimedwait, CALLS(SYS_rt_sigtimedwait)},
    {on_kill, CALLS(SYS_kill)},
    {on_tkill, CALLS(SYS_tkill, SYS_tgkill, SYS_rt_tgsigqueueinfo)},
    {on_signalfd, CALLS(SYS_signalfd, SYS_signalfd4)},
    {0},
};
