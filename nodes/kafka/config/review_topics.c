/* Topics that Kafka would refuse to create, and clients of topics that nothing creates. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/config/keys.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/group/assignor.h"
#include "nodes/kafka/metadata/topics.h"

#include <stdlib.h>

struct cluster {
    const struct sim_plan *plan;
    const struct sim_plan_node *controller; /* It creates the topics; in ZooKeeper mode a broker. */
    const char *ids;                        /* Its imported.broker.ids. */
    unsigned broker_count;
};

static const char *ids_of(const struct sim_plan *plan, const struct sim_plan_node *server)
{
    const int64_t text = kafka_value(server, "imported.broker.ids");
    return text < 0 ? "" : plan->texts[text];
}

static struct cluster cluster_of(const struct sim_plan *plan, uint32_t brokers)
{
    const int64_t quorum = sim_group_node(plan, brokers)->settings[KAFKA_SET_CONTROLLERS].low;
    const struct sim_plan_node *controller =
        sim_group_node(plan, quorum < 0 ? brokers : (uint32_t)quorum);
    return (struct cluster){plan, controller, ids_of(plan, controller),
                            plan->groups[brokers].node_count};
}

uint32_t kafka_member_id(const struct sim_plan *plan, uint32_t group, uint32_t place)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const struct kafka_ids ids = kafka_ids_parse(ids_of(plan, node));
    const bool listed = node->kind == &kafka_broker_kind && ids.valid && place < KAFKA_BROKERS_MAX;
    return listed ? (uint32_t)ids.of[place] : place + 1;
}

/* The value of "topics": for step 0 the first one, for step i + 1 the one that fault i sets. */
static const char *topics_at(const struct cluster *c, uint32_t step)
{
    int64_t text = kafka_value(c->controller, "topics");
    if (step > 0) {
        const struct sim_fault *f = &c->plan->faults[step - 1];
        text =
            kafka_changes(c->plan, f, c->controller->group) && f->index == KAFKA_CONTROLLER_TOPICS
                ? f->value.low
                : -1;
    }
    return text < 0 ? "" : c->plan->texts[text];
}

/* The review's memo: a hash table of the places where a cluster first creates each topic. */
struct creations {
    const struct sim_plan_node *controller;
    bool has_error; /* The orders after it are unknown; that error is reported instead. */
    size_t count;
    const char *texts[];
};

/* The slot of a topic. If it is not empty, `order` is read from it. */
static const char **slot_of(const struct cluster *c, struct creations *table, const char *name,
                            struct kafka_topic_order *order)
{
    for (uint64_t i = sim_hash_bytes(name, strlen(name));; i++) {
        const char **slot = &table->texts[i % table->count];
        struct kafka_topic_reader reader = {.text = *slot ? *slot : "", .ids = c->ids};
        if (!kafka_topic_next(&reader, order) || strcmp(order->topic.name, name) == 0) {
            return slot;
        }
    }
}

static struct creations *list_creations(const struct cluster *c)
{
    size_t count = 1;
    for (uint32_t step = 0; step <= c->plan->fault_count; step++) {
        count += strlen(topics_at(c, step)) / 4; /* Twice as many as there can be orders. */
    }
    struct creations *table = calloc(1, sizeof *table + count * sizeof *table->texts);
    for (uint32_t step = 0; table && step <= c->plan->fault_count; step++) {
        struct kafka_topic_reader reader = {.text = topics_at(c, step), .ids = c->ids};
        struct kafka_topic_order order, first;
        table->controller = c->controller;
        table->count = count;
        for (const char *text = reader.text; kafka_topic_next(&reader, &order);
             text = reader.text) {
            const char **slot = slot_of(c, table, order.topic.name, &first);
            *slot = *slot || order.alters ? *slot : text;
        }
        table->has_error |= reader.error[0] != '\0';
    }
    return table;
}

/* The first order that creates a topic, with the defaults filled in; false if there is none. */
static bool find_creation(const struct cluster *c, const char *name,
                          struct kafka_topic_order *order, struct sim_review *review)
{
    struct creations *table = review->memo;
    if (!table || table->controller != c->controller) {
        free(table);
        review->memo = table = list_creations(c);
    }
    const bool found = table && (*slot_of(c, table, name, order) || table->has_error);
    if (found && order->topic.partitions == 0) {
        order->topic.partitions = (uint32_t)kafka_value(c->controller, "num.partitions");
    }
    return found;
}

