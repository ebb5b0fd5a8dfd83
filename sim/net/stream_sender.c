/* The sender of a stream: first transmissions, retransmissions, and the change between the fast and
 * the slow path. It behaves like Linux with Reno. */
#include "sim/net/stream_sender.h"

#define TRIES_SHIFT 48

/* ---- Segments ---------------------------------------------------------------------------- */

void sim_sender_release(struct sim_world *world, struct sim_stream *s)
{
    while (s->segments) {
        struct sim_segment *next = s->segments->next;
        sim_arena_release(world->arena, s->segments, sizeof *s->segments);
        s->segments = next;
    }
    s->segments_last = NULL;
    s->packets_out = s->sacked_out = s->lost_out = s->resent_out = 0;
    s->sent = s->written;
    s->next_is_lost = false;
    s->probe_end = 0;
}

static struct sim_segment *segment_new(struct sim_world *world, struct sim_stream *s,
                                       struct sim_segment *before, uint64_t start, uint64_t end)
{
    struct sim_segment *g = sim_world_alloc_raw(world, sizeof *g);
    if (!g) {
        return NULL;
    }
    *g = (struct sim_segment){.next = before ? before->next : s->segments,
                              .start = start,
                              .end = end,
                              .first_sent_ns = world->now_ns,
                              .sent_ns = world->now_ns,
                              .received_ns = SIM_NEVER};
    if (before) {
        before->next = g;
    } else {
        s->segments = g;
    }
    s->segments_last = g->next ? s->segments_last : g;
    return g;
}

/* Transmit a segment. */
static void transmit(struct sim_world *world, struct sim_stream *s, struct sim_segment *g,
                     const struct sim_journey *journey)
{
    const uint32_t size = (uint32_t)(g->end - g->start);
    const uint32_t mtu = s->link->set->knobs.mtu_bytes;
    uint64_t when = world->now_ns;
    g->sent_ns = world->now_ns;
    g->tries++;
    g->arriving = sim_net_pass_queues(world, s->link, journey->red_ppm, s->from, size, &when) &&
                  !journey->lost && !(mtu && (size < SIM_STREAM_MSS ? size : SIM_STREAM_MSS) > mtu);
    struct sim_packet *packet = g->arriving ? sim_world_alloc_raw(world, sizeof *packet) : NULL;
    if (!packet) {
        return;
    }
    *packet = (struct sim_packet){.from = s->from,
                                  .to = s->to,
                                  .epoch = s->epoch,
                                  .start = g->start,
                                  .end = g->end,
                                  .sent_ns = world->now_ns,
                                  .ack_lost = journey->ack_lost,
                                  .ack_delay_ns = journey->ack_delay_ns};
    when = sim_max(sim_add_sat(when, journey->delay_ns), s->link->last_arrival_ns);
    s->link->last_arrival_ns = when;
    g->arriving = when - world->now_ns <= SIM_STREAM_RTO_MIN_NS;
    sim_world_push(world, when, SIM_PEND_PACKET, s->to, (uintptr_t)packet, 0);
}

static void journey_of(struct sim_world *world, struct sim_stream *s, uint64_t start,
                       uint32_t tries, bool after_pause, struct sim_journey *journey)
{
    const uint64_t name = sim_mix64(start + ((uint64_t)tries << TRIES_SHIFT)) + s->epoch;
    sim_fate_journey(world, s->link, s->back, name, after_pause, journey);
}

/* ---- Sending ----------------------------------------------------------------------------- */

/* Retransmit a segment's first packet, with as many of the lost ones after it as fit. */
void sim_sender_send_again(struct sim_world *world, struct sim_stream *s, struct sim_segment *g,
                           bool after_pause)
{
    if (g->packets > 1) {
        struct sim_segment *rest = segment_new(world, s, g, g->start + SIM_STREAM_MSS, g->end);
        if (!rest) {
            return;
        }
        rest->packets = g->packets - 1;
        rest->first_sent_ns = g->first_sent_ns;
        rest->sent_ns = g->sent_ns;
        rest->received_ns = g->received_ns;
        rest->tries = g->tries;
        rest->lost = g->lost;
        g->end = rest->start;
        g->packets = 1;
    }
    while (g->next && g->lost && g->next->lost && !g->next->resent && g->next->packets == 1 &&
           g->next->start == g->end && g->next->end - g->start <= SIM_STREAM_MSS) {
        struct sim_segment *next = g->next;
        g->end = next->end;
        g->next = next->next;
        g->received_ns = next->received_ns == SIM_NEVER ? SIM_NEVER : g->received_ns;
        s->segments_last = g->next ? s->segments_last : g;
        s->packets_out--;
        s->lost_out--;
        sim_arena_release(world->arena, next, sizeof *next);
    }
    for (struct sim_message *m = s->first; m && m->start < g->end; m = m->next) {
        m->fate |= SIM_FATE_RETRANSMITTED;
    }
    s->needed |= g->received_ns == SIM_NEVER;
    world->metrics.messages_retransmitted++;
    struct sim_journey journey;
    journey_of(world, s, g->start, g->tries, after_pause, &journey);
    transmit(world, s, g, &journey);
}

void sim_sender_send_lost(struct sim_world *world, struct sim_stream *s, bool after_pause)
{
    for (struct sim_segment *g = s->segments; g && s->lost_out > s->resent_out; g = g->next) {
        if (!g->lost || g->resent) {
            continue;
        }
        if (sim_window_in_flight(world, s) >= s->window) {
            return;
        }
        sim_sender_send_again(world, s, g, after_pause);
        g->resent = true;
        s->resent_out += g->packets;
        s->reduction_sent += g->packets;
        if (g == s->segments && !sim_sender_waits_for_reordered(s)) {
            sim_sender_set_retransmission(world, s);
        }
    }
}

