/* Compose files: the services that are Kafka servers, and the topics that other services create. */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#include "reports/base/errors.h"

struct compose {
    struct survey *survey;
    const char *file;
    struct survey_pairs dot_env; /* The variables of .env beside the file. */
};

struct service {
    const cJSON *tree;
    struct survey_place at;
    enum image image;
    uint32_t release;
    struct survey_pairs variables;
    const char *command;       /* With the entrypoint before it. */
    const cJSON *missing_file; /* An env_file that cannot be read. */
};

static char *expanded(const struct compose *c, const cJSON *tree, const char *path)
{
    return variables_expand(c->survey, yaml_tree_text(tree, path), &c->dot_env);
}

/* Add the variables of a file whose name is relative to the compose file. */
static bool read_env_file(const struct compose *c, const char *name, struct survey_pairs *found)
{
    const char *slash = *name == '/' ? NULL : strrchr(c->file, '/');
    const char *path =
        survey_print(c->survey, "%.*s%s", slash ? (int)(slash - c->file) + 1 : 0, c->file, name);
    char *text = c->survey->read_file(path);
    if (text) {
        variables_collect(c->survey, path, survey_own(c->survey, text), found);
    }
    return text != NULL;
}

/* A key that takes a list may have a single item instead. These two walk over either. */
static const cJSON *first_of(const cJSON *tree, const char *key)
{
    const cJSON *value = yaml_tree_get(tree, key);
    return cJSON_IsArray(value) ? value->child : value;
}

static const cJSON *next_of(const cJSON *item)
{
    return item->string ? NULL : item->next;
}

static void read_environment(const struct compose *c, struct service *v)
{
    for (const cJSON *item = first_of(v->tree, "env_file"); item; item = next_of(item)) {
        if (!read_env_file(c, expanded(c, item, cJSON_IsObject(item) ? "path" : ""),
                           &v->variables) &&
            strcmp(yaml_tree_text(item, "required"), "false") != 0) {
            v->missing_file = item;
        }
    }
    const cJSON *environment = yaml_tree_get(v->tree, "environment");
    const cJSON *item;
    cJSON_ArrayForEach(item, environment)
    {
        char *value = expanded(c, item, "");
        const char *name = cJSON_IsObject(environment) ? item->string : strsep(&value, "=");
        if (!value || cJSON_IsNull(item)) { /* The value comes from outside, if there is one. */
            value =
                variables_expand(c->survey, survey_print(c->survey, "${%s-}", name), &c->dot_env);
            value = *value ? value : NULL;
        }
        if (value && !strpbrk(name, " \t\n:\"")) {
            survey_add_pair(&v->variables, name, survey_trim(value),
                            yaml_tree_place(c->file, item));
        } else if (survey_starts(name, "KAFKA_") && strpbrk(name, " :")) {
            survey_note(&c->survey->foreign,
                        survey_print(c->survey, "line %d of %s", item->valueint, c->file));
        }
    }
}

static const char *command_of(const struct compose *c, const cJSON *service)
{
    static const char *const keys[] = {"entrypoint", "command"};
    char *text;
    size_t size;
    FILE *out = cluster_text(&text, &size);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        for (const cJSON *item = first_of(service, keys[i]); item; item = next_of(item)) {
            (void)fprintf(out, "%s ", expanded(c, item, ""));
        }
    }
    (void)fclose(out);
    return survey_own(c->survey, text);
}

/* ---- Topics that a command creates ---------------------------------------------------------- */

static void take_option(struct survey_topic *topic, const char *option, char *value)
{
    const int32_t number = survey_number(value);
    if (strcmp(option, "--topic") == 0) {
        topic->name = value;
    } else if (strcmp(option, "--partitions") == 0 && number > 0) {
        topic->partitions = (uint32_t)number;
    } else if (strcmp(option, "--replication-factor") == 0 && number > 0) {
        topic->replicas = (uint32_t)number;
    } else if (strcmp(option, "--config") == 0 && strchr(value, '=')) {
        const char *key = strsep(&value, "=");
        survey_add_pair(&topic->configs, key, value, topic->at);
    }
}

/* `call` is one call of kafka-topics.sh. */
static void take_creation(struct survey *s, char *call, struct survey_place at)
{
    struct survey_topic topic = {.declared = true, .at = at};
    const char *option = "";
    bool computed = false;
    for (char *word; (word = strsep(&call, " \t\n\\\"'"));) {
        if (survey_starts(word, "--")) {
            option = strsep(&word, "=");
        }
        if (word && *word) {
            computed |= strpbrk(word, "$`{") && !survey_starts(option, "--bootstrap") &&
                        !survey_starts(option, "--zookeeper");
            take_option(&topic, option, word);
            option = "";
        }
    }
    if (computed || !topic.name) {
        SURVEY_ASSUME(
            s,
            "The topics that the script in %s:%u computes are left out; add the output of "
            "`kafka-topics.sh --describe`.",
            at.file, at.line);
        free(topic.configs.items);
    } else {
        *survey_add_topic(s, topic.name, at) = topic;
    }
}

static void take_creations(struct survey *s, const struct service *v)
{
    for (const char *at = v->command; (at = strstr(at, "kafka-topics"));) {
        const char *end = at + 1;
        while (*end && !strchr(";&|", *end) && !survey_starts(end, "kafka-topics") &&
               (*end != '\n' || end[-1] == '\\' || survey_starts(end + strspn(end, "\n "), "--"))) {
            end++;
        }
        char *call = survey_print(s, "%.*s", (int)(end - at), at);
        if (strstr(call, "--create")) {
            take_creation(s, call, v->at);
        }
        at = end;
    }
}

