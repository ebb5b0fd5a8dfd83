/* A node's network stack: its sockets, and the packets between them. */
#include "nodes/supervisor/net/tcp.h"

#include "sim/host/calls.h"

const struct sim_protocol machine_protocol = {
    .name = "sockets",
    .messages = (const char *const[]){"tcp_connect", "tcp_accept", "tcp_data", "tcp_window",
                                      "tcp_close", "tcp_reset", "udp", "udp_unreachable", NULL}};

struct looped {
    struct looped *next;
    struct packet packet;
    uint8_t data[];
};

/* ---- Sockets ------------------------------------------------------------------------------- */

static uint32_t list_of(uint16_t port)
{
    return port ? 1U + port % (NETWORK_LISTS - 1U) : 0;
}

struct socket *network_list(const struct network *n, uint16_t port)
{
    return n->lists[list_of(port)];
}

struct socket *network_next(const struct network *n, const struct socket *s)
{
    struct socket *next = s ? s->next : NULL;
    for (uint32_t i = s ? list_of(s->local.port) + 1 : 0; !next && i < NETWORK_LISTS; i++) {
        next = n->lists[i];
    }
    return next;
}

static void leave_list(struct socket *s)
{
    if (s->link) {
        *s->link = s->next;
    }
    if (s->next) {
        s->next->link = s->link;
    }
}

void socket_set_port(struct socket *s, uint16_t port)
{
    leave_list(s);
    s->local.port = port;
    s->link = &s->network->lists[list_of(port)];
    s->next = *s->link;
    *s->link = s;
    if (s->next) {
        s->next->link = &s->next;
    }
}

struct socket *socket_new(struct network *n, const struct protocol *protocol, int family, int type)
{
    struct socket *s = disk_alloc(sizeof *s);
    s->network = n;
    s->protocol = protocol;
    s->family = family;
    s->type = type;
    s->state = TCP_CLOSE;
    s->local.address = s->bound_address = family == AF_INET ? address_v4(INADDR_ANY) : in6addr_any;
    s->name.family = (sa_family_t)family;
    s->name.size_bytes = family == AF_NETLINK ? sizeof s->name.nl : sizeof s->name.family;
    s->peer_name = s->name;
    s->peer_owner = (struct ucred){0, (uid_t)-1, (gid_t)-1};
    options_init(&s->options);
    socket_set_port(s, 0);
    if (protocol == &tcp_protocol) {
        tcp_init(s);
    }
    return s;
}

void socket_announce(const struct socket *s, bool input, bool output)
{
    if (s->file) {
        file_announce(s->network->machine, s->file, input, output);
        s->network->has_news = true;
    }
}

void socket_offer_room(struct socket *s)
{
    if (s->lacks_room) {
        s->lacks_room = false;
        socket_announce(s, false, true);
    }
}

void socket_close(struct socket *s)
{
    s->file = NULL;
    s->is_abandoned = false;
    (s->protocol->close ? s->protocol->close : socket_discard)(s);
}

void socket_discard(struct socket *s)
{
    if (!s->is_discarded) {
        s->is_discarded = true;
        s->next_discarded = s->network->discarded;
        s->network->discarded = s;
    }
}

static void socket_free(struct socket *s)
{
    leave_list(s);
    queue_clear(s->network, &s->unread);
    queue_clear(s->network, &s->errors);
    if (s->tcp) {
        tcp_clear(s->tcp);
    }
    free(s->tcp);
    free(s->groups);
    free(s);
}

/* ---- Packets ------------------------------------------------------------------------------- */

static uint32_t header_bytes(enum packet_kind kind)
{
    return kind < PACKET_DATAGRAM ? TCP_HEADER_BYTES : UDP_HEADER_BYTES;
}

static uint32_t checksum(enum packet_kind kind, const uint8_t *bytes)
{
    return (uint32_t)sim_hash_bytes(bytes + 4, header_bytes(kind) - 4);
}

