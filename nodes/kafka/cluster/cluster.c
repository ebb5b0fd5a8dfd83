/* Reads the output of Kafka's tools. A line of `kafka-topics.sh --describe` has fields "Name:
 * value" between tabs; versions differ in the order, in the blank after the colon and in fields
 * that are new. */
#include "nodes/kafka/cluster/cluster.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LINE_MAX_BYTES 65536

static bool fail(struct kafka_cluster *cluster, uint32_t line, const char *format, ...)
{
    char *at = cluster->problem;
    size_t room = sizeof cluster->problem;
    if (line > 0) {
        const int used = snprintf(at, room, "line %u: ", line);
        at += used;
        room -= (size_t)used;
    }
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(at, room, format, arguments);
    va_end(arguments);
    return false;
}

/* ---- Fields -------------------------------------------------------------------------------- */

struct field {
    const char *at; /* NULL: the line has no field of this name. */
    int length;
};

static struct field find(const char *line, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = line; (at = strstr(at, name)) != NULL; at += length) {
        if ((at == line || at[-1] == '\t' || at[-1] == ' ') && at[length] == ':') {
            at += length + 1;
            at += strspn(at, " ");
            const struct field field = {at, (int)strcspn(at, " \t\r")};
            /* If tabs have become blanks, an empty field is followed by the next name. */
            return field.length > 0 && at[field.length - 1] == ':' ? (struct field){at, 0} : field;
        }
    }
    return (struct field){NULL, 0};
}

/* A list of ids. */
static uint32_t read_ids(struct field field, int32_t ids[KAFKA_BROKERS_MAX])
{
    uint32_t count = 0;
    const char *at = field.at;
    while (at && at < field.at + field.length && count < KAFKA_BROKERS_MAX) {
        char *end;
        const long id = strtol(at, &end, 10);
        if (end == at || id < 0 || id > INT32_MAX) {
            return 0;
        }
        ids[count++] = (int32_t)id;
        at = *end == ',' ? end + 1 : end;
        if (*end != ',') {
            break;
        }
    }
    return count;
}

static struct field find_config(struct field configs, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = configs.at; at && at < configs.at + configs.length;) {
        const int size = (int)strcspn(at, ", \t\r");
        if (strncmp(at, name, length) == 0 && at[length] == '=') {
            return (struct field){at + length + 1, size - (int)length - 1};
        }
        at += size + 1;
    }
    return (struct field){NULL, 0};
}

/* ---- Tables -------------------------------------------------------------------------------- */

/* Room for one more element, which is all zero. */
static void *append(void *array, uint32_t *count, size_t element_bytes)
{
    char *old;
    memcpy(&old, array, sizeof old);
    if ((*count & (*count - 1)) == 0) { /* Full at 0, 1, 2, 4, 8 ... */
        old = realloc(old, (*count ? 2 * (size_t)*count : 1) * element_bytes);
        if (!old) {
            return NULL;
        }
        memcpy(array, &old, sizeof old);
    }
    return memset(old + (*count)++ * element_bytes, 0, element_bytes);
}

int32_t kafka_cluster_broker(const struct kafka_cluster *cluster, int32_t id)
{
    for (uint32_t i = 0; i < cluster->broker_count; i++) {
        if (cluster->brokers[i].id == id) {
            return (int32_t)i;
        }
    }
    return -1;
}

kafka_set kafka_cluster_rack(const struct kafka_cluster *cluster, const char *rack)
{
    kafka_set set = 0;
    for (uint32_t i = 0; i < cluster->broker_count; i++) {
        set |= strcmp(cluster->brokers[i].rack, rack) == 0 ? kafka_bit((int32_t)i) : 0;
    }
    return set;
}

/* In the order of ids. False: there are too many. */
static bool add_broker(struct kafka_cluster *cluster, int32_t id)
{
    uint32_t place = cluster->broker_count;
    if (kafka_cluster_broker(cluster, id) >= 0) {
        return true;
    }
    if (place == KAFKA_BROKERS_MAX) {
        return fail(cluster, 0, "there are more than %d brokers", KAFKA_BROKERS_MAX);
    }
    for (; place > 0 && cluster->brokers[place - 1].id > id; place--) {
        cluster->brokers[place] = cluster->brokers[place - 1];
    }
    cluster->brokers[place] = (struct kafka_cluster_broker){.id = id};
    cluster->broker_count++;
    return true;
}

