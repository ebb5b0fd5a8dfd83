/* The service that clients get: outages and latencies, by group, by zone and by workload.
 *
 * Reads and writes are measured separately. But a client that does both cannot write while it waits
 * for a read, so a time in which such clients get no answer at all is an outage of both. */
#include "sim/base/histogram.h"
#include "sim/base/sort.h"
#include "sim/client/client_internal.h"
#include "sim/client/client_waits.h"

enum { WRITES, READS, ANY, KINDS };

struct tally {           /* Of writes, or of reads. */
    uint64_t unanswered; /* Numbers of operations. */
    uint64_t answered;
    uint64_t acked;
    uint64_t sent;
    uint64_t unstarted;
    bool asked;
    uint64_t outages; /* These three are set at the end of the run. */
    uint64_t outage_ns;
    uint64_t outage_max_ns;
    struct sim_histogram *latency; /* NULL until an operation succeeds. */
};

/* The operations that some clients send to a group. */
struct sim_wait {
    uint32_t group;
    struct sim_place clients;
    bool mixed;      /* One of these clients chooses between reads and writes at random. */
    uint64_t erased; /* Acknowledged writes when the group last lost all its data. */
    struct sim_waits waits[KINDS];
    struct tally tallies[ANY];
};

/* Order: groups, workloads, then the zones of each group. */
static struct sim_wait *wait_of(const struct sim_world *world, uint32_t group,
                                struct sim_place clients)
{
    size_t place = clients.index;
    if (clients.scope != SIM_OF_GROUP) {
        place += world->plan->group_count;
    }
    if (clients.scope == SIM_OF_ZONE) {
        place += world->wait_workloads + (size_t)group * world->wait_zones;
    }
    return &world->waits[place];
}

bool sim_client_service_init(struct sim_world *world)
{
    const struct sim_plan *plan = world->plan;
    world->wait_zones = sim_measures_scope(plan, SIM_OF_ZONE) ? plan->zone_count : 0;
    world->wait_workloads = sim_measures_scope(plan, SIM_OF_WORKLOAD) ? plan->workload_count : 0;
    const size_t count =
        plan->group_count * ((size_t)world->wait_zones + 1) + world->wait_workloads;
    world->waits = sim_world_alloc(world, count * sizeof *world->waits);
    world->wait_count = world->waits ? count : 0;
    return world->waits != NULL;
}

/* The place of a scope that counts an operation; its index is SIM_NOBODY if there is none. */
static inline struct sim_place place_of(const struct sim_world *world, struct sim_asker asker,
                                        enum sim_scope scope)
{
    const struct sim_plan_node *node = &world->plan->nodes[asker.node];
    if (scope == SIM_OF_GROUP) {
        return (struct sim_place){scope, asker.group};
    }
    if (scope == SIM_OF_ZONE) {
        return (struct sim_place){scope, world->wait_zones > 0 ? node->zone : SIM_NOBODY};
    }
    const bool measured =
        world->wait_workloads > 0 && !node->kind && node->group < SIM_MEASURED_WORKLOADS_MAX;
    return (struct sim_place){scope, measured ? node->group : SIM_NOBODY};
}

/* Collect the waits that count an operation, at most one for each scope; returns their number. */
static inline size_t waits_of(struct sim_world *world, struct sim_asker asker,
                              struct sim_wait *waits[SIM_SCOPE_COUNT])
{
    size_t count = 0;
#pragma GCC unroll 3
    for (enum sim_scope scope = SIM_OF_GROUP; scope < SIM_SCOPE_COUNT; scope++) {
        const struct sim_place place = place_of(world, asker, scope);
        if (place.index == SIM_NOBODY) {
            continue;
        }
        struct sim_wait *wait = wait_of(world, asker.group, place);
        wait->group = asker.group;
        wait->clients = place;
        waits[count++] = wait;
    }
    return count;
}

/* ---- Waiting ------------------------------------------------------------------------------ */

static struct sim_wait_clock clock_of(const struct sim_world *world)
{
    return (struct sim_wait_clock){
        world->now_ns, world->metrics.faults > 0 ? world->metrics.first_fault_ns : SIM_NEVER};
}

