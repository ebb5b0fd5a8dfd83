/* The Linux that a machine's programs see. This folder has a file for each family of system calls.
 *
 * A handler returns the call's result, -errno, or CALL_WAITS after it has noted in the thread what
 * it waits for. The scheduler calls the handler again, with `again` set, once that has happened or
 * the deadline has passed. */
#ifndef NODES_SUPERVISOR_CALLS_KERNEL_H
#define NODES_SUPERVISOR_CALLS_KERNEL_H

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "nodes/supervisor/calls/notice.h"
#include "nodes/supervisor/disk/disk.h"
#include "nodes/supervisor/guest/guest.h"
#include "sim/base/sort.h"

#define CALL_WAITS (-5000L)
#define CALL_UNKNOWN (-5001L) /* Not simulated: it fails with ENOSYS, and a notice names it. */

/* The clocks when the world begins: not 0, which programs take for "no time". */
#define MONOTONIC_BEGIN_NS (1000 * SIM_S)
#define WALL_BEGIN_NS (UINT64_C(1767225600) * SIM_S) /* 2026-01-01 */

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

/* ---- Open files ---------------------------------------------------------------------------- */

struct thread;
struct machine;

/* The guest's side of a read or a write. */
struct transfer {
    const struct iovec *parts;
    size_t part_count;
    size_t size_bytes;
    int64_t offset;         /* -1: the file's own. */
    int flags;              /* MSG_* */
    uint64_t address;       /* Of a struct sockaddr in the guest; 0: none. */
    uint32_t address_bytes; /* A read replaces it by the size of the sender's address. */
    int result_flags;
};

struct file;
struct file_type {
    mode_t mode;
    long (*read)(struct thread *t, struct file *file, struct transfer *transfer);
    long (*write)(struct thread *t, struct file *file, struct transfer *transfer);
    uint32_t (*events)(const struct file *file); /* POLL*. NULL: always ready, like a disk file. */
    size_t (*readable_bytes)(const struct file *file);
    void (*close)(struct machine *m, struct file *file);
};

/* An open file description: the first member of each type's own struct. */
struct file {
    const struct file_type *type;
    uint32_t references;
    int flags; /* O_* */
    uint32_t number;
    uint64_t input_edges;  /* For edge-triggered epoll: how often it has announced data, */
    uint64_t output_edges; /* or room. */
    struct inode *inode;   /* NULL: not in the file system. */
    uint64_t offset;
};

/* ---- Processes and threads ----------------------------------------------------------------- */

struct descriptor {
    struct file *file;
    bool closes_on_exec;
};

struct action { /* The kernel's struct sigaction. */
    uint64_t handler;
    uint64_t flags;
    uint64_t restorer;
    uint64_t mask;
};

/* Counts expirations: of a timerfd, a POSIX timer or the interval timer. */
struct alarm {
    struct alarm *next; /* Of the machine's. */
    uint64_t deadline_ns;
    uint64_t interval_ns;
    uint64_t expirations;
    int clock;
    struct file *file;       /* Becomes readable; or */
    struct process *process; /* gets `signal`. */
    siginfo_t signal;
    int thread_id; /* 0: any. */
};

struct signals {
    uint64_t set;
    siginfo_t *details; /* By number - 1; NULL until the first. */
};

struct process {
    struct process *next;
    int id;
    int group;
    uint32_t program;
    struct process *parent; /* NULL: the machine. */
    uint32_t memory;        /* Equal in processes that share their memory. */
    struct thread *first;   /* NULL: it has ended, with `status`. */
    struct thread *vfork_parent;
    uint32_t thread_count;
    int status;
    struct descriptor *descriptors;
    uint32_t descriptor_count;
    struct inode *folder;
    struct inode *executable;
    mode_t umask;
    struct action actions[SIGNALS];
    struct signals pending;
    struct mapping *mappings;
    int timer_ids;
    uint64_t cpu_ns;
};

