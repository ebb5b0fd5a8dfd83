/* Availability as clients see it: times in which none of the waiting clients was answered, by group
 * and by the clients' zone.
 *
 * A wait for writes begins when a client of the group begins one, and ends when any is answered; if
 * other writes are open then, the next wait begins at once. An operation that fails without an
 * answer does not end the wait, but a cas that found another value does. Reads are measured
 * separately.
 *
 * Waits long enough to be an outage on any network are listed. At the end of the run the median
 * latency decides which of them are outages. */
#include "sim/client/client_internal.h"

#define NOTED_NS (100 * SIM_MS)
#define MEDIANS 5

struct sim_wait {
    uint64_t since_ns;  /* SIM_NEVER: no client waits. */
    uint64_t failed_ns; /* When an operation last failed without an answer. */
    uint64_t longest_ns;
    uint64_t acked; /* Operations that were answered ok. */
    uint64_t open;
};

/* Order: by group; all its clients, then those of each zone; writes, then reads. */
static struct sim_wait *wait_of(const struct sim_world *world, uint32_t group, uint32_t zone,
                                bool reads)
{
    const size_t place = zone == SIM_NOBODY ? 0 : zone + (size_t)1;
    return &world->waits[2 * (group * ((size_t)world->wait_zones + 1) + place) + reads];
}

bool sim_client_service_init(struct sim_world *world)
{
    world->wait_zones = sim_measures_zones(world->plan) ? world->plan->zone_count : 0;
    const size_t count = 2 * (size_t)world->plan->group_count * ((size_t)world->wait_zones + 1);
    world->waits = sim_world_alloc(world, count * sizeof *world->waits);
    for (size_t i = 0; world->waits && i < count; i++) {
        world->waits[i].since_ns = SIM_NEVER;
    }
    return world->waits != NULL;
}

/* ---- Waiting ------------------------------------------------------------------------------ */

static SIM_RARE void note(struct sim_world *world, const struct sim_outage *outage)
{
    if (!sim_arena_grow_cold(world->arena, &world->outages, &world->outage_capacity,
                             world->outage_count + 1, sizeof *world->outages)) {
        world->out_of_memory = true;
        return;
    }
    struct sim_outage *place = &world->outages[world->outage_count++];
    sim_arena_will_write(world->arena, place, sizeof *place);
    *place = *outage;
}

static void end_wait(struct sim_world *world, uint32_t group, uint32_t zone, bool reads,
                     uint64_t until_ns)
{
    struct sim_wait *wait = wait_of(world, group, zone, reads);
    if (wait->since_ns >= until_ns) {
        return;
    }
    const uint64_t length_ns = until_ns - wait->since_ns;
    wait->longest_ns = length_ns > wait->longest_ns ? length_ns : wait->longest_ns;
    if (SIM_UNLIKELY(length_ns >= NOTED_NS)) {
        note(world, &(struct sim_outage){wait->since_ns, until_ns, group, zone, reads});
    }
}

static void asked(struct sim_wait *wait, uint64_t count, uint64_t now_ns)
{
    wait->open += count;
    wait->since_ns = now_ns < wait->since_ns ? now_ns : wait->since_ns;
}

void sim_client_service_asked(struct sim_world *world, const struct sim_history_row *row)
{
    const bool reads = sim_row_reads(world, row);
    asked(wait_of(world, row->group, SIM_NOBODY, reads), 1, world->now_ns);
    if (world->wait_zones > 0) {
        const uint32_t zone = world->plan->nodes[row->operation.client].zone;
        asked(wait_of(world, row->group, zone, reads), 1, world->now_ns);
    }
}

static void ended(struct sim_world *world, uint32_t group, uint32_t zone, bool reads,
                  uint64_t count, bool answered, bool acked)
{
    struct sim_wait *wait = wait_of(world, group, zone, reads);
    wait->open -= count;
    if (!answered) {
        wait->failed_ns = world->now_ns;
        return;
    }
    end_wait(world, group, zone, reads, world->now_ns);
    wait->acked += acked;
    wait->since_ns = wait->open > 0 ? world->now_ns : SIM_NEVER;
}

void sim_client_service_ended(struct sim_world *world, const struct sim_history_row *row,
                              bool answered)
{
    const bool reads = sim_row_reads(world, row);
    const bool acked = row->outcome == SIM_OUTCOME_OK;
    ended(world, row->group, SIM_NOBODY, reads, 1, answered, acked);
    if (world->wait_zones > 0) {
        ended(world, row->group, world->plan->nodes[row->operation.client].zone, reads, 1, answered,
              acked);
    }
}

void sim_client_service_load_asked(struct sim_env *env, uint64_t count)
{
    const struct sim_world *world = env->world;
    asked(wait_of(world, env->plan->group, SIM_NOBODY, false), count, world->now_ns);
    if (world->wait_zones > 0) {
        asked(wait_of(world, env->plan->group, env->plan->zone, false), count, world->now_ns);
    }
}