static SIM_RARE void add_outage(struct sim_world *world, const struct sim_wait *wait, uint32_t kind,
                                struct sim_span span)
{
    for (uint32_t k = WRITES; k < ANY; k++) {
        if (kind != k && !(kind == ANY && wait->mixed)) {
            continue;
        }
        if (!sim_arena_grow_cold(world->arena, &world->outages, &world->outage_capacity,
                                 world->outage_count + 1, sizeof *world->outages)) {
            world->out_of_memory = true;
            return;
        }
        struct sim_outage *outage = &world->outages[world->outage_count++];
        sim_arena_will_write(world->arena, outage, sizeof *outage);
        *outage = (struct sim_outage){span.from_ns, span.until_ns, wait->group, wait->clients,
                                      k == READS};
    }
}

static inline void note(struct sim_world *world, const struct sim_wait *wait, uint32_t kind,
                        struct sim_span span)
{
    if (SIM_UNLIKELY(span.from_ns < span.until_ns)) {
        add_outage(world, wait, kind, span);
    }
}

void sim_client_service_asked(struct sim_world *world, struct sim_asker asker,
                              struct sim_demand demand)
{
    struct sim_wait *waits[SIM_SCOPE_COUNT];
    const size_t wait_count = waits_of(world, asker, waits);
    const struct sim_wait_clock clock = clock_of(world);
    for (size_t i = 0; i < wait_count; i++) {
        struct sim_wait *wait = waits[i];
        wait->mixed |= demand.mixed;
        wait->tallies[asker.reads].asked = true;
        for (uint32_t kind = asker.reads; kind < KINDS; kind = kind == ANY ? KINDS : ANY) {
            note(world, wait, kind,
                 sim_waits_ask(&wait->waits[kind], clock, demand.count, demand.timeout_ns,
                               demand.first));
        }
    }
}

static void count_answer(struct sim_world *world, struct tally *tally, enum sim_ending ending,
                         uint64_t latency_ns)
{
    tally->answered++;
    tally->acked += ending == SIM_ENDED_OK;
    tally->sent += ending == SIM_ENDED_SENT;
    if (ending == SIM_ENDED_REJECTED) {
        return;
    }
    if (SIM_UNLIKELY(!tally->latency)) {
        tally->latency = sim_world_alloc(world, sizeof *tally->latency);
    }
    if (tally->latency) {
        sim_histogram_add(tally->latency, latency_ns);
    }
}

void sim_client_service_ended(struct sim_world *world, struct sim_asker asker,
                              enum sim_ending ending, uint64_t latency_ns, uint64_t response_ns)
{
    struct sim_wait *waits[SIM_SCOPE_COUNT];
    const size_t wait_count = waits_of(world, asker, waits);
    const struct sim_wait_clock clock = clock_of(world);
    const uint32_t kind = asker.reads;
    for (size_t i = 0; i < wait_count; i++) {
        struct sim_wait *wait = waits[i];
        if (ending == SIM_ENDED_UNANSWERED || ending == SIM_ENDED_FORGOTTEN) {
            wait->tallies[kind].unanswered += ending == SIM_ENDED_UNANSWERED;
            sim_waits_drop(&wait->waits[kind], clock, ending == SIM_ENDED_UNANSWERED);
            sim_waits_drop(&wait->waits[ANY], clock, ending == SIM_ENDED_UNANSWERED);
        } else {
            note(world, wait, kind, sim_waits_answer(&wait->waits[kind], clock, response_ns));
            note(world, wait, ANY, sim_waits_answer(&wait->waits[ANY], clock, response_ns));
            count_answer(world, &wait->tallies[kind], ending, latency_ns);
        }
    }
}

void sim_client_service_unstarted(struct sim_world *world, struct sim_asker asker, uint64_t count)
{
    struct sim_wait *waits[SIM_SCOPE_COUNT];
    const size_t wait_count = waits_of(world, asker, waits);
    for (size_t i = 0; i < wait_count; i++) {
        waits[i]->tallies[asker.reads].unstarted += count;
    }
}

