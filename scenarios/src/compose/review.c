/* Chooses the services that start, and checks their keys and their references to each other. */
#include "scenarios/src/compose/compose_internal.h"

#define SERVICES_MAX 256

/* The keys of a mapping, between blanks. A sign after a key gives its type: {} is a mapping, [] a
 * list, and * anything; without a sign it is a scalar. */
struct keys {
    const char *path; /* From a service. A * stands for every member or item. */
    const char *used;
    const char *ignored;
};

static const struct keys project_keys = {
    "", "services{} networks{} volumes{} configs{} secrets{} include[] x-fallacy{} name",
    "version models"};

static const struct keys service_keys[] = {
    {"",
     "image build* command* entrypoint* environment{} env_file[] extends* profiles[] working_dir "
     "user "
     "hostname container_name links[] networks{} scale deploy{} depends_on{} healthcheck{} restart "
     "stop_signal stop_grace_period volumes[] tmpfs[] configs[] secrets[] ports[] cpus mem_limit "
     "use_api_socket x-fallacy{}",
     "annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count cpu_percent "
     "cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpuset credential_spec develop "
     "device_cgroup_rules devices dns dns_opt dns_search domainname expose external_links "
     "extra_hosts gpus group_add init ipc isolation label_file labels logging mac_address "
     "mem_reservation mem_swappiness memswap_limit models network_mode oom_kill_disable "
     "oom_score_adj pid pids_limit platform post_start pre_start pre_stop privileged provider "
     "pull_policy pull_refresh_after read_only runtime security_opt shm_size stdin_open "
     "storage_opt sysctls tty ulimits userns_mode uts volumes_from"},
    {"healthcheck", "test* interval timeout retries start_period start_interval disable", ""},
    {"depends_on *", "condition required", "restart"},
    {"networks *", "aliases[]",
     "driver_opts gw_priority interface_name ipv4_address ipv6_address link_local_ips mac_address "
     "priority"},
    {"deploy", "replicas resources{} restart_policy{}",
     "endpoint_mode labels mode placement rollback_config update_config"},
    {"deploy resources", "limits{}", "reservations"},
    {"deploy resources limits", "cpus memory", "pids"},
    {"deploy restart_policy", "condition max_attempts", "delay window"},
    {"volumes *", "type source target read_only", "bind consistency image tmpfs volume"},
    {"ports *", "target published protocol", "app_protocol host_ip mode name"},
    {"configs *", "source target", "gid mode uid"},
    {"secrets *", "source target", "gid mode uid"},
};

static void ignore(struct compose *c, const char *owner, const char *key)
{
    compose_put(c->ignored, compose_print(c, "%s%s%s", owner, *owner ? "." : "", key),
                cJSON_CreateNull());
}

/* The sign of the suggestion's word in a list of keys; -1 if it is not there. */
static int find_key(struct compose *c, const char *list, struct suggestion *suggestion)
{
    char *rest = compose_print(c, "%s", list);
    for (char *key; (key = strsep(&rest, " ")) && *key;) {
        char *end = key + strcspn(key, "{[*");
        const int sign = (unsigned char)*end;
        *end = '\0';
        if (suggest_consider(suggestion, key)) {
            return sign;
        }
    }
    return -1;
}

static void check_key(struct compose *c, const cJSON *member, const char *owner,
                      const struct keys *keys)
{
    struct suggestion suggestion = {.word = member->string};
    const int sign = find_key(c, keys->used, &suggestion);
    const int type = sign == '{' ? cJSON_Object : sign == '[' ? cJSON_Array : cJSON_String;
    if (sign >= 0) {
        if (sign != '*' && !(member->type & (type | cJSON_NULL))) {
            compose_fail(c, member, "%s: expected %s", member->string,
                         sign == '{'   ? "a mapping"
                         : sign == '[' ? "a list"
                                       : "a single value");
        }
    } else if (strncmp(member->string, "x-", 2) == 0) {
        if (suggest_distance(member->string, "x-fallacy") <= 2) { /* Misspelt, or misplaced. */
            ignore(c, owner, member->string);
        }
    } else if (find_key(c, keys->ignored, &suggestion) >= 0) {
        ignore(c, owner, member->string);
    } else {
        compose_fail(c, member, "%s has the unknown key '%.*s'%s",
                     *owner ? owner : "this compose file", (int)strcspn(member->string, "="),
                     member->string, suggest_text(&suggestion, "").text);
    }
}

