/* Clocks and sleeps. Most readings of a clock never get here: the vDSO answers them. */
#include "nodes/supervisor/kernel.h"

#include <sys/resource.h>
#include <sys/times.h>
#include <time.h>

#define SLACK_NS (100 * SIM_US) /* A timeout is late by up to this: twice Linux's timer slack. */
/* Go's monitor thread would poll every 20 us, which triples the calls of a busy server. */
#define SLEEP_NS_MIN SIM_MS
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

static long on_clock_gettime(struct thread *t)
{
    struct machine *m = t->machine;
    const int clock = int_argument(t, 0);
    if (m->shared.page->reads_left < 0) {
        m->shared.page->now_ns += spin_ns(t);
    }
    if (clock > CLOCK_TAI) {
        return -EINVAL;
    }
    const bool of_thread = clock == CLOCK_THREAD_CPUTIME_ID || (clock < 0 && clock & 4);
    const bool of_process = clock == CLOCK_PROCESS_CPUTIME_ID || clock < 0;
    return time_put(t, t->arguments[1],
                    of_thread             ? t->cpu_ns
                    : of_process          ? t->process->cpu_ns
                    : time_is_wall(clock) ? wall_ns(m)
                                          : now_ns(m));
}

static long on_clock_getres(struct thread *t)
{
    return time_put(t, t->arguments[1], 1);
}

static struct timeval as_timeval(uint64_t ns)
{
    return (struct timeval){(time_t)(ns / SIM_S), (long)(ns % SIM_S / SIM_US)};
}

static long on_gettimeofday(struct thread *t)
{
    const struct timeval time = as_timeval(wall_ns(t->machine));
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
    const struct tms times = {.tms_utime = (clock_t)(t->process->cpu_ns / (10 * SIM_MS))};
    (void)put(t, t->arguments[0], &times, sizeof times);
    return (long)(now_ns(t->machine) / (10 * SIM_MS));
}

static long on_getrusage(struct thread *t)
{
    const struct rusage usage = {.ru_utime = as_timeval(t->process->cpu_ns)};
    return put(t, t->arguments[1], &usage, sizeof usage);
}

static long on_sleep(struct thread *t)
{
    const bool plain = t->call == SYS_nanosleep;
    uint64_t ns;
    if (t->again) {
        return 0;
    }
    if (!time_get(t, t->arguments[plain ? 0 : 2], &ns)) {
        return -EINVAL;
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
    {on_times, CALLS(SYS_times)},
    {on_getrusage, CALLS(SYS_getrusage)},
    {on_sleep, CALLS(SYS_nanosleep, SYS_clock_nanosleep)},
    {on_sched_yield, CALLS(SYS_sched_yield)},
    {0},
};
