/* Signals. They wait in the machine, and reach a thread only when it returns from a call. The
 * kernel then builds the handler's frame, so it also knows each handler and each thread's mask. */
#include "nodes/supervisor/kernel.h"

#include <sys/signalfd.h>

#define BIT(number) (UINT64_C(1) << ((number)-1))
#define UNBLOCKABLE (BIT(SIGKILL) | BIT(SIGSTOP))
/* Stopping is not simulated: a scenario pauses a node instead. */
#define HARMLESS                                                                                   \
    (BIT(SIGCHLD) | BIT(SIGURG) | BIT(SIGWINCH) | BIT(SIGCONT) | BIT(SIGSTOP) | BIT(SIGTSTP) |     \
     BIT(SIGTTIN) | BIT(SIGTTOU))

static bool is_ignored(const struct process *process, int number)
{
    const uint64_t handler = process->actions[number - 1].handler;
    return handler == (uintptr_t)SIG_IGN ||
           (handler == (uintptr_t)SIG_DFL && HARMLESS & BIT(number));
}

static bool is_handled(const struct process *process, int number)
{
    return process->actions[number - 1].handler > (uintptr_t)SIG_IGN;
}

/* Remove the lowest pending signal of a set. False if there is none. */
static bool take(struct thread *t, uint64_t set, siginfo_t *info)
{
    struct signals *pending = t->pending.set & set ? &t->pending : &t->process->pending;
    const int number = __builtin_ffsll((long long)(pending->set & set));
    if (number) {
        *info = pending->details[number - 1];
        pending->set &= ~BIT(number);
    }
    return number != 0;
}

/* The lowest pending signal that the thread must act on now, or 0. Ignored ones are dropped. */
static int due(struct thread *t)
{
    uint64_t set = (t->pending.set | t->process->pending.set) & ~t->awaited_signals;
    set &= set ? ~guest_signal_mask(&t->guest) : 0;
    for (int number; (number = __builtin_ffsll((long long)set)); set &= ~BIT(number)) {
        if (!is_ignored(t->process, number)) {
            return number;
        }
        t->pending.set &= ~BIT(number);
        t->process->pending.set &= ~BIT(number);
    }
    return 0;
}

void signal_interrupt(struct thread *t)
{
    const int number = t->wait > WAIT_NONE && t->wait < WAIT_SYNC ? due(t) : 0;
    if (!number) {
        return;
    }
    if (t->done_bytes || t->call == SYS_sched_yield) {
        call_finish(t, (long)t->done_bytes);
    } else if (t->restarts && t->process->actions[number - 1].flags & SA_RESTART) {
        call_finish(t, t->call);
        guest_hold(&t->guest);
        t->guest.registers.rip -= 2; /* Back to the syscall instruction. */
    } else {
        (void)time_put(t, t->remaining_at, time_is_up(t) ? 0 : t->deadline_ns - now_ns(t->machine));
        call_finish(t, -EINTR);
    }
}

static struct thread *choose_receiver(const struct machine *m, const struct process *process,
                                      int number)
{
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->process == process && t->wait != WAIT_ENDED &&
            !(guest_signal_mask(&t->guest) & BIT(number))) {
            return t;
        }
    }
    return NULL;
}

void signal_send(struct machine *m, struct process *process, struct thread *thread,
                 const siginfo_t *info)
{
    const int number = info->si_signo;
    if (!process->first) {
        return;
    }
    struct thread *receiver = thread ? thread : choose_receiver(m, process, number);
    const bool blocked = !receiver || guest_signal_mask(&receiver->guest) & BIT(number);
    if (!blocked && is_ignored(process, number)) {
        return;
    }
    if (!blocked && !is_handled(process, number)) {
        process_end(m, process, number);
        return;
    }
    struct signals *pending = thread ? &thread->pending : &process->pending;
    if (!pending->details) {
        pending->details = disk_alloc(SIGNALS * sizeof *pending->details);
    }
    pending->set |= BIT(number);
    pending->details[number - 1] = *info;
    m->changed = true;
    if (!blocked) {
        signal_interrupt(receiver);
    }
}

