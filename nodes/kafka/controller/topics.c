/* The active controller makes the topics what the setting "topics" says: it creates the missing
 * ones, and alters the others. Doing so again, as after a failover, changes nothing. */
#include <stdio.h>

#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/metadata/placement.h"
#include "nodes/kafka/metadata/topics.h"

static void write_topic(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                        const struct kafka_topic *topic)
{
    struct kafka_out record = KAFKA_OUT(KAFKA_RECORD_BYTES);
    kafka_record_topic(&record, number, topic);
    kafka_controller_write(c, env, &record);
}

/* ---- Configs ------------------------------------------------------------------------------- */

static void inherit(struct kafka_topic *topic, const struct sim_env *env)
{
    const int64_t min_isr =
        kafka_topic_get(topic, KAFKA_CONFIG_MIN_ISR, sim_setting(env, KAFKA_CONTROLLER_MIN_ISR));
    topic->min_isr = min_isr < INT32_MAX ? (uint32_t)min_isr : INT32_MAX;
    topic->unclean =
        kafka_topic_get(topic, KAFKA_CONFIG_UNCLEAN, sim_setting(env, KAFKA_CONTROLLER_UNCLEAN));
}

/* After a change of min.insync.replicas, replicas that were eligible before may lack records
 * acknowledged since. */
static void forget_eligible(struct kafka_controller *c, struct sim_env *env,
                            const struct kafka_topic *topic)
{
    for (uint32_t i = topic->first;
         i < topic->first + topic->partitions && i < c->image.partition_count; i++) {
        struct kafka_partition_info p = c->image.partitions[i];
        if (p.elr) {
            p.elr = 0;
            p.partition_epoch++;
            kafka_write_partition(c, env, i, &p);
        }
    }
}

/* Give a topic the own configs of `changes`, and the current defaults. */
static void configure(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                      const struct kafka_topic *changes)
{
    const struct kafka_topic before = c->image.topics[number];
    struct kafka_topic topic = before;
    for (uint32_t i = 0; i < KAFKA_TOPIC_CONFIGS; i++) {
        if (changes->own >> i & 1) {
            kafka_topic_set(&topic, i, changes->configs[i]);
        }
    }
    if (kafka_has_bug(c->bugs, KAFKA_M42D_OVERRIDES_DROPPED)) {
        topic.own = changes->own;
    }
    inherit(&topic, env);
    if (topic.min_isr != before.min_isr &&
        !kafka_has_bug(c->bugs, KAFKA_M64_ELR_SURVIVES_MIN_ISR)) {
        forget_eligible(c, env, &topic);
    }
    if (topic.min_isr != before.min_isr || topic.unclean != before.unclean ||
        topic.own != before.own ||
        memcmp(topic.configs, before.configs, sizeof topic.configs) != 0) {
        write_topic(c, env, number, &topic);
    }
}

/* ---- Topics -------------------------------------------------------------------------------- */

/* The topic's number; topic_count if it does not exist. */
static uint32_t find_topic(const struct kafka_image *image, const char *name)
{
    uint32_t i = 0;
    while (i < image->topic_count && strcmp(image->topics[i].name, name) != 0) {
        i++;
    }
    return i;
}

/* The number of topics that have all their partitions. The last one lacks some if its controller
 * failed while creating it. */
static uint32_t complete_topics(const struct kafka_image *image)
{
    const struct kafka_topic *last =
        image->topic_count ? &image->topics[image->topic_count - 1] : NULL;
    return image->topic_count - (last && last->first + last->partitions > image->partition_count);
}

/* An imported cluster begins with the ISRs and ELRs that the real one had. The first replica in the
 * ISR leads. */
static void leave_out_lagging(const struct sim_env *env, struct kafka_partition_info *p,
                              const char *topic, uint32_t index)
{
    const kafka_set isr = p->isr & ~kafka_lagging_replicas(env, topic, index, p->isr, "");
    if (isr && sim_setting(env, KAFKA_CONTROLLER_ELR) > 0) {
        p->elr = kafka_lagging_replicas(env, topic, index, p->isr, KAFKA_ELIGIBLE_MARK);
    }
    p->isr = isr ? isr : p->isr;
    for (uint32_t i = 1; !(p->isr & kafka_bit(p->leader)); i++) {
        p->leader = p->replicas[i];
    }
}

