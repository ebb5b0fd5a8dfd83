#include "nodes/kafka/common/fetch.h"

void kafka_put_fetch_header(struct kafka_out *out, const struct kafka_fetch_header *header)
{
    kafka_put32(out, header->number);
    kafka_put32(out, header->replica);
    kafka_put64(out, header->broker_epoch);
    kafka_put32(out, (int32_t)header->wait_ms);
    kafka_put32(out, header->committed);
    kafka_put32(out, (int32_t)header->rack);
}

struct kafka_fetch_header kafka_take_fetch_header(struct kafka_in *in)
{
    struct kafka_fetch_header header;
    header.number = kafka_take32(in);
    header.replica = kafka_take32(in);
    header.broker_epoch = kafka_take64(in);
    header.wait_ms = (uint32_t)kafka_take32(in);
    header.committed = kafka_take32(in) != 0;
    header.rack = (uint32_t)kafka_take32(in);
    return header;
}

void kafka_put_fetch_part(struct kafka_out *out, const struct kafka_fetch_part *part)
{
    uint8_t *at = kafka_put_space(out, KAFKA_FETCH_PART_BYTES);
    if (at) {
        sim_put32(at, part->partition);
        sim_put64(at + 4, (uint64_t)part->offset);
        sim_put32(at + 12, (uint32_t)part->leader_epoch);
        sim_put32(at + 16, (uint32_t)part->last_epoch);
        sim_put64(at + 20, (uint64_t)part->hw);
    }
}

bool kafka_take_fetch_part(struct kafka_in *in, struct kafka_fetch_part *part)
{
    const uint8_t *at = kafka_take_bytes(in, KAFKA_FETCH_PART_BYTES);
    if (at) {
        *part = (struct kafka_fetch_part){.partition = sim_get32(at),
                                          .offset = (int64_t)sim_get64(at + 4),
                                          .leader_epoch = (int32_t)sim_get32(at + 12),
                                          .last_epoch = (int32_t)sim_get32(at + 16),
                                          .hw = (int64_t)sim_get64(at + 20)};
    }
    return at != NULL;
}

void kafka_put_fetched_part(struct kafka_out *out, const struct kafka_fetched_part *part)
{
    kafka_put32(out, (int32_t)part->partition);
    kafka_put32(out, part->error);
    kafka_put64(out, part->offset);
    kafka_put32(out, part->read_replica);
    kafka_put64(out, part->hw);
    kafka_put64(out, part->start);
    kafka_put32(out, part->diverging.epoch);
    kafka_put64(out, part->diverging.end);
    kafka_put32(out, 0);
}

bool kafka_take_fetched_part(struct kafka_in *in, struct kafka_fetched_part *part)
{
    if (kafka_left(in) == 0) {
        return false;
    }
    part->partition = (uint32_t)kafka_take32(in);
    part->error = kafka_take32(in);
    part->offset = kafka_take64(in);
    part->read_replica = kafka_take32(in);
    part->hw = kafka_take64(in);
    part->start = kafka_take64(in);
    part->diverging.epoch = kafka_take32(in);
    part->diverging.end = kafka_take64(in);
    const uint32_t size_bytes = (uint32_t)kafka_take32(in);
    const uint8_t *bytes = kafka_take_bytes(in, size_bytes);
    part->batches = kafka_in(bytes, bytes ? size_bytes : 0);
    return !in->bad;
}
