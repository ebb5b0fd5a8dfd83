/* Fills the tables of a cluster from a survey, and assumes what no input says. */
#include "cli/kafka/import/survey.h"

#include <strings.h>

#include "nodes/kafka/common/server.h"
#include "nodes/kafka/metadata/placement.h"
#include "reports/base/errors.h"

#define MIN_ISR "min.insync.replicas"
#define STAND_IN "example"
#define ONE_CLUSTER "pass inputs that describe one cluster at one time"

static bool read_text(struct cluster *c, struct survey_text input,
                      bool (*read)(struct cluster *, const char *))
{
    return !input.file || read(c, input.text) || cluster_complain(c, input.file);
}

static bool read_listing(const struct survey *s, struct cluster *c)
{
    if (s->listing.text || !s->listing.file) {
        return read_text(c, s->listing, cluster_read_topics);
    }
    return cluster_take_rows(c, s->rows, s->row_count) || cluster_complain(c, s->listing.file);
}

/* ---- Brokers ------------------------------------------------------------------------------- */

/* The first server of an input that lists the cluster; NULL if there is no such input. */
static const struct survey_server *first_listed(const struct survey *s)
{
    for (const struct survey_server *v = s->servers; v < s->servers + s->server_count; v++) {
        if (v->listed) {
            return v;
        }
    }
    return NULL;
}

static bool add_broker(const struct survey *s, struct cluster *c, int32_t id,
                       struct survey_place at)
{
    if (cluster_place(c, id) >= 0) {
        return true;
    }
    if (c->brokers[0].zone[0]) {
        return errors_in(at.file, at.line, "broker %d is missing in %s", id, s->racks.file);
    }
    return cluster_add_broker(c, at.line, id) || cluster_complain(c, at.file);
}

/* The voters of servers that are brokers and controllers are taken to be such servers, too. */
static bool add_voters(struct survey *s, struct cluster *c, struct survey_place at)
{
    const char *roles = survey_value(s, "process.roles");
    const char *voters = survey_value(s, "controller.quorum.voters");
    char *rest =
        survey_print(s, "%s", voters && roles && strstr(roles, "controller") ? voters : "");
    for (const char *word; (word = strsep(&rest, ",")) && *word;) {
        const int32_t id = survey_number(word);
        if (survey_find_server(s, id) || cluster_place(c, id) >= 0 || s->racks.file) {
            continue;
        }
        if (!add_broker(s, c, id, at)) {
            return false;
        }
        SURVEY_ASSUME(s, "Controllers that no input describes are assumed to be brokers, "
                         "too; " SURVEY_ADD_LISTING ".");
    }
    return true;
}

/* The highest replication factor that an input names; 0 if none does. */
static uint32_t replicas_needed(const struct survey *s)
{
    uint32_t most = 0;
    for (uint32_t i = 0; i < s->setting_count; i++) {
        const struct survey_setting *setting = &s->settings[i];
        const int32_t number = survey_number(setting->pair.value);
        if (strstr(setting->pair.key, "replication.factor") && number > (int32_t)most) {
            most = (uint32_t)number;
        }
    }
    for (uint32_t i = 0; i < s->topic_count; i++) {
        most = s->topics[i].replicas > most ? s->topics[i].replicas : most;
    }
    return most < KAFKA_REPLICAS_MAX ? most : KAFKA_REPLICAS_MAX;
}

/* Without a list of brokers, there are as few as the inputs allow. */
static bool assume_brokers(struct survey *s, struct cluster *c)
{
    const uint32_t needed = replicas_needed(s);
    if (c->broker_count == 0 && needed == 0 && !s->has_configuration) {
        return errors_add("no input says which brokers there are; " SURVEY_ADD_LISTING
                          " or `kcat -L`, a compose file, or Strimzi's resources");
    }
    for (int32_t id = 1; c->broker_count < needed || c->broker_count == 0; id++) {
        if (!survey_find_server(s, id) && cluster_place(c, id) < 0) {
            (void)cluster_add_broker(c, 0, id);
        }
    }
    SURVEY_ASSUME(
        s,
        "No input lists the brokers, so the fewest that fit are assumed: %u; " SURVEY_ADD_LISTING
        ".",
        c->broker_count);
    return true;
}

