/* A disk's life: syncs, write-back, power cuts and faults. */
#include "nodes/supervisor/disk/disk.h"

#include <errno.h>
#include <stdlib.h>

#define WRITE_BACK_EVERY_NS SIM_S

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

long disk_admit(struct disk *disk, uint64_t grows_bytes)
{
    const struct sim_disk_knobs *knobs = sim_outside_disk_knobs(disk->env);
    const bool exceeds =
        knobs->capacity_bytes && disk->used_bytes + grows_bytes > knobs->capacity_bytes;
    const bool full = grows_bytes > 0 && (knobs->is_full || exceeds);
    if (!full && !disk_chance(disk, knobs->write_error_ppm)) {
        return 0;
    }
    disk->failed = true;
    sim_outside_disk_error(disk->env);
    return full ? -ENOSPC : -EIO;
}

uint64_t disk_begin_sync(struct disk *disk, struct inode *inode, uint64_t *order)
{
    uint64_t size_bytes = inode ? bytes_collect(disk, inode) : 0;
    for (struct inode *each = disk->inodes; each && !inode; each = each->next) {
        size_bytes += bytes_collect(disk, each);
    }
    *order = disk->order;
    return size_bytes;
}

void disk_finish_sync(struct disk *disk, struct inode *inode, uint64_t order, bool ok)
{
    disk->failed |= !ok;
    if (ok && disk_chance(disk, sim_outside_disk_knobs(disk->env)->lie_ppm)) {
        return;
    }
    if (inode) {
        bytes_sync(disk, inode, order, ok);
    }
    for (struct inode *each = disk->inodes; each && !inode; each = each->next) {
        bytes_sync(disk, each, order, ok);
    }
    if (ok) {
        names_sync(disk, inode, order);
    }
}

/* As in Linux, a file is written whole once its oldest change has waited long enough. */
void disk_write_back(struct disk *disk)
{
    const uint64_t now_ns = sim_monotonic_ns(disk->env);
    if (now_ns < DISK_WRITE_BACK_NS || now_ns - disk->written_back_ns < WRITE_BACK_EVERY_NS) {
        return;
    }
    disk->written_back_ns = now_ns;
    for (struct inode *inode = disk->inodes; inode; inode = inode->next) {
        if ((inode->changes || inode->mapped) && now_ns - inode->dirtied_ns >= DISK_WRITE_BACK_NS) {
            (void)bytes_collect(disk, inode);
            bytes_sync(disk, inode, disk->order, true);
        }
    }
    names_write_back(disk, now_ns - DISK_WRITE_BACK_NS);
}

static uint32_t cut_power(struct disk *disk)
{
    disk->written_back_ns = 0;
    disk_write_back(disk);
    uint32_t lost = names_cut_power(disk);
    for (struct inode *inode = disk->inodes; inode; inode = inode->next) {
        lost += bytes_cut_power(disk, inode);
    }
    return lost;
}

static void release(struct disk *disk)
{
    names_sync(disk, NULL, disk->order);
    while (disk->inodes) {
        disk_free_inode(disk, disk->inodes);
    }
    free(disk);
}

static uint32_t on_event(void *content, enum sim_disk_event event)
{
    struct disk *disk = content;
    uint64_t order;
    switch (event) {
    case SIM_DISK_SHUT_DOWN:
        (void)disk_begin_sync(disk, NULL, &order);
        disk_finish_sync(disk, NULL, order, true);
        return cut_power(disk);
    case SIM_DISK_POWER_CUT:
        return cut_power(disk);
    case SIM_DISK_DISCARDED:
        release(disk);
        break;
    }
    return 0;
}

/* Flip a bit in one of the files that programs have written, each equally likely. */
static void corrupt(struct disk *disk)
{
    struct inode *chosen = NULL;
    uint64_t seen = 0;
    for (struct inode *inode = disk->inodes; inode; inode = inode->next) {
        if (inode->names > 0 && inode->allocated_bytes > 0 && inode->durable.page_count > 0 &&
            sim_random_between(disk->env, 0, seen++) == 0) {
            chosen = inode;
        }
    }
    if (chosen) {
        bytes_corrupt(disk, chosen);
        chosen->corrupted = true;
    }
}

const struct disk_mount disk_mounts[DISK_MOUNTS] = {
    {"/", "/dev/sda1", "ext4", 0x801}, {"/data", "/dev/sdb1", "ext4", 0x811},
    {"/proc", "proc", "proc", 20},     {"/sys", "sysfs", "sysfs", 21},
    {"/dev", "udev", "devtmpfs", 22},  {"/dev/shm", "tmpfs", "tmpfs", 23},
    {"/run", "tmpfs", "tmpfs", 24}};

static struct disk *mount_all(struct disk *disk)
{
    for (int i = MOUNT_PROC; i < DISK_MOUNTS; i++) {
        disk_place(disk, disk_mounts[i].path, disk_new_inode(disk, S_IFDIR | 0755));
    }
    return disk;
}

struct disk *disk_of(struct sim_env *env)
{
    struct sim_outside_disk *outside = sim_outside_disk(env);
    struct disk *disk = outside->content;
    if (disk) {
        disk->failed = disk->corrupted = false;
        if (disk_chance(disk, sim_outside_disk_knobs(env)->corrupt_ppm)) {
            corrupt(disk);
        }
        return mount_all(disk);
    }
    disk = disk_alloc(sizeof *disk);
    disk->env = env;
    disk->root = disk_real_inode(disk, "/", true);
    assert(disk->root);
    disk->root->number = 2;
    disk->root->parent = disk->root;
    disk->root->names = 1;
    *outside = (struct sim_outside_disk){.content = disk, .event = on_event};
    return mount_all(disk);
}
