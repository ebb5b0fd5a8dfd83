/* A bank is one object whose state is the list of all balances. The search for linearizations finds
 * an order that respects real time; if real time does not matter, all calls are open at once. */
#include "sim/consistency/transactions/bank.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/consistency/base/machine_internal.h"
#include "sim/consistency/base/reduce.h"
#include "sim/consistency/linearizable/search.h"

struct bank {
    const struct sim_txn_history *history;
    struct sim_scratch scratch;
    struct sim_machine machine;
    struct sim_call *calls; /* Room for two of each transaction. */
    uint32_t *balances;     /* Two words an account: a state being built. */
    uint32_t *kept;         /* For the witness: transactions, */
    bool *keep;             /* and of each whether it must be explained. */
    uint32_t txn_count;     /* Those invoked before the end of the part being judged. */
    bool in_real_time;
    uint64_t steps_left;
};

/* ---- Transactions as calls ------------------------------------------------------------------- */

static uint32_t invoked(const struct bank *b, uint32_t txn)
{
    return b->in_real_time ? b->history->txns[txn].invoked : txn;
}

/* SIM_POSITION_NEVER: it may take place any time later, or never. */
static uint32_t returns_at(const struct bank *b, uint32_t txn)
{
    const struct sim_txn *t = &b->history->txns[txn];
    return t->outcome != SIM_TXN_OK ? SIM_POSITION_NEVER
           : b->in_real_time        ? t->returned
                                    : b->history->txn_count + txn;
}

/* The same; a transaction that need not be explained never returns. */
static uint32_t returned(const struct bank *b, uint32_t txn)
{
    return b->keep[txn] ? returns_at(b, txn) : SIM_POSITION_NEVER;
}

static bool is_read(const struct bank *b, uint32_t txn)
{
    const struct sim_txn *t = &b->history->txns[txn];
    return t->count == 0 || b->history->operations[t->first].action != SIM_TXN_WRITE;
}

/* A read that saw something, or a transfer that may have taken place. */
static bool is_call(const struct bank *b, uint32_t txn)
{
    const struct sim_txn *t = &b->history->txns[txn];
    return t->count > 0 && t->outcome != SIM_TXN_FAILED &&
           !(is_read(b, txn) && (t->outcome != SIM_TXN_OK || !b->keep[txn]));
}

/* The machine's number for the balances that a read saw, or for what a transfer adds to each. */
static uint32_t balances_of(struct bank *b, uint32_t txn)
{
    const struct sim_txn_history *h = b->history;
    const struct sim_txn *t = &h->txns[txn];
    memset(b->balances, 0, (size_t)2 * h->key_count * sizeof *b->balances);
    for (uint32_t i = t->first; i < t->first + t->count; i++) {
        const struct sim_txn_operation *o = &h->operations[i];
        uint32_t *at = &b->balances[(size_t)2 * o->key];
        const uint64_t value = o->element == SIM_TXN_NONE ? 0 : h->elements[o->element].value;
        const uint64_t sum = ((uint64_t)at[1] << 32 | at[0]) + value;
        at[0] = (uint32_t)sum;
        at[1] = (uint32_t)(sum >> 32);
    }
    return sim_machine_tuple(&b->machine, b->balances, (size_t)2 * h->key_count);
}

/* The first invocation and the first return of a read. Transfers that returned before the former
 * are included in the first read's balances; a read invoked after the latter is not the first. */
struct beginning {
    uint32_t invoked, returned;
};

static struct beginning first_reads(const struct bank *b)
{
    struct beginning first = {SIM_POSITION_NEVER, SIM_POSITION_NEVER};
    for (uint32_t txn = 0; txn < b->txn_count; txn++) {
        if (is_call(b, txn) && is_read(b, txn)) {
            first.invoked = invoked(b, txn) < first.invoked ? invoked(b, txn) : first.invoked;
            first.returned = returned(b, txn) < first.returned ? returned(b, txn) : first.returned;
        }
    }
    return first;
}

