/* getsockopt and setsockopt. */
#include "nodes/supervisor/net/tcp.h"

#define BUFFER_BYTES_MAX (4 << 20) /* net.core.rmem_max and wmem_max. */
#define RECEIVE_BYTES_MIN 2304
#define SEND_BYTES_MIN 4608
#define IPV6_MTU_BYTES_MIN 1280
#define CONGESTION_NAME "reno"

static const struct row {
    uint64_t key;
    const char *name;
    int standard;
    int low;
    int high;
    bool is_flag;
} rows[] = {
#define FLAG(level, name, standard) {BOTH(level, name), #name, standard, INT_MIN, INT_MAX, true},
#define NUMBER(level, name, ...) {BOTH(level, name), #name, __VA_ARGS__, false},
#include "nodes/supervisor/net/options.def"
};

union value {
    int number;
    char text[IFNAMSIZ];
    struct linger linger;
    struct timeval time;
    struct ucred user;
    struct tcp_info info;
    struct in_addr address;
    struct ip_mreqn group4;
    struct ipv6_mreq group6;
    struct group_req group;
};

void options_init(struct options *options)
{
    for (int i = 0; i < OPTION_COUNT; i++) {
        options->numbers[i] = rows[i].standard;
    }
    options->buffer_bytes[INPUT] = options->buffer_bytes[OUTPUT] = SOCKET_BUFFER_BYTES;
}

static uint64_t key_of(const struct thread *t)
{
    return BOTH(t->arguments[1], t->arguments[2]);
}

/* The call's row; NULL, and the run names the option, if there is none. */
static const struct row *row_of(const struct thread *t)
{
    for (const struct row *row = rows; row < rows + OPTION_COUNT; row++) {
        if (row->key == key_of(t)) {
            return row;
        }
    }
    call_uses(t, "socket option %d of level %d", int_argument(t, 2), int_argument(t, 1));
    return NULL;
}

static bool has_level(const struct socket *s, int level)
{
    return level == SOL_SOCKET || (level == SOL_IP && s->protocol->number) ||
           (level && level == s->protocol->number) ||
           (level == SOL_IPV6 && s->family == AF_INET6) ||
           (level == SOL_NETLINK && s->family == AF_NETLINK);
}

/* ---- Setting ------------------------------------------------------------------------------- */

static long set_number(const struct thread *t, struct socket *s, int number)
{
    const struct row *row = row_of(t);
    if (!row) {
        return -ENOPROTOOPT;
    }
    const enum option option = (enum option)(row - rows);
    if (number < row->low || number > row->high ||
        (option == OPTION_IPV6_V6ONLY && s->local.port) || (option == OPTION_IP_TTL && !number) ||
        (option == OPTION_IPV6_MTU && number && number < IPV6_MTU_BYTES_MIN)) {
        return -EINVAL;
    }
    number = row->is_flag ? number != 0 : number == -1 && row->low == -1 ? row->standard : number;
    s->options.numbers[option] = number;
    if (number != row->standard) {
        call_uses(t, "%s", row->name);
    }
    if (s->tcp && (option == OPTION_TCP_NODELAY ? number : option == OPTION_TCP_CORK && !number)) {
        s->tcp->pushed = s->tcp->written;
    }
    if (s->tcp && option == OPTION_TCP_KEEPIDLE && s->tcp->timer == TIMER_KEEP_ALIVE) {
        s->tcp->timer = TIMER_NONE;
    }
    return 0;
}

/* Linux doubles the size, to allow for its own overhead. */
static long set_buffer(struct socket *s, enum direction direction, int size_bytes)
{
    s->options.buffer_bytes[direction] =
        sim_max(2 * sim_min((uint32_t)size_bytes, BUFFER_BYTES_MAX),
                direction == INPUT ? RECEIVE_BYTES_MIN : SEND_BYTES_MIN);
    s->options.buffer_is_fixed[direction] = true;
    return 0;
}

static long set_timeout(struct socket *s, enum direction direction, struct timeval time)
{
    if ((uint64_t)time.tv_usec >= SIM_S / SIM_US) {
        return -EDOM;
    }
    s->options.timeout_ns[direction] =
        time.tv_sec < 0
            ? 1
            : sim_min((uint64_t)time.tv_sec, INT_MAX) * SIM_S + (uint64_t)time.tv_usec * SIM_US;
    return 0;
}

/* 0: any; -1: none. */
static int interface_at(const struct socket *s, struct in_addr in, int index)
{
    const struct in6_addr address = address_v4(ntohl(in.s_addr));
    const struct sim_env *env = s->network->env;
    if (index || address_is_any(address)) {
        return (unsigned)index <= ETHERNET ? index : -1;
    }
    return address_is_loopback(address)                  ? LOOPBACK
           : address_node(env, address) == sim_self(env) ? ETHERNET
                                                         : -1;
}

