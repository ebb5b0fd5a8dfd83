/* Settings as Kafka prints them: in the log of a starting server (AbstractConfig.logAll), and with
 * `kafka-configs.sh --describe` (ConfigCommand). */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#include "reports/base/errors.h"

#define DUMP_HEADER "KafkaConfig values:"

/* ---- The dump in a log ---------------------------------------------------------------------- */

/* `docker compose logs` mixes the lines of its services, and starts each with "NAME |". */
struct dump {
    const char *service; /* "" without that prefix. */
    struct survey_place at;
    struct survey_pairs pairs;
    bool open;
};

struct log {
    struct survey *survey;
    struct dump dumps[SURVEY_SERVERS_MAX];
    uint32_t dump_count;
};

/* Cut the prefix off a line, and return the name in it. */
static const char *take_service(char **line)
{
    const size_t name = strcspn(*line, " |");
    char *bar = *line + name + strspn(*line + name, " ");
    const char *service = *line;
    if (*bar != '|' || name == 0) {
        return "";
    }
    (*line)[name] = '\0';
    *line = bar + 1;
    return service;
}

static bool close_dump(struct survey *s, struct dump *dump)
{
    const struct survey_scope scope = {survey_id(&dump->pairs), SURVEY_STATIC, true};
    dump->open = false;
    s->has_log = true;
    return (dump->pairs.count > 0 || errors_in(dump->at.file, dump->at.line,
                                               "expected a setting on each line after this one; is "
                                               "the log filtered, or in JSON?")) &&
           survey_configure(s, &dump->pairs, scope);
}

/* The keys are sorted, so a dump without its last line is whole if it has the last of them. */
static bool close_unfinished(struct survey *s, struct dump *dump)
{
    const char *last = dump->pairs.count ? dump->pairs.items[dump->pairs.count - 1].key : "zz";
    return strcmp(last, "zookeeper.ssl") >= 0
               ? close_dump(s, dump)
               : errors_in(dump->at.file, dump->at.line,
                           "this list of settings lacks its last line, such as "
                           "\"(kafka.server.KafkaConfig)\"; " CLUSTER_CUT_OFF);
}

/* "\tKEY = VALUE", perhaps after a timestamp. The name of the logger ends the list. */
static bool read_dump_line(struct survey *s, struct dump *dump, char *line, struct survey_place at)
{
    char *sign = strstr(line, " =");
    const bool ends = strstr(line, "Config)") || strstr(line, " INFO ");
    if (!sign || ends) {
        return !ends || close_dump(s, dump);
    }
    char *key = sign;
    while (key > line && key[-1] != ' ' && key[-1] != '\t') {
        key--;
    }
    *sign = '\0';
    survey_add_pair(&dump->pairs, key, survey_trim(sign + 2), at);
    return true;
}

static bool read_log_line(struct log *log, char *line, struct survey_place at)
{
    const char *service = take_service(&line);
    struct dump *dump = log->dumps;
    while (dump < log->dumps + log->dump_count && strcmp(dump->service, service) != 0) {
        dump++;
    }
    const bool is_known = dump < log->dumps + log->dump_count;
    const char *version = is_known ? strstr(line, "Kafka version") : NULL;
    if (version) {
        version += strlen("Kafka version");
        survey_add_release(log->survey,
                           control_plane_release(version + strspn(version, ": "), false), at);
    }
    if (!strstr(line, DUMP_HEADER)) {
        return !is_known || !dump->open || read_dump_line(log->survey, dump, survey_trim(line), at);
    }
    if (!is_known && log->dump_count == SURVEY_SERVERS_MAX) {
        return errors_in(at.file, at.line, "too many servers; the limit is %d brokers",
                         KAFKA_BROKERS_MAX);
    }
    log->dump_count += !is_known;
    if (dump->open && !close_unfinished(log->survey, dump)) {
        return false;
    }
    free(dump->pairs.items);
    *dump = (struct dump){service, at, .open = true};
    return true;
}

bool printed_read_dump(struct survey *s, const char *file, char *text)
{
    struct log log = {s};
    struct survey_place at = {file, 1};
    bool good = true;
    for (char *line; good && (line = survey_line(&text)); at.line++) {
        good = read_log_line(&log, line, at);
    }
    for (struct dump *dump = log.dumps; dump < log.dumps + log.dump_count; dump++) {
        good = good && (!dump->open || close_unfinished(s, dump));
        free(dump->pairs.items);
    }
    return good;
}

/* ---- kafka-configs.sh ---------------------------------------------------------------------- */

enum entity { NONE, TOPIC, BROKER, OTHER };

struct section {
    struct survey *survey;
    struct survey_place at;
    enum entity entity;
    bool all;                      /* With --all: not only the dynamic configs. */
    int32_t broker;                /* Or SURVEY_ALL. */
    struct survey_pairs of_broker; /* Its static configs. */
};

