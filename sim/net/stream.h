/* Streams: one direction of a TCP connection between two hosts.
 *
 * A node sees messages in the order in which they were sent, late or not at all: when a connection
 * breaks, all messages from some message on are lost, never a single one from the middle. The next
 * send opens a new connection.
 *
 *     fast path    sim_net_send -> SIM_PEND_ARRIVE -> in order? -> deliver
 *     slow path    queue -> segments -> SIM_PEND_PACKET -> receiver -> the same, acknowledged
 *                                  \-> lost, detected, sent again
 *
 * The fast path is taken while nothing is lost and the congestion window is neither full nor
 * about to grow: acknowledgements then change nothing and are not simulated.
 *
 *     stream.c           the connection and its receiver
 *     stream_sender.c    the sender: segments, and the change between the two paths
 *     stream_recovery.c  what is lost, by acknowledgements and timeouts
 *     stream_window.c    how much may be in flight
 *     stream_timer.c     when to give up waiting */
#ifndef SIM_STREAM_H
#define SIM_STREAM_H

#include "sim/net/stack.h"
#include "sim/world/world_internal.h"

#define SIM_STREAM_MSS 1448 /* Ethernet's 1500 bytes without the headers of IP and TCP. */
#define SIM_STREAM_RTO_MIN_NS (200 * SIM_MS) /* Linux's TCP_RTO_MIN. */
#define SIM_LINUX_TIMEOUT_NS (924 * SIM_S)   /* Linux's tcp_retries2 = 15. */
#define SIM_STREAM_RECENT 8 /* Packets on the fast path whose acknowledgements may be due. */

/* Sent and not acknowledged: one packet, or several sent together of which none is lost. */
struct sim_segment {
    struct sim_segment *next; /* By `start`. */
    uint64_t start;           /* Bytes of the stream. */
    uint64_t end;
    uint64_t first_sent_ns;
    uint64_t sent_ns;     /* Last. */
    uint64_t received_ns; /* SIM_NEVER: the receiver does not have it. */
    uint32_t packets;
    uint32_t tries;
    bool arriving; /* It has arrived, or nothing decided so far prevents that. */
    bool sacked;   /* The sender knows that it was received. */
    bool lost;     /* The sender believes so. */
    bool resent;   /* Since it was believed lost. */
};

/* A segment on its way, then its acknowledgement on the way back. */
struct sim_packet {
    uint32_t from;
    uint32_t to;
    uint32_t epoch;
    bool returns; /* It is the acknowledgement. */
    bool ack_lost;
    uint64_t start;
    uint64_t end;
    uint64_t sent_ns;
    uint64_t ack_delay_ns;
    uint64_t arrived_ns;
    uint64_t received; /* Acknowledgement: all bytes before this one. */
};

enum sim_stream_state {
    SIM_STREAM_CONNECTING, /* A packet of the handshake was lost. */
    SIM_STREAM_HANDSHAKE,  /* Under way. */
    SIM_STREAM_OPEN,
    SIM_STREAM_RECOVERY, /* Fast recovery: a loss was seen by later acknowledgements. */
    SIM_STREAM_LOSS,     /* After a retransmission timeout. */
};

enum sim_stream_timer {
    SIM_TIMER_CONNECT,
    SIM_TIMER_REORDER,    /* RFC 8985, 6.2: wait for packets that may have been overtaken. */
    SIM_TIMER_PROBE,      /* RFC 8985, 7: tail loss probe. */
    SIM_TIMER_RETRANSMIT, /* RFC 6298. */
};

