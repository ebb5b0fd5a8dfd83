/* Inodes and folders. A folder is a hash table whose buckets and chains are sorted by position, a
 * salted hash of the name. As in ext4, that is also the order of a listing. */
#include "nodes/supervisor/disk/disk_internal.h"

#include <dirent.h>

#define POSITION_BITS 62
#define NUMBER_BITS 14 /* /proc lists the numbers that fit in ascending order. */

/* ---- Inodes -------------------------------------------------------------------------------- */

struct inode *inode_add(struct disk *disk, mode_t mode)
{
    struct inode *inode = disk_alloc(sizeof *inode);
    *inode = (struct inode){.disk = disk,
                            .mode = mode,
                            .user = DISK_OWNER,
                            .group = DISK_OWNER,
                            .mount = MOUNT_SHM,
                            .file = -1,
                            .seals = F_SEAL_SEAL};
    TAILQ_INIT(&inode->changes);
    LIST_INSERT_HEAD(&disk->inodes, inode, of_disk);
    return inode;
}

struct inode *disk_new_inode(struct disk *disk, mode_t mode)
{
    struct inode *inode = inode_add(disk, mode);
    inode->number = 100 + disk->numbers++;
    inode->accessed = inode->modified = inode->changed = inode->born = disk_time(disk);
    return inode;
}

void disk_hold(struct inode *inode)
{
    if (inode) {
        inode->holds++;
    }
}

void disk_drop(struct inode *inode)
{
    if (inode && --inode->holds == 0 && inode->names == 0 && !S_ISDIR(inode->mode)) {
        inode_free(inode->disk, inode);
    }
}

static size_t bucket_count(const struct inode *folder)
{
    return folder->buckets ? (size_t)1 << folder->bucket_bits : 0;
}

/* Empty the table, and return its entries as one list. */
static struct entry *take_entries(struct inode *folder)
{
    struct entry *all = NULL;
    for (size_t i = 0; i < bucket_count(folder); i++) {
        for (struct entry *next, *entry = folder->buckets[i]; entry; entry = next) {
            next = entry->next;
            entry->next = all;
            all = entry;
        }
    }
    free(folder->buckets);
    folder->buckets = NULL;
    return all;
}

void inode_free(struct disk *disk, struct inode *inode)
{
    LIST_REMOVE(inode, of_disk);
    if (inode->is_dirty) {
        LIST_REMOVE(inode, of_dirty);
    }
    while (!TAILQ_EMPTY(&inode->changes)) {
        change_drop(disk, inode, TAILQ_FIRST(&inode->changes));
    }
    for (struct entry *next, *entry = take_entries(inode); entry; entry = next) {
        next = entry->next;
        free(entry);
    }
    for (struct attribute *next, *attribute = inode->attributes; attribute; attribute = next) {
        next = attribute->next;
        free(attribute);
    }
    pages_release(inode);
    mapped_close(inode);
    free(inode->name);
    free(inode->real);
    free(inode->target);
    free(inode);
}

/* ---- Folders ------------------------------------------------------------------------------- */

static uint64_t position_of(const struct disk *disk, const struct inode *folder, const char *name)
{
    if (folder->mount == MOUNT_PROC) {
        char *end;
        const uint64_t number = strtoull(name, &end, 10);
        if (!*end && number >> NUMBER_BITS == 0) {
            return number << (POSITION_BITS - NUMBER_BITS) | 2;
        }
    }
    /* A release has one order, because the JVM's archives of classes depend on that of its jars. */
    const uint64_t salt = folder->is_mounted && !folder->is_open ? 0 : disk->salt;
    return sim_mix64(sim_hash_bytes(name, strlen(name)) ^ salt) >> (64 - POSITION_BITS) | 2;
}

static size_t bucket_of(const struct inode *folder, uint64_t position)
{
    return position >> (POSITION_BITS - folder->bucket_bits);
}

/* Where the name is, or belongs. */
static struct entry **link_of(struct inode *folder, uint64_t position, const char *name)
{
    if (!folder->buckets) {
        folder->buckets = disk_alloc(sizeof(struct entry *) << folder->bucket_bits);
    }
    struct entry **link = &folder->buckets[bucket_of(folder, position)];
    while (*link && ((*link)->position < position ||
                     ((*link)->position == position && strcmp((*link)->name, name) < 0))) {
        link = &(*link)->next;
    }
    return link;
}

