#include "tests/supervisor/guests/probe.h"

#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <spawn.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>

static volatile sig_atomic_t handled;

static void count(int number)
{
    handled++;
}

static void handle(int number, int flags)
{
    (void)sigaction(number, &(struct sigaction){.sa_handler = count, .sa_flags = flags}, NULL);
}

static void signal_in_ms(long ms)
{
    (void)setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, ms * 1000}}, NULL);
}

static sigset_t block(int number)
{
    sigset_t set;
    (void)sigemptyset(&set);
    (void)sigaddset(&set, number);
    (void)sigprocmask(SIG_BLOCK, &set, NULL);
    return set;
}

static void children(void)
{
    pid_t child = fork();
    if (child == 0) {
        _exit(7);
    }
    (void)SHOW(status_of(child));
    (void)SHOW(waitpid(-1, NULL, 0));
    child = fork();
    if (child == 0) {
        (void)pause();
    }
    (void)SHOW(waitpid(child, NULL, WNOHANG));
    (void)SHOW(kill(child, SIGTERM));
    (void)SHOW(status_of(child));
    (void)SHOW(kill(child, 0));
    child = fork();
    if (child == 0) {
        abort();
    }
    (void)SHOW(status_of(child));
}

static void *exec_in_thread(void *unused)
{
    (void)execl("./script", "name", "last", (char *)NULL);
    return NULL;
}

static void programs(void)
{
    const char text[] = "#!/bin/sh -e\necho $0 $1\n(echo open >&7) 2>/dev/null\nexit 3\n";
    const int script = open("script", O_CREAT | O_WRONLY, 0644);
    char *arguments[] = {"name", "first", NULL};
    pid_t child;
    (void)SHOW(write(script, text, sizeof text - 1) + close(script));
    (void)SHOW(posix_spawn(&child, "./script", NULL, NULL, arguments, NULL));
    (void)SHOW(posix_spawn(&child, "./none", NULL, NULL, arguments, NULL));
    (void)SHOW(chmod("script", 0755));
    for (int flags = 0; flags <= O_CLOEXEC; flags += O_CLOEXEC) {
        (void)dup3(STDOUT_FILENO, 7, flags);
        (void)posix_spawn(&child, "./script", NULL, NULL, arguments, NULL);
        (void)SHOW(status_of(child));
    }
    child = fork();
    if (child == 0) {
        pthread_t thread;
        (void)pthread_create(&thread, NULL, exec_in_thread, NULL);
        (void)pause();
    }
    (void)SHOW(status_of(child));
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
static int turn;

static void *take_turns(void *own)
{
    for (int i = 0; i < 100; i++) {
        (void)pthread_mutex_lock(&mutex);
        while (turn % 4 != *(int *)own) {
            (void)pthread_cond_wait(&condition, &mutex);
        }
        turn++;
        (void)pthread_cond_broadcast(&condition);
        (void)pthread_mutex_unlock(&mutex);
    }
    return NULL;
}

static void *outlive(void *first)
{
    (void)SHOW(pthread_join(*(pthread_t *)first, NULL));
    return NULL;
}

static void threads(void)
{
    static pthread_t ids[4];
    static int numbers[4] = {0, 1, 2, 3};
    for (int i = 0; i < 4; i++) {
        (void)pthread_create(&ids[i], NULL, take_turns, &numbers[i]);
    }
    for (int i = 0; i < 4; i++) {
        (void)pthread_join(ids[i], NULL);
    }
    (void)SHOW(turn);
    struct timespec soon;
    (void)clock_gettime(CLOCK_REALTIME, &soon);
    (void)pthread_mutex_lock(&mutex);
    (void)SHOW(pthread_cond_timedwait(&condition, &mutex, &soon));
    ids[0] = pthread_self();
    (void)pthread_create(&ids[1], NULL, outlive, &ids[0]);
    pthread_exit(NULL);
}

static void interruptions(void)
{
    int ends[2];
    struct timespec left = {0, 0};
    (void)SHOW(pipe(ends));
    handle(SIGALRM, 0);
    signal_in_ms(50);
    show_read(ends[0]);
    handle(SIGALRM, SA_RESTART);
    signal_in_ms(50);
    (void)SHOW(nanosleep(&(struct timespec){10, 0}, &left));
    (void)SHOW(left.tv_sec > 5);
    signal_in_ms(50);
    (void)SHOW(poll(NULL, 0, -1));
    if (fork() == 0) {
        sleep_ms(300);
        _exit(write(ends[1], "late", 4) != 4);
    }
    signal_in_ms(50);
    show_read(ends[0]);
    (void)SHOW(handled);
}

static void masks(void)
{
    sigset_t none;
    sigset_t now;
    (void)sigemptyset(&none);
    handle(SIGUSR1, 0);
    const sigset_t set = block(SIGUSR1);
    (void)SHOW(raise(SIGUSR1) + handled);
    (void)SHOW(sigpending(&now) + sigismember(&now, SIGUSR1));
    (void)SHOW(sigsuspend(&none));
    (void)SHOW(sigprocmask(SIG_BLOCK, NULL, &now) + sigismember(&now, SIGUSR1));
    (void)SHOW(kill(getpid(), SIGUSR1) + handled);
    (void)SHOW(pselect(0, NULL, NULL, NULL, NULL, &none));
    (void)SHOW(ppoll(NULL, 0, &(struct timespec){0, 1000}, &none));
    (void)SHOW(kill(getpid(), SIGUSR1) + handled);
    (void)SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 1000}));
    (void)SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 1000}));
    const int file = signalfd(-1, &set, SFD_NONBLOCK);
    struct signalfd_siginfo info;
    (void)SHOW(read(file, &info, sizeof info));
    (void)SHOW(kill(getpid(), SIGUSR1) + events_of(file));
    (void)SHOW(read(file, &info, sizeof info));
    (void)SHOW(raise(SIGUSR1));
    (void)SHOW(sigprocmask(SIG_UNBLOCK, &set, NULL));
    (void)SHOW(handled);
}

