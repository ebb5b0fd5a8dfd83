/* Environment variables, and the settings that the start-up scripts of the images make of them:
 * Apache's KafkaDockerWrapper, Confluent's kafka.properties.template, Bitnami's libkafka.sh, and
 * wurstmeister's start-kafka.sh and create-topics.sh. */
#include "cli/kafka/import/survey.h"

#include <ctype.h>
#include <stdlib.h>

#include "reports/base/errors.h"
#include "scenarios/src/values/suggest.h"

#define PREFIX "KAFKA_"
#define BITNAMI_PREFIX "KAFKA_CFG_"
#define GENERATED_ID 1001 /* The first above reserved.broker.max.id. */

enum image variables_image(const char *name, uint32_t *release)
{
    const char *slash = strrchr(name, '/');
    const char *base = slash ? slash + 1 : name;
    const size_t length = strcspn(base, ":@");
    const char *tag = base[length] == ':' ? base + length + 1 : "";
    char word[40];
    (void)snprintf(word, sizeof word, "%.*s", (int)length, base);
    *release = 0;
    if (IS_ONE_OF(word, "cp-kafka", "cp-server", "cp-enterprise-kafka", "confluent-local")) {
        *release = control_plane_release(tag, true);
        return strcmp(word, "confluent-local") == 0 ? IMAGE_CONFLUENT_LOCAL : IMAGE_OTHER_KAFKA;
    }
    if (strcmp(word, "kafka") != 0 && strcmp(word, "kafka-native") != 0) {
        return IMAGE_UNKNOWN;
    }
    const enum image image = strstr(name, "bitnami")   ? IMAGE_BITNAMI
                             : strstr(name, "apache/") ? IMAGE_APACHE
                                                       : IMAGE_OTHER_KAFKA;
    if (strstr(tag, "kafka-")) { /* Strimzi's 0.45.0-kafka-3.9.0 */
        *release = control_plane_release(strstr(tag, "kafka-"), false);
    } else if (image != IMAGE_OTHER_KAFKA || strstr(name, "wurstmeister/")) {
        *release = control_plane_release(tag, false); /* Others number their own releases. */
    }
    return image;
}

/* ---- Variables in scripts, Dockerfiles and `docker run` commands ---------------------------- */

/* A variable without a value stays, as ${NAME}. */
static char *expand(struct survey *s, const char *text, const struct survey_pairs *known)
{
    struct compose c = {.keeps_unset = true};
    cJSON *values = cJSON_CreateObject();
    for (uint32_t i = strchr(text, '$') ? known->count : 0; i-- > 0;) {
        if (strstr(text, known->items[i].key)) {
            (void)cJSON_AddItemToObject(values, known->items[i].key,
                                        cJSON_CreateStringReference(known->items[i].value));
        }
    }
    char *result = survey_print(
        s, "%s", compose_expand(&c, &(struct compose_scope){{values}, NULL}, NULL, text));
    cJSON_Delete(values);
    compose_release(&c);
    return survey_trim(result);
}

/* A shell and a Dockerfile allow several assignments on a line. */
static size_t length_before_assignment(const char *text, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        const size_t name = isblank((unsigned char)text[i]) && isupper((unsigned char)text[i + 1])
                                ? strspn(text + i + 1, VARIABLE_LETTERS)
                                : 0;
        if (name > 0 && text[i + 1 + name] == '=') {
            return i;
        }
    }
    return length;
}

/* Take NAME=VALUE or NAME: VALUE, with quotes around the value or the whole. An unquoted value ends
 * at one of `ends`. Returns the rest of the line. */
