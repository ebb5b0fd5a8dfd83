/* The partition of a record: by the hash of its key, or else the one that the producer sticks to.
 */
#include "nodes/kafka/client/producer_internal.h"

enum partitioner {
    CONSISTENT_RANDOM,
    MURMUR2_RANDOM,
    FNV1A_RANDOM,
    CONSISTENT,
    MURMUR2,
    FNV1A,
    RANDOM
};
const char *const kafka_partitioners[] = {
    "consistent_random", "murmur2_random", "fnv1a_random", "consistent",
    "murmur2",           "fnv1a",          "random",       NULL};

/* ---- With a key ---------------------------------------------------------------------------- */

/* Kafka's hash of keys, with its own seed. */
static int32_t kafka_murmur2(const uint8_t *bytes, uint32_t size)
{
    const uint32_t m = 0x5bd1e995;
    uint32_t h = 0x9747b28c ^ size;
    uint32_t i = 0;
    for (; size - i >= 4; i += 4) {
        uint32_t k = sim_get32(bytes + i) * m;
        k = (k ^ k >> 24) * m;
        h = h * m ^ k;
    }
    if (i < size) {
        uint32_t tail = 0;
        for (uint32_t j = i; j < size; j++) {
            tail |= (uint32_t)bytes[j] << 8 * (j - i);
        }
        h = (h ^ tail) * m;
    }
    h = (h ^ h >> 13) * m;
    return (int32_t)(h ^ h >> 15);
}

static uint32_t crc32_of(const uint8_t *bytes, uint32_t size)
{
    uint32_t crc = UINT32_MAX;
    for (uint32_t bit = 0; bit < 8 * size; bit++) {
        crc = crc >> 1 ^ ((crc ^ (uint32_t)bytes[bit / 8] >> bit % 8) & 1 ? 0xedb88320 : 0);
    }
    return ~crc;
}

/* The magnitude of the hash as a signed number, as in Sarama. */
static uint32_t fnv1a_of(const uint8_t *bytes, uint32_t size)
{
    uint32_t h = 0x811c9dc5;
    for (uint32_t i = 0; i < size; i++) {
        h = (h ^ bytes[i]) * 0x01000193;
    }
    return h >> 31 ? 0 - h : h;
}

/* No key counts as an empty one. */
static uint32_t hash_of(enum partitioner partitioner, uint64_t key)
{
    uint8_t bytes[8];
    const uint32_t size = key == KAFKA_NO_KEY ? 0 : sizeof bytes;
    sim_put64(bytes, key);
    if (partitioner == CONSISTENT || partitioner == CONSISTENT_RANDOM) {
        return crc32_of(bytes, size);
    }
    if (partitioner == FNV1A || partitioner == FNV1A_RANDOM) {
        return fnv1a_of(bytes, size);
    }
    return (uint32_t)kafka_murmur2(bytes, size) & INT32_MAX;
}

/* ---- Without one --------------------------------------------------------------------------- */

static bool has_leader(const struct kafka_routes *routes, uint32_t topic, uint32_t partition)
{
    return routes->list[kafka_routes_index(routes, topic, partition)].leader >= 0;
}

/* The first partition after `last` that has a leader; `last` if there is none. */
static uint32_t next_available(const struct kafka_routes *routes, uint32_t topic, uint32_t last)
{
    const uint32_t count = routes->known[topic].partitions;
    for (uint32_t i = 0; i < count; i++) {
        if (has_leader(routes, topic, (last + 1 + i) % count)) {
            return (last + 1 + i) % count;
        }
    }
    return last;
}

/* A random partition that has a leader, if any has one. */
static uint32_t any_available(const struct kafka_routes *routes, struct sim_env *env,
                              uint32_t topic)
{
    const uint32_t count = routes->known[topic].partitions;
    uint32_t chosen = (uint32_t)sim_random_between(env, 0, count - 1);
    if (has_leader(routes, topic, chosen)) {
        return chosen;
    }
    for (uint32_t i = 0, found = 0; i < count; i++) {
        if (has_leader(routes, topic, i) && sim_random_between(env, 0, found++) == 0) {
            chosen = i;
        }
    }
    return chosen;
}

static uint32_t queue_length(const struct kafka_lane *lane)
{
    uint32_t length = 0;
    for (const struct kafka_pending *b = lane->first; b; b = b->next) {
        length += b->request == 0;
    }
    return length;
}

