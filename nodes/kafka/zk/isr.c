/* Before Kafka 2.7 a leader changes the ISR itself: it writes the partition's znode, conditional on
 * the version that it knows, and tells the controller some seconds later. */
#include "nodes/kafka/zk/broker.h"

#define REPORT_CHECK_NS (2500 * SIM_MS)
#define REPORT_QUIET_NS (5 * SIM_S)      /* Changes are reported after so long without another, */
#define REPORT_DELAY_NS_MAX (60 * SIM_S) /* or so long after the last report. */

static void write_isr(struct kafka_broker *b, struct sim_env *env, const struct kafka_replica *r)
{
    char path[ZK_PATH_BYTES];
    struct kafka_out record = KAFKA_OUT(KAFKA_RECORD_BYTES);
    struct kafka_partition_info state = b->zk->partitions[r->partition].state;
    state.isr = r->pending_isr;
    state.partition_epoch = r->partition_epoch + 1;
    state.recovering = false;
    kafka_record_partition(&record, r->partition, &state);
    zk_client_request(&b->zk->client, env, kafka_zk_pack(KAFKA_ZK_WRITE_ISR, r->partition, 0),
                      &(struct zk_op){.type = ZK_OP_SET_DATA,
                                      .path = kafka_zk_record_path(
                                          path, &b->image, KAFKA_RECORD_PARTITION, r->partition),
                                      .data = {record.bytes, record.size},
                                      .version = b->zk->partitions[r->partition].version});
}

void kafka_zk_write_isrs(struct kafka_broker *b, struct sim_env *env)
{
    b->proposes = false;
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        const struct kafka_slot *slot = kafka_slot(b, i);
        if (slot && slot->replica.role == KAFKA_LEADER && slot->replica.pending &&
            !b->zk->partitions[i].proposed) {
            b->zk->partitions[i].proposed = true;
            write_isr(b, env, &slot->replica);
        }
    }
}

static void report_later(struct kafka_zk_broker *z, struct sim_env *env, uint32_t partition)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    z->partitions[partition].unreported = true;
    z->isr_changed_ns = now_ns;
    sim_timer_set(env, z->timers + KAFKA_ZK_TIMER_ISR_CHANGES,
                  REPORT_CHECK_NS - now_ns % REPORT_CHECK_NS);
}

void kafka_zk_report_isrs(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_zk_broker *z = b->zk;
    const uint64_t now_ns = sim_monotonic_ns(env);
    struct zk_out data = {.env = env};
    if (now_ns - z->isr_changed_ns < REPORT_QUIET_NS &&
        now_ns - z->isr_reported_ns < REPORT_DELAY_NS_MAX) {
        sim_timer_set(env, z->timers + KAFKA_ZK_TIMER_ISR_CHANGES, REPORT_CHECK_NS);
        return;
    }
    for (uint32_t i = 0; i < z->partition_capacity; i++) {
        if (z->partitions[i].unreported) {
            z->partitions[i].unreported = false;
            zk_put32(&data, i);
        }
    }
    z->isr_reported_ns = now_ns;
    zk_client_request(&z->client, env, KAFKA_ZK_IGNORED,
                      &(struct zk_op){.type = ZK_OP_CREATE,
                                      .path = KAFKA_ZK_ISR_CHANGES "/isr_change_",
                                      .data = zk_written(&data),
                                      .flags = ZK_SEQUENTIAL});
    zk_out_release(&data);
}

static void isr_written(struct kafka_broker *b, struct sim_env *env, struct kafka_replica *r,
                        int32_t version)
{
    const struct kafka_around around = kafka_around(b, env);
    struct kafka_zk_partition *known = &b->zk->partitions[r->partition];
    if (r->role == KAFKA_LEADER && known->proposed && version == known->version + 1) {
        struct kafka_partition_info state = b->image.partitions[r->partition];
        state.isr = r->pending_isr;
        kafka_narrate_change(&b->narrator, env, &b->image, r->partition, &state);
        known->version = version;
        known->proposed = false;
        kafka_isr_committed(r, &around, r->pending_isr, r->partition_epoch + 1);
        kafka_touch(b, env, r->partition);
    }
    report_later(b->zk, env, r->partition);
}

void kafka_zk_isr_news(struct kafka_broker *b, struct sim_env *env, const struct zk_news *news)
{
    const struct kafka_zk_token token = kafka_zk_token(news);
    char path[ZK_PATH_BYTES];
    if (token.request != KAFKA_ZK_WRITE_ISR && token.request != KAFKA_ZK_READ_ISR) {
        return;
    }
    struct kafka_replica *r = &kafka_slot(b, token.number)->replica;
    if (token.request == KAFKA_ZK_READ_ISR) {
        struct kafka_partition_info state;
        (void)kafka_zk_read_state(news->data, &state);
        if (news->error == ZK_OK && state.leader_epoch == r->leader_epoch) {
            kafka_zk_adopt(b, env, news->data, news->stat.version);
            report_later(b->zk, env, r->partition);
        } /* Else there is a new leader, and only the controller may say so. */
    } else if (news->error == ZK_OK) {
        isr_written(b, env, r, news->stat.version);
    } else if (!kafka_has_bug(b->bugs, KAFKA_M23_ZK_CACHED_VERSION)) {
        /* The other version may be from its own first attempt (KAFKA-1382). */
        zk_client_request(
            &b->zk->client, env, kafka_zk_pack(KAFKA_ZK_READ_ISR, r->partition, 0),
            &(struct zk_op){.type = ZK_OP_GET_DATA,
                            .path = kafka_zk_record_path(path, &b->image, KAFKA_RECORD_PARTITION,
                                                         r->partition)});
    }
}
