/* The node.properties of each real node. A setting is passed on only if it differs from the model's
 * default, so that Kafka uses its own defaults, and a wrong default shows. */
#include <inttypes.h>

#include "cli/kafka/verify/verify.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/metadata/topics.h"
#include "nodes/supervisor/machine.h"
#include "scenarios/src/write/write.h"

#define PORT 9092
#define FIRST_CONTROLLER_ID 1001
#define STAGGER_MS                                                                                 \
    200 /* Between the starts of consumers, so that both sides agree on their order. */

struct writer {
    const struct verify *v;
    const struct sim_plan *plan;
    const struct sim_plan_node *node;
    uint32_t number; /* Of the node, */
    uint32_t place;  /* and its place in its group. */
    FILE *out;
};

static void put_text(const struct writer *w, const char *text)
{
    for (; *text; text++) {
        if (*text == '\\' || *text == '\n' || *text == '\r' || *text == '{') {
            (void)fprintf(w->out, "\\u%04x", *text); /* "{" would begin a placeholder. */
        } else {
            (void)fputc(*text, w->out);
        }
    }
}

static void put_address(const struct writer *w, uint32_t node)
{
    char address[MACHINE_ADDRESS_BYTES];
    machine_address(node, address);
    (void)fprintf(w->out, "%s:%d", address, PORT);
}

static bool is_given(const struct writer *w, uint32_t setting)
{
    return w->node->settings[setting].low != sim_setting_standard(w->node, setting).low;
}

/* The Java client takes classes, and librdkafka the short names. */
static void put_assignors(const struct writer *w, const char *list)
{
    static const char *const classes[][2] = {{"range", "RangeAssignor"},
                                             {"roundrobin", "RoundRobinAssignor"},
                                             {"sticky", "StickyAssignor"},
                                             {"cooperative-sticky", "CooperativeStickyAssignor"}};
    const char *comma = "";
    for (list += strspn(list, ", "); *list; list += strspn(list, ", ")) {
        char word[96];
        const size_t length = strcspn(list, ", ");
        (void)snprintf(word, sizeof word, "%.*s", (int)length, list);
        const char *name = strrchr(word, '.') ? strrchr(word, '.') + 1 : word;
        for (size_t i = 0; i < sizeof classes / sizeof *classes; i++) {
            if (strcmp(name, classes[i][0]) == 0 || strcmp(name, classes[i][1]) == 0) {
                const bool java = !kafka_is_librdkafka(w->node);
                (void)fprintf(w->out, "%s%s%s", comma,
                              java ? "org.apache.kafka.clients.consumer." : "", classes[i][java]);
                comma = ",";
            }
        }
        list += length;
    }
}

static void put_setting(const struct writer *w, uint32_t index)
{
    const struct sim_setting *setting = &w->node->kind->settings[index];
    const struct sim_value value = w->node->settings[index];
    const bool shared = w->plan->groups[w->node->group].node_count > 1;
    if (strcmp(setting->name, "partition.assignment.strategy") == 0) {
        put_assignors(w, w->plan->texts[value.low]);
    } else if (setting->type == SIM_SETTING_TEXT) {
        put_text(w, value.low >= 0 ? w->plan->texts[value.low] : "");
    } else if (setting->type == SIM_SETTING_DURATION_RANGE) {
        (void)fprintf(w->out, "%" PRId64 " %" PRId64, value.low, value.high);
    } else {
        char text[128];
        scenario_write_setting(w->plan, setting, value, text, sizeof text);
        (void)fputs(text, w->out);
    }
    if ((shared && strcmp(setting->name, "transactional.id") == 0) ||
        strcmp(setting->name, "group.instance.id") == 0) {
        (void)fprintf(w->out, "-%u", w->place);
    }
    (void)fputc('\n', w->out);
}

/* Kafka's settings, and all of a client's own ones. */
static void put_settings(const struct writer *w, bool own)
{
    for (uint32_t i = 0; i < w->node->kind->setting_count; i++) {
        const char *name = w->node->kind->settings[i].name;
        const bool real = verify_is_real_setting(w->node, name);
        if (real ? is_given(w, i) : own && w->node->kind->settings[i].type != SIM_SETTING_GROUP) {
            (void)fprintf(w->out, "%s%s=", real ? "" : "fallacy.", name);
            put_setting(w, i);
        }
    }
}

