#include "cli/kafka/cluster/cluster.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>

#include "cli/common/command.h"
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/metadata/placement.h"
#include "nodes/kafka/metadata/topics.h"
#include "reports/base/errors.h"
#include "sim/base/text.h"

#define NAMES_SHOWN 6

bool cluster_fail(struct cluster *c, uint32_t line, const char *format, ...)
{
    c->problem_line = line;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(c->problem, sizeof c->problem, format, arguments);
    va_end(arguments);
    return false;
}

bool cluster_complain(const struct cluster *c, const char *file)
{
    return errors_in(file, c->problem_line, "%s", c->problem);
}

/* ---- Memory -------------------------------------------------------------------------------- */

static void *or_exit(void *memory)
{
    if (!memory) {
        errors_no_memory();
        exit(EXIT_FAULT);
    }
    return memory;
}

void *cluster_alloc(size_t count, size_t element_bytes)
{
    return or_exit(calloc(count ? count : 1, element_bytes));
}

void *cluster_append(void *array_pointer, uint32_t *count, size_t element_bytes)
{
    char *array;
    memcpy(&array, array_pointer, sizeof array);
    if ((*count & (*count - 1)) == 0) { /* Full at 0, 1, 2, 4, 8 ... */
        array = or_exit(realloc(array, (*count ? 2 * (size_t)*count : 1) * element_bytes));
        memcpy(array_pointer, &array, sizeof array);
    }
    return memset(array + (*count)++ * element_bytes, 0, element_bytes);
}

FILE *cluster_text_begin(struct cluster_text *text)
{
    return text->stream = or_exit(open_memstream(&text->bytes, &text->size_bytes));
}

char *cluster_text_end(struct cluster_text *text)
{
    (void)fclose(text->stream);
    return text->bytes;
}

char *cluster_path_beside(const char *file, const char *name)
{
    const char *slash = *name == '/' ? NULL : strrchr(file, '/');
    return cluster_format("%.*s%s", slash ? (int)(slash + 1 - file) : 0, file, name);
}

char *cluster_format(const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    const int length = vasprintf(&text, format, arguments);
    va_end(arguments);
    return or_exit(length < 0 ? NULL : text);
}

void cluster_release(struct cluster *c)
{
    free(c->partitions);
    free(c->topics);
    free(c->groups);
    *c = (struct cluster){0};
}

void cluster_add_partition(struct cluster *c, uint32_t number, const struct kafka_assignment *a)
{
    struct cluster_partition *p = cluster_append(&c->partitions, &c->partition_count, sizeof *p);
    p->number = number;
    p->info = (struct kafka_partition_info){.topic = c->topic_count - 1,
                                            .replica_count = a->count,
                                            .leader = a->replicas[0],
                                            .isr = a->set,
                                            .last_known = -1};
    memcpy(p->info.replicas, a->replicas, sizeof a->replicas);
}

void cluster_add_member(struct cluster_group *group, uint64_t hash)
{
    uint32_t i = 0;
    while (i < group->member_count && group->members[i] != hash) {
        i++;
    }
    if (i == group->member_count && i < sizeof group->members / sizeof *group->members) {
        group->members[group->member_count++] = hash;
    }
}

/* ---- Names --------------------------------------------------------------------------------- */

bool cluster_is_voter(const struct cluster *c, long id)
{
    bool found = false;
    for (const char *at = c->voter_ids; at && *at; at += strcspn(at, ","), at += *at == ',') {
        found |= strtol(at, NULL, 10) == id;
    }
    return found;
}

int32_t cluster_place(const struct cluster *c, long id)
{
    for (uint32_t i = 0; i < c->broker_count; i++) {
        if (c->brokers[i].id == id) {
            return (int32_t)i;
        }
    }
    return -1;
}

kafka_set cluster_all(const struct cluster *c)
{
    return c->broker_count < KAFKA_BROKERS_MAX ? (UINT64_C(1) << c->broker_count) - 1 : UINT64_MAX;
}

