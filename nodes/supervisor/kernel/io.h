/* Descriptors, and what all kinds of open file share. */
#ifndef NODES_SUPERVISOR_KERNEL_IO_H
#define NODES_SUPERVISOR_KERNEL_IO_H

#include "nodes/supervisor/kernel/base.h"

extern const struct call descriptor_calls[], epoll_calls[], io_calls[], pipe_calls[], poll_calls[],
    control_calls[], splice_calls[];
#define IO_FAMILIES                                                                                \
    descriptor_calls, epoll_calls, io_calls, pipe_calls, poll_calls, control_calls, splice_calls

#define TRANSFER_BYTES_MAX 0x7ffff000 /* By one call: read(2). */

/* The guest's side of a read or a write. */
struct transfer {
    const struct iovec *parts;
    size_t part_count;
    size_t size_bytes;
    int64_t offset; /* -1: the file's own. */
    int flags;      /* MSG_* */
    int file_flags; /* O_DSYNC and O_APPEND for this transfer alone, beside the file's own. */
    bool is_own;    /* Its one part is in the supervisor's memory, outside the machine's buffer. */
};

struct file;
struct file_type {
    mode_t mode;
    long (*read)(struct thread *t, struct file *file, struct transfer *transfer);
    long (*write)(struct thread *t, struct file *file, struct transfer *transfer);
    uint32_t (*events)(const struct file *file); /* POLL*. NULL: always ready, like a disk file. */
    size_t (*readable_bytes)(const struct file *file);
    void (*close)(struct machine *m, struct file *file);
    /* The type's own requests and commands. Both return CALL_UNKNOWN for any other. */
    long (*ioctl)(struct thread *t, struct file *file, uint32_t request, uint64_t argument);
    long (*fcntl)(struct thread *t, struct file *file, int command, uint64_t argument);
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
    struct f_owner_ex owner; /* With O_ASYNC it gets `signal`, or SIGIO if that is 0. */
    int signal;
    int async_descriptor;
};

struct descriptor {
    struct file *file;
    bool closes_on_exec;
};

static inline bool allows_direct_io(const struct inode *inode)
{
    return inode && S_ISREG(inode->mode) && inode->mount != MOUNT_PROC && inode->mount != MOUNT_SYS;
}

/* ---- descriptors.c --------------------------------------------------------------------------- */

/* Without a reference; `size_bytes` is that of the type's struct. */
void *file_new(struct machine *m, const struct file_type *type, size_t size_bytes, int flags);
void file_release(struct machine *m, struct file *file);
uint32_t file_events(const struct file *file);
void file_announce(struct machine *m, struct file *file, bool input, bool output);

struct file *descriptor_file(const struct process *process, int descriptor); /* NULL: closed. */
int descriptor_limit(const struct process *process);
int descriptor_lowest(const struct process *process, int lowest); /* That is free; or -EMFILE. */
/* The file of the call's first argument. */
struct file *first_file(const struct thread *t);
/* Give it the lowest free descriptor from `lowest`, or release it. */
long descriptor_add(struct thread *t, struct file *file, int lowest, bool closes_on_exec);
/* Two descriptors, stored at `address`. */
long descriptor_add_pair(struct thread *t, struct file *files[2], uint64_t address, int flags);
void descriptor_set(struct machine *m, struct process *process, int descriptor, struct file *file,
                    bool closes_on_exec);

/* ---- io.c ---------------------------------------------------------------------------------- */

bool file_permits(const struct file *file, bool writes); /* Accepts NULL. */
bool file_has_offset(const struct file *file);
/* Read the guest's list of parts into `parts`, which has room for IOV_MAX. */
long transfer_get_parts(const struct thread *t, struct transfer *transfer, struct iovec *parts,
                        uint64_t address, uint64_t count);
/* Copy at most `size_bytes` from or to the guest, after `done_bytes`. Return the count, or -EFAULT.
 * What is taken is in the machine's buffer. */
long transfer_take(struct thread *t, const struct transfer *transfer, size_t size_bytes);
long transfer_give(struct thread *t, const struct transfer *transfer, const void *data,
                   size_t size_bytes);

/* pipes.c */
void pipe_new(struct machine *m, struct file *ends[2], int flags);
void pipe_append(struct machine *m, struct file *writer, const void *data, size_t size_bytes);

/* Open a named pipe, and return the call's result. If that is CALL_WAITS, the handler's next turn
 * finds `t->file` set, and must call this again; the inode may then be NULL. */
long pipe_open(struct thread *t, struct inode *inode, int flags);
bool file_is_pipe(const struct file *file);
bool pipe_is_same(const struct file *a, const struct file *b);

/* control.c. A signal can end a process and close its files, so it is first queued. */
void owner_queue_signal(struct machine *m, const struct file *file, int number, int code);
void owners_signal(struct machine *m);

/* epoll.c */
void epolls_forget(struct machine *m, const struct file *file);

#endif
