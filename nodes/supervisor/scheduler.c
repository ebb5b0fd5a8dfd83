/* One thread runs at a time, until its next system call. Computing takes no virtual time; a call
 * takes a little. The machine's clock so runs ahead of the node's, by at most one slice. */
#include "nodes/supervisor/scheduler.h"

#include "nodes/supervisor/debugger.h"
#include "nodes/supervisor/machine_limits.h"
#include "nodes/supervisor/spinners.h"
#include "sim/host/calls.h"

#define SLICE_NS (100 * SIM_US)
#define CALL_NS (2 * SIM_US)
/* Programs that poll, or that exchange messages without pause, are limited only by their cpu, and
 * would make virtual time crawl. So the calls beyond one every BUSY_EVERY_NS are counted, and the
 * cost of a call doubles with each BUSY_CALLS of them. */
#define BUSY_EVERY_NS (50 * SIM_US)
#define BUSY_CALLS 8192
#define SWITCH_ONE_IN 8
#define CLOCK_READS 200 /* Between two calls, before reading the clock counts as one. */

static uint64_t node_ns(const struct machine *m)
{
    return MONOTONIC_BEGIN_NS + sim_monotonic_ns(m->env);
}

void scheduler_set_clocks(struct machine *m)
{
    struct guest_page *page = m->shared.page;
    const uint64_t gap_ns = WALL_BEGIN_NS + sim_wall_ns(m->env) - node_ns(m);
    for (uint32_t i = 0; gap_ns != page->wall_gap_ns && i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->on_wall_clock && t->deadline_ns != SIM_NEVER) {
            const uint64_t wall_ns = t->deadline_ns + page->wall_gap_ns;
            t->deadline_ns = wall_ns > gap_ns ? wall_ns - gap_ns : 0;
        }
    }
    page->wall_gap_ns = gap_ns;
    page->now_ns = page->now_ns > node_ns(m) ? page->now_ns : node_ns(m);
    disk_enter(m->disk);
    m->disk->wall_ns = page->now_ns + gap_ns;
}

/* ---- One step ------------------------------------------------------------------------------ */

void scheduler_note_opened(struct machine *m, const struct inode *inode)
{
    if (inode && inode->real && !m->loaded[inode->number % sizeof m->loaded]) {
        m->loaded[inode->number % sizeof m->loaded] = true;
        m->busy_until_ns = now_ns(m);
    }
}

static void charge_call(struct thread *t)
{
    struct machine *m = t->machine;
    m->busy_until_ns = sim_max(m->busy_until_ns, now_ns(m)) + BUSY_EVERY_NS;
    const uint64_t excess_calls = (m->busy_until_ns - now_ns(m)) / BUSY_EVERY_NS;
    const uint64_t nominal_ns = CALL_NS << sim_min(excess_calls / BUSY_CALLS, 9);
    const uint64_t ns = nominal_ns * SIM_PPM / sim_cpu_speed_ppm(m->env);
    m->shared.page->now_ns += ns;
    t->cpu_ns += ns;
    t->process->cpu_ns += ns;
}

/* Returns the signal with which the thread goes on, or 0. */
static int on_fault(struct thread *t, const siginfo_t *fault)
{
    if (fault->si_signo == SIGSEGV && guest_grow_stack(&t->guest, (uintptr_t)fault->si_addr,
                                                       t->process->limits[RLIMIT_STACK].rlim_cur)) {
        return 0;
    }
    const bool emulated = guest_emulate(&t->guest, t->machine->shared.page, fault);
    const bool stops = emulated ? t->guest.steps : fault->si_signo == SIGTRAP;
    return (stops && debugger_trapped(t)) || emulated ? 0 : signal_fault(t, fault->si_signo);
}

