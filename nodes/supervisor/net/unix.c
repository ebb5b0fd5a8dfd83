/* Unix sockets. A sender puts its messages straight into the receiver's queue. */
#include "nodes/supervisor/net/socket.h"

#include <unistd.h>

#define DATAGRAMS_MAX 512 /* net.unix.max_dgram_qlen, as systemd sets it. */
#define PIECE_BYTES 36544 /* The most of a stream that Linux puts into one buffer. */
#define RESERVED_BYTES 32 /* Of the send buffer, beside a datagram. */
#define PATH_AT offsetof(struct sockaddr_un, sun_path)

/* ---- Names --------------------------------------------------------------------------------- */

static bool is_valid(const struct name *name)
{
    return name->family == AF_UNIX && name->size_bytes > PATH_AT &&
           name->size_bytes <= sizeof name->un;
}

/* It ends with a NUL even if it fills sun_path, because the rest of a name is zero. */
static const char *path_of(const struct name *name)
{
    return (const char *)name + PATH_AT;
}

static struct socket *bound_to(const struct socket *s, const struct name *name,
                               const struct inode *inode)
{
    for (struct socket *o = network_list(s->network, 0); o; o = o->next) {
        if (o->family == AF_UNIX && o->is_bound && !o->is_discarded &&
            (inode ? o->name_inode == inode->number
                   : o->type == s->type && o->name.size_bytes == name->size_bytes &&
                         memcmp(path_of(&o->name), path_of(name), sizeof name->un.sun_path) == 0)) {
            return o;
        }
    }
    return NULL;
}

static struct socket *find(struct thread *t, const struct socket *s, const struct name *name,
                           long *error)
{
    struct place place = {0};
    *error = is_valid(name) ? 0 : -EINVAL;
    if (!*error && *path_of(name)) {
        *error = path_walk(t, AT_FDCWD, path_of(name), true, &place);
        *error = *error                                               ? *error
                 : !place.inode                                       ? -ENOENT
                 : disk_permits(&t->process->user, place.inode, W_OK) ? 0
                                                                      : -EACCES;
    }
    if (*error) {
        return NULL;
    }
    struct socket *found = bound_to(s, name, place.inode);
    if (!found && place.inode && place.inode->disk->users > 1) {
        call_uses(t, "a Unix socket of another node");
    }
    *error = found ? -EPROTOTYPE : -ECONNREFUSED;
    return found && found->type == s->type ? found : NULL;
}

/* The name is abstract, with five hexadecimal digits: unix(7). */
static void bind_automatically(struct socket *s)
{
    while (!s->is_bound) {
        const int length = snprintf(s->name.un.sun_path + 1, sizeof s->name.un.sun_path - 1, "%05x",
                                    sim_random_u32(s->network->env) >> 12);
        s->name.size_bytes = (uint32_t)(PATH_AT + 1 + (size_t)length);
        s->is_bound = !bound_to(s, &s->name, NULL);
    }
}

static long create_file(struct thread *t, struct socket *s, const char *path)
{
    struct place place;
    long error = path_walk(t, AT_FDCWD, path, false, &place);
    if (error || place.inode) {
        return error ? error : -EADDRINUSE;
    }
    error = disk_create(place.folder->disk, &place, S_IFSOCK | (ACCESSPERMS & ~t->process->umask),
                        NULL);
    s->name_inode = error ? 0 : place.inode->number;
    return error;
}

static long bind_unix(struct thread *t, struct socket *s, const struct name *name)
{
    const char *path = path_of(name);
    if (name->family == AF_UNIX && name->size_bytes == PATH_AT) {
        bind_automatically(s);
        return 0;
    }
    if (!is_valid(name) || s->name.size_bytes > PATH_AT) {
        return -EINVAL;
    }
    const long error = *path ? create_file(t, s, path) : bound_to(s, name, NULL) ? -EADDRINUSE : 0;
    if (error) {
        return error;
    }
    s->name = *name;
    s->name.size_bytes = *path ? (uint32_t)(PATH_AT + strlen(path) + 1) : name->size_bytes;
    s->is_bound = true;
    if (s->type == SOCK_DGRAM) {
        socket_serves(t, s);
    }
    return 0;
}

/* ---- Connections --------------------------------------------------------------------------- */

static void set_peer(struct socket *s, struct socket *peer)
{
    s->peer = peer;
    s->state = peer ? TCP_ESTABLISHED : TCP_CLOSE;
}

