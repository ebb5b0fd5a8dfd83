/* What a reassignment copies, and how long that takes. The rehearsal moves only its own load, so
 * this is calculated, by the rules of Kafka's throttle:
 *
 * - A new replica copies its partition from the leader.
 * - `--throttle` gives each broker one limit for sending and one for receiving, which all its moved
 *   partitions share (ReassignPartitionsCommand.modifyInterBrokerThrottle).
 * - A leader counts what it sends of these partitions, also to followers that are in sync, but
 *   holds back only the others (KafkaApis.sizeOfThrottledPartitions,
 *   ReplicaManager.shouldLeaderThrottle).
 * - A follower counts what it receives for its new replicas (ReplicaFetcherThread).
 *
 * So the old records get what the new ones leave of a limit, and the slowest broker decides. */
#include "cli/kafka/plan/change.h"

#include <stdlib.h>

#include "sim/base/text.h"

struct direction { /* Of one broker. */
    uint64_t bytes;
    uint32_t throttled_streams; /* A stream is the new records of one partition. */
    uint32_t streams;
};

struct traffic {
    uint32_t stream_count;
    struct direction sent[KAFKA_BROKERS_MAX];
    struct direction received[KAFKA_BROKERS_MAX];
    kafka_set zones[KAFKA_BROKERS_MAX]; /* The brokers in the zone of each. */
};

static uint32_t zone_count(const struct traffic *t, kafka_set brokers)
{
    uint32_t count = 0;
    for (; brokers; count++) {
        brokers &= ~t->zones[__builtin_ctzll(brokers)];
    }
    return count;
}

/* Kafka's own topics begin with two underscores. */
static bool takes_load(const struct cluster *c, const struct kafka_partition_info *p)
{
    return strncmp(c->topics[p->topic].name, "__", 2) != 0;
}

static void add_writes(struct traffic *t, const struct cluster *c)
{
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct kafka_partition_info *p = &c->partitions[i].info;
        t->stream_count += takes_load(c, p);
        for (kafka_set left = p->leader >= 0 && takes_load(c, p) ? p->isr : 0; left;
             left &= left - 1) {
            t->received[__builtin_ctzll(left)].streams++;
            t->sent[p->leader].streams += __builtin_ctzll(left) != p->leader;
        }
    }
}

static void add_copies(struct change_cost *cost, struct traffic *t,
                       const struct kafka_partition_info *p, kafka_set added, uint64_t size_bytes,
                       bool loaded)
{
    struct direction *sent = &t->sent[p->leader];
    sent->throttled_streams +=
        loaded ? kafka_set_size((p->isr | added) & ~kafka_bit(p->leader)) : 0;
    for (; added; added &= added - 1) {
        const int broker = __builtin_ctzll(added);
        sent->bytes += size_bytes;
        sent->streams += loaded;
        t->received[broker].bytes += size_bytes;
        t->received[broker].streams += loaded;
        t->received[broker].throttled_streams += loaded;
        cost->gained_bytes[broker] += size_bytes;
        cost->bytes += size_bytes;
        cost->bytes_between_zones += t->zones[p->leader] & kafka_bit(broker) ? 0 : size_bytes;
        cost->replica_count++;
    }
}

static void consider(struct change_cost *cost, struct change_flow flow)
{
    if (flow.limit == 0 || flow.bytes == 0) {
        return;
    }
    const uint64_t duration_s =
        flow.busy < flow.limit ? (flow.bytes - 1) / (flow.limit - flow.busy) + 1 : UINT64_MAX;
    if (duration_s > cost->duration_s ||
        (duration_s == UINT64_MAX && flow.busy > cost->slowest.busy)) {
        cost->duration_s = duration_s;
        cost->slowest = flow;
    }
}

