/* Acknowledged records: are they still in the logs at the end? */
#include "nodes/kafka/checks/checks.h"

#include <inttypes.h>

#include "nodes/kafka/apps/load.h"

struct acked { /* An acknowledged batch. */
    uint32_t partition;
    int32_t epoch;
    int64_t offset;
    uint32_t count;
    uint32_t acks; /* As in kafka_acks. */
};

struct sent { /* A batch that was sent with acks=0. */
    uint32_t partition;
    uint32_t count;
    uint64_t first; /* Its first record. */
    uint64_t at_ns;
};

enum { ACKED, GIVEN_UP, ACKED_LOST, SENT_LOST, ACK_GAP, ACK_MEAN, ACK_MAX };
static const struct sim_figure figures[] = {
    [ACKED] = {"acked", "records that a producer was told are written", false},
    [GIVEN_UP] = {"given_up", "records that a producer gave up: they may be written or not", false},
    [ACKED_LOST] = {"acked_lost", "acknowledged records that are gone", false},
    [SENT_LOST] = {"sent_lost", "records that were sent with acks=0 and are gone", false},
    [ACK_GAP] = {"ack_gap", "longest time without an acknowledgement", true},
    [ACK_MEAN] = {"ack_mean", "mean time from a batch's first record to its acknowledgement", true},
    [ACK_MAX] = {"ack_max", "the longest such time", true}};

struct acked_kept {
    struct kafka_lines lines;
    struct acked *list;
    uint32_t count;
    uint32_t capacity;
    struct sent *sent;
    uint32_t sent_count;
    uint32_t sent_capacity;
    uint64_t given_up;
    uint64_t last_ns; /* Of an acknowledgement. */
    uint64_t gap_ns;
    uint64_t latency_ns; /* Sum, */
    uint64_t latency_max_ns;
};

/* ---- During the run ------------------------------------------------------------------------ */

static uint64_t greater(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* Room for one more element; NULL without memory. */
static void *grown(struct sim_checker *checker, void *list, uint32_t count, uint32_t *capacity,
                   size_t element_bytes)
{
    if (count < *capacity) {
        return list;
    }
    const uint32_t more = *capacity ? 2 * *capacity : 256;
    void *bigger = sim_checker_alloc(checker, more * element_bytes);
    if (bigger) {
        *capacity = more;
        if (count > 0) {
            memcpy(bigger, list, count * element_bytes);
        }
    }
    return bigger;
}

static void remember(struct acked_kept *kept, struct sim_checker *checker, const uint64_t *words)
{
    struct acked *list =
        grown(checker, kept->list, kept->count, &kept->capacity, sizeof *kept->list);
    if (list) {
        kept->list = list;
        list[kept->count++] = (struct acked){.partition = (uint32_t)words[0],
                                             .offset = (int64_t)words[1],
                                             .epoch = (int32_t)words[2],
                                             .count = (uint32_t)words[3],
                                             .acks = (uint32_t)words[4]};
    }
}

static void remember_sent(struct acked_kept *kept, struct sim_checker *checker,
                          const uint64_t *words)
{
    struct sent *list =
        grown(checker, kept->sent, kept->sent_count, &kept->sent_capacity, sizeof *kept->sent);
    if (list) {
        kept->sent = list;
        list[kept->sent_count++] = (struct sent){.partition = (uint32_t)words[0],
                                                 .count = (uint32_t)words[3],
                                                 .first = words[6],
                                                 .at_ns = sim_checker_now_ns(checker)};
    }
}

static void told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct acked_kept *kept = state;
    if (kafka_lines_told(&kept->lines, checker, told) || told->kind != &kafka_producer_kind) {
        return;
    }
    if (told->tell == KAFKA_TELL_FAILED) {
        kept->given_up += told->words[1];
    } else if (told->tell != KAFKA_TELL_ACKED) {
        return;
    } else if (told->words[4] == 0) {
        remember_sent(kept, checker, told->words);
    } else if ((int64_t)told->words[1] >= 0) { /* A duplicate's offset may be unknown. */
        const uint64_t now_ns = sim_checker_now_ns(checker);
        kept->gap_ns = greater(kept->gap_ns, kept->last_ns ? now_ns - kept->last_ns : 0);
        kept->last_ns = now_ns;
        kept->latency_ns += told->words[5];
        kept->latency_max_ns = greater(kept->latency_max_ns, told->words[5]);
        remember(kept, checker, told->words);
        sim_checker_exercise(checker);
    }
}

/* ---- At the end ---------------------------------------------------------------------------- */