/* Build the calls and return their number; UINT32_MAX without memory. A read that may be the first
 * becomes two calls: one that sets the balances if they are unknown, and one that expects them. */
static uint32_t build(struct bank *b)
{
    const struct beginning first = first_reads(b);
    uint32_t count = 0;
    for (uint32_t txn = 0; txn < b->txn_count; txn++) {
        if (!is_call(b, txn) || returns_at(b, txn) < first.invoked) {
            continue;
        }
        const uint32_t balances = balances_of(b, txn);
        if (balances == SIM_STATE_NO_MEMORY) {
            return UINT32_MAX;
        }
        struct sim_call call = {.invoked = invoked(b, txn), .place = txn, .class = 2 * balances};
        if (!is_read(b, txn)) {
            call.kind = SIM_CALL_MOVE;
            call.action = SIM_ACTION_ADD;
            call.value = balances;
            call.returned = returned(b, txn);
            b->calls[count++] = call;
            continue;
        }
        call.target = balances;
        if (call.invoked < first.returned) {
            call.kind = SIM_CALL_SWAP;
            call.expected = SIM_STATE_NO_BALANCES;
            call.returned = SIM_POSITION_NEVER;
            call.class ++;
            b->calls[count++] = call;
        }
        call.kind = SIM_CALL_EXPECT;
        call.returned = returned(b, txn);
        b->calls[count++] = call;
    }
    return count;
}

/* ---- Searching ------------------------------------------------------------------------------- */

static void search(struct bank *b, uint64_t steps_max, struct sim_search_result *found)
{
    *found = (struct sim_search_result){.verdict = SIM_UNKNOWN, .out_of_memory = true};
    const uint32_t count = build(b);
    if (count != UINT32_MAX) {
        sim_search(&b->machine, b->calls, count, steps_max, found);
    }
}

/* Transfers that need not be explained stay open, and every step of the search looks at all open
 * ones. */
static enum sim_reduce_answer still_violated(void *context)
{
    struct bank *b = context;
    struct sim_search_result found;
    const uint32_t count = b->steps_left > 0 ? build(b) : UINT32_MAX;
    if (count == UINT32_MAX) {
        return SIM_REDUCE_STOP;
    }
    const uint64_t step = 1 + count / 64;
    sim_search(&b->machine, b->calls, count, 1 + b->steps_left / 4 / step, &found);
    const uint64_t spent = found.steps * step + b->txn_count / 64 + 1;
    b->steps_left -= spent < b->steps_left ? spent : b->steps_left;
    return found.verdict == SIM_VIOLATED ? SIM_REDUCE_VIOLATED : SIM_REDUCE_NOT;
}

/* Keep no more than the last of kept[]; their number. */
static uint32_t keep_last(struct bank *b, uint32_t count, uint32_t wanted)
{
    const uint32_t from = wanted < count ? count - wanted : 0;
    memset(b->keep, false, b->txn_count * sizeof *b->keep);
    for (uint32_t i = from; i < count; i++) {
        b->keep[b->kept[i]] = true;
    }
    return count - from;
}

/* The transactions that returned up to the point that no order got past show the violation; reduce
 * them. Mostly the last few are enough, since a read shows all balances. */
static void show_violation(struct bank *b, const struct sim_search_result *found,
                           struct sim_consistency_result *result)
{
    uint32_t count = 0;
    b->txn_count = 0;
    while (b->txn_count < b->history->txn_count && invoked(b, b->txn_count) <= found->furthest) {
        const uint32_t txn = b->txn_count++;
        b->keep[txn] = is_call(b, txn) && returned(b, txn) <= found->furthest;
        if (b->keep[txn]) {
            b->kept[count++] = txn;
        }
    }
    b->steps_left = 10000 + 4 * found->steps;
    uint32_t last = 2;
    while (keep_last(b, count, last) < count && still_violated(b) != SIM_REDUCE_VIOLATED) {
        last *= 2;
    }
    last = last < count ? last : count;
    memmove(b->kept, b->kept + count - last, last * sizeof *b->kept);
    count = sim_reduce(b->kept, last, b->keep, still_violated, b);
    sim_consistency_anomaly(result, "wrong-balances");
    (void)snprintf(result->detail, sizeof result->detail,
                   "no order of the transfers%s produces the balances that these reads returned",
                   b->in_real_time ? " that real time allows" : "");
    (void)sim_consistency_witness(result, b->kept, count);
}