static void find_slowest(struct change_cost *cost, const struct traffic *t, const struct cluster *c,
                         uint64_t throttle, const struct runbook_load *load)
{
    const uint64_t written = load->rate * load->record_bytes;
    const uint32_t streams = t->stream_count ? t->stream_count : 1;
    for (uint32_t i = 0; i < 2 * c->broker_count; i++) {
        const int32_t broker = (int32_t)(i / 2);
        const bool sends = i % 2;
        const struct direction *d = sends ? &t->sent[broker] : &t->received[broker];
        consider(cost, (struct change_flow){broker, sends, true, d->bytes, throttle,
                                            sim_muldiv64(written, d->throttled_streams, streams)});
        consider(cost, (struct change_flow){broker, sends, false, d->bytes, load->bandwidth,
                                            sim_muldiv64(written, d->streams, streams)});
    }
}

void change_cost_init(struct change_cost *cost, const struct change *change,
                      const struct cluster *before, const struct cluster *after,
                      const struct runbook_load *load)
{
    struct traffic t = {0};
    *cost =
        (struct change_cost){.waiting = cluster_alloc(after->partition_count, sizeof(bool)),
                             .fewer_zones = cluster_alloc(after->partition_count, sizeof(bool)),
                             .fewer_replicas = cluster_alloc(after->partition_count, sizeof(bool))};
    for (uint32_t i = 0; i < after->broker_count; i++) {
        t.zones[i] = cluster_zone(after, after->brokers[i].zone) | kafka_bit((int32_t)i);
    }
    add_writes(&t, before);
    const bool has_quorum = !cluster_harm(before).no_quorum;
    for (uint32_t n = 0; n < change->move_count; n++) {
        const struct change_move *m = &change->moves[n];
        const struct kafka_partition_info *old = &before->partitions[m->partition].info;
        const struct kafka_partition_info *now = &after->partitions[m->partition].info;
        const kafka_set added = m->target.set & ~kafka_partition_replicas(old);
        const int64_t size = load->sizes ? load->sizes[m->partition] : -1;
        cost->waiting[m->partition] = (now->adding | now->removing) || !has_quorum;
        cost->fewer_zones[m->partition] =
            zone_count(&t, m->target.set) < zone_count(&t, change_target(old).set);
        cost->fewer_replicas[m->partition] = m->target.count < change_target(old).count;
        cost->leader_count += has_quorum && old->leader != now->leader;
        if (old->leader >= 0 && has_quorum) {
            add_copies(cost, &t, old, added & ~before->down,
                       size < 0 ? load->usual_bytes : (uint64_t)size, takes_load(before, old));
            cost->guesses_sizes |= size < 0 && added;
        }
    }
    find_slowest(cost, &t, after, change->throttle, load);
    cost->finishes =
        cost->duration_s < UINT64_MAX && !memchr(cost->waiting, true, after->partition_count);
}

void change_cost_release(struct change_cost *cost)
{
    free(cost->waiting);
    free(cost->fewer_zones);
    free(cost->fewer_replicas);
    *cost = (struct change_cost){0};
}

/* ---- Output -------------------------------------------------------------------------------- */

struct words {
    char text[40];
};

static struct words size_words(uint64_t bytes)
{
    static const char *const units[] = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    struct words words;
    double number = (double)bytes;
    size_t unit = 0;
    for (; number >= 999.5; unit++) {
        number /= 1000;
    }
    (void)snprintf(words.text, sizeof words.text, "%.3g %s", number, units[unit]);
    return words;
}

static struct words time_words(uint64_t seconds)
{
    struct words words;
    const unsigned long long minutes = (seconds + 30) / 60;
    if (seconds < 120) {
        (void)snprintf(words.text, sizeof words.text, "%u s", (unsigned)seconds);
    } else if (minutes < 120) {
        (void)snprintf(words.text, sizeof words.text, "%llu min", minutes);
    } else {
        (void)snprintf(words.text, sizeof words.text, "%llu h %llu min", minutes / 60,
                       minutes % 60);
    }
    return words;
}

