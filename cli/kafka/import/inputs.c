/* Detects the format of an input, and has what its readers share. */
#include "cli/kafka/import/survey.h"

#include <ctype.h>
#include <stdlib.h>

#include "reports/base/errors.h"
#include "scenarios/src/text/decode.h"
#include "scenarios/src/text/properties.h"

#define NOTES_MAX 500

/* ---- Memory and texts ---------------------------------------------------------------------- */

void *survey_own(struct survey *s, void *memory)
{
    void **slot = cluster_append((void *)&s->owned, &s->owned_count, sizeof *slot);
    return *slot = memory;
}

void survey_release(struct survey *s)
{
    for (uint32_t i = 0; i < s->topic_count; i++) {
        free(s->topics[i].configs.items);
    }
    for (uint32_t i = 0; i < s->owned_count; i++) {
        free(s->owned[i]);
    }
    free((void *)s->owned);
    free(s->settings);
    free(s->rows);
    free(s->topics);
    free(s->resources);
    free((void *)s->sets.items);
    free((void *)s->ignored.items);
    free((void *)s->foreign.items);
    free((void *)s->assumptions.items);
    cJSON_Delete(s->config);
    cJSON_Delete(s->trees);
    *s = (struct survey){0};
}

char *survey_line(char **text)
{
    return *text && **text ? strsep(text, "\n") : NULL;
}

char *survey_trim(char *text)
{
    while (decode_blank(text) > 0) {
        text += decode_blank(text);
    }
    char *end = text;
    for (char *at = text; *at;) {
        const size_t blank = decode_blank(at) + (*at == '\n');
        at += blank ? blank : 1;
        end = blank ? end : at;
    }
    *end = '\0';
    return text;
}

bool survey_starts(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

int32_t survey_number(const char *text)
{
    char *end = NULL;
    const long long number = text && isdigit((unsigned char)*text) ? strtoll(text, &end, 10) : -1;
    return end && !*end && number <= INT32_MAX ? (int32_t)number : -1;
}

/* ---- Findings ------------------------------------------------------------------------------ */

void survey_add_pair(struct survey_pairs *pairs, const char *key, const char *value,
                     struct survey_place at)
{
    struct survey_pair *pair = cluster_append((void *)&pairs->items, &pairs->count, sizeof *pair);
    *pair = (struct survey_pair){key, value, at};
}

const struct survey_pair *survey_pair(const struct survey_pairs *pairs, const char *key)
{
    for (uint32_t i = pairs->count; i-- > 0;) {
        if (strcmp(pairs->items[i].key, key) == 0) {
            return &pairs->items[i];
        }
    }
    return NULL;
}

void survey_note(struct survey_list *list, const char *item)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i], item) == 0) {
            return;
        }
    }
    if (list->count <= NOTES_MAX) {
        const char **slot = cluster_append((void *)&list->items, &list->count, sizeof *slot);
        *slot = list->count > NOTES_MAX ? "and more" : item;
    }
}

bool survey_refuse(const struct survey_pair *pair, const char *expected)
{
    const struct survey_place at = pair->at;
    const char *variable = strstr(pair->value, "${");
    if (strstr(pair->value, "{{")) {
        return errors_in(at.file, at.line,
                         "%s is a template; import the output of `helm template` instead",
                         pair->key);
    }
    if (variable) {
        return errors_in(
            at.file, at.line,
            "%s needs the variable %.*s, which has no value; for a compose file export "
            "it or add it to .env, and otherwise write its value in a copy of the file",
            pair->key, (int)strspn(variable + 2, VARIABLE_LETTERS), variable + 2);
    }
    return errors_in(at.file, at.line, "%s: expected %s", pair->key, expected);
}

struct survey_topic *survey_add_topic(struct survey *s, const char *name, struct survey_place at)
{
    struct survey_topic *topic = cluster_append((void *)&s->topics, &s->topic_count, sizeof *topic);
    uint32_t *list = &s->topic_lists[cluster_list_of(name)];
    *topic = (struct survey_topic){.name = name, .at = at, .earlier = *list};
    *list = s->topic_count;
    return topic;
}

struct survey_topic *survey_topic(const struct survey *s, const char *name)
{
    uint32_t n = s->topic_lists[cluster_list_of(name)];
    while (n && !(s->topics[n - 1].declared && strcmp(s->topics[n - 1].name, name) == 0)) {
        n = s->topics[n - 1].earlier;
    }
    return n && !s->topics[n - 1].deleted ? &s->topics[n - 1] : NULL;
}

