/* The settings of the surveyed servers. The model has one value of a setting for all of them. */
#include "cli/kafka/import/survey.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "nodes/kafka/common/server.h"
#include "nodes/kafka/config/keys.h"
#include "reports/base/errors.h"
#include "scenarios/src/values/suggest.h"
#include "sim/base/sort.h"

#define ROLES "process.roles"
#define VOTERS "controller.quorum.voters"
#define ENSEMBLE "zookeeper.connect"
#define RACK "broker.rack"

/* ---- Keys ---------------------------------------------------------------------------------- */

/* They say how the cluster is put together. */
static const char *const structure_keys[] = {ROLES,
                                             VOTERS,
                                             ENSEMBLE,
                                             RACK,
                                             "node.id",
                                             "broker.id",
                                             "controller.quorum.bootstrap.servers",
                                             "inter.broker.protocol.version",
                                             "zookeeper.metadata.migration.enable",
                                             NULL};

/* NULL if the model has no such setting, or if the import writes it itself. */
static const struct sim_setting *modelled(const char *key)
{
    const struct sim_setting *row = cluster_setting(key, strlen(key));
    return !row || row == &kafka_server_settings[KAFKA_SET_VERSION] ||
                   row->type == SIM_SETTING_TEXT || suggest_is_listed(structure_keys, key)
               ? NULL
               : row;
}

bool survey_is_key(const char *key)
{
    return properties_lists(kafka_server_keys, key) || modelled(key) != NULL;
}

/* A key of a plug-in is listed. A typo in a key that decides the results is refused. */
static bool take_unknown(struct survey *s, const struct survey_pair *pair)
{
    struct suggestion near = {.word = pair->key};
    for (uint32_t i = 0; i < KAFKA_SET_COUNT; i++) {
        suggest_consider(&near, kafka_server_settings[i].name);
    }
    for (const char *const *known = kafka_server_keys; *known; known++) {
        suggest_consider(&near, *known);
    }
    const bool is_typo = near.nearest && near.distance > 0 && near.distance <= PROPERTIES_TYPO_MAX;
    const bool is_miscased = near.nearest && near.distance == 0 && survey_is_key(near.nearest);
    if ((is_typo || is_miscased) &&
        (modelled(near.nearest) || suggest_is_listed(structure_keys, near.nearest))) {
        return errors_in(pair->at.file, pair->at.line,
                         "Kafka has no setting \"%s\", and ignores it; did you mean '%s'? Correct "
                         "or remove it",
                         pair->key, near.nearest);
    }
    /* A line without a value may be the rest of a password. */
    if (!*pair->value || !properties_may_print(pair->key)) {
        survey_note(&s->foreign, survey_print(s, "line %u of %s", pair->at.line, pair->at.file));
    } else if (is_typo || is_miscased ||
               (near.nearest && near.distance > 0 && strstr(near.nearest, pair->key))) {
        survey_note(&s->foreign,
                    survey_print(s, "%s (did you mean '%s'?)", pair->key, near.nearest));
    } else {
        survey_note(&s->foreign, pair->key);
    }
    return true;
}

/* ---- Values: each function returns one in its only spelling, or NULL after a message -------- */

static const char *refused(const struct survey_pair *pair, const char *expected)
{
    (void)survey_refuse(pair, expected);
    return NULL;
}

static const char *roles_of(struct survey *s, const struct survey_pair *pair)
{
    bool broker = false, controller = false;
    char *rest = survey_print(s, "%s", pair->value);
    for (const char *word; (word = strsep(&rest, "[], "));) {
        broker |= strcmp(word, "broker") == 0;
        controller |= strcmp(word, "controller") == 0;
        if (*word && strcmp(word, "broker") != 0 && strcmp(word, "controller") != 0) {
            return refused(pair, "broker, controller or both");
        }
    }
    return !controller ? "broker" : broker ? "broker,controller" : "controller";
}