static void print_duration(const struct change_cost *cost, const struct cluster *c)
{
    const struct change_flow *flow = &cost->slowest;
    const bool ends = cost->duration_s < UINT64_MAX;
    printf("    %s%s: broker %d %s %s, and new records take %s/s of its %s of %s/s\n",
           ends ? "takes about " : "may never finish",
           ends ? time_words(cost->duration_s).text : "", c->brokers[flow->broker].id,
           flow->sends ? "sends" : "receives", size_words(flow->bytes).text,
           size_words(flow->busy).text, flow->throttled ? "throttle" : "bandwidth",
           size_words(flow->limit).text);
    if (!ends) {
        printf("        the later steps assume that you raise that limit, and wait for the move\n");
    } else if (!flow->throttled) {
        printf("        the copy fills that broker's network, and so slows its clients; a throttle "
               "below the bandwidth avoids that\n");
    }
}

void change_cost_print(const struct change_cost *cost, const struct cluster *c, bool all)
{
    printf("    copies %u replica%s with %s", cost->replica_count, SIM_PLURAL(cost->replica_count),
           size_words(cost->bytes).text);
    if (cost->bytes_between_zones > 0) {
        printf(", %s of it between zones", size_words(cost->bytes_between_zones).text);
    }
    printf(", and changes the leader of %u partition%s\n", cost->leader_count,
           SIM_PLURAL(cost->leader_count));
    if (cost->bytes > 0) {
        print_duration(cost, c);
        const char *separator = "    needs free disk: ";
        for (uint32_t i = 0; i < c->broker_count; i++) {
            if (cost->gained_bytes[i] > 0) {
                printf("%s%s on broker %d", separator, size_words(cost->gained_bytes[i]).text,
                       c->brokers[i].id);
                separator = ", ";
            }
        }
        printf("\n");
    }
    cluster_print_names(c, "left in fewer zones than before", cost->fewer_zones, all);
    cluster_print_names(c, "left with fewer replicas than before", cost->fewer_replicas, all);
    cluster_print_names(c, "not finished, for lack of a leader, a replica or the controllers",
                        cost->waiting, all);
}

/* In the form that kafka-reassign-partitions.sh --execute reads. */
static cJSON *reassignment_json(const struct change *change, const struct cluster *c)
{
    cJSON *json = cJSON_CreateObject();
    cJSON_AddNumberToObject(json, "version", 1);
    cJSON *list = cJSON_AddArrayToObject(json, "partitions");
    for (uint32_t n = 0; n < change->move_count; n++) {
        const struct change_move *m = &change->moves[n];
        const struct cluster_partition *p = &c->partitions[m->partition];
        cJSON *item = cJSON_CreateObject();
        cJSON_AddItemToArray(list, item);
        cJSON_AddStringToObject(item, "topic", c->topics[p->info.topic].name);
        cJSON_AddNumberToObject(item, "partition", p->number);
        cJSON *ids = cJSON_AddArrayToObject(item, "replicas");
        for (uint32_t i = 0; i < m->target.count; i++) {
            cJSON_AddItemToArray(ids, cJSON_CreateNumber(c->brokers[m->target.replicas[i]].id));
        }
    }
    return json;
}

cJSON *change_cost_json(const struct change_cost *cost, const struct change *change,
                        const struct cluster *c)
{
    cJSON *json = cJSON_CreateObject();
    cJSON_AddNumberToObject(json, "replicas", cost->replica_count);
    cJSON_AddNumberToObject(json, "leader_changes", cost->leader_count);
    cJSON_AddNumberToObject(json, "bytes", (double)cost->bytes);
    cJSON_AddNumberToObject(json, "bytes_between_zones", (double)cost->bytes_between_zones);
    cJSON_AddItemToObject(json, "duration_s",
                          cost->finishes ? cJSON_CreateNumber((double)cost->duration_s)
                                         : cJSON_CreateNull());
    cluster_add_names(json, "unfinished", c, cost->waiting);
    cluster_add_names(json, "fewer_zones", c, cost->fewer_zones);
    cluster_add_names(json, "fewer_replicas", c, cost->fewer_replicas);
    cJSON_AddItemToObject(json, "reassignment", reassignment_json(change, c));
    return json;
}