/* Check the mappings that `path` leads to. */
static void check_keys(struct compose *c, const cJSON *node, const char *owner, const char *path,
                       const struct keys *keys)
{
    const size_t length = strcspn(path, " ");
    if (length == 0 && !cJSON_IsObject(node) && !cJSON_IsNull(node)) {
        compose_fail(c, node, "%s: expected a mapping", owner);
    }
    for (const cJSON *member = node->child; member && !c->problem; member = member->next) {
        const char *key = member->string;
        if (length == 0) {
            check_key(c, member, owner, keys);
        } else if (*path == '*' || (strncmp(key, path, length) == 0 && !key[length])) {
            check_keys(c, member, key ? compose_print(c, "%s.%s", owner, key) : owner,
                       path + length + (path[length] == ' '), keys);
        }
    }
}

/* Of networks and volumes only the names count, and of configs and secrets the files. */
static void list_resource_keys(struct compose *c, const char *part)
{
    YAML_TREE_EACH (resource, c->project, part) {
        YAML_TREE_EACH (member, resource, "") {
            if (member->string && strcmp(member->string, "file") != 0) {
                ignore(c, compose_print(c, "%s.%s", part, resource->string), member->string);
            }
        }
    }
}

/* ---- References ------------------------------------------------------------------------------ */

/* The member `name` of a part of the project; NULL after an error. */
static cJSON *declared(struct compose *c, const cJSON *at, const char *part, const char *name)
{
    struct suggestion suggestion = {.word = name};
    YAML_TREE_EACH (member, c->project, part) {
        if (suggest_consider(&suggestion, member->string)) {
            return member;
        }
    }
    compose_fail(c, at, "'%s' is not among the file's `%s`%s", name, part,
                 suggest_text(&suggestion, "").text);
    return NULL;
}

static void check_resources(struct compose *c, const cJSON *service)
{
    static const char *const parts[] = {"volumes", "configs", "secrets"};
    YAML_TREE_EACH (network, service, "networks") {
        if (strcmp(network->string, "default") != 0) {
            (void)declared(c, network, "networks", network->string);
        }
    }
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        YAML_TREE_EACH (item, service, parts[i]) {
            const char *source = yaml_tree_text(item, "source");
            if (i > 0 || (*source && strcmp(yaml_tree_text(item, "type"), "volume") == 0)) {
                (void)declared(c, item, parts[i], source);
            }
        }
    }
    YAML_TREE_EACH (file, service, "env_file") {
        compose_fail(c, file, "the env_file %s cannot be read",
                     compose_path(c, yaml_tree_get(file, "path")));
    }
}

uint32_t compose_replicas(struct compose *c, const cJSON *service)
{
    const uint32_t count =
        compose_count(c, service, "deploy replicas", compose_count(c, service, "scale", 1));
    if (compose_count(c, service, "scale", count) != count) {
        compose_fail(c, yaml_tree_get(service, "scale"),
                     "scale differs from deploy.replicas; remove one of them");
    }
    if (count > 1 && yaml_tree_get(service, "container_name")) {
        compose_fail(c, yaml_tree_get(service, "container_name"),
                     "a service with a container_name cannot have replicas");
    }
    return count;
}

static bool is_enabled(const cJSON *service, const cJSON *profiles)
{
    bool enabled = !yaml_tree_first(service, "profiles") || compose_lists(profiles, "*");
    YAML_TREE_EACH (profile, service, "profiles") {
        enabled |= compose_lists(profiles, yaml_tree_text(profile, ""));
    }
    return enabled;
}

