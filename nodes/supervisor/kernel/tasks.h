/* Processes, signals, time, and what a program can learn of its machine. */
#ifndef NODES_SUPERVISOR_KERNEL_TASKS_H
#define NODES_SUPERVISOR_KERNEL_TASKS_H

#include "nodes/supervisor/kernel/io.h"

extern const struct call clone_calls[], exec_calls[], futex_calls[], group_calls[], queue_calls[],
    semaphore_calls[], option_calls[], priority_calls[], process_calls[], signal_calls[],
    signal_use_calls[], system_calls[], time_calls[], timer_calls[], user_calls[], wait_calls[];
#define TASKS_FAMILIES                                                                             \
    clone_calls, exec_calls, futex_calls, group_calls, queue_calls, semaphore_calls, option_calls, \
        priority_calls, process_calls, signal_calls, signal_use_calls, system_calls, time_calls,   \
        timer_calls, user_calls, wait_calls

#define KERNEL_RELEASE "6.1.0"
#define KERNEL_VERSION "#1"
#define TICK_OF_USERS_NS (10 * SIM_MS) /* The unit of times() and /proc. */
#define RESIDENT_KIB 16384     /* What every process is said to use: the truth would not repeat. */
#define FIRST_QUEUED_SIGNAL 32 /* The kernel's SIGRTMIN. */
#define QUEUED_SIGNALS_MAX 8192
#define SIGNAL_BIT(number) (UINT64_C(1) << ((number)-1))

struct action { /* The kernel's struct sigaction. */
    uint64_t handler;
    uint64_t flags;
    uint64_t restorer;
    uint64_t mask;
};

struct signals {
    uint64_t set;
    siginfo_t *details; /* The oldest first. */
    uint32_t count;
};

struct capabilities {
    uint64_t effective;
    uint64_t permitted;
    uint64_t inheritable;
    uint64_t bounding;
    uint64_t ambient;
    uint32_t secure_bits;
};

/* What a thread inherits from its creator. */
struct thread_settings {
    struct credentials user;
    struct capabilities capabilities;
    uint64_t cpus;
    int nice;
    int policy;
    int priority;
    int io_priority;
    uint64_t slack_ns;
    bool no_new_privileges;
};

struct thread_traits {
    struct thread_settings settings;
    uint64_t rseq_at;
    uint64_t robust_list_at;
    uint64_t handler_mask; /* The signals that the return from a handler may unblock. */
    int parent_death_signal;
};

/* This folder's part of a machine. */
struct tasks {
    struct credentials user; /* Whom programs start as. */
    struct inode *proc;
    struct inode *pts;
    struct inode *nameless; /* Where the last link to a pipe or socket in /proc led. */
    uint16_t boot_id[8];    /* Drawn when it is first read. */
    struct terminal *terminals;
    struct ipc_object *ipc_objects;
};

struct process {
    struct process *next;
    int id;
    int group;
    int session;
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
    struct credentials user; /* As a thread last set them; files and sockets go by these. */
    struct rlimit limits[RLIM_NLIMITS];
    struct action actions[SIGNALS];
    struct signals pending;
    int timer_ids;
    uint64_t cpu_ns;
    uint64_t children_cpu_ns; /* Of those that it has waited for. */
    uint64_t started_ns;
    int parent_thread_id;
    int exit_signal;
    int news; /* The wait status of a stop or continuation that the parent has not taken; or 0. */
    uint32_t descriptor_table; /* Equal in processes that share their descriptors; or 0. */
    uint32_t barriers;         /* The commands of membarrier() that it has registered. */
    bool has_executed;
    bool is_subreaper;
    struct {
        bool undumpable;
        bool no_huge_pages;
        int oom_score;
        int core_filter;
    } options;
    char name[16]; /* After its end. */
};

