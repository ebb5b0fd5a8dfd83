/* The calls that send and receive, and the queues in which messages wait. */
#include "nodes/supervisor/net/socket.h"

#define OVERHEAD_BYTES 768 /* What Linux charges for a message beside its data. */

/* ---- Queues -------------------------------------------------------------------------------- */

void queue_add(struct socket *s, struct queue *queue, struct envelope *envelope, const void *data,
               size_t size_bytes)
{
    const struct machine *machine = s->network->machine;
    struct message *m = disk_resize(NULL, sizeof *m + size_bytes);
    *m = (struct message){.envelope = *envelope, .size_bytes = size_bytes};
    m->envelope.arrived_ns =
        sim_max(WALL_BEGIN_NS + sim_wall_ns(s->network->env),
                machine ? now_ns(machine) + machine->shared.page->wall_gap_ns : 0);
    memcpy(m->data, data, size_bytes);
    envelope->files = NULL;
    envelope->file_count = 0;
    *(queue->first ? &queue->last->next : &queue->first) = m;
    queue->last = m;
    queue->count++;
    queue->charged_bytes += size_bytes + OVERHEAD_BYTES;
    socket_announce(s, true, false);
}

void queue_drop_first(struct network *n, struct queue *queue)
{
    struct message *m = queue->first;
    queue->first = m->next;
    queue->count--;
    queue->charged_bytes -= m->size_bytes + OVERHEAD_BYTES;
    envelope_release(n, &m->envelope);
    free(m);
}

void queue_clear(struct network *n, struct queue *queue)
{
    while (queue->first) {
        queue_drop_first(n, queue);
    }
}

static long give_first(struct thread *t, struct queue *queue, const struct transfer *transfer,
                       struct envelope *envelope)
{
    struct network *n = network_of(t->machine);
    const struct message *m = queue->first;
    const long size_bytes = (long)m->size_bytes;
    const long count = transfer_give(t, transfer, m->data, m->size_bytes);
    envelope_copy(n, envelope, &m->envelope);
    envelope->flags |= count < size_bytes ? MSG_TRUNC : 0;
    if (!(transfer->flags & MSG_PEEK)) {
        queue_drop_first(n, queue);
    }
    return count >= 0 && transfer->flags & MSG_TRUNC ? size_bytes : count;
}

long datagram_receive(struct thread *t, struct socket *s, struct transfer *transfer,
                      struct envelope *envelope)
{
    if (s->error) {
        return socket_take_error(s);
    }
    if (s->unread.first) {
        return give_first(t, &s->unread, transfer, envelope);
    }
    const long waits = socket_wait(t, s, INPUT, transfer->flags);
    return s->ended[INPUT] && (waits == CALL_WAITS || s->type == SOCK_SEQPACKET) ? 0 : waits;
}

long datagram_take(struct thread *t, const struct transfer *transfer, size_t most_bytes)
{
    if (transfer->size_bytes > sim_min(most_bytes, TRANSFER_BYTES)) {
        return -EMSGSIZE;
    }
    const long count = transfer_take(t, transfer, transfer->size_bytes);
    return count == (long)transfer->size_bytes ? count : -EFAULT;
}

/* ---- One message --------------------------------------------------------------------------- */

static struct envelope plain_envelope(const struct thread *t)
{
    const struct credentials *user = &t->process->user;
    return (struct envelope){.sender = {t->process->id, user->real_id, user->real_group},
                             .hops = -1,
                             .traffic_class = -1};
}

/* Releases the envelope. SIGPIPE may end the process, and the socket with it. */
static long send_one(struct thread *t, struct socket *s, struct transfer *transfer,
                     struct envelope *envelope)
{
    const int refused = transfer->flags & (MSG_OOB | MSG_FASTOPEN);
    if (refused && s->type == SOCK_STREAM) {
        call_uses(t, refused & MSG_OOB ? "MSG_OOB" : "MSG_FASTOPEN");
    }
    const long result = refused ? -EOPNOTSUPP : s->protocol->send(t, s, transfer, envelope);
    envelope_release(s->network, envelope);
    network_flush(s->network);
    if (result == -EPIPE && s->type == SOCK_STREAM && !(transfer->flags & MSG_NOSIGNAL)) {
        signal_self(t, SIGPIPE);
    }
    return result;
}

static long receive_one(struct thread *t, struct socket *s, struct transfer *transfer,
                        struct envelope *envelope)
{
    if (transfer->flags & MSG_OOB && s->protocol != &udp_protocol) {
        return s->type == SOCK_STREAM ? -EINVAL : -EOPNOTSUPP;
    }
    if (!(transfer->flags & MSG_ERRQUEUE) || s->family == AF_UNIX) {
        return s->protocol->receive(t, s, transfer, envelope);
    }
    if (!s->errors.first) {
        return -EAGAIN;
    }
    s->error = s->errors.count > 1 ? ECONNREFUSED : 0;
    return give_first(t, &s->errors, transfer, envelope);
}

long socket_write(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct envelope envelope = plain_envelope(t);
    return send_one(t, socket_of(file), transfer, &envelope);
}

long socket_read(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct envelope envelope = {.flags = 0};
    const long result =
        transfer->size_bytes ? receive_one(t, socket_of(file), transfer, &envelope) : 0;
    envelope_release(network_of(t->machine), &envelope);
    return result;
}

