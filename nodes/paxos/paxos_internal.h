/* Between the roles of Paxos. */
#ifndef NODES_PAXOS_PAXOS_INTERNAL_H
#define NODES_PAXOS_PAXOS_INTERNAL_H

#include "nodes/paxos/paxos.h"

struct paxos_slot {
    uint64_t ballot;                /* 0: nothing is accepted. */
    struct sim_operation operation; /* With sequence 0 a no-op. */
};

/* A slot up to `last`. */
static inline struct paxos_slot *paxos_slot(const struct paxos *p, uint64_t slot)
{
    return (struct paxos_slot *)(void *)p->slots.bytes + slot;
}

/* ---- acceptor.c ---- */

/* Keep an operation unless the slot has one of a higher ballot. */
void paxos_keep(struct paxos *p, uint64_t slot, uint64_t ballot,
                const struct sim_operation *operation);
/* Promise a ballot, and become a follower, if it is higher than all before. */
void paxos_raise(struct paxos *p, uint64_t ballot);
void paxos_learn(struct paxos *p, uint64_t chosen);
void paxos_on_prepare(struct paxos *p, struct store_packet *m);
void paxos_on_accept(struct paxos *p, struct store_packet *m);

/* ---- proposer.c ---- */

void paxos_become(struct paxos *p, uint32_t role);
void paxos_campaign(struct paxos *p);
void paxos_propose(struct paxos *p, const struct sim_operation *operation);
void paxos_heartbeat(struct paxos *p);
void paxos_on_promise(struct paxos *p, struct store_packet *m);
void paxos_on_accepted(struct paxos *p, struct store_packet *m);

#endif
