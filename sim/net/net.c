/* Messages on links.
 *
 *     send -> fate -> queue for bandwidth -> on its way -> arrive -> the receiver's host
 *                 \-> lost    \-> dropped         \-> cut, down, refused
 *
 * A datagram that cannot be delivered is lost; stream.h says what a stream does instead. */
#include "sim/net/stream.h"

/* ---- Messages ----------------------------------------------------------------------------- */

static inline struct sim_message *message_new(struct sim_world *world, uint32_t from, uint32_t to,
                                              uint32_t kind, const void *data, uint32_t data_bytes,
                                              uint32_t size_bytes)
{
    struct sim_message *m = sim_world_alloc_raw(world, sizeof *m + data_bytes);
    if (!m) {
        return NULL;
    }
    *m = (struct sim_message){.from = from,
                              .to = to,
                              .kind = kind,
                              .size_bytes = size_bytes,
                              .data_bytes = data_bytes,
                              .sent_ns = world->now_ns,
                              .copies = 1,
                              .keep_alive = world->sending,
                              .packet = world->packet};
    if (data_bytes > 0) {
        memcpy(m->data, data, data_bytes);
    }
    return m;
}

void sim_net_release(struct sim_world *world, struct sim_message *m)
{
    if (m && --m->copies == 0) {
        sim_arena_release(world->arena, m, sizeof *m + m->data_bytes);
    }
}

/* A drop is recorded at the receiver, with the sender and the reason. */
void sim_net_drop(struct sim_world *world, struct sim_message *m, enum sim_drop why)
{
    world->metrics.messages_dropped[why]++;
    sim_world_record(world, SIM_REC_DROP, m->to, m->from, m->kind, m->size_bytes,
                     m->ordinal << 8 | m->fate, why);
    sim_net_release(world, m);
}

/* ---- Bandwidth ---------------------------------------------------------------------------- */

/* Queue for a line with limited bandwidth: *busy_until advances, and `when` becomes the time at
 * which the last bit has left. False if the queue is too full. */
static bool take_turn(struct sim_world *world, uint64_t *busy_until_ns, uint64_t bytes_per_second,
                      uint64_t queue_bytes, uint32_t red_ppm, uint32_t size_bytes, uint64_t *when)
{
    const uint64_t start = *busy_until_ns > *when ? *busy_until_ns : *when;
    const uint64_t wait = start - *when;
    if (queue_bytes) {
        const uint64_t queued = sim_muldiv64(wait, bytes_per_second, SIM_S);
        if (queued + size_bytes > queue_bytes) {
            return false;
        }
        /* Random early detection in its simplest form: from half full on, the chance of a
         * drop rises in a straight line to certainty. */
        const uint64_t fill_ppm = sim_muldiv64(queued, SIM_PPM, queue_bytes);
        if (red_ppm != UINT32_MAX && fill_ppm > SIM_PPM / 2 &&
            red_ppm < 2 * (fill_ppm - SIM_PPM / 2)) {
            return false;
        }
    }
    world->metrics.queue_delay_max_ns = sim_max(world->metrics.queue_delay_max_ns, wait);
    *busy_until_ns = sim_add_sat(start, sim_muldiv64(size_bytes, SIM_S, bytes_per_second));
    *when = *busy_until_ns;
    return true;
}

bool sim_net_pass_queues(struct sim_world *world, struct sim_link *link, uint32_t red_ppm,
                         uint32_t from, uint32_t size_bytes, uint64_t *when)
{
    struct sim_env *sender = &world->nodes[from];
    const struct sim_host_knobs *host = &sender->plan->host;
    const struct sim_link_knobs *knobs = &link->set->knobs;
    if (host->egress_bytes_per_second &&
        !take_turn(world, &sender->egress_busy_until_ns, host->egress_bytes_per_second,
                   host->egress_queue_bytes, UINT32_MAX, size_bytes, when)) {
        return false;
    }
    return !knobs->bytes_per_second ||
           take_turn(world, &link->busy_until_ns, knobs->bytes_per_second, knobs->queue_bytes,
                     knobs->queue_policy == SIM_QUEUE_RED ? red_ppm : UINT32_MAX, size_bytes, when);
}

/* ---- Sending ------------------------------------------------------------------------------ */

/* The receiver's address as the sender's resolver knows it. */
static uint32_t resolve(struct sim_world *world, struct sim_link *link, uint32_t from, uint32_t to)
{
    const uint64_t ttl_ns = world->nodes[from].plan->host.dns_ttl_ns;
    if (ttl_ns == 0) {
        return world->nodes[to].address;
    }
    if (link->resolved_until_ns <= world->now_ns) {
        link->resolved_address = world->nodes[to].address;
        link->resolved_until_ns = sim_add_sat(world->now_ns, ttl_ns);
    }
    return link->resolved_address;
}

