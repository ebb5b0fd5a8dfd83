/* What the semaphores and the message queues of System V share. */
#ifndef NODES_SUPERVISOR_TASKS_IPC_H
#define NODES_SUPERVISOR_TASKS_IPC_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <sys/msg.h>
#include <sys/sem.h>
#include <unistd.h>

#include "nodes/supervisor/kernel/kernel.h"

enum ipc_kind { IPC_SEMAPHORES, IPC_QUEUE };

struct semaphore {
    int value;
    int process_id; /* That used it last. */
};

/* A queue's message, or what the end of a process adds to the semaphores of a set. */
struct ipc_item {
    struct ipc_item *next;
    long tag; /* The message's type, or the process's id. */
    size_t size_bytes;
    int data[];
};

struct ipc_object {
    struct ipc_object *next;
    enum ipc_kind kind;
    int id;
    union {
        struct ipc_perm rights;
        struct semid_ds set;
        struct msqid_ds queue;
    } status;
    struct ipc_item *items; /* The oldest first. */
    uint32_t count;
    struct semaphore semaphores[];
};

/* The key, or else the id, is the call's first argument. `access`: R_OK and W_OK. */
long ipc_get(struct thread *t, enum ipc_kind kind, uint32_t count, int flags);
long ipc_find(const struct thread *t, enum ipc_kind kind, int access, struct ipc_object **found);
long ipc_control(struct thread *t, enum ipc_kind kind, int command, uint64_t address);
struct ipc_item *ipc_append(struct ipc_object *object, long tag, size_t size_bytes);
void ipc_remove(struct ipc_item **link);
time_t ipc_time(const struct thread *t);

#endif
