#include "nodes/kafka/zk/store.h"

#include <stdlib.h>

void kafka_zk_store_reset(struct kafka_zk_store *s, struct sim_env *env, struct zk_client *client,
                          int32_t epoch)
{
    kafka_image_release(&s->image, env);
    sim_release(env, s->stats);
    *s = (struct kafka_zk_store){.client = client,
                                 .epoch = epoch,
                                 .abandoned = s->abandoned + s->pending,
                                 .brokers_changed = true,
                                 .isrs_changed = true};
    kafka_image_init(&s->image);
}

static struct kafka_change cache(struct kafka_zk_store *s, struct sim_env *env,
                                 struct zk_bytes record, const struct zk_stat *stat)
{
    const struct kafka_change change = kafka_image_apply(&s->image, env, 0, record.at, record.size);
    if (change.record == KAFKA_RECORD_PARTITION &&
        KAFKA_GROW(env, s->stats, s->stat_capacity, change.number)) {
        s->stats[change.number] = *stat;
    }
    return change;
}

/* ---- Writes -------------------------------------------------------------------------------- */

static struct zk_out begin_write(const struct kafka_zk_store *s, struct sim_env *env)
{
    struct zk_out ops = {.env = env};
    zk_put_op(&ops, &(struct zk_op){.type = ZK_OP_CHECK,
                                    .path = KAFKA_ZK_EPOCH,
                                    .version = s->unfenced ? ZK_ANY_VERSION : s->epoch});
    return ops;
}

static void end_write(struct kafka_zk_store *s, struct zk_out *ops, uint32_t request,
                      uint32_t number)
{
    s->pending++;
    zk_client_multi(s->client, kafka_zk_pack(request, number, s->epoch), ops);
}

/* Add the write of a record to a multi. The cache assumes that it succeeds. */
static void put_record(struct kafka_zk_store *s, struct zk_out *ops,
                       const struct kafka_image *image, uint32_t type, uint32_t number)
{
    char path[ZK_PATH_BYTES];
    uint8_t bytes[KAFKA_RECORD_BYTES];
    const bool exists = number < kafka_zk_record_count(&s->image, type);
    const bool conditional = exists && type == KAFKA_RECORD_PARTITION && !s->unconditional;
    const struct zk_op op = {.type = exists ? ZK_OP_SET_DATA : ZK_OP_CREATE,
                             .path = kafka_zk_record_path(path, image, type, number),
                             .data = kafka_zk_record(bytes, image, type, number),
                             .version = conditional ? s->stats[number].version : ZK_ANY_VERSION};
    zk_put_op(ops, &op);
    (void)cache(s, ops->env, op.data, &(struct zk_stat){.mzxid = s->client->seen_zxid});
}

/* One multi creates a topic or an extension with all its partitions. */
static void create_topic(struct kafka_zk_store *s, struct sim_env *env,
                         const struct kafka_image *image, uint32_t number)
{
    const struct kafka_topic *topic = &image->topics[number];
    char path[ZK_PATH_BYTES];
    const struct zk_op create_path = {.type = ZK_OP_CREATE, .path = path};
    struct zk_out ops = begin_write(s, env);
    put_record(s, &ops, image, KAFKA_RECORD_TOPIC, number);
    if (topic->base == 0) {
        kafka_zk_path(path, KAFKA_ZK_TOPICS "/%s/partitions", topic->name);
        zk_put_op(&ops, &create_path);
    }
    for (uint32_t i = 0; i < topic->partitions; i++) {
        kafka_zk_path(path, KAFKA_ZK_TOPICS "/%s/partitions/%u", topic->name,
                      (unsigned)(topic->base + i));
        zk_put_op(&ops, &create_path);
        put_record(s, &ops, image, KAFKA_RECORD_PARTITION, topic->first + i);
    }
    end_write(s, &ops, KAFKA_ZK_WRITE_TOPIC, number);
}

