/* Timeouts and pauses are those of ZooKeeper's Java client (ClientCnxn). */
#include "nodes/zookeeper/client.h"

#include "sim/base/sort.h"

#define RECONNECT_PAUSE_NS_MAX SIM_S
#define PING_INTERVAL_NS_MAX (10 * SIM_S)

static uint64_t read_timeout_ns(const struct zk_client *c)
{
    return c->timeout_ns * 2 / 3;
}

/* An idle client pings every third of the timeout. After other traffic the first ping comes at a
 * random point of that interval, so that seeds cover all phases between a ping and a fault. */
static void schedule_ping(struct zk_client *c, struct sim_env *env, bool idle)
{
    const uint64_t interval_ns = sim_min(c->timeout_ns / 3, PING_INTERVAL_NS_MAX);
    c->ping_due_ns =
        sim_monotonic_ns(env) + (idle ? interval_ns : sim_random_between(env, 1, interval_ns));
}

static void set_timer(struct zk_client *c, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t due_ns = sim_min(c->ping_due_ns, c->connection.heard_ns + read_timeout_ns(c));
    sim_timer_set(env, c->timer, due_ns > now_ns ? due_ns - now_ns : 0);
}

static void transmit(struct zk_client *c, struct sim_env *env, enum zk_message message,
                     struct zk_bytes body)
{
    schedule_ping(c, env, message == ZK_SESSION_PING);
    set_timer(c, env);
    zk_send(&c->connection, env, message, body);
}

/* Requests wait behind a sync(), because a write could overtake it on the way through the leader.
 */
static void send_requests(struct zk_client *c, struct sim_env *env)
{
    while (c->connected && c->unsent && !c->syncing && c->in_flight < c->options.max_in_flight) {
        transmit(c, env, ZK_CLIENT_REQUEST, c->unsent->bytes);
        c->syncing = zk_first_op(c->unsent->bytes).type == ZK_OP_SYNC;
        c->unsent = c->unsent->next;
        c->in_flight++;
    }
}

/* ---- Connections --------------------------------------------------------------------------- */

static void connect_to_next(struct zk_client *c, struct sim_env *env)
{
    const uint32_t servers = sim_group_size_of(env, c->options.group);
    struct zk_out out = {.env = env};
    c->server = (c->server + 1) % servers;
    c->connection = zk_connect(env, sim_group_member_of(env, c->options.group, c->server));
    zk_put64(&out, c->seen_zxid);
    zk_put64(&out, c->session);
    zk_put32(&out, c->options.session_timeout_ms);
    zk_send_out(&c->connection, ZK_CONNECT, &out);
    sim_timer_set(env, c->timer, c->timeout_ns / servers);
}

static void disconnect(struct zk_client *c, struct sim_env *env)
{
    zk_close(&c->connection, env);
    c->connected = false;
    c->syncing = false;
    c->in_doubt = c->in_flight > c->in_doubt ? c->in_flight : c->in_doubt;
    c->in_flight = 0;
    c->unsent = c->requests.head;
    sim_timer_set(env, c->timer,
                  c->closing ? 0 : sim_random_between(env, 0, RECONNECT_PAUSE_NS_MAX));
}

static void restore_watches(struct zk_client *c, struct sim_env *env)
{
    struct zk_out out = {.env = env};
    zk_put64(&out, c->seen_zxid);
    for (const struct zk_item *watch = c->watches.head; watch; watch = watch->next) {
        zk_put32(&out, (uint32_t)watch->tag);
        zk_put_bytes(&out, watch->bytes);
    }
    zk_send_out(&c->connection, ZK_SET_WATCHES, &out);
}

static void connect_answered(struct zk_client *c, struct sim_env *env, struct node_in *in,
                             struct zk_news *news)
{
    const uint64_t previous = c->session;
    c->session = node_take64(in);
    if (!c->session) {
        news->kind = ZK_SESSION_EXPIRED;
        zk_queue_clear(&c->watches, env);
        zk_close(&c->connection, env);
        connect_to_next(c, env);
        return;
    }
    news->kind = previous ? ZK_NO_NEWS : ZK_SESSION_STARTED;
    c->timeout_ns = node_take32(in) * SIM_MS;
    schedule_ping(c, env, false);
    c->connected = true;
    if (c->watches.head) {
        restore_watches(c, env);
    }
    set_timer(c, env);
}

