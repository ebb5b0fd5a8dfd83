/* The check exactly_once of processors. An output has the value of its input, so the check counts
 * each value in the final logs of both topics. */
#include "nodes/kafka/checks/clients.h"

#include <inttypes.h>

enum { OUTPUTS, OUTPUTS_DOUBLED, OUTPUTS_MISSING };
const struct sim_figure kafka_output_figures[3] = {
    [OUTPUTS] = {"outputs", "committed records that the processors wrote", false},
    [OUTPUTS_DOUBLED] = {"outputs_doubled", "committed outputs that duplicate another output",
                         false},
    [OUTPUTS_MISSING] = {"outputs_missing",
                         "input records below the committed offset that have no output", false}};

/* The parts of the check's map, which counts values. */
enum { IN_ALL, IN_CONSUMED, OUT_COMMITTED };

struct balance {
    uint64_t outputs, doubled, missing;
    bool transactional;
    const char *reason;
};

static uint64_t count_up(struct sim_checker *checker, uint64_t part, uint64_t value)
{
    const uint64_t count = sim_checker_get(checker, part, value) + 1;
    sim_checker_put(checker, part, value, count);
    return count;
}

static void count_inputs(struct kafka_ledger *l, struct sim_checker *checker,
                         const struct kafka_share *share, struct balance *balance)
{
    const struct kafka_final_log *log = kafka_final_log(l, share->partition);
    for (uint64_t number = log->begin; share->first_processed >= 0 && number < log->end; number++) {
        struct kafka_batch batch;
        const struct kafka_write *w = kafka_final_batch(l, share->partition, number, &batch);
        for (uint32_t i = 0; w && i < batch.count; i++) {
            const int64_t offset = batch.base + i;
            (void)count_up(checker, IN_ALL, kafka_batch_value(&batch, i));
            if (w->fate == KAFKA_FATE_COMMITTED && offset >= share->first_processed &&
                offset < share->committed && !kafka_was_cleaned(l, w, i)) {
                (void)count_up(checker, IN_CONSUMED, kafka_batch_value(&batch, i));
                balance->missing++;
            }
        }
    }
    balance->reason = share->reason ? share->reason : balance->reason;
}

/* An output whose marker is still missing is neither missing nor doubled. */
static void count_output(struct sim_checker *checker, uint64_t value, bool committed,
                         struct balance *balance)
{
    const uint64_t owed = sim_checker_get(checker, IN_CONSUMED, value);
    if (owed > 0) {
        sim_checker_put(checker, IN_CONSUMED, value, owed - 1);
        balance->missing--;
    }
    if (committed) {
        const uint64_t copies = count_up(checker, OUT_COMMITTED, value);
        sim_checker_exercise(checker);
        balance->outputs++;
        balance->doubled += copies > 1 && copies > sim_checker_get(checker, IN_ALL, value);
    }
}

static void count_outputs(struct kafka_ledger *l, struct sim_checker *checker, uint64_t group,
                          uint32_t partition, struct balance *balance)
{
    const struct kafka_final_log *log = kafka_final_log(l, partition);
    for (uint64_t number = log->begin; number < log->end; number++) {
        struct kafka_batch batch;
        const struct kafka_write *w = kafka_final_batch(l, partition, number, &batch);
        if (!w || w->fate == KAFKA_FATE_ABORTED || kafka_account(l, w->node)->group != group) {
            continue;
        }
        balance->transactional = w->txn != NULL;
        for (uint32_t i = 0; i < batch.count; i++) {
            count_output(checker, kafka_batch_value(&batch, i), w->fate == KAFKA_FATE_COMMITTED,
                         balance);
        }
    }
}

/* The processors' consumer group; 0 if none of them has subscribed. */
static uint64_t group_of(struct kafka_ledger *l, const struct sim_checker *checker)
{
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct kafka_account *account = kafka_account(l, sim_checker_node(checker, i));
        if (account && account->group) {
            return account->group;
        }
    }
    return 0;
}

void kafka_exactly_once_finish(void *state, struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    const uint64_t group = l ? group_of(l, checker) : 0;
    struct balance b = {0};
    if (!group) {
        return;
    }
    for (uint32_t i = 0; i < l->shares.count; i++) {
        const struct kafka_share *share = kafka_row(l, &l->shares, i, sizeof *share);
        if (share->group == group) {
            count_inputs(l, checker, share, &b);
        }
    }
    for (uint32_t partition = 0; partition < l->logs.count; partition++) {
        count_outputs(l, checker, group, partition, &b);
    }
    for (const struct kafka_write *w = l->first_acked; w; w = w->next_acked) {
        if (kafka_account(l, w->node)->group == group &&
            kafka_write_is_deleted(kafka_final_log(l, w->partition), w)) {
            b.missing = 0; /* The values of deleted outputs are unknown. */
        }
    }
    for (uint32_t i = 0; i < l->writes.count; i++) {
        const struct kafka_write *w = kafka_row(l, &l->writes, i, sizeof *w);
        if (w->cleaned && !(w->traits & KAFKA_TRAIT_IDEMPOTENT)) {
            b.doubled = 0; /* Compaction may have removed a second copy of an input. */
        }
    }
    const char *reason = !b.transactional ? ", which is allowed without a transactional.id"
                         : l->damage      ? l->damage
                         : b.doubled == 0 && b.reason ? b.reason
                                                      : kafka_all_findings(l, KAFKA_TORN).reason;
    if (b.doubled + b.missing > 0) {
        sim_checker_violate(checker, SIM_NOBODY,
                            "%" PRIu64 " of %" PRIu64 " outputs are duplicates, and %" PRIu64
                            " are missing%s",
                            b.doubled, b.outputs, b.missing, reason ? reason : "");
    }
    sim_checker_figure(checker, OUTPUTS, b.outputs);
    sim_checker_figure(checker, OUTPUTS_DOUBLED, b.doubled);
    sim_checker_figure(checker, OUTPUTS_MISSING, b.missing);
}
