/* Convert the rows of a run to transactions. A row that is not a transaction becomes one with a
 * single part. A compare-and-set that succeeded read what it expected and then wrote. */
#include "sim/consistency/logs/log.h"
#include "sim/consistency/rows_internal.h"

#include <inttypes.h>
#include <stdio.h>

static enum sim_status add_read(struct sim_txn_history *h, const struct sim_history_row *row,
                                uint32_t place, const struct sim_part *part)
{
    uint32_t count;
    const uint64_t *words = sim_history_read(row, place, &count);
    if (!words) {
        return sim_txn_read_unknown(h, part->key);
    }
    if (part->function == SIM_READ_LIST) {
        return sim_txn_read_list(h, part->key, words, count);
    }
    return sim_txn_read(h, part->key, *words ? words : NULL);
}

static enum sim_status add_part(struct sim_txn_history *h, const struct sim_history_row *row,
                                uint32_t place, const struct sim_part *part)
{
    const uint32_t object = sim_function_object(part->function);
    if (object != SIM_OBJECT_REGISTER && object != SIM_OBJECT_LIST) {
        return SIM_OK;
    }
    h->object = object == SIM_OBJECT_LIST ? SIM_TXN_LIST : SIM_TXN_REGISTER;
    if (sim_function_reads(part->function)) {
        return add_read(h, row, place, part);
    }
    if (part->function == SIM_CAS) {
        const uint64_t *expected = &row->operation.expected;
        const enum sim_status status = sim_txn_read(h, part->key, *expected ? expected : NULL);
        if (status != SIM_OK) {
            return status;
        }
    }
    return sim_txn_write(h, part->key, part->value);
}

static enum sim_status add_messages(struct sim_log *log, const struct sim_history_row *row)
{
    const struct sim_operation *o = &row->operation;
    enum sim_status status = sim_log_begin(log, log->history->current, SIM_LOG_DATA);
    if (status == SIM_OK && o->function == SIM_SEND) {
        return sim_log_send(log, o->key, o->value,
                            row->outcome == SIM_OUTCOME_OK ? (int64_t)row->result
                                                           : SIM_LOG_NO_OFFSET);
    }
    for (uint32_t i = 0; status == SIM_OK && o->function == SIM_POLL && i + 1 < row->word_count;
         i += 2) {
        status = sim_log_poll(log, o->key, row->words[i + 1], (int64_t)row->words[i]);
    }
    return status;
}

/* With a `log`, the history is that of message logs; else that of registers and lists. */
static enum sim_status add_parts(struct sim_txn_history *h, struct sim_log *log,
                                 const struct sim_history_row *row)
{
    if (log) {
        return add_messages(log, row);
    }
    struct sim_part part;
    enum sim_status status = SIM_OK;
    for (uint32_t i = 0; status == SIM_OK && sim_operation_part(&row->operation, i, &part); i++) {
        status = add_part(h, row, i, &part);
    }
    return status;
}

static enum sim_status add_events(struct sim_txn_history *h, struct sim_log *log,
                                  const struct sim_history_row *rows, size_t count,
                                  const struct sim_rows_order *order)
{
    static const enum sim_txn_outcome outcomes[SIM_OUTCOME_COUNT] = {
        [SIM_OUTCOME_OPEN] = SIM_TXN_INFO, /* Its session has continued. */
        [SIM_OUTCOME_OK] = SIM_TXN_OK,
        [SIM_OUTCOME_FAIL] = SIM_TXN_FAILED,
        [SIM_OUTCOME_INFO] = SIM_TXN_INFO};
    enum sim_status status = SIM_OK;
    for (size_t i = 0; status == SIM_OK && i < order->count; i++) {
        const uint32_t row = (uint32_t)(order->events[i] / 2);
        uint32_t txn;
        if (order->events[i] % 2 == 0) {
            status = sim_txn_invoke(h, rows[row].operation.client, &txn);
            assert(status != SIM_OK || txn == row);
        } else {
            sim_txn_return(h, row, outcomes[rows[row].outcome]);
            status = add_parts(h, log, &rows[row]);
        }
    }
    for (size_t row = 0; status == SIM_OK && row < count; row++) {
        if (h->txns[row].outcome == SIM_TXN_OPEN) { /* It never ended. */
            sim_txn_return(h, (uint32_t)row, SIM_TXN_OPEN);
            status = add_parts(h, log, &rows[row]);
        }
    }
    return status;
}

