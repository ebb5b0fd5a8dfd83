/* `fallacy kafka import`: a described cluster as a scenario. The loader checks a draft, and the
 * scenario is written from its plan. */
#include "cli/kafka/import/survey.h"

#include <cjson/cJSON.h>
#include <stdlib.h>

#include "nodes/kafka/group/assignor.h"
#include "reports/base/errors.h"
#include "scenarios/src/write/write.h"

#define PRODUCERS_MAX 10
#define CONSUMERS_MAX 800
#define GROUPS_MAX (SIM_TEXTS_MAX / 2 - PRODUCERS_MAX) /* Each takes two texts of the scenario. */
#define OFFSETS_REPLICAS "offsets.topic.replication.factor"

/* ---- Settings that are texts --------------------------------------------------------------- */

static void write_topics(FILE *text, const struct cluster *c)
{
    for (const struct cluster_topic *t = c->topics; t < c->topics + c->topic_count; t++) {
        fprintf(text, "%s--topic %s%s --replica-assignment", t->first ? "; " : "", t->name,
                t->configs);
        for (uint32_t i = 0; i < t->count; i++) {
            cluster_write_replicas(text, c, &c->partitions[t->first + i], i);
        }
    }
}

static void write_lagging(FILE *text, const struct cluster *c)
{
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct cluster_partition *p = &c->partitions[i];
        cluster_write_lagging(text, c, p, c->topics[p->info.topic].name, p->number);
    }
}

static void write_set(FILE *text, const struct cluster *c, const char *name, kafka_set set)
{
    fprintf(text, "%s%s", set ? name : "", cluster_list_ids(c, set, ",").text);
}

static void write_states(FILE *text, const struct cluster *c)
{
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct kafka_partition_info *p = &c->partitions[i].info;
        if (p->leader < 0 || p->isr != kafka_partition_replicas(p)) {
            fprintf(text, "Topic: %s Partition: %u Leader: %d", c->topics[p->topic].name,
                    c->partitions[i].number, p->leader < 0 ? -1 : c->brokers[p->leader].id);
            write_set(text, c, " Isr: ", p->isr);
            write_set(text, c, " Elr: ", p->elr);
            write_set(text, c, " LastKnownElr: ", kafka_bit(p->last_known));
            write_set(text, c, " Observers: ", c->partitions[i].optional);
            fputc('\n', text);
        }
    }
}

static void add_text(cJSON *config, const char *key, const struct cluster *c,
                     void (*write)(FILE *, const struct cluster *))
{
    struct cluster_text text;
    write(cluster_text_begin(&text), c);
    if (*cluster_text_end(&text)) {
        cJSON_AddStringToObject(config, key, text.bytes);
    }
    free(text.bytes);
}

/* ---- Nodes --------------------------------------------------------------------------------- */

/* The zone of each broker, or each zone once; NULL if they are unknown. */
static cJSON *zones_of(const struct cluster *c, bool each_broker)
{
    cJSON *zones = c->brokers[0].zone[0] ? cJSON_CreateArray() : NULL;
    for (int32_t i = 0; zones && i < (int32_t)c->broker_count; i++) {
        const kafka_set zone = cluster_zone(c, c->brokers[i].zone);
        if (each_broker || (zone & -zone) == kafka_bit(i)) {
            cJSON_AddItemToArray(zones, cJSON_CreateString(c->brokers[i].zone));
        }
    }
    return zones;
}

/* Controllers that are all brokers, too, are in the zones of those; others in each zone in turn. */
static cJSON *zones_of_voters(const struct cluster *c, const char *voters)
{
    cJSON *zones = voters && *voters && c->brokers[0].zone[0] ? cJSON_CreateArray() : NULL;
    for (const char *at = voters; zones && *at; at += strcspn(at, ","), at += *at == ',') {
        const int32_t place = cluster_place(c, strtol(at, NULL, 10));
        if (place < 0) {
            cJSON_Delete(zones);
            return zones_of(c, false);
        }
        cJSON_AddItemToArray(zones, cJSON_CreateString(c->brokers[place].zone));
    }
    return zones ? zones : zones_of(c, false);
}