void cluster_zone_name(const char *rack, char zone[SIM_NAME_MAX])
{
    bool changed = snprintf(zone, SIM_NAME_MAX, "%s%s",
                            isalpha((unsigned char)*rack) ? "" : "rack-", rack) >= SIM_NAME_MAX;
    for (char *at = zone; *at; at++) {
        if (!isalnum((unsigned char)*at) && !strchr("._-", *at)) {
            *at = '_';
            changed = true;
        }
    }
    if (changed) {
        (void)snprintf(zone + strnlen(zone, SIM_NAME_MAX - 8), 8, "-%06x",
                       (unsigned)(sim_hash_bytes(rack, strlen(rack)) & 0xffffff));
    }
}

kafka_set cluster_zone(const struct cluster *c, const char *rack)
{
    char zone[SIM_NAME_MAX];
    kafka_set set = 0;
    cluster_zone_name(rack, zone);
    for (uint32_t i = 0; i < c->broker_count; i++) {
        set |= (kafka_set)(strcasecmp(c->brokers[i].zone, zone) == 0) << i;
    }
    return set;
}

uint32_t cluster_list_of(const char *name)
{
    return (uint32_t)(sim_hash_bytes(name, strlen(name)) % CLUSTER_LISTS);
}

struct cluster_topic *cluster_add_topic(struct cluster *c, const char *name)
{
    struct cluster_topic *topic = cluster_append(&c->topics, &c->topic_count, sizeof *topic);
    uint32_t *list = &c->topic_lists[cluster_list_of(name)];
    (void)snprintf(topic->name, sizeof topic->name, "%s", name);
    topic->first = c->partition_count;
    topic->earlier = *list;
    *list = c->topic_count;
    return topic;
}

struct cluster_topic *cluster_topic(const struct cluster *c, const char *name)
{
    uint32_t n = c->topic_lists[cluster_list_of(name)];
    while (n && strcmp(c->topics[n - 1].name, name) != 0) {
        n = c->topics[n - 1].earlier;
    }
    return n ? &c->topics[n - 1] : NULL;
}

void cluster_write_replicas(FILE *text, const struct cluster *c, const struct cluster_partition *p,
                            uint32_t index)
{
    for (uint32_t i = 0; i < p->info.replica_count; i++) {
        fprintf(text, "%c%d", i ? ':' : index ? ',' : ' ', c->brokers[p->info.replicas[i]].id);
    }
}

void cluster_write_lagging(FILE *text, const struct cluster *c, const struct cluster_partition *p,
                           const char *topic, uint32_t index)
{
    for (kafka_set left = p->lagging; left; left &= left - 1) {
        fprintf(text, KAFKA_REPLICA_NAME, topic, index, c->brokers[__builtin_ctzll(left)].id);
        fputs(p->info.elr & left & -left ? KAFKA_ELIGIBLE_MARK : "", text);
    }
}

uint32_t cluster_release_of(const struct cluster *c)
{
    const struct sim_value *settings = cluster_controller(c)->settings;
    const uint32_t profile = kafka_release(settings[KAFKA_SET_VERSION].low);
    const uint32_t real = (uint32_t)settings[KAFKA_IMPORTED_RELEASE].low;
    const int64_t next = settings[KAFKA_SET_VERSION].low + 1;
    /* --set may have chosen an older profile than the import. */
    const bool is_older =
        kafka_versions[next] && kafka_release(next) > profile && kafka_release(next) <= real;
    return real > profile && !is_older ? real : profile;
}

void cluster_print_lines(const char *title, const char *prefix, const char *text)
{
    for (; text && *text; title = "") {
        const size_t length = strcspn(text, "\n");
        printf("%s%s%.*s\n", title, prefix, (int)length, text);
        text += length + (text[length] == '\n');
    }
}

struct cluster_id_list cluster_list_ids(const struct cluster *c, kafka_set brokers,
                                        const char *separator)
{
    struct cluster_id_list list = {""};
    for (kafka_set left = brokers; left; left &= left - 1) {
        SIM_APPEND(list.text, "%s%d", left == brokers ? "" : separator,
                   c->brokers[__builtin_ctzll(left)].id);
    }
    return list;
}

void cluster_print_names(const struct cluster *c, const char *title, const bool *marked, bool all)
{
    uint32_t shown = 0;
    uint32_t more = 0;
    if (!memchr(marked, true, c->partition_count)) {
        return;
    }
    printf("    %s:", title);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        if (marked[i] && (all || shown++ < NAMES_SHOWN)) {
            printf(" %s-%u", c->topics[c->partitions[i].info.topic].name, c->partitions[i].number);
        } else {
            more += marked[i];
        }
    }
    printf(more > 0 ? " and %u more\n" : "\n", more);
}

