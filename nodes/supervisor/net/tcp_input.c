#include "nodes/supervisor/net/tcp.h"

/* A SYN and a FIN count as one byte. */
static uint32_t length_of(const struct packet *p)
{
    return p->kind == PACKET_DATA ? (uint32_t)p->size_bytes : p->kind != PACKET_WINDOW;
}

static void refuse(struct network *n, const struct packet *p)
{
    if (p->kind != PACKET_RESET) {
        network_send(n, address_node(n->env, p->from.address), SIM_PACKET_SEGMENT,
                     &(struct packet){.kind = PACKET_RESET,
                                      .from = p->to,
                                      .to = p->from,
                                      .sequence = p->acknowledged,
                                      .acknowledged = p->sequence + length_of(p)});
    }
}

static void acknowledge(struct socket *s, const struct packet *p)
{
    tcp_emit(s, SIM_PACKET_ACK,
             (struct packet){.kind = PACKET_WINDOW,
                             .stamp_ns = p->stamp_ns,
                             .echoed = p->sequence,
                             .echoed_bytes = length_of(p)});
}

/* False for a packet of another connection between the same ports. */
static bool belongs(const struct socket *s, const struct packet *p)
{
    return s->state != TCP_LISTEN && p->acknowledged > s->tcp->first &&
           p->acknowledged <= s->tcp->sent;
}

void tcp_was_reset(struct socket *s)
{
    tcp_finish(s, s->state == TCP_SYN_SENT     ? ECONNREFUSED
                  : s->state == TCP_CLOSE_WAIT ? EPIPE
                  : s->state == TCP_TIME_WAIT  ? 0
                                               : ECONNRESET);
}

/* ---- The handshake ------------------------------------------------------------------------- */

static bool is_full(const struct socket *listener)
{
    return listener->waiting > listener->backlog;
}

static void take_syn(struct connection *c, const struct packet *p)
{
    c->peer_first = p->sequence;
    c->received = c->receive_limit = p->sequence + 1;
}

static void on_connect(struct socket *s, const struct packet *p)
{
    if (s->state == TCP_LISTEN && !is_full(s)) {
        struct socket *child = listener_spawn(s);
        child->local.address = p->to.address;
        child->remote = p->from;
        child->tcp->is_confirmed = true;
        child->tcp->heard_ns = tcp_now_ns(s);
        socket_set_port(child, p->to.port);
        take_syn(child->tcp, p);
        tcp_open(child, TCP_SYN_RECV);
        tcp_limit_mss(child->tcp, p->mss_bytes);
    } else if (s->state == TCP_SYN_RECV) {
        tcp_probe_tail(s);
    } else if (s->state == TCP_SYN_SENT) { /* Both ends connect at once. */
        take_syn(s->tcp, p);
        tcp_emit(s, SIM_PACKET_SEGMENT,
                 (struct packet){.kind = PACKET_ACCEPT, .sequence = s->tcp->first});
    } else if (s->state != TCP_LISTEN) {
        /* A peer that has lost the connection answers this with a reset (RFC 5961, 4). */
        tcp_emit(s, SIM_PACKET_ACK, (struct packet){.kind = PACKET_WINDOW});
    }
}

/* False if the packet is dropped instead. */
static bool establish(struct socket *s, const struct packet *p)
{
    struct connection *c = s->tcp;
    if (s->state == TCP_SYN_SENT) {
        if (p->kind != PACKET_ACCEPT) {
            return false;
        }
        take_syn(c, p);
        tcp_limit_mss(c, p->mss_bytes);
        c->owes_ack = !OPTION(s, TCP_QUICKACK) || OPTION(s, TCP_DEFER_ACCEPT);
    } else {
        const uint64_t deferred_ns = (uint64_t)OPTION(s, TCP_DEFER_ACCEPT) * SIM_S;
        if (is_full(s->listener) ||
            (p->kind == PACKET_WINDOW && tcp_now_ns(s) < c->heard_ns + deferred_ns)) {
            return false;
        }
        listener_add(s->listener, s);
    }
    if (!c->flights->was_resent) {
        tcp_add_round_trip(c, tcp_now_ns(s) - sim_min(c->stamp_ns, tcp_now_ns(s)));
    }
    s->state = TCP_ESTABLISHED;
    socket_announce(s, false, true);
    return true;
}

/* ---- Data, and its end ----------------------------------------------------------------------- */

