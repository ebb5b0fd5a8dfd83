/* Loads a group of a scenario from the compose files that it names. */
#include "scenarios/src/compose/compose_internal.h"
#include "scenarios/src/compose/compose_scenario.h"

#include <stdlib.h>

#include "nodes/supervisor/secrets.h"
#include "sim/base/text.h"

static char *read_text(const char *file)
{
    char digest[SHA256_TEXT_BYTES];
    const char *why;
    size_t size_bytes = 0;
    char *bytes = load_read_input(file, &size_bytes, &why, digest);
    char *text =
        bytes && size_bytes <= JSON_SIZE_MAX ? decode_text(bytes, &size_bytes, DECODE_GUESS) : NULL;
    free(bytes);
    if (text && strlen(text) != size_bytes) {
        free(text);
        return NULL;
    }
    return text;
}

static void keep_secret(const cJSON *user)
{
    YAML_TREE_EACH (variable, user, COMPOSE_VALUES) {
        secrets_add(variable->string, variable->valuestring, true);
    }
}

void compose_open(struct compose *c, const char *folder, const cJSON *files)
{
    cJSON *paths = compose_own(c, cJSON_CreateArray());
    YAML_TREE_EACH (file, files, "") {
        const char *name = file->valuestring;
        compose_put_text(paths, NULL, compose_print(c, "%s%s", *name == '/' ? "" : folder, name));
    }
    c->read_file = read_text;
    compose_read_files(c, paths);
    YAML_TREE_EACH (variable, c->dot_env, "") { /* A program may read this file itself. */
        secrets_add(variable->string, variable->valuestring, false);
    }
    keep_secret(c->project);
    YAML_TREE_EACH (service, c->project, "services") {
        keep_secret(service);
    }
}

void compose_refuse_images(struct compose *c)
{
    char names[120] = "";
    const cJSON *first = NULL;
    YAML_TREE_EACH (service, c->project, "services") {
        if (compose_image(service)) {
            SIM_APPEND(names, "%s%s", first ? ", " : "", service->string);
            first = first ? first : compose_image(service);
        }
    }
    if (first) {
        compose_fail(
            c, first,
            "images are not supported yet (%s%s). Add an override file that gives each of these "
            "services `image: !reset null`, `build: !reset null` and a `command` from this machine",
            names, strlen(names) + 1 == sizeof names ? "..." : "");
    }
}

/* ---- Messages: all groups read the same files, but each message appears once ------------------
 */

static void warn(struct load *l, const char *place, const char *message)
{
    if (!l->scenario->warnings || !strstr(l->scenario->warnings, message)) {
        load_warning(l, place, message);
    }
}

static const char *place_text(struct compose *c, const char *file, uint32_t line)
{
    return line ? compose_print(c, "%s:%u", file, line) : file;
}

static void warn_of_unset(struct load *l, struct compose *c, const cJSON *user)
{
    YAML_TREE_EACH (need, user, COMPOSE_NEEDS) {
        if (cJSON_IsFalse(need)) {
            warn(l, place_text(c, compose_file_of(c, need), (uint32_t)need->valueint),
                 compose_print(c, "the variable %s is not set, so it is empty", need->string));
        }
    }
}

void compose_warn(struct load *l, struct compose *c)
{
    struct scenario *s = l->scenario;
    const char *list = "";
    warn_of_unset(l, c, c->project);
    YAML_TREE_EACH (service, c->project, "services") {
        warn_of_unset(l, c, service);
    }
    YAML_TREE_EACH (key, c->ignored, "") {
        s->ignored_keys = s->ignored_keys ? s->ignored_keys : compose_must(cJSON_CreateArray());
        if (!compose_lists(s->ignored_keys, key->string)) {
            compose_put_text(s->ignored_keys, NULL, key->string);
            list = compose_print(c, "%s%s%s", list, *list ? ", " : "", key->string);
        }
    }
    if (*list) {
        warn(l, compose_file_of(c, NULL), compose_print(c, "these keys have no effect: %s", list));
    }
}

static void report(struct load *l, const struct json_at *at, struct compose *c)
{
    char message[sizeof l->scenario->errors->message] = "";
    SIM_APPEND(message, "%s: ", place_text(c, c->problem_file, c->problem_line));
    secrets_mask_into(message + strlen(message), sizeof message - strlen(message), c->problem);
    for (size_t i = 0; i < l->scenario->error_count; i++) {
        if (strcmp(l->scenario->errors[i].message, message) == 0) {
            return;
        }
    }
    load_error(l, at, "%s", message);
}

/* ---- The group ------------------------------------------------------------------------------- */

