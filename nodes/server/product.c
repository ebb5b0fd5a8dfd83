/* The node kind of a product. */
#include "nodes/server/product.h"

#include <stdio.h>

#include "nodes/server/extension.h"
#include "sim/plan/checks.h"

const struct server_product *server_product_of(const struct sim_node_kind *kind)
{
    return kind->event != server_kind.event || kind->product == server_kind.product
               ? NULL
               : (const struct server_product *)kind->product;
}

static bool compile(regex_t *compiled, const char *pattern, char *problem, size_t size_bytes)
{
    for (const char *at = strchr(pattern, '\\'); at && at[1]; at = strchr(at + 2, '\\')) {
        if (at[1] == 'd') { /* regcomp() would take it for the letter. */
            (void)snprintf(problem, size_bytes,
                           "the pattern \"%.80s\" has \\d, which POSIX lacks; write [0-9]",
                           pattern);
            return false;
        }
    }
    const int error = regcomp(compiled, pattern, REG_EXTENDED);
    if (error) {
        char why[80];
        (void)regerror(error, compiled, why, sizeof why);
        (void)snprintf(problem, size_bytes, "the pattern \"%.80s\" is invalid: %s", pattern, why);
    }
    return !error;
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

static void build_kind(struct server_product *product)
{
    const struct server_description *description = &product->description;
    const struct server_extension *extension = product->extension;
    struct sim_node_kind *kind = &product->kind;
    product->about = (struct sim_product){description->name, product->version, description->checks,
                                          description->settle_ns};
    *kind = server_kind;
    kind->product = &product->about;
    kind->hunting = cJSON_PrintUnformatted(cJSON_GetObjectItem(description->tree, "hunt"));
    kind->objects = description->objects ? description->objects : SIM_NO_OBJECTS;
    kind->checks = memcpy(product->checks, kind->checks, kind->check_count * sizeof *kind->checks);
    for (uint32_t i = 0; extension && i < extension->check_count; i++) {
        assert(kind->check_count < SERVER_CHECKS_MAX);
        product->checks[kind->check_count++] = extension->checks[i];
    }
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
    build_kind(product);
    for (const char *const *name = description->checks; *name; name++) {
        if (!has_check(&product->kind, *name)) {
            (void)snprintf(problem, size_bytes,
                           "there is no check \"%.60s\"; see `fallacy list checks`", *name);
            return false;
        }
    }
    bool valid = compile(&product->log_prefix, description->log_prefix, problem, size_bytes);
    for (uint32_t i = 0; valid && i < description->rule_count; i++) {
        valid = compile(&product->patterns[i], description->rules[i].match, problem, size_bytes);
    }
    return valid;
}
