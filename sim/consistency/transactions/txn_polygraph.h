/* Orders of versions that no read shows.
 *
 * A history does not show the order of blind writes to a register, nor that of appends that no read
 * returned. It satisfies a level if some order of each key's versions gives a dependency graph
 * without the cycles that the level forbids. A graph together with such pairs of edges of which one
 * must hold is a polygraph (Papadimitriou, J. ACM 26(4), 1979; Cobra, OSDI 2020; PolySI, VLDB
 * 2023).
 *
 * If one order of two versions closes a cycle, the other must be right, which may decide further
 * pairs. Where a choice remains, both orders are tried.
 *
 * Every level is reduced to cycles in one graph of nodes. For snapshot isolation a transaction has
 * two nodes, its begin and its commit: T2 begins after T1 committed if it depends on T1, but may
 * have begun before if it only overwrote what T1 read. */
#ifndef SIM_CONSISTENCY_TXN_POLYGRAPH_H
#define SIM_CONSISTENCY_TXN_POLYGRAPH_H

#include "sim/consistency/transactions/txn_internal.h"

/* Which cycles are forbidden; in the order of their anomalies. */
enum txn_forbidden {
    TXN_FORBID_SINGLE,      /* With at most one rw edge, */
    TXN_FORBID_NONADJACENT, /* with no two rw edges in a row, */
    TXN_FORBID_ALL,
};

struct txn_version { /* That may come before or after others of its key. */
    uint32_t txn;
    uint32_t element;
    uint32_t reader_start; /* Transactions that read it, in readers[], its own excluded. */
    uint32_t reader_count;
};

/* An edge that follows from what is known, or that is tried. */
struct txn_inferred {
    struct txn_edge edge; /* Leads from edge.to, as all edges here. */
    uint32_t into;
    uint32_t next;         /* Of those into the same transaction; SIM_TXN_NONE ends them. */
    uint32_t next_out;     /* Of those out of the same one. */
    uint32_t older, newer; /* Versions in this order, for which it stands. */
    /* The ends of the path that rules out the other order; SIM_TXN_NONE: this order is only tried.
     * The path used inferred edges below `limit`. */
    uint32_t path_from, path_to;
    uint32_t limit;
    bool by_reader; /* path_to read what `into` wrote. */
};

/* The ancestors of a node, as a bit set by position in a topological order. With real time nearly
 * all earlier nodes are ancestors: words before `base` have all bits set and are not stored. */
struct txn_row {
    size_t start; /* In words[]. */
    uint32_t base;
};

struct txn_polygraph {
    struct txn_search *search;
    struct sim_scratch scratch; /* A part of the search's, for all arrays but those of `back`. */
    const struct sim_txn_history *h;
    uint32_t forbidden; /* enum txn_forbidden */
    uint32_t halves;    /* Nodes of a transaction: 1, or 2: it begins and it commits. */
    bool doubted;       /* Known edges may have forbidden cycles without any others. */
    bool *included;     /* Transactions that may be on a cycle. */

    struct txn_version *versions;
    uint32_t version_count;
    uint32_t *key_starts; /* versions[key_starts[i] .. key_starts[i + 1] - 1] are of one key. */
    uint32_t key_count;
    uint32_t *readers;
    uint32_t reader_count;

    struct txn_graph back; /* Known edges, from their ends: edge.to is where one begins. */
    struct txn_inferred *inferred;
    uint32_t inferred_count;
    size_t inferred_capacity;
    uint32_t *heads;     /* The last inferred edge into each transaction, */
    uint32_t *heads_out; /* and out of it. */
    uint32_t mask;       /* Known edges are of these reasons. */

    uint32_t node_count;
    uint32_t *order;     /* Nodes in topological order: order_count of them. */
    uint32_t *positions; /* Of each node. */
    uint32_t *pending;   /* While they are ordered: successors without a position. */
    uint64_t *heap;      /* Those that have none, the latest first. */
    uint32_t order_count;
    bool cyclic;          /* Nodes on cycles, and those that lead there, have something pending. */
    struct txn_row *rows; /* By position. */
    uint64_t *words;
    size_t word_count, word_capacity;
    uint64_t *scratch_row;
    uint64_t *marks[2];   /* By position: nodes that writers of a key begin and commit with. */
    uint32_t *version_of; /* Of each transaction, while a key is looked at. */
};

static inline uint32_t txn_first_node(const struct txn_polygraph *p, uint32_t txn)
{
    return txn * p->halves;
}

static inline uint32_t txn_last_node(const struct txn_polygraph *p, uint32_t txn)
{
    return txn * p->halves + p->halves - 1;
}