static void review_replicas(const struct cluster *c, struct sim_review *review, const char *setting,
                            const char *what, int64_t replicas)
{
    if (replicas > c->broker_count || replicas > KAFKA_REPLICAS_MAX) {
        kafka_refuse(review, setting,
                     "INVALID_REPLICATION_FACTOR: %.100s asks for %d replicas, but the number of "
                     "brokers is %u (the model supports at most %d replicas)",
                     what, (int)replicas, c->broker_count, KAFKA_REPLICAS_MAX);
    }
}

/* Has an earlier fault given the topic more partitions? */
static bool is_shrunk(const struct cluster *c, const struct kafka_topic_order *order, uint32_t step)
{
    for (uint32_t i = 0; step > 0 && i < c->plan->fault_count; i++) {
        struct kafka_topic_reader reader = {.text = topics_at(c, i + 1), .ids = c->ids};
        struct kafka_topic_order other;
        while (c->plan->faults[i].at_ns < c->plan->faults[step - 1].at_ns &&
               kafka_topic_next(&reader, &other)) {
            if (strcmp(other.topic.name, order->topic.name) == 0 &&
                other.topic.partitions > order->topic.partitions) {
                return true;
            }
        }
    }
    return false;
}

static void review_order(const struct cluster *c, const struct kafka_topic_order *order,
                         uint32_t step, struct sim_review *review)
{
    const char *name = order->topic.name;
    struct kafka_topic_order first;
    if (c->broker_count < KAFKA_BROKERS_MAX && order->assigned >> c->broker_count) {
        kafka_refuse(review, "topics",
                     "INVALID_REPLICA_ASSIGNMENT: %.100s names broker %d; the ids are %d to %d",
                     name, order->ids.of[63 - __builtin_clzll(order->assigned)], order->ids.of[0],
                     order->ids.of[c->broker_count - 1]);
    } else if (order->uneven && !order->alters &&
               kafka_value(c->controller, "imported.broker.ids") < 0) {
        /* A running cluster, and so an imported one, can get there by reassignments. */
        kafka_refuse(review, "topics",
                     "INVALID_REPLICA_ASSIGNMENT: the partitions of %.100s have different numbers "
                     "of replicas",
                     name);
    } else if (!find_creation(c, name, &first, review)) {
        kafka_refuse(review, "topics",
                     "UNKNOWN_TOPIC_OR_PARTITION: %.100s is altered, but never created", name);
    } else if (order->topic.partitions &&
               (order->alters
                    ? order->topic.partitions < first.topic.partitions || is_shrunk(c, order, step)
                    : order->topic.partitions != first.topic.partitions)) {
        kafka_refuse(review, "topics",
                     "INVALID_PARTITIONS: only --alter changes the number of partitions of %.100s, "
                     "and it cannot lower it",
                     name);
    } else if (first.topic.partitions > KAFKA_PARTITIONS_MAX) {
        kafka_refuse(review, "num.partitions",
                     "INVALID_PARTITIONS: the model supports at most %d partitions",
                     KAFKA_PARTITIONS_MAX);
    } else if ((order->replication_factor &&
                order->replication_factor != first.replication_factor) ||
               (!order->alters && order->assigned && order->assigned != first.assigned)) {
        kafka_refuse(review, "topics",
                     "TOPIC_ALREADY_EXISTS: to change the replicas of %.100s, use --alter with "
                     "--replica-assignment",
                     name);
    } else if (!order->assignment && !order->alters) {
        review_replicas(c, review, "topics", name,
                        order->replication_factor
                            ? order->replication_factor
                            : kafka_value(c->controller, "default.replication.factor"));
    }
}

