#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/group/messages.h"

struct message {
    struct message *next;
    uint32_t kind; /* enum kafka_message */
    struct kafka_out content;
    uint8_t bytes[];
};

struct messages {
    struct message *first;
    struct message *last;
};

enum stage { IN_SOCKET, READ, QUEUED, HANDLED }; /* Of the first request of a connection. */

enum purpose { TO_FETCH, TO_PRODUCE, TO_COORDINATE, PURPOSES }; /* Of a connection. */

struct kafka_connection {
    struct messages requests;
    struct messages responses;
    enum stage stage;
    int32_t serial; /* Of a producer's connection; of a member's, the number of its last request. */
    int32_t awaited;    /* The number of the request that has no answer yet; 0: none. */
    uint64_t ticket;    /* Orders the requests within a stage. */
    uint64_t done_ns;   /* When its I/O thread finishes. */
    uint64_t unmute_ns; /* As in Kafka, a change of the quota does not move this. */
    struct kafka_quota quota;
};

/* NULL: it was never needed. */
static struct kafka_connection *find(const struct kafka_requests *q, uint32_t node,
                                     enum purpose purpose)
{
    const uint32_t index = PURPOSES * node + purpose;
    return index < q->capacity ? &q->connections[index] : NULL;
}

/* NULL: out of memory. */
static struct kafka_connection *connection_of(struct kafka_requests *q, struct sim_env *env,
                                              uint32_t node, enum purpose purpose)
{
    return KAFKA_GROW(env, q->connections, q->capacity, PURPOSES * node + purpose)
               ? find(q, node, purpose)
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

/* The time until the bucket is full. `rate` is the index of a setting, which may have changed. */
static uint64_t debt_ns(const struct kafka_quota *quota, const struct sim_env *env, uint32_t rate)
{
    const uint64_t current = (uint64_t)sim_setting(env, rate);
    /* The time of a change is unknown, so the higher of the two rates has paid since the last use.
     */
    const uint64_t higher = current > quota->rate ? current : quota->rate;
    const uint64_t owed_ns = sim_muldiv64(quota->debt_ns, quota->rate, higher);
    const uint64_t paid_ns = sim_monotonic_ns(env) - quota->used_ns;
    return owed_ns > paid_ns ? sim_muldiv64(owed_ns - paid_ns, higher, current) : 0;
}

/* The time until the bucket is no longer overdrawn. */
static uint64_t overdraft_ns(const struct kafka_quota *quota, const struct sim_env *env,
                             uint32_t rate)
{
    const uint64_t left_ns = debt_ns(quota, env, rate);
    return left_ns / SIM_S >= burst_seconds(env) ? left_ns - burst_seconds(env) * SIM_S : 0;
}

static void use(struct kafka_quota *quota, const struct sim_env *env, uint32_t rate,
                uint64_t size_bytes)
{
    const uint64_t left_ns = debt_ns(quota, env, rate);
    quota->rate = (uint64_t)sim_setting(env, rate);
    quota->debt_ns = sim_add_sat(left_ns, sim_muldiv64(size_bytes, SIM_S, quota->rate));
    quota->used_ns = sim_monotonic_ns(env);
}

void kafka_charge_move(struct kafka_requests *q, const struct sim_env *env, uint64_t size_bytes,
                       bool in_sync)
{
    /* Kafka forgets bytes after its window, so followers in sync cannot run up a greater debt. */
    if (sim_setting(env, KAFKA_SET_MOVE_RATE) != KAFKA_UNLIMITED &&
        !(in_sync && q->moves.debt_ns > 0 &&
          overdraft_ns(&q->moves, env, KAFKA_SET_MOVE_RATE) / SIM_S >= burst_seconds(env))) {
        use(&q->moves, env, KAFKA_SET_MOVE_RATE, size_bytes);
    }
}

uint64_t kafka_charge_move_in(struct kafka_requests *q, const struct sim_env *env,
                              uint64_t size_bytes)
{
    if (sim_setting(env, KAFKA_SET_MOVE_IN_RATE) == KAFKA_UNLIMITED) {
        return 0;
    }
    use(&q->moves_in, env, KAFKA_SET_MOVE_IN_RATE, size_bytes);
    return overdraft_ns(&q->moves_in, env, KAFKA_SET_MOVE_IN_RATE);
}

bool kafka_are_moves_throttled(const struct kafka_requests *q, const struct sim_env *env)
{
    return overdraft_ns(&q->moves, env, KAFKA_SET_MOVE_RATE) > 0;
}

void kafka_charge(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t rate,
                  uint64_t size_bytes)
{
    struct kafka_connection *c =
        sim_setting(env, rate) == KAFKA_UNLIMITED
            ? NULL
            : connection_of(&b->requests, env, node,
                            rate == KAFKA_SET_PRODUCER_RATE ? TO_PRODUCE : TO_FETCH);
    if (c) {
        use(&c->quota, env, rate, size_bytes);
    }
    if (c && rate == KAFKA_SET_PRODUCER_RATE) {
        c->unmute_ns = sim_add_sat(sim_monotonic_ns(env), overdraft_ns(&c->quota, env, rate));
    }
}

bool kafka_is_throttled(const struct kafka_requests *q, const struct sim_env *env, uint32_t node)
{
    const struct kafka_connection *c = find(q, node, TO_FETCH);
    return c && c->quota.debt_ns > 0 && overdraft_ns(&c->quota, env, KAFKA_SET_CONSUMER_RATE) > 0;
}

int32_t kafka_throttle_ms(const struct kafka_requests *q, const struct sim_env *env, uint32_t node)
{
    const struct kafka_connection *c = find(q, node, TO_PRODUCE);
    if (!c || c->unmute_ns <= sim_monotonic_ns(env)) {
        return 0;
    }
    const uint64_t left_ms = (c->unmute_ns - sim_monotonic_ns(env)) / SIM_MS;
    return left_ms < INT32_MAX ? (int32_t)left_ms : INT32_MAX;
}

static uint64_t muted_until_ns(const struct kafka_connection *c)
{
    return c->awaited ? SIM_NEVER : c->unmute_ns;
}

/* ---- Network threads ----------------------------------------------------------------------- */

/* Append a copy of a message. */
static void push(struct messages *list, struct sim_env *env, uint32_t kind, const uint8_t *bytes,
                 uint32_t size_bytes, uint32_t padding_bytes)
{
    struct message *m = sim_alloc(env, sizeof *m + size_bytes);
    if (m) {
        m->kind = kind;
        m->content =
            (struct kafka_out){.bytes = m->bytes, .capacity = size_bytes, .padding = padding_bytes};
        kafka_put_bytes(&m->content, bytes, size_bytes);
        *(list->first ? &list->last->next : &list->first) = m;
        list->last = m;
    }
}

static uint64_t thread_bit(const struct sim_env *env, uint32_t node)
{
    return UINT64_C(1) << node % (uint32_t)sim_setting(env, KAFKA_SET_NETWORK_THREADS) % 64;
}

void kafka_respond(struct kafka_requests *q, struct sim_env *env, uint32_t node, uint32_t message,
                   const struct kafka_out *out)
{
    struct kafka_connection *c =
        find(q, node, message == KAFKA_PRODUCE_RESPONSE ? TO_PRODUCE : TO_FETCH);
    if (q->blocked && (q->blocked & thread_bit(env, node)) && c) {
        push(&c->responses, env, message, out->bytes, out->size, out->padding);
    } else {
        kafka_send(env, node, message, out);
    }
}

static void send_responses(struct messages *responses, struct sim_env *env, uint32_t node)
{
    while (responses->first) {
        struct message *m = responses->first;
        responses->first = m->next;
        kafka_send(env, node, m->kind, &m->content);
        sim_release(env, m);
    }
}

/* Let the threads that are not blocked send and read. True if they have read a request. */
static bool poll_sockets(struct kafka_requests *q, struct sim_env *env)
{
    bool read = false;
    q->blocked = 0;
    for (uint32_t i = 0; i < q->capacity; i++) {
        q->blocked |= q->connections[i].stage == READ ? thread_bit(env, i / PURPOSES) : 0;
    }
    for (uint32_t i = 0; i < q->capacity; i++) {
        struct kafka_connection *c = &q->connections[i];
        if (q->blocked && (q->blocked & thread_bit(env, i / PURPOSES))) {
            continue;
        }
        send_responses(&c->responses, env, i / PURPOSES);
        if (c->stage == IN_SOCKET && c->requests.first &&
            muted_until_ns(c) <= sim_monotonic_ns(env)) {
            c->stage = READ;
            c->ticket = q->tickets++;
            read = true;
        }
    }
    return read;
}

/* ---- The queue and the I/O threads --------------------------------------------------------- */

static void handle(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    struct kafka_connection *c;
    switch (event->message_kind) {
    case KAFKA_FETCH:
        if (event->from - b->first_node >= sim_group_size(env) &&
            (c = connection_of(&b->requests, env, event->from, TO_FETCH))) {
            c->awaited = kafka_take32(&in);
        }
        kafka_serve(b, env, event);
        break;
    case KAFKA_METADATA:
        kafka_tell_metadata(b, env, event);
        break;
    case KAFKA_FIND_COORDINATOR:
        kafka_find_coordinator(b, env, event);
        break;
    case KAFKA_PRODUCE:
        if ((c = connection_of(&b->requests, env, event->from, TO_PRODUCE))) {
            const int32_t number = kafka_take32(&in);
            c->awaited = kafka_take32(&in) != 0 ? number : 0; /* With acks=0 there is no answer. */
            kafka_verify(b, env, event);
        }
        break;
    default:
        if ((c = connection_of(&b->requests, env, event->from, TO_COORDINATE))) {
            c->awaited = kafka_awaits_journal(event->message_kind) ? kafka_take32(&in) : 0;
            kafka_coordinate(b, env, event);
        }
        break;
    }
}

static void finish(struct kafka_broker *b, struct sim_env *env, uint32_t index)
{
    struct kafka_connection *c = &b->requests.connections[index];
    struct message *m = c->requests.first;
    c->requests.first = m->next;
    c->stage = IN_SOCKET;
    b->requests.busy--;
    const struct sim_event event =
        kafka_message_event(index / PURPOSES, m->kind, m->bytes, m->content.size);
    handle(b, env, &event);
    sim_release(env, m);
}

/* The connection in a stage that was read first; NULL: none. */
static struct kafka_connection *oldest_in(const struct kafka_requests *q, enum stage stage)
{
    struct kafka_connection *oldest = NULL;
    for (uint32_t i = 0; i < q->capacity; i++) {
        struct kafka_connection *c = &q->connections[i];
        oldest = c->stage == stage && (!oldest || c->ticket < oldest->ticket) ? c : oldest;
    }
    return oldest;
}

/* Move a request out of the queue, or else one into it. False if neither is possible. */
static bool advance_queue(struct kafka_requests *q, struct sim_env *env)
{
    const bool starts = q->queued > 0 && q->busy < sim_setting(env, KAFKA_SET_THREADS);
    struct kafka_connection *c = oldest_in(q, starts ? QUEUED : READ);
    if (!c || (!starts && q->queued >= sim_setting(env, KAFKA_SET_QUEUED))) {
        return false;
    }
    if (starts) {
        c->stage = HANDLED;
        c->done_ns =
            sim_monotonic_ns(env) + 1 + (uint64_t)sim_setting(env, KAFKA_SET_HANDLER_TIME) * SIM_US;
        q->queued--;
        q->busy++;
    } else {
        c->stage = QUEUED;
        q->queued++;
    }
    return true;
}

/* The next time at which an I/O thread finishes or a connection is unmuted. */
static uint64_t next_wake_ns(const struct kafka_requests *q, uint64_t now_ns)
{
    uint64_t wake_ns = SIM_NEVER;
    for (uint32_t i = 0; i < q->capacity; i++) {
        const struct kafka_connection *c = &q->connections[i];
        if (c->requests.first) {
            const uint64_t at_ns = c->stage == HANDLED ? c->done_ns : muted_until_ns(c);
            wake_ns = at_ns > now_ns && at_ns < wake_ns ? at_ns : wake_ns;
        }
    }
    return wake_ns;
}

void kafka_run_requests(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_requests *q = &b->requests;
    const uint64_t now_ns = sim_monotonic_ns(env);
    for (uint32_t i = 0; i < q->capacity; i++) {
        if (q->connections[i].stage == HANDLED && q->connections[i].done_ns <= now_ns) {
            finish(b, env, i);
        }
    }
    while (advance_queue(q, env) || poll_sockets(q, env)) {
    }
    const uint64_t wake_ns = next_wake_ns(q, now_ns);
    if (wake_ns != SIM_NEVER) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_REQUESTS, wake_ns - now_ns);
    }
    sim_publish(env, KAFKA_BROKER_QUEUE, q->queued);
}

