/* Creating, renaming and removing files. Each such change is kept until it is durable, so that a
 * power cut can undo it. In an open folder it is made on the real file system instead. */
#include "nodes/supervisor/disk/disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* One change: it gives `subject` a name, takes one away, or both. */
struct renaming {
    struct renaming *older;
    uint64_t order;
    uint64_t at_ns;
    struct inode *subject;
    struct place from; /* Without a folder: none. `inode` is what the name meant before. */
    struct place to;
    bool durable;
};

static void change_names(struct disk *disk, struct inode *subject, const struct place *from,
                         const struct place *to)
{
    struct renaming *renaming = disk_alloc(sizeof *renaming);
    *renaming = (struct renaming){.older = disk->renamings,
                                  .order = ++disk->order,
                                  .at_ns = sim_monotonic_ns(disk->env),
                                  .subject = subject,
                                  .durable = (to ? to : from)->folder->is_open};
    disk->renamings = renaming;
    disk_hold(subject);
    if (to) {
        renaming->to = *to;
        disk_hold(to->inode);
        disk_set_entry(disk, to->folder, to->name, subject);
        to->folder->mtime_ns = disk->wall_ns;
    }
    if (from) {
        renaming->from = *from;
        disk_set_entry(disk, from->folder, from->name, NULL);
        from->folder->mtime_ns = disk->wall_ns;
    }
}

static bool real_path(const struct place *place, char path[PATH_MAX])
{
    return snprintf(path, PATH_MAX, "%s/%s", place->folder->real, place->name) < PATH_MAX;
}

static long create_real(struct disk *disk, struct place *place, mode_t mode, const char *target)
{
    char path[PATH_MAX];
    if (!real_path(place, path)) {
        return -ENAMETOOLONG;
    }
    if ((S_ISDIR(mode)   ? mkdir(path, mode & 0777)
         : S_ISLNK(mode) ? symlink(target, path)
                         : mknod(path, S_IFREG | (mode & 0777), 0)) != 0 &&
        errno != EEXIST) {
        return -errno;
    }
    place->inode = disk_child(disk, place->folder, place->name);
    return place->inode ? 0 : -ENOENT;
}

long disk_create(struct disk *disk, struct place *place, mode_t mode, const char *target)
{
    if (place->inode) {
        return -EEXIST;
    }
    if (place->folder->names == 0) {
        return -ENOENT;
    }
    if (place->folder->is_open && !S_ISSOCK(mode)) {
        return create_real(disk, place, mode, target);
    }
    const long error = S_ISDIR(mode) ? disk_admit(disk, 1) : 0;
    if (error == 0) {
        struct inode *inode = disk_new_inode(disk, mode);
        inode->target = target ? disk_copy_text(target) : NULL;
        change_names(disk, inode, NULL, place);
        place->inode = inode;
    }
    return error;
}

long disk_link(struct disk *disk, const struct place *place, struct inode *inode)
{
    if (place->inode) {
        return -EEXIST;
    }
    if (S_ISDIR(inode->mode) || place->folder->is_open || inode->is_open) {
        return -EPERM;
    }
    change_names(disk, inode, NULL, place);
    return 0;
}

static bool has_files(struct disk *disk, struct inode *folder)
{
    if (!S_ISDIR(folder->mode)) { /* Listing a real link would follow it. */
        return false;
    }
    disk_list(disk, folder);
    for (size_t i = 0; i < folder->entry_count; i++) {
        if (folder->entries[i].inode) {
            return true;
        }
    }
    return false;
}

static bool is_dots(const struct place *place)
{
    return strcmp(place->name, ".") == 0 || strcmp(place->name, "..") == 0;
}

long disk_remove(struct disk *disk, const struct place *place)
{
    if (is_dots(place)) {
        return -EINVAL;
    }
    if (has_files(disk, place->inode)) {
        return -ENOTEMPTY;
    }
    if (place->folder->is_open && place->inode->real && remove(place->inode->real) != 0) {
        return -errno;
    }
    change_names(disk, place->inode, place, NULL);
    return 0;
}

static long rename_real(const struct place *from, const struct place *to)
{
    char path[PATH_MAX];
    /* The inodes within a folder hold its real path, so programs must copy it. */
    if (!from->folder->is_open || !to->folder->is_open || !from->inode->real ||
        S_ISDIR(from->inode->mode)) {
        return -EXDEV;
    }
    if (!real_path(to, path)) {
        return -ENAMETOOLONG;
    }
    if (rename(from->inode->real, path) != 0) {
        return -errno;
    }
    free(from->inode->real);
    from->inode->real = disk_copy_text(path);
    return 0;
}

