/* The beginning and end of threads and processes. Guests see ids that count from 100. */
#include "nodes/supervisor/kernel.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/wait.h>

#define PROCESSES_MAX 128 /* Of a machine. */
#define THREADS_MAX 2048

struct process *process_new(struct machine *m, uint32_t program)
{
    struct process *process = disk_alloc(sizeof *process);
    process->program = program;
    process->memory = ++m->numbers;
    process->user = m->tasks.user;
    for (int resource = 0; resource < RLIM_NLIMITS; resource++) {
        const rlim_t limit = resource == RLIMIT_STACK    ? 8 << 20
                             : resource == RLIMIT_NOFILE ? DESCRIPTORS_MAX
                             : resource == RLIMIT_CORE   ? 0
                                                         : RLIM_INFINITY;
        process->limits[resource] = (struct rlimit){limit, limit};
    }
    struct process **last = &m->processes;
    while (*last) {
        last = &(*last)->next;
    }
    *last = process;
    m->process_count++;
    return process;
}

struct thread *thread_new(struct machine *m, struct process *process, const struct guest *guest)
{
    struct thread *t = disk_alloc(sizeof *t);
    *t = (struct thread){.machine = m,
                         .process = process,
                         .guest = *guest,
                         .id = guest_cures(CURE_IDS) ? 100 + m->ids++ : guest->id,
                         .deadline_ns = SIM_NEVER};
    if (process->thread_count++ == 0) {
        process->first = t;
        process->id = t->id;
    }
    m->threads = disk_resize(m->threads, (m->thread_count + 1) * sizeof(struct thread *));
    m->threads[m->thread_count++] = t;
    return t;
}

struct process *process_find(const struct machine *m, int id)
{
    struct process *process = m->processes;
    while (process && process->id != id) {
        process = process->next;
    }
    return process;
}

struct thread *thread_find(const struct machine *m, int id)
{
    for (uint32_t i = 0; i < m->thread_count; i++) {
        if (m->threads[i]->id == id && m->threads[i]->wait != WAIT_ENDED) {
            return m->threads[i];
        }
    }
    return NULL;
}

/* ---- Ends ---------------------------------------------------------------------------------- */

void process_leave_vfork(struct machine *m, struct process *process)
{
    struct thread *parent = process->vfork_parent;
    process->vfork_parent = NULL;
    process->memory = ++m->numbers;
    if (parent) {
        call_finish(parent, process->id);
    }
}

static bool has_survivor(const struct machine *m, const struct process *ended)
{
    const struct process *other = m->processes;
    while (other && (other == ended || !other->first || other->program != ended->program)) {
        other = other->next;
    }
    return other != NULL;
}

static void report_end(struct machine *m, const struct process *process)
{
    char text[100];
    if (process->status == 0 && has_survivor(m, process)) {
        (void)snprintf(text, sizeof text,
                       "exited with code 0 and left a daemon (it must stay in the foreground)");
    } else if (WIFEXITED(process->status)) {
        (void)snprintf(text, sizeof text, "exited with code %d", WEXITSTATUS(process->status));
    } else {
        (void)snprintf(text, sizeof text, "was killed by signal %d (%s)", process->status,
                       strsignal(process->status));
    }
    output_flush(m, process->program);
    notice_add(m, MACHINE_ENDED, process->program, process->status, text);
}

static siginfo_t child_signal(const struct process *child)
{
    siginfo_t info;
    memset(&info, 0, sizeof info);
    info.si_signo = SIGCHLD;
    info.si_code = WIFEXITED(child->status) ? CLD_EXITED : CLD_KILLED;
    info.si_pid = child->id;
    info.si_uid = GUEST_USER;
    info.si_status = WIFEXITED(child->status) ? WEXITSTATUS(child->status) : child->status;
    return info;
}

static void kill_threads(struct machine *m, struct process *process)
{
    for (uint32_t i = m->thread_count; i-- > 0;) { /* The first thread is the oldest. */
        struct thread *t = m->threads[i];
        if (t->process == process && (t->wait != WAIT_ENDED || t == process->first)) {
            guest_kill(&t->guest);
            call_release(t);
            t->wait = WAIT_ENDED;
        }
    }
    process->first = NULL;
}

