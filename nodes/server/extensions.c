/* The list of extensions, and the one that all message logs share. */
#include "nodes/server/extension.h"

#include <stdio.h>

#include "nodes/registry.h"

/* A poll cannot serve as a final read, because it continues where its client was. */
static const struct sim_operation_type log_operations[] = {
    {"read_log", "Reads a whole log.", .key = {"key"}, .result = "values", .reads = true,
     .list = true, .object = SIM_OBJECT_COUNT},
};

static cJSON *log_request(const struct sim_operation *operation)
{
    cJSON *body = body_new("read_log");
    (void)cJSON_AddNumberToObject(body, "key", (double)operation->key);
    return body;
}

static enum body_verdict log_answer(const struct sim_operation *operation, const cJSON *body,
                                    struct body_answer *answer)
{
    const cJSON *values = body_field(body, "values");
    body_add_list(answer, values);
    return cJSON_IsArray(values) ? BODY_ANSWERED : BODY_STRANGE;
}

static const struct server_extension log_extension = {
    .name = "log",
    .operations = log_operations,
    .operation_count = 1,
    .request = log_request,
    .answer = log_answer,
};

enum { EXTENSION_COUNT = 2 };
static const struct server_extension *const extensions[EXTENSION_COUNT + 1] = {
    &etcd_extension, &log_extension, NULL};

const struct server_extension *server_extension_find(const char *name)
{
    const struct server_extension *const *extension = extensions;
    while (*extension && strcmp((*extension)->name, name) != 0) {
        extension++;
    }
    return *extension;
}

const struct sim_node_kind *const *server_kinds_with_extensions(size_t *count)
{
    static const struct sim_node_kind *all[NODE_REGISTRY_MAX + EXTENSION_COUNT];
    static struct sim_node_kind kinds[EXTENSION_COUNT];
    static char names[EXTENSION_COUNT][48];
    const struct sim_node_kind *const *registered = node_registry_kinds(count);
    for (size_t i = 0; i < *count; i++) {
        all[i] = registered[i];
    }
    for (size_t i = 0; i < EXTENSION_COUNT; i++) {
        (void)snprintf(names[i], sizeof names[i], "server, with the extension %s",
                       extensions[i]->name);
        kinds[i] = (struct sim_node_kind){.name = names[i],
                                          .operations = extensions[i]->operations,
                                          .operation_count = extensions[i]->operation_count,
                                          .checks = extensions[i]->checks,
                                          .check_count = extensions[i]->check_count};
        all[(*count)++] = &kinds[i];
    }
    return all;
}
