/* Runs the stage of a runbook, and inspects the brokers after each phase. */
#include <stdlib.h>

#include "cli/kafka/plan/stage.h"
#include "nodes/kafka/apps/apps.h"
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/observation.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/sort.h"

struct acked { /* A batch. */
    uint32_t partition;
    int32_t epoch;
    int64_t offset;
    uint32_t count; /* 0 once it is counted as lost. */
};

struct partition {                      /* Of the run. */
    const struct kafka_replica *leader; /* When it was last observed; NULL: none. */
    kafka_set hosts;                    /* The brokers that have had a replica. */
    int64_t ends[KAFKA_BROKERS_MAX];    /* Of each one's log, when it was last seen. */
    enum cluster_service best;          /* Since just before the first step. */
};

struct watch {
    const struct cluster *cluster;
    struct cluster predicted; /* It knows what the loss of controllers adds to the run. */
    struct stage stage;
    struct sim_world *world;
    struct acked *acked;
    uint32_t acked_count;
    struct partition *partitions;
    uint64_t step_ns;    /* When the step began. */
    uint64_t carried_ns; /* For how long partitions had been stopped by then. */
    struct runbook_result result;
};

static const struct kafka_partition_info *info_of(const struct watch *w, uint32_t partition)
{
    return &w->predicted.partitions[w->stage.origins[partition]].info;
}

/* Note the leader and the ends of the logs. A broker's place is its node number. */
static void note_logs(struct watch *w, uint32_t partition)
{
    struct partition *p = &w->partitions[partition];
    p->leader = NULL;
    p->hosts |= kafka_partition_replicas(info_of(w, partition));
    for (kafka_set left = p->hosts; left; left &= left - 1) {
        const uint32_t i = (uint32_t)__builtin_ctzll(left);
        const struct kafka_broker *broker = sim_world_state(w->world, i);
        const struct kafka_slot *slot = broker ? kafka_slot(broker, partition) : NULL;
        if (slot) {
            p->ends[i] = slot->replica.log.leo;
            p->leader = slot->replica.role == KAFKA_LEADER ? &slot->replica : p->leader;
        }
    }
}

static void observed(void *context, uint32_t node, const void *observation)
{
    struct watch *w = context;
    const struct kafka_observation *o = observation;
    if (w->stage.scenario.plan.nodes[node].kind != &kafka_producer_kind ||
        o->what != KAFKA_SAW_RESULT) {
        return;
    }
    if (o->error == KAFKA_MESSAGE_TOO_LARGE && w->result.refusing) {
        w->result.refusing[w->stage.origins[o->partition]] = true;
    }
    if (o->error) {
        return;
    }
    const uint64_t in_step_ns = sim_world_now_ns(w->world) - w->step_ns;
    w->result.outage_ns = sim_max(w->result.outage_ns, sim_min(o->waited_ns, in_step_ns));
    note_logs(w, o->partition);
    const struct kafka_replica *leader = w->partitions[o->partition].leader;
    const int32_t epoch =
        leader ? kafka_epochs_at(&leader->log.epochs, o->offset) : o->leader_epoch;
    if (o->offset >= 0) {
        struct acked *a = cluster_append(&w->acked, &w->acked_count, sizeof *a);
        *a = (struct acked){o->partition, epoch, o->offset, o->count};
    }
}

/* ---- Inspections --------------------------------------------------------------------------- */

static enum cluster_service service_of(const struct kafka_replica *leader)
{
    if (!leader) {
        return CLUSTER_OFFLINE;
    }
    return kafka_may_append(leader, true) == KAFKA_NONE ? CLUSTER_SERVES : CLUSTER_REFUSES;
}

static void inspect_partition(struct watch *w, uint32_t number)
{
    const uint32_t origin = w->stage.origins[number];
    const struct kafka_partition_info *info = info_of(w, number);
    struct partition *p = &w->partitions[number];
    note_logs(w, number);
    for (kafka_set gone = p->hosts & (w->predicted.destroyed | ~kafka_partition_replicas(info));
         gone; gone &= gone - 1) {
        p->ends[__builtin_ctzll(gone)] = 0;
    }
    const enum cluster_service stalled = w->predicted.partitions[origin].stalled;
    const enum cluster_service seen = service_of(p->leader);
    const enum cluster_service service = seen > stalled ? seen : stalled;
    w->result.offline[origin] |= service == CLUSTER_OFFLINE;
    w->result.refusing[origin] =
        (w->result.refusing[origin] || service == CLUSTER_REFUSES) && !w->result.offline[origin];
    p->best = service < p->best ? service : p->best;
    w->result.outage_lasts |= service > p->best;
}