static bool add_brokers(struct survey *s, struct cluster *c)
{
    const struct survey_server *listed = first_listed(s);
    bool good = true;
    for (uint32_t i = 0; good && i < s->live_count; i++) {
        good = add_broker(s, c, s->live_ids[i], (struct survey_place){s->listing.file, 0});
    }
    for (const struct survey_server *v = s->servers; good && v < s->servers + s->server_count;
         v++) {
        if (v->broker && (v->listed || !s->listing.file)) {
            good = add_broker(s, c, v->id, v->at);
        }
    }
    if (!good || s->listing.file) {
        return good;
    }
    if (!add_voters(s, c, s->server_count ? s->servers[0].at : (struct survey_place){0})) {
        return false;
    }
    if (listed && c->broker_count == 0) {
        return errors_in(listed->at.file, 0,
                         "there are controllers, but no brokers; add the file that has them");
    }
    return listed || s->racks.file || assume_brokers(s, c);
}

/* An input that lists the servers must have each broker that another input names. */
static bool check_brokers(struct survey *s, const struct cluster *c)
{
    const struct survey_server *listed = first_listed(s);
    for (uint32_t i = 0; listed && i < c->broker_count; i++) {
        const struct survey_server *v = survey_find_server(s, c->brokers[i].id);
        const char *other = v && !v->listed ? v->at.file
                            : s->racks.file ? s->racks.file
                                            : s->listing.file;
        if (other && !(v && v->listed && v->broker)) {
            return errors_in(other, 0,
                             "broker %d is not a broker in %s; " ONE_CLUSTER
                             ", with the servers' real ids",
                             c->brokers[i].id, listed->at.file);
        }
    }
    return true;
}

/* The racks in the brokers' settings count if each broker has one. */
static bool take_racks(struct survey *s, struct cluster *c)
{
    char zones[KAFKA_BROKERS_MAX][SIM_NAME_MAX];
    uint32_t count = 0;
    for (; count < c->broker_count; count++) {
        const struct survey_server *v = survey_find_server(s, c->brokers[count].id);
        const char *rack = v ? survey_value_on(s, "broker.rack", v->id) : NULL;
        if (!rack || strstr(rack, "${")) {
            break;
        }
        cluster_zone_name(rack, zones[count]);
    }
    for (uint32_t i = 0; count == c->broker_count && i < count; i++) {
        char *zone = c->brokers[i].zone;
        if (*zone && count > 1 && strcmp(zone, zones[i]) != 0) {
            return errors_in(
                s->racks.file, 0, "broker %d is in rack %s here, but in %s in %s; " ONE_CLUSTER,
                c->brokers[i].id, zone, zones[i], survey_find_server(s, c->brokers[i].id)->at.file);
        }
        if (!*zone) {
            memcpy(zone, zones[i], SIM_NAME_MAX);
        }
    }
    if (!c->brokers[0].zone[0] && survey_value(s, "broker.rack")) {
        SURVEY_ASSUME(s,
                      "Brokers have racks, but the inputs do not name the rack of each, so all are "
                      "assumed to be in one zone; --racks names them.");
    }
    return true;
}

/* ---- Topics -------------------------------------------------------------------------------- */

static uint32_t setting_of(const struct survey *s, uint32_t index)
{
    const struct sim_setting *setting = &kafka_server_settings[index];
    const cJSON *value = cJSON_GetObjectItem(s->config, setting->name);
    return (uint32_t)(value ? value->valueint : kafka_default(s->plane.version, setting));
}

