/* A record of a journal is any number of bytes, cut into pieces that fit a batch:
 *
 *     size of the whole record 4 | number of the piece 4 | bytes, padded to words of 8
 *
 * It takes effect with its last piece, so a truncated log has whole records only. */
#include "nodes/kafka/coordinator/groups.h"
#include "nodes/kafka/coordinator/transactions.h"

#define PIECE_BYTES 4096

static uint32_t piece_size(uint32_t size_bytes, uint32_t piece)
{
    const uint32_t left = size_bytes - piece * PIECE_BYTES;
    return left < PIECE_BYTES ? left : PIECE_BYTES;
}

static bool append_piece(const struct kafka_context *x, const struct kafka_out *record,
                         uint32_t piece, const struct kafka_keyed *producer)
{
    uint8_t words[8 + PIECE_BYTES] = {0};
    struct kafka_replica *r = kafka_journal_replica(x);
    const uint32_t size_bytes = piece_size(record->size, piece);
    const struct kafka_batch batch = {.base = r->log.leo,
                                      .epoch = r->leader_epoch,
                                      .count = 1 + (size_bytes + 7) / 8,
                                      .flags = producer ? KAFKA_BATCH_TRANSACTIONAL : 0,
                                      .producer = producer ? producer->id : -1,
                                      .producer_epoch = producer ? producer->epoch : -1,
                                      .values = words};
    sim_put32(words, record->size);
    sim_put32(words + 4, piece);
    memcpy(words + 8, record->bytes + (size_t)piece * PIECE_BYTES, size_bytes);
    return kafka_store(x->b, x->env, kafka_slot(x->b, r->partition), &batch);
}

/* Hold back the record at `offset` if its append must wait for the disk. */
static void await_flush(const struct kafka_context *x, int64_t offset)
{
    struct kafka_journal *j = x->journal;
    const uint64_t flush = kafka_flush_stored(x->b, x->env);
    if (flush > x->b->storage.flushed &&
        KAFKA_GROW(x->env, j->flushes, j->flush_capacity, j->flush_count)) {
        j->flushes[j->flush_count++] = (struct kafka_journal_flush){flush, offset};
    }
}

static void forget_finished_flushes(struct kafka_journal *j, uint64_t flushed)
{
    while (j->flush_count > 0 && j->flushes[0].number <= flushed) {
        memmove(j->flushes, j->flushes + 1, --j->flush_count * sizeof *j->flushes);
    }
}

bool kafka_journal_append(const struct kafka_context *x, struct kafka_out *record,
                          const struct kafka_keyed *producer)
{
    struct kafka_replica *r = kafka_journal_replica(x);
    const int64_t offset = r->log.leo;
    bool appended = !record->full && kafka_may_append(r, true) == KAFKA_NONE;
    for (uint32_t piece = 0; appended && piece * PIECE_BYTES < record->size; piece++) {
        appended = append_piece(x, record, piece, producer);
    }
    sim_release(x->env, record->bytes);
    if (appended) {
        const struct kafka_around around = kafka_around(x->b, x->env);
        await_flush(x, offset);
        (void)kafka_advance_hw(r, &around);
        kafka_touch(x->b, x->env, r->partition);
    }
    return appended;
}

/* Apply the record that ends with the batch `replayed`, if one does. */
static void replay_piece(const struct kafka_context *x, const struct kafka_batch *last)
{
    const uint32_t size_bytes = sim_get32(last->values);
    const uint32_t before = sim_get32(last->values + 4);
    if ((size_bytes - 1) / PIECE_BYTES != before || before > x->journal->replayed) {
        return;
    }
    struct kafka_out record = kafka_message_new(x->env, size_bytes);
    for (uint32_t piece = 0; piece <= before; piece++) {
        struct kafka_batch batch;
        if (kafka_log_batch(&kafka_journal_replica(x)->log, x->env,
                            x->journal->replayed - before + piece, &batch) &&
            8 + piece_size(size_bytes, piece) <= 8 * batch.count) {
            kafka_put_bytes(&record, batch.values + 8, piece_size(size_bytes, piece));
        }
    }
    struct node_in in = node_in(record.bytes, record.size);
    if (x->journal->topic == KAFKA_OFFSETS_TOPIC) {
        kafka_group_replay(x, &in, last->producer);
    } else {
        kafka_txn_replay(x, &in);
    }
    sim_release(x->env, record.bytes);
}

void kafka_journal_replay(const struct kafka_context *x)
{
    struct kafka_journal *j = x->journal;
    const struct kafka_log *log = &kafka_journal_replica(x)->log;
    struct kafka_batch batch;
    if (j->loading &&
        (log->hw < j->load_end || !kafka_coordinator_due(x->b, x->env, j->loaded_ns))) {
        return;
    }
    forget_finished_flushes(j, x->b->storage.flushed);
    for (; kafka_log_batch(log, x->env, j->replayed, &batch) && batch.base < log->hw &&
           batch.base < kafka_journal_stored_end(j);
         j->replayed++) {
        if (batch.flags & KAFKA_BATCH_CONTROL) {
            kafka_offsets_end_transaction(x, batch.producer, kafka_batch_value(&batch, 0) != 0);
        } else {
            replay_piece(x, &batch);
        }
    }
    if (j->loading) {
        j->loading = false;
        kafka_groups_tick(x);
        kafka_txns_tick(x);
    }
}
