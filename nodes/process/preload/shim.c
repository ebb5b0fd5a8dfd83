/* Preloaded into the processes of nodes: replaces the machine's clocks, sleeps, time-outs and
 * random bytes by those of the simulated world.
 *
 * A thread that would wait announces its deadline (page.h), and then waits without a time-out. When
 * every thread of the process waits, the simulator delivers the next message, or sets the clock to
 * the earliest deadline and sends PAGE_WAKE_SIGNAL to the thread that has it. It signals only
 * sleeping threads, so that no signal arrives between the announcement and the wait.
 *
 * Not supported are programs that make system calls without libc (Go), and the rarer ways to wait
 * for a time: timerfd, setitimer, timer_create, pthread_mutex_timedlock. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "nodes/process/preload/page.h"

#define SECOND UINT64_C(1000000000)

/* For a program that polls in a loop without ever waiting, time advances after IDLE_POLLS_MAX polls
 * that find nothing, and then again after every few. */
#define IDLE_POLLS_MAX 50
#define IDLE_POLLS_MORE 2
#define LOOKS_MAX 1000 /* The same for a program that reads the clock in a loop. */
#define NAP_NS UINT64_C(1000000)

/* The result of getpid(): larger than any process id of Linux, so that it never refers to another
 * process. */
#define PROCESS_NUMBER 4194305

#define THREAD static __thread __attribute__((tls_model("initial-exec")))
THREAD uint64_t looked_at_ns; /* The world's time when this thread last read a clock, */
THREAD uint32_t looks;        /* and how often it has done so since that time began. */
THREAD uint64_t told_ns;      /* The latest time returned to this thread. */
THREAD pthread_cond_t *volatile condition; /* The condition that it waits for with a time-out. */
THREAD volatile sig_atomic_t woken;        /* By PAGE_WAKE_SIGNAL. */
THREAD uint32_t idle_polls;

static struct page *page;
static long (*real_syscall)(long, ...);
static int (*real_cond_wait)(pthread_cond_t *, pthread_mutex_t *);
static int (*real_cond_broadcast)(pthread_cond_t *);
static int (*real_sem_wait)(sem_t *);
static int (*real_create)(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);
static pid_t (*real_fork)(void);
static int (*real_execve)(const char *, char *const[], char *const[]);
static int (*real_execvp)(const char *, char *const[]);
static int (*real_spawn)(pid_t *, const char *, const posix_spawn_file_actions_t *,
                         const posix_spawnattr_t *, char *const[], char *const[]);
static int (*real_spawnp)(pid_t *, const char *, const posix_spawn_file_actions_t *,
                          const posix_spawnattr_t *, char *const[], char *const[]);

/* ---- Set-up ----------------------------------------------------------------------------- */

static void on_wake(int number)
{
    (void)number;
    woken = 1;
    if (condition) { /* All other threads sleep, so none holds the condition's internal lock. */
        (void)real_cond_broadcast(condition);
    }
}

/* Find a function of libc in this version: for conditions dlsym() would return an old one. */
static void find(void *function, const char *name, const char *version)
{
    void *symbol = version ? dlvsym(RTLD_NEXT, name, version) : NULL;
    symbol = symbol ? symbol : dlsym(RTLD_NEXT, name);
    memcpy(function, &symbol, sizeof symbol);
}

static void remember(pid_t process)
{
    page->forks++;
    for (uint32_t i = 0; process > 0 && i < PAGE_FAMILY_MAX; i++) {
        int32_t none = 0;
        if (atomic_compare_exchange_strong(&page->family[i], &none, process) || none == process) {
            return;
        }
    }
}

static void count_process(void)
{
    const pid_t self = (pid_t)real_syscall(SYS_getpid);
    int32_t none = 0;
    if (!atomic_compare_exchange_strong(&page->process, &none, self) && none != self) {
        page->offspring++;
        remember(self);
    }
}

/* Constructors of other libraries may read the time before ours has run, so every function calls
 * this first. */
