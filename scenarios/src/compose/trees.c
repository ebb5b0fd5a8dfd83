/* Memory, places and errors of the compose reader, and small operations on its trees. */
#include "scenarios/src/compose/compose_internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define EXIT_NO_MEMORY 3
#define COUNT_DIGITS_MAX 9

void *compose_must(void *allocated)
{
    if (!allocated) {
        (void)fputs("fallacy: out of memory\n", stderr);
        exit(EXIT_NO_MEMORY);
    }
    return allocated;
}

cJSON *compose_own(struct compose *c, cJSON *tree)
{
    c->owned = c->owned ? c->owned : compose_must(cJSON_CreateArray());
    return compose_put(c->owned, NULL, tree);
}

void compose_release(struct compose *c)
{
    cJSON_Delete(c->owned);
    *c = (struct compose){0};
}

__attribute__((format(printf, 2, 0))) static char *print(struct compose *c, const char *format,
                                                         va_list arguments)
{
    char *text = NULL;
    const bool printed = vasprintf(&text, format, arguments) >= 0;
    cJSON *node = compose_own(c, printed ? cJSON_CreateString(text) : NULL);
    free(text);
    return node->valuestring;
}

char *compose_print(struct compose *c, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = print(c, format, arguments);
    va_end(arguments);
    return text;
}

bool compose_fail(struct compose *c, const cJSON *at, const char *format, ...)
{
    if (!c->problem) {
        va_list arguments;
        va_start(arguments, format);
        c->problem = print(c, format, arguments);
        va_end(arguments);
        c->problem_file = compose_file_of(c, at);
        c->problem_line = at ? (uint32_t)at->valueint : 0;
    }
    return false;
}

/* ---- Files ----------------------------------------------------------------------------------- */

cJSON compose_add_file(struct compose *c, const char *name, const char *folder)
{
    c->files = c->files ? c->files : compose_own(c, cJSON_CreateArray());
    cJSON *file = compose_put(c->files, NULL, cJSON_CreateObject());
    compose_put_text(file, "name", name);
    if (folder) {
        compose_put_text(file, "folder", folder);
    }
    return (cJSON){.valuedouble = cJSON_GetArraySize(c->files) - 1};
}

static const cJSON *file_of(const struct compose *c, const cJSON *node)
{
    return cJSON_GetArrayItem(c->files, node ? (int)node->valuedouble : 0);
}

const char *compose_file_of(const struct compose *c, const cJSON *node)
{
    return yaml_tree_text(file_of(c, node), "name");
}

const char *compose_folder(struct compose *c, const char *file)
{
    const char *slash = strrchr(file, '/');
    return compose_print(c, "%.*s", slash ? (int)(slash - file + 1) : 0, file);
}

const char *compose_path(struct compose *c, const cJSON *scalar)
{
    const char *path = yaml_tree_text(scalar, ""), *home = getenv("HOME");
    if (home && path[0] == '~' && (path[1] == '/' || !path[1])) {
        return compose_print(c, "%s%s", home, path + 1);
    }
    const char *folder = path[0] == '/' ? "" : yaml_tree_text(file_of(c, scalar), "folder");
    return compose_print(c, "%s%s", folder, path);
}

/* ---- Nodes ----------------------------------------------------------------------------------- */

cJSON *compose_placed(cJSON *node, const cJSON *at)
{
    node = compose_must(node);
    if (at) {
        node->valueint = at->valueint;
        node->valuedouble = at->valuedouble;
    }
    return node;
}

cJSON *compose_copy(const cJSON *node)
{
    return compose_must(cJSON_Duplicate(node, true));
}

cJSON *compose_member(const cJSON *object, const char *key)
{
    return cJSON_IsObject(object) ? cJSON_GetObjectItemCaseSensitive(object, key) : NULL;
}

cJSON *compose_put(cJSON *parent, const char *key, cJSON *value)
{
    cJSON *old = key ? compose_member(parent, key) : NULL;
    char *name = key ? compose_must(strdup(key)) : NULL;
    value = compose_must(value);
    free(value->string);
    value->string = name;
    (void)(old ? cJSON_ReplaceItemViaPointer(parent, old, value)
               : cJSON_AddItemToArray(parent, value));
    return value;
}

cJSON *compose_put_text(cJSON *parent, const char *key, const char *text)
{
    return compose_put(parent, key, compose_placed(cJSON_CreateString(text), parent));
}

cJSON *compose_object(cJSON *parent, const char *key)
{
    cJSON *old = compose_member(parent, key);
    return cJSON_IsObject(old)
               ? old
               : compose_put(parent, key, compose_placed(cJSON_CreateObject(), parent));
}

cJSON *compose_array(cJSON *parent, const char *key)
{
    cJSON *old = compose_member(parent, key);
    return cJSON_IsArray(old)
               ? old
               : compose_put(parent, key, compose_placed(cJSON_CreateArray(), parent));
}

void compose_remove(cJSON *parent, cJSON *child)
{
    cJSON_Delete(cJSON_DetachItemViaPointer(parent, child));
}

bool compose_lists(const cJSON *array, const char *text)
{
    YAML_TREE_EACH (item, array, "") {
        if (strcmp(yaml_tree_text(item, ""), text) == 0) {
            return true;
        }
    }
    return false;
}

bool compose_flag(struct compose *c, const cJSON *tree, const char *path, bool otherwise)
{
    const cJSON *node = yaml_tree_get(tree, path);
    const char *text = yaml_tree_text(node, "");
    if (IS_ONE_OF(text, "true", "True", "TRUE", "yes", "y", "on")) {
        return true;
    }
    if (IS_ONE_OF(text, "false", "False", "FALSE", "no", "n", "off")) {
        return false;
    }
    if (node) {
        compose_fail(c, node, "%s: expected true or false", node->string);
    }
    return otherwise;
}

uint32_t compose_count(struct compose *c, const cJSON *tree, const char *path, uint32_t otherwise)
{
    const cJSON *node = yaml_tree_get(tree, path);
    const char *text = yaml_tree_text(node, "");
    const size_t length = strspn(text, COMPOSE_DIGITS);
    if (length > 0 && length <= COUNT_DIGITS_MAX && !text[length]) {
        return (uint32_t)strtoul(text, NULL, 10);
    }
    if (node) {
        compose_fail(c, node, "%s: expected a whole number", node->string);
    }
    return otherwise;
}