void process_end(struct machine *m, struct process *process, int status)
{
    kill_threads(m, process);
    process->status = status;
    for (uint32_t i = 0; i < process->descriptor_count; i++) {
        descriptor_set(m, process, (int)i, NULL, false);
    }
    alarms_forget(m, process);
    mappings_release(process);
    disk_drop(m->disk, process->executable);
    for (struct process *child = m->processes; child; child = child->next) {
        if (child->parent == process) {
            child->parent = NULL;
            child->vfork_parent = NULL;
        }
    }
    process_leave_vfork(m, process);
    m->changed = true;
    if (m->programs[process->program].process_id == process->id) {
        report_end(m, process);
    }
    struct process *parent = process->parent;
    if (parent) {
        const struct action *action = &parent->actions[SIGCHLD - 1];
        if (action->handler == (uintptr_t)SIG_IGN || action->flags & SA_NOCLDWAIT) {
            process->parent = NULL;
        }
        const siginfo_t info = child_signal(process);
        signal_send(m, parent, NULL, &info);
    }
}

void processes_sweep(struct machine *m)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->wait != WAIT_ENDED || t == t->process->first) {
            m->threads[kept++] = t;
            continue;
        }
        m->last = m->last == t ? NULL : m->last;
        m->struck = m->struck == t ? NULL : m->struck;
        m->starved = m->starved == t ? NULL : m->starved;
        free(t->polled);
        free(t->pending.details);
        free(t);
    }
    m->thread_count = kept;
    for (struct process **link = &m->processes; *link;) {
        struct process *process = *link;
        if (process->first || process->parent) {
            link = &process->next;
            continue;
        }
        *link = process->next;
        m->process_count--;
        free(process->descriptors);
        free(process->pending.details);
        free(process);
    }
}

static long on_exit_call(struct thread *t)
{
    struct process *process = t->process;
    if (t->call == SYS_exit_group || process->thread_count == 1) {
        process_end(t->machine, process, W_EXITCODE(int_argument(t, 0) & 0xff, 0));
        return 0;
    }
    process->thread_count--;
    if (t->clear_id_at && put(t, t->clear_id_at, &(int){0}, sizeof(int)) == 0) {
        (void)futex_wake(t, t->clear_id_at, 1, UINT32_MAX);
    }
    if (t != process->first) {
        guest_exit(&t->guest);
    }
    return call_wait(t, WAIT_ENDED);
}

static long on_wait(struct thread *t)
{
    const bool by_type = t->call == SYS_waitid;
    const int type = int_argument(t, 0);
    const int options = int_argument(t, by_type ? 3 : 2);
    int id = !by_type ? type : type == P_ALL ? -1 : int_argument(t, 1) * (type == P_PID ? 1 : -1);
    id = id == 0 ? -t->process->group : id;
    bool any = false;
    if (by_type && type > P_PGID) {
        return -EINVAL;
    }
    for (struct process *child = t->machine->processes; child; child = child->next) {
        if (child->parent != t->process || (id != -1 && id != child->id && -id != child->group)) {
            continue;
        }
        any = true;
        if (!child->first) {
            const siginfo_t info = child_signal(child);
            (void)(by_type ? put(t, t->arguments[2], &info, sizeof info)
                           : put(t, t->arguments[1], &child->status, sizeof child->status));
            (void)put(t, t->arguments[by_type ? 4 : 3], &(struct rusage){.ru_maxrss = 0},
                      sizeof(struct rusage));
            child->parent = options & WNOWAIT ? child->parent : NULL;
            return by_type ? 0 : child->id;
        }
    }
    if (!any || options & WNOHANG) {
        return !any ? -ECHILD : by_type ? put(t, t->arguments[2], (uint8_t[32]){0}, 32) : 0;
    }
    t->restarts = true;
    return call_wait(t, WAIT_CHANGE);
}

/* ---- Beginnings ---------------------------------------------------------------------------- */

static struct process *copy_process(struct machine *m, struct process *parent, uint64_t flags)
{
    struct process *child = process_new(m, parent->program);
    child->parent = parent;
    child->group = parent->group;
    child->memory = flags & CLONE_VM ? parent->memory : child->memory;
    child->folder = parent->folder;
    child->root = parent->root;
    child->umask = parent->umask;
    child->executable = parent->executable;
    disk_hold(child->executable);
    mappings_copy(child, parent);
    memcpy(child->actions, parent->actions, sizeof child->actions);
    for (uint32_t i = parent->descriptor_count; i-- > 0;) {
        const struct descriptor *descriptor = &parent->descriptors[i];
        descriptor_set(m, child, (int)i, descriptor->file, descriptor->closes_on_exec);
    }
    return child;
}

