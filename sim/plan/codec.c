#include "sim/plan/codec.h"

#include <stdlib.h>

void sim_codec_fail(struct sim_codec *c, enum sim_status status)
{
    if (c->status == SIM_OK) {
        c->status = status;
    }
}

/* The next `count` bytes to read; NULL at the end or after an error. */
static const uint8_t *take(struct sim_codec *c, size_t count)
{
    if (c->status != SIM_OK || count > c->size - c->at) {
        sim_codec_fail(c, SIM_EINVAL);
        return NULL;
    }
    const uint8_t *p = c->in + c->at;
    c->at += count;
    return p;
}

/* The place for the next `count` bytes; NULL if they do not fit. */
static uint8_t *give(struct sim_codec *c, size_t count)
{
    uint8_t *p = c->out && c->at + count <= c->size ? c->out + c->at : NULL;
    c->at += count;
    return p;
}

/* An integer of `size_bytes`: writes `value` and returns it, or returns what it reads. */
static uint64_t io_integer(struct sim_codec *c, uint64_t value, size_t size_bytes)
{
    uint8_t bytes[8];
    sim_put64(bytes, sim_codec_reads(c) ? 0 : value);
    const uint8_t *from = sim_codec_reads(c) ? take(c, size_bytes) : bytes;
    uint8_t *to = sim_codec_reads(c) ? bytes : give(c, size_bytes);
    if (from && to) {
        memcpy(to, from, size_bytes);
    }
    return sim_get64(bytes);
}

void sim_codec_u64(struct sim_codec *c, uint64_t *value)
{
    *value = io_integer(c, *value, 8);
}

void sim_codec_u32(struct sim_codec *c, uint32_t *value)
{
    *value = (uint32_t)io_integer(c, *value, 4);
}

void sim_codec_bool(struct sim_codec *c, bool *value)
{
    const uint64_t byte = io_integer(c, *value, 1);
    if (byte > 1) {
        sim_codec_fail(c, SIM_EINVAL);
    }
    *value = byte == 1;
}

/* Two's complement on every target, converted without overflow. */
void sim_codec_i64(struct sim_codec *c, int64_t *value)
{
    const uint64_t bits = io_integer(c, (uint64_t)*value, 8);
    *value = bits <= INT64_MAX ? (int64_t)bits : -(int64_t)(UINT64_MAX - bits) - 1;
}

/* The characters of a text whose length is known. */
static void io_characters(struct sim_codec *c, char *text, uint32_t length, size_t size_bytes)
{
    if (!sim_codec_reads(c)) {
        uint8_t *p = give(c, length);
        if (p) {
            memcpy(p, text, length);
        }
        return;
    }
    const uint8_t *p = length < size_bytes ? take(c, length) : NULL;
    if (!p || memchr(p, '\0', length)) {
        sim_codec_fail(c, SIM_EINVAL);
        return;
    }
    memset(text, 0, size_bytes);
    memcpy(text, p, length);
}

void sim_codec_name(struct sim_codec *c, char name[SIM_NAME_MAX])
{
    const uint32_t length = (uint32_t)io_integer(c, sim_codec_reads(c) ? 0 : strlen(name), 1);
    io_characters(c, name, length, SIM_NAME_MAX);
}

void sim_codec_text(struct sim_codec *c, char *text, size_t size_bytes)
{
    const uint32_t length = (uint32_t)io_integer(c, sim_codec_reads(c) ? 0 : strlen(text), 4);
    io_characters(c, text, length, size_bytes);
}

uint32_t sim_codec_array(struct sim_codec *c, void *array_pointer, uint32_t *count, uint32_t limit,
                         size_t element_bytes, size_t encoded_min)
{
    sim_codec_u32(c, count);
    if (!sim_codec_reads(c)) {
        return *count;
    }
    if (*count > limit || *count > (c->size - c->at) / encoded_min) {
        sim_codec_fail(c, SIM_EINVAL);
    }
    if (c->status != SIM_OK || *count == 0) {
        *count = 0;
        return 0;
    }
    void *array = calloc(*count, element_bytes);
    if (!array) {
        sim_codec_fail(c, SIM_ENOMEM);
        *count = 0;
        return 0;
    }
    memcpy(array_pointer, &array, sizeof array);
    return *count;
}
