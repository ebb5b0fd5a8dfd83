/* What TCP and UDP share: names, ports, routes, and finding the socket for a packet. */
#include "nodes/supervisor/net/tcp.h"

#include <arpa/inet.h>

#define EPHEMERAL_FIRST 32768 /* Linux's ip_local_port_range. */
#define EPHEMERAL_COUNT 28232
#define STRAYS_NAMED_MAX 64

struct name inet_name(const struct socket *s, struct endpoint endpoint)
{
    struct name name = {.size_bytes = s->family == AF_INET ? sizeof name.in : sizeof name.in6};
    endpoint = forward_shown(s, endpoint);
    name.family = (sa_family_t)s->family;
    name.in.sin_port = htons(endpoint.port);
    if (s->family == AF_INET) {
        name.in.sin_addr.s_addr = endpoint.address.s6_addr32[3];
    } else {
        name.in6.sin6_addr = endpoint.address;
    }
    return name;
}

static long parse(int family, const struct name *name, struct endpoint *endpoint)
{
    const bool v4 = family == AF_INET;
    endpoint->port = ntohs(name->in.sin_port);
    endpoint->address = v4 ? address_v4(ntohl(name->in.sin_addr.s_addr)) : name->in6.sin6_addr;
    if (name->size_bytes < (v4 ? sizeof name->in : offsetof(struct sockaddr_in6, sin6_scope_id))) {
        return -EINVAL;
    }
    return name->family == family || (v4 && name->family == AF_UNSPEC) ? 0 : -EAFNOSUPPORT;
}

/* ---- Ports --------------------------------------------------------------------------------- */

/* Would the socket, bound to `own`, get what is sent to `address`? */
static bool covers(const struct socket *s, struct in6_addr own, struct in6_addr address)
{
    if (!address_is_any(own)) {
        return address_equal(own, address);
    }
    return address_is_v4(address) ? !OPTION(s, IPV6_V6ONLY) : !address_is_v4(own);
}

static bool holds(const struct socket *s, const struct protocol *protocol, uint16_t port)
{
    return s->local.port == port && s->protocol == protocol && !s->is_discarded &&
           (!s->tcp || s->is_bound || s->state != TCP_CLOSE);
}

static bool may_share(const struct socket *s, const struct socket *other)
{
    const int devices[] = {OPTION(s, SO_BINDTOIFINDEX), OPTION(other, SO_BINDTOIFINDEX)};
    return (devices[0] && devices[1] && devices[0] != devices[1]) ||
           (OPTION(s, SO_REUSEADDR) && OPTION(other, SO_REUSEADDR) && other->state != TCP_LISTEN) ||
           (OPTION(s, SO_REUSEPORT) && OPTION(other, SO_REUSEPORT) &&
            (s->owner.uid == other->owner.uid || other->state == TCP_TIME_WAIT));
}

bool inet_conflicts(const struct socket *s, struct endpoint at)
{
    for (const struct socket *o = network_list(s->network, at.port); o; o = o->next) {
        if (o != s && holds(o, s->protocol, at.port) && !may_share(s, o) &&
            (covers(s, at.address, o->local.address) || covers(o, o->local.address, at.address))) {
            return true;
        }
    }
    return false;
}

static bool claim_port(const struct socket *s, uint16_t port, const struct endpoint *to)
{
    for (struct socket *o = network_list(s->network, port); o; o = o->next) {
        if (!holds(o, s->protocol, port) ||
            (to && !o->is_bound && o->remote.port && !endpoint_equal(o->remote, *to))) {
            continue;
        }
        if (!to || o->state != TCP_TIME_WAIT || !address_is_loopback(o->remote.address)) {
            return false;
        }
        tcp_finish(o, 0); /* Linux's tcp_tw_reuse = 2. */
    }
    return !to || to->port != port;
}

bool inet_take_port(struct socket *s, const struct endpoint *to)
{
    for (uint32_t i = 0; s->local.port == 0 && i < EPHEMERAL_COUNT; i++) {
        const uint16_t port =
            (uint16_t)(EPHEMERAL_FIRST + s->network->next_port++ % EPHEMERAL_COUNT);
        if (claim_port(s, port, to)) {
            socket_set_port(s, port);
        }
    }
    return s->local.port != 0;
}

long inet_bind(struct thread *t, struct socket *s, const struct name *name)
{
    const struct sim_env *env = s->network->env;
    struct endpoint at;
    const long error = parse(s->family, name, &at);
    if (error || s->local.port || (address_is_v4(at.address) && OPTION(s, IPV6_V6ONLY))) {
        return error ? error : -EINVAL;
    }
    if (address_node(env, at.address) != sim_self(env) && !address_is_group(at.address) &&
        !OPTION(s, IP_FREEBIND) && !OPTION(s, IPV6_FREEBIND)) {
        return -EADDRNOTAVAIL;
    }
    if (at.port ? inet_conflicts(s, at)
                : !OPTION(s, IP_BIND_ADDRESS_NO_PORT) && !inet_take_port(s, NULL)) {
        return -EADDRINUSE;
    }
    if (at.port) {
        socket_set_port(s, at.port);
    }
    s->local.address = s->bound_address = at.address;
    s->is_bound = s->tcp ? s->local.port : at.port;
    OPTION(s, IPV6_V6ONLY) |= !address_is_v4(at.address) && !address_is_any(at.address);
    if (at.port && !s->tcp) {
        socket_serves(t, s);
    }
    return 0;
}

