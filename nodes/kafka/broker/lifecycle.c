/* A broker registers with the active controller, sends heartbeats, and shuts down cleanly. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/phases.h"
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/metadata/elect.h"

#define HASTE_NS (10 * SIM_MS)      /* Between heartbeats until it has the metadata. */
#define SECOND_ASK_NS (50 * SIM_MS) /* Between the first two of a controlled shutdown. */

#define SHUTDOWN_NS (300 * SIM_S) /* The longest wait for approval (BrokerServer.shutdown). */

uint32_t kafka_quorum_leader(const struct kafka_broker *b, const struct sim_env *env)
{
    return sim_group_member_of(env, (uint32_t)sim_setting(env, KAFKA_SET_CONTROLLERS),
                               b->controller);
}

void kafka_ask_controller(struct kafka_broker *b, struct sim_env *env, uint32_t message,
                          const struct kafka_out *out)
{
    if (b->zk) {
        kafka_zk_ask_controller(b, env, message, out);
    } else {
        kafka_send(env, kafka_quorum_leader(b, env), message, out);
    }
}

static void beat_after(struct kafka_broker *b, struct sim_env *env, uint64_t delay_ns)
{
    sim_timer_set(env, b->timers + KAFKA_TIMER_HEARTBEAT, delay_ns);
}

uint32_t kafka_rack(const struct sim_env *env)
{
    return *sim_setting_text(env, KAFKA_SET_RACK) ? sim_zone(env, sim_self(env)) + 1 : 0;
}

void kafka_send_registration(const struct kafka_broker *b, struct sim_env *env, uint32_t node)
{
    struct kafka_out out = KAFKA_OUT(24);
    kafka_put32(&out, (int32_t)b->self);
    kafka_put64(&out, (int64_t)b->incarnation);
    kafka_put64(&out, b->previous_epoch);
    kafka_put32(&out, (int32_t)kafka_rack(env));
    kafka_send(env, node, KAFKA_BROKER_REGISTRATION, &out);
}

bool kafka_is_own_answer(const struct kafka_broker *b, struct node_in *in)
{
    return (uint64_t)kafka_take64(in) == b->incarnation;
}

void kafka_registered(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int error = kafka_take32(&in);
    if (error == KAFKA_NONE && kafka_is_own_answer(b, &in) && b->epoch < 0) {
        b->epoch = kafka_take64(&in);
        sim_timer_cancel(env, b->timers + KAFKA_TIMER_SHUTDOWN);
        kafka_heartbeat(b, env);
    }
}

void kafka_send_heartbeat(const struct kafka_broker *b, struct sim_env *env, uint32_t node,
                          int64_t epoch, int64_t observed, uint32_t state)
{
    struct kafka_out out = KAFKA_OUT(24);
    kafka_put32(&out, (int32_t)b->self);
    kafka_put64(&out, epoch);
    kafka_put64(&out, observed);
    kafka_put32(&out, (state == KAFKA_STARTING) | (state == KAFKA_STOPPING) << 1);
    kafka_send(env, node, KAFKA_BROKER_HEARTBEAT, &out);
}

void kafka_heartbeat(struct kafka_broker *b, struct sim_env *env)
{
    if (b->epoch < 0) {
        kafka_send_registration(b, env, kafka_quorum_leader(b, env));
    } else {
        kafka_send_heartbeat(b, env, kafka_quorum_leader(b, env), b->epoch, b->observed, b->state);
    }
    beat_after(b, env, kafka_ms(env, KAFKA_SET_HEARTBEAT)); /* If this one fails. */
}

bool kafka_has_recovered(struct kafka_broker *b, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    b->recovered_ns = b->recovered_ns ? b->recovered_ns : now_ns + kafka_recovery_ns(b, env);
    return now_ns >= b->recovered_ns;
}

/* It has the metadata. Its heartbeats ask to stay fenced until it has recovered its logs. */
static void recover(struct kafka_broker *b, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (kafka_has_recovered(b, env)) {
        b->state = KAFKA_FENCED;
        kafka_take_roles(b, env);
        kafka_heartbeat(b, env);
    } else if (b->recovered_ns - now_ns < kafka_ms(env, KAFKA_SET_HEARTBEAT)) {
        beat_after(b, env, b->recovered_ns - now_ns);
    }
}

