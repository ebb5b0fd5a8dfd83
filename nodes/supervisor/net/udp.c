/* UDP. A broadcast or multicast is one packet to each node, with a fate of its own. */
#include "nodes/supervisor/net/socket.h"

#define UDP_BYTES 8 /* Of the headers. */
#define IPV4_BYTES 20
#define IPV6_BYTES 40
#define QUOTED_BYTES 520 /* Of a datagram, in the error about it. */

/* ---- Groups -------------------------------------------------------------------------------- */

static uint32_t find_group(const struct socket *s, struct membership wanted)
{
    uint32_t i = 0;
    while (i < s->group_count && !(s->groups[i].interface == wanted.interface &&
                                   address_equal(s->groups[i].group, wanted.group))) {
        i++;
    }
    return i;
}

long udp_set_membership(struct socket *s, struct membership membership, bool joins)
{
    membership.interface = membership.interface ? membership.interface : ETHERNET;
    const uint32_t i = find_group(s, membership);
    if (s->tcp || !address_is_multicast(membership.group)) {
        return s->tcp ? -EPROTO : -EINVAL;
    }
    if (membership.interface != LOOPBACK && membership.interface != ETHERNET) {
        return -ENODEV;
    }
    if (joins == (i < s->group_count)) {
        return joins ? -EADDRINUSE : -EADDRNOTAVAIL;
    }
    if (!joins) {
        s->groups[i] = s->groups[--s->group_count];
    } else if (i < SOCKET_GROUPS_MAX) {
        s->groups = disk_resize(s->groups, ++s->group_count * sizeof *s->groups);
        s->groups[i] = membership;
    }
    return i < SOCKET_GROUPS_MAX ? 0 : -ENOBUFS;
}

static int interface_used(const struct packet *p)
{
    return address_is_loopback(address_is_group(p->to.address) ? p->from.address : p->to.address)
               ? LOOPBACK
               : ETHERNET;
}

/* By default a socket gets the groups that any socket of its machine has joined. */
static bool is_member(const struct socket *s, const struct packet *p)
{
    const struct membership wanted = {p->to.address, interface_used(p)};
    const bool takes_all =
        address_is_v4(wanted.group) ? OPTION(s, IP_MULTICAST_ALL) : OPTION(s, IPV6_MULTICAST_ALL);
    for (const struct socket *o = NULL; (o = network_next(s->network, o));) {
        if ((o == s || takes_all) && find_group(o, wanted) < o->group_count) {
            return true;
        }
    }
    return takes_all && address_equal(wanted.group, address_all_nodes(address_is_v4(wanted.group)));
}

/* ---- Arriving ------------------------------------------------------------------------------ */

static void deliver(struct socket *s, struct queue *queue, const struct packet *p)
{
    struct envelope envelope = {.name = inet_name(s, p->from),
                                .own_address = p->to.address,
                                .interface = interface_used(p),
                                .hops = p->hops,
                                .traffic_class = p->traffic_class,
                                .flags = queue == &s->errors ? MSG_ERRQUEUE : 0};
    if (queue->charged_bytes < s->options.buffer_bytes[INPUT]) {
        queue_add(s, queue, &envelope, p->data, p->size_bytes);
    }
}

static void on_unreachable(struct socket *s, const struct packet *p)
{
    const bool queues =
        address_is_v4(p->to.address) ? OPTION(s, IP_RECVERR) : OPTION(s, IPV6_RECVERR);
    if (queues) {
        deliver(s, &s->errors, p);
    }
    if (queues || s->state == TCP_ESTABLISHED) {
        s->error = ECONNREFUSED;
        socket_announce(s, true, true);
    }
}

void udp_input(struct network *n, const struct packet *packet)
{
    if (address_is_group(packet->to.address)) {
        for (struct socket *s = network_list(n, packet->to.port); s; s = s->next) {
            if (s->protocol == &udp_protocol && inet_accepts(s, packet) &&
                (address_is_broadcast(packet->to.address) || is_member(s, packet))) {
                deliver(s, &s->unread, packet);
            }
        }
        return;
    }
    struct socket *s = inet_find(n, &udp_protocol, packet);
    if (s && packet->kind == PACKET_DATAGRAM) {
        deliver(s, &s->unread, packet);
    } else if (s) {
        on_unreachable(s, packet);
    } else if (packet->kind == PACKET_DATAGRAM) {
        forward_note_query(n, packet);
        network_send(n, address_node(n->env, packet->from.address), SIM_PACKET_DATAGRAM,
                     &(struct packet){.kind = PACKET_UNREACHABLE,
                                      .from = packet->to,
                                      .to = packet->from,
                                      .data = packet->data,
                                      .size_bytes = sim_min(packet->size_bytes, QUOTED_BYTES),
                                      .hops = packet->hops});
    }
}

/* ---- Sending ------------------------------------------------------------------------------- */

