#include "nodes/kafka/metadata/elect.h"

#include "nodes/kafka/common/version.h"

/* The new state of the partition. */
struct plan {
    kafka_set isr;
    kafka_set elr;
    int32_t leader;
    int32_t last_known;
    bool unclean;
};

static int32_t first_replica_of(const struct kafka_partition_info *p, kafka_set set)
{
    for (uint32_t i = 0; i < p->replica_count; i++) {
        if (set & kafka_bit(p->replicas[i])) {
            return p->replicas[i];
        }
    }
    return -1;
}

/* A leader that has every committed record. */
static int32_t clean_leader(const struct kafka_partition_info *p, const struct kafka_elect *how,
                            kafka_set elr)
{
    const kafka_set valid = (how->target ? how->target : elr) & how->live;
    if (how->election == KAFKA_ELECT_PREFERRED && (valid & kafka_bit(p->replicas[0]))) {
        return p->replicas[0];
    }
    return valid & kafka_bit(p->leader) ? p->leader : first_replica_of(p, valid);
}

static void choose_leader(const struct kafka_partition_info *p, const struct kafka_elect *how,
                          struct plan *plan)
{
    plan->leader = clean_leader(p, how, plan->elr);
    if (plan->leader < 0 && how->elr && !plan->elr && !how->target &&
        (how->live & kafka_bit(p->last_known))) {
        plan->leader = p->last_known;
        plan->unclean = true;
    }
    if (plan->leader < 0 && how->election == KAFKA_ELECT_UNCLEAN) {
        plan->leader = first_replica_of(p, how->live);
        plan->unclean = plan->leader >= 0;
    }
}

static struct plan make_plan(const struct kafka_partition_info *p, const struct kafka_elect *how)
{
    struct plan plan = {.isr = how->target, .elr = p->elr, .last_known = p->last_known};
    if (how->elr) {
        /* While the ISR is smaller than min_isr, the high watermark does not advance. So the
         * replicas that leave now have all committed records. */
        plan.elr = kafka_set_size(how->target) >= how->min_isr
                       ? 0
                       : (p->elr | p->isr) & ~how->target & ~how->lossy;
    }
    choose_leader(p, how, &plan);
    if (plan.leader != p->leader) {
        const kafka_set leader = kafka_bit(plan.leader);
        if (plan.elr & leader) {
            plan.isr = leader;
            plan.elr &= ~leader;
        } else if (plan.unclean) {
            plan.isr = leader;
            plan.elr = 0;
        }
    }
    if (!how->elr) {
        plan.elr = 0;
        plan.isr = plan.isr ? plan.isr : p->isr; /* The last member is never removed. */
    } else if (plan.leader != p->leader) {
        plan.last_known = plan.leader >= 0 ? -1 : p->last_known >= 0 ? p->last_known : p->leader;
    }
    return plan;
}

/* Complete a reassignment if the new replicas are in sync. True if it did. */
static bool complete_reassignment(struct kafka_partition_info *p, struct kafka_elect *how)
{
    if (!(p->adding | p->removing)) {
        return false;
    }
    const kafka_set staying = kafka_partition_replicas(p) & ~p->removing;
    const bool needs_all = kafka_set_size(p->adding) < kafka_set_size(p->removing) ||
                           kafka_has_rule(how->missing_rules, KAFKA_RULE_LENIENT_REASSIGNMENT);
    if ((needs_all ? staying : p->adding) & ~how->target) {
        return false;
    }
    p->replica_count = kafka_set_size(staying);
    p->adding = p->removing = 0;
    p->isr &= staying;
    p->elr &= staying;
    how->target &= staying;
    how->min_isr = how->min_isr < p->replica_count ? how->min_isr : p->replica_count;
    return true;
}

bool kafka_elect(struct kafka_partition_info *partition, const struct kafka_elect *how)
{
    struct kafka_elect remaining = *how;
    const uint32_t replica_count = partition->replica_count;
    const bool completes = complete_reassignment(partition, &remaining);
    const struct plan plan = make_plan(partition, &remaining);
    if (!completes && plan.isr == partition->isr && plan.elr == partition->elr &&
        plan.leader == partition->leader && plan.last_known == partition->last_known) {
        return false;
    }
    partition->leader_epoch += plan.leader != partition->leader ||
                               partition->replica_count < replica_count ||
                               ((partition->isr & ~plan.isr) &&
                                kafka_has_rule(how->missing_rules, KAFKA_RULE_SHRINK_KEEPS_EPOCH));
    partition->partition_epoch++;
    partition->isr = plan.isr;
    partition->elr = plan.elr;
    partition->leader = plan.leader;
    partition->last_known = plan.last_known;
    partition->recovering = partition->recovering || plan.unclean;
    return true;
}

enum kafka_error kafka_alter_check(const struct kafka_partition_info *partition,
                                   const struct kafka_alter *alter)
{
    if (alter->leader_epoch > partition->leader_epoch ||
        alter->partition_epoch > partition->partition_epoch) {
        return KAFKA_NOT_CONTROLLER; /* This controller's state is older than the leader's. */
    }
    if (alter->leader_epoch < partition->leader_epoch) {
        return KAFKA_FENCED_LEADER_EPOCH;
    }
    if ((int32_t)alter->sender != partition->leader) {
        return KAFKA_INVALID_REQUEST;
    }
    if (alter->partition_epoch < partition->partition_epoch) {
        return KAFKA_INVALID_UPDATE_VERSION;
    }
    if ((alter->isr & ~kafka_partition_replicas(partition)) ||
        !(alter->isr & kafka_bit(partition->leader))) {
        return KAFKA_INVALID_REQUEST;
    }
    return alter->ineligible ? KAFKA_INELIGIBLE_REPLICA : KAFKA_NONE;
}
