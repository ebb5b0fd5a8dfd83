/* Real threads under ptrace, called guests. This folder has all that touches them; it knows nothing
 * of the simulation.
 *
 * A seccomp filter stops a guest at every system call except those that only change its own memory.
 * The kernel never executes such a call. The supervisor sets the result, and if it needs the kernel
 * (for clone, execve and mmap), it makes a call of its own in the guest with guest_call().
 *
 * Most calls need only their arguments and a result. Where the kernel allows it, they arrive as
 * seccomp notifications, which cost half as much as a stop by ptrace. A guest cannot tell which way
 * its call took. */
#ifndef NODES_SUPERVISOR_GUEST_GUEST_H
#define NODES_SUPERVISOR_GUEST_GUEST_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>
#include <sys/user.h>

#include "nodes/supervisor/guest/binary.h"
#include "nodes/supervisor/guest/page.h"

#define GUEST_CALLS 512
extern const char *const guest_call_names[GUEST_CALLS]; /* By number; NULL: none. */
extern const uint8_t guest_vdso[];
extern const size_t guest_vdso_bytes;

/* A stopped thread. */
struct guest {
    pid_t id;
    pid_t process;
    struct user_regs_struct registers;
    bool changed;     /* The kernel does not have `registers` yet. */
    bool steps;       /* A debugger wants it to stop after one instruction. */
    bool interrupted; /* Since it was last resumed. */
    int cpu;          /* The real one to which it is bound. */
    int listener;     /* Delivers the notifications of its program; -1: there are none. */
    bool notified;    /* It awaits the answer to `notification`: `registers` has only the call. */
    uint64_t notification;
};

struct guest_shared {
    int file;
    struct guest_page *page;
};

/* ---- cures.c: each source of nondeterminism has a cure, which tests can turn off ---------- */

enum guest_cure {
    CURE_ADDRESSES,   /* Mappings have the same addresses in every run. */
    CURE_RDTSC,       /* The time stamp counter follows virtual time. */
    CURE_CPUID,       /* The cpu has no rdrand, and is always core 0. */
    CURE_VDSO,        /* Clocks are read from our own vDSO. */
    CURE_AT_RANDOM,   /* The random bytes that a program gets at its start are seeded. */
    CURE_RANDOM,      /* So are getrandom() and /dev/urandom. */
    CURE_IDS,         /* Threads have invented ids. */
    CURE_FILE_STATUS, /* Files have invented numbers and virtual times. */
    CURE_COUNT,
};
/* True unless the variable FALLACY_WITHOUT_CURES names it. */
bool guest_cures(enum guest_cure cure);

/* ---- launch.c ------------------------------------------------------------------------------ */

/* Why guests cannot be started here; NULL if they can. */
const char *guest_unavailable(void);

bool guest_shared_open(struct guest_shared *shared);
void guest_shared_close(struct guest_shared *shared);

#define GUEST_USER 1000 /* The user and group id that guests see. */

/* Start a blank guest, for guest_load(). The caller closes its `listener` after it and all its
 * descendants have ended. */
bool guest_launch(struct guest *guest, const struct guest_shared *shared,
                  const char *const *arguments, const char *const *environment);

/* Open the supervisor's `file` in the guest; returns the real descriptor or -errno. */
long guest_open(struct guest *guest, const struct guest_shared *shared, int file, int flags);

/* ---- space.c ------------------------------------------------------------------------------- */

/* Where the parts of a program lie. It is in the guest's own memory, so that fork() copies it. */
struct guest_layout {
    uint64_t heap_begin;
    uint64_t heap_end;
    uint64_t stack_begin;   /* It ends at GUEST_HIDDEN_AT. */
    uint64_t stack_pointer; /* At the program's start. */
    uint64_t vector_begin;  /* The auxiliary vector. */
    uint64_t vector_end;
    uint64_t arguments_begin;
    uint64_t environment_begin; /* The arguments end there. */
    uint64_t environment_end;
};
#define GUEST_LAYOUT_AT (GUEST_HIDDEN_AT - sizeof(struct guest_layout))
#define GUEST_STACK_FLAGS (MAP_FIXED | MAP_GROWSDOWN | MAP_STACK | MAP_NORESERVE)
bool guest_layout(const struct guest *guest, struct guest_layout *layout);

/* Make the process of this first thread blank. Returns 0 or -errno; -ESRCH: it cannot go on. */
long guest_exec(struct guest *guest, uint64_t arguments, uint64_t environment);
/* The second half of that, for a guest that has just executed the blank program. */
bool guest_arrange_space(struct guest *guest);

long guest_map_zeros(struct guest *guest, uint64_t at, uint64_t size_bytes, int access, int flags);
long guest_brk(struct guest *guest, uint64_t wanted);
uint64_t guest_stack_begin(uint64_t limit_bytes);
/* After a fault at `address`: true if a limit that was raised since the start gives room there. */
bool guest_grow_stack(struct guest *guest, uint64_t address, uint64_t limit_bytes);

