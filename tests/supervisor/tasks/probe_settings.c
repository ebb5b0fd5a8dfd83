/* Users, limits, priorities, timers, System V IPC and /proc. */
#include "tests/supervisor/guests/probe.h"

#include <grp.h>
#include <linux/futex.h>
#include <linux/membarrier.h>
#include <pthread.h>
#include <pwd.h>
#include <sched.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timex.h>

static void show_line(const char *path, const char *beginning)
{
    FILE *file = fopen(path, "r");
    char line[256];
    while (file && fgets(line, sizeof line, file)) {
        if (strncmp(line, beginning, strlen(beginning)) == 0) {
            (void)fputs(line, stdout);
        }
    }
    (void)(file ? fclose(file) : puts("missing"));
}

static void inherited_settings(void)
{
    cpu_set_t cpus;
    CPU_ZERO(&cpus);
    SHOW(sched_setaffinity(0, sizeof cpus, &cpus));
    SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){60, 50}));
    SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){50, 60}));
    SHOW(setpriority(PRIO_PROCESS, 0, 25));
    SHOW(sched_setscheduler(0, SCHED_IDLE, &(struct sched_param){1}));
    SHOW(sched_setscheduler(0, SCHED_IDLE, &(struct sched_param){0}));
    SHOW(sched_get_priority_max(SCHED_RR));
    SHOW(prctl(PR_SET_TIMERSLACK, 7L));
    SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0));
    SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0));
    SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0));
    if (fork() == 0) {
        show_line("/proc/self/limits", "Max open");
        SHOW(getpriority(PRIO_PROCESS, 0));
        SHOW(sched_getscheduler(0));
        SHOW(prctl(PR_GET_TIMERSLACK));
        SHOW(sched_getaffinity(0, sizeof cpus, &cpus) == 0 && CPU_ISSET(sched_getcpu(), &cpus));
        _exit(0);
    }
    struct rusage usage;
    SHOW(status_of(-1));
    SHOW(getrusage(RUSAGE_CHILDREN, &usage) == 0 && usage.ru_maxrss > 0);
}

static void other_timers(void)
{
    sigset_t all;
    siginfo_t info;
    timer_t timer;
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_BLOCK, &all, NULL);
    SHOW(setitimer(3, &(struct itimerval){0}, NULL));
    SHOW(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 500}}, NULL));
    while (sigtimedwait(&all, &info, &(struct timespec){0}) < 0) {
    }
    SHOW(info.si_signo);
    SHOW(timer_create(CLOCK_REALTIME, NULL, &timer));
    SHOW(timer_settime(timer, 0, &(struct itimerspec){{0, 1000000}, {0, 1}}, NULL));
    sleep_ms(10);
    SHOW(sigwaitinfo(&all, &info));
    SHOW(info.si_overrun >= 5 && timer_getoverrun(timer) == info.si_overrun);
    SHOW(clock_getres(10, NULL));
    SHOW(adjtimex(&(struct timex){0}) >= 0);
}

static void change_and_wake(void)
{
    int words[2] = {0, 5};
    SHOW(syscall(SYS_futex, words, FUTEX_WAKE_OP, 1, 1, words + 1,
                 FUTEX_OP(FUTEX_OP_ADD, -2, FUTEX_OP_CMP_GT, 0)));
    SHOW(words[1]);
}

static void semaphore_sets(void)
{
    const int set = semget(IPC_PRIVATE, 2, 0600);
    SHOW(semctl(set, 0, SETALL, (unsigned short[]){1, 0}));
    SHOW(semop(set, (struct sembuf[]){{0, -1}, {1, -1, IPC_NOWAIT}}, 2));
    SHOW(semtimedop(set, &(struct sembuf){0}, 1, &(struct timespec){0, 1000}));
    SHOW(semop(set, &(struct sembuf){2, 1}, 1));
    if (fork() == 0) {
        _exit(semop(set, (struct sembuf[]){{0, -1, SEM_UNDO}, {1, -1}}, 2));
    }
    while (semctl(set, 1, GETNCNT) == 0) {
        sleep_ms(1);
    }
    SHOW(semctl(set, 1, SETVAL, 3));
    SHOW(status_of(-1));
    SHOW(semctl(set, 0, GETVAL));
    SHOW(semctl(set, 1, GETVAL));
    SHOW(semctl(set, 0, IPC_RMID));
    SHOW(semctl(set, 0, GETVAL));
}

static void message_queues(void)
{
    const int queue = msgget(IPC_PRIVATE, 0600);
    long message[2];
    struct msqid_ds status;
    for (long type = 3; type >= 0; type--) {
        SHOW(msgsnd(queue, (long[]){type, 0}, (size_t)type, 0));
    }
    SHOW(msgctl(queue, IPC_STAT, &status) ? 0 : status.msg_cbytes);
    SHOW(msgrcv(queue, message, 1, 0, 0));
    SHOW(msgrcv(queue, message, 8, -2, 0));
    SHOW(msgrcv(queue, message, 8, 3, MSG_EXCEPT));
    SHOW(msgrcv(queue, message, 8, 2, IPC_NOWAIT));
    SHOW(msgctl(queue, IPC_RMID, NULL));
}

static void *rest(void *unused)
{
    for (;;) {
        (void)pause();
    }
    return unused;
}

static void own_files(void)
{
    pthread_t thread;
    char text[64] = "";
    SHOW(pthread_create(&thread, NULL, rest, NULL));
    SHOW(pthread_setname_np(thread, "other"));
    SHOW(pthread_getname_np(thread, text, sizeof text));
    (void)puts(text);
    SHOW(chdir("/proc/self"));
    show_line("status", "Threads");
    show_line("../thread-self/status", "State");
    const int name = openat(open(".", O_RDONLY), "comm", O_RDONLY);
    show_read(name);
    SHOW(prctl(PR_SET_NAME, "a name that is too long"));
    SHOW(lseek(name, 0, SEEK_SET));
    show_read(name);
    SHOW(read(open("cmdline", O_RDONLY), text, sizeof text));
    SHOW(readlink("root", text, sizeof text));
    SHOW(access("fd/999", F_OK));
    SHOW(access("task/0", F_OK));
}

/* It must start as root. */
static void drop_root(void)
{
    pthread_t thread;
    if (fork() != 0) {
        _exit(status_of(-1) != 0);
    }
    (void)pthread_create(&thread, NULL, rest, NULL);
    SHOW(seteuid(5) || seteuid(0));
    SHOW(setgroups(2, (gid_t[]){9, 8}) || setgid(7));
    SHOW(setuid(getpwnam("nobody")->pw_uid));
    SHOW(setuid(0));
    SHOW(kill(getppid(), 0));
    show_line("/proc/self/status", "G");
    show_line("/proc/self/status", "CapPrm");
}

static const struct probe setting_probes[] = {
    {"inherited_settings", inherited_settings},
    {"other_timers", other_timers},
    {"change_and_wake", change_and_wake},
    {"semaphore_sets", semaphore_sets},
    {"message_queues", message_queues},
    {"own_files", own_files},
    {NULL},
};
PROBES(setting_probes, AS_ON_LINUX)

static const struct probe root_probes[] = {{"drop_root", drop_root}, {NULL}};
PROBES(root_probes, INSIDE_ONLY)
