/* Brokers register with the active controller, send heartbeats, and are fenced when heartbeats are
 * missing (KIP-631). Both answers begin with an error and the incarnation that has asked.
 *
 * A failover may keep only the first records of a change. So a broker loses its partitions before
 * the record that fences or registers it, as in Kafka; the next controller then repeats the change.
 */
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/metadata/ids.h"

static void write_broker(struct kafka_controller *c, struct sim_env *env, uint32_t broker,
                         const struct kafka_broker_info *info, bool registers)
{
    struct kafka_out record = KAFKA_OUT(KAFKA_RECORD_BYTES);
    kafka_record_broker(&record, broker, info, registers);
    kafka_controller_write(c, env, &record);
}

/* A new active controller has no heartbeats yet, so every broker gets a full session time-out
 * (KAFKA-18138). */
void kafka_sessions_begin(struct kafka_controller *c, struct sim_env *env)
{
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        const struct kafka_broker_info *info = &c->image.brokers[i];
        const bool expected = info->epoch >= 0 && !info->fenced &&
                              !kafka_has_bug(c->bugs, KAFKA_M65_DEAD_BROKER_FORGOTTEN);
        c->contact_ns[i] = expected ? sim_monotonic_ns(env) : 0;
        c->reported[i] = c->handed_over[i] = 0;
    }
    kafka_broker_back(c, env); /* The last controller may have failed while it unfenced one. */
}

/* ---- Fencing ------------------------------------------------------------------------------- */

static void fence(struct kafka_controller *c, struct sim_env *env, uint32_t broker)
{
    struct kafka_broker_info info = c->image.brokers[broker];
    info.fenced = true;
    info.leaving = false;
    c->handed_over[broker] = 0;
    kafka_broker_gone(c, env, broker, false);
    write_broker(c, env, broker, &info, false);
}

/* The unfenced broker with the oldest heartbeat, any of them if there are several; or
 * KAFKA_BROKERS_MAX. */
static uint32_t longest_silent(const struct kafka_controller *c, struct sim_env *env)
{
    uint32_t oldest = KAFKA_BROKERS_MAX;
    uint32_t ties = 0;
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        const struct kafka_broker_info *info = &c->image.brokers[i];
        if (info->epoch < 0 || info->fenced || c->contact_ns[i] == 0) {
            continue;
        }
        if (ties == 0 || c->contact_ns[i] < c->contact_ns[oldest]) {
            oldest = i;
            ties = 1;
        } else if (c->contact_ns[i] == c->contact_ns[oldest] &&
                   sim_random_between(env, 0, ties++) == 0) {
            oldest = i;
        }
    }
    return oldest;
}

/* Fence one broker at a time, as Kafka does: if all fail, the order decides which one stays in the
 * ISR. */
void kafka_sessions_check(struct kafka_controller *c, struct sim_env *env)
{
    const uint64_t session_ns = kafka_ms(env, KAFKA_CONTROLLER_SESSION);
    const uint32_t broker = longest_silent(c, env);
    const uint64_t silent_ns =
        broker < KAFKA_BROKERS_MAX ? sim_monotonic_ns(env) - c->contact_ns[broker] : 0;
    uint64_t delay_ns = SIM_MS;
    if (silent_ns >= session_ns) {
        sim_log(env, "broker %d is fenced: no heartbeat for broker.session.timeout.ms",
                kafka_broker_id(env, broker));
        fence(c, env, broker);
    } else {
        delay_ns = kafka_has_rule(c->rules, KAFKA_RULE_PERIODIC_FENCING) ? session_ns / 8
                                                                         : session_ns - silent_ns;
    }
    sim_timer_set(env, c->timers + KAFKA_TIMER_SESSIONS, delay_ns);
}

/* ---- Registration -------------------------------------------------------------------------- */

struct registration {
    uint32_t broker;
    uint32_t rack;
    uint64_t incarnation;
    int64_t previous_epoch; /* Of its last incarnation, if it was shut down cleanly; else -1. */
};

static enum kafka_error try_register(struct kafka_controller *c, struct sim_env *env,
                                     const struct registration *r)
{
    const struct kafka_broker_info old = c->image.brokers[r->broker];
    const uint64_t contact_ns = c->contact_ns[r->broker];
    if (old.epoch >= 0 && old.incarnation == r->incarnation) {
        return KAFKA_NONE; /* A retry: the answer was lost. */
    }
    if (contact_ns > 0 && (!old.fenced || kafka_has_rule(c->rules, KAFKA_RULE_PERIODIC_FENCING)) &&
        sim_monotonic_ns(env) - contact_ns < kafka_ms(env, KAFKA_CONTROLLER_SESSION)) {
        return KAFKA_DUPLICATE_BROKER_REGISTRATION; /* Its last incarnation may still be running. */
    }
    const struct kafka_broker_info info = {
        .incarnation = r->incarnation, .rack = r->rack, .fenced = true};
    if (old.epoch >= 0) {
        const bool lossy = r->previous_epoch != old.epoch;
        kafka_broker_gone(c, env, r->broker, lossy);
    }
    c->handed_over[r->broker] = 0;
    write_broker(c, env, r->broker, &info, true);
    return KAFKA_NONE;
}