long disk_rename(struct disk *disk, const struct place *from, const struct place *to)
{
    if (is_dots(from) || is_dots(to)) {
        return -EBUSY;
    }
    if (from->inode == to->inode) {
        return 0;
    }
    for (const struct inode *above = to->folder; above->name; above = above->parent) {
        if (above == from->inode) {
            return -EINVAL;
        }
    }
    if (to->inode && S_ISDIR(to->inode->mode) != S_ISDIR(from->inode->mode)) {
        return S_ISDIR(to->inode->mode) ? -EISDIR : -ENOTDIR;
    }
    if (to->inode && has_files(disk, to->inode)) {
        return -ENOTEMPTY;
    }
    const long error = from->folder->is_open || to->folder->is_open ? rename_real(from, to) : 0;
    if (error == 0) {
        change_names(disk, from->inode, from, to);
    }
    return error;
}

/* ---- Durability ---------------------------------------------------------------------------- */

static bool same_name(const struct place *a, const struct place *b)
{
    return a->folder && a->folder == b->folder && strcmp(a->name, b->name) == 0;
}

static bool is_within(const struct inode *inode, const struct inode *folder)
{
    while (inode && inode != folder && inode->name) {
        inode = inode->parent;
    }
    return inode == folder;
}

/* Can `newer` be durable only if `older` is? */
static bool builds_on(const struct renaming *newer, const struct renaming *older)
{
    const struct inode *emptied = older->from.folder;
    return newer->subject == older->subject || same_name(&newer->to, &older->from) ||
           same_name(&newer->to, &older->to) || is_within(newer->to.folder, older->subject) ||
           (emptied && (emptied == newer->subject || emptied == newer->to.inode));
}

static void forget(struct disk *disk, struct renaming **link)
{
    struct renaming *renaming = *link;
    *link = renaming->older;
    disk_drop(disk, renaming->to.inode);
    disk_drop(disk, renaming->subject);
    free(renaming);
}

/* Forget the changes that are marked as durable, and all that they build on. A journal commits
 * all older changes as well. */
static void commit(struct disk *disk)
{
    const bool has_journal = !sim_outside_disk_knobs(disk->env)->survive_any;
    for (struct renaming **link = &disk->renamings; *link;) {
        struct renaming *renaming = *link;
        if (!renaming->durable) {
            link = &renaming->older;
            continue;
        }
        const struct place *place = renaming->to.folder ? &renaming->to : &renaming->from;
        const bool in_order = has_journal && !place->folder->is_open;
        for (struct renaming *older = renaming->older; older; older = older->older) {
            older->durable = older->durable || in_order || builds_on(renaming, older);
        }
        if (renaming->from.folder && renaming->to.inode) {
            bytes_sync(disk, renaming->subject, renaming->order, true);
        }
        forget(disk, link);
    }
}

void names_sync(struct disk *disk, const struct inode *inode, uint64_t order)
{
    for (struct renaming *each = disk->renamings; each; each = each->older) {
        const bool covered = !inode || each->from.folder == inode || each->to.folder == inode ||
                             is_within(inode, each->subject);
        each->durable |= covered && each->order <= order;
    }
    commit(disk);
}

void names_write_back(struct disk *disk, uint64_t before_ns)
{
    for (struct renaming *each = disk->renamings; each; each = each->older) {
        each->durable |= each->at_ns <= before_ns;
    }
    commit(disk);
}

uint32_t names_cut_power(struct disk *disk)
{
    /* The file system's journal keeps their order, so only the oldest can survive. */
    uint32_t lost = 0;
    for (const struct renaming *each = disk->renamings; each; each = each->older) {
        lost++;
    }
    while (lost > 0 && disk_chance(disk, sim_outside_disk_knobs(disk->env)->survive_ppm)) {
        lost--;
    }
    uint32_t newer = 0;
    for (struct renaming *each = disk->renamings; each; each = each->older) {
        each->durable |= newer++ >= lost;
    }
    commit(disk);
    for (lost = 0; disk->renamings; lost++) {
        const struct renaming *undone = disk->renamings;
        if (undone->to.folder) {
            disk_set_entry(disk, undone->to.folder, undone->to.name, undone->to.inode);
        }
        if (undone->from.folder) {
            disk_set_entry(disk, undone->from.folder, undone->from.name, undone->subject);
        }
        forget(disk, &disk->renamings);
    }
    return lost;
}
