#include "nodes/kafka/client/member.h"

enum timer { TIMER_RETRY, TIMER_POLL, TIMERS };

#define ANSWER_NS (5 * SIM_S) /* Plus the time for which the coordinator may delay an answer. */

/* A member keeps its partitions while the coordinator is unknown. */
static bool has_partitions(const struct kafka_member *m)
{
    return (m->state == KAFKA_MEMBER || m->state == KAFKA_REJOINS) && m->count > 0;
}

static void drop_partitions(struct kafka_member *m, struct sim_env *env)
{
    m->idle_ns = m->idle ? m->idle_ns : sim_monotonic_ns(env);
    m->idle = true;
    m->count = 0;
}

/* ---- Requests ------------------------------------------------------------------------------ */

static void send(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes,
                 uint32_t broker, uint32_t message, const struct kafka_out *more)
{
    struct kafka_out out = {.capacity = 28 + (more ? more->size : 0)};
    out.bytes = sim_alloc(env, out.capacity);
    if (out.bytes) {
        m->self.number++;
        kafka_put_group_request(&out, &m->self);
        if (more) {
            kafka_put_bytes(&out, more->bytes, more->size);
        }
        sim_send_as(env, kafka_routes_node(routes, env, broker), &kafka_protocol, message,
                    out.bytes, out.size);
        sim_release(env, out.bytes);
    }
}

static void ask(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes,
                uint32_t message, uint64_t patience_ns)
{
    send(m, env, routes, (uint32_t)m->coordinator, message, NULL);
    sim_timer_set(env, m->timers + TIMER_RETRY, patience_ns);
}

static void find(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes)
{
    const uint32_t brokers = sim_group_size_of(env, routes->brokers);
    m->state = has_partitions(m) ? m->state : KAFKA_FINDING;
    m->coordinator = -1;
    send(m, env, routes, (uint32_t)sim_random_between(env, 0, brokers - 1), KAFKA_FIND_COORDINATOR,
         NULL);
    sim_timer_set(env, m->timers + TIMER_RETRY, SIM_S);
}

static void lose_coordinator(struct kafka_member *m, struct sim_env *env)
{
    m->state = has_partitions(m) ? m->state : KAFKA_FINDING;
    m->coordinator = -1;
    sim_timer_set(env, m->timers + TIMER_RETRY, m->times.backoff_ns);
}

static void join(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes)
{
    uint8_t bytes[16];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, (int32_t)(m->times.session_ns / SIM_MS));
    kafka_put32(&out, (int32_t)(m->times.poll_ns / SIM_MS));
    kafka_put64(&out, (int64_t)m->times.instance);
    drop_partitions(m, env);
    if (m->coordinator < 0) {
        find(m, env, routes);
        return;
    }
    m->state = KAFKA_JOINING;
    send(m, env, routes, (uint32_t)m->coordinator, KAFKA_JOIN_GROUP, &out);
    sim_timer_set(env, m->timers + TIMER_RETRY, m->times.poll_ns + ANSWER_NS);
}

void kafka_member_commit(struct kafka_member *m, struct sim_env *env,
                         const struct kafka_routes *routes, const struct kafka_out *offsets)
{
    if ((m->state == KAFKA_MEMBER || m->state == KAFKA_REJOINS) && m->coordinator >= 0 &&
        offsets->size > 0) {
        send(m, env, routes, (uint32_t)m->coordinator, KAFKA_OFFSET_COMMIT, offsets);
    }
}

/* ---- Answers ------------------------------------------------------------------------------- */

/* Errors that end a state; true if there was one. */
static bool failed(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes,
                   int error)
{
    switch (error) {
    case KAFKA_NONE:
        return false;
    case KAFKA_REBALANCE_IN_PROGRESS:
        m->state = KAFKA_REJOINS;
        break;
    case KAFKA_UNKNOWN_MEMBER_ID:
    case KAFKA_ILLEGAL_GENERATION: /* Its partitions now belong to other members. */
        m->self.member = error == KAFKA_UNKNOWN_MEMBER_ID ? 0 : m->self.member;
        drop_partitions(m, env);
        m->state = KAFKA_REJOINS;
        break;
    default: /* Another broker is or will be the coordinator. */
        lose_coordinator(m, env);
        break;
    }
    return true;
}

static void joined(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes,
                   struct kafka_in *in)
{
    m->self.member = (uint64_t)kafka_take64(in);
    m->self.generation = kafka_take32(in);
    m->first_request = m->self.number + 1;
    m->state = KAFKA_SYNCING;
    m->rebalances++;
    ask(m, env, routes, KAFKA_SYNC_GROUP, m->times.poll_ns + ANSWER_NS);
}

static enum kafka_member_news take_answer(struct kafka_member *m, struct sim_env *env,
                                          const struct kafka_routes *routes,
                                          const struct sim_event *event, struct kafka_in *in)
{
    const int error = kafka_take32(in);
    switch (event->message_kind) {
    case KAFKA_FIND_COORDINATOR_RESPONSE:
        m->coordinator = error ? -1 : kafka_take32(in);
        if (m->coordinator < 0) {
            sim_timer_set(env, m->timers + TIMER_RETRY, m->times.backoff_ns);
        } else if (has_partitions(m)) { /* The new one has loaded the group. */
            m->heard_ns = sim_monotonic_ns(env);
            ask(m, env, routes, KAFKA_HEARTBEAT, m->times.heartbeat_ns);
        } else {
            join(m, env, routes);
        }
        break;
    case KAFKA_JOIN_GROUP_RESPONSE:
        if (!failed(m, env, routes, error)) {
            joined(m, env, routes, in);
        } else if (m->state == KAFKA_REJOINS) {
            join(m, env, routes);
        }
        break;
    case KAFKA_SYNC_GROUP_RESPONSE:
        if (!failed(m, env, routes, error)) {
            m->place = (uint32_t)kafka_take32(in);
            m->count = (uint32_t)kafka_take32(in);
            m->state = KAFKA_RESUMING;
            ask(m, env, routes, KAFKA_OFFSET_FETCH, ANSWER_NS);
        }
        break;
    case KAFKA_OFFSET_FETCH_RESPONSE:
        if (!failed(m, env, routes, error)) {
            m->state = KAFKA_MEMBER;
            sim_timer_set(env, m->timers + TIMER_RETRY, m->times.heartbeat_ns);
            return KAFKA_ASSIGNED;
        }
        break;
    default: /* Heartbeat, OffsetCommit, LeaveGroup */
        (void)failed(m, env, routes, error);
        break;
    }
    return KAFKA_NOTHING_NEW;
}

