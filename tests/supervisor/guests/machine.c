/* Probes that run only on a machine: they look for chance, or misbehave. */
#include "tests/supervisor/guests/probe.h"

#include <arpa/inet.h>
#include <cpuid.h>
#include <netdb.h>
#include <pthread.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <x86intrin.h>

static long now_ms(clockid_t clock)
{
    struct timespec now;
    (void)clock_gettime(clock, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000 - (clock == CLOCK_MONOTONIC ? 1000000 : 0);
}

__attribute__((target("rdrnd"))) static unsigned long long hardware_random(void)
{
    unsigned a = 0;
    unsigned b = 0;
    unsigned c = 0;
    unsigned d = 0;
    unsigned long long value = 0;
    __cpuid(1, a, b, c, d);
    return c & bit_RDRND && _rdrand64_step(&value) ? value : 0;
}

/* A line for each cure, which begins with its name. */
static void chance(void)
{
    unsigned long long value = 0;
    struct timespec now;
    struct stat status;
    (void)printf("addresses %p %p %p\n", (void *)&value, sbrk(0), (void *)stdout);
    (void)printf("rdtsc %llu\n", __rdtsc());
    (void)printf("cpuid %llu\n", hardware_random());
    (void)clock_gettime(CLOCK_REALTIME, &now);
    (void)printf("vdso %ld.%ld\n", now.tv_sec, now.tv_nsec);
    memcpy(&value, (void *)getauxval(AT_RANDOM), sizeof value);
    (void)printf("auxv %llu\n", value);
    if (getrandom(&value, sizeof value, 0) > 0 && read(open("/dev/urandom", 0), &value, 4) > 0) {
        (void)printf("random %llu\n", value);
    }
    (void)printf("ids %d\n", (int)getpid());
    (void)fstat(open("/data/new", O_CREAT | O_RDWR, 0644), &status);
    (void)printf("stat %lu %ld\n", status.st_ino, status.st_mtim.tv_nsec);
}

static void *print_letters(void *letter)
{
    for (int i = 0; i < 40 && write(STDOUT_FILENO, letter, 1) == 1; i++) {
    }
    return NULL;
}

static void race(void)
{
    pthread_t other;
    (void)pthread_create(&other, NULL, print_letters, "a");
    (void)print_letters("b");
    (void)pthread_join(other, NULL);
    (void)puts("");
}

static _Noreturn void *tick(void *unused)
{
    for (long last = now_ms(CLOCK_MONOTONIC);; last = now_ms(CLOCK_MONOTONIC)) {
        sleep_ms(10);
        if (now_ms(CLOCK_MONOTONIC) - last > 100) {
            (void)printf("late by %ld00 ms\n", (now_ms(CLOCK_MONOTONIC) - last) / 100);
        }
    }
}

static void two_tickers(void)
{
    pthread_t other;
    (void)pthread_create(&other, NULL, tick, NULL);
    (void)tick(NULL);
}

static void wait_on_clock(void)
{
    while (now_ms(CLOCK_MONOTONIC) < 3000) {
    }
    (void)puts("3 s have passed");
}

static void sleep_until_wall(void)
{
    const struct timespec until = {now_ms(CLOCK_REALTIME) / 1000 + 30, 0};
    while (clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL) != 0) {
    }
    (void)printf("woke at %ld s\n", now_ms(CLOCK_MONOTONIC) / 1000);
}

