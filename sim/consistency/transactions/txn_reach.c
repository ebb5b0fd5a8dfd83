/* A topological order of a polygraph's nodes, and the ancestors of each.
 *
 * Rows of bits are as long as a part of the order that is not yet all reached. So they cost little
 * where transactions have an order in time, and at most a bit for each pair of nodes. */
#include "sim/consistency/transactions/txn_polygraph.h"

/* Calls `visit` for each node with an edge to `node`. */
#define FOR_PREDECESSORS(p, node, from, visit)                                                     \
    do {                                                                                           \
        const uint32_t txn_ = (node) / (p)->halves;                                                \
        if ((node) % (p)->halves) {                                                                \
            const uint32_t from = (node)-1; /* It begins before it commits. */                     \
            visit;                                                                                 \
        }                                                                                          \
        for (uint32_t e_ = (p)->back.starts[txn_]; e_ < (p)->back.starts[txn_ + 1]; e_++) {        \
            const uint32_t from = txn_predecessor((p), (node), &(p)->back.edges[e_]);              \
            if (from != SIM_TXN_NONE) {                                                            \
                visit;                                                                             \
            }                                                                                      \
        }                                                                                          \
        for (uint32_t i_ = (p)->heads[txn_]; i_ != SIM_TXN_NONE; i_ = (p)->inferred[i_].next) {    \
            const uint32_t from = txn_predecessor((p), (node), &(p)->inferred[i_].edge);           \
            if (from != SIM_TXN_NONE) {                                                            \
                visit;                                                                             \
            }                                                                                      \
        }                                                                                          \
    } while (0)

bool txn_infer(struct txn_polygraph *p, uint32_t from, const struct txn_inferred *edge)
{
    if (p->inferred_count >= UINT32_MAX / 4 ||
        !SIM_GROW(&p->scratch, p->inferred, p->inferred_capacity, (size_t)p->inferred_count + 1)) {
        return false;
    }
    struct txn_inferred *added = &p->inferred[p->inferred_count];
    *added = *edge;
    added->edge.to = from;
    added->next_out = p->heads_out[from];
    p->heads_out[from] = p->inferred_count;
    added->next = p->heads[edge->into];
    p->heads[edge->into] = p->inferred_count++;
    return true;
}

void txn_forget(struct txn_polygraph *p, uint32_t inferred_count)
{
    while (p->inferred_count > inferred_count) {
        const struct txn_inferred *last = &p->inferred[--p->inferred_count];
        p->heads[last->into] = last->next;
        p->heads_out[last->edge.to] = last->next_out;
    }
}

/* The approximate time of a node, in fractions of the time between two events. */
static uint64_t moment(const struct txn_polygraph *p, uint32_t node)
{
    const struct sim_txn *t = &p->h->txns[node / p->halves];
    const uint64_t invoked = t->invoked;
    const uint64_t returned = t->returned == SIM_TXN_NONE ? invoked : t->returned;
    return p->halves == 1     ? 2 * invoked + 2 * returned
           : node % p->halves ? invoked + 3 * returned
                              : 3 * invoked + returned;
}

/* A binary heap with the latest first. */
static void push(struct txn_polygraph *p, uint32_t *count, uint32_t node)
{
    const uint64_t item = moment(p, node) << 32 | node;
    uint32_t at = (*count)++;
    for (; at > 0 && p->heap[(at - 1) / 2] < item; at = (at - 1) / 2) {
        p->heap[at] = p->heap[(at - 1) / 2];
    }
    p->heap[at] = item;
}

static uint32_t pop(struct txn_polygraph *p, uint32_t *count)
{
    const uint32_t node = (uint32_t)p->heap[0];
    const uint64_t last = p->heap[--*count];
    uint32_t at = 0;
    for (uint32_t child = 1; child < *count; child = 2 * at + 1) {
        child += child + 1 < *count && p->heap[child + 1] > p->heap[child];
        if (p->heap[child] <= last) {
            break;
        }
        p->heap[at] = p->heap[child];
        at = child;
    }
    p->heap[at] = last;
    return node;
}

/* Assign positions from the end: among nodes whose successors all have one, the latest in time is
 * next. */
bool txn_sort_nodes(struct txn_polygraph *p)
{
    uint32_t count = 0;
    p->order_count = 0;
    for (uint32_t node = 0; node < p->node_count; node++) {
        p->pending[node] = 0;
    }
    for (uint32_t node = 0; node < p->node_count; node++) {
        if (p->included[node / p->halves]) {
            p->order_count++;
            FOR_PREDECESSORS(p, node, from, p->pending[from]++);
        }
    }
    for (uint32_t node = 0; node < p->node_count; node++) {
        if (p->included[node / p->halves] && p->pending[node] == 0) {
            push(p, &count, node);
        }
    }
    uint32_t next = p->order_count;
    while (count > 0) {
        const uint32_t node = pop(p, &count);
        p->positions[node] = --next;
        p->order[next] = node;
        FOR_PREDECESSORS(p, node, from, {
            if (--p->pending[from] == 0) {
                push(p, &count, from);
            }
        });
    }
    p->cyclic = next > 0;
    return !p->cyclic;
}

/* Add `from` and all its ancestors. */
static uint64_t join(struct txn_polygraph *p, uint32_t base, uint32_t from)
{
    const struct txn_row *row = &p->rows[from];
    const uint64_t *words = p->words + row->start;
    const uint32_t last = from / 64;
    for (uint32_t i = row->base > base ? row->base : base; i <= last; i++) {
        p->scratch_row[i] |= words[i - row->base];
    }
    p->scratch_row[last] |= UINT64_C(1) << from % 64;
    return last < base ? 0 : last - base;
}

static bool keep_row(struct txn_polygraph *p, uint32_t position, uint32_t base)
{
    const uint32_t last = position / 64;
    while (base < last && p->scratch_row[base] == UINT64_MAX) {
        base++;
    }
    const size_t count = (size_t)last - base + 1;
    if (!SIM_GROW(&p->scratch, p->words, p->word_capacity, p->word_count + count)) {
        return false;
    }
    memcpy(p->words + p->word_count, p->scratch_row + base, count * sizeof *p->words);
    p->rows[position] = (struct txn_row){p->word_count, base};
    p->word_count += count;
    return true;
}

bool txn_find_ancestors(struct txn_polygraph *p)
{
    p->word_count = 0;
    for (uint32_t at = 0; at < p->order_count; at++) {
        const uint32_t node = p->order[at];
        uint32_t base = 0;
        uint64_t steps = 1;
        FOR_PREDECESSORS(p, node, from, {
            const uint32_t other = p->rows[p->positions[from]].base;
            base = other > base ? other : base;
        });
        memset(p->scratch_row + base, 0, ((size_t)at / 64 - base + 1) * sizeof(uint64_t));
        FOR_PREDECESSORS(p, node, from, steps += 1 + join(p, base, p->positions[from]) / 64);
        if (!txn_spend(p->search, steps) || !keep_row(p, at, base)) {
            return false;
        }
    }
    return true;
}
