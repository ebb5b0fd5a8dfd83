#include "nodes/kafka/metadata/image.h"

void kafka_image_init(struct kafka_image *image)
{
    *image = (struct kafka_image){0};
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        image->brokers[i].epoch = -1;
    }
}

void kafka_image_release(struct kafka_image *image, struct sim_env *env)
{
    sim_release(env, image->topics);
    sim_release(env, image->partitions);
    kafka_image_init(image);
}

/* ---- Writing records ----------------------------------------------------------------------- */

void kafka_record_leader_change(struct kafka_out *out, int32_t controller)
{
    kafka_put32(out, KAFKA_RECORD_LEADER_CHANGE);
    kafka_put32(out, controller);
}

void kafka_record_broker(struct kafka_out *out, uint32_t broker,
                         const struct kafka_broker_info *info, bool registers)
{
    kafka_put32(out, KAFKA_RECORD_BROKER);
    kafka_put32(out, (int32_t)broker);
    kafka_put64(out, registers ? -1 : info->epoch);
    kafka_put64(out, (int64_t)info->incarnation);
    kafka_put32(out, info->fenced | info->leaving << 1);
    kafka_put32(out, (int32_t)info->rack);
}

void kafka_record_migration(struct kafka_out *out, enum kafka_migration_phase phase)
{
    kafka_put32(out, KAFKA_RECORD_MIGRATION);
    kafka_put32(out, 0);
    kafka_put32(out, (int32_t)phase);
}

static bool is_recorded(const struct kafka_topic *topic, uint32_t config)
{
    return config < KAFKA_CONFIG_DIRTY_RATIO || (topic->own >> config & 1);
}

void kafka_record_topic(struct kafka_out *out, uint32_t number, const struct kafka_topic *topic)
{
    kafka_put32(out, KAFKA_RECORD_TOPIC);
    kafka_put32(out, (int32_t)number);
    kafka_put_bytes(out, topic->name, KAFKA_TOPIC_NAME);
    kafka_put32(out, (int32_t)topic->first);
    kafka_put32(out, (int32_t)topic->partitions);
    kafka_put32(out, (int32_t)topic->base);
    kafka_put32(out, (int32_t)topic->min_isr);
    kafka_put32(out, topic->unclean);
    kafka_put32(out, (int32_t)topic->own);
    for (uint32_t i = 0; i < KAFKA_TOPIC_CONFIGS; i++) {
        if (is_recorded(topic, i)) {
            kafka_put64(out, topic->configs[i]);
        }
    }
}

void kafka_record_partition(struct kafka_out *out, uint32_t number,
                            const struct kafka_partition_info *partition)
{
    kafka_put32(out, KAFKA_RECORD_PARTITION);
    kafka_put32(out, (int32_t)number);
    kafka_put32(out, (int32_t)partition->topic);
    kafka_put32(out, (int32_t)partition->replica_count);
    kafka_put_bytes(out, partition->replicas, KAFKA_REPLICAS_MAX);
    kafka_put32(out, partition->leader);
    kafka_put32(out, partition->leader_epoch);
    kafka_put32(out, partition->partition_epoch);
    kafka_put64(out, (int64_t)partition->isr);
    kafka_put64(out, (int64_t)partition->elr);
    kafka_put32(out, partition->last_known);
    kafka_put32(out, partition->recovering);
    kafka_put64(out, (int64_t)partition->adding);
    kafka_put64(out, (int64_t)partition->removing);
}

/* ---- Replay -------------------------------------------------------------------------------- */

/* True if the broker registers with this record. */
static bool apply_broker(struct kafka_image *image, int64_t offset, uint32_t broker,
                         struct node_in *in)
{
    struct kafka_broker_info info = {.epoch = kafka_take64(in)};
    const bool registers = info.epoch < 0;
    info.epoch = registers ? offset : info.epoch;
    info.incarnation = (uint64_t)kafka_take64(in);
    const int32_t flags = kafka_take32(in);
    info.fenced = flags & 1;
    info.leaving = flags & 2;
    info.rack = (uint32_t)kafka_take32(in);
    assert(broker < KAFKA_BROKERS_MAX);
    image->brokers[broker] = info;
    return registers;
}

static void apply_topic(struct kafka_image *image, struct sim_env *env, uint32_t number,
                        struct node_in *in)
{
    if (!KAFKA_GROW(env, image->topics, image->topic_capacity, number)) {
        return;
    }
    struct kafka_topic *topic = &image->topics[number];
    const uint8_t *name = node_take(in, KAFKA_TOPIC_NAME);
    if (name) {
        memcpy(topic->name, name, KAFKA_TOPIC_NAME);
    }
    topic->first = (uint32_t)kafka_take32(in);
    topic->partitions = (uint32_t)kafka_take32(in);
    topic->base = (uint32_t)kafka_take32(in);
    topic->min_isr = (uint32_t)kafka_take32(in);
    topic->unclean = kafka_take32(in) != 0;
    topic->own = (uint32_t)kafka_take32(in);
    for (uint32_t i = 0; i < KAFKA_TOPIC_CONFIGS; i++) {
        topic->configs[i] = is_recorded(topic, i) ? kafka_take64(in) : 0;
    }
    image->topic_count = number >= image->topic_count ? number + 1 : image->topic_count;
}

