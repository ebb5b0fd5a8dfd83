/* Signals. They wait in the machine, and reach a thread only when it returns from a call. The
 * kernel then builds the handler's frame, so it also knows each handler and each thread's mask. */
#include "nodes/supervisor/kernel/kernel.h"

#define UNBLOCKABLE (SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP))
#define HARMLESS                                                                                   \
    (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))
#define STOPPING                                                                                   \
    (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))
#define FAULTS                                                                                     \
    (SIGNAL_BIT(SIGSEGV) | SIGNAL_BIT(SIGBUS) | SIGNAL_BIT(SIGFPE) | SIGNAL_BIT(SIGILL) |          \
     SIGNAL_BIT(SIGTRAP) | SIGNAL_BIT(SIGSYS))

static bool is_ignored(const struct process *process, int number)
{
    const uint64_t handler = process->actions[number - 1].handler;
    return handler == (uintptr_t)SIG_IGN ||
           (handler == (uintptr_t)SIG_DFL && HARMLESS & SIGNAL_BIT(number));
}

static bool is_handled(const struct process *process, int number)
{
    return process->actions[number - 1].handler > (uintptr_t)SIG_IGN;
}

/* Remove at most `count` signals of a set, the oldest first. */
static void dequeue(struct signals *pending, uint64_t set, uint32_t count, siginfo_t *last)
{
    uint32_t kept = 0;
    pending->set = 0;
    for (uint32_t i = 0; i < pending->count; i++) {
        const siginfo_t each = pending->details[i];
        if (count > 0 && set & SIGNAL_BIT(each.si_signo)) {
            *last = each;
            count--;
        } else {
            pending->set |= SIGNAL_BIT(each.si_signo);
            pending->details[kept++] = each;
        }
    }
    pending->count = kept;
}

static void enqueue(struct signals *pending, const siginfo_t *info)
{
    for (uint32_t i = 0; info->si_code == SI_TIMER && i < pending->count; i++) {
        siginfo_t *old = &pending->details[i];
        if (old->si_code == SI_TIMER && old->si_timerid == info->si_timerid) {
            old->si_overrun =
                (int)sim_min((uint64_t)old->si_overrun + (uint64_t)info->si_overrun + 1, INT_MAX);
            return;
        }
    }
    const bool queues = info->si_signo >= FIRST_QUEUED_SIGNAL || info->si_code == SI_TIMER;
    if (!(pending->set & SIGNAL_BIT(info->si_signo)) ||
        (queues && pending->count < QUEUED_SIGNALS_MAX)) {
        pending->details = disk_resize(pending->details, (pending->count + 1) * sizeof *info);
        pending->details[pending->count++] = *info;
        pending->set |= SIGNAL_BIT(info->si_signo);
    }
}

bool signal_take(struct thread *t, uint64_t set, siginfo_t *info)
{
    struct signals *pending = t->pending.set & set ? &t->pending : &t->process->pending;
    const int number = __builtin_ffsll((long long)(pending->set & set));
    if (number) {
        dequeue(pending, SIGNAL_BIT(number), 1, info);
        alarms_note_delivery(t, info);
    }
    return number != 0;
}

static void discard(const struct machine *m, struct process *process, uint64_t set)
{
    siginfo_t last;
    dequeue(&process->pending, set, UINT32_MAX, &last);
    for (uint32_t i = 0; i < m->thread_count; i++) {
        if (m->threads[i]->process == process) {
            dequeue(&m->threads[i]->pending, set, UINT32_MAX, &last);
        }
    }
}

/* The lowest pending signal that the thread must act on now, or 0. Ignored ones are dropped. */
static int due(struct thread *t)
{
    uint64_t set = (t->pending.set | t->process->pending.set) & ~t->awaited_signals;
    set &= set ? ~guest_signal_mask(&t->guest) : 0;
    for (int number; (number = __builtin_ffsll((long long)set)); set &= ~SIGNAL_BIT(number)) {
        if (!is_ignored(t->process, number)) {
            return number;
        }
        for (siginfo_t dropped; signal_take(t, SIGNAL_BIT(number), &dropped);) {
        }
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
    } else if (futex_is_locking(t) || !is_handled(t->process, number) ||
               (t->restarts && t->process->actions[number - 1].flags & SA_RESTART)) {
        const bool mask_replaced = t->mask_replaced; /* It must stay until the delivery. */
        t->mask_replaced = false;
        call_finish(t, t->call);
        t->mask_replaced = mask_replaced;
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
            !(guest_signal_mask(&t->guest) & SIGNAL_BIT(number))) {
            return t;
        }
    }
    return NULL;
}

static void act_by_default(struct machine *m, struct process *process, int number)
{
    if (STOPPING & SIGNAL_BIT(number)) {
        process_suspend(m, process, number);
    } else {
        process_end(m, process, number);
    }
}

