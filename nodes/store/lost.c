#include "nodes/store/lost.h"

#include "sim/plan/measures.h"

#include <inttypes.h>

const struct sim_figure store_lost_figures[2] = {
    {"acked_lost", "Acknowledged writes that are missing at the end."},
    {"loss_rate", "Share of acknowledged writes that are missing at the end.", .is_share = true},
};

void store_note_write(void *state, struct sim_checker *checker, const struct sim_history_row *row)
{
    struct store_writes *writes = state;
    if (row->outcome != SIM_OUTCOME_OK ||
        sim_operation_reads(sim_checker_kind(checker), &row->operation)) {
        return;
    }
    if (writes->count == writes->capacity) {
        const size_t capacity = 2 * writes->capacity + 64;
        struct sim_history_row *rows = sim_checker_alloc(checker, capacity * sizeof *rows);
        if (!rows) {
            return;
        }
        if (writes->rows) {
            memcpy(rows, writes->rows, writes->count * sizeof *rows);
        }
        writes->rows = rows;
        writes->capacity = capacity;
    }
    writes->rows[writes->count++] = *row;
}

static const char erased[] = "all disks of the group were erased afterwards";

void store_judge_write(struct store_writes *writes, struct sim_checker *checker,
                       const struct sim_history_row *row, const char *why)
{
    if (!why && (uint64_t)(row - writes->rows) < sim_checker_erased_writes(checker)) {
        why = erased;
    }
    writes->judged++;
    if (why) {
        writes->lost++;
        sim_checker_mark_lost(checker, sim_session_node(row->operation.client), row->return_ns, 1);
    }
    if (why && (!writes->first_lost || row < writes->first_lost)) {
        writes->first_lost = row;
        writes->why = why;
    }
}

enum { LOSS_NODE, LOSS_NS, LOSS_EVENT }; /* The words of a note in the check's map. */

void store_note_loss(struct sim_checker *checker, uint64_t id, uint32_t node)
{
    const struct sim_moment now = sim_checker_moment(checker);
    sim_checker_put(checker, id, LOSS_NODE, node);
    sim_checker_put(checker, id, LOSS_NS, now.at_ns);
    sim_checker_put(checker, id, LOSS_EVENT, node == SIM_NOBODY ? 0 : now.event);
}

struct store_loss store_noted_loss(const struct sim_checker *checker, uint64_t id, const char *how)
{
    const struct store_loss loss = {
        (uint32_t)sim_checker_get(checker, id, LOSS_NODE),
        {sim_checker_get(checker, id, LOSS_NS), sim_checker_get(checker, id, LOSS_EVENT)},
        how};
    return loss.moment.event ? loss : (struct store_loss){0};
}

struct store_loss store_loss_at_return(const struct sim_history_row *row)
{
    return (struct store_loss){row->server, {row->return_ns, row->return_event}};
}

static void violate(const struct store_writes *writes, struct sim_checker *checker,
                    struct store_loss loss)
{
    const struct sim_history_row *row = writes->first_lost;
    char time[32];
    if (loss.moment.event && loss.moment.event < row->return_event) {
        loss.moment = store_loss_at_return(row).moment;
    }
    sim_checker_violate_at(
        checker, loss.moment.event ? loss.node : row->server, loss.moment,
        "%zu of %zu acknowledged writes are lost; the first is the %s of key %" PRIu64
        " that %s acknowledged at %s: %s%s%s",
        writes->lost, writes->judged,
        sim_operation_type(sim_checker_kind(checker), row->operation.function)->name,
        row->operation.key, sim_checker_name(checker, row->server),
        sim_measure_text(row->return_ns, SIM_UNIT_NS, time),
        loss.how ? sim_checker_name(checker, loss.node) : "", loss.how ? " " : "",
        loss.how ? loss.how : writes->why);
}

void store_report_lost(const struct store_writes *writes, struct sim_checker *checker,
                       struct store_loss loss)
{
    const struct sim_history_row *row = writes->first_lost;
    const bool known = writes->judged == writes->count;
    /* If a write may be on a node that is down, the others do not prove that none is lost. */
    for (size_t i = 0; (known || row) && i < writes->judged; i++) {
        sim_checker_exercise(checker);
    }
    sim_checker_figure(checker, 0, known ? writes->lost : SIM_UNMEASURED);
    sim_checker_figure(checker, 1,
                       known && writes->judged ? writes->lost * SIM_PPM / writes->judged
                                               : SIM_UNMEASURED);
    if (row) {
        violate(writes, checker, writes->why == erased ? (struct store_loss){0} : loss);
    }
}
