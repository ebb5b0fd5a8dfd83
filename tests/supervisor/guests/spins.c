/* Loops without a system call. Each waits for a thread that sleeps first. */
#include "tests/supervisor/guests/probe.h"

#include <pthread.h>
#include <stdatomic.h>
#include <x86intrin.h>

static atomic_int flag;
static pthread_spinlock_t lock;

static void *set_later(void *unused)
{
    sleep_ms(50);
    (void)pthread_spin_lock(&lock);
    flag = 1;
    (void)pthread_spin_unlock(&lock);
    return NULL;
}

static void start_setter(void)
{
    flag = 0;
    (void)pthread_create(&(pthread_t){0}, NULL, set_later, NULL);
}

static void on_alarm(int number)
{
    flag = 1;
}

static void show_time(const char *name, unsigned long long count)
{
    (void)printf("%s %llu at %llu\n", name, count, __rdtsc());
}

static void spins(void)
{
    unsigned long long count = 0;
    (void)pthread_spin_init(&lock, 0);
    for (start_setter(); !flag;) {
    }
    show_time("plain", 0);
    for (int round = 0; round < 9; round++) { /* The count then needs more than 32 bits. */
        for (start_setter(); !flag;) {
            count++;
        }
    }
    show_time(count >> 32 ? "counting" : "wrapped", count);
    for (start_setter(); !flag;) {
        (void)pthread_spin_lock(&lock);
        (void)pthread_spin_unlock(&lock);
    }
    show_time("locking", 0);
    for (start_setter(); !flag;) {
        for (int i = 0; i < 10; i++) {
            _mm_pause();
        }
    }
    show_time("nested", 0);
    for (start_setter(); !flag;) {
        (void)__rdtsc();
    }
    show_time("timing", 0);
    (void)signal(SIGALRM, on_alarm);
    flag = 0;
    for ((void)alarm(1); !flag;) {
    }
    show_time("signalled", 0);
}

/* These end by themselves, so no other thread may run and no lap may be skipped. */
static void computations(void)
{
    (void)pthread_spin_init(&lock, 0);
    start_setter();
    int left = 100000000;
    while (--left != 7) {
    }
    double sum = 0;
    while (sum < 20000000) {
        sum += 1;
    }
    (void)printf("%d %.0f %d\n", left, sum, flag);
}

static void spin_randomly(void)
{
    (void)pthread_spin_init(&lock, 0);
    start_setter();
    for (uint64_t state = 1; !flag;) {
        state = state * 5 + 3;
    }
    (void)puts("done");
}

static void *spin_unheard(void *unused)
{
    (void)pthread_setname_np(pthread_self(), "poller");
    while (!flag) {
    }
    return NULL;
}

static void spin_in_thread(void)
{
    (void)pthread_create(&(pthread_t){0}, NULL, spin_unheard, NULL);
    (void)pause();
}

static const struct probe probes[] = {{"spins", spins},
                                      {"computations", computations},
                                      {"spin_randomly", spin_randomly},
                                      {"spin_in_thread", spin_in_thread},
                                      {NULL}};
PROBES(probes, INSIDE_ONLY)