/* KRaft also places replicas on fenced brokers. A topic waits for one that is still starting,
 * so that a scenario begins with the leaders that it names. */
static kafka_set placeable_fenced(const struct kafka_controller *c)
{
    kafka_set fenced = 0;
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        fenced |= c->image.brokers[i].epoch >= 0 && c->image.brokers[i].fenced ? kafka_bit(i) : 0;
    }
    kafka_set used = c->were_active;
    for (uint32_t i = 0; i < c->image.partition_count && (fenced & ~used); i++) {
        used |= kafka_partition_replicas(&c->image.partitions[i]);
    }
    return c->in_zookeeper ? 0 : fenced & used;
}

/* Each partition needs a broker for each replica, and an active one to lead. */
static bool has_brokers(const struct kafka_controller *c, const struct kafka_topic_order *order,
                        uint32_t replicas)
{
    const kafka_set active = kafka_active_brokers(&c->image);
    const kafka_set usable = active | c->placeable;
    const char *given = order->assignment;
    if (!given) {
        return active && kafka_set_size(usable) >= replicas;
    }
    for (struct kafka_assignment a; kafka_assignment_next(&given, &order->ids, &a);) {
        if (!(a.set & active)) {
            return false;
        }
    }
    return !(order->assigned & ~usable);
}

/* Create a topic or an extension, or complete it after a failover. */
static void create_topic(struct kafka_controller *c, struct sim_env *env,
                         const struct kafka_topic_order *order)
{
    const struct kafka_image *image = &c->image;
    const kafka_set active = kafka_active_brokers(image);
    const uint32_t number = complete_topics(image);
    const uint32_t replicas = order->replication_factor
                                  ? order->replication_factor
                                  : (uint32_t)sim_setting(env, KAFKA_CONTROLLER_REPLICATION);
    const char *given = order->assignment;
    if ((number < image->topic_count &&
         strcmp(image->topics[number].name, order->topic.name) != 0) ||
        !has_brokers(c, order, replicas)) {
        return;
    }
    struct kafka_topic topic = order->topic;
    topic.first =
        number < image->topic_count ? image->topics[number].first : image->partition_count;
    topic.partitions = topic.partitions ? topic.partitions
                                        : (uint32_t)sim_setting(env, KAFKA_CONTROLLER_PARTITIONS);
    inherit(&topic, env);
    write_topic(c, env, number, &topic);
    for (uint32_t i = 0; i < topic.partitions; i++) {
        struct kafka_assignment a;
        if (!given || !kafka_assignment_next(&given, &order->ids, &a)) {
            a = kafka_place(image, c->placeable, topic.base + i, replicas);
        }
        struct kafka_partition_info p = {.topic = number,
                                         .replica_count = a.count,
                                         .leader = a.replicas[0],
                                         .isr = a.set & active,
                                         .last_known = -1};
        memcpy(p.replicas, a.replicas, sizeof p.replicas);
        leave_out_lagging(env, &p, topic.name, topic.base + i);
        if (topic.first + i == image->partition_count) {
            kafka_write_partition(c, env, topic.first + i, &p);
        }
    }
}

/* The new partitions get `assignment`, or else as many replicas as partition 0. */
static void add_partitions(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                           struct kafka_topic_order order, const char *assignment)
{
    const struct kafka_partition_info *first = &c->image.partitions[c->image.topics[number].first];
    const uint32_t wanted = order.topic.partitions;
    order.replication_factor = first->replica_count - kafka_set_size(first->removing);
    order.assignment = assignment;
    order.topic = c->image.topics[number];
    order.topic.base = kafka_partitions_named(&c->image, order.topic.name);
    order.topic.partitions = wanted - order.topic.base;
    create_topic(c, env, &order);
    if (kafka_partitions_named(&c->image, order.topic.name) == wanted) {
        sim_log(env, "%.60s now has %u partitions", order.topic.name, (unsigned)wanted);
    }
}

