/* Compose files: the services that are Kafka servers, and the topics that other services create. */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#include "reports/base/errors.h"

struct reading {
    struct survey *survey;
    const char *file; /* Of the current service. */
    struct compose compose;
};

struct service {
    const cJSON *tree;
    struct survey_place at;
    enum image image;
    uint32_t release;
    struct survey_pairs variables;
    struct script command;
    bool has_command;
};

static char *text_of(const struct reading *c, const cJSON *tree, const char *path)
{
    return survey_trim(survey_print(c->survey, "%s", yaml_tree_text(tree, path)));
}

static struct survey_place place_of(const struct reading *c, const cJSON *tree)
{
    return yaml_tree_place(survey_print(c->survey, "%s", compose_file_of(&c->compose, tree)), tree);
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

static void read_environment(const struct reading *c, struct service *v)
{
    YAML_TREE_EACH (item, v->tree, "environment") {
        const char *name = survey_print(c->survey, "%s", item->string);
        if (!cJSON_IsNull(item) && !strpbrk(name, " \t\n:\"")) {
            survey_add_pair(&v->variables, name, text_of(c, item, ""), place_of(c, item));
        } else if (survey_starts(name, "KAFKA_") && strpbrk(name, " :")) {
            survey_note(&c->survey->foreign,
                        survey_print(c->survey, "line %d of %s", item->valueint, c->file));
        }
    }
}

/* Add a command that is a list of words, or a text that Compose splits. */
static void add_words(const struct reading *c, struct script *p, const cJSON *command,
                      struct script_words *words)
{
    p->at = command ? place_of(c, command) : p->at;
    YAML_TREE_EACH (item, command, "") {
        script_add_word(words, text_of(c, item, ""));
    }
    script_split(p, text_of(c, command, ""), words);
}

/* A service with a profile starts only on request. A health check's test begins with CMD or
 * CMD-SHELL, or is a script. */
static bool read_commands(const struct reading *c, struct service *v)
{
    const bool is_certain = !yaml_tree_get(v->tree, "profiles");
    struct script_words words = {0};
    struct script hook = v->command;
    add_words(c, &v->command, yaml_tree_get(v->tree, "entrypoint"), &words);
    add_words(c, &v->command, yaml_tree_get(v->tree, "command"), &words);
    v->has_command = words.count > 0;
    script_run(&v->command, &words, is_certain);
    hook.is_server = false;
    for (const cJSON *item = first_of(v->tree, "post_start"); item; item = next_of(item)) {
        words = (struct script_words){0};
        add_words(c, &hook, yaml_tree_get(item, "command"), &words);
        script_run(&hook, &words, is_certain);
    }
    const char *test = "";
    for (const cJSON *item = first_of(v->tree, "healthcheck test"); item; item = next_of(item)) {
        const char *word = text_of(c, item, "");
        hook.at = place_of(c, item);
        test = survey_starts(word, "CMD") ? "" : survey_print(c->survey, "%.9999s %s", test, word);
    }
    hook.names_all = false;
    script_read(&hook, test, is_certain);
    return !v->command.failed && !hook.failed;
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

static bool has_mode(const struct service *v)
{
    return has_setting(v, "PROCESS_ROLES") || has_setting(v, "ZOOKEEPER_CONNECT");
}

/* Kafka's images also run its tools and ZooKeeper, and applications have KAFKA_* variables, too. */
static bool is_server(const struct service *v)
{
    if (!v->command.starts && v->command.runs_tools) {
        return false;
    }
    if (v->image != IMAGE_UNKNOWN) {
        return has_mode(v) || v->command.starts || !v->has_command;
    }
    return has_mode(v) && (has_setting(v, "NODE_ID") || has_setting(v, "BROKER_ID") ||
                           has_setting(v, "LISTENERS") || has_setting(v, "ADVERTISED_LISTENERS") ||
                           has_setting(v, "ADVERTISED_HOST_NAME"));
}

/* A mounted file may have settings, or be a script that Bitnami's image runs at its start. */
static void name_mounts(const struct reading *c, const struct service *v)
{
    static const char *const keys[] = {"volumes", "configs", "secrets"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        for (const cJSON *item = first_of(v->tree, keys[i]); item; item = next_of(item)) {
            const char *mount = yaml_tree_text(item, cJSON_IsObject(item) ? "target" : "");
            const bool runs = strstr(mount, "/docker-entrypoint-initdb.d");
            if (runs || strstr(mount, "server.properties") || strstr(mount, "/mnt/shared/config") ||
                strstr(mount, "/kafka/config")) {
                SURVEY_ASSUME(c->survey, CLUSTER_UNREAD "a mounted file in %s may change %s.",
                              c->file,
                              runs ? "topics; " SURVEY_ADD_LISTING : "settings; " SURVEY_ADD_LOG);
            }
        }
    }
}

static bool take_server(const struct reading *c, const struct service *v)
{
    const cJSON *scale = yaml_tree_get(v->tree, "deploy replicas");
    scale = scale ? scale : yaml_tree_get(v->tree, "scale");
    const char *replicas = scale ? text_of(c, scale, "") : "1";
    if (survey_number(replicas) < 0) {
        return survey_refuse(&(struct survey_pair){"replicas", replicas, place_of(c, scale)},
                             "a whole number");
    }
    const cJSON *missing_file = yaml_tree_first(v->tree, "env_file");
    if (missing_file) {
        return errors_in(place_of(c, missing_file).file, (uint32_t)missing_file->valueint,
                         "cannot read this env_file; put it beside the compose file, or import the "
                         "output of `docker compose config`");
    }
    survey_add_release(c->survey, v->release, v->at);
    name_mounts(c, v);
    if (survey_number(replicas) == 0 && has_setting(v, "CONTROLLER_QUORUM_VOTERS")) {
        SURVEY_ASSUME(c->survey,
                      CLUSTER_UNREAD
                      "the server in %s:%u has 0 replicas, but counts as running if it is a voter.",
                      c->file, v->at.line);
    } else if (yaml_tree_get(v->tree, "profiles")) {
        SURVEY_ASSUME(c->survey, "Servers with a profile are assumed to run; otherwise import the "
                                 "output of `docker compose config`.");
    }
    return survey_number(replicas) == 0 ||
           variables_configure(c->survey, &v->variables, v->image,
                               (uint32_t)survey_number(replicas), v->at);
}

static bool suggests_topics(const char *text)
{
    return !strstr(text, "-ui") &&
           (strstr(text, "topic") ||
            (strstr(text, "kafka") && (strstr(text, "init") || strstr(text, "setup"))));
}

/* A service's own program is not known, but its names, mounts and variables may show its purpose.
 */
static bool may_create_topics(const struct service *v)
{
    static const char *const keys[] = {"image",   "build",   "build context",  "build dockerfile",
                                       "volumes", "extends", "extends service"};
    bool found = suggests_topics(v->tree->string);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        for (const cJSON *item = first_of(v->tree, keys[i]); item; item = next_of(item)) {
            found |= suggests_topics(yaml_tree_text(item, cJSON_IsObject(item) ? "source" : ""));
        }
    }
    for (uint32_t i = 0; i < v->variables.count; i++) {
        found |= strstr(v->variables.items[i].key, "REPLICATION_FACTOR") != NULL;
    }
    return found;
}

static bool read_service(const struct reading *c, const cJSON *tree, bool *found)
{
    struct service v = {.tree = tree, .at = place_of(c, tree)};
    const cJSON *extends = yaml_tree_get(tree, "extends");
    const char *base = yaml_tree_text(extends, "service");
    v.image = variables_image(text_of(c, tree, "image"), &v.release);
    read_environment(c, &v);
    v.command = (struct script){c->survey, v.at, 1, v.image != IMAGE_UNKNOWN, has_mode(&v)};
    bool good = read_commands(c, &v);
    if (good && extends &&
        (is_server(&v) || has_setting(&v, "NODE_ID") || has_setting(&v, "BROKER_ID") ||
         strstr(base, "kafka") || strstr(base, "broker"))) {
        good = errors_in(c->file, (uint32_t)extends->valueint,
                         "cannot read the service that this one extends; import the output of "
                         "`docker compose config`");
    } else if (good && is_server(&v)) {
        good = take_server(c, &v);
        *found = true;
    } else if (v.command.names_all ? extends != NULL
                                   : (extends || !v.command.runs_tools) && may_create_topics(&v)) {
        SURVEY_ASSUME(c->survey,
                      CLUSTER_UNREAD "the service in %s:%u may create topics; " SURVEY_ADD_LISTING
                                     ".",
                      c->file, v.at.line);
    }
    free(v.variables.items);
    return good;
}

bool compose_read(struct survey *s, const char *file, const cJSON *document, bool *found)
{
    struct reading c = {s, file, {.read_file = s->read_file, .keeps_unset = true}};
    bool good = true;
    /* The reader's errors are not reported, because most concern other services or keys. */
    compose_read_document(&c.compose, file, document);
    if (yaml_tree_first(c.compose.project, "include")) {
        SURVEY_ASSUME(s,
                      CLUSTER_UNREAD
                      "the files that %s includes may have Kafka servers or topics; import "
                      "the output of `docker compose config`.",
                      file);
    }
    YAML_TREE_EACH (service, c.compose.project, "services") {
        if (good && cJSON_IsObject(service) && !survey_starts(service->string, "x-")) {
            c.file = place_of(&c, service).file;
            good = read_service(&c, service, found);
        }
    }
    compose_release(&c.compose);
    return good;
}
