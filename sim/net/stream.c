/* Connections of streams, and their receivers. */
#include "sim/net/stream.h"

#define CONNECT_RETRY_NS SIM_S /* RFC 6298, 2.1; doubles. */

/* ---- Opening and breaking ----------------------------------------------------------------- */

/* Why the messages of an ended connection do not arrive: the obstacle that exists now, else the
 * reset itself. */
static enum sim_drop reason(const struct sim_world *world, uint32_t from, uint32_t to)
{
    if (!world->nodes[to].up) {
        return SIM_DROP_DOWN;
    }
    return sim_net_is_cut(world, from, to) ? SIM_DROP_CUT : SIM_DROP_RESET;
}

/* The connection is over on this side: the next send opens another. */
static void drop_all(struct sim_world *world, struct sim_stream *s)
{
    const enum sim_drop why = reason(world, s->from, s->to);
    s->epoch = 0;
    struct sim_message *m = s->first;
    s->first = NULL;
    s->last = NULL;
    while (m) {
        struct sim_message *next = m->next;
        sim_net_drop(world, m, why);
        m = next;
    }
    sim_sender_release(world, s);
    s->fast = 0;
    s->timer_ns = SIM_NEVER;
}

void sim_stream_break(struct sim_world *world, struct sim_stream *s)
{
    struct sim_stream *other = s->back->stream;
    s->link->breaks++;
    s->back->breaks++;
    drop_all(world, s);
    if (other) {
        drop_all(world, other);
    }
}

void sim_stream_refused(struct sim_world *world, struct sim_stream *s)
{
    if (s->epoch == sim_stream_epoch(world, s->link, s->from, s->to)) {
        sim_stream_break(world, s);
    }
}

/* Try to open a connection, which takes some round trips. Schedule another attempt unless this one
 * is known to succeed before that. */
static void connect(struct sim_world *world, struct sim_stream *s)
{
    const uint32_t round_trips = s->link->set->knobs.handshake;
    struct sim_journey journey;
    sim_fate_journey(world, s->link, s->back, sim_mix64(s->epoch) + s->backoff, s->backoff > 0,
                     &journey);
    if (!journey.lost && !journey.ack_lost && !sim_net_is_cut(world, s->from, s->to) &&
        !sim_net_is_cut(world, s->to, s->from)) {
        const uint64_t done = sim_add_sat(
            world->now_ns, round_trips * sim_add_sat(journey.delay_ns, journey.ack_delay_ns));
        s->connected_ns = done < s->connected_ns ? done : s->connected_ns;
    }
    const uint64_t retry =
        sim_add_sat(world->now_ns, CONNECT_RETRY_NS << (sim_sender_is_eager(s) ? 0 : s->backoff));
    const uint64_t end = sim_add_sat(s->answered_ns, s->link->set->knobs.user_timeout_ns);
    if (s->connected_ns <= retry) {
        s->state = SIM_STREAM_HANDSHAKE;
        sim_sender_set_timer(world, s, SIM_TIMER_CONNECT, s->connected_ns);
    } else if (world->now_ns >= end) {
        sim_stream_time_out(world, s);
    } else {
        s->backoff++;
        sim_sender_set_timer(world, s, SIM_TIMER_CONNECT, retry < end ? retry : end);
    }
}

/* The other direction of a connection that is open costs nothing. */
static void open(struct sim_world *world, struct sim_stream *s, uint32_t epoch)
{
    drop_all(world, s); /* Messages of a connection that a crash ended. */
    s->epoch = epoch;
    s->written = 0;
    s->opening_end = 0;
    s->sent = 0;
    s->received = 0;
    s->link->last_arrival_ns = 0;
    const struct sim_stream *other = s->back->stream;
    const bool shared = other && other->epoch == epoch && other->state >= SIM_STREAM_HANDSHAKE;
    if (shared && other->state == SIM_STREAM_HANDSHAKE) {
        s->state = SIM_STREAM_HANDSHAKE;
        sim_sender_set_timer(world, s, SIM_TIMER_CONNECT, other->timer_ns);
    } else if (shared || s->link->set->knobs.handshake == 0) {
        sim_sender_open(world, s);
    } else {
        s->state = SIM_STREAM_CONNECTING;
        s->backoff = 0;
        s->answered_ns = world->now_ns;
        s->connected_ns = SIM_NEVER;
        connect(world, s);
    }
}

static struct sim_stream *stream_new(struct sim_world *world, struct sim_link *link, uint32_t from,
                                     uint32_t to)
{
    struct sim_link **links = world->nodes[to].links;
    struct sim_link *back = links && links[from] ? links[from] : sim_net_link_new(world, to, from);
    struct sim_stream *s = back ? sim_world_alloc(world, sizeof *s) : NULL;
    if (s) {
        s->from = from;
        s->to = to;
        s->link = link;
        s->back = back;
        s->queued_ns = SIM_NEVER;
        s->timer_ns = SIM_NEVER;
        link->stream = s;
    }
    return s;
}

/* ---- Sending ------------------------------------------------------------------------------ */

void sim_stream_write(struct sim_world *world, struct sim_link *link, struct sim_message *m,
                      const struct sim_fate *fate)
{
    struct sim_stream *s = link->stream ? link->stream : stream_new(world, link, m->from, m->to);
    if (!s) {
        sim_net_release(world, m);
        return;
    }
    if (s->epoch != m->epoch) {
        open(world, s, m->epoch);
    } else if (s->fast) {
        sim_sender_begin(world, s);
    }
    m->start = s->written;
    m->next = NULL;
    s->written += sim_stream_length(m);
    if (s->last) {
        s->last->next = m;
    } else {
        s->first = m;
    }
    s->last = m;
    sim_sender_push(world, s, s->sent == m->start ? fate : NULL);
}