/* Returns its config. Takes `zones`. */
static cJSON *add_group(cJSON *root, const char *kind, const char *name, uint32_t count,
                        cJSON *zones)
{
    cJSON *node = result_json_row(cJSON_GetObjectItem(root, "nodes"));
    cJSON_AddStringToObject(node, "kind", kind);
    cJSON_AddStringToObject(node, "name", name);
    cJSON_AddNumberToObject(node, "count", count);
    cJSON_AddItemToObject(node, "zones", zones);
    return cJSON_AddObjectToObject(node, "config");
}

static void put_number(cJSON *config, const char *key, uint32_t number)
{
    cJSON_DeleteItemFromObject(config, key);
    cJSON_AddNumberToObject(config, key, number);
}

static void add_servers(cJSON *root, const struct cluster *c, const struct survey *s)
{
    const struct control_plane *plane = &s->plane;
    const char *name = plane->zookeeper ? "zookeeper" : "controller";
    (void)add_group(root, plane->zookeeper ? "zookeeper" : "kafka_controller", name, plane->count,
                    zones_of_voters(c, plane->voters));
    cJSON *config = add_group(root, "kafka_broker", "broker", c->broker_count, zones_of(c, true));
    cJSON_AddStringToObject(
        config, plane->zookeeper ? "zookeeper.connect" : "controller.quorum.bootstrap.servers",
        name);
    cJSON_AddStringToObject(config, "kafka.version", kafka_versions[plane->version]);
    add_text(config, "topics", c, write_topics);
    cJSON_AddStringToObject(config, "imported.broker.ids",
                            cluster_list_ids(c, cluster_all(c), " ").text);
    add_text(config, "imported.partition.states", c, write_states);
    add_text(config, "imported.lagging.replicas", c, write_lagging);
    if (plane->release > kafka_release(plane->version)) {
        put_number(config, "imported.release", plane->release);
    }
    if (plane->voters) {
        cJSON_AddStringToObject(config, "imported.voters", plane->voters);
    }
    for (const cJSON *setting = s->config->child; setting; setting = setting->next) {
        cJSON_AddItemToObject(config, setting->string, cJSON_Duplicate(setting, true));
    }
    const cJSON *offsets = cJSON_GetObjectItem(config, OFFSETS_REPLICAS);
    if (c->broker_count < (uint32_t)(offsets ? offsets->valueint : 3)) {
        put_number(config, OFFSETS_REPLICAS, c->broker_count);
    }
    if (plane->enables_elr || plane->disables_elr) {
        put_number(config, "eligible.leader.replicas.version", plane->enables_elr);
    }
}

/* The clients have a zone of their own, so that they outlive the loss of any other. NULL if the
 * zones are unknown, or if there is no room for another. */
static cJSON *zone_of_clients(const struct cluster *c)
{
    char name[SIM_NAME_MAX] = "clients";
    for (uint32_t i = 2; cluster_zone(c, name); i++) {
        (void)snprintf(name, sizeof name, "clients%u", i);
    }
    cJSON *zones = zones_of(c, false);
    const bool fits = zones && cJSON_GetArraySize(zones) < SIM_ZONES_MAX;
    cJSON_Delete(zones);
    return fits ? cJSON_CreateString(name) : NULL;
}

static cJSON *add_clients(cJSON *root, const struct cluster *c, const char *kind, const char *name,
                          uint32_t count, const char *topics)
{
    cJSON *zone = zone_of_clients(c);
    cJSON *zones = zone ? cJSON_CreateArray() : zones_of(c, false);
    cJSON_AddItemToArray(zones, zone);
    cJSON *config = add_group(root, kind, name, count, zones);
    cJSON_AddStringToObject(config, "bootstrap.servers", "broker");
    cJSON_AddStringToObject(config, "topic", topics);
    return config;
}