bool survey_keep(struct survey_text *kept, const char *file, const char *text)
{
    if (kept->file) {
        return errors_in(file, 0, "%s is the same kind of listing; pass only one of them",
                         kept->file);
    }
    *kept = (struct survey_text){file, text};
    return true;
}

void survey_add_release(struct survey *s, uint32_t release, struct survey_place at)
{
    if (release && s->release && release != s->release) {
        SURVEY_ASSUME(s, "The inputs name several versions of Kafka, and the oldest is used; "
                         "set it with --version.");
    }
    if (release && (!s->release || release < s->release)) {
        s->release = release;
        s->release_at = at;
    }
}

/* ---- Formats ------------------------------------------------------------------------------- */

static bool starts_with_key(const char *line)
{
    char key[100];
    (void)snprintf(key, sizeof key, "%.*s", (int)strcspn(line, " \t=:"), line);
    return strchr(key, '.') && survey_is_key(key);
}

static enum survey_format format_of_line(const char *line)
{
    const char *start = line + strspn(line, " \t");
    if (*start == '#' || *start == '!' || !*start) {
        return SURVEY_UNKNOWN;
    }
    if (strstr(line, "KafkaConfig values:")) {
        return SURVEY_DUMP;
    }
    if (survey_starts(start, "services:") || survey_starts(start, "apiVersion:") ||
        survey_starts(start, "image:") || survey_starts(line, "kind:")) {
        return SURVEY_YAML;
    }
    if (strcasestr(line, "PartitionCount:") ||
        (strcasestr(line, "Partition:") && strcasestr(line, "Isr:"))) {
        return SURVEY_TOPICS;
    }
    if (survey_starts(start, "Metadata for ") || strstr(line, ", isrs:")) {
        return SURVEY_KCAT;
    }
    if ((strcasestr(line, "configs for ") && strstr(line, " are")) || strstr(line, " sensitive=")) {
        return SURVEY_CONFIGS;
    }
    if (strstr(line, "CURRENT-OFFSET")) {
        return SURVEY_GROUPS;
    }
    if (*line == '{') {
        return SURVEY_JSON;
    }
    if (starts_with_key(start)) {
        return SURVEY_PROPERTIES;
    }
    const char *variable = strstr(line, "KAFKA_");
    if (variable && (variable == line || strchr(" \t\"'", variable[-1]))) {
        variable += strspn(variable, VARIABLE_LETTERS);
        variable += strspn(variable, " ");
        return *variable == '=' || *variable == ':' ? SURVEY_VARIABLES : SURVEY_UNKNOWN;
    }
    return strstr(line, "(id: ") ? SURVEY_RACKS : SURVEY_UNKNOWN;
}

static enum survey_format detect(const char *text)
{
    enum survey_format best = SURVEY_UNKNOWN;
    char line[400];
    while (*text) {
        const size_t length = strcspn(text, "\n");
        (void)snprintf(line, sizeof line, "%.*s", (int)length, text);
        const enum survey_format format = format_of_line(line);
        best = format < best ? format : best;
        text += length + (text[length] == '\n');
    }
    return best;
}

static bool read_properties(struct survey *s, const char *file, char *text)
{
    struct properties properties = {0};
    struct survey_pairs pairs = {0};
    bool good = properties_read(&properties, text) ||
                (properties.bad_line
                     ? errors_in(file, properties.bad_line, "\\u needs four hexadecimal digits")
                     : errors_no_memory());
    for (size_t i = 0; good && i < properties.count; i++) {
        const struct property *p = &properties.items[i];
        const char *value = properties_trimmed(p);
        /* Such a line opens a mapping or a block of YAML. */
        if (!strchr(p->key, '.') && !survey_is_key(p->key) && strchr("|>", *value)) {
            SURVEY_ASSUME(s,
                          CLUSTER_UNREAD "%s is read as properties, but seems to have nested keys, "
                                         "as Helm's values do; " SURVEY_ADD_LOG ".",
                          file);
        }
        survey_add_pair(&pairs, p->key, value, (struct survey_place){file, p->line});
    }
    good = good && survey_configure(s, &pairs,
                                    (struct survey_scope){survey_id(&pairs), SURVEY_STATIC, false});
    free(properties.items);
    free(pairs.items);
    return good;
}

const cJSON *survey_yaml(struct survey *s, const char *file, const char *text)
{
    struct json_problem problem;
    s->trees = s->trees ? s->trees : cJSON_CreateArray();
    cJSON *documents = yaml_tree_read(text, &problem);
    if (!cJSON_AddItemToArray(s->trees, documents)) {
        cJSON_Delete(documents);
        errors_in(file, problem.place.line, "%s", problem.message);
        return NULL;
    }
    return documents;
}

