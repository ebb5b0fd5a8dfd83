/* Acceptor and learner. The journal holds the prepare and accept messages that were granted, so
 * the replay handles them once more. */
#include "nodes/paxos/paxos_internal.h"

void paxos_keep(struct paxos *p, uint64_t slot, uint64_t ballot,
                const struct sim_operation *operation)
{
    struct paxos_slot *kept = store_reserve(&p->store, &p->slots, slot, sizeof *kept);
    if (kept && ballot >= kept->ballot) {
        *kept = (struct paxos_slot){ballot, *operation};
        p->last = sim_max(p->last, slot);
    }
}

void paxos_raise(struct paxos *p, uint64_t ballot)
{
    if (ballot > p->promised) {
        p->promised = ballot;
        p->through = p->chosen;
        p->leader = SIM_NOBODY;
        paxos_become(p, SIM_ROLE_FOLLOWER);
    }
}

void paxos_learn(struct paxos *p, uint64_t chosen)
{
    const uint64_t before = p->chosen;
    while (p->chosen < sim_min(chosen, p->last)) {
        const struct sim_operation operation = paxos_slot(p, ++p->chosen)->operation;
        if (operation.sequence != 0) {
            p->apply(p, &operation);
        }
    }
    if (p->chosen > before) {
        sim_log_moved(p->store.env, PAXOS_LOG);
    }
    if (p->store.started) {
        sim_publish(p->store.env, PAXOS_FACT_COMMIT, (int64_t)p->chosen);
    }
}

/* Promise the ballot of a message, or reject it. */
static bool admit(struct paxos *p, uint32_t from, uint64_t ballot)
{
    paxos_raise(p, ballot);
    if (ballot < p->promised && from != p->store.self) {
        STORE_PACKET(&p->store, PAXOS_REJECTED, p->promised);
        store_send(&p->store, from);
    }
    return ballot == p->promised;
}

void paxos_on_prepare(struct paxos *p, struct store_packet *m)
{
    struct store *s = &p->store;
    store_copy(s, *m);
    const uint64_t ballot = store_take(m);
    const uint64_t first = store_take(m);
    if (!admit(p, m->from, ballot) || !s->started) {
        return;
    }
    if (m->from != s->self && !p->bugs[PAXOS_R52_PROMISE]) {
        store_append(s);
    }
    STORE_PACKET(s, PAXOS_PROMISE, ballot, first);
    for (uint64_t slot = first; slot <= p->last; slot++) {
        store_put(s, paxos_slot(p, slot)->ballot);
        store_put_operation(s, &paxos_slot(p, slot)->operation);
    }
    store_send_durable(s, m->from);
}

void paxos_on_accept(struct paxos *p, struct store_packet *m)
{
    struct store *s = &p->store;
    store_copy(s, *m);
    const uint64_t ballot = store_take(m);
    const uint64_t chosen = store_take(m);
    uint64_t slot = store_take(m);
    if (!admit(p, m->from, ballot)) {
        return;
    }
    if (m->left > 0) {
        store_append(s);
    }
    for (; m->left > 0; slot++) {
        const struct sim_operation operation = store_take_operation(m);
        paxos_keep(p, slot, ballot, &operation);
    }
    while (p->through < p->last && paxos_slot(p, p->through + 1)->ballot == ballot) {
        p->through++;
    }
    if (s->started) {
        p->leader = m->from;
        paxos_become(p, SIM_ROLE_FOLLOWER);
    }
    STORE_PACKET(s, PAXOS_ACCEPTED, ballot, p->through, slot - 1);
    store_send_durable(s, m->from);
    /* A slot of an older ballot may hold a value other than the chosen one. */
    paxos_learn(p, sim_min(chosen, p->through));
}
