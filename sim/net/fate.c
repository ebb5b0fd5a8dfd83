/* What chance does to a message: its fate, decided when it is sent.
 *
 * Every link has a stream of its own, of which each message uses exactly four outputs,
 * whatever the knobs are:
 *
 *     output 4n      lost?                    4n + 2 and 4n + 3   how late
 *     output 4n + 1  does a burst begin or end?
 *
 * Rare effects (duplicates, reordering, corruption, an adversary, jitter, mixtures) are drawn from
 * a stream of the message's own, derived from (seed, link, ordinal), in a fixed order. So neither a
 * knob nor the fate of one message changes the fate of another. */
#include "sim/base/sort.h"
#include "sim/net/stream.h"

/* A draw in parts per million. */
static uint32_t ppm_of(uint32_t output)
{
    return (uint32_t)(((uint64_t)output * SIM_PPM) >> 32);
}

/* Mostly the chance is 0, and the compiler leaves out how the output is made. */
static bool is_hit(uint32_t output, uint32_t chance_ppm)
{
    return SIM_UNLIKELY(chance_ppm > 0) && ppm_of(output) < chance_ppm;
}

/* The chance of loss now; moves a Gilbert-Elliott link between its states. */
static uint32_t loss_ppm_now(struct sim_link *link, const struct sim_link_knobs *knobs,
                             uint32_t output)
{
    if (knobs->burst_enter_ppm == 0) {
        link->bad_state = false;
        return knobs->loss_ppm;
    }
    const uint32_t change = link->bad_state ? knobs->burst_leave_ppm : knobs->burst_enter_ppm;
    if (ppm_of(output) < change) {
        link->bad_state = !link->bad_state;
    }
    return link->bad_state ? knobs->burst_loss_ppm : knobs->loss_ppm;
}

/* Bursts are shorter than timeouts, so after one the state has its stationary distribution. */
static void redraw_state(struct sim_link *link, uint32_t output)
{
    const uint64_t enter = link->set->knobs.burst_enter_ppm;
    if (enter) {
        link->bad_state =
            ppm_of(output) < enter * SIM_PPM / (enter + link->set->knobs.burst_leave_ppm);
    }
}

static void rare_fates(struct sim_world *world, const struct sim_link *link,
                       const struct sim_link_knobs *knobs, bool stream, uint64_t u1,
                       struct sim_fate *fate)
{
    struct sim_rng own;
    sim_rng_derive_hashed(&own, world->seed, sim_mix64(link->fate_key + link->ordinal));
    const uint64_t u2 = sim_rng_u64(&own);
    const uint64_t jitter_u1 = sim_rng_u64(&own);
    const uint64_t jitter_u2 = sim_rng_u64(&own);
    uint64_t base = 0;
    if (knobs->use_base) {
        base = sim_muldiv64(link->base_ns, sim_dist_sample(&knobs->jitter, jitter_u1, jitter_u2),
                            SIM_PPM);
    }
    fate->delay_ns = base + sim_dist_sample(&knobs->latency, u1, u2);
    if (!link->set->rare && !link->overridden) {
        return; /* The other draws would have no effect. */
    }

    const bool duplicated = sim_rng_chance(&own, knobs->duplicate_ppm);
    const uint64_t copy_u1 = sim_rng_u64(&own);
    const uint64_t copy_u2 = sim_rng_u64(&own);
    const bool reordered = sim_rng_chance(&own, knobs->reorder_ppm);
    const uint64_t hold_u1 = sim_rng_u64(&own);
    const uint64_t hold_u2 = sim_rng_u64(&own);
    const bool corrupted = sim_rng_chance(&own, knobs->corrupt_ppm);
    const bool tampered = sim_rng_chance(&own, knobs->tamper_ppm);
    fate->forge = sim_rng_chance(&own, knobs->forge_ppm);
    fate->replay = sim_rng_chance(&own, knobs->replay_ppm);
    fate->noise = sim_rng_u64(&own);
    fate->red_ppm = ppm_of(sim_rng_u32(&own));
    /* A stream's receiver discards duplicates and restores the order of segments. */
    if (duplicated && !stream) {
        fate->flags |= SIM_FATE_DUPLICATED;
        fate->copy_delay_ns = base + sim_dist_sample(&knobs->latency, copy_u1, copy_u2);
    }
    if (reordered && !stream) {
        fate->flags |= SIM_FATE_REORDERED;
        fate->delay_ns += sim_dist_sample(&knobs->reorder_delay, hold_u1, hold_u2);
    }
    fate->flags |= corrupted ? SIM_FATE_CORRUPTED : 0;
    fate->flags |= tampered ? SIM_FATE_TAMPERED : 0;
}