/* time.c. These return false for an invalid value. */
bool time_get(const struct thread *t, uint64_t address, uint64_t *ns);
long time_put(const struct thread *t, uint64_t address, uint64_t ns);
bool time_is_wall(int clock);
uint64_t time_absolute(const struct machine *m, uint64_t ns, bool wall); /* As a deadline. */
void time_set_deadline(struct thread *t, uint64_t deadline_ns);
bool time_read(const struct machine *m, int clock, uint64_t *ns); /* A clock of time_resolve(). */
int time_resolve(const struct thread *t, int clock); /* Name the owner of a clock of cpu time. */
struct timeval time_as_timeval(uint64_t ns);
long time_put_usage(const struct thread *t, uint64_t address, uint64_t cpu_ns);
/* timers.c */
void alarms_note_delivery(const struct thread *t, const siginfo_t *info);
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

/* The thread that an argument names, where 0 is the caller. */
struct thread *thread_named(struct thread *t, int id);

/* wait.c */
void child_notify(struct machine *m, struct process *child, int status); /* Tell its parent. */
long pidfd_add(struct thread *t, int id, int flags);
int pidfd_id(const struct file *file); /* 0: it is no pidfd. */

/* groups.c */
const struct process *group_find(const struct machine *m, int group);
bool group_is_orphaned(const struct machine *m, int group);
void group_signal(struct machine *m, int group, int number);
/* The group has lost a tie to its session. Hang it up if it is stopped for ever otherwise. */
void group_abandon(struct machine *m, int group);
void process_suspend(struct machine *m, struct process *process, int number);
void process_continue(struct machine *m, struct process *process);

/* users.c */
void user_begin(struct thread *t); /* For the first thread of a program. */
void user_execute(struct thread *t);
bool user_can(const struct thread *t, int capability);
long user_option(struct thread *t); /* The part of prctl() about capabilities, or CALL_UNKNOWN. */

/* options.c */
#define TIMER_SLACK_NS (50 * SIM_US)
void process_default_limits(struct process *process);

/* priorities.c */
uint64_t cpus_of_machine(const struct machine *m); /* A bit for each. */
/* Abort the restartable sequence in which a thread was stopped. Its registers must be valid. */
void rseq_interrupt(struct thread *t);

/* ipc.c */
void ipc_undo(struct machine *m, const struct process *ended);
void ipc_release(struct machine *m);

/* terminals.c */
void terminals_install(struct machine *m);
/* Send the signals that terminals have raised, and release closed ones; never during a call. */
void terminals_settle(struct machine *m);
void terminal_leave(struct machine *m, int session);
/* The device of a session's terminal, or 0, and the group in its foreground, or -1. */
uint32_t terminal_device(const struct machine *m, int session, int *foreground);

/* futex.c */
bool futex_is_locking(const struct thread *t); /* Is its call FUTEX_LOCK_PI? */
void futex_abandon(struct thread *ended); /* Pass on its locks, while its memory still exists. */
long futex_wake(const struct thread *waker, uint64_t address, uint64_t count, uint32_t bits);

/* signals.c. `thread` NULL: any of the process. */
void signal_send(struct machine *m, struct process *process, struct thread *thread,
                 const siginfo_t *info);
siginfo_t signal_from(const struct process *sender, int number, int code); /* NULL: the kernel. */
/* Remove the lowest pending signal of a set. False if there is none. */
bool signal_take(struct thread *t, uint64_t set, siginfo_t *info);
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

/* install.c */
enum { DEVICE_NULL = 3, DEVICE_ZERO = 5, DEVICE_FULL = 7, DEVICE_RANDOM = 8, DEVICE_URANDOM = 9 };
void proc_install(struct machine *m, const char *hosts);
struct inode *install_inode(struct machine *m, const char *path, mode_t mode); /* Owned by root. */

/* proc.c */
void proc_attach(struct machine *m);
void proc_forget(struct machine *m, const struct process *process, int id); /* Or its thread. */
int proc_folder_id(const struct machine *m, const struct inode *inode); /* Of /proc/ID; else 0. */

#endif