static char *take_variable(struct survey *s, char *text, const char *ends, struct survey_place at,
                           struct survey_pairs *found)
{
    char quote[2] = {(char)(*text == '"' || *text == '\'' ? *text : '\0'), '\0'};
    char *name = text + (*quote != '\0');
    const size_t length = strspn(name, VARIABLE_LETTERS);
    char *value = name + length + strspn(name + length, " ");
    if (length == 0 || (*value != '=' && *value != ':')) {
        return name + length;
    }
    value += 1 + (*ends ? 0 : strspn(value + 1, " \t"));
    if (!*quote && (*value == '"' || *value == '\'')) {
        *quote = *value++;
    }
    const char *comment = *quote ? NULL : strstr(value, " #");
    size_t size = strcspn(value, *quote ? quote : ends);
    size = comment && (size_t)(comment - value) < size ? (size_t)(comment - value) : size;
    size = *quote ? size : length_before_assignment(value, size);
    const char *raw = survey_print(s, "%.*s", (int)size, value);
    survey_add_pair(found, survey_print(s, "%.*s", (int)length, name),
                    *quote == '\'' ? raw : expand(s, raw, found), at);
    return value + size + (value[size] != '\0');
}

/* The options -e and --env of `docker run`; false if the line has none. */
static bool take_options(struct survey *s, char *line, struct survey_place at,
                         struct survey_pairs *found)
{
    bool any = false;
    while (*line) {
        const size_t option = survey_starts(line, "-e ")                                       ? 3
                              : survey_starts(line, "--env ") || survey_starts(line, "--env=") ? 6
                                                                                               : 0;
        line = option
                   ? take_variable(s, line + option + strspn(line + option, " "), " \t", at, found)
                   : line + strcspn(line, " \t");
        line += strspn(line, " \t");
        any |= option > 0;
    }
    return any;
}

static void collect(struct survey *s, const char *file, char *text, struct survey_pairs *found)
{
    struct survey_place at = {file, 1};
    for (char *line; (line = survey_line(&text)); at.line++) {
        line = survey_trim(line);
        if (*line && line[strlen(line) - 1] == '\\') {
            line[strlen(line) - 1] = '\0';
        }
        if (*line == '#' || (!isupper((unsigned char)*line) && take_options(s, line, at, found))) {
            continue;
        }
        line += survey_starts(line, "export ") ? 7 : survey_starts(line, "ENV ") ? 4 : *line == '-';
        do {
            line = take_variable(s, survey_trim(line), "", at, found);
            line += strspn(line, " \t");
        } while (isupper((unsigned char)*line));
    }
}

/* ---- Settings ------------------------------------------------------------------------------ */

/* One underscore stands for a dot, two for an underscore, and three for a hyphen. */
static const char *key_of(struct survey *s, const char *name)
{
    char *key = survey_print(s, "%s", name), *end = key;
    while (*name) {
        const size_t run = strspn(name, "_") < 3 ? strspn(name, "_") : 3;
        *end++ = (char)(run ? " ._-"[run] : tolower((unsigned char)*name));
        name += run ? run : 1;
    }
    *end = '\0';
    return key;
}

/* The key for which Bitnami's image accepts a variable without CFG_; NULL if there is none. Only
 * those that the import uses are here. */
static const char *bitnami_alias(const char *key)
{
    /* clang-format off */
    static const char *const aliases[] = {
        "broker.id", "node.id", "controller.quorum.voters", "process.roles", "zookeeper.connect",
        "default.replication.factor", "log.flush.interval.messages", "log.flush.interval.ms",
        "log.retention.bytes", "log.retention.hours", "log.segment.bytes", "message.max.bytes",
        "num.io.threads", "num.network.threads", "num.partitions",
        "offsets.topic.replication.factor", "transaction.state.log.min.isr",
        "transaction.state.log.replication.factor", NULL};
    /* clang-format on */
    return suggest_is_listed(aliases, key)         ? key
           : strcmp(key, "segment.bytes") == 0     ? "log.segment.bytes"
           : strcmp(key, "max.message.bytes") == 0 ? "message.max.bytes"
                                                   : NULL;
}

