/* The classic group protocol: in a rebalance all members join again, and one of them assigns.
 *
 *                 a member joins or leaves
 *     Empty ---> Preparing <---------------- Stable
 *                    |                          ^
 *                    | all have joined,         | the leader of the group sends the assignment
 *                    v or it took too long      |
 *                Completing --------------------/
 *
 * A new member chooses its own id and joins with generation -1. */
#include "nodes/kafka/common/observation.h"
#include "nodes/kafka/coordinator/groups.h"
#include "sim/base/sort.h"

/* ---- Rebalances ---------------------------------------------------------------------------- */

void kafka_classic_rebalance(const struct kafka_context *x, struct kafka_group *g)
{
    const uint64_t now_ns = sim_monotonic_ns(x->env);
    uint64_t longest_ns = 0;
    for (uint32_t i = 0; i < g->count; i++) {
        struct kafka_group_member *m = &g->members[i];
        longest_ns = sim_max(longest_ns, m->subscription.rebalance_ms * SIM_MS);
        if (m->waiting.number && m->waiting.message == KAFKA_SYNC_GROUP) {
            kafka_group_refuse(x, m, KAFKA_REBALANCE_IN_PROGRESS);
            m->heard_ns = now_ns;
        }
    }
    if (g->state != KAFKA_GROUP_PREPARING) {
        g->initial = g->state == KAFKA_GROUP_EMPTY;
        g->since_ns = now_ns;
        g->until_ns = now_ns + longest_ns;
        g->delay_ns = now_ns + kafka_ms(x->env, KAFKA_SET_GROUP_DELAY);
        g->extends = false;
        g->state = KAFKA_GROUP_PREPARING;
    }
}

/* The first member of a group waits for others, which are probably starting, too. A delay in which
 * any has joined is followed by another, up to the time-out of the rebalance. */
static bool is_delay_over(const struct kafka_context *x, struct kafka_group *g)
{
    if (g->extends && sim_monotonic_ns(x->env) >= g->delay_ns) {
        g->delay_ns = sim_min(g->delay_ns + kafka_ms(x->env, KAFKA_SET_GROUP_DELAY), g->until_ns);
        g->extends = false;
    }
    return kafka_coordinator_due(x->b, x->env, g->delay_ns);
}

static void answer_join(const struct kafka_context *x, const struct kafka_group *g,
                        struct kafka_group_member *m)
{
    const uint32_t listed = m == g->members && g->state == KAFKA_GROUP_COMPLETING ? g->count : 0;
    struct kafka_out out = kafka_message_new(x->env, 16 + listed * (8 + KAFKA_SUBSCRIPTION_BYTES));
    kafka_put32(&out, g->generation);
    kafka_put32(&out, listed > 0);
    kafka_put64(&out, g->members[0].id);
    for (uint32_t i = 0; i < listed; i++) {
        kafka_put64(&out, g->members[i].id);
        kafka_put_subscription(&out, &g->members[i].subscription);
    }
    kafka_reply(x, &m->waiting, KAFKA_NONE, &out);
    sim_release(x->env, out.bytes);
    m->waiting.number = 0;
    m->heard_ns = sim_monotonic_ns(x->env);
}

/* The first member leads the group, so it must be one that has joined. False if none has. */
static bool elect_leader(struct kafka_group *g)
{
    for (uint32_t i = 0; i < g->count; i++) {
        if (g->members[i].waiting.number) {
            const struct kafka_group_member leader = g->members[i];
            g->members[i] = g->members[0];
            g->members[0] = leader;
            return true;
        }
    }
    return g->count == 0;
}

/* Begin a generation if all members have joined, or the time is up. A static member that has not
 * joined gets partitions all the same, until its session expires. */
