/* What all parts of the simulated kernel share. Source files include kernel.h instead. */
#ifndef NODES_SUPERVISOR_KERNEL_BASE_H
#define NODES_SUPERVISOR_KERNEL_BASE_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "nodes/supervisor/disk/disk.h"
#include "nodes/supervisor/guest/guest.h"
#include "nodes/supervisor/kernel/notice.h"
#include "sim/base/sort.h"

#define CALL_WAITS (-5000L)
#define CALL_UNKNOWN (-5001L) /* Not simulated: it fails with ENOSYS, and a notice names it. */

/* The clocks when the world begins: not 0, which programs take for "no time". */
#define MONOTONIC_BEGIN_NS (1000 * SIM_S)
#define WALL_BEGIN_NS (MACHINE_BEGIN_S * SIM_S)

#define DESCRIPTORS_MAX 16384
#define TRANSFER_BYTES (1 << 20) /* Moved at once between a guest and the supervisor. */
#define SIGNALS 64

/* A queue of bytes. */
struct bytes {
    uint8_t *data;
    size_t begin;
    size_t end;
    size_t capacity;
};

struct machine;
struct process;
struct thread;

/* A handler and the system calls that it serves. */
struct call {
    long (*handle)(struct thread *t); /* NULL ends a family's rows. */
    const long *numbers;              /* Terminated by -1. */
};
#define CALLS(...) ((const long[]){__VA_ARGS__, -1})

#endif
