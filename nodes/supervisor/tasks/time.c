/* Clocks and sleeps. Most readings of a clock never get here: the vDSO answers them. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/resource.h>
#include <sys/times.h>
#include <sys/timex.h>
#include <time.h>

#define SLACK_NS (100 * SIM_US) /* A timeout is late by up to this: twice Linux's timer slack. */
/* Go's monitor thread would poll every 20 us, which triples the calls of a busy server. */
#define SLEEP_NS_MIN SIM_MS
#define CLOCK_ERROR_US 1000
#define CLOCK_TOLERANCE (500 << 16) /* 500 ppm. */
#define TIME_NS_MAX (UINT64_C(1) << 62)

bool time_get(const struct thread *t, uint64_t address, uint64_t *ns)
{
    struct timespec time;
    if (!get(t, address, &time, sizeof time) || time.tv_sec < 0 || time.tv_nsec < 0 ||
        time.tv_nsec >= (long)SIM_S) {
        return false;
    }
    *ns = sim_min((uint64_t)time.tv_sec, TIME_NS_MAX / SIM_S) * SIM_S + (uint64_t)time.tv_nsec;
    return true;
}

long time_put(const struct thread *t, uint64_t address, uint64_t ns)
{
    const struct timespec time = {(time_t)(ns / SIM_S), (long)(ns % SIM_S)};
    return put(t, address, &time, sizeof time);
}

bool time_is_wall(int clock)
{
    return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
           clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

uint64_t time_absolute(const struct machine *m, uint64_t ns, bool wall)
{
    const uint64_t gap_ns = wall ? m->shared.page->wall_gap_ns : 0;
    return ns > gap_ns ? ns - gap_ns : 0;
}

void time_set_deadline(struct thread *t, uint64_t deadline_ns)
{
    const bool waits = deadline_ns > now_ns(t->machine);
    t->deadline_ns =
        sim_add_sat(deadline_ns, waits ? sim_random_between(t->machine->env, 0, SLACK_NS) : 0);
}

/* A thread that only reads the clock or yields waits for something: each round costs it more. */
static uint64_t spin_ns(struct thread *t)
{
    return SIM_US << sim_min(t->spins++, 10);
}

static uint64_t wall_ns(const struct machine *m)
{
    return now_ns(m) + m->shared.page->wall_gap_ns;
}

/* A clock of cpu time is negative: the complement of its owner's id, and then these bits. */
#define CPU_CLOCK_STEP 8
#define CPU_CLOCK_OF_THREAD 4
#define CPU_CLOCK_KIND 3 /* Both bits: a device's clock. */
#define NO_CLOCK 10

int time_resolve(const struct thread *t, int clock)
{
    const bool is_own =
        clock < 0 && ~clock / CPU_CLOCK_STEP == 0 && (clock & CPU_CLOCK_KIND) != CPU_CLOCK_KIND;
    if (clock == CLOCK_THREAD_CPUTIME_ID || (is_own && clock & CPU_CLOCK_OF_THREAD)) {
        return ~t->id * CPU_CLOCK_STEP + CPU_CLOCK_OF_THREAD;
    }
    return clock == CLOCK_PROCESS_CPUTIME_ID || is_own ? ~t->process->id * CPU_CLOCK_STEP : clock;
}

bool time_read(const struct machine *m, int clock, uint64_t *ns)
{
    if (clock >= 0) {
        *ns = time_is_wall(clock) ? wall_ns(m) : now_ns(m);
        return clock <= CLOCK_TAI && clock != NO_CLOCK;
    }
    const int id = ~clock / CPU_CLOCK_STEP;
    const struct thread *t = clock & CPU_CLOCK_OF_THREAD ? thread_find(m, id) : NULL;
    const struct process *process = clock & CPU_CLOCK_OF_THREAD ? NULL : process_find(m, id);
    *ns = t ? t->cpu_ns : process ? process->cpu_ns : 0;
    return (t || process) && (clock & CPU_CLOCK_KIND) != CPU_CLOCK_KIND;
}

static bool read_first_clock(const struct thread *t, uint64_t *ns)
{
    return time_read(t->machine, time_resolve(t, int_argument(t, 0)), ns);
}

static long on_clock_gettime(struct thread *t)
{
    struct guest_page *page = t->machine->shared.page;
    uint64_t ns = page->reads_left < 0 ? spin_ns(t) : 0;
    page->now_ns += ns;
    t->cpu_ns += ns;
    t->process->cpu_ns += ns;
    return read_first_clock(t, &ns) ? time_put(t, t->arguments[1], ns) : -EINVAL;
}

static long on_clock_getres(struct thread *t)
{
    uint64_t ns;
    return read_first_clock(t, &ns) ? time_put(t, t->arguments[1], 1) : -EINVAL;
}

static long on_set_clock(struct thread *t)
{
    return t->call == SYS_clock_settime && int_argument(t, 0) != CLOCK_REALTIME ? -EINVAL : -EPERM;
}

/* The clock is said to be synchronised: a daemon need not know of a fault. */
static long on_adjtimex(struct thread *t)
{
    const bool names_clock = t->call == SYS_clock_adjtime;
    struct timex state;
    if (!get(t, t->arguments[names_clock], &state, sizeof state)) {
        return -EFAULT;
    }
    if (names_clock && int_argument(t, 0) != CLOCK_REALTIME) {
        return -EOPNOTSUPP;
    }
    if (state.modes && state.modes != ADJ_OFFSET_SS_READ) {
        call_uses(t, "adjusting the clock");
        return -EPERM;
    }
    memset(&state, 0, sizeof state);
    state.status = STA_PLL;
    state.maxerror = state.esterror = CLOCK_ERROR_US;
    state.precision = 1;
    state.tolerance = CLOCK_TOLERANCE;
    state.tick = TICK_OF_USERS_NS / SIM_US;
    state.time = time_as_timeval(wall_ns(t->machine));
    return put(t, t->arguments[names_clock], &state, sizeof state);
}

struct timeval time_as_timeval(uint64_t ns)
{
    return (struct timeval){(time_t)(ns / SIM_S), (long)(ns % SIM_S / SIM_US)};
}

static long on_gettimeofday(struct thread *t)
{
    const struct timeval time = time_as_timeval(wall_ns(t->machine));
    (void)put(t, t->arguments[1], &(uint64_t){0}, 8);
    return put(t, t->arguments[0], &time, sizeof time);
}

static long on_time(struct thread *t)
{
    const long seconds = (long)(wall_ns(t->machine) / SIM_S);
    (void)put(t, t->arguments[0], &seconds, sizeof seconds);
    return seconds;
}

static long on_times(struct thread *t)
{
    const struct tms times = {.tms_utime = (clock_t)(t->process->cpu_ns / TICK_OF_USERS_NS),
                              .tms_cutime =
                                  (clock_t)(t->process->children_cpu_ns / TICK_OF_USERS_NS)};
    return put(t, t->arguments[0], &times, sizeof times)
               ? -EFAULT
               : (long)(now_ns(t->machine) / TICK_OF_USERS_NS);
}

long time_put_usage(const struct thread *t, uint64_t address, uint64_t cpu_ns)
{
    const struct rusage usage = {.ru_utime = time_as_timeval(cpu_ns),
                                 .ru_maxrss = cpu_ns ? RESIDENT_KIB : 0};
    return put(t, address, &usage, sizeof usage);
}

static long on_getrusage(struct thread *t)
{
    const int who = int_argument(t, 0);
    if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD) {
        return -EINVAL;
    }
    return time_put_usage(t, t->arguments[1],
                          who == RUSAGE_SELF     ? t->process->cpu_ns
                          : who == RUSAGE_THREAD ? t->cpu_ns
                                                 : t->process->children_cpu_ns);
}

