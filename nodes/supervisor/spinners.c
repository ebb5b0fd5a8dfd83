#include "nodes/supervisor/spinners.h"

#include "nodes/supervisor/guest/spin.h"
#include "nodes/supervisor/machine_limits.h"
#include "sim/world/program.h"

#define GLANCE_STEPS 4
#define LOOK_STEPS 32
#define WALKED_PAGES 40         /* Of the 64 bits of their set. */
#define SPINNING_S_MAX 30       /* Of virtual time, in which no spinner reads or writes. */
#define BREAK_NS (100 * SIM_MS) /* Without a spinner for so long, that time begins anew. */
#define POLLS_MAX 300000        /* Yields and readings of the clock in a row, of 1 ms each. */
#define TURN_NS SIM_MS          /* For the other threads, while one is preempted. */

struct spinner {
    struct spin spin;     /* Without a lap, if the thread was preempted. */
    uint64_t earliest_ns; /* Spinners that wake each other must let virtual time pass. */
    uint64_t moves_ns;
    uint64_t rest_ns;
};

/* Steps are slow, so most looks are glances. Ever rarer ones find ever longer loops. */
static uint32_t look_steps(const struct machine *m, uint32_t look)
{
    if (look >= 16 && (look & (look - 1)) == 0) {
        return 384 + 8 * look;
    }
    if (look <= 2 && now_ns(m) - m->spinning.seen_ns <= BREAK_NS) {
        return (uint32_t)sim_max(LOOK_STEPS, 2 * (uint64_t)m->spinning.lap_steps);
    }
    return look % 6 == 1 ? LOOK_STEPS : GLANCE_STEPS;
}

/* The last resort for a loop that is not recognised, because the run then cannot repeat. */
static bool must_preempt(struct thread *t, uint32_t look)
{
    struct machine *m = t->machine;
    const uint64_t cpu_ns = guest_cpu_ns(&t->guest);
    m->spinning.cpu_ns = look == 1 ? cpu_ns : m->spinning.cpu_ns;
    m->spinning.pages = look == 1 ? 0 : m->spinning.pages;
    /* A loop that waits uses few pages, unlike a garbage collector or a sort. */
    const bool walks = __builtin_popcountll(m->spinning.pages) >= WALKED_PAGES;
    m->pace.works |= walks;
    if (walks || (t->process->thread_count == 1 && !m->alarms)) {
        return false;
    }
    if (cpu_ns - m->spinning.cpu_ns > SIM_S) {
        call_uses(t, "a long computation");
    }
    if (!m->spinning.preempts && cpu_ns - m->spinning.cpu_ns < limits_computing_ns(m) / 10 * 8) {
        return false;
    }
    m->pace.excess_ns -=
        m->spinning.preempts ? 0 : m->pace.excess_ns / 4; /* Time to come to an end. */
    m->spinning.preempts = true;
    call_uses(t, "a long loop without calls");
    sim_uses_real_clock(m->env);
    return true;
}

/* A loop may hold a lock in some places of its lap, or ignore a signal there. So the thread moves
 * to another place from time to time, ever more rarely. Returns when it next does. */
static uint64_t move_on(struct thread *t)
{
    struct spinner *spinner = t->spinner;
    if (now_ns(t->machine) >= spinner->moves_ns) {
        spin_park(&t->guest, &spinner->spin,
                  sim_random_u32(t->machine->env) % spinner->spin.lap_steps);
        spinner->rest_ns += spinner->rest_ns / 4 + TURN_NS;
        spinner->moves_ns = now_ns(t->machine) + spinner->rest_ns;
        t->machine->changed = true;
    }
    return spinner->moves_ns;
}

bool spinner_park(struct thread *t, uint32_t look)
{
    struct machine *m = t->machine;
    struct spinner spinner = {.earliest_ns = now_ns(m) + TURN_NS};
    struct spin *spin = &spinner.spin;
    if (!must_preempt(t, look)) {
        if (!spin_find(&t->guest, look_steps(m, look), spin)) {
            m->spinning.pages |= UINT64_C(1) << sim_mix64(spin->last_page) % 64;
            return false;
        }
        call_uses(t, "%s", spin->counts ? "a spinning loop with a counter" : "a spinning loop");
        spinner.earliest_ns = now_ns(m) + (SIM_US << sim_min(t->spins++, 12));
        m->spinning.lap_steps = spin->lap_steps;
    }
    if (m->thread_count == 1 && !m->alarms) {
        notice_failure(m, t->process->program,
                       "spins for ever: its only thread, %d (%s), is in an endless loop", t->id,
                       t->name);
    }
    if (now_ns(m) - m->spinning.seen_ns > BREAK_NS) {
        m->spinning.since_ns = now_ns(m);
    }
    t->spinner = memcpy(disk_alloc(sizeof spinner), &spinner, sizeof spinner);
    t->has_spun = true;
    if (spin->lap_steps) {
        (void)move_on(t);
    }
    return true;
}

static bool has_signal(struct thread *t)
{
    const uint64_t pending = t->pending.set | t->process->pending.set;
    return pending && pending & ~guest_signal_mask(&t->guest);
}

uint64_t spinner_wake(struct thread *t)
{
    struct machine *m = t->machine;
    const struct spin *spin = &t->spinner->spin;
    const uint64_t limit_ns = m->spinning.since_ns + SPINNING_S_MAX * SIM_S;
    m->spinning.seen_ns = now_ns(m);
    if (now_ns(m) >= limit_ns) {
        notice_limit(
            m, t->process->program,
            "has spun for %d s of virtual time; thread %d (%s) is probably in an endless loop",
            SPINNING_S_MAX, t->id, t->name);
    }
    if (now_ns(m) < t->spinner->earliest_ns) {
        return t->spinner->earliest_ns;
    }
    if (spin->lap_steps && !has_signal(t) && !spin_memory_changed(&t->guest, spin)) {
        return sim_min(move_on(t), limit_ns);
    }
    free(t->spinner);
    t->spinner = NULL;
    rseq_interrupt(t);
    guest_watch_hurry();
    return SIM_NEVER;
}

static bool transfers(long call)
{
    return call == SYS_read || call == SYS_write || (call >= SYS_pread64 && call <= SYS_writev) ||
           (call >= SYS_sendto && call <= SYS_recvmsg);
}

void spinner_called(struct thread *t)
{
    t->machine->pace.works |= transfers(t->call);
    if (t->has_spun && transfers(t->call)) {
        t->machine->spinning.preempts = false;
        t->machine->spinning.since_ns = now_ns(t->machine);
    }
    if (t->spins > POLLS_MAX) {
        notice_limit(t->machine, t->process->program,
                     "has only yielded or read the clock for 5 min of virtual time; thread %d (%s) "
                     "is probably in an endless loop",
                     t->id, t->name);
    }
}