struct survey_place yaml_tree_place(const char *file, const cJSON *tree)
{
    return (struct survey_place){file, tree ? (uint32_t)tree->valueint : 0};
}

static bool read_documents(struct survey *s, const char *file, const char *text)
{
    const cJSON *documents = survey_yaml(s, file, text);
    bool good = documents != NULL, found = false;
    s->unread_kind = NULL;
    YAML_TREE_EACH (document, documents, "") {
        if (yaml_tree_get(document, "brokers") && yaml_tree_get(document, "topics")) {
            good = good && kcat_read_json(s, file, document);
            found = true;
        } else if (yaml_tree_get(document, "version") &&
                   (yaml_tree_get(document, "brokers") || yaml_tree_get(document, "partitions"))) {
            return errors_in(file, 0,
                             "this is an input of `fallacy kafka plan`: --log-dirs takes the sizes "
                             "of partitions, and the step `reassign FILE` takes a reassignment");
        } else if (yaml_tree_get(document, "kind") || yaml_tree_get(document, "apiVersion")) {
            strimzi_collect(s, file, document, &found);
        } else {
            good = good && compose_read(s, file, document, &found);
        }
    }
    if (good && !found && s->unread_kind) {
        return errors_in(file, 0,
                         "its %s is not read: of Kubernetes' resources the import reads only "
                         "Strimzi's. Import a broker's log (`kubectl logs`), which has all its "
                         "settings, and the output of `kafka-topics.sh --describe`",
                         s->unread_kind);
    }
    return good &&
           (found ||
            errors_in(file, 0,
                      "found no Kafka server or topic; expected a compose file with a Kafka "
                      "service, Strimzi's Kafka, KafkaNodePool or KafkaTopic, or the "
                      "output of `kcat -L -J`. If the cluster is in several files, import "
                      "the output of `docker compose config` or `helm template`. If its servers "
                      "mount their settings, import those server.properties"));
}

/* A pasted command may precede JSON. Its lines become blank, so that the others keep their numbers.
 */
static char *without_preamble(char *text)
{
    const char *start = *text == '{' ? text : strstr(text, "\n{");
    for (char *at = text; start && at < start; at++) {
        *at = *at == '\n' ? '\n' : ' ';
    }
    return text;
}

void survey_tidy(char *text)
{
    char *end = text;
    for (const char *at = text; *at;) {
        if (survey_starts(at, "\033[")) {
            at += 2 + strspn(at + 2, "0123456789;");
            at += isalpha((unsigned char)*at) != 0;
        } else if (survey_starts(at, "```") && (end == text || end[-1] == '\n')) {
            at += strcspn(at, "\n");
        } else if (survey_starts(at, NO_BREAK_SPACE)) {
            *end++ = ' ';
            at += strlen(NO_BREAK_SPACE);
        } else {
            *end++ = *at++;
        }
    }
    *end = '\0';
}

bool survey_read(struct survey *s, const char *file, char *text, enum survey_format usual)
{
    survey_tidy(text);
    const bool detects = usual != SURVEY_RACKS && usual != SURVEY_GROUPS;
    const enum survey_format detected = detects ? detect(text) : usual;
    (void)survey_own(s, text);
    switch (detected == SURVEY_UNKNOWN ? usual : detected) {
    case SURVEY_DUMP:
        return printed_read_dump(s, file, text);
    case SURVEY_YAML:
        return read_documents(s, file, text);
    case SURVEY_JSON:
        return read_documents(s, file, without_preamble(text));
    case SURVEY_TOPICS:
        return survey_keep(&s->listing, file, text);
    case SURVEY_KCAT:
        return kcat_read_text(s, file, text);
    case SURVEY_CONFIGS:
        return printed_read_configs(s, file, text);
    case SURVEY_GROUPS:
        return survey_keep(&s->groups, file, text);
    case SURVEY_VARIABLES:
        return variables_read(s, file, text);
    case SURVEY_PROPERTIES:
        return read_properties(s, file, text);
    case SURVEY_RACKS:
        return survey_keep(&s->racks, file, text);
    default:
        return errors_in(
            file, 0,
            "the format is unknown; `fallacy help kafka import` lists the formats. A table of "
            "racks needs --racks, and a Helm chart of Strimzi's resources needs `helm template` "
            "first");
    }
}
