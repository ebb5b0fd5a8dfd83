/* The output of `kcat -L`, as text or JSON. cluster_take_rows() checks its partitions. */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#include "reports/base/errors.h"

struct kcat {
    struct survey *survey;
    struct survey_place at;
    const char *topic;  /* The current one; NULL before the first. */
    long stated_topics; /* -1: no line has stated their number. */
    long topics;
};

static bool add_broker(struct kcat *k, long id)
{
    struct survey *s = k->survey;
    if (id < 0 || id > INT32_MAX || s->live_count == KAFKA_BROKERS_MAX) {
        return errors_in(k->at.file, k->at.line, "expected the ids of at most %d brokers",
                         KAFKA_BROKERS_MAX);
    }
    s->live_ids[s->live_count++] = (int32_t)id;
    return true;
}

static struct cluster_row *add_row(const struct kcat *k)
{
    struct survey *s = k->survey;
    struct cluster_row *row = cluster_append((void *)&s->rows, &s->row_count, sizeof *row);
    *row = (struct cluster_row){.line = k->at.line, .topic = k->topic};
    return row;
}

static bool add_topic(struct kcat *k, const char *name, long partitions)
{
    k->topic = name;
    k->topics++;
    add_row(k)->stated = (uint32_t)partitions;
    return partitions > 0 || errors_in(k->at.file, k->at.line,
                                       "kcat got no partitions for a topic; check its name and the "
                                       "permissions, and run kcat again");
}

static void note_filter(const struct kcat *k)
{
    SURVEY_ASSUME(k->survey,
                  "%s lists one topic, and only that is judged; `kcat -L` without -t lists all.",
                  k->at.file);
}

/* ---- Text ---------------------------------------------------------------------------------- */

/* The ids after a label, without a comma at their end. */
static struct cluster_ids ids_after(const char *label)
{
    char text[200];
    const char *at = strchr(label, ':') + 1;
    at += *at == ' ';
    const size_t length = strspn(at, "0123456789,");
    (void)snprintf(text, sizeof text, "%.*s", (int)length - (length > 0 && at[length - 1] == ','),
                   at);
    return cluster_read_ids(text);
}

/* "partition 0, leader 1, replicas: 1,2, isrs: 1", and perhaps ", Broker: ..." */
static bool read_partition(struct kcat *k, const char *line)
{
    const char *leader = strstr(line, ", leader ");
    const char *replicas = strstr(line, ", replicas: ");
    const char *isr = strstr(line, ", isrs:");
    if (!k->topic || !leader || !replicas || !isr) {
        return errors_in(k->at.file, k->at.line,
                         "expected a partition of a topic, with its leader, replicas and "
                         "isrs; " CLUSTER_CUT_OFF);
    }
    struct cluster_row *row = add_row(k);
    row->number = (int32_t)strtol(line + strlen("partition "), NULL, 10);
    row->leader = (int32_t)strtol(leader + strlen(", leader "), NULL, 10);
    row->replicas = ids_after(replicas);
    row->isr = ids_after(isr);
    return true;
}

static bool read_line(struct kcat *k, char *line)
{
    char *rest;
    const long number = strtol(line, &rest, 10);
    if (rest > line && survey_starts(rest, " topics:")) {
        k->stated_topics = number;
    } else if (survey_starts(line, "Metadata for ") &&
               !survey_starts(line, "Metadata for all topics")) {
        note_filter(k);
    } else if (survey_starts(line, "broker ") && strstr(line, " at ")) {
        return add_broker(k, strtol(line + strlen("broker "), NULL, 10));
    } else if (survey_starts(line, "topic \"")) {
        rest = strstr(line, "\" with ");
        if (!rest || !strstr(rest, " partitions:")) {
            return errors_in(k->at.file, k->at.line,
                             "expected a topic with its partitions; " CLUSTER_CUT_OFF);
        }
        *rest = '\0';
        return add_topic(k, line + strlen("topic \""), strtol(rest + strlen("\" with "), NULL, 10));
    } else if (survey_starts(line, "partition ")) {
        return read_partition(k, line);
    } else if (survey_starts(line, "% ERROR") || strstr(line, " sensitive=")) {
        return errors_in(k->at.file, k->at.line,
                         "expected only the listing of kcat; did it fail, or does the file have "
                         "the output of two tools?");
    }
    return true;
}

bool kcat_read_text(struct survey *s, const char *file, char *text)
{
    struct kcat k = {s, {file, 0}, .stated_topics = -1};
    bool good = true;
    for (char *line; good && (line = survey_line(&text));) {
        k.at.line++;
        good = read_line(&k, survey_trim(line));
    }
    if (good && k.stated_topics < 0) {
        good =
            errors_in(file, 0, "the line with the number of topics is missing; " CLUSTER_CUT_OFF);
    } else if (good && k.stated_topics != k.topics) {
        good = errors_in(file, 0, "kcat found %ld topics, but the file lists %ld; " CLUSTER_CUT_OFF,
                         k.stated_topics, k.topics);
    }
    const struct cluster_row *last = s->row_count > 0 ? &s->rows[s->row_count - 1] : NULL;
    if (good && !text && last && last->line == k.at.line &&
        (last->isr.count != last->replicas.count || last->stated)) {
        good = errors_in(file, 0, "the last line has a short Isr and no newline; " CLUSTER_CUT_OFF);
    }
    return good && survey_keep(&s->listing, file, NULL);
}

/* ---- JSON ---------------------------------------------------------------------------------- */

static struct cluster_ids ids_in(const cJSON *list)
{
    struct cluster_ids ids = {0};
    YAML_TREE_EACH (item, list, "") {
        cluster_add_id(&ids, survey_number(yaml_tree_text(item, "id")));
    }
    return ids;
}

static bool read_topic(struct kcat *k, const cJSON *topic)
{
    const cJSON *partitions = yaml_tree_get(topic, "partitions");
    if (!add_topic(k, yaml_tree_text(topic, "topic"), cJSON_GetArraySize(partitions))) {
        return false;
    }
    YAML_TREE_EACH (p, partitions, "") {
        struct cluster_row *row = add_row(k);
        row->number = survey_number(yaml_tree_text(p, "partition"));
        row->leader = survey_number(yaml_tree_text(p, "leader"));
        row->replicas = ids_in(yaml_tree_get(p, "replicas"));
        row->isr = ids_in(yaml_tree_get(p, "isrs"));
    }
    return true;
}

bool kcat_read_json(struct survey *s, const char *file, const cJSON *document)
{
    struct kcat k = {s, {file, 0}};
    const char *query = yaml_tree_text(document, "query topic");
    bool good = true;
    YAML_TREE_EACH (item, document, "brokers") {
        good = good && add_broker(&k, survey_number(yaml_tree_text(item, "id")));
    }
    YAML_TREE_EACH (item, document, "topics") {
        good = good && read_topic(&k, item);
    }
    if (*query && strcmp(query, "*") != 0) {
        note_filter(&k);
    }
    return good && survey_keep(&s->listing, file, NULL);
}