static void encode(const struct packet *p, uint8_t *bytes)
{
    sim_put32(bytes + PACKET_PORTS_AT, p->from.port | (uint32_t)p->to.port << 16);
    bytes[8] = address_is_v4(p->to.address);
    bytes[9] = p->is_probe;
    if (p->kind < PACKET_DATAGRAM) {
        bytes[10] = (uint8_t)p->mss_bytes;
        bytes[11] = (uint8_t)(p->mss_bytes >> 8);
        sim_put32(bytes + 12, p->window_bytes);
        sim_put64(bytes + PACKET_SEQUENCE_AT, p->sequence);
        sim_put64(bytes + 24, p->acknowledged);
        sim_put64(bytes + 32, p->stamp_ns);
        sim_put64(bytes + 40, p->echoed);
        sim_put32(bytes + 48, p->echoed_bytes);
    } else {
        bytes[10] = p->hops;
        bytes[11] = p->traffic_class;
        memcpy(bytes + 12, &p->to.address, sizeof p->to.address);
    }
    sim_put32(bytes, checksum(p->kind, bytes));
}

/* False if a fault has damaged the header. */
static bool decode(const struct network *n, const struct sim_event *event, struct packet *p)
{
    const uint8_t *bytes = event->data;
    const enum packet_kind kind = (enum packet_kind)event->message_kind;
    if (event->size_bytes < header_bytes(kind) || sim_get32(bytes) != checksum(kind, bytes)) {
        return false;
    }
    const uint32_t ports = sim_get32(bytes + PACKET_PORTS_AT);
    *p = (struct packet){.kind = kind,
                         .from = {address_of(event->from, bytes[8]), (uint16_t)ports},
                         .to = {address_of(sim_self(n->env), bytes[8]), (uint16_t)(ports >> 16)},
                         .data = bytes + header_bytes(kind),
                         .size_bytes = event->size_bytes - header_bytes(kind),
                         .is_probe = bytes[9]};
    if (kind < PACKET_DATAGRAM) {
        p->mss_bytes = (uint16_t)(bytes[10] | bytes[11] << 8);
        p->window_bytes = sim_get32(bytes + 12);
        p->sequence = sim_get64(bytes + PACKET_SEQUENCE_AT);
        p->acknowledged = sim_get64(bytes + 24);
        p->stamp_ns = sim_get64(bytes + 32);
        p->echoed = sim_get64(bytes + 40);
        p->echoed_bytes = sim_get32(bytes + 48);
    } else {
        p->hops = bytes[10];
        p->traffic_class = bytes[11];
        memcpy(&p->to.address, bytes + 12, sizeof p->to.address);
    }
    return true;
}

void network_send(struct network *n, uint32_t node, enum sim_packet_class class,
                  const struct packet *packet)
{
    const void *data = packet->size_bytes ? (const void *)packet->data : "";
    if (node == sim_self(n->env)) {
        struct looped *looped = disk_resize(NULL, sizeof *looped + packet->size_bytes);
        *looped = (struct looped){.packet = *packet};
        looped->packet.data = memcpy(looped->data, data, packet->size_bytes);
        *(n->looped ? &n->last_looped->next : &n->looped) = looped;
        n->last_looped = looped;
    } else if (node != SIM_NOBODY && !sim_node_set_has(&n->hidden, node)) {
        static uint8_t bytes[TCP_HEADER_BYTES + PACKET_BYTES_MAX];
        encode(packet, bytes);
        memcpy(bytes + header_bytes(packet->kind), data, packet->size_bytes);
        sim_stack_send(n->env, class, node, packet->kind, bytes,
                       header_bytes(packet->kind) + (uint32_t)packet->size_bytes);
        if (packet->kind == PACKET_DATAGRAM ||
            (packet->kind == PACKET_DATA && class == SIM_PACKET_SEGMENT)) {
            (void)sim_at_call(n->env, SIM_CALL_SEND, true, sim_node_name(n->env, node));
        }
    }
}

