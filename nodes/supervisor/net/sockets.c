/* The calls that create, name and connect sockets. */
#include "nodes/supervisor/net/tcp.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

#define BACKLOG_MAX 4096 /* Linux's net.core.somaxconn. */
#define SOCKET_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)

struct socket_file {
    struct file file;
    struct socket *socket;
};

/* ---- For the protocols --------------------------------------------------------------------- */

struct ucred socket_user(const struct thread *t)
{
    return (struct ucred){t->process->id, t->process->user.id, t->process->user.group};
}

long socket_take_error(struct socket *s)
{
    const int error = s->error;
    s->error = 0;
    return -error;
}

long socket_wait(struct thread *t, struct socket *s, enum direction direction, int flags)
{
    if (s->options.timeout_ns[direction] && t->deadline_ns == SIM_NEVER) {
        time_set_deadline(t, now_ns(t->machine) + s->options.timeout_ns[direction]);
    }
    s->lacks_room |= direction == OUTPUT && s->state != TCP_SYN_SENT;
    const long result = call_wait_for(t, s->file, direction == INPUT ? POLLIN : POLLOUT, flags);
    /* The rest of a read may be less than makes the socket readable. */
    return result == CALL_WAITS && OPTION(s, SO_RCVLOWAT) > 1 ? call_wait(t, WAIT_CHANGE) : result;
}

static bool has_connections(const struct socket *s)
{
    return s->type == SOCK_STREAM || s->type == SOCK_SEQPACKET;
}

uint32_t socket_events(const struct socket *s)
{
    const bool hung_up =
        (s->ended[INPUT] && s->ended[OUTPUT]) || (s->state == TCP_CLOSE && has_connections(s));
    return (s->unread.first || s->waiting ? POLLIN : 0) |
           (s->ended[INPUT] ? POLLIN | POLLRDHUP : 0) | (hung_up ? POLLHUP : 0) |
           (s->error || s->errors.first ? POLLERR : 0);
}

void socket_end(struct socket *s, int how)
{
    s->ended[INPUT] |= how != SHUT_WR;
    s->ended[OUTPUT] |= how != SHUT_RD;
    socket_announce(s, true, true);
}

void socket_serves(const struct thread *t, const struct socket *s)
{
    notice_add(t->machine, MACHINE_LISTENS, t->process->program, s->local.port, "");
}

struct socket *listener_spawn(struct socket *listener)
{
    struct socket *s =
        socket_new(listener->network, listener->protocol, listener->family, listener->type);
    s->listener = listener;
    s->options = listener->options;
    s->owner = listener->owner;
    s->name = listener->name;
    return s;
}

void listener_add(struct socket *listener, struct socket *s)
{
    struct socket *last = listener;
    while (last->next_waiting) {
        last = last->next_waiting;
    }
    last->next_waiting = s;
    listener->waiting++;
    socket_announce(listener, true, false);
}

struct socket *listener_take(struct socket *listener)
{
    struct socket *s = listener->next_waiting;
    listener->next_waiting = s->next_waiting;
    listener->waiting--;
    s->next_waiting = s->listener = NULL;
    return s;
}

long name_get(const struct thread *t, uint64_t address, uint32_t size_bytes, struct name *name)
{
    memset(name, 0, sizeof *name);
    name->size_bytes = size_bytes;
    if (size_bytes < sizeof name->family || size_bytes > sizeof name->storage) {
        return -EINVAL;
    }
    return get(t, address, &name->storage, size_bytes) ? 0 : -EFAULT;
}

long name_put(const struct thread *t, const struct name *name, uint64_t address, uint64_t size_at)
{
    int room_bytes;
    if (!get(t, size_at, &room_bytes, sizeof room_bytes)) {
        return -EFAULT;
    }
    const long error = room_bytes < 0 ? -EINVAL
                                      : put(t, address, &name->storage,
                                            sim_min((uint32_t)room_bytes, name->size_bytes));
    return error ? error : put(t, size_at, &name->size_bytes, sizeof name->size_bytes);
}

/* ---- A socket as a file -------------------------------------------------------------------- */

static struct socket *inside(const struct file *file)
{
    return ((const struct socket_file *)file)->socket;
}

static uint32_t events(const struct file *file)
{
    const struct socket *s = inside(file);
    if (s->state == TCP_LISTEN) {
        return socket_events(s);
    }
    return s->protocol->events ? s->protocol->events(s) : socket_events(s) | POLLOUT | POLLWRBAND;
}

