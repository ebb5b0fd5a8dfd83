/* The requests with which a member joins its group, stays in it and leaves it. Their answers set
 * its target, which the next poll applies. */
#include "nodes/kafka/client/consumer_internal.h"

#define JOIN_MARGIN_NS (5 * SIM_S) /* Beyond the time for which the coordinator may wait. */

static void send_subscription(struct kafka_member *m, struct sim_env *env, uint32_t message,
                              int64_t id, int32_t epoch, const struct kafka_subscription *s)
{
    struct kafka_out out = KAFKA_OUT(KAFKA_SUBSCRIPTION_BYTES);
    kafka_put_subscription(&out, s);
    kafka_channel_send(&m->channel, env, message, id, epoch, &out,
                       message == KAFKA_JOIN_GROUP ? s->rebalance_ms * SIM_MS + JOIN_MARGIN_NS : 0);
}

/* ---- KIP-848 ------------------------------------------------------------------------------- */

/* It reports all that it holds or is about to take, so that none of it goes to another member. */
static void send_consumer_heartbeat(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    struct kafka_subscription s = m->subscription;
    s.owned = m->has_target ? m->target : (struct kafka_partitions){{0}};
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (c->positions[i].state != KAFKA_UNASSIGNED) {
            kafka_partitions_add(&s.owned, i);
        }
    }
    send_subscription(m, env, KAFKA_CONSUMER_GROUP_HEARTBEAT, m->id,
                      m->state == KAFKA_JOINING ? 0 : m->generation, &s);
}

static void take_consumer_heartbeat(struct kafka_member *m, struct node_in *in)
{
    m->generation = kafka_take32(in);
    const uint32_t interval_ms = (uint32_t)kafka_take32(in);
    m->heartbeat_ns = (interval_ms > 0 ? interval_ms : 1) * SIM_MS;
    m->phase_ns = m->assignments == 0 && m->state == KAFKA_JOINING ? (uint64_t)m->id : 0;
    m->target = kafka_take_partitions(in);
    m->has_target = !m->joined || memcmp(&m->target, &m->subscription.owned, sizeof m->target) != 0;
}

/* ---- The classic protocol ------------------------------------------------------------------ */

static void send_join(struct kafka_member *m, struct sim_env *env)
{
    struct kafka_subscription s = m->subscription;
    if (s.supported >> KAFKA_STICKY == 0) { /* Only sticky ones look at the last assignment. */
        s.owned = (struct kafka_partitions){{0}};
        s.generation = -1;
    }
    send_subscription(m, env, KAFKA_JOIN_GROUP, m->id, m->generation, &s);
}

/* Only the leader is told the members, and assigns. If SyncGroup fails, the member joins again. */
static void send_sync(struct kafka_member *m, struct sim_env *env, struct node_in *in)
{
    struct kafka_assignee *list = NULL;
    uint32_t count = 0;
    uint32_t capacity = 0;
    m->generation = kafka_take32(in);
    const bool leads = kafka_take32(in) != 0;
    /* A rebalance puts the heartbeats of all members in step. The leader's id, which is random,
     * gives them one phase for each seed. */
    const uint64_t leader = (uint64_t)kafka_take64(in);
    m->phase_ns = m->generation == 1 ? leader : 0;
    while (leads && node_left(in) > 0 && !in->bad && KAFKA_GROW(env, list, capacity, count)) {
        list[count].id = kafka_take64(in);
        list[count++].subscription = kafka_take_subscription(in);
    }
    kafka_run_assignor(kafka_choose_assignor(list, count), list, count);
    struct kafka_out out =
        kafka_message_new(env, count * (8 + KAFKA_TOPICS_BYTES + KAFKA_PARTITIONS_BYTES));
    for (uint32_t i = 0; i < count; i++) {
        kafka_put64(&out, list[i].id);
        kafka_put_topics(&out, &list[i].subscription.topics);
        kafka_put_partitions(&out, &list[i].assigned);
    }
    kafka_channel_send(&m->channel, env, KAFKA_SYNC_GROUP, m->id, m->generation, &out, 0);
    sim_release(env, out.bytes);
    sim_release(env, list);
}

/* ---- Both ---------------------------------------------------------------------------------- */

static void subscribe(struct kafka_consumer *c, struct sim_env *env)
{
    if (c->routes.count > KAFKA_GROUP_PARTITIONS) {
        sim_fail(env, "the model supports at most %d partitions in a group member's subscription",
                 KAFKA_GROUP_PARTITIONS);
    }
    c->group.subscription.topics = c->routes.topics;
}

void kafka_member_join(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    subscribe(c, env);
    if (m->id == 0) {
        m->id = (int64_t)sim_random_between(env, 1, INT64_MAX);
        m->id = m->in_step ? (int64_t)(sim_self(env) + 1) << 48 | m->id >> 16 : m->id;
        m->generation = -1;
    }
    if (m->reconciles) {
        send_consumer_heartbeat(c, env);
    } else {
        send_join(m, env);
    }
}

void kafka_member_heartbeat(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    if (m->reconciles) {
        subscribe(c, env);
        send_consumer_heartbeat(c, env);
        return;
    }
    struct kafka_out out = KAFKA_OUT(8);
    kafka_put64(&out, (int64_t)m->subscription.instance);
    kafka_channel_send(&m->channel, env, KAFKA_HEARTBEAT, m->id, m->generation, &out, 0);
}

/* It is sent once, and its answer is ignored. A static member keeps its place (KIP-345). */
void kafka_member_sign_off(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    const bool is_static = m->subscription.instance != 0;
    if (m->reconciles) {
        send_subscription(m, env, KAFKA_CONSUMER_GROUP_HEARTBEAT, m->leaving_id,
                          is_static ? KAFKA_EPOCH_RETURNS : KAFKA_EPOCH_LEAVES, &m->subscription);
    } else if (!is_static) {
        kafka_channel_send(&m->channel, env, KAFKA_LEAVE_GROUP, m->leaving_id, -1, NULL, 0);
    }
    m->leaving_id = 0;
    kafka_channel_pause(&m->channel, env);
}

void kafka_member_answered(struct kafka_consumer *c, struct sim_env *env, struct node_in *answer)
{
    struct kafka_member *m = &c->group;
    if (m->channel.message == KAFKA_JOIN_GROUP) {
        send_sync(m, env, answer);
        return;
    }
    if (m->channel.message == KAFKA_CONSUMER_GROUP_HEARTBEAT) {
        take_consumer_heartbeat(m, answer);
    } else if (m->channel.message == KAFKA_SYNC_GROUP) {
        (void)kafka_take_topics(answer); /* Its own. */
        m->target = kafka_take_partitions(answer);
        m->has_target = true;
    } else {
        return;
    }
    if (kafka_take32(answer)) { /* The coordinator knows more partitions. */
        kafka_routes_doubt(&c->routes, env);
    }
    m->state = m->state == KAFKA_JOINING ? KAFKA_MEMBER : m->state;
}
