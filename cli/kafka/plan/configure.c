/* The steps that change settings, and upgrade. */
#include "cli/kafka/plan/stage.h"

#include <stdlib.h>
#include <strings.h>

#include "cli/kafka/import/survey.h"
#include "nodes/kafka/common/server.h"
#include "nodes/kafka/config/keys.h"
#include "scenarios/src/values/suggest.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"

#define NOTE(change, ...) SIM_APPEND((change)->notes, __VA_ARGS__)
#define ASSUME(change, ...) SIM_APPEND((change)->assumptions, __VA_ARGS__)
#define PAIRS_MAX 8
#define DYNAMIC_SINCE 101 /* KIP-226 */
#define ELR_SINCE 400

/* Those that change without a restart: DynamicBrokerConfig.AllDynamicConfigs and the throttles. Of
 * the synonyms of a topic's config only the first is dynamic, so log.retention.hours is not. */
/* clang-format off */
static const char *const dynamic_keys[] = {
    "background.threads", "compression.*", "follower.replication.throttled.rate",
    "leader.replication.throttled.rate", "listener.*", "listeners", "log.cleaner.backoff.ms",
    "log.cleaner.dedupe.buffer.size", "log.cleaner.delete.retention.ms", "log.cleaner.io.*",
    "log.cleaner.max.compaction.lag.ms", "log.cleaner.min.*", "log.cleaner.threads",
    "log.cleanup.policy", "log.flush.interval.*", "log.index.*", "log.local.retention.*",
    "log.message.downconversion.enable", "log.message.timestamp.*", "log.preallocate",
    "log.retention.bytes", "log.retention.ms", "log.roll.jitter.ms", "log.roll.ms",
    "log.segment.bytes", "log.segment.delete.delay.ms", "max.connection*", "message.max.bytes",
    "metric.reporters", "min.insync.replicas", "num.io.threads", "num.network.threads",
    "num.recovery.threads.per.data.dir", "num.replica.fetchers", "principal.builder.class",
    "producer.id.expiration.ms", "remote.fetch.max.wait.ms",
    "remote.log.index.file.cache.total.size.bytes", "remote.log.manager.copy.max.bytes.per.second",
    "remote.log.manager.fetch.max.bytes.per.second", "sasl.enabled.mechanisms", "sasl.jaas.config",
    "sasl.kerberos.*", "sasl.login.refresh.*", "sasl.mechanism.inter.broker.protocol",
    "ssl.cipher.suites", "ssl.client.auth", "ssl.enabled.protocols",
    "ssl.endpoint.identification.algorithm", "ssl.engine.factory.class", "ssl.key*", "ssl.protocol",
    "ssl.provider", "ssl.secure.random.implementation", "ssl.trust*",
    "transaction.partition.verification.enable", "unclean.leader.election.enable", NULL};
/* clang-format on */

/* kafka-features.sh changes these, and an upgrade of the servers does not. */
static const char *const features[] = {"eligible.leader.replicas.version", "transaction.version",
                                       NULL};

static const char same[] = "the setting already has that value";

static void roll_all(const struct change_reader *r, struct runbook_step *step)
{
    step->brokers = cluster_all(&r->state);
    for (uint32_t i = 0; i < r->state.broker_count; i++) {
        step->order[i] = (int8_t)i;
    }
}

static struct cluster_topic *own_topics(const struct change_reader *r, struct change *change)
{
    if (!change->topics) {
        change->topics = cluster_alloc(r->state.topic_count, sizeof *change->topics);
        memcpy(change->topics, r->state.topics, r->state.topic_count * sizeof *change->topics);
    }
    return change->topics;
}

/* ---- set ----------------------------------------------------------------------------------- */

/* The model's row for a number or a flag; NULL if it has none. */
static const struct sim_setting *row_of(const char *key)
{
    const struct sim_setting *row = cluster_setting(key, strlen(key));
    return row && (row->type == SIM_SETTING_COUNT || row->type == SIM_SETTING_BOOL) ? row : NULL;
}