static struct membership membership_of(const struct group_req *request)
{
    const struct name name = {.storage = request->gr_group};
    return (struct membership){name.family == AF_INET ? address_v4(ntohl(name.in.sin_addr.s_addr))
                                                      : name.in6.sin6_addr,
                               (int)request->gr_interface};
}

static long set_of_protocol(const struct thread *t, struct socket *s, const union value *v,
                            size_t size_bytes)
{
    const int name = int_argument(t, 2);
    const int interface =
        interface_at(s, size_bytes < sizeof(struct ip_mreq) ? v->address : v->group4.imr_address,
                     v->group4.imr_ifindex);
    switch (key_of(t)) {
    case BOTH(SOL_IP, IP_MULTICAST_IF):
        s->options.multicast_interface = interface < 0 ? s->options.multicast_interface : interface;
        return interface < 0 ? -EADDRNOTAVAIL : 0;
    case BOTH(SOL_IP, IP_ADD_MEMBERSHIP):
    case BOTH(SOL_IP, IP_DROP_MEMBERSHIP):
        return udp_set_membership(
            s, (struct membership){address_v4(ntohl(v->address.s_addr)), interface},
            name == IP_ADD_MEMBERSHIP);
    case BOTH(SOL_IPV6, IPV6_JOIN_GROUP):
    case BOTH(SOL_IPV6, IPV6_LEAVE_GROUP):
        return udp_set_membership(
            s, (struct membership){v->group6.ipv6mr_multiaddr, (int)v->group6.ipv6mr_interface},
            name == IPV6_JOIN_GROUP);
    case BOTH(SOL_IP, MCAST_JOIN_GROUP):
    case BOTH(SOL_IP, MCAST_LEAVE_GROUP):
    case BOTH(SOL_IPV6, MCAST_JOIN_GROUP):
    case BOTH(SOL_IPV6, MCAST_LEAVE_GROUP):
        return udp_set_membership(s, membership_of(&v->group), name == MCAST_JOIN_GROUP);
    case BOTH(SOL_TCP, TCP_CONGESTION):
        call_uses(t, "TCP_CONGESTION");
        return 0;
    default:
        return size_bytes < sizeof(int) && int_argument(t, 1) != SOL_IP
                   ? -EINVAL
                   : set_number(t, s, v->number);
    }
}

static long set(const struct thread *t, struct socket *s, const union value *v, size_t size_bytes)
{
    const int name = int_argument(t, 2);
    switch (int_argument(t, 1) == SOL_SOCKET ? name : 0) {
    case SO_RCVBUF:
    case SO_SNDBUF:
        return size_bytes < sizeof(int)
                   ? -EINVAL
                   : set_buffer(s, name == SO_RCVBUF ? INPUT : OUTPUT, v->number);
    case SO_RCVBUFFORCE:
    case SO_SNDBUFFORCE:
        return t->process->user.id
                   ? -EPERM
                   : set_buffer(s, name == SO_RCVBUFFORCE ? INPUT : OUTPUT, v->number);
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        return size_bytes < sizeof v->time
                   ? -EINVAL
                   : set_timeout(s, name == SO_RCVTIMEO ? INPUT : OUTPUT, v->time);
    case SO_LINGER:
        if (size_bytes < sizeof v->linger) {
            return -EINVAL;
        }
        s->options.linger = (struct linger){v->linger.l_onoff != 0, v->linger.l_linger};
        return 0;
    case SO_BINDTODEVICE:
        if (v->text[0] && !interface_named(v->text)) {
            return -ENODEV;
        }
        OPTION(s, SO_BINDTOIFINDEX) = interface_named(v->text);
        return 0;
    case SO_SNDLOWAT:
        return -ENOPROTOOPT;
    default:
        return set_of_protocol(t, s, v, size_bytes);
    }
}

static long on_setsockopt(struct thread *t)
{
    long error;
    struct socket *s = first_socket(t, &error);
    union value value;
    const size_t size_bytes = sim_min((uint32_t)t->arguments[4], sizeof value);
    if (!s || int_argument(t, 4) < 0) {
        return s ? -EINVAL : error;
    }
    if (!has_level(s, int_argument(t, 1))) {
        return s->family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
    }
    memset(&value, 0, sizeof value);
    error = get(t, t->arguments[3], &value, size_bytes) ? set(t, s, &value, size_bytes) : -EFAULT;
    t->machine->changed = true;
    if (s->tcp) {
        tcp_output(s);
        network_flush(s->network);
    }
    return error;
}

