/* Timers that ring by themselves: timerfd, POSIX timers, setitimer and alarm. Timers of cpu time
 * never ring, because computing takes no virtual time. */
#include "nodes/supervisor/kernel.h"

#include <sys/time.h>
#include <time.h>

#define INTERVAL_TIMER (-1) /* As a POSIX timer's id. */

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
        if (alarm->process == process) {
            unlink_alarm(m, alarm);
            free(alarm);
        }
    }
}

static void ring(struct machine *m, struct alarm *alarm)
{
    const uint64_t late_ns = now_ns(m) - alarm->deadline_ns;
    const uint64_t count = 1 + (alarm->interval_ns ? late_ns / alarm->interval_ns : 0);
    alarm->expirations += count;
    alarm->deadline_ns =
        alarm->interval_ns ? alarm->deadline_ns + count * alarm->interval_ns : SIM_NEVER;
    if (alarm->file) {
        file_announce(m, alarm->file, true, false);
    } else if (alarm->signal.si_signo) {
        const siginfo_t signal = alarm->signal;
        signal_send(m, alarm->process, thread_find(m, alarm->thread_id), &signal);
    }
}

uint64_t alarms_ring(struct machine *m)
{
    uint64_t next_ns = SIM_NEVER;
    for (struct alarm *alarm = m->alarms; alarm;) {
        if (alarm->deadline_ns <= now_ns(m)) {
            ring(m, alarm);
            alarm = m->alarms; /* The signal may have ended a process, with its alarms. */
        } else {
            next_ns = sim_min(next_ns, alarm->deadline_ns);
            alarm = alarm->next;
        }
    }
    return next_ns;
}

static uint64_t left_ns(const struct machine *m, const struct alarm *alarm)
{
    return alarm->deadline_ns == SIM_NEVER  ? 0
           : alarm->deadline_ns > now_ns(m) ? alarm->deadline_ns - now_ns(m)
                                            : 1;
}

static void set_alarm(struct machine *m, struct alarm *alarm, uint64_t value_ns,
                      uint64_t interval_ns, bool absolute)
{
    const bool of_cpu = alarm->clock < 0 || alarm->clock == CLOCK_PROCESS_CPUTIME_ID ||
                        alarm->clock == CLOCK_THREAD_CPUTIME_ID;
    alarm->interval_ns = interval_ns;
    alarm->expirations = 0;
    alarm->deadline_ns = value_ns == 0 || of_cpu ? SIM_NEVER
                         : absolute ? time_absolute(m, value_ns, time_is_wall(alarm->clock))
                                    : now_ns(m) + value_ns;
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
    struct timer_file *timer = file_new(t->machine, &timer_type, sizeof *timer, flags | O_RDWR);
    add_alarm(t->machine, &timer->alarm, int_argument(t, 0));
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
    while (alarm && (alarm->process != t->process || alarm->signal.si_timerid != id)) {
        alarm = alarm->next;
    }
    return alarm;
}

static struct alarm *new_timer(struct thread *t, int id, int clock)
{
    struct alarm *alarm = disk_alloc(sizeof *alarm);
    add_alarm(t->machine, alarm, clock);
    alarm->process = t->process;
    alarm->signal.si_signo = SIGALRM;
    alarm->signal.si_code = SI_TIMER;
    alarm->signal.si_timerid = id;
    return alarm;
}

static long on_timer_create(struct thread *t)
{
    struct sigevent event = {.sigev_signo = SIGALRM};
    if (t->arguments[1] && !get(t, t->arguments[1], &event, sizeof event)) {
        return -EFAULT;
    }
    if (event.sigev_notify != SIGEV_NONE &&
        (event.sigev_signo < 1 || event.sigev_signo > SIGNALS)) {
        return -EINVAL;
    }
    const int id = t->process->timer_ids++;
    struct alarm *alarm = new_timer(t, id, int_argument(t, 0));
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
                                          : 0;
}

static struct alarm *interval_timer(struct thread *t)
{
    struct alarm *alarm = find_timer(t, INTERVAL_TIMER);
    return alarm ? alarm : new_timer(t, INTERVAL_TIMER, CLOCK_MONOTONIC);
}

static long on_itimer(struct thread *t)
{
    const bool sets = t->call == SYS_setitimer;
    struct alarm unused = {.deadline_ns = SIM_NEVER};
    struct alarm *alarm = int_argument(t, 0) == ITIMER_REAL ? interval_timer(t) : &unused;
    const uint64_t old_us[2] = {alarm->interval_ns / SIM_US, left_ns(t->machine, alarm) / SIM_US};
    const uint64_t old[4] = {old_us[0] / 1000000, old_us[0] % 1000000, old_us[1] / 1000000,
                             old_us[1] % 1000000};
    uint64_t new[4] = {0, 0, 0, 0};
    if (sets) {
        if (t->arguments[1] && !get(t, t->arguments[1], new, sizeof new)) {
            return -EFAULT;
        }
        set_alarm(t->machine, alarm, new[2] * SIM_S + new[3] * SIM_US,
                  new[0] * SIM_S + new[1] * SIM_US, false);
    }
    return put(t, t->arguments[sets ? 2 : 1], old, sizeof old);
}

static long on_alarm(struct thread *t)
{
    struct alarm *alarm = interval_timer(t);
    const uint64_t old_ns = left_ns(t->machine, alarm);
    set_alarm(t->machine, alarm, (uint32_t)t->arguments[0] * SIM_S, 0, false);
    return (long)((old_ns + SIM_S - 1) / SIM_S);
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
