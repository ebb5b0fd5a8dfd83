/* The machine of a service or a test: its files, its network, and starting programs on it. */
#include "nodes/service/service_internal.h"

#include <limits.h>
#include <stdarg.h>
#include <sys/stat.h>

#include "sim/base/heap.h"

#define LOG_LINE_BYTES 1024
#define COMPILING_S 60 /* Test runners start compilers, which compute for long without a call. */

struct volumes {
    struct machine_volume *list; /* It owns the targets. The shortest come first. */
    uint32_t count;
};

static void add_volume(struct volumes *volumes, struct machine_volume volume, const char *prefix)
{
    char *target;
    const bool has_room = sim_heap_room(&volumes->list, volumes->count, sizeof volume) &&
                          asprintf(&target, "%s%s", prefix, volume.target) >= 0;
    assert(has_room);
    uint32_t i = volumes->count++;
    for (; i > 0 && strlen(volumes->list[i - 1].target) > strlen(target); i--) {
        volumes->list[i] = volumes->list[i - 1];
    }
    volume.target = target;
    volumes->list[i] = volume;
}

/* A test stands for the user's computer, so it shares the parts of the project that services bind.
 */
static void add_binds(struct volumes *volumes, const char *checkout, const struct service *peer)
{
    const size_t length = strlen(checkout);
    for (uint32_t i = 0; peer && !peer->about.is_test && i < peer->volume_count; i++) {
        const char *source = peer->volumes[i].source;
        if (peer->volumes[i].is_real && strncmp(source, checkout, length) == 0 &&
            (source[length] == '/' || !source[length])) {
            add_volume(volumes, (struct machine_volume){source, source + length, .is_real = true},
                       SERVICE_PROJECT_PATH);
        }
    }
}

void container_mount_volumes(struct container *c)
{
    struct volumes volumes = {0};
    for (uint32_t i = 0; i < c->service->volume_count; i++) {
        add_volume(&volumes, c->service->volumes[i], "");
    }
    for (uint32_t node = 0; c->service->about.is_test && node < sim_server_count(c->env);
         node += sim_group_size(sim_env_of(c->env, node))) {
        add_binds(&volumes, c->service->checkout, peer_service(c, node));
    }
    machine_mount_volumes(c->machine, volumes.list, volumes.count);
    for (uint32_t i = 0; i < volumes.count; i++) {
        free((void *)volumes.list[i].target);
    }
    free(volumes.list);
}

static void connect_to(const struct container *c, uint32_t node)
{
    const struct service *peer = peer_service(c, node);
    if (!peer_is_reachable(c, node)) {
        machine_hide_node(c->machine, node);
    }
    for (uint32_t i = 0; c->service->about.is_test && peer && i < peer->port_count; i++) {
        const struct service_port port = peer->ports[i];
        if (port.published) {
            machine_forward(c->machine, (struct machine_forward){node, port.published, port.target,
                                                                 port.is_udp});
        }
    }
}

static void mount_project(const struct container *c)
{
    char around[PATH_MAX];
    (void)snprintf(around, sizeof around, "%s/..", c->service->checkout);
    machine_mount_project(c->machine, SERVICE_HOST_PATH, around);
    machine_mount_project(c->machine, SERVICE_PROJECT_PATH, c->service->checkout);
}

static const char *variable_of(const struct service *service, const char *prefix)
{
    for (const cJSON *each = service->versions[0].environment->child; each; each = each->next) {
        if (strncmp(each->valuestring, prefix, strlen(prefix)) == 0) {
            return each->valuestring + strlen(prefix);
        }
    }
    return NULL;
}

/* Unless its cache was trimmed within a day, `go` lists all of it and removes what looks old. The
 * run would then depend on every other build on this computer. */