void inet_disconnect(struct socket *s)
{
    s->state = TCP_CLOSE;
    s->remote = (struct endpoint){.port = 0};
    s->local.address = s->bound_address;
    if (!s->is_bound) {
        socket_set_port(s, 0);
    }
}

/* ---- Routes -------------------------------------------------------------------------------- */

long inet_destination(struct socket *s, const struct name *name, struct endpoint *to)
{
    const long error = parse(!s->tcp && name->family == AF_INET ? AF_INET : s->family, name, to);
    if (error) {
        return error;
    }
    const bool own_v4 = address_is_v4(s->bound_address);
    if (address_is_any(to->address)) {
        to->address = own_v4 && !address_is_any(s->bound_address)
                          ? s->bound_address
                          : address_loopback(own_v4 || address_is_v4(to->address));
    }
    forward_destination(s, to);
    if (address_is_v4(to->address)) {
        return OPTION(s, IPV6_V6ONLY) ? -ENETUNREACH : 0;
    }
    return own_v4 ? -EAFNOSUPPORT : 0;
}

long inet_route(const struct thread *t, const struct socket *s, struct in6_addr to)
{
    const struct sim_env *env = s->network->env;
    const uint32_t node = address_node(env, to);
    const bool v4 = address_is_v4(to);
    if (node == SIM_NOBODY || !sim_node_speaks(env, node, &machine_protocol)) {
        char text[INET6_ADDRSTRLEN];
        if (s->network->strays++ < STRAYS_NAMED_MAX) {
            call_uses(
                t, "the address %s",
                inet_ntop(v4 ? AF_INET : AF_INET6, &to.s6_addr32[v4 ? 3 : 0], text, sizeof text));
            notice_lack(t->machine, text);
        }
        return node == SIM_NOBODY ? -ENETUNREACH : -EHOSTUNREACH;
    }
    const struct in6_addr from = inet_source(s, to);
    if (address_node(env, from) != sim_self(env)) {
        return -ENETUNREACH;
    }
    return node != sim_self(env) && address_is_loopback(from) ? -EINVAL : (long)node;
}

struct in6_addr inet_source(const struct socket *s, struct in6_addr to)
{
    if (!address_is_any(s->bound_address) && !address_is_group(s->bound_address)) {
        return s->bound_address;
    }
    return address_is_loopback(to) || OPTION(s, SO_BINDTOIFINDEX) == LOOPBACK
               ? address_loopback(address_is_v4(to))
               : address_of(sim_self(s->network->env), address_is_v4(to));
}

/* ---- Arriving ------------------------------------------------------------------------------ */

bool inet_accepts(const struct socket *s, const struct packet *packet)
{
    const int device = OPTION(s, SO_BINDTOIFINDEX);
    return s->local.port == packet->to.port && s->local.port && !s->is_discarded &&
           (!s->remote.port || endpoint_equal(s->remote, packet->from)) &&
           covers(s, s->local.address, packet->to.address) &&
           (!device || (device == LOOPBACK) == address_is_loopback(packet->to.address));
}

/* A socket with an address beats one without, and IPv4 beats both families. Those that share a port
 * with SO_REUSEPORT get their senders by a hash. */
static uint64_t rank(const struct socket *s, const struct packet *packet, uint64_t place)
{
    const uint64_t sender = (uint64_t)packet->from.address.s6_addr32[3] << 16 | packet->from.port;
    const uint64_t closeness = 1U + 2U * !address_is_any(s->local.address) + (s->family == AF_INET);
    return closeness << 32 | (OPTION(s, SO_REUSEPORT) ? sim_mix64(sender << 16 | place) >> 32 : 0);
}

struct socket *inet_find(const struct network *n, const struct protocol *protocol,
                         const struct packet *packet)
{
    struct socket *best = NULL;
    uint64_t best_rank = 0;
    uint64_t place = 0;
    for (struct socket *s = network_list(n, packet->to.port); s; s = s->next) {
        if (s->protocol != protocol || (s->tcp && s->state == TCP_CLOSE) ||
            !inet_accepts(s, packet)) {
            continue;
        }
        if (s->remote.port || s->state == TCP_SYN_SENT) {
            return s;
        }
        const uint64_t own_rank = rank(s, packet, place++);
        best = own_rank > best_rank ? s : best;
        best_rank = sim_max(best_rank, own_rank);
    }
    return best;
}
