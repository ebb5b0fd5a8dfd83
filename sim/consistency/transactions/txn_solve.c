/* The search for an order of versions.
 *
 * First the versions are inserted one by one into an order that agrees with the known edges; for a
 * correct database this often suffices. If some version fits nowhere, all consequences of the known
 * edges are inferred. If these contain a contradiction, there is no order. Else two versions that
 * prevented the insertion are tried in the opposite order, and so on. If a try leads to a
 * contradiction, its opposite is right, or an earlier try was wrong: so eventually every order is
 * tried, if the budget lasts. */
#include "sim/consistency/transactions/txn_polygraph.h"

struct attempt {
    uint32_t inferred_count; /* Before it. */
    uint32_t older, newer;   /* Versions in the order that is tried. */
};

struct solving {
    struct txn_polygraph *polygraph;
    struct attempt *attempts;
    uint32_t attempt_count;
    size_t attempt_capacity;
    uint64_t steps_until;
    uint32_t settled; /* Inferred edges that no cycle was found with. */
    bool *proof;
    struct sim_txn_witness *cycle;
};

/* A cycle with a single rw edge is no cycle of nodes: look for an rw edge whose start comes after
 * its end. */
static bool any_single(const struct txn_polygraph *p)
{
    for (uint32_t t = 0; t < p->h->txn_count; t++) {
        const uint32_t to = t * 2;
        for (uint32_t e = p->back.starts[t]; e < p->back.starts[t + 1]; e++) {
            if (p->back.edges[e].why == SIM_TXN_RW && txn_reaches(p, to, p->back.edges[e].to * 2)) {
                return true;
            }
        }
        for (uint32_t i = p->heads[t]; i != SIM_TXN_NONE; i = p->inferred[i].next) {
            if (p->inferred[i].edge.why == SIM_TXN_RW &&
                txn_reaches(p, to, p->inferred[i].edge.to * 2)) {
                return true;
            }
        }
    }
    return false;
}

/* Infer until nothing new follows. */
static enum txn_answer settle(struct solving *s)
{
    struct txn_polygraph *p = s->polygraph;
    for (;;) {
        const uint32_t before = p->inferred_count;
        if (!txn_spend(p->search, p->back.edge_count + p->inferred_count)) {
            return TXN_UNDECIDED;
        }
        if (!txn_sort_nodes(p)) {
            return TXN_CONTRADICTED;
        }
        if (!txn_find_ancestors(p)) {
            return TXN_UNDECIDED;
        }
        if (p->forbidden == TXN_FORBID_SINGLE && any_single(p)) {
            return TXN_CONTRADICTED;
        }
        if (!txn_infer_orders(p)) {
            return TXN_UNDECIDED;
        }
        if (p->inferred_count == before) {
            return TXN_EXPLAINED; /* As far as it goes. */
        }
        s->settled = before;
    }
}

static bool are_ordered(const struct txn_polygraph *p, const struct txn_version *older,
                        const struct txn_version *newer)
{
    return txn_reaches(p, txn_source_node(p, older->txn), txn_first_node(p, newer->txn));
}

/* The first two versions of a key that have no order yet. */
static bool find_pair(const struct txn_polygraph *p, uint32_t pair[2])
{
    for (uint32_t key = 0; key < p->key_count; key++) {
        for (uint32_t b = p->key_starts[key]; b < p->key_starts[key + 1]; b++) {
            for (uint32_t a = p->key_starts[key]; a < b; a++) {
                if (!are_ordered(p, &p->versions[a], &p->versions[b]) &&
                    !are_ordered(p, &p->versions[b], &p->versions[a])) {
                    pair[0] = a;
                    pair[1] = b;
                    return true;
                }
            }
        }
    }
    return false;
}

/* After a contradiction, take the opposite of the last try. False if there was none, or without
 * memory. */
static bool step_back(struct solving *s)
{
    struct txn_polygraph *p = s->polygraph;
    const struct attempt *last = &s->attempts[--s->attempt_count];
    txn_forget(p, last->inferred_count);
    s->settled = last->inferred_count;
    return txn_put_before(p, &p->versions[last->newer], &p->versions[last->older], false, true);
}

static bool try_order(struct solving *s, uint32_t older, uint32_t newer)
{
    struct txn_polygraph *p = s->polygraph;
    if (!SIM_GROW(&p->search->scratch, s->attempts, s->attempt_capacity,
                  (size_t)s->attempt_count + 1)) {
        return false;
    }
    s->attempts[s->attempt_count++] = (struct attempt){p->inferred_count, older, newer};
    s->settled = p->inferred_count;
    return txn_put_before(p, &p->versions[older], &p->versions[newer], true, true);
}

static enum txn_answer search(struct solving *s)
{
    struct txn_polygraph *p = s->polygraph;
    for (;;) {
        const enum txn_answer answer = settle(s);
        if (answer == TXN_UNDECIDED) {
            return answer;
        }
        if (answer == TXN_CONTRADICTED) {
            txn_explain(p, s->settled, s->proof, s->attempt_count ? NULL : s->cycle);
            if (s->attempt_count == 0) {
                return answer;
            }
            if (!step_back(s)) {
                return TXN_UNDECIDED;
            }
            continue;
        }
        uint32_t pair[2];
        if (txn_complete(p, true, pair)) {
            return TXN_EXPLAINED;
        }
        const bool open = pair[0] != SIM_TXN_NONE &&
                          !are_ordered(p, &p->versions[pair[0]], &p->versions[pair[1]]);
        if (!open && !find_pair(p, pair)) {
            return TXN_EXPLAINED;
        }
        if (p->search->steps >= s->steps_until || !try_order(s, pair[1], pair[0])) {
            return TXN_UNDECIDED;
        }
    }
}

enum txn_answer txn_find_orders(struct txn_polygraph *p, uint64_t steps_max, bool *proof,
                                struct sim_txn_witness *cycle)
{
    struct solving s = {.polygraph = p,
                        .steps_until = p->search->steps + steps_max,
                        .proof = proof,
                        .cycle = cycle};
    uint32_t pair[2];
    if (txn_complete(p, false, pair)) {
        return TXN_EXPLAINED;
    }
    const enum txn_answer answer = search(&s);
    sim_scratch_release(&p->search->scratch, s.attempts);
    return answer;
}
