#include "nodes/supervisor/net/tcp.h"

#define FIRST_RECEIVE_BYTES 131072 /* Linux's tcp_rmem and tcp_wmem. */
#define FIRST_SEND_BYTES 16384
#define LOOPBACK_MSS_BYTES 32768 /* Half of the first window. */
#define ETHERNET_MSS_BYTES 1448
#define IPV6_EXTRA_BYTES 20
#define MSS_BYTES_MIN 88
#define TIMESTAMP_BYTES 12

/* ---- Life ---------------------------------------------------------------------------------- */

void tcp_clear(struct connection *c)
{
    for (struct flight *next; c->flights; c->flights = next) {
        next = c->flights->next;
        free(c->flights);
    }
    for (struct early *next; c->early; c->early = next) {
        next = c->early->next;
        free(c->early);
    }
    free(c->outgoing.data);
    free(c->incoming.data);
    *c = (struct connection){
        .mss_bytes = TCP_MSS_DEFAULT, .window = TCP_FIRST_WINDOW, .threshold = INT_MAX};
}

void tcp_init(struct socket *s)
{
    s->tcp = disk_alloc(sizeof *s->tcp);
    tcp_clear(s->tcp);
    s->options.buffer_bytes[INPUT] = FIRST_RECEIVE_BYTES;
    s->options.buffer_bytes[OUTPUT] = FIRST_SEND_BYTES;
}

void tcp_limit_mss(struct connection *c, uint32_t asked_bytes)
{
    if (asked_bytes >= MSS_BYTES_MIN) {
        c->mss_bytes = (uint32_t)sim_min(c->mss_bytes, asked_bytes - TIMESTAMP_BYTES);
    }
}

void tcp_open(struct socket *s, int state)
{
    struct connection *c = s->tcp;
    struct sim_env *env = s->network->env;
    c->node = address_node(env, s->remote.address);
    c->mss_bytes =
        c->node == sim_self(env)
            ? LOOPBACK_MSS_BYTES
            : ETHERNET_MSS_BYTES - (address_is_v4(s->remote.address) ? 0 : IPV6_EXTRA_BYTES);
    tcp_limit_mss(c, (uint32_t)OPTION(s, TCP_MAXSEG));
    /* Far from those of any earlier connection between the same ports. */
    c->first = c->acknowledged = c->sent = ((uint64_t)sim_random_u32(env) + 1) << 30;
    c->written = c->first + 1;
    c->is_begun = true;
    s->state = state;
    tcp_output(s);
}

void tcp_finish(struct socket *s, int error)
{
    if (s->tcp->is_orphan || s->state == TCP_SYN_RECV) {
        socket_discard(s);
    }
    s->state = TCP_CLOSE;
    s->error = error;
    s->tcp->timer = TIMER_NONE;
    socket_end(s, SHUT_RDWR);
}

void tcp_abort(struct socket *s, int error)
{
    if (tcp_is_open(s) && !tcp_is_opening(s)) {
        tcp_emit(s, SIM_PACKET_SEGMENT, (struct packet){.kind = PACKET_RESET});
    }
    tcp_finish(s, error);
}

static void stop_listening(struct socket *listener)
{
    for (struct socket *s = network_list(listener->network, listener->local.port); s; s = s->next) {
        if (s->listener == listener) {
            s->listener = NULL;
            s->tcp->is_orphan = true;
            tcp_abort(s, 0);
        }
    }
    listener->next_waiting = NULL;
    listener->waiting = 0;
    listener->state = TCP_CLOSE;
    socket_announce(listener, true, true);
}

/* Make the socket as it was before connect(). */
static void dissolve(struct socket *s)
{
    if (s->state == TCP_LISTEN) {
        stop_listening(s);
    }
    tcp_abort(s, tcp_is_open(s) ? ECONNRESET : s->error);
    tcp_clear(s->tcp);
    inet_disconnect(s);
    s->ended[INPUT] = s->ended[OUTPUT] = false;
}

static long begin_connect(struct thread *t, struct socket *s, const struct name *name)
{
    struct endpoint to;
    long result = inet_destination(s, name, &to);
    result = result ? result : inet_route(t, s, to.address);
    if (result < 0 || !inet_take_port(s, &to)) {
        return result < 0 ? result : -EADDRNOTAVAIL;
    }
    const struct packet answer = {.from = to, .to = {inet_source(s, to.address), s->local.port}};
    struct socket *twin = inet_find(s->network, &tcp_protocol, &answer);
    if (twin && tcp_is_open(twin)) {
        return -EADDRNOTAVAIL;
    }
    if (twin && twin->state == TCP_TIME_WAIT) {
        tcp_finish(twin, 0);
    }
    s->local.address = answer.to.address;
    s->remote = to;
    s->error = 0;
    tcp_open(s, TCP_SYN_SENT);
    network_flush(s->network);
    return s->file->flags & O_NONBLOCK ? -EINPROGRESS : 0;
}

