/* What a new thread, process or program inherits. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sched.h>

#define PROCESSES_MAX 128 /* Of a machine. */
#define THREADS_MAX 2048

#define FOR_KERNEL                                                                                 \
    (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM |            \
     CLONE_SETTLS)
#define NAMESPACES                                                                                 \
    (CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID |  \
     CLONE_NEWNET)

static struct process *copy_process(const struct thread *t, uint64_t flags)
{
    struct machine *m = t->machine;
    struct process *parent = t->process;
    struct process *child = process_new(m, parent->program);
    const bool is_sibling = flags & CLONE_PARENT;
    child->parent = is_sibling ? parent->parent : parent;
    child->parent_thread_id = is_sibling ? parent->parent_thread_id : t->id;
    child->exit_signal = is_sibling ? parent->exit_signal : (int)(flags & CSIGNAL);
    child->session = parent->session;
    child->user = t->traits.settings.user;
    child->options = parent->options;
    child->barriers = parent->barriers;
    memcpy(child->limits, parent->limits, sizeof child->limits);
    child->group = parent->group;
    child->memory = flags & CLONE_VM ? parent->memory : child->memory;
    child->folder = parent->folder;
    child->root = parent->root;
    child->umask = parent->umask;
    child->executable = parent->executable;
    disk_hold(child->executable);
    memcpy(child->actions, parent->actions, sizeof child->actions);
    for (uint32_t i = parent->descriptor_count; i-- > 0;) {
        const struct descriptor *descriptor = &parent->descriptors[i];
        descriptor_set(m, child, (int)i, descriptor->file, descriptor->closes_on_exec);
    }
    if (flags & CLONE_FILES) {
        parent->descriptor_table =
            parent->descriptor_table ? parent->descriptor_table : ++m->numbers;
        child->descriptor_table = parent->descriptor_table;
    }
    return child;
}

void process_begin_program(struct thread *t, struct inode *binary, const char *name)
{
    struct process *process = t->process;
    process->descriptor_table = 0;
    for (uint32_t i = 0; i < process->descriptor_count; i++) {
        if (process->descriptors[i].closes_on_exec) {
            descriptor_set(t->machine, process, (int)i, NULL, false);
        }
    }
    for (struct action *action = process->actions; action < process->actions + SIGNALS; action++) {
        *action = (struct action){.handler = action->handler == (uintptr_t)SIG_IGN};
    }
    disk_hold(binary);
    disk_drop(process->executable);
    process->executable = binary;
    (void)snprintf(t->name, sizeof t->name, "%s", basename(name));
    t->clear_id_at = t->traits.rseq_at = t->traits.robust_list_at = 0;
    process->has_executed = true;
    process->exit_signal = SIGCHLD;
    process->barriers = 0;
    user_execute(t);
    alarms_forget(t->machine, process);
    process_leave_vfork(t->machine, process);
}

static bool exceeds_limit(const struct thread *t)
{
    const uid_t user = t->process->user.real_id;
    rlim_t count = 0;
    for (const struct process *each = t->machine->processes; each; each = each->next) {
        count += each->user.real_id != user ? 0 : each->first ? each->thread_count : 1;
    }
    return user != 0 && count >= t->process->limits[RLIMIT_NPROC].rlim_cur;
}

static long admit(const struct thread *t, uint64_t flags)
{
    struct machine *m = t->machine;
    const uint64_t shared = flags & (CLONE_FS | CLONE_FILES | CLONE_SIGHAND);
    if (flags & NAMESPACES) {
        call_uses(t, "namespaces");
        return -EPERM;
    }
    if (flags & CLONE_PIDFD && flags & (CLONE_THREAD | CLONE_PARENT_SETTID | CLONE_DETACHED)) {
        return -EINVAL;
    }
    if (flags & CLONE_PIDFD && descriptor_lowest(t->process, 0) < 0) {
        return -EMFILE;
    }
    if (shared != (flags & CLONE_THREAD ? CLONE_FS | CLONE_FILES | CLONE_SIGHAND : 0)) {
        call_uses(t, "clone with partial sharing");
    }
    if (m->thread_count >= THREADS_MAX || m->process_count >= PROCESSES_MAX) {
        const bool threads = m->thread_count >= THREADS_MAX;
        notice_failure(m, t->process->program, "starts %s without end: it has %d",
                       threads ? "threads" : "processes", threads ? THREADS_MAX : PROCESSES_MAX);
        return -EAGAIN;
    }
    return exceeds_limit(t) ? -EAGAIN : 0;
}

static void inherit(struct thread *child, const struct thread *t, uint64_t flags)
{
    struct thread_settings *settings = &child->traits.settings;
    memcpy(child->name, t->name, sizeof child->name);
    *settings = t->traits.settings;
    child->traits.rseq_at = flags & CLONE_VM ? 0 : t->traits.rseq_at;
    if (settings->policy & SCHED_RESET_ON_FORK) {
        settings->policy =
            settings->priority ? SCHED_OTHER : settings->policy & ~SCHED_RESET_ON_FORK;
        settings->nice = settings->priority || settings->nice < 0 ? 0 : settings->nice;
        settings->priority = 0;
    }
}

static long on_clone(struct thread *t)
{
    const uint64_t forks[6] = {SIGCHLD | (t->call == SYS_vfork ? CLONE_VM | CLONE_VFORK : 0)};
    const uint64_t *a = t->call == SYS_clone ? t->arguments : forks;
    const uint64_t flags = a[0];
    struct machine *m = t->machine;
    const long refusal = admit(t, flags);
    if (refusal) {
        return refusal;
    }
    struct guest guest;
    const long error = guest_clone(&t->guest, flags & FOR_KERNEL, a[1], a[4], &guest);
    if (error == -EAGAIN || error == -ENOMEM) {
        notice_limit(m, t->process->program, "could not start a thread or process: %s",
                     strerror((int)-error));
    }
    if (error) {
        return error;
    }
    struct thread *child =
        thread_new(m, flags & CLONE_THREAD ? t->process : copy_process(t, flags), &guest);
    inherit(child, t, flags);
    if (flags & CLONE_PIDFD) {
        (void)put(t, a[2], &(int){(int)pidfd_add(t, child->id, 0)}, sizeof(int));
    }
    child->clear_id_at = flags & CLONE_CHILD_CLEARTID ? a[3] : 0;
    (void)put(t, flags & CLONE_PARENT_SETTID ? a[2] : 0, &child->id, sizeof child->id);
    (void)put(child, flags & CLONE_CHILD_SETTID ? a[3] : 0, &child->id, sizeof child->id);
    if (flags & CLONE_VFORK && !(flags & CLONE_THREAD)) {
        child->process->vfork_parent = t;
        return call_wait(t, WAIT_VFORK);
    }
    return child->id;
}

const struct call clone_calls[] = {{on_clone, CALLS(SYS_clone, SYS_fork, SYS_vfork)}, {0}};