static enum sim_status add_rows(struct sim_txn_history *history, struct sim_log *log,
                                const struct sim_rows *given)
{
    struct sim_rows_order order;
    enum sim_status status = sim_rows_order(&history->scratch, given->rows, given->count, &order);
    if (status == SIM_OK) {
        status = add_events(history, log, given->rows, given->count, &order);
    }
    sim_scratch_release(&history->scratch, order.events);
    return status;
}

/* Describe the transactions of the contradiction. */
static void add_witness(const struct sim_rows *rows, const struct sim_consistency_result *found,
                        char detail[SIM_DETAIL_MAX])
{
    bool fits = rows->name != NULL;
    for (uint32_t i = 0; fits && i < found->witness_count; i++) {
        const struct sim_history_row *row = &rows->rows[found->witness[i]];
        char text[64];
        (void)snprintf(text, sizeof text, "T%" PRIu32 " by %s", found->witness[i],
                       rows->name(rows->context, row->operation.client));
        fits = sim_rows_say(row, text, found->witness_count - i, detail);
    }
}

static const struct sim_consistency_result no_memory = {
    .verdict = SIM_UNKNOWN, .detail = "the history exceeds the checker's memory limit"};

/* Releases `found`. */
static void take_result(const struct sim_rows *rows, struct sim_consistency_result *found,
                        struct sim_rows_result *result)
{
    result->verdict = found->verdict;
    (void)snprintf(result->detail, sizeof result->detail, "%s", found->detail);
    add_witness(rows, found, result->detail);
    for (uint32_t i = 0; i < found->witness_count; i++) {
        const uint64_t at_ns = rows->rows[found->witness[i]].return_ns;
        result->at_ns = at_ns != SIM_NEVER && at_ns > result->at_ns ? at_ns : result->at_ns;
    }
    result->witness = found->witness;
    result->witness_count = found->witness_count;
    found->witness = NULL;
    sim_consistency_result_release(found);
}

void sim_rows_judge_txns(uint32_t isolation, const struct sim_rows *rows,
                         const struct sim_budget *budget, struct sim_rows_result *result)
{
    struct sim_txn_history history;
    struct sim_txn_witness witness;
    struct sim_consistency_result found = no_memory;
    sim_txn_history_init(&history, SIM_TXN_LIST, budget->memory_bytes);
    if (add_rows(&history, NULL, rows) == SIM_OK) {
        for (uint32_t i = 0; i < history.operation_count; i++) {
            result->exercised += history.operations[i].action == SIM_TXN_READ;
        }
        sim_txn_check(&history, isolation, budget, &found, &witness);
        sim_txn_witness_release(&witness);
    }
    take_result(rows, &found, result);
    sim_txn_history_release(&history);
}

void sim_check_log_rows(const struct sim_rows *rows, const struct sim_budget *budget,
                        struct sim_rows_result *result)
{
    struct sim_txn_history history;
    struct sim_log log;
    struct sim_log_result found = {.result = no_memory};
    *result = (struct sim_rows_result){.exercised = 0};
    sim_txn_history_init(&history, SIM_TXN_LOG, budget->memory_bytes);
    sim_log_init(&log, &history);
    if (add_rows(&history, &log, rows) == SIM_OK) {
        sim_log_check(&log, &(struct sim_log_options){.without_final_polls = true}, budget, &found);
    }
    for (size_t i = 0; i < rows->count; i++) {
        result->exercised +=
            rows->rows[i].operation.function == SIM_POLL && rows->rows[i].word_count > 0;
    }
    take_result(rows, &found.result, result);
    sim_log_release(&log);
    sim_txn_history_release(&history);
}
