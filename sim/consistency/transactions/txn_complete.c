/* Find an order of all versions by inserting them one by one.
 *
 * A topological order of the nodes is maintained, so that an edge that agrees with it costs
 * nothing, and any other only a search between its ends (Pearce and Kelly, J. Experimental
 * Algorithmics 11, 2006). The nodes start in their order in time, which is nearly right for the
 * history of a correct database. */
#include "sim/consistency/transactions/txn_polygraph.h"

struct completing {
    struct txn_polygraph *polygraph;
    bool known;       /* rows[] contain all known consequences. */
    uint32_t *places; /* Of each node in the order, */
    uint32_t *nodes;  /* and the node at each place. */
    uint32_t *round;  /* The search in which a node was visited last. */
    uint32_t *by;     /* The inferred edge by which it was reached, or SIM_TXN_NONE. */
    uint32_t *parent;
    uint64_t *met; /* Places and nodes: those before the edge, then those after it. */
    uint32_t met_count, rounds;
    uint32_t *before; /* Of each version: the one before it in its key's order, or SIM_TXN_NONE. */
    uint32_t *last;   /* Of each key. */
    uint32_t *pair;
};

static void meet(struct completing *s, uint32_t node, uint32_t parent, uint32_t by)
{
    if (s->round[node] != s->rounds) {
        s->round[node] = s->rounds;
        s->parent[node] = parent;
        s->by[node] = by;
        s->met[s->met_count++] = (uint64_t)s->places[node] << 32 | node;
    }
}

/* Visit all successors of `from` up to a place, over inferred edges up to `limit`. False if `to` is
 * reached. */
static bool search_forward(struct completing *s, uint32_t from, uint32_t to, uint32_t limit)
{
    const struct txn_polygraph *p = s->polygraph;
    const struct txn_graph *known = &p->search->graph;
    const uint32_t end = s->places[to];
    uint64_t steps = 0;
    s->rounds++;
    s->met_count = 0;
    meet(s, from, SIM_TXN_NONE, SIM_TXN_NONE);
    for (uint32_t i = 0; i < s->met_count && s->round[to] != s->rounds; i++) {
        const uint32_t node = (uint32_t)s->met[i], txn = node / p->halves;
        if (p->halves == 2 && node % 2 == 0 && s->places[node + 1] <= end) {
            meet(s, node + 1, node, SIM_TXN_NONE);
        }
        for (uint32_t e = known->starts[txn]; e < known->starts[txn + 1]; e++) {
            const struct txn_edge *edge = &known->edges[e];
            const uint32_t next = txn_successor(p, node, edge->why, edge->to);
            if (next != SIM_TXN_NONE && (p->mask >> edge->why & 1) && p->included[edge->to] &&
                s->places[next] <= end) {
                meet(s, next, node, SIM_TXN_NONE);
            }
        }
        steps += known->starts[txn + 1] - known->starts[txn];
        for (uint32_t e = p->heads_out[txn]; e != SIM_TXN_NONE; e = p->inferred[e].next_out) {
            const uint32_t next =
                txn_successor(p, node, p->inferred[e].edge.why, p->inferred[e].into);
            if (next != SIM_TXN_NONE && e <= limit && s->places[next] <= end) {
                meet(s, next, node, e);
            }
            steps++;
        }
    }
    return txn_spend(p->search, steps) && s->round[to] != s->rounds;
}

/* Visit all predecessors of `from` down to a place. */
static void search_back(struct completing *s, uint32_t from, uint32_t end, uint32_t limit)
{
    const struct txn_polygraph *p = s->polygraph;
    uint64_t steps = 0;
    uint32_t i = s->met_count;
    meet(s, from, SIM_TXN_NONE, SIM_TXN_NONE);
    for (; i < s->met_count; i++) {
        const uint32_t node = (uint32_t)s->met[i], txn = node / p->halves;
        if (node % p->halves && s->places[node - 1] >= end) {
            meet(s, node - 1, node, SIM_TXN_NONE);
        }
        for (uint32_t e = p->back.starts[txn]; e < p->back.starts[txn + 1]; e++) {
            const uint32_t next = txn_predecessor(p, node, &p->back.edges[e]);
            if (next != SIM_TXN_NONE && s->places[next] >= end) {
                meet(s, next, node, SIM_TXN_NONE);
            }
        }
        steps += p->back.starts[txn + 1] - p->back.starts[txn];
        for (uint32_t e = p->heads[txn]; e != SIM_TXN_NONE; e = p->inferred[e].next) {
            const uint32_t next = txn_predecessor(p, node, &p->inferred[e].edge);
            if (next != SIM_TXN_NONE && e <= limit && s->places[next] >= end) {
                meet(s, next, node, e);
            }
            steps++;
        }
    }
    (void)txn_spend(p->search, steps);
}

/* Find two versions whose order was chosen here and is on the latest cycle. */
static void blame(struct completing *s, uint32_t node)
{
    for (; node != SIM_TXN_NONE; node = s->parent[node]) {
        const struct txn_inferred *edge =
            s->by[node] == SIM_TXN_NONE ? NULL : &s->polygraph->inferred[s->by[node]];
        if (edge && edge->path_from == SIM_TXN_NONE) {
            s->pair[0] = edge->older;
            s->pair[1] = edge->newer;
            return;
        }
    }
}