uint64_t sim_client_service_overdue_ns(const struct sim_world *world, struct sim_asker asker,
                                       uint64_t timeout_ns)
{
    const struct sim_wait *wait = &world->waits[asker.group];
    return sim_add_sat(timeout_ns, sim_waits_usual_ns(&wait->waits[asker.reads]));
}

/* Identifies the clients of an outage, and what they waited for. */
static uint64_t owner_of(const struct sim_outage *o)
{
    return (uint64_t)o->group << 40 | (uint64_t)o->clients.scope << 36 |
           (uint64_t)o->clients.index << 1 | o->reads;
}

static int by_owner(const void *left, const void *right)
{
    const struct sim_outage *a = left;
    const struct sim_outage *b = right;
    const int order = sim_compare(owner_of(a), owner_of(b));
    return order ? order : sim_compare(a->from_ns, b->from_ns);
}

static int by_end(const void *left, const void *right)
{
    const struct sim_outage *a = left;
    const struct sim_outage *b = right;
    const int order = sim_compare(a->until_ns, b->until_ns);
    return order ? order : by_owner(a, b);
}

/* Join the outages of the same clients that overlap. */
static void join_outages(struct sim_world *world)
{
    struct sim_outage *outages = world->outages;
    size_t kept = 0;
    sim_arena_will_write(world->arena, outages, world->outage_count * sizeof *outages);
    sim_sort(outages, world->outage_count, sizeof *outages, by_owner);
    for (size_t i = 0; i < world->outage_count; i++) {
        if (kept > 0 && owner_of(&outages[kept - 1]) == owner_of(&outages[i]) &&
            outages[i].from_ns < outages[kept - 1].until_ns) {
            outages[kept - 1].until_ns = sim_max(outages[kept - 1].until_ns, outages[i].until_ns);
        } else {
            outages[kept++] = outages[i];
        }
    }
    world->outage_count = kept;
    sim_sort(outages, kept, sizeof *outages, by_end);
}

void sim_client_service_finish(struct sim_world *world)
{
    for (size_t i = 0; i < world->wait_count; i++) {
        struct sim_wait *wait = &world->waits[i];
        for (uint32_t kind = 0; kind < KINDS; kind++) {
            note(world, wait, kind, sim_waits_finish(&wait->waits[kind], clock_of(world)));
        }
    }
    if (world->outage_count > 0) {
        join_outages(world);
    }
    for (size_t i = 0; i < world->outage_count; i++) {
        const struct sim_outage *o = &world->outages[i];
        struct tally *tally = &wait_of(world, o->group, o->clients)->tallies[o->reads];
        tally->outages++;
        tally->outage_ns += o->until_ns - o->from_ns;
        tally->outage_max_ns = sim_max(tally->outage_max_ns, o->until_ns - o->from_ns);
    }
}

/* ---- What was measured --------------------------------------------------------------------- */

const struct sim_outage *sim_world_outages(const struct sim_world *world, size_t *count)
{
    *count = world->outage_count;
    return world->outages;
}

uint64_t sim_client_service_gap_ns(const struct sim_world *world, uint32_t group)
{
    const struct sim_wait *wait = &world->waits[group];
    const struct tally *tally = &wait->tallies[WRITES];
    const uint64_t gap_ns = sim_max(wait->waits[WRITES].longest_ns, tally->outage_max_ns);
    return (gap_ns > 0 || tally->answered > 0) && tally->sent <= tally->acked ? gap_ns
                                                                              : SIM_UNMEASURED;
}

void sim_client_service_wiped(struct sim_world *world, uint32_t group)
{
    const struct sim_plan_group *plan = &world->plan->groups[group];
    bool has_stored = false; /* Else the group may keep its data in another one. */
    for (uint32_t i = 0; i < plan->node_count; i++) {
        const struct sim_env *env = &world->nodes[plan->first_node + i];
        const bool stores = env->kind->objects || env->kind->stores_operations;
        if (env->up || !stores || sim_disk_used_bytes(env->disk) > 0) {
            return;
        }
        has_stored |= env->has_stored;
    }
    if (has_stored) {
        world->waits[group].erased = world->waits[group].tallies[WRITES].acked;
    }
}