void kafka_partition_read(struct node_in *in, struct kafka_partition_info *p)
{
    p->topic = (uint32_t)kafka_take32(in);
    p->replica_count = (uint32_t)kafka_take32(in);
    const uint8_t *replicas = node_take(in, KAFKA_REPLICAS_MAX);
    if (replicas) {
        memcpy(p->replicas, replicas, KAFKA_REPLICAS_MAX);
    }
    p->leader = kafka_take32(in);
    p->leader_epoch = kafka_take32(in);
    p->partition_epoch = kafka_take32(in);
    p->isr = (kafka_set)kafka_take64(in);
    p->elr = (kafka_set)kafka_take64(in);
    p->last_known = kafka_take32(in);
    p->recovering = kafka_take32(in) != 0;
    p->adding = (kafka_set)kafka_take64(in);
    p->removing = (kafka_set)kafka_take64(in);
}

static void apply_partition(struct kafka_image *image, struct sim_env *env, uint32_t number,
                            struct node_in *in)
{
    if (!KAFKA_GROW(env, image->partitions, image->partition_capacity, number)) {
        return;
    }
    kafka_partition_read(in, &image->partitions[number]);
    image->partition_count = number >= image->partition_count ? number + 1 : image->partition_count;
}

struct kafka_change kafka_image_apply(struct kafka_image *image, struct sim_env *env,
                                      int64_t offset, const uint8_t *bytes, uint32_t size_bytes)
{
    struct node_in in = node_in(bytes, size_bytes);
    struct kafka_change change = {.record = (uint32_t)kafka_take32(&in)};
    change.number = (uint32_t)kafka_take32(&in);
    switch (change.record) {
    case KAFKA_RECORD_BROKER:
        change.registers = apply_broker(image, offset, change.number, &in);
        break;
    case KAFKA_RECORD_MIGRATION:
        image->migration = (uint32_t)kafka_take32(&in);
        break;
    case KAFKA_RECORD_TOPIC:
        apply_topic(image, env, change.number, &in);
        break;
    case KAFKA_RECORD_PARTITION:
        apply_partition(image, env, change.number, &in);
        break;
    default:
        break; /* No effect on the image. */
    }
    return change;
}

/* ---- Queries ------------------------------------------------------------------------------- */

const char *const kafka_own_topics[KAFKA_OWN_TOPICS] = {
    [KAFKA_OFFSETS_TOPIC] = "__consumer_offsets",
    [KAFKA_TRANSACTIONS_TOPIC] = "__transaction_state"};

const struct kafka_topic *kafka_next_named(const struct kafka_image *image, const char *name,
                                           const struct kafka_topic *after)
{
    for (uint32_t i = after ? (uint32_t)(after - image->topics) + 1 : 0; i < image->topic_count;
         i++) {
        const struct kafka_topic *topic = &image->topics[i];
        if (strncmp(topic->name, name, KAFKA_TOPIC_NAME) == 0 &&
            topic->first + topic->partitions <= image->partition_count) {
            return topic;
        }
    }
    return NULL;
}

uint32_t kafka_partitions_named(const struct kafka_image *image, const char *name)
{
    uint32_t count = 0;
    for (const struct kafka_topic *t = NULL; (t = kafka_next_named(image, name, t));) {
        count += t->partitions;
    }
    return count;
}

const struct kafka_topic *kafka_own_topic(const struct kafka_image *image, uint32_t which)
{
    return kafka_next_named(image, kafka_own_topics[which], NULL);
}

int32_t kafka_java_hash(const char *name)
{
    uint32_t hash = 0;
    while (*name) {
        hash = 31 * hash + (uint8_t)*name++;
    }
    return (int32_t)hash;
}

uint32_t kafka_home_of(const struct kafka_topic *topic, int32_t hash)
{
    const uint32_t size = hash == INT32_MIN ? 0 : (uint32_t)(hash < 0 ? -hash : hash);
    return topic->first + size % topic->partitions;
}

bool kafka_assign(struct kafka_assignment *assignment, int32_t broker)
{
    if (assignment->count == KAFKA_REPLICAS_MAX || (assignment->set & kafka_bit(broker))) {
        return false;
    }
    assignment->replicas[assignment->count++] = (int8_t)broker;
    assignment->set |= kafka_bit(broker);
    return true;
}

kafka_set kafka_partition_replicas(const struct kafka_partition_info *partition)
{
    kafka_set set = 0;
    for (uint32_t i = 0; i < partition->replica_count; i++) {
        set |= kafka_bit(partition->replicas[i]);
    }
    return set;
}

uint32_t kafka_effective_min_isr(const struct kafka_image *image,
                                 const struct kafka_partition_info *partition)
{
    const uint32_t wanted = image->topics[partition->topic].min_isr;
    return wanted < partition->replica_count ? wanted : partition->replica_count;
}

kafka_set kafka_active_brokers(const struct kafka_image *image)
{
    kafka_set active = 0;
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        const struct kafka_broker_info *b = &image->brokers[i];
        active |= b->epoch >= 0 && !b->fenced && !b->leaving ? UINT64_C(1) << i : 0;
    }
    return active;
}
