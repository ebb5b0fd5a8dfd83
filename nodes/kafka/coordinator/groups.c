#include "nodes/kafka/coordinator/groups.h"
#include "nodes/kafka/common/observation.h"

#define LOGGED_MAX 8 /* More rebalances of a group would crowd the faults out of the story. */
#define MEMBER_BYTES (16 + KAFKA_SUBSCRIPTION_BYTES + 3 * KAFKA_PARTITIONS_BYTES)

/* ---- Members ------------------------------------------------------------------------------- */

struct kafka_group_member *kafka_group_member(const struct kafka_group *g, int64_t id)
{
    for (uint32_t i = 0; i < g->count; i++) {
        if (g->members[i].id == id) {
            return &g->members[i];
        }
    }
    return NULL;
}

struct kafka_group_member *kafka_group_instance(const struct kafka_group *g, uint64_t instance)
{
    for (uint32_t i = 0; instance && i < g->count; i++) {
        if (g->members[i].subscription.instance == instance) {
            return &g->members[i];
        }
    }
    return NULL;
}

int kafka_group_unknown(const struct kafka_group *g, int64_t id, uint64_t instance)
{
    bool replaced = kafka_group_instance(g, instance) != NULL;
    for (uint32_t i = 0; id && i < g->count; i++) {
        replaced = replaced || g->members[i].replaced_id == id;
    }
    return replaced ? KAFKA_FENCED_INSTANCE_ID : KAFKA_UNKNOWN_MEMBER_ID;
}

void kafka_group_fail_migration(const struct kafka_context *x)
{
    sim_fail(x->env, "Kafka's online migration is not modelled: all members of a group must leave "
                     "before one with another group.protocol joins");
}

void kafka_group_refuse(const struct kafka_context *x, struct kafka_group_member *m, int error)
{
    if (m->waiting.number) {
        kafka_reply(x, &m->waiting, error, NULL);
        m->waiting.number = 0;
    }
}

static void dismiss(const struct kafka_context *x, const struct kafka_group *g,
                    struct kafka_group_member *m, int error)
{
    kafka_group_refuse(x, m, error);
    sim_observe(x->env, SIM_NOBODY,
                &(struct kafka_observation){
                    .what = KAFKA_SAW_REMOVAL, .group = g->id, .member = (uint64_t)m->id});
}

bool kafka_member_is_outdated(const struct kafka_context *x, const struct kafka_group_member *m)
{
    const struct kafka_image *image = &x->b->image;
    const struct kafka_topic_list *known = &m->subscription.topics;
    for (uint32_t i = 0; i < image->topic_count; i++) {
        const struct kafka_topic *added = &image->topics[i];
        const struct kafka_topic *topic =
            added->base > 0 ? kafka_next_named(image, added->name, NULL) : NULL;
        if (topic && kafka_index_of(known, topic->first) != KAFKA_NO_INDEX &&
            kafka_index_of(known, added->first) == KAFKA_NO_INDEX) {
            return true;
        }
    }
    return false;
}

struct kafka_group_member *kafka_group_admit(const struct kafka_context *x, struct kafka_group *g,
                                             int64_t id,
                                             const struct kafka_subscription *subscription)
{
    struct kafka_group_member *m = kafka_group_instance(g, subscription->instance);
    if (m) {
        dismiss(x, g, m, KAFKA_FENCED_INSTANCE_ID);
        m->replaced_id = m->id;
        if (!kafka_same_topics(&m->subscription.topics, &subscription->topics)) {
            m->assigned = kafka_partitions_translate(m->assigned, &m->subscription.topics,
                                                     &subscription->topics);
            m->target = m->revoking = (struct kafka_partitions){{0}};
        }
    } else if (KAFKA_GROW(x->env, g->members, g->capacity, g->count)) {
        m = &g->members[g->count++];
        *m = (struct kafka_group_member){0};
    } else {
        return NULL;
    }
    m->id = id;
    m->subscription = *subscription;
    m->heard_ns = m->revoking_ns = sim_monotonic_ns(x->env);
    g->changed = true;
    return m;
}