static inline uint64_t guest_page_end(uint64_t address)
{
    return (address + PAGE_SIZE - 1) & PAGE_MASK;
}

/* ---- load.c -------------------------------------------------------------------------------- */

struct guest_program {
    struct binary binary;
    struct binary loader; /* If the binary names one. */
    const char *path;     /* As it was given to execve(). */
    uint64_t stack_bytes;
    uint32_t ids[4]; /* The real and the effective user, and the same for the group. */
    uint8_t random[16];
};
/* The blank guest then stands before the program's first instruction. False: it cannot go on. */
bool guest_load(struct guest *guest, const struct guest_shared *shared,
                const struct guest_program *program);

/* ---- guest.c ------------------------------------------------------------------------------- */

enum guest_stop {
    GUEST_AT_CALL,     /* `registers` has the call. */
    GUEST_FAULTED,     /* An instruction raised `*signal`; `registers` is current. */
    GUEST_TICK,        /* It is still running: see guest_watch_begin(). */
    GUEST_INTERRUPTED, /* By guest_interrupt(); `registers` is current. */
    GUEST_GONE,        /* It was killed from outside. */
};

/* Let it run. `signal`: the one that it faulted with or that guest_raise() sent, to be handled. */
void guest_resume(struct guest *guest, int signal);
enum guest_stop guest_wait(struct guest *guest, siginfo_t *signal);
/* Stop a running guest between two instructions, unless it stops for another reason first. */
void guest_interrupt(struct guest *guest);
/* Run one instruction of an interrupted guest. False if it faults, which it will do again. */
bool guest_step(struct guest *guest);

/* Make all of `registers` valid, and the guest ready for ptrace. */
void guest_hold(struct guest *guest);

/* Set the result of the call at which it stands. */
void guest_return(struct guest *guest, long result);

/* Make a real call in the guest, and return its result. The guest's registers stay. */
long guest_call(struct guest *guest, long number, const uint64_t arguments[6]);
/* The first half of that: returns the wait status of the next stop that matters, or -1. */
int guest_begin_call(struct guest *guest, long number, const uint64_t arguments[6]);
long guest_call_result(const struct guest *guest, int status); /* The second half. */
/* Resume, and return the wait status of the next stop by ptrace, or -1. */
int guest_next_trap(struct guest *guest);

/* clone(), for a child that returns 0 from the parent's current call. Returns 0 or -errno. */
long guest_clone(struct guest *guest, uint64_t flags, uint64_t stack, uint64_t tls,
                 struct guest *child);
/* End a thread that is not the first of its process. */
void guest_exit(struct guest *guest);
/* Kill the process of the thread, and wait for the thread. The first thread must come last. */
void guest_kill(struct guest *guest);

/* Send an unblocked signal, and stop just before its handler is entered. */
void guest_raise(struct guest *guest, const siginfo_t *info);
/* After guest_raise(): enter the handler, which restores `mask` when it returns. */
void guest_enter_handler(struct guest *guest, int signal, uint64_t mask);
uint64_t guest_signal_mask(struct guest *guest);
void guest_set_signal_mask(struct guest *guest, uint64_t mask);

/* Its memory. False unless all bytes were copied. */
bool guest_read(const struct guest *guest, uint64_t address, void *data, size_t size_bytes);
bool guest_write(const struct guest *guest, uint64_t address, const void *data, size_t size_bytes);
/* Returns 0, -EFAULT or -ENAMETOOLONG. */
long guest_read_text(const struct guest *guest, uint64_t address, char *text, size_t size_bytes);

/* ---- cpu.c --------------------------------------------------------------------------------- */

/* If the guest faulted at rdtsc, cpuid or rdrand, do that instruction and return true. */
bool guest_emulate(struct guest *guest, struct guest_page *page, const siginfo_t *fault);

/* Trap these instructions in the supervisor as well, until it executes one of them. A switch
 * between two processes with different traps is several times slower. */
void guest_share_traps(void);
void guest_unshare_traps(void);

/* rdrand.c: mmap() in the guest. `file` is the supervisor's descriptor of the same file. */
long guest_map_file(struct guest *guest, int file, const uint64_t arguments[6]);

/* ---- watch.c ------------------------------------------------------------------------------- */

/* Counted: while any machine exists, the supervisor stays on one core, which guests share. */
void guest_watch_open(void);
void guest_watch_close(void);
/* Between these two, guest_wait() returns GUEST_TICK at each beat, 100 times a second. */
void guest_watch_begin(void);
void guest_watch_end(void);
void guest_watch_hurry(void); /* The next few beats come sooner. */
uint64_t guest_beats(void);   /* So far. */
uint64_t guest_ticks(void);   /* So far; one for every 20 beats. */
int guest_core(void);
void guest_end_wait(void); /* For signal handlers: guest_wait() looks at its guest again. */

uint64_t guest_cpu_ns(const struct guest *guest);       /* Real, of its process. */
uint64_t guest_memory_bytes(const struct guest *guest); /* Resident; 0: it has ended. */

#endif