/* A link is a dependency too. A dependency that need not start is removed. */
static void resolve_dependencies(struct compose *c, cJSON *service, const cJSON *profiles)
{
    cJSON *all = compose_object(service, "depends_on");
    YAML_TREE_EACH (link, service, "links") {
        const char *text = yaml_tree_text(link, "");
        compose_placed(compose_object(all, compose_print(c, "%.*s", (int)strcspn(text, ":"), text)),
                       link);
    }
    for (cJSON *entry = all->child, *next; entry; entry = next) {
        const cJSON *other = declared(c, entry, "services", entry->string);
        next = entry->next;
        if (!is_enabled(other, profiles) && compose_flag(c, entry, "required", true)) {
            compose_fail(c, entry, "%s depends on %s, which starts only with --profile %s",
                         service->string, entry->string,
                         yaml_tree_text(yaml_tree_first(other, "profiles"), ""));
        }
        if (!is_enabled(other, profiles) || compose_replicas(c, other) == 0) {
            compose_remove(all, entry);
        }
    }
}

/* `states` has true for the services on `way`, and false for those without a cycle. */
static void find_cycle(struct compose *c, const cJSON *service, const char *way, cJSON *states)
{
    compose_put(states, service->string, cJSON_CreateTrue());
    YAML_TREE_EACH (entry, service, "depends_on") {
        const cJSON *state = compose_member(states, entry->string);
        if (cJSON_IsTrue(state)) {
            compose_fail(c, entry, "depends_on has a cycle: %s -> %s", way, entry->string);
        } else if (!state) {
            find_cycle(c, compose_member(yaml_tree_get(c->project, "services"), entry->string),
                       compose_print(c, "%s -> %s", way, entry->string), states);
        }
    }
    compose_put(states, service->string, cJSON_CreateFalse());
}

static void check_service(struct compose *c, cJSON *service, const cJSON *profiles)
{
    const char *name = service->string;
    if (!*name || name[strspn(name, VARIABLE_LETTERS ".-")]) {
        compose_fail(c, service,
                     "the name of a service may have only letters, digits, '_', '-' and '.'");
    } else if (!cJSON_IsObject(service)) {
        compose_fail(c, service, "the service %s has no keys; check the indentation", name);
    }
    for (size_t i = 0; i < sizeof service_keys / sizeof *service_keys; i++) {
        check_keys(c, service, name, service_keys[i].path, &service_keys[i]);
    }
    if (!c->problem) {
        check_resources(c, service);
        resolve_dependencies(c, service, profiles);
    }
}

void compose_review(struct compose *c, const cJSON *profiles)
{
    cJSON *services = compose_object(c->project, "services");
    c->ignored = compose_own(c, cJSON_CreateObject());
    check_keys(c, c->project, "", "", &project_keys);
    if (cJSON_GetArraySize(services) > SERVICES_MAX) {
        compose_fail(c, services, "too many services; the limit is %d", SERVICES_MAX);
    }
    YAML_TREE_EACH (service, services, "") {
        if (is_enabled(service, profiles)) {
            check_service(c, service, profiles);
        }
    }
    const bool has_any = services->child != NULL;
    for (cJSON *service = services->child, *next; service; service = next) {
        next = service->next;
        if (!is_enabled(service, profiles) || compose_replicas(c, service) == 0) {
            compose_remove(services, service);
        }
    }
    if (!services->child) {
        compose_fail(c, services,
                     has_any ? "no service starts; choose some with --profile"
                             : "this file has no services");
    }
    if (c->problem) {
        return;
    }
    cJSON *states = compose_own(c, cJSON_CreateObject());
    YAML_TREE_EACH (service, services, "") {
        find_cycle(c, service, service->string, states);
    }
    list_resource_keys(c, "networks");
    list_resource_keys(c, "volumes");
    list_resource_keys(c, "configs");
    list_resource_keys(c, "secrets");
}