void kafka_group_remove(const struct kafka_context *x, struct kafka_group *g,
                        struct kafka_group_member *m)
{
    dismiss(x, g, m, KAFKA_UNKNOWN_MEMBER_ID);
    g->count--;
    memmove(m, m + 1, (g->count - (size_t)(m - g->members)) * sizeof *m);
    g->changed = true;
}

static void log_rebalance(const struct kafka_context *x, struct kafka_group *g)
{
    if (g->logged < LOGGED_MAX) {
        g->logged++;
        sim_log(x->env, "rebalances a group: %s %d has %u member%s%s",
                g->reconciles ? "epoch" : "generation", g->generation, g->count,
                g->count == 1 ? "" : "s",
                g->logged == LOGGED_MAX ? "; later ones are not shown" : "");
    }
}

void kafka_group_next_generation(const struct kafka_context *x, struct kafka_group *g)
{
    g->generation++;
    log_rebalance(x, g);
    g->changed = true;
    g->since_ns = sim_monotonic_ns(x->env);
    g->state = g->count == 0   ? KAFKA_GROUP_EMPTY
               : g->reconciles ? KAFKA_GROUP_STABLE
                               : KAFKA_GROUP_COMPLETING;
    sim_observe(x->env, SIM_NOBODY,
                &(struct kafka_observation){.what = KAFKA_SAW_REBALANCE, .group = g->id});
    if (g->count == 0) {
        (void)kafka_group_save(x, g); /* Else the next coordinator lets the sessions expire. */
    }
}

/* ---- The journal --------------------------------------------------------------------------- */

/* The group, which is created if it is unknown. NULL without memory. */
static struct kafka_group *group_of(const struct kafka_context *x, uint64_t id)
{
    struct kafka_journal *j = x->journal;
    for (uint32_t i = 0; i < j->group_count; i++) {
        if (j->groups[i].id == id) {
            return &j->groups[i];
        }
    }
    if (!KAFKA_GROW(x->env, j->groups, j->group_capacity, j->group_count)) {
        return NULL;
    }
    j->groups[j->group_count] =
        (struct kafka_group){.id = id, .since_ns = sim_monotonic_ns(x->env)};
    return &j->groups[j->group_count++];
}

bool kafka_group_save(const struct kafka_context *x, struct kafka_group *g)
{
    if (!g->changed) {
        return true;
    }
    struct kafka_out out = kafka_message_new(x->env, 20 + g->count * MEMBER_BYTES);
    kafka_put32(&out, KAFKA_GROUP_RECORD);
    kafka_put64(&out, (int64_t)g->id);
    kafka_put32(&out, g->generation);
    kafka_put32(&out, g->reconciles);
    for (uint32_t i = 0; i < g->count; i++) {
        const struct kafka_group_member *m = &g->members[i];
        kafka_put64(&out, m->id);
        kafka_put_subscription(&out, &m->subscription);
        kafka_put32(&out, m->epoch);
        kafka_put32(&out, m->previous_epoch);
        kafka_put_partitions(&out, &m->assigned);
        kafka_put_partitions(&out, &m->target);
        kafka_put_partitions(&out, &m->revoking);
    }
    g->changed = !kafka_journal_append(x, &out, NULL);
    return !g->changed;
}

/* All members get a new session. */
static void load_members(const struct kafka_context *x, struct kafka_group *g, struct node_in *in)
{
    g->generation = kafka_take32(in);
    g->reconciles = kafka_take32(in) != 0;
    g->count = 0;
    while (node_left(in) > 0 && !in->bad) {
        const int64_t id = kafka_take64(in);
        const struct kafka_subscription subscription = kafka_take_subscription(in);
        struct kafka_group_member *m = kafka_group_admit(x, g, id, &subscription);
        if (!m) {
            return;
        }
        m->epoch = kafka_take32(in);
        m->previous_epoch = kafka_take32(in);
        m->assigned = kafka_take_partitions(in);
        m->target = kafka_take_partitions(in);
        m->revoking = kafka_take_partitions(in);
    }
    g->changed = false;
    g->state = g->count > 0 ? KAFKA_GROUP_STABLE : KAFKA_GROUP_EMPTY;
}