static siginfo_t sent_by(const struct thread *t, int number, int code)
{
    siginfo_t info;
    memset(&info, 0, sizeof info);
    info.si_signo = number;
    info.si_code = code;
    info.si_pid = t->process->id;
    info.si_uid = GUEST_USER;
    return info;
}

void signal_self(struct thread *t, int number)
{
    const siginfo_t info = sent_by(t, number, SI_USER);
    signal_send(t->machine, t->process, t, &info);
}

/* Returns whether the process handles the signal; else it ends. */
static bool enter(struct thread *t, int number, bool possible)
{
    struct action *action = &t->process->actions[number - 1];
    if (!possible || !is_handled(t->process, number)) {
        process_end(t->machine, t->process, number);
        return false;
    }
    action->handler = action->flags & SA_RESETHAND ? (uintptr_t)SIG_DFL : action->handler;
    return true;
}

int signal_deliver(struct thread *t)
{
    t->awaited_signals = 0;
    const int number = due(t);
    const bool restores_mask = t->mask_replaced;
    siginfo_t info;
    t->mask_replaced = false;
    if (!number || !take(t, BIT(number), &info) || !enter(t, number, true)) {
        if (restores_mask) {
            guest_set_signal_mask(&t->guest, t->usual_mask);
        }
        return 0;
    }
    guest_raise(&t->guest, &info);
    if (restores_mask) {
        guest_enter_handler(&t->guest, number, t->usual_mask);
    }
    return restores_mask ? 0 : number;
}

int signal_fault(struct thread *t, int number)
{
    return enter(t, number, !(guest_signal_mask(&t->guest) & BIT(number))) ? number : 0;
}

long signal_replace_mask(struct thread *t, uint64_t address)
{
    uint64_t mask;
    if (!address || t->again) {
        return 0;
    }
    if (!get(t, address, &mask, sizeof mask)) {
        return -EFAULT;
    }
    t->usual_mask = guest_signal_mask(&t->guest);
    t->mask_replaced = true;
    guest_set_signal_mask(&t->guest, mask);
    return 0;
}

/* ---- Calls --------------------------------------------------------------------------------- */

static long on_sigaction(struct thread *t)
{
    const int number = int_argument(t, 0);
    if (number < 1 || number > SIGNALS || (t->arguments[1] && UNBLOCKABLE & BIT(number))) {
        return -EINVAL;
    }
    struct action *action = &t->process->actions[number - 1];
    const struct action old = *action;
    if (t->arguments[1]) {
        if (!get(t, t->arguments[1], action, sizeof *action)) {
            return -EFAULT;
        }
        if (is_handled(t->process, number)) {
            (void)guest_call(&t->guest, SYS_rt_sigaction,
                             (uint64_t[6]){(uint64_t)number, t->arguments[1], 0, 8});
        }
    }
    return put(t, t->arguments[2], &old, sizeof old);
}

static long on_sigprocmask(struct thread *t)
{
    const int how = int_argument(t, 0);
    const uint64_t old = guest_signal_mask(&t->guest);
    uint64_t set;
    if (t->arguments[1]) {
        if (how < SIG_BLOCK || how > SIG_SETMASK || !get(t, t->arguments[1], &set, sizeof set)) {
            return how < SIG_BLOCK || how > SIG_SETMASK ? -EINVAL : -EFAULT;
        }
        guest_set_signal_mask(&t->guest, how == SIG_BLOCK     ? old | set
                                         : how == SIG_UNBLOCK ? old & ~set
                                                              : set);
    }
    return put(t, t->arguments[2], &old, sizeof old);
}

static long on_sigpending(struct thread *t)
{
    return put(t, t->arguments[0], &(uint64_t){t->pending.set | t->process->pending.set}, 8);
}

