/* Histories of a bank: is the total of all accounts the same in every read, and does one order of
 * the transfers explain all reads? */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/check/check.h"
#include "reports/formats/jepsen/jepsen_bank.h"
#include "sim/consistency/transactions/bank.h"

/* Weaker levels let a read see half of a transfer (G-single is read skew). */
bool check_bank_has(uint32_t model)
{
    return sim_txn_prohibited(model) >> SIM_TXN_G_SINGLE & 1;
}

/* ---- Transactions in words ------------------------------------------------------------------- */

enum { SHOWN_MAX = 120 }; /* Bytes of balances. */

static void account_name(const struct jepsen_txns *txns, const struct sim_txn_operation *o,
                         char *name, size_t size_bytes)
{
    jepsen_name_show(&txns->names, txns->history.keys[o->key].name, name, size_bytes);
}

/* "read {0 10, 1 20}, in all 30" */
static void show_read(const struct jepsen_txns *txns, const struct sim_txn *t, char *text,
                      size_t size_bytes)
{
    const struct sim_txn_history *h = &txns->history;
    uint64_t total = 0;
    int length = snprintf(text, size_bytes, "read {");
    for (uint32_t i = 0; i < t->count; i++) {
        const struct sim_txn_operation *o = &h->operations[t->first + i];
        const bool nil = o->element == SIM_TXN_NONE;
        const uint64_t balance = nil ? 0 : h->elements[o->element].value;
        char account[64], number[32] = "nil";
        total += balance;
        if (length > SHOWN_MAX) {
            continue;
        }
        account_name(txns, o, account, sizeof account);
        if (!nil) {
            (void)snprintf(number, sizeof number, "%" PRId64, (int64_t)balance);
        }
        length += snprintf(text + length, size_bytes - (size_t)length, "%s%.40s %s",
                           i > 0 ? ", " : "", account, number);
        if (length > SHOWN_MAX && i + 1 < t->count) {
            length += snprintf(text + length, size_bytes - (size_t)length, ", ..");
        }
    }
    (void)snprintf(text + length, size_bytes - (size_t)length, "}, total %" PRId64, (int64_t)total);
}

static void show_transfer(const struct jepsen_txns *txns, const struct sim_txn *t, char *text,
                          size_t size_bytes)
{
    const struct sim_txn_operation *from = &txns->history.operations[t->first];
    char names[2][64];
    account_name(txns, &from[0], names[0], sizeof names[0]);
    account_name(txns, &from[1], names[1], sizeof names[1]);
    (void)snprintf(text, size_bytes, "transfer %" PRId64 " from %.40s to %.40s",
                   (int64_t)txns->history.elements[from[1].element].value, names[0], names[1]);
}

static void show_txn(const struct jepsen_txns *txns, uint32_t txn, struct check_line *line)
{
    const struct sim_txn *t = &txns->history.txns[txn];
    const int length = snprintf(line->text, sizeof line->text, "process %" PRIu64 ": ", t->process);
    char *text = line->text + length;
    const size_t size_bytes = sizeof line->text - (size_t)length;
    if (txns->history.operations[t->first].action == SIM_TXN_WRITE) {
        show_transfer(txns, t, text, size_bytes);
    } else {
        show_read(txns, t, text, size_bytes);
    }
}

/* ---- Judging --------------------------------------------------------------------------------- */

/* Transfers do not change the total: report reads with different totals or missing balances. False
 * if there is none. */
static bool totals_differ(const struct jepsen_bank *bank, struct sim_consistency_result *result)
{
    const struct jepsen_total *first = &bank->first, *other = &bank->other;
    if (other->txn != SIM_TXN_NONE) {
        const bool in_order = first->txn < other->txn;
        const struct jepsen_total *reads[2] = {in_order ? first : other, in_order ? other : first};
        sim_consistency_anomaly(result, "wrong-total");
        (void)snprintf(result->detail, sizeof result->detail,
                       "two reads saw different totals, %" PRId64 " and %" PRId64
                       ", although transfers keep the total constant",
                       reads[0]->total, reads[1]->total);
        (void)sim_consistency_witness(result, (uint32_t[]){reads[0]->txn, reads[1]->txn}, 2);
    } else if (bank->absent.txn != SIM_TXN_NONE) {
        sim_consistency_anomaly(result, "nil-balance");
        (void)snprintf(result->detail, sizeof result->detail, "an account had no balance");
        (void)sim_consistency_witness(result, &bank->absent.txn, 1);
    } else {
        return false;
    }
    result->verdict = SIM_VIOLATED;
    result->steps = bank->reads;
    return true;
}

