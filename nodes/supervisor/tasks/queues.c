/* The message queues of System V. */
#include "nodes/supervisor/tasks/ipc.h"

#define MESSAGE_BYTES_MAX 8192 /* kernel.msgmax */

static long on_msgget(struct thread *t)
{
    return ipc_get(t, IPC_QUEUE, 0, int_argument(t, 1));
}

static long on_msgctl(struct thread *t)
{
    return ipc_control(t, IPC_QUEUE, int_argument(t, 1), t->arguments[2]);
}

static long on_msgsnd(struct thread *t)
{
    struct {
        long type;
        char text[MESSAGE_BYTES_MAX];
    } message;
    const size_t size_bytes = t->arguments[2];
    struct ipc_object *queue;
    const long error = ipc_find(t, IPC_QUEUE, W_OK, &queue);
    if (error || size_bytes > MESSAGE_BYTES_MAX) {
        return error ? error : -EINVAL;
    }
    if (!get(t, t->arguments[1], &message, sizeof(long) + size_bytes)) {
        return -EFAULT;
    }
    if (message.type < 1) {
        return -EINVAL;
    }
    struct msqid_ds *status = &queue->status.queue;
    if (status->msg_cbytes + size_bytes > status->msg_qbytes ||
        status->msg_qnum >= status->msg_qbytes) {
        return t->arguments[3] & IPC_NOWAIT ? -EAGAIN : call_wait(t, WAIT_CHANGE);
    }
    memcpy(ipc_append(queue, message.type, size_bytes)->data, message.text, size_bytes);
    status->msg_cbytes += size_bytes;
    status->msg_qnum++;
    status->msg_lspid = t->process->id;
    status->msg_stime = ipc_time(t);
    t->machine->changed = true;
    return 0;
}

static struct ipc_item **choose_message(struct ipc_object *queue, long type, bool except)
{
    struct ipc_item **lowest = NULL;
    for (struct ipc_item **link = &queue->items; *link; link = &(*link)->next) {
        const long own = (*link)->tag;
        if (type == 0 || (type > 0 && (own == type) != except)) {
            return link;
        }
        lowest = -own >= type && (!lowest || own < (*lowest)->tag) ? link : lowest;
    }
    return lowest;
}

static long on_msgrcv(struct thread *t)
{
    const uint64_t *a = t->arguments;
    struct ipc_object *queue;
    const long error = ipc_find(t, IPC_QUEUE, R_OK, &queue);
    if (error || a[4] & MSG_COPY) {
        return error ? error : CALL_UNKNOWN;
    }
    struct ipc_item **link = choose_message(queue, (long)a[3], a[4] & MSG_EXCEPT);
    if (!link) {
        return a[4] & IPC_NOWAIT ? -ENOMSG : call_wait(t, WAIT_CHANGE);
    }
    const struct ipc_item *message = *link;
    if (message->size_bytes > a[2] && !(a[4] & MSG_NOERROR)) {
        return -E2BIG;
    }
    const size_t size_bytes = sim_min(message->size_bytes, a[2]);
    const bool failed = put(t, a[1], &message->tag, sizeof(long)) ||
                        put(t, a[1] + sizeof(long), message->data, size_bytes);
    struct msqid_ds *status = &queue->status.queue;
    status->msg_cbytes -= message->size_bytes;
    status->msg_qnum--;
    status->msg_lrpid = t->process->id;
    status->msg_rtime = ipc_time(t);
    ipc_remove(link);
    t->machine->changed = true;
    return failed ? -EFAULT : (long)size_bytes;
}

const struct call queue_calls[] = {
    {on_msgget, CALLS(SYS_msgget)},
    {on_msgctl, CALLS(SYS_msgctl)},
    {on_msgsnd, CALLS(SYS_msgsnd)},
    {on_msgrcv, CALLS(SYS_msgrcv)},
    {0},
};
