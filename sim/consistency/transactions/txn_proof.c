/* The proof that no order of versions explains a history: a cycle, and the reasons of its inferred
 * edges. */
#include "sim/consistency/transactions/txn_polygraph.h"

/* How a node was met, on the way back from the end of a path. */
struct met {
    uint32_t round;
    uint32_t next;        /* The node after it on the path. */
    struct txn_edge edge; /* That leads there; edge.to is a transaction. */
    uint32_t inferred;    /* The number of the edge, or SIM_TXN_NONE; */
    uint32_t depth;
};

struct proving {
    struct txn_polygraph *polygraph;
    struct met *met;
    uint32_t *queue;
    uint32_t tail;
    uint32_t round;
    bool *used;     /* Inferred edges that are part of the proof, */
    uint32_t *open; /* of which these are still to be proven. */
    uint32_t open_count;
    struct sim_txn_step *steps; /* Of the path used last. */
    uint32_t step_count;
    uint64_t steps_left; /* For explaining, which the verdict does not need. */
};

static void meet(struct proving *s, uint32_t node, struct met met)
{
    const uint32_t halves = s->polygraph->halves;
    if (s->met[node].round == s->round) {
        return;
    }
    met.round = s->round;
    s->met[node] = met;
    s->queue[s->tail++] = node;
    if (node % halves && s->met[node - 1].round != s->round) { /* No step: the same transaction. */
        met.next = node;
        met.edge.why = SIM_TXN_ANOMALY_COUNT;
        met.inferred = SIM_TXN_NONE;
        s->met[node - 1] = met;
        s->queue[s->tail++] = node - 1;
    }
}

/* The length of a shortest path, over inferred edges below `limit`; 0: there is none shorter than
 * `length_max`. */
static uint32_t find_path(struct proving *s, uint32_t from, uint32_t to, uint32_t limit,
                          uint32_t length_max)
{
    const struct txn_polygraph *p = s->polygraph;
    uint32_t head = 0;
    s->round++;
    s->tail = 0;
    meet(s, to, (struct met){.next = SIM_TXN_NONE, .inferred = SIM_TXN_NONE});
    while (head < s->tail && s->met[from].round != s->round) {
        const uint32_t node = s->queue[head++], txn = node / p->halves;
        struct met met = {.next = node, .depth = s->met[node].depth + 1};
        if (met.depth >= length_max || s->steps_left == 0) {
            return 0;
        }
        for (uint32_t e = p->back.starts[txn]; e < p->back.starts[txn + 1]; e++) {
            const uint32_t before = txn_predecessor(p, node, &p->back.edges[e]);
            met.edge = p->back.edges[e];
            met.inferred = SIM_TXN_NONE;
            s->steps_left -= s->steps_left > 0;
            if (before != SIM_TXN_NONE) {
                meet(s, before, met);
            }
        }
        for (uint32_t i = p->heads[txn]; i != SIM_TXN_NONE; i = p->inferred[i].next) {
            const uint32_t before = txn_predecessor(p, node, &p->inferred[i].edge);
            met.edge = p->inferred[i].edge;
            met.inferred = i;
            s->steps_left -= s->steps_left > 0;
            if (i < limit && before != SIM_TXN_NONE) {
                meet(s, before, met);
            }
        }
    }
    return s->met[from].round == s->round ? s->met[from].depth + 1 : 0;
}

static void use(struct proving *s, uint32_t inferred)
{
    if (inferred != SIM_TXN_NONE && !s->used[inferred]) {
        s->used[inferred] = true;
        s->open[s->open_count++] = inferred;
    }
}

/* The ends of the path that closes a cycle with an inferred edge. */
static uint32_t path_start(const struct txn_polygraph *p, const struct txn_inferred *i)
{
    return i->edge.why == SIM_TXN_RW && p->forbidden != TXN_FORBID_SINGLE
               ? txn_last_node(p, i->into)
               : txn_first_node(p, i->into);
}

static uint32_t path_end(const struct txn_polygraph *p, const struct txn_inferred *i)
{
    return i->edge.why == SIM_TXN_RW ? txn_first_node(p, i->edge.to) : txn_last_node(p, i->edge.to);
}

static struct sim_txn_step step_of(const struct txn_polygraph *p, const struct txn_edge *edge,
                                   uint32_t to, uint32_t inferred)
{
    const struct txn_inferred *i = inferred == SIM_TXN_NONE ? NULL : &p->inferred[inferred];
    return (struct sim_txn_step){edge->to,   to,
                                 edge->why,  edge->element,
                                 edge->seen, i && i->by_reader ? i->path_to : SIM_TXN_NONE};
}

