/* How a process learns that another has ended, stopped or continued. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/wait.h>

#define BY_PIDFD 3 /* P_PIDFD */

static siginfo_t child_signal(const struct process *child, int status)
{
    const int code = WIFCONTINUED(status) ? CLD_CONTINUED
                     : WIFSTOPPED(status) ? CLD_STOPPED
                     : WIFEXITED(status)  ? CLD_EXITED
                                          : CLD_KILLED;
    siginfo_t info = signal_from(child, SIGCHLD, code);
    info.si_status = code == CLD_CONTINUED ? SIGCONT
                     : code == CLD_KILLED  ? WTERMSIG(status)
                                           : WEXITSTATUS(status);
    return info;
}

void child_notify(struct machine *m, struct process *child, int status)
{
    struct process *parent = child->parent;
    m->changed = true;
    child->news = child->first ? status : 0;
    if (!parent) {
        return;
    }
    const struct action *action = &parent->actions[SIGCHLD - 1];
    siginfo_t info = child_signal(child, status);
    info.si_signo = child->first ? SIGCHLD : child->exit_signal;
    if (info.si_signo == SIGCHLD) {
        const bool ignores = action->handler == (uintptr_t)SIG_IGN;
        if (!child->first && (ignores || action->flags & SA_NOCLDWAIT)) {
            child->parent = NULL;
        }
        if (ignores || (child->first && action->flags & SA_NOCLDSTOP)) {
            return;
        }
    }
    for (uint32_t i = 0; i < m->thread_count && !parent->stopped;
         i++) { /* A wait that can succeed is not interrupted. */
        struct thread *t = m->threads[i];
        if (t->process == parent && t->wait == WAIT_CHANGE &&
            (t->call == SYS_wait4 || t->call == SYS_waitid)) {
            call_retry(t);
        }
    }
    if (info.si_signo > 0 && info.si_signo <= SIGNALS) {
        signal_send(m, parent, NULL, &info);
    }
}

/* ---- pidfd --------------------------------------------------------------------------------- */

struct process_file {
    struct file file;
    const struct machine *machine;
    int id;
};

static uint32_t process_events(const struct file *file)
{
    const struct process_file *own = (const struct process_file *)file;
    const struct process *process = process_find(own->machine, own->id);
    return process && process->first ? 0 : POLLIN;
}

static const struct file_type process_type = {.events = process_events};

long pidfd_add(struct thread *t, int id, int flags)
{
    struct process_file *own = file_new(t->machine, &process_type, sizeof *own, flags | O_RDWR);
    own->machine = t->machine;
    own->id = id;
    return descriptor_add(t, &own->file, 0, true);
}

int pidfd_id(const struct file *file)
{
    return file && file->type == &process_type ? ((const struct process_file *)file)->id : 0;
}

static long on_pidfd_open(struct thread *t)
{
    const int id = int_argument(t, 0);
    if (id <= 0 || int_argument(t, 1) & ~O_NONBLOCK) {
        return -EINVAL;
    }
    return process_find(t->machine, id)  ? pidfd_add(t, id, int_argument(t, 1))
           : thread_find(t->machine, id) ? -EINVAL
                                         : -ESRCH;
}

/* ---- Waiting ------------------------------------------------------------------------------- */

struct wanted {
    int id;    /* 0: any. */
    int group; /* 0: any. */
    unsigned options;
};

static bool is_wanted(const struct thread *t, const struct process *child, struct wanted wanted)
{
    const unsigned options = wanted.options;
    return child->parent == t->process && (!wanted.id || wanted.id == child->id) &&
           (!wanted.group || wanted.group == child->group) && (child->first || options & WEXITED) &&
           (options & __WALL || (child->exit_signal == SIGCHLD) == !(options & __WCLONE)) &&
           (!(options & __WNOTHREAD) || child->parent_thread_id == t->id);
}

static long collect(struct thread *t, struct process *child, unsigned options)
{
    const bool by_type = t->call == SYS_waitid;
    const int status = child->first ? child->news : child->status;
    const siginfo_t info = child_signal(child, status);
    const uint64_t cpu_ns = child->cpu_ns + child->children_cpu_ns;
    if (!(options & WNOWAIT)) {
        child->news = 0;
        child->parent = child->first ? child->parent : NULL;
        t->process->children_cpu_ns += child->first ? 0 : cpu_ns;
    }
    const long error = by_type ? put(t, t->arguments[2], &info, offsetof(siginfo_t, si_utime))
                               : put(t, t->arguments[1], &status, sizeof status);
    return error || time_put_usage(t, t->arguments[by_type ? 4 : 3], cpu_ns) ? -EFAULT : child->id;
}

static long wait_for(struct thread *t, struct wanted wanted)
{
    bool any = false;
    for (struct process *child = t->machine->processes; child; child = child->next) {
        if (!is_wanted(t, child, wanted)) {
            continue;
        }
        any = true;
        if (!child->first ||
            (child->news && wanted.options & (child->stopped ? WSTOPPED : WCONTINUED))) {
            return collect(t, child, wanted.options);
        }
    }
    t->restarts = true;
    return !any ? -ECHILD : wanted.options & WNOHANG ? 0 : call_wait(t, WAIT_CHANGE);
}

#define COMMON_OPTIONS (WNOHANG | WSTOPPED | WCONTINUED | __WALL | __WCLONE | __WNOTHREAD)

static long on_wait4(struct thread *t)
{
    const int id = int_argument(t, 0);
    const unsigned options = (unsigned)t->arguments[2];
    if (options & ~COMMON_OPTIONS || id == INT_MIN) {
        return id == INT_MIN ? -ESRCH : -EINVAL;
    }
    const int group = id == 0 ? t->process->group : id < -1 ? -id : 0;
    return wait_for(t, (struct wanted){id > 0 ? id : 0, group, options | WEXITED});
}

static long on_waitid(struct thread *t)
{
    const unsigned type = (unsigned)t->arguments[0];
    const int id = int_argument(t, 1);
    const unsigned options = (unsigned)t->arguments[3];
    struct wanted wanted = {type == P_PID ? id : 0,
                            type != P_PGID ? 0
                            : id           ? id
                                           : t->process->group,
                            options};
    if (type > BY_PIDFD || (type != P_ALL && id < (type == P_PID)) ||
        options & ~(COMMON_OPTIONS | WEXITED | WNOWAIT) ||
        !(options & (WEXITED | WSTOPPED | WCONTINUED))) {
        return -EINVAL;
    }
    if (type == BY_PIDFD) {
        const struct file *file = descriptor_file(t->process, id);
        t->result = wanted.id = t->again ? (int)t->result : pidfd_id(file);
        if (!wanted.id) {
            return -EBADF;
        }
        wanted.options |= !t->again && file->flags & O_NONBLOCK ? WNOHANG : 0;
    }
    const long result = wait_for(t, wanted);
    if (result != 0) {
        return result < 0 ? result : 0;
    }
    static const siginfo_t none;
    return options & WNOHANG ? put(t, t->arguments[2], &none, offsetof(siginfo_t, si_utime))
                             : -EAGAIN;
}

const struct call wait_calls[] = {
    {on_wait4, CALLS(SYS_wait4)},
    {on_waitid, CALLS(SYS_waitid)},
    {on_pidfd_open, CALLS(SYS_pidfd_open)},
    {0},
};
