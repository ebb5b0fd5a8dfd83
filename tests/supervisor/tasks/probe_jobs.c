/* Signals, job control, terminals and the ends of processes. */
#include "tests/supervisor/guests/probe.h"

#include <pthread.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <termios.h>

static pid_t idle_child(void)
{
    const pid_t child = fork();
    if (child == 0) {
        for (;;) {
            (void)pause();
        }
    }
    return child;
}

static int news_of(pid_t child, int options)
{
    int status = -1;
    (void)waitpid(child, &status, options);
    return status;
}

static void stop_and_continue(void)
{
    (void)signal(SIGTSTP, SIG_DFL);
    const pid_t child = idle_child();
    SHOW(setpgid(child, 0));
    SHOW(getsid(child) == getsid(0));
    SHOW(kill(-child, SIGTSTP));
    SHOW(news_of(child, WUNTRACED));
    SHOW(news_of(child, WUNTRACED | WNOHANG));
    SHOW(kill(child, SIGCONT));
    SHOW(news_of(child, WCONTINUED));
    SHOW(kill(child, SIGSTOP));
    SHOW(news_of(child, WUNTRACED));
    SHOW(kill(child, SIGTERM));
    SHOW(news_of(child, WNOHANG));
    SHOW(kill(child, SIGCONT));
    SHOW(status_of(child));
    SHOW(waitpid(-1, NULL, WNOWAIT));
}

static volatile long digits;

static void append_value(int number, siginfo_t *info, void *context)
{
    digits = 10 * digits + info->si_int;
}

static void queued_signals(void)
{
    const int numbers[] = {SIGRTMIN, SIGUSR1, SIGRTMIN, SIGUSR1, SIGRTMIN + 1, SIGRTMIN};
    sigset_t all;
    (void)sigfillset(&all);
    for (int masks = 0; masks < 2; masks++) {
        struct sigaction action = {.sa_sigaction = append_value, .sa_flags = SA_SIGINFO};
        action.sa_mask = masks ? all : action.sa_mask;
        (void)sigprocmask(SIG_BLOCK, &all, NULL);
        for (int i = 0; i < 6; i++) {
            (void)sigaction(numbers[i], &action, NULL);
            (void)sigqueue(getpid(), numbers[i], (union sigval){i + 1});
        }
        (void)sigprocmask(SIG_UNBLOCK, &all, NULL);
        SHOW(digits);
    }
}

static void process_descriptors(void)
{
    const int file = (int)syscall(SYS_pidfd_open, idle_child(), 0);
    siginfo_t info = {0};
    SHOW(events_of(file));
    SHOW(syscall(SYS_pidfd_send_signal, file, SIGTERM, NULL, 0));
    SHOW(poll(&(struct pollfd){file, POLLIN}, 1, -1));
    SHOW(waitid(P_PIDFD, (id_t)file, &info, WEXITED));
    SHOW(info.si_status);
    SHOW(syscall(SYS_pidfd_send_signal, file, 0, NULL, 0));
    const pid_t sharer = (pid_t)syscall(SYS_clone, CLONE_FILES, 0, 0, 0, 0);
    if (sharer == 0) {
        _exit(close(file));
    }
    SHOW(waitpid(sharer, NULL, 0));
    SHOW(news_of(sharer, __WALL));
    SHOW(close(file));
}

static void orphans(void)
{
    int ready[2];
    SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1));
    SHOW(pipe(ready));
    const pid_t child = fork();
    if (child == 0) {
        if (fork() == 0 && prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 && write(ready[1], "x", 1) == 1) {
            (void)pause();
        }
        show_read(ready[0]);
        _exit(0);
    }
    SHOW(status_of(child));
    SHOW(status_of(-1));
}

static void lock_of_a_child(int protocol, bool unlocks)
{
    pthread_mutex_t *lock = mmap(NULL, sizeof(pthread_mutex_t), PROT_READ | PROT_WRITE,
                                 MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pthread_mutexattr_t kind;
    int ready[2];
    (void)pthread_mutexattr_init(&kind);
    (void)pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
    (void)pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
    (void)pthread_mutexattr_setprotocol(&kind, protocol);
    SHOW(pthread_mutex_init(lock, &kind));
    if (pipe(ready) == 0 && fork() == 0) {
        (void)pthread_mutex_lock(lock);
        sleep_ms(10 * write(ready[1], "x", 1));
        _exit(unlocks ? pthread_mutex_unlock(lock) : raise(SIGKILL));
    }
    show_read(ready[0]);
    SHOW(pthread_mutex_lock(lock));
    SHOW(pthread_mutex_unlock(lock));
    SHOW(status_of(-1));
}

static void owned_locks(void)
{
    lock_of_a_child(PTHREAD_PRIO_NONE, false);
    lock_of_a_child(PTHREAD_PRIO_INHERIT, false);
    lock_of_a_child(PTHREAD_PRIO_INHERIT, true);
}

static void control_jobs(int master, int slave)
{
    SHOW(setsid() > 0);
    SHOW(setsid());
    SHOW(open("/dev/tty", O_RDWR));
    SHOW(ioctl(slave, TIOCSCTTY, 0));
    SHOW(tcgetpgrp(open("/dev/tty", O_RDWR)) == getpid());
    (void)signal(SIGINT, SIG_DFL);
    (void)signal(SIGTTIN, SIG_DFL);
    const pid_t job = fork();
    if (job == 0) {
        _exit(setpgid(0, 0) || read(slave, &(char){0}, 1));
    }
    SHOW(news_of(job, WUNTRACED));
    SHOW(tcsetpgrp(slave, job));
    SHOW(kill(job, SIGCONT));
    SHOW(write(master, "\3", 1));
    SHOW(status_of(job));
}

static void terminals(void)
{
    const int master = posix_openpt(O_RDWR | O_NOCTTY);
    struct termios modes;
    SHOW(open(ptsname(master), O_RDWR | O_NOCTTY));
    SHOW(unlockpt(master));
    const int slave = open(ptsname(master), O_RDWR | O_NOCTTY);
    SHOW(strcmp(ttyname(slave), ptsname(master)));
    SHOW(tcgetattr(slave, &modes));
    (void)printf("%o %o %o %o\n", modes.c_iflag, modes.c_oflag, modes.c_cflag, modes.c_lflag);
    SHOW(write(master, "ax\177b\rc\4\4", 8));
    for (int i = 0; i < 3; i++) {
        show_read(slave);
    }
    for (uint8_t echo = 0; echo != 'c' && read(master, &echo, 1) == 1;) {
        SHOW(echo);
    }
    if (fork() == 0) {
        control_jobs(master, slave);
        _exit(0);
    }
    SHOW(status_of(-1));
    cfmakeraw(&modes);
    SHOW(tcsetattr(slave, TCSAFLUSH, &modes));
    SHOW(write(master, "\177", 1));
    show_read(slave);
    SHOW(close(master));
    SHOW(write(slave, "x", 1));
}

static const struct probe job_probes[] = {
    {"stop_and_continue", stop_and_continue},
    {"queued_signals", queued_signals},
    {"process_descriptors", process_descriptors},
    {"orphans", orphans},
    {"owned_locks", owned_locks},
    {"terminals", terminals},
    {NULL},
};
PROBES(job_probes, AS_ON_LINUX)