static void set_up(void)
{
    if (page) {
        return;
    }
    find(&real_syscall, "syscall", NULL);
    find(&real_cond_wait, "pthread_cond_wait", "GLIBC_2.3.2");
    find(&real_cond_broadcast, "pthread_cond_broadcast", "GLIBC_2.3.2");
    find(&real_sem_wait, "sem_wait", NULL);
    find(&real_create, "pthread_create", NULL);
    find(&real_fork, "fork", NULL);
    find(&real_execve, "execve", NULL);
    find(&real_execvp, "execvp", NULL);
    find(&real_spawn, "posix_spawn", "GLIBC_2.15");
    find(&real_spawnp, "posix_spawnp", "GLIBC_2.15");
    const char *file = getenv(PAGE_VARIABLE);
    const int fd = file ? open(file, O_RDWR | O_CLOEXEC) : -1;
    void *memory = mmap(NULL, sizeof *page, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (memory == MAP_FAILED) {
        static const char words[] = "fallacy: this process cannot connect to the simulator\n";
        (void)!write(STDERR_FILENO, words, sizeof words - 1);
        _exit(127);
    }
    (void)close(fd);
    page = memory;
    count_process();
    const struct sigaction action = {.sa_handler = on_wake}; /* Without SA_RESTART. */
    (void)sigaction(PAGE_WAKE_SIGNAL, &action, NULL);
    page->attached = 1;
}

__attribute__((constructor)) static void begin(void)
{
    set_up();
}

/* ---- Time ------------------------------------------------------------------------------- */

/* Time does not advance while the program computes, so that the number of its clock reads does not
 * matter. It advances only for a thread that reads the clock in a loop, because waiting for a later
 * time would never end otherwise. */
static uint64_t monotonic_ns(void)
{
    const uint64_t now = page->monotonic_ns;
    if (now != looked_at_ns) {
        looked_at_ns = now;
        looks = 0;
    }
    if (++looks > LOOKS_MAX) {
        told_ns += 1000;
    } else if (told_ns < now) {
        told_ns = now;
    }
    return told_ns;
}

static uint64_t after(uint64_t delay_ns)
{
    const uint64_t now = monotonic_ns();
    return delay_ns >= PAGE_NEVER - now ? PAGE_NEVER - 1 : now + delay_ns;
}

static uint64_t from_timespec(const struct timespec *t)
{
    return t->tv_sec < 0 ? 0 : (uint64_t)t->tv_sec * SECOND + (uint64_t)t->tv_nsec;
}

/* Convert a time of either clock to the monotonic clock. */
static uint64_t deadline_of(const struct timespec *t)
{
    const uint64_t at = from_timespec(t);
    const uint64_t wall = page->wall_ns;
    return at < PAGE_WALL_BEGIN / 2 ? at : at <= wall ? 0 : page->monotonic_ns + (at - wall);
}

int clock_gettime(clockid_t clock, struct timespec *t)
{
    set_up();
    uint64_t now = monotonic_ns();
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI) {
        now += page->wall_ns - page->monotonic_ns;
    }
    *t = (struct timespec){.tv_sec = (time_t)(now / SECOND), .tv_nsec = (long)(now % SECOND)};
    return 0;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone)
{
    (void)zone;
    struct timespec now;
    (void)clock_gettime(CLOCK_REALTIME, &now);
    *t = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *t)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_REALTIME, &now);
    if (t) {
        *t = now.tv_sec;
    }
    return now.tv_sec;
}

clock_t clock(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * CLOCKS_PER_SEC + now.tv_nsec / (1000000000 / CLOCKS_PER_SEC);
}

/* ---- Waiting ---------------------------------------------------------------------------- */

/* Announce a wait; PAGE_NEVER: without a deadline. Returns the row for end_wait(). */
static struct page_wait *begin_wait(uint64_t deadline)
{
    struct page_wait *wait = NULL;
    const int32_t thread = (int32_t)real_syscall(SYS_gettid);
    for (uint32_t i = 0; deadline != PAGE_NEVER && !wait && i < PAGE_WAITS_MAX; i++) {
        int32_t none = 0;
        if (atomic_compare_exchange_strong(&page->waits[i].thread, &none, thread)) {
            wait = &page->waits[i];
            wait->deadline = deadline;
        }
    }
    idle_polls = 0;
    woken = 0;
    page->notices++;
    (void)real_syscall(SYS_futex, &page->notices, FUTEX_WAKE, 1, NULL, NULL, 0);
    return wait;
}

static void end_wait(struct page_wait *wait)
{
    if (wait) {
        wait->deadline = PAGE_NEVER;
        wait->thread = 0;
    }
}

/* Was the last call interrupted because the deadline has passed? */
static bool timed_out(long result)
{
    return result < 0 && errno == EINTR && woken;
}

/* A call that waits for file descriptors: select(), poll() or epoll_wait(). */
struct descriptors {
    int (*ask)(const struct descriptors *d, bool wait); /* Else returns at once. */
    void *rows;                                         /* struct pollfd or epoll_event */
    long count;
    long epoll;
    fd_set *sets[3];
    const sigset_t *mask;
};

