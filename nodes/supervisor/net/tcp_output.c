#include "nodes/supervisor/net/tcp.h"

#define RECEIVE_BYTES_MAX (6 << 20) /* Linux's tcp_rmem and tcp_wmem. */
#define SEND_BYTES_MAX (4 << 20)
/* The send buffer for each packet of the congestion window, as a new connection shows it. */
#define ETHERNET_SHARE_BYTES 8704
#define LOOPBACK_SHARE_BYTES 262656
#define KEPT_PERCENT 70 /* Of the window, after a loss: RFC 9438, 4.6. */
#define SPLIT_ONE_IN 4

static bool is_local(const struct socket *s)
{
    return s->tcp->node == sim_self(s->network->env);
}

struct sim_path tcp_path(const struct socket *s)
{
    return is_local(s) ? (struct sim_path){.is_clear = true}
                       : sim_stack_path(s->network->env, s->tcp->node);
}

/* ---- The receiver's window ------------------------------------------------------------------- */

/* It never shrinks, and opens only in large steps (RFC 9293, 3.8.6.2.2). */
static uint64_t receive_limit(const struct socket *s)
{
    const struct connection *c = s->tcp;
    const size_t buffer_bytes = s->options.buffer_bytes[INPUT];
    const uint64_t limit = c->received - bytes_size(&c->incoming) + buffer_bytes;
    return sim_max(c->received, limit >= c->receive_limit + sim_min(buffer_bytes / 2, c->mss_bytes)
                                    ? limit
                                    : c->receive_limit);
}

void tcp_emit(struct socket *s, enum sim_packet_class class, struct packet packet)
{
    struct connection *c = s->tcp;
    c->receive_limit = receive_limit(s);
    c->owes_ack = false;
    packet.mss_bytes = (uint16_t)OPTION(s, TCP_MAXSEG);
    packet.from = s->local;
    packet.to = s->remote;
    packet.sequence = packet.sequence ? packet.sequence : c->sent;
    packet.acknowledged = c->received;
    packet.window_bytes = (uint32_t)(c->receive_limit - c->received);
    network_send(s->network, c->node, class, &packet);
}

void tcp_consumed(struct socket *s, size_t size_bytes)
{
    struct connection *c = s->tcp;
    size_t *buffer_bytes = &s->options.buffer_bytes[INPUT];
    c->incoming.begin += size_bytes;
    c->read_bytes += size_bytes;
    if (c->read_bytes >= *buffer_bytes && !s->options.buffer_is_fixed[INPUT]) {
        *buffer_bytes = sim_min(2 * *buffer_bytes, RECEIVE_BYTES_MAX);
        c->read_bytes = 0;
    }
    const uint64_t offered_bytes = c->receive_limit - c->received;
    if (tcp_is_open(s) && !c->has_fin && receive_limit(s) - c->received > 2 * offered_bytes) {
        tcp_emit(s, SIM_PACKET_SEGMENT, (struct packet){.kind = PACKET_WINDOW});
    }
}

/* ---- Flights ------------------------------------------------------------------------------- */

static uint32_t packets_of(const struct connection *c, const struct flight *f)
{
    return (uint32_t)((f->end - f->begin + c->mss_bytes - 1) / c->mss_bytes);
}

static void set_state(struct connection *c, struct flight *f, enum flight_state state)
{
    c->packets[f->state] -= packets_of(c, f);
    c->packets[state] += packets_of(c, f);
    f->state = state;
}

/* Cut a flight after whole packets. */
static void shorten(struct connection *c, struct flight *f, uint64_t size_bytes)
{
    if (size_bytes < f->end - f->begin) {
        struct flight *rest = disk_alloc(sizeof *rest);
        *rest = *f;
        rest->begin = f->end = f->begin + size_bytes;
        f->next = rest;
        c->last_flight = rest->next ? c->last_flight : rest;
    }
}

