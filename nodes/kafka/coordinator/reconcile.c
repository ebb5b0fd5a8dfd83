/* The group protocol of KIP-848. The coordinator computes a target assignment for each group epoch.
 * Each heartbeat moves one member towards its target: it first revokes what it must give up, then
 * gets the partitions that no other member holds any more. No member waits for the whole group. */
#include "nodes/kafka/coordinator/groups.h"

void kafka_reconcile_retarget(const struct kafka_context *x, struct kafka_group *g)
{
    struct kafka_assignee *list = g->count ? sim_alloc(x->env, g->count * sizeof *list) : NULL;
    if (list) {
        for (uint32_t i = 0; i < g->count; i++) {
            list[i].id = g->members[i].id;
            list[i].subscription = g->members[i].subscription;
            list[i].subscription.owned = g->members[i].target;
        }
        kafka_run_assignor((enum kafka_assignor)g->members->subscription.assignor, list, g->count);
        for (uint32_t i = 0; i < g->count; i++) {
            kafka_group_member(g, list[i].id)->target = list[i].assigned;
        }
        sim_release(x->env, list);
    }
    kafka_group_next_generation(x, g);
}

/* The part of the member's target that no other member holds. */
static struct kafka_partitions released(const struct kafka_group *g,
                                        const struct kafka_group_member *m)
{
    struct kafka_partitions set = m->target;
    for (uint32_t i = 0; i < g->count; i++) {
        const struct kafka_group_member *other = &g->members[i];
        if (other != m) {
            const struct kafka_partitions held =
                kafka_partitions_union(other->assigned, other->revoking);
            set = kafka_partitions_minus(
                set, kafka_partitions_translate(held, &other->subscription.topics,
                                                &m->subscription.topics));
        }
    }
    return set;
}

static void step(const struct kafka_context *x, struct kafka_group *g, struct kafka_group_member *m,
                 const struct kafka_partitions *owned)
{
    const struct kafka_partitions before = m->assigned;
    if (kafka_partitions_count(kafka_partitions_common(m->revoking, *owned)) > 0) {
        return;
    }
    g->changed = g->changed || m->epoch != g->generation;
    m->revoking = kafka_partitions_common(kafka_partitions_minus(before, m->target), *owned);
    if (kafka_partitions_count(m->revoking) > 0) {
        m->assigned = kafka_partitions_common(before, m->target);
        m->revoking_ns = sim_monotonic_ns(x->env);
        return;
    }
    m->assigned = released(g, m);
    g->changed = g->changed || memcmp(&before, &m->assigned, sizeof before) != 0;
    if (m->epoch != g->generation) {
        m->previous_epoch = m->epoch;
        m->epoch = g->generation;
    }
}

static int join(const struct kafka_context *x, struct kafka_group *g, int64_t id,
                struct kafka_subscription s)
{
    const struct kafka_group_member *old = kafka_group_instance(g, s.instance);
    const bool returns = old && kafka_same_topics(&old->subscription.topics, &s.topics);
    if (g->count > 0 && !g->reconciles) {
        kafka_group_fail_migration(x);
    }
    if (old && old->epoch != KAFKA_EPOCH_RETURNS) {
        return KAFKA_UNRELEASED_INSTANCE_ID;
    }
    s.session_ms = (uint32_t)sim_setting(x->env, KAFKA_SET_CONSUMER_SESSION);
    g->reconciles = true;
    if (kafka_group_admit(x, g, id, &s) && !returns) {
        kafka_reconcile_retarget(x, g);
    }
    return KAFKA_NONE;
}

/* A member that has missed an answer still has its previous epoch. */
static bool is_current(const struct kafka_group_member *m, int32_t epoch,
                       const struct kafka_partitions *owned)
{
    return epoch == 0 || epoch == m->epoch ||
           (epoch == m->previous_epoch &&
            kafka_partitions_count(kafka_partitions_minus(*owned, m->assigned)) == 0);
}

int kafka_reconcile(const struct kafka_context *x, struct kafka_group *g, struct kafka_call *call)
{
    struct kafka_out out = KAFKA_OUT(12 + KAFKA_PARTITIONS_BYTES);
    const struct kafka_subscription s = kafka_take_subscription(&call->in);
    const int32_t epoch = call->keyed.epoch;
    const int error = epoch == 0 && !kafka_group_member(g, call->keyed.id)
                          ? join(x, g, call->keyed.id, s)
                          : KAFKA_NONE;
    struct kafka_group_member *m = kafka_group_member(g, call->keyed.id);
    if (!m) {
        return error ? error : KAFKA_UNKNOWN_MEMBER_ID;
    }
    if (epoch >= 0 && !is_current(m, epoch, &s.owned)) {
        return KAFKA_FENCED_MEMBER_EPOCH;
    }
    m->heard_ns = sim_monotonic_ns(x->env);
    if (epoch < 0) {
        m->epoch = epoch;
        g->changed = true;
    } else {
        if (s.topics.count > m->subscription.topics.count) { /* Partitions were added. */
            m->subscription.topics = s.topics;
            kafka_reconcile_retarget(x, g);
        }
        step(x, g, m, &s.owned);
    }
    kafka_put32(&out, m->epoch);
    kafka_put32(&out, (int32_t)sim_setting(x->env, KAFKA_SET_CONSUMER_HEARTBEAT));
    kafka_put_partitions(&out, &m->assigned);
    kafka_put32(&out, kafka_member_is_outdated(x, m));
    if (epoch == KAFKA_EPOCH_LEAVES) {
        kafka_group_remove(x, g, m);
        kafka_reconcile_retarget(x, g);
    }
    if (!kafka_group_save(x, g)) {
        return KAFKA_COORDINATOR_NOT_AVAILABLE;
    }
    kafka_reply_committed(x, &call->caller, &out);
    return KAFKA_NONE;
}
