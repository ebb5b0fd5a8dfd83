#include "nodes/kafka/client/connections.h"

#include "nodes/kafka/common/errors.h"
#include "sim/process.h"

#define SYN_REPEAT_NS SIM_S /* TCP repeats a handshake after 1, 3, 7, ... s (RFC 6298). */

const char *const kafka_libraries[] = {"java", "librdkafka", NULL};

static uint64_t own_ms(const struct kafka_connections *n, const struct sim_env *env,
                       enum kafka_connection_setting setting)
{
    return kafka_ms(env, n->settings + setting);
}

/* ---- Times --------------------------------------------------------------------------------- */

/* `first_ns`, doubled `times` times, multiplied by a random percentage, and at most `most_ns`. */
static uint64_t doubled_ns(struct sim_env *env, uint64_t first_ns, uint64_t most_ns, uint32_t times,
                           uint32_t percent_min, uint32_t percent_max)
{
    uint64_t ns = first_ns;
    for (; times > 0 && ns > 0 && ns < most_ns; times--) {
        ns *= 2;
    }
    ns = ns < most_ns ? ns : most_ns;
    ns = sim_random_between(env, ns / 100 * percent_min, ns / 100 * percent_max);
    return ns < most_ns ? ns : most_ns;
}

static uint64_t jittered_ns(struct sim_env *env, uint64_t first_ns, uint64_t most_ns,
                            uint32_t times)
{
    return first_ns >= most_ns ? most_ns : doubled_ns(env, first_ns, most_ns, times, 80, 120);
}

uint64_t kafka_backoff_ns(const struct kafka_connections *n, struct sim_env *env, uint32_t repeats)
{
    const uint64_t first_ns = kafka_ms(env, KAFKA_CLIENT_BACKOFF);
    return kafka_has_rule(n->rules, KAFKA_RULE_EXPONENTIAL_BACKOFF)
               ? jittered_ns(env, first_ns, kafka_ms(env, n->backoff_max), repeats)
               : first_ns;
}

uint64_t kafka_timeout_ns(const struct kafka_connections *n, const struct sim_env *env)
{
    return n->librdkafka ? own_ms(n, env, KAFKA_CONNECTION_SOCKET_TIMEOUT)
                         : kafka_ms(env, KAFKA_CLIENT_REQUEST_TIMEOUT);
}

/* Set the timer to the next end of a backoff, or of a wait for a handshake. */
static void set_timer(const struct kafka_connections *n, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t next_ns = SIM_NEVER;
    for (const struct kafka_link *l = n->links; l < n->links + 2 * (size_t)n->count; l++) {
        const bool connects = l->state == KAFKA_LINK_CONNECTING;
        if (connects || (l->state == KAFKA_LINK_DOWN && l->due_ns > now_ns)) {
            const uint64_t due_ns = connects && l->repeat_ns < l->due_ns ? l->repeat_ns : l->due_ns;
            next_ns = due_ns < next_ns ? due_ns : next_ns;
        }
    }
    if (next_ns == SIM_NEVER) {
        sim_timer_cancel(env, n->timer);
    } else {
        sim_timer_set(env, n->timer, next_ns > now_ns ? next_ns - now_ns : 0);
    }
}

/* ---- Opening ------------------------------------------------------------------------------- */

static void shake_hands(struct kafka_connections *n, struct sim_env *env, uint32_t link)
{
    struct kafka_link *l = &n->links[link];
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint8_t bytes[8];
    sim_put32(bytes, (uint32_t)l->serial);
    sim_put32(bytes + 4, n->load_max > 0 ? (uint32_t)l->serial : 0);
    sim_send_as(env, kafka_link_node(n, env, link), &kafka_protocol, KAFKA_API_VERSIONS, bytes,
                sizeof bytes);
    l->repeat_ns = now_ns + SYN_REPEAT_NS + (now_ns > l->tried_ns ? now_ns - l->tried_ns : 0);
}