static bool read_value(struct change_reader *r, const struct sim_setting *row, const char *text,
                       int64_t *value)
{
    if (row->type == SIM_SETTING_BOOL) {
        *value = strcasecmp(text, "true") == 0;
        return *value || strcasecmp(text, "false") == 0 ||
               cluster_fail(r->cluster, r->line, "%s: expected true or false", row->name);
    }
    char *end;
    *value = strtoll(text, &end, 10);
    *value = row->maximum == KAFKA_UNLIMITED && *value > row->maximum ? row->maximum : *value;
    return (end > text && !*end && *value >= row->minimum && *value <= row->maximum) ||
           cluster_fail(r->cluster, r->line, "%s: expected a whole number from %lld to %lld",
                        row->name, (long long)row->minimum, (long long)row->maximum);
}

static bool check_key(struct change_reader *r, const char *key, bool of_topic)
{
    const char *const *keys = of_topic ? kafka_topic_keys : kafka_server_keys;
    if (properties_lists(keys, key) || (!of_topic && properties_lists(features, key))) {
        return true;
    }
    if (!of_topic && properties_lists(kafka_topic_keys, key)) {
        return cluster_fail(r->cluster, r->line, "%s is a config of topics; add `topic NAME`", key);
    }
    struct suggestion suggestion = {.word = key};
    for (; *keys; keys++) {
        suggest_consider(&suggestion, *keys);
    }
    return cluster_fail(r->cluster, r->line, "%s is not a setting of Kafka's %s%s",
                        properties_may_print(key) ? key : "the key",
                        of_topic ? "topics" : "brokers", suggest_text(&suggestion, "").text);
}

/* A step that set a value to what it was has an effect after all, if it now keeps that value from
 * following its default. */
static void credit_pins(const struct change_reader *r, uint32_t index)
{
    for (uint32_t i = 0; i < r->runbook->count; i++) {
        struct change *change = r->runbook->steps[i].change;
        if (change && change->pinned == &kafka_server_settings[index] &&
            change->no_effect == same) {
            change->no_effect = NULL;
        }
    }
}

/* Set min.insync.replicas or unclean.leader.election.enable of one topic, or with NULL of all that
 * inherit it. */
static void set_durability(const struct change_reader *r, const struct cluster_topic *only,
                           uint32_t config, int64_t value, struct change *change)
{
    struct cluster_topic *topics = own_topics(r, change);
    const uint32_t index =
        config == KAFKA_CONFIG_MIN_ISR ? KAFKA_CONTROLLER_MIN_ISR : KAFKA_CONTROLLER_UNCLEAN;
    uint32_t kept = 0;
    bool changes = false;
    for (uint32_t i = 0; i < r->state.topic_count; i++) {
        struct cluster_topic *t = &topics[i];
        if (only ? only != &r->state.topics[i] : t->own >> config & 1) {
            kept += !only;
            continue;
        }
        changes |= value != (config == KAFKA_CONFIG_MIN_ISR ? t->min_isr : t->unclean);
        t->own |= (uint32_t)(only != NULL) << config;
        t->min_isr = config == KAFKA_CONFIG_MIN_ISR ? (uint32_t)value : t->min_isr;
        t->unclean = config == KAFKA_CONFIG_UNCLEAN ? value : t->unclean;
    }
    if (!only) {
        credit_pins(r, index);
    } else if (!changes && !(only->own >> config & 1)) {
        change->pinned = &kafka_server_settings[index];
    }
    if (!changes && !change->no_effect) {
        change->no_effect = kept == r->state.topic_count ? "every topic keeps its own value" : same;
    }
    if (kept > 0) {
        NOTE(change, "%u of %u topics keep their own value; `set ... topic NAME` changes that\n",
             kept, r->state.topic_count);
    }
    if (config == KAFKA_CONFIG_UNCLEAN && value && !cluster_obeys_unclean(&r->state)) {
        change->no_effect = CLUSTER_IGNORES_UNCLEAN;
        NOTE(change, CLUSTER_IGNORES_UNCLEAN "\n");
    }
}

