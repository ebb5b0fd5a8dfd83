#include "nodes/kafka/cluster/cluster.h"

static kafka_set live(const struct kafka_cluster *cluster)
{
    const kafka_set all = cluster->broker_count < KAFKA_BROKERS_MAX
                              ? (UINT64_C(1) << cluster->broker_count) - 1
                              : UINT64_MAX;
    return all & ~cluster->down & ~cluster->destroyed;
}

static uint32_t floor_of(const struct kafka_cluster *cluster, const struct kafka_partition_info *p)
{
    const uint32_t wanted = cluster->topics[p->topic].min_isr;
    return wanted < p->replica_count ? wanted : p->replica_count;
}

static void change(struct kafka_cluster *cluster, struct kafka_partition_info *p, kafka_set isr)
{
    const struct kafka_elect how = {
        .target = isr,
        .live = live(cluster),
        .election = cluster->topics[p->topic].unclean ? KAFKA_ELECT_UNCLEAN : KAFKA_ELECT_ANY,
        .min_isr = floor_of(cluster, p),
        .elr = true};
    (void)kafka_elect(p, &how);
}

void kafka_cluster_lose(struct kafka_cluster *cluster, kafka_set brokers, bool for_good)
{
    cluster->destroyed |= for_good ? brokers : 0;
    /* One after the other, as the controller fences them. */
    for (kafka_set left = brokers & ~cluster->down; left; left &= left - 1) {
        const kafka_set gone = left & ~(left - 1);
        cluster->down |= gone;
        for (uint32_t i = 0; i < cluster->partition_count; i++) {
            struct kafka_partition_info *p = &cluster->partitions[i].info;
            if (p->isr & gone) {
                change(cluster, p, p->isr & ~gone);
            }
        }
    }
}

void kafka_cluster_return(struct kafka_cluster *cluster, kafka_set brokers)
{
    cluster->down &= ~brokers | cluster->destroyed;
    for (uint32_t i = 0; i < cluster->partition_count; i++) {
        struct kafka_partition_info *p = &cluster->partitions[i].info;
        if (p->leader < 0) {
            change(cluster, p, p->isr);
        }
        if (p->leader >= 0) {
            change(cluster, p, p->isr | (kafka_partition_replicas(p) & live(cluster)));
        }
    }
}

enum kafka_service kafka_cluster_service(const struct kafka_cluster *cluster, uint32_t partition)
{
    const struct kafka_partition_info *p = &cluster->partitions[partition].info;
    if (p->leader >= 0) {
        return kafka_set_size(p->isr) < floor_of(cluster, p) ? KAFKA_REFUSES : KAFKA_SERVES;
    }
    return (p->isr | p->elr) & ~cluster->destroyed ? KAFKA_OFFLINE : KAFKA_DEAD;
}
