/* A stream's timers, and the estimates of the round trip from which they follow: RFC 6298 with
 * Linux's smaller minimum, and the tail loss probe of RFC 8985. */
#include "sim/net/stream_sender.h"

#define RTO_MAX_NS (120 * SIM_S) /* Linux's TCP_RTO_MAX. */
#define JIFFY_NS (4 * SIM_MS)    /* Debian's kernels have HZ=250. */

/* ---- Round trips ------------------------------------------------------------------------- */

void sim_sender_add_round_trip(struct sim_stream *s, uint64_t rtt_ns)
{
    const uint64_t error =
        rtt_ns > s->rtt_ns ? rtt_ns - s->rtt_ns : s->rtt_ns - rtt_ns; /* RFC 6298, 2.3. */
    s->deviation_ns = s->deviation_ns - s->deviation_ns / 4 + error / 4;
    s->rtt_ns = s->rtt_ns - s->rtt_ns / 8 + rtt_ns / 8;
    s->rtt_min_ns = rtt_ns < s->rtt_min_ns ? rtt_ns : s->rtt_min_ns;
}

/* Estimate, from a few samples, the round trip that acknowledgements on the fast path would have
 * shown since the link last changed. A change within the last round trip is not visible in any
 * acknowledgement yet. */
void sim_sender_estimate_round_trip(struct sim_world *world, struct sim_stream *s)
{
    enum { SAMPLES = 4 };
    const uint64_t changed_ns = sim_max(s->link->changed_ns, s->back->changed_ns);
    if (s->estimated_ns > changed_ns) {
        return;
    }
    uint64_t rtt_ns[SAMPLES];
    uint64_t mean_ns = 0;
    for (uint32_t i = 0; i < SAMPLES; i++) {
        rtt_ns[i] =
            sim_fate_round_trip_ns(world, s->link, s->back, ~sim_mix64(s->written + s->epoch) + i);
        mean_ns += rtt_ns[i] / SAMPLES;
    }
    if (s->estimated_ns && world->now_ns - changed_ns < mean_ns) {
        return;
    }
    s->estimated_ns = world->now_ns;
    s->rtt_ns = mean_ns;
    s->rtt_min_ns = SIM_NEVER;
    s->deviation_ns = 0;
    for (uint32_t i = 0; i < SAMPLES; i++) {
        s->rtt_min_ns = rtt_ns[i] < s->rtt_min_ns ? rtt_ns[i] : s->rtt_min_ns;
        s->deviation_ns +=
            (rtt_ns[i] > mean_ns ? rtt_ns[i] - mean_ns : mean_ns - rtt_ns[i]) / SAMPLES;
    }
}

bool sim_sender_is_eager(const struct sim_stream *s)
{
    return (s->segments ? s->segments->start : s->sent) < s->opening_end;
}

uint64_t sim_sender_timeout_ns(const struct sim_stream *s)
{
    const uint64_t spread = sim_max(4 * s->deviation_ns, SIM_STREAM_RTO_MIN_NS);
    uint64_t timeout = s->rtt_ns + spread;
    const uint64_t doubles_below =
        s->backoff > 0 && sim_sender_is_eager(s) ? SIM_S / 2 : RTO_MAX_NS;
    for (uint32_t i = 0; i < s->backoff && timeout < doubles_below; i++) {
        timeout *= 2;
    }
    return timeout < RTO_MAX_NS ? timeout : RTO_MAX_NS;
}

/* ---- Timers ------------------------------------------------------------------------------ */

static uint64_t gives_up_at_ns(const struct sim_stream *s)
{
    return sim_add_sat(sim_max(s->segments->first_sent_ns, s->answered_ns),
                       s->link->set->knobs.user_timeout_ns);
}

bool sim_sender_gives_up(const struct sim_world *world, const struct sim_stream *s)
{
    return s->segments && world->now_ns >= gives_up_at_ns(s);
}

void sim_sender_set_timer(struct sim_world *world, struct sim_stream *s,
                          enum sim_stream_timer timer, uint64_t when_ns)
{
    s->timer = timer;
    s->timer_ns = when_ns;
    if (when_ns < s->queued_ns) {
        s->queued_ns = when_ns;
        sim_world_push(world, when_ns, SIM_PEND_STREAM, s->from, s->to, 0);
    }
}

bool sim_sender_waits_for_reordered(const struct sim_stream *s)
{
    return s->timer == SIM_TIMER_REORDER && s->timer_ns != SIM_NEVER;
}

/* Set a timer after `timeout_ns`, but no later than the time at which the sender gives up, which
 * may be now. */
static void set_timeout(struct sim_world *world, struct sim_stream *s, enum sim_stream_timer timer,
                        uint64_t timeout_ns)
{
    const uint64_t when = sim_add_sat(world->now_ns, timeout_ns);
    const uint64_t end = sim_max(gives_up_at_ns(s), world->now_ns);
    sim_sender_set_timer(world, s, timer, when < end ? when : end);
}

/* Linux's timer wheel is the coarser the longer a timer runs, and always rounds up (calc_index() in
 * kernel/time/timer.c). So the seventh attempt comes after 13.3 s, not after 12.8 s. */
uint64_t sim_linux_timer_ns(uint64_t now_ns, uint64_t timeout_ns)
{
    const uint64_t whole_ns = (timeout_ns + JIFFY_NS - 1) / JIFFY_NS * JIFFY_NS;
    uint64_t step_ns = JIFFY_NS;
    while (whole_ns >= 63 * step_ns) {
        step_ns *= 8;
    }
    return whole_ns + step_ns - (now_ns + whole_ns) % step_ns;
}

void sim_sender_set_retransmission(struct sim_world *world, struct sim_stream *s)
{
    const uint64_t timeout_ns = sim_sender_timeout_ns(s);
    const bool like_linux = world->nodes[s->from].linux_tcp || world->nodes[s->to].linux_tcp;
    set_timeout(world, s, SIM_TIMER_RETRANSMIT,
                like_linux ? sim_linux_timer_ns(world->now_ns, timeout_ns) : timeout_ns);
}

/* A tail loss probe after two round trips, but no later than the retransmission timeout, which
 * began at `since_ns`: RFC 8985, 7.2. */
void sim_sender_set_probe(struct sim_world *world, struct sim_stream *s, uint64_t since_ns)
{
    if (!s->segments) {
        s->timer_ns = SIM_NEVER;
        return;
    }
    if (s->state != SIM_STREAM_OPEN) {
        sim_sender_set_retransmission(world, s);
        return;
    }
    const uint64_t probe =
        2 * s->rtt_ns + (s->packets_out == 1 ? SIM_STREAM_RTO_MIN_NS : SIM_STREAM_TIMER_MIN_NS);
    const uint64_t end = sim_add_sat(since_ns, sim_sender_timeout_ns(s));
    const uint64_t left = end > world->now_ns ? end - world->now_ns : 0;
    set_timeout(world, s, SIM_TIMER_PROBE, probe < left ? probe : left);
}