static void visit_batches(const struct message *m, kafka_queued_fn visit, void *context)
{
    struct node_in in = node_in(m->bytes, m->content.size);
    struct kafka_batch batch;
    (void)node_take(&in, 4 + 4 + 4 + 8 + 4); /* The header; see produce.c. */
    for (int32_t partition = kafka_take32(&in); kafka_batch_read(&in, &batch);
         partition = kafka_take32(&in)) {
        visit(context, (uint32_t)partition, &batch);
    }
}

void kafka_visit_queued(const struct kafka_requests *q, kafka_queued_fn visit, void *context)
{
    for (uint32_t i = 0; i < q->capacity; i++) {
        for (const struct message *m = q->connections[i].requests.first; m; m = m->next) {
            if (m->kind == KAFKA_PRODUCE) {
                visit_batches(m, visit, context);
            }
        }
    }
}

/* If an answer is open, the requests behind it are never read. */
static void end_connection(struct kafka_connection *c, struct sim_env *env)
{
    while (c->awaited && c->requests.first) {
        struct message *m = c->requests.first;
        c->requests.first = m->next;
        sim_release(env, m);
    }
    c->awaited = 0;
}

static enum purpose purpose_of(uint32_t message)
{
    return message == KAFKA_PRODUCE ? TO_PRODUCE
           : message == KAFKA_FETCH || message == KAFKA_METADATA ||
                   message == KAFKA_FIND_COORDINATOR
               ? TO_FETCH
               : TO_COORDINATE;
}