void kafka_beaten(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int error = kafka_take32(&in);
    const bool own = kafka_is_own_answer(b, &in);
    const bool caught_up = kafka_take32(&in) != 0;
    const bool fenced = kafka_take32(&in) != 0;
    const bool may_stop = kafka_take32(&in) != 0;
    if (error || !own || in.bad) {
        return; /* The timer is set. */
    }
    const uint64_t interval_ns = kafka_ms(env, KAFKA_SET_HEARTBEAT);
    if (b->state == KAFKA_STOPPING) {
        if (may_stop) {
            kafka_stop(b, env);
        } else {
            beat_after(b, env, b->told_to_wait ? interval_ns : SECOND_ASK_NS);
            b->told_to_wait = true;
        }
    } else if (b->state == KAFKA_STARTING) {
        if (caught_up && b->observed > b->epoch) {
            recover(b, env);
        } else {
            beat_after(b, env, HASTE_NS);
        }
    } else {
        b->listens = b->listens || !fenced;
        beat_after(b, env,
                   fenced ? HASTE_NS
                   : b->state == KAFKA_FENCED
                       ? kafka_phase_of(env, KAFKA_TASK_HEARTBEAT, interval_ns)
                       : interval_ns);
        b->state = fenced ? KAFKA_FENCED : KAFKA_RUNNING;
    }
}

static void kafka_shut_down(struct kafka_broker *b, struct sim_env *env)
{
    if (!sim_setting(env, KAFKA_SET_CONTROLLED_SHUTDOWN)) {
        kafka_stop(b, env);
    } else if (b->state == KAFKA_RUNNING || b->state == KAFKA_FENCED) {
        b->state = KAFKA_STOPPING;
        sim_timer_set(env, b->timers + KAFKA_TIMER_SHUTDOWN, SHUTDOWN_NS);
        kafka_heartbeat(b, env);
    }
}

/* A failed start ends the process (BrokerLifecycleManager.RegistrationTimeoutEvent,
 * ZooKeeperClient.waitUntilConnected). */
void kafka_give_up(struct kafka_broker *b, struct sim_env *env)
{
    if (b->state == KAFKA_STOPPING) {
        sim_log(env, "shuts down without the controller's approval");
        kafka_stop(b, env);
        return;
    }
    sim_log(env, b->zk ? "exits: no connection within zookeeper.connection.timeout.ms"
                       : "exits: not registered within initial.broker.registration.timeout.ms");
    b->state = KAFKA_STOPPED;
    sim_exit(env);
}

/* Plan the reassignments from this broker's metadata, as kafka-reassign-partitions.sh does. */
static void take_replicas(struct kafka_broker *b, struct sim_env *env, int32_t from)
{
    const int32_t self = (int32_t)b->self;
    struct kafka_out out = {.capacity = (8 + KAFKA_REPLICAS_MAX) * b->image.partition_count};
    out.bytes = out.capacity > 0 ? sim_alloc(env, out.capacity) : NULL;
    for (uint32_t i = 0; out.bytes && i < b->image.partition_count; i++) {
        const struct kafka_partition_info *p = &b->image.partitions[i];
        const kafka_set staying = kafka_partition_replicas(p) & ~p->removing;
        if (!(staying & kafka_bit(from)) || (staying & kafka_bit(self))) {
            continue;
        }
        struct kafka_assignment target = {0};
        for (uint32_t r = 0; r < kafka_set_size(staying); r++) {
            (void)kafka_assign(&target, p->replicas[r] == from ? self : p->replicas[r]);
        }
        kafka_put32(&out, (int32_t)i);
        kafka_put32(&out, (int32_t)target.count);
        kafka_put_bytes(&out, target.replicas, KAFKA_REPLICAS_MAX);
    }
    if (out.size > 0) {
        kafka_ask_controller(b, env, KAFKA_ALTER_PARTITION_REASSIGNMENTS, &out);
    }
    sim_release(env, out.bytes);
}

void kafka_command(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    static const int32_t elections[] = {[KAFKA_COMMAND_LEAD] = KAFKA_ELECT_ANY,
                                        [KAFKA_COMMAND_PREFERRED] = KAFKA_ELECT_PREFERRED,
                                        [KAFKA_COMMAND_UNCLEAN] = KAFKA_ELECT_UNCLEAN};
    struct kafka_out out = KAFKA_OUT(8);
    if (event->command == KAFKA_COMMAND_SHUTDOWN) {
        kafka_shut_down(b, env);
    } else if (event->command <= KAFKA_COMMAND_UNCLEAN) {
        kafka_put32(&out, (int32_t)b->self);
        kafka_put32(&out, elections[event->command]);
        kafka_ask_controller(b, env, KAFKA_ELECT_LEADERS, &out);
    } else if (event->command == KAFKA_COMMAND_REPLACE && event->peers) {
        take_replicas(b, env, __builtin_ctzll(event->peers));
    } else {
        sim_refuse_command(env);
    }
}

void kafka_ask_for_topic(struct kafka_broker *b, struct sim_env *env, uint32_t which)
{
    struct kafka_out out = KAFKA_OUT(4);
    kafka_put32(&out, (int32_t)which);
    kafka_ask_controller(b, env, KAFKA_CREATE_TOPICS, &out);
}
