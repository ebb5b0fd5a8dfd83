#include "nodes/kafka/kraft/messages.h"
#include "nodes/kafka/metadata/image.h"

void kafka_metadata_fetch_send(struct sim_env *env, uint32_t node, uint32_t message,
                               const struct kafka_metadata_fetch *fetch)
{
    struct kafka_out out = KAFKA_OUT(36);
    kafka_put32(&out, fetch->number);
    kafka_put32(&out, fetch->replica);
    kafka_put32(&out, (int32_t)fetch->directory);
    kafka_put32(&out, fetch->epoch);
    kafka_put64(&out, fetch->offset);
    kafka_put32(&out, fetch->last_epoch);
    kafka_put64(&out, fetch->hw);
    kafka_send(env, node, message, &out);
}

struct kafka_metadata_fetch kafka_metadata_fetch_take(struct node_in *in)
{
    struct kafka_metadata_fetch fetch;
    fetch.number = kafka_take32(in);
    fetch.replica = kafka_take32(in);
    fetch.directory = (uint32_t)kafka_take32(in);
    fetch.epoch = kafka_take32(in);
    fetch.offset = kafka_take64(in);
    fetch.last_epoch = kafka_take32(in);
    fetch.hw = kafka_take64(in);
    return fetch;
}

void kafka_metadata_answer_put(struct kafka_out *out, const struct kafka_metadata_answer *answer)
{
    kafka_put32(out, answer->number);
    kafka_put32(out, answer->error);
    kafka_put32(out, answer->epoch);
    kafka_put32(out, answer->leader);
    kafka_put64(out, answer->hw);
    kafka_put64(out, answer->offset);
    kafka_put32(out, answer->diverging.epoch);
    kafka_put64(out, answer->diverging.end);
    kafka_put32(out, answer->needs_snapshot);
}

struct kafka_metadata_answer kafka_metadata_answer_take(struct node_in *in)
{
    struct kafka_metadata_answer answer;
    answer.number = kafka_take32(in);
    answer.error = kafka_take32(in);
    answer.epoch = kafka_take32(in);
    answer.leader = kafka_take32(in);
    answer.hw = kafka_take64(in);
    answer.offset = kafka_take64(in);
    answer.diverging.epoch = kafka_take32(in);
    answer.diverging.end = kafka_take64(in);
    answer.needs_snapshot = kafka_take32(in) != 0;
    return answer;
}

static int32_t checksum_of(const struct kafka_metalog_record *record)
{
    return (int32_t)(sim_hash_bytes(record->bytes, record->size_bytes) +
                     sim_mix64((uint64_t)record->offset) + (uint32_t)record->epoch);
}

void kafka_metalog_record_put(struct kafka_out *out, const struct kafka_metalog_record *record)
{
    kafka_put64(out, record->offset);
    kafka_put32(out, record->epoch);
    kafka_put32(out, (int32_t)record->size_bytes);
    kafka_put_bytes(out, record->bytes, record->size_bytes);
    kafka_put32(out, checksum_of(record));
}

bool kafka_metalog_record_take(struct node_in *in, struct kafka_metalog_record *record)
{
    record->offset = kafka_take64(in);
    record->epoch = kafka_take32(in);
    record->size_bytes = (uint32_t)kafka_take32(in);
    record->bytes = node_take(in, record->size_bytes);
    return !in->bad && record->size_bytes >= 8 && record->size_bytes <= KAFKA_RECORD_BYTES &&
           kafka_take32(in) == checksum_of(record);
}

struct kafka_log_end kafka_snapshot_id_take(struct node_in *in)
{
    struct kafka_log_end id;
    id.offset = kafka_take64(in);
    id.epoch = kafka_take32(in);
    return id;
}

bool kafka_snapshot_is_intact(struct node_in in)
{
    const struct kafka_log_end id = kafka_snapshot_id_take(&in);
    bool has_last = false;
    while (node_left(&in) > 0) {
        struct kafka_metalog_record record;
        if (!kafka_metalog_record_take(&in, &record)) {
            return false;
        }
        has_last = has_last || (record.offset + 1 == id.offset && record.epoch == id.epoch);
    }
    return has_last;
}
