/* Judge levels where no read shows the order of some versions: is there an acceptable order, and
 * which anomaly is it if not? */
#include "sim/consistency/transactions/txn_polygraph.h"

/* The requirements of a level. */
struct demand {
    uint32_t forbidden; /* enum txn_forbidden */
    uint32_t extra;     /* Cycles may include this order; SIM_TXN_WW: only data dependencies. */
    bool stricter;      /* Stricter than the level: known edges may have such cycles. */
};

/* To find a better name for a violation. */
enum { STEPS_TO_NAME = 20000 };

/* A limit for attempts that are likely to decide, but may not. */
static uint64_t some_steps(const struct txn_search *s)
{
    return (s->steps_max - s->steps) / 8;
}

static enum txn_answer find_orders(struct txn_search *s, struct demand demand, uint64_t steps_max,
                                   bool *proof, struct sim_txn_witness *cycle)
{
    struct txn_polygraph p = {.search = s,
                              .scratch.parent = &s->scratch,
                              .h = s->history,
                              .doubted = demand.stricter,
                              .forbidden = demand.forbidden,
                              .halves = demand.forbidden == TXN_FORBID_ALL ? 1 : 2};
    const uint32_t mask =
        TXN_MASK(SIM_TXN_WW) | TXN_MASK(SIM_TXN_WR) | TXN_MASK(SIM_TXN_RW) | TXN_MASK(demand.extra);
    enum txn_answer answer = TXN_UNDECIDED;
    if (txn_polygraph_versions(&p)) {
        answer = p.key_count == 0 && !demand.stricter ? TXN_EXPLAINED
                 : txn_polygraph_edges(&p, mask)      ? txn_find_orders(&p, steps_max, proof, cycle)
                                                      : TXN_UNDECIDED;
    }
    txn_graph_release(s, &p.back);
    sim_scratch_release_all(&p.scratch);
    return answer;
}

static uint32_t first_of(uint32_t extra)
{
    return extra == SIM_TXN_PROCESS    ? SIM_TXN_G0_PROCESS
           : extra == SIM_TXN_REALTIME ? SIM_TXN_G0_REALTIME
                                       : SIM_TXN_G0;
}

static uint32_t anomaly_of(struct demand demand)
{
    return first_of(demand.extra) + SIM_TXN_G_SINGLE - SIM_TXN_G0 + demand.forbidden;
}

/* The findings for a level without an acceptable order. */
struct contradiction {
    struct sim_txn_witness cycle;
    bool *proof;
};

static void release(struct txn_search *s, struct contradiction *c)
{
    sim_scratch_release(&s->scratch, c->cycle.steps);
    sim_scratch_release(&s->scratch, c->proof);
}

static enum txn_answer contradict(struct txn_search *s, struct demand demand, uint64_t steps_max,
                                  struct contradiction *c)
{
    *c = (struct contradiction){.cycle = {.anomaly = anomaly_of(demand),
                                          .txns = {SIM_TXN_NONE, SIM_TXN_NONE},
                                          .key = SIM_TXN_NONE,
                                          .element = SIM_TXN_NONE}};
    c->proof = sim_scratch_alloc(&s->scratch, s->history->txn_count, sizeof *c->proof);
    return c->proof ? find_orders(s, demand, steps_max, c->proof, &c->cycle) : TXN_UNDECIDED;
}

static bool is_implied(const struct txn_search *s, uint32_t anomaly)
{
    uint32_t implied = 0;
    for (uint32_t a = 0; a < SIM_TXN_ANOMALY_COUNT; a++) {
        implied |= s->found >> a & 1 ? sim_txn_implied(a) : 0;
    }
    return implied >> anomaly & 1;
}

static uint32_t proof_size(const struct txn_search *s, const bool *proof)
{
    uint32_t size = 0;
    for (uint32_t t = 0; t < s->history->txn_count; t++) {
        size += proof[t];
    }
    return size;
}