enum wait {
    WAIT_NONE,
    WAIT_FILE,   /* For `events` of `file`. */
    WAIT_CHANGE, /* For anything on the machine; the handler looks itself. */
    WAIT_FUTEX,
    WAIT_TIME,
    /* Signals do not interrupt the following. */
    WAIT_SYNC,
    WAIT_VFORK,
    WAIT_FAULT, /* For a fault that strikes before the call. */
    WAIT_ENDED, /* Also a first thread, which must stay until its process ends. */
};

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): ordered by topic; there are few. */
struct thread {
    struct machine *machine;
    struct process *process;
    struct guest guest;
    int id;
    char name[16];
    uint64_t clear_id_at; /* set_tid_address() */
    uint64_t cpu_ns;
    uint32_t spins; /* Calls in a row that only yielded or read the clock. */
    struct signals pending;
    /* The current call. */
    long call;
    uint64_t arguments[6];
    bool again;
    size_t done_bytes;
    enum wait wait;
    bool restarts;        /* After a handler with SA_RESTART. */
    uint64_t deadline_ns; /* SIM_NEVER: none. */
    bool on_wall_clock;
    uint64_t remaining_at; /* Where an interrupted sleep stores the time left. */
    struct file *file;     /* Referenced. */
    uint32_t events;
    struct pollfd *polled;
    size_t polled_count;
    uint64_t futex;
    uint32_t futex_bits;
    uint64_t order; /* Of a futex's waiters; of the changes that a sync covers. */
    uint64_t sync_token;
    struct inode *synced; /* Held. */
    long result;          /* Of a call that waits for its sync or its child. */
    uint64_t awaited_signals;
    char *created;      /* The path of the file that it creates, if a fault may wait for that. */
    bool mask_replaced; /* For this call; `usual_mask` returns afterwards. */
    uint64_t usual_mask;
};

struct program {
    int process_id;
    struct file *input;    /* The writing end of its stdin. */
    struct bytes lines[2]; /* The unfinished lines of stdout and stderr. */
    int listener;          /* As in struct guest. */
};

struct queued_notice;

struct machine {
    struct machine *next;
    struct sim_env *env;
    struct disk *disk;
    struct guest_shared shared;
    uint32_t cpus;
    bool linux_timers;
    uint64_t memory_bytes;
    uint32_t timer;
    struct program *programs;
    uint32_t program_count;
    struct process *processes;
    uint32_t process_count;
    struct thread **threads; /* In the order of their creation. */
    uint32_t thread_count;
    struct thread *last;    /* That ran. */
    struct thread *struck;  /* Its call has just made a fault due. */
    struct thread *starved; /* By a fault. */
    int ids;
    uint32_t numbers; /* Of files and memories. */
    uint64_t order;
    bool changed; /* Since the waiting threads were last looked at. */
    bool stops;   /* A fault is due. */
    bool idle;
    bool failed;
    bool halted; /* It sends nothing more. */
    struct alarm *alarms;
    struct epoll *epolls;
    struct socket *sockets;
    struct segment *segments;
    uint32_t next_port;
    uint32_t unix_ports;
    struct queued_notice *notices;
    struct queued_notice *last_notice;
    struct queued_notice *taken;
    uint64_t busy_until_ns; /* When its calls so far would be over at a sustainable rate. */
    uint64_t busy_lines;    /* Of output, since it was last idle. */
    uint64_t printed_bytes;
    struct {
        uint64_t tick;      /* Of the last look at the next two. */
        uint64_t cpu_ns;    /* Real, of all processes. */
        uint64_t now_ns;    /* Virtual. */
        uint64_t excess_ns; /* Cpu time that no progress of virtual time has made up for. */
    } pace;
    bool refused[GUEST_CALLS];
    uint8_t *buffer; /* TRANSFER_BYTES */
};

static inline uint64_t now_ns(const struct machine *m)
{
    return m->shared.page->now_ns;
}

static inline int int_argument(const struct thread *t, int i)
{
    return (int)t->arguments[i];
}

static inline bool get(const struct thread *t, uint64_t address, void *data, size_t size_bytes)
{
    return guest_read(&t->guest, address, data, size_bytes);
}

