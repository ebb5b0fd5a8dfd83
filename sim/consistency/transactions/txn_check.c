/* The verdict on a history of transactions, from what the other files find. */
#include "sim/consistency/transactions/txn_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* The order, besides data dependencies, that the model's anomalies include. */
static uint32_t extra_order(uint32_t wanted)
{
    const uint32_t realtime = UINT32_MAX << SIM_TXN_G0_REALTIME;
    const uint32_t process = UINT32_MAX << SIM_TXN_G0_PROCESS;
    return wanted & realtime ? SIM_TXN_REALTIME : wanted & process ? SIM_TXN_PROCESS : SIM_TXN_WW;
}

/* Transactions that show that no order of versions is right; NULL without memory. */
static void keep_proof(const struct txn_search *s, struct sim_consistency_result *result)
{
    const uint32_t n = s->history->txn_count;
    uint32_t *txns = malloc(n * sizeof *txns), count = 0;
    for (uint32_t t = 0; txns && t < n; t++) {
        if (s->proof[t]) {
            txns[count++] = t;
        }
    }
    if (txns) {
        (void)sim_consistency_witness(result, txns, count); /* Without memory there is none. */
    }
    free(txns);
}

static void keep_witness(const struct txn_search *s, struct sim_consistency_result *result,
                         struct sim_txn_witness *witness)
{
    *witness = s->local.anomaly < SIM_TXN_ANOMALY_COUNT ? s->local : s->cycle;
    if (witness->steps) { /* They must outlive the search. */
        const size_t size_bytes = witness->step_count * sizeof *witness->steps;
        void *copy = malloc(size_bytes);
        witness->steps = copy ? memcpy(copy, witness->steps, size_bytes) : NULL;
        witness->step_count = copy ? witness->step_count : 0;
    }
    const uint32_t count = witness->step_count;
    if (witness->anomaly == SIM_TXN_ANOMALY_COUNT) {
        return;
    }
    if (s->proof) {
        keep_proof(s, result);
        return;
    }
    uint32_t *txns = malloc(((size_t)count + 2) * sizeof *txns);
    if (!txns) {
        return;
    }
    uint32_t used = 0;
    for (uint32_t i = 0; i < count; i++) {
        txns[used++] = witness->steps[i].from;
    }
    for (uint32_t i = 0; count == 0 && i < 2; i++) {
        const bool again = i == 1 && witness->txns[1] == witness->txns[0];
        if (witness->txns[i] != SIM_TXN_NONE && !again) {
            txns[used++] = witness->txns[i];
        }
    }
    (void)sim_consistency_witness(result, txns, used); /* Without memory there is none. */
    free(txns);
}

static void name_anomalies(const struct txn_search *s, struct sim_consistency_result *result)
{
    for (uint32_t a = 0; a < SIM_TXN_ANOMALY_COUNT; a++) {
        if (s->found & s->wanted & UINT32_C(1) << a) {
            sim_consistency_anomaly(result, sim_txn_anomaly_names[a]);
        }
    }
}

void sim_txn_check(const struct sim_txn_history *h, uint32_t model, const struct sim_budget *budget,
                   struct sim_consistency_result *result, struct sim_txn_witness *witness)
{
    const struct sim_txn_witness none = {.anomaly = SIM_TXN_ANOMALY_COUNT,
                                         .txns = {SIM_TXN_NONE, SIM_TXN_NONE},
                                         .key = SIM_TXN_NONE,
                                         .element = SIM_TXN_NONE};
    struct txn_search s = {.history = h,
                           .scratch = {.limit_bytes = budget->memory_bytes},
                           .steps_max = budget->steps,
                           .wanted = sim_txn_prohibited(model),
                           .local = none,
                           .cycle = none};
    memset(result, 0, sizeof *result);
    *witness = none;
    result->operations = h->txn_count;
    if (txn_tell_twice(h, result)) {
        return;
    }
    const uint32_t extra = extra_order(s.wanted);
    const bool whole = txn_find_versions(&s) && txn_find_local(&s) &&
                       txn_build_graph(&s, txn_data_edges, NULL, extra) &&
                       txn_find_cycles(&s, extra) && !s.scratch.exhausted &&
                       (s.found & s.wanted || txn_check_orders(&s, extra));
    result->steps = s.steps;
    name_anomalies(&s, result);
    keep_witness(&s, result, witness);
    if (s.found & s.wanted) {
        result->verdict = SIM_VIOLATED;
        sim_txn_witness_words(h, witness, result->detail, sizeof result->detail);
    } else {
        result->verdict = whole ? SIM_HOLDS : SIM_UNKNOWN;
        if (!whole) {
            (void)snprintf(result->detail, sizeof result->detail, "%s after %" PRIu64 " steps",
                           s.exhausted ? "the step limit was reached"
                                       : "the memory limit was reached",
                           s.steps);
        }
    }
    sim_scratch_release_all(&s.scratch);
}