/* Note a contradiction, unless a weaker anomaly covers it. The smallest one becomes the witness. */
static void keep(struct txn_search *s, struct contradiction *c)
{
    s->found |= is_implied(s, c->cycle.anomaly) ? 0 : UINT32_C(1) << c->cycle.anomaly;
    if (!s->proof || proof_size(s, c->proof) < proof_size(s, s->proof)) {
        const struct contradiction old = {s->cycle, s->proof};
        s->cycle = c->cycle;
        s->proof = c->proof;
        *c = old;
    }
    release(s, c);
}

static void find_weaker(struct txn_search *s, struct demand demand)
{
    struct contradiction c;
    if (is_implied(s, anomaly_of(demand))) {
        return;
    }
    if (contradict(s, demand, STEPS_TO_NAME, &c) == TXN_CONTRADICTED) {
        keep(s, &c);
    } else {
        release(s, &c);
    }
}

/* Name the weakest level that is violated. */
static void name(struct txn_search *s, struct demand demand)
{
    for (uint32_t forbidden = 0; forbidden <= demand.forbidden; forbidden++) {
        if (forbidden < demand.forbidden || demand.extra != SIM_TXN_WW) {
            find_weaker(s, (struct demand){forbidden, SIM_TXN_WW, false});
        }
        if (forbidden < demand.forbidden && demand.extra != SIM_TXN_WW) {
            find_weaker(s, (struct demand){forbidden, demand.extra, false});
        }
    }
}

static bool is_explained(struct txn_search *s, struct demand demand)
{
    struct contradiction c;
    const enum txn_answer answer = contradict(s, demand, some_steps(s), &c);
    release(s, &c);
    return answer == TXN_EXPLAINED;
}

/* The same with real time instead of the demand's order, which is part of it. */
static bool is_explained_in_time(struct txn_search *s, uint32_t forbidden)
{
    const struct txn_graph own = s->graph;
    s->graph = (struct txn_graph){0};
    const bool found = txn_build_graph(s, txn_data_edges, NULL, SIM_TXN_REALTIME) &&
                       is_explained(s, (struct demand){forbidden, SIM_TXN_REALTIME, true});
    txn_graph_release(s, &s->graph);
    s->graph = own;
    return found;
}

/* First try stricter requirements: they leave less choice, so an order is easier to find, and it
 * also satisfies the level. Most databases respect real time, and most histories are
 * serializable. */
static enum txn_answer find_any(struct txn_search *s, struct demand demand, struct contradiction *c)
{
    const bool time = demand.extra == SIM_TXN_REALTIME, all = demand.forbidden == TXN_FORBID_ALL;
    if (!time && (is_explained_in_time(s, TXN_FORBID_ALL) ||
                  (!all && is_explained_in_time(s, demand.forbidden)))) {
        return TXN_EXPLAINED;
    }
    const enum txn_answer answer = contradict(s, demand, 0, c);
    if (answer != TXN_UNDECIDED) {
        return answer;
    }
    release(s, c);
    *c = (struct contradiction){0};
    if (!all && is_explained(s, (struct demand){TXN_FORBID_ALL, demand.extra, true})) {
        return TXN_EXPLAINED;
    }
    return contradict(s, demand, s->steps_max - s->steps, c);
}

bool txn_check_orders(struct txn_search *s, uint32_t extra)
{
    struct demand demand = {TXN_FORBID_ALL, extra, false};
    while (!(s->wanted >> anomaly_of(demand) & 1)) {
        if (demand.forbidden-- == 0) {
            return true; /* Any order that agrees with the graph is acceptable. */
        }
    }
    struct contradiction c = {0};
    const enum txn_answer answer = find_any(s, demand, &c);
    if (answer != TXN_CONTRADICTED) {
        release(s, &c);
        return answer == TXN_EXPLAINED;
    }
    name(s, demand);
    keep(s, &c);
    return true;
}
