/* What the supervisor knows of the real machine: its cores, and the cpu time and memory of guests.
 * None of it changes a run, except to end one that exceeds a limit. */
#include "nodes/supervisor/guest/guest.h"

#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BEAT_NS 10000000
#define TICK_BEATS 20
#define TICK_NS (BEAT_NS * TICK_BEATS)
#define HURRIED_NS 250000
#define HURRIED_BEATS 8
#define TICK_SIGNAL (SIGRTMIN + 1)

static struct {
    unsigned machines;
    timer_t timer;
    cpu_set_t allowed;
    int core;
    uint64_t looked_at;                   /* The tick at which `idle` was read. */
    unsigned long long idle[CPU_SETSIZE]; /* Of each core, in hundredths of a second. */
} watch;
static volatile sig_atomic_t beats;
static volatile sig_atomic_t hurried_beats;

static void set_next_beat(long ns)
{
    (void)timer_settime(watch.timer, 0, &(struct itimerspec){{0, BEAT_NS}, {0, ns}}, NULL);
}

void guest_watch_hurry(void)
{
    hurried_beats = HURRIED_BEATS;
    set_next_beat(HURRIED_NS);
}

static void on_tick(int number)
{
    beats++;
    if (hurried_beats > 0) {
        hurried_beats--;
        set_next_beat(HURRIED_NS);
    }
    guest_end_wait();
}

static void on_stop(int number)
{
    guest_end_wait();
}

static void mask_signal(int how, int number)
{
    sigset_t set;
    (void)sigemptyset(&set);
    (void)sigaddset(&set, number);
    (void)sigprocmask(how, &set, NULL);
}

/* The supervisor and its guests take turns, which is much faster on one core than on two. */
static void bind_to(int core)
{
    cpu_set_t set;
    CPU_ZERO(&set);
    CPU_SET(core, &set);
    (void)sched_setaffinity(0, sizeof set, &set);
    watch.core = core;
}

/* Two supervisors may have chosen the same core, so each now and then moves to an idle one. The
 * moment is random, so that they do not move together. */
static void look_for_idle_core(void)
{
    FILE *file = fopen("/proc/stat", "re");
    char line[256];
    int best = watch.core;
    unsigned long long most = TICK_NS / 20000000; /* Half of a tick. */
    while (file && fgets(line, sizeof line, file) && strncmp(line, "cpu", 3) == 0) {
        char *at = line + 3;
        const unsigned long core = *at == ' ' ? CPU_SETSIZE : strtoul(at, &at, 10);
        unsigned long long idle = 0;
        for (int column = 0; column < 4; column++) {
            idle = strtoull(at, &at, 10);
        }
        if (core < CPU_SETSIZE && CPU_ISSET(core, &watch.allowed)) {
            if (idle - watch.idle[core] > most && watch.idle[core] > 0) {
                most = idle - watch.idle[core];
                best = (int)core;
            }
            watch.idle[core] = idle;
        }
    }
    if (file) {
        (void)fclose(file);
    }
    struct timespec now = {0, 0};
    (void)syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    if (best != watch.core && now.tv_nsec / 1000 % 4 == 0) {
        bind_to(best);
    }
}

void guest_watch_open(void)
{
    if (watch.machines++ > 0) {
        return;
    }
    struct rlimit files; /* Each file of a guest is a descriptor of the supervisor. */
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &files);
    }
    (void)sched_getaffinity(0, sizeof watch.allowed, &watch.allowed);
    const int core = sched_getcpu();
    bind_to(core < 0 ? 0 : core);
    memset(watch.idle, 0, sizeof watch.idle);

    const struct sigaction stops = {.sa_handler = on_stop, .sa_flags = SA_RESTART};
    (void)sigaction(SIGCHLD, &stops, NULL);
    mask_signal(SIG_UNBLOCK, SIGCHLD);

    mask_signal(SIG_BLOCK, TICK_SIGNAL);
    (void)sigaction(TICK_SIGNAL, &(struct sigaction){.sa_handler = on_tick}, NULL);
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = TICK_SIGNAL};
    (void)timer_create(CLOCK_MONOTONIC, &event, &watch.timer);
    set_next_beat(BEAT_NS);
}

void guest_watch_close(void)
{
    if (--watch.machines == 0) {
        (void)timer_delete(watch.timer);
        (void)signal(SIGCHLD, SIG_DFL);
        guest_unshare_traps();
        (void)sched_setaffinity(0, sizeof watch.allowed, &watch.allowed);
    }
}

void guest_watch_begin(void)
{
    if (watch.looked_at != guest_ticks()) {
        watch.looked_at = guest_ticks();
        look_for_idle_core();
    }
    guest_share_traps();
    mask_signal(SIG_UNBLOCK, TICK_SIGNAL);
}

void guest_watch_end(void)
{
    mask_signal(SIG_BLOCK, TICK_SIGNAL);
}

uint64_t guest_ticks(void)
{
    return guest_beats() / TICK_BEATS;
}

uint64_t guest_beats(void)
{
    return (uint64_t)beats;
}

int guest_core(void)
{
    return watch.core;
}

uint64_t guest_cpu_ns(const struct guest *guest)
{
    clockid_t clock;
    struct timespec used = {0, 0};
    if (clock_getcpuclockid(guest->process, &clock) == 0) {
        (void)syscall(SYS_clock_gettime, clock, &used);
    }
    return (uint64_t)used.tv_sec * 1000000000 + (uint64_t)used.tv_nsec;
}

uint64_t guest_memory_bytes(const struct guest *guest)
{
    char text[128];
    (void)snprintf(text, sizeof text, "/proc/%d/statm", (int)guest->id);
    FILE *file = fopen(text, "re");
    const char *second = file && fgets(text, sizeof text, file) ? strchr(text, ' ') : NULL;
    if (file) {
        (void)fclose(file);
    }
    if (!second || text[0] == '0') {
        return 0;
    }
    return (strtoull(second, NULL, 10) + 1) * PAGE_SIZE;
}