/* A partition weighs one more than the batches by which its queue is shorter than the longest. */
static uint32_t any_short_queue(const struct kafka_producer *p, struct sim_env *env, uint32_t topic)
{
    const struct kafka_routes *routes = &p->routes;
    const uint32_t count = routes->known[topic].partitions;
    uint32_t longest = 0;
    for (uint32_t i = next_busy(p, 0); i < lane_count(p); i = next_busy(p, i + 1)) {
        uint32_t within = i;
        const struct kafka_span span =
            routes->topics.spans[kafka_topic_at(&routes->topics, &within)];
        if (kafka_span_topic(span) == routes->known[topic].id && routes->list[i].leader >= 0) {
            const uint32_t length = queue_length(&p->lanes[i]);
            longest = length > longest ? length : longest;
        }
    }
    uint64_t total = 0;
    uint32_t chosen = any_available(routes, env, topic);
    for (uint32_t i = 0; longest > 0 && i < count; i++) {
        if (has_leader(routes, topic, i)) {
            const uint32_t weight =
                longest + 1 - queue_length(&p->lanes[kafka_routes_index(routes, topic, i)]);
            total += weight;
            chosen = sim_random_between(env, 1, total) <= weight ? i : chosen;
        }
    }
    return chosen;
}

static const struct kafka_pending *last_batch(const struct kafka_producer *p, uint32_t topic)
{
    return p->lanes[kafka_routes_index(&p->routes, topic, p->sticky[topic].partition)].last;
}

static bool sticks(const struct kafka_producer *p, const struct sim_env *env, uint32_t topic,
                   uint32_t size_bytes)
{
    const struct kafka_sticky *s = &p->sticky[topic];
    if (is_librdkafka(p)) {
        return sim_monotonic_ns(env) < s->until_ns && has_leader(&p->routes, topic, s->partition);
    }
    if (has_rule(p, KAFKA_RULE_UNIFORM_STICKY)) {
        /* It moves on once the open batch has left or is full, or after twice the bytes. */
        const int64_t limit = setting(p, env, KAFKA_PRODUCER_BATCH_SIZE);
        return s->size_bytes == 0 || s->size_bytes < limit ||
               (s->size_bytes < 2 * limit &&
                kafka_producer_takes_more(p, env, last_batch(p, topic), size_bytes));
    }
    return s->size_bytes == 0 ||
           (has_rule(p, KAFKA_RULE_STICKY_PARTITIONER) &&
            kafka_producer_takes_more(p, env, last_batch(p, topic), size_bytes));
}

static SIM_RARE void move_on(struct kafka_producer *p, struct sim_env *env, uint32_t topic)
{
    struct kafka_sticky *s = &p->sticky[topic];
    if (s->chosen && !has_rule(p, KAFKA_RULE_STICKY_PARTITIONER)) {
        s->partition = next_available(&p->routes, topic, s->partition);
    } else if (!is_librdkafka(p) && has_rule(p, KAFKA_RULE_UNIFORM_STICKY) &&
               more_setting(p, env, KAFKA_PRODUCER_ADAPTIVE)) {
        s->partition = any_short_queue(p, env, topic);
    } else {
        s->partition = any_available(&p->routes, env, topic);
    }
    s->chosen = true;
    s->size_bytes = 0;
    s->until_ns = sim_monotonic_ns(env) + kafka_ms(env, p->more + KAFKA_PRODUCER_STICKY_TIME);
}

void kafka_producer_stick(struct kafka_producer *p, uint32_t topic,
                          const struct kafka_pending *batch, uint32_t size_bytes)
{
    enum { RECORD_BYTES = 9, HEADER_BYTES = 61 }; /* Around a small value; of a batch. */
    p->sticky[topic].size_bytes +=
        size_bytes + RECORD_BYTES + (batch->count == 1 ? HEADER_BYTES : 0);
}

uint32_t kafka_producer_partition(struct kafka_producer *p, struct sim_env *env, uint32_t topic,
                                  uint64_t key, uint32_t size_bytes)
{
    const enum partitioner partitioner =
        is_librdkafka(p) ? (enum partitioner)more_setting(p, env, KAFKA_PRODUCER_PARTITIONER)
                         : MURMUR2_RANDOM;
    uint32_t partition;
    if (key == KAFKA_NO_KEY && (partitioner < CONSISTENT || partitioner == RANDOM)) {
        if (!p->sticky[topic].chosen || !sticks(p, env, topic, size_bytes)) {
            move_on(p, env, topic);
        }
        partition = p->sticky[topic].partition;
    } else if (partitioner == RANDOM) {
        partition = any_available(&p->routes, env, topic);
    } else {
        partition = hash_of(partitioner, key) % p->routes.known[topic].partitions;
    }
    return kafka_routes_index(&p->routes, topic, partition);
}
