#include "nodes/kafka/client/transactor.h"

#include "nodes/kafka/metadata/image.h"

#define ANSWER_NS (2 * SIM_S)
#define SOON_NS (20 * SIM_MS)

/* Send the request, or first find the coordinator. */
static void send(struct kafka_transactor *t, struct sim_env *env, const struct kafka_routes *routes)
{
    uint8_t bytes[28 + KAFKA_ASKED_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    const uint32_t brokers = sim_group_size_of(env, routes->brokers);
    const bool known = t->coordinator >= 0;
    const uint32_t broker =
        known ? (uint32_t)t->coordinator : (uint32_t)sim_random_between(env, 0, brokers - 1);
    kafka_put32(&out, ++t->number);
    kafka_put64(&out, (int64_t)t->id);
    kafka_put32(&out, t->hash);
    kafka_put64(&out, t->producer);
    kafka_put32(&out, t->epoch);
    if (known) {
        kafka_put_bytes(&out, t->bytes, t->size_bytes);
    } else {
        kafka_put32(&out, 1); /* The coordinator of a transaction, not of a group. */
    }
    sim_send_as(env, kafka_routes_node(routes, env, broker), &kafka_protocol,
                known ? t->message : KAFKA_FIND_COORDINATOR, out.bytes, out.size);
    sim_timer_set(env, t->timer, ANSWER_NS);
}

void kafka_transactor_ask(struct kafka_transactor *t, struct sim_env *env,
                          const struct kafka_routes *routes, uint32_t message,
                          const struct kafka_out *more)
{
    assert(t->message == 0 && more->size <= sizeof t->bytes);
    t->message = message;
    t->size_bytes = more->size;
    memcpy(t->bytes, more->bytes, more->size);
    send(t, env, routes);
}

static bool is_retriable(int error)
{
    return error == KAFKA_CONCURRENT_TRANSACTIONS || error == KAFKA_NOT_COORDINATOR ||
           error == KAFKA_COORDINATOR_NOT_AVAILABLE || error == KAFKA_COORDINATOR_LOAD_IN_PROGRESS;
}

static enum kafka_transactor_news take_answer(struct kafka_transactor *t, struct sim_env *env,
                                              const struct kafka_routes *routes, uint32_t message,
                                              struct kafka_in *in, uint32_t *done)
{
    const int error = kafka_take32(in);
    if (message == KAFKA_FIND_COORDINATOR) {
        t->coordinator = error ? -1 : kafka_take32(in);
        if (t->coordinator >= 0) {
            send(t, env, routes);
        } else {
            sim_timer_set(env, t->timer, t->backoff_ns);
        }
        return KAFKA_STILL_ASKING;
    }
    if (is_retriable(error)) {
        const bool soon = error == KAFKA_CONCURRENT_TRANSACTIONS; /* The last one is ending. */
        t->coordinator = soon ? t->coordinator : -1;
        sim_timer_set(env, t->timer, soon ? SOON_NS : t->backoff_ns);
        return KAFKA_STILL_ASKING;
    }
    if (!error) {
        t->producer = kafka_take64(in);
        t->epoch = kafka_take32(in);
    }
    t->error = error;
    t->message = 0;
    sim_timer_cancel(env, t->timer);
    *done = message;
    return KAFKA_ANSWERED;
}

enum kafka_transactor_news kafka_transactor_event(struct kafka_transactor *t, struct sim_env *env,
                                                  const struct kafka_routes *routes,
                                                  const struct sim_event *event, uint32_t *done)
{
    if (!t->active) {
        return KAFKA_NOT_THE_TRANSACTORS;
    }
    if (event->kind == SIM_EVENT_TIMER && event->timer == t->timer) {
        if (t->message) {
            send(t, env, routes);
        }
        return KAFKA_STILL_ASKING;
    }
    if (event->kind == SIM_EVENT_CLOSED && t->coordinator >= 0 &&
        event->from == kafka_routes_node(routes, env, (uint32_t)t->coordinator)) {
        t->coordinator = -1;
        if (t->message) {
            sim_timer_set(env, t->timer, t->backoff_ns);
        }
    }
    if (event->kind == SIM_EVENT_MESSAGE && event->protocol == &kafka_protocol && t->message) {
        struct kafka_in in = kafka_in(event->data, event->size_bytes);
        const uint32_t request = event->message_kind - 1;
        if ((request == KAFKA_FIND_COORDINATOR || request == t->message) &&
            kafka_take32(&in) == t->number) {
            return take_answer(t, env, routes, request, &in, done);
        }
    }
    return KAFKA_NOT_THE_TRANSACTORS;
}

void kafka_transactor_boot(struct kafka_transactor *t, struct sim_env *env, const char *name,
                           uint64_t backoff_ns)
{
    *t = (struct kafka_transactor){.active = *name != '\0',
                                   .coordinator = -1,
                                   .producer = -1,
                                   .epoch = -1,
                                   .backoff_ns = backoff_ns};
    if (t->active) {
        t->id = sim_hash_name(name);
        t->hash = kafka_java_hash(name);
        t->timer = sim_timers(env, 1);
        t->number = (int32_t)(t->timer << 20);
    }
}
