/* The active controller creates partitions, elects their leaders, and decides on changes of their
 * in-sync replicas. */
#include <stdio.h>

#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/metadata/topics.h"

static void write_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                            const struct kafka_partition_info *partition)
{
    uint8_t bytes[KAFKA_RECORD_BYTES];
    struct kafka_out record = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_record_partition(&record, number, partition);
    kafka_controller_write(c, env, &record);
}

static void write_topic(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                        const struct kafka_topic *topic)
{
    uint8_t bytes[KAFKA_RECORD_BYTES];
    struct kafka_out record = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_record_topic(&record, number, topic);
    kafka_controller_write(c, env, &record);
}

/* ---- Elections ----------------------------------------------------------------------------- */

/* Set the ISR of a partition, and elect a leader if it needs one. */
static void change(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                   kafka_set target, kafka_set lossy, enum kafka_election election)
{
    struct kafka_partition_info partition = c->image.partitions[number];
    const bool unclean = c->image.topics[partition.topic].unclean;
    const struct kafka_elect how = {
        .target = target,
        .live = kafka_active_brokers(&c->image),
        .lossy = lossy,
        .election = election == KAFKA_ELECT_ANY && unclean ? KAFKA_ELECT_UNCLEAN : election,
        .min_isr = kafka_effective_min_isr(&c->image, &partition),
        .elr = sim_setting(env, KAFKA_CONTROLLER_ELR) > 0};
    if (kafka_elect(&partition, &how)) {
        write_partition(c, env, number, &partition);
    }
}

void kafka_broker_gone(struct kafka_controller *c, struct sim_env *env, uint32_t broker, bool lossy)
{
    const kafka_set gone = kafka_bit((int32_t)broker);
    const kafka_set lost = lossy && sim_setting(env, KAFKA_CONTROLLER_ELR) > 0 ? gone : 0;
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        const struct kafka_partition_info *p = &c->image.partitions[i];
        if ((p->isr & gone) || (p->elr & lost)) {
            change(c, env, i, p->isr & ~gone, lost, KAFKA_ELECT_ANY);
        }
    }
}

void kafka_broker_back(struct kafka_controller *c, struct sim_env *env)
{
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        if (c->image.partitions[i].leader < 0) {
            change(c, env, i, c->image.partitions[i].isr, 0, KAFKA_ELECT_ANY);
        }
    }
}

void kafka_elect_all(struct kafka_controller *c, struct sim_env *env, enum kafka_election election)
{
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        const struct kafka_partition_info *p = &c->image.partitions[i];
        const bool wanted = election == KAFKA_ELECT_PREFERRED
                                ? p->leader >= 0 && p->leader != p->replicas[0]
                                : p->leader < 0 && c->image.topics[p->topic].unclean;
        if (wanted) {
            change(c, env, i, p->isr, 0, election);
        }
    }
}

/* ---- AlterPartition ------------------------------------------------------------------------ */

/* Is a member of the new ISR fenced, shutting down, or restarted since (KIP-841, KIP-903)? */
static bool has_ineligible(const struct kafka_controller *c, kafka_set isr, struct kafka_in *in)
{
    const kafka_set active = kafka_active_brokers(&c->image);
    bool ineligible = (isr & ~active) != 0;
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        if (isr & kafka_bit(i)) {
            const int64_t epoch = kafka_take64(in);
            ineligible = ineligible || (epoch != -1 && epoch != c->image.brokers[i].epoch);
        }
    }
    return ineligible;
}

static enum kafka_error alter(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                              const struct kafka_alter *alter)
{
    if (number >= c->image.partition_count) {
        return KAFKA_UNKNOWN_TOPIC_OR_PARTITION;
    }
    const enum kafka_error error = kafka_alter_check(&c->image.partitions[number], alter);
    if (error != KAFKA_NONE) {
        return error;
    }
    if (c->image.partitions[number].recovering) {
        struct kafka_partition_info recovered = c->image.partitions[number];
        recovered.recovering = false;
        recovered.partition_epoch++;
        write_partition(c, env, number, &recovered);
    }
    change(c, env, number, alter->isr, 0, KAFKA_ELECT_ANY);
    return c->image.partitions[number].leader == (int32_t)alter->sender ? KAFKA_NONE
                                                                        : KAFKA_NEW_LEADER_ELECTED;
}