/* Counts the topics that the cluster begins with, and the internal ones. */
static void review_size(const struct cluster *c, struct sim_review *review)
{
    struct kafka_topic_reader reader = {.text = topics_at(c, 0), .ids = c->ids};
    int64_t count = kafka_value(c->controller, "offsets.topic.num.partitions") +
                    kafka_value(c->controller, "transaction.state.log.num.partitions");
    for (struct kafka_topic_order order; kafka_topic_next(&reader, &order);) {
        const int64_t partitions = order.topic.partitions
                                       ? order.topic.partitions
                                       : kafka_value(c->controller, "num.partitions");
        count += order.alters ? 0 : partitions;
    }
    if (count > KAFKA_PARTITIONS_MAX) {
        kafka_refuse(review, "topics",
                     "INVALID_PARTITIONS: the model supports at most %d partitions in a cluster, "
                     "including internal topics",
                     KAFKA_PARTITIONS_MAX);
    }
}

/* Configs that do less than their names say. `warned` has a bit for each warning given so far. */
static void warn_of_configs(const struct cluster *c, const struct kafka_topic_order *order,
                            uint32_t *warned, struct sim_review *review)
{
    const struct kafka_topic *topic = &order->topic;
    const struct sim_value *own = c->controller->settings;
    const bool old_kraft =
        c->controller->kind != &kafka_broker_kind &&
        !kafka_has_rule(kafka_rules(own[KAFKA_SET_VERSION].low), KAFKA_RULE_KRAFT_UNCLEAN_SETTING);
    const struct {
        bool applies;
        const char *setting;
        const char *message;
    } warnings[] = {
        {kafka_topic_get(topic, KAFKA_CONFIG_FLUSH_MS, own[KAFKA_SET_FLUSH_MS].low) <
                 KAFKA_UNLIMITED &&
             own[KAFKA_SET_FLUSH_SCHEDULER].low == KAFKA_UNLIMITED,
         "log.flush.scheduler.interval.ms",
         "without this setting Kafka checks flush.ms only once, 30 s after its start"},
        {old_kraft &&
             kafka_topic_get(topic, KAFKA_CONFIG_UNCLEAN, own[KAFKA_CONTROLLER_UNCLEAN].low),
         "unclean.leader.election.enable",
         "before Kafka 3.9, a KRaft controller ignores this setting"},
        {order->alters && kafka_topic_get(topic, KAFKA_CONFIG_COMPACT, false), "topics",
         "the model compacts only records whose producer has had metadata since the topic became "
         "compacted; Kafka also compacts older ones"},
    };
    for (uint32_t i = 0; i < sizeof warnings / sizeof *warnings; i++) {
        if (warnings[i].applies && !(*warned >> i & 1)) {
            *warned |= 1u << i;
            review->warn(review, warnings[i].setting, warnings[i].message);
        }
    }
}

/* From about this many partitions on, their names outweigh the rest of an idle fetch. */
static void warn_of_full_fetches(const struct sim_plan *plan, uint32_t brokers, uint64_t partitions,
                                 struct sim_review *review)
{
    enum { PARTITIONS_MIN = 100, FETCH_SESSIONS_SINCE = 101 /* KIP-227 */ };
    const struct sim_plan_node *nodes = sim_group_node(plan, brokers);
    bool spans_zones = false;
    for (uint32_t i = 0; i < plan->groups[brokers].node_count; i++) {
        spans_zones |= nodes[i].zone != nodes->zone;
    }
    if (spans_zones && partitions >= PARTITIONS_MIN &&
        kafka_release(nodes->settings[KAFKA_SET_VERSION].low) >= FETCH_SESSIONS_SINCE) {
        review->warn(review, "topics",
                     "the model has no fetch sessions, so with this many partitions the traffic "
                     "between zones, and its cost, are higher than in Kafka");
    }
}

static void other_config(void *context, const char *key)
{
    struct sim_review *review = context;
    review->other_key(review, "topics", key, kafka_topic_keys);
}