/* ---- Overrides ---------------------------------------------------------------------------- */

/* Order overrides by the message that they name. */
static int compare_overrides(const struct sim_fate_override *a, const struct sim_fate_override *b)
{
    const uint64_t left[] = {a->from, a->to, a->message_kind, a->ordinal};
    const uint64_t right[] = {b->from, b->to, b->message_kind, b->ordinal};
    for (size_t i = 0; i < sizeof left / sizeof *left; i++) {
        if (left[i] != right[i]) {
            return left[i] < right[i] ? -1 : 1;
        }
    }
    return 0;
}

static int compare_places(const void *left, const void *right)
{
    const struct sim_fate_override *const *a = left;
    const struct sim_fate_override *const *b = right;
    const int order = compare_overrides(*a, *b);
    return order ? order : (*a > *b) - (*a < *b); /* Then as in the plan, which is one array. */
}

enum sim_status sim_fate_init(struct sim_world *world)
{
    const struct sim_plan *plan = world->plan;
    if (plan->fate_count == 0) {
        return SIM_OK;
    }
    world->fates = sim_world_alloc(world, plan->fate_count * sizeof *world->fates);
    for (uint32_t i = 0; world->fates && i < plan->fate_count; i++) {
        world->fates[i] = &plan->fates[i];
    }
    world->fates_applied = sim_world_alloc(world, plan->fate_count * sizeof *world->fates_applied);
    if (!world->fates || !world->fates_applied) {
        return SIM_ENOMEM;
    }
    sim_sort(world->fates, plan->fate_count, sizeof *world->fates, compare_places);
    return SIM_OK;
}

