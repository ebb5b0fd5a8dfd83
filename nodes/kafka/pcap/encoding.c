#include "nodes/kafka/pcap/encoding.h"

#include <isa-l/crc.h>
#include <stdlib.h>

enum { LENGTH_AT = 8, EPOCH_AT = 12, CRC_AT = 17, ATTRIBUTES_AT = 21 }; /* In a batch. */
enum { MAGIC = 2, TRANSACTIONAL = 0x10, CONTROL = 0x20 };

void encode_bytes(struct encoding *out, const void *bytes, size_t size)
{
    if (!out->failed && size > out->capacity - out->size) {
        out->capacity = 2 * (out->size + size);
        uint8_t *grown = out->capacity <= INT32_MAX ? realloc(out->bytes, out->capacity) : NULL;
        out->bytes = grown ? grown : out->bytes;
        out->failed = !grown;
    }
    if (out->failed || size == 0) {
        return;
    }
    if (bytes) {
        memcpy(out->bytes + out->size, bytes, size);
    } else {
        memset(out->bytes + out->size, 0, size);
    }
    out->size += size;
}

void encode_int_at(struct encoding *out, size_t at, int64_t value, size_t size)
{
    for (size_t i = 0; !out->failed && i < size; i++) {
        out->bytes[at + i] = (uint8_t)((uint64_t)value >> 8 * (size - 1 - i));
    }
}

void encode_int(struct encoding *out, int64_t value, size_t size)
{
    encode_bytes(out, NULL, size);
    encode_int_at(out, out->size - size, value, size);
}

void encode_uvarint(struct encoding *out, uint64_t value)
{
    for (; value >= 0x80; value >>= 7) {
        encode_int(out, (int64_t)(value | 0x80), 1);
    }
    encode_int(out, (int64_t)value, 1);
}

static void encode_varint(struct encoding *out, int64_t value)
{
    encode_uvarint(out, (uint64_t)(value < 0 ? -2 * value - 1 : 2 * value));
}

/* ---- Batches ------------------------------------------------------------------------------- */

void encode_batch_header(struct encoding *out, const struct kafka_batch *batch)
{
    const bool control = batch->flags & KAFKA_BATCH_CONTROL;
    const int64_t created_ms = (int64_t)(batch->created_ns / SIM_MS);
    encode_int(out, batch->base, 8);
    encode_int(out, 0, 4); /* The length. */
    encode_int(out, batch->epoch, 4);
    encode_int(out, MAGIC, 1);
    encode_int(out, 0, 4); /* The CRC. */
    encode_int(out,
               (batch->flags & KAFKA_BATCH_TRANSACTIONAL ? TRANSACTIONAL : 0) |
                   (control ? CONTROL : 0),
               2);
    encode_int(out, batch->count - 1, 4);
    encode_int(out, created_ms, 8);
    encode_int(out, created_ms, 8);
    encode_int(out, batch->producer, 8);
    encode_int(out, batch->producer < 0 ? -1 : batch->producer_epoch, 2);
    encode_int(out, batch->producer < 0 || control ? -1 : batch->sequence, 4);
    encode_int(out, kafka_batch_records(batch), 4);
}

static void encode_fields(struct encoding *out, uint32_t index, const struct encoded_record *record)
{
    encode_int(out, 0, 1); /* Attributes. */
    encode_varint(out, 0); /* The delta of its timestamp. */
    encode_varint(out, index);
    encode_varint(out, record->key ? (int64_t)record->key_bytes : -1);
    encode_bytes(out, record->key, record->key_bytes);
    encode_varint(out, record->value_bytes + record->padding_bytes);
    encode_bytes(out, record->value, record->value_bytes);
    encode_bytes(out, NULL, record->padding_bytes);
    encode_varint(out, 0); /* Headers. */
}

/* The length is a varint, so the fields are encoded once to measure them. */
void encode_record(struct encoding *out, uint32_t index, const struct encoded_record *record)
{
    const size_t begin = out->size;
    encode_fields(out, index, record);
    const size_t length = out->size - begin;
    out->size = begin;
    encode_varint(out, (int64_t)length);
    encode_fields(out, index, record);
}

void encode_batch_end(struct encoding *out, size_t begin)
{
    if (!out->failed) {
        const int size = (int)(out->size - begin);
        const uint32_t crc =
            ~crc32_iscsi(out->bytes + begin + ATTRIBUTES_AT, size - ATTRIBUTES_AT, UINT32_MAX);
        encode_int_at(out, begin + LENGTH_AT, size - EPOCH_AT, 4);
        encode_int_at(out, begin + CRC_AT, crc, 4);
    }
}

/* The key is a version and the type; the value a version and the coordinator's epoch. */
static void encode_marker(struct encoding *out, const struct kafka_batch *batch)
{
    const uint8_t key[4] = {[3] = kafka_batch_value(batch, 0) != 0};
    uint8_t value[6] = {0};
    encode_int_at(&(struct encoding){.bytes = value}, 2, batch->sequence, 4);
    encode_record(out, 0, &(struct encoded_record){key, sizeof key, value, sizeof value, 0});
}

static void encode_word(struct encoding *out, const struct kafka_batch *batch, uint32_t index)
{
    uint8_t word[8];
    const uint8_t *key = batch->keys ? batch->keys + 8 * (size_t)index : NULL;
    const uint32_t size = batch->value_bytes ? batch->value_bytes : sizeof word;
    const uint32_t kept = size < sizeof word ? size : sizeof word;
    encode_int_at(&(struct encoding){.bytes = word}, 0, (int64_t)kafka_batch_value(batch, index),
                  kept);
    encode_record(out, index, &(struct encoded_record){key, key ? 8 : 0, word, kept, size - kept});
}

void encode_batch(struct encoding *out, const struct kafka_batch *batch)
{
    const size_t begin = out->size;
    encode_batch_header(out, batch);
    for (uint32_t i = 0; i < batch->count; i++) {
        if (batch->flags & KAFKA_BATCH_CONTROL) {
            encode_marker(out, batch);
        } else if (kafka_batch_has(batch, i)) {
            encode_word(out, batch, i);
        }
    }
    encode_batch_end(out, begin);
}
