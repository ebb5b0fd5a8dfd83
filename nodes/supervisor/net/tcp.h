/* TCP (RFC 9293), with Linux's timers and buffers.
 *
 *     tcp.c         the calls
 *     tcp_input.c   arriving packets, and the states
 *     tcp_output.c  what is sent, and sent again
 *     tcp_timer.c   when to try again, and when to give up
 *
 * Data is acknowledged at once and selectively. Links keep packets in order, so a packet is
 * lost if a later one was acknowledged (RFC 8985). The congestion window grows as Reno's does. */
#ifndef NODES_SUPERVISOR_NET_TCP_H
#define NODES_SUPERVISOR_NET_TCP_H

#include "nodes/supervisor/net/socket.h"

#define TCP_FIRST_WINDOW 10 /* Packets: RFC 6928. */

enum flight_state { FLIGHT_UNDER_WAY, FLIGHT_LOST, FLIGHT_ARRIVED, FLIGHT_STATES };

/* Sent and not acknowledged: a SYN, a FIN, or packets of data that travel together. */
struct flight {
    struct flight *next;
    uint64_t begin;
    uint64_t end;
    uint64_t stamp_ns; /* 0: not yet sent. */
    enum flight_state state;
    bool was_resent;
};

/* Received behind a gap. */
struct early {
    struct early *next;
    struct packet packet;
    uint8_t data[];
};

enum tcp_timer {
    TIMER_NONE,
    TIMER_ACK,
    TIMER_RESEND,
    TIMER_WINDOW,
    TIMER_CORK,
    TIMER_KEEP_ALIVE,
    TIMER_END
};

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): ordered by topic. */
struct connection {
    uint32_t node; /* Of the peer. */
    uint32_t mss_bytes;
    bool is_orphan;    /* Closed by its program. */
    bool is_begun;     /* By connect(), */
    bool is_confirmed; /* which has reported success. */
    bool is_repeated;  /* The latest connect() found it begun. */
    /* Sending: first <= acknowledged <= sent <= written, plus 1 for a FIN. */
    uint64_t first;
    uint64_t acknowledged;
    uint64_t sent;
    uint64_t written;
    uint64_t send_limit;   /* The end of the peer's window. */
    uint64_t pushed;       /* Bytes before this one do not wait for a full packet. */
    uint64_t small_end;    /* Of the last packet that was not full. */
    struct bytes outgoing; /* Ends at `written`. */
    bool expects_more;     /* MSG_MORE */
    struct flight *flights;
    struct flight *last_flight;
    uint32_t packets[FLIGHT_STATES];
    uint32_t resent_packets;
    /* Congestion, in packets. */
    uint32_t window;
    uint32_t threshold;
    uint32_t growth;
    uint64_t limited_end;  /* The window was full when this byte was the next. */
    uint64_t recovery_end; /* Losses before this byte have been reacted to. */
    /* Receiving. */
    uint64_t peer_first;
    uint64_t received;
    uint64_t receive_limit;
    uint64_t read_bytes; /* Since the buffer last grew. */
    struct bytes incoming;
    struct early *early;
    bool has_fin;
    bool owes_ack; /* The last packet of the handshake waits for data to travel with. */
    /* Times. */
    uint64_t rtt_ns; /* Smoothed; 0: unknown. */
    uint64_t deviation_ns;
    uint64_t stamp_ns; /* Of the latest flight; no two are equal. */
    uint64_t heard_ns;
    enum tcp_timer timer;
    uint64_t timer_ns;
    uint64_t stalled_ns; /* When the timer first rang. */
    uint32_t backoff;    /* How often it has. */
    uint32_t probes;     /* Without an answer. */
    bool probed_tail;
};

static inline uint64_t tcp_now_ns(const struct socket *s)
{
    return sim_stack_now_ns(s->network->env);
}

static inline bool tcp_is_opening(const struct socket *s)
{
    return s->state == TCP_SYN_SENT || s->state == TCP_SYN_RECV;
}

static inline bool tcp_is_open(const struct socket *s)
{
    return s->state != TCP_CLOSE && s->state != TCP_LISTEN && s->state != TCP_TIME_WAIT;
}

/* tcp.c */
void tcp_init(struct socket *s);
void tcp_clear(struct connection *c);
/* Begin the handshake with `s->remote`, in one of the two opening states. */
void tcp_open(struct socket *s, int state);
void tcp_limit_mss(struct connection *c, uint32_t asked_bytes); /* 0: no limit. */
void tcp_finish(struct socket *s, int error);
void tcp_abort(struct socket *s, int error); /* The same, and the peer gets a reset. */
bool tcp_is_writable(const struct socket *s);
struct tcp_info tcp_describe(const struct socket *s);

/* tcp_input.c */
void tcp_input(struct network *n, const struct packet *packet);
void tcp_input_held(struct network *n, const struct packet *packet);
void tcp_was_reset(struct socket *s);

/* tcp_output.c */
struct sim_path tcp_path(const struct socket *s);
/* Complete the packet with the connection's ports, acknowledgement and window, and send it. */
void tcp_emit(struct socket *s, enum sim_packet_class class, struct packet packet);
/* Send what the windows allow, and set the timer. Every change of a connection ends with this. */
void tcp_output(struct socket *s);
void tcp_acknowledged(struct socket *s, const struct packet *packet);
void tcp_consumed(struct socket *s, size_t size_bytes); /* The program has read. */
void tcp_probe_tail(struct socket *s);
void tcp_lose_all(struct socket *s);

/* tcp_timer.c */
void tcp_add_round_trip(struct connection *c, uint64_t rtt_ns);
uint64_t tcp_timeout_ns(const struct socket *s);
/* Start the timer that the connection needs, unless it runs. Set TIMER_NONE to restart it. */
void tcp_set_timer(struct socket *s);
uint64_t tcp_ring(struct socket *s); /* If it is due. Returns the next time. */

#endif