void cluster_add_names(cJSON *object, const char *key, const struct cluster *c, const bool *marked)
{
    cJSON *names = cJSON_AddArrayToObject(object, key);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        char name[KAFKA_TOPIC_NAME + 12];
        if (marked[i]) {
            (void)snprintf(name, sizeof name, "%s-%u", c->topics[c->partitions[i].info.topic].name,
                           c->partitions[i].number);
            cJSON_AddItemToArray(names, cJSON_CreateString(name));
        }
    }
}

/* ---- From a scenario ----------------------------------------------------------------------- */

const struct sim_setting *cluster_setting(const char *key, size_t length)
{
    for (uint32_t i = 0; i < KAFKA_SET_COUNT; i++) {
        const char *name = kafka_server_settings[i].name;
        if (strncmp(key, name, length) == 0 && !name[length]) {
            return &kafka_server_settings[i];
        }
    }
    return NULL;
}

const struct sim_plan_node *cluster_controller(const struct cluster *c)
{
    const struct sim_plan_node *broker = sim_group_node(&c->scenario->plan, c->broker_group);
    const int64_t quorum = broker->settings[KAFKA_SET_CONTROLLERS].low;
    return quorum < 0 ? broker : sim_group_node(&c->scenario->plan, (uint32_t)quorum);
}

static const char *text_of(const struct cluster *c, const struct sim_plan_node *node,
                           const char *setting)
{
    const int64_t text = kafka_value(node, setting);
    return text < 0 ? "" : c->scenario->plan.texts[text];
}

/* `image` gets them as registered brokers, to place replicas on. */
static void take_brokers(struct cluster *c, struct kafka_image *image)
{
    const struct sim_plan *plan = &c->scenario->plan;
    const struct sim_plan_node *nodes = sim_group_node(plan, c->broker_group);
    kafka_image_init(image);
    for (uint32_t i = 0; i < plan->groups[c->broker_group].node_count; i++) {
        c->brokers[c->broker_count++].id = (int32_t)sim_member_id(plan, c->broker_group, i);
        memcpy(c->brokers[i].zone, plan->zones[nodes[i].zone].name, SIM_NAME_MAX);
        image->brokers[i] = (struct kafka_broker_info){
            .rack = *text_of(c, nodes, "broker.rack") ? nodes[i].zone + 1 : 0};
    }
}

/* "1@host:9093,2@host:9093" */
static void take_voters(struct cluster *c, const char *voters)
{
    c->voter_ids = voters;
    for (const char *at = voters; *at; at += strcspn(at, ","), at += *at == ',') {
        c->voters |= kafka_bit(cluster_place(c, strtol(at, NULL, 10)));
        c->voter_count++;
    }
}

static struct cluster_topic *create_topic(struct cluster *c, const struct kafka_image *image,
                                          const struct kafka_topic_order *order)
{
    const struct sim_value *settings = cluster_controller(c)->settings;
    struct cluster_topic *topic = cluster_add_topic(c, order->topic.name);
    const uint32_t replicas = order->replication_factor
                                  ? order->replication_factor
                                  : (uint32_t)settings[KAFKA_CONTROLLER_REPLICATION].low;
    const char *given = order->assignment;
    topic->count = order->topic.partitions ? order->topic.partitions
                                           : (uint32_t)settings[KAFKA_CONTROLLER_PARTITIONS].low;
    topic->min_isr = (uint32_t)settings[KAFKA_CONTROLLER_MIN_ISR].low;
    topic->unclean = settings[KAFKA_CONTROLLER_UNCLEAN].low;
    for (uint32_t i = 0; i < topic->count; i++) {
        struct kafka_assignment a;
        if (!given || !kafka_assignment_next(&given, &order->ids, &a)) {
            a = kafka_place(image, 0, i, replicas);
        }
        cluster_add_partition(c, i, &a);
    }
    return topic;
}

