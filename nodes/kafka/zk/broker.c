/* A broker registers in ZooKeeper, stands for controller, and shuts down. It keeps serving when it
 * loses its session, and registers again with a new epoch. */
#include "nodes/kafka/zk/broker.h"

#include "sim/process.h"

/* Kafka exits if the znode of its last incarnation still exists, and a supervisor starts it again.
 */
#define REGISTER_RETRY_NS SIM_S
/* Operators start the first broker first, so it becomes the first controller. */
#define HEAD_START_NS (3 * SIM_S)

void kafka_zk_ask_controller(struct kafka_broker *b, struct sim_env *env, uint32_t message,
                             const struct kafka_out *out)
{
    struct kafka_zk_broker *z = b->zk;
    if (z->controller_node != SIM_NOBODY) {
        kafka_zk_send(&z->controller.publisher, env, z->controller_node, message,
                      (struct zk_bytes){out->bytes, out->size});
    }
}

/* ---- Registration -------------------------------------------------------------------------- */

static void register_broker(struct kafka_broker *b, struct sim_env *env)
{
    char path[ZK_PATH_BYTES];
    uint8_t data[16];
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (now_ns < b->recovered_ns) { /* KafkaServer.startup */
        sim_timer_set(env, b->zk->timers + KAFKA_ZK_TIMER_REGISTER, b->recovered_ns - now_ns);
        return;
    }
    kafka_zk_broker_path(path, b->self);
    sim_put32(data, sim_self(env));
    sim_put64(data + 4, b->incarnation);
    sim_put32(data + 12, kafka_rack(env));
    zk_client_request(&b->zk->client, env, KAFKA_ZK_IGNORED,
                      &(struct zk_op){.type = ZK_OP_CREATE,
                                      .path = path,
                                      .data = {data, sizeof data},
                                      .flags = ZK_EPHEMERAL});
    zk_client_request(&b->zk->client, env, KAFKA_ZK_READ_REGISTRATION,
                      &(struct zk_op){.type = ZK_OP_EXISTS, .path = path});
}

static void registration_read(struct kafka_broker *b, struct sim_env *env,
                              const struct zk_stat *stat)
{
    struct kafka_zk_broker *z = b->zk;
    if (stat->owner != z->client.session) {
        if (!z->blocked) {
            sim_log(env, "NodeExistsException: the broker cannot register until its previous "
                         "session expires; Kafka exits here, and the model retries");
        }
        z->blocked = true;
        sim_timer_set(env, z->timers + KAFKA_ZK_TIMER_REGISTER, REGISTER_RETRY_NS);
        return;
    }
    z->czxid = (int64_t)stat->czxid;
    kafka_zk_campaign(&z->client, env);
    if (z->election.yields_first) {
        sim_timer_set(env, z->timers + KAFKA_ZK_TIMER_CAMPAIGN, HEAD_START_NS);
    }
}

/* ---- Controlled shutdown ------------------------------------------------------------------- */

static void try_shutdown(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_zk_broker *z = b->zk;
    struct kafka_out out = KAFKA_OUT(12);
    b->state = KAFKA_STOPPING;
    if (z->controller_node == SIM_NOBODY || !sim_setting(env, KAFKA_SET_CONTROLLED_SHUTDOWN) ||
        z->shutdown_attempts++ >= sim_setting(env, KAFKA_SET_SHUTDOWN_RETRIES)) {
        zk_client_close(&z->client, env);
        return;
    }
    sim_timer_set(env, z->timers + KAFKA_ZK_TIMER_SHUTDOWN,
                  kafka_ms(env, KAFKA_SET_CONTROLLER_TIMEOUT));
    if (kafka_zk_is_kraft(env, z->controller_node)) {
        kafka_zk_heartbeat(b, env);
        return;
    }
    kafka_put32(&out, (int32_t)b->self);
    kafka_put64(&out, b->epoch);
    kafka_zk_ask_controller(b, env, KAFKA_CONTROLLED_SHUTDOWN, &out);
}

