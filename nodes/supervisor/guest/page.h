/* A guest's addresses, from low to high. They are the same in every run, and lie where
 * ThreadSanitizer expects a program's memory.
 *
 *     GUEST_PROGRAM_AT   a position-independent program, and then its heap
 *                        what it maps, downwards from:
 *     GUEST_STACK_AT     room for the stack, which ends with struct guest_layout
 *     GUEST_HIDDEN_AT    the file that a machine shares with all of its processes:
 *       GUEST_STUB_AT      the instructions through which the supervisor makes calls in a guest
 *       GUEST_VDSO_AT      the vDSO, which reads the clock without a system call (vdso.c)
 *       GUEST_PAGE_AT      struct guest_page
 *                        reserved up to the top, around what the kernel has placed at random */
#ifndef NODES_SUPERVISOR_GUEST_PAGE_H
#define NODES_SUPERVISOR_GUEST_PAGE_H

#include <stdint.h>

#define GUEST_PROGRAM_AT UINT64_C(0x555555554000)
#define GUEST_STACK_AT UINT64_C(0x7ef000000000)
#define GUEST_HIDDEN_AT (GUEST_STACK_AT + 0x40000000)
#define GUEST_STUB_AT (GUEST_HIDDEN_AT + 0x100)
#define GUEST_VDSO_AT (GUEST_HIDDEN_AT + 0x1000)
#define GUEST_PAGE_AT (GUEST_HIDDEN_AT + 0x3000)
#define GUEST_PAGE_BYTES 0x10000
#define GUEST_SHARED_FILE 3 /* The only real descriptor that a guest keeps. */

#define GUEST_CLOCK_READ_NS 40 /* Reading the clock takes time, so that a loop on it ends. */

struct guest_page {
    volatile uint64_t now_ns;      /* CLOCK_MONOTONIC. */
    volatile uint64_t wall_gap_ns; /* CLOCK_REALTIME is so far ahead. */
    volatile int64_t reads_left;   /* Below 0, reading the clock is a system call. */
    uint64_t random;               /* The state behind rdrand. */
    char path[64];                 /* An argument of a call that the supervisor makes. */
    char scratch[0xf000];          /* Others. */
};

#endif
