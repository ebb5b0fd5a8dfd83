/* The JSON of kafka-reassign-partitions.sh (ReassignPartitionsCommand) and kafka-log-dirs.sh
 * (LogDirsCommand), with or without the sentences that the tools print around it. */
#include "cli/kafka/plan/change.h"

#include <stdlib.h>

#include "cli/kafka/import/survey.h"
#include "reports/base/errors.h"

#define PROPOSED "Proposed partition reassignment configuration"
#define SIZE_MAX_BYTES (INT64_C(1) << 45) /* The sum of all replicas must fit into 63 bits. */

/* The end of the JSON object at `at`, or of the text. */
static char *object_end(char *at)
{
    bool quoted = false;
    for (int64_t depth = 0; *at; at++) {
        if (quoted && *at == '\\' && at[1]) {
            at++;
        } else if (*at == '"') {
            quoted = !quoted;
        } else if (!quoted && (depth += (*at == '{') - (*at == '}')) == 0) {
            return at + 1;
        }
    }
    return at;
}

/* The first object that begins a line; NULL if there is none. */
static char *object_start(char *text)
{
    while (*text) {
        text += strspn(text, " \t\r\n");
        if (*text == '{') {
            return text;
        }
        text += strcspn(text, "\r\n");
    }
    return NULL;
}

/* An array of the objects in a text, from its `heading` on if it has that. NULL after a message. */
static cJSON *read_objects(struct survey *s, const char *file, const char *given,
                           const char *heading)
{
    char *text = survey_print(s, "%s", given);
    survey_tidy(text);
    char *from = heading && strstr(text, heading) ? strstr(text, heading) : text;
    struct cluster_text yaml; /* A sequence, in which the objects keep their lines. */
    FILE *stream = cluster_text_begin(&yaml);
    (void)fputc('[', stream);
    for (char *start; (start = object_start(from)); text = from) {
        for (; text < start; text++) {
            (void)fputs(*text == '\n' ? "\n" : "", stream);
        }
        from = object_end(start);
        (void)fprintf(stream, "%.*s,", (int)(from - start), start);
    }
    (void)fputc(']', stream);
    const cJSON *documents = survey_yaml(s, file, survey_own(s, cluster_text_end(&yaml)));
    if (!documents) {
        errors_in(file, 0, "expected the JSON that Kafka's tool prints; is it cut off?");
    }
    return documents ? documents->child : NULL;
}

/* The place in the cluster's list; -1 if there is no such partition. */
static int64_t find_partition(const struct cluster *c, const char *topic_name, int32_t number)
{
    const struct cluster_topic *topic = cluster_topic(c, topic_name);
    return topic && number >= 0 && (uint32_t)number < topic->count ? (int64_t)topic->first + number
                                                                   : -1;
}

/* ---- Reassignments ------------------------------------------------------------------------- */

static bool read_target(const struct cluster *c, const char *file, const cJSON *item,
                        struct kafka_assignment *target)
{
    const uint32_t line = yaml_tree_place(file, item).line;
    const cJSON *replicas = yaml_tree_get(item, "replicas");
    for (const cJSON *r = cJSON_IsArray(replicas) ? replicas->child : NULL; r; r = r->next) {
        const int32_t id = survey_number(cJSON_GetStringValue(r));
        if (id >= 0 && cluster_place(c, id) < 0) {
            return errors_in(file, line, "there is no broker %d; put `add %d` before this step", id,
                             id);
        }
        if (id < 0 || !kafka_assign(target, cluster_place(c, id))) {
            target->count = 0;
            break;
        }
    }
    return target->count > 0 ||
           errors_in(file, line, "\"replicas\": expected 1 to %d different broker ids",
                     KAFKA_REPLICAS_MAX);
}

