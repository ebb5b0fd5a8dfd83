/* Histories of transactions. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/check/check.h"
#include "reports/formats/jepsen/jepsen_txn.h"

bool check_is_jepsen(const struct check_file *file, const char *type, enum jepsen_kind kind)
{
    return file->format == HISTORY_EDN &&
           (file->type ? strcmp(file->type, type) == 0
                       : jepsen_recognise(file->bytes, file->size_bytes) == kind);
}

bool check_txn_lines(const struct jepsen_txns *txns, struct check_answer *answer)
{
    const uint32_t count = answer->result.witness_count;
    answer->lines = calloc((size_t)count + 1, sizeof *answer->lines);
    for (uint32_t i = 0; answer->lines && i < count; i++) {
        const uint32_t txn = answer->result.witness[i];
        struct check_line *line = &answer->lines[i];
        line->line = txns->lines[txn].invoke;
        line->return_line = txns->lines[txn].ret;
    }
    return answer->lines != NULL;
}

static bool saw_other(const struct sim_txn_history *h, const struct sim_txn_operation *o)
{
    const uint32_t element = h->keys[o->key].object != SIM_TXN_LIST ? o->element
                             : o->length > 0                        ? sim_txn_item(h, o, 0)
                                                                    : SIM_TXN_NONE;
    const uint32_t writer = element == SIM_TXN_NONE ? SIM_TXN_NONE : h->elements[element].writer;
    return writer != SIM_TXN_NONE && h->operations[writer].txn != o->txn;
}

struct check_accesses check_txn_accesses(const struct sim_txn_history *h)
{
    struct check_access *list = calloc((size_t)h->operation_count + 1, sizeof *list);
    for (uint32_t i = 0; list && i < h->operation_count; i++) {
        const struct sim_txn_operation *o = &h->operations[i];
        const struct sim_txn *t = &h->txns[o->txn];
        list[i] =
            (struct check_access){.key = o->key, .invoked = t->invoked, .returned = t->returned};
        list[i].writes = t->outcome == SIM_TXN_OK && o->action == SIM_TXN_WRITE;
        list[i].reads = t->outcome == SIM_TXN_OK && o->action == SIM_TXN_READ;
        list[i].saw = list[i].reads && saw_other(h, o);
    }
    return (struct check_accesses){list, h->operation_count, h->key_count};
}

bool check_txn(const struct check_file *file, struct check_answer *answer, enum sim_status *status)
{
    static struct jepsen_txns txns; /* The history within refers to it. */
    const uint32_t model =
        file->model ? sim_txn_model_find(file->model) : (uint32_t)SIM_TXN_STRICT_SERIALIZABLE;
    if (file->initial || model == SIM_TXN_MODEL_COUNT ||
        !check_is_jepsen(file, "txn", JEPSEN_TXN)) {
        return false;
    }
    answer->type = "txn";
    answer->model = sim_txn_model_name(model);
    *status = jepsen_txns_read(&txns, file->bytes, file->size_bytes, file->budget.memory_bytes,
                               &answer->problem);
    if (*status == SIM_OK) {
        struct sim_txn_witness witness;
        sim_txn_check(&txns.history, model, &file->budget, &answer->result, &witness);
        sim_txn_witness_release(&witness);
        const bool weighed =
            check_weigh(check_txn_accesses(&txns.history), SIM_CHECK_COUNT, answer);
        *status = weighed && check_txn_lines(&txns, answer) ? SIM_OK : SIM_ENOMEM;
        for (uint32_t i = 0; *status == SIM_OK && i < answer->result.witness_count; i++) {
            sim_txn_words(&txns.history, answer->result.witness[i], answer->lines[i].text,
                          sizeof answer->lines->text);
        }
    }
    jepsen_txns_release(&txns);
    return true;
}
