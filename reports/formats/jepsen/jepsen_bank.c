#include "reports/formats/jepsen/jepsen_bank.h"

#include "reports/formats/jepsen/jepsen_reader.h"

static void note(struct jepsen_total *which, const struct jepsen_total *read)
{
    if (which->txn == SIM_TXN_NONE) {
        *which = *read;
    }
}

/* The reader is at the bracket of a map from accounts to balances, or of a vector of balances. */
static bool take_balances(struct jepsen_reader *r, struct edn *edn, int64_t *total, bool *absent)
{
    const bool map = edn->token == EDN_MAP;
    uint64_t sum = 0; /* On overflow, equal totals still remain equal. */
    for (uint64_t account = 0; edn_next(edn) > EDN_CLOSE; account++) {
        if (map && (!jepsen_atom(r, edn, &account) || edn_next(edn) <= EDN_CLOSE)) {
            break;
        }
        if (edn->token != EDN_INT && edn->token != EDN_NIL) {
            return jepsen_unexpected(r->problem, edn, "the balance of an account, an integer");
        }
        const bool nil = edn->token == EDN_NIL;
        const uint64_t balance = nil ? 0 : (uint64_t)edn->integer;
        *absent = *absent || nil;
        sum += balance;
        if (sim_txn_read(&r->txns->history, account, nil ? NULL : &balance) != SIM_OK) {
            return jepsen_no_memory(r);
        }
    }
    *total = (int64_t)sum;
    return edn->token == EDN_CLOSE || jepsen_unexpected(r->problem, edn, "the end of the balances");
}

static bool take_read(struct jepsen_reader *r, uint32_t txn, struct edn *edn)
{
    struct jepsen_bank *bank = r->context;
    struct jepsen_total read = {.txn = txn};
    bool absent = false;
    if (edn->token != EDN_MAP && !jepsen_is_sequence(edn)) {
        return jepsen_unexpected(r->problem, edn, "a map from accounts to balances");
    }
    if (!take_balances(r, edn, &read.total, &absent)) {
        return false;
    }
    bank->reads++;
    if (absent) {
        note(&bank->absent, &read);
        return true;
    }
    note(&bank->first, &read);
    if (read.total != bank->first.total) {
        note(&bank->other, &read);
    }
    return true;
}

/* {:from account, :to account, :amount 5}; *clear unless one of them is missing. */
static bool read_transfer(struct jepsen_reader *r, struct edn *edn, uint64_t ends[2],
                          uint64_t *amount, bool *clear)
{
    uint32_t told = 0;
    if (edn->token != EDN_MAP) {
        return true;
    }
    while (edn_next(edn) > EDN_CLOSE) {
        const bool from = edn_keyword_is(edn, "from"), to = edn_keyword_is(edn, "to");
        const bool is_amount = edn_keyword_is(edn, "amount");
        if (!edn_skip(edn) || edn_next(edn) <= EDN_CLOSE) {
            break;
        }
        if ((from || to) && jepsen_is_named(edn->token)) {
            if (!jepsen_atom(r, edn, &ends[to])) {
                return false;
            }
            told |= from ? 1 : 2;
        } else if (is_amount && edn->token == EDN_INT) {
            *amount = (uint64_t)edn->integer;
            told |= 4;
        } else if (!edn_skip(edn)) {
            break;
        }
    }
    *clear = told == 7;
    return edn->token == EDN_CLOSE || jepsen_unexpected(r->problem, edn, "the end of the transfer");
}

static bool take_transfer(struct jepsen_reader *r, uint32_t txn, struct edn *edn)
{
    struct jepsen_bank *bank = r->context;
    struct sim_txn_history *h = &r->txns->history;
    uint64_t ends[2] = {0, 0}, amount = 0;
    bool clear = false;
    if (!read_transfer(r, edn, ends, &amount, &clear)) {
        return false;
    }
    if (!clear) {
        bank->unclear = bank->unclear == SIM_TXN_NONE ? txn : bank->unclear;
        return true;
    }
    return (sim_txn_write(h, ends[0], 0 - amount) == SIM_OK &&
            sim_txn_write(h, ends[1], amount) == SIM_OK) ||
           jepsen_no_memory(r);
}

static bool take(struct jepsen_reader *r, uint32_t txn, struct jepsen_event *event)
{
    const uint32_t outcome = r->txns->history.txns[txn].outcome;
    if (!edn_keyword_is(&event->f, "read")) {
        return outcome == SIM_TXN_FAILED || take_transfer(r, txn, &event->value);
    }
    const bool nil = event->value.token == EDN_NIL;
    if (outcome == SIM_TXN_OK && nil && r->txns->strange_line == 0) {
        r->txns->strange_line = event->line;
    }
    return outcome != SIM_TXN_OK || nil || take_read(r, txn, &event->value);
}

static bool accept(struct jepsen_reader *r, const struct jepsen_event *event)
{
    return edn_keyword_is(&event->f, "read") || edn_keyword_is(&event->f, "transfer") ||
           history_fail(r->problem, event->line,
                        "expected :f :transfer or :read in a bank history");
}

enum sim_status jepsen_bank_read(struct jepsen_txns *txns, struct jepsen_bank *bank,
                                 const char *bytes, size_t size_bytes, size_t memory_bytes,
                                 struct history_problem *problem)
{
    struct jepsen_reader reader = {.txns = txns, .take = take, .accept = accept, .context = bank};
    const struct jepsen_total none = {.txn = SIM_TXN_NONE};
    *bank =
        (struct jepsen_bank){.first = none, .other = none, .absent = none, .unclear = SIM_TXN_NONE};
    jepsen_txns_begin(txns, SIM_TXN_REGISTER, bytes, memory_bytes);
    return jepsen_reader_run(&reader, bytes, size_bytes, problem);
}