static void retry_shutdown(struct kafka_broker *b, struct sim_env *env)
{
    if (b->state == KAFKA_STOPPING) {
        sim_timer_set(env, b->zk->timers + KAFKA_ZK_TIMER_SHUTDOWN,
                      kafka_ms(env, KAFKA_SET_SHUTDOWN_BACKOFF));
    }
}

static void shutdown_answered(struct kafka_broker *b, struct sim_env *env,
                              const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    if (b->state == KAFKA_STOPPING && kafka_take32(&in) == KAFKA_NONE && kafka_take32(&in) == 0) {
        zk_client_close(&b->zk->client, env);
    } else {
        retry_shutdown(b, env);
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void follow_election(struct kafka_zk_broker *z, struct sim_env *env,
                            const struct zk_news *news)
{
    kafka_zk_election_news(&z->election, &z->client, env, news);
    if (z->election.epoch == z->controller.store.epoch) {
        return;
    }
    kafka_zk_controller_reset(&z->controller, env, &z->client, z->election.epoch);
    sim_publish(env, KAFKA_BROKER_CONTROLLER, z->election.epoch);
    if (z->election.epoch > 0) {
        sim_log(env, "becomes the controller in epoch %d", (int)z->election.epoch);
        sim_tell(env, KAFKA_TELL_CONTROLLER_ELECTED,
                 (uint64_t[]){(uint64_t)z->election.epoch, z->election.zxid}, 2);
    }
}

static void take_news(struct kafka_broker *b, struct sim_env *env, const struct zk_news *news)
{
    const struct kafka_zk_token token = kafka_zk_token(news);
    if (news->kind == ZK_SESSION_CLOSED) {
        kafka_stop(b, env);
        return;
    }
    if (news->kind == ZK_SESSION_STARTED) {
        sim_timer_cancel(env, b->timers + KAFKA_TIMER_SHUTDOWN);
        register_broker(b, env);
    } else if (news->kind == ZK_SESSION_EXPIRED) {
        sim_log(env, "learns that its ZooKeeper session has expired");
    } else if (token.request == KAFKA_ZK_READ_REGISTRATION) {
        registration_read(b, env, &news->stat);
    } else if (token.request >= KAFKA_ZK_DELETE_ISR_CHANGE && news->error == ZK_OK) {
        sim_tell(env, KAFKA_TELL_CONTROLLER_WROTE, (uint64_t[]){(uint64_t)token.epoch, news->zxid},
                 2);
    }
    kafka_zk_isr_news(b, env, news);
    follow_election(b->zk, env, news);
    kafka_zk_controller_news(&b->zk->controller, env, news);
}

static void stop_yielding(struct kafka_broker *b, struct sim_env *env)
{
    b->zk->election.yields_first = false;
    if (b->zk->election.last_epoch == 0) {
        kafka_zk_campaign(&b->zk->client, env);
    }
}

static void (*const on_timer[KAFKA_ZK_TIMERS])(struct kafka_broker *, struct sim_env *) = {
    [KAFKA_ZK_TIMER_REGISTER] = register_broker,
    [KAFKA_ZK_TIMER_CAMPAIGN] = stop_yielding,
    [KAFKA_ZK_TIMER_SHUTDOWN] = try_shutdown,
    [KAFKA_ZK_TIMER_ISR_CHANGES] = kafka_zk_report_isrs,
    [KAFKA_ZK_TIMER_HEARTBEAT] = kafka_zk_heartbeat,
};

static bool message_came(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    switch (event->message_kind) {
    case KAFKA_UPDATE_METADATA:
    case KAFKA_LEADER_AND_ISR:
    case KAFKA_STOP_REPLICA:
        kafka_zk_obey(b, env, event);
        return true;
    case KAFKA_ALTER_PARTITION_RESPONSE:
        if (event->from == b->zk->controller_node) {
            kafka_altered(b, env, event);
        }
        return true;
    case KAFKA_CONTROLLED_SHUTDOWN_RESPONSE:
        shutdown_answered(b, env, event);
        return true;
    case KAFKA_BROKER_REGISTRATION_RESPONSE:
    case KAFKA_BROKER_HEARTBEAT_RESPONSE:
        kafka_zk_heartbeat_answered(b, env, event);
        return true;
    default:
        return false;
    }
}

static bool command_came(struct kafka_broker *b, struct sim_env *env, uint32_t command)
{
    if (command == KAFKA_COMMAND_DELETE_CONTROLLER) {
        zk_client_request(&b->zk->client, env, KAFKA_ZK_IGNORED,
                          &(struct zk_op){.type = ZK_OP_DELETE, .path = KAFKA_ZK_CONTROLLER});
    } else if (command == KAFKA_COMMAND_SHUTDOWN && b->state != KAFKA_STOPPING) {
        try_shutdown(b, env);
    }
    return command == KAFKA_COMMAND_DELETE_CONTROLLER || command == KAFKA_COMMAND_SHUTDOWN;
}

bool kafka_zk_event(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_zk_broker *z = b->zk;
    struct zk_news news;
    bool handled = false;
    if (zk_client_event(&z->client, env, event, &news)) {
        take_news(b, env, &news);
        handled = true;
    } else if (kafka_zk_controller_event(&z->controller, env, event)) {
        handled = true;
    } else if (event->kind == SIM_EVENT_MESSAGE) {
        handled = message_came(b, env, event);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer - z->timers < KAFKA_ZK_TIMERS) {
        on_timer[event->timer - z->timers](b, env);
        handled = true;
    } else if (event->kind == SIM_EVENT_COMMAND) {
        handled = command_came(b, env, event->command);
    } else if (event->kind == SIM_EVENT_CLOSED && event->from == z->controller_node) {
        retry_shutdown(b, env);
    }
    b->epoch = kafka_zk_epoch_at(z, env, z->controller_node);
    return handled;
}

bool kafka_zk_deliver(struct kafka_broker *b, struct sim_env *env)
{
    struct zk_queue *loopback = &b->zk->controller.publisher.loopback;
    if (!loopback->head) {
        return false;
    }
    struct zk_item *message = zk_queue_pop(loopback);
    const struct sim_event event = kafka_message_event(sim_self(env), (uint32_t)message->tag,
                                                       message->bytes.at, message->bytes.size);
    (void)kafka_zk_event(b, env, &event);
    sim_release(env, message);
    return true;
}

void kafka_zk_boot(struct kafka_broker *b, struct sim_env *env)
{
    const bool has_quorum = sim_setting(env, KAFKA_SET_CONTROLLERS) >= 0;
    if (sim_setting(env, KAFKA_SET_ZK_CONNECT) < 0 ||
        (has_quorum && *sim_setting_text(env, KAFKA_SET_ROLES))) {
        return;
    }
    struct kafka_zk_broker *z = b->zk = sim_alloc(env, sizeof *z);
    if (!z) {
        return;
    }
    b->rules &= ~(UINT64_C(1) << KAFKA_RULE_REPLICA_EPOCH); /* KIP-903 is for KRaft only. */
    z->timers = sim_timers(env, KAFKA_ZK_TIMERS);
    z->election = (struct kafka_zk_election){.quorum_epoch = -1, .yields_first = b->self > 0};
    z->czxid = z->kraft_epoch = -1;
    z->controller_node = SIM_NOBODY;
    kafka_zk_controller_boot(&z->controller, env);
    b->recovered_ns =
        sim_run_begins(env) ? 0 : sim_monotonic_ns(env) + kafka_disk_recovery_ns(b, env);
    kafka_zk_connect(&z->client, env);
    if (has_quorum && sim_setting(env, KAFKA_SET_ZK_MIGRATION)) {
        kafka_zk_heartbeat(b, env);
    }
}

int32_t kafka_zk_own_epoch(const struct kafka_broker *b)
{
    return b->zk->election.epoch;
}
