/* A connection needs one timer at a time. The numbers are Linux's defaults: tcp(7). */
#include "nodes/supervisor/net/tcp.h"

#define FIRST_TIMEOUT_NS SIM_S
#define TIMEOUT_NS_MIN (200 * SIM_MS)
#define TIMEOUT_NS_MAX (120 * SIM_S)
#define ACK_DELAY_NS (200 * SIM_MS)
#define TAIL_SLACK_NS (2 * SIM_MS)
#define END_NS (60 * SIM_S) /* Of TIME_WAIT, and tcp_fin_timeout. */
#define RETRIES 15          /* tcp_retries2 */
#define ORPHAN_RETRIES 8
#define SYNACK_RETRIES 5
#define SYN_LINEAR_TIMEOUTS 4

void tcp_add_round_trip(struct connection *c, uint64_t rtt_ns)
{
    rtt_ns = sim_max(rtt_ns, SIM_US);
    const uint64_t error_ns = sim_max(rtt_ns, c->rtt_ns) - sim_min(rtt_ns, c->rtt_ns);
    c->deviation_ns = c->rtt_ns ? (3 * c->deviation_ns + error_ns) / 4 : rtt_ns / 2; /* RFC 6298. */
    c->rtt_ns = c->rtt_ns ? (7 * c->rtt_ns + rtt_ns) / 8 : rtt_ns;
}

static uint64_t doubled_ns(uint64_t ns, uint64_t times)
{
    return sim_min(sim_min(ns, TIMEOUT_NS_MAX) << sim_min(times, RETRIES), TIMEOUT_NS_MAX);
}

uint64_t tcp_timeout_ns(const struct socket *s)
{
    const struct connection *c = s->tcp;
    const uint64_t linear = s->state == TCP_SYN_SENT ? sim_min(c->backoff, SYN_LINEAR_TIMEOUTS) : 0;
    return doubled_ns(c->rtt_ns ? c->rtt_ns + sim_max(4 * c->deviation_ns, TIMEOUT_NS_MIN)
                                : FIRST_TIMEOUT_NS,
                      c->backoff - linear);
}

/* 0: none. A link's `user_timeout` concerns only what is not acknowledged. */
static uint64_t user_timeout_ns(const struct socket *s)
{
    const uint64_t own_ns = (uint64_t)OPTION(s, TCP_USER_TIMEOUT) * SIM_MS;
    const uint64_t link_ns = s->tcp->timer == TIMER_RESEND ? tcp_path(s).user_timeout_ns : 0;
    return own_ns && link_ns ? sim_min(own_ns, link_ns) : own_ns + link_ns;
}

/* Linux turns a number of retries into the time that they would take with the shortest timeout. */
static uint64_t patience_ns(const struct socket *s)
{
    const int retries = s->state == TCP_SYN_SENT   ? OPTION(s, TCP_SYNCNT)
                        : s->state == TCP_SYN_RECV ? SYNACK_RETRIES
                        : s->tcp->is_orphan        ? ORPHAN_RETRIES
                                                   : RETRIES;
    uint64_t ns = s->state == TCP_SYN_RECV ? (uint64_t)OPTION(s, TCP_DEFER_ACCEPT) * SIM_S : 0;
    for (int i = 0; i <= retries; i++) {
        ns += doubled_ns(tcp_is_opening(s) ? FIRST_TIMEOUT_NS : TIMEOUT_NS_MIN, (uint64_t)i);
    }
    const uint64_t user_ns = user_timeout_ns(s);
    return !user_ns ? ns : tcp_is_opening(s) ? sim_min(ns, user_ns) : user_ns;
}

static enum tcp_timer needed_timer(const struct socket *s)
{
    const struct connection *c = s->tcp;
    if (s->state == TCP_TIME_WAIT || (s->state == TCP_FIN_WAIT2 && c->is_orphan)) {
        return TIMER_END;
    }
    if (!tcp_is_open(s)) {
        return TIMER_NONE;
    }
    if (c->packets[FLIGHT_UNDER_WAY]) {
        return TIMER_RESEND;
    }
    if (c->sent < c->written) {
        return c->sent < c->send_limit ? TIMER_CORK : TIMER_WINDOW;
    }
    if (c->owes_ack) {
        return TIMER_ACK;
    }
    return OPTION(s, SO_KEEPALIVE) ? TIMER_KEEP_ALIVE : TIMER_NONE;
}

static uint64_t idle_end_ns(const struct socket *s)
{
    return s->tcp->heard_ns + (uint64_t)OPTION(s, TCP_KEEPIDLE) * SIM_S;
}