void kafka_review_topics(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    struct cluster c = {0};
    uint32_t brokers = 0;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        if (sim_group_node(plan, g)->kind == &kafka_broker_kind &&
            cluster_of(plan, g).controller == sim_group_node(plan, group)) {
            if (c.plan) {
                kafka_refuse(review, "topics",
                             "DUPLICATE_BROKER_REGISTRATION: two groups of brokers name these "
                             "controllers; use one group, with \"zones\" or \"start\"");
            }
            c = cluster_of(plan, g);
            brokers = g;
        }
    }
    if (!kafka_ids_parse(ids_of(plan, sim_group_node(plan, group))).valid) {
        kafka_refuse(review, "imported.broker.ids", "expected ascending numbers, such as 0 1 7");
    }
    if (c.broker_count > KAFKA_BROKERS_MAX) {
        kafka_refuse(review, "topics", "the model supports at most %d brokers in a cluster",
                     KAFKA_BROKERS_MAX);
    }
    if (!c.plan) {
        return;
    }
    review_size(&c, review);
    uint32_t warned = 0;
    uint64_t partitions = 0;
    for (uint32_t step = 0; step <= plan->fault_count; step++) {
        struct kafka_topic_reader reader = {.text = topics_at(&c, step),
                                            .ids = c.ids,
                                            .other_config = other_config,
                                            .context = review};
        struct kafka_topic_order order;
        while (kafka_topic_next(&reader, &order)) {
            review_order(&c, &order, step, review);
            warn_of_configs(&c, &order, &warned, review);
            partitions += order.alters ? 0 : order.topic.partitions;
        }
        if (reader.error[0]) {
            kafka_refuse(review, "topics", "%s%s", step ? "in an admin fault: " : "", reader.error);
        }
    }
    warn_of_full_fetches(plan, brokers, partitions, review);
}

static void review_topic_list(const struct cluster *c, const struct sim_plan_node *node,
                              uint32_t index, struct sim_review *review)
{
    const char *setting = node->kind->settings[index].name;
    const char *list = c->plan->texts[node->settings[index].low];
    const unsigned most = node->kind->settings[index].maximum > 0 ? KAFKA_CLIENT_TOPICS : 1;
    char name[KAFKA_TOPIC_NAME];
    uint32_t count = 0;
    uint32_t partitions = 0;
    for (; kafka_topic_listed(list, count, name); count++) {
        struct kafka_topic_order order = {0};
        if (!find_creation(c, name, &order, review)) {
            kafka_refuse(review, setting,
                         "UNKNOWN_TOPIC_OR_PARTITION: the cluster's setting \"topics\" does not "
                         "create %.100s",
                         name);
        } else if (kafka_topic_is_among(list, count, name)) {
            kafka_refuse(review, setting, "%.100s is named twice", name);
        } else if (kafka_value(node, "keys") == 0 &&
                   kafka_topic_get(&order.topic, KAFKA_CONFIG_COMPACT, false)) {
            kafka_refuse(
                review, "keys",
                "INVALID_RECORD: a compacted topic accepts only records with keys; set \"keys\"");
        }
        partitions += order.topic.partitions;
    }
    if (count == 0 || count > most) {
        kafka_refuse(review, setting, "expected at least one topic, and at most %u", most);
    } else if (partitions > KAFKA_GROUP_PARTITIONS && kafka_value(node, "group.id") >= 0 &&
               strcmp(setting, "output.topic") != 0) {
        kafka_refuse(review, setting,
                     "the model supports at most %d partitions in a group member's subscription",
                     KAFKA_GROUP_PARTITIONS);
    }
}

void kafka_review_client_topics(const struct sim_plan *plan, uint32_t group,
                                struct sim_review *review)
{
    static const char *const internal[][2] = {
        {"group.id", "offsets.topic.replication.factor"},
        {"transactional.id", "transaction.state.log.replication.factor"}};
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const int64_t brokers = kafka_value(node, "bootstrap.servers");
    if (brokers < 0) {
        return;
    }
    if (sim_group_node(plan, (uint32_t)brokers)->kind != &kafka_broker_kind) {
        kafka_refuse(review, "bootstrap.servers", "expected a group of kind kafka_broker");
        return;
    }
    const struct cluster c = cluster_of(plan, (uint32_t)brokers);
    for (uint32_t i = 0; i < node->kind->setting_count; i++) { /* "topic" and "*.topic" */
        const char *name = node->kind->settings[i].name;
        const char *dot = strrchr(name, '.');
        if (strcmp(dot ? dot + 1 : name, "topic") == 0 && node->settings[i].low >= 0) {
            review_topic_list(&c, node, i, review);
        }
    }
    for (size_t i = 0; i < sizeof internal / sizeof *internal; i++) {
        if (kafka_value(node, internal[i][0]) >= 0) {
            review_replicas(&c, review, internal[i][0], internal[i][1],
                            kafka_value(c.controller, internal[i][1]));
        }
    }
}