void kafka_partitions_altered(struct kafka_controller *c, struct sim_env *env,
                              const struct sim_event *event)
{
    uint8_t bytes[KAFKA_ANSWER_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const uint32_t sender = (uint32_t)kafka_take32(&in);
    const int64_t broker_epoch = kafka_take64(&in);
    if (in.bad || sender >= KAFKA_BROKERS_MAX) {
        return;
    }
    const bool stale = c->image.brokers[sender].epoch != broker_epoch;
    kafka_put32(&out, stale ? KAFKA_STALE_BROKER_EPOCH : KAFKA_NONE);
    while (!stale && kafka_left(&in) > 0) {
        const uint32_t number = (uint32_t)kafka_take32(&in);
        struct kafka_alter asked = {.sender = sender};
        asked.leader_epoch = kafka_take32(&in);
        asked.partition_epoch = kafka_take32(&in);
        asked.isr = (kafka_set)kafka_take64(&in);
        asked.ineligible = has_ineligible(c, asked.isr, &in);
        if (in.bad) {
            return;
        }
        kafka_put32(&out, (int32_t)number);
        kafka_put32(&out, alter(c, env, number, &asked));
        const bool known = number < c->image.partition_count;
        const struct kafka_partition_info *p = known ? &c->image.partitions[number] : NULL;
        kafka_put32(&out, known ? p->leader_epoch : -1);
        kafka_put32(&out, known ? p->partition_epoch : -1);
        kafka_put64(&out, known ? (int64_t)p->isr : 0);
    }
    kafka_controller_answer(c, env, event->from, KAFKA_ALTER_PARTITION_RESPONSE, &out);
}

/* ---- Leadership on request ----------------------------------------------------------------- */

void kafka_broker_leads(struct kafka_controller *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int32_t broker = kafka_take32(&in);
    const bool known = !in.bad && (uint32_t)broker < KAFKA_BROKERS_MAX;
    for (uint32_t i = 0; known && i < c->image.partition_count; i++) {
        struct kafka_partition_info p = c->image.partitions[i];
        if (p.leader != broker && (p.isr & kafka_active_brokers(&c->image) & kafka_bit(broker))) {
            p.leader = broker;
            p.last_known = -1;
            p.leader_epoch++;
            p.partition_epoch++;
            write_partition(c, env, i, &p);
        }
    }
}

/* ---- Settings of the cluster --------------------------------------------------------------- */

/* After a change of min.insync.replicas, replicas that were eligible before may lack records
 * acknowledged since. */
static void forget_eligible(struct kafka_controller *c, struct sim_env *env,
                            const struct kafka_topic *topic)
{
    for (uint32_t i = topic->first; i < topic->first + topic->partitions; i++) {
        struct kafka_partition_info p = c->image.partitions[i];
        if (p.elr) {
            p.elr = 0;
            p.partition_epoch++;
            write_partition(c, env, i, &p);
        }
    }
}

void kafka_configure_topics(struct kafka_controller *c, struct sim_env *env)
{
    const uint32_t min_isr = (uint32_t)sim_setting(env, KAFKA_CONTROLLER_MIN_ISR);
    const bool unclean = sim_setting(env, KAFKA_CONTROLLER_UNCLEAN) != 0;
    for (uint32_t i = 0; i < c->image.topic_count; i++) {
        const struct kafka_topic before = c->image.topics[i];
        struct kafka_topic topic = before;
        topic.min_isr = topic.own_min_isr ? topic.min_isr : min_isr;
        topic.unclean = topic.own_unclean ? topic.unclean : unclean;
        if (topic.min_isr == before.min_isr && topic.unclean == before.unclean) {
            continue;
        }
        write_topic(c, env, i, &topic);
        if (topic.min_isr != before.min_isr &&
            !kafka_has_bug(c->bugs, KAFKA_M64_ELR_SURVIVES_MIN_ISR)) {
            forget_eligible(c, env, &topic);
        }
    }
}

/* ---- Topics -------------------------------------------------------------------------------- */

/* The broker for a replica: round robin, starting with a different broker for each partition. */
static int8_t broker_in_turn(kafka_set brokers, uint32_t turn)
{
    turn %= kafka_set_size(brokers);
    while (turn-- > 0) {
        brokers &= brokers - 1;
    }
    return (int8_t)__builtin_ctzll(brokers);
}

static void create_partition(struct kafka_controller *c, struct sim_env *env, uint32_t topic,
                             uint32_t i, const struct kafka_topic_order *order, kafka_set brokers)
{
    const struct kafka_assignment *given = i < order->assigned ? &order->assignment[i] : NULL;
    struct kafka_partition_info p = {.topic = topic, .last_known = -1};
    p.replica_count = given ? given->count : order->replication_factor;
    for (uint32_t r = 0; r < p.replica_count; r++) {
        p.replicas[r] = given ? given->replicas[r] : broker_in_turn(brokers, i + r);
    }
    p.isr = kafka_partition_replicas(&p) & brokers;
    p.leader = p.replicas[0];
    write_partition(c, env, order->topic.first + i, &p);
}

static void create_topic(struct kafka_controller *c, struct sim_env *env,
                         const struct kafka_topic_order *order)
{
    const kafka_set brokers = kafka_active_brokers(&c->image);
    const uint32_t number = c->image.topic_count;
    struct kafka_topic_order placed = *order;
    placed.topic.first = c->image.partition_count;
    write_topic(c, env, number, &placed.topic);
    for (uint32_t i = 0; i < order->topic.partitions; i++) {
        create_partition(c, env, number, i, &placed, brokers);
    }
}

static bool exists(const struct kafka_controller *c, const char *name)
{
    for (uint32_t i = 0; i < c->image.topic_count; i++) {
        if (strcmp(c->image.topics[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Can it be created now? If not, the controller retries when more brokers register. */
static bool has_brokers(const struct kafka_topic_order *order, kafka_set brokers)
{
    for (uint32_t i = 0; i < order->assigned; i++) {
        for (uint32_t r = 0; r < order->assignment[i].count; r++) {
            if (!(brokers & kafka_bit(order->assignment[i].replicas[r]))) {
                return false;
            }
        }
    }
    return kafka_set_size(brokers) >= order->replication_factor;
}

/* Create an internal topic that a broker has requested. */
static void create_own_topic(struct kafka_controller *c, struct sim_env *env, uint32_t which)
{
    const bool offsets = which == KAFKA_OFFSETS_TOPIC;
    struct kafka_topic_order order = {
        .replication_factor = (uint32_t)sim_setting(
            env, offsets ? KAFKA_CONTROLLER_OFFSETS_REPLICATION : KAFKA_CONTROLLER_TXN_REPLICATION),
        .topic = {.partitions =
                      (uint32_t)sim_setting(env, offsets ? KAFKA_CONTROLLER_OFFSETS_PARTITIONS
                                                         : KAFKA_CONTROLLER_TXN_PARTITIONS),
                  .min_isr = (uint32_t)sim_setting(env, offsets ? KAFKA_CONTROLLER_MIN_ISR
                                                                : KAFKA_CONTROLLER_TXN_MIN_ISR),
                  .own_min_isr = !offsets,
                  .unclean = sim_setting(env, KAFKA_CONTROLLER_UNCLEAN) != 0}};
    (void)snprintf(order.topic.name, sizeof order.topic.name, "%s", kafka_own_topics[which]);
    if ((c->wanted_topics >> which & 1) && !exists(c, order.topic.name) &&
        has_brokers(&order, kafka_active_brokers(&c->image))) {
        create_topic(c, env, &order);
    }
}

void kafka_topic_wanted(struct kafka_controller *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const uint32_t which = (uint32_t)kafka_take32(&in);
    if (which < KAFKA_OWN_TOPICS && !(c->wanted_topics >> which & 1)) {
        c->wanted_topics |= 1u << which;
        sim_timer_set(env, c->timers + KAFKA_TIMER_TOPICS, SIM_S);
    }
}

void kafka_create_topics(struct kafka_controller *c, struct sim_env *env)
{
    const struct kafka_topic_defaults defaults = {
        .partitions = (uint32_t)sim_setting(env, KAFKA_CONTROLLER_PARTITIONS),
        .replication_factor = (uint32_t)sim_setting(env, KAFKA_CONTROLLER_REPLICATION),
        .min_isr = (uint32_t)sim_setting(env, KAFKA_CONTROLLER_MIN_ISR),
        .unclean = sim_setting(env, KAFKA_CONTROLLER_UNCLEAN) != 0};
    const char *text = sim_setting_text(env, KAFKA_CONTROLLER_TOPICS);
    const char *error;
    struct kafka_topic_order order;
    while (kafka_topic_next(&text, &defaults, &order, &error)) {
        if (!exists(c, order.topic.name) && has_brokers(&order, kafka_active_brokers(&c->image))) {
            create_topic(c, env, &order);
        }
    }
    if (error) {
        sim_fail(env, "topics: %s", error);
    }
    for (uint32_t i = 0; i < KAFKA_OWN_TOPICS; i++) {
        create_own_topic(c, env, i);
    }
}
