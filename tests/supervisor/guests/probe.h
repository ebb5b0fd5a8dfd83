/* A probe is a small program that prints what its system calls return. The tests run each on the
 * real kernel and on a machine, and compare the two outputs. */
#ifndef TESTS_SUPERVISOR_GUESTS_PROBE_H
#define TESTS_SUPERVISOR_GUESTS_PROBE_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

struct probe {
    const char *name; /* NULL ends a list. */
    void (*run)(void);
};

enum probe_use { AS_ON_LINUX, INSIDE_ONLY };
void probes_add(const struct probe *list, enum probe_use use);
#define PROBES(list, use)                                                                          \
    __attribute__((constructor)) static void add_##list(void)                                      \
    {                                                                                              \
        probes_add(list, use);                                                                     \
    }

static inline long shown(const char *text, long result)
{
    (void)printf("%s = %ld %s\n", text, result, result == -1 ? strerrorname_np(errno) : "");
    return result;
}
#define SHOW(call) shown(#call, (long)(call))

static inline void show_read(int file)
{
    char text[64] = "";
    (void)SHOW(read(file, text, sizeof text - 1));
    (void)printf("'%s'\n", text);
}

static inline void sleep_ms(long ms)
{
    (void)nanosleep(&(struct timespec){ms / 1000, ms % 1000 * 1000000}, NULL);
}

/* Waits first, so that the real kernel has delivered what is under way. */
static inline int events_of(int file)
{
    struct pollfd polled = {file, POLLIN | POLLOUT | POLLRDHUP, 0};
    sleep_ms(20);
    return poll(&polled, 1, 0) < 0 ? -1 : polled.revents;
}

static inline int status_of(pid_t child)
{
    int status = -1;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    return status & ~WCOREFLAG;
}

#endif