bool kafka_connect(struct kafka_connections *n, struct sim_env *env, uint32_t link)
{
    struct kafka_link *l = &n->links[link];
    l->bootstraps = false;
    if (l->state == KAFKA_LINK_DOWN && l->due_ns <= sim_monotonic_ns(env)) {
        const uint64_t first_ns = own_ms(n, env, KAFKA_CONNECTION_SETUP);
        const uint64_t most_ns = own_ms(n, env, KAFKA_CONNECTION_SETUP_MAX);
        l->state = KAFKA_LINK_CONNECTING;
        l->serial = ++n->serial;
        l->tried_ns = sim_monotonic_ns(env) + 1;
        l->due_ns = l->tried_ns +
                    (n->librdkafka ? first_ns : jittered_ns(env, first_ns, most_ns, l->attempts));
        l->attempts++;
        sim_reconnect(env, kafka_link_node(n, env, link));
        shake_hands(n, env, link);
        set_timer(n, env);
    }
    return l->state == KAFKA_LINK_READY;
}

/* The connection to a bootstrap server belongs to no broker, so it loses against any that does. */
static uint32_t cost_of(const struct kafka_link *l)
{
    return l->bootstraps ? UINT32_MAX : l->load;
}

/* While a connection is being opened, the Java client opens no other for such a request. */
uint32_t kafka_connect_any(struct kafka_connections *n, struct sim_env *env)
{
    const uint32_t first = (uint32_t)sim_random_between(env, 0, n->count - 1);
    uint32_t ready = SIM_NOBODY;
    uint32_t oldest = SIM_NOBODY;
    bool waits = false;
    for (uint32_t k = 0; k < n->count; k++) {
        const uint32_t i = (first + k) % n->count;
        const struct kafka_link *l = &n->links[i];
        if (l->state == KAFKA_LINK_READY && (n->load_max == 0 || l->load < n->load_max)) {
            ready = ready == SIM_NOBODY || cost_of(l) < cost_of(&n->links[ready]) ? i : ready;
        } else if (l->state == KAFKA_LINK_DOWN && l->due_ns <= sim_monotonic_ns(env)) {
            oldest = oldest == SIM_NOBODY || l->tried_ns < n->links[oldest].tried_ns ? i : oldest;
        }
        waits = waits || (l->state == KAFKA_LINK_CONNECTING && !(n->librdkafka && l->failures));
    }
    if (ready == SIM_NOBODY && oldest != SIM_NOBODY && !waits) {
        (void)kafka_connect(n, env, oldest);
        n->links[oldest].bootstraps = !n->was_ready;
    } else if (ready != SIM_NOBODY && n->was_cut) {
        n->links[ready].bootstraps = false; /* The client would open one of the broker's own now. */
    }
    return ready;
}

void kafka_leave_bootstrap(struct kafka_connections *n, struct sim_env *env, uint32_t link)
{
    if (n->links[link].bootstraps && n->links[link].load == 0 && !n->librdkafka) {
        n->links[link] = (struct kafka_link){0};
        (void)kafka_connect_any(n, env); /* Its Sender connects before it backs off. */
    }
}

static bool take_handshake(struct kafka_connections *n, struct sim_env *env,
                           const struct sim_event *event, uint32_t broker)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t serial = kafka_take32(&in);
    struct kafka_link *l =
        &n->links[n->links[broker].serial == serial ? broker : broker + n->count];
    if (l->serial != serial || l->state != KAFKA_LINK_CONNECTING) {
        return false;
    }
    l->state = KAFKA_LINK_READY;
    n->was_ready = true;
    l->failures = l->attempts = 0;
    set_timer(n, env);
    return true;
}

/* ---- Closing ------------------------------------------------------------------------------- */

