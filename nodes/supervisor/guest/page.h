/* The memory that a machine shares with all of its processes, at a fixed address:
 *
 *     GUEST_VDSO_AT   the vDSO, which reads the clock without a system call (vdso.c)
 *     GUEST_STUB_AT   the instructions through which the supervisor makes calls in a guest
 *     GUEST_PAGE_AT   struct guest_page */
#ifndef NODES_SUPERVISOR_GUEST_PAGE_H
#define NODES_SUPERVISOR_GUEST_PAGE_H

#include <stdint.h>

#define GUEST_VDSO_AT UINT64_C(0x7e0000000000)
#define GUEST_STUB_AT (GUEST_VDSO_AT + 0x1f00)
#define GUEST_PAGE_AT (GUEST_VDSO_AT + 0x2000)
#define GUEST_SHARED_BYTES 0x12000

#define GUEST_CLOCK_READ_NS 40 /* Reading the clock takes time, so that a loop on it ends. */

struct guest_page {
    volatile uint64_t now_ns;      /* CLOCK_MONOTONIC. */
    volatile uint64_t wall_gap_ns; /* CLOCK_REALTIME is so far ahead. */
    volatile int64_t reads_left;   /* Below 0, reading the clock is a system call. */
    char path[64];                 /* An argument of a call that the supervisor makes. */
    char scratch[0xf000];          /* Others. */
};

#endif
