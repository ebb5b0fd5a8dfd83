/* `fallacy kafka what-if`: the loss of each broker, of each zone and of each pair of brokers. */
#include "cli/kafka/cluster/cluster.h"

#include <stdlib.h>

#include "sim/base/sort.h"
#include "sim/base/text.h"

#define PAIRS_SHOWN 10

struct loss {
    char name[SIM_NAME_MAX + 16];
    kafka_set brokers;
    struct cluster_harm harm; /* Of partitions that were better before. */
};

struct losses {
    struct loss *list;
    uint32_t count;
};

static bool falls_to(const struct cluster *before, const struct cluster *after, uint32_t partition,
                     enum cluster_service service)
{
    return cluster_service(after, partition) == service &&
           cluster_service(before, partition) < service;
}

enum { NO_LEADER, NO_WRITES, LOSING_RECORDS, HARMS };

static void mark(const struct cluster *before, const struct cluster *after, int harm, bool *marked)
{
    for (uint32_t i = 0; i < before->partition_count; i++) {
        marked[i] =
            harm == LOSING_RECORDS
                ? after->partitions[i].complete == 0
                : falls_to(before, after, i, harm == NO_LEADER ? CLUSTER_OFFLINE : CLUSTER_REFUSES);
    }
}

static struct loss *try_loss(const struct cluster *c, struct losses *losses, kafka_set brokers)
{
    struct loss *loss = cluster_append(&losses->list, &losses->count, sizeof *loss);
    struct cluster after = cluster_fork(c);
    loss->brokers = brokers;
    loss->harm = cluster_apply(&after, CLUSTER_LOSE, brokers);
    free(after.partitions);
    return loss;
}

/* A group needs its partition of __consumer_offsets to commit, and leaders to read from. */
static void print_groups(const struct cluster *before, const struct cluster *after)
{
    const struct cluster_topic *offsets =
        cluster_topic(after, kafka_own_topics[KAFKA_OFFSETS_TOPIC]);
    for (uint32_t g = 0; g < after->group_count; g++) {
        const char *name = after->groups[g].name;
        const struct cluster_topic *topic = &after->topics[after->groups[g].topic];
        uint32_t unread = 0;
        for (uint32_t i = 0; i < topic->count; i++) {
            unread += falls_to(before, after, topic->first + i, CLUSTER_OFFLINE);
        }
        if (unread > 0) {
            printf("    group %s cannot read %u of %u partitions of %s\n", name, unread,
                   topic->count, topic->name);
        }
        if (offsets) {
            const uint32_t home = kafka_home_of(
                &(struct kafka_topic){.first = offsets->first, .partitions = offsets->count},
                kafka_java_hash(name));
            if (cluster_service(after, home) > cluster_service(before, home)) {
                printf("    group %s cannot commit its offsets of %s\n", name, topic->name);
            }
        }
    }
}

static void print_loss(const struct cluster *c, const struct loss *loss, bool all)
{
    struct cluster after = cluster_fork(c);
    bool *marked = cluster_alloc(c->partition_count, sizeof *marked);
    (void)cluster_apply(&after, CLUSTER_LOSE, loss->brokers);
    printf("%-28s%10u %10u\n", loss->name, loss->harm.offline, loss->harm.refusing);
    static const char *const titles[HARMS] = {"no leader", "no writes",
                                              "records lost by an unclean election"};
    for (int harm = 0; harm < HARMS; harm++) {
        mark(c, &after, harm, marked);
        cluster_print_names(c, titles[harm], marked, all);
    }
    print_groups(c, &after);
    if (loss->harm.no_quorum) {
        puts(CLUSTER_NO_QUORUM);
    }
    free(marked);
    free(after.partitions);
}

static int worst_first(const void *left, const void *right)
{
    const struct loss *a = left;
    const struct loss *b = right;
    const int order = sim_compare(cluster_harm_rank(b->harm), cluster_harm_rank(a->harm));
    return order ? order : sim_compare(a->brokers, b->brokers);
}

/* Releases the losses. */
static void print_losses(const struct cluster *c, struct losses losses, const char *what,
                         uint32_t shown, bool all)
{
    uint32_t harmful = 0;
    if (losses.count == 0) {
        return;
    }
    qsort(losses.list, losses.count, sizeof *losses.list, worst_first);
    while (harmful < losses.count && cluster_harm_rank(losses.list[harmful].harm) > 0) {
        harmful++;
    }
    printf("\nLosing %s harms partitions in %u of %u cases.\n", what, harmful, losses.count);
    if (harmful > 0) {
        printf("%-28s%10s %10s\n", "if this is lost", "no leader", "no writes");
    }
    for (uint32_t i = 0; i < harmful && (all || i < shown); i++) {
        print_loss(c, &losses.list[i], all);
    }
    if (!all && harmful > shown) {
        printf("and %u more; --all shows them\n", harmful - shown);
    }
    free(losses.list);
}