static uint64_t delay_ns(const struct socket *s)
{
    const struct connection *c = s->tcp;
    if (c->timer == TIMER_ACK) {
        return ACK_DELAY_NS;
    }
    if (c->timer == TIMER_END) {
        return END_NS;
    }
    if (c->timer == TIMER_KEEP_ALIVE) {
        return c->probes ? (uint64_t)OPTION(s, TCP_KEEPINTVL) * SIM_S
                         : idle_end_ns(s) - sim_min(idle_end_ns(s), tcp_now_ns(s));
    }
    if (c->timer == TIMER_RESEND && !c->probed_tail && c->rtt_ns) { /* RFC 8985, 7.2. */
        return sim_min(tcp_timeout_ns(s),
                       2 * c->rtt_ns +
                           (c->packets[FLIGHT_UNDER_WAY] == 1 ? TIMEOUT_NS_MIN : TAIL_SLACK_NS));
    }
    return tcp_timeout_ns(s);
}

static void schedule(struct socket *s)
{
    struct connection *c = s->tcp;
    c->timer_ns = tcp_now_ns(s) + sim_linux_timer_ns(tcp_now_ns(s), delay_ns(s));
    if (c->backoff && user_timeout_ns(s)) {
        c->timer_ns = sim_min(c->timer_ns, sim_add_sat(c->stalled_ns, user_timeout_ns(s)));
    }
    sim_stack_set_alarm(s->network->env, c->timer_ns);
}

void tcp_set_timer(struct socket *s)
{
    struct connection *c = s->tcp;
    const enum tcp_timer timer = needed_timer(s);
    if (timer == c->timer && timer != TIMER_NONE) {
        return;
    }
    c->timer = timer;
    c->backoff = 0;
    c->stalled_ns = tcp_now_ns(s);
    c->probed_tail = tcp_is_opening(s) || c->acknowledged < c->recovery_end;
    if (timer != TIMER_NONE) {
        schedule(s);
    }
}

/* ---- Ringing ------------------------------------------------------------------------------- */

static void back_off(struct socket *s)
{
    if (s->tcp->backoff++ == 0 && !tcp_is_opening(s)) {
        s->tcp->stalled_ns = tcp_now_ns(s);
    }
}

static void resend(struct socket *s)
{
    struct connection *c = s->tcp;
    if (!c->probed_tail) {
        c->probed_tail = true;
        tcp_probe_tail(s);
    } else if (c->backoff && tcp_now_ns(s) - c->stalled_ns >= patience_ns(s)) {
        tcp_finish(s, ETIMEDOUT);
    } else {
        back_off(s);
        tcp_lose_all(s);
    }
}

static void probe(struct socket *s)
{
    s->tcp->probes++;
    tcp_emit(s, SIM_PACKET_ACK, (struct packet){.kind = PACKET_WINDOW, .is_probe = true});
}

static void probe_window(struct socket *s)
{
    const struct connection *c = s->tcp;
    const uint64_t user_ns = user_timeout_ns(s);
    if (c->probes >= RETRIES || (c->is_orphan && tcp_timeout_ns(s) == TIMEOUT_NS_MAX) ||
        (c->backoff && user_ns && tcp_now_ns(s) - c->stalled_ns >= user_ns)) {
        tcp_finish(s, ETIMEDOUT);
    } else {
        back_off(s);
        probe(s);
    }
}

static void keep_alive(struct socket *s)
{
    const struct connection *c = s->tcp;
    const uint64_t user_ns = user_timeout_ns(s);
    if (user_ns ? c->probes && tcp_now_ns(s) - c->heard_ns >= user_ns
                : c->probes >= (uint32_t)OPTION(s, TCP_KEEPCNT)) {
        tcp_abort(s, ETIMEDOUT);
    } else if (tcp_now_ns(s) >= idle_end_ns(s)) {
        probe(s);
    }
}

uint64_t tcp_ring(struct socket *s)
{
    struct connection *c = s->tcp;
    if (c->timer != TIMER_NONE && c->timer_ns <= tcp_now_ns(s)) {
        if (c->timer == TIMER_RESEND) {
            resend(s);
        } else if (c->timer == TIMER_WINDOW) {
            probe_window(s);
        } else if (c->timer == TIMER_KEEP_ALIVE) {
            keep_alive(s);
        } else if (c->timer == TIMER_ACK) {
            tcp_emit(s, SIM_PACKET_ACK, (struct packet){.kind = PACKET_WINDOW});
        } else if (c->timer == TIMER_CORK) {
            c->pushed = c->written;
        } else {
            tcp_finish(s, 0);
        }
        tcp_output(s);
        if (c->timer != TIMER_NONE) {
            schedule(s);
        }
    }
    return c->timer == TIMER_NONE ? SIM_NEVER : c->timer_ns;
}