static size_t readable_bytes(const struct file *file)
{
    const struct socket *s = inside(file);
    size_t size_bytes = s->tcp ? bytes_size(&s->tcp->incoming) : 0;
    for (const struct message *m = s->unread.first; m; m = has_connections(s) ? m->next : NULL) {
        size_bytes += m->size_bytes - m->begin;
    }
    return size_bytes;
}

static long control(struct thread *t, struct file *file, uint32_t request, uint64_t argument)
{
    const struct socket *s = inside(file);
    size_t value = 0;
    if (s->state == TCP_LISTEN && (request == SIOCINQ || request == SIOCOUTQ)) {
        return -EINVAL;
    }
    if (request == SIOCOUTQ) {
        value = s->tcp && tcp_is_open(s) ? bytes_size(&s->tcp->outgoing)
                : s->peer                ? s->peer->unread.charged_bytes
                                         : 0;
    } else if (request == SIOCOUTQNSD && s->tcp) {
        value = s->tcp->written - sim_min(s->tcp->sent, s->tcp->written);
    } else if (request != SIOCATMARK) {
        return interface_ioctl(t, request, argument);
    }
    return put(t, argument, &(int){(int)value}, sizeof(int));
}

static void close_file(struct machine *m, struct file *file)
{
    struct socket *s = inside(file);
    if (m->halted && s->local.port) { /* The world tells whether and when the peer learns of it. */
        s->file = NULL;
        s->is_abandoned = true;
    } else {
        socket_close(s);
        network_flush(network_of(m));
    }
}

static const struct file_type socket_type = {.mode = S_IFSOCK,
                                             .read = socket_read,
                                             .write = socket_write,
                                             .events = events,
                                             .readable_bytes = readable_bytes,
                                             .close = close_file,
                                             .ioctl = control};

static struct file *open_file(struct machine *m, struct socket *s, int flags)
{
    struct socket_file *file = file_new(m, &socket_type, sizeof *file, O_RDWR | flags);
    file->socket = s;
    s->file = &file->file;
    return s->file;
}

struct socket *socket_of(const struct file *file)
{
    return file && file->type == &socket_type ? inside(file) : NULL;
}

struct socket *first_socket(const struct thread *t, long *error)
{
    *error = first_file(t) ? -ENOTSOCK : -EBADF;
    return socket_of(first_file(t));
}

/* ---- Calls --------------------------------------------------------------------------------- */

static long choose_inet(const struct thread *t, int type, int number,
                        const struct protocol **protocol)
{
    *protocol = type == SOCK_STREAM ? &tcp_protocol : &udp_protocol;
    if (type == SOCK_RAW) {
        call_uses(t, "SOCK_RAW");
        return -EPERM;
    }
    if (number == IPPROTO_MPTCP) {
        call_uses(t, "IPPROTO_MPTCP");
    } else if (number && number != IPPROTO_TCP && number != IPPROTO_UDP) {
        call_uses(t, "IP protocol %d", number);
    }
    if (type != SOCK_STREAM && type != SOCK_DGRAM) {
        return -ESOCKTNOSUPPORT;
    }
    return number && number != (*protocol)->number ? -EPROTONOSUPPORT : 0;
}

static long choose(const struct thread *t, int type, const struct protocol **protocol)
{
    const int number = int_argument(t, 2);
    switch (int_argument(t, 0)) {
    case AF_INET:
    case AF_INET6:
        return choose_inet(t, type, number, protocol);
    case AF_UNIX:
        *protocol = &unix_protocol;
        return number && number != PF_UNIX ? -EPROTONOSUPPORT
               : type == SOCK_STREAM || type == SOCK_DGRAM || type == SOCK_SEQPACKET
                   ? 0
                   : -ESOCKTNOSUPPORT;
    case AF_NETLINK:
        *protocol = &netlink_protocol;
        if (number != NETLINK_ROUTE) {
            call_uses(t, "netlink protocol %d", number);
            return -EPROTONOSUPPORT;
        }
        return type == SOCK_RAW || type == SOCK_DGRAM ? 0 : -ESOCKTNOSUPPORT;
    default:
        call_uses(t, "socket family %d", int_argument(t, 0));
        return -EAFNOSUPPORT;
    }
}

