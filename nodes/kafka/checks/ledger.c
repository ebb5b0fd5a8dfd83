#include "nodes/kafka/checks/clients.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#define CHUNK_ROWS 128

/* ---- Memory -------------------------------------------------------------------------------- */

static bool add_chunk(struct kafka_ledger *l, struct kafka_rows *rows, size_t row_bytes)
{
    const uint32_t count = rows->count / CHUNK_ROWS;
    if (count == rows->chunk_capacity) {
        uint8_t **chunks = sim_checker_alloc(l->checker, (2 * count + 8) * sizeof *chunks);
        if (!chunks) {
            return false;
        }
        for (uint32_t i = 0; i < count; i++) {
            chunks[i] = rows->chunks[i];
        }
        rows->chunks = chunks;
        rows->chunk_capacity = 2 * count + 8;
    }
    rows->chunks[count] = sim_checker_alloc(l->checker, CHUNK_ROWS * row_bytes);
    return rows->chunks[count] != NULL;
}

static __attribute__((noinline)) bool add_rows(struct kafka_ledger *l, struct kafka_rows *rows,
                                               uint32_t last, size_t row_bytes)
{
    for (; rows->count <= last; rows->count++) {
        if (rows->count % CHUNK_ROWS == 0 && !add_chunk(l, rows, row_bytes)) {
            return false;
        }
    }
    return true;
}

void *kafka_row(struct kafka_ledger *l, struct kafka_rows *rows, uint32_t i, size_t row_bytes)
{
    return SIM_LIKELY(i < rows->count) || add_rows(l, rows, i, row_bytes)
               ? rows->chunks[i / CHUNK_ROWS] + i % CHUNK_ROWS * row_bytes
               : NULL;
}

struct kafka_account *kafka_account(struct kafka_ledger *l, uint32_t node)
{
    struct kafka_account **account = kafka_row(l, &l->accounts, node, sizeof *account);
    if (account && !*account) {
        *account = sim_checker_alloc(l->checker, sizeof **account);
    }
    return account ? *account : NULL;
}

struct kafka_final_log *kafka_final_log(struct kafka_ledger *l, uint32_t partition)
{
    return kafka_row(l, &l->logs, partition, sizeof(struct kafka_final_log));
}

/* ---- Findings ------------------------------------------------------------------------------ */

void kafka_judged(struct kafka_ledger *l, uint32_t node, enum kafka_anomaly anomaly, uint64_t count)
{
    struct kafka_account *account = kafka_account(l, node);
    if (account) {
        account->findings[anomaly].judged += count;
    }
}

/* A bug is shown in preference to a hazard. */
static bool is_better_example(const struct kafka_finding *f, const char *reason)
{
    return f->count == 0 || (f->reason && !reason);
}

struct kafka_finding *kafka_found(struct kafka_ledger *l, uint32_t node, enum kafka_anomaly anomaly,
                                  uint64_t count, const char *reason, const char *format, ...)
{
    struct kafka_account *account = kafka_account(l, node);
    if (!account) {
        return NULL;
    }
    struct kafka_finding *f = &account->findings[anomaly];
    const bool shown = is_better_example(f, reason);
    if (shown) {
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(f->example, sizeof f->example, format, arguments);
        va_end(arguments);
        f->reason = reason;
        f->node = node;
        f->moment = (struct sim_moment){0};
        f->pair.between = NULL;
    }
    f->count += count;
    return shown ? f : NULL;
}

static struct kafka_finding findings_of(struct kafka_ledger *l, enum kafka_anomaly anomaly,
                                        uint32_t first, uint32_t count)
{
    struct kafka_finding sum = {0};
    for (uint32_t node = first; node < first + count && node < l->accounts.count; node++) {
        struct kafka_account *const *account = kafka_row(l, &l->accounts, node, sizeof *account);
        if (*account) {
            const struct kafka_finding *f = &(*account)->findings[anomaly];
            const struct kafka_finding before = sum;
            sum = f->count > 0 && is_better_example(&sum, f->reason) ? *f : sum;
            sum.judged = before.judged + f->judged;
            sum.count = before.count + f->count;
        }
    }
    return sum;
}

struct kafka_finding kafka_all_findings(struct kafka_ledger *l, enum kafka_anomaly anomaly)
{
    return findings_of(l, anomaly, 0, l->accounts.count);
}

static void violate(struct sim_checker *checker, enum kafka_anomaly anomaly,
                    const struct kafka_finding *f)
{
    static const char *const what[KAFKA_ANOMALIES] = {
        [KAFKA_LOST] = "acknowledged records are lost",
        [KAFKA_DUPLICATED] = "records are duplicated in their partition",
        [KAFKA_REORDERED] = "records are stored ahead of records that were sent earlier",
        [KAFKA_TORN] = "transactional records have a different outcome than their transaction",
        [KAFKA_HANGING] = "producers' last transactions in a partition hang",
        [KAFKA_DIRTY_READ] = "transactional records were read although they were not committed",
        [KAFKA_SKIPPED] = "records below the committed offset were never processed",
        [KAFKA_TWO_OWNERS] = "assignments and polls involved a partition that another member owned",
    };
    char pair[sizeof f->example] = "";
    if (f->pair.between) {
        SIM_APPEND(pair, ": %s %s %s %s", sim_checker_name(checker, f->pair.first), f->pair.between,
                   sim_checker_name(checker, f->pair.second), f->pair.after);
    }
    sim_checker_violate_at(checker, f->node, f->moment, "%" PRIu64 " of %" PRIu64 " %s%s; %s%s",
                           f->count, f->judged, what[anomaly], f->reason ? f->reason : "",
                           f->example, pair);
}

