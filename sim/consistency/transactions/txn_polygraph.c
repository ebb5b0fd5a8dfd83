/* The input of the search for an order of versions: versions without an order, their readers, and
 * the known edges between transactions that may be on a cycle. */
#include "sim/consistency/transactions/txn_polygraph.h"

/* Transactions whose writes took place: they committed, or a committed one read what they wrote. */
static bool *find_present(const struct txn_search *s, struct sim_scratch *scratch)
{
    const struct sim_txn_history *h = s->history;
    bool *present = sim_scratch_alloc(scratch, h->txn_count, sizeof *present);
    for (uint32_t t = 0; present && t < h->txn_count; t++) {
        present[t] = h->txns[t].outcome == SIM_TXN_OK;
    }
    for (uint32_t e = 0; present && e < h->element_count; e++) {
        const uint32_t writer = txn_writer(h, e);
        const bool seen =
            s->places[e] != SIM_TXN_NONE || s->reader_starts[e + 1] > s->reader_starts[e];
        if (writer != SIM_TXN_NONE && seen) {
            present[writer] = true;
        }
    }
    return present;
}

/* Is the element a version whose place in the order is open? Elements that a list shows have a
 * place, and the order of unread appends matters only if a cycle can pass them. */
static bool is_free(const struct txn_polygraph *p, const bool *present, uint32_t element)
{
    const struct sim_txn_history *h = p->h;
    const uint32_t txn = txn_writer(h, element);
    if (txn == SIM_TXN_NONE || !present[txn] || !h->operations[h->elements[element].writer].last) {
        return false;
    }
    const bool list = h->keys[h->elements[element].key].object == SIM_TXN_LIST;
    return !list || (p->forbidden != TXN_FORBID_ALL && p->search->places[element] == SIM_TXN_NONE);
}

static void add_version(struct txn_polygraph *p, struct txn_version *version, uint32_t element)
{
    const struct txn_search *s = p->search;
    *version = (struct txn_version){txn_writer(p->h, element), element, p->reader_count, 0};
    for (uint32_t r = s->reader_starts[element]; r < s->reader_starts[element + 1]; r++) {
        const uint32_t reader = s->readers[r];
        const bool again = version->reader_count && p->readers[p->reader_count - 1] == reader;
        if (reader != version->txn && !again) {
            p->readers[p->reader_count++] = reader;
            version->reader_count++;
        }
    }
}

/* Versions by key; a key with one has no order to be found. */
static void group_versions(struct txn_polygraph *p, const bool *present, uint32_t *starts)
{
    const struct sim_txn_history *h = p->h;
    for (uint32_t e = 0; e < h->element_count; e++) {
        starts[h->elements[e].key + 1] += is_free(p, present, e);
    }
    for (uint32_t k = 0; k < h->key_count; k++) {
        const uint32_t count = starts[k + 1];
        if (count > 1) {
            p->key_starts[p->key_count++] = p->version_count;
            starts[k + 1] = p->version_count;
            p->version_count += count;
        } else {
            starts[k + 1] = SIM_TXN_NONE;
        }
    }
    p->key_starts[p->key_count] = p->version_count;
    for (uint32_t e = 0; e < h->element_count; e++) {
        uint32_t *at = &starts[h->elements[e].key + 1];
        if (*at != SIM_TXN_NONE && is_free(p, present, e)) {
            add_version(p, &p->versions[(*at)++], e);
        }
    }
}

bool txn_polygraph_versions(struct txn_polygraph *p)
{
    struct txn_search *s = p->search;
    struct sim_scratch *scratch = &p->scratch;
    const struct sim_txn_history *h = p->h;
    bool *present = find_present(s, scratch);
    uint32_t *starts = sim_scratch_alloc(scratch, (size_t)h->key_count + 1, sizeof *starts);
    p->versions = sim_scratch_alloc(scratch, h->element_count, sizeof *p->versions);
    p->readers = sim_scratch_alloc(scratch, h->operation_count, sizeof *p->readers);
    p->key_starts = sim_scratch_alloc(scratch, (size_t)h->key_count + 1, sizeof *p->key_starts);
    p->included = present;
    const bool fine = !scratch->exhausted && txn_spend(s, h->element_count);
    if (fine) {
        group_versions(p, present, starts);
    }
    sim_scratch_release(scratch, starts);
    return fine;
}

/* ---- Edges ----------------------------------------------------------------------------------- */

/* Edges of a graph, counted while `edges` is NULL. */
struct filling {
    const struct txn_polygraph *polygraph;
    uint32_t mask;
    uint32_t *ends; /* Where the next edge from each node goes. */
    struct txn_edge *edges;
};

static void put(struct filling *f, uint32_t from, struct txn_edge edge)
{
    if (f->edges) {
        f->edges[f->ends[from]] = edge;
    }
    f->ends[from]++;
}

static void put_known(struct filling *f, bool backwards)
{
    const struct txn_graph *known = &f->polygraph->search->graph;
    const bool *included = f->polygraph->included;
    for (uint32_t t = 0; t < known->node_count; t++) {
        for (uint32_t e = known->starts[t]; included[t] && e < known->starts[t + 1]; e++) {
            struct txn_edge edge = known->edges[e];
            const uint32_t to = edge.to;
            if (!(f->mask >> edge.why & 1) || !included[to]) {
                continue;
            }
            edge.to = backwards ? t : to;
            put(f, backwards ? to : t, edge);
        }
    }
}

/* All edges that an order of versions can create: between all writers of a key, and from all its
 * readers to the writers, by way of a node for the key. */
