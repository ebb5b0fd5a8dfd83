/* The calls on sockets. */
#include "nodes/supervisor/net/socket.h"
#include "sim/process.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <sys/ioctl.h>

#define EPHEMERAL_FIRST 32768 /* Linux's ip_local_port_range. */
#define EPHEMERAL_COUNT 28232

/* ---- Addresses ----------------------------------------------------------------------------- */

static struct socket *bound_to(const struct machine *m, bool is_stream, struct endpoint at,
                               bool ephemeral)
{
    struct socket *s = m->sockets;
    while (s && (s->is_stream != is_stream || s->local.port != at.port ||
                 (s->local.address && at.address && s->local.address != at.address) ||
                 (is_stream && s->remote.port && !ephemeral))) {
        s = s->next;
    }
    return s;
}

static void give_port(struct machine *m, struct socket *socket)
{
    if (socket->local.port == 0 && socket->is_unix) {
        socket->local.port = UINT16_MAX + ++m->unix_ports;
    }
    while (socket->local.port == 0) {
        const uint32_t port = EPHEMERAL_FIRST + m->next_port++ % EPHEMERAL_COUNT;
        socket->local.port =
            bound_to(m, socket->is_stream, (struct endpoint){.port = port}, true) ? 0 : port;
    }
}

/* The port of the Unix socket with that name, or 0. A name is abstract, or the path of a file. */
static long find_unix(struct thread *t, const struct sockaddr_un *name, uint32_t name_bytes,
                      struct place *place, uint32_t *port)
{
    char path[sizeof name->sun_path + 1] = "";
    memcpy(path, name->sun_path, sizeof name->sun_path);
    *port = 0;
    for (const struct socket *s = t->machine->sockets; s && !path[0]; s = s->next) {
        if (s->name_bytes == name_bytes && memcmp(&s->name, name, name_bytes) == 0) {
            *port = s->local.port;
        }
    }
    const long error = path[0] ? path_walk(t, AT_FDCWD, path, true, place) : 0;
    for (const struct socket *s = t->machine->sockets; s && path[0] && !error; s = s->next) {
        if (place->inode && s->name_inode == place->inode->number) {
            *port = s->local.port;
        }
    }
    return error;
}

static long get_endpoint(struct thread *t, const struct socket *socket, uint64_t address,
                         uint32_t size_bytes, struct endpoint *endpoint)
{
    struct sockaddr_un name = {0};
    if (size_bytes > sizeof(struct sockaddr_storage) ||
        !get(t, address, &name, sim_min(size_bytes, sizeof name))) {
        return -EINVAL;
    }
    if (name.sun_family != (socket->is_unix ? AF_UNIX : AF_INET)) {
        return -EAFNOSUPPORT;
    }
    if (socket->is_unix) {
        struct place place = {0};
        *endpoint = (struct endpoint){.node = socket->local.node};
        const long error = find_unix(t, &name, size_bytes, &place, &endpoint->port);
        return error || endpoint->port            ? error
               : name.sun_path[0] && !place.inode ? -ENOENT
                                                  : -ECONNREFUSED;
    }
    struct sockaddr_in in;
    memcpy(&in, &name, sizeof in);
    const uint32_t host = ntohl(in.sin_addr.s_addr);
    *endpoint = (struct endpoint){network_node(t->machine, host), ntohs(in.sin_port), host};
    return 0;
}

static long get_destination(struct thread *t, const struct socket *socket, uint64_t address,
                            uint32_t size_bytes, struct endpoint *to)
{
    const long error = get_endpoint(t, socket, address, size_bytes, to);
    if (error || socket->is_unix) {
        return error;
    }
    to->address = to->address ? to->address : INADDR_LOOPBACK;
    return to->node == SIM_NOBODY                                           ? -ENETUNREACH
           : !sim_node_speaks(t->machine->env, to->node, &machine_protocol) ? -EHOSTUNREACH
                                                                            : 0;
}

