/* Placeholders such as {address} in commands, files and the environment. "${NAME}" is the shell's.
 */
#include <stdio.h>

#include "nodes/server/server.h"
#include "sim/host/outside.h"

enum placeholder {
    NAME,
    INDEX,
    ADDRESS,
    FIRST_ADDRESS,
    COUNT,
    MAJORITY,
    PEERS,
    JOINS,
    DATA,
    RELEASE,
    PRODUCT,
    BINARY,
    ARGUMENTS,
    CONFIGURATION,
    ADAPTER_ARGUMENTS,
    PLACEHOLDER_COUNT
};

static const char *const names[PLACEHOLDER_COUNT] = {
    "name",     "index",  "address",   "first_address", "count",
    "majority", "peers",  "joins",     "data",          "release",
    "product",  "binary", "arguments", "configuration", "adapter_arguments",
};

#define DEPTH_MAX 3 /* A value may contain placeholders, even its own. */

/* The length of the placeholder at `at` with its braces; 0 if none begins there. */
static size_t length_at(const char *text, const char *at)
{
    if (*at != '{' || (at > text && at[-1] == '$')) {
        return 0;
    }
    const size_t letters = strspn(at + 1, "abcdefghijklmnopqrstuvwxyz_");
    return letters > 0 && at[1 + letters] == '}' ? letters + 2 : 0;
}

static enum placeholder find(const char *at, size_t length)
{
    enum placeholder i = 0;
    while (i < PLACEHOLDER_COUNT &&
           (strlen(names[i]) != length - 2 || strncmp(names[i], at + 1, length - 2) != 0)) {
        i++;
    }
    return i;
}

const char *server_unknown_placeholder(const char *text)
{
    for (const char *at = text; *at; at++) {
        const size_t length = length_at(text, at);
        if (length > 0 && find(at, length) == PLACEHOLDER_COUNT) {
            return at;
        }
    }
    return NULL;
}

struct expansion {
    const struct server_product *product;
    const struct sim_env *env;
    FILE *out;
};

static void put_address(const struct expansion *e, uint32_t place)
{
    char address[MACHINE_ADDRESS_BYTES];
    machine_address(sim_group_member(e->env, place), address);
    (void)fputs(address, e->out);
}

/* Write a value that has no placeholders and return "", or else return the value. */
static const char *put_value(const struct expansion *e, enum placeholder which, uint32_t place)
{
    const struct server_description *description = &e->product->description;
    const uint32_t count = sim_group_size(e->env);
    const bool is_second = e->product->setting == SERVER_UPGRADE;
    switch (which) {
    case NAME:
        return sim_node_name(e->env, sim_group_member(e->env, place));
    case INDEX:
    case COUNT:
    case MAJORITY:
        (void)fprintf(e->out, "%u",
                      which == INDEX   ? place + 1
                      : which == COUNT ? count
                                       : count / 2 + 1);
        return "";
    case ADDRESS:
    case FIRST_ADDRESS:
        put_address(e, which == ADDRESS ? place : 0);
        return "";
    case JOINS:
        return place > 0 ? description->joins : "";
    case DATA:
        return SERVER_DATA_PATH;
    case RELEASE:
        return is_second ? SERVER_UPGRADE_PATH : SERVER_RELEASE_PATH;
    case PRODUCT:
        return SERVER_PRODUCT_PATH;
    case BINARY:
        return !e->product->binary ? description->binary
               : is_second         ? SERVER_UPGRADE_PATH
                                   : SERVER_BINARY_PATH;
    case ARGUMENTS:
        return sim_setting_text(e->env, SERVER_ARGUMENTS);
    case CONFIGURATION:
        return sim_setting_text(e->env, SERVER_CONFIGURATION);
    case ADAPTER_ARGUMENTS:
        return sim_setting_text(e->env, SERVER_ADAPTER_ARGUMENTS);
    default:
        return "";
    }
}

static void expand(const struct expansion *e, const char *text, uint32_t place, uint32_t depth)
{
    const struct server_description *description = &e->product->description;
    for (const char *at = text; *at;) {
        const size_t length = depth < DEPTH_MAX ? length_at(text, at) : 0;
        const enum placeholder which = length > 0 ? find(at, length) : PLACEHOLDER_COUNT;
        if (which == PLACEHOLDER_COUNT) {
            (void)fputc(*at++, e->out);
            continue;
        }
        for (uint32_t i = 0; which == PEERS && i < sim_group_size(e->env); i++) {
            (void)fputs(i > 0 ? description->peer_separator : "", e->out);
            expand(e, description->peer, i, depth < DEPTH_MAX - 1 ? DEPTH_MAX - 1 : DEPTH_MAX);
        }
        expand(e, put_value(e, which, place), place, depth + 1);
        at += length;
    }
}

char *server_expand(const struct server *server, const struct sim_env *env, const char *text)
{
    char *expanded = NULL;
    size_t size_bytes = 0;
    const struct expansion e = {server->product, env, open_memstream(&expanded, &size_bytes)};
    assert(e.out);
    expand(&e, text, server_place(env), 0);
    (void)fclose(e.out);
    assert(expanded);
    return expanded;
}