/* Returns 0 or -EFAULT. Does nothing for the address 0, which means "not wanted" to most calls. */
static inline long put(const struct thread *t, uint64_t address, const void *data,
                       size_t size_bytes)
{
    return address == 0 || guest_write(&t->guest, address, data, size_bytes) ? 0 : -EFAULT;
}

/* ---- table.c ------------------------------------------------------------------------------- */

/* A handler and the system calls that it serves. */
struct call {
    long (*handle)(struct thread *t); /* NULL ends a family's rows. */
    const long *numbers;              /* Terminated by -1. */
};
#define CALLS(...) ((const long[]){__VA_ARGS__, -1})
extern const struct call descriptor_calls[], epoll_calls[], exec_calls[], file_calls[],
    futex_calls[], io_calls[], lock_calls[], memory_calls[], path_calls[], pipe_calls[],
    poll_calls[], process_calls[], signal_calls[], socket_calls[], system_calls[], time_calls[],
    timer_calls[];

/* Handle the call at which the thread has stopped, or handle it again. */
void call_begin(struct thread *t);
void call_retry(struct thread *t);
/* End the thread's call, so that it can run. */
void call_finish(struct thread *t, long result);
/* Release what a waiting call holds. */
void call_release(struct thread *t);
long call_succeeds(struct thread *t); /* A handler for calls without an effect here. */
long call_wait(struct thread *t, enum wait wait);
/* Wait for events of the file; -EAGAIN if it must not block. */
long call_wait_for(struct thread *t, struct file *file, uint32_t events, int flags);

/* ---- output.c ------------------------------------------------------------------------------ */

void bytes_append(struct bytes *bytes, const void *data, size_t size_bytes);
static inline size_t bytes_size(const struct bytes *bytes)
{
    return bytes->end - bytes->begin;
}

void notice_add(struct machine *m, enum machine_notice_kind kind, uint32_t program, int status,
                const char *text);
