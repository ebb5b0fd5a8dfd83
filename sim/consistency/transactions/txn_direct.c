/* All dependencies between a few transactions, including those implied by others.
 *
 * The graph of all transactions omits edges that others imply: it has edges from one writer of a
 * list to the next, and from a transaction that ended to the next ones that begin. A cycle of two
 * transactions then looks as long as the chain between them. For few transactions, all edges can be
 * stored. */
#include "sim/consistency/transactions/txn_internal.h"

struct direct {
    const struct txn_search *search;
    const uint32_t *component, *local;
    struct txn_edge *best; /* To each node: of data, and of another order. */
    uint32_t *stamps;      /* The node that a best one is from, plus 1. */
};

static void offer(struct direct *d, uint32_t from, uint32_t to, struct txn_edge edge)
{
    const uint32_t slot = to * 2 + (edge.why > SIM_TXN_RW);
    if (from == to || (d->stamps[slot] == from + 1 && d->best[slot].why <= edge.why)) {
        return;
    }
    edge.to = to;
    d->best[slot] = edge;
    d->stamps[slot] = from + 1;
}

/* How many versions of the list there were before a write, or at a read. */
static uint32_t place_of(const struct txn_search *s, const struct sim_txn_operation *o)
{
    const uint32_t place = o->action == SIM_TXN_READ ? o->length : s->places[o->element];
    return place == SIM_TXN_NONE ? s->orders[o->key].count : place;
}

static void offer_data(struct direct *d, uint32_t from, uint32_t to,
                       const struct sim_txn_operation *a, const struct sim_txn_operation *b)
{
    const struct txn_search *s = d->search;
    const uint32_t first = place_of(s, a), second = place_of(s, b);
    const uint32_t seen = a->action == SIM_TXN_WRITE ? a->element : txn_slot(s->history, a);
    const uint32_t known = seen < s->history->element_count ? seen : SIM_TXN_NONE;
    if (b->action == SIM_TXN_WRITE && a->action == SIM_TXN_WRITE && first < second) {
        offer(d, from, to, (struct txn_edge){0, SIM_TXN_WW, b->element, known});
    } else if (b->action == SIM_TXN_WRITE && a->action == SIM_TXN_READ && first <= second) {
        offer(d, from, to, (struct txn_edge){0, SIM_TXN_RW, b->element, known});
    } else if (b->action == SIM_TXN_READ && a->action == SIM_TXN_WRITE && first < second) {
        offer(d, from, to, (struct txn_edge){0, SIM_TXN_WR, a->element, SIM_TXN_NONE});
    }
}

/* Where the operation stands in the order of its key is known, and counts. */
static bool is_plain(const struct txn_search *s, const struct sim_txn_operation *o)
{
    const struct sim_txn_key *key = &s->history->keys[o->key];
    return txn_committed(s, o->txn) && key->object == SIM_TXN_LIST &&
           key->branch_reader == SIM_TXN_NONE && o->action != SIM_TXN_READ_UNKNOWN;
}

static void offer_order(struct direct *d, uint32_t from, uint32_t to, uint32_t a, uint32_t b,
                        uint32_t extra)
{
    const struct sim_txn *first = &d->search->history->txns[a];
    const struct sim_txn *second = &d->search->history->txns[b];
    if (extra != SIM_TXN_WW && first->outcome == SIM_TXN_OK && first->returned < second->invoked &&
        (extra == SIM_TXN_REALTIME || first->process == second->process)) {
        offer(d, from, to, (struct txn_edge){0, extra, SIM_TXN_NONE, SIM_TXN_NONE});
    }
}

/* All edges out of a transaction, to those of `nodes`. */
static void offer_all(struct direct *d, const uint32_t *nodes, uint32_t count, uint32_t from,
                      uint32_t extra)
{
    const struct sim_txn_history *h = d->search->history;
    const struct txn_graph *all = &d->search->graph;
    const uint32_t txn = nodes[from];
    for (uint32_t e = all->starts[txn]; e < all->starts[txn + 1]; e++) {
        if (d->component[all->edges[e].to] == d->component[txn]) {
            offer(d, from, d->local[all->edges[e].to], all->edges[e]);
        }
    }
    for (uint32_t to = 0; to < count; to++) {
        const struct sim_txn *other = &h->txns[nodes[to]];
        offer_order(d, from, to, txn, nodes[to], extra);
        for (uint32_t i = h->txns[txn].first; i < h->txns[txn].first + h->txns[txn].count; i++) {
            for (uint32_t j = other->first; j < other->first + other->count; j++) {
                if (h->operations[i].key == h->operations[j].key &&
                    is_plain(d->search, &h->operations[i]) &&
                    is_plain(d->search, &h->operations[j])) {
                    offer_data(d, from, to, &h->operations[i], &h->operations[j]);
                }
            }
        }
    }
}

bool txn_is_small(const struct txn_search *s, const uint32_t *nodes, uint32_t count)
{
    uint64_t operations = 0;
    for (uint32_t v = 0; v < count && operations <= TXN_SMALL; v++) {
        operations += 1 + s->history->txns[nodes[v]].count;
    }
    return operations <= TXN_SMALL;
}

bool txn_direct_graph(struct txn_search *s, const uint32_t *nodes, uint32_t count,
                      const uint32_t *component, const uint32_t *local, uint32_t extra,
                      struct txn_graph *graph)
{
    const size_t slots = (size_t)count * 2;
    struct direct d = {.search = s, .component = component, .local = local};
    d.best = sim_scratch_alloc(&s->scratch, slots, sizeof *d.best);
    d.stamps = sim_scratch_alloc(&s->scratch, slots, sizeof *d.stamps);
    bool fine = d.best && d.stamps;
    /* Counted, then put in their places. */
    for (uint32_t pass = 0; fine && pass < 2; pass++) {
        uint32_t used = 0;
        memset(d.stamps, 0, slots * sizeof *d.stamps);
        for (uint32_t from = 0; from < count; from++) {
            offer_all(&d, nodes, count, from, extra);
            for (uint32_t slot = 0; slot < slots; slot++) {
                if (d.stamps[slot] == from + 1 && pass == 1) {
                    graph->edges[used] = d.best[slot];
                }
                used += d.stamps[slot] == from + 1;
            }
            if (pass == 1) {
                graph->starts[from + 1] = used;
            }
        }
        fine = txn_spend(s, used) && (pass == 1 || txn_graph_alloc(s, graph, count, used));
    }
    sim_scratch_release(&s->scratch, d.best);
    sim_scratch_release(&s->scratch, d.stamps);
    return fine;
}