/* Is this Metadata or FindCoordinator from a producer? The latter ends with its type. */
static bool is_of_producer(const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    if (event->message_kind == KAFKA_METADATA) {
        return kafka_take32(&in) & KAFKA_FROM_PRODUCER;
    }
    (void)kafka_take_keyed(&in);
    return kafka_take32(&in) != 0;
}

/* A member looks its coordinator up before each new connection, which leaves a gap in the numbers.
 */
static void follow_member(struct kafka_requests *q, struct sim_env *env,
                          const struct sim_event *event)
{
    struct kafka_connection *c = connection_of(q, env, event->from, TO_COORDINATE);
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    if (c) {
        if ((uint32_t)number != (uint32_t)c->serial + 1) {
            end_connection(c, env);
        }
        c->serial = number;
    }
}

void kafka_admit(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_requests *q = &b->requests;
    const uint32_t message = event->message_kind;
    const bool asks = message == KAFKA_METADATA || message == KAFKA_FIND_COORDINATOR;
    const enum purpose purpose = asks && is_of_producer(event) ? TO_PRODUCE : purpose_of(message);
    if (purpose == TO_COORDINATE) {
        follow_member(q, env, event);
    }
    struct kafka_connection *c = find(q, event->from, purpose);
    if (c && c->awaited && message == KAFKA_FETCH) { /* So this is a new connection. */
        kafka_answered(b, env, event->from, message, c->awaited);
    }
    const bool held = c && (c->requests.first || c->awaited ||
                            (c->unmute_ns > 0 && c->unmute_ns > sim_monotonic_ns(env)));
    if (!held &&
        (asks || purpose == TO_COORDINATE || sim_setting(env, KAFKA_SET_HANDLER_TIME) == 0)) {
        handle(b, env, event);
        return;
    }
    c = connection_of(q, env, event->from, purpose);
    if (c) {
        push(&c->requests, env, event->message_kind, event->data, event->size_bytes, 0);
    }
    if (c && !c->awaited) {
        kafka_run_requests(b, env);
    }
}

void kafka_answered(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t message,
                    int32_t number)
{
    struct kafka_connection *c = find(&b->requests, node, purpose_of(message));
    if (c && c->awaited == number) {
        c->awaited = 0;
        if (c->requests.first) {
            sim_timer_set(env, b->timers + KAFKA_TIMER_REQUESTS, 0);
        }
    }
}

void kafka_requests_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node,
                           int32_t serial)
{
    struct kafka_connection *c = connection_of(&b->requests, env, node, TO_PRODUCE);
    if (!c || (serial != 0 && serial == c->serial)) {
        return;
    }
    end_connection(c, env);
    c->serial = serial;
}