uint64_t kafka_verdict(struct sim_checker *checker, enum kafka_anomaly anomaly)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    if (!l) {
        return 0;
    }
    const struct kafka_finding f =
        findings_of(l, anomaly, sim_checker_node(checker, 0), sim_checker_nodes(checker));
    for (uint64_t i = 0; i < f.judged; i++) {
        sim_checker_exercise(checker);
    }
    if (f.count > 0) {
        violate(checker, anomaly, &f);
    }
    return f.count;
}

/* ---- The check as_documented --------------------------------------------------------------- */

const struct sim_figure kafka_ledger_figures[3] = {
    {.name = "unexplained",
     .summary = "kinds of anomalies that no setting or documented limit of Kafka explains"},
    {.name = "compactable_bytes",
     .summary = "bytes that producers have written to compacted topics, without replication"},
    {.name = "compacted_bytes",
     .summary = "what the log cleaner has left of those bytes at the end"}};

static void note_leader(struct kafka_ledger *l, struct kafka_final_log *log,
                        const struct sim_told *told)
{
    const int32_t epoch = (int32_t)told->words[1];
    log->leader_epoch = epoch > log->leader_epoch ? epoch : log->leader_epoch;
    log->unclean_epoch = told->words[3] && epoch > log->unclean_epoch ? epoch : log->unclean_epoch;
    struct kafka_succession *s = log->written ? sim_checker_alloc(l->checker, sizeof *s) : NULL;
    if (s) {
        *s = (struct kafka_succession){log->successions, epoch, (int64_t)told->words[2], told->node,
                                       sim_checker_moment(l->checker)};
        log->successions = s;
    }
}

void kafka_ledger_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct kafka_ledger *l = state;
    if (told->kind != &kafka_broker_kind ||
        (told->tell != KAFKA_TELL_LEADER && told->tell != KAFKA_TELL_TRUNCATED)) {
        return;
    }
    l->checker = checker;
    struct kafka_final_log *log = kafka_final_log(l, (uint32_t)told->words[0]);
    const kafka_set broker = kafka_bit((int32_t)(told->node - sim_checker_node(checker, 0)));
    if (log && told->tell == KAFKA_TELL_LEADER) {
        note_leader(l, log, told);
        log->forgotten_ns = log->skipped & broker ? log->skipped_ns : log->forgotten_ns;
    } else if (log && told->words[2] > told->words[1]) {
        log->skipped |= broker;
        log->skipped_ns = sim_checker_now_ns(checker);
    }
}

void kafka_ledger_observed(void *state, struct sim_checker *checker, uint32_t node,
                           const void *observation)
{
    struct kafka_ledger *l = state;
    const struct kafka_observation *o = observation;
    l->checker = checker;
    if (!kafka_account(l, node) || !kafka_final_log(l, o->partition)) {
        return;
    }
    if (o->what == KAFKA_SAW_CLEANING) {
        kafka_cleaning_observed(l, o);
    } else {
        (o->what <= KAFKA_SAW_TRANSACTION ? kafka_writes_observed : kafka_reads_observed)(l, node,
                                                                                          o);
    }
}

struct kafka_ledger *kafka_ledger_of(struct sim_checker *checker)
{
    void *state = NULL;
    struct sim_checker *owner = sim_checker_find(checker, "as_documented", &state);
    struct kafka_ledger *l = state;
    if (l && !l->closed) {
        l->checker = owner;
        l->closed = true;
        kafka_final_logs_read(l);
        kafka_writes_judge(l);
        kafka_reads_judge(l);
    }
    return l;
}

void kafka_ledger_finish(void *state, struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    uint64_t unexplained = 0;
    for (enum kafka_anomaly anomaly = KAFKA_LOST; anomaly < KAFKA_ANOMALIES; anomaly++) {
        const struct kafka_finding f = kafka_all_findings(l, anomaly);
        if (f.judged > 0) {
            sim_checker_exercise(checker);
        }
        if (f.count > 0 && !f.reason) {
            unexplained++;
            violate(checker, anomaly, &f);
        }
    }
    uint64_t written_bytes, kept_bytes;
    kafka_cleaner_measure(l, &written_bytes, &kept_bytes);
    sim_checker_figure(checker, 0, unexplained);
    sim_checker_figure(checker, 1, written_bytes);
    sim_checker_figure(checker, 2, kept_bytes);
}

void kafka_hanging_finish(void *state, struct sim_checker *checker)
{
    (void)kafka_verdict(checker, KAFKA_HANGING);
}
