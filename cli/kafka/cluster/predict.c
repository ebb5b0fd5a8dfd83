/* What the controller does when brokers stop and return, by its own election code. */
#include "cli/kafka/cluster/cluster.h"

#include "nodes/kafka/common/server.h"

struct cluster cluster_fork(const struct cluster *c)
{
    struct cluster copy = *c;
    copy.partitions = cluster_alloc(c->partition_count, sizeof *c->partitions);
    if (c->partition_count > 0) {
        memcpy(copy.partitions, c->partitions, c->partition_count * sizeof *c->partitions);
    }
    return copy;
}

static uint32_t min_isr_of(const struct cluster *c, const struct kafka_partition_info *p)
{
    const uint32_t wanted = c->topics[p->topic].min_isr;
    return wanted > p->replica_count && kafka_has_rule(c->rules, KAFKA_RULE_STRICT_MIN_ISR)
               ? p->replica_count
               : wanted;
}

enum cluster_service cluster_service(const struct cluster *c, uint32_t partition)
{
    const struct kafka_partition_info *p = &c->partitions[partition].info;
    const enum cluster_service stalled = c->partitions[partition].stalled;
    if (p->leader < 0 || stalled == CLUSTER_OFFLINE) {
        return CLUSTER_OFFLINE;
    }
    return kafka_set_size(p->isr) < min_isr_of(c, p) ? CLUSTER_REFUSES : stalled;
}

bool cluster_has_spare(const struct cluster *c, uint32_t partition)
{
    const struct kafka_partition_info *p = &c->partitions[partition].info;
    return kafka_set_size(p->isr) > min_isr_of(c, p);
}

bool cluster_obeys_unclean(const struct cluster *c)
{
    return c->zookeeper || kafka_has_rule(c->rules, KAFKA_RULE_KRAFT_UNCLEAN_SETTING);
}

static bool lacks_quorum(const struct cluster *c, kafka_set down)
{
    return c->voters && 2 * kafka_set_size(c->voters & down) >= c->voter_count;
}

struct cluster_harm cluster_harm(const struct cluster *c)
{
    struct cluster_harm harm = {.no_quorum = lacks_quorum(c, c->down)};
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const enum cluster_service service = cluster_service(c, i);
        harm.lossy += c->partitions[i].complete == 0;
        harm.offline += service == CLUSTER_OFFLINE && service > c->partitions[i].initial;
        harm.refusing += service == CLUSTER_REFUSES && service > c->partitions[i].initial;
    }
    return harm;
}

uint64_t cluster_harm_rank(struct cluster_harm harm)
{
    return (uint64_t)harm.lossy << 41 | (uint64_t)harm.no_quorum << 40 |
           (uint64_t)harm.offline << 20 | harm.refusing;
}

kafka_set cluster_unused(const struct cluster *c)
{
    kafka_set used = c->voters;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        used |= kafka_partition_replicas(&c->partitions[i].info);
    }
    return cluster_all(c) & ~used;
}

/* Brokers that are down may be among those that hold the topic's replicas. */
int cluster_fatal_for_groups(const struct cluster *c, const char **cause)
{
    const struct sim_value *settings = cluster_controller(c)->settings;
    const int64_t wanted = settings[KAFKA_CONTROLLER_OFFSETS_REPLICATION].low;
    const uint32_t count = c->scenario->plan.groups[c->broker_group].node_count;
    kafka_set lost = c->down & UINT64_MAX >> (64 - count); /* Without those that a runbook adds. */
    const int64_t spare = (wanted < count ? wanted : count) - kafka_set_size(lost) -
                          settings[KAFKA_CONTROLLER_MIN_ISR].low;
    int fatal = 1;
    for (; fatal <= spare; fatal++) {
        const kafka_set voters = c->voters & ~lost;
        lost |= voters & -voters;
        if (lacks_quorum(c, lost)) {
            break;
        }
    }
    *cause = fatal <= spare ? ": the controllers lose their majority"
             : fatal == 1   ? ": it has no replica to spare"
                            : "";
    return cluster_topic(c, kafka_own_topics[KAFKA_OFFSETS_TOPIC]) ? 0 : fatal;
}

static bool partitions_alike(const struct cluster *a, const struct cluster *b, uint32_t partition)
{
    const struct kafka_partition_info *p = &a->partitions[partition].info;
    const struct kafka_partition_info *q = &b->partitions[partition].info;
    const struct cluster_topic *s = &a->topics[p->topic], *t = &b->topics[q->topic];
    return strcmp(s->name, t->name) == 0 && s->min_isr == t->min_isr && s->unclean == t->unclean &&
           p->replica_count == q->replica_count && p->leader == q->leader && p->isr == q->isr &&
           p->elr == q->elr && memcmp(p->replicas, q->replicas, sizeof p->replicas) == 0;
}

bool cluster_predicts_alike(const struct cluster *a, const struct cluster *b)
{
    const char *cause;
    bool alike = a->partition_count == b->partition_count && a->group_count == b->group_count &&
                 a->voters == b->voters && a->voter_count == b->voter_count && a->elr == b->elr &&
                 a->version == b->version &&
                 memcmp(a->brokers, b->brokers, sizeof a->brokers) == 0 &&
                 cluster_fatal_for_groups(a, &cause) == cluster_fatal_for_groups(b, &cause);
    for (uint32_t i = 0; alike && i < a->partition_count; i++) {
        alike = partitions_alike(a, b, i);
    }
    for (uint32_t i = 0; alike && i < a->group_count; i++) {
        alike = a->groups[i].topic == b->groups[i].topic &&
                strcmp(a->groups[i].name, b->groups[i].name) == 0;
    }
    return alike;
}

