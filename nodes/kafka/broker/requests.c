#include "nodes/kafka/broker/broker.h"

struct request {
    struct request *next;
    struct sim_event event;
    uint8_t bytes[];
};

struct kafka_connection {
    struct request *first;
    struct request *last;
    uint64_t ticket;  /* The place of its first request in the queue. */
    uint64_t done_ns; /* When a thread finishes that request; 0: no thread has it. */
    struct kafka_quota produced;
    struct kafka_quota consumed;
};

/* NULL: out of memory. */
static struct kafka_connection *connection_of(struct kafka_requests *q, struct sim_env *env,
                                              uint32_t node)
{
    return kafka_grow(env, &q->connections, &q->capacity, node, sizeof *q->connections)
               ? &q->connections[node]
               : NULL;
}

/* ---- Quotas -------------------------------------------------------------------------------- */

/* Kafka averages over at least all windows but the current one, which allows such a burst. */
static uint64_t burst_seconds(const struct sim_env *env)
{
    return (uint64_t)(sim_setting(env, KAFKA_SET_QUOTA_WINDOWS) - 1) *
           (uint64_t)sim_setting(env, KAFKA_SET_QUOTA_WINDOW);
}

uint32_t kafka_fetch_limit(const struct sim_env *env, uint32_t max_bytes)
{
    const uint64_t rate = (uint64_t)sim_setting(env, KAFKA_SET_CONSUMER_RATE);
    return rate < max_bytes && burst_seconds(env) <= max_bytes / rate
               ? (uint32_t)(rate * burst_seconds(env))
               : max_bytes;
}

void kafka_quota_use(struct kafka_quota *quota, const struct sim_env *env, uint32_t rate,
                     uint64_t size_bytes)
{
    if (sim_setting(env, rate) == KAFKA_UNLIMITED) {
        return;
    }
    const uint64_t burst_s = burst_seconds(env);
    const uint64_t now_ns = sim_monotonic_ns(env);
    quota->full_ns = (quota->full_ns > now_ns ? quota->full_ns : now_ns) +
                     sim_muldiv64(size_bytes, SIM_S, (uint64_t)sim_setting(env, rate));
    quota->free_ns = quota->full_ns / SIM_S >= burst_s ? quota->full_ns - burst_s * SIM_S : 0;
}

void kafka_charge(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t rate,
                  uint64_t size_bytes)
{
    struct kafka_connection *c =
        sim_setting(env, rate) == KAFKA_UNLIMITED ? NULL : connection_of(&b->requests, env, node);
    if (c) {
        kafka_quota_use(rate == KAFKA_SET_PRODUCER_RATE ? &c->produced : &c->consumed, env, rate,
                        size_bytes);
    }
}

static uint64_t muted_until_ns(const struct kafka_connection *c, const struct sim_event *event)
{
    return event->message_kind == KAFKA_PRODUCE ? c->produced.free_ns : c->consumed.free_ns;
}

/* ---- The queue ----------------------------------------------------------------------------- */

static void handle(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    (event->message_kind == KAFKA_PRODUCE ? kafka_verify : kafka_serve)(b, env, event);
}

static void finish(struct kafka_broker *b, struct sim_env *env, struct kafka_connection *c)
{
    struct request *request = c->first;
    c->first = request->next;
    c->done_ns = 0;
    c->ticket = b->requests.tickets++;
    b->requests.busy--;
    b->requests.count--;
    handle(b, env, &request->event);
    sim_release(env, request);
}

/* The connection whose request has waited longest for a thread; NULL: none. `*wake_ns` is the
 * next time at which a thread finishes or a connection is unmuted. */
static struct kafka_connection *next_in_line(const struct kafka_requests *q, uint64_t now_ns,
                                             uint64_t *wake_ns)
{
    struct kafka_connection *next = NULL;
    *wake_ns = SIM_NEVER;
    for (uint32_t i = 0; i < q->capacity; i++) {
        struct kafka_connection *c = &q->connections[i];
        if (!c->first) {
            continue;
        }
        const uint64_t at_ns = c->done_ns ? c->done_ns : muted_until_ns(c, &c->first->event);
        if (c->done_ns || at_ns > now_ns) {
            *wake_ns = at_ns < *wake_ns ? at_ns : *wake_ns;
        } else if (!next || c->ticket < next->ticket) {
            next = c;
        }
    }
    return next;
}

void kafka_run_requests(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_requests *q = &b->requests;
    const uint64_t now_ns = sim_monotonic_ns(env);
    struct kafka_connection *c;
    uint64_t wake_ns;
    for (uint32_t i = 0; i < q->capacity; i++) {
        if (q->connections[i].done_ns && q->connections[i].done_ns <= now_ns) {
            finish(b, env, &q->connections[i]);
        }
    }
    while ((c = next_in_line(q, now_ns, &wake_ns)) &&
           q->busy < sim_setting(env, KAFKA_SET_THREADS)) {
        c->done_ns = now_ns + 1 + (uint64_t)sim_setting(env, KAFKA_SET_HANDLER_TIME) * SIM_US;
        q->busy++;
    }
    if (wake_ns != SIM_NEVER) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_REQUESTS, wake_ns - now_ns);
    }
    sim_publish(env, KAFKA_BROKER_QUEUE, q->count - q->busy);
}

void kafka_admit(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_requests *q = &b->requests;
    struct kafka_connection *c = event->from < q->capacity ? &q->connections[event->from] : NULL;
    const bool held = c && (c->first || muted_until_ns(c, event) > sim_monotonic_ns(env));
    if (!held && sim_setting(env, KAFKA_SET_HANDLER_TIME) == 0) {
        handle(b, env, event);
        return;
    }
    c = connection_of(q, env, event->from);
    struct request *request =
        c && event->size_bytes ? sim_alloc(env, sizeof *request + event->size_bytes) : NULL;
    if (!request) {
        return;
    }
    request->event = *event;
    request->event.data = memcpy(request->bytes, event->data, event->size_bytes);
    c->ticket = c->first ? c->ticket : q->tickets++;
    *(c->first ? &c->last->next : &c->first) = request;
    c->last = request;
    q->count++;
    kafka_run_requests(b, env);
}