void kafka_classic_tick(const struct kafka_context *x, struct kafka_group *g)
{
    bool all = true;
    for (uint32_t i = 0; all && i < g->count; i++) {
        all = g->members[i].waiting.number != 0;
    }
    if (g->state != KAFKA_GROUP_PREPARING ||
        !(g->initial ? is_delay_over(x, g)
                     : all || kafka_coordinator_due(x->b, x->env, g->until_ns))) {
        return;
    }
    for (uint32_t i = g->count; i-- > 0;) {
        if (!g->members[i].waiting.number && !g->members[i].subscription.instance) {
            sim_log(x->env, "removes a group member: it did not rejoin in time");
            kafka_group_remove(x, g, &g->members[i]);
        }
    }
    if (!elect_leader(g)) {
        return;
    }
    kafka_group_next_generation(x, g);
    for (uint32_t i = 0; i < g->count; i++) {
        if (g->members[i].waiting.number) {
            answer_join(x, g, &g->members[i]);
        } else { /* Like a removed member, it keeps its old partitions until it finds out. */
            sim_observe(x->env, SIM_NOBODY,
                        &(struct kafka_observation){.what = KAFKA_SAW_REMOVAL,
                                                    .index = (uint32_t)g->generation,
                                                    .group = g->id,
                                                    .member = (uint64_t)g->members[i].id});
        }
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* Does `after` have all topics of `before`, each with the same partitions? */
static bool keeps_topics(const struct kafka_topic_list *before,
                         const struct kafka_topic_list *after)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < after->count; i++) {
        if (kafka_index_of(before, after->spans[i].first) != KAFKA_NO_INDEX) {
            kept++;
        } else if (kafka_index_of(before, kafka_span_topic(after->spans[i])) != KAFKA_NO_INDEX) {
            return false;
        }
    }
    return kept == before->count;
}

/* A repeated JoinGroup needs no rebalance, and neither does a static member that has restarted
 * (KIP-345), even with more topics. `m` is NULL for a new member id. */
static bool keeps_generation(const struct kafka_group *g, const struct kafka_group_member *m,
                             const struct kafka_subscription *s)
{
    if (!m) {
        m = kafka_group_instance(g, s->instance);
        return g->state == KAFKA_GROUP_STABLE && m &&
               keeps_topics(&m->subscription.topics, &s->topics);
    }
    return s->generation == m->subscription.generation &&
           kafka_same_topics(&m->subscription.topics, &s->topics) &&
           memcmp(&s->owned, &m->subscription.owned, sizeof s->owned) == 0 &&
           (g->state == KAFKA_GROUP_COMPLETING ||
            (g->state == KAFKA_GROUP_STABLE && m != g->members));
}

static bool has_common_assignor(const struct kafka_group *g, const struct kafka_subscription *s)
{
    uint32_t common = s->supported;
    for (uint32_t i = 0; i < g->count; i++) {
        common &= g->members[i].subscription.supported;
    }
    return common != 0;
}

int kafka_classic_join(const struct kafka_context *x, struct kafka_group *g,
                       struct kafka_call *call)
{
    const struct kafka_subscription s = kafka_take_subscription(&call->in);
    struct kafka_group_member *m = kafka_group_member(g, call->keyed.id);
    if (s.session_ms < sim_setting(x->env, KAFKA_SET_SESSION_MIN) ||
        s.session_ms > sim_setting(x->env, KAFKA_SET_SESSION_MAX)) {
        return KAFKA_INVALID_SESSION_TIMEOUT;
    }
    if (g->count > 0 && g->reconciles) {
        kafka_group_fail_migration(x);
    }
    if (g->count > 0 && !has_common_assignor(g, &s)) {
        return KAFKA_INCONSISTENT_GROUP_PROTOCOL;
    }
    if (!m && call->keyed.epoch >= 0) {
        /* A former coordinator may have admitted it without storing that, so another member with
         * its group.instance.id proves nothing. */
        return kafka_group_unknown(g, call->keyed.id, 0);
    }
    const bool keeps = keeps_generation(g, m, &s);
    if (!m && !kafka_group_instance(g, s.instance)) {
        g->extends =
            g->generation == 0 || kafka_has_rule(x->b->rules, KAFKA_RULE_DELAY_EXTENDS_AGAIN);
    }
    m = m ? m : kafka_group_admit(x, g, call->keyed.id, &s);
    if (!m) {
        return KAFKA_COORDINATOR_NOT_AVAILABLE;
    }
    g->reconciles = false;
    m->subscription = s;
    m->waiting = call->caller;
    if (keeps) {
        answer_join(x, g, m);
    } else {
        kafka_classic_rebalance(x, g);
    }
    return KAFKA_NONE;
}