const char *stage_leaves_out(const struct cluster *c, const char *key)
{
    /* clang-format off */
    static const char *const of_threads[] = {"num.io.threads", "num.network.threads",
        "queued.max.requests", NULL};
    static const char *const of_other_work[] = {"consumer_byte_rate", "default.replication.factor",
        "group.*", "log.cleaner.*", "num.partitions", "offsets.*", "replica.selector.class",
        "transaction.*", NULL};
    static const char *const of_kraft[] = {"broker.heartbeat.interval.ms",
        "broker.session.timeout.ms", "controller.quorum.*", "initial.*", "metadata.log.*",
        UNCLEAN_INTERVAL, NULL};
    static const char *const of_zookeeper[] = {"controlled.shutdown.max.retries",
        "controlled.shutdown.retry.backoff.ms", "leader.imbalance.per.broker.percentage",
        "zookeeper.*", NULL};
    /* clang-format on */
    const struct sim_plan_node *broker = sim_group_node(&c->scenario->plan, c->broker_group);
    if (properties_lists(of_threads, key) && broker->settings[KAFKA_SET_HANDLER_TIME].low == 0) {
        return "requests take no time in the model, unless --set gives request.handler.time.us";
    }
    if (properties_lists(c->zookeeper ? of_kraft : of_zookeeper, key)) {
        return c->zookeeper ? "it applies only to KRaft" : "it applies only to ZooKeeper mode";
    }
    return properties_lists(of_other_work, key)
               ? "a rehearsal has no consumers, transactions, compaction or new topics"
               : NULL;
}

/* The value that the steps so far have given a setting; NULL if none has. */
static const cJSON *last_set(const struct runbook *runbook, const char *key)
{
    const cJSON *last = NULL;
    for (uint32_t i = 0; i < runbook->count; i++) {
        const struct change *change = runbook->steps[i].change;
        const cJSON *value = change ? cJSON_GetObjectItem(change->settings, key) : NULL;
        last = value ? value : last;
    }
    return last;
}

/* Why a new value of a server setting changes nothing in the rehearsal; NULL if it may. */
static const char *idle_because(const struct change_reader *r, uint32_t index, int64_t value)
{
    const struct cluster *c = r->cluster;
    const char *key = kafka_server_settings[index].name;
    const cJSON *last = last_set(r->runbook, key);
    const struct sim_plan_node *node = kafka_reads_setting(true, index)
                                           ? cluster_controller(c)
                                           : sim_group_node(&c->scenario->plan, c->broker_group);
    const int64_t old = !last                ? node->settings[index].low
                        : cJSON_IsBool(last) ? cJSON_IsTrue(last)
                                             : (int64_t)last->valuedouble;
    return value == old ? same : stage_leaves_out(c, key);
}

