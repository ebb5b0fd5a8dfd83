/* Inodes, folders and paths. A real file gets its inode when a program first looks at it. */
#include "nodes/supervisor/disk/disk.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define LINKS_MAX 40 /* Symbolic links in one path, as in Linux. */

/* ---- Inodes -------------------------------------------------------------------------------- */

static struct inode *add_inode(struct disk *disk, mode_t mode)
{
    struct inode *inode = disk_alloc(sizeof *inode);
    *inode = (struct inode){.next = disk->inodes, .link = &disk->inodes, .mode = mode, .file = -1};
    if (inode->next) {
        inode->next->link = &inode->next;
    }
    disk->inodes = inode;
    return inode;
}

struct inode *disk_new_inode(struct disk *disk, mode_t mode)
{
    struct inode *inode = add_inode(disk, mode);
    inode->number = 100 + disk->numbers++;
    inode->mtime_ns = disk->wall_ns;
    return inode;
}

struct inode *disk_real_inode(struct disk *disk, const char *real, bool follow)
{
    struct stat status;
    if ((follow ? stat(real, &status) : lstat(real, &status)) != 0) {
        return NULL;
    }
    struct inode *inode = add_inode(disk, status.st_mode);
    inode->real = disk_copy_text(real);
    if (S_ISREG(status.st_mode)) { /* Python and the JVM compare the times of their files. */
        inode->size_bytes = (uint64_t)status.st_size;
        inode->mtime_ns = (uint64_t)status.st_mtime * SIM_S;
    } else if (S_ISLNK(status.st_mode)) {
        char target[PATH_MAX] = "";
        inode->target = disk_copy_text(readlink(real, target, PATH_MAX - 1) < 0 ? "" : target);
    }
    return inode;
}

void disk_hold(struct inode *inode)
{
    if (inode) {
        inode->holds++;
    }
}

void disk_drop(struct disk *disk, struct inode *inode)
{
    if (inode && --inode->holds == 0 && inode->names == 0 && !S_ISDIR(inode->mode)) {
        disk_free_inode(disk, inode);
    }
}

void disk_free_inode(struct disk *disk, struct inode *inode)
{
    *inode->link = inode->next;
    if (inode->next) {
        inode->next->link = inode->link;
    }
    bytes_release(disk, inode);
    for (size_t i = 0; i < inode->entry_count; i++) {
        free(inode->entries[i].name);
    }
    free(inode->entries);
    free(inode->name);
    free(inode->real);
    free(inode->target);
    free(inode);
}

/* ---- Folders ------------------------------------------------------------------------------- */

/* Is the name there? `*index` is its place either way. */
static bool find_entry(const struct inode *folder, const char *name, size_t *index)
{
    size_t low = 0;
    size_t high = folder->entry_count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (strcmp(folder->entries[middle].name, name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *index = low;
    return low < folder->entry_count && strcmp(folder->entries[low].name, name) == 0;
}

static void name_inode(struct disk *disk, struct inode *inode, struct inode *folder,
                       const char *name)
{
    char *copy = disk_copy_text(name);
    free(inode->name);
    inode->name = copy;
    inode->parent = folder;
    inode->names++;
    if (inode->number == 0) { /* A real file: its number must not depend on what else was seen. */
        inode->number = (sim_hash_bytes(name, strlen(name)) ^ sim_mix64(folder->number)) >> 16 |
                        UINT64_C(1) << 48;
    }
    disk_recount(disk, inode);
}

void disk_set_entry(struct disk *disk, struct inode *folder, const char *name, struct inode *inode)
{
    size_t i;
    if (!find_entry(folder, name, &i)) {
        folder->entries =
            disk_resize(folder->entries, (folder->entry_count + 1) * sizeof *folder->entries);
        memmove(&folder->entries[i + 1], &folder->entries[i],
                (folder->entry_count++ - i) * sizeof *folder->entries);
        folder->entries[i] = (struct entry){.name = disk_copy_text(name)};
    }
    struct inode *old = folder->entries[i].inode;
    folder->entries[i].inode = inode;
    if (inode) {
        name_inode(disk, inode, folder, name);
    } else if (!folder->real || folder->is_open) {
        free(folder->entries[i].name);
        memmove(&folder->entries[i], &folder->entries[i + 1],
                (--folder->entry_count - i) * sizeof *folder->entries);
    }
    if (old) {
        disk_hold(old);
        old->names--;
        disk_recount(disk, old);
        disk_drop(disk, old);
    }
}

struct inode *disk_child(struct disk *disk, struct inode *folder, const char *name)
{
    size_t i;
    if (strcmp(name, ".") == 0) {
        return folder;
    }
    if (strcmp(name, "..") == 0) {
        return folder->parent ? folder->parent : folder;
    }
    if (find_entry(folder, name, &i)) {
        return folder->entries[i].inode;
    }
    char real[PATH_MAX];
    if (!folder->real || snprintf(real, sizeof real, "%s/%s", folder->real, name) >= PATH_MAX) {
        return NULL;
    }
    struct inode *inode = disk_real_inode(disk, real, false);
    if (inode) {
        inode->is_open = folder->is_open;
        inode->is_undated = folder->is_undated;
        inode->mtime_ns = folder->is_undated ? 0 : inode->mtime_ns;
        disk_set_entry(disk, folder, name, inode);
    }
    return inode;
}

void disk_list(struct disk *disk, struct inode *folder)
{
    DIR *real = folder->real && !folder->listed ? opendir(folder->real) : NULL;
    if (!real) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(real));) {
        (void)disk_child(disk, folder, entry->d_name);
    }
    (void)closedir(real);
    folder->listed = true;
}