/* ---- Getting: these return the value's size -------------------------------------------------- */

static long as_number(union value *v, long number)
{
    v->number = (int)number;
    return sizeof v->number;
}

static long get_of_protocol(const struct thread *t, const struct socket *s, union value *v)
{
    const struct sim_env *env = s->network->env;
    const int interface = s->options.multicast_interface;
    switch (key_of(t)) {
    case BOTH(SOL_TCP, TCP_INFO):
        v->info = tcp_describe(s);
        return sizeof v->info;
    case BOTH(SOL_TCP, TCP_MAXSEG):
        return as_number(v, !tcp_is_open(s) && OPTION(s, TCP_MAXSEG) ? OPTION(s, TCP_MAXSEG)
                                                                     : (int)s->tcp->mss_bytes);
    case BOTH(SOL_TCP, TCP_CONGESTION):
        memcpy(v->text, CONGESTION_NAME, sizeof CONGESTION_NAME);
        return sizeof v->text;
    case BOTH(SOL_IP, IP_OPTIONS):
        return 0;
    case BOTH(SOL_IP, IP_MULTICAST_IF):
        return as_number(
            v, interface ? interface_of(sim_self(env), interface).addresses[true].s6_addr32[3] : 0);
    case BOTH(SOL_IP, IP_MTU):
    case BOTH(SOL_IPV6, IPV6_MTU):
        return !tcp_is_open(s) ? -ENOTCONN
                               : as_number(v, address_node(env, s->remote.address) == sim_self(env)
                                                  ? PACKET_BYTES_MAX
                                                  : ETHERMTU);
    default: {
        const struct row *row = row_of(t);
        return row ? as_number(v, s->options.numbers[row - rows]) : -ENOPROTOOPT;
    }
    }
}

static long get_value(const struct thread *t, struct socket *s, union value *v)
{
    const int name = int_argument(t, 2);
    const int device = OPTION(s, SO_BINDTOIFINDEX);
    const uint64_t timeout_ns = s->options.timeout_ns[name == SO_RCVTIMEO ? INPUT : OUTPUT];
    switch (int_argument(t, 1) == SOL_SOCKET ? name : 0) {
    case SO_ERROR:
        return as_number(v, -socket_take_error(s));
    case SO_TYPE:
        return as_number(v, s->type);
    case SO_DOMAIN:
        return as_number(v, s->family);
    case SO_PROTOCOL:
        return as_number(v, s->protocol->number);
    case SO_ACCEPTCONN:
        return as_number(v, s->state == TCP_LISTEN);
    case SO_SNDLOWAT:
    case SO_INCOMING_NAPI_ID:
        return as_number(v, name == SO_SNDLOWAT);
    case SO_RCVBUF:
    case SO_SNDBUF:
        return as_number(v, (long)s->options.buffer_bytes[name == SO_RCVBUF ? INPUT : OUTPUT]);
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        v->time =
            (struct timeval){(time_t)(timeout_ns / SIM_S), (long)(timeout_ns % SIM_S / SIM_US)};
        return sizeof v->time;
    case SO_LINGER:
        v->linger = s->options.linger;
        return sizeof v->linger;
    case SO_PEERCRED:
        v->user = s->peer_owner;
        return sizeof v->user;
    case SO_BINDTODEVICE:
        return device ? 1 + snprintf(v->text, sizeof v->text, "%s", interface_of(0, device).name)
                      : 0;
    default:
        return get_of_protocol(t, s, v);
    }
}

static long on_getsockopt(struct thread *t)
{
    long result;
    struct socket *s = first_socket(t, &result);
    int size_bytes;
    union value value;
    if (!s || !get(t, t->arguments[4], &size_bytes, sizeof size_bytes)) {
        return s ? -EFAULT : result;
    }
    if (!has_level(s, int_argument(t, 1))) {
        return s->family == AF_UNIX || s->family == AF_INET ? -EOPNOTSUPP : -ENOPROTOOPT;
    }
    memset(&value, 0, sizeof value);
    result = size_bytes < 0 ? -EINVAL : get_value(t, s, &value);
    if (result < 0) {
        return result;
    }
    size_bytes = result < size_bytes ? (int)result : size_bytes;
    return put(t, t->arguments[3], &value, (size_t)size_bytes)
               ? -EFAULT
               : put(t, t->arguments[4], &size_bytes, sizeof size_bytes);
}

const struct call socket_option_calls[] = {
    {on_getsockopt, CALLS(SYS_getsockopt)}, {on_setsockopt, CALLS(SYS_setsockopt)}, {0}};