/* ---- Events -------------------------------------------------------------------------------- */

/* A request has timed out, a pause is over, or a heartbeat is due. */
static void woken(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes)
{
    const bool silent = sim_monotonic_ns(env) - m->heard_ns >= m->times.session_ns;
    if (has_partitions(m) && m->coordinator >= 0 && !silent) {
        ask(m, env, routes, KAFKA_HEARTBEAT, m->times.heartbeat_ns);
    } else if (has_partitions(m) || m->state != KAFKA_REJOINS) { /* Else it waits for a poll. */
        find(m, env, routes);
    }
}

/* The application has not polled for too long: leave, so that other members get its partitions. */
static void leave(struct kafka_member *m, struct sim_env *env, const struct kafka_routes *routes)
{
    if (m->state == KAFKA_MEMBER || m->state == KAFKA_REJOINS) {
        if (m->coordinator >= 0 && !m->times.instance) { /* A static member may come back. */
            send(m, env, routes, (uint32_t)m->coordinator, KAFKA_LEAVE_GROUP, NULL);
        }
        m->self.member = 0;
        drop_partitions(m, env);
        m->state = KAFKA_REJOINS;
        sim_timer_cancel(env, m->timers + TIMER_RETRY);
    }
}

void kafka_member_close(struct kafka_member *m, struct sim_env *env,
                        const struct kafka_routes *routes)
{
    leave(m, env, routes);
    m->state = KAFKA_CLOSED;
    sim_timer_cancel(env, m->timers + TIMER_RETRY);
    sim_timer_cancel(env, m->timers + TIMER_POLL);
}

/* Is this the answer to an outdated request, or for a former membership? */
static bool is_late(const struct kafka_member *m, const struct sim_env *env,
                    const struct kafka_routes *routes, const struct sim_event *event,
                    int32_t number)
{
    if (event->message_kind == KAFKA_FIND_COORDINATOR_RESPONSE) {
        return number != m->self.number;
    }
    if (m->coordinator < 0 ||
        event->from != kafka_routes_node(routes, env, (uint32_t)m->coordinator)) {
        return true;
    }
    return event->message_kind == KAFKA_OFFSET_COMMIT_RESPONSE ||
                   event->message_kind == KAFKA_HEARTBEAT_RESPONSE
               ? !has_partitions(m) || number < m->first_request
               : number != m->self.number;
}

void kafka_member_polled(struct kafka_member *m, struct sim_env *env,
                         const struct kafka_routes *routes)
{
    m->polled_ns = sim_monotonic_ns(env);
    if (m->state != KAFKA_NO_GROUP) {
        sim_timer_set(env, m->timers + TIMER_POLL, m->times.poll_ns);
    }
    if (m->state == KAFKA_REJOINS) {
        join(m, env, routes);
    }
}

enum kafka_member_news kafka_member_event(struct kafka_member *m, struct sim_env *env,
                                          const struct kafka_routes *routes,
                                          const struct sim_event *event, struct kafka_in *offsets)
{
    if (m->state == KAFKA_NO_GROUP || m->state == KAFKA_CLOSED) {
        return KAFKA_NOT_ITS_OWN;
    }
    if (event->kind == SIM_EVENT_TIMER && event->timer - m->timers < TIMERS) {
        (event->timer == m->timers + TIMER_RETRY ? woken : leave)(m, env, routes);
        return KAFKA_NOTHING_NEW;
    }
    if (event->kind == SIM_EVENT_CLOSED && m->coordinator >= 0 &&
        event->from == kafka_routes_node(routes, env, (uint32_t)m->coordinator)) {
        lose_coordinator(m, env);
        return KAFKA_NOT_ITS_OWN; /* Other parts of the node need the event, too. */
    }
    if (event->kind == SIM_EVENT_MESSAGE &&
        event->message_kind >= KAFKA_FIND_COORDINATOR_RESPONSE &&
        event->message_kind <= KAFKA_OFFSET_FETCH_RESPONSE) {
        *offsets = kafka_in(event->data, event->size_bytes);
        const int32_t number = kafka_take32(offsets);
        if (is_late(m, env, routes, event, number)) {
            return KAFKA_NOTHING_NEW;
        }
        m->heard_ns = sim_monotonic_ns(env);
        return take_answer(m, env, routes, event, offsets);
    }
    return KAFKA_NOT_ITS_OWN;
}

void kafka_member_boot(struct kafka_member *m, struct sim_env *env,
                       const struct kafka_routes *routes, const char *group,
                       const struct kafka_member_times *times)
{
    *m = (struct kafka_member){
        .times = *times, .coordinator = -1, .timers = sim_timers(env, TIMERS)};
    if (*group) {
        drop_partitions(m, env);
        m->self.group = sim_hash_name(group);
        m->self.hash = kafka_java_hash(group);
        find(m, env, routes);
        kafka_member_polled(m, env, routes);
    }
}
