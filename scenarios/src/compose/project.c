/* Makes one project of several files. Each file is interpolated and its services are extended; then
 * the files are merged, and the included projects are added. */
#include "scenarios/src/compose/compose_internal.h"

#include <stdlib.h>

#define CHAIN_MAX 16 /* Of `extends`, and of `include`. */
#define FILES_MAX 1000
#define PROJECT_NAME "COMPOSE_PROJECT_NAME"

/* ---- Merging --------------------------------------------------------------------------------- */

static void merge(cJSON *base, const cJSON *over);

/* A mount replaces one with the same target. */
static void append(cJSON *list, const cJSON *items)
{
    const bool mounts = IS_ONE_OF(list->string, "volumes", "configs", "secrets");
    YAML_TREE_EACH (item, items, "") {
        const char *path = mounts ? "target" : "", *identity = yaml_tree_text(item, path);
        cJSON *old = *identity ? list->child : NULL;
        while (old && strcmp(yaml_tree_text(old, path), identity) != 0) {
            old = old->next;
        }
        compose_remove(list, old);
        compose_put(list, NULL, compose_copy(item));
    }
}

static void merge_member(cJSON *base, const cJSON *member)
{
    cJSON *old = compose_member(base, member->string);
    const char *owner = base->string ? base->string : "";
    const bool is_whole =
        !cJSON_IsObject(member) &&
        (IS_ONE_OF(member->string, "command", "entrypoint", "test", "prepare", "finally") ||
         IS_ONE_OF(owner, "environment", "operations"));
    const bool combines = old && !is_whole && !(old->type & YAML_TREE_RESET) &&
                          !(member->type & (YAML_TREE_RESET | YAML_TREE_OVERRIDE));
    if (combines && cJSON_IsObject(old) && cJSON_IsObject(member)) {
        merge(old, member);
    } else if (combines && cJSON_IsArray(old) && cJSON_IsArray(member)) {
        append(old, member);
    } else if (!combines || !cJSON_IsNull(member)) {
        compose_put(base, member->string, compose_copy(member));
    }
}

/* A node with !reset stays until all files are merged. */
static void merge(cJSON *base, const cJSON *over)
{
    YAML_TREE_EACH (member, over, "") {
        merge_member(base, member);
    }
}

static void remove_reset(cJSON *node)
{
    for (cJSON *child = node->child, *next; child; child = next) {
        next = child->next;
        if (child->type & YAML_TREE_RESET) {
            compose_remove(node, child);
        } else {
            remove_reset(child);
        }
    }
}

/* ---- One file -------------------------------------------------------------------------------- */

/* Give each node its file, and keep the last of equal keys. */
static void settle(struct compose *c, cJSON *node, const cJSON *file)
{
    node->valuedouble = file->valuedouble;
    if (cJSON_GetArraySize(node) > COMPOSE_MEMBERS_MAX) {
        compose_fail(c, node, "too many entries; the limit is %d", COMPOSE_MEMBERS_MAX);
        cJSON_Delete(node->child);
        node->child = NULL;
    }
    YAML_TREE_EACH (child, node, "") {
        cJSON *first = compose_member(node, child->string);
        compose_remove(node, first == child ? NULL : first);
        settle(c, child, file);
    }
}

static void interpolate(struct compose *c, const struct compose_scope *scope, cJSON *node)
{
    if (cJSON_IsString(node) && strchr(node->valuestring, '$')) {
        compose_must(cJSON_SetValuestring(node, compose_expand(c, scope, node, node->valuestring)));
    }
    YAML_TREE_EACH (child, node, "") {
        interpolate(c, scope, child);
    }
}

/* Interpolate a node, and note its variables in `user`. */
static void interpolate_for(struct compose *c, const cJSON *variables, cJSON *node, cJSON *user)
{
    const struct compose_scope scope = {{variables}, compose_own(c, cJSON_CreateObject())};
    interpolate(c, &scope, node);
    merge(user, scope.user);
}

static void prepare(struct compose *c, cJSON *document, const cJSON *file, const cJSON *variables)
{
    static const char *const parts[] = {"include", "networks", "volumes",
                                        "configs", "secrets",  "x-fallacy"};
    settle(c, document, file);
    if (yaml_tree_get(document, "name") && !compose_member(variables, PROJECT_NAME)) {
        interpolate_for(c, variables, yaml_tree_get(document, "name"), document);
        compose_put_text(c->dot_env, PROJECT_NAME, yaml_tree_text(document, "name"));
    }
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        interpolate_for(c, variables, yaml_tree_get(document, parts[i]), document);
    }
    cJSON *services = yaml_tree_get(document, "services");
    if (services && !cJSON_IsObject(services)) {
        compose_fail(c, services, "services: expected a mapping from names to services");
        compose_remove(document, services);
    }
    YAML_TREE_EACH (service, document, "services") {
        if (cJSON_IsObject(service)) {
            interpolate_for(c, variables, service, service);
            compose_lengthen(c, service);
        }
    }
}

