/* The checks `no_lost_writes` and `single_primary`. */
#include "nodes/primary_backup/primary_backup.h"
#include "nodes/store/lost.h"

#include <inttypes.h>

/* NULL while the server is down or starting. */
static const struct pb *server_at(const struct sim_checker *checker, uint32_t place)
{
    const struct pb *p = sim_checker_state(checker, sim_checker_node(checker, place));
    return p && p->store.started ? p : NULL;
}

/* ---- no_lost_writes ------------------------------------------------------------------------ */

/* The primary of the highest epoch, whose log all servers will end up with; NULL if it has none. */
static const struct pb *final_primary(const struct sim_checker *checker)
{
    const struct pb *best = NULL;
    for (uint32_t place = 0; place < sim_checker_nodes(checker); place++) {
        const struct pb *p = server_at(checker, place);
        if (p && (!best || p->epoch + p->primary.active > best->epoch)) {
            best = p;
        }
    }
    return best && best->primary.active ? best : NULL;
}

static void lost_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row)
{
    if (!sim_operation_reads(&primary_backup_kind, &row->operation)) {
        store_note_write(state, checker, row);
    }
}

static uint32_t lost_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    const struct pb *primary = final_primary(checker);
    const struct pb *p = sim_checker_state(checker, node);
    const bool follows = primary && p && p->store.started && p->epoch == primary->epoch &&
                         p->known_primary == primary->store.self;
    return follows ? SIM_NOBODY : SIM_ASK_LATER;
}

/* Without a primary any log may still win, and nothing is known if one of them is out of reach. */
static void lost_finish(void *state, struct sim_checker *checker)
{
    struct store_writes *writes = state;
    const struct pb *primary = final_primary(checker);
    const char *why = primary ? "the log of the last primary lacks it" : "no log has it";
    bool known = true;
    for (uint32_t place = 0; place < (primary ? 1 : sim_checker_nodes(checker)); place++) {
        const struct pb *p = primary ? primary : server_at(checker, place);
        known &= p != NULL;
        for (uint64_t index = 1; p && index <= p->last_index; index++) {
            const struct sim_operation *operation = &pb_entry(p, index)->operation;
            sim_checker_put(checker, operation->client, operation->sequence, 1);
        }
    }
    for (size_t i = 0; known && i < writes->count; i++) {
        const struct sim_history_row *row = &writes->rows[i];
        const bool kept = sim_checker_get(checker, row->operation.client, row->operation.sequence);
        store_judge_write(writes, checker, row, kept ? NULL : why);
    }
    store_report_lost(writes, checker, &primary_backup_kind);
}

/* ---- single_primary ------------------------------------------------------------------------ */

struct newest_primary {
    uint64_t epoch;
    uint32_t node;
    uint64_t since_ns;
    uint64_t split_max_ns;
};

static void single_observed(void *state, struct sim_checker *checker, uint32_t node,
                            const void *observation)
{
    struct newest_primary *newest = state;
    const uint64_t epoch = ((const struct pb_observation *)observation)->epoch;
    const uint64_t now_ns = sim_checker_now_ns(checker);
    if (epoch > 1) {
        sim_checker_exercise(checker);
    }
    if (epoch > newest->epoch) {
        newest->epoch = epoch;
        newest->node = node;
        newest->since_ns = now_ns;
    } else if (node != newest->node) {
        newest->split_max_ns = store_max(newest->split_max_ns, now_ns - newest->since_ns);
        sim_checker_figure(checker, 0, newest->split_max_ns);
        sim_checker_violate(checker, node,
                            "%s accepts an operation as the primary of epoch %" PRIu64
                            ", after %s did so in epoch %" PRIu64,
                            sim_checker_name(checker, node), epoch,
                            sim_checker_name(checker, newest->node), newest->epoch);
    }
}

const struct sim_check_kind pb_checks[PB_CHECK_COUNT] = {
    {STORE_NO_LOST_WRITES, .ended = lost_ended, .asks = lost_asks, .finish = lost_finish},
    {.name = "single_primary",
     .summary = "No primary accepts an operation after its successor has accepted one.",
     .state_bytes = sizeof(struct newest_primary),
     .observed = single_observed,
     .figures =
         &(const struct sim_figure){
             "split_brain_max", "Longest time in which two primaries accepted operations.", true},
     .figure_count = 1},
};