static void put_rack(const struct writer *w, const char *name)
{
    if (kafka_value(w->node, name) >= 0) {
        (void)fprintf(w->out, "%s=%s\n", name, w->plan->zones[w->node->zone].name);
    }
}

/* In the order of their times. A change of the cluster's settings goes to every broker. */
static void put_orders(const struct writer *w, uint32_t count)
{
    for (uint64_t from_ns = 0, next_ns = 0; from_ns != SIM_NEVER; from_ns = next_ns) {
        next_ns = SIM_NEVER;
        for (uint32_t i = 0; i < w->plan->fault_count; i++) {
            const struct sim_fault *f = &w->plan->faults[i];
            char order[96];
            verify_order(w->plan, f, order, sizeof order);
            const bool own = strncmp(order, "set ", 4) == 0
                                 ? verify_role(w->node) == VERIFY_BROKER
                                 : sim_selection_may_hold(w->plan, &f->targets, w->number);
            if (order[0] && own && f->at_ns == from_ns) {
                (void)fprintf(w->out, "fallacy.order.%u=%" PRIu64 " %s\n", count++, f->at_ns,
                              order);
            }
            next_ns = f->at_ns > from_ns && f->at_ns < next_ns ? f->at_ns : next_ns;
        }
    }
}

/* ---- Servers -------------------------------------------------------------------------------- */

static void put_topic(const struct writer *w, const struct kafka_topic *topic)
{
    (void)fputs(topic->name, w->out);
    for (uint32_t i = 0; i < topic->partitions; i++) {
        const struct kafka_partition_info *p = &w->v->partitions[topic->first + i];
        for (uint32_t r = 0; r < p->replica_count; r++) {
            (void)fprintf(w->out, "%c%d", r > 0 ? ':' : i > 0 ? ',' : ' ', p->replicas[r] + 1);
        }
    }
    for (uint32_t i = 0; i < KAFKA_TOPIC_CONFIGS; i++) {
        if ((topic->own >> i & 1) && i != KAFKA_CONFIG_DIRTY_RATIO) { /* It needs compaction. */
            char config[96];
            kafka_topic_config_text(topic, i, config, sizeof config);
            (void)fprintf(w->out, " %s", config);
        }
    }
}

static void put_features(const struct writer *w)
{
    static const char *const features[] = {"transaction.version",
                                           "eligible.leader.replicas.version"};
    (void)fputs("fallacy.features=", w->out);
    for (size_t i = 0; i < sizeof features / sizeof *features; i++) {
        if (is_given(w, sim_setting_named(w->node->kind, features[i]))) {
            (void)fprintf(w->out, "%s=%" PRId64 " ", features[i],
                          kafka_value(w->node, features[i]));
        }
    }
    (void)fputc('\n', w->out);
}