/* Store at most `*size_bytes` of an address, and set that to its full size. */
static long put_endpoint(struct thread *t, const struct socket *socket,
                         const struct endpoint *endpoint, uint64_t address, uint32_t *size_bytes)
{
    const struct sockaddr_in in = {.sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)endpoint->port),
                                   .sin_addr = {htonl(endpoint->address)}};
    const uint32_t name_bytes = endpoint == &socket->local ? socket->name_bytes : 0;
    const uint32_t room = *size_bytes;
    *size_bytes = !socket->is_unix ? sizeof in : name_bytes ? name_bytes : sizeof(sa_family_t);
    return put(t, address, socket->is_unix ? (const void *)&socket->name : &in,
               sim_min(room, *size_bytes));
}

/* For calls whose second and third arguments are an address and its size. */
static long return_endpoint(struct thread *t, const struct socket *socket,
                            const struct endpoint *endpoint)
{
    uint32_t size_bytes;
    if (!t->arguments[1]) {
        return 0;
    }
    if (!get(t, t->arguments[2], &size_bytes, sizeof size_bytes) ||
        put_endpoint(t, socket, endpoint, t->arguments[1], &size_bytes) != 0) {
        return -EFAULT;
    }
    return put(t, t->arguments[2], &size_bytes, sizeof size_bytes);
}

/* ---- Reading and writing --------------------------------------------------------------------- */

static long take_error(struct socket *socket)
{
    const int error = socket->error;
    socket->error = 0;
    return -error;
}

static long read_datagram(struct thread *t, struct socket *socket, struct transfer *transfer)
{
    struct datagram header;
    const uint8_t *at = socket->unread.data + socket->unread.begin;
    memcpy(&header, at, sizeof header);
    const long count = transfer_give(t, transfer, at + sizeof header, header.size_bytes);
    (void)put_endpoint(t, socket, &header.from, transfer->address, &transfer->address_bytes);
    transfer->result_flags = count < header.size_bytes ? MSG_TRUNC : 0;
    socket->unread.begin += transfer->flags & MSG_PEEK ? 0 : sizeof header + header.size_bytes;
    return count >= 0 && transfer->flags & MSG_TRUNC ? header.size_bytes : count;
}

static long read_socket(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct socket *socket = (struct socket *)file;
    struct bytes *unread = &socket->unread;
    if (bytes_size(unread) > 0 && !socket->is_stream) {
        return read_datagram(t, socket, transfer);
    }
    if (bytes_size(unread) > 0) {
        const long count =
            transfer_give(t, transfer, unread->data + unread->begin, bytes_size(unread));
        transfer->address_bytes = 0;
        if (count <= 0 || transfer->flags & MSG_PEEK) {
            return count;
        }
        unread->begin += (size_t)count;
        t->done_bytes += (size_t)count;
        network_consumed(t->machine, socket);
        if (!(transfer->flags & MSG_WAITALL) || t->done_bytes == transfer->size_bytes) {
            return (long)t->done_bytes;
        }
    }
    if (socket->error || socket->read_ended || transfer->size_bytes == 0) {
        transfer->address_bytes = 0;
        /* EPIPE: the peer closed in order before its reset, so only a write fails. */
        return t->done_bytes || socket->error == EPIPE ? (long)t->done_bytes : take_error(socket);
    }
    if (socket->is_stream && socket->state < SOCKET_CONNECTING) {
        return -ENOTCONN;
    }
    socket_set_timeout(t, socket, SO_RCVTIMEO);
    return call_wait_for(t, file, POLLIN, transfer->flags);
}

static long write_datagram(struct thread *t, struct socket *socket, struct transfer *transfer)
{
    struct endpoint to = socket->remote;
    long error = transfer->address && transfer->address_bytes
                     ? get_destination(t, socket, transfer->address, transfer->address_bytes, &to)
                 : to.port ? take_error(socket)
                           : -EDESTADDRREQ;
    error = error == 0 && transfer->size_bytes > SOCKET_DATAGRAM_BYTES_MAX ? -EMSGSIZE : error;
    const long count = error ? error : transfer_take(t, transfer, transfer->size_bytes);
    if (count >= 0) {
        give_port(t->machine, socket);
        network_send_datagram(t->machine, socket, to, t->machine->buffer, (size_t)count);
    }
    return count;
}

