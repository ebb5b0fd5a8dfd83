/* The node kind of a product. */
#include "nodes/server/product.h"

#include <stdio.h>

#include "nodes/server/extension.h"
#include "sim/base/text.h"
#include "sim/plan/checks.h"

/* The kind's checks that come before an extension's, whose numbers are in the hashes of runs. */
#define LEADING_CHECKS 2

const struct server_product *server_product_of(const struct sim_node_kind *kind)
{
    return kind->event != server_kind.event || kind->product == server_kind.product
               ? NULL
               : (const struct server_product *)kind->product;
}

static bool has_check(const struct sim_node_kind *kind, const char *name)
{
    bool found = false;
    for (uint32_t i = 0; i < SIM_CHECK_COUNT; i++) {
        found = found || strcmp(sim_check_infos[i].name, name) == 0;
    }
    for (uint32_t i = 0; i < kind->check_count; i++) {
        found = found || strcmp(kind->checks[i].name, name) == 0;
    }
    return found;
}

static void add_checks(struct server_product *product, const struct sim_check_kind *checks,
                       uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        assert(product->kind.check_count < SERVER_CHECKS_MAX);
        product->checks[product->kind.check_count++] = checks[i];
    }
}

/* A product that holds elections and promises progress makes it with any majority. */
static void imply_checks(struct server_product *product)
{
    struct server_description *d = &product->description;
    bool elects = false;
    for (uint32_t i = 0; i < d->rules.count; i++) {
        elects |= d->rules.list[i].role == sim_name_index(SERVER_ROLES, "candidate");
    }
    if (d->catches_up && elects && sim_name_index(d->checks, "liveness") >= 0) {
        d->checks[sim_name_count(d->checks)] = "catches_up";
    }
    log_rules_declare(&d->rules, d->checks, product->goals);
}

static void name_commands(struct server_product *product)
{
    uint32_t count = 0;
    for (; count < SERVER_FIRST_OPERATION; count++) {
        product->commands[count] = server_kind.commands[count];
    }
    const cJSON *operation;
    cJSON_ArrayForEach(operation, product->description.operations)
    {
        product->goals[count - SERVER_FIRST_OPERATION].name = operation->string;
        product->commands[count++] = operation->string;
    }
    product->kind.commands = product->commands;
    product->kind.command_summaries = NULL;
}

/* Add an option whose only variant has the command, so that most runs draw it. */
static void offer_command(cJSON *hunt, const char *name, const char *more)
{
    char text[256] = "";
    SIM_APPEND(text, "[{\"faults\": [[{\"command\": {\"name\": \"%s\", %s}}]]}]", name, more);
    cJSON *options = cJSON_GetObjectItem(hunt, "options");
    (void)cJSON_AddItemToArray(options ? options : cJSON_AddArrayToObject(hunt, "options"),
                               cJSON_Parse(text));
}

/* A hunt draws the upgrade. It draws all operations too, unless the declaration has commands. */
static char *declare_hunting(const struct server_product *product)
{
    static const char cautious[] =
        "{\"survives\": [\"pause\", \"isolate\", \"partition\", \"delay\"], \"heals\": true}";
    char *text = cJSON_PrintUnformatted(cJSON_GetObjectItem(product->description.tree, "hunt"));
    const cJSON *operations =
        text && strstr(text, "\"command\":{") ? NULL : product->description.operations;
    if (!operations && !product->second) {
        return text;
    }
    cJSON *hunt = cJSON_Parse(text ? text : cautious);
    const cJSON *operation;
    cJSON_ArrayForEach(operation, operations)
    {
        offer_command(hunt, operation->string, "\"of\": \"$one\", \"argument\": \"$any\"");
    }
    if (product->second) {
        offer_command(hunt, "upgrade", "\"of\": \"$any\"");
    }
    cJSON_free(text);
    text = cJSON_PrintUnformatted(hunt);
    cJSON_Delete(hunt);
    return text;
}

static void build_kind(struct server_product *product)
{
    const struct server_description *description = &product->description;
    const struct server_extension *extension = product->extension;
    struct sim_node_kind *kind = &product->kind;
    product->about = (struct sim_product){description->name, product->version, description->checks,
                                          description->settle_ns, .goals = product->goals};
    *kind = server_kind;
    kind->product = &product->about;
    kind->hunting = declare_hunting(product);
    kind->objects = description->objects ? description->objects : SIM_NO_OBJECTS;
    kind->checks = product->checks;
    kind->check_count = 0;
    add_checks(product, server_kind.checks, LEADING_CHECKS);
    if (extension) {
        add_checks(product, extension->checks, extension->check_count);
    }
    add_checks(product, server_kind.checks + LEADING_CHECKS,
               server_kind.check_count - LEADING_CHECKS);
    name_commands(product);
    kind->operations = extension ? extension->operations : NULL;
    kind->operation_count = extension ? extension->operation_count : 0;
}

bool server_product_finish(struct server_product *product, char *problem, size_t size_bytes)
{
    const struct server_description *description = &product->description;
    const bool is_log = description->objects >> SIM_OBJECT_LOG & 1;
    product->extension = server_extension_find(is_log ? "log" : description->extension);
    if (description->extension[0] && (is_log || !product->extension)) {
        (void)snprintf(problem, size_bytes, "there is no extension \"%.60s\" for these objects",
                       description->extension);
        return false;
    }
    imply_checks(product);
    build_kind(product);
    for (const char *const *name = description->checks; *name; name++) {
        if (!has_check(&product->kind, *name)) {
            (void)snprintf(problem, size_bytes,
                           "there is no check \"%.60s\"; see `fallacy list checks`", *name);
            return false;
        }
    }
    return log_compile(&product->log_prefix, description->log_prefix, problem, size_bytes) &&
           log_rules_compile(&product->description.rules, problem, size_bytes);
}
