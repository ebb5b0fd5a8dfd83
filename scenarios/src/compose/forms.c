/* Rewrites the short forms of a service as long forms, so that files merge key by key. A node is
 * changed in place, because it must keep its tag and its line. */
#include "scenarios/src/compose/compose_internal.h"

#include <stdlib.h>

/* Make a node an empty list or mapping, and return its content as a new node. */
static cJSON *hollow(cJSON *node, int type)
{
    const int tags = YAML_TREE_RESET | YAML_TREE_OVERRIDE;
    cJSON *content = compose_placed(cJSON_CreateNull(), node);
    content->type = node->type & ~tags;
    content->child = node->child;
    content->valuestring = node->valuestring;
    node->type = type | (node->type & tags);
    node->child = NULL;
    node->valuestring = NULL;
    return content;
}

void compose_as_list(cJSON *parent, const char *key)
{
    cJSON *node = yaml_tree_get(parent, key);
    if (node && !cJSON_IsArray(node)) {
        compose_put(node, NULL, hollow(node, cJSON_Array));
    }
}

void compose_as_mapping(cJSON *node, const char *key)
{
    if (cJSON_IsString(node)) {
        compose_put(node, key, hollow(node, cJSON_Object));
    }
}

/* [A=1, B] becomes {A: 1, B: null}. With `key`, B becomes {key: value} instead. */
static void list_as_mapping(struct compose *c, cJSON *node, const char *key, const char *value)
{
    if (!cJSON_IsArray(node)) {
        return;
    }
    const cJSON *list = compose_own(c, hollow(node, cJSON_Object));
    YAML_TREE_EACH (item, list, "") {
        char *rest = cJSON_GetStringValue(item);
        const char *name = strsep(&rest, "=");
        if (!name) {
            compose_fail(
                c, item,
                "%s: an item of this list must be a text; remove the dash to write NAME: VALUE",
                node->string);
            continue;
        }
        const char *text = key ? value : rest;
        cJSON *member = compose_placed(text ? cJSON_CreateString(text) : cJSON_CreateNull(), item);
        compose_put(node, name, member);
        if (key) {
            compose_as_mapping(member, key);
        }
    }
}

/* [SOURCE:]TARGET[:MODE,...] */
static void lengthen_volume(struct compose *c, cJSON *item)
{
    char *rest = compose_own(c, hollow(item, cJSON_Object))->valuestring;
    const char *source = strchr(rest, ':') ? strsep(&rest, ":") : NULL;
    compose_put_text(item, "type", source && strspn(source, "./~") ? "bind" : "volume");
    if (source) {
        compose_put_text(item, "source", source);
    }
    compose_put_text(item, "target", strsep(&rest, ":"));
    if ((source && !*source) || (rest && strpbrk(rest, ":/"))) {
        compose_fail(c, item, "volumes: expected [SOURCE:]TARGET[:ro]");
    }
    for (const char *mode; (mode = strsep(&rest, ","));) {
        if (strcmp(mode, "ro") == 0) {
            compose_put_text(item, "read_only", "true");
        }
    }
}

/* [[IP:]HOST:]CONTAINER[/PROTOCOL] */
static void lengthen_port(struct compose *c, cJSON *item)
{
    char *protocol = compose_own(c, hollow(item, cJSON_Object))->valuestring;
    char *text = strsep(&protocol, "/"), *colon = strrchr(text, ':');
    compose_put_text(item, "target", colon ? colon + 1 : text);
    if (colon) {
        *colon = '\0';
        colon = strrchr(text, ':');
        compose_put_text(item, "published", colon ? colon + 1 : text);
    }
    if (protocol) {
        compose_put_text(item, "protocol", protocol);
    }
}

/* A config or a secret gets its absolute target. */
static void lengthen_grants(struct compose *c, cJSON *service, const char *key, const char *folder)
{
    YAML_TREE_EACH (item, service, key) {
        compose_as_mapping(item, "source");
        const char *target =
            yaml_tree_text(item, yaml_tree_get(item, "target") ? "target" : "source");
        if (cJSON_IsObject(item) && *target != '/') {
            compose_put_text(item, "target", compose_print(c, "%s/%s", folder, target));
        }
    }
}

void compose_lengthen(struct compose *c, cJSON *service)
{
    list_as_mapping(c, yaml_tree_get(service, "environment"), NULL, NULL);
    list_as_mapping(c, yaml_tree_get(service, "networks"), NULL, NULL);
    list_as_mapping(c, yaml_tree_get(service, "depends_on"), "condition", "service_started");
    compose_as_mapping(yaml_tree_get(service, "extends"), "service");
    compose_as_mapping(yaml_tree_get(service, "build"), "context");
    compose_as_list(service, "tmpfs");
    compose_as_list(service, "env_file");
    YAML_TREE_EACH (item, service, "env_file") {
        compose_as_mapping(item, "path");
    }
    YAML_TREE_EACH (item, service, "volumes") {
        if (cJSON_IsString(item)) {
            lengthen_volume(c, item);
        }
    }
    YAML_TREE_EACH (item, service, "ports") {
        if (cJSON_IsString(item)) {
            lengthen_port(c, item);
        }
    }
    lengthen_grants(c, service, "configs", "");
    lengthen_grants(c, service, "secrets", "/run/secrets");
}