/* Check a request of a member, which also renews its session. */
static int hear(const struct kafka_context *x, const struct kafka_group *g,
                const struct kafka_call *call, uint64_t instance)
{
    struct kafka_group_member *m = kafka_group_member(g, call->keyed.id);
    if (!m) {
        return kafka_group_unknown(g, call->keyed.id, instance);
    }
    if (call->keyed.epoch != g->generation) {
        return KAFKA_ILLEGAL_GENERATION;
    }
    m->heard_ns = sim_monotonic_ns(x->env);
    return g->state == KAFKA_GROUP_PREPARING ? KAFKA_REBALANCE_IN_PROGRESS : KAFKA_NONE;
}

static void take_assignment(struct kafka_group *g, struct node_in *in)
{
    while (node_left(in) > 0 && !in->bad) {
        struct kafka_group_member *m = kafka_group_member(g, kafka_take64(in));
        (void)kafka_take_topics(in); /* Those of its subscription. */
        const struct kafka_partitions assigned = kafka_take_partitions(in);
        if (m) {
            m->assigned = assigned;
        }
    }
    g->state = KAFKA_GROUP_STABLE;
}

static void answer_sync(const struct kafka_context *x, struct kafka_group *g,
                        struct kafka_group_member *m)
{
    struct kafka_out out = KAFKA_OUT(KAFKA_TOPICS_BYTES + KAFKA_PARTITIONS_BYTES + 4);
    kafka_put_topics(&out, &m->subscription.topics);
    kafka_put_partitions(&out, &m->assigned);
    kafka_put32(&out, kafka_member_is_outdated(x, m));
    if (kafka_group_save(x, g)) {
        kafka_reply_committed(x, &m->waiting, &out);
    } else {
        kafka_reply(x, &m->waiting, KAFKA_COORDINATOR_NOT_AVAILABLE, NULL);
    }
    m->waiting.number = 0;
    m->heard_ns = sim_monotonic_ns(x->env);
}

/* The leader of the group sends the assignment; the other members wait for it. */
int kafka_classic_sync(const struct kafka_context *x, struct kafka_group *g,
                       struct kafka_call *call)
{
    const int error = hear(x, g, call, 0);
    if (error) {
        return error;
    }
    kafka_group_member(g, call->keyed.id)->waiting = call->caller;
    if (g->state == KAFKA_GROUP_COMPLETING && call->keyed.id == g->members->id) {
        take_assignment(g, &call->in);
    }
    for (uint32_t i = 0; g->state == KAFKA_GROUP_STABLE && i < g->count; i++) {
        if (g->members[i].waiting.number) {
            answer_sync(x, g, &g->members[i]);
        }
    }
    return KAFKA_NONE;
}

int kafka_classic_heartbeat(const struct kafka_context *x, struct kafka_group *g,
                            struct kafka_call *call)
{
    const uint64_t instance = (uint64_t)kafka_take64(&call->in);
    kafka_reply(x, &call->caller, hear(x, g, call, instance), NULL);
    return KAFKA_NONE;
}

int kafka_classic_leave(const struct kafka_context *x, struct kafka_group *g,
                        struct kafka_call *call)
{
    struct kafka_group_member *m = kafka_group_member(g, call->keyed.id);
    if (!m) {
        return KAFKA_UNKNOWN_MEMBER_ID;
    }
    kafka_group_remove(x, g, m);
    kafka_classic_rebalance(x, g);
    kafka_reply(x, &call->caller, KAFKA_NONE, NULL);
    return KAFKA_NONE;
}
