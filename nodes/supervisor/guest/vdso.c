/* Replaces the kernel's vDSO in every guest. Compiled without libc. */
#include "nodes/supervisor/guest/page.h"

#include <stddef.h>

#define SECOND 1000000000
#define CLOCK_GETTIME 228

/* The clock ids of Linux that count neither cpu time nor a device's time. */
#define WALL_CLOCKS (1 << 0 | 1 << 5 | 1 << 8 | 1 << 11)
#define STEADY_CLOCKS (1 << 1 | 1 << 4 | 1 << 6 | 1 << 7 | 1 << 9)

int vdso_clock_gettime(int clock, int64_t time[2]) __asm__("__vdso_clock_gettime");
int vdso_gettimeofday(int64_t time[2], int zone[2]) __asm__("__vdso_gettimeofday");
int64_t vdso_time(int64_t *seconds) __asm__("__vdso_time");

static inline __attribute__((always_inline)) int read_clock(int clock, int64_t time[2])
{
    struct guest_page *page = (struct guest_page *)GUEST_PAGE_AT;
    if (clock < 0 || clock > 11 || !((WALL_CLOCKS | STEADY_CLOCKS) >> clock & 1) ||
        --page->reads_left < 0) {
        long result;
        __asm__ volatile("syscall"
                         : "=a"(result)
                         : "a"(CLOCK_GETTIME), "D"((long)clock), "S"(time)
                         : "rcx", "r11", "memory");
        return (int)result;
    }
    page->now_ns += GUEST_CLOCK_READ_NS;
    const uint64_t now_ns = page->now_ns + (WALL_CLOCKS >> clock & 1 ? page->wall_gap_ns : 0);
    time[0] = (int64_t)(now_ns / SECOND);
    time[1] = (int64_t)(now_ns % SECOND);
    return 0;
}

int vdso_clock_gettime(int clock, int64_t time[2])
{
    return read_clock(clock, time);
}

int vdso_gettimeofday(int64_t time[2], int zone[2])
{
    int64_t now[2] = {0, 0};
    (void)read_clock(0, now);
    if (time) {
        time[0] = now[0];
        time[1] = now[1] / 1000;
    }
    if (zone) {
        zone[0] = 0;
        zone[1] = 0;
    }
    return 0;
}

int64_t vdso_time(int64_t *seconds)
{
    int64_t now[2] = {0, 0};
    (void)read_clock(0, now);
    if (seconds) {
        *seconds = now[0];
    }
    return now[0];
}