uint64_t sim_client_service_erased(const struct sim_world *world, uint32_t group)
{
    return world->waits ? world->waits[group].erased : 0;
}

static bool is_producer(const struct sim_world *world, const struct sim_wait *wait)
{
    return sim_plan_group_kind(world->plan, wait->group)->generates_load;
}

/* The failures that the outages do not explain. A producer's record can fail long after it was
 * sent, so the time of its failure tells nothing. */
static uint64_t missed(const struct sim_world *world, const struct sim_wait *wait, uint32_t kind)
{
    return is_producer(world, wait) ? wait->tallies[kind].unanswered : wait->waits[kind].missed;
}

struct sim_unserved sim_world_unserved(const struct sim_world *world)
{
    struct sim_unserved unserved = {0};
    for (uint32_t group = 0; world->waits && group < world->plan->group_count; group++) {
        const struct sim_wait *wait = &world->waits[group];
        for (uint32_t kind = WRITES; kind < ANY; kind++) {
            unserved.unanswered += wait->tallies[kind].unanswered;
            unserved.unstarted += wait->tallies[kind].unstarted;
            unserved.outside_outages += missed(world, wait, kind);
        }
        unserved.first_answer_ns =
            sim_max(unserved.first_answer_ns, wait->waits[ANY].first_answer_ns);
    }
    return unserved;
}

/* A write that was never acknowledged has taken effect all the same if a read has seen it. */
static bool has_read_a_value(const struct sim_world *world, uint32_t group)
{
    for (size_t i = 0; i < world->history_count; i++) {
        const struct sim_history_row *row = &world->history[i];
        if (row->group == group && row->outcome == SIM_OUTCOME_OK && row->result != 0 &&
            sim_row_reads(world, row) && sim_row_is_measured(world, row)) {
            return true;
        }
    }
    return false;
}

enum sim_answers sim_world_answers(const struct sim_world *world, uint32_t group, bool reads)
{
    const struct sim_wait *wait = &world->waits[group];
    if (wait->tallies[reads].answered > 0) {
        return SIM_ANSWERED;
    }
    if (!wait->tallies[reads].asked) {
        return SIM_UNASKED;
    }
    return !reads && has_read_a_value(world, group) ? SIM_ANSWERED : SIM_UNANSWERED;
}

/* The waits of a place together. Outages are those of the group that did worst. */
struct totals {
    bool observed;
    uint64_t outage_max_ns;
    uint64_t outage_ns;
    uint64_t outages;
    uint64_t availability_ppm;
    uint64_t unanswered;
    uint64_t answered;
    uint64_t acked;
    struct sim_histogram latency;
};

/* The share of the time without an outage, times the share of the operations in that time that were
 * answered. Producers go on sending in an outage, so their failures may be in both shares, and the
 * lower one counts. */
static uint64_t availability_ppm(const struct sim_world *world, const struct sim_wait *wait,
                                 uint32_t kind)
{
    const struct tally *tally = &wait->tallies[kind];
    uint64_t observed_ns = wait->waits[wait->mixed ? ANY : kind].observed_ns;
    if (tally->answered == 0) {
        return 0;
    }
    observed_ns = sim_max(observed_ns, tally->outage_ns > 0 ? tally->outage_ns : 1);
    const uint64_t time_ppm = sim_muldiv64(SIM_PPM, observed_ns - tally->outage_ns, observed_ns);
    const uint64_t asked = tally->answered + missed(world, wait, kind);
    const uint64_t ppm =
        is_producer(world, wait) ? time_ppm : sim_muldiv64(time_ppm, tally->answered, asked);
    /* Operations that never started may be the backlog of an outage, which has counted already. */
    const uint64_t started_ppm = sim_muldiv64(SIM_PPM, tally->answered, asked + tally->unstarted);
    return ppm < started_ppm ? ppm : started_ppm;
}

