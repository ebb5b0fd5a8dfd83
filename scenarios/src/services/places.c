/* Where a service or a test is: its folder, its volumes, its names and its ports. */
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/base/settings.h"
#include "scenarios/src/services/services.h"

#define DNS_NAME_MAX 253

enum volume_type { VOLUME_BIND, VOLUME_NAMED, VOLUME_TMPFS };

/* ---- Files --------------------------------------------------------------------------------- */

static const char *checkout_of(const struct service_load *s, const char *folder)
{
    for (int length = (int)strlen(folder); length > 1; length--) {
        char path[PATH_MAX + sizeof "/.git"];
        (void)snprintf(path, sizeof path, "%.*s/.git", length, folder);
        if ((folder[length] == '/' || !folder[length]) && access(path, F_OK) == 0) {
            return service_format(s, "%.*s", length, folder);
        }
    }
    return folder;
}

bool service_load_folder(const struct service_load *s)
{
    struct service *service = s->service;
    const char *given = service_text(s, &s->config, "folder");
    char *path = load_path(s->l, given ? given : ".");
    char real[PATH_MAX];
    struct stat status;
    const bool exists =
        path && realpath(path, real) && stat(real, &status) == 0 && S_ISDIR(status.st_mode);
    if (!exists) {
        const struct json_at at = json_member(&s->config, "folder");
        load_error(s->l, &at, "there is no folder %.200s", path ? path : "");
    }
    free(path);
    if (!exists) {
        return false;
    }
    service->folder = service_format(s, "%s", real);
    service->checkout = checkout_of(s, service->folder);
    const char *start = service_text(s, &s->config, "working_dir");
    service->working_dir =
        start && start[0] == '/'
            ? service_relocate(s, start)
            : service_format(s, SERVICE_PROJECT_PATH "%s/%s", real + strlen(service->checkout),
                             start ? start : "");
    return !s->l->out_of_memory;
}

/* A missing source is an empty folder, as in Docker, but it is not created. */
static const char *bind_source(const struct service_load *s, const struct json_at *at,
                               const char *source)
{
    const char *home = getenv("HOME");
    const char *path = source[0] == '/' ? source
                       : source[0] == '~' && home
                           ? service_format(s, "%s%s", home, source + 1)
                           : service_format(s, "%s/%s", s->service->folder, source);
    char real[PATH_MAX];
    struct stat status;
    if (fnmatch("*/docker.sock", path, 0) == 0 || fnmatch("*/podman.sock", path, 0) == 0) {
        load_error(s->l, at,
                   "this mounts the Docker socket, but containers that a program starts would run "
                   "outside of the simulation; describe them as services instead");
    } else if (stat(path, &status) == 0 && S_ISSOCK(status.st_mode)) {
        load_error(s->l, at, "%.160s is a socket, which leads out of the simulation", source);
    } else if (realpath(path, real)) {
        return service_format(s, "%s", real);
    }
    return path;
}

static void load_volume(const struct service_load *s, const struct json_at *at,
                        struct machine_volume *volume)
{
    struct json_at member = json_member(at, "read_only");
    if (member.json) {
        load_bool(s->l, &member, &volume->read_only);
    }
    volume->source = service_text(s, at, "source");
    volume->target = service_text(s, at, "target");
    uint32_t type = volume->source && strchr("./~", volume->source[0]) ? VOLUME_BIND : VOLUME_NAMED;
    load_key_choice(s->l, at, "type", "type of volume", NODE_NAMES("bind", "volume", "tmpfs"),
                    &type);
    if (load_required(s->l, at, "target", &member) && volume->target &&
        (volume->target[0] != '/' || !volume->target[strspn(volume->target, "/.")] ||
         strstr(volume->target, "/..") || fnmatch("/proc", volume->target, FNM_LEADING_DIR) == 0)) {
        load_expected(s->l, &member, "an absolute path below /, and outside of /proc");
    }
    volume->is_real = type == VOLUME_BIND;
    volume->is_memory = type == VOLUME_TMPFS;
    if (volume->is_memory) {
        volume->source = NULL;
    } else if (volume->is_real && load_required(s->l, at, "source", &member) && volume->source) {
        volume->source = bind_source(s, &member, volume->source);
    }
}

void service_load_volumes(const struct service_load *s)
{
    const struct json_at at = json_member(&s->config, "volumes");
    if (!service_array(s, &at, SERVICE_LIST_MAX)) {
        return;
    }
    JSON_EACH (element, &at) {
        if (service_object(s, &element, NODE_NAMES("type", "source", "target", "read_only"))) {
            load_volume(s, &element, &s->service->volumes[s->service->volume_count++]);
        }
    }
}

/* ---- The network --------------------------------------------------------------------------- */

static void check_host_name(const struct service_load *s, const struct json_at *at, size_t limit)
{
    const char *name = cJSON_GetStringValue(at->json);
    if (name && (strlen(name) > limit || strpbrk(name, " \t\r\n#"))) {
        load_error(s->l, at, "expected a host name of at most %zu characters", limit);
    }
}

static void load_port(const struct service_load *s, const struct json_at *at)
{
    struct json_at member;
    uint64_t published = 0;
    uint64_t target = 0;
    uint32_t is_udp = false;
    if (load_required(s->l, at, "target", &member)) {
        load_count(s->l, &member, 1, UINT16_MAX, &target);
    }
    load_key_count(s->l, at, "published", 0, UINT16_MAX, &published);
    load_key_choice(s->l, at, "protocol", "protocol", NODE_NAMES("tcp", "udp"), &is_udp);
    const struct service_port port = {(uint16_t)published, (uint16_t)target, is_udp};
    load_append(s->l, at, &s->service->ports, &s->service->port_count, UINT16_MAX, &port,
                sizeof port);
}

void service_load_network(const struct service_load *s)
{
    const struct json_at hostname = json_member(&s->config, "hostname");
    const struct json_at networks = json_member(&s->config, "networks");
    const struct json_at ports = json_member(&s->config, "ports");
    s->service->hostname = service_text(s, &s->config, "hostname");
    check_host_name(s, &hostname, HOST_NAME_MAX);
    s->service->networks =
        service_keep(s, service_object(s, &networks, NULL) ? cJSON_Duplicate(networks.json, true)
                                                           : cJSON_Parse("{\"default\": []}"));
    JSON_EACH (network, &networks) {
        service_texts(s, &network);
        JSON_EACH (alias, &network) {
            check_host_name(s, &alias, DNS_NAME_MAX);
        }
    }
    if (!service_array(s, &ports, UINT16_MAX)) {
        return;
    }
    JSON_EACH (port, &ports) {
        if (service_object(s, &port, NODE_NAMES("published", "target", "protocol"))) {
            load_port(s, &port);
        }
    }
}