static void add_producers(cJSON *root, const struct cluster *c)
{
    char name[SIM_NAME_MAX];
    for (uint32_t t = 0, count = 0; t < c->topic_count && count < PRODUCERS_MAX; t++) {
        if (c->topics[t].name[0] != '_') {
            (void)snprintf(name, sizeof name, "producer%u", ++count);
            cJSON *config = add_clients(root, c, "kafka_producer", name, 1, c->topics[t].name);
            cJSON_AddNumberToObject(config, "throughput", 20);
            cJSON_AddNumberToObject(config, "keys", 100000);
        }
    }
}

/* List the topics of a group from its row `first` on, as many as a consumer can subscribe to, and
 * mark their rows. Returns the number of their members; 0 if none fits. */
static uint32_t list_topics(const struct cluster *c, uint32_t first, bool *listed, char *list)
{
    struct cluster_group all = {0};
    uint32_t topics = 0, partitions = 0;
    for (uint32_t g = first; g < c->group_count && topics < KAFKA_CLIENT_TOPICS; g++) {
        const struct cluster_group *row = &c->groups[g];
        const struct cluster_topic *topic = &c->topics[row->topic];
        if (!listed[g] && strcmp(row->name, c->groups[first].name) == 0 &&
            partitions + topic->count <= KAFKA_GROUP_PARTITIONS) {
            list += snprintf(list, KAFKA_TOPIC_NAME + 1, "%s%s", topics++ ? "," : "", topic->name);
            listed[g] = true;
            partitions += topic->count;
            for (uint32_t m = 0; m < row->member_count; m++) {
                cluster_add_member(&all, row->members[m]);
            }
        }
    }
    return all.member_count;
}

static void add_consumers(cJSON *root, const struct cluster *c, struct survey *s)
{
    char name[SIM_NAME_MAX], topics[KAFKA_CLIENT_TOPICS * KAFKA_TOPIC_NAME + 1];
    bool *listed = cluster_alloc(c->group_count, sizeof *listed);
    for (uint32_t g = 0, groups = 0, consumers = 0; g < c->group_count; g++) {
        const uint32_t members = listed[g] ? 0 : list_topics(c, g, listed, topics);
        consumers += members;
        if (consumers > CONSUMERS_MAX || (members > 0 && groups == GROUPS_MAX)) {
            SURVEY_ASSUME(s,
                          CLUSTER_UNREAD "there are too many consumer groups, so %s and those "
                                         "after it are left out; list fewer, or none.",
                          c->groups[g].name);
            break;
        }
        if (!listed[g]) {
            SURVEY_ASSUME(
                s, CLUSTER_UNREAD "the group %s is left out for %s, which has too many partitions.",
                c->groups[g].name, c->topics[c->groups[g].topic].name);
        }
        if (members > 0) {
            (void)snprintf(name, sizeof name, "group%u_consumer", ++groups);
            cJSON_AddStringToObject(add_clients(root, c, "kafka_consumer", name, members, topics),
                                    "group.id", c->groups[g].name);
        }
    }
    free(listed);
}

/* They run at first, so that their replicas can be created. */
static void stop_brokers_that_are_down(cJSON *root, const struct cluster *c)
{
    for (kafka_set left = c->down; left; left &= left - 1) {
        char id[12], fault[120];
        const int place = __builtin_ctzll(left);
        (void)snprintf(id, sizeof id, "%d", c->brokers[place].id);
        (void)snprintf(fault, sizeof fault,
                       "{\"at\": \"10s\", \"command\": {\"of\": \"broker%s\", \"name\": "
                       "\"controlled_shutdown\"}}",
                       c->broker_count > 1 ? id : "");
        cJSON_AddItemToArray(cJSON_GetObjectItem(root, "faults"), cJSON_Parse(fault));
        printf("Broker %d is not in the Isr of any partition that has a leader, so it counts as "
               "down.\n",
               c->brokers[place].id);
    }
}