/* "3@c:9093,1@a:9093" becomes "1,3". */
static const char *voters_of(struct survey *s, const struct survey_pair *pair)
{
    uint64_t ids[SURVEY_SERVERS_MAX];
    uint32_t count = 0;
    char *rest = survey_print(s, "%s", pair->value + (*pair->value == '['));
    for (char *item; (item = strsep(&rest, ",")) && *(item = survey_trim(item));) {
        item[strcspn(item, "@]")] = '\0';
        const int32_t id = survey_number(item);
        if (id < 0 || count == SURVEY_SERVERS_MAX) {
            return refused(pair, "a list such as 1@host:9093,2@host:9093");
        }
        ids[count++] = (uint64_t)id;
    }
    sim_sort(ids, count, sizeof *ids, sim_compare_words);
    const char *list = "";
    for (uint32_t i = 0; i < count; i++) {
        list = survey_print(s, "%s%s%" PRIu64, list, i ? "," : "", ids[i]);
    }
    return list;
}

static const char *count_of(struct survey *s, const struct survey_pair *pair,
                            const struct sim_setting *setting)
{
    char *end;
    int64_t number = strtoll(pair->value, &end, 10);
    /* Java's Long.MAX_VALUE, and any other huge long, means "no limit". */
    if (number > setting->maximum && (number == INT64_MAX || setting->maximum > INT32_MAX)) {
        number = setting->maximum;
    }
    if (*end || end == pair->value || number < setting->minimum || number > setting->maximum) {
        return refused(pair, survey_print(s, "a whole number from %" PRId64 " to %" PRId64,
                                          setting->minimum, setting->maximum));
    }
    return survey_print(s, "%" PRId64, number);
}

static const char *value_of(struct survey *s, const struct survey_pair *pair,
                            const struct sim_setting *setting)
{
    const char *value = pair->value;
    if (strcmp(pair->key, RACK) == 0 && strchr(value, '=')) { /* It is printed and written. */
        return refused(pair, "a name; does this line run on into another setting?");
    }
    if (!setting) {
        return strcmp(pair->key, ROLES) == 0    ? roles_of(s, pair)
               : strcmp(pair->key, VOTERS) == 0 ? voters_of(s, pair)
                                                : value;
    }
    switch (setting->type) {
    case SIM_SETTING_COUNT:
        return count_of(s, pair, setting);
    case SIM_SETTING_BOOL:
        return strcasecmp(value, "true") == 0    ? "true"
               : strcasecmp(value, "false") == 0 ? "false"
                                                 : refused(pair, "true or false");
    case SIM_SETTING_CHOICE: {
        const char *choices = "one of:";
        for (const char *const *choice = setting->choices; *choice; choice++) {
            choices = survey_print(s, "%s %s", choices, *choice);
        }
        return suggest_is_listed(setting->choices, value) ? value : refused(pair, choices);
    }
    default:
        return value[strspn(value, "0123456789. numsh")] ? refused(pair, "a time") : value;
    }
}

/* ---- Keeping ------------------------------------------------------------------------------- */

/* Do two settings of one key claim different things about one server, or about the quorum? */
static bool contradict(const struct survey_setting *a, const struct survey_setting *b)
{
    const char *key = a->pair.key;
    const bool same_server = a->scope.server == b->scope.server;
    const bool overlap =
        same_server || a->scope.server == SURVEY_ALL || b->scope.server == SURVEY_ALL;
    if (strcmp(a->pair.value, b->pair.value) == 0 || a->scope.rank != b->scope.rank) {
        return false;
    }
    if (same_server && a->pair.at.file == b->pair.at.file) {
        return false; /* A log has a dump for each start. */
    }
    if (strcmp(key, ROLES) == 0 || strcmp(key, RACK) == 0) {
        return same_server && a->scope.server != SURVEY_ALL;
    }
    return strcmp(key, VOTERS) == 0 || (overlap && modelled(key));
}

static bool keep(struct survey *s, const struct survey_setting *new)
{
    struct survey_setting *slot = NULL;
    for (uint32_t i = 0; i < s->setting_count; i++) {
        struct survey_setting *old = &s->settings[i];
        if (strcmp(old->pair.key, new->pair.key) != 0) {
            continue;
        }
        if (contradict(old, new)) {
            return errors_in(
                new->pair.at.file, new->pair.at.line,
                "%s is %s here, but %s in %s:%u; pass inputs that describe one cluster "
                "at one time",
                new->pair.key, new->pair.value, old->pair.value, old->pair.at.file,
                old->pair.at.line);
        }
        slot = old->scope.server == new->scope.server && old->scope.rank == new->scope.rank ? old
                                                                                            : slot;
    }
    slot = slot ? slot : cluster_append((void *)&s->settings, &s->setting_count, sizeof *slot);
    *slot = *new;
    return true;
}