static void write_changed(struct kafka_zk_store *s, struct sim_env *env,
                          const struct kafka_image *image, uint32_t type, uint32_t request)
{
    for (uint32_t i = 0; i < kafka_zk_record_count(&s->image, type); i++) {
        uint8_t bytes[KAFKA_RECORD_BYTES];
        const struct zk_bytes record = kafka_zk_record(bytes, image, type, i);
        if (record.size > 0 && !kafka_zk_has_record(&s->image, type, i, record)) {
            struct zk_out ops = begin_write(s, env);
            put_record(s, &ops, image, type, i);
            end_write(s, &ops, request, i);
        }
    }
}

void kafka_zk_store_write(struct kafka_zk_store *s, struct sim_env *env,
                          const struct kafka_image *image)
{
    s->conflict = false;
    memcpy(s->image.brokers, image->brokers, sizeof image->brokers);
    write_changed(s, env, image, KAFKA_RECORD_TOPIC, KAFKA_ZK_WRITE_TOPIC);
    write_changed(s, env, image, KAFKA_RECORD_PARTITION, KAFKA_ZK_WRITE_PARTITION);
    for (uint32_t i = s->image.topic_count; i < image->topic_count; i++) {
        if (image->topics[i].first + image->topics[i].partitions <= image->partition_count) {
            create_topic(s, env, image, i);
        }
    }
}

/* ---- Reads --------------------------------------------------------------------------------- */

static void get_data(struct kafka_zk_store *s, struct sim_env *env, uint32_t request,
                     uint32_t number, const char *path)
{
    s->pending++;
    zk_client_request(s->client, env, kafka_zk_pack(request, number, s->epoch),
                      &(struct zk_op){.type = ZK_OP_GET_DATA, .path = path});
}

static void get_children(struct kafka_zk_store *s, struct sim_env *env, uint32_t request,
                         const char *path, uint32_t flags)
{
    s->pending++;
    zk_client_request(s->client, env, kafka_zk_pack(request, 0, s->epoch),
                      &(struct zk_op){.type = ZK_OP_GET_CHILDREN, .path = path, .flags = flags});
}

static void read_partition(struct kafka_zk_store *s, struct sim_env *env, uint32_t number)
{
    char path[ZK_PATH_BYTES];
    if (number < s->image.partition_count) {
        get_data(s, env, KAFKA_ZK_READ_RECORD, 0,
                 kafka_zk_record_path(path, &s->image, KAFKA_RECORD_PARTITION, number));
    }
}

void kafka_zk_read_brokers(struct kafka_zk_store *s, struct sim_env *env)
{
    s->brokers_changed = false;
    memset(s->brokers, 0, sizeof s->brokers);
    get_children(s, env, KAFKA_ZK_LIST_BROKERS, KAFKA_ZK_BROKERS, ZK_WATCH);
}

void kafka_zk_read_topics(struct kafka_zk_store *s, struct sim_env *env)
{
    get_children(s, env, KAFKA_ZK_LIST_TOPICS, KAFKA_ZK_TOPICS, 0);
}

void kafka_zk_read_partitions(struct kafka_zk_store *s, struct sim_env *env, kafka_set brokers)
{
    for (uint32_t i = 0; brokers && i < s->image.partition_count; i++) {
        if (kafka_partition_replicas(&s->image.partitions[i]) & brokers) {
            read_partition(s, env, i);
        }
    }
}

void kafka_zk_read_isr_changes(struct kafka_zk_store *s, struct sim_env *env)
{
    s->isrs_changed = false;
    get_children(s, env, KAFKA_ZK_LIST_ISR_CHANGES, KAFKA_ZK_ISR_CHANGES, ZK_WATCH);
}

/* ---- Answers ------------------------------------------------------------------------------- */

static void child_listed(struct kafka_zk_store *s, struct sim_env *env, uint32_t request,
                         const char *name)
{
    char path[ZK_PATH_BYTES];
    if (request == KAFKA_ZK_LIST_BROKERS) {
        const uint32_t broker = (uint32_t)strtoul(name, NULL, 10) - 1;
        get_data(s, env, KAFKA_ZK_READ_BROKER, broker, kafka_zk_broker_path(path, broker));
    } else if (request == KAFKA_ZK_LIST_TOPICS) {
        get_data(s, env, KAFKA_ZK_READ_RECORD, 0, kafka_zk_path(path, KAFKA_ZK_TOPICS "/%s", name));
    } else {
        struct zk_out ops = begin_write(s, env);
        get_data(s, env, KAFKA_ZK_READ_ISR_CHANGE, 0,
                 kafka_zk_path(path, KAFKA_ZK_ISR_CHANGES "/%s", name));
        zk_put_op(&ops, &(struct zk_op){.type = ZK_OP_DELETE, .path = path});
        end_write(s, &ops, KAFKA_ZK_DELETE_ISR_CHANGE, 0);
    }
}

