/* Reliable causal broadcast. The origin sends a write once; anti-entropy repairs losses, from any
 * replica that has the write. */
#include "nodes/causal/causal.h"

#define REPAIR_WRITES_MAX 128 /* Of each origin in one message. */

static void put_write(struct store *s, const struct causal_write *write)
{
    store_put(s, write->origin);
    store_put_words(s, write->vector, s->size);
    STORE_PUT(s, write->timestamp.time, write->timestamp.count);
    store_put_operation(s, &write->operation);
}

static struct causal_write take_write(const struct store *s, struct store_packet *m)
{
    struct causal_write write = {.origin = (uint32_t)(store_take(m) % s->size)};
    store_take_words(m, write.vector, s->size);
    write.timestamp.time = store_take(m);
    write.timestamp.count = store_take(m);
    write.operation = store_take_operation(m);
    return write;
}

/* The room for a write; NULL if there is no memory. */
static struct causal_write *reserve(struct causal *c, uint32_t origin, uint64_t number)
{
    struct causal_write *room = store_reserve(&c->store, &c->writes[origin], number, sizeof *room);
    if (room) {
        c->highest[origin] = sim_max(c->highest[origin], number);
    }
    return room;
}

void causal_broadcast(struct causal *c, const struct sim_operation *operation,
                      struct hybrid timestamp)
{
    struct store *s = &c->store;
    struct causal_write write = {
        .origin = s->self, .timestamp = timestamp, .operation = *operation};
    memcpy(write.vector, c->applied, sizeof write.vector);
    write.vector[s->self] = c->highest[s->self] + 1;
    if (reserve(c, s->self, write.vector[s->self])) {
        store_begin(s, CAUSAL_WRITES);
        put_write(s, &write);
        store_append(s);
        store_send_durable(s, s->self);
        store_send_durable(s, STORE_PEERS);
    }
}

static bool deliver_next(struct causal *c, uint32_t origin)
{
    if (c->applied[origin] == c->highest[origin]) {
        return false;
    }
    const struct causal_write *write = causal_write_at(c, origin, c->applied[origin] + 1);
    if (write->operation.sequence == 0 ||
        (sim_setting(c->store.env, CAUSAL_DEPENDENCIES) &&
         !vector_deliverable(write->vector, origin, c->applied, c->store.size))) {
        return false;
    }
    c->applied[origin]++;
    causal_deliver(c, write);
    return true;
}

static void on_writes(struct causal *c, struct store_packet *m)
{
    struct store *s = &c->store;
    bool news = false;
    store_begin(s, CAUSAL_WRITES);
    while (m->left > 0) {
        const struct causal_write write = take_write(s, m);
        struct causal_write *room = reserve(c, write.origin, write.vector[write.origin]);
        if (room && room->operation.sequence == 0) {
            *room = write;
            put_write(s, &write);
            news = true;
        }
    }
    if (news && m->from != s->self) {
        store_append(s);
    }
    while (news) {
        news = false;
        for (uint32_t origin = 0; origin < s->size; origin++) {
            news |= deliver_next(c, origin);
        }
    }
}

static void on_gossip(struct causal *c, struct store_packet *m)
{
    struct store *s = &c->store;
    uint64_t has[STORE_NODES_MAX];
    store_take_words(m, has, s->size);
    if (vector_leq(c->applied, has, s->size)) {
        return;
    }
    store_begin(s, CAUSAL_WRITES);
    for (uint32_t origin = 0; origin < s->size; origin++) {
        const uint64_t last = sim_min(c->applied[origin], has[origin] + REPAIR_WRITES_MAX);
        for (uint64_t number = has[origin] + 1; number <= last; number++) {
            put_write(s, causal_write_at(c, origin, number));
        }
    }
    store_send(s, m->from);
}

void causal_message(void *state, struct store_packet *m)
{
    if (m->kind == CAUSAL_WRITES) {
        on_writes(state, m);
    } else {
        on_gossip(state, m);
    }
}

void causal_gossip(void *state)
{
    struct causal *c = state;
    struct store *s = &c->store;
    if (s->size > 1) {
        store_begin(s, CAUSAL_GOSSIP);
        store_put_words(s, c->applied, s->size);
        store_send(s, (s->self + 1 + c->gossiped++ % (s->size - 1)) % s->size);
        sim_timer_set(s->env, 0, store_duration_ns(s, CAUSAL_GOSSIP_INTERVAL));
    }
}

/* ---- What checks see ---- */

static bool view_log(const void *state, uint32_t origin, struct sim_log_view *view)
{
    const struct causal *c = state;
    *view = (struct sim_log_view){.leader = SIM_NOBODY,
                                  .first = 1,
                                  .end = c->highest[origin] + 1,
                                  .commit = c->applied[origin] + 1};
    return true;
}

static bool read_entry(const void *state, struct sim_env *env, uint32_t origin, uint64_t number,
                       struct sim_entry_id *entry)
{
    const struct sim_operation *operation = &causal_write_at(state, origin, number)->operation;
    *entry = (struct sim_entry_id){.digest = store_digest(operation)};
    return operation->sequence != 0;
}

const struct sim_logs causal_logs = {"log", store_log_per_node, view_log, read_entry};