static long on_socket(struct thread *t)
{
    const int flags = int_argument(t, 1) & SOCKET_FLAGS;
    const int type = int_argument(t, 1) & ~flags;
    const bool is_pair = t->call == SYS_socketpair;
    const struct protocol *protocol = NULL;
    const long error = (unsigned)type > SOCK_PACKET ? -EINVAL : choose(t, type, &protocol);
    if (error || (is_pair && protocol != &unix_protocol)) {
        return error ? error : -EOPNOTSUPP;
    }
    struct file *files[2];
    for (int i = 0; i <= is_pair; i++) {
        struct socket *s = socket_new(network_of(t->machine), protocol, int_argument(t, 0), type);
        s->owner = socket_user(t);
        files[i] = open_file(t->machine, s, flags);
    }
    if (!is_pair) {
        return descriptor_add(t, files[0], 0, flags & SOCK_CLOEXEC);
    }
    unix_pair(inside(files[0]), inside(files[1]));
    return descriptor_add_pair(t, files, t->arguments[3], flags);
}

static long on_bind_or_connect(struct thread *t)
{
    long result;
    struct socket *s = first_socket(t, &result);
    struct name name;
    result = s ? name_get(t, t->arguments[1], (uint32_t)t->arguments[2], &name) : result;
    if (s && result == 0) {
        result = (t->call == SYS_bind ? s->protocol->bind : s->protocol->connect)(t, s, &name);
        network_flush(s->network);
    }
    return result;
}

static long on_listen(struct thread *t)
{
    long error;
    struct socket *s = first_socket(t, &error);
    if (!s || !has_connections(s)) {
        return s ? -EOPNOTSUPP : error;
    }
    error = s->protocol->listen(t, s);
    if (!error) {
        s->state = TCP_LISTEN;
        s->backlog = (uint32_t)sim_min((uint32_t)t->arguments[1], BACKLOG_MAX);
        t->machine->changed = true;
        socket_serves(t, s);
    }
    return error;
}

static long return_name(const struct thread *t, const struct socket *s, bool own)
{
    struct name name = own ? s->name : s->peer ? s->peer->name : s->peer_name;
    if (s->family == AF_INET || s->family == AF_INET6) {
        name = inet_name(s, own ? s->local : s->remote);
    }
    return name_put(t, &name, t->arguments[1], t->arguments[2]);
}

static long on_accept(struct thread *t)
{
    long error;
    struct socket *listener = first_socket(t, &error);
    const int flags = t->call == SYS_accept4 ? int_argument(t, 3) : 0;
    if (!listener || !has_connections(listener)) {
        return listener ? -EOPNOTSUPP : error;
    }
    if (listener->state != TCP_LISTEN || flags & ~SOCKET_FLAGS) {
        return -EINVAL;
    }
    if (descriptor_lowest(t->process, 0) < 0) {
        return -EMFILE;
    }
    if (!listener->waiting) {
        return listener->ended[INPUT] ? -EINVAL : socket_wait(t, listener, INPUT, 0);
    }
    error = t->arguments[1] ? return_name(t, listener->next_waiting, false) : 0;
    t->machine->changed = true;
    return error ? error
                 : descriptor_add(t, open_file(t->machine, listener_take(listener), flags), 0,
                                  flags & SOCK_CLOEXEC);
}

static long on_shutdown(struct thread *t)
{
    long result;
    struct socket *s = first_socket(t, &result);
    if (!s || !s->protocol->shutdown) {
        return s ? -EOPNOTSUPP : result;
    }
    result = (uint32_t)t->arguments[1] > SHUT_RDWR ? -EINVAL
                                                   : s->protocol->shutdown(s, int_argument(t, 1));
    network_flush(s->network);
    return result;
}

static long on_get_name(struct thread *t)
{
    long error;
    const struct socket *s = first_socket(t, &error);
    const bool own = t->call == SYS_getsockname;
    if (!s || (!own && s->family != AF_NETLINK && (!tcp_is_open(s) || tcp_is_opening(s)))) {
        return s ? -ENOTCONN : error;
    }
    return return_name(t, s, own);
}

const struct call socket_calls[] = {
    {on_socket, CALLS(SYS_socket, SYS_socketpair)},
    {on_bind_or_connect, CALLS(SYS_bind, SYS_connect)},
    {on_listen, CALLS(SYS_listen)},
    {on_accept, CALLS(SYS_accept, SYS_accept4)},
    {on_shutdown, CALLS(SYS_shutdown)},
    {on_get_name, CALLS(SYS_getsockname, SYS_getpeername)},
    {0},
};
