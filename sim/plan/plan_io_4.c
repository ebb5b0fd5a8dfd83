/* Read plans of format 4, which release 0.1.0 wrote. Knobs that it lacks get their defaults. */
#include "sim/plan/checks.h"
#include "sim/plan/plan_io_internal.h"

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))

enum { FUNCTION_COUNT_4 = 6 };

/* The meaning of each bit in the format's three bit sets. */
static const uint8_t link_fields[] = {SIM_LINK_LATENCY, SIM_LINK_JITTER,        SIM_LINK_USE_BASE,
                                      SIM_LINK_LOSS,    SIM_LINK_BURST,         SIM_LINK_DUPLICATE,
                                      SIM_LINK_REORDER, SIM_LINK_CORRUPT,       SIM_LINK_RATE,
                                      SIM_LINK_QUEUE,   SIM_LINK_MTU,           SIM_LINK_TRANSPORT,
                                      SIM_LINK_PRICE,   SIM_LINK_AUTHENTICATED, SIM_LINK_ADVERSARY};
static const uint8_t disk_fields[] = {SIM_DISK_LATENCY,    SIM_DISK_RATE,        SIM_DISK_CAPACITY,
                                      SIM_DISK_SYNC_ERROR, SIM_DISK_WRITE_ERROR, SIM_DISK_LIE,
                                      SIM_DISK_SURVIVE,    SIM_DISK_TORN,        SIM_DISK_CORRUPT};
static const uint8_t checks[] = {SIM_CHECK_ELECTION_SAFETY,
                                 SIM_CHECK_ONE_VOTE_PER_TERM,
                                 SIM_CHECK_TERM_MONOTONIC,
                                 SIM_CHECK_LEADER_APPEND_ONLY,
                                 SIM_CHECK_LOG_MATCHING,
                                 SIM_CHECK_LEADER_COMPLETENESS,
                                 SIM_CHECK_STATE_MACHINE_SAFETY,
                                 SIM_CHECK_COMMIT_DURABLE_QUORUM,
                                 SIM_CHECK_COMMIT_OWN_TERM,
                                 SIM_CHECK_COMMIT_MONOTONIC,
                                 SIM_CHECK_MATCH_HONEST,
                                 SIM_CHECK_NEXT_AFTER_MATCH,
                                 SIM_CHECK_ACKED_DURABLE,
                                 SIM_CHECK_VOTE_UP_TO_DATE,
                                 SIM_CHECK_LOG_CONTINUITY,
                                 SIM_CHECK_EXACTLY_ONCE,
                                 SIM_CHECK_CRASH_FREE,
                                 SIM_CHECK_LIVENESS,
                                 SIM_CHECK_LEASE_SAFETY,
                                 SIM_CHECK_CONFIG_SAFETY,
                                 SIM_CHECK_SNAPSHOT_SAFETY,
                                 SIM_CHECK_DISRUPTION_FREE,
                                 SIM_CHECK_CONVERGENCE,
                                 SIM_CHECK_LINEARIZABLE,
                                 SIM_CHECK_STRICT_SERIALIZABLE,
                                 SIM_CHECK_STRONG_SESSION_SERIALIZABLE,
                                 SIM_CHECK_SERIALIZABLE,
                                 SIM_CHECK_SNAPSHOT_ISOLATION,
                                 SIM_CHECK_READ_COMMITTED,
                                 SIM_CHECK_SEQUENTIAL,
                                 SIM_CHECK_CAUSAL_CONVERGENCE,
                                 SIM_CHECK_CAUSAL_MEMORY,
                                 SIM_CHECK_CAUSAL,
                                 SIM_CHECK_PRAM,
                                 SIM_CHECK_READ_YOUR_WRITES,
                                 SIM_CHECK_MONOTONIC_READS,
                                 SIM_CHECK_MONOTONIC_WRITES,
                                 SIM_CHECK_WRITES_FOLLOW_READS};

static uint32_t read_fields(struct sim_codec *c, const uint8_t *meanings, size_t count)
{
    uint32_t stored = 0;
    uint32_t fields = 0;
    sim_codec_u32(c, &stored);
    for (size_t i = 0; i < count; i++) {
        fields |= (stored >> i & 1) << meanings[i];
    }
    if (stored >> count != 0) {
        sim_codec_fail(c, SIM_EINVAL);
    }
    return fields;
}

