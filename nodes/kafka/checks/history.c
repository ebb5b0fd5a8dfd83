/* The check clients_agree: the sends and polls of the ledger as a history for sim_log_check().
 *
 * Keys are partitions, and values number the records in the order in which they were sent. A
 * consumer is a new process after each assignment or seek, so it may never skip or repeat a record.
 * A run ends without final polls, so a send counts as acknowledged only if some consumer has read
 * across its offset. Each isolation level is judged by itself, because aborted records are a part
 * of the log for one and not for the other. Records that compaction has removed are left out. */
#include "nodes/kafka/checks/clients.h"
#include "sim/consistency/logs/log.h"

#define MEMORY_BYTES ((size_t)1 << 30)

static bool was_passed(struct kafka_ledger *l, const struct kafka_write *w, bool read_committed)
{
    const struct kafka_stretch *s = kafka_final_log(l, w->partition)->stretches;
    while (s && (s->read_committed != read_committed || w->offset < s->begin ||
                 w->offset + w->count > s->end)) {
        s = s->next;
    }
    return s != NULL;
}

static enum sim_txn_outcome outcome_of(struct kafka_ledger *l, const struct kafka_write *w,
                                       bool read_committed)
{
    if (read_committed && w->txn && w->txn->state != KAFKA_SEEN_COMMITTED) {
        return w->txn->state == KAFKA_SEEN_COMMITTING ? SIM_TXN_INFO : SIM_TXN_FAILED;
    }
    return was_passed(l, w, read_committed) ? SIM_TXN_OK : SIM_TXN_INFO;
}

static bool begin(struct sim_log *log, uint64_t process, enum sim_txn_outcome outcome)
{
    uint32_t txn;
    if (sim_txn_invoke(log->history, process, &txn) != SIM_OK) {
        return false;
    }
    sim_txn_return(log->history, txn, outcome);
    return sim_log_begin(log, txn, SIM_LOG_DATA) == SIM_OK;
}

/* A batch that was given up or split off is out of line, so it is a process of its own. */
static bool add_sends(struct kafka_ledger *l, struct sim_log *log, bool read_committed)
{
    bool fine = true;
    for (uint32_t i = 0; fine && i < l->writes.count; i++) {
        const struct kafka_write *w = kafka_row(l, &l->writes, i, sizeof *w);
        const uint64_t producer = w->done && !(w->traits & KAFKA_TRAIT_SPLIT_OFF)
                                      ? (uint64_t)(w->node + 1) << 32 | w->client
                                      : (uint64_t)l->stretches.count + i;
        const enum sim_txn_outcome outcome = outcome_of(l, w, read_committed);
        for (uint32_t r = 0; fine && r < w->count; r++) {
            /* If a batch was polled only in part, that must not prove that its rest was due. */
            fine = (r > 0 && outcome != SIM_TXN_INFO) || begin(log, producer, outcome);
            fine =
                fine && (kafka_was_cleaned(l, w, r) ||
                         sim_log_send(log, w->partition, w->number + r,
                                      w->offset < 0 ? SIM_LOG_NO_OFFSET : w->offset + r) == SIM_OK);
        }
    }
    return fine;
}

static bool add_polls(struct kafka_ledger *l, struct sim_log *log, bool read_committed)
{
    bool fine = true;
    for (uint32_t i = 0; fine && i < l->reads.count; i++) {
        const struct kafka_read *read = kafka_row(l, &l->reads, i, sizeof *read);
        if (read->stretch->read_committed != read_committed) {
            continue;
        }
        fine = begin(log, read->stretch->number, SIM_TXN_OK);
        for (uint32_t r = 0; fine && r < read->count; r++) {
            fine = kafka_was_cleaned(l, read->write, read->index + r) ||
                   sim_log_poll(log, read->write->partition, read->write->number + read->index + r,
                                read->offset + r) == SIM_OK;
        }
    }
    return fine;
}

/* With acks=1 an acknowledged offset may go to another record, even if a second copy survives. */
static const char *offset_hazard(struct kafka_ledger *l)
{
    for (const struct kafka_write *w = l->first_acked; w; w = w->next_acked) {
        if ((w->traits & KAFKA_TRAIT_ACKS_1) && (w->copies != 1 || w->found_at != w->offset) &&
            !kafka_write_is_deleted(kafka_final_log(l, w->partition), w)) {
            return ", which acks=1 allows";
        }
    }
    return l->damage ? l->damage : kafka_all_findings(l, KAFKA_LOST).reason;
}

static void note_polled_offsets(struct kafka_ledger *l)
{
    for (uint32_t i = 0; i < l->reads.count; i++) {
        const struct kafka_read *read = kafka_row(l, &l->reads, i, sizeof *read);
        kafka_retain(l, KAFKA_KEY_POLLED_AT, 0, read->write->number,
                     (uint64_t)(read->offset - read->index) + 1);
    }
}

/* The offset of a batch as its producer was told, else as it was last polled; -1: unknown. */
static int64_t seen_at(const struct kafka_ledger *l, const struct kafka_write *w)
{
    return w->offset >= 0 ? w->offset
                          : (int64_t)kafka_recall(l, KAFKA_KEY_POLLED_AT, 0, w->number) - 1;
}

