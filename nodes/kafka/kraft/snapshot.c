/* Snapshots of the metadata log (KIP-630); see metalog.h. */
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/kraft/metalog.h"
#include "sim/base/sort.h"

struct node_in kafka_snapshot_read(const struct kafka_metalog *log, const struct sim_env *env)
{
    return log->start.offset > 0 ? kafka_checked_read(env, KAFKA_FILE_SNAPSHOTS, log->snapshot)
                                 : node_in(NULL, 0);
}

struct node_in kafka_snapshot_records(const struct kafka_metalog *log, const struct sim_env *env)
{
    struct node_in in = kafka_snapshot_read(log, env);
    (void)kafka_snapshot_id_take(&in);
    return in;
}

void kafka_snapshot_save(struct sim_env *env, const uint8_t *bytes, uint32_t size_bytes)
{
    const uint64_t position = sim_disk_end(env, KAFKA_FILE_SNAPSHOTS);
    if (kafka_store_append(env, KAFKA_FILE_SNAPSHOTS, bytes, size_bytes)) {
        sim_disk_sync(env, KAFKA_TOKEN_SNAPSHOT | position);
    }
}

struct records {
    struct kafka_metalog_record *list;
    uint32_t count;
    uint32_t capacity;
    uint32_t size_bytes;
};

static void add(struct records *records, struct sim_env *env, struct kafka_metalog_record record)
{
    if (KAFKA_GROW(env, records->list, records->capacity, records->count)) {
        records->list[records->count++] = record;
        records->size_bytes += KAFKA_METALOG_RECORD_HEADER + record.size_bytes;
    }
}

/* By type first, so that a topic is replayed before its partitions. */
static uint64_t key_of(const struct kafka_metalog_record *record)
{
    return (uint64_t)sim_get32(record->bytes) << 32 | sim_get32(record->bytes + 4);
}

static int by_key_and_offset(const void *left, const void *right)
{
    const struct kafka_metalog_record *a = left;
    const struct kafka_metalog_record *b = right;
    const int by_key = sim_compare(key_of(a), key_of(b));
    return by_key ? by_key : (a->offset > b->offset) - (a->offset < b->offset);
}

void kafka_snapshot_generate(const struct kafka_metalog *log, struct sim_env *env, int64_t end)
{
    struct records all = {0};
    struct kafka_metalog_record record;
    for (struct node_in in = kafka_snapshot_records(log, env);
         kafka_metalog_record_take(&in, &record);) {
        add(&all, env, record);
    }
    for (int64_t offset = log->start.offset; offset < end; offset++) {
        add(&all, env, kafka_metalog_read(log, env, offset));
    }
    struct kafka_out out = kafka_message_new(env, KAFKA_SNAPSHOT_HEADER + all.size_bytes);
    if (!out.bytes || !all.list) {
        return;
    }
    sim_sort(all.list, all.count, sizeof *all.list, by_key_and_offset);
    kafka_put64(&out, end);
    kafka_put32(&out, kafka_epochs_at(&log->epochs, end - 1));
    for (uint32_t i = 0; i < all.count; i++) {
        if (i + 1 == all.count || key_of(&all.list[i]) != key_of(&all.list[i + 1])) {
            kafka_metalog_record_put(&out, &all.list[i]);
        }
    }
    kafka_snapshot_save(env, out.bytes, out.size);
    sim_release(env, out.bytes);
    sim_release(env, all.list);
}
