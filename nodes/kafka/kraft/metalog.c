#include "nodes/kafka/kraft/metalog.h"
#include "nodes/kafka/metadata/image.h"

static bool try_read(const struct sim_env *env, int64_t offset, struct kafka_metalog_record *record)
{
    struct node_in in = kafka_checked_read(env, KAFKA_FILE_METADATA, (uint64_t)offset);
    return kafka_metalog_record_take(&in, record);
}

/* Index the records after the snapshot, up to the first damaged one. */
static void scan(struct kafka_metalog *log, struct sim_env *env)
{
    struct kafka_metalog_record record;
    kafka_epochs_release(&log->epochs, env);
    log->end = log->start.offset;
    if (log->end > 0) {
        kafka_epochs_assign(&log->epochs, env, log->start.epoch, log->end - 1);
    }
    const bool matches =
        log->end == 0 || !try_read(env, log->end - 1, &record) || record.epoch == log->start.epoch;
    while (matches && try_read(env, log->end, &record) &&
           record.epoch >= kafka_epochs_last(&log->epochs)) {
        kafka_epochs_assign(&log->epochs, env, record.epoch, log->end++);
    }
    sim_disk_truncate(env, KAFKA_FILE_METADATA, (uint64_t)log->end);
    sim_disk_discard(env, KAFKA_FILE_METADATA, (uint64_t)log->start.offset);
    log->truncations += !matches;
    log->flushed = matches && log->flushed > log->start.offset ? log->flushed : log->start.offset;
}

void kafka_metalog_adopt(struct kafka_metalog *log, struct sim_env *env, uint64_t position)
{
    struct node_in in = kafka_checked_read(env, KAFKA_FILE_SNAPSHOTS, position);
    const struct kafka_log_end id = kafka_snapshot_id_take(&in);
    if (id.offset > log->start.offset) {
        log->start = id;
        log->snapshot = position;
        sim_disk_discard(env, KAFKA_FILE_SNAPSHOTS, position);
        scan(log, env);
    }
}

/* The records count as unflushed, because a killed process may have left them in the page cache. */
void kafka_metalog_load(struct kafka_metalog *log, struct sim_env *env)
{
    *log = (struct kafka_metalog){0};
    if (kafka_checkpoint_recover(env, KAFKA_FILE_SNAPSHOTS)) {
        kafka_metalog_adopt(log, env, sim_disk_end(env, KAFKA_FILE_SNAPSHOTS) - 1);
    } else {
        scan(log, env);
    }
    log->flushed = 0;
}

struct kafka_metalog_record kafka_metalog_read(const struct kafka_metalog *log, struct sim_env *env,
                                               int64_t offset)
{
    struct kafka_metalog_record record;
    if (offset >= log->end || !try_read(env, offset, &record)) {
        sim_fail(env, "The metadata log has no record at offset %lld", (long long)offset);
    }
    return record;
}

bool kafka_metalog_append(struct kafka_metalog *log, struct sim_env *env,
                          const struct kafka_metalog_record *record)
{
    struct kafka_out out = KAFKA_OUT(KAFKA_METALOG_RECORD_HEADER + KAFKA_RECORD_BYTES);
    assert(record->offset == log->end);
    kafka_metalog_record_put(&out, record);
    assert(!out.full);
    if (!kafka_store_append(env, KAFKA_FILE_METADATA, out.bytes, out.size)) {
        return false;
    }
    kafka_epochs_assign(&log->epochs, env, record->epoch, log->end++);
    return true;
}

void kafka_metalog_truncate(struct kafka_metalog *log, struct sim_env *env, int64_t from)
{
    if (from < log->end) {
        sim_disk_truncate(env, KAFKA_FILE_METADATA, (uint64_t)from);
        log->end = from;
        log->flushed = log->flushed < from ? log->flushed : from;
        log->truncations++;
    }
    kafka_epochs_truncate_end(&log->epochs, from);
}

struct kafka_log_end kafka_metalog_last(const struct kafka_metalog *log)
{
    return (struct kafka_log_end){log->end > 0 ? kafka_epochs_last(&log->epochs) : 0, log->end};
}

/* ---- Flushing: a token has the truncations and the end------------------------------------- */

void kafka_metalog_flush(struct kafka_metalog *log, struct sim_env *env)
{
    log->flushes_again = log->flushing;
    if (log->flushing) {
        return;
    }
    log->flushing = true;
    sim_disk_sync(env, KAFKA_TOKEN_METALOG | (uint64_t)(log->truncations & 0xffff) << 40 |
                           (uint64_t)log->end);
}

bool kafka_metalog_synced(struct kafka_metalog *log, struct sim_env *env, uint64_t token)
{
    log->flushing = false;
    if (log->flushes_again) {
        kafka_metalog_flush(log, env);
    }
    const int64_t end = (int64_t)(token & ((UINT64_C(1) << 40) - 1));
    if ((token >> 40 & 0xffff) != (log->truncations & 0xffff) || end <= log->flushed) {
        return false;
    }
    log->flushed = end;
    return true;
}