static size_t room(const struct socket *socket)
{
    return SOCKET_WINDOW_BYTES - sim_min(socket->sent - socket->read_by_peer, SOCKET_WINDOW_BYTES);
}

static long write_socket(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct socket *socket = (struct socket *)file;
    if (!socket->is_stream) {
        return write_datagram(t, socket, transfer);
    }
    if (socket->error || socket->write_ended || socket->state < SOCKET_CONNECTING) {
        const long error = t->done_bytes || !socket->error ? -EPIPE : take_error(socket);
        if (error == -EPIPE && !t->done_bytes && !(transfer->flags & MSG_NOSIGNAL)) {
            signal_self(t, SIGPIPE);
        }
        return t->done_bytes ? (long)t->done_bytes : error;
    }
    while (socket->state == SOCKET_CONNECTED && room(socket) > 0 &&
           t->done_bytes < transfer->size_bytes) {
        const long count =
            transfer_take(t, transfer, sim_min(room(socket), SOCKET_DATAGRAM_BYTES_MAX));
        if (count < 0) {
            return count;
        }
        network_send(t->machine, socket, NETWORK_DATA, t->machine->buffer, (size_t)count);
        t->done_bytes += (size_t)count;
    }
    if (t->done_bytes == transfer->size_bytes) {
        return (long)t->done_bytes;
    }
    socket_set_timeout(t, socket, SO_SNDTIMEO);
    return call_wait_for(t, file, POLLOUT, transfer->flags);
}

static size_t socket_readable_bytes(const struct file *file)
{
    const struct socket *socket = (const struct socket *)file;
    struct datagram first = {.size_bytes = (uint32_t)bytes_size(&socket->unread)};
    if (!socket->is_stream && first.size_bytes > 0) {
        memcpy(&first, socket->unread.data + socket->unread.begin, sizeof first);
    }
    return first.size_bytes;
}

static uint32_t socket_events(const struct file *file)
{
    const struct socket *s = (const struct socket *)file;
    if (s->state == SOCKET_LISTENING || s->state == SOCKET_CONNECTING) {
        return s->waiting ? POLLIN : 0;
    }
    const bool hung_up =
        (s->read_ended && s->write_ended) || (s->is_stream && s->state == SOCKET_NEW);
    return (bytes_size(&s->unread) ? POLLIN : 0) | (s->read_ended ? POLLIN | POLLRDHUP : 0) |
           (hung_up ? POLLHUP : 0) | (s->error ? POLLERR : 0) |
           (s->write_ended || room(s) > 0 ? POLLOUT : 0);
}

/* ---- Life ---------------------------------------------------------------------------------- */

static struct socket *first_waiting(const struct machine *m, const struct socket *listener)
{
    struct socket *socket = listener->waiting ? m->sockets : NULL;
    while (socket && socket->listener != listener) {
        socket = socket->next;
    }
    return socket;
}

static void stop_listening(struct machine *m, struct socket *listener)
{
    for (struct socket *socket; (socket = first_waiting(m, listener)); listener->waiting--) {
        file_release(m, &socket->file);
    }
    listener->state = SOCKET_NEW;
}

static void close_socket(struct machine *m, struct file *file)
{
    struct socket *socket = (struct socket *)file;
    struct socket **link = &m->sockets;
    while (*link != socket) {
        link = &(*link)->next;
    }
    *link = socket->next;
    if (socket->state == SOCKET_LISTENING) {
        stop_listening(m, socket);
    } else if (socket->is_stream && socket->state == SOCKET_CONNECTED) {
        const bool aborts =
            bytes_size(&socket->unread) || socket->listener || socket_aborts(socket);
        if (!aborts && !socket->write_ended) {
            network_send(m, socket, NETWORK_CLOSE, "", 0);
        }
        if (aborts || socket->is_unix) {
            network_send(m, socket, NETWORK_RESET, "", 0);
        }
    }
    free(socket->unread.data);
}