/* Each boot shows the file, and stores one letter with msync and one without. */
static void map_letters(bool child_syncs)
{
    const int file = open("/data/m", O_CREAT | O_RDWR, 0644);
    show_read(file);
    (void)SHOW(ftruncate(file, 2));
    char *letters = mmap(NULL, 2, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    letters[0] = 's';
    const pid_t child = child_syncs ? fork() : -1;
    if (child == 0) {
        _exit(msync(letters, 2, MS_SYNC));
    }
    (void)(child_syncs ? status_of(child) : msync(letters, 2, MS_SYNC));
    letters[1] = 'u';
    (void)pause();
}

static void mapped(void)
{
    map_letters(false);
}

static void mapped_by_child(void)
{
    map_letters(true);
}

static int open_port(int type, const char *host, bool binds)
{
    struct addrinfo *found = NULL;
    const int file = socket(AF_INET, type, 0);
    if (getaddrinfo(host, "7000", &(struct addrinfo){.ai_family = AF_INET}, &found) != 0 ||
        (binds ? bind(file, found->ai_addr, found->ai_addrlen)
               : connect(file, found->ai_addr, found->ai_addrlen)) != 0) {
        (void)printf("%s at %ld s\n", strerrorname_np(errno), now_ms(CLOCK_MONOTONIC) / 1000);
        exit(1);
    }
    return file;
}

/* n0 receives the numbers that n1 sends, ten a second for 10 s. */
static void receive_numbers(int file)
{
    int count = 0;
    int gaps = 0;
    int number = -1;
    ssize_t got = 0;
    for (int last = -1; number < 99 && (got = recv(file, &number, 4, MSG_WAITALL)) == 4; count++) {
        gaps += number != last + 1;
        last = number;
    }
    (void)printf("%d numbers, %d gaps, %s at %ld s\n", count, gaps,
                 got < 0 ? strerrorname_np(errno) : "done", now_ms(CLOCK_MONOTONIC) / 1000);
}

static void send_numbers(int type)
{
    sleep_ms(150);
    const int file = open_port(type, "n0", false);
    for (int number = 0; number < 100; number++, sleep_ms(100)) {
        if (send(file, &number, 4, MSG_NOSIGNAL) < 0) {
            (void)printf("%s at %ld s\n", strerrorname_np(errno), now_ms(CLOCK_MONOTONIC) / 1000);
            return;
        }
    }
}

static void tcp_receiver(void)
{
    const int listener = open_port(SOCK_STREAM, "0.0.0.0", true);
    (void)listen(listener, 1);
    receive_numbers(accept(listener, NULL, NULL));
}

static void udp_receiver(void)
{
    receive_numbers(open_port(SOCK_DGRAM, "n0", true));
}

static void tcp_sender(void)
{
    send_numbers(SOCK_STREAM);
}

static void udp_sender(void)
{
    send_numbers(SOCK_DGRAM);
}

static long calls_ms(int count)
{
    const long begin_ms = now_ms(CLOCK_MONOTONIC);
    for (int i = 0; i < count; i++) {
        (void)syscall(SYS_getppid);
    }
    return now_ms(CLOCK_MONOTONIC) - begin_ms;
}

static void loading(void)
{
    for (int i = 0; i < 2; i++) {
        (void)calls_ms(9000);
        (void)close(open("/usr/bin/sort", O_RDONLY));
        (void)puts(calls_ms(2000) < 6 ? "cheap" : "dear");
    }
}

static void spin(void)
{
    for (volatile int i = 0;; i = i + 1) {
    }
}

static void spin_with_calls(void)
{
    for (;;) {
        for (volatile int i = 0; i < 10000000; i = i + 1) {
        }
        (void)syscall(SYS_getppid);
    }
}

static void fill_memory(void)
{
    for (;;) {
        (void)memset(mmap(NULL, 1 << 24, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1,
                     1 << 24);
    }
}

static void fork_always(void)
{
    while (fork() >= 0) {
    }
}

static void unknown_call(void)
{
    (void)SHOW(syscall(SYS_acct, "/data"));
    (void)SHOW(syscall(SYS_acct, "/data"));
}

static const struct probe probes[] = {{"chance", chance},
                                      {"race", race},
                                      {"two_tickers", two_tickers},
                                      {"wait_on_clock", wait_on_clock},
                                      {"sleep_until_wall", sleep_until_wall},
                                      {"mapped", mapped},
                                      {"mapped_by_child", mapped_by_child},
                                      {"tcp_receiver", tcp_receiver},
                                      {"tcp_sender", tcp_sender},
                                      {"udp_receiver", udp_receiver},
                                      {"udp_sender", udp_sender},
                                      {"loading", loading},
                                      {"spin", spin},
                                      {"spin_with_calls", spin_with_calls},
                                      {"fill_memory", fill_memory},
                                      {"fork_always", fork_always},
                                      {"unknown_call", unknown_call},
                                      {NULL, NULL}};
PROBES(probes, INSIDE_ONLY)