static void alter_topic(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                        const struct kafka_topic_order *order)
{
    const char *name = order->topic.name;
    /* The assignment that a topic was created with must not undo later moves. */
    const char *given = order->alters ? order->assignment : NULL;
    struct kafka_assignment target;
    for (uint32_t n = number; n < complete_topics(&c->image); n++) {
        const struct kafka_topic part = c->image.topics[n];
        if (strcmp(part.name, name) != 0) {
            continue;
        }
        configure(c, env, n, &order->topic);
        for (uint32_t i = 0;
             given && i < part.partitions && kafka_assignment_next(&given, &order->ids, &target);
             i++) {
            kafka_move_partition(c, env, part.first + i, &target);
        }
    }
    if (order->topic.partitions > kafka_partitions_named(&c->image, name)) {
        add_partitions(c, env, number, *order, given);
    }
}

static void apply_orders(struct kafka_controller *c, struct sim_env *env, const char *text)
{
    struct kafka_topic_reader reader = {.text = text,
                                        .ids = sim_setting_text(env, KAFKA_IMPORTED_IDS)};
    struct kafka_topic_order order;
    while (kafka_topic_next(&reader, &order)) {
        const uint32_t number = find_topic(&c->image, order.topic.name);
        if (number < complete_topics(&c->image)) {
            alter_topic(c, env, number, &order);
        } else if (!order.alters) {
            create_topic(c, env, &order);
        }
    }
    if (reader.error[0]) {
        sim_fail(env, "topics: %s", reader.error);
    }
}

void kafka_configure_topics(struct kafka_controller *c, struct sim_env *env)
{
    for (uint32_t i = 0; i < c->image.topic_count; i++) {
        configure(c, env, i, &(struct kafka_topic){0});
    }
    if (c->image.topic_count > 0) { /* Else they wait for the brokers to register. */
        kafka_create_topics(c, env);
    }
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
                                                         : KAFKA_CONTROLLER_TXN_PARTITIONS)}};
    kafka_topic_set(&order.topic, KAFKA_CONFIG_COMPACT, true);
    if (!offsets) {
        kafka_topic_set(&order.topic, KAFKA_CONFIG_MIN_ISR,
                        sim_setting(env, KAFKA_CONTROLLER_TXN_MIN_ISR));
        kafka_topic_set(&order.topic, KAFKA_CONFIG_UNCLEAN, false);
    }
    (void)snprintf(order.topic.name, sizeof order.topic.name, "%s", kafka_own_topics[which]);
    if ((c->wanted_topics >> which & 1) && !kafka_own_topic(&c->image, which)) {
        create_topic(c, env, &order);
    }
}

void kafka_topic_wanted(struct kafka_controller *c, struct sim_env *env,
                        const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const uint32_t which = (uint32_t)kafka_take32(&in);
    if (which < KAFKA_OWN_TOPICS && !(c->wanted_topics >> which & 1)) {
        c->wanted_topics |= 1u << which;
        if (sim_monotonic_ns(env) >= c->topics_ns) {
            kafka_create_topics(c, env);
        }
    }
}

void kafka_create_topics_soon(struct kafka_controller *c, struct sim_env *env)
{
    c->topics_ns = sim_monotonic_ns(env) + SIM_S;
    sim_timer_set(env, c->timers + KAFKA_TIMER_TOPICS, SIM_S);
}

void kafka_create_topics(struct kafka_controller *c, struct sim_env *env)
{
    c->were_active |= kafka_active_brokers(&c->image);
    c->placeable = placeable_fenced(c);
    apply_orders(c, env, sim_setting_text(env, KAFKA_CONTROLLER_TOPICS));
    for (uint32_t i = 0; i < KAFKA_OWN_TOPICS; i++) {
        create_own_topic(c, env, i);
    }
}