static void tell_unknown(const struct sim_search_result *found, const char *why,
                         struct sim_consistency_result *result)
{
    result->verdict = SIM_UNKNOWN;
    if (found->verdict == SIM_UNKNOWN) {
        (void)snprintf(result->detail, sizeof result->detail,
                       found->out_of_memory ? "out of memory after %" PRIu64 " steps"
                                            : "undecided after %" PRIu64 " steps",
                       result->steps);
    } else {
        (void)snprintf(result->detail, sizeof result->detail, "undecided: %s", why);
    }
}

static void judge(struct bank *b, uint32_t model, uint64_t steps,
                  struct sim_consistency_result *result)
{
    const uint32_t forbidden = sim_txn_prohibited(model);
    struct sim_search_result found;
    /* An order that respects real time satisfies every level, and is the fastest to find. */
    b->in_real_time = true;
    search(b, steps, &found);
    result->steps = found.steps;
    if (found.verdict != SIM_HOLDS && !(forbidden >> SIM_TXN_G_NONADJACENT_REALTIME & 1)) {
        /* All calls are open, and a step looks at every pair of them. */
        const uint64_t pairs = 1 + (uint64_t)b->txn_count * b->txn_count / 64;
        b->in_real_time = false;
        search(b, steps / pairs, &found);
        result->steps += found.steps;
    }
    result->verdict = found.verdict;
    if (found.verdict == SIM_HOLDS && !b->in_real_time &&
        forbidden >> SIM_TXN_G_NONADJACENT_PROCESS & 1) {
        tell_unknown(
            &found, "an order explains all reads, but it may not respect the order within sessions",
            result);
    } else if (found.verdict == SIM_VIOLATED && !(forbidden >> SIM_TXN_G_NONADJACENT & 1)) {
        tell_unknown(&found,
                     "no single order explains all reads, but this model may not require one",
                     result);
    } else if (found.verdict == SIM_VIOLATED) {
        show_violation(b, &found, result);
    } else if (found.verdict == SIM_UNKNOWN) {
        tell_unknown(&found, "", result);
    }
}

void sim_bank_check(const struct sim_txn_history *history, uint32_t model,
                    const struct sim_budget *budget, struct sim_consistency_result *result)
{
    const struct sim_history none = {.object = SIM_OBJECT_BANK};
    const size_t count = history->txn_count, words = (size_t)2 * history->key_count;
    struct bank b = {.history = history,
                     .scratch = {.limit_bytes = budget->memory_bytes},
                     .txn_count = history->txn_count};
    *result =
        (struct sim_consistency_result){.verdict = SIM_UNKNOWN, .operations = history->txn_count};
    b.calls = sim_scratch_alloc(&b.scratch, 2 * count, sizeof *b.calls);
    b.balances = sim_scratch_alloc(&b.scratch, words, sizeof *b.balances);
    b.kept = sim_scratch_alloc(&b.scratch, count, sizeof *b.kept);
    b.keep = sim_scratch_alloc(&b.scratch, count, sizeof *b.keep);
    if (sim_machine_init(&b.machine, &none, &b.scratch) == SIM_OK && b.calls && b.balances &&
        b.kept && b.keep && sim_machine_tuple(&b.machine, NULL, 0) == SIM_STATE_NO_BALANCES) {
        memset(b.keep, true, count * sizeof *b.keep);
        judge(&b, model, budget->steps, result);
    } else {
        (void)snprintf(result->detail, sizeof result->detail,
                       "out of memory before the first step");
    }
    sim_scratch_release_all(&b.scratch);
}