bool sim_net_is_stream(const struct sim_world *world, const struct sim_link_knobs *knobs,
                       uint32_t from, uint32_t to)
{
    if (knobs->transport != SIM_TRANSPORT_KIND) {
        return knobs->transport == SIM_TRANSPORT_STREAM;
    }
    const struct sim_node_kind *kind = world->nodes[from].kind;
    if (!kind) {
        kind = world->nodes[to].kind; /* A client speaks as its server does. */
    }
    return kind && kind->streams;
}

static bool keeps_order(const struct sim_message *m)
{
    return m->stream || m->packet >= SIM_PACKET_SEGMENT;
}

static void arrive_at(struct sim_world *world, struct sim_link *link, struct sim_message *m,
                      uint64_t when)
{
    if (keeps_order(m)) {
        when = when > link->last_arrival_ns ? when : link->last_arrival_ns;
        link->last_arrival_ns = when;
    }
    sim_world_push(world, when, SIM_PEND_ARRIVE, m->to, (uintptr_t)m, 0);
}

/* Did an adversary forge, replay or change it? */
static bool is_forged(const struct sim_message *m)
{
    return (m->fate & (SIM_FATE_TAMPERED | SIM_FATE_FORGED | SIM_FATE_REPLAYED)) != 0;
}

/* Count it, pay for it, record it. */
static inline void account(struct sim_world *world, struct sim_link *link,
                           const struct sim_message *m)
{
    struct sim_metrics *metrics = &world->metrics;
    metrics->messages_sent++;
    metrics->bytes_sent += m->size_bytes;
    const uint64_t price = link->price_nano_per_gb + link->set->knobs.price_nano_per_gb;
    if (SIM_UNLIKELY(price)) {
        metrics->cost_nano_dollars += sim_muldiv64(m->size_bytes, price, SIM_S);
    }
    if (SIM_UNLIKELY(m->fate)) {
        metrics->messages_lost += (m->fate & SIM_FATE_LOST) != 0;
        metrics->messages_duplicated += (m->fate & SIM_FATE_DUPLICATED) != 0;
        metrics->messages_reordered += (m->fate & SIM_FATE_REORDERED) != 0;
        metrics->messages_corrupted += (m->fate & SIM_FATE_CORRUPTED) != 0;
        metrics->messages_retransmitted += (m->fate & SIM_FATE_RETRANSMITTED) != 0;
        metrics->forged_sent += is_forged(m);
    }
    world->sent = m;
    sim_world_record(world, SIM_REC_SEND, m->from, m->to, m->kind, m->size_bytes,
                     m->ordinal << 8 | m->fate, m->digest);
}

/* The additional messages that an adversary on the link sends. */
static SIM_RARE void adversary(struct sim_world *world, struct sim_link *link,
                               const struct sim_message *m, const struct sim_fate *fate,
                               uint64_t when)
{
    const struct sim_link_knobs *knobs = &link->set->knobs;
    if (knobs->eavesdrop) {
        world->metrics.bytes_eavesdropped += m->size_bytes;
    }
    const struct sim_message *templates[2] = {fate->forge ? m : NULL,
                                              fate->replay ? link->recorded : NULL};
    for (int i = 0; i < 2; i++) {
        const struct sim_message *original = templates[i];
        struct sim_message *fake =
            original ? message_new(world, m->from, m->to, original->kind, original->data,
                                   original->data_bytes, original->size_bytes)
                     : NULL;
        if (!fake) {
            continue;
        }
        fake->ordinal = m->ordinal;
        fake->stream = m->stream;
        fake->epoch = m->epoch;
        fake->address = m->address;
        fake->fate = i == 0 ? SIM_FATE_FORGED : SIM_FATE_REPLAYED;
        if (i == 0) {
            sim_fate_flip(fake->data, fake->data_bytes, fate->noise >> 7);
        }
        fake->digest = sim_hash_bytes(fake->data, fake->data_bytes);
        account(world, link, fake);
        arrive_at(world, link, fake, when);
    }
    if (knobs->replay_ppm) {
        sim_net_release(world, link->recorded);
        link->recorded =
            message_new(world, m->from, m->to, m->kind, m->data, m->data_bytes, m->size_bytes);
    }
}

/* A lost packet is sent again. So is a packet that was tampered with, if its receiver notices that
 * and discards it (RFC 5925). */
