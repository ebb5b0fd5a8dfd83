/* What a stream's sender learns from acknowledgements and timeouts: which packets are lost
 * (RACK-TLP, RFC 8985; NewReno with SACK, RFC 6582 and 6675), and when recovery begins and ends. */
#include "sim/net/stream_sender.h"

#define REORDERING 3 /* Packets that arrive after a gap prove it a loss. */

/* ---- Acknowledgements -------------------------------------------------------------------- */

/* RFC 8985, 6.2: a packet is lost if one sent later has arrived, and a round trip and a little
 * have gone by. Returns whether something that was sent again is lost again. */
static bool detect_losses(struct sim_world *world, struct sim_stream *s)
{
    const uint64_t quarter = s->rtt_min_ns / 4 < s->rtt_ns ? s->rtt_min_ns / 4 : s->rtt_ns;
    const bool proven = s->state != SIM_STREAM_OPEN || s->sacked_out >= REORDERING;
    const uint64_t patience = s->rack_rtt_ns + (proven ? 0 : quarter);
    uint64_t wait = 0;
    bool again = false;
    for (struct sim_segment *g = s->segments; g; g = g->next) {
        if (g->sacked || (g->lost && !g->resent) || g->sent_ns > s->rack_sent_ns ||
            (g->sent_ns == s->rack_sent_ns && g->end >= s->rack_end)) {
            continue;
        }
        const uint64_t lost_at = g->sent_ns + patience;
        if (lost_at > world->now_ns) {
            wait = lost_at - world->now_ns > wait ? lost_at - world->now_ns : wait;
            continue;
        }
        if (g->resent) {
            g->resent = false;
            s->resent_out -= g->packets;
            again = true;
        }
        s->lost_out += g->lost ? 0 : g->packets;
        g->lost = true;
    }
    if (wait) {
        sim_sender_set_timer(world, s, SIM_TIMER_REORDER,
                             sim_add_sat(world->now_ns, wait + SIM_STREAM_TIMER_MIN_NS));
    }
    return again;
}

static void enter_recovery(struct sim_stream *s)
{
    sim_window_halve(s);
    s->reduction_delivered = 0;
    s->reduction_sent = 0;
    s->recovery_end = s->sent;
    s->probe_end = 0;
    s->state = SIM_STREAM_RECOVERY;
}

struct progress {
    uint32_t delivered; /* Packets. */
    bool advanced;      /* The first unacknowledged byte moved. */
};

static void note_arrival(struct sim_world *world, struct sim_stream *s, struct sim_segment *g)
{
    const uint64_t rtt_ns = world->now_ns - g->sent_ns;
    if (g->tries > 1 && rtt_ns < s->rtt_min_ns) {
        return; /* It was an earlier transmission that arrived. */
    }
    s->rack_rtt_ns = rtt_ns;
    if (g->sent_ns > s->rack_sent_ns || (g->sent_ns == s->rack_sent_ns && g->end > s->rack_end)) {
        s->rack_sent_ns = g->sent_ns;
        s->rack_end = g->end;
    }
}

/* Remove acknowledged segments, and mark those that the receiver has beyond a gap. */
static struct progress clear_segments(struct sim_world *world, struct sim_stream *s,
                                      const struct sim_packet *packet)
{
    struct progress progress = {0};
    struct sim_segment *before = NULL;
    struct sim_segment *g = s->segments;
    while (g) {
        const bool covered = g->end <= packet->received;
        if (!covered && packet->end <= packet->received) {
            break; /* The receiver had no gap. */
        }
        if (!g->sacked && (covered || g->received_ns <= packet->arrived_ns)) {
            progress.delivered += g->packets;
            s->lost_out -= g->lost ? g->packets : 0;
            s->resent_out -= g->resent ? g->packets : 0;
            s->sacked_out += g->packets;
            g->lost = g->resent = false;
            g->sacked = true;
            note_arrival(world, s, g);
        }
        struct sim_segment *next = g->next;
        if (covered) {
            progress.advanced = true;
            s->sacked_out -= g->packets;
            s->packets_out -= g->packets;
            *(before ? &before->next : &s->segments) = next;
            s->segments_last = s->segments_last == g ? before : s->segments_last;
            sim_arena_release(world->arena, g, sizeof *g);
        } else {
            before = g;
        }
        g = next;
    }
    return progress;
}

