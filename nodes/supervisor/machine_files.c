/* The files that a node puts on its machine, and reads from it. */
#include <fnmatch.h>

#include "nodes/supervisor/kernel.h"
#include "nodes/supervisor/machine.h"

#define VISITED_BYTES_MAX (64 << 20)

struct inode *machine_inode_at(struct machine *m, const char *path)
{
    struct place place;
    return disk_walk(m->disk, m->disk->root, path, true, &place) == 0 ? place.inode : NULL;
}

static void mount(struct machine *m, const char *path, const char *real_path, bool is_open)
{
    const struct inode *old = machine_inode_at(m, path);
    if (old && old->real && strcmp(old->real, real_path) == 0 && old->is_open == is_open) {
        return;
    }
    struct inode *inode = disk_real_inode(m->disk, real_path, true);
    if (!inode) {
        notice_failure(m, 0, "needs %s, which does not exist", real_path);
        return;
    }
    inode->is_open = is_open;
    inode->is_mounted = true;
    inode->accessed = inode->modified = inode->changed = inode->born = (struct timespec){0};
    disk_place(m->disk, path, inode);
}

void machine_mount(struct machine *machine, const char *path, const char *real_path)
{
    mount(machine, path, real_path, false);
}

static void open_each(struct machine *m, const char *folders)
{
    while (folders && *folders) {
        const size_t length = strcspn(folders, ":");
        char given[PATH_MAX];
        char path[PATH_MAX];
        (void)snprintf(given, sizeof given, "%.*s", (int)length, folders);
        const char *real = realpath(given, path) ? path : given;
        if (length > 0) {
            mount(m, real, real, true);
        }
        folders += length + (folders[length] == ':');
    }
}

static void give_to_user(const struct machine *m, struct inode *inode)
{
    inode->user = m->tasks.user.id;
    inode->group = m->tasks.user.group;
}

void machine_install(struct machine *machine, const char *path, const char *text)
{
    const struct inode *old = machine_inode_at(machine, path);
    if (!old || (old->real && S_ISREG(old->mode))) {
        struct inode *inode = disk_text_inode(machine->disk, text, strlen(text));
        give_to_user(machine, inode);
        disk_place(machine->disk, path, inode);
    }
}

void machine_files_boot(struct machine *m, bool is_new, const char *open_folders)
{
    if (is_new) {
        give_to_user(m, m->disk->mounts[MOUNT_DATA]);
    }
    open_each(m, open_folders);
}

void machine_make_folder(struct machine *machine, const char *path)
{
    if (!machine_inode_at(machine, path)) {
        struct inode *inode = disk_new_inode(machine->disk, S_IFDIR | 0755);
        give_to_user(machine, inode);
        disk_place(machine->disk, path, inode);
    }
}

static void visit_file(struct disk *disk, struct inode *inode, machine_content_fn visit,
                       void *context)
{
    const size_t size_bytes = sim_min(disk_size(inode), VISITED_BYTES_MAX);
    char *data = disk_alloc(size_bytes);
    const long count = disk_read(disk, inode, 0, data, size_bytes);
    visit(context, data, count > 0 ? (size_t)count : 0);
    free(data);
}

void machine_visit_written(struct machine *machine, const char *pattern, uint64_t since_ns,
                           machine_content_fn visit, void *context)
{
    struct disk *disk = machine->disk;
    for (struct inode *inode = LIST_FIRST(&disk->inodes); inode;
         inode = LIST_NEXT(inode, of_disk)) {
        if (inode->written_ns > since_ns && inode->names > 0 &&
            fnmatch(pattern, inode->name, 0) == 0) {
            visit_file(disk, inode, visit, context);
        }
    }
}