static void add(const struct sim_world *world, struct totals *t, const struct sim_wait *wait,
                uint32_t kind)
{
    const struct tally *tally = &wait->tallies[kind];
    if (tally->latency) {
        sim_histogram_merge(&t->latency, tally->latency);
    }
    t->acked += tally->acked;
    /* Writes that ask for no acknowledgement can show a failure, but not that there was none. */
    if (tally->answered == tally->sent && tally->unanswered + tally->outages == 0) {
        return;
    }
    const uint64_t available_ppm = availability_ppm(world, wait, kind);
    if (!t->observed || available_ppm < t->availability_ppm) {
        t->availability_ppm = available_ppm;
    }
    t->observed = true;
    t->outage_max_ns = sim_max(t->outage_max_ns, tally->outage_max_ns);
    t->outage_ns = sim_max(t->outage_ns, tally->outage_ns);
    t->outages = sim_max(t->outages, tally->outages);
    t->unanswered += tally->unanswered + tally->unstarted;
    t->answered += tally->answered;
}

/* A place that is not measured separately has the waits of the next wider one. */
static bool counts_for(const struct sim_world *world, const struct sim_wait *wait,
                       struct sim_place place)
{
    if (place.scope == SIM_OF_WORKLOAD && world->wait_workloads == 0) {
        place = (struct sim_place){SIM_OF_GROUP, world->plan->workloads[place.index].target_group};
    } else if (place.scope == SIM_OF_RUN ||
               (place.scope == SIM_OF_ZONE && world->wait_zones == 0)) {
        place = (struct sim_place){SIM_OF_GROUP, wait->group};
    }
    return wait->clients.scope == place.scope && wait->clients.index == place.index;
}

static uint64_t quantile(const struct sim_histogram *latency, uint32_t ppm)
{
    return latency->total > 0 ? sim_histogram_quantile(latency, ppm) : SIM_UNMEASURED;
}

static uint64_t ratio(uint64_t dividend, uint64_t divisor)
{
    return divisor > 0 ? dividend / divisor : SIM_UNMEASURED;
}

static uint64_t if_observed(const struct totals *t, uint64_t value)
{
    return t->observed ? value : SIM_UNMEASURED;
}

#define MEASURES_OF(what, t)                                                                       \
    .what##_outage_max_ns = if_observed(t, (t)->outage_max_ns),                                    \
    .what##_outage_total_ns = if_observed(t, (t)->outage_ns),                                      \
    .what##_outages = if_observed(t, (t)->outages),                                                \
    .what##_availability_ppm = if_observed(t, (t)->availability_ppm),                              \
    .what##_success_ppm = ratio(SIM_PPM * (t)->answered, (t)->answered + (t)->unanswered),         \
    .what##_latency_mean_ns = ratio((t)->latency.sum, (t)->latency.total),                         \
    .what##_latency_p50_ns = quantile(&(t)->latency, 500000),                                      \
    .what##_latency_p99_ns = quantile(&(t)->latency, 990000)

void sim_client_service_measure(const struct sim_world *world, struct sim_place place,
                                struct sim_service *service)
{
    struct totals writes = {.observed = false};
    struct totals reads = {.observed = false};
    for (size_t i = 0; i < world->wait_count; i++) {
        const struct sim_wait *wait = &world->waits[i];
        if (counts_for(world, wait, place)) {
            add(world, &writes, wait, WRITES);
            add(world, &reads, wait, READS);
        }
    }
    *service = (struct sim_service){MEASURES_OF(write, &writes), MEASURES_OF(read, &reads),
                                    .acked = writes.acked};
    struct sim_histogram *both = &writes.latency;
    sim_histogram_merge(both, &reads.latency);
    service->latency_p50_ns = quantile(both, 500000);
    service->latency_p90_ns = quantile(both, 900000);
    service->latency_p99_ns = quantile(both, 990000);
    service->latency_p999_ns = quantile(both, 999000);
    service->latency_max_ns = quantile(both, SIM_PPM);
}
