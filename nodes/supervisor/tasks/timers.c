/* Timers that ring by themselves: timerfd, POSIX timers, setitimer and alarm. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>

#define TIMERS_MAX 4096 /* Of a process. */

/* Counts expirations: of a timerfd, a POSIX timer or an interval timer. */
struct alarm {
    struct alarm *next; /* Of the machine's. */
    int id;             /* An interval timer has the complement of its kind. */
    int clock;
    int deadline_clock; /* A span of time does not follow the steps of the wall clock. */
    uint64_t deadline_ns;
    uint64_t interval_ns;
    uint64_t expirations;
    struct file *file;       /* Becomes readable; or */
    struct process *process; /* gets `signal`. */
    siginfo_t signal;
    int thread_id; /* 0: any. */
    int overruns;  /* Of the signal that was last delivered. */
};

static uint64_t clock_ns(const struct machine *m, const struct alarm *alarm)
{
    uint64_t ns;
    return time_read(m, alarm->deadline_clock, &ns) ? ns : 0;
}

static void add_alarm(struct machine *m, struct alarm *alarm, int clock)
{
    alarm->next = m->alarms;
    alarm->deadline_ns = SIM_NEVER;
    alarm->clock = clock;
    m->alarms = alarm;
}

static void unlink_alarm(struct machine *m, const struct alarm *alarm)
{
    struct alarm **link = &m->alarms;
    while (*link != alarm) {
        link = &(*link)->next;
    }
    *link = alarm->next;
}

void alarms_forget(struct machine *m, const struct process *process)
{
    for (struct alarm *alarm = m->alarms, *next; alarm; alarm = next) {
        next = alarm->next;
        if (alarm->process == process &&
            (!process->first || alarm->id >= 0)) { /* execve keeps some. */
            unlink_alarm(m, alarm);
            free(alarm);
        }
    }
}

static void ring(struct machine *m, struct alarm *alarm)
{
    const uint64_t late_ns = clock_ns(m, alarm) - alarm->deadline_ns;
    const uint64_t count = 1 + (alarm->interval_ns ? late_ns / alarm->interval_ns : 0);
    alarm->expirations += count;
    alarm->deadline_ns =
        alarm->interval_ns ? alarm->deadline_ns + count * alarm->interval_ns : SIM_NEVER;
    if (alarm->file) {
        file_announce(m, alarm->file, true, false);
    } else if (alarm->signal.si_signo) {
        siginfo_t signal = alarm->signal;
        struct thread *receiver = thread_find(m, alarm->thread_id);
        signal.si_overrun = alarm->id < 0 ? 0 : (int)sim_min(count - 1, INT_MAX);
        if (receiver || !alarm->thread_id) {
            signal_send(m, alarm->process, receiver, &signal);
        }
    }
}

static uint64_t left_ns(const struct machine *m, const struct alarm *alarm)
{
    const uint64_t ns = clock_ns(m, alarm);
    return alarm->deadline_ns == SIM_NEVER ? 0
           : alarm->deadline_ns > ns       ? alarm->deadline_ns - ns
                                           : 1;
}

uint64_t alarms_ring(struct machine *m)
{
    uint64_t next_ns = SIM_NEVER;
    for (struct alarm *alarm = m->alarms; alarm;) {
        if (alarm->deadline_ns <= clock_ns(m, alarm)) {
            ring(m, alarm);
            alarm = m->alarms; /* The signal may have ended a process, with its alarms. */
            continue;
        }
        if (alarm->deadline_ns != SIM_NEVER &&
            alarm->clock >= 0) { /* Cpu time passes only in calls. */
            next_ns = sim_min(next_ns, now_ns(m) + left_ns(m, alarm));
        }
        alarm = alarm->next;
    }
    terminals_settle(m);
    return next_ns;
}

static void set_alarm(struct machine *m, struct alarm *alarm, uint64_t value_ns,
                      uint64_t interval_ns, bool absolute)
{
    alarm->deadline_clock = absolute || alarm->clock < 0 ? alarm->clock : CLOCK_MONOTONIC;
    alarm->interval_ns = value_ns || alarm->file ? interval_ns : 0;
    alarm->expirations = 0;
    alarm->overruns = 0;
    alarm->deadline_ns = value_ns == 0 ? SIM_NEVER : value_ns + (absolute ? 0 : clock_ns(m, alarm));
}