bool notice_take(struct machine *m, struct machine_notice *notice);
/* Stop the machine with MACHINE_FAILED. */
void notice_failure(struct machine *m, uint32_t program, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
struct file *output_new(struct machine *m, uint32_t program, uint32_t stream);
void output_flush(struct machine *m, uint32_t program); /* Report unfinished lines. */

/* ---- descriptors.c --------------------------------------------------------------------------- */

/* Without a reference; `size_bytes` is that of the type's struct. */
void *file_new(struct machine *m, const struct file_type *type, size_t size_bytes, int flags);
void file_release(struct machine *m, struct file *file);
uint32_t file_events(const struct file *file);
void file_announce(struct machine *m, struct file *file, bool input, bool output);

struct file *descriptor_file(const struct process *process, int descriptor); /* NULL: closed. */
/* The file of the call's first argument. */
struct file *first_file(const struct thread *t);
/* Give it the lowest free descriptor from `lowest`, or release it. */
long descriptor_add(struct thread *t, struct file *file, int lowest, bool closes_on_exec);
/* Two descriptors, stored at `address`. */
long descriptor_add_pair(struct thread *t, struct file *files[2], uint64_t address, int flags);
void descriptor_set(struct machine *m, struct process *process, int descriptor, struct file *file,
                    bool closes_on_exec);

/* ---- io.c ---------------------------------------------------------------------------------- */

/* Copy at most `size_bytes` from or to the guest, after `done_bytes`. Return the count, or -EFAULT.
 * What is taken is in the machine's buffer. */
long transfer_take(struct thread *t, const struct transfer *transfer, size_t size_bytes);
long transfer_give(struct thread *t, const struct transfer *transfer, const void *data,
                   size_t size_bytes);

/* ---- Other families ------------------------------------------------------------------------ */

/* ties.c. True: a fault strikes before the call. */
bool ties_before(struct thread *t);
void ties_after(struct thread *t, long result);

/* time.c. These return false for an invalid value. */
bool time_get(const struct thread *t, uint64_t address, uint64_t *ns);
long time_put(const struct thread *t, uint64_t address, uint64_t ns);
bool time_is_wall(int clock);
uint64_t time_absolute(const struct machine *m, uint64_t ns, bool wall); /* As a deadline. */
void time_set_deadline(struct thread *t, uint64_t deadline_ns);
static inline bool time_is_up(const struct thread *t)
{
    return t->deadline_ns <= now_ns(t->machine);
}

/* timers.c */
uint64_t alarms_ring(struct machine *m); /* Returns the next deadline. */
void alarms_forget(struct machine *m, const struct process *process);

/* processes.c */
struct process *process_new(struct machine *m, uint32_t program);
struct thread *thread_new(struct machine *m, struct process *process, const struct guest *guest);
struct process *process_find(const struct machine *m, int id);
struct thread *thread_find(const struct machine *m, int id);
void process_end(struct machine *m, struct process *process, int status);
void process_leave_vfork(struct machine *m, struct process *process);
void processes_sweep(struct machine *m); /* Release ended threads; never during a call. */

/* futex.c */
long futex_wake(const struct thread *waker, uint64_t address, uint64_t count, uint32_t bits);

/* signals.c. `thread` NULL: any of the process. */
void signal_send(struct machine *m, struct process *process, struct thread *thread,
                 const siginfo_t *info);
void signal_self(struct thread *t, int number);
/* End the thread's wait if it has a signal to handle. */
void signal_interrupt(struct thread *t);
/* Before a thread runs: returns the signal with which to resume it, or 0. It may end instead. */
int signal_deliver(struct thread *t);
/* The same after an instruction has faulted. */
int signal_fault(struct thread *t, int number);
/* Replace the mask for this call, as ppoll() does; 0: do not. */
long signal_replace_mask(struct thread *t, uint64_t address);

/* system.c */
void random_fill(struct machine *m, uint8_t *data, size_t size_bytes);

/* pipes.c */
void pipe_new(struct machine *m, struct file *ends[2], int flags);
void pipe_append(struct machine *m, struct file *writer, const void *data, size_t size_bytes);

/* epoll.c */
void epolls_forget(struct machine *m, const struct file *file);

/* files.c */
struct file *inode_open(struct machine *m, struct inode *inode, int flags);
void inode_status(struct inode *inode, struct stat *status);
void file_status(const struct file *file, struct stat *status);
/* Sync an inode, or all (NULL); the call then returns `result`. */
long sync_begin(struct thread *t, struct inode *inode, long result);
void sync_finish(struct machine *m, uint64_t token, bool ok);

/* paths.c: the place of the path at `address`, from a folder's descriptor or AT_FDCWD. */
long path_find(struct thread *t, int folder, uint64_t address, bool follow, struct place *place);
long path_walk(struct thread *t, int folder, const char *path, bool follow, struct place *place);

/* proc.c */
enum { DEVICE_NULL = 3, DEVICE_ZERO = 5, DEVICE_RANDOM = 8, DEVICE_URANDOM = 9 };
void proc_install(struct machine *m);
/* Make /proc/self show the thread's process as far as `path` needs it; may rewrite `path`. */
void proc_refresh(struct thread *t, char path[PATH_MAX]);
/* The descriptor that a path such as /dev/stdout names; -1: none. */
int proc_descriptor(const char *path);

/* locks.c. `owner`: a process or an open file. */
long lock_control(struct thread *t, struct file *file, int command);
void locks_release(struct machine *m, struct inode *inode, const void *owner);

/* memory.c */
void mappings_copy(struct process *child, const struct process *parent);
void mappings_release(struct process *process);
/* Do two addresses, in different memories, show the same byte? */
bool memory_is_shared(const struct thread *a, uint64_t in_a, const struct thread *b, uint64_t in_b);
/* Release all segments of shared memory, or only those that are removed and detached. */
void segments_release(struct machine *m, bool all);

/* network.c */
uint32_t network_address(uint32_t node); /* In the host's byte order. */
void network_address_text(uint32_t node, char text[16]);
void network_receive(struct machine *m, uint32_t from, uint32_t message, const uint8_t *data,
                     size_t size_bytes);
void network_closed(struct machine *m, uint32_t node);

#endif
