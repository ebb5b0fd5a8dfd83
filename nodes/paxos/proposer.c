/* The proposer: phase 1 once for all open slots, then phase 2 for each operation. */
#include "nodes/paxos/paxos_internal.h"

#define RESEND_SLOTS_MAX 256

void paxos_become(struct paxos *p, uint32_t role)
{
    struct store *s = &p->store;
    p->role = role;
    if (!s->started) {
        return;
    }
    sim_publish(s->env, PAXOS_FACT_ROLE, role);
    sim_publish(s->env, PAXOS_FACT_TERM, (int64_t)(p->promised / STORE_NODES_MAX));
    if (role == SIM_ROLE_LEADER) {
        sim_timer_cancel(s->env, PAXOS_TIMER_ELECTION);
    } else {
        sim_timer_set(s->env, PAXOS_TIMER_ELECTION, store_duration_ns(s, PAXOS_ELECTION_TIMEOUT));
    }
}

/* ---- Phase 2 ---- */

static void compose_accept(struct paxos *p, uint64_t first, uint64_t last)
{
    STORE_PACKET(&p->store, PAXOS_ACCEPT, p->promised, p->chosen, first);
    for (uint64_t slot = first; slot <= last; slot++) {
        store_put_operation(&p->store, &paxos_slot(p, slot)->operation);
    }
}

/* Propose the slots from `first` on. The leader syncs them while the others do. */
static void replicate(struct paxos *p, uint64_t first)
{
    struct store *s = &p->store;
    compose_accept(p, first, p->last);
    store_send(s, STORE_PEERS);
    if (first <= p->last) {
        store_append(s);
        STORE_PACKET(s, PAXOS_ACCEPTED, p->promised, p->last, p->last);
        store_send_durable(s, s->self);
    }
}

void paxos_propose(struct paxos *p, const struct sim_operation *operation)
{
    const uint64_t slot = p->last + 1;
    paxos_keep(p, slot, p->promised, operation);
    replicate(p, slot);
}

void paxos_heartbeat(struct paxos *p)
{
    for (uint32_t i = 0; i < p->store.size; i++) {
        p->peers[i].resent = 0;
    }
    replicate(p, p->last + 1);
    sim_timer_set(p->store.env, PAXOS_TIMER_HEARTBEAT,
                  store_duration_ns(&p->store, PAXOS_HEARTBEAT_INTERVAL));
}

static bool has_quorum(const struct paxos *p, uint64_t slot)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < p->store.size; i++) {
        count += p->peers[i].through >= slot;
    }
    return count >= p->phase2_quorum;
}

void paxos_on_accepted(struct paxos *p, struct store_packet *m)
{
    if (store_take(m) != p->promised || p->role != SIM_ROLE_LEADER) {
        return;
    }
    const uint64_t through = store_take(m);
    const uint64_t offered = store_take(m);
    struct paxos_peer *peer = &p->peers[m->from];
    peer->through = sim_max(peer->through, through);
    peer->heard_ns = sim_monotonic_ns(p->store.env);
    if (through < offered && through >= peer->resent) { /* Its log has a hole. */
        peer->resent = sim_min(p->last, through + RESEND_SLOTS_MAX);
        compose_accept(p, through + 1, peer->resent);
        store_send(&p->store, m->from);
    }
    uint64_t chosen = p->chosen;
    while (chosen < p->last && has_quorum(p, chosen + 1)) {
        chosen++;
    }
    if (chosen > p->chosen) {
        paxos_learn(p, chosen);
        if (p->announces) {
            replicate(p, p->last + 1);
        }
    }
}

/* ---- Phase 1 ---- */

/* The ballot is durable before it is used, so that a restarted node never uses it again. */
void paxos_campaign(struct paxos *p)
{
    struct store *s = &p->store;
    paxos_raise(p, (p->promised / STORE_NODES_MAX + 1) * STORE_NODES_MAX + s->self);
    paxos_become(p, SIM_ROLE_CANDIDATE);
    p->promises = 0;
    STORE_PACKET(s, PAXOS_PREPARE, p->promised, p->chosen + 1);
    store_append(s);
    store_send_durable(s, s->self);
    store_send_durable(s, STORE_PEERS);
}

/* Propose again the value of the highest ballot for each open slot, and a no-op for each hole. */
static void lead(struct paxos *p)
{
    paxos_become(p, SIM_ROLE_LEADER);
    p->leader = p->store.self;
    for (uint32_t i = 0; i < p->store.size; i++) {
        p->peers[i] = (struct paxos_peer){.heard_ns = sim_monotonic_ns(p->store.env)};
    }
    for (uint64_t slot = p->chosen + 1; slot <= p->last; slot++) {
        paxos_slot(p, slot)->ballot = p->promised;
    }
    sim_log_moved(p->store.env, PAXOS_LOG);
    replicate(p, p->chosen + 1);
    paxos_heartbeat(p);
}

/* The candidate collects reported values in its own log. It may later report them itself, which is
 * safe because each was proposed in the ballot that it carries. */
void paxos_on_promise(struct paxos *p, struct store_packet *m)
{
    if (store_take(m) != p->promised || p->role != SIM_ROLE_CANDIDATE) {
        return;
    }
    for (uint64_t slot = store_take(m); m->left > 0 && !p->bugs[PAXOS_R52_VALUE]; slot++) {
        const uint64_t ballot = store_take(m);
        const struct sim_operation operation = store_take_operation(m);
        paxos_keep(p, slot, ballot, &operation);
    }
    p->promises |= 1U << m->from;
    const uint32_t quorum =
        p->bugs[PAXOS_R55] ? p->store.size - p->phase2_quorum : p->phase1_quorum;
    if (store_count(p->promises) >= quorum) {
        lead(p);
    }
}
