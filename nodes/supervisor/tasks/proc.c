/* The files that describe the machine: /proc, /sys, /dev and some in /etc. They hide the real ones.
 */
#include "nodes/supervisor/kernel.h"

#include <inttypes.h>
#include <stdarg.h>

__attribute__((format(printf, 3, 4))) static void place_text(struct machine *m, const char *path,
                                                             const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    const int length = vasprintf(&text, format, arguments);
    va_end(arguments);
    assert(length >= 0);
    disk_place(m->disk, path, disk_text_inode(m->disk, text, (size_t)length));
    free(text);
}

static void place_link(struct machine *m, const char *path, const char *target)
{
    struct inode *link = disk_new_inode(m->disk, S_IFLNK | 0777);
    link->target = disk_copy_text(target);
    disk_place(m->disk, path, link);
}

static void place_device(struct machine *m, const char *path, uint32_t number)
{
    struct inode *device = disk_new_inode(m->disk, S_IFCHR | 0666);
    device->device = number;
    disk_place(m->disk, path, device);
}

static void place_hosts(struct machine *m)
{
    struct bytes hosts = {0};
    for (uint32_t node = 0; node < sim_server_count(m->env); node++) {
        char address[16];
        char line[128];
        network_address_text(node, address);
        const int length =
            snprintf(line, sizeof line, "%s %s\n", address, sim_node_name(m->env, node));
        bytes_append(&hosts, line, sim_min((size_t)length, sizeof line - 1));
    }
    place_text(m, "/etc/hosts", "127.0.0.1 localhost\n%s", hosts.data ? (char *)hosts.data : "");
    free(hosts.data);
}

void proc_install(struct machine *m)
{
    static const char *const emptied[] = {"/proc", "/sys", "/dev", "/dev/shm", "/run"};
    for (size_t i = 0; i < sizeof emptied / sizeof *emptied; i++) {
        disk_place(m->disk, emptied[i], disk_new_inode(m->disk, S_IFDIR | 0755));
    }
    place_device(m, "/dev/null", DEVICE_NULL);
    place_device(m, "/dev/zero", DEVICE_ZERO);
    place_device(m, "/dev/random", DEVICE_RANDOM);
    place_device(m, "/dev/urandom", DEVICE_URANDOM);
    place_hosts(m);
    place_text(m, "/etc/hostname", "%s\n", sim_node_name(m->env, sim_self(m->env)));
    place_text(m, "/etc/resolv.conf", "nameserver 127.0.0.1\n");
    place_text(m, "/etc/nsswitch.conf", "hosts: files\npasswd: files\ngroup: files\n");
    place_text(m, "/etc/passwd", "node:x:%d:%d::/data:/bin/sh\n", GUEST_USER, GUEST_USER);
    place_text(m, "/etc/group", "node:x:%d:\n", GUEST_USER);
    disk_place(m->disk, "/etc/localtime", NULL);
    disk_place(m->disk, "/etc/timezone", NULL);
    place_text(m, "/sys/devices/system/cpu/online", "0-%u\n", m->cpus - 1);
    place_text(m, "/sys/devices/system/cpu/possible", "0-%u\n", m->cpus - 1);
    place_text(m, "/proc/meminfo",
               "MemTotal: %" PRIu64 " kB\nMemFree: %" PRIu64 " kB\nMemAvailable: %" PRIu64 " kB\n",
               m->memory_bytes >> 10, m->memory_bytes >> 11, m->memory_bytes >> 11);
    place_text(m, "/proc/sys/net/core/somaxconn", "4096\n");
    place_text(m, "/proc/sys/vm/overcommit_memory", "1\n");
}

/* ---- /proc/self ------------------------------------------------------------------------------ */

static const char *after(const char *text, const char *beginning)
{
    return strncmp(text, beginning, strlen(beginning)) == 0 ? text + strlen(beginning) : NULL;
}

int proc_descriptor(const char *path)
{
    static const char *const streams[] = {"/dev/stdin", "/dev/stdout", "/dev/stderr"};
    for (int i = 0; i < 3; i++) {
        if (strcmp(path, streams[i]) == 0) {
            return i;
        }
    }
    const char *number = after(path, path[0] && path[1] == 'd' ? "/dev/fd/" : "/proc/self/fd/");
    char *end = NULL;
    const unsigned long descriptor = number ? strtoul(number, &end, 10) : 0;
    return number && end != number && !*end && descriptor < DESCRIPTORS_MAX ? (int)descriptor : -1;
}

/* libc finds the first thread's stack there. Real names of files are left out. */
static void place_maps(struct thread *t)
{
    char line[PATH_MAX];
    (void)snprintf(line, sizeof line, "/proc/%d/maps", (int)t->guest.id);
    FILE *real = fopen(line, "re");
    struct bytes maps = {0};
    while (real && fgets(line, sizeof line, real)) {
        const char *gap = strchr(line, ' ');
        const char *rest =
            strstr(line, " [stack]") ? " 00000000 00:00 0 [stack]\n" : " 00000000 00:00 0\n";
        bytes_append(&maps, line, gap ? (size_t)(gap - line) + 5 : 0);
        bytes_append(&maps, rest, strlen(rest));
    }
    if (real) {
        (void)fclose(real);
    }
    place_text(t->machine, "/proc/self/maps", "%s", maps.data ? (char *)maps.data : "");
    free(maps.data);
}

static void place_descriptors(struct thread *t)
{
    struct disk *disk = t->machine->disk;
    struct place place;
    struct inode *folder =
        disk_walk(disk, disk->root, "/proc/self/fd", true, &place) == 0 ? place.inode : NULL;
    while (folder && folder->entry_count > 0) {
        disk_set_entry(disk, folder, folder->entries[0].name, NULL);
    }
    for (uint32_t i = 0; i < t->process->descriptor_count; i++) {
        const struct file *file = t->process->descriptors[i].file;
        char path[32];
        char target[PATH_MAX] = "/dev/null";
        if (file && file->inode) {
            disk_path(file->inode, target);
        }
        if (file) {
            (void)snprintf(path, sizeof path, "/proc/self/fd/%u", i);
            place_link(t->machine, path, target);
        }
    }
}

void proc_refresh(struct thread *t, char path[PATH_MAX])
{
    char text[PATH_MAX];
    if (!after(path, "/proc/") && !after(path, "/dev/fd")) {
        return;
    }
    (void)snprintf(text, sizeof text, "/proc/%d/", t->process->id);
    const char *name = after(path, "/proc/self/");
    name = name ? name : after(path, path[1] == 'd' ? "/dev/" : text);
    if (!name) {
        return;
    }
    (void)snprintf(text, sizeof text, "/proc/self/%s", name);
    memcpy(path, text, strlen(text) + 1);
    name = path + strlen("/proc/self/");
    if (after(name, "exe") || after(name, "cwd")) {
        const bool exe = name[0] == 'e';
        disk_path(exe ? t->process->executable : t->process->folder, text);
        place_link(t->machine, exe ? "/proc/self/exe" : "/proc/self/cwd", text);
    } else if (after(name, "fd")) {
        place_descriptors(t);
    } else if (strcmp(name, "maps") == 0) {
        place_maps(t);
    }
}