/* The machine has the interfaces "lo" and "eth0". Java lists them with these requests. */
static struct ifreq interface(const struct thread *t, bool loopback, uint32_t request)
{
    struct ifreq answer;
    memset(&answer, 0, sizeof answer);
    (void)snprintf(answer.ifr_name, sizeof answer.ifr_name, loopback ? "lo" : "eth0");
    const uint32_t own = loopback ? INADDR_LOOPBACK : network_address(sim_self(t->machine->env));
    const uint32_t address = request == SIOCGIFNETMASK   ? 0xff000000
                             : request == SIOCGIFBRDADDR ? own | 0x00ffffff
                                                         : own;
    if (request == SIOCGIFINDEX) {
        answer.ifr_ifindex = loopback ? 1 : 2;
    } else if (request == SIOCGIFFLAGS) {
        answer.ifr_flags = IFF_UP | IFF_RUNNING | (loopback ? IFF_LOOPBACK : IFF_BROADCAST);
    } else if (request == SIOCGIFMTU) {
        answer.ifr_mtu = loopback ? 65536 : 1500;
    } else if (request != SIOCGIFHWADDR) {
        const struct sockaddr_in in = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};
        memcpy(&answer.ifr_addr, &in, sizeof in);
    }
    return answer;
}

static long describe_interfaces(struct thread *t, uint32_t request, uint64_t address)
{
    struct ifreq both[2] = {interface(t, true, request), interface(t, false, request)};
    if (request != SIOCGIFCONF) {
        char name[IFNAMSIZ] = "";
        (void)get(t, address, name, sizeof name - 1);
        const int i = strcmp(name, both[0].ifr_name) != 0;
        return strcmp(name, both[i].ifr_name) ? -ENODEV : put(t, address, &both[i], sizeof *both);
    }
    struct ifconf list;
    if (!get(t, address, &list, sizeof list)) {
        return -EFAULT;
    }
    list.ifc_len = (int)sim_min(list.ifc_buf ? (uint32_t)list.ifc_len : sizeof both, sizeof both);
    (void)put(t, (uint64_t)list.ifc_buf, both, (size_t)list.ifc_len);
    return put(t, address, &list, sizeof list);
}

static long control(struct thread *t, struct file *file, uint32_t request, uint64_t argument)
{
    return request >= SIOCGIFCONF && request <= SIOCGIFINDEX
               ? describe_interfaces(t, request, argument)
               : CALL_UNKNOWN;
}

static const struct file_type socket_type = {.ioctl = control,
                                             .mode = S_IFSOCK,
                                             .read = read_socket,
                                             .write = write_socket,
                                             .events = socket_events,
                                             .readable_bytes = socket_readable_bytes,
                                             .close = close_socket};

struct socket *socket_new(struct machine *m, bool is_unix, bool is_stream)
{
    struct socket *socket = file_new(m, &socket_type, sizeof *socket, O_RDWR);
    socket->is_unix = is_unix;
    socket->is_stream = is_stream;
    socket->local.node = sim_self(m->env);
    socket->name.sun_family = AF_UNIX;
    struct socket **last = &m->sockets;
    while (*last) {
        last = &(*last)->next;
    }
    *last = socket;
    return socket;
}

struct socket *first_socket(const struct thread *t, long *error)
{
    struct file *file = first_file(t);
    *error = file ? -ENOTSOCK : -EBADF;
    return file && file->type == &socket_type ? (struct socket *)file : NULL;
}

