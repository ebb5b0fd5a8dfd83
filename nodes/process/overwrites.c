/* read_uncommitted: the graph of overwrites between transactions has no cycle (Adya's G0).
 *
 * A list shows the order of its appends. A transaction that reads a register and then writes it
 * overwrites what it has read, as Maelstrom assumes too (wfr-keys?). A value names its transaction,
 * because the parts of one differ only in the bits from 48 on. */
#include "nodes/process/checks.h"

#include <inttypes.h>

#define TRANSACTION_OF(value) ((value) & ((UINT64_C(1) << 48) - 1))

struct writer {
    struct writer *next;
    uint64_t value;
    struct overwrite *overwrites; /* Those of its values that the search has not followed yet. */
    struct writer *parent;        /* On the path of the search. */
    enum { UNSEEN, ON_PATH, DONE } state;
};

struct overwrite {
    struct overwrite *next;
    struct writer *by;
};

/* The check's map has, by transaction and 0, its address; and by two transactions 1 if the second
 * overwrites the first. NULL if the world is full. */
static struct writer *writer_of(struct overwrites *graph, struct sim_checker *checker,
                                uint64_t value)
{
    struct writer *writer = (struct writer *)(uintptr_t)sim_checker_get(checker, value, 0);
    if (!writer && (writer = sim_checker_alloc(checker, sizeof *writer))) {
        *writer = (struct writer){.next = graph->writers, .value = value};
        graph->writers = writer;
        sim_checker_put(checker, value, 0, (uintptr_t)writer);
    }
    return writer;
}

static void add(struct overwrites *graph, struct sim_checker *checker, uint64_t older,
                uint64_t newer)
{
    older = TRANSACTION_OF(older);
    newer = TRANSACTION_OF(newer);
    if (older == 0 || newer == 0 || older == newer || sim_checker_get(checker, older, newer)) {
        return;
    }
    struct writer *first = writer_of(graph, checker, older);
    struct writer *second = writer_of(graph, checker, newer);
    struct overwrite *overwrite = sim_checker_alloc(checker, sizeof *overwrite);
    if (first && second && overwrite) {
        *overwrite = (struct overwrite){first->overwrites, second};
        first->overwrites = overwrite;
        sim_checker_put(checker, older, newer, 1);
    }
}

static bool writes_later(const struct sim_operation *operation, uint32_t place, uint64_t key)
{
    struct sim_part part;
    while (sim_operation_part(operation, ++place, &part)) {
        if (part.function == SIM_WRITE && part.key == key) {
            return true;
        }
    }
    return false;
}

void overwrites_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row)
{
    const struct sim_operation *operation = &row->operation;
    if (operation->function != SIM_TXN || row->outcome != SIM_OUTCOME_OK ||
        !checks_maelstrom(checker)) {
        return;
    }
    sim_checker_exercise(checker);
    struct sim_part part;
    for (uint32_t place = 0; sim_operation_part(operation, place, &part); place++) {
        uint32_t count;
        const uint64_t *read = sim_history_read(row, place, &count);
        if (read && part.function == SIM_READ && writes_later(operation, place, part.key)) {
            add(state, checker, *read, operation->value);
        }
        for (uint32_t i = 1; read && part.function == SIM_READ_LIST && i < count; i++) {
            add(state, checker, read[i - 1], read[i]);
        }
    }
}

/* A depth-first search. */
void overwrites_finish(void *state, struct sim_checker *checker)
{
    const struct overwrites *graph = state;
    for (struct writer *root = graph->writers; root; root = root->next) {
        for (struct writer *at = root; at;) {
            if (!at->overwrites) {
                at->state = DONE;
                at = at->parent;
                continue;
            }
            struct writer *by = at->overwrites->by;
            at->overwrites = at->overwrites->next;
            at->state = ON_PATH;
            if (by->state == ON_PATH) {
                sim_checker_violate(checker, SIM_NOBODY,
                                    "G0: the transactions with the values %" PRIu64 " and %" PRIu64
                                    " are in a cycle of overwrites",
                                    checks_shown(checker, at->value),
                                    checks_shown(checker, by->value));
                return;
            }
            if (by->state == UNSEEN) {
                by->parent = at;
                at = by;
            }
        }
    }
}