static void transmit(struct socket *s, struct flight *f)
{
    struct connection *c = s->tcp;
    f->was_resent = f->stamp_ns != 0;
    f->stamp_ns = c->stamp_ns = sim_max(c->stamp_ns + 1, tcp_now_ns(s));
    c->resent_packets += f->was_resent ? packets_of(c, f) : 0;
    set_state(c, f, FLIGHT_UNDER_WAY);
    struct packet packet = {.kind = PACKET_CLOSE, .sequence = f->begin, .stamp_ns = f->stamp_ns};
    if (f->begin == c->first) {
        packet.kind = s->state == TCP_SYN_SENT ? PACKET_CONNECT : PACKET_ACCEPT;
    } else if (f->begin < c->written) {
        packet.kind = PACKET_DATA;
        packet.data = c->outgoing.data + c->outgoing.end - (c->written - f->begin);
        packet.size_bytes = f->end - f->begin;
    }
    tcp_emit(s, f->was_resent ? SIM_PACKET_RESENT : SIM_PACKET_SEGMENT, packet);
}

static void send_new(struct socket *s, uint64_t size_bytes)
{
    struct connection *c = s->tcp;
    struct flight *f = disk_alloc(sizeof *f);
    f->begin = c->sent;
    f->end = c->sent += size_bytes;
    c->packets[f->state] += packets_of(c, f);
    c->small_end = size_bytes % c->mss_bytes ? f->end : c->small_end;
    *(c->flights ? &c->last_flight->next : &c->flights) = f;
    c->last_flight = f;
    if (c->timer == TIMER_RESEND && !c->probed_tail && c->backoff == 0) {
        c->timer = TIMER_NONE;
    }
    transmit(s, f);
}

/* ---- Sending ------------------------------------------------------------------------------- */

/* How many of these bytes travel together. A network card may merge any number of packets, so the
 * seed decides in which pieces the peer can read them. */
static uint64_t batch_bytes(const struct socket *s, uint64_t size_bytes)
{
    const struct connection *c = s->tcp;
    struct sim_env *env = s->network->env;
    assert(c->mss_bytes > 0);
    if (size_bytes <= c->mss_bytes || !tcp_path(s).is_clear) {
        return sim_min(size_bytes, c->mss_bytes);
    }
    uint64_t packets =
        sim_min(c->window - c->packets[FLIGHT_UNDER_WAY], PACKET_BYTES_MAX / c->mss_bytes);
    if (!is_local(s) && sim_random_u32(env) % SPLIT_ONE_IN == 0) {
        packets = sim_random_between(env, 1, sim_min(packets, size_bytes / c->mss_bytes));
    }
    return sim_min(size_bytes, packets * c->mss_bytes);
}

/* TCP_CORK, and Nagle's rule as Minshall changed it: one small packet at a time. */
static bool awaits_full_packet(const struct socket *s)
{
    const struct connection *c = s->tcp;
    return !s->ended[OUTPUT] && c->sent >= c->pushed &&
           (OPTION(s, TCP_CORK) || c->expects_more ||
            (!OPTION(s, TCP_NODELAY) && c->small_end > c->acknowledged &&
             c->packets[FLIGHT_UNDER_WAY]));
}

static uint64_t sendable_bytes(const struct socket *s)
{
    const struct connection *c = s->tcp;
    if (c->sent == c->first || c->sent >= c->written) {
        return c->sent == c->first || (c->sent == c->written && s->ended[OUTPUT]);
    }
    const uint64_t unsent = c->written - c->sent;
    return sim_min(unsent - (awaits_full_packet(s) ? unsent % c->mss_bytes : 0),
                   c->send_limit - c->sent);
}

static bool window_has_room(const struct connection *c)
{
    return c->packets[FLIGHT_UNDER_WAY] < c->window;
}

static void send_all(struct socket *s)
{
    struct connection *c = s->tcp;
    if (!c->flights && tcp_now_ns(s) > c->stamp_ns + tcp_timeout_ns(s)) { /* RFC 5681, 4.1. */
        c->window = (uint32_t)sim_min(c->window, TCP_FIRST_WINDOW);
    }
    for (struct flight *f = c->flights; f && c->packets[FLIGHT_LOST] && window_has_room(c);
         f = f->next) {
        if (f->state == FLIGHT_LOST) {
            shorten(c, f, batch_bytes(s, f->end - f->begin));
            transmit(s, f);
        }
    }
    while (window_has_room(c) && sendable_bytes(s)) {
        send_new(s, batch_bytes(s, sendable_bytes(s)));
    }
    const bool may_double =
        c->window < c->threshold && 2 * c->packets[FLIGHT_UNDER_WAY] > c->window;
    c->limited_end = may_double || !window_has_room(c) ? c->sent : c->limited_end;
}