static long on_sleep(struct thread *t)
{
    const bool plain = t->call == SYS_nanosleep;
    uint64_t ns;
    if (t->again) {
        return 0;
    }
    if ((!plain && !read_first_clock(t, &ns)) || !time_get(t, t->arguments[plain ? 0 : 2], &ns)) {
        return -EINVAL;
    }
    if (!plain && time_resolve(t, int_argument(t, 0)) < 0) {
        call_uses(t, "a sleep on cpu time");
        return -EOPNOTSUPP;
    }
    if (!plain && t->arguments[1] & TIMER_ABSTIME) {
        t->on_wall_clock = time_is_wall(int_argument(t, 0));
        time_set_deadline(t, time_absolute(t->machine, ns, t->on_wall_clock));
    } else {
        t->remaining_at = t->arguments[plain ? 1 : 3];
        time_set_deadline(t, now_ns(t->machine) + (ns < SLEEP_NS_MIN ? SLEEP_NS_MIN : ns));
    }
    return call_wait(t, WAIT_TIME);
}

static long on_sched_yield(struct thread *t)
{
    if (t->again) {
        return 0;
    }
    t->deadline_ns = now_ns(t->machine) + spin_ns(t);
    return call_wait(t, WAIT_TIME);
}

const struct call time_calls[] = {
    {on_clock_gettime, CALLS(SYS_clock_gettime)},
    {on_clock_getres, CALLS(SYS_clock_getres)},
    {on_gettimeofday, CALLS(SYS_gettimeofday)},
    {on_time, CALLS(SYS_time)},
    {on_adjtimex, CALLS(SYS_adjtimex, SYS_clock_adjtime)},
    {on_set_clock, CALLS(SYS_clock_settime, SYS_settimeofday)},
    {on_times, CALLS(SYS_times)},
    {on_getrusage, CALLS(SYS_getrusage)},
    {on_sleep, CALLS(SYS_nanosleep, SYS_clock_nanosleep)},
    {on_sched_yield, CALLS(SYS_sched_yield)},
    {0},
};