static void send_to_group(const struct socket *s, struct packet *p)
{
    const struct sim_env *env = s->network->env;
    const bool v4 = address_is_v4(p->to.address);
    const bool is_multicast = address_is_multicast(p->to.address);
    if (is_multicast &&
        (v4 ? s->options.multicast_interface : OPTION(s, IPV6_MULTICAST_IF)) == LOOPBACK) {
        p->from.address = address_loopback(v4);
    }
    const bool stays = address_is_loopback(p->from.address);
    const bool loops = stays || !is_multicast ||
                       (v4 ? OPTION(s, IP_MULTICAST_LOOP) : OPTION(s, IPV6_MULTICAST_LOOP));
    for (uint32_t node = 0; node < sim_server_count(env); node++) {
        if (node == sim_self(env)
                ? loops
                : !stays && p->hops && sim_node_speaks(env, node, &machine_protocol)) {
            network_send(s->network, node, SIM_PACKET_DATAGRAM, p);
        }
    }
}

static size_t most_bytes(const struct socket *s, bool v4, bool leaves)
{
    const int discovery = v4 ? OPTION(s, IP_MTU_DISCOVER) : OPTION(s, IPV6_MTU_DISCOVER);
    if (leaves && (discovery == IP_PMTUDISC_DO || discovery == IP_PMTUDISC_PROBE ||
                   (!v4 && OPTION(s, IPV6_DONTFRAG)))) {
        return ETHERMTU - UDP_BYTES - (v4 ? IPV4_BYTES : IPV6_BYTES);
    }
    return PACKET_BYTES_MAX - UDP_BYTES - (v4 ? IPV4_BYTES : 0);
}

static void fill_header(const struct socket *s, const struct envelope *envelope, struct packet *p)
{
    const bool v4 = address_is_v4(p->to.address);
    const int hops[2][2] = {{OPTION(s, IPV6_UNICAST_HOPS), OPTION(s, IPV6_MULTICAST_HOPS)},
                            {OPTION(s, IP_TTL), OPTION(s, IP_MULTICAST_TTL)}};
    const int traffic_class = v4 ? OPTION(s, IP_TOS) : OPTION(s, IPV6_TCLASS);
    const bool has_source =
        !address_is_any(envelope->own_address) && address_is_v4(envelope->own_address) == v4;
    p->from = (struct endpoint){has_source ? envelope->own_address : inet_source(s, p->to.address),
                                s->local.port};
    p->hops = (uint8_t)(envelope->hops < 0 ? hops[v4][address_is_multicast(p->to.address)]
                                           : envelope->hops);
    p->traffic_class =
        (uint8_t)(envelope->traffic_class < 0 ? traffic_class : envelope->traffic_class);
}

static long destination(struct socket *s, const struct name *name, struct endpoint *to)
{
    const long error = inet_destination(s, name, to);
    if (error || (address_is_broadcast(to->address) && !OPTION(s, SO_BROADCAST))) {
        return error ? error : -EACCES;
    }
    return inet_take_port(s, NULL) ? 0 : -EAGAIN;
}

static long send_udp(struct thread *t, struct socket *s, struct transfer *transfer,
                     struct envelope *envelope)
{
    struct packet p = {.kind = PACKET_DATAGRAM,
                       .to = s->remote,
                       .data = t->machine->buffer,
                       .size_bytes = transfer->size_bytes};
    const long error = envelope->name.size_bytes     ? destination(s, &envelope->name, &p.to)
                       : s->state == TCP_ESTABLISHED ? 0
                                                     : -EDESTADDRREQ;
    if (error || (envelope->name.size_bytes && !p.to.port)) {
        return error ? error : -EINVAL;
    }
    const long node = address_is_group(p.to.address) ? SIM_NOBODY : inet_route(t, s, p.to.address);
    const long count = node < 0 ? node
                                : datagram_take(t, transfer,
                                                most_bytes(s, address_is_v4(p.to.address),
                                                           node != sim_self(s->network->env)));
    if (count < 0 || s->error || s->ended[OUTPUT]) {
        return count < 0 ? count : s->error ? socket_take_error(s) : -EPIPE;
    }
    if (transfer->flags & MSG_MORE) {
        call_uses(t, "MSG_MORE with UDP");
    }
    fill_header(s, envelope, &p);
    if (node == SIM_NOBODY) {
        send_to_group(s, &p);
    } else {
        network_send(s->network, (uint32_t)node, SIM_PACKET_DATAGRAM, &p);
    }
    return count;
}

/* It sends nothing, so any IPv4 address will do. Programs learn their own address in this way. */
static long connect_udp(struct thread *t, struct socket *s, const struct name *name)
{
    if (name->family == AF_UNSPEC) {
        inet_disconnect(s);
        return 0;
    }
    struct endpoint to;
    const long error = destination(s, name, &to);
    if (error || (!address_is_v4(to.address) && !address_is_group(to.address) &&
                  address_node(s->network->env, to.address) == SIM_NOBODY)) {
        return error ? error : -ENETUNREACH;
    }
    s->local.address =
        address_is_any(s->bound_address) ? inet_source(s, to.address) : s->bound_address;
    s->remote = to;
    s->state = TCP_ESTABLISHED;
    return 0;
}

static long shutdown_udp(struct socket *s, int how)
{
    socket_end(s, how);
    return s->state == TCP_ESTABLISHED ? 0 : -ENOTCONN;
}

const struct protocol udp_protocol = {.number = IPPROTO_UDP,
                                      .bind = inet_bind,
                                      .connect = connect_udp,
                                      .shutdown = shutdown_udp,
                                      .send = send_udp,
                                      .receive = datagram_receive};