static bool has(const struct kafka_replica *r, const struct acked *a)
{
    return a->offset < r->log.leo && kafka_epochs_at(&r->log.epochs, a->offset) == a->epoch;
}

static bool read_batch(const struct sim_checker *checker, uint32_t node, uint32_t partition,
                       uint64_t number, struct kafka_batch *batch)
{
    const uint32_t file = KAFKA_FILE_LOGS + KAFKA_LOG_FILES * partition;
    uint32_t size_bytes = 0;
    const uint8_t *bytes = sim_checker_disk(checker, node, file, number, &size_bytes);
    struct kafka_in in = kafka_in(bytes, bytes ? size_bytes : 0);
    return kafka_batch_read(&in, batch);
}

/* The number of batches that a broker would load from its disk: those before the first incomplete
 * one. */
static uint64_t whole_batches(struct sim_checker *checker, uint32_t node, uint32_t partition)
{
    const uint32_t file = KAFKA_FILE_LOGS + KAFKA_LOG_FILES * partition;
    const uint64_t lane = (uint64_t)node << 32 | partition;
    const uint64_t known = sim_checker_get(checker, lane, UINT64_MAX);
    uint32_t size_bytes;
    struct kafka_batch batch;
    if (known) {
        return known - 1;
    }
    const uint64_t end = sim_checker_disk_end(checker, node, file);
    uint64_t i = end;
    while (i > 0 && sim_checker_disk(checker, node, file, i - 1, &size_bytes)) {
        i--;
    }
    while (i < end && read_batch(checker, node, partition, i, &batch)) {
        i++;
    }
    sim_checker_put(checker, lane, UINT64_MAX, i + 1);
    return i;
}

/* The same of a log on the disk of a broker that is down, or does not know its partitions yet. */
static bool has_on_disk(struct sim_checker *checker, uint32_t node, const struct acked *a)
{
    struct kafka_batch batch;
    for (uint64_t i = whole_batches(checker, node, a->partition);
         i > 0 && read_batch(checker, node, a->partition, i - 1, &batch); i--) {
        if (batch.base <= a->offset) {
            return a->offset < batch.base + batch.count && batch.epoch == a->epoch;
        }
    }
    return false;
}

/* The replica that leads; an old one may still believe that it does. NULL: none. */
static const struct kafka_replica *leader_of(const struct acked_kept *kept,
                                             const struct sim_checker *checker, uint32_t partition,
                                             uint32_t *node)
{
    const bool known = partition < kept->lines.count;
    const int32_t epoch = known ? kept->lines.list[partition].leader_epoch : -1;
    const uint32_t brokers = (uint32_t)sim_checker_setting(checker, KAFKA_PRODUCER_SERVERS);
    const struct kafka_replica *leader = NULL;
    for (uint32_t i = 0; i < sim_checker_nodes_of(checker, brokers); i++) {
        const uint32_t broker = sim_checker_node_of(checker, brokers, i);
        const struct kafka_broker *b = sim_checker_state(checker, broker);
        const struct kafka_slot *slot = b ? kafka_slot(b, partition) : NULL;
        /* One that was paused or cut off may believe that it still leads. */
        if (slot && slot->replica.role == KAFKA_LEADER && slot->replica.leader_epoch >= epoch) {
            leader = &slot->replica;
            *node = broker;
        }
    }
    return leader;
}

/* The leader's log decides; where none leads, a record is there if any broker has it. */
static bool is_lost(const struct acked_kept *kept, struct sim_checker *checker,
                    const struct acked *a)
{
    const uint32_t brokers = (uint32_t)sim_checker_setting(checker, KAFKA_PRODUCER_SERVERS);
    uint32_t node;
    const struct kafka_replica *leader = leader_of(kept, checker, a->partition, &node);
    bool found = leader && has(leader, a);
    for (uint32_t i = 0; !leader && !found && i < sim_checker_nodes_of(checker, brokers); i++) {
        found = has_on_disk(checker, sim_checker_node_of(checker, brokers, i), a);
    }
    return !found;
}

/* ---- Records sent with acks=0 -------------------------------------------------------------- */

static void note_records(struct sim_checker *checker, uint32_t node, uint32_t partition)
{
    struct kafka_batch batch;
    for (uint64_t i = whole_batches(checker, node, partition);
         i > 0 && read_batch(checker, node, partition, i - 1, &batch); i--) {
        sim_checker_put(checker, partition, kafka_batch_value(&batch, 0), 1);
    }
}