/* ---- Servers ------------------------------------------------------------------------------- */

static bool has_setting(const struct service *v, const char *name)
{
    char variable[64];
    (void)snprintf(variable, sizeof variable, "KAFKA_%s", name);
    const struct survey_pair *pair = survey_pair(&v->variables, variable);
    (void)snprintf(variable, sizeof variable, "KAFKA_CFG_%s", name);
    pair = pair ? pair : survey_pair(&v->variables, variable);
    return pair && strcmp(pair->value, "ignored") != 0; /* Confluent's idiom for a tool. */
}

/* Kafka's images also run its tools and ZooKeeper, and applications have KAFKA_* variables, too. */
static bool is_server(const struct service *v)
{
    const bool starts = strstr(v->command, "kafka-server-start") || strstr(v->command, "/run");
    const bool has_mode = has_setting(v, "PROCESS_ROLES") || has_setting(v, "ZOOKEEPER_CONNECT");
    if (!starts && (strstr(v->command, "kafka-topics") || strstr(v->command, "kafka-console"))) {
        return false;
    }
    if (v->image != IMAGE_UNKNOWN) {
        return has_mode || starts || !*v->command;
    }
    return has_mode && (has_setting(v, "NODE_ID") || has_setting(v, "BROKER_ID") ||
                        has_setting(v, "LISTENERS") || has_setting(v, "ADVERTISED_LISTENERS") ||
                        has_setting(v, "ADVERTISED_HOST_NAME"));
}

/* Settings may also come from a mounted file or from the command, which the import does not read.
 */
static void warn_of_other_settings(const struct compose *c, const struct service *v)
{
    bool found = strstr(v->command, ".properties") || strstr(v->command, "--override");
    for (const cJSON *item = first_of(v->tree, "volumes"); item; item = next_of(item)) {
        const char *mount = yaml_tree_text(item, cJSON_IsObject(item) ? "target" : "");
        found |= strstr(mount, "server.properties") || strstr(mount, "/mnt/shared/config") ||
                 strstr(mount, "/kafka/config");
    }
    if (found) {
        SURVEY_ASSUME(c->survey,
                      "A mounted file or a command in %s may change settings, and is not read; "
                      "add a broker's log, which has all its settings.",
                      c->file);
    }
}

static bool take_server(const struct compose *c, const struct service *v)
{
    const cJSON *scale = yaml_tree_get(v->tree, "deploy replicas");
    scale = scale ? scale : yaml_tree_get(v->tree, "scale");
    const char *replicas = scale ? expanded(c, scale, "") : "1";
    if (survey_number(replicas) < 0) {
        return survey_refuse(
            &(struct survey_pair){"replicas", replicas, yaml_tree_place(c->file, scale)},
            "a whole number");
    }
    if (v->missing_file) {
        return errors_in(c->file, (uint32_t)v->missing_file->valueint,
                         "cannot read this env_file; put it beside the compose file, or import the "
                         "output of `docker compose config`");
    }
    survey_add_release(c->survey, v->release, v->at);
    warn_of_other_settings(c, v);
    return survey_number(replicas) == 0 ||
           variables_configure(c->survey, &v->variables, v->image,
                               (uint32_t)survey_number(replicas), v->at);
}

static bool read_service(const struct compose *c, const cJSON *tree, bool *found)
{
    struct service v = {
        .tree = tree, .at = yaml_tree_place(c->file, tree), .command = command_of(c, tree)};
    const cJSON *extends = yaml_tree_get(tree, "extends");
    const char *base = yaml_tree_text(extends, cJSON_IsObject(extends) ? "service" : "");
    bool good = true;
    v.image = variables_image(expanded(c, tree, "image"), &v.release);
    read_environment(c, &v);
    if (extends && (is_server(&v) || has_setting(&v, "NODE_ID") || has_setting(&v, "BROKER_ID") ||
                    strstr(base, "kafka") || strstr(base, "broker"))) {
        good =
            errors_in(c->file, (uint32_t)extends->valueint,
                      "`extends` is not supported; import the output of `docker compose config`");
    } else if (is_server(&v)) {
        good = take_server(c, &v);
        *found = true;
    }
    take_creations(c->survey, &v);
    free(v.variables.items);
    return good;
}

bool compose_read(struct survey *s, const char *file, const cJSON *document, bool *found)
{
    struct compose c = {s, file};
    const cJSON *services = yaml_tree_get(document, "services");
    const cJSON *service;
    bool good = true;
    services = services ? services : document; /* The first format has them at the top. */
    if (!cJSON_IsObject(services)) {
        return true;
    }
    if (yaml_tree_get(document, "include")) {
        SURVEY_ASSUME(s,
                      "The files that %s includes are not read; if they have Kafka servers, import "
                      "the output of `docker compose config`.",
                      file);
    }
    (void)read_env_file(&c, ".env", &c.dot_env);
    cJSON_ArrayForEach(service, services)
    {
        if (good && cJSON_IsObject(service) && !survey_starts(service->string, "x-") &&
            yaml_tree_get(services, service->string) == service) {
            good = read_service(&c, service, found);
        }
    }
    free(c.dot_env.items);
    return good;
}