/* The prepared documents of a file that is named at `at`; NULL after an error. */
static cJSON *read_documents(struct compose *c, const cJSON *at, const char *name,
                             const char *folder, const cJSON *variables)
{
    if (cJSON_GetArraySize(c->files) >= FILES_MAX) {
        compose_fail(c, at, "too many files; the limit is %d", FILES_MAX);
        return NULL;
    }
    char *text = c->read_file(name);
    cJSON file = compose_add_file(c, name, folder);
    if (!text) {
        compose_fail(c, at ? at : &file, "%s does not exist, or is not a readable text file",
                     at ? name : "this file");
        return NULL;
    }
    struct json_problem problem;
    cJSON *documents = yaml_tree_read(text, &problem);
    free(text);
    if (!documents) {
        file.valueint = (int)problem.place.line;
        compose_fail(c, &file, "%s", problem.message);
        return NULL;
    }
    compose_own(c, documents);
    YAML_TREE_EACH (document, documents, "") {
        if (cJSON_IsObject(document)) {
            prepare(c, document, &file, variables);
        } else if (!cJSON_IsNull(document)) {
            file.valueint = document->valueint;
            compose_fail(c, &file, "expected a compose file, which has the key `services`");
            return NULL;
        }
    }
    return documents;
}

/* Put the service that `service` extends beneath it. False after an error. */
static bool extend(struct compose *c, const cJSON *document, cJSON *service, const cJSON *variables,
                   uint32_t depth)
{
    cJSON *extends = yaml_tree_get(service, "extends");
    const cJSON *file = yaml_tree_get(extends, "file");
    if (!extends) {
        return true;
    }
    if (depth == CHAIN_MAX) {
        return compose_fail(
            c, extends, "extends: %s is part of a cycle, or of a chain of more than %d services",
            service->string, CHAIN_MAX);
    }
    if (file) {
        const char *path = compose_path(c, file);
        document =
            yaml_tree_first(read_documents(c, file, path, compose_folder(c, path), variables), "");
    }
    const char *name = yaml_tree_text(extends, "service");
    cJSON *base = compose_member(yaml_tree_get(document, "services"), name);
    if (!cJSON_IsObject(base)) {
        return compose_fail(c, extends, "extends: there is no service '%s' in %s file", name,
                            file ? "that" : "this");
    }
    if (!extend(c, document, base, variables, depth + 1)) {
        return false;
    }
    cJSON *merged = compose_copy(base);
    compose_remove(service, extends);
    merge(merged, service);
    cJSON *own = service->child;
    service->child = merged->child;
    merged->child = own;
    cJSON_Delete(merged);
    return true;
}

static void add_document(struct compose *c, cJSON *project, cJSON *document, const cJSON *variables)
{
    YAML_TREE_EACH (service, document, "services") {
        (void)extend(c, document, service, variables, 0);
    }
    merge(project, document);
}

/* ---- A project ------------------------------------------------------------------------------- */

static void resolve_environment(struct compose *c, cJSON *service, const cJSON *variables)
{
    const cJSON *stated = yaml_tree_get(service, "environment");
    if (stated && !cJSON_IsObject(stated)) {
        compose_fail(c, stated,
                     "environment: expected lines such as `NAME: VALUE` or `- NAME=VALUE`");
        stated = NULL;
    }
    cJSON *all = compose_placed(cJSON_CreateObject(), service);
    cJSON *files = yaml_tree_get(service, "env_file");
    const struct compose_scope scope = {{variables, stated, all}, service};
    for (cJSON *item = yaml_tree_first(files, ""), *next; item; item = next) {
        const char *path = compose_path(c, yaml_tree_get(item, "path"));
        const bool is_raw = strcmp(yaml_tree_text(item, "format"), "raw") == 0;
        next = item->next;
        if (compose_read_env(c, &scope, path, is_raw, all) ||
            !compose_flag(c, item, "required", true)) {
            compose_remove(files, item);
        }
    }
    YAML_TREE_EACH (variable, all, "") {
        compose_put(compose_object(service, COMPOSE_NEEDS), variable->string, cJSON_CreateTrue());
    }
    YAML_TREE_EACH (variable, stated, "") {
        const struct compose_scope outside = {{variables}, service};
        const char *value =
            cJSON_IsNull(variable) ? compose_variable(&outside, variable->string) : NULL;
        compose_put(all, variable->string,
                    value ? compose_placed(cJSON_CreateString(value), variable)
                          : compose_copy(variable));
    }
    compose_put(service, "environment", all);
}

