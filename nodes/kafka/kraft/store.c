#include "nodes/kafka/kraft/store.h"

bool kafka_store_append(struct sim_env *env, uint32_t file, const uint8_t *bytes,
                        uint32_t size_bytes)
{
    uint8_t *record = sim_alloc(env, 4 + (size_t)size_bytes);
    if (!record) {
        return false;
    }
    const uint64_t checksum = sim_hash_bytes(bytes, size_bytes);
    sim_put32(record, (uint32_t)checksum);
    memcpy(record + 4, bytes, size_bytes);
    const enum sim_status status = sim_disk_write(env, file, sim_disk_end(env, file), record,
                                                  4 + size_bytes, (struct sim_label){0, checksum});
    sim_release(env, record);
    if (status != SIM_OK) {
        sim_exit(env);
    }
    return status == SIM_OK;
}

struct kafka_in kafka_store_read(const struct sim_env *env, uint32_t file, uint64_t position)
{
    uint32_t size_bytes = 0;
    const uint8_t *bytes = sim_disk_read(env, file, position, &size_bytes);
    if (!bytes || size_bytes < 4 ||
        sim_get32(bytes) != (uint32_t)sim_hash_bytes(bytes + 4, size_bytes - 4)) {
        return (struct kafka_in){.bad = true};
    }
    return kafka_in(bytes + 4, size_bytes - 4);
}

bool kafka_store_recover(struct sim_env *env, uint32_t file)
{
    const uint64_t begin = sim_disk_begin(env, file);
    uint64_t end = sim_disk_end(env, file);
    while (end > begin && kafka_store_read(env, file, end - 1).bad) {
        end--;
    }
    sim_disk_truncate(env, file, end);
    return end > begin;
}