/* "NAME:PARTITIONS:REPLICAS[:CLEANUP_POLICY],..." */
static bool create_topics(struct survey *s, const struct survey_pair *variable,
                          const struct survey_pair *separator)
{
    char *rest = survey_print(s, "%s", variable->value);
    for (char *item;
         (item = strsep(&rest, separator && *separator->value ? separator->value : ",\n"));) {
        item = survey_trim(item);
        if (!*item) {
            continue;
        }
        const char *name = strsep(&item, ":");
        const int32_t partitions = survey_number(strsep(&item, ":"));
        const int32_t replicas = survey_number(strsep(&item, ":"));
        if (partitions < 1 || replicas < 1) {
            return survey_refuse(variable, "a list of NAME:PARTITIONS:REPLICAS");
        }
        struct survey_topic *topic = survey_add_topic(s, name, variable->at);
        topic->declared = true;
        topic->partitions = (uint32_t)partitions;
        topic->replicas = (uint32_t)replicas;
        if (item) {
            survey_add_pair(&topic->configs, "cleanup.policy", item, variable->at);
        }
    }
    return true;
}

/* Bitnami's aliases come last, because they replace the variables with CFG_. */
static void convert(struct survey *s, const struct survey_pairs *variables, bool bitnami,
                    struct survey_pairs *settings)
{
    for (uint32_t turn = 0; turn < 2 * variables->count; turn++) {
        const struct survey_pair *v = &variables->items[turn % variables->count];
        const bool has_cfg = survey_starts(v->key, BITNAMI_PREFIX);
        if (!survey_starts(v->key, PREFIX) || has_cfg != (turn < variables->count) ||
            survey_starts(v->key, PREFIX "CREATE_TOPICS")) {
            continue;
        }
        const char *name = v->key + strlen(has_cfg ? BITNAMI_PREFIX : PREFIX);
        const char *key = key_of(s, name);
        if (bitnami && !has_cfg && bitnami_alias(key)) {
            survey_add_pair(settings, bitnami_alias(key), v->value, v->at);
        } else if (bitnami != has_cfg) {
            const char *hint = survey_print(s, "%s (this image reads %s%s)", v->key,
                                            has_cfg ? PREFIX : BITNAMI_PREFIX, name);
            survey_note(&s->foreign, survey_is_key(key) ? hint : v->key);
        } else if (!survey_is_key(key) && !properties_may_print(key)) {
            survey_note(&s->foreign, v->key);
        } else if (*v->value || (!bitnami && survey_is_key(key))) {
            survey_add_pair(settings, key, v->value, v->at);
        }
    }
}

/* Bitnami's image starts from the server.properties that Kafka ships. Apache's does so only without
 * any variable; confluent-local has the same values as defaults. */
static bool add_image_defaults(struct survey *s, enum image image, bool bare, int32_t id,
                               struct survey_place at)
{
    static const char *const defaults[][2] = {{"offsets.topic.replication.factor", "1"},
                                              {"transaction.state.log.replication.factor", "1"},
                                              {"transaction.state.log.min.isr", "1"},
                                              {"process.roles", "broker,controller"}};
    const size_t count = image == IMAGE_CONFLUENT_LOCAL || (image == IMAGE_APACHE && bare) ? 4
                         : image == IMAGE_BITNAMI                                          ? 3
                                                                                           : 0;
    bool good = true;
    for (size_t i = 0; good && i < count; i++) {
        good = survey_set(s, &(struct survey_pair){defaults[i][0], defaults[i][1], at},
                          (struct survey_scope){id, SURVEY_OF_IMAGE, false});
    }
    return good;
}

static bool is_listed(struct survey *s, int32_t id, const char *file)
{
    const struct survey_server *v = survey_find_server(s, id);
    return v && v->listed && (!file || v->at.file == file);
}