void process_begin_program(struct thread *t, struct inode *binary, const char *name)
{
    struct process *process = t->process;
    for (uint32_t i = 0; i < process->descriptor_count; i++) {
        if (process->descriptors[i].closes_on_exec) {
            descriptor_set(t->machine, process, (int)i, NULL, false);
        }
    }
    for (struct action *action = process->actions; action < process->actions + SIGNALS; action++) {
        *action = (struct action){.handler = action->handler == (uintptr_t)SIG_IGN};
    }
    disk_hold(binary);
    disk_drop(t->machine->disk, process->executable);
    process->executable = binary;
    (void)snprintf(t->name, sizeof t->name, "%s", basename(name));
    t->clear_id_at = 0;
    alarms_forget(t->machine, process);
    mappings_release(process);
    process_leave_vfork(t->machine, process);
}

static long on_clone(struct thread *t)
{
    const uint64_t for_kernel = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD |
                                CLONE_SYSVSEM | CLONE_SETTLS;
    const uint64_t simulated = CSIGNAL | CLONE_VFORK | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |
                               CLONE_CHILD_CLEARTID | CLONE_DETACHED;
    const uint64_t forks[6] = {t->call == SYS_vfork ? CLONE_VM | CLONE_VFORK : 0};
    const uint64_t *a = t->call == SYS_clone ? t->arguments : forks;
    const uint64_t flags = a[0];
    struct machine *m = t->machine;
    if (flags & ~(for_kernel | simulated)) {
        return -EINVAL;
    }
    if (m->thread_count >= THREADS_MAX || m->process_count >= PROCESSES_MAX) {
        const bool threads = m->thread_count >= THREADS_MAX;
        notice_failure(m, t->process->program, "starts %s without end: it has %d",
                       threads ? "threads" : "processes", threads ? THREADS_MAX : PROCESSES_MAX);
        return -EAGAIN;
    }
    struct guest guest;
    const long error = guest_clone(&t->guest, flags & for_kernel, a[1], a[4], &guest);
    if (error == -EAGAIN || error == -ENOMEM) {
        notice_failure(m, t->process->program, "could not start a thread or process: %s",
                       strerror((int)-error));
    }
    if (error) {
        return error;
    }
    struct thread *child = thread_new(
        m, flags & CLONE_THREAD ? t->process : copy_process(m, t->process, flags), &guest);
    memcpy(child->name, t->name, sizeof child->name);
    child->clear_id_at = flags & CLONE_CHILD_CLEARTID ? a[3] : 0;
    (void)put(t, flags & CLONE_PARENT_SETTID ? a[2] : 0, &child->id, sizeof child->id);
    (void)put(child, flags & CLONE_CHILD_SETTID ? a[3] : 0, &child->id, sizeof child->id);
    if (flags & CLONE_VFORK && !(flags & CLONE_THREAD)) {
        child->process->vfork_parent = t;
        return call_wait(t, WAIT_VFORK);
    }
    return child->id;
}

/* ---- Ids ----------------------------------------------------------------------------------- */

static long on_getpid(struct thread *t)
{
    return t->process->id;
}

static long on_getppid(struct thread *t)
{
    return t->process->parent ? t->process->parent->id : 1;
}

static long on_gettid(struct thread *t)
{
    t->clear_id_at = t->call == SYS_set_tid_address ? t->arguments[0] : t->clear_id_at;
    return t->id;
}

/* Sessions are not kept apart from groups. */
static long on_group(struct thread *t)
{
    const int id = t->call == SYS_getpgrp || t->call == SYS_setsid ? 0 : int_argument(t, 0);
    struct process *process = id ? process_find(t->machine, id) : t->process;
    if (!process) {
        return -ESRCH;
    }
    if (t->call == SYS_setpgid) {
        process->group = int_argument(t, 1) ? int_argument(t, 1) : process->id;
        return 0;
    }
    process->group = t->call == SYS_setsid ? process->id : process->group;
    return process->group;
}

const struct call process_calls[] = {
    {on_clone, CALLS(SYS_clone, SYS_fork, SYS_vfork)},
    {on_exit_call, CALLS(SYS_exit, SYS_exit_group)},
    {on_wait, CALLS(SYS_wait4, SYS_waitid)},
    {on_getpid, CALLS(SYS_getpid)},
    {on_getppid, CALLS(SYS_getppid)},
    {on_gettid, CALLS(SYS_gettid, SYS_set_tid_address)},
    {on_group, CALLS(SYS_getpgrp, SYS_getpgid, SYS_setpgid, SYS_getsid, SYS_setsid)},
    {0},
};