static void date_go_cache(const struct container *c)
{
    static const char *const places[][2] = {
        {"GOCACHE=", ""}, {"XDG_CACHE_HOME=", "/go-build"}, {"HOME=", "/.cache/go-build"}};
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        const char *folder = variable_of(c->service, places[i][0]);
        char path[PATH_MAX] = "";
        char date[24] = "";
        SIM_APPEND(path, "%s%s/trim.txt", folder ? folder : "", places[i][1]);
        SIM_APPEND(date, "%d", MACHINE_BEGIN_S);
        if (folder && stat(path, &(struct stat){0}) == 0) {
            machine_install(c->machine, path, date);
        }
    }
}

bool container_boot(struct container *c, struct sim_env *env)
{
    const struct service *service = service_of(sim_own_kind(env));
    *c = (struct container){env, service, sim_lasting(env, sizeof *c->history)};
    if (!service || !c->history) {
        container_give_up(c, "runs a real program, which a compiled plan cannot start");
        return false;
    }
    char *hosts = peers_hosts(c);
    const struct machine_options options = {.cpus = (uint32_t)service->cpus,
                                            .memory_bytes = service->memory_bytes,
                                            .user = service->user,
                                            .hostname = service->hostname,
                                            .hosts = hosts,
                                            .computing_s = service->about.is_test ? COMPILING_S : 0,
                                            .is_unattended = true};
    c->machine = machine_boot(env, &options);
    free(hosts);
    mount_project(c);
    date_go_cache(c);
    for (uint32_t node = 0; node < sim_server_count(env); node++) {
        connect_to(c, node);
    }
    return true;
}

void container_stop(void *state)
{
    struct container *c = state;
    machine_stop(c->machine);
    c->machine = NULL;
}

/* ---- Programs ------------------------------------------------------------------------------ */

uint32_t container_start(struct container *c, const char *command, const char *variable)
{
    const struct service *service = c->service;
    const cJSON *given = service->versions[c->history->is_upgraded].environment;
    const char **variables =
        (const char **)calloc((size_t)cJSON_GetArraySize(given) + 3, sizeof *variables);
    assert(variables);
    char hostname[sizeof "HOSTNAME=" + HOST_NAME_MAX] = "HOSTNAME=";
    SIM_APPEND(hostname, "%s",
               service->hostname ? service->hostname : sim_node_name(c->env, sim_self(c->env)));
    size_t count = 0;
    variables[count++] = hostname;
    for (const cJSON *each = given->child; each; each = each->next) {
        variables[count++] = each->valuestring;
    }
    variables[count] = variable;
    machine_make_folder(c->machine, service->working_dir);
    const uint32_t program = machine_start(c->machine, command, service->working_dir, variables);
    free((void *)variables);
    c->must_run = true;
    return program;
}

bool container_next(struct container *c, struct machine_notice *notice)
{
    while (!c->is_over && !machine_next(c->machine, notice)) {
        if (!c->must_run) {
            return false;
        }
        c->must_run = false;
        machine_run(c->machine);
    }
    if (!c->is_over && (notice->kind == MACHINE_FAILED || notice->kind == MACHINE_LIMIT)) {
        const char *lacked = machine_lacked(c->machine);
        container_give_up(c, "has a program that %s%s%s", notice->text, *lacked ? "; it " : "",
                          lacked);
    }
    return !c->is_over;
}

bool status_is_not_found(int status)
{
    return status == 126 << 8 || status == 127 << 8;
}

/* ---- Words --------------------------------------------------------------------------------- */

void container_log(const struct container *c, const char *prefix, const char *line)
{
    char masked[LOG_LINE_BYTES];
    sim_log(c->env, "%s%s%s", prefix, *prefix ? ": " : "",
            secrets_mask_into(masked, sizeof masked, line));
}

void container_narrate(const struct container *c, const char *format, ...)
{
    char line[SIM_DETAIL_MAX];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    sim_narrate(c->env, line);
}

void container_give_up(struct container *c, const char *format, ...)
{
    char why[SIM_DETAIL_MAX];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(why, sizeof why, format, arguments);
    va_end(arguments);
    sim_give_up(c->env, why);
    c->is_over = true;
}