void sim_client_service_load_ended(struct sim_env *env, uint64_t count, bool answered, bool acked)
{
    struct sim_world *world = env->world;
    const struct sim_wait *wait = wait_of(world, env->plan->group, SIM_NOBODY, false);
    ended(world, env->plan->group, SIM_NOBODY, false, count, answered, acked);
    if (world->wait_zones > 0) {
        ended(world, env->plan->group, env->plan->zone, false, count, answered, acked);
    }
    if (wait->longest_ns > world->metrics.longest_gap_ns) {
        world->metrics.longest_gap_ns = wait->longest_ns;
    }
}

/* Waiting before a group has its first leader does not count. */
void sim_client_service_begins(struct sim_world *world, uint32_t group)
{
    for (uint32_t i = 0; world->waits && i < 2 * (world->wait_zones + 1); i++) {
        struct sim_wait *wait = wait_of(world, group, SIM_NOBODY, false) + i;
        wait->since_ns = wait->since_ns < world->now_ns ? world->now_ns : wait->since_ns;
    }
}

/* In the last phase clients send no requests, so no wait is open at the end. */
void sim_client_service_finish(struct sim_world *world)
{
    for (uint32_t i = 0; i < 2 * world->plan->group_count && world->phase < 2; i++) {
        for (uint32_t z = 0; z <= world->wait_zones; z++) {
            const uint32_t zone = z == 0 ? SIM_NOBODY : z - 1;
            const struct sim_wait *wait = wait_of(world, i / 2, zone, i % 2);
            end_wait(world, i / 2, zone, i % 2, wait->open > 0 ? world->now_ns : wait->failed_ns);
        }
    }
}

/* ---- What was measured --------------------------------------------------------------------- */

const struct sim_outage *sim_world_outages(const struct sim_world *world, size_t *count)
{
    *count = world->outage_count;
    return world->outages;
}

uint64_t sim_world_outage_min_ns(const struct sim_world *world)
{
    const uint64_t median_ns = sim_histogram_quantile(&world->latency, SIM_PPM / 2);
    return median_ns > NOTED_NS / MEDIANS ? MEDIANS * median_ns : NOTED_NS;
}

struct totals {
    uint64_t longest_ns;
    uint64_t total_ns;
    uint64_t count;
    uint64_t available_ppm;
};

static struct totals totals_of(const struct sim_world *world, uint32_t group, uint32_t zone,
                               bool reads)
{
    struct totals t = {.longest_ns = wait_of(world, group, zone, reads)->longest_ns};
    const uint64_t min_ns = t.longest_ns >= NOTED_NS ? sim_world_outage_min_ns(world) : SIM_NEVER;
    for (size_t i = 0; min_ns != SIM_NEVER && i < world->outage_count; i++) {
        const struct sim_outage *o = &world->outages[i];
        if (o->group == group && o->zone == zone && o->reads == reads &&
            o->until_ns - o->from_ns >= min_ns) {
            t.total_ns += o->until_ns - o->from_ns;
            t.count++;
        }
    }
    const uint64_t begin_ns = sim_leadership_begin_ns(world, group);
    const uint64_t length_ns = world->now_ns > begin_ns ? world->now_ns - begin_ns : 1;
    t.available_ppm = SIM_PPM - sim_muldiv64(SIM_PPM, t.total_ns, length_ns);
    return t;
}

/* Of several groups, report the worst. */
static void add(struct totals *worst, const struct totals *t)
{
    worst->longest_ns = t->longest_ns > worst->longest_ns ? t->longest_ns : worst->longest_ns;
    worst->total_ns = t->total_ns > worst->total_ns ? t->total_ns : worst->total_ns;
    worst->count = t->count > worst->count ? t->count : worst->count;
    worst->available_ppm =
        t->available_ppm < worst->available_ppm ? t->available_ppm : worst->available_ppm;
}

void sim_client_service_measure(const struct sim_world *world, uint32_t group, uint32_t zone,
                                struct sim_service *service)
{
    zone = world->wait_zones > 0 ? zone : SIM_NOBODY; /* All clients are in one zone. */
    struct totals worst[2] = {{.available_ppm = SIM_PPM}, {.available_ppm = SIM_PPM}};
    *service = (struct sim_service){.acked = 0};
    for (uint32_t g = 0; world->waits && g < world->plan->group_count; g++) {
        for (int reads = 0; reads < 2 && (group == SIM_NOBODY || g == group); reads++) {
            const struct totals t = totals_of(world, g, zone, reads);
            add(&worst[reads], &t);
            service->acked += reads ? 0 : wait_of(world, g, zone, reads)->acked;
        }
    }
    service->write_outage_max_ns = worst[0].longest_ns;
    service->write_outage_total_ns = worst[0].total_ns;
    service->write_outages = worst[0].count;
    service->write_availability_ppm = worst[0].available_ppm;
    service->read_outage_max_ns = worst[1].longest_ns;
    service->read_outage_total_ns = worst[1].total_ns;
    service->read_outages = worst[1].count;
    service->read_availability_ppm = worst[1].available_ppm;
}