/* The node that must come before the first node of those that depend on the transaction. */
static inline uint32_t txn_source_node(const struct txn_polygraph *p, uint32_t txn)
{
    return p->forbidden == TXN_FORBID_SINGLE ? txn_first_node(p, txn) : txn_last_node(p, txn);
}

/* The node that an edge gives to `node` as a predecessor, or SIM_TXN_NONE. */
static inline uint32_t txn_predecessor(const struct txn_polygraph *p, uint32_t node,
                                       const struct txn_edge *edge)
{
    const uint32_t half = node % p->halves;
    const bool rw = edge->why == SIM_TXN_RW;
    if (p->forbidden == TXN_FORBID_ALL) {
        return edge->to;
    }
    if (p->forbidden == TXN_FORBID_NONADJACENT) {
        return rw == half ? edge->to * 2 + !half : SIM_TXN_NONE;
    }
    /* The second half is what one rw edge leads to. */
    return !rw ? edge->to * 2 + half : half ? edge->to * 2 : SIM_TXN_NONE;
}

/* The node that such an edge out of `node` leads to, or SIM_TXN_NONE. */
static inline uint32_t txn_successor(const struct txn_polygraph *p, uint32_t node, uint32_t why,
                                     uint32_t to)
{
    const uint32_t half = node % p->halves;
    const bool rw = why == SIM_TXN_RW;
    if (p->forbidden == TXN_FORBID_ALL) {
        return to;
    }
    if (p->forbidden == TXN_FORBID_NONADJACENT) {
        return rw != half ? to * 2 + !half : SIM_TXN_NONE;
    }
    return !rw ? to * 2 + half : half ? SIM_TXN_NONE : to * 2 + 1;
}

static inline uint64_t txn_row_word(const struct txn_polygraph *p, uint32_t position, uint32_t word)
{
    const struct txn_row *row = &p->rows[position];
    return word < row->base       ? UINT64_MAX
           : word > position / 64 ? 0
                                  : p->words[row->start + word - row->base];
}

/* There is a path between two different nodes. */
static inline bool txn_reaches(const struct txn_polygraph *p, uint32_t from, uint32_t to)
{
    const uint32_t at = p->positions[from];
    return at < p->positions[to] && (txn_row_word(p, p->positions[to], at / 64) >> at % 64 & 1);
}

/* Versions that have no order yet, of what may have taken place. False without memory. */
bool txn_polygraph_versions(struct txn_polygraph *polygraph);
/* Known edges with these reasons, and all transactions that may be on a cycle. */
bool txn_polygraph_edges(struct txn_polygraph *polygraph, uint32_t mask);

/* Add an inferred edge; false without memory. */
bool txn_infer(struct txn_polygraph *polygraph, uint32_t from, const struct txn_inferred *edge);
/* Forget the inferred edges from a number on. */
void txn_forget(struct txn_polygraph *polygraph, uint32_t inferred_count);

/* Set order[] and positions[]: false if there is a cycle. */
bool txn_sort_nodes(struct txn_polygraph *polygraph);
/* Set rows[], of nodes that are in order; false without memory or budget. */
bool txn_find_ancestors(struct txn_polygraph *polygraph);
/* Infer all that follows directly; false without memory or budget. */
bool txn_infer_orders(struct txn_polygraph *polygraph);
/* Add that one version, and its readers, came right before another. `known`: rows[] contain all
 * known consequences. `tried`: the other order is not ruled out. False without memory or budget. */
bool txn_put_before(struct txn_polygraph *polygraph, const struct txn_version *older,
                    const struct txn_version *newer, bool known, bool tried);

/* Order all versions one by one, each so that it closes no cycle: true if that works for all. If
 * not, `pair` is set to two versions whose order prevented the insertion of another, or to
 * SIM_TXN_NONE. `known`: as above. All edges inferred here are removed again. */
bool txn_complete(struct txn_polygraph *polygraph, bool known, uint32_t pair[2]);

enum txn_answer { TXN_UNDECIDED, TXN_EXPLAINED, TXN_CONTRADICTED };
/* Is there an order of all versions without a forbidden cycle? Nothing is tried after so many
 * steps of the search, only inferred. If there is none, `proof` has a bit set for
 * each transaction that the contradiction needs, and `cycle` is one that shows it, or has no steps
 * if several orders had to be tried. */
enum txn_answer txn_find_orders(struct txn_polygraph *polygraph, uint64_t steps_max, bool *proof,
                                struct sim_txn_witness *cycle);

/* A cycle of which some edge was inferred as number `limit` or later, a small one if there are
 * several. Marks the transactions that it and its inferred edges follow from. */
void txn_explain(struct txn_polygraph *polygraph, uint32_t limit, bool *proof,
                 struct sim_txn_witness *cycle);

#endif
