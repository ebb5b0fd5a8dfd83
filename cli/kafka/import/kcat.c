/* The output of `kcat -L`, as text or JSON. It is rewritten as that of `kafka-topics.sh
 * --describe`, whose reader checks the partitions. */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#include "reports/base/errors.h"

#define CUT_OFF "is the output cut off?"
#define IDS "0123456789,"

struct kcat {
    struct survey *survey;
    struct survey_place at;
    FILE *out;
    char *listing;
    size_t listing_size;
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

static bool add_topic(struct kcat *k, const char *name, long partitions)
{
    k->topic = name;
    k->topics++;
    (void)fprintf(k->out, "Topic: %s PartitionCount: %ld Configs: ", name, partitions);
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

static bool finish(struct kcat *k, bool good)
{
    (void)fclose(k->out);
    k->survey->listing_lacks_configs = true;
    (void)survey_own(k->survey, k->listing);
    return good && survey_keep(&k->survey->listing, k->at.file, k->listing);
}

/* ---- Text ---------------------------------------------------------------------------------- */

/* The length of a list of ids, without a comma at its end. */
static int ids_length(const char *text)
{
    const size_t length = strspn(text, IDS);
    return (int)length - (length > 0 && text[length - 1] == ',');
}

/* "partition 0, leader 1, replicas: 1,2, isrs: 1", and perhaps ", Broker: ..." */
static bool read_partition(struct kcat *k, const char *line)
{
    const char *leader = strstr(line, ", leader ");
    const char *replicas = strstr(line, ", replicas: ");
    const char *isr = strstr(line, ", isrs:");
    if (!k->topic || !leader || !replicas || !isr) {
        return errors_in(
            k->at.file, k->at.line,
            "expected a partition of a topic, with its leader, replicas and isrs; " CUT_OFF);
    }
    replicas += strlen(", replicas: ");
    isr += strlen(", isrs:");
    isr += *isr == ' ';
    (void)fprintf(k->out, "Topic: %s Partition: %ld Leader: %ld Replicas: %.*s Isr: %.*s", k->topic,
                  strtol(line + strlen("partition "), NULL, 10),
                  strtol(leader + strlen(", leader "), NULL, 10), ids_length(replicas), replicas,
                  ids_length(isr), isr);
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
                             "expected a topic with its partitions; " CUT_OFF);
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
    k.out = cluster_text(&k.listing, &k.listing_size);
    for (char *line; good && (line = survey_line(&text));) {
        k.at.line++;
        good = read_line(&k, survey_trim(line));
        (void)fputs(text ? "\n" : "", k.out);
    }
    if (good && k.stated_topics < 0) {
        good = errors_in(file, 0, "the line with the number of topics is missing; " CUT_OFF);
    } else if (good && k.stated_topics != k.topics) {
        good = errors_in(file, 0, "kcat found %ld topics, but the file lists %ld; " CUT_OFF,
                         k.stated_topics, k.topics);
    }
    return finish(&k, good);
}

/* ---- JSON ---------------------------------------------------------------------------------- */

static void write_ids(struct kcat *k, const char *name, const cJSON *list)
{
    const cJSON *item;
    (void)fprintf(k->out, " %s: ", name);
    cJSON_ArrayForEach(item, list)
    {
        (void)fprintf(k->out, "%d%s", survey_number(yaml_tree_text(item, "id")),
                      item->next ? "," : "");
    }
}

static bool read_topic(struct kcat *k, const cJSON *topic)
{
    const cJSON *partitions = yaml_tree_get(topic, "partitions");
    const cJSON *p;
    if (!add_topic(k, yaml_tree_text(topic, "topic"), cJSON_GetArraySize(partitions))) {
        return false;
    }
    cJSON_ArrayForEach(p, partitions)
    {
        (void)fprintf(k->out, "\nTopic: %s Partition: %d Leader: %d", k->topic,
                      survey_number(yaml_tree_text(p, "partition")),
                      survey_number(yaml_tree_text(p, "leader")));
        write_ids(k, "Replicas", yaml_tree_get(p, "replicas"));
        write_ids(k, "Isr", yaml_tree_get(p, "isrs"));
    }
    (void)fputc('\n', k->out);
    return true;
}

bool kcat_read_json(struct survey *s, const char *file, const cJSON *document)
{
    struct kcat k = {s, {file, 0}};
    const cJSON *brokers = yaml_tree_get(document, "brokers"),
                *topics = yaml_tree_get(document, "topics");
    const char *query = yaml_tree_text(document, "query topic");
    const cJSON *item;
    bool good = true;
    k.out = cluster_text(&k.listing, &k.listing_size);
    cJSON_ArrayForEach(item, brokers)
    {
        good = good && add_broker(&k, survey_number(yaml_tree_text(item, "id")));
    }
    cJSON_ArrayForEach(item, topics)
    {
        good = good && read_topic(&k, item);
    }
    if (*query && strcmp(query, "*") != 0) {
        note_filter(&k);
    }
    s->listing_lacks_lines = true;
    return finish(&k, good);
}