static void take_groups(struct cluster *c)
{
    for (uint32_t i = 0; i < c->scenario->plan.group_count; i++) {
        const struct sim_plan_node *node = sim_group_node(&c->scenario->plan, i);
        char name[KAFKA_TOPIC_NAME];
        for (uint32_t t = 0; kafka_topic_listed(text_of(c, node, "topic"), t, name); t++) {
            const struct cluster_topic *topic = cluster_topic(c, name);
            if (!topic || !*text_of(c, node, "group.id")) {
                continue;
            }
            struct cluster_group *group =
                cluster_append(&c->groups, &c->group_count, sizeof *group);
            (void)snprintf(group->name, sizeof group->name, "%s", text_of(c, node, "group.id"));
            group->topic = (uint32_t)(topic - c->topics);
        }
    }
}

bool cluster_from_scenario(struct cluster *c, const struct scenario *scenario)
{
    const struct sim_plan *plan = &scenario->plan;
    struct kafka_image image;
    *c = (struct cluster){.scenario = scenario};
    while (sim_group_node(plan, c->broker_group)->kind != &kafka_broker_kind) {
        if (++c->broker_group == plan->group_count) {
            return cluster_fail(c, 0, "expected a scenario with nodes of kind kafka_broker");
        }
    }
    take_brokers(c, &image);
    const struct sim_plan_node *controller = cluster_controller(c);
    c->zookeeper = controller->kind == &kafka_broker_kind;
    c->elr = controller->settings[KAFKA_CONTROLLER_ELR].low > 0;
    c->hands_over =
        sim_group_node(plan, c->broker_group)->settings[KAFKA_SET_CONTROLLED_SHUTDOWN].low;
    c->version = (enum kafka_version)controller->settings[KAFKA_SET_VERSION].low;
    c->rules = kafka_rules(c->version);
    struct kafka_topic_reader reader = {.text = text_of(c, controller, "topics"),
                                        .ids = text_of(c, controller, "imported.broker.ids")};
    for (struct kafka_topic_order order; kafka_topic_next(&reader, &order);) {
        struct cluster_topic *t = cluster_topic(c, order.topic.name);
        c->is_altered |= order.alters && (!t || order.topic.partitions);
        if (!t || order.alters) {
            t = t ? t : create_topic(c, &image, &order);
            t->min_isr = (uint32_t)kafka_topic_get(&order.topic, KAFKA_CONFIG_MIN_ISR, t->min_isr);
            t->unclean = kafka_topic_get(&order.topic, KAFKA_CONFIG_UNCLEAN, t->unclean);
            t->own |= order.topic.own;
        }
    }
    take_groups(c);
    take_voters(c, text_of(c, controller, "imported.voters"));
    return c->partition_count > 0
               ? cluster_read_states(c, text_of(c, controller, "imported.partition.states"))
               : cluster_fail(c, 0, "the cluster has no topics");
}

void cluster_find_gaps(const struct cluster *c, struct gaps *gaps)
{
    const struct sim_plan *plan = &c->scenario->plan;
    const size_t mark = strlen(CLUSTER_UNREAD);
    for (const char *at = c->scenario->source; at && *at; at += *at == '\n') {
        const size_t length = strcspn(at, "\n");
        if (length > mark && strncmp(at, CLUSTER_UNREAD, mark) == 0) {
            gaps_add(gaps, GAP_NOT_UNDERSTOOD, "%.*s", (int)(length - mark - 1), at + mark);
        } else if (strncmp(at, CLUSTER_NO_TOPIC, strlen(CLUSTER_NO_TOPIC)) == 0) {
            gaps_add(gaps, GAP_NOTHING_TESTED,
                     "your topics, because no input of the import has one");
        }
        at += length;
    }
    if (c->is_altered) {
        gaps_add(gaps, GAP_NOT_UNDERSTOOD,
                 "the partitions and replicas that --alter changes in the setting \"topics\"");
    }
    for (uint32_t g = c->broker_group + 1; g < plan->group_count; g++) {
        if (sim_group_node(plan, g)->kind == &kafka_broker_kind) {
            gaps_add(gaps, GAP_NOT_UNDERSTOOD,
                     "the brokers \"%s\", because only the first cluster is judged",
                     plan->groups[g].name);
        }
    }
    bool serves = false;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        serves |= c->partitions[i].initial == CLUSTER_SERVES;
    }
    if (!serves) {
        gaps_add(gaps, GAP_NOTHING_TESTED,
                 "writes, because no partition accepts one even before a loss");
    }
}