static long on_socket(struct thread *t)
{
    const int domain = int_argument(t, 0);
    const int flags = int_argument(t, 1) & (SOCK_NONBLOCK | SOCK_CLOEXEC);
    const int type = int_argument(t, 1) & ~flags;
    const int protocol = int_argument(t, 2);
    if (domain != AF_UNIX && (domain != AF_INET || t->call == SYS_socketpair)) {
        return domain == AF_INET ? -EOPNOTSUPP : -EAFNOSUPPORT;
    }
    /* A pair of SOCK_SEQPACKET is a stream here: Rust sends one message on it, at a failed exec. */
    const bool is_stream = type == SOCK_STREAM || (type == SOCK_SEQPACKET && domain == AF_UNIX);
    if ((!is_stream && type != SOCK_DGRAM) ||
        (protocol && protocol != (is_stream ? IPPROTO_TCP : IPPROTO_UDP))) {
        return -EPROTONOSUPPORT;
    }
    struct socket *pair[2];
    for (int i = 0; i < (t->call == SYS_socketpair ? 2 : 1); i++) {
        pair[i] = socket_new(t->machine, domain == AF_UNIX, is_stream);
        pair[i]->file.flags |= flags & SOCK_NONBLOCK;
    }
    if (t->call != SYS_socketpair) {
        return descriptor_add(t, &pair[0]->file, 0, flags & SOCK_CLOEXEC);
    }
    for (int i = 0; i < 2; i++) {
        give_port(t->machine, pair[i]);
        pair[i]->state = SOCKET_CONNECTED;
        pair[i]->connect_returned = true;
        pair[!i]->remote = pair[i]->local;
    }
    return descriptor_add_pair(t, (struct file *[2]){&pair[0]->file, &pair[1]->file},
                               t->arguments[3], flags);
}

static long bind_unix(struct thread *t, struct socket *socket)
{
    struct sockaddr_un name = {0};
    const uint32_t name_bytes = (uint32_t)sim_min((uint32_t)t->arguments[2], sizeof name);
    struct place place = {0};
    uint32_t port;
    long error = get(t, t->arguments[1], &name, name_bytes)
                     ? find_unix(t, &name, name_bytes, &place, &port)
                     : -EFAULT;
    if (error || port || place.inode) {
        return error ? error : -EADDRINUSE;
    }
    error = name.sun_path[0] ? disk_create(t->machine->disk, &place, S_IFSOCK | 0755, NULL) : 0;
    if (error == 0) {
        socket->name = name;
        socket->name_bytes = name_bytes;
        socket->name_inode = place.inode ? place.inode->number : 0;
        give_port(t->machine, socket);
    }
    return error;
}

static long on_bind(struct thread *t)
{
    long error;
    struct socket *socket = first_socket(t, &error);
    struct endpoint at;
    if (!socket || socket->local.port) {
        return socket ? -EINVAL : error;
    }
    if (socket->is_unix) {
        return bind_unix(t, socket);
    }
    error = get_endpoint(t, socket, t->arguments[1], (uint32_t)t->arguments[2], &at);
    if (error || at.node != socket->local.node) {
        return error ? error : -EADDRNOTAVAIL;
    }
    if (at.port && bound_to(t->machine, socket->is_stream, at, false)) {
        return -EADDRINUSE;
    }
    socket->local = at;
    give_port(t->machine, socket);
    return 0;
}

static void use_streams(const struct machine *m)
{
    (m->linux_timers ? sim_use_linux_tcp : sim_use_shared_streams)(m->env);
}

static long on_listen(struct thread *t)
{
    long error;
    struct socket *socket = first_socket(t, &error);
    if (!socket || !socket->is_stream || socket->state > SOCKET_LISTENING) {
        return !socket ? error : socket->is_stream ? -EINVAL : -EOPNOTSUPP;
    }
    give_port(t->machine, socket);
    socket->state = SOCKET_LISTENING;
    if (!socket->is_unix) {
        use_streams(t->machine);
        notice_add(t->machine, MACHINE_LISTENS, t->process->program, (int)socket->local.port, "");
    }
    return 0;
}

static long on_accept(struct thread *t)
{
    long error;
    struct socket *listener = first_socket(t, &error);
    const int flags = t->call == SYS_accept4 ? int_argument(t, 3) : 0;
    if (!listener || listener->state != SOCKET_LISTENING) {
        return listener ? -EINVAL : error;
    }
    struct socket *socket = first_waiting(t->machine, listener);
    if (!socket) {
        socket_set_timeout(t, listener, SO_RCVTIMEO);
        return call_wait_for(t, &listener->file, POLLIN, 0);
    }
    listener->waiting--;
    socket->listener = NULL;
    socket->file.references--;
    socket->file.flags |= flags & SOCK_NONBLOCK;
    (void)return_endpoint(t, socket, &socket->remote);
    return descriptor_add(t, &socket->file, 0, flags & SOCK_CLOEXEC);
}