/* Releases the losses. */
static void add_losses(cJSON *json, const char *key, const struct cluster *c, struct losses losses)
{
    cJSON *list = cJSON_AddArrayToObject(json, key);
    bool *marked = cluster_alloc(c->partition_count, sizeof *marked);
    for (uint32_t n = 0; n < losses.count; n++) {
        const struct loss *loss = &losses.list[n];
        struct cluster after = cluster_fork(c);
        cJSON *item = result_json_row(list);
        (void)cluster_apply(&after, CLUSTER_LOSE, loss->brokers);
        cJSON_AddStringToObject(item, "name", loss->name);
        cJSON *ids = cJSON_AddArrayToObject(item, "brokers");
        for (kafka_set left = loss->brokers; left; left &= left - 1) {
            cJSON_AddItemToArray(ids, cJSON_CreateNumber(c->brokers[__builtin_ctzll(left)].id));
        }
        static const char *const keys[HARMS] = {"no_leader", "no_writes", "losing_records"};
        for (int harm = 0; harm < HARMS; harm++) {
            mark(c, &after, harm, marked);
            cluster_add_names(item, keys[harm], c, marked);
        }
        cJSON_AddBoolToObject(item, "no_quorum", loss->harm.no_quorum);
        free(after.partitions);
    }
    free(marked);
    free(losses.list);
}

static void note_findings(struct cluster_findings *findings, struct losses losses)
{
    for (uint32_t i = 0; i < losses.count; i++) {
        const struct cluster_harm harm = losses.list[i].harm;
        findings->loss |= harm.lossy > 0;
        findings->outage |= harm.offline > 0 || harm.refusing > 0 || harm.no_quorum;
    }
}

void cluster_find_idle_losses(const struct cluster *c, struct gaps *gaps)
{
    const kafka_set idle[] = {c->down, cluster_unused(c)};
    for (size_t i = 0; i < 2; i++) {
        if (idle[i]) {
            gaps_add(gaps, GAP_NO_EFFECT, "the loss of broker%s %s, %s",
                     SIM_PLURAL(kafka_set_size(idle[i])), cluster_list_ids(c, idle[i], " ").text,
                     i == 0 ? "already down" : "on which no partition has a replica");
        }
    }
}

void cluster_what_if(const struct cluster *c, bool all, struct cluster_findings *findings)
{
    struct losses brokers = {0};
    struct losses zones = {0};
    struct losses pairs = {0};
    for (int32_t a = 0; a < (int32_t)c->broker_count; a++) {
        const kafka_set zone = cluster_zone(c, c->brokers[a].zone);
        struct loss *loss = try_loss(c, &brokers, kafka_bit(a));
        (void)snprintf(loss->name, sizeof loss->name, "broker %d", c->brokers[a].id);
        if (zone != cluster_all(c) && (zone & -zone) == kafka_bit(a)) {
            loss = try_loss(c, &zones, zone);
            (void)snprintf(loss->name, sizeof loss->name, "zone %s", c->brokers[a].zone);
        }
        for (int32_t b = a + 1; b < (int32_t)c->broker_count; b++) {
            loss = try_loss(c, &pairs, kafka_bit(a) | kafka_bit(b));
            (void)snprintf(loss->name, sizeof loss->name, "brokers %d and %d", c->brokers[a].id,
                           c->brokers[b].id);
        }
    }
    note_findings(findings, brokers);
    note_findings(findings, zones);
    if (findings->json) {
        add_losses(findings->json, "one_broker", c, brokers);
        add_losses(findings->json, "one_zone", c, zones);
        add_losses(findings->json, "two_brokers", c, pairs);
        return;
    }
    printf("A partition is harmed if it stays without a leader, refuses writes with acks=all, or "
           "loses records.\n"
           "A brief failover does not count. The tables count partitions.\n");
    print_losses(c, brokers, "one broker", KAFKA_BROKERS_MAX, all);
    print_losses(c, zones, "one zone", KAFKA_BROKERS_MAX, all);
    if (zones.count == 0) {
        printf("\nAll brokers are in one zone, or their racks were not imported. Losing it stops "
               "every partition.\n");
    }
    print_losses(c, pairs, "two brokers", PAIRS_SHOWN, all);
}