static void print_list(const char *title, const struct survey_list *list, const char *last)
{
    for (uint32_t i = 0; i < list->count; i++) {
        printf("%s%s", i ? ", " : title, list->items[i]);
    }
    if (last && *last) {
        printf("%s%s", list->count ? ", " : title, last);
    }
    (void)fputs(list->count || (last && *last) ? "\n" : "", stdout);
}

static void assume_preferred_leaders(const struct cluster *c, struct survey *s)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct kafka_partition_info *p = &c->partitions[i].info;
        count +=
            p->leader >= 0 && p->leader != p->replicas[0] && (p->isr & kafka_bit(p->replicas[0]));
    }
    if (count > 0) {
        SURVEY_ASSUME(s,
                      "Preferred replicas are assumed to lead, but in %u of %u partitions another "
                      "one does. Until `kafka-leader-election.sh` has run, a move may take longer.",
                      count, c->partition_count);
    }
}

/* A line for each; NULL if there are none. A part that was not read does not matter if another
 * input shows its result. */
static const char *assumptions_of(struct survey *s)
{
    const char *text = NULL;
    for (uint32_t i = 0; i < s->assumptions.count; i++) {
        const char *line = s->assumptions.items[i];
        const bool is_settled =
            (s->listing.text && !s->listing_is_partial && strstr(line, SURVEY_ADD_LISTING)) ||
            (s->has_log && strstr(line, SURVEY_ADD_LOG));
        if (!is_settled || !survey_starts(line, CLUSTER_UNREAD)) {
            text = survey_print(s, "%s%s%s", text ? text : "", text ? "\n" : "", line);
        }
    }
    return text;
}

char *cluster_import(const struct cluster *c, struct survey *s)
{
    cJSON *root = cJSON_Parse("{\"title\": \"Draft\", \"duration\": \"60s\", \"memory\": "
                              "\"1GiB\", \"topology\": {}, \"nodes\": [], \"faults\": []}");
    cJSON *zones = zones_of(c, false);
    cJSON_AddItemToArray(zones, zone_of_clients(c));
    cJSON_AddItemToObject(cJSON_GetObjectItem(root, "topology"), "zones", zones);
    cJSON_AddStringToObject(
        root, "why", "Add faults and run it, or ask fallacy kafka what-if and fallacy kafka plan.");
    add_servers(root, c, s);
    add_producers(root, c);
    add_consumers(root, c, s);
    stop_brokers_that_are_down(root, c);
    assume_preferred_leaders(c, s);
    char *draft = cJSON_PrintUnformatted(root);
    char *text = NULL;
    const char *problem = "out of memory";
    struct scenario scenario = {0};
    if (draft && scenario_parse(&scenario, "draft", draft, strlen(draft), s->sets.items,
                                s->sets.count) == SIM_OK) {
        const struct scenario_words words = {.title = "An imported Kafka cluster",
                                             .why = scenario.why,
                                             .source = assumptions_of(s),
                                             .answer =
                                                 "{offline_partitions} partitions have no leader, "
                                                 "and {refusing_partitions} refuse writes."};
        (void)fputs(scenario.warnings ? scenario.warnings : "", stdout);
        print_list("Settings that the model ignores: ", &s->ignored, scenario.without_effect);
        print_list("Ignored, because they are not settings of Kafka: ", &s->foreign, c->foreign);
        cluster_print_lines("Assumptions, which what-if and plan repeat:\n", "  - ", words.source);
        text = scenario_write(&scenario.plan, &words, &problem);
    }
    for (size_t i = 0; !text && (i == 0 || i < scenario.error_count); i++) {
        errors_add("%s", scenario.error_count ? scenario.errors[i].message : problem);
    }
    scenario_release(&scenario);
    cJSON_free(draft);
    cJSON_Delete(root);
    return text;
}
