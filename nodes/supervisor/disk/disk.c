/* A disk's life, its mounts and its capacity. */
#include "nodes/supervisor/disk/disk_internal.h"

#include <linux/magic.h>

#define CAPACITY_BYTES (UINT64_C(100) << 30) /* Unless a knob gives one. */

const struct disk_mount disk_mounts[DISK_MOUNTS] = {
    [MOUNT_ROOT] = {"/", "/dev/sda1", "ext4", 0x801, EXT4_SUPER_MAGIC, 0755},
    [MOUNT_DATA] = {"/data", "/dev/sdb1", "ext4", 0x811, EXT4_SUPER_MAGIC, 0700},
    [MOUNT_PROC] = {"/proc", "proc", "proc", 20, PROC_SUPER_MAGIC, 0555},
    [MOUNT_SYS] = {"/sys", "sysfs", "sysfs", 21, SYSFS_MAGIC, 0555},
    [MOUNT_DEV] = {"/dev", "udev", "devtmpfs", 22, TMPFS_MAGIC, 0755},
    [MOUNT_SHM] = {"/dev/shm", "tmpfs", "tmpfs", 23, TMPFS_MAGIC, 01777},
    [MOUNT_RUN] = {"/run", "tmpfs", "tmpfs", 24, TMPFS_MAGIC, 0755},
};

void *disk_alloc(size_t size_bytes)
{
    void *block = calloc(1, size_bytes ? size_bytes : 1);
    assert(block);
    return block;
}

void *disk_resize(void *block, size_t size_bytes)
{
    void *moved = realloc(block, size_bytes ? size_bytes : 1);
    assert(moved);
    return moved;
}

char *disk_copy_text(const char *text)
{
    char *copy = strdup(text);
    assert(copy);
    return copy;
}

bool disk_chance(struct disk *disk, uint32_t ppm)
{
    return ppm > 0 && sim_random_between(disk->env, 0, SIM_PPM - 1) < ppm;
}

uint64_t disk_capacity_bytes(const struct disk *disk)
{
    return knobs_of(disk)->capacity_bytes ? knobs_of(disk)->capacity_bytes : CAPACITY_BYTES;
}

uint64_t disk_free_bytes(const struct disk *disk)
{
    const uint64_t capacity_bytes = knobs_of(disk)->is_full ? 0 : disk_capacity_bytes(disk);
    return capacity_bytes - sim_min(capacity_bytes, disk->space_bytes);
}

long disk_admit(struct disk *disk, const struct inode *inode, uint64_t grows_bytes)
{
    const bool full = grows_bytes > disk_free_bytes(disk);
    if (!disk_stores(inode) || (!full && !disk_chance(disk, knobs_of(disk)->write_error_ppm))) {
        return 0;
    }
    disk->host->failed = true;
    sim_outside_disk_error(disk->env);
    return full ? -ENOSPC : -EIO;
}

void disk_release(struct disk *disk)
{
    volumes_release(disk);
    journal_commit(disk, disk->order);
    while (!LIST_EMPTY(&disk->inodes)) {
        inode_free(disk, LIST_FIRST(&disk->inodes));
    }
    free(disk->key);
    free(disk);
}

static uint32_t cut_power(struct disk *disk)
{
    const uint32_t lost = power_cut(disk);
    disk_clear(disk, disk->mounts[MOUNT_SHM]);
    disk_clear(disk, disk->mounts[MOUNT_RUN]);
    return lost + volumes_cut_power(disk);
}

static uint32_t on_event(void *content, enum sim_disk_event event)
{
    struct disk *disk = content;
    struct sync sync = {.span = SPAN_ALL};
    disk_enter(disk);
    switch (event) {
    case SIM_DISK_SHUT_DOWN:
        (void)disk_begin_sync(disk, NULL, &sync);
        disk_finish_sync(disk, NULL, &sync, true);
        return cut_power(disk);
    case SIM_DISK_POWER_CUT:
        return cut_power(disk);
    case SIM_DISK_DISCARDED:
        disk_release(disk);
        break;
    }
    return 0;
}

struct disk *disk_empty(struct sim_env *env)
{
    struct disk *disk = disk_alloc(sizeof *disk);
    disk->env = env;
    disk->salt = sim_random_u32(env);
    disk->own.disk = disk->host = disk;
    TAILQ_INIT(&disk->journal);
    return disk;
}

static struct disk *disk_new(struct sim_env *env)
{
    struct disk *disk = disk_empty(env);
    disk->root = disk->mounts[MOUNT_ROOT] = disk_real_inode(disk, "/", true);
    assert(disk->root);
    disk->root->number = 2;
    disk->root->parent = disk->root;
    disk->root->names = 1;
    disk->root->mount = MOUNT_ROOT;
    for (uint32_t i = MOUNT_DATA; i < DISK_MOUNTS; i++) {
        disk->mounts[i] = disk_new_inode(disk, S_IFDIR | disk_mounts[i].mode);
        disk->mounts[i]->mount = i;
    }
    return disk;
}

struct disk *disk_of(struct sim_env *env)
{
    struct sim_outside_disk *outside = sim_outside_disk(env);
    struct disk *disk = outside->content;
    if (!disk) {
        disk = disk_new(env);
        *outside = (struct sim_outside_disk){.content = disk, .event = on_event};
    } else {
        disk_unmount_volumes(disk);
        for (const struct mounted *each = &disk->own; each; each = each->next) {
            if (disk_chance(disk, knobs_of(disk)->corrupt_ppm)) {
                power_corrupt(each->disk);
            }
        }
    }
    disk->failed = disk->corrupted = false;
    for (uint32_t i = MOUNT_DATA; i < DISK_MOUNTS; i++) {
        if (i >= MOUNT_PROC && i <= MOUNT_DEV) {
            disk_clear(disk, disk->mounts[i]);
        }
        disk_place(disk, disk_mounts[i].path, disk->mounts[i]);
    }
    return disk;
}