bool survey_set(struct survey *s, const struct survey_pair *pair, struct survey_scope scope)
{
    const struct sim_setting *setting = modelled(pair->key);
    if (!setting && !suggest_is_listed(structure_keys, pair->key)) {
        if (scope.printed) {
            return true;
        }
        if (!survey_is_key(pair->key) || strpbrk(pair->key, " \t\n\"=")) {
            return take_unknown(s, pair);
        }
        survey_note(&s->ignored, pair->key);
        return true;
    }
    const bool may_be_empty = !setting || scope.printed || setting->type == SIM_SETTING_CHOICE;
    if (strcmp(pair->value, "null") == 0 || strcmp(pair->value, "[]") == 0 ||
        (!*pair->value && may_be_empty)) {
        return true;
    }
    const struct survey_setting new = {{pair->key, value_of(s, pair, setting), pair->at}, scope};
    return new.pair.value &&keep(s, &new);
}

struct survey_server *survey_find_server(struct survey *s, int32_t id)
{
    for (uint32_t i = 0; i < s->server_count; i++) {
        if (s->servers[i].id == id) {
            return &s->servers[i];
        }
    }
    return NULL;
}

struct survey_server *survey_server(struct survey *s, int32_t id, struct survey_place at)
{
    if (survey_find_server(s, id)) {
        return survey_find_server(s, id);
    }
    if (s->server_count == SURVEY_SERVERS_MAX) {
        errors_in(at.file, at.line, "too many servers; the limit is %d brokers", KAFKA_BROKERS_MAX);
        return NULL;
    }
    s->servers[s->server_count] = (struct survey_server){.id = id, .broker = true, .at = at};
    return &s->servers[s->server_count++];
}

int32_t survey_id(const struct survey_pairs *pairs)
{
    const struct survey_pair *node = survey_pair(pairs, "node.id");
    const struct survey_pair *broker = survey_pair(pairs, "broker.id");
    const int32_t id = survey_number(node ? node->value : NULL);
    return id >= 0 ? id : survey_number(broker ? broker->value : NULL);
}

bool survey_configure(struct survey *s, const struct survey_pairs *pairs, struct survey_scope scope)
{
    for (uint32_t i = 0; i < pairs->count; i++) {
        const struct survey_pair *pair = &pairs->items[i];
        const bool is_replaced = survey_is_key(pair->key) && survey_pair(pairs, pair->key) != pair;
        if (!is_replaced && !survey_set(s, pair, scope)) {
            return false;
        }
    }
    s->has_configuration |= pairs->count > 0;
    if (scope.server == SURVEY_ALL || pairs->count == 0) {
        return true;
    }
    struct survey_server *server = survey_server(s, scope.server, pairs->items[0].at);
    const char *roles = survey_value_on(s, ROLES, scope.server);
    if (server) {
        server->whole = true;
        server->broker = !roles || strstr(roles, "broker");
        server->controller = roles && strstr(roles, "controller");
    }
    return server != NULL;
}

/* ---- Choosing ------------------------------------------------------------------------------ */

const char *survey_value_on(const struct survey *s, const char *key, int32_t server)
{
    const struct survey_setting *best = NULL;
    for (uint32_t i = 0; i < s->setting_count; i++) {
        const struct survey_setting *setting = &s->settings[i];
        const bool is_own = setting->scope.server == server;
        if ((is_own || setting->scope.server == SURVEY_ALL) &&
            strcmp(setting->pair.key, key) == 0 &&
            (!best || setting->scope.rank + is_own > best->scope.rank)) {
            best = setting;
        }
    }
    return best ? best->pair.value : NULL;
}

/* Does an input have the configuration of a server with this role? */
static bool has_role(const struct survey *s, bool controller)
{
    bool found = false;
    for (const struct survey_server *v = s->servers; v < s->servers + s->server_count; v++) {
        found |= v->whole && (controller ? v->controller : v->broker);
    }
    return found;
}