static void finish_recovery(struct sim_stream *s)
{
    s->window = s->state == SIM_STREAM_RECOVERY ? s->threshold : s->window;
    s->state = SIM_STREAM_OPEN;
    if (!s->needed) {
        sim_window_undo(s);
    }
}

static void finish_probe(struct sim_stream *s)
{
    s->probe_end = 0;
    if (s->probe_needed) { /* The probe repaired a loss: RFC 8985, 7.4. */
        sim_window_halve(s);
        s->window = s->threshold;
    }
}

void sim_sender_acknowledged(struct sim_world *world, struct sim_stream *s,
                             const struct sim_packet *packet)
{
    const uint64_t acked_before = s->segments ? s->segments->start : s->sent;
    const struct progress progress = clear_segments(world, s, packet);
    const uint64_t acked = s->segments ? s->segments->start : s->sent;
    if (progress.advanced) {
        if (packet->end > acked_before) { /* Not for a late duplicate. */
            sim_sender_add_round_trip(s, world->now_ns - packet->sent_ns);
        }
        s->backoff = 0;
        s->answered_ns = world->now_ns;
    }
    if (s->probe_end && acked >= s->probe_end) {
        finish_probe(s);
    }
    if (s->state != SIM_STREAM_OPEN && acked >= s->recovery_end) {
        finish_recovery(s);
    }
    const bool again = detect_losses(world, s);
    if (s->lost_out && (s->state == SIM_STREAM_OPEN || (s->state == SIM_STREAM_LOSS && again))) {
        enter_recovery(s);
    }
    if (s->state == SIM_STREAM_RECOVERY) {
        sim_window_reduce(world, s, progress.delivered, progress.advanced);
    } else if (progress.advanced) {
        sim_window_grow(world, s, progress.delivered);
    }
    if (progress.advanced && !sim_sender_waits_for_reordered(s)) {
        sim_sender_set_probe(world, s, world->now_ns);
    }
    sim_sender_send_lost(world, s, false);
    sim_sender_push(world, s, NULL);
    sim_sender_end(world, s);
}

/* ---- Timeouts ---------------------------------------------------------------------------- */

/* RFC 5681, 3.1 and RFC 6298, 5.4 to 5.7: all packets count as lost, except those just sent. */
static void retransmission_timeout(struct sim_world *world, struct sim_stream *s)
{
    for (struct sim_segment *g = s->segments; g; g = g->next) {
        const bool recent = g != s->segments && g->sent_ns + s->rack_rtt_ns > world->now_ns;
        if (g->sacked || recent) {
            continue;
        }
        s->resent_out -= g->resent ? g->packets : 0;
        s->lost_out += g->lost ? 0 : g->packets;
        g->lost = true;
        g->resent = false;
    }
    if (s->state == SIM_STREAM_OPEN || s->segments->start >= s->recovery_end || s->backoff == 0) {
        sim_window_halve(s);
    }
    s->state = SIM_STREAM_LOSS;
    s->recovery_end = s->sent;
    s->probe_end = 0;
    s->window = sim_window_in_flight(world, s) + 1;
    s->window_count = 0;
    s->backoff++;
    /* Also if all were received beyond a gap, which may never close. */
    sim_sender_set_retransmission(world, s);
    sim_sender_send_lost(world, s, true);
}

static void probe(struct sim_world *world, struct sim_stream *s)
{
    if (s->probe_end == 0) {
        s->probe_needed = false;
        if (s->sent < s->written) {
            sim_sender_send_segment(world, s, 1, NULL);
        } else {
            s->probe_needed = s->segments_last->received_ns == SIM_NEVER;
            sim_sender_send_again(world, s, s->segments_last, true);
        }
        s->probe_end = s->sent;
    }
    sim_sender_set_retransmission(world, s);
}

void sim_sender_timeout(struct sim_world *world, struct sim_stream *s)
{
    if (!s->segments) {
        return;
    }
    switch ((enum sim_stream_timer)s->timer) {
    case SIM_TIMER_PROBE:
        probe(world, s);
        break;
    case SIM_TIMER_REORDER:
        sim_sender_set_retransmission(world, s);
        detect_losses(world, s);
        if (s->lost_out > s->resent_out) {
            if (s->state != SIM_STREAM_RECOVERY) {
                enter_recovery(s);
                sim_window_reduce(world, s, 1, false);
            }
            sim_sender_send_lost(world, s, false);
        }
        break;
    case SIM_TIMER_RETRANSMIT:
        retransmission_timeout(world, s);
        break;
    case SIM_TIMER_CONNECT:
        break;
    }
}