static void record_read(struct kafka_zk_store *s, struct sim_env *env, const struct zk_news *news)
{
    const struct kafka_change change = cache(s, env, news->data, &news->stat);
    if (change.record == KAFKA_RECORD_TOPIC && change.number < s->image.topic_count) {
        const struct kafka_topic *topic = &s->image.topics[change.number];
        char path[ZK_PATH_BYTES];
        for (uint32_t i = 0; i < topic->partitions; i++) {
            get_data(s, env, KAFKA_ZK_READ_RECORD, 0,
                     kafka_zk_state_path(path, topic, topic->first + i));
        }
    }
}

static void read_answered(struct kafka_zk_store *s, struct sim_env *env,
                          struct kafka_zk_token token, const struct zk_news *news)
{
    struct node_in in = zk_in(news->data);
    if (token.request == KAFKA_ZK_READ_RECORD) {
        record_read(s, env, news);
    } else if (token.request == KAFKA_ZK_READ_BROKER) {
        struct kafka_zk_registration *broker = &s->brokers[token.number];
        broker->czxid = news->stat.czxid;
        broker->node = node_take32(&in);
        broker->incarnation = node_take64(&in);
        broker->rack = node_take32(&in);
    } else if (token.request == KAFKA_ZK_READ_ISR_CHANGE) {
        while (zk_more(&in)) {
            read_partition(s, env, node_take32(&in));
        }
    } else {
        s->brokers_zxid =
            token.request == KAFKA_ZK_LIST_BROKERS ? news->stat.pzxid : s->brokers_zxid;
        while (zk_more(&in)) {
            child_listed(s, env, token.request, zk_take_text(&in));
        }
    }
}

static void write_answered(struct kafka_zk_store *s, struct sim_env *env,
                           struct kafka_zk_token token, const struct zk_news *news)
{
    if (news->error == ZK_OK) {
        if (token.request == KAFKA_ZK_WRITE_PARTITION) {
            s->stats[token.number] = news->stat;
        }
    } else if (news->failed_op == 0) {
        if (!s->deposed) {
            sim_log(env, "ZooKeeper rejects its write, because a newer controller exists");
        }
        s->deposed = true;
    } else if (token.request == KAFKA_ZK_WRITE_PARTITION) {
        s->conflict = true;
        read_partition(s, env, token.number);
    } else if (token.request == KAFKA_ZK_WRITE_TOPIC) {
        s->conflict = true;
        kafka_zk_read_topics(s, env);
    }
}

void kafka_zk_store_news(struct kafka_zk_store *s, struct sim_env *env, const struct zk_news *news)
{
    const struct kafka_zk_token token = kafka_zk_token(news);
    s->brokers_changed |=
        kafka_zk_fired(news, KAFKA_ZK_BROKERS) || news->kind == ZK_SESSION_EXPIRED;
    s->isrs_changed |= kafka_zk_fired(news, KAFKA_ZK_ISR_CHANGES);
    if (token.request < KAFKA_ZK_LIST_BROKERS) {
        return;
    }
    if (s->abandoned > 0) {
        s->abandoned--;
        if (token.request == KAFKA_ZK_WRITE_PARTITION && s->abandoned == 0) {
            sim_log(env, "ZooKeeper %s a write that it sent as the previous controller",
                    news->error ? "refuses" : "accepts");
        }
        return;
    }
    s->pending--;
    if (token.request >= KAFKA_ZK_DELETE_ISR_CHANGE) {
        write_answered(s, env, token, news);
    } else if (news->error == ZK_OK) {
        read_answered(s, env, token, news);
    }
}
