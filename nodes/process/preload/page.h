/* The memory shared by a real process and the simulator: the clocks, and the deadlines of waiting
 * threads. The preloaded library (shim.c) and the simulator (child.c) both map it. */
#ifndef NODES_PROCESS_PRELOAD_PAGE_H
#define NODES_PROCESS_PRELOAD_PAGE_H

#include <stdatomic.h>
#include <stdint.h>

#define PAGE_VARIABLE "FALLACY_PAGE" /* Of the environment: the file to map. */
#define PAGE_WAITS_MAX 256           /* Threads that wait for a time at once. */
#define PAGE_FAMILY_MAX 256          /* Processes that a program has begun, alive at once. */
#define PAGE_NEVER UINT64_MAX
#define PAGE_WAKE_SIGNAL 61 /* Wakes a thread whose deadline has passed; few programs use it. */

/* The clocks' readings when the world begins: not 0, which programs take for "no time". The
 * monotonic clock stays far below the wall clock, so that a deadline shows which clock it belongs
 * to. */
#define PAGE_MONOTONIC_BEGIN UINT64_C(1000000000000)  /* 1,000 s */
#define PAGE_WALL_BEGIN UINT64_C(1767225600000000000) /* 2026-01-01 */

struct page_wait {
    _Atomic int32_t thread;    /* 0: the row is free. */
    _Atomic uint64_t deadline; /* On the monotonic clock. */
};

struct page {
    _Atomic uint64_t monotonic_ns;
    _Atomic uint64_t wall_ns;
    _Atomic uint64_t random;    /* State of the generator of all random bytes. */
    _Atomic uint32_t notices;   /* Counts threads that begin to wait; a futex. */
    _Atomic uint32_t attached;  /* The library is loaded; 0 in statically linked programs. */
    _Atomic uint32_t offspring; /* Threads and processes begun so far, except the first. */
    _Atomic uint32_t forks;     /* Those of them that are processes. */
    _Atomic int32_t process;    /* The first one. */
    /* Ids of these processes; 0: free. In /proc the children of a process that ends are lost. */
    _Atomic int32_t family[PAGE_FAMILY_MAX];
    struct page_wait waits[PAGE_WAITS_MAX];
};

#endif