/* Only a value that the model uses is shown, because any other may be a password. */
static bool set_pair(struct change_reader *r, const struct cluster_topic *topic, const char *key,
                     const char *text, struct runbook_step *step)
{
    struct change *change = step->change;
    const struct sim_setting *row = row_of(key);
    const ptrdiff_t index = row ? row - kafka_server_settings : -1;
    const bool is_durability =
        index == KAFKA_CONTROLLER_MIN_ISR || index == KAFKA_CONTROLLER_UNCLEAN;
    int64_t value = 0;
    if (!check_key(r, key, topic) || (row && !read_value(r, row, text, &value))) {
        return false;
    }
    if (index == KAFKA_CONTROLLER_ELR && kafka_release(r->state.version) < ELR_SINCE) {
        return cluster_fail(r->cluster, r->line, "%s needs Kafka 4.0; `upgrade` first", key);
    }
    const bool is_static =
        !topic && !properties_lists(features, key) &&
        (kafka_release(r->state.version) < DYNAMIC_SINCE || !properties_lists(dynamic_keys, key));
    NOTE(change, "%.100s%s%.30s %s%s\n", key, row ? "=" : "", row ? text : "",
         is_static ? "is static, so the brokers are restarted one by one" : "needs no restart",
         row ? "" : "; its value is not simulated");
    if (!row) {
        change->no_effect = "a new value is not simulated";
        ASSUME(change, "The new value of %.100s is assumed to do no harm.\n", key);
    } else if (survey_starts(key, "log.retention.")) {
        ASSUME(change, "The records that %.100s may delete are assumed to be unneeded.\n", key);
    }
    if (is_static) {
        roll_all(r, step);
    }
    if (is_durability) {
        set_durability(r, topic,
                       index == KAFKA_CONTROLLER_MIN_ISR ? KAFKA_CONFIG_MIN_ISR
                                                         : KAFKA_CONFIG_UNCLEAN,
                       value, change);
    } else if (row) {
        const char *reason = idle_because(r, (uint32_t)index, value);
        change->no_effect = change->no_effect ? change->no_effect : reason;
        change->pinned = reason == same ? row : change->pinned;
        cJSON_DeleteItemFromObject(change->settings, key);
        cJSON_AddItemToObject(change->settings, key,
                              row->type == SIM_SETTING_BOOL ? cJSON_CreateBool(value != 0)
                                                            : cJSON_CreateNumber((double)value));
    }
    change->elr = index == KAFKA_CONTROLLER_ELR ? value > 0 : change->elr;
    change->hands_over = index == KAFKA_SET_CONTROLLED_SHUTDOWN ? value : change->hands_over;
    return true;
}

bool change_read_set(struct change_reader *r, char *words, struct runbook_step *step)
{
    char *pairs[PAIRS_MAX];
    uint32_t count = 0;
    const struct cluster_topic *topic = NULL;
    bool good = true;
    for (char *word; good && (word = strtok_r(NULL, " \t", &words));) {
        if (strcasecmp(word, "topic") == 0 && !topic) {
            const char *name = strtok_r(NULL, " \t", &words);
            if (!name || !(topic = cluster_topic(&r->state, name))) {
                return cluster_fail(r->cluster, r->line, "the cluster has no topic \"%.*s\"",
                                    name ? (int)strcspn(name, "=") : 0, name ? name : "");
            }
        } else if ((good = count < PAIRS_MAX && strchr(word, '='))) {
            pairs[count++] = word;
        }
    }
    if (!good || count == 0) {
        return cluster_fail(r->cluster, r->line,
                            "expected up to %d words KEY=VALUE, and perhaps `topic NAME`; shorten "
                            "a value with blanks to one word",
                            PAIRS_MAX);
    }
    for (uint32_t i = 0; good && i < count; i++) {
        char *value = strchr(pairs[i], '=');
        *value++ = '\0';
        good = set_pair(r, topic, pairs[i], value, step);
    }
    if (snprintf(step->text, sizeof step->text, "set %s%s", pairs[0], count > 1 ? " ..." : "") >=
        (int)sizeof step->text) {
        memcpy(step->text + sizeof step->text - 4, "...", 4);
    }
    return good;
}

/* ---- upgrade ------------------------------------------------------------------------------- */

/* A setting that has the old default is taken for unset, and gets the new one. */
static void change_defaults(const struct change_reader *r, struct change *change)
{
    const struct sim_value *values = cluster_controller(r->cluster)->settings;
    for (uint32_t i = 0; i < KAFKA_SET_COUNT; i++) {
        const struct sim_setting *row = &kafka_server_settings[i];
        const int64_t old = kafka_default(r->state.version, row);
        const int64_t now = kafka_default(change->version, row);
        if (old == now || values[i].low != old || properties_lists(features, row->name)) {
            continue;
        }
        if (last_set(r->runbook, row->name)) {
            credit_pins(r, i);
            continue;
        }
        NOTE(change, "the default of %s changes from %lld to %lld\n", row->name, (long long)old,
             (long long)now);
        if (i == KAFKA_CONTROLLER_UNCLEAN) {
            set_durability(r, NULL, KAFKA_CONFIG_UNCLEAN, now, change);
        } else {
            cJSON_AddNumberToObject(change->settings, row->name, (double)now);
        }
    }
}