static bool read_move(const struct cluster *c, const char *file, const cJSON *item, bool *listed,
                      struct change *change)
{
    const uint32_t line = yaml_tree_place(file, item).line;
    const char *topic = yaml_tree_text(item, "topic");
    const int32_t number = survey_number(yaml_tree_text(item, "partition"));
    const int64_t partition = find_partition(c, topic, number);
    if (!*topic || number < 0) {
        return errors_in(file, line, "expected a \"topic\" and the number of its \"partition\"");
    }
    if (partition < 0) {
        return errors_in(file, line,
                         "the cluster has no partition %.249s-%d; import it again with the output "
                         "of `kafka-topics.sh --describe`",
                         topic, number);
    }
    if (listed[partition]) {
        return errors_in(file, line, "%s-%d is listed twice, which Kafka refuses", topic, number);
    }
    listed[partition] = true;
    YAML_TREE_EACH (folder, item, "log_dirs") {
        if (cJSON_IsString(folder) && strcmp(folder->valuestring, "any") != 0) {
            (void)snprintf(change->notes, sizeof change->notes,
                           "moves between the log directories of one broker are not counted\n");
        }
    }
    struct change_move *move =
        cluster_append((void *)&change->moves, &change->move_count, sizeof *move);
    move->partition = (uint32_t)partition;
    return read_target(c, file, item, &move->target);
}

bool listing_read_moves(const struct cluster *c, const char *file, const char *text,
                        struct change *change)
{
    struct survey s = {0};
    bool *listed = cluster_alloc(c->partition_count, sizeof *listed);
    const cJSON *objects = read_objects(&s, file, text, PROPOSED);
    const cJSON *list = objects ? yaml_tree_get(objects->child, "partitions") : NULL;
    const cJSON *first = list && cJSON_IsArray(list) && !objects->child->next ? list->child : NULL;
    bool good = first != NULL;
    if (objects && !good) {
        errors_in(file, 0,
                  "expected one JSON object with a list of \"partitions\", or the output of "
                  "`kafka-reassign-partitions.sh --generate`");
    }
    for (const cJSON *item = first; good && item; item = item->next) {
        good = read_move(c, file, item, listed, change);
    }
    free(listed);
    survey_release(&s);
    return good;
}

/* ---- Sizes --------------------------------------------------------------------------------- */

/* {"partition": "orders-3", "size": 1024}. One that the cluster lacks does not move. */
static bool read_size(const struct cluster *c, const char *file, const cJSON *item, int64_t *sizes)
{
    char topic[KAFKA_TOPIC_NAME];
    const char *name = yaml_tree_text(item, "partition"), *dash = strrchr(name, '-');
    const char *digits = yaml_tree_text(item, "size");
    const long long size = strtoll(digits, NULL, 10);
    if (!dash || survey_number(dash + 1) < 0 || !*digits || digits[strspn(digits, "0123456789")] ||
        size > SIZE_MAX_BYTES) {
        return errors_in(
            file, yaml_tree_place(file, item).line,
            "expected a \"partition\" such as \"orders-0\", and its \"size\" in bytes, "
            "up to 32 TiB");
    }
    (void)snprintf(topic, sizeof topic, "%.*s", (int)(dash - name), name);
    const int64_t partition = find_partition(c, topic, survey_number(dash + 1));
    if (partition >= 0 && size > sizes[partition]) {
        sizes[partition] = size;
    }
    return true;
}

/* Follow a path of keys whose values are lists. */
static bool read_sizes(const struct cluster *c, const char *file, const cJSON *list,
                       const char *const *path, int64_t *sizes)
{
    bool good = true;
    for (const cJSON *item = list->child; good && item; item = item->next) {
        const cJSON *inner = *path ? yaml_tree_get(item, *path) : NULL;
        if (!*path) {
            good = read_size(c, file, item, sizes);
        } else if (inner && cJSON_IsArray(inner)) {
            good = read_sizes(c, file, inner, path + 1, sizes);
        } else {
            good = errors_in(file, yaml_tree_place(file, item).line,
                             "expected a list \"%s\", as `kafka-log-dirs.sh --describe` prints",
                             *path);
        }
    }
    return good;
}

bool listing_read_sizes(const struct cluster *c, const char *file, const char *text, int64_t *sizes)
{
    static const char *const path[] = {"brokers", "logDirs", "partitions", NULL};
    struct survey s = {0};
    const cJSON *objects = read_objects(&s, file, text, NULL);
    const bool good = objects && read_sizes(c, file, objects, path, sizes);
    survey_release(&s);
    bool found = false;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        found |= sizes[i] >= 0;
    }
    return good &&
           (found || errors_in(file, 0,
                               "found no partition of this cluster; expected the output of "
                               "`kafka-log-dirs.sh --describe`, and a cluster that was imported "
                               "with that of `kafka-topics.sh --describe`"));
}
