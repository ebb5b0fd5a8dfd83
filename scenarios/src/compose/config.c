/* Translates a reviewed service into the config of the node kind `service`. */
#include "scenarios/src/compose/compose_internal.h"

#include <ctype.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/supervisor/secrets.h"
#include "scenarios/src/load/load.h"
#include "sim/base/sort.h"

#define NAME_LENGTH_MAX (SIM_NAME_MAX - 5)    /* Leaves room for the number of a replica. */
#define MEMORY_BYTES_MIN ((uint64_t)16 << 20) /* Of a node. */

static void put_number(cJSON *object, const char *key, uint64_t number)
{
    compose_put(object, key, cJSON_CreateNumber((double)number));
}

const char *compose_group_name(struct compose *c, const char *service)
{
    const int room = NAME_LENGTH_MAX - (int)strlen("s256-");
    if (isalpha((unsigned char)*service) && strlen(service) <= NAME_LENGTH_MAX &&
        !load_is_reserved(service) && strcmp(service, COMPOSE_TEST) != 0) {
        return service;
    }
    if (isalpha((unsigned char)*service) && strlen(service) <= NAME_LENGTH_MAX) {
        return compose_print(c, "%s-service", service);
    }
    uint32_t number = 1;
    YAML_TREE_EACH (other, c->project, "services") {
        number += strcmp(other->string, service) < 0;
    }
    return compose_print(c, "s%u-%.*s", number, room, service);
}

/* ---- The process ----------------------------------------------------------------------------- */

static void put_command(struct compose *c, const cJSON *service, cJSON *config)
{
    cJSON *words = compose_array(config, "command");
    compose_add_words(c, yaml_tree_get(service, "entrypoint"), words);
    compose_add_words(c, yaml_tree_get(service, "command"), words);
    if (!words->child && !compose_image(service) && !yaml_tree_get(service, "x-fallacy command")) {
        compose_fail(c, service, "the service %s needs a command", service->string);
    }
}

static void put_environment(struct compose *c, const cJSON *service, cJSON *config)
{
    YAML_TREE_EACH (variable, service, "environment") {
        if (!*variable->string || strchr(variable->string, '=') || variable->child) {
            compose_fail(c, variable, "environment: expected `NAME: VALUE` or `- NAME=VALUE`");
        } else if (!cJSON_IsNull(variable)) {
            compose_put(compose_object(config, "environment"), variable->string,
                        compose_copy(variable));
        }
    }
}

static void put_healthcheck(struct compose *c, const cJSON *service, cJSON *config)
{
    static const char *const times[] = {"interval", "timeout", "start_period", "start_interval"};
    const cJSON *stated = yaml_tree_get(service, "healthcheck"),
                *test = yaml_tree_get(stated, "test");
    const char *form = yaml_tree_text(yaml_tree_first(test, ""), "");
    if (!test || compose_flag(c, stated, "disable", false) || strcmp(form, "NONE") == 0) {
        return;
    }
    cJSON *check = compose_object(config, "healthcheck");
    if (cJSON_IsString(test)) {
        compose_put_text(check, "command", test->valuestring);
    } else if (!IS_ONE_OF(form, "CMD", "CMD-SHELL") || !test->child->next) {
        compose_fail(c, test, "test: expected [CMD, WORD...], [CMD-SHELL, LINE], [NONE] or a line");
    } else if (strcmp(form, "CMD") == 0) {
        cJSON *words = compose_array(check, "command");
        compose_add_words(c, test, words);
        compose_remove(words, words->child);
    } else {
        compose_put_text(check, "command", yaml_tree_text(test->child->next, ""));
    }
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        compose_put_duration(c, check, yaml_tree_get(stated, times[i]));
    }
    put_number(check, "retries", compose_count(c, stated, "retries", 0));
}

static void put_dependencies(struct compose *c, const cJSON *service, cJSON *config)
{
    static const char *const conditions[] = {"service_started", "service_healthy",
                                             "service_completed_successfully", NULL};
    static const char *const ours[] = {"started", "healthy", "completed"};
    YAML_TREE_EACH (entry, service, "depends_on") {
        const cJSON *condition = yaml_tree_get(entry, "condition");
        struct suggestion suggestion = {.word = yaml_tree_text(condition, "")};
        const int index = condition ? suggest_among(&suggestion, conditions) : 0;
        if (index < 0) {
            compose_fail(c, condition, "condition: expected %s, %s or %s", conditions[0],
                         conditions[1], conditions[2]);
        } else {
            compose_put_text(compose_object(config, "depends_on"),
                             compose_group_name(c, entry->string), ours[index]);
        }
    }
}