void tcp_output(struct socket *s)
{
    if (tcp_is_open(s)) {
        send_all(s);
    }
    tcp_set_timer(s);
}

void tcp_probe_tail(struct socket *s)
{
    struct connection *c = s->tcp;
    const uint32_t packets = packets_of(c, c->last_flight);
    if (packets > 1) {
        shorten(c, c->last_flight, (uint64_t)(packets - 1) * c->mss_bytes);
    }
    transmit(s, c->last_flight);
}

/* ---- Losses and acknowledgements ------------------------------------------------------------- */

static void lose(struct connection *c, struct flight *f)
{
    set_state(c, f, FLIGHT_LOST);
    if (c->acknowledged >= c->recovery_end && f->begin != c->first) {
        c->window = c->threshold = (uint32_t)sim_max(c->window * KEPT_PERCENT / 100, 2);
        c->recovery_end = c->sent;
    }
}

void tcp_lose_all(struct socket *s)
{
    struct connection *c = s->tcp;
    for (struct flight *f = c->flights; f; f = f->next) {
        if (f->state == FLIGHT_UNDER_WAY) {
            lose(c, f);
        }
    }
    c->window = tcp_is_opening(s) ? c->window : 1;
}

/* These two return the packets of whose arrival the sender had not known. */
static uint32_t drop_acknowledged(struct connection *c)
{
    uint32_t arrived = 0;
    while (c->flights && c->flights->end <= c->acknowledged) {
        struct flight *f = c->flights;
        arrived += f->state == FLIGHT_ARRIVED ? 0 : packets_of(c, f);
        c->packets[f->state] -= packets_of(c, f);
        c->outgoing.begin += f->begin > c->first && f->begin < c->written ? f->end - f->begin : 0;
        c->flights = f->next;
        free(f);
    }
    return arrived;
}

static uint32_t take_echo(struct connection *c, const struct packet *p)
{
    uint32_t arrived = 0;
    for (struct flight *f = c->flights; f && (f->was_resent || f->stamp_ns <= p->stamp_ns);
         f = f->next) {
        if (f->begin >= p->echoed && f->end <= p->echoed + p->echoed_bytes) {
            arrived += f->state == FLIGHT_ARRIVED ? 0 : packets_of(c, f);
            set_state(c, f, FLIGHT_ARRIVED);
        } else if (f->state == FLIGHT_UNDER_WAY && f->stamp_ns < p->stamp_ns) {
            lose(c, f);
        }
    }
    return arrived;
}

static void grow_window(struct connection *c, uint32_t arrived)
{
    if (c->window < c->threshold) {
        c->window = (uint32_t)sim_min(c->window + arrived, c->threshold);
    } else if (c->acknowledged >= c->recovery_end) {
        c->growth += arrived;
        if (c->growth >= c->window) {
            c->growth -= c->window++;
        }
    }
}

static void offer_room(struct socket *s)
{
    size_t *buffer_bytes = &s->options.buffer_bytes[OUTPUT];
    const size_t share_bytes = is_local(s) ? LOOPBACK_SHARE_BYTES : ETHERNET_SHARE_BYTES;
    if (!s->options.buffer_is_fixed[OUTPUT]) {
        *buffer_bytes =
            sim_max(*buffer_bytes, sim_min(s->tcp->window * share_bytes, SEND_BYTES_MAX));
    }
    if (tcp_is_writable(s)) {
        socket_offer_room(s);
    }
}

void tcp_acknowledged(struct socket *s, const struct packet *packet)
{
    struct connection *c = s->tcp;
    const bool was_limited = c->acknowledged < c->limited_end;
    const bool echoes = packet->echoed_bytes && packet->echoed != c->first;
    c->acknowledged = sim_max(c->acknowledged, packet->acknowledged);
    c->send_limit = sim_max(c->send_limit, packet->acknowledged + packet->window_bytes);
    uint32_t arrived = drop_acknowledged(c);
    arrived += echoes ? take_echo(c, packet) : 0;
    if (arrived) {
        c->timer = TIMER_NONE;
        if (echoes) {
            tcp_add_round_trip(c, tcp_now_ns(s) - sim_min(packet->stamp_ns, tcp_now_ns(s)));
        }
        grow_window(c, was_limited ? arrived : 0);
    }
    offer_room(s);
}