/* The variables of `files`, or else of .env in `folder`. Those of `outer` win. */
static cJSON *read_variables(struct compose *c, const char *folder, const cJSON *files,
                             const cJSON *outer)
{
    cJSON *variables = compose_own(c, cJSON_CreateObject());
    const struct compose_scope scope = {{outer, variables}, NULL};
    if (!files) {
        (void)compose_read_env(c, &scope, compose_print(c, "%s.env", folder), false, variables);
    }
    YAML_TREE_EACH (file, files, "") {
        if (!compose_read_env(c, &scope, compose_path(c, file), false, variables)) {
            compose_fail(c, file, "the env_file %s cannot be read", compose_path(c, file));
        }
    }
    merge(variables, outer);
    return variables;
}

static bool is_equal(const cJSON *a, const cJSON *b)
{
    char *first = compose_must(cJSON_PrintUnformatted(a));
    char *second = compose_must(cJSON_PrintUnformatted(b));
    const bool equal = strcmp(first, second) == 0;
    cJSON_free(first);
    cJSON_free(second);
    return equal;
}

/* A project may be included twice, so equal definitions do not conflict. */
static void adopt(struct compose *c, cJSON *project, const cJSON *included)
{
    static const char *const parts[] = {"services", "networks", "volumes", "configs", "secrets"};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        YAML_TREE_EACH (member, included, parts[i]) {
            cJSON *part = compose_object(project, parts[i]);
            const cJSON *own = compose_member(part, member->string);
            if (!member->string) {
                compose_fail(c, member, "%s: expected a mapping", parts[i]);
            } else if (!own) {
                compose_put(part, member->string, compose_copy(member));
            } else if (i == 0 && !is_equal(own, member)) {
                compose_fail(c, own, "the service %s is also defined in the included file %s",
                             member->string, compose_file_of(c, member));
            }
        }
    }
}

static void finish(struct compose *c, cJSON *project, const cJSON *variables, uint32_t depth);

static bool include(struct compose *c, cJSON *project, cJSON *entry, const cJSON *outer,
                    uint32_t depth)
{
    compose_as_mapping(entry, "path");
    compose_as_list(entry, "path");
    compose_as_list(entry, "env_file");
    const cJSON *first = yaml_tree_first(entry, "path");
    const cJSON *directory = yaml_tree_get(entry, "project_directory");
    if (!first || depth == CHAIN_MAX) {
        return compose_fail(c, entry, "include: %s",
                            first ? "the files include each other in a cycle" : "expected a path");
    }
    const char *folder = directory ? compose_print(c, "%s/", compose_path(c, directory))
                                   : compose_folder(c, compose_path(c, first));
    const cJSON *variables = read_variables(c, folder, yaml_tree_get(entry, "env_file"), outer);
    cJSON *included = compose_own(c, cJSON_CreateObject());
    YAML_TREE_EACH (path, entry, "path") {
        const cJSON *documents = read_documents(c, path, compose_path(c, path), folder, variables);
        if (!documents) {
            return false;
        }
        YAML_TREE_EACH (document, documents, "") {
            add_document(c, included, document, variables);
        }
    }
    finish(c, included, variables, depth + 1);
    adopt(c, project, included);
    return !yaml_tree_first(included, "include");
}

static void finish(struct compose *c, cJSON *project, const cJSON *variables, uint32_t depth)
{
    remove_reset(project);
    YAML_TREE_EACH (service, project, "services") {
        if (cJSON_IsObject(service)) {
            resolve_environment(c, service, variables);
        }
    }
    compose_as_list(project, "include");
    cJSON *entries = yaml_tree_get(project, "include");
    while (entries && entries->child && include(c, project, entries->child, variables, depth)) {
        compose_remove(entries, entries->child);
    }
}

/* Returns the project's folder. */
static const char *begin(struct compose *c, const char *first)
{
    const char *folder = compose_folder(c, first);
    (void)compose_add_file(c, first, folder);
    c->project = compose_own(c, cJSON_CreateObject());
    c->dot_env = read_variables(c, folder, NULL, NULL);
    return folder;
}

void compose_read_files(struct compose *c, const cJSON *files)
{
    const char *folder = begin(c, yaml_tree_text(files->child, ""));
    YAML_TREE_EACH (file, files, "") {
        const cJSON *documents = read_documents(c, NULL, file->valuestring, folder, c->dot_env);
        YAML_TREE_EACH (document, documents, "") {
            add_document(c, c->project, document, c->dot_env);
        }
    }
    finish(c, c->project, c->dot_env, 0);
}

void compose_read_document(struct compose *c, const char *file, const cJSON *document)
{
    (void)begin(c, file);
    cJSON *copy = compose_own(c, cJSON_CreateObject());
    if (yaml_tree_get(document, "services") || yaml_tree_get(document, "include")) {
        copy = compose_own(c, compose_copy(document));
    } else { /* The first format has the services at the top. */
        compose_put(copy, "services", compose_copy(document));
    }
    prepare(c, copy, c->project, c->dot_env);
    add_document(c, c->project, copy, c->dot_env);
    finish(c, c->project, c->dot_env, 0);
}