static void stream_fate(const struct sim_link *link, struct sim_message *m, struct sim_fate *fate)
{
    if ((fate->flags & SIM_FATE_TAMPERED) && link->set->knobs.authenticated) {
        fate->flags = (fate->flags & ~(uint32_t)SIM_FATE_TAMPERED) | SIM_FATE_LOST;
    }
    m->fate = fate->flags;
    if (m->fate & SIM_FATE_LOST) {
        m->fate ^= SIM_FATE_LOST | SIM_FATE_RETRANSMITTED;
    }
}

/* Will the message wait in the link's queue for longer than a retransmission timeout? */
static bool is_congested(const struct sim_world *world, const struct sim_link *link,
                         uint32_t size_bytes)
{
    const uint64_t rate = link->set->knobs.bytes_per_second;
    const uint64_t own_ns = rate ? sim_muldiv64(size_bytes, SIM_S, rate) : 0;
    const uint64_t start_ns = sim_max(link->busy_until_ns, world->now_ns);
    return sim_add_sat(start_ns, own_ns) > world->now_ns + SIM_STREAM_RTO_MIN_NS;
}

/* Send on the fast path of a stream (stream.h). False, with nothing changed, if the message needs
 * the slow path. */
static bool send_fast(struct sim_world *world, struct sim_link *link, struct sim_message *m,
                      const struct sim_fate *fate, uint64_t *when)
{
    struct sim_stream *s = link->stream;
    const struct sim_link_knobs *knobs = &link->set->knobs;
    const uint64_t length = sim_stream_length(m);
    uint32_t packets = 1;
    if (SIM_UNLIKELY(length > SIM_STREAM_MSS)) {
        if (knobs->loss_ppm | knobs->burst_enter_ppm) {
            return false; /* Each packet has a fate. */
        }
        packets = (uint32_t)((length + SIM_STREAM_MSS - 1) / SIM_STREAM_MSS);
    }
    if (!sim_stream_is_fast(s, m->epoch, packets, world->now_ns) ||
        (m->fate & SIM_FATE_RETRANSMITTED) || (knobs->mtu_bytes && length > knobs->mtu_bytes) ||
        (fate->delay_ns > SIM_STREAM_RTO_MIN_NS && !fate->held)) {
        return false;
    }
    const uint64_t host_rate = world->nodes[m->from].plan->host.egress_bytes_per_second;
    if (SIM_UNLIKELY(knobs->bytes_per_second | host_rate) &&
        (is_congested(world, link, m->size_bytes) ||
         !sim_net_pass_queues(world, link, fate->red_ppm, m->from, m->size_bytes, when))) {
        return false;
    }
    m->start = s->written;
    s->written += length;
    for (uint32_t i = 0; i < packets; i++) {
        s->recent[s->recent_count++ % SIM_STREAM_RECENT] = *when + s->rtt_ns;
    }
    return true;
}

void sim_net_send(struct sim_world *world, uint32_t from, uint32_t to, uint32_t kind,
                  const void *data, uint32_t data_bytes, uint32_t padding_bytes)
{
    const uint32_t size_bytes = data_bytes + padding_bytes;
    struct sim_env *sender = &world->nodes[from];
    struct sim_link *link = sender->links ? sender->links[to] : NULL;
    if (SIM_UNLIKELY(!link)) {
        link = sim_net_link_new(world, from, to);
    }
    struct sim_message *m =
        link ? message_new(world, from, to, kind, data, data_bytes, size_bytes) : NULL;
    if (SIM_UNLIKELY(!m)) {
        return;
    }
    m->stream = !m->packet && sim_net_is_stream(world, &link->set->knobs, from, to);
    m->epoch = sim_stream_epoch(world, link, from, to);
    m->address = resolve(world, link, from, to);
    struct sim_fate fate;
    sim_fate_next(world, link, from, to, kind, keeps_order(m), &fate);
    m->ordinal = link->ordinal;
    m->fate = fate.flags | (m->packet == SIM_PACKET_RESENT ? SIM_FATE_RETRANSMITTED : 0);
    if (m->stream && SIM_UNLIKELY(fate.flags)) {
        stream_fate(link, m, &fate);
    }
    if (SIM_UNLIKELY(m->fate & (SIM_FATE_CORRUPTED | SIM_FATE_TAMPERED))) {
        sim_fate_flip(m->data, data_bytes, fate.noise);
    }
    m->digest = sim_hash_bytes(m->data, data_bytes);
    account(world, link, m);

    uint64_t when = world->now_ns;
    const struct sim_link_knobs *knobs = &link->set->knobs;
    if (m->stream) {
        if (SIM_UNLIKELY(!send_fast(world, link, m, &fate, &when))) {
            if (SIM_UNLIKELY(knobs->eavesdrop | knobs->forge_ppm | knobs->replay_ppm)) {
                adversary(world, link, m, &fate, sim_add_sat(when, fate.delay_ns));
            }
            sim_stream_write(world, link, m, &fate);
            return;
        }
    } else if (SIM_UNLIKELY(m->fate & SIM_FATE_LOST)) {
        sim_net_release(world, m);
        return;
    } else if (SIM_UNLIKELY(knobs->mtu_bytes && size_bytes > knobs->mtu_bytes)) {
        sim_net_drop(world, m, SIM_DROP_MTU);
        return;
    } else if (SIM_UNLIKELY(
                   !sim_net_pass_queues(world, link, fate.red_ppm, from, size_bytes, &when))) {
        sim_net_drop(world, m, SIM_DROP_QUEUE);
        return;
    }
    const uint64_t sent = when;
    when = sim_add_sat(when, fate.delay_ns);
    m->copies += m->fate & SIM_FATE_DUPLICATED ? 1 : 0;
    arrive_at(world, link, m, when);
    if (SIM_UNLIKELY(m->fate & SIM_FATE_DUPLICATED)) {
        arrive_at(world, link, m, sim_add_sat(sent, fate.copy_delay_ns));
    }
    if (SIM_UNLIKELY(knobs->eavesdrop | knobs->forge_ppm | knobs->replay_ppm)) {
        adversary(world, link, m, &fate, when);
    }
}