static long on_addressed(struct thread *t)
{
    long error;
    struct socket *s = first_socket(t, &error);
    const uint64_t *a = t->arguments;
    const struct iovec part = {(void *)a[1], sim_min(a[2], INT_MAX)};
    struct transfer transfer = {
        .parts = &part, .part_count = 1, .size_bytes = part.iov_len, .flags = int_argument(t, 3)};
    struct envelope envelope = plain_envelope(t);
    if (!s) {
        return error;
    }
    if (t->call == SYS_sendto) {
        error = a[4] && (uint32_t)a[5] ? name_get(t, a[4], (uint32_t)a[5], &envelope.name) : 0;
        return error ? error : send_one(t, s, &transfer, &envelope);
    }
    const long result = receive_one(t, s, &transfer, &envelope);
    error = result >= 0 && a[4] ? name_put(t, &envelope.name, a[4], a[5]) : 0;
    envelope_release(s->network, &envelope);
    return error ? error : result;
}

static long send_message(struct thread *t, struct socket *s, struct transfer *transfer,
                         const struct msghdr *header)
{
    struct envelope envelope = plain_envelope(t);
    const uint32_t name_bytes =
        header->msg_name ? (uint32_t)sim_min(header->msg_namelen, sizeof envelope.name.storage) : 0;
    long error =
        name_bytes ? name_get(t, (uint64_t)header->msg_name, name_bytes, &envelope.name) : 0;
    if (!error && header->msg_controllen && !t->done_bytes) {
        error = envelope_get(t, s, header, &envelope);
    }
    if (error) {
        envelope_release(s->network, &envelope);
        return error;
    }
    return send_one(t, s, transfer, &envelope);
}

static long receive_message(struct thread *t, struct socket *s, struct transfer *transfer,
                            struct msghdr *header, uint64_t header_at)
{
    struct envelope envelope = {.flags = 0};
    const long result = receive_one(t, s, transfer, &envelope);
    long error = 0;
    if (result >= 0) {
        error = put(t, (uint64_t)header->msg_name, &envelope.name,
                    sim_min(header->msg_namelen, envelope.name.size_bytes));
        header->msg_namelen = header->msg_name ? envelope.name.size_bytes : header->msg_namelen;
        envelope_put(t, s, &envelope, header, transfer->flags);
        error = error ? error : put(t, header_at, header, sizeof *header);
    }
    envelope_release(s->network, &envelope);
    return error ? error : result;
}

/* `*is_whole`: all of the message was sent, or it was received. */
static long carry_out(struct thread *t, uint64_t header_at, int flags, bool *is_whole)
{
    long result;
    struct socket *s = first_socket(t, &result);
    const bool sends = t->call == SYS_sendmsg || t->call == SYS_sendmmsg;
    struct msghdr header;
    struct iovec parts[IOV_MAX];
    struct transfer transfer = {.flags = flags};
    if (!s || !get(t, header_at, &header, sizeof header)) {
        return s ? -EFAULT : result;
    }
    result =
        header.msg_iovlen > IOV_MAX
            ? -EMSGSIZE
            : transfer_get_parts(t, &transfer, parts, (uint64_t)header.msg_iov, header.msg_iovlen);
    if (result == 0) {
        result = sends ? send_message(t, s, &transfer, &header)
                       : receive_message(t, s, &transfer, &header, header_at);
    }
    *is_whole = !sends || result == (long)transfer.size_bytes;
    return result;
}

static long on_message(struct thread *t)
{
    return carry_out(t, t->arguments[1], int_argument(t, 2), &(bool){false});
}

/* ---- Several messages ---------------------------------------------------------------------- */

/* The result of a call that has handled `t->result` messages, and cannot handle the next. */
static long stop_early(struct thread *t, long why)
{
    struct socket *s = t->call == SYS_recvmmsg ? socket_of(first_file(t)) : NULL;
    if (why == CALL_WAITS) {
        t->done_bytes = (size_t)t->result; /* What the call returns if a signal interrupts it. */
        return why;
    }
    if (s && why != -EAGAIN) {
        s->error = (int)-why;
    }
    return t->result;
}

static long on_messages(struct thread *t)
{
    const int flags = int_argument(t, 3);
    const bool receives = t->call == SYS_recvmmsg;
    const int later_flags =
        (flags & ~MSG_WAITALL) | (receives && !(flags & MSG_WAITFORONE) ? 0 : MSG_DONTWAIT);
    uint64_t timeout_ns = SIM_NEVER;
    if (!t->again) {
        if (receives && t->arguments[4] && !time_get(t, t->arguments[4], &timeout_ns)) {
            return -EINVAL;
        }
        t->result = 0;
        t->order = sim_add_sat(now_ns(t->machine), timeout_ns);
    }
    for (bool goes_on = true;
         goes_on && t->result < (long)sim_min((uint32_t)t->arguments[2], IOV_MAX); t->result++) {
        const uint64_t at = t->arguments[1] + (uint64_t)t->result * sizeof(struct mmsghdr);
        t->done_bytes = t->result ? 0 : t->done_bytes;
        const long count = carry_out(t, at, t->result ? later_flags : flags, &goes_on);
        if (count < 0) {
            return t->result ? stop_early(t, count) : count;
        }
        (void)put(t, at + offsetof(struct mmsghdr, msg_len), &(int){(int)count}, sizeof(int));
        goes_on &= now_ns(t->machine) < t->order; /* Linux, too, looks only after a message. */
    }
    return t->result;
}

const struct call message_calls[] = {
    {on_addressed, CALLS(SYS_recvfrom, SYS_sendto)},
    {on_message, CALLS(SYS_recvmsg, SYS_sendmsg)},
    {on_messages, CALLS(SYS_recvmmsg, SYS_sendmmsg)},
    {0},
};