static void read_link(struct sim_codec *c, struct sim_link_change *change)
{
    struct sim_link_knobs *k = &change->knobs;
    sim_link_knobs_init(k);
    change->fields = read_fields(c, link_fields, COUNT_OF(link_fields));
    sim_io_dist(c, &k->latency);
    sim_io_dist(c, &k->jitter);
    sim_codec_u32(c, &k->use_base);
    sim_codec_u32(c, &k->loss_ppm);
    sim_codec_u32(c, &k->burst_enter_ppm);
    sim_codec_u32(c, &k->burst_leave_ppm);
    sim_codec_u32(c, &k->burst_loss_ppm);
    sim_codec_u32(c, &k->duplicate_ppm);
    sim_codec_u32(c, &k->reorder_ppm);
    sim_io_dist(c, &k->reorder_delay);
    sim_codec_u32(c, &k->corrupt_ppm);
    sim_codec_u64(c, &k->bytes_per_second);
    sim_codec_u64(c, &k->queue_bytes);
    sim_codec_u32(c, &k->queue_policy);
    sim_codec_u32(c, &k->mtu_bytes);
    sim_codec_u32(c, &k->transport);
    sim_codec_u64(c, &k->price_nano_per_gb);
    sim_codec_u32(c, &k->authenticated);
    sim_codec_u32(c, &k->eavesdrop);
    sim_codec_u32(c, &k->tamper_ppm);
    sim_codec_u32(c, &k->forge_ppm);
    sim_codec_u32(c, &k->replay_ppm);
}

static void read_disk(struct sim_codec *c, struct sim_disk_knobs *k)
{
    sim_io_dist(c, &k->sync_latency);
    sim_codec_u64(c, &k->bytes_per_second);
    sim_codec_u64(c, &k->capacity_bytes);
    sim_codec_u32(c, &k->sync_error_ppm);
    sim_codec_u32(c, &k->write_error_ppm);
    sim_codec_u32(c, &k->lie_ppm);
    sim_codec_u32(c, &k->survive_ppm);
    sim_codec_bool(c, &k->survive_any);
    sim_codec_u32(c, &k->torn_ppm);
    sim_codec_u32(c, &k->corrupt_ppm);
}

static void read_host(struct sim_codec *c, struct sim_host_knobs *k)
{
    int64_t drift = 0;
    sim_host_knobs_init(k);
    sim_codec_u64(c, &k->cpu.message_ns);
    sim_codec_u64(c, &k->cpu.byte_ps);
    sim_codec_u64(c, &k->cpu.send_ns);
    sim_codec_u32(c, &k->cpu.speed_ppm);
    sim_codec_u32(c, &k->cpu.backlog_messages);
    sim_codec_i64(c, &k->clock.offset_ns);
    sim_codec_i64(c, &drift);
    if (drift < INT32_MIN || drift > INT32_MAX) {
        sim_codec_fail(c, SIM_EINVAL);
    } else {
        k->clock.drift_ppb = (int32_t)drift;
    }
    sim_codec_u64(c, &k->clock.sync_interval_ns);
    sim_io_dist(c, &k->clock.sync_error);
    sim_codec_u64(c, &k->clock.error_bound_ns);
    sim_codec_u32(c, &k->clock.assumed_drift_ppb);
    sim_codec_bool(c, &k->clock.smear);
    read_disk(c, &k->disk);
    sim_codec_u64(c, &k->egress_bytes_per_second);
    sim_codec_u64(c, &k->egress_queue_bytes);
    sim_codec_u64(c, &k->dns_ttl_ns);
}