/* deploy.restart_policy wins over `restart`. */
static void put_restart_policy(struct compose *c, const cJSON *service, cJSON *config)
{
    const cJSON *policy = yaml_tree_get(service, "deploy restart_policy");
    const char *condition = yaml_tree_text(policy, "condition");
    if (strcmp(condition, "on-failure") == 0) {
        compose_put_text(
            config, "restart",
            compose_print(c, "on-failure:%u", compose_count(c, policy, "max_attempts", 0)));
    } else if (!IS_ONE_OF(condition, "", "any", "always", "unless-stopped", "none", "no")) {
        compose_fail(c, policy, "restart_policy: expected the condition none, on-failure or any");
    } else if (policy) {
        compose_put_text(config, "restart", IS_ONE_OF(condition, "none", "no") ? "no" : "always");
    }
}

/* A limit of 0 is none. */
static void put_limits(struct compose *c, const cJSON *service, cJSON *config)
{
    const cJSON *cpus = yaml_tree_get(service, "deploy resources limits cpus");
    const cJSON *memory = yaml_tree_get(service, "deploy resources limits memory");
    const uint64_t count = compose_cpus(c, cpus ? cpus : yaml_tree_get(service, "cpus"));
    const uint64_t bytes = compose_bytes(c, memory ? memory : yaml_tree_get(service, "mem_limit"));
    if (count > 0) {
        put_number(config, "cpus", count);
    }
    if (bytes > 0) {
        compose_put_text(config, "memory",
                         compose_print(c, "%" PRIu64 "B", sim_max(bytes, MEMORY_BYTES_MIN)));
    }
}

/* ---- The network ----------------------------------------------------------------------------- */

static void add_alias(cJSON *aliases, const char *name)
{
    if (*name && !compose_lists(aliases, name)) {
        compose_put_text(aliases, NULL, name);
    }
}

/* The alias of a link is known on all networks of its target. */
static void put_network(struct compose *c, const cJSON *service, const cJSON *network,
                        cJSON *aliases)
{
    const char *name = service->string;
    const size_t length = strlen(name);
    add_alias(aliases, compose_group_name(c, name) == name ? "" : name);
    add_alias(aliases, yaml_tree_text(service, "container_name"));
    YAML_TREE_EACH (alias, network, "aliases") {
        add_alias(aliases, yaml_tree_text(alias, ""));
    }
    YAML_TREE_EACH (other, c->project, "services") {
        YAML_TREE_EACH (link, other, "links") {
            const char *text = yaml_tree_text(link, "");
            if (strncmp(text, name, length) == 0 && text[length] == ':') {
                add_alias(aliases, text + length + 1);
            }
        }
    }
}

static void put_networks(struct compose *c, const cJSON *service, cJSON *config)
{
    cJSON *networks = compose_object(config, "networks");
    YAML_TREE_EACH (network, service, "networks") {
        put_network(c, service, network, compose_array(networks, network->string));
    }
    if (!networks->child) {
        put_network(c, service, NULL, compose_array(networks, "default"));
    }
}

/* The number of ports in FIRST[-LAST]; 0 if that is not the form. An empty text is port 0. */
static uint64_t port_range(const char *text, uint64_t *first)
{
    char *end;
    *first = strtoull(text, &end, 10);
    const uint64_t last = *end == '-' ? strtoull(end + 1, &end, 10) : *first;
    return !*end && *first <= last && last <= UINT16_MAX ? last - *first + 1 : 0;
}

static void put_ports(struct compose *c, const cJSON *service, cJSON *config)
{
    uint64_t total = 0;
    YAML_TREE_EACH (item, service, "ports") {
        uint64_t target, published;
        const uint64_t count = port_range(yaml_tree_text(item, "target"), &target);
        const uint64_t offered = port_range(yaml_tree_text(item, "published"), &published);
        const char *protocol = yaml_tree_text(item, "protocol");
        total += count;
        if (!count || !target || !offered || (published && count > 1 && offered != count) ||
            total > UINT16_MAX || !IS_ONE_OF(protocol, "", "tcp", "udp", "TCP", "UDP")) {
            compose_fail(c, item,
                         "ports: expected [[IP:]HOST:]CONTAINER[/udp], with ports up to 65535 or "
                         "ranges of equal length");
            return;
        }
        for (uint64_t i = 0; i < count; i++) {
            cJSON *port = compose_put(compose_array(config, "ports"), NULL, cJSON_CreateObject());
            put_number(port, "published", published ? published + i : 0);
            put_number(port, "target", target + i);
            compose_put_text(port, "protocol", IS_ONE_OF(protocol, "udp", "UDP") ? "udp" : "tcp");
        }
    }
}

/* ---- Files ----------------------------------------------------------------------------------- */

static const char *absolute_path(struct compose *c, const cJSON *scalar)
{
    char folder[PATH_MAX];
    const char *path = compose_path(c, scalar);
    return *path != '/' && getcwd(folder, sizeof folder) ? compose_print(c, "%s/%s", folder, path)
                                                         : path;
}