static int wait_for(const struct descriptors *d, uint64_t delay_ns)
{
    set_up();
    int ready = d->ask(d, false);
    if (ready != 0 || (delay_ns == 0 && idle_polls < IDLE_POLLS_MAX)) {
        idle_polls = ready == 0 ? idle_polls + 1 : 0;
        return ready;
    }
    const bool naps = delay_ns == 0;
    delay_ns = naps ? NAP_NS : delay_ns;
    struct page_wait *wait = begin_wait(delay_ns == PAGE_NEVER ? PAGE_NEVER : after(delay_ns));
    ready = d->ask(d, true);
    end_wait(wait);
    ready = timed_out(ready) ? 0 : ready;
    idle_polls = naps && ready == 0 ? IDLE_POLLS_MAX - IDLE_POLLS_MORE : 0;
    return ready;
}

static uint64_t delay_of(const struct timespec *t)
{
    return t ? from_timespec(t) : PAGE_NEVER;
}

static uint64_t delay_of_ms(int ms)
{
    return ms < 0 ? PAGE_NEVER : (uint64_t)ms * 1000000;
}

static int ask_poll(const struct descriptors *d, bool wait)
{
    struct timespec none = {0};
    return (int)real_syscall(SYS_ppoll, d->rows, d->count, wait ? NULL : &none, d->mask, 8L);
}

int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *timeout, const sigset_t *mask)
{
    const struct descriptors d = {.ask = ask_poll, .rows = fds, .count = (long)count, .mask = mask};
    return wait_for(&d, delay_of(timeout));
}

int poll(struct pollfd *fds, nfds_t count, int timeout)
{
    const struct descriptors d = {.ask = ask_poll, .rows = fds, .count = (long)count};
    return wait_for(&d, delay_of_ms(timeout));
}

int __poll_chk(struct pollfd *fds, nfds_t count, int timeout, size_t size);
int __poll_chk(struct pollfd *fds, nfds_t count, int timeout, size_t size)
{
    (void)size;
    return poll(fds, count, timeout);
}

static int ask_epoll(const struct descriptors *d, bool wait)
{
    return (int)real_syscall(SYS_epoll_pwait, d->epoll, d->rows, d->count, wait ? -1L : 0L, d->mask,
                             8L);
}

int epoll_pwait(int epoll, struct epoll_event *events, int count, int timeout, const sigset_t *mask)
{
    const struct descriptors d = {
        .ask = ask_epoll, .epoll = epoll, .rows = events, .count = count, .mask = mask};
    return wait_for(&d, delay_of_ms(timeout));
}

int epoll_wait(int epoll, struct epoll_event *events, int count, int timeout)
{
    return epoll_pwait(epoll, events, count, timeout, NULL);
}

int epoll_pwait2(int epoll, struct epoll_event *events, int count, const struct timespec *timeout,
                 const sigset_t *mask)
{
    const struct descriptors d = {
        .ask = ask_epoll, .epoll = epoll, .rows = events, .count = count, .mask = mask};
    return wait_for(&d, delay_of(timeout));
}

/* Uses copies, because the kernel clears the sets when nothing is ready, and is called twice. */
static int ask_select(const struct descriptors *d, bool wait)
{
    fd_set copies[3];
    struct timespec none = {0};
    struct {
        const sigset_t *mask;
        size_t size_bytes;
    } mask = {d->mask, 8};
    for (int i = 0; i < 3; i++) {
        copies[i] = d->sets[i] ? *d->sets[i] : (fd_set){0};
    }
    const int ready = (int)real_syscall(SYS_pselect6, d->count, &copies[0], &copies[1], &copies[2],
                                        wait ? NULL : &none, &mask);
    for (int i = 0; ready > 0 && i < 3; i++) {
        if (d->sets[i]) {
            *d->sets[i] = copies[i];
        }
    }
    return ready;
}

int pselect(int count, fd_set *restrict reads, fd_set *restrict writes, fd_set *restrict errors,
            const struct timespec *restrict timeout, const sigset_t *restrict mask)
{
    const struct descriptors d = {
        .ask = ask_select, .count = count, .sets = {reads, writes, errors}, .mask = mask};
    const int ready = wait_for(&d, delay_of(timeout));
    for (int i = 0; ready == 0 && i < 3; i++) {
        if (d.sets[i]) {
            *d.sets[i] = (fd_set){0};
        }
    }
    return ready;
}