static long connect_tcp(struct thread *t, struct socket *s, const struct name *name)
{
    if (name->family == AF_UNSPEC) {
        dissolve(s);
        return 0;
    }
    if (s->state == TCP_LISTEN || s->tcp->is_confirmed) {
        return -EISCONN;
    }
    s->tcp->is_repeated = t->again ? s->tcp->is_repeated : s->tcp->is_begun;
    const long error = s->tcp->is_begun || t->again ? 0 : begin_connect(t, s, name);
    if (error) {
        return error;
    }
    if (s->state == TCP_SYN_SENT) {
        const long waits = socket_wait(t, s, OUTPUT, 0);
        return waits != -EAGAIN ? waits : s->tcp->is_repeated ? -EALREADY : -EINPROGRESS;
    }
    if (s->state == TCP_CLOSE) {
        dissolve(s);
        return s->error ? socket_take_error(s) : -ECONNABORTED;
    }
    s->tcp->is_confirmed = true;
    return 0;
}

static long listen_tcp(struct thread *t, struct socket *s)
{
    if (s->tcp->is_begun) {
        return -EINVAL;
    }
    return s->state == TCP_LISTEN || (inet_take_port(s, NULL) && !inet_conflicts(s, s->local))
               ? 0
               : -EADDRINUSE;
}

static long shutdown_tcp(struct socket *s, int how)
{
    if (s->state == TCP_SYN_SENT || (s->state == TCP_LISTEN && how != SHUT_WR)) {
        dissolve(s);
        return 0;
    }
    if (!tcp_is_open(s)) {
        return s->state == TCP_LISTEN ? 0 : -ENOTCONN;
    }
    if (how != SHUT_RD && !s->ended[OUTPUT]) {
        s->state = s->state == TCP_CLOSE_WAIT ? TCP_LAST_ACK : TCP_FIN_WAIT1;
    }
    socket_end(s, how);
    tcp_output(s);
    return 0;
}

static void close_tcp(struct socket *s)
{
    struct connection *c = s->tcp;
    const struct linger linger = s->options.linger;
    c->is_orphan = true;
    if (s->state == TCP_LISTEN) {
        stop_listening(s);
    }
    if (s->state == TCP_CLOSE || s->state == TCP_SYN_SENT ||
        (tcp_is_open(s) && (bytes_size(&c->incoming) || (linger.l_onoff && !linger.l_linger)))) {
        tcp_abort(s, 0);
    } else {
        (void)shutdown_tcp(s, SHUT_RDWR);
    }
    free(c->incoming.data);
    c->incoming = (struct bytes){0};
}

long socket_linger(struct thread *t, struct file *file)
{
    struct socket *s = socket_of(file);
    if (!s || !s->tcp || file->references > 1 || !s->options.linger.l_onoff ||
        !s->options.linger.l_linger || bytes_size(&s->tcp->incoming)) {
        return 0;
    }
    if (!t->again) {
        (void)shutdown_tcp(s, SHUT_RDWR);
        network_flush(s->network);
        time_set_deadline(t, now_ns(t->machine) + (uint32_t)s->options.linger.l_linger * SIM_S);
        t->file = file;
        file->references++;
    }
    return !tcp_is_open(s) || s->state == TCP_FIN_WAIT2 || time_is_up(t)
               ? 0
               : call_wait(t, WAIT_CHANGE);
}

/* ---- Reading and writing --------------------------------------------------------------------- */

/* Linux fills the last packet even beyond the buffer's size. */
static size_t room(const struct socket *s)
{
    const size_t mss_bytes = s->tcp->mss_bytes;
    const size_t most = (s->options.buffer_bytes[OUTPUT] + mss_bytes - 1) / mss_bytes * mss_bytes;
    return tcp_is_opening(s) ? 0 : most - sim_min(most, bytes_size(&s->tcp->outgoing));
}

bool tcp_is_writable(const struct socket *s)
{
    return room(s) > bytes_size(&s->tcp->outgoing) / 2;
}

static long send_tcp(struct thread *t, struct socket *s, struct transfer *transfer,
                     struct envelope *envelope)
{
    struct connection *c = s->tcp;
    while (tcp_is_open(s) && !s->ended[OUTPUT]) {
        if (transfer->size_bytes == 0) {
            return 0;
        }
        if (room(s) == 0) {
            return socket_wait(t, s, OUTPUT, transfer->flags);
        }
        const long count = transfer_take(t, transfer, room(s));
        if (count <= 0) {
            return t->done_bytes ? (long)t->done_bytes : -EFAULT;
        }
        bytes_append(&c->outgoing, t->machine->buffer, (size_t)count);
        c->written += (size_t)count;
        c->expects_more = transfer->flags & MSG_MORE;
        t->done_bytes += (size_t)count;
        tcp_output(s);
        network_flush(s->network);
        s->lacks_room |= !tcp_is_writable(s);
        if (t->done_bytes == transfer->size_bytes) {
            break;
        }
    }
    return t->done_bytes ? (long)t->done_bytes : s->error ? socket_take_error(s) : -EPIPE;
}

static size_t low_water_bytes(const struct socket *s)
{
    return sim_max(1, sim_min((size_t)OPTION(s, SO_RCVLOWAT), s->options.buffer_bytes[INPUT] / 2));
}