/* Add a topic whose replicas are spread as the controller would spread them. */
static bool place_topic(const struct survey *s, struct cluster *c, const struct survey_topic *t)
{
    const uint32_t partitions =
        t->partitions ? t->partitions : setting_of(s, KAFKA_CONTROLLER_PARTITIONS);
    const uint32_t replicas =
        t->replicas ? t->replicas : setting_of(s, KAFKA_CONTROLLER_REPLICATION);
    struct kafka_image image;
    if (replicas > c->broker_count || replicas > KAFKA_REPLICAS_MAX) {
        return errors_in(
            t->at.file, t->at.line,
            "topic %s needs %u replicas, but there %s (the model supports %d replicas); "
            "lower the number, or add the other brokers",
            t->name, replicas, c->broker_count == 1 ? "is one broker" : "are fewer brokers",
            KAFKA_REPLICAS_MAX);
    }
    if (partitions > KAFKA_PARTITIONS_MAX - c->partition_count) {
        return errors_in(t->at.file, t->at.line, "too many partitions; the limit is %d",
                         KAFKA_PARTITIONS_MAX);
    }
    kafka_image_init(&image);
    for (uint32_t i = 0; i < c->broker_count; i++) {
        const kafka_set zone =
            c->brokers[i].zone[0] && cJSON_HasObjectItem(s->config, "broker.rack")
                ? cluster_zone(c, c->brokers[i].zone)
                : 0;
        image.brokers[i] =
            (struct kafka_broker_info){.rack = zone ? (uint32_t)__builtin_ctzll(zone) + 1 : 0};
    }
    struct cluster_topic *topic = cluster_add_topic(c, t->name);
    topic->count = partitions;
    for (uint32_t i = 0; i < partitions; i++) {
        const struct kafka_assignment a = kafka_place(&image, 0, topic->first + i, replicas);
        cluster_add_partition(c, i, &a);
    }
    return true;
}

static bool check_shape(const struct cluster *c, const struct cluster_topic *topic,
                        const struct survey_topic *t)
{
    const uint32_t replicas = c->partitions[topic->first].info.replica_count;
    const bool same_count = !t->partitions || t->partitions == topic->count;
    if (same_count && (!t->replicas || t->replicas == replicas)) {
        return true;
    }
    return errors_in(t->at.file, t->at.line,
                     "the number of %s of %s is %u here, but %u in another place; " ONE_CLUSTER,
                     same_count ? "replicas" : "partitions", t->name,
                     same_count ? t->replicas : t->partitions,
                     same_count ? replicas : topic->count);
}

/* The value of a topic's config, which ends at a blank; NULL if it has none. */
static const char *config_of(const struct cluster_topic *topic, const char *key)
{
    char option[256];
    (void)snprintf(option, sizeof option, " --config %s=", key);
    const char *at = strstr(topic->configs, option);
    return at ? at + strlen(option) : NULL;
}

static bool add_config(struct survey *s, struct cluster *c, struct cluster_topic *topic,
                       const struct survey_pair *pair)
{
    if (!properties_may_print(pair->key) && strcmp(pair->key, "preallocate") != 0) {
        survey_note(&s->foreign, survey_print(s, "line %u of %s", pair->at.line, pair->at.file));
        return true;
    }
    char *text = survey_print(s, "%s=%s", pair->key, pair->value), *end = text;
    for (const char *at = text; *at; at++) { /* A list may have blanks and brackets. */
        *end = *at;
        end += !strchr(" \t\n[]", *at);
    }
    *end = '\0';
    const char *value = text + strlen(pair->key) + 1;
    const char *old = config_of(topic, pair->key);
    const size_t length = old ? strcspn(old, " ") : 0;
    if (length > 0 && (strncasecmp(old, value, length) != 0 || !strchr(",", value[length]))) {
        return errors_in(pair->at.file, pair->at.line,
                         "%s of topic %s is %.*s in another place; " ONE_CLUSTER, pair->key,
                         topic->name, (int)length, old);
    }
    if (old || cluster_add_config(c, pair->at.line, topic, text)) {
        return true;
    }
    return strpbrk(value, "${") ? survey_refuse(pair, "a value that this config allows")
                                : cluster_complain(c, pair->at.file);
}

