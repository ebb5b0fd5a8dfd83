#include "nodes/kafka/group/messages.h"

void kafka_put_keyed(struct kafka_out *out, const struct kafka_keyed *keyed)
{
    kafka_put32(out, keyed->number);
    kafka_put64(out, (int64_t)keyed->key);
    kafka_put32(out, keyed->hash);
    kafka_put64(out, keyed->id);
    kafka_put32(out, keyed->epoch);
}

struct kafka_keyed kafka_take_keyed(struct node_in *in)
{
    struct kafka_keyed keyed;
    keyed.number = kafka_take32(in);
    keyed.key = (uint64_t)kafka_take64(in);
    keyed.hash = kafka_take32(in);
    keyed.id = kafka_take64(in);
    keyed.epoch = kafka_take32(in);
    return keyed;
}

void kafka_put_topics(struct kafka_out *out, const struct kafka_topic_list *list)
{
    kafka_put32(out, (int32_t)list->count);
    for (uint32_t i = 0; i < list->count; i++) {
        kafka_put32(out, (int32_t)list->spans[i].first);
        kafka_put32(out, (int32_t)(list->spans[i].added_to << 16 | list->spans[i].count));
    }
}

struct kafka_topic_list kafka_take_topics(struct node_in *in)
{
    struct kafka_topic_list list = {.count = (uint32_t)kafka_take32(in)};
    uint64_t partitions = 0;
    for (uint32_t i = 0; i < list.count && i < KAFKA_CLIENT_TOPICS; i++) {
        list.spans[i].first = (uint32_t)kafka_take32(in);
        const uint32_t halves = (uint32_t)kafka_take32(in);
        list.spans[i].count = halves & 0xffff;
        list.spans[i].added_to = halves >> 16;
        partitions += list.spans[i].count;
    }
    in->bad = in->bad || list.count > KAFKA_CLIENT_TOPICS || partitions > KAFKA_GROUP_PARTITIONS;
    return in->bad ? (struct kafka_topic_list){0} : list;
}

void kafka_put_partitions(struct kafka_out *out, const struct kafka_partitions *set)
{
    int32_t count = KAFKA_PARTITION_WORDS;
    while (count > 0 && set->words[count - 1] == 0) {
        count--;
    }
    kafka_put32(out, count);
    for (int32_t i = 0; i < count; i++) {
        kafka_put64(out, (int64_t)set->words[i]);
    }
}

struct kafka_partitions kafka_take_partitions(struct node_in *in)
{
    struct kafka_partitions set = {{0}};
    const uint32_t count = (uint32_t)kafka_take32(in);
    in->bad = in->bad || count > KAFKA_PARTITION_WORDS;
    for (uint32_t i = 0; i < count && !in->bad; i++) {
        set.words[i] = (uint64_t)kafka_take64(in);
    }
    return set;
}

void kafka_put_subscription(struct kafka_out *out, const struct kafka_subscription *s)
{
    kafka_put32(out, (int32_t)s->session_ms);
    kafka_put32(out, (int32_t)s->rebalance_ms);
    kafka_put64(out, (int64_t)s->instance);
    kafka_put32(out, (int32_t)(s->supported << 8 | s->assignor));
    kafka_put_topics(out, &s->topics);
    kafka_put32(out, s->generation);
    kafka_put_partitions(out, &s->owned);
}

struct kafka_subscription kafka_take_subscription(struct node_in *in)
{
    struct kafka_subscription s;
    s.session_ms = (uint32_t)kafka_take32(in);
    s.rebalance_ms = (uint32_t)kafka_take32(in);
    s.instance = (uint64_t)kafka_take64(in);
    const uint32_t assignors = (uint32_t)kafka_take32(in);
    s.assignor = assignors & 0xff;
    s.supported = assignors >> 8;
    s.topics = kafka_take_topics(in);
    s.generation = kafka_take32(in);
    s.owned = kafka_take_partitions(in);
    return s;
}