/* Let a thread run until its next call, and handle that. */
static void step(struct thread *t)
{
    struct machine *m = t->machine;
    int signal = signal_deliver(t);
    bool stopped = true;
    uint32_t beats = 0;
    uint32_t looks = 0;
    m->shared.page->reads_left = CLOCK_READS;
    while (t->wait == WAIT_NONE && !t->process->stopped && !m->failed) {
        siginfo_t fault;
        if (stopped) {
            guest_resume(&t->guest, signal);
            signal = 0;
        }
        const enum guest_stop stop = guest_wait(&t->guest, &fault);
        stopped = stop != GUEST_TICK;
        if (stop == GUEST_AT_CALL) {
            charge_call(t);
            call_begin(t);
            spinner_called(t);
            return;
        }
        if (stop == GUEST_TICK && beats++ > 0) {
            guest_interrupt(&t->guest);
        } else if (stop == GUEST_INTERRUPTED && spinner_park(t, ++looks)) {
            return;
        } else if (stop == GUEST_GONE) {
            notice_limit(m, t->process->program,
                         "was killed from outside of the simulation, perhaps for lack of memory");
        } else if (stop == GUEST_FAULTED) {
            signal = on_fault(t, &fault);
            if (signal == 0 && m->shared.page->reads_left < 0) { /* It loops on rdtsc. */
                m->shared.page->now_ns += SIM_US << sim_min(t->spins++, 10);
                return;
            }
        }
        limits_check(t);
    }
}

/* ---- Choosing ------------------------------------------------------------------------------ */

/* Finish the calls that can be finished, and return the next deadline. */
static uint64_t wake_threads(struct machine *m)
{
    uint64_t next_ns;
    do {
        next_ns = alarms_ring(m);
        owners_signal(m);
        const bool changed = m->changed;
        m->changed = false;
        for (uint32_t i = 0; i < m->thread_count && !m->stops; i++) {
            struct thread *t = m->threads[i];
            if (t->spinner && t != m->starved && !t->process->stopped) {
                next_ns = sim_min(next_ns, spinner_wake(t));
            }
            if (t->wait == WAIT_NONE || t->wait == WAIT_ENDED || t == m->starved ||
                t->process->stopped) {
                continue;
            }
            if (time_is_up(t) ||
                (changed && (t->wait == WAIT_CHANGE ||
                             (t->wait == WAIT_FILE && file_events(t->file) & t->events)))) {
                call_retry(t);
            }
            next_ns = sim_min(next_ns, t->deadline_ns);
        }
        m->changed |= changed && m->stops;
    } while (m->changed && !m->stops);
    return next_ns;
}

static bool can_run(const struct machine *m, const struct thread *t)
{
    return t && t->wait == WAIT_NONE && !t->spinner && t != m->starved && !t->process->stopped;
}

static struct thread *choose(struct machine *m)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        count += can_run(m, m->threads[i]);
    }
    if (can_run(m, m->last) && (count == 1 || sim_random_u32(m->env) % SWITCH_ONE_IN != 0)) {
        return m->last;
    }
    uint64_t skip = count > 1 ? sim_random_between(m->env, 0, count - 1) : 0;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        if (can_run(m, m->threads[i]) && skip-- == 0) {
            return m->threads[i];
        }
    }
    return NULL;
}

/* A fault `starve` holds back the thread whose call it was tied to, or else the next thread of the
 * first program that would run. Returns whether that is `next`. */
static bool starve(struct machine *m, struct thread *next)
{
    if (!sim_is_starved(m->env)) {
        m->changed |= m->starved != NULL;
        m->starved = NULL;
    } else if (!m->starved && next && next->process->program == 0) {
        m->starved = next;
    }
    return next && next == m->starved;
}

/* Returns when the machine wants to run again. */
static uint64_t run_slice(struct machine *m)
{
    const uint64_t end_ns = node_ns(m) + SLICE_NS;
    if (!m->stops) {
        (void)starve(m, m->struck);
        m->struck = NULL;
    }
    while (!m->failed && !m->stops) {
        const uint64_t next_ns = wake_threads(m);
        processes_sweep(m);
        struct thread *t = m->stops ? NULL : choose(m);
        m->idle = !t && !m->stops;
        if (m->idle) {
            const bool rests = next_ns - now_ns(m) > SLICE_NS;
            m->busy_lines = rests ? 0 : m->busy_lines;
            return next_ns;
        }
        if (!t || now_ns(m) >= end_ns) {
            break;
        }
        if (starve(m, t)) {
            continue;
        }
        m->last = t;
        step(t);
        debugger_look(m);
        limits_check(t);
    }
    return m->failed ? SIM_NEVER : now_ns(m);
}

void scheduler_run(struct machine *m)
{
    scheduler_set_clocks(m);
    disk_write_back(m->disk);
    guest_watch_begin();
    const uint64_t next_ns = run_slice(m);
    guest_watch_end();
    if (next_ns == SIM_NEVER) {
        sim_timer_cancel(m->env, m->timer);
    } else {
        sim_timer_set(m->env, m->timer, next_ns > node_ns(m) ? next_ns - node_ns(m) : 1);
    }
}
