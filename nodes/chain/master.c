/* The master decides who is in the chain, and grants the tail's lease. As in the paper it is
 * replicated with Paxos; here it runs on the chain's own machines. */
#include "nodes/chain/chain.h"

/* The functions of the master's operations. Their sequence is the epoch that they apply to. */
enum {
    REPLACE, /* value: the new order */
    RENEW,   /* key: the tail's place; value: its monotonic clock when it asked */
};

/* Leases are safe while the rates of clocks differ by at most a tenth. */
#define DRIFT_DIVISOR 10

static uint32_t members_of(uint64_t order)
{
    uint32_t members = 0;
    for (uint32_t i = 0; chain_member(order, i) != SIM_NOBODY; i++) {
        members |= 1U << chain_member(order, i);
    }
    return members;
}

/* The chain of the places in `alive`: present members keep their order, others join at the end. */
static uint64_t reorder(uint64_t order, uint32_t alive)
{
    uint64_t next = 0;
    uint32_t count = 0;
    for (uint32_t i = 0; chain_member(order, i) != SIM_NOBODY; i++) {
        if (alive >> chain_member(order, i) & 1) {
            next |= (uint64_t)(chain_member(order, i) + 1) << 4 * count++;
        }
    }
    const uint32_t joining = alive & ~members_of(order);
    for (uint32_t place = 0; place < STORE_NODES_MAX; place++) {
        if (joining >> place & 1) {
            next |= (uint64_t)(place + 1) << 4 * count++;
        }
    }
    return next;
}

void chain_adopt(struct chain *c, struct chain_config config, uint64_t kept)
{
    struct store *s = &c->paxos.store;
    const uint32_t count = store_count(members_of(config.order));
    const uint32_t tail = chain_member(config.order, count - 1);
    if (config.epoch > 1 && (tail != c->tail || config.epoch != c->config.epoch + 1)) {
        const uint64_t lease_ns = (uint64_t)sim_setting(s->env, CHAIN_LEASE);
        c->serves_from_ns = sim_monotonic_ns(s->env) + lease_ns + lease_ns / DRIFT_DIVISOR;
        c->lease_until_ns = 0;
    }
    c->config = config;
    c->head = chain_member(config.order, 0);
    c->tail = tail;
    c->predecessor = c->successor = SIM_NOBODY;
    for (uint32_t i = 0; i < count; i++) {
        if (chain_member(config.order, i) == s->self) {
            c->predecessor = i > 0 ? chain_member(config.order, i - 1) : SIM_NOBODY;
            c->successor = chain_member(config.order, i + 1);
        }
    }
    c->length = kept;
    c->replayed = sim_min(c->replayed, kept);
    c->durable = sim_min(c->durable, kept);
}

void chain_follow_master(struct chain *c)
{
    struct store *s = &c->paxos.store;
    if (!s->started || c->decided.epoch <= c->config.epoch) {
        return; /* The replay follows the records of adoption instead. */
    }
    /* The chain may continue without the uncommitted updates of a removed node. */
    const uint64_t kept = c->removed_epoch > c->config.epoch ? c->committed : c->length;
    chain_adopt(c, c->decided, kept);
    STORE_PACKET(s, CHAIN_ADOPTED, c->config.epoch, c->config.order, kept);
    store_append(s);
    sim_log_moved(s->env, CHAIN_LOG);
}

static void replace(struct chain *c, uint64_t order)
{
    c->decided = (struct chain_config){c->decided.epoch + 1, order};
    c->complete &= members_of(order);
    if (!(members_of(order) >> c->paxos.store.self & 1)) {
        c->removed_epoch = c->decided.epoch;
    }
    chain_follow_master(c);
}

static void apply(void *state, const struct sim_operation *operation)
{
    struct chain *c = state;
    struct store *s = &c->paxos.store;
    if (operation->sequence != c->decided.epoch) {
        return;
    }
    if (operation->function == REPLACE) {
        replace(c, operation->value);
        return;
    }
    c->complete = members_of(c->decided.order); /* The marker has reached the tail. */
    if (operation->key == s->self && c->decided.epoch == c->config.epoch) {
        c->lease_until_ns = sim_max(c->lease_until_ns,
                                    operation->value + (uint64_t)sim_setting(s->env, CHAIN_LEASE));
    }
}

void chain_master_init(void *state)
{
    struct chain *c = state;
    paxos_init(&c->paxos, apply);
    c->paxos.announces = true;
    c->complete = (1U << c->paxos.store.size) - 1;
    c->decided = (struct chain_config){1, reorder(0, c->complete)};
    chain_adopt(c, c->decided, 0);
}

static void watch_members(struct chain *c, uint64_t now_ns)
{
    struct paxos *p = &c->paxos;
    const uint64_t timeout_ns = (uint64_t)sim_setting(p->store.env, CHAIN_FAILURE_TIMEOUT);
    const uint32_t members = members_of(c->decided.order);
    uint32_t alive = 1U << p->store.self;
    for (uint32_t i = 0; i < p->store.size; i++) {
        /* A new master trusts members for one timeout, but others must have answered it. */
        const bool known = (members >> i & 1) || p->peers[i].through > 0;
        alive |= (uint32_t)(known && now_ns - p->peers[i].heard_ns < timeout_ns) << i;
    }
    if (alive != members && (alive & c->complete) &&
        store_count(alive) >= store_majority(&p->store)) {
        (void)paxos_submit(p, &(struct sim_operation){.function = REPLACE,
                                                      .sequence = c->decided.epoch,
                                                      .value = reorder(c->decided.order, alive)});
    }
}

void chain_master_tick(struct chain *c)
{
    struct paxos *p = &c->paxos;
    const uint64_t now_ns = sim_monotonic_ns(p->store.env);
    if (p->role == SIM_ROLE_LEADER) {
        watch_members(c, now_ns);
    }
    const struct sim_operation renewal = {
        .function = RENEW, .sequence = c->config.epoch, .key = p->store.self, .value = now_ns};
    if (chain_is_marked_tail(c) && now_ns >= c->renews_at_ns && paxos_submit(p, &renewal)) {
        c->renews_at_ns = now_ns + (uint64_t)sim_setting(p->store.env, CHAIN_LEASE) / 4;
        sim_count_work(p->store.env);
    }
}