static long give(struct thread *t, const struct socket *s, const struct transfer *transfer)
{
    const struct bytes *incoming = &s->tcp->incoming;
    const size_t size_bytes = sim_min(bytes_size(incoming), transfer->size_bytes - t->done_bytes);
    return transfer->flags & MSG_TRUNC
               ? (long)size_bytes
               : transfer_give(t, transfer, incoming->data + incoming->begin, size_bytes);
}

static long receive_tcp(struct thread *t, struct socket *s, struct transfer *transfer,
                        struct envelope *envelope)
{
    struct connection *c = s->tcp;
    const size_t wanted = sim_min(transfer->size_bytes,
                                  transfer->flags & MSG_WAITALL ? SIZE_MAX : low_water_bytes(s));
    if (transfer->flags & MSG_PEEK && bytes_size(&c->incoming)) {
        const bool waits = bytes_size(&c->incoming) < wanted && !s->ended[INPUT] &&
                           socket_wait(t, s, INPUT, transfer->flags) == CALL_WAITS;
        return waits ? CALL_WAITS : give(t, s, transfer);
    }
    while (bytes_size(&c->incoming) && t->done_bytes < transfer->size_bytes) {
        const long count = give(t, s, transfer);
        if (count <= 0) {
            return t->done_bytes ? (long)t->done_bytes : -EFAULT;
        }
        t->done_bytes += (size_t)count;
        tcp_consumed(s, (size_t)count);
        network_flush(s->network);
        if (t->done_bytes >= wanted) {
            break;
        }
    }
    if (t->done_bytes >= wanted || c->has_fin || (t->done_bytes && s->ended[INPUT])) {
        return (long)t->done_bytes;
    }
    if (s->error || s->ended[INPUT]) {
        return socket_take_error(s);
    }
    return tcp_is_open(s) ? socket_wait(t, s, INPUT, transfer->flags) : -ENOTCONN;
}

static uint32_t tcp_events(const struct socket *s)
{
    return socket_events(s) | (bytes_size(&s->tcp->incoming) >= low_water_bytes(s) ? POLLIN : 0) |
           (s->ended[OUTPUT] || tcp_is_writable(s) ? POLLOUT : 0);
}

struct tcp_info tcp_describe(const struct socket *s)
{
    const struct connection *c = s->tcp;
    const bool listens = s->state == TCP_LISTEN;
    const uint32_t silent_ms = (uint32_t)((tcp_now_ns(s) - c->heard_ns) / SIM_MS);
    struct tcp_info info;
    memset(&info, 0, sizeof info);
    info.tcpi_state = (uint8_t)(s->state == TCP_TIME_WAIT ? TCP_CLOSE : s->state);
    info.tcpi_retransmits = (uint8_t)(c->timer == TIMER_RESEND ? c->backoff : 0);
    info.tcpi_ca_state = info.tcpi_retransmits ? TCP_CA_Loss : TCP_CA_Open;
    info.tcpi_probes = (uint8_t)c->probes;
    info.tcpi_backoff = (uint8_t)c->backoff;
    info.tcpi_options = TCPI_OPT_TIMESTAMPS | TCPI_OPT_SACK;
    info.tcpi_rto = (uint32_t)(tcp_timeout_ns(s) / SIM_US);
    info.tcpi_snd_mss = info.tcpi_rcv_mss = info.tcpi_advmss = c->mss_bytes;
    info.tcpi_lost = c->packets[FLIGHT_LOST];
    info.tcpi_sacked = listens ? s->backlog : c->packets[FLIGHT_ARRIVED];
    info.tcpi_unacked =
        listens ? s->waiting : c->packets[FLIGHT_UNDER_WAY] + info.tcpi_lost + info.tcpi_sacked;
    info.tcpi_last_data_sent =
        (uint32_t)((tcp_now_ns(s) - sim_min(c->stamp_ns, tcp_now_ns(s))) / SIM_MS);
    info.tcpi_last_data_recv = info.tcpi_last_ack_recv = silent_ms;
    info.tcpi_pmtu = c->node == sim_self(s->network->env) ? PACKET_BYTES_MAX : ETHERMTU;
    info.tcpi_rtt = (uint32_t)(c->rtt_ns / SIM_US);
    info.tcpi_rttvar = (uint32_t)(c->deviation_ns / SIM_US);
    info.tcpi_snd_ssthresh = c->threshold;
    info.tcpi_snd_cwnd = c->window;
    info.tcpi_rcv_space = info.tcpi_rcv_ssthresh = (uint32_t)s->options.buffer_bytes[INPUT];
    info.tcpi_total_retrans = c->resent_packets;
    return info;
}

const struct protocol tcp_protocol = {.number = IPPROTO_TCP,
                                      .bind = inet_bind,
                                      .connect = connect_tcp,
                                      .listen = listen_tcp,
                                      .shutdown = shutdown_tcp,
                                      .send = send_tcp,
                                      .receive = receive_tcp,
                                      .events = tcp_events,
                                      .close = close_tcp};