static void put_possible(struct filling *f)
{
    const struct txn_polygraph *p = f->polygraph;
    for (uint32_t k = 0; k < p->key_count; k++) {
        const uint32_t key = p->h->txn_count + k;
        for (uint32_t v = p->key_starts[k]; v < p->key_starts[k + 1]; v++) {
            const struct txn_version *version = &p->versions[v];
            put(f, key, (struct txn_edge){version->txn, SIM_TXN_WW, 0, 0});
            put(f, version->txn, (struct txn_edge){key, SIM_TXN_WW, 0, 0});
            for (uint32_t r = 0; r < version->reader_count; r++) {
                put(f, p->readers[version->reader_start + r],
                    (struct txn_edge){key, SIM_TXN_RW, 0, 0});
            }
        }
    }
    put_known(f, false);
}

static void put_back(struct filling *f)
{
    put_known(f, true);
}

static bool fill(struct txn_polygraph *p, uint32_t mask, void (*put_all)(struct filling *),
                 uint32_t node_count, struct txn_graph *graph)
{
    struct txn_search *s = p->search;
    uint32_t *ends = sim_scratch_alloc(&s->scratch, node_count, sizeof *ends);
    struct filling f = {.polygraph = p, .mask = mask, .ends = ends};
    uint64_t total = 0;
    bool fine = ends && txn_spend(s, s->graph.edge_count);
    if (fine) {
        put_all(&f);
        for (uint32_t node = 0; node < node_count; node++) {
            total += ends[node];
        }
        fine = total < UINT32_MAX / 4 && txn_graph_alloc(s, graph, node_count, (uint32_t)total);
    }
    if (fine) {
        uint32_t at = 0;
        for (uint32_t node = 0; node < node_count; node++) {
            const uint32_t count = ends[node];
            graph->starts[node] = ends[node] = at;
            at += count;
        }
        graph->starts[node_count] = at;
        f.edges = graph->edges;
        put_all(&f);
    }
    sim_scratch_release(&s->scratch, ends);
    return fine;
}

/* Exclude transactions that are on no cycle with any order. */
static bool narrow(struct txn_polygraph *p, uint32_t mask)
{
    struct txn_search *s = p->search;
    const uint32_t n = p->h->txn_count, node_count = n + p->key_count;
    struct txn_graph all = {0};
    uint32_t *component = sim_scratch_alloc(&s->scratch, node_count, sizeof *component);
    bool *open = sim_scratch_alloc(&s->scratch, node_count, sizeof *open);
    const bool fine = component && open && fill(p, mask, put_possible, node_count, &all) &&
                      txn_components(s, &all, UINT32_MAX, component) > 0;
    for (uint32_t k = 0; fine && k < p->key_count; k++) {
        open[component[n + k]] = true;
    }
    for (uint32_t t = 0; fine && t < n; t++) {
        p->included[t] = p->included[t] && open[component[t]];
    }
    txn_graph_release(s, &all);
    sim_scratch_release(&s->scratch, component);
    sim_scratch_release(&s->scratch, open);
    return fine;
}

/* Readers that are on no cycle need no edges. */
static void narrow_readers(struct txn_polygraph *p)
{
    for (uint32_t v = 0; v < p->version_count; v++) {
        struct txn_version *version = &p->versions[v];
        uint32_t *readers = p->readers + version->reader_start;
        uint32_t kept = 0;
        for (uint32_t r = 0; r < version->reader_count; r++) {
            if (p->included[readers[r]]) {
                readers[kept++] = readers[r];
            }
        }
        version->reader_count = kept;
    }
}

bool txn_polygraph_edges(struct txn_polygraph *p, uint32_t mask)
{
    struct sim_scratch *scratch = &p->scratch;
    const uint32_t n = p->h->txn_count;
    const size_t nodes = (size_t)n * p->halves;
    p->node_count = n * p->halves;
    p->heads = sim_scratch_alloc(scratch, n, sizeof *p->heads);
    p->heads_out = sim_scratch_alloc(scratch, n, sizeof *p->heads_out);
    p->heap = sim_scratch_alloc(scratch, nodes, sizeof *p->heap);
    p->mask = mask;
    p->order = sim_scratch_alloc(scratch, nodes, sizeof *p->order);
    p->positions = sim_scratch_alloc(scratch, nodes, sizeof *p->positions);
    p->pending = sim_scratch_alloc(scratch, nodes, sizeof *p->pending);
    p->rows = sim_scratch_alloc(scratch, nodes, sizeof *p->rows);
    p->scratch_row = sim_scratch_alloc(scratch, nodes / 64 + 1, sizeof(uint64_t));
    p->marks[0] = sim_scratch_alloc(scratch, nodes / 64 + 1, sizeof(uint64_t));
    p->marks[1] = sim_scratch_alloc(scratch, nodes / 64 + 1, sizeof(uint64_t));
    p->version_of = sim_scratch_alloc(scratch, n, sizeof *p->version_of);
    if (scratch->exhausted) {
        return false;
    }
    for (uint32_t t = 0; t < n; t++) {
        p->heads[t] = p->heads_out[t] = SIM_TXN_NONE;
    }
    /* With real time nearly all transactions lie between others, and rows are short only if none is
     * excluded. */
    if (!(mask >> SIM_TXN_REALTIME & 1) && !p->doubted && !narrow(p, mask)) {
        return false;
    }
    narrow_readers(p);
    return fill(p, mask, put_back, n, &p->back);
}