static struct kafka_cluster_topic *topic_named(struct kafka_cluster *cluster, struct field name)
{
    /* Lines of a topic follow each other. */
    for (uint32_t i = cluster->topic_count; i-- > 0;) {
        struct kafka_cluster_topic *topic = &cluster->topics[i];
        if (strncmp(topic->name, name.at, (size_t)name.length) == 0 && !topic->name[name.length]) {
            return topic;
        }
    }
    struct kafka_cluster_topic *topic =
        name.length < KAFKA_TOPIC_NAME
            ? append(&cluster->topics, &cluster->topic_count, sizeof *topic)
            : NULL;
    if (topic) {
        memcpy(topic->name, name.at, (size_t)name.length);
        topic->min_isr = 1;
    }
    return topic;
}

/* ---- Lines --------------------------------------------------------------------------------- */

static bool read_topic(struct kafka_cluster *cluster, uint32_t line, const char *text,
                       struct kafka_cluster_topic *topic)
{
    const struct field configs = find(text, "Configs");
    const struct field min_isr = find_config(configs, "min.insync.replicas");
    const struct field unclean = find_config(configs, "unclean.leader.election.enable");
    topic->told = (uint32_t)strtoul(find(text, "PartitionCount").at, NULL, 10);
    if (min_isr.at) {
        topic->min_isr = (uint32_t)strtoul(min_isr.at, NULL, 10);
    }
    topic->unclean = unclean.at && strncmp(unclean.at, "true", 4) == 0;
    return topic->min_isr > 0 || fail(cluster, line, "min.insync.replicas is not a number above 0");
}

static kafka_set set_of(const struct kafka_cluster *cluster, struct field field)
{
    int32_t ids[KAFKA_BROKERS_MAX];
    kafka_set set = 0;
    for (uint32_t i = read_ids(field, ids); i-- > 0;) {
        set |= kafka_bit(kafka_cluster_broker(cluster, ids[i]));
    }
    return set;
}

static bool read_partition(struct kafka_cluster *cluster, uint32_t line, const char *text,
                           struct kafka_cluster_topic *topic)
{
    int32_t ids[KAFKA_BROKERS_MAX];
    const struct field isr = find(text, "Isr");
    const uint32_t count = read_ids(find(text, "Replicas"), ids);
    if (count == 0 || !isr.at) {
        return fail(cluster, line, "the partition has no %s; is the output cut off?",
                    count == 0 ? "Replicas" : "Isr");
    }
    if (count > KAFKA_REPLICAS_MAX) {
        return fail(cluster, line, "a partition has more than %d replicas", KAFKA_REPLICAS_MAX);
    }
    struct kafka_cluster_partition *p =
        append(&cluster->partitions, &cluster->partition_count, sizeof *p);
    if (!p) {
        return fail(cluster, 0, "there is no memory left");
    }
    p->number = (uint32_t)strtoul(find(text, "Partition").at, NULL, 10);
    p->info.topic = (uint32_t)(topic - cluster->topics);
    p->info.replica_count = count;
    for (uint32_t i = 0; i < count; i++) {
        p->info.replicas[i] = (int8_t)kafka_cluster_broker(cluster, ids[i]);
    }
    p->info.isr = set_of(cluster, isr);
    p->info.elr = set_of(cluster, find(text, "Elr"));
    p->info.last_known = -1;
    const struct field leader = find(text, "Leader");
    p->info.leader =
        leader.at && read_ids(leader, ids) == 1 ? kafka_cluster_broker(cluster, *ids) : -1;
    topic->found++;
    return true;
}

static bool read_line(struct kafka_cluster *cluster, uint32_t line, const char *text, bool brokers)
{
    const struct field name = find(text, "Topic");
    int32_t ids[KAFKA_BROKERS_MAX];
    if (!name.at) {
        return true; /* A warning of the tool. */
    }
    if (brokers) { /* The first time, only these. */
        for (uint32_t i = read_ids(find(text, "Replicas"), ids); i-- > 0;) {
            if (!add_broker(cluster, ids[i])) {
                return false;
            }
        }
        return true;
    }
    struct kafka_cluster_topic *topic = topic_named(cluster, name);
    if (!topic) {
        return fail(cluster, line, "the topic's name is too long");
    }
    if (find(text, "PartitionCount").at) {
        return read_topic(cluster, line, text, topic);
    }
    return find(text, "Partition").at
               ? read_partition(cluster, line, text, topic)
               : fail(cluster, line, "there is neither Partition nor PartitionCount");
}

