/* Volumes: file systems that nodes mount on their disks, and may share.
 *
 * A volume is a disk of its own. It takes its clock, knobs and place from its host: the disk of the
 * node that runs. All nodes see the same cache. A node's writes become durable when another node
 * writes, so a power cut can lose only its own. */
#include "nodes/supervisor/disk/disk_internal.h"

#define NUMBER_SHIFT 32 /* The inodes of each volume have numbers of their own. */

static void note_writer(struct disk *volume)
{
    if (volume->order != volume->entered_order) {
        if (volume->writer && volume->writer != volume->env) {
            changes_write_older(volume, 0);
            journal_commit(volume, volume->order);
        }
        volume->writer = volume->env;
        volume->entered_order = volume->order;
    }
}

static struct inode *show(struct disk *host, const struct mounted *mounted)
{
    struct disk *volume = mounted->disk;
    note_writer(volume);
    volume->host = host;
    volume->env = host->env;
    volume->read_only = mounted->read_only;
    volume->root->parent = mounted->folder ? mounted->folder : host->root;
    memcpy(volume->root->name, mounted->name, sizeof mounted->name);
    return volume->root;
}

void disk_enter(struct disk *disk)
{
    for (const struct mounted *each = disk->own.next; each; each = each->next) {
        if (each->disk->host != disk) {
            (void)show(disk, each);
        }
    }
}

struct inode *volume_at(const struct inode *folder, const char *name)
{
    struct disk *host = folder->disk->host;
    for (const struct mounted *each = host->own.next; each; each = each->next) {
        if (each->folder == folder && strcmp(each->name, name) == 0) {
            return show(host, each);
        }
    }
    return NULL;
}

/* ---- Mounting ------------------------------------------------------------------------------ */

static struct disk *find_volume(const struct sim_env *env, const char *key, uint64_t *numbers)
{
    for (uint32_t node = 0; node < sim_server_count(env); node++) {
        const struct disk *disk = sim_outside_disk(sim_env_of(env, node))->content;
        for (const struct mounted *each = disk ? disk->own.next : NULL; each; each = each->next) {
            if (key && each->disk->key && strcmp(each->disk->key, key) == 0) {
                return each->disk;
            }
            *numbers = sim_max(*numbers, each->disk->numbers);
        }
    }
    return NULL;
}

static struct disk *volume_for(struct disk *host, const struct machine_volume *wanted)
{
    uint64_t numbers = 0;
    struct disk *volume = find_volume(host->env, wanted->source, &numbers);
    if (volume) {
        return volume;
    }
    volume = disk_empty(host->env);
    volume->key = wanted->source ? disk_copy_text(wanted->source) : NULL;
    volume->numbers = ((numbers >> NUMBER_SHIFT) + 1) << NUMBER_SHIFT;
    struct inode *root = wanted->is_real ? disk_real_inode(volume, wanted->source, true) : NULL;
    root = root ? root : disk_new_inode(volume, S_IFDIR | ACCESSPERMS);
    root->is_mounted = root->is_project = root->real != NULL;
    root->number = volume->numbers;
    root->names = 1;
    root->name = disk_alloc(NAME_MAX + 1);
    root->mount = wanted->is_memory ? MOUNT_RUN : MOUNT_DATA;
    volume->root = volume->mounts[root->mount] = root;
    return volume;
}

static bool is_below(const struct disk *disk, const struct disk *volume)
{
    while (disk != volume && disk != disk->host) {
        disk = disk->root->parent->disk;
    }
    return disk == volume;
}

struct inode *disk_mount_volume(struct disk *disk, uint32_t number,
                                const struct machine_volume *wanted)
{
    struct mounted **link = &disk->own.next;
    for (; number > 0 && *link; number--) {
        link = &(*link)->next;
    }
    if (!*link) {
        struct disk *volume = volume_for(disk, wanted);
        volume->users++;
        *link = disk_alloc(sizeof **link);
        **link = (struct mounted){.disk = volume, .read_only = wanted->read_only};
    }
    struct mounted *mounted = *link;
    struct place place;
    (void)show(disk, mounted);
    (void)disk_make(disk, wanted->target, S_ISDIR(mounted->disk->root->mode) ? S_IFDIR : S_IFREG);
    if (disk_walk(disk, disk->root, wanted->target, true, &place) == 0 &&
        !is_below(place.folder->disk, mounted->disk)) { /* Else it would be its own ancestor. */
        mounted->folder = place.folder;
        memcpy(mounted->name, place.name, sizeof place.name);
    }
    if (wanted->is_memory) {
        disk_clear(mounted->disk, mounted->disk->root);
    }
    return show(disk, mounted);
}

void disk_unmount_volumes(struct disk *disk)
{
    disk_enter(disk);
    for (struct mounted *each = disk->own.next; each; each = each->next) {
        each->folder = NULL;
    }
}

/* ---- Faults -------------------------------------------------------------------------------- */

static bool has_open_files(const struct disk *volume)
{
    const struct inode *inode = LIST_FIRST(&volume->inodes);
    while (inode && inode->opens == 0) {
        inode = LIST_NEXT(inode, of_disk);
    }
    return inode != NULL;
}

uint32_t volumes_cut_power(struct disk *disk)
{
    uint32_t lost = 0;
    for (const struct mounted *each = disk->own.next; each; each = each->next) {
        struct disk *volume = each->disk;
        note_writer(volume);
        if (volume->users == 1 || (volume->writer == disk->env && !has_open_files(volume))) {
            lost += power_cut(volume);
        }
    }
    return lost;
}

void volumes_release(struct disk *disk)
{
    for (struct mounted *next, *each = disk->own.next; each; each = next) {
        next = each->next;
        each->disk->host = each->disk;
        if (--each->disk->users == 0) {
            disk_release(each->disk);
        }
        free(each);
    }
}