const char *survey_value(const struct survey *s, const char *key)
{
    const char *value = NULL;
    for (uint32_t i = 0; !value && i < s->server_count; i++) {
        if (s->servers[i].broker || !has_role(s, false)) {
            value = survey_value_on(s, key, s->servers[i].id);
        }
    }
    return value ? value : survey_value_on(s, key, SURVEY_ALL);
}

/* Does this server's value of a setting count? A server without the role that reads the setting
 * counts only if no other is known. */
static bool counts(const struct survey *s, const struct survey_server *server, const char *key)
{
    static const char *const of_controllers[] = {"controller.quorum.", "broker.session.",
                                                 "metadata.log.",      "unclean.",
                                                 "auto.leader.",       "leader.imbalance."};
    bool controller = false;
    for (size_t i = 0; i < sizeof of_controllers / sizeof *of_controllers; i++) {
        controller |= !s->plane.zookeeper && survey_starts(key, of_controllers[i]);
    }
    /* With eligible leader replicas, the controller's value becomes the cluster's. */
    if (strcmp(key, "min.insync.replicas") == 0 && kafka_release(s->plane.version) > 400) {
        return true;
    }
    return (controller ? server->controller : server->broker) || !has_role(s, controller);
}

static int64_t magnitude(const char *value)
{
    return strcmp(value, "true") == 0 ? 1 : strtoll(value, NULL, 10);
}

/* Of two values, the one with which a failure does harm sooner, or for longer. */
static const char *worse_of(const char *key, const char *a, const char *b)
{
    const bool more_is_worse = strstr(key, "timeout") || strstr(key, ".lag.") ||
                               strstr(key, "flush") || strstr(key, "unclean") ||
                               strstr(key, "min.i");
    return (magnitude(a) > magnitude(b)) == more_is_worse ? a : b;
}

static const char *default_of(struct survey *s, const struct sim_setting *setting)
{
    const int64_t value = kafka_default(s->plane.version, setting);
    return setting->type == SIM_SETTING_BOOL     ? value ? "true" : "false"
           : setting->type == SIM_SETTING_CHOICE ? setting->choices[value]
           : setting->type == SIM_SETTING_COUNT  ? survey_print(s, "%" PRId64, value)
                                                 : NULL;
}

/* NULL: no server that counts has the setting. */
static const char *choose(struct survey *s, const struct sim_setting *setting)
{
    const char *key = setting->name, *chosen = NULL, *other = NULL;
    bool is_set = false;
    for (const struct survey_server *v = s->servers; v < s->servers + s->server_count; v++) {
        const char *own = survey_value_on(s, key, v->id);
        const char *value = own || !v->whole ? own : default_of(s, setting);
        if (!value || !counts(s, v, key)) {
            continue;
        }
        const char *worse = chosen ? worse_of(key, chosen, value) : value;
        if (chosen && strcmp(chosen, value) != 0) {
            other = worse == value ? chosen : value;
        }
        chosen = worse;
        is_set |= own != NULL;
    }
    if (other) {
        SURVEY_ASSUME(s,
                      "The servers differ in %s, and %s is used for all; --set %s=%s tries another "
                      "of their values.",
                      key, chosen, key, other);
    }
    return is_set ? chosen : survey_value_on(s, key, SURVEY_ALL);
}

void survey_choose_settings(struct survey *s)
{
    s->config = cJSON_CreateObject();
    for (uint32_t i = 0; i < KAFKA_SET_COUNT; i++) {
        const struct sim_setting *setting = &kafka_server_settings[i];
        const char *key = setting->name;
        const char *value = modelled(key) ? choose(s, setting)
                            : strcmp(key, ROLES) == 0 || strcmp(key, RACK) == 0
                                ? survey_value(s, key)
                                : NULL;
        if (value && setting->type == SIM_SETTING_COUNT) {
            cJSON_AddNumberToObject(s->config, key, (double)magnitude(value));
        } else if (value && setting->type == SIM_SETTING_BOOL) {
            cJSON_AddBoolToObject(s->config, key, magnitude(value) != 0);
        } else if (value) {
            cJSON_AddStringToObject(s->config, key, value);
        }
    }
}