int select(int count, fd_set *restrict reads, fd_set *restrict writes, fd_set *restrict errors,
           struct timeval *restrict timeout)
{
    struct timespec t = {0};
    if (timeout) {
        t = (struct timespec){.tv_sec = timeout->tv_sec, .tv_nsec = timeout->tv_usec * 1000};
    }
    return pselect(count, reads, writes, errors, timeout ? &t : NULL, NULL);
}

/* Has no deadline, but is announced, so that the simulator need not look into /proc. */
ssize_t read(int fd, void *data, size_t size_bytes)
{
    set_up();
    if (fd == STDIN_FILENO) {
        struct pollfd input = {.fd = fd, .events = POLLIN};
        const struct descriptors d = {.ask = ask_poll, .rows = &input, .count = 1};
        if (ask_poll(&d, false) == 0 && !(fcntl(fd, F_GETFL) & O_NONBLOCK)) {
            end_wait(begin_wait(PAGE_NEVER));
        }
    }
    return real_syscall(SYS_read, fd, data, size_bytes);
}

static int sleep_until(uint64_t deadline)
{
    struct page_wait *wait = begin_wait(deadline);
    const long result = real_syscall(SYS_ppoll, NULL, 0L, NULL, NULL, 8L);
    end_wait(wait);
    return timed_out(result) ? 0 : EINTR;
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *t, struct timespec *rest)
{
    set_up();
    (void)clock; /* deadline_of() recognizes the clock by the time. */
    const uint64_t deadline = flags & TIMER_ABSTIME ? deadline_of(t) : after(from_timespec(t));
    if (rest && !(flags & TIMER_ABSTIME)) {
        *rest = (struct timespec){0};
    }
    return deadline <= monotonic_ns() ? 0 : sleep_until(deadline);
}

int nanosleep(const struct timespec *t, struct timespec *rest)
{
    const int error = clock_nanosleep(CLOCK_MONOTONIC, 0, t, rest);
    errno = error ? error : errno;
    return error ? -1 : 0;
}

int usleep(useconds_t us)
{
    return nanosleep(&(struct timespec){us / 1000000, (long)(us % 1000000) * 1000}, NULL);
}

unsigned sleep(unsigned seconds)
{
    return nanosleep(&(struct timespec){.tv_sec = seconds}, NULL) ? seconds : 0;
}

int pthread_cond_timedwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict t)
{
    set_up();
    const uint64_t deadline = deadline_of(t);
    if (deadline <= monotonic_ns()) {
        return ETIMEDOUT;
    }
    condition = cond;
    struct page_wait *wait = begin_wait(deadline);
    const int error = real_cond_wait(cond, mutex);
    end_wait(wait);
    condition = NULL;
    return woken ? ETIMEDOUT : error;
}

int pthread_cond_clockwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
                           clockid_t clock, const struct timespec *restrict t)
{
    (void)clock;
    return pthread_cond_timedwait(cond, mutex, t);
}

int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict t)
{
    set_up();
    if (sem_trywait(semaphore) == 0) {
        return 0;
    }
    const uint64_t deadline = deadline_of(t);
    if (deadline <= monotonic_ns()) {
        errno = ETIMEDOUT;
        return -1;
    }
    struct page_wait *wait = begin_wait(deadline);
    const int result = real_sem_wait(semaphore);
    end_wait(wait);
    errno = timed_out(result) ? ETIMEDOUT : errno;
    return result;
}

int sem_clockwait(sem_t *restrict semaphore, clockid_t clock, const struct timespec *restrict t)
{
    (void)clock;
    return sem_timedwait(semaphore, t);
}

/* ---- Random bytes ------------------------------------------------------------------------- */

