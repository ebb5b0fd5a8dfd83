/* Processes, signals, time, and what a program can learn of its machine. */
#ifndef NODES_SUPERVISOR_TASKS_TASKS_H
#define NODES_SUPERVISOR_TASKS_TASKS_H

#include "nodes/supervisor/io/io.h"

extern const struct call exec_calls[], futex_calls[], process_calls[], signal_calls[],
    system_calls[], time_calls[], timer_calls[];
#define TASKS_FAMILIES                                                                             \
    exec_calls, futex_calls, process_calls, signal_calls, system_calls, time_calls, timer_calls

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

struct thread_traits {
    uint64_t rseq_at;
};

/* This folder's part of a machine. */
struct tasks {
    struct credentials user; /* Whom programs start as. */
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
    bool stopped; /* By a signal. */
    struct descriptor *descriptors;
    uint32_t descriptor_count;
    struct inode *folder;
    struct inode *root; /* After chroot(); NULL: the disk's. */
    struct inode *executable;
    mode_t umask;
    struct credentials user;
    struct rlimit limits[RLIM_NLIMITS];
    struct action actions[SIGNALS];
    struct signals pending;
    struct mapping *mappings;
    int timer_ids;
    uint64_t cpu_ns;
};

/* time.c. These return false for an invalid value. */
bool time_get(const struct thread *t, uint64_t address, uint64_t *ns);
long time_put(const struct thread *t, uint64_t address, uint64_t ns);
bool time_is_wall(int clock);
uint64_t time_absolute(const struct machine *m, uint64_t ns, bool wall); /* As a deadline. */
void time_set_deadline(struct thread *t, uint64_t deadline_ns);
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
/* The part of execve that follows the loading. `name` is the path that the caller gave. */
void process_begin_program(struct thread *t, struct inode *binary, const char *name);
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

/* accounts.c */
#define TERMINAL_GROUP 5
#define say(out, ...) ((void)fprintf(out, __VA_ARGS__))         /* To a stream in memory. */
void accounts_print(FILE *out, bool groups);                    /* /etc/passwd or /etc/group */
bool accounts_find(const char *text, struct credentials *user); /* "USER[:GROUP]" */

/* system.c */
void tasks_boot(struct machine *m, const char *user);
void tasks_halt(struct machine *m); /* After all processes have ended. */
void random_fill(struct machine *m, uint8_t *data, size_t size_bytes);

/* proc.c */
enum { DEVICE_NULL = 3, DEVICE_ZERO = 5, DEVICE_RANDOM = 8, DEVICE_URANDOM = 9 };
void proc_install(struct machine *m);
/* Make /proc/self show the thread's process as far as `path` needs it; may rewrite `path`. */
void proc_refresh(struct thread *t, char path[PATH_MAX]);
/* The descriptor that a path such as /dev/stdout names; -1: none. */
int proc_descriptor(const char *path);

#endif