/* Lower bound: the index of the first override that is not less than `name`. */
static uint32_t find_override(const struct sim_world *world, const struct sim_fate_override *name)
{
    uint32_t low = 0;
    uint32_t high = world->plan->fate_count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (compare_overrides(world->fates[middle], name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

bool sim_fate_is_overridden(const struct sim_world *world, uint32_t from, uint32_t to)
{
    const uint32_t place =
        find_override(world, &(struct sim_fate_override){.from = from, .to = to});
    return place < world->plan->fate_count && world->fates[place]->from == from &&
           world->fates[place]->to == to;
}

bool sim_world_fate_applied(const struct sim_world *world, uint32_t fate)
{
    return world->fates_applied[fate];
}

static void apply_override(const struct sim_fate_override *o, bool stream, struct sim_fate *fate)
{
    switch ((enum sim_fate_action)o->action) {
    case SIM_ACT_DROP: /* A stream sends it again. */
        fate->flags = SIM_FATE_LOST;
        break;
    case SIM_ACT_DELAY:
        fate->flags = 0;
        fate->delay_ns = o->delay_ns;
        fate->held = true;
        break;
    case SIM_ACT_DUPLICATE:
        fate->flags = stream ? 0 : SIM_FATE_DUPLICATED;
        fate->copy_delay_ns = o->delay_ns ? o->delay_ns : fate->delay_ns;
        break;
    case SIM_ACT_CORRUPT:
        fate->flags = SIM_FATE_CORRUPTED;
        break;
    case SIM_ACT_DELIVER:
        fate->flags = 0;
        break;
    }
}

/* The ordinal of a message among those of its kind on the link; 0, which no override has, without
 * memory. */
static uint64_t next_ordinal(struct sim_world *world, struct sim_link *link, uint32_t kind)
{
    for (size_t i = 0; i < link->kind_count; i++) {
        if (link->kind_ordinals[i].kind == kind) {
            return ++link->kind_ordinals[i].ordinal;
        }
    }
    if (!sim_arena_grow(world->arena, &link->kind_ordinals, &link->kind_capacity,
                        link->kind_count + 1, sizeof *link->kind_ordinals)) {
        world->out_of_memory = true;
        return 0;
    }
    link->kind_ordinals[link->kind_count++] = (struct sim_kind_ordinal){kind, 1};
    return 1;
}

/* "Drop the 3rd append_entries from n1 to n2": what people and `shrink` write. */
static void override_fate(struct sim_world *world, struct sim_link *link, uint32_t from,
                          uint32_t to, uint32_t kind, bool stream, struct sim_fate *fate)
{
    const uint64_t nth = next_ordinal(world, link, kind);
    const struct sim_fate_override names[] = {
        {.from = from, .to = to, .message_kind = kind, .ordinal = nth},
        {.from = from, .to = to, .message_kind = SIM_NOBODY, .ordinal = link->ordinal}};
    uint32_t places[] = {find_override(world, &names[0]), find_override(world, &names[1])};
    for (;;) { /* In the order of the plan. */
        const struct sim_fate_override *next = NULL;
        uint32_t which = 0;
        for (uint32_t i = 0; i < 2; i++) {
            const struct sim_fate_override *o =
                places[i] < world->plan->fate_count ? world->fates[places[i]] : NULL;
            if (o && compare_overrides(o, &names[i]) == 0 && (!next || o < next)) {
                next = o;
                which = i;
            }
        }
        if (!next) {
            return;
        }
        apply_override(next, stream, fate);
        world->fates_applied[next - world->plan->fates] = true;
        places[which]++;
    }
}

/* ---- Delays ------------------------------------------------------------------------------- */

/* On a link whose knobs are plain: without jitter, and not from a mixture. */
static uint64_t plain_delay_ns(const struct sim_link *link, uint64_t u1)
{
    const struct sim_link_knobs *knobs = &link->set->knobs;
    return (knobs->use_base ? link->base_ns : 0) + sim_dist_sample(&knobs->latency, u1, 0);
}

/* On a link whose knobs are certain: nothing needs to be drawn. */
static uint64_t certain_delay_ns(struct sim_link *link)
{
    link->bad_state = false;
    return plain_delay_ns(link, 0);
}

/* One way; always eight outputs. */
static uint64_t delay_of(const struct sim_link *link, struct sim_rng *rng)
{
    const struct sim_link_knobs *knobs = &link->set->knobs;
    const uint64_t u1 = sim_rng_u64(rng);
    if (SIM_LIKELY(link->set->plain)) {
        sim_rng_skip(rng, 6);
        return plain_delay_ns(link, u1);
    }
    const uint64_t u2 = sim_rng_u64(rng);
    const uint64_t jitter_u1 = sim_rng_u64(rng);
    const uint64_t jitter_u2 = sim_rng_u64(rng);
    const uint64_t ratio_ppm = sim_dist_sample(&knobs->jitter, jitter_u1, jitter_u2);
    return (knobs->use_base ? sim_muldiv64(link->base_ns, ratio_ppm, SIM_PPM) : 0) +
           sim_dist_sample(&knobs->latency, u1, u2);
}

/* ---- The next message ---------------------------------------------------------------------- */

static void draw_fate(struct sim_world *world, struct sim_link *link, bool stream,
                      struct sim_fate *fate)
{
    const struct sim_link_knobs *knobs = &link->set->knobs;
    const uint32_t loss_output = sim_rng_u32(&link->rng);
    const uint32_t burst_output = sim_rng_u32(&link->rng);
    const uint64_t u1 = sim_rng_u64(&link->rng);
    if (SIM_LIKELY(link->set->plain)) {
        fate->delay_ns = plain_delay_ns(link, u1);
    } else {
        rare_fates(world, link, knobs, stream, u1, fate);
    }
    if (SIM_UNLIKELY(world->packet == SIM_PACKET_RESENT) && link->last_arrival_ns < world->now_ns) {
        redraw_state(link, (uint32_t)sim_mix64(u1));
    }
    const uint32_t loss_ppm = loss_ppm_now(link, knobs, burst_output);
    if (is_hit(loss_output, loss_ppm)) {
        fate->flags |= SIM_FATE_LOST;
    }
}

void sim_fate_next(struct sim_world *world, struct sim_link *link, uint32_t from, uint32_t to,
                   uint32_t kind, bool stream, struct sim_fate *fate)
{
    link->ordinal++;
    *fate = (struct sim_fate){.flags = 0};
    if (SIM_LIKELY(link->set->certain)) {
        sim_rng_skip(&link->rng, SIM_FATE_OUTPUTS);
        fate->delay_ns = certain_delay_ns(link);
    } else {
        draw_fate(world, link, stream, fate);
    }
    if (SIM_UNLIKELY(link->overridden)) {
        override_fate(world, link, from, to, kind, stream, fate);
    }
}

/* ---- Other packets of a stream ------------------------------------------------------------ */

static bool is_lost(struct sim_link *link, bool after_pause, struct sim_rng *rng)
{
    const struct sim_link_knobs *knobs = &link->set->knobs;
    const uint32_t burst_output = sim_rng_u32(rng);
    const uint32_t loss_output = sim_rng_u32(rng);
    const uint32_t state_output = sim_rng_u32(rng);
    if (after_pause) {
        redraw_state(link, state_output);
    }
    return is_hit(loss_output, loss_ppm_now(link, knobs, burst_output));
}

uint64_t sim_fate_ack_delay_ns(const struct sim_world *world, struct sim_link *link)
{
    struct sim_rng own;
    sim_rng_derive_hashed(&own, world->seed, sim_mix64(link->fate_key - ++link->acks));
    return is_lost(link, false, &own) ? SIM_NEVER : delay_of(link, &own);
}

uint64_t sim_fate_round_trip_ns(const struct sim_world *world, const struct sim_link *link,
                                const struct sim_link *back, uint64_t name)
{
    struct sim_rng own;
    sim_rng_derive_hashed(&own, world->seed, sim_mix64(~link->fate_key ^ name));
    const uint64_t there_ns = delay_of(link, &own);
    return there_ns + delay_of(back, &own);
}

void sim_fate_journey(struct sim_world *world, struct sim_link *link, struct sim_link *back,
                      uint64_t name, bool after_pause, struct sim_journey *journey)
{
    if (link->set->certain && back->set->certain) {
        *journey = (struct sim_journey){.delay_ns = certain_delay_ns(link),
                                        .ack_delay_ns = certain_delay_ns(back)};
        return;
    }
    struct sim_rng own;
    sim_rng_derive_hashed(&own, world->seed, sim_mix64(~link->fate_key ^ name));
    journey->lost = is_lost(link, after_pause, &own);
    journey->delay_ns = delay_of(link, &own);
    journey->ack_lost = is_lost(back, after_pause, &own);
    journey->ack_delay_ns = delay_of(back, &own);
    journey->red_ppm = ppm_of(sim_rng_u32(&own));
}

void sim_fate_flip(uint8_t *data, uint32_t size_bytes, uint64_t noise)
{
    if (size_bytes > 0) {
        const uint64_t bit = noise % ((uint64_t)size_bytes * 8);
        data[bit / 8] ^= (uint8_t)(1u << (bit % 8));
    }
}