static void check_text(struct load *l, const struct json_at *at)
{
    load_text(l, at, &(const char *){NULL});
}

static bool check_reference(struct load *l, const struct json_at *at, const struct json_at *config)
{
    const size_t errors_before = l->scenario->error_count;
    struct json_at files;
    if (config->json && !cJSON_IsObject(config->json)) {
        return load_expected(l, config, "an object");
    }
    if (errors_before > LOAD_ERRORS_MAX ||
        !load_named_keys(
            l, at, "compose",
            (const char *const[]){"files", "profiles", "service", "variables", NULL}) ||
        !load_required(l, at, "files", &files)) {
        return false;
    }
    if (!files.json->child) {
        return load_expected(l, &files, "an array of at least one file");
    }
    load_key_text(l, at, "service", &(const char *){NULL});
    load_each(l, at, "files", COMPOSE_MEMBERS_MAX, check_text);
    load_each(l, at, "profiles", COMPOSE_MEMBERS_MAX, check_text);
    load_each(l, at, "variables", JSON_MEMBERS_MAX, check_text);
    return l->scenario->error_count == errors_before && !l->out_of_memory;
}

/* A listed variable had a value when the scenario was written. It may have left the compose file
 * since, but one that an env_file lacks is probably missing only in this checkout. */
static void demand_variables(struct compose *c, const cJSON *user, const cJSON *names)
{
    YAML_TREE_EACH (name, names, "") {
        const cJSON *need = compose_member(yaml_tree_get(user, COMPOSE_NEEDS), name->valuestring);
        const cJSON *own = compose_member(yaml_tree_get(user, "environment"), name->valuestring);
        if (cJSON_IsFalse(need) || cJSON_IsNull(own)) {
            compose_fail(c, need ? need : own,
                         "the variable %s is missing; set it in the shell or in .env",
                         name->valuestring);
        } else if (!need && !own && yaml_tree_get(user, "env_file")) {
            compose_fail(c, yaml_tree_get(user, "env_file"),
                         "the variable %s is missing; set it in the env_file, or remove it from "
                         "\"variables\"",
                         name->valuestring);
        }
    }
}

/* A recording gets the digests of the compose files, but no text of them. It gets none of an env
 * file, which would let a reader test guesses of a password. */
static void add_inputs(struct load *l, const struct compose *c)
{
    YAML_TREE_EACH (file, c->files, "") {
        char digest[SHA256_TEXT_BYTES];
        const char *name = yaml_tree_text(file, "name"), *why;
        const char *folder = yaml_tree_text(c->files->child, "folder");
        char *bytes = yaml_tree_get(file, "folder")
                          ? load_read_input(name, &(size_t){0}, &why, digest)
                          : NULL;
        if (bytes) {
            load_add_input(l, name + (strncmp(name, folder, strlen(folder)) ? 0 : strlen(folder)),
                           digest);
        }
        free(bytes);
    }
}

static cJSON *read_config(struct compose *c, const char *folder, const cJSON *reference)
{
    const char *name = yaml_tree_text(reference, "service");
    compose_open(c, folder, yaml_tree_get(reference, "files"));
    const cJSON *user =
        *name ? compose_member(yaml_tree_get(c->project, "services"), name) : c->project;
    demand_variables(c, user, yaml_tree_get(reference, "variables"));
    compose_review(c, yaml_tree_get(reference, "profiles"));
    compose_refuse_images(c);
    const cJSON *service = compose_member(yaml_tree_get(c->project, "services"), name);
    if (*name && !service) {
        compose_fail(c, NULL, "there is no service %s, or its profile is not chosen", name);
    }
    return c->problem ? NULL : compose_config(c, service);
}

cJSON *compose_load_group(struct load *l, const struct json_at *group)
{
    const struct json_at at = json_member(group, "compose"), stated = json_member(group, "config");
    if (!check_reference(l, &at, &stated) || l->scenario->untrusted_count > 0) {
        return NULL;
    }
    struct compose c = {0};
    cJSON *config = NULL;
    const char *given = yaml_tree_text(stated.json, "folder");
    char *folder = compose_must(load_path(l, *given ? compose_print(&c, "%s/", given) : ""));
    if (load_trusted(l, &at,
                     compose_print(&c, "the services of %s%s", folder,
                                   yaml_tree_first(at.json, "files")->valuestring))) {
        config = read_config(&c, folder, at.json);
    }
    if (c.problem) {
        report(l, &at, &c);
        config = NULL;
    } else if (config) {
        config = compose_copy(config);
        compose_overlay(config, stated.json);
        compose_warn(l, &c);
        add_inputs(l, &c);
    }
    free(folder);
    compose_release(&c);
    return config;
}
