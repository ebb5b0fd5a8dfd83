#include "nodes/kafka/log/batch.h"

/* A polynomial over all other fields, which is cheaper than sim_hash_bytes(). */
static uint32_t checksum(const uint8_t *bytes, const struct kafka_batch *batch)
{
    enum { FLAGS_AT = 20 };
    const uint64_t odd = UINT64_C(0x9e3779b97f4a7c15);
    uint64_t sum = (sim_get64(bytes) * odd + sim_get32(bytes + 8)) * odd + batch->count;
    for (uint32_t at = FLAGS_AT, end = kafka_batch_bytes(batch); at < end; at += 8) {
        sum = sum * odd + sim_get64(bytes + at);
    }
    return (uint32_t)sim_mix64(sum);
}

/* Of a zigzag varint that is not negative. */
static uint32_t varint_size(uint32_t value)
{
    return value < 1 << 6 ? 1 : value < 1 << 13 ? 2 : value < 1 << 20 ? 3 : value < 1 << 27 ? 4 : 5;
}

/* A record is its length; a byte each for attributes, timestamp delta, the key's length and the
 * number of headers; its offset delta; its key; and its value with the length. */
static uint32_t record_size(uint32_t offset_delta, uint32_t key_bytes, uint32_t value_bytes)
{
    const uint32_t length =
        4 + varint_size(offset_delta) + key_bytes + varint_size(value_bytes) + value_bytes;
    return varint_size(length) + length;
}

uint32_t kafka_batch_size_of(const struct kafka_batch *batch, uint32_t count)
{
    enum { HEADER_BYTES = 61, MARKER_BYTES = 17, SHORT_DELTAS = 64 };
    static_assert(KAFKA_BATCH_RECORDS <= 8192, "an offset delta has one or two bytes");
    if (batch->flags & KAFKA_BATCH_CONTROL) {
        return HEADER_BYTES + MARKER_BYTES;
    }
    const uint32_t value_bytes = batch->value_bytes ? batch->value_bytes : 8;
    const uint32_t key_bytes = batch->keys ? 8 : 0;
    if (count <= SHORT_DELTAS) {
        return HEADER_BYTES + count * record_size(0, key_bytes, value_bytes);
    }
    return HEADER_BYTES + SHORT_DELTAS * record_size(0, key_bytes, value_bytes) +
           (count - SHORT_DELTAS) * record_size(SHORT_DELTAS, key_bytes, value_bytes);
}

uint32_t kafka_batch_records(const struct kafka_batch *batch)
{
    uint32_t count = batch->count;
    for (uint32_t i = 0; (batch->flags & KAFKA_BATCH_CLEANED) && i < batch->count; i++) {
        count -= !kafka_batch_has(batch, i);
    }
    return count;
}

uint32_t kafka_batch_size(const struct kafka_batch *batch)
{
    return kafka_batch_size_of(batch, kafka_batch_records(batch));
}

uint32_t kafka_batch_padding(const struct kafka_batch *batch)
{
    const uint32_t real_bytes = kafka_batch_size(batch);
    return real_bytes > kafka_batch_bytes(batch) ? real_bytes - kafka_batch_bytes(batch) : 0;
}

void kafka_batch_write(struct kafka_out *out, const struct kafka_batch *batch)
{
    uint8_t *at = kafka_put_space(out, kafka_batch_bytes(batch));
    if (!at) {
        return;
    }
    sim_put64(at, (uint64_t)batch->base);
    sim_put32(at + 8, (uint32_t)batch->epoch);
    sim_put32(at + 16, batch->count);
    sim_put32(at + 20, batch->flags);
    sim_put64(at + 24, (uint64_t)batch->producer);
    sim_put32(at + 32, (uint32_t)batch->producer_epoch);
    sim_put32(at + 36, (uint32_t)batch->sequence);
    sim_put64(at + 40, batch->created_ns);
    sim_put32(at + 48, batch->value_bytes);
    memcpy(at + KAFKA_BATCH_HEADER, batch->values, 8 * (size_t)batch->count);
    if (batch->keys) {
        memcpy(at + KAFKA_BATCH_HEADER + 8 * (size_t)batch->count, batch->keys,
               8 * (size_t)batch->count);
    }
    sim_put32(at + 12, checksum(at, batch));
    out->padding += kafka_batch_padding(batch);
}

void kafka_batch_view(const uint8_t *bytes, struct kafka_batch *batch)
{
    *batch = (struct kafka_batch){.base = (int64_t)sim_get64(bytes),
                                  .epoch = (int32_t)sim_get32(bytes + 8),
                                  .count = sim_get32(bytes + 16),
                                  .flags = sim_get32(bytes + 20),
                                  .producer = (int64_t)sim_get64(bytes + 24),
                                  .producer_epoch = (int32_t)sim_get32(bytes + 32),
                                  .sequence = (int32_t)sim_get32(bytes + 36),
                                  .created_ns = sim_get64(bytes + 40),
                                  .value_bytes = sim_get32(bytes + 48),
                                  .values = bytes + KAFKA_BATCH_HEADER,
                                  .encoded = bytes};
    if ((batch->flags & KAFKA_BATCH_KEYED) && batch->count <= KAFKA_BATCH_RECORDS) {
        batch->keys = batch->values + 8 * (size_t)batch->count;
    }
}

bool kafka_batch_read(struct node_in *in, struct kafka_batch *batch)
{
    const uint8_t *header = node_take(in, KAFKA_BATCH_HEADER);
    if (!header) {
        return false;
    }
    kafka_batch_view(header, batch);
    if (batch->count == 0 || batch->count > KAFKA_BATCH_RECORDS ||
        !node_take(in, kafka_batch_bytes(batch) - KAFKA_BATCH_HEADER) ||
        sim_get32(header + 12) != checksum(header, batch)) {
        in->bad = true;
        return false;
    }
    return true;
}

int32_t kafka_batch_last_sequence(const struct kafka_batch *batch)
{
    return (int32_t)(((uint32_t)batch->sequence + batch->count - 1) & INT32_MAX);
}