void kafka_group_replay(const struct kafka_context *x, struct node_in *record, int64_t producer)
{
    const int32_t type = kafka_take32(record);
    struct kafka_group *g = group_of(x, (uint64_t)kafka_take64(record));
    if (g && type == KAFKA_OFFSETS_RECORD) {
        kafka_offsets_replay(x, g, record, producer);
    } else if (g && x->journal->loading) {
        load_members(x, g, record);
    }
}

void kafka_groups_release(const struct kafka_context *x)
{
    for (uint32_t i = 0; i < x->journal->group_count; i++) {
        struct kafka_group *g = &x->journal->groups[i];
        for (uint32_t m = 0; m < g->count; m++) {
            kafka_group_refuse(x, &g->members[m], KAFKA_NOT_COORDINATOR);
        }
        sim_release(x->env, g->members);
        sim_release(x->env, g->offsets);
    }
    sim_release(x->env, x->journal->groups);
}

/* ---- Events -------------------------------------------------------------------------------- */

/* Why the member must be removed, or NULL. One that waits for an answer cannot send heartbeats. */
static const char *expiry_cause(const struct kafka_context *x, const struct kafka_group *g,
                                const struct kafka_group_member *m)
{
    const struct kafka_subscription *s = &m->subscription;
    if (g->reconciles && kafka_partitions_count(m->revoking) > 0 &&
        kafka_coordinator_due(x->b, x->env, m->revoking_ns + s->rebalance_ms * SIM_MS)) {
        return "it did not revoke partitions within max.poll.interval.ms";
    }
    const bool silent = !m->waiting.number &&
                        kafka_coordinator_due(x->b, x->env, m->heard_ns + s->session_ms * SIM_MS);
    return silent ? "no heartbeat within its session timeout" : NULL;
}

/* True if it has removed any. */
static bool expire_members(const struct kafka_context *x, struct kafka_group *g)
{
    const uint32_t before = g->count;
    for (uint32_t i = g->count; i-- > 0;) {
        const char *cause = expiry_cause(x, g, &g->members[i]);
        if (cause) {
            sim_log(x->env, "removes a group member: %s", cause);
            kafka_group_remove(x, g, &g->members[i]);
        }
    }
    return g->count < before;
}

static void tick(const struct kafka_context *x, struct kafka_group *g)
{
    kafka_classic_tick(x, g);
    while (expire_members(x, g)) {
        (g->reconciles ? kafka_reconcile_retarget : kafka_classic_rebalance)(x, g);
        kafka_classic_tick(x, g);
    }
    kafka_offsets_tick(x, g);
}

void kafka_groups_tick(const struct kafka_context *x)
{
    for (uint32_t i = 0; i < x->journal->group_count; i++) {
        tick(x, &x->journal->groups[i]);
    }
}

int kafka_group_asked(const struct kafka_context *x, struct kafka_call *call)
{
    static kafka_group_handler *const handlers[KAFKA_MESSAGE_COUNT] = {
        [KAFKA_JOIN_GROUP] = kafka_classic_join,
        [KAFKA_SYNC_GROUP] = kafka_classic_sync,
        [KAFKA_HEARTBEAT] = kafka_classic_heartbeat,
        [KAFKA_LEAVE_GROUP] = kafka_classic_leave,
        [KAFKA_CONSUMER_GROUP_HEARTBEAT] = kafka_reconcile,
        [KAFKA_OFFSET_COMMIT] = kafka_offsets_commit,
        [KAFKA_TXN_OFFSET_COMMIT] = kafka_offsets_commit,
        [KAFKA_OFFSET_FETCH] = kafka_offsets_fetch,
    };
    struct kafka_group *g = group_of(x, call->keyed.key);
    if (!g) {
        return KAFKA_COORDINATOR_NOT_AVAILABLE;
    }
    const int error = handlers[call->caller.message](x, g, call);
    tick(x, g);
    return error;
}