/* ---- Receiving ---------------------------------------------------------------------------- */

/* Deliver all messages that were received without a gap. */
static void deliver_ready(struct sim_world *world, struct sim_stream *s)
{
    while (s->first && s->first->start + sim_stream_length(s->first) <= s->received) {
        struct sim_message *m = s->first;
        s->first = m->next;
        s->last = s->first ? s->last : NULL;
        if (!sim_net_deliver(world, m)) {
            sim_stream_refused(world, s);
            return;
        }
    }
}

/* Bytes from start to end have arrived. */
static void receive(struct sim_world *world, struct sim_stream *s, uint64_t start, uint64_t end)
{
    for (struct sim_segment *g = s->segments; g && g->start < end; g = g->next) {
        if (g->start >= start && g->received_ns == SIM_NEVER) {
            g->received_ns = world->now_ns;
        }
    }
    if (start > s->received) {
        return;
    }
    s->received = end > s->received ? end : s->received;
    for (const struct sim_segment *g = s->segments; g && g->start <= s->received; g = g->next) {
        if (g->received_ns != SIM_NEVER && g->end > s->received) {
            s->received = g->end;
        }
    }
    deliver_ready(world, s);
}

static void return_ack(struct sim_world *world, struct sim_stream *s, struct sim_packet *packet)
{
    packet->returns = true;
    packet->arrived_ns = world->now_ns;
    packet->received = s->received;
    sim_world_push(world, sim_add_sat(world->now_ns, packet->ack_delay_ns), SIM_PEND_PACKET,
                   packet->from, (uintptr_t)packet, 0);
}

void sim_stream_packet(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_packet *packet = (struct sim_packet *)(uintptr_t)event->data;
    struct sim_stream *s = world->nodes[packet->from].links[packet->to]->stream;
    const bool current =
        packet->epoch == s->epoch && s->epoch == sim_stream_epoch(world, s->link, s->from, s->to);
    if (current && packet->returns) {
        if (world->nodes[packet->from].up && !s->fast) {
            sim_sender_acknowledged(world, s, packet);
        }
    } else if (current) {
        const bool cut = sim_net_is_cut(world, packet->from, packet->to);
        if (cut || packet->start > s->received) { /* The fast path may not have kept it. */
            sim_sender_adopt(world, s, packet->start, packet->end, packet->sent_ns, !cut);
        }
        if (!cut) {
            receive(world, s, packet->start, packet->end);
            if (packet->epoch == s->epoch && !packet->ack_lost && !s->fast) {
                return_ack(world, s, packet);
                return;
            }
        }
    } else if (packet->epoch == s->epoch) { /* A crash ended the connection. */
        drop_all(world, s);
    }
    sim_arena_release(world->arena, packet, sizeof *packet);
}

/* Move a message from the fast path to its place among those of the slow path. */
void sim_stream_trouble(struct sim_world *world, struct sim_link *link, struct sim_message *m)
{
    struct sim_stream *s = link->stream;
    if (m->epoch != s->epoch || m->epoch != sim_stream_epoch(world, link, m->from, m->to)) {
        sim_net_drop(world, m, reason(world, m->from, m->to));
        return;
    }
    const uint64_t end = m->start + sim_stream_length(m);
    struct sim_message **at = &s->first;
    while (*at && (*at)->start < m->start) {
        at = &(*at)->next;
    }
    m->next = *at;
    *at = m;
    s->last = m->next ? s->last : m;
    const bool cut = sim_net_is_cut(world, m->from, m->to);
    sim_sender_adopt(world, s, m->start, end, m->sent_ns, !cut);
    if (cut) {
        return;
    }
    struct sim_packet *packet = sim_world_alloc(world, sizeof *packet);
    if (packet) {
        *packet = (struct sim_packet){.from = m->from,
                                      .to = m->to,
                                      .epoch = m->epoch,
                                      .start = m->start,
                                      .end = end,
                                      .sent_ns = m->sent_ns,
                                      .ack_delay_ns = s->rtt_ns / 2};
        receive(world, s, m->start, end);
        return_ack(world, s, packet);
    }
}

/* ---- Timers ------------------------------------------------------------------------------- */

void sim_stream_timer(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_stream *s = world->nodes[event->target].links[event->data]->stream;
    if (s->queued_ns != world->now_ns) {
        return; /* The timer was set again since. */
    }
    s->queued_ns = SIM_NEVER;
    if (s->timer_ns == SIM_NEVER) {
        return;
    }
    if (s->timer_ns > world->now_ns) {
        sim_sender_set_timer(world, s, (enum sim_stream_timer)s->timer, s->timer_ns);
        return;
    }
    s->timer_ns = SIM_NEVER;
    const bool current = s->epoch == sim_stream_epoch(world, s->link, s->from, s->to);
    if (!current || !world->nodes[s->from].up) { /* No sender is left to retransmit. */
        drop_all(world, s);
    } else if (s->timer == SIM_TIMER_CONNECT && s->state == SIM_STREAM_CONNECTING) {
        connect(world, s);
    } else if (s->timer == SIM_TIMER_CONNECT) {
        sim_sender_open(world, s);
        sim_sender_push(world, s, NULL);
    } else if (sim_sender_gives_up(world, s)) {
        sim_stream_time_out(world, s);
    } else {
        sim_sender_timeout(world, s);
    }
}