typedef bool (*line_fn)(struct kafka_cluster *, uint32_t line, const char *text, bool flag);

static bool each_line(struct kafka_cluster *cluster, const char *text, line_fn read, bool flag)
{
    char *line = malloc(LINE_MAX_BYTES);
    bool good = line || fail(cluster, 0, "there is no memory left");
    for (uint32_t number = 1; good && *text; number++) {
        const size_t length = strcspn(text, "\n");
        if (length >= LINE_MAX_BYTES) {
            good = fail(cluster, number, "is longer than %d bytes", LINE_MAX_BYTES - 1);
            break;
        }
        memcpy(line, text, length);
        line[length] = '\0';
        good = read(cluster, number, line, flag);
        text += length + (text[length] == '\n');
    }
    free(line);
    return good;
}

/* ---- The whole ----------------------------------------------------------------------------- */

static bool is_whole(struct kafka_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->topic_count; i++) {
        const struct kafka_cluster_topic *topic = &cluster->topics[i];
        if (topic->told > 0 && topic->told != topic->found) {
            return fail(cluster, 0, "%s has %u partitions, and %u are listed; %s", topic->name,
                        topic->told, topic->found,
                        topic->found < topic->told ? "is the output cut off?"
                                                   : "is it there twice?");
        }
    }
    return cluster->partition_count > 0 ||
           fail(cluster, 0, "there is no partition in what `kafka-topics.sh --describe` printed");
}

bool kafka_cluster_read(struct kafka_cluster *cluster, const char *text)
{
    if (!each_line(cluster, text, read_line, true) || !each_line(cluster, text, read_line, false) ||
        !is_whole(cluster)) {
        return false;
    }
    /* A broker that is in sync in no partition is down. */
    cluster->down = cluster->broker_count < KAFKA_BROKERS_MAX
                        ? (UINT64_C(1) << cluster->broker_count) - 1
                        : UINT64_MAX;
    for (uint32_t i = 0; i < cluster->partition_count; i++) {
        const struct kafka_partition_info *p = &cluster->partitions[i].info;
        cluster->down &= ~(p->isr | kafka_bit(p->leader));
    }
    return true;
}

static bool read_rack(struct kafka_cluster *cluster, uint32_t line, const char *text, bool flag)
{
    char rack[KAFKA_RACK_MAX];
    int id;
    const int words = sscanf(text, " %d%*[ \t,:]%63s", &id, rack);
    if (text[strspn(text, " \t\r")] == '\0' || text[0] == '#') {
        return true;
    }
    if (words != 2) {
        return fail(cluster, line, "expected a broker's id and its rack, such as: 1 eu-west-1a");
    }
    const int32_t place = kafka_cluster_broker(cluster, id);
    if (place >= 0) { /* Unknown brokers have no partitions. */
        memcpy(cluster->brokers[place].rack, rack, sizeof rack);
    }
    return true;
}

bool kafka_cluster_read_racks(struct kafka_cluster *cluster, const char *text)
{
    return each_line(cluster, text, read_rack, false);
}

bool kafka_cluster_copy(struct kafka_cluster *copy, const struct kafka_cluster *cluster)
{
    const size_t partitions = cluster->partition_count * sizeof *cluster->partitions;
    const size_t topics = cluster->topic_count * sizeof *cluster->topics;
    *copy = *cluster;
    copy->partitions = malloc(partitions);
    copy->topics = malloc(topics);
    if (!copy->partitions || !copy->topics) {
        kafka_cluster_release(copy);
        return false;
    }
    memcpy(copy->partitions, cluster->partitions, partitions);
    memcpy(copy->topics, cluster->topics, topics);
    return true;
}

void kafka_cluster_release(struct kafka_cluster *cluster)
{
    free(cluster->partitions);
    free(cluster->topics);
    *cluster = (struct kafka_cluster){0};
}