static void put_server(const struct writer *w, bool is_broker)
{
    const struct sim_plan_group *voters = &w->plan->groups[w->v->controllers];
    (void)fprintf(w->out, "process.roles=%s\nnode.id=%u\ncontroller.listener.names=CONTROLLER\n",
                  is_broker ? "broker" : "controller",
                  w->place + (is_broker ? 1 : FIRST_CONTROLLER_ID));
    (void)fprintf(w->out, "listeners=%s://", is_broker ? "PLAINTEXT" : "CONTROLLER");
    put_address(w, w->number);
    (void)fputs("\ncontroller.quorum.voters=", w->out);
    for (uint32_t i = 0; i < voters->node_count; i++) {
        (void)fprintf(w->out, "%s%u@", i > 0 ? "," : "", FIRST_CONTROLLER_ID + i);
        put_address(w, voters->first_node + i);
    }
    /* The last three save memory and system calls, and change nothing that a client sees. */
    (void)fputs("\nauto.create.topics.enable=false\nlog.cleaner.dedupe.buffer.size=2097152\n"
                "log.index.interval.bytes=512\nlog.index.size.max.bytes=1048576\n",
                w->out);
    put_settings(w, false);
    put_features(w);
    (void)fprintf(w->out, "fallacy.end=%" PRIu64 "\nfallacy.jvm.start.time=%" PRId64 "\n",
                  w->plan->duration_ns, verify_drawn(w->v, "jvm.start.time").low);
    if (!is_broker) {
        return;
    }
    put_rack(w, "broker.rack");
    /* Each seed gives the heartbeats another phase. */
    const int64_t interval_ms = kafka_value(w->node, "broker.heartbeat.interval.ms");
    (void)fprintf(w->out, "fallacy.phase=%" PRIu64 " %" PRIu64 "\nfallacy.address=", SIM_S,
                  SIM_S + (uint64_t)(interval_ms < 2000 ? interval_ms : 2000) * SIM_MS);
    put_address(w, w->number);
    (void)fputc('\n', w->out);
    const bool creates = w->place == 0 && w->v->topic_count > 0;
    if (creates) {
        const struct sim_plan_group *group = &w->plan->groups[w->node->group];
        uint32_t present = 0;
        for (uint32_t i = 0; i < group->node_count; i++) {
            present += !w->plan->nodes[group->first_node + i].absent;
        }
        (void)fprintf(w->out,
                      "fallacy.order.0=0 create\nfallacy.brokers=%u\nfallacy.topics=", present);
        for (uint32_t i = 0; i < w->v->topic_count; i++) {
            put_topic(w, &w->v->topics[i]);
            (void)fputc(i + 1 < w->v->topic_count ? ';' : '\n', w->out);
        }
    }
    put_orders(w, creates);
}

/* ---- Clients -------------------------------------------------------------------------------- */

/* Consumers without a group.id share the partitions in turn. */
static void put_assigned(const struct writer *w)
{
    const char *list = w->plan->texts[kafka_value(w->node, "topic")];
    char name[KAFKA_TOPIC_NAME];
    (void)fputs("fallacy.assigned=", w->out);
    for (uint32_t t = 0; kafka_topic_listed(list, t, name); t++) {
        const struct kafka_topic *topic = verify_topic(w->v, name);
        for (uint32_t i = 0; topic && i < topic->partitions; i++) {
            if ((topic->first + i) % w->plan->groups[w->node->group].node_count == w->place) {
                (void)fprintf(w->out, "%s:%u ", name, i);
            }
        }
    }
    (void)fputc('\n', w->out);
}

static void put_client(const struct writer *w)
{
    const struct sim_plan_group *brokers = &w->plan->groups[w->v->brokers];
    (void)fprintf(w->out, "fallacy.node=%u\nclient.id=%s\nbootstrap.servers=", w->number,
                  w->node->name);
    for (uint32_t i = 0; i < brokers->node_count; i++) {
        (void)fputs(i > 0 ? "," : "", w->out);
        put_address(w, brokers->first_node + i);
    }
    (void)fputc('\n', w->out);
    put_settings(w, true);
    put_rack(w, "client.rack");
    put_orders(w, 0);
    if (verify_role(w->node) == VERIFY_CONSUMER) {
        put_assigned(w);
        (void)fprintf(w->out, "fallacy.stagger.ms=%u\n", w->place * STAGGER_MS);
        if (kafka_value(w->node, "enable.auto.commit") || kafka_value(w->node, "group.id") < 0) {
            (void)fputs("fallacy.manual_commit=\n", w->out);
        }
    }
}

char *verify_properties(const struct verify *v, uint32_t node)
{
    static const char *const roles[VERIFY_ROLES] = {"controller", "broker", "producer", "consumer"};
    const struct sim_plan_node *own = &v->plan->nodes[node];
    const enum verify_role role = verify_role(own);
    const uint32_t place = node - v->plan->groups[own->group].first_node;
    struct cluster_text text;
    const struct writer w = {v, v->plan, own, node, place, cluster_text_begin(&text)};
    assert(role < VERIFY_ROLES);
    (void)fprintf(w.out, "fallacy.role=%s\n", roles[role]);
    if (role == VERIFY_CONTROLLER || role == VERIFY_BROKER) {
        put_server(&w, role == VERIFY_BROKER);
    } else {
        put_client(&w);
    }
    return cluster_text_end(&text);
}