/* ---- Paths --------------------------------------------------------------------------------- */

/* Replace the beginning of `path`, up to `rest`, by a link's target. */
static long splice_link(char path[PATH_MAX], const char *target, const char *rest)
{
    const size_t target_bytes = strlen(target);
    const size_t rest_bytes = strlen(rest) + 1;
    if (target_bytes + rest_bytes > PATH_MAX) {
        return -ENAMETOOLONG;
    }
    memmove(path + target_bytes, rest, rest_bytes);
    for (size_t i = 0; i < target_bytes; i++) {
        path[i] = target[i];
    }
    return target_bytes ? 0 : -ENOENT;
}

static void refresh(struct disk *disk, struct inode *inode, const char *name)
{
    if (disk->caller && inode->generator && inode->generator->refresh) {
        struct thread *t = disk->caller;
        disk->caller = NULL;
        inode->generator->refresh(t, inode, name);
        disk->caller = t;
    }
}

long disk_walk(struct disk *disk, struct inode *from, const char *path, bool follow,
               struct place *place)
{
    char text[PATH_MAX];
    long error = splice_link(text, path, "");
    const char *at = text;
    for (uint32_t links = 0; error == 0;) {
        from = at == text && *at == '/' ? disk->root : from;
        if (!S_ISDIR(from->mode)) {
            return -ENOTDIR;
        }
        at += strspn(at, "/");
        const size_t length = strcspn(at, "/");
        if (length > NAME_MAX) {
            return -ENAMETOOLONG;
        }
        memcpy(place->name, length ? at : ".", length ? length : 1);
        place->name[length ? length : 1] = '\0';
        place->folder = from;
        refresh(disk, from, place->name);
        place->inode = disk_child(disk, from, place->name);
        at += length;
        if (place->inode && S_ISLNK(place->inode->mode)) {
            refresh(disk, place->inode, NULL);
            place->inode =
                place->inode->jump && (follow || *at) ? place->inode->jump : place->inode;
        }
        const bool last = at[strspn(at, "/")] == '\0';
        if (place->inode && S_ISLNK(place->inode->mode) && (follow || *at)) {
            error = ++links > LINKS_MAX ? -ELOOP : splice_link(text, place->inode->target, at);
            at = text;
        } else if (last) {
            return *at && place->inode && !S_ISDIR(place->inode->mode) ? -ENOTDIR : 0;
        } else if (place->inode) {
            from = place->inode;
        } else {
            error = -ENOENT;
        }
    }
    return error;
}

void disk_path(const struct inode *inode, char path[PATH_MAX])
{
    size_t at = PATH_MAX - 1;
    path[at] = '\0';
    for (; inode->name && strlen(inode->name) < at; inode = inode->parent) {
        at -= strlen(inode->name);
        memcpy(path + at, inode->name, strlen(inode->name));
        path[--at] = '/';
    }
    if (at == PATH_MAX - 1) {
        path[--at] = '/';
    }
    memmove(path, path + at, PATH_MAX - at);
}

void disk_place(struct disk *disk, const char *path, struct inode *inode)
{
    struct inode *folder = disk->root;
    char name[NAME_MAX + 1];
    for (;;) {
        path += strspn(path, "/");
        const size_t length = strcspn(path, "/");
        (void)snprintf(name, sizeof name, "%.*s", (int)length, path);
        path += length;
        if (path[strspn(path, "/")] == '\0') {
            disk_set_entry(disk, folder, name, inode);
            return;
        }
        struct place next;
        if (disk_walk(disk, folder, name, true, &next) != 0 || !next.inode ||
            !S_ISDIR(next.inode->mode)) {
            next.inode = disk_new_inode(disk, S_IFDIR | 0755);
            disk_set_entry(disk, folder, name, next.inode);
        }
        folder = next.inode;
    }
}

void disk_clear(struct disk *disk, struct inode *folder)
{
    for (size_t i = folder->entry_count; i-- > 0;) {
        disk_set_entry(disk, folder, folder->entries[i].name, NULL);
    }
}

bool disk_permits(const struct credentials *user, const struct inode *inode, int access)
{
    return !(access & X_OK) || inode->mode & 0111;
}