static long on_suspend(struct thread *t)
{
    const long error = signal_replace_mask(t, t->call == SYS_pause ? 0 : t->arguments[0]);
    return error ? error : call_wait(t, WAIT_TIME);
}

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
    if (take(t, t->awaited_signals, &info)) {
        (void)put(t, t->arguments[1], &info, sizeof info);
        return info.si_signo;
    }
    return time_is_up(t) ? -EAGAIN : call_wait(t, WAIT_CHANGE);
}

static long on_kill(struct thread *t)
{
    const int id = int_argument(t, 0) ? int_argument(t, 0) : -t->process->group;
    const siginfo_t info = sent_by(t, int_argument(t, 1), SI_USER);
    long result = -ESRCH;
    if (info.si_signo < 0 || info.si_signo > SIGNALS) {
        return -EINVAL;
    }
    for (struct process *process = t->machine->processes; process; process = process->next) {
        if (process->id == id || process->group == -id || (id == -1 && process != t->process)) {
            result = 0;
            if (info.si_signo) {
                signal_send(t->machine, process, NULL, &info);
            }
        }
    }
    return result;
}

static long on_tkill(struct thread *t)
{
    const int first = t->call == SYS_tgkill;
    struct thread *target = thread_find(t->machine, int_argument(t, first));
    const siginfo_t info = sent_by(t, int_argument(t, first + 1), SI_TKILL);
    if (info.si_signo < 0 || info.si_signo > SIGNALS) {
        return -EINVAL;
    }
    if (target && info.si_signo) {
        signal_send(t->machine, target->process, target, &info);
    }
    return target ? 0 : -ESRCH;
}

/* ---- signalfd: it shows the signals of the process that made it ------------------------------ */

struct signal_file {
    struct file file;
    const struct machine *machine;
    int process_id;
    uint64_t set;
};

static long read_signal(struct thread *t, struct file *file, struct transfer *transfer)
{
    siginfo_t info;
    if (transfer->size_bytes < sizeof(struct signalfd_siginfo)) {
        return -EINVAL;
    }
    if (!take(t, ((struct signal_file *)file)->set, &info)) {
        return call_wait_for(t, file, POLLIN, 0);
    }
    const struct signalfd_siginfo read = {.ssi_signo = (uint32_t)info.si_signo,
                                          .ssi_code = info.si_code,
                                          .ssi_pid = (uint32_t)info.si_pid,
                                          .ssi_uid = info.si_uid,
                                          .ssi_status = info.si_status};
    file_announce(t->machine, file, true, false); /* So the next signal is an edge. */
    return transfer_give(t, transfer, &read, sizeof read);
}

static uint32_t signal_events(const struct file *file)
{
    const struct signal_file *signals = (const struct signal_file *)file;
    const struct process *process = process_find(signals->machine, signals->process_id);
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
        return int_argument(t, 0);
    }
    signals = file_new(t->machine, &type, sizeof *signals, flags | O_RDWR);
    signals->machine = t->machine;
    signals->process_id = t->process->id;
    signals->set = set;
    return descriptor_add(t, &signals->file, 0, flags & O_CLOEXEC);
}

const struct call signal_calls[] = {
    {on_sigaction, CALLS(SYS_rt_sigaction)},
    {on_sigprocmask, CALLS(SYS_rt_sigprocmask)},
    {on_sigpending, CALLS(SYS_rt_sigpending)},
    {on_suspend, CALLS(SYS_rt_sigsuspend, SYS_pause)},
    {on_sigtimedwait, CALLS(SYS_rt_sigtimedwait)},
    {on_kill, CALLS(SYS_kill)},
    {on_tkill, CALLS(SYS_tkill, SYS_tgkill)},
    {on_signalfd, CALLS(SYS_signalfd, SYS_signalfd4)},
    {0},
};