/* The leader's log decides; where none leads, a record is kept if any replica has it. */
static bool is_kept(const struct watch *w, const struct acked *a)
{
    const struct partition *p = &w->partitions[a->partition];
    if (p->leader) {
        const struct kafka_log *log = &p->leader->log;
        return a->offset < log->start ||
               (a->offset < log->leo && kafka_epochs_at(&log->epochs, a->offset) == a->epoch);
    }
    bool kept = false;
    for (uint32_t i = 0; i < w->cluster->broker_count; i++) {
        kept = kept || a->offset < p->ends[i];
    }
    return kept;
}

static void inspect(struct watch *w, const struct stage_phase *phase)
{
    (void)cluster_apply(&w->predicted, phase->action, phase->brokers);
    w->result.outage_lasts = false;
    for (uint32_t i = 0; i < w->cluster->partition_count; i++) {
        inspect_partition(w, i);
    }
    for (uint32_t i = 0; i < w->acked_count; i++) {
        struct acked *a = &w->acked[i];
        if (a->count > 0 && !is_kept(w, a)) {
            w->result.lost += a->count;
            w->result.lossy[w->stage.origins[a->partition]] = true;
            a->count = 0;
        }
    }
}

/* ---- The run ------------------------------------------------------------------------------- */

static void begin_step(struct watch *w, uint64_t now_ns)
{
    const uint32_t count = w->cluster->partition_count;
    free(w->result.offline);
    bool *lists = cluster_alloc(count, 3 * sizeof *lists);
    w->result = (struct runbook_result){
        .offline = lists, .refusing = lists + count, .lossy = lists + 2 * count};
    w->step_ns = now_ns;
}

static bool run_phases(struct watch *w, struct runner *runner, const struct runbook *runbook,
                       uint64_t rate, runbook_step_fn step_done, void *context)
{
    if (runner_go(runner, w->world, STAGE_WARM_UP_NS) != RUNNER_UNTIL) {
        return false;
    }
    for (uint32_t i = 0; i < w->cluster->partition_count; i++) {
        note_logs(w, i);
        w->partitions[i].best = service_of(w->partitions[i].leader);
    }
    begin_step(w, STAGE_WARM_UP_NS);
    for (uint32_t i = 0; i < w->stage.phase_count; i++) {
        const struct stage_phase *phase = &w->stage.phases[i];
        if (phase->change) { /* First, so that new replicas are watched. */
            change_apply(&w->predicted, phase->change);
        }
        if (runner_go(runner, w->world, phase->end_ns) != RUNNER_UNTIL) {
            return false;
        }
        inspect(w, phase);
        if (i + 1 == w->stage.phase_count || phase[1].step != phase->step) {
            w->result.lost = sim_muldiv64(w->result.lost, rate, w->stage.rate);
            w->result.outage_ns =
                w->carried_ns +
                (w->result.outage_lasts ? phase->end_ns - w->step_ns : w->result.outage_ns);
            w->carried_ns = w->result.outage_lasts ? w->result.outage_ns : 0;
            step_done(context, &runbook->steps[phase->step], &w->result);
            begin_step(w, phase->end_ns);
        }
    }
    return true;
}

bool runbook_rehearse(const struct runbook *runbook, struct cluster *c, uint64_t rate,
                      runbook_step_fn step_done, void *context)
{
    struct watch w = {.cluster = c,
                      .predicted = cluster_fork(c),
                      .partitions = cluster_alloc(c->partition_count, sizeof *w.partitions)};
    const struct sim_sink sink = {.context = &w, .observed = observed};
    const struct sim_plan *plan = &w.stage.scenario.plan;
    struct runner runner = {0};
    bool good = stage_init(&w.stage, runbook, c, rate);
    if (good &&
        !(runner_init(&runner, plan) &&
          runner_begin(&runner, plan, c->scenario->plan.seed, &sink, &w.world) == RUNNER_UNTIL &&
          run_phases(&w, &runner, runbook, rate, step_done, context))) {
        good = cluster_fail(c, 0, "the simulation ended early: %s",
                            *runner.problem ? runner.problem
                                            : "a node failed, or there are too many events");
    }
    runner_release(&runner);
    stage_release(&w.stage);
    free(w.result.offline);
    free(w.partitions);
    free(w.predicted.partitions);
    free(w.acked);
    return good;
}