/* Send new bytes as one segment: the packets before the first loss, or the lost packet alone. */
void sim_sender_send_segment(struct sim_world *world, struct sim_stream *s, uint32_t packets_max,
                             const struct sim_fate *fate)
{
    struct sim_segment *g = segment_new(world, s, s->segments_last, s->sent, s->sent);
    struct sim_journey journey = {0};
    while (g && g->packets < packets_max && s->sent < s->written) {
        struct sim_journey one;
        journey_of(world, s, s->sent, 0, false, &one);
        if (fate && g->packets == 0) {
            one.lost = (fate->flags & SIM_FATE_LOST) != 0;
            one.delay_ns = fate->delay_ns;
            one.red_ppm = fate->red_ppm;
        }
        one.lost |= s->next_is_lost;
        s->next_is_lost = one.lost && g->packets > 0;
        if (s->next_is_lost) {
            break;
        }
        if (g->packets == 0) {
            journey = one;
        }
        s->sent += sim_min(s->written - s->sent, SIM_STREAM_MSS);
        g->packets++;
        if (one.lost) {
            break;
        }
    }
    if (g) {
        g->end = s->sent;
        s->packets_out += g->packets;
        s->reduction_sent += s->state == SIM_STREAM_RECOVERY ? g->packets : 0;
        transmit(world, s, g, &journey);
    }
}

void sim_sender_push(struct sim_world *world, struct sim_stream *s, const struct sim_fate *fate)
{
    if (s->state < SIM_STREAM_OPEN) {
        return;
    }
    bool first = true;
    while (s->sent < s->written && !world->out_of_memory) {
        const uint32_t flight = sim_window_in_flight(world, s);
        if (flight >= s->window && s->segments) {
            break;
        }
        /* Several packets at a time keep the number of events small; an eighth of the window
         * keeps acknowledgements coming. One packet is always sent if no acknowledgement is to
         * come, since packets of the fast path have none. */
        const uint32_t room = flight < s->window ? s->window - flight : 1;
        const uint32_t most = s->window / 8 > 2 ? s->window / 8 : 2;
        sim_sender_send_segment(world, s, room < most ? room : most, first ? fate : NULL);
        if (first && s->segments &&
            (s->state == SIM_STREAM_OPEN || s->segments == s->segments_last) &&
            !sim_sender_waits_for_reordered(s)) {
            sim_sender_set_probe(world, s, s->segments->sent_ns);
        }
        first = false;
    }
    sim_window_note_use(world, s);
}

/* ---- The fast path ----------------------------------------------------------------------- */

void sim_sender_open(struct sim_world *world, struct sim_stream *s)
{
    s->state = SIM_STREAM_OPEN;
    s->fast = 0;
    sim_window_open(world, s);
    s->rack_sent_ns = s->rack_end = 0;
    s->backoff = 0;
    memset(s->recent, 0, sizeof s->recent);
    sim_sender_estimate_round_trip(world, s);
}

void sim_sender_begin(struct sim_world *world, struct sim_stream *s)
{
    s->fast = 0;
    s->sent = s->written;
    sim_sender_estimate_round_trip(world, s);
    sim_window_decay(world, s);
}

static bool loses(const struct sim_link *link)
{
    return (link->set->knobs.loss_ppm | link->set->knobs.burst_enter_ppm) != 0;
}

/* Return to the fast path if all packets in flight will arrive and be acknowledged. */
void sim_sender_end(struct sim_world *world, struct sim_stream *s)
{
    if (s->state != SIM_STREAM_OPEN || s->sacked_out || s->lost_out || s->sent < s->written ||
        s->probe_end || loses(s->link) || loses(s->back) ||
        sim_window_in_flight(world, s) > sim_window_fast_packets(s)) {
        return;
    }
    for (const struct sim_segment *g = s->segments; g; g = g->next) {
        if (!g->arriving) {
            return;
        }
    }
    for (const struct sim_segment *g = s->segments; g; g = g->next) {
        for (uint32_t i = 0; i < g->packets; i++) {
            s->recent[s->recent_count++ % SIM_STREAM_RECENT] = g->sent_ns + s->rtt_ns;
        }
    }
    sim_sender_release(world, s);
    s->timer_ns = SIM_NEVER;
    s->fast = sim_window_fast_packets(s);
}

void sim_sender_adopt(struct sim_world *world, struct sim_stream *s, uint64_t start, uint64_t end_,
                      uint64_t sent_ns, bool arrived)
{
    if (s->fast) {
        sim_sender_begin(world, s);
    }
    struct sim_segment *before = NULL;
    for (struct sim_segment *g = s->segments; g && g->start < end_; g = g->next) {
        if (g->end > start) { /* It is known. */
            g->arriving = arrived || (g->arriving && g->sent_ns != sent_ns);
            return;
        }
        before = g;
    }
    struct sim_segment *g = segment_new(world, s, before, start, end_);
    if (g) {
        g->first_sent_ns = g->sent_ns = sent_ns;
        g->arriving = arrived;
        g->tries = 1;
        g->packets = (uint32_t)((end_ - start + SIM_STREAM_MSS - 1) / SIM_STREAM_MSS);
        s->packets_out += g->packets;
        if (s->timer_ns == SIM_NEVER) {
            sim_sender_set_probe(world, s, sent_ns);
        }
    }
}