/* `source` starts with where the value comes from, such as STATIC_BROKER_CONFIG; "}": a default. */
static bool take_config(struct section *e, const char *key, const char *value, const char *source)
{
    struct survey *s = e->survey;
    const bool is_default = e->all && (*source == '}' || survey_starts(source, "DEFAULT_CONFIG"));
    const bool decides = strcmp(key, "min.insync.replicas") == 0 || survey_starts(key, "unclean.");
    if (e->entity == TOPIC && (!is_default || decides) && strcmp(value, "null") != 0) {
        survey_add_pair(&s->topics[s->topic_count - 1].configs, key, value, e->at);
    } else if (e->entity == BROKER && e->all && !survey_starts(source, "DYNAMIC_")) {
        survey_add_pair(&e->of_broker, key, value, e->at);
    } else if (e->entity == BROKER) {
        const bool is_shared = e->broker == SURVEY_ALL || survey_starts(source, "DYNAMIC_DEFAULT");
        return survey_set(s, &(struct survey_pair){key, value, e->at},
                          (struct survey_scope){is_shared ? SURVEY_ALL : e->broker,
                                                is_shared ? SURVEY_DYNAMIC_DEFAULT : SURVEY_DYNAMIC,
                                                e->all});
    }
    return true;
}

static bool close_section(struct section *e)
{
    struct survey *s = e->survey;
    const bool good =
        survey_configure(s, &e->of_broker, (struct survey_scope){e->broker, SURVEY_STATIC, true});
    if (e->entity == BROKER && e->all && e->broker != SURVEY_ALL &&
        !(survey_value_on(s, "min.insync.replicas", e->broker) &&
          survey_value_on(s, "unclean.leader.election.enable", e->broker))) {
        SURVEY_ASSUME(s,
                      "%s lacks settings that --all prints, and their defaults are used; is it cut "
                      "off or filtered?",
                      e->at.file);
    }
    free(e->of_broker.items);
    e->of_broker = (struct survey_pairs){0};
    return good;
}

/* "a=1,b=x,y,c=2", as older versions print it after the header. */
static bool read_list(struct section *e, char *list)
{
    bool good = true;
    while (good && list && strchr(list, '=')) {
        const char *key = survey_trim(strsep(&list, "="));
        char *value = list;
        list = NULL;
        /* The value may have a '=' itself. */
        for (char *next = strchr(value, '='); next && !list; next = strchr(next + 1, '=')) {
            list = memrchr(value, ',', (size_t)(next - value));
        }
        if (list) {
            *list++ = '\0';
        }
        good = !properties_may_print(key) || take_config(e, key, survey_trim(value), "");
    }
    return good;
}

/* "Dynamic configs for topic NAME are:", "Default configs for brokers in the cluster are:", or
 * "Configs for topic 'NAME' are a=1". `entity` is the part after "for". */
static bool read_header(struct section *e, const char *line, char *entity)
{
    char *list = strstr(entity, " are");
    if (!close_section(e)) {
        return false;
    }
    if (!list) {
        return errors_in(e->at.file, e->at.line, "the header is incomplete; " CLUSTER_CUT_OFF);
    }
    *list = '\0';
    const char *type = strsep(&entity, " ");
    char *name = entity ? entity + (*entity == '\'') : list;
    name[strcspn(name, "'")] = '\0';
    e->all = survey_starts(line, "All ");
    e->broker = survey_number(name);
    e->entity = survey_starts(type, "topic")                                  ? TOPIC
                : strcmp(type, "broker") == 0 || strcmp(type, "brokers") == 0 ? BROKER
                                                                              : OTHER;
    if (e->entity == TOPIC) {
        (void)survey_add_topic(e->survey, name, e->at);
    }
    if (e->entity == BROKER && e->broker != SURVEY_ALL &&
        !survey_server(e->survey, e->broker, e->at)) {
        return false;
    }
    list += strlen(" are");
    return e->entity == OTHER || read_list(e, list + (*list == ':'));
}

/* "KEY=VALUE sensitive=false synonyms={SOURCE:KEY=VALUE, ...}" */
static bool read_config_line(struct section *e, char *line)
{
    const bool is_indented = *line == ' ' || *line == '\t';
    line = survey_trim(line);
    char *mark = strstr(line, " sensitive=");
    char *header = mark ? NULL : strcasestr(line, "configs for ");
    header = header || mark ? header : strstr(line, "config for ");
    if (header && *line != '#') {
        return read_header(e, line, strstr(header, " for ") ? strstr(header, " for ") + 5 : header);
    }
    const bool failed = survey_starts(line, "Error") || strstr(line, "Exception");
    if (!mark && !failed && (!is_indented || !*line || e->entity == NONE)) {
        return true; /* A prompt or a warning. */
    }
    const char *synonyms = mark ? strstr(mark, " synonyms={") : NULL;
    if (!synonyms || line[strlen(line) - 1] != '}' || !memchr(line, '=', (size_t)(mark - line))) {
        return errors_in(e->at.file, e->at.line,
                         "expected KEY=VALUE sensitive=... synonyms={...}; did the tool fail, or "
                         "is the output cut off?");
    }
    if (e->entity == NONE) {
        return errors_in(e->at.file, e->at.line,
                         "no line before this one names the topic or broker; " CLUSTER_CUT_OFF);
    }
    *mark = '\0';
    const char *key = strsep(&line, "=");
    return take_config(e, key, line, synonyms + strlen(" synonyms={"));
}

bool printed_read_configs(struct survey *s, const char *file, char *text)
{
    struct section e = {s, {file, 0}, .broker = SURVEY_ALL};
    bool good = true;
    for (char *line; good && (line = survey_line(&text));) {
        e.at.line++;
        good = read_config_line(&e, line);
    }
    good = good && close_section(&e);
    free(e.of_broker.items);
    return good;
}