void signal_send(struct machine *m, struct process *process, struct thread *thread,
                 const siginfo_t *info)
{
    const int number = info->si_signo;
    if (number == SIGCONT || STOPPING & SIGNAL_BIT(number)) {
        discard(m, process, number == SIGCONT ? STOPPING : SIGNAL_BIT(SIGCONT));
    }
    if (number == SIGCONT && process->stopped) {
        process_continue(m, process);
    }
    if (!process->first) {
        return;
    }
    struct thread *receiver = thread ? thread : choose_receiver(m, process, number);
    const bool blocked = !receiver || guest_signal_mask(&receiver->guest) & SIGNAL_BIT(number);
    const bool waits = number != SIGKILL && (blocked || process->stopped);
    if (!blocked && is_ignored(process, number)) {
        return;
    }
    if (!waits && !is_handled(process, number)) {
        act_by_default(m, process, number);
        return;
    }
    enqueue(thread ? &thread->pending : &process->pending, info);
    m->changed = true;
    if (receiver && !waits) {
        signal_interrupt(receiver);
    }
}

siginfo_t signal_from(const struct process *sender, int number, int code)
{
    siginfo_t info;
    memset(&info, 0, sizeof info);
    info.si_signo = number;
    info.si_code = code;
    info.si_pid = sender ? sender->id : 0;
    info.si_uid = sender ? sender->user.real_id : 0;
    return info;
}

void signal_self(struct thread *t, int number)
{
    const siginfo_t info = signal_from(t->process, number, SI_USER);
    signal_send(t->machine, t->process, t, &info);
}

/* Returns whether the process handles the signal; else it ends or stops. */
static bool enter(struct thread *t, int number, uint64_t mask)
{
    struct action *action = &t->process->actions[number - 1];
    if (mask & SIGNAL_BIT(number) || !is_handled(t->process, number)) {
        act_by_default(t->machine, t->process, number);
        return false;
    }
    action->handler = action->flags & SA_RESETHAND ? (uintptr_t)SIG_DFL : action->handler;
    t->traits.handler_mask |=
        (action->mask | SIGNAL_BIT(number)) & ~mask & ~FAULTS & ~STOPPING & ~SIGNAL_BIT(SIGCONT);
    rseq_interrupt(t);
    return true;
}

/* The supervisor does not see a handler return. So if the handler blocks a pending signal, the
 * thread sends itself a real one of that number, which brings it to signal_fault() at the return.
 */
static void watch_return(struct thread *t)
{
    const uint64_t held = (t->pending.set | t->process->pending.set) & t->traits.handler_mask;
    const int number = held ? __builtin_ffsll((long long)(held & guest_signal_mask(&t->guest))) : 0;
    if (number) {
        const siginfo_t info = signal_from(NULL, number, SI_KERNEL);
        t->traits.handler_mask &= ~SIGNAL_BIT(number);
        memcpy(t->machine->shared.page->scratch, &info, sizeof info);
        (void)guest_call(&t->guest, SYS_rt_tgsigqueueinfo,
                         (uint64_t[6]){(uint64_t)t->guest.process, (uint64_t)t->guest.id,
                                       (uint64_t)number,
                                       GUEST_PAGE_AT + offsetof(struct guest_page, scratch)});
    }
}

int signal_deliver(struct thread *t)
{
    siginfo_t info;
    t->awaited_signals = 0;
    for (int number; (number = due(t)) && signal_take(t, SIGNAL_BIT(number), &info);) {
        const uint64_t mask = guest_signal_mask(&t->guest);
        if (!enter(t, number, mask)) {
            break;
        }
        guest_raise(&t->guest, &info);
        if (!t->mask_replaced && !(t->pending.set | t->process->pending.set)) {
            return number;
        }
        guest_enter_handler(&t->guest, number, t->mask_replaced ? t->usual_mask : mask);
        t->mask_replaced = false;
    }
    if (t->wait == WAIT_ENDED) {
        return 0;
    }
    if (t->mask_replaced) {
        guest_set_signal_mask(&t->guest, t->usual_mask);
        t->mask_replaced = false;
    }
    watch_return(t);
    return 0;
}

int signal_fault(struct thread *t, int number)
{
    if (!(FAULTS & SIGNAL_BIT(number))) {
        return signal_deliver(t);
    }
    return enter(t, number, guest_signal_mask(&t->guest)) ? number : 0;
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
    if (number < 1 || number > SIGNALS || (t->arguments[1] && UNBLOCKABLE & SIGNAL_BIT(number))) {
        return -EINVAL;
    }
    struct action *action = &t->process->actions[number - 1];
    const struct action old = *action;
    if (t->arguments[1]) {
        if (!get(t, t->arguments[1], action, sizeof *action)) {
            return -EFAULT;
        }
        if (is_ignored(t->process, number)) {
            discard(t->machine, t->process, SIGNAL_BIT(number));
        } else if (is_handled(t->process, number)) {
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

const struct call signal_calls[] = {
    {on_sigaction, CALLS(SYS_rt_sigaction)},
    {on_sigprocmask, CALLS(SYS_rt_sigprocmask)},
    {on_sigpending, CALLS(SYS_rt_sigpending)},
    {on_suspend, CALLS(SYS_rt_sigsuspend, SYS_pause)},
    {0},
};