/* Both take and give a struct itimerspec. */
static long get_time(struct thread *t, const struct alarm *alarm, uint64_t address)
{
    (void)time_put(t, address, alarm->interval_ns);
    return address ? time_put(t, address + 16, left_ns(t->machine, alarm)) : 0;
}

static long set_time(struct thread *t, struct alarm *alarm)
{
    uint64_t interval_ns;
    uint64_t value_ns;
    if (!time_get(t, t->arguments[2], &interval_ns) ||
        !time_get(t, t->arguments[2] + 16, &value_ns)) {
        return -EINVAL;
    }
    if (alarm->file && t->arguments[1] & TFD_TIMER_CANCEL_ON_SET) {
        call_uses(t, "TFD_TIMER_CANCEL_ON_SET");
    }
    const long error = get_time(t, alarm, t->arguments[3]);
    set_alarm(t->machine, alarm, value_ns, interval_ns, t->arguments[1] & TIMER_ABSTIME);
    return error;
}

/* ---- timerfd ------------------------------------------------------------------------------- */

struct timer_file {
    struct file file;
    struct alarm alarm;
};

static long read_timer(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct alarm *alarm = &((struct timer_file *)file)->alarm;
    const uint64_t count = alarm->expirations;
    if (transfer->size_bytes < sizeof count) {
        return -EINVAL;
    }
    alarm->expirations = 0;
    return count ? transfer_give(t, transfer, &count, sizeof count)
                 : call_wait_for(t, file, POLLIN, 0);
}

static uint32_t timer_events(const struct file *file)
{
    return ((const struct timer_file *)file)->alarm.expirations ? POLLIN : 0;
}

static void close_timer(struct machine *m, struct file *file)
{
    unlink_alarm(m, &((struct timer_file *)file)->alarm);
}

static const struct file_type timer_type = {
    .read = read_timer, .events = timer_events, .close = close_timer};

static long on_timerfd_create(struct thread *t)
{
    const int flags = int_argument(t, 1);
    const int clock = int_argument(t, 0);
    if (clock == CLOCK_REALTIME_ALARM || clock == CLOCK_BOOTTIME_ALARM) {
        return -EPERM;
    }
    if (flags & ~(O_CLOEXEC | O_NONBLOCK) ||
        (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME)) {
        return -EINVAL;
    }
    struct timer_file *timer = file_new(t->machine, &timer_type, sizeof *timer, flags | O_RDWR);
    add_alarm(t->machine, &timer->alarm, clock);
    timer->alarm.file = &timer->file;
    return descriptor_add(t, &timer->file, 0, flags & O_CLOEXEC);
}

static long on_timerfd_time(struct thread *t)
{
    struct file *file = first_file(t);
    if (!file || file->type != &timer_type) {
        return file ? -EINVAL : -EBADF;
    }
    struct alarm *alarm = &((struct timer_file *)file)->alarm;
    return t->call == SYS_timerfd_settime ? set_time(t, alarm)
                                          : get_time(t, alarm, t->arguments[1]);
}

/* ---- Timers that send signals ---------------------------------------------------------------- */

static struct alarm *find_timer(const struct thread *t, int id)
{
    struct alarm *alarm = t->machine->alarms;
    while (alarm && (alarm->process != t->process || alarm->id != id)) {
        alarm = alarm->next;
    }
    return alarm;
}

void alarms_note_delivery(const struct thread *t, const siginfo_t *info)
{
    struct alarm *alarm = info->si_code == SI_TIMER ? find_timer(t, info->si_timerid) : NULL;
    if (alarm) {
        alarm->overruns = info->si_overrun;
    }
}

static uint32_t timer_count(const struct thread *t)
{
    uint32_t count = 0;
    for (const struct alarm *alarm = t->machine->alarms; alarm; alarm = alarm->next) {
        count += alarm->process == t->process;
    }
    return count;
}

static struct alarm *new_timer(struct thread *t, int id, int clock)
{
    struct alarm *alarm = disk_alloc(sizeof *alarm);
    add_alarm(t->machine, alarm, clock);
    alarm->process = t->process;
    alarm->id = id;
    return alarm;
}