/* Adapt the order to an edge. False if the edge closes a cycle. */
static bool fit(struct completing *s, uint32_t from, uint32_t to, uint32_t limit)
{
    if (s->places[from] < s->places[to]) {
        return true;
    }
    if (!search_forward(s, to, from, limit)) {
        blame(s, from);
        return false;
    }
    const uint32_t after = s->met_count;
    search_back(s, from, s->places[to], limit);
    const uint32_t count = s->met_count;
    uint64_t *spare = s->met + count;
    /* Their places, then their new occupants: first the nodes before the edge, then those after
     * it. */
    memcpy(spare, s->met, count * sizeof *spare);
    sim_sort_u64(s->met, spare + count, after);
    sim_sort_u64(s->met + after, spare + count, count - after);
    sim_sort_u64(spare, spare + count, count);
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t place = (uint32_t)(spare[i] >> 32);
        const uint32_t node = (uint32_t)s->met[(i + after) % count];
        s->places[node] = place;
        s->nodes[place] = node;
    }
    return true;
}

/* An edge closes no forbidden cycle; the order then fits it. */
static bool fit_edge(struct completing *s, const struct txn_inferred *edge, uint32_t limit)
{
    const struct txn_polygraph *p = s->polygraph;
    const uint32_t a = edge->edge.to, b = edge->into;
    const uint32_t a_first = txn_first_node(p, a), a_last = txn_last_node(p, a);
    const uint32_t b_first = txn_first_node(p, b), b_last = txn_last_node(p, b);
    const bool rw = edge->edge.why == SIM_TXN_RW;
    if (p->forbidden != TXN_FORBID_SINGLE) {
        return rw ? fit(s, a_first, b_last, limit) : fit(s, a_last, b_first, limit);
    }
    /* A forbidden cycle is none of nodes, but a path back with what is left of one rw edge. */
    const uint32_t end = rw ? a_first : a_last;
    if (s->places[b_first] < s->places[end] && !search_forward(s, b_first, end, limit)) {
        blame(s, end);
        return false;
    }
    return rw ? fit(s, a_first, b_last, limit)
              : fit(s, a_first, b_first, limit) && fit(s, a_last, b_last, limit);
}

/* Put one version right before another, if that closes no cycle. */
static bool put_before(struct completing *s, uint32_t older, uint32_t newer)
{
    struct txn_polygraph *p = s->polygraph;
    const uint32_t before = p->inferred_count;
    bool fits = txn_put_before(p, &p->versions[older], &p->versions[newer], s->known, true);
    for (uint32_t i = before; fits && i < p->inferred_count; i++) {
        fits = fit_edge(s, &p->inferred[i], i);
    }
    if (!fits) {
        txn_forget(p, before);
    }
    return fits;
}

/* Find a place for a version, from the end of its key's order. */
static bool insert(struct completing *s, uint32_t version, uint32_t key)
{
    struct txn_polygraph *p = s->polygraph;
    const uint32_t before = p->inferred_count;
    uint32_t older = s->last[key], newer = SIM_TXN_NONE;
    for (;;) {
        const bool fits = older == SIM_TXN_NONE || put_before(s, older, version);
        if (fits && (newer == SIM_TXN_NONE || put_before(s, version, newer))) {
            break;
        }
        txn_forget(p, before);
        if (fits || p->search->exhausted || p->search->scratch.exhausted) {
            return false; /* Nor can it come before earlier ones. */
        }
        newer = older;
        older = s->before[older];
    }
    s->before[version] = older;
    *(newer == SIM_TXN_NONE ? &s->last[key] : &s->before[newer]) = version;
    return true;
}

static bool insert_all(struct completing *s)
{
    struct txn_polygraph *p = s->polygraph;
    struct sim_scratch scratch = {.parent = &p->search->scratch};
    const uint32_t count = p->version_count;
    uint64_t *items = sim_scratch_alloc(&scratch, (size_t)count * 2, sizeof *items);
    uint32_t *keys = sim_scratch_alloc(&scratch, count, sizeof *keys);
    bool fine = items && keys;
    for (uint32_t key = 0; fine && key < p->key_count; key++) {
        s->last[key] = SIM_TXN_NONE;
        for (uint32_t v = p->key_starts[key]; v < p->key_starts[key + 1]; v++) {
            const uint32_t node = txn_last_node(p, p->versions[v].txn);
            items[v] = (uint64_t)s->places[node] << 32 | v;
            keys[v] = key;
        }
    }
    if (fine) {
        sim_sort_u64(items, items + count, count);
    }
    for (uint32_t i = 0; fine && i < count; i++) {
        fine = insert(s, (uint32_t)items[i], keys[(uint32_t)items[i]]);
    }
    sim_scratch_release_all(&scratch);
    return fine;
}

bool txn_complete(struct txn_polygraph *p, bool known, uint32_t pair[2])
{
    pair[0] = pair[1] = SIM_TXN_NONE;
    if (!known && !txn_sort_nodes(p)) {
        return false;
    }
    struct sim_scratch scratch = {.parent = &p->search->scratch};
    const uint32_t n = p->node_count, before = p->inferred_count;
    struct completing s = {.polygraph = p, .known = known, .pair = pair};
    uint32_t *const arrays = sim_scratch_alloc(&scratch, (size_t)n * 5, sizeof *arrays);
    s.met = sim_scratch_alloc(&scratch, (size_t)n * 3, sizeof *s.met);
    s.before = sim_scratch_alloc(&scratch, p->version_count, sizeof *s.before);
    s.last = sim_scratch_alloc(&scratch, p->key_count, sizeof *s.last);
    bool fine = !scratch.exhausted;
    if (fine) {
        s.places = arrays;
        s.nodes = arrays + n;
        s.round = arrays + 2 * (size_t)n;
        s.by = arrays + 3 * (size_t)n;
        s.parent = arrays + 4 * (size_t)n;
        memcpy(s.places, p->positions, n * sizeof *s.places);
        memcpy(s.nodes, p->order, n * sizeof *s.nodes);
        fine = insert_all(&s);
    }
    txn_forget(p, before);
    sim_scratch_release_all(&scratch);
    return fine;
}