/* Has retention deleted the copy of a batch at `offset`? A batch that was lost does not count. */
static bool is_deleted_at(struct kafka_ledger *l, const struct kafka_write *w, int64_t offset)
{
    const struct kafka_final_log *log = kafka_final_log(l, w->partition);
    return offset == w->offset && w->copies == 0 ? kafka_write_is_deleted(log, w)
                                                 : offset < log->start || w->cleaned;
}

/* Clients may have seen duplicates that the final log no longer shows. NULL unless each such batch
 * has a hazard of its own, and either retention has deleted its earlier copy or the final log has
 * duplicates too. `known` is the hazard of those, or NULL. */
static const char *hazard_of_duplicates(struct kafka_ledger *l, const char *known)
{
    const char *reason = known;
    for (uint32_t i = 0; i < l->reads.count; i++) {
        const struct kafka_read *read = kafka_row(l, &l->reads, i, sizeof *read);
        const struct kafka_write *w = read->write;
        const int64_t polled = read->offset - read->index;
        const int64_t other = seen_at(l, w);
        if (polled != other) {
            reason = kafka_duplicate_reason(l, w);
            if (!reason || (!known && !is_deleted_at(l, w, polled < other ? polled : other))) {
                return NULL;
            }
        }
    }
    return reason;
}

/* The same for batches that were stored before one that their producer sent earlier. */
static const char *hazard_of_reordering(struct kafka_ledger *l, const char *known,
                                        bool read_committed)
{
    const char *reason = known;
    for (uint32_t i = 0; i < l->writes.count; i++) {
        const struct kafka_write *w = kafka_row(l, &l->writes, i, sizeof *w);
        if (!w->done || (w->traits & KAFKA_TRAIT_SPLIT_OFF) || seen_at(l, w) < 0 ||
            outcome_of(l, w, read_committed) == SIM_TXN_FAILED) {
            continue;
        }
        const uint32_t view = 2 * w->partition + read_committed;
        const uint64_t producer = (uint64_t)w->node << 32 | w->client;
        const uint64_t last = kafka_recall(l, KAFKA_KEY_SEEN_ORDER, view, producer);
        const struct kafka_write *earlier =
            last ? kafka_row(l, &l->writes, (uint32_t)last - 1, sizeof *w) : w;
        kafka_retain(l, KAFKA_KEY_SEEN_ORDER, view, producer, (uint64_t)i + 1);
        if (seen_at(l, w) < seen_at(l, earlier)) {
            reason = kafka_order_reason(l, earlier);
            if (!reason || (!known && !is_deleted_at(l, w, seen_at(l, w)))) {
                return NULL;
            }
        }
    }
    return reason;
}

/* The hazard that explains the error which the verdict describes, the first one; or NULL. */
static const char *hazard(struct kafka_ledger *l, const struct sim_log_result *found,
                          bool read_committed)
{
    uint32_t error = 0;
    while (error < SIM_LOG_UNSEEN && found->counts[error] == 0) {
        error++;
    }
    const enum kafka_anomaly cause = error == SIM_LOG_INCONSISTENT_OFFSETS ? KAFKA_LOST
                                     : error == SIM_LOG_DUPLICATE          ? KAFKA_DUPLICATED
                                     : error == SIM_LOG_NONMONOTONIC_SEND  ? KAFKA_REORDERED
                                                                           : KAFKA_TORN;
    const struct kafka_finding f = kafka_all_findings(l, cause);
    if (f.count > 0 && (!f.reason || cause == KAFKA_LOST || cause == KAFKA_TORN)) {
        return f.reason;
    }
    note_polled_offsets(l);
    const char *reason = cause == KAFKA_DUPLICATED ? hazard_of_duplicates(l, f.reason)
                         : cause == KAFKA_REORDERED
                             ? hazard_of_reordering(l, f.reason, read_committed)
                             : NULL;
    return reason ? reason : offset_hazard(l);
}

/* A history that is too large for the budget leaves the check vacuous. */
static void judge(struct kafka_ledger *l, struct sim_checker *checker, bool read_committed)
{
    struct sim_txn_history history;
    struct sim_log log;
    struct sim_log_result found = {.result.verdict = SIM_UNKNOWN};
    sim_txn_history_init(&history, SIM_TXN_LOG, MEMORY_BYTES);
    sim_log_init(&log, &history);
    if (add_sends(l, &log, read_committed) && add_polls(l, &log, read_committed)) {
        sim_log_check(&log, &(struct sim_log_options){.ww_deps = false},
                      &(struct sim_budget){UINT64_MAX, MEMORY_BYTES}, &found);
    }
    if (found.result.verdict == SIM_HOLDS) {
        sim_checker_exercise(checker);
    } else if (found.result.verdict == SIM_VIOLATED) {
        const char *reason = hazard(l, &found, read_committed);
        sim_checker_violate(checker, SIM_NOBODY, "clients saw an anomaly%s: %s",
                            reason ? reason : "", found.result.detail);
    }
    sim_consistency_result_release(&found.result);
    sim_log_release(&log);
    sim_txn_history_release(&history);
}

void kafka_history_finish(void *state, struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    bool judged[2] = {false, false};
    for (uint32_t i = 0; i < l->stretches.count; i++) {
        const struct kafka_stretch *s = kafka_row(l, &l->stretches, i, sizeof *s);
        if (!judged[s->read_committed]) {
            judged[s->read_committed] = true;
            judge(l, checker, s->read_committed);
        }
    }
}