/* ---- Actions ------------------------------------------------------------------------------- */

static void elect(const struct cluster *c, struct kafka_partition_info *p, kafka_set isr,
                  kafka_set lossy)
{
    const bool unclean = c->topics[p->topic].unclean && cluster_obeys_unclean(c);
    const struct kafka_elect how = {.target = isr,
                                    .live = ~c->down,
                                    .lossy = lossy,
                                    .election = unclean ? KAFKA_ELECT_UNCLEAN : KAFKA_ELECT_ANY,
                                    .min_isr = min_isr_of(c, p),
                                    .elr = c->elr,
                                    .missing_rules = ~c->rules};
    (void)kafka_elect(p, &how);
}

/* One after the other, as the controller does. */
static void fence(struct cluster *c, kafka_set brokers)
{
    for (kafka_set left = brokers; left; left &= left - 1) {
        const kafka_set broker = left & -left;
        c->down |= broker;
        for (uint32_t i = 0; i < c->partition_count; i++) {
            struct kafka_partition_info *p = &c->partitions[i].info;
            if (p->isr & broker) {
                elect(c, p, p->isr & ~broker, 0);
            }
        }
    }
}

/* Without a majority of controllers no partition recovers, a lost leader is not replaced, and a
 * lost follower stays in the ISR, where it blocks acks=all. The elections that this file applies
 * meanwhile take effect when the majority is back. */
static void stall(struct cluster *c, enum cluster_action action, kafka_set brokers)
{
    const bool starts = action >= CLUSTER_RETURN;
    /* A broker hands over its partitions before the controller in its process stops. */
    const kafka_set last = action == CLUSTER_STOP && c->hands_over ? brokers & c->voters : 0;
    const kafka_set lost = starts ? 0 : brokers;
    const bool stalls =
        lacks_quorum(c, starts ? c->down & ~brokers : c->down | (lost & ~(last & -last)));
    for (uint32_t i = 0; i < c->partition_count; i++) {
        struct cluster_partition *p = &c->partitions[i];
        if (!stalls) {
            p->stalled = CLUSTER_SERVES;
        } else if ((lost & kafka_bit(p->info.leader)) || cluster_service(c, i) == CLUSTER_OFFLINE) {
            p->stalled = CLUSTER_OFFLINE;
        } else {
            p->stalled = lost & p->info.isr ? CLUSTER_REFUSES : cluster_service(c, i);
        }
    }
}

static void start(struct cluster *c, kafka_set brokers)
{
    c->down &= ~brokers;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        struct kafka_partition_info *p = &c->partitions[i].info;
        if (p->leader < 0) {
            elect(c, p, p->isr, brokers & c->crashed);
        }
        const kafka_set isr =
            p->isr | (kafka_partition_replicas(p) & ~c->down & ~c->partitions[i].lagging);
        if (p->leader >= 0 && (isr != p->isr || p->adding || p->removing)) {
            /* Now, because the end of a move can make one of the new members lead. */
            kafka_set *complete = &c->partitions[i].complete;
            *complete |= *complete & kafka_bit(p->leader) ? isr : 0;
            elect(c, p, isr, 0);
        }
    }
    c->crashed &= ~brokers;
    c->destroyed &= ~brokers;
}

/* Followers copy their leader, also if it lacks records, and new records reach only the ISR. */
static void track_records(struct cluster *c)
{
    for (uint32_t i = 0; i < c->partition_count; i++) {
        struct cluster_partition *p = &c->partitions[i];
        p->complete &= kafka_partition_replicas(&p->info) & ~c->destroyed;
        if (p->complete & kafka_bit(p->info.leader)) {
            p->complete = p->info.isr | (cluster_service(c, i) == CLUSTER_SERVES ? 0 : p->complete);
        } else if (p->info.leader >= 0) {
            p->complete = 0;
        }
    }
}

static struct cluster_harm roll(struct cluster *c, kafka_set brokers)
{
    struct cluster_harm worst = cluster_harm(c);
    for (kafka_set left = brokers; left; left &= left - 1) {
        const struct cluster_harm harm = cluster_apply(c, CLUSTER_STOP, left & -left);
        worst = cluster_harm_rank(harm) > cluster_harm_rank(worst) ? harm : worst;
        (void)cluster_apply(c, CLUSTER_RETURN, left & -left);
    }
    return worst;
}

kafka_set cluster_concerned(const struct cluster *c, enum cluster_action action, kafka_set brokers)
{
    switch (action) {
    case CLUSTER_DESTROY:
        return brokers & ~c->destroyed;
    case CLUSTER_RETURN:
        return brokers & c->down & ~c->destroyed;
    case CLUSTER_REPLACE:
        return brokers & c->destroyed;
    default:
        return brokers & ~c->down;
    }
}

struct cluster_harm cluster_apply(struct cluster *c, enum cluster_action action, kafka_set brokers)
{
    brokers = cluster_concerned(c, action, brokers);
    if (action == CLUSTER_ROLL) {
        return roll(c, brokers);
    }
    stall(c, action, brokers);
    if (action >= CLUSTER_RETURN) {
        start(c, brokers);
    } else {
        c->crashed |= action != CLUSTER_STOP ? brokers : 0;
        c->destroyed |= action == CLUSTER_DESTROY ? brokers : 0;
        fence(c, brokers & ~c->down);
    }
    track_records(c);
    return cluster_harm(c);
}