static void add_mount(cJSON *config, const char *type, const char *source, const char *target,
                      bool read_only)
{
    cJSON *mount = compose_put(compose_array(config, "volumes"), NULL, cJSON_CreateObject());
    compose_put_text(mount, "type", type);
    if (*source) {
        compose_put_text(mount, "source", source);
    }
    compose_put_text(mount, "target", target);
    compose_put(mount, "read_only", cJSON_CreateBool(read_only));
}

static void refuse_socket(struct compose *c, const cJSON *service, const cJSON *at)
{
    compose_fail(c, at,
                 "%s mounts the Docker socket, but the containers that it starts would run outside "
                 "of the simulation; describe them as services instead",
                 service->string);
}

static void put_volumes(struct compose *c, const cJSON *service, cJSON *config)
{
    YAML_TREE_EACH (item, service, "volumes") {
        const char *type = yaml_tree_text(item, "type"), *source = yaml_tree_text(item, "source");
        const char *target = yaml_tree_text(item, "target");
        const bool is_bind = *source && strcmp(type, "bind") == 0;
        if (is_bind && (strstr(source, "/docker.sock") || strstr(target, "/docker.sock"))) {
            refuse_socket(c, service, item);
        }
        add_mount(config, type, is_bind ? absolute_path(c, yaml_tree_get(item, "source")) : source,
                  target, compose_flag(c, item, "read_only", false));
    }
    if (compose_flag(c, service, "use_api_socket", false)) {
        refuse_socket(c, service, yaml_tree_get(service, "use_api_socket"));
    }
    YAML_TREE_EACH (item, service, "tmpfs") {
        char *options = compose_print(c, "%s", yaml_tree_text(item, ""));
        add_mount(config, "tmpfs", "", strsep(&options, ":"), false);
    }
}

static void keep_file_secret(struct compose *c, const char *name, const cJSON *file)
{
    char *text = c->read_file(compose_path(c, file));
    if (text) {
        secrets_add(compose_print(c, "secrets.%s", name), text, true);
    }
    free(text);
}

/* `part` is "configs" or "secrets". */
static void put_grants(struct compose *c, const cJSON *service, const char *part, cJSON *config)
{
    YAML_TREE_EACH (item, service, part) {
        const cJSON *declared =
            compose_member(yaml_tree_get(c->project, part), yaml_tree_text(item, "source"));
        const cJSON *file = yaml_tree_get(declared, "file");
        if (file && access(compose_path(c, file), R_OK) != 0) {
            compose_fail(c, file, "the file %s cannot be read", compose_path(c, file));
        } else if (file) {
            add_mount(config, "bind", absolute_path(c, file), yaml_tree_text(item, "target"), true);
            if (strcmp(part, "secrets") == 0) {
                keep_file_secret(c, declared->string, file);
            }
        }
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

const cJSON *compose_image(const cJSON *service)
{
    return yaml_tree_get(service, yaml_tree_get(service, "image") ? "image" : "build");
}

void compose_overlay(cJSON *object, const cJSON *from)
{
    YAML_TREE_EACH (member, cJSON_IsObject(from) ? from : NULL, "") {
        if (cJSON_IsObject(member)) {
            compose_overlay(compose_object(object, member->string), member);
        } else {
            compose_put(object, member->string, compose_copy(member));
        }
    }
}

static void put_service(struct compose *c, const cJSON *service, cJSON *config)
{
    static const char *const texts[] = {"working_dir", "user", "hostname", "restart",
                                        "stop_signal"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (*yaml_tree_text(service, texts[i])) {
            compose_put_text(config, texts[i], yaml_tree_text(service, texts[i]));
        }
    }
    compose_put_duration(c, config, yaml_tree_get(service, "stop_grace_period"));
    put_volumes(c, service, config);
    put_grants(c, service, "configs", config);
    put_grants(c, service, "secrets", config);
    put_command(c, service, config);
    put_environment(c, service, config);
    put_healthcheck(c, service, config);
    put_dependencies(c, service, config);
    put_restart_policy(c, service, config);
    put_limits(c, service, config);
    put_networks(c, service, config);
    put_ports(c, service, config);
}

cJSON *compose_config(struct compose *c, const cJSON *service)
{
    cJSON *config = compose_own(c, cJSON_CreateObject());
    const cJSON *own =
        service ? yaml_tree_get(service, "x-fallacy") : yaml_tree_get(c->project, "x-fallacy test");
    if (service) {
        put_service(c, service, config);
    }
    if (cJSON_IsObject(own)) {
        compose_overlay(config, compose_own(c, compose_typed(own)));
    } else if (own) {
        compose_fail(c, own, "%s: expected a mapping, with keys such as command", own->string);
    }
    compose_remove(config,
                   service ? compose_member(config, "spare") : NULL); /* It is for the hunt. */
    return config;
}