static void judge(const struct jepsen_txns *txns, const struct jepsen_bank *bank, uint32_t model,
                  const struct sim_budget *budget, struct sim_consistency_result *result)
{
    result->operations = txns->history.txn_count;
    if (totals_differ(bank, result)) {
        return;
    }
    if (bank->unclear != SIM_TXN_NONE) {
        result->verdict = SIM_UNKNOWN;
        (void)snprintf(result->detail, sizeof result->detail,
                       "%" PRIu64 " reads saw the same total, but the transfer in line %" PRIu32
                       " lacks :from, :to and :amount",
                       bank->reads, txns->lines[bank->unclear].invoke);
        return;
    }
    sim_bank_check(&txns->history, model, budget, result);
}

/* A history does not state the initial balances, so a read is judged only against another. A
 * balance that has changed shows a transfer, even one that was never acknowledged. */
static bool weigh(const struct jepsen_txns *txns, const struct jepsen_bank *bank,
                  struct check_answer *answer)
{
    const struct sim_txn_history *h = &txns->history;
    const struct check_accesses all = check_txn_accesses(h);
    uint32_t *balances = calloc((size_t)h->key_count + 1, sizeof *balances); /* Elements, from 1. */
    for (size_t i = 0; all.list && balances && i < all.count; i++) {
        const struct sim_txn_operation *o = &h->operations[i];
        if (all.list[i].reads) {
            all.list[i].saw = balances[o->key] && balances[o->key] != o->element + 1;
            balances[o->key] = o->element + 1;
        }
    }
    const bool good = check_weigh(all, SIM_CHECK_COUNT, answer) && balances;
    free(balances);
    const bool holds = answer->result.verdict == SIM_HOLDS;
    if (holds && bank->reads == 1 && answer->gaps.count == 0) {
        gaps_add(&answer->gaps, GAP_NOTHING_TESTED,
                 "only one read succeeded, so there is no total to compare it with");
    }
    if (holds && txns->strange_line > 0) {
        gaps_add(&answer->gaps, GAP_NOT_UNDERSTOOD,
                 "reads that returned nil instead of balances, the first in line %u",
                 txns->strange_line);
    }
    return good;
}

bool check_bank(const struct check_file *file, struct check_answer *answer, enum sim_status *status)
{
    static struct jepsen_txns txns; /* The history within refers to it. */
    struct jepsen_bank bank;
    const uint32_t model =
        file->model ? sim_txn_model_find(file->model) : (uint32_t)SIM_TXN_SNAPSHOT_ISOLATION;
    if (file->initial || model == SIM_TXN_MODEL_COUNT || !check_bank_has(model) ||
        !check_is_jepsen(file, "bank", JEPSEN_BANK)) {
        return false;
    }
    answer->type = "bank";
    answer->model = sim_txn_model_name(model);
    *status = jepsen_bank_read(&txns, &bank, file->bytes, file->size_bytes,
                               file->budget.memory_bytes, &answer->problem);
    if (*status == SIM_OK) {
        judge(&txns, &bank, model, &file->budget, &answer->result);
        *status =
            weigh(&txns, &bank, answer) && check_txn_lines(&txns, answer) ? SIM_OK : SIM_ENOMEM;
        for (uint32_t i = 0; *status == SIM_OK && i < answer->result.witness_count; i++) {
            show_txn(&txns, answer->result.witness[i], &answer->lines[i]);
        }
    }
    jepsen_txns_release(&txns);
    return true;
}
