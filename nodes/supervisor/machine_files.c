/* The files that a node puts on its machine, and reads from it. */
#include <fnmatch.h>

#include "nodes/supervisor/kernel/kernel.h"
#include "nodes/supervisor/machine.h"

#define VISITED_BYTES_MAX (64 << 20)

struct inode *machine_inode_at(struct machine *m, const char *path)
{
    struct place place;
    return disk_walk(m->disk, m->disk->root, path, true, &place) == 0 ? place.inode : NULL;
}

enum purpose { RELEASE, OPEN_FOLDER, PROJECT };

static void mount(struct machine *m, const char *path, const char *real_path, enum purpose purpose)
{
    const bool is_open = purpose == OPEN_FOLDER;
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
    inode->is_project = purpose == PROJECT;
    if (!inode->is_project) {
        inode->accessed = inode->modified = inode->changed = inode->born = (struct timespec){0};
    }
    disk_place(m->disk, path, inode);
}

void machine_mount(struct machine *machine, const char *path, const char *real_path)
{
    mount(machine, path, real_path, RELEASE);
}

void machine_mount_project(struct machine *machine, const char *path, const char *real_path)
{
    mount(machine, path, real_path, PROJECT);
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
            mount(m, real, real, OPEN_FOLDER);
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
    disk_enter(machine->disk);
    struct inode *inode = disk_make(machine->disk, path, S_IFDIR);
    if (inode) {
        give_to_user(machine, inode);
    }
}

void machine_mount_volumes(struct machine *machine, const struct machine_volume *volumes,
                           uint32_t count)
{
    disk_unmount_volumes(machine->disk);
    for (uint32_t i = 0; i < count; i++) {
        struct inode *root = disk_mount_volume(machine->disk, i, &volumes[i]);
        if (root->changed.tv_sec == 0 && !volumes[i].read_only) { /* It is still unused. */
            give_to_user(machine, root);
        }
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
    for (const struct mounted *each = &machine->disk->own; each; each = each->next) {
        struct disk *disk = each->disk;
        for (struct inode *inode = LIST_FIRST(&disk->inodes); inode;
             inode = LIST_NEXT(inode, of_disk)) {
            if (inode->written_ns > since_ns && inode->names > 0 &&
                fnmatch(pattern, inode->name, 0) == 0) {
                visit_file(disk, inode, visit, context);
            }
        }
    }
}