/* ---- Arriving ----------------------------------------------------------------------------- */

bool sim_net_deliver(struct sim_world *world, struct sim_message *m)
{
    struct sim_env *receiver = &world->nodes[m->to];
    const struct sim_link *link = world->nodes[m->from].links[m->to];
    if (!receiver->up) {
        if (m->packet && !is_forged(m)) {
            sim_stack_receive(world, m, false);
        }
        if (receiver->refuses && m->stream) {
            sim_net_close(world, m->from, m->to);
        }
        sim_net_drop(world, m, SIM_DROP_DOWN);
        return false;
    }
    if (m->stream && m->epoch != sim_stream_epoch(world, link, m->from, m->to)) {
        sim_net_drop(world, m, SIM_DROP_RESET);
        return false;
    }
    if (m->address != receiver->address) {
        sim_net_drop(world, m, SIM_DROP_ADDRESS);
        return false;
    }
    if (SIM_UNLIKELY(is_forged(m)) && link->set->knobs.authenticated) {
        sim_net_drop(world, m, SIM_DROP_REFUSED);
        return true;
    }
    if (SIM_UNLIKELY(world->holds) && sim_faults_hold(world, m)) {
        if (m->packet) {
            sim_stack_receive(world, m, true);
        }
        return true;
    }
    /* A stream's receiver closes its window instead, and the messages wait (RFC 9293, 3.8.6). */
    if (receiver->cpu.backlog_messages && !keeps_order(m) &&
        receiver->run_count >= receiver->cpu.backlog_messages) {
        sim_net_drop(world, m, SIM_DROP_BACKLOG);
        return true;
    }
    world->metrics.messages_delivered++;
    world->metrics.forged_accepted += is_forged(m);
    sim_world_record(world, SIM_REC_DELIVER, m->to, m->from, m->kind, m->size_bytes,
                     m->ordinal << 8 | m->fate, world->now_ns - m->sent_ns);
    if (SIM_UNLIKELY(m->packet)) {
        sim_stack_receive(world, m, false);
    }
    if (receiver->kind) {
        sim_host_receive(world, receiver, SIM_PEND_ARRIVE, (uintptr_t)m, m->size_bytes);
        return true;
    }
    sim_clients_response(world, m->to, m);
    sim_net_release(world, m);
    return true;
}

void sim_net_arrive(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_message *m = (struct sim_message *)(uintptr_t)event->data;
    const bool cut = sim_net_is_cut(world, m->from, m->to);
    if (m->stream && SIM_LIKELY(!(m->fate & (SIM_FATE_FORGED | SIM_FATE_REPLAYED)))) {
        struct sim_link *link = world->nodes[m->from].links[m->to];
        struct sim_stream *s = link->stream;
        if (SIM_UNLIKELY(cut || s->first || m->start != s->received || m->epoch != s->epoch)) {
            sim_stream_trouble(world, link, m);
            return;
        }
        s->received += sim_stream_length(m);
        if (SIM_UNLIKELY(!sim_net_deliver(world, m))) {
            sim_stream_refused(world, s);
        }
    } else if (SIM_UNLIKELY(m->packet == SIM_PACKET_ACK)) {
        if (!cut) {
            sim_stack_receive(world, m, false);
        }
        sim_net_release(world, m);
    } else if (SIM_UNLIKELY(cut)) {
        sim_net_drop(world, m, SIM_DROP_CUT);
    } else {
        sim_net_deliver(world, m);
    }
}
