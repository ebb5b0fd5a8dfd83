/* What a boot puts into /dev and /etc. It hides the real files. */
#include "nodes/supervisor/kernel/kernel.h"

struct inode *install_inode(struct machine *m, const char *path, mode_t mode)
{
    struct inode *inode = disk_new_inode(m->disk, mode);
    inode->user = inode->group = 0;
    disk_place(m->disk, path, inode);
    return inode;
}

static void install_devices(struct machine *m)
{
    static const char *const devices[] = {[DEVICE_NULL] = "/dev/null",
                                          [DEVICE_ZERO] = "/dev/zero",
                                          [DEVICE_FULL] = "/dev/full",
                                          [DEVICE_RANDOM] = "/dev/random",
                                          [DEVICE_URANDOM] = "/dev/urandom"};
    static const char *const links[][2] = {{"/dev/fd", "/proc/self/fd"},
                                           {"/dev/stdin", "/proc/self/fd/0"},
                                           {"/dev/stdout", "/proc/self/fd/1"},
                                           {"/dev/stderr", "/proc/self/fd/2"},
                                           {"/etc/mtab", "/proc/mounts"}};
    for (uint32_t i = 0; i < sizeof devices / sizeof *devices; i++) {
        if (devices[i]) {
            install_inode(m, devices[i], S_IFCHR | 0666)->device = i;
        }
    }
    for (size_t i = 0; i < sizeof links / sizeof *links; i++) {
        install_inode(m, links[i][0], S_IFLNK | 0777)->target = disk_copy_text(links[i][1]);
    }
    terminals_install(m);
}

enum etc_file { HOSTS, HOST_OPTIONS, HOSTNAME, RESOLVER, SOURCES, USERS, GROUPS, ETC_FILES };

/* Returns the file's path. */
static const char *print_file(FILE *out, const struct machine *m, enum etc_file file,
                              const char *hosts)
{
    switch (file) {
    case HOSTS:
        say(out, "127.0.0.1 localhost\n::1 localhost ip6-localhost\n%s", hosts ? hosts : "");
        for (uint32_t node = 0; !hosts && node < sim_server_count(m->env); node++) {
            char address[16];
            network_address_text(node, address);
            say(out, "%s %s\n", address, sim_node_name(m->env, node));
        }
        return "/etc/hosts";
    case HOST_OPTIONS:
        say(out, "multi on\n"); /* A name may have several addresses. */
        return "/etc/host.conf";
    case HOSTNAME:
        say(out, "%s\n", m->hostname);
        return "/etc/hostname";
    case RESOLVER:
        say(out, "nameserver 127.0.0.1\n"); /* Its closed port refuses at once. */
        return "/etc/resolv.conf";
    case SOURCES:
        say(out, "hosts: files dns\npasswd: files\ngroup: files\n");
        return "/etc/nsswitch.conf";
    default:
        accounts_print(out, file == GROUPS);
        return file == GROUPS ? "/etc/group" : "/etc/passwd";
    }
}

void proc_install(struct machine *m, const char *hosts)
{
    proc_attach(m);
    install_devices(m);
    for (enum etc_file file = 0; file < ETC_FILES; file++) {
        char *text;
        size_t size_bytes;
        FILE *out = open_memstream(&text, &size_bytes);
        assert(out);
        const char *path = print_file(out, m, file, hosts);
        (void)fclose(out);
        disk_place(m->disk, path, disk_text_inode(m->disk, text, size_bytes));
        free(text);
    }
    disk_place(m->disk, "/etc/localtime", NULL);
    disk_place(m->disk, "/etc/timezone", NULL);
}