/* The Java client backs off from the failure, librdkafka from its last attempt to connect. */
static void end(struct kafka_connections *n, struct sim_env *env, uint32_t link, int error)
{
    struct kafka_link *l = &n->links[link];
    if (l->state == KAFKA_LINK_DOWN) {
        return;
    }
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t first_ns = own_ms(n, env, KAFKA_CONNECTION_BACKOFF);
    const uint64_t most_ns = own_ms(n, env, KAFKA_CONNECTION_BACKOFF_MAX);
    l->due_ns = n->librdkafka
                    ? l->tried_ns + doubled_ns(env, first_ns, most_ns,
                                               l->attempts > 0 ? l->attempts - 1 : 0, 75, 150)
                    : now_ns + jittered_ns(env, first_ns, most_ns, l->failures);
    l->due_ns = l->due_ns > now_ns + SIM_MS ? l->due_ns : now_ns + SIM_MS;
    n->was_cut = n->was_cut || l->state == KAFKA_LINK_READY;
    l->state = KAFKA_LINK_DOWN;
    l->tried_ns = now_ns;
    l->failures++;
    l->lost = error;
    n->any_lost = true;
    set_timer(n, env);
}

void kafka_disconnect(struct kafka_connections *n, struct sim_env *env, uint32_t link)
{
    end(n, env, link,
        n->librdkafka                                        ? KAFKA_RD_TIMED_OUT
        : kafka_has_rule(n->rules, KAFKA_RULE_TIMEOUT_ERROR) ? KAFKA_REQUEST_TIMED_OUT
                                                             : KAFKA_NETWORK_EXCEPTION);
}

uint32_t kafka_next_lost(struct kafka_connections *n, int *error)
{
    for (uint32_t i = 0; n->any_lost && i < 2 * n->count; i++) {
        if (n->links[i].lost) {
            *error = n->links[i].lost;
            n->links[i].lost = 0;
            return i;
        }
    }
    n->any_lost = false;
    return SIM_NOBODY;
}

/* ---- Events -------------------------------------------------------------------------------- */

static void timer_fired(struct kafka_connections *n, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < 2 * n->count; i++) {
        const struct kafka_link *l = &n->links[i];
        if (l->state == KAFKA_LINK_CONNECTING && l->due_ns <= now_ns) {
            kafka_disconnect(n, env, i);
        } else if (l->state == KAFKA_LINK_CONNECTING && l->repeat_ns <= now_ns) {
            shake_hands(n, env, i);
        }
    }
    set_timer(n, env);
}

bool kafka_connections_event(struct kafka_connections *n, struct sim_env *env,
                             const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_TIMER && event->timer == n->timer) {
        timer_fired(n, env);
        return true;
    }
    const bool closed = event->kind == SIM_EVENT_CLOSED;
    if (!closed && (event->kind != SIM_EVENT_MESSAGE || event->protocol != &kafka_protocol ||
                    event->message_kind != KAFKA_API_VERSIONS_RESPONSE)) {
        return false;
    }
    const uint32_t broker = kafka_broker_place(n, env, event->from);
    if (broker >= n->count) {
        return false;
    }
    if (closed) {
        const int error = n->librdkafka ? KAFKA_RD_TRANSPORT : KAFKA_NETWORK_EXCEPTION;
        end(n, env, broker, error);
        end(n, env, broker + n->count, error);
    }
    return closed || take_handshake(n, env, event, broker);
}

void kafka_connections_boot(struct kafka_connections *n, struct sim_env *env, uint32_t load_max)
{
    n->brokers = (uint32_t)sim_setting(env, KAFKA_CLIENT_SERVERS);
    n->count = sim_group_size_of(env, n->brokers);
    n->settings = sim_setting_index(env, "client.library");
    n->backoff_max = sim_setting_index(env, "retry.backoff.max.ms");
    n->load_max = load_max;
    n->timer = sim_timers(env, 1);
    n->serial = kafka_first_request(env);
    n->librdkafka = sim_setting(env, n->settings + KAFKA_CONNECTION_LIBRARY) != 0;
    n->rules =
        kafka_rules(n->librdkafka ? KAFKA_KRAFT_4_X : sim_setting(env, KAFKA_CLIENT_VERSION));
    n->links = sim_alloc(env, 2 * (size_t)n->count * sizeof *n->links);
}