static bool take_topic(struct survey *s, struct cluster *c, const struct survey_topic *t)
{
    if (!*t->name || t->name[strspn(t->name, VARIABLE_LETTERS ".-")] ||
        strlen(t->name) >= KAFKA_TOPIC_NAME) {
        return survey_refuse(&(struct survey_pair){"the topic's name", t->name, t->at},
                             "up to 249 letters, digits, '.', '_' and '-'");
    }
    if (!cluster_topic(c, t->name)) {
        s->listing_is_partial = true;
        if (!t->declared && s->listing.file) {
            SURVEY_ASSUME(s,
                          CLUSTER_UNREAD
                          "%s has topics that %s lacks, and they are not judged; list all topics.",
                          t->at.file, s->listing.file);
            return true;
        }
        if (!place_topic(s, c, t)) {
            return false;
        }
        SURVEY_ASSUME(
            s,
            "No input says where the replicas of %s are, so they are spread evenly. Harm "
            "that is shown for some brokers can hit any others instead; " SURVEY_ADD_LISTING ".",
            s->listing.file ? "some topics" : "the topics");
        if (!t->declared) {
            SURVEY_ASSUME(s,
                          "The topics of %s are assumed to have the default numbers of partitions "
                          "and replicas.",
                          t->at.file);
        }
    }
    struct cluster_topic *topic = cluster_topic(c, t->name);
    bool good = check_shape(c, topic, t);
    for (uint32_t i = 0; good && i < t->configs.count; i++) {
        const struct survey_pair *pair = &t->configs.items[i];
        good = survey_pair(&t->configs, pair->key) != pair || !pair->value ||
               add_config(s, c, topic, pair);
    }
    return good;
}

/* It has a partition for each pair of a leader and a first follower, so that no loss misses it. */
static bool add_stand_in(struct survey *s, struct cluster *c)
{
    const uint32_t wanted = setting_of(s, KAFKA_CONTROLLER_REPLICATION), brokers = c->broker_count;
    const uint32_t most = brokers < KAFKA_REPLICAS_MAX ? brokers : KAFKA_REPLICAS_MAX;
    const struct survey_topic topic = {
        STAND_IN, wanted > 1 && brokers > 1 ? brokers * (brokers - 1) : brokers,
        wanted < most ? wanted : most};
    SURVEY_ASSUME(s,
                  CLUSTER_NO_TOPIC ", so the topic " STAND_IN " stands for one that is created "
                                   "with default.replication.factor=%u%s; " SURVEY_ADD_LISTING ".",
                  wanted, wanted > most ? ", which needs more brokers than there are" : "");
    return place_topic(s, c, &topic);
}

/* kcat prints no configs, and Strimzi's topics inherit some. The higher min.insync.replicas is the
 * pessimistic one: it refuses writes wherever the lower one risks records. */
static void assume_configs(struct survey *s, struct cluster *c, uint32_t first)
{
    const bool knows_default = s->has_configuration || cJSON_HasObjectItem(s->config, MIN_ISR);
    for (uint32_t i = first; i < c->topic_count; i++) {
        struct cluster_topic *topic = &c->topics[i];
        if (config_of(topic, MIN_ISR)) {
            continue;
        }
        if (!knows_default && c->partitions[topic->first].info.replica_count > 1) {
            (void)cluster_add_config(c, 0, topic, MIN_ISR "=2");
            SURVEY_ASSUME(
                s, "No input has the " MIN_ISR " of some topics, so 2 is assumed, without "
                   "unclean elections. With 1 they refuse fewer writes but can lose more "
                   "records, and with 3 they refuse more; add the output of `kafka-configs.sh "
                   "--describe --all --entity-type topics`.");
        } else if (s->rows && s->topic_count == 0) {
            SURVEY_ASSUME(s,
                          "kcat prints no configs, so no topic is assumed to have its own " MIN_ISR
                          " or unclean elections; add the output of `kafka-configs.sh --describe "
                          "--entity-type topics`.");
        }
    }
}

static bool take_topics(struct survey *s, struct cluster *c)
{
    const uint32_t described = s->rows ? 0 : c->topic_count;
    for (int declared = 1; declared >= 0; declared--) {
        for (uint32_t i = 0; i < s->topic_count; i++) {
            if (s->topics[i].declared == declared && !s->topics[i].deleted &&
                !take_topic(s, c, &s->topics[i])) {
                return false;
            }
        }
    }
    if (c->topic_count == 0 && !add_stand_in(s, c)) {
        return false;
    }
    assume_configs(s, c, described);
    return true;
}

bool survey_assemble(struct survey *s, struct cluster *c, const char *version)
{
    if (!strimzi_read(s) || !read_text(c, s->racks, cluster_read_racks) || !add_brokers(s, c) ||
        !read_listing(s, c) || !check_brokers(s, c) || !take_racks(s, c) ||
        !control_plane_init(s, c, version)) {
        return false;
    }
    survey_choose_settings(s);
    return take_topics(s, c) && read_text(c, s->groups, cluster_read_groups);
}
