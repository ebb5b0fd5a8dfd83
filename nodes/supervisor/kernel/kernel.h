/* The Linux that a machine's programs see. Each family of system calls has a file in
 * files/, io/, net/ or tasks/.
 *
 * A handler returns the call's result, -errno, or CALL_WAITS after it has noted in the thread what
 * it waits for. The scheduler calls the handler again, with `again` set, once that has happened or
 * the deadline has passed. */
#ifndef NODES_SUPERVISOR_KERNEL_KERNEL_H
#define NODES_SUPERVISOR_KERNEL_KERNEL_H

#include "nodes/supervisor/kernel/files.h"
#include "nodes/supervisor/kernel/io.h"
#include "nodes/supervisor/kernel/net.h"
#include "nodes/supervisor/kernel/reports.h"
#include "nodes/supervisor/kernel/tasks.h"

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
    uint32_t spins;          /* Calls in a row that only yielded or read the clock. */
    struct spinner *spinner; /* Not NULL: it is parked (spinners.h). */
    bool has_spun;
    struct signals pending;
    struct thread_traits traits;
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
    uint64_t futex_key; /* Its memory_key(); 0: not yet known. */
    uint32_t futex_bits;
    uint64_t order; /* Of a futex's waiters. */
    struct sync sync;
    uint64_t sync_token;
    struct inode *synced; /* Held. */
    long result;          /* Of a call that waits for its sync or its child. */
    uint64_t awaited_signals;
    char *created;      /* The path of the file that it creates, if a fault may wait for that. */
    bool mask_replaced; /* For this call; `usual_mask` returns afterwards. */
    uint64_t usual_mask;
};

#define LAST_LINES 8

struct program {
    struct report_reader reports;
    char last_lines[LAST_LINES][240];
    uint64_t line_count;
    int process_id;
    struct file *input;    /* The writing end of its stdin; NULL: its number is free. */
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
    uint64_t memory_bytes;
    const char *hostname;
    uint32_t computing_s;
    bool is_unattended;
    bool listens;
    uint64_t booted_ns; /* In the run's time. */
    char lacked[200];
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
    struct tasks tasks;
    struct alarm *alarms;
    struct epoll *epolls;
    struct pipe *named_pipes;
    struct bytes owner_signals;
    struct bytes forwards; /* Of struct machine_forward. */
    struct segment *segments;
    struct queued_notice *notices;
    struct queued_notice *last_notice;
    struct queued_notice *taken;
    uint64_t busy_until_ns; /* When its calls so far would be over at a sustainable rate. */
    bool loaded[1 << 14]; /* The real files that it has opened, by the low bits of their numbers. */
    uint64_t busy_lines;  /* Of output, since it was last idle. */
    uint64_t printed_bytes;
    struct {
        uint64_t tick;      /* Of the last look at the next two. */
        uint64_t cpu_ns;    /* Real, of all processes. */
        uint64_t now_ns;    /* Virtual. */
        uint64_t excess_ns; /* Cpu time that no progress of virtual time has made up for. */
        uint32_t numbers;
        bool works; /* A program has read, written or walked its memory since the last look. */
    } pace;
    struct {
        uint64_t since_ns;
        uint64_t seen_ns;   /* When a thread was last parked. */
        uint32_t lap_steps; /* Of the last loop. */
        uint64_t cpu_ns;    /* Real, at the first look at the running thread. */
        uint64_t pages;     /* A hash set of those that it was seen to use since then. */
        bool preempts;
    } spinning;
    long (*read_input)(void *data, size_t size_bytes); /* As in struct machine_options. */
    long (*write_output)(int file, const void *data, size_t size_bytes);
    bool called[GUEST_CALLS];
    struct bytes used; /* The names that call_uses() has seen, each with its NUL. */
    uint8_t *buffer;   /* TRANSFER_BYTES */
};

static inline uint64_t now_ns(const struct machine *m)
{
    return m->shared.page->now_ns;
}

static inline bool time_is_up(const struct thread *t)
{
    return t->deadline_ns <= now_ns(t->machine);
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

/* Handle the call at which the thread has stopped, or handle it again. */
void call_begin(struct thread *t);
void call_retry(struct thread *t);
/* End the thread's call, so that it can run. */
void call_finish(struct thread *t, long result);
/* Release what a waiting call holds. */
void call_release(struct thread *t);
/* The call uses the option, family or file of this name. Unless its row (support.h) says that it is
 * fully simulated, the run names it. A system call's own name needs no mention. */
void call_uses(const struct thread *t, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
long call_succeeds(struct thread *t); /* A handler for calls without an effect here. */
long call_wait(struct thread *t, enum wait wait);
/* Wait for events of the file; -EAGAIN if it must not block. */
long call_wait_for(struct thread *t, struct file *file, uint32_t events, int flags);

/* tasks/exec.c: load a program into the first thread of a new process. Returns 0 or -errno. */
long exec_first(struct thread *t, const char *path);

/* machine.c: let the other machines that see the inode look at what their threads wait for. */
void machines_wake(const struct machine *m, const struct inode *inode);

/* machine_files.c: what a boot does to the disk. `open_folders` is as in struct machine_options. */
void machine_files_boot(struct machine *m, bool is_new, const char *open_folders);
struct inode *machine_inode_at(struct machine *m, const char *path);

/* ---- output.c ------------------------------------------------------------------------------ */

void bytes_append(struct bytes *bytes, const void *data, size_t size_bytes);
static inline size_t bytes_size(const struct bytes *bytes)
{
    return bytes->end - bytes->begin;
}

void notice_add(struct machine *m, enum machine_notice_kind kind, uint32_t program, int status,
                const char *text);
bool notice_take(struct machine *m, struct machine_notice *notice);
void notice_stop(struct machine *m, enum machine_notice_kind kind, uint32_t program,
                 const char *format, ...) __attribute__((format(printf, 4, 5)));
#define notice_failure(m, ...) notice_stop(m, MACHINE_FAILED, __VA_ARGS__)
#define notice_limit(m, ...) notice_stop(m, MACHINE_LIMIT, __VA_ARGS__)
/* For machine_lacked(). A `host` of NULL stands for a terminal. */
void notice_lack(struct machine *m, const char *host);
struct file *input_new(struct machine *m); /* For `read_input`; without that, it is empty. */
void output_note_last_lines(struct machine *m, uint32_t program);
struct file *output_new(struct machine *m, uint32_t program, uint32_t stream);
void output_flush(struct machine *m, uint32_t program); /* Report unfinished lines. */

#endif