/* ---- Events -------------------------------------------------------------------------------- */

static void request_answered(struct zk_client *c, struct sim_env *env, struct node_in *in,
                             struct zk_news *news)
{
    struct zk_item *request = zk_queue_pop(&c->requests);
    const struct zk_op op = zk_first_op(request->bytes);
    news->kind = ZK_ANSWERED;
    news->token = request->tag;
    news->retried = c->in_doubt > 0;
    news->zxid = c->seen_zxid = node_take64(in);
    news->error = (int32_t)node_take32(in);
    news->failed_op = node_take32(in);
    news->stat = zk_take_stat(in);
    news->data = zk_rest(in);
    c->in_doubt -= news->retried;
    c->in_flight--;
    c->syncing = c->syncing && c->in_flight > 0;
    zk_watch_after_read(&c->watches, env, &op, news->error);
    sim_release(env, request);
}

static void receive(struct zk_client *c, struct sim_env *env, struct zk_packet *packet,
                    struct zk_news *news)
{
    if (!zk_receive(&c->connection, env, packet)) {
        disconnect(c, env);
    } else if (packet->message == ZK_CONNECT_RESPONSE) {
        connect_answered(c, env, &packet->body, news);
    } else if (packet->message == ZK_CLIENT_RESPONSE && c->in_flight > 0) {
        request_answered(c, env, &packet->body, news);
    } else if (packet->message == ZK_WATCH_EVENT) {
        news->change = node_take32(&packet->body);
        news->path = zk_take_text(&packet->body);
        if (zk_watch_fire(&c->watches, env, news->change, news->path)) {
            news->kind = ZK_WATCH_FIRED;
        }
    }
    send_requests(c, env);
}

static void timer_fired(struct zk_client *c, struct sim_env *env, struct zk_news *news)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (!c->connection.id && c->closing) {
        news->kind = ZK_SESSION_CLOSED;
    } else if (!c->connection.id) {
        connect_to_next(c, env);
    } else if (!c->connected || now_ns - c->connection.heard_ns >= read_timeout_ns(c)) {
        disconnect(c, env);
    } else if (now_ns >= c->ping_due_ns) {
        transmit(c, env, ZK_SESSION_PING, (struct zk_bytes){0});
    } else {
        set_timer(c, env);
    }
}

bool zk_client_event(struct zk_client *c, struct sim_env *env, const struct sim_event *event,
                     struct zk_news *news)
{
    struct zk_packet packet;
    *news = (struct zk_news){0};
    if (event->kind == SIM_EVENT_TIMER && event->timer == c->timer) {
        timer_fired(c, env, news);
        return true;
    }
    if (event->kind == SIM_EVENT_CLOSED && c->connection.id && event->from == c->connection.node) {
        c->connection.id = 0;
        disconnect(c, env);
    } else if (zk_packet_of(event, &packet) && packet.connection == c->connection.id) {
        receive(c, env, &packet, news);
    }
    return event->kind == SIM_EVENT_MESSAGE && event->protocol == &zk_protocol;
}

/* ---- Calls --------------------------------------------------------------------------------- */

void zk_client_boot(struct zk_client *c, struct sim_env *env,
                    const struct zk_client_options *options)
{
    *c =
        (struct zk_client){.options = *options, .timeout_ns = options->session_timeout_ms * SIM_MS};
    c->timer = sim_timers(env, 1);
    c->server = sim_random_u32(env) % sim_group_size_of(env, options->group);
    connect_to_next(c, env);
}

void zk_client_multi(struct zk_client *c, uint64_t token, struct zk_out *ops)
{
    struct zk_item **link = c->requests.head ? &c->requests.tail->next : &c->requests.head;
    zk_queue_push(&c->requests, ops->env, token, zk_written(ops));
    c->unsent = c->unsent ? c->unsent : *link;
    send_requests(c, ops->env);
    zk_out_release(ops);
}

void zk_client_request(struct zk_client *c, struct sim_env *env, uint64_t token,
                       const struct zk_op *op)
{
    struct zk_out out = {.env = env};
    zk_put_op(&out, op);
    zk_client_multi(c, token, &out);
}

void zk_client_close(struct zk_client *c, struct sim_env *env)
{
    c->closing = true;
    if (c->connected) {
        transmit(c, env, ZK_CLOSE_SESSION, (struct zk_bytes){0});
    } else {
        disconnect(c, env);
    }
}