static long begin_connect(struct thread *t, struct socket *socket)
{
    struct endpoint to;
    const long error = get_destination(t, socket, t->arguments[1], (uint32_t)t->arguments[2], &to);
    if (error) {
        return error;
    }
    give_port(t->machine, socket);
    if (!socket->is_unix && socket->local.address == INADDR_ANY) {
        socket->local.address =
            to.address >> 24 == 127 ? INADDR_LOOPBACK : network_address(socket->local.node);
    }
    socket->remote = to;
    socket->state = socket->is_stream ? SOCKET_CONNECTING : SOCKET_CONNECTED;
    if (!socket->is_stream) {
        return 0;
    }
    if (to.node != socket->local.node) {
        use_streams(t->machine);
        if (t->machine->linux_timers) {
            sim_reconnect(t->machine->env, to.node);
        }
    }
    network_send(t->machine, socket, NETWORK_CONNECT, "", 0);
    return socket->file.flags & O_NONBLOCK && !socket->is_unix ? -EINPROGRESS : 0;
}

static long on_connect(struct thread *t)
{
    long error;
    struct socket *socket = first_socket(t, &error);
    if (!socket || socket->state == SOCKET_LISTENING || socket->connect_returned) {
        return socket ? -EISCONN : error;
    }
    if (socket->state == SOCKET_NEW || !socket->is_stream) {
        error = begin_connect(t, socket);
        if (error || !socket->is_stream) {
            return error;
        }
    }
    if (socket->state == SOCKET_CONNECTING) {
        return socket->file.flags & O_NONBLOCK ? -EALREADY
                                               : call_wait_for(t, &socket->file, POLLOUT, 0);
    }
    if (socket->state == SOCKET_RESET) { /* It may try again. */
        socket->state = SOCKET_NEW;
        socket->read_ended = false;
        socket->write_ended = false;
        return socket->error ? take_error(socket) : -ECONNABORTED;
    }
    socket->connect_returned = true;
    return 0;
}

static long on_shutdown(struct thread *t)
{
    long error;
    struct socket *socket = first_socket(t, &error);
    const int how = int_argument(t, 1);
    if (!socket || socket->state == SOCKET_NEW || socket->state == SOCKET_RESET) {
        return socket ? -ENOTCONN : error;
    }
    if (socket->state == SOCKET_LISTENING) {
        stop_listening(t->machine, socket);
    } else if (socket->state == SOCKET_CONNECTING) {
        socket->state = SOCKET_RESET;
    } else if (how != SHUT_RD && !socket->write_ended && socket->is_stream) {
        network_send(t->machine, socket, NETWORK_CLOSE, "", 0);
    }
    socket->read_ended |= how != SHUT_WR;
    socket->write_ended |= how != SHUT_RD;
    file_announce(t->machine, &socket->file, true, true);
    return 0;
}

static long on_get_name(struct thread *t)
{
    long error;
    const struct socket *socket = first_socket(t, &error);
    const bool own = t->call == SYS_getsockname;
    if (!socket || (!own && socket->state != SOCKET_CONNECTED)) {
        return socket ? -ENOTCONN : error;
    }
    return return_endpoint(t, socket, own ? &socket->local : &socket->remote);
}

const struct call socket_calls[] = {
    {on_socket, CALLS(SYS_socket, SYS_socketpair)},
    {on_bind, CALLS(SYS_bind)},
    {on_listen, CALLS(SYS_listen)},
    {on_accept, CALLS(SYS_accept, SYS_accept4)},
    {on_connect, CALLS(SYS_connect)},
    {on_shutdown, CALLS(SYS_shutdown)},
    {on_get_name, CALLS(SYS_getsockname, SYS_getpeername)},
    {on_getsockopt, CALLS(SYS_getsockopt)},
    {on_setsockopt, CALLS(SYS_setsockopt)},
    {0},
};