/* SplitMix64 (Steele, Lea and Flood 2014). */
static uint64_t random_word(void)
{
    uint64_t x = atomic_fetch_add(&page->random, UINT64_C(0x9e3779b97f4a7c15));
    x = (x ^ (x >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    x = (x ^ (x >> 27)) * UINT64_C(0x94d049bb133111eb);
    return x ^ (x >> 31);
}

ssize_t getrandom(void *data, size_t size_bytes, unsigned flags)
{
    set_up();
    (void)flags;
    for (size_t at = 0; at < size_bytes; at += 8) {
        const uint64_t word = random_word();
        memcpy((char *)data + at, &word, size_bytes - at < 8 ? size_bytes - at : 8);
    }
    return (ssize_t)size_bytes;
}

int getentropy(void *data, size_t size_bytes)
{
    return getrandom(data, size_bytes, 0) < 0;
}

/* ---- Other sources of nondeterminism ---------------------------------------------------- */

static bool is_first(void)
{
    return real_syscall(SYS_getpid) == page->process;
}

pid_t getpid(void)
{
    set_up();
    return is_first() ? PROCESS_NUMBER : (pid_t)real_syscall(SYS_getpid);
}

int kill(pid_t process, int number)
{
    set_up();
    return (int)real_syscall(SYS_kill, process == PROCESS_NUMBER ? page->process : process, number);
}

/* Some programs and runtimes make the calls above through syscall(). */
long syscall(long number, ...)
{
    set_up();
    long a[6];
    va_list arguments;
    va_start(arguments, number);
    for (int i = 0; i < 6; i++) {
        a[i] = va_arg(arguments, long);
    }
    va_end(arguments);
    if (number == SYS_getrandom) {
        return getrandom((void *)a[0], (size_t)a[1], 0);
    }
    if (number == SYS_clock_gettime) {
        return clock_gettime((clockid_t)a[0], (struct timespec *)a[1]);
    }
    const long operation = a[1] & FUTEX_CMD_MASK;
    const struct timespec *timeout = (const struct timespec *)a[3];
    if (number != SYS_futex || !timeout ||
        (operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET)) {
        return real_syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
    }
    struct page_wait *wait =
        begin_wait(operation == FUTEX_WAIT ? after(from_timespec(timeout)) : deadline_of(timeout));
    const long result = real_syscall(number, a[0], a[1], a[2], NULL, a[4], a[5]);
    end_wait(wait);
    errno = timed_out(result) ? ETIMEDOUT : errno;
    return result;
}

/* V8 compiles and collects garbage in other threads, whose timing changes the use of memory and the
 * timers of the collector. An option of Node.js switches these threads off. */
static char *const *arguments_for(const char *program, char *const arguments[])
{
    static char flag[] = "--single-threaded";
    const char *slash = strrchr(program, '/');
    const char *name = slash ? slash + 1 : program;
    if ((strcmp(name, "node") != 0 && strcmp(name, "nodejs") != 0) || !arguments[0]) {
        return arguments;
    }
    size_t count = 0;
    while (arguments[count]) {
        count++;
    }
    char **more = malloc((count + 2) * sizeof *more);
    if (!more) {
        return arguments;
    }
    more[0] = arguments[0];
    more[1] = flag;
    memcpy(more + 2, arguments + 1, count * sizeof *more);
    return more;
}

/* The next program may be linked statically, and then does not load this library. */
static void detach(bool away)
{
    if (is_first()) {
        page->attached = !away;
    }
}

int execve(const char *program, char *const arguments[], char *const environment[])
{
    set_up();
    detach(true);
    const int result = real_execve(program, arguments_for(program, arguments), environment);
    detach(false);
    return result;
}

int execvp(const char *program, char *const arguments[])
{
    set_up();
    detach(true);
    const int result = real_execvp(program, arguments_for(program, arguments));
    detach(false);
    return result;
}

/* ---- Threads and processes: the simulator must wait for all of them ------------------------- */

int pthread_create(pthread_t *restrict thread, const pthread_attr_t *restrict attributes,
                   void *(*run)(void *), void *restrict context)
{
    set_up();
    page->offspring++;
    return real_create(thread, attributes, run, context);
}

pid_t fork(void)
{
    set_up();
    page->offspring++;
    const pid_t child = real_fork();
    remember(child);
    return child;
}

pid_t vfork(void) /* fork() works for every valid use of vfork(). */
{
    return fork();
}

typedef int spawn_fn(pid_t *, const char *, const posix_spawn_file_actions_t *,
                     const posix_spawnattr_t *, char *const[], char *const[]);

static int spawn(spawn_fn *real, pid_t *child, const char *file,
                 const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *attributes,
                 char *const argv[], char *const environment[])
{
    page->offspring++;
    pid_t process = 0;
    const int error = real(&process, file, actions, attributes, argv, environment);
    if (error == 0) {
        remember(process);
        if (child) {
            *child = process;
        }
    }
    return error;
}

int posix_spawn(pid_t *restrict child, const char *restrict path,
                const posix_spawn_file_actions_t *restrict actions,
                const posix_spawnattr_t *restrict attributes, char *const argv[restrict],
                char *const environment[restrict])
{
    set_up();
    return spawn(real_spawn, child, path, actions, attributes, argv, environment);
}

int posix_spawnp(pid_t *restrict child, const char *restrict file,
                 const posix_spawn_file_actions_t *restrict actions,
                 const posix_spawnattr_t *restrict attributes, char *const argv[restrict],
                 char *const environment[restrict])
{
    set_up();
    return spawn(real_spawnp, child, file, actions, attributes, argv, environment);
}