static bool add_listed(struct survey *s, struct survey_pairs *settings, enum image image,
                       struct survey_place at)
{
    const struct survey_pair *given = survey_pair(settings, "node.id");
    const bool bare = settings->count == 0;
    int32_t id = survey_id(settings);
    given = given ? given : survey_pair(settings, "broker.id");
    if (id == SURVEY_ALL && given && strcmp(given->value, "-1") != 0) {
        return survey_refuse(given, "a whole number");
    }
    if (is_listed(s, id, at.file)) {
        return errors_in(at.file, at.line,
                         "another server has the id %d, too; if the file has several clusters, "
                         "import a copy with one of them",
                         id);
    }
    if (id == SURVEY_ALL) {
        const bool generated = survey_pair(settings, "zookeeper.connect") != NULL;
        for (id = generated ? GENERATED_ID : 1; is_listed(s, id, NULL);) {
            id++;
        }
    }
    struct survey_server *server = survey_server(s, id, at);
    if (!server) {
        return false;
    }
    server->listed = true;
    server->at = at;
    if (bare) {
        survey_add_pair(settings, "node.id", survey_print(s, "%d", id), at);
    }
    return add_image_defaults(s, image, bare, id, at) &&
           survey_configure(s, settings, (struct survey_scope){id, SURVEY_STATIC, false});
}

bool variables_configure(struct survey *s, const struct survey_pairs *variables, enum image image,
                         uint32_t count, struct survey_place at)
{
    struct survey_pairs settings = {0};
    for (uint32_t i = 0; image == IMAGE_UNKNOWN && i < variables->count; i++) {
        image = survey_starts(variables->items[i].key, BITNAMI_PREFIX) ? IMAGE_BITNAMI : image;
    }
    convert(s, variables, image == IMAGE_BITNAMI, &settings);
    const struct survey_pair *topics = survey_pair(variables, PREFIX "CREATE_TOPICS");
    bool good = !topics ||
                create_topics(s, topics, survey_pair(variables, PREFIX "CREATE_TOPICS_SEPARATOR"));
    for (uint32_t i = 0; good && i < count; i++) {
        good = add_listed(s, &settings, image, at);
    }
    if (good && count == 0) {
        const struct survey_scope scope = {survey_id(&settings), SURVEY_STATIC, false};
        good = add_image_defaults(s, image, false, scope.server, at) &&
               survey_configure(s, &settings, scope);
    }
    free(settings.items);
    return good;
}

/* The image that a `docker run` command or a Dockerfile names. */
static enum image find_image(struct survey *s, const char *file, const char *text)
{
    char *rest = survey_print(s, "%s", text);
    for (const char *word; (word = strsep(&rest, " \t\n"));) {
        uint32_t release = 0;
        const bool may_be = isalpha((unsigned char)*word) && strchr(word, '/') &&
                            !strchr(word, '=') && !strstr(word, ":/");
        const enum image image = may_be ? variables_image(word, &release) : IMAGE_UNKNOWN;
        if (image != IMAGE_UNKNOWN) {
            survey_add_release(s, release, (struct survey_place){file, 0});
            return image;
        }
    }
    return IMAGE_UNKNOWN;
}

bool variables_read(struct survey *s, const char *file, char *text)
{
    struct survey_pairs variables = {0};
    const enum image image = find_image(s, file, text);
    struct script script = {s, {file, 1}, 1};
    if (strstr(text, "kafka-topics") || strstr(text, "kafka-configs")) {
        script_read(&script, text, true);
    }
    collect(s, file, text, &variables);
    bool good = !script.failed;
    for (uint32_t i = 0; good && i < variables.count; i++) {
        const struct survey_pair *v = &variables.items[i];
        if (survey_starts(v->key, PREFIX) &&
            (strstr(v->key, "_NODE_ID") || strstr(v->key, "_BROKER_ID")) &&
            strcmp(survey_pair(&variables, v->key)->value, v->value) != 0) {
            good =
                errors_in(file, v->at.line,
                          "%s has another value further down; pass a file for each server", v->key);
        }
    }
    good = good && variables_configure(s, &variables, image, 0, (struct survey_place){file, 0});
    free(variables.items);
    return good;
}