static sigjmp_buf back;

static void jump_back(int number)
{
    siglongjmp(back, number); /* NOLINT(bugprone-signal-handler,cert-sig30-c): it is the subject. */
}

static void faults(void)
{
    volatile char *constant = (volatile char *)"constant";
    (void)sigaction(SIGSEGV, &(struct sigaction){.sa_handler = jump_back, .sa_flags = SA_RESETHAND},
                    NULL);
    const int number = sigsetjmp(back, 1);
    (void)SHOW(number);
    const pid_t child = number ? fork() : 0;
    if (child == 0) {
        constant[0] = 0;
    }
    (void)SHOW(status_of(child));
}

static void pipes(void)
{
    static char big[100000];
    int ends[2];
    (void)SHOW(pipe2(ends, O_NONBLOCK));
    (void)SHOW(events_of(ends[0]) + 1000 * events_of(ends[1]));
    show_read(ends[0]);
    (void)SHOW(write(ends[1], big, sizeof big));
    (void)SHOW(write(ends[1], big, 1));
    (void)SHOW(events_of(ends[0]) + 1000 * events_of(ends[1]));
    (void)SHOW(read(ends[0], big, sizeof big));
    (void)SHOW(lseek(ends[0], 0, SEEK_SET));
    (void)SHOW(close(ends[1]) + events_of(ends[0]));
    show_read(ends[0]);
    handle(SIGPIPE, 0);
    (void)SHOW(pipe(ends) + close(ends[0]));
    (void)SHOW(events_of(ends[1]));
    (void)SHOW(write(ends[1], "x", 1));
    (void)SHOW(handled);
}