void kafka_broker_registers(struct kafka_controller *c, struct sim_env *env,
                            const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(20);
    struct node_in in = node_in(event->data, event->size_bytes);
    struct registration r;
    r.broker = (uint32_t)kafka_take32(&in);
    r.incarnation = (uint64_t)kafka_take64(&in);
    r.previous_epoch = kafka_take64(&in);
    r.rack = (uint32_t)kafka_take32(&in);
    if (in.bad || r.broker >= KAFKA_BROKERS_MAX) {
        return;
    }
    const enum kafka_error error = try_register(c, env, &r);
    if (error == KAFKA_NONE) {
        c->contact_ns[r.broker] = sim_monotonic_ns(env);
    }
    kafka_put32(&out, error);
    kafka_put64(&out, (int64_t)r.incarnation);
    kafka_put64(&out, c->image.brokers[r.broker].epoch);
    kafka_controller_answer(c, env, event->from, KAFKA_BROKER_REGISTRATION_RESPONSE, &out);
}

/* ---- Heartbeats ---------------------------------------------------------------------------- */

static bool leads_something(const struct kafka_controller *c, uint32_t broker)
{
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        if (c->image.partitions[i].leader == (int32_t)broker) {
            return true;
        }
    }
    return false;
}

static void unfence(struct kafka_controller *c, struct sim_env *env, uint32_t broker)
{
    struct kafka_broker_info info = c->image.brokers[broker];
    info.fenced = false;
    write_broker(c, env, broker, &info, false);
    kafka_broker_back(c, env);
    kafka_create_topics_soon(c, env);
}

static bool do_all_know(const struct kafka_controller *c, int64_t offset)
{
    for (kafka_set left = kafka_active_brokers(&c->image); left; left &= left - 1) {
        if (c->reported[__builtin_ctzll(left)] < offset) {
            return false;
        }
    }
    return true;
}

/* True if the broker may stop now. A leader must wait until the heartbeats of all active brokers
 * show that they know its successors; until then it can redirect its clients. */
static bool shut_down(struct kafka_controller *c, struct sim_env *env, uint32_t broker)
{
    struct kafka_broker_info info = c->image.brokers[broker];
    if (info.fenced) {
        return true;
    }
    if (!info.leaving) {
        const bool led = leads_something(c, broker);
        info.leaving = true;
        kafka_broker_gone(c, env, broker, false);
        write_broker(c, env, broker, &info, false);
        if (led && !c->migration) {
            c->handed_over[broker] = c->quorum.log.end;
            return false;
        }
    }
    if (leads_something(c, broker) || !do_all_know(c, c->handed_over[broker])) {
        return false;
    }
    fence(c, env, broker);
    return true;
}

void kafka_broker_beats(struct kafka_controller *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(24);
    struct node_in in = node_in(event->data, event->size_bytes);
    const uint32_t broker = (uint32_t)kafka_take32(&in);
    const int64_t epoch = kafka_take64(&in);
    const int64_t offset = kafka_take64(&in); /* It has the metadata below this. */
    const int32_t wants = kafka_take32(&in);
    const bool wants_fence = wants & 1;
    const bool wants_shutdown = wants & 2;
    if (in.bad || broker >= KAFKA_BROKERS_MAX) {
        return;
    }
    const struct kafka_broker_info *info = &c->image.brokers[broker];
    if (epoch != info->epoch) {
        kafka_put32(&out, KAFKA_STALE_BROKER_EPOCH);
        kafka_controller_answer(c, env, event->from, KAFKA_BROKER_HEARTBEAT_RESPONSE, &out);
        return;
    }
    c->contact_ns[broker] = sim_monotonic_ns(env);
    c->reported[broker] = offset;
    bool stop = false;
    if (wants_shutdown) {
        stop = shut_down(c, env, broker);
    } else if (info->fenced && !wants_fence && offset > info->epoch) {
        unfence(c, env, broker);
    } else if (!info->fenced && wants_fence) {
        fence(c, env, broker);
    }
    kafka_put32(&out, KAFKA_NONE);
    kafka_put64(&out, (int64_t)info->incarnation);
    kafka_put32(&out, offset > info->epoch);
    kafka_put32(&out, info->fenced);
    kafka_put32(&out, stop);
    kafka_controller_answer(c, env, event->from, KAFKA_BROKER_HEARTBEAT_RESPONSE, &out);
}

/* ---- Producer ids -------------------------------------------------------------------------- */

/* Kafka commits a record before it grants a block of ids. The broker's own record stands for it. */
void kafka_allocate_ids(struct kafka_controller *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(4);
    struct node_in in = node_in(event->data, event->size_bytes);
    const uint32_t broker = (uint32_t)kafka_take32(&in);
    const int64_t epoch = kafka_take64(&in);
    if (in.bad || broker >= KAFKA_BROKERS_MAX) {
        return;
    }
    const struct kafka_broker_info info = c->image.brokers[broker];
    const bool known = epoch >= 0 && epoch == info.epoch;
    if (known) {
        write_broker(c, env, broker, &info, false);
    }
    kafka_put32(&out, known ? KAFKA_NONE : KAFKA_STALE_BROKER_EPOCH);
    kafka_controller_answer(c, env, event->from, KAFKA_ALLOCATE_PRODUCER_IDS_RESPONSE, &out);
}
