/* The logs at the end of a run. The leader's log decides. Where no broker leads, the newest log
 * stands in for it, and a record is not lost while any disk has it. */
#include "nodes/kafka/checks/ledger.h"
#include "nodes/kafka/coordinator/journal.h"

static uint32_t file_of(uint32_t partition)
{
    return KAFKA_FILE_LOGS + KAFKA_LOG_FILES * partition;
}

static bool read_batch(const struct kafka_ledger *l, uint32_t node, uint32_t partition,
                       uint64_t number, struct kafka_batch *batch)
{
    uint32_t size_bytes = 0;
    const uint8_t *bytes =
        sim_checker_disk(l->checker, node, file_of(partition), number, &size_bytes);
    struct node_in in = node_in(bytes, bytes ? size_bytes : 0);
    return kafka_batch_read(&in, batch);
}

static struct kafka_write *write_in(struct kafka_ledger *l, uint32_t partition,
                                    const struct kafka_batch *batch)
{
    return batch->flags & KAFKA_BATCH_CONTROL
               ? NULL
               : kafka_write_of(l, partition, kafka_batch_value(batch, 0), batch->created_ns);
}

struct kafka_write *kafka_final_batch(struct kafka_ledger *l, uint32_t partition, uint64_t number,
                                      struct kafka_batch *batch)
{
    if (!read_batch(l, kafka_final_log(l, partition)->node, partition, number, batch)) {
        *batch = (struct kafka_batch){0};
        return NULL;
    }
    return write_in(l, partition, batch);
}

const struct kafka_journal *kafka_final_journal(struct kafka_ledger *l, uint32_t partition)
{
    const struct kafka_final_log *log = kafka_final_log(l, partition);
    const struct kafka_broker *b = log->leader ? sim_checker_state(l->checker, log->node) : NULL;
    for (uint32_t i = 0; b && i < b->coordinator.journal_count; i++) {
        const struct kafka_journal *j = &b->coordinator.journals[i];
        if (j->partition == partition && !j->loading) {
            return j;
        }
    }
    return NULL;
}

/* ---- Choosing the log ---------------------------------------------------------------------- */

/* A broker that was paused or cut off may believe that it still leads. */
static void find_leader(struct kafka_ledger *l, uint32_t partition, struct kafka_final_log *log)
{
    for (uint32_t i = 0; i < sim_checker_nodes(l->checker); i++) {
        const uint32_t node = sim_checker_node(l->checker, i);
        const struct kafka_broker *b = sim_checker_state(l->checker, node);
        const struct kafka_slot *slot = b ? kafka_slot(b, partition) : NULL;
        if (slot && slot->replica.log.start > log->start) {
            log->start = slot->replica.log.start;
        }
        if (slot && slot->replica.role == KAFKA_LEADER &&
            slot->replica.leader_epoch >= log->leader_epoch) {
            log->leader = &slot->replica;
            log->node = node;
        }
    }
}

static uint64_t first_batch(const struct kafka_ledger *l, uint32_t node, uint32_t partition)
{
    uint32_t size_bytes;
    uint64_t number = sim_checker_disk_end(l->checker, node, file_of(partition));
    while (number > 0 &&
           sim_checker_disk(l->checker, node, file_of(partition), number - 1, &size_bytes)) {
        number--;
    }
    return number;
}

/* A disk counts up to its first incomplete batch, as after a restart. */
static void search_disks(struct kafka_ledger *l, uint32_t partition, struct kafka_final_log *log)
{
    struct kafka_batch newest = {.epoch = -1};
    for (uint32_t i = 0; i < sim_checker_nodes(l->checker); i++) {
        const uint32_t node = sim_checker_node(l->checker, i);
        const uint64_t begin = first_batch(l, node, partition);
        struct kafka_batch batch;
        for (uint64_t number = begin; read_batch(l, node, partition, number, &batch); number++) {
            struct kafka_write *write = write_in(l, partition, &batch);
            if (write) {
                write->kept = true;
            }
            if (write && batch.keys) {
                kafka_keys_found(l, write, &batch);
            }
            if (number == begin && batch.base > log->start &&
                !(batch.flags & KAFKA_BATCH_CLEANED)) {
                log->start = batch.base;
            }
            if (batch.epoch > newest.epoch ||
                (batch.epoch == newest.epoch && batch.base > newest.base)) {
                newest = batch;
                log->node = node;
                log->begin = begin;
                log->end = number + 1;
            }
        }
    }
}

/* ---- Reading it ---------------------------------------------------------------------------- */

/* Backwards, so that the marker of a transaction is known before its batches. */
static void locate_writes(struct kafka_ledger *l, uint32_t partition, struct kafka_final_log *log)
{
    for (uint64_t number = log->end; number-- > log->begin;) {
        struct kafka_batch batch;
        kafka_batch_prefetch(sim_checker_disk(l->checker, log->node, file_of(partition),
                                              number - KAFKA_READ_AHEAD, NULL));
        struct kafka_write *write = kafka_final_batch(l, partition, number, &batch);
        const uint64_t producer = (uint64_t)batch.producer;
        if (batch.flags & KAFKA_BATCH_CONTROL) {
            kafka_retain(l, KAFKA_KEY_MARKER, partition, producer,
                         kafka_batch_value(&batch, 0) ? KAFKA_FATE_COMMITTED : KAFKA_FATE_ABORTED);
        } else if (write) {
            const uint64_t fate = write->txn
                                      ? kafka_recall(l, KAFKA_KEY_MARKER, partition, producer)
                                      : KAFKA_FATE_COMMITTED;
            write->fate = (uint8_t)(fate ? fate : KAFKA_FATE_OPEN);
            write->copies++;
            const bool is_second = write->cleaned && write->found_at < batch.base &&
                                   !(write->traits & KAFKA_TRAIT_IDEMPOTENT);
            write->found_at = is_second ? write->found_at : batch.base;
            if (batch.keys) {
                kafka_keys_found(l, write, &batch);
            }
        }
    }
}

static void note_queued(void *ledger, uint32_t partition, const struct kafka_batch *batch)
{
    struct kafka_write *write = write_in(ledger, partition, batch);
    if (write) {
        write->queued = true;
    }
}

static void search_queues(struct kafka_ledger *l)
{
    for (uint32_t i = 0; i < sim_checker_nodes(l->checker); i++) {
        const struct kafka_broker *b =
            sim_checker_state(l->checker, sim_checker_node(l->checker, i));
        if (b) {
            kafka_visit_queued(&b->requests, note_queued, l);
        }
    }
}

void kafka_final_logs_read(struct kafka_ledger *l)
{
    search_queues(l);
    for (uint32_t partition = 0; partition < l->logs.count; partition++) {
        struct kafka_final_log *log = kafka_final_log(l, partition);
        find_leader(l, partition, log);
        if (log->written && log->leader) {
            log->begin = first_batch(l, log->node, partition);
            log->end = sim_checker_disk_end(l->checker, log->node, file_of(partition));
        } else if (log->written) {
            search_disks(l, partition, log);
        }
        locate_writes(l, partition, log);
    }
}