static void counters(void)
{
    const int counter = eventfd(2, EFD_NONBLOCK | EFD_SEMAPHORE);
    const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    uint64_t value = 0;
    for (int i = 0; i < 3; i++) {
        (void)SHOW(read(counter, &value, sizeof value));
    }
    (void)SHOW(events_of(timer));
    (void)SHOW(timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 50000000}}, NULL));
    fd_set set;
    FD_ZERO(&set);
    FD_SET(timer, &set);
    FD_SET(counter, &set);
    (void)SHOW(select(FD_SETSIZE, &set, NULL, NULL, &(struct timeval){5, 0}));
    (void)SHOW(FD_ISSET(timer, &set) + 2 * FD_ISSET(counter, &set));
    (void)SHOW(read(timer, &value, sizeof value));
    (void)SHOW(value);
    timer_t posix;
    handle(SIGALRM, 0);
    (void)SHOW(timer_create(CLOCK_MONOTONIC, NULL, &posix));
    (void)SHOW(timer_settime(posix, 0, &(struct itimerspec){.it_value = {0, 200000000}}, NULL));
    (void)SHOW(pause());
    (void)SHOW(timer_delete(posix));
}

static long attached(int id)
{
    struct shmid_ds status;
    return shmctl(id, IPC_STAT, &status) == 0 ? (long)status.shm_nattch : -1;
}

static void segments(void)
{
    const key_t key = 0x46000000 + getpid();
    const int id = shmget(key, 100, IPC_CREAT | IPC_EXCL | 0600);
    (void)SHOW(shmget(key, 100, IPC_CREAT | IPC_EXCL | 0600));
    (void)SHOW(shmget(key, 101, 0));
    (void)SHOW(shmget(key, 0, 0) == id);
    (void)SHOW(shmget(IPC_PRIVATE, 0, 0600));
    (void)SHOW(attached(id));
    char *bytes = shmat(id, NULL, 0);
    const char *again = shmat(id, NULL, SHM_RDONLY);
    (void)SHOW(shmat(id, bytes, 0));
    (void)SHOW(shmctl(id, IPC_RMID, NULL));
    (void)SHOW(shmget(key, 0, 0));
    const pid_t child = fork();
    if (child == 0) {
        bytes[99] = (char)attached(id);
        _exit(0);
    }
    (void)SHOW(status_of(child));
    (void)SHOW(again[99]);
    (void)SHOW(shmdt(bytes + 1));
    (void)SHOW(shmdt(bytes));
    (void)SHOW(attached(id));
    (void)SHOW(shmdt(again));
    (void)SHOW(attached(id));
}

/* A child waits for a semaphore, which the parent posts at the address `posted`. */
static void post_to_child(sem_t *awaited, sem_t *posted)
{
    (void)sem_init(awaited, 1, 0);
    const pid_t child = fork();
    if (child == 0) {
        struct timespec deadline;
        (void)clock_gettime(CLOCK_REALTIME, &deadline);
        deadline.tv_sec++;
        _exit(sem_timedwait(awaited, &deadline) == 0 ? 0 : errno);
    }
    sleep_ms(50);
    (void)SHOW(sem_post(posted));
    (void)SHOW(status_of(child));
}

static void semaphores(void)
{
    const int access = PROT_READ | PROT_WRITE;
    const int file = memfd_create("semaphore", 0);
    sem_t *inherited = mmap(NULL, 4096, access, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    post_to_child(inherited, inherited);
    (void)SHOW(ftruncate(file, 8192));
    char *whole = mmap(NULL, 8192, access, MAP_SHARED, file, 0);
    sem_t *second_page = mmap(NULL, 4096, access, MAP_SHARED, file, 4096);
    post_to_child((sem_t *)(void *)(whole + 4096), second_page);
    post_to_child((sem_t *)(void *)whole, second_page);
}

static const struct probe probes[] = {{"children", children},
                                      {"programs", programs},
                                      {"threads", threads},
                                      {"interruptions", interruptions},
                                      {"masks", masks},
                                      {"faults", faults},
                                      {"pipes", pipes},
                                      {"counters", counters},
                                      {"segments", segments},
                                      {"semaphores", semaphores},
                                      {NULL, NULL}};
PROBES(probes, AS_ON_LINUX)