static uint64_t count_sent_lost(const struct acked_kept *kept, struct sim_checker *checker)
{
    const uint32_t brokers = (uint32_t)sim_checker_setting(checker, KAFKA_PRODUCER_SERVERS);
    const uint64_t now_ns = sim_checker_now_ns(checker);
    uint64_t lost = 0;
    for (uint32_t i = 0; i < kept->sent_count; i++) {
        const struct sent *s = &kept->sent[i];
        uint32_t node = SIM_NOBODY;
        if (!sim_checker_get(checker, s->partition, UINT64_MAX - 1)) {
            sim_checker_put(checker, s->partition, UINT64_MAX - 1, 1);
            (void)leader_of(kept, checker, s->partition, &node);
            for (uint32_t b = 0; b < sim_checker_nodes_of(checker, brokers); b++) {
                const uint32_t broker = sim_checker_node_of(checker, brokers, b);
                if (node == SIM_NOBODY || node == broker) {
                    note_records(checker, broker, s->partition);
                }
            }
        }
        const bool travels = now_ns - s->at_ns < SIM_S; /* It may still be in flight. */
        lost += travels || sim_checker_get(checker, s->partition, s->first) ? 0 : s->count;
    }
    return lost;
}

/* ---- The verdict --------------------------------------------------------------------------- */

/* The reason that permits the loss; NULL if there is none. */
static const char *reason_of(const struct acked_kept *kept, const struct acked *a)
{
    if (a->acks < 2) {
        return ", as acks=1 allows";
    }
    const struct kafka_line *line =
        a->partition < kept->lines.count ? &kept->lines.list[a->partition] : NULL;
    return line && a->epoch < line->unclean_epoch && a->offset + a->count > line->unclean_end
               ? ", after an unclean election"
               : NULL;
}

/* Does any producer have unfinished records? */
static bool is_any_waiting(const struct sim_checker *checker)
{
    bool waiting = false;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const void *load = sim_checker_state(checker, sim_checker_node(checker, i));
        waiting = waiting || (load && !kafka_load_is_through(load));
    }
    return waiting;
}

static void put_figures(struct acked_kept *kept, struct sim_checker *checker, uint64_t all,
                        uint64_t lost)
{
    const bool all_unasked = kept->count == 0 && kept->sent_count > 0; /* acks=0 */
    if (!all_unasked && is_any_waiting(checker)) {
        kept->gap_ns = greater(kept->gap_ns, sim_checker_now_ns(checker) - kept->last_ns);
    }
    sim_checker_figure(checker, ACKED, all);
    sim_checker_figure(checker, GIVEN_UP, kept->given_up);
    sim_checker_figure(checker, ACKED_LOST, lost);
    sim_checker_figure(checker, SENT_LOST, count_sent_lost(kept, checker));
    sim_checker_figure(checker, ACK_GAP, kept->gap_ns);
    sim_checker_figure(checker, ACK_MEAN, kept->count ? kept->latency_ns / kept->count : 0);
    sim_checker_figure(checker, ACK_MAX, kept->latency_max_ns);
}

static void finish(void *state, struct sim_checker *checker)
{
    struct acked_kept *kept = state;
    const struct acked *first = NULL; /* Prefers a loss that is not permitted. */
    const char *reason = NULL;
    uint64_t lost = 0;
    uint64_t all = 0;
    for (uint32_t i = 0; i < kept->count; i++) {
        const struct acked *a = &kept->list[i];
        all += a->count;
        if (is_lost(kept, checker, a)) {
            lost += a->count;
            if (!first || (reason && !reason_of(kept, a))) {
                first = a;
                reason = reason_of(kept, a);
            }
        }
    }
    put_figures(kept, checker, all, lost);
    if (first) {
        sim_checker_violate(checker, SIM_NOBODY,
                            "%" PRIu64 " of %" PRIu64 " acknowledged records are gone%s; the first "
                            "was at offset %" PRId64 " of partition %" PRIu32,
                            lost, all, reason ? reason : "", first->offset, first->partition);
    }
}

const struct sim_check_kind kafka_producer_checks[KAFKA_PRODUCER_CHECKS] = {
    {.name = "acked_kept",
     .summary = "At the end each partition's leader has every record that a producer was told is "
                "written; where none leads, some broker has it.",
     .state_bytes = sizeof(struct acked_kept),
     .told = told,
     .finish = finish,
     .figures = figures,
     .figure_count = sizeof figures / sizeof *figures},
    {.name = "committed_whole",
     .summary = "A transaction is committed in all partitions if its producer was told so, and in "
                "none if it was aborted.",
     .state_bytes = sizeof(struct kafka_whole),
     .told = kafka_whole_told,
     .finish = kafka_whole_finish},
};