/* The path found last belongs to the proof. Consecutive edges of real time are merged into one
 * step. */
static void use_path(struct proving *s, uint32_t from, bool *proof)
{
    const struct txn_polygraph *p = s->polygraph;
    s->step_count = 0;
    proof[from / p->halves] = true;
    for (uint32_t node = from; s->met[node].next != SIM_TXN_NONE; node = s->met[node].next) {
        const struct met *met = &s->met[node];
        if (met->edge.why == SIM_TXN_ANOMALY_COUNT) {
            continue;
        }
        const struct sim_txn_step step =
            step_of(p, &met->edge, met->next / p->halves, met->inferred);
        struct sim_txn_step *last = s->step_count ? &s->steps[s->step_count - 1] : NULL;
        if (last && last->why == step.why && step.why > SIM_TXN_RW) {
            last->to = step.to;
        } else {
            s->steps[s->step_count++] = step;
        }
        use(s, met->inferred);
    }
    for (uint32_t i = 0; i < s->step_count; i++) {
        proof[s->steps[i].to] = true;
    }
}

/* The path used last and the inferred edge that leads from its end to its start. */
static void keep_cycle(struct proving *s, uint32_t closing, struct sim_txn_witness *cycle)
{
    const struct txn_polygraph *p = s->polygraph;
    const struct txn_inferred *last = &p->inferred[closing];
    const uint32_t count = s->step_count + 1;
    struct sim_txn_step *steps = sim_scratch_alloc(&p->search->scratch, count, sizeof *steps);
    if (steps) {
        memcpy(steps, s->steps, s->step_count * sizeof *steps);
        steps[s->step_count] = step_of(p, &last->edge, last->into, closing);
        cycle->steps = steps;
        cycle->step_count = count;
    }
}

static void prove(struct proving *s, uint32_t limit, bool *proof, struct sim_txn_witness *cycle)
{
    const struct txn_polygraph *p = s->polygraph;
    uint32_t best = SIM_TXN_NONE, length = p->node_count + 1;
    for (uint32_t i = limit; i < p->inferred_count && length > 1; i++) {
        const uint32_t start = path_start(p, &p->inferred[i]), end = path_end(p, &p->inferred[i]);
        const bool possible = !p->cyclic || (p->pending[start] > 0 && p->pending[end] > 0);
        const uint32_t found = possible ? find_path(s, start, end, p->inferred_count, length) : 0;
        if (found) {
            best = i;
            length = found;
        }
    }
    if (best == SIM_TXN_NONE) {
        return;
    }
    const uint32_t start = path_start(p, &p->inferred[best]);
    s->steps_left += UINT64_C(16) * (p->back.edge_count + p->inferred_count);
    (void)find_path(s, start, path_end(p, &p->inferred[best]), p->inferred_count, length + 1);
    use_path(s, start, proof);
    use(s, best);
    if (cycle) {
        keep_cycle(s, best, cycle);
    }
    while (s->open_count > 0) {
        const struct txn_inferred *edge = &p->inferred[s->open[--s->open_count]];
        if (edge->path_from == SIM_TXN_NONE) {
            continue;
        }
        const uint32_t from = edge->by_reader ? txn_source_node(p, edge->path_from)
                                              : txn_first_node(p, edge->path_from);
        const uint32_t to =
            edge->by_reader ? txn_first_node(p, edge->path_to) : txn_last_node(p, edge->path_to);
        if (find_path(s, from, to, edge->limit, UINT32_MAX)) {
            use_path(s, from, proof);
        }
    }
}

void txn_explain(struct txn_polygraph *p, uint32_t limit, bool *proof,
                 struct sim_txn_witness *cycle)
{
    struct sim_scratch scratch = {.parent = &p->search->scratch};
    struct proving s = {.polygraph = p,
                        .steps_left = UINT64_C(64) * (p->back.edge_count + p->inferred_count)};
    s.met = sim_scratch_alloc(&scratch, p->node_count, sizeof *s.met);
    s.queue = sim_scratch_alloc(&scratch, p->node_count, sizeof *s.queue);
    s.used = sim_scratch_alloc(&scratch, p->inferred_count, sizeof *s.used);
    s.open = sim_scratch_alloc(&scratch, p->inferred_count, sizeof *s.open);
    s.steps = sim_scratch_alloc(&scratch, p->node_count, sizeof *s.steps);
    if (!scratch.exhausted) {
        prove(&s, limit, proof, cycle);
    }
    sim_scratch_release_all(&scratch);
}
