/* Threads and processes, and their ends. Guests see ids that count from 100. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/wait.h>

#define CORE_FILTER 0x33 /* The default of Linux. */

struct process *process_new(struct machine *m, uint32_t program)
{
    struct process *process = disk_alloc(sizeof *process);
    process->program = program;
    process->memory = ++m->numbers;
    process->user = m->tasks.user;
    process->started_ns = now_ns(m);
    process->options.core_filter = CORE_FILTER;
    process_default_limits(process);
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
    if (!process->session) {  /* It begins a program. */
        process->session = 1; /* As if a shell with that id had started it as a job. */
        t->traits.settings.cpus = cpus_of_machine(m);
        t->traits.settings.slack_ns = TIMER_SLACK_NS;
        user_begin(t);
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

struct thread *thread_named(struct thread *t, int id)
{
    return id ? thread_find(t->machine, id) : t;
}

/* ---- Ends ---------------------------------------------------------------------------------- */

void process_leave_vfork(struct machine *m, struct process *process)
{
    struct thread *parent = process->vfork_parent;
    process->vfork_parent = NULL;
    process->memory = ++m->numbers;
    if (parent && parent->wait == WAIT_VFORK) {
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

static void kill_threads(struct machine *m, struct process *process)
{
    for (uint32_t i = 0; i < m->thread_count; i++) { /* They must not inherit each other's locks. */
        if (m->threads[i]->process == process) {
            m->threads[i]->futex_bits = 0;
        }
    }
    for (uint32_t i = m->thread_count; i-- > 0;) { /* The first thread is the oldest. */
        struct thread *t = m->threads[i];
        if (t->process == process && (t->wait != WAIT_ENDED || t == process->first)) {
            t->wait = WAIT_ENDED;
            futex_abandon(t);
            guest_kill(&t->guest);
            call_release(t);
        }
    }
    memcpy(process->name, process->first->name, sizeof process->name);
    process->first = NULL;
}

/* The thread that created the child has ended, and the first of `parent` takes its place. */
static void adopt(struct machine *m, struct process *child, struct process *parent)
{
    const struct process *old = child->parent;
    child->parent = parent;
    child->parent_thread_id = parent ? parent->id : 0;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        const struct thread *t = m->threads[i];
        if (t->process == child && t->wait != WAIT_ENDED && t->traits.parent_death_signal) {
            const siginfo_t info = signal_from(old, t->traits.parent_death_signal, SI_USER);
            signal_send(m, child, NULL, &info);
        }
    }
}

static struct process *reaper_of(const struct process *process)
{
    struct process *reaper = process->parent;
    while (reaper && !(reaper->is_subreaper && reaper->first)) {
        reaper = reaper->parent;
    }
    return reaper;
}

static bool is_job_of(const struct process *child, const struct process *parent)
{
    return parent && child->session == parent->session && child->group != parent->group;
}

static void leave_children(struct machine *m, const struct process *process)
{
    for (struct process *child = m->processes; child; child = child->next) {
        if (child->parent != process) {
            continue;
        }
        const bool has_ended = !child->first;
        child->exit_signal = SIGCHLD;
        adopt(m, child, reaper_of(process));
        if (has_ended) {
            child_notify(m, child, child->status);
        } else if (is_job_of(child, process)) {
            group_abandon(m, child->group);
        }
    }
}

void process_end(struct machine *m, struct process *process, int status)
{
    kill_threads(m, process);
    process->status = status;
    process->stopped = false;
    process->descriptor_table = 0;
    for (uint32_t i = 0; i < process->descriptor_count; i++) {
        descriptor_set(m, process, (int)i, NULL, false);
    }
    alarms_forget(m, process);
    ipc_undo(m, process);
    disk_drop(process->executable);
    terminal_leave(m, process->id);
    leave_children(m, process);
    process_leave_vfork(m, process);
    if (m->programs[process->program].process_id == process->id) {
        report_end(m, process);
    }
    if (is_job_of(process, process->parent)) {
        group_abandon(m, process->group);
    }
    child_notify(m, process, status);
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
        for (struct process *child = m->processes; child; child = child->next) {
            child->vfork_parent = child->vfork_parent == t ? NULL : child->vfork_parent;
        }
        if (t->id != t->process->id) {
            proc_forget(m, t->process, t->id);
        }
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
        proc_forget(m, process, process->id);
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
    t->wait = WAIT_ENDED;
    futex_abandon(t);
    if (t->clear_id_at && put(t, t->clear_id_at, &(int){0}, sizeof(int)) == 0) {
        (void)futex_wake(t, t->clear_id_at, 1, UINT32_MAX);
    }
    if (t != process->first) {
        guest_exit(&t->guest);
    }
    for (struct process *child = t->machine->processes; child; child = child->next) {
        if (child->parent == process && child->parent_thread_id == t->id) {
            adopt(t->machine, child, process);
        }
    }
    return CALL_WAITS;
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

const struct call process_calls[] = {
    {on_exit_call, CALLS(SYS_exit, SYS_exit_group)},
    {on_getpid, CALLS(SYS_getpid)},
    {on_getppid, CALLS(SYS_getppid)},
    {on_gettid, CALLS(SYS_gettid, SYS_set_tid_address)},
    {0},
};
