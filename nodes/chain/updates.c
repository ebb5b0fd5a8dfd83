/* Updates travel down the chain, and acknowledgements travel up. */
#include "nodes/chain/chain.h"

#define RESEND_UPDATES_MAX 512

static struct sim_operation *update_at(const struct chain *c, uint64_t index)
{
    return (struct sim_operation *)(void *)c->log.bytes + index;
}

static void compose(struct chain *c, uint32_t kind, uint64_t position)
{
    STORE_PACKET(&c->paxos.store, kind, c->config.epoch, position);
}

static void compose_updates(struct chain *c, uint64_t begin, uint64_t end)
{
    compose(c, CHAIN_UPDATE, begin);
    for (uint64_t i = begin; i < end; i++) {
        store_put_operation(&c->paxos.store, update_at(c, i));
    }
}

static void send_down(struct chain *c, uint64_t begin, uint64_t end)
{
    if (c->successor != SIM_NOBODY) {
        compose_updates(c, begin, end);
        store_send(&c->paxos.store, c->successor);
    }
}

static void send_up(struct chain *c, uint32_t kind, uint64_t position)
{
    if (c->predecessor != SIM_NOBODY) {
        compose(c, kind, position);
        store_send(&c->paxos.store, c->predecessor);
    }
}

static void extend(struct chain *c, const struct sim_operation *operation)
{
    if (!store_reserve(&c->paxos.store, &c->log, c->length, sizeof *operation)) {
        return;
    }
    *update_at(c, c->length++) = *operation;
    if (operation->sequence == 0) {
        c->marked_epoch = operation->key;
        c->marked = c->length;
    }
}

static void persist(struct chain *c, uint64_t begin)
{
    struct store *s = &c->paxos.store;
    compose_updates(c, begin, c->length);
    store_append(s);
    compose(c, CHAIN_SYNCED, c->length);
    store_send_durable(s, s->self);
}

void chain_append(struct chain *c, const struct sim_operation *operation)
{
    const uint64_t begin = c->length;
    extend(c, operation);
    persist(c, begin);
}

bool chain_is_marked_tail(const struct chain *c)
{
    return c->tail == c->paxos.store.self && c->marked_epoch == c->config.epoch &&
           c->durable >= c->marked;
}

static void commit(struct chain *c, uint64_t end)
{
    struct store *s = &c->paxos.store;
    if (end <= c->committed) {
        return;
    }
    while (c->committed < end) {
        const struct sim_operation *operation = update_at(c, c->committed++);
        /* A new or restarted tail leaves old updates to their clients' retries. */
        store_apply(s, operation,
                    c->tail == s->self && c->committed > sim_max(c->marked, c->replayed));
    }
    sim_log_moved(s->env, CHAIN_LOG);
    send_up(c, CHAIN_ACK, c->committed);
}

bool chain_commit_at_tail(struct chain *c)
{
    if (!chain_is_marked_tail(c) || sim_monotonic_ns(c->paxos.store.env) < c->serves_from_ns) {
        return false;
    }
    commit(c, c->durable);
    return true;
}

static void on_update(struct chain *c, struct store_packet *m, uint64_t index)
{
    const uint64_t begin = c->length;
    if (index > c->length) {
        send_up(c, CHAIN_MISSING, c->length);
        return;
    }
    if (m->left == 0) {
        send_up(c, CHAIN_ACK, c->committed);
    }
    for (; m->left > 0; index++) {
        const struct sim_operation operation = store_take_operation(m);
        if (index == c->length) {
            extend(c, &operation);
        }
    }
    if (c->length > begin) {
        persist(c, begin);
    }
}

void chain_updates_message(struct chain *c, struct store_packet *m)
{
    if (store_take(m) != c->config.epoch) {
        return;
    }
    const uint64_t position = store_take(m);
    if (m->kind == CHAIN_UPDATE) {
        on_update(c, m, position);
    } else if (m->kind == CHAIN_SYNCED) {
        send_down(c, c->durable, position);
        c->durable = position;
        (void)chain_commit_at_tail(c);
    } else if (m->kind == CHAIN_ACK) {
        commit(c, sim_min(position, c->durable));
    } else if (m->kind == CHAIN_MISSING && position >= c->resent) {
        c->resent = sim_min(c->durable, position + RESEND_UPDATES_MAX);
        send_down(c, position, c->resent);
    }
}

void chain_updates_tick(struct chain *c)
{
    if (c->head == c->paxos.store.self && c->marked_epoch != c->config.epoch) {
        chain_append(c, &(struct sim_operation){.key = c->config.epoch});
    }
    (void)chain_commit_at_tail(c);
    c->resent = 0;
    if (c->committed < c->durable) {
        send_down(c, c->durable, c->durable); /* The successor answers what it has or lacks. */
    }
}

/* ---- What checks see ---- */

static uint32_t count_logs(const void *state)
{
    return CHAIN_LOG_COUNT;
}

static bool view_log(const void *state, uint32_t log, struct sim_log_view *view)
{
    const struct chain *c = state;
    const struct store *s = &c->paxos.store;
    if (log == PAXOS_LOG) {
        return paxos_logs.view(state, log, view);
    }
    const bool is_member = s->started && (c->head == s->self || c->predecessor != SIM_NOBODY);
    *view =
        (struct sim_log_view){.epoch = c->config.epoch,
                              .leader = is_member ? sim_group_member(s->env, c->head) : SIM_NOBODY,
                              .end = c->length,
                              .commit = c->committed};
    return s->started;
}

static bool read_entry(const void *state, struct sim_env *env, uint32_t log, uint64_t index,
                       struct sim_entry_id *entry)
{
    if (log == PAXOS_LOG) {
        return paxos_logs.entry(state, env, log, index, entry);
    }
    *entry = (struct sim_entry_id){.digest = store_digest(update_at(state, index))};
    return true;
}

const struct sim_logs chain_logs = {"log", count_logs, view_log, read_entry};

/* ---- What the page draws: the updates of the members ---- */

static bool drawn_log(const void *state, uint32_t partition, struct sim_drawn_log *out)
{
    const struct chain *c = state;
    *out = (struct sim_drawn_log){.leads = c->head == c->paxos.store.self,
                                  .term = (int64_t)c->config.epoch,
                                  .last = (int64_t)c->length - 1,
                                  .commit = (int64_t)c->committed - 1};
    return c->paxos.store.started && (out->leads || c->predecessor != SIM_NOBODY);
}

static bool drawn_entry(const void *state, const struct sim_env *env, uint32_t partition,
                        int64_t index, struct sim_entry_id *id)
{
    return read_entry(state, NULL, CHAIN_LOG, (uint64_t)index, id);
}

static const struct sim_operation *drawn_operation(const void *state, uint64_t index)
{
    return store_of_client(update_at(state, index));
}

const struct sim_drawing chain_drawing = {
    .operation = drawn_operation,
    .partition = drawn_log,
    .entry = drawn_entry,
};