void unix_pair(struct socket *a, struct socket *b)
{
    set_peer(a, b);
    set_peer(b, a);
    a->peer_owner = b->owner;
    b->peer_owner = a->owner;
}

/* For room in another socket, which the events of this one do not show. */
static long wait_for_other(struct thread *t, struct socket *s, int flags)
{
    const long result = socket_wait(t, s, OUTPUT, flags);
    return result == CALL_WAITS ? call_wait(t, WAIT_CHANGE) : result;
}

static bool may_send(const struct socket *s, const struct socket *to)
{
    return to->state != TCP_ESTABLISHED || to->peer == s;
}

static long connect_unix(struct thread *t, struct socket *s, const struct name *name)
{
    if (s->type == SOCK_DGRAM && name->family == AF_UNSPEC) {
        set_peer(s, NULL);
        return 0;
    }
    long error;
    struct socket *other = find(t, s, name, &error);
    if (!other || (s->type == SOCK_DGRAM && !may_send(s, other))) {
        return other ? -EPERM : error;
    }
    if (OPTION(s, SO_PASSCRED) && s->state == TCP_CLOSE) {
        bind_automatically(s);
    }
    if (s->type == SOCK_DGRAM) {
        set_peer(s, other);
        return 0;
    }
    if (other->state != TCP_LISTEN || other->ended[INPUT]) {
        return -ECONNREFUSED;
    }
    if (s->state != TCP_CLOSE) {
        return s->state == TCP_LISTEN ? -EINVAL : -EISCONN;
    }
    if (other->waiting > other->backlog) {
        return wait_for_other(t, s, 0);
    }
    struct socket *child = listener_spawn(other);
    s->owner = socket_user(t);
    unix_pair(s, child);
    listener_add(other, child);
    return 0;
}

static long listen_unix(struct thread *t, struct socket *s)
{
    if (!s->is_bound || s->state == TCP_ESTABLISHED) {
        return -EINVAL;
    }
    s->owner = s->peer_owner = socket_user(t);
    return 0;
}

static long shutdown_unix(struct socket *s, int how)
{
    socket_end(s, how);
    if (s->peer && s->type != SOCK_DGRAM) {
        socket_end(s->peer, how == SHUT_RD ? SHUT_WR : how == SHUT_WR ? SHUT_RD : how);
    }
    return 0;
}

static void close_unix(struct socket *s)
{
    while (s->waiting) {
        struct socket *child = listener_take(s);
        if (child->peer) {
            child->peer->error = ECONNRESET;
        }
        socket_close(child);
    }
    if (s->peer && s->type != SOCK_DGRAM && s->unread.first) {
        s->peer->error = ECONNRESET;
    }
    (void)shutdown_unix(s, SHUT_RDWR);
    for (struct socket *o = network_list(s->network, 0); o; o = o->next) {
        if (o->peer == s) {
            o->peer = NULL;
            o->peer_name = s->name;
            socket_announce(o, false, true);
        }
    }
    socket_discard(s);
}

/* ---- Reading and writing --------------------------------------------------------------------- */

/* A writer is woken only when three quarters of its buffer are free. */
static bool has_room(const struct socket *s, const struct socket *to, bool to_wake)
{
    if (to->peer != s) {
        return to->unread.count <= DATAGRAMS_MAX;
    }
    return to->unread.charged_bytes < s->options.buffer_bytes[OUTPUT] / (to_wake ? 4 : 1);
}

static void pass(const struct thread *t, const struct socket *s, struct socket *to,
                 struct envelope *envelope, long count)
{
    envelope->name = s->name;
    envelope->name.size_bytes = s->name.size_bytes > PATH_AT ? s->name.size_bytes : 0;
    queue_add(to, &to->unread, envelope, t->machine->buffer, (size_t)count);
}

static long send_stream(struct thread *t, struct socket *s, struct transfer *transfer,
                        struct envelope *envelope)
{
    if (envelope->name.size_bytes) {
        return -EISCONN;
    }
    if (s->ended[OUTPUT] || !s->peer) {
        return t->done_bytes ? (long)t->done_bytes : -EPIPE;
    }
    while (t->done_bytes < transfer->size_bytes) {
        if (!has_room(s, s->peer, false)) {
            return wait_for_other(t, s, transfer->flags);
        }
        const long count =
            transfer_take(t, transfer, sim_min(s->options.buffer_bytes[OUTPUT] / 2, PIECE_BYTES));
        if (count <= 0) {
            return t->done_bytes ? (long)t->done_bytes : -EFAULT;
        }
        pass(t, s, s->peer, envelope, count);
        t->done_bytes += (size_t)count;
    }
    return (long)t->done_bytes;
}

