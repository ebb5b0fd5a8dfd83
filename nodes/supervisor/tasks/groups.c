/* Job control: sessions, groups of processes, stopping and continuing. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/wait.h>

#define CONTINUED 0xffff /* As a wait status. */

const struct process *group_find(const struct machine *m, int group)
{
    const struct process *process = m->processes;
    while (process && process->group != group) {
        process = process->next;
    }
    return process;
}

bool group_is_orphaned(const struct machine *m, int group)
{
    for (const struct process *each = m->processes; each; each = each->next) {
        const struct process *parent = each->parent;
        const bool has_shell = parent ? parent->group != group && parent->session == each->session
                                      : m->programs[each->program].process_id == each->id;
        if (each->group == group && each->first && has_shell) {
            return false;
        }
    }
    return true;
}

void group_signal(struct machine *m, int group, int number)
{
    const siginfo_t info = signal_from(NULL, number, SI_KERNEL);
    for (struct process *each = m->processes; each; each = each->next) {
        if (each->group == group) {
            signal_send(m, each, NULL, &info);
        }
    }
}

void group_abandon(struct machine *m, int group)
{
    for (const struct process *each = m->processes; each; each = each->next) {
        if (each->group == group && each->stopped && group_is_orphaned(m, group)) {
            group_signal(m, group, SIGHUP);
            group_signal(m, group, SIGCONT);
        }
    }
}

void process_suspend(struct machine *m, struct process *process, int number)
{
    if (number == SIGSTOP || !group_is_orphaned(m, process->group)) {
        process->stopped = true;
        child_notify(m, process, W_STOPCODE(number));
    }
}

/* signal(7) lists the calls that a stop interrupts even without a handler. */
static bool fails_after_stop(const struct thread *t)
{
    return (t->wait == WAIT_FILE || t->wait == WAIT_CHANGE) &&
           (t->call == SYS_epoll_wait || t->call == SYS_epoll_pwait ||
            t->call == SYS_rt_sigtimedwait || t->call == SYS_semop || t->call == SYS_semtimedop);
}

void process_continue(struct machine *m, struct process *process)
{
    process->stopped = false;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->process == process && fails_after_stop(t)) {
            call_finish(t, -EINTR);
        } else if (t->process == process) {
            signal_interrupt(t);
        }
    }
    child_notify(m, process, CONTINUED);
}

static long on_get_group(struct thread *t)
{
    const int id = t->call == SYS_getpgrp ? 0 : int_argument(t, 0);
    const struct thread *named = thread_named(t, id);
    const struct process *process = named ? named->process : process_find(t->machine, id);
    if (id == 1) {
        return 1;
    }
    return !process ? -ESRCH : t->call == SYS_getsid ? process->session : process->group;
}

static long on_setpgid(struct thread *t)
{
    const int id = int_argument(t, 0) ? int_argument(t, 0) : t->process->id;
    const int group = int_argument(t, 1) ? int_argument(t, 1) : id;
    struct process *process = process_find(t->machine, id);
    const struct process *member = group == id ? process : group_find(t->machine, group);
    if (group < 0) {
        return -EINVAL;
    }
    if (!process || (process != t->process && process->parent != t->process)) {
        return -ESRCH;
    }
    if (process->session != t->process->session) {
        return -EPERM;
    }
    if (process != t->process && process->has_executed) {
        return -EACCES;
    }
    if (process->session == id || !member || member->session != process->session) {
        return -EPERM;
    }
    process->group = group;
    return 0;
}

static long on_setsid(struct thread *t)
{
    struct process *process = t->process;
    if (group_find(t->machine, process->id)) {
        return -EPERM;
    }
    process->session = process->group = process->id;
    return process->id;
}

const struct call group_calls[] = {
    {on_get_group, CALLS(SYS_getpgrp, SYS_getpgid, SYS_getsid)},
    {on_setpgid, CALLS(SYS_setpgid)},
    {on_setsid, CALLS(SYS_setsid)},
    {0},
};