struct sim_stream {
    /* Fast path. */
    uint32_t epoch; /* Of the connection: see sim_stream_epoch(). 0: it broke. */
    uint32_t fast;  /* Packets that may be in flight on it; 0: the slow path is in use. */
    uint64_t written;
    uint64_t received;         /* By the receiver, without a gap. */
    struct sim_message *first; /* Not delivered, in order; on the fast path only after trouble. */
    uint64_t rtt_ns;           /* Smoothed. */
    uint32_t recent_count;
    uint64_t recent[SIM_STREAM_RECENT]; /* When the last packets are acknowledged. Ring. */
    /* Slow path. */
    uint32_t from;
    uint32_t to;
    struct sim_link *link;
    struct sim_link *back; /* The link that carries its acknowledgements. */
    struct sim_message *last;
    struct sim_segment *segments; /* Sent and not acknowledged. */
    struct sim_segment *segments_last;
    uint64_t sent;     /* Bytes sent at least once. */
    uint32_t state;    /* enum sim_stream_state */
    bool next_is_lost; /* Drawn already for the packet at `sent`. */
    /* Packets. */
    uint32_t packets_out;
    uint32_t sacked_out;
    uint32_t lost_out;
    uint32_t resent_out;
    /* Congestion control: RFC 5681 and 6582 with PRR (RFC 6937), in packets. */
    uint32_t window;
    uint32_t threshold; /* Of slow start. */
    uint32_t window_count;
    uint32_t prior_window;
    uint32_t prior_threshold;
    uint32_t reduction_delivered;
    uint32_t reduction_sent;
    bool needed;      /* Something was sent again that the receiver did not have. */
    bool limited;     /* The window was full in the last round trip; */
    uint32_t out_max; /* else the most that was in flight. */
    uint64_t limited_until;
    uint64_t window_changed_ns;
    uint64_t recovery_end; /* Recovery ends when this byte is acknowledged. */
    /* Times. */
    uint64_t estimated_ns; /* When the round trip was last estimated. */
    uint64_t rtt_min_ns;
    uint64_t deviation_ns;
    uint64_t rack_sent_ns; /* When the latest packet that arrived was sent, */
    uint64_t rack_end;
    uint64_t rack_rtt_ns; /* and its round trip. */
    uint64_t probe_end;   /* 0: no tail loss probe is out. */
    bool probe_needed;
    uint32_t backoff;
    uint64_t opening_end;  /* Bytes before this one hold up a new connection: sim_reconnect(). */
    uint32_t timer;        /* enum sim_stream_timer */
    uint64_t timer_ns;     /* SIM_NEVER: not set. */
    uint64_t queued_ns;    /* Time of its pending event. */
    uint64_t answered_ns;  /* Last progress; while connecting, when that began. */
    uint64_t connected_ns; /* When the first attempt to connect succeeds. */
};

/* Place of a message in its stream; one byte more, so that an empty message has one, too. */
static inline uint64_t sim_stream_length(const struct sim_message *m)
{
    return (uint64_t)m->size_bytes + 1;
}

/* Identifies a connection between two hosts, the same in both directions: a boot of either and a
 * break end it. While the receiver is down the connection that it had is still in use, since its
 * sender does not know; without one, the next connection will be to the receiver's next boot. */
static inline uint32_t sim_stream_epoch(const struct sim_world *world, const struct sim_link *link,
                                        uint32_t from, uint32_t to)
{
    const uint32_t epoch =
        world->nodes[from].incarnation + world->nodes[to].incarnation + link->breaks;
    if (SIM_LIKELY(world->nodes[to].up)) {
        return epoch;
    }
    return link->stream && link->stream->epoch == epoch ? epoch : epoch + 1;
}

/* Can this many packets be sent without simulating acknowledgements? */
static inline bool sim_stream_is_fast(const struct sim_stream *s, uint32_t epoch, uint32_t packets,
                                      uint64_t now_ns)
{
    return s && s->epoch == epoch && packets <= s->fast &&
           s->recent[(s->recent_count + packets - 1 - s->fast) % SIM_STREAM_RECENT] <= now_ns;
}

/* ---- stream.c -------------------------------------------------------------------------- */
/* Send a message on the slow path; `fate` is that of its first transmission. */
void sim_stream_write(struct sim_world *world, struct sim_link *link, struct sim_message *m,
                      const struct sim_fate *fate);