static void take_in_order(struct socket *s, const struct packet *p)
{
    struct connection *c = s->tcp;
    const uint64_t end = p->sequence + length_of(p);
    if (end <= c->received) {
        return;
    }
    if (p->kind == PACKET_DATA) {
        bytes_append(&c->incoming, p->data + (c->received - p->sequence), end - c->received);
        socket_announce(s, true, false);
    } else {
        c->has_fin = true;
        s->state = s->state == TCP_ESTABLISHED ? TCP_CLOSE_WAIT
                   : s->state == TCP_FIN_WAIT1 ? TCP_CLOSING
                                               : TCP_TIME_WAIT;
        c->timer = c->timer == TIMER_END ? TIMER_NONE : c->timer;
        socket_end(s, SHUT_RD);
    }
    c->received = end;
}

static void keep_early(struct connection *c, const struct packet *p)
{
    struct early **link = &c->early;
    while (*link && (*link)->packet.sequence <= p->sequence) {
        link = &(*link)->next;
    }
    struct early *early = disk_alloc(sizeof *early + p->size_bytes);
    *early = (struct early){.next = *link, .packet = *p};
    early->packet.data = memcpy(early->data, p->data, p->size_bytes);
    *link = early;
}

static void take(struct socket *s, const struct packet *p)
{
    struct connection *c = s->tcp;
    if (p->sequence > c->received) {
        keep_early(c, p);
        return;
    }
    take_in_order(s, p);
    while (c->early && c->early->packet.sequence <= c->received) {
        struct early *early = c->early;
        c->early = early->next;
        take_in_order(s, &early->packet);
        free(early);
    }
}

static void on_fin_acknowledged(struct socket *s)
{
    free(s->tcp->outgoing.data);
    s->tcp->outgoing = (struct bytes){0};
    if (s->state == TCP_LAST_ACK) {
        tcp_finish(s, 0);
    } else if (s->state == TCP_FIN_WAIT1 || s->state == TCP_CLOSING) {
        s->state = s->state == TCP_CLOSING ? TCP_TIME_WAIT : TCP_FIN_WAIT2;
        socket_announce(s, true, true);
    }
}

static void on_packet(struct socket *s, const struct packet *p)
{
    struct connection *c = s->tcp;
    if (p->kind == PACKET_DATA && s->ended[INPUT] && s->ended[OUTPUT] &&
        p->sequence + p->size_bytes > c->received) {
        tcp_abort(s, ECONNRESET); /* No program will read it. */
        return;
    }
    c->heard_ns = tcp_now_ns(s);
    c->timer = c->timer == TIMER_KEEP_ALIVE && c->probes ? TIMER_NONE : c->timer;
    c->probes = 0;
    tcp_acknowledged(s, p);
    if (c->acknowledged > c->written) {
        on_fin_acknowledged(s);
    }
    if (p->kind == PACKET_DATA || p->kind == PACKET_CLOSE) {
        take(s, p);
    }
    if (p->kind == PACKET_ACCEPT ? !c->owes_ack : p->kind != PACKET_WINDOW || p->is_probe) {
        acknowledge(s, p);
    }
    tcp_output(s);
}

void tcp_input(struct network *n, const struct packet *packet)
{
    struct socket *s = inet_find(n, &tcp_protocol, packet);
    if (s && s->state == TCP_TIME_WAIT && packet->kind == PACKET_CONNECT &&
        packet->sequence != s->tcp->peer_first) {
        tcp_finish(s, 0); /* RFC 6191. */
        s = inet_find(n, &tcp_protocol, packet);
    }
    if (s && packet->kind == PACKET_CONNECT) {
        on_connect(s, packet);
    } else if (!s || !belongs(s, packet)) {
        refuse(n, packet);
    } else if (packet->kind == PACKET_RESET) {
        tcp_was_reset(s);
    } else if (!tcp_is_opening(s) || establish(s, packet)) {
        on_packet(s, packet);
    }
}

/* The sender learns that it has arrived, and so neither sends it again nor gives up. */
void tcp_input_held(struct network *n, const struct packet *packet)
{
    if (packet->kind == PACKET_DATA || packet->kind == PACKET_CLOSE) {
        struct socket *s = inet_find(n, &tcp_protocol, packet);
        if (s && belongs(s, packet) && !tcp_is_opening(s)) {
            acknowledge(s, packet);
        }
    }
}