static void insert(struct inode *folder, struct entry *entry)
{
    struct entry **link = link_of(folder, entry->position, entry->name);
    entry->next = *link;
    *link = entry;
}

static struct entry *find_entry(const struct disk *disk, struct inode *folder, const char *name)
{
    struct entry *entry = *link_of(folder, position_of(disk, folder, name), name);
    return entry && strcmp(entry->name, name) == 0 ? entry : NULL;
}

static struct entry *add_entry(const struct disk *disk, struct inode *folder, const char *name)
{
    if (++folder->entry_count > 2 * bucket_count(folder)) {
        struct entry *all = take_entries(folder);
        folder->bucket_bits++;
        for (struct entry *next; all; all = next) {
            next = all->next;
            insert(folder, all);
        }
    }
    struct entry *entry = disk_alloc(sizeof *entry + strlen(name) + 1);
    memcpy(entry->name, name, strlen(name) + 1);
    entry->position = position_of(disk, folder, name);
    insert(folder, entry);
    return entry;
}

static void name_inode(struct disk *disk, struct inode *inode, struct inode *folder,
                       const char *name)
{
    free(inode->name);
    inode->name = disk_copy_text(name);
    inode->parent = folder;
    inode->names++;
    inode->mount = disk->mounts[inode->mount] == inode ? inode->mount : folder->mount;
    folder->folder_count += S_ISDIR(inode->mode);
    if (inode->number == 0) { /* A real file: its number must not depend on what else was seen. */
        inode->number = (sim_hash_bytes(name, strlen(name)) ^ sim_mix64(folder->number)) >> 16 |
                        UINT64_C(1) << 48;
    }
    disk_recount(disk, inode);
}

static void unname_inode(struct disk *disk, struct inode *inode, struct inode *folder)
{
    if (inode) {
        disk_hold(inode);
        inode->names--;
        folder->folder_count -= S_ISDIR(inode->mode);
        disk_recount(disk, inode);
        disk_drop(inode);
    }
}

void disk_set_entry(struct disk *disk, struct inode *folder, const char *name, struct inode *inode)
{
    struct entry *entry = find_entry(disk, folder, name);
    entry = entry ? entry : add_entry(disk, folder, name);
    struct inode *old = entry->inode;
    entry->inode = inode;
    if (inode) {
        name_inode(disk, inode, folder, entry->name);
    } else if (!folder->real || folder->is_open) {
        *link_of(folder, entry->position, name) = entry->next;
        folder->entry_count--;
        free(entry);
    }
    unname_inode(disk, old, folder);
}

void disk_clear(struct disk *disk, struct inode *folder)
{
    for (struct entry *next, *entry = take_entries(folder); entry; entry = next) {
        next = entry->next;
        if (entry->inode && entry->inode->mount == folder->mount && !entry->inode->generator) {
            disk_clear(disk, entry->inode);
        }
        unname_inode(disk, entry->inode, folder);
        free(entry);
    }
    folder->entry_count = folder->bucket_bits = 0;
}

struct inode *disk_child(struct inode *folder, const char *name)
{
    if (strcmp(name, ".") == 0) {
        return folder;
    }
    if (strcmp(name, "..") == 0) {
        return folder->parent ? folder->parent : folder;
    }
    struct disk *disk = folder->disk;
    const struct entry *entry = find_entry(disk, folder, name);
    if (entry) {
        struct inode *root = volume_at(folder, name);
        return root ? root : entry->inode;
    }
    struct inode *inode = real_child(disk, folder, name);
    if (inode) {
        disk_set_entry(disk, folder, name, inode);
    }
    return inode;
}

static void list_real(struct disk *disk, struct inode *folder)
{
    struct dirent **names = NULL;
    const int count = scandir(folder->real, &names, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        (void)disk_child(folder, names[i]->d_name);
        free(names[i]);
    }
    free(names);
    folder->listed = true;
}

const struct entry *disk_list(struct disk *disk, struct inode *folder, uint64_t position)
{
    if (folder->real && !folder->listed) {
        list_real(disk, folder);
    }
    for (size_t i = bucket_of(folder, position); i < bucket_count(folder); i++) {
        for (const struct entry *entry = folder->buckets[i]; entry; entry = entry->next) {
            if (entry->inode && entry->position >= position) {
                return entry;
            }
        }
    }
    return NULL;
}
