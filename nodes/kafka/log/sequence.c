#include "nodes/kafka/log/sequence.h"

struct kafka_sequence *kafka_sequence_of(struct kafka_sequences *sequences, struct sim_env *env,
                                         int64_t producer)
{
    if (sequences->recent < sequences->count &&
        sequences->list[sequences->recent].producer == producer) {
        return &sequences->list[sequences->recent];
    }
    for (uint32_t i = 0; i < sequences->count; i++) {
        if (sequences->list[i].producer == producer) {
            sequences->recent = i;
            return &sequences->list[i];
        }
    }
    if (!KAFKA_GROW(env, sequences->list, sequences->capacity, sequences->count)) {
        return NULL;
    }
    struct kafka_sequence *added = &sequences->list[sequences->count++];
    *added = (struct kafka_sequence){.producer = producer,
                                     .epoch = -1,
                                     .coordinator_epoch = -1,
                                     .open_from = -1,
                                     .ended_at = -1};
    return added;
}

void kafka_sequences_release(struct kafka_sequences *sequences, struct sim_env *env)
{
    sim_release(env, sequences->list);
    *sequences = (struct kafka_sequences){0};
}

/* ---- Snapshots ----------------------------------------------------------------------------- */

void kafka_sequences_copy(struct kafka_sequences *to, struct sim_env *env,
                          const struct kafka_sequences *from)
{
    for (to->count = 0;
         to->count < from->count && KAFKA_GROW(env, to->list, to->capacity, to->count);
         to->count++) {
        to->list[to->count] = from->list[to->count];
    }
}

uint32_t kafka_sequences_bytes(const struct kafka_sequences *sequences)
{
    return 4 + sequences->count * (28 + 16 * KAFKA_BATCHES_KEPT);
}

void kafka_sequences_put(struct kafka_out *out, const struct kafka_sequences *sequences)
{
    kafka_put32(out, (int32_t)sequences->count);
    for (uint32_t i = 0; i < sequences->count; i++) {
        const struct kafka_sequence *s = &sequences->list[i];
        kafka_put64(out, s->producer);
        kafka_put32(out, s->epoch);
        kafka_put32(out, s->coordinator_epoch);
        kafka_put64(out, s->open_from);
        kafka_put32(out, (int32_t)s->kept);
        for (uint32_t k = 0; k < s->kept; k++) {
            kafka_put32(out, s->sent[k].first);
            kafka_put32(out, s->sent[k].last);
            kafka_put64(out, s->sent[k].offset);
        }
    }
}

void kafka_sequences_take(struct node_in *in, struct kafka_sequences *sequences,
                          struct sim_env *env)
{
    for (int32_t left = kafka_take32(in); left > 0; left--) {
        struct kafka_sequence *s = kafka_sequence_of(sequences, env, kafka_take64(in));
        if (!s) {
            return;
        }
        s->epoch = kafka_take32(in);
        s->coordinator_epoch = kafka_take32(in);
        s->open_from = kafka_take64(in);
        s->kept = (uint32_t)kafka_take32(in);
        assert(s->kept <= KAFKA_BATCHES_KEPT);
        for (uint32_t k = 0; k < s->kept; k++) {
            s->sent[k].first = kafka_take32(in);
            s->sent[k].last = kafka_take32(in);
            s->sent[k].offset = kafka_take64(in);
        }
    }
}

/* ---- Rules --------------------------------------------------------------------------------- */

static int32_t last_sequence(const struct kafka_sequence *s)
{
    return s->kept > 0 ? s->sent[s->kept - 1].last : -1;
}

static int64_t find_duplicate(const struct kafka_sequence *s, const struct kafka_batch *batch)
{
    for (uint32_t i = 0; i < s->kept && batch->producer_epoch == s->epoch; i++) {
        if (s->sent[i].first == batch->sequence &&
            s->sent[i].last == kafka_batch_last_sequence(batch)) {
            return s->sent[i].offset;
        }
    }
    return -1;
}

enum kafka_error kafka_sequence_check(const struct kafka_sequence *s,
                                      const struct kafka_batch *batch, int64_t *duplicate)
{
    *duplicate = find_duplicate(s, batch);
    if (*duplicate >= 0) {
        return KAFKA_NONE;
    }
    if (batch->producer_epoch < s->epoch) {
        return KAFKA_INVALID_PRODUCER_EPOCH;
    }
    if (batch->producer_epoch != s->epoch) {
        /* Kafka accepts any sequence from an unknown producer. */
        if (batch->sequence != 0 && s->epoch != -1) {
            return KAFKA_OUT_OF_ORDER_SEQUENCE_NUMBER;
        }
    } else if ((uint32_t)batch->sequence != (((uint32_t)last_sequence(s) + 1) & INT32_MAX)) {
        return KAFKA_OUT_OF_ORDER_SEQUENCE_NUMBER;
    }
    return s->open_from >= 0 && !(batch->flags & KAFKA_BATCH_TRANSACTIONAL)
               ? KAFKA_INVALID_TXN_STATE
               : KAFKA_NONE;
}

static void enter_epoch(struct kafka_sequence *s, int32_t epoch)
{
    if (epoch != s->epoch) {
        s->epoch = epoch;
        s->kept = 0;
    }
}

void kafka_sequence_add(struct kafka_sequence *s, const struct kafka_batch *batch)
{
    enter_epoch(s, batch->producer_epoch);
    if (s->kept == KAFKA_BATCHES_KEPT) {
        struct kafka_sent newer[KAFKA_BATCHES_KEPT - 1]; /* Cheaper than a call of memmove(). */
        memcpy(newer, s->sent + 1, sizeof newer);
        memcpy(s->sent, newer, sizeof newer);
        s->kept--;
    }
    s->sent[s->kept++] =
        (struct kafka_sent){batch->sequence, kafka_batch_last_sequence(batch), batch->base};
    if ((batch->flags & KAFKA_BATCH_TRANSACTIONAL) && s->open_from < 0) {
        s->open_from = batch->base;
    }
}

enum kafka_error kafka_sequence_mark(struct kafka_sequence *s, int32_t epoch,
                                     int32_t coordinator_epoch, uint32_t version)
{
    if (epoch < s->epoch || (version >= 2 && epoch == s->epoch && s->open_from >= 0)) {
        return KAFKA_INVALID_PRODUCER_EPOCH;
    }
    if (coordinator_epoch < s->coordinator_epoch) {
        return KAFKA_TRANSACTION_COORDINATOR_FENCED;
    }
    enter_epoch(s, epoch);
    s->coordinator_epoch = coordinator_epoch;
    s->open_from = -1;
    return KAFKA_NONE;
}
