#include "nodes/kafka/kraft/metalog.h"
#include "nodes/kafka/metadata/image.h"

#define RECORD_MAX KAFKA_RECORD_BYTES

void kafka_metalog_load(struct kafka_metalog *log, struct sim_env *env)
{
    const uint64_t end = sim_disk_end(env, KAFKA_FILE_METADATA);
    *log = (struct kafka_metalog){0};
    while ((uint64_t)log->end < end) {
        const struct kafka_metalog_record record = kafka_metalog_read(log, env, log->end);
        if (!record.bytes) {
            sim_disk_truncate(env, KAFKA_FILE_METADATA, (uint64_t)log->end);
            break;
        }
        kafka_epochs_assign(&log->epochs, env, record.epoch, log->end++);
    }
    log->flushed = log->end;
}

struct kafka_metalog_record kafka_metalog_read(const struct kafka_metalog *log,
                                               const struct sim_env *env, int64_t offset)
{
    uint32_t size_bytes;
    const uint8_t *bytes = sim_disk_read(env, KAFKA_FILE_METADATA, (uint64_t)offset, &size_bytes);
    if (!bytes || size_bytes < 8 ||
        sim_get32(bytes) != (uint32_t)sim_hash_bytes(bytes + 4, size_bytes - 4)) {
        return (struct kafka_metalog_record){.epoch = -1};
    }
    return (struct kafka_metalog_record){(int32_t)sim_get32(bytes + 4), bytes + 8, size_bytes - 8};
}

enum sim_status kafka_metalog_append(struct kafka_metalog *log, struct sim_env *env, int32_t epoch,
                                     const uint8_t *bytes, uint32_t size_bytes)
{
    uint8_t record[8 + RECORD_MAX];
    assert(size_bytes <= RECORD_MAX);
    sim_put32(record + 4, (uint32_t)epoch);
    memcpy(record + 8, bytes, size_bytes);
    sim_put32(record, (uint32_t)sim_hash_bytes(record + 4, size_bytes + 4));
    const enum sim_status status =
        sim_disk_write(env, KAFKA_FILE_METADATA, (uint64_t)log->end, record, size_bytes + 8,
                       (struct sim_label){(uint64_t)epoch, (uint64_t)log->end});
    if (status == SIM_OK) {
        kafka_epochs_assign(&log->epochs, env, epoch, log->end);
        log->end++;
    }
    return status;
}

void kafka_metalog_truncate(struct kafka_metalog *log, struct sim_env *env, int64_t from)
{
    if (from < log->end) {
        sim_disk_truncate(env, KAFKA_FILE_METADATA, (uint64_t)from);
        log->end = from;
        log->flushed = log->flushed < from ? log->flushed : from;
        log->life++;
    }
    kafka_epochs_truncate_end(&log->epochs, from);
}

struct kafka_log_end kafka_metalog_last(const struct kafka_metalog *log)
{
    return (struct kafka_log_end){log->end > 0 ? kafka_epochs_last(&log->epochs) : 0, log->end};
}

/* ---- Flushing: a token is the log's life and its end ---------------------------------------- */

void kafka_metalog_flush(const struct kafka_metalog *log, struct sim_env *env)
{
    sim_disk_sync(env,
                  KAFKA_TOKEN_METALOG | (uint64_t)(log->life & 0xffff) << 40 | (uint64_t)log->end);
}

bool kafka_metalog_synced(struct kafka_metalog *log, uint64_t token)
{
    const int64_t end = (int64_t)(token & ((UINT64_C(1) << 40) - 1));
    if ((token >> 40 & 0xffff) != (log->life & 0xffff) || end <= log->flushed) {
        return false;
    }
    log->flushed = end;
    return true;
}