/* A message of the fast path cannot simply be delivered: there is a cut, a gap, or another
 * connection. */
void sim_stream_trouble(struct sim_world *world, struct sim_link *link, struct sim_message *m);
/* The connection ends; what is on its way in either direction is lost. */
void sim_stream_break(struct sim_world *world, struct sim_stream *s);
/* A message arrived at a host without this connection: reset it, unless that was done before. */
void sim_stream_refused(struct sim_world *world, struct sim_stream *s);

/* ---- close.c --------------------------------------------------------------------------- */
/* Break a connection after its user timeout. Both ends are told once they can reach each other. */
void sim_stream_time_out(struct sim_world *world, struct sim_stream *s);

/* ---- stream_sender.c ------------------------------------------------------------------- */
/* The connection has been established. */
void sim_sender_open(struct sim_world *world, struct sim_stream *s);
/* Change to the slow path: estimate the state that acknowledgements would have given the sender. */
void sim_sender_begin(struct sim_world *world, struct sim_stream *s);
/* Send what the window allows. `fate` is that of the packet at `sent`, if it is known. */
void sim_sender_push(struct sim_world *world, struct sim_stream *s, const struct sim_fate *fate);
/* A packet met a cut, or arrived after a gap. The sender must track it from now on; if it was sent
 * on the fast path, it was not tracked. */
void sim_sender_adopt(struct sim_world *world, struct sim_stream *s, uint64_t start, uint64_t end,
                      uint64_t sent_ns, bool arrived);
void sim_sender_release(struct sim_world *world, struct sim_stream *s);

/* ---- stream_recovery.c ----------------------------------------------------------------- */
void sim_sender_acknowledged(struct sim_world *world, struct sim_stream *s,
                             const struct sim_packet *packet);
void sim_sender_timeout(struct sim_world *world, struct sim_stream *s);

/* ---- stream_timer.c -------------------------------------------------------------------- */
/* Does it try at least once a second, as a new connection does, however long it has failed? */
bool sim_sender_is_eager(const struct sim_stream *s);
/* Has nothing been acknowledged for as long as the user's timeout? */
bool sim_sender_gives_up(const struct sim_world *world, const struct sim_stream *s);
void sim_sender_set_timer(struct sim_world *world, struct sim_stream *s,
                          enum sim_stream_timer timer, uint64_t when_ns);

/* ---- fate.c ---------------------------------------------------------------------------- */
struct sim_journey { /* A packet and its acknowledgement. */
    bool lost;
    bool ack_lost;
    uint32_t red_ppm;
    uint64_t delay_ns;
    uint64_t ack_delay_ns;
};
/* Of a stack's next acknowledgement; SIM_NEVER if it is lost. */
uint64_t sim_fate_ack_delay_ns(const struct sim_world *world, struct sim_link *link);
/* A sample of the round-trip time. */
uint64_t sim_fate_round_trip_ns(const struct sim_world *world, const struct sim_link *link,
                                const struct sim_link *back, uint64_t name);
/* The fate of any packet of a stream but the first of a message: a function of (seed, link, name)
 * and of the link's burst state. After a pause that state is drawn again, since bursts are shorter
 * than timeouts. */
void sim_fate_journey(struct sim_world *world, struct sim_link *link, struct sim_link *back,
                      uint64_t name, bool after_pause, struct sim_journey *journey);

/* ---- net.c ----------------------------------------------------------------------------- */
bool sim_net_pass_queues(struct sim_world *world, struct sim_link *link, uint32_t red_ppm,
                         uint32_t from, uint32_t size_bytes, uint64_t *when);
void sim_net_drop(struct sim_world *world, struct sim_message *m, enum sim_drop why);
/* Hand a message to its receiver. False if the receiver's host dropped it. */
bool sim_net_deliver(struct sim_world *world, struct sim_message *m);

#endif