/* The rules that decide whether a partition serves. */
static void note_new_rules(const struct change_reader *r, struct change *change)
{
    const struct cluster *c = &r->state;
    const uint64_t gained = kafka_rules(change->version) & ~c->rules;
    bool unclean = false;
    for (uint32_t i = 0; i < c->topic_count; i++) {
        unclean |= c->topics[i].unclean;
    }
    if (unclean && !c->zookeeper && kafka_has_rule(gained, KAFKA_RULE_KRAFT_UNCLEAN_SETTING)) {
        NOTE(change, "the controllers begin to obey unclean.leader.election.enable=true\n");
    }
    if (kafka_has_rule(gained, KAFKA_RULE_STRICT_MIN_ISR)) {
        NOTE(change, "below min.insync.replicas, consumers no longer get new records\n");
    }
    if (!c->elr && kafka_release(change->version) >= ELR_SINCE) {
        NOTE(change, "eligible leader replicas stay off until `set %s=1`\n", features[0]);
    }
}

bool change_read_upgrade(struct change_reader *r, char *words, struct runbook_step *step)
{
    struct change *change = step->change;
    const char *name = strtok_r(NULL, " \t", &words);
    name = name && strcasecmp(name, "to") == 0 ? strtok_r(NULL, " \t", &words) : name;
    const bool zookeeper = r->state.zookeeper;
    const bool has_mode = name && (survey_starts(name, "zk-") || survey_starts(name, "kraft-"));
    const uint32_t release = name && !strtok_r(NULL, " \t", &words)
                                 ? control_plane_release(has_mode ? strchr(name, '-') + 1 : name, 0)
                                 : 0;
    struct control_plane plane = {0};
    if (release == 0) {
        return cluster_fail(r->cluster, r->line, "expected a version, as in `upgrade 4.1`");
    }
    const uint32_t running = r->release ? r->release : cluster_release_of(r->cluster);
    if (release < running || (has_mode && *name == 'z' && !zookeeper)) {
        return cluster_fail(r->cluster, r->line,
                            "the cluster runs Kafka %u.%u with %s; a downgrade is not modelled",
                            running / 100, running % 100, zookeeper ? "ZooKeeper" : "KRaft");
    }
    if (!control_plane_choose(&plane, zookeeper, release) ||
        (has_mode && *name == 'k' && zookeeper)) {
        return cluster_fail(r->cluster, r->line,
                            "the cluster uses ZooKeeper, which Kafka 4 lacks; upgrade it to 3.9, "
                            "migrate it to KRaft, and import it again");
    }
    if (release == running) {
        change->no_effect = "the cluster already runs this release";
        NOTE(change, "the cluster already runs this release, so the step only restarts it\n");
    }
    r->release = release;
    change->version = plane.version;
    change->restarts_controllers = !zookeeper;
    change->rolls_twice = zookeeper;
    cJSON_AddStringToObject(change->settings, "kafka.version", kafka_versions[plane.version]);
    NOTE(change, "restarts %s, with the rules of %s\n",
         zookeeper ? "each broker twice, the second time for inter.broker.protocol.version"
                   : "each controller and then each broker",
         kafka_versions[plane.version]);
    roll_all(r, step);
    const char *no_effect = change->no_effect; /* A default that no topic inherits is no gap. */
    change_defaults(r, change);
    change->no_effect = no_effect;
    note_new_rules(r, change);
    return true;
}