static void read_workload(struct sim_codec *c, struct sim_workload *w)
{
    sim_knobs_init(sim_client_table, w);
    sim_codec_name(c, w->name);
    sim_codec_u32(c, &w->first_client);
    sim_codec_u32(c, &w->client_count);
    sim_codec_u32(c, &w->target_group);
    sim_codec_bool(c, &w->open_loop);
    sim_io_dist(c, &w->interval);
    for (uint32_t i = 0; i < FUNCTION_COUNT_4; i++) {
        sim_codec_u32(c, &w->weight[i]);
    }
    sim_codec_u32(c, &w->key_count);
    sim_codec_u32(c, &w->txn_parts);
    for (uint32_t i = 0; i < SIM_TXN_FUNCTION_COUNT; i++) {
        sim_codec_u32(c, &w->txn_weight[i]);
    }
    sim_codec_u64(c, &w->timeout_ns);
    sim_codec_u32(c, &w->attempts);
    sim_io_dist(c, &w->backoff);
    sim_codec_bool(c, &w->follow_leader);
    sim_codec_bool(c, &w->stick);
    sim_codec_u64(c, &w->start_ns);
    sim_codec_u64(c, &w->stop_ns);
    sim_codec_u64(c, &w->operations);
    sim_codec_bool(c, &w->scripted);
}

static void read_fault_arguments(struct sim_codec *c, struct sim_fault *f)
{
    sim_codec_u32(c, &f->shape);
    sim_codec_bool(c, &f->one_way);
    read_link(c, &f->link);
    f->disk.fields = read_fields(c, disk_fields, COUNT_OF(disk_fields));
    read_disk(c, &f->disk.knobs);
    sim_codec_u32(c, &f->speed_ppm);
    sim_codec_i64(c, &f->amount);
    sim_codec_u32(c, &f->index);
    sim_codec_i64(c, &f->value.low);
    sim_codec_i64(c, &f->value.high);
    sim_codec_u32(c, &f->administrator);
    if (f->kind == SIM_FAULT_SCALE) {
        f->step_ns = (uint64_t)f->value.low;
    }
    if (f->kind == SIM_FAULT_CLOCK_SYNC) {
        f->index = true;
    }
}

static void read_swarm(struct sim_codec *c, struct sim_swarm_rule *r)
{
    sim_knobs_init(sim_swarm_table, r);
    sim_codec_u32(c, &r->family);
    sim_codec_u32(c, &r->off_ppm);
    sim_io_dist(c, &r->interval);
    sim_io_dist(c, &r->length);
    sim_codec_u64(c, &r->length_min_ns);
    sim_codec_u32(c, &r->group);
    sim_codec_u32(c, &r->strength_ppm);
    sim_io_dist(c, &r->amount);
    sim_codec_u32(c, &r->index);
    sim_codec_bool(c, &r->crash_majority);
}

/* The format does not store whose fact a condition waits for: it is the first selected node's. */
static void find_kind_of_fact(const struct sim_plan *plan, struct sim_condition *when)
{
    for (uint32_t node = 0; !when->kind && node < plan->node_count; node++) {
        if (sim_selection_may_hold(plan, &when->nodes, node)) {
            when->kind = plan->nodes[node].kind;
        }
    }
}

/* Conditions and checks refer to the nodes, so they are completed once the rest is known to be
 * sound. */
static void complete(struct sim_codec *c, struct sim_plan *plan, uint64_t checks_on)
{
    const uint32_t fault_count = plan->fault_count;
    plan->fault_count = 0;
    const bool sound = !sim_plan_problem(plan) && checks_on >> COUNT_OF(checks) == 0;
    plan->fault_count = fault_count;
    if (!sound) {
        sim_codec_fail(c, SIM_EINVAL);
        return;
    }
    for (uint32_t i = 0; i < fault_count; i++) {
        if (plan->faults[i].when.present) {
            find_kind_of_fact(plan, &plan->faults[i].when);
        }
    }
    for (size_t i = 0; i < COUNT_OF(checks); i++) {
        if ((checks_on >> i & 1) && !sim_plan_add_checks(plan, checks[i])) {
            sim_codec_fail(c, SIM_ENOMEM);
        }
    }
}

void sim_io_read_format_4(struct sim_codec *c, struct sim_plan *plan)
{
    static const struct sim_io_format format = {
        read_host, read_workload, read_link, read_fault_arguments, read_swarm, .is_old = true};
    uint64_t checks_on = 0;
    sim_io_sizes(c, plan);
    sim_codec_u64(c, &checks_on);
    sim_io_arrays(c, plan, &format);
    if (c->status == SIM_OK) {
        complete(c, plan, checks_on);
    }
}