static long on_timer_create(struct thread *t)
{
    struct sigevent event = {.sigev_value.sival_int = t->process->timer_ids,
                             .sigev_signo = SIGALRM};
    if (t->arguments[1] && !get(t, t->arguments[1], &event, sizeof event)) {
        return -EFAULT;
    }
    if (event.sigev_notify != SIGEV_NONE &&
        (event.sigev_signo < 1 || event.sigev_signo > SIGNALS)) {
        return -EINVAL;
    }
    const int clock = time_resolve(t, int_argument(t, 0));
    const struct thread *receiver =
        event.sigev_notify == SIGEV_THREAD_ID ? thread_find(t->machine, event._sigev_un._tid) : t;
    if (!time_read(t->machine, clock, &(uint64_t){0}) || !receiver ||
        receiver->process != t->process) {
        return -EINVAL;
    }
    if (timer_count(t) >= TIMERS_MAX) {
        return -EAGAIN;
    }
    const int id = t->process->timer_ids++;
    struct alarm *alarm = new_timer(t, id, clock);
    alarm->signal.si_code = SI_TIMER;
    alarm->signal.si_timerid = id;
    alarm->signal.si_signo = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
    alarm->signal.si_value = event.sigev_value;
    alarm->thread_id = event.sigev_notify == SIGEV_THREAD_ID ? event._sigev_un._tid : 0;
    return put(t, t->arguments[2], &id, sizeof id);
}

static long on_timer(struct thread *t)
{
    struct alarm *alarm = int_argument(t, 0) < 0 ? NULL : find_timer(t, int_argument(t, 0));
    if (!alarm) {
        return -EINVAL;
    }
    if (t->call == SYS_timer_delete) {
        unlink_alarm(t->machine, alarm);
        free(alarm);
        return 0;
    }
    return t->call == SYS_timer_settime   ? set_time(t, alarm)
           : t->call == SYS_timer_gettime ? get_time(t, alarm, t->arguments[1])
                                          : alarm->overruns;
}

static struct alarm *interval_timer(struct thread *t, int kind)
{
    static const int signals[] = {SIGALRM, SIGVTALRM, SIGPROF};
    struct alarm *alarm = find_timer(t, ~kind);
    if (!alarm) {
        alarm = new_timer(
            t, ~kind,
            time_resolve(t, kind == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID));
        alarm->signal = signal_from(NULL, signals[kind], SI_KERNEL);
    }
    return alarm;
}

static bool as_ns(struct timeval time, uint64_t *ns)
{
    *ns = sim_min((uint64_t)time.tv_sec, UINT32_MAX) * SIM_S + (uint64_t)time.tv_usec * SIM_US;
    return time.tv_sec >= 0 && (uint64_t)time.tv_usec < SIM_S / SIM_US;
}

static long on_itimer(struct thread *t)
{
    const bool sets = t->call == SYS_setitimer;
    struct itimerval new = {0};
    uint64_t value_ns;
    uint64_t interval_ns;
    if (sets && t->arguments[1] && !get(t, t->arguments[1], &new, sizeof new)) {
        return -EFAULT;
    }
    if ((uint32_t)t->arguments[0] > ITIMER_PROF || !as_ns(new.it_value, &value_ns) ||
        !as_ns(new.it_interval, &interval_ns)) {
        return -EINVAL;
    }
    struct alarm *alarm = interval_timer(t, int_argument(t, 0));
    const struct itimerval old = {time_as_timeval(alarm->interval_ns),
                                  time_as_timeval(left_ns(t->machine, alarm))};
    if (sets) {
        set_alarm(t->machine, alarm, value_ns, interval_ns, false);
    }
    return put(t, t->arguments[sets ? 2 : 1], &old, sizeof old);
}

static long on_alarm(struct thread *t)
{
    struct alarm *alarm = interval_timer(t, ITIMER_REAL);
    const uint64_t old_ns = left_ns(t->machine, alarm);
    set_alarm(t->machine, alarm, (uint32_t)t->arguments[0] * SIM_S, 0, false);
    return (long)sim_max((old_ns + SIM_S / 2) / SIM_S, old_ns > 0);
}

const struct call timer_calls[] = {
    {on_timerfd_create, CALLS(SYS_timerfd_create)},
    {on_timerfd_time, CALLS(SYS_timerfd_settime, SYS_timerfd_gettime)},
    {on_timer_create, CALLS(SYS_timer_create)},
    {on_timer, CALLS(SYS_timer_settime, SYS_timer_gettime, SYS_timer_getoverrun, SYS_timer_delete)},
    {on_itimer, CALLS(SYS_setitimer, SYS_getitimer)},
    {on_alarm, CALLS(SYS_alarm)},
    {0},
};