static long send_unix(struct thread *t, struct socket *s, struct transfer *transfer,
                      struct envelope *envelope)
{
    const bool is_addressed = s->type == SOCK_DGRAM && envelope->name.size_bytes;
    if (!is_addressed && s->state != TCP_ESTABLISHED) {
        return -ENOTCONN;
    }
    if (s->type == SOCK_STREAM) {
        return send_stream(t, s, transfer, envelope);
    }
    if (s->error || s->ended[OUTPUT]) {
        return s->error ? socket_take_error(s) : -EPIPE;
    }
    long error = -ECONNREFUSED;
    struct socket *to = is_addressed ? find(t, s, &envelope->name, &error) : s->peer;
    if (!to) {
        s->state = is_addressed ? s->state : TCP_CLOSE;
        return error;
    }
    if (!may_send(s, to) || to->ended[INPUT]) {
        return may_send(s, to) ? -EPIPE : -EPERM;
    }
    if (!has_room(s, to, false)) {
        return wait_for_other(t, s, transfer->flags);
    }
    const long count = datagram_take(t, transfer, s->options.buffer_bytes[OUTPUT] - RESERVED_BYTES);
    if (count >= 0) {
        pass(t, s, to, envelope, count);
    }
    return count;
}

/* A read ends after descriptors, and does not mix senders whose credentials are asked for. */
static bool ends_before(const struct socket *s, const struct envelope *read,
                        const struct message *next)
{
    return read->file_count ||
           (read->arrived_ns && OPTION(s, SO_PASSCRED) &&
            memcmp(&read->sender, &next->envelope.sender, sizeof read->sender) != 0);
}

static long receive_stream(struct thread *t, struct socket *s, struct transfer *transfer,
                           struct envelope *envelope)
{
    const bool peeks = transfer->flags & MSG_PEEK;
    struct message *m = s->unread.first;
    while (m && t->done_bytes < transfer->size_bytes && !ends_before(s, envelope, m)) {
        const long count = transfer_give(t, transfer, m->data + m->begin, m->size_bytes - m->begin);
        if (count <= 0) {
            return t->done_bytes ? (long)t->done_bytes : -EFAULT;
        }
        struct message *next = m->next;
        t->done_bytes += (size_t)count;
        envelope_copy(s->network, envelope, &m->envelope);
        if (!peeks) {
            envelope_release(s->network, &m->envelope);
            m->begin += (size_t)count;
        }
        if (m->begin == m->size_bytes) {
            queue_drop_first(s->network, &s->unread);
        }
        m = peeks ? next : s->unread.first;
    }
    const bool wants_more =
        transfer->flags & MSG_WAITALL && !peeks && !m && !envelope->file_count && !s->ended[INPUT];
    if (t->done_bytes == transfer->size_bytes || (t->done_bytes && !wants_more)) {
        return (long)t->done_bytes;
    }
    return s->ended[INPUT] ? socket_take_error(s) : socket_wait(t, s, INPUT, transfer->flags);
}

static void wake_writers(const struct socket *s)
{
    s->network->machine->changed = true;
    const bool has_many = s->type == SOCK_DGRAM;
    for (struct socket *o = has_many ? network_list(s->network, 0) : s->peer; o;
         o = has_many ? o->next : NULL) {
        if (o->peer == s && o->file && has_room(o, s, true)) {
            o->file->output_edges++;
            socket_offer_room(o);
        }
    }
}

static long receive_unix(struct thread *t, struct socket *s, struct transfer *transfer,
                         struct envelope *envelope)
{
    if (s->type != SOCK_DGRAM && s->state != TCP_ESTABLISHED) {
        return s->type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
    }
    const uint32_t count = s->unread.count;
    const long result =
        (s->type == SOCK_STREAM ? receive_stream : datagram_receive)(t, s, transfer, envelope);
    if (s->unread.count < count) {
        wake_writers(s);
    }
    return result;
}

static uint32_t unix_events(const struct socket *s)
{
    return socket_events(s) | (!s->peer || has_room(s, s->peer, true) ? POLLOUT | POLLWRBAND : 0);
}

const struct protocol unix_protocol = {.bind = bind_unix,
                                       .connect = connect_unix,
                                       .listen = listen_unix,
                                       .shutdown = shutdown_unix,
                                       .send = send_unix,
                                       .receive = receive_unix,
                                       .events = unix_events,
                                       .close = close_unix};