static void input(struct network *n, const struct packet *packet)
{
    (packet->kind < PACKET_DATAGRAM ? tcp_input : udp_input)(n, packet);
}

void network_flush(struct network *n)
{
    while (n->looped) {
        struct looped *looped = n->looped;
        n->looped = looped->next;
        input(n, &looped->packet);
        free(looped);
    }
    while (n->discarded) {
        struct socket *s = n->discarded;
        n->discarded = s->next_discarded;
        socket_free(s);
    }
}

/* ---- Events of the world ------------------------------------------------------------------- */

static struct network *begin_event(struct sim_stack *stack)
{
    struct network *n = (struct network *)stack;
    n->has_news = false;
    return n;
}

static void end_event(struct network *n)
{
    network_flush(n);
    if (n->has_news) {
        sim_timer_set(n->env, n->machine->timer, 1);
    }
}

static void on_packet(struct sim_stack *stack, const struct sim_event *event, bool is_held)
{
    struct network *n = begin_event(stack);
    struct packet packet;
    if (decode(n, event, &packet)) {
        (is_held ? tcp_input_held : input)(n, &packet);
        n->has_news &= packet.kind == PACKET_WINDOW; /* Any other packet wakes the node itself. */
        end_event(n);
    }
}

static void on_alarm(struct sim_stack *stack)
{
    struct network *n = begin_event(stack);
    uint64_t next_ns = SIM_NEVER;
    for (struct socket *s = NULL; (s = network_next(n, s));) {
        next_ns = sim_min(next_ns, s->tcp ? tcp_ring(s) : SIM_NEVER);
    }
    if (next_ns != SIM_NEVER) {
        sim_stack_set_alarm(n->env, next_ns);
    }
    end_event(n);
}

static void close_abandoned(struct sim_stack *stack)
{
    struct network *n = begin_event(stack);
    for (struct socket *s = NULL; (s = network_next(n, s));) {
        if (s->is_abandoned) {
            socket_close(s);
        }
    }
    end_event(n);
}

static bool disconnect(struct sim_stack *stack, uint32_t peer)
{
    struct network *n = begin_event(stack);
    bool found = false;
    for (struct socket *s = NULL; (s = network_next(n, s));) {
        if (s->tcp && tcp_is_open(s) && s->tcp->node == peer) {
            tcp_was_reset(s);
            found = true;
        }
    }
    end_event(n);
    return found;
}

static void release(struct sim_stack *stack)
{
    struct network *n = (struct network *)stack;
    for (struct socket *s = NULL; (s = network_next(n, s));) {
        socket_discard(s);
    }
    network_flush(n);
    free(n);
}

/* ---- The machine --------------------------------------------------------------------------- */

struct network *network_of(const struct machine *m)
{
    return (struct network *)*sim_stack_of(m->env);
}

void network_attach(struct machine *m)
{
    struct network *n = network_of(m);
    if (!n) {
        n = disk_alloc(sizeof *n);
        n->stack = (struct sim_stack){.protocol = &machine_protocol,
                                      .receive = on_packet,
                                      .ring = on_alarm,
                                      .close_files = close_abandoned,
                                      .disconnect = disconnect,
                                      .release = release};
        n->env = m->env;
        n->next_port = sim_random_u32(m->env) >> 16;
        *sim_stack_of(m->env) = &n->stack;
    }
    close_abandoned(&n->stack);
    n->machine = m;
}

void network_detach(struct machine *m)
{
    struct network *n = network_of(m);
    /* Unix sockets that were sent to each other still hold each other open. */
    for (struct socket *s = n->lists[0]; s;) {
        struct queue unread = s->unread;
        const bool may_close_others = unread.first;
        s->unread = (struct queue){0};
        queue_clear(n, &unread);
        s = may_close_others ? n->lists[0] : s->next;
    }
    n->machine = NULL;
}
